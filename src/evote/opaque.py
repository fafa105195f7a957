# SPDX-License-Identifier: GPL-3.0-or-later
"""Types that one part of the library hands to another.

Their names are public, for annotations. Pass the objects on unchanged: their members may change in any release.
"""

from __future__ import annotations

from evote.board.reader import Bundle, LogPrefix
from evote.box.premises import Premises
from evote.crypto.cosignatures import WitnessKey
from evote.crypto.group import PublicKey
from evote.crypto.notes import NoteSigner
from evote.manifest.ballot_plan import BallotPlan
from evote.manifest.drawing import DrawingSecret
from evote.proofs.decryption import Position
from evote.proofs.modulus import ModulusCertificate
from evote.proofs.selection import SelectionProof, SelectionStatement
from evote.record.ballot import BallotProof
from evote.record.key_share import KeyShare
from evote.record.keys import CertificateRecord, DrillContribution, DrillShares, KeyShareSecret
from evote.tally.draw_files import Announcement, Attendees, Commitment, Revelation
from evote.verify.work.certificate import Certificate, History, PartsDone, VerifiedPart

__all__ = [
    "Announcement",
    "Attendees",
    "BallotPlan",
    "BallotProof",
    "Bundle",
    "Certificate",
    "CertificateRecord",
    "Commitment",
    "DrawingSecret",
    "DrillContribution",
    "DrillShares",
    "History",
    "KeyShare",
    "KeyShareSecret",
    "LogPrefix",
    "ModulusCertificate",
    "NoteSigner",
    "PartsDone",
    "Position",
    "Premises",
    "PublicKey",
    "Revelation",
    "SelectionProof",
    "SelectionStatement",
    "VerifiedPart",
    "WitnessKey",
]
