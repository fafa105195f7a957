# SPDX-License-Identifier: GPL-3.0-or-later
"""What the count and the demo say aloud about works councils and general meetings."""

from __future__ import annotations

from pathlib import Path
from types import SimpleNamespace

from evote.cli.demo_summary import winner_lines
from evote.sessions.results import say_results
from support import readings

from .answering import answering


def screens(reading) -> tuple[str, list[str]]:
    manifest, outcome = reading.election.manifest, SimpleNamespace(seats=reading.outcomes)
    with answering() as seen:
        say_results(manifest, outcome, Path("election"))
    return " ".join(seen.text.split()), list(winner_lines(manifest, manifest.contests, outcome))


def test_count_of_a_works_council_looks_across_its_contests() -> None:
    count, demo = screens(readings.works_council())
    for text in (count, " ".join(" ".join(demo).split())):
        assert "Agnès Curien (Alpha – Bêta) is elected as a full member" in text
        assert "The quorum is not reached: 11 valid votes, 15 needed." in text
        assert "Cadres No candidate stood. 1 seat remains vacant." in text
    assert "Delta: 40.54%, at least 10%; weight 45.00%, more than 30% but not more than 50%." in count
    assert "Epsilon: 9.91%, less than 10%." in count


def test_count_of_a_general_meeting_adopts_and_rejects() -> None:
    count, demo = screens(readings.general_meeting())
    assert "Abstention: 1 vote Rejected: 7 for, 3 against, 1 abstention, 8 needed." in count
    assert [line.strip() for line in demo[-3:]] == [
        "Elected (2 pairs):",
        "Agnès d’Alembert et Benoît Bézier",
        "Étienne Œuvrard et Françoise Noël-Lefèbvre",
    ]
