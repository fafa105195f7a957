# SPDX-License-Identifier: GPL-3.0-or-later
"""Rendering a document as PDF or PNG with typst (extra `documents`); raises `StateError` without it.

Spec: DOC-3
"""

from __future__ import annotations

import errno
import json
import subprocess
import sys
from base64 import b64decode
from collections.abc import Collection, Sequence
from contextlib import suppress
from dataclasses import dataclass
from importlib.resources import as_file, files
from pathlib import PurePath
from typing import Literal

from evote._internal.host_process import can_start_python
from evote.errors import CouldNotCheck, StateError
from evote.languages import translate
from evote.office.documents import typesetter
from evote.office.documents.missing_font_check import missing_packages, printed_texts
from evote.office.documents.template_context import LayoutData
from evote.phrases import Phrase

PIXELS_PER_INCH = 144
_TIMEOUT_SECONDS = 3600
_KILLED = -9  # the status after SIGKILL, which a system that is short of memory sends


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


@dataclass(frozen=True, slots=True)
class TypesetPart:
    """Some pages of a long document. `page_of_row` omits the rows that may be divided between pages."""

    pdf: bytes
    pages: int
    page_of_row: dict[int, int]


def render_part(layout: LayoutData) -> TypesetPart:
    """Render a part of a long document as untagged PDF."""
    pdf, places = _typeset(layout, "part")
    pages, rows = json.loads(places)
    return TypesetPart(pdf, pages, dict(rows))


def with_font_warning(document: LayoutData, packages: Collection[str]) -> LayoutData:
    """Add a warning to a document's first page if this machine lacks some `packages` of fonts for it.

    The warning is in the document itself, because its reader may not be the person who made it.
    """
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
    packages = missing_packages(printed_texts(document))
    return _typeset(with_font_warning(document, packages), form, pixels_per_inch)


def _typeset(
    document: LayoutData, form: typesetter.Form, pixels_per_inch: int = PIXELS_PER_INCH
) -> list[bytes]:
    try:
        import typst
    except ImportError:
        raise StateError(
            "PDF and images need typst, which is not installed; to install it: pip install typst",
            check="DOC-3",
        ) from None
    data = json.dumps(document)
    with as_file(files("evote.office.documents") / "templates") as folder:
        job = (str(folder), data, form, pixels_per_inch)
        return _typeset_in_child(job, typst.__file__) or typesetter.typeset(*job)


def _typeset_in_child(job: Sequence[object], typst_file: str) -> list[bytes] | None:
    """Call `typeset` in a process that ends, since typst keeps its memory. Return None if none can be started.

    A document may list voters, so it passes only through pipes, and what the child says about it is discarded.
    """
    if not can_start_python():
        return None
    command = [sys.executable, "-I", "-S", "-B", typesetter.__file__, str(PurePath(typst_file).parents[1])]
    request = json.dumps(job).encode()
    try:
        done = subprocess.run(
            command, input=request, capture_output=True, check=False, timeout=_TIMEOUT_SECONDS
        )
    except (OSError, TypeError) as error:  # gevent raises the second outside the main thread
        if getattr(error, "errno", None) != errno.ENOMEM:
            return None
    except subprocess.TimeoutExpired:
        pass
    else:
        if not done.stdout.startswith(typesetter.STARTED) and done.returncode != _KILLED:
            return None
        with suppress(ValueError):  # the exit status says less: it is lost if the host ignores SIGCHLD
            return [b64decode(file) for file in json.loads(done.stdout.removeprefix(typesetter.STARTED))]
    # Not tried again here: what has killed the child could kill a server.
    raise CouldNotCheck(
        "The document could not be typeset; check the free memory, and try again.", check="DOC-3"
    )
