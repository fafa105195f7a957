# SPDX-License-Identifier: GPL-3.0-or-later
"""Eligibility rules: every line of the voter guide's annex, and values that no rule covers (BOX-1)."""

from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from evote import Office
from evote._core.manifest.hospital_election_drafts import cspm_2024
from evote.errors import ParameterError
from evote.office import EligibilityRules, read_roll
from evote.office.readers.contest_names import find_college
from evote.office.readers.roll.eligibility_rules import MAX_RULES_BYTES
from evote.office.setup.roll_details import read_applied_rules
from evote.storage import MemoryStorage
from evote.storage.tables.people.stray_rows import is_total_row
from evote.storage.tables.reading import TableReader
from support.small_election import make_draft

CSPM, ANNEX, SMALL = cspm_2024(1_900_000_000), EligibilityRules.of_cspm_2024(), make_draft()
PH, HU, CONTRACT = "cspm-2 csn-ph-chirurgie cd-chirurgie", "cspm-1 csn-hu-chirurgie", "cspm-3"
BALLOTS = {"PH": PH, "PU-PH": HU, "Praticien contractuel": CONTRACT}
LEAVES = (
    "de maladie",
    "de longue maladie",
    "de longue durée",
    "parental",
    "annuel",
    "de proche aidant",
    "de maternité",
    "d'adoption",
    "maladie ordinaire",
    "longue maladie",
    "de présence parentale",
    "pour proches aidant",
    "maternité",
    "adoption",
)
HOSTS = ("Etat", "Collectivité territoriale", "Autorité indépendante")
OTHER_CONTRACTS = (
    "Praticien associé",
    "PADHUE",
    "Enseignant et hospitalier temporaire",
    "Enseignant et hospitalier non titulaire",
)
CASES = {
    "PH titulaire;Activité": PH,
    "PH probatoire;Activité": PH,
    "MCU-PH;Activité": HU,
    **{f"{category};Activité": CONTRACT for category in OTHER_CONTRACTS},
    "PH;Retraité": "Retraite",
    "PH;Disponibilité": "Disponibilité",
    "PU-PH;Retraitée": "Retraite",
    "PU-PH;Disponibilité": "Disponibilité",
    "MCU-PH;Stagiaire": "MCU-PH stagiaire",
    "MCU-PH stagiaire;Activité": "MCU-PH stagiaire",
    "PU-PH;Surnombre": "Maintien en surnombre universitaire",
    "PU-PH;Nomination dans l'intérêt du service": "Nomination dans l’intérêt du service",
    "Praticien contractuel;Retraite": "Retraite sans cumul emploi-retraite",
    "Praticien contractuel;Cumul emploi-retraite": CONTRACT,
    **{f"{who};Mis à disposition;50 %;{host}": BALLOTS[who] for who in ("PH", "PU-PH") for host in HOSTS},
    **{f"PH;Mis à disposition;60%;{host}": "csn-ph-chirurgie cd-chirurgie" for host in HOSTS},
    **{f"PU-PH;Mis à disposition;60;{host}": "csn-hu-chirurgie" for host in HOSTS},
    **{f"{who};Mis à disposition;60 %;Établissement de santé": BALLOTS[who] for who in ("PH", "PU-PH")},
    **{
        f"{who};{position}": BALLOTS[who]
        for who in BALLOTS
        for position in ("En activité", "Détachement", "En détachement")
    },
    **{f"{who};Congé {leave}": BALLOTS[who] for who in BALLOTS for leave in LEAVES},
    **{f"{who};Congé de changement de spécialité": BALLOTS[who] for who in ("PH", "Praticien contractuel")},
    **{
        f"{who};{past}": BALLOTS[who]
        for who in ("PH", "PU-PH")
        for past in ("Recul de limite d'âge", "Prolongation d'activité", "recul", "prolongation")
    },
    "PH;Recherche d'affectation": PH,
    "PU-PH;Délégation": HU,
    "PU-PH;Mission temporaire": HU,
}


def by_annex(cells: str, discipline: str = "Chirurgie et odontologie") -> str:
    """Return a person's ballots, or why they have none."""
    header = "Matricule;Nom;Discipline;Statut;Position;Quotité de mise à disposition;Organisme d'accueil"
    found = read_roll(f"{header}\n1;A;{discipline};{cells}\n2;B;;PADHUE;Activité\n", CSPM, ANNEX)
    return (
        found.excluded[0].reason
        if found.excluded
        else " ".join(slot.contest for slot in found.roll.entries[0].slots)
    )


@pytest.mark.parametrize("cells", CASES)
def test_annex_gives_ballots_or_reason(cells: str) -> None:
    assert by_annex(cells) == CASES[cells]


def test_csn_has_a_section_for_each_of_seven_disciplines() -> None:
    names = (
        "Médecine",
        "PSYCHIATRIE",
        "chirurgie",
        "Radiologie",
        "Biologie",
        "Anesthésie-réanimation",
        "Pharmacie",
    )
    found = [by_annex("PU-PH;Activité", name).split()[1] for name in names]
    assert found == [contest.id for contest in CSPM.contests if contest.id.startswith("csn-hu")]
    with pytest.raises(ParameterError, match="no section of csn-hu 'Médecine nucléaire'"):
        by_annex("PU-PH;Activité", "Médecine nucléaire")


@pytest.mark.parametrize(
    ("cells", "named"),
    [
        ("Interne;Activité", "Catégorie = 'Interne'"),
        ("PH;Suspendu", "Position = 'Suspendu'"),
        ("PH;", "Position = ''"),
        ("PADHUE;Disponibilité", "Catégorie = 'PADHUE', Position = 'Disponibilité'"),
        ("PH;Mise à disposition;;État", "Quotité de mise à disposition = ''"),
        (
            "PH;Mise à disposition;0,6;État",
            "Quotité de mise à disposition = '0,6', which is not written like",
        ),
        ("PH;Mise à disposition;60;Ministère", "Organisme d’accueil = 'Ministère'"),
    ],
)
def test_value_that_no_rule_covers_is_named(cells: str, named: str) -> None:
    with pytest.raises(ParameterError, match=f"line 2: no rule covers {named}"):
        by_annex(cells)


def electors(rules: str, *values: str) -> list[str]:
    table = [{"voter_id": number, "name": f"[{value}]", "X": value} for number, value in enumerate(values)]
    return [
        voter.name[1:-1]
        for voter in read_roll(table, SMALL, EligibilityRules.read(f"X,Ballots\n{rules}\n")).roll.entries
    ]


def test_unknown_value_does_not_slip_past_an_exclusion_and_is_named_once() -> None:
    with pytest.raises(ParameterError, match=r"imported: voter '0': no rule covers X = 'Stage'\.$"):
        electors("Stagiaire,none\nCDI,board", *["Stage"] * 2000)
    assert electors("Stagiaire,none\n*,board", "STAGIAIRES", "CDI") == ["CDI"]


def test_conditions_compare_numbers_and_dates() -> None:
    assert electors(">= 3 et < 12,board\n<3;≥12,none", "2,9", "3", "12") == ["3"]
    assert electors("(vide),board\n>= 01/03/2020,board\n,none", "", "2020-03-01", "29/02/2020") == [
        "",
        "2020-03-01",
    ]
    assert electors("DES chirurgie,board\n*,none", "DES de chirurgie", "DU chirurgie") == ["DES de chirurgie"]
    assert electors("A+,board\nA,none", "A", "A+") == ["A+"]


def test_rule_sets_the_section_or_leaves_the_ballots_to_the_row() -> None:
    rules = EligibilityRules.read("Site;Scrutins;Section;Remarks\nLille;council;North;vu\nNice;tous\n")
    table = TableReader(b"id,nom,Lieu,scrutins\n1,A,Lille,board\n2,B,Nice,board\n", {"Site": "Lieu"})
    first, second = read_roll(table, SMALL, rules).roll.entries
    assert [(slot.contest, slot.section) for slot in (*first.slots, *second.slots)] == [
        ("council", "north"),
        ("board", "france"),
    ]


@pytest.mark.parametrize(
    ("rules", "cause"),
    [
        ("a,", "line 2: it names no ballot"),
        ("a,bord", "did you mean 'board'"),
        ("> beaucoup,board", "no comparison"),
        ("", "no rule"),
        ("a,none", "exclude everybody"),
        pytest.param("a,board\n" * 2001, "more than 2000", id="many"),
        pytest.param(" " * MAX_RULES_BYTES, "exceeds the limit", id="large"),
    ],
)
def test_bad_rules_are_refused_with_their_cause(rules: str, cause: str) -> None:
    with pytest.raises(ParameterError, match=cause):
        electors(rules, "a")


@given(st.text("<>=;*%0159,./ aé(", max_size=12), st.text("%0159,./ aé-", max_size=10))
def test_any_condition_admits_a_person_or_is_refused(condition: str, value: str) -> None:
    try:
        found = electors(f'"{condition}",board', value)
    except ParameterError as error:
        found = [error]
    assert len(found) == 1


def test_applied_rules_are_kept_until_another_roll_is_imported() -> None:
    office = Office.create(MemoryStorage(), CSPM)
    office.import_roll(read_roll("id;nom;statut;position\n1;A;PADHUE;activité\n", CSPM, ANNEX))
    assert read_applied_rules(office.folder).rules == ANNEX.rules
    assert ANNEX.rules[0].ballot_titles(CSPM)[1:] == [
        "Commission statutaire nationale (CSN)",
        "Conseil de discipline (CD)",
    ]
    office.import_roll("id;nom;scrutins\n1;A;cspm-1\n")
    assert read_applied_rules(office.folder) is None


def test_college_is_found_by_number_or_name_but_not_by_a_part_of_its_name() -> None:
    colleges = ("1er collège : non cadres", "2e collège (cadres)")
    found = [
        find_college(cell, colleges)
        for cell in ("1", "Premier collège", "CADRE", "02", "non", "collège", "1 cadres")
    ]
    assert found == [colleges[0]] * 2 + [colleges[1]] * 2 + [None] * 3


def test_total_row_is_told_from_a_person() -> None:
    def is_total(line: str) -> bool:
        return is_total_row(dict(zip(("voter_id", "name", "first_name"), line.split(";"), strict=False)))

    assert all(
        map(
            is_total,
            ("Total;3", "3;TOTAL", "3;Sous-total Cadres", "Total Cadres;12", "Nombre;3", "12;Total Cadres;"),
        )
    )
    assert not any(map(is_total, ("7;Total Immobilier", "7;Somme;Ada", "NB-12;Roy", "7;7")))


def test_footer_is_no_elector_but_a_person_called_total_is() -> None:
    assert all(is_total_row({"name": name}) for name in ("2 adhérents", "Édité le 12/03/2026", "Page 1/1"))
    assert not is_total_row({"voter_id": "NB 12", "name": "Total", "first_name": "Jean"})
    table = "id,name,given name,contests,college,college\n1,Total SA,,board,#N/A\n2,Ann Lee,Ann,board\n"
    assert [voter.name for voter in read_roll(table, SMALL).roll.entries] == ["Total SA", "Ann Lee"]


@pytest.mark.parametrize(
    "rules",
    ["Statut;Motif;Scrutins\nAbsent;Maladie;board\nAbsent;Départ;aucun\n", "Section;Scrutins\nJudo;board\n"],
)
def test_outcome_column_that_was_meant_as_a_condition_is_refused(rules: str) -> None:
    with pytest.raises(ParameterError, match="are no conditions"):
        EligibilityRules.read(rules).verify_contests(SMALL)


def test_exceptions_match_only_the_people_named_and_are_not_published(
    said,
) -> None:
    rules = EligibilityRules.read(
        "Matricule,Nom,Badge,Ballots\n1,,,none\n,Martin,,none\n,,b2,none\n,,*,board\n"
    )
    found = read_roll(
        "id,nom,badge\n" + "".join(f"00{number},Martins,b{number}\n" for number in range(9)), SMALL, rules
    )
    assert ([person.voter for person in found.excluded], found.rules.rules) == (
        ["001", "002"],
        rules.rules[3:],
    )
    assert "not in the table: martin." in said()


def test_date_may_be_far_ahead_but_its_century_is_not_guessed(time_machine) -> None:
    time_machine.move_to(1_800_000_000)
    assert electors("> 01/01/2027,board\n,none", "31/12/9999", "01/02/64") == ["31/12/9999"]
    with pytest.raises(ParameterError, match="not written like"):
        electors("> 01/01/2027,board\n,none", "01/02/35")


def test_empty_leaving_date_is_covered_by_any_value_and_a_garbled_one_is_not() -> None:
    staff, rules = "id;nom;sortie\n1;A;\n2;B;01/01/2020\n", "sortie;scrutins\n< 27/12/2026;aucun\n{};cspm-3\n"
    with pytest.raises(ParameterError, match=r"write \(empty\)"):
        read_roll(staff, CSPM, EligibilityRules.read(rules.format(">= 27/12/2026")))
    covering = EligibilityRules.read(rules.format("*"))
    assert [person.voter for person in read_roll(staff, CSPM, covering).excluded] == ["2"]
    with pytest.raises(ParameterError, match="not written like"):
        read_roll(staff + "3;C;juin\n", CSPM, covering)
