# SPDX-License-Identifier: GPL-3.0-or-later
"""The `evote share` commands: show, check, recode, destroy and status."""

from __future__ import annotations

import json
import re
import shutil

import pytest

from evote._core.manifest.regime import REGIMES
from evote._core.record.key_share import ShareCheck, ShareDestruction, sign_statement
from evote.keys.share_encryption import open_key_share
from evote.office.ceremony.share_files import read_share_file
from evote.storage.election.trustee_inbox import inbox_folder, post
from support.simulator import dealt

from .conftest import code_of, contents, on_both_terminals, run, share_options, succeed, write_codes


@on_both_terminals()
def test_changing_activation_code_offers_random_one_and_clears_it_from_screen(terminal, at, tmp_path) -> None:
    """KEY-13"""
    share = at("ready") / "shares" / "moreau.share"
    holder = terminal(
        tmp_path, "share", "recode", share, "--code-file", share.with_suffix(".code"), term="xterm"
    )
    holder.see("A random code is best: just press Enter to get one")
    holder.answer_hidden("New activation code for Philippe Moreau", "")
    holder.answer("see the screen? (yes/no)", "")
    holder.answer("see the screen? (yes/no)", "yes")
    holder.see("\x1b[?1049h")  # a screen of its own
    holder.see("Code for Philippe Moreau:")
    holder.see("Write it down")
    code = re.search(r"(?:[a-z]{4} ){3}[a-z]{4}", holder.text)[0]
    holder.type()
    holder.see("\x1b[?1049l")
    holder.answer_hidden("Type it again:", code)
    assert holder.end() == 0
    assert holder.text.count(code) == 1
    open_key_share(dealt()[0].record, read_share_file(share), code)


def test_share_show_names_trustee_without_activation_code(at) -> None:
    said = succeed("share", "show", at("ready") / "shares" / "moreau.share")
    assert "Philippe Moreau (delegate)" in said
    assert code_of("moreau") not in said


def test_key_share_opens_only_with_new_activation_code_after_change(at, tmp_path) -> None:
    folder = at("sealed")
    share, old = folder / "shares" / "moreau.share", folder / "shares" / "moreau.code"
    (tmp_path / "new").write_text("a code that is new\n")
    succeed("share", "recode", share, "--code-file", old, "--new-code-file", tmp_path / "new")
    refused = run("share", "check", folder, "--share", share, "--code-file", old)
    assert (refused.exit_code, "[KEY-9]" in refused.stderr) == (1, True)
    assert "opens" in succeed("share", "check", folder, "--share", share, "--code-file", tmp_path / "new")


@pytest.mark.parametrize("stage", ["sealed", "opened", "voted", "closed"])
def test_key_share_check_works_at_every_stage_after_sealing(at, stage: str) -> None:
    folder = at(stage)
    shutil.rmtree(folder / "inbox", ignore_errors=True)
    state = json.loads(succeed("share", "status", folder, "--json"))
    assert state == {"checked": {}, "destroyed": [], "possible": True, "shown": False}
    for number, trustee in enumerate(("garnier", "moreau", "petit"), 1):
        assert "is the sealed one" in succeed("share", "check", folder, *share_options(folder, trustee))
        state = json.loads(succeed("share", "status", folder, "--json"))
        assert len(state["checked"]) == number
        assert state["shown"] == (number == 3)
    assert "A lawful quorum of shares has been checked" in succeed("share", "status", folder)


def test_ceremony_check_after_sealing_records_key_share_as_checked(at) -> None:
    """The same command at any time; `evote status` says what the statements show."""
    folder = at("opened")
    shutil.rmtree(folder / "inbox", ignore_errors=True)
    assert "0 shares checked" in succeed("status", folder)
    succeed("ceremony", "check", folder, *share_options(folder, "moreau"))
    assert (inbox_folder(folder, "moreau") / "checked.json").is_file()
    assert "1 share checked" in succeed("status", folder)


def test_share_check_rejects_key_share_of_key_regenerated_after_sealing(at, tmp_path) -> None:
    folder = at("sealed")
    codes = write_codes(tmp_path / "codes")
    succeed("ceremony", "deal", folder, "--out", tmp_path / "again", "--codes", codes, "--again")
    share = tmp_path / "again" / "moreau.share"
    refused = run(
        "share", "check", folder, "--share", share, "--code-file", folder / "shares" / "moreau.code"
    )
    assert (refused.exit_code, "[KEY-8]" in refused.stderr) == (1, True)
    assert not (inbox_folder(folder, "moreau") / "checked.json").exists()


def test_share_status_ignores_forged_or_misfiled_key_share_check_statements(at) -> None:
    """A statement of another trustee's key, of another election, or filed under another name is as good as none."""
    folder = at("sealed")
    succeed("share", "check", folder, *share_options(folder, "moreau"))
    right = ShareCheck.from_bytes((inbox_folder(folder, "moreau") / "checked.json").read_bytes())
    petit = dealt()[1]["petit"].signing_key
    forged = sign_statement(right.replace(time=right.time + 1, signature=b""), petit)
    other = right.replace(election=bytes(32), trustee="petit", signature=b"")
    post(folder, "moreau", "checked.json", forged)
    post(folder, "petit", "checked.json", sign_statement(other, petit))
    post(folder, "roux", "checked.json", right)
    assert json.loads(succeed("share", "status", folder, "--json"))["checked"] == {}
    post(folder, "moreau", "checked.json", right)
    assert list(json.loads(succeed("share", "status", folder, "--json"))["checked"]) == ["moreau"]


def test_share_status_exits_with_1_when_too_few_key_shares_remain_to_decrypt(at) -> None:
    """Both of the bureau or three of four delegates gone, and no count is possible; statements of others do not matter."""
    folder = at("sealed")
    election = bytes.fromhex(json.loads(succeed("status", folder, "--json"))["election"])

    def destroy(trustee: str) -> None:
        bare = ShareDestruction.make(
            election=election, trustee=trustee, time=1, method="by-hand", signature=b""
        )
        post(folder, trustee, "destroyed.json", sign_statement(bare, dealt()[1][trustee].signing_key))

    destroy("lefevre")
    assert json.loads(succeed("share", "status", folder, "--json"))["possible"]
    destroy("garnier")
    gone = run("share", "status", folder)
    assert gone.exit_code == 1
    assert "No lawful quorum" in gone.stdout


@pytest.mark.e2e
@pytest.mark.parametrize("by_hand", [False, True])
def test_share_destroy_after_tally_records_destruction(at, by_hand: bool) -> None:
    folder = at("ended")
    succeed("share", "destroy", folder, *share_options(folder, "moreau"), *["--by-hand"] * by_hand)
    statement = ShareDestruction.from_bytes((inbox_folder(folder, "moreau") / "destroyed.json").read_bytes())
    assert (statement.trustee, statement.method) == ("moreau", "by-hand" if by_hand else "overwritten")
    assert (folder / "shares" / "moreau.share").exists() == by_hand
    assert json.loads(succeed("share", "status", folder, "--json"))["destroyed"] == ["moreau"]


@pytest.mark.parametrize("stage", ["opened", "quorum"])
def test_share_destroy_is_rejected_before_tally_finishes(at, stage: str) -> None:
    folder = at(stage)
    before = contents(folder)
    refused = run("share", "destroy", folder, *share_options(folder, "moreau"))
    assert (refused.exit_code, "[KEY-12]" in refused.stderr) == (1, True)
    assert contents(folder) == before


def test_damaged_share_is_declared_destroyed_as_the_organisers_word_only(at) -> None:
    folder = at("ended")
    (folder / "shares" / "moreau.share").write_bytes(b"damaged")
    refused = run("share", "destroy", folder, *share_options(folder, "moreau"), "--by-hand")
    assert refused.exit_code != 0
    assert "--done share:TRUSTEE" in refused.output
    assert "share:moreau" in run("purge", folder, "--done", "share:TRUSTEE").stderr
    words = "declared destroyed by Ada Roy, without its trustee's signature"
    assert f"moreau: {words}" in succeed("purge", folder, "--done", "share:moreau", "--actor", "Ada Roy")
    assert f"Moreau (delegate): {words}" in succeed("share", "status", folder)
    assert json.loads(succeed("share", "status", folder, "--json"))["destroyed"] == []


def test_share_destroy_is_rejected_during_a_hold(at) -> None:
    folder = at("ended")
    assert "tell the trustees to keep their shares" in succeed("purge", folder, "--hold", "Case 12")
    before = contents(folder)
    refused = run("share", "destroy", folder, *share_options(folder, "moreau"))
    assert (refused.exit_code, "Case 12" in refused.stderr, "[ARC-5]" in refused.stderr) == (1, True, True)
    assert contents(folder) == before


@pytest.mark.parametrize("regime", ["own-rules", "fr-works-council"])
def test_advice_to_keep_a_share_comes_before_the_code_is_asked_for(at, monkeypatch, regime: str) -> None:
    """MAN-21"""
    folder = at("ended")
    monkeypatch.setattr("evote.office.wizard.share_operations.regime_of", lambda _: REGIMES[regime])
    (wrong := folder / "wrong.code").write_text("not the activation code")
    share = folder / "shares" / "moreau.share"
    stopped = run("share", "destroy", folder, "--share", share, "--code-file", wrong)
    assert ("R2314-17" in stopped.output, share.exists()) == (regime == "fr-works-council", True)
