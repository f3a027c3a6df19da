"""Only parse the three versions in the current folder: parse_versions.py SUFFIX TIMES.

Each function imports its own library, so that a process doesn't pay for loading the others.
"""

import sys
from pathlib import Path


def parse_json(text: str) -> object:
    """Parse with the standard library."""
    import json

    return json.loads(text)


def parse_yaml(text: str) -> object:
    """Parse with PyYAML and libyaml."""
    import yaml

    return yaml.load(text, Loader=yaml.CSafeLoader)


def parse_toml(text: str) -> object:
    """Parse with tomli, which is compiled, unlike its copy in the standard library."""
    import tomli

    return tomli.loads(text)


PARSE = {"json": parse_json, "yaml": parse_yaml, "toml": parse_toml}

if __name__ == "__main__":
    suffix, times = sys.argv[1:]
    for _ in range(int(times)):
        for side in ("base", "ours", "theirs"):
            PARSE[suffix](Path(f"{side}.{suffix}").read_text())
