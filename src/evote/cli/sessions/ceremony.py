# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote ceremony DIR`: the set-up of an election as a guided session, from the lists to the open vote.

Where the session is follows from the folder alone, so it goes on after any interruption.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path

from evote.board import Phase
from evote.board.record_folder import ElectionFolder
from evote.box.phase import log_phase
from evote.cli.sessions.carrying import STICK, carry
from evote.cli.sessions.dealing import (
    deal_guided,
    hand_over_guided,
    key_here,
    remind_of_handover,
    say_fingerprint,
)
from evote.cli.sessions.drawing import corrections, hold_drawings
from evote.cli.sessions.guide import LATER, GuidedStep, Leave, attempt, leave, require_terminal, run_session
from evote.cli.sessions.sealing import Sealing, say_end_of_ceremony
from evote.cli.sessions.trustee import hold_trustee_session
from evote.cli.terminal.console import waiting
from evote.cli.terminal.describing import describe_draft, tell_doubts
from evote.cli.terminal.dialogue import Way, ask_path, choose, confirm, offer, tell
from evote.cli.terminal.people import Overtaken, Visitors, everybody, named, quorum_in_words
from evote.errors import FaultyTrustee, ProtocolError
from evote.files import read_bounded
from evote.keys.ceremony import (
    forget_drill_shares,
    hold_drill,
    is_drilled,
    read_keys,
    read_verified_keys,
    take_part_in_drill,
)
from evote.keys.drill_progress import DrillProgress, Place, read_drill_progress
from evote.keys.handover import common_folders, not_handed_over
from evote.keys.holders import changed_holders
from evote.manifest import Draft
from evote.manifest.candidates import namesakes
from evote.manifest.draft import DRAFT_FILE, odd_hours, read_draft
from evote.manifest.rules import undrawn
from evote.office.lists import lists_to_draw
from evote.office.roll_import import MAX_ROLL_BYTES
from evote.office.setup import count_roll, import_roll
from evote.phrases import Phrase
from evote.record.key_share import KeyShare
from evote.record.keys import KeyRecord, TrusteeRecord
from evote.record.quorum import names_at
from evote.tally.draws import DrawingTable


def hold_ceremony(directory: Path, actor: str) -> None:
    """Hold the session that is due in this folder.

    Args:
        directory: The office's election folder, or a trustee's copy.
        actor: Who does it, for the log of operations; published.

    Raises:
        StateError: There is no election folder here (BOX-12).
        Refusal: There is no terminal.
    """
    read_draft(directory)
    if not ElectionFolder(directory).is_office:
        hold_trustee_session(directory, Phrase("evote ceremony {directory}", directory=directory))
        return
    require_terminal(
        Phrase("evote roll import {directory} FILE", directory=directory),
        Phrase("evote ceremony deal {directory} --out SHARES --codes FILE", directory=directory),
        Phrase("evote ceremony check {directory} --share FILE --code-file FILE", directory=directory),
        Phrase("evote ceremony drill {directory}", directory=directory),
        Phrase("evote seal {directory}", directory=directory),
        Phrase("evote open {directory}", directory=directory),
    )
    CeremonySession(directory, actor).run()


@dataclass(slots=True)
class CeremonySession:
    """What the session knows besides the folder: what was looked at, and where share files are."""

    directory: Path
    actor: str
    looked_at: bool = False
    handing_over: bool = True
    sealing: Sealing = field(init=False)
    visitors: Visitors = field(default_factory=Visitors)

    def __post_init__(self) -> None:
        self.sealing = Sealing(self.directory, self.actor, self.visitors, self._changes)

    @property
    def command(self) -> Phrase:
        """What to type to go on."""
        return Phrase("evote ceremony {directory}", directory=self.directory)

    def run(self) -> None:
        """Lead through all that is not done."""
        run_session(self.command, read_draft(self.directory).mode, self.plan)
        remind_of_handover(not_handed_over(self.directory))
        say_end_of_ceremony(self.directory)

    def plan(self) -> Sequence[GuidedStep]:
        """Return the steps as the folder stands now."""
        if log_phase(ElectionFolder(self.directory).private) not in (Phase.EMPTY, Phase.SEALED):
            return ()
        draft, keys = read_draft(self.directory), key_here(self.directory)
        progress = None
        if keys and not changed_holders(keys, draft):
            progress = read_drill_progress(self.directory, read_verified_keys(self.directory, draft))
        drilled = progress is not None and is_drilled(self.directory, progress.keys)
        return (
            self._look(draft, done=self.looked_at or progress is not None),
            self._roll(draft),
            *((self._order(draft),) if draft.mode == "REAL" else ()),
            self._deal(draft, keys, done=progress is not None),
            *((self._hand_over(draft),) if common_folders(self.directory) else ()),
            self._contribute(draft, progress, done=drilled),
            self._post(draft, progress, done=drilled),
            *self.sealing.steps(draft),
        )

    def _look(self, draft: Draft, *, done: bool) -> GuidedStep:
        def look() -> None:
            describe_draft(draft)
            tell_doubts([*odd_hours(self.directory), *namesakes(draft.contests)])
            if not confirm("Is all of this right?"):
                tell("Correct {path} with a text editor, then go on.", path=self.directory / DRAFT_FILE)
                raise Leave
            self.looked_at = True

        return GuidedStep(
            title=Phrase("The election as it is set up"),
            does=Phrase(
                "Everybody reads what will be sealed: contests, lists, hours, bureau and quorum. What is wrong here is "
                "corrected now; later it costs a new ceremony."
            ),
            present=everybody(draft.policy),
            done=done,
            perform=look,
            help=Phrase("Compare with the decision that organises the election."),
        )

    def _changes(self, draft: Draft) -> list[Way]:
        """Return what the bureau can still change before it seals."""
        return [
            (Phrase("Import another electoral roll"), self._import_roll),
            (_NEW_KEY, partial(self._deal_anew, draft, read_keys(self.directory))),
            *corrections(self.directory, [one.subject for one in draft.drawings], self.actor),
        ]

    def _import_roll(self) -> None:
        path = ask_path("File of the electoral roll (CSV or .xlsx):")
        counted = import_roll(self.directory, read_bounded(path, MAX_ROLL_BYTES), actor=self.actor)
        tell("On the roll: {voters}, {ballots} to cast.",
             voters=Phrase("{number} voter", "{number} voters", counted.voters),
             ballots=Phrase("{number} ballot", "{number} ballots", counted.entitlements))  # fmt: skip

    def _roll(self, draft: Draft) -> GuidedStep:
        return GuidedStep(
            title=Phrase("The electoral roll"),
            does=Phrase(
                "The roll is read from a spreadsheet with the columns voter_id, name, contests. If a line is wrong "
                "it is named, and nothing is taken."
            ),
            present=everybody(draft.policy),
            done=count_roll(self.directory) > 0,
            perform=self._import_roll,
            help=Phrase(
                "Is the file there, and its name right? Lines that are named are corrected in the file. A roll begins "
                "like this, with the contests in which each person votes:\n"
                "    voter_id,name,contests\n"
                "    1001,Ada Martin,{contests}",
                contests=_entries_like(draft),
            ),
        )

    def _order(self, draft: Draft) -> GuidedStep:
        waiting = undrawn(draft)

        def draw() -> None:
            subjects = lists_to_draw(self.directory, [one.id for one in waiting])
            hold_drawings(self.directory, [DrawingTable(self.directory, one) for one in subjects])

        return GuidedStep(
            title=Phrase("The order of the lists is drawn by lot"),
            does=Phrase(
                "On every ballot the lists stand in an order that is drawn by lot, before everybody. Each participant "
                "types secret words; the order follows from all of them together, and anybody can check it later."
            ),
            present=everybody(draft.policy),
            missing=", ".join(one.title for one in waiting),
            done=not waiting,
            perform=draw,
            help=Phrase(
                "A drawing that was interrupted goes on where it was. It can also be made from a hat."
            ),
        )

    def _deal(self, draft: Draft, keys: KeyRecord | None, *, done: bool) -> GuidedStep:
        def deal() -> None:
            if keys is None:
                deal_guided(self.directory, draft, self.visitors, self.actor, None)
                return
            tell("{change} Every holder needs a share of a new key.", change=changed_holders(keys, draft))
            restored = Phrase("That was a mistake, and manifest.json is restored: look again")
            anew = partial(self._deal_anew, draft, keys)
            offer("What now?", [(Phrase("Deal a new key"), anew), (restored, lambda: None), (LATER, leave)])

        return GuidedStep(
            title=Phrase("The key is made and handed out"),
            does=Phrase(
                "This machine makes the key of the election, splits it among the holders, and forgets it. It has no "
                "network. Each holder chooses an activation code and leaves with a share file of their own. To open "
                "the box will take: {quorum}.",
                quorum=quorum_in_words(draft.policy),
            ),
            present=everybody(draft.policy),
            done=done,
            perform=deal,
            help=Phrase("A deal that was interrupted is void; the next one makes a new key and new shares."),
        )

    def _hand_over(self, draft: Draft) -> GuidedStep:
        def hand_over() -> None:
            self.handing_over = hand_over_guided(self.directory, draft, self.visitors)

        left = not_handed_over(self.directory)
        return GuidedStep(
            title=Phrase("Each holder takes their share"),
            does=Phrase(
                "The share files lie in one folder, where one person could copy or lose them all. Each goes to a USB "
                "stick of its holder, and is then overwritten in that folder."
            ),
            present=everybody(draft.policy),
            missing=", ".join(file.header.name for file in left.values()),
            done=not (left and self.handing_over),
            perform=hand_over,
            help=Phrase("Take another stick, or name another folder that can be written."),
        )

    def _contribute(self, draft: Draft, progress: DrillProgress | None, *, done: bool) -> GuidedStep:
        missing = progress.without_contribution if progress else ()
        return GuidedStep(
            title=Phrase("Each share is checked: first round"),
            does=Phrase(
                "Each holder opens their share once. It is compared with the key, and gives a random number for the "
                "drill, in which the key is shown to open before anybody votes. A share that is missing or faulty is "
                "found now."
            ),
            present=everybody(draft.policy),
            missing=names_at(progress.keys, missing) if progress and missing else "",
            done=done or (progress is not None and not missing),
            perform=lambda: self._round(draft, missing),
            help=_HELP_SHARES,
        )

    def _post(self, draft: Draft, progress: DrillProgress | None, *, done: bool) -> GuidedStep:
        missing = progress.without_shares if progress else ()

        def perform() -> None:
            if missing:
                self._round(draft, missing)
            else:
                self._open_drill(draft)

        return GuidedStep(
            title=Phrase("Each share is checked: second round, and the drill"),
            does=Phrase(
                "Each holder opens their share once more, for the drill: with every quorum that may be needed, the key "
                "opens numbers that nobody chose. After this it is known that the box will open."
            ),
            present=everybody(draft.policy),
            missing=names_at(progress.keys, missing) if progress and missing else "",
            done=done,
            perform=perform,
            help=_HELP_SHARES,
        )

    def _round(self, draft: Draft, missing: Sequence[Place]) -> None:
        """Let one of those whose turn it is come to this machine, or bring a stick, or deal anew."""
        keys = read_verified_keys(self.directory, draft)
        due = [one for one in keys.trustees if _place(keys, one) in set(missing)]
        spare = [one for one in keys.trustees if one.role == "substitute" and one not in due]
        visit = partial(attempt, help_text=_HELP_SHARES, other=_OTHER)
        here, to_check = (
            Phrase("{who}, at this machine"),
            Phrase("{who}, at this machine: only to check the share"),
        )
        ways: list[Way] = [
            *(
                (here.filled(who=named(one)), partial(visit, partial(self._take_part, keys, one)))
                for one in due
            ),
            *(
                (to_check.filled(who=named(one)), partial(visit, partial(self._open_share, keys, one)))
                for one in spare
            ),
            (STICK, partial(visit, partial(carry, self.directory, _TRUSTEES_COMMAND))),
            (_NEW_KEY, partial(self._deal_anew, draft, keys)),
            (Phrase("A holder is absent"), partial(tell, _ABSENT)),
            (LATER, leave),
        ]
        try:
            offer("Who is next?", ways)
        except Overtaken:
            tell("Another window has dealt a key meanwhile; the session goes on with that one.")
            self.visitors.places.clear()

    def _take_part(self, keys: KeyRecord, trustee: TrusteeRecord) -> None:
        share = self._open_share(keys, trustee)
        with waiting("Working with the share"):
            contributed, posted = take_part_in_drill(
                self.directory, keys, share, read_drill_progress(self.directory, keys)
            )
        if contributed:
            tell("{who} has contributed to the drill.", who=named(trustee))
        if posted:
            tell("{who} has posted the shares of the drill.", who=named(trustee))

    def _open_share(self, keys: KeyRecord, trustee: TrusteeRecord) -> KeyShare:
        def verify_same_key() -> None:
            if read_keys(self.directory) != keys:
                raise Overtaken

        return self.visitors.open_share(keys, trustee, verify_same_key)

    def _open_drill(self, draft: Draft) -> None:
        keys = read_verified_keys(self.directory, draft)
        try:
            with waiting("Opening the drill with every required quorum"):
                hold_drill(self.directory, keys, actor=self.actor)
        except ProtocolError as error:
            self._mend(draft, keys, error)
            return
        tell("The key opens with every required quorum.")
        say_fingerprint(keys)

    def _mend(self, draft: Draft, keys: KeyRecord, error: ProtocolError) -> None:
        """Ask what becomes of a drill that failed: a share is made again, or there is a new deal on the spot."""
        tell("The drill failed: {reason}", reason=error)
        anew = Phrase("Deal a new key")
        again = Phrase("The holder named makes the shares of the drill again")
        ways = [anew, *((again,) if isinstance(error, FaultyTrustee) else ()), LATER]
        chosen = ways[choose("What now?", ways)]
        if chosen is anew:
            self._deal_anew(draft, keys)
        elif chosen is again:
            forget_drill_shares(self.directory, keys, error.subject)
        else:
            raise Leave

    def _deal_anew(self, draft: Draft, keys: KeyRecord) -> None:
        if confirm("Deal a new key? All share files of the old one become useless."):
            self.looked_at = True
            deal_guided(self.directory, draft, self.visitors, self.actor, keys)


_TRUSTEES_COMMAND = Phrase("evote ceremony FOLDER")
_NEW_KEY = Phrase("A share or a code is lost or faulty: deal a new key")
_ABSENT = Phrase(
    "Every share must take part in the drill. The substitute can act for an absent holder, or a USB stick can bring "
    "the files to them. Else replace the holder in manifest.json: this session then offers a new key."
)
_OTHER = Phrase("Another trustee first")
_HELP_SHARES = Phrase(
    "Is the USB stick plugged in, and is it this trustee's own? A code is typed exactly as it was chosen: look at Caps "
    "Lock and at the keyboard's layout. A share or code that stays lost is no harm now: deal a new key."
)


def _entries_like(draft: Draft) -> str:
    """Write the third column of a roll for somebody with two votes."""
    return ";".join(
        f"{one.id}:{one.sections[0].id}" if len(one.sections) > 1 else one.id for one in draft.contests[:2]
    )


def _place(keys: KeyRecord, trustee: TrusteeRecord) -> Place:
    position, _ = keys.trustee(trustee.id)
    return position.group, position.member
