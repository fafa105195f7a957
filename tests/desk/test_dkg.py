# SPDX-License-Identifier: GPL-3.0-or-later
"""Distributed key generation (DKG) over a relay run by the bureau's desk."""

from __future__ import annotations

import re
import shutil
from contextlib import closing
from pathlib import Path

import pytest

from dkg.trustee_processes import CeremonyProcesses
from evote.office.ceremony.share_files import read_share_file
from evote.office.wizard import dkg_steps
from evote.storage.election.unsealed_key_record_reader import read_keys
from support.desk_client import Laptop
from support.desk_data import HOLDERS
from support.dkg import bureau_of
from support.waiting import DEADLINE, wait_until


@pytest.mark.exhaustive
def test_dkg_completes_over_desk_relay_with_desk_and_cli_trustees(
    at: Laptop, tmp_path: Path, monkeypatch
) -> None:
    """The bureau's pages are the relay, one holder uses the pages of their copy, and two use commands."""
    from voting_site.desk.laptop import wizard_thread

    serving = dkg_steps.serve_relay  # its usual port may be taken
    monkeypatch.setattr(dkg_steps, "serve_relay", lambda relay, *_: serving(relay, "127.0.0.1", 0))
    with closing(CeremonyProcesses(tmp_path, bureau_of(3))) as machines:
        shutil.copytree(machines.office.folder, at.folder / "bureau")
        shutil.copytree(machines.base / "h1" / "election", at.folder / "own")
        assert (
            "With no dealer, you trust that fewer"
            in at.go("elections/bureau/").press("Start the").press("Yes").text
        )
        at.press("Do without a dealer").press("Begin, over the local network")
        assert "could take the key unseen" in at.text
        assert "Holder 1, Holder 2" in at.text
        with monkeypatch.context() as patch:  # the relay asks nothing until the others have joined
            patch.setattr(wizard_thread, "_PROMPT_WAIT_SECONDS", 0)
            at.press("Yes")
        address = wait_until(lambda: re.search(r"joins with this address: (\S+)", at.visit(at.path).text))[1]
        joined = [machines.join(one, "--relay", address) for one in ("h2", "h3")]

        at.go("elections/own/").press("See what is due").press(
            "Join the key generation over the local network"
        )
        at.reply(".button", text=address).press("Holder 1").press("Yes")
        at.reply(".button", **dict.fromkeys(("secret", "again"), HOLDERS["Anne Lefèvre"]))
        assert "Fingerprint of this attempt" in at.text
        at.press("Continue")
        wait_until(lambda: "read them this one" in machines.said("h2"))
        assert re.search(r"read them this one: ([0-9 ]{11})", machines.said("h2"))[1] in at.text
        assert (
            "Switch this machine off"
            in at.press("Yes").press("Yes").fill(path=tmp_path / "h1").press_enter().text
        )
        at.press("Continue")
        assert [one.wait(DEADLINE) for one in joined] == [0, 0]
    assert "Fingerprint of the public key" in at.go("elections/bureau/session/").wait().text
    at.press("Pause the session")
    assert read_share_file(tmp_path / "h1" / "h1.share").header.keys == read_keys(at.office.folder).digest()
    assert not list(at.office.folder.rglob("*.share"))
