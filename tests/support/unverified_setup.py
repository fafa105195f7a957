# SPDX-License-Identifier: GPL-3.0-or-later
"""Using an election that the library would refuse, as a forger's own program does."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from evote._core.record import setup_verification


class _EveryDigest:
    def __contains__(self, _digest: bytes) -> bool:
        return True


@contextmanager
def setup_unverified() -> Iterator[None]:
    """Skip `verify_setup` in this process; nothing is remembered as valid, and `audit_record` is not affected."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(setup_verification, "_valid_seals", _EveryDigest())
        yield


@pytest.fixture
def toy_key_in_real_mode() -> Iterator[None]:
    """Let a test of the rules of mode REAL use a toy key, which is far quicker but breaks MAN-11."""
    with setup_unverified():
        yield
