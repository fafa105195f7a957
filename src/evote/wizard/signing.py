# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading out and signing pending acts in a guided session."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from evote.board.pending_acts import MINUTES, ActsFolder
from evote.errors import StateError
from evote.office.count.remarks import Remarks
from evote.office.trustee import Proposal
from evote.phrases import Phrase
from evote.record.keys import KeyRecord, TrusteeRecord
from evote.record.quorum import is_wanted
from evote.wizard.bureau_summary import named
from evote.wizard.file_transfer import STICK, carry
from evote.wizard.prompts import (
    Way,
    choose,
    tell,
)
from evote.wizard.runner import LATER, attempt, leave
from evote.wizard.share_operations import read_out_act
from evote.wizard.share_prompt import Overtaken, Visitors

HELP_SHARES = Phrase(
    "Is the USB stick plugged in, and is it this trustee's own? Type the code exactly as it was chosen: check Caps "
    "Lock and the keyboard layout. If a share or code is lost, another trustee or the substitute can step in."
)
OTHER = Phrase("Another trustee first")
HERE = Phrase("{who}, at this machine")


def turns(
    line: Phrase, people: Iterable[TrusteeRecord], visit: Callable[[TrusteeRecord], object], help_text: Phrase
) -> list[Way]:
    """Return a menu entry for each trustee; if a visit fails, another trustee may go first."""
    tried = partial(attempt, help_text=help_text, other=OTHER)
    return [(line.filled(who=named(one)), partial(tried, partial(visit, one))) for one in people]


def by_stick(directory: Path, command: Phrase, help_text: Phrase = HELP_SHARES) -> Way:
    """Return the menu entry for trustees who run `command` on their own machines."""
    return STICK, partial(attempt, partial(carry, directory, command), help_text=help_text, other=OTHER)


def with_signatures(
    directory: Path, visitors: Visitors, act: Callable[[], None], changes: Sequence[Way] = ()
) -> None:
    """Call `act` to propose an act, collect any missing signatures, then call it again to put the act into force."""
    while True:
        try:
            return act()
        except StateError as error:
            name = error.subject
            if error.check != "ACT-8" or name not in ActsFolder(directory).proposed():
                raise
        if not sign_in_turn(directory, name, visitors, changes):
            return None


def sign_in_turn(directory: Path, name: str, visitors: Visitors, changes: Sequence[Way] = ()) -> bool:
    """Read out an act and collect signatures on that exact act, here or by stick, until a quorum has signed.

    Return False if it was changed, through the `changes` menu entries or elsewhere, and must be read out again.
    """
    proposal = read_out_act(directory, name, 1, Phrase("This is what the bureau signs:"))
    try:
        return _Signing(ActsFolder(directory), proposal, proposal.election.keys, visitors).collect(changes)
    except Overtaken:
        tell(
            "This act was changed in another window after it was read out. Nobody signs what they have not heard."
        )
        return False


@dataclass(frozen=True, slots=True)
class _Signing:
    """Collects signatures on an act as it was read out."""

    folder: ActsFolder
    proposal: Proposal
    keys: KeyRecord
    visitors: Visitors

    def collect(self, changes: Sequence[Way]) -> bool:
        stick = by_stick(self.folder.directory, Phrase("evote tally FOLDER"))
        while left := self._still_to_sign():
            signs = turns(Phrase("{who} signs, at this machine"), left, self._sign, HELP_SHARES)
            ways: list[Way] = [*signs, stick, *changes, (LATER, leave)]
            way = ways[choose("Who is next?", [words for words, _ in ways])]
            way[1]()
            if way in changes:
                return False
        return True

    def _still_to_sign(self) -> list[TrusteeRecord]:
        self._verify_unchanged()
        collected = self.folder.signatures_received(self.proposal.name, self.keys)
        if not collected.need:
            return []
        for sentence in collected.refused:
            tell("Refused: {sentence}", sentence=sentence)
        tell("Signatures still needed: {need}.", need=collected.need)
        return [one for one in self.keys.trustees if is_wanted(self.keys, one, collected.act.signers)]

    def _verify_unchanged(self) -> None:
        objected = self.proposal.name == MINUTES and Remarks(self.folder.directory).has_draft()
        if objected or not self.folder.is_still_pending(self.proposal.name, self.proposal.act):
            raise Overtaken

    def _sign(self, trustee: TrusteeRecord) -> None:
        self.visitors.open_share(self.keys, trustee, self._verify_unchanged).sign(self.proposal)
        tell("Signed by {who}.", who=named(trustee))
