# SPDX-License-Identifier: GPL-3.0-or-later
"""Turning a command's errors into one sentence and an exit status, and printing its notices.

Spec: ANS-2
"""

from __future__ import annotations

import gc
import json
import os
import sys
import traceback
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import Final

import click

from evote._internal.ctrl_c_handling import interrupts
from evote.cli.terminal.i18n import Refusal, Unchecked, escape_controls, translated
from evote.errors import REFUSALS, EvoteError, VerificationError, storage_error
from evote.notices import Notices, collect_notices
from evote.phrases import Phrase, printable

_INTERRUPTED: Final = Phrase("Interrupted; run the command again to resume.")
_MAX_LISTED: Final = 1000


@contextmanager
def converting_errors() -> Iterator[None]:
    """Convert known errors and interrupts into `Refusal` (exit status 1) or `Unchecked` (exit status 3)."""
    try:
        yield
    except (click.ClickException, click.exceptions.Exit):
        raise
    except BrokenPipeError:  # the reader has closed the pipe
        raise SystemExit(Unchecked.exit_code) from None
    except (KeyboardInterrupt, Exception) as error:
        if (answer := _as_refusal(error)) is None:
            raise
        raise answer from error


def _as_refusal(error: BaseException) -> Refusal | None:
    """Convert an error into the click exception that reports it; None for an unforeseen one, to keep its traceback."""
    if isinstance(error, KeyboardInterrupt) and error.args:  # a step that cannot be resumed says what to do
        return Unchecked(error.args[0])
    if interrupts.received or any(
        isinstance(cause, KeyboardInterrupt) for cause in (error, error.__context__)
    ):
        return Unchecked(_INTERRUPTED)
    if isinstance(error, OSError) and not isinstance(error, EvoteError):
        error = storage_error(error, "{path}: {reason}.", path=printable(str(error.filename or "output")))
    if isinstance(error, EvoteError):
        return Refusal(error) if isinstance(error, REFUSALS) else Unchecked(error)
    if isinstance(error, MemoryError):
        return Unchecked("There is not enough memory; close other programs, and run the command again.")
    if isinstance(error, ImportError):
        return Unchecked("A part of the program cannot be loaded ({error}).", error=error)
    return Refusal(_INTERRUPTED) if isinstance(error, click.Abort | EOFError) else None


@contextmanager
def running_command(context: click.Context) -> Iterator[None]:
    """Context for running a command: set the terminal UI, convert errors, and print the collected notices at the end.

    With `--json`, a failure is also printed as JSON.
    """
    wants_json = "--json" in context.args  # a usage error comes before the option is parsed
    with collect_notices() as noticed:
        try:
            with converting_errors(), interrupts:
                from evote.cli.terminal.wizard_ui import TerminalUI
                from evote.office.wizard.ui import using_ui

                with using_ui(TerminalUI()):
                    yield
        except click.ClickException as answer:
            if wants_json:
                with suppress(OSError):  # standard output may be what failed
                    click.echo(json.dumps(_failure_as_json(answer), ensure_ascii=False))
            raise
        finally:
            print_notices(noticed)


def _failure_as_json(answer: click.ClickException) -> dict[str, object]:
    """Return a command's failure as JSON data; `verified` is false only if evidence was checked and is invalid."""
    if isinstance(answer, Unchecked):
        return {"unchecked": answer.reason, "verified": None}
    error = answer.error if isinstance(answer, Refusal) else None
    is_verdict = isinstance(error, VerificationError)
    return {
        "refused": answer.reason if isinstance(answer, Refusal) else answer.format_message(),
        "check": error.check if error else "",
        "subject": printable(error.subject) if error else "",
        "verified": False if is_verdict else None,
    }


def print_notices(noticed: Notices) -> None:
    """Print the collected notices to standard error."""
    lines = [translated("Note: {note}", note=note) for note in noticed.sentences.values()]
    if names := sorted(noticed.left_alone):
        lines.append(translated("Ignored and not checked (system or editor leftovers, or copies):"))
        lines += [f"  {name}" for name in names[:_MAX_LISTED]]
    if len(names) > _MAX_LISTED:
        lines.append(translated("and {number} more", number=len(names) - _MAX_LISTED))
    for line in lines:
        click.echo(escape_controls(line), err=True)


@contextmanager
def standalone_process() -> Iterator[None]:
    """Context for the whole `evote` process: prepare and flush the standard streams, and exit with 3 on a crash.

    Python's own status after a crash, 1, would mean "invalid".
    """
    for name in ("stdin", "stdout", "stderr"):
        if getattr(sys, name) is None:  # closed: the next file opened would take its descriptor
            descriptor = os.open(os.devnull, os.O_RDWR)
            os.set_inheritable(descriptor, True)
            setattr(sys, name, os.fdopen(descriptor, "r" if name == "stdin" else "w", encoding="utf-8"))
    gc.freeze()  # loaded modules stay alive, and collecting at exit is wasted work
    gc.set_threshold(20_000)  # loading a command creates many objects and little garbage
    try:
        yield
    except Exception:  # noqa: BLE001 - nobody foresaw it, and a report needs the traceback
        with suppress(OSError):  # standard error may be what failed
            traceback.print_exc()
        raise SystemExit(Unchecked.exit_code) from None
    finally:
        interrupts.ignore()
        # If Ctrl-C hit an `exec`, as when an import defines a dataclass, CPython notes it as unhandled, and `python -m`
        # then dies of SIGINT instead of exiting with our status. Another `exec` clears that note.
        exec("")  # noqa: S102
        gc.freeze()
        for stream in (sys.stdout, sys.stderr):
            try:
                stream.flush()
            except OSError:  # already reported; stop Python from reporting it again
                os.dup2(os.open(os.devnull, os.O_WRONLY), stream.fileno())
