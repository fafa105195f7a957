# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps proxies with their people when a new roll gives those people other ids or names.

Spec: PRX-2
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from evote._core.encoding.text_decoding import name_key
from evote.board.proxies import Proxy
from evote.errors import StateError
from evote.office.box.proxies import read_proxies
from evote.office.box.shared_box_resources import BoxContext
from evote.storage.election.manifest_draft_file import read_draft

if TYPE_CHECKING:
    from evote.office.readers.who_is_who import Reload


def moved_proxies(context: BoxContext, reload: Reload) -> list[Proxy] | None:
    """Return the proxies as they must be stored with the new roll; None if they stay as they are.

    A party whom the roll does not surely have keeps their id and name, and `verify_proxies` then stops the sealing.

    Raises:
        StateError: That check would take somebody else for such a party.
    """
    stored = list(read_proxies(context.private).values())
    if not stored or read_draft(context.directory).issuer:  # who signs each proxy, with its ids
        return None
    new_ids, moved = {old: new for new, old in reload.earlier.items()}, dict[str, Proxy]()
    for proxy in stored:
        ids, names = [proxy.giver, proxy.holder], list(proxy.names)
        for place, (voter, name) in enumerate(zip(ids, names, strict=False)):
            earlier, successor = reload.given.people.get(voter), reload.people.get(voter)
            # The name differs if an earlier roll has already parted this id from the party.
            if voter in new_ids and earlier and name_key(earlier.name) == name_key(name):
                ids[place], names[place] = new_ids[voter], reload.people[new_ids[voter]].name
            elif successor and name_key(successor.name) == name_key(name) and _has_namesake(reload, voter):
                raise unclear_proxy_error(proxy)
        if ids[0] in moved:
            raise unclear_proxy_error(proxy if ids[0] == proxy.giver else moved[ids[0]])
        moved[ids[0]] = proxy.replace(giver=ids[0], holder=ids[1], names=names)
    return None if list(moved.values()) == stored else list(moved.values())


def _has_namesake(reload: Reload, voter: str) -> bool:
    """Tell whether an id may pass to another person of the same name, rather than return to the party."""
    earlier = reload.given.people.get(voter)
    return earlier is not None and name_key(earlier.name) == name_key(reload.people[voter].name)


def unclear_proxy_error(proxy: Proxy) -> StateError:
    """Return the refusal of a roll on which a proxy could pass to somebody else."""
    return StateError(
        "On the new roll, the proxy from {giver} to {holder} could pass to somebody else. Revoke it first, and give "
        "it again afterwards.",
        giver=f"{proxy.names[0]} ({proxy.giver})".strip(),
        holder=f"{proxy.names[1]} ({proxy.holder})".strip(),
        check="PRX-2",
    )
