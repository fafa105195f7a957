# SPDX-License-Identifier: GPL-3.0-or-later
"""A vote in a database: its log of operations (BBD-32), integrity checks (BBD-33) and sealed software (BBD-34)."""

from __future__ import annotations

from pathlib import Path

import httpx
import pytest

from evote import StateError, software
from evote._core.protocol.manifest_and_seal_building import UNSPECIFIED_SOFTWARE
from evote._core.record.operations_audit_log import ChainHead, election_detail
from evote.board import integrity
from evote.board.api import context_of
from evote.board.operations import read_events, record_event
from evote.errors import CouldNotCheck
from evote.testing.simulated_trustees import SimulatedTrustees
from evote.verify import audit_record
from support.embedded import MEMBERS
from support.embedded_database import SERVER_HELD, DatabaseHost, dump, load
from support.gaps import as_if_real  # noqa: F401 - a fixture
from support.hosted import CLOSES, GRACE_ENDS, OPENS, START, hosted_draft
from support.voter_client import Device

HOUR = 3600
DUE = OPENS + 4 * HOUR
STATUTORY = hosted_draft(SERVER_HELD, regime="fr-civil-service")


@pytest.fixture
def host(tmp_path: Path) -> DatabaseHost:
    return DatabaseHost(f"sqlite:///{tmp_path}/votes.db")


@pytest.fixture
def voting(host: DatabaseHost) -> DatabaseHost:
    """Two ballots wait, until `DUE`."""
    draft = hosted_draft(SERVER_HELD)
    host.open(draft=draft.replace(publication=draft.publication.replace(times=(DUE,))))
    for member in "12":
        host.cast(member, "together")
    return host


def board_of(host: DatabaseHost):
    return context_of(host.stage().board)


def operations(host: DatabaseHost) -> list[str]:
    return [event.operation for event in read_events(board_of(host))]


def alerts(host: DatabaseHost) -> list[str]:
    return [event.detail for event in read_events(board_of(host)) if event.operation == "alert"]


def logged(host: DatabaseHost) -> int:
    return len(board_of(host).tables.record.names("events/"))


def audit(host: DatabaseHost):
    report = audit_record(board_of(host).tables.record.rows(""))
    assert report.failures == [] or (report.abandoned and len(report.failures) == 1)
    return report


def spoil(host: DatabaseHost, prefix: str, data: bytes | None = None) -> None:
    """Delete or replace the first row whose name has a prefix."""
    rows = dump(host.address)
    row = next(row for row in rows if row["name"].startswith(prefix))
    rows.remove(row)
    column = next(name for name, value in row.items() if isinstance(value, bytes))
    load(host.address, rows if data is None else [*rows, row | {column: data}])


# The log of operations


def test_record_has_the_events_of_a_folder_from_the_preparation_on(host) -> None:
    vote = host.create()
    host.at(START)
    vote.change(voters={**MEMBERS, "5": "Eva Late"}, reason="A member was forgotten.")
    host.at(OPENS)
    host.cast("1", "together")
    vote.extend_vote(CLOSES + 60, reason="A power cut.")
    host.at(GRACE_ENDS + 61)
    expected = """roll-imported key-dealt drill-passed sealed integrity-checked roll-imported sealed opened amended
        published closed tally-started tally-finished"""
    assert (operations(host), logged(host)) == (expected.split(), 13)
    assert audit(host).verified

    vote.export_attendance(reason="For the file.")
    export = read_events(board_of(host))[-1]
    assert (export.operation, export.reason, logged(host)) == ("attendance-exported", "For the file.", 13)
    vote.close_file(by="Ada")
    assert vote.events()[-1] == export


def test_event_waits_for_the_next_entry_and_never_precedes_a_batch_that_was_due(voting) -> None:
    board, before = board_of(voting), logged(voting)
    checkpoint = board.tables.state().checkpoint
    for now in (DUE - 60, DUE + HOUR):
        record_event(board, "alert", now, actor="service")
    assert board.tables.state().checkpoint == checkpoint
    backup = dump(voting.address)

    def publish(now: int) -> bytes:
        server = voting.another()
        server.at(now)
        return board_of(server).tables.state().checkpoint

    checkpoint = publish(DUE + HOUR)
    assert logged(voting) == before + 2  # the opening, and the first alert
    load(voting.address, backup)
    assert publish(DUE + HOUR + 120) == checkpoint


def test_event_that_a_clock_has_dated_ahead_does_not_enter_with_the_opening(host) -> None:
    host.create()
    host.at(START)
    record_event(board_of(host), "alert", GRACE_ENDS + 24 * HOUR, actor="service")
    host.at(OPENS)
    assert max(event.time for event in read_events(board_of(host))[: logged(host)]) <= OPENS
    host.count()
    assert (logged(host), audit(host).verified) == (len(operations(host)), True)


def test_full_journal_keeps_no_vote_from_ending(host, tmp_path, monkeypatch) -> None:
    trustees, vote = SimulatedTrustees(tmp_path / "trustees"), host.create(draft=hosted_draft())
    host.play(trustees)
    host.at(OPENS)
    monkeypatch.setattr("evote._core.record.paths.MAX_EVENTS", len(operations(host)))
    vote.extend_vote(CLOSES + 60, reason="Nobody signs this.")
    host.count()
    assert vote.status().act == "close"
    host.play(trustees)
    assert vote.status().stage == "ended"


def test_lost_journal_goes_on_from_the_record(voting) -> None:
    tables = board_of(voting).tables
    with tables.locked():
        tables.write(private=dict.fromkeys(tables.private.names("events/")))
    voting.at(OPENS + HOUR)
    voting.count()
    assert (operations(voting)[-1], audit(voting).verified) == ("tally-finished", True)


def test_withdrawn_amendment_is_logged_and_the_same_decision_can_be_taken_again(host, tmp_path) -> None:
    trustees, vote = SimulatedTrustees(tmp_path / "trustees"), host.create(draft=hosted_draft())
    host.play(trustees)
    vote.cancel_vote(reason="A mistake.")
    vote.withdraw_decision()
    vote.cancel_vote(reason="A mistake.")
    host.play(trustees)
    assert (operations(host)[-2:], logged(host)) == (["act-withdrawn", "amended"], len(operations(host)))
    assert audit(host).cancelled == "A mistake."


def test_abandonment_is_found_among_other_events_and_as_a_stored_boards_first(host, tmp_path) -> None:
    vote = host.create(draft=hosted_draft())
    host.play(SimulatedTrustees(tmp_path / "trustees"))
    host.at(OPENS)
    host.count()
    assert not vote.status().abandoned
    event = vote.abandon_vote(reason="No quorum.")
    assert (event.number, vote.abandon_vote(reason="Again.")) == (logged(host), event)
    assert audit(host).abandoned == vote.status().abandoned == "No quorum."

    tables = board_of(host).tables
    with tables.locked() as state:
        detail = election_detail(state.election)
        first = ChainHead().next_event(
            "abandoned", actor="server", now=GRACE_ENDS, reason="Old.", detail=detail
        )
        tables.write(
            {**dict.fromkeys(tables.public.names("record/events/")), "record/events/1.json": first.to_bytes()}
        )
        tables.take_step(state, dict.fromkeys(tables.private.names("events/")), abandonment=None)
    record_event(board_of(host), "alert", GRACE_ENDS, actor="service")
    assert (vote.status().abandoned, operations(host)) == ("Old.", ["abandoned", "alert"])


def test_nothing_is_logged_over_a_journal_that_lacks_a_logged_event(voting) -> None:
    tables = board_of(voting).tables
    with tables.locked():
        tables.write(private={f"events/{number}.json": None for number in range(3, 9)})
    with pytest.raises(StateError):
        voting.votes["agm"].cancel_vote(reason="Damage.")
    assert tables.state().stage == "vote"


# Integrity checks


def test_vote_is_checked_once_an_hour_whichever_server_looks(voting) -> None:
    before, other = operations(voting).count("integrity-checked"), voting.another()
    for seconds, checks in ((HOUR - 60, 0), (HOUR, 1), (HOUR + 900, 1), (2 * HOUR, 2)):
        for server in (voting, other):
            server.at(OPENS + seconds)
        assert operations(voting).count("integrity-checked") == before + checks
    assert (alerts(voting), voting.votes.check()) == ([], [])


@pytest.mark.parametrize(
    ("row", "data", "kinds", "told"),
    [
        ("waiting/", None, ["ballot-lost", "ballots-and-marks-differ"], "damaged"),
        ("waiting/", bytes(99), ["ballot-altered"], "damaged"),
        ("voted/", None, ["ballots-and-marks-differ"], "damaged"),
        ("record/drill.json", b"{}", ["record-wrong"], "record-wrong"),
        ("key/batch/", None, ["service-key-missing"], "service-key-missing"),
        ("events/2.json", b"{}", [], "check-not-noted"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_damage_is_logged_by_its_kind_and_told(voting, row, data, kinds, told) -> None:
    spoil(voting, row, data)
    server = voting.another()
    server.at(OPENS + HOUR)
    assert told in server.kinds("organiser")
    assert server.votes.check()
    assert not kinds or alerts(server) == kinds


def test_altered_ballot_in_the_log_and_a_clock_that_went_back_are_found(voting) -> None:
    voting.at(DUE + 60)
    spoil(voting, "record/ballots/", b"altered")
    voting.clock.now = OPENS
    found = integrity.check_integrity(board_of(voting), OPENS)
    assert [alert.kind for alert in found] == ["ballot-altered", "clock-went-back"]


def test_ballots_that_are_cast_during_a_check_raise_no_alert(voting, monkeypatch) -> None:
    members, waiting_rows = ["3", "4"], integrity.waiting_rows

    def after_a_cast(board):
        if members:
            voting.cast(members.pop(), "renewal")
        return waiting_rows(board)

    monkeypatch.setattr(integrity, "waiting_rows", after_a_cast)
    assert (integrity.check_integrity(board_of(voting), OPENS), members) == ([], [])


def test_failure_of_the_machine_is_no_finding(voting, monkeypatch) -> None:
    def fail(*_: object) -> None:
        raise CouldNotCheck("The database is away.")

    before = operations(voting)
    with monkeypatch.context() as patch:
        patch.setattr(integrity, "ballots_in_box", fail)
        voting.at(OPENS + HOUR)
    assert (voting.kinds("organiser")[-1], operations(voting)) == ("unchecked", before)
    voting.at(OPENS + HOUR + 60)
    assert (operations(voting)[-1], voting.votes.check()) == ("integrity-checked", [])


@pytest.mark.usefixtures("as_if_real")
def test_check_during_a_gap_is_no_event(voting) -> None:
    before, voting.clock.now = operations(voting), OPENS + 2 * HOUR
    assert integrity.check_integrity(board_of(voting), OPENS + 2 * HOUR) == []
    assert (board_of(voting).tables.state().is_held, operations(voting)) == (True, before)


def test_copied_ballot_is_told_and_is_no_event(host) -> None:
    host.open()
    first, second = (
        Device(f"{host.url}/agm", cookies={"member": member}, transport=httpx.WSGITransport(host.app))
        for member in "12"
    )
    first.cast(ballot := first.encrypt("council", "together"))
    assert second.post("/ballot", ballot.to_bytes()).json()["check"] == "BAL-4"
    host.at(OPENS + 60)
    assert ("copy-refused" in host.kinds("organiser"), alerts(host)) == (True, [])


# The software


def upgrade(monkeypatch) -> None:
    other = software.software().replace(release="next")
    monkeypatch.setattr(software, "software", lambda: other)
    monkeypatch.setattr(software, "loaded_software", lambda: [other])


def test_seal_without_a_regime_names_no_software_and_outlasts_an_upgrade(voting, monkeypatch) -> None:
    upgrade(monkeypatch)
    with pytest.raises(StateError) as refusal:
        voting.votes["agm"].accept_software(reason="An upgrade.")
    voting.count()
    assert (refusal.value.check, board_of(voting).election.software) == ("BBD-34", UNSPECIFIED_SOFTWARE)
    assert (voting.votes["agm"].status().stage, alerts(voting)) == ("ended", [])


def test_other_software_opens_a_statutory_vote_only_once_it_is_accepted(host, monkeypatch) -> None:
    vote = host.create(draft=STATUTORY)
    host.at(START)
    vote.change(voters={**MEMBERS, "5": "Eva Late"}, reason="A member was forgotten.")
    host.at(START + 60)
    assert board_of(host).election.software == software.software()
    upgrade(monkeypatch)
    host.at(OPENS)
    assert (vote.status().stage, host.kinds("organiser")[-1]) == ("scheduled", "software")
    assert "not the one that was sealed" in " ".join(host.votes.check())
    vote.accept_software(reason="An upgrade.")
    host.at(OPENS + 60)
    assert (vote.status().stage, vote.status().alerts) == ("voting", ())


def test_other_software_closes_and_counts_and_says_so_once(host, monkeypatch) -> None:
    host.open(draft=STATUTORY)
    host.cast("1", "together")
    upgrade(monkeypatch)
    host.at(OPENS + HOUR)
    host.count()
    assert [detail.split()[0] for detail in alerts(host)] == ["software-changed", "Closed", "Counted"]
    assert audit(host).verified
