# SPDX-License-Identifier: GPL-3.0-or-later
"""The proxies of a folder. Their rules are in `board/proxies.py`.

Spec: PRX
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from functools import lru_cache
from typing import Final

from evote._core.manifest.model import Election
from evote.board.proxies import (
    Proxies,
    Proxy,
    ProxyChecker,
    ProxyList,
    after_revocation,
    change_detail,
    parties_to,
)
from evote.errors import ParameterError
from evote.office.box.election_phase import Phase
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.stores.interfaces import Attendance
from evote.phrases import Phrase
from evote.storage.election.handed_over_marker import verify_not_handed_over
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_bounded, write_durably

_FILE: Final = "proxies.json"


class OmittedProxiesError(ParameterError):
    """A table was not imported, since nobody has said whether the proxies that it omits, the `named`, stay."""

    named: Phrase

    @classmethod
    def of(cls, named: Phrase) -> OmittedProxiesError:
        """Return the error with its question."""
        error = cls(
            "The table omits proxies that are in force: {entries}. Say whether they stay, with --keep-others or "
            "--revoke-others, or in Python with the argument `keep_others`.",
            entries=named,
            check="PRX-2",
            subject="proxies",
        )
        error.named = named
        return error


def read_proxies(private: Location) -> Proxies:
    """Return an election's proxies, by giver."""
    return _parse(read_bounded(private / _FILE, ProxyList.max_bytes)) if is_file(private / _FILE) else {}


@lru_cache(maxsize=8)  # every cast asks
def _parse(data: bytes) -> Proxies:
    return ProxyList.from_bytes(data).by_giver()


def save_proxies(private: Location, proxies: Iterable[Proxy]) -> None:
    """Replace the proxies of a folder that takes no ballot meanwhile."""
    write_durably(private / _FILE, ProxyList.make(proxies=tuple(proxies)).to_bytes(), mode=0o600)


def write_proxies(context: BoxContext, proxies: Sequence[Proxy], actor: str | None) -> None:
    """Replace the proxies, and log that under `actor`, if any. The caller holds the exclusive lock."""
    if actor is not None:
        context.record_operation("proxies-changed", actor=actor, detail=change_detail(proxies))
    save_proxies(context.private, proxies)


def verify_proxies(context: BoxContext, election: Election) -> None:
    """Raise `StateError` if the roll or the limit has changed so that a proxy could no longer be given (PRX-2)."""
    if proxies := read_proxies(context.private):
        voters = context.voters_among(parties_to(proxies))
        ProxyChecker(voters, election.proxy_limit or 0).add_stored(proxies.values())


def revoke_proxy(context: BoxContext, giver: str, actor: str | None = None) -> None:
    """Give an elector back the ballots that their holder has not cast; see `BallotBox.revoke_proxy`.

    Spec: PRX-3
    """
    with context.exclusive_lock():  # no cast is under way, so each ballot is clearly before or after
        verify_not_handed_over(context.private)
        before, phase, rights = read_proxies(context.private), context.phase, context.rights(giver)
        is_opened = phase not in (Phase.DRAFT, Phase.SEALED)
        after = after_revocation(
            before,
            giver,
            has_note=any(right.slot.letter for right in rights.values()),
            is_opened=is_opened,
            is_closed=is_opened and phase not in (Phase.OPEN, Phase.GRACE),
            voted=[contest for contest, right in rights.items() if right.state == Attendance.VOTED],
        )
        if after != before:
            write_proxies(context, list(after.values()), actor)
