# SPDX-License-Identifier: GPL-3.0-or-later
"""`SealedElection`: all that a voting service holds of an election, and its secret bytes.

BBD-8: The service's secret is a canonical JSON document of the type `evote/service-secret`, whose signing keys, test
decryption and roll must fit its seal. It holds no share of the election's key.

Spec: BBD-8, WGT-4
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from hashlib import sha256
from typing import Annotated, ClassVar, Final, Literal, Self

from evote._core.crypto.signed_notes import NoteSigner, signer_from_text, signer_to_text
from evote._core.encoding.base64url import decode_base64url, encode_base64url
from evote._core.encoding.canonical_document_base import Document, Part
from evote._core.encoding.fields import Bytes, Count, Digest, Field, Identifier
from evote._core.manifest.model import Election
from evote._core.params import MAX_PROFESSION_BYTES
from evote._core.protocol.manifest_and_seal_building import ServiceKeys
from evote._core.protocol.slot_key import VERSIONED_KEY_BYTES, SlotKey
from evote._core.record.ballot import Slot
from evote._core.record.keys import CircleRecord, Drill
from evote._core.record.sealed_election_data import PublicElection
from evote.errors import REFUSALS, EncodingError, NotEligible, ParameterError, UnknownContest, verify_type
from evote.keys.roll_slots import RollSlots
from evote.phrases import printable

_MAX_BYTES: Final = 1 << 30
# A list that names no limit gets a small one (ENC-6). Only the file's size may limit the roll.
_AS_LONG_AS_THE_ROLL: Final = Field(max_length=_MAX_BYTES)
# Only a secret that needs the later version has it, so that release 0.5.0 reads all that it can hold.
_VERSION_WITHOUT_DKG: Final = 1
_VERSION_WITH_DKG: Final = 2


class _Voters(Part):
    """The voters who have one place in a contest. Ids are UTF-8, since a roll allows more characters than a text."""

    contest: Identifier
    section: Identifier
    weight: Count
    ids: Annotated[tuple[Bytes, ...], _AS_LONG_AS_THE_ROLL] = Field(repr=False)
    keys: Annotated[tuple[Bytes, ...], _AS_LONG_AS_THE_ROLL] = Field(repr=False)


class _Attachment(Part):
    file: Bytes
    data: Bytes = Field(repr=False)


class _SecretFile(Document):
    max_bytes: ClassVar[int] = _MAX_BYTES

    type: Literal["evote/service-secret"] = "evote/service-secret"
    version: Literal[1, 2] = 1
    seal: Bytes
    manifest: Bytes
    keys: Bytes
    drill: Bytes
    signers: tuple[Bytes, Bytes, Bytes] = Field(repr=False)
    slot_key: Bytes = Field(min_length=VERSIONED_KEY_BYTES, max_length=VERSIONED_KEY_BYTES, repr=False)
    salt: Digest = Field(repr=False)
    roll: Annotated[tuple[_Voters, ...], _AS_LONG_AS_THE_ROLL]
    circle: Bytes | None = None  # exactly in version 2
    attachments: Annotated[tuple[_Attachment, ...], _AS_LONG_AS_THE_ROLL] | None = None


@dataclass(frozen=True)
class SealedElection:
    """An election with the secrets of its voting service, as `propose_seal` returns it. Give it to a `Board`.

    Attributes:
        election: The public part, with the seal as it was proposed; `Board.election` has the signed one.
        drill: The public proof that every required quorum can decrypt.
        service_keys: The keys that sign references and checkpoints; secret.
        slots: (voter id, contest id) -> slot; each is private to its voter.
    """

    election: PublicElection = field(repr=False)
    drill: Drill = field(repr=False)
    service_keys: ServiceKeys = field(repr=False)
    slots: Mapping[tuple[str, str], Slot] = field(repr=False)
    _slot_key: bytes = field(default_factory=lambda: SlotKey.generate().key, repr=False, compare=False)
    _dkg_record: CircleRecord | None = field(default=None, repr=False, compare=False)
    _attachments: Mapping[str, bytes] = field(default_factory=dict, repr=False, compare=False)

    def slot(self, voter: str, contest: str) -> Slot:
        """Return a voter's counting unit and vote weight in a contest, with the proof that `encrypt_ballot` needs.

        Raises `NotEligible` if the voter is not on that contest's roll (BOX-7).
        """
        contest_id = self.election.manifest.contest(contest).id
        slot = self.slots.get((voter, contest_id))
        if slot is None:
            raise _not_eligible(contest)
        return slot

    def to_secret_bytes(self) -> bytes:
        """Return all of it, with the service's keys and the roll in clear. It never changes, so write it once.

        Keep it out of the database and its backups: with both, one can tell whose each encrypted ballot is. It holds
        no share of the election's key. It holds the attachments, and can have 1 GiB at most (BBD-8).
        """
        roll = roll_of(self)
        election = self.election
        signers = self.service_keys
        groups: defaultdict[tuple[str, str, int], dict[bytes, bytes]] = defaultdict(dict)
        for (voter, contest), place in roll.places.items():
            groups[contest, place.section, place.weight][voter.encode()] = decode_base64url(place.key)
        attachments = tuple(
            _Attachment.make(file=file.encode(), data=data)
            for file, data in sorted(self._attachments.items())
        )
        data = _SecretFile.make(
            version=_version_for(self._dkg_record),
            circle=self._dkg_record.to_bytes() if self._dkg_record else None,
            seal=election.seal.to_bytes(),
            manifest=election.manifest.to_bytes(),
            keys=election.keys.to_bytes(),
            drill=self.drill.to_bytes(),
            signers=tuple(
                signer_to_text(one).encode() for one in (signers.log, signers.reference, signers.register)
            ),
            slot_key=self._slot_key,
            salt=roll.salt,
            roll=tuple(
                _Voters.make(
                    contest=contest,
                    section=section,
                    weight=weight,
                    ids=tuple(keys),
                    keys=tuple(keys.values()),
                )
                for (contest, section, weight), keys in groups.items()
            ),
            attachments=attachments or None,
        ).to_bytes()
        if len(data) > _MAX_BYTES:  # it could never be read again
            raise ParameterError(
                "The secret would exceed 1 GiB. Make the attachments smaller.", check="BBD-8"
            )
        return data

    @classmethod
    def from_secret_bytes(cls, data: bytes) -> Self:
        """Read what `to_secret_bytes` has returned, and check it against its own seal.

        Raises:
            EncodingError: The bytes are damaged, are something else, or come from a later release (BBD-8).
        """
        verify_type("data", data, bytes)
        try:
            return cls._of(_SecretFile.from_bytes(data))
        except (*REFUSALS, ValueError):  # their messages could quote a secret
            raise EncodingError(
                "These are not the bytes of to_secret_bytes, or a later release of evote has written them.",
                check="BBD-8",
            ) from None

    @classmethod
    def _of(cls, file: _SecretFile) -> Self:
        """Decode a secret file. The caller words every refusal, so a bare `ValueError` is enough here (BBD-8)."""
        election = PublicElection.from_bytes(file.seal, file.manifest, file.keys)
        drill = Drill.from_bytes(file.drill)
        signers = [signer_from_text(text.decode(), NoteSigner) for text in file.signers]
        rights = (
            (voter.decode(), group.contest, group.section, group.weight, encode_base64url(key))
            for group in file.roll
            for voter, key in zip(group.ids, group.keys, strict=True)
        )
        roll = RollSlots(election.manifest, rights, file.salt)
        seal = election.seal

        # The drill and the service's keys are those of the seal.
        if drill.digest() != seal.drill:
            raise ValueError
        note_keys = [signer.note_key.to_text() for signer in signers]
        if note_keys != [seal.log_key, seal.reference_key, seal.register_key]:
            raise ValueError

        # The roll and its salt give the manifest's commitments.
        if roll.commitments() != election.manifest.roll:
            raise ValueError

        # An attestation of the DKG comes with its version of the file, and is the one that the seal names.
        dkg_record = None if file.circle is None else CircleRecord.from_bytes(file.circle)
        if file.version != _version_for(dkg_record):
            raise ValueError
        if dkg_record and dkg_record.digest() != seal.circle:
            raise ValueError

        # The attachments are all of the manifest's, or none (REC-4).
        attachments = {one.file.decode(): one.data for one in file.attachments or ()}
        if attachments:
            verify_attachments(election.manifest, attachments)
        return cls(election, drill, ServiceKeys(*signers), roll, file.slot_key, dkg_record, attachments)


def _version_for(dkg_record: CircleRecord | None) -> int:
    return _VERSION_WITH_DKG if dkg_record else _VERSION_WITHOUT_DKG


def verify_attachments(election: Election, files: Mapping[str, bytes]) -> None:
    """Raise `ParameterError` unless these files, by name, are exactly those that an election names (REC-4)."""
    digests = {attachment.file: attachment.digest for attachment in election.attachments}
    for file in sorted({*digests, *files}):
        if file not in files:
            raise ParameterError(
                "The secret lacks the attachment {file}. Give it to propose_seal in `attachments`.",
                file=file,
                argument="attachments",
                check="REC-4",
                subject=file,
            )
        if len(files[file]) > MAX_PROFESSION_BYTES or sha256(files[file]).digest() != digests.get(file):
            raise ParameterError(
                "The attachment {file} is not one that the draft names with this digest, or exceeds 64 MiB.",
                file=printable(file),
                argument="attachments",
                check="REC-4",
                subject=printable(file),
            )


def attachments_of(secret: SealedElection) -> Mapping[str, bytes]:
    """Return the attachments that a secret carries, by file name: all of the manifest's, or none."""
    return secret._attachments  # noqa: SLF001 - not for integrators


def without_attachments(secret: SealedElection) -> SealedElection:
    """Return the same secret for a board that has proposed its seal, and so has the attachments as rows."""
    return replace(secret, _attachments={})


def dkg_record_of(secret: SealedElection) -> CircleRecord | None:
    """Return the attestation of a key that the trustees made together."""
    return secret._dkg_record  # noqa: SLF001 - not for integrators


def slot_key_of(secret: SealedElection) -> SlotKey:
    """Return the key under which a board stores this election's marks and waiting ballots."""
    return SlotKey(secret._slot_key)  # noqa: SLF001 - not for integrators


def roll_of(secret: SealedElection) -> RollSlots:
    """Return an election's roll with its salt, which only `propose_seal` gives it."""
    if not isinstance(secret.slots, RollSlots):
        raise ParameterError(
            "Take the election from propose_seal, and do not replace its slots.", check="BBD-8"
        )
    return secret.slots


def place_of(secret: SealedElection, voter: str, contest: str) -> Slot:
    """Return a voter's counting unit and weight, without the cost of their proof; raise `NotEligible` (BOX-7)."""
    verify_type("voter", voter, str)
    verify_type("contest", contest, str)
    try:
        secret.election.manifest.contest(contest)
    except ParameterError as error:
        raise UnknownContest(error.phrase, check="BOX-7", subject=contest) from None
    place = roll_of(secret).places.get((voter, contest))
    if place is None:
        raise _not_eligible(contest)
    return place


def _not_eligible(contest: str) -> NotEligible:
    return NotEligible(
        "This voter is not on the roll of {contest!r}.", contest=contest, check="BOX-7", subject=contest
    )
