# SPDX-License-Identifier: GPL-3.0-or-later
"""The key ceremony commands: dealing, activation codes and the drill."""

from __future__ import annotations

import hashlib
import json
import re
import shutil

import pytest

from evote._core.record.keys import DrillShares, KeyRecord
from evote.storage.election.manifest_draft_file import read_draft
from support.honest_server import copy, tree
from support.simulator import dealt

from .conftest import TRUSTEES, code_of, run, share_options, succeed


def codes(folder, text: str = "") -> object:
    path = folder / "codes.tsv"
    path.write_text(text or "".join(f"{trustee}\t{code_of(trustee)}\n" for trustee in TRUSTEES))
    return path


def deal(folder, tmp_path, *more: object, text: str = "", out: str = "out"):
    return run("ceremony", "deal", folder, "--out", tmp_path / out, "--codes", codes(tmp_path, text), *more)


def refused(result, check: str) -> None:
    assert result.exit_code == 1, result.output
    assert result.stderr.startswith("evote: ")
    assert result.stderr.count("\n") == 1
    assert f"[{check}]" in result.stderr


def test_generating_replacement_key_requires_again_flag_and_empty_output_folder(at, tmp_path) -> None:
    folder = at("ready")
    before = (folder / "ceremony" / "keys.json").read_bytes()
    refused(deal(folder, tmp_path), "KEY-8")
    assert deal(folder, tmp_path, "--again").exit_code == 0
    keys = KeyRecord.from_bytes((folder / "ceremony" / "keys.json").read_bytes())
    assert keys.to_bytes() != before
    assert not (folder / "ceremony" / "drill.json").exists()
    shares = tree(tmp_path / "out")
    assert len(shares) == 6
    assert all((tmp_path / "out" / name).stat().st_mode & 0o777 == 0o600 for name in shares)
    refused(deal(folder, tmp_path, "--again"), "KEY-9")
    assert tree(tmp_path / "out") == shares
    assert (folder / "ceremony" / "keys.json").read_bytes() == keys.to_bytes()


@pytest.mark.parametrize("stage", ["opened", "voted", "closed", "ended"])
def test_election_key_generation_is_rejected_after_vote_opens(at, tmp_path, stage: str) -> None:
    folder = at(stage)
    before = tree(folder / "ceremony")
    refused(deal(folder, tmp_path, "--again"), "KEY-8")
    assert tree(folder / "ceremony") == before
    assert not (tmp_path / "out").exists()


def test_election_key_generation_rejects_duplicate_activation_codes(at, tmp_path) -> None:
    folder = at("ready")
    same = "".join(f"{trustee}\tone code for all\n" for trustee in TRUSTEES)
    refused(deal(folder, tmp_path, "--again", text=same), "KEY-9")
    assert not (tmp_path / "out").exists()


def test_opening_vote_is_rejected_when_key_was_regenerated_after_sealing(at, tmp_path) -> None:
    folder = at("sealed")
    assert deal(folder, tmp_path, "--again").exit_code == 0
    refused(run("open", folder), "ACT-2")


@pytest.mark.e2e
def test_key_drill_passes_after_all_trustees_contribute_and_post_decryption_shares(at, tmp_path) -> None:
    """Twice each: the first time a contribution, the second time the shares; then the drill opens."""
    folder = at("undrilled")
    shutil.rmtree(folder / "inbox", ignore_errors=True)

    def check(trustee: str) -> str:
        share = folder / "shares" / trustee
        return succeed(
            "ceremony", "check", folder, "--share", f"{share}.share", "--code-file", f"{share}.code"
        )

    for trustee in TRUSTEES[:-1]:
        said = check(trustee)
        assert "Contributed to the drill." in said
        assert "Still to contribute" in said
    said = check(TRUSTEES[-1])
    assert "Contributed to the drill." in said
    assert "Posted the drill shares." in said
    for trustee in TRUSTEES[:-1]:
        assert "Posted the drill shares." in check(trustee)
    assert "Everyone has posted." in check("roux")
    refused(run("seal", folder), "ACT-1")
    for _ in range(2):  # noted once
        said = succeed("ceremony", "drill", folder, "--actor", "Paul Garnier")
        assert f"evote seal {folder}" in said
        assert "evote host" in said
        assert "with every required quorum" in said
    key = hashlib.sha256((folder / "ceremony" / "keys.json").read_bytes()).hexdigest()[:16]
    rows = json.loads(succeed("events", folder, "--json"))["events"]
    assert [(row["operation"], row["actor"]) for row in rows[1:]] == [("drill-passed", "Paul Garnier")]
    assert rows[-1]["detail"] == f"Key {key}."
    assert json.loads((folder / "ceremony" / "drill.json").read_bytes())["type"] == "evote/drill"
    assert "Sealed" in succeed("seal", folder)
    assert dealt()[0].record.digest()


def test_key_drill_names_trustee_with_invalid_decryption_share_and_passes_once_resent(drill_posted) -> None:
    folder = drill_posted
    path = folder / "inbox" / "petit" / "drill-shares.json"
    posted = DrillShares.from_bytes(path.read_bytes())
    lie = posted.replace(values=posted.values[::-1]).to_bytes()
    for wrong, rule in ((b"", "DRL-3"), (b"{}", "DRL-3"), (b"[" * 5_000_000, "DRL-3"), (lie, "DEC-3")):
        path.write_bytes(wrong)
        result = run("ceremony", "drill", folder)
        refused(result, rule)
        assert "Claire Petit" in result.stderr
    succeed("ceremony", "check", folder, *share_options(folder, "petit"))
    assert "with every required quorum" in succeed("ceremony", "drill", folder)


def test_activation_code_file_with_bom_and_crlf_is_accepted(at) -> None:
    folder = at("undrilled")
    code = folder / "shares" / "moreau.code"
    code.write_bytes(b"\xef\xbb\xbf" + code_of("moreau").encode() + b"\r\n")
    share = folder / "shares" / "moreau.share"
    assert "is valid" in succeed("ceremony", "check", folder, "--share", share, "--code-file", code)


def test_recasting_saved_ballot_returns_same_receipt(at, tmp_path) -> None:
    folder = at("opened")
    vote = (
        "vote",
        folder,
        "--voter",
        "ada",
        "--contest",
        "one",
        "--choice",
        "a",
        "--ballot",
        tmp_path / "ballot",
    )
    first = succeed(*vote)
    again = succeed(*vote)
    assert "not a new vote" in again
    assert again.endswith(first)
    refused(run(*vote[:-2]), "BOX-7")


def test_saved_ballot_is_never_cast_for_another_choice_or_contest(at, tmp_path) -> None:
    folder, kept = at("sealed"), tmp_path / "ballot"
    vote = ("vote", folder, "--voter", "ada", "--contest", "one", "--ballot", kept, "--choice")
    refused(run(*vote, "a"), "BOX-8")
    assert kept.exists()
    succeed("open", folder)
    earlier = kept.read_bytes()
    succeed(*vote, "blank")
    assert next(tmp_path.glob("ballot.*.earlier")).read_bytes() == earlier != kept.read_bytes()
    assert "already cast" in succeed(*vote, "blank")
    other = ("vote", folder, "--voter", "ada", "--contest", "two", "--ballot", kept, "--choice", "b")
    refused(run(*other), "BOX-6")


@pytest.mark.e2e
def test_fingerprint_of_dealt_key_is_kept_for_reference_and_not_compared_aloud(at, stages, tmp_path) -> None:
    """KEY-7"""
    folder, ready = at("undrilled"), copy(stages["ready"], tmp_path / "ready")
    share = folder / "shares" / "moreau"
    wanted = hashlib.sha256((folder / "ceremony" / "keys.json").read_bytes()).hexdigest()
    succeed("--lang", "en", "minutes", stages["ended"], "--out", tmp_path, "--html")

    def shows_fingerprint(text: str) -> bool:
        return wanted in re.sub(r"<[^>]+>|\s", "", text)

    assert shows_fingerprint(succeed("share", "show", f"{share}.share"))
    assert shows_fingerprint((tmp_path / "minutes-en.html").read_text())
    checked = succeed(
        "ceremony", "check", folder, "--share", f"{share}.share", "--code-file", f"{share}.code"
    )
    assert not shows_fingerprint(checked)
    proposal = run("seal", ready, "--signed").stdout
    assert "Contest one" in proposal
    assert not shows_fingerprint(proposal)


def test_seal_proposal_shows_all_lists_and_candidates(at) -> None:
    folder = at("ready")
    said = run("seal", folder, "--signed").stdout
    for contest in read_draft(folder).contests:
        for number, one in enumerate(contest.lists, 1):
            candidates = ", ".join(candidate.name for candidate in one.candidates)
            assert f"{number}. {one.name}: {candidates}" in said


@pytest.mark.e2e
def test_status_asks_for_key_drill_and_resealing_after_key_is_regenerated(at, tmp_path) -> None:
    """BOX-18: what is advised is not refused."""
    folder = at("sealed")
    assert deal(folder, tmp_path, "--again").exit_code == 0
    assert run("open", folder).exit_code == 1
    state = json.loads(succeed("status", folder, "--json"))
    assert [one["kind"] for one in state["waits"]] == ["sealing", "drill"]
    assert state["next"] == f"evote ceremony check {folder} --share FILE"
    assert "the count is possible" not in succeed("status", folder)
    assert "shares belong to the old one" in succeed("share", "status", folder)
    for _ in range(2):
        for trustee in TRUSTEES:
            (tmp_path / "code").write_text(code_of(trustee))
            share = tmp_path / "out" / f"{trustee}.share"
            succeed("ceremony", "check", folder, "--share", share, "--code-file", tmp_path / "code")
    succeed("ceremony", "drill", folder)
    state = json.loads(succeed("status", folder, "--json"))
    assert [one["kind"] for one in state["waits"]] == ["sealing"]
    assert state["next"] == f'evote seal {folder} --reason "why"'
    succeed("seal", folder, "--reason", "A share was lost")
    assert json.loads(succeed("status", folder, "--json"))["next"] == f"evote open {folder}"
