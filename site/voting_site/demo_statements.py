# SPDX-License-Identifier: GPL-3.0-or-later
"""Professions de foi for the demonstration: one page of PDF each, with nothing but a title and some lines."""

from __future__ import annotations

import tempfile
from pathlib import Path

from evote.manifest import Draft
from evote.office.setup.candidate_lists import bind_profession

_HEAD = (
    b"<</Type/Catalog/Pages 2 0 R>>",
    b"<</Type/Pages/Kids[3 0 R]/Count 1>>",
    b"<</Type/Page/Parent 2 0 R/MediaBox[0 0 595 842]/Contents 5 0 R/Resources<</Font<</F 4 0 R>>>>>>",
    b"<</Type/Font/Subtype/Type1/BaseFont/Helvetica/Encoding/WinAnsiEncoding>>",
)


def page(title: str, *lines: str) -> bytes:
    """Return a PDF of one page."""
    drawn = b"BT /F 20 Tf 60 760 Td 24 TL %s Tj /F 12 Tf" % _text(title)
    drawn += b"".join(b" T* %s Tj" % _text(line) for line in lines) + b" ET"
    objects = (*_HEAD, b"<</Length %d>>stream\n%s\nendstream" % (len(drawn), drawn))
    made, places = b"%PDF-1.4\n", []
    for number, content in enumerate(objects, 1):
        places.append(len(made))
        made += b"%d 0 obj\n%s\nendobj\n" % (number, content)
    table = b"".join(b"%010d 00000 n \n" % place for place in places)
    size = len(objects) + 1
    return made + (
        b"xref\n0 %d\n0000000000 65535 f \n%strailer\n<</Size %d/Root 1 0 R>>\nstartxref\n%d\n%%%%EOF\n"
        % (size, table, size, len(made))
    )


def _text(text: str) -> bytes:
    """Return a text as PDF writes it, in hexadecimal."""
    return b"<%s>" % text.encode("cp1252", "replace").hex().encode()


def bind_professions(folder: Path, draft: Draft) -> None:
    """Give every list, pair and candidate of a draft a profession de foi."""
    with tempfile.TemporaryDirectory() as here:
        for name, question in (each for contest in draft.contests for each in contest.by_name.items()):
            for one in (option for option in question.options if option.candidates):
                file = Path(here) / f"{one.id}.pdf"
                file.write_bytes(page(one.name, question.title, "Profession de foi – démonstration"))
                bind_profession(folder, name, one.id, file)
