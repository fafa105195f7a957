# SPDX-License-Identifier: GPL-3.0-or-later
"""A circle's key for simulated elections, and the files that its trustees could write instead of the true one."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from functools import cache

from evote._core.crypto.big_integer_arithmetic import mpz
from evote._core.crypto.hybrid_encryption import EncryptionKey
from evote._core.crypto.signing import SigningKey
from evote._core.record.key_share import KeyShare
from evote._core.record.keys import CircleRecord, Drill, KeyRecord
from evote.keys.dkg.offline_trustee import combine_subshares
from evote.keys.dkg.participant import DkgResult
from evote.keys.dkg.session_parameters import Invitation
from evote.manifest import KeyPolicy
from support.dkg import Attempt, absentee, seeded
from support.simulator import contest, draft, drilled

ABSENT = ("moreau", "noel")
_EARLY = 13  # a seed that finds its key in the first batch


@dataclass(frozen=True)
class Made:
    """A key that two trustees and an observer have made, with every trustee's share and the drill."""

    finished: DkgResult
    shares: Mapping[str, KeyShare]
    drill: Drill

    @property
    def keyed(self) -> tuple[KeyRecord, Mapping[str, KeyShare], Drill]:
        """What a `World` takes."""
        return self.finished.keys, self.shares, self.drill

    def with_observer(self, name: str) -> CircleRecord:
        """Return `circle.json` as the trustees who took part can rewrite it, with an observer whom they invent."""
        *present, observer = self.finished.circle.participants
        keys = [
            *(self.shares[one.trustee].signing_key for one in present),
            SigningKey.from_seed(seeded(name)),
        ]
        people = (*present, observer.replace(name=name, key=keys[-1].public))
        statement = self.finished.circle.replace(participants=people).statement()
        signed = [one.replace(signature=key.sign(statement)) for one, key in zip(people, keys, strict=True)]
        return self.finished.circle.replace(participants=signed)

    def unsigned(self) -> CircleRecord:
        """Return it as it would be if the observer had opened the attempt instead of signing."""
        *present, observer = self.finished.circle.participants
        return self.finished.circle.replace(participants=(*present, observer.replace(signature=bytes(64))))

    def without_second(self) -> CircleRecord:
        """Return it as the first trustee can rewrite it alone, calling the second absent."""
        circle = self.finished.circle
        first, second, observer = circle.participants
        keys = [self.shares[first.trustee].signing_key, *(SigningKey.from_seed(seeded(n)) for n in (1, 2))]
        people = [first, *(observer.replace(name=f"Observer {n}", key=keys[n].public) for n in (1, 2))]
        claimed = {"trustee": second.trustee, "signature": second.signature}
        forged = circle.replace(participants=people, absent=(claimed, *circle.absent))
        signed = [
            one.replace(signature=key.sign(forged.statement())) for one, key in zip(people, keys, strict=True)
        ]
        return forged.replace(participants=signed)


@cache
def made_in_a_circle(policy: KeyPolicy) -> Made:
    """Hold the circle of `honest.small_bureau` once."""
    plan, away = draft((contest("one"),), policy=policy), [absentee(one) for one in ABSENT]
    invitation = Invitation.of(plan, absent=away, observers=["Observer"]).replace(nonce=bytes(32), batch=16)
    attempt = Attempt(invitation, _EARLY).run()
    finished, shares = attempt.participants[0].result, {}
    secrets = {
        one.trustee: (attempt.shares[j].key_share, attempt.keys[j])
        for j, one in enumerate(invitation.participants, 1)
        if one.trustee
    }
    for one in away:
        share = combine_subshares(
            finished.keys, finished.circle, finished.sent, one, EncryptionKey(seeded("box", one.trustee))
        )
        secrets[one.trustee] = share, SigningKey.from_seed(seeded("signing", one.trustee))
    for trustee in finished.keys.trustees:
        share, key = secrets[trustee.id]
        shares[trustee.id] = KeyShare(*finished.keys.trustee(trustee.id), mpz(int.from_bytes(share)), key)
    return Made(finished, shares, drilled(finished.keys, shares))
