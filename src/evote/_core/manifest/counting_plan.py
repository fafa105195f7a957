# SPDX-License-Identifier: GPL-3.0-or-later
"""Which sections are counted together, and how many ballots a sum needs.

Spec: MAN-1
"""

from __future__ import annotations

from typing import Annotated

from evote._core.encoding.canonical_document_base import Part
from evote._core.encoding.fields import Field, Identifier
from evote._core.manifest.ballot_options import Positive


class Unit(Part):
    """A counting unit: sections of a contest's voters whose ballots are added up and decrypted together.

    `merge_into` names the unit that it joins if it has too few ballots.
    """

    id: Identifier
    contest: Identifier
    sections: Annotated[tuple[Identifier, ...], Field(min_length=1)]
    merge_into: Annotated[str, Field(max_length=64)]


class CountingPlan(Part):
    """The counting units whose totals are decrypted, and the `minimum` number of ballots in a decrypted total."""

    minimum: Positive
    units: Annotated[tuple[Unit, ...], Field(min_length=1, max_length=1000)]
