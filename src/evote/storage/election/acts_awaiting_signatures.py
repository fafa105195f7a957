# SPDX-License-Identifier: GPL-3.0-or-later
"""Proposed acts (seal, opening, amendment, closing, paper count, minutes) in `acts/`, and their signatures in `inbox/`.

A proposal and its signatures travel as files between the office and the machines of the trustees.

Spec: ACT-8
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from itertools import count
from typing import Final, Generic, TypeVar, cast

from evote._core.encoding.canonical_document_base import Document
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.record import paths
from evote._core.record.amendments import Amendment
from evote._core.record.keys import CircleRecord, Drill, KeyRecord
from evote._core.record.operations_audit_log import withdrawal
from evote._core.record.paper import PaperAct
from evote._core.record.quorum_text import describe_need
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signatures import ActSignature, SignedAct, verify_trustee_signature
from evote._core.record.signed_acts import Closing, MinutesAct, Opening, Seal
from evote.errors import REFUSALS, ParameterError, StateError
from evote.phrases import Joined, Phrase
from evote.storage.election.operations_journal import read_chain
from evote.storage.election.record_folder import ElectionFolder, Location_co, RecordFolder
from evote.storage.election.trustee_inbox import INBOX, inbox_folder, post
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, is_folder, paths_in, read_document, remove_file, write_durably

SEAL = "seal"
OPEN = "open"
CLOSE = "close"
MINUTES = "minutes"
_DISPLAY_NAMES: Final = {
    SEAL: Phrase("the seal"),
    OPEN: Phrase("the opening"),
    CLOSE: Phrase("the closing"),
    MINUTES: Phrase("the minutes"),
}
_KINDS: Final[dict[str, type[SignedAct]]] = {
    SEAL: Seal,
    OPEN: Opening,
    CLOSE: Closing,
    MINUTES: MinutesAct,
}
_ORDER: Final = (SEAL, OPEN, "amend", CLOSE, "paper", MINUTES)
_PAPER_NUMBERS: Final = {f"paper-{number}": number for number in range(1, paths.MAX_PAPER_ACTS + 1)}
_AMENDMENT: Final = re.compile(r"amend-([1-9][0-9]{0,2})", re.ASCII)
_SIGNATURE: Final = re.compile(r"sign-([a-z0-9-]+)\.json", re.ASCII)
AnyAct = TypeVar("AnyAct", bound=SignedAct)


def amendment_name(number: int) -> str:
    """Return the name under which an amendment to the election is proposed for signing, such as "amend-1"."""
    return f"amend-{number}"


def paper_name(number: int) -> str:
    """Return the name under which a paper count is proposed, such as "paper-1"."""
    return f"paper-{number}"


def paper_number(name: str) -> int:
    """Return the number in a proposed paper count's name; 0 for any other name."""
    return _PAPER_NUMBERS.get(name, 0)


def act_name(name: str) -> Phrase:
    """Return the display name of a signed act (such as the seal or the closing), given its file stem."""
    if number := paper_number(name):
        return Phrase("the paper count") if number == 1 else Phrase("the correction of the paper count")
    number = amendment_number(name)
    return Phrase("amendment {amendment}", amendment=number) if number else _DISPLAY_NAMES[name]


def amendment_number(name: str) -> int:
    """Return the number in a proposed amendment's name, such as 1 for "amend-1"; 0 for any other name."""
    found = _AMENDMENT.fullmatch(name)
    return int(found[1]) if found else 0


def signature_file(name: str) -> str:
    """Return the name of the inbox file that holds a trustee's signature of a proposed act, such as the closing."""
    return f"sign-{name}.json"


def act_of_signature(file: str) -> str:
    """Return the name of the proposed act (such as "close") that a signature file signs; "" for any other file."""
    found = _SIGNATURE.fullmatch(file)
    return found[1] if found and _is_act(found[1]) else ""


def _is_act(name: str) -> bool:
    return name in _KINDS or bool(amendment_number(name) or paper_number(name))


def _procedural_order(name: str) -> tuple[int, int]:
    kind, _, number = name.partition("-")
    return _ORDER.index(kind), int(number or 0)


@dataclass(slots=True)
class CollectedSignatures:
    """A proposed act (such as the opening or closing of the vote) with the valid bureau signatures received so far.

    Attributes:
        need: Describes the signatures that are missing; empty once a lawful quorum has signed.
        refused: One message per invalid signature.
    """

    act: SignedAct
    need: Phrase
    refused: list[Phrase] = field(default_factory=list)


class ActsFolder(Generic[Location_co]):
    """The folder of proposed acts (seal, opening, amendment, closing, minutes) that await the bureau's signatures.

    It is part of an election folder or of a trustee's copy, and is untrusted.
    """

    def __init__(self, directory: Location_co) -> None:
        self.directory = directory
        self._election_folder = ElectionFolder(directory)
        self.record = self._election_folder.record
        self._acts = directory / "acts"
        self._proposed = RecordFolder(self._acts / "proposed")

    # Pending acts

    def path(self, name: str) -> Location_co:
        """Return the path of an act that awaits signatures; raise ParameterError for an unknown name (ACT-8)."""
        if not _is_act(name):
            raise ParameterError(
                "There is no act {name}; choose seal, open, amend-1, close, paper-1 or minutes.",
                name=name,
                check="ACT-8",
            )
        return cast("Location_co", self._acts / f"{name}.json")

    def has(self, name: str) -> bool:
        """Tell whether this act (such as "close") has been proposed for signing, even if it is already in force."""
        return is_file(self.path(name))

    def proposed(self) -> tuple[str, ...]:
        """Return the names of the acts that await the bureau's signatures, from the seal through to the minutes."""
        known = filter(_is_act, (path.name.removesuffix(".json") for path in paths_in(self._acts, "*.json")))
        return tuple(name for name in sorted(known, key=_procedural_order) if not self.is_in_force(name))

    def paper_proposal(self) -> str:
        """Return the name of the proposed paper count, even if a crash has left it here after its record; else ""."""
        names = (path.name.removesuffix(".json") for path in paths_in(self._acts, "paper-*.json"))
        return max(filter(paper_number, names), key=paper_number, default="")

    def closing(self) -> Closing | None:
        """Read the closing that is in force or else proposed, unverified; None if there is neither."""
        if self.has(CLOSE) and not self.is_in_force(CLOSE):
            return self.read(CLOSE, Closing)
        return self.record.read_if_present(paths.CLOSE, Closing)

    def is_still_pending(self, name: str, act: SignedAct) -> bool:
        """Tell whether the act proposed for signing under this name is still `act`, ignoring added signatures."""
        return self.has(name) and self.read_any(name).signed_bytes() == act.signed_bytes()

    def verify_still_pending(self, name: str, act: SignedAct) -> None:
        """Raise StateError if the act proposed for signing under this name is gone or no longer `act` (ACT-8)."""
        if not self.is_still_pending(name, act):
            raise StateError(
                "The act has changed since it was shown, so nothing was signed; read it again.", check="ACT-8"
            )

    def is_in_force(self, name: str) -> bool:
        """Tell whether the signed act of this name (such as "close") has been published in the election's record."""
        if name == SEAL:
            sealed = self.record.read_if_present(paths.SEAL, Seal)
            return sealed is not None and sealed.signed_bytes() == self.read(SEAL, Seal).signed_bytes()
        if number := paper_number(name):
            return self.record.has(paths.paper_path(number))
        number = amendment_number(name)
        return self.record.has(paths.amendment_path(number) if number else f"{name}.json")

    def read(self, name: str, kind: type[AnyAct]) -> AnyAct:
        """Read the act proposed for signing under this name as class `kind`, without verifying it."""
        return read_document(self.path(name), kind)

    def read_any(self, name: str) -> SignedAct:
        """Read the act proposed for signing under this name, whatever its class; raise StateError if absent (ACT-8)."""
        if not self.has(name):
            raise StateError("No act {name} is waiting for signatures here.", name=name, check="ACT-8")
        if paper_number(name):
            return self.read(name, PaperAct)
        return self.read(name, Amendment if amendment_number(name) else _KINDS[name])

    def election_of(self, name: str) -> PublicElection:
        """Return the election that an act proposed for signing belongs to; for a seal, the one that it would seal."""
        return self.proposed_election()[0] if name == SEAL else self.record.election()

    def proposed_election(self) -> tuple[PublicElection, Drill]:
        """Return the election as the proposed seal would fix it, and the record of its test decryption.

        The digests must match (ACT-1).
        """
        folder = self._proposed
        manifest = folder.read(paths.MANIFEST, Manifest)
        keys = folder.read(paths.KEYS, KeyRecord)
        drill = folder.read(paths.DRILL, Drill)
        return PublicElection(self.read(SEAL, Seal), manifest, keys), drill

    def proposed_circle(self) -> CircleRecord | None:
        """Read the record of distributed key generation that comes with the proposed seal, unverified.

        Returns None if the file is absent or a single dealer generated the key.
        """
        folder = self._proposed
        if not folder.has(paths.CIRCLE) or not folder.read(paths.KEYS, KeyRecord).is_distributed:
            return None  # a proposal with an earlier key may have left its file
        return folder.read(paths.CIRCLE, CircleRecord)

    # The office

    def needs_signatures(self, name: str, mode: str, *, requested: bool) -> bool:
        """Tell whether an act takes effect only once a lawful quorum has signed it.

        It does in mode REAL, if the caller has `requested` it, and once the bureau has been asked. A proposal asks it.
        But amendments and paper counts are always proposed first, so there it takes a first signature, or a server that
        shows it to the trustees.

        Spec: ACT-8
        """
        if mode == "REAL" or requested:
            return True
        if amendment_number(name) or paper_number(name):
            return self._election_folder.is_hosted or self.is_signed(name, self.record.election().keys)
        return self.has(name)

    def propose(self, name: str, act: SignedAct, documents: Mapping[str, Document] | None = None) -> None:
        """Write an act (such as the closing) for the bureau to sign, replacing any earlier proposal of it.

        The signatures of the earlier proposal then do not count.

        Args:
            act: Without signatures.
            documents: For a seal, the documents it refers to that are not yet in the record, by file name.
        """
        for file, document in (documents or {}).items():
            self._write(self._proposed.path / file, document)
        self._write(self.path(name), act)

    def _write(self, path: Location, document: Document) -> None:
        data = document.to_bytes()
        self._election_folder.back_up(path, data)
        write_durably(path, data)

    def first_not_withdrawn(self, name: str, make: Callable[[int], AnyAct], moment: int) -> AnyAct:
        """Build an act to be signed, with the earliest time at which it differs from every withdrawn proposal.

        The act is `make(time)`, for a time from `moment` on.

        If it matched a withdrawn proposal, that proposal's signatures would be valid for it.

        Raises:
            VerificationError: The log of operations is damaged (EVT-1).

        Spec: ACT-11
        """
        withdrawn = self._withdrawals()
        return next(act for act in map(make, count(moment)) if withdrawal(name, act) not in withdrawn)

    def is_withdrawn(self, name: str) -> bool:
        """Tell whether an act proposed for signing was withdrawn, but its file was left behind by a crash.

        Always False for a seal, which may be proposed again.

        Spec: ACT-11
        """
        return name != SEAL and withdrawal(name, self.read_any(name)) in self._withdrawals()

    def verify_not_withdrawn(self, name: str) -> None:
        """Raise StateError if the act proposed for signing under this name was withdrawn.

        Spec: ACT-11
        """
        if self.is_withdrawn(name):
            raise StateError(
                "The act {name} was withdrawn but is still here; to finish, run: evote withdraw {directory} {name}",
                directory=self.directory,
                name=name,
                check="ACT-11",
                subject=name,
            )

    def _withdrawals(self) -> set[str]:
        """Return the details of all journal events, private and published, that withdrew a proposed act."""
        return {
            event.detail
            for folder in (self._election_folder.private, self.record.path)
            for event, _ in read_chain(folder / paths.EVENTS)
            if event.operation == "act-withdrawn"
        }

    def signatures_received(self, name: str, keys: KeyRecord) -> CollectedSignatures:
        """Return a proposed act with the bureau's valid signatures received so far, without writing anything.

        An act that has a lawful quorum takes no more signatures, so its bytes stay fixed. `keys` must be verified.

        Spec: ACT-8
        """
        found = self.read_any(name)
        message = found.signed_bytes()
        refused = []
        act = found.replace(signatures=())
        for signature in found.signatures:
            try:
                verify_trustee_signature(keys, message, signature)
                act = act.with_signatures(signature)
            except REFUSALS as error:
                refused.append(Phrase("{trustee}: {error}", trustee=signature.trustee, error=error))
        if describe_need(keys, act.signers):
            for trustee in keys.trustees:
                try:
                    if (posted := self.posted(name, trustee.id)) is not None:
                        act = act.with_signatures(posted.verify(keys, act))
                except REFUSALS as error:
                    refused.append(Phrase("{trustee}: {error}", trustee=trustee.name, error=error))
        return CollectedSignatures(act, describe_need(keys, act.signers), refused)

    def collect(self, name: str, keys: KeyRecord) -> CollectedSignatures:
        """Add the trustees' valid signatures from the inbox to a proposed act's file; return the act with them.

        They are selected by `signatures_received`.

        Spec: ACT-8
        """
        collected = self.signatures_received(name, keys)
        if collected.act != self.read_any(name):
            self._write(self.path(name), collected.act)
        return collected

    def require(self, name: str, keys: KeyRecord) -> SignedAct:
        """Return a proposed act (such as the closing) once a lawful quorum of the bureau has signed it.

        Raises:
            StateError: It lacks a quorum (ACT-8; the message lists missing and refused signatures) or was withdrawn
                (ACT-11).

        Spec: ACT-8, ACT-11
        """
        self.verify_not_withdrawn(name)
        collected = self.collect(name, keys)
        if not collected.need:
            return collected.act
        wrong = Phrase("")
        if collected.refused:
            wrong = Phrase(" Refused: {sentences}", sentences=Joined(" ", collected.refused))
        raise StateError(
            "Signatures are missing for {act}. Still needed: {need}.{wrong}",
            act=act_name(name),
            need=collected.need,
            wrong=wrong,
            check="ACT-8",
            subject=name,
        )

    def is_signed(self, name: str, keys: KeyRecord) -> bool:
        """Tell whether an act proposed to the bureau has at least one valid signature."""
        return bool(self.signatures_received(name, keys).act.signatures)

    def clear(self, name: str) -> None:
        """Remove an act proposed for signing, its backup and its signatures, once it is in force or withdrawn.

        Safe to repeat.
        """
        for folder in filter(is_folder, paths_in(self.directory / INBOX)):
            remove_file(folder / signature_file(name))
        documents = (*paths.SET_UP_FILES, paths.CIRCLE) if name == SEAL else ()
        for path in (self.path(name), *(self._proposed.path / file for file in documents)):
            remove_file(self._election_folder.backup_path(path))
            remove_file(path)

    # The trustees

    def posted(self, name: str, trustee: str) -> ActSignature | None:
        """Return a trustee's signature of a proposed act from the inbox, unverified; None if there is none.

        Raises ParameterError if the file holds another trustee's signature (ACT-8).
        """
        path = self.signature_path(name, trustee)
        if not is_file(path):
            return None
        found = read_document(path, ActSignature)
        if found.trustee != trustee:
            raise ParameterError("The signature is filed under another name.", check="ACT-8", subject=trustee)
        return found

    def post_signature(self, name: str, signature: ActSignature) -> Location_co:
        """Write a trustee's signature of a proposed act into the inbox, and return the file's path (EXC-1)."""
        return post(self.directory, signature.trustee, signature_file(name), signature)

    def signature_path(self, name: str, trustee: str) -> Location:
        """Return the path of the inbox file for a trustee's signature of a proposed act."""
        return inbox_folder(self.directory, trustee) / signature_file(name)
