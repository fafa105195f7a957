# SPDX-License-Identifier: GPL-3.0-or-later
"""The agenda: an election's stage as its next command, with the inputs that this still waits for.

BAK-22: After a restore, `evote status` shows the restriction, the backup's time and the ballots kept.

Spec: BOX-18, BAK-22
"""

from __future__ import annotations

from collections.abc import Collection
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Final, Literal, get_args

from evote._core.manifest.candidate_checks import awaiting_candidates
from evote._core.manifest.lot_drawing_model import DrawingSubject
from evote._core.manifest.validation import undrawn
from evote._core.record.keys import KeyRecord
from evote._core.record.quorum_text import describe_need, names_at
from evote._core.record.sealed_election_data import PublicElection
from evote._internal.clock import Clock, system_clock
from evote.errors import REFUSALS, StateError
from evote.office.act_withdrawal import office_command
from evote.office.box.election_phase import Phase
from evote.office.box.store_consistency import verify_unchanged_since_sealing
from evote.office.ceremony.dealer_key_generation import describe_trustee_change
from evote.office.ceremony.quorum_decryption_drill import position_of
from evote.office.count.decryption_shares import SPARE_SHARE
from evote.office.count.remarks_for_minutes import Remarks
from evote.office.election_facts import ElectionFacts
from evote.office.lifecycle import PROJECTIONS, ElectionStage, Milestone, NextStep, stage_of, stage_of_draft
from evote.office.lots.commit_reveal import DrawingTable, next_step
from evote.office.setup.election_folder_creation import count_roll, roll_commitments
from evote.office.setup.open_questions import stored_questions
from evote.phrases import Phrase
from evote.storage.election.acts_awaiting_signatures import (
    CLOSE,
    MINUTES,
    OPEN,
    SEAL,
    ActsFolder,
    act_name,
    amendment_name,
    amendment_number,
    paper_number,
)
from evote.storage.election.hosting_note import read_hosting_note
from evote.storage.election.record_folder import fallback_count_folder
from evote.storage.file_location_type import Location

_COMMANDS: Final[dict[NextStep, Phrase]] = {
    "deal_keys": Phrase("evote ceremony deal {directory} --out SHARES"),
    "drill": Phrase("evote ceremony drill {directory}"),
    "seal": Phrase("evote seal {directory}"),
    "open_vote": Phrase("evote open {directory}"),
    "vote": Phrase("evote publish {directory} --watch"),
    "close_vote": Phrase("evote close {directory}"),
    "enter_paper": Phrase("evote paper {directory}"),
    "start_count": Phrase("evote tally start {directory}"),
    "decrypt": Phrase("evote tally decrypt {directory} --share FILE"),
    "count": Phrase("evote tally finish {directory}"),
}
_STEP_BY_ACT: Final[dict[str, NextStep]] = {
    SEAL: "seal",
    OPEN: "open_vote",
    CLOSE: "close_vote",
    MINUTES: "count",
}
_STEP_BY_WAIT: Final[dict[str, NextStep]] = {"signatures": "sign", "remarks": "remarks"}


@dataclass(frozen=True, slots=True)
class Wait:
    """A missing input that blocks the election's next step, such as the roll or a trustee's signature.

    Attributes:
        kind: For programs: `roll`, `candidates`, `question` (of an import), `key`, `drill`, `lots`, `sealing`,
            `signatures`, `act`, `remarks`, `service`, `proposal` (a damaged one), `closing`, `paper`, `witnesses`,
            `checking` or `decryption-shares`.
        text: A description for people.
        missing: Ids of the trustees who can supply it, if trustees do.
        contest: For `lots`, the id of the contest.
        lists: For `lots`, the ids of the lists to draw.
    """

    kind: str
    text: Phrase
    missing: tuple[str, ...] = ()
    contest: str = ""
    lists: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Agenda:
    """An election's status: the milestones reached, the missing inputs, and the next step.

    Attributes:
        step: What comes next: `import_roll`, `deal_keys`, `drill`, `import_lists`, `draw`, `seal`, `sign`,
            `open_vote`, `vote`, `amend`, `close_vote`, `start_count`, `decrypt`, `count`, `remarks` (unfinished in a
            guided session), and finally `verify`; or `write_minutes` if the log cannot be ended. After a restore,
            `continue_vote` or `cancel_vote`; with paper votes, `enter_paper`. Most are names of methods.
        command: The command that does it.
        waits: What is missing, in the order in which it is needed.
        done: Milestones reached, among `roll`, `order` (of the lists), `key`, `contributions` (to the drill),
            `drill`, `seal`, `opening`, `closing`, `witnesses`, `decryption` and `end`.
        phase: As in `BallotBox.phase`.
        session: The guided session that includes the step, if one does.
    """

    step: NextStep
    command: Phrase
    waits: tuple[Wait, ...] = ()
    done: frozenset[Milestone] = frozenset()
    phase: Phase = Phase.DRAFT
    session: Phrase | None = None

    @property
    def who(self) -> Literal["office", "trustees", "voters"]:
        """Who must take the election's next step: the office, the trustees or the voters.

        The test decryption needs two rounds from the trustees, then the office.
        """
        if self.step in ("sign", "decrypt") or self.missing("drill"):
            return "trustees"
        return "voters" if self.step == "vote" else "office"

    def missing(self, kind: str) -> tuple[str, ...]:
        """Return the ids of the trustees who can supply a missing input of this `kind`, such as "signatures"."""
        return tuple(trustee for wait in self.waits if wait.kind == kind for trustee in wait.missing)


def read_agenda(directory: Location, *, signed: bool = False, clock: Clock = system_clock) -> Agenda:
    """Read the status and next step from an election folder or a trustee's copy; see `Office.agenda`."""
    facts = ElectionFacts(directory, clock())
    phase = facts.phase
    session = Phrase("evote tally {directory}", directory=directory)
    if phase in (Phase.DRAFT, Phase.SEALED):
        session = Phrase("evote ceremony {directory}", directory=directory)
    found = _next_step(facts)
    if facts.restriction:
        return _after_restore(facts, found.done, signed=signed)
    guided = found.step not in ("verify", "write_minutes", "amend")
    command = found.command if found.command.values else found.command.filled(directory=directory)
    found = replace(found, command=command, phase=phase, session=session if guided else None)
    return found if phase == Phase.CANCELLED else _with_pending_acts(directory, found, signed=signed)


def _after_restore(facts: ElectionFacts, done: frozenset[Milestone], *, signed: bool) -> Agenda:
    """Return the next step that a restore leaves possible; no guided session includes it."""
    if facts.pending_acts:
        wait, command = _pending_act_step(facts.acts, facts.next_amendment, signed=signed)
        return Agenda(_STEP_BY_WAIT.get(wait.kind, "amend"), command, (wait,), done, facts.phase)
    if facts.restriction == "halted":
        command = Phrase("evote amend continue {directory}", directory=facts.directory)
        return Agenda("continue_vote", command, (), done, facts.phase)
    if facts.restriction == "cancel-only":
        command = Phrase('evote cancel {directory} --reason "why"', directory=facts.directory)
        return Agenda("cancel_vote", command, (), done, facts.phase)
    return Agenda("verify", _step_on_copy(facts).command, (), done, facts.phase)


def _reached(last: Milestone) -> frozenset[Milestone]:
    """Return all of an election's milestones (roll, key, seal and so on) up to and including `last`."""
    milestones = get_args(Milestone)
    return frozenset(milestones[: milestones.index(last) + 1])


def _next_step(facts: ElectionFacts) -> Agenda:
    """Return the election's next step, ignoring any acts that await the bureau's signatures."""
    if facts.phase == Phase.CANCELLED:
        if facts.folder.is_office and facts.acts.has(
            amendment_name(len(facts.election.amendments))
        ):  # interrupted
            return Agenda("amend", Phrase("evote amend apply {directory}"), done=_reached("seal"))
        return _step_at(facts, ElectionStage.CANCELLED)
    if facts.lacks_log_state and not facts.has_closing_checkpoint:
        return _step_on_copy(facts)
    if facts.phase == Phase.SEALED and (wait := _new_sealing_wait(facts)):
        return _resealing_step(facts, wait)
    stage = stage_of(facts)
    if not stage.has_reached(ElectionStage.OPENING):
        return _setup_step(facts, stage)
    found = _step_at(facts, stage)
    if stage is ElectionStage.PAPER and facts.has_closing_checkpoint:
        found = replace(found, done=_reached("closing"))
    if stage.has_reached(ElectionStage.TIE) and stage is not ElectionStage.ENDED:
        if facts.has_published_shares:
            found = replace(found, done=_reached("decryption"))
        if facts.lacks_log_state and fallback_count_folder(facts.directory, facts.election.manifest):
            wait = Wait("service", Phrase("the office's private folder, from a backup, to end the log"))
            return Agenda(
                "write_minutes", Phrase("evote minutes {directory} --out FOLDER"), (wait,), found.done
            )
    return found


def _step_at(facts: ElectionFacts, stage: ElectionStage) -> Agenda:
    """Return a stage's step and milestones, with its command and what that waits for."""
    _, step, milestone = PROJECTIONS[stage]
    command, waits = _command_and_waits(facts, stage)
    return Agenda(step, command or _COMMANDS[step], tuple(waits), _reached(milestone))


def _command_and_waits(facts: ElectionFacts, stage: ElectionStage) -> tuple[Phrase | None, list[Wait]]:
    """Return a stage's command if it is not the usual one of its step, and what the stage waits for."""
    command, waits = None, []
    match stage:
        case ElectionStage.PREPARATION | ElectionStage.KEY:
            text = Phrase("the key, not yet dealt")
            if facts.dealt_keys and (change := describe_trustee_change(facts.dealt_keys, facts.draft)):
                text = Phrase("a new key. {reason}", reason=change)
                command = Phrase("evote ceremony deal {directory} --out SHARES --again")
            waits = [Wait("key", text)]
        case ElectionStage.DRILL if facts.drill_progress.without_shares:
            command, waits = Phrase("evote ceremony check {directory} --share FILE"), [_drill_wait(facts)]
        case _ if PROJECTIONS[stage].step == "seal" and read_hosting_note(facts.directory):
            command = Phrase("evote host {directory}")
        case ElectionStage.PAPER if not facts.paper_proposal:
            waits = [Wait("paper", Phrase("the paper count"))]
        case ElectionStage.CLOSING_UNFINISHED:
            waits = [Wait("closing", Phrase("the end of the closing, which was interrupted"))]
        case ElectionStage.WITNESSES:
            text = Phrase(
                "witnesses of the closing: {found} (close again to ask them, or import cosignatures with: evote "
                "board cosign {directory} FILE)",
                found=facts.closing_witnesses.phrase,
                directory=facts.directory,
            )
            waits = [Wait("witnesses", text)]
        case ElectionStage.DECRYPTION:
            keys = facts.election.keys
            text = Phrase(
                "decryption shares: {need}", need=describe_need(keys, facts.decrypted) or SPARE_SHARE
            )
            others = tuple(trustee.id for trustee in keys.trustees if trustee.id not in facts.decrypted)
            wait = Wait("decryption-shares", text, _trustees_still_needed(keys, facts.decrypted) or others)
            decrypt = _COMMANDS["decrypt"].filled(directory=facts.directory)
            wait, command = _with_credential_check(facts.election, wait, decrypt)
            waits = [wait]
            if facts.election.manifest.checking_minutes:
                text = Phrase(
                    "the checking period, which starts when a trustee sends electors the list: evote tally list "
                    "{directory}",
                    directory=facts.directory,
                )
                waits.insert(0, Wait("checking", text))
                command = Phrase("{command} --list FILE", command=command)
        case ElectionStage.TIE:
            command = next_step(facts.directory, facts.open_ties[0])
            waits = [_tie_wait(tie.subject) for tie in facts.open_ties]
        case ElectionStage.ENDED | ElectionStage.CANCELLED:
            command = Phrase("evote verify {record}", record=facts.record.path)
    return command, waits


def _setup_step(facts: ElectionFacts, stage: ElectionStage) -> Agenda:
    """Return the next step before sealing. Roll, candidates and their order may arrive at any stage of the key."""
    draft, found = facts.draft, _step_at(facts, stage)
    done, unordered = found.done, undrawn(draft)
    if unordered:
        done -= {"order"}
    if stage is ElectionStage.DRILL and facts.drill_progress.without_contribution:
        done -= {"contributions"}
    if facts.folder.is_office and not count_roll(facts.directory):
        wait = Wait("roll", Phrase("the electoral roll"))
        return Agenda("import_roll", Phrase("evote roll import {directory} FILE"), (wait,), done - {"roll"})
    if empty := awaiting_candidates(draft):
        waits = (Wait("candidates", Phrase("the candidates of {contest}", contest=name)) for name in empty)
        if found.step == "seal":
            found = Agenda("import_lists", Phrase("evote lists import {directory} FILE"))
        found = replace(found, waits=(*waits, *found.waits))
    if unordered and found.step == "seal":
        name, question = next(iter(unordered.items()))
        table = DrawingTable(facts.directory, question.order_drawing(draft.origin, name))
        text = Phrase("the order of the lists of {contest}, to be drawn", contest=name)
        wait = Wait("lots", text, (), table.subject.contest, table.subject.items)
        found = Agenda("draw", next_step(facts.directory, table), (wait,))
    if any(stored_questions(facts.directory, draft)):  # not their texts, which may hold names
        wait = Wait("question", Phrase("the answer to an import's question, which the review shows"))
        found = replace(found, waits=(wait, *found.waits))
    return replace(found, done=done)


def _drill_wait(facts: ElectionFacts) -> Wait:
    """Return the trustees' contributions to the test decryption that are missing or, once all are there, its shares."""
    progress = facts.drill_progress
    keys = progress.keys
    if missing := progress.without_contribution:
        text = Phrase("contributions to the drill: {names}", names=names_at(keys, missing))
    else:
        missing = progress.without_shares
        text = Phrase("drill shares: {names}", names=names_at(keys, missing))
    return Wait(
        "drill", text, tuple(member.id for member in keys.trustees if position_of(keys, member.id) in missing)
    )


def _new_sealing_wait(facts: ElectionFacts) -> Wait | None:
    """Return the wait for a new sealing, if the set-up has changed since the last. This may read the whole roll."""
    election = facts.election
    try:
        verify_unchanged_since_sealing(facts.directory, election)
        if election.manifest.seals_weights and roll_commitments(facts.directory) != election.manifest.roll:
            raise StateError("The roll has changed since the sealing.", check="ACT-2")
    except REFUSALS as error:
        return Wait("sealing", Phrase("a new sealing. {reason}", reason=error))
    return None


def _resealing_step(facts: ElectionFacts, wait: Wait) -> Agenda:
    """Return the next step towards sealing again."""
    with suppress(*REFUSALS):  # the wait names a draft that cannot be read
        if (first := _setup_step(facts, stage_of_draft(facts))).step != "seal":
            return replace(first, waits=(wait, *first.waits))
    return Agenda("seal", Phrase('evote seal {directory} --reason "why"'), (wait,), _reached("drill"))


def _step_on_copy(facts: ElectionFacts) -> Agenda:
    """Return the step of a folder that can only be verified: a copy before the closing, or a read-only restore."""
    until = "closed" if facts.phase == Phase.CLOSED else "open" if facts.is_opened else "sealed"
    verify = Phrase("evote verify {record} --until {stage}", record=facts.record.path, stage=until)
    wait = Wait("service", Phrase("the office's private folder, which is not here"))
    return Agenda("verify", verify, (wait,), _reached("opening" if facts.is_opened else "seal"))


def _with_credential_check(election: PublicElection, wait: Wait, command: Phrase) -> tuple[Wait, Phrase]:
    """Name the check of the voting codes, if there are any, in a step that must follow it (ELG-5, ELG-11)."""
    if not election.manifest.issuer:
        return wait, command
    text = Phrase("{what}, after checking the voting codes with the issuer's folder", what=wait.text)
    return replace(wait, text=text), Phrase("{command} --letters FOLDER", command=command)


def _tie_wait(tie: DrawingSubject) -> Wait:
    text = Phrase("lots between {lists} of {contest}", lists=", ".join(tie.items), contest=tie.contest)
    return Wait("lots", text, (), tie.contest, tie.items)


def _trustees_still_needed(keys: KeyRecord, given: Collection[str]) -> tuple[str, ...]:
    """Return the ids of the trustees who could complete a quorum, given the ids of those who have taken part.

    They are the trustees outside `given` whose group still lacks its threshold.
    """
    missing = keys.still_needed(given)
    return tuple(
        member.id
        for group in keys.groups
        if group.id in missing
        for member in group.trustees
        if member.id not in given
    )


def _with_pending_acts(directory: Location, agenda: Agenda, *, signed: bool) -> Agenda:
    """Return the agenda with any acts proposed to the bureau (seal, opening and so on) as its first steps (ACT-8)."""
    folder = ActsFolder(directory)
    names = folder.proposed()
    if agenda.phase == Phase.TALLIED:  # the log has ended, so no amendment can come into force
        names = tuple(name for name in names if not amendment_number(name))
    if folder.paper_proposal():  # a correction comes before the minutes
        names = tuple(name for name in names if name != MINUTES)
    elif agenda.step == "enter_paper":  # the station does not wait for a quorum to sign the closing
        names = tuple(name for name in names if name != CLOSE)
    if not names or any(wait.kind in ("key", "drill") for wait in agenda.waits):
        return agenda  # any proposal was made with an earlier key
    pending = {}
    for name in names:
        try:
            pending[name] = _pending_act_step(folder, name, signed=signed)
        except REFUSALS as error:  # it must not block the steps that can do without it
            text = Phrase("a readable proposal for {act}. {reason}", act=act_name(name), reason=error)
            agenda = replace(agenda, waits=(*agenda.waits, Wait("proposal", text)))
    if not pending:
        return agenda
    names, found = tuple(pending), list(pending.values())
    if Remarks(directory).has_draft():
        wait = Wait("remarks", Phrase("observations typed but not yet in the minutes"))
        found.insert(0, (wait, agenda.session or agenda.command))
    waits = (*(wait for wait, _ in found), *agenda.waits)
    step = _STEP_BY_WAIT.get(waits[0].kind) or _STEP_BY_ACT.get(
        names[0], "start_count" if paper_number(names[0]) else "amend"
    )
    session = None if any(map(amendment_number, names)) else agenda.session  # which would close the vote
    return replace(agenda, step=step, command=found[0][1], waits=waits, session=session)


def _pending_act_step(folder: ActsFolder, name: str, *, signed: bool) -> tuple[Wait, Phrase]:
    """Return what an act proposed to the bureau still needs (signatures, or applying) and the command for it."""
    election = folder.election_of(name)
    keys, signing, what = election.keys, folder.signatures_received(name, election.keys), act_name(name)
    given, need = signing.act.signers, signing.need
    if need and folder.needs_signatures(name, election.manifest.mode, requested=signed):
        text = Phrase("signatures of {act}: {need}", act=what, need=need)
        command = Phrase("evote sign {directory} --share FILE", directory=folder.directory)
        wait = Wait("signatures", text, _trustees_still_needed(keys, given))
        return _with_credential_check(election, wait, command) if name == OPEN else (wait, command)
    command = Phrase("evote {command} {directory}", command=office_command(name), directory=folder.directory)
    text = Phrase("{act}, to be put into force with: {command}", act=what, command=command)
    return Wait("act", text), command
