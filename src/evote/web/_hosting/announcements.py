# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides what voters must be told without having asked. The host sends it, and remembers what it has sent.

Commands and other processes change a vote too, so everything here is derived from its folder.

BAK-27: Each amendment that lifts a halt causes one mailing to every voter with an email address or a phone, whether
or not they are marked as having voted. The organiser must tell those whom only a letter reaches.

Spec: BAK-27, CAN-1, CAN-5, SRV-38
"""

from __future__ import annotations

from collections.abc import Set as AbstractSet
from pathlib import Path
from typing import Literal, NamedTuple

from evote._core.record.sealed_election_data import PublicElection
from evote.board.proxies import holders_in_force
from evote.storage.election.restore_marker import last_continuation, read_restored
from evote.web._hosting.screens.endings import early_closing
from evote.web._hosting.screens.page_locale import gettext as _
from evote.web._hosting.screens.restore_notices import last_stated_loss, restore_state
from evote.web._hosting.screens.shown_election import ShownElection
from evote.web._hosting.screens.vote_status import vote_status_of
from evote.web._hosting.served_election import ServedElection


class Announcement(NamedTuple):
    """News for the whole roll. To choose among the voters would tell who has voted.

    Attributes:
        occasion: Tells apart two announcements of one kind.
        proposed: When an early closing was proposed.
    """

    kind: Literal["early-closing", "loss", "cancelled", "abandoned"]
    occasion: str = ""
    proposed: int = 0


def announcements(served: ServedElection) -> list[Announcement]:
    """Return what every voter must have been told by now; also after the count, which can follow within seconds."""
    if served.is_purged:
        return []
    if ending := served.ending:
        return [Announcement(ending.kind)]
    folder, public = served.folder, served.public
    if (restore := restore_state(folder, public)) == "halted":  # nobody knows yet what voters are to do
        return []
    found = []
    if restore and (occasion := _loss(folder, public)):
        found.append(Announcement("loss", occasion))
    if answer := last_stated_loss(folder):
        found.append(Announcement("loss", f"{answer.since:x}{answer.until:x}"))
    if restore != "stopped" and (act := early_closing(public)):
        found.append(Announcement("early-closing", act.digest().hex(), act.time))
    return found


def _loss(folder: Path, public: PublicElection) -> str:
    """Return the digest of the last loss without a halt, or else of the last act that lifted a halt; or ""."""
    restored = read_restored(folder)
    if restored and restored.cause and restored.outcome != "halted":
        return restored.digest().hex()
    amendment = last_continuation(public)
    return amendment.digest().hex() if amendment else ""


class ProxyParty(NamedTuple):
    """A proxy, with the one of its two voters who is told of it."""

    voter: str
    giver: str
    holder: str


class ProxyChange(NamedTuple):
    """News for a proxy's giver or holder. A revoked proxy `is_replaced` if the giver now has another holder."""

    party: ProxyParty
    is_revoked: bool = False
    is_replaced: bool = False

    @property
    def topic(self) -> str:
        """The news in two words, in the active language."""
        return _("Proxy revoked") if self.is_revoked else _("Proxy recorded")

    def text(self, served: ShownElection) -> str:
        """Word it in the active language, without telling whether a ballot was cast: others may read the message."""
        voter, giver, holder = self.party
        if voter == giver:
            return " ".join(self._to_giver(served)) % {"name": served.name_of(holder)}
        if self.is_revoked:
            text = _("The proxy that %(name)s gave you was revoked. You can no longer vote in their place.")
        else:
            text = _("%(name)s has given you a proxy. During the vote, their ballots are listed with yours.")
        return text % {"name": served.name_of(giver)}

    def _to_giver(self, served: ShownElection) -> list[str]:
        if self.is_revoked:
            sentences = [_("Your proxy to %(name)s was revoked.")]
            if not self.is_replaced and vote_status_of(served).phase != "grace":
                sentences.append(_("Any ballot that was not already cast for you is now yours to cast."))
        else:
            sentences = [
                _("%(name)s holds your proxy, and votes in your place."),
                _("To revoke it, ask the election committee for a new voting code.")
                if served.manifest.issuer
                else _("To revoke it, sign in to the voting site."),
            ]
        return [*sentences, _("If you gave no such proxy, report it now.")]


def proxy_parties(served: ShownElection) -> set[ProxyParty]:
    """Return both parties to each proxy in force."""
    return {
        ProxyParty(voter, *pair) for pair in holders_in_force(served.all_proxies).items() for voter in pair
    }


def proxy_changes(served: ShownElection, announced: AbstractSet[ProxyParty]) -> list[ProxyChange]:
    """Return how the proxies in force differ from those announced, revocations first; nothing once voting is over."""
    due = proxy_parties(served)
    if due == announced or vote_status_of(served).phase not in ("before", "open", "grace"):
        return []
    givers = {party.giver for party in due}
    revoked = [
        ProxyChange(party, is_revoked=True, is_replaced=party.giver in givers)
        for party in sorted(announced - due)
    ]
    return revoked + [ProxyChange(party) for party in sorted(due - announced)]
