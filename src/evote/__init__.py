# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifiable elections.

Start with the five parts: `keys`, `ballot`, `board`, `tally` and `verify`. `Office` holds an election in a folder, and
`evote.web` adds one to a site.

A name is public if it stands in a module's `__all__`; most modules have none. These names are loaded on first use,
so that a verifier loads nothing that encrypts, decrypts or votes.
"""

from __future__ import annotations

TYPE_CHECKING = False  # import nothing until the command line has set up interrupt handling
if TYPE_CHECKING:
    from typing import Any

    from evote._core.manifest.contests import Contest
    from evote._core.manifest.draft import Draft
    from evote._core.manifest.sealed_manifest import Manifest
    from evote._core.manifest.templates import toy_draft
    from evote._core.manifest.trustee_threshold_policy import KeyPolicy
    from evote._core.record.ballot import Slot
    from evote._core.record.ballot_reference import Receipt, Reference
    from evote._core.record.keys import KeyRecord
    from evote._core.record.sealed_election_data import PublicElection
    from evote.ballot.choice import Choice
    from evote.ballot.encrypt import EncryptedBallot, encrypt_ballot
    from evote.board.api import Board
    from evote.errors import (
        AlreadyVoted,
        CouldNotCheck,
        EncodingError,
        EvoteError,
        InvalidBallot,
        NoRecord,
        NotEligible,
        NotOpen,
        ParameterError,
        StateError,
        StorageError,
        TooEarly,
        VerificationError,
    )
    from evote.office.box.service import BallotBox
    from evote.office.organiser_api import Office
    from evote.office.trustee.api import Trustee
    from evote.office.trustee.device import TrusteeDevice
    from evote.storage.election.record_folder import RecordFolder
    from evote.storage.sql_board.api import SqlBoard
    from evote.verify.audit import audit_record, verify_record
    from evote.verify.report import Report

    __version__: str

__all__ = [
    "AlreadyVoted",
    "BallotBox",
    "Board",
    "Choice",
    "Contest",
    "CouldNotCheck",
    "Draft",
    "EncodingError",
    "EncryptedBallot",
    "EvoteError",
    "InvalidBallot",
    "KeyPolicy",
    "KeyRecord",
    "Manifest",
    "NoRecord",
    "NotEligible",
    "NotOpen",
    "Office",
    "ParameterError",
    "PublicElection",
    "Receipt",
    "RecordFolder",
    "Reference",
    "Report",
    "Slot",
    "SqlBoard",
    "StateError",
    "StorageError",
    "TooEarly",
    "Trustee",
    "TrusteeDevice",
    "VerificationError",
    "audit_record",
    "encrypt_ballot",
    "toy_draft",
    "verify_record",
]
_HOMES = {
    "evote.errors": [
        "AlreadyVoted",
        "CouldNotCheck",
        "EncodingError",
        "EvoteError",
        "InvalidBallot",
        "NoRecord",
        "NotEligible",
        "NotOpen",
        "ParameterError",
        "StateError",
        "StorageError",
        "TooEarly",
        "VerificationError",
    ],
    "evote.office.box.service": ["BallotBox"],
    "evote.board.api": ["Board"],
    "evote.ballot.choice": ["Choice"],
    "evote._core.manifest.contests": ["Contest"],
    "evote._core.manifest.draft": ["Draft"],
    "evote.ballot.encrypt": ["EncryptedBallot", "encrypt_ballot"],
    "evote._core.manifest.trustee_threshold_policy": ["KeyPolicy"],
    "evote._core.record.keys": ["KeyRecord"],
    "evote._core.manifest.sealed_manifest": ["Manifest"],
    "evote.office.organiser_api": ["Office"],
    "evote._core.record.sealed_election_data": ["PublicElection"],
    "evote._core.record.ballot_reference": ["Receipt", "Reference"],
    "evote.storage.election.record_folder": ["RecordFolder"],
    "evote.verify.report": ["Report"],
    "evote._core.record.ballot": ["Slot"],
    "evote.storage.sql_board.api": ["SqlBoard"],
    "evote.office.trustee.api": ["Trustee"],
    "evote.office.trustee.device": ["TrusteeDevice"],
    "evote.verify.audit": ["audit_record", "verify_record"],
    "evote._core.manifest.templates": ["toy_draft"],
}


def __getattr__(name: str) -> Any:
    """Import one of the package's public names when it is first used (PEP 562)."""
    # Imported here, because the top level runs before the command line handles Ctrl-C.
    from evote._internal.lazy_imports import lazy_exports

    if name == "__version__":
        from evote.software import release

        return release()
    value = globals()[name] = lazy_exports(__name__, _HOMES)(name)
    return value


def __dir__() -> list[str]:
    """Return the package's public names, sorted, for `dir()`."""
    return sorted(__all__)
