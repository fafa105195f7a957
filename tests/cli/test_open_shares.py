# SPDX-License-Identifier: GPL-3.0-or-later
"""One entry of a code for a pair of acts on a shared machine, and when a share is closed again."""

from __future__ import annotations

import gc
import shutil
import time
from pathlib import Path
from types import SimpleNamespace

import pytest
import time_machine

from evote.office.ceremony.share_locations import remember_share_locations
from evote.office.trustee.api import Trustee
from evote.office.wizard import open_shares
from evote.storage.election.unsealed_key_record_reader import read_keys
from support.terminal import BaseTerminal

from .conftest import TRUSTEES, code_of, on_a_real_terminal

QUORUM = {"lefevre": "Anne Lefèvre", "moreau": "Philippe Moreau", "petit": "Claire Petit"}
DECRYPT = "your share is still open. Do you wish to decrypt this ballot box now? (yes/no)"


def open_in_memory(folder: Path) -> int:
    gc.collect()
    return sum(type(one) is Trustee and one.file.is_relative_to(folder) for one in gc.get_objects())


@pytest.fixture
def closed(at, terminal, tmp_path: Path) -> BaseTerminal:
    """A session whose trustees have signed the closing, and which asks for receipts."""
    folder = at("voted")
    files = {trustee: tmp_path / trustee / f"{trustee}.share" for trustee in TRUSTEES}
    for file in files.values():
        file.parent.mkdir()
        (folder / "shares" / file.name).rename(file)
    remember_share_locations(folder, read_keys(folder), files)
    person = terminal(folder, "tally", folder, environment={"EVOTE_STATE_HOME": str(tmp_path / "state")})
    person.answer("(yes/no)", "yes")
    person.see("your share stays open for up to 15 minutes")
    person.answer("to use this one? (yes/no)", "yes")
    for trustee, name in QUORUM.items():
        person.answer_hidden(f"Activation code for {name} (hidden):", code_of(trustee))
    return person


def give_no_receipts(person: BaseTerminal) -> None:
    person.answer("just press Enter. >", "")


def test_one_entry_closes_and_decrypts_and_the_minutes_need_another(closed, tmp_path) -> None:
    give_no_receipts(closed)
    for left, name in enumerate(reversed(QUORUM.values())):
        closed.see(f"{name}, {DECRYPT}")
        assert open_in_memory(tmp_path) == 3 - left
        closed.type("yes")
    closed.answer("in the minutes? (yes/no)", "no")
    closed.see("Activation code for Anne Lefèvre (hidden):")
    assert open_in_memory(tmp_path) == 0
    assert len(list(tmp_path.glob("*/*.served"))) == 3
    assert "Plug in" not in closed.text
    assert "root" not in closed.text


def test_second_act_needs_the_stick_with_its_memory(closed, tmp_path) -> None:
    (tmp_path / "petit").rename(tmp_path / "pocket")
    give_no_receipts(closed)
    closed.see("Plug in your USB stick")
    closed.answer(DECRYPT, "yes")
    closed.answer("Share file of Claire Petit:", str(tmp_path / "pocket"))
    closed.see("Claire Petit (delegate) has decrypted")
    assert list(tmp_path.glob("pocket/*.served"))
    assert not (tmp_path / "petit").exists()


def say_no(person: BaseTerminal, _: Path) -> None:
    give_no_receipts(person)
    person.answer(DECRYPT, "no")
    person.see("(hidden):")


def meet_a_failure(person: BaseTerminal, place: Path) -> None:
    shutil.copy(place / "roux" / "roux.share", place / "petit" / "petit.share")
    give_no_receipts(person)
    person.answer(DECRYPT, "yes")
    person.answer("Share file of Claire Petit:", "")
    person.see("is the share file of Samir Roux")
    person.see("Your choice (number):")


def press_control_c(person: BaseTerminal, _: Path) -> None:
    person.see("just press Enter. >")
    person.press_control_c()
    assert person.end() == 1


@pytest.mark.parametrize("interrupt", [say_no, meet_a_failure, press_control_c])
def test_any_interruption_closes_every_share(closed, tmp_path, interrupt) -> None:
    interrupt(closed, tmp_path)
    assert open_in_memory(tmp_path) == 0
    assert "has decrypted" not in closed.text


def test_share_of_a_machine_that_slept_is_not_used(closed) -> None:
    give_no_receipts(closed)
    closed.see(DECRYPT)
    with time_machine.travel(time.time() + 16 * 60):
        closed.type("yes")
        closed.see("its code is needed again")
        closed.see("(hidden):")
    assert "has decrypted" not in closed.text


def test_share_is_closed_when_its_time_is_up(monkeypatch, request, tmp_path) -> None:
    due = []

    def timer(seconds, function, arguments):
        due.append((seconds, function, arguments))
        return SimpleNamespace(start=list, cancel=list)

    monkeypatch.setattr(open_shares, "Timer", timer)
    request.getfixturevalue("closed").see("just press Enter.")
    assert [seconds for seconds, _, _ in due] == [15 * 60] * 3
    for _, function, arguments in due:
        function(*arguments)
    assert open_in_memory(tmp_path) == 0


@pytest.mark.e2e
@on_a_real_terminal
def test_control_z_closes_every_share(closed) -> None:
    give_no_receipts(closed)
    closed.see(DECRYPT)
    closed.press_control_z()  # no shell has the job, so the system does not stop it
    closed.type("yes")
    closed.see("its code is needed again")


@pytest.mark.parametrize(
    ("act", "manifest", "duty"),
    [
        ("seal", {"opens": 100}, "open"),
        ("seal", {"opens": 101}, ""),
        ("seal", {"opens": 101, "mode": "TEST"}, "open"),
        ("close", {}, "decrypt"),
        ("close", {"checking_minutes": 60}, ""),
        ("close", {"paper": object()}, ""),
        ("close", {"is_distributed": True}, ""),
        *((act, {}, "") for act in ("open", "amend-1", "paper-1", "minutes", "decrypt")),
    ],
)
def test_share_stays_open_only_for_a_duty_that_follows_at_once(act: str, manifest: dict, duty: str) -> None:
    fields = {"mode": "REAL", "checking_minutes": None, "paper": None, "opens": 0} | manifest
    task = SimpleNamespace(
        _facts=SimpleNamespace(name=act, place="office", clock=lambda: 100),
        election=SimpleNamespace(
            manifest=SimpleNamespace(**fields, timetable=SimpleNamespace(**fields)),
            keys=SimpleNamespace(is_distributed="is_distributed" in fields),
        ),
    )
    assert open_shares.second_duty(task) == ""
    with open_shares.keeping_shares_open():
        assert open_shares.second_duty(task) == duty
