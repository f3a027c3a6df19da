"""Turn Markdown and code into HTML that is safe: all markup comes from the two libraries.

HTML inside Markdown is shown as text, and links to scripts are dropped. The page's
Content-Security-Policy is the second defence.

Some texts keep the regular expressions of these libraries busy for hours, and no other thread runs
meanwhile. So this file also runs as a program, which can be stopped.
"""

import subprocess
import sys
from html import escape

lazy from markdown_it import MarkdownIt
lazy from pygments import highlight
lazy from pygments.formatters.html import HtmlFormatter
lazy from pygments.lexers import find_lexer_class, find_lexer_class_for_filename, get_all_lexers

MAX_SECONDS = 10.0
"""How long one file may take."""


def file_html(name: str, text: str, *, is_markdown: bool) -> str | None:
    """Return a file as HTML, or None if that fails or takes too long."""
    command = [sys.executable, "-P", __file__, "markdown" if is_markdown else "code"]
    given = f"{name}/{text}".encode()
    try:
        done = subprocess.run(
            command, input=given, capture_output=True, timeout=MAX_SECONDS, check=True
        )
    except OSError, subprocess.SubprocessError:
        return None
    return done.stdout.decode()


def markdown_html(text: str) -> str:
    """Return CommonMark with tables as HTML.

    >>> markdown_html("*a* <script>")
    '<p><em>a</em> &lt;script&gt;</p>\\n'
    """
    options = {"html": False, "highlight": lambda code, name, _: code_html(code, language=name)}
    parser = MarkdownIt("commonmark", options).enable(["table", "strikethrough"])
    tokens = parser.parse(text)
    for token in tokens:
        if style := token.attrs.pop("style", ""):  # the policy forbids this attribute
            token.attrSet("class", str(style).removeprefix("text-align:"))
    return str(parser.renderer.render(tokens, parser.options, {}))


def code_html(text: str, *, name: str = "", language: str = "") -> str:
    """Return code as HTML, highlighted if the `name` of its file or its `language` is known.

    >>> code_html("1 < 2", name="notes")
    '1 &lt; 2'
    """
    if name:
        lexer = find_lexer_class_for_filename(name)
    else:  # Pygments 3 has renamed its lookup by alias, but programs that use rich still get 2.
        titles = {alias: title for title, aliases, *_ in get_all_lexers() for alias in aliases}
        lexer = find_lexer_class(titles.get(language.lower(), ""))
    if lexer is None:
        return escape(text)
    return highlight(text, lexer(stripnl=False), HtmlFormatter(nowrap=True))


def _main() -> None:
    name, _, text = sys.stdin.buffer.read().decode().partition("/")
    html = markdown_html(text) if sys.argv[1] == "markdown" else code_html(text, name=name)
    sys.stdout.buffer.write(html.encode())


if __name__ == "__main__":
    _main()
