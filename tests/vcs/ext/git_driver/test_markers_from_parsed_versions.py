"""The versions that a merge has parsed give the markers that their texts would give."""

from dataclasses import replace
from random import Random

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyvcs.ext.git_driver.markers.write import GitMarkers
from pyvcs.merge.file.merge_file import merge_versions
from pyvcs.merge.text.conflict_markers import Labels
from support.generators.drawn_sources import drawn_source, edited_source


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["yaml", "toml"])
@given(seed=st.integers(0, 2**64))
def test_parsed_versions_change_no_marker(kind: str, seed: int) -> None:
    rng = Random(seed)
    source = drawn_source(kind, rng)
    texts = source, edited_source(kind, source, rng), edited_source(kind, source, rng)
    rival = {"yaml": "rival: {}\n", "toml": "rival = {}\n"}[kind]
    versions = [(text + rival.format(number)).encode() for number, text in enumerate(texts)]
    base, ours, theirs = versions
    path = f"a.{kind}".encode()
    merged = merge_versions(path, base=base, ours=ours, theirs=theirs)
    if merged.value_conflicts:
        markers = GitMarkers(Labels(), "diff3", length=7)
        short_way, long_way = (
            markers.around_items(path, each, merged.value_conflicts, versions)
            for each in (merged, replace(merged, parsed=()))
        )
        assert short_way == long_way
