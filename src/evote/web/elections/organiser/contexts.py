# SPDX-License-Identifier: GPL-3.0-or-later
"""What the organiser's list and overview show. Their words are phrases, since they exist in two languages only."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Any, Final, NamedTuple

from evote.languages import hour_in_words
from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.office.remote.snapshot import Participant
from evote.phrases import Joined, Phrase
from evote.web._hosting.contest_turnout import ContestTurnout
from evote.web._hosting.page_memo import one_page
from evote.web._hosting.screens.results_page import downloads
from evote.web._hosting.served_election import ELECTION_FAILURES
from evote.web.elections.database.mailings import Mailing
from evote.web.elections.database.overview import Action, Overview
from evote.web.elections.database.vote import DatabaseVote
from evote.web.elections.database.votes import DatabaseVotes
from evote.web.elections.organiser.forms import BUTTONS

_FOR_OPERATOR: Final = Phrase("Tell whoever runs this site: only they can deal with this.")
_TURNS: Final[dict[str, Phrase | str]] = {
    "operator": _FOR_OPERATOR,
    "organiser": Phrase("It is your turn."),
    "trustees": Phrase("It is the trustees' turn."),
    "voters": Phrase("It is the voters' turn."),
    "site": Phrase("The server takes the next step by itself."),
    "": "",
}
_MAILINGS: Final = {
    "invitation": Phrase("Invitation"),
    "reminder": Phrase("Reminder"),
    "result": Phrase("Result"),
}
_DELIVERIES: Final = {
    "": Phrase("Asked for on {time}, but since stopped, or outdated by a change of the vote."),
    "sending": Phrase("Asked for on {time}. It is being sent."),
    "failing": Phrase("Asked for on {time}. Some messages could not be sent; the server keeps trying."),
    "sent": Phrase("Asked for on {time}, and sent."),
}


class Row(NamedTuple):
    """A line of the overview, with its links as pairs of address and text."""

    label: Phrase | str
    text: Phrase | str = ""
    links: Iterable[tuple[str, Phrase | str]] = ()


class ListRow(NamedTuple):
    """A vote in the list. Those that need somebody come first, and those that are over last."""

    name: str
    title: str
    sentences: list[Phrase | str]
    order: tuple[int, int]
    alerts: Phrase | None = None


def list_row(votes: DatabaseVotes, name: str) -> ListRow:
    """Describe a vote in a line. One that cannot be read hides no other."""
    vote = votes.vote(name)
    try:
        entry = votes.act(name, lambda stage: stage.rows.current_entry())
        if entry.is_settled:  # to open its board would cost seconds and much memory, for each vote ever held
            return ListRow(name, vote.title, [Phrase("The vote is over.")], (2, -entry.closes))
        with one_page():
            overview = vote.overview()
            sentences: list[Phrase | str] = [next(overview.sentences()), _TURNS[overview.turn]]
    except ELECTION_FAILURES as error:
        log_for_operator(f"The vote {name} cannot be served: {error}")
        return ListRow(name, vote.title, [Phrase("This vote cannot be read."), _FOR_OPERATOR], (0, 0))
    number = len(overview.status.alerts)
    alerts = Phrase("{number} alert", "{number} alerts", number) if number else None
    is_urgent = number or overview.turn in ("operator", "organiser")
    return ListRow(name, overview.plan.title, sentences, (0 if is_urgent else 1, entry.closes), alerts)


def overview_context(vote: DatabaseVote, overview: Overview, path: str) -> dict[str, Any]:
    """Return what `organiser-vote.html` shows. `path` is the page's own."""

    def buttons(actions: Iterable[Action]) -> list[tuple[str, Phrase]]:
        allowed = (action for action in actions if action in overview.allowed)
        return [(path + "/".join(filter(None, action)) + "/", BUTTONS[action.name]) for action in allowed]

    def named(*names: str) -> list[tuple[str, Phrase]]:
        return buttons(action for action in overview.allowed if action.name in names)

    def alerts() -> Iterator[Row]:
        # Never an alert's detail: it may name servers, or quote the address to which a reminder has failed.
        for alert in overview.status.alerts:
            remedies = (
                one for one in overview.remedies(alert) if one.name != "link"
            )  # those are by the names
            yield Row(alert.text, _FOR_OPERATOR if overview.is_for_operator(alert) else "", buttons(remedies))
        yield from (Row(problem.text, _FOR_OPERATOR) for problem in overview.scheduler_problems)

    def due() -> Iterator[Row]:
        for action in overview.due():
            if action.name == "lots":
                yield Row(overview.ties[action.subject].title, "", buttons([action]))
            elif action.name == "archive" and action in overview.allowed:
                yield Row(Phrase("Make the archive, unless you have:"), "", buttons([action]))

    mailings = [
        Row(_MAILINGS[name], _delivery(name, mailing, overview), named(name))
        for name, mailing in overview.mailings.items()
        if mailing.asked or mailing.can_send
    ]
    trustees = [
        Row(one.name, Joined(" ", _progress(overview, one)), buttons([Action("link", one.id)]))
        for one in overview.status.participants
    ]
    minutes = downloads(overview.served)["minutes"] if overview.served else {}
    documents: list[tuple[str, Phrase | str]] = (
        [(f"{vote.url}results/", Phrase("Results"))] if minutes else []
    )
    documents += [(f"{vote.url}published/{file}", title) for file, title in minutes.items()]
    turnout = Phrase("Online votes") if overview.plan.paper else Phrase("Turnout")
    return {
        "sentences": [*overview.sentences()],
        "turn": _TURNS[overview.turn],
        "alerts": [*alerts()],
        "due": [*due()],
        "sections": [
            (turnout, [Row(one.title, _turnout(one)) for one in overview.turnout]),
            (Phrase("Messages to the voters"), mailings),
            (Phrase("Trustees"), trustees),
        ],
        "side": [
            (Phrase("Documents"), [*documents, *named("attendance")]),
            (Phrase("Decisions"), named("withdraw", "extend", "close-early", "cancel", "close-file")),
        ],
        "address": (Phrase("The voters' page"), vote.url),
        "election": (Phrase("Election id"), overview.election_id),
    }


def _delivery(name: str, mailing: Mailing, overview: Overview) -> Phrase:
    if not mailing.asked:
        return Phrase("Not sent.")
    text = _DELIVERIES[mailing.state].filled(time=hour_in_words(int(mailing.asked.timestamp())))
    if name == "reminder" and overview.turn == "voters" and not mailing.can_send:
        return Joined(" ", [text, Phrase("Another is possible four hours later, or after an extension.")])
    return text


def _turnout(row: ContestTurnout) -> Phrase:
    text = Phrase("Voted: {voted:,} of {registered:,}.", voted=row.voted, registered=row.registered)
    return Joined(" ", [text, Phrase("The quorum is {needed:,}.", needed=row.needed)]) if row.needed else text


def _progress(overview: Overview, person: Participant) -> Iterator[Phrase]:
    status = overview.status
    if person.id in status.signers:
        yield Phrase("Has signed.")
    elif person.id in status.decrypted:
        yield Phrase("Has decrypted.")
    elif person in overview.awaited:
        yield Phrase("Is awaited.")
    else:
        yield Phrase("Has nothing to do now.")
    time = overview.link_requests.get(person.id)
    if time and person.id in overview.unsent_links:
        failed = Phrase(
            "A new link was asked for on {time}, but could not be sent.", time=hour_in_words(time)
        )
        has_lapsed = Action("link", person.id) in overview.allowed
        yield failed if has_lapsed else Phrase("A new link is waiting to be sent.")
    elif time:
        yield Phrase("A new link was asked for on {time}.", time=hour_in_words(time))
    elif not person.has_token:
        yield Phrase("Has no link yet.")
