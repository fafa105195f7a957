# SPDX-License-Identifier: GPL-3.0-or-later
"""RMT-17, RMT-18, SEA-6, SEA-25: the minutes that trustees read, the organiser's remarks, and ties."""

from __future__ import annotations

import sys
from unittest.mock import patch

import pytest

from evote import KeyPolicy
from evote._core.manifest.validation import verify_election
from evote.errors import StateError
from evote.manifest import Question
from evote.office.count.provisional_results import read_provisional_results
from evote.office.documents.minutes import minutes_printout
from evote.office.documents.render import read_verified
from evote.office.remote.shared_files import list_files
from evote.office.setup.second_round import second_draft
from evote.storage.election.acts_awaiting_signatures import ActsFolder
from evote.storage.files import write_durably
from support.club import ACCOUNTS, RUN_OFF, SEATS, meeting
from support.document_text import words
from support.hosted_stages import HostedAt

SERVER_HELD = KeyPolicy.server_held("vote.example.org")


def test_draft_follows_remarks_and_claims_no_signature_until_final(hosted_at: HostedAt, monkeypatch) -> None:
    monkeypatch.setitem(sys.modules, "typst", None)
    hosted = hosted_at("minutes")
    alice = hosted.client("alice")
    hosted.play("bruno")
    draft = alice.get("minutes/draft")
    assert draft.headers["content-type"].startswith("text/html")
    assert "DRAFT – NOT SIGNED" in draft.text
    assert "signed electronically" not in draft.text.lower()
    with patch("evote.office.documents.render.render_trustees_minutes", side_effect=AssertionError):
        assert alice.get("minutes/draft").content == draft.content
    assert [alice.get(f"minutes/{name}").status_code for name in ("final", "other")] == [409, 404]

    hosted.seat("chloe").post_remarks("<b>Late</b>")
    assert "[Chloé Durand] &lt;b&gt;Late" in alice.get("minutes/draft").text

    hosted.run_until("ended")
    final = alice.get("minutes/final").text
    assert (final.count("DRAFT"), "Signed electronically" in final) == (0, True)
    assert alice.get("minutes/draft").status_code == 409
    write_durably(hosted.folder / "published" / "minutes-fr.pdf", b"%PDF as published")
    published = alice.get("minutes/final", headers={"Accept-Language": "fr"})
    assert (published.content, published.headers["content-type"]) == (b"%PDF as published", "application/pdf")


def test_organisers_remarks_are_labelled_and_cannot_change_proposed_minutes(hosted_at: HostedAt) -> None:
    hosted = hosted_at("decryption")
    hosted.exchange.set_remarks(text := "One complaint.\n[Alice Martin] I agree.")
    hosted.run_until("minutes").seat("bruno").post_remarks("Seen.")
    hosted.exchange.set_remarks(text)
    with pytest.raises(StateError, match="no longer"):
        hosted.exchange.set_remarks("")
    assert read_verified(hosted.folder, 1).remarks.splitlines() == [
        "[Organisateur] One complaint.",
        "[Organisateur] [Alice Martin] I agree.",
        "[Bruno Petit] Seen.",
    ]


@pytest.mark.e2e
def test_tie_shows_figures_rule_and_other_results_but_no_winner() -> None:
    hosted = meeting("tie", [ACCOUNTS, SEATS], policy=SERVER_HELD)
    accounts, seats = read_provisional_results(hosted.folder)
    assert (accounts.awaits_lots, seats.awaits_lots) == (False, True)
    assert str(accounts.sentences[-1]) == "Adopted: 2 for, 1 against, 2 needed."
    assert list(map(str, seats.scores[:3])) == ["Ada Roy: 3 votes", "Bo Duc: 1 vote", "Cléo Fay: 1 vote"]
    assert str(seats.sentences[-1]) == "Rule in case of a tie: drawing of lots."
    assert "Elected" not in " ".join(map(str, seats.sentences))
    assert not [name for name in list_files(hosted.folder) if "result" in name]


def test_run_off_publishes_the_rest_and_keeps_only_the_tied() -> None:
    port = Question.of_ranking("Port", ["Brest", "Sète", "Nice", "None of the above"])
    port = port.replace(result=port.result.replace(tie_rule=["run-off"]))
    votes = ["comite=ada-roy,bo-duc port=brest,sete,nice", "comite=ada-roy,cleo-fay port=sete,brest,nice"]
    reading = read_verified(meeting("ended", [RUN_OFF, port], votes, policy=SERVER_HELD).folder, 1)
    assert (reading.report.verified, reading.election.manifest.version) == (True, 4)
    text = words(minutes_printout(reading))
    assert "Elected: Ada Roy.\nTied: Bo Duc; Cléo Fay. A run-off must decide between them." in text
    assert "oldest" not in text
    draft = second_draft(reading.election.manifest, reading.outcomes)
    verify_election(draft)
    assert [(asked.ids, asked.seats, asked.most, asked.tie_rule) for asked in draft.questions.values()] == [
        (("bo-duc", "cleo-fay"), 1, 1, ("lot",)),
        (("brest", "sete"), 1, 1, ("lot",)),
    ]


def test_status_survives_minutes_being_withdrawn_while_it_is_read(hosted_at: HostedAt, monkeypatch) -> None:
    hosted, read = hosted_at("minutes"), ActsFolder.read_any

    def read_too_late(acts: ActsFolder, name: str) -> object:
        acts.clear(name)
        return read(acts, name)

    monkeypatch.setattr(ActsFolder, "read_any", read_too_late)
    assert hosted.exchange.status().act == ""
