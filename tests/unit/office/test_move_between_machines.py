# SPDX-License-Identifier: GPL-3.0-or-later
"""Handing an election's folder over to another machine: one writer, no lost ballot, and secrets that last."""

from __future__ import annotations

from pathlib import Path

import pytest

from evote import Office
from evote._core.record.log_entry import Entry, Kind
from evote.errors import StateError
from evote.office.box.service_keys import derive_secret
from evote.office.move_between_machines import verify_continues
from evote.storage import read_files
from evote.storage.election.log_writer import open_log
from evote.storage.election.operations_journal import Journal
from support.honest_server import Clock, copy, encrypt, enter, open_office, set_up
from support.shared import built_once


@pytest.fixture
def opened(tmp_path_factory: pytest.TempPathFactory, tmp_path: Path) -> Office:
    shared = built_once(tmp_path_factory, "moved-election", lambda folder: open_office(folder / "election"))
    return Office(copy(shared / "election", tmp_path / "first"), clock=Clock())


@pytest.fixture
def sealed(tmp_path: Path) -> Office:
    office = Office(set_up(tmp_path / "sealed"), clock=Clock())
    office.seal()
    return office


def copy_of(office: Office, name: str) -> Office:
    return Office(copy(office.folder, office.folder.with_name(name)), clock=Clock())


def vote(office: Office, voter: str) -> None:
    with enter(office.folder) as box:
        box.cast(voter, encrypt(box, voter, "one", "blank").to_bytes())


def check(office: Office) -> None:
    with enter(office.folder) as box:
        assert not box.check_integrity().alerts


def reseal(office: Office, title: str) -> None:
    office.revise(office.draft.replace(title=title))
    office.seal(reason="A new title.")


def mark_as_released_desk_did(office: Office) -> None:
    (office.folder / "private/desk").mkdir()
    (office.folder / "private/desk/notes.json").write_text('{"journey": 1, "away": true}')


@pytest.mark.parametrize("hand_over", [Office.hand_over, mark_as_released_desk_did])
def test_handed_over_folder_can_be_read_but_writes_nothing(opened: Office, hand_over) -> None:
    vote(opened, "ada")
    hand_over(opened)
    before = read_files(opened.record), read_files(opened.folder / "private/events")

    def append() -> None:
        with open_log(opened.folder) as log:
            log.append([(Entry.of(Kind.EVENT, b"event"), b"")])

    with enter(opened.folder) as box:
        for write in (
            box.check_integrity,
            lambda: box.publish(forced=True),
            lambda: box.export_attendance(actor="Ada", reason="To look."),
            lambda: vote(opened, "bea"),
            lambda: opened.suspend(reason="Why not."),
            opened.close_vote,
            append,
        ):
            with pytest.raises(StateError) as refused:
                write()
            assert refused.value.check == "BRD-17"
        assert box.turnout()["one"] == 1
    with enter(opened.folder, opened.election.timetable.grace_ends) as box:
        assert box.publish() == 0
    assert (read_files(opened.record), read_files(opened.folder / "private/events")) == before


def test_handed_over_folder_is_not_resealed_or_opened_until_it_is_taken_back(sealed: Office) -> None:
    sealed.hand_over()
    sealed.hand_over()
    election = sealed.election.id
    for write in (sealed.open_vote, lambda: reseal(sealed, "Other")):
        with pytest.raises(StateError) as refused:
            write()
        assert (refused.value.check, sealed.election.id) == ("BRD-17", election)
    sealed.take_back()
    assert sealed.seal(reason="A new title.").id != election


def test_derived_secrets_survive_every_resealing(sealed: Office) -> None:
    secret, keys = derive_secret(sealed.folder, "identifiers"), {sealed.election.seal.log_key}
    for title in ("Second", "Third"):
        reseal(sealed, title)
        keys.add(sealed.election.seal.log_key)
        assert derive_secret(sealed.folder, "identifiers") == secret
    assert len(keys) == 3


def test_election_resealed_by_earlier_release_gets_receivers_secrets_back(sealed: Office) -> None:
    returning = copy_of(sealed, "returning")
    reseal(returning, "Second")
    (returning.folder / "private/secrets.key").unlink()
    assert derive_secret(returning.folder, "identifiers") != derive_secret(sealed.folder, "identifiers")
    returning.take_over(sealed.folder)
    assert derive_secret(returning.folder, "identifiers") == derive_secret(sealed.folder, "identifiers")


def test_reception_is_logged_and_replaces_slot_key_without_losing_ballots(opened: Office) -> None:
    vote(opened, "ada")
    opened.hand_over()
    arrived = copy_of(opened, "arrived")
    arrived.take_over(opened.folder)
    assert "received from another machine" in list(Journal(arrived.folder / "private").events())[-1].reason
    assert len({(one.folder / "private/slot.key").read_bytes() for one in (opened, arrived)}) == 2
    vote(arrived, "bea")
    check(arrived)
    assert sum(unit.voters for unit in arrived.close_vote().marks) == 2
    assert arrived.verify(until="closed").verified


def test_folder_without_pending_ballot_does_not_continue_earlier_copy(opened: Office) -> None:
    other = copy_of(opened, "other")
    vote(opened, "ada")
    vote(other, "bea")
    other.close_vote()
    other.hand_over()
    with pytest.raises(StateError) as refused:
        other.take_over(opened.folder)
    assert (refused.value.check, refused.value.subject) == ("BOX-22", "ballots")
    with pytest.raises(StateError, match="handed over"):
        other.start_count()


def test_older_or_forked_log_does_not_continue_earlier_copy(opened: Office, sealed: Office) -> None:
    older, forked = copy_of(opened, "older"), copy_of(opened, "forked")
    check(opened)
    forked.close_vote()
    draft = Office(set_up(opened.folder.with_name("draft")))
    for later, earlier in (
        (older, opened),
        (forked, opened),
        (sealed, opened),
        (opened, sealed),
        (draft, sealed),
    ):
        with pytest.raises(StateError) as refused:
            verify_continues(later.folder, earlier.folder)
        assert (refused.value.check, refused.value.subject) == ("BOX-22", "log")
    verify_continues(opened.folder, older.folder)
