"""Tell the history of one file in a few words, for the tests of open conflicts."""

import json
from dataclasses import replace

from pyvcs.identity import Identity
from pyvcs.objects.oid import Oid
from support.generators.pasts import Past

PACKAGE = '\n[[package]]\nname = "%s"\nversion = "%s"\n'
BY_LINES = {
    "t.txt": "top\n%s\nend\n",
    "comment.toml": "a = 1\n# %s\nb = 1\n",
    "invalid.json": '{"v":\n%s\n}\n',
    "Cargo.lock": "version = 3\n" + PACKAGE % ("fern", "%s") + PACKAGE % ("moss", "1"),
}
TEMPLATES = {**BY_LINES, "d.json": '{"v": "%s"}\n', "b.bin": "\0%s"}
WORDS = {"milk", "tea", "soup", "rice", "wine"}


class Story(Past):
    """The history of one file, in which people replace the word milk."""

    def __init__(self, path: str, template: str = "") -> None:
        super().__init__()
        self.path = path
        self.template = template or TEMPLATES[path]
        self.root = self.commit({path: self.template % "milk"})

    def write(self, word: str, *heads: Oid) -> Oid:
        """Write a word on top of some heads, or of the root, and leave all conflicts open."""
        return self.go_on(self.merge(*heads or [self.root]), {self.path: self.template % word})

    def write_as(self, name: str, word: str, *heads: Oid) -> Oid:
        commit = self.objects.commit(self.write(word, *heads))
        return self.objects.put(replace(commit, author=Identity(name, "a@example.org")))

    def append_as(self, name: str, line: str, *heads: Oid) -> Oid:
        """Append a line to the string that d.json shows, and leave all conflicts open."""
        shown = json.loads(self.files(self.merge(*heads))[self.path])["v"].replace("\n", r"\n")
        return self.write_as(name, rf"{shown}\n{line}", *heads)

    def resolve(self, word: str, *heads: Oid) -> Oid:
        return self.commit({self.path: self.template % word}, self.merge(*heads))

    def resolve_in_merge(self, word: str, *heads: Oid) -> Oid:
        return self.finish(self.merge(*heads), {self.path: self.template % word})

    def meet(self, *heads: Oid) -> Oid:
        return self.go_on(self.merge(*heads))

    def words(self, *heads: Oid) -> set[str]:
        """Return the words that the merge of some heads has in a file, a copy or a side."""
        tip = self.merge(*heads)
        texts = [text for path, text in self.files(tip).items() if not path.endswith(".conflict")]
        texts += [str(conflict.hunk.contents) for conflict in self.conflicts(tip)]
        return {word for word in WORDS if word in "".join(texts)}


def opposed_heads(story: Story) -> list[Oid]:
    """Return two heads that have chosen tea and soup, and then met rice."""
    tea, soup, rice = map(story.write, ["tea", "soup", "rice"])
    return [story.meet(story.resolve(word, tea, soup), rice) for word in ("tea", "soup")]
