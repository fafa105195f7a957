# SPDX-License-Identifier: GPL-3.0-or-later
"""Steps D and E of the circle's proof: the honest messages for the planted candidate, from n and without K_T.

Letters are the specification's, as in the library. The table "Notation" in `proofs/circle-secrecy.md` translates them.
"""

from __future__ import annotations

from collections.abc import Collection, Generator, Iterable, Mapping, Sequence
from fractions import Fraction
from itertools import count, islice
from random import Random

from evote._core.crypto.big_integer_arithmetic import (
    encode_number,
    inverse,
    is_unit,
    jacobi,
    mpz,
    power,
    product,
)
from evote._core.crypto.fiat_shamir_transcript import challenge
from evote._core.crypto.paillier_public_key import PublicKey
from evote._core.crypto.replicated_sharing import PUBLIC, AdditiveShares, ReplicatedShares, ToleratedSet
from evote._core.params import MOD_ROOTS, MOD_SQUARES
from evote._core.record.keys import KeyRecord
from evote.errors import ProtocolError
from evote.keys.dkg.broadcast_rounds import Result, encode_numbers, item_to_number, numbers_at, sum_at
from evote.keys.dkg.joint_modulus_generation import Candidate, _JointSquareRoots
from evote.keys.dkg.messages import Items, RoundItems
from evote.keys.dkg.protocol import (
    _derive_polynomials,
    _Session,
    decrypt_subshares,
    delta_of,
    subshare_context,
)
from evote.keys.dkg.session_parameters import Invitation

from .game import NotCovered, SimulationError
from .key import ProgrammedUnits
from .polynomials import Polynomial, evaluate, interpolate

Rounds = Generator[tuple[str, dict[int, Items]], RoundItems, Result]
"""Yields a round's name and the honest items, before the cheaters choose theirs, and is sent the whole round."""
SetKeys = Mapping[ToleratedSet, bytes]


class GiveUp(SimulationError):
    """The planted modulus cannot become the key.

    Attributes:
        verdicts: The honest participants who now refuse, each with the rule under which they do.
    """

    def __init__(self, reason: str, check: str = "", refusing: Iterable[int] = ()) -> None:
        super().__init__(reason)
        self.verdicts = dict.fromkeys(refusing, check)


def without(subset: ToleratedSet, shares: AdditiveShares) -> dict[ToleratedSet, mpz]:
    """Return all additive shares of a number but that of one set."""
    return {other: share for other, share in shares.items() if other != subset}


def all_shares(invitation: Invitation, keys: SetKeys) -> ReplicatedShares:
    """Return something that draws the shares of all these sets, as no one participant can. It makes no summands."""
    shares = ReplicatedShares(invitation.access_structure, 1, {})
    shares.set_keys = keys
    return shares


class PlantedCandidate:
    """The candidate c, whose modulus is the challenge. Nothing here is drawn from K_T.

    Attributes:
        keys: The common keys. `circle_check` needs K_T, to explain the run afterwards.
        unknown: U, for each group.
        summands: Every participant's true summand of each product so far, by its label.
        polynomials: Those of every set, with a fresh f' for T.
        hidden: The sender and position of each item of P9 that encrypts another number than the true subshare.
        m: The true m, from P6 on.
        t: From P7 on, as are the pieces `rho` and the true `theta`.
        posted_theta: Theta', from P8 on, as are `tau` and `stand_in`, which is D'.
        offset: e, from P9 on.
    """

    m: mpz
    t: mpz
    rho: AdditiveShares
    theta: mpz
    posted_theta: mpz
    tau: mpz
    stand_in: mpz
    offset: mpz

    def __init__(
        self,
        sessions: Mapping[int, _Session],
        keys: SetKeys,
        tolerated: ToleratedSet,
        coalition: Collection[str],
        candidate: tuple[int, AdditiveShares, AdditiveShares],
        units: ProgrammedUnits,
        coins: Random,
    ) -> None:
        """`sessions` are the honest participants'. `candidate` is c, and the shares of p and q without those of T."""
        self._sessions, self._session, self._coins = sessions, sessions[min(sessions)], coins
        self.invitation = invitation = self._session.invitation
        self._structure, self._bits = invitation.access_structure, invitation.sizes.modulus_bits
        self.keys, self.tolerated, self._coalition = keys, tolerated, coalition
        self.index, self._p, self._q = candidate
        self.units, self.n, self._key = units, units.n, PublicKey(invitation.sizes, units.n)
        self.ring, self.mu, self.delta = (
            mpz(1) << self._bits,
            mpz(1) << self._bits + 256,
            delta_of(invitation),
        )
        self._known_keys = {subset: key for subset, key in keys.items() if subset != tolerated}
        self._asked = list(
            islice((j for j in count() if jacobi(units(b"blum", j), self.n) == 1), MOD_SQUARES)
        )
        self.unknown = _vanishing_polynomials(invitation, coalition)
        fresh = all_shares(invitation, self._known_keys | {tolerated: coins.randbytes(32)})
        self.polynomials = _derive_polynomials(invitation, fresh)
        self.summands: dict[bytes, dict[int, mpz]] = {}
        self.hidden: set[tuple[int, int]] = set()

    def product(self) -> dict[int, bytes]:
        """P4. Return each participant's summand of pq, which is n."""
        return self._summands(b"n", self.n, self._p, self._q, self.ring)

    def powers(self, position: int, number: int) -> dict[int, bytes]:
        """P5 and P6. Return each participant's item at a position, for the value y of this number, from 0.

        The root is programmed, so the power of T's leader follows by division.
        """
        structure, n, p, q = self._structure, self.n, self._p, self._q
        y, root = self.units(b"blum", self._asked[number]), self.units.r(b"blum", self._asked[number]) ** 2
        leader = structure.holders[self.tolerated][0]
        powers = {
            j: power(y, sum(p[subset] + q[subset] for subset in structure.led_by(j)) // 8, n)
            for j in structure.participants
            if j != leader and j not in structure.non_leaders
        }
        public = power(y, (n + 5 - p[PUBLIC] - q[PUBLIC]) // 8, n)
        powers[leader] = public * inverse(root * product(powers.values(), n), n) % n
        powers[structure.non_leaders[position % len(structure.non_leaders)]] = public
        return {j: self._key.number_bytes(powers[j]) if j in powers else b"" for j in structure.participants}

    def finish(self) -> Rounds[KeyRecord]:
        """Play P6 to P10, and return `keys.json`."""
        n, mu, p, q, tolerated = self.n, self.mu, self._p, self._q, self.tolerated
        a, r = self._draws(b"a", 256), self._draws(b"r", 256)

        # P6. The true m is uniform, because r_T is.
        self.m = self._uniform(mu)
        roots, posted_m = yield from self._roots(self._summands(b"aq", self.m, a, q, mu, r))
        hashed = self._session.attempt, self._key.n_bytes, *encode_numbers([posted_m], mu)
        self.t = t = challenge("evote/v1/circle-check", hashed)

        # P7. Both rho_T and theta are uniform, because a_T and u_T are.
        u = {subset: share % n for subset, share in self._draws(b"u", 128).items()}
        phi = self.shares_of_phi(p, q)
        self.rho = {subset: (t * p[subset] + a[subset]) % mu for subset in a} | {tolerated: self._uniform(mu)}
        self.theta = self._uniform(n)
        received = yield self._pieces(
            "first pieces", self.rho, self._summands(b"theta", self.theta, u, phi, n)
        )
        self._compare_pieces(received, self.rho, sum_is_checked=False)
        self.posted_theta = sum_at(received, -1, n)
        if not is_unit(self.posted_theta, n):
            raise GiveUp("The posted theta is no unit.", "DKG-5", self._sessions)

        # P8. The equation of DKG-4 gives zeta_T. In the product, D - w = D' - w'.
        b = (sum(self.rho.values()) + t * p[PUBLIC]) % mu
        zeta = {subset: (b * q[subset] + r[subset]) % mu for subset in r}
        zeta[tolerated] = (t * n + self.m - b * q[PUBLIC] - sum(zeta.values())) % mu
        self.tau = self.theta * inverse(self.posted_theta, n) % n
        self.stand_in = self.delta * (n << 160) + self.tau * pow(int(n), -1, self.delta) % self.delta
        minus_w = {subset: -sum(f[0] for f in by_group) for subset, by_group in self.polynomials.items()}
        total = self.stand_in + sum(minus_w.values()) - self.tau * inverse(n, mu)
        summands = self._summands(b"D", total, self.shares_of_chi(u), phi, mu, without(tolerated, minus_w))
        received = yield self._pieces("second pieces", zeta, summands)
        self._compare_pieces(received, zeta, sum_is_checked=True)
        if posted_m != self.m:
            raise GiveUp("The posted m is false.", "DKG-4", self._sessions)
        self.offset = (sum_at(received, -1, mu) + inverse(n, mu)) % mu

        record = yield from self._deal(roots)
        accepted = [record.to_bytes(), *encode_numbers([self.offset], mu)]
        received = yield "accept", dict.fromkeys(self._sessions, accepted)
        if any(items != accepted for items in received):
            raise GiveUp("Not all accept the same key.", "DKG-7", self._sessions)
        return record

    def shares_of_phi(self, p: AdditiveShares, q: AdditiveShares) -> AdditiveShares:
        """Return the shares of phi, for the sets whose shares of p and q are given."""
        return {subset: -p[subset] - q[subset] for subset in p} | {PUBLIC: self.n + 1 - p[PUBLIC] - q[PUBLIC]}

    def shares_of_psi(self, u: AdditiveShares) -> AdditiveShares:
        """Return the shares of psi, which honest participants make from the posted theta."""
        scale = -inverse(self.posted_theta * self.delta, self.n)
        return {subset: scale * share % self.n for subset, share in u.items()} | {PUBLIC: self.n << 160}

    def shares_of_chi(self, u: AdditiveShares) -> AdditiveShares:
        """Return the shares of chi, for the sets whose shares of u are given."""
        scale = self.delta * inverse(self.n, self.mu)
        return {subset: scale * share % self.mu for subset, share in self.shares_of_psi(u).items()}

    def side(self, participant: int) -> ReplicatedShares:
        """Return the library's state of a participant, with the common keys that they hold."""
        held = {subset: key for subset, key in self.keys.items() if participant not in subset}
        return ReplicatedShares(self._structure, participant, held)

    def _uniform(self, modulus: mpz) -> mpz:
        return mpz(self._coins.randrange(int(modulus)))

    def _draws(self, label: bytes, extra_bits: int) -> AdditiveShares:
        known = all_shares(self.invitation, self._known_keys)
        return known.random_shares(label, self.index, self._bits + extra_bits)

    def _summands(
        self,
        label: bytes,
        total: mpz,
        x: AdditiveShares,
        y: AdditiveShares,
        modulus: mpz,
        addend: AdditiveShares | None = None,
    ) -> dict[int, bytes]:
        """Step D. The members of T need no share of T. The holders' summands are uniform, but for their sum."""
        summands = {
            j: self.side(j).product_summand(x, y, modulus, label, self.index, addend) for j in self.tolerated
        }
        leader, *others = self._structure.holders[self.tolerated]
        summands |= {j: self._uniform(modulus) for j in others}
        summands[leader] = (total - sum(summands.values())) % modulus
        self.summands[label] = summands
        return {j: encode_numbers([summand], modulus)[0] for j, summand in summands.items()}

    def _roots(self, summands: Mapping[int, bytes]) -> Rounds[tuple[list[mpz], mpz]]:
        """Play P6, and return the square roots and the posted m."""
        columns = [*(self.powers(i, i) for i in range(MOD_SQUARES)), summands]
        received = yield "roots", {j: [column[j] for column in columns] for j in self._sessions}
        candidate = Candidate(self.index, self._key, {}, {})
        values = [(candidate, self.units(b"blum", j)) for j in self._asked]
        joint = _JointSquareRoots(all_shares(self.invitation, {}), values)
        roots = [root for i in range(MOD_SQUARES) if (root := joint.combine(received, i))]
        if len(roots) < MOD_SQUARES:
            raise GiveUp("A root is wrong.", "DKG-3", self._sessions)
        return roots, sum_at(received, -1, self.mu)

    def _pieces(
        self, name: str, pieces: AdditiveShares, summands: Mapping[int, bytes]
    ) -> tuple[str, dict[int, Items]]:
        """Return the honest messages of P7 or P8."""
        led_by = self._structure.led_by
        return name, {
            j: [*encode_numbers((pieces[subset] for subset in led_by(j)), self.mu), summands[j]]
            for j in self._sessions
        }

    def _compare_pieces(self, received: RoundItems, pieces: AdditiveShares, *, sum_is_checked: bool) -> None:
        """Give up at a false piece. Its holders refuse, and in P8 so does everybody if the sum is false too."""
        errors = {
            subset: item_to_number(item) - pieces[subset]
            for j, items in enumerate(received, 1)
            for subset, item in zip(self._structure.led_by(j), items[:-1], strict=True)
        }
        if false := [subset for subset, error in errors.items() if error]:
            all_see_it = sum_is_checked and sum(errors.values()) % self.mu
            refusing = (j for j in self._sessions if all_see_it or any(j not in subset for subset in false))
            raise GiveUp("A piece is false.", "DKG-4", refusing)

    def _deal(self, roots: Sequence[mpz]) -> Rounds[KeyRecord]:
        """Play P9, with the honest participants' verdicts."""
        powers = {j: encode_numbers(self._deal_powers(j), self.n) for j in self._sessions}
        width = len(powers[self._session.index])
        received = yield "deal", {j: items + self._subshares(j, width) for j, items in powers.items()}
        products = [product(numbers_at(received, position), self.n) for position in range(width)]
        try:
            record = self._session._build_record(self._key, products, roots, self.offset)
        except ProtocolError:
            raise GiveUp("The key fails its checks.", "DKG-5", self._sessions) from None
        if refusing := [j for j in self._sessions if not self._accepts_share(j, record, received)]:
            raise GiveUp("A share is wrong.", "DKG-6", refusing)
        return record

    def _power(self, root: mpz, known: mpz, multiple: int) -> mpz:
        """Return X^(known + multiple (D - D')) for the X with this root Y, since X^(D - D') = Y^(tau - n D')."""
        return power(root, self.n * known + multiple * (self.tau - self.n * self.stand_in), self.n)

    def _commitment(self, known: mpz, unknown: Fraction | int) -> mpz:
        """Return v^(known + unknown (D - D')). As v is a power with the exponent 2 Delta, no fraction is left."""
        return self._power(self.units.r(b"v", 0), 2 * self.delta * known, 2 * int(self.delta * unknown))

    def _value(self, sets: Iterable[ToleratedSet], g: int, position: int) -> mpz:
        """Return the sum of these sets' polynomials at a position of group g, with f' for T."""
        polynomials = (self.polynomials[subset][g - 1] for subset in sets)
        return mpz(sum(x * position**degree for f in polynomials for degree, x in enumerate(f)))

    def _deal_powers(self, sender: int) -> list[mpz]:
        """Return a participant's powers of v and of the gamma_i. Only those of T's leader depend on D."""
        led = self._structure.led_by(sender)
        is_leader = self.tolerated in led
        commitments = [
            self._commitment(sum(self.polynomials[subset][g][degree] for subset in led), u * is_leader)
            for g, unknown in enumerate(self.unknown)
            for degree, u in enumerate(unknown)
        ]
        w = sum(f[0] for subset in led for f in self.polynomials[subset])
        return commitments + [
            self._power(self.units.r(b"gcd", i + 1), w, is_leader) for i in range(MOD_ROOTS)
        ]

    def _subshares(self, sender: int, first_position: int) -> Items:
        """Return a participant's ciphertexts. With f' for f, they are true wherever U vanishes."""
        session, items = self._sessions[sender], []
        seats = session._indices_of_present_trustees()
        for position, (g, member) in enumerate(self.invitation.policy.members, first_position):
            seat = seats.get(member.id)
            box_key = session._trustee_keys(member.id).encryption
            sets = [subset for subset in self._structure.led_by(sender) if not seat or seat in subset]
            if self.tolerated in sets and evaluate(self.unknown[g - 1], member.index):
                if member.id in self._coalition:
                    raise SimulationError("A subshare for the coalition depends on D.")
                self.hidden.add((sender, position))
            subshare = encode_number(self._value(sets, g, member.index), self._bits // 8 + 40)
            context = subshare_context(session.attempt, member.id, sender)
            items.append(session.own_key.encrypt(box_key, subshare, *context))
        return items

    def _accepts_share(self, participant: int, record: KeyRecord, received: RoundItems) -> bool:
        """Return the verdict of DKG-6. The true share is a known integer plus (D - D') U(i)."""
        invitation, session = self.invitation, self._sessions[participant]
        if not (trustee := invitation.participants[participant - 1].trustee):
            return True
        g, member = invitation.policy.find(trustee)
        senders = [keys[0] for keys in session.public_keys.values()]
        subshares = list(
            decrypt_subshares(invitation, session.attempt, trustee, session.own_key, senders, received)
        )
        held = (subset for subset in self.polynomials if participant not in subset)
        known = sum(x or 0 for x in subshares) + self._value(held, g, member.index) + self.offset * (g == 1)
        commitment = self._commitment(known, evaluate(self.unknown[g - 1], member.index))
        return None not in subshares and bool(commitment == record.trustee(trustee)[0].verification_key)


def _vanishing_polynomials(invitation: Invitation, coalition: Collection[str]) -> list[Polynomial]:
    """Return U for each group: 1 at 0 and 0 at the coalition's positions in the short group, and 0 elsewhere."""
    groups = invitation.policy.groups
    held = [{member.index for member in group.members if member.id in coalition} for group in groups]
    short = next((g for g, group in enumerate(groups) if len(held[g]) < group.threshold), None)
    if short is None:
        raise NotCovered("The coalition is a quorum.")
    unknown = [[Fraction(0)] * group.threshold for group in groups]
    unknown[short][: len(held[short]) + 1] = interpolate({0: 1} | dict.fromkeys(held[short], 0))
    return list(unknown)
