# SPDX-License-Identifier: GPL-3.0-or-later
"""The count sheets of all contests as one table, to be filled in with a spreadsheet.

Spec: PAP-4
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from operator import itemgetter
from typing import Final

from evote._core.encoding.csv_writing import write_table
from evote._core.encoding.text_decoding import plain_words
from evote._core.record.paper import PaperContest
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import Closing
from evote.languages import LANGUAGES, Language, translate
from evote.office.documents.paper_form import CountGroup, CountRow, count_as_text, count_sheet, read_count
from evote.office.documents.question_text import contest_name
from evote.phrases import Phrase
from evote.storage.tables.cell_text_cleaning import clean_cell
from evote.storage.tables.header import Column
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import BadLine, Faults

MAX_TABLE_BYTES: Final = 16 << 20
_MAX_PROBLEMS: Final = 1000
_COLUMNS: Final = (
    Column("contest", ("scrutin",), optional=True, tidy=str.strip),
    Column("section", ("partie",), optional=True, tidy=str.strip),
    Column("item", ("libellé",), tidy=str.strip),
    # A dash means none, but "?" must be refused instead of being read as 0.
    Column("count", ("nombre",), tidy=lambda cell: clean_cell(cell) or "?" * ("?" in cell)),
    Column("key", ("clé",)),
)


@dataclass(frozen=True, slots=True)
class _Item:
    contest: str
    group: CountGroup
    row: CountRow

    @property
    def label(self) -> Phrase:
        """The row's label; a spreadsheet would turn a bare name such as "1/2" into a date."""
        return Phrase("Votes: {name}", name=self.row.label) if ".votes." in self.row.key else self.row.label


def _items(election: PublicElection) -> dict[str, _Item]:
    """Return the table's rows by key. Keys name the election, since a rehearsal or another round has the same rows."""
    return {
        f"{contest.id}/{row.key}/{election.id[:4].hex()}": _Item(contest.id, group, row)
        for contest in election.manifest.contests
        if contest.has_candidates
        for group in count_sheet(election.manifest, contest.id)
        for row in group.rows
    }


def write_count_table(election: PublicElection, counts: Iterable[PaperContest], language: Language) -> bytes:
    """Return the table as CSV, filled in with these counts."""
    manifest, is_french = election.manifest, language == "fr"
    figures = {count.contest: count_as_text(manifest, count) for count in counts}
    header = [(column.also[-1] if is_french else column.name).capitalize() for column in _COLUMNS]
    rows = (
        (
            contest_name(manifest, item.contest),
            translate(language, item.group.title),
            translate(language, item.label),
            figures.get(item.contest, {}).get(item.row.key, ""),
            key,
        )
        for key, item in _items(election).items()
    )
    return write_table([header, *rows], separator=";" if is_french else ",", mark=True, quote=True)


def read_count_table(
    election: PublicElection, closing: Closing, data: bytes
) -> tuple[list[PaperContest], list[Phrase]]:
    """Read an untrusted table in either language; return the count of every contest, or none and all the problems.

    Raises:
        ParameterError: The file cannot be read, or is not this election's table (PAP-4).
    """
    items = _items(election)
    cells, damaged = _read_cells(items, data)
    counts, problems = [], list(damaged.items())
    for contest_id in dict.fromkeys(item.contest for item in items.values()):
        own = {key: item for key, item in items.items() if item.contest == contest_id and key in cells}
        typed = {item.row.key: cells[key][1] for key, item in own.items()}
        count, found = read_count(election.manifest, closing, contest_id, typed)
        counts += [count] if count else []
        for problem in found:
            concerned = {
                cells[key][0]: item
                for key, item in own.items()
                if problem.field in (item.row.key, item.group.key)
            }
            if concerned.keys() - damaged.keys():  # a missing or damaged row is reported once
                problems.append((min(concerned), _located(concerned, problem.sentence)))
    sentences = [
        *(sentence for _, sentence in sorted(problems, key=itemgetter(0))),
        *_missing(election, items, cells),
    ]
    return [] if sentences else counts, sentences


def _located(concerned: Mapping[int, _Item], sentence: Phrase) -> Phrase:
    first, last = min(concerned), max(concerned)
    if first == last:
        return Phrase(
            "Line {line}, {item}: {problem}", line=first, item=concerned[first].label, problem=sentence
        )
    title = concerned[first].group.title
    return Phrase(
        "Lines {first} to {last}, {item}: {problem}", first=first, last=last, item=title, problem=sentence
    )


def _missing(
    election: PublicElection, items: Mapping[str, _Item], cells: Mapping[str, object]
) -> Iterator[Phrase]:
    for key, item in items.items():
        if key not in cells:
            contest = contest_name(election.manifest, item.contest)
            yield Phrase(
                "A line is missing: {contest}, {item} (key {key}).", contest=contest, item=item.label, key=key
            )


def _read_cells(
    items: Mapping[str, _Item], data: bytes
) -> tuple[dict[str, tuple[int, str]], dict[int, Phrase]]:
    """Return the line and typed text of each key, and the problems by line."""
    faults, reader = Faults("The paper count was not read: {reason}.", "PAP-4", ""), TableReader(data)
    rows = reader.open(_COLUMNS, faults, MAX_TABLE_BYTES)
    reader.verify_header(faults)
    cells, problems = dict[str, tuple[int, str]](), dict[int, Phrase]()
    for line, raw in rows:
        try:
            # Looked for in any cell, so that a damaged row is not also reported as missing.
            key = next((text for cell in raw if (text := cell.strip().lower()) in items), "")
            first, _ = cells.setdefault(key, (line, "")) if key else (line, "")
            row = reader.header.read(raw, least=0)
            if first != line:
                raise BadLine("it repeats line {line}; add up the stations' figures on one line", line=first)
            if key:
                _verify_label(items[key], row["item"])
                cells[key] = line, row["count"]
            elif row["key"] or row["count"].strip():
                raise BadLine(
                    "it is not a line of this election's table; if it is a note or a total, delete it"
                )
        except BadLine as fault:
            problems[line] = Phrase("Line {line}: {fault}.", line=line, fault=fault.phrase)
        if len(problems) >= _MAX_PROBLEMS:
            break
    if not cells:
        raise faults.error(Phrase("the table was not made for this election"))
    return cells, problems


def _verify_label(item: _Item, written: str) -> None:
    """Refuse a row that was renamed, or sorted without its key: its figure would go to somebody else."""
    # A file that is saved in a legacy encoding has "?" for each letter that the encoding lacks.
    labels = [translate(language, item.label) for language in LANGUAGES]
    labels += [label.encode("cp1252", "replace").decode("cp1252") for label in labels]
    if plain_words(written) not in map(plain_words, labels):
        raise BadLine("its key stands for '{item}'; change nothing but the figures", item=item.label)
