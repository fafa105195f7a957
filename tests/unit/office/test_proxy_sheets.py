# SPDX-License-Identifier: GPL-3.0-or-later
"""A table of proxies gives the right proxies, or names its lines and columns (PRX-2)."""

from __future__ import annotations

import pytest

from evote._core.record.roll import RegisteredVoter
from evote.errors import ParameterError
from evote.notices import collect_notices
from evote.office.readers.proxies.table import read_proxy_table
from evote.storage.tables.flag_hints import flag_hints
from evote.storage.tables.line_report import LineReason
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import Faults

NAMES = ("Maëlle Aubert", "Yanis Benali", "Odile Carrel", "Félix Dumas", "Paul Aubert", "Mme Zoé Roy")
VOTERS = [RegisteredVoter(f"00{41 + at}", name, ()) for at, name in enumerate(NAMES)]
NUMBERED_FROM_1 = [RegisteredVoter(str(at), name, ()) for at, name in enumerate(NAMES, 1)]


def read(text, voters=VOTERS, **options):
    """Return the proxies as "41>42", or else the refusal; and the reader. A slash ends a line."""
    reader, faults = (
        TableReader(text.replace(" / ", "\n").encode(), **options),
        Faults("{reason}", "PRX-2", "proxies"),
    )
    try:
        with collect_notices():
            proxies = read_proxy_table(reader, voters, faults)
        faults.refuse_if_any()
    except ParameterError as error:
        return str(error), reader
    return " ".join(f"{int(giver)}>{int(holder)}" for _, giver, holder in proxies), reader


@pytest.mark.parametrize(
    "text",
    [
        "N° mandant;Nom mandant;N° mandataire;Nom mandataire / 0041;Maëlle Aubert;0042;Yanis Benali",
        "N° mandant;Nom mandant;N° mandataire;Nom mandataire / 41;Maëlle Aubert;42;M. BENALI Yanis",
        "N° mandant;Nom mandant;N° mandataire;Nom mandataire / 0041;Mme Aubert;0042;Y. Benali",
        "N° mandant;Nom mandant;N° mandataire;Nom mandataire / ;Maëlle Aubert;0042;",
        "Mandant;Mandataire / Maëlle Aubert (0041);0042 - Yanis Benali",
        "Giver;Holder / Ms. Maëlle Aubert;Prof. Dr Yanis Benali",
        "Mandant;Mandataire / Madame AUBERT, Maëlle;M.Yanis Benali",
        "Mandant;Prénom;Mandataire;Prénom / Aubert;Maëlle;Benali;Yanis",
        "Civilité;Nom;Prénom;Nom du mandataire;Prénom / Mme;Aubert;Maëlle;M. Benali;Yanis / M.;Benali;Yanis;;",
        "Nom;Prénom;Présent;Représenté;Représenté par;Signature / Aubert;Maëlle;non;oui;Yanis Benali;Yanis Benali",
        "Name;Surname;Present;Proxy;Proxy holder / Maëlle;Aubert;;yes;Yanis Benali / Yanis;Benali;yes;;",
        "Nom;Prénom;Représenté;Mandataire / Aubert;Maëlle;;Yanis Benali / Benali;Yanis;;aucun",
        "Nom;Prénom;Pouvoir reçu de;Pouvoir donné à / Benali;Yanis;Maëlle Aubert; / Aubert;Maëlle;;Yanis Benali",
        "Nom;Prénom;A donné pouvoir à;A reçu pouvoir de / Aubert;Maëlle;Yanis Benali; / Benali;Yanis;;Maëlle Aubert",
        "Member;Proxy given to;Proxy received from / Maëlle Aubert;Yanis Benali; / Yanis Benali;;Maëlle Aubert",
        "Nom;Prénom;Mandant / Aubert;Maëlle; / Benali;Yanis;Maëlle Aubert",
        "Nom;Prénom;Procuration (nom) / Aubert;Maëlle;Yanis Benali / Benali;Yanis;",
        "Matricule;N° mandataire;Nom mandataire / 0041;0042;Yanis Benali / 0043;;#N/A",
        "Mandant;Mandataire / N°;N° / 0041;0042",
        "N° mandant;Représenté;Pouvoir reçu de;Mandataire / 0041;Maëlle Aubert;Maëlle Aubert;0042",
        "Représenté;N° mandataire;Prénom;Nom / Maëlle Aubert;0042;Maëlle;Aubert",
        "Mandant;Nom mandataire;Mandataire;Prénom mandataire / 0041;Benali;Yanis Benali;Yanis",
        "Nom;Prénom;Donné à / Aubert;Maëlle;Yanis Benali / Benali;Yanis;Présent",
        "Matricule;Pouvoir / 0041;0042 / 0042;",
        "Qui;Mandataire désigné / Maëlle Aubert;Yanis Benali",
        "Mandataire;;;Mandant;; / N°;Nom;Prénom;N°;Nom;Prénom / 0042;Benali;Yanis;0041;Aubert;Maëlle",
        "Pouvoirs, AG /  / Giver;;Proxy holder;;Date / First name;Last name;First name;Last name; / Maëlle;Aubert;Yanis;Benali;1/6/27",
        "Adhérent;;Pouvoir donné à; / Nom;Prénom;Nom;Prénom / Aubert;Maëlle;Benali;Yanis / Benali;Yanis;;",
        "Nom;Prénom;Pouvoir; / ;;donné à;reçu de / Aubert;Maëlle;Yanis Benali; / Benali;Yanis;;Maëlle Aubert",
        "Président;Félix Dumas / Mandant;Mandataire / Maëlle Aubert;Yanis Benali / Total;1 /  / Fait le 31/12/2026",
    ],
)
def test_usual_sheets_give_their_proxy_without_a_question(text):
    found, reader = read(text)
    assert (found, reader.is_unclear, reader.lines.doubts) == ("41>42", False, [])


@pytest.mark.parametrize(
    ("text", "proxies"),
    [
        ("Nom;Prénom;Pouvoir / Aubert;Maëlle;Paul Aubert", "41>45"),
        ("Nom;Prénom;Mandataire;Prénom / Aubert;Maëlle;Aubert;Paul", "41>45"),
        ("Prénom;Nom;Mandataire;Prénom / Maëlle;Aubert;Aubert;Paul", "41>45"),
        ("Nom;Prénom;N° mandataire / Aubert;Maëlle;0045", "41>45"),
        ("Nom;Pouvoir donné à;Pouvoir reçu de / Maëlle Aubert;0042;0043", "41>42 43>41"),
        ("Mandant;Mandataire / Zoé Roy;Yanis Benali", "46>42"),
        ("Nom;Pouvoirs reçus / Yanis Benali;Maëlle Aubert et Odile Carrel / Félix Dumas;", "41>42 43>42"),
        ('Mandataire;Mandants / Yanis Benali;"Maëlle Aubert\nOdile Carrel"', "41>42 43>42"),
        ("Nom;Pouvoir donné à;Pouvoir reçu de / Maëlle Aubert;0042; / Félix Dumas;;0043", "41>42 43>44"),
    ],
)
def test_relatives_and_several_givers_are_told_apart(text, proxies):
    assert read(text)[0] == proxies


@pytest.mark.parametrize(
    "text",
    [
        "N°;Nom;Voix;Représenté;Mandataire / 1;Maëlle Aubert;1;1;Yanis Benali / 2;Yanis Benali;2;0; / 3;Paul Aubert;1;0;",
        "giver,holder,votes / 1,2,1",
        "Mandant;Lot;Mandataire / Maëlle Aubert;1;Yanis Benali / Maëlle Aubert;3;Yanis Benali",
        "Nom;Pouvoir;Mandataire / Maëlle Aubert;1;2 / Total;1;1",
    ],
)
def test_counts_are_not_taken_for_small_ids(text):
    assert read(text, NUMBERED_FROM_1)[0] == "1>2"


@pytest.mark.parametrize(
    "text",
    [
        "N° mandant;Nom mandant;Mandataire / 0043;Yanis Benali;0041",
        "Mandant;N° mandataire;Nom mandataire;Prénom mandataire / 0041;0043;Benali;Yanis",
        "Mandant;Mandataire;Nom du mandataire / 0041;0043;Yanis Benali",
        "Mandant;Numéro d’adhérent du mandataire;Mandataire / 0041;0043;Yanis Benali",
        "N° mandant;Nom;N° mandataire;Nom / 0041;Maëlle Aubert;0043;Yanis Benali",
        "N°;Mandant;N°;Mandataire / 0041;Maëlle Aubert;0043;Yanis Benali",
        "Matricule;Nom;Prénom;Pouvoir donné à / 0043;Benali;Yanis;Maëlle Aubert",
        "N°;Nom;Prénom;Pouvoir / 0043;Benali;Yanis;Maëlle Aubert",
        "Mandant;Mandataire / 0041;Yanis Benali (0043)",
        "Mandant;;Mandataire; / N°;Nom;N°;Nom / 0041;Maëlle Aubert;0043;Yanis Benali",
    ],
)
def test_number_and_name_must_agree(text):
    assert f"line {text.count(' / ') + 1}: 0043 is Odile Carrel, not Yanis Benali" in read(text)[0]


@pytest.mark.parametrize(
    ("holder", "said"),
    [
        ("42;", "'42' is not on the roll; did you mean 0042 (Yanis Benali)?"),
        (";M. Benali", "did you mean 0042"),
        ("0099;Yanis Benali", "'0099' is not on the roll"),
        (";y@x.org", "'y@x.org' is not on the roll; name electors by number or by whole name"),
        ("43;Yanis Benali", "did you mean 0043 (Odile Carrel)?"),
        ("0043;Benali", "0043 is Odile Carrel, not Benali"),
        ("0043;Ali Inconnu", "0043 is Odile Carrel, not Ali Inconnu"),
        ("0045;Maelle Auber", "0045 is Paul Aubert, not Maelle Auber"),
    ],
)
def test_likely_elector_is_named_but_never_assumed(holder, said):
    assert said in read(f"Mandant;N° mandataire;Nom mandataire / 0044;{holder}")[0]


def test_misspelt_name_beside_its_number_is_read_in_doubt():
    text = "Mandant;N° mandataire;Nom mandataire / 0041;0042;Yannis Benali"
    found, reader = read(text)
    assert (found, [noted[:2] for noted in reader.lines.doubts]) == ("41>42", [(2, LineReason.OTHER_NAME)])
    assert read(text, keep_lines=[2])[1].lines.doubts == []


@pytest.mark.parametrize(
    "text",
    [
        "Maëlle Aubert;Yanis Benali / Odile Carrel;Félix Dumas",
        "Pouvoirs /  / 0041;Aubert;Maëlle;0042;Benali;Yanis / 0043;Carrel;Odile;0044;Dumas;Félix",
        "Aubert,Maëlle,Yanis Benali / Benali,Yanis, / Carrel,Odile,Félix Dumas",
        "Nom;Prénom;Nom;Prénom / Aubert;Maëlle;Benali;Yanis / Carrel;Odile;Dumas;Félix",
        "Nom;Parrain / Maëlle Aubert;Yanis Benali / Odile Carrel;Félix Dumas",
        "Nom;Représenté / Maëlle Aubert;Yanis Benali / Odile Carrel;Félix Dumas",
    ],
)
def test_who_gives_is_asked_where_no_heading_tells_and_one_choice_settles_it(text):
    _, reader = read(text)
    assert "--column giver=" in str(next(flag_hints(reader)))
    assert read(text, choices={"giver": "A"})[0] == "41>42 43>44"
    assert read(text, choices={"holder": "A"})[0] == "42>41 44>43"


def test_numbers_are_compared_with_names_in_chosen_columns_too():
    text = "0041;Maëlle Aubert;0043;Yanis Benali"
    assert "0043 is Odile Carrel" in read(text, choices={"giver": "A", "holder": "C"})[0]
    assert "0043 is Odile Carrel" in read(text, choices={"giver": "B", "holder": "D"})[0]
    assert read(text, choices={"giver": "B", "holder": "D", "holder_number": ""})[0] == "41>42"


def test_several_columns_of_givers_are_read_one_at_a_time():
    text = (
        "Mandataire;Mandant 1;Mandant 2 / Yanis Benali;Maëlle Aubert;Odile Carrel / Félix Dumas;Paul Aubert;"
    )
    assert read(text)[1].header.doubts == {"giver": [1, 2]}
    assert [read(text, choices={"giver": letter})[0] for letter in "BC"] == ["41>42 45>44", "43>42"]


def test_every_line_is_accounted_for():
    found, reader = read(
        "Feuille de présence / Nom;Prénom;Pouvoir donné à;Pouvoir reçu de / Aubert;Maëlle;Yanis Benali; / "
        "Benali;Yanis;;Maëlle Aubert / Carrel;Odile;; / Inconnu;Ali;; / Total;;1;1 /  / Arrêtée le 31/12/2026"
    )
    assert (found, str(reader.lines.describe_people())) == ("41>42", "1 line gives a proxy.")
    assert {noted.line: noted.reason for noted in reader.lines.left_out} == {
        1: "above", 4: "same_proxy", 5: "no_proxy", 6: "no_elector", 7: "total", 9: "footer",
    }  # fmt: skip


@pytest.mark.parametrize("heading", ["Pouvoir", "Pouvoir donné à"])
def test_first_proxy_may_come_far_down_a_list_of_members(heading):
    voters = [RegisteredVoter(str(number), f"Member {number}", ()) for number in range(1001, 1131)]
    rows = " / ".join(f"{voter.name};" for voter in voters)
    assert read(f"Nom;{heading} / {rows}Member 1001", voters)[0] == "1130>1001"
