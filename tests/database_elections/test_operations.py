# SPDX-License-Identifier: GPL-3.0-or-later
"""A statutory vote on two servers that is checked and upgraded while it runs (BBD-32 to BBD-34)."""

from __future__ import annotations

import pytest

from evote import software
from evote.board.api import context_of
from evote.board.operations import read_events
from evote.testing.simulated_trustees import SimulatedTrustees
from support.embedded_database import DatabaseHost
from support.hosted import CLOSES, GRACE_ENDS, OPENS, hosted_draft
from support.sql_boards import address_on
from support.two_servers import verified_download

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
    archive = second.browser().get("/agm/published/record.tar")
    record = verified_download(archive, tmp_path, vote.election_id)
    assert len(list((record / "events").iterdir())) == len(events)
    pages = [name for name in second.stage().served().published_names if name.endswith(".html")]
    assert any("Integrity" in second.browser().get(f"/agm/published/{name}").text for name in pages)
