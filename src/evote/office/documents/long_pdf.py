# SPDX-License-Identifier: GPL-3.0-or-later
"""Typesetting a document whose lists grow with the roll: in parts, since typst needs over 100 kB for each row.

A part is the first page, or a chapter, or some pages of one. The footers, which give the number of pages, are typeset
last, and printed over the joined parts. The result is not tagged.

Spec: DOC-3
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import chain
from typing import Final

from evote.office.documents.building_blocks import (
    Block,
    Cell,
    Chapter,
    Form,
    FormRow,
    Printout,
    RollRows,
    Table,
)
from evote.office.documents.formatting import LocaleFormatter
from evote.office.documents.missing_font_check import missing_packages, printed_texts
from evote.office.documents.pdf import TypesetPart, render_part, with_font_warning
from evote.office.documents.pdf_joining import join_pdfs
from evote.office.documents.template_context import LayoutData, compose

_CELLS_PER_PART: Final = 6000
_FOOTERS_PER_PART: Final = 500
_Row = Sequence[Cell] | FormRow


def is_long(paper: Printout) -> bool:
    """Tell whether a document lists too many electors to be typeset at once."""
    lists = [listed.rows for listed in map(_list_of, paper.chapters) if listed]
    return _fitting(chain(*lists)) < sum(map(len, lists))


def render_long_pdf(paper: Printout, wording: LocaleFormatter) -> bytes:
    """Return a document without a table of contents as one PDF, with pages as if it were typeset at once."""
    parts: list[TypesetPart] = []
    packages: dict[str, list[str]] = {}
    for chapter in paper.chapters:
        for layout, part in _chapter_parts(replace(paper, lead=(), chapters=[chapter]), wording):
            parts.append(part)
            packages |= missing_packages(printed_texts(layout))
    # The first page comes last, since it warns of the fonts that any name lacks.
    front = compose(replace(paper, chapters=()), wording)
    packages |= missing_packages(printed_texts(front))
    parts.insert(0, render_part(with_font_warning(front, packages) | {"part": "front"}))
    footers = list(_footers(front, sum(part.pages for part in parts)))  # before the joining takes its memory
    return join_pdfs(((part.pdf, part.pages) for part in parts), footers)


def _chapter_parts(paper: Printout, wording: LocaleFormatter) -> Iterator[tuple[LayoutData, TypesetPart]]:
    """Typeset a document's only chapter, and yield each part with its layout."""
    (chapter,) = paper.chapters
    if (listed := _list_of(chapter)) is None:
        layout = compose(paper, wording) | {"part": "chapter"}
        yield layout, render_part(layout)
        return
    start, count = 0, len(listed.rows)
    while True:
        stop = start + _fitting(listed.rows[index] for index in range(start, count))
        layout = _part_layout(paper, listed, start, stop, wording)
        part = render_part(layout)
        if stop == count:
            yield layout, part
            return
        # The last page is only partly filled, so its rows begin the next part.
        if kept := _rows_before_last_page(part):
            part = replace(part, pages=part.pages - 1)
        yield layout, part
        start = start + kept if kept else stop


def _rows_before_last_page(part: TypesetPart) -> int:
    """Count the rows that end before the last page; 0 if one may run on to that page."""
    pages = part.page_of_row
    first = min((row for row, page in pages.items() if page == part.pages), default=0)
    return first if first - 1 in pages else 0


def _part_layout(
    paper: Printout, listed: Table | Form, start: int, stop: int, wording: LocaleFormatter
) -> LayoutData:
    """Lay out some rows of a chapter's list. What precedes the list goes with its first row, the rest with its last."""
    (chapter,) = paper.chapters
    shown = replace(listed, rows=listed.rows[start:stop])  # type: ignore[arg-type]

    def cut(blocks: Sequence[Block]) -> list[Block]:
        return [shown if block is listed else block for block in blocks]

    sections = [replace(section, blocks=cut(section.blocks)) for section in chapter.sections]
    layout = compose(
        replace(paper, chapters=[replace(chapter, lead=cut(chapter.lead), sections=sections)]), wording
    )
    (composed,) = layout["chapters"]
    blocks = [*composed["lead"]]
    for section in composed["sections"]:
        blocks += {"type": "section", "text": section["title"]}, *section["blocks"]
    place = next(place for place, block in enumerate(_blocks_of(chapter)) if block is listed)
    blocks[place] |= {"located": True}
    if stop < len(listed.rows):
        blocks = blocks[: place + 1]
    if start:
        blocks = blocks[place:]
    chapters = [composed | {"lead": blocks, "sections": []}]
    return layout | {"chapters": chapters, "part": "continued" if start else "chapter"}


def _blocks_of(chapter: Chapter) -> Iterator[Block | None]:
    """Yield a chapter's blocks, with None for the heading of each section."""
    yield from chapter.lead
    for section in chapter.sections:
        yield from (None, *section.blocks)


def _list_of(chapter: Chapter) -> Table | Form | None:
    for block in _blocks_of(chapter):
        if isinstance(block, Table | Form) and isinstance(block.rows, RollRows):
            return block
    return None


def _fitting(rows: Iterable[_Row]) -> int:
    """Count the first rows, up to the one that fills a part."""
    count = cells = 0
    for row in rows:
        count += 1
        cells += len(row.labels) + len(row.boxes) if isinstance(row, FormRow) else len(row)
        if cells >= _CELLS_PER_PART:
            break
    return count


def _footers(front: LayoutData, pages: int) -> Iterator[bytes]:
    for start in range(0, pages, _FOOTERS_PER_PART):
        numbers = list(range(start + 1, min(start + _FOOTERS_PER_PART, pages) + 1))
        yield render_part(front | {"part": "footers", "numbers": numbers, "pages": pages}).pdf
