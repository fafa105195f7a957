# SPDX-License-Identifier: GPL-3.0-or-later
"""What any release stored opens whole. See README.md beside this file."""

from __future__ import annotations

import json
import os
import runpy
import shutil
import subprocess
import sys
import tarfile
from collections.abc import Iterator
from pathlib import Path

import pytest
import time_machine

from evote.errors import StateError
from evote.office.documents.record_reader import read_record
from evote.office.election_snapshot import load_snapshot
from evote.office.restore import restore_election
from evote.verify import Report
from evote.web import Elections
from released.visiting import evote
from support import node
from support.document_text import minutes
from support.folders import DATA_ONLY
from support.second_verifier import second_report

pytestmark = pytest.mark.merge
HERE = Path(__file__).parent
COMMITS = (
    "025168e",
    "2c6b6981",
    "22c658a1",
    "9c32cdc2",
    "44e14316",
    "520d7772",
    "606023efe",
    "540f8aec6",
    "7e22aa3a2",
)
RELEASES = [HERE / commit for commit in COMMITS]
FIRST, SECOND, THIRD, FOURTH, FIFTH, SIXTH, SEVENTH, EIGHTH, NINTH = RELEASES
every_release = pytest.mark.parametrize("release", RELEASES, ids=lambda release: release.name)


def lines(file: Path) -> list[str]:
    return file.read_text(encoding="utf-8").splitlines()


def unpack(archive: Path, folder: Path) -> Path:
    with tarfile.open(archive) as opened:
        opened.extractall(folder, **DATA_ONLY)
    return folder


def python(*words: object, folder: Path) -> str:
    environment = os.environ | {
        "PYTHONPATH": str(HERE.parent),
        "PYTHONDONTWRITEBYTECODE": "1",
        "PATH": f"{node.node().parent}:{os.environ['PATH']}",
    }
    done = subprocess.run(
        [sys.executable, *words], cwd=folder, env=environment, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def load_driver(release: Path) -> dict:
    """Load a release's driver into this process, which must be in the unpacked archive, and return its names."""
    return runpy.run_path(str(release / "stored.py"))


@pytest.mark.sample("voting", "hosted", "over", "unanswered", "answered")
@pytest.mark.parametrize(
    "part", ["voting", "hosted", "closing", "preparing", "over", "unanswered", "answered", "real"]
)
def test_what_release_7e22aa3a2_stored_still_works(
    part: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(unpack(NINTH / "stored.tar.xz", tmp_path))
    driver = load_driver(NINTH)
    with driver["travels"]:
        driver[part]()


@pytest.mark.parametrize("part", ["voting", "remembering", "counting", "rules", "embedded"])
def test_what_release_540f8aec6_stored_still_works(
    part: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(unpack(EIGHTH / "stored.tar.xz", tmp_path))
    driver = load_driver(EIGHTH)
    with driver["travels"]:
        driver[part]()


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("archive", "driver", "parts"),
    [("stored", "stored.py", ["voting", "remembering", "counting"]), ("django", "in_django.py", [])],
    ids=["sqlite", "django"],
)
def test_boards_stored_by_release_606023efe_are_copied_from_its_tutorials_tables(
    archive: str, driver: str, parts: list[str], tmp_path: Path
) -> None:
    assert python(SEVENTH / driver, *parts, folder=unpack(SEVENTH / f"{archive}.tar.xz", tmp_path)) == ""


@pytest.mark.e2e
def test_record_of_release_606023efe_verifies_as_a_tar_file(tmp_path: Path) -> None:
    assert python(SEVENTH / "stored.py", "council", folder=unpack(SEVENTH / "stored.tar.xz", tmp_path)) == ""


@pytest.mark.parametrize("part", ["record", "dealt", "embedded", "backup"])
def test_what_release_520d7772_stored_still_works(
    part: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(unpack(SIXTH / "stored.tar.xz", tmp_path))
    monkeypatch.setattr("os.sync", lambda: None)
    load_driver(SIXTH)[part]()


def test_substitute_seat_that_release_520d7772_left_vacant_stays_vacant(tmp_path: Path) -> None:
    """Ada Roy wins both ballots, and Alpha has no other name. The rules that were sealed give Beta nothing."""
    record = unpack(SIXTH / "council.tar.xz", tmp_path) / "council/record"
    results = json.loads(evote("results", record, "--workers", 1))
    assert results["verified"]
    assert [
        (question["vacant"], [(one["name"], one["votes"], one["elected"]) for one in question["lists"]])
        for contest in results["contests"]
        for question in contest["questions"]
    ] == [(0, [("Alpha", 94, ["Ada Roy"])]), (1, [("Alpha", 54, []), ("Beta", 53, [])])]
    second = second_report(record)
    assert not second.findings
    assert any("are kept from the other lists" in note for note in second.notes)
    assert "Here, that would elect: Bo Duc (Beta)." in " ".join(
        evote("verify", record, "--workers", 1).split()
    )


@pytest.mark.sample("record and hosted")
@pytest.mark.e2e
@pytest.mark.parametrize("parts", [["record", "hosted"], ["embedded", "counting"]], ids=" and ".join)
def test_what_release_44e14316_stored_still_works(parts: list[str], tmp_path: Path) -> None:
    assert python(FIFTH / "stored.py", *parts, folder=unpack(FIFTH / "stored.tar.xz", tmp_path)) == ""


def restore_by_the_recipe(backup: Path, votes: Path, name: str) -> str:
    """Take the steps that docs/embed.md of 44e14316 gave."""
    votes.mkdir(mode=0o700, exist_ok=True)
    folder = shutil.copytree(backup / "vote", votes / "elections" / name)
    if (backup / "used-keys").exists():
        shutil.copytree(backup / "used-keys", votes / "used-keys", dirs_exist_ok=True)
    load_snapshot(folder)
    return restore_election(folder, [], backup_time=int((backup / "time").read_text()))


@pytest.mark.parametrize("restored_by", ["", "the recipe", "Elections"])
def test_embedded_vote_backed_up_by_the_recipe_of_44e14316_is_counted(
    restored_by: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(unpack(FIFTH / "embedded-backup.tar.xz", tmp_path))
    (spare,) = (tmp_path / "spare").iterdir()
    for file in tmp_path.rglob("private/spare"):  # the spare folder cannot be mounted at its former path
        file.write_text(str(spare))
    driver = load_driver(FIFTH)
    folder = "restored" if restored_by else "votes"
    votes = Elections(folder, url=driver["URL"], sign_in="/login")
    if restored_by == "Elections":
        monkeypatch.setattr("os.sync", lambda: None)
        with pytest.raises(StateError, match="would stop it"):
            votes.restore("agm", file="backup")
        assert not (spare / "restore-id").exists()
        assert (
            votes.restore("agm", file="backup", dry_run=True)
            == votes.restore("agm", file="backup", accept_loss=True)
            == "halted"
        )
    elif restored_by:
        assert restore_by_the_recipe(Path("backup"), Path(folder), "agm") == "halted"
    if restored_by:
        votes["agm"].continue_vote()
        votes.tick()
        driver["cast"](votes, "agm", "7", "ben-blanc", "no")  # the backup lacks this member's ballot
    driver["cast"](votes, "agm", "Ada", "ben-blanc", "yes")
    with time_machine.travel(votes["agm"].office.election.timetable.grace_ends + 60):
        votes.tick()
        assert driver["figures"](votes, "agm") == [((1, 2), ("ben-blanc",)), ((2, 1), ("yes",))]
    assert votes["agm"].office.verify()


@pytest.mark.sample("records", "trustees")
@pytest.mark.e2e
@pytest.mark.parametrize("part", ["records", "trustees", "voting", "backup"])
def test_what_release_9c32cdc2_stored_still_works(part: str, tmp_path: Path) -> None:
    assert python(FOURTH / "stored.py", part, folder=unpack(FOURTH / "stored.tar.xz", tmp_path)) == ""


@pytest.mark.exhaustive
def test_site_with_a_checking_period_stored_by_release_9c32cdc2_still_works(tmp_path: Path) -> None:
    folder = HERE / "9c32cdc2-site"
    assert python(folder / "stored.py", folder=unpack(folder / "stored.tar.xz", tmp_path)) == ""


@every_release
def test_released_records_give_the_same_minutes(release: Path, tmp_path: Path) -> None:
    unpack(release / ("elections.tar.xz" if release == FIRST else "stored.tar.xz"), tmp_path)
    files = sorted((HERE / "minutes").glob(f"{release.name}-*.txt"))
    assert files
    for file in files:
        name = file.stem.partition("-")[2]
        record = f"votes/elections/{name}/record" if release in (FIFTH, SIXTH) else name
        if (release, name) == (SIXTH, "council"):
            record = unpack(SIXTH / "council.tar.xz", tmp_path) / "council/record"
        if release in (SEVENTH, EIGHTH, NINTH):
            record = unpack(tmp_path / f"{name}.tar", tmp_path) / "record"
        text = minutes(read_record(tmp_path / record, Report("end")))
        assert text.strip().replace(". ", ".\n").splitlines() == lines(file)


@pytest.mark.parametrize("name", ["ranking", "judgment", "works-council"])
def test_finished_record_of_release_22c658a1_still_verifies(name: str, tmp_path: Path) -> None:
    assert "\nVERIFIED" in evote("verify", unpack(THIRD / "stored.tar.xz", tmp_path) / name)


@pytest.mark.sample("records")
@pytest.mark.e2e
@pytest.mark.parametrize("parts", [["records"], ["voting", "counting"]], ids=" and ".join)
def test_records_and_hosted_site_stored_by_release_22c658a1_still_work(
    parts: list[str], tmp_path: Path
) -> None:
    assert python(THIRD / "stored.py", *parts, folder=unpack(THIRD / "stored.tar.xz", tmp_path)) == ""


@pytest.mark.parametrize(
    "part",
    [
        "record",
        "archive",
        "circle",
        *(pytest.param(one, marks=pytest.mark.e2e) for one in ("weights", "council")),
    ],
)
def test_elections_stored_by_release_2c6b6981_still_work(
    part: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(unpack(SECOND / "stored.tar.xz", tmp_path))
    load_driver(SECOND)[part]()


@pytest.mark.sample("desks")
@pytest.mark.e2e
@pytest.mark.parametrize("part", ["voting_site", "desks"])
def test_site_and_desk_data_stored_by_release_2c6b6981_still_work(part: str, tmp_path: Path) -> None:
    assert python(SECOND / "stored.py", part, folder=unpack(SECOND / "stored.tar.xz", tmp_path)) == ""


@pytest.mark.e2e
def test_site_and_archive_stored_by_release_025168e_still_work(tmp_path: Path) -> None:
    assert python(FIRST / "stored.py", folder=unpack(FIRST / "site.tar.xz", tmp_path)) == ""


@pytest.fixture
def stored_by_025168e(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Work among its elections, an hour before the open one closes."""
    monkeypatch.chdir(unpack(FIRST / "elections.tar.xz", tmp_path))
    closes = json.loads(Path("open/record/manifest.json").read_bytes())["timetable"]["closes"]
    with time_machine.travel(closes - 3600, tick=False):
        yield


def count(election: str) -> str:
    evote("tally", "start", election)
    for one in ("garnier", "noel", "petit"):
        evote("tally", "decrypt", election, "--share", f"shares/{one}.share", "--code-file", f"codes/{one}")
    return evote("tally", "finish", election)


def test_finished_record_of_release_025168e_still_verifies(stored_by_025168e: None) -> None:
    assert "\nVERIFIED" in evote("verify", "record")


@pytest.mark.e2e
def test_open_vote_of_release_025168e_can_continue_and_be_tallied(stored_by_025168e: None) -> None:
    upgrade = ("amend software open --reason upgrade", "amend apply open", "integrity open")
    for command in (*upgrade, "vote open --voter 1003 --contest comite --choice liste-b", "close open"):
        evote(*command.split())
    assert "\nVERIFIED" in count("open")


@pytest.mark.e2e
def test_closed_vote_of_release_025168e_can_be_tallied(stored_by_025168e: None) -> None:
    assert "\nVERIFIED" in count("closed")
