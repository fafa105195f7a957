# SPDX-License-Identifier: GPL-3.0-or-later
"""The last screen of `evote demo`."""

from __future__ import annotations

import json
import shlex
import sys
import time
from dataclasses import replace
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from evote._core.manifest.hospital_election_drafts import HOSPITAL_RULES, demonstration_with_hospital_rules
from evote._core.manifest.lot_drawing_model import Drawing
from evote._core.manifest.templates import QUESTION_TEMPLATES
from evote.cli import demo, main
from evote.manifest import Draft, Question
from evote.testing.demo.scripted_bureau import QUORUM
from evote.testing.demo.synthetic_voters import VotingPlan
from evote.verify import audit

from .conftest import write_codes
from .test_questions import hold_ceremony

SMALL = ("--parameters", "toy-512", "--workers", "1", "--seed", "1")
LISTS = [option.id for option in demonstration_with_hospital_rules(0, "toy-512", 10).contests[0].lists]


@pytest.fixture(autouse=True)
def short_paths(tmp_path, monkeypatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("LANGUAGE", "en")
    monkeypatch.delenv("UV", raising=False)
    monkeypatch.setattr(demo, "which", lambda name: name)


@pytest.fixture
def without_typst(monkeypatch) -> None:
    monkeypatch.setitem(sys.modules, "typst", None)


@pytest.fixture
def shared_key(monkeypatch) -> None:
    """Replace the demonstration's ceremony by the key that all tests share."""

    def install(folder: Path, _: Draft) -> None:
        hold_ceremony(folder)
        write_codes(folder / "shares" / "codes.tsv")

    monkeypatch.setattr(demo, "_hold_ceremony", install)


def run_demo(*arguments: str) -> Result:
    return CliRunner().invoke(main, ["demo", "my vote", *SMALL, *arguments], catch_exceptions=False)


def last_screen(result: Result) -> list[str]:
    return result.stdout.rpartition("\n── ")[2].splitlines()


def assert_acts_are_signed(result: Result, *further: str) -> None:
    names = ("seal", "open", "close", *further, "minutes")
    for name in names:
        act = json.loads(Path(f"my vote/record/{name}.json").read_bytes())
        assert {signature["trustee"] for signature in act["signatures"]} == set(QUORUM)
    assert result.stdout.count("have checked and signed") == len(names)
    assert "not signed" not in result.stdout


def plan_votes(monkeypatch, votes: dict[str, list[str]]) -> None:
    """Let the n-th voter choose the n-th list given for each contest."""
    choices = {}
    for contest, chosen in votes.items():
        for number, choice in enumerate(chosen):
            choices.setdefault(str(number), {})[contest] = choice
    monkeypatch.setattr(demo, "plan_voters", lambda *_: VotingPlan(choices))


@pytest.mark.e2e
def test_demo_ends_with_winners_verdict_minutes_and_working_verify_command(monkeypatch) -> None:
    first, second, third = LISTS[:3]
    plan_votes(
        monkeypatch,
        {
            "cspm-1": [second] * 3 + [first] * 2,
            "cspm-2": [third],
            "cspm-3": ["blank"],
            "csn": [first],
            "cd": [second],
        },
    )
    result = run_demo()
    *screen, totals, minutes, again, command = last_screen(result)
    assert result.exit_code == 0
    assert screen == [
        "Who won",
        "CSPM, collège 1",
        "  Cèdre – Saule: 3 seats, Tilleul – Érable: 2 seats",
        "CSPM, collège 2",
        "  Olivier: 5 seats",
        "CSPM, collège 3",
        "  Nobody is elected. 5 seats remain vacant.",
        "CSN, Médecine",
        "  Tilleul – Érable: 6 seats",
        "CD, Médecine",
        "  Cèdre – Saule: 6 seats",
        "",
        "VERIFIED",
    ]
    assert result.stdout.count("VERIFIED") == 1
    assert_acts_are_signed(result)
    assert result.stdout.count("Substitutes") == 5  # for each list that has won seats
    assert totals.startswith("5 electors, 5 voters, 9 ballots. ")
    assert (minutes, again) == ("Minutes: my vote/minutes-en.pdf", "To verify the record again:")
    assert Path("my vote/minutes-en.pdf").read_bytes().startswith(b"%PDF")
    program, *arguments = shlex.split(command)
    assert program == "evote"
    assert CliRunner().invoke(main, [*arguments, "--workers", "1"]).stdout.endswith("\nVERIFIED\n")


@pytest.mark.e2e
@pytest.mark.usefixtures("without_typst", "shared_key")
def test_longest_french_demo_summary_fits_80_by_24_screen(monkeypatch) -> None:
    monkeypatch.setenv("LANGUAGE", "fr")
    plan_votes(
        monkeypatch, dict.fromkeys(("cspm-1", "cspm-2", "cspm-3", "cd"), LISTS[:5]) | {"csn": LISTS[:3]}
    )
    *screen, _ = last_screen(run_demo())  # the command is as long as the folder's path
    assert len(screen) + 2 <= 24  # with the command and the prompt
    assert max(map(len, screen)) <= 80
    assert "VÉRIFIÉ" in screen
    assert "".join(screen).count("siège") == 23
    assert 'lang="fr"' in Path("my vote/minutes-fr.html").read_text(encoding="utf-8")


@pytest.mark.e2e
@pytest.mark.usefixtures("without_typst", "shared_key")
def test_demo_verifies_final_record_once_without_cache(monkeypatch) -> None:
    audits, examine = [], audit.run_audit

    def noting(path, until, means, progress):
        audits.append((until, means.trusting, means.certificates))
        return examine(path, until, means, progress)

    monkeypatch.setattr(audit, "run_audit", noting)
    result = run_demo("--template", "association", "--voters", "3")
    assert [one for one in audits if one[0] == "end"] == [("end", False, None)]
    assert any(line.startswith("    Median grade: ") for line in last_screen(result))


@pytest.mark.usefixtures("shared_key")
def test_demo_with_damaged_record_shows_no_winners_or_minutes(monkeypatch) -> None:
    monkeypatch.setattr(
        demo, "show_results", lambda *_: Path("my vote/record/results/stray.json").write_text("{}")
    )
    result = run_demo("--voters", "1", "--lists", "3")
    assert result.exit_code == 1
    assert "NOT VERIFIED" in last_screen(result)
    assert "VERIFIED" not in result.stdout.splitlines()
    assert "Who won" not in result.stdout
    assert not list(Path("my vote").glob("minutes-*"))


@pytest.mark.e2e
@pytest.mark.usefixtures("shared_key")
def test_demo_fails_when_counts_differ_from_simulated_votes(monkeypatch) -> None:
    votes = VotingPlan.votes
    monkeypatch.setattr(
        VotingPlan, "votes", lambda *given: tuple(replace(one, blank=9) for one in votes(*given))
    )
    result = run_demo("--voters", "1", "--lists", "3")
    assert result.exit_code == 1
    assert "do not match what the synthetic voters chose" in result.stderr
    assert "VERIFIED" not in result.stdout


def test_demo_has_the_doctors_rules_and_complete_lists_of_distinct_candidates() -> None:
    draft = demonstration_with_hospital_rules(0, "toy-512", 10)
    for contest in draft.contests:
        rules = HOSPITAL_RULES[contest.body].rules
        assert (contest.seats, contest.substitutes_per_seat, contest.tie_rule) == rules
        assert {len(option.candidates) for option in contest.lists} == {rules.names}
    names = [candidate.name for option in draft.options for candidate in option.candidates]
    assert len(set(names)) == len(names)


def test_interrupted_demo_names_its_folder_and_does_not_promise_to_resume(monkeypatch) -> None:
    def interrupted(*_: object) -> None:
        raise KeyboardInterrupt

    monkeypatch.setattr(demo, "_hold_ceremony", interrupted)
    result = run_demo()
    assert result.exit_code == 3
    assert "cannot be resumed; what it wrote is in my vote." in result.stderr
    assert "run the command again" not in result.output


def test_demo_prints_full_executable_path_under_uvx(monkeypatch) -> None:
    assert demo._own_command() == "evote"
    monkeypatch.setenv("UV", "/usr/bin/uv")
    monkeypatch.setattr(sys, "argv", ["/cache/bin/evote"])
    assert demo._own_command() == "/cache/bin/evote"


@pytest.mark.e2e
@pytest.mark.usefixtures("without_typst", "shared_key")
def test_demo_with_one_voter_uses_singular_forms(monkeypatch) -> None:
    contests = demonstration_with_hospital_rules(0, "toy-512", 3).contests
    plan_votes(monkeypatch, {one.id: [one.lists[0].id] for one in contests})
    said = run_demo("--lists", "3").stdout
    assert "A roll of 1 elector\n" in said
    assert "1 voter casts " in said
    assert "1 elector, 1 voter, " in said


def tied_answer(question: Question, voter: int) -> str:
    """Return the answer of voter 0 or 1; together they tie the first two options."""
    own, other = question.ids[voter], question.ids[1 - voter]
    if question.scale:
        return f"{own}:#1,{other}:#2"
    return f"{own},{other}" if question.preferential else own


def tied_plan(draft: Draft, *_: object) -> VotingPlan:
    def ballot(questions: tuple[Question, ...], voter: int) -> str:
        if len(questions) == 1:
            return tied_answer(questions[0], voter)
        return " ".join(f"{question.id}={tied_answer(question, voter)}" for question in questions)

    return VotingPlan(
        {str(voter): {each.id: ballot(each.questions, voter) for each in draft.contests} for voter in (0, 1)}
    )


@pytest.mark.usefixtures("without_typst", "shared_key")
@pytest.mark.parametrize(
    "template",
    [
        pytest.param(name, marks=() if name == "ranking" else pytest.mark.exhaustive)
        for name in QUESTION_TEMPLATES
    ],
)
def test_demo_settles_a_tie_in_every_template(monkeypatch, template) -> None:
    monkeypatch.setattr(demo, "plan_answers", tied_plan)
    result = run_demo("--template", template)
    assert (result.exit_code, result.stderr) == (0, "")
    assert "VERIFIED" in last_screen(result)
    assert_acts_are_signed(result)
    drawings = [Drawing.from_bytes(file.read_bytes()) for file in Path("my vote/record").glob("lots/*")]
    assert len(drawings) == (template in ("ranking", "judgment"))  # the others go by age, or elect nobody


@pytest.mark.e2e
def test_scripted_bureau_draws_lots_for_full_members_and_then_for_their_substitutes(monkeypatch) -> None:
    draft = QUESTION_TEMPLATES["works-council"](int(time.time()) - 60)
    for name, question in draft.questions.items():
        rule = question.result.replace(seats=3, tie_rule=["most-votes", "lot"])
        options = [option.replace(candidates=option.candidates[:3]) for option in question.options]
        draft = draft.with_question(name, question.replace(result=rule, options=options))
    monkeypatch.setattr(demo, "works_council", lambda *_, **__: draft)
    monkeypatch.setattr(demo, "plan_answers", tied_plan)
    assert "VERIFIED" in last_screen(run_demo("--template", "works-council"))
    assert len(list(Path("my vote/record").glob("lots/*"))) == 2


@pytest.mark.e2e
@pytest.mark.usefixtures("without_typst", "shared_key")
def test_paper_demo_elects_on_the_totals_and_says_what_is_not_proved() -> None:
    result = run_demo("--paper")
    assert (result.exit_code, result.stderr) == (0, "")
    assert_acts_are_signed(result, "paper/1")
    seats = json.loads(Path("my vote/record/seats/titulaires.json").read_bytes())
    assert [won["elected"] for won in seats["questions"][0]["lists"]] == [["A2", "A3"], ["B1"], ["C1"]]
    screen = " ".join(last_screen(result))
    assert "except for the paper ballots" in screen
    assert "28 paper ballots were signed by" in screen
    assert "120 electors, 80 voters" in screen
    assert "Voted online" in Path("my vote/sheets-en.html").read_text()
    assert run_demo("--paper", "--voters", "9").exit_code == 2
