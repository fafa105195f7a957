# SPDX-License-Identifier: GPL-3.0-or-later
"""An election's status, read from its folder: the steps completed, the missing inputs, and the next command.

Spec: BOX-18
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Final, Literal, get_args

from evote.board import Kind
from evote.board.acts_awaiting_signatures import (
    CLOSE,
    MINUTES,
    OPEN,
    SEAL,
    ActsFolder,
    act_name,
    amendment_number,
)
from evote.board.log_writer_state import STATE_FILE
from evote.board.manifest_draft_file import read_draft
from evote.board.record_folder import ElectionFolder, RecordFolder, fallback_count_folder
from evote.board.trustee_inbox import inbox_folder, share_name
from evote.board.unsealed_key_record_reader import is_key_dealt, read_keys
from evote.board.witness.quorum import count_cosignatures
from evote.box.election_phase import Phase, phase_of
from evote.box.store_consistency import verify_unchanged_since_sealing
from evote.clock import Clock, system_clock
from evote.errors import REFUSALS, StateError
from evote.manifest.candidate_checks import awaiting_candidates
from evote.manifest.lot_drawing_model import DrawingSubject
from evote.manifest.model import Draft
from evote.manifest.validation import undrawn
from evote.office.act_withdrawal import office_command
from evote.office.ceremony.dealer_key_generation import describe_trustee_change, read_verified_keys
from evote.office.ceremony.quorum_decryption_drill import is_drilled, position_of, read_drill_progress
from evote.office.count.remarks_for_minutes import Remarks
from evote.office.count.tie_break_drawing_lookup import open_ties
from evote.office.lots.commit_reveal import DrawingTable, next_step
from evote.office.setup.election_folder_creation import count_roll, roll_commitments
from evote.phrases import Phrase
from evote.protocol.sum_verification import needs_opening
from evote.record import DecryptionShare, Sum, paths
from evote.record.keys import KeyRecord
from evote.record.log_tiles import CHECKPOINT
from evote.record.quorum_text import describe_need, names_at
from evote.record.sealed_election_data import PublicElection
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, is_folder, paths_in, read_document

NextStep = Literal[
    "import_roll", "import_lists", "deal_keys", "drill", "draw", "seal", "sign", "open_vote", "vote", "amend",
    "close_vote", "start_count", "decrypt", "count", "remarks", "write_minutes", "verify",
]  # fmt: skip
Milestone = Literal[
    "roll", "order", "key", "contributions", "drill", "seal", "opening", "closing", "witnesses", "decryption", "end"
]  # fmt: skip
_STEP_BY_ACT: Final[dict[str, NextStep]] = {
    SEAL: "seal",
    OPEN: "open_vote",
    CLOSE: "close_vote",
    MINUTES: "count",
}
_CLOSE_COMMAND: Final = Phrase("evote close {directory}")
_STEP_BY_WAIT: Final[dict[str, NextStep]] = {"signatures": "sign", "remarks": "remarks"}


@dataclass(frozen=True, slots=True)
class Wait:
    """A missing input that blocks the election's next step, such as the roll or a trustee's signature.

    Attributes:
        kind: For programs: `roll`, `candidates`, `key`, `drill`, `lots`, `sealing`, `signatures`, `act`, `remarks`,
            `service`, `proposal` (a damaged one), `closing`, `witnesses` or `decryption-shares`.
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
            guided session), and finally `verify`; or `write_minutes` if the log cannot be ended. Most are names of
            methods.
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
    folder = ElectionFolder(directory)
    phase = _phase(folder, clock())
    session = Phrase("evote tally {directory}", directory=directory)
    if phase in (Phase.DRAFT, Phase.SEALED):
        session = Phrase("evote ceremony {directory}", directory=directory)
    found = _next_step(folder, phase)
    guided = found.step not in ("verify", "write_minutes")
    command = found.command if found.command.values else found.command.filled(directory=directory)
    found = replace(found, command=command, phase=phase, session=session if guided else None)
    return _with_pending_acts(directory, found, signed=signed)


def lacks_log_state(folder: ElectionFolder) -> bool:
    """Tell whether a folder has a public log but not the private state needed to append to it (RES-5).

    A trustee's copy of the election folder is such a folder.
    """
    return folder.record.has(CHECKPOINT) and not is_file(folder.private / STATE_FILE)


def _phase(folder: ElectionFolder, now: float) -> Phase:
    """Return the election's phase; without the log's private state, infer it from the published files."""
    if lacks_log_state(folder):
        acts = ((paths.END, Phase.TALLIED), (paths.CLOSE, Phase.CLOSED), (paths.OPEN, Phase.OPEN))
        return next((phase for name, phase in acts if folder.record.has(name)), Phase.SEALED)
    phase = phase_of(folder.path)
    if phase == Phase.SEALED and not folder.is_sealed:  # a resealing was interrupted
        return Phase.DRAFT
    return Phase.GRACE if phase == Phase.OPEN and now >= folder.election().timetable.closes else phase


def _reached(last: Milestone) -> frozenset[Milestone]:
    """Return all of an election's milestones (roll, key, seal and so on) up to and including `last`."""
    milestones = get_args(Milestone)
    return frozenset(milestones[: milestones.index(last) + 1])


def _next_step(folder: ElectionFolder, phase: Phase) -> Agenda:
    """Return the election's next step in this phase, ignoring any acts that await the bureau's signatures."""
    if lacks_log_state(folder):
        return _step_on_copy(folder, phase)
    match phase:
        case Phase.DRAFT:
            return _setup_step(folder)
        case Phase.SEALED:
            return _opening_step(folder)
        case Phase.OPEN:
            return Agenda("vote", Phrase("evote publish {directory} --watch"), (), _reached("opening"))
        case Phase.GRACE | Phase.CLOSING:
            return Agenda("close_vote", _CLOSE_COMMAND, (), _reached("opening"))
    return _step_after_closing(folder, ended=phase == Phase.TALLIED)


def _setup_step(folder: ElectionFolder) -> Agenda:
    """Return the next step before sealing: roll, key ceremony, candidates, drawing of lots or seal."""
    draft = read_draft(folder.path)
    found, unordered = _ceremony_step(folder.path, draft), undrawn(draft)
    done: frozenset[Milestone] = found.done if unordered else found.done | {"order"}
    if folder.is_office and not count_roll(folder.path):
        wait = Wait("roll", Phrase("the electoral roll"))
        return Agenda("import_roll", Phrase("evote roll import {directory} FILE"), (wait,), done)
    if empty := awaiting_candidates(draft):
        waits = (Wait("candidates", Phrase("the candidates of {contest}", contest=name)) for name in empty)
        if found.step == "seal":
            found = Agenda("import_lists", Phrase("evote lists import {directory} FILE"))
        found = replace(found, waits=(*waits, *found.waits))
    if unordered and found.step == "seal":
        name, question = next(iter(unordered.items()))
        table = DrawingTable(folder.path, question.order_drawing(draft.origin, name))
        text = Phrase("the order of the lists of {contest}, to be drawn", contest=name)
        wait = Wait("lots", text, (), table.subject.contest, table.subject.items)
        found = Agenda("draw", next_step(folder.path, table), (wait,))
    return replace(found, done=done | {"roll"})


def _ceremony_step(directory: Location, draft: Draft) -> Agenda:
    """Return the key ceremony's next step (generate or test the key), or sealing once both are done."""
    if not is_key_dealt(directory):
        wait = Wait("key", Phrase("the key, not yet dealt"))
        return Agenda("deal_keys", Phrase("evote ceremony deal {directory} --out SHARES"), (wait,))
    if change := describe_trustee_change(read_keys(directory), draft):
        wait = Wait("key", Phrase("a new key. {reason}", reason=change))
        return Agenda("deal_keys", Phrase("evote ceremony deal {directory} --out SHARES --again"), (wait,))
    keys = read_verified_keys(directory, draft)
    if is_drilled(directory, keys):
        return Agenda(
            "seal", Phrase("evote seal {directory}"), (), frozenset({"key", "contributions", "drill"})
        )
    progress = read_drill_progress(directory, keys)
    done = frozenset[Milestone]({"key", "contributions"})
    if missing := progress.without_contribution:
        text = Phrase("contributions to the drill: {names}", names=names_at(keys, missing))
        done -= {"contributions"}
    elif missing := progress.without_shares:
        text = Phrase("drill shares: {names}", names=names_at(keys, missing))
    else:
        return Agenda("drill", Phrase("evote ceremony drill {directory}"), (), done)
    wait = Wait(
        "drill", text, tuple(member.id for member in keys.trustees if position_of(keys, member.id) in missing)
    )
    return Agenda("drill", Phrase("evote ceremony check {directory} --share FILE"), (wait,), done)


def _opening_step(folder: ElectionFolder) -> Agenda:
    """Return the next step of a sealed election: open the vote, or seal again if the set-up has changed."""
    election = folder.election()
    try:
        verify_unchanged_since_sealing(folder.path, election)
        if election.manifest.seals_weights and roll_commitments(folder.path) != election.manifest.roll:
            raise StateError("The roll has changed since the sealing.", check="ACT-2")
    except REFUSALS as error:
        wait = Wait("sealing", Phrase("a new sealing. {reason}", reason=error))
    else:
        return Agenda("open_vote", Phrase("evote open {directory}"), (), _reached("seal"))
    with suppress(*REFUSALS):  # the wait names a draft that cannot be read
        if (first := _setup_step(folder)).step != "seal":
            return replace(first, waits=(wait, *first.waits))
    return Agenda("seal", Phrase('evote seal {directory} --reason "why"'), (wait,), _reached("drill"))


def _step_on_copy(folder: ElectionFolder, phase: Phase) -> Agenda:
    """Return the election's next step as seen from a copy of its folder that lacks the office's private files."""
    record = folder.record
    if record.has(paths.CLOSING_CHECKPOINT):
        entries = record.log(folder.election()).entries()
        return _step_after_closing(folder, ended=any(entry.kind == Kind.END for _, entry in entries))
    stage = "sealed" if phase == Phase.SEALED else "open"
    verify = Phrase("evote verify {record} --until {stage}", record=record.path, stage=stage)
    wait = Wait("service", Phrase("the office's private folder, which is not here"))
    return Agenda("verify", verify, (wait,), _reached("seal" if phase == Phase.SEALED else "opening"))


def _step_after_closing(folder: ElectionFolder, *, ended: bool) -> Agenda:
    """Return the next step once the vote is closed: witnesses' signatures, decryption, count or verification."""
    record, election = folder.record, folder.election()
    if ended and record.has(paths.CLOSING_CHECKPOINT):
        return Agenda("verify", Phrase("evote verify {record}", record=record.path), (), _reached("end"))
    if not record.has(paths.CLOSING_CHECKPOINT):
        wait = Wait("closing", Phrase("the end of the closing, which was interrupted"))
        return Agenda("close_vote", _CLOSE_COMMAND, (wait,), _reached("opening"))
    found = count_cosignatures(record, election.manifest, paths.CLOSING_CHECKPOINT)
    if not found.complete:
        text = Phrase(
            "witnesses of the closing: {found} (close again to ask them, or import cosignatures with: evote "
            "board cosign {directory} FILE)",
            found=found.phrase,
            directory=folder.path,
        )
        return Agenda("close_vote", _CLOSE_COMMAND, (Wait("witnesses", text),), _reached("closing"))
    if is_folder(record.path / "shares"):
        return replace(_count_step(folder, election), done=_reached("decryption"))
    step = _decryption_step(folder, election) or _count_step(folder, election)
    return replace(step, done=_reached("witnesses"))


def published_sums(record: RecordFolder) -> list[Sum]:
    """Return the encrypted sums of ballots in the public record, or an empty list if any is damaged.

    Starting the count again rewrites them.
    """
    with suppress(*REFUSALS):
        return [record.read(name, Sum) for name in record.names_in("sums")]
    return []


def _decryption_step(folder: ElectionFolder, election: PublicElection) -> Agenda | None:
    """Return the next step of the count (publish or decrypt the encrypted sums), or None once they are decrypted."""
    sums, keys = published_sums(folder.record), election.keys
    if not sums and not lacks_log_state(folder):
        return Agenda("start_count", Phrase("evote tally start {directory}"))
    wanted = [unit_sum for unit_sum in sums if needs_opening(unit_sum)]
    given = [member.id for member in keys.trustees if has_posted_shares(folder.path, member.id, wanted)]
    if (wanted or not sums) and (need := describe_need(keys, given)):
        text = Phrase("decryption shares: {need}", need=need)
        wait = Wait("decryption-shares", text, _trustees_still_needed(keys, given))
        command = Phrase("evote tally decrypt {directory} --share FILE", directory=folder.path)
        wait, command = _with_credential_check(election, wait, command)
        return Agenda("decrypt", command, (wait,))
    return None


def _with_credential_check(election: PublicElection, wait: Wait, command: Phrase) -> tuple[Wait, Phrase]:
    """Name the check of the voting codes, if there are any, in a step that must follow it (ELG-5, ELG-11)."""
    if not election.manifest.issuer:
        return wait, command
    text = Phrase("{what}, after checking the voting codes with the issuer's folder", what=wait.text)
    return replace(wait, text=text), Phrase("{command} --letters FOLDER", command=command)


def _count_step(folder: ElectionFolder, election: PublicElection) -> Agenda:
    """Return the next step once the sums are decrypted: break a tie, finish the count, or write the minutes."""
    if lacks_log_state(folder) and fallback_count_folder(folder.path, election.manifest):
        wait = Wait("service", Phrase("the office's private folder, from a backup, to end the log"))
        return Agenda("write_minutes", Phrase("evote minutes {directory} --out FOLDER"), (wait,))
    with suppress(*REFUSALS):  # the count rewrites a damaged call for lots, or names the file
        if ties := open_ties(folder.path, election):
            return Agenda(
                "draw", next_step(folder.path, ties[0]), tuple(_tie_wait(tie.subject) for tie in ties)
            )
    return Agenda("count", Phrase("evote tally finish {directory}"))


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


def has_posted_shares(directory: Location, trustee: str, wanted: Sequence[Sum]) -> bool:
    """Tell whether a trustee has posted a decryption share for every sum; the proofs are not verified here."""
    posted = set()
    for path in paths_in(inbox_folder(directory, trustee), "[!.]*.json"):
        with suppress(*REFUSALS):
            share = read_document(path, DecryptionShare)
            if (share.trustee, share_name(share.unit)) == (trustee, path.name):
                posted.add((share.election, share.unit))
    return bool(posted) and all((unit_sum.election, unit_sum.unit) in posted for unit_sum in wanted)


def _with_pending_acts(directory: Location, agenda: Agenda, *, signed: bool) -> Agenda:
    """Return the agenda with any acts proposed to the bureau (seal, opening and so on) as its first steps (ACT-8)."""
    folder = ActsFolder(directory)
    names = folder.proposed()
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
    step = _STEP_BY_WAIT.get(waits[0].kind) or _STEP_BY_ACT.get(names[0], "amend")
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
