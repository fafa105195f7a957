# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk's folder: names, notes, secrets, and which copy of a travelling election is kept."""

from __future__ import annotations

import re
import shutil
from io import BytesIO

import pytest
from django.test import override_settings

from evote.errors import WrongFile
from evote.files import try_lock
from evote.manifest.template import small
from support.desk_tab import NOW, Laptop
from voting_site.desk import parcel, shelf, trial_site
from voting_site.desk.shelf import Dossier, Notes
from voting_site.desk.sticks import sticks
from voting_site.desk.typed import Wrong

pytestmark = pytest.mark.usefixtures("english")
DRAFT = small(NOW).replace(parameters="toy-512")


def noted(at: Laptop, name: str, **notes: object) -> Dossier:
    (dossier := Dossier(at.folder / name)).note(**notes)
    return dossier


def test_a_title_gives_a_free_folder_that_is_no_rehearsals(at: Laptop) -> None:
    for name in ("ete", "ete-2"):
        (at.folder / name).mkdir()
    names = {"Été !": "ete-3", "Club rehearsal": "club", "選挙": "election", "a" * 39 + " bc": "a" * 39}
    assert {title: shelf.free_folder(title).name for title in names} == names


def test_only_a_plain_name_in_the_desks_folder_is_its_own_address(at: Laptop) -> None:
    folders = (at.folder / "club", at.folder / "Mon club", at.sticks / "club")
    plain, *others = (Dossier(one).name for one in folders)
    assert (plain, len(set(others))) == ("club", 2)
    assert all(re.fullmatch("_[0-9a-f]{12}", one) for one in others)


def test_notes_are_private_ordered_and_read_with_care(at: Laptop) -> None:
    dossier = noted(at, "one", to_do=["hours", "review"])
    for step, done in (("bureau", False), ("ballots", False), ("hours", True)):
        dossier.mark(step, done=done)
    file = dossier.own("notes.json")
    assert (dossier.notes.to_do, file.stat().st_mode & 0o777) == (["ballots", "bureau", "review"], 0o600)
    file.write_text('{"journey": true, "away": "yes", "zone": "UTC", "later": 1}')
    assert dossier.notes == Notes(zone="UTC")
    file.write_text("{")
    with pytest.raises(WrongFile, match="is damaged"):
        dossier.note(away=False)


def test_secrets_differ_by_election_and_purpose(at: Laptop) -> None:
    one, other = shelf.create(DRAFT), shelf.create(DRAFT)
    assert len({each.secret(purpose) for each in (one, other) for purpose in ("parcel", "identifiers")}) == 4
    assert one.notes.id != other.notes.id
    assert re.fullmatch(" ".join(5 * ["[A-HJ-NP-Z2-9]{4}"]), parcel.password_of(one))


def test_sticks_are_listed_by_name_and_a_server_has_none(at: Laptop) -> None:
    at.plug_in("B", ".hidden", "A", "C")
    (at.sticks / "file").touch()
    assert [one.label for one in sticks()] == ["A", "B", "C"]
    with override_settings(DESK_IS_LOCAL=False):
        assert sticks() == []


def test_an_office_on_a_stick_is_not_listed(at: Laptop) -> None:
    dossier = shelf.create(DRAFT)
    shutil.copytree(dossier.folder, at.sticks / "BACKUP" / "one")
    assert shelf.dossiers() == [dossier]


def test_a_desk_that_is_one_election_opens_it(at: Laptop) -> None:
    dossier = shelf.create(DRAFT)
    with override_settings(DESK=dossier.folder):
        assert at.go().page.h1.text == DRAFT.event
        assert "Delete this draft" not in at.text


def test_a_parcel_is_taken_in_only_if_it_is_later_than_every_copy(at: Laptop) -> None:
    """A copy that is not away was taken back, which counted its journey down; only the laptop can do that."""
    earlier = noted(at, "earlier", journey=1, away=True)

    def is_taken(known: list[Dossier], journey: int) -> bool:
        try:
            parcel._verify_later(known, journey)
        except Wrong:
            return False
        return True

    for local, away, taken in (
        (True, True, [4, 5]),
        (False, True, [4, 5]),
        (True, False, [5]),
        (False, False, []),
    ):
        known = [earlier, noted(at, "latest", journey=3, away=away)]
        with override_settings(DESK_IS_LOCAL=local):
            assert [one for one in range(1, 6) if is_taken(known, one)] == taken, (local, away)


def test_an_earlier_copy_is_removed_unless_it_was_worked_on_or_holds_a_share(at: Laptop) -> None:
    latest = noted(at, "latest", id="a", journey=4)
    left, with_share = (noted(at, name, id="a", journey=3, away=True) for name in ("left", "share"))
    worked_on = noted(at, "worked", id="a", journey=2)
    others = [noted(at, "other", id="b", journey=1, away=True), noted(at, "x"), noted(at, "y", journey=1)]
    (with_share.folder / "private" / "a.share").touch()
    found = parcel.superseded([latest, left, with_share, worked_on, *others])
    assert found == [left, with_share, worked_on]
    for one in found:
        parcel.remove_superseded(one)
    assert at.elections == ["latest", "other", "share", "worked", "x", "y"]


def test_large_and_empty_files_travel_and_local_ones_stay(at: Laptop) -> None:
    dossier, staying = shelf.create(DRAFT), ("a.share", "a.lock", "a.db-wal", "a.db-journal", ".hidden")
    travelling = {"large": bytes(range(251)) * 9000, "empty": b""}
    for name, data in (travelling | dict.fromkeys(staying, b"x")).items():
        (dossier.folder / name).write_bytes(data)
    (dossier.folder / "link").symlink_to(dossier.folder / "large")
    parcel.send_away(dossier)
    data, password = b"".join(parcel.pack(dossier)), parcel.password_of(dossier)
    parcel.discard(dossier.folder)
    with (
        try_lock(shelf.desk_file("arriving.lock")),
        pytest.raises(Wrong, match="Another election is arriving"),
    ):
        parcel.receive(BytesIO(data), password)
    (stale := shelf.desk_file("arriving")).mkdir()
    (stale / "empty").write_text("left by an interrupted arrival")
    arrived = parcel.receive(BytesIO(data), password.replace(" ", "-"))
    assert {name: (arrived.folder / name).read_bytes() for name in travelling} == travelling
    assert not [name for name in (*staying, "link") if (arrived.folder / name).exists()]
    assert (arrived.notes.journey, arrived.notes.away) == (1, False)


def test_an_election_in_postgresql_does_not_travel(at: Laptop, monkeypatch) -> None:
    monkeypatch.setattr(parcel, "places_configured", lambda _: True)
    with pytest.raises(Wrong, match="cannot travel"):
        parcel.send_away(dossier := noted(at, "one"))
    assert dossier.notes == Notes()


def test_one_trial_site_runs_at_a_time(at: Laptop) -> None:
    one, other = Dossier(at.folder / "one"), Dossier(at.folder / "other")
    trial_site.start(one)
    first = trial_site.site_of(one)
    trial_site.start(other)
    trial_site.stop(one)
    second = trial_site.site_of(other)
    assert (first.is_running, trial_site.site_of(one), second.is_running) == (False, None, True)
    second.stop()
    assert trial_site.site_of(other) is None


def test_the_trial_site_inherits_none_of_the_sites_settings(at: Laptop) -> None:
    inherited = dict.fromkeys(trial_site.NAMES, "inherited")
    with pytest.MonkeyPatch.context() as patch:
        for name, value in inherited.items():
            patch.setenv(name, value)
        assert (
            "inherited" not in trial_site._environment(noted(at, "one"), "localhost:1", at.machine).values()
        )
