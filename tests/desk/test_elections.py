# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk's election folders: names, notes, secrets, and which copy is kept after a transfer."""

from __future__ import annotations

import os
import plistlib
import re
import shutil
import subprocess
from io import BytesIO
from pathlib import Path
from types import SimpleNamespace

import pytest
from django.test import override_settings

from evote import Office
from evote._core.manifest.templates import small_list_election
from evote.errors import WrongFile
from evote.office.box.stores.database_locations import STORES_FILE
from evote.storage.files import try_lock
from support.desk_client import NOW, Laptop
from voting_site.desk import election_folders, encrypted_election_transfer
from voting_site.desk.backend import backend
from voting_site.desk.election_folders import DeskElection, DeskNotes
from voting_site.desk.laptop import local_test_site, usb_drives
from voting_site.desk.laptop.usb_drives import mounted_drives
from voting_site.form_validation import FormError

pytestmark = pytest.mark.usefixtures("english")
DRAFT = small_list_election(NOW).replace(parameters="toy-512")

ON_SERVER = {"DESK_BACKEND": "voting_site.desk.hosted.backend.HostedBackend", "HOST": "vote.example.org"}


def noted(at: Laptop, name: str, **notes: object) -> DeskElection:
    (dossier := DeskElection(at.folder / name)).update_notes(**notes)
    return dossier


def test_election_title_yields_unused_folder_name_without_rehearsal_suffix(at: Laptop) -> None:
    for name in ("ete", "ete-2"):
        (at.folder / name).mkdir()
    names = {"Été !": "ete-3", "Club rehearsal": "club", "選挙": "election", "a" * 39 + " bc": "a" * 39}
    assert {title: election_folders.free_folder(title).name for title in names} == names


def test_election_url_uses_hash_for_unusual_or_external_folder(at: Laptop) -> None:
    folders = (at.folder / "club", at.folder / "Mon club", at.sticks / "club")
    plain, *others = (DeskElection(one).name for one in folders)
    assert (plain, len(set(others))) == ("club", 2)
    assert all(re.fullmatch("_[0-9a-f]{12}", one) for one in others)


def test_desk_state_file_is_owner_only_keeps_steps_sorted_and_is_validated_on_read(at: Laptop) -> None:
    dossier = noted(at, "one", to_do=["hours", "review"])
    for step, done in (("bureau", False), ("ballots", False), ("hours", True)):
        dossier.mark_step(step, done=done)
    file = dossier.desk_path("notes.json")
    assert (dossier.notes.to_do, file.stat().st_mode & 0o777) == (["ballots", "bureau", "review"], 0o600)
    file.write_text('{"journey": true, "away": "yes", "zone": "UTC", "later": 1}')
    assert dossier.notes == DeskNotes(zone="UTC")
    file.write_text("{")
    with pytest.raises(WrongFile, match="is damaged"):
        dossier.update_notes(away=False)


def test_desk_secrets_differ_by_election_and_purpose(at: Laptop) -> None:
    one, other = election_folders.create(DRAFT), election_folders.create(DRAFT)
    assert len({each.secret(purpose) for each in (one, other) for purpose in ("parcel", "identifiers")}) == 4
    assert one.notes.id != other.notes.id
    assert re.fullmatch(" ".join(5 * ["[A-HJ-NP-Z2-9]{4}"]), encrypted_election_transfer.password_of(one))


def test_desk_lists_usb_drives_in_name_order_on_laptop_and_none_on_server(at: Laptop) -> None:
    at.plug_in("B", ".hidden", "A", "C")
    (at.sticks / "file").touch()
    assert [one.name for one in mounted_drives()] == ["A", "B", "C"]
    assert backend().drives() == [at.sticks / name for name in "ABC"]
    with override_settings(**ON_SERVER):
        assert backend().drives() == []


def test_desk_on_macos_offers_only_external_drives(at: Laptop, tmp_path: Path, monkeypatch) -> None:
    def disk(bus: str, *, external: bool) -> bytes:
        return plistlib.dumps({"BusProtocol": bus, "RemovableMediaOrExternalDevice": external})

    answers = {
        "Stick": disk("USB", external=True),
        "Card": disk("Secure Digital", external=True),
        "Recovery": disk("Apple Fabric", external=False),
        "Installer": disk("Disk Image", external=True),
        "Truncated": disk("USB", external=True)[:-20],
        "Share": subprocess.CalledProcessError(1, "diskutil"),
        "Stalled": subprocess.TimeoutExpired("diskutil", 10),
    }

    def diskutil(command: list[str], **_: object) -> SimpleNamespace:
        if isinstance(answer := answers[Path(command[-1]).name], Exception):
            raise answer
        return SimpleNamespace(stdout=answer)

    for name in answers:
        (tmp_path / "Volumes" / name).mkdir(parents=True)
    monkeypatch.setattr(usb_drives, "_ROOT", tmp_path)
    monkeypatch.setattr(usb_drives, "sys", SimpleNamespace(platform="darwin"))
    monkeypatch.setattr(os.path, "ismount", lambda path: path.parent.name == "Volumes")
    monkeypatch.setattr(subprocess, "run", diskutil)
    with override_settings(USB_DRIVES_FOLDER=None):
        assert [drive.name for drive in mounted_drives()] == ["Card", "Stick"]


def test_election_backup_on_usb_drive_is_not_listed(at: Laptop) -> None:
    dossier = election_folders.create(DRAFT)
    shutil.copytree(dossier.folder, at.sticks / "BACKUP" / "one")
    assert election_folders.list_elections() == [dossier]


def test_desk_started_on_election_folder_opens_that_election(at: Laptop) -> None:
    dossier = election_folders.create(DRAFT)
    with override_settings(DESK=dossier.folder):
        assert at.go().page.h1.text == DRAFT.event
        assert "Delete this draft" not in at.text


def test_transfer_file_is_accepted_only_if_newer_than_every_local_copy(at: Laptop) -> None:
    """A copy that is not away was taken back, which counted its journey down; only the laptop can do that."""
    earlier = noted(at, "earlier", journey=1, away=True)

    def is_taken(known: list[DeskElection], journey: int) -> bool:
        try:
            encrypted_election_transfer._verify_later(known, journey)
        except FormError:
            return False
        return True

    for local, away, taken in (
        (True, True, [4, 5]),
        (False, True, [4, 5]),
        (True, False, [5]),
        (False, False, []),
    ):
        known = [earlier, noted(at, "latest", journey=3, away=away)]
        with override_settings(**({} if local else ON_SERVER)):
            assert [one for one in range(1, 6) if is_taken(known, one)] == taken, (local, away)


def test_outdated_election_copy_is_deleted_unless_edited_or_holding_key_share(at: Laptop) -> None:
    latest = noted(at, "latest", id="a", journey=4)
    left, with_share = (noted(at, name, id="a", journey=3, away=True) for name in ("left", "share"))
    worked_on = noted(at, "worked", id="a", journey=2)
    others = [noted(at, "other", id="b", journey=1, away=True), noted(at, "x"), noted(at, "y", journey=1)]
    for one in (latest, left, with_share, worked_on, *others):
        Office.create(one.folder, DRAFT)
    (with_share.folder / "private" / "a.share").touch()
    found = encrypted_election_transfer.superseded([latest, left, with_share, worked_on, *others])
    assert found == [left, with_share, worked_on]
    encrypted_election_transfer.remove_superseded_folders()
    assert at.elections == ["latest", "other", "share", "worked", "x", "y"]


def test_transfer_file_includes_large_and_empty_files_but_no_key_shares_locks_or_links(at: Laptop) -> None:
    dossier, staying = (
        election_folders.create(DRAFT),
        ("a.share", "a.lock", "a.db-wal", "a.db-journal", ".hidden"),
    )
    travelling = {"large": bytes(range(251)) * 9000, "empty": b""}
    for name, data in (travelling | dict.fromkeys(staying, b"x")).items():
        (dossier.folder / name).write_bytes(data)
    (dossier.folder / "link").symlink_to(dossier.folder / "large")
    encrypted_election_transfer.mark_transferred(dossier)
    data, password = (
        b"".join(encrypted_election_transfer.pack(dossier)),
        encrypted_election_transfer.password_of(dossier),
    )
    encrypted_election_transfer.discard(dossier.folder)
    with (
        try_lock(election_folders.desk_file("arriving.lock")),
        pytest.raises(FormError, match="Another election is arriving"),
    ):
        encrypted_election_transfer.receive(BytesIO(data), password)
    (stale := election_folders.desk_file("arriving")).mkdir()
    (stale / "empty").write_text("left by an interrupted arrival")
    arrived = encrypted_election_transfer.receive(BytesIO(data), password.replace(" ", "-"))
    assert {name: (arrived.folder / name).read_bytes() for name in travelling} == travelling
    assert not [name for name in (*staying, "link") if (arrived.folder / name).exists()]
    assert (arrived.notes.journey, arrived.notes.away) == (1, False)


def test_election_stored_in_postgresql_cannot_be_transferred(at: Laptop) -> None:
    dossier = noted(at, "one")
    (dossier.folder / "private" / STORES_FILE).touch()
    with pytest.raises(FormError, match="cannot be transferred"):
        encrypted_election_transfer.mark_transferred(dossier)
    assert dossier.notes == DeskNotes()


def test_starting_local_test_site_stops_the_previous_one(at: Laptop) -> None:
    one, other = DeskElection(at.folder / "one"), DeskElection(at.folder / "other")
    local_test_site.start(one)
    first = local_test_site.site_of(one)
    local_test_site.start(other)
    local_test_site.stop(one)
    second = local_test_site.site_of(other)
    assert (first.is_running, local_test_site.site_of(one), second.is_running) == (False, None, True)
    second.stop()
    assert local_test_site.site_of(other) is None


def test_local_test_site_inherits_no_settings_from_environment(at: Laptop) -> None:
    inherited = dict.fromkeys(local_test_site.NAMES, "inherited")
    with pytest.MonkeyPatch.context() as patch:
        for name, value in inherited.items():
            patch.setenv(name, value)
        assert (
            "inherited"
            not in local_test_site._environment(noted(at, "one"), "localhost:1", at.machine).values()
        )
