# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote export` and `evote collect` exchange files with trustees, even on a faulty USB drive."""

from __future__ import annotations

import hashlib
import os
import shutil
from pathlib import Path

import pytest

from evote._core.record.key_share import ShareCheck, sign_statement
from evote._core.record.keys import DrillContribution, DrillShares
from evote._core.record.tally import DecryptionShare
from evote.errors import StateError, StorageError
from evote.office import trustee_usb_file_exchange
from evote.office.trustee_usb_file_exchange import collect_posts, export_election
from evote.storage.election.operations_journal import Journal
from evote.storage.election.trustee_inbox import inbox_folder, post
from support.honest_server import copy, tree
from support.shared import built_once
from support.simulator import dealt

from .conftest import TRUSTEES, run, share_options, succeed, write_codes


def with_share(command: tuple[str, ...], folder: Path, shares: Path, trustee: str) -> str:
    share = shares / trustee
    return succeed(*command, folder, "--share", f"{share}.share", "--code-file", f"{share}.code")


def refusals(found) -> dict[str, str]:
    return {name: error.check for name, error in found.refused}


@pytest.mark.e2e
def test_key_drill_passes_with_files_exchanged_by_usb_drive(at, tmp_path) -> None:
    """One stick goes round for the contributions and again for the shares; the office holds the drill."""
    office, stick = at("undrilled"), tmp_path / "stick"
    shutil.rmtree(office / "inbox", ignore_errors=True)
    shutil.move(office / "shares", tmp_path / "shares")
    for _ in range(2):
        assert "None of them is secret" in succeed("export", office, stick)
        assert not (stick / "private").exists()
        for trustee in TRUSTEES:
            with_share(("ceremony", "check"), stick, tmp_path / "shares", trustee)
        assert "Collected" in succeed("collect", office, stick)
        assert "Nothing new" in succeed("collect", office, stick)
    assert "with every required quorum" in succeed("ceremony", "drill", office)


def test_usb_export_does_not_copy_key_share_left_in_ceremony_folder(at, tmp_path) -> None:
    office, stick = at("undrilled"), tmp_path / "stick"
    shutil.copy(office / "shares" / "moreau.share", office / "ceremony" / "moreau.share")
    succeed("export", office, stick)
    assert {path.name for path in (stick / "ceremony").iterdir()} == {"keys.json"}


@pytest.mark.e2e
def test_collect_imports_decryption_shares_without_changing_usb_drive(at, tmp_path) -> None:
    office, stick = at("closed"), tmp_path / "stick"
    succeed("tally", "start", office)
    succeed("export", office, stick)
    for trustee in ("garnier", "moreau", "roux"):
        with_share(("tally", "decrypt"), stick, office / "shares", trustee)
    before = tree(stick)
    said = succeed("collect", office, stick)
    assert said.count("Collected") == 6  # two sums, three trustees
    assert tree(stick) == before
    assert "VERIFIED" in succeed("tally", "finish", office).upper()


def test_trustee_commands_with_out_option_leave_usb_drive_unchanged(at, tmp_path) -> None:
    office, stick, out = at("closed"), tmp_path / "stick", tmp_path / "out"
    succeed("tally", "start", office)
    succeed("export", office, stick)
    before = tree(stick)
    for command in (("share", "check"), ("tally", "decrypt")):
        succeed(*command, stick, *share_options(office, "moreau"), "--out", out)
    assert tree(stick) == before
    found = collect_posts(office, out)
    assert (len(found.brought), found.refused) == (3, [])  # the check, and two sums


def test_share_check_refuses_to_write_through_symlinked_inbox(at, tmp_path) -> None:
    folder, elsewhere = at("sealed"), tmp_path / "elsewhere"
    elsewhere.mkdir()
    (folder / "inbox").symlink_to(elsewhere)
    refused = run("share", "check", folder, *share_options(folder, "moreau"))
    assert (refused.exit_code, "[EXC-1]" in refused.stderr) == (1, True)
    assert not list(elsewhere.iterdir())


def test_collect_command_imports_election_key_generated_on_another_machine(at, tmp_path) -> None:
    office, stick = at("ready"), tmp_path / "stick"
    shutil.rmtree(office / "ceremony")
    succeed("export", office, stick)
    codes = write_codes(tmp_path / "codes")
    succeed("ceremony", "deal", stick, "--out", tmp_path / "dealt", "--codes", codes)
    refused = run("export", office, stick)
    assert "[EXC-4]" in refused.stderr  # an export would not lose what is not collected
    assert "ceremony/keys.json" in succeed("collect", office, stick)
    first = (office / "ceremony" / "keys.json").read_bytes()
    assert first == (stick / "ceremony" / "keys.json").read_bytes()
    succeed("ceremony", "deal", stick, "--out", tmp_path / "again", "--codes", codes, "--again")
    assert "[EXC-5]" in run("collect", office, stick).stdout
    assert (office / "ceremony" / "keys.json").read_bytes() == first
    succeed("collect", office, stick, "--new-key")
    second = (office / "ceremony" / "keys.json").read_bytes()
    assert second != first
    noted = [one for one in Journal(office / "private").events() if one.operation == "key-dealt"]
    assert [one.detail for one in noted] == [
        f"Key {hashlib.sha256(key).hexdigest()[:16]}." for key in (first, second)
    ]
    assert not (stick / "private").exists()


@pytest.mark.e2e
def test_usb_export_removes_trustee_files_made_for_previous_election_key(drilled, tmp_path) -> None:
    office, stick = drilled
    collect_posts(office, stick)
    codes = write_codes(tmp_path / "codes")
    succeed("ceremony", "deal", office, "--out", tmp_path / "dealt", "--codes", codes, "--again")
    export_election(office, stick)
    assert not list((stick / "inbox").rglob("*.json"))
    again = collect_posts(office, stick)
    assert (again.brought, again.refused) == ([], [])


@pytest.mark.e2e
def test_collect_command_does_not_reimport_signatures_once_election_is_sealed(at, tmp_path) -> None:
    office, stick = at("ready"), tmp_path / "stick"
    run("seal", office, "--signed")
    export_election(office, stick)
    for trustee in ("garnier", "moreau", "roux"):
        with_share(("sign",), stick, office / "shares", trustee)
    assert len(collect_posts(office, stick).brought) == 3
    succeed("seal", office, "--signed")
    found = collect_posts(office, stick)
    assert (found.brought, found.refused, len(found.kept)) == ([], [], 3)


def test_collect_rejects_new_key_after_vote_opens(at, tmp_path) -> None:
    office, stick = at("opened"), tmp_path / "stick"
    succeed("export", office, stick)
    codes = write_codes(tmp_path / "codes")
    (stick / "record" / "open.json").unlink()
    succeed("ceremony", "deal", stick, "--out", tmp_path / "dealt", "--codes", codes, "--again")
    before = tree(office)
    assert "[KEY-8]" in run("collect", office, stick, "--new-key").stderr
    assert tree(office) == before


@pytest.fixture
def drilled(stages, tmp_path_factory, tmp_path) -> tuple[Path, Path]:
    """An office without posts, and a stick with the contribution and shares of everybody."""

    def build(base: Path) -> None:
        office = copy(stages["undrilled"], base / "election")
        shutil.rmtree(office / "inbox", ignore_errors=True)
        export_election(office, base / "stick")
        for trustee in (*TRUSTEES, *TRUSTEES):
            with_share(("ceremony", "check"), base / "stick", office / "shares", trustee)

    built = built_once(tmp_path_factory, "cli-drilled", build)
    return copy(built / "election", tmp_path / "election"), copy(built / "stick", tmp_path / "stick")


def test_collect_imports_each_valid_file_only_once(drilled) -> None:
    office, stick = drilled
    assert len(collect_posts(office, stick).brought) == 12
    again = collect_posts(office, stick)
    assert (len(again.brought), len(again.kept), again.refused) == (0, 12, [])


def test_collect_rejects_malicious_files_and_imports_valid_ones(drilled) -> None:
    """Every bad file is named, every good one is brought, nothing outside the stick is touched."""
    office, stick = drilled
    moreau, petit, roux = (inbox_folder(stick, name) for name in ("moreau", "petit", "roux"))
    good = (petit / "drill-shares.json").read_bytes()
    (moreau / "drill-shares.json").unlink()
    (moreau / "drill-shares.json").symlink_to(petit / "drill-shares.json")
    (petit / "drill-shares.json").write_bytes(good[: len(good) // 2])
    (roux / "drill-shares.json").write_bytes(good)
    (roux / "surprise.json").write_bytes(b"{}")
    (roux / "folder").mkdir()
    (roux / ".half.json.0123.tmp").write_bytes(b"half")
    with (inbox_folder(stick, "garnier") / "drill-contribution.json").open("wb") as huge:
        huge.truncate(1 << 40)
    os.mkfifo(inbox_folder(stick, "lefevre") / "checked.json")
    inbox_folder(stick, "stranger").mkdir()
    (stick / "inbox" / "escape").symlink_to(office / "private")
    found = collect_posts(office, stick)
    assert refusals(found) == {
        "inbox/escape": "EXC-2",
        "inbox/stranger": "EXC-2",
        "inbox/lefevre/checked.json": "EXC-2",
        "inbox/moreau/drill-shares.json": "EXC-2",
        "inbox/petit/drill-shares.json": "ENC-5",
        "inbox/roux/drill-shares.json": "KEY-8",
        "inbox/roux/surprise.json": "EXC-2",
        "inbox/roux/folder": "EXC-2",
        "inbox/garnier/drill-contribution.json": "",
    }
    assert len(found.brought) == 8
    assert not (office / "inbox" / "escape").exists()
    assert "exceeds the limit" in str(dict(found.refused)["inbox/garnier/drill-contribution.json"])


def test_collect_never_overwrites_valid_inbox_file_with_invalid_one(drilled) -> None:
    """EXC-3"""
    office, stick = drilled
    collect_posts(office, stick)
    before = tree(office / "inbox")
    path = inbox_folder(stick, "petit") / "drill-shares.json"
    shares = DrillShares.from_bytes(path.read_bytes())
    first, second, *others = shares.values
    path.write_bytes(shares.replace(values=(second, first, *others)).to_bytes())
    contribution = inbox_folder(stick, "roux") / "drill-contribution.json"
    posted = DrillContribution.from_bytes(contribution.read_bytes())
    contribution.write_bytes(posted.replace(value=bytes(32)).to_bytes())
    found = collect_posts(office, stick)
    assert refusals(found) == {"inbox/petit/drill-shares.json": "DEC-3"}
    assert len(found.kept) == 11
    assert tree(office / "inbox") == before


def test_collect_replaces_damaged_inbox_file_with_valid_one(drilled) -> None:
    office, stick = drilled
    collect_posts(office, stick)
    before = tree(office / "inbox")
    for name in ("drill-shares.json", "drill-contribution.json"):
        (inbox_folder(office, "petit") / name).write_bytes(b"half")
    assert len(collect_posts(office, stick).brought) == 2
    assert tree(office / "inbox") == before


def test_collect_command_replaces_outdated_key_drill_shares_with_current_ones(drilled) -> None:
    office, stick = drilled
    collect_posts(office, stick)
    earlier = inbox_folder(office, "petit") / "drill-shares.json"
    present = DrillContribution.from_bytes(
        (inbox_folder(office, "roux") / "drill-contribution.json").read_bytes()
    )
    other = copy(office, office.parent / "other")
    post(other, "roux", "drill-contribution.json", present.replace(value=bytes(32)))
    with_share(("ceremony", "check"), other, office / "shares", "petit")
    shutil.copy(inbox_folder(other, "petit") / "drill-shares.json", earlier)
    assert [name for _, name in collect_posts(office, stick).brought] == ["drill-shares.json"]
    assert earlier.read_bytes() == (inbox_folder(stick, "petit") / "drill-shares.json").read_bytes()


def test_collect_rejects_forged_decryption_share_and_keeps_valid_one(at, tmp_path) -> None:
    office, stick = at("quorum"), tmp_path / "stick"
    export_election(office, stick)
    assert not list((stick / "inbox").rglob("one-all.json"))  # shares of sums are not handed round
    right = inbox_folder(office, "moreau") / "one-all.json"
    share = DecryptionShare.from_bytes(right.read_bytes())
    secret = dealt()[1]["moreau"]
    forged = share.replace(closing_size=share.closing_size + 1, signature=b"")
    forged = forged.replace(signature=secret.signing_key.sign(forged.signed_bytes()))
    stranger = share.replace(signature=dealt()[1]["petit"].signing_key.sign(share.signed_bytes()))
    before = tree(office / "inbox")
    for wrong, check in ((forged, "SHR-1"), (stranger, "SHR-3")):
        post(stick, "moreau", "one-all.json", wrong)
        assert refusals(collect_posts(office, stick)) == {"inbox/moreau/one-all.json": check}
        assert tree(office / "inbox") == before
    post(stick, "moreau", "one-all.json", share)
    found = collect_posts(office, stick)
    assert (len(found.kept), found.brought, found.refused) == (1, [], [])


def test_collect_keeps_latest_key_share_check_statement(at, tmp_path) -> None:
    office, stick = at("sealed"), tmp_path / "stick"
    export_election(office, stick)
    election, key = (
        trustee_usb_file_exchange.InboxValidator.of(office).election,
        dealt()[1]["moreau"].signing_key,
    )
    for time, brought in ((1000, 1), (900, 0), (2000, 1)):
        bare = ShareCheck.make(election=election.id, trustee="moreau", time=time, signature=b"")
        post(stick, "moreau", "checked.json", sign_statement(bare, key))
        assert len(collect_posts(office, stick).brought) == brought
    bare = ShareCheck.make(election=bytes(32), trustee="moreau", time=3000, signature=b"")
    post(stick, "moreau", "checked.json", sign_statement(bare, key))
    assert refusals(collect_posts(office, stick)) == {"inbox/moreau/checked.json": "KEY-10"}


def test_collect_from_missing_usb_drive_raises_storage_error(at, tmp_path) -> None:
    with pytest.raises(StorageError) as refused:
        collect_posts(at("sealed"), tmp_path / "nowhere")
    assert refused.value.check == "EXC-2"


def test_collect_resumes_after_usb_drive_removal(drilled, monkeypatch) -> None:
    """What was brought before stays; done again, the rest comes."""
    office, stick = drilled
    real, count = trustee_usb_file_exchange.read_bounded, iter(range(1000))

    def failing(path: Path, limit: int) -> bytes:
        if path.is_relative_to(stick) and next(count) >= 5:
            raise StorageError("Input/output error", subject=str(path))
        return real(path, limit)

    monkeypatch.setattr(trustee_usb_file_exchange, "read_bounded", failing)
    with pytest.raises(StorageError, match="Input/output error"):
        collect_posts(office, stick)
    monkeypatch.undo()
    found = collect_posts(office, stick)
    assert 0 < len(found.brought) == 12 - len(found.kept) < 12


def test_interrupted_export_writes_only_missing_files_on_rerun(at, tmp_path, monkeypatch) -> None:
    office, stick = at("voted"), tmp_path / "stick"
    real, count = trustee_usb_file_exchange.write_durably, iter(range(1000))

    def failing(path: Path, data: bytes) -> None:
        if next(count) == 7:
            raise StorageError("No space left on device", subject=str(path))
        real(path, data)

    monkeypatch.setattr(trustee_usb_file_exchange, "write_durably", failing)
    with pytest.raises(StorageError):
        export_election(office, stick)
    monkeypatch.undo()
    done = export_election(office, stick)
    assert done.written == done.files - 7
    assert tree(stick / "record") == tree(office / "record")
    assert export_election(office, stick).written == 0


@pytest.mark.parametrize("copied", [None, "checkpoint", "seal.json"])
def test_export_replaces_log_after_resealing_even_if_interrupted(at, tmp_path, copied: str | None) -> None:
    office, stick = at("sealed"), tmp_path / "stick"
    export_election(office, stick)
    manifest = office / "manifest.json"
    manifest.write_text(manifest.read_text().replace("Election of the tests", "Another election"))
    succeed("seal", office, "--reason", "the title was wrong")
    assert tree(stick / "record") != tree(office / "record")
    if copied:
        shutil.copy(office / "record" / copied, stick / "record")
    export_election(office, stick)
    assert tree(stick / "record") == tree(office / "record")


@pytest.mark.parametrize("left", [None, b"", b"\xffdamaged"])
def test_export_repairs_missing_or_damaged_checkpoint(at, tmp_path, left: bytes | None) -> None:
    office, stick = at("sealed"), tmp_path / "stick"
    export_election(office, stick)
    (checkpoint := stick / "record" / "checkpoint").unlink()
    if left is not None:
        checkpoint.write_bytes(left)
    assert export_election(office, stick).written == 1
    assert tree(stick / "record") == tree(office / "record")


def test_export_removes_stale_record_files_from_usb_drive(at, tmp_path) -> None:
    office, stick = at("opened"), tmp_path / "stick"
    export_election(office, stick)
    (stick / "record" / "tile" / "0" / "x001").mkdir(parents=True)
    (stick / "record" / "tile" / "0" / "x001" / "stale").write_bytes(b"stale")
    export_election(office, stick)
    assert tree(stick / "record") == tree(office / "record")


@pytest.mark.parametrize("where", ["record", "acts", "inbox", "ceremony", "record/events"])
def test_export_rejects_symlinks_on_usb_drive(at, tmp_path, where: str) -> None:
    office, stick, elsewhere = at("opened"), tmp_path / "stick", tmp_path / "elsewhere"
    elsewhere.mkdir()
    export_election(office, stick)
    shutil.rmtree(stick / where, ignore_errors=True)
    (stick / where).symlink_to(elsewhere)
    with pytest.raises(StorageError) as refused:
        export_election(office, stick)
    assert refused.value.check == "EXC-4"
    assert not list(elsewhere.iterdir())


def test_export_refuses_to_overwrite_organiser_folder_or_another_election(at, tmp_path) -> None:
    office = at("opened")
    for target in (office, office / "below"):
        with pytest.raises(StateError) as refused:
            export_election(office, target)
        assert refused.value.check == "EXC-4"
    other = copy(office, tmp_path / "other-office")
    with pytest.raises(StateError) as refused:
        export_election(office, other)
    assert refused.value.check == "EXC-4"
    shutil.rmtree(other / "private")
    export_election(office, other)  # one change away: the same folder without the office's keys
    seal = other / "record" / "seal.json"
    seal.write_bytes(seal.read_bytes().replace(b'"reason":""', b'"reason":"another election"'))
    with pytest.raises(StateError) as refused:
        export_election(office, other)
    assert refused.value.check == "EXC-4"


@pytest.mark.parametrize("do", [collect_posts, export_election])
def test_export_and_collect_without_election_raise_state_error(tmp_path, do) -> None:
    (tmp_path / "stick" / "inbox").mkdir(parents=True)
    (tmp_path / "nothing").mkdir()
    with pytest.raises(StateError) as refused:
        do(tmp_path / "nothing", tmp_path / "stick")
    assert refused.value.check == "BOX-12"
