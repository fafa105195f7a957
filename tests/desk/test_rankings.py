# SPDX-License-Identifier: GPL-3.0-or-later
"""Rankings and majority judgment on the desk, from the ballot form to the result."""

from __future__ import annotations

from pathlib import Path

import pytest

from evote._core.manifest.templates import QUESTION_TEMPLATES
from evote.manifest import JudgmentRule, Option, Question, RankingRule
from support.desk_client import NOW, Desk, Laptop, server
from support.desk_data import PDF
from support.form_client import text_of
from support.hosted_desk import CLOSES, HOURS, OPENS, hosting

PEOPLE = "Ada Roy\nBo Duc\nCy Lys"
PROPOSALS = ["C++", "C#", "Salle + buffet ; 31/05/1999"]
WEIGHTED = b"Matricule;Nom;Mail;Poids\n1;Ada;a@example.org;2\n2;Bo;b@example.org;3\n"
ONE_VOTE = "has a ranking, so every voter must have exactly one vote."


def fields(number: int = 0, **values: object) -> dict[str, object]:
    return {f"b0-{number}-{name}": value for name, value in values.items()}


def options(number: int) -> str:
    return "\n".join(f"Option {place}" for place in range(number))


def saved(at: Desk) -> Question:
    """Return the last question, after checking that another save changes nothing."""
    assert not at.alert
    draft = at.office.draft
    assert (at.step("ballots/").save().alert, at.office.draft) == ("", draft)
    return draft.contests[0].questions[-1]


def refused_at(at: Desk) -> list[str]:
    return [link["href"].removeprefix("#") for link in at.page.select("[role=alert] a")]


@pytest.mark.e2e
def test_limits_are_stated_with_the_template_and_in_the_form(at: Laptop) -> None:
    for text in (at.go("new/").text, at.begin("ranking", trial=False).text):
        for limit in ("2 to 17 options", "fewer than 20 voters", "no weights", "no single transferable vote"):
            assert limit in text


@pytest.mark.e2e
def test_ranking_of_people_keeps_method_seats_ages_and_text(at: Laptop) -> None:
    lines = "Ada Roy ; 31/05/1984\nBo Duc ; 30/01/1950\nCy Lys ; 20/02/1970"
    typed = fields(
        lines=lines, seats=2, method="borda", tie="oldest-candidate", title="Qui ?", details="Deux ans."
    )
    question = saved(at.begin("ranking").save(typed))
    assert question.result == RankingRule.make(seats=2, method="borda", tie_rule=["oldest-candidate"])
    assert [option.candidates[0].age_rank for option in question.options] == [3, 1, 2]
    assert (question.title, question.details) == ("Qui ?", ("Deux ans.",))


def test_judgment_of_proposals_is_added_and_keeps_texts_grades_and_files(at: Laptop) -> None:
    at.begin("referendum").fill({"b0-motions": "Oui ?"}).press("Add a majority judgment")
    at.save(fields(1, title="Quoi ?", options="proposals", lines="\n".join(PROPOSALS), grades="A+\nA\n\nB"))
    question = saved(at.step("ballots/").save({"b0-1-1-file": ("c.pdf", PDF)}))
    assert question.result == JudgmentRule.make(grades=["A+", "A", "B"])
    assert [(option.name, option.candidates) for option in question.options] == [
        (name, ()) for name in PROPOSALS
    ]
    assert [len(option.professions) for option in question.options] == [0, 1, 0]
    assert "Grades, the best first: A+, A, B." in at.step("review/").text


@pytest.mark.e2e
def test_options_change_between_people_and_proposals(at: Laptop) -> None:
    at.begin("ranking").save(fields(lines=PEOPLE))
    for chosen, people in (("proposals", 0), ("people", 3)):
        at.step("ballots/").save(fields(options=chosen))
        assert sum(len(option.candidates) for option in at.office.draft.options) == people


@pytest.mark.e2e
def test_option_that_is_nobody_stays_so_among_people(at: Laptop) -> None:
    name, question = (draft := QUESTION_TEMPLATES["ranking"](NOW)).question("presidence")
    question = question.replace(options=[*question.options, Option.make(id="none", name="Aucun ; revoter")])
    at.open("mixed", draft.with_question(name, question))
    assert saved(at) == question


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("kind", "heading", "names", "people"),
    [("ranking", "Proposition", PROPOSALS[:2], 0), ("judgment", "Candidate", PEOPLE.splitlines(), 3)],
)
def test_options_are_read_from_a_file(
    at: Laptop, kind: str, heading: str, names: list[str], people: int
) -> None:
    question = saved(at.begin(kind).read("\n".join([heading, *names]).encode()).save())
    assert [option.name for option in question.options] == names
    assert sum(len(option.candidates) for option in question.options) == people


def test_each_refusal_is_one_sentence_at_its_field_and_keeps_the_form(at: Laptop) -> None:
    right = {"lines": PEOPLE, "seats": "1", "grades": "A\nB", "tie": "lot", "options": "proposals"}
    draft = at.begin("judgment", trial=False).office.draft
    for name, value, words in (
        ("lines", "Ada Roy", "at least two options"),
        ("lines", options(250), "There are 250 options"),
        ("seats", "4", "more seats than options"),
        ("grades", "Bien\nbien", "bien appears twice"),
        ("grades", "Bien", "from 2 to 10 grades"),
        ("grades", options(11), "from 2 to 10 grades"),
        ("tie", "oldest-candidate", "Proposals have no age"),
    ):
        typed = right | {name: value}
        assert refused_at(at.save(fields(**typed))) == [f"b0-0-{name}"]
        assert words in at.page.find(id=f"b0-0-{name}-error").text
        assert [at.field(f"b0-0-{kept}").text.strip() for kept in ("lines", "grades")] == [
            typed["lines"],
            typed["grades"],
        ]
    assert at.office.draft == draft


@pytest.mark.e2e
def test_ballot_size_is_checked_on_reading_and_with_other_questions(at: Laptop) -> None:
    assert "at most 17." in at.begin("ranking", trial=False).read(f"Proposal\n{options(18)}".encode()).alert
    assert not at.save(fields(lines=options(17))).alert
    at.step("ballots/").press("Add a ranking").save(
        fields(title="A") | fields(1, title="B", lines=options(9))
    )
    assert (refused_at(at), "too large" in at.alert) == (["b0-0-lines"], True)


@pytest.mark.e2e
def test_ranking_is_refused_at_once_on_a_ballot_of_several_units(at: Laptop) -> None:
    (contest,) = (draft := QUESTION_TEMPLATES["board"](NOW)).contests
    contest = contest.replace(sections=[{"id": name, "name": name} for name in "ab"])
    units = [draft.counting.units[0].replace(id=name, sections=[name]) for name in "ab"]
    units[1] = units[1].replace(merge_into="a")
    at.open("units", draft.replace(contests=[contest], counting=draft.counting.replace(units=units)))
    assert refused_at(at.step("ballots/").press("Add a ranking")) == ["b0-1"]
    assert "counted by section" in at.save(fields(1, title="B", lines=PEOPLE)).alert


@pytest.mark.parametrize("roll_first", [False, True])
def test_weights_are_refused_on_the_page_of_electors_and_can_be_ignored(at: Laptop, roll_first: bool) -> None:
    at.open("weights", QUESTION_TEMPLATES["judgment" if roll_first else "ranking"](NOW))
    at.step("electors/").read(WEIGHTED)
    if roll_first:
        at.press("Yes, weight the votes").press("Continue").step("ballots/").press("Add a ranking")
        at.save(fields(title="A") | fields(1, title="B", lines=PEOPLE))
    assert at.alert.endswith(ONE_VOTE)
    assert "2 electors" in at.press("Ignore the file’s weights").text
    assert [voter.slots[0].weight for voter in at.office.voters()] == [1, 1]


@pytest.mark.e2e
def test_review_refuses_a_ranking_added_to_a_weighted_roll_from_a_terminal(at: Laptop) -> None:
    at.open("weights", QUESTION_TEMPLATES["board"](NOW)).import_roll(WEIGHTED)
    assert (
        ONE_VOTE in at.step("ballots/").press("Add a ranking").save(fields(1, title="B", lines=PEOPLE)).text
    )
    assert at.press("This is correct").alert == "Correct the electors first."


@pytest.mark.e2e
def test_rule_survives_a_time_without_candidates(at: Laptop) -> None:
    assert saved(at.begin("judgment").save(fields(nobody=True, grades="A\nB", seats=2))).options == ()
    at.step("ballots/").save(fields(nobody=False, lines=PEOPLE))
    assert saved(at).result == JudgmentRule.make(grades=["A", "B"], seats=2)


@pytest.mark.e2e
def test_hosted_election_warns_of_few_voters_and_draws_lots_for_both_kinds(tmp_path: Path) -> None:
    with hosting(tmp_path) as site:
        desk = (
            site.desk.begin("ranking")
            .fill(fields(title="Qui", lines="Ada\nBo"))
            .press("Add a majority judgment")
        )
        desk.save(fields(1, title="Quoi", options="proposals", lines="Mer\nLac")).save(HOURS)
        desk.read(b"Matricule;Nom;Mail\n1;A;a@example.org\n2;B;b@example.org\n").save(
            {"key_holder": "server"}
        )
        assert "has a ranking and only 2 voters" in desk.text
        desk.press("Submit the election")
        site.tick()
        site.move_to(OPENS)
        site.cast({"1": "qui=ada,bo quoi=mer:#1", "2": "qui=bo,ada quoi=lac:#1"})
        site.return_at(CLOSES)
        assert list(map(text_of, site.look().page.select(".lots legend"))) == ["Essai – Qui", "Essai – Quoi"]
        order = {"lot-0-0": "Bo", "lot-0-1": "Ada", "lot-1-0": "Lac", "lot-1-1": "Mer"}
        desk.fill(order, witnesses="Anne").press("Record the draw")
        results = text_of(site.look().page.find(id="results"))
        assert ("Schulze" in results, "majority grade" in results.lower()) == (True, True)
        assert [one.winners for one in desk.office.count().seats["essai"].questions] == [("bo",), ("lac",)]


@pytest.mark.exhaustive
def test_both_kinds_are_rehearsed_on_the_laptop(at: Laptop) -> None:
    at.open("both", QUESTION_TEMPLATES["judgment"](NOW)).import_roll("voter_id,name\n1,Ada\n")
    at.step("ballots/").press("Add a ranking").save(
        fields(title="A") | fields(1, title="B", options="proposals", lines="Mer\nLac")
    )
    assert "The rehearsal is over" in at.step().press("Start a rehearsal").press("Close and count").text


@pytest.mark.exhaustive
def test_longest_ranking_is_rehearsed_on_the_server_with_fewer_options(tmp_path: Path) -> None:
    with server(tmp_path) as desk:
        desk.begin("ranking", trial=False).save(fields(lines=options(17), seats=9))
        desk.step("ballots/").save({"b0-0-16-file": ("a.pdf", PDF)}).step("review/")
        assert "The rehearsal is counted" in desk.press("Start a rehearsal").press("Close and count").text
        assert "with the first 8 options only" in desk.follow("Read the minutes").text
