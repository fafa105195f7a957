# SPDX-License-Identifier: GPL-3.0-or-later
"""RCV-2: a record is read inside its tar file, and a tar file that could harm whoever unpacks it is refused."""

from __future__ import annotations

import io
import json
import pickle
import shutil
import subprocess
import sys
import tarfile
from pathlib import Path

import pytest

from evote import Office
from evote._core.record.possible_names import could_be_in_record
from evote.errors import CouldNotCheck, NoRecord, VerificationError
from evote.storage import read_files, tar_storage
from evote.storage.election.packed_record import open_if_packed
from evote.storage.files import read_bounded, write_durably
from evote.verify import VerifyOptions, audit_record, local_engine, local_workers, verify_record
from evote.verify.incremental import audit_since
from support.ambiguous_tars import AMBIGUOUS, header
from support.honest_server import tree
from support.received import plant_modules

from .conftest import run, succeed


@pytest.fixture
def packed(stages, tmp_path) -> Path:
    Office(stages["ended"]).pack_record(path := tmp_path / "downloads" / "record.tar")
    return path


def append(path: Path, name: str, kind: bytes = tarfile.REGTYPE, **pax: str) -> None:
    member = tarfile.TarInfo(name)
    member.type, member.pax_headers = kind, pax
    if kind in (tarfile.SYMTYPE, tarfile.LNKTYPE):
        member.linkname = "record/seal.json"
    with tarfile.open(path, "a") as tar:
        tar.addfile(member)


def without_times(output: str) -> dict:
    report = json.loads(output)
    return report | {"steps": [step | {"seconds": 0} for step in report["steps"]]}


def test_tar_file_gives_the_report_of_its_folder_and_nothing_is_unpacked(stages, packed, monkeypatch) -> None:
    monkeypatch.chdir(packed.parent)
    before = tree(packed.parent)
    found = without_times(succeed("verify", packed.name, "--json"))
    assert found == without_times(succeed("verify", stages["ended"] / "record", "--json"))
    assert found["verified"]
    assert tree(packed.parent) == before
    verify_record(packed, election=found["election"])


@pytest.mark.parametrize(
    ("command", "words"),
    [
        ("verify {tar} --since {tar}", "only grown"),
        ("verify {tar} --explain SEL-4", "No violation"),
        ("events {tar}", "seal"),
        ("results {tar} --csv", "one"),
        ("minutes {tar} --html --out {out}", ".html"),
        ("checker {tar} --out {out}", "includes the public log"),
        ("attendance check-list {list} --record {tar}", "matches the sealed roll"),
    ],
)
def test_commands_that_read_a_record_take_its_tar_file(at, packed, tmp_path, command, words) -> None:
    names = {"tar": packed, "out": tmp_path / "out", "list": tmp_path / "list.csv"}
    if "{list}" in command:
        succeed("attendance", "export", at("ended"), "--out", names["list"], "--reason", "check")
    assert words in " ".join(succeed(*(word.format(**names) for word in command.split())).split())


@pytest.mark.parametrize("form", [tarfile.USTAR_FORMAT, tarfile.GNU_FORMAT, tarfile.PAX_FORMAT])
@pytest.mark.parametrize("top", ["./record", "élection " + "x" * 99])
def test_record_that_was_packed_again_is_read_whole(stages, tmp_path, form, top) -> None:
    record = stages["ended"] / "record"
    with tarfile.open(path := tmp_path / "again", "w", format=form) as tar:
        tar.add(record, top)
    assert read_files(open_if_packed(path)) == read_files(record)


def test_record_that_was_packed_from_its_parent_folder_is_read(stages, tmp_path) -> None:
    shutil.copytree(stages["ended"] / "record", tmp_path / "received" / "record")
    for top, status in ((".", 0), ("received", 2)):
        with tarfile.open(path := tmp_path / "again.tar", "w") as tar:
            tar.add(tmp_path / "received", top)
        assert run("verify", path).exit_code == status
    assert run("minutes", path, "--out", tmp_path / "out").exit_code == 2
    assert run("results", tmp_path / "mistyped.tar").exit_code == 2


@pytest.mark.parametrize(
    ("name", "kind", "words"),
    [
        *(("record/x", kind, "not a plain file") for kind in (b"1", b"2", b"3", b"4", b"6", b"7", b"V")),
        ("record/seal.json", tarfile.REGTYPE, "twice"),
        ("./record/seal.json", tarfile.REGTYPE, "twice"),
        ("record/seal.json", tarfile.DIRTYPE, "twice"),
        ("record/seal.json/x", tarfile.REGTYPE, "twice"),
        ("record/ballots", tarfile.REGTYPE, "twice"),
        *(
            (name, tarfile.REGTYPE, "not a plain path")
            for name in ("../x", "/x", "record/../x", "record//x", "record/./x", "record/..\\..\\x", "C:/x")
        ),
        ("record/" + "x" * 120 + "/../../x", tarfile.REGTYPE, "not a plain path"),
        ("record/" + "x" * 1100, tarfile.REGTYPE, "too long"),
        ("record/" + "x/" * 16, tarfile.DIRTYPE, "too long"),
        ("signal.py", tarfile.REGTYPE, "lies outside"),
        ("record", tarfile.REGTYPE, "lies outside"),
        ("tools/verify_record.py", tarfile.REGTYPE, "lies outside"),
        ("tools", tarfile.DIRTYPE, "lies outside"),
        ("record/notes (1).pth", tarfile.REGTYPE, "no part of a record"),
        ("record/\x1b[35m~", tarfile.REGTYPE, "no part of a record"),
    ],
    ids=lambda value: ascii(value)[:30],
)
def test_hostile_member_is_refused_in_one_sentence(packed, name, kind, words) -> None:
    append(packed, name, kind)
    refused = run("verify", packed)
    assert (refused.exit_code, refused.stdout, refused.stderr.count("\n")) == (1, "", 1)
    assert words in refused.stderr
    assert "\x1b" not in refused.stderr
    assert [finding.check for finding in audit_record(packed).failures] == ["RCV-2"]


def test_refused_tar_file_is_a_finding_in_every_function(packed, stages) -> None:
    append(packed, "signal.py")
    assert json.loads(run("verify", packed, "--json").stdout)["verified"] is False
    assert not audit_since(packed, stages["closed"] / "record", means=VerifyOptions())
    with pytest.raises(VerificationError) as refused:
        verify_record(packed, election=bytes(32))
    assert (refused.value.check, refused.value.subject) == ("RCV-2", "signal.py")
    assert run("verify", stages["ended"] / "record", "--since", packed).exit_code == 3


def test_unknown_file_in_a_packed_record_is_a_finding(packed) -> None:
    append(packed, "record/signal.py")
    assert ("REC-1", "signal.py") in [(one.check, one.subject) for one in audit_record(packed).failures]


def test_tar_file_with_too_many_members_is_refused(packed, monkeypatch) -> None:
    monkeypatch.setattr(tar_storage, "MAX_ENTRIES", 10)
    assert "too many files" in run("verify", packed).stderr


def test_reading_stops_after_a_thousand_stray_files(packed) -> None:
    with tarfile.open(packed, "a") as tar:
        for number in range(2000):
            tar.addfile(tarfile.TarInfo(f"record/ballots/stray-{number}"))
    refused = run("verify", packed)
    assert refused.exit_code == 1
    assert "reading stopped at record/ballots/stray-1000." in refused.stderr


def test_every_name_of_a_record_is_possible(stages) -> None:
    record = stages["ended"] / "record"
    paths = list(record.rglob("*"))
    assert all(
        could_be_in_record(path.relative_to(record).as_posix(), is_folder=path.is_dir()) for path in paths
    )


BADLY_PACKED = {
    "._ members": ("record", ["._record", "record/._seal.json", "record/ballots/._000.p"]),
    ".DS_Store": ("record", ["record/.DS_Store"]),
    "no top folder": (".", []),
    "no top folder, on macOS": (".", ["._.", "./._seal.json"]),
}


@pytest.mark.parametrize("case", BADLY_PACKED)
def test_badly_packed_record_could_not_be_checked_unless_it_has_another_stray(stages, tmp_path, case) -> None:
    top, hidden = BADLY_PACKED[case]
    with tarfile.open(path := tmp_path / "record.tar", "w") as tar:
        for name in hidden:
            tar.addfile(tarfile.TarInfo(name))
        tar.add(stages["ended"] / "record", top)
    refused = run("verify", path)
    assert (refused.exit_code, refused.stdout) == (3, "")
    assert "python -m tarfile -c record.tar record" in refused.stderr
    for stray, kind in (
        ("signal.py", b"0"),
        ("sums/x.pth", b"0"),
        ("documents/x.py", b"0"),
        ("record/seal.json", b"0"),
        ("._x\\x.py", b"0"),
        ("tools/._x", b"0"),
        ("Thumbs.db", b"0"),
        ("._x", b"2"),
        ("../._x", b"0"),
    ):
        append(other := Path(shutil.copy(path, tmp_path / "other.tar")), f"{top}/{stray}", kind)
        assert run("verify", other).exit_code == 1


def test_download_that_is_cut_short_anywhere_could_not_be_checked(packed) -> None:
    data = packed.read_bytes()
    with tarfile.open(packed) as tar:
        starts = [*(member.offset for member in tar.getmembers()[1:]), tar.offset, tar.offset + 512]
    for length in {*starts, *(start - 1 for start in starts), 512, len(data) - 1}:
        packed.write_bytes(data[:length])
        with pytest.raises(CouldNotCheck, match="cut short"):
            audit_record(packed, until="sealed")
    refused = run("verify", packed)
    assert (refused.exit_code, refused.stdout) == (3, "")


@pytest.mark.parametrize("case", AMBIGUOUS)
def test_tar_file_that_programs_could_read_differently_could_not_be_checked(tmp_path, case) -> None:
    (path := tmp_path / "record.tar").write_bytes(
        header("record/seal.json", b"0") + AMBIGUOUS[case] + bytes(1024)
    )
    with pytest.raises(CouldNotCheck) as refused:
        audit_record(path)
    assert refused.value.check == "RCV-2"


@pytest.mark.parametrize("data", [b"", b"<html>Not found</html>" * 50, b"\x1f\x8b" + bytes(600)])
def test_file_that_is_no_tar_file_is_no_record(tmp_path, data) -> None:
    (path := tmp_path / "record.tar").write_bytes(data)
    with pytest.raises(NoRecord, match="uncompressed tar file"):
        audit_record(path)
    assert run("verify", path).exit_code == 2


def test_packed_record_cannot_be_changed_and_notices_a_new_file(packed) -> None:
    folder = open_if_packed(packed)
    with pytest.raises(OSError, match="Read-only"):
        write_durably(folder / "seal.json", b"")
    seal = read_bounded(folder / "seal.json", 1 << 20)
    with folder.storage.read("seal.json") as file:
        assert (file.seek(-3, io.SEEK_END), file.read(), file.read()) == (len(seal) - 3, seal[-3:], b"")
    assert len(pickle.dumps(folder)) < 1000
    shutil.move(shutil.copy(packed, packed.with_name("new")), packed)
    with pytest.raises(CouldNotCheck):
        read_bounded(folder / "seal.json", 1 << 20)


@pytest.mark.smoke
def test_workers_read_the_ballots_in_the_tar_file(packed, monkeypatch) -> None:
    monkeypatch.setattr(local_workers, "_MIN_ENTRIES_FOR_WORKERS", 0)
    monkeypatch.chdir(packed.parent)
    with local_engine(2) as engine:
        report = audit_record(packed.name, means=VerifyOptions(engine))
        assert engine.executor._workers
    assert report.verified
    assert not any("verified here" in note for note in report.notes)


@pytest.mark.e2e
@pytest.mark.parametrize("method", ["spawn", "forkserver"])
def test_second_verifiers_workers_import_nothing_from_the_working_directory(stages, tmp_path, method) -> None:
    """These are the methods of macOS and Windows, and of Python 3.14."""
    (tmp_path / "sitecustomize.py").write_text(f"import multiprocessing as m; m.set_start_method({method!r})")
    (received := tmp_path / "received").mkdir()
    ran, tool = plant_modules(received), Path(__file__).parents[2] / "tools" / "verify_record.py"
    done = subprocess.run(
        [sys.executable, tool, stages["ended"] / "record"],
        cwd=received,
        env={"PYTHONPATH": str(tmp_path)},
        capture_output=True,
        check=False,
    )
    assert (done.returncode, ran.exists()) == (0, False)
