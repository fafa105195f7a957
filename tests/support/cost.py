# SPDX-License-Identifier: GPL-3.0-or-later
"""A pytest plugin that measures each test's processor time, and ends a run with the ten dearest files.

A test pays for the fixtures that it is the first to use, and for the processes that it waits for.
"""

from __future__ import annotations

import os
from collections import Counter
from collections.abc import Generator
from pathlib import Path

import pytest

from support.tiers import tier_of

_SHOWN = 10


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--cost", type=Path, metavar="FILE", help="write each test's processor time to FILE")


def pytest_configure(config: pytest.Config) -> None:
    config.pluginmanager.register(_Meter())


def _processor_seconds() -> float:
    return sum(os.times()[:4])  # user and system time, of this process and of its finished children


class _Meter:
    def __init__(self) -> None:
        self._last = 0.0
        self._by_test: Counter[str] = Counter()
        self._by_tier: Counter[str] = Counter()

    def pytest_runtest_logstart(self) -> None:
        self._last = _processor_seconds()

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_makereport(
        self, item: pytest.Item
    ) -> Generator[None, pytest.TestReport, pytest.TestReport]:
        report = yield
        before, self._last = self._last, _processor_seconds()
        report.processor_seconds = self._last - before  # a worker sends a report with all its attributes
        report.tier = tier_of(item)
        return report

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        if hasattr(report, "tier"):  # the report of a crashed worker has none
            self._by_test[report.nodeid] += report.processor_seconds
            self._by_tier[report.tier] += report.processor_seconds

    def pytest_terminal_summary(
        self, terminalreporter: pytest.TerminalReporter, config: pytest.Config
    ) -> None:
        if path := config.getoption("--cost"):
            rows = (f"{seconds:.2f}\t{test}\n" for test, seconds in self._by_test.most_common())
            path.write_text("".join(rows), encoding="utf-8")
        by_file: Counter[str] = Counter()
        for test, seconds in self._by_test.items():
            by_file[test.partition("::")[0]] += seconds
        if by_file:
            terminalreporter.section(f"the tests used {by_file.total():.0f} core-seconds; the dearest files")
            for file, seconds in by_file.most_common(_SHOWN):
                terminalreporter.line(f"{seconds:7.1f}  {file}")
        if len(self._by_tier) > 1:
            tiers = (f"{tier} {seconds:.0f}" for tier, seconds in self._by_tier.most_common())
            terminalreporter.line(f"By tier: {', '.join(tiers)}")
