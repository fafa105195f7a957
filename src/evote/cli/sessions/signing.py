# SPDX-License-Identifier: GPL-3.0-or-later
"""Signatures of the bureau in a guided session: an act that waits is read out, and trustees sign it."""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from evote.board.acts_folder import MINUTES, ActsFolder
from evote.cli.sessions.carrying import STICK, carry
from evote.cli.sessions.guide import LATER, attempt, leave
from evote.cli.terminal.console import progress_bar
from evote.cli.terminal.describing import describe_act
from evote.cli.terminal.dialogue import Way, choose, tell
from evote.cli.terminal.people import Overtaken, Visitors, named
from evote.errors import StateError
from evote.keys.acts import sign_act, verify_waiting
from evote.phrases import Phrase
from evote.record.keys import KeyRecord, TrusteeRecord
from evote.record.quorum import is_wanted
from evote.record.signatures import SignedAct
from evote.tally.remarks import Remarks
from evote.verify.local import trusting_means

HELP_SHARES = Phrase(
    "Is the USB stick plugged in, and is it this trustee's own? A code is typed exactly as it was chosen: look at Caps "
    "Lock and at the keyboard's layout. If a share or code stays lost, another holder acts, or the substitute."
)
OTHER = Phrase("Another trustee first")


def with_signatures(
    directory: Path, visitors: Visitors, act: Callable[[], None], changes: Sequence[Way] = ()
) -> None:
    """Do an act of the bureau; as long as signatures are missing, let trustees sign, then do it again.

    Args:
        directory: The election folder.
        visitors: Where share files are.
        act: Proposes the act, and puts it into force once it is signed.
        changes: As for `sign_in_turn`.

    Raises:
        Leave: The bureau goes on later.
    """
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
    """Read an act out, and let trustees sign just that, here or on their own machines, until a quorum has.

    Args:
        directory: The election folder.
        name: Of the act.
        visitors: Where share files are.
        changes: How the act can still be changed.

    Returns:
        Whether it is signed; False if it was changed, here or elsewhere, and has to be read out anew.
    """
    folder = ActsFolder(directory)
    with progress_bar("Verifying what is signed") as progress:
        act, election = verify_waiting(folder, name, time.time(), means=trusting_means(), progress=progress)
    tell("This is what the bureau signs:")
    describe_act(act, election, folder.record)
    try:
        return _Signing(folder, name, act, election.keys, visitors).collect(changes)
    except Overtaken:
        tell(
            "Another window has changed this act since it was read out. Nobody signs what they have not heard."
        )
        return False


@dataclass(frozen=True, slots=True)
class _Signing:
    """An act as it was read out, and those who sign it."""

    folder: ActsFolder
    name: str
    act: SignedAct
    keys: KeyRecord
    visitors: Visitors

    def collect(self, changes: Sequence[Way]) -> bool:
        stick = partial(carry, self.folder.directory, Phrase("evote tally FOLDER"))
        while left := self._still_to_sign():
            signs: list[Way] = [
                (Phrase("{who} signs, at this machine", who=named(one)), partial(self._sign, one))
                for one in left
            ]
            ways: list[Way] = [*signs, (STICK, stick), *changes, (LATER, leave)]
            way = ways[choose("Who is next?", [words for words, _ in ways])]
            if way in changes:
                way[1]()
                return False
            attempt(way[1], help_text=HELP_SHARES, other=OTHER)
        return True

    def _still_to_sign(self) -> list[TrusteeRecord]:
        self._verify_unchanged()
        collected = self.folder.look(self.name, self.keys)
        if not collected.need:
            return []
        for sentence in collected.refused:
            tell("Refused: {sentence}", sentence=sentence)
        tell("Signatures still needed: {need}.", need=collected.need)
        return [one for one in self.keys.trustees if is_wanted(self.keys, one, collected.act.signers)]

    def _verify_unchanged(self) -> None:
        objected = self.name == MINUTES and Remarks(self.folder.directory).is_begun()
        if objected or not self.folder.still_waits(self.name, self.act):
            raise Overtaken

    def _sign(self, trustee: TrusteeRecord) -> None:
        share = self.visitors.open_share(self.keys, trustee, self._verify_unchanged)
        self.folder.post_signature(self.name, sign_act(self.keys, self.act, share))
        tell("Signed by {who}.", who=named(trustee))
