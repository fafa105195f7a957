# SPDX-License-Identifier: GPL-3.0-or-later
"""Preparing rankings and judgments in a terminal: options, roll, review, no candidates and second rounds."""

from __future__ import annotations

from pathlib import Path

import pytest

from evote import Office
from evote._core.manifest.templates import sample_key_policy, template_draft
from evote.manifest import Question, QuestionContest
from evote.office.review.small_electorates import FEW_RANKING_VOTERS
from support.questions import contest, judgment, ranking

from .conftest import present_draft, run, succeed
from .test_second_round import counted, opened

KINDS = {"ranking": ranking(2, method="borda", tie_rule=["lot"]), "judgment": judgment(2, tie_rule=["lot"])}
both_kinds = pytest.mark.parametrize("question", KINDS.values(), ids=KINDS)


def election(base: Path, *contests: QuestionContest) -> Office:
    opens = present_draft().timetable.opens
    return Office.create(
        base / "first", template_draft("Vote", "toy-512", opens, 8, contests, sample_key_policy())
    )


def importing(office: Office, table: str, what: str = "lists") -> tuple[object, ...]:
    (file := office.folder.parent / "table.csv").write_text(table, encoding="utf-8")
    return what, "import", office.folder, file


@pytest.mark.e2e
@both_kinds
def test_candidates_and_seats_are_imported_also_after_nobody_stood(
    tmp_path: Path, question: Question
) -> None:
    office = election(tmp_path, contest(question))
    succeed(*importing(office, "candidate,seats\nAda,2\nBo,2\nCy,2\n"), "--yes")
    before = office.draft
    assert before.questions["one.q"].result == question.result.replace(seats=2)
    for _ in range(2):
        succeed("lists", "none", office.folder, "one", "--yes")
    assert not office.draft.contests[0].has_candidates
    succeed(*importing(office, "candidate\nAda\nBo\nCy\n"))
    assert office.draft == before


@pytest.mark.e2e
@both_kinds
def test_proposals_are_imported_as_written_and_added_to(tmp_path: Path, question: Question) -> None:
    office = election(tmp_path, contest(question))
    names = [
        "C++",
        "C#",
        "Statuts du 31/05/1999",
        "Oui, mais plus tard",
        "Total",
        "2027",
        "Blank",
        "Très " * 20 + "long",
    ]
    succeed(*importing(office, "\n".join(f'"{cell}"' for cell in ("Proposal", *names))), "--yes")
    succeed(*importing(office, "Option\nC\nc#\n"), "--add")
    assert sorted(option.name.lower() for option in office.draft.options) == sorted(
        map(str.lower, [*names, "C"])
    )
    assert not any(option.candidates for option in office.draft.options)


@pytest.mark.parametrize(
    ("table", "words"),
    [
        ("candidate\nAda\n", "at least two options"),
        ("candidate,seats\nAda,3\nBo,3\n", "more seats than options"),
        ("candidate,seats\nAda,300\nBo,300\n", "more seats than options"),
        ("proposal\nMer\nLac\nmer\n", "also on line 2"),
        pytest.param(
            "proposal\n" + "".join(f"P{number}\n" for number in range(30)), "offer at most", id="30"
        ),
    ],
)
def test_refused_table_changes_nothing(tmp_path: Path, table: str, words: str) -> None:
    draft = (office := election(tmp_path, contest(KINDS["ranking"]))).draft
    assert words in " ".join(run(*importing(office, table), "--yes").output.split())
    assert office.draft == draft


def test_weighted_roll_is_refused_once_for_a_ranking(tmp_path: Path) -> None:
    office = election(tmp_path, contest(KINDS["ranking"]))
    result = run(*importing(office, "voter_id,name,weight\n1,Ada,2\n2,Bo,3\n", "roll"))
    assert (result.output.count("has a ranking"), list(office.voters())) == (1, [])


@pytest.mark.parametrize(
    ("kind", "voters", "warns"),
    [("ranking", 19, True), ("ranking", FEW_RANKING_VOTERS, False), ("judgment", 19, False)],
)
def test_seal_warns_of_a_ranking_with_few_voters(tmp_path: Path, kind: str, voters: int, warns: bool) -> None:
    office = election(tmp_path, contest(KINDS[kind]))
    office.import_roll({"voter_id": f"v{number}", "name": "Ada"} for number in range(voters))
    for flags in (["--check"], []):
        assert ("has a ranking and only" in run("seal", office.folder, *flags).output) == warns


@pytest.mark.e2e
def test_second_round_keeps_the_rules_whether_nobody_voted_or_nobody_stood(tmp_path: Path) -> None:
    contests = [contest(KINDS[kind], id=f"{kind}-{part}") for kind in KINDS for part in "ab"]
    office = election(tmp_path, *contests)
    for kind in KINDS:
        office.declare_no_candidates(f"{kind}-b")
    office.import_roll("voter_id,name\nv0,Ada\n")
    opened(office)
    counted(office, {})
    office.second_round(tmp_path / "second")
    second = Office(tmp_path / "second")
    assert "at least two options" not in run("seal", second.folder, "--check").output
    rows = "".join(f"{kind}-b,{name}\n" for kind in KINDS for name in ("Ada", "Bo"))
    succeed(*importing(second, "contest,candidate\n" + rows))
    assert [(one.result, len(one.options)) for one in second.draft.questions.values()] == [
        (one.questions[0].result, 2) for one in contests
    ]


def test_new_states_the_limits_of_a_ranking(tmp_path: Path) -> None:
    assert "from 2 to 17 options" in succeed("new", tmp_path / "e", "--template", "ranking")


def test_names_in_any_script_are_imported_and_their_ids_shown(tmp_path: Path) -> None:
    office, names = election(tmp_path, contest(KINDS["ranking"])), ["李明", "王芳", "Brand™", "Søren Ł"]
    said = succeed(*importing(office, "\n".join(["candidate", *names])), "--yes")
    assert [option.name for option in office.draft.options] == names
    assert all(f"{option.id}: {option.name}" in said for option in office.draft.options)
