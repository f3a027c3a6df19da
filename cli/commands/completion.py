"""`pyvcs completion`: print the script that sets up tab completion in a shell."""

import click

from pyvcs.cli.output import write
from pyvcs.cli.parser.completion import SHELLS, script
from pyvcs.cli.root import root


@click.command("completion")
@click.argument("shell", type=click.Choice(SHELLS))
def completion_command(shell: str) -> None:
    """Print a script that completes commands in your shell.

    It completes commands, options, branches, tags, remotes and file names. For bash, add this line
    to ~/.bashrc: eval "$(pyvcs completion bash)". For zsh, add this to ~/.zshrc, after `autoload
    -Uz compinit && compinit`: eval "$(pyvcs completion zsh)". For fish, write the script to a
    file.

    \b
    Example:
      pyvcs completion fish > ~/.config/fish/completions/pyvcs.fish
    """
    write(script(root, shell).strip("\n"))
