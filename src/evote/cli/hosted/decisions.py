# SPDX-License-Identifier: GPL-3.0-or-later
"""What the organiser's commands do for a hosted vote. `Vote` holds every rule."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING

from evote._core.record.amendments import Amendment
from evote._core.record.operations_audit_log import ABANDONED
from evote.cli.hosted.address import VoteUrl
from evote.cli.hosted.site import no_votes_error, opened_site, opened_vote
from evote.cli.hosted.status import CONTINUE, say_overview, say_release
from evote.cli.terminal.console import format_time, say
from evote.cli.terminal.i18n import Refusal, usage_error
from evote.cli.terminal.prompts import confirm, show_command, tell
from evote.cli.terminal.raw_keyboard_input import is_interactive
from evote.errors import ParameterError, StateError
from evote.phrases import Phrase
from evote.storage.election.acts_awaiting_signatures import amendment_number

if TYPE_CHECKING:
    from evote.web.elections.database.vote import DatabaseVote


def refuse_options(given: dict[str, object]) -> None:
    """Refuse the first of these options that has a value."""
    for option, value in given.items():
        if value:
            raise usage_error("{option} is only for votes in a folder, and not in a database.", option=option)


def _decide(url: VoteUrl, decision: Callable[[DatabaseVote], object]) -> None:
    with opened_vote(url) as vote:
        decision(vote)
        say_overview(url, vote.overview())


def amend(url: VoteUrl, propose: Callable[[DatabaseVote], Amendment]) -> None:
    """Propose an amendment, and say what it changes, and whom it awaits."""

    def decide(vote: DatabaseVote) -> None:
        try:
            act = propose(vote)
        except StateError as error:
            gaps = (
                [alert.gap for alert in vote.status().alerts if alert.gap] if error.check == "GAP-2" else []
            )
            if not gaps:
                raise
            raise Refusal(  # the library's sentence names a method
                "The server has lost track of this vote. First say why: {command}",
                command=CONTINUE.filled(url=url, subject=gaps[0]),
            ) from None
        if amendment_number(vote.status().act):
            say("The decision takes effect once a quorum of trustees has signed it through their links.")
        else:
            say("Amendment {amendment} is in force and in the log.", amendment=act.number)
        if act.change.what == "hours":
            say("New closing time: {time}", time=format_time(act.change.closes))

    _decide(url, decide)


def withdraw(url: VoteUrl, act: str) -> None:
    """Do `evote withdraw`."""
    with opened_vote(url) as vote:
        waiting = vote.status().act
        if not amendment_number(act):
            raise Refusal(
                "In a database, only an amendment or a cancellation can be withdrawn, such as amend-1."
            )
        if amendment_number(waiting) and waiting != act:
            raise Refusal("The decision that is waiting is {act}.", act=waiting)
        vote.withdraw_decision()


def answer_gap(
    url: VoteUrl, reason: str, *, restored: bool | None, gap: str | None, moved_from: str | None
) -> None:
    """Do `evote amend continue`."""
    if not reason or (restored is None and moved_from is None):
        raise usage_error("Say what has happened with --reason, and add --restored or --not-restored.")
    try:
        _decide(
            url,
            lambda vote: vote.continue_vote(reason=reason, restored=restored, gap=gap, moved_from=moved_from),
        )
    except ParameterError as error:
        if error.argument != "restored":
            raise
        raise Refusal(  # the library's sentence names an argument
            "The database has lost data. Add --restored, and tell the voters to check that they have voted."
        ) from None


def abandon(url: VoteUrl, reason: str) -> None:
    """Do `evote abandon`."""
    with opened_vote(url) as vote:
        tell(ABANDONED.filled(reason=vote.abandon_vote(reason=reason).reason))


def end_log(url: VoteUrl) -> None:
    """Do `evote tally finish`. The site does all the rest of it by itself."""
    _decide(url, lambda vote: vote.end_log())


def draw_by_hand(
    url: VoteUrl, contest: str, order: Sequence[str], witnesses: Sequence[str], remark: str, *, sure: bool
) -> None:
    """Do `evote draw by-hand`."""

    def record(vote: DatabaseVote) -> None:
        tie = next((tie for tie in vote.open_ties() if tie.id == contest), None)
        if tie and not sure and is_interactive():
            tell("This order was entered for {contest}:", contest=tie.title)
            for place, option in enumerate(order, 1):
                say("{place}. {list}", place=place, list=tie.options.get(option, "?"))
            tell("Of those that are tied, the one drawn first goes first.")
            if not confirm(Phrase("Is this what came out of the hat?")):
                raise Refusal("Nothing was recorded.")
        vote.draw_by_hand(contest, order, witnesses=witnesses, remark=remark)
        say("The drawing is recorded.")

    _decide(url, record)


def purge(
    url: VoteUrl, actor: str, erased_before: str | None, *, hold: str | None, deleting: bool, sure: bool
) -> None:
    """Do `evote purge`. A `hold` of "" lifts one."""
    if hold is not None:
        with opened_vote(url) as vote:
            vote.set_legal_hold(hold)
        if not hold:
            say("There is no hold any more.")
            if not deleting and erased_before is None:
                return
    if deleting:
        _close_file(url, actor, sure=sure)
    if erased_before is not None:
        _note_backups_erased(url, erased_before)
    elif not deleting:
        _say_what_is_left(url, actor)


def _say_what_is_left(url: VoteUrl, actor: str) -> None:
    with opened_vote(url) as vote:
        hold, is_closed = vote.legal_hold, vote.is_file_closed()
    if hold:
        say("Everything is on hold: {reason}", reason=hold)
        say_release(url)
    elif is_closed:
        _close_file(url, actor, sure=True)  # which only repeats what is left
    else:
        _describe_closing(url)
        show_command("evote purge {url} --delete", url=url)


def _close_file(url: VoteUrl, actor: str, *, sure: bool) -> None:
    with opened_vote(url) as vote:
        status = vote.status()
        has_ended = status.stage in ("ended", "cancelled") or status.abandoned
        if has_ended and not (sure or vote.legal_hold):  # nobody is asked to confirm what is refused
            _describe_closing(url)
            if not confirm(Phrase("Delete permanently?")):
                raise Refusal("Nothing was changed.")
        left = vote.close_file(by=actor)
        is_erased = vote.is_file_closed()
    say("The roll and who has voted are erased from the database." if is_erased else "Nothing is erased yet.")
    for sentence in left:
        tell(Phrase("{text}", text=sentence))
    if left:
        tell("The command for that is:")
        show_command(
            "evote purge {url} --backups-erased-before DAY" if is_erased else "evote purge {url} --delete",
            url=url,
        )


def _describe_closing(url: VoteUrl) -> None:
    tell(
        "Closing the file of {url} erases the roll and who has voted, and asks the trustees to destroy their shares. "
        "The results and the record stay online.",
        url=url,
    )
    tell("The archive can only be made before that.")


def _note_backups_erased(url: VoteUrl, before: str) -> None:
    """An erasure's note outlasts its vote, so the name need not exist."""
    with opened_site(url) as votes:
        if not votes.database():
            raise no_votes_error()
        votes.note_backups_erased(before)
    say("Noted for every vote in this database: its backups from before {day} are erased.", day=before)
