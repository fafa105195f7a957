# SPDX-License-Identifier: GPL-3.0-or-later
"""Whole elections in memory and in a third party's storage (STO-1, STO-3)."""

from __future__ import annotations

import asyncio
import errno
import inspect
import runpy
from collections.abc import Callable
from contextlib import closing, contextmanager
from io import BytesIO
from pathlib import Path

import pytest

from evote import (
    BallotBox,
    Choice,
    Office,
    ParameterError,
    StateError,
    Trustee,
    encrypt_ballot,
    verify_record,
)
from evote.manifest import Contest, Question, QuestionContest, Timetable, toy_draft
from evote.office import organiser_api as office_module
from evote.office import prepare_duty
from evote.office.archive import purge
from evote.office.archive.reader import audit_bundle, open_bundle, open_sealed_roll
from evote.office.box.proxy_connections import connected_voters
from evote.office.box.service_keys import derive_secret
from evote.office.ceremony.share_handover import unclaimed_share_files
from evote.office.endings import read_abandonment
from evote.office.lifecycle import ElectionStage
from evote.office.move_between_machines import verify_continues
from evote.office.setup.election_folder_creation import voters_without_key
from evote.office.setup.roll_details import read_applied_rules
from evote.software import software
from evote.storage import FileInfo, MemoryStorage, Storage, StoragePath, copy_files, read_files
from evote.storage.election.restore_marker import RESTORED_FILE, Restored
from support.credentials import Issuer
from support.duties import perform_duty
from support.hosted import HostedElection
from support.no_io import without_io
from support.paper import COUNT, paper_draft
from support.second_verifier import second_report
from support.small_election import OPENS, Clock

EXAMPLE = Path(__file__).parents[3] / "examples" / "in_memory.py"
CODES = {
    "chair": "tilleul où dort Ésope",
    "clerk": "sept carafes à l'ombre",
    "observer": "un héron sous la pluie",
}
COUNCIL = Contest.of_lists("Council", {"X": ["One"], "Y": ["Two"]}, seats=1)
HOUR = 3600


@pytest.mark.e2e
def test_example_runs_without_io_in_40_lines_and_both_verifiers_accept_its_record(capsys, tmp_path) -> None:
    assert len(EXAMPLE.read_text(encoding="utf-8").splitlines()) <= 40
    with without_io():
        office = runpy.run_path(str(EXAMPLE))["office"]
    assert capsys.readouterr().out == "together 2 First\nrenewal 1\n"
    copy_files(office.record, tmp_path / "record")
    verify_record(tmp_path / "record")
    assert second_report(tmp_path / "record").findings == []


@pytest.fixture
def uncalled(monkeypatch) -> set[str]:
    """The public methods and properties of `Office`, `Trustee` and `BallotBox` that have not yet returned."""
    names = set()

    def watched(name: str, function: Callable) -> Callable:
        def call(*arguments, **options):
            result = function(*arguments, **options)
            names.discard(name)
            return result

        names.add(name)
        return call

    for kind in (Office, Trustee, BallotBox):
        for name, member in inspect.getmembers_static(kind):
            label = f"{kind.__name__}.{name}"
            if name.startswith("_"):
                continue
            if isinstance(member, property):
                monkeypatch.setattr(kind, name, property(watched(label, member.fget)))
            elif isinstance(member, classmethod):
                monkeypatch.setattr(kind, name, classmethod(watched(label, member.__func__)))
            elif inspect.isfunction(member):
                monkeypatch.setattr(kind, name, watched(label, member))
    return names


class SignedElection:
    """An election whose trustees work on exported copies and sign every act; each method is one stage."""

    def __init__(self, new_storage: Callable[[], Storage], stores: tuple[str, str] = ("", "")) -> None:
        self.new_storage, self.clock = new_storage, Clock(OPENS - HOUR)
        draft = toy_draft(
            COUNCIL,
            Contest.of_lists("Board", {"Z": ["Three"]}, seats=1),
            QuestionContest.of_questions("Meeting", [Question.of_motion("Budget")]),
        ).replace(timetable=Timetable.make(opens=OPENS, closes=OPENS + HOUR))
        # Two workers: outside a disk they must not start a process.
        self.office = Office.create(new_storage(), draft, signed=True, workers=2, clock=self.clock)
        self.office.use_stores(*stores)
        self.usb_drive, self.files = new_storage(), StoragePath(new_storage())
        self.trustees: list[Trustee] = []

    def sign(self) -> None:
        self.office.export(self.usb_drive)
        for trustee in self.trustees[:2]:
            (duty,) = trustee.duties()
            perform_duty(trustee, duty.act, workers=2)
        assert self.office.collect(self.usb_drive).refused == []

    def signed(self, step: Callable[[], object]):
        with pytest.raises(StateError) as caught:
            step()
        assert caught.value.check == "ACT-8", caught.value
        self.sign()
        return step()

    def set_up(self) -> None:
        office = self.office
        assert office.agenda().step == "import_roll"
        roll = b"voter_id,name,contests\nada,Ada,council;board\nbea,Bea,council;meeting\ncyd,Cyd,council\n"
        copy_files({"roll.csv": roll, "x.TXT": b"Vote for us.", "budget.txt": b"The budget."}, self.files)
        office.import_roll(self.files / "roll.csv")
        assert read_applied_rules(office.folder) is None
        office.import_lists("contest,list,candidate\ncouncil,X,Four\ncouncil,Y,Five\n", removing=bool)
        assert office.declare_no_candidates("board", removing=bool) == ("Three",)
        assert office.add_profession("council", "x", self.files / "x.TXT").file.endswith(".txt")
        office.attach_text("meeting.budget", self.files / "budget.txt")
        assert sorted(office.attachments().values()) == [b"The budget.", b"Vote for us."]
        assert [voter.id for voter in office.voters()] == ["ada", "bea", "cyd"]
        office.allow_proxies(1)
        assert office.import_proxies("giver,holder\ncyd,ada\n") == [office.add_proxy("Cyd", "Ada")]
        with BallotBox.open(office.folder) as box:
            box.revoke_proxy(box.proxies("ada")[0].giver)
        office.revoke_proxy(office.add_proxy("cyd", "bea").giver)
        assert office.proxies() == {}
        with pytest.raises(StateError, match="once the vote is closed"):
            office.attendance_list(reason="Too early")
        drawing = office.drawing("council")
        for name in ("Ada", "Bea"):
            drawing.commit(name, "words")
        drawing.announce()
        for name in ("Ada", "Bea"):
            drawing.reveal(name, "words")
        office.finish_drawing("council")
        assert office.agenda().step == "deal_keys"

    def deal_and_seal(self) -> None:
        office = self.office
        shares = office.deal_keys(CODES, self.new_storage())
        office.drill(Trustee.open(office.folder, shares[name], CODES[name]) for name in CODES)
        office.export(self.usb_drive)
        self.trustees = [
            Trustee.open(self.usb_drive, shares[name], CODES[name], clock=self.clock) for name in CODES
        ]
        assert [trustee.person.id for trustee in self.trustees] == list(CODES)
        office.accept_rare_weights()
        assert office.check_list()
        assert not any(finding.blocks for finding in office.review())
        assert office.consequences()
        assert len(derive_secret(office.folder, "tests")) == 32
        assert unclaimed_share_files(office.folder) == {}  # only folders on a disk are remembered
        self.signed(office.seal)

    def seal_again(self) -> None:
        office, first = self.office, self.office.election
        office.revise(office.draft.replace(title="Another title"))
        assert self.signed(lambda: office.seal(reason="A new title")).seal.supersedes == (first.id,)
        office.export(self.usb_drive)
        self.trustees[2].check()
        assert len(office.collect(self.usb_drive).brought) == 1

    def open_vote(self) -> None:
        self.clock.now = OPENS
        with BallotBox.open(self.office.folder, clock=self.clock) as box:
            box.propose_opening()
        self.signed(self.office.open_vote)

    def hand_over_and_back(self) -> None:
        office = self.office
        office.hand_over()
        with pytest.raises(StateError, match="handed over"):
            office.suspend(reason="Too late")
        office.take_back()
        verify_continues(office.folder, office.folder)
        office.take_over()

    def amend(self, monkeypatch) -> None:
        office = self.office
        office.suspend(reason="A mistake")
        office.withdraw("amend-1")
        with monkeypatch.context() as patch:
            patch.setattr(office_module, "software", lambda: software().replace(release="next"))
            office.accept_software(reason="A mistake")
        office.withdraw("amend-1")
        office.suspend("meeting", reason="An outage")
        self.signed(office.amend)
        office.resume(reason="Repaired")
        office.withdraw("amend-2")
        office.extend_vote(OPENS + 2 * HOUR, reason="An outage")
        office.withdraw("amend-2")
        office.replace_reference_key("stolen", reason="A burglary")
        self.signed(office.amend)

    def vote(self, loop: asyncio.AbstractEventLoop) -> None:
        with BallotBox.open(self.office.folder, clock=self.clock) as box:
            box.connect("ada", signed_in_at=0)
            for voter, choice in (("ada", "x"), ("bea", "y")):
                ballot = encrypt_ballot(box.public, box.slot(voter, "council"), Choice.list(choice))
                receipt = box.cast(voter, ballot.to_bytes())
            assert loop.run_until_complete(box.cast_async(voter, ballot.to_bytes())) == receipt
            assert box.receipt(ballot.to_bytes()) == receipt
            assert (box.status("ada"), box.without_candidates("ada")) == ({"council": "voted"}, ("board",))
            assert box.attendance_note("ada", "council").startswith(b"evote/attendance/")
            assert (box.turnout()["council"], box.publish(forced=True)) == (2, 2)
            assert connected_voters(self.office.folder) == 0
            assert (box.is_interrupted, box.is_publication_overdue()) == (False, False)
            box.turnout_by_hour()
            box.follow_log()
            assert box.check_reference(receipt.reference)
            assert len(box.find(ballot.code)) == 1
            assert box.check_integrity()
            self.clock.now = OPENS + 3 * HOUR
            box.propose_closing()
            self.signed(self.office.close_vote)
            assert (box.phase.name, box.cosigned is None) == ("CLOSED", False)
            box.prove_attendance("cyd", "council")
            assert b"Cyd" in box.export_attendance(actor="chair", reason="A complaint")

    def count(self) -> None:
        office = self.office = Office.open(self.office.folder, workers=2, clock=self.clock)
        fingerprint = office.start_count().fingerprint
        office.export(self.usb_drive)
        first, second = self.trustees[:2]
        assert perform_duty(first, "decrypt", workers=2)
        task = prepare_duty(second.folder, "decrypt", second.file, workers=2, clock=self.clock)
        assert second.perform(task.with_fingerprints(fingerprint))
        office.collect(self.usb_drive)
        with pytest.raises(StateError) as caught:
            office.count()
        assert caught.value.check == "SEA-6"
        assert [tie.subject.contest for tie in office.open_ties()] == ["council"]
        office.draw_by_hand("council", ["x", "y"], witnesses=["Chair"])
        assert office.correct_drawing("council", ["y", "x"], reason="Read backwards").order == ("y", "x")
        assert office.count(remarks="No complaint.").unsigned
        self.sign()
        outcome = office.count()
        assert [name for won in outcome.seats["council"].questions[0].lists for name in won.elected] == [
            "Five"
        ]
        assert (outcome.ended, office.agenda().step) == (True, "verify")
        assert office.stage() is ElectionStage.ENDED
        assert office.key_notice() is None
        verify_record(read_files(office.record))

    def finish(self) -> None:
        office, archive = self.office, self.files / "archive"
        assert office.verify()
        office.export(self.usb_drive)
        self.trustees[0].destroy(workers=2)
        office.collect(self.usb_drive)
        assert office.write_minutes(self.files / "minutes.html", language="en")
        assert b"Cyd" in office.attendance_list(reason="To sign")
        assert b"Five" in read_files(self.files)["minutes.html"]
        with pytest.raises(ParameterError, match="disk"):
            office.archive(self.files / "archive.tar", CODES)
        assert office.archive(archive, CODES)
        with open_bundle(archive) as bundle:
            assert audit_bundle(bundle)[1] == []
            assert b"Cyd" in open_sealed_roll(bundle, CODES["clerk"])[0]
        purge.delete_due(archive, by="chair", now=purge.two_years_after(self.clock.now))
        assert not [name for name in read_files(archive) if name.startswith(("sealed/", "record/tile/"))]


def end_without_result(election: SignedElection) -> None:
    office = election.office
    election.set_up()
    office.revise(office.draft.replace(early_closing=True))
    election.deal_and_seal()
    election.open_vote()
    office.close_early(reason="Everybody is done")
    office.withdraw("amend-1")
    with pytest.raises(StateError, match="not halted"):
        office.continue_vote()
    halt = Restored.make(outcome="halted", backup_time=OPENS, ballots=0, amendments=0)
    copy_files({RESTORED_FILE: halt.to_bytes()}, office.folder / "private")  # a restore itself needs a disk
    assert office.continue_vote().reason == halt.reason
    office.withdraw("amend-1")
    office.cancel_vote(reason="A wrong list")
    office.withdraw("amend-1")
    election.clock.now += 2 * HOUR
    office.abandon_vote(reason="Codes lost")
    assert read_abandonment(office.folder).reason == "Codes lost"


def count_with_paper() -> None:
    hosted = HostedElection.create(draft=paper_draft()).run_until("paper", votes="a")
    assert b"Voted online" in hosted.office.paper_sheets(language="en")
    assert hosted.office.paper_warnings([COUNT]) == ()
    assert hosted.office.enter_paper([COUNT]) == hosted.office.paper_status().proposed
    assert hosted.run_until("ended").office.verify().paper_ballots == 28


def propose_board_secret() -> None:
    office = Office.create(MemoryStorage(), toy_draft(COUNCIL), clock=Clock(OPENS - HOUR))
    office.import_roll([{"voter_id": "ada", "contests": "council"}])
    shares = office.deal_keys(CODES, MemoryStorage())
    office.drill(Trustee.open(office.folder, shares[name], CODES[name]) for name in CODES)
    assert office.propose_secret().election.manifest.title == office.draft.title


def test_every_method_of_office_trustee_and_ballot_box_works_in_memory_without_io(
    uncalled, monkeypatch, tmp_path
) -> None:
    with closing(asyncio.new_event_loop()) as loop, without_io():  # a new loop opens a pair of sockets
        election = SignedElection(MemoryStorage)
        election.set_up()
        election.deal_and_seal()
        election.seal_again()
        election.open_vote()
        election.hand_over_and_back()
        election.amend(monkeypatch)
        election.vote(loop)
        election.count()
        election.finish()
        end_without_result(SignedElection(MemoryStorage))
        count_with_paper()
        propose_board_secret()
        second = election.office.second_round(MemoryStorage())
        assert ([contest.id for contest in second.draft.contests], second.agenda().step) == (
            ["board"],
            "deal_keys",
        )
        issuer = Issuer(second.draft.origin, [voter.id for voter in second.voters()])
        second.import_keys(issuer.keys)
        assert second.accept_notes(issuer.replace(issuer.voters[0])).accepted
        assert not voters_without_key(second.folder)
    election.office.pack_record(tmp_path / "record.tar")  # its output needs a disk
    assert uncalled == set()


class FlatStorage(Storage):
    """One dictionary of names, as in an object store; None marks a folder. It serves one thread."""

    def __init__(self) -> None:
        self.items: dict[str, bytes | None] = {"": None}

    def stat(self, name, *, follow_links=True):
        if name not in self.items:
            raise FileNotFoundError(errno.ENOENT, "No such name")
        return FileInfo("folder") if (data := self.items[name]) is None else FileInfo("file", len(data))

    def read(self, name):
        if self.stat(name).kind == "folder":
            raise IsADirectoryError(errno.EISDIR, "A folder")
        return BytesIO(self.items[name])

    def write(self, name, data, *, mode=0o644) -> None:
        self.make_folder(name.rpartition("/")[0])
        self.items[name] = data

    def list(self, name):
        self.stat(name)
        below = [key for key in self.items if key and key.rpartition("/")[0] == name]
        return ((key.rpartition("/")[2], self.stat(key).kind) for key in below)

    def make_folder(self, name, *, mode=0o755) -> None:
        while name not in self.items:
            self.items[name], name = None, name.rpartition("/")[0]

    def move(self, source, target) -> None:
        self.stat(source)
        for key in [key for key in self.items if f"{key}/".startswith(f"{source}/")]:
            self.items[target + key.removeprefix(source)] = self.items.pop(key)

    def remove(self, name) -> None:
        self.stat(name)
        del self.items[name]

    def remove_folder(self, name, *, recursive=False) -> None:
        if list(self.list(name)) and not recursive:
            raise OSError(errno.ENOTEMPTY, "Not empty")
        self.items = {key: data for key, data in self.items.items() if not f"{key}/".startswith(f"{name}/")}

    @contextmanager
    def lock(self, name):
        yield lambda **_: True


@pytest.mark.e2e
def test_election_in_third_party_storage_writes_no_file_but_its_two_databases(tmp_path) -> None:
    databases = [str(tmp_path / name) for name in ("register.db", "box.db")]
    with closing(asyncio.new_event_loop()) as loop, without_io(*databases):
        election = SignedElection(FlatStorage, tuple(f"sqlite:///{path}" for path in databases))
        election.set_up()
        election.deal_and_seal()
        election.open_vote()
        election.vote(loop)
        election.count()
    assert "record/end.json" in election.office.folder.storage.items


def test_third_party_storage_without_database_urls_raises_parameter_error() -> None:
    office = Office.create(FlatStorage(), toy_draft(COUNCIL))
    assert office.agenda().step == "import_roll"
    with pytest.raises(ParameterError) as caught:
        office.import_roll([{"voter_id": "ada", "name": "Ada"}])
    assert caught.value.check == "BOX-2"
