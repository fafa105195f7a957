# SPDX-License-Identifier: GPL-3.0-or-later
"""The description of what must be done next in an election, as the desk shows it."""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True)
class NextStep:
    """What the organiser or the bureau must do next in an election: a description and, optionally, a button.

    The button either opens a `page` or posts an `action`.
    """

    text: str
    button: str = ""
    page: str = ""
    action: str = ""
