# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifiable elections.

The public names are loaded on first use, so that a verifier loads nothing that encrypts, decrypts or votes.
"""

from __future__ import annotations

import sys

from evote._compat import MovedModules

sys.meta_path.append(MovedModules())

TYPE_CHECKING = False  # import nothing until the command line has set up interrupt handling
if TYPE_CHECKING:
    from typing import Any, Final

    from evote.ballot import Choice, EncryptedBallot, encrypt_ballot
    from evote.board import Checkpoint, LogReader
    from evote.board.record_folder import RecordFolder
    from evote.box import BallotBox, Phase
    from evote.errors import (
        AlreadyVoted,
        BoardInconsistency,
        CouldNotCheck,
        EncodingError,
        EvoteError,
        FaultyBoard,
        FaultyTrustee,
        InvalidBallot,
        InvalidProof,
        InvalidProposal,
        InvalidSignature,
        NoRecord,
        NotEligible,
        NotOpen,
        ParameterError,
        ProtocolError,
        StateError,
        StorageError,
        TallyMismatch,
        TooEarly,
        UnknownContest,
        VerificationError,
        WrongFile,
    )
    from evote.keys.dealer import Deal, deal_keys
    from evote.manifest import Draft, KeyPolicy, Manifest
    from evote.office.office import Office
    from evote.office.trustee import Trustee
    from evote.phrases import Phrase
    from evote.record.ballot import Ballot, Slot
    from evote.record.election import PublicElection
    from evote.record.keys import KeyRecord
    from evote.record.reference import Receipt, Reference
    from evote.seats import Allocation, allocate_seats
    from evote.verify import Finding, Report, audit_record, verify_record

    __version__: str

_HOMES: Final = {
    "evote.ballot": ("Choice", "EncryptedBallot", "encrypt_ballot"),
    "evote.board": ("Checkpoint", "LogReader"),
    "evote.board.record_folder": ("RecordFolder",),
    "evote.box": ("BallotBox", "Phase"),
    "evote.keys.dealer": ("Deal", "deal_keys"),
    "evote.manifest": ("Draft", "KeyPolicy", "Manifest"),
    "evote.office.office": ("Office",),
    "evote.office.trustee": ("Trustee",),
    "evote.phrases": ("Phrase",),
    "evote.record.ballot": ("Ballot", "Slot"),
    "evote.record.election": ("PublicElection",),
    "evote.record.keys": ("KeyRecord",),
    "evote.record.reference": ("Receipt", "Reference"),
    "evote.seats": ("Allocation", "allocate_seats"),
    "evote.verify": ("Finding", "Report", "audit_record", "verify_record"),
}
_HOME_OF: Final = {name: home for home, names in _HOMES.items() for name in names}

__all__ = [
    "Allocation",
    "AlreadyVoted",
    "Ballot",
    "BallotBox",
    "BoardInconsistency",
    "Checkpoint",
    "Choice",
    "CouldNotCheck",
    "Deal",
    "Draft",
    "EncodingError",
    "EncryptedBallot",
    "EvoteError",
    "FaultyBoard",
    "FaultyTrustee",
    "Finding",
    "InvalidBallot",
    "InvalidProof",
    "InvalidProposal",
    "InvalidSignature",
    "KeyPolicy",
    "KeyRecord",
    "LogReader",
    "Manifest",
    "NoRecord",
    "NotEligible",
    "NotOpen",
    "Office",
    "ParameterError",
    "Phase",
    "Phrase",
    "ProtocolError",
    "PublicElection",
    "Receipt",
    "RecordFolder",
    "Reference",
    "Report",
    "Slot",
    "StateError",
    "StorageError",
    "TallyMismatch",
    "TooEarly",
    "Trustee",
    "UnknownContest",
    "VerificationError",
    "WrongFile",
    "allocate_seats",
    "audit_record",
    "deal_keys",
    "encrypt_ballot",
    "verify_record",
]


def __getattr__(name: str) -> Any:
    """Load a public name on first use (PEP 562)."""
    from importlib import import_module

    if name == "__version__":
        return import_module("evote.software").release()
    if name not in __all__:
        raise AttributeError(f"module 'evote' has no attribute {name!r}")
    value = getattr(import_module(_HOME_OF.get(name, "evote.errors")), name)
    globals()[name] = value
    return value


def __dir__() -> list[str]:
    """List the public names."""
    return sorted(__all__)
