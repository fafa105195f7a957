# SPDX-License-Identifier: GPL-3.0-or-later
"""A pytest plugin that gives Hypothesis the same few examples at every merge, and many new ones in `exhaustive`.

When that tier is chosen, it takes over every test with `@given`, whatever its own tier is.
"""

from __future__ import annotations

import secrets
from collections.abc import Generator

import pytest
from hypothesis import HealthCheck, is_hypothesis_test, settings
from hypothesis.internal.conjecture import providers

from support.tiers import selected_tiers

_AT_A_MERGE = 25
_IN_EXHAUSTIVE = 1000


def examples(at_a_merge: int) -> int:
    """Return the number of examples for a property that needs more or fewer than usual. It grows as the usual one does."""
    return at_a_merge * settings.default.max_examples // _AT_A_MERGE


def _draws_new_examples(config: pytest.Config) -> bool:
    return "exhaustive" in selected_tiers(config)


@pytest.hookimpl(
    tryfirst=True
)  # Hypothesis's own plugin then reads the seed, and xdist gives it to the workers
def pytest_configure(config: pytest.Config) -> None:
    is_new = _draws_new_examples(config)
    if is_new and config.option.hypothesis_seed is None:
        config.option.hypothesis_seed = str(secrets.randbits(32))
    settings.register_profile(
        "evote",
        max_examples=_IN_EXHAUSTIVE if is_new else _AT_A_MERGE,
        derandomize=config.option.hypothesis_seed is None,
        database=None,  # the seed alone decides what is tried
        deadline=None,
        suppress_health_check=[HealthCheck.too_slow],
    )
    settings.load_profile("evote")
    # Hypothesis would parse every loaded module for constants to try: slow, and examples would depend on earlier tests.
    providers.is_local_module_file = lambda _: False


def pytest_itemcollected(item: pytest.Item) -> None:
    if _draws_new_examples(item.config) and is_hypothesis_test(getattr(item, "obj", None)):
        item.add_marker("exhaustive")


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    report = yield
    if report.failed and _draws_new_examples(item.config):
        seed = item.config.option.hypothesis_seed
        report.sections.append(
            ("Seed", f"If this test draws examples, --tier=exhaustive --hypothesis-seed={seed} repeats them.")
        )
    return report
