# SPDX-License-Identifier: GPL-3.0-or-later
"""Sample results with paper ballots, for documents. All people and lists are made up."""

from __future__ import annotations

from collections.abc import Sequence

from evote._core.manifest.threshold import HALF
from evote._core.record.paper import PaperAct
from evote.manifest import PaperVoting
from evote.office.documents.record_reader import RecordContents
from evote.record import PaperContest, PaperQuestion
from support.sample_question_results import Held, college, meeting, motion, option, read, votes
from support.sample_results import LATER

OPENS, ENDS = LATER + 14 * 3600, LATER + 22 * 3600


def read_with_paper(
    held: Sequence[Held],
    *counts: Sequence[PaperContest],
    channels: Sequence[str] = ("station", "post"),
    **fields: object,
) -> RecordContents:
    """Return the reading of an election with one paper act for each of `counts`."""
    paper = PaperVoting.make(channels=channels, opens=OPENS if "station" in channels else ENDS, ends=ENDS)
    acts = [
        PaperAct.make(
            election=b"e" * 32,
            closing=b"c" * 32,
            time=ENDS + 1800 * number,
            number=number,
            opened=paper.opens,
            closed=ENDS + 600 * (number - 1),
            reason="Deux lignes inversées." * (number > 1),
            contests=contests,
            signatures=(),
        )
        for number, contests in enumerate(counts, 1)
    ]
    return read(*held, version=4, acts=acts, paper=paper, **fields)


def paper_council(scale: int = 1) -> RecordContents:
    """Return a college of 30 electors times `scale`, with a note and a correction; no substitute stands."""
    lists = {
        option("Alpha", "Agnès Curien", "Benoît Le Guen"): 8 * scale,
        option("Delta", "Gaël Müller", "Irène Peyronnet"): 4 * scale,
    }
    full = college("titulaires", "Ouvriers et employés", 30 * scale, lists, blank=scale)

    def count(*ballots: int) -> list[PaperContest]:
        figures = {
            "blank": scale,
            "void": 2 * scale,
            "votes": [each * scale for each in ballots],
            "struck": [[2 * scale, 0], [0, 0]],
        }
        signed = {
            "station": 7 * scale - 1,
            "post": 3 * scale,
            "set_aside": 2,
            "note": "Une enveloppe <de trop>.",
        }
        return [
            PaperContest.make(contest=full.contest.id, envelopes=10 * scale, questions=[figures], **signed)
        ]

    held = full, college("suppléants", "Ouvriers et employés", 30 * scale, {})
    return read_with_paper(held, count(5, 2), count(2, 5), title="Élection du comité social et économique")


def paper_meeting(online: int = 20, registered: int = 30) -> RecordContents:
    """Return two motions with postal votes and proxies; the first offers no blank vote."""
    accounts = motion(
        "Comptes", "Pour", "Contre", "Abstention", abstentions=["abstention"], quorum=HALF
    ).replace(blank=False)
    held = meeting(registered, (accounts, votes(online, 0, 0)), (motion("Budget"), votes(0, online)))
    questions = [
        PaperQuestion.make(void=1, votes=[2, 3, 2]),
        PaperQuestion.make(blank=1, void=2, votes=[4, 1]),
    ]
    count = PaperContest.make(contest="ag", post=8, represented=2, envelopes=8, questions=questions)
    return read_with_paper([held], [count], channels=["post"], proxy_limit=1, title="Assemblée générale")
