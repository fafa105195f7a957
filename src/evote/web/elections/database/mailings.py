# SPDX-License-Identifier: GPL-3.0-or-later
"""The invitation, the reminders and the result for voters: when each is allowed, its request, and how far it has come.

Spec: BBD-36
"""

from __future__ import annotations

import json
import secrets
from dataclasses import dataclass
from datetime import datetime
from typing import Final, Literal, NamedTuple

from evote.board.api import context_of
from evote.errors import StateError
from evote.phrases import Phrase
from evote.web._hosting.notifications import Message
from evote.web._hosting.page_memo import one_page
from evote.web._hosting.screens.vote_status import vote_status_of
from evote.web.elections.database.closed_file import sealed_board
from evote.web.elections.database.job_rows import RowDeliveries, read_problems
from evote.web.elections.database.on_board import OnBoard
from evote.web.elections.database.stage import Stage

JOB: Final = "mailings"
NO_NOTIFY: Final = Phrase("Nothing can be sent, since Elections was given no notify.")
_KINDS: Final = {"invitation": "invitation", "reminder": "reminder", "result": "result-for-voters"}
_ROWS: Final = "mailing/"
_REMINDER_SECONDS: Final = 4 * 3600
_LAPSE_SECONDS: Final = 3 * 86_400  # so that an old backup sends nothing, even if its restore passes unseen


@dataclass(frozen=True)
class Mailing:
    """Where a vote's invitation, its last reminder or its result for voters stands.

    Attributes:
        can_send: Whether asking for it now would send it.
        asked: When it was last asked for, in the `zone` of `Elections`.
        state: `sending`, also while a suspension or a gap holds it up; `failing` while a call of `notify` is to be
            made again; `sent` once every call has returned. It is "" if it was not asked for under the present
            election id, or was stopped: by the closing, a cancellation, a restore, a move, or after three days.
    """

    can_send: bool = False
    asked: datetime | None = None
    state: Literal["", "sending", "failing", "sent"] = ""


class Request(NamedTuple):
    """The last request for a mailing, as it is stored in clear.

    Attributes:
        key: That of its `Message`. It is the same if a stopped invitation or result is asked for again, and so goes on.
        occasion: The site's url and the vote's losses. Under any others, this is a copy or a restored database.
    """

    name: str
    key: str
    time: float
    election: str
    occasion: list[str]
    is_update: bool
    closes: int

    @property
    def message(self) -> Message:
        """The message, still without its recipients and its wording."""
        return Message(self.key, _KINDS[self.name], Phrase(""), "voters", is_event=True)


class _PausedError(StateError):
    """A refusal that a request outlasts."""


def read_requests(stage: Stage) -> dict[str, Request]:
    """Return the last request for each mailing, by name."""
    requests = (Request(*json.loads(data)) for data in stage.rows.plain.rows(_ROWS).values())
    return {request.name: request for request in requests}


def _verify_allowed(stage: Stage, name: str) -> OnBoard:
    """Raise `StateError` unless the vote is at a point where this mailing would be true."""
    board = sealed_board(stage)
    state, status = context_of(board.board).tables.state(), vote_status_of(board.sealed())
    if state.url not in ("", stage.votes.settings.url):  # also once the vote is over
        raise StateError("Only the site at {url} writes to the voters of this vote.", url=state.url)
    if status.ending:
        raise StateError("This vote was cancelled or abandoned, so nothing more is sent.")
    if name == "result" and not stage.is_published:
        raise StateError("The result is not published yet.")
    if name != "result" and (status.phase not in ("before", "open") or status.missed):
        raise StateError("Online voting is over, so nobody is invited or reminded.")
    if name == "reminder" and status.phase != "open":
        raise StateError("A reminder can be sent only once the vote is open.")
    if state.is_held:
        raise _PausedError("Nothing is sent to the voters until the gap is answered.")
    if status.suspended:
        raise _PausedError("Nothing is sent to the voters while the vote is suspended.")
    return board


def _occasion(stage: OnBoard) -> list[str]:
    gaps = context_of(stage.board).tables.state().gaps
    return [stage.votes.settings.url, *(gap.id for gap in gaps if gap.has_loss)]


def course_of(stage: Stage, request: Request) -> Literal["due", "paused", "stopped"]:
    """Tell whether a request that is not wholly delivered may go on now, later or never."""
    try:
        _verify_allowed(stage, request.name)
        is_paused = False
    except _PausedError:
        is_paused = True
    except StateError:
        return "stopped"
    board = sealed_board(stage)
    is_same = (request.election, request.occasion) == (board.sealed().id.hex(), _occasion(board))
    if not is_same or stage.votes.settings.clock() >= request.time + _LAPSE_SECONDS:
        return "stopped"
    return "paused" if is_paused else "due"


def is_past_reminder(stage: Stage, key: str) -> bool:
    """Tell whether a key is that of a reminder which the next one or the end of the voting has stopped for good."""
    if not key.startswith("mailing reminder "):
        return False
    return not stage.expects_voters() or all(key != one.key for one in read_requests(stage).values())


def _state_of(
    stage: Stage, request: Request, deliveries: RowDeliveries
) -> Literal["", "sending", "failing", "sent"]:
    if deliveries.is_told(request.message):
        served = stage.served()
        return "sent" if served and served.public.id.hex() == request.election else ""
    if course_of(stage, request) == "stopped":
        return ""
    progress, saved = deliveries.progress(request.message), read_problems(stage.rows).get(JOB)
    return "failing" if progress.failed or (saved and saved.failure and not progress.position) else "sending"


def _is_repeated(stage: Stage, request: Request, state: str) -> bool:
    if request.name != "reminder":
        return bool(state)
    is_recent = stage.votes.settings.clock() < request.time + _REMINDER_SECONDS
    return state == "sending" or (is_recent and request.closes == _closes(stage))  # an extension is news


def _closes(stage: Stage) -> int:
    return sealed_board(stage).sealed().public.timetable.closes


def mailings_of(stage: Stage) -> dict[str, Mailing]:
    """Return each mailing by name; see `Vote.mailings`."""
    settings, requests, deliveries = stage.votes.settings, read_requests(stage), RowDeliveries(stage.rows)
    deliveries.load()

    def read(name: str) -> Mailing:
        last = Mailing()
        if request := requests.get(name):
            asked = datetime.fromtimestamp(request.time, settings.zone)
            last = Mailing(asked=asked, state=_state_of(stage, request, deliveries))
        try:
            _verify_allowed(stage, name)
        except StateError:
            return last
        can_send = bool(settings.notify) and not (request and _is_repeated(stage, request, last.state))
        return Mailing(can_send, last.asked, last.state)

    with one_page():
        return {name: read(name) for name in _KINDS}


def ask_for(stage: Stage, name: str) -> bool:
    """Store a request, unless it repeats the last."""
    if not stage.votes.settings.notify:
        raise StateError(NO_NOTIFY)
    last = read_requests(stage).get(name)
    board = _verify_allowed(stage, name)
    election, occasion, now = board.sealed().id.hex(), _occasion(board), stage.votes.settings.clock()
    if not mailings_of(stage)[name].can_send:
        return False
    # No member is added without a new election id, which everybody needs. So one key has one roll.
    key = f"mailing {name} {secrets.token_hex(16) if name == 'reminder' else election}"
    is_update = last is not None and (last.is_update or last.election != election)
    with stage.rows.locked():
        if read_requests(stage).get(name) != last:  # another worker was first
            return False
        request = Request(name, key, now, election, occasion, is_update, _closes(stage))
        stage.rows.plain[_ROWS + name] = json.dumps(request).encode()
        stage.rows.wake()
    return True
