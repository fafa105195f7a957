# SPDX-License-Identifier: GPL-3.0-or-later
"""Voting codes for the demonstration. The server makes them, so they protect nothing."""

from __future__ import annotations

import json
import secrets
from collections.abc import Iterable
from pathlib import Path

from evote import Choice, encrypt_ballot
from evote._core.crypto.signed_notes import NoteSigner
from evote.ballot import base_table
from evote.box import BallotBox
from evote.credentials import Credential
from evote.storage.credentials.credential import new_voting_code
from evote.storage.credentials.files import VoterKeys, write_notes
from evote.testing.demo.synthetic_voters import VotingPlan

WARNING = (
    "This server made these voting codes, so they protect nothing. "
    "Real ones come from another machine: evote letters make"
)
_FILE = "voting-codes.json"


class DemoIssuer:
    """Gives voting codes to the voters who can sign in, and bare keys to the synthetic ones."""

    def __init__(self, origin: str, voters: Iterable[str], synthetic: Iterable[str]) -> None:
        issuer = NoteSigner.generate(f"{origin}/issuer").note_key.to_text()
        self._codes = {voter: new_voting_code() for voter in voters}
        self._credentials = {voter: Credential(secrets.token_bytes(32)) for voter in synthetic}
        self._credentials |= {
            voter: Credential.derive(code, issuer, voter) for voter, code in self._codes.items()
        }
        self.keys = VoterKeys(issuer, {voter: one.public for voter, one in self._credentials.items()})

    def cast_all(self, box: BallotBox, crowd: VotingPlan) -> None:
        """Cast the synthetic voters' ballots."""
        election, powers = box.public, base_table(box.public.key)
        for voter, choices in crowd.choices.items():
            for contest, text in choices.items():
                slot = box.slot(voter, contest)
                choice = Choice.from_text(text, election.plan(contest).contest)
                ballot = encrypt_ballot(election, slot, choice, powers=powers)
                box.cast(
                    voter, ballot.to_bytes(), signature=self._credentials[voter].sign_mark(election, slot)
                )

    def save(self, folder: Path) -> None:
        """Write the voting codes, and the issuer's files for the bureau's check, into the demonstration's folder."""
        (folder / _FILE).write_text(json.dumps(self._codes), encoding="utf-8")
        (folder / "keys.csv").write_bytes(self.keys.to_csv())
        (folder / "notes.csv").write_bytes(write_notes({}))


def load_codes(folder: Path) -> dict[str, str]:
    """Return a demonstration's voting codes by voter id, if it has any."""
    return json.loads((folder / _FILE).read_bytes()) if (folder / _FILE).exists() else {}
