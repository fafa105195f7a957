# SPDX-License-Identifier: GPL-3.0-or-later
"""Proxies between members, who are named by the host's ids.

Spec: PRX-2
"""

from __future__ import annotations

from evote.errors import ParameterError, StateError
from evote.office.box.proxies import Proxy
from evote.office.box.shared_box_resources import BoxContext
from evote.office.organiser_api import Office
from evote.storage.election.manifest_draft_file import is_frozen
from evote.storage.file_location_type import Location


def allow_proxies(office: Office[Location], limit: int) -> None:
    """Set the limit. `Office` would speak of trustees and of reopening, whereas a host needs `Vote.change`."""
    if is_frozen(office.folder):
        raise StateError(
            "Call allow_proxies in the prepare function that you pass to create, or to change before the vote opens.",
            check="RMT-15",
        )
    office.allow_proxies(limit)


def add_proxy(office: Office[Location], giver: str, holder: str) -> Proxy:
    """Register a proxy by exact ids. `Office` would take an unknown id for another member's name or number."""
    _verify_on_roll(office, giver=giver, holder=holder)
    return office.add_proxy(giver, holder)


def revoke_proxy(office: Office[Location], giver: str) -> None:
    """Revoke a proxy. `Office` would say of a mistyped id, and of the holder's, only that it has given none."""
    proxies = office.proxies()
    if giver not in proxies:
        _verify_on_roll(office, giver=giver)
        if giver in proxies.values():
            raise ParameterError(
                "Name the member who has given the proxy, and not its holder.",
                check="PRX-3",
                argument="giver",
            )
    office.revoke_proxy(giver)


def _verify_on_roll(office: Office[Location], **ids: str) -> None:
    with BoxContext.open(office.folder) as context:
        roll = {voter.id for voter in context.voters_among(tuple(ids.values()))}
    for argument, voter in ids.items():
        if voter not in roll:
            raise ParameterError(
                "Nobody on the roll has the id {voter!r}.", voter=voter, check="PRX-2", argument=argument
            )
