"""The name and e-mail address of a person, such as the author of a commit or of a side."""

from dataclasses import dataclass

from pyvcs.arguments import check_text, check_type
from pyvcs.errors import InvalidObject

_NOT_IN_A_NAME = frozenset("<>\n\0")


@dataclass(frozen=True, slots=True)
class Identity:
    """A person: name and e-mail address. Neither may contain line breaks, `<`, `>` or NUL."""

    name: str
    email: str

    def __post_init__(self) -> None:
        check_type("name", self.name, str)
        check_type("email", self.email, str)
        for text in (self.name, self.email):
            if not _NOT_IN_A_NAME.isdisjoint(text):
                raise InvalidObject(f"{text!r} is not a valid name or e-mail address")
            check_text(text, "a name or e-mail address")

    def __str__(self) -> str:
        return f"{self.name} <{self.email}>"
