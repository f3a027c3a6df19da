"""The source archive has the tests, so it must also have what they and the README need."""

from support.project_files import ROOT


def test_the_manifest_names_the_documents_and_what_make_test_reads() -> None:
    named = set()
    for line in (ROOT / "MANIFEST.in").read_text().splitlines():
        command, *patterns = line.split()
        if command in ("graft", "include"):
            named |= {path.name for pattern in patterns for path in ROOT.glob(pattern)}
    assert named >= {"CHANGELOG.md", "Makefile", "benchmarks", "docs", "fixtures", "tests"}
