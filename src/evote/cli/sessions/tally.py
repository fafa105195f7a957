# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote tally DIR`: from the closing to the verified result as a guided session.

Where the session is follows from the folder alone, so it goes on after any interruption.
"""

from __future__ import annotations

import time
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path

from evote.board import Phase as LogPhase
from evote.board.cosigned import count_cosignatures
from evote.board.record_folder import ElectionFolder, RecordFolder
from evote.box import BallotBox
from evote.box.phase import log_phase
from evote.cli.sessions.carrying import STICK, carry
from evote.cli.sessions.guide import LATER, GuidedStep, Leave, attempt, require_terminal, run_session
from evote.cli.sessions.outcome import Counted
from evote.cli.sessions.signing import HELP_SHARES, OTHER, with_signatures
from evote.cli.sessions.trustee import hold_trustee_session
from evote.cli.terminal.console import moment, progress_bar, waiting
from evote.cli.terminal.dialogue import BACK, choose, confirm, read_aloud, show_command, tell
from evote.cli.terminal.people import Visitors, everybody, named
from evote.disk import is_folder
from evote.errors import StateError
from evote.phrases import Phrase
from evote.record import layout
from evote.record.election import PublicElection
from evote.record.keys import TrusteeRecord
from evote.record.quorum import describe_need, describe_replacements, is_wanted
from evote.tally.memory import ServedElections
from evote.tally.posted_shares import trustees_with_right_shares
from evote.tally.session import post_decryption_shares, start_tally
from evote.verify import VerifiedClosing
from evote.verify.local import local_engine, trusting_means
from evote.verify.sums import needs_opening


def hold_tally(directory: Path, actor: str) -> None:
    """Hold the session that is due in this folder.

    Args:
        directory: The office's election folder, or a trustee's copy.
        actor: Who does it, for the log of operations; published.

    Raises:
        StateError: Nothing is sealed here, or the vote was not opened (ACT-1, ACT-3).
        Refusal: There is no terminal.
    """
    require_terminal(
        Phrase("evote close {directory}", directory=directory),
        Phrase("evote tally start {directory}", directory=directory),
        Phrase("evote tally decrypt {directory} --share FILE --code-file FILE", directory=directory),
        Phrase("evote tally finish {directory}", directory=directory),
        Phrase("evote sign {directory} --share FILE --code-file FILE", directory=directory),
    )
    if not ElectionFolder(directory).is_office:
        hold_trustee_session(directory, Phrase("evote tally {directory}", directory=directory))
        return
    election = ElectionFolder(directory).election()
    if log_phase(ElectionFolder(directory).private) in (LogPhase.EMPTY, LogPhase.SEALED):
        raise StateError(
            "The vote was not opened yet; first: evote ceremony {directory}",
            directory=directory,
            check="ACT-3",
        )
    TallySession(directory, actor, election).run()


@dataclass(slots=True)
class TallySession:
    """What the session knows besides the folder: what was verified here, and how the trustees work.

    Attributes:
        directory: The election folder.
        actor: Who does it, for the log of operations.
        election: From the record.
        closing: Verified in this session.
        common: Whether the bureau has chosen this machine as a common machine.
        lost: Trustees whose share or code was said to be lost.
    """

    directory: Path
    actor: str
    election: PublicElection
    closing: VerifiedClosing | None = None
    common: bool = False
    lost: set[str] = field(default_factory=set)
    visitors: Visitors = field(default_factory=Visitors)
    counted: Counted = field(init=False)

    def __post_init__(self) -> None:
        self.counted = Counted(self.directory, self.actor, self.election, self.visitors)

    def run(self) -> None:
        """Lead through all that is not done."""
        command = Phrase("evote tally {directory}", directory=self.directory)
        run_session(command, self.election.manifest.mode, self.plan)
        self.counted.say_end()

    @property
    def record(self) -> RecordFolder:
        """The record."""
        return ElectionFolder(self.directory).record

    def plan(self) -> Sequence[GuidedStep]:
        """Return the steps as the folder stands now."""
        return (
            self._close(),
            *((self._ask_witnesses(),) if self.election.manifest.witness_quorum else ()),
            self._start(),
            self._decrypt(),
            *self.counted.steps(),
        )

    def _close(self) -> GuidedStep:
        def close() -> None:
            early = self.election.manifest.mode == "TEST" and time.time() < self.election.timetable.closes
            if early and not confirm("The sealed hour has not come (mode TEST). Close the vote for good?"):
                raise Leave
            with_signatures(self.directory, self.visitors, self._close_vote)

        closed = log_phase(ElectionFolder(self.directory).private) in (LogPhase.CLOSED, LogPhase.ENDED)
        return GuidedStep(
            title=Phrase("The closing of the vote"),
            does=Phrase(
                "The box takes no more ballots. Every ballot is published, and in every counting unit there must be as "
                "many ballots as attendance marks. The sealed hour is {time}.",
                time=moment(self.election.timetable.closes),
            ),
            present=everybody(self.election.manifest.policy),
            done=closed and self.record.has(layout.CLOSING_CHECKPOINT),
            perform=close,
            help=Phrase("In a real election the vote is closed at the sealed hour, not before."),
        )

    def _close_vote(self) -> None:
        with BallotBox.open(self.directory) as box, waiting("Closing"):
            act = box.close_vote(actor=self.actor, signed=True)
        voters = sum(one.voters for one in act.marks)
        tell("Closed {time}: {ballots}, {marks}.", time=moment(act.time),
             ballots=Phrase("{number} ballot", "{number} ballots", voters),
             marks=Phrase("{number} attendance mark", "{number} attendance marks", voters))  # fmt: skip

    def _ask_witnesses(self) -> GuidedStep:
        def ask_again() -> None:
            ways = (
                Phrase("Ask them again now"),
                Phrase("Their lines come by file: say how"),
                LATER,
            )
            chosen = choose("What now?", ways)
            if chosen == 0:
                self._close_vote()
            elif chosen == 1:
                show_command("evote board cosign {directory} FILE", directory=self.directory)
                tell("Type this in another terminal, then choose here to ask again.")
            else:
                raise Leave

        manifest = self.election.manifest
        found = count_cosignatures(self.record, manifest, layout.CLOSING_CHECKPOINT)
        return GuidedStep(
            title=Phrase("The witnesses of the closing"),
            does=Phrase(
                "Independent witnesses sign that the whole log was shown to them. The trustees' tools wait for them."
            ),
            present=everybody(manifest.policy),
            missing="" if found.complete else found.phrase,
            done=found.complete,
            perform=ask_again,
            help=Phrase("Is the network there, and do the witnesses run? Their lines can also come by file."),
        )

    def _start(self) -> GuidedStep:
        def start() -> None:
            with local_engine(None) as engine, progress_bar("Verifying the record") as progress:
                self.closing = start_tally(self.directory, progress, trusting_means(engine), actor=self.actor)
            self.counted.closing = self.closing
            tell("The record is right up to the closing, {time}.", time=moment(self.closing.closing.time))
            read_aloud(
                "Closing root",
                self.closing.point.root,
                "Each trustee compares it with what their own machine shows before they decrypt.",
            )

        return GuidedStep(
            title=Phrase("The record is verified, and the ballots are added up"),
            does=Phrase(
                "Everything that was published is verified once more, ballot after ballot. Then the encrypted ballots "
                "of each counting unit are multiplied: the product is the encrypted count. No ballot is ever opened."
            ),
            present=everybody(self.election.manifest.policy),
            done=self.closing is not None or self.record.has(layout.END),
            perform=start,
            help=Phrase("What does not verify is named; nothing can be counted before it is cleared up."),
        )

    def _decrypt(self) -> GuidedStep:
        given: tuple[str, ...] = ()
        need: Phrase | str = ""
        counted = self.record.has(layout.END) or is_folder(self.record.path / "shares")
        if self.closing is not None and not counted:
            given, refused = trustees_with_right_shares(self.directory, self.closing)
            for sentence in refused:
                tell("Refused: {sentence}", sentence=sentence)
            if any(map(needs_opening, self.closing.sums.values())):
                need = describe_need(self.election.keys, given, self.lost)
        return GuidedStep(
            title=Phrase("The trustees decrypt the counts"),
            does=Phrase(
                "Each trustee verifies the record, adds up the ballots, and decrypts their part of each count, on a "
                "machine of their own. Nobody can open anything alone."
            ),
            present=everybody(self.election.manifest.policy),
            missing=need,
            done=counted or (self.closing is not None and not need),
            perform=lambda: self._next_trustee(given),
            help=HELP_SHARES,
        )

    def _next_trustee(self, given: Sequence[str]) -> None:
        keys = self.election.keys
        left = [one for one in keys.trustees if one.id not in given]
        due = sorted(left, key=lambda one: not is_wanted(keys, one, given)) if self.common else []
        here = Phrase("Trustees work at this machine: a common machine, which the minutes will name")
        lost = Phrase("A share or a code is lost or faulty: who can act instead?")
        ways = [
            *(Phrase("{who}, at this machine", who=named(one)) for one in due),
            STICK,
            *(() if self.common else (here,)),
            lost,
            LATER,
        ]
        chosen = ways[choose("Who is next?", ways)]
        if chosen is STICK:
            attempt(
                lambda: carry(self.directory, Phrase("evote tally FOLDER")),
                help_text=HELP_SHARES,
                other=OTHER,
            )
        elif chosen is here:
            self.common = confirm(
                "A common machine could keep what is typed into it. Does the bureau choose this machine for all?"
            )
        elif chosen is lost:
            self._declare_lost([one for one in left if one.id not in self.lost], given)
        elif chosen is LATER:
            raise Leave
        else:
            trustee = due[ways.index(chosen)]
            attempt(
                lambda: self._decrypt_here(trustee),
                help_text=HELP_SHARES,
                other=OTHER,
                instead=describe_replacements(keys, trustee.id, given, self.lost),
            )

    def _declare_lost(self, holders: Sequence[TrusteeRecord], given: Sequence[str]) -> None:
        """Ask whose share is lost, and say who can act instead, or that no quorum is left."""
        keys = self.election.keys
        ways = [*map(named, holders), BACK]
        if ways[chosen := choose("Whose share or code?", ways)] is BACK:
            return
        self.lost.add(holders[chosen].id)
        tell(describe_replacements(keys, holders[chosen].id, given, self.lost))
        if keys.still_needed({*given, *(one.id for one in keys.trustees if one.id not in self.lost)}):
            tell(
                "No lawful quorum is left: as it stands, nobody can open the box. Do not end anything now. Look for "
                "every copy of every share and code first; a share that is found again can still be used here. What "
                "else to do is in the manual that comes with the sources, in docs/how-to/lost-quorum.md."
            )

    def _decrypt_here(self, trustee: TrusteeRecord) -> None:
        if self.closing is None:
            raise StateError("The record is not verified yet.", check="SUM-1")
        keys = self.election.keys
        share, path = self.visitors.open_share(keys, trustee), self.visitors.places[trustee.id]
        memory = ServedElections.of_share_file(path, trustee.id, keys.digest())
        tell("Decrypting.")
        with waiting("Decrypting"):
            post_decryption_shares(self.directory, self.closing, share, memory, time.time(), common=True)
        tell("{who} has decrypted their part.", who=named(trustee))
