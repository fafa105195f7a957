# SPDX-License-Identifier: GPL-3.0-or-later
"""Two trustees with machines of their own: honest votes finish, and what an office hides is told (RMT-24, RMT-25).

`Bureau` uses only names and arguments of release 9c32cdc2, in a fixed order, as a program written for it would.
"""

from __future__ import annotations

import shutil
from dataclasses import replace
from pathlib import Path

import pytest
import time_machine

from evote import (
    BallotBox,
    Choice,
    CouldNotCheck,
    Office,
    StateError,
    TooEarly,
    Trustee,
    VerificationError,
    encrypt_ballot,
)
from evote._core.record.signed_acts import MinutesAct
from evote.manifest import Contest
from evote.office import announce_end, prepare_duty
from evote.office.spare import attach_spare
from evote.record import PaperContest, PaperQuestion
from evote.storage.election.acts_awaiting_signatures import ActsFolder
from evote.storage.election.record_folder import ElectionFolder
from support.hosted import CLOSES, GRACE_ENDS, OPENS, HostedElection, hosted_draft
from support.paper import PAPER
from support.restores import back_up, restore
from support.second_verifier import second_report
from support.shared import built_once
from support.trustee_front_ends import evote

TWO = ("alice", "bruno")
CODES = {
    "alice": "plum orbit walnut cinder fable",
    "bruno": "lantern mosaic pepper dune violin",
    "chloe": "harbour tulip granite echo saddle",
}
OPTIONS = {"plain": {}, "early": {"early_closing": True}, "paper": {"paper": PAPER}}


def sheet(*votes: int) -> list[PaperContest]:
    figures = [PaperQuestion.make(votes=votes)]
    return [PaperContest.make(contest="council", station=sum(votes), envelopes=sum(votes), questions=figures)]


class Bureau:
    """An office, and trustees who work on exported copies."""

    def __init__(self, root: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        self.root, self.patch = root, monkeypatch
        self.use(HostedElection(root, OPENS))

    def use(self, place: HostedElection) -> None:
        self.place, self.clock = place, place.clock
        self.office = Office.open(place.folder, clock=place.clock, signed=True)

    def at_machine(self, name: str) -> None:
        self.patch.setenv("EVOTE_STATE_HOME", str(self.root / "machines" / name))

    def trustee(self, name: str, copy: Path | None = None) -> Trustee:
        """Give a trustee a copy, by default a new one."""
        if copy is None:
            shutil.rmtree(copy := self.root / f"stick-{name}", ignore_errors=True)
            self.office.export(copy)
        self.at_machine(name)
        return Trustee.open(copy, self.root / "shares" / f"{name}.share", CODES[name], clock=self.clock)

    def do(self, duty: str, *names: str, receipt: str = "", collect: bool = True) -> None:
        for name in names or TWO:
            trustee = self.trustee(name)
            task = prepare_duty(trustee.folder, duty, trustee.file, clock=self.clock).with_paper_sheets()
            task = task.with_nobody_decrypted()
            if task.fingerprint:
                task = task.with_receipts(receipt).with_fingerprints([])
            if "missing-ballots" in task.needs:
                task = task.with_decision("The bureau goes on.")
            trustee.perform(task)
            self.at_machine("office")
            if collect:
                assert self.office.collect(trustee.folder)

    def cast(self, voter: str):
        with BallotBox.open(self.office.folder, clock=self.clock) as box:
            ballot = encrypt_ballot(box.public, box.slot(voter, "council"), Choice.list("a"))
            return box.cast(voter, ballot.to_bytes()).reference

    def count(self, receipt: str = "") -> None:
        """Go from the vote to the proposed minutes."""
        self.clock.now = GRACE_ENDS
        with pytest.raises(StateError, match=r"[Ss]ign"):
            self.office.close_vote()
        self.do("close")
        self.office.close_vote()
        if self.office.election.manifest.paper:
            self.clock.now = PAPER.ends
            self.office.enter_paper(sheet(3, 0))
            self.do("paper-1")
        self.office.start_count()
        self.do("decrypt", receipt=receipt)
        assert self.office.count().unsigned

    def end(self, *signers: str) -> str:
        """Have the minutes signed, and return their remarks."""
        self.do("minutes", *signers)
        assert self.office.count().ended
        return ElectionFolder(self.office.folder).record.read("minutes.json", MinutesAct).remarks

    def announcement(self, name: str):
        return announce_end(self.trustee(name).folder)


@pytest.fixture
def voting(tmp_path_factory, tmp_path, monkeypatch):
    """Gives an open vote with one ballot."""

    def build(root: Path, kind: str) -> None:
        contest = Contest.of_lists("Council", {"A": ["Ann"], "B": ["Bob"]}, seats=1).replace(
            accept_small=True
        )
        draft = hosted_draft(contests=[contest], languages=["en"], **OPTIONS[kind])
        office = HostedElection.create(root, draft, voters=9, now=OPENS).office
        office = Office.open(office.folder, clock=office.clock)
        files = office.deal_keys(CODES, root / "shares")
        office.drill([Trustee.open(office.folder, files[name], code) for name, code in CODES.items()])
        office.seal()
        office.open_vote()

    def copy(kind: str) -> Bureau:
        built = built_once(tmp_path_factory, f"two-trustees-{kind}", lambda root: build(root, kind))
        bureau = Bureau(HostedElection(built).copy_to(tmp_path / "vote").root, monkeypatch)
        bureau.cast("1")
        return bureau

    return copy


@pytest.mark.parametrize("is_withdrawn", [True, False])
def test_two_finish_after_a_lapsed_early_closing_and_the_minutes_mention_it(
    voting, is_withdrawn: bool
) -> None:
    bureau = voting("early")
    bureau.office.close_early(OPENS + 600, reason="Everybody has voted")
    bureau.do("amend-1", "alice", "chloe", collect=False)
    bureau.office.collect(bureau.root / "stick-chloe")  # Alice's signature never arrives
    bureau.clock.now = CLOSES
    if is_withdrawn:
        bureau.office.withdraw("amend-1")
    bureau.count()
    remarks = sorted(bureau.end("alice", "chloe").splitlines(), reverse=True)
    assert [line.partition(", which is not in this record")[0] for line in remarks] == [
        "Chloé Durand signed amendment 1 (new hours)",
        "Alice Martin signed amendment 1 (new hours)",
    ]
    assert bureau.announcement("alice").lacking == ()


def test_two_finish_after_a_withdrawn_correction_and_its_signer_announces_it(voting) -> None:
    bureau = voting("paper")
    bureau.count()
    bureau.office.enter_paper(sheet(0, 3), reason="Swapped")
    bureau.do("paper-2", "alice")
    bureau.office.withdraw("paper-2")
    line = bureau.end()
    assert line.startswith("Alice Martin signed paper count 2, which is not in this record")
    alice, bruno = map(bureau.announcement, TWO)
    assert (alice.lacking, bruno.lacking) == ((line,), ())
    report = bureau.office.verify()
    assert (
        alice.digest == bruno.digest == report.minutes == second_report(bureau.office.record).minutes_digest
    )
    assert report.minutes in evote("verify", bureau.office.record, "--workers", 1)
    bureau.at_machine("alice")
    assert line in evote("tally", "announce", bureau.root / "stick-alice", "--workers", 1)


def test_minutes_that_hide_a_correction_are_signed_only_once_they_mention_it(voting) -> None:
    bureau = voting("paper")
    bureau.count()
    bureau.office.enter_paper(sheet(0, 3), reason="Swapped")
    bureau.do("paper-2", collect=False)
    ActsFolder(bureau.office.folder).clear("paper-2")
    alice = replace(bureau.trustee("alice"), out=bureau.root / "out")
    with pytest.raises(StateError, match="Alice Martin signed paper count 2") as refused:
        alice.perform(prepare_duty(alice.folder, "minutes", alice.file, clock=bureau.clock))
    assert refused.value.check == "RMT-24"
    bruno = bureau.trustee("bruno")
    with time_machine.travel(bureau.clock.now):  # it stops before the code is asked for
        said = evote("sign", bruno.folder, "--share", bruno.file, "--workers", 1, status=1)
    assert "This goes into the remarks" in said
    for folder in (alice.out, bruno.folder):
        assert not list(folder.glob("inbox/*/sign-minutes.json"))
        bureau.office.collect(folder)
    assert bureau.end().count("signed paper count 2") == 2


def test_two_finish_after_an_objection_without_a_reservation(voting) -> None:
    bureau = voting("plain")
    bureau.count()
    bureau.do("minutes", "alice")
    with pytest.raises(TooEarly):
        bureau.announcement("alice")
    bureau.office.withdraw("minutes")
    bureau.office.count(remarks="Bruno objects.")
    assert bureau.end() == "Bruno objects."
    made = [bureau.announcement(name) for name in (*TWO, "chloe")]
    assert [(one.lacking, one.has_memory) for one in made] == [((), True), ((), True), ((), False)]


def test_two_finish_after_an_honest_restore(voting, tmp_path) -> None:
    bureau = voting("plain")
    (tmp_path / "spare").mkdir()
    attach_spare(bureau.office.folder, tmp_path / "spare")
    restored = back_up(bureau.place, tmp_path / "restored")
    lost = bureau.cast("2")
    bureau.office.suspend(reason="The disk is failing")
    bureau.do("amend-1", "alice", collect=False)
    assert restore(restored) == "halted"
    bureau.use(restored)
    bureau.office.continue_vote()
    bureau.do("amend-1")
    bureau.office.amend()
    bureau.count(receipt=str(lost))
    remarks = bureau.end()
    assert "missing from the box: 1." in remarks
    assert "Alice Martin signed amendment 1 (a suspension)" in remarks


def test_two_cancel_after_a_restore_that_has_lost_part_of_the_log(voting, tmp_path) -> None:
    bureau = voting("plain")
    restored = back_up(bureau.place, tmp_path / "restored")
    for propose, name in ((bureau.office.suspend, "amend-1"), (bureau.office.resume, "amend-2")):
        propose(reason="The disk is failing")
        bureau.do(name)
        bureau.office.amend()
    assert restore(restored) == "cancel-only"
    bureau.use(restored)
    bureau.office.cancel_vote(reason="The log is lost")
    bureau.do("amend-1")
    bureau.office.amend()
    assert bureau.office.verify().cancelled


def test_two_finish_after_a_forged_receipt_which_the_minutes_do_not_call_a_lost_ballot(voting) -> None:
    bureau = voting("plain")
    bureau.count(receipt=str(replace(bureau.cast("2"), key_id=b"none", leaf_hash=bytes(32))))
    assert bureau.end() == (
        "Receipts without a ballot, under a key that is not in this record: 1. "
        "The bureau's decision: The bureau goes on."
    )


def test_earlier_copy_is_refused_except_to_decrypt_its_closing(voting) -> None:
    bureau = voting("plain")
    bureau.clock.now = GRACE_ENDS
    with pytest.raises(StateError):
        bureau.office.close_vote()
    bureau.office.export(closing := bureau.root / "closing")
    bureau.do("close")
    bureau.office.close_vote()
    bureau.office.export(closed := bureau.root / "closed")
    bureau.office.start_count()
    bureau.do("decrypt", "alice")

    alice = bureau.trustee("alice", closed)
    assert alice.perform(
        prepare_duty(closed, "decrypt", alice.file, clock=bureau.clock).with_fingerprints([])
    )
    alice = bureau.trustee("alice", closing)
    with pytest.raises(CouldNotCheck, match="Get a newer copy"):
        prepare_duty(closing, "close", alice.file, clock=bureau.clock)


def test_amendment_is_not_signed_on_files_that_leave_out_a_logged_one(voting) -> None:
    bureau = voting("plain")
    first = bureau.office.suspend(reason="An outage")
    bureau.do("amend-1")
    bureau.office.amend()
    alice = bureau.trustee("alice")
    (alice.folder / "record/amendments/1.json").unlink()
    ActsFolder(alice.folder).propose("amend-1", first.replace(reason="Another", signatures=()))
    with pytest.raises(VerificationError, match="do not match the log"):
        prepare_duty(alice.folder, "amend-1", alice.file, clock=bureau.clock)


def test_damaged_memory_is_no_verdict_on_the_record(voting) -> None:
    bureau = voting("plain")
    bureau.office.suspend(reason="An outage")
    bureau.do("amend-1", "alice")
    (file,) = (bureau.root / "machines/alice/boxes").glob("*.signed")
    file.write_bytes(file.read_bytes()[:-9] + b"\n")
    with pytest.raises(CouldNotCheck, match="remove that file"):
        bureau.do("amend-1", "alice")
