# SPDX-License-Identifier: GPL-3.0-or-later
"""Drawing lots by commit and reveal, or recording a drawing by hand. Every step can be repeated after a crash.

A participant using their own machine works on a copy of the election folder and brings one file per step.

This is Blum's coin flipping (1981), for several people and a permutation. A beacon, such as a lottery, would need no
second step and no honest participant, but would rely on a third party that nobody in the room can observe.

Spec: LOT-6, LOT-7
"""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from typing import Literal

from evote._core.manifest.lot_drawing_model import (
    MAX_ATTEMPTS,
    MAX_PARTICIPANTS,
    SALT_BYTES,
    Attempt,
    Drawing,
    DrawingSecret,
    DrawingSubject,
    Participant,
    drawn_by_hand,
    tidy_name,
    verify_drawing,
)
from evote.errors import ParameterError, StateError
from evote.office.lots.in_progress_drawing_files import (
    Announcement,
    AttemptStatus,
    Commitment,
    DrawingFiles,
    Revelation,
    SavedSalt,
    parse_step,
)
from evote.phrases import Phrase
from evote.storage.file_location_type import Location

_Step = Literal["announce", "reveal", "finish", "void"]


class DrawingTable:
    """A drawing of lots in progress: participants `commit`, the office calls `announce`, and all `reveal`.

    Each participant's secret salt is kept in their `own` folder, or else in the election's `private/`.
    """

    def __init__(self, directory: Location, subject: DrawingSubject, own: Location | None = None) -> None:
        self.subject = subject
        self._files = DrawingFiles(directory, subject, own)

    def state(self) -> AttemptStatus:
        """Return who has committed to a secret, and who has revealed it, in the current attempt at drawing lots."""
        number = self._files.attempt()
        announced = self._files.announcement(number)
        committed = announced.participants if announced else self._files.commitments(number)
        return AttemptStatus(
            attempt=number,
            committed=tuple(participant.name for participant in committed),
            announced=announced is not None,
            revealed=tuple(self._files.revelations(number)),
        )

    def drawn(self) -> Drawing | None:
        """Return the finished drawing of lots after verifying it (LOT), or None if the lots are not drawn yet."""
        found = self._files.drawing()
        if found is not None:
            verify_drawing(found, self.subject)
        return found

    def verify_open(self, name: str) -> None:
        """Raise `StateError` unless the named person can still commit to a secret in this drawing of lots (LOT-6)."""
        self._verify_open(self._files.attempt(), tidy_name(name))

    def commit(self, name: str, phrase: str) -> Location:
        """Commit a participant in a drawing of lots to a secret (a fresh salt and a phrase); return the file's path.

        `verify_open` must allow it.
        The phrase is secret, may be empty, and must be typed again to reveal.

        Spec: LOT-2, LOT-6
        """
        name = tidy_name(name)
        with self._files.lock() as number:
            self._verify_open(number, name)
            salt = self._ensure_salt(number, name)
            secret = DrawingSecret.make(salt=salt, phrase=phrase)
            commitment = self.subject.commitment(number, name, secret)
            return self._files.write_step(
                Commitment.make(subject=self.subject, attempt=number, name=name, commitment=commitment)
            )

    def announced(self) -> Announcement:
        """Return the final list of commitments announced for this drawing of lots.

        Raises `StateError` if it is missing (LOT-6) or has changed (LOT-7).
        """
        return self._announced(self._files.attempt())

    def announce(self) -> tuple[Announcement, Location]:
        """Fix the list of commitments in a drawing of lots, so that secrets can be revealed; return it and its path.

        Raises:
            StateError: Fewer than two have committed, or the lots are drawn (LOT-6).

        Spec: LOT-6, LOT-7
        """
        with self._files.lock() as number:
            made = self._announcement_to_make(number)
            self._files.keep_announcement(made)
            return made, self._files.announce(made)

    def reveal(self, name: str, phrase: str, heard: bytes = b"") -> Location:
        """Reveal the secret that a participant committed to in a drawing of lots, and return the path of its file.

        Args:
            phrase: The words they committed to, or "".
            heard: The announcement digest they heard read aloud; required if the salt is in their own folder.

        Raises:
            StateError: The announcement, their commitment or their salt is missing (LOT-6), or the announcement differs
                from `heard` or from an earlier one (LOT-7).
            ParameterError: The secret does not match the commitment (LOT-3).

        Spec: LOT-3, LOT-6, LOT-7
        """
        name = tidy_name(name)
        with self._files.lock() as number:
            kept = self._salt_to_reveal(number, name)
            announced = self._announced(number)
            if self._files.own is not None and heard != announced.announced_digest():
                raise StateError(
                    "This is not the announcement that was read aloud: reveal nothing, and tell everybody.",
                    check="LOT-7",
                )
            secret = DrawingSecret.make(salt=kept.salt, phrase=phrase)
            step = Revelation.make(subject=self.subject, attempt=number, name=name, secret=secret)
            self._verify_revelation(step)
            # Pin the announcement first: with a second one, somebody could commit after seeing this secret.
            self._files.keep_announcement(announced)
            return self._files.write_step(step)

    def accept(self, data: bytes) -> Commitment | Announcement | Revelation:
        """Import a file of a drawing of lots from another machine: a commitment, revealed secret or announcement.

        Only a participant's machine accepts a new announcement.

        Raises:
            ParameterError: The untrusted data is malformed, from another drawing, or opens no commitment (LOT-3).
            StateError: It comes too early or too late (LOT-6).

        Spec: LOT-6
        """
        step = parse_step(data)
        with self._files.lock() as number:
            if (step.subject, step.attempt) != (self.subject, number):
                raise ParameterError("This file is from another drawing or attempt.", check="LOT-6")
            if isinstance(step, Announcement):
                self._accept_announcement(step)
            elif isinstance(step, Revelation):
                self._verify_revelation(step)
                self._files.write_step(step)
            elif step.name != tidy_name(step.name):
                raise ParameterError(
                    "The name in this file has non-standard spaces or accents.", check="LOT-6"
                )
            elif step not in self._files.commitments(number):
                self._verify_open(number, step.name)
                self._files.write_step(step)
        return step

    def finish(self) -> Drawing:
        """Finish a drawing of lots: derive the order from the revealed secrets, then save and return the drawing.

        Raises:
            StateError: Somebody has not revealed (LOT-6); `subject` names them.

        Spec: LOT-4, LOT-6
        """
        with self._files.lock() as number:
            if drawing := self.drawn():
                return drawing
            attempt = self._attempt_to_finish(number)
            return self._save_drawing(
                Drawing.make(
                    version=self.subject.drawing_version,
                    subject=self.subject,
                    method="commit-reveal",
                    attempts=(*self._files.void_attempts(), attempt),
                    witnesses=(),
                    remark="",
                    order=self.subject.drawn_order(number, attempt.participants),
                )
            )

    def declare_void(self) -> tuple[str, ...]:
        """Cancel an attempt at drawing lots in which some withhold their secret, and return their names.

        The names are published.

        Raises:
            StateError: Nothing is announced, all have revealed, or the lots are drawn (LOT-6).

        Spec: LOT-3, LOT-6
        """
        with self._files.lock() as number:
            attempt = self._attempt_to_void(number)
            void = Announcement.make(subject=self.subject, attempt=number, participants=attempt.participants)
            self._files.declare_void(void)
            return _not_revealed(attempt)

    def draw_by_hand(self, order: Sequence[str], witnesses: Sequence[str], remark: str) -> Drawing:
        """Record lots that the committee drew physically, along with any cancelled commit-reveal attempts.

        Raises:
            StateError: A different drawing exists, or commitments are announced (LOT-6).
            InvalidProposal: The order does not name every list once (LOT-1), or there is no witness (LOT-5).

        Spec: LOT-5, LOT-6
        """
        names = [tidy_name(name) for name in witnesses]
        with self._files.lock() as number:
            void = tuple(self._files.void_attempts())
            made = drawn_by_hand(self.subject, order, names, remark, void)
            if self.drawn() == made:
                return made
            self._verify_not_drawn()
            if self._files.announcement(number):
                raise StateError(
                    "A drawing by secrets is announced: finish it, or declare it void.", check="LOT-6"
                )
            return self._save_drawing(made)

    def _verify_ready(self, step: _Step, name: str) -> None:
        """Raise `StateError` if it is too early or too late for a step; change nothing."""
        number = self._files.attempt()
        if step == "announce":
            self._announcement_to_make(number)
        elif step == "reveal":
            self._salt_to_reveal(number, name)
        elif step == "void":
            self._attempt_to_void(number)
        elif not self.drawn():
            self._attempt_to_finish(number)

    def _announcement_to_make(self, number: int) -> Announcement:
        self._verify_not_drawn()
        return self._files.announcement(number) or self._gather_commitments(number)

    def _salt_to_reveal(self, number: int, name: str) -> SavedSalt:
        kept = self._saved_salt(number, name)
        if kept is None:
            raise StateError(
                "The salt of {name} for {contest}, attempt {number}, is not here; if it is in their own folder, "
                "specify it.",
                name=name,
                contest=self.subject.contest,
                number=number,
                check="LOT-6",
                subject=name,
            )
        return kept

    def _attempt_to_finish(self, number: int) -> Attempt:
        attempt = self._attempt_so_far(number)
        if missing := _not_revealed(attempt):
            names = ", ".join(missing)
            raise StateError(
                "Not revealed yet for {contest}: {names}. If anyone will not reveal, declare the attempt void.",
                contest=self.subject.contest,
                names=names,
                check="LOT-6",
                subject=names,
            )
        return attempt

    def _attempt_to_void(self, number: int) -> Attempt:
        self._verify_not_drawn()
        attempt = self._attempt_so_far(number)
        if not _not_revealed(attempt):
            raise StateError(
                "Everybody has revealed for {contest}; the drawing is valid. Finish it.",
                contest=self.subject.contest,
                check="LOT-6",
            )
        return attempt

    def _gather_commitments(self, number: int) -> Announcement:
        found = self._files.commitments(number)
        if len(found) < 2:
            raise StateError(
                "At least two people must first commit for {contest}.",
                contest=self.subject.contest,
                check="LOT-6",
            )
        people = tuple(
            Participant.make(name=commitment.name, commitment=commitment.commitment, revealed=())
            for commitment in found
        )
        return Announcement.make(subject=self.subject, attempt=number, participants=people)

    def _save_drawing(self, drawing: Drawing) -> Drawing:
        """Verify, save and return a finished drawing of lots."""
        verify_drawing(drawing, self.subject)
        self._files.finish(drawing)
        return drawing

    def _attempt_so_far(self, number: int) -> Attempt:
        """Return the announced participants of an attempt at drawing lots, with the secrets revealed so far."""
        announced = self._announced(number)
        found = self._files.revelations(number)
        return Attempt.make(
            participants=tuple(
                participant.replace(revealed=(found[participant.name],) if participant.name in found else ())
                for participant in announced.participants
            )
        )

    def _announced(self, number: int) -> Announcement:
        announced = self._files.announcement(number)
        if announced is None:
            raise StateError(
                "The commitments for {contest} are not announced yet.",
                contest=self.subject.contest,
                check="LOT-6",
            )
        return announced

    def _accept_announcement(self, step: Announcement) -> None:
        """Save the bureau's announced list of commitments for a drawing of lots (LOT-6).

        Raises `StateError` if another list was announced, or if it omits a commitment made on this machine.
        """
        if self._files.at_office:  # the bureau never imports a new announcement
            self._announced(step.attempt)
        known = self._files.announcement(step.attempt)
        announced = step.commitments
        local_commitments = self._files.commitments(step.attempt)
        if known not in (None, step) or any(
            announced.get(local.name) != local.commitment for local in local_commitments
        ):
            raise StateError(
                "The commitment announced is not the one made here; do not reveal, and tell the committee.",
                check="LOT-6",
            )
        self._files.announce(step)

    def _verify_revelation(self, step: Revelation) -> None:
        """Check a secret revealed in a drawing of lots against its participant's announced commitment (LOT-3)."""
        announced = self._announced(step.attempt).commitments
        if step.name not in announced:
            raise StateError("{name} has not committed in this attempt.", name=step.name, check="LOT-6")
        if self.subject.commitment(step.attempt, step.name, step.secret) != announced[step.name]:
            raise ParameterError(
                "This is not the secret that {name} committed to, as announced; type the same words again.",
                name=step.name,
                check="LOT-3",
                subject=step.name,
            )

    def _verify_open(self, number: int, name: str) -> None:
        self._verify_not_drawn()
        if number > MAX_ATTEMPTS:
            raise StateError("There were too many void attempts; draw by hand.", check="LOT-6")
        if self._files.announcement(number):
            raise StateError("The commitments are announced; nobody else can join.", check="LOT-6")
        committed = [commitment.name for commitment in self._files.commitments(number)]
        if name in committed:
            raise StateError(
                "{name} has already committed, and that is final.", name=name, check="LOT-6", subject=name
            )
        if len(committed) >= MAX_PARTICIPANTS:
            raise StateError("The drawing cannot take any more participants.", check="LOT-6")

    def _verify_not_drawn(self) -> None:
        if (drawn := self.drawn()) and drawn.method == "by-hand":
            raise StateError(
                "Lots for {contest} are already drawn. To correct them, use Office.correct_drawing in Python, or "
                'add --correct "why" to: evote draw by-hand',
                contest=self.subject.contest,
                check="LOT-6",
            )
        if drawn:
            raise StateError("{contest} is already drawn.", contest=self.subject.contest, check="LOT-6")

    def _ensure_salt(self, number: int, name: str) -> bytes:
        """Return a participant's secret salt for a drawing of lots, creating and saving it if there is none."""
        kept = self._saved_salt(number, name)
        if kept is None:
            salt = secrets.token_bytes(SALT_BYTES)
            kept = SavedSalt.make(subject=self.subject, attempt=number, name=name, salt=salt)
            self._files.keep_salt(kept)
        return kept.salt

    def _saved_salt(self, number: int, name: str) -> SavedSalt | None:
        kept = self._files.salt(number, name)
        if kept and (kept.subject, kept.attempt, kept.name) == (self.subject, number, name):
            return kept
        return None


def verify_all_ready(tables: Sequence[DrawingTable], step: _Step, participant: str = "") -> None:
    """Raise `StateError` unless every drawing of lots is ready for a step, so that it is taken in all or in none.

    `participant` is the person who is to reveal.

    Spec: LOT-6
    """
    for table in tables:
        table._verify_ready(step, tidy_name(participant))  # noqa: SLF001


def next_step(directory: Location, table: DrawingTable, drawings: int = 1) -> Phrase:
    """Return the next `evote draw` command for an unfinished drawing of lots.

    `drawings` is the number of drawings held at once; with several, reveal and finish name no contest.

    Spec: BOX-18
    """
    state, values = table.state(), {"directory": directory, "contest": table.subject.contest}
    if not state.announced and len(state.committed) < 2:
        return Phrase("evote draw commit {directory} --contest {contest} --participant NAME", **values)
    if not state.announced:
        return Phrase("evote draw announce {directory} --contest {contest}", **values)
    if state.missing and drawings > 1:
        return Phrase("evote draw reveal {directory} --participant NAME", directory=directory)
    if state.missing:
        return Phrase("evote draw reveal {directory} --contest {contest} --participant NAME", **values)
    if drawings > 1:
        return Phrase("evote draw finish {directory}", directory=directory)
    return Phrase("evote draw finish {directory} --contest {contest}", **values)


def _not_revealed(attempt: Attempt) -> tuple[str, ...]:
    """Return the names of the participants in a drawing of lots who have not revealed their secret."""
    return tuple(participant.name for participant in attempt.participants if not participant.revealed)
