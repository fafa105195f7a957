# SPDX-License-Identifier: GPL-3.0-or-later
"""LOT-8, RMT-9: exchanged names and exchanged ages show before the seal is signed."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import permutations
from pathlib import Path

import pytest

from evote import Office
from evote._core.manifest.candidate_ages import with_numbered_candidates
from evote.errors import StateError
from evote.manifest import Contest, QuestionContest, toy_draft
from evote.office.documents.seal_text import describe_questions
from evote.office.trustee.proposal import Proposal
from evote.storage import MemoryStorage
from support.honest_server import Clock, set_up

NAMES = ("Ash", "Elm", "Oak")


def council() -> Office:
    contest = Contest.of_lists("Council", {name: [f"Ann {name}"] for name in NAMES}, seats=1)
    return Office.create(MemoryStorage(), toy_draft(contest))


def reveal_secrets(office: Office) -> None:
    lots = office.drawing("council")
    for person in ("Ada", "Bea"):
        lots.commit(person, "")
    lots.announce()
    for person in ("Ada", "Bea"):
        lots.reveal(person, "")


def rename(office: Office, names: Sequence[str]) -> None:
    rows = [
        {"contest": "council", "list": option.id, "name": name, "position": "1", "candidate": f"Ann {name}"}
        for option, name in zip(office.draft.questions["council"].options, names, strict=True)
    ]
    office.import_lists(rows, removing=lambda _: True)


def warnings(office: Office) -> list[str]:
    return [str(finding.text) for finding in office.review() if finding.kind == "renamed-list"]


def test_names_exchanged_after_a_drawing_get_a_warning() -> None:
    reveal_secrets(office := council())
    office.finish_drawing("council")
    drawn = [option.name for option in office.draft.questions["council"].options]
    for wanted in permutations(NAMES):
        rename(office, wanted)
        moved = [(before, now) for before, now in zip(drawn, wanted, strict=True) if before != now]
        for warning, (before, now) in zip(warnings(office), moved, strict=True):
            assert f"drawn for “{before}”, and now goes to “{now}”" in warning


def test_names_exchanged_once_the_secrets_are_known_get_a_warning() -> None:
    reveal_secrets(office := council())
    rename(office, NAMES[::-1])
    office.finish_drawing("council")
    assert len(warnings(office)) == 2


def test_corrected_spelling_keeps_the_drawing_and_does_not_block() -> None:
    office = council()
    drawing = office.draw_by_hand("council", office.draft.questions["council"].ids, witnesses=["Ada"])
    rename(office, ("Ashe", "Elm", "Oak"))
    assert office.draft.questions["council"].drawing == (drawing,)
    assert len(warnings(office)) == 1
    assert not any(finding.blocks for finding in office.review())


def test_seals_that_differ_only_in_ages_read_differently(tmp_path: Path) -> None:
    for ranks, order in (((1, 2), "Ann, Ben"), ((2, 1), "Ben, Ann")):
        office = Office(set_up(tmp_path / order), signed=True, clock=Clock())
        first, *others = office.draft.contests
        lists = [
            option.replace(candidates=[{"name": name, "age_rank": rank}])
            for option, name, rank in zip(first.lists, ("Ann", "Ben"), ranks, strict=False)
        ]
        changed = first.replace(lists=lists, tie_rule=("oldest-candidate",))
        office.revise(office.draft.replace(contests=[changed, *others]))
        with pytest.raises(StateError):
            office.seal()
        assert f"From oldest to youngest: {order}." in Proposal.read(office.folder, "seal").summary()


@pytest.mark.parametrize("rule", ["oldest-candidate", "lot"])
def test_ages_are_listed_only_if_they_count_and_tell_namesakes_apart(rule: str) -> None:
    lists = Contest.of_lists("Council", {"Ash": ["Ann", "Ben"], "Elm": ["Ann"]}, seats=1)
    ranked = with_numbered_candidates([lists])[0].replace(tie_rule=(rule,))
    contest = QuestionContest.model_construct(title="Council", questions=ranked.questions)
    ages = [str(line).strip() for line in describe_questions(contest) if "youngest" in str(line)]
    assert ages == ([] if rule == "lot" else ["From oldest to youngest: Ann (Ash, 1), Ben, Ann (Elm, 1)."])
