# SPDX-License-Identifier: GPL-3.0-or-later
"""A document as PDF or as pictures of its pages; the door to typst (extra `documents`).

Spec: DOC-3
"""

from __future__ import annotations

import json
from importlib.resources import as_file, files
from typing import Literal

from evote.documents.composition import Plain
from evote.errors import StateError

PIXELS_PER_INCH = 144
_LAYOUT = "document.typ"


def render_pdf(document: Plain) -> bytes:
    """Return a document as tagged PDF: PDF/UA-1, unless this machine has no font for a script that it uses.

    Args:
        document: From `compose`. Its texts are handed over as data; none is markup.

    Raises:
        StateError: typst is not installed (DOC-3).

    Spec: DOC-3
    """
    return _render(document, "pdf")[0]


def render_png(document: Plain, pixels_per_inch: int = PIXELS_PER_INCH) -> list[bytes]:
    """Return the pages of a document as PNG.

    Args:
        document: As for `render_pdf`.
        pixels_per_inch: Their resolution.

    Raises:
        StateError: typst is not installed (DOC-3).

    Spec: DOC-3
    """
    return _render(document, "png", pixels_per_inch)


def _render(
    document: Plain, form: Literal["pdf", "png"], pixels_per_inch: int = PIXELS_PER_INCH
) -> list[bytes]:
    try:
        import typst
    except ImportError:
        raise StateError(
            "PDF and images need typst, which is not installed; to install it: pip install typst",
            check="DOC-3",
        ) from None
    inputs = {"data": json.dumps(document)}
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
