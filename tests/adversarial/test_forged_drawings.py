# SPDX-License-Identifier: GPL-3.0-or-later
"""The audit rejects a drawing of lots that was altered, belongs to another contest, or was not needed.

The server signs whatever it likes: the record is put together anew, with digests, end and log right.
"""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest

from evote._core.manifest.lot_drawing_model import Drawing, DrawingSecret, DrawingSubject
from evote._core.record import paths
from evote._core.record.log_entry import Kind
from evote._core.record.minutes import Minutes
from evote._core.record.signed_acts import End, MinutesAct
from evote._core.record.tally import SeatsRecord
from evote.manifest import drawn_by_hand
from evote.office.lots.in_progress_drawing_files import called_tie
from evote.verify import audit_record
from evote.verify.tally_checks import committed_files
from support.simulator import World, contest, draft, draw_lots, sealed_manifest, small_world


def by_lot(**options: int):
    return contest("one", lists=3, **options).replace(tie_rule=("most-votes", "lot"))


def voted(folder: Path, choices: list[str]) -> World:
    """Return a closed election in which three trustees have decrypted."""
    world = small_world(folder, votes={"one-all": choices}, contests=(by_lot(seats=1),))
    world.close()
    world.decrypt()
    return world


@pytest.fixture(scope="module")
def base(tmp_path_factory) -> World:
    """An ended election in which lots decided between a and b."""
    world = voted(tmp_path_factory.mktemp("base") / "w", ["a", "b", "blank"])
    with pytest.raises(Exception, match="draw"):
        world.finish_tally()
    subject = called_tie(world.folder, "one")
    assert subject is not None
    draw_lots(world.folder, subject)
    world.finish_tally()
    assert world.audit().verified
    return world


def retold(world: World, drawing: Drawing | None) -> set[str]:
    """Put another drawing, or none, into an ended record, make everything above it right, and return what is found."""
    record = world.record
    data = world.items()[:-1]  # all but the end
    seats = record.read(paths.seats_path("one"), SeatsRecord)
    lots = record.path / paths.lots_path("one")
    if drawing is None:
        lots.unlink()
        seats = seats.replace(lots=(), drawing=())
    else:
        record.write(paths.lots_path("one"), drawing)
        seats = seats.replace(lots=drawing.order, drawing=(drawing.digest(),))
    record.write(paths.seats_path("one"), seats)
    minutes = record.read(paths.minutes_path("one"), Minutes).replace(outcome=seats)
    record.write(paths.minutes_path("one"), minutes)
    act = record.read(paths.MINUTES, MinutesAct)
    record.write(paths.MINUTES, act.replace(minutes=(act.minutes[0].replace(digest=minutes.digest()),)))
    world.carry_upwards(data)
    (record.path / paths.END).unlink()
    end = End.make(election=world.election.id, files=committed_files(record))
    world.append(Kind.END, record.write(paths.END, end))
    return {one.check for one in audit_record(record.path).failures}


def with_last(drawing: Drawing, **changes: object) -> Drawing:
    """Change the first participant of a drawing."""
    (attempt,) = drawing.attempts
    one, *others = attempt.participants
    return drawing.replace(attempts=(attempt.replace(participants=(one.replace(**changes), *others)),))


OTHER = DrawingSecret.make(salt=b"x" * 32, phrase="Ada")
CHANGES: dict[str, tuple[Callable[[Drawing], Drawing | None], str]] = {
    "value": (lambda d: with_last(d, revealed=(OTHER,)), "LOT-3"),
    "commitment": (lambda d: with_last(d, commitment=b"x" * 32), "LOT-3"),
    "value and commitment": (
        lambda d: with_last(d, commitment=d.subject.commitment(1, "Ada", OTHER), revealed=(OTHER,)).replace(
            order=tuple(reversed(drawn_with(d, OTHER)))
        ),
        "LOT-4",
    ),
    "order": (lambda d: d.replace(order=tuple(reversed(d.order))), "LOT-4"),
    "a list more": (lambda d: of_items(d, ("a", "b", "c")), "LOT-1"),
    "other lists": (lambda d: of_items(d, ("a", "c")), "LOT-1"),
    "another election": (
        lambda d: drawn_by_hand(d.subject.replace(election=b"e" * 32), d.order, ("Ada",), ""),
        "LOT-1",
    ),
    "the order of the lists, drawn before": (
        lambda d: drawn_by_hand(d.subject.replace(purpose="lists", election=b""), d.order, ("Ada",), ""),
        "LOT-1",
    ),
    "none": (lambda d: None, "SEA-6"),
}


def drawn_with(drawing: Drawing, secret: DrawingSecret) -> tuple[str, ...]:
    ada, *others = drawing.attempts[0].participants
    return drawing.subject.drawn_order(1, [ada.replace(revealed=(secret,)), *others])


def of_items(drawing: Drawing, items: tuple[str, ...]) -> Drawing:
    return drawn_by_hand(drawing.subject.replace(items=items), items, ("Ada",), "")


@pytest.mark.parametrize("name", CHANGES)
def test_audit_rejects_tampered_drawing_of_lots(base: World, tmp_path: Path, name: str) -> None:
    world = base.copy(tmp_path / "w")
    drawing = world.record.read(paths.lots_path("one"), Drawing)
    change, check = CHANGES[name]
    assert check in retold(world, change(drawing))


def test_record_rebuilt_with_unchanged_drawing_of_lots_verifies(base: World, tmp_path: Path) -> None:
    world = base.copy(tmp_path / "w")
    assert retold(world, world.record.read(paths.lots_path("one"), Drawing)) == set()


def test_commitment_swapped_in_drawing_of_lots_passes_audit_but_changes_announced_digest(
    base: World, tmp_path: Path
) -> None:
    """After all secrets are out, whoever runs the machine can choose one anew; what was read aloud is another line then."""
    world = base.copy(tmp_path / "w")
    drawing = world.record.read(paths.lots_path("one"), Drawing)
    noted = drawing.announced_digests()[0].hex(" ", 2)
    assert any(noted in note for note in world.audit().notes)
    secrets = (OTHER.replace(phrase=str(number)) for number in range(100))
    wanted = next(one for one in secrets if drawn_with(drawing, one) == drawing.order)
    commitment = drawing.subject.commitment(1, "Ada", wanted)
    assert retold(world, with_last(drawing, commitment=commitment, revealed=(wanted,))) == set()
    assert not any(noted in note for note in world.audit().notes)


def test_audit_rejects_seats_that_contradict_drawing_of_lots(base: World, tmp_path: Path) -> None:
    """Lots by hand in the other order are a right drawing; the seats of the first one are then wrong."""
    world = base.copy(tmp_path / "w")
    drawing = world.record.read(paths.lots_path("one"), Drawing)
    other = drawn_by_hand(drawing.subject, drawing.order[::-1], ("Ada",), "")
    assert retold(world, other) == {"SEA-9", "MIN-1"}


def test_audit_rejects_drawing_of_lots_without_a_tie(tmp_path: Path) -> None:
    world = voted(tmp_path / "w", ["a", "a", "b"])
    world.finish_tally()
    assert world.audit().verified
    subject = DrawingSubject.make(
        purpose="tie",
        origin=world.election.manifest.origin,
        election=world.election.id,
        contest="one",
        items=("a", "b"),
    )
    assert "SEA-8" in retold(world, drawn_by_hand(subject, ("a", "b"), ("Ada",), ""))


# The order of the lists


def listed(tmp_path: Path, order: str, mode: str = "TEST", drawn: str = "cab", **changes: object) -> set[str]:
    """Return what is found in a sealed record whose lists stand in an order, with a drawing of an order."""
    one = by_lot(seats=1)
    plan = draft((one,), mode=mode)
    lists = {entry.id: entry for entry in one.lists}
    subject = one.list_drawing(plan.origin).replace(**changes)
    drawing = (drawn_by_hand(subject, tuple(drawn), ("Ada",), ""),) if drawn else ()
    moved = one.replace(lists=tuple(lists[name] for name in order), drawing=drawing)
    world = World(tmp_path / "w", sealed_manifest(plan.replace(contests=(moved,)), {"one-all": (3, 3)}))
    return {found.check for found in world.audit(until="sealed").failures}


def test_candidate_lists_in_drawn_order_verify(tmp_path: Path) -> None:
    assert listed(tmp_path, "cab") == set()


def test_candidate_lists_not_in_drawn_order_are_rejected(tmp_path: Path) -> None:
    assert listed(tmp_path, "acb") == {"MAN-14"}


@pytest.mark.parametrize(
    "changes", [{"contest": "two"}, {"origin": "other"}, {"purpose": "tie", "election": b"e" * 32}]
)
def test_drawing_of_lots_for_another_contest_or_election_is_rejected(
    tmp_path: Path, changes: dict[str, object]
) -> None:
    assert listed(tmp_path, "cab", **changes) == {"LOT-1"}


def test_list_order_needs_no_drawing_of_lots_in_test_mode(tmp_path: Path) -> None:
    assert listed(tmp_path, "abc", drawn="") == set()
