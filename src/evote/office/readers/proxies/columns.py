# SPDX-License-Identifier: GPL-3.0-or-later
"""Deciding which of the people on a line gives the proxy, and which holds it. Only headings or a person can tell."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final

from evote.office.readers.proxies.headings import Side
from evote.office.readers.proxies.parties import Party, find_parties
from evote.office.readers.proxies.voter_index import VoterIndex
from evote.storage.tables.cell_shapes import Sample
from evote.storage.tables.header import Choices, Header

_GIVERS: Final = (Side.GIVER, Side.RECEIVED, Side.REPRESENTED)
_BY_CERTAINTY: Final = (Side.HOLDER, *_GIVERS, Side.MEMBER, Side.PROXY, Side.UNKNOWN)


def judge_proxy_columns(header: Header, choices: Choices, sample: Sample, index: VoterIndex) -> None:
    """Give a header the columns of giver and holder, or leave them in doubt. A person's choice always stands."""
    chosen = {name: place for name, place in header.positions.items() if name in choices}
    parties = find_parties(header.headings, sample, index, chosen.values())
    roles = _chosen_roles(parties, chosen)
    if len(roles.keys() & {"giver", "holder"}) < 2:
        roles |= _open_roles(_distinct(parties, list(roles.values())), roles)
    others = [party for party in parties if party not in roles.values()]
    _add_details(roles, others)
    positions = dict(chosen)
    for who, party in roles.items():
        if chosen.get(who) not in header.parts:
            _place(who, party, positions, choices)
    header.twice = [name for name in header.twice if name in choices]
    header.doubts = {name: places for name, places in header.doubts.items() if name in choices}
    possible = sorted(
        party.place for party in _distinct(others, list(roles.values())) if party.names_electors
    )
    for who, places in (
        ("giver", possible),
        ("holder", possible if "giver" in positions else possible[::-1]),
    ):
        if who not in positions and places:
            header.doubts[who] = places
    header.reassign(positions)


def _chosen_roles(parties: Sequence[Party], chosen: Mapping[str, int]) -> dict[str, Party]:
    roles: dict[str, Party] = {}
    for who in ("giver", "holder", "received_from"):
        place = chosen.get(who, chosen.get(f"{who}_number"))
        for party in parties:
            if place in party.places.values() and party not in roles.values():
                roles[who] = party
    return roles


def _distinct(parties: Sequence[Party], taken: Sequence[Party]) -> list[Party]:
    """Leave out the parties that are taken, and mere first names, and those that repeat another, as signatures do."""
    kept = list(taken)
    people = [party for party in parties if party.is_whole or party.places.keys() != {"first_name"}]
    for party in sorted(
        people, key=lambda party: (not party.is_exact, _BY_CERTAINTY.index(party.side), not party.is_whole)
    ):
        is_repeated = any(party.agreement(other) > 0.5 for other in kept if not _are_opposed(party, other))
        if party not in kept and not is_repeated:
            kept.append(party)
    return kept[len(taken) :]


def _are_opposed(one: Party, other: Party) -> bool:
    """Tell whether the headings make one a giver and the other a holder."""
    sides = {one.side, other.side}
    return Side.HOLDER in sides and not sides.isdisjoint(_GIVERS)


def _open_roles(parties: Sequence[Party], chosen: Mapping[str, Party]) -> dict[str, Party]:
    """Return the roles that follow from the headings, beside those that the person chose."""

    def on(*sides: Side) -> list[Party]:
        found = [party for party in parties if party.side in sides]
        return [party for party in found if party.names_electors] or found

    givers, holders = on(*_GIVERS), on(Side.HOLDER)
    members, proxies = on(Side.MEMBER)[:1], on(Side.PROXY)
    unknown = [party for party in on(Side.UNKNOWN) if not party.may_be_counts]
    if "giver" in chosen:
        return _single("holder", holders or proxies or members or givers or unknown or on(Side.UNKNOWN))
    if "holder" in chosen:
        return _single("giver", givers or members or holders or proxies or unknown or on(Side.UNKNOWN))
    proxies = [party for party in proxies if not party.may_be_counts]
    if members and len(holders or proxies) == 1 and len(givers) == 1:
        (member,), (holder,), (giver,) = members, holders or proxies, givers
        if member.names_electors and (giver.side is Side.RECEIVED or not _are_filled_together(giver, holder)):
            return {"giver": member, "holder": holder, "received_from": giver}
    if givers and holders:
        return _single("giver", givers) | _single("holder", holders)
    if holders:
        return _single("giver", members or proxies or unknown) | _single("holder", holders)
    if givers and not (members and givers[0].side is Side.REPRESENTED):
        return _single("giver", givers) | _single("holder", proxies or members or unknown)
    if members and len(proxies) == 1:
        return {"giver": members[0], "holder": proxies[0]}
    # Beside a member, an elector under an unknown heading may as well be a giver, a spouse or a manager.
    return _single("giver", members) if len(parties) == 1 else {}


def _single(who: str, parties: Sequence[Party]) -> dict[str, Party]:
    return {who: parties[0]} if len(parties) == 1 else {}


def _are_filled_together(one: Party, other: Party) -> bool:
    pairs = zip(one.electors, other.electors, strict=True)
    filled = [(own is not None) + (theirs is not None) for own, theirs in pairs]
    return filled.count(2) > filled.count(1)


def _add_details(roles: Mapping[str, Party], others: Sequence[Party]) -> None:
    """Give each remaining number or name to the nearest person who lacks it, so that a disagreement is seen."""
    people = [roles[who] for who in ("giver", "holder") if who in roles]
    for other in others if len(people) == 2 else ():
        if other.places.keys() != {"first_name"} and any(other.agreement(person) > 0.5 for person in people):
            continue
        if other.side is Side.MEMBER and other.meaning.detail:
            owners = [person for person in people if _may_own(person, other)]
        elif other.side is Side.UNKNOWN and not other.may_be_counts:
            owners = [person for person in people if _is_unexplained_beside(person, other)]
        else:
            continue
        if owners:
            min(owners, key=lambda owner: (owner.side is not Side.MEMBER, owner.distance_to(other))).add(
                other
            )


def _may_own(person: Party, other: Party) -> bool:
    if not person.has_room_for(other):
        return False
    if other.places.keys() == {"first_name"}:
        return not person.is_whole
    return person.side is Side.MEMBER or (other.names_electors and person.distance_to(other) == 1)


def _is_unexplained_beside(person: Party, other: Party) -> bool:
    """Tell whether a column without a known heading can only be the number or the name of its neighbour."""
    is_number = other.places.keys() == {"number"}
    is_detail = is_number or (person.side is Side.UNKNOWN and person.places.keys() == {"number"})
    return is_detail and person.has_room_for(other) and person.distance_to(other) == 1


def _place(who: str, party: Party, positions: dict[str, int], choices: Choices) -> None:
    """Add a party's columns to the positions, as far as the person has not chosen otherwise."""
    number, first_name = f"{who}_number", f"{who}_first_name"
    free = {detail: place for detail, place in party.places.items() if place not in positions.values()}
    if who not in positions:
        if choices.get(who) != "" and (
            main := next((key for key in ("name", "number", "first_name") if key in free), "")
        ):
            positions[who] = free.pop(main)
        elif number in positions:
            positions[who] = positions[number]
            return
    if who == "received_from" or who not in positions:
        return
    if "name" in free and positions[who] == party.places.get("number") and number not in choices:
        positions[number], positions[who] = positions[who], free.pop("name")
    if "number" in free and number not in choices:
        positions[number] = free["number"]
    rest = free.keys() - {"number"}
    if rest and first_name not in choices and positions[who] != party.places.get("number"):
        positions[first_name] = free[min(rest)]
