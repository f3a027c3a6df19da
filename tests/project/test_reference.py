"""The generated pages of docs/reference agree with the help, the docstrings and the code."""

import re

import api_reference
import click
import json_reference
import pytest
import reference


def test_the_page_of_all_commands_is_that_of_the_commands() -> None:
    assert reference.PAGE.read_text(encoding="utf-8") == reference.page(), (
        "docs/reference/cli.md is stale: run `make docs`"
    )


def test_the_api_reference_is_that_of_the_docstrings() -> None:
    written = api_reference.PAGE.read_text(encoding="utf-8")
    assert written == api_reference.page(), "docs/reference/api.md is stale: run `make docs`"


@pytest.mark.slow
def test_the_fields_of_json_are_those_of_the_code() -> None:
    written = json_reference.PAGE.read_text(encoding="utf-8")
    assert written == json_reference.page(), "docs/reference/json.md is stale: run `make docs`"


def test_the_usage_on_the_page_is_what_click_says() -> None:
    """But for the brackets, which differ between its versions."""
    page = reference.page()
    for name, command in reference.every_command().items():
        found = re.search(rf"^pyvcs {name}(?= \[OPT| \[?COMMAND)(.*)$", page, re.MULTILINE)
        assert found is not None, name
        usage = " ".join(command.collect_usage_pieces(click.Context(command, info_name=name)))
        assert words(found[1]) == words(usage), name


def words(usage: str) -> list[str]:
    found = re.findall(r"[A-Z|a-z-]+", usage)
    return [word for word in found if word not in ("OPTIONS", "ARGS")]


def test_help_of_any_shape_becomes_plain_markdown() -> None:
    """What stands for itself in help must not become a link or bold text on the page."""

    @click.command("stir")
    @click.argument("pots", nargs=-1)
    @click.argument("way", type=click.Choice(["left", "right"]))
    @click.option("-s", "--speed", type=int, default=3, show_default=True, help="In [Hz], *2.")
    @click.option("--hard/--soft", help="`a*b` is <code>.")
    def stir(pots: tuple[str, ...], way: str, speed: int, hard: bool) -> None:
        """Stir the pots.

        \b
        Add this to your settings:
          [stir]
          pots = 2

        \b
        Example:
          pyvcs stir left
          pyvcs stir right
        """

    told = "\n".join(reference._command("stir", stir))
    assert "\npyvcs stir [OPTIONS] [POTS]... {left|right}\n" in told
    assert "\nStir the pots.\n" in told
    assert "\nAdd this to your settings:\n\n```text\n[stir]\npots = 2\n```\n" in told
    assert "- `-s`, `--speed INTEGER`: In \\[Hz], \\*2. (default: 3)\n" in told
    assert "- `--hard`, `--soft`: `a*b` is \\<code>.\n" in told
    assert "```sh\npyvcs stir left\npyvcs stir right\n```\n" in told
