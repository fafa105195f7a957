# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules on proxies: who may cast the ballot at an elector's place on the roll.

At any moment exactly one person may, so a mark need not say who made it, and a cast needs no further write.

Spec: PRX
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Mapping
from typing import Annotated, ClassVar, Literal

from evote._core.encoding.canonical_document_base import Document, Part
from evote._core.encoding.fields import Field, Identifier
from evote._core.encoding.text_decoding import name_key
from evote._core.manifest.model import Election
from evote._core.record.roll import RegisteredVoter
from evote._core.record.signed_acts import ContestTurnout
from evote.errors import NotEligible, ParameterError, StateError
from evote.phrases import Phrase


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


Proxies = Mapping[str, Proxy]
"""An election's proxies, by giver."""


class ProxyList(Document):
    """All of them, as they are stored."""

    max_bytes: ClassVar[int] = 64 << 20

    type: Literal["evote/proxies"] = "evote/proxies"
    version: Literal[1] = 1
    proxies: Annotated[tuple[Proxy, ...], Field(max_length=max_bytes)]  # it grows with the roll

    def by_giver(self) -> Proxies:
        """Return them for looking up."""
        return {proxy.giver: proxy for proxy in self.proxies}


def parties_to(proxies: Proxies) -> set[str]:
    """Return the ids of all givers and holders."""
    return {*proxies, *(proxy.holder for proxy in proxies.values())}


def change_detail(proxies: Iterable[Proxy]) -> str:
    """Return what the log of operations says of the organiser's change. A giver's own is never logged (PRX-3)."""
    return f"Proxies in force: {sum(not proxy.revoked for proxy in proxies)}."


def holders_in_force(proxies: Proxies) -> dict[str, str]:
    """Return the holder of each proxy that is not revoked, by giver."""
    return {giver: proxy.holder for giver, proxy in proxies.items() if not proxy.revoked}


def proxies_of(proxies: Proxies, voter: str) -> tuple[Proxy, ...]:
    """Return the proxy that a voter has given, or those that they hold."""
    return tuple(proxy for proxy in proxies.values() if voter in (proxy.giver, proxy.holder))


def holder_of(proxies: Proxies, voter: str, contest: str) -> str | None:
    """Return who casts a voter's ballot in a contest; None if the voter does."""
    return proxy.holder if (proxy := proxies.get(voter)) and proxy.covers(contest) else None


# Giving


def verify_can_give(election: Election, *, is_opened: bool) -> None:
    """Raise `StateError` unless the organiser may register proxies now."""
    # Later, a refusal would tell who has voted, and abstainers' ballots could be handed out at the last minute.
    if is_opened:
        raise StateError("The vote has opened, so no more proxies can be given.", check="PRX-2")
    if election.issuer:
        raise StateError(
            "With voting codes, the issuer signs each proxy: evote letters proxy FILE --record RECORD --out FOLDER",
            check="ELG-12",
        )
    if not election.proxy_limit:
        raise StateError("This election allows no proxies; first set their limit.", check="PRX-1")


def refused_proxy_error(reason: Phrase) -> ParameterError:
    """Return the error for a single proxy that cannot be given."""
    return ParameterError("This proxy is refused: {reason}.", reason=reason, check="PRX-2")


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

    def give(self, giver: str, holder: str) -> Phrase | None:
        """Do `add` for two of `voters`. To repeat a proxy is harmless."""
        names = [self.voters[voter].name for voter in (giver, holder)]
        proxy = Proxy.make(giver=giver, holder=holder, names=names)
        return None if self.accepted.get(giver) == proxy else self.add(proxy)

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


# Casting and revoking


def verify_may_act(proxies: Proxies, voter: str, contest: str, holder: str | None) -> None:
    """Raise `NotEligible` unless a voter's ballot is for `holder` to cast or, without one, for the voter.

    It comes before any look at the marks, so that nobody learns by asking whether another elector has voted.
    """
    if holder_of(proxies, voter, contest) == holder:
        return
    if holder is None:
        raise NotEligible(
            "This voter has given a proxy, and cannot vote while it is in force.", check="PRX-3"
        )
    raise NotEligible("You hold no proxy of this voter, or it was revoked.", check="PRX-3")


def after_revocation(
    proxies: Proxies,
    giver: str,
    *,
    has_note: bool,
    is_opened: bool = False,
    is_closed: bool = False,
    voted: Collection[str] = (),
) -> Proxies:
    """Return the proxies once an elector has back the ballots that their holder has not cast.

    Args:
        has_note: Whether the issuer of voting codes has signed the proxy.
        voted: The contests in which the giver is marked. No cast may be under way.
    """
    if giver not in proxies:
        raise ParameterError("This voter has given no proxy.", check="PRX-3")
    if has_note:
        raise StateError(
            "With voting codes, a proxy is revoked by a new letter: ask the election committee for one.",
            check="ELG-12",
        )
    if proxies[giver].revoked:
        return proxies
    if is_closed:
        raise StateError("The vote is closed.", check="PRX-3")
    if is_opened:
        return {**proxies, giver: proxies[giver].replace(revoked=True, used=list(voted))}
    return {other: proxy for other, proxy in proxies.items() if other != giver}


# The closing


def count_represented(proxies: Proxies, voted: Iterable[tuple[str, str]]) -> Counter[str]:
    """Return how many ballots were cast by proxy in each contest, given each mark's voter and contest."""
    return Counter(contest for voter, contest in voted if holder_of(proxies, voter, contest))


def with_represented(
    election: Election,
    turnout: tuple[ContestTurnout, ...],
    proxies: Proxies,
    voted: Iterable[tuple[str, str]],
) -> tuple[ContestTurnout, ...]:
    """Return a closing's turnout with those numbers, if the election allows proxies."""
    if not election.proxy_limit:
        return turnout
    by_proxy = count_represented(proxies, voted)
    return tuple(contest.replace(represented=by_proxy[contest.contest]) for contest in turnout)
