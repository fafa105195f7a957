# SPDX-License-Identifier: GPL-3.0-or-later
"""Drawing of lots by commit and reveal: step order, crashes, missing reveals and separate machines."""

from __future__ import annotations

import shutil
from inspect import signature
from pathlib import Path

import pytest

from evote._core.manifest.lot_drawing_model import (
    MAX_ATTEMPTS,
    MAX_PARTICIPANTS,
    DrawingSecret,
    DrawingSubject,
    verify_drawing,
)
from evote.errors import EncodingError, InvalidProposal, ParameterError, StateError
from evote.office.lots import commit_reveal
from evote.office.lots.commit_reveal import DrawingTable
from evote.storage import MemoryStorage, StoragePath
from evote.storage.files import make_folder
from support.forgery import refused
from support.kills import deaths

SUBJECT = DrawingSubject.make(
    purpose="lists", origin="vote.example.org/test", election=b"", contest="one", items=("a", "b", "c")
)


@pytest.fixture
def table(request: pytest.FixtureRequest, tmp_path: Path) -> DrawingTable:
    """A drawing at an office: on the disk for the tests that name `tmp_path`, otherwise in memory."""
    on_disk = "tmp_path" in signature(request.function).parameters
    folder = tmp_path / "election" if on_disk else StoragePath(MemoryStorage())
    make_folder(folder / "private")
    return DrawingTable(folder, SUBJECT)


def commit(table: DrawingTable, *names: str) -> DrawingTable:
    for name in names:
        table.commit(name, f"words of {name}")
    return table


def reveal(table: DrawingTable, *names: str) -> DrawingTable:
    for name in names:
        table.reveal(name, f"words of {name}")
    return table


def test_drawing_of_lots_with_three_participants_verifies(table: DrawingTable) -> None:
    commit(table, "Bea", "Ada", "Cyd")
    assert table.state().committed == ("Ada", "Bea", "Cyd")
    announced, _ = table.announce()
    assert [one.name for one in announced.participants] == ["Ada", "Bea", "Cyd"]
    reveal(table, "Cyd", "Ada")
    assert table.state().missing == ("Bea",)
    reveal(table, "Bea")
    drawing = table.finish()
    verify_drawing(drawing, SUBJECT)
    assert table.drawn() == drawing == table.finish()
    assert announced.announced_digest() == SUBJECT.commitments_digest(1, drawing.attempts[0].participants)


def test_lot_drawing_commitment_leaks_no_secret_before_reveal(table: DrawingTable, tmp_path: Path) -> None:
    table.commit("Ada", "words of Ada")
    salt = table._files.salt(1, "Ada")
    assert salt is not None
    public = tmp_path / "election" / "draws"
    for path in public.rglob("*"):
        if path.is_file():
            assert b"words" not in path.read_bytes()
            assert salt.to_bytes()[-50:] not in path.read_bytes()
    private = tmp_path / "election" / "private"
    kept = list(private.rglob("*.json"))
    assert [path.stat().st_mode & 0o777 for path in kept] == [0o600]
    assert b"words" not in kept[0].read_bytes()


def test_lot_drawing_participant_cannot_commit_twice(table: DrawingTable) -> None:
    commit(table, "Ada")
    for name in ("Ada", " Ada "):
        with refused(StateError, "LOT-6", "Ada"):
            table.commit(name, "other words")
        with refused(StateError, "LOT-6", "Ada"):
            table.verify_open(name)


def test_lot_drawing_accepts_at_most_fifty_participants(table: DrawingTable) -> None:
    people = [f"Person {number:02}" for number in range(MAX_PARTICIPANTS)]
    commit(table, *people)
    with refused(StateError, "LOT-6"):
        commit(table, "Somebody Else")
    table.announce()
    verify_drawing(reveal(table, *people).finish(), SUBJECT)


def test_lot_drawing_with_single_participant_cannot_be_announced(table: DrawingTable) -> None:
    commit(table, "Ada")
    with refused(StateError, "LOT-6"):
        table.announce()
    commit(table, "Bea").announce()


def test_lot_drawing_reveal_before_announcement_is_rejected(table: DrawingTable) -> None:
    commit(table, "Ada", "Bea")
    with refused(StateError, "LOT-6"):
        reveal(table, "Ada")
    with refused(StateError, "LOT-6"):
        table.finish()
    with refused(StateError, "LOT-6"):
        table.declare_void()
    table.announce()
    reveal(table, "Ada")


def test_joining_lot_drawing_after_announcement_is_rejected(table: DrawingTable) -> None:
    announced, _ = commit(table, "Ada", "Bea").announce()
    with refused(StateError, "LOT-6"):
        commit(table, "Cyd")
    with refused(StateError, "LOT-6", "Cyd"):
        reveal(table, "Cyd")
    assert table.announce()[0] == announced


def test_lot_drawing_reveal_rejects_wrong_passphrase_and_allows_retry(table: DrawingTable) -> None:
    commit(table, "Ada", "Bea").announce()
    for words in ("", "Words of Ada", "words of Bea"):
        with refused(ParameterError, "LOT-3", "Ada"):
            table.reveal("Ada", words)
    reveal(table, "Ada", "Bea")
    verify_drawing(table.finish(), SUBJECT)


def test_voided_lot_drawing_names_participants_who_did_not_reveal_and_restarts(table: DrawingTable) -> None:
    commit(table, "Ada", "Bea", "Cyd").announce()
    reveal(table, "Ada")
    with refused(StateError, "LOT-6", "Bea, Cyd"):
        table.finish()
    assert table.declare_void() == ("Bea", "Cyd")
    with refused(StateError, "LOT-6", "Ada"):  # the salt of the first attempt serves no second one
        reveal(table, "Ada")
    commit(table, "Ada", "Bea").announce()
    reveal(table, "Ada", "Bea")
    drawing = table.finish()
    verify_drawing(drawing, SUBJECT)
    assert [[one.name for one in a.participants if not one.revealed] for a in drawing.attempts] == [
        ["Bea", "Cyd"],
        [],
    ]


def test_fully_revealed_lot_drawing_cannot_be_voided(table: DrawingTable) -> None:
    reveal(table_announced(table), "Ada", "Bea")
    with refused(StateError, "LOT-6"):
        table.declare_void()
    table.finish()
    with refused(StateError, "LOT-6"):
        table.declare_void()


def table_announced(table: DrawingTable) -> DrawingTable:
    commit(table, "Ada", "Bea").announce()
    return table


def test_finished_lot_drawing_cannot_be_redone(table: DrawingTable) -> None:
    reveal(table_announced(table), "Ada", "Bea")
    drawing = table.finish()
    with refused(StateError, "LOT-6"):
        commit(table, "Cyd")
    with refused(StateError, "LOT-6"):
        table.announce()
    with refused(StateError, "LOT-6"):
        table.draw_by_hand(("a", "b", "c"), ("Anne",), "")
    assert table.drawn() == drawing


def test_only_manual_lot_drawing_is_allowed_after_twenty_void_attempts(table: DrawingTable) -> None:
    for _ in range(MAX_ATTEMPTS):
        table_announced(table).declare_void()
    with refused(StateError, "LOT-6"):
        commit(table, "Ada")
    drawing = table.draw_by_hand(("c", "a", "b"), ("Anne", "Paul"), "from a hat")
    verify_drawing(drawing, SUBJECT)
    assert len(drawing.attempts) == MAX_ATTEMPTS


def test_manual_lot_drawing_requires_full_order_and_witness_and_is_final(table: DrawingTable) -> None:
    with refused(InvalidProposal, "LOT-1", "one"):
        table.draw_by_hand(("c", "a"), ("Anne",), "")
    with refused(InvalidProposal, "LOT-5", "one"):
        table.draw_by_hand(("c", "a", "b"), (), "")
    drawing = table.draw_by_hand(("c", "a", "b"), ("Anne",), "")
    assert table.draw_by_hand(("c", "a", "b"), ("Anne",), "") == drawing
    with refused(StateError, "LOT-6"):
        table.draw_by_hand(("c", "b", "a"), ("Anne",), "")


def test_manual_lot_drawing_is_rejected_while_announced_attempt_is_pending(table: DrawingTable) -> None:
    table_announced(table)
    with refused(StateError, "LOT-6"):
        table.draw_by_hand(("a", "b", "c"), ("Anne",), "")
    table.declare_void()
    assert len(table.draw_by_hand(("a", "b", "c"), ("Anne",), "").attempts) == 1


# Machines of one's own


def test_lot_drawing_participant_can_commit_and_reveal_from_own_machine(
    table: DrawingTable, tmp_path: Path
) -> None:
    own = DrawingTable(tmp_path / "own", SUBJECT, tmp_path / "ada")
    brought = own.commit("Ada", "mine").read_bytes()
    (salt,) = (path for path in (tmp_path / "ada").rglob("*") if path.is_file())
    assert salt.stat().st_mode & 0o777 == 0o600
    assert not (tmp_path / "own" / "private").exists()
    table.accept(brought)
    table.accept(brought)  # a stick that is read twice
    commit(table, "Bea")
    _, file = table.announce()
    own.accept(file.read_bytes())
    with refused(StateError, "LOT-7"):  # she does not say what she heard
        own.reveal("Ada", "mine")
    table.accept(own.reveal("Ada", "mine", table.announced().announced_digest()).read_bytes())
    reveal(table, "Bea")
    verify_drawing(table.finish(), SUBJECT)


def test_lot_drawing_commitment_outside_office_requires_private_folder_for_salt(tmp_path: Path) -> None:
    own = DrawingTable(tmp_path / "own", SUBJECT)
    with refused(StateError, "LOT-6"):
        own.commit("Ada", "mine")
    DrawingTable(tmp_path / "own", SUBJECT, tmp_path / "ada").commit("Ada", "mine")
    assert not (tmp_path / "own" / "private").exists()


def test_lot_drawing_participant_rejects_announcement_with_substituted_commitment(
    table: DrawingTable, tmp_path: Path
) -> None:
    own = DrawingTable(tmp_path / "own", SUBJECT, tmp_path / "ada")
    own.commit("Ada", "mine")
    commit(table, "Ada", "Bea")  # the bureau's machine lies
    _, file = table.announce()
    with refused(StateError, "LOT-6"):
        own.accept(file.read_bytes())
    with refused(StateError, "LOT-6"):
        own.reveal("Ada", "mine")


def test_lot_drawing_participant_does_not_reveal_to_second_announcement(
    table: DrawingTable, tmp_path: Path
) -> None:
    own = DrawingTable(tmp_path / "own", SUBJECT, tmp_path / "ada")
    table.accept(own.commit("Ada", "mine").read_bytes())
    shutil.copytree(tmp_path / "election", tmp_path / "apart")
    apart = DrawingTable(tmp_path / "apart", SUBJECT)
    first, second = commit(table, "Bea").announce(), commit(apart, "Bea").announce()
    here = own.accept(first[1].read_bytes())
    own.reveal("Ada", "mine", first[0].announced_digest())
    assert own.announced() == here
    next((tmp_path / "own").rglob("announced.json")).write_bytes(second[1].read_bytes())
    for announced, _ in (first, second):
        with refused(StateError, "LOT-7"):
            own.reveal("Ada", "mine", announced.announced_digest())


def test_announced_lot_drawing_cannot_be_restarted_by_deleting_files(
    table: DrawingTable, tmp_path: Path
) -> None:
    reveal(table_announced(table), "Ada")
    announced = table.announced()
    shutil.rmtree(tmp_path / "election" / "draws")
    with refused(StateError, "LOT-6"):
        commit(table, "Cyd")
    with refused(StateError, "LOT-6"):
        table.draw_by_hand(("a", "b", "c"), ("Anne",), "")
    assert table.announce()[0] == announced
    reveal(table, "Ada", "Bea")
    verify_drawing(table.finish(), SUBJECT)


def test_lot_drawing_secret_and_salt_are_hidden_from_repr(table: DrawingTable) -> None:
    commit(table, "Ada")
    kept = table._files.salt(1, "Ada")
    assert kept is not None
    secret = DrawingSecret.make(salt=kept.salt, phrase="words of Ada")
    for shown in (repr(kept), str(kept), repr(secret), str(secret)):
        assert "words of Ada" not in shown
        assert repr(kept.salt) not in shown


def test_lot_drawing_rejects_malformed_foreign_or_late_files(table: DrawingTable, tmp_path: Path) -> None:
    other = DrawingTable(tmp_path / "election", SUBJECT.replace(contest="two"))
    for data in (b"", b"{}", b"\xff" * 100, other.commit("Ada", "").read_bytes()):
        with refused(ParameterError, "LOT-6"):
            table.accept(data)
    copy = DrawingTable(tmp_path / "copy", SUBJECT, tmp_path / "cyd")
    forged = commit(DrawingTable(tmp_path / "away", SUBJECT, tmp_path / "dan"), "Dan", "Eve").announce()[1]
    with refused(StateError, "LOT-6"):  # the bureau alone announces
        table.accept(forged.read_bytes())
    assert not table.state().announced
    late = copy.commit("Cyd", "").read_bytes()
    table_announced(table)
    with refused(StateError, "LOT-6"):
        table.accept(late)
    (tmp_path / "second" / "private").mkdir(parents=True)
    changed = commit(DrawingTable(tmp_path / "second", SUBJECT), "Ada", "Bea")
    file = changed.announce()[1]
    with refused(StateError, "LOT-6"):
        table.accept(file.read_bytes())
    with refused(ParameterError, "LOT-3", "Ada"):
        table.accept(changed.reveal("Ada", "words of Ada").read_bytes())


def test_lot_drawing_reveal_fails_on_machine_without_participants_salt(
    table: DrawingTable, tmp_path: Path
) -> None:
    own = DrawingTable(tmp_path / "election", SUBJECT, tmp_path / "ada")
    own.commit("Ada", "")
    commit(table, "Bea").announce()
    with refused(StateError, "LOT-6", "Ada"):
        table.reveal("Ada", "")
    own.reveal("Ada", "", table.announced().announced_digest())


# Crashes


@pytest.mark.resilience
def test_lot_drawing_recovers_from_kill_at_any_write(tmp_path: Path) -> None:
    """Before, within and after every durable write of a whole drawing; done again, it ends as one drawing of both."""
    source = tmp_path / "source"
    (source / "private").mkdir(parents=True)
    found = deaths("draw", source, tmp_path / "work")
    assert len(found) >= 3 * 8 * 2  # two salts, two commitments, announcement, two revelations, the drawing
    assert all(one["names"] == ["Ada", "Bea"] and one["order"] == ["a", "b", "c"] for one in found)


def test_interrupted_lot_drawing_commitment_is_retried_with_same_salt(
    table: DrawingTable, monkeypatch: pytest.MonkeyPatch
) -> None:
    class PowerCut(BaseException):
        """The machine stops."""

    def cut(*_: object) -> None:
        raise PowerCut

    with monkeypatch.context() as patch:
        patch.setattr(commit_reveal.DrawingFiles, "write_step", cut)
        with pytest.raises(PowerCut):
            commit(table, "Bea")
    salt = table._files.salt(1, "Bea")
    assert salt is not None
    commit(table, "Bea")
    assert table._files.salt(1, "Bea") == salt


def test_damaged_lot_drawing_commitment_file_blocks_announcement(table: DrawingTable, tmp_path: Path) -> None:
    file = table.commit("Ada", "")
    commit(table, "Bea")
    file.write_bytes(file.read_bytes()[:-1])
    with pytest.raises(EncodingError) as caught:
        table.announce()
    assert caught.value.subject == str(file)
    file.unlink()
    commit(table, "Ada").announce()


def test_lot_drawing_continued_in_copied_folder_gives_same_result(
    table: DrawingTable, tmp_path: Path
) -> None:
    reveal(table_announced(table), "Ada")
    shutil.copytree(tmp_path / "election", tmp_path / "copy")
    again = DrawingTable(tmp_path / "copy", SUBJECT)
    assert reveal(again, "Bea").finish() == reveal(table, "Bea").finish()
