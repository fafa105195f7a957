# SPDX-License-Identifier: GPL-3.0-or-later
"""The election archive: contents, encrypted roll, tamper detection, and the purge after retention."""

from __future__ import annotations

import gzip
import io
import json
import os
import shutil
import tarfile
import zipfile
from pathlib import Path

import pytest
import time_machine
from click.testing import CliRunner

from evote._core.crypto.password_encryption import TOY_COST
from evote._core.record.archive import Archive
from evote.cli import main
from evote.errors import ParameterError, StateError, StorageError, VerificationError
from evote.office.archive.ballot_copy_search import find_ballots
from evote.office.archive.purge import (
    delete_due,
    hold_purge,
    items_left,
    read_purge,
    record_destruction,
    two_years_after,
    unknown_files,
)
from evote.office.archive.reader import audit_bundle, open_bundle, open_sealed_roll
from evote.office.archive.writer import ArchiveSettings, RollKeeper, make_archive, pack_record
from evote.storage.files import write_durably
from evote.verify import audit_record
from support.folders import DATA_ONLY
from support.honest_server import copy, tree
from support.shared import built_once

from .conftest import run, succeed

CODE = "what the president keeps"


def order(**changes: object) -> ArchiveSettings:
    given = {
        "actor": "bea",
        "reason": "archive",
        "now": 1,
        "cost": TOY_COST,
        "documents": {"minutes-one.html": b"<p>"},
    }
    return ArchiveSettings(
        **{
            **given,
            "locks": (RollKeeper("president", CODE), RollKeeper("secretary", "another good code")),
            **changes,
        }
    )


@pytest.fixture(scope="module")
def made(stages, tmp_path_factory) -> dict[str, Path]:
    """An office whose election has ended, its bundle as a folder and as a tar file."""

    def build(base: Path) -> None:
        office = copy(stages["ended"], base / "office")
        make_archive(office, base / "bundle", order())
        make_archive(office, base / "bundle.tar", order())

    base = built_once(tmp_path_factory, "cli-archive", build)
    return {"office": base / "office", "folder": base / "bundle", "tar": base / "bundle.tar"}


def findings(path: Path) -> list[tuple[str, str]]:
    with open_bundle(path) as bundle:
        return sorted((error.check, error.subject) for error in audit_bundle(bundle)[1])


@pytest.mark.e2e
@pytest.mark.parametrize("kind", ["folder", "tar"])
def test_archive_contains_verifiable_record_minutes_and_operations_log(made, kind: str, tmp_path) -> None:
    assert findings(made[kind]) == []
    folder = made[kind]
    if kind == "tar":
        with tarfile.open(made["tar"]) as tar:
            tar.extractall(tmp_path, **DATA_ONLY)
        folder = tmp_path / "bundle"
    assert audit_record(folder / "record").verified
    assert tree(folder / "record") == tree(made["office"] / "record")
    assert (folder / "documents" / "minutes-one.html").read_bytes() == b"<p>"
    assert (folder / "operations" / "1.json").is_file()


def test_archive_contains_no_secret_in_plaintext(made) -> None:
    """No key of the service, no name of a voter, no code."""
    office = made["office"]
    secrets = [path.read_bytes().strip() for path in (office / "private").glob("*.key")]
    assert secrets
    for path in made["folder"].rglob("*"):
        data = path.read_bytes() if path.is_file() else b""
        assert not any(secret in data for secret in (*secrets, CODE.encode()))
        assert b"voter_id" not in data
        assert not (path.name.endswith(".db"))
        assert not (path.name.endswith(".key"))
    names = {path.relative_to(made["folder"]).parts[0] for path in made["folder"].iterdir()}
    assert names == {
        "record", "documents", "operations", "election", "sealed", "contents.json", "README.txt",
    }  # fmt: skip


def test_readme_names_the_check_in_a_browser_and_promises_no_statements(made) -> None:
    readme = (made["folder"] / "README.txt").read_text("utf-8")
    assert readme.count("trustee.html") == 2  # in English and in French
    assert ", if " in next(line for line in readme.splitlines() if line.startswith("statements/"))


@pytest.mark.parametrize("kind", ["folder", "tar"])
@pytest.mark.parametrize("code", [CODE, "another good code"])
def test_either_archive_code_decrypts_archived_roll(made, kind: str, code: str) -> None:
    with open_bundle(made[kind]) as bundle:
        roll = open_sealed_roll(bundle, code)[0].decode()
    assert roll.startswith("voter_id,name,contest")
    assert "ada,Ada,one" in roll


def test_archived_roll_rejects_wrong_activation_code(made) -> None:
    with open_bundle(made["folder"]) as bundle, pytest.raises(StateError) as refused:
        open_sealed_roll(bundle, "the wrong code")
    assert refused.value.check == "KEY-9"


def altered(made, tmp_path, change) -> Path:
    path = copy(made["folder"], tmp_path / "bundle")
    change(path)
    return path


def test_altered_archived_roll_fails_audit_and_decryption(made, tmp_path) -> None:
    def flip(path: Path) -> None:
        file = path / "sealed" / "roll.bin"
        data = bytearray(file.read_bytes())
        data[40] ^= 1
        file.write_bytes(data)

    path = altered(made, tmp_path, flip)
    assert findings(path) == [("ARC-1", "sealed/roll.bin")]
    with open_bundle(path) as bundle, pytest.raises(StateError) as refused:
        open_sealed_roll(bundle, CODE)
    assert refused.value.check == "ARC-2"


def rewrite(path: Path, **changes: object) -> None:
    contents = path / "contents.json"
    contents.write_bytes(Archive.from_bytes(contents.read_bytes()).replace(**changes).to_bytes())


ALTERATIONS = {
    "a file more": (lambda p: (p / "record" / "more.txt").write_bytes(b"x"), [("ARC-1", "record/more.txt")]),
    "a file less": (lambda p: (p / "record" / "close.json").unlink(), [("ARC-1", "record/close.json")]),
    "a file changed": (
        lambda p: (p / "operations" / "1.json").write_bytes(b"{}"),
        [("ARC-1", "operations/1.json")],
    ),
    "a file longer": (
        lambda p: (p / "README.txt").write_bytes((p / "README.txt").read_bytes() + b" "),
        [("ARC-1", "README.txt")],
    ),
    "another time": (lambda p: rewrite(p, made=2), [("ARC-3", "contents.json")]),
    "no signature": (lambda p: rewrite(p, signature=b""), [("ARC-3", "contents.json")]),
    "another key": (lambda p: rewrite(p, signer="log"), [("ARC-3", "contents.json")]),
    "another election": (lambda p: rewrite(p, election=bytes(32)), [("ARC-3", "")]),
}


@pytest.mark.parametrize("name", ALTERATIONS)
def test_archive_audit_names_each_altered_file(made, tmp_path, name: str) -> None:
    change, expected = ALTERATIONS[name]
    assert findings(altered(made, tmp_path, change)) == expected


def test_archive_audit_rejects_symlink(made, tmp_path) -> None:
    (outside := tmp_path / "outside").write_text("not of the bundle")
    path = altered(made, tmp_path, lambda p: (p / "record" / "link").symlink_to(outside))
    with open_bundle(path) as bundle, pytest.raises(VerificationError) as refused:
        audit_bundle(bundle)
    assert refused.value.check == "ARC-1"


@pytest.mark.parametrize("kind", [tarfile.SYMTYPE, tarfile.LNKTYPE, tarfile.DIRTYPE, tarfile.FIFOTYPE])
def test_tar_archive_with_non_regular_member_is_rejected(tmp_path, kind: bytes) -> None:
    (outside := tmp_path / "outside").write_text("not of the bundle")
    with tarfile.open(tmp_path / "bad.tar", "w") as tar:
        member = tarfile.TarInfo("bad/contents.json")
        member.type, member.linkname = kind, str(outside)
        tar.addfile(member)
    with pytest.raises(VerificationError) as refused, open_bundle(tmp_path / "bad.tar"):
        pass
    assert refused.value.check == "ARC-1"


@pytest.mark.parametrize("kind", [tarfile.REGTYPE, tarfile.XHDTYPE, tarfile.GNUTYPE_LONGNAME])
@pytest.mark.parametrize("size", [-1536, 1 << 70])
def test_tar_archive_with_negative_or_huge_size_raises_storage_error(
    tmp_path, kind: bytes, size: int
) -> None:
    member = tarfile.TarInfo("bad/README.txt")
    path = tmp_path / "bad.tar"
    path.write_bytes(member.tobuf() + bytes(1024))
    with open_bundle(path) as bundle:
        assert bundle.names() == {"README.txt"}
    member.type, member.size = kind, size
    path.write_bytes(member.tobuf(tarfile.GNU_FORMAT) + bytes(1024))
    with pytest.raises(StorageError) as refused, open_bundle(path):
        pass
    assert refused.value.check == "ARC-1"


def test_tar_archive_with_nested_or_sparse_headers_raises_storage_error(tmp_path) -> None:
    path, member = tmp_path / "bad.tar", tarfile.TarInfo("bad/README.txt")
    member.type, member.size = tarfile.GNUTYPE_LONGNAME, 3
    path.write_bytes((member.tobuf() + b"bad".ljust(512, b"\0")) * 3000)
    with pytest.raises(StorageError), open_bundle(path):
        pass
    member.type, member.size = tarfile.GNUTYPE_SPARSE, 0
    path.write_bytes(member.tobuf() + bytes(1024))
    with pytest.raises(StorageError), open_bundle(path):
        pass


@pytest.mark.parametrize(
    "name",
    [
        ".venv/lib/notes (1).pth",
        "bundle/notes (1).pth",
        "bundle/purge.json",
        "bundle/record/a~",
    ],
)
def test_tar_archive_with_an_added_member_is_rejected(made, tmp_path, name: str) -> None:
    path = Path(shutil.copy(made["tar"], tmp_path))
    with tarfile.open(path, "a", format=tarfile.USTAR_FORMAT) as tar:
        tar.addfile(tarfile.TarInfo(name))
    for command in (("archive", "verify"), ("verify",)):
        refused = run(*command, path)
        assert (refused.exit_code, name.rpartition("/")[2] in refused.output) == (1, True)


def test_tar_archive_with_a_file_of_macos_is_altered_but_its_election_gets_no_verdict(made, tmp_path) -> None:
    path = Path(shutil.copy(made["tar"], tmp_path))
    with tarfile.open(path, "a", format=tarfile.USTAR_FORMAT) as tar:
        tar.addfile(tarfile.TarInfo("bundle/.DS_Store"))
    altered = run("archive", "verify", path)
    assert (altered.exit_code, ".DS_Store is not in the contents" in altered.output) == (1, True)
    unchecked = run("verify", path)
    assert (unchecked.exit_code, "macOS" in unchecked.output) == (3, True)


@pytest.mark.parametrize("top", ["..", ".", "", "other", "./bundle"])
def test_tar_archive_with_a_member_under_another_top_folder_is_rejected(made, tmp_path, top: str) -> None:
    path = tmp_path / "moved.tar"
    with tarfile.open(made["tar"]) as old, tarfile.open(path, "w", format=tarfile.USTAR_FORMAT) as new:
        for member in old:
            data = old.extractfile(member)
            member.name = member.name.replace("bundle/contents", f"{top}/contents")
            new.addfile(member, data)
    with pytest.raises(VerificationError) as refused:
        findings(path)
    assert (refused.value.check, refused.value.subject) == ("ARC-1", f"{top}/contents.json")


def test_record_in_a_tar_archive_is_verified_in_place(made) -> None:
    assert f"Next: evote verify {made['tar']}" in succeed("archive", "verify", made["tar"])
    verified = run("verify", made["tar"])
    assert (verified.exit_code, "only the record is read" in verified.stderr) == (0, True)


def test_tar_archive_with_duplicate_member_or_truncation_is_rejected(made, tmp_path) -> None:
    twice = tmp_path / "twice.tar"
    shutil.copy(made["tar"], twice)
    with tarfile.open(twice, "a") as tar:
        member = tarfile.TarInfo("bundle/README.txt")
        member.size = 1
        tar.addfile(member, io.BytesIO(b"x"))
    with pytest.raises(VerificationError), open_bundle(twice):
        pass
    cut = tmp_path / "cut.tar"
    cut.write_bytes(made["tar"].read_bytes()[:20_000])
    with pytest.raises((StorageError, VerificationError)), open_bundle(cut) as bundle:
        audit_bundle(bundle)
    (tmp_path / "none.tar").write_bytes(b"no tar file at all" * 100)
    with pytest.raises(StorageError), open_bundle(tmp_path / "none.tar"):
        pass


def test_tar_archive_headers_and_order_are_reproducible(made, tmp_path) -> None:
    """But for the roll, which is sealed anew each time, and what names it: no times, no users, one order."""
    make_archive(copy(made["office"], tmp_path / "office"), tmp_path / "bundle.tar", order())
    heads = []
    for path in (made["tar"], tmp_path / "bundle.tar"):
        with tarfile.open(path) as tar:
            heads.append([(one.name, one.mtime, one.uid, one.gid, one.mode, one.uname) for one in tar])
    assert [one for one in heads[1] if one in heads[0]] == [one for one in heads[0] if one in heads[1]]
    assert {one[2:] for one in heads[0]} == {(0, 0, 0o644, "")}
    assert [one[0] for one in heads[0][:-1]] == sorted(one[0] for one in heads[0][:-1])


def test_archiving_before_tally_raises_state_error(at, tmp_path) -> None:
    with pytest.raises(StateError) as refused:
        make_archive(at("closed"), tmp_path / "bundle", order())
    assert refused.value.check == "ARC-4"
    assert not list(tmp_path.glob("*bundle*"))


def test_failed_archiving_overwrites_nothing_and_leaves_no_partial_file(at, tmp_path, monkeypatch) -> None:
    office = at("ended")
    (tmp_path / "bundle.tar").write_bytes(b"kept")
    with pytest.raises(StorageError) as refused:
        make_archive(office, tmp_path / "bundle.tar", order())
    assert refused.value.check == "ARC-4"
    assert (tmp_path / "bundle.tar").read_bytes() == b"kept"
    with pytest.raises(ParameterError) as short:
        make_archive(office, tmp_path / "bundle", order(locks=(RollKeeper("president", "short"),)))
    assert short.value.check == "KEY-9"
    with pytest.raises(ParameterError):
        make_archive(office, tmp_path / "bundle", order(locks=()))

    def full(*_: object) -> None:
        raise OSError(28, "No space left on device")

    monkeypatch.setattr("evote.office.archive.writer._FolderSink.add", full)
    with pytest.raises(StorageError):
        make_archive(office, tmp_path / "bundle", order())
    assert not list(tmp_path.glob(".*part")) + list(tmp_path.glob("bundle"))


def test_archive_request_repr_hides_archive_codes() -> None:
    assert CODE not in repr(order())


def test_archive_commands_create_verify_and_decrypt_roll(at, tmp_path) -> None:
    office, bundle = at("ended"), tmp_path / "bundle.tar"
    (tmp_path / "codes").write_text(f"president\t{CODE}\n")
    alone = run("archive", office, "--out", bundle, "--codes", tmp_path / "codes")
    assert (alone.exit_code, "[ARC-2]" in alone.stderr, bundle.exists()) == (1, True, False)
    (tmp_path / "codes").write_text(f"president\t{CODE}\nsecretary\tanother good code\n")
    (tmp_path / "code").write_text(CODE)
    said = succeed("archive", office, "--out", bundle, "--codes", tmp_path / "codes", "--actor", "bea")
    assert CODE not in said
    again = run("archive", office, "--out", bundle)  # nobody is asked for a code first
    assert (again.stdout, "already exists" in again.stderr) == ("", True)
    assert "as they were archived" in succeed("archive", "verify", bundle)
    with tarfile.open(bundle) as tar:
        names = {one.name.removeprefix("bundle/") for one in tar}
    assert {"documents/minutes-fr.html", "documents/results.csv", "documents/results.json"} <= names
    succeed("archive", "open-roll", bundle, "--out", tmp_path / "roll.csv", "--code-file", tmp_path / "code")
    assert (tmp_path / "roll.csv").stat().st_mode & 0o777 == 0o600
    succeed("attendance", "check-list", tmp_path / "roll.csv", "--record", office / "record")
    bundle.write_bytes(bundle.read_bytes().replace(b'"type":"evote/close"', b'"type":"evote/clOse"'))
    assert run("archive", "verify", bundle).exit_code == 1
    listed = json.loads(succeed("purge", office, "--json"))
    assert {"ballots", "service"} <= set(listed["left"])
    assert run("purge", office, "--delete", "--yes").exit_code == 1


@pytest.mark.e2e
def test_archive_prompts_for_two_archive_codes_that_each_decrypt_roll(at, tmp_path) -> None:
    """ARC-2"""
    office, bundle, codes = (
        at("ended"),
        tmp_path / "bundle",
        ("dauphin bleu cuivre", "sept carafes à l'ombre"),
    )
    typed = ["Ada", "Ada", "Bea", *(code for code in codes for _ in range(2))]
    made = CliRunner().invoke(
        main, ["archive", str(office), "--out", str(bundle)], input="\n".join(typed) + "\n"
    )
    assert made.exit_code == 0, made.output
    assert "Ada, Bea" in made.stdout
    for code in codes:
        with open_bundle(bundle) as opened:
            assert open_sealed_roll(opened, code)[0]


@pytest.mark.parametrize(("language", "term"), [("en", "archive code"), ("fr", "code d’archive")])
def test_archive_commands_never_ask_for_an_activation_code(at, made, tmp_path, language, term) -> None:
    """A trustee would type the code of their share, which is destroyed long before the archive."""
    for words, typed in (
        ((at("ended"), "--out", tmp_path / "bundle"), "Ada\nBea\n"),
        (("open-roll", made["tar"], "--out", tmp_path / "roll.csv"), "the wrong code\n"),
        (("open-roll", "--help"), ""),
    ):
        said = CliRunner().invoke(main, ["archive", *map(str, words), "--lang", language], input=typed).output
        assert term in " ".join(said.lower().split())
        assert "activation" not in said.lower()


def test_purge_before_due_date_is_rejected_without_prompting(at) -> None:
    """ARC-5"""
    found = run("purge", at("ended"), "--delete")
    assert (found.exit_code, found.stdout) == (1, "")
    assert "[ARC-5]" in found.stderr


# Two years later


def test_two_year_retention_uses_calendar_years() -> None:
    assert two_years_after(1_718_722_800) == 1_781_794_800  # 18 June 2024 and 2026, 15:00 UTC
    assert two_years_after(1_709_164_800) == 1_772_323_200  # 29 February 2024, 1 March 2026


@pytest.mark.parametrize("kind", ["office", "folder"])
def test_purge_when_due_deletes_ballots_and_keeps_minutes(made, tmp_path, kind: str) -> None:
    folder = copy(made[kind], tmp_path / "copy")
    purge = read_purge(folder)
    assert {one.id for one in items_left(folder, purge)} >= {"ballots", "backups", "share-media"}
    with pytest.raises(StateError) as early:
        delete_due(folder, by="bea", now=purge.due - 1)
    assert early.value.check == "ARC-5"
    assert tree(folder) == tree(made[kind])
    done = delete_due(folder, by="bea", now=purge.due)
    left = {path.relative_to(folder).as_posix() for path in folder.rglob("*") if path.is_file()}
    assert not [
        name for name in left if name.startswith(("private/", "sealed/", "record/ballots", "record/tile"))
    ]
    assert {"purge.json", "record/manifest.json", "record/minutes/one.json", "record/seats/one.json"} <= left
    assert {one.item for one in done.done} >= {"ballots"}
    assert {one.by for one in done.done} == {"bea"}
    assert delete_due(folder, by="bea", now=purge.due) == done  # again: nothing more
    assert read_purge(folder) == done


@pytest.mark.parametrize("kind", ["office", "folder"])
def test_commands_say_that_an_election_was_purged(made, tmp_path, kind: str) -> None:
    folder, out = copy(made[kind], tmp_path / "copy"), tmp_path / "out"
    delete_due(folder, by="bea", now=read_purge(folder).due)
    left = tree(folder)
    of_kind = {
        "office": [("status", folder), ("ceremony", "deal", folder, "--out", out)],
        "folder": [("archive", "verify", folder)],
    }
    for command in (("minutes", folder, "--out", out), ("results", folder, "--csv"), *of_kind[kind]):
        said = run(*command)
        assert (said.exit_code, "ballots were destroyed on" in said.stderr) == (1, True), said.output
    assert (tree(folder), out.exists()) == (left, False)


def test_copied_purge_file_does_not_hide_a_whole_record(made, tmp_path) -> None:
    purged, whole = (copy(made["office"], tmp_path / name) for name in ("purged", "whole"))
    delete_due(purged, by="bea", now=read_purge(purged).due)
    shutil.copy(purged / "purge.json", whole)
    succeed("results", whole, "--csv")


def test_purge_deletes_only_when_due_not_on_hold_and_confirmed(made, tmp_path, terminal) -> None:
    folder = copy(made["office"], tmp_path / "office")
    due, ballots = read_purge(folder).due, folder / "record" / "ballots"
    delete = ("purge", folder, "--delete")
    assert run(*delete, "--release").exit_code == 2
    assert "[ARC-5]" in run("purge", folder, "--hold", " ").stderr
    with time_machine.travel(due - 1, tick=False):
        assert "[ARC-5]" in run(*delete, "--yes").stderr
    with time_machine.travel(due, tick=False):
        assert "on hold: contested" in succeed("purge", folder, "--hold", "contested")
        assert "[ARC-5]" in run(*delete, "--yes").stderr
        assert "on hold" not in succeed("purge", folder, "--release")
        for answer, status in (("no", 1), ("yes", 0)):
            assert tree(ballots)
            person = terminal(tmp_path, *delete)
            person.answer("Delete permanently? (yes/no)", answer)
            assert person.end() == status
        assert not tree(ballots)
        left = json.loads(succeed("purge", folder, "--done", "backups", "--json"))["left"]
    assert ("ballots" in left, "backups" in left, "share-media" in left) == (False, False, True)


def test_purge_deletes_known_ballot_copies_and_reports_unknown_ones(made, tmp_path) -> None:
    """The archive for everybody, certificates, what interrupted commands left; and what only people know is named."""
    office = copy(made["office"], tmp_path / "office")
    pack_record(office, office / "published" / "record.tar")
    write_durably(office / "published" / "results.csv", b"kept")
    succeed("verify", office / "record")
    shutil.rmtree(office / "shares")  # of the other tests
    state, ballots = tmp_path / "state", office / "record" / "ballots"
    write_durably(office / "published" / ".record.tar.part", b"begun")
    with zipfile.ZipFile(office / "for a friend.zip", "w", zipfile.ZIP_DEFLATED) as friend:
        for path in ballots.rglob("*"):
            friend.write(path)
    election, due = (purge := read_purge(office)).election, purge.due
    assert list(find_ballots([office / "published"], election)) == [
        (office / "published" / "record.tar", True)
    ]
    assert list(state.rglob(f"verified/{election.hex()}/*"))
    purge = delete_due(office, by="bea", now=due)
    assert list(find_ballots([office], election)) == [(office / "for a friend.zip", True)]
    assert unknown_files(office, purge) == ["for a friend.zip"]
    assert [path.name for path in (office / "published").iterdir()] == ["results.csv"]
    assert not list(state.rglob(f"verified/{election.hex()}/*"))
    said = succeed("purge", office, "--look", office)
    assert f"Ballots of this election are in {office}/for a friend.zip" in said
    assert said.count("for a friend.zip") == 2
    for left in ("stores", "site", "web", "backups", "copies"):
        assert f"--done {left})" in said


def test_purge_ballot_search_warns_that_unreadable_files_may_hold_ballots(made, tmp_path) -> None:
    (tmp_path / "cut.gz").write_bytes(gzip.compress(b"ballots" * 1000)[:20])
    said = succeed("purge", made["office"], "--look", tmp_path, "--look", tmp_path / "unplugged")
    for name in ("cut.gz", "unplugged"):
        assert f"Could not be read, and may hold ballots: {tmp_path / name}" in said
    assert "No ballot of this election" not in said


def test_public_record_tar_hides_file_owners_and_modification_times(made, tmp_path) -> None:
    """ARC-4"""
    pack_record(made["office"], tmp_path / "record.tar")
    closed = read_purge(made["office"]).closed
    with tarfile.open(tmp_path / "record.tar") as tar:
        members = list(tar)
        tar.extractall(tmp_path, **DATA_ONLY)
    assert {(one.mtime, one.uid, one.gid, one.uname, one.gname) for one in members} == {
        (closed, 0, 0, "", "")
    }
    assert [one.name for one in members] == sorted(one.name for one in members)
    assert tree(tmp_path / "record") == tree(made["office"] / "record")


def test_interrupted_purge_completes_on_rerun(made, tmp_path, monkeypatch) -> None:
    from evote.office.archive import purge as module

    folder = copy(made["folder"], tmp_path / "copy")
    due, count, remove = read_purge(folder).due, iter(range(1000)), module.remove_file

    def failing(path: Path) -> None:
        if next(count) == 12:
            raise OSError(5, "Input/output error")
        remove(path)

    monkeypatch.setattr(module, "remove_file", failing)
    with pytest.raises(StorageError):
        delete_due(folder, by="bea", now=due)
    monkeypatch.undo()
    assert read_purge(folder).due == due
    assert next(one.item for one in delete_due(folder, by="bea", now=due).done) == "ballots"
    assert not (folder / "sealed").exists()


def test_purge_on_legal_hold_raises_state_error(made, tmp_path) -> None:
    folder = copy(made["folder"], tmp_path / "copy")
    due = read_purge(folder).due
    hold_purge(folder, "contested before the court")
    with pytest.raises(StateError) as waits:
        delete_due(folder, by="bea", now=due)
    assert waits.value.check == "ARC-5"
    hold_purge(folder, "")
    assert delete_due(folder, by="bea", now=due).done


def test_item_recorded_as_destroyed_leaves_list_of_items_to_purge(made, tmp_path) -> None:
    folder = copy(made["folder"], tmp_path / "copy")
    purge = record_destruction(folder, "share-media", by="bea", now=9, remark="six sticks cut")
    assert "share-media" not in {one.id for one in items_left(folder, purge)}
    for item, kind in (("nothing", ParameterError), ("roll", StateError)):
        with pytest.raises(kind) as refused:
            record_destruction(folder, item, by="bea", now=9)
        assert refused.value.check == "ARC-5"
    with pytest.raises(StateError):
        record_destruction(made["tar"], "backups", by="bea", now=9)
    assert read_purge(made["tar"]).due == purge.due


def test_purge_list_before_closing_raises_state_error(at) -> None:
    with pytest.raises(StateError) as refused:
        read_purge(at("opened"))
    assert refused.value.check == "ARC-5"


def test_ballot_search_reports_nested_archives_and_symlinks_as_unread(made, tmp_path) -> None:
    record, election = made["office"] / "record", read_purge(made["office"]).election
    look, inner = tmp_path / "look", tmp_path / "record.tar.gz"
    with tarfile.open(inner, "w:gz") as archive:
        archive.add(record / "ballots")
    write_durably(look / "record.zst", b"\x28\xb5\x2f\xfd and more")
    for name, mode in (("backup.tar", "w"), ("backup.tgz", "w:gz")):
        with tarfile.open(look / name, mode) as archive:
            archive.add(record / "seal.json")
            archive.add(inner)
    with zipfile.ZipFile(look / "backup.zip", "w") as zipped:
        zipped.write(inner)
    (look / "twice.gz").write_bytes(gzip.compress(inner.read_bytes()))
    for name, target in (("www", record), ("latest", inner), ("unplugged", tmp_path / "away")):
        (look / name).symlink_to(target)
    unread = dict.fromkeys(look.iterdir(), False)
    (look / "here").symlink_to(look)
    with tarfile.open(look / "kept.tgz", "w:gz") as archive:
        archive.add(record / "seal.json")
    assert dict(find_ballots([look], election)) == unread
    assert look / "www" not in dict(find_ballots([look, record], election))


def test_packed_record_tar_is_fsynced(made, tmp_path, monkeypatch) -> None:
    synced = set()
    monkeypatch.setattr(os, "fsync", lambda descriptor: synced.add(os.fstat(descriptor).st_ino))
    pack_record(made["office"], tmp_path / "record.tar")
    assert (tmp_path / "record.tar").stat().st_ino in synced
