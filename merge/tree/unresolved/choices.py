"""Recognize the side that someone chose in a conflict, even after later merges have changed it.

Idea.        Ann chooses the list ["tea", "jam"] over ["soup", "jam"]. If she then merges Cid's edit
             of that list, her head no longer holds it as she chose it, although "tea" may still be
             there. A clean merge can even change a part of a line or a string. So we look for
             the *parts* of a side: its scalars, lines and words. Only the *disputed* parts count,
             which some side lacks. Nobody has decided about "jam", so anyone may still edit it.
Cost.        Linear in the size of the file.
Not handled. A changed side whose disputed parts all occur elsewhere in the result, too.
"""

from collections.abc import Iterable, Sequence

from pyvcs.merge.conflicts.value_hunks import Leaf, decode_value, encode_value
from pyvcs.merge.text.merge_words import words_in


def disputed[Part](sides: Sequence[set[Part]]) -> set[Part]:
    """Return what the sides of a conflict disagree on: the elements that not all of them have.

    >>> sorted(disputed([{"tea", "jam"}, {"soup", "jam"}]))
    ['soup', 'tea']
    """
    return set.union(*sides) - set.intersection(*sides)


def words_of_lines(lines: Iterable[bytes]) -> set[str]:
    """Return the words in some lines, which need not be UTF-8."""
    return {word for line in lines for word in words_in(line.decode(errors="surrogateescape"))}


def parts_of_leaves(leaves: Iterable[Leaf]) -> set[Leaf]:
    """Return the given values plus each word of those that are strings.

    For example, "green tea" at /drink also gives "green" and "tea", both at /drink.
    """
    parts = set()
    for leaf in leaves:
        parts.add(leaf)
        value = decode_value(leaf.content)
        if isinstance(value, str):
            parts.update(Leaf(leaf.keys, encode_value(word)) for word in words_in(value))
    return parts
