# SPDX-License-Identifier: GPL-3.0-or-later
"""The file that says which of a vote's messages have been delivered."""

from __future__ import annotations

import json
from pathlib import Path
from unittest.mock import patch

import pytest

from evote.phrases import Phrase
from evote.web._hosting import deliveries as module
from evote.web._hosting.deliveries import Deliveries
from evote.web._hosting.notifications import Message
from evote.web._hosting.outbox import Outbox


def event(key: str) -> Message:
    return Message(key, "result", Phrase("News."), is_event=True)


def loaded(folder: Path) -> Deliveries:
    deliveries = Deliveries(folder)
    assert deliveries.load()
    return deliveries


@pytest.fixture
def file(tmp_path: Path) -> Path:
    """A file of one line, as releases have stored it."""
    (tmp_path / "private").mkdir()
    file = tmp_path / "private/notified.json"
    file.write_text('["0f", {"begun": [0, true, 0, true], "old": [0, true, 0, true]}]')
    return file


def test_many_messages_rewrite_the_file_once(tmp_path: Path, file: Path) -> None:
    deliveries = loaded(tmp_path)
    messages = [event(str(number)) for number in range(30)]
    with (
        patch.object(module, "read_bounded", wraps=module.read_bounded) as read,
        patch.object(module, "write_durably", wraps=module.write_durably) as write,
    ):
        Outbox(lambda: 0).deliver(deliveries, messages, lambda *_: True, in_background=False)
    assert (read.call_count, write.call_count) == (0, 1)
    assert json.loads(file.read_text())[1].keys() == {"begun", "old", *(one.key for one in messages)}


def test_crash_loses_only_the_note_that_it_tears(tmp_path: Path, file: Path) -> None:
    first = loaded(tmp_path)
    for key in ("kept", "torn"):
        first.note(event(key), 0)
    file.write_bytes(file.read_bytes()[:-5])
    loaded(tmp_path).note(event("later"), 0)

    last = loaded(tmp_path)
    assert last.told_keys() == {"begun", "old", "kept", "later"}
    last.save()
    assert json.loads(file.read_text())[1].keys() == last.told_keys()


def test_note_keeps_what_another_process_has_noted(tmp_path: Path, file: Path) -> None:
    one, other = loaded(tmp_path), loaded(tmp_path)
    other.note(event("theirs"), 0)
    one.note(event("ours"), 0)
    one.save()
    assert json.loads(file.read_text())[1].keys() == {"begun", "old", "theirs", "ours"}


def test_note_does_not_reach_a_new_vote_of_the_same_name(tmp_path: Path, file: Path) -> None:
    former = loaded(tmp_path)
    file.unlink()
    Deliveries(tmp_path).begin({})
    former.note(event("result"), 0)
    assert loaded(tmp_path).told_keys() == {"begun"}


@pytest.mark.parametrize("is_last_noted", [True, False], ids=["delivered", "raised"])
def test_earlier_notes_of_a_run_do_not_reach_a_new_vote(tmp_path: Path, file: Path, is_last_noted) -> None:
    former = loaded(tmp_path)
    former.note(event("result"), 0)
    file.unlink()
    Deliveries(tmp_path).begin({})
    if is_last_noted:
        former.note(event("last"), 0)
    former.save()
    assert loaded(tmp_path).told_keys() == {"begun"}


def test_erased_file_is_not_written_again_to_merge_its_lines(tmp_path: Path, file: Path) -> None:
    deliveries = loaded(tmp_path)
    deliveries.note(event("result"), 0)
    file.unlink()
    deliveries.save()
    assert not file.exists()


def test_torn_line_is_removed_although_nothing_is_new(tmp_path: Path, file: Path) -> None:
    file.write_bytes(file.read_bytes() + b'\n{"to')
    loaded(tmp_path).save()
    assert json.loads(file.read_text())[1].keys() == {"begun", "old"}
