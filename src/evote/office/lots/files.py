# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of a drawing in progress: one per participant and step.

Spec: LOT-6, LOT-7
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Annotated, Final, Literal

from evote.board.record_folder import ElectionFolder
from evote.encoding import Count, Digest, Document, Field, Text
from evote.errors import EncodingError, ParameterError, StateError, storage_error
from evote.manifest import Drawing, DrawingSubject
from evote.manifest.lots import MAX_ATTEMPTS, MAX_PARTICIPANTS, Attempt, DrawingSecret, Participant
from evote.notices import leave_alone
from evote.phrases import printable
from evote.storage.files import (
    AnyDocument,
    hold_lock,
    is_file,
    make_folder,
    paths_in,
    read_document,
    write_durably,
)
from evote.storage.location import Location

FOLDER: Final = "draws"
_ANNOUNCED: Final = "announced.json"
_VOID: Final = "void.json"
_DRAWING: Final = "drawing.json"
AttemptNumber = Annotated[Count, Field(ge=1, le=MAX_ATTEMPTS)]


class Commitment(Document):
    """A participant's commitment, which reveals nothing about their secret."""

    type: Literal["evote/drawing-commitment"] = "evote/drawing-commitment"
    version: Literal[1] = 1
    subject: DrawingSubject
    attempt: AttemptNumber
    name: Text
    commitment: Digest


class Announcement(Document):
    """The final list of an attempt's participants and their commitments."""

    type: Literal["evote/drawing-announcement"] = "evote/drawing-announcement"
    version: Literal[1] = 1
    subject: DrawingSubject
    attempt: AttemptNumber
    participants: Annotated[tuple[Participant, ...], Field(min_length=2, max_length=MAX_PARTICIPANTS)]

    def announced_digest(self) -> bytes:
        """Return the digest to read aloud."""
        return self.subject.commitments_digest(self.attempt, self.participants)


class Revelation(Document):
    """A participant's secret, revealed after the announcement."""

    type: Literal["evote/drawing-revelation"] = "evote/drawing-revelation"
    version: Literal[1] = 1
    subject: DrawingSubject
    attempt: AttemptNumber
    name: Text
    secret: DrawingSecret


class KeptSalt(Document):
    """A participant's salt, kept secret until they reveal it."""

    type: Literal["evote/drawing-salt"] = "evote/drawing-salt"
    version: Literal[1] = 1
    subject: DrawingSubject
    attempt: AttemptNumber
    name: Text
    salt: Annotated[Digest, Field(repr=False)]


class TieCall(Document):
    """`draws/tie-<contest>.json`: the drawing needed to break a tie in the count."""

    type: Literal["evote/drawing-call"] = "evote/drawing-call"
    version: Literal[1] = 1
    subject: DrawingSubject


@dataclass(frozen=True, slots=True)
class Attendees:
    """The participants in the current attempt. Attempts are numbered from 1, and names are sorted."""

    attempt: int
    committed: tuple[str, ...]
    announced: bool
    revealed: tuple[str, ...]

    @property
    def missing(self) -> tuple[str, ...]:
        """Who has committed and not revealed."""
        return tuple(name for name in self.committed if name not in self.revealed)


class DrawingFiles:
    """The folder of a drawing, `draws/<purpose>-<contest>-<digest of the subject>/`, with a subfolder per attempt.

    Secrets are kept in a second folder that nobody else writes to: the participant's own, or one in `private/`.

    Attributes:
        at_office: Whether this is the bureau's machine.
        own: The participant's own folder, or None.
    """

    def __init__(self, directory: Location, subject: DrawingSubject, own: Location | None = None) -> None:
        name = f"{subject.purpose}-{subject.contest}-{hashlib.sha256(subject.to_bytes()).hexdigest()[:8]}"
        self._folder = directory / FOLDER / name
        self.at_office = ElectionFolder(directory).is_office
        self.own = own
        self._kept = (own or ElectionFolder(directory).private / FOLDER) / name

    @contextmanager
    def alone(self) -> Iterator[None]:
        """Lock this drawing."""
        try:
            make_folder(self._folder)
        except OSError as error:
            raise storage_error(
                error, "{folder} cannot be created: {reason}.", folder=printable(self._folder)
            ) from None
        with hold_lock(self._folder / "lock"):
            yield

    def attempt(self) -> int:
        """Return the current attempt's number; all earlier ones are void."""
        numbers = range(1, MAX_ATTEMPTS + 1)
        return 1 + sum(is_file(self._folder / str(number) / _VOID) for number in numbers)

    def void_attempts(self) -> Iterator[Attempt]:
        """Yield the attempts that are void, in order."""
        for number in range(1, self.attempt()):
            if void := _read(self._folder / str(number) / _VOID, Announcement):
                yield Attempt.make(participants=void.participants)

    def drawing(self) -> Drawing | None:
        """Return the finished drawing."""
        return _read(self._folder / _DRAWING, Drawing)

    def announcement(self, number: int) -> Announcement | None:
        """Return an attempt's announcement from the private or else the shared copy; raise `StateError` if they differ.

        Spec: LOT-7
        """
        kept, shown = (
            _read(folder / str(number) / _ANNOUNCED, Announcement) for folder in (self._kept, self._folder)
        )
        if kept and shown not in (None, kept):
            raise StateError(
                "Another announcement was already made for this drawing: reveal nothing more, and tell everybody.",
                check="LOT-7",
            )
        return kept or shown

    def commitments(self, number: int) -> list[Commitment]:
        """Return the commitments of an attempt, ascending by name."""
        return self._all(number, "commitment", Commitment)

    def revelations(self, number: int) -> dict[str, DrawingSecret]:
        """Return an attempt's revealed secrets by participant."""
        return {one.name: one.secret for one in self._all(number, "revelation", Revelation)}

    def salt(self, number: int, name: str) -> KeptSalt | None:
        """Return a participant's saved salt."""
        return _read(self._salt_path(number, name), KeptSalt)

    def keep_salt(self, salt: KeptSalt) -> None:
        """Save a salt privately; raise `StateError` if `own` is unset outside the bureau's machine (LOT-6)."""
        self._keep(self._salt_path(salt.attempt, salt.name), salt)

    def put(self, document: Commitment | Revelation) -> Location:
        """Write a commitment or revelation and return its path."""
        kind = "commitment" if isinstance(document, Commitment) else "revelation"
        return self._write(f"{document.attempt}/{_file_of(kind, document.name)}", document)

    def keep_announcement(self, announcement: Announcement) -> None:
        """Save an announcement privately, like `keep_salt`, so that no other is accepted for this attempt.

        Spec: LOT-7
        """
        self._keep(self._kept / str(announcement.attempt) / _ANNOUNCED, announcement)

    def announce(self, announcement: Announcement) -> Location:
        """Write the announcement and return its path."""
        return self._write(f"{announcement.attempt}/{_ANNOUNCED}", announcement)

    def declare_void(self, void: Announcement) -> None:
        """Record an attempt as void, with the secrets revealed so far."""
        self._write(f"{void.attempt}/{_VOID}", void)

    def finish(self, drawing: Drawing) -> None:
        """Write the drawing."""
        self._write(_DRAWING, drawing)

    def _keep(self, path: Location, document: Document) -> None:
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
        return self._kept / str(number) / _file_of("salt", name)

    def _all(self, number: int, prefix: str, kind: type[AnyDocument]) -> list[AnyDocument]:
        paths = paths_in(self._folder / str(number), f"{prefix}-*.json")
        others = {path for path in paths if not re.fullmatch(rf"{prefix}-[0-9a-f]{{16}}\.json", path.name)}
        leave_alone(map(printable, others))
        found = [one for path in paths if path not in others and (one := _read(path, kind)) is not None]
        return sorted(found, key=lambda one: str(getattr(one, "name", "")))


def call_for_tie(directory: Location, subject: DrawingSubject) -> None:
    """Record that lots must be drawn between tied lists.

    Spec: SEA-12
    """
    path = directory / FOLDER / f"tie-{subject.contest}.json"
    write_durably(path, TieCall.make(subject=subject).to_bytes())


def called_tie(directory: Location, contest: str) -> DrawingSubject | None:
    """Return the subject of a contest's tie-break drawing, if any."""
    call = _read(directory / FOLDER / f"tie-{contest}.json", TieCall)
    return call.subject if call else None


def parse_step(data: bytes) -> Commitment | Announcement | Revelation:
    """Parse an untrusted drawing file, or raise `ParameterError` (LOT-6)."""
    for kind in (Commitment, Announcement, Revelation):
        try:
            return kind.from_bytes(data)
        except EncodingError:
            continue
    raise ParameterError(
        "This is not a drawing file (commitment, announcement or revealed secret).", check="LOT-6"
    )


def _file_of(kind: str, name: str) -> str:
    return f"{kind}-{hashlib.sha256(name.encode()).hexdigest()[:16]}.json"


def _read(path: Location, kind: type[AnyDocument]) -> AnyDocument | None:
    return read_document(path, kind) if is_file(path) else None
