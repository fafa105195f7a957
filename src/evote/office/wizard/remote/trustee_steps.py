# SPDX-License-Identifier: GPL-3.0-or-later
"""A trustee's duties in a session with a server: the drill, signatures, decryption, and destroying the share.

The server only says what to do next. Every act and ballot is verified in the local copy before the share is used.

Spec: RMT-9 to RMT-11, RMT-20
"""

from __future__ import annotations

from dataclasses import dataclass, field
from functools import partial
from typing import Final

from evote._core.manifest.model import Mode
from evote._core.record.amendments import CANCELLED
from evote._core.record.key_verification import verify_key_record
from evote._core.record.sealed_election_data import PublicElection
from evote.office.ceremony.dealer_key_generation import read_verified_keys
from evote.office.documents.signed_act_text import describe_election_id
from evote.office.remote_client.server_state import is_over
from evote.office.trustee.duties import DECRYPT, MATCHES_SHEETS
from evote.office.trustee.preparation import prepare_duty
from evote.office.trustee.proposal import is_cancellation
from evote.office.trustee.task import Task
from evote.office.wizard.duty_dialogue import DutyDialogue, add_statements, agrees_to_cancel
from evote.office.wizard.paper_vote import (
    PAPER_DESCRIPTION,
    PAPER_VOTE,
    checking_entries,
    is_closing_awaited,
    offer_during_paper_vote,
    printing_entries,
)
from evote.office.wizard.prompts import BACK, confirm, progress_bar, show_lines, tell, waiting
from evote.office.wizard.remote.minutes import READ_DRAFT, save_minutes
from evote.office.wizard.remote.remarks import RemoteRemarks
from evote.office.wizard.remote.stage_text import describe_task
from evote.office.wizard.remote.trustee_connection import TrusteeConnection
from evote.office.wizard.remote.trustee_share import TrusteeShare
from evote.office.wizard.runner import LATER, QuitSession, choose_or_quit, run_with_retry
from evote.office.wizard.share_operations import destroy_share, warn_before_destroying
from evote.office.wizard.ui import current_ui
from evote.phrases import Phrase, printable
from evote.storage.election.acts_awaiting_signatures import (
    CLOSE,
    MINUTES,
    OPEN,
    ActsFolder,
    act_name,
    paper_name,
    paper_number,
)
from evote.storage.election.file_closure_markers import FILE_CLOSED
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.unsealed_key_record_reader import read_keys

_FIRST_PAPER: Final = paper_name(1)
_KEEP_TEXT: Final = Phrase(
    "If the remarks are closed, write yours on the printed minutes, and sign them by hand."
)
_SIGNED_ANOTHER: Final = Phrase(
    "You have signed another version of this act. The server still has that signature."
)
_VERIFIED: Final = Phrase("The following was verified against this copy of the record.")


@dataclass(slots=True)
class TrusteeSteps:
    """Performs a trustee's duties, and remembers those that this session has done.

    Each duty returns whether it has done something after which the server must be asked again.

    Attributes:
        workers: The processes that verify ballots; None for one per free core.
    """

    server: TrusteeConnection
    share: TrusteeShare
    workers: int | None = None
    _done: set[object] = field(default_factory=set)
    _signed: set[str] = field(default_factory=set)
    _dialogue: DutyDialogue = field(init=False)

    def __post_init__(self) -> None:
        self._dialogue = DutyDialogue(self.server.election.fetch_attendance)
        if not is_over(self.server.state):  # destroying the share is for another day than signing
            self._done.add("destroy")

    def do_next_duty(self) -> bool:
        """Do the first duty that the server names and that this session has neither done nor declined."""
        steps = {
            "drill": self.drill,
            "decrypt": self._decrypt,
            "check": self._check,
            "end": self._end_log,
            "destroy": self._destroy,
        }
        return any(
            self._sign(act) if step == "sign" else step in steps and step not in self._done and steps[step]()
            for step, act in self.server.state.duties
        )

    def _begin(self, title: Phrase, description: Phrase, mode: Mode) -> None:
        """Begin a step. `mode` is the key's: the server could pass off a real election as a test."""
        current_ui().begin_step(title, description, mode, ())

    def drill(self) -> bool:
        """Decrypt the test values of the drill, unless the server has just refused that."""
        keys = read_keys(self.server.files.copy)
        if not self.share.is_open(keys):
            read_verified_keys(self.server.files.copy, read_draft(self.server.files.copy))
            self.share.path(keys)
            description = Phrase("Your share decrypts test values, which hold no vote.")
            self._begin(Phrase("Testing the key"), description, keys.mode)
        trustee = self.share.opened(keys)
        attempt = ("drill", self.server.state.revision)
        if attempt in self._done:  # the server has refused it, and said why
            return False
        self._done.add(attempt)
        with waiting("Computing the drill shares"):
            return any(trustee.drill())

    def attend_paper_vote(self) -> bool:
        """Offer the sheets, even if somebody has fetched them already, and then the electors' list; each once."""
        if self.server.state.paper != "awaited" or is_over(self.server.state):
            return False
        copy, entries = self.server.files.copy, []
        if "print" not in self._done:
            self._done.add("print")
            entries += printing_entries(copy, self.server.election.fetch_attendance, self.workers)
        if "list" not in self._done and not is_closing_awaited(copy):
            self._done.add("list")
            entries += checking_entries(copy, self.workers)
        if entries:
            self._begin(PAPER_VOTE, PAPER_DESCRIPTION, ElectionFolder(copy).election().manifest.mode)
            if ("print", "") not in self.server.state.duties:
                tell("The attendance list has already been fetched for printing. Only one copy may be used.")
            offer_during_paper_vote(entries)
        return bool(entries)

    def _sign_paper(self, name: str) -> bool:
        """Show the paper count, with the closing if that is due too, and ask once for the signatures and decryption."""
        acts = ActsFolder(self.server.files.copy)
        names = (
            [CLOSE, name]
            if ("sign", CLOSE) in self.server.state.duties and self._is_unsigned(CLOSE)
            else [name]
        )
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
            self.share.opened(election.keys).perform(task)
        self._done.update(acts.read_any(act).signed_bytes() for act in names)
        self._signed.update(names)
        return self.server.send(Phrase("Your signature has been sent."))

    def _is_unsigned(self, name: str) -> bool:
        """Tell whether an act is proposed, and this session has neither signed nor declined it."""
        acts = ActsFolder(self.server.files.copy)
        return acts.has(name) and acts.read_any(name).signed_bytes() not in self._done

    def _sign(self, name: str) -> bool:
        if (
            name == CLOSE
            and ("sign", _FIRST_PAPER) in self.server.state.duties
            and self._is_unsigned(_FIRST_PAPER)
        ):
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
            self.share.opened(election.keys)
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
        self.share.opened(election.keys).perform(task)
        self._done.add(proposal.act.signed_bytes())
        self._signed.add(name)
        return self.server.send(Phrase("Your signature has been sent."))

    def _accepts_minutes(self) -> bool:
        """Ask whether to sign the minutes as they are; otherwise send the trustee's remarks, which changes them."""
        entries = [Phrase("Sign the minutes"), Phrase("Write or replace my remarks"), READ_DRAFT, LATER]
        if self.server.state.remarks_closed:
            del entries[1]
        while (chosen := choose_or_quit(entries)) is READ_DRAFT:
            save_minutes(self.server.files.copy)
        if chosen is entries[0]:
            return True
        draft = RemoteRemarks.of(self.server.files.copy, self.server.state)
        send = partial(self.server.election.send_remarks, current_ui().ask_remarks(draft))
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
        trustee = self.share.opened(election.keys)
        with waiting("Decrypting"):
            trustee.perform(task)
        self._done.add("decrypt")
        return self.server.send(Phrase("Your decryption has been sent."))

    def _check(self) -> bool:
        election = ElectionFolder(self.server.files.copy).election()
        verify_key_record(election.keys, election.manifest)
        self.share.path(election.keys)
        description = Phrase(
            "The vote opens soon. If your code is lost, there is still time to make a new key."
        )
        self._begin(Phrase("Checking your share"), description, election.keys.mode)
        self.share.opened(election.keys).check()
        self._done.add("check")
        return self.server.send(Phrase("Your share opens, and the server has been told."))

    def _end_log(self) -> bool:
        self._done.add("end")
        missing = ", ".join(
            name
            for person, name in self.server.state.trustees.items()
            if person not in self.server.state.signers
        )
        tell("A quorum has signed the minutes. Not yet signed: {names}.", names=missing or Phrase("none"))
        if not confirm("End the log now? Nobody can then add remarks or sign."):
            tell("The log ends when everybody has signed. To end it earlier, start this session again.")
            return True
        self.server.election.end_log()
        return True

    def _destroy(self) -> bool:
        self._done.add("destroy")
        if self.server.state.legal_hold:
            return False
        election = ElectionFolder(self.server.files.copy).election()
        if current_ui().is_terminal and not self.share.find(election.keys):
            return False
        state = CANCELLED if election.cancellation else Phrase("The count is over.")
        abandoned = bool(self.server.state.abandoned)
        self._begin(Phrase("Destroying your share"), FILE_CLOSED if abandoned else state, election.keys.mode)
        show_lines(describe_election_id(election))
        warn_before_destroying(election, self.server.state.abandoned)
        if not self.server.state.destruction_requested:
            tell("Keep your share and your activation code until the organiser closes the file.")
        if not confirm("Destroy your share for good?"):
            return False
        trustee = self.share.opened(election.keys)
        if current_ui().is_temporary_copy(trustee.file):
            destroy_share(trustee, self.workers, by_hand=True, abandoned=abandoned)
        else:
            with progress_bar("Verifying the record first") as progress:
                trustee.destroy(workers=self.workers, progress=progress, abandoned=abandoned)
            tell(
                "{path} is destroyed. Destroy its other copies, and the paper with the code.",
                path=printable(trustee.file),
            )
        return self.server.send(Phrase("Your statement has been sent."))

    def _prepare(self, name: str) -> Task | None:
        """Verify a duty in the copy, with this trustee's share file; return None if the server has moved on."""
        copy = self.server.files.copy
        read = (
            ElectionFolder(copy).election if name == DECRYPT else partial(ActsFolder(copy).election_of, name)
        )
        if (election := self.server.verified(read)) is None:
            return None
        share_file = self.share.path(election.keys)  # before the trustee reads anything

        def prepare() -> Task:
            with progress_bar("Verifying the record") as progress:
                return prepare_duty(copy, name, share_file, workers=self.workers, progress=progress)

        return self.server.verified(prepare)


def _question_before_signing(name: str, election: PublicElection) -> Phrase:
    if name == CLOSE and not election.manifest.checking_minutes:
        return Phrase("Sign the closing, and then decrypt?")
    return Phrase("Do you sign it?")
