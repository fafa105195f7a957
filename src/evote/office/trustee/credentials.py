# SPDX-License-Identifier: GPL-3.0-or-later
"""The bureau's check of the voting codes: of the keys before the opening, and of the signatures before decrypting.

Spec: ELG-5, ELG-11
"""

from __future__ import annotations

from collections.abc import Callable

from evote._core.record.attendance_list import MAX_LIST_BYTES, read_attendance_list
from evote._core.record.issuer_note import IssuerNote
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import Closing
from evote._internal.clock import Clock
from evote.errors import CouldNotCheck, EvoteError, VerificationError
from evote.languages import Language
from evote.phrases import printable
from evote.storage.credentials.files import MAX_FILE_BYTES, VoterKeys, read_notes
from evote.storage.file_location_type import Location
from evote.storage.files import read_bounded
from evote.verify.claims.credential_checks import CredentialReport, verify_credentials
from evote.verify.log_audit import Progress

ListSource = Callable[[], bytes | Location]
"""Returns the bureau's list as the service gave it, or the file in which the user says it is."""
ListExport = Callable[[Location, str, Clock, Language], bytes]
"""Exports that list from an office's folder, in the name of an actor."""


def check_issuer_files(
    election: PublicElection,
    closing: Closing | None,
    letters: Location,
    get_list: ListSource,
    progress: Progress,
) -> CredentialReport:
    """Check the bureau's list against the issuer's folder. A `closing` of None stands for before the opening.

    Raises:
        VerificationError: The check refuses.
        CouldNotCheck: A file is wrong or unreadable, or there is no list; this is no verdict on the service.
    """
    try:
        keys, notes = _read_issuer_folder(letters, election)
        source = get_list()  # only now, since the log of operations records an export
        data = source if isinstance(source, bytes) else read_bounded(source, MAX_LIST_BYTES)
        lines = read_attendance_list(data)
    except EvoteError as error:  # becomes "could not be checked"
        raise _unchecked_error(error, closing) from error
    try:
        return verify_credentials(election, closing, lines, keys, notes, progress=progress)
    except VerificationError as error:
        if not isinstance(source, bytes) and error.check in ("ATT-8", "ATT-9"):  # perhaps an older list
            raise _unchecked_error(error, closing) from error
        raise VerificationError(
            "The check of the voting codes has failed: {reason}",
            reason=error.phrase,
            check=error.check,
            subject=error.subject,
        ) from error


def _read_issuer_folder(folder: Location, election: PublicElection) -> tuple[VoterKeys, list[IssuerNote]]:
    keys = VoterKeys.from_csv(read_bounded(folder / "keys.csv", MAX_FILE_BYTES))
    if keys.issuer != election.manifest.issuer:
        raise CouldNotCheck(
            "{folder} is not from the sealed issuer. If it is the right folder, another issuer was sealed: stop, and "
            "tell the whole committee.",
            folder=printable(folder),
            check="ELG-5",
        )
    return keys, list(read_notes(read_bounded(folder / "notes.csv", MAX_FILE_BYTES), keys.issuer))


def _unchecked_error(error: EvoteError, closing: Closing | None) -> CouldNotCheck:
    return CouldNotCheck(
        "The voting codes could not be checked: {reason}",
        reason=error.phrase,
        check="ELG-5" if closing is None else "ELG-11",
    )
