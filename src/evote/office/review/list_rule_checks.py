# SPDX-License-Identifier: GPL-3.0-or-later
"""The review's checks of a threshold, a bonus, Sainte-Laguë and a tie for the youngest.

Spec: BOX-17
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress

from evote._core.manifest.explicit_rule_defaults import complete_draft
from evote._core.manifest.list_rule_validation import list_rule_errors
from evote.errors import ParameterError
from evote.office.review.set_up import SetUp
from evote.phrases import Phrase


def refused_list_rules(set_up: SetUp) -> Iterator[Phrase]:
    """Find the rules that the sealing refuses, once it has paired the contests."""
    draft = set_up.draft
    if not draft.needs_version_8:
        return
    with suppress(ParameterError):  # a name that is spelt in two ways has a check of its own
        draft = complete_draft(draft)
    for error in list_rule_errors(draft, is_sealing=True):
        yield Phrase("In “{title}”, {reason}", title=draft.questions[error.name].title, reason=error.reason)
