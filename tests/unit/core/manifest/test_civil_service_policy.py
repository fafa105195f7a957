# SPDX-License-Identifier: GPL-3.0-or-later
"""MAN-8: no key policy is made for a committee that the civil service code does not allow."""

from __future__ import annotations

import pytest

from evote._core.manifest.civil_service_policy import civil_service_policy
from evote.errors import ParameterError


@pytest.mark.parametrize(
    ("secretary", "delegates", "words"),
    [
        ("Bo", 3, "at least 4 of them, not 3"),
        ("Bo", 21, "At most 20"),
        ("Ada", 4, "the secretary, who is not the president"),
    ],
)
def test_too_few_delegates_or_one_person_in_both_offices_is_refused(secretary, delegates, words) -> None:
    others = [(f"Delegate {number}", "delegate") for number in range(delegates)]
    with pytest.raises(ParameterError, match=words):
        civil_service_policy([("Ada", "president"), (secretary, "secretary"), *others])
