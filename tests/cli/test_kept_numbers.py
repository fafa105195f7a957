# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands and `Office` keep people's numbers and proxies when a roll is imported again."""

from __future__ import annotations

import random
from pathlib import Path

import pytest

from evote import Office
from evote._core.manifest.templates import QUESTION_TEMPLATES
from evote.errors import ParameterError, StateError
from evote.issuer import Issuer
from evote.notices import collect_notices
from evote.office import read_roll
from evote.office.readers.roll.numbering import GivenNumbers, Person
from evote.office.readers.who_is_who import identify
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


def load_with_ids(office: Office, people: list[str], ids: list[str]) -> list[str]:
    lines = "".join(f"{each};{person};one\n" for each, person in zip(ids, people, strict=True))
    office.import_roll(f"voter_id;Name;Email;contests\n{lines}".encode())
    return ids


def stale_proxies(office: Office) -> list[str]:
    failures = (item.failure for item in office.check_list() if item.failure)
    return [str(failure) for failure in failures if failure.check == "PRX-2"]


def test_proxies_stay_with_their_people_whatever_becomes_of_the_ids(office: Office) -> None:
    chance, parties = random.Random(134), [*PEOPLE[:2], PEOPLE[4], PEOPLE[6]]
    office.allow_proxies(1)
    office.add_proxy("Ada Roy", "Boris Duc")
    office.add_proxy("Cyril Lys", "Edith Galland")
    others = [PEOPLE[2], "Hugo Joly;hugo@example.org", "Inès Klein;"]
    pools = [(), [f"M{number}" for number in range(7)], [str(number) for number in range(1001, 1008)]]
    for _round in range(30):
        people, pool = [*parties, *chance.sample(others, chance.randint(0, 3))], chance.choice(pools)
        chance.shuffle(people)
        given = pool and chance.sample(pool, len(people))
        ids = load_with_ids(office, people, given) if given else load(office, people)
        id_of = dict(zip(people, ids, strict=True))
        assert office.proxies() == {
            id_of[parties[0]]: id_of[parties[1]],
            id_of[parties[2]]: id_of[parties[3]],
        }
    assert not stale_proxies(office)


def test_people_with_other_ids_are_neither_added_nor_removed(office: Office) -> None:
    load_with_ids(office, PEOPLE[:2], ["1001", "1002"])
    with collect_notices() as notices:
        load_with_ids(office, PEOPLE[:2], ["1002", "7"])
    assert "Changed: Ada Roy (1002): formerly 1001; Boris Duc (7): formerly 1002." in notices.sentences


def test_proxy_never_passes_to_a_namesake(office: Office) -> None:
    office.allow_proxies(1)
    office.add_proxy("1001", "1003")
    with pytest.raises(StateError, match=r"to Jean Martin \(1003\) could pass to somebody else"):
        load_with_ids(office, PEOPLE, ["1", "2", "4", "1003", "5", "6", "7", "8"])
    ids = [str(number) for number in range(1001, 1009)]
    load_with_ids(office, PEOPLE, ["1", *ids[1:]])  # this Ada Roy may be another
    assert "Ada Roy (1001) is not on the roll" in stale_proxies(office)[0]


def test_proxy_of_somebody_who_left_is_not_overwritten(office: Office) -> None:
    office.allow_proxies(2)
    office.import_proxies("giver,holder\n1001,1005\n1002,1005\n")
    with pytest.raises(StateError, match="from Ada Roy"):
        load_with_ids(office, [PEOPLE[1], PEOPLE[4]], ["1001", "1002"])
    assert len(office.voters()) == len(PEOPLE)


def test_command_asks_about_omitted_proxies(
    office: Office, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    office.allow_proxies(1)
    office.add_proxy("1001", "1002")
    (file := tmp_path / "proxies.csv").write_text("giver,holder\n1005,1006\n")
    command = ("proxies", "import", office.folder, file)
    assert "from Ada Roy to Boris Duc" in " ".join(run(*command).stderr.split())
    assert "in force: 2" in succeed(*command, "--keep-others")
    monkeypatch.setattr("evote.cli.proxies.is_interactive", lambda: True)
    monkeypatch.setattr("evote.cli.proxies.confirm", lambda _question: False)
    succeed(*command)
    assert office.proxies() == {"1005": "1006"}
    file.write_text("giver,holder\n1001,1002\n")
    monkeypatch.setattr("evote.cli.proxies.is_interactive", lambda: False)
    succeed(*command, "--revoke-others")
    assert office.proxies() == {"1001": "1002"}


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


def test_proxy_does_not_follow_the_lines_of_a_roll_without_names(office: Office) -> None:
    office.import_roll(b"voter_id;name;contests\na;;one\nb;;one\nc;;one\n")
    office.allow_proxies(1)
    office.add_proxy("a", "b")
    office.import_roll(b"voter_id;name;contests\nx;;one\ny;;one\nz;;one\n")
    assert office.proxies() == {"a": "b"}
    assert stale_proxies(office)


def test_namesakes_at_one_address_are_not_told_apart_by_their_lines() -> None:
    twin = Person("Jean Martin", "home@example.org")
    given, people = GivenNumbers({"1": twin, "2": twin}, ["1", "2"]), {"a": twin, "b": twin}
    assert not identify(given, people, (2, 3), {}).earlier
    assert identify(given, people, (2, 3), {2: "2", 3: "1"}).earlier == {"a": "2", "b": "1"}


def test_work_on_people_who_are_all_alike_grows_only_with_their_number() -> None:
    old = {f"a{number}": Person("Member") for number in range(500)}
    people = {f"b{number}": Person("Member") for number in range(501)}
    reload = identify(GivenNumbers(old, list(old)), people, range(501), {})
    assert not reload.earlier
    assert max(len(each.earlier) for each in reload.unclear) <= 20


def test_import_names_the_proxy_that_cannot_follow(tmp_path: Path) -> None:
    office = Office.create(tmp_path / "motion", QUESTION_TEMPLATES["referendum"](1_900_000_000))
    office.import_roll("voter_id,name\n11,Ada Roy\n12,Bo Rey\n15,Cy Li\n")
    office.allow_proxies(1)
    office.import_proxies("giver,holder\n11,12\n")
    with collect_notices() as noticed:
        office.import_roll("voter_id,name\n11,Zed Other\n12,Bo Rey\n15,Cy Li\n")
    assert "Revoke the proxy given by Ada Roy (11)" in " ".join(noticed.sentences)
