# SPDX-License-Identifier: GPL-3.0-or-later
"""Proxies: who may cast the ballot at an elector's place on the roll.

At any moment exactly one person may, so a mark need not say who made it, and a cast needs no further write.

Spec: PRX
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from functools import lru_cache
from typing import Annotated, ClassVar, Final, Literal

from evote._core.encoding.canonical_document_base import Document, Part
from evote._core.encoding.fields import Field, Identifier
from evote._core.encoding.text_decoding import name_key
from evote._core.manifest.model import Election
from evote._core.record.roll import RegisteredVoter
from evote.errors import NotEligible, ParameterError, StateError
from evote.office.box.election_phase import Phase
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.stores.interfaces import Attendance
from evote.phrases import Phrase
from evote.storage.election.handed_over_marker import verify_not_handed_over
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_bounded, write_durably

_FILE: Final = "proxies.json"


class Proxy(Part):
    """An elector's mandate to another to cast their ballots.

    Attributes:
        giver: The id of the elector who is represented.
        holder: The id of the elector who votes at their place.
        names: Their names on the roll at that time. A roll that is imported again may give the ids to others.
        revoked: Whether it was revoked during the vote.
        used: If so, the contests in which the holder had already voted for the giver.
    """

    giver: str
    holder: str
    names: tuple[str, ...]
    revoked: bool = False
    used: tuple[Identifier, ...] = ()

    def covers(self, contest: str) -> bool:
        """Tell whether the giver's ballot in a contest is the holder's to cast, or was cast by them."""
        return not self.revoked or contest in self.used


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


class _ProxyFile(Document):
    max_bytes: ClassVar[int] = 64 << 20

    type: Literal["evote/proxies"] = "evote/proxies"
    version: Literal[1] = 1
    proxies: Annotated[tuple[Proxy, ...], Field(max_length=max_bytes)]  # it grows with the roll


def read_proxies(private: Location) -> Mapping[str, Proxy]:
    """Return an election's proxies, by giver."""
    return _parse(read_bounded(private / _FILE, _ProxyFile.max_bytes)) if is_file(private / _FILE) else {}


@lru_cache(maxsize=8)  # every cast asks
def _parse(data: bytes) -> Mapping[str, Proxy]:
    return {proxy.giver: proxy for proxy in _ProxyFile.from_bytes(data).proxies}


def write_proxies(context: BoxContext, proxies: Sequence[Proxy], actor: str | None) -> None:
    """Replace the proxies, and log that under `actor`, if any. The caller holds the exclusive lock."""
    if actor is not None:
        in_force = sum(not proxy.revoked for proxy in proxies)
        context.record_operation("proxies-changed", actor=actor, detail=f"Proxies in force: {in_force}.")
    write_durably(context.private / _FILE, _ProxyFile.make(proxies=proxies).to_bytes(), mode=0o600)


class ProxyChecker:
    """Checks proxies one after another, against the roll, the limit and those before them.

    Spec: PRX-2
    """

    def __init__(self, voters: Iterable[RegisteredVoter], limit: int) -> None:
        self.voters, self._limit = {voter.id: voter for voter in voters}, limit
        self.accepted: dict[str, Proxy] = {}
        self._held = Counter[str]()

    def add(self, proxy: Proxy) -> Phrase | None:
        """Accept a proxy and return None, or return why it cannot be given."""
        if (fault := self._fault(proxy)) is None:
            self.accepted[proxy.giver] = proxy
            self._held[proxy.holder] += 1
        return fault

    def remove(self, giver: str) -> None:
        """Take back the proxy that was accepted from this elector."""
        self._held[self.accepted.pop(giver).holder] -= 1

    def add_stored(self, proxies: Iterable[Proxy]) -> None:
        """Accept the proxies that were registered earlier; raise `StateError` if one no longer fits."""
        for proxy in proxies:
            if fault := self.add(proxy):
                raise StateError(
                    "Revoke the proxy given by {voter}: {reason}.",
                    voter=f"{proxy.names[0]} ({proxy.giver})".strip(),
                    reason=fault,
                    check="PRX-2",
                )

    def _fault(self, proxy: Proxy) -> Phrase | None:
        giver, holder = proxy.giver, proxy.holder
        for voter, name in zip((giver, holder), proxy.names, strict=False):
            if voter not in self.voters:
                return Phrase("{voter} is not on the roll", voter=f"{name} ({voter})".strip())
            if name_key(name) != name_key(self.voters[voter].name):
                return Phrase("the number {voter} is no longer that of {name}", voter=voter, name=name)
        if giver in self.accepted:
            return Phrase("{voter} has already given a proxy", voter=self._name(giver))
        if giver == holder or self._held[giver] or holder in self.accepted:
            both = holder if holder in self.accepted else giver
            return Phrase("{voter} cannot both give and hold a proxy", voter=self._name(both))
        if self._held[holder] >= self._limit:
            return Phrase(
                "{voter} would hold more proxies than the limit of {limit}",
                voter=self._name(holder),
                limit=self._limit,
            )
        given, own = ({slot.contest for slot in self.voters[voter].slots} for voter in (giver, holder))
        if not given <= own:
            return Phrase(
                "{voter} is no elector in {contest}", voter=self._name(holder), contest=min(given - own)
            )
        return None

    def _name(self, voter: str) -> str:
        return f"{self.voters[voter].name} ({voter})".strip()


def verify_proxies(context: BoxContext, election: Election) -> None:
    """Raise `StateError` if the roll or the limit has changed so that a proxy could no longer be given (PRX-2)."""
    if proxies := read_proxies(context.private):
        voters = context.voters_among(parties_to(proxies))
        ProxyChecker(voters, election.proxy_limit or 0).add_stored(proxies.values())


def parties_to(proxies: Mapping[str, Proxy]) -> set[str]:
    """Return the ids of all givers and holders."""
    return {*proxies, *(proxy.holder for proxy in proxies.values())}


def holder_of(proxies: Mapping[str, Proxy], voter: str, contest: str) -> str | None:
    """Return who casts a voter's ballot in a contest; None if the voter does."""
    return proxy.holder if (proxy := proxies.get(voter)) and proxy.covers(contest) else None


def verify_may_act(context: BoxContext, voter: str, contest: str, holder: str | None) -> None:
    """Raise `NotEligible` unless a voter's ballot is for `holder` to cast or, without one, for the voter.

    It comes before any look at the register, so that nobody learns by asking whether another elector has voted.

    Spec: PRX-3
    """
    if holder_of(read_proxies(context.private), voter, contest) == holder:
        return
    if holder is None:
        raise NotEligible(
            "This voter has given a proxy, and cannot vote while it is in force.", check="PRX-3"
        )
    raise NotEligible("You hold no proxy of this voter, or it was revoked.", check="PRX-3")


def revoke_proxy(context: BoxContext, giver: str, actor: str | None = None) -> None:
    """Give an elector back the ballots that their holder has not cast; see `BallotBox.revoke_proxy`.

    Spec: PRX-3
    """
    with context.exclusive_lock():  # no cast is under way, so each ballot is clearly before or after
        verify_not_handed_over(context.private)
        proxies, phase = dict(read_proxies(context.private)), context.phase
        if any(right.slot.letter for right in context.rights(giver).values()) and giver in proxies:
            raise StateError(
                "With voting codes, a proxy is revoked by a new letter: ask the election committee for one.",
                check="ELG-12",
            )
        if giver not in proxies:
            raise ParameterError("This voter has given no proxy.", check="PRX-3")
        if proxies[giver].revoked:
            return
        if phase in (Phase.DRAFT, Phase.SEALED):
            del proxies[giver]
        elif phase in (Phase.OPEN, Phase.GRACE):
            used = [
                contest for contest, right in context.rights(giver).items() if right.state == Attendance.VOTED
            ]
            proxies[giver] = proxies[giver].replace(revoked=True, used=used)
        else:
            raise StateError("The vote is closed.", check="PRX-3")
        write_proxies(context, list(proxies.values()), actor)


def count_represented(private: Location, voted: Iterable[tuple[str, str]]) -> Counter[str]:
    """Return how many ballots were cast by proxy in each contest, given each mark's voter and contest (PRX-4)."""
    proxies = read_proxies(private)
    return Counter(contest for voter, contest in voted if holder_of(proxies, voter, contest))
