# SPDX-License-Identifier: GPL-3.0-or-later
"""What a program that hosts a vote is told: lots, a small roll, and other software (RMT-15, RMT-18, EVT-2)."""

from __future__ import annotations

import pytest

from evote import KeyPolicy, software
from evote.errors import ParameterError, StateError
from evote.notices import collect_notices
from evote.office.documents.incident_minutes import incident_blocks
from evote.office.documents.record_reader import read_record
from evote.office.remote import steps
from evote.storage.election.operations_journal import read_chain
from evote.verify import audit_record
from support.hosted import CLOSES, HostedElection, hosted_draft

SERVER_HELD = KeyPolicy.server_held("The club")


def server_held(tmp_path, stage):
    return HostedElection.create(tmp_path, hosted_draft(SERVER_HELD)).run_until(stage)


def upgrade(monkeypatch):
    """Change the software, and forget what a restart would."""
    monkeypatch.setattr(software, "software_digest", lambda: bytes(32))
    monkeypatch.setattr(steps, "_SOFTWARE_COMPARED", set())


def logged_alerts(hosted):
    events = read_chain(hosted.folder / "record" / "events")
    return [event.detail for event, _ in events if event.operation == "alert"]


def test_refusal_of_undrawn_lists_names_the_method():
    draft = hosted_draft(SERVER_HELD, mode="REAL", parameters="evote-2048")
    hosted = HostedElection.create(draft=draft.replace(counting=draft.counting.replace(minimum=5)))
    with pytest.raises(ParameterError, match="draw_by_hand"):
        hosted.exchange.submit()


def test_tie_is_in_the_status_and_names_the_methods(tmp_path, caplog):
    hosted = server_held(tmp_path, "voting")
    hosted.cast(("together", "renewal"))
    assert hosted.exchange.status().ties == ()
    hosted.at(CLOSES)
    assert (hosted.stage, hosted.exchange.status().ties) == ("tie", ("council",))
    assert "draw_by_hand" in caplog.text
    with pytest.raises(StateError, match=r"open_ties.*draw_by_hand"):
        hosted.office.count()
    hosted.office.draw_by_hand("council", ["renewal", "together"], witnesses=["Ada", "Bea"])
    with pytest.raises(StateError, match="correct_drawing"):
        hosted.office.draw_by_hand("council", ["together", "renewal"], witnesses=["Ada", "Bea"])
    hosted.exchange.advance()
    assert (hosted.stage, hosted.exchange.status().ties, logged_alerts(hosted)) == ("ended", (), [])


@pytest.mark.parametrize(
    ("voters", "accept_small", "is_told"), [(7, False, True), (8, False, False), (7, True, False)]
)
def test_submit_notes_a_roll_too_small_for_a_result(voters, accept_small, is_told):
    draft = hosted_draft(SERVER_HELD)
    draft = draft.replace(
        counting=draft.counting.replace(minimum=8),
        contests=[draft.contests[0].replace(accept_small=accept_small)],
    )
    hosted = HostedElection.create(draft=draft, voters=voters)
    with collect_notices() as notices:
        hosted.exchange.submit()
    assert ["publish the result anyway, which" in sentence for sentence in notices.sentences] == [
        True
    ] * is_told
    assert hosted.exchange.status().frozen


def test_report_names_no_announcement_when_the_server_held_the_key(tmp_path):
    report = audit_record(server_held(tmp_path, "ended").exchange.office.folder / "record")
    assert f"as the server alone held the key: {report.minutes}" in str(report)
    assert "announcement" not in str(report)


def test_upgrade_is_noticed_at_once_and_the_record_says_who_closed_and_counted(tmp_path, monkeypatch):
    hosted = server_held(tmp_path, "voting")
    hosted.cast()
    assert hosted.exchange.advance() == []
    upgrade(monkeypatch)
    assert hosted.exchange.idle_until() == hosted.clock.now
    assert (hosted.exchange.advance(), hosted.exchange.advance()) == (["compare"], [])
    assert [alert.kind for alert in hosted.exchange.status().alerts] == ["software"]

    hosted.at(CLOSES)
    other = f"other software, {software.release()} {'0' * 16}."
    assert (hosted.stage, logged_alerts(hosted)) == ("ended", [f"Closed by {other}", f"Counted by {other}"])
    record = hosted.folder / "record"
    report = audit_record(record)
    assert report.verified
    incidents = [str(block.text) for block in incident_blocks(read_record(record, report))]
    assert len(incidents) == 2
    assert all("0" * 16 in text and "not the sealed one" in text for text in incidents)


def test_accepted_software_closes_and_counts_without_an_alert(tmp_path, monkeypatch):
    hosted = server_held(tmp_path, "voting")
    hosted.cast()
    upgrade(monkeypatch)
    hosted.office.accept_software(reason="A security update.")
    hosted.exchange.advance()
    hosted.at(CLOSES)
    assert (hosted.stage, logged_alerts(hosted)) == ("ended", [])
