# SPDX-License-Identifier: GPL-3.0-or-later
"""A voter's complaint about a missing ballot; it holds no secret.

Spec: REF-9
"""

from __future__ import annotations

from typing import Annotated, ClassVar, Literal

from evote.encoding import Bytes, Digest, Document, Field, Text
from evote.record.ballot import Ballot

MAX_CHECKPOINTS = 10


class Dispute(Document):
    """`evote/dispute`: reference as text, encrypted ballot, and checkpoints of the log that were seen.

    Anyone who knows who submitted it learns whose ballot it is, but never the vote.
    """

    max_bytes: ClassVar[int] = 2 << 20

    type: Literal["evote/dispute"] = "evote/dispute"
    version: Literal[1] = 1
    election: Digest
    reference: Text
    ballot: Ballot
    checkpoints: Annotated[tuple[Bytes, ...], Field(max_length=MAX_CHECKPOINTS)]
