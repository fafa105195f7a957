# SPDX-License-Identifier: GPL-3.0-or-later
"""A trustee's guided session with a server: it does what is due, waits for the others, and stops when nothing is.

The server only says what to do next. Every act and ballot is verified in the local copy before the share is used.

Spec: RMT-9 to RMT-11, RMT-20
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Final

from evote.board.acts_awaiting_signatures import (
    CLOSE,
    MINUTES,
    OPEN,
    ActsFolder,
    act_name,
    paper_name,
    paper_number,
)
from evote.board.file_closure_markers import FILE_CLOSED
from evote.board.manifest_draft_file import read_draft
from evote.board.record_folder import ElectionFolder
from evote.board.unsealed_key_record_reader import read_keys
from evote.documents.signed_act_text import describe_election_id
from evote.errors import REFUSALS, CouldNotCheck, StateError
from evote.manifest import Mode
from evote.office.ceremony.dealer_key_generation import read_verified_keys
from evote.office.ceremony.share_files import finish_destruction, is_half_destroyed, read_share_file
from evote.office.remote_client.remote_election import RemoteElection
from evote.office.remote_client.server_state import RemoteState, is_over
from evote.office.trustee.api import Trustee
from evote.office.trustee.duties import DECRYPT, MATCHES_SHEETS
from evote.office.trustee.preparation import prepare_duty
from evote.office.trustee.proposal import is_cancellation
from evote.office.trustee.task import Task
from evote.phrases import Phrase, printable
from evote.record.amendments import CANCELLED
from evote.record.key_verification import verify_key_record
from evote.record.keys import KeyRecord
from evote.record.sealed_election_data import PublicElection
from evote.wizard import dkg_steps
from evote.wizard.announcement import show_announcement
from evote.wizard.dkg_key_meeting import POLL_SECONDS, KeyMeetingDialogue
from evote.wizard.duty_dialogue import DutyDialogue, add_statements, agrees_to_cancel
from evote.wizard.paper_vote import (
    PAPER_DESCRIPTION,
    PAPER_VOTE,
    awaits_signatures,
    checking_entries,
    is_closing_awaited,
    offer_during_paper_vote,
    printing_entries,
)
from evote.wizard.prompts import (
    BACK,
    confirm,
    progress_bar,
    show_lines,
    tell,
    waiting,
    wording_for_ui,
)
from evote.wizard.remote.minutes import READ_DRAFT, save_minutes
from evote.wizard.remote.new_share import NewShareKeeper
from evote.wizard.remote.remarks import RemoteRemarks
from evote.wizard.remote.stage_text import (
    describe_awaited,
    describe_refused,
    describe_stage,
    describe_task,
)
from evote.wizard.remote.trustee_files import TrusteeFiles
from evote.wizard.runner import LATER, QuitSession, Result, choose_or_quit, run_with_retry
from evote.wizard.share_operations import destroy_share, warn_before_destroying
from evote.wizard.share_prompt import SharePrompt, open_with_code
from evote.wizard.signing import HELP_SHARES
from evote.wizard.ui import GoBack, current_ui

_WAITING_STAGES: Final = ("key", "drill", "seal", "opening", "closing", "decryption", "minutes")
"""The stages that end within a meeting. After any other, the trustee comes back later."""
_FIRST_PAPER: Final = paper_name(1)
_KEEP_TEXT: Final = Phrase(
    "If the remarks are closed, write yours on the printed minutes, and sign them by hand."
)
_SIGNED_ANOTHER: Final = Phrase(
    "You have signed another version of this act. The server still has that signature."
)
_VERIFIED: Final = Phrase("The following was verified against this copy of the record.")


@dataclass(slots=True)
class RemoteTrusteeSession:
    """One sitting of a trustee. The share is opened once, when it is first needed, and stays open until the end.

    Attributes:
        share_file: The trustee's share file, if it is not in its usual place.
        workers: The processes that verify ballots; None for one per free core.
    """

    election: RemoteElection
    state: RemoteState
    files: TrusteeFiles
    share_file: Path | None = None
    workers: int | None = None
    _trustee: Trustee[Path] | None = None
    _keys: KeyRecord | None = None
    _done: set[object] = field(default_factory=set)
    _signed: set[str] = field(default_factory=set)
    _dialogue: DutyDialogue = field(init=False)

    def __post_init__(self) -> None:
        self._dialogue = DutyDialogue(self.election.fetch_attendance)

    def run(self, *, again: bool = False) -> None:
        """Do every duty as it becomes due, until a stage that takes longer than a meeting."""
        if not is_over(self.state):  # destroying the share is for another day than signing
            self._done.add("destroy")
        if self.state.you.role == "trustee":
            self._finish_destruction()
            self._sync()
        if self.state.meeting == "online":
            self.join(again=again)
        while self.state.you.role == "trustee":
            if self.state.meeting == "online":  # a new key is wanted
                self.join()
            elif self._attend_paper_vote() or self._do_next_duty():
                self._sync()
            elif self._is_meeting() and not (self.state.meeting or is_over(self.state)):
                self._await_change()
            else:
                break
        show_lines(describe_stage(self.state, self.files.copy))
        if self.state.stage == "ended" and self.state.you.role == "trustee":
            save_minutes(self.files.copy)
            show_announcement(self.files.copy, self.workers)

    def _is_meeting(self) -> bool:
        return self.state.stage in _WAITING_STAGES or awaits_signatures(self.state, self.files.copy)

    def join(self, chosen_code: str = "", *, again: bool = False) -> None:
        """Take part in the key meeting, and then in the drill."""
        keeper = NewShareKeeper(self.election, self.files, chosen_code)
        made = KeyMeetingDialogue(self.election, self.files.copy, keeper.keep).run(again=again)
        self.state = self.election.state()
        if self.state.you.role != "trustee":
            return
        self._sync()
        if made is None:
            return
        self._trustee, self._keys = made.trustee, made.keys
        while self.state.meeting and self.state.attempt == made.attempt:
            self._await_change()
        while self.state.stage == "drill":
            self._verify_own_key(made.keys)
            if ("drill", "") in self.state.duties and self._drill():
                self._sync()
            else:
                self._await_change()
        if not self.state.meeting:
            self._verify_own_key(made.keys)

    def _verify_own_key(self, keys: KeyRecord) -> None:
        if read_keys(self.files.copy) != keys:
            raise _foreign_key_error()

    # The server

    def _sync(self) -> None:
        with progress_bar("Exchanging files with the server") as progress:
            synced = self.election.sync(self.files.copy, progress)
        self.state = synced.state
        show_lines(describe_refused(synced))

    def _await_change(self) -> None:
        """Poll until the server's state changes, then update the copy. A network that fails for a while is no fault."""
        before = self.state
        with dkg_steps.wait_indicator(POLL_SECONDS) as wait:
            what = describe_awaited(before)
            while True:
                try:
                    if self.election.state().revision != before.revision:
                        break
                    what = describe_awaited(before)
                except CouldNotCheck as error:
                    what = error.phrase
                wait(what)
        self._sync()
        for alert in set(self.state.alerts) - set(before.alerts):
            tell("The server warns: {alert}", alert=alert)

    def _prepare(self, name: str) -> Task | None:
        """Verify a duty in the copy, with this trustee's share file; return None as `_verified` does."""
        copy = self.files.copy
        read = (
            ElectionFolder(copy).election if name == DECRYPT else partial(ActsFolder(copy).election_of, name)
        )
        if (election := self._verified(read)) is None:
            return None
        share_file = self._share_path(election.keys)  # before the trustee reads anything

        def prepare() -> Task:
            with progress_bar("Verifying the record") as progress:
                return prepare_duty(copy, name, share_file, workers=self.workers, progress=progress)

        return self._verified(prepare)

    def _verified(self, read: Callable[[], Result]) -> Result | None:
        """Verify something in the copy; return None if that fails because the server has moved on meanwhile (ANS-1)."""
        try:
            return read()
        except REFUSALS:
            current_ui().pause(POLL_SECONDS)
            if self.election.state().revision == self.state.revision:
                raise
        return None

    # The share

    def _find_share(self, keys: KeyRecord) -> Path | None:
        if self._trustee is not None and self._keys == keys:
            return self._trustee.file
        path = self.share_file or self.files.find_share(self.election, self.state, keys)
        if path and read_share_file(path).header.trustee != self._you:
            raise StateError(
                "{path} is not the share file of {name}, whose link the server says this is.",
                path=printable(path),
                name=self.state.you.name,
                check="RMT-20",
            )
        return path

    def _share_path(self, keys: KeyRecord) -> Path:
        """Return the trustee's share file. A page asks for one that is kept elsewhere; a command has an option."""
        if path := self._find_share(keys):
            return path
        if current_ui().is_terminal:
            raise _foreign_key_error()
        tell(_foreign_key_error().phrase)
        # Its warning is about several shares on one machine.
        prompt = SharePrompt(self.files.copy, warned=True)

        def open_share() -> None:
            self._trustee, self._keys = prompt.open_share(keys, keys.trustee(self._you)[1]), keys

        run_with_retry(open_share, help_text=HELP_SHARES)
        return self._share_path(keys)

    def _opened(self, keys: KeyRecord) -> Trustee[Path]:
        """Return the trustee with their opened share of a verified key, asking for the code the first time."""
        path = self._share_path(keys)
        if self._trustee is None or self._keys != keys:
            try:
                opened = open_with_code(self.files.copy, path, keys, keys.trustee(self._you)[1])
            except GoBack:
                raise QuitSession from None
            self._trustee, self._keys = opened, keys
        return self._trustee

    @property
    def _you(self) -> str:
        return self.state.you.id

    def _finish_destruction(self) -> None:
        """Complete the destruction of a share that an earlier session began, so that its statement is sent."""
        keys = self.files.keys() if is_over(self.state) else None
        names = (f"{self._you}.share", f"{self._you}-{keys.digest().hex()[:8]}.share") if keys else ()
        for path in [self.share_file] if self.share_file else [self.files.shares / name for name in names]:
            if keys and is_half_destroyed(path):
                finish_destruction(path, self.files.copy)

    # Duties. Each returns whether it has done something after which the server must be asked again.

    def _do_next_duty(self) -> bool:
        steps = {
            "drill": self._drill,
            "decrypt": self._decrypt,
            "check": self._check,
            "end": self._end_log,
            "destroy": self._destroy,
        }
        return any(
            self._sign(act) if step == "sign" else step in steps and step not in self._done and steps[step]()
            for step, act in self.state.duties
        )

    def _begin(self, title: Phrase, description: Phrase, mode: Mode) -> None:
        """Begin a step. `mode` is the key's: the server could pass off a real election as a test."""
        current_ui().begin_step(title, description, mode, ())

    def _drill(self) -> bool:
        keys = read_keys(self.files.copy)
        if self._keys != keys:
            read_verified_keys(self.files.copy, read_draft(self.files.copy))
            self._share_path(keys)
            description = Phrase("Your share decrypts test values, which hold no vote.")
            self._begin(Phrase("Testing the key"), description, keys.mode)
        trustee = self._opened(keys)
        attempt = ("drill", self.state.revision)
        if attempt in self._done:  # the server has refused it, and said why
            return False
        self._done.add(attempt)
        with waiting("Computing the drill shares"):
            return any(trustee.drill())

    def _attend_paper_vote(self) -> bool:
        """Offer the sheets, even if somebody has fetched them already, and then the electors' list; each once."""
        if self.state.paper != "awaited" or is_over(self.state):
            return False
        copy, entries = self.files.copy, []
        if "print" not in self._done:
            self._done.add("print")
            entries += printing_entries(copy, self.election.fetch_attendance, self.workers)
        if "list" not in self._done and not is_closing_awaited(copy):
            self._done.add("list")
            entries += checking_entries(copy, self.workers)
        if entries:
            self._begin(PAPER_VOTE, PAPER_DESCRIPTION, ElectionFolder(copy).election().manifest.mode)
            if ("print", "") not in self.state.duties:
                tell("The attendance list has already been fetched for printing. Only one copy may be used.")
            offer_during_paper_vote(entries)
        return bool(entries)

    def _sign_paper(self, name: str) -> bool:
        """Show the paper count, with the closing if that is due too, and ask once for the signatures and decryption."""
        acts = ActsFolder(self.files.copy)
        names = [CLOSE, name] if ("sign", CLOSE) in self.state.duties and self._is_unsigned(CLOSE) else [name]
        tasks = [task for task in map(self._prepare, names) if task]
        if len(tasks) < len(names):
            return True
        *closing, count = tasks
        election = count.election
        self._begin(Phrase("Signing {act}", act=act_name(name)), _VERIFIED, election.manifest.mode)
        show_lines(line for task in closing for line in describe_task(task))
        closing = list(map(self._dialogue.settle, closing))
        heading = len(list(describe_election_id(election))) if closing else 0
        show_lines(list(describe_task(count))[heading:])
        if name in self._signed:
            tell(_SIGNED_ANOTHER)
        question = (
            Phrase("{statement} Confirm this, sign, and then decrypt?")
            if paper_number(name) == 1 and not election.manifest.checking_minutes
            else Phrase("{statement} Confirm this, and sign?")
        )
        if not confirm(question.filled(statement=MATCHES_SHEETS)):
            tell(
                "Nothing was signed. If anything differs from the sheets, tell the organiser and the other trustees."
            )
            raise QuitSession
        for task in (*closing, count.with_paper_sheets()):
            self._opened(election.keys).perform(task)
        self._done.update(acts.read_any(act).signed_bytes() for act in names)
        self._signed.update(names)
        return self._send(Phrase("Your signature has been sent."))

    def _is_unsigned(self, name: str) -> bool:
        """Tell whether an act is proposed, and this session has neither signed nor declined it."""
        acts = ActsFolder(self.files.copy)
        return acts.has(name) and acts.read_any(name).signed_bytes() not in self._done

    def _sign(self, name: str) -> bool:
        if name == CLOSE and ("sign", _FIRST_PAPER) in self.state.duties and self._is_unsigned(_FIRST_PAPER):
            name = _FIRST_PAPER
        if not self._is_unsigned(name):
            return False
        if paper_number(name):
            return self._sign_paper(name)
        task = self._prepare(name)
        if task is None or task.proposal is None:
            return True
        proposal, election = task.proposal, task.election
        self._begin(Phrase("Signing {act}", act=act_name(name)), _VERIFIED, election.manifest.mode)
        if name == OPEN:  # the id will be announced, and only the code shows that this key is the trustees'
            self._opened(election.keys)
        show_lines(describe_task(task))
        if is_cancellation(proposal) and not agrees_to_cancel():
            self._done.add(proposal.act.signed_bytes())
            return False
        if add_statements(task):  # the next synchronisation sends them
            self._done.add(proposal.act.signed_bytes())
            return True
        task = self._dialogue.settle(task)
        if name == OPEN:
            tell("Compare the election id with the other trustees in writing, and announce it to the voters.")
        if name in self._signed:
            tell(_SIGNED_ANOTHER)
        if name == MINUTES:
            if not self._accepts_minutes():
                return True
        elif not is_cancellation(proposal) and not confirm(_question_before_signing(name, election)):
            raise QuitSession
        self._opened(election.keys).perform(task)
        self._done.add(proposal.act.signed_bytes())
        self._signed.add(name)
        return self._send(Phrase("Your signature has been sent."))

    def _send(self, confirmation: Phrase) -> bool:
        """Upload what was just posted, and confirm it only if the server has accepted all of it."""
        synced = self.election.sync(self.files.copy)
        self.state = synced.state
        show_lines(describe_refused(synced) if synced.refused else [confirmation])
        return True

    def _accepts_minutes(self) -> bool:
        """Ask whether to sign the minutes as they are; otherwise send the trustee's remarks, which changes them."""
        entries = [Phrase("Sign the minutes"), Phrase("Write or replace my remarks"), READ_DRAFT, LATER]
        if self.state.remarks_closed:
            del entries[1]
        while (chosen := choose_or_quit(entries)) is READ_DRAFT:
            save_minutes(self.files.copy)
        if chosen is entries[0]:
            return True
        draft = RemoteRemarks.of(self.files.copy, self.state)
        send = partial(self.election.send_remarks, current_ui().ask_remarks(draft))
        agrees = confirm("Send these remarks? They are published under your name, and everybody signs again.")
        if agrees and run_with_retry(send, help_text=_KEEP_TEXT, other=BACK):
            draft.discard_draft()
        return False

    def _decrypt(self) -> bool:
        if (task := self._prepare(DECRYPT)) is None:
            return True
        election, is_agreed = (
            task.election,
            bool(self._signed & {CLOSE, _FIRST_PAPER}) and not task.election.manifest.checking_minutes,
        )
        if not is_agreed:  # the others' signatures were enough, or electors check first
            description = Phrase("Every ballot was verified on this machine, and added up here.")
            self._begin(Phrase("Decrypting"), description, election.manifest.mode)
            show_lines([*describe_election_id(election), *task.lines])
        elif CLOSE not in self._signed:  # its warnings have not been read
            show_lines(task.lines)
        task = self._dialogue.settle(task)
        if not is_agreed and not confirm("Decrypt your part of the count?"):
            raise QuitSession
        trustee = self._opened(election.keys)
        with waiting("Decrypting"):
            trustee.perform(task)
        self._done.add("decrypt")
        return self._send(Phrase("Your decryption has been sent."))

    def _check(self) -> bool:
        election = ElectionFolder(self.files.copy).election()
        verify_key_record(election.keys, election.manifest)
        self._share_path(election.keys)
        description = Phrase(
            "The vote opens soon. If your code is lost, there is still time to make a new key."
        )
        self._begin(Phrase("Checking your share"), description, election.keys.mode)
        self._opened(election.keys).check()
        self._done.add("check")
        return self._send(Phrase("Your share opens, and the server has been told."))

    def _end_log(self) -> bool:
        self._done.add("end")
        missing = ", ".join(
            name for person, name in self.state.trustees.items() if person not in self.state.signers
        )
        tell("A quorum has signed the minutes. Not yet signed: {names}.", names=missing or Phrase("none"))
        if not confirm("End the log now? Nobody can then add remarks or sign."):
            tell("The log ends when everybody has signed. To end it earlier, start this session again.")
            return True
        self.election.end_log()
        return True

    def _destroy(self) -> bool:
        self._done.add("destroy")
        election = ElectionFolder(self.files.copy).election()
        if current_ui().is_terminal and not self._find_share(election.keys):
            return False
        state = CANCELLED if election.cancellation else Phrase("The count is over.")
        abandoned = bool(self.state.abandoned)
        self._begin(Phrase("Destroying your share"), FILE_CLOSED if abandoned else state, election.keys.mode)
        show_lines(describe_election_id(election))
        warn_before_destroying(election, self.state.abandoned)
        if not confirm("Destroy your share for good?"):
            return False
        trustee = self._opened(election.keys)
        if current_ui().is_temporary_copy(trustee.file):
            destroy_share(trustee, self.workers, by_hand=True, abandoned=abandoned)
        else:
            with progress_bar("Verifying the record first") as progress:
                trustee.destroy(workers=self.workers, progress=progress, abandoned=abandoned)
            tell(
                "{path} is destroyed. Destroy its other copies, and the paper with the code.",
                path=printable(trustee.file),
            )
        return self._send(Phrase("Your statement has been sent."))


def _question_before_signing(name: str, election: PublicElection) -> Phrase:
    if name == CLOSE and not election.manifest.checking_minutes:
        return Phrase("Sign the closing, and then decrypt?")
    return Phrase("Do you sign it?")


def _foreign_key_error() -> StateError:
    sentence = wording_for_ui(
        terminal=Phrase(
            "Neither this machine nor the server has your share of this election's key. If you keep the file "
            "elsewhere, name it with --share. If you did not take part in making this key, sign nothing and tell the "
            "other trustees."
        ),
        page=Phrase(
            "Neither this machine nor the server has your share of this election's key. If you did not take part in "
            "making this key, sign nothing and tell the other trustees."
        ),
    )
    return StateError(sentence, check="RMT-19")
