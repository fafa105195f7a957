# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk and the command get the same electors from each file, and ask or say the same (BOX-1)."""

from __future__ import annotations

from typing import NamedTuple

import pytest

from cli.conftest import run
from evote import Office
from evote._core.manifest.templates import QUESTION_TEMPLATES
from support.desk_client import NOW, Laptop
from support.spreadsheets import TABLES
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.roll import voter_import

FOUR = ["Maëlle Aubert", "Yanis Benali", "Odile Carrel", "Félix Dumas"]
ADDRESSES = [f"{name}@example.org" for name in ("maelle", "yanis", "odile", "felix")]


class Case(NamedTuple):
    """A file's right names; what the command says without flags, and the flags; the answers on the desk's pages."""

    names: list[str]
    said: str = ""
    flags: str = ""
    answers: tuple[tuple[str, dict[str, object]], ...] = ()


def columns(**menus: object) -> tuple[str, dict[str, object]]:
    return "Use these columns", {name.replace("at", "column-"): meaning for name, meaning in menus.items()}


def answer(value: str) -> tuple[str, dict[str, object]]:
    return "Save the answers", {"answer-columns": value}


def lines(*ticked: int) -> tuple[str, dict[str, object]]:
    return "Use these lines", {f"{line}-remove": True for line in ticked}


NONE = "--ignore-other-columns"
CASES = {
    "roll-no-header.csv": Case(FOUR, "voter file of Helios"),
    "roll-no-header-longer-line.csv": Case(
        ["Aubert Maëlle", "Benali Yanis", "Carrel Odile", "Dumas Félix", "Evrard Gisèle", "Fabre Hugo"],
        "'A + B' as name",
        NONE,
        (answer("none"),),
    ),
    "roll-no-header-addresses.txt": Case(ADDRESSES, "shown under their email addresses"),
    "roll-one-line-per-purchase.csv": Case(
        FOUR[:3], "line 5: Maëlle Aubert, as on line 2", f"--skip-line 5 {NONE}", (answer("none"),)
    ),
    "roll-name-surname.csv": Case(FOUR[:3]),
    "roll-german.csv": Case(
        ["Jördis Müller", "Tilo Müller", "Änne Weiß"],
        "voter_id=A",
        f"--column voter_id=A {NONE}",
        (answer("voter_id=0"), answer("none")),
    ),
    "roll-full-and-first-name.csv": Case(FOUR[:2]),
    "roll-vote-weight.csv": Case(
        FOUR[:3],
        "[E] vote_weight",
        "--column weight=E",
        (answer("weight=4"),),
    ),
    "roll-addresses-and-another-column.csv": Case(
        ADDRESSES[:2], "shown under their 'email'", NONE, (answer("none"),)
    ),
    "roll-some-without-names.csv": Case([FOUR[0], "Yanis", ADDRESSES[2]], "under their email addresses: 4."),
    "roll-second-table.csv": Case(FOUR[:2], "other headings: line 6: 2043 Carrel Odile", "", (lines(),)),
    "roll-with-footer.csv": Case(
        FOUR[:3], "line 6: Liste arrêtée au 31/12/2026; line 7: Le secr", "", (lines(),)
    ),
    "roll-struck-through.xlsx": Case(
        [*FOUR[:2], FOUR[3]], "struck through: line 4", "--skip-line 4", (lines(),)
    ),
    "roll-with-promo-code.csv": Case(
        FOUR[:3],
        "numbered from 1001",
        NONE,
        (answer("none"),),
    ),
    "roll-dutch.csv": Case(
        ["Sanne de Vries", "Daniël van der Berg"],
        "voter_id=A",
        f"--column voter_id=A {NONE}",
        (answer("voter_id=0"), answer("none")),
    ),
    "roll-spanish.csv": Case(
        ["Íñigo Muñoz Peña", "Begoña Ibáñez Sáez"],
        "[A] Nº socio",
        NONE,
        (answer("none"),),
    ),
}
OF_THE_DEFAULT_TIER = ("roll-no-header-longer-line.csv", "roll-one-line-per-purchase.csv", "roll-dutch.csv")


def electors(office: Office) -> list[tuple[str, str, int]]:
    return sorted((voter.id, voter.name, voter.slots[0].weight) for voter in office.voters())


def on_desk(at: Laptop, name: str, data: bytes, *answers: tuple[str, dict[str, object]]) -> Laptop:
    at.open(name.partition(".")[0][-30:].strip("-"), QUESTION_TEMPLATES["referendum"](NOW))
    at.step("electors/").read(data)
    for button, fields in answers:
        assert not at.office.voters()
        at.fill(fields).press(button)
    return at


@pytest.mark.parametrize(
    "file",
    [
        file if file in OF_THE_DEFAULT_TIER else pytest.param(file, marks=pytest.mark.exhaustive)
        for file in CASES
    ],
)
def test_desk_and_command_get_the_right_electors(at: Laptop, file: str) -> None:
    case = CASES[file]
    found = electors(on_desk(at, file, (TABLES / file).read_bytes(), *case.answers).office)
    assert sorted(name for _, name, _ in found) == sorted(case.names)
    accounts = voter_import.accounts_of(DeskElection(at.office.folder))
    assert all(account["email"] for account in accounts.values())
    assert sorted(f"{one['first_name']} {one['last_name']}".strip() for one in accounts.values()) == sorted(
        case.names
    )
    trial = ("roll", "import", at.office.folder, TABLES / file, "--dry-run")
    assert case.said in " ".join((run(*trial).output + run(*trial, NONE).output).split())
    done = run("roll", "import", at.office.folder, TABLES / file, *case.flags.split())
    assert f"{len(found)} lines were read as people." in done.output
    assert electors(at.office) == found
    assert [weight for *_, weight in found] == ([3, 1, 2] if "weight" in file else [1] * len(found))


def test_organiser_may_keep_a_double_and_change_their_mind(at: Laptop) -> None:
    data = b"Nom;Mail\nAda Roy;a@example.org\nBo Rey;b@example.org\nAda Roy;a@example.org\n"
    on_desk(at, "kept", data, ("Use these lines", {"4-remove": False}))
    assert len(at.office.voters()) == 3
    at.fill({"4-remove": True, "skip_lines": "3"}).press("Use these columns")
    at.fill({"who-2": "1001"}).press("Save the answers").press("Take them off the roll")
    assert [voter.name for voter in at.office.voters()] == ["Ada Roy"]
    assert "You chose to skip these lines: line 3: Bo Rey b@example.org; line 4" in at.text


@pytest.mark.e2e
@pytest.mark.parametrize(("is_person", "names"), [(True, ["Ada Roy", "Bo Rey"]), (False, ["Bo Rey"])])
def test_desk_asks_whether_the_first_line_is_a_person(at: Laptop, is_person: bool, names: list[str]) -> None:
    assert "Is line 1 a person?" in on_desk(at, f"first-{len(names)}", b"Ada Roy\nBo Rey\n").text
    at.fill({"no_header": is_person}).press("Use these columns")
    assert sorted(voter.name for voter in at.office.voters()) == names


@pytest.mark.e2e
def test_several_menus_make_the_last_name(at: Laptop) -> None:
    data = "Imię;Ojciec;Matka;Mail\nAda;Roy;Rey;ada@example.org\n".encode()
    on_desk(at, "parts", data, columns(at0="first_name", at1="name", at2="name+"))
    assert [voter.name for voter in at.office.voters()] == ["Ada Roy Rey"]


def test_addresses_that_are_also_ids_stay_addresses_after_a_question(at: Laptop) -> None:
    on_desk(at, "ids", b"Id;Nom\na@example.org;Ada Roy\nb@example.org;Bo Rey\nTotal;2\n", lines())
    accounts = voter_import.accounts_of(DeskElection(at.office.folder))
    assert sorted(account["email"] for account in accounts.values()) == ["a@example.org", "b@example.org"]
