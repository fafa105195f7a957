# SPDX-License-Identifier: GPL-3.0-or-later
"""An election with paper votes reaches an end that both verifiers accept, whatever happens on the way (PAP-3)."""

import pytest

from evote import KeyPolicy, StateError, Trustee
from evote.errors import InvalidProposal
from evote.manifest import Contest
from evote.office import prepare_duty
from evote.office.remote.snapshot import RemoteDuty
from evote.office.spare import attach_spare
from evote.record import PaperContest, PaperQuestion
from evote.storage.election.record_folder import ElectionFolder
from support.hosted import CODE, HostedElection, hosted_draft
from support.known_primes import known_primes
from support.paper import COUNT, PAPER, paper_at, paper_draft
from support.restores import back_up, restore
from support.second_verifier import second_report
from support.witnesses import name_witnesses, reserved_ports, serving

__all__ = ["paper_at"]
pytestmark = pytest.mark.e2e

QUORUM = ("alice", "bruno")


def lists_draft(names="AB", policy=None, **fields):
    contest = Contest.of_lists("Council", {name: [f"{name}1"] for name in names}, seats=1)
    return hosted_draft(policy, contests=[contest.replace(accept_small=True)], paper=PAPER, **fields)


def sheet(*votes):
    figures = [PaperQuestion.make(votes=votes)]
    return [PaperContest.make(contest="council", station=sum(votes), envelopes=sum(votes), questions=figures)]


def sign(hosted, *names):
    for name in names:
        for trustee in QUORUM:
            hosted.do(trustee, RemoteDuty("sign", name))


def assert_verified(hosted, paper_ballots):
    report, second = hosted.office.verify(), second_report(hosted.office.record)
    assert (report.verified, report.until, report.paper_ballots) == (True, "end", paper_ballots)
    assert (second.findings, second.paper_ballots()) == ([], paper_ballots)


def test_real_election_waits_for_the_end_of_paper_voting_and_for_each_quorum(tmp_path):
    policy = KeyPolicy.of({"alice": "Alice Martin", "bruno": "Bruno Petit"}, threshold=2)
    draft = lists_draft("A", policy, mode="REAL", parameters="evote-2048")
    hosted = HostedElection.create(tmp_path, draft.replace(counting=draft.counting.replace(minimum=5)))
    with known_primes("evote-2048"):
        hosted.run_until("paper", votes=["a"]).at(PAPER.ends - 1)
    with pytest.raises(StateError, match="Paper voting ends"):
        hosted.exchange.enter_paper(sheet(2))
    hosted.at(PAPER.ends)
    with pytest.raises(InvalidProposal, match="before the end of voting"):
        hosted.exchange.enter_paper(sheet(2), closed=PAPER.ends + 60)
    hosted.exchange.enter_paper(sheet(2))
    sign(hosted, "close")
    hosted.play("alice")
    with pytest.raises(StateError, match="signed the paper count"):
        hosted.do("alice", RemoteDuty("decrypt"))
    hosted.run_until("minutes").exchange.enter_paper(sheet(3), reason="One more was found")
    assert_verified(hosted.run_until("ended"), 3)


@pytest.mark.exhaustive
def test_figures_are_signed_while_a_witness_is_down_and_decryption_waits_for_it(tmp_path):
    (port,) = reserved_ports(1)
    witnesses = name_witnesses(tmp_path, [f"http://127.0.0.1:{port}"])
    hosted = HostedElection.create(tmp_path, lists_draft(witnesses=witnesses, witness_quorum=1))
    sign(hosted.run_until("paper", votes=["a"]), "close")
    hosted.at(PAPER.ends)
    hosted.exchange.enter_paper(sheet(2, 0))
    hosted.play(*QUORUM)
    status = hosted.exchange.status()
    assert (status.stage, [alert.check for alert in status.alerts]) == ("closing", ["ACT-6"])
    with serving(tmp_path / "w0", hosted.office.record, port=port):
        hosted.at(hosted.clock.now + 30)
        hosted.run_until("minutes").exchange.enter_paper(sheet(0, 2), reason="Swapped")
        assert_verified(hosted.run_until("ended"), 2)


@pytest.mark.exhaustive
def test_checking_period_begins_once_a_witness_is_back(tmp_path):
    (port,) = reserved_ports(1)
    witnesses = name_witnesses(tmp_path, [f"http://127.0.0.1:{port}"])
    draft = lists_draft(witnesses=witnesses, witness_quorum=1, checking_minutes=15)
    hosted = HostedElection.create(tmp_path, draft)
    hosted.run_until("paper", votes=["a"]).play(*QUORUM)
    with serving(tmp_path / "w0", hosted.office.record, port=port):
        hosted.at(hosted.clock.now + 30)
    assert prepare_duty(hosted.folder, "decrypt", None, clock=hosted.clock).checking_list()
    assert (hosted.stage, hosted.exchange.status().alerts) == ("paper", ())


def test_paper_alone_decides_if_nobody_voted_online(tmp_path):
    hosted = HostedElection.create(tmp_path, paper_draft(), voters=30).run_until("paper", votes=[])
    hosted.exchange.enter_paper([COUNT])
    assert_verified(hosted.run_until("ended"), 28)
    outcome = hosted.office.count().seats["council"].questions[0]
    assert sum(len(one.elected) for one in outcome.lists) == 4


@pytest.mark.exhaustive
def test_correction_replaces_one_tie_by_another_and_then_takes_it_off_a_usb_drive(tmp_path):
    hosted = HostedElection.create(tmp_path, lists_draft("ABC")).run_until("paper", votes=["a"])
    hosted.exchange.enter_paper(sheet(0, 1, 0))
    hosted.run_until("tie").office.draw_by_hand("council", ["b", "a"], witnesses=["One", "Two"])
    hosted.run_until("minutes").play("alice")
    hosted.office.export(drive := tmp_path / "drive")
    hosted.exchange.enter_paper(sheet(0, 0, 1), reason="Swapped")
    hosted.run_until("tie").office.export(drive)
    hosted.exchange.enter_paper(sheet(1, 0, 0), reason="Swapped again")
    hosted.run_until("minutes").office.export(drive)
    assert not list(drive.glob("draws/tie-*.json"))
    assert_verified(hosted.run_until("ended"), 1)


@pytest.mark.sample("signed1")
@pytest.mark.parametrize("signed", [(), ("close", "paper-1")])
def test_backup_of_the_stage_paper_is_counted(signed, tmp_path):
    old = HostedElection.create(tmp_path / "old", lists_draft()).run_until("voting")
    (spare := tmp_path / "spare").mkdir()
    attach_spare(old.folder, spare)
    old.run_until("paper", votes=["a"]).seat("alice").export_attendance()
    old.exchange.enter_paper(sheet(2, 0))
    sign(old, *signed)
    new = back_up(old, tmp_path / "new")
    assert restore(new) == "closed"
    assert_verified(new.run_until("ended"), 2)


def test_cancellation_that_a_quorum_signed_in_time_takes_effect_after_the_paper_vote(paper_at):
    """Its signers can no longer decrypt, so the vote would otherwise have no end."""
    hosted = paper_at("paper")
    hosted.office.cancel_vote(reason="A list is missing")
    sign(hosted, "amend-1")
    hosted.clock.now = PAPER.ends
    refusal = hosted.office.paper_status().refusal
    hosted.exchange.advance()
    assert hosted.stage == "cancelled"
    assert "signed the cancellation" in str(refusal)
    assert_verified(hosted, None)


def test_cancellation_without_a_quorum_lapses_and_the_others_count(paper_at):
    hosted = paper_at("paper")
    hosted.office.cancel_vote(reason="A list is missing")
    hosted.do("chloe", RemoteDuty("sign", "amend-1"))
    assert "withdraw-amendment" in hosted.at(PAPER.ends)
    hosted.exchange.enter_paper([COUNT])
    hosted.run_until("minutes", players=QUORUM)


def test_vote_is_not_abandoned_while_people_vote_on_paper(paper_at):
    hosted = paper_at("paper")
    hosted.clock.now = PAPER.ends - 1
    with pytest.raises(StateError, match="after the end of paper voting"):
        hosted.office.abandon_vote(reason="Nobody signs")
    hosted.clock.now = PAPER.ends
    hosted.office.abandon_vote(reason="Nobody signs")


def test_trustee_who_has_decrypted_is_warned_of_another_first_count(tmp_path):
    """The office replaces figures whose signatures are still on a USB drive."""
    hosted = HostedElection.create(tmp_path, lists_draft()).run_until("paper", votes=["a"])
    sign(hosted, "close")
    hosted.at(PAPER.ends)
    ElectionFolder(hosted.folder).hosting_state.unlink()

    def summary():
        return prepare_duty(
            hosted.folder, "paper-1", hosted.share_file("bruno"), clock=hosted.clock
        ).summary()

    hosted.office.enter_paper(sheet(2, 0))
    assert "already decrypted" not in summary()
    hosted.office.export(drive := tmp_path / "drive")
    for trustee, duty in (("alice", "paper-1"), ("bruno", "paper-1"), ("bruno", "decrypt")):
        hosted._perform(Trustee.open(drive, hosted.share_file(trustee), CODE, clock=hosted.clock), duty)
    hosted.office.enter_paper(sheet(0, 2))
    assert "already decrypted" in summary()


@pytest.mark.exhaustive
def test_correction_reaches_the_substitutes_beside_a_contest_without_candidates(tmp_path):
    full = paper_draft().contests[0]
    empty = full.replace(id="empty", title="Managers", questions=[full.questions[0].replace(options=[])])
    substitutes = full.replace(id="substitutes", title="Substitutes", substitutes_of="council")
    hosted = HostedElection.create(tmp_path, paper_draft(contests=[full, empty, substitutes]), voters=30)
    hosted.run_until("paper", votes=["a"])
    theirs = COUNT.replace(contest="substitutes")
    hosted.exchange.enter_paper([COUNT, theirs])
    before = hosted.run_until("minutes").read("record/seats/substitutes.json")
    swapped = COUNT.replace(questions=[COUNT.questions[0].replace(votes=[11, 6, 8])])
    hosted.exchange.enter_paper([swapped, theirs], reason="Swapped")
    assert_verified(hosted.run_until("ended"), 56)
    assert hosted.read("record/seats/substitutes.json") != before
