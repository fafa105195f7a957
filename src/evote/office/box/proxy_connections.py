# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the giver of a proxy has connected in person, which decides on their grace period once it is revoked.

The register has one state for a place on the roll, whoever connected, and its stores cannot take a connection back.

Spec: PRX-3, BOX-8
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from functools import lru_cache
from typing import Annotated, ClassVar, Final, Literal

from evote._core.encoding.canonical_document_base import Document, Part
from evote._core.encoding.fields import Field, Identifier
from evote.board.proxies import holder_of
from evote.office.box.proxies import read_proxies
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.stores.interfaces import Attendance, Entitlement
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_bounded, write_durably

_FILE: Final = "proxy-connections.json"


class _Connection(Part):
    giver: str
    contest: Identifier
    in_person: bool


class _ConnectionFile(Document):
    max_bytes: ClassVar[int] = 64 << 20

    type: Literal["evote/proxy-connections"] = "evote/proxy-connections"
    version: Literal[1] = 1
    connections: Annotated[tuple[_Connection, ...], Field(max_length=max_bytes)]  # it grows with the roll


def _read(context: BoxContext) -> Mapping[tuple[str, str], bool]:
    """Return, by giver and contest, whether the giver has connected, or only the holder."""
    path = context.private / _FILE
    return _parse(read_bounded(path, _ConnectionFile.max_bytes)) if is_file(path) else {}


@lru_cache(maxsize=8)  # every cast asks
def _parse(data: bytes) -> Mapping[tuple[str, str], bool]:
    return {(one.giver, one.contest): one.in_person for one in _ConnectionFile.from_bytes(data).connections}


def note_connection(context: BoxContext, voter: str, contest: str, *, in_person: bool) -> None:
    """Note who has connected for a giver's ballot before the closing time. Other voters need no note."""
    noted = _read(context).get((voter, contest))
    is_giver = noted is not None or voter in read_proxies(context.private)  # a new letter deletes the proxy
    if not is_giver or noted in (True, in_person):
        return
    if contest not in context.rights(voter):
        return
    if context.election.is_suspended(contest) or not context.manifest.contest(contest).has_candidates:
        return
    with context.exclusive_lock():
        known = dict(_read(context))
        known[voter, contest] = in_person or known.get((voter, contest), False)
        connections = [  # sorted: the order in which voters come is not kept
            _Connection.make(giver=place[0], contest=place[1], in_person=known[place])
            for place in sorted(known)
        ]
        write_durably(
            context.private / _FILE, _ConnectionFile.make(connections=connections).to_bytes(), mode=0o600
        )


def for_whoever_casts(context: BoxContext, voter: str, contest: str, right: Entitlement) -> Entitlement:
    """Return an entitlement with the state of the person who may now cast its ballot."""
    in_person = _read(context).get((voter, contest))
    if (
        in_person is None
        or right.state == Attendance.VOTED
        or holder_of(read_proxies(context.private), voter, contest)
    ):
        return right
    return replace(right, state=Attendance.IN_PROGRESS if in_person else Attendance.NONE)


def count_connected(context: BoxContext) -> int:
    """Count the ballots that may still be cast in the grace period."""
    count, proxies = context.register.connected(), read_proxies(context.private)
    for giver, contest in _read(context):
        if not holder_of(proxies, giver, contest):
            right = context.entitlement(giver, contest)
            count -= right.state == Attendance.IN_PROGRESS
            count += for_whoever_casts(context, giver, contest, right).state == Attendance.IN_PROGRESS
    return count


def connected_voters(directory: Location) -> int:
    """Do `count_connected` for an election whose stores are not open."""
    with BoxContext.open(directory) as context:
        return count_connected(context)
