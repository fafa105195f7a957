# SPDX-License-Identifier: GPL-3.0-or-later
"""SEA-26, BOX-21: a meeting of motions misses its quorum, and is called again."""

from __future__ import annotations

from pathlib import Path

import pytest

from evote import BallotBox, Choice, Office, encrypt_ballot
from evote._core.manifest.templates import sample_key_policy, template_draft
from evote.manifest import Question, QuestionContest, Threshold

from .conftest import present_draft, run, succeed
from .test_questions import LAWFUL, hold_ceremony, share_options


@pytest.mark.e2e
def test_count_states_the_missed_quorum_and_the_second_call_keeps_it(tmp_path: Path) -> None:
    meeting = QuestionContest.of_questions("Meeting", [Question.of_motion("Accounts")])
    meeting = meeting.replace(quorum=Threshold(numerator=1, denominator=4), accept_small=True)
    draft = template_draft(
        "AGM", "toy-512", present_draft().timetable.opens, 8, (meeting,), sample_key_policy()
    )
    office = Office.create(tmp_path / "first", draft)
    office.import_roll({"voter_id": f"v{number}", "name": f"Voter {number}"} for number in range(12))
    assert "at least a quarter of the electors" in succeed("lists", "rules", office.folder, "meeting")
    hold_ceremony(office.folder)
    office.seal()
    office.open_vote()
    with BallotBox.open(office.folder) as box:
        for voter in ("v0", "v1"):
            ballot = encrypt_ballot(box.public, box.slot(voter, "meeting"), Choice.from_text("yes", meeting))
            box.cast(voter, ballot.to_bytes())
    office.close_vote()
    succeed("tally", "start", office.folder)
    for trustee in LAWFUL:
        succeed("tally", "decrypt", office.folder, *share_options(office.folder, trustee))
    said = " ".join(succeed("tally", "finish", office.folder).split())
    assert "is not reached, so nothing is decided. Voters: 2 of 12, 3 needed." in said
    assert ("Adopted" in said, "--second-round" in said) == (False, True)

    said = " ".join(run("new", tmp_path / "second", "--second-round", office.folder).output.split())
    assert "the second round keeps the quorum (a quarter)" in said
    # A test's exemption from the minimum is left to the mode again.
    assert Office(tmp_path / "second").draft.contests == (meeting.replace(accept_small=None),)
