# SPDX-License-Identifier: GPL-3.0-or-later
"""The columns of a table of candidates, and what their headings mean in a given election.

Spec: MAN-16
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Sequence
from dataclasses import replace
from itertools import islice
from typing import Final

from evote.errors import ParameterError
from evote.notices import collect_notices, notice
from evote.office.readers.body_names import having, name_words, named_by
from evote.office.readers.candidates.bodies import contest_name_of
from evote.office.readers.candidates.cells import file_name_in
from evote.office.readers.candidates.targets import FULL, PROPOSALS, CandidateTarget
from evote.office.readers.contest_names import id_from_cell
from evote.storage.tables.cell_shapes import ColumnSample, Sample, Shape, cell_at
from evote.storage.tables.cell_text_cleaning import clean_title
from evote.storage.tables.common_columns import FIRST_NAME, LAST_NAME, SEX
from evote.storage.tables.header import Column, Header, heading_key, heading_words
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import Faults

MAX_LISTS_BYTES: Final = 16 << 20
"""The size limit of a table of candidates."""
MAX_CANDIDATES: Final = 100_000
_UNION: Final = "syndicat|organisation( syndicale)?|etiquette( syndicale)?|(trade )?union"
LIST_COLUMNS: Final = (
    Column("contest", ("scrutin",), filled=True, similar=("ballot",), holds="group", tidy=clean_title),
    Column(
        "list",
        ("liste",),
        tidy=clean_title,
        filled=True,
        similar=("liste (de candidats|syndicale|presentee)", _UNION),
        holds="group",
    ),
    Column("name", ("list name", "nom de la liste"), optional=True, tidy=clean_title),
    Column(
        "affiliation",
        ("appartenance",),
        tidy=clean_title,
        optional=True,
        similar=("(affiliation|appartenance) syndicale", _UNION),
        possible="affili",
    ),
    Column(
        "unions",
        ("syndicats",),
        optional=True,
        similar=("repartition( des (suffrages|voix))?",),
        possible="liste commune|repartition",
    ),
    Column(
        "candidate",
        ("last name", "nom", "candidat"),
        tidy=clean_title,
        filled=True,
        similar=(*LAST_NAME.similar, "nom complet|(full|candidate) name|candidate?s|candidat e"),
        holds="name",
    ),
    replace(FIRST_NAME, tidy=clean_title),
    Column(
        "position",
        ("rank", "order", "ordre", "rang"),
        optional=True,
        filled=True,
        similar=(
            "(rang|ordre|position|place) (sur la liste|dans la liste|de presentation)|(n|no|numero) d ordre",
        ),
    ),
    Column("age", ("age rank", "rang d'âge"), optional=True),
    Column(
        "born",
        ("date of birth", "birth date", "naissance", "né(e) le", "date de naissance"),
        optional=True,
        similar=("date (de )?naiss(ance)?|nee? le|ddn|dob",),
    ),
    Column(
        "college",
        ("collège",),
        tidy=clean_title,
        optional=True,
        filled=True,
        similar=("college electoral|((n|no|numero|nom|libelle) )(d[eu] )?college",),
        possible="college",
        holds="group",
    ),
    Column(
        "seat",
        ("kind of seat", "T/S", "type de siège"),
        optional=True,
        filled=True,
        similar=("titulaires? (ou )?suppleant(s| e)?|tit supp?",),
        possible="titulaire|suppleant|^(siege|mandat|type|qualite)$",
        holds="group",
    ),
    Column(
        "seats",
        ("seats to fill", "nombre de sièges", "sièges", "sièges à pourvoir"),
        optional=True,
        similar=("nb (de )?sieges",),
    ),
    Column("bonus_seats", ("bonus seats", "bonus", "prime majoritaire"), optional=True),
    Column("reserved", ("reserved seats", "sièges réservés"), optional=True),
    Column("category", ("catégorie",), optional=True, similar=("categorie professionnelle|csp",)),
    SEX,
    Column(
        "body",
        ("organe", "instance"),
        tidy=clean_title,
        optional=True,
        similar=("((nom|libelle) de l )?instances?( concernee| representative)?",),
        holds="group",
    ),
    Column(
        "section",
        optional=True,
        similar=("(section )?discipline( section)?",),
        holds="group",
        tidy=clean_title,
    ),
    Column(
        "profession_de_foi",
        ("campaign statement", "election statement", "profession de foi"),
        optional=True,
        tidy=file_name_in,
        similar=("(fichier )?(de )?(la )?professions? de foi( pdf| fichier)?",),
    ),
)
"""The columns of a table of candidates."""
_PROPOSAL_HEADING: Final = (
    "((nom|titre|intitule|libelle) (du|de la|de l) )?"
    "(proposal|proposition|projec?t|idee|idea|resolution|motion|suggestion)s?"
)
_LIST_NAME: Final = frozenset({"name", "listname", "nomdelaliste"})
_SAMPLE_ROWS: Final = 100


def choose_columns(reader: TableReader, targets: Sequence[CandidateTarget], faults: Faults) -> list[Column]:
    """Return the columns to read, and add to the reader's choices what its headings leave open.

    Whether `contest` and `list` are required depends on the election and on the other columns.
    """

    def columns(*, contest: bool, lists: bool, by_body: bool = False) -> list[Column]:
        of_contest, of_list, *others = LIST_COLUMNS
        found = [
            replace(of_contest, optional=not contest, filled=len(targets) > 1),
            # People who stand alone must not be grouped by their union.
            replace(of_list, optional=not lists, filled=only_lists, similar=of_list.similar * lists),
            *(
                replace(column, similar=column.similar + more * (column.name == "candidate"))
                for column in others
            ),
        ]
        # A table by body may name a group on its first line only, and not every body has colleges.
        return [replace(each, filled=False) if by_body and each.holds == "group" else each for each in found]

    def first_rows(most: int = _SAMPLE_ROWS) -> Sample:
        rows = reader.open(columns(contest=False, lists=False), replace(faults, found=[]), MAX_LISTS_BYTES)
        return [cells for _, cells in islice(rows, most)]

    has_options = any(target.options for target in targets)
    more = (_PROPOSAL_HEADING, "options?") * has_options + ("name",)
    only_lists = all(target.kind for target in targets)
    if _choose_meaning_of_name(reader, first_rows(), only_lists=only_lists):
        first_rows()
    if has_options and not any(target.kind for target in targets):
        _choose_proposals_or_names(reader, targets)
    present = reader.header.positions.keys()
    by_body = _choose_bodies(reader, targets, lambda: first_rows(MAX_CANDIDATES))
    if "profession_de_foi" in reader.header.twice:
        reader.choices = {**reader.choices, "profession_de_foi": ""}
    return columns(
        contest=len(targets) > 1 and not by_body and present.isdisjoint({"college", "seat"}),
        lists=only_lists and "name" not in present,
        by_body=by_body,
    )


def _choose_bodies(
    reader: TableReader, targets: Sequence[CandidateTarget], rows: Callable[[], Sample]
) -> bool:
    """Decide whether the table names its contests by body, college and section, and return that.

    Otherwise «Instance» and «Section» only describe the election or the candidate, and are not read.
    """
    positions, names = dict(reader.header.positions), list(map(contest_name_of, targets))

    def values(*columns: str) -> set[tuple[str, ...]]:
        found = (tuple(cell_at(cells, positions.get(column)) for column in columns) for cells in rows())
        return set(filter(any, found))

    are_all_full = all(target.kind == FULL for target in targets)
    if (
        "seat" in positions
        and are_all_full
        and (any(name.section for name in names) or len(values("body")) > 1)
    ):
        # Only colleges get a second contest for their substitutes, so here the roles select nothing.
        reader.choices = {**reader.choices, "seat": ""}
        del positions["seat"]
    if "seat" in positions or not are_all_full:
        by_body = False
    elif "contest" in positions:
        # «Scrutin» may hold the bodies, or repeat what the other columns say.
        column = "body" if "body" in positions else "contest"
        by_body = (
            "section" in positions
            and any(name.section for name in names)
            and any(having("body", cell, names) for (cell,) in values("contest"))
            and all(having("body", cell, names) for (cell,) in values(column))
        )
    elif "body" not in positions:
        by_body = False
    elif len(targets) > 1:
        by_body = any(name.section for name in names) or any(
            having("body", cell, names) for (cell,) in values("body")
        )
    else:
        # Without seats, the colleges and sections of one body cannot be its contests.
        columns = ("body", "college", "section") if "seats" in positions else ("body",)
        contests = {tuple(map(name_words, cells)) for cells in values(*columns)}
        has_gaps = {"seats", "college"} <= positions.keys() and not all(
            map(all, values("college", "candidate"))
        )
        by_body = len(contests) > 1 or has_gaps
    if not by_body:
        reader.choices = {**reader.choices, "body": "", "section": ""}
    elif "contest" in positions:
        reader.choices = {
            **reader.choices,
            "contest": "",
            "body": positions.get("body", positions["contest"]),
        }
    return by_body


def names_no_known_body(reader: TableReader, targets: Sequence[CandidateTarget]) -> bool:
    """Tell whether a table has candidates, but no line that names the body or the id of one of these targets."""
    probe = replace(reader, choices={}, progress=None)
    columns = [replace(column, optional=True) for column in LIST_COLUMNS]
    try:
        with collect_notices(alone=True):
            rows = list(
                islice(probe.open(columns, Faults("{reason}", "", ""), MAX_LISTS_BYTES), MAX_CANDIDATES)
            )
    except ParameterError:
        return False  # the import itself says why
    positions = probe.header.positions
    if "list" not in positions:
        return False  # it may be another table altogether
    names = list(map(contest_name_of, targets))
    ids = {target.name.partition(".")[0] for target in targets}
    cells = {cell_at(row, positions.get(column)) for _, row in rows for column in ("body", "contest")} - {""}
    return not any(named_by(cell, names) or id_from_cell(cell) in ids for cell in cells)


def proposal_targets(header: Header, targets: Sequence[CandidateTarget]) -> set[CandidateTarget]:
    """Return the targets whose options are proposals and not people, by the draft or by the column's heading."""
    says_so = re.fullmatch(_PROPOSAL_HEADING, heading_words(header.heading_of("candidate")))
    return {target for target in targets if target.options == PROPOSALS or (target.options and says_so)}


def is_headed_as_options(header: Header) -> bool:
    """Tell whether the candidates' column is headed «Option», and so may hold anything."""
    return heading_words(header.heading_of("candidate")) in ("option", "options")


def _choose_meaning_of_name(reader: TableReader, sample: Sample, *, only_lists: bool) -> bool:
    """Decide whether a column «Name» is the list's or the person's; return whether there was one to decide on."""
    header, chosen = reader.header, set(map(heading_key, reader.choices))
    if heading_key(header.heading_of("name")) != "name" or chosen & _LIST_NAME:
        return False
    own = header.positions["name"]
    if _names_lists(header, sample, only_lists=only_lists):
        reader.choices = {**reader.choices, "name": own}
    else:
        keys = enumerate(map(heading_key, header.headings))
        others = (place for place, key in keys if place != own and key in _LIST_NAME)
        reader.choices = {**reader.choices, "name": next(others, "")}
    return True


def _names_lists(header: Header, sample: Sample, *, only_lists: bool) -> bool:
    """Tell whether the cells under «Name» are the names of lists, rather than whole or first names."""
    own, read = header.positions["name"], header.positions.get("candidate")
    is_beside_last_names = header.positions.get("first_name") == own
    if read not in (None, own) and not is_beside_last_names:
        return True  # the candidates have a column of their own
    are_no_first_names = is_beside_last_names and ColumnSample(sample, own).shape is not Shape.NAME
    if "list" not in header.positions:
        return only_lists and are_no_first_names
    by_list = defaultdict(list)
    for cells in sample:
        if label := cell_at(cells, header.positions["list"]):
            by_list[label].append(cell_at(cells, own))
    if any(len(set(names) - {""}) > 1 for names in by_list.values()):
        return False
    # Where every list has one line, another column of names may as well be the candidates'.
    if are_no_first_names or "candidate" in header.doubts:
        return True
    return any(
        len(names) > 1 or (is_beside_last_names and heading_key(names[0]) == heading_key(label))
        for label, names in by_list.items()
    )


def _choose_proposals_or_names(reader: TableReader, targets: Sequence[CandidateTarget]) -> None:
    """If a table has proposals and names, choose the proposals, unless the names are headed as candidates."""
    header, chosen = reader.header, set(map(heading_words, reader.choices))
    places = [
        place
        for place, heading in enumerate(header.headings)
        if re.fullmatch(f"{_PROPOSAL_HEADING}|options?", heading_words(heading))
        # A column of 1, 2, 3 or A, B, C only numbers them.
        and not all(re.fullmatch("[0-9]*|[A-Z]", "".join(row[place : place + 1])) for row in reader.preview)
    ]
    if not places or (read := header.positions.get("candidate")) is None:
        return
    if read not in places and chosen.isdisjoint({"candidate", "candidat", "nom", "last name"}):
        other = places[0]
        if "candidat" not in heading_words(header.headings[read]) or all(
            target.options == PROPOSALS for target in targets
        ):
            read, other = other, read
            reader.choices = {**reader.choices, "candidate": header.headings[read]}
        notice(
            "The options were read from {heading!r}; if the vote is on {other!r}, choose that column instead.",
            heading=header.headings[read],
            other=header.headings[other],
        )
    if read in places:
        reader.choices = {**reader.choices, "first_name": ""}
