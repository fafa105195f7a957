# SPDX-License-Identifier: GPL-3.0-or-later
"""The only amendable terms: reference key, times, software and suspension. Ballots are never affected.

Spec: ACT-7, AMD
"""

from __future__ import annotations

from typing import Annotated, Literal

from evote.encoding import Field, Identifier, Part, Text, Time
from evote.manifest import Software

Cause = Literal["lost", "stolen"]
"""Why a reference key is withdrawn; with a stolen one, somebody else may have signed."""

What = Literal["reference-key", "hours", "software", "suspend", "resume"]


class ReferenceKeyChange(Part):
    """A new reference key to replace one that was lost or stolen."""

    what: Literal["reference-key"] = "reference-key"
    key: Text
    cause: Cause


class HoursChange(Part):
    """A later closing.

    Spec: AMD-1
    """

    what: Literal["hours"] = "hours"
    closes: Time
    grace_ends: Time


class SoftwareChange(Part):
    """New software to replace the sealed software.

    Spec: AMD-2
    """

    what: Literal["software"] = "software"
    software: Software


Contests = Annotated[tuple[Identifier, ...], Field(max_length=1000)]


class SuspendChange(Part):
    """Suspends voting in these contests; if none is named, in all that are still running.

    Spec: AMD-3
    """

    what: Literal["suspend"] = "suspend"
    contests: Contests


class ResumeChange(Part):
    """Resumes voting in these contests; if none is named, in all that are suspended.

    Spec: AMD-3
    """

    what: Literal["resume"] = "resume"
    contests: Contests


Change = Annotated[
    ReferenceKeyChange | HoursChange | SoftwareChange | SuspendChange | ResumeChange,
    Field(discriminator="what"),
]
BEFORE_CLOSING: tuple[What, ...] = ("hours", "suspend", "resume")
"""The changes that are meaningless, and refused, once the vote is closed."""
