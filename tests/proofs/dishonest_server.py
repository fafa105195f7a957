# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the logs of the model of the acts real: each is a folder that a real office has written, under a toy key.

The server forks by copying its folder. It signs with the trustees' shares directly, so the caller asks only for logs whose
acts the trustees' tools have accepted. That those signatures would fit is checked here: two proposals have the same signed
bytes exactly if the model takes them for one act.
"""

from __future__ import annotations

import os
import shutil
import tempfile
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from secrets import token_urlsafe

from evote import BallotBox, Choice, KeyPolicy, Office, StateError, Trustee, encrypt_ballot
from evote._core.record.key_share import sign_act
from evote.manifest import PaperVoting, Question, QuestionContest, real_draft
from evote.office import prepare_duty
from evote.office.trustee.unrecorded_acts import UnrecordedAct
from evote.record import PaperContest, PaperQuestion
from evote.storage.election.acts_awaiting_signatures import ActsFolder
from evote.storage.election.log_writer import open_log
from evote.storage.election.operations_journal import Journal, publish_events
from evote.storage.election.record_folder import ElectionFolder
from proofs.acts.logs import (
    AMENDMENTS,
    MINUTES,
    OPENINGS,
    PAPER_ACTS,
    Act,
    Log,
    Time,
    act_of,
    closing_time,
    election_of,
    is_withdrawal,
)
from proofs.acts.trustee import Request
from support.folders import copy_folder

TRUSTEES = ("a", "b", "c")
_OPENS, _HOUR = 1_718_002_800, 3600
_BEGINS = {time: _OPENS + 6 * _HOUR * time for time in Time}
_DUTIES = {
    "reseal": "seal",
    "reopen": "open",
    "list": "decrypt",
    "result": "decrypt",
    "paper1": "paper-1",
    "paper2": "paper-2",
    "remarks": "minutes",
}


def clock_at(time: Time) -> int:
    """Return what the trustees' clocks show during a period of the model."""
    return _BEGINS[time] + 2 * _HOUR


def duty_name(log: Log, name: str) -> str:
    """Return the tools' name for a request of the model."""
    return f"amend-{act_of(log, name).number}" if name in AMENDMENTS else _DUTIES.get(name, name)


def _date(log: Log, name: str) -> int:
    """The server dates an act alike in every fork, so that its signatures fit them all."""
    if name in ("seal", "reseal"):
        return _OPENS - _HOUR
    if name == "reopen":
        return _OPENS + _HOUR
    if name in ("open", *AMENDMENTS):
        return _OPENS
    if "paper1" in (*log, name):
        return _BEGINS[Time.LATE_HOUR] + _HOUR
    return _BEGINS[closing_time(log)] + _HOUR + (2 if "-close" in log else 0)


class DishonestServer:
    """One election, with all the forks that were asked for. `remarks` is always the text of the act of that name."""

    def __init__(self, scratch: Path, *, has_paper: bool, has_period: bool) -> None:
        self._scratch = scratch
        self._folders: dict[tuple[Log, str], Path] = {}
        self._proposals: dict[tuple[Log, str, str], Path] = {}
        self._copies: dict[tuple[Log, str, str, int], Path] = {}
        self._bytes: dict[tuple[Act, str], bytes] = {}
        self._ballots: dict[tuple[Log, str], bytes] = {}
        self._receipts: dict[Log, str] = {}
        self._new_key: Path | None = None

        contest = QuestionContest.of_questions("Meeting", [Question.of_motion("Budget")])
        draft = real_draft(
            contest.replace(accept_small=True),
            title="Vote",
            origin="vote.example.org/acts",
            opens=_OPENS,
            closes=_BEGINS[Time.SEALED_HOUR],
            policy=KeyPolicy.of({name: name.upper() for name in TRUSTEES}, threshold=2),
        ).replace(mode="TEST", parameters="toy-512", languages=("en",), early_closing=True)
        if has_paper:
            ends = _BEGINS[Time.LATE_HOUR] + _HOUR // 2
            draft = draft.replace(paper=PaperVoting.make(channels=["post"], opens=ends, ends=ends))
        if has_period:
            draft = draft.replace(checking_minutes=15)

        root, self.blank_device = self.new_folder() / "office", self.new_folder()
        Office.create(root, draft, clock=lambda: _OPENS - _HOUR)
        office = self._office(root, _OPENS - _HOUR)
        office.import_roll({"voter_id": f"v{number}", "name": f"Voter {number}"} for number in range(30))
        codes = {name: token_urlsafe() for name in TRUSTEES}
        files = office.deal_keys(codes, self.blank_device)
        self.holders = [Trustee.open(root, files[name], codes[name]) for name in TRUSTEES]
        office.drill(self.holders)
        self._folders[(), ""] = root

    def new_folder(self, original: Path | None = None) -> Path:
        folder = Path(tempfile.mkdtemp(dir=self._scratch))
        return copy_folder(original, folder) if original else folder

    def holder_on(self, device: Path, who: int, copy: Path, now: int) -> Trustee:
        """Return a trustee at a copy of `blank_device`, which is to hold all that their tool remembers."""
        os.environ["EVOTE_STATE_HOME"] = str(device / "state")  # the fixture `state_home` restores it
        file = device / self.holders[who].file.relative_to(self.blank_device)
        return replace(self.holders[who], folder=copy, file=file, clock=lambda: now)

    def copy(self, request: Request, remarks: str = "", padding: int = 0) -> Path:
        """Return the exported copy that asks for a request, with so many needless entries added to its log."""
        log, name, _ = request
        name = "result" if name == "list" else name
        key = (log, name, remarks if "remarks" in (*log, name) else "", padding)
        if key not in self._copies:
            folder = self._proposing(log, name, remarks)
            if padding:
                _publish(folder := self.new_folder(folder), padding)
            self._office(folder, _date(log, name)).export(copy := self.new_folder())
            self._copies[key] = copy
        return self._copies[key]

    def receipt(self, request: Request) -> str:
        """Return the receipt of a ballot in `more`, as a voter got it from the fork that has the request's key."""
        amendments = ("key",) if request.receipt == "new-key" else ()
        log = (*election_of(request.log), "open", *amendments, "ballots", "more")
        self.folder(log)
        return self._receipts[log]

    def statement(self, who: int, request: Request) -> str:
        """Return the line of RMT-24 on a trustee's signature of an amendment or a paper act."""
        log, name, _ = request
        folder = self._proposing(log, name, "")
        act = ActsFolder(folder).read_any(duty_name(log, name))
        return UnrecordedAct.of(ElectionFolder(folder).election(), TRUSTEES[who], act).statement

    def folder(self, log: Log, remarks: str = "") -> Path:
        """Return the office's folder with this log. It must not be changed."""
        key = (log, remarks if "remarks" in log else "")
        if key not in self._folders:
            before, entry = log[:-1], log[-1]
            if entry in ("ballots", "more"):
                self._folders[key] = self._with_ballots(log)
            elif is_withdrawal(entry):
                self._folders[key] = self._with_withdrawal(before, entry.removeprefix("-"))
            else:
                self._folders[key] = self._with_act(before, entry, remarks)
        return self._folders[key]

    def _office(self, folder: Path, now: int) -> Office:
        os.environ["EVOTE_STATE_HOME"] = str(self.new_folder())  # the office, too, would notice a fork
        return Office.open(folder, clock=lambda: now, signed=True)

    def _with_ballots(self, log: Log) -> Path:
        folder = self.new_folder(self.folder(log[:-1]))
        with BallotBox.open(folder, clock=lambda: _OPENS) as box:
            for voter in ("v0",) if log[-1] == "ballots" else ("v1", "v2"):
                key = (election_of(log), voter)  # the same ballot in every fork
                if key not in self._ballots:
                    ballot = encrypt_ballot(box.public, box.slot(voter, "meeting"), Choice.list("no"))
                    self._ballots[key] = ballot.to_bytes()
                self._receipts[log] = str(box.cast(voter, self._ballots[key]).reference)
            box.publish(forced=True)
        return folder

    def _with_withdrawal(self, log: Log, name: str) -> Path:
        folder = self.new_folder(self._proposing(log, name, ""))
        self._office(folder, _date(log, name)).withdraw(duty_name(log, name))
        _publish(folder)
        return folder

    def _with_act(self, log: Log, name: str, remarks: str) -> Path:
        folder, now = self.new_folder(self._proposing(log, name, remarks)), _date(log, name)
        acts = ActsFolder(folder)
        if name == "result":
            self._office(folder, now).start_count()
            self._decrypt(folder, now)
        else:
            act = acts.read_any(duty_name(log, name))
            for holder in self.holders[:2]:
                acts.post_signature(duty_name(log, name), sign_act(holder._keys, act, holder._share))
        _advance(self._office(folder, now), name)
        if name in (
            "result",
            "paper2",
        ):  # or the office would log their withdrawal, which the model's log lacks
            acts.clear("minutes")
        return folder

    def _decrypt(self, folder: Path, now: int) -> None:
        device = self.new_folder(self.blank_device)
        holders = [self.holder_on(device, who, folder, now) for who in (0, 1)]
        task = prepare_duty(folder, "decrypt", None, clock=lambda: now)
        if "checking-list" in task.needs:
            task = task.with_checking_list(task.checking_list()).with_no_complaints()
        for holder in holders:
            holder.perform(task)

    def _proposing(self, log: Log, name: str, remarks: str) -> Path:
        """Return the office's folder with this log, and an act that awaits signatures."""
        if name in ("result", "announce"):
            return self.folder(log, remarks)
        remarks = remarks if name == "remarks" else ""
        if (log, name, remarks) not in self._proposals:
            folder = self.new_folder(self.folder(log))
            self._propose(folder, log, name, remarks)
            signed = ActsFolder(folder).read_any(duty_name(log, name)).signed_bytes()
            known = self._bytes.setdefault((act_of(log, name), remarks), signed)
            assert known == signed, f"A signature of {name} does not fit {log}, as the model says it does."
            assert [*self._bytes.values()].count(signed) == 1, f"The model misses that one fits {log}."
            self._proposals[log, name, remarks] = folder
        return self._proposals[log, name, remarks]

    def _propose(self, folder: Path, log: Log, name: str, remarks: str) -> None:
        office = self._office(folder, _date(log, name))
        if name == "key":
            if self._new_key:  # the same in every fork
                shutil.copy(self._new_key, folder / "private")
            office.replace_reference_key("lost", reason="Lost")
            self._new_key = folder / "private" / "reference.key.new"
        elif name == "early":
            office.close_early(_BEGINS[Time.EARLY_HOUR], reason="Done")
        elif name == "later":
            office.extend_vote(_BEGINS[Time.LATE_HOUR], reason="Outage")
        elif name == "cancel":
            office.cancel_vote(reason="Error")
        elif name in PAPER_ACTS:
            votes, reason = ((9, 1), "") if name == "paper1" else ((1, 9), "Swapped")
            figures = PaperQuestion.make(blank=0, void=0, votes=votes, struck=())
            sheet = PaperContest.make(
                contest="meeting", station=0, post=10, set_aside=0, envelopes=10, note="", questions=[figures]
            )
            office.enter_paper([sheet], reason=reason)
        elif name in MINUTES:
            office.count(remarks=remarks)
        else:
            if name == "reseal":
                office.revise(office.draft.replace(title="Another title"))
            with suppress(StateError):  # it now awaits signatures
                _advance(office, name)


def _advance(office: Office, name: str) -> None:
    if name == "seal":
        office.seal()
    elif name == "reseal":
        office.seal(reason="Title")
    elif name in OPENINGS:
        office.open_vote()
    elif name in AMENDMENTS:
        office.amend()
    elif name == "close":
        office.close_vote()
    elif name == "paper1":
        office.start_count()
    else:
        office.count()


def _publish(folder: Path, padding: int = 0) -> None:
    """Publish the journal of operations, after adding some."""
    journal = Journal(folder / "private")
    for _ in range(padding):
        journal.record("integrity-checked", actor="service", now=_OPENS)
    with open_log(folder) as log:
        publish_events(ElectionFolder(folder).record, journal, log)
