# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote status`: the election's state, what it is waiting for, and the next command."""

from __future__ import annotations

import time
from contextlib import suppress
from pathlib import Path
from typing import Any

import click

from evote._core.manifest.model import Election
from evote._core.manifest.timetable import PaperVoting
from evote._core.record import paths
from evote._core.record.amendments import CANCELLED
from evote._core.record.signed_acts import Closing, Opening
from evote.cli.hosted.address import Place, VoteUrl, locate, place_argument
from evote.cli.hosted.host import advise_hosting_without_key
from evote.cli.hosted.status import show_hosted_folder, show_status
from evote.cli.terminal.console import format_time, say, say_json, verify_not_a_record
from evote.cli.terminal.options import json_option
from evote.cli.terminal.prompts import say_mode, show_command, tell
from evote.errors import REFUSALS, ParameterError
from evote.office.box import locks
from evote.office.box.election_phase import Phase
from evote.office.box.service import BallotBox
from evote.office.ceremony.share_handover import unclaimed_share_files
from evote.office.election_facts import lacks_log_state
from evote.office.endings import read_abandonment
from evote.office.organiser_api import Office
from evote.office.setup.election_folder_creation import count_roll
from evote.office.status_and_next_step import Agenda
from evote.office.trustee_file_checks import read_share_availability
from evote.office.wizard.dealer_key_generation_steps import remind_of_handover
from evote.phrases import Phrase
from evote.storage.election.log_writer import open_log
from evote.storage.election.log_writer_state import STATE_FILE
from evote.storage.election.lost_ballots import read_lost_ballots
from evote.storage.election.manifest_draft_file import DRAFT_FILE, read_draft
from evote.storage.election.operations_journal import Journal, publish_events
from evote.storage.election.private_folder import private_folder
from evote.storage.election.purged_election import verify_not_purged
from evote.storage.election.record_folder import ElectionFolder, RecordFolder
from evote.storage.election.restore_marker import RESTRICTIONS, read_restored, restriction
from evote.storage.election.unsealed_key_record_reader import is_dealt_anew, is_key_dealt
from evote.storage.election.witness.quorum import count_cosignatures
from evote.storage.files import is_file
from evote.verify.claims.remaining_key_shares_check import Availability

_PHASE_TEXTS = {
    Phase.DRAFT: Phrase("The election is being set up; nothing is sealed yet."),
    Phase.SEALED: Phrase("The election is sealed; the vote is not open yet."),
    Phase.OPEN: Phrase("The vote is open."),
    Phase.GRACE: Phrase(
        "It is closing time: connected voters may still finish, and the committee can close."
    ),
    Phase.CLOSING: Phrase("The closing is waiting for the committee's signatures; no ballot is accepted."),
    Phase.CLOSED: Phrase("The vote is closed; the count is not finished."),
    Phase.CANCELLED: CANCELLED,
    Phase.TALLIED: Phrase("The count is finished; the record is complete."),
}
_AWAITING_PAPER = Phrase("Online voting is over; the count waits for the paper votes.")
_LABELS = {
    "contests": Phrase("contests"),
    "voters on the roll": Phrase("voters on the roll"),
    "key": Phrase("key"),
    "drill": Phrase("drill"),
    "opens": Phrase("opens"),
    "opened": Phrase("opened"),
    "closes": Phrase("closes"),
    "closed": Phrase("closed"),
    "sealed closing": Phrase("sealed closing time"),
    "station opens": Phrase("polling station opens"),
    "paper ends": Phrase("paper voting ends"),
    "paper count": Phrase("paper count"),
    "next publication": Phrase("next publication"),
    "witnesses": Phrase("witnesses"),
    "shares": Phrase("key shares"),
    "backup": Phrase("restored backup"),
    "loss of data": Phrase("loss of data"),
    "ballots kept": Phrase("ballots kept"),
    "ballots lost at least": Phrase("ballots lost at least"),
    "reason": Phrase("reason"),
    "abandoned": Phrase("abandoned by the organiser"),
    "suspended": Phrase("suspended"),
    "no candidates": Phrase("no candidates"),
}
"""JSON key -> display label."""


def _set_up_state(directory: Path, agenda: Agenda) -> dict[str, Any]:
    """Return the fields that `evote status` shows for an election that is not sealed yet."""
    draft = read_draft(directory)
    return {
        "phase": Phase.DRAFT.value,
        "mode": draft.mode,
        "contests": f"{len(draft.contests)}",
        **_without_candidates(draft),
        **({"voters on the roll": f"{count_roll(directory)}"} if ElectionFolder(directory).is_office else {}),
        "key": Phrase("dealt") if is_key_dealt(directory) else Phrase("not dealt"),
        "drill": Phrase("passed") if "drill" in agenda.done else Phrase("not held"),
    }


def _without_candidates(election: Election) -> dict[str, str]:
    """Return the `evote status` field that lists the contests without candidates; empty if there are none."""
    empty = [contest.id for contest in election.contests if not contest.has_candidates]
    return {"no candidates": ", ".join(empty)} if empty else {}


def _public_state(record: RecordFolder, phase: Phase) -> dict[str, Any]:
    """Return the fields of `evote status` that can be read from the published record alone."""
    public = record.election()
    return {
        "phase": phase.value,
        "mode": public.manifest.mode,
        "election": public.id.hex(),
        "opens": public.timetable.opens,
        **({"opened": record.read(paths.OPEN, Opening).time} if record.has(paths.OPEN) else {}),
        "closes": public.timetable.closes,
        **({"closed": record.read(paths.CLOSE, Closing).time} if record.has(paths.CLOSE) else {}),
    }


def _sealed_state(box: BallotBox, directory: Path) -> dict[str, Any]:
    """Return the fields that `evote status` shows for a sealed election, including those from the ballot box."""
    public, phase, record = box.public, box.phase, ElectionFolder(directory).record
    manifest = public.manifest
    state = _public_state(record, phase) | {"turnout": box.turnout()} | _without_candidates(manifest)
    if paper := public.in_force.paper:
        state |= _paper_state(directory, paper)
    if phase == Phase.SEALED and is_dealt_anew(directory, public.keys):
        state["shares"] = Phrase("a new key was dealt after sealing; the sealed one cannot be used to count")
    elif phase != Phase.TALLIED:
        state["shares"] = _shares_in_words(read_share_availability(directory)[1])
    if abandonment := read_abandonment(directory):
        state["abandoned"] = abandonment.reason
    if suspended := [contest.id for contest in manifest.contests if public.is_suspended(contest.id)]:
        state["suspended"] = ", ".join(suspended)
    if public.timetable.closes != manifest.timetable.closes:
        state["sealed closing"] = manifest.timetable.closes
    coming = [due for due in public.publication_times if due > time.time()]
    if phase == Phase.OPEN and coming:
        state["next publication"] = min(*coming, public.timetable.grace_ends)
    closed = phase == Phase.CLOSED and record.has(paths.CLOSING_CHECKPOINT)
    if closed and manifest.witness_quorum:
        state["witnesses"] = count_cosignatures(record, manifest, paths.CLOSING_CHECKPOINT).phrase
    return state


def _paper_state(directory: Path, paper: PaperVoting) -> dict[str, Any]:
    """Return the fields of `evote status` for the hours and the count of the paper vote."""
    count = Office(directory).paper_status()
    settled = Phrase("in force") if count.acts else Phrase("not entered")
    return {
        **({"station opens": paper.opens} if "station" in paper.channels else {}),
        "paper ends": paper.ends,
        "paper count": Phrase("proposed, not yet in force") if count.proposed else settled,
    }


def _shares_in_words(shares: Availability) -> Phrase:
    """Describe whether enough key shares remain to decrypt the result, according to the trustees' signed statements."""
    if not shares.possible:
        return Phrase("no lawful quorum is left: the count is no longer possible")
    shown = [trustee for trustee in shares.checked if trustee not in shares.destroyed]
    return Phrase(
        "the count is possible; {number} share checked since sealing",
        "the count is possible; {number} shares checked since sealing",
        len(shown),
    )


@click.command()
@place_argument
@json_option
def status(directory: Place, *, as_json: bool) -> None:
    """Show where the election stands, what it is waiting for, and what to type next.

    For a vote in a database, give its URL or its hosted folder, and set EVOTE_DATABASE and EVOTE_KEY as on the site.

    Example: evote status election
    """
    if isinstance(directory, VoteUrl):
        show_status(directory, as_json=as_json)
    elif isinstance(url := locate(directory), VoteUrl):
        show_hosted_folder(directory, url, as_json=as_json)
    else:
        _show_folder(directory, as_json=as_json)


def _show_folder(directory: Path, *, as_json: bool) -> None:
    verify_not_a_record(directory)
    verify_not_purged(directory)
    if not is_file(directory / DRAFT_FILE):
        raise ParameterError(
            "{directory} is not an election folder; create one with: evote new {directory}",
            directory=directory,
        )
    folder = ElectionFolder(directory)
    _recover_log(folder)
    office = Office.open(directory)
    agenda, key_notice = office.agenda(), office.key_notice()
    state = _state(folder, agenda)
    left = unclaimed_share_files(directory)
    if as_json:
        state |= {"handover": [file.header.trustee for file in left.values()]} if left else {}
        if key_notice:
            state["key notice"] = str(key_notice)
        waits = [{"kind": wait.kind, "missing": wait.missing} for wait in agenda.waits]
        commands = {"next": str(agenda.command), "session": str(agenda.session or agenda.command)}
        say_json({**state, "waits": waits, **commands})
    else:
        _say_state(state, agenda)
        if key_notice:
            tell(key_notice)
            if folder.is_office and agenda.phase in (Phase.DRAFT, Phase.SEALED):
                tell("The next steps below keep this key. To replace it first:")
                show_command(
                    Phrase("evote ceremony deal {directory} --out SHARES --again", directory=directory)
                )
        remind_of_handover(left)
        _say_agenda(agenda, state, directory)
        advise_hosting_without_key(directory)


def _state(folder: ElectionFolder[Path], agenda: Agenda) -> dict[str, Any]:
    """Return the fields that `evote status` shows in the election's phase, first publishing any due ballots."""
    if agenda.phase == Phase.DRAFT:
        return _set_up_state(folder.path, agenda)
    if agenda.phase == Phase.CANCELLED and (act := folder.election().cancellation):  # the stores may be lost
        return _public_state(folder.record, agenda.phase) | {"reason": act.reason}
    if (imposed := restriction(folder.path)) and (restored := read_restored(folder.path)):
        event = "loss of data" if restored.cause else "backup"
        kept = {"restriction": imposed, event: restored.backup_time, "ballots kept": f"{restored.ballots}"}
        if lost := read_lost_ballots(folder.private):
            kept["ballots lost at least"] = f"{lost}"
        return _public_state(folder.record, agenda.phase) | kept
    if lacks_log_state(folder):
        return _public_state(folder.record, agenda.phase)
    with BallotBox.open(folder.path) as box:
        box.publish()  # any ballots that are due
        return _sealed_state(box, folder.path)


def _recover_log(folder: ElectionFolder) -> None:
    """Finish any write to the log that a crash interrupted, since the record may be copied and verified next."""
    if folder.is_office and is_file(private_folder(folder.path) / STATE_FILE):
        with suppress(*REFUSALS), locks.sequencer_lock(folder.private), open_log(folder.path) as log:
            publish_events(folder.record, Journal(folder.private), log)


def _say_state(state: dict[str, Any], agenda: Agenda) -> None:
    say_mode(state["mode"])
    phase = _AWAITING_PAPER if agenda.step == "enter_paper" else _PHASE_TEXTS[Phase(state["phase"])]
    tell(RESTRICTIONS.get(state.get("restriction", "")) or phase)
    for name, value in state.items():
        if name == "opens" and "opened" in state:
            continue
        if name == "closes" and ("closed" in state or "reason" in state):
            continue
        if name == "turnout":
            _say_turnout(value, state.get("no candidates", "").split(", "), online="paper ends" in state)
        elif name in _LABELS:
            _say_row(_LABELS[name], format_time(value) if isinstance(value, int) else value)


def _say_agenda(agenda: Agenda, state: dict[str, Any], directory: Path) -> None:
    for wait in agenda.waits:
        tell("Still missing: {what}", what=wait.text)
    if agenda.step == "continue_vote":
        tell("Officers must repeat the corrections and revocations made since the backup.")
        tell(
            "If voters need more time to vote again, first run: evote amend hours {directory} --closes HOUR "
            '--reason "why"'
            if time.time() < state["closes"]
            else "The closing time has passed, so nobody can vote again. Continue only to count the ballots that were "
            'kept; otherwise run: evote cancel {directory} --reason "why"',
            directory=directory,
        )
    voting = agenda.step == "vote"
    tell("At the closing ({time}):", time=format_time(state["closes"])) if voting else tell("Next:")
    if agenda.session and agenda.session is not agenda.command:
        show_command(agenda.session)
        tell("Until then:" if voting else "or, step by step:")
    show_command(agenda.command)


def _say_turnout(turnout: dict[str, int], empty: list[str], *, online: bool) -> None:
    for contest, count in turnout.items():
        if count:
            _say_row(
                Phrase("online turnout {contest}" if online else "turnout {contest}", contest=contest), count
            )
    if silent := sum(not count for contest, count in turnout.items() if contest not in empty):
        _say_row(
            Phrase("no online votes" if online else "no votes yet"),
            Phrase("{number} contest", "{number} contests", silent),
        )


def _say_row(name: Phrase, value: object) -> None:
    say("{name:>30}  {value}", name=name, value=value)
