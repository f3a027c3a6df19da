"""`--continue`, `--skip` and `--abort`, which are the same for all commands that have them."""

from collections.abc import Callable

import click

from pyvcs.cli.commands._continue_after_conflict import resume_and_report
from pyvcs.cli.commands.commit import continue_merging
from pyvcs.cli.exit_codes import DONE
from pyvcs.cli.output import write
from pyvcs.cli.reports.pick import report_dropped
from pyvcs.errors import Usage
from pyvcs.hooks import Hooks
from pyvcs.operations.steps.merge_in_progress import abort, in_progress, just_finished, skip
from pyvcs.replica import Replica

_HELP = {
    "continue": "Commit your resolution of a conflict, and go on.",
    "skip": "Drop the commit with the conflict, and go on.",
    "abort": "Give up after a conflict, and go back.",
}


def merging_options[F: Callable[..., object]](*actions: str) -> Callable[[F], F]:
    """Add some of the three options. The parameter `action` gets the name of the given one."""

    def with_options(command: F) -> F:
        for action in reversed(actions):
            option = click.option(f"--{action}", "action", flag_value=action, help=_HELP[action])
            command = option(command)
        return command

    return with_options


def run_action(replica: Replica, action: str, *, has_arguments: bool) -> int:
    """Continue, skip or abort, and return the exit code."""
    if has_arguments:
        raise Usage(f"--{action} can't be used with other arguments")
    if action == "abort":
        aborted = abort(replica)
        write(f"Aborted the {aborted.command}; back at {aborted.before.short()}")
        return DONE
    if action == "skip":
        with Hooks(replica).after_merging():
            report_dropped(replica, skip(replica), "you have skipped it")
            return resume_and_report(replica)
    if command := just_finished(replica):  # In git, you commit first, and then continue.
        write(f"The {command} is finished already")
        return DONE
    in_progress(replica.refs)
    return continue_merging(replica)
