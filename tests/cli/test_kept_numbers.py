# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands and `Office` keep people's numbers when a roll without ids is imported again."""

from __future__ import annotations

import random
from pathlib import Path

import pytest

from evote import Office
from evote.errors import ParameterError
from evote.issuer import Issuer
from evote.notices import collect_notices
from evote.office import read_roll
from evote.office.wizard import number_questions
from evote.storage.credentials.files import VoterKeys
from support.spreadsheets import answered

from .conftest import present_draft, run, succeed

PEOPLE = [
    "Ada Roy;ada@example.org",
    "Boris Duc;boris@example.org",
    "Jean Martin;jean@example.org",
    "Jean Martin;martin@example.org",
    "Cyril Lys;lys@example.org",
    "Diane Lys;lys@example.org",
    "Edith Galland;",
    "Fabio Hamon;",
]


@pytest.fixture
def office(tmp_path: Path) -> Office:
    office = Office.create(tmp_path / "election", present_draft())
    load(office, PEOPLE)
    return office


def table(people: list[str]) -> bytes:
    return ("Name;Email;contests\n" + "".join(f"{person};one\n" for person in people)).encode()


def load(office: Office, people: list[str], numbers: dict[int, str] | None = None) -> list[str]:
    roll = office.import_roll(read_roll(table(people), office.draft, numbering=True), numbers=numbers)
    return [voter.id for voter in roll.entries]


def test_people_keep_their_numbers_whatever_is_added_removed_or_sorted(office: Office) -> None:
    chance, everybody = random.Random(119), [*PEOPLE, "Hugo Joly;hugo@example.org", "Inès Klein;"]
    owners = {str(number): person for number, person in enumerate(PEOPLE, 1001)}
    for _round in range(20):
        people = chance.sample(everybody, chance.randint(5, len(everybody)))
        for number, person in zip(load(office, people), people, strict=True):
            assert owners.setdefault(number, person) == person
    assert sorted(owners.values()) == sorted(everybody)


@pytest.mark.parametrize(
    ("place", "changed"),
    [
        (0, "Ada Roy;moved@example.org"),
        (0, "Ada Vidal;ada@example.org"),
        (0, "Ada Roye;roye@example.org"),
        (2, "Jean Martin;moved@example.org"),
        (6, "Edith Vidal;"),
    ],
)
def test_unclear_person_stops_the_import_until_answered(office: Office, place: int, changed: str) -> None:
    people, before = [changed, *PEOPLE[:place], *PEOPLE[place + 1 :]], office.voters()
    for numbers in (None, {2: "1002"}):  # Boris is still there
        with pytest.raises(ParameterError, match=f"--number 2={1001 + place}"):
            load(office, people, numbers)
    assert office.voters() == before
    assert load(office, people, {2: str(1001 + place)})[0] == str(1001 + place)


def test_namesakes_without_addresses_are_asked_about_once_the_table_changes(office: Office) -> None:
    people = [*PEOPLE, "Hugo Joly;", "Hugo Joly;"]
    assert load(office, people) == load(office, people)
    for numbers in (None, {2: "1009", 3: "1009"}):
        with pytest.raises(ParameterError):
            load(office, people[::-1], numbers)
    assert load(office, people[::-1], {2: "1010", 3: "1009"})[:3] == ["1010", "1009", "1008"]


def test_namesakes_who_exchange_their_lines_keep_their_numbers(office: Office) -> None:
    def numbers_of(*towns: str) -> list[str]:
        lines = "".join(f"Hugo Joly;{town};one\n" for town in towns)
        prepared = read_roll(answered(f"Name;Born in;contests\n{lines}"), office.draft, numbering=True)
        return [voter.id for voter in office.import_roll(prepared).entries]

    assert numbers_of("Paris", "Lille") == numbers_of("Lille", "Paris")[::-1]


def test_terminal_asks_who_is_who(office: Office, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(number_questions, "choose", lambda _question, _options: 0)
    prepared = read_roll(table([*PEOPLE[1:], "Ada Roy;moved@example.org"]), office.draft, numbering=True)
    roll = office.import_roll(number_questions.with_earlier_numbers(office, prepared, {}, asks=True))
    assert roll.entries[-1].id == "1001"


def test_command_takes_the_answers_and_saves_the_kept_numbers(office: Office, tmp_path: Path) -> None:
    file, saved = tmp_path / "roll.csv", tmp_path / "saved.csv"
    file.write_bytes(table(["Boris Duc;son@example.org", "Ada Roy;moved@example.org", *PEOPLE[2:]]))
    command = ("roll", "import", office.folder, file)
    assert run(*command).exit_code != 0
    assert run(*command, "--number", "new").exit_code != 0
    succeed(*command, "--number", "2=new", "--same-people", "--save", saved)
    assert {(voter.id, voter.name) for voter in office.voters()} > {
        ("1009", "Boris Duc"),
        ("1001", "Ada Roy"),
    }
    assert "1009;Boris Duc" in saved.read_text()


@pytest.mark.parametrize(("line", "answer"), [(2, "new"), (10, "1002"), (99, "1001")])
def test_answer_that_was_not_followed_is_reported(office: Office, line: int, answer: str) -> None:
    with collect_notices() as notices:
        load(office, [*PEOPLE, "Hugo Joly;"], {line: answer})
    assert f"not followed: {line}={answer}." in " ".join(notices.sentences)


def test_answers_that_still_hold_are_not_reported(office: Office) -> None:
    people = ["Boris Duc;son@example.org", "Ada Roy;moved@example.org", *PEOPLE[2:]]
    with collect_notices() as notices:
        load(office, people, {2: "new", 3: "1001"})
        load(office, people, {3: "1001"})
    assert "not followed" not in " ".join(notices.sentences)


def test_keys_are_refused_with_a_table_whose_lines_are_not_its_numbers(
    office: Office, tmp_path: Path
) -> None:
    def import_with_letters(data: bytes, folder: str) -> None:
        with Issuer.open(
            tmp_path / folder, "seven brown otters cross the river", create_for=office.draft.origin
        ) as issuer:
            issuer.make_letters(data)
        keys = VoterKeys.from_csv((tmp_path / folder / "keys.csv").read_bytes())
        office.import_roll(read_roll(data, office.draft, numbering=True), keys=keys)

    with pytest.raises(ParameterError, match="--save"):
        import_with_letters(table(PEOPLE[::-1]), "sorted")
    assert not office.draft.issuer
    import_with_letters(table(PEOPLE), "same")
    assert office.draft.issuer
