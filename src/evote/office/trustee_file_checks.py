# SPDX-License-Identifier: GPL-3.0-or-later
"""Validating the files that trustees post: their author, key, election and content.

Spec: EXC-2, EXC-3
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

from evote._core.crypto.signing import verify_signature
from evote._core.encoding.canonical_document_base import Document
from evote._core.protocol.drill_verification import drill_contexts, drill_seed, verify_drill_shares
from evote._core.protocol.sum_verification import find_invalid_shares
from evote._core.record import paths
from evote._core.record.key_share import ShareCheck, ShareDestruction, verify_statement
from evote._core.record.keys import DrillContribution, DrillShares, KeyRecord
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signatures import ActSignature
from evote._core.record.tally import DecryptionShare, Sum
from evote.errors import REFUSALS, StateError, VerificationError
from evote.office.ceremony.quorum_decryption_drill import position_of
from evote.storage.election.acts_awaiting_signatures import SEAL, ActsFolder, act_of_signature
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.trustee_inbox import (
    CHECKED,
    DESTROYED,
    DRILL_CONTRIBUTION,
    DRILL_SHARES,
    inbox_folder,
    share_name,
)
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_bounded, read_document
from evote.verify.claims.remaining_key_shares_check import Availability, share_availability

DEALT_KEYS: Final = "ceremony/keys.json"
_TYPE_BY_FILE_NAME: Final[Mapping[str, type[Document]]] = {
    DRILL_CONTRIBUTION: DrillContribution,
    DRILL_SHARES: DrillShares,
    CHECKED: ShareCheck,
    DESTROYED: ShareDestruction,
}


@dataclass(frozen=True)
class InboxValidator:
    """Verifies the files that trustees submit: signatures, decryption shares, test decryptions and statements.

    They are checked against the election's key, encrypted sums and pending acts.

    Attributes:
        keys: The dealt key, or None before the deal.
        election: The sealed election, or None.
        sums: The office's own sums by unit; empty until they are computed.
    """

    keys: KeyRecord | None
    election: PublicElection | None
    sums: Mapping[str, Sum]
    acts: ActsFolder

    @classmethod
    def of(cls, directory: Location, *, only: str = "") -> InboxValidator:
        """Return a validator of trustees' files for the current state of an election folder.

        With `only`, it serves for files of that name alone, and reads no sum that they do not need.
        """
        path, record = directory / DEALT_KEYS, ElectionFolder(directory).record
        keys = read_document(path, KeyRecord) if is_file(path) else None
        election = record.election() if record.has(paths.SEAL) else None
        sums, names = {}, election.sum_names if election else ()
        if only:
            own = tuple(name for name in names if share_name(name) == only)
            if all(record.has(paths.sum_path(name)) for name in own):  # else the other sums refute the share
                names = own
        for name in names:
            if record.has(paths.sum_path(name)):
                sums[name] = record.read(paths.sum_path(name), Sum)
        return cls(keys, election, sums, ActsFolder(directory))

    @property
    def trustees(self) -> dict[str, str]:
        """The name of every trustee, by id, in either the newly generated key or the sealed election's key."""
        records = [self.keys, self.election.keys if self.election else None]
        return {trustee.id: trustee.name for keys in records if keys for trustee in keys.trustees}

    def document_type(self, name: str) -> type[Document] | None:
        """Return the document class for the name of a file that a trustee submits, or None if the name is unknown."""
        if self.election and name in map(share_name, self.election.sum_names):
            return DecryptionShare
        return ActSignature if act_of_signature(name) else _TYPE_BY_FILE_NAME.get(name)

    def verify_file(self, trustee: str, name: str, data: bytes) -> Document:
        """Parse and verify an untrusted file from a trustee's inbox folder; raise `EvoteError` if it is invalid.

        Spec: EXC-2
        """
        kind = self.document_type(name)
        if kind is None:
            raise StateError("Trustees post no file of this name.", check="EXC-2", subject=name)
        document = kind.from_bytes(data)
        match document:
            case DrillContribution():
                self._verify_position(trustee, document)
            case DrillShares():
                keys = self._verify_position(trustee, document)
                contexts = drill_contexts(keys, document.seed)
                verify_drill_shares(keys, document.seed, contexts, [document])
            case DecryptionShare():
                self._verify_share(trustee, name, document)
            case ActSignature():
                self._verify_owner(trustee, document.trustee)
                self._verify_signature(act_of_signature(name), document)
            case ShareCheck() | ShareDestruction():
                self._verify_owner(trustee, document.trustee)
                check = "KEY-10" if isinstance(document, ShareCheck) else "KEY-12"
                election = self.sealed_election()
                verify_statement(election.keys, election.id, document, check=check)
        return document

    def is_obsolete_signature(self, name: str) -> bool:
        """Tell whether a file name is that of a trustee's signature on an act that no longer awaits signatures."""
        act = act_of_signature(name)
        return bool(act) and not self.acts.has(act)

    def read_valid(self, directory: Location, trustee: str, name: str) -> Document | None:
        """Return a trustee's posted document, or None if it is missing or invalid."""
        kind, path = self.document_type(name), inbox_folder(directory, trustee) / name
        if kind is None or not is_file(path):
            return None
        try:
            return self.verify_file(trustee, name, read_bounded(path, kind.max_bytes))
        except REFUSALS:
            return None

    def read_contributions(self, directory: Location) -> dict[str, DrillContribution]:
        """Return the valid contributions to the test decryption that are posted, by trustee id."""
        posted = {owner: self.read_valid(directory, owner, DRILL_CONTRIBUTION) for owner in self.trustees}
        return {owner: found for owner, found in posted.items() if isinstance(found, DrillContribution)}

    def sealed_election(self) -> PublicElection:
        """Return the sealed election, or raise `StateError` (ACT-1)."""
        if self.election is None:
            raise StateError("The election is not sealed here.", check="ACT-1")
        return self.election

    def _verify_owner(self, trustee: str, named: str) -> None:
        """Raise `VerificationError` if a file in one trustee's inbox folder says that it comes from another trustee."""
        if trustee != named:
            raise VerificationError(
                "It is filed under {trustee} but comes from {named}.",
                trustee=trustee,
                named=named,
                check="EXC-2",
            )

    def _verify_signature(self, act: str, posted: ActSignature) -> None:
        """Verify a trustee's signature on the proposed act with this name, such as `seal` or `close`."""
        keys = self.acts.proposed_election()[0].keys if act == SEAL else self.sealed_election().keys
        posted.verify(keys, self.acts.read_any(act))

    def _verify_position(self, trustee: str, posted: DrillContribution | DrillShares) -> KeyRecord:
        """Refuse a trustee's test decryption file made for another key or key share; return the key record."""
        if self.keys is None:
            raise StateError("No key has been dealt here yet.", check="KEY-8")
        position = position_of(self.keys, trustee)
        if (posted.keys, (posted.group, posted.member)) != (self.keys.digest(), position):
            raise VerificationError(
                "It was made for another key or position.", check="KEY-8", subject=trustee
            )
        return self.keys

    def _verify_share(self, trustee: str, name: str, share: DecryptionShare) -> None:
        """Verify a trustee's decryption share: the sum it names, its signature and its proof.

        The proof is verified only once the sums are published.
        """
        election = self.sealed_election()
        self._verify_owner(trustee, share.trustee)
        if share.election != election.id or share_name(share.unit) != name:
            raise VerificationError("The share was made for another sum.", check="SHR-1", subject=trustee)
        _, signer = election.keys.trustee(trustee)
        verify_signature(signer.key, share.signed_bytes(), share.signature, check="SHR-3", subject=signer.id)
        if self.sums:  # else its proof is verified when the sums are known
            for failure in find_invalid_shares(election, self.sums, [share]).values():
                raise failure

    def should_replace(
        self, new: Document, old: Document, contributions: Mapping[str, DrillContribution]
    ) -> bool:
        """Tell whether a trustee's valid incoming file should replace their valid earlier file of the same name.

        Spec: EXC-3
        """
        if isinstance(new, ShareCheck) and isinstance(old, ShareCheck):
            return new.time > old.time
        if isinstance(new, DrillShares) and isinstance(old, DrillShares) and self.keys is not None:
            by_position = {(posted.group, posted.member): posted for posted in contributions.values()}
            try:
                seed = drill_seed(self.keys, [by_position[position] for position in sorted(by_position)])
            except REFUSALS:
                return False
            return new.seed == seed != old.seed
        return False


def read_share_availability(directory: Location) -> tuple[PublicElection, Availability]:
    """Return the election, and which key shares are confirmed usable or destroyed by trustees' valid statements.

    Raises:
        StateError: The election is not sealed (ACT-1).

    Spec: KEY-10, KEY-12
    """
    validator = InboxValidator.of(directory)
    election = validator.sealed_election()
    checked, destroyed = {}, set()
    for trustee in election.keys.trustees:
        if isinstance(check := validator.read_valid(directory, trustee.id, CHECKED), ShareCheck):
            checked[trustee.id] = check.time
        if isinstance(validator.read_valid(directory, trustee.id, DESTROYED), ShareDestruction):
            destroyed.add(trustee.id)
    return election, share_availability(election.keys, checked, destroyed)
