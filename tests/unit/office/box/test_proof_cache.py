# SPDX-License-Identifier: GPL-3.0-or-later
"""An integrity check reads every byte, and verifies only the proofs that no earlier check has (BOX-13)."""

from __future__ import annotations

import shutil
from pathlib import Path
from unittest.mock import patch

import pytest

from evote import Office
from evote._core.record.log_entry import Entry, Kind
from evote.office.box import proof_cache
from evote.storage.election.log_writer import open_log
from evote.verify.parallel import engine
from support.small_election import CLOSES, encrypt

pytestmark = pytest.mark.on_disk


@pytest.fixture
def verified():
    """Give a function that returns how many ballots were verified since its last call."""
    auditor = engine.RecordBallotAuditor
    with patch.object(auditor, "add", autospec=True, side_effect=auditor.add) as adding:

        def count() -> int:
            calls = adding.call_count
            adding.reset_mock()
            return calls

        yield count


def publish(box, voter: str) -> bytes:
    box.cast(voter, ballot := encrypt(box, voter, "council").to_bytes())
    box.publish(forced=True)
    return ballot


@pytest.fixture
def checked(world, verified):
    """A box whose two published ballots have been checked, and one of them."""
    box = world.enter()
    ballots = [publish(box, voter) for voter in ("bea", "cyd")]
    assert (box.check_integrity().alerts, verified()) == ((), 2)
    return box, ballots[0]


def findings(box) -> str:
    return " ".join(str(alert) for alert in box.check_integrity().alerts)


def test_each_proof_is_verified_once_by_the_checks_and_again_by_the_count(world, checked, verified) -> None:
    box, _ = checked
    assert (findings(box), verified()) == ("", 0)
    publish(box, "dan")
    assert (findings(box), verified()) == ("", 1)
    world.clock.now = CLOSES
    box.close_vote()
    assert (findings(box), verified()) == ("", 0)  # which compares the remembered totals with the closing
    assert len(list(world.directory.glob(f"private/{proof_cache.FOLDER}/*/*/*"))) == 1
    Office(world.directory, clock=world.clock).start_count()
    assert verified() == 3


def test_changed_old_ballot_is_found(world, checked) -> None:
    box, ballot = checked
    (bundle,) = filter(Path.is_file, (world.directory / "record/ballots").rglob("*"))
    bundle.write_bytes(bundle.read_bytes().replace(ballot, ballot.swapcase()))
    with patch("evote.office.box.log_repair._repair_bundles"):  # which would put the ballot back first
        assert "BRD-12" in findings(box)


def test_new_copy_of_an_old_ballot_is_found(world, checked, verified) -> None:
    box, ballot = checked
    with open_log(world.directory) as log:
        log.append([(Entry.of(Kind.BALLOT, ballot), ballot)])
    assert "BAL-4" in findings(box)
    assert verified() == 1


@pytest.mark.parametrize("fault", ["lost", "altered", "unwritable", "other software"])
def test_unusable_cache_means_a_whole_check_and_no_alert(
    world, checked, verified, fault, monkeypatch
) -> None:
    folder = world.directory / "private" / proof_cache.FOLDER
    if fault == "altered":
        (part,) = folder.glob("*/*/*")
        part.write_bytes(bytes(32) + part.read_bytes()[32:])
    elif fault == "other software":
        monkeypatch.setattr(proof_cache, "first_software_digest", lambda: bytes(32))
    else:
        shutil.rmtree(folder)
        if fault == "unwritable":
            folder.touch()
    assert (findings(checked[0]), verified()) == ("", 2)


def test_damage_does_not_make_later_checks_verify_old_proofs_again(world, checked, verified) -> None:
    box, ballot = checked
    (bundle,) = filter(Path.is_file, (world.directory / "record/ballots").rglob("*"))
    bundle.write_bytes(bundle.read_bytes().replace(ballot, ballot.swapcase()))
    with patch("evote.office.box.log_repair._repair_bundles"):
        assert "BRD-12" in findings(box)
    assert "BRD-12" not in findings(box)
    assert verified() == 0


@pytest.mark.parametrize("killed", [False, True])
def test_copy_of_a_ballot_of_an_earlier_part_is_found_by_every_check(
    world, checked, verified, killed, monkeypatch
) -> None:
    box, ballot = checked
    monkeypatch.setattr(engine, "_MAX_BUNDLES", 1)
    with open_log(world.directory) as log:
        log.append([(Entry.of(Kind.EVENT, bytes([number])), b"") for number in range(256)])
    findings(box)
    with open_log(world.directory) as log:
        log.append([(Entry.of(Kind.BALLOT, ballot), ballot)])
    if killed:
        with (
            patch("evote.verify.log_audit.find_duplicates", side_effect=SystemExit),
            pytest.raises(SystemExit),
        ):
            findings(box)
    assert "BAL-4" in findings(box)
    assert verified() == 1
    assert "BAL-4" in findings(box)
