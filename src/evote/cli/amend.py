# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands for amending, suspending, cancelling and abandoning an election. Trustees sign with `evote sign`."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from evote._core.manifest.timetable import PaperVoting
from evote._core.record.amendments import (
    CANCELLED,
    Amendment,
    CancelChange,
    Cause,
    Change,
    HoursChange,
    ReferenceKeyChange,
    ResumeChange,
    SoftwareChange,
    SuspendChange,
)
from evote._core.record.operations_audit_log import ABANDONED
from evote._core.record.sealed_election_data import PublicElection
from evote.cli.hosted import decisions
from evote.cli.hosted.address import Place, UrlGroup, VoteUrl, locate, place_argument
from evote.cli.terminal.console import say
from evote.cli.terminal.i18n import translated, usage_error
from evote.cli.terminal.options import actor_option, combined, folder_argument, signed_option
from evote.cli.terminal.paper_voting import say_paper_hours
from evote.cli.terminal.raw_keyboard_input import is_interactive
from evote.errors import ParameterError
from evote.office.documents.signed_act_text import describe_act, local_and_utc_time, name_contests
from evote.office.organiser_api import Office
from evote.office.wizard.prompts import show_lines
from evote.office.wizard.typed_time import TimeReader
from evote.storage.election.acts_awaiting_signatures import ActsFolder, amendment_name
from evote.storage.election.record_folder import ElectionFolder

if TYPE_CHECKING:
    from evote.web.elections.database.vote import DatabaseVote

reason_option = click.option("--reason", required=True, help="What happened (will be published).")
contest_option = click.option(
    "--contest", "contests", multiple=True, metavar="ID", help="Contest; repeat for each. By default all."
)


class TimeParameter(click.ParamType[int]):
    """A click parameter type for a date and time, in the display time zone or with a UTC offset.

    Examples: `2024-06-18 18:00` and `2024-06-18T18:00+02:00`.
    """

    name = "HOUR"

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> int:
        """Parse a date and time into POSIX seconds, refusing one that has two readings."""
        if isinstance(value, int):
            return value
        shared = ctx.meta if ctx else {}  # so that a command asks once for all its times
        reader: TimeReader = shared.setdefault(__name__, TimeReader(may_ask=is_interactive()))
        try:
            return reader.parse(str(value))
        except ParameterError as error:
            self.fail(translated(error.phrase), param, ctx)


paper_hours_options = combined(
    click.option("--paper-opens", type=TimeParameter(), help="When the polling station opens."),
    click.option("--paper-ends", type=TimeParameter(), help="When all paper voting ends."),
)


def with_paper_hours(paper: PaperVoting, opens: int | None, ends: int | None) -> PaperVoting:
    """Apply those of `paper_hours_options` that were given."""
    ends = paper.ends if ends is None else ends
    if "station" in paper.channels:
        return paper.replace(opens=paper.opens if opens is None else opens, ends=ends)
    if opens is not None:
        raise usage_error("There is no polling station: omit --paper-opens.")
    return paper.replace(opens=ends, ends=ends)


class _AmendGroup(UrlGroup):
    DEFAULT = "hours"


@click.group(cls=_AmendGroup)
def amend() -> None:
    """Amendments to a sealed election, signed by the committee.

    For a vote in a database, give its URL in place of DIR. It needs no apply; evote amend URL is short for hours.
    """


def _say_proposed(directory: Path, act: Amendment) -> None:
    record = ElectionFolder(directory).record
    election = record.election()
    show_lines(describe_act(act, election, record))
    name, has_signed = amendment_name(act.number), bool(election.seal.signatures)
    if not ActsFolder(directory).needs_signatures(name, election.manifest.mode, requested=has_signed):
        say("In TEST mode no signature is needed: evote amend apply {directory}", directory=directory)
    if election.manifest.policy.is_server_held:
        say("The server holds the key: once the site runs, it signs the amendment and applies it.")
    else:
        say("Next: trustees run: evote sign {directory} --share FILE", directory=directory)


def _propose(place: Place, propose: Callable[[Office[Path] | DatabaseVote], Amendment]) -> None:
    if isinstance(found := locate(place), VoteUrl):
        decisions.amend(found, propose)
    else:
        _say_proposed(found, propose(Office(found)))


@amend.command(name="reference-key", short_help="Create a new ballot reference key.")
@place_argument
@click.option(
    "--cause", required=True, type=click.Choice(["lost", "stolen"]), help="Why the key is withdrawn."
)
@reason_option
def reference_key(directory: Place, cause: Cause, reason: str) -> None:
    """Create a new ballot reference key and propose the act that brings it into use.

    Example: evote amend reference-key election --cause lost --reason "The server's disk failed"
    """
    _propose(directory, lambda election: election.replace_reference_key(cause, reason=reason))


@amend.command(name="continue", short_help="Continue a vote that a restore has halted.")
@place_argument
@click.option("--reason", default="", help="For a vote in a database: what happened (will be published).")
@click.option(
    "--restored/--not-restored",
    default=None,
    help="For a vote in a database: whether earlier data was put back. Voters are then told of possible losses.",
)
@click.option(
    "--gap", metavar="ID", help="For a vote in a database: the gap that you answer, if it has several."
)
@click.option(
    "--moved-from",
    metavar="URL",
    help="For a vote in a database: the url of its former site, which has stopped.",
)
def continue_(
    directory: Place, reason: str, gap: str | None, moved_from: str | None, *, restored: bool | None
) -> None:
    """Propose the act that lifts the halt after a restore. Its reason says which ballots are lost.

    For a vote in a database, answer a gap, or take the vote over from another url. That needs no trustee, and
    `evote status` says what to type.

    Example: evote amend continue election
    """
    directory = locate(directory)
    if isinstance(directory, VoteUrl):
        decisions.answer_gap(directory, reason, restored=restored, gap=gap, moved_from=moved_from)
        return
    if reason or gap or moved_from or restored is not None:
        raise usage_error("These options are only for a vote in a database.")
    _say_proposed(directory, Office(directory).continue_vote())


@amend.command(short_help="Postpone the closing.")
@place_argument
@click.option(
    "--closes", required=True, type=TimeParameter(), help="New closing time, later than the one in force."
)
@click.option(
    "--grace-ends",
    type=TimeParameter(),
    help="Deadline for connected voters to finish; by default the grace period keeps its length.",
)
@paper_hours_options
@reason_option
def hours(
    directory: Place,
    closes: int,
    grace_ends: int | None,
    paper_opens: int | None,
    paper_ends: int | None,
    reason: str,
) -> None:
    """Propose an act that postpones the closing. It cannot be moved once it has passed.

    Example: evote amend hours election --closes "2024-06-18 18:00+02:00" --reason "No network from 10 to 11"
    """

    def extend(election: Office[Path] | DatabaseVote) -> Amendment:
        paper = None
        if paper_opens is not None or paper_ends is not None:
            if (former := ElectionFolder(election.folder).election().in_force.paper) is None:
                raise usage_error("This election has no paper votes.")
            paper = with_paper_hours(former, paper_opens, paper_ends)
        if isinstance(election, Office):
            return election.extend_vote(closes, reason=reason, grace_ends=grace_ends, paper=paper)
        return election.extend_vote(closes, reason=reason, paper=paper)

    if isinstance(locate(directory), VoteUrl):
        decisions.refuse_options({"--grace-ends": grace_ends})
    _propose(directory, extend)


@amend.command(name="close-early", short_help="Bring the closing forward.")
@place_argument
@click.option("--closes", type=TimeParameter(), help="New closing time; by default in five minutes.")
@reason_option
def close_early(directory: Place, closes: int | None, reason: str) -> None:
    """Propose an act that brings the closing forward, if the sealed rules allow it.

    It lapses unless it is signed and applied before the new time. The usual closing follows.

    Example: evote amend close-early election --reason "Everybody present has voted"
    """
    _propose(directory, lambda election: election.close_early(closes, reason=reason))


@amend.command(short_help="Accept the software that is installed here.")
@place_argument
@reason_option
def software(directory: Place, reason: str) -> None:
    """Propose an act that accepts the software installed here instead of the sealed one.

    Example: evote amend software election --reason "Release 0.9.1 fixes the export"
    """
    _propose(directory, lambda election: election.accept_software(reason=reason))


@click.command()
@place_argument
@contest_option
@reason_option
def suspend(directory: Place, contests: tuple[str, ...], reason: str) -> None:
    """Propose an act that suspends voting; the timetable does not change.

    The reason is shown to voters in these contests.

    Example: evote suspend election --contest cspm-2 --reason "A list was shown with the wrong name"
    """
    _propose(directory, lambda election: election.suspend(*contests, reason=reason))


@click.command()
@place_argument
@contest_option
@reason_option
def resume(directory: Place, contests: tuple[str, ...], reason: str) -> None:
    """Propose an act that resumes voting.

    Example: evote resume election --reason "The page has been fixed"
    """
    _propose(directory, lambda election: election.resume(*contests, reason=reason))


@click.command()
@place_argument
@reason_option
def cancel(directory: Place, reason: str) -> None:
    """Propose an act that cancels the vote for good.

    It needs neither the databases nor the slot key. Trustees sign it, and evote amend apply puts it into force.

    Each signer runs evote sign --cancel, and must then never decrypt. After the closing time, they first ask the
    others whether they have decrypted, and add --nobody-decrypted. Afterwards, publish the record and archive the
    election.

    For a vote in a database, give its URL. Trustees sign through their links, and the site does the rest.

    Example: evote cancel election --reason "A list was left off the ballot"
    """
    _propose(directory, lambda election: election.cancel_vote(reason=reason))


@click.command()
@place_argument
@reason_option
@actor_option
def abandon(directory: Place, reason: str, actor: str) -> None:
    """Declare a vote abandoned that no quorum can count or cancel, after its closing time.

    This is published as your word alone. It erases nothing, and trustees who find their codes can still count.

    Then archive the election. Once the time for appeals is over, the remaining trustees run evote share destroy
    --abandoned.

    Example: evote abandon election --reason "Two of the three trustees have lost their codes"
    """
    directory = locate(directory)
    if isinstance(directory, VoteUrl):
        decisions.abandon(directory, reason)
        return
    show_lines([ABANDONED.filled(reason=Office(directory, actor).abandon_vote(reason=reason).reason)])


@amend.command(name="apply", short_help="Put a signed amendment into force.")
@folder_argument
@signed_option
@actor_option
def apply_(directory: Path, actor: str, *, signed: bool) -> None:
    """Put the pending amendment into force once a lawful quorum has signed it.

    Example: evote amend apply election
    """
    act = Office(directory, actor, signed).amend()
    say("Amendment {amendment} is in force and in the log.", amendment=act.number)
    _say_change(ElectionFolder(directory).election(), act.change)


def _say_change(election: PublicElection, change: Change) -> None:
    match change:
        case CancelChange():
            show_lines([CANCELLED])
        case ReferenceKeyChange():
            say("References are signed by the new key from now on:")
            say("  {key}", key=change.key)
        case HoursChange():
            say("The vote closes {hour}", hour=local_and_utc_time(election.timetable.closes))
            if change.paper:
                say_paper_hours(change.paper)
        case SoftwareChange():
            say("The software of the election is release {release}.", release=election.software.release)
        case SuspendChange() | ResumeChange():
            suspended = election.in_force.suspended
            say("Now suspended:" if suspended else "No contest is suspended.")
            show_lines(name_contests(suspended))
