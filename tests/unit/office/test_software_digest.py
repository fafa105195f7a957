# SPDX-License-Identifier: GPL-3.0-or-later
"""The software's digest is cached by the files' metadata, except where a changed installation matters (BOX-12)."""

from __future__ import annotations

import os
from hashlib import sha256
from unittest.mock import patch

import pytest

from evote import BallotBox, StateError
from evote._core.crypto.fiat_shamir_transcript import framed_digest
from evote.errors import StorageError
from evote.office.box.integrity_problem_types import AlertKind
from evote.software import first_software_digest, software_digest
from evote.storage.installed_files import InstalledFile
from evote.verify.parallel.cache import VerificationCache
from support.hosted import OPENS, HostedElection


def digest_with(code: bytes) -> bytes:
    return framed_digest(
        "evote/v1/software", [b"a.py", sha256(code).digest(), b"client/b.js", sha256(b"b").digest()]
    )


@pytest.fixture
def package(tmp_path, monkeypatch):
    """An installation of two files, which stands for the library's."""
    first_software_digest()  # later tests need the real one
    (folder := tmp_path / "package" / "client").mkdir(parents=True)
    (folder / "b.js").write_bytes(b"b")
    (folder.parent / "a.py").write_bytes(b"old")
    monkeypatch.setattr("evote.software._PACKAGE", folder.parent)
    return folder.parent


@pytest.fixture
def altered_at(package, monkeypatch):
    """Return a function that runs an election to a stage, and then changes a file without a trace in its metadata."""
    monkeypatch.setattr("evote.storage.installed_files._stamp", lambda _: (0, 0, 0, 0))

    def run(stage):
        hosted = HostedElection.create().run_until(stage)
        software_digest()
        (package / "a.py").write_bytes(b"new")
        assert software_digest() == digest_with(b"old")
        return hosted

    return run


def test_digest_covers_the_sources_and_nothing_else(package):
    for name in ("__pycache__/a.pyc", "specification/box.md", "fr/a.po", ".DS_Store", "client/b.js~"):
        (package / name).parent.mkdir(exist_ok=True)
        (package / name).write_text(name)
    assert software_digest() == digest_with(b"old")
    (package / "fr/a.mo").write_text("added")
    assert software_digest() != digest_with(b"old")


def test_files_are_read_again_only_after_one_has_changed(package):
    with patch.object(InstalledFile, "digest", autospec=True, side_effect=InstalledFile.digest) as read:
        assert software_digest() == software_digest()
        assert read.call_count == 2
    before = (package / "a.py").stat()
    (package / "other").write_bytes(b"new")
    os.utime(package / "other", ns=(before.st_atime_ns, before.st_mtime_ns))
    (package / "other").replace(package / "a.py")  # of the same size and mtime
    assert software_digest() == digest_with(b"new")


@pytest.mark.parametrize(
    "make", [os.mkfifo, lambda path: path.symlink_to("nowhere")], ids=["pipe", "broken link"]
)
def test_file_that_cannot_be_read_gives_no_digest(package, make):
    make(package / "c.py")
    with pytest.raises(StorageError, match=r"c\.py: cannot be read"):
        software_digest()


def test_certificates_keep_the_first_digest_after_an_upgrade_on_the_disk(package):
    (package / "software.py").write_bytes(b"new")  # or it would pass for a bundle without sources
    assert VerificationCache.of_user().software == first_software_digest() != software_digest()


def test_sealing_reads_the_files(altered_at):
    hosted = altered_at("ready").run_until("opening")
    assert hosted.office.election.software.digest == digest_with(b"new")


def test_opening_reads_the_files(altered_at):
    hosted = altered_at("scheduled")
    hosted.clock.now = OPENS
    with pytest.raises(StateError) as refusal:
        hosted.office.open_vote()
    assert refusal.value.subject == "software"


def test_hourly_comparison_reads_the_files(altered_at):
    hosted = altered_at("scheduled")
    hosted.at(hosted.clock.now + 3600)
    assert [alert.kind for alert in hosted.exchange.status().alerts] == ["software"]


def test_integrity_check_reads_the_files(altered_at):
    hosted = altered_at("voting")
    with BallotBox.open(hosted.folder, clock=hosted.clock) as box:
        assert [alert.kind for alert in box.check_integrity().alerts] == [AlertKind.SOFTWARE_CHANGED]


def test_accepting_the_software_reads_the_files(altered_at):
    proposed = altered_at("voting").office.accept_software(reason="An upgrade")
    assert proposed.change.software.digest == digest_with(b"new")
