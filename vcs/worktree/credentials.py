"""Recognize access tokens in any text, and passwords in the files where tools keep them.

Idea.        Vendors begin their tokens with a fixed prefix, so that leaks can be found. A password
             has no such mark, so it counts only in a file whose name promises one. Manuals and
             templates have both, but with a placeholder instead of the random part.
Cost.        One pass to find the long words, and a fast search among them for each kind of token.
             Its pattern runs only if that finds something.
"""

import re
from collections.abc import Iterator
from typing import NamedTuple

from pyvcs.paths.tree_paths import base_name, folder_of


class _Token(NamedTuple):
    """A `fixed` part, and the patterns of what comes just before it, and of the `rest`."""

    fixed: bytes
    rest: bytes
    before: bytes = b""


_TOKENS = {
    # A signed link has the id of a key, too, followed by `/`, `%2F` or `&`. A protein has no digit,
    # and none of six letters.
    "AWS": [
        _Token(b"IA", rb"(?=\w{0,15}[2-7BJOUXZ])[A-Z2-7]{16}(?![+/%&=])", rb"(?<![+/])A[KS]"),
        _Token(b"ABSK", rb"[A-Za-z0-9+/]{100,}", rb"(?<![+/])"),  # for Bedrock
    ],
    "Anthropic": [_Token(b"sk-ant-", rb"[a-z]+\d\d-[\w-]{80,}")],
    "Docker": [_Token(b"dckr_", rb"[op]at_[\w-]{27,}")],
    "GitHub": [
        _Token(b"gh", rb"(?:[pousr]_[A-Za-z0-9]{36,}|s_\d+_eyJ[\w.-]{100,})"),
        _Token(b"github_pat_", rb"[A-Za-z0-9]{22}_\w{59,}"),
    ],
    "GitLab": [_Token(b"gl", rb"(?:pat|dt|rt)-[\w-]{20,}")],
    # Each web page with a map has a key in a link, which is meant to be public.
    "Google": [
        _Token(b"AIza", rb"[\w-]{35}", rb"(?<![?&;]key=)(?<![+/])"),
        _Token(b"Ab8RN6", rb"[\w-]{40,}", rb"AQ\."),  # for Gemini, since 2026
        _Token(b"GOCSPX-", rb"[\w-]{28}"),
    ],
    "Groq": [_Token(b"gsk_", rb"[A-Za-z0-9]{52}")],
    "Hugging Face": [_Token(b"hf_", rb"[A-Za-z0-9]{34}")],
    "npm": [_Token(b"npm_", rb"[A-Za-z0-9]{36}")],
    "OpenAI": [_Token(b"sk-", rb"(?:(?:proj|svcacct|admin)-[\w-]{40,}|[A-Za-z0-9]{48})")],
    "OpenRouter": [_Token(b"sk-or-v1-", rb"[0-9a-f]{64}")],
    "PyPI": [_Token(b"pypi-AgE", rb"[\w-]{80,}")],
    "Slack": [
        _Token(b"xox", rb"[bp]-(?:\d+-){1,3}[A-Za-z0-9]{24,}"),
        _Token(b"xapp-", rb"\d-\w+-\d+-[A-Za-z0-9]{24,}"),
    ],
    "Stripe": [_Token(b"k_live_", rb"[A-Za-z0-9]{24,}", rb"[sr]")],
}

_MADE_UP = rb"(?i)example|sample|dummy|redacted|placeholder|your[_-]|change[_-]?(me|this)|xxxxx"
_RANDOM_BYTES = 20
"""Every token is at least this long, and this many characters at its end look random."""
_AS_MASK = re.sub(rb"[^x]", b" ", re.sub(rb"[\w-]", b"x", bytes(range(256))))
"""Translates each byte that a token can have to `x`, and all others to a space."""
_STRETCH_BYTES = 512
_NOT_RANDOM = rb"(?i)(.)\1{5}|abcdefg|1234567|3namBGewQe"  # The last is from Google's manual.

_FILE_OF_PASSWORDS = (
    rb"(.+\.env(\..+)?|\.?(credentials|secrets)(\.txt)?|token\.json"
    rb"|(.*[._-])?(credentials|secrets?)([._-].*)?\.(json|ya?ml|toml|ini|conf|cfg|properties)"
    rb"|\.(npmrc|yarnrc(\.yml)?|envrc|s3cfg|boto|my\.cnf)|rclone\.conf"
    rb")(~|\.(bak|old|orig|backup|local))?"
)
_SETTINGS_WITH_PASSWORDS = (b".aws/config", b".docker/config.json", b".kube/config")
_NOT_FOR_REAL = rb"(^|[._-])(example|sample|template|dist|schema)([._-]|$)|^defaults?\."
_SOURCE_CODE = rb"\.([cm]?[jt]sx?|py|rb|go|rs|md|rst|html|map)$"
"""A manual or a module, such as `process.env.js`."""

_COMMENT = rb"(?m)^[ \t]*[#;].*"
_ASSIGNMENT = (
    rb"(?i)(?:pass(?:word|wd|phrase)|(?<![a-z])(?:pass|pwd?|auth)|secret|token"
    rb"|(?:api|access|secret|private|client)[_-]?key(?:[_-](?:base|data))?)"
    rb"(?:[_-]?(?:prod(?:uction)?|live|stag(?:e|ing)|dev|test|old|new|\d+))?"  # but not `_FILE`
    rb"""["']?[ \t]*[=:][ \t]*["']?([^\s"',][^\r\n"',#]*)"""
)
_LOGIN_IN_URL = rb"://[^\s:/@]*:([^\s/@]+)@"
_NO_VALUE = (
    rb"(?i)[<{\[(!|>`](\D*|.* .*|.*[>)\]`]|\d-?)|\{(\{|\w+\}).*"
    rb"|\$[{(].*|\$[a-z_]+(?:_\w+)?|%[\w(].*[%s]|ENC\[.*|(op|vault)://.*"
    rb"|\W+|x+|\d{1,3}|true|false|yes|no|on|off|null|none|todo|test"
    rb"|(.* )?(pass(word)?|secret|token|key)"
)
"""A variable, a nested or encrypted value, a switch, or words that stand for the real one.

A generated password can begin with a bracket or a `!`, too. But it has a digit, and no space.
"""


def has_token(text: bytes) -> bool:
    """Return whether a text has an access token of a well-known kind.

    >>> has_token(b"Tokens look like ghp_" + b"x" * 36)
    False
    """
    words = b" ".join(_long_words(text))
    if not words:
        return False
    # A pattern that begins with text is much faster than the whole one.
    kinds = [kind for kinds in _TOKENS.values() for kind in kinds if kind.fixed in words]
    likely = [kind for kind in kinds if re.search(kind.fixed + kind.rest, words)]
    return any(_has_token_of(kind, text) for kind in likely)


def _long_words(text: bytes) -> Iterator[bytes]:
    """Yield stretches with all words that are long enough, so a list of hashes takes few steps."""
    mask = text.translate(_AS_MASK)
    end = 0
    while (start := mask.find(b"x" * _RANDOM_BYTES, end)) >= 0:
        space = mask.find(b" ", start + _STRETCH_BYTES)
        end = space if space >= 0 else len(text)
        yield text[start:end]


def _has_token_of(kind: _Token, text: bytes) -> bool:
    pattern = rb"(?:(?<![\w-])|(?<=\\n))%b%b%b(?![\w-])" % (kind.before, kind.fixed, kind.rest)
    return any(_is_random(token) for token in re.findall(pattern, text))


def _is_random(token: bytes) -> bool:
    end = token[-_RANDOM_BYTES:]
    is_words = re.fullmatch(rb"[a-z_-]+", end)
    return not (is_words or re.search(_MADE_UP, token) or re.search(_NOT_RANDOM, end))


def assigns_password(path: bytes, text: bytes) -> bool:
    """Return whether a file is named like one of credentials, and sets a password or a token.

    >>> assigns_password(b"prod.env", b"DB_PASSWORD=hunter2")
    True
    >>> assigns_password(b"prod.env", b"DB_PASSWORD=${FROM_VAULT}")
    False
    """
    name = base_name(path).lower()
    in_folder = base_name(folder_of(path)) + b"/" + name
    if not (re.fullmatch(_FILE_OF_PASSWORDS, name) or in_folder in _SETTINGS_WITH_PASSWORDS):
        return False
    if re.search(_NOT_FOR_REAL, name) or re.search(_SOURCE_CODE, name):
        return False
    settings = re.sub(_COMMENT, b"", text)
    values = re.findall(_ASSIGNMENT, settings) + re.findall(_LOGIN_IN_URL, settings)
    return not all(_is_placeholder(value.rstrip(b" \t}")) for value in values)


def _is_placeholder(value: bytes) -> bool:
    return not value or bool(re.fullmatch(_NO_VALUE, value) or re.search(_MADE_UP, value))
