# SPDX-License-Identifier: GPL-3.0-or-later
"""A51: trustees destroy their key shares only once they are no longer needed, and the record states it."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from cli.conftest import make_stages, run, succeed
from evote._core.record import paths
from evote._core.record.key_share import ShareDestruction
from evote._core.record.signatures import ActSignature
from evote._core.record.signed_acts import MinutesAct
from evote.errors import StateError
from evote.office.ceremony.share_check_and_destruction import (
    sign_destruction_statement,
    verify_share_not_needed,
)
from evote.storage.election.record_folder import RecordFolder
from evote.storage.election.trustee_inbox import inbox_folder, post
from evote.verify import audit_record
from support.honest_server import copy
from support.simulator import dealt

QUORUM = ("garnier", "moreau", "roux")


def silent(*_: object) -> None:
    """Report no progress."""


@pytest.fixture(scope="module")
def stages(tmp_path_factory) -> dict[str, Path]:
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("EVOTE_STATE_HOME", str(tmp_path_factory.mktemp("state")))
        found = make_stages(tmp_path_factory.mktemp("stages"))
        waiting = found["waiting"] = copy(found["quorum"], tmp_path_factory.mktemp("waiting") / "election")
        assert run("tally", "finish", waiting, "--signed").exit_code in (0, 1)
        assert (waiting / "acts" / "minutes.json").is_file()
        return found


@pytest.fixture
def at(stages, tmp_path, monkeypatch):
    monkeypatch.setenv("EVOTE_STATE_HOME", str(tmp_path / "state"))
    return lambda name: copy(stages[name], tmp_path / "election")


def share(folder: Path, trustee: str) -> Path:
    return folder / "shares" / f"{trustee}.share"


def code(folder: Path, trustee: str) -> Path:
    return folder / "shares" / f"{trustee}.code"


def destroy(folder: Path, trustee: str, *more: object):
    return run(
        "share",
        "destroy",
        folder,
        "--share",
        share(folder, trustee),
        "--code-file",
        code(folder, trustee),
        *more,
    )


def sign(folder: Path, trustee: str) -> None:
    succeed(
        "sign",
        folder,
        "--share",
        share(folder, trustee),
        "--code-file",
        code(folder, trustee),
        "--act",
        "minutes",
    )


@pytest.mark.parametrize("stage", ["sealed", "opened", "closed", "quorum", "waiting"])
def test_destroying_key_share_that_is_still_needed_is_rejected(at, stage: str) -> None:
    folder = at(stage)
    before = share(folder, "moreau").read_bytes()
    refused = destroy(folder, "moreau")
    assert (refused.exit_code, "[KEY-12]" in refused.stderr) == (1, True)
    assert share(folder, "moreau").read_bytes() == before
    assert not (inbox_folder(folder, "moreau") / "destroyed.json").exists()


def test_key_share_destruction_after_signing_minutes_is_recorded(at) -> None:
    folder = at("waiting")
    secret = share(folder, "moreau").read_bytes()
    sign(folder, "moreau")
    assert destroy(folder, "petit").exit_code == 1  # no quorum has signed, nor has Petit
    assert destroy(folder, "moreau").exit_code == 0  # who has signed is free to
    sign(folder, "garnier")
    sign(folder, "roux")
    assert destroy(folder, "petit").exit_code == 0  # now a lawful quorum has
    left = [path.name for path in (folder / "shares").glob("*.share")]
    assert not list((folder / "shares").glob("*moreau.share*"))
    assert sorted(left) == ["fontaine.share", "garnier.share", "lefevre.share", "roux.share"]
    assert not [path for path in folder.rglob("*") if path.is_file() and secret in path.read_bytes()]
    assert run("tally", "finish", folder).exit_code == 0
    destroyed = [path.name for path in sorted((folder / "record" / "destroyed").iterdir())]
    assert destroyed == ["moreau.json", "petit.json"]
    report = audit_record(folder / "record")
    assert report.verified
    assert any("Philippe Moreau, Claire Petit" in str(note) for note in report.notes)
    operations = [
        json.loads(path.read_bytes())["operation"] for path in (folder / "record" / "events").iterdir()
    ]
    assert operations.count("share-destroyed") == 2


def test_minutes_cannot_be_withdrawn_after_signer_destroys_key_share(at) -> None:
    """Else nobody could sign others in that trustee's place, and the record would never end."""
    folder = at("waiting")
    sign(folder, "moreau")
    succeed("withdraw", folder, "minutes")  # signed by one whose share is there: it can be taken back
    assert run("tally", "finish", folder, "--signed").exit_code == 1
    sign(folder, "moreau")
    assert destroy(folder, "moreau").exit_code == 0
    refused = run("withdraw", folder, "minutes")
    assert (refused.exit_code, "[ACT-8]" in refused.stderr) == (1, True)
    sign(folder, "garnier")
    sign(folder, "roux")
    succeed("tally", "finish", folder)
    assert audit_record(folder / "record").verified


def test_destroyed_key_share_cannot_sign_or_decrypt(at) -> None:
    folder = at("ended")
    assert destroy(folder, "moreau").exit_code == 0
    for command in (("share", "check"), ("tally", "decrypt"), ("sign",)):
        given = "--share", share(folder, "moreau"), "--code-file", code(folder, "moreau")
        assert run(*command, folder, *given).exit_code == 1
    assert destroy(folder, "moreau").exit_code == 1


def test_destroying_key_share_after_tally_posts_destruction_statement(at) -> None:
    folder = at("ended")
    assert destroy(folder, "roux").exit_code == 0
    statement = ShareDestruction.from_bytes((inbox_folder(folder, "roux") / "destroyed.json").read_bytes())
    assert (statement.trustee, statement.method) == ("roux", "overwritten")
    assert json.loads(succeed("share", "status", folder, "--json"))["destroyed"] == ["roux"]


def test_key_share_destroy_with_by_hand_flag_leaves_file_and_records_manual_method(at) -> None:
    folder = at("ended")
    assert destroy(folder, "roux", "--by-hand").exit_code == 0
    assert share(folder, "roux").exists()
    statement = ShareDestruction.from_bytes((inbox_folder(folder, "roux") / "destroyed.json").read_bytes())
    assert statement.method == "by-hand"


def test_forged_end_of_record_or_minutes_do_not_permit_key_share_destruction(at, stages) -> None:
    """A copy of the record with an `end` that does not verify, or a minutes act that others signed."""
    folder = at("closed")
    (folder / "record" / "end.json").write_bytes((stages["ended"] / "record" / "end.json").read_bytes())
    assert "[KEY-12]" in destroy(folder, "moreau").stderr
    folder.joinpath("record", "end.json").unlink()
    act = MinutesAct.from_bytes((stages["waiting"] / "acts" / "minutes.json").read_bytes())
    share_of = dealt()[1]
    forged = []
    for trustee in QUORUM:
        signature = share_of["petit"].signing_key.sign(act.signed_bytes())
        forged.append(ActSignature.make(act=act.signed_bytes(), trustee=trustee, signature=signature))
    (folder / "acts").mkdir(exist_ok=True)
    (folder / "acts" / "minutes.json").write_bytes(act.to_bytes())
    for one in forged:
        post(folder, one.trustee, "sign-minutes.json", one)
    assert "[KEY-12]" in destroy(folder, "moreau").stderr


def test_minutes_of_another_election_do_not_permit_key_share_destruction(at) -> None:
    folder = at("waiting")
    election, moreau = RecordFolder(folder / "record").election(), dealt()[1]["moreau"]
    path = folder / "acts" / "minutes.json"
    act = MinutesAct.from_bytes(path.read_bytes())
    for elsewhere, allowed in ((act.replace(election=bytes(32)), False), (act, True)):
        path.write_bytes(elsewhere.to_bytes())
        message = elsewhere.signed_bytes()
        posted = ActSignature.make(act=message, trustee="moreau", signature=moreau.signing_key.sign(message))
        post(folder, "moreau", "sign-minutes.json", posted)
        if allowed:
            verify_share_not_needed(folder, election, moreau, silent)
            continue
        with pytest.raises(StateError) as refused:
            verify_share_not_needed(folder, election, moreau, silent)
        assert refused.value.check == "KEY-12"


FORGERIES = {
    "another trustee's signature": lambda one: one.replace(trustee="petit"),
    "another election": lambda one: one.replace(election=bytes(32)),
    "another method": lambda one: one.replace(method="by-hand"),
    "another time": lambda one: one.replace(time=one.time + 1),
}


@pytest.mark.parametrize("name", FORGERIES)
def test_forged_share_destruction_statement_is_rejected_by_tally_and_audit(at, name: str) -> None:
    folder = at("waiting")
    election = RecordFolder(folder / "record").election()
    right = sign_destruction_statement(election, dealt()[1]["moreau"], 7, "overwritten")
    forged = FORGERIES[name](right)
    for trustee in QUORUM:
        sign(folder, trustee)
    post(folder, "moreau", "destroyed.json", forged)
    said = run("tally", "finish", folder)
    assert "KEY-12" in said.stdout
    assert not (folder / "record" / "destroyed").exists()
    (folder / "record" / "destroyed").mkdir()
    (folder / "record" / paths.destruction_path("moreau")).write_bytes(forged.to_bytes())
    checks = {one.check for one in audit_record(folder / "record").failures}
    assert {"KEY-12", "END-2"} <= checks
