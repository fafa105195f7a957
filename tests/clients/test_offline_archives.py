# SPDX-License-Identifier: GPL-3.0-or-later
"""The trustee's page finds a record in whatever people bring, and refuses damaged or oversized files (RMT-26)."""

from __future__ import annotations

import gzip
import hashlib
import random
import struct
import tarfile
import zipfile
from collections import Counter
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any
from unittest import mock

import pytest

from evote.storage.files import walk_files
from support.ambiguous_tars import AMBIGUOUS, FILE, header
from support.offline_check import answers_to, as_tar, as_zip
from support.simulator import write_bytes

pytestmark = pytest.mark.smoke

LONG = f"shares/{'u' * 64}/{'t' * 64}.json"
RECORD = {
    "seal.json": b"{}" * 99,
    "keys.json": b"[1]",
    "checkpoint": b"",
    LONG: random.Random(1).randbytes(600),
}
FAULTS = {
    "not-an-archive",
    "compressed",
    "damaged",
    "oversized",
    "unsupported",
    "no-record",
    "several-records",
}


def below(top: str, files: Mapping[str, bytes] = RECORD) -> dict[str, bytes]:
    return {top + name: content for name, content in files.items()}


def digests(files: Mapping[str, bytes]) -> dict[str, str]:
    return {name: hashlib.sha256(content).hexdigest() for name, content in files.items()}


def unpacked(folder: Path, archives: Iterable[bytes]) -> list[dict[str, Any]]:
    requests = []
    for number, archive in enumerate(archives):
        (path := folder / str(number)).write_bytes(archive)
        requests.append({"path": path, "unpack": True})
    return answers_to(*requests)


def as_zip64(files: Mapping[str, bytes]) -> bytes:
    with mock.patch.multiple(zipfile, ZIP64_LIMIT=50, ZIP_FILECOUNT_LIMIT=1):
        return as_zip(files)


def with_field(archive: bytes, offset: int, layout: str, value: int) -> bytes:
    """Change a field of the last entry of a zip file's central directory."""
    changed = bytearray(archive)
    struct.pack_into(layout, changed, archive.rindex(b"PK\1\2") + offset, value)
    return bytes(changed)


def test_record_is_found_however_it_was_packed(tmp_path: Path) -> None:
    of_macos = {"record 2/": b"", "record 2/.DS_Store": b"x", **below("record 2/")}
    of_macos |= {f"__MACOSX/record 2/._{name}": b"x" for name in ("seal.json", "keys.json")}
    of_bundle = below("vote/record/") | below("vote/superseded/record-0123abcd/") | {"vote/README.txt": b"x"}
    archives = {
        "ustar": (as_tar(below("record/")), 0),
        "GNU tar, from inside": (as_tar({"./": b"", **below("./")}, tarfile.GNU_FORMAT), 0),
        "pax": (as_tar(below("élection (1)/record/"), tarfile.PAX_FORMAT), 0),
        "archive of an election": (as_tar(of_bundle), 5),
        "election folder": (as_zip(below("record-0123abcd/") | below("record/")), 4),
        "zip, from inside": (as_zip(RECORD), 0),
        "stored": (as_zip(below("record/"), zipfile.ZIP_STORED), 0),
        "zip64": (as_zip64(below("record/")), 0),
        "macOS": (as_zip(of_macos, streamed=True), 3),
        "PowerShell": (as_zip({name.replace("/", "\\"): one for name, one in below("record/").items()}), 0),
    }
    found = unpacked(tmp_path, (archive for archive, _ in archives.values()))
    assert dict(zip(archives, found, strict=True)) == {
        name: {"answer": "unpacked", "files": digests(RECORD), "ignored": ignored}
        for name, (_, ignored) in archives.items()
    }


def test_page_and_python_ignore_the_same_leftovers(tmp_path: Path) -> None:
    """ANS-3."""
    names = """.DS_Store|._a|__MACOSX/a|.AppleDouble|.Spotlight-V100/a|.fseventsd|.TemporaryItems|.localized|Icon\r|Icon|THUMBS.DB
        |ehthumbs.db|desktop.ini|$RECYCLE.BIN/a|System Volume Information/a|a:Zone.Identifier|lost+found/a|.Trash-1|.directory
        |.nfs1|@eaDir/a|a~|~$a|.~lock.a|#a#|#|.a.swp|a.swp|.a.tmp|.dropbox.x|.stfolder|.a.icloud|a.sync-conflict-20240101-b
        |a.sync-conflict-1-b|seal (1).json|(1).json|seal 2.json|seal - Copie.json|seal copy.tar.gz|seal2.json|.hidden|b (1)/a"""
    for name, content in (RECORD | {name.strip("\n "): b"x" for name in names.split("|")}).items():
        write_bytes(tmp_path / name, content)
    (found,) = answers_to({"path": tmp_path, "unpack": True})
    assert {*found["files"]} == {one.path.relative_to(tmp_path).as_posix() for one in walk_files(tmp_path)}
    assert found["ignored"] > 30


def test_damaged_or_oversized_file_is_named_as_such(tmp_path: Path) -> None:
    tar, zipped, zeros = as_tar(RECORD), as_zip(RECORD), as_zip(RECORD | {"zeros": bytes(1 << 20)})
    twice = as_tar(RECORD | {"./seal.json": b"other"})
    archives = [
        ("not-an-archive", b""),
        ("not-an-archive", b"<!doctype html><title>Sign in</title>"),
        ("compressed", gzip.compress(tar)),
        ("damaged", tar[:1024]),  # between two entries
        ("damaged", tar[:3500]),
        ("damaged", tar[:1024] + bytes(512) + tar[1536:]),
        ("damaged", tar.replace(b"keys.json", b"keys.jsom")),
        ("damaged", twice),
        ("damaged", as_tar(RECORD | {"a/../seal.json": b"other"})),
        ("damaged", as_tar(below("/"))),
        ("damaged", zipped[:-1]),
        ("damaged", as_zip(RECORD, zipfile.ZIP_STORED).replace(b"[1]", b"[2]")),
        ("damaged", zipped.replace(b"keys.json", b"keys.jsom", 1)),  # only in the local header
        ("damaged", with_field(zipped, 42, "<I", 0)),  # two entries share their data
        ("damaged", with_field(zeros, 24, "<I", 1000)),  # it grows beyond its declared size
        ("oversized", with_field(zeros, 24, "<I", 1 << 30)),
        ("unsupported", with_field(zipped, 8, "<H", 1)),  # encrypted
        ("unsupported", as_zip(RECORD, zipfile.ZIP_BZIP2)),
        ("no-record", as_zip({})),
        ("no-record", as_zip({"record.tar": tar})),
        ("several-records", as_zip(below("record/") | below("second-round/"))),
    ]
    found = unpacked(tmp_path, (archive for _, archive in archives))
    assert [one["answer"] for one in found] == [fault for fault, _ in archives]


def test_tar_file_that_programs_could_read_differently_gives_no_record(tmp_path: Path) -> None:
    record = b"".join(header(f"record/{name}", b"0") for name in ("seal.json", "keys.json"))
    cases = AMBIGUOUS | {
        "an empty name": header("x", b"x", b"8 path=\n") + FILE,
        "a header of Solaris": header("x", b"X", b"17 path=record/z\n") + FILE,
    }
    control, *found = unpacked(tmp_path, (record + more + bytes(1024) for more in (FILE, *cases.values())))
    assert control["answer"] == "unpacked"
    assert [case for case, one in zip(cases, found, strict=True) if one["answer"] not in FAULTS] == []


def mutated(archive: bytes, chance: random.Random) -> bytes:
    """Change a few bytes. A tar header then gets its checksum back, so that the change reaches the fields."""
    changed = bytearray(archive)
    headers = [at for at in range(0, len(archive), 512) if archive[at + 257 : at + 262] == b"ustar"]
    used = len(archive.rstrip(b"\0"))
    for _ in range(chance.randint(1, 3)):
        at = chance.choice(headers) + chance.randrange(160) if headers and chance.random() < 0.5 else None
        at = chance.randrange(used) if at is None else at
        piece = chance.choice(
            [chance.randbytes(1), b"\0", b"\xff" * 4, b"7", b"x", b"L", b"/", b"77777777777"]
        )
        changed[at : at + len(piece)] = piece
    for at in headers:
        changed[at + 148 : at + 156] = b" " * 8
        changed[at + 148 : at + 155] = b"%06o\0" % sum(changed[at : at + 512])
    return bytes(changed[: chance.randrange(used)] if chance.random() < 0.1 else changed)


@pytest.mark.parametrize("rounds", [60, pytest.param(5000, marks=pytest.mark.exhaustive)])
def test_fuzzed_archive_gives_files_or_a_named_fault(tmp_path: Path, rounds: int) -> None:
    """Any other exception fails the run in Node."""
    chance, files = random.Random(26), below("record/")
    zips = [as_zip(files), as_zip64(files), as_zip(files, zipfile.ZIP_STORED, streamed=True)] * rounds
    tars = [as_tar(files, kind) for kind in (tarfile.USTAR_FORMAT, tarfile.GNU_FORMAT, tarfile.PAX_FORMAT)]
    found = unpacked(tmp_path, (mutated(archive, chance) for archive in (*zips, *tars * rounds)))
    answers = Counter(one["answer"] for one in found)
    assert {"unpacked", "damaged"} <= {*answers} <= {"unpacked", *FAULTS}
    for one in found[: len(zips)]:  # unlike a tar file, a zip file has checksums of its contents
        assert one.get("files", {}).items() <= digests(RECORD).items()
