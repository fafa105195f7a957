# SPDX-License-Identifier: GPL-3.0-or-later
"""Proxies between members, who are named by the host's ids.

Spec: PRX-2
"""

from __future__ import annotations

from evote.box.proxies import Proxy
from evote.errors import ParameterError
from evote.office.organiser_api import Office
from evote.storage.file_location_type import Location


def add_proxy(office: Office[Location], giver: str, holder: str) -> Proxy:
    """Register a proxy by exact ids. `Office` would take an unknown id for another member's name or number."""
    roll = {voter.id for voter in office.voters()}
    for argument, voter in (("giver", giver), ("holder", holder)):
        if voter not in roll:
            raise ParameterError(
                "Nobody on the roll has the id {voter!r}.", voter=voter, check="PRX-2", argument=argument
            )
    return office.add_proxy(giver, holder)
