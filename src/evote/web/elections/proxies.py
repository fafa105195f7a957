# SPDX-License-Identifier: GPL-3.0-or-later
"""Proxies between members, who are named by the host's ids.

Spec: PRX-2
"""

from __future__ import annotations

from collections.abc import Container, Mapping

from evote.board.proxies import Proxies, Proxy
from evote.errors import ParameterError, StateError
from evote.office.box.moved_proxies import unclear_proxy_error
from evote.office.box.shared_box_resources import BoxContext
from evote.office.organiser_api import Office
from evote.office.readers.who_is_who import Reload
from evote.storage.election.manifest_draft_file import is_frozen
from evote.storage.file_location_type import Location


def allow_proxies(office: Office[Location], limit: int) -> None:
    """Set the limit. `Office` would speak of trustees and of reopening, whereas a host needs `Vote.change`."""
    if is_frozen(office.folder):
        raise late_limit_error()
    office.allow_proxies(limit)


def late_limit_error() -> StateError:
    """Return the refusal of a limit for a vote that is submitted."""
    return StateError(
        "Call allow_proxies in the prepare function that you pass to create, or to change before the vote opens.",
        check="RMT-15",
    )


def add_proxy(office: Office[Location], giver: str, holder: str) -> Proxy:
    """Register a proxy by exact ids. `Office` would take an unknown id for another member's name or number."""
    verify_on_roll(_on_roll(office, giver, holder), giver=giver, holder=holder)
    return office.add_proxy(giver, holder)


def revoke_proxy(office: Office[Location], giver: str) -> None:
    """Revoke a proxy by its giver's exact id."""
    verify_giver(_on_roll(office, giver), office.proxies(), giver)
    office.revoke_proxy(giver)


def _on_roll(office: Office[Location], *ids: str) -> set[str]:
    with BoxContext.open(office.folder) as context:
        return {voter.id for voter in context.voters_among(ids)}


def verify_on_roll(roll: Container[str], **ids: str) -> None:
    """Raise `ParameterError` with the first argument that is nobody's id."""
    for argument, voter in ids.items():
        if voter not in roll:
            raise ParameterError(
                "Nobody on the roll has the id {voter!r}.", voter=voter, check="PRX-2", argument=argument
            )


def verify_giver(roll: Container[str], holders: Mapping[str, str], giver: str) -> None:
    """Refuse a mistyped id, and a holder's. A revocation would say of both only that they have given no proxy."""
    if giver in holders:
        return
    verify_on_roll(roll, giver=giver)
    if giver in holders.values():
        raise ParameterError(
            "Name the member who has given the proxy, and not its holder.", check="PRX-3", argument="giver"
        )


def with_next_names(proxies: Proxies, reload: Reload) -> Proxies:
    """Return the proxies for the next roll. An id is the host's account, so a corrected name is the same person's."""
    moves, people, renamed = reload.moves, reload.people, {}
    for giver, proxy in proxies.items():
        # Only the host knows whether accounts or names were exchanged.
        if giver in moves or proxy.holder in moves:
            raise unclear_proxy_error(proxy)
        parties = zip((giver, proxy.holder), proxy.names, strict=False)
        renamed[giver] = proxy.replace(
            names=[people[voter].name if voter in people else name for voter, name in parties]
        )
    return renamed
