# SPDX-License-Identifier: GPL-3.0-or-later
"""What differs between a board in two dicts and one that several processes run: whose time counts, and who works.

Spec: BBD-12, BBD-13
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import AbstractContextManager, nullcontext
from typing import TYPE_CHECKING, Literal, Protocol

from evote._core.manifest.sealed_manifest import Software
from evote._core.protocol.gaps import ARRIVAL_SECONDS
from evote.errors import ParameterError
from evote.phrases import Joined, Phrase

if TYPE_CHECKING:
    from evote.board.context import Context
    from evote.board.state import State

Caller = Literal["program", "request"]
"""Who has started a pass: a call of the board's methods, or a web worker."""


class Installation(Protocol):
    """The caller's software, as the module `evote.software` finds it."""

    def software(self) -> Software:
        """Return the one that is installed."""

    def loaded_software(self) -> list[Software]:
        """Return those of which this process runs a part."""

    def clear_software_cache(self) -> None:
        """Make the next of those calls read every file."""


class Running:
    """The rules for two dicts: every time is the caller's, and any thread takes any step."""

    def time(self, given: int) -> int:
        """Return the board's present time, when a caller says that it is `given`."""
        return given

    def clock(self, given: int) -> Callable[[], int]:
        """Return what tells the board's time during a pass that a caller begins at `given`."""
        return lambda: given

    def arrival(self, given: int) -> int:
        """Return the board's time for a voter's request, which the caller has dated `given`."""
        return given

    def freezing_delay(self, caller: Caller) -> int:
        """Return how many seconds after its time a batch is frozen."""
        return ARRIVAL_SECONDS if caller == "request" else 0

    def lease(
        self, _board: Context, _state: State, _now: int, _caller: Caller
    ) -> AbstractContextManager[bool]:
        """Return a context for a long step from a state. It yields False if the step is another process's."""
        return nullcontext(enter_result=True)


def needs_host_error(*features: Phrase) -> ParameterError:
    """Return the refusal of features on a board that `Elections` does not run."""
    return ParameterError(
        "Board and SqlBoard cannot have {features}. Use Elections.",
        features=Joined(", ", features),
        check="BBD-7",
    )
