# SPDX-License-Identifier: GPL-3.0-or-later
"""The PDF files of a draft: candidates' statements, and the texts of motions."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable
from pathlib import Path

from django.utils.translation import gettext as _

from evote.board.record_folder import ElectionFolder
from evote.manifest import Profession
from evote.office.setup.candidate_lists import MAX_PROFESSION_BYTES
from evote.storage.files import is_file, read_bounded, write_durably
from voting_site.desk.form_errors import Wrong


def keep_statement(folder: Path, data: bytes, place: str) -> str:
    """Put a file into the election's folder, and return its name there."""
    if b"%PDF-" not in data[:1024]:
        raise Wrong(_("This file is not a PDF. Export it as a PDF, then add it again."), place)
    name = f"{hashlib.sha256(data).hexdigest()[:16]}.pdf"
    write_durably(ElectionFolder(folder).professions / name, data)
    return name


def is_kept(folder: Path, name: str) -> bool:
    """Tell whether the folder has the file that a page names."""
    return is_file(ElectionFolder(folder).professions / Path(name).name)


def sealed_file(folder: Path, name: str, old: Iterable[Profession | None]) -> Profession | None:
    """Return what the draft says of a file that a page names; an `old` one keeps its digest."""
    if known := next((one for one in old if one and one.file == name), None):
        return known
    if not name or not is_kept(folder, name):
        return None
    path = ElectionFolder(folder).professions / Path(name).name
    digest = hashlib.sha256(read_bounded(path, MAX_PROFESSION_BYTES)).digest()
    return Profession.make(file=path.name, digest=digest)
