# SPDX-License-Identifier: GPL-3.0-or-later
"""A key made without a dealer, over a relay that the bureau's desk runs."""

from __future__ import annotations

import re
import shutil
from contextlib import closing
from pathlib import Path

import pytest

from circle.room import Room
from evote.keys.ceremony import read_keys
from evote.keys.share_file import read_share_file
from evote.sessions import circle
from support.circle import bureau_of
from support.desk_data import HOLDERS
from support.desk_tab import Laptop
from support.waiting import DEADLINE, wait_until


@pytest.mark.e2e
def test_a_circle_on_the_desks(at: Laptop, tmp_path: Path, monkeypatch) -> None:
    """The bureau's pages are the relay, one holder uses the pages of their copy, and two use commands."""
    from voting_site.desk import conversation

    serving = circle.serving  # its usual port may be taken
    monkeypatch.setattr(circle, "serving", lambda relay, *_: serving(relay, "127.0.0.1", 0))
    with closing(Room(tmp_path, bureau_of(3))) as room:
        shutil.copytree(room.office.folder, at.folder / "bureau")
        shutil.copytree(room.base / "h1" / "election", at.folder / "own")
        assert (
            "In a circle no machine ever has it"
            in at.go("elections/bureau/").press("Start the").press("Yes").text
        )
        at.press("Do without a dealer").press("Begin, over the local network")
        assert "could take the key unseen" in at.text
        assert "Holder 1, Holder 2" in at.text
        with monkeypatch.context() as patch:  # the relay asks nothing until the others have joined
            patch.setattr(conversation, "_PATIENCE", 0)
            at.press("Yes")
        address = wait_until(lambda: re.search(r"joins with this address: (\S+)", at.visit(at.path).text))[1]
        joined = [room.join(one, "--relay", address) for one in ("h2", "h3")]

        at.go("elections/own/").press("See what is due").press("Join the circle over the local network")
        at.reply(".button", text=address).press("Yes").press("Holder 1")
        at.reply(".button", **dict.fromkeys(("secret", "again"), HOLDERS["Anne Lefèvre"]))
        assert "Fingerprint of this attempt" in at.text
        assert "Switch this machine off" in at.press("Yes").fill(path=tmp_path / "h1").press_enter().text
        at.press("Continue")
        assert [one.wait(DEADLINE) for one in joined] == [0, 0]
    assert "Fingerprint of the public key" in at.go("elections/bureau/session/").wait().text
    at.press("Pause the session")
    assert read_share_file(tmp_path / "h1" / "h1.share").header.keys == read_keys(at.office.folder).digest()
    assert not list(at.office.folder.rglob("*.share"))
