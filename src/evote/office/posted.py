# SPDX-License-Identifier: GPL-3.0-or-later
"""What a posted file is worth: whose it is, of which key and election, and whether it is right.

Spec: EXC-2, EXC-3
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from evote.board.acts_folder import SEAL, ActsFolder, act_of_signature
from evote.board.inbox import (
    CHECKED,
    DESTROYED,
    DRILL_CONTRIBUTION,
    DRILL_SHARES,
    inbox_folder,
    share_name,
)
from evote.board.record_folder import ElectionFolder
from evote.crypto.signing import verify_signature
from evote.disk import is_file
from evote.encoding import Document
from evote.errors import REFUSALS, StateError, VerificationError
from evote.files import read_bounded, read_document
from evote.record import layout
from evote.record.election import PublicElection
from evote.record.keys import DrillContribution, DrillShares, KeyRecord
from evote.record.signatures import ActSignature
from evote.record.statements import ShareCheck, ShareDestruction, verify_statement
from evote.record.tally import DecryptionShare, Sum
from evote.verify.claims.availability import Availability, share_availability
from evote.verify.drill import drill_contexts, drill_seed, verify_drill_shares
from evote.verify.sums import find_invalid_shares

DEALT_KEYS: Final = "ceremony/keys.json"
_FIXED: Final[Mapping[str, type[Document]]] = {
    DRILL_CONTRIBUTION: DrillContribution,
    DRILL_SHARES: DrillShares,
    CHECKED: ShareCheck,
    DESTROYED: ShareDestruction,
}


@dataclass(frozen=True)
class PostedFiles:
    """What the files that trustees post are checked against.

    Attributes:
        keys: The dealt key, until it is sealed; None before it is dealt.
        election: The sealed election, or None.
        sums: The office's own sums, by name; none before they are made.
        acts: The acts that wait for signatures.
    """

    keys: KeyRecord | None
    election: PublicElection | None
    sums: Mapping[str, Sum]
    acts: ActsFolder

    @classmethod
    def of(cls, directory: Path) -> PostedFiles:
        """Read what an election folder has come to.

        Raises:
            EvoteError: A file of it is damaged.
        """
        path, record = directory / DEALT_KEYS, ElectionFolder(directory).record
        keys = read_document(path, KeyRecord) if is_file(path) else None
        election = record.election() if record.has(layout.SEAL) else None
        sums = {}
        for unit in election.manifest.counting.units if election else ():
            if record.has(layout.sum_path(unit.id)):
                sums[unit.id] = record.read(layout.sum_path(unit.id), Sum)
        return cls(keys, election, sums, ActsFolder(directory))

    @property
    def trustees(self) -> dict[str, str]:
        """Id -> name of everybody who may post."""
        records = [self.keys, self.election.keys if self.election else None]
        return {one.id: one.name for keys in records if keys for one in keys.trustees}

    def kind(self, name: str) -> type[Document] | None:
        """Return what a posted file of this name holds; None for a name that nothing has."""
        units = self.election.manifest.counting.units if self.election else ()
        if any(name == share_name(unit.id) for unit in units):
            return DecryptionShare
        return ActSignature if act_of_signature(name) else _FIXED.get(name)

    def judge(self, trustee: str, name: str, data: bytes) -> Document:
        """Check a posted file.

        Args:
            trustee: In whose folder it is.
            name: Its name, which `kind` knows.
            data: What it holds; untrusted.

        Returns:
            What it holds.

        Raises:
            EvoteError: It is not right; the check is that of what is wrong.

        Spec: EXC-2
        """
        kind = self.kind(name)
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
                election = self.sealed()
                verify_statement(election.keys, election.id, document, check=check)
        return document

    def is_settled(self, name: str) -> bool:
        """Tell whether a file of this name is the signature of an act that does not wait for any."""
        act = act_of_signature(name)
        return bool(act) and not self.acts.has(act)

    def posted(self, directory: Path, trustee: str, name: str) -> Document | None:
        """Return what a trustee has posted in an election folder; None if nothing, or nothing that is right."""
        kind, path = self.kind(name), inbox_folder(directory, trustee) / name
        if kind is None or not is_file(path):
            return None
        try:
            return self.judge(trustee, name, read_bounded(path, kind.max_bytes))
        except REFUSALS:
            return None

    def sealed(self) -> PublicElection:
        """Return the sealed election.

        Raises:
            StateError: Nothing is sealed here (ACT-1).
        """
        if self.election is None:
            raise StateError("The election is not sealed here.", check="ACT-1")
        return self.election

    def _verify_owner(self, trustee: str, named: str) -> None:
        if trustee != named:
            raise VerificationError(
                "It is filed under {trustee} but comes from {named}.",
                trustee=trustee,
                named=named,
                check="EXC-2",
            )

    def _verify_signature(self, act: str, posted: ActSignature) -> None:
        keys = self.acts.proposed_election()[0].keys if act == SEAL else self.sealed().keys
        posted.verify(keys, self.acts.read_any(act))

    def _verify_position(self, trustee: str, posted: DrillContribution | DrillShares) -> KeyRecord:
        if self.keys is None:
            raise StateError("No key has been dealt here yet.", check="KEY-8")
        position, _ = self.keys.trustee(trustee)
        made_for = (posted.keys, posted.group, posted.member)
        if made_for != (self.keys.digest(), position.group, position.member):
            raise VerificationError(
                "It was made for another key or position.", check="KEY-8", subject=trustee
            )
        return self.keys

    def _verify_share(self, trustee: str, name: str, share: DecryptionShare) -> None:
        election = self.sealed()
        self._verify_owner(trustee, share.trustee)
        if share.election != election.id or share_name(share.unit) != name:
            raise VerificationError("The share was made for another sum.", check="SHR-1", subject=trustee)
        _, holder = election.keys.trustee(trustee)
        verify_signature(holder.key, share.signed_bytes(), share.signature, check="SHR-3", subject=holder.id)
        if self.sums:  # else its proof is verified when the sums are known
            for failure in find_invalid_shares(election, self.sums, [share]).values():
                raise failure

    def prefers(self, new: Document, old: Document, contributions: Mapping[str, DrillContribution]) -> bool:
        """Tell whether a right file takes the place of another right one of its name.

        Args:
            new: What comes in.
            old: What is posted.
            contributions: The drill's contributions that are posted, by trustee.

        Spec: EXC-3
        """
        if isinstance(new, ShareCheck) and isinstance(old, ShareCheck):
            return new.time > old.time
        if isinstance(new, DrillShares) and isinstance(old, DrillShares) and self.keys is not None:
            by_place = {(one.group, one.member): one for one in contributions.values()}
            try:
                seed = drill_seed(self.keys, [by_place[place] for place in sorted(by_place)])
            except REFUSALS:
                return False
            return new.seed == seed != old.seed
        return False


def read_statements(directory: Path) -> tuple[PublicElection, Availability]:
    """Read what trustees stated of their shares; a statement that is not right does not count.

    Args:
        directory: The election folder, or a copy of it.

    Returns:
        The election, and what is known of its shares.

    Raises:
        StateError: Nothing is sealed (ACT-1).

    Spec: KEY-10, KEY-12
    """
    files = PostedFiles.of(directory)
    election = files.sealed()
    checked, destroyed = {}, set()
    for trustee in election.keys.trustees:
        for name in (CHECKED, DESTROYED):
            found = files.posted(directory, trustee.id, name)
            if isinstance(found, ShareCheck):
                checked[trustee.id] = found.time
            elif isinstance(found, ShareDestruction):
                destroyed.add(trustee.id)
    return election, share_availability(election.keys, checked, destroyed)
