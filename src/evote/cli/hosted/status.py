# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote status` for a hosted vote: its stage, who is awaited, and each alert with the command that answers it."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING, Final

from evote._core.record.amendments import CANCELLED
from evote._core.record.operations_audit_log import ABANDONED
from evote.cli.hosted.address import HOSTED_AT, VoteUrl
from evote.cli.hosted.site import is_configured, opened_vote
from evote.cli.terminal.console import format_time, say, say_json
from evote.cli.terminal.i18n import language_in_use
from evote.cli.terminal.paper_voting import say_paper_steps
from evote.cli.terminal.prompts import say_mode, show_command, tell
from evote.office.documents.signed_act_text import name_contests
from evote.office.wizard.prompts import show_lines
from evote.office.wizard.remote.stage_text import STAGE_TEXTS
from evote.phrases import Phrase
from evote.storage.election.acts_awaiting_signatures import amendment_number
from evote.storage.election.record_folder import ElectionFolder

if TYPE_CHECKING:
    from evote.office.remote.status import Alert, ExchangeStatus
    from evote.web.elections.database.vote import DatabaseVote

CONTINUE: Final = Phrase('evote amend continue {url} --gap {gap} --reason "why" --restored|--not-restored')
_CANCEL: Final = Phrase('evote cancel {url} --reason "why"')
_BEFORE_THE_SEAL: Final = ("preparation", "key", "drill", "ready", "seal")
_WITHOUT_DUE_STEP: Final = ("scheduled", "voting", "tie", "ended", "cancelled")


def show_hosted_folder(directory: Path, url: VoteUrl, *, as_json: bool) -> None:
    """Say where a folder's vote is and, if its database is known here, how it stands."""
    if not as_json:
        tell(HOSTED_AT.filled(directory=directory, url=url))
    if is_configured():
        show_status(url, as_json=as_json)
    elif as_json:
        say_json({"url": str(url)})
    else:
        tell(
            "To see how it stands, set EVOTE_DATABASE and EVOTE_KEY as on the site, and run this command again."
        )


def show_status(url: VoteUrl, *, as_json: bool) -> None:
    """Print where a vote stands."""
    with opened_vote(url) as vote:
        vote.look_for_gaps()
        status = vote.status()
        if as_json:
            say_json(_as_json(url, vote, status))
            return
        say_mode("REAL" if status.mode == "REAL" else "TEST")
        say("{text}", text=vote.title)
        if status.stage not in _BEFORE_THE_SEAL:
            say("Election id: {id}", id=vote.election_id)
        say_stage(url, vote, status)
        for contest, voters in (_turnout(vote, status) or {}).items():
            say("Turnout in {contest}: {voters:,}", contest=contest, voters=voters)
        say_awaited(url, status)
        say_alerts(url, status)


def say_alerts(url: VoteUrl, status: ExchangeStatus) -> None:
    """Print each alert, with the commands that answer it."""
    for alert in status.alerts:
        tell("Alert: {what}", what=alert.text)
        if alert.kind != "no-link" and (detail := alert.detail(language_in_use())):  # that one names a method
            tell(Phrase("{text}", text=detail))
        for command in _remedies(url, status, alert):
            show_command(command)


def _turnout(vote: DatabaseVote, status: ExchangeStatus) -> dict[str, int] | None:
    return vote.turnout() if status.stage == "voting" else None


def _as_json(url: VoteUrl, vote: DatabaseVote, status: ExchangeStatus) -> dict[str, object]:
    return {
        "url": str(url),
        "mode": status.mode,
        "stage": status.stage,
        "election": None if status.stage in _BEFORE_THE_SEAL else vote.election_id,
        "opens": int(vote.opens.timestamp()),
        "closes": int(vote.closes.timestamp()),
        "turnout": _turnout(vote, status),
        "act": status.act,
        "awaited": status.awaited,
        "ties": {tie.id: tie.options for tie in vote.open_ties()},
        "abandoned": status.abandoned,
        "signatures until": vote.last_signatures_end(),
        "file closed": vote.is_file_closed(),
        "legal hold": vote.legal_hold,
        "alerts": [
            {
                "kind": alert.kind,
                "text": str(alert.text),
                "detail": alert.detail(),
                "commands": [str(command) for command in _remedies(url, status, alert)],
            }
            for alert in status.alerts
        ],
    }


def say_stage(url: VoteUrl, vote: DatabaseVote, status: ExchangeStatus) -> None:
    """Print a vote's stage, and what the organiser can do at it."""
    is_past = status.stage == "voting" and vote.is_past_grace()  # a held vote keeps that stage
    if status.abandoned:
        tell(ABANDONED.filled(reason=status.abandoned))
    elif status.stage == "voting" and (ends := vote.grace_end()):
        tell("The vote is over; only voters who were connected before the closing time may finish.")
        tell("Come back for the count, which can begin by {time}.", time=format_time(ends))
    elif is_past:
        tell("The vote is over.")
    elif status.stage == "voting":
        tell("The vote is open.")
        if suspended := ElectionFolder(vote.folder).election().in_force.suspended:
            say("Now suspended:")
            show_lines(name_contests(suspended))
            show_command('evote resume {url} --reason "why"', url=url)
    elif status.stage == "cancelled":
        tell(CANCELLED)
    elif status.paper == "awaited":
        say("No paper count has been entered.")
    elif status.stage in STAGE_TEXTS and not (status.server_held and status.stage == "preparation"):
        tell(STAGE_TEXTS[status.stage])
    if status.stage in (*_BEFORE_THE_SEAL, "opening", "scheduled"):
        tell("The vote opens {time}.", time=format_time(int(vote.opens.timestamp())))
    if status.stage in (*_BEFORE_THE_SEAL, "opening", "scheduled", "voting") and not is_past:
        tell("The vote closes {time}.", time=format_time(int(vote.closes.timestamp())))
    if status.paper == "awaited":
        say_paper_steps(url)
    if status.closing_lapsed:
        tell("The early closing did not take effect in time. The vote is still open.")
    if status.hold:
        tell("The organiser is holding back the opening.")
    for tie in vote.open_ties():
        _say_tie(url, tie.id, tie.title, dict(tie.options))
    if status.can_end:
        _say_last_signatures(url, vote.last_signatures_end())
    if status.stage == "ended":
        tell("The site publishes the results and the record at {url}", url=vote.url)
    is_closed = vote.is_file_closed()
    is_over = status.stage in ("ended", "cancelled") or bool(status.abandoned)
    if is_closed:
        tell("The roll and who has voted are erased from the database.")
    elif is_over:
        tell("Make the archive, unless you have:")
        show_command("evote archive {url} --out archive.tar", url=url)
    if hold := vote.legal_hold:
        say_hold(url, hold)
    elif is_over and not is_closed:
        tell("Once the time for appeals is over, close the file:")
        show_command("evote purge {url} --delete", url=url)


def say_hold(url: VoteUrl, reason: str) -> None:
    """Print a legal hold, and how it is lifted."""
    say("Everything is on hold: {reason}", reason=reason)
    tell("A trustee's own machine does not know of the hold: tell the trustees to keep their shares.")
    tell("Once the challenge is over, lift the hold:")
    show_command("evote purge {url} --release", url=url)


def _say_tie(url: VoteUrl, contest: str, title: str, options: dict[str, str]) -> None:
    tell("Lots to draw for {contest}:", contest=title)
    for option, name in options.items():
        say("{text}", text=f"  {option}  {name}")
    show_command(
        "evote draw by-hand {url} --contest {contest} --order ID,ID --witness NAME", url=url, contest=contest
    )


def _say_last_signatures(url: VoteUrl, until: int | None) -> None:
    if until:
        tell(
            "A quorum has signed. The others can still sign or object until {time}.", time=format_time(until)
        )
    tell("To end the log without waiting for them:")
    show_command("evote tally finish {url}", url=url)


def say_awaited(url: VoteUrl, status: ExchangeStatus) -> None:
    """Print the people for whom a vote waits."""
    if amendment_number(status.act):
        tell("The decision {act} awaits signatures. To take it back:", act=status.act)
        show_command("evote withdraw {url} {act}", url=url, act=status.act)
    awaited = [person for person in status.participants if person.id in status.awaited]
    if awaited and not status.abandoned:
        tell("Awaited, through their links:")
        for person in awaited:
            say("{text}", text=f"  {person.id}  {person.name}")
    elif not (
        status.alerts or status.abandoned or status.paper == "awaited" or status.stage in _WITHOUT_DUE_STEP
    ):
        tell("The next step is the site's. If it does not come, check that votes.run() is running.")


def _remedies(url: VoteUrl, status: ExchangeStatus, alert: Alert) -> Iterator[Phrase]:
    if alert.kind == "gap":
        yield CONTINUE.filled(url=url, gap=alert.gap)
        if status.can_cancel:
            yield _CANCEL.filled(url=url)
    elif alert.kind == "cancel-only":
        yield _CANCEL.filled(url=url)
    elif alert.kind == "copy":
        yield Phrase('evote amend continue {url} --moved-from FORMER_URL --reason "why"', url=url)
    elif alert.kind == "no-link":
        for person in status.participants:
            if person.id in status.awaited and not person.has_token:
                yield Phrase("evote host {url} --link {trustee}", url=url, trustee=person.id)
    elif alert.kind == "software":
        yield Phrase('evote amend software {url} --reason "why"', url=url)
    elif alert.kind == "lapsed" and status.stage == "voting":
        yield Phrase('evote amend hours {url} --closes HOUR --reason "why"', url=url)
