# SPDX-License-Identifier: GPL-3.0-or-later
"""The organiser's request that a trustee be sent a new link.

Whoever can edit that trustee's address would get the link, so it waits until the other trustees are told.

Spec: BBD-36
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from evote.office.remote.status import ExchangeStatus
from evote.phrases import Phrase
from evote.storage.sql_board.named_votes import VoteRows
from evote.web._hosting.notifications import Message
from evote.web.elections.database.job_rows import RowDeliveries

_REQUESTS: Final = "new-link/"
_PAUSE_SECONDS: Final = 600  # each new link voids the last, so a trustee could otherwise be kept out
_LINK: Final = Phrase(
    "The organiser has asked for a new link for you. It replaces your former one. Keep it, and pass it on to nobody."
)


def last_requests(rows: VoteRows) -> dict[str, int]:
    """Return when a new link was last asked for, by the trustee's id."""
    return {row.removeprefix(_REQUESTS): int(time) for row, time in rows.plain.rows(_REQUESTS).items()}


def may_request(last: int | None, now: float) -> bool:
    """Tell whether a trustee's last request is old enough for another."""
    return last is None or abs(now - last) >= _PAUSE_SECONDS


def request_link(rows: VoteRows, trustee: str, now: float) -> None:
    """Have the scheduler ask the host for it. A second press of the button does nothing."""
    with rows.locked():
        if may_request(last_requests(rows).get(trustee), now):
            rows.plain[_REQUESTS + trustee] = b"%d" % now
            rows.wake()


def unsent_links(rows: VoteRows) -> set[str]:
    """Return the trustees whose new link `notify` has not taken yet."""
    if not (requests := last_requests(rows)):
        return set()
    deliveries = RowDeliveries(rows)
    deliveries.load()
    return {one for one, time in requests.items() if _key(one, time) not in deliveries.told_keys()}


def new_link_messages(rows: VoteRows, status: ExchangeStatus, now: float) -> Iterator[Message]:
    """Yield the news to the other trustees, and then the request to the host.

    A request lapses with its pause. Each retry voids the trustee's link, even one that the operator has given since.
    """
    trustees = {one.id: one.name for one in status.participants if one.role == "trustee"}
    for trustee, time in last_requests(rows).items():
        if trustee not in trustees or may_request(time, now):
            continue
        news = Phrase(
            "The organiser has asked for a new link for {name}. Check with them, by voice, that they wanted it and "
            "have got it. If not, somebody else may have it: sign nothing until that is cleared up.",
            name=trustees[trustee],
        )
        key = _key(trustee, time)
        notices = {f"{key} {other}": other for other in trustees if other != trustee}
        for notice, other in notices.items():
            yield Message(notice, "link-replaced", news, "trustees", (other,), is_event=True)
        yield Message(key, "link", _LINK, "trustees", (trustee,), is_event=True, after=tuple(notices))


def _key(trustee: str, time: int) -> str:
    return f"new-link {trustee} {time}"
