# SPDX-License-Identifier: GPL-3.0-or-later
"""BOX-24: the commands ask about unread columns at a terminal, and otherwise name the options."""

from __future__ import annotations

from importlib import import_module
from pathlib import Path

import pytest
from openpyxl import Workbook

from evote import Office
from evote._core.manifest.templates import small_list_election
from support.hosted_commands import URL, refused, site  # noqa: F401 - a fixture
from support.stored_questions import store_question

from .conftest import run, succeed

ROLL = "Number,Name,Nombre de mandats\n100,Ada Roy,12\n101,Bo Duc,40\n102,Cy Lys,7\n103,Di Fay,3\n"
LISTS = "List,List position,Name\nAvenir,3,Ada Roy\nAvenir,1,Bo Duc\nAvenir,2,Cy Lys\nDemain,2,Di Fay\nDemain,1,Ed Gal\n"


@pytest.fixture
def office(tmp_path: Path) -> Office:
    draft = small_list_election(2_400_000_000)
    (tmp_path / "roll.csv").write_text(ROLL)
    (tmp_path / "lists.csv").write_text(LISTS)
    return Office.create(
        tmp_path / "e", draft.replace(contests=[draft.contests[0].replace(tie_rule=["lot"])])
    )


def is_open(office: Office) -> bool:
    return any(finding.kind == "open-question" for finding in office.review())


def votes(office: Office) -> int:
    return sum(voter.slots[0].weight for voter in office.voters())


def answer(monkeypatch: pytest.MonkeyPatch, *entries: str) -> list[str]:
    """Choose the first entry of each menu that begins like one of these; return what the menus show."""
    shown: list[str] = []

    def choose(_text, menu) -> int:
        shown.extend(map(str, menu))
        return next(place for place, entry in enumerate(menu) if str(entry).startswith(entries))

    monkeypatch.setattr("evote.office.wizard.table_questions.choose", choose)
    monkeypatch.setattr("evote.office.wizard.table_questions.confirm", lambda text: "no (" in str(text))
    for module in ("roll", "lists", "setup_files"):
        monkeypatch.setattr(import_module(f"evote.cli.{module}"), "is_interactive", lambda: True)
    return shown


@pytest.mark.parametrize(("option", "total"), [("--column=weight=C", 62), ("--ignore-other-columns", 4)])
def test_script_is_told_the_options_and_nothing_is_imported(
    office: Office, tmp_path: Path, option: str, total: int
) -> None:
    importing = ("roll", "import", office.folder, tmp_path / "roll.csv")
    for said in (refused(*importing, "--dry-run"), refused(*importing)):
        assert all(words in " ".join(said.split()) for words in ("--column weight=C", "[BOX-24]"))
        assert not any(words in said for words in ("TableReader", "40"))
    assert not office.voters()
    succeed(*importing, option)
    assert (votes(office), is_open(office)) == (total, False)


@pytest.mark.parametrize(
    ("entry", "total", "head"), [(("[", "Read it"), 62, "Bo Duc"), (("None",), 4, "Ada Roy")]
)
@pytest.mark.parametrize("is_setup", [False, True])
def test_terminal_asks(office: Office, tmp_path: Path, monkeypatch, *, entry, total, head, is_setup) -> None:
    shown = answer(monkeypatch, *entry)
    if is_setup:
        run("setup", office.folder, "--roll", tmp_path / "roll.csv", "--candidates", tmp_path / "lists.csv")
    else:
        succeed("lists", "import", office.folder, tmp_path / "lists.csv", "--yes")
        succeed("roll", "import", office.folder, tmp_path / "roll.csv")
    assert (votes(office), office.draft.options[0].candidates[0].name, is_open(office)) == (
        total,
        head,
        False,
    )
    assert (shown[0], "[C] Nombre de mandats: 12, 40, 7, …" in shown) == ("None of them", True)


@pytest.mark.parametrize(
    ("entry", "electors"), [("None of them: the hidden rows count", 3), ("The hidden rows", 2)]
)
def test_terminal_asks_about_hidden_rows(
    office: Office, tmp_path: Path, monkeypatch, entry, electors
) -> None:
    book = Workbook()
    for row in (("Number", "Name"), (100, "Ada Roy"), (101, "Bo Duc"), (102, "Cy Lys")):
        book.active.append(row)
    book.active.row_dimensions[3].hidden = True
    book.save(file := tmp_path / "roll.xlsx")
    answer(monkeypatch, entry)
    succeed("roll", "import", office.folder, file)
    assert len(office.voters()) == electors


def test_terminal_leaves_people_out_by_a_value(office: Office, tmp_path: Path, monkeypatch) -> None:
    (tmp_path / "roll.csv").write_text(
        "Number,Name,Can vote\n100,Ada Roy,yes\n101,Bo Duc,no\n102,Cy Lys,yes\n"
    )
    answer(monkeypatch, "[C]", "Leave some")
    succeed("roll", "import", office.folder, tmp_path / "roll.csv")
    assert [voter.name for voter in office.voters()] == ["Ada Roy", "Cy Lys"]


def test_terminal_says_what_to_do_about_a_column_that_it_cannot_use(
    office: Office, tmp_path: Path, monkeypatch
) -> None:
    (tmp_path / "lists.csv").write_text("List,Slot,Name\nAvenir,B,Ada Roy\nAvenir,A,Bo Duc\n")
    answer(monkeypatch, "[B]", "Something else")
    assert "add a column “position”" in " ".join(
        refused("lists", "import", office.folder, tmp_path / "lists.csv").split()
    )


@pytest.mark.usefixtures("site")
@pytest.mark.parametrize("source", ["roll", "candidates"])
def test_folder_with_a_stored_question_is_not_hosted(office: Office, tmp_path: Path, source: str) -> None:
    succeed("roll", "import", office.folder, tmp_path / "roll.csv", "--ignore-other-columns")
    store_question(office, source)
    assert "[BOX-24]" in refused("host", office.folder, URL)


@pytest.mark.parametrize(
    ("options", "total", "head"),
    [
        (["--column=weight=C", "--column=position=List position"], 62, "Bo Duc"),
        (["--column=weight=C", "--ignore-other-columns"], 62, "Ada Roy"),
        (["--ignore-other-columns"], 4, "Ada Roy"),
    ],
)
def test_setup_takes_the_answers_as_options(office: Office, tmp_path: Path, options, total, head) -> None:
    files = ("--roll", tmp_path / "roll.csv", "--candidates", tmp_path / "lists.csv")
    run("setup", office.folder, *files, *options)
    assert (votes(office), office.draft.options[0].candidates[0].name) == (total, head)
    assert not is_open(office)


@pytest.mark.parametrize("option", ["--column=name=B", "--column=position=B"])
def test_setup_refuses_a_column_of_no_given_table(office: Office, tmp_path: Path, option: str) -> None:
    said = run("setup", office.folder, "--roll", tmp_path / "roll.csv", option)
    assert (said.exit_code, office.voters()) == (2, [])
    assert "--column takes" in said.output


def test_status_tells_of_a_stored_question(office: Office, tmp_path: Path) -> None:
    office.import_roll([{"voter_id": "A"}])
    store_question(office, "roll")
    assert "import's question" in run("status", office.folder).output
    succeed("roll", "import", office.folder, tmp_path / "roll.csv", "--ignore-other-columns")
    assert "import's question" not in run("status", office.folder).output
