# SPDX-License-Identifier: GPL-3.0-or-later
"""A count opens the log's writer once, and not while it verifies or waits for the witnesses."""

from __future__ import annotations

import pytest
from click.testing import CliRunner

from evote import Office
from evote.cli import main
from evote.office.count import pipeline
from evote.storage import MemoryStorage, StoragePath
from evote.storage.election.log_writer import LogWriter, open_log
from support.simulator import World, small_world


@pytest.fixture(scope="module")
def decrypted() -> World:
    made = small_world(StoragePath(MemoryStorage()), votes={"one-all": ["a", "b", "a"]})
    made.close()
    made.decrypt()
    return made


@pytest.fixture
def world(decrypted, tmp_path) -> World:
    return decrypted.copy(tmp_path / "w")


@pytest.fixture
def openings(world, monkeypatch) -> list[LogWriter]:
    """Every log writer that is opened from now on."""
    writers, initialise = [], LogWriter.__init__

    def counting(writer, *arguments, **options) -> None:
        writers.append(writer)
        initialise(writer, *arguments, **options)

    monkeypatch.setattr(LogWriter, "__init__", counting)
    return writers


def test_starting_and_finishing_tally_each_open_log_writer_once(world, openings) -> None:
    office = Office.open(world.folder)
    office.start_count()
    assert len(openings) == 1
    assert office.count().ended
    assert len(openings) == 2
    assert office.count().ended
    assert len(openings) == 3


def test_tally_finish_command_opens_log_writer_once(world, openings) -> None:
    result = CliRunner().invoke(main, ["tally", "finish", str(world.folder), "--workers", "1"])
    assert result.exit_code == 0, result.output
    assert len(openings) == 1


def test_tally_leaves_log_unlocked_while_verifying_and_asking_witnesses(world, monkeypatch) -> None:
    slow_steps, seen = ["verify_closing", "read_posted_shares", "cosign_published"], []

    def after_opening_log(name: str):
        step = getattr(pipeline, name)

        def run(*arguments, **options):
            with open_log(world.folder):  # raises BRD-17 if the count holds the lock
                seen.append(name)
            return step(*arguments, **options)

        return run

    for name in slow_steps:
        monkeypatch.setattr(pipeline, name, after_opening_log(name))
    assert Office.open(world.folder).count().ended
    assert seen == slow_steps


@pytest.mark.parametrize("step", ["append", "_set_state", "signed_checkpoint"])
def test_tally_recovers_from_interrupted_log_write(world, monkeypatch, step) -> None:
    """The record does not verify until the writer has recovered: an event, tiles or the state are ahead of it."""

    def interrupted(*_: object) -> None:
        raise KeyboardInterrupt

    office = Office.open(world.folder)
    with monkeypatch.context() as patch:
        patch.setattr(LogWriter, step, interrupted)
        with pytest.raises(KeyboardInterrupt):
            office.count()
    assert office.count().ended
    assert office.verify().verified
