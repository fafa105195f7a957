# SPDX-License-Identifier: GPL-3.0-or-later
"""A pytest plugin: with `--complete`, a run fails unless it has used everything that the product offers.

`inventory` lists the commands, routes, form buttons, public names and rules; `recording` notes which of them the tests
use in their own process. Line coverage would tell more, but would double the time of the default run.
"""

from __future__ import annotations

import pytest

from support.completeness import inventory, recording

_missed = pytest.StashKey[list[str]]()


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption(
        "--complete",
        action="store_true",
        help="fail if a command, route, button, public name or rule is missed",
    )


def pytest_configure(config: pytest.Config) -> None:
    if config.getoption("--complete"):
        recording.start()


def pytest_runtest_call(item: pytest.Item) -> None:
    if item.config.getoption("--complete"):
        recording.note_test(item)


@pytest.hookimpl(optionalhook=True)
def pytest_testnodedown(node: object) -> None:
    recording.used.update(getattr(node, "workeroutput", {}).get("used", ()))


def pytest_sessionfinish(session: pytest.Session) -> None:
    config = session.config
    if hasattr(config, "workeroutput"):
        config.workeroutput["used"] = sorted(recording.used)
    elif config.getoption("--complete") and session.exitstatus in (
        pytest.ExitCode.OK,
        pytest.ExitCode.TESTS_FAILED,
    ):
        config.stash[_missed] = sorted(inventory.everything() - recording.used)
        if config.stash[_missed]:
            session.exitstatus = pytest.ExitCode.TESTS_FAILED


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> None:
    if missed := config.stash.get(_missed, None):
        terminalreporter.section("FAILED: no test of this run uses", red=True)
        terminalreporter.line("\n".join(missed))
    elif missed is not None:
        terminalreporter.line(f"The tests used all {inventory.summary()}.")
