# SPDX-License-Identifier: GPL-3.0-or-later
"""The small election at each stage, built once for the tests of the box and the office."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest

from evote._core.record.keys import Drill
from evote.box import BallotBox
from evote.keys.dealer import Deal
from evote.notices import collect_notices
from evote.office.box.shared_box_resources import BoxContext
from evote.office.setup import election_folder_creation
from evote.office.setup.sealing import seal_election
from evote.storage.election.unsealed_key_record_reader import ceremony_folder
from evote.storage.files import write_durably
from support import simulator
from support.folders import copy_folder
from support.honest_server import seal_past_the_rules
from support.small_election import OPENS, ROLL, Clock, World, make_draft

PREPARED = Clock(1_700_000_000)
"""Before the election's hours and before today: the log's times never go back, so a later one would date the log."""


@pytest.fixture(scope="session")
def dealt() -> tuple[Deal, Drill]:
    deal, _, drill = simulator.dealt("toy-512", make_draft().policy)
    return deal, drill


@pytest.fixture(scope="session")
def drafted(tmp_path_factory: pytest.TempPathFactory, dealt: tuple[Deal, Drill]) -> Path:
    directory = tmp_path_factory.mktemp("drafted") / "election"
    election_folder_creation.create_election_folder(directory, make_draft())
    election_folder_creation.import_roll(directory, ROLL.encode(), clock=PREPARED)
    write_durably(ceremony_folder(directory) / "keys.json", dealt[0].record.to_bytes())
    write_durably(ceremony_folder(directory) / "drill.json", dealt[1].to_bytes())
    return directory


@pytest.fixture(scope="session")
def sealed(tmp_path_factory: pytest.TempPathFactory, drafted: Path) -> Path:
    directory = tmp_path_factory.mktemp("sealed") / "election"
    copy_folder(drafted, directory)
    seal_election(directory, clock=PREPARED)
    return directory


@pytest.fixture(scope="session")
def opened(tmp_path_factory: pytest.TempPathFactory, sealed: Path) -> Path:
    directory = tmp_path_factory.mktemp("opened") / "election"
    copy_folder(sealed, directory)
    with BallotBox.open(directory, clock=Clock(OPENS + 60)) as box:
        box.open_vote()
    return directory


@pytest.fixture
def sealed_for_real(toy_key_in_real_mode: None, sealed_past_the_rules: Path) -> Path:
    """Return a real election with toy keys, which the library uses for the length of the test."""
    return sealed_past_the_rules


@pytest.fixture(scope="session")
def sealed_past_the_rules(tmp_path_factory: pytest.TempPathFactory, drafted: Path) -> Path:
    """Seal in mode REAL with toy keys, which `seal_election` refuses: for the hours alone."""
    directory = tmp_path_factory.mktemp("real") / "election"
    copy_folder(drafted, directory)
    context = BoxContext.open(directory, None, Clock(OPENS - 60))
    try:
        seal_past_the_rules(context)
    finally:
        context.close()
    (directory / "manifest.json").unlink()  # the draft is in mode TEST
    return directory


@pytest.fixture
def world_of(tmp_path: Path) -> Iterator[Callable[[Path], World]]:
    with ExitStack() as stack:
        count = iter(range(100))

        def copy(source: Path) -> World:
            directory = tmp_path / f"world-{next(count)}"
            copy_folder(source, directory)
            return World(directory, stack)

        yield copy


@pytest.fixture
def world(world_of: Callable[[Path], World], opened: Path) -> World:
    """A copy of the open election."""
    return world_of(opened)


@pytest.fixture
def said() -> Iterator[Callable[[], str]]:
    """Yield a function that returns the notices since its last call. Those of a table never reach `caplog`."""
    with collect_notices() as noticed:

        def take() -> str:
            text = "\n".join(noticed.sentences)
            noticed.sentences.clear()
            return text

        yield take
