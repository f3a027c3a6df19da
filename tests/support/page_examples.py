"""Read the examples of merges in the reference, and run them in a real repository.

An example is a section of a page with a block that has the versions of a file, in rows or in
columns, headed `base`, `ours`, `theirs` and perhaps `result`. The first file name that the section
mentions is that of the file. Another block shows the message, in which `...` stands for anything.
A `.pyvcs.toml` above the versions is in force, and those below them are rules to try.
"""

import re
from dataclasses import dataclass
from pathlib import Path

from support.project_files import ROOT
from support.terminals.terminal import Done, Terminal
from support.terminals.transcripts import matches


@dataclass(frozen=True)
class Example:
    text: str

    def blocks(self, start: str, language: str = "text") -> list[str]:
        return re.findall(
            rf"^```{language}\n((?:{start}).*?)^```", self.text, re.DOTALL | re.MULTILINE
        )

    @property
    def path(self) -> str:
        return re.findall(r"`(\w+\.(?:csv|json|yaml))`", self.text)[0]

    @property
    def versions(self) -> dict[str, str]:
        [block] = self.blocks("base ")
        header, *lines = block.splitlines()
        if header.split()[1] != "ours":
            return dict(re.findall(r"(\w+) +(.*\n)", block))
        columns = {}
        for name in re.finditer(r"(\w+) *", header):
            end = name.end() if name.end() < len(header) else None
            cells = (line[name.start() : end].rstrip() for line in lines)
            columns[name[1]] = "".join(f"{cell}\n" for cell in cells if cell)
        return columns

    @property
    def message(self) -> str:
        """The note or the conflict, on one line."""
        return " ".join("".join(self.blocks("note:|Conflict:|Ann ")).split())

    @property
    def given_rules(self) -> str:
        above = Example(self.text.partition("```text\nbase ")[0])
        return "".join(above.blocks("version", "toml"))

    @property
    def rules_to_try(self) -> list[str]:
        """The rules below the versions, and the variants of them that the text describes."""
        rules = [each for each in self.blocks("version", "toml") if each != self.given_rules]
        for line in re.findall(r"replace the last line with `(.*?)`", self.text):
            rules.append("\n".join([*rules[0].splitlines()[:-1], line, ""]))
        return rules

    def merge(self, folder: Path, rules: str, *options: str) -> Done:
        """Let Ann merge Bob's branch."""
        ann = Terminal.init(folder)
        ann.commit(
            "base", {self.path: self.versions["base"], ".pyvcs.toml": rules or "version = 1"}
        )
        ann.run("branch", "theirs")
        for branch, version, author in ("theirs", "theirs", "Bob"), ("main", "ours", "Ann"):
            ann.run("switch", branch)
            ann.write(self.path, self.versions[version])
            ann.run("commit", "-am", version, f"--author={author} <{author}@example.org>")
        return ann.run("merge", "theirs", *options, check=False)

    def is_printed_by(self, done: Done) -> bool:
        return any(matches(self.message, line) for line in (done.out + done.err).splitlines())


def reference_page(name: str) -> str:
    return (ROOT / "docs/reference" / name).read_text(encoding="utf-8")


def examples_of(page: str) -> dict[str, Example]:
    """Return the examples of a page, by the anchors of their sections."""
    examples = {}
    for section in re.split(r"^##+ ", page, flags=re.MULTILINE):
        if "```text\nbase " in section:
            title = section.partition("\n")[0].lower()
            examples[re.sub(r"[^\w -]", "", title).replace(" ", "-")] = Example(section)
    return examples
