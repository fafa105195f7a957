# SPDX-License-Identifier: GPL-3.0-or-later
"""SEA-27: the worked examples in one signed record, under both verifiers."""

from collections import Counter

from evote._core.manifest.lot_drawing_model import Drawing
from evote._core.record import paths
from evote._core.record.tally import SeatsRecord
from evote.ballot import Choice
from evote.verify import audit_record
from records import honest
from support.doctors_examples import EXAMPLES
from support.second_verifier import second_report


def b_wins(_folder, subject) -> Drawing:
    return Drawing.make(
        subject=subject, method="by-hand", attempts=(), witnesses=("Ada", "Bea"), remark="", order=("b", "a")
    )


def test_worked_examples_give_their_people_in_both_verifiers(tmp_path, monkeypatch) -> None:
    """One weighted ballot stands for all the votes of a list."""
    monkeypatch.setattr(honest, "draw_lots", b_wins)
    examples = {example.model: example for example in EXAMPLES.values()}
    roll = {f"{name}-all": Counter(example.votes) for name, example in examples.items()}
    world = honest.sealed(tmp_path, roll, tuple(example.contest(name) for name, example in examples.items()))
    world.tied = {"cd-medecine": ("a", "b")}
    world.open()
    world.publish(
        [
            world.encrypt(f"{name}-all", Choice.list(letter), votes)
            for name, example in examples.items()
            for letter, votes in zip("abcd", example.votes, strict=False)
        ]
    )
    world.finish()

    second = second_report(world.record.path)
    assert second.findings == audit_record(world.record.path).failures == []
    for name, example in examples.items():
        lists = SeatsRecord.from_bytes((world.record.path / paths.seats_path(name)).read_bytes()).lists
        members, substitutes = example.members.split(), example.substitutes.split()
        assert [person for each in lists for person in each.elected] == members
        assert [person for each in lists for person in each.substitutes] == substitutes
        told = f"elected: {', '.join(members)}; substitutes: {', '.join(substitutes)}"
        assert any(note.startswith(name) and note.endswith(told) for note in second.notes)
