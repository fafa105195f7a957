# SPDX-License-Identifier: GPL-3.0-or-later
"""The next step and the allowed actions at each stage of an election on the laptop."""

from __future__ import annotations

from pathlib import Path
from types import SimpleNamespace

import pytest
import time_machine
from django.test import override_settings

from evote._core.manifest.templates import small_list_election
from evote.office.lifecycle import ElectionStage
from evote.web._hosting.screens.endings import Ending
from support.desk_client import NOW
from voting_site.desk import status
from voting_site.desk.election_folders import DeskNotes
from voting_site.desk.hosted.status import HostedStatus
from voting_site.desk.laptop import status as laptop_status
from voting_site.desk.laptop import wizard_views

DRAFT = small_list_election(NOW)
STAGES = {
    "sealed": ElectionStage.OPENING,
    "open": ElectionStage.VOTING,
    "grace": ElectionStage.GRACE,
    "closing": ElectionStage.CLOSING,
    "closed": ElectionStage.DECRYPTION,
    "tallied": ElectionStage.ENDED,
}


@pytest.fixture
def judged(english: None, monkeypatch: pytest.MonkeyPatch):
    """Return a function that describes an election by words, such as «open real», without a folder."""

    def judge(description: str, now: int = NOW - 1) -> SimpleNamespace:
        words = set(description.split())
        stage = next((STAGES[word] for word in STAGES if word in words), ElectionStage.PREPARATION)
        election = DRAFT.replace(mode="REAL" if "real" in words else "TEST")
        notes = DeskNotes(
            to_do=[one for one in ("ballots", "hours") if one in words],
            zone="UTC",
            away="away" in words,
            rehearsal="rehearsal" in words,
        )
        dossier = SimpleNamespace(
            folder=Path("desk" if "whole" in words else "desk/one"),
            notes=notes,
            election=election,
            is_copy="copy" in words,
            is_station="station" in words,
            is_sealed=stage.has_reached(ElectionStage.OPENING),
            was_opened=stage.has_reached(ElectionStage.VOTING),
            exchange=SimpleNamespace(
                status=lambda: SimpleNamespace(frozen=True, checking_until=0, restriction="")
            ),
            rehearsal=SimpleNamespace(exists="tried" in words),
            office=SimpleNamespace(
                election=election,
                stage=lambda: stage,
                agenda=lambda: SimpleNamespace(done=words),
            ),
        )
        monkeypatch.setattr(laptop_status, "running_wizard", lambda _: "running" in words)
        monkeypatch.setattr(laptop_status, "is_published", lambda _: "published" in words)
        ending = Ending("cancelled", "A wrong roll.") if "cancelled" in words else None
        monkeypatch.setattr(status, "connected_voters", lambda _: int("voting" in words))
        monkeypatch.setattr(status, "ending_of", lambda *_: ending)
        monkeypatch.setattr(status, "is_wholly_suspended", lambda _: False)
        with (
            override_settings(DESK=Path("desk")),
            time_machine.travel(now, tick=False),
        ):
            one = (HostedStatus if "server" in words else laptop_status.LaptopStatus)(dossier)
            shown = SimpleNamespace(state=one.state, marks=[mark for mark, _ in one.stages])
            if "server" in words:
                return shown
            rights = ("may_change", "may_be_deleted", "may_undo_transfer", "needs_rehearsal")
            return SimpleNamespace(
                **vars(shown),
                next=one.next.action or one.next.page,
                text=one.next.text,
                button=one.next.button,
                hours=one.hours,
                rights={name for name in rights if getattr(one, name)},
                deeds=wizard_views._allowed_actions(one) - {""},
            )

    return judge


@pytest.mark.parametrize(
    ("election", "state", "stage"),
    [
        ("hours", "In preparation", 0),
        ("draft", "Ready for the committee", 1),
        ("sealed", "Ready for the committee", 1),
        ("sealed seal", "Sealed", 2),
        ("open hours", "Vote open", 3),
        ("grace", "Voting over", 4),
        ("closing", "Voting over", 4),
        ("closed", "Voting over", 4),
        ("tallied", "Count finished", 5),
    ],
)
def test_desk_progress_indicator_matches_election_stage(
    judged, election: str, state: str, stage: int
) -> None:
    found = judged(election)
    assert (found.state, found.marks) == (state, [*stage * ["done"], "now", *(5 - stage) * [""]])


@pytest.mark.parametrize(
    ("election", "step", "deeds"),
    [
        ("ballots hours", "ballots", ""),
        ("hours", "hours", "rehearse"),
        ("draft", "ceremony", "ceremony rehearse hand-over"),
        ("draft real", "hand-over", "rehearse hand-over"),
        ("sealed real", "ceremony", "ceremony rehearse hand-over"),
        ("away", "", ""),
        ("copy station", "station", "station"),
        ("copy", "trustee", "trustee"),
        ("sealed seal", "ceremony", "ceremony rehearse serve hand-over"),
        ("sealed seal real", "hand-over", "ceremony rehearse hand-over"),
        ("open", "tally", "tally serve hand-over"),
        ("open real", "hand-over", "hand-over"),
        ("open rehearsal", "count-rehearsal", "count-rehearsal serve"),
        ("grace rehearsal", "count-rehearsal", "count-rehearsal serve"),
        ("closing real", "tally", "tally hand-over"),
        ("tallied real", "minutes", "minutes tally hand-over"),
        ("tallied real published", "", "tally hand-over"),
    ],
)
def test_laptop_desk_offers_next_step_and_allows_only_due_actions(
    judged, election: str, step: str, deeds: str
) -> None:
    found = judged(election)
    assert (found.next, found.deeds) == (step, set(deeds.split()))


@pytest.mark.parametrize(
    ("election", "rights"),
    [
        ("hours", "may_change may_be_deleted"),
        ("draft", "may_change may_be_deleted needs_rehearsal"),
        ("tried", "may_change may_be_deleted"),
        ("whole", "may_change needs_rehearsal"),
        ("key", "may_change"),
        ("sealed seal", "may_change"),
        ("copy", ""),
        ("rehearsal", ""),
        ("open", ""),
        ("away real", "may_undo_transfer"),
        ("away open", "may_undo_transfer"),
        ("away open real", ""),
    ],
)
def test_desk_allows_editing_deleting_and_undoing_transfer_only_at_permitted_stages(
    judged, election: str, rights: str
) -> None:
    assert judged(election).rights == set(rights.split())


def test_desk_delays_tally_during_grace_period_until_everyone_has_voted(judged) -> None:
    hours = DRAFT.timetable
    waiting = judged("real grace voting", hours.closes + 1)
    assert (waiting.button, waiting.state) == ("", "Last votes")
    assert "The count can start at 17:20." in waiting.text
    assert judged("real grace voting", hours.grace_ends).button
    assert judged("real grace", hours.closes + 1).button
    assert judged("grace voting", hours.closes + 1).next == "tally"  # a test may close at any time


@pytest.mark.parametrize("desk", ["laptop", "laptop real", "server", "server real"])
@pytest.mark.parametrize(
    ("voters", "seconds", "state", "stage"),
    [("voting", 0, "Last votes", 3), ("", 0, "Voting over", 4), ("voting", 1200, "Voting over", 4)],
)
def test_laptop_and_server_show_the_same_stage_in_the_grace_period(
    judged, desk: str, voters: str, seconds: int, state: str, stage: int
) -> None:
    found = judged(f"grace {desk} {voters}", DRAFT.timetable.closes + seconds)
    assert (found.state, found.marks.index("now")) == (state, stage)


def test_desk_shows_running_wizard_as_next_step(judged) -> None:
    assert judged("running copy").next == judged("running open").next == "session"


def test_desk_status_shows_times_and_date_of_one_day_vote(judged) -> None:
    hours = judged("draft").hours
    for name, time in {
        "opens": "09:00",
        "first": "09:00",
        "closes": "17:00",
        "last": "17:00",
        "grace_ends": "17:20",
    }.items():
        assert time in hours[name]
    assert hours["day"].split() == ["Thursday", "1", "January", "2099"]


def test_laptop_offers_to_hold_a_cancelled_vote_again(judged) -> None:
    shown = judged("sealed cancelled")
    assert (shown.state, shown.next, shown.rights) == ("Vote cancelled", "copy", set())
