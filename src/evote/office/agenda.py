# SPDX-License-Identifier: GPL-3.0-or-later
"""Where an election stands, read from its folder: what waits, for whom, and the command that comes next.

Spec: BOX-18
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Final, Literal

from evote.board import Kind
from evote.board.acts_folder import CLOSE, MINUTES, OPEN, SEAL, ActsFolder, act_name, amendment_number
from evote.board.cosigned import count_cosignatures
from evote.board.inbox import inbox_folder, share_name
from evote.board.record_folder import ElectionFolder, RecordFolder, counted_beside
from evote.box.consistency import verify_as_sealed
from evote.box.phase import Phase
from evote.disk import is_folder, paths_in
from evote.errors import REFUSALS
from evote.files import read_document
from evote.keys.ceremony import is_drilled, is_key_dealt, read_keys, read_verified_keys
from evote.keys.drill_progress import Place, read_drill_progress
from evote.keys.holders import changed_holders
from evote.manifest.draft import read_draft
from evote.manifest.rules import undrawn
from evote.office.proposals import office_command
from evote.office.setup import count_roll
from evote.phrases import Phrase
from evote.record import layout
from evote.record.election import PublicElection
from evote.record.keys import KeyRecord
from evote.record.quorum import describe_need, names_at
from evote.record.signatures import SignedAct
from evote.record.tally import DecryptionShare, Sum
from evote.tally.draws import DrawingTable, next_step
from evote.tally.remarks import Remarks
from evote.tally.ties import open_ties
from evote.verify.sums import needs_opening

NextStep = Literal[
    "import_roll", "deal_keys", "drill", "draw", "seal", "sign", "open_vote", "vote", "amend", "close_vote",
    "start_count", "decrypt", "count", "remarks", "write_minutes", "verify",
]  # fmt: skip
_INTO_FORCE: Final[dict[str, NextStep]] = {
    SEAL: "seal",
    OPEN: "open_vote",
    CLOSE: "close_vote",
    MINUTES: "count",
}
_BEFORE_THAT: Final[dict[str, NextStep]] = {"signatures": "sign", "remarks": "remarks"}


@dataclass(frozen=True, slots=True)
class Wait:
    """Something that the election waits for.

    Attributes:
        kind: One of roll, key, drill, lots, sealing, signatures, act, service, closing, witnesses,
            decryption-shares; for programs.
        text: The same for people.
        missing: Ids of the trustees who can bring it, where it is theirs.
    """

    kind: str
    text: Phrase
    missing: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Agenda:
    """What an election waits for, and what comes next.

    Attributes:
        step: What comes next; most are the name of a method of `Office` or `Trustee`.
        waits: In the order in which they are needed.
        session: The guided session that leads on, or the command if there is none.
        command: The single command that comes next, unattended.
        closes: While the vote is open, when it closes: the session is for then, the command for until then.
    """

    step: NextStep
    waits: tuple[Wait, ...]
    session: Phrase
    command: Phrase
    closes: int = 0


def standing_of_set_up(directory: Path) -> Agenda:
    """Say what the set-up of an election that is not sealed waits for.

    Args:
        directory: The election folder.

    Raises:
        StateError: It is none (BOX-12).
        EncodingError: The manifest, the roll or the key cannot be read.
        VerificationError: The key is not fit for the manifest (KEY, MOD).

    Spec: BOX-18
    """
    draft = read_draft(directory)
    session = Phrase("evote ceremony {directory}", directory=directory)
    if ElectionFolder(directory).is_office and not count_roll(directory):
        wait = Wait("roll", Phrase("the electoral roll"))
        return Agenda(
            "import_roll", (wait,), session, Phrase("evote roll import {directory} FILE", directory=directory)
        )
    if not is_key_dealt(directory):
        wait = Wait("key", Phrase("the key, which is not dealt"))
        return Agenda(
            "deal_keys",
            (wait,),
            session,
            Phrase("evote ceremony deal {directory} --out SHARES", directory=directory),
        )
    if change := changed_holders(read_keys(directory), draft):
        again = Phrase("evote ceremony deal {directory} --out SHARES --again", directory=directory)
        return Agenda(
            "deal_keys", (Wait("key", Phrase("a new key. {reason}", reason=change)),), session, again
        )
    keys = read_verified_keys(directory, draft)
    if is_drilled(directory, keys):
        for contest in undrawn(draft):
            table = DrawingTable(directory, contest.list_drawing(draft.origin))
            wait = Wait(
                "lots", Phrase("the order of the lists of {contest}, to be drawn", contest=contest.id)
            )
            return Agenda("draw", (wait,), session, next_step(directory, table))
        return Agenda("seal", (), session, Phrase("evote seal {directory}", directory=directory))
    progress = read_drill_progress(directory, keys)
    missing = progress.without_contribution or progress.without_shares
    if not missing:
        return Agenda("drill", (), session, Phrase("evote ceremony drill {directory}", directory=directory))
    names = names_at(keys, missing)
    text = (
        Phrase("contributions to the drill: {names}", names=names)
        if progress.without_contribution
        else Phrase("shares of the drill: {names}", names=names)
    )
    wait = Wait("drill", text, _holders(keys, missing))
    return Agenda(
        "drill",
        (wait,),
        session,
        Phrase("evote ceremony check {directory} --share FILE", directory=directory),
    )


def _holders(keys: KeyRecord, places: Iterable[Place]) -> tuple[str, ...]:
    wanted = set(places)
    return tuple(
        one.id for g, group in enumerate(keys.groups, 1) for one in group.trustees if (g, one.index) in wanted
    )


def standing_of_vote(directory: Path, election: PublicElection, phase: Phase) -> Agenda:
    """Say what an election that is sealed waits for.

    Args:
        directory: The election folder.
        election: From its record.
        phase: Any but DRAFT.

    Spec: BOX-18
    """
    if phase in (Phase.CLOSED, Phase.TALLIED):
        return standing_of_count(directory, election, ended=phase == Phase.TALLIED)
    if phase == Phase.SEALED:
        return _standing_before_the_opening(directory, election)
    tally = Phrase("evote tally {directory}", directory=directory)
    if phase == Phase.OPEN:
        publish = Phrase("evote publish {directory} --watch", directory=directory)
        return Agenda("vote", (), tally, publish, election.timetable.closes)
    return Agenda("close_vote", (), tally, Phrase("evote close {directory}", directory=directory))


def _standing_before_the_opening(directory: Path, election: PublicElection) -> Agenda:
    """Say that the vote can be opened, or why it must be sealed again before."""
    try:
        verify_as_sealed(directory, election)
    except REFUSALS as error:
        wait = Wait("sealing", Phrase("a new sealing. {reason}", reason=error))
    else:
        return Agenda(
            "open_vote",
            (),
            Phrase("evote ceremony {directory}", directory=directory),
            Phrase("evote open {directory}", directory=directory),
        )
    if is_key_dealt(directory) and not _is_key_ready(directory):
        drill = standing_of_set_up(directory)
        return Agenda(drill.step, (wait, *drill.waits), drill.session, drill.command)
    seal = Phrase('evote seal {directory} --reason "why"', directory=directory)
    return Agenda("seal", (wait,), Phrase("evote ceremony {directory}", directory=directory), seal)


def _is_key_ready(directory: Path) -> bool:
    keys = read_keys(directory)
    with suppress(*REFUSALS):  # a draft that cannot be read is named as the reason for the new sealing
        if changed_holders(keys, read_draft(directory)):
            return False
    return is_drilled(directory, keys)


def standing_without_service(directory: Path, election: PublicElection) -> Agenda:
    """Say what an election waits for where the log cannot be written: the server is lost, or this is a copy.

    Args:
        directory: A folder with a sealed record, without `private/` or without the log's state in it.
        election: From its record.

    Raises:
        VerificationError: The record's log is damaged.

    Spec: BOX-18, RES-5
    """
    record = ElectionFolder(directory).record
    if record.has(layout.CLOSING_CHECKPOINT):
        ended = any(entry.kind == Kind.END for _, entry in record.log(election).entries())
        return standing_of_count(directory, election, logged=False, ended=ended)
    verify = Phrase("evote verify {record} --until {stage}", record=record.path, stage=_stage(record))
    text = Phrase("the office's private folder, which is not here")
    return Agenda("verify", (Wait("service", text),), verify, verify)


def _stage(record: RecordFolder) -> str:
    return "open" if record.has(layout.OPEN) else "sealed"


def standing_of_count(
    directory: Path, election: PublicElection, *, logged: bool = True, ended: bool = False
) -> Agenda:
    """Say what an election that is closed waits for.

    Args:
        directory: The election folder, or a copy of it.
        election: From its record.
        logged: Whether the log can be written here.
        ended: Whether the log is ended.

    Spec: BOX-18
    """
    record = ElectionFolder(directory).record
    session = Phrase("evote tally {directory}", directory=directory)
    if ended:
        verify = Phrase("evote verify {record}", record=record.path)
        return Agenda("verify", (), verify, verify)
    close = Phrase("evote close {directory}", directory=directory)
    if not record.has(layout.CLOSING_CHECKPOINT):
        return Agenda(
            "close_vote",
            (Wait("closing", Phrase("the end of the closing, which was interrupted")),),
            session,
            close,
        )
    found = count_cosignatures(record, election.manifest, layout.CLOSING_CHECKPOINT)
    if not found.complete:
        text = Phrase(
            "witnesses of the closing: {found} (close again to ask them, or bring their lines with: evote board cosign "
            "{directory} FILE)",
            found=found.phrase,
            directory=directory,
        )
        return Agenda("close_vote", (Wait("witnesses", text),), session, close)
    names = record.names_in("sums") if is_folder(record.path / "sums") else []
    if not names and logged:
        return Agenda(
            "start_count", (), session, Phrase("evote tally start {directory}", directory=directory)
        )
    if not is_folder(record.path / "shares"):
        wanted = [one for one in (record.read(name, Sum) for name in names) if needs_opening(one)]
        given = [one.id for one in election.keys.trustees if _has_posted(directory, one.id, wanted)]
        if (wanted or not names) and (need := describe_need(election.keys, given)):
            wait = Wait(
                "decryption-shares",
                Phrase("decryption shares: {need}", need=need),
                _left(election.keys, given),
            )
            return Agenda(
                "decrypt",
                (wait,),
                session,
                Phrase("evote tally decrypt {directory} --share FILE", directory=directory),
            )
    if not logged and counted_beside(directory, election.manifest):
        wait = Wait("service", Phrase("the office's private folder, from a backup, to end the log"))
        minutes = Phrase("evote minutes {directory} --out FOLDER", directory=directory)
        return Agenda("write_minutes", (wait,), minutes, minutes)
    if ties := open_ties(directory, election):
        waits = [
            Wait(
                "lots",
                Phrase(
                    "lots between {lists} of {contest}",
                    lists=", ".join(one.subject.items),
                    contest=one.subject.contest,
                ),
            )
            for one in ties
        ]
        return Agenda("draw", tuple(waits), session, next_step(directory, ties[0]))
    return Agenda("count", (), session, Phrase("evote tally finish {directory}", directory=directory))


def _left(keys: KeyRecord, given: Collection[str]) -> tuple[str, ...]:
    missing = keys.still_needed(given)
    return tuple(
        one.id
        for group in keys.groups
        if group.id in missing
        for one in group.trustees
        if one.id not in given
    )


def _has_posted(directory: Path, trustee: str, wanted: Iterable[Sum]) -> bool:
    """Tell whether a trustee has posted a share of every sum, of this trustee and sum as far as one can see."""
    sums, folder = list(wanted), inbox_folder(directory, trustee)
    if not sums:  # not made yet: a share of any
        return any(map(_is_share, paths_in(folder, "[!.]*.json")))
    return all(_is_posted(folder / share_name(one.unit), trustee, one) for one in sums)


def _is_share(path: Path) -> bool:
    try:
        read_document(path, DecryptionShare)
    except REFUSALS:
        return False
    return True


def _is_posted(path: Path, trustee: str, total: Sum) -> bool:
    try:
        found = read_document(path, DecryptionShare)
    except REFUSALS:
        return False
    return (found.trustee, found.unit, found.election) == (trustee, total.unit, total.election)


def with_acts(directory: Path, standing: Agenda) -> Agenda:
    """Add the acts that were proposed and are not in force: who still signs them, or how they are put into force.

    No guided session leads through an amendment: the one that comes later would close the vote.

    Args:
        directory: The election folder.
        standing: Without acts.

    Spec: BOX-18, ACT-8
    """
    found = [_waiting_act(ActsFolder(directory), name) for name in ActsFolder(directory).proposed()]
    if not found or any(
        one.kind in ("key", "drill") for one in standing.waits
    ):  # those are of an earlier key
        return standing
    if Remarks(directory).is_begun():
        wait = Wait("remarks", Phrase("observations that were typed, and are not in the minutes yet"))
        found.insert(0, (wait, standing.session))
    waits, command = (*(wait for wait, _ in found), *standing.waits), found[0][1]
    step = _BEFORE_THAT.get(waits[0].kind) or _INTO_FORCE.get(ActsFolder(directory).proposed()[0], "amend")
    if any(map(amendment_number, ActsFolder(directory).proposed())):
        return Agenda(step, waits, command, command)
    return Agenda(step, waits, standing.session, command)


def _waiting_act(folder: ActsFolder, name: str) -> tuple[Wait, Phrase]:
    """Return what an act waits for, and the command that comes next."""
    election = folder.election_of(name)
    act, keys = folder.read_any(name), election.keys
    given = [*act.signers, *(one.id for one in keys.trustees if _has_signed(folder, name, one.id, act))]
    need, what = describe_need(keys, given), act_name(name)
    free = election.manifest.mode == "TEST" and bool(amendment_number(name)) and not given
    if need and not free:
        text = Phrase("signatures of {act}: {need}", act=what, need=need)
        command = Phrase("evote sign {directory} --share FILE", directory=folder.directory)
        return Wait("signatures", text, _left(keys, given)), command
    command = Phrase("evote {command} {directory}", command=office_command(name), directory=folder.directory)
    return Wait(
        "act", Phrase("{act}, to be put into force with: {command}", act=what, command=command)
    ), command


def _has_signed(folder: ActsFolder, name: str, trustee: str, act: SignedAct) -> bool:
    """Tell whether a trustee has posted a signature of this very act, as far as one can see."""
    try:
        found = folder.posted(name, trustee)
    except REFUSALS:
        return False
    return found is not None and found.act == act.signed_bytes()
