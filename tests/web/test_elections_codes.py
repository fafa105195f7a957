# SPDX-License-Identifier: GPL-3.0-or-later
"""Voting codes and proofs of attendance under `Elections` (BBD-28, BBD-29)."""

from __future__ import annotations

import pytest

from evote import KeyPolicy
from evote._core.record.attendance_list import read_attendance_list
from evote.board import casting, roll_proofs
from evote.board.api import context_of
from evote.errors import EvoteError
from evote.keys.share_encryption import open_key_share
from evote.office.ceremony.share_files import read_share_file
from evote.office.trustee.device import TrusteeDevice
from evote.storage.credentials.files import write_notes
from evote.testing import simulated_trustees
from evote.verify.claims.attendance_proof_checks import verify_attendance
from evote.verify.claims.credential_checks import CredentialReport, verify_credentials
from support.coded_vote import CodedVote, device_of, roll, signed_ballot
from support.credentials import Issuer
from support.embedded import MEMBERS, hosting
from support.embedded_database import DatabaseHost, dump, load
from support.hosted import OPENS, START, TRUSTEES

MORE = {**MEMBERS, "5": "Eva Late"}


def refusal(call, *arguments, **options) -> str:
    with pytest.raises(EvoteError) as refused:
        call(*arguments, **options)
    return refused.value.check


@pytest.fixture
def host(tmp_path) -> DatabaseHost:
    return DatabaseHost(f"sqlite:///{tmp_path}/votes.db")


@pytest.fixture(params=["folder", "address"])
def any_host(request, tmp_path):
    if request.param == "address":
        yield request.getfixturevalue("host")
    else:
        with hosting(tmp_path / "votes") as made:
            yield made


def private(host: DatabaseHost):
    return host.stage().rows.private


def put(host: DatabaseHost, name: str, data: bytes | None) -> None:
    tables = context_of(host.stage().board).tables
    with tables.locked():
        tables.write(private={name: data})


def test_only_the_newest_code_votes_and_the_committee_can_check_every_mark(any_host) -> None:
    coded = CodedVote(any_host).open()
    vote, issuer = coded.vote, coded.issuer
    assert '"needsCode": true' in any_host.browser("1").get("/agm/ballot/council/").text
    ballot, own = coded.prepared("1")
    for headers in ({}, coded.prepared("2")[1], coded.prepared("1", "board")[1]):
        assert coded.send("1", ballot, headers) == "ELG-8"
    assert coded.send("1", ballot, own) == coded.send("1", ballot, {}) == ""  # a lost answer needs no code

    lost = coded.prepared("1", "board")
    for contest in ("council", "board"):
        coded.cast("2", contest)
    for member in "129":
        issuer.replace(member)
    result = vote.accept_notes(notes := issuer.replace("3"))
    assert ([note.voter for note in result.accepted], list(dict(result.refused))) == (["1", "3"], ["2", "9"])
    again = vote.accept_notes(notes)
    assert (again.accepted, again.refused, len(again.still_refused)) == ((), (), 2)
    assert coded.send("1", *lost) == "ELG-8"
    coded.cast("1", "board")
    vote.accept_notes(issuer.replace("4"))
    coded.cast("4")
    vote.accept_notes(issuer.replace("4"))
    assert refusal(vote.prove_attendance, "1", "council") == "ATT-11"

    any_host.count()
    assert coded.report() == CredentialReport(True, marks=5, replaced=2, by_proxy=0, to_ask=("1", "2", "4"))
    assert [line.number for line in coded.lines()] == [1, 1, 2, 2, 2, 1, 2, 3]
    for member, present, has_letter in (("1", True, False), ("3", False, False), (4, True, True)):
        proof = vote.prove_attendance(member, "council")
        verify_attendance(coded.device("1").election(), coded.closing(), proof)
        assert (proof.present, bool(proof.letter)) == (present, has_letter)
    assert refusal(vote.prove_attendance, "9", "council") == "BOX-7"
    assert refusal(vote.accept_notes, issuer.replace("3")) == "ELG-9"


def test_proxies_come_from_the_issuer_alone_and_a_new_letter_revokes_one(any_host) -> None:
    coded = CodedVote(any_host, proxy_limit=1)
    vote, issuer = coded.vote, coded.issuer

    def cast_for(giver: str, contest: str) -> str:
        device, acting = coded.device("1"), {"Evote-For": giver}
        if (answer := device.http.post("/slot", json={"contest": contest}, headers=acting)).is_error:
            return answer.json()["check"]
        return coded.send("1", *signed_ballot(device, issuer.credential("1"), contest, **acting))

    issuer.proxy("3", "1")
    result = vote.accept_notes(issuer.proxy("2", "1"))  # at an address, there is no board yet
    assert (vote.proxies(), list(dict(result.refused))) == ({"3": "1"}, ["2"])
    assert refusal(vote.add_proxy, "4", "1") == refusal(vote.revoke_proxy, "3") == "ELG-12"
    any_host.at(START)
    vote.accept_notes(issuer.replace("3"))
    if isinstance(any_host, DatabaseHost):
        vote.change(draft=coded.draft.replace(title="Another"), reason="A typo.")
    coded.open()
    assert vote.proxies() == {"2": "1"}

    issuer.replace("1")
    issuer.proxy("2", "1")  # with the holder's new key
    assert list(dict(vote.accept_notes(issuer.proxy("4", "3")).refused)) == ["4"]
    assert cast_for("2", "council") == ""
    vote.accept_notes(issuer.replace("2"))
    assert (vote.proxies(), cast_for("2", "board")) == ({}, "PRX-3")
    coded.cast("2", "board")
    any_host.count()
    assert coded.report() == CredentialReport(True, marks=2, replaced=1, by_proxy=1, to_ask=("2",))
    assert [turnout.represented for turnout in coded.closing().turnout] == [1, 0]
    assert vote.prove_attendance("2", "council").letter.startswith(b"evote/proxy/v1")


def test_notes_of_a_restored_issuer_another_issuer_or_another_election_change_nothing(host) -> None:
    coded = CodedVote(host).open()
    coded.vote.accept_notes(coded.issuer.replace("2"))
    before = private(host)["issuer-notes"]
    restored, foreign, elsewhere = (
        Issuer(coded.draft.origin, MEMBERS, seed=one) for one in ("", "other", "")
    )
    elsewhere.origin += "-2"
    for data in (restored.proxy("2", "1"), foreign.replace("3"), elsewhere.replace("3"), b"id\n1\n"):
        assert refusal(coded.vote.accept_notes, data) == "ELG-9"
    assert private(host)["issuer-notes"] == before
    assert refusal(host.create("plain").accept_notes, write_notes({})) == "ELG-4"


def test_letter_that_another_server_replaces_while_the_proof_is_verified_is_refused(
    host, monkeypatch
) -> None:
    coded, verify = CodedVote(host).open(), casting.verify_ballot_proof
    other, sent = host.another().votes["agm"], coded.prepared("1")
    monkeypatch.setattr(
        casting,
        "verify_ballot_proof",
        lambda *given: other.accept_notes(coded.issuer.replace("1")) and verify(*given),
    )
    assert (coded.send("1", *sent), coded.vote.turnout()["council"]) == ("ELG-8", 0)


def test_rows_show_no_signature_or_note_and_a_restore_that_loses_a_note_is_a_gap(host) -> None:
    coded = CodedVote(host).open()
    coded.vote.accept_notes(coded.issuer.replace("1"))
    for member in "12":
        coded.cast(member)
    coded.vote.look_for_gaps()
    assert coded.vote.status().alerts == ()  # the rule on gaps has found the last mark
    backup = dump(host.address)
    coded.vote.accept_notes(notes := coded.issuer.replace("3"))
    load(host.address, backup)
    coded.vote.look_for_gaps()
    assert [alert.kind for alert in coded.vote.status().alerts] == ["gap"]
    coded.vote.continue_vote(reason="Restored.", restored=True)
    assert [note.voter for note in coded.vote.accept_notes(notes).accepted] == ["3"]

    assert len({len(mark) for mark in private(host).rows("voted/").values()}) == 1
    host.count()
    stored = repr(dump(host.address))
    for secret in (b"evote/letter", *(line.signature[:20] for line in coded.lines() if line.voted)):
        assert not any(secret in bytes(row["data"]) for row in dump(host.address))
    assert "Ada Roy" not in stored
    coded.vote.close_file(by="Ada")
    assert private(host).names("") == [*private(host).names("events/"), "lock"]
    assert refusal(coded.vote.prove_attendance, "1", "council") == "ARC-6"
    assert refusal(coded.vote.accept_notes, notes) == "ELG-9"


def test_restore_to_before_the_opening_lets_no_proxy_be_given(host) -> None:
    coded = CodedVote(host, proxy_limit=1)
    host.at(START)
    backup = dump(host.address)
    host.at(OPENS)
    load(host.address, backup)
    coded.vote.look_for_gaps()
    assert refusal(coded.vote.accept_notes, coded.issuer.proxy("3", "2")) == "GAP-2"


def test_no_ballot_is_taken_without_the_row_of_notes(host) -> None:
    coded = CodedVote(host).open()
    lost = coded.prepared("1")
    coded.vote.accept_notes(coded.issuer.replace("1"))
    put(host, "issuer-notes", None)
    coded.host = host.another()
    assert coded.send("1", *lost)
    assert coded.vote.turnout()["council"] == 0


@pytest.mark.parametrize("forgery", ["no signature", "another's", "unchecked"])
def test_vote_does_not_close_over_a_mark_without_its_signature(host, monkeypatch, forgery) -> None:
    coded = CodedVote(host).open()
    coded.cast("1")
    first, second = (casting.mark_name(context_of(host.stage().board), one, "council") for one in "12")
    if forgery == "unchecked":
        monkeypatch.setattr("evote.board.mark_signatures.verify_signed", lambda *_: None)
        assert coded.send("2", coded.prepared("2")[0], coded.prepared("3")[1]) == ""
    else:
        coded.cast("2")
        good = private(host)[second]
        put(host, second, good.partition(b" ")[0] if forgery == "no signature" else private(host)[first])
    host.clock.now = coded.draft.timetable.grace_ends + 60
    with pytest.raises(EvoteError, match=second.removeprefix("voted/")) as refused:
        coded.vote.advance()
    assert refused.value.check == "ELG-10"
    if forgery != "unchecked":
        put(host, second, good)
        coded.vote.advance()
        assert coded.report().marks == 2


def test_change_keeps_keys_and_notes_and_needs_a_key_for_each_new_voter(host) -> None:
    coded = CodedVote(host)
    vote, issuer = coded.vote, coded.issuer
    vote.accept_notes(issuer.replace("1"))  # there is no board yet
    vote.change(draft=coded.draft.replace(title="First"), reason="A typo.")
    host.at(START)
    vote.accept_notes(issuer.replace("2"))
    sealed = vote.election_id
    vote.change(voters=roll(MEMBERS | {"3": "Cy"}), reason="A name.")
    assert vote.election_id == sealed
    assert refusal(vote.change, voters=roll(MORE), reason="One more.") == "ELG-4"
    assert refusal(vote.change, draft=coded.draft.replace(origin="other.example"), reason="Moved.") == "ELG-9"

    vote.change(reason="No codes.", prepare=lambda copy: copy.office.import_keys(None))
    assert vote.draft.issuer is None
    issuer.voters.append("5")
    vote.change(voters=roll(MORE), reason="One more.", prepare=coded.import_keys)

    def meanwhile(_copy) -> None:
        host.another().votes["agm"].accept_notes(write_notes(issuer.notes))

    issuer.replace("3")
    vote.change(draft=coded.draft.replace(title="Second"), reason="A typo.", prepare=meanwhile)
    coded.open()
    for member in MORE:
        coded.cast(member)
    host.count()
    assert coded.report() == CredentialReport(True, marks=5, replaced=3, by_proxy=0, to_ask=())


def test_trustees_get_the_list_outside_the_vote_and_may_state_a_decision_before_the_opening(
    host, tmp_path
) -> None:
    coded = CodedVote(host, KeyPolicy.of(TRUSTEES, threshold=2))
    trustees, vote = simulated_trustees.SimulatedTrustees(tmp_path / "trustees"), coded.vote
    alice = host.browser(Authorization=f"Bearer {vote.issue_token('alice')}")

    def listed():
        answer = alice.post("/agm/trustee/v1/attendance")
        return answer.status_code != 409 and read_attendance_list(answer.raise_for_status().content)

    def play_until(stage: str) -> None:
        while host.votes.tick() or vote.status().stage != stage:
            board = getattr(host.stage(), "board", None)
            assert (
                trustees.act_on_board(board, vote.status(), host.clock.now)
                if board
                else host.stage().prepare(trustees.act)
            )

    play_until("seal")
    assert not listed()
    play_until("opening")
    board = host.stage().board
    verify_credentials(board.election, None, listed(), coded.issuer.keys)
    assert listed()[0].name == "Ada Roy"
    alice.post("/agm/trustee/v1/remarks", json={"text": "Not checked."}).raise_for_status()
    keys = board.election.keys
    share = open_key_share(
        keys, read_share_file(trustees._share_file(keys, "bruno")), simulated_trustees._CODE
    )
    device = TrusteeDevice(share, tmp_path / "memory")
    task = device.review(dict(board.public.items()), host.clock.now)
    board.receive(device.answer(task.with_decision("The issuer is away.")))
    host.play(trustees)
    host.at(OPENS)
    coded.cast("1")
    assert not listed()
    host.count()
    assert not listed()
    play_until("decryption")
    assert verify_credentials(board.election, coded.closing(), listed(), coded.issuer.keys).marks == 1
    host.play(trustees)
    vote.end_log()
    minutes = board.record["minutes.json"].decode()
    assert "[Alice Martin] Not checked." in minutes
    assert "The issuer is away." in minutes


def test_proof_reads_the_stored_tree_or_else_the_marks_and_confirms_no_changed_mark(
    host, monkeypatch
) -> None:
    vote = host.open()
    device = device_of(host, "1")
    assert device.post("/ballot", device.encrypt("council").to_bytes(), **{"Evote-Mark": "AAAA"}).is_error
    host.cast("1", "together")
    host.count()
    with monkeypatch.context() as patch:
        patch.delattr(roll_proofs, "read_marks")
        proofs = [vote.prove_attendance(member, "council") for member in MEMBERS]
    assert [bool(proof) for proof in proofs] == [True, False, False, False]

    rows, (tree,), (mark,) = private(host), private(host).names("tree/"), private(host).names("voted/")
    stored, voted = rows[tree], rows[mark]
    put(host, mark, None)
    assert refusal(vote.prove_attendance, "1", "council") == "ATT-6"
    assert vote.prove_attendance("2", "council") == proofs[1]
    put(host, mark, voted)
    for damaged in (stored[:40], bytes(len(stored)), None):  # release 0.7.0 has stored none
        put(host, tree, damaged)
        assert vote.prove_attendance("1", "council") == proofs[0]
