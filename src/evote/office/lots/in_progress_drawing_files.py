# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of a drawing of lots in progress: one per participant and step.

Commitments, the announcement and revelations are for everyone. A salt stays with its participant, or in `private/` on
the committee's machine. A phrase is not stored before it is revealed.

Spec: LOT-6, LOT-7
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from typing import Annotated, Final, Literal

from evote._core.encoding.canonical_document_base import Document
from evote._core.encoding.fields import Count, Digest, Field, Text, Title
from evote._core.manifest.lot_drawing_model import (
    MAX_ATTEMPTS,
    MAX_PARTICIPANTS,
    Attempt,
    Drawing,
    DrawingSecret,
    DrawingSubject,
    Participant,
)
from evote.errors import EncodingError, ParameterError, StateError, storage_error
from evote.notices import leave_alone
from evote.phrases import printable
from evote.storage.election.manifest_draft_file import DRAFT_FILE, read_draft
from evote.storage.election.received_copy import verify_safe_to_use
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.spare_copies import copy_step_files
from evote.storage.election.spare_folder import configured_spare
from evote.storage.file_location_type import Location
from evote.storage.files import (
    AnyDocument,
    hold_lock,
    is_file,
    make_folder,
    paths_in,
    read_document,
    remove_file,
    write_durably,
)

FOLDER: Final = "draws"
_ANNOUNCED: Final = "announced.json"
_VOID: Final = "void.json"
_DRAWING: Final = "drawing.json"
_NAMES: Final = "names.json"
AttemptNumber = Annotated[Count, Field(ge=1, le=MAX_ATTEMPTS)]


class Commitment(Document):
    """A participant's commitment to their secret in a drawing of lots; it reveals nothing about the secret."""

    type: Literal["evote/drawing-commitment"] = "evote/drawing-commitment"
    version: Literal[1] = 1
    subject: DrawingSubject
    attempt: AttemptNumber
    name: Text
    commitment: Digest


class Announcement(Document):
    """The final list of participants and commitments in one attempt at drawing lots."""

    type: Literal["evote/drawing-announcement"] = "evote/drawing-announcement"
    version: Literal[1] = 1
    subject: DrawingSubject
    attempt: AttemptNumber
    participants: Annotated[tuple[Participant, ...], Field(min_length=2, max_length=MAX_PARTICIPANTS)]

    @property
    def commitments(self) -> dict[str, bytes]:
        """Each participant's commitment to their secret in the drawing of lots, by name."""
        return {participant.name: participant.commitment for participant in self.participants}

    def announced_digest(self) -> bytes:
        """Return the digest of all commitments in a drawing of lots, which is read aloud for everybody to compare."""
        return self.subject.commitments_digest(self.attempt, self.participants)


class Revelation(Document):
    """A participant's secret in a drawing of lots, revealed once all commitments have been announced."""

    type: Literal["evote/drawing-revelation"] = "evote/drawing-revelation"
    version: Literal[1] = 1
    subject: DrawingSubject
    attempt: AttemptNumber
    name: Text
    secret: DrawingSecret


class SavedSalt(Document):
    """A participant's random salt in a drawing of lots, kept secret until they reveal it."""

    type: Literal["evote/drawing-salt"] = "evote/drawing-salt"
    version: Literal[1] = 1
    subject: DrawingSubject
    attempt: AttemptNumber
    name: Text
    salt: Annotated[Digest, Field(repr=False)]


class TieCall(Document):
    """A note that lots must be drawn to break a tie in the count, stored as `draws/tie-<contest>.json`."""

    type: Literal["evote/drawing-call"] = "evote/drawing-call"
    version: Literal[1] = 1
    subject: DrawingSubject


class DrawnNames(Document):
    """The names that the lists had when their order was drawn, in the order of the subject's items."""

    type: Literal["evote/drawing-names"] = "evote/drawing-names"
    version: Literal[1] = 1
    names: Annotated[tuple[Title, ...], Field(max_length=255)]


@dataclass(frozen=True, slots=True)
class AttemptStatus:
    """The progress of the current attempt at drawing lots. Attempts are numbered from 1, and names are sorted."""

    attempt: int
    committed: tuple[str, ...]
    announced: bool
    revealed: tuple[str, ...]

    @property
    def missing(self) -> tuple[str, ...]:
        """The participants in a drawing of lots who have committed to a secret but not yet revealed it."""
        return tuple(name for name in self.committed if name not in self.revealed)


class DrawingFiles:
    """Reads and writes the files of one drawing of lots.

    Its folder is `draws/<purpose>-<contest>-<digest of the subject>/`, with a subfolder per attempt.
    Secrets are kept in a second folder that nobody else writes to: the participant's own, or one in `private/`.

    Attributes:
        at_office: Whether this is the bureau's machine.
        own: The participant's own folder, or None.
    """

    def __init__(self, directory: Location, subject: DrawingSubject, own: Location | None = None) -> None:
        name = f"{subject.purpose}-{subject.contest}-{hashlib.sha256(subject.to_bytes()).hexdigest()[:8]}"
        self._directory, self._subject = directory, subject
        self._names_path = ElectionFolder(directory).private / FOLDER / name / _NAMES
        self._folder = directory / FOLDER / name
        self.at_office = ElectionFolder(directory).is_office
        self.own = own
        self._private_folder = (own or ElectionFolder(directory).private / FOLDER) / name

    @contextmanager
    def lock(self) -> Iterator[int]:
        """Lock this drawing of lots, creating its folder if needed, and yield the current attempt's number."""
        verify_safe_to_use(self._directory)
        try:
            make_folder(self._folder)
        except OSError as error:
            raise storage_error(
                error, "{folder} cannot be created: {reason}.", folder=printable(self._folder)
            ) from None
        with hold_lock(self._folder / "lock"):
            yield self.attempt()

    def attempt(self) -> int:
        """Return the number of the current attempt at drawing lots; all earlier attempts were cancelled."""
        numbers = range(1, MAX_ATTEMPTS + 1)
        return 1 + sum(is_file(self._folder / str(number) / _VOID) for number in numbers)

    def void_attempts(self) -> Iterator[Attempt]:
        """Yield the cancelled attempts at this drawing of lots, in order."""
        for number in range(1, self.attempt()):
            if void := _read_if_present(self._folder / str(number) / _VOID, Announcement):
                yield Attempt.make(participants=void.participants)

    def drawing(self) -> Drawing | None:
        """Read the finished drawing of lots without verifying it; None if there is none."""
        return _read_if_present(self._folder / _DRAWING, Drawing)

    def names(self) -> dict[str, str]:
        """Return the lists' names at this drawing of lots, by id; none if this folder did not keep them."""
        kept = _read_if_present(self._names_path, DrawnNames)
        return dict(zip(self._subject.items, kept.names, strict=False)) if kept else {}

    def announcement(self, number: int) -> Announcement | None:
        """Return the list of commitments announced in an attempt at drawing lots, or None if there is none yet.

        The private copy is preferred to the shared one; `StateError` is raised if they differ.

        Spec: LOT-7
        """
        kept, shown = (
            _read_if_present(folder / str(number) / _ANNOUNCED, Announcement)
            for folder in (self._private_folder, self._folder)
        )
        if kept and shown not in (None, kept):
            raise StateError(
                "Another announcement was already made for this drawing: reveal nothing more, and tell everybody.",
                check="LOT-7",
            )
        return kept or shown

    def commitments(self, number: int) -> list[Commitment]:
        """Return the participants' commitments in one attempt at drawing lots, sorted by name."""
        return self._read_all(number, "commitment", Commitment)

    def revelations(self, number: int) -> dict[str, DrawingSecret]:
        """Return the secrets revealed in one attempt at drawing lots, by participant's name."""
        return {step.name: step.secret for step in self._read_all(number, "revelation", Revelation)}

    def salt(self, number: int, name: str) -> SavedSalt | None:
        """Return a participant's saved secret salt for one attempt at drawing lots, or None if there is none."""
        return _read_if_present(self._salt_path(number, name), SavedSalt)

    def keep_salt(self, salt: SavedSalt) -> None:
        """Save a participant's secret salt for a drawing of lots in a private folder.

        Away from the bureau's machine, raises `StateError` unless the participant's `own` folder is set (LOT-6).
        """
        self._write_private(self._salt_path(salt.attempt, salt.name), salt)

    def write_step(self, document: Commitment | Revelation) -> Location:
        """Write a participant's commitment or revealed secret in a drawing of lots, and return the file's path."""
        kind = "commitment" if isinstance(document, Commitment) else "revelation"
        return self._write(f"{document.attempt}/{_file_name(kind, document.name)}", document)

    def keep_announcement(self, announcement: Announcement) -> None:
        """Keep a private copy of the commitments announced in a drawing of lots, so that no other list is accepted.

        It holds for one attempt, and goes to the same folder as the salt of `keep_salt`.

        Spec: LOT-7
        """
        self._write_private(self._private_folder / str(announcement.attempt) / _ANNOUNCED, announcement)

    def announce(self, announcement: Announcement) -> Location:
        """Write the final list of commitments of an attempt at drawing lots to the shared folder; return its path."""
        self._keep_names()  # before any secret gives the order away
        return self._write(f"{announcement.attempt}/{_ANNOUNCED}", announcement)

    def declare_void(self, void: Announcement) -> None:
        """Record an attempt at drawing lots as cancelled, with the secrets revealed so far."""
        self._write(f"{void.attempt}/{_VOID}", void)

    def finish(self, drawing: Drawing) -> None:
        """Write the finished drawing of lots to `drawing.json`."""
        self._keep_names()
        self._write(_DRAWING, drawing)
        private = ElectionFolder(self._directory).private
        if self._subject.purpose != "lists" and configured_spare(private):
            from evote.office.box.locks import sequencer_lock  # a participant's copy needs no box

            with sequencer_lock(private):
                copy_step_files(private)  # or a restore would let the lots be drawn again (BAK-8)

    def _keep_names(self) -> None:
        """Keep the draft's names of the lists, once: the drawing itself holds only their ids (LOT-8)."""
        has_draft = self.at_office and is_file(self._directory / DRAFT_FILE)
        if self._subject.purpose != "lists" or not has_draft or is_file(self._names_path):
            return
        question = read_draft(self._directory).questions.get(self._subject.contest)
        names = {option.id: option.name for option in question.options} if question else {}
        if names.keys() >= set(self._subject.items):
            kept = DrawnNames.make(names=[names[item] for item in self._subject.items])
            self._write_private(self._names_path, kept)

    def _write_private(self, path: Location, document: Document) -> None:
        """Write a file of a drawing of lots to the participant's or the office's private folder."""
        if self.own is None and not self.at_office:
            raise StateError(
                "This is a copy of the election folder; choose your own folder for the secret with --secret.",
                check="LOT-6",
            )
        write_durably(path, document.to_bytes(), mode=0o600)

    def _write(self, name: str, document: Document) -> Location:
        path = self._folder / name
        write_durably(path, document.to_bytes())
        return path

    def _salt_path(self, number: int, name: str) -> Location:
        return self._private_folder / str(number) / _file_name("salt", name)

    def _read_all(self, number: int, prefix: str, kind: type[AnyDocument]) -> list[AnyDocument]:
        """Read all commitments, or all revealed secrets, of an attempt at drawing lots, sorted by participant.

        Misnamed files are skipped with a notice.
        """
        paths = paths_in(self._folder / str(number), f"{prefix}-*.json")
        others = {path for path in paths if not re.fullmatch(rf"{prefix}-[0-9a-f]{{16}}\.json", path.name)}
        leave_alone(map(printable, others))
        found = [read_document(path, kind) for path in paths if path not in others and is_file(path)]
        return sorted(found, key=lambda document: str(getattr(document, "name", "")))


def call_for_tie(directory: Location, subject: DrawingSubject) -> None:
    """Record that lots must be drawn between tied lists.

    Spec: SEA-12
    """
    path = directory / FOLDER / f"tie-{subject.contest}.json"
    write_durably(path, TieCall.make(subject=subject).to_bytes())


def forget_called_ties(directory: Location) -> None:
    """Remove the calls for lots after a change of the figures; the next count makes those that it needs."""
    for path in paths_in(directory / FOLDER, "tie-*.json"):
        remove_file(path)


def called_tie(directory: Location, contest: str) -> DrawingSubject | None:
    """Return the tie that the count has asked to break by lot in a contest, or None if there is none."""
    call = _read_if_present(directory / FOLDER / f"tie-{contest}.json", TieCall)
    return call.subject if call else None


def parse_step(data: bytes) -> Commitment | Announcement | Revelation:
    """Parse an untrusted file of a drawing of lots: a commitment, an announcement or a revealed secret.

    Raises `ParameterError` for anything else (LOT-6).
    """
    for kind in (Commitment, Announcement, Revelation):
        with suppress(EncodingError):
            return kind.from_bytes(data)
    raise ParameterError(
        "This is not a drawing file (commitment, announcement or revealed secret).", check="LOT-6"
    )


def _file_name(kind: str, name: str) -> str:
    """Return the file name for a participant's commitment, revealed secret or salt in a drawing of lots.

    Their name is hashed, since it can hold any character.
    """
    return f"{kind}-{hashlib.sha256(name.encode()).hexdigest()[:16]}.json"


def _read_if_present(path: Location, kind: type[AnyDocument]) -> AnyDocument | None:
    return read_document(path, kind) if is_file(path) else None
