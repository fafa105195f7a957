# SPDX-License-Identifier: GPL-3.0-or-later
"""The observations and complaints for the minutes: validating them, and keeping their draft until the bureau signs.

Spec: MIN-2
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final

from evote._core.encoding.text_decoding import decode_text_file
from evote._core.record import paths
from evote._core.record.operations_audit_log import withdrawal
from evote._core.record.remarks import publishable_remarks
from evote._core.record.signed_acts import MinutesAct
from evote.errors import StateError
from evote.office.box import locks
from evote.phrases import printable
from evote.storage.election.acts_awaiting_signatures import MINUTES, ActsFolder
from evote.storage.election.operations_journal import Journal
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.files import (
    holds,
    is_file,
    make_folder,
    read_bounded,
    remove_file,
    try_lock,
    write_durably,
)

_MAX_BYTES: Final = 16 << 20


class Remarks:
    """The observations and complaints for the minutes: those proposed, and the draft in `private/remarks/`.

    Attributes:
        file: The bureau's draft, including earlier remarks.
        late: Remarks written after the minutes became final.
    """

    def __init__(self, directory: Location) -> None:
        self._acts, self._folder = ActsFolder(directory), ElectionFolder(directory).private / "remarks"
        self.file = self._folder / "observations.txt"
        self.late = self._folder / "annex.txt"
        self._known = self._folder / "known.txt"  # the minutes' remarks already merged into the draft
        self._withdrawn = self._folder / "withdrawn.txt"

    def proposed(self) -> str:
        """Return the remarks in the adopted or proposed minutes, or else in the minutes that were last withdrawn."""
        if self._acts.is_in_force(MINUTES):
            return self._acts.record.read(paths.MINUTES, MinutesAct).remarks
        if self._acts.has(MINUTES):
            return self._acts.read(MINUTES, MinutesAct).remarks
        return _read(self._withdrawn)

    def are_final(self) -> bool:
        """Tell whether the minutes are adopted, or a quorum has signed them."""
        acts = self._acts
        return acts.is_in_force(MINUTES) or (
            acts.has(MINUTES) and not acts.signatures_received(MINUTES, acts.record.election().keys).need
        )

    def validated_change(self, text: str | None) -> str | None:
        """Return new remarks for the minutes, tidied, or None if `text` is None or changes nothing.

        Raises `StateError` for a change to final minutes (ACT-8).
        """
        if text is None or publishable_remarks(text) == publishable_remarks(self.proposed()):
            return None
        if self.are_final():
            raise StateError(
                "The minutes are final. Write a late observation on the printed minutes or in an annex, and "
                "sign it by hand.",
                check="ACT-8",
            )
        return publishable_remarks(text)

    def save_for_next_proposal(self) -> None:
        """Save the remarks of minutes that are being withdrawn, so that the next proposed minutes include them."""
        _write(self._withdrawn, self.proposed())

    def has_draft(self) -> bool:
        """Tell whether the bureau has typed remarks that are not yet in the minutes."""
        return is_file(self.file)

    def verify_no_draft(self) -> None:
        """Raise `StateError` if the bureau has typed remarks that are not yet in the minutes (MIN-2)."""
        if self.has_draft():
            raise StateError(
                "Some observations are not in the minutes yet; first run: evote tally {directory}",
                directory=self._acts.directory,
                check="MIN-2",
            )

    @contextmanager
    def editing(self) -> Iterator[None]:
        """Lock the minutes' remarks for editing; raise `StateError` if somebody else is editing them (MIN-2)."""
        make_folder(self._folder, mode=0o700)
        with try_lock(self._folder / "writing.lock") as acquired:
            if not acquired:
                raise StateError(
                    "Observations are being entered in another window; finish there, or close it.",
                    check="MIN-2",
                )
            yield

    def load_draft(self) -> str:
        """Return the bureau's draft remarks for the minutes, merged with any added to the minutes from elsewhere."""
        text = proposed = self.proposed()
        if self.has_draft():
            lines = _read(self.file).splitlines()
            known = {*lines, *_read(self._known).splitlines()}
            text = "\n".join([*lines, *(line for line in proposed.splitlines() if line not in known)])
        self.save_draft(text)
        _write(self._known, proposed)
        return text

    def save_draft(self, text: str) -> None:
        """Save the bureau's draft remarks for the minutes."""
        _write(self.file, text)

    def move_draft_to_annex(self) -> None:
        """Move remarks that came too late for the minutes into the annex."""
        known = set(_read(self._known).splitlines())
        if lines := [line for line in _read(self.file).splitlines() if line not in known]:
            _write(self.late, "\n".join([*_read(self.late).splitlines(), *lines]))
        self.discard_draft()

    def discard_draft(self) -> None:
        """Remove the draft of the remarks, once the minutes contain it."""
        remove_file(self.file)
        remove_file(self._known)


def propose_with_remarks(directory: Location, remarks: str, *, actor: str, now: float) -> None:
    """Propose the pending minutes again with other remarks. The log records a withdrawal if anybody had signed.

    Unlike `Office.withdraw`, this replaces minutes that have their quorum.
    """
    acts, office = ActsFolder(directory), ElectionFolder(directory)
    with locks.all_locks(office.private):
        former, keys = acts.read(MINUTES, MinutesAct), office.election().keys
        if acts.is_signed(MINUTES, keys):
            detail = withdrawal(MINUTES, former)
            Journal(office.private).record("act-withdrawn", actor=actor, now=now, detail=detail, once=True)
        for trustee in keys.trustees:
            remove_file(acts.signature_path(MINUTES, trustee.id))
        act, time = former.replace(remarks=remarks, signatures=()), max(int(now), former.time)
        acts.propose(
            MINUTES, acts.first_not_withdrawn(MINUTES, lambda moment: act.replace(time=moment), time)
        )


def _read(path: Location) -> str:
    """Read a text file of remarks for the minutes; return "" if it is missing."""
    return decode_text_file(read_bounded(path, _MAX_BYTES), printable(path), "MIN-2") if is_file(path) else ""


def _write(path: Location, text: str) -> None:
    """Write remarks for the minutes to a private file, unless it already holds them."""
    if not holds(path, text.encode()):
        make_folder(path.parent, mode=0o700)
        write_durably(path, text.encode(), mode=0o600)
