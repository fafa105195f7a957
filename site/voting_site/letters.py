# SPDX-License-Identifier: GPL-3.0-or-later
"""The letters that tell voters how to sign in, as one PDF with one A4 page for each."""

from __future__ import annotations

import io
import json
import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Final, cast

import segno
import typst
from django.conf import settings
from django.utils import timezone
from django.utils.translation import gettext as _

from evote.office.documents.pdf_joining import join_pdfs
from evote.web._hosting.screens.page_locale import active_language
from evote.web._hosting.screens.time_formatting import day_and_time
from voting_site.bilingual_settings import in_language
from voting_site.serving.asset_digests import PACKAGE
from voting_site.setting_dependent_phrases import organiser_name
from voting_site.support import help_line
from voting_site.votes import current_vote

_BATCH_SIZE: Final = 20
"""Letters typeset at once. Typst needs almost a megabyte for each."""
_BREAKS_AND_CONTROLS: Final = re.compile(r"[\x00-\x20\x7f-\x9f\u2028-\u202e\u2066-\u2069\ud800-\udfff]+")


@dataclass(frozen=True)
class Letter:
    """What one voter's letter says.

    Attributes:
        link: Their personal link, printed as a QR code.
        password: Typed in place of the sign-in code, by a voter whom no such code can reach.
        address: Their postal address, on several lines.
        last_step: Replaces the instruction to vote, for a voter who cannot.
        number_label: What their number is called, in a vote that has no name for it.
        asks_number: Whether they sign in with that number.
        link_signs_in: Whether the QR code is enough. The other steps are then for a voter who cannot scan it.
    """

    name: str
    identifier: str = field(repr=False)
    link: str = field(repr=False)
    password: str = field(default="", repr=False)
    address: str = field(default="", repr=False)
    last_step: str = ""
    number_label: str = ""
    asks_number: bool = True
    link_signs_in: bool = False


def letters_pdf(
    letters: Sequence[Letter],
    *,
    event: str,
    hours: str,
    text: str,
    needs_voting_code: bool = False,
    test_notice: str = "",
) -> bytes:
    """Render letters for the current vote in the active language, for envelopes with a window on the right.

    Every value is set as text, in smaller type if it is long. The result is secret.

    Args:
        letters: At least one; otherwise `ValueError` is raised.
        event: The election's name.
        hours: A sentence that says when to vote.
        text: The organiser's message, which stays legible up to 2,000 characters and 40 lines.
        needs_voting_code: Whether the bureau sends a letter too, which this one must not seem to replace.
        test_notice: The first line, for a test election.
    """
    if not letters:
        raise ValueError("There is no letter to print.")
    vote = current_vote()
    number_name = _one_line(in_language(vote.number_name))
    made = _("Made on %(time)s. It replaces any earlier letter.")
    if needs_voting_code:
        made = _("Made on %(time)s. It replaces any earlier letter, except the one with your voting code.")
        hours += " " + _("You also need the voting code that the election committee sends by letter.")
    data = {
        "language": active_language(),
        "accent": settings.ACCENT,
        "test": test_notice,
        "organiser": _one_line(organiser_name()),
        "address": vote.url,
        "event": _one_line(event),
        "hours": _one_line(hours),
        "text": _lines(text),
        "heading": _("How to vote"),
        "footer": [
            made % {"time": day_and_time(timezone.now())},
            _("This letter is personal. Keep it until you have voted, and show it to nobody."),
            _one_line(help_line()),
        ],
    }
    layout = (PACKAGE / "documents" / "letters.typ").read_bytes()

    def typeset(batch: Sequence[Letter]) -> tuple[bytes, int]:
        pages = [_page(letter, vote.url, number_name) for letter in batch]
        compiler = typst.Compiler(layout, sys_inputs={"data": json.dumps({**data, "letters": pages})})
        return cast("bytes", compiler.compile(format="pdf", pdf_tags=False)), len(pages)

    return join_pdfs(
        typeset(letters[start : start + _BATCH_SIZE]) for start in range(0, len(letters), _BATCH_SIZE)
    )


def joined_pdf(documents: Sequence[tuple[bytes, int]]) -> bytes:
    """Join PDFs of letters, each given with its number of pages."""
    if not documents:
        raise ValueError("There is no letter to print.")
    return documents[0][0] if len(documents) == 1 else join_pdfs(documents)


def _page(letter: Letter, url: str, number_name: str) -> dict[str, object]:
    return {
        "recipient": [_one_line(letter.name), *filter(None, _lines(letter.address))],
        "steps": _steps(letter, url, number_name or letter.number_label or _("RPPS or Ordre number")),
        "qr": qr_code(letter.link),
    }


def _steps(letter: Letter, url: str, number_name: str) -> list[tuple[str, str]]:
    """Return each instruction, with the value to type, if any."""
    number = _("Fill in the field “%(name)s”. This number is not in this letter: have it ready.")
    start = _("Scan the QR code, or open this address to sign in:")
    if letter.link_signs_in:
        start = _("Scan the QR code, press “%(button)s” and go to the last step. Or open this address:") % {
            "button": _("Continue to the vote")
        }
    code = (
        _("Press “%(button)s”. You will receive nothing: enter this password as your sign-in code:")
        if letter.password
        else _("Press “%(button)s”, and enter the sign-in code that you receive by text message or email.")
        if settings.SEND_TEXT
        else _("Press “%(button)s”, and enter the sign-in code that you receive by email.")
    )
    vote = _("Make your choice and confirm it. Wait until the site says that your vote is recorded.")
    return [
        (start, url),
        (_("Enter your voter ID, unless it is already filled in:"), _one_line(letter.identifier)),
        *([(number % {"name": number_name}, "")] if letter.asks_number else []),
        (code % {"button": _("Send me a sign-in code")}, _one_line(letter.password)),
        (_one_line(letter.last_step) or vote, ""),
    ]


def qr_code(link: str) -> str:
    """Return a QR code as SVG."""
    picture = io.BytesIO()
    segno.make_qr(link, error="m").save(picture, kind="svg", border=0)
    return picture.getvalue().decode()


def _lines(text: str) -> list[str]:
    return [_one_line(line) for line in text.strip().splitlines()]


def _one_line(text: str) -> str:
    return _BREAKS_AND_CONTROLS.sub(" ", text).strip()
