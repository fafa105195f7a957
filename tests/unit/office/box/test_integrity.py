# SPDX-License-Identifier: GPL-3.0-or-later
"""The integrity check raises an alert for each kind of fault, and none for a sound election."""

from __future__ import annotations

import errno
import hashlib
import sqlite3
from collections.abc import Callable
from pathlib import Path
from unittest.mock import Mock

import pytest
from click.testing import CliRunner

from evote._core.protocol.ballot_verification import square_digest
from evote.box import BallotBox
from evote.cli import main
from evote.errors import CouldNotCheck, InvalidBallot, StateError
from evote.manifest import Witness as Named
from evote.office.box.election_integrity_check import _check_machine, check_integrity
from evote.office.box.integrity_problem_types import Alert, AlertKind
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.stores.ballot_sealing_key import mark_spare
from evote.office.box.stores.interfaces import PublishedBallot
from evote.storage.election.operations_journal import Journal
from evote.storage.election.record_folder import RecordFolder, log_key
from evote.storage.election.witness.server import Witness
from support.honest_server import copy, enter, open_office, two_contests
from support.honest_server import encrypt as encrypt_vote
from support.local_web import LocalWeb
from support.small_election import CLOSES, FIRST, SECOND, World, encrypt
from support.witnesses import reply

pytestmark = pytest.mark.on_disk


def _vote(box: BallotBox) -> dict[str, bytes]:
    ballots = {voter: encrypt(box, voter, "council").to_bytes() for voter in ("bea", "cyd", "dan")}
    for voter, ballot in ballots.items():
        box.cast(voter, ballot)
    return ballots


def _kinds(box: BallotBox) -> list[AlertKind]:
    return [alert.kind for alert in box.check_integrity(actor="anne", reason="test").alerts]


def _execute(world: World, file: str, statement: str, *values: object) -> None:
    with sqlite3.connect(world.directory / "private" / file) as database:
        assert database.execute(statement, values).rowcount > 0
    database.close()


def test_integrity_check_raises_no_alert_from_sealing_to_closing(
    world_of: Callable[[Path], World], sealed: Path
) -> None:
    world = world_of(sealed)
    box = world.enter()
    assert _kinds(box) == []
    box.open_vote()
    assert _kinds(box) == []
    _vote(box)
    assert box.check_integrity().sound
    world.clock.now = FIRST
    box.publish()
    assert _kinds(box) == []
    world.clock.now = CLOSES
    box.close_vote()
    assert _kinds(box) == []
    noted = [event.operation for event in Journal(world.directory / "private").events()]
    assert noted.count("integrity-checked") == 5
    assert "alert" not in noted


def test_integrity_check_of_unsealed_election_raises_state_error(
    world_of: Callable[[Path], World], drafted: Path
) -> None:
    with pytest.raises(StateError) as caught:
        world_of(drafted).enter().check_integrity()
    assert caught.value.check == "ACT-1"


def test_attendance_mark_without_ballot_raises_alert(world: World) -> None:
    box = world.enter()
    _vote(box)
    _execute(world, "register.db", "UPDATE entitlements SET state = 2, voted_at = 60 WHERE voter = 'eve'")
    (alert,) = box.check_integrity().alerts
    assert (alert.kind, alert.subject) == (AlertKind.BALLOTS_AND_MARKS_DIFFER, "council-north")
    assert "eve" not in alert.detail
    events = [event for event in Journal(world.directory / "private").events() if event.operation == "alert"]
    assert [event.detail for event in events] == ["ballots-and-marks-differ"]


def test_altered_unpublished_ballot_raises_alert(world: World) -> None:
    box = world.enter()
    _vote(box)
    _execute(world, "box.db", "UPDATE sealed SET sealed = zeroblob(200)")
    assert _kinds(box) == [AlertKind.BALLOT_ALTERED]


def test_published_ballot_deleted_from_database_raises_alert(world: World) -> None:
    box = world.enter()
    ballots = _vote(box)
    box.publish(forced=True)
    _execute(world, "box.db", "DELETE FROM ballots WHERE digest = ?", hashlib.sha256(ballots["bea"]).digest())
    assert _kinds(box) == [AlertKind.BALLOTS_AND_MARKS_DIFFER, AlertKind.BALLOT_LOST]


def test_ballot_stored_as_published_but_absent_from_log_raises_alert(world: World) -> None:
    box = world.enter()
    ballot = encrypt(box, "eve", "council")
    square = square_digest(box.public, ballot.ballot.numbers(box.public.key)[0])
    body = ballot.to_bytes()
    row = PublishedBallot(hashlib.sha256(body).digest(), square, FIRST, body)
    world.context().ballots.store.add([row])
    assert _kinds(box) == [AlertKind.BALLOTS_AND_MARKS_DIFFER, AlertKind.BALLOT_ALTERED]


@pytest.mark.parametrize("change", ["digit", "unit"])
def test_altered_published_ballot_raises_alert(world: World, change: str) -> None:
    box = world.enter()
    ballots = _vote(box)
    box.publish(forced=True)
    old, new = (b'"version":1', b'"version":2') if change == "digit" else (b"council-n", b"council-x")
    body = ballots["bea"]
    assert old in body
    digest = hashlib.sha256(body).digest()
    _execute(world, "box.db", "UPDATE ballots SET body = ? WHERE digest = ?", body.replace(old, new), digest)
    assert _kinds(box) == [AlertKind.BALLOT_ALTERED]


def test_ballot_count_below_high_water_mark_raises_alert(world: World) -> None:
    box = world.enter()
    _vote(box)
    (world.directory / "private" / "ballots.most").write_bytes(b"4")
    assert _kinds(box) == [AlertKind.BALLOT_LOST]


def test_clock_set_back_raises_alert(world: World) -> None:
    box = world.enter()
    _vote(box)
    now, world.clock.now = world.clock.now, CLOSES
    box.publish()
    world.clock.now = now
    assert _kinds(box) == [AlertKind.CLOCK_WENT_BACK]


def test_unmounted_backup_key_folder_raises_alert(world: World, tmp_path: Path) -> None:
    spare = tmp_path / "spare"
    spare.mkdir()
    mark_spare(spare)
    with BallotBox.open(world.directory, clock=world.clock, spare=spare) as box:
        _vote(box)
        assert _kinds(box) == []
        assert (spare / "slot.key").read_bytes() == (world.directory / "private" / "slot.key").read_bytes()
        spare.rename(tmp_path / "unplugged")
        assert _kinds(box) == [AlertKind.SPARE_AWAY]


def test_rollback_of_log_state_raises_alert(world: World) -> None:
    box = world.enter()
    state = (world.directory / "private" / "log.json").read_bytes()
    _vote(box)
    box.publish(forced=True)
    (world.directory / "private" / "log.json").write_bytes(state)
    assert set(_kinds(box)) == {AlertKind.RECORD_WRONG, AlertKind.CHECK_NOT_NOTED}


@pytest.mark.parametrize("has_unpublished_event", [False, True])
def test_full_disk_hides_no_finding_and_is_none_itself(
    world: World, monkeypatch: pytest.MonkeyPatch, has_unpublished_event: bool
) -> None:
    box = world.enter()
    if has_unpublished_event:
        Journal(world.directory / "private").record("integrity-checked", actor="anne", now=world.clock.now)
    monkeypatch.setattr("os.fsync", Mock(side_effect=OSError(errno.ENOSPC, "No space left on device")))
    with pytest.raises(CouldNotCheck):
        box.check_integrity()
    world.clock.now = FIRST + box.public.manifest.publication.delay
    assert _kinds(box) == [AlertKind.LATE_PUBLICATION, AlertKind.CHECK_NOT_NOTED]


def test_log_fork_seen_by_witness_blocks_startup_and_raises_alert(
    tmp_path: Path, local_web: LocalWeb
) -> None:
    """A real witness has cosigned what a copy of the folder published."""
    folder, url = tmp_path / "witness", local_web.nobody()
    named = Named.make(key=Witness.create(folder, "witness.example/1").to_text(), url=url)
    one = open_office(tmp_path / "one", two_contests(witnesses=(named,), witness_quorum=1))
    two = copy(one, tmp_path / "two")
    for other, choice in ((one, "a"), (two, "b")):  # nobody listens yet
        with enter(other) as box:
            box.cast("ada", encrypt_vote(box, "ada", "one", choice).to_bytes())
            box.publish(forced=True)
    witness = Witness(folder, [log_key(RecordFolder(one / "record").election())])

    def answer(handler) -> None:
        found = witness.add_checkpoint(handler.body)
        reply(handler, found.status, found.body.encode(), found.content_type)

    with local_web.answering(answer, url):
        with enter(one) as box:
            assert box.check_integrity().sound  # asks, and is cosigned
        with pytest.raises(StateError) as caught, enter(two):
            pass
        assert caught.value.check == "BRD-18"
        context = BoxContext.open(two)
        try:
            kinds = [alert.kind for alert in check_integrity(context, actor="a", reason="").alerts]
        finally:
            context.close()
    assert AlertKind.OTHER_HISTORY in kinds


def test_overdue_ballot_publication_raises_alert(world: World) -> None:
    box = world.enter()
    _vote(box)
    world.clock.now = FIRST + 600 - 1
    assert _kinds(box) == []
    world.clock.now = FIRST + 600
    assert _kinds(box) == [AlertKind.LATE_PUBLICATION]
    box.publish()
    world.clock.now = SECOND
    assert _kinds(box) == []


def test_missing_publication_slot_key_raises_alert(world: World) -> None:
    box = world.enter()
    _vote(box)
    (world.directory / "private" / "slot.key").unlink()
    assert _kinds(box) == [AlertKind.CASTS_UNSETTLED]


def test_tampered_public_record_raises_alert(world: World) -> None:
    box = world.enter()
    _vote(box)
    box.publish(forced=True)
    path = world.record / "open.json"
    path.write_bytes(path.read_bytes().replace(b'"early":false', b'"early":true'))
    assert set(_kinds(box)) == {AlertKind.RECORD_WRONG}


def test_changed_software_release_raises_alert(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    from evote.office.box import election_integrity_check

    box = world.enter()
    monkeypatch.setattr(
        election_integrity_check, "software", lambda: box.public.manifest.software.replace(release="other")
    )
    assert _kinds(box) == [AlertKind.SOFTWARE_CHANGED]


def test_duplicate_ballot_raises_alert(world: World) -> None:
    alerts: list[Alert] = []
    with BallotBox.open(world.directory, clock=world.clock, on_alert=alerts.append) as box:
        ballot = encrypt(box, "bea", "board").to_bytes()
        box.cast("ada-lovelace", ballot)
        with pytest.raises(InvalidBallot):
            box.cast("bea", ballot)
    assert [(alert.kind, alert.subject) for alert in alerts] == [(AlertKind.COPY_REFUSED, "board")]
    assert "bea" not in alerts[0].detail


def test_integrity_command_reports_alerts_and_exits_1(
    world_of: Callable[[Path], World], sealed: Path
) -> None:
    world = world_of(sealed)
    run = CliRunner().invoke(main, ["integrity", str(world.directory), "--reason", "before the opening"])
    assert (run.exit_code, run.output) == (0, "No problems found.\n")
    path = world.record / "README.txt"
    path.write_bytes(b"Another text.\n")
    run = CliRunner().invoke(main, ["integrity", str(world.directory), "--json"])
    assert run.exit_code == 1
    assert '"kind": "record-wrong"' in run.output


def _found(box: BallotBox) -> list[tuple[AlertKind, str]]:
    return [(alert.kind, alert.subject) for alert in box.check_integrity().alerts]


def test_weight_mismatch_between_attendance_marks_and_ballots_raises_alert(world: World) -> None:
    box = world.enter()
    _vote(box)
    for weight in (2, 4):
        _execute(world, "register.db", "UPDATE entitlements SET weight = ? WHERE voter = 'bea'", weight)
        (alert,) = box.check_integrity().alerts
        assert alert.detail == f"Marks: 1, of weight {weight}. Ballots: 1, of weight 3."


def test_missing_service_keys_raise_one_alert_each_but_one_journal_event(world: World) -> None:
    box, private = world.enter(), world.directory / "private"
    (private / "reference.key").replace(private / "register.key")
    report = box.check_integrity(actor="anne", reason="routine")
    assert report.time == world.clock.now
    assert [(alert.kind, alert.subject) for alert in report.alerts] == [
        (AlertKind.SERVICE_KEY_MISSING, "reference.key"),
        (AlertKind.SERVICE_KEY_MISSING, "register.key"),
    ]
    checked, alerted = list(Journal(private).events())[-2:]
    assert (checked.operation, checked.actor, checked.reason) == ("integrity-checked", "anne", "routine")
    assert (alerted.operation, alerted.detail) == ("alert", "service-key-missing")


def test_world_readable_secrets_are_made_private_or_raise_alert(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    box, key = world.enter(), world.directory / "private" / "log.key"
    key.chmod(0o644)
    assert _found(box) == []
    assert key.stat().st_mode & 0o777 == 0o600
    monkeypatch.setattr("evote.office.box.election_integrity_check.is_exposed", lambda _: True)
    assert _found(box) == [(AlertKind.SECRETS_EXPOSED, "private")]


def test_database_role_shared_by_register_and_ballot_box_raises_alert(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    context = world.context()
    monkeypatch.setattr(type(context.register), "role", lambda _: "clerk")
    for role, expected in (("teller", []), ("clerk", [AlertKind.STORES_SHARE_A_ROLE])):
        monkeypatch.setattr(type(context.ballots.store), "role", lambda _, role=role: role)
        assert [alert.kind for alert in _check_machine(context)] == expected


def test_unreachable_witness_raises_alert(tmp_path: Path, local_web: LocalWeb) -> None:
    key = Witness.create(tmp_path / "witness", "witness.example/1").to_text()
    plan = two_contests(witnesses=(Named.make(key=key, url=local_web.nobody()),), witness_quorum=1)
    with enter(open_office(tmp_path / "election", plan)) as box:
        assert _found(box) == [(AlertKind.WITNESSES_MISSING, "checkpoint")]


def test_integrity_check_with_unreadable_record_raises_error_unless_it_found_alerts(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    box, journal = world.enter(), Journal(world.directory / "private")
    before = list(journal.events())
    monkeypatch.setattr(
        "evote.office.box.election_integrity_check.audit_record",
        Mock(side_effect=CouldNotCheck("Unreadable.")),
    )
    with pytest.raises(CouldNotCheck):
        box.check_integrity()
    assert list(journal.events()) == before
    (world.directory / "private" / "register.key").unlink()
    assert _kinds(box) == [AlertKind.SERVICE_KEY_MISSING]


def test_integrity_check_raises_inconclusive_error_if_opening_is_not_yet_logged(
    world_of: Callable[[Path], World], sealed: Path, opened: Path
) -> None:
    world = world_of(sealed)
    (world.record / "open.json").write_bytes((opened / "record" / "open.json").read_bytes())
    with pytest.raises(CouldNotCheck, match="evote open "):
        world.enter().check_integrity()
