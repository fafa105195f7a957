# SPDX-License-Identifier: GPL-3.0-or-later
"""The count of an election folder: its stages, repeated runs, an unwritable log and ties."""

from __future__ import annotations

import pytest

from evote._core.record import paths
from evote._core.record.log_entry import Kind
from evote._core.record.minutes import Minutes
from evote._core.record.tally import SeatsRecord
from evote.errors import StateError
from evote.office.count.decryption_shares import posted_trustees
from evote.office.count.pipeline import finish_tally, start_tally
from evote.office.lots.commit_reveal import DrawingTable
from evote.office.lots.in_progress_drawing_files import called_tie
from evote.storage import MemoryStorage, StoragePath, copy_files
from evote.storage.election.operations_journal import Journal
from evote.storage.files import exists, is_file, read_bounded, remove_file, remove_tree, write_durably
from support.simulator import LAWFUL, World, contest, small_world

VOTES = {"one-all": ["a", "b", "a"], "two-x": ["c"], "two-y": ["b"]}


def memory() -> StoragePath:
    return StoragePath(MemoryStorage())


def silent(*_: object) -> None:
    """Report no progress."""


@pytest.fixture(scope="module")
def base() -> World:
    made = small_world(memory(), votes=VOTES)
    made.close()
    made.decrypt()
    return made


@pytest.fixture
def world(base) -> World:
    return base.copy(memory())


def kinds(world: World) -> list[Kind]:
    after = [one.entry.kind for one in world.reader().items()]
    return after[after.index(Kind.CLOSE) + 1 :]


def test_finish_tally_without_start_tally_logs_all_stages(world) -> None:
    assert kinds(world) == []
    outcome = world.finish_tally()
    assert outcome.ended
    assert kinds(world) == [
        *[Kind.EVENT] * 2,  # the simulator seals invented software, so the first is an alert
        *[Kind.SUM] * 3,
        *[Kind.SHARE] * 9,
        *[Kind.RESULT] * 3,
        Kind.EVENT,
        Kind.END,
    ]
    noted = [(one.operation, one.actor) for one in Journal(world.private).events()]
    assert noted == [("alert", "service"), ("tally-started", "service"), ("tally-finished", "service")]
    assert world.audit().verified


def test_start_tally_and_finish_tally_are_idempotent(world) -> None:
    for _ in range(2):
        world.start_tally(actor="the secretary")
        assert kinds(world) == [Kind.EVENT] * 2 + [Kind.SUM] * 3
    size = len(kinds(world))
    world.finish_tally()
    done = kinds(world)
    world.finish_tally()
    assert kinds(world) == done
    assert size < len(done)


def test_tally_overwrites_unlogged_share_file_but_rejects_stray_files(world) -> None:
    for name in ("shares/one-all/petit.json", "results/two-z.json", "sums/stale.json"):
        world.write(name, b"{}")
    with pytest.raises(Exception) as caught:
        world.finish_tally()  # a stranger's file: the record does not verify
    assert caught.value.check == "REC-1"
    for name in ("results/two-z.json", "sums/stale.json"):
        remove_file(world.record.path / name)
    world.finish_tally()
    assert world.audit().verified


def test_trustee_is_listed_as_done_only_after_posting_all_decryption_shares(world) -> None:
    closing = world.verify_closing()
    assert posted_trustees(world.folder, closing) == ["garnier", "moreau", "roux"]
    remove_file(world.folder / "inbox" / "moreau" / "two-y.json")
    assert posted_trustees(world.folder, closing) == ["garnier", "roux"]


def test_tally_without_ballots_needs_no_trustee() -> None:
    world = small_world(memory(), votes={})
    world.close()
    outcome = world.finish_tally()
    assert {result.counts for result in outcome.results.values()} == {(0, 0, 0, 0)}
    assert {seats.vacant for seats in outcome.seats.values()} == {5}
    assert world.audit().verified


def test_tally_without_log_key_writes_results_outside_record(world) -> None:
    remove_tree(world.private)
    before = sorted(world.record.files())
    outcome = world.finish_tally()
    assert not outcome.ended
    assert sorted(world.record.files()) == before
    assert is_file(outcome.folder / "results" / "one-all.json")


def lose_state(world: World) -> None:
    remove_file(world.private / "log.json")


def damage_state(world: World) -> None:
    write_durably(world.private / "log.json", b"{")


def restore_state(world: World) -> None:
    state = read_bounded(world.private / "log.json", 4096)
    world.start_tally()
    write_durably(world.private / "log.json", state)


def damage_journal(world: World) -> None:
    world.start_tally()
    write_durably(world.private / "events" / "1.json", b"")


@pytest.mark.parametrize(
    ("lose", "check"),
    [(lose_state, "BRD-18"), (damage_state, "ENC-5"), (restore_state, "BRD-18"), (damage_journal, "EVT-1")],
)
def test_tally_yields_results_even_if_log_is_unwritable(world, lose, check) -> None:
    """RES-5"""
    copy = world.copy(memory())
    lose(world)
    with pytest.raises(StateError) as caught:
        world.start_tally()
    assert caught.value.check == check
    before = sorted(world.record.files())
    outcome = world.finish_tally()
    assert (outcome.ended, outcome.unlogged.check) == (False, check)
    assert sorted(world.record.files()) == before
    assert outcome.results == copy.finish_tally().results
    remove_tree(world.private)
    copy_files(copy.private, world.private)
    remove_tree(world.record.path)
    copy_files(copy.record.path, world.record.path)
    assert world.finish_tally().ended


def test_ended_tally_is_readable_without_private_folder(world) -> None:
    done = world.finish_tally()
    remove_tree(world.private)
    again = world.finish_tally()
    assert (again.ended, again.results, again.seats) == (True, done.results, done.seats)
    assert not exists(world.folder / "opened")


def test_tally_after_interrupted_closing_raises_state_error() -> None:
    world = small_world(memory(), votes=VOTES)
    world.close()
    remove_file(world.record.path / paths.CLOSING_CHECKPOINT)
    for step in (start_tally, lambda *given: finish_tally(given[0], given[1])):
        with pytest.raises(StateError) as caught:
            step(world.folder, silent)
        assert caught.value.check == "ACT-5"


# A tie that needs a drawing of lots


@pytest.fixture
def tied() -> World:
    by_lot = contest("one", lists=2, seats=1).replace(tie_rule=("most-votes", "lot"))
    made = small_world(memory(), votes={"one-all": ["a", "b", "blank"]}, contests=(by_lot,))
    made.close()
    made.decrypt()
    return made


def draw_by_hand(world: World, *order: str) -> None:
    subject = called_tie(world.folder, "one")
    assert subject is not None
    DrawingTable(world.folder, subject).draw_by_hand(order, ("Anne Lefèvre", "Samir Roux"), "")


def test_tied_tally_finishes_only_after_drawing_of_lots(tied) -> None:
    with pytest.raises(StateError) as caught:
        tied.finish_tally()
    assert (caught.value.check, caught.value.subject) == ("SEA-6", "a,b")
    assert set(kinds(tied)) <= {Kind.EVENT, Kind.SUM}
    draw_by_hand(tied, "b", "a")
    outcome = tied.finish_tally()
    assert [one.seats for one in outcome.seats["one"].lists] == [0, 1]
    assert tied.record.read(paths.seats_path("one"), SeatsRecord).lots == ("b", "a")
    assert tied.audit().verified


def test_minutes_list_trustees_who_decrypted(world) -> None:
    world.finish_tally()
    minutes = world.record.read(paths.minutes_path("one"), Minutes)
    assert len(LAWFUL) == 3
    assert [(one.trustee, one.name, one.role, one.machine) for one in minutes.key_holders] == [
        ("garnier", "Paul Garnier", "secretary", "common"),
        ("moreau", "Philippe Moreau", "delegate", "common"),
        ("roux", "Samir Roux", "delegate", "common"),
    ]


def test_ended_tally_keeps_seats_after_drawing_files_are_deleted() -> None:
    """The seats of a tie by lot are those of the recorded drawing; a later call with another changes nothing."""
    by_lot = contest("one", lists=2, seats=1).replace(tie_rule=("most-votes", "lot"))
    world = small_world(memory(), votes={"one-all": ["a", "b"]}, contests=(by_lot,))
    world.close()
    world.start_tally()
    world.decrypt()
    with pytest.raises(StateError) as caught:
        world.finish_tally()
    assert caught.value.check == "SEA-6"
    draw_by_hand(world, "b", "a")
    first = world.finish_tally()
    assert [one.seats for one in first.seats["one"].lists] == [0, 1]
    assert world.audit().verified
    remove_tree(world.folder / "draws")
    again = world.finish_tally()
    assert again.seats == first.seats
    assert again.results == first.results
    assert world.audit().verified
