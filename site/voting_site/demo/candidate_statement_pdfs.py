# SPDX-License-Identifier: GPL-3.0-or-later
"""Generates one-page PDF candidate statements (professions de foi) for the demonstration."""

from __future__ import annotations

import tempfile
from pathlib import Path

from evote import Office
from evote.manifest import Draft

_HEAD = (
    b"<</Type/Catalog/Pages 2 0 R>>",
    b"<</Type/Pages/Kids[3 0 R]/Count 1>>",
    b"<</Type/Page/Parent 2 0 R/MediaBox[0 0 595 842]/Contents 5 0 R/Resources<</Font<</F 4 0 R>>>>>>",
    b"<</Type/Font/Subtype/Type1/BaseFont/Helvetica/Encoding/WinAnsiEncoding>>",
)


def one_page_pdf(title: str, *lines: str) -> bytes:
    """Return a one-page PDF with a title and some lines of text."""
    stream = b"BT /F 20 Tf 60 760 Td 24 TL %s Tj /F 12 Tf" % _pdf_string(title)
    stream += b"".join(b" T* %s Tj" % _pdf_string(line) for line in lines) + b" ET"
    objects = (*_HEAD, b"<</Length %d>>stream\n%s\nendstream" % (len(stream), stream))
    pdf, offsets = b"%PDF-1.4\n", []
    for number, content in enumerate(objects, 1):
        offsets.append(len(pdf))
        pdf += b"%d 0 obj\n%s\nendobj\n" % (number, content)
    table = b"".join(b"%010d 00000 n \n" % offset for offset in offsets)
    size = len(objects) + 1
    return pdf + (
        b"xref\n0 %d\n0000000000 65535 f \n%strailer\n<</Size %d/Root 1 0 R>>\nstartxref\n%d\n%%%%EOF\n"
        % (size, table, size, len(pdf))
    )


def _pdf_string(text: str) -> bytes:
    """Encode a text as a hexadecimal PDF string."""
    return b"<%s>" % text.encode("cp1252", "replace").hex().encode()


def bind_professions(folder: Path, draft: Draft) -> None:
    """Attach a generated campaign statement (PDF) to every candidate list, pair and candidate of an election draft."""
    with tempfile.TemporaryDirectory() as temporary:
        for name, question in (item for contest in draft.contests for item in contest.by_name.items()):
            for candidate_option in (option for option in question.options if option.candidates):
                file = Path(temporary) / f"{candidate_option.id}.pdf"
                file.write_bytes(
                    one_page_pdf(candidate_option.name, question.title, "Profession de foi – démonstration")
                )
                Office(folder).add_profession(name, candidate_option.id, file)
