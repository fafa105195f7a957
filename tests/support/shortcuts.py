# SPDX-License-Identifier: GPL-3.0-or-later
"""Work that thousands of tests would repeat, and pauses that help only a busy service. No verdict depends on either."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache, lru_cache

import httpx
import pytest

from evote import software
from evote.board import record_folder
from evote.box import locks
from evote.keys import ceremony
from evote.office import checklist, sealing
from evote.verify import audit
from evote.verify.claims import proposed

read_sources = software._sources
let_pass = locks.let_pass
"""The originals, for their own tests."""


@contextmanager
def computing_once() -> Iterator[None]:
    """Remember the digests of the sources, the root certificates, and which keys and drills were found right.

    What is refused raises, so it is verified each time.
    """
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(software, "_sources", cache(lambda: tuple(read_sources())))
        patch.setattr("httpx._transports.default.create_ssl_context", cache(httpx.create_ssl_context))
        for name in ("verify_key_record", "verify_drill"):
            remembering = lru_cache(64)(getattr(audit, name))
            for module in (audit, ceremony, checklist, proposed, sealing):
                patch.setattr(module, name, remembering)
        yield


@contextmanager
def without_pauses() -> Iterator[None]:
    """Let publications go on at once after each batch, and readers of a log try again at once."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(locks, "let_pass", lambda private, _: let_pass(private, 0))
        patch.setattr(record_folder, "_PAUSE", 0)
        yield
