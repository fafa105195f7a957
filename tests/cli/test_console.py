# SPDX-License-Identifier: GPL-3.0-or-later
"""The terminal's output survives an interrupt."""

from __future__ import annotations

import sys
from itertools import count

import pytest

from evote.cli.terminal.console import console, say


def say_until_call(number: int) -> bool:
    """Print and clear, with an interrupt as that function call begins; tell whether there were so many calls."""
    calls, before = count(), sys.getprofile()

    def interrupt(_frame, event, _argument) -> None:
        if event == "call" and next(calls) == number:
            raise KeyboardInterrupt

    sys.setprofile(interrupt)
    try:
        say("A step")
        console.clear()
    except KeyboardInterrupt:
        return True
    finally:
        sys.setprofile(before)
    return next(calls) > number


@pytest.mark.filterwarnings("ignore::pytest.PytestUnraisableExceptionWarning")  # in a generator's finaliser
def test_next_line_is_printed_wherever_an_interrupt_cut_the_last_one(capsys) -> None:
    say("A step")  # so that no import is interrupted
    number = 0
    while say_until_call(number):
        say("Nothing is lost")
        assert "Nothing is lost" in capsys.readouterr().out, number
        number += 1
    assert number > 10
