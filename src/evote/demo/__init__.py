# SPDX-License-Identifier: GPL-3.0-or-later
"""Synthetic voters, a scripted bureau and timings, for demonstrations and benchmarks."""

from __future__ import annotations

from typing import TYPE_CHECKING

from evote.lazy_imports import lazy_exports

if TYPE_CHECKING:
    from evote.demo.scripted_bureau import RandomSource, hold_ceremony, hold_tally, plan_answers
    from evote.demo.synthetic_voters import Plan as VotingPlan
    from evote.demo.synthetic_voters import cast_all
    from evote.manifest.templates import bureau_policy as sample_key_policy
    from evote.manifest.templates import demonstration as demonstration_draft
    from evote.manifest.templates import made_up as invent_candidates


__all__ = [
    "RandomSource", "VotingPlan", "cast_all", "demonstration_draft", "hold_ceremony", "hold_tally",
    "invent_candidates", "plan_answers", "sample_key_policy",
]  # fmt: skip
__getattr__ = lazy_exports(__name__)
