# SPDX-License-Identifier: GPL-3.0-or-later
"""Elections whose key 44e14316 dealt so that it leaks: each gets the notice, and still counts and verifies (KEY-15)."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
import time_machine

from evote import BallotBox, Choice, Office, Trustee, encrypt_ballot
from evote._core.record.exposed_key import exposed_key_notice
from evote.keys.dealer import deal_from_primes
from evote.notices import collect_notices
from evote.office import Exchange, prepare_duty
from evote.office.documents.record_reader import read_record
from released.visiting import evote
from support.document_text import minutes
from support.exposed_keys import draft_with_groups, earlier_dealer, unpack_exposed_keys
from support.second_verifier import second_report
from support.toy_keys import factored_key

WARNING = "This key was dealt by an earlier release. Trustees who are no quorum, such as 3 of the group"
ADVICE = {
    "dealt": "deal a new key, and repeat the drill.",
    "sealed": "seal again. The election id then changes",
    "open": "the election goes on",
    "finished": "Otherwise destroy them",
}


@pytest.fixture
def codes(tmp_path, monkeypatch):
    """Work among the stored elections, and return the trustees' activation codes."""
    monkeypatch.chdir(unpack_exposed_keys(tmp_path))
    return json.loads(Path("codes.json").read_text())


def said(*words):
    return " ".join(evote(*words).split())


def trustees(office, shares, codes):
    return [Trustee.open(office.folder, f"{shares}/{name}.share", code) for name, code in codes.items()]


def vote_and_count(office, shares, codes):
    with BallotBox.open(office.folder) as box:
        box.cast("di", encrypt_ballot(box.public, box.slot("di", "council"), Choice.list("blue")).to_bytes())
    while_open = str(office.key_notice())
    office.close_vote()
    office.start_count()
    assert str(office.key_notice()) == while_open
    for trustee in trustees(office, shares, codes)[1:4]:
        trustee.perform(prepare_duty(office.folder, "decrypt", trustee.file))
    return [one.votes for one in office.count().seats["council"].questions[0].lists]


def notes_of_both_verifiers(office, until="end"):
    first, second = office.verify(until=until), second_report(office.record, until)
    assert first.verified
    assert not second.findings
    return " ".join(first.notes), " ".join(second.notes)


@pytest.mark.parametrize("state", ADVICE)
def test_status_check_list_and_verifiers_give_the_notice_for_the_state(state, codes):
    office = Office.open(state)
    notice = str(office.key_notice())
    assert notice.startswith(WARNING)
    assert [name for name, advice in ADVICE.items() if advice in notice] == [state]
    assert notice in (status := said("status", state))
    assert ("--again" in status) == (state in ("dealt", "sealed"))
    assert "pourraient lire tous les bulletins" in said("--lang", "fr", "status", state)
    assert json.loads(evote("status", state, "--json"))["key notice"] == notice
    assert str(Exchange(state).status().key_notice) == notice
    if state in ("dealt", "sealed"):
        assert notice in said("seal", state, "--check")
    if state != "dealt":
        first, second = notes_of_both_verifiers(office, "end" if state == "finished" else state)
        assert notice in first
        assert notice.partition("count.")[0] in second


@pytest.mark.parametrize("state", ["dealt", "sealed", "open"])
def test_exposed_key_still_counts_and_verifies(state, codes):
    office = Office.open(state)
    if state == "dealt":
        office.seal()
    else:
        office.accept_software(reason="Upgrade")
        office.amend()
    if state != "open":
        office.open_vote()
    assert vote_and_count(office, f"{state}-shares", codes) == ([3, 1] if state == "open" else [1, 0])
    assert all(WARNING in notes for notes in notes_of_both_verifiers(office))


@pytest.mark.parametrize("state", ["dealt", "sealed"])
def test_new_key_ends_the_notice_and_counts(state, codes):
    office = Office.open(state)
    office.deal_keys(codes, "new-shares", again=True)
    assert office.key_notice() is None
    office.drill(trustees(office, "new-shares", codes))
    assert office.seal(reason="A new key" if state == "sealed" else "").keys.share_bits == 512 + 320
    office.open_vote()
    assert vote_and_count(office, "new-shares", codes) == [1, 0]
    assert not any("earlier release" in notes for notes in notes_of_both_verifiers(office))


def test_proposing_the_opening_repeats_the_notice(codes):
    office = Office.open("dealt")
    office.seal()
    with collect_notices() as noticed, BallotBox.open("dealt") as box:
        box.propose_opening()
    assert str(office.key_notice()) in map(str, noticed.sentences)


def test_minutes_leave_the_notice_out(codes):
    office = Office.open("finished")
    report = office.verify()
    assert WARNING in str(report)
    text = minutes(read_record(office.record, report))
    assert "This is a test election: it binds nobody." in text  # the other notes stay
    assert "earlier release" not in text


@pytest.mark.parametrize("ending", ["cancelled", "abandoned"])
def test_vote_without_a_count_gets_the_advice_for_a_finished_one(ending, codes):
    office = Office.open("open")
    with time_machine.travel(office.election.timetable.grace_ends + 60):
        if ending == "cancelled":
            office.cancel_vote(reason="No quorum")
            office.amend()
        else:
            office.abandon_vote(reason="No quorum")
    assert ADVICE["finished"] in str(office.key_notice())
    assert str(office.key_notice()) in office.verify().notes


def test_shares_that_must_be_kept_are_not_to_be_destroyed(codes):
    election = Office.open("finished").election
    council = Office.open("finished").draft.replace(regime="fr-works-council")
    evote("purge", "finished", "--hold", "An appeal")
    Path("finished/record/seats/council.json").unlink()
    (of_damaged_record,) = (note for note in Office.open("finished").verify().notes if WARNING in note)
    for notice in (
        of_damaged_record,
        Office.open("finished").key_notice(),
        exposed_key_notice(election.keys, council, "finished"),
    ):
        assert "put them under seal" in str(notice)
        assert "destroy" not in str(notice)


@pytest.mark.parametrize(
    ("shapes", "example"),
    [
        ([(2, 4)], ""),
        ([(1, 2), (1, 3)], ""),
        ([(1, 2), (3, 3)], ""),
        ([(3, 5), (2, 2)], "4 of the group 'Group 1'"),
        ([(3, 5), (2, 3)], "3 of the group 'Group 2'"),
    ],
    ids=str,
)
def test_old_key_is_exposed_only_with_several_groups_and_a_spare_share(shapes, example):
    draft = draft_with_groups(*shapes)
    with earlier_dealer():
        notice = exposed_key_notice(deal_from_primes(draft, *factored_key()[1:]).record, draft, "dealt")
    assert example in str(notice) if example else notice is None
