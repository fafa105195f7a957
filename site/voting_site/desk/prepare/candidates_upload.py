# SPDX-License-Identifier: GPL-3.0-or-later
"""An uploaded spreadsheet of candidates, which can be read again with other columns.

It holds dates of birth, so it is never stored: it travels in a signed field of the page, with the form as it was.
"""

from __future__ import annotations

import base64
import hashlib
from collections.abc import Collection
from dataclasses import dataclass, field
from typing import Any, Final, Self

from django.core import signing
from django.http import HttpRequest
from django.utils.translation import gettext as _

from evote.office.readers.candidates.columns import MAX_LISTS_BYTES
from evote.storage.tables.reading import TableReader
from voting_site.desk.column_menus import TablePreview
from voting_site.desk.open_questions import needs_columns
from voting_site.desk.spreadsheet_headings import CANDIDATE_HEADINGS
from voting_site.form_validation import read_upload

_MAX_CARRIED_BYTES: Final = 400_000  # a server takes forms of 1 MiB


@dataclass
class CandidatesUpload:
    """A file's reader, and the fields of the ballot form that it is to fill.

    Attributes:
        independents: The candidates who may stand alone or together, once the file has been read.
        standing: "alone" or "together", as the organiser has said or is asked to confirm.
    """

    reader: TableReader
    fields: dict[str, str]
    independents: list[str] = field(default_factory=list)
    standing: str = ""

    @classmethod
    def of(cls, request: HttpRequest, fields: dict[str, str]) -> Self:
        """Return the file that was just chosen, or the earlier one with the choices made in its menus."""
        form, file = request.POST, request.FILES.get("table")
        earlier = _state_of(request)
        if not file and form.get("do") == "columns" and earlier.get("data"):
            data = base64.b64decode(earlier["data"])
        else:
            data = read_upload(file, MAX_LISTS_BYTES, "table")
            if earlier.get("data") or earlier.get("digest") != hashlib.sha256(data).hexdigest():
                return cls(TableReader(data), fields)
        options = TablePreview(**earlier["preview"]).options_from(form)
        standing = form.get("independents", "")
        return cls(
            TableReader(data, **options),
            earlier["fields"] or fields,
            earlier.get("independents", []),
            standing if standing in ("alone", "together") else "",
        )

    @property
    def has_questions(self) -> bool:
        """Whether the organiser must say how the file is read."""
        return bool(needs_columns(self.reader) or self.reader.lines.doubts or self.reader.questions)

    def context(self, *, has_filled: bool, unused: Collection[str] = ()) -> dict[str, Any]:
        """Return what the page shows of how the file was read; nothing if it is no table. No menu offers `unused`."""
        preview, data = TablePreview.of(self.reader), self.reader.data
        preview.columns = [column for column in preview.columns if column not in unused]
        state = {
            "data": base64.b64encode(data).decode() if len(data) <= _MAX_CARRIED_BYTES else "",
            "digest": hashlib.sha256(data).hexdigest(),
            "preview": vars(preview),
            "fields": self.fields if has_filled else {},
            "independents": self.independents,
            "standing": self.standing,
        }
        return _context(state) if preview.headings else {}


def _context(state: dict[str, Any]) -> dict[str, Any]:
    labels = {**CANDIDATE_HEADINGS, "candidate": _("Last name or proposal")}
    return TablePreview(**state["preview"]).context(labels) | {
        "upload": signing.dumps(state, salt=__name__, compress=True),
        "independents": state.get("independents"),
        "standing": state.get("standing"),
        "is_carried": bool(state["data"]),
    }


def _state_of(request: HttpRequest) -> dict[str, Any]:
    try:
        return dict(signing.loads(request.POST.get("upload", ""), salt=__name__))
    except signing.BadSignature:
        return {}


def earlier_menus(request: HttpRequest) -> dict[str, Any]:
    """Return the context of the menus that were submitted, to show them again after a mistake in them."""
    state = _state_of(request) if request.POST.get("do") == "columns" else {}
    return _context(state) if state else {}
