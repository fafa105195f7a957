# SPDX-License-Identifier: GPL-3.0-or-later
"""The bureau's steps at its laptop, on a copy of a server's election: key, drill, signatures, decryption, minutes.

The server's state only says what it waits for. Whatever is signed or decrypted is verified here, from the copy.

Spec: RMT-11, RMT-20
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Final, Literal

from evote._core.manifest.model import Mode
from evote._core.record.keys import KeyRecord, TrusteeRecord
from evote.office import RemoteElection
from evote.office.ceremony.dealer_key_generation import read_verified_keys
from evote.office.ceremony.share_handover import unclaimed_share_files
from evote.office.election_facts import ElectionFacts
from evote.office.organiser_api import Office
from evote.office.remote_client.server_state import RemoteState, is_over
from evote.office.trustee.api import Trustee
from evote.office.trustee.duties import DECRYPT
from evote.office.trustee.task import Task, facts_of
from evote.office.wizard.announcement import show_announcement
from evote.office.wizard.dealer_key_generation_steps import (
    HANDOVER_DESCRIPTION,
    current_keys,
    deal_guided,
    hand_over_guided,
)
from evote.office.wizard.dkg_steps import HELP_WRITING, show_dkg_participants, show_key_fingerprint
from evote.office.wizard.draft_display import show_draft
from evote.office.wizard.duty_dialogue import (
    CHECK_RECEIPTS,
    DutyDialogue,
    add_statements,
    agrees_to_cancel,
    check_receipts,
)
from evote.office.wizard.open_shares import close_shares
from evote.office.wizard.paper_vote import (
    PAPER_DESCRIPTION,
    PAPER_VOTE,
    checking_entries,
    is_closing_awaited,
    offer_during_paper_vote,
    printing_entries,
)
from evote.office.wizard.prompts import MenuEntry, confirm, offer, show_lines, tell, waiting
from evote.office.wizard.remote.minutes import READ_DRAFT, save_minutes
from evote.office.wizard.remote.remarks import RemoteRemarks
from evote.office.wizard.result_steps import (
    DESTRUCTION_DESCRIPTION,
    KEEP_SHARES,
    undestroyed,
    verify_finished_record,
)
from evote.office.wizard.runner import QUIT_ENTRY, QuitSession
from evote.office.wizard.share_operations import (
    advise_keeping_shares,
    announce_second_duty,
    decrypt_at_common_machine,
    destroy_share,
    read_out_act,
    sign_acts,
    take_part_in_drill,
    verify_duty,
    warn_before_destroying,
)
from evote.office.wizard.share_prompt import SharePrompt
from evote.office.wizard.signing import (
    AT_THIS_MACHINE,
    DECRYPT_BOX,
    HELP_SHARES,
    SIGN_OPENING,
    is_still_pending,
    sign_and_keep_open,
    trustee_menu,
    usb_drive_entry,
)
from evote.office.wizard.ui import current_ui
from evote.phrases import Phrase
from evote.storage.election.acts_awaiting_signatures import (
    CLOSE,
    MINUTES,
    OPEN,
    SEAL,
    ActsFolder,
    act_name,
    amendment_number,
    paper_number,
)
from evote.storage.election.file_closure_markers import FILE_CLOSED
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.unsealed_key_record_reader import is_key_dealt, read_keys

ASK_AGAIN: Final = Phrase("Ask the voting site again")
_SIGNS: Final = Phrase("{who} signs, at this machine")
_ACT_BY_STAGE: Final = {"seal": SEAL, "opening": OPEN, "closing": CLOSE, "minutes": MINUTES}


@dataclass(frozen=True, slots=True)
class StationStep:
    """One step between two synchronisations.

    Attributes:
        help: Advice to show on failure; None if a failure must end the session.
        subject: What the step acts on, which decides whether it is announced as a test.
    """

    title: Phrase
    description: Phrase
    perform: Callable[[], object]
    help: Phrase | None = HELP_SHARES
    subject: Literal["draft", "key", "election"] = "election"


@dataclass(slots=True)
class StationSteps:
    """Finds the step that is due at this machine, and holds what the session has shown and verified so far."""

    election: RemoteElection
    directory: Path
    _shares: SharePrompt = field(init=False)
    _opened_keys: set[bytes] = field(default_factory=set)
    _task: Task | None = None
    _to_sign: list[Task] = field(default_factory=list)
    _done: set[str] = field(default_factory=set)

    def __post_init__(self) -> None:
        self._shares = SharePrompt(self.directory, dialogue=DutyDialogue(self.election.fetch_attendance))

    def next_step(self, state: RemoteState) -> StationStep | None:
        """Return the step that is due at this machine, given the state that came with the last synchronisation."""
        if state.stage not in ("seal", "opening", "closing", "decryption"):
            close_shares()
        if state.stage == "key":
            return self.deal_step() if ("join", "") in state.duties else None
        if "shares-left" not in self._done and unclaimed_share_files(self.directory):
            return self._handover_step()
        if is_over(state):
            return self._last_step(state)
        self._done.add("was under way")
        if state.stage == "drill":
            return self._drill_step(state)
        if state.stage == "decryption":
            may_cancel = ElectionFacts(self.directory, state.time).is_cancellation_proposed
            must_sign = may_cancel or state.paper == "proposed"
            return (self._signing_step(state) if must_sign else None) or self._decryption_step(state)
        return self._paper_step(state) or self._signing_step(state) or self._share_check_step(state)

    def mode_of(self, step: StationStep) -> Mode:
        """Return the mode of what a step acts on. The server's state could pass a real election off as a test."""
        if step.subject == "draft":
            return read_draft(self.directory).mode
        if step.subject == "key" and is_key_dealt(self.directory):
            return read_keys(self.directory).mode
        return ElectionFolder(self.directory).election().manifest.mode

    def deal_step(self) -> StationStep:
        """Return the step in which the bureau creates the key; it needs no network."""

        def deal() -> None:
            draft = read_draft(self.directory)
            show_draft(draft)
            if not confirm("Is all of this correct?"):
                raise QuitSession(Phrase("Ask the organiser to correct the election on the voting site."))
            tell("You may turn the network off now. Turn it on again once every trustee has their share.")
            deal_guided(self.directory, draft, self._shares, "", current_keys(self.directory))

        return StationStep(
            Phrase("The key is created and handed out"),
            Phrase(
                "The election key is created here and split among the trustees. Each chooses an activation code and "
                "leaves with their own share file. Only the public key goes to the voting site."
            ),
            deal,
            Phrase("An interrupted deal is void; the next one creates a new key and new shares."),
            subject="draft",
        )

    def _handover_step(self) -> StationStep:
        def hand_over() -> None:
            if not hand_over_guided(self.directory, read_draft(self.directory), self._shares):
                self._done.add("shares-left")

        return StationStep(
            Phrase("Each trustee takes their share"),
            HANDOVER_DESCRIPTION,
            hand_over,
            HELP_WRITING,
            subject="key",
        )

    def _drill_step(self, state: RemoteState) -> StationStep | None:
        def take_turns() -> None:
            keys = read_verified_keys(self.directory, read_draft(self.directory))
            if self._first_time(f"drill {keys.digest().hex()}"):
                show_dkg_participants(self.directory, keys)
                show_key_fingerprint(keys)
            self._offer_turns(keys, AT_THIS_MACHINE, _awaited(state, keys), take_part_in_drill)

        if not state.awaited:
            return None
        return StationStep(
            Phrase("Each share is checked"),
            Phrase(
                "Each trustee opens their share twice, for the drill: the key decrypts random test values. "
                "If a share or code is lost, the organiser asks for a new key."
            ),
            take_turns,
            subject="key",
        )

    def _paper_step(self, state: RemoteState) -> StationStep | None:
        """Return the step that offers the sheets, and then the electors' list, each once in a session."""
        if state.paper != "awaited":
            return None
        entries = (
            printing_entries(self.directory, self.election.fetch_attendance)
            if self._first_time("sheets")
            else []
        )
        if not is_closing_awaited(self.directory) and self._first_time("electors' list"):
            entries += checking_entries(self.directory)
        return (
            StationStep(PAPER_VOTE, PAPER_DESCRIPTION, partial(offer_during_paper_vote, entries))
            if entries
            else None
        )

    def _acts_to_sign(self, state: RemoteState) -> list[str]:
        """Return the one act that is to be signed next, or the closing and the paper count, which go together."""
        names = [
            name for name in ActsFolder(self.directory).proposed() if f"declined {name}" not in self._done
        ]
        if amendments := list(filter(amendment_number, names)):
            return amendments[:1]
        if state.paper == "proposed" or (state.stage == "paper" and is_closing_awaited(self.directory)):
            return [
                name for name in names if (name == CLOSE or paper_number(name)) and not self._has_quorum(name)
            ]
        return [name for name in names if name == _ACT_BY_STAGE.get(state.stage)]

    def _unsigned(self, state: RemoteState, names: Sequence[str]) -> set[str]:
        """Return the ids of the awaited trustees who have yet to sign one of these acts."""
        if state.paper not in ("awaited", "proposed"):
            return set(state.awaited) - set(state.signers)
        # The state lists the signers of one act only.
        acts, keys = ActsFolder(self.directory), ElectionFolder(self.directory).election().keys
        signers = [acts.signatures_received(name, keys).act.signers for name in names]
        return {trustee for trustee in state.awaited if any(trustee not in signed for signed in signers)}

    def _signing_step(self, state: RemoteState) -> StationStep | None:
        """Return the step for proposed acts that can be signed at this machine, or for the end of the minutes."""
        if not (names := self._acts_to_sign(state)):
            return None
        name = names[-1]
        may_end = name == MINUTES and any(step == "end" for step, _ in state.duties)
        if not (self._unsigned(state, names) or may_end):
            return None
        if name == MINUTES and state.remarks_closed and self._has_quorum(name):
            return None  # the server is ending the log
        step = partial(
            StationStep,
            Phrase("To sign: {act}", act=act_name(name)),
            Phrase(
                "This machine verifies the act before anybody signs it. Read it aloud, and sign only if you agree."
            ),
            subject="key" if name == SEAL else "election",
        )
        tasks = [task for task in self._to_sign if is_still_pending(ActsFolder(self.directory), task)]
        if [facts_of(task).name for task in tasks] != names:
            return step(partial(self._read_out, names))
        self._to_sign = tasks
        if any(task.needs for task in tasks):
            return step(self._settle_acts, None)
        return step(partial(self._sign, state, names, may_end=may_end))

    def _read_out(self, names: Sequence[str]) -> None:
        tasks = [read_out_act(self.directory, name, None) for name in names]
        if facts_of(tasks[0]).cancels and not agrees_to_cancel():
            self._done.add(f"declined {names[0]}")
        announce_second_duty(tasks[-1])
        self._to_sign, self._task = tasks, None

    def _settle_acts(self) -> None:
        last = self._to_sign[-1]
        if "signed-acts" in last.needs and self._first_time(" ".join(last.lacking)):
            add_statements(
                last
            )  # the next synchronisation sends them; only a server that ignores them stops us
            self._to_sign = []
            return
        self._to_sign = list(map(self._shares.dialogue.settle, self._to_sign))

    def _settle(self, task: Task) -> None:
        """Ask for what a task needs. Its step offers no retry, since a different fingerprint must end the session."""
        self._task = self._shares.dialogue.settle(task)

    def _has_quorum(self, name: str) -> bool:
        keys = ElectionFolder(self.directory).election().keys
        return not ActsFolder(self.directory).signatures_received(name, keys).need

    def _sign(self, state: RemoteState, names: Sequence[str], *, may_end: bool) -> None:
        name = names[-1]
        more: list[MenuEntry] = []
        if name == MINUTES and not state.remarks_closed:
            again = Phrase("Add or correct observations; anyone who has signed must sign again")
            more.append((again, partial(self._enter_remarks, state)))
        if may_end:
            more.append((Phrase("Nobody else will sign or add observations: end the log"), self._end_log))
        if name == MINUTES:
            more.append((READ_DRAFT, partial(save_minutes, self.directory)))
        keys, due = self._to_sign[0].election.keys, self._unsigned(state, names)
        unsigned = [trustee for trustee in keys.trustees if trustee.id in due]
        if self._shares.use_open_share(
            self._to_sign[-1], unsigned, SIGN_OPENING, partial(sign_acts, self._to_sign)
        ):
            return
        self._offer_turns(keys, _SIGNS, unsigned, partial(sign_and_keep_open, self._to_sign), more)

    def _enter_remarks(self, state: RemoteState) -> None:
        draft = RemoteRemarks.of(self.directory, state)
        text = current_ui().ask_remarks(draft)
        if text != draft.sent:
            with waiting("Exchanging files with the voting site"):
                self.election.send_remarks(text)
        draft.discard_draft()

    def _end_log(self) -> None:
        if confirm("The minutes will then be final, and nobody can add a signature. Continue?"):
            self.election.end_log()

    def _decryption_step(self, state: RemoteState) -> StationStep | None:
        if not state.awaited:
            return None
        step = partial(
            StationStep,
            Phrase("The trustees decrypt the counts"),
            Phrase(
                "This machine verifies every ballot and adds them up. Each trustee then decrypts their part of each "
                "count."
            ),
        )
        task = self._task
        if task is None or task.closing is None:
            return step(self._verify_closing)
        if task.needs:
            return step(partial(self._settle, task), None)
        return step(partial(self._decrypt, state, task))

    def _verify_closing(self) -> None:
        self._task = verify_duty(self.directory, DECRYPT, None)
        show_lines(self._task.lines)

    def _decrypt(self, state: RemoteState, task: Task) -> None:
        def check() -> None:
            self._task = check_receipts(task)

        if self._first_time("common machine"):
            tell(
                "A common machine could record what is typed into it. The minutes will say who used this one."
            )
        keys = task.election.keys
        decrypt = partial(decrypt_at_common_machine, task)
        due = _awaited(state, keys)
        if not self._shares.use_open_share(task, due, DECRYPT_BOX, decrypt):
            self._offer_turns(keys, AT_THIS_MACHINE, due, decrypt, [(CHECK_RECEIPTS, check)])

    def _share_check_step(self, state: RemoteState) -> StationStep | None:
        def offer_checks() -> None:
            keys = ElectionFolder(self.directory).election().keys
            not_now = Phrase("Not now: continue and remind me later"), partial(self._done.add, "check")
            self._offer_turns(keys, AT_THIS_MACHINE, _awaited(state, keys), Trustee.check, [not_now])

        if state.stage != "scheduled" or not state.awaited or "check" in self._done:
            return None
        return StationStep(
            Phrase("Each share is checked"),
            Phrase("Until the vote opens, a lost share or code can still be remedied by a new key."),
            offer_checks,
        )

    def _last_step(self, state: RemoteState) -> StationStep | None:
        """Return the step that verifies the finished record, and in a later session the one that destroys shares."""
        abandoned = state.abandoned
        if "verified" not in self._done and not abandoned:
            return StationStep(
                Phrase("Everything is verified once more"),
                Phrase(
                    "The record is verified from its files alone, as anyone can do. The result must be VERIFIED."
                ),
                self._verify_record,
                Phrase("The report lists the failed checks."),
            )
        if "was under way" in self._done:  # an appeal is still possible
            return None
        keys = ElectionFolder(self.directory).election().keys
        left = undestroyed(self.directory, keys)
        if not left or state.legal_hold or "shares-kept" in self._done:
            return None
        return StationStep(
            Phrase("The key shares are destroyed"),
            FILE_CLOSED if abandoned else DESTRUCTION_DESCRIPTION,
            partial(self._offer_destruction, keys, left, abandoned),
        )

    def _verify_record(self) -> None:
        verify_finished_record(Office(self.directory, workers=None))
        if not ElectionFolder(self.directory).record.is_cancelled():
            show_announcement(self.directory)
        if "was under way" in self._done:
            advise_keeping_shares(ElectionFolder(self.directory).election())
        self._done.add("verified")

    def _offer_destruction(self, keys: KeyRecord, left: Sequence[TrusteeRecord], abandoned: str) -> None:
        def destroy(unlocked: Trustee) -> None:
            if confirm(Phrase("Destroy the share of {name} for good?", name=unlocked.person.name)):
                destroy_share(
                    unlocked, by_hand=current_ui().is_temporary_copy(unlocked.file), abandoned=bool(abandoned)
                )

        if self._first_time("retention"):
            warn_before_destroying(ElectionFolder(self.directory).election(), abandoned)
        more = [(KEEP_SHARES, partial(self._done.add, "shares-kept"))]
        self._offer_turns(keys, Phrase("{who} destroys their share"), left, destroy, more)

    def _offer_turns(
        self,
        keys: KeyRecord,
        line: Phrase,
        people: Sequence[TrusteeRecord],
        work: Callable[[Trustee], object],
        more: Sequence[MenuEntry] = (),
    ) -> None:
        """Let one of these trustees open their share for `work`; or take another way."""

        def take_turn(trustee: TrusteeRecord) -> None:
            opened = self._shares.open_share(keys, trustee)
            self._opened_keys.add(keys.digest())
            work(opened)

        turns = trustee_menu(line, people, take_turn, HELP_SHARES)
        by_usb = usb_drive_entry(self.directory, Phrase("evote tally FOLDER"))
        offer("Who is next?", [*turns, *more, by_usb, (ASK_AGAIN, lambda: None), QUIT_ENTRY])

    def has_opened_share_of(self, keys: KeyRecord) -> bool:
        """Tell whether a code has opened a share of this key, which shows that the server has not made it up."""
        return keys.digest() in self._opened_keys

    def _first_time(self, what: str) -> bool:
        first = what not in self._done
        self._done.add(what)
        return first


def _awaited(state: RemoteState, keys: KeyRecord) -> list[TrusteeRecord]:
    return [trustee for trustee in keys.trustees if trustee.id in state.awaited]
