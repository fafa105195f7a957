# SPDX-License-Identifier: GPL-3.0-or-later
"""The summary, by body, of an election whose many contests come from a table, and a model of that table."""

from __future__ import annotations

from typing import Any

from django.utils.translation import gettext as _

from evote._core.encoding.csv_writing import write_table
from evote._core.manifest.ballot_options import PLACEHOLDER_OPTION_ID
from evote._core.manifest.contests import AnyContest
from evote._core.manifest.model import Election
from evote.manifest import Contest, Option
from evote.office.readers.body_names import ContestName
from voting_site.desk.prepare.ballot_form import question_kind
from voting_site.desk.prepare.ballot_saving import has_template_ballots
from voting_site.desk.prepare.candidates_table import sample_name
from voting_site.desk.spreadsheet_headings import CANDIDATE_HEADINGS
from voting_site.desk.status import ElectionStatus


def takes_table(status: ElectionStatus) -> bool:
    """Tell whether a table may give the election its contests: it is the civil service's, and has only lists."""
    election = status.election
    return (
        election.regime == "fr-civil-service"
        and all(map(_is_for_lists, election.contests))
        and not status.desk_election.is_second_round
    )


def _is_for_lists(contest: AnyContest) -> bool:
    """A contest in which nobody stands is stored as a question, and remains one if lists are entered later."""
    if isinstance(contest, Contest):
        return True
    question, *others = contest.questions
    return not others and (not contest.has_candidates or question_kind(question) == "lists")


def is_summarised(status: ElectionStatus) -> bool:
    """Tell whether the desk shows the election's contests as a summary."""
    return len(status.election.contests) > 1 and takes_table(status)


def summary_of(election: Election) -> dict[str, Any]:
    """Return the context of `desk/parts/contest-summary.html`."""
    bodies: dict[str, list[AnyContest]] = {}
    for contest in election.contests:
        bodies.setdefault(ContestName.of(contest).body, []).append(contest)
    return _totals(list(election.contests)) | {
        "bodies": [
            {"name": name, "rows": [(contest, _lists_of(contest)) for contest in contests]}
            | _totals(contests)
            for name, contests in bodies.items()
        ]
    }


def _lists_of(contest: AnyContest) -> list[Option]:
    return [option for option in contest.questions[0].options if option.id != PLACEHOLDER_OPTION_ID]


def _totals(contests: list[AnyContest]) -> dict[str, int]:
    lists = [option for contest in contests for option in _lists_of(contest)]
    return {
        "contests": len(contests),
        "lists": len(lists),
        "candidates": sum(len(option.candidates) for option in lists),
        "waiting": sum(contest.has_candidates and not _lists_of(contest) for contest in contests),
    }


def template_csv(status: ElectionStatus) -> bytes:
    """Return a CSV template with one candidate for each of the election's contests, or for three made-up ones."""
    contests = [
        (*ContestName.of(contest), contest.questions[0].seats) for contest in status.election.contests
    ]
    if has_template_ballots(status):
        contests = [("CSA", "", "", 10), ("CAP", "A", "", 4), ("CAP", "B", "", 2)]
    columns = (
        "body",
        "college",
        "section",
        "seats",
        "list",
        "candidate",
        "first_name",
        "born",
        "profession_de_foi",
    )
    rows = [[str(CANDIDATE_HEADINGS[name]) for name in columns]]
    rows += [
        [*map(str, contest), _("List A"), *sample_name(0), "31/05/1970", "a.pdf"] for contest in contests
    ]
    return write_table(rows, separator=";", mark=True)
