# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which numbers an account gets from a line of a table, for `load-accounts` and the desk alike."""

from __future__ import annotations

import re
from typing import Final

from voting_site.accounts.identifier_normalisation import normal_number, number_field

RPPS: Final = re.compile("[0-9]{11}")


def doctor_numbers(voter_id: str, *cells: str) -> dict[str, str]:
    """Return a doctor's "rpps" and "professional_number", each empty if unknown. Their shapes tell them apart.

    An id of eleven digits is the RPPS number, unless a cell has one.

    Raises:
        ValueError: A cell is no doctor's number.
    """
    numbers = {"rpps": voter_id if RPPS.fullmatch(voter_id) else "", "professional_number": ""}
    for number in map(normal_number, filter(None, cells)):
        numbers[number_field(number)] = number
    return numbers
