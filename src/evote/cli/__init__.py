# SPDX-License-Identifier: GPL-3.0-or-later
"""The command line: commands, above the guided `sessions` and the `terminal` that both speak through.

A command's module is loaded when the command is run, so that each loads only what it needs.
"""

from __future__ import annotations

import io
import sys
from collections.abc import Sequence
from importlib import import_module
from typing import Any, Final

import click

from evote.cli.terminal.console import say, spoken
from evote.cli.terminal.ending import answering, in_one_sentence
from evote.cli.terminal.options import Commands
from evote.cli.terminal.speech import localised, speaking

_HOMES: Final = {
    "new": "office",
    "stores": "office",
    "lists": "lists",
    "draw": "draw",
    "roll": "roll",
    "ceremony": "ceremony",
    "share": "share",
    "export": "exchange",
    "collect": "exchange",
    "seal": "office",
    "open": "office:open_",
    "sign": "acts",
    "withdraw": "acts",
    "status": "status",
    "integrity": "service",
    "vote": "voter",
    "publish": "service",
    "check": "voter",
    "amend": "amend",
    "suspend": "amend",
    "resume": "amend",
    "close": "office",
    "attendance": "attendance",
    "tally": "tally",
    "archive": "archive",
    "purge": "archive",
    "minutes": "documents",
    "results": "documents",
    "verify": "verifying.verifier",
    "inspect": "verifying.inspecting",
    "selftest": "verifying.selftest",
    "events": "events",
    "board": "board",
    "witness": "witness",
    "demo": "demo",
    "bench": "bench",
}
"""Command -> module below `evote.cli`, and its name there where that is another one."""


class LateCommands(Commands):
    """Commands whose modules are loaded when they are asked for, in the order of an election."""

    def list_commands(self, ctx: click.Context) -> list[str]:  # noqa: ARG002 - click passes it
        """Return the names of all commands."""
        return list(_HOMES)

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:  # noqa: ARG002
        """Load a command."""
        home = _HOMES.get(cmd_name)
        if home is None:
            return None
        module, _, name = home.partition(":")
        command = getattr(import_module(f"evote.cli.{module}"), name or cmd_name)
        return localised(command) if isinstance(command, click.Command) else None

    def invoke(self, ctx: click.Context) -> Any:
        """Run a command."""
        with answering(ctx):
            return super().invoke(ctx)

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        """Read the options before the command; help and version are printed here."""
        with in_one_sentence():
            return super().parse_args(ctx, args)

    def main(self, args: Sequence[str] | None = None, *rest: Any, **options: Any) -> Any:
        """Run the command line in the reader's language."""
        arguments = sys.argv[1:] if args is None else list(args)
        for stream in (sys.stdout, sys.stderr):
            if isinstance(stream, io.TextIOWrapper):  # a terminal without some character shows another
                stream.reconfigure(errors="replace")
        with speaking(arguments):
            return click.Group.main(localised(self), arguments, *rest, **options)


def _say_version(ctx: click.Context, _option: click.Parameter, asked: bool) -> None:
    if asked:
        from evote.software import software

        found = software()
        say("{name} {release}", name=found.name, release=found.release)
        say("Digest of its sources: {digest}", digest=spoken(found.digest))
        ctx.exit()


@click.group(
    cls=LateCommands, context_settings={"help_option_names": ["-h", "--help"], "max_content_width": 100}
)
@click.option("--version", is_flag=True, is_eager=True, expose_value=False, callback=_say_version,
              help="Show release and digest of this software, and exit.")  # fmt: skip
def main() -> None:
    """Verifiable elections by list ballot.

    Commissioners: new, stores, lists, draw, roll, ceremony, share, export, collect, seal, open, sign, withdraw,
    status, integrity, publish, amend, suspend, resume, close, attendance, tally, archive, purge. Voters: vote, check,
    attendance check. Anybody: verify, inspect, selftest, minutes, results, events, board monitor, witness, bench.
    To see a whole election first: evote demo.
    """
