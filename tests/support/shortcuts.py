# SPDX-License-Identifier: GPL-3.0-or-later
"""Caches work that thousands of tests would repeat. No test result depends on the cache."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import cache, lru_cache, wraps

import httpx
import pytest

from evote import software
from evote.crypto import password_encryption as password_sealing
from evote.office.ceremony import quorum_decryption_drill
from evote.office.setup import pre_sealing_checklist, sealing
from evote.protocol import seal_verification
from evote.record.keys import Drill, KeyRecord
from evote.verify import audit

read_sources = software._sources
"""The original, for its own test."""


@contextmanager
def computing_once() -> Iterator[None]:
    """Remember the digests of the sources, the root certificates, keys from codes, and keys and drills once read.

    What is refused raises, so it is examined each time.
    """
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(software, "_sources", cache(lambda: tuple(read_sources())))
        patch.setattr("httpx._transports.default.create_ssl_context", cache(httpx.create_ssl_context))
        patch.setattr(password_sealing, "_derive_key", lru_cache(256)(password_sealing._derive_key))
        remembering = lru_cache(64)(audit.verify_drill)
        for module in (audit, quorum_decryption_drill, pre_sealing_checklist, seal_verification, sealing):
            patch.setattr(module, "verify_drill", remembering)
        for kind in (KeyRecord, Drill):  # frozen, and by far the largest files of a small election
            patch.setattr(kind, "from_bytes", staticmethod(lru_cache(16)(kind.from_bytes)))
            patch.setattr(kind, "to_bytes", _remembering_method(kind.to_bytes))
        yield


def _remembering_method(method: Callable) -> Callable:
    """Cache a method, and keep it a plain function for the tests that inspect the public names."""
    remembering = lru_cache(16)(method)
    return wraps(method)(lambda self: remembering(self))  # noqa: PLW0108
