# SPDX-License-Identifier: GPL-3.0-or-later
"""Verification cache: reuse, incremental and resumed audits, and ignored entries (A8, A9)."""

from __future__ import annotations

import json
import os
import shutil
import signal
import stat
import subprocess
import sys
from itertools import count
from pathlib import Path
from unittest.mock import patch

import pytest

from evote._core.encoding.canonical_document_base import canonical_json
from evote._core.record import paths
from evote._core.record.keys import Drill
from evote._core.record.log_entry import Kind
from evote._core.record.signed_acts import Closing
from evote.errors import BoardInconsistency, CouldNotCheck, VerificationError
from evote.software import first_software_digest
from evote.verify import Engine, VerificationCache, VerifyOptions, audit_record, verify_closing
from evote.verify.claims.proposed_acts import verify_proposed_closing
from evote.verify.incremental import audit_since
from evote.verify.parallel.cache import Certificate, PartJournal, state_folder, tallies_of
from support.folders import copy_folder
from support.forgery import refused
from support.simulator import World, contest, draft, sealed_manifest

SOFTWARE = b"s" * 32
MANY = 600


@pytest.fixture(scope="module")
def voting(tmp_path_factory) -> World:
    """An open election with a few ballots."""
    plan = draft((contest("one"),))
    world = World(tmp_path_factory.mktemp("c") / "w", sealed_manifest(plan, {"one-all": (MANY, MANY)}))
    world.open()
    world.publish([world.encrypt("one-all", choice) for choice in "aabbc"])
    return world


@pytest.fixture(scope="module")
def closed(voting, tmp_path_factory) -> World:
    world = voting.copy(tmp_path_factory.mktemp("c") / "closed")
    world.close()
    return world


@pytest.fixture
def own(tmp_path) -> VerificationCache:
    return VerificationCache(tmp_path / "own", SOFTWARE)


def spoil_ballots(world: World) -> None:
    """Overwrite the ballots: only who does not read them can still verify."""
    for path in (world.record.path / "ballots").rglob("*"):
        if path.is_file():
            path.write_bytes(b"gone")


def spoilt(world: World, folder: Path) -> World:
    other = world.copy(folder)
    spoil_ballots(other)
    return other


def test_verification_trusting_its_cache_does_not_reread_cached_ballots(closed, own, tmp_path) -> None:
    """REC-7"""
    first = verify_closing(closed.record.path, means=VerifyOptions(certificates=own, trusting=True))
    again = verify_closing(
        spoilt(closed, tmp_path / "w").record.path, means=VerifyOptions(certificates=own, trusting=True)
    )
    assert (again.sums, again.point, again.closing) == (first.sums, first.point, first.closing)


def test_verification_not_trusting_its_cache_rereads_cached_ballots(closed, own, tmp_path) -> None:
    verify_closing(closed.record.path, means=VerifyOptions(certificates=own))
    with pytest.raises(VerificationError) as caught:
        verify_closing(spoilt(closed, tmp_path / "w").record.path, means=VerifyOptions(certificates=own))
    assert caught.value.check == "BRD-12"


def test_audit_report_notes_use_of_verification_cache(closed, own) -> None:
    means = VerifyOptions(certificates=own, trusting=True)
    assert not any(
        "before" in note for note in audit_record(closed.record.path, until="closed", means=means).notes
    )
    assert any(
        "verified before" in note
        for note in audit_record(closed.record.path, until="closed", means=means).notes
    )


def home(own: VerificationCache, world: World) -> Path:
    return own.home(world.election.id)


def certificate_file(own: VerificationCache, world: World) -> Path:
    (path,) = home(own, world).glob("*.json")
    return path


def ignored(own: VerificationCache, world: World, tmp_path: Path) -> bool:
    """Tell whether nothing counts as verified: the overwritten ballots are read, and refused."""
    report = audit_record(
        spoilt(world, tmp_path / "spoilt").record.path,
        until="closed",
        means=VerifyOptions(certificates=own, trusting=True),
    )
    return "BRD-12" in {one.check for one in report.failures}


@pytest.fixture
def certified(closed, own) -> VerificationCache:
    assert audit_record(closed.record.path, until="closed", means=VerifyOptions(certificates=own)).verified
    assert own.latest(closed.election.id, closed.reader()) is not None
    return own


def test_verification_cache_of_other_user_is_ignored(closed, certified, tmp_path) -> None:
    other = VerificationCache(tmp_path / "other", SOFTWARE)
    copy_folder(home(certified, closed), home(other, closed))
    assert ignored(other, closed, tmp_path)


def test_verification_cache_of_other_software_is_ignored(closed, certified, tmp_path) -> None:
    assert ignored(VerificationCache(tmp_path / "own", b"t" * 32), closed, tmp_path)


def test_tampered_verification_cache_is_ignored(closed, certified, tmp_path) -> None:
    path = certificate_file(certified, closed)
    data = path.read_bytes()
    assert data.count(b'"voters":5') == 1
    path.write_bytes(data.replace(b'"voters":5', b'"voters":4'))
    assert ignored(certified, closed, tmp_path)


def test_verification_cache_of_forked_log_is_ignored(voting, certified, tmp_path) -> None:
    """A fork of the same election: the same first entries, then another ballot."""
    fork = voting.copy(tmp_path / "fork")
    fork.publish([fork.encrypt("one-all", "a")])
    fork.close()
    assert ignored(certified, fork, tmp_path)


def test_verification_cache_of_other_election_is_ignored(closed, certified) -> None:
    """Even if the other election has the same log: its keys and drill were not verified."""
    other = b"o" * 32
    copy_folder(home(certified, closed), certified.home(other))
    assert certified.latest(other, closed.reader()) is None
    assert certified.latest(closed.election.id, closed.reader()) is not None


def test_verification_cache_key_file_is_private(closed, certified, tmp_path) -> None:
    key = tmp_path / "own" / "certificate.key"
    assert stat.S_IMODE(key.stat().st_mode) == 0o600
    assert len(key.read_bytes()) == 32


def test_invalid_record_is_not_cached_as_verified(closed, own, tmp_path) -> None:
    wrong = spoilt(closed, tmp_path / "w")
    assert not audit_record(wrong.record.path, until="closed", means=VerifyOptions(certificates=own)).verified
    assert not list(home(own, closed).glob("*.json"))
    assert not list((home(own, closed) / "running").iterdir())


def test_verification_succeeds_with_unwritable_cache_folder(closed, tmp_path) -> None:
    (tmp_path / "file").write_bytes(b"")
    own = VerificationCache(tmp_path / "file" / "verified", SOFTWARE)
    assert audit_record(
        closed.record.path, until="closed", means=VerifyOptions(certificates=own, trusting=True)
    ).verified


# What came since


def test_incremental_audit_verifies_only_new_ballots(voting, own, tmp_path) -> None:
    means = VerifyOptions(certificates=own)
    assert audit_record(voting.record.path, until="open", means=means).verified
    newer = voting.copy(tmp_path / "newer")
    spoil_ballots(newer)
    newer.publish([])
    (newer.record.path / "ballots").joinpath("000.p", "7").write_bytes(
        (voting.record.path / "ballots" / "000.p" / "7").read_bytes()
    )
    newer.publish([newer.encrypt("one-all", "b")])
    report = audit_since(newer.record.path, voting.record.path, means=means, until="open")
    assert report.verified
    counts = {step.checks: step.count for step in report.steps}
    assert (counts["BAL SEL"], counts["BRD-15"]) == (1, 8)


def test_incremental_audit_finds_duplicate_of_earlier_ballot(voting, own, tmp_path) -> None:
    means = VerifyOptions(certificates=own)
    assert audit_record(voting.record.path, until="open", means=means).verified
    newer = voting.copy(tmp_path / "newer")
    newer.publish([newer.ballots[0]])
    report = audit_since(newer.record.path, voting.record.path, means=means, until="open")
    assert [one.check for one in report.failures] == ["BAL-4"]


def test_incremental_audit_without_cached_digests_reverifies_all_ballots(voting, own, tmp_path) -> None:
    means = VerifyOptions(certificates=own)
    assert audit_record(voting.record.path, until="open", means=means).verified
    shutil.rmtree(home(own, voting) / "parts")
    newer = voting.copy(tmp_path / "newer")
    newer.publish([newer.ballots[0]])
    report = audit_since(newer.record.path, voting.record.path, means=means, until="open")
    assert [one.check for one in report.failures] == ["BAL-4"]
    assert next(step.count for step in report.steps if step.checks == "BAL SEL") == 6


def test_incremental_audit_gives_no_verdict_if_cache_vanishes_midway(voting, own, tmp_path) -> None:
    means = VerifyOptions(certificates=own)
    assert audit_record(voting.record.path, until="open", means=means).verified
    newer = voting.copy(tmp_path / "newer")
    newer.publish([newer.ballots[0]])

    def remove(what: str, *_: int) -> None:
        if what == "ballots":
            shutil.rmtree(home(own, voting) / "parts", ignore_errors=True)

    with pytest.raises(CouldNotCheck, match="verify without --since"):
        audit_since(newer.record.path, voting.record.path, means=means, until="open", progress=remove)


def test_incremental_audit_from_unverified_copy_verifies_all_ballots(voting, own, tmp_path) -> None:
    newer = voting.copy(tmp_path / "newer")
    newer.publish([newer.encrypt("one-all", "b")])
    report = audit_since(
        newer.record.path, voting.record.path, means=VerifyOptions(certificates=own), until="open"
    )
    assert report.verified
    assert next(step.count for step in report.steps if step.checks == "BAL SEL") == 6


def test_incremental_audit_rejects_log_inconsistent_with_older_copy(voting, own, tmp_path) -> None:
    older = voting.copy(tmp_path / "older")
    older.publish([older.encrypt("one-all", "b")])
    newer = voting.copy(tmp_path / "newer")
    newer.publish([newer.encrypt("one-all", "c")])
    longer = older.copy(tmp_path / "longer")
    longer.publish([longer.encrypt("one-all", "b")])
    for first, second in ((older, newer), (longer, newer)):
        report = audit_since(
            second.record.path, first.record.path, means=VerifyOptions(certificates=own), until="open"
        )
        assert [one.check for one in report.failures] == ["BRD-15"]


def test_incremental_audit_with_missing_older_copy_gives_no_verdict(voting, own, tmp_path) -> None:
    with pytest.raises(CouldNotCheck, match="older copy"):
        audit_since(
            voting.record.path, tmp_path / "nothing", means=VerifyOptions(certificates=own), until="open"
        )


# Interrupted runs


@pytest.fixture(scope="module")
def long(tmp_path_factory) -> World:
    plan = draft((contest("one"),))
    world = World(
        tmp_path_factory.mktemp("l") / "w", sealed_manifest(plan, {"one-all": (MANY + 1, MANY + 2)})
    )
    world.open()
    world.publish([world.encrypt("one-all", "a") for _ in range(MANY)])
    return world


KILLED = """
import os, signal, sys
from pathlib import Path
from evote.verify import VerificationCache, Engine, VerifyOptions, audit_record
from evote.verify.parallel.cache import PartJournal

save, count = PartJournal.save, int(sys.argv[3])
def save_some(*arguments):
    global count
    save(*arguments)
    count -= 1
    if not count:
        os.kill(os.getpid(), signal.SIGKILL)
PartJournal.save = save_some
means = VerifyOptions(Engine(workers=3), VerificationCache(Path(sys.argv[2]), b"s" * 32))
audit_record(sys.argv[1], until="open", means=means)
"""


def kill(world: World, own: Path, parts: int) -> None:
    """Kill a verification in another process, once it has saved so many parts."""
    run = [sys.executable, "-c", KILLED, str(world.record.path), str(own), str(parts)]
    assert subprocess.run(run, check=False).returncode == -signal.SIGKILL


def interrupt(world: World, own: Path, parts: int) -> None:
    """Leave the same files as `kill`, in this process: what the verification tidies up at its end is undone."""
    save, saved, snapshot = PartJournal.save, count(1), own.with_name("snapshot")

    def save_some(*arguments: object) -> None:
        save(*arguments)
        if next(saved) == parts:
            copy_folder(own, snapshot)
            raise KeyboardInterrupt

    means = VerifyOptions(Engine(workers=3), VerificationCache(own, SOFTWARE))
    with patch.object(PartJournal, "save", save_some), pytest.raises(KeyboardInterrupt):
        audit_record(world.record.path, until="open", means=means)
    shutil.rmtree(own)
    snapshot.rename(own)


@pytest.mark.resilience
@pytest.mark.parametrize(("stop", "parts"), [(interrupt, 2), (kill, 1), (kill, 2)])
def test_interrupted_audit_resumes_from_saved_progress(long, own, tmp_path, stop, parts: int) -> None:
    stop(long, tmp_path / "own", parts)
    report = audit_record(long.record.path, until="open", means=VerifyOptions(certificates=own))
    assert report.verified
    resumed = "1 part was" if parts == 1 else f"{parts} parts were"
    assert any(note.startswith(f"{resumed} verified by an interrupted run") for note in report.notes)
    certificate = own.latest(long.election.id, long.reader())
    assert certificate is not None
    assert [[(two.weight, two.voters) for two in one.weights] for one in certificate.sums] == [[(1, MANY)]]
    whole = VerificationCache(tmp_path / "whole", SOFTWARE)
    audit_record(long.record.path, until="open", means=VerifyOptions(certificates=whole))
    assert whole.latest(long.election.id, long.reader()).sums == certificate.sums


def test_resumed_audit_detects_ballots_altered_since_interruption(long, own, tmp_path) -> None:
    interrupt(long, tmp_path / "own", 1)
    changed = long.copy(tmp_path / "w")
    path = changed.record.path / "ballots" / "000"
    data = bytearray(path.read_bytes())
    data[-100] ^= 1
    path.write_bytes(bytes(data))
    report = audit_record(changed.record.path, until="open", means=VerifyOptions(certificates=own))
    assert [one.check for one in report.failures] == ["BRD-12"]


def test_resumed_audit_ignores_saved_progress_of_forked_log(long, own, tmp_path) -> None:
    """The same place in a fork of the log, with a ballot that does not verify."""
    interrupt(long, tmp_path / "own", 2)
    fork = long.copy(tmp_path / "fork")
    items = [(item.entry.kind, item.ballot) for item in long.reader().items()]
    spoilt = items[2][1].replace(b'"weight":1', b'"weight":2')
    files = [(long.record.path / name).read_bytes() for name in ("seal.json", "open.json")]
    fork.carry_upwards([*zip((Kind.SEAL, Kind.OPEN), files, strict=True), (Kind.BALLOT, spoilt), *items[3:]])
    report = audit_record(fork.record.path, until="open", means=VerifyOptions(certificates=own))
    assert [(one.check, one.subject) for one in report.failures] == [("SEL-3", "ballot 2")]
    assert not any("interrupted" in note for note in report.notes)


def test_duplicate_ballot_is_found_after_forked_log_is_also_cached(long, own, tmp_path) -> None:
    """Parts of two histories at one place are kept apart: the second one's copies are found."""
    means = VerifyOptions(certificates=own)
    fork = long.copy(tmp_path / "fork")
    items = [(item.entry.kind, item.ballot) for item in long.reader().items()]
    files = [(long.record.path / name).read_bytes() for name in ("seal.json", "open.json")]
    other = [(Kind.BALLOT, fork.encrypt("one-all", "b")), *items[3:]]
    fork.carry_upwards([*zip((Kind.SEAL, Kind.OPEN), files, strict=True), *other])
    assert audit_record(long.record.path, until="open", means=means).verified
    parts = home(own, long) / "parts"
    names = {path.name for path in parts.iterdir()}
    assert audit_record(fork.record.path, until="open", means=means).verified
    assert names < {path.name for path in parts.iterdir()}  # side by side, by their roots
    newer = long.copy(tmp_path / "newer")
    newer.publish([long.ballots[0]])
    report = audit_since(newer.record.path, long.record.path, means=means, until="open")
    assert [one.check for one in report.failures] == ["BAL-4"]
    assert next(step.count for step in report.steps if step.checks == "BAL SEL") == 1


def test_cached_ballot_batch_result_is_ignored_if_renamed_or_of_other_election(voting, own, tmp_path) -> None:
    """A name is bound to what the part says of itself."""
    means = VerifyOptions(certificates=own)
    assert audit_record(voting.record.path, until="open", means=means).verified
    (part,) = (home(own, voting) / "parts").iterdir()
    assert own.read_part(voting.election.id, part) is not None
    moved = part.with_name(part.name.replace("0-7", "0-8"))
    shutil.copy(part, moved)
    assert own.read_part(voting.election.id, moved) is None
    assert own.read_part(b"o" * 32, part) is None


def test_forked_log_is_reported_and_both_cache_entries_are_kept(voting, certified, tmp_path) -> None:
    fork = voting.copy(tmp_path / "fork")
    fork.publish([fork.encrypt("one-all", "a")])
    fork.close()
    means = VerifyOptions(certificates=certified)
    report = audit_record(fork.record.path, until="closed", means=means)
    assert any("ANOTHER HISTORY" in note for note in report.notes)
    assert len(list(home(certified, fork).glob("*.json"))) == 2
    with refused(BoardInconsistency, "BRD-15"):  # nobody decrypts what others did not see
        verify_closing(fork.record.path, means=means)
    again = audit_record(voting.record.path, until="open", means=means)
    assert not any("ANOTHER HISTORY" in note for note in again.notes)


def test_proposed_closing_of_forked_log_is_rejected(voting, closed, certified, tmp_path) -> None:
    waiting = closed.record.read(paths.CLOSE, Closing)
    fork = voting.copy(tmp_path / "fork")
    acts = [
        (kind, closed.record.bytes_of(name))
        for kind, name in ((Kind.SEAL, paths.SEAL), (Kind.OPEN, paths.OPEN))
    ]
    fork.carry_upwards([*acts, *((Kind.BALLOT, fork.encrypt("one-all", "b")) for _ in range(9))])
    with refused(BoardInconsistency, "BRD-15"):
        verify_proposed_closing(fork.record.path, waiting, means=VerifyOptions(certificates=certified))


@pytest.mark.parametrize("key", [b"", b"k" * 31, b"k" * 33])
def test_verification_cache_with_wrong_length_key_is_ignored(closed, certified, tmp_path, key) -> None:
    (tmp_path / "own" / "certificate.key").write_bytes(key)
    assert ignored(certified, closed, tmp_path)


def test_ballot_batch_with_invalid_ballot_is_not_cached_by_audit(long, own, tmp_path, monkeypatch) -> None:
    saved = []
    monkeypatch.setattr(PartJournal, "save", lambda _, part, *__: saved.append((part.first, part.end)))
    wrong = long.copy(tmp_path / "w")
    items = [(item.entry.kind, item.ballot) for item in long.reader().items()]
    files = [(long.record.path / name).read_bytes() for name in ("seal.json", "open.json")]
    spoilt = items[300][1].replace(b'"weight":1', b'"weight":2')
    lines = [
        *zip((Kind.SEAL, Kind.OPEN), files, strict=True),
        *items[2:300],
        (Kind.BALLOT, spoilt),
        *items[301:],
    ]
    wrong.carry_upwards(lines)
    means = VerifyOptions(Engine(workers=3), own)
    report = audit_record(wrong.record.path, until="open", means=means)
    assert [one.subject for one in report.failures] == ["ballot 300"]
    assert saved == [(0, 256), (512, 602)]


def test_altered_key_drill_is_detected_despite_verification_cache(closed, certified, tmp_path) -> None:
    other = closed.copy(tmp_path / "w")
    path = other.record.path / "drill.json"
    value = json.loads(path.read_bytes())
    value["roots"][0], value["roots"][1] = value["roots"][1], value["roots"][0]
    path.write_bytes(canonical_json(value))
    report = audit_record(
        other.record.path, until="closed", means=VerifyOptions(certificates=certified, trusting=True)
    )
    assert "ACT-1" in {one.check for one in report.failures}


def test_invalid_key_drill_is_rejected_again_on_cached_audit(closed, own, tmp_path) -> None:
    """What was refused once is refused again."""
    world = closed.copy(tmp_path / "w")
    drill = world.record.read(paths.DRILL, Drill)
    wrong = drill.replace(roots=(*drill.roots[1:], drill.roots[0]))
    world.record.write(paths.DRILL, wrong)
    world.record.write(paths.SEAL, world.election.seal.replace(drill=wrong.digest()))
    world.election = world.record.election()
    world.ballots = []
    world.carry_upwards([(Kind.SEAL, world.record.bytes_of(paths.SEAL))])
    for _ in range(2):
        report = audit_record(
            world.record.path, until="sealed", means=VerifyOptions(certificates=own, trusting=True)
        )
        assert "DRL-4" in {one.check for one in report.failures}


def test_verification_cache_keeps_exact_weights_above_53_bits(tmp_path, own) -> None:
    most = (1 << 53) - 1
    world = World(tmp_path / "w", sealed_manifest(draft((contest("one"),)), {"one-all": (9, most)}))
    world.open()
    world.publish([world.encrypt("one-all", "a", most - 8), world.encrypt("one-all", "a", most - 8)])
    audit_record(world.record.path, until="open", means=VerifyOptions(certificates=own))
    (kept,) = tallies_of(own.latest(world.election.id, world.reader()).sums).values()
    assert (kept.ballots, kept.weight) == (2, 2 * (most - 8))


def test_resumed_audit_ignores_tampered_saved_progress(long, own, tmp_path) -> None:
    interrupt(long, tmp_path / "own", 1)
    (part,) = (home(own, long) / "running").iterdir()
    part.write_bytes(part.read_bytes()[:-1] + b" ")
    report = audit_record(long.record.path, until="open", means=VerifyOptions(certificates=own))
    assert report.verified
    assert not any("interrupted" in note for note in report.notes)


def test_second_concurrent_audit_cannot_open_saved_progress_file(long, own) -> None:
    with own.journal(long.election.id) as journal, own.journal(long.election.id) as second:
        assert journal is not None
        assert second is None


def test_verification_cache_lists_non_ballot_log_entries(closed, certified) -> None:
    found = certified.latest(closed.election.id, closed.reader())
    assert isinstance(found, Certificate)
    assert [one.kind for one in found.entries] == [Kind.SEAL, Kind.OPEN, Kind.CLOSE]
    assert found.verdict == "verified"
    assert state_folder() == Path(os.environ["EVOTE_STATE_HOME"])


def test_verification_trusting_its_cache_reads_no_ballots_of_long_log(long, own, tmp_path) -> None:
    """It reads no ballot: the same calls, whatever the number of ballots."""
    whole = long.copy(tmp_path / "closed")
    whole.close()
    verify_closing(whole.record.path, means=VerifyOptions(certificates=own))
    spoil_ballots(whole)
    sums = verify_closing(whole.record.path, means=VerifyOptions(certificates=own, trusting=True)).sums
    assert sums["one-all"].ballots == MANY


def test_audit_gives_no_verdict_if_a_saved_part_disappears_while_in_use(long, own, tmp_path) -> None:
    interrupt(long, tmp_path / "own", 1)
    find = PartJournal.find

    def find_once(journal: PartJournal, *part: object) -> object:
        found = find(journal, *part)
        if found:
            shutil.rmtree(home(own, long))
        return found

    with patch.object(PartJournal, "find", find_once), pytest.raises(CouldNotCheck):
        audit_record(long.record.path, until="open", means=VerifyOptions(certificates=own))


def test_incremental_audit_gives_no_verdict_if_the_copies_are_swapped(voting, closed, own) -> None:
    with refused(CouldNotCheck, "REC-8"):
        audit_since(
            voting.record.path, closed.record.path, until="open", means=VerifyOptions(certificates=own)
        )


def test_software_without_source_files_trusts_no_other_processes_certificates(monkeypatch, tmp_path) -> None:
    assert VerificationCache.of_user().software == first_software_digest()
    monkeypatch.setattr("evote.software._PACKAGE", tmp_path)
    assert VerificationCache.of_user().software != first_software_digest()
