# SPDX-License-Identifier: GPL-3.0-or-later
"""The cases of `evote selftest` whose fault is not in the record, but in what only the bureau or a voter sees."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Final

from evote._core.record.attendance_list import read_attendance_list
from evote._core.record.sealed_election_data import PublicElection
from evote.ballot import BallotChecker
from evote.phrases import Phrase
from evote.storage.credentials.files import VoterKeys, read_notes
from evote.storage.election.record_folder import RecordFolder
from evote.storage.files import is_file
from evote.verify.claims.attendance_proof_checks import read_closing
from evote.verify.claims.credential_checks import verify_credentials

EVIDENCE: Final = "evidence"
"""The folder of these cases. It has its own index, so that a verifier of records is not asked about them."""


def verify_evidence(case: Path) -> None:
    """Run the check for the files that lie beside a case's record, and raise what it raises."""
    record = RecordFolder(case / "record")
    election = record.election()
    if is_file(case / "scans.txt"):
        _verify_scans(election, (case / "scans.txt").read_text(encoding="utf-8").split())
        return
    keys = VoterKeys.from_csv((case / "keys.csv").read_bytes())
    notes = read_notes((case / "notes.csv").read_bytes(), keys.issuer)
    lines = read_attendance_list((case / "list.csv").read_bytes())
    verify_credentials(election, read_closing(record, election), lines, keys, notes)


def _verify_scans(election: PublicElection, codes: list[str]) -> None:
    """Check the QR codes that a phone has read: each commitment, then its opening or its reference."""
    checker = BallotChecker(election)
    for commitment, answer in zip(codes[::2], codes[1::2], strict=True):
        checker.record_commitment(commitment)
        (checker.verify_opening if answer.startswith("evote-o:") else checker.verify_reference)(answer)


EVIDENCE_SENTENCES: Final[Mapping[str, Phrase]] = {
    "signed-list": Phrase("Every attendance mark is signed, one with a replacement letter and one by proxy."),
    "unsigned-mark": Phrase("The server voted for an abstainer, and signed the mark with a key of its own."),
    "other-voters-mark": Phrase("The server voted for an abstainer with another voter's signature."),
    "other-elections-mark": Phrase(
        "The server voted for an abstainer with their signature from another election."
    ),
    "other-contests-mark": Phrase(
        "The server voted for an abstainer with their signature from another contest."
    ),
    "hidden-mark": Phrase(
        "The server voted for an abstainer, and left the mark out of the committee's list."
    ),
    "invented-letter": Phrase(
        "The server voted for an abstainer with a replacement letter that the issuer never made."
    ),
    "exchanged-key": Phrase("The server sealed a key of its own for an abstainer, and voted with it."),
    "exchanged-issuer": Phrase("The server sealed an issuer of its own."),
    "audited": Phrase("A voter audited one ballot, and cast the next."),
    "replayed-audit": Phrase("The voting page showed the same ballot for a second audit."),
    "other-choice": Phrase("The voting page encrypted one list, and named another when it was audited."),
    "other-ballot-sent": Phrase("The voting page showed the commitment of one ballot, and sent another."),
}
"""Name of a case -> what it shows."""
