# SPDX-License-Identifier: GPL-3.0-or-later
"""Records made to stop, crash or deceive the verifier rather than to change a count (A38)."""

from __future__ import annotations

import pytest

from evote._core.record import paths
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.log_entry import Kind
from evote._core.record.signed_acts import Closing
from evote.errors import VerificationError
from evote.storage.files import (
    remove_file,
)
from evote.verify import verify_record
from support.simulator import (
    CLOSES,
    OPENS,
    World,
    contest,
    dealt,
    draft,
    in_memory,
    load_json,
    read_bytes,
    save_json,
    sealed_manifest,
    small_world,
)


@pytest.fixture
def world() -> World:
    return small_world(in_memory(), votes={"one-all": ["a", "b"], "two-x": ["c"]})


def checks(world: World, **options) -> set[str]:
    return {finding.check for finding in world.audit(**options).failures}


def test_checkpoint_claiming_huge_size_fails_audit(world) -> None:
    assert checks(world, until="open") == set()
    huge = Checkpoint(world.log_signer.name, 1 << 52, b"r" * 32).sign(world.log_signer)
    world.write("checkpoint", huge)
    assert "BRD-11" in checks(world, until="open")


def test_sealed_key_record_with_trustee_outside_group_stops_audit() -> None:
    deal, shares, drill = dealt()
    first, second = deal.record.groups
    stray = second.trustees[0].replace(index=20)
    keys = deal.record.replace(groups=(first, second.replace(trustees=(stray, *second.trustees[1:]))))
    manifest = sealed_manifest(draft((contest("one"),)), {"one-all": (3, 3)})
    world = World(in_memory(), manifest, keyed=(keys, shares, drill))
    report = world.audit(until="sealed")
    assert [(finding.check, finding.subject) for finding in report.failures] == [("KEY-8", paths.KEYS)]
    assert report.steps[-1].failures == report.failures  # no later step ran


def test_key_record_altered_after_sealing_stops_audit(world) -> None:
    world.close()
    world.tally()
    keys = load_json(world.record.path / paths.KEYS)
    keys["groups"][1]["trustees"][0]["index"] = 20
    save_json(world.record.path / paths.KEYS, keys)
    assert checks(world) == {"ACT-1"}


def test_total_ballot_weight_beyond_integer_limit_fails_audit() -> None:
    plan = draft((contest("one", lists=1),))
    world = World(in_memory(), sealed_manifest(plan, {"one-all": (2, 2**53 - 1)}))
    world.open()
    world.publish([world.encrypt("one-all", "a", 2**53 - 2) for _ in range(2)])
    world.close({"one-all": (2, 2**53 - 1)})
    assert checks(world, until="closed") == {"ACT-4"}
    assert checks(world) == {"ACT-4"}
    with pytest.raises(VerificationError) as caught:
        world.verify_closing()
    assert caught.value.check == "ACT-4"


def test_seal_with_swapped_signing_keys_stops_audit(world) -> None:
    assert checks(world, until="open") == set()
    seal = load_json(world.record.path / paths.SEAL)
    seal["reference_key"], seal["register_key"] = seal["register_key"], seal["reference_key"]
    save_json(world.record.path / paths.SEAL, seal)
    assert checks(world, until="open") == {"ACT-1"}


@pytest.mark.parametrize(
    ("marks", "expected"),
    [
        ((2, 2), set()),
        ((1, 2), {"ACT-4"}),  # a voter less, of the same weight together
        ((2, 3), {"ACT-4"}),
        ((4, 2), {"ACT-3"}),  # more than the roll has voters
        ((2, 5), {"ACT-3"}),  # more than the roll weighs
    ],
)
def test_attendance_marks_inconsistent_with_ballots_or_roll_fail_audit(marks, expected) -> None:
    world = World(in_memory(), sealed_manifest(draft((contest("one"),)), {"one-all": (3, 4)}))
    world.open()
    world.publish([world.encrypt("one-all", choice) for choice in "ab"])
    world.close({"one-all": marks})
    assert checks(world, until="closed") == expected


def test_opening_after_grace_period_fails_audit() -> None:
    plan = draft((contest("one"),))
    world = World(in_memory(), sealed_manifest(plan, {"one-all": (2, 2)}))
    world.open(CLOSES + 1201)
    assert checks(world, until="open") == {"ACT-2"}


def test_late_closing_passes_audit_with_note(world) -> None:
    world.close(time=CLOSES + 1201)
    report = world.audit(until="closed")
    assert report.verified
    assert any("after the grace period" in note for note in report.notes)


def test_audit_findings_escape_terminal_control_characters(world) -> None:
    act = load_json(world.record.path / paths.OPEN)
    act["\x1b[2K\x1b[32mVERIFIED"] = 1
    save_json(world.record.path / paths.OPEN, act)
    report = world.audit(until="open")
    assert not report.verified
    assert all(finding.detail.isprintable() and finding.subject.isprintable() for finding in report.failures)
    assert any("\\x1b" in finding.detail for finding in report.failures)


def test_symlink_and_hostile_paths_in_record_fail_audit(world, tmp_path) -> None:
    world = world.copy(tmp_path / "on-disk")
    (world.record.path / "professions" / "link").symlink_to("/etc/passwd")
    (world.record.path / "x" / ("y" * 200)).mkdir(parents=True)
    (world.record.path / "x" / ("y" * 200) / "\x07bell").write_text("")
    assert "REC-1" in checks(world, until="open")


def test_audit_rejects_record_not_matching_pinned_election_id(world) -> None:
    verify_record(world.record.path, until="open", election=world.election.id)
    assert checks(world, until="open", election=b"x" * 32) == {"ACT-1"}
    with pytest.raises(VerificationError) as caught:
        verify_record(world.record.path, until="open", election=b"x" * 32)
    assert caught.value.check == "ACT-1"


def test_sum_decrypted_without_trustee_quorum_fails_audit(world) -> None:
    """Whoever knows the key could open; the record shows whether the bureau did."""
    world.close()
    world.tally()
    items = []
    for item in world.reader().items():
        name = next(
            (n for n in world.record.files() if n.endswith(".json") and _is(world, n, item.entry)), None
        )
        if item.entry.kind == Kind.SHARE and "/moreau" in str(name):
            remove_file(world.record.path / str(name))
        elif item.entry.kind != Kind.END:
            items.append((item.entry.kind, item.ballot or world.record.bytes_of(str(name))))
    world.carry_upwards(items)
    world.append(Kind.END, world.record.bytes_of(paths.END))
    assert "RES-3" in checks(world)


def _is(world: World, name: str, entry) -> bool:
    return type(entry).of(entry.kind, world.record.bytes_of(name)) == entry


def test_closing_time_beyond_year_9999_fails_audit(world) -> None:
    world.close()
    path = world.record.path / paths.CLOSE
    act = load_json(path)
    act["time"] = 2**53 - 1
    save_json(path, act)
    assert "ENC-5" in checks(world, until="closed")
    assert Closing.from_bytes(read_bytes(path).replace(b"9007199254740991", str(OPENS).encode()))
