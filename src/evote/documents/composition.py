# SPDX-License-Identifier: GPL-3.0-or-later
"""Translating a document into plain data, shared by the HTML and PDF layouts so that they agree.

Spec: DOC-1
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, Final

from evote.documents.blocks import (
    BarChart,
    Block,
    Cell,
    Chapter,
    Column,
    Fingerprint,
    Hours,
    Items,
    Paper,
    Paragraph,
    SeatChart,
    Section,
    Signatures,
    Space,
    Strong,
    Table,
    TurnoutByDay,
    Zone,
)
from evote.documents.shapes import MOST_SEATS, WIDTH, half_circle
from evote.documents.wording import Wording
from evote.phrases import Joined, Phrase

STYLES: Final = 6
"""Number of patterns and shades that charts repeat."""
Plain = dict[str, Any]


def compose(paper: Paper, wording: Wording) -> Plain:
    """Return a document as plain data: strings, lists and integers.

    Spec: DOC-1
    """
    return _Composition(wording).paper(paper)


class _Composition:
    def __init__(self, wording: Wording) -> None:
        self.write = wording.write
        self._wording = wording

    def paper(self, paper: Paper) -> Plain:
        place = self.write(Phrase("page {page} of {pages}", page="\n", pages="\n"))
        return {
            "language": self._wording.language,
            "title": self.write(paper.title),
            "event": paper.event,
            "election": paper.election,
            "stamp": self.write(Joined(" – ", (one.stamp for one in paper.cautions))),
            "cautions": [self.write(one.sentence) for one in paper.cautions],
            "cautionTitle": self.write(Phrase("Not valid")),
            "page": place.split("\n"),
            "electionLabel": self.write(Phrase("Election")),
            "fingerprint": self.write(Fingerprint(paper.fingerprint)),
            "lead": self.blocks(paper.lead),
            "chapters": [self.chapter(one) for one in paper.chapters],
        }

    def chapter(self, chapter: Chapter) -> Plain:
        return {
            "kind": self.write(chapter.kind),
            "title": self.write(chapter.title),
            "subtitle": list(chapter.subtitle),
            "lead": self.blocks(chapter.lead),
            "sections": [self.section(number, one) for number, one in enumerate(chapter.sections, 1)],
        }

    def section(self, number: int, section: Section) -> Plain:
        return {"number": number, "title": self.write(section.title), "blocks": self.blocks(section.blocks)}

    def blocks(self, blocks: Sequence[Block]) -> list[Plain]:
        return [self.block(one) for one in blocks]

    def block(self, block: Block) -> Plain:
        match block:
            case Table():
                return self.table(block)
            case TurnoutByDay():
                return {"type": "panels", "tables": self.days(block)}
            case Paragraph():
                return {"type": "note" if block.note else "paragraph", "text": self.write(block.text)}
            case Items():
                return {
                    "type": "items",
                    "items": [{"text": self.write(one.text), "command": one.command} for one in block.items],
                }
            case BarChart():
                return self.bars(block)
            case SeatChart():
                return self.seats(block)
            case Space():
                return {"type": "space", "lines": block.lines}
            case Signatures():
                return {
                    "type": "signatures",
                    "places": [
                        {"name": name, "role": self.write(role), "state": self.write(state)}
                        for name, role, state in block.places
                    ],
                }

    def table(self, table: Table) -> Plain:
        return {
            "type": "table",
            "caption": self.write(table.caption),
            "columns": [
                {"title": self.write(one.title), "number": one.number, "width": one.width}
                for one in table.columns
            ],
            "rows": [[self.cell(cell) for cell in row] for row in table.rows],
            "total": table.total,
        }

    def days(self, turnout: TurnoutByDay) -> list[Plain]:
        columns = (
            Column(Phrase("Hours ({zone})", zone=Zone()), width=1),
            Column(Phrase("Voters"), number=True),
            Column(Phrase("So far"), number=True),
        )
        days: dict[str, list[tuple[Cell, ...]]] = {}
        so_far = 0
        for cell in turnout.cells:
            so_far += cell.voters
            rows = days.setdefault(self._wording.day(cell.start), [])
            rows.append((Hours(cell.start, cell.end), cell.voters, so_far))
        return [self.table(Table(Phrase("{day}", day=day), columns, rows)) for day, rows in days.items()]

    def cell(self, cell: Cell) -> Plain:
        value = cell.value if isinstance(cell, Strong) else cell
        return {
            "text": self.write(value),
            "strong": isinstance(cell, Strong),
            "code": isinstance(value, Fingerprint),
        }

    def bars(self, chart: BarChart) -> Plain:
        longest = max((one.value for one in chart.bars), default=0) or 1
        return {
            "type": "bars",
            "title": self.write(chart.title),
            "bars": [
                {
                    "number": str(one.number),
                    "name": one.name,
                    "value": self.write(one.value),
                    "share": self.write(one.share),
                    "length": 1000 * one.value // longest,
                    "style": (one.number - 1) % STYLES,
                }
                for one in chart.bars
            ],
        }

    def seats(self, chart: SeatChart) -> Plain:
        drawn = half_circle(len(chart.seats)) if 0 < len(chart.seats) <= MOST_SEATS else None
        places = zip(drawn.places, chart.seats, strict=True) if drawn else ()
        return {
            "type": "seats",
            "title": self.write(chart.title),
            "summary": self.write(chart.summary),
            "width": WIDTH,
            "height": drawn.height if drawn else 0,
            "radius": drawn.radius if drawn else 0,
            "places": [
                {
                    "x": x,
                    "y": y,
                    "number": str(number) if number else "–",
                    "style": (number - 1) % STYLES if number else -1,
                }
                for (x, y), number in places
            ],
        }
