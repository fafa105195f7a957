# SPDX-License-Identifier: GPL-3.0-or-later
"""Joining PDF files in memory, with pypdf. typst could join them too, but needs several times as much for each page.

Spec: DOC-3
"""

from __future__ import annotations

from collections.abc import Iterable
from io import BytesIO

from evote.errors import StateError


def join_pdfs(parts: Iterable[tuple[bytes, int]], overlays: Iterable[bytes] = ()) -> bytes:
    """Return one PDF with the pages and bookmarks of all parts, and the title of the first. Tags are lost.

    Args:
        parts: Each PDF, with how many of its first pages to take. Each may be made when it is needed.
        overlays: PDFs whose pages are printed over those of the parts, in order.
    """
    try:
        from pypdf import PdfReader, PdfWriter
    except ImportError:
        raise StateError(
            "A long PDF needs pypdf, which is not installed; to install it: pip install pypdf", check="DOC-3"
        ) from None
    joined = PdfWriter()
    for pdf, count in parts:
        source = PdfReader(BytesIO(pdf))
        if not joined.pages:
            joined.metadata = source.metadata
        joined.append(source, pages=(0, count))
        joined.reset_translation(source)  # or the writer keeps the whole source
    pages = iter(joined.pages)
    for pdf in overlays:
        source = PdfReader(BytesIO(pdf))
        for overlay in source.pages:
            page = next(pages)
            page.merge_page(overlay)
            page.compress_content_streams()
        joined.reset_translation(source)
    joined.write(file := BytesIO())
    return file.getvalue()
