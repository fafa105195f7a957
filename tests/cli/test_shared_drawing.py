# SPDX-License-Identifier: GPL-3.0-or-later
"""One draw for all contests that have the same lists (LOT-9), in the session and by command."""

from __future__ import annotations

from itertools import count
from pathlib import Path
from unittest.mock import patch

import pytest

from evote.errors import StateError
from evote.office.lots.manual_drawing_correction import correct_drawing
from evote.office.setup.candidate_list_editing import drawing_tables
from evote.office.setup.election_folder_creation import create_election_folder
from evote.office.wizard.lot_drawing_steps import run_drawings
from evote.office.wizard.manual_lots import correction_menu
from evote.office.wizard.runner import QuitSession
from evote.storage.election.manifest_draft_file import read_draft, write_draft
from evote.verify.lot_drawing_summary import describe_drawings
from support.simulator import contest, draft

from .conftest import succeed
from .scripted_answers import answering

SECRETS = ("Each participant", "Anne, Samir", "x", "x", "y", "y", "x", "y")
HAT = ("Lots were drawn", "Anne", "A hat.")


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Contests of three, five and five lists. The salts are fixed, and so are the orders."""
    salts = count()
    monkeypatch.setattr("evote.office.lots.commit_reveal.DrawingTable._ensure_salt", _fixed_salt(salts))
    contests = (contest("one", 3), contest("two", 5), contest("three", 5))
    create_election_folder(tmp_path / "e", draft(contests))
    return tmp_path / "e"


def _fixed_salt(salts: count):
    from evote.office.lots.in_progress_drawing_files import SavedSalt

    def keep(table, number: int, name: str) -> bytes:
        salt = next(salts).to_bytes(32)
        table._files.keep_salt(SavedSalt.make(subject=table.subject, attempt=number, name=name, salt=salt))
        return salt

    return keep


def orders(folder: Path) -> list[str]:
    return ["".join(one.ids) for one in read_draft(folder).questions.values()]


def assert_one_order(folder: Path) -> None:
    few, first, second = orders(folder)
    assert (second, few) == (first, first.replace("d", "").replace("e", ""))
    assert len(read_draft(folder).drawings) == 3


def hold(folder: Path, *answers: str) -> str:
    with answering(*answers) as seen:
        run_drawings(folder, drawing_tables(folder, ()))
    return seen.text


def test_one_drawing_of_lots_orders_all_contests_with_same_lists_and_is_reported_as_shared(
    folder: Path,
) -> None:
    assert "List a, List b, List c, in " in hold(folder, *SECRETS)
    assert_one_order(folder)
    few, source, copy = drawings = read_draft(folder).drawings
    assert [one.method for one in drawings] == ["by-hand", "commit-reveal", "by-hand"]
    told = " ".join(map(str, describe_drawings(drawings)))
    assert "The lists of three are in the order drawn for two" in told
    assert "by hand" not in told
    for forged in ([few, copy], [source, copy.replace(order=copy.order[::-1])]):
        assert "no drawing here gives that order" in " ".join(map(str, describe_drawings(forged)))
    assert correction_menu(folder, [one.subject for one in drawings], "bea") == []
    with pytest.raises(StateError) as refusal:
        correct_drawing(folder, copy.subject, copy.order[::-1], "Why not.", actor="bea", language="en")
    assert refusal.value.check == "LOT-6"


def test_correcting_shared_manual_drawing_of_lots_reorders_lists_in_all_contests(folder: Path) -> None:
    hold(folder, *HAT, "List e", "List c", "List a", "List d", "yes")
    assert orders(folder) == ["cab", "ecadb", "ecadb"]
    ((_, correct),) = correction_menu(folder, [one.subject for one in read_draft(folder).drawings], "bea")
    with answering("1", "Misread.", "List b", "List c", "List d", "List e", "yes"):
        correct()
    assert orders(folder) == ["bca", "bcdea", "bcdea"]


def test_wizard_can_draw_list_order_separately_per_contest(folder: Path) -> None:
    hold(folder, "Draw a separate order", *SECRETS)
    assert [one.method for one in read_draft(folder).drawings] == 3 * ["commit-reveal"]


def test_shared_list_order_drawing_resumes_after_pause(folder: Path) -> None:
    with pytest.raises(QuitSession):
        hold(folder, "Each participant", "Anne", "x", "x", "Later")
    others = ("Somebody commits", "Samir", "y", "y", "Everyone has")
    hold(folder, *others, "Anne reveals", "x", "Samir reveals", "y")
    assert_one_order(folder)


def test_mistyped_secret_is_asked_for_again_at_once(folder: Path) -> None:
    assert "[LOT-3]" in hold(folder, *SECRETS[:-2], "mistyped", "x", "y")
    assert_one_order(folder)


def test_forgotten_secret_leads_to_the_menu_that_can_void_the_attempt(folder: Path) -> None:
    with pytest.raises(QuitSession):
        hold(folder, *SECRETS[:-2], "a", "b", "c", "Somebody will not reveal", "no", "Later")
    hold(folder, "Anne reveals", "mistyped", "x", "Samir reveals", "y")
    assert_one_order(folder)


def test_copying_drawn_list_order_leaves_out_contest_with_own_drawing_in_progress(folder: Path) -> None:
    (words := folder / "words").write_text("")
    for name in ("Anne", "Samir"):
        succeed("draw", "commit", folder, "--contest", "two", "--participant", name, "--phrase-file", words)
    succeed("draw", "announce", folder)
    for name in ("Anne", "Samir"):
        succeed("draw", "reveal", folder, "--participant", name)
    drawing_tables(folder, ["one"])[0].commit("Anne", "")
    succeed("draw", "finish", folder, "--contest", "two", "--same-order")
    two, three = read_draft(folder).drawings
    assert (two.order, three.subject.contest) == (three.order, "three")


def test_manual_drawing_of_lots_can_apply_one_order_to_contests_with_same_lists(folder: Path) -> None:
    succeed(
        "draw",
        "by-hand",
        folder,
        "--contest",
        "two",
        "--order",
        "e,c,a,d,b",
        "--witness",
        "A",
        "--same-order",
    )
    assert orders(folder) == ["cab", "ecadb", "ecadb"]


ONE_ORDER = ("--contest", "two", "--order", "e,c,a,d,b", "--witness", "A", "--same-order")
WRITE_DRAFT = "evote.office.setup.candidate_list_editing.write_draft"


def test_draft_is_not_written_again_for_each_contest(folder: Path) -> None:
    with patch(WRITE_DRAFT, side_effect=write_draft) as writing:
        succeed("draw", "by-hand", folder, *ONE_ORDER)
    assert writing.call_count == 2  # the copies, and their source


def test_interrupted_copying_of_an_order_is_completed_by_the_same_command(folder: Path) -> None:
    with patch(WRITE_DRAFT):
        succeed("draw", "by-hand", folder, *ONE_ORDER)
    succeed("draw", "by-hand", folder, *ONE_ORDER)
    assert orders(folder) == ["cab", "ecadb", "ecadb"]
