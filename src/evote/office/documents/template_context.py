# SPDX-License-Identifier: GPL-3.0-or-later
"""Translating a document into plain data, shared by the HTML and PDF layouts so that they agree.

DOC-1: A document is made from a record and the report of its verification, and adds no information to them.

Spec: DOC-1
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import asdict
from itertools import cycle
from typing import Any, Final

from evote._core.manifest.model import all_titles
from evote.office.documents import building_blocks
from evote.office.documents.formatting import LocaleFormatter
from evote.office.documents.profile_chart_geometry import lay_out_profile
from evote.office.documents.seat_chart_geometry import (
    MAX_CHART_SEATS,
    MAX_WEDGES,
    WIDTH,
    lay_out_seats,
    lay_out_wedges,
)
from evote.office.documents.text_direction import Isolator
from evote.phrases import Joined, Phrase

_ACCENT, _INK, _WHITE = "#0b4a63", "#1a1a1a", "#ffffff"
_SHADES: Final = ((_ACCENT, _WHITE), ("#91aeb9", _INK), ("#d3dee3", _INK), ("#4b5a64", _WHITE))
"""The voting site's colours for the lists that have seats, in turn: of the seat, and of the number on it."""
_NO_SEAT: Final = (_WHITE, _INK)
_VACANT: Final = ("#ecebe5", _INK)
LayoutData = dict[str, Any]


def compose(paper: building_blocks.Printout, wording: LocaleFormatter) -> LayoutData:
    """Translate and format a printable document into the strings, lists and numbers that HTML and PDF layouts take.

    Spec: DOC-1
    """
    manifest = paper.election.manifest
    details = [text for question in manifest.questions.values() for text in question.details or ()]
    isolate = Isolator([*all_titles(manifest), *details])
    return {name: _isolated(value, isolate) for name, value in _Composer(wording).paper(paper).items()}


def _isolated(value: object, isolate: Isolator) -> object:
    """Isolate the right-to-left text in every string of a layout.

    A part without such text is not copied, so the rows of a long table still share their equal cells.
    """
    changed = value
    if isinstance(value, dict):
        changed = {name: _isolated(item, isolate) for name, item in value.items()}
    elif isinstance(value, list):
        changed = [_isolated(item, isolate) for item in value]
    elif isinstance(value, str):
        changed = isolate(value)
    return value if changed == value else changed


def _shades(numbers: Iterable[int]) -> dict[int, tuple[str, str]]:
    """Return the chart colour of each candidate list that has seats, by the list's number."""
    return dict(zip(dict.fromkeys(numbers), cycle(_SHADES), strict=False))


class _Composer:
    def __init__(self, wording: LocaleFormatter) -> None:
        self.write = wording.write
        self._wording = wording

    def paper(self, paper: building_blocks.Printout) -> LayoutData:
        place = self.write(Phrase("page {page} of {pages}", page="\n", pages="\n"))
        label, digest = paper.footer or (Phrase("Election"), paper.election.id)
        return {
            "language": self._wording.language,
            "title": self.write(paper.title),
            "event": paper.election.manifest.event,
            "colours": {"accent": _ACCENT, "track": "#dbd8cf"},
            "election": paper.election.manifest.title,
            "stamp": self.write(Joined(" – ", (caution.stamp for caution in paper.cautions))),
            "cautions": [self.write(caution.sentence) for caution in paper.cautions],
            "cautionTitle": self.write(Phrase("Not valid")),
            "page": place.split("\n"),
            "electionLabel": self.write(label),
            "fingerprint": self.write(building_blocks.Fingerprint(digest)),
            "wholeFingerprint": paper.footer is not None,
            "compact": paper.compact,
            "lead": self.blocks(paper.lead),
            "chapters": [self.chapter(chapter) for chapter in paper.chapters],
        }

    def chapter(self, chapter: building_blocks.Chapter) -> LayoutData:
        title = self.write(chapter.title)
        return {
            "kind": self.write(chapter.kind),
            "title": title,
            "header": self.write(chapter.header) or title,
            "subtitle": [line for line in dict.fromkeys(chapter.subtitle) if line != title],
            "lead": self.blocks(chapter.lead),
            "sections": [
                self.section(f"{number}. " if chapter.numbered else "", section)
                for number, section in enumerate(chapter.sections, 1)
            ],
        }

    def section(self, prefix: str, section: building_blocks.Section) -> LayoutData:
        title, blocks = self.write(section.title), self.blocks(section.blocks)
        for block in blocks:
            if block.get("caption") == title:  # only screen readers need it again
                block["captioned"] = False
        return {"title": prefix + title, "blocks": blocks}

    def blocks(self, blocks: Sequence[building_blocks.Block]) -> list[LayoutData]:
        return [self.block(block) for block in blocks]

    def block(self, block: building_blocks.Block) -> LayoutData:
        match block:
            case building_blocks.Table():
                return self.table(block)
            case building_blocks.Form():
                return self.form(block)
            case building_blocks.TurnoutByDay():
                return {"type": "panels", "tables": self.days(block)}
            case building_blocks.Paragraph():
                return {"type": block.kind, "text": self.write(block.text)}
            case building_blocks.Items():
                items = [{"text": self.write(item.text), "command": item.command} for item in block.items]
                return {"type": "items", "items": items}
            case building_blocks.BarChart():
                return self.bars(block)
            case building_blocks.SeatChart():
                return self.seats(block)
            case building_blocks.ProfileChart():
                return self.profiles(block)
            case building_blocks.Contents():
                return {"type": "contents", "title": self.write(Phrase("Contents"))}
            case building_blocks.BlankLines():
                return {"type": "space", "lines": block.lines}
            case building_blocks.Signatures():
                places = [
                    {"name": self.write(name), "role": self.write(role), "state": self.write(state)}
                    for name, role, state in block.places
                ]
                return {"type": "signatures", "places": places}

    def table(self, table: building_blocks.Table) -> LayoutData:
        # A cell that stands in many rows, as in an attendance list, is worded and stored once.
        rows = list(table.rows)
        cells = {id(cell): cell for row in rows for cell in row}
        composed = {key: self.cell(cell) for key, cell in cells.items()}
        return {
            "type": "table",
            "caption": self.write(table.caption),
            "captioned": True,
            "columns": [
                {"title": self.write(column.title), "number": column.number, "width": column.width}
                for column in table.columns
            ],
            "rows": [[composed[id(cell)] for cell in row] for row in rows],
            "total": table.total,
            "wide": table.wide,
        }

    def form(self, form: building_blocks.Form) -> LayoutData:
        rows = []
        kept: dict[tuple[object, ...], LayoutData] = {}  # equal boxes are stored once
        for row in form.rows:
            width = len(form.columns) - len(row.labels)
            unused = [building_blocks.FormCell(closed=True)] * (-len(row.boxes) % width)
            boxes = [self.form_cell(box) for box in (*row.boxes, *unused)]
            boxes = [kept.setdefault(tuple(box.values()), box) for box in boxes]
            lines = [boxes[start : start + width] for start in range(0, len(boxes), width)]
            rows.append({"labels": [self.form_cell(label) for label in row.labels], "lines": lines})
        return {
            "type": "form",
            "caption": self.write(form.caption),
            "columns": [
                {"title": self.write(column.title), "width": column.width} for column in form.columns
            ],
            "rows": rows,
            "tall": form.tall,
        }

    def form_cell(self, cell: building_blocks.FormCell) -> LayoutData:
        texts = {"text": self.write(cell.text), "note": self.write(cell.note), "tick": self.write(cell.tick)}
        return {"closed": cell.closed, "strong": cell.strong, "indented": cell.indented, **texts}

    def days(self, turnout: building_blocks.TurnoutByDay) -> list[LayoutData]:
        columns = (
            building_blocks.Column(Phrase("Hours"), width=1),
            *building_blocks.number_columns(Phrase("Voters"), Phrase("So far")),
        )
        days: dict[str, list[tuple[building_blocks.Cell, ...]]] = {}
        so_far = 0
        for cell in turnout.cells:
            so_far += cell.voters
            rows = days.setdefault(self._wording.day(cell.start), [])
            rows.append((building_blocks.TimeRange(cell.start, cell.end), cell.voters, so_far))
        return [
            self.table(building_blocks.Table(Phrase("{day}", day=day), columns, rows))
            for day, rows in days.items()
        ]

    def cell(self, cell: building_blocks.Cell) -> LayoutData:
        value = cell.value if isinstance(cell, building_blocks.Strong) else cell
        return {
            "text": self.write(value),
            "strong": isinstance(cell, building_blocks.Strong),
            "code": isinstance(value, building_blocks.Fingerprint),
        }

    def bars(self, chart: building_blocks.BarChart) -> LayoutData:
        shades = _shades(bar.number for bar in chart.bars if bar.seats)
        return {
            "type": "bars",
            "caption": self.write(chart.title),
            "captioned": True,
            "bars": [
                {
                    "number": str(bar.number),
                    "name": bar.name,
                    "value": self.write(bar.value),
                    "share": self.write(bar.share),
                    "length": min(1000, 1000 * bar.value // (bar.share.denominator or 1)),
                    "colours": list(shades.get(bar.number, _NO_SEAT)),
                }
                for bar in chart.bars
            ],
        }

    def profiles(self, chart: building_blocks.ProfileChart) -> LayoutData:
        legend = zip(lay_out_profile(chart.profiles[0][1], chart.grades), chart.grades, strict=True)
        return {
            "type": "profiles",
            "title": self.write(chart.title),
            "half": self.write(Phrase("{whole}%", whole=50)),
            "legend": [asdict(segment) | {"name": grade} for segment, grade in legend],
            "bars": [
                {
                    "name": name,
                    "segments": [asdict(part) for part in lay_out_profile(votes, chart.grades) if part.width],
                }
                for name, votes in chart.profiles
            ],
        }

    def seats(self, chart: building_blocks.SeatChart) -> LayoutData:
        number, shades = len(chart.seats), _shades(filter(None, chart.seats))
        draw = lay_out_wedges if number <= MAX_WEDGES else lay_out_seats
        drawn = draw(number) if 0 < number <= MAX_CHART_SEATS else None
        places = (
            zip(drawn.centres, drawn.outlines or [()] * number, chart.seats, strict=True) if drawn else ()
        )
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
                    "outline": [list(point) for point in outline],
                    "number": str(party) if party else "–",
                    "colours": list(shades.get(party, _VACANT)),
                }
                for (x, y), outline, party in places
            ],
        }
