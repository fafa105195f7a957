# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands for service operators: publish, integrity."""

from __future__ import annotations

import time
from pathlib import Path

import click

from evote._core.record.sealed_election_data import verify_not_cancelled
from evote.cli.terminal.console import format_time, say, say_json, spinner
from evote.cli.terminal.i18n import usage_error
from evote.cli.terminal.options import actor_option, folder_argument, json_option, verify_is_election
from evote.errors import StateError, StorageError
from evote.office.box.election_phase import Phase
from evote.office.box.service import BallotBox
from evote.office.box.store_probe import waiting_ballots
from evote.office.box.stores.throttled_problem_logging import ClockJumpDetector
from evote.storage.election.handed_over_marker import verify_not_handed_over
from evote.storage.election.private_folder import private_folder
from evote.storage.election.restore_marker import verify_unrestricted

_POLL_SECONDS = 5


@click.command()
@folder_argument
@click.option(
    "--watch", is_flag=True, help="Keep running and publish at every sealed time until the vote is closed."
)
@click.option("--now", "forced", is_flag=True, help="Publish everything at once (TEST mode only).")
def publish(directory: Path, *, watch: bool, forced: bool) -> None:
    """Publish the ballots that are due.

    Example: evote publish election --watch
    """
    if watch and forced:
        raise usage_error("Use --watch or --now, not both.")
    with _open_box(directory, patient=watch) as box:
        if box.phase in (Phase.DRAFT, Phase.SEALED):
            raise StateError("The vote is not open yet; there is nothing to publish.", check="BOX-9")
        verify_not_cancelled(box.public)
        if box.phase in (Phase.CLOSED, Phase.TALLIED):
            raise StateError("The vote is closed; every ballot is published.", check="BOX-9")
        with spinner("Publishing the ballots"):
            published = box.publish(forced=forced)
        say("Ballots published: {ballots:,}.", ballots=published)
        _say_waiting(box, directory)
        say_cosigned(box)
        failed, clock = False, ClockJumpDetector()
        while watch and box.phase in (Phase.SEALED, Phase.OPEN, Phase.GRACE, Phase.CLOSING):
            time.sleep(_POLL_SECONDS)
            clock.check()
            failed = not _publish_again(box, failed=failed)


def _say_waiting(box: BallotBox, directory: Path) -> None:
    """Say why this folder cannot publish, or else how many ballots wait for their time."""
    try:
        verify_unrestricted(directory, "halted")
        verify_not_handed_over(private_folder(directory))
    except StateError as error:
        say("Nothing can be published here: {error}", error=error)
        return
    if waiting := waiting_ballots(box):
        say(
            "Ballots still waiting: {ballots:,}. They are published together, to hide the order in which "
            "people voted.",
            ballots=waiting.total(),
        )
        say(
            "Next publication: {time}, or at the closing if that comes first.", time=format_time(min(waiting))
        )
        if box.public.manifest.mode == "TEST":
            say("This is a test election, so --now publishes them at once.")


def say_cosigned(box: BallotBox) -> bool:
    """Print which witnesses cosigned the log's checkpoint and which failed; return whether enough have cosigned."""
    asked = box.cosigned
    if asked is None or not asked.cosigned.quorum:
        return True
    say("Witnesses: {cosigned}.", cosigned=asked.cosigned)
    for sentence in asked.failures:
        say("  {sentence}", sentence=sentence)
    return asked.cosigned.complete


def _open_box(directory: Path, *, patient: bool) -> BallotBox:
    """Open the ballot box; with `patient`, retry until its databases are reachable."""
    while True:
        try:
            with spinner("Checking the roll and the ballot box"):
                return BallotBox.open(directory)
        except StorageError as error:
            if not patient:
                raise
            _say_unpublished(error)
            time.sleep(_POLL_SECONDS)


def _publish_again(box: BallotBox, *, failed: bool) -> bool:
    """Publish due ballots in the public log; return False on a storage failure, so that the caller can retry."""
    try:
        count = box.publish()
    except StorageError as error:  # reported, then retried
        _say_unpublished(error)
        return False
    if failed:
        say("Publication is working again.")
    if count:
        say("Ballots published: {ballots:,}.", ballots=count)
        say_cosigned(box)
    return True


def _say_unpublished(error: StorageError) -> None:
    say("Not published; retrying in {seconds} s: {error}", seconds=_POLL_SECONDS, error=error)


@click.command()
@folder_argument
@click.option("--reason", default="", help="Reason; published in the log of operations.")
@actor_option
@json_option
def integrity(directory: Path, *, reason: str, actor: str, as_json: bool) -> None:
    """Cross-check the register, box, log, record, software and witnesses; voting can continue.

    Exit status 0 if nothing is wrong.

    Example: evote integrity election --reason "before the opening"
    """
    verify_is_election(directory, sealed=True)
    with BallotBox.open(directory) as box:
        report = box.check_integrity(actor=actor, reason=reason)
    if as_json:
        alerts = [
            {"kind": alert.kind.value, "subject": alert.subject, "detail": alert.detail}
            for alert in report.alerts
        ]
        say_json({"time": report.time, "alerts": alerts})
    else:
        for alert in report.alerts:
            say("{kind}: {place}: {detail}", kind=alert.kind.value, place=alert.subject, detail=alert.phrase)
        if report.sound:
            say("No problems found.")
        else:
            say("{number} problem found.", "{number} problems found.", len(report.alerts))
    if not report.sound:
        raise SystemExit(1)
