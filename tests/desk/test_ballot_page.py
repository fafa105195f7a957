# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of the desk's ballot page: its buttons for each kind of election, saving, and rejected input."""

from __future__ import annotations

import hashlib
import re
from pathlib import Path

import pytest
from bs4 import BeautifulSoup

from evote import Office
from evote._core.manifest.templates import QUESTION_TEMPLATES, small_list_election
from evote.manifest import Draft
from support.desk_client import NOW, Laptop
from support.desk_data import PDF, candidates_table

EXAMPLES = {
    "works-council": [["seats"], ["seats"]],
    "lists": [["seats"]],
    "board": [["most-votes"]],
    "order": [["most-votes"]],
    "referendum": [["answer"]],
    "association": [["answer", "most-votes"]],
}
"""The result rules of each ballot of a new election."""
SAMPLED = ("works-council", "lists", "association")
"""The kinds whose buttons the default tier presses; the others have no further button."""
ADDED = {
    "answers": "answer",
    "names": "most-votes",
    "grades": "counts",
    "ranking": "ranking",
    "judgment": "judgment",
}
TEMPLATES = QUESTION_TEMPLATES | {"lists": small_list_election}
OPTIONAL = (
    "most",
    "other_majority",
    "other_quorum",
    "details",
    "affiliation",
    "unions",
    "reserved",
    "threshold",
    "bonus_seats",
)
Shape = list[list[tuple[str, int]]]
"""For each question of each ballot, its rule and its number of options."""


def shape_of(draft: Draft) -> Shape:
    return [[(each.result.rule, len(each.options)) for each in one.questions] for one in draft.contests]


def typed_on(page: BeautifulSoup) -> dict[str, str]:
    """Return what the fields of the ballots hold."""
    found = {}
    for one in page.main.select("[name^=b]:not([type=file])"):
        if one.name == "select":
            found[one["name"]] = (one.select_one("[selected]") or one.option)["value"]
        else:
            found[one["name"]] = (
                one.text.removeprefix("\n") if one.name == "textarea" else one.get("value", "")
            )
    return found


def complete(at: Laptop) -> None:
    """Type something into every empty field that needs it: a list gets one candidate, a question two."""
    for year, field in enumerate(at.page.main.select("input[type=text]:not([value]), textarea"), 1940):
        key, _, kind = field["name"].rpartition("-")
        people = [f"{name} {key} ; {day}/01/{year}" for day, name in enumerate(("Ada", "Bo"), 1)]
        texts = {
            "seats": "1",
            "college": f"College {key[:1]}",
            "people": people[0],
            "lines": "\n".join(people),
        }
        if kind in OPTIONAL or field.find_parent(class_="motion"):
            continue
        if not field.text.strip() or kind == "people":  # another list needs everybody's date of birth again
            at.fill({field["name"]: texts.get(kind, f"Text {key}")})


def after(shape: Shape, order: str, copies: int) -> Shape:
    """Return what a button should make of a draft."""
    deed, key = order.split()
    ballot, *inner = map(int, key[1:].split("-"))
    shape, options = [list(one) for one in shape], {"counts": 4}
    if deed == "motions":
        return shape
    if deed == "answers":
        shape[ballot].insert(0, ("answer", 2))
    elif deed in ADDED:
        shape[ballot].append((ADDED[deed], options.get(ADDED[deed], 2)))
    elif deed == "copy":
        rules = [rule for rule, _ in shape[ballot]]
        rules = ["answer"] * ("answer" in rules) + [rule for rule in rules if rule != "answer"]
        shape += copies * [[(rule, options.get(rule, 2)) for rule in rules]]
    elif deed in ("up", "down"):
        shape[ballot].insert(inner[0] + (1 if deed == "down" else -1), shape[ballot].pop(inner[0]))
    elif deed == "add" or len(inner) == 2:
        rule, lists = shape[ballot][inner[0]]
        shape[ballot][inner[0]] = rule, lists + (1 if deed == "add" else -1)
    else:
        (shape[ballot] if inner else shape).pop(inner[0] if inner else ballot)
    return shape


def saved(at: Laptop) -> Laptop:
    """Save, and agree if somebody is taken off."""
    return at.press("Take them off") if at.save().page.find(id="leaving") else at


def do(at: Laptop, order: str) -> Laptop:
    return at.press(at.page.find("button", value=order))


@pytest.mark.e2e
@pytest.mark.parametrize("parts", ["last", pytest.param("all", marks=pytest.mark.exhaustive)])
@pytest.mark.parametrize("state", ["new", pytest.param("saved", marks=pytest.mark.exhaustive)])
@pytest.mark.parametrize(
    "kind", [pytest.param(one, marks=() if one in SAMPLED else pytest.mark.exhaustive) for one in EXAMPLES]
)
def test_every_ballot_form_button_leads_to_a_savable_draft(
    at: Laptop, kind: str, state: str, parts: str
) -> None:
    """A button that every list, question or ballot has is pressed on the last one, or on all."""
    if state == "new":
        before = [[(rule, 2) for rule in one] for one in EXAMPLES[kind]]
        at.begin(kind)
    else:
        before = shape_of(at.open("saved", TEMPLATES[kind](NOW)).draft)
        at.step("ballots/")
    office, form = at.office, at.response
    files = {one: one.read_bytes() for one in office.folder.rglob("*.json")}
    orders = [one["value"] for one in at.page.select("[name=do]:not([value=read])")]
    deeds = {one.split()[0] for one in orders}
    if "motions" in deeds:  # the box stands for the button that adds it
        deeds.add("answers")
    assert deeds >= ({"copy", "add", "remove"} if kind in ("works-council", "lists") else {"copy", *ADDED})
    last = {re.sub(r"\d", "", one): one for one in orders}
    for order in orders if parts == "all" else last.values():
        at._show(form)
        if order.startswith("motions"):
            complete(at)
        complete(do(at, order))
        assert not saved(at).alert, order
        assert shape_of(office.draft) == after(before, order, 1 + (kind == "works-council")), order
        for path, data in files.items():
            path.write_bytes(data)


@pytest.mark.e2e
def test_added_questions_are_saved_and_existing_questions_unchanged(at: Laptop) -> None:
    office = at.open("added", draft := QUESTION_TEMPLATES["referendum"](NOW))
    box = at.step("ballots/").field("b0-motions").text
    at.fill({"b0-motions": f"{box}\nHoraires"}).press("Update this list").fill({"b0-3-majority": "2/3"})
    at.press("Add an office")
    at.fill({"b0-4-title": "Comité", "b0-4-seats": 2, "b0-4-most": 3, "b0-4-tie": "oldest-candidate"})
    at.fill({"b0-4-lines": "Ada Roy ; 1/1/1980\nBo Duc ; 1/1/1960\nCy Lys ; 1/1/1970"})
    at.press("Add something to grade").fill({"b0-5-title": "Cantine"}).press_enter()
    *others, answer, people, grades = office.draft.contests[0].questions
    assert tuple(others) == draft.contests[0].questions
    assert (answer.id, answer.title, answer.ids, answer.blank) == (
        "horaires-2",
        "Horaires",
        ("oui", "non"),
        True,
    )
    assert (str(answer.result.majority.fraction), str(answer.result.quorum.fraction)) == ("2/3", "0")
    assert (people.seats, people.least, people.most, people.tie_rule) == (2, 1, 3, ("oldest-candidate",))
    assert [one.candidates[0].age_rank for one in people.options] == [3, 1, 2]
    assert (grades.result.grades, grades.ids) == (True, ("very-good", "good", "fair", "poor"))
    before = office.draft
    at.step("ballots/").save()
    assert office.draft == before


def test_sole_remaining_question_takes_contest_title(at: Laptop) -> None:
    """The page has no field for its own title then."""
    office = at.open("alone", QUESTION_TEMPLATES["board"](NOW))
    complete(do(at.step("ballots/").press("Add an office"), "remove b0-0"))
    assert not at.save().alert
    (question,) = office.draft.questions.values()
    assert (question.title, len(question.options)) == ("Conseil d’administration", 2)


def test_contest_with_unsaved_question_can_be_copied(at: Laptop) -> None:
    complete(at.begin("referendum").press("Add something to grade").press("Add another ballot"))
    assert shape_of(at.save().office.draft) == 2 * [[("answer", 2), ("counts", 4)]]
    assert [one.contest for one in at.office.draft.counting.units] == ["essai", "text-b1"]


REFUSED = {
    "association": [
        ("b0-title", "", "Give this ballot a title."),
        ("b0-college", " ", "Say who votes on this ballot."),
        ("b0-motions", "x" * 1001, "Line 1 has 1001 characters"),
        ("b0-1-title", "", "Say what is elected."),
        ("b0-1-seats", "0", "Enter a number from 1 to 1000."),
        ("b0-1-most", "3", "Enter a number from 1 to 2."),
        ("b0-1-lines", "Ada 31/05/1964 ; 1/1/1970", "contains a date"),
        ("b0-2-title", "", "Write the question."),
        ("b0-2-lines", "Good", "Enter at least two answers."),
    ],
    "works-council": [
        ("b0-0-0-name", "", "Give this list a name."),
        ("b0-0-1-people", "", "Enter the candidates of this list."),
        ("b1-0-1-people", "Ada Roy", "Add the date of birth"),
        ("b1-0-1-people", "Ada Roy ; 31/02/1964", "Ada Roy: "),
    ],
}


@pytest.mark.e2e
@pytest.mark.parametrize("kind", REFUSED)
def test_rejected_ballot_form_marks_field_and_keeps_input(at: Laptop, kind: str) -> None:
    draft = at.begin(kind).office.draft
    if kind == "association":
        at.fill({"b0-motions": "Accounts"}).press("Give a motion other rules").press("Add something to grade")
    complete(at)
    menus = at.page.select("select:not([name$=-after])")  # a question's place decides its fields' names
    at.fill({one["name"]: one.select("option")[-1]["value"] for one in menus})
    right = typed_on(at.page)
    for name, value, words in REFUSED[kind]:
        assert words in at.save({name: value}).alert
        assert at.page.select_one("[aria-invalid]")["name"] == name
        assert typed_on(at.page) == right | {name: value}
        at.fill({name: right[name]})
    assert at.office.draft == draft
    assert at.save().path.endswith("/hours/")


@pytest.mark.e2e
def test_ballot_form_saves_seat_allocation_rules(at: Laptop) -> None:
    council = at.open("council", QUESTION_TEMPLATES["works-council"](NOW))
    at.step("ballots/").save({"b0-0-struck": "by-votes", "b0-0-quorum": "0/1", "b0-0-tie": "lot"})
    rule, other = (one.result for one in council.draft.questions.values())
    assert (rule.struck, rule.quorum.numerator, rule.tie_rule) == ("by-votes", 0, ("most-votes", "lot"))
    assert (other.struck, other.quorum.numerator) == ("behind", 1)
    lists = at.open("lists", small_list_election(NOW))
    at.step("ballots/").save({"b0-0-method": "largest-remainder", "b0-0-seats": 2})
    assert (lists.draft.contests[0].method, lists.draft.contests[0].seats) == ("largest-remainder", 2)


@pytest.mark.e2e
def test_stale_ballot_form_is_rejected_after_rename(at: Laptop) -> None:
    form = at.begin("referendum").response
    draft = at.save({"b0-motions": "Un ?"}).office.draft
    assert "changed elsewhere" in at._show(form).save({"b0-motions": "Deux ?"}).alert
    assert at.office.draft == draft


def test_table_changes_the_reviews_warnings_only_once_the_form_is_saved(at: Laptop) -> None:
    def table(*last_names: str) -> bytes:
        return ("Liste;Nom\n" + "".join(f"Sud;{name}\n" for name in last_names)).encode()

    def is_warned() -> bool:
        return any("alphabetical order" in str(finding.text) for finding in at.office.review())

    names = ("Roy", "Adam", "Fay", "Blum", "Évin", "Duc")
    at.begin("lists").fill({"b0-title": "Conseil"}).read(table("Adam", "Blum", "Duc", "Évin", "Fay", "Roy"))
    assert not is_warned()
    at.save({"b0-0-seats": 6})
    assert is_warned()
    at.step("ballots/").read(table(*names))  # and abandoned
    assert is_warned()
    at.step("ballots/").read(table(*names)).save()
    assert not is_warned()


@pytest.mark.e2e
@pytest.mark.parametrize("kind", ["works-council", "lists"])
def test_candidate_import_fills_ballot_form_without_saving(at: Laptop, kind: str) -> None:
    draft, ballots = at.begin(kind).office.draft, len(EXAMPLES[kind])
    assert "First choose a file." in at.press("Read the file").alert
    at.fill({"b0-title": "Titulaires"} | ({"b1-title": "Suppléants"} if ballots > 1 else {}))
    assert f"{6 * ballots} candidates were read" in at.read(candidates_table(kind)).text
    assert at.office.draft == draft
    at.fill({f"b{number}-0-seats": 3 for number in range(ballots)})
    options = at.save().office.draft.options
    assert [one.name for one in options] == ballots * ["Ensemble", "Avenir"]
    assert [one.name for one in options[1].candidates] == ["Farid Dumas", "Inès Étienne", "Hugo Faure"]
    ages = [None] * 3 if kind == "lists" else [4, 5, 6]  # only the other table has dates of birth
    assert [one.age_rank for one in options[1].candidates] == ages


@pytest.mark.e2e
@pytest.mark.parametrize(("kind", "read"), [("works-council", 6), ("board", 2)])
def test_candidate_spreadsheet_template_can_be_imported(at: Laptop, kind: str, read: int) -> None:
    at.begin(kind)
    assert f"{read} candidates were read" in at.read(at.download("Download a model")).text


@pytest.mark.e2e
@pytest.mark.parametrize("kind", ["lists", "board"])
def test_list_statement_pdf_can_be_attached_previewed_and_removed(at: Laptop, kind: str) -> None:
    office = at.open("statement", TEMPLATES[kind](NOW))
    at.step("ballots/").save({"b0-0-1-file": ("Profession de foi.pdf", PDF)})
    (statement,) = office.draft.options[1].professions
    assert statement.digest == hashlib.sha256(PDF).digest()
    assert at.step(f"preview/{statement.file}").response.content == PDF
    at.step("ballots/").press("Remove the file").save()
    assert office.draft == TEMPLATES[kind](NOW)
    assert at.step(f"preview/{statement.file}").response.status_code == 404


@pytest.mark.e2e
def test_rejected_statement_upload_keeps_other_uploads(at: Laptop) -> None:
    office = at.open("statements", small_list_election(NOW))
    at.step("ballots/").save({"b0-0-0-file": ("a.gif", b"GIF89a"), "b0-0-1-file": ("b.pdf", PDF)})
    assert "not a PDF" in at.alert
    at.save()
    assert [len(one.professions) for one in office.draft.options] == [0, 1]


def test_uploaded_manifest_requires_missing_statement_file_before_saving(at: Laptop, tmp_path: Path) -> None:
    office = Office.create(tmp_path / "made", small_list_election(NOW).replace(event="Ouvert"))
    (tmp_path / "a.pdf").write_bytes(PDF)
    office.add_profession("comite", "liste-a", tmp_path / "a.pdf")
    assert "not JSON" in at.go("new/").fill(manifest=("a.json", b"[")).press("Open this file").alert
    at.fill(manifest=("a.json", (office.folder / "manifest.json").read_bytes())).press("Open this file")
    assert "Add it again, or remove it." in at.save().alert
    assert "not a PDF" in at.save({"b0-0-0-file": ("a.pdf", b"GIF89a")}).alert
    at.save({"b0-0-0-file": ("a.pdf", PDF)})
    assert at.office.draft.options[0].professions[0].digest == office.draft.options[0].professions[0].digest


@pytest.mark.e2e
def test_pasted_candidates_are_saved_and_selection_limit_follows_seats(at: Laptop) -> None:
    assert "<b>du" not in at.begin("board", "Conseil <b>du club</b>").response.text
    at.save({"b0-0-lines": "Martin\tAda\n\nBo Roy\nCy Duc\nbo roy", "b0-0-seats": "2"})
    assert "bo roy appears twice" in at.alert
    at.save({"b0-0-lines": "Martin\tAda\n\nBo Roy\nCy Duc"})
    (question,) = at.step("ballots/").save({"b0-0-seats": "3"}).office.draft.questions.values()
    assert ([one.name for one in question.options], question.most) == (["Martin Ada", "Bo Roy", "Cy Duc"], 3)


@pytest.mark.e2e
def test_birth_dates_stay_in_one_private_file_and_go_with_their_candidate(at: Laptop) -> None:
    at.begin("order").save({"b0-0-lines": "A Roy + B Duc", "b0-0-seats": "1", "b0-0-tie": "oldest-candidate"})
    assert "Add the date of birth" in at.alert
    at.save({"b0-0-lines": "A Roy ; 1/2/1970 + B Duc ; 31/05/1964\nC Lys ; 2/2/1950 + D Val ; 3/3/1990"})
    files = (one for one in at.office.folder.rglob("*") if one.is_file())
    (kept,) = (one for one in files if re.search(rb"\b1964\b|19640531", one.read_bytes()))
    assert (kept.parts[-3:], kept.stat().st_mode & 0o77) == (("private", "desk", "birth-dates.json"), 0)
    at.step("ballots/").save({"b0-0-lines": "A Roy ; 3 + B Duc ; 1\nC Lys ; 2 + F Pin ; 1/1/1981"})
    assert "enter everybody’s date again" in at.alert  # these ranks contradict the dates
    saved(at.fill({"b0-0-lines": "A Roy ; 3 + B Duc ; 2"}))
    assert "1950" not in kept.read_text()
    assert [one.age_rank for one in at.office.draft.options[0].candidates] == [2, 1]


def test_colleges_that_a_table_adds_are_asked_for_their_bonus(at: Laptop) -> None:
    draft = small_list_election(NOW).replace(regime="own-rules")
    office = at.open(
        "bonus", draft.replace(contests=[draft.contests[0].replace(bonus_seats=2, tie_rule=["lot"])])
    )
    table = "College,Seats,{}List,Candidate\nTeachers,8,{}Blue,Ada Roy\nStaff,4,{}Blue,Bo Duc\n"
    assert "Enter the bonus" in at.step("ballots/").read(table.format("", "", "").encode()).save().alert
    at.step("ballots/").read(table.format("Bonus,", "3,", "0,").encode()).save()
    assert [(one.college, one.bonus_seats) for one in office.draft.contests] == [
        ("Teachers", 3),
        ("Staff", None),
    ]
