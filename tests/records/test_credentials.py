# SPDX-License-Identifier: GPL-3.0-or-later
"""Voting codes from the import of the keys to the bureau's check, with honest and dishonest servers (ELG)."""

from __future__ import annotations

import sqlite3
from contextlib import closing
from dataclasses import replace

import httpx
import pytest
import time_machine

from cli.conftest import run, succeed
from cli.test_archive import CODE, order
from evote import BallotBox, Choice, KeyPolicy, Office, Slot, encrypt_ballot
from evote._core.encoding.base64url import encode_base64url
from evote._core.record.attendance import AttendanceProof
from evote._core.record.attendance_list import read_attendance_list
from evote.credentials import Credential
from evote.errors import AlreadyVoted, EvoteError, StorageError
from evote.manifest import Contest, toy_draft
from evote.office.archive.writer import make_archive
from evote.office.box import attendance_and_turnout, casting, vote_opening_and_closing
from evote.office.box.stores.sql_voter_register import SqlRegister
from evote.office.election_snapshot import snapshot_election
from evote.office.setup import issuer_notes
from evote.office.setup.election_folder_creation import voters_without_key
from evote.storage import MemoryStorage
from evote.storage.credentials.credential import new_voting_code
from evote.storage.credentials.files import MAX_FILE_BYTES, VoterKeys, read_notes, write_notes
from evote.storage.election.record_folder import RecordFolder
from evote.testing.assertions import run_concurrently
from evote.verify.claims.attendance_proof_checks import read_closing, verify_attendance
from evote.verify.claims.credential_checks import CredentialReport, verify_credentials
from evote.web import create_app
from evote.web._hosting.backup.file import SITE_FORMAT, VOTE_FORMAT, BackupWriter
from support.asgi import AsgiTransport
from support.credentials import Issuer
from support.folders import copy_folder
from support.honest_server import set_up
from support.hosted import OPENS, HostedElection, hosted_draft
from support.shared import built_once
from support.simulator import contest as list_contest
from support.simulator import draft

CONTESTS = [
    Contest.of_lists(title, {"A": ["First"], "B": ["Second"]}, seats=2) for title in ("Council", "Board")
]
VOTERS = list("12345")
ROLL = "id,name,contests\n" + "".join(f"{voter},Voter {voter},council;board\n" for voter in VOTERS)
DRAFT = hosted_draft(KeyPolicy.server_held("Server"), contests=CONTESTS, proxy_limit=1)


def refusal(call, *arguments, **options):
    with pytest.raises(EvoteError) as refused:
        call(*arguments, **options)
    return refused.value.check


@pytest.fixture
def issuer():
    """Voter 1 holds the proxy of voter 2."""
    made = Issuer(DRAFT.origin, VOTERS, typed=["3"])
    made.proxy("2", "1")
    return made


@pytest.fixture
def office(issuer):
    made = Office.create(MemoryStorage(), toy_draft(*CONTESTS).replace(origin=DRAFT.origin, proxy_limit=1))
    made.import_roll(ROLL, keys=VoterKeys.from_csv(issuer.keys.to_csv()))
    return made


@pytest.fixture
def voting(tmp_path_factory, tmp_path, issuer):
    def build(root):
        hosted = HostedElection.create(root, DRAFT)
        hosted.office.import_roll(ROLL)
        hosted.office.import_keys(issuer.keys)
        hosted.run_until("scheduled").office.accept_notes(write_notes(issuer.notes))
        hosted.run_until("voting")

    return HostedElection(copy_folder(built_once(tmp_path_factory, "codes", build), tmp_path / "own"), OPENS)


@pytest.fixture
def box(voting):
    with BallotBox.open(voting.folder, clock=voting.office.clock) as opened:
        yield opened


def prepared(box, issuer, voter, contest="council"):
    slot = box.slot(voter, contest)
    ballot = encrypt_ballot(box.public, slot, Choice.list("a"))
    return ballot.to_bytes(), issuer.credential(voter).sign_mark(box.public, slot)


def close(voting, box):
    """Close and count, and return the election, its closing and the bureau's list."""
    voting.clock.now = DRAFT.timetable.grace_ends + 1
    voting.exchange.advance()
    lines = read_attendance_list(box.export_attendance(actor="bureau", reason="check"))
    return box.public, read_closing(RecordFolder(voting.office.record), box.public), lines


def test_code_is_read_as_people_type_it_and_never_shown():
    issuer = Issuer("vote.example.org/council-2024", []).text
    credential = Credential.derive(" djjk xmzx-xeqe\n", issuer, "ada")
    assert (
        credential.public.hex() == "4fa84e99901809921920b1c2e743db276a1c0ee966da5c7a3d432348f9b094c7"
    )  # ELG-2
    assert credential.access.hex() not in repr(credential)
    assert Credential.derive(new_voting_code(), issuer, "ada").public != credential.public
    for typed in ("DJJK-XMZX-XEQF", "DJKJ-XMZX-XEQE", "", "-" * 10**6):
        assert refusal(Credential.derive, typed, issuer, "ada") == "ELG-1"


def test_issuers_files_are_read_after_a_spreadsheet_and_refused_when_damaged(issuer):
    keys = VoterKeys(
        issuer.text, {"n/a": b"\x02" * 32, "=1+1": b"\xf8" * 32, "007": b"\x01" * 32}
    )  # a key that begins with "-"
    assert b"\n'=1+1,'-" in keys.to_csv()
    assert VoterKeys.from_csv(keys.to_csv().replace(b",", b";").decode().encode("utf-16")) == keys
    assert read_notes(write_notes({}), issuer.text) == {}
    data = issuer.keys.to_csv()
    header, first, *_ = data.splitlines(keepends=True)
    for wrong in (
        b"",
        header,
        data + first,
        data[:-9],
        data.replace(b"\n1,", b"\n1,A"),
        bytes(MAX_FILE_BYTES + 1),
    ):
        assert refusal(VoterKeys.from_csv, wrong) == "ELG-3"
    with pytest.raises(ValueError, match="secret voting codes") as refused:
        VoterKeys.from_csv(b"voter_id,name,code\n1,Ada,DJJK-XMZX-XEQE\n")
    assert "DJJK" not in str(refused.value)


@pytest.mark.parametrize(("key", "check"), [(None, "ELG-4"), (bytes(32), "ELG-5"), ("4", "ELG-5")])
def test_missing_weak_or_shared_key_imports_nothing(office, issuer, key, check):
    keys, before = dict(issuer.keys.keys), office.voters()
    keys["5"] = keys.get(key, key)
    assert refusal(office.import_keys, VoterKeys(issuer.text, {v: k for v, k in keys.items() if k})) == check
    assert office.voters() == before


def test_new_roll_keeps_keys_and_notes_and_is_not_sealed_while_a_voter_has_none(office, issuer):
    def failures():
        return [item.failure.check for item in office.check_list() if item.failure]

    office.accept_notes(issuer.replace("4"))
    before = office.voters()
    office.import_roll(ROLL + "6,Late,council\n")
    assert (office.voters()[:5], office.proxies()) == (before, {"2": "1"})
    assert [voter.id for voter in voters_without_key(office.folder)] == ["6"]
    assert "ELG-4" in failures()
    issuer.voters.append("6")
    office.import_keys(issuer.keys)
    assert "ELG-4" not in failures()
    office.revise(office.draft.replace(origin="other.example"))
    assert "ELG-9" in failures()
    office.revise(office.draft.with_issuer(None))
    assert "ELG-4" in failures()
    office.import_keys(None)
    assert not {"ELG-4", "ELG-9"} & {*failures()}
    assert refusal(office.import_keys, issuer.keys) == "ELG-12"  # the proxy is now on the server's word


def test_lost_letter_stays_invalid_after_its_voter_or_all_codes_were_taken_off(office, issuer):
    office.accept_notes(issuer.replace("2"))
    before = office.voters()
    office.import_roll(ROLL.replace("2,Voter 2,council;board\n", ""))
    office.import_roll(ROLL, keys=issuer.keys)
    assert office.voters() == before
    office.import_keys(None)
    office.import_keys(issuer.keys)
    assert office.voters() == before


def test_proxy_does_not_follow_an_id_to_another_person(office, issuer):
    office.accept_notes(write_notes(issuer.notes))
    office.import_roll(ROLL.replace("Voter 2", "Somebody Else"))
    assert "PRX-2" in [item.failure.check for item in office.check_list() if item.failure]


def test_letter_replaced_under_another_origin_is_reported_to_organiser_and_bureau(voting, box, issuer):
    voting.office.accept_notes(issuer.replace("4"))
    issuer.vote(box, "4", "council")
    issuer.origin += "-mistyped"
    assert list(dict(voting.office.accept_notes(issuer.replace("4")).refused)) == ["4"]
    assert verify_credentials(*close(voting, box), issuer.keys, issuer.notes).to_ask == ("4",)


def test_proxies_come_from_the_issuer_alone_and_within_the_sealed_limit(office, issuer):
    issuer.proxy("9", "4")
    result = office.accept_notes(issuer.proxy("3", "1"))
    assert [str(sentence) for sentence in result.describe()] == [
        "New letters accepted: 0. Proxies accepted: 1.",
        "Refused for 9: they are not on the roll.",
        "Refused for 3: Voter 1 (1) would hold more proxies than the limit of 1.",
    ]
    assert refusal(office.add_proxy, "4", "5") == refusal(office.revoke_proxy, "2") == "ELG-12"
    again = office.accept_notes(issuer.replace("2"))
    assert (office.proxies(), again.refused, list(dict(again.still_refused))) == ({"3": "1"}, (), ["9"])


def test_note_with_a_repeated_number_or_of_another_election_or_issuer_is_refused(office, issuer):
    office.accept_notes(write_notes(issuer.notes))
    before = office.voters()
    restored, foreign, elsewhere = (Issuer(DRAFT.origin, VOTERS, seed=seed) for seed in ("", "other", ""))
    elsewhere.origin += "-2"
    for data in (restored.replace("2"), foreign.replace("3"), elsewhere.replace("3"), issuer.keys.to_csv()):
        assert refusal(office.accept_notes, data) == "ELG-9"
    assert office.voters() == before


def test_interrupted_acceptance_is_finished_by_the_same_file(office, issuer, monkeypatch):
    def fail(*_):
        raise StorageError("The disk is full.")

    with monkeypatch.context() as patch:
        patch.setattr(issuer_notes, "write_proxies", fail)
        refusal(office.accept_notes, write_notes(issuer.notes))
    office.accept_notes(write_notes(issuer.notes))
    assert office.proxies() == {"2": "1"}


def test_device_signs_for_no_other_place_weight_or_unit(box, issuer):
    own, credential = box.slot("4", "council"), issuer.credential("4")
    others_note = box.slot("2", "council", holder="1").letter
    for slot, check in (
        (box.slot("5", "council"), "ELG-6"),
        (replace(box.slot("5", "council"), key=own.key), "WGT-4"),
        (replace(own, weight=2), "WGT-4"),
        (replace(own, unit="board"), "WGT-4"),
        (replace(own, roll_path=()), "WGT-4"),
        (replace(own, voter=""), "WGT-4"),
        (replace(own, key=""), "WGT-4"),
        (replace(own, letter=others_note), "ELG-9"),
        (replace(own, letter=others_note.replace("\n2\n", "\n4\n", 1)), "ELG-9"),
    ):
        assert refusal(credential.sign_mark, box.public, slot) == check


def replayed_signatures(box, issuer):
    """Signatures that a server may have, none of which is voter 4's for the council (ELG-7)."""
    seal = box.public.seal.replace(supersedes=[box.public.id], reason="another election", signatures=())
    resealed = replace(box.public, seal=seal)
    return {
        "made up": bytes(64),
        "voter": prepared(box, issuer, "5")[1],
        "contest": prepared(box, issuer, "4", "board")[1],
        "election": issuer.credential("4").sign_mark(resealed, box.slot("4", "council")),
    }


def test_box_takes_no_cast_without_the_voters_signature(box, issuer):
    ballot, own = prepared(box, issuer, "4")
    for signature in (b"", own[:63], *replayed_signatures(box, issuer).values()):
        assert refusal(box.cast, "4", ballot, signature=signature) == "ELG-8"
    assert box.turnout()["council"] == 0
    assert box.cast("4", ballot, signature=own) == box.cast("4", ballot)  # a lost answer needs no code


def test_signature_is_required_even_if_the_register_has_lost_the_key(box, issuer):
    ballot, _ = prepared(box, issuer, "4")
    with box._context.register.transaction() as connection:
        connection.exec_driver_sql("UPDATE entitlements SET voter_key = NULL")
    assert refusal(box.cast, "4", ballot) == "ATT-3"


def test_keys_made_for_another_origin_are_warned_of(office, caplog):
    office.import_keys(Issuer("rehearsal.example", VOTERS).keys)
    assert "made for rehearsal.example" in caplog.text


def test_stolen_code_is_useless_without_its_owners_sign_in(box, issuer):
    ballot, stolen = prepared(box, issuer, "4")
    assert refusal(box.cast, "5", ballot, signature=stolen) == "ELG-8"
    assert refusal(box.cast, "4", ballot, holder="5", signature=stolen) == "PRX-3"


def test_two_casts_at_once_leave_one_mark_with_its_signature(voting, box, issuer):
    def cast(ballot, signature):
        try:
            return bool(box.cast("4", ballot, signature=signature))
        except AlreadyVoted:
            return False

    first, second = prepared(box, issuer, "4"), prepared(box, issuer, "4")
    assert first[1] == second[1]  # the signature does not depend on the ballot
    assert sorted(run_concurrently([lambda: cast(*first), lambda: cast(*second)])) == [False, True]
    assert verify_credentials(*close(voting, box), issuer.keys, issuer.notes).marks == 1


def test_older_letter_is_refused_after_a_newer_even_while_its_proof_is_verified(
    voting, box, issuer, monkeypatch
):
    second, verify = issuer.replace("4"), casting.verify_proof
    voting.office.accept_notes(second)
    ballot, signature = prepared(box, issuer, "4")
    with monkeypatch.context() as patch:
        patch.setattr(
            casting,
            "verify_proof",
            lambda *given: voting.office.accept_notes(issuer.replace("4")) and verify(*given),
        )
        assert refusal(box.cast, "4", ballot, signature=signature) == "ELG-8"
    assert voting.office.accept_notes(second).accepted == ()
    assert refusal(issuer.credential("4", 2).verify_slot, box.public, box.slot("4", "council")) == "ELG-6"
    assert issuer.vote(box, "4", "council")


def test_replaced_letters_and_a_revoked_proxy_are_reported_to_the_bureau(voting, box, issuer):
    for contest in ("council", "board"):
        issuer.vote(box, "5", contest)
    issuer.replace("5")
    issuer.replace("1")
    issuer.proxy("2", "1")  # with the holder's new key
    result = voting.office.accept_notes(issuer.proxy("4", "3"))
    assert ([note.voter for note in result.accepted], list(dict(result.refused))) == (["1", "2"], ["5", "4"])
    assert refusal(issuer.vote, box, "2", "council") == "PRX-3"
    issuer.vote(box, "2", "council", holder="1")
    voting.office.accept_notes(issuer.replace("2"))
    assert refusal(issuer.vote, box, "2", "board", holder="1") == "PRX-3"
    issuer.vote(box, "2", "board")

    election, act, lines = close(voting, box)
    report = verify_credentials(election, act, lines, issuer.keys, issuer.notes)
    assert report == CredentialReport(closed=True, marks=4, replaced=1, by_proxy=1, to_ask=("2", "5"))
    assert len(list(report.describe())) == 5
    assert [turnout.represented for turnout in act.turnout] == [1, 0]
    assert refusal(verify_credentials, election, act, lines, issuer.keys) == "ELG-11"
    assert refusal(voting.office.accept_notes, issuer.replace("3")) == "ELG-9"
    assert voting.office.verify()
    for voter, letter in (("2", b"evote/proxy/v1"), ("5", b""), ("1", b"")):
        proof = AttendanceProof.from_bytes(box.prove_attendance(voter, "council").to_bytes())
        verify_attendance(election, act, proof)
        assert ((proof.letter or b"")[:14], proof.present) == (letter, voter != "1")


@pytest.mark.parametrize("kind", ["made up", "voter", "contest", "election"])
def test_server_that_votes_for_an_abstainer_is_caught_by_the_bureau(voting, box, issuer, monkeypatch, kind):
    monkeypatch.setattr(casting, "verify_cast_signature", lambda *_: None)
    box.cast("4", prepared(box, issuer, "4")[0], signature=replayed_signatures(box, issuer)[kind])
    assert refusal(box.propose_closing) == "ELG-10"
    assert any("not signed" in str(alert.phrase) for alert in box.check_integrity().alerts)
    monkeypatch.setattr(vote_opening_and_closing, "verify_marks_signed", lambda *_: None)
    election, act, lines = close(voting, box)
    assert refusal(verify_credentials, election, act, lines, issuer.keys, issuer.notes) == "ELG-11"
    monkeypatch.setattr(attendance_and_turnout, "verify_attendance", lambda *_: None)
    assert refusal(verify_attendance, election, act, box.prove_attendance("4", "council")) == "ELG-10"


@pytest.mark.parametrize("kind", [SITE_FORMAT, VOTE_FORMAT])
def test_damaged_signature_is_repaired_from_a_backup_and_later_votes_stay(
    voting, box, issuer, tmp_path, kind
):
    def back_up(name):
        with (tmp_path / name).open("wb") as file:
            writer = BackupWriter(file, bytes(32), kind)
            snapshot_election(voting.folder, lambda member, data: writer.write(f"vote/{member}", data))
            writer.finish()
        return ("attendance", "repair", voting.folder, tmp_path / name, "--key-file", tmp_path / "key")

    (tmp_path / "key").write_text("0" * 64)
    too_early = back_up("early")
    issuer.vote(box, "4", "council")
    sound = back_up("sound")
    issuer.vote(box, "5", "council")
    with closing(sqlite3.connect(voting.folder / "private/register.db")) as register, register:
        register.execute("UPDATE entitlements SET signature = zeroblob(64) WHERE voter = '4' AND voted_at")
    for command in (too_early, back_up("late")):
        assert "no valid signature: 1." in run(*command).stderr
    assert refusal(box.propose_closing) == "ELG-10"
    assert [succeed(*sound) for _ in range(2)] == ["Signatures repaired: 1.\n", "Signatures repaired: 0.\n"]
    assert verify_credentials(*close(voting, box), issuer.keys, issuer.notes).marks == 2


def test_mark_without_any_signature_is_caught_however_the_list_shows_it(voting, box, issuer, monkeypatch):
    monkeypatch.setattr(casting, "verify_cast_signature", lambda *_: None)
    monkeypatch.setattr(vote_opening_and_closing, "verify_marks_signed", lambda *_: None)
    box.cast("4", prepared(box, issuer, "4")[0])
    assert refusal(close, voting, box) == "ATT-7"
    monkeypatch.delattr(SqlRegister, "roll_rows")
    monkeypatch.setattr(SqlRegister, "attendance", lambda *_: [])
    assert refusal(verify_credentials, *close(voting, box), issuer.keys, issuer.notes) == "ATT-9"


def test_roll_with_one_exchanged_key_is_caught_with_the_issuers_file(voting, box, issuer):
    election, act, lines = close(voting, box)
    assert verify_credentials(election, None, lines, issuer.keys) == CredentialReport()
    issued = VoterKeys(issuer.text, {**issuer.keys.keys, "4": Credential(b"the letter's").public})
    for keys in (issued, replace(issuer.keys, issuer=Issuer(DRAFT.origin, [], seed="other").text)):
        assert {refusal(verify_credentials, election, stage, lines, keys) for stage in (None, act)} == {
            "ELG-5"
        }


def test_server_that_keeps_a_signature_shows_in_the_voters_proof_or_reference(voting, box, issuer):
    _, kept = prepared(box, issuer, "4")  # the voter is told "error", and gives up
    box.cast("4", prepared(box, issuer, "5")[0], signature=kept)
    own, signature = prepared(box, issuer, "5")  # this one gets a receipt, and another ballot is stored
    receipt = casting.make_receipt(
        box.public,
        box._context.signer(casting.REFERENCE_KEY),
        casting.Ballot.from_bytes(own),
        DRAFT.timetable.grace_ends,
    )
    box.cast("5", prepared(box, issuer, "4")[0], signature=signature)
    assert verify_credentials(*close(voting, box), issuer.keys, issuer.notes).marks == 2
    assert box.prove_attendance("4", "council").present
    assert box.check_reference(receipt.reference).presence == "missing"


@pytest.mark.e2e
def test_archive_alone_serves_to_check_the_signatures(voting, box, issuer, tmp_path):
    voting.office.accept_notes(issuer.replace("4"))
    issuer.vote(box, "4", "council")
    issuer.vote(box, "2", "council", holder="1")
    close(voting, box)
    make_archive(voting.folder, bundle := tmp_path / "bundle", order())
    assert not [
        path for path in bundle.glob("sealed/*") if issuer.keys.to_csv().split()[-1] in path.read_bytes()
    ]
    (tmp_path / "code").write_text(CODE)
    succeed("archive", "open-roll", bundle, "--out", tmp_path / "list.csv", "--code-file", tmp_path / "code")
    letters = ("--letters", tmp_path / "list-letters")
    said = succeed("attendance", "check-list", tmp_path / "list.csv", "--record", bundle / "record", *letters)
    assert "With a replacement letter: 1. By proxy: 1." in said


def test_second_round_takes_the_newest_letters_of_the_first(voting, box, issuer, tmp_path):
    voting.office.accept_notes(issuer.replace("4"))
    for voter in "345":
        issuer.vote(box, voter, "council", Choice.list("a"))
    close(voting, box)
    second = voting.office.second_round(tmp_path / "second" / voting.folder.name)
    second.revise(second.draft.replace(timetable=DRAFT.timetable, publication=DRAFT.publication))
    assert second.draft.origin != DRAFT.origin
    carried = second.voters()
    second.import_keys(issuer.keys)  # has the first letters
    assert second.voters() == carried
    hosted = HostedElection(tmp_path / "second")
    hosted.run_until("voting")
    with BallotBox.open(hosted.folder, clock=hosted.office.clock) as later:
        assert (
            refusal(issuer.credential("4", 1).verify_slot, later.public, later.slot("4", "board")) == "ELG-6"
        )
        for voter in "234":
            issuer.vote(later, voter, "board")
        assert verify_credentials(*close(hosted, later), issuer.keys, issuer.notes) == CredentialReport(
            True, 3
        )


def test_web_api_gives_key_and_note_and_takes_the_signature_in_a_header(voting, box, issuer, caplog):
    caplog.set_level("DEBUG")
    app = create_app(box, authenticate=lambda _: "1", host="vote.example.org", record=voting.office.record)
    headers = {"Content-Type": "application/json", "Evote-For": "2"}
    with httpx.Client(
        transport=AsgiTransport(app), base_url="http://vote.test/v1/", headers=headers
    ) as client:
        slot = Slot(**client.post("slot", json={"contest": "council"}).json())
        ballot = encrypt_ballot(box.public, slot, Choice.blank()).to_bytes()
        signature = encode_base64url(issuer.credential("1").sign_mark(box.public, slot))
        for wrong in ("", "!", signature + "AAAA"):
            answer = client.post("ballot", content=ballot, headers={"Evote-Mark": wrong})
            assert (answer.status_code, answer.json()["check"]) == (403, "ELG-8")
        assert client.post("ballot", content=ballot, headers={"Evote-Mark": signature}).status_code == 200
    assert signature not in caplog.text


@pytest.mark.e2e
def test_commands_import_keys_vote_and_check_the_list(tmp_path):
    folder = set_up(
        tmp_path / "election", plan := draft([list_contest("council"), list_contest("board")]), ROLL
    )
    issuer = Issuer(plan.origin, VOTERS, typed=["3"])
    letters, roll, code, listed = issuer.write(tmp_path / "letters"), *(tmp_path / name for name in "rcl")
    roll.write_text(ROLL)
    assert issuer.text in succeed("roll", "import", folder, roll, "--keys", letters / "keys.csv")
    succeed("seal", folder)
    with time_machine.travel(plan.timetable.opens + 60):
        succeed("open", folder)
        vote = ("vote", folder, "--voter", "3", "--contest", "council", "--choice", "a", "--code-file", code)
        code.write_text(issuer.code("4"))
        assert "not yours" in run(*vote).stderr
        code.write_text(issuer.code("3") + "\n")
        succeed(*vote)
        Office(folder).close_vote()
    succeed("attendance", "export", folder, "--out", listed, "--reason", "check")
    check = ("attendance", "check-list", listed, "--record", folder / "record", "--roll", roll)
    said = succeed(*check, "--letters", letters)
    assert "voting code: 1 of 1" in said
    assert "does not show that these people voted" not in said
    assert "voting code: 1 of 1" in succeed(*check, "--keys", letters / "keys.csv")
    assert [run(*check, *mistake).exit_code for mistake in ((), ("--keys", roll), ("--letters", folder))] == [
        2
    ] * 3
    assert (
        run(*check, "--letters", Issuer("vote.example.org/other", VOTERS).write(tmp_path / "other")).exit_code
        == 2
    )
    (folder / "record" / "close.json").unlink()
    assert run(*check, "--letters", letters).exit_code == 3
    (letters / "notes.csv").unlink()
    assert run(*check, "--letters", letters).exit_code == 2
