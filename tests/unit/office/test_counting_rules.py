# SPDX-License-Identifier: GPL-3.0-or-later
"""MAN-18, SEA-11, SEA-16, SEA-19: implicit counting rules, tested on whole elections."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

import pytest

from evote import BallotBox, Choice, Draft, KeyPolicy, Office, Trustee, encrypt_ballot
from evote._core.crypto.password_encryption import TOY_COST
from evote._core.manifest.candidate_checks import without_candidates
from evote._core.manifest.result_rules import AnswerRule
from evote.errors import StateError
from evote.keys.share_encryption import seal_key_share
from evote.manifest import Contest, MostVotesRule, Option, Question, QuestionContest, Threshold, Timetable
from evote.office.archive.purge import read_purge, unknown_files
from evote.storage import MemoryStorage, StoragePath, copy_files
from evote.storage.election.unsealed_key_record_reader import ceremony_folder
from evote.verify import audit_record
from support.duties import perform_duty
from support.second_verifier import SECOND
from support.simulator import dealt

CODE = "a long activation code for the tests"
FAR = 4_000_000_000
TWO_THIRDS = Threshold(numerator=2, denominator=3)


def decrypted(contests, ballots, voters=12, *, accept_small=True):
    """Return the office of an election, ready to count; `ballots` has the choices for each contest id."""
    draft = Draft.make(
        title="Election",
        origin="vote.example.org/rules",
        parameters="toy-512",
        timetable=Timetable.make(opens=FAR, closes=FAR + 3600),
        contests=[one.replace(accept_small=accept_small) for one in contests],
        policy=KeyPolicy.of({"chair": "The chair"}, threshold=1),
    )
    office = Office.create(MemoryStorage(), draft)
    everywhere = ";".join(one.id for one in contests)
    office.import_roll({"voter_id": n, "name": f"Voter {n}", "contests": everywhere} for n in range(voters))
    deal, _, drill = dealt(draft.parameters, draft.policy)
    share = seal_key_share(deal.record, "chair", deal.secrets["chair"], CODE, TOY_COST)
    copy_files(
        {"keys.json": deal.record.to_bytes(), "drill.json": drill.to_bytes()}, ceremony_folder(office.folder)
    )
    file = StoragePath(MemoryStorage({"chair.share": share.to_bytes()})) / "chair.share"
    return voted(office, Trustee.open(office.folder, file, CODE), ballots)


def voted(office, chair, ballots):
    office.seal()
    office.open_vote()
    with BallotBox.open(office.folder) as box:
        for contest, choices in ballots.items():
            for voter, choice in enumerate(choices):
                box.cast(
                    str(voter), encrypt_ballot(box.public, box.slot(str(voter), contest), choice).to_bytes()
                )
    office.close_vote()
    office.start_count()
    perform_duty(chair, "decrypt")
    return office


def asking(names, result, **fields):
    options = [Option.make(id=f"o{number}", name=name) for number, name in enumerate(names)]
    question = Question.make(id="q", title="Question", options=options, result=result, **fields)
    return QuestionContest.make(id="meeting", title="Meeting", questions=[question])


def marking(*marks):
    return {"meeting": [Choice.answers({"q": [f"o{number}" for number in one]}) for one in marks]}


def counted(office):
    seats = office.count().seats
    report = audit_record(office.record)
    assert report.verified
    assert not [one for one in report.notes if "Today's rule" in one]
    return {contest: one.questions[0] for contest, one in seats.items()}


def test_empty_ballots_do_not_count_toward_majority_base() -> None:
    rule = MostVotesRule.make(seats=2, majority=Threshold(numerator=1, denominator=2))
    contest = asking(["First", "Second"], rule, least=0, most=2)
    office = decrypted([contest], marking([0], [0, 1], [0], [], [], []))
    result = counted(office)["meeting"]
    assert (result.blank, result.votes_cast, result.winners) == (3, 3, ("o0",))
    assert office.election.manifest.version == 2


def test_abstention_never_wins_and_is_not_counted_as_valid_vote() -> None:
    contest = asking(["Oui", "Non", "Abstention", "Ne prend pas part au vote"], AnswerRule.make())
    result = counted(decrypted([contest], marking([0], [0], [1], [2], [2], [2], [2], [3])))["meeting"]
    assert (result.votes, result.votes_cast, result.winners) == ((2, 1, 4, 1), 3, ("o0",))


def test_majority_of_all_voters_includes_blank_ballots_in_base() -> None:
    contest = asking(["Oui", "Non"], AnswerRule.make(majority=TWO_THIRDS, of="voters"))
    result = counted(decrypted([contest], marking([0], [0], [1], [])))["meeting"]
    assert (result.blank, result.votes, result.winners) == (1, (2, 1), ())


def test_separate_lists_with_same_affiliation_are_not_summed() -> None:
    contest = Contest.of_lists("Council", {"North": ["One"], "South": ["Two"]}, seats=1)
    contest = contest.replace(lists=[one.replace(affiliation="Union") for one in contest.lists])
    choices = [Choice.list(one) for one in ("north", "north", "south")]
    result = counted(decrypted([contest], {"council": choices}))["council"]
    assert [(one.union, one.numerator) for one in result.unions] == [("North", 2), ("South", 1)]


def test_elected_full_member_gets_no_substitute_seat() -> None:
    contests = [
        Contest.of_lists("Suppléants", {"A": ["Both", "Next"], "B": ["Only"]}, seats=2),
        Contest.of_lists("Titulaires", {"A": ["Both"], "B": ["Only"]}, seats=2),
    ]
    choices = [Choice.list("a"), Choice.list("b")]
    results = counted(decrypted(contests, {"titulaires": choices, "suppleants": choices}))
    assert [one.elected for one in results["titulaires"].lists] == [("Both",), ("Only",)]
    assert [one.elected for one in results["suppleants"].lists] == [("Next",), ()]
    assert results["suppleants"].vacant == 1


def test_substitute_seats_wait_for_tie_break_among_full_members() -> None:
    contests = [
        Contest.of_lists("Titulaires", {"A": ["Both"], "B": ["Other"]}, seats=1),
        Contest.of_lists("Suppléants", {"A": ["Both", "Next"], "B": ["Last"]}, seats=1),
    ]
    choices = [Choice.list("a"), Choice.list("b")]
    office = decrypted(contests, {"titulaires": choices, "suppleants": choices})
    for contest in ("titulaires", "suppleants"):
        with pytest.raises(StateError) as caught:
            office.count()
        assert caught.value.check == "SEA-6"
        assert [one for one in ("titulaires", "suppleants") if f"in {one}" in str(caught.value)] == [contest]
        office.draw_by_hand(contest, ["a", "b"], witnesses=["First witness", "Second witness"])
    assert [one.elected for one in counted(office)["suppleants"].lists] == [("Next",), ()]


def test_audit_reports_tie_breaks_in_contest_order() -> None:
    """LOT-8: the digest that was read aloud for several drawings depends on their order."""
    contests = [
        Contest.of_lists("Titulaires", {"A": ["Both"]}, seats=1),
        Contest.of_lists("Suppléants", {"A": ["Both", "Next"], "B": ["Last"]}, seats=1),
        Contest.of_lists("Other", {"A": ["One"], "B": ["Two"]}, seats=1),
    ]
    tied = dict.fromkeys(("suppleants", "other"), (Choice.list("a"), Choice.list("b")))
    office = decrypted(contests, tied)
    with pytest.raises(StateError):
        office.count()
    for contest in tied:
        office.draw_by_hand(contest, ["a", "b"], witnesses=["First witness", "Second witness"])
    office.count()
    told = [one for one in audit_record(office.record).notes if one.startswith("Lots for")]
    titles = ["Suppléants", "Other"]
    assert [title for one in told for title in titles if title in one] == titles


@pytest.mark.e2e
def test_renamed_second_round_keeps_lists_and_leaves_no_stray_file() -> None:
    first = decrypted([Contest.of_lists("Council", {"A": ["One"]}, seats=2)], {})
    first.count()
    second = first.second_round(MemoryStorage())
    second.revise(second.draft.replace(origin="vote.example.org/again", title="Again"))
    assert second.import_lists("contest,list,candidate\ncouncil,B,Two\n").kept == {"council": ("A",)}
    chair = Trustee.open(second.folder, second.deal_keys({"chair": CODE}, MemoryStorage())["chair"], CODE)
    second.drill([chair])
    voted(second, chair, {})
    assert unknown_files(second.folder, read_purge(second.folder)) == []


def test_second_verifier_notes_withheld_and_candidateless_contests(tmp_path, monkeypatch, capsys) -> None:
    few, empty = (Contest.of_lists(title, {"A": ["One"]}, seats=1) for title in ("Few", "Empty"))
    office = decrypted([few, without_candidates(empty)], {"few": [Choice.list("a")]}, accept_small=False)
    office.count()
    monkeypatch.setattr(SECOND, "ProcessPoolExecutor", lambda **_: ThreadPoolExecutor(1))
    copy_files(office.record, tmp_path)
    monkeypatch.setattr("sys.argv", ["verify_record.py", str(tmp_path)])
    assert SECOND.main() == 0
    assert {"Note: few: withheld", "Note: empty.lists: no candidates"} <= set(
        capsys.readouterr().out.splitlines()
    )
