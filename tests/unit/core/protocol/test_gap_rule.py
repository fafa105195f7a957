# SPDX-License-Identifier: GPL-3.0-or-later
"""GAP-1 and GAP-3: the rule as a pure function, at the edges of each clause, and which gap an answer is for."""

from __future__ import annotations

from unittest.mock import Mock

import pytest

from evote import ParameterError
from evote._core.protocol.gap_answers import Gap, gap_named, with_answer
from evote._core.protocol.gaps import (
    Identity,
    Look,
    Memory,
    Note,
    Recalled,
    applies_to,
    end_of_key_wait,
    find_gaps,
)
from evote._core.protocol.stored_time_note import StoredTimeNote
from evote.manifest import Timetable
from support.simulator import contest, draft

OPENS, ENDS = 1_900_000_000, 1_900_007_200
HOURS = Timetable.make(opens=OPENS, closes=ENDS, grace_ends=ENDS)
NOW = OPENS + 2000


def gap(kind: str, since: int, until: int, **fields) -> Gap:
    return Gap.make(id=fields.pop("id", "old"), kind=kind, since=since, until=until, **fields)


def found(note: int | Note, now: int, *gaps: Gap, is_watched: bool = True, **look) -> tuple[Gap, ...]:
    note = note if isinstance(note, Note) else Note.make(time=note, ballots=5)
    return find_gaps(gaps, note, Look(now, HOURS, is_watched, **look), "new")


def recalled(time=NOW, *, ballots=5, ending="", has_step=True, has_mark=True) -> list[Recalled]:
    return [Recalled(Memory(time, 7, b"h", ballots, "voted/a", 0, ending), has_step, has_mark)]


def test_only_a_real_election_is_held_to_its_clock() -> None:
    plan = draft((contest("one"),))
    assert (applies_to(plan.replace(mode="REAL")), applies_to(plan.replace(mode="TEST"))) == (True, False)


@pytest.mark.parametrize(
    ("note", "now", "is_gap"),
    [
        (NOW, NOW + 900, False),
        (NOW, NOW + 901, True),
        (NOW, NOW - 900, False),
        (NOW, NOW - 901, True),
        (OPENS - 9999, OPENS + 900, False),
        (OPENS - 9999, OPENS + 901, True),
        (OPENS + 900, OPENS - 9999, False),
    ],
)
def test_silence_is_over_15_minutes_either_way_counted_from_the_opening(note, now, is_gap) -> None:
    assert found(note, now) == ((gap("silence", max(note, OPENS), now, id="new"),) if is_gap else ())
    assert found(note, now, is_watched=False) == ()


@pytest.mark.parametrize(
    ("note", "now", "is_gap"), [(29, 121, True), (30, 121, False), (29, 120, False), (-600, 121, True)]
)
def test_server_held_key_meets_a_final_gap_wherever_it_may_have_counted(note, now, is_gap) -> None:
    assert [one.is_final for one in found(ENDS + note, ENDS + now, counts_unaided=True)] == [True] * is_gap
    assert found(ENDS + note, ENDS + now) == ()
    assert end_of_key_wait(Mock(timetable=HOURS, amendments=()), ()) == ENDS + 120


def test_outage_after_the_last_ballot_makes_no_earlier_gap_final() -> None:
    (later,) = found(ENDS + 30, ENDS + 9000, gap("silence", NOW, NOW + 1000), counts_unaided=True)
    assert (later.id, later.since, later.is_final) == ("new", NOW, False)


def test_clock_that_is_right_again_deletes_only_its_own_silence() -> None:
    leap, loss = gap("silence", NOW, NOW + 10**6), gap("loss", OPENS, NOW, id="loss")
    assert found(leap.until, NOW + 900, loss, leap) == (loss,)
    assert found(leap.until, NOW + 901, leap) == (gap("silence", NOW, NOW + 901, id="new"),)
    assert len(found(leap.until, NOW, leap.replace(reason="Answered."))) == 2


@pytest.mark.parametrize(
    ("identity", "is_synchronous", "seconds", "is_gap"),
    [
        (Identity("1", "50"), False, 0, False),
        (Identity("1", "51"), True, 0, True),
        (Identity("2", "50"), False, 0, True),
        (Identity("2", "50"), True, 120, False),
        (Identity("2", "50"), True, 121, True),
        (Identity(), False, 0, False),
    ],
)
def test_other_writer_or_timeline_is_a_move(identity, is_synchronous, seconds, is_gap) -> None:
    note = Note.make(time=NOW, timeline="1", transaction="50", is_synchronous=is_synchronous)
    assert [one.kind for one in found(note, NOW + seconds, identity=identity)] == ["moved"] * is_gap


@pytest.mark.parametrize("lack", [{"has_step": False}, {"has_mark": False}, {"ballots": 6}])
@pytest.mark.parametrize("is_watched", [True, False])
def test_loss_is_found_at_any_stage_and_behind_any_other_gap(lack, is_watched) -> None:
    silence = gap("silence", OPENS, OPENS + 1000)
    gaps = found(NOW - 60, NOW + 5, silence, is_watched=is_watched, recalled=recalled(**lack))
    assert gaps == (silence, gap("loss", NOW - 60, NOW + 5, id="new"))
    assert found(NOW, NOW + 5, recalled=recalled(ballots=4)) == ()


@pytest.mark.parametrize(("time", "is_new"), [(-101, True), (-100, False), (-1, False), (0, True)])
def test_recorded_loss_covers_the_memories_of_its_time(time, is_new) -> None:
    stated = gap("silence", NOW - 100, NOW, reason="A restore.", restored=True)
    memory = recalled(NOW + time, has_mark=False)
    assert len(found(NOW, NOW, stated, recalled=memory)) == 1 + is_new
    assert len(found(NOW, NOW, stated.replace(restored=False), recalled=memory)) == 2


@pytest.mark.parametrize(
    ("ending", "is_frozen", "has_mark", "is_final"),
    [
        ("cancellation", True, True, True),
        ("count", False, True, True),
        ("count", True, False, True),
        ("count", True, True, False),
        ("", False, False, False),
    ],
)
def test_loss_is_final_if_it_undoes_a_cancellation_or_a_counted_box(ending, is_frozen, has_mark, is_final):
    memory = recalled(ending=ending, has_step=False, has_mark=has_mark)
    assert found(NOW, NOW, is_frozen=is_frozen, recalled=memory)[0].is_final == is_final


def test_answer_without_an_id_is_only_for_the_one_gap_that_could_be_read() -> None:
    silence, loss = gap("silence", 1, 2, id="a"), gap("loss", 1, 2, id="b")
    assert gap_named((silence,), None, before=(silence,)) == gap_named((silence,), None, before=()) == silence
    assert gap_named((silence, loss), "b", before=()) == loss
    for gaps, named, before in [((silence, loss), None, ()), ((loss,), None, (silence,)), ((loss,), "a", ())]:
        with pytest.raises(ParameterError) as refusal:
            gap_named(gaps, named, before=before)
        assert refusal.value.argument == "gap"
    assert with_answer((silence, loss), silence, reason="A deploy.", restored=False)[1] == loss


def test_time_note_of_release_0_7_keeps_its_answers_and_its_loss() -> None:
    answers = [
        {"since": 10, "until": 20, "reason": "A backup.", "restored": True},
        {"since": 30, "until": 30, "reason": "A disk.", "restored": False},
    ]
    gaps = StoredTimeNote.make(time=40, noticed=60, lost=35, answers=answers).gaps()
    assert [(one.kind, one.since, one.until, one.reason, one.has_loss) for one in gaps] == [
        ("silence", 10, 20, "A backup.", True),
        ("spare", 30, 30, "A disk.", False),
        ("loss", 35, 60, None, True),
    ]


def test_earlier_memory_of_the_same_loss_only_moves_its_start() -> None:
    told = gap("loss", NOW - 100, NOW - 10)
    assert found(NOW, NOW, told, recalled=recalled(NOW - 300, has_mark=False)) == (
        told.replace(since=NOW - 300),
    )
    assert found(NOW, NOW, told, recalled=recalled(NOW - 5, has_mark=False))[0].id == "new"


@pytest.mark.parametrize("counts_unaided", [True, False])
def test_frozen_box_is_still_watched_since_a_restore_could_undo_its_cancellation(counts_unaided) -> None:
    note, look = (
        Note.make(time=ENDS + 60, transaction="50"),
        {"is_frozen": True, "counts_unaided": counts_unaided},
    )
    assert found(note, ENDS + 90, identity=Identity("", "51"), **look) == (
        gap("moved", ENDS + 60, ENDS + 90, id="new"),
    )
    assert [(one.kind, one.is_final) for one in found(note, ENDS + 9000, **look)] == [
        ("silence", False)
    ] * counts_unaided


@pytest.mark.parametrize(
    ("now", "look", "kind"),
    [(ENDS + 121, {"counts_unaided": True}, "silence"), (ENDS, {"identity": Identity("", "51")}, "moved")],
)
def test_earlier_memory_of_a_reported_loss_hides_no_other_gap(now, look, kind) -> None:
    note, told = Note.make(time=ENDS - 60, ballots=5, transaction="50"), gap("loss", NOW - 100, NOW)
    gaps = found(note, now, told, recalled=recalled(NOW - 300, has_mark=False), **look)
    assert [(one.kind, one.is_final) for one in gaps] == [("loss", False), (kind, kind == "silence")]
