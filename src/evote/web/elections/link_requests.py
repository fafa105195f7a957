# SPDX-License-Identifier: GPL-3.0-or-later
"""Asking the host to send each trustee their link.

The host issues the token before it sends the mail, so a token does not show that a link was sent. A request that has
failed is repeated, until the organiser issues a link in its place.
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterator
from typing import Final, Literal

from evote._core.encoding.canonical_document_base import Document, Part
from evote.office.remote.snapshot import Participant, Snapshot
from evote.office.remote.status import ExchangeStatus
from evote.office.remote.stored_state import StoredState, read_state
from evote.phrases import Joined, Phrase
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_document, write_durably
from evote.web._hosting.deliveries import StoredDeliveries
from evote.web._hosting.notifications import Message
from evote.web._hosting.problems import Problem
from evote.web.elections.trustee_accounts import TrusteeAccounts

TOLD_FILE: Final = "told-trustees.json"
_LINK: Final = Phrase(
    "You are invited to make this vote's key, through a personal link. Keep that link, and pass it on to nobody."
)


class LinkRequest(Part):
    """A request's message key. `left` is the digest of the token after it failed; None until it has returned."""

    trustee: str
    key: str
    left: str | None = None


class _LinkRequests(Document):
    type: Literal["evote/link-requests"] = "evote/link-requests"
    version: Literal[1] = 1
    requests: tuple[LinkRequest, ...] = ()


def _path(folder: Location) -> Location:
    return folder / "private" / "link-requests.json"


def read_requests(folder: Location) -> dict[str, LinkRequest]:
    """Return the requests by the trustee's id."""
    stored = read_document(_path(folder), _LinkRequests).requests if is_file(_path(folder)) else ()
    return {request.trustee: request for request in stored}


def note_request(folder: Location, request: LinkRequest) -> None:
    """Replace a trustee's request. The caller holds the lock of the job."""
    requests = read_requests(folder) | {request.trustee: request}
    write_durably(_path(folder), _LinkRequests.make(requests=[*requests.values()]).to_bytes(), mode=0o600)


def link_messages(
    snapshot: Snapshot, accounts: TrusteeAccounts, deliveries: StoredDeliveries
) -> Iterator[Message]:
    """Yield the requests that are due while a key meeting is open online."""
    if snapshot.meeting == "online":
        for person in snapshot.participants.values():
            if person.role == "trustee":  # an observer has no account to write to
                yield from _link(person, snapshot, accounts, deliveries)


def _link(
    person: Participant,
    snapshot: Snapshot,
    accounts: TrusteeAccounts,
    deliveries: StoredDeliveries,
) -> Iterator[Message]:
    """Yield the request for a trustee's link, if they have none or the last request has failed."""
    last, token = read_requests(snapshot.directory).get(person.id), _token_of(snapshot.state, person.id)
    if last and last.key not in deliveries.told_keys():
        if last.left in (None, token):
            yield _link_message(last.key, person)
            return
        # The organiser has issued or revoked a link since, so the failed request is dropped.
        deliveries.note(_link_message(last.key, person), snapshot.now)
    if not person.has_token:
        yield _link_message(_link_key(person, accounts, voided=token), person)
        return
    # If the organiser revokes this link, no new one may go to the same address.
    after_revocation = _link_message(_link_key(person, accounts, voided=""), person)
    if not deliveries.is_told(after_revocation):
        deliveries.note(after_revocation, snapshot.now)


def must_wait_for_link(
    message: Message, snapshot: Snapshot, accounts: TrusteeAccounts, deliveries: StoredDeliveries
) -> bool:
    """Tell whether a message asks a trustee to open a link that the host has yet to send."""
    needs_no_link = message.kind in ("link", "link-replaced", "removed")
    if message.audience != "trustees" or needs_no_link or snapshot.meeting != "online":
        return False
    person = snapshot.participants.get(message.recipients[0])
    if person is None or person.role != "trustee":
        return False
    if (last := read_requests(snapshot.directory).get(person.id)) and last.key not in deliveries.told_keys():
        return True
    key = _link_key(person, accounts, voided=_token_of(snapshot.state, person.id))
    return not (person.has_token or key in deliveries.told_keys())


def offer_link(
    message: Message, in_folder: Callable[[Callable[[Location], None]], None], offer: Callable[[], bool]
) -> bool:
    """Note a request, and offer it. `in_folder` calls a function with the vote's folder."""
    (trustee,) = message.recipients
    request = LinkRequest.make(trustee=trustee, key=message.key)
    in_folder(lambda folder: note_request(folder, request))
    try:
        return offer()
    except Exception:
        in_folder(
            lambda folder: note_request(folder, request.replace(left=_token_of(read_state(folder), trustee)))
        )
        raise


def missing_links(status: ExchangeStatus, accounts: TrusteeAccounts) -> Iterator[Problem]:
    """Yield a problem if the vote waits for somebody who has no link."""
    lacking = {one.id: one.name for one in status.participants if not one.has_token}
    if not status.abandoned and (awaited := [one for one in status.awaited if one in lacking]):
        cause = Phrase(
            "Send a link, made with issue_token, to: {trustees}.",
            trustees=Joined(", ", map(accounts.host_id_of, awaited)),
        )
        names = Joined(", ", (lacking[one] for one in awaited))
        text = Phrase("The vote is waiting for somebody who has no link: {people}.", people=names)
        yield Problem("no-link", text, "RMT-19", cause)


def _token_of(state: StoredState, trustee: str) -> str:
    """Return the digest of a trustee's last token, even if a new name has voided it; "" if there is none."""
    return next((token.digest.hex() for token in state.tokens if token.participant == trustee), "")


def _link_key(person: Participant, accounts: TrusteeAccounts, *, voided: str) -> str:
    """Return a key that is new whenever a change of the vote voids a link."""
    removals = sum(one.id == person.id for one in accounts.removed)
    occasion = hashlib.sha256(ascii([person.name, voided, removals]).encode()).hexdigest()[:16]
    return f"link {person.id} {occasion}"


def _link_message(key: str, person: Participant) -> Message:
    return Message(key, "link", _LINK, "trustees", (person.id,), is_event=True)
