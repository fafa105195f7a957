# SPDX-License-Identifier: GPL-3.0-or-later
"""Rankings and majority judgments in minutes, exports and the terminal (DOC-5, DOC-7)."""

from __future__ import annotations

import csv
import io
import json
import re
from itertools import combinations, combinations_with_replacement
from types import SimpleNamespace

import pytest

from evote.errors import StateError
from evote.languages import zone_by_name
from evote.manifest import JudgmentRule, RankingRule
from evote.office.documents.building_blocks import Table
from evote.office.documents.candidate_lists import lists_printout
from evote.office.documents.formatting import LocaleFormatter
from evote.office.documents.minutes import minutes_printout
from evote.office.documents.outcome_text import describe_outcome
from evote.office.documents.pdf import render_pdf
from evote.office.documents.preference_minutes import preference_blocks
from evote.office.documents.preference_text import describe_order
from evote.office.documents.profile_chart_geometry import lay_out_profile
from evote.office.documents.record_reader import read_contest_result
from evote.office.documents.results_export import results_csv, results_json
from evote.office.documents.results_spreadsheet import results_table
from evote.office.documents.seal_text import describe_questions
from evote.office.documents.template_context import compose
from support import sample_question_results
from support.document_text import minutes, words
from support.sample_question_results import meeting, motion, no_votes, one_contest_each, read, tabled, votes

SCHULZE, BORDA, TWO_SEATS = RankingRule.make(), RankingRule.make(method="borda"), RankingRule.make(seats=2)
JUDGMENT = JudgmentRule.make(grades=["Good", "Fair", "Poor"])
CYCLE = "0 5 2 / 4 0 4 / 6 1 0"


@pytest.fixture(scope="module")
def reading():
    return sample_question_results.preferences()


def spoken(asked) -> str:
    (result,) = one_contest_each(asked).contests[0].questions
    return " ".join(map(str, describe_outcome(result.question, result.outcome, result.registered)))


@pytest.mark.parametrize(
    ("rule", "table", "said"),
    [
        (SCHULZE, "0 3 / 2 0", "Ada beats every other candidate head to head. Elected: Ada."),
        (SCHULZE, CYCLE, "No candidate beats every other head to head. Cy comes first, although Ben beats Cy (4 to 1)."),
        (SCHULZE, CYCLE, "wins: (1) Cy beats Ada (6 to 2). (2) Ada beats Ben (5 to 4). (3) Ben beats Cy (4 to 1)."),
        (SCHULZE, CYCLE, "Ben does not come ahead of Cy."),
        (SCHULZE, "0 3 2 / 1 0 3 / 2 1 0", "Ada comes first, although Ada ties with Cy (2 to 2). Elected"),
        (SCHULZE, "0 3 3 3 / 0 0 2 1 / 0 1 0 2 / 0 2 1 0", "Among the other candidates, the preferences form a cycle"),
        (SCHULZE, "0 2 1 / 1 0 2 / 2 1 0", "leaves Cy and Ada tied. Tied for the seat"),
        (SCHULZE, "0 2 / 2 0", "Ben shares first place"),
        (SCHULZE, "0 2 / 2 0", "Tied for the seat: Ada, Ben. Lots were drawn. Elected: Ben."),
        (SCHULZE, "0 9 4 4 / 0 0 9 9 / 5 0 0 9 / 5 0 0 0", "not the number of wins. Elected: Ada."),
        (TWO_SEATS, "0 2 4 / 2 0 4 / 0 0 0", "Every winner beats all the candidates who did not win."),
        (TWO_SEATS, CYCLE, "did not win: for example, Ben beats Cy (4 to 1)."),
        (BORDA, "0 3 3 / 2 0 5 / 2 0 0", "1. Ben: 7 points   2 to 3 against Ada, 5 to 0 against Cy 2. Ada: 6 points"),
        (BORDA, "0 3 3 / 2 0 5 / 2 0 0", "the points decide. Ben comes first, although Ada beats Ben (3 to 2)."),
        (BORDA, CYCLE, "The order follows the points alone. Elected: Ben."),
        (JUDGMENT, "3 1 0 / 2 0 2", "2. Ben: Poor   Grades: Good (2), Fair (0), Poor (2) Elected: Ada."),
        (JUDGMENT, "1 2 1 / 1 2 1", "(1) Candidates with exactly the same grades share a rank. Tied"),
    ],
)  # fmt: skip
def test_result_is_explained(rule, table, said) -> None:
    assert said in spoken(tabled(rule, table))


@pytest.mark.parametrize("voters", [6, 7])
def test_separation_of_equal_grades_matches_removing_votes_one_by_one(voters) -> None:
    (result,) = one_contest_each(tabled(JUDGMENT, [[voters, 0, 0], [0, 0, voters]])).contests[0].questions
    for pair in combinations(combinations_with_replacement(range(3), voters), 2):
        first, second = map(list, pair)
        while (one := first.pop(len(first) // 2)) == (other := second.pop(len(second) // 2)):
            pass
        table = [
            [given.count(grade) for grade in range(3)] for given in (pair if one < other else pair[::-1])
        ]
        said = "".join(map(str, describe_order(result.question, result.outcome.replace(table=table))))
        removed = voters - len(first) - 1
        expected = (str(removed), *(JUDGMENT.grades[grade] for grade in sorted([one, other])))
        assert re.findall(r"With (\d+) .* Ada has '(\w+)' and Ben has '(\w+)'", said) == [expected] * bool(
            removed
        )


def test_minutes_have_order_table_and_chart_but_no_shares(reading) -> None:
    text = minutes(reading)
    assert "1. Agnès Curien – 52 28 61" in text
    assert "1 Nantes <centre> 70 points" in text
    assert "Merit profiles A Très bien B Bien" in text
    assert "Benoît Le Guen 14 11 9 0 6" in text
    assert "% of the valid votes" not in text
    assert "Option retenue : Nantes <centre>." in minutes(reading, "fr")


def test_chart_is_printed_as_pdf(reading) -> None:
    paper = minutes_printout(reading, ["prixdujury"], operations=False)
    assert render_pdf(compose(paper, LocaleFormatter("fr", zone_by_name("UTC")))).startswith(b"%PDF")


def test_wide_table_is_divided_without_losing_columns() -> None:
    (result,) = sample_question_results.largest_preferences().contests[0].questions
    parts = [block for block in preference_blocks(result) if isinstance(block, Table) and block.wide]
    assert len(parts) > 1
    assert [int(column.title) for part in parts for column in part.columns[1:]] == list(range(1, 18))


def test_profile_segments_fill_the_bar_and_keep_letters_off_the_line() -> None:
    found = [(part.start, part.width, part.letter_at) for part in lay_out_profile([30, 0, 40, 29, 1])]
    assert found == [(0, 30, 15), (30, 0, None), (30, 40, 60), (70, 29, 84.5), (99, 1, None)]


@pytest.mark.parametrize("rule", [SCHULZE, JUDGMENT])
def test_proposals_are_never_elected_to_seats(rule) -> None:
    question, tie = tabled(rule, "0 2 / 2 0" if rule is SCHULZE else "1 2 1 / 1 2 1", people=False)
    held = meeting(20, (question, tie))
    for counts, said in (
        ([tie], "Chosen: Ben."),
        ([no_votes(question, 5)], "There are no valid votes.\nNo option is chosen."),
        ([], "nothing is decided"),
    ):
        counted = read(held._replace(counts=counts), version=3)
        text = minutes(counted).partition("Proof of the count")[0]
        assert said in text
        assert not re.search(r"\bseats?\b|[Ee]lected", text)
        assert ("Final order" in text) == (counts == [tie])
        first = next(csv.DictReader(io.StringIO(results_csv(counted).decode())))
        assert first["rank"] == ("1" if counts == [tie] else "")
        assert b"seat" not in results_table(counted, "en")


def test_undeclared_none_of_the_above_is_chosen_as_sealed_but_not_elected() -> None:
    question, count = tabled(SCHULZE, "0 1 / 4 0", ["Ada", "None of the above"])
    ada, none = question.options
    question = question.replace(options=[ada, none.replace(candidates=())])
    assert spoken((question, count)).endswith("head. Chosen: None of the above.")


def test_exports_give_ranks_and_rows_instead_of_votes(reading) -> None:
    questions = [contest["questions"][0] for contest in json.loads(results_json(reading))["contests"]]
    assert [question["method"] for question in questions] == ["schulze", "borda", "judgment"]
    assert {option["votes"] for question in questions for option in question["lists"]} == {None}
    assert [option["points"] for option in questions[1]["lists"]] == [60, 70, 20]
    *_, last = csv.DictReader(io.StringIO(results_csv(reading).decode()))
    names = ("votes", "share_numerator", "rank", "majority_grade", "table_row")
    assert [last[name] for name in names] == ["", "", "3", "Assez bien", "1 9 17 8 5"]
    *_, last = csv.DictReader(io.StringIO(results_table(reading, "en").decode()))
    assert (last["Votes"], last["Rank"], last["Wins, points or majority grade"]) == ("", "4", "Passable")


def test_sealing_documents_state_method_grades_and_tie_rule(reading) -> None:
    act = " ".join(str(line) for counted in reading.contests for line in describe_questions(counted.contest))
    for text in (act, words(lists_printout(reading.election))):
        assert all(
            said in text for said in ("Schulze", "Borda", "best first: Très bien; Bien;", "to be chosen")
        )
        assert text.count("Rule in case of a tie: drawing of lots.") == 3


@pytest.mark.parametrize(
    ("asked", "change"),
    [
        *(
            (tabled(SCHULZE, "0 3 / 2 0"), change)
            for change in (
                {"table": None},
                {"table": ((0, 3), (2,))},
                {"table": ((0, 3), (2, 0), (0, 0))},
                {"table": ((0, 3), (3, 0))},
                {"order": None},
                {"order": (("o1",),)},
                {"order": (("o1", "o2"), ())},
                {"order": (("o1", "o2"), ("o1",))},
                {"order": (("o1", "other"),)},
            )
        ),
        (tabled(JUDGMENT, "3 0 0 / 0 3 0"), {"table": ((3, 0), (0, 3))}),
        (tabled(JUDGMENT, "3 0 0 / 0 3 0"), {"table": ((3, 0, 0), (0, 0, 0))}),
        ((motion("Statuts"), votes(3, 2)), {"table": ((0, 3), (2, 0))}),
        ((motion("Statuts"), votes(3, 2)), {"order": (("oui", "non"),)}),
    ],
)
def test_reader_refuses_table_or_order_that_does_not_fit(asked, change) -> None:
    record = one_contest_each(asked)
    (counted,) = record.contests

    def read_with(fields):
        questions = (counted.outcome.questions[0].model_copy(update=fields),)
        outcome = counted.outcome.model_copy(update={"questions": questions})
        changed = counted.minutes.model_copy(update={"outcome": outcome})
        folder = SimpleNamespace(read=lambda *_: changed, has=lambda _: False)
        return read_contest_result(folder, record.election, counted.contest)

    assert read_with({}) == counted
    with pytest.raises(StateError) as refused:
        read_with(change)
    assert refused.value.check == "DOC-4"


def test_chart_numbers_grades_that_are_letters_themselves() -> None:
    assert [part.letter for part in lay_out_profile([1, 1], ["A+", "A"])] == ["1", "2"]
    assert [part.letter for part in lay_out_profile([1, 1], ["Assez bien", "A rejeter"])] == ["A", "B"]
