# SPDX-License-Identifier: GPL-3.0-or-later
"""An issuer of voting codes in memory, whose keys are the same in every run."""

from __future__ import annotations

from functools import cache
from hashlib import sha256

from evote import Choice, encrypt_ballot
from evote._core.crypto.signed_notes import NoteSigner
from evote._core.crypto.signing import SigningKey
from evote._core.record.ballot_reference import format_code
from evote._core.record.issuer_note import IssuerNote
from evote.credentials import Credential
from evote.storage.credentials.files import VoterKeys, write_notes

_derive = cache(Credential.derive)


class Issuer:
    """Only the voters in `typed` have keys that follow from `code`, since each costs a key derivation."""

    def __init__(self, origin, voters, *, typed=(), seed=""):
        self.origin, self.voters, self._typed, self._seed = origin, list(voters), set(typed), seed
        self.signer = NoteSigner(f"{origin}/issuer", SigningKey.from_seed(sha256(seed.encode()).digest()))
        self.text = self.signer.note_key.to_text()
        self.notes = {}
        self._letters = {}

    def code(self, voter, letter=None):
        """The code of a voter's letter, counted from 1; by default the newest."""
        letter = letter or self._letters.get(voter, 1)
        return format_code(sha256(f"{self._seed} {voter} {letter}".encode()).digest()[:7])

    def credential(self, voter, letter=None):
        code = self.code(voter, letter)
        return _derive(code, self.text, voter) if voter in self._typed else Credential(code.encode())

    @property
    def keys(self):
        return VoterKeys(self.text, {voter: self.credential(voter, 1).public for voter in self.voters})

    def replace(self, voter):
        """Make a new letter, and return notes.csv."""
        self._letters[voter] = self._letters.get(voter, 1) + 1
        return self._sign(voter, "")

    def proxy(self, giver, holder):
        """Sign a proxy, and return notes.csv."""
        return self._sign(giver, holder)

    def _sign(self, voter, holder):
        number = 2 + sum((note.origin, note.voter) == (self.origin, voter) for note in self.notes)
        note = IssuerNote(self.origin, voter, number, self.credential(holder or voter).public, holder)
        self.notes[note] = note.sign(self.signer)
        return write_notes(self.notes)

    def write(self, folder):
        """Write the issuer's files, and return the folder."""
        folder.mkdir(parents=True, exist_ok=True)
        (folder / "keys.csv").write_bytes(self.keys.to_csv())
        (folder / "notes.csv").write_bytes(write_notes(self.notes))
        return folder

    def vote(self, box, voter, contest, choice=None, *, holder=None):
        slot = box.slot(voter, contest, holder=holder)
        ballot = encrypt_ballot(box.public, slot, choice or Choice.blank())
        signature = self.credential(holder or voter).sign_mark(box.public, slot)
        return box.cast(voter, ballot.to_bytes(), holder=holder, signature=signature)
