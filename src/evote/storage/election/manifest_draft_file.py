# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading and writing the editable draft of the manifest.

Spec: BOX-12
"""

from __future__ import annotations

import hashlib
import json
from datetime import datetime
from typing import Any, Final

from evote._core.encoding.recent_documents import parsed_once
from evote._core.encoding.text_decoding import decode_text, decode_text_file
from evote._core.manifest.candidate_ages import doubted_ages, without_numbering
from evote._core.manifest.draft import Draft
from evote._core.manifest.result_rules import uses_ages
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.manifest.validation import verify_election
from evote._core.record.verified_digests import VerifiedDigests
from evote.errors import EncodingError, StateError, WrongFile
from evote.languages import display_zone, utc_offset_warning
from evote.phrases import Phrase, printable
from evote.storage.file_location_type import Location, LocationLike, as_location
from evote.storage.files import exists, is_file, read_bounded, read_document, remove_file, write_durably

DRAFT_FILE: Final = "manifest.json"
"""The name of the draft's file in an election folder."""
_FROZEN_MARKER: Final = "private/frozen"
_SEALED_MANIFEST: Final = "record/manifest.json"
_ROLL_COMMITMENT_BYTES: Final = 256  # added per counting unit at sealing
_TIMETABLE_FIELDS: Final = ("opens", "closes", "grace_ends")
_valid_drafts: Final = VerifiedDigests()


def _times_as_written(directory: Location) -> list[datetime]:
    """Return the times in the draft manifest with their UTC offsets as written; empty if the file is unusable.

    That is, if it is missing or malformed.
    """
    try:
        data = decode_text(read_bounded(directory / DRAFT_FILE, Draft.max_bytes)).encode()
        parsed_once(Draft.from_edited_text, data)  # arbitrary JSON could take fifty times its size (ENC-6)
        fields = json.loads(data)
        texts = [*(fields["timetable"][name] for name in _TIMETABLE_FIELDS), *fields["publication"]["times"]]
        moments = (datetime.fromisoformat(text) for text in texts if isinstance(text, str))
        return [moment for moment in moments if moment.tzinfo]
    except (EncodingError, WrongFile, LookupError, RecursionError, TypeError, ValueError):
        return []


def odd_hours(directory: Location) -> list[Phrase]:
    """Return a warning for each time in the draft manifest whose UTC offset is not the local one on that day.

    Spec: BOX-17
    """
    return [
        warning
        for moment in dict.fromkeys(_times_as_written(directory))
        if (warning := utc_offset_warning(moment))
    ]


def is_frozen(directory: Location) -> bool:
    """Tell whether a hosted election was submitted for sealing, which forbids changes to its draft and roll."""
    return exists(directory / _FROZEN_MARKER)


def set_frozen(directory: Location, *, frozen: bool) -> None:
    """Forbid or allow changes to a hosted election's draft and roll."""
    if frozen:
        write_durably(directory / _FROZEN_MARKER, b"", mode=0o600)
    else:
        remove_file(directory / _FROZEN_MARKER)


def verify_not_frozen(directory: Location) -> None:
    """Raise `StateError` if the election was submitted for sealing.

    Spec: RMT-15
    """
    if is_frozen(directory):
        raise StateError(
            "The election was submitted to the trustees, and cannot be changed until the organiser reopens it.",
            check="RMT-15",
        )


def write_draft(directory: LocationLike, draft: Draft) -> None:
    """Write an election's draft manifest to `manifest.json` for hand editing: indented, with ISO 8601 times.

    The times include their UTC offsets.

    Raises `EncodingError` if it is too large to seal (ENC-6), and `StateError` if the draft is frozen (RMT-15).
    """
    directory = as_location(directory)
    verify_not_frozen(directory)
    _verify_size(draft)
    fields: dict[str, Any] = draft.model_dump(mode="json", exclude_none=True)
    # Reusing the times as they were written keeps an odd offset visible.
    written = {int(time.timestamp()): time for time in _times_as_written(directory)}

    def iso(moment: int) -> str:
        return (written.get(moment) or datetime.fromtimestamp(moment, display_zone())).isoformat()

    fields["timetable"] = {name: iso(fields["timetable"][name]) for name in _TIMETABLE_FIELDS}
    fields["publication"]["times"] = [iso(moment) for moment in fields["publication"]["times"]]
    text = json.dumps(fields, indent=2, ensure_ascii=False) + "\n"
    write_durably(directory / DRAFT_FILE, text.encode())


def read_draft(directory: LocationLike) -> Draft:
    """Read an election folder's editable `manifest.json`, and check it against the rules for manifests.

    Raises:
        StateError: The file is missing, so this is not an election folder (BOX-12).
        EncodingError: A key is unknown or missing, a value has a wrong type or range (ENC-5), or it is too long to be
            sealed (ENC-6).
        ParameterError: It breaks a rule of manifests (MAN).

    Spec: BOX-12, MAN
    """
    directory = as_location(directory)
    draft = read_stored_draft(directory)
    return draft if draft.version > 1 else _with_given_ages(directory, draft)


def read_stored_draft(directory: Location) -> Draft:
    """Read the draft in the version in which it was stored, to compare it with a digest from that time."""
    path = directory / DRAFT_FILE
    if not is_file(path):
        raise StateError(
            "{directory} is not an election folder: it has no manifest.json. Check the name, or create it with: "
            "evote new {directory}",
            directory=printable(directory),
            check="BOX-12",
            subject=DRAFT_FILE,
        )
    data = read_bounded(path, Draft.max_bytes)
    # Most requests read the draft, and detecting an encoding is the slowest part. The digests are of decoded text.
    if hashlib.sha256(data).digest() not in _valid_drafts:
        data = decode_text_file(data, printable(path), "ENC-5").encode()
    try:
        draft = parsed_once(Draft.from_edited_text, data)
    except EncodingError as error:
        raise EncodingError(
            "{path}: {error}", path=printable(path), error=error, check=error.check, subject=DRAFT_FILE
        ) from None
    if (digest := hashlib.sha256(data).digest()) not in _valid_drafts:
        _verify_size(draft)
        verify_election(draft)
        _valid_drafts.add(digest)
    return draft


def _with_given_ages(directory: Location, draft: Draft) -> Draft:
    """Return a draft of version 1 without the age ranks that may only number its candidates (MAN-30)."""
    doubted = _doubted_ages(directory, draft)
    if not doubted and (is_file(directory / _SEALED_MANIFEST) or is_frozen(directory)):
        return draft  # it must stay equal to what was sealed or submitted
    return without_numbering(draft, doubted=doubted)


def as_version_2(directory: Location, draft: Draft) -> Draft:
    """Return this folder's draft for a copy, which has no seal to vouch for the ages of version 1 (MAN-30)."""
    return draft if draft.version > 1 else without_numbering(draft, doubted=_doubted_ages(directory, draft))


def _doubted_ages(directory: Location, draft: Draft) -> list[str]:
    path = directory / _SEALED_MANIFEST
    needs_seal = any(uses_ages(question.tie_rule) for question in draft.questions.values()) and is_file(path)
    return doubted_ages(draft, read_document(path, Manifest) if needs_seal else None)


def _verify_size(draft: Draft) -> None:
    """Raise `EncodingError` if a draft manifest would exceed the size limit once it is completed and sealed.

    Spec: ENC-6
    """
    size = len(draft.to_bytes()) + _ROLL_COMMITMENT_BYTES * len(draft.counting.units)
    if size > Manifest.max_bytes:
        raise EncodingError(
            "{file} is too long to be sealed: {size} KiB, limit {most}. Shorten its texts, or hold separate "
            "elections by body or region.",
            file=DRAFT_FILE,
            size=size >> 10,
            most=Manifest.max_bytes >> 10,
            check="ENC-6",
            subject=DRAFT_FILE,
        )
