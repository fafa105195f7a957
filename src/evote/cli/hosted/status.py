# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote status` for a hosted vote: its overview, with the command for each decision that is due."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING, Final

from evote.cli.hosted.address import HOSTED_AT, VoteUrl
from evote.cli.hosted.site import is_configured, opened_vote
from evote.cli.terminal.console import say, say_json
from evote.cli.terminal.i18n import language_in_use
from evote.cli.terminal.paper_voting import say_paper_steps
from evote.cli.terminal.prompts import say_mode, show_command, tell
from evote.phrases import Phrase

if TYPE_CHECKING:
    from evote.web.elections.database.overview import Action, Overview

CONTINUE: Final = Phrase(
    'evote amend continue {url} --gap {subject} --reason "why" --restored|--not-restored'
)
_COMMANDS: Final = {
    "gap": CONTINUE,
    "cancel": Phrase('evote cancel {url} --reason "why"'),
    "move": Phrase('evote amend continue {url} --moved-from FORMER_URL --reason "why"'),
    "link": Phrase("evote host {url} --link {subject}"),
    "software": Phrase('evote amend software {url} --reason "why"'),
    "extend": Phrase('evote amend hours {url} --closes HOUR --reason "why"'),
    "resume": Phrase('evote resume {url} --reason "why"'),
    "lots": Phrase("evote draw by-hand {url} --contest {subject} --order ID,ID --witness NAME"),
    "end-log": Phrase("evote tally finish {url}"),
    "archive": Phrase("evote archive {url} --out archive.tar"),
    "close-file": Phrase("evote purge {url} --delete"),
}
_INTRODUCTIONS: Final = {
    "end-log": Phrase("To end the log without waiting for them:"),
    "archive": Phrase("Make the archive, unless you have:"),
    "close-file": Phrase("Once the time for appeals is over, close the file:"),
}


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
        overview = vote.overview()
        turnout = vote.turnout() if overview.status.stage == "voting" else None
        if as_json:
            say_json(_as_json(url, overview, turnout))
            return
        say_mode("REAL" if overview.status.mode == "REAL" else "TEST")
        say("{text}", text=overview.plan.title)
        if overview.election_id:
            say("Election id: {id}", id=overview.election_id)
        for contest, voters in (turnout or {}).items():
            say("Turnout in {contest}: {voters:,}", contest=contest, voters=voters)
        say_overview(url, overview)


def say_overview(url: VoteUrl, overview: Overview) -> None:
    """Print a vote's stage, what is due, who is awaited, and each alert with the commands that answer it."""
    for sentence in overview.sentences():
        tell(sentence)
    if overview.status.stage == "ended":
        tell("The site publishes the results and the record at {url}", url=f"{url}/")
    for action in overview.due():
        _say_due(url, overview, action)
    _say_turn(url, overview)
    for alert in overview.status.alerts:
        tell("Alert: {what}", what=alert.text)
        if alert.kind != "no-link" and (detail := alert.detail(language_in_use())):  # that one names a method
            tell(Phrase("{text}", text=detail))
        for action in overview.remedies(alert):
            show_command(_command(url, action))


def _command(url: VoteUrl, action: Action) -> Phrase:
    return _COMMANDS[action.name].filled(url=url, subject=action.subject)


def _say_due(url: VoteUrl, overview: Overview, action: Action) -> None:
    if action.name == "paper":
        say_paper_steps(url)
        return
    if action.name == "release":
        say_release(url)
        return
    if action.name == "lots":
        tie = overview.ties[action.subject]
        tell("Lots to draw for {contest}:", contest=tie.title)
        for option, name in tie.options.items():
            say("{text}", text=f"  {option}  {name}")
    elif action.name in _INTRODUCTIONS:
        tell(_INTRODUCTIONS[action.name])
    show_command(_command(url, action))


def say_release(url: VoteUrl) -> None:
    """Print what a legal hold leaves to do, and how it is lifted."""
    tell("A trustee's own machine does not know of the hold: tell the trustees to keep their shares.")
    tell("Once the challenge is over, lift the hold:")
    show_command("evote purge {url} --release", url=url)


def _say_turn(url: VoteUrl, overview: Overview) -> None:
    if overview.decision:
        tell("The decision {act} awaits signatures. To take it back:", act=overview.status.act)
        show_command("evote withdraw {url} {act}", url=url, act=overview.status.act)
    if overview.awaited:
        tell("Awaited, through their links:")
        for person in overview.awaited:
            say("{text}", text=f"  {person.id}  {person.name}")
    elif overview.turn == "site":
        tell("The next step is the site's. If it does not come, check that votes.run() is running.")


def _as_json(url: VoteUrl, overview: Overview, turnout: dict[str, int] | None) -> dict[str, object]:
    status = overview.status
    return {
        "url": str(url),
        "mode": status.mode,
        "stage": status.stage,
        "election": overview.election_id or None,
        "opens": overview.hours.opens,
        "closes": overview.hours.closes,
        "turnout": turnout,
        "act": status.act,
        "awaited": status.awaited,
        "ties": {tie.id: tie.options for tie in overview.ties.values()},
        "abandoned": status.abandoned,
        "signatures until": overview.last_signatures_end,
        "file closed": overview.is_file_closed,
        "legal hold": overview.legal_hold,
        "alerts": [
            {
                "kind": alert.kind,
                "text": str(alert.text),
                "detail": alert.detail(),
                "commands": [str(_command(url, action)) for action in overview.remedies(alert)],
            }
            for alert in status.alerts
        ],
    }
