# SPDX-License-Identifier: GPL-3.0-or-later
"""Restores from a backup that is older than acts, a publication or the count (BAK-8, BAK-9)."""

from __future__ import annotations

import shutil
from collections.abc import Callable
from contextlib import nullcontext
from functools import partial
from itertools import count
from pathlib import Path
from unittest.mock import patch

import pytest

from evote import BallotBox, verify_record
from evote.office.box.stores.ballot_sealing_key import hold_key
from evote.office.box.stores.encrypted_ballot_store import SealedBallots
from evote.office.spare import attach_spare
from evote.storage import read_files
from evote.storage.election.paper_sheets_marker import are_sheets_fetched
from evote.storage.election.record_folder import ElectionFolder
from evote.verify.parallel.cache import state_folder
from support.dying import Died, SimulatedDying
from support.folders import copy_folder
from support.hosted import GRACE_ENDS, OPENS, HostedElection, hosted_draft
from support.hosted_crashes import _Imaging
from support.hosted_stages import hosted_at  # noqa: F401 - a fixture
from support.paper import COUNT, PAPER, paper_at  # noqa: F401 - a fixture
from support.restores import back_up, check, restore
from support.witnesses import name_witnesses, reserved_ports, serving

# ruff: noqa: F811 - those fixtures
strides = pytest.mark.parametrize(
    "stride", [pytest.param(7, marks=pytest.mark.resilience), pytest.param(1, marks=pytest.mark.exhaustive)]
)


@pytest.fixture
def spare(tmp_path: Path) -> Path:
    (folder := tmp_path / "spare").mkdir()
    return folder


def log_of(hosted: HostedElection):
    return ElectionFolder(hosted.folder).record.log(hosted.office.election)


def test_count_is_replayed_with_its_lots_and_remarks(hosted_at, spare, tmp_path) -> None:
    attach_spare((old := hosted_at("voting")).folder, spare)
    old.run_until("closing", votes=("together", "renewal")).seat("chloe").post_remarks("I wonder.")
    new = back_up(old, tmp_path / "new")
    old.run_until("tie").seat("chloe").post_remarks("I object.")
    old.office.draw_by_hand("council", ["renewal", "together"], witnesses=["Ada", "Bea"])
    old.run_until("minutes")
    assert restore(new) == "closed"
    verify_record(new.run_until("ended").office.record)
    log_of(new).verify_extends(log_of(old).checkpoint)
    for name in ("record/close.json", "record/lots/council.json"):
        assert new.read(name) == old.read(name)
    assert b"I object." in new.read("record/minutes.json")
    assert not any(b"I object." in data for data in read_files(spare).values())


@pytest.mark.parametrize("folder", ["appends", "files"])
@pytest.mark.parametrize("fault", ["missing", "altered"])
def test_damaged_copy_gives_read_only_and_signs_nothing(folder, fault, hosted_at, spare, tmp_path) -> None:
    attach_spare((old := hosted_at("closing")).folder, spare)
    new = back_up(old, tmp_path / "new")
    old.run_until("decryption")
    assert restore(new, dry_run=True) == "closed"
    copy = max(spare.glob(f"*/{folder}/*"))
    if fault == "missing":
        copy.unlink()
    else:
        copy.write_bytes(copy.read_bytes()[:-1])
    before = read_files(new.office.record), read_files(spare)
    assert restore(new) == "read-only"
    assert (read_files(new.office.record), read_files(spare)) == before


def test_backup_needs_every_logged_ballot(hosted_at, spare, tmp_path) -> None:
    attach_spare((old := hosted_at("voting")).folder, spare)
    old.cast(["together"])
    early = back_up(old, tmp_path / "early")
    old.cast(["renewal"], first=2)
    whole = back_up(old, tmp_path / "whole")
    hold_key(old.folder / "private")
    assert "propose-closing" in old.at(GRACE_ENDS)
    assert (restore(early), restore(whole)) == ("read-only", "closed")
    assert not list(spare.rglob("slot.key.held"))


def test_backup_made_after_the_grace_period_announces_no_loss(hosted_at, spare, tmp_path) -> None:
    attach_spare((old := hosted_at("voting")).folder, spare)
    old.cast()
    old.clock.now = GRACE_ENDS
    assert restore(back_up(old, tmp_path / "early"), dry_run=True) == "halted"
    old.clock.now += 1
    assert restore(new := back_up(old, tmp_path / "new")) == "closed"
    assert "propose-closing" in new.exchange.advance()


def test_vote_can_be_continued_at_once_after_a_replayed_amendment(hosted_at, spare, tmp_path) -> None:
    attach_spare((old := hosted_at("voting")).folder, spare)
    new = back_up(old, tmp_path / "new")
    old.office.extend_vote(GRACE_ENDS + 600, reason="An outage.")
    old.play("alice", "bruno")
    assert restore(new) == "halted"
    assert new.office.election.timetable == old.office.election.timetable
    assert new.exchange.continue_vote().number == 2


def test_lots_cannot_be_drawn_again_after_a_restore(hosted_at, spare, tmp_path) -> None:
    attach_spare((old := hosted_at("voting")).folder, spare)
    new = back_up(old.run_until("tie", votes=("together", "renewal")), tmp_path / "new")
    old.office.draw_by_hand("council", ["renewal", "together"], witnesses=["Ada", "Bea"])
    assert restore(new) == "closed"
    assert read_files(new.folder / "draws") == read_files(old.folder / "draws")


def test_withdrawn_closing_is_not_restored(hosted_at, spare, tmp_path) -> None:
    attach_spare((old := hosted_at("closing")).folder, spare)
    new = back_up(old, tmp_path / "new")
    old.office.withdraw("close")
    assert restore(new) == "halted"


def test_replayed_opening_freezes_a_draft_that_the_backup_left_editable(hosted_at, spare, tmp_path) -> None:
    attach_spare((old := hosted_at("scheduled")).folder, spare)
    old.exchange.unfreeze()
    new = back_up(old, tmp_path / "new")
    old.exchange.submit()
    new.clock.now = old.run_until("voting").clock.now
    assert restore(new) == "halted"
    new.exchange.advance()
    assert new.exchange.status().frozen


def test_publication_after_an_interrupted_closing_logs_no_ballot_twice(tmp_path) -> None:
    draft = hosted_draft()
    draft = draft.replace(publication=draft.publication.replace(times=[OPENS + 3600]))
    hosted = HostedElection.create(tmp_path, draft).run_until("voting")
    hosted.clock.now = OPENS + 3700
    hosted.cast()
    with BallotBox.open(hosted.folder, clock=hosted.clock) as box:
        with patch.object(SealedBallots, "add", side_effect=Died), pytest.raises(Died):
            box.propose_closing()
        box.publish()
    hosted.at(GRACE_ENDS)
    verify_record(hosted.run_until("ended").office.record)


@pytest.mark.parametrize(
    "stride", [pytest.param(97, marks=pytest.mark.resilience), pytest.param(4, marks=pytest.mark.exhaustive)]
)
def test_interrupted_replay_of_a_whole_count_is_repeated(stride, hosted_at, spare, tmp_path) -> None:
    attach_spare((old := hosted_at("closing")).folder, spare)
    backup = back_up(old, tmp_path / "backup")
    old.run_until("ended")
    kept = spare.rename(tmp_path / "kept")
    for place in count(stride, stride):
        new, own = backup.copy_to(tmp_path / f"new-{place}"), copy_folder(kept, tmp_path / f"spare-{place}")
        try:
            with pytest.MonkeyPatch.context() as patches:
                (dying := SimulatedDying(place, "")).watch(patches.setattr)
                restore(new, own)
            break
        except Died:
            assert restore(new, own) in ("closed", "ended"), dying.died_at
        assert read_files(new.office.record) == read_files(old.office.record), dying.died_at
        assert not list(new.folder.rglob("slot.key*")), dying.died_at
    assert place > 2 * stride


def sweep(
    old: HostedElection, spare: Path, end: Callable, stride: int, *others: Path, serve=nullcontext
) -> None:
    """End a vote. Then restore its one backup beside each state of the spare, the trustees and `others`, and end that."""
    attach_spare(old.folder, spare)
    work, states = spare.parent, []
    backup, kept = back_up(old, work / "backup"), (spare, state_folder(), *others)
    state_folder().mkdir(parents=True, exist_ok=True)

    def take(where: str) -> None:
        if where in ("before replace log-head.json", "after replace log-head.json"):
            copies = [copy_folder(one, work / f"state-{len(states)}-{at}") for at, one in enumerate(kept)]
            states.append((copies, old.clock.now, log_of(old).checkpoint))

    with serve(), pytest.MonkeyPatch.context() as patches:
        _Imaging(take).watch(patches.setattr)
        end(old)
    assert len(states) > 12
    for copies, now, signed in states[stride // 2 :: stride]:
        for copy, folder in zip(copies, kept, strict=True):
            shutil.rmtree(folder)
            copy.rename(folder)
        new = backup.copy_to(copies[0])
        new.clock.now = now
        with serve():
            assert restore(new) == "closed"
            end(new)
        verify_record(new.office.record)
        log_of(new).verify_extends(signed)


@strides
def test_count_with_witnesses_and_lots_goes_on_from_each_state(stride, spare, tmp_path) -> None:
    (port,) = reserved_ports(1)
    named = name_witnesses(tmp_path, [f"http://127.0.0.1:{port}"])
    old = HostedElection.create(tmp_path / "old", hosted_draft(witnesses=named, witness_quorum=1))
    serve = partial(serving, tmp_path / "w0", old.run_until("opening").office.record, port=port)
    with serve():
        old.run_until("closing", votes=("together", "renewal"))

    def end(hosted: HostedElection) -> None:
        if not any(hosted.folder.glob("draws/*/drawing.json")):
            check(hosted.run_until("tie"))
            hosted.office.draw_by_hand("council", ["renewal", "together"], witnesses=["Ada", "Bea"])
        hosted.run_until("ended")

    sweep(old, spare, end, stride, tmp_path / "w0", serve=serve)


@strides
def test_count_with_paper_votes_goes_on_from_each_state(stride, paper_at, spare) -> None:
    def end(hosted: HostedElection) -> None:
        if not are_sheets_fetched(hosted.folder / "private"):
            assert not (hosted.folder / "record/close.json").exists()
            with BallotBox.open(hosted.folder, clock=hosted.clock) as box:
                box.export_attendance(actor="alice", reason="For the polling station.")
            hosted.at(PAPER.ends)
            hosted.exchange.enter_paper([COUNT])
        hosted.run_until("ended")

    sweep(paper_at("paper"), spare, end, stride)
