# SPDX-License-Identifier: GPL-3.0-or-later
"""Entering, signing and correcting a paper count (PAP-3, PAP-6, PAP-7)."""

from copy import copy
from unittest.mock import patch

import pytest

from evote import KeyPolicy, ParameterError, RecordFolder, StateError, Trustee
from evote._core.protocol.paper_count import add_paper
from evote._core.protocol.sum_verification import count_contests
from evote._core.record.minutes import QuestionMinutes
from evote._core.record.paper import PaperAct
from evote.errors import InvalidProposal
from evote.keys import deal_keys, seal_draft
from evote.notices import collect_notices
from evote.office import prepare_duty
from evote.office.documents.render import read_verified
from evote.office.endings import end_of_voting
from evote.office.remote.snapshot import RemoteDuty
from evote.office.trustee.proposal import read_verified_closing
from evote.record import PaperContest, PaperQuestion
from evote.storage.election.log_writer import LogWriter
from evote.storage.election.log_writer_state import LOG_KEY, STATE_FILE
from evote.verify.report import no_progress
from support import document_text
from support.hosted import CLOSES, CODE, HostedElection, hosted_draft
from support.outcomes import derive_outcomes
from support.paper import COUNT, ONE_MORE, PAPER, paper_at, paper_draft
from support.second_verifier import second_report

__all__ = ["paper_at"]

QUORUM = ("alice", "bruno")
RECOUNT = COUNT.replace(questions=[COUNT.questions[0].replace(votes=[6, 19, 0])])


def to_sign(hosted):
    return [duty.act for duty in hosted.exchange.status().duties["chloe"] if duty.step == "sign"]


def sign(hosted, *names):
    for name in names:
        for trustee in QUORUM:
            hosted.do(trustee, RemoteDuty("sign", name))


def sheet(*votes):
    return [
        PaperContest.make(
            contest="council",
            station=sum(votes),
            envelopes=sum(votes),
            questions=[PaperQuestion.make(votes=votes)],
        )
    ]


def server_held():
    """One electronic vote for the first of two lists, which compete for one seat."""
    draft = hosted_draft(KeyPolicy.server_held("Server"), paper=PAPER)
    draft = draft.replace(contests=[draft.contests[0].replace(accept_small=True)])
    draft = draft.replace(counting=draft.counting.replace(minimum=3))
    return HostedElection.create(draft=draft).run_until("paper", votes=["together"])


def minutes_of(hosted):
    return QuestionMinutes.from_bytes(hosted.read("record/minutes/council.json"))


def elected(hosted):
    return [name for one in minutes_of(hosted).outcome.questions[0].lists for name in one.elected]


def test_worked_example_elects_by_the_totals(paper_at):
    hosted = paper_at("ended")
    minutes, report = minutes_of(hosted), hosted.office.verify()
    assert elected(hosted) == ["A2", "A3", "B1", "C1"]
    assert (minutes.voters, minutes.paper.ballots, minutes.paper.last.count) == (80, 52, COUNT)
    assert (report.verified, report.paper_ballots) == (True, 28)
    assert str(report).startswith("VERIFIED, except for the paper ballots\nThe count of 52 electronic")


def test_closing_is_signed_with_the_figures_and_a_change_voids_their_signatures(paper_at):
    hosted = paper_at("paper")
    assert (hosted.exchange.status().paper, hosted.office.agenda().step, to_sign(hosted)) == (
        "awaited",
        "enter_paper",
        [],
    )
    with pytest.raises(InvalidProposal, match="29 envelopes, but votes, blanks and voids add up to 28"):
        hosted.exchange.enter_paper([COUNT.replace(envelopes=29)])
    first = hosted.exchange.enter_paper([RECOUNT])
    assert (hosted.stage, to_sign(hosted)) == ("paper", ["close", "paper-1"])
    hosted.play("alice")
    hosted.clock.now += 1
    assert hosted.exchange.enter_paper([RECOUNT]) == first
    hosted.exchange.enter_paper([COUNT])
    hosted.play("bruno")
    assert (hosted.stage, hosted.exchange.status().signers) == ("paper", ("bruno",))
    with pytest.raises(StateError) as refused:
        hosted.do("alice", RemoteDuty("decrypt"))
    assert refused.value.check == "PAP-3"
    hosted.office.withdraw("paper-1")
    with pytest.raises(StateError, match="must be entered and signed"):
        hosted.office.start_count()


def test_correction_replaces_the_minutes_even_after_a_crash_and_stays_visible(paper_at, monkeypatch):
    hosted = paper_at("minutes")
    hosted.play("alice")
    with pytest.raises(StateError, match="nothing to correct"):
        hosted.exchange.enter_paper([COUNT], reason="None")
    with pytest.raises(InvalidProposal, match="needs a reason"):
        hosted.exchange.enter_paper([RECOUNT], reason=" ")
    hosted.exchange.enter_paper([RECOUNT], reason="Two piles were mixed up")
    assert to_sign(hosted) == ["paper-2"]
    sign(hosted, "paper-2")
    append = LogWriter.append

    def crash(log, lines, **options):
        if any(entry.kind == "paper" for entry, _ in lines):
            raise KeyboardInterrupt
        return append(log, lines, **options)

    with monkeypatch.context() as patch:
        patch.setattr(LogWriter, "append", crash)
        with pytest.raises(KeyboardInterrupt):
            hosted.exchange.advance()
    hosted.exchange.advance()
    assert (hosted.stage, hosted.exchange.status().signers) == ("minutes", ())
    report = hosted.run_until("ended", players=QUORUM).office.verify()
    assert elected(hosted) == ["A2", "A3", "B1", "B2"]
    assert [entry.count for entry in minutes_of(hosted).paper.acts] == [COUNT, RECOUNT]
    assert all(text in str(report) for text in ("Two piles were mixed up", "B: 11."))


def test_correction_by_one_envelope_warns_organiser_signers_and_verifiers(paper_at):
    """PAP-5."""
    hosted, warning = paper_at("minutes"), "differ by only 1 envelope"
    assert hosted.office.paper_warnings([RECOUNT]) == ()
    assert warning in str(*hosted.office.paper_warnings([ONE_MORE]))
    with collect_notices() as noticed:
        hosted.exchange.enter_paper([ONE_MORE], reason="A postal vote is admitted.")
    assert warning in str(*noticed.sentences)
    assert warning in prepare_duty(hosted.folder, "paper-2", None, clock=hosted.clock).summary()
    sign(hosted, "paper-2")
    hosted.exchange.advance()
    assert warning in str(hosted.run_until("ended", players=QUORUM).office.verify())
    assert warning in str(second_report(hosted.office.record).paper_verdict())


def test_new_figures_are_compared_with_every_act_and_with_the_proposal_that_they_replace():
    hosted = server_held()
    hosted.at(PAPER.ends)

    def warned():
        return [number for number in range(1, 12) if hosted.office.paper_warnings(sheet(number, 0))]

    assert warned() == []
    hosted.exchange.enter_paper(sheet(1, 0))
    assert warned() == [2, 3]
    hosted.exchange.advance()
    hosted.exchange.enter_paper(sheet(5, 0), reason="A station was left out.")
    hosted.exchange.advance()
    assert warned() == [2, 3, 4, 6, 7]


def test_correction_lapses_once_a_quorum_has_signed_the_minutes(paper_at):
    hosted = paper_at("minutes")
    hosted.exchange.enter_paper([RECOUNT], reason="Late")
    # The trustees' copies were fetched before the correction.
    with patch("evote.office.trustee.proposal._awaits_correction", return_value=False):
        sign(hosted, "minutes")
    assert "withdraw-paper" in hosted.exchange.advance()
    with pytest.raises(StateError, match="minutes are final"):
        hosted.exchange.enter_paper([RECOUNT], reason="Late")


def test_server_waits_for_the_organiser_and_a_drawing_returns_with_its_tie():
    hosted = server_held()

    def enter(votes, reason="Recount"):
        hosted.exchange.enter_paper(sheet(*votes), reason=reason)
        hosted.exchange.advance()
        return hosted.stage

    hosted.at(PAPER.ends + 1)
    assert hosted.stage == "paper"
    assert [enter((0, 1), ""), enter((1, 0)), enter((0, 1))] == ["tie", "minutes", "tie"]
    hosted.office.draw_by_hand("council", ["renewal", "together"], witnesses=["One", "Two"])
    assert [enter((1, 2)), enter((2, 1))] == ["minutes", "minutes"]
    assert hosted.exchange.status().can_end
    hosted.exchange.end_log()
    hosted.exchange.advance()
    assert "3 paper ballots rest on the organiser's word alone" in str(hosted.office.verify())
    text = document_text.minutes(read_verified(hosted.folder, 1))
    assert "only 1 electronic ballot." in text
    assert "Only one electronic ballot was cast" in text
    assert "signatures." not in text


def test_count_without_the_log_includes_the_signed_paper_count(paper_at):
    hosted = paper_at("paper")
    sign(hosted, "close")
    hosted.exchange.advance()
    hosted.exchange.enter_paper([COUNT])
    sign(hosted, "paper-1")
    for name in (LOG_KEY, STATE_FILE):
        (hosted.folder / "private" / name).unlink()
    for trustee in QUORUM:
        hosted._perform(
            Trustee.open(hosted.folder, hosted.share_file(trustee), CODE, clock=hosted.clock), "decrypt"
        )
    outcome = hosted.office.count()
    assert outcome.unlogged
    assert outcome.seats["council"].questions[0].votes == (32, 26, 17)
    reading = read_verified(hosted.folder, 1)
    assert (reading.report.verified, reading.report.paper_ballots) == (True, 28)
    assert "The count of 52 electronic ballots is proved" in document_text.minutes(reading)
    act = PaperAct.from_bytes((file := outcome.folder / "paper/1.json").read_bytes())
    file.write_bytes(act.replace(signatures=act.signatures[:1]).to_bytes())
    assert [finding.check for finding in read_verified(hosted.folder, 1).report.failures] == ["ACT-8"]


def test_seats_need_the_paper_votes_exactly_once(paper_at):
    closing = read_verified_closing(paper_at("decryption").folder, 1, no_progress)
    counts = count_contests(closing.election, closing.sums, {})
    with pytest.raises(ParameterError, match="lack the paper votes"):
        derive_outcomes(closing.election, counts)
    with pytest.raises(ParameterError, match="already include"):
        add_paper(add_paper(counts, closing.paper[-1]), closing.paper[-1])


def test_election_without_a_record_cannot_have_paper_votes():
    deal = deal_keys(draft := paper_draft())
    with pytest.raises(ParameterError, match="need a published record"):
        seal_draft(draft, deal, ["1"])


def test_closing_cannot_overtake_the_station_nor_a_cancellation_follow_it(paper_at):
    hosted = paper_at("voting")
    with pytest.raises(InvalidProposal, match="choose later hours"):
        hosted.office.extend_vote(CLOSES + 7200, reason="Outage")
    later = PAPER.replace(opens=PAPER.opens + 7200, ends=PAPER.ends + 7200)
    assert not hosted.office.extend_vote(CLOSES + 7200, reason="Outage", paper=later).closes_early
    hosted.play(*QUORUM)
    assert hosted.office.election.in_force.paper == later
    hosted.clock.now = later.ends - 1
    assert hosted.exchange.status().can_cancel
    hosted.clock.now = later.ends
    with pytest.raises(StateError, match="paper count may be known"):
        hosted.office.cancel_vote(reason="A bad result")


def test_real_count_cannot_be_sent_before_the_end_of_paper_voting(paper_at, monkeypatch):
    hosted = paper_at("paper")
    election = copy(hosted.office.election)
    vars(election)["manifest"] = election.manifest.replace(mode="REAL")
    monkeypatch.setattr(RecordFolder, "election", lambda _: election)
    hosted.clock.now = PAPER.ends - 1
    with pytest.raises(StateError, match="Paper voting ends"):
        hosted.office.enter_paper([COUNT])
    hosted.clock.now = PAPER.ends
    assert hosted.office.enter_paper([COUNT]).time == PAPER.ends


def test_retention_runs_from_the_paper_count(paper_at):
    assert end_of_voting(paper_at("ended").folder) == PAPER.ends
