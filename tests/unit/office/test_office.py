# SPDX-License-Identifier: GPL-3.0-or-later
"""The `Office` and `Trustee` API: draft, exchange by USB drive, amendments, duties and minutes."""

from __future__ import annotations

import hashlib
from pathlib import Path

import pytest

from evote import Office, StateError, Trustee
from evote._core.record import paths
from evote.manifest import Draft
from evote.office import organiser_api as office_module
from evote.office import prepare_duty
from evote.office.status_and_next_step import Agenda
from evote.office.trustee.pending import Duty
from evote.software import software
from evote.storage import MemoryStorage, StoragePath, read_files
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.files import exists, write_durably
from support.simulator import contest, small_world
from support.small_election import OPENS, Clock, World
from unit.office.test_clock import CODES, HOUR, YEAR_2001, ManualClock, create_office


@pytest.fixture
def office() -> Office:
    made = create_office(MemoryStorage(), ManualClock(YEAR_2001))
    made.import_roll({"voter_id": number, "name": "Voter"} for number in range(10))
    return made


def draft_of(office: Office) -> Draft:
    return Draft.from_edited_text(read_files(office.folder)["manifest.json"])


def steps(duties: list[Duty]) -> list[tuple[str, str]]:
    return [(duty.step, duty.act) for duty in duties]


def turn(agenda: Agenda) -> tuple[str, str]:
    return agenda.step, agenda.who


def test_draft_can_be_revised_only_before_vote_opens(office: Office, world: World) -> None:
    office.revise(draft_of(office).replace(title="Works council"))
    assert draft_of(office).title == "Works council"
    opened = Office(world.directory)
    before = draft_of(opened)
    with pytest.raises(StateError):
        opened.revise(before.replace(title="Too late"))
    assert draft_of(opened) == before


def test_added_campaign_statement_is_bound_to_list_by_digest(office: Office, tmp_path: Path) -> None:
    write_durably(file := tmp_path / "statement.txt", b"Vote for us.")
    added = office.add_profession("council", "y", file)
    assert added.digest == hashlib.sha256(b"Vote for us.").digest()
    assert [one.professions for one in draft_of(office).contests[0].lists] == [(), (added,)]


def test_roll_is_imported_into_configured_database(tmp_path: Path) -> None:
    office = create_office(tmp_path / "election", ManualClock(YEAR_2001))
    office.use_stores(f"sqlite:///{tmp_path}/r.db", f"sqlite:///{tmp_path}/b.db")
    office.import_roll({"voter_id": number, "name": "Ada Lovelace"} for number in range(10))
    assert b"Ada Lovelace" in (tmp_path / "r.db").read_bytes()
    assert not (office.folder / "private" / "register.db").exists()


def test_finished_drawing_of_lots_sets_list_order(office: Office) -> None:
    table = office.drawing("council")
    for name in ("Ada", "Bea"):
        table.commit(name, f"words of {name}")
    table.announce()
    table.reveal("Ada", "words of Ada")
    with pytest.raises(StateError):
        office.finish_drawing("council")
    table.reveal("Bea", "words of Bea")
    drawing = office.finish_drawing("council")
    (council,) = draft_of(office).contests
    assert (council.drawing, tuple(one.id for one in council.lists)) == ((drawing,), drawing.order)


def test_election_becomes_ready_to_open_after_trustees_work_via_usb_drive_and_in_office(
    office: Office,
) -> None:
    clock, stick = office.clock, StoragePath(MemoryStorage())
    office.draw_by_hand("council", ["x", "y"], witnesses=["Holder a"])
    files = office.deal_keys(CODES, MemoryStorage())
    assert (turn(office.agenda()), office.agenda().missing("drill")) == (("drill", "trustees"), ("a", "b"))

    exported = office.export(stick)
    assert exported.files > 0
    assert not exists(stick / "private")
    away = Trustee.open(stick, files["a"], CODES["a"], clock=clock)
    assert steps(away.duties()) == [("drill", "")]
    away.drill()
    collected = office.collect(stick)
    assert ([name for name, _ in collected.brought], collected.refused) == (["Holder a"], [])
    assert office.collect(stick).brought == []
    assert office.agenda().missing("drill") == ("b",)

    trustees = [Trustee.open(office.folder, files[one], CODES[one], clock=clock) for one in CODES]
    office.drill(trustees)
    assert turn(office.agenda()) == ("seal", "office")
    with pytest.raises(StateError):
        office.seal()
    assert turn(office.agenda()) == ("sign", "trustees")
    for trustee in trustees:
        assert steps(trustee.duties()) == [("sign", "seal")]
        task = prepare_duty(trustee.folder, "seal", trustee.file, clock=clock)
        assert "Council" in task.summary()
        assert task.summary("fr") != task.summary("en")
        trustee.perform(task)
        assert trustee.duties() == []
    clock.now += HOUR
    office.seal()
    assert turn(office.agenda()) == ("open_vote", "office")


def test_office_amendments_take_effect_once_applied(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    """BOX-14"""
    office = Office.open(world.directory, clock=Clock(OPENS + 60))
    other = software().replace(release="next")
    monkeypatch.setattr(office_module, "software", lambda: other)

    def applied():
        office.amend()
        return ElectionFolder(world.directory).election()

    assert turn(office.agenda()) == ("vote", "voters")
    office.suspend(reason="An outage")
    assert applied().in_force.suspended == {"council", "board"}
    office.resume("board", reason="Repaired")
    assert applied().in_force.suspended == {"council"}
    act = office.replace_reference_key("stolen", reason="A burglary")
    assert (act.change.cause, applied().amendments[-1].change) == ("stolen", act.change)
    office.accept_software(reason="A fix")
    assert applied().software == other


def test_minutes_of_tampered_record_are_marked_not_verified(tmp_path: Path) -> None:
    world = small_world(tmp_path / "w", votes={"one-all": "aab"}, contests=(contest("one"),))
    world.close()
    world.tally()
    office = Office(world.folder)
    assert office.write_minutes(tmp_path / "right.html", language="en").verified
    (world.record.path / paths.README).write_text("changed")
    assert not office.write_minutes(tmp_path / "wrong.html", language="en").verified
    kept = office.write_minutes(tmp_path / "right.html", language="en")
    assert "NOT VERIFIED" not in (tmp_path / "right.html").read_text()
    assert "NOT VERIFIED" in (tmp_path / "right.unverified.html").read_text()
    assert "right.unverified.html" in kept.notes[-1]
    right, wrong = ((tmp_path / f"{name}.html").read_text() for name in ("right", "wrong"))
    assert "List a" in right
    assert ("NOT VERIFIED" in right, "NOT VERIFIED" in wrong) == (False, True)
