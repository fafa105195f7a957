# SPDX-License-Identifier: GPL-3.0-or-later
"""BAL-3, REC-4, SEA-20, SEA-22: both verifiers on records with motions and contests without candidates."""

from __future__ import annotations

import hashlib
import json
from collections import Counter
from pathlib import Path

from evote._core.encoding.canonical_document_base import canonical_json
from evote._core.manifest.candidate_checks import without_candidates
from evote._core.manifest.result_rules import AnswerRule
from evote._core.manifest.threshold import HALF
from evote._core.record import paths
from evote.ballot import Choice
from evote.manifest import MostVotesRule, Profession, Question, Threshold
from records.honest import Election, sealed
from support.questions import contest, question
from support.second_verifier import second_report
from support.simulator import contest as of_lists

TEXT = b"The text of the motion.\n"


def motion(**rule: object) -> Question:
    asked = question([0] * 3, "motion", result=AnswerRule.make(**rule))
    names = zip(asked.options, ("Pour", "Contre", "Abstention"), strict=True)
    return asked.replace(options=[one.replace(name=name) for one, name in names])


def held(folder: Path, answers: list[str], *contests) -> Election:
    world = sealed(folder, {f"{one.id}-{one.sections[0].id}": Counter({1: 6}) for one in contests}, contests)
    world.open()
    world.publish([world.encrypt("one-all", Choice.from_text(one, contests[0])) for one in answers])
    return world


def rules_broken(world: Election, until: str = "end") -> tuple[list[str], list[str]]:
    first = [one.check for one in world.audit(until=until).failures]
    return first[:1], [one[0] for one in second_report(world.record.path, until).findings[:1]]


def test_motion_outcome_is_reported_and_changed_motion_text_is_rejected(tmp_path) -> None:
    asked = motion(abstentions=["o3"], of="voters", majority=Threshold.make(numerator=2, denominator=3))
    text = Profession.make(file="motion.txt", digest=hashlib.sha256(TEXT).digest())
    world = held(tmp_path, ["o1", "o1", "o2", "o3"], contest(asked.replace(attachment=text)))
    world.write(paths.profession_path(text.file), TEXT)
    world.finish()
    second = second_report(world.record.path)
    assert second.findings == world.audit().failures == []
    assert any(note.endswith("rejected: 2 for, 1 against, 3 needed") for note in second.notes)
    world.write(paths.profession_path(text.file), b"Another text.\n")
    assert rules_broken(world) == (["REC-4"], ["REC-4"])


def test_both_verifiers_reject_ballot_for_contest_without_candidates(tmp_path) -> None:
    world = held(tmp_path, [], contest(motion()), without_candidates(of_lists("two")))
    ballot = json.loads(world.encrypt("one-all", "o1")) | {"contest": "two", "unit": "two-all"}
    world.publish([canonical_json(ballot)])
    assert rules_broken(world, "open") == (["BAL-3"], ["BAL-3"])


def test_version_2_record_verifies_with_notes_on_legacy_counting_rules(tmp_path) -> None:
    board = question([1] * 2, "board", least=0, most=2, result=MostVotesRule.make(seats=2, majority=HALF))
    world = held(tmp_path, ["motion=o3 board=o1"], contest(motion(), board))
    world.finish()
    first, second = world.audit(), second_report(world.record.path)
    assert (world.election.manifest.version, first.failures, second.findings) == (2, [], [])
    for notes in (first.notes, second.notes):
        assert any(note.startswith("one.motion: abstentions") for note in notes)
        assert any(note.startswith("one.board: empty ballots") for note in notes)
