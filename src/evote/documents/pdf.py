# SPDX-License-Identifier: GPL-3.0-or-later
"""Rendering a document as PDF or PNG with typst (extra `documents`); raises `StateError` without it.

Spec: DOC-3
"""

from __future__ import annotations

import json
from importlib.resources import as_file, files
from typing import Literal

from evote.documents.missing_font_check import missing_packages, printed_texts
from evote.documents.template_context import LayoutData
from evote.errors import StateError
from evote.languages import translate
from evote.phrases import Phrase

PIXELS_PER_INCH = 144
_LAYOUT = "document.typ"


def render_pdf(document: LayoutData) -> bytes:
    """Render a laid-out document as tagged PDF, treating all text as data and never as markup.

    The result is PDF/UA-1 unless this machine lacks a font for one of its scripts; its first page then says so.

    Spec: DOC-3
    """
    return _render(document, "pdf")[0]


def render_png(document: LayoutData, pixels_per_inch: int = PIXELS_PER_INCH) -> list[bytes]:
    """Render a laid-out document, as returned by `compose`, as one PNG image per page.

    Spec: DOC-3
    """
    return _render(document, "png", pixels_per_inch)


def _with_font_warning(document: LayoutData) -> LayoutData:
    """Add a warning to a document's first page if this machine lacks a font for some of its characters.

    The warning is in the document itself, because its reader may not be the person who made it.
    """
    packages = missing_packages(printed_texts(document))
    if not packages:
        return document
    warning = Phrase(
        "Some characters are printed as boxes, because the machine that made this file has no font for them. "
        "Use the HTML version, or install the Noto fonts (on Debian or Ubuntu: apt install {package}) and make "
        "this file again.",
        package=" ".join(packages),
    )
    block = {"type": "warning", "text": translate(document["language"], warning)}
    return document | {"lead": [block, *document["lead"]]}


def _render(
    document: LayoutData, form: Literal["pdf", "png"], pixels_per_inch: int = PIXELS_PER_INCH
) -> list[bytes]:
    try:
        import typst
    except ImportError:
        raise StateError(
            "PDF and images need typst, which is not installed; to install it: pip install typst",
            check="DOC-3",
        ) from None
    inputs = {"data": json.dumps(_with_font_warning(document))}
    with as_file(files("evote.documents") / "templates") as folder:

        def compiled(standard: Literal["ua-1", "1.7"]) -> bytes | list[bytes]:
            return typst.compile(
                str(folder / _LAYOUT),
                root=str(folder),
                format=form,
                ppi=pixels_per_inch if form == "png" else None,
                sys_inputs=inputs,
                pdf_standards=standard,
            )

        try:
            made = compiled("ua-1" if form == "pdf" else "1.7")
        except typst.TypstError:  # a name in a script for which this machine has no font
            made = compiled("1.7")
    return [made] if isinstance(made, bytes) else list(made)
