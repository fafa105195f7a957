# SPDX-License-Identifier: GPL-3.0-or-later
"""A statutory vote on two servers that is checked and upgraded while it runs (BBD-32 to BBD-34)."""

from __future__ import annotations

import tarfile
from io import BytesIO

import pytest

from clients.test_trustee_verification import verdicts_of, visit
from evote import software
from evote.board.api import context_of
from evote.board.operations import read_events
from evote.testing.simulated_trustees import SimulatedTrustees
from evote.verify import verify_record
from support.embedded_database import DatabaseHost
from support.folders import DATA_ONLY
from support.hosted import CLOSES, GRACE_ENDS, OPENS, hosted_draft
from support.second_verifier import second_report
from support.sql_boards import address_on

pytestmark = pytest.mark.e2e


def test_record_has_every_event_and_three_verifiers_accept_it(postgres, tmp_path, monkeypatch) -> None:
    first = DatabaseHost(address_on(postgres, "postgresql"))
    second, trustees = first.another(), SimulatedTrustees(tmp_path / "trustees")
    draft = hosted_draft(regime="fr-civil-service")
    vote = first.create(draft=draft.replace(publication=draft.publication.replace(times=(OPENS + 7200,))))
    first.play(trustees)

    def at(now: int) -> None:
        first.clock.now = now
        second.at(now)
        first.play(trustees)

    at(OPENS)
    first.cast("1", "together")
    second.cast("2", "renewal")
    at(OPENS + 3600)
    newer = software.software().replace(release="next")
    monkeypatch.setattr(software, "software", lambda: newer)
    monkeypatch.setattr(software, "loaded_software", lambda: [newer])
    at(OPENS + 7300)
    vote.accept_software(reason="An upgrade.")
    first.play(trustees)
    at(CLOSES - 600)
    second.cast("3", "together")
    at(GRACE_ENDS + 1)
    vote.end_log()
    second.votes.tick()

    events = read_events(context_of(first.stage().board))
    assert [event.detail for event in events if event.operation == "alert"] == ["software-changed"]
    assert [event.operation for event in events[-5:]] == [
        *("published", "integrity-checked", "closed", "tally-started", "tally-finished")
    ]
    with tarfile.open(fileobj=BytesIO(second.browser().get("/agm/published/record.tar").content)) as archive:
        archive.extractall(tmp_path, **DATA_ONLY)
    record = tmp_path / "record"
    assert len(list((record / "events").iterdir())) == len(events)
    verify_record(record, election=vote.election_id)
    assert second_report(record).findings == []
    assert verdicts_of(visit(record, "closing")) == ["right"]
    pages = [name for name in second.stage().served().published_names if name.endswith(".html")]
    assert any("Integrity" in second.browser().get(f"/agm/published/{name}").text for name in pages)
