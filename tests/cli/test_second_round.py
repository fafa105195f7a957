# SPDX-License-Identifier: GPL-3.0-or-later
"""BOX-21: second rounds of a works council with double candidacies and a contest without candidates."""

from __future__ import annotations

import re
import shutil
from collections.abc import Mapping
from pathlib import Path

import pytest

from evote import BallotBox, Choice, Office, encrypt_ballot
from evote._core.manifest.templates import sample_key_policy, template_draft, works_council
from evote.errors import NotOpen, StateError
from evote.manifest import Draft
from evote.office.documents.record_reader import read_record
from evote.verify import Report
from support.document_text import minutes
from support.forgery import refused
from support.rolls import voter_ids
from support.shared import built_once
from support.stored_questions import store_question

from .conftest import present_draft, run, succeed
from .test_questions import hold_ceremony, hold_tally

VOTERS = ("v0", "v1")
HEAD = "contest,list,candidate,age\n"
Lists = Mapping[str, Mapping[str, str]]
"""Contest id -> list -> its candidates."""


def prepared(folder: Path, lists: Lists) -> Office:
    """Set up a council with two seats in each contest; `titulaires-x` and `suppleants-x` belong to college x."""
    contests = []
    for name in lists:
        kind, college = name.split("-")
        one = works_council(0, seats=2).contest(kind)
        declared = {"substitutes_of": f"titulaires-{college}"} if getattr(one, "substitutes_of", None) else {}
        contests.append(one.replace(id=name, college=college, **declared))
    opens = present_draft().timetable.opens
    office = Office.create(
        folder, template_draft("CSE", "toy-512", opens, 8, tuple(contests), sample_key_policy())
    )
    for name, entered in lists.items():
        people = [(one, who) for one, names in entered.items() for who in names.split()]
        if people:
            rows = (f"{name},{one},{who},{age}\n" for age, (one, who) in enumerate(people, 1))
            office.import_lists(HEAD + "".join(rows))
    office.import_roll({"voter_id": one, "name": one, "contests": ";".join(lists)} for one in VOTERS)
    return office


def opened(office: Office) -> None:
    hold_ceremony(office.folder)
    office.seal()
    office.open_vote()


def counted(office: Office, votes: Mapping[str, str]) -> None:
    with BallotBox.open(office.folder) as box:
        for contest, chosen in votes.items():
            for number, one in enumerate(chosen.split()):
                voter = f"v{number}"
                ballot = encrypt_ballot(box.public, box.slot(voter, contest), Choice.list(one))
                box.cast(voter, ballot.to_bytes())
    office.close_vote()
    hold_tally(office.folder)


def standing(draft: Draft) -> dict[str, tuple[int, list[str]]]:
    """Return each contest's seats and candidates."""
    return {
        one.id: (question.seats, [each.name for option in question.options for each in option.candidates])
        for one in draft.contests
        for question in one.questions
    }


def hold_first_round(base: Path) -> None:
    """In college a only the substitutes lack their quorum, in b the full members; c has no substitutes."""
    office = prepared(
        base / "first",
        {
            "titulaires-a": {"Nord": "Ada Bea"},
            "suppleants-a": {"Nord": "Ada Cyd"},
            "titulaires-b": {"Nord": "Dan Eve"},
            "suppleants-b": {"Nord": "Dan"},
            "titulaires-c": {"Nord": "Fay Gus"},
            "suppleants-c": {},
        },
    )
    assert "has no candidates" in succeed("lists", "none", office.folder, "suppleants-c")
    opened(office)
    shutil.copytree(office.folder, base / "open")
    counted(office, dict.fromkeys(("titulaires-a", "suppleants-b", "titulaires-c"), "nord"))


@pytest.fixture(scope="module")
def rounds(tmp_path_factory) -> Path:
    return built_once(tmp_path_factory, "cli-rounds", hold_first_round)


@pytest.fixture
def second(rounds: Path, tmp_path: Path) -> Office:
    return Office(shutil.copytree(rounds / "first", tmp_path / "first")).second_round(tmp_path / "second")


@pytest.mark.e2e
def test_ballot_box_neither_offers_nor_accepts_ballot_for_contest_without_candidates(
    rounds: Path, tmp_path: Path
) -> None:
    with BallotBox.open(shutil.copytree(rounds / "open", tmp_path / "open")) as box:
        assert ("suppleants-c" in box.status("v0"), box.without_candidates("v0")) == (
            False,
            ("suppleants-c",),
        )
        assert box.without_candidates("nobody") == ()
        with refused(NotOpen, "BOX-7", "suppleants-c"):
            box.slot("v0", "suppleants-c")
        other = encrypt_ballot(box.public, box.slot("v0", "titulaires-c"), Choice.blank()).ballot
        with refused(NotOpen, "BOX-7", "suppleants-c"):
            box.cast("v0", other.replace(contest="suppleants-c", unit="suppleants-c").to_bytes())


@pytest.mark.e2e
def test_second_round_draft_lists_vacant_full_member_and_substitute_member_seats(second: Office) -> None:
    draft, nobody = second.draft, ["À compléter"]
    assert standing(draft) == {
        "suppleants-a": (2, ["Cyd"]),
        "titulaires-b": (2, ["Dan", "Eve"]),
        "suppleants-b": (1, nobody),
        "suppleants-c": (2, nobody),
    }
    assert [one.substitutes_of for one in draft.contests] == [None, None, "titulaires-b", None]
    assert draft.event.endswith(", second tour")
    assert sorted(voter_ids(second.folder)) == list(VOTERS)


def test_roll_that_is_imported_into_a_second_round_meets_the_rules(rounds: Path, tmp_path: Path) -> None:
    first = shutil.copytree(rounds / "first", tmp_path / "first")
    (first / "eligibility.csv").write_text("Position,Ballots\nleft,none\nactive,titulaires-a;suppleants-a\n")
    second = Office(first).second_round(tmp_path / "second")
    (people := tmp_path / "people.csv").write_text(
        "voter_id,name,Position\nv0,Ada,active\nv1,Bo,active\nv2,Cy,left\n"
    )
    succeed("roll", "import", second.folder, people)
    assert {voter.id: len(voter.slots) for voter in second.voters()} == {"v0": 1, "v1": 1}


def test_second_round_flags_already_elected_candidates(rounds: Path, tmp_path: Path) -> None:
    first, folder = shutil.copytree(rounds / "first", tmp_path / "first"), tmp_path / "second"
    assert "Dan was elected substitute" in run("new", folder, "--second-round", first).output
    (tmp_path / "new.csv").write_text(HEAD + "suppleants-a,Libre,Bea,1\n")
    said = run("lists", "import", folder, tmp_path / "new.csv").output
    assert ("Bea won a seat in the first round" in said, "still on the ballot: Nord (" in said) == (
        True,
        True,
    )
    office = Office(folder)
    for contest in ("suppleants-b", "suppleants-c"):
        office.declare_no_candidates(contest)
    assert str(office.check_list()[0].failure).startswith("Bea won a seat")
    hold_ceremony(folder)
    refusal = run("seal", folder)
    assert (refusal.exit_code, "Bea won a seat" in refusal.stderr) == (1, True)
    office.import_lists(HEAD + "suppleants-a,Nord,Cyd,1\n", add=False)
    assert str(office.check_list()[0].doubts[0]).startswith("Dan was elected substitute")
    assert "Dan was elected substitute" in succeed("seal", folder)


def test_substitute_seat_passes_on_and_leaves_no_second_round(tmp_path: Path) -> None:
    """SEA-29"""
    lists = {"titulaires-a": {"Nord": "Ada Bea"}, "suppleants-a": {"Nord": "Ada Cyd", "Sud": "Dan"}}
    office = prepared(tmp_path / "first", lists)
    office.import_roll(
        {"voter_id": one, "name": one, "contests": ";".join(lists)} for one in (*VOTERS, "v2", "v3")
    )
    opened(office)
    counted(office, {"titulaires-a": "nord nord nord nord", "suppleants-a": "nord nord nord sud"})
    reading = read_record(office.folder / "record", Report("end"))
    assert reading.election.manifest.version == 7
    assert [one.elected for one in reading.outcomes["suppleants-a"].questions[0].lists] == [
        ("Cyd",),
        ("Dan",),
    ]
    text = " ".join(minutes(reading).split())
    assert "Nord has no candidate left" in text
    assert "Ada (Nord) is elected as a full member" in text
    assert "so any further seat passes to the other lists" in text
    with refused(StateError, "BOX-21"):
        office.second_round(tmp_path / "second")


def test_lists_import_asks_before_removing_candidates(terminal, tmp_path: Path) -> None:
    office = prepared(tmp_path / "e", {"titulaires-a": {"Nord": "Ada Bea"}})
    (tmp_path / "new.csv").write_text(HEAD + "titulaires-a,Libre,Cyd,1\n")
    for answer, status, names in (("no", 1, ["Ada", "Bea"]), ("yes", 0, ["Cyd"])):
        person = terminal(tmp_path, "lists", "import", office.folder, "new.csv")
        person.answer("Ada, Bea (titulaires-a.listes). Go on?", answer)
        assert (person.end(), standing(office.draft)["titulaires-a"][1]) == (status, names)
    assert "Taken off the ballot: Cyd" in run("lists", "none", office.folder, "titulaires-a").output


@pytest.mark.e2e
def test_second_round_from_version_2_record_reassigns_seats_of_twice_elected_candidates(
    tmp_path: Path, monkeypatch
) -> None:
    """Ada's second seat goes to Cyd, who is next on her list; Eve's list has nobody else."""
    office = prepared(
        tmp_path / "first",
        {
            "titulaires-a": {"Nord": "Ada Bea"},
            "suppleants-a": {"Nord": "Ada Cyd", "Sud": "Dan"},
            "titulaires-b": {"Nord": "Eve Fay"},
            "suppleants-b": {"Nord": "Eve", "Sud": "Gus Hal"},
        },
    )
    # A draft of that time stated `accept_small`.
    office.revise(
        office.draft.replace(contests=[one.replace(accept_small=True) for one in office.draft.contests])
    )
    manifest = office.folder / "manifest.json"
    office.revise(
        Draft.from_edited_text(re.sub(r',\s*"substitutes_of": "[^"]*"', "", manifest.read_text()).encode())
    )
    monkeypatch.setattr(
        "evote.office.setup.validation.complete_draft", lambda draft, **_: draft, raising=False
    )
    opened(office)
    assert office.election.manifest.version == 2
    counted(
        office, {one.id: "nord" if "titulaires" in one.id else "nord sud" for one in office.draft.contests}
    )
    result = run("new", tmp_path / "second", "--second-round", office.folder)
    assert result.exit_code == 0, result.output
    assert standing(Office(tmp_path / "second").draft) == {"suppleants-b": (1, ["Hal"])}
    for words in ("Ada was proclaimed both", "Cyd is next on that list", "Eve was proclaimed both"):
        assert words in result.output


def test_ceremony_wizard_flags_template_candidates_in_real_election(terminal, tmp_path: Path) -> None:
    Office.create(tmp_path / "e", works_council(present_draft().timetable.opens).replace(mode="REAL"))
    terminal(tmp_path, "ceremony", "e").see("invented candidates of the template")


def test_status_lists_contest_without_candidates_separately(rounds: Path, tmp_path: Path) -> None:
    said = succeed("status", shutil.copytree(rounds / "open", tmp_path / "open"))
    assert ("no votes yet  5 contests\n" in said, "no candidates  suppleants-c\n" in said) == (True, True)


@pytest.mark.e2e
def test_contest_without_candidates_is_left_out_of_ballot_totals_and_warnings(tmp_path: Path) -> None:
    office = prepared(tmp_path / "e", {"titulaires-a": {"Nord": "Ada", "Sud": "Bea"}, "suppleants-a": {}})
    office.declare_no_candidates("suppleants-a")
    (tmp_path / "roll.csv").write_text("voter_id,name,contests\nv0,V,titulaires-a;suppleants-a\n")
    assert "1 ballot to cast" in succeed("roll", "import", office.folder, tmp_path / "roll.csv")
    hold_ceremony(office.folder)
    found = {str(one.name): str(one.found) for one in office.check_list()}
    assert found["Electoral roll"].startswith("1 ballot to cast at most")
    assert found["Order of the lists"].startswith("not drawn")
    assert "suppléants" not in found["Counting plan"]
    assert "suppleants" not in found["Counting plan"]
    said = succeed("seal", office.folder)
    assert ("1 ballot to cast at most" in said, "suppléants has no candidates" in said) == (True, True)
    assert not [line for line in said.splitlines() if "reveal" in line and "suppl" in line]
    assert not [one for one in office.verify(until="sealed").notes if "suppleants" in one]


@pytest.mark.e2e
def test_status_and_checklist_report_contest_awaiting_candidates(second: Office) -> None:
    assert "Still missing: the candidates of suppleants-b\n" in succeed("status", second.folder)
    hold_ceremony(second.folder)
    assert second.agenda().step == "import_lists"
    (wrong,) = (one for one in second.check_list() if not one)
    assert str(wrong.failure).startswith("suppleants-b has no candidates yet")


@pytest.mark.e2e
def test_second_round_fills_contest_without_candidates_and_no_further_round_is_suggested(
    second: Office, tmp_path: Path
) -> None:
    first = tmp_path / "first"
    said = succeed("tally", "finish", first)
    assert (f"--second-round {first}\n" in said, f"evote council sheets {first} --out" in said) == (
        True,
        True,
    )
    second.import_lists(HEAD + "suppleants-c,Libre,Hal,1\n")
    second.declare_no_candidates("suppleants-b")
    opened(second)
    counted(second, {"suppleants-a": "nord", "titulaires-b": "nord", "suppleants-c": "libre"})
    assert '"Hal"' in succeed("results", second.folder)
    said = succeed("tally", "finish", second.folder)
    assert ("--second-round" in said, "the law provides no further round" in said) == (False, True)
    said = run("new", tmp_path / "third", "--second-round", second.folder).output
    assert ("the law provides no further round" in said, "stand again" in said) == (True, False)
    assert "Next: evote lists import" in said
    assert Office(tmp_path / "third").draft.event.endswith("juin 2024, tour supplémentaire")


def test_vote_command_explains_invalid_strike_outs_and_unknown_contest(rounds: Path, tmp_path: Path) -> None:
    vote = ("vote", shutil.copytree(rounds / "open", tmp_path / "open"), "--contest", "titulaires-a")
    assert "titulaires-a: only names" in run(*vote, "--voter", "v0", "--choice", "nord:3").output
    assert "titulaires-a, suppleants-a" in run(*vote[:3], "typo", "--voter", "v0").output
    assert "vote is blank" in run(*vote, "--voter", "v0", "--choice", "nord:1,2").stderr
    assert "blank" not in succeed(*vote, "--voter", "v1", "--choice", "nord:1")


def test_table_with_first_round_seats_leaves_those_of_second_round(second: Office) -> None:
    before = second.draft.question("suppleants-c")[1].result
    second.import_lists("contest,list,candidate,age,seats,reserved\nsuppleants-c,Libre,Hal,1,9,Cadres:1\n")
    assert second.draft.question("suppleants-c")[1].result == before


def test_second_round_inherits_the_questions_on_its_candidates_and_roll(tmp_path: Path) -> None:
    office = prepared(tmp_path / "first", {"titulaires-a": {"Blue": "Ada Bo"}})
    hold_ceremony(office.folder)
    office.seal()
    for source in ("candidates", "roll"):  # 0.7.0 stored them even if an import left the seal valid
        store_question(office, source)
    office.open_vote()
    counted(office, {})
    findings = office.second_round(tmp_path / "second").review()
    assert {one.step for one in findings if one.kind == "open-question"} == {"ballots", "electors"}
