# SPDX-License-Identifier: GPL-3.0-or-later
"""`FormError`, and functions that parse and validate the desk's form fields."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from typing import Any, Final

from django.core.files.uploadedfile import UploadedFile
from django.dispatch import Signal
from django.utils.translation import gettext as _

from evote._core.encoding.allowed_characters import is_visible, is_visible_title, without_joiners
from evote._core.encoding.text_decoding import strip_invisible_marks
from evote.errors import EvoteError
from evote.languages import describe_error, translate
from evote.phrases import Phrase
from evote.storage.tables.row_errors import BadLine, Faults
from evote.web._hosting.screens.page_locale import language

MAX_TEXT_LENGTH: Final = 200
_RULE_ID: Final = re.compile(r" \[[A-Z]{3}-\d+\]$")
_LETTERS_FILE: Final = re.compile(rb"\W*voter_id\W+name\W+code\b.*\b\w{4}-\w{4}-\w{4}\b", re.DOTALL)
letters_received: Final = Signal()
"""Sent with the `data` of a `letters.csv` that some page was given, and refuses."""


class FormError(Exception):
    """A validation error in a submitted form, with a translated one-sentence message.

    Attributes:
        field_id: The HTML id of the field that it concerns, if any.
        subject: Distinguishes errors of one field; only the first with each subject is shown.
        all: This error and the form's other errors.
        block: The label of the field's block, which the summary shows where several have the same fields.
    """

    def __init__(self, sentence: str, field_id: str = "", subject: str = "") -> None:
        super().__init__(sentence)
        self.field_id, self.subject, self.all = field_id, subject, [self]
        self.block = ""

    @staticmethod
    def combine(form_errors: Sequence[FormError]) -> FormError:
        """Merge several form errors into the first and return it; its `all` lists one error per field and subject."""
        by_field: dict[tuple[str, str], FormError] = {}
        for error in (error for form_error in form_errors for error in form_error.all):
            by_field.setdefault((error.field_id or str(error), error.subject), error)
        form_errors[0].all = list(by_field.values())
        return form_errors[0]


def collect_errors(*parsers: Callable[[], Any]) -> list[Any]:
    """Call every parser and return their values, or raise one FormError that combines all their errors."""
    values, form_errors = [], []
    for parse in parsers:
        try:
            values.append(parse())
        except FormError as form_error:
            form_errors.append(form_error)
    if form_errors:
        raise FormError.combine(form_errors)
    return values


def translated(text: object) -> str:
    """Return a translatable message or an exception as a string in the reader's language; `str()` of anything else."""
    return without_rule_id(translate(language(), text)) if isinstance(text, Phrase | Exception) else str(text)


def without_rule_id(message: str) -> str:
    """Drop the specification's id with which `describe_error` ends an error. It tells an organiser nothing."""
    return _RULE_ID.sub("", message)


def as_sentence(text: object) -> str:
    """Translate a text, capitalise it and end it with a full stop."""
    words = translated(text)
    return words[:1].upper() + words[1:] + "." * (not words.endswith((".", "?")))


def clean_line(typed: str) -> str:
    """Remove from a typed line the invisible marks and extra spaces that pasting adds."""
    return " ".join(filter(None, strip_invisible_marks(typed).replace("\t", " ").strip().split(" ")))


def parse_text(typed: str, field_id: str, *, missing: str, most: int = MAX_TEXT_LENGTH) -> str:
    """Clean and validate a typed line; raise a FormError, with the message `missing` if it is empty."""
    return _parse_line(typed, field_id, missing, most, is_visible)


def parse_name(typed: str, field_id: str, *, missing: str) -> str:
    """Like `parse_text`, for a person who is not on the ballot: joiners are dropped, as in a table."""
    return parse_text(without_joiners(typed), field_id, missing=missing)


def parse_title(typed: str, field_id: str, *, missing: str, most: int = MAX_TEXT_LENGTH) -> str:
    """Like `parse_text`, for a title or a name on the ballot, which may hold joiners (ENC-4)."""
    return _parse_line(typed, field_id, missing, most, is_visible_title)


def _parse_line(typed: str, field_id: str, missing: str, most: int, is_allowed: Callable[[str], bool]) -> str:
    if not (text := clean_line(typed)):
        raise FormError(missing, field_id)
    if len(text) > most or not is_allowed(text):
        words = _("This is longer than %(most)s characters, or contains an invisible one.")
        raise FormError(words % {"most": most}, field_id)
    return text


def parse_number(typed: str, field_id: str, most: int, label: str = "") -> int:
    """Parse a form field as an integer from 1 to `most`; raise a FormError if it is not one."""
    text = typed.strip()
    if not (text.isascii() and text.isdecimal() and len(text) < 6 and 1 <= int(text) <= most):
        raise FormError(
            f"{label} – " * bool(label) + _("Enter a number from 1 to %(most)s.") % {"most": most}, field_id
        )
    return int(text)


def read_upload(file: UploadedFile[bytes] | None, most: int, field_id: str = "") -> bytes:
    """Return the bytes of an uploaded file; raise a FormError if it is missing, too long or has voting codes."""
    if file is None:
        raise FormError(_("First choose a file."), field_id)
    verify_no_codes(data := file.read(most + 1), field_id)
    if len(data) > most:
        raise FormError(
            _("This file is too large: the limit is %(size)s MB.") % {"size": most >> 20}, field_id
        )
    return bytes(data)


def verify_no_codes(data: bytes, field_id: str = "") -> None:
    """Raise a FormError for the issuer's `letters.csv` (ELG-3), before any of it is stored or quoted."""
    if _LETTERS_FILE.match(data[:4096].replace(b"\0", b"")):  # a spreadsheet may have saved it as UTF-16
        letters_received.send(None, data=data)
        raise exposed_codes(_("This file holds the voting codes, and it was not kept."), field_id)


def exposed_codes(finding: str, field_id: str) -> FormError:
    """Return the error for an upload that held voting codes, or may have."""
    advice = _(
        "Voting codes that were sent here no longer protect anything, and must be made again. Tell the committee: "
        "before the opening it starts again in a new folder, and afterwards it replaces those letters."
    )
    return FormError(f"{finding} {advice}", field_id)


@dataclass(slots=True)
class FaultsByLine(Faults):
    """Collects the first error of every line of an imported table, by line number."""

    lines: dict[int, BadLine] = field(default_factory=dict)

    def add(self, line: int, fault: BadLine) -> None:
        """Record the error found in a line of the imported table."""
        self.lines.setdefault(line, fault)
        Faults.add(self, line, fault)


def as_form_error(error: Exception) -> FormError:
    """Convert a library or file error into a translated FormError; return a FormError unchanged."""
    return FormError(translated(describe_error(error))) if isinstance(error, EvoteError | OSError) else error  # type: ignore[return-value]
