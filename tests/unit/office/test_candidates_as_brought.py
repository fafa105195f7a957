# SPDX-License-Identifier: GPL-3.0-or-later
"""MAN-16: which lines and cells of a table become candidates, and on which lists."""

from __future__ import annotations

import pytest

from evote import Office
from evote._core.manifest.templates import works_council
from evote.errors import ParameterError
from evote.notices import collect_notices
from evote.office.readers.candidates.table import read_candidates
from evote.office.readers.candidates.targets import CandidateTarget
from evote.storage import MemoryStorage
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import Faults
from support.spreadsheets import TABLES

PEOPLE = CandidateTarget("chair", ("Chair",), "All", "", "people")
PROPOSALS = CandidateTarget("works", ("Works",), "All", "", "proposals")
LISTS = CandidateTarget("full", ("Titulaires",), "All", "full")
SUBSTITUTES = CandidateTarget("substitutes", ("Suppléants",), "All", "substitutes")


def read(text, *targets, independents="", **options):
    """Return each list's name and candidates, and the lines in doubt."""
    data = text if isinstance(text, bytes) else text.encode()
    reader, faults = TableReader(data, **options), Faults("{reason}", "", "")
    with collect_notices():
        table = read_candidates(reader, targets, faults, independents=independents)
    faults.refuse_if_any()
    lists = [entered for contest in table.values() for entered in contest.lists.values()]
    return (
        [f"{entered.texts['name']}: {', '.join(entered.people.values())}" for entered in lists],
        {noted.line: noted.reason for noted in reader.lines.doubts},
    )


@pytest.mark.parametrize(
    ("text", "lists"),
    [
        ("List,Name\nSud,Ada Roy\nSud,Bo Li\n", ["Sud: Ada Roy, Bo Li"]),
        ("Union,Name\nSud,Ada Roy\nEst,Bo Li\n", ["Sud: Ada Roy", "Est: Bo Li"]),
        ("List,Name,Surname\nSud,Ada,Roy\nEst,Bo,Li\n", ["Sud: Ada Roy", "Est: Bo Li"]),
        ("Name,List name,Vorname\nRoy,Sud,Ada\n", ["Sud: Ada Roy"]),
        ("List,Name,Surname\na,Sud,Roy\na,,Li\n", ["Sud: Roy, Li"]),
        ("List,Name,Last name\na,Liste A,Roy\n", ["Liste A: Roy"]),
        ("Name,Candidate\nSud,Ada Roy\nSud,Bo Li\n", ["Sud: Ada Roy, Bo Li"]),
        ("Liste;Candidat;Prénom\nSud;ROY Ada;Ada\n", ["Sud: Ada ROY"]),
        ("List,Voornaam,Tussenvoegsel,Achternaam\nSud,Sanne,de,Vries\n", ["Sud: Sanne de Vries"]),
    ],
)
def test_names_are_whole_and_told_from_the_names_of_lists(text, lists):
    assert read(text, LISTS) == (lists, {})


def test_names_of_lists_never_stand_in_for_candidates_under_an_unknown_heading():
    with pytest.raises(ParameterError, match="no column candidate"):
        read("list,name,who\na,Liste Sud,Ada Roy\nb,Liste Est,Bo Li\n", LISTS)


def test_lists_without_headings_keep_their_first_line():
    text = "Sud;Roy;Ada\nSud;Li;Bo\n"
    with pytest.raises(ParameterError, match="column"):
        read(text, LISTS)
    choices = {"list": "A", "candidate": "B", "first_name": "C"}
    assert read(text, LISTS, choices=choices, no_header=True) == (["Sud: Ada Roy, Bo Li"], {})


@pytest.mark.parametrize(
    ("more", "doubts"),
    [
        ("\nListe arrêtée au 31/12/2026\n", {5: "footer"}),
        ("\nRetraits\nPrénom;Nom;Motif\nCy;Lys;départ\n", {7: "second_table"}),
    ],
)
def test_what_follows_the_table_is_left_out_and_named(more, doubts):
    assert read("Nom;Prénom\nRoy;Ada\nLi;Bo\n" + more, PEOPLE) == (
        ["Ada Roy: Ada Roy", "Bo Li: Bo Li"],
        doubts,
    )


@pytest.mark.parametrize(
    "text", ["Prénom;Nom\nAda;Roy\nBo;Li\nTotal;2\n", "Candidat\nAda Roy\nBo Li\nTotal candidats\n"]
)
def test_total_is_refused(text):
    with pytest.raises(ParameterError, match="line 4: it looks like a total"):
        read(text, PEOPLE)


@pytest.mark.parametrize(
    ("text", "line"),
    [
        ("Liste;Nom;Prénom\nSud;Sortants;\nSud;Roy;Ada\nSud;Li;Bo\n", 2),
        ("Liste;Nom\nSud;Ada Roy\nSud;Bo Li\n\nFait à Brest;Le secrétaire\n", 5),
    ],
)
def test_heading_or_footer_is_named_although_it_fills_the_column_of_lists(text, line):
    assert read(text, LISTS)[1] == {line: "unlike"}


def test_struck_candidate_is_named_and_can_be_left_out():
    data = (TABLES / "roll-struck-through.xlsx").read_bytes()
    options, doubts = read(data, PEOPLE)
    assert (len(options), list(doubts.values())) == (4, ["struck"])
    assert len(read(data, PEOPLE, skip_hidden=True)[0]) == 3


def test_double_is_somebody_who_stands_twice_in_one_contest():
    text = "Scrutin;Liste;Nom\nTitulaires;Sud;Ada Roy\nSuppléants;Sud;Ada Roy\nfull;Est;ROY Ada\n"
    assert read(text, LISTS, SUBSTITUTES)[1] == {4: "double"}


def test_kept_double_needs_no_second_flag():
    office = Office.create(MemoryStorage(), works_council(1_900_000_800))
    data = b"contest,list,candidate,age\ntitulaires,Sud,Ada Roy,1\ntitulaires,Est,Ada Roy,2\n"
    with pytest.raises(ParameterError, match="appears twice"):
        office.import_lists(data)
    assert len(office.import_lists(TableReader(data, keep_lines=[3])).contests["titulaires.listes"]) == 2


@pytest.mark.parametrize(
    ("text", "targets", "number"),
    [
        ("Proposition\nSalle Verte\nSalle Bleue\nTotal 2\n2027\n\nFête en 2027\n", [PEOPLE], 5),
        ("Option\nLe Mans\nSaint Malo\nLa Baule\nBrest\n", [PEOPLE], 4),
        ("Scrutin;Nom;Prénom\nChair;Roy;Ada\nChair;Li;Bo\nWorks;Page 2;\n", [PEOPLE, PROPOSALS], 3),
        ("Nom;Prénom\nRoy;Ada\nLi;Bo\n\nNessuno dei candidati;\n", [PEOPLE], 3),
    ],
)
def test_options_that_are_no_people_are_not_judged_as_people(text, targets, number):
    options, doubts = read(text, *targets)
    assert (len(options), doubts) == (number, {})


@pytest.mark.parametrize(
    "label", ["Candidat libre", "SANS ETIQUETTE", "Indépendant(e)", "Non syndiquée", "Aucun", "Independent"]
)
def test_independents_stand_alone_unless_told_otherwise(label):
    text = f"Syndicat;Rang;Nom\n{label};1;Ada Roy\n{label};1;Bo Li\n"
    assert read(text, LISTS)[0] == ["Ada Roy: Ada Roy", "Bo Li: Bo Li"]
    together = read(text.replace("1;Bo", "3;Bo"), LISTS, independents="together")
    assert together[0] == [f"{label}: Ada Roy, Bo Li"]


@pytest.mark.parametrize(
    ("text", "lists"),
    [
        ("Liste;Nom\nSans étiquette;Roy\n", ["Sans étiquette: Roy"]),
        ("Liste;Nom\nListe libre;Roy\nListe libre;Li\n", ["Liste libre: Roy, Li"]),
        ("Liste;Nom\nIndépendants;Roy\nIndépendants;Li\n", ["Indépendants: Roy, Li"]),
        ("Liste;Rang;Nom\nLibres;2;Roy\nLibres;1;Li\n", ["Libres: Li, Roy"]),
        ("Liste;Nom de la liste;Nom\nlibre;Avenir;Roy\nlibre;;Li\n", ["Avenir: Roy, Li"]),
        ("Liste;Syndicat;Nom\nAvenir;Sans étiquette;Roy\nAvenir;Sans étiquette;Li\n", ["Avenir: Roy, Li"]),
    ],
)
def test_list_without_a_union_stays_a_list(text, lists):
    assert read(text, LISTS)[0] == lists


def test_added_independent_does_not_join_an_earlier_one():
    office = Office.create(MemoryStorage(), works_council(1_900_000_800))
    for name in ("Ada Roy", "Bo Li", "Bo Li"):
        found = office.import_lists(f"contest,list,candidate,age\ntitulaires,Libre,{name},1\n", add=True)
    lists = found.contests["titulaires.listes"]
    assert [(each.name, each.affiliation, len(each.candidates)) for each in lists] == [
        ("Libre", "Libre", 1),
        ("Bo Li", "Libre", 1),
    ]


@pytest.mark.parametrize(
    ("heading", "people", "is_doubted"),
    [
        ("", "Eve;Adam Dan;Blum Cy;Évin Bo;Fay Ada;Roy", True),
        ("", "Ada;Roy Bo;Adam Cy;Fay Dan;Blum Eve;Évin", True),
        ("", "Eve;Adam Dan;Blum Cy;Roy Bo;Fay Ada;Évin", False),
        ("", "Eve;Adam Dan;Blum Cy;Évin Bo;Fay", False),  # one list of four in 24 is so by chance
        (";Rang", "Eve;Adam;2 Dan;Blum;1 Cy;Évin;3 Bo;Fay;5 Ada;Roy;4", False),
    ],
)
def test_list_that_looks_sorted_by_name_is_doubted_unless_it_has_positions(heading, people, is_doubted):
    text = f"Liste;Prénom;Nom{heading}\n" + "".join(f"Sud;{person}\n" for person in people.split())
    with collect_notices() as noticed:
        read_candidates(TableReader(text.encode()), [LISTS], Faults("{reason}", "", ""))
    assert any("alphabetical order" in sentence for sentence in noticed.sentences) == is_doubted


@pytest.mark.parametrize(
    ("people", "is_doubted"),
    [
        ("Eve Adam,Dan Blum,Cy Évin,Bo Fay,Zoé Le Roy,Ada Roy", True),
        ("Eve Adam,Dan Blum,Cy Évin,Anne Marie Fay,Bo Gal,Ada Roy", True),
        ("Eve Adam,Jean-Luc Blum,Cy de Vries,Bo Fay,Zoé Gal,Ada Roy", True),
        ("Eve Adam,Dan Blum,Cy Évin,Bo Fay,Ada Roy", False),  # one of two such lists is so once in 60
        ("Eve Adam,Dan Blum,Cy Roy,Bo Fay,Zoé Gal,Ada Évin", False),
    ],
)
def test_one_sorted_list_among_others_is_named_even_if_its_names_are_in_one_cell(people, is_doubted):
    text = "Liste;Nom\nNord;Pia Tur\nNord;Max Ito\nNord;Uma Sen\n"
    text += "".join(f"Sud;{person}\n" for person in people.split(","))
    with collect_notices() as noticed:
        read_candidates(TableReader(text.encode()), [LISTS], Faults("{reason}", "", ""))
    found = [sentence for sentence in noticed.sentences if "alphabetical order" in sentence]
    assert [("Sud" in sentence, "Nord" in sentence) for sentence in found] == [(True, False)] * is_doubted


def test_two_spellings_of_one_list_are_both_shown_once():
    with pytest.raises(ParameterError) as refusal:
        read("Liste;Candidat\nChêne;Ada Roy\nChène;Bo Li\n", LISTS)
    assert [str(refusal.value).count(name) for name in ("Chêne", "Chène")] == [1, 1]


def test_empty_cell_in_an_agenda_is_an_empty_line():
    treasurer = CandidateTarget("treasurer", ("Treasurer",), "All", "", "people")
    text = 'Chair:\r\nAda Roy\r\n""\r\nTreasurer:\r\nCy Fay\r\n'
    assert read(text, PEOPLE, treasurer) == (["Ada Roy: Ada Roy", "Cy Fay: Cy Fay"], {})
