# SPDX-License-Identifier: GPL-3.0-or-later
"""Closing early (AMD-1), cancelling (CAN-1 to CAN-4) and abandoning (CAN-5) an election on a server."""

from __future__ import annotations

from dataclasses import replace
from itertools import chain, repeat
from pathlib import Path
from unittest.mock import Mock

import pytest

from evote import BallotBox, Choice, KeyPolicy, Trustee, encrypt_ballot, verify_record
from evote._core.record.log_entry import Kind
from evote.box import Phase
from evote.errors import InvalidProposal, NotOpen, ParameterError, StateError, TooEarly
from evote.office.archive.purge import read_purge
from evote.office.endings import read_abandonment
from evote.office.remote.refusal import ExchangeRefusal
from evote.office.remote.snapshot import RemoteDuty
from evote.office.trustee.preparation import prepare_duty
from evote.storage.election.log_writer import LogWriter
from support.forgery import refused
from support.hosted import CLOSES, CODE, OPENS, TRUSTEES, HostedElection, hosted_draft
from support.hosted_stages import HostedAt, hosted_at, with_endings_at

__all__ = ["hosted_at", "with_endings_at"]
SIGN = RemoteDuty("sign", "amend-1")


def cancel(hosted: HostedElection) -> None:
    hosted.exchange.cancel_vote(reason="A list was left out.")
    hosted.do("alice", SIGN)
    hosted.do("bruno", SIGN)
    hosted.exchange.advance()


def assert_cancelled(hosted: HostedElection) -> None:
    status, report = hosted.exchange.status(), hosted.office.verify()
    assert (status.stage, status.alerts, status.awaited, status.act) == ("cancelled", (), (), "")
    assert (status.can_cancel, status.can_abandon, status.can_close_early) == (False, False, False)
    assert str(report).startswith("VERIFIED\nCancelled by the committee: no result.")
    assert report.cancelled == "A list was left out."
    assert hosted.at(CLOSES + 7200) == []
    assert (hosted.office.stage().value, hosted.office.agenda().step) == ("cancelled", "verify")


def test_early_closing_lapses_unsigned_and_closes_with_every_ballot_once_signed(
    with_endings_at: HostedAt,
) -> None:
    hosted = with_endings_at("voting")
    hosted.cast()
    assert hosted.exchange.status().can_close_early
    assert hosted.exchange.close_early(reason="Everybody has voted.").change.closes == OPENS + 300
    hosted.do("alice", SIGN)
    hosted.clock.now = OPENS + 300
    with refused(StateError, "AMD-1"):
        hosted.do("bruno", SIGN)
    assert hosted.exchange.advance() == ["withdraw-amendment"]
    assert hosted.office.election.timetable.closes == CLOSES

    hosted.exchange.close_early(OPENS + 900, reason="Everybody has voted.")
    hosted.play("alice", "bruno")
    hosted.cast(["together"], first=4)
    election = hosted.office.election
    assert election.publication_times == election.sealed.publication_times
    assert hosted.at(OPENS + 900) == ["propose-closing"]
    with refused(NotOpen, "BOX-8"):
        hosted.cast(["renewal"], first=5)
    hosted.play("alice", "bruno")
    assert hosted.exchange.status().checking_until == OPENS + 1800
    closing = hosted.office.start_count().closing
    assert (closing.early, closing.marks[0].voters) == (False, 4)


def test_early_closing_lapses_while_a_trustee_or_the_service_waits(with_endings_at: HostedAt) -> None:
    hosted = with_endings_at("voting")
    hosted.exchange.close_early(OPENS + 300, reason="Everybody has voted.")
    hosted.do("alice", SIGN)
    hosted.do("bruno", SIGN)
    times = chain([OPENS + 299], repeat(OPENS + 300))  # a publication has held the lock meanwhile
    with refused(StateError, "AMD-1"):
        replace(hosted.office, clock=lambda: next(times)).amend()
    with hosted.acting("chloe") as chloe:
        task = prepare_duty(chloe.folder, "amend-1", chloe.file, clock=hosted.clock)
        hosted.clock.now = OPENS + 300
        with refused(StateError, "AMD-1"):
            chloe.perform(task)


@pytest.mark.sample("(-3600, 7200, 3600)")
@pytest.mark.e2e
@pytest.mark.parametrize("moves", [(7200, -3600), (7200, 3600), (-7200, -3600), (-3600, 7200, 3600)], ids=str)
def test_receipts_are_honoured_however_the_closing_moves(with_endings_at: HostedAt, moves: tuple) -> None:
    hosted, references = with_endings_at("voting"), []
    with BallotBox.open(hosted.folder, clock=hosted.clock) as box:
        for voter, closes in zip("1234", (CLOSES + move for move in (0, *moves)), strict=False):
            if closes != (present := box.public.timetable.closes):
                (hosted.office.extend_vote if closes > present else hosted.office.close_early)(
                    closes, reason="Moved."
                )
                hosted.play("alice", "bruno")
            ballot = encrypt_ballot(box.public, box.slot(voter, "council"), Choice.list("renewal"))
            references.append(box.cast(voter, ballot.to_bytes()).reference)
        hosted.clock.now = closes - 1
        box.publish()
        assert all(map(box.check_reference, references))
        hosted.at(closes)
        hosted.play("alice", "bruno")
        assert all(box.check_reference(reference).confirmed for reference in references)
    assert hosted.office.verify(until="closed")


def test_closing_early_needs_the_sealed_rule(hosted_at: HostedAt) -> None:
    hosted = hosted_at("voting")
    assert not hosted.exchange.status().can_close_early
    with refused(InvalidProposal, "AMD-1"):
        hosted.exchange.close_early(reason="Everybody has voted.")


def test_server_held_key_closes_early_and_cancels_at_once(tmp_path: Path) -> None:
    hosted = HostedElection.create(
        tmp_path, hosted_draft(KeyPolicy.server_held("The club"), early_closing=True)
    )
    with refused(StateError, "ACT-7"):
        hosted.exchange.cancel_vote(reason="Too soon.")
    hosted.run_until("voting").exchange.close_early(reason="Everybody has voted.")
    assert hosted.office.election.timetable.closes == OPENS + 10
    hosted.clock.now = OPENS + 20  # in the grace period, which asks the register who is connected
    (tmp_path / "election/private/register.db").unlink()
    hosted.exchange.cancel_vote(reason="A list was left out.")
    assert_cancelled(hosted)
    assert not (tmp_path / "election/private/exchange/server-key").exists()


def test_cancellation_stops_the_box_and_lets_everything_be_put_away(
    hosted_at: HostedAt, tmp_path: Path
) -> None:
    hosted = hosted_at("voting")
    with BallotBox.open(hosted.folder, clock=hosted.clock) as box:
        first, late = (
            encrypt_ballot(box.public, box.slot(voter, "council"), Choice.list("renewal")).to_bytes()
            for voter in "12"
        )
        receipt = box.cast("1", first)
        cancel(hosted)
        with refused(NotOpen, "CAN-4"):
            box.cast("2", late)
    assert not (hosted.folder / "private/slot.key").exists()
    assert_cancelled(hosted)
    with refused(TooEarly, "END-1"):  # its callers take a return to mean that there is a result
        verify_record(hosted.office.record)
    with BallotBox.open(hosted.folder, clock=hosted.clock) as box:
        assert (box.phase, box.publish(), box.check_integrity().alerts) == (Phase.CANCELLED, 0, ())
        verdict = box.check_reference(receipt.reference)
    assert (verdict.presence, verdict.presence_sentence) == (
        "unknown",
        "Cancelled by the committee: no result.",
    )
    for step in (hosted.office.close_vote, lambda: hosted.office.suspend(reason="Why not.")):
        with refused(NotOpen, "CAN-4"):
            step()
    assert hosted.play("chloe", steps=["destroy"])
    assert not hosted.seat("chloe").state()["share_stored"]
    assert hosted.office.archive(tmp_path / "archive", {"Ada": CODE, "Bea": CODE[::-1]})
    assert read_purge(tmp_path / "archive").closed == read_purge(hosted.folder).closed == OPENS


@pytest.mark.parametrize("stage", ["opening", "voting", pytest.param("closing", marks=pytest.mark.e2e)])
def test_cancellation_needs_neither_slot_key_nor_databases(hosted_at: HostedAt, stage: str) -> None:
    hosted = hosted_at(stage)
    for pattern in ("slot.key", "*.db*"):
        for path in (hosted.folder / "private").glob(pattern):
            path.unlink()
    cancel(hosted)
    assert_cancelled(hosted)
    assert list((hosted.root / "used-keys").glob("?" * 64))


def test_cancelled_election_is_neither_opened_nor_sealed_again(hosted_at: HostedAt) -> None:
    hosted = hosted_at("scheduled")
    cancel(hosted)
    with refused(NotOpen, "CAN-4"):
        hosted.office.open_vote()
    with refused(StateError, "CAN-4"):
        hosted.office.seal(reason="Again.")


@pytest.mark.resilience
@pytest.mark.parametrize(
    ("stage", "kind"),
    [("scheduled", Kind.OPEN), ("closing", Kind.CLOSE), ("closing", Kind.SUM), ("voting", Kind.AMEND)],
)
def test_cancellation_leaves_a_valid_record_after_an_interrupted_entry(
    hosted_at: HostedAt, stage: str, kind: Kind
) -> None:
    hosted, append = hosted_at(stage), LogWriter.append

    def failing(log: LogWriter, lines: list, **options: int) -> object:
        if any(entry.kind == kind for entry, _ in lines):
            raise OSError
        return append(log, lines, **options)

    with pytest.MonkeyPatch.context() as patches:
        patches.setattr(LogWriter, "append", failing)
        hosted.clock.now = max(hosted.clock.now, OPENS)
        cancel(hosted) if kind == Kind.AMEND else hosted.play("alice", "bruno")
    assert hosted.exchange.status().alerts
    if kind != Kind.AMEND:
        cancel(hosted)
    hosted.at(hosted.clock.now + 60)
    assert_cancelled(hosted)


def test_signer_never_decrypts_even_after_a_withdrawal(hosted_at: HostedAt) -> None:
    hosted = hosted_at("decryption")
    hosted.exchange.cancel_vote(reason="A list was left out.")
    with hosted.acting("alice") as alice:
        task = prepare_duty(alice.folder, "amend-1", alice.file, clock=hosted.clock)
        assert "Signing is final" in task.summary()
        with refused(ParameterError, "CKP-4"):
            task.checking_list()
        with refused(StateError, "CAN-3"):
            alice.perform(task)
        alice.perform(task.with_nobody_decrypted())
    assert hosted.seat("alice").state()["duties"] == []
    hosted.do("bruno", RemoteDuty("decrypt"))
    with refused(StateError, "CAN-3"):
        hosted.do("bruno", SIGN)
    hosted.office.withdraw("amend-1")
    with refused(StateError, "CAN-3"):
        hosted.do("alice", RemoteDuty("decrypt"))
    with refused(StateError, "CAN-4"):
        hosted.exchange.cancel_vote(reason="Bruno has decrypted.")
    assert hosted.exchange.status().can_abandon


@pytest.mark.e2e
def test_trustees_who_dispute_a_cancellation_count_outside_the_record(tmp_path: Path) -> None:
    policy = KeyPolicy.of({**TRUSTEES, "david": "David Roux"}, threshold=2).replace(
        accept_disjoint_quorums=True
    )
    hosted = HostedElection.create(tmp_path, hosted_draft(policy)).run_until("decryption")
    cancel(hosted)
    with refused(NotOpen, "CAN-4"):
        hosted.office.count()
    with refused(StateError, "CAN-2"):
        hosted.do("chloe", RemoteDuty("decrypt"))
    with refused(ExchangeRefusal, "CAN-4"), hosted.acting("chloe") as chloe:
        task = prepare_duty(chloe.folder, "decrypt", chloe.file, clock=hosted.clock)
        chloe.perform(task.with_fingerprints([]).with_dispute())
    for file in map(hosted.share_file, ("chloe", "david")):
        task = prepare_duty(hosted.folder, "decrypt", file)
        assert "The committee has cancelled this vote" in task.summary()
        Trustee.open(hosted.folder, file, CODE).perform(task.with_dispute())
    outcome = hosted.office.count()
    assert (outcome.folder.name, outcome.unlogged.check, list(outcome.seats)) == (
        "opened",
        "CAN-4",
        ["council"],
    )
    assert_cancelled(hosted)


def test_abandonment_waits_for_the_closing_time_and_binds_no_trustee(hosted_at: HostedAt) -> None:
    with refused(StateError, "CAN-5"):
        hosted_at("voting").exchange.abandon_vote(reason="Two codes are lost.")
    hosted = hosted_at("closing")
    with refused(ParameterError, "CAN-5"):
        hosted.exchange.abandon_vote(reason=" ")
    event = hosted.exchange.abandon_vote(reason="Two codes are lost.")
    assert (
        hosted.exchange.abandon_vote(reason="Pressed twice.")
        == event
        == read_abandonment(hosted.office.folder)
    )
    report = hosted.office.verify()
    assert (report.verified, report.abandoned) == (False, hosted.seat("alice").state()["abandoned"])
    assert "Unfinished" in str(report)
    assert read_purge(hosted.folder).closed == event.time
    report = hosted.run_until("ended", players=("alice", "bruno")).office.verify()
    assert (report.verified, report.abandoned, read_abandonment(hosted.office.folder)) == (True, "", None)
    with refused(StateError, "CAN-5"):
        hosted.office.abandon_vote(reason="The result displeases.")


@pytest.mark.e2e
@pytest.mark.parametrize("stage", ["opening", "voting", "closing", "decryption"])
def test_abandoned_vote_is_archived(hosted_at: HostedAt, stage: str, tmp_path: Path) -> None:
    hosted = hosted_at(stage)
    hosted.clock.now = CLOSES
    hosted.office.abandon_vote(reason="Two codes are lost.")
    if stage == "voting":
        with refused(StateError, "ATT-11"):  # connected voters may still finish
            hosted.office.archive(tmp_path / "archive", {"Ada": CODE, "Bea": CODE[::-1]})
    hosted.clock.now = CLOSES + 7200
    assert hosted.office.archive(tmp_path / "archive", {"Ada": CODE, "Bea": CODE[::-1]})
    assert read_purge(tmp_path / "archive").due == read_purge(hosted.folder).due


@pytest.mark.resilience
def test_abandonment_waits_for_an_interrupted_early_closing(with_endings_at: HostedAt) -> None:
    hosted = with_endings_at("voting")
    hosted.exchange.close_early(OPENS + 300, reason="Everybody has voted.")
    with pytest.MonkeyPatch.context() as patches:
        patches.setattr("evote.office.amendments._journal_amendment", Mock(side_effect=OSError))
        hosted.play("alice", "bruno")
    hosted.clock.now = OPENS + 600
    with refused(StateError, "ACT-7"):  # in the log, it would precede the closing time for good
        hosted.office.abandon_vote(reason="The server is stuck.")
    hosted.office.amend()
    hosted.office.abandon_vote(reason="Nobody answers.")
    assert hosted.office.verify(until="open")
