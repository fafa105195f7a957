# SPDX-License-Identifier: GPL-3.0-or-later
"""The `evote` command line. Commands call `office` and `wizard`, and use `terminal` for input and output.

A command's module is imported only when the command runs.
"""

from __future__ import annotations

import io
import os
import sys
from collections.abc import Mapping, Sequence
from contextlib import AbstractContextManager
from importlib import import_module
from pathlib import Path
from typing import Any, Final

import click

from evote.cli.terminal.error_to_exit_status import converting_errors, running_command
from evote.cli.terminal.i18n import command_language, localised, translated
from evote.phrases import Phrase

_SECTIONS: Final = {
    Phrase("Start here"): {
        "demo": ("demo", Phrase("Run a whole election with synthetic voters.")),
        "status": ("status", Phrase("Show where an election stands and what to type next.")),
    },
    Phrase("Before the vote"): {
        "setup": ("setup", Phrase("Set up a civil service election from your files.")),
        "new": ("lifecycle", Phrase("Create an election folder from a template.")),
        "stores": ("lifecycle", Phrase("Choose the two databases.")),
        "lists": ("lists", Phrase("Import and print the lists of candidates.")),
        "draw": ("lots", Phrase("Draw lots for the order of the lists, or for a tie.")),
        "roll": ("roll", Phrase("Import or show the electoral roll.")),
        "letters": ("letters", Phrase("Make or replace the letters with voting codes.")),
        "proxies": ("proxies", Phrase("Allow, import or revoke proxies.")),
        "options": ("voting_options", Phrase("Show or set the regime and the voting options.")),
        "ceremony": ("ceremony", Phrase("Guide the committee from the key to the opening.")),
        "host": ("hosted.host", Phrase("Put the election into your own site's database.")),
        "seal": ("lifecycle", Phrase("Check the set-up and seal the election.")),
        "checker": ("checker", Phrase("Write the page with which voters audit ballots.")),
        "open": ("lifecycle:open_", Phrase("Open the vote.")),
    },
    Phrase("Trustees"): {
        "trustee": ("remote.commands", Phrase("Do all that is due, with the link that you received.")),
        "sync": ("remote.commands", Phrase("Exchange files with the election's server.")),
        "share": ("key_share", Phrase("Show, check, recode or destroy a key share.")),
        "export": ("file_exchange", Phrase("Copy the files for trustees to a USB stick.")),
        "collect": ("file_exchange", Phrase("Bring their work back from the stick.")),
        "sign": ("acts", Phrase("Sign the committee's pending acts.")),
        "withdraw": ("acts", Phrase("Withdraw a pending act.")),
    },
    Phrase("During the vote"): {
        "vote": ("voter", Phrase("Encrypt and cast a ballot.")),
        "simulate": ("simulate", Phrase("Cast made-up ballots in a test election.")),
        "publish": ("operator_commands", Phrase("Publish the ballots that are due.")),
        "integrity": ("operator_commands", Phrase("Check that register, box and record agree.")),
        "amend": ("amend", Phrase("Change the closing time, the software or a service key.")),
        "suspend": ("amend", Phrase("Suspend voting.")),
        "resume": ("amend", Phrase("Resume voting.")),
        "cancel": ("amend", Phrase("Cancel the vote, without a result.")),
    },
    Phrase("After the vote"): {
        "close": ("lifecycle", Phrase("Close the vote.")),
        "paper": ("paper", Phrase("Print the sheets for paper votes; enter their count.")),
        "tally": ("tally", Phrase("Guide the committee from the closing to the result.")),
        "minutes": ("documents", Phrase("Write the minutes as HTML, PDF or PNG.")),
        "results": ("documents", Phrase("Print the results as CSV or JSON.")),
        "council": ("council", Phrase("Check a works council's lists; fill in its forms.")),
        "attendance": ("attendance", Phrase("Prove, export or check who has voted.")),
        "abandon": ("amend", Phrase("Declare a vote abandoned that no quorum can count.")),
        "archive": ("archive", Phrase("Make or verify the archive.")),
        "purge": ("archive", Phrase("Destroy what may no longer be kept.")),
    },
    Phrase("For anybody"): {
        "check": ("check", Phrase("Check a ballot reference, or look up a code.")),
        "verify": ("verify.command", Phrase("Verify a published record.")),
        "inspect": ("verify.inspect_file", Phrase("Explain a file of a record.")),
        "selftest": ("verify.selftest", Phrase("Test a verifier on genuine and forged records.")),
        "events": ("events", Phrase("Print the log of operations.")),
        "board": ("board", Phrase("Monitor the public log, or add cosignatures.")),
        "witness": ("witness", Phrase("Act as a witness of the public log.")),
        "bench": ("bench", Phrase("Benchmark this machine.")),
    },
}
"""Heading of the help -> command -> its module below `evote.cli` (and its name there, if another), and a summary."""
_MODULES: Final = {name: home for section in _SECTIONS.values() for name, (home, _) in section.items()}
_READING: Final = {
    *("verify", "check", "inspect", "selftest", "events", "board monitor"),
    *("minutes", "results", "lists print"),
    *("attendance check", "attendance check-list", "archive verify", "archive open-roll"),
    *("share show", "share status", "ceremony codes"),
}
"""The commands that change no election."""
_OF_TRUSTEES: Final = {
    *("trustee", "sync", "sign", "tally list", "tally decrypt", "tally announce"),
    *("share check", "share recode", "share destroy"),
    *(f"ceremony {step}" for step in ("check", "join", "expect", "fetch", "open")),
}
_OF_PARTICIPANTS: Final = {"draw commit", "draw reveal", "draw accept"}
"""With `--secret` they count as a trustee's commands; without, as an organiser's."""
_OF_SEALED_FOLDERS: Final = {
    *("open", "vote", "simulate", "publish", "integrity", "close"),
    *("amend apply", "tally guided", "tally start"),
}
"""The organiser's commands that a hosted folder refuses, since its seal is elsewhere."""
_CREATING: Final = {"new", "setup", "demo"}
_PORTABLE: Final = {*_READING, *_OF_TRUSTEES, *_OF_PARTICIPANTS, "paper", "tally guided", "ceremony guided"}
"""The commands that also run on Windows (ANS-8)."""


def _with_guards(command: click.Command, name: str) -> click.Command:
    """Make a command, or each command of a group, refuse what it may not do on this system or in its folders."""
    if isinstance(command, click.Group):
        for step, subcommand in command.commands.items():
            _with_guards(subcommand, f"{name} {step}")
    elif run := command.callback:

        def guarded(**arguments: object) -> object:
            from evote.storage.file_lock import require_posix

            if name not in _PORTABLE:
                require_posix()
            with _guard_folders(name, _first_path(command, arguments), arguments):
                return run(**arguments)

        command.callback = guarded
    return command


def _guard_folders(
    name: str, folder: Path | None, arguments: Mapping[str, object]
) -> AbstractContextManager[None]:
    """Check a command's folders, and return the context that says whose databases it may use (RCV-3, RCV-4)."""
    from evote.cli.terminal import shared_folders
    from evote.storage.folder_or_address import is_address

    if isinstance(directory := arguments.get("directory"), Path) and name not in _READING | _OF_TRUSTEES:
        from evote.cli.hosted.address import verify_in_folder

        verify_in_folder(directory, name.removesuffix(" guided"), needs_seal=name in _OF_SEALED_FOLDERS)
    for value in arguments.values():
        if isinstance(value, Path) and not is_address(value):  # the command has its own answer to a link
            shared_folders.verify_not_on_standby(value)
    if is_address(folder):
        folder = None
    if name in _READING:
        return shared_folders.as_reader()
    if name in _OF_TRUSTEES or (name in _OF_PARTICIPANTS and arguments.get("own")):
        return shared_folders.as_trustee(folder)
    return shared_folders.as_creator(folder) if name in _CREATING else shared_folders.as_organiser(folder)


def _first_path(command: click.Command, arguments: Mapping[str, object]) -> Path | None:
    """Return the first path among a command's positional arguments, which is its election folder if it has one."""
    values = (arguments.get(one.name or "") for one in command.params if isinstance(one, click.Argument))
    return next((value for value in values if isinstance(value, Path)), None)


class LazyCommands(click.Group):
    """The top-level click group: it imports each command on first use, and lists them in an election's order."""

    def list_commands(self, ctx: click.Context) -> list[str]:  # noqa: ARG002 - click passes it
        """Return the names of all commands."""
        return list(_MODULES)

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:  # noqa: ARG002
        """Import a command and return its translated copy, or None if there is no such command."""
        home = _MODULES.get(cmd_name)
        if home is None:
            return None
        module, _, name = home.partition(":")
        command = getattr(import_module(f"evote.cli.{module}"), name or cmd_name)
        return _with_guards(localised(command), cmd_name)

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:  # noqa: ARG002
        """Write the help's list of commands without importing any of them."""
        for heading, section in _SECTIONS.items():
            with formatter.section(translated(heading)):
                formatter.write_dl([(f"{name:10}", translated(text)) for name, (_, text) in section.items()])

    def invoke(self, ctx: click.Context) -> Any:
        """Run a command, converting its errors into a message and an exit status."""
        with running_command(ctx):
            return super().invoke(ctx)

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        """Parse the options that precede the command's name, converting errors; help and version are printed here."""
        with converting_errors():
            return super().parse_args(ctx, args)

    def main(self, args: Sequence[str] | None = None, *rest: Any, **options: Any) -> Any:
        """Run the command line in the user's language."""
        arguments = sys.argv[1:] if args is None else list(args)
        # Windows would write to files and pipes in a code page that lacks some of the characters in use.
        encoding = "utf-8" if os.name == "nt" and "PYTHONIOENCODING" not in os.environ else None
        for stream in (sys.stdout, sys.stderr):
            if isinstance(stream, io.TextIOWrapper):  # replace characters that the terminal cannot show
                stream.reconfigure(encoding=encoding, errors="replace")
        with command_language(arguments):
            return click.Group.main(localised(self), arguments, *rest, **options)


def _say_version(ctx: click.Context, _option: click.Parameter, asked: bool) -> None:
    """Handle `--version`: print the release and the digest of the sources, then exit."""
    if asked:
        from evote.cli.terminal.console import format_digest, say
        from evote.software import software

        found = software()
        say("{name} {release}", name=found.name, release=found.release)
        say("Digest of its sources: {digest}", digest=format_digest(found.digest))
        ctx.exit()


@click.group(
    cls=LazyCommands, context_settings={"help_option_names": ["-h", "--help"], "max_content_width": 100}
)
@click.option("--version", is_flag=True, is_eager=True, expose_value=False, callback=_say_version,
              help="Show this software's release and digest and exit.")  # fmt: skip
def main() -> None:
    """Verifiable elections."""
