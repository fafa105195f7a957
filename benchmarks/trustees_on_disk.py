# SPDX-License-Identifier: GPL-3.0-or-later
"""Played trustees who keep their copy of a hosted election, as the commands do, and so verify each ballot once."""

from __future__ import annotations

import time
from collections import Counter, defaultdict
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cached_property
from pathlib import Path

import pytest

from evote import Trustee
from support.hosted import CODE, HostedElection


class TrusteesOnDisk(HostedElection):
    """Each trustee has a copy and a state folder beside their share file."""

    @cached_property
    def seconds(self) -> Counter[str]:
        """The processor time of each trustee's own work so far, without the transfer of files."""
        return Counter()

    @cached_property
    def _listings(self) -> dict[str, dict[str, object]]:
        return defaultdict(dict)

    @contextmanager
    def acting(self, trustee: str) -> Iterator[Trustee[Path]]:
        """Yield a trustee over their updated copy; afterwards, post what they have written to its inbox."""
        seat, share = self.seat(trustee), self.share_file(trustee)
        copy, held, listed = share.with_name("copy"), self._listings[trustee], seat.files()
        for name in held.keys() - listed.keys():
            (copy / name).unlink()
        for name, tag in listed.items():
            if held.get(name) != tag:
                (copy / name).parent.mkdir(parents=True, exist_ok=True)
                (copy / name).write_bytes(seat.read_file(name))
        self._listings[trustee] = listed

        def inbox() -> set[tuple[str, bytes]]:
            return {(path.name, path.read_bytes()) for path in copy.glob(f"inbox/{trustee}/*.json")}

        before, start = inbox(), time.thread_time()  # a toy key uses one thread
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("EVOTE_STATE_HOME", str(share.with_name("state")))
            yield Trustee.open(copy, share, CODE, clock=self.clock)
        self.seconds[trustee] += time.thread_time() - start
        for name, data in sorted(inbox() - before):
            seat.post_file(name, data)
