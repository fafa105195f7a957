# SPDX-License-Identifier: GPL-3.0-or-later
"""States the limits of rankings and majority judgment, where the organiser chooses them (RNK)."""

from __future__ import annotations

from django.utils.translation import gettext as _

from evote._core.manifest.question_validation import max_options
from evote._core.params import ParameterSet
from evote.manifest import JudgmentRule, RankingRule
from evote.office.review.small_electorates import FEW_RANKING_VOTERS


def describe_limits(rule: object, sizes: ParameterSet) -> list[str]:
    """Return a sentence for each limit of a result rule; none if voters neither rank nor grade."""
    if isinstance(rule, RankingRule):
        own = [
            _("From 2 to %(most)s options; fewer if the ballot has other questions.")
            % {"most": max_options(rule, sizes)},
            _("With fewer than %(few)s voters, the result may reveal their rankings.")
            % {"few": FEW_RANKING_VOTERS},
            _("Everybody has one vote, and all are counted together: no weights, no results by section."),
        ]
    elif isinstance(rule, JudgmentRule):
        own = [
            _("From 2 to %(most)s options with %(grades)s grades; fewer with more grades or other questions.")
            % {"most": max_options(rule, sizes), "grades": len(rule.grades)},
            _("With very few voters, the result may reveal their grades."),
        ]
    else:
        return []
    return [
        *own,
        _("Not proportional: a majority may take every seat. There is no single transferable vote."),
    ]
