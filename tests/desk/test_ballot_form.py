# SPDX-License-Identifier: GPL-3.0-or-later
"""Conversions between a candidate spreadsheet, the ballot form and the draft manifest."""

from __future__ import annotations

from pathlib import Path

import pytest

from evote._core.manifest.templates import QUESTION_TEMPLATES, invent_candidates, small_list_election
from evote.errors import EvoteError
from evote.manifest import Draft, Question, Threshold
from evote.storage.tables.reading import TableReader
from support.desk_client import NOW
from voting_site.desk.election_templates import TEMPLATES
from voting_site.desk.prepare import ballot_buttons, ballot_form
from voting_site.desk.prepare.ballot_form import BallotForm, OptionForm, QuestionForm
from voting_site.desk.prepare.ballot_form_to_draft import with_ballots
from voting_site.desk.prepare.candidates_table import fill_from_table
from voting_site.desk.prepare.draft_pdf_attachments import save_pdf
from voting_site.form_validation import FormError

pytestmark = pytest.mark.usefixtures("english")


def page_of(draft: Draft) -> list[BallotForm]:
    return ballot_form.assign_keys(ballot_form.from_draft(draft))


def read(ballots: list[BallotForm], *rows: str) -> int:
    """Read a table into a template's page, whose candidates give way."""
    invented = {one.name for one in invent_candidates(1, 30)}
    return len(fill_from_table(ballots, TableReader("\n".join(rows).encode()), invented).names)


def lists_of(ballot: BallotForm) -> list[tuple[str, list[str]]]:
    return [(one.name, one.people.splitlines()) for one in ballot.parts[0].parts]


def test_imported_candidates_are_ordered_by_position_column() -> None:
    page = page_of(small_list_election(NOW))
    rows = ("Z;Abel;10", "A;Duc;2", "Z;Roy;1", "Z;Lys;2", "A;Val;1")
    assert read(page, "Liste;Nom;Position", *rows) == 5
    assert lists_of(page[0]) == [("Z", ["Roy", "Lys", "Abel"]), ("A", ["Val", "Duc"])]


def test_imported_candidates_keep_row_order_without_position_column() -> None:
    page = page_of(small_list_election(NOW))
    read(page, "Liste;Nom;Prénom;Rang d'âge", "Z;Roy;Zoé;2", "z;Abel;Ada;1")
    assert lists_of(page[0]) == [("Z", ["Zoé Roy ; 2", "Ada Abel ; 1"])]


def test_reimported_candidate_list_keeps_id_and_statement() -> None:
    page = page_of(small_list_election(NOW))
    page[0].parts[0].parts[1].statement = "b.pdf"
    read(page, "Liste;Nom de la liste;Nom", "b;LISTE B;Roy", "c;Liste C;Duc")
    assert page[0].parts[0].parts == [
        OptionForm(key="b0-0-1", was="liste-b", name="LISTE B", people="Roy", statement="b.pdf"),
        OptionForm(name="Liste C", people="Duc"),
    ]


def test_imported_candidates_are_grouped_only_by_list_column() -> None:
    page = page_of(QUESTION_TEMPLATES["order"](NOW))
    read(page, "Nom;Prénom", "Roy;Ada", "Duc;Bo")
    assert page[0].parts[0].lines == "Ada Roy\nBo Duc"
    page[0].parts[0].lines = ""
    read(page, "Liste;Nom", "1;Roy", "2;Lys", "1;Duc", "2;Val")
    assert page[0].parts[0].lines == "Roy + Duc\nLys + Val"


def test_candidate_import_changes_only_named_contest() -> None:
    page, before = page_of(draft := QUESTION_TEMPLATES["works-council"](NOW)), page_of(draft)
    read(page, "Scrutin;Liste;Nom", "suppléants;A;Roy")
    assert (page[0], lists_of(page[1])) == (before[0], [("A", ["Roy"])])


@pytest.mark.parametrize("contest", ["Membres", "Trésorier", "Titulaires cadres"])
def test_candidate_import_with_ambiguous_or_unknown_contest_changes_nothing(contest: str) -> None:
    page = page_of(draft := QUESTION_TEMPLATES["works-council"](NOW))
    with pytest.raises(EvoteError, match="line 3"):
        read(page, "Scrutin;Liste;Nom", "Titulaires;A;Roy", f"{contest};A;Duc")
    assert page == page_of(draft)


def test_candidate_import_prefers_exact_contest_title_match() -> None:
    page = [BallotForm(title=one, parts=[QuestionForm(kind="lists")]) for one in ("Non cadres", "Cadres")]
    read(page, "Scrutin;Liste;Nom", "Cadres;A;Roy")
    assert list(map(lists_of, page)) == [[], [("A", ["Roy"])]]


def test_candidate_import_into_referendum_is_rejected() -> None:
    with pytest.raises(FormError, match="No question here has candidates"):
        read(page_of(QUESTION_TEMPLATES["referendum"](NOW)), "Liste;Nom", "A;Roy")


@pytest.mark.parametrize(
    ("line", "people"),
    [
        ("Roy\tAda\t31/05/1964", [("Roy Ada", "31/05/1964")]),
        ("Ada Roy 31/05/1964 + Bo, 1970-01-02", [("Ada Roy", "31/05/1964"), ("Bo", "1970-01-02")]),
        ("Roy ; Ada", [("Roy ; Ada", "")]),
        ("Ada ; 2 + Bo ; 1", [("Ada", "2"), ("Bo", "1")]),
        ("3 Suisses", [("3 Suisses", "")]),
        (" ; ", []),
    ],
)
def test_candidate_line_is_parsed_into_names_and_ages(line: str, people: list[tuple[str, str]]) -> None:
    assert ballot_form.candidates_in(line) == people


def test_ballot_form_never_removes_last_contest_question_or_list() -> None:
    page = page_of(QUESTION_TEMPLATES["works-council"](NOW))
    assert ballot_buttons.rearrange(page, "remove b1-0-1") == "b1-0"
    assert [len(lists_of(one)) for one in page] == [3, 2]
    for key in ("b0", "b1", "b1-0", "b1-0-0", "b1-0-2"):
        ballot_buttons.rearrange(page, f"remove {key}")
    assert [(one.was, [name for name, _ in lists_of(one)]) for one in page] == [
        ("suppleants", ["Syndicat C"])
    ]


def test_new_motion_requires_majority_by_default_and_new_candidate_question_does_not() -> None:
    page = page_of(QUESTION_TEMPLATES["board"](NOW))
    assert [ballot_buttons.rearrange(page, f"{one} b0") for one in ("answers", "names")] == [
        "b0-motions",
        "b0-2",
    ]
    assert [(one.majority, one.quorum) for one in page[0].parts[::2]] == [("1/2", "0/1"), ("0/1", "0/1")]


def test_default_tie_rule_is_age_only_for_works_council() -> None:
    for kind, example in TEMPLATES.items():
        ties = {
            each.tie
            for one in ballot_form.from_template(example.template(NOW), example)
            for each in one.parts
        }
        assert ties == {ballot_form.OLDEST if kind == "works-council" else "lot"}, kind


def test_renaming_contest_or_list_keeps_ids_and_updates_derived_names(tmp_path: Path) -> None:
    page = page_of(draft := small_list_election(NOW))
    page[0].title, page[0].college, page[0].parts[0].parts[0].name = "Conseil", "Cadres", "Avenir"
    page[0].parts[0].parts += [
        OptionForm(name="Liste A", people="Ada Roy"),
        OptionForm(name="Blank", people="Bo"),
        OptionForm(),
    ]
    page[0].parts[0].tie = "lot"
    changed = with_ballots(tmp_path, draft, page)
    (contest,) = changed.contests
    assert (contest.id, contest.title, contest.body, contest.college) == (
        "comite",
        "Conseil",
        "Conseil",
        "Cadres",
    )
    assert [one.id for one in changed.options] == ["liste-a", "liste-b", "liste-a-2", "blank-2"]
    assert [one.affiliation for one in changed.options] == ["Avenir", "Liste B", "Liste A", "Blank"]
    assert changed.counting == draft.counting


def test_renaming_contest_keeps_custom_name_of_elected_body(tmp_path: Path) -> None:
    page = page_of(draft := QUESTION_TEMPLATES["works-council"](NOW))
    page[0].title = "Cadres"
    contest = with_ballots(tmp_path, draft, page).contests[0]
    assert (contest.body, contest.questions[0].title) == ("Comité social et économique", "Cadres")


@pytest.mark.parametrize(
    ("seats", "typed", "most"), [("2", "", 2), ("9", "", 5), ("3", "1", 1), ("1", "5", 5)]
)
def test_selection_limit_defaults_to_number_of_seats(
    tmp_path: Path, seats: str, typed: str, most: int
) -> None:
    page = page_of(draft := QUESTION_TEMPLATES["association"](NOW))
    page[0].parts[2].seats, page[0].parts[2].most = seats, typed
    question = with_ballots(tmp_path, draft, page).contests[0].questions[2]
    assert (question.seats, question.least, question.most) == (int(seats), 1, most)
    assert ballot_form.from_question(question).most == typed


def test_invalid_birth_date_error_names_first_affected_candidate(tmp_path: Path) -> None:
    page = page_of(draft := QUESTION_TEMPLATES["board"](NOW))
    page[0].parts[0].lines = "Ada ; 13/1/1970\nBo ; 31/02/1964\nCy ; 32/01/1964"
    with pytest.raises(FormError, match=r"^Bo: "):
        with_ballots(tmp_path, draft, page)


def test_ballot_form_with_changed_question_kind_is_rejected(tmp_path: Path) -> None:
    page = page_of(draft := QUESTION_TEMPLATES["referendum"](NOW))
    page[0].parts[0].kind = "grades"
    with pytest.raises(FormError, match="changed elsewhere"):
        with_ballots(tmp_path, draft, page)


def test_new_list_statement_replaces_previous_statement(tmp_path: Path) -> None:
    draft = small_list_election(NOW)
    (tmp_path / "professions").mkdir()
    for data in (b"%PDF-1", b"\n%PDF-2"):
        page = page_of(draft)
        page[0].parts[0].parts[0].statement = save_pdf(tmp_path, data, "")
        draft = with_ballots(tmp_path, draft, page)
        (statement,) = draft.options[0].professions
        assert (tmp_path / "professions" / statement.file).read_bytes() == data


@pytest.mark.parametrize(
    ("typed", "saved"),
    [(("1/4", "", "votes"), ("1/4", None)), (("0/1", "30 %", "people"), ("3/10", "people"))],
)
def test_quorum_is_saved_once_for_the_ballot(tmp_path: Path, typed: tuple[str, ...], saved: tuple) -> None:
    page = page_of(draft := QUESTION_TEMPLATES["association"](NOW))
    page[0].quorum, page[0].other_quorum, page[0].quorum_of = typed
    (contest,) = (changed := with_ballots(tmp_path, draft, page)).contests
    assert (str(contest.quorum.fraction), contest.quorum_of) == saved
    assert contest.questions == draft.contests[0].questions
    page = page_of(changed)
    assert with_ballots(tmp_path, changed, page) == changed
    page[0].quorum, page[0].other_quorum = "0/1", ""
    assert with_ballots(tmp_path, changed, page) == draft


def test_saving_keeps_a_declared_meaning_and_a_fixed_quorum(tmp_path: Path) -> None:
    draft = QUESTION_TEMPLATES["association"](NOW)
    motion = Question.of_motion(
        "Plan", ["Tak", "Nie", "Pas"], adopting="Tak", abstaining="Pas", quorum=Threshold.of_number(7)
    )
    draft = draft.replace(contests=[draft.contests[0].replace(questions=[motion])])
    (saved,) = with_ballots(tmp_path, draft, page_of(draft)).questions.values()
    assert saved.result == motion.result


def test_motion_offers_abstention_or_a_blank_vote_unless_stored_with_both(tmp_path: Path) -> None:
    page = page_of(draft := QUESTION_TEMPLATES["referendum"](NOW))
    page[0].parts = [QuestionForm(title="Fees", lines="Yes\nNo", abstention="on", majority="1/2")]
    ((name, motion),) = (draft := with_ballots(tmp_path, draft, page)).questions.items()
    assert (motion.abstentions, motion.blank) == (("abstention",), False)
    (page := page_of(draft))[0].parts[0].abstention = ""
    assert with_ballots(tmp_path, draft, page).questions[name].blank
    both = draft.with_question(name, motion.replace(blank=True))
    assert with_ballots(tmp_path, both, page_of(both)) == both
