# SPDX-License-Identifier: GPL-3.0-or-later
"""The public data of a sealed election: seal, manifest, keys and amendments.

Spec: ACT-1, ACT-7, AMD, BAL-2, BAL-3
"""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Container, Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from hashlib import sha256
from typing import Final, Self

from evote._core.crypto.big_integer_arithmetic import mpz
from evote._core.crypto.paillier_public_key import PublicKey
from evote._core.manifest.ballot_encoding_plan import BallotPlan
from evote._core.manifest.sealed_manifest import LaterFormat, Manifest, Software
from evote._core.manifest.timetable import Timetable
from evote._core.params import MAX_AMENDMENTS
from evote._core.proofs.ballot_validity import SelectionItem, SelectionStatement
from evote._core.record import paths
from evote._core.record.amendments import CANCELLED, Amendment, EffectiveTerms, ReferenceKey
from evote._core.record.ballot import Ballot
from evote._core.record.keys import KeyRecord
from evote._core.record.setup_verification import verify_setup
from evote._core.record.signatures import verify_signed_act
from evote._core.record.signed_acts import Seal
from evote.errors import EncodingError, NotOpen, ParameterError, VerificationError, verify_type

_MAX_ANSWER_BYTES: Final = 1 << 20


@dataclass(frozen=True)
class PublicElection:
    """The public data of a sealed election, enough to encrypt and verify its ballots.

    The constructor only checks that the seal names this manifest and these keys. Every function that encrypts, adds up,
    decrypts or verifies with an election first checks its seal, manifest and key as `verify_record` does, once in each
    process, and raises `VerificationError` if they are invalid. In mode REAL that includes the seal's signatures.

    Attributes:
        seal: `seal.json`.
        manifest: `manifest.json` as sealed.
        keys: `keys.json`.
        amendments: `amendments/<n>.json`, in order; verified by `in_force` and the properties that use it.

    Spec: ACT-1, ACT-7
    """

    seal: Seal
    manifest: Manifest
    keys: KeyRecord
    amendments: tuple[Amendment, ...] = ()

    def __post_init__(self) -> None:
        if self.seal.manifest != self.manifest.digest() or self.seal.keys != self.keys.digest():
            raise VerificationError("The seal names another manifest or other keys.", check="ACT-1")

    @classmethod
    def from_bytes(
        cls,
        seal: bytes,
        manifest: bytes,
        keys: bytes,
        amendments: Iterable[bytes] = (),
        *,
        election: bytes | str = b"",
    ) -> Self:
        """Parse an election's public data from its published files. To get them from the web API, use `fetch`.

        Seal, manifest and key are verified. The seal's signatures are not needed yet, so a proposed seal can be loaded.

        Args:
            seal: `seal.json`; untrusted, like the others.
            manifest: `manifest.json`.
            keys: `keys.json`.
            amendments: `amendments/<n>.json`, in order.
            election: The election id that the committee announced, as bytes or hex; b"" accepts any.

        Raises:
            EncodingError: A file is not canonical (ENC).
            VerificationError: The files do not belong together or are from another election (ACT-1); or the
                manifest (MAN), the key (KEY, MOD) or an amendment (ACT-7) is invalid.
            CouldNotCheck: The manifest has a later format version than this release reads.
        """
        expected = election_id(election)
        try:
            plan = Manifest.from_bytes(
                manifest
            )  # first: if its version is later, the others cannot be judged
        except LaterFormat:
            if expected:
                verify_digests(expected, seal, manifest)
            raise
        acts = tuple(map(Amendment.from_bytes, amendments))
        found = cls(Seal.from_bytes(seal), plan, KeyRecord.from_bytes(keys), acts)
        if expected and found.id != expected:
            raise VerificationError("The record is not from the expected election.", check="ACT-1")
        verify_setup(found, signed=False)
        _ = found.in_force  # verifies the amendments
        return found

    @classmethod
    def fetch(cls, get: Callable[[str], bytes], *, election: bytes | str) -> Self:
        """Load an election from the web API, with the amendments so far, and verify it as `from_bytes` does.

        An extension or a restore changes which receipts are valid, so load it again before you check a new one.

        Args:
            get: Given a path below the API's `v1/`, returns the untrusted body of the response, or raises.
            election: The election id that the committee announced, as bytes or hex.

        Raises:
            ParameterError: `election` is no election id (ACT-1).
            EncodingError: The service does not say how many amendments there are (WEB-1). Otherwise as `from_bytes`.

        Spec: ACT-1, ACT-7, WEB-1
        """
        if not election_id(election):  # the service could then invent an election
            raise ParameterError(
                "Give the election id as 32 bytes or as 64 hexadecimal digits.", check="ACT-1"
            )
        seal, manifest, keys = (get(name) for name in (paths.SEAL, paths.MANIFEST, paths.KEYS))
        count = _count_amendments(get("election"))
        amendments = (get(f"record/{paths.amendment_path(number)}") for number in range(1, count + 1))
        return cls.from_bytes(seal, manifest, keys, amendments, election=election)

    @cached_property
    def id(self) -> bytes:
        """The 32-byte election id: the SHA-256 of `seal.json`, the document that fixes the election's setup."""
        return self.seal.digest()

    @property
    def key(self) -> PublicKey:
        """The election's Paillier public key; reading it verifies nothing."""
        return self.keys.public_key

    def _apply_amendment(self, before: EffectiveTerms, number: int, act: Amendment) -> EffectiveTerms:
        """Check an amendment, except for its signatures, and return the election's terms in force after it."""
        if (act.election, act.number) != (self.id, number):
            raise VerificationError("The amendment has the wrong election or number.", check="ACT-7")
        return before.after(act, self.seal, self.manifest)

    def course(self) -> Iterator[EffectiveTerms]:
        """Verify the election's amendments in order, yielding the terms in force after each; raise at an invalid one.

        Raises:
            VerificationError: An amendment has the wrong election or number (ACT-7), conflicts with the terms before
                it (ACT-7, AMD-1 to AMD-3), or was not signed by a lawful quorum (ACT-8).
            InvalidSignature: A signature does not verify (ACT-8).
            EncodingError: The seal's reference key is not the text of a note key (BRD-5).

        Spec: ACT-7, AMD
        """
        state = self.sealed
        for number, act in enumerate(self.amendments, 1):
            state = self._apply_amendment(state, number, act)
            verify_signed_act(self.keys, act, self.manifest.mode)
            yield state

    def verify_proposed(self, act: Amendment) -> EffectiveTerms:
        """Check a proposed amendment, except for its signatures, and return the election terms it would put in force.

        Raises:
            VerificationError: As in `course`.

        Spec: ACT-7, AMD
        """
        verify_setup(self)
        return self._apply_amendment(self.in_force, len(self.amendments) + 1, act)

    @property
    def sealed(self) -> EffectiveTerms:
        """The election's amendable terms (times, keys and software) as they were sealed, before any amendment.

        Raises:
            EncodingError: The seal's reference key is not the text of a note key (BRD-5).
        """
        return EffectiveTerms.sealed(self.seal, self.manifest)

    @cached_property
    def in_force(self) -> EffectiveTerms:
        """The election's amendable terms (times, keys, software and suspensions) after all amendments so far.

        Raises:
            VerificationError: An amendment is invalid (as in `course`).
            EncodingError: The seal's reference key is not the text of a note key (BRD-5).

        Spec: AMD-4
        """
        return [self.sealed, *self.course()][-1]

    @property
    def reference_keys(self) -> tuple[ReferenceKey, ...]:
        """The public keys that verify voters' ballot references: withdrawn ones first, the current one last.

        An invalid amendment raises an error, as in `in_force`.
        """
        return self.in_force.reference_keys

    @property
    def timetable(self) -> Timetable:
        """The election's opening and closing times, after all amendments so far.

        An invalid amendment raises an error, as in `in_force`.
        """
        return self.in_force.timetable

    @property
    def publication_times(self) -> tuple[int, ...]:
        """The times at which ballots are published in the log, unless the closing has published them before.

        An invalid amendment raises an error, as in `in_force`.
        """
        return self.in_force.publication_times

    @property
    def software(self) -> Software:
        """The software release that the voting service must run, after all amendments so far.

        An invalid amendment raises an error, as in `in_force`.
        """
        return self.in_force.software

    @property
    def cancellation(self) -> Amendment | None:
        """The amendment by which the committee cancelled the vote, if it did (CAN-1).

        An invalid amendment raises an error, as in `in_force`.
        """
        return self.amendments[-1] if self.in_force.cancelled else None

    def is_suspended(self, contest: str) -> bool:
        """Tell whether voting in a contest is currently suspended by an amendment.

        An unknown contest raises `ParameterError`, and an invalid amendment raises an error as in `in_force`.
        """
        return self.manifest.contest(contest).id in self.in_force.suspended

    @cached_property
    def _plans(self) -> dict[str, BallotPlan]:
        """The cache of the ballot layouts that `plan` has derived, by contest id."""
        return {}

    def plan(self, contest: str) -> BallotPlan:
        """Return a contest's ballot layout: what each ballot proves, and which encrypted sums are decrypted.

        Raises `ParameterError` for an unknown contest.
        """
        if contest not in self._plans:
            self._plans[contest] = self.manifest.ballot_plan(contest)
        return self._plans[contest]

    @cached_property
    def sum_names(self) -> tuple[str, ...]:
        """The names of all encrypted sums that might be decrypted, whichever counting units are merged (SUM-1)."""
        return self.manifest._sum_names  # noqa: SLF001 - this is its public name

    @cached_property
    def _weights(self) -> dict[tuple[str, str], Container[int]]:
        """The vote weights that the sealed voter roll allows, by (contest, counting unit)."""
        weights = {commitment.unit: commitment.possible_weights for commitment in self.manifest.roll}
        return {(unit.contest, unit.id): weights.get(unit.id, ()) for unit in self.manifest.counting.units}

    def _plan_for_slot(self, contest: str, unit: str, weight: int) -> BallotPlan:
        """Return a contest's ballot layout, after checking a ballot's counting unit and weight against the roll.

        Raises `VerificationError` if the roll has no such unit or weight (BAL-3).
        """
        if weight not in self._weights.get((contest, unit), ()):
            raise VerificationError(
                "The ballot names a contest, unit or weight that the election does not have.", check="BAL-3"
            )
        return self.plan(contest)

    def statement(
        self, contest: str, unit: str, weight: int, ciphertext: mpz, *further: mpz
    ) -> SelectionStatement:
        """Return the public inputs of a ballot's validity proof, for its contest, counting unit and weight.

        Like the proofs that take them, this assumes a verified key.

        Raises:
            VerificationError: A contest, unit or weight that the election does not have (BAL-3).

        Spec: BAL-3
        """
        plan = self._plan_for_slot(contest, unit, weight)
        if not plan.contest.has_candidates:
            raise VerificationError("A contest without candidates takes no ballot.", check="BAL-3")
        ciphertexts = (ciphertext, *further)
        return SelectionStatement(self.key, self.id, contest, unit, weight, plan.clauses, ciphertexts)

    def selection_item(self, ballot: Ballot) -> SelectionItem:
        """Return a ballot's validity proof together with the statement against which it must be verified.

        It assumes a verified key, as `statement` does.

        Raises:
            VerificationError: Another election (BAL-2), or a contest, unit or weight that it does not
                have (BAL-3).
            EncodingError: A number has the wrong width (PAR-3).

        Spec: BAL-2, BAL-3
        """
        if ballot.election != self.id:
            raise VerificationError("The ballot belongs to another election.", check="BAL-2")
        slot = ballot.contest, ballot.unit, ballot.weight
        if ballot.version != self._plan_for_slot(*slot).version:
            raise VerificationError("The ballot is not of the kind that its contest takes.", check="BAL-3")
        return self.statement(*slot, *ballot.ciphertext_numbers(self.key)), ballot.proof_numbers(self.key)


def _count_amendments(answer: bytes) -> int:
    """Return the number of amendments in the web API's untrusted answer to `election`."""
    with suppress(ValueError, LookupError, TypeError, RecursionError):
        count = json.loads(answer[:_MAX_ANSWER_BYTES])["amendments"]
        if type(count) is int and 0 <= count <= MAX_AMENDMENTS:
            return count
    raise EncodingError("The voting service does not say how many amendments there are.", check="WEB-1")


def verify_usable(election: PublicElection) -> None:
    """Check a public function's argument `election`: its type, and then as `verify_setup` does."""
    verify_type("election", election, PublicElection)
    verify_setup(election)


def verify_not_cancelled(election: PublicElection) -> None:
    """Raise `NotOpen` if the bureau has cancelled the vote (CAN-4)."""
    if election.cancellation:
        raise NotOpen(CANCELLED, check="CAN-4")


def election_id(given: bytes | str) -> bytes:
    """Parse an election id given as bytes, 64 hexadecimal digits or ""; otherwise raise ParameterError (ACT-1)."""
    verify_type("election", given, bytes, str)
    digits = "".join(given.split()) if isinstance(given, str) else given.hex()
    if given and not re.fullmatch("[0-9a-fA-F]{64}", digits):
        raise ParameterError("Give the election id as 32 bytes or as 64 hexadecimal digits.", check="ACT-1")
    return bytes.fromhex(digits)


def verify_digests(election: bytes, seal: bytes, manifest: bytes) -> None:
    """Raise `VerificationError` if files of a later format are visibly not those of the election with this id.

    Otherwise changing the version of a manifest would hide any finding. Without a trusted id the digests show
    nothing, since the seal can be changed too.

    Spec: ANS-1
    """
    try:
        is_replaced = Seal.from_bytes(seal).manifest != sha256(manifest).digest()
    except EncodingError:  # a seal of a later format
        is_replaced = False
    if is_replaced or sha256(seal).digest() != election:
        raise VerificationError("The record is not from the expected election.", check="ACT-1")
