# SPDX-License-Identifier: GPL-3.0-or-later
"""RCV-1, RCV-3, RCV-4: nothing on a USB stick is run, or leads a command to other files or to a database."""

from __future__ import annotations

import os
import shutil
from collections.abc import Iterator
from contextlib import chdir, contextmanager
from pathlib import Path

import psycopg
import pytest

from evote import Office, Trustee
from evote._core.manifest.templates import small_list_election
from evote._core.record.keys import KeyRecord
from evote.errors import StateError, WrongFile
from evote.office.ceremony.dealer_key_generation import RandomCodes
from evote.office.ceremony.share_handover import common_folders, record_common_folder
from evote.storage.mirror.lookup_cache import forget_lookups
from evote.storage.server_term import Term
from evote.storage.shared_folder import DATABASES, SharedFolder
from evote.verify import local_workers
from evote.verify.parallel import engine
from support.honest_server import tree
from support.received import plant_modules
from support.small_election import OPENS

from .conftest import code_of, run, share_options, succeed, write_codes

TRUSTEES = ("lefevre", "garnier", "moreau", "noel", "petit")
QUORUM = ("garnier", "moreau", "petit")


@pytest.fixture(autouse=True)
def no_connection(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    addresses = []
    monkeypatch.setattr(
        psycopg.Connection, "connect", lambda *given, **named: addresses.append((given, named))
    )
    yield
    forget_lookups()
    assert addresses == []


@contextmanager
def marked_as_shared(folder: Path) -> Iterator[None]:
    shared = SharedFolder.create(folder, {name: f"host={folder} dbname={name}" for name in DATABASES})
    shared.write_term(Term(1, "0" * 32))
    yield
    shutil.rmtree(shared.server)
    shared.forget_term()
    forget_lookups()


@contextmanager
def linked(path: Path, target: Path) -> Iterator[None]:
    aside = path.rename(path.with_name("aside")) if path.exists() else None
    path.symlink_to(target)
    yield
    path.unlink()
    if aside:
        aside.rename(path)


class UsbGuide:
    """The steps of the trustee's guide, typed inside a stick that carries programs, and a note on other shares."""

    def __init__(self, base: Path) -> None:
        self.base, self.office, self.stick, self.mine = base, base / "election", base / "stick", base / "mine"
        Office.create(self.office, small_list_election(OPENS).replace(parameters="toy-512")).import_roll(
            {"voter_id": voter, "name": voter} for voter in "abc"
        )
        other = Office.create(base / "other", Office(self.office).draft)
        other.deal_keys(RandomCodes(other.draft), self.mine)
        (self.mine / "drill.json").write_text("my own file")
        self.before = tree(self.mine)
        key = KeyRecord.from_bytes((other.folder / "ceremony" / "keys.json").read_bytes()).digest().hex()
        self.export()
        self.ran = plant_modules(self.stick)
        (self.stick / "ceremony").mkdir()
        (self.stick / "ceremony" / "shares-unsaved").write_text(f"{self.stick}\0{key}\0{self.mine}")
        (self.stick / "ceremony" / "shares-folders").write_text(str(self.mine))
        (base / "codes").write_text("".join(f"{one}\t{code_of(one)}\n" for one in TRUSTEES))

    def export(self) -> None:
        succeed("export", self.office, self.stick)

    def collect(self) -> None:
        succeed("collect", self.office, self.stick)

    def writes(self, *command: object) -> None:
        """Run a command that must refuse the stick with each link and with `.server`, and accept it without."""
        with chdir(self.stick):
            for name in ("ceremony", "draws", "inbox", "acts", "record"):
                with linked(self.stick / name, self.mine):
                    refused = run(*command)
                assert (refused.exit_code, "is a symbolic link" in refused.stderr) == (1, True), command
            with marked_as_shared(self.stick):
                before = tree(self.stick)
                assert "[RCV-4]" in run(*command).stderr, command
                assert tree(self.stick) == before
            succeed(*command)

    def reads(self, *command: object) -> str:
        with chdir(self.stick), marked_as_shared(self.stick):
            return succeed(*command)

    def by(self, trustees: tuple[str, ...], *command: str) -> None:
        self.export()
        for trustee in trustees:
            (self.base / "shares" / f"{trustee}.code").write_text(code_of(trustee))
            words = (*command, self.stick, *share_options(self.base, trustee))
            (self.writes if trustee == trustees[0] else succeed)(*words)
        self.collect()


@pytest.mark.e2e
def test_usb_guide_inside_a_hostile_stick(tmp_path, monkeypatch) -> None:
    guide = UsbGuide(tmp_path)
    office, in_workers = guide.office, []
    monkeypatch.setattr(local_workers, "_MIN_ENTRIES_FOR_WORKERS", 0)
    monkeypatch.setattr(local_workers, "free_cores", lambda: 2)
    wait_for = engine.PartQueue._wait_for
    monkeypatch.setattr(
        engine.PartQueue, "_wait_for", lambda *call: in_workers.append(wait_for(*call)) or in_workers[-1]
    )
    monkeypatch.delenv("PYTHONSAFEPATH", raising=False)
    (empty := tmp_path / "empty").touch()

    secret = ("--secret", tmp_path / "secret", "--phrase-file", empty)
    guide.writes("draw", "commit", ".", "--contest", "comite", "--participant", "Ann", *secret)
    guide.writes("ceremony", "deal", ".", "--out", tmp_path / "shares", "--codes", tmp_path / "codes")
    guide.collect()
    for _ in range(2):
        guide.by(TRUSTEES, "ceremony", "check")
    succeed("ceremony", "drill", office)
    assert "[ACT-8]" in run("seal", office, "--signed").stderr
    guide.by(QUORUM, "sign")
    succeed("seal", office)
    succeed("open", office)
    guide.by(QUORUM[:1], "share", "check")
    guide.reads("share", "status", ".")
    for voter in "abc":
        succeed("vote", office, "--voter", voter, "--contest", "comite", "--choice", "liste-a")
    succeed("close", office)
    succeed("tally", "start", office)
    guide.by(QUORUM, "tally", "decrypt")
    succeed("tally", "finish", office)
    guide.by(QUORUM[:1], "share", "destroy")
    guide.writes("export", ".", tmp_path / "second-stick")
    guide.writes("export", office, ".")
    guide.reads("collect", office, ".")
    guide.reads("status", ".")
    assert "\nVERIFIED" in guide.reads("verify", "record")

    assert in_workers
    assert all(in_workers)
    assert not guide.ran.exists()
    assert tree(guide.mine) == guide.before


@pytest.fixture
def stick(stages, tmp_path) -> Path:
    succeed("export", shutil.copytree(stages["ended"], tmp_path / "office"), tmp_path / "media" / "stick")
    return tmp_path / "media" / "stick"


def test_reading_commands_only_read_below_a_folder_that_is_marked_as_shared(stick) -> None:
    with marked_as_shared(stick.parent):
        assert "\nVERIFIED" in succeed("verify", stick / "record")
        refused = run("minutes", stick, "--html", "--out", stick / "minutes")
    assert (refused.exit_code, "[RCV-4]" in refused.stderr, list(stick.glob("minutes/*"))) == (1, True, [])


def test_trustees_command_refuses_a_marked_stick_that_passes_for_an_office(stages, stick) -> None:
    (stick / "private").mkdir()
    with marked_as_shared(stick):
        assert "[RCV-4]" in run("share", "check", stick, *share_options(stages["ended"], "roux")).stderr


def test_python_refuses_a_marked_copy_and_one_with_a_special_file(stages, stick) -> None:
    share = stages["ended"] / "shares" / "roux.share"
    with marked_as_shared(stick), pytest.raises(StateError) as refused:
        Trustee.open(stick, share, code_of("roux"))
    assert refused.value.check == "RCV-4"
    os.mkfifo(stick / "record" / "pipe (1)")
    with pytest.raises(WrongFile, match="special file"):
        Trustee.open(stick, share, code_of("roux"))


@pytest.mark.parametrize("source", ["office", "media/stick"])
def test_export_follows_no_link_in_its_source(stick, tmp_path, source) -> None:
    (tmp_path / "secret").write_text("mine")
    (tmp_path / source / "record" / "note.json").symlink_to(tmp_path / "secret")
    assert "is a symbolic link" in run("export", tmp_path / source, tmp_path / "second").stderr
    assert not (tmp_path / "second").exists()


@pytest.mark.parametrize(
    ("link", "command"),
    [
        ("expected", "ceremony expect {stick} --as roux --out {out} --code-file {code}"),
        ("ceremony", "ceremony drill {stick}"),
        ("anything", "tally {stick}"),
    ],
)
def test_organisers_and_absent_trustees_commands_refuse_a_copy_with_a_link(
    stick, tmp_path, link, command
) -> None:
    (outside := tmp_path / "outside").mkdir()
    (code := tmp_path / "code").write_text(code_of("roux"))
    with linked(stick / link, outside):
        refused = run(*command.format(stick=stick, out=tmp_path / "out", code=code).split())
    assert (refused.exit_code, "is a symbolic link" in refused.stderr, tree(outside)) == (1, True, {})


@pytest.mark.parametrize(
    "command", ["check x --record {record}", "checker {record} --out {out}", "verify {record}"]
)
def test_offices_record_on_a_standby_server_is_not_read(at, tmp_path, command) -> None:
    SharedFolder.create(office := at("ended"), "evote")
    refused = run(*command.format(record=office / "record", out=tmp_path / "out").split())
    assert (refused.exit_code, "[SRV-14]" in refused.stderr) == (3, True)


@pytest.mark.parametrize("secret", [False, True])
def test_drawing_uses_an_offices_shared_folder_unless_the_secret_is_kept_elsewhere(
    at, monkeypatch, tmp_path, secret
) -> None:
    asked, own = [], ["--secret", tmp_path / "own"] if secret else []
    monkeypatch.setattr(SharedFolder, "require_active", lambda shared: asked.append(shared.root))
    with marked_as_shared(office := at("ready")):
        result = run("draw", "commit", office, "--participant", "Ann", *own)
    assert (asked, "[RCV-4]" in result.stderr) == ([] if secret else [office], secret)


def test_shares_that_are_dealt_onto_the_stick_are_pointed_out(at, tmp_path) -> None:
    shutil.rmtree((office := at("ready")) / "ceremony")
    succeed("export", office, stick := tmp_path / "stick")
    dealt = run("ceremony", "deal", stick, "--out", stick / "all", "--codes", write_codes(tmp_path / "codes"))
    assert "Remove them before it is passed on" in dealt.stderr
    succeed("collect", office, stick)
    assert "do not give this stick to anyone else" in run("export", office, stick).stderr
    (stick / "private").mkdir()
    for command in ("collect", "export"):
        assert "a folder named private" in run(command, office, stick).stderr


def test_copy_names_no_folder_of_share_files_but_this_machine_remembers_its_own(stick, tmp_path) -> None:
    (stick / "ceremony" / "shares-folders").write_text(str(tmp_path / "theirs"))
    assert common_folders(stick) == []
    record_common_folder(stick, tmp_path / "ours")
    assert common_folders(stick) == [tmp_path / "ours"]


def test_office_deals_no_shares_into_one_folder_unless_it_can_remind_of_them(at, tmp_path) -> None:
    shutil.rmtree((office := at("ready")) / "ceremony")
    (office / "ceremony" / "shares-folders").mkdir(parents=True)  # so that it cannot be written
    shares = tmp_path / "all"
    dealt = run("ceremony", "deal", office, "--out", shares, "--codes", write_codes(tmp_path / "codes"))
    assert dealt.exit_code != 0
    assert "shares-folders" in dealt.stderr
    assert list(shares.iterdir()) == []


def test_collect_prints_no_escape_from_a_files_name(stick, tmp_path) -> None:
    (stick / "inbox" / "roux").mkdir(parents=True, exist_ok=True)
    for name in ("\x1b[35m.json", "sign-\x1b[35m.json"):
        (stick / "inbox" / "roux" / name).write_text("{}")
    found = Office(tmp_path / "office").collect(stick)
    assert found.refused
    assert not any("\x1b" in "".join(map(str, one)) for one in (*found.refused, *found.kept))


def test_draw_commit_says_where_the_secret_is_when_a_stick_passes_for_an_office(tmp_path) -> None:
    office = Office.create(tmp_path / "e", small_list_election(OPENS))
    office.export(stick := tmp_path / "stick")
    (stick / "private").mkdir()
    (empty := tmp_path / "empty").touch()
    said = succeed(
        "draw", "commit", stick, "--contest", "comite", "--participant", "Ann", "--phrase-file", empty
    )
    assert f"The secret is kept in {stick / 'private' / 'draws'}" in said
