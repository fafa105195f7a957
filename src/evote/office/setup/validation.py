# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading and checking each part of the set-up before sealing.

Spec: BOX-12, ACT-1
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property

from evote._core.encoding.base64url import encode_base64url
from evote._core.manifest.candidate_checks import verify_candidates
from evote._core.manifest.draft import Draft
from evote._core.manifest.explicit_rule_defaults import complete_draft
from evote._core.manifest.model import Election
from evote._core.manifest.questions import with_declared_meaning
from evote._core.manifest.roll_commitment import RollCommitment
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.params import MAX_PROFESSION_BYTES
from evote._core.protocol.manifest_and_seal_building import commit_to_roll, make_manifest
from evote._core.record import paths
from evote._core.record.roll import RegisteredVoter, Roll
from evote.errors import StateError
from evote.office.box.proxies import verify_proxies
from evote.office.box.shared_box_resources import BoxContext, roll_with_units
from evote.office.setup.first_round_winners import verify_none_barred, verify_round
from evote.office.setup.voter_keys import verify_keys_sealable
from evote.office.setup.weight_consent import verify_weights_accepted
from evote.phrases import Phrase
from evote.software import software
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.unsealed_key_record_reader import ceremony_folder
from evote.storage.file_location_type import Location
from evote.storage.files import AnyDocument, is_file, read_bounded, read_document


@dataclass
class StoredRoll:
    """The register's roll for one operation, which reads and hashes it at most once, however many checks need it."""

    context: BoxContext
    draft: Draft

    @cached_property
    def voters(self) -> list[RegisteredVoter]:
        """The voters as they are stored; none if no roll was imported."""
        return list(self.context.register.voters())

    @cached_property
    def roll(self) -> Roll:
        """The roll with the draft's counting units. Raises `StateError` if none was imported (BOX-1)."""
        if not self.salt:
            raise StateError("There is no roll yet; import it first.", check="BOX-1", subject="roll")
        return roll_with_units(self.voters, self.draft)

    @cached_property
    def salt(self) -> bytes:
        """The roll's secret salt; empty if no roll was imported."""
        return self.context.register.roll_salt()

    @cached_property
    def plan(self) -> tuple[Draft, tuple[RollCommitment, ...]]:
        """The draft with its final grouping of voters for counting, and the commitments to the roll.

        Spec: ATT-2, WGT-7
        """
        return commit_to_roll(self.draft, self.roll, self.salt)


def build_manifest(stored: StoredRoll, *, check_candidates: bool = True) -> Manifest:
    """Build and verify the manifest to seal: the completed draft, the roll's commitments and the software digest."""
    context = stored.context
    verify_keys_sealable(stored.draft, stored.roll)
    planned, roll = stored.plan
    verify_round(context.directory, planned)
    draft = completed_draft(context.directory, planned)
    if check_candidates:
        verify_candidates(draft)
        verify_none_barred(context.directory, draft)
    verify_proxies(context, draft)
    manifest = make_manifest(draft, roll, software())
    verify_weights_accepted(context.directory, stored.draft, stored.voters)
    return manifest


def completed_draft(directory: Location, draft: Draft) -> Draft:
    """Return a folder's draft as it would be sealed; sealing again does not change its rules (MAN-18)."""
    earlier = ElectionFolder(directory).record.path / paths.MANIFEST
    has_implied_rules = draft.pairs or any(
        question.reserved or with_declared_meaning(question) != question
        for question in draft.questions.values()
    )
    may_differ = has_implied_rules and is_file(earlier)
    return complete_draft(draft, sealed=read_document(earlier, Manifest) if may_differ else None)


def read_ceremony(directory: Location, name: str, kind: type[AnyDocument]) -> AnyDocument:
    """Read a document from the key ceremony's folder; raise `StateError` if it is missing.

    Spec: ACT-1
    """
    path = ceremony_folder(directory) / name
    if not is_file(path):
        raise StateError(
            "There is no ceremony/{name}; finish the key ceremony and its drill first.",
            name=name,
            check="ACT-1",
            subject=name,
        )
    return read_document(path, kind)


def read_attachments(directory: Location, manifest: Election) -> dict[str, bytes]:
    """Read the campaign statements and attached texts, check their digests, and return them by path in the record."""
    found: dict[str, bytes] = {}
    for profession in manifest.attachments:
        data = read_bounded(ElectionFolder(directory).professions / profession.file, MAX_PROFESSION_BYTES)
        digest = hashlib.sha256(data).digest()
        if digest != profession.digest:
            raise StateError(
                "professions/{file} is not the file that manifest.json names; its digest is {digest}.",
                file=profession.file,
                digest=encode_base64url(digest),
                check="REC-4",
                subject=profession.file,
            )
        found[paths.profession_path(profession.file)] = data
    return found


def verify_separate_database_users(context: BoxContext) -> None:
    """Raise `StateError` if the voter and ballot databases share a database user.

    Spec: BOX-2
    """
    role = context.register.role()
    if role and role == context.ballots.store.role():
        raise StateError(
            "The register and the box share one database user, {role}: give each its own role.",
            role=role,
            check="BOX-2",
        )


def are_in_one_database(context: BoxContext) -> bool:
    """Tell whether the register and the box are two schemas of one PostgreSQL database."""
    from evote.office.box.stores.database import Database  # loads SQLAlchemy

    register, box = context.register, context.ballots.store
    if not (isinstance(register, Database) and isinstance(box, Database)):
        return False
    identity = register.identity()
    return bool(identity) and identity == box.identity()


def shared_database_warnings(context: BoxContext) -> Iterator[Phrase]:
    """Yield a warning if the register and the box are in one database.

    Spec: BOX-2
    """
    if are_in_one_database(context):
        yield Phrase(
            "the register and the box are in one database, so a single dump or a mistaken grant exposes both, which "
            "can show who cast an encrypted ballot; use two databases"
        )


def verify_no_votes(context: BoxContext) -> None:
    """Raise `StateError` if a ballot is stored or a voter is marked as having voted.

    Spec: ACT-1
    """
    if not context.register.untouched() or context.ballots.store.count():
        raise StateError("The box and attendance list are not empty.", check="ACT-1")


def verify_closing_time(context: BoxContext, election: Election) -> None:
    """Raise `StateError` if a real election's closing time has already passed.

    Spec: ACT-1
    """
    if election.mode == "REAL" and election.timetable.closes <= context.clock():
        raise StateError("The closing time has passed; set future times.", check="ACT-1", subject="timetable")
