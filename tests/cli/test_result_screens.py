# SPDX-License-Identifier: GPL-3.0-or-later
"""Result summaries printed by the tally and the demo for works councils and general meetings."""

from __future__ import annotations

from pathlib import Path
from types import SimpleNamespace

from evote.cli.terminal.winner_summary import winner_lines
from evote.office.wizard.results_summary import show_results
from support import sample_question_results
from support.sample_hospital_results import four_contests

from .scripted_answers import answering


def screens(reading) -> tuple[str, list[str]]:
    manifest, outcome = reading.election.manifest, SimpleNamespace(seats=reading.outcomes)
    with answering() as seen:
        show_results(manifest, outcome, Path("election"))
    return " ".join(seen.text.split()), list(winner_lines(manifest, manifest.contests, outcome))


def test_works_council_summary_shows_twice_elected_candidate_quorum_and_union_vote_shares() -> None:
    count, demo = screens(sample_question_results.works_council())
    for text in (count, " ".join(" ".join(demo).split())):
        assert "Agnès Curien (Alpha – Bêta) is elected as a full member" in text
        assert "The quorum is not reached: 11 valid votes, 15 needed." in text
        assert "Cadres No candidate stood. 1 seat remains vacant." in text
    assert "Delta: 40.54%, at least 10%; weight 45.00%, more than 30% but not more than 50%." in count
    assert "Epsilon: 9.91%, less than 10%." in count


def test_general_meeting_summary_shows_rejected_motion_and_elected_candidate_pairs() -> None:
    count, demo = screens(sample_question_results.general_meeting())
    assert "Abstention: 1 vote Rejected: 7 for, 3 against, 1 abstention, 8 needed." in count
    assert [line.strip() for line in demo[-3:]] == [
        "Elected (2 pairs):",
        "Agnès d’Alembert et Benoît Bézier",
        "Étienne Œuvrard et Françoise Noël-Lefèbvre",
    ]


def test_count_names_substitutes_tied_candidates_and_a_short_list() -> None:
    count, _ = screens(four_contests())
    assert "B1 Substitutes: B2, B3. A has too few candidates." in count
    assert "In line for seat 6: A3 (A) / B3 (B)." in count
