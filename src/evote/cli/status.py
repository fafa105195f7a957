# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote status`: where the election is, in words, what waits, and exactly what to type next."""

from __future__ import annotations

import time
from contextlib import suppress
from pathlib import Path
from typing import Any

import click

from evote.board.cosigned import count_cosignatures
from evote.board.journal import Journal, publish_events
from evote.board.log_state import LOG_KEY, STATE_FILE
from evote.board.record_folder import ElectionFolder, RecordFolder
from evote.board.tiles import CHECKPOINT
from evote.board.writer import LogWriter
from evote.box import BallotBox, Phase, locks
from evote.cli.sessions.dealing import remind_of_handover
from evote.cli.terminal.console import moment, say, say_json, spoken_text, verify_is_no_record
from evote.cli.terminal.dialogue import say_mode, show_command, tell
from evote.cli.terminal.options import folder_argument, json_option
from evote.crypto.notes import NoteSigner
from evote.disk import is_file
from evote.errors import REFUSALS, ParameterError, StateError
from evote.keys.ceremony import is_dealt_anew, is_drilled, is_key_dealt, read_keys
from evote.keys.handover import not_handed_over
from evote.manifest.draft import DRAFT_FILE, read_draft
from evote.office.agenda import (
    Agenda,
    standing_of_set_up,
    standing_of_vote,
    standing_without_service,
    with_acts,
)
from evote.office.posted import read_statements
from evote.office.setup import count_roll
from evote.phrases import Phrase
from evote.record import layout
from evote.record.acts import Closing
from evote.record.election import PublicElection
from evote.verify.claims.availability import Availability

_WORDS = {
    Phase.DRAFT: Phrase("The election is being set up; nothing is sealed yet."),
    Phase.SEALED: Phrase("The election is sealed; the vote is not open yet."),
    Phase.OPEN: Phrase("The vote is open."),
    Phase.GRACE: Phrase(
        "The closing hour has come: who was connected may still finish, and the bureau can close."
    ),
    Phase.CLOSING: Phrase("The closing waits for the bureau's signatures; no ballot is taken."),
    Phase.CLOSED: Phrase("The vote is closed; the count is not finished."),
    Phase.TALLIED: Phrase("The count is finished; the record is complete."),
}
_NAMES = {
    "contests": Phrase("contests"),
    "voters on the roll": Phrase("voters on the roll"),
    "key": Phrase("key"),
    "drill": Phrase("drill"),
    "opens": Phrase("opens"),
    "closes": Phrase("closes"),
    "closed": Phrase("closed"),
    "sealed closing": Phrase("closing that was sealed"),
    "next publication": Phrase("next publication"),
    "witnesses": Phrase("witnesses"),
    "shares": Phrase("key shares"),
    "suspended": Phrase("suspended"),
}
"""Facts that `evote status` says, as JSON names them -> for people."""


def _set_up_state(directory: Path) -> tuple[dict[str, Any], Agenda]:
    """Say what of the set-up is done; a manifest that breaks a rule is refused."""
    draft, standing = read_draft(directory), standing_of_set_up(directory)
    key = is_key_dealt(directory)
    drill = key and is_drilled(directory, read_keys(directory))
    state = {
        "phase": Phase.DRAFT.value,
        "mode": draft.mode,
        "contests": f"{len(draft.contests)}",
        **({"voters on the roll": f"{count_roll(directory)}"} if ElectionFolder(directory).is_office else {}),
        "key": Phrase("dealt") if key else Phrase("not dealt"),
        "drill": Phrase("passed") if drill else Phrase("not held"),
    }
    return state, standing


def _sealed_state(box: BallotBox, directory: Path) -> tuple[dict[str, Any], Agenda]:
    """Say what has come of a sealed election."""
    public, phase, record = box.public, box.phase, ElectionFolder(directory).record
    manifest = public.manifest
    state: dict[str, Any] = {
        "phase": phase.value,
        "mode": manifest.mode,
        "election": public.id.hex(),
        "opens": public.timetable.opens,
        **_closing_hours(public, record),
        "turnout": box.turnout(),
    }
    if phase == Phase.SEALED and is_dealt_anew(directory, public.keys):
        state["shares"] = Phrase(
            "a new key was dealt after the sealing; with the sealed one nothing is counted"
        )
    elif phase != Phase.TALLIED:
        state["shares"] = _shares_in_words(read_statements(directory)[1])
    if suspended := [one.id for one in manifest.contests if public.is_suspended(one.id)]:
        state["suspended"] = ", ".join(suspended)
    if public.timetable.closes != manifest.timetable.closes:
        state["sealed closing"] = manifest.timetable.closes
    coming = [one for one in public.publication_times if one > time.time()]
    if phase == Phase.OPEN and coming:
        state["next publication"] = min(coming)
    closed = phase == Phase.CLOSED and record.has(layout.CLOSING_CHECKPOINT)
    if closed and manifest.witness_quorum:
        state["witnesses"] = count_cosignatures(record, manifest, layout.CLOSING_CHECKPOINT).phrase
    return state, standing_of_vote(directory, public, phase)


def _closing_hours(public: PublicElection, record: RecordFolder) -> dict[str, int]:
    """Return when the vote closes, and when it was closed."""
    closed = {"closed": record.read(layout.CLOSE, Closing).time} if record.has(layout.CLOSE) else {}
    return {"closes": public.timetable.closes, **closed}


def _state_without_service(directory: Path) -> tuple[dict[str, Any], Agenda]:
    """Say what the record alone shows, where the server is lost, or on a trustee's copy."""
    record = ElectionFolder(directory).record
    public = record.election()
    acts = ((layout.END, Phase.TALLIED), (layout.CLOSE, Phase.CLOSED), (layout.OPEN, Phase.OPEN))
    phase = next((phase for name, phase in acts if record.has(name)), Phase.SEALED)
    state: dict[str, Any] = {
        "phase": phase.value,
        "mode": public.manifest.mode,
        "election": public.id.hex(),
        "opens": public.timetable.opens,
        **_closing_hours(public, record),
    }
    return state, standing_without_service(directory, public)


def _shares_in_words(shares: Availability) -> Phrase:
    """Say whether the count is still possible, by what the trustees have signed of their shares."""
    if not shares.possible:
        return Phrase("no lawful quorum is left: the count is not possible any more")
    shown = [one for one in shares.checked if one not in shares.destroyed]
    return Phrase(
        "the count is possible; {number} share shown to open since the sealing",
        "the count is possible; {number} shares shown to open since the sealing",
        len(shown),
    )


@click.command()
@folder_argument
@json_option
def status(directory: Path, *, as_json: bool) -> None:
    """Say where the election is, what it waits for, and what to type next.

    Example: evote status election
    """
    verify_is_no_record(directory)
    if not is_file(directory / DRAFT_FILE):
        raise ParameterError(
            "{directory} is not an election folder; make one with: evote new {directory}", directory=directory
        )
    state, standing = _state(directory)
    standing = with_acts(directory, standing)
    left = not_handed_over(directory)
    if as_json:
        state |= {"handover": [file.header.trustee for file in left.values()]} if left else {}
        waits = [{"kind": one.kind, "missing": one.missing} for one in standing.waits]
        say_json({**state, "waits": waits, "next": str(standing.command), "session": str(standing.session)})
    else:
        _say_state(state)
        remind_of_handover(left)
        _say_standing(standing)


def _state(directory: Path) -> tuple[dict[str, Any], Agenda]:
    begun = ElectionFolder(directory).record.has(CHECKPOINT)
    if begun and not is_file(ElectionFolder(directory).private / STATE_FILE):
        return _state_without_service(directory)
    if not ElectionFolder(directory).is_office:
        return _set_up_state(directory)
    _settle(ElectionFolder(directory).private, ElectionFolder(directory).record)
    try:
        with BallotBox.open(directory) as box:
            if box.phase != Phase.DRAFT:
                box.publish()  # what is due
                return _sealed_state(box, directory)
    except StateError as error:
        if error.check != "ACT-1":
            raise
    return _set_up_state(directory)  # nothing is sealed, or a sealing was interrupted


def _settle(private: Path, record: RecordFolder) -> None:
    """Let the log remove what a crash left beside it: the record is copied and verified next."""
    with suppress(*REFUSALS):
        signer = NoteSigner.load(private / LOG_KEY)
        with locks.sequencing(private), LogWriter(record.path, private, signer) as log:
            publish_events(record, Journal(private), log)


def _say_state(state: dict[str, Any]) -> None:
    say_mode(state["mode"])
    tell(_WORDS[Phase(state["phase"])])
    for name, value in state.items():
        if name == "closes" and "closed" in state:
            continue
        if name == "turnout":
            _say_turnout(value)
        elif name in _NAMES:
            _say_fact(_NAMES[name], moment(value) if isinstance(value, int) else value)


def _say_standing(standing: Agenda) -> None:
    for one in standing.waits:
        tell("Still missing: {what}", what=one.text)
    tell("At the closing ({time}):", time=moment(standing.closes)) if standing.closes else tell("Next:")
    show_command(standing.session)
    if spoken_text(standing.command) != spoken_text(standing.session):
        tell("Until then:") if standing.closes else tell("or, step by step:")
        show_command(standing.command)


def _say_turnout(turnout: dict[str, int]) -> None:
    for contest, count in turnout.items():
        if count:
            _say_fact(Phrase("turnout {contest}", contest=contest), count)
    if silent := sum(not count for count in turnout.values()):
        _say_fact(Phrase("no vote yet"), Phrase("{number} contest", "{number} contests", silent))


def _say_fact(name: Phrase, value: object) -> None:
    say("{name:>30}  {value}", name=name, value=value)
