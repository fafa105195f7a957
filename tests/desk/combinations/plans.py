# SPDX-License-Identifier: GPL-3.0-or-later
"""The features of a hosted election, and a seeded list of plans in which every allowed pair of their values meets."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import asdict, dataclass
from functools import cache
from itertools import combinations, product
from random import Random

EITHER = (False, True)
FEATURES = {
    "regime": ("own-rules", "works-council", "civil-service"),
    "ballot": ("lists", "strike-outs", "people", "motion", "meeting", "ranking", "judgment"),
    "second_round": EITHER,
    "tie": ("", "lot", "age", "run-off"),
    "cancel": ("", "while-open", "after-closing"),
    "key": ("server", "trustees", "laptop"),
    "restore": ("", "while-open", "after-closing"),
    "early_closing": EITHER,
    "weights": EITHER,
    "proxies": EITHER,
    "voting_codes": EITHER,
    "sign_in": ("code", "link", "letter", "openid", "passkey"),
    "paper": ("", "station", "post", "both"),
    "checking_period": EITHER,
    "extension": EITHER,
    "suspension": EITHER,
}
"""A false value means that the feature is absent."""


def _but(feature: str, *values: object) -> tuple:
    return tuple(value for value in FEATURES[feature] if value not in values)


STATUTORY, ON_PAPER, CANCELLED = _but("regime", "own-rules"), _but("paper", ""), _but("cancel", "")
FORBIDDEN = (
    # The desk takes the regime from the kind of election.
    {"regime": ("works-council",), "ballot": _but("ballot", "strike-outs")},
    {"regime": ("civil-service",), "ballot": _but("ballot", "lists")},
    {"regime": ("own-rules",), "ballot": ("strike-outs",)},
    # What a regime refuses, or does not offer (MAN-21).
    {"regime": STATUTORY, "key": ("server",)},
    {"regime": STATUTORY, "early_closing": (True,)},
    {"regime": STATUTORY, "sign_in": ("link",)},
    {"regime": ("works-council",), "proxies": (True,)},
    {"regime": ("civil-service",), "second_round": (True,)},
    # What the manifest refuses.
    {"key": ("server",), "checking_period": (True,)},
    {"ballot": ("ranking", "judgment"), "paper": ON_PAPER},
    {"ballot": ("ranking", "strike-outs"), "weights": (True,)},
    {"weights": (True,), "paper": ON_PAPER},
    {"ballot": ("lists", "strike-outs"), "tie": ("run-off",)},
    {"ballot": ("motion",), "tie": _but("tie", "")},
    # The last round is the one that is cancelled. What comes later in a round then needs an earlier one.
    {"cancel": CANCELLED, "second_round": (False,), "tie": _but("tie", "")},
    {"cancel": ("while-open",), "second_round": (False,), "early_closing": (True,)},
    {"cancel": ("while-open",), "second_round": (False,), "restore": ("after-closing",)},
)
"""No plan has one of the listed values for every feature of a row."""

Pair = tuple[tuple[str, object], tuple[str, object]]


@dataclass(frozen=True)
class Plan:
    """One election. Its `seed` draws the rest: the votes, the weights, the voters' roles and the order of events."""

    seed: int
    regime: str = "own-rules"
    ballot: str = "motion"
    second_round: bool = False
    tie: str = ""
    cancel: str = ""
    key: str = "server"
    restore: str = ""
    early_closing: bool = False
    weights: bool = False
    proxies: bool = False
    voting_codes: bool = False
    sign_in: str = "code"
    paper: str = ""
    checking_period: bool = False
    extension: bool = False
    suspension: bool = False

    def __str__(self) -> str:
        values = asdict(self)
        words = [str(values.pop("seed"))]
        words += [name if value is True else f"{name}={value}" for name, value in values.items() if value]
        return ",".join(words)

    @property
    def pairs(self) -> set[Pair]:
        """The pairs that this plan tries. If nothing is ever counted, only those with the cancellation are credited."""
        pairs = set(combinations(((name, getattr(self, name)) for name in FEATURES), 2))
        if self.cancel and not self.second_round:
            return {pair for pair in pairs if ("cancel", self.cancel) in pair}
        return pairs


def is_allowed(values: Mapping[str, object]) -> bool:
    """Tell whether no row of `FORBIDDEN` applies to these values, which may be those of only some features."""
    return not any(all(values.get(name) in row[name] for name in row) for row in FORBIDDEN)


def _complete(values: dict[str, object], random: Random) -> dict[str, object] | None:
    """Draw the missing values by backtracking; return None if no allowed plan has the given ones."""
    if not is_allowed(values):
        return None
    missing = next((name for name in FEATURES if name not in values), None)
    if missing is None:
        return values
    for value in random.sample(FEATURES[missing], len(FEATURES[missing])):
        if found := _complete(values | {missing: value}, random):
            return found
    return None


@cache
def allowed_pairs() -> list[Pair]:
    """Return every pair of values of two features that some allowed plan has."""
    columns = [[(name, value) for value in values] for name, values in FEATURES.items()]
    pairs = (pair for first, second in combinations(columns, 2) for pair in product(first, second))
    return [pair for pair in pairs if _complete(dict(pair), Random(0))]


@cache
def covering_plans(seed: int) -> list[Plan]:
    """Return plans that cover all allowed pairs. Each is the best of twenty draws, so the first ones cover the most."""
    random, plans = Random(seed), []
    missing = dict.fromkeys(
        allowed_pairs()
    )  # not a set, whose order would differ from one process to the next
    while missing:
        drawn = [
            Plan(1000 * seed + len(plans), **_complete(dict(pair), random))
            for pair in random.choices(list(missing), k=20)
        ]
        best = max(drawn, key=lambda plan: len(missing.keys() & plan.pairs))
        if covered := missing.keys() & best.pairs:
            plans.append(best)
            missing = {pair: None for pair in missing if pair not in covered}
    return plans
