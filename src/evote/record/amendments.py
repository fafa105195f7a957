# SPDX-License-Identifier: GPL-3.0-or-later
"""Amendments: changes to a sealed election, signed by a lawful quorum of the bureau.

Spec: ACT-7
"""

from __future__ import annotations

from typing import Annotated, Literal

from evote.encoding import Count, Digest, Field, Text, Time
from evote.params import MAX_AMENDMENTS
from evote.record.amendment_changes import Change
from evote.record.signatures import SignedAct


class Amendment(SignedAct):
    """`amendments/<n>.json`: a change of a sealed election, signed by the bureau.

    Spec: ACT-7, ACT-8
    """

    type: Literal["evote/amend"] = "evote/amend"
    version: Literal[1] = 1
    election: Digest
    number: Annotated[Count, Field(ge=1, le=MAX_AMENDMENTS)]
    time: Time
    reason: Text
    change: Change
