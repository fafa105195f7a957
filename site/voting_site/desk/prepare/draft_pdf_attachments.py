# SPDX-License-Identifier: GPL-3.0-or-later
"""The PDF files of a draft: candidates' statements, and the texts of motions."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable
from pathlib import Path

from django.utils.translation import gettext as _

from evote._core.params import MAX_PROFESSION_BYTES
from evote.frontend.files import write_durably
from evote.manifest import Profession
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.files import is_file, read_bounded
from voting_site.form_validation import FormError


def save_pdf(folder: Path, data: bytes, field_id: str) -> str:
    """Check that an upload is a PDF, store it in the election's folder under its digest, and return its name."""
    if b"%PDF-" not in data[:1024]:
        raise FormError(_("This file is not a PDF. Export it as a PDF, then add it again."), field_id)
    name = f"{hashlib.sha256(data).hexdigest()[:16]}.pdf"
    write_durably(ElectionFolder(folder).professions / name, data)
    return name


def is_stored(folder: Path, name: str) -> bool:
    """Tell whether the election's folder holds an attached file (candidate statement or motion text) of this name."""
    return is_file(ElectionFolder(folder).professions / Path(name).name)


def attachment_entry(folder: Path, name: str, old: Iterable[Profession | None]) -> Profession | None:
    """Return the file name and digest by which the manifest refers to an attached PDF; None if it is not stored.

    If `old` already has an entry with this file name, that entry is returned as it is.
    """
    if known := next((attachment for attachment in old if attachment and attachment.file == name), None):
        return known
    if not name or not is_stored(folder, name):
        return None
    path = ElectionFolder(folder).professions / Path(name).name
    digest = hashlib.sha256(read_bounded(path, MAX_PROFESSION_BYTES)).digest()
    return Profession.make(file=path.name, digest=digest)
