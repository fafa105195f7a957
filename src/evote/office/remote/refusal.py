# SPDX-License-Identifier: GPL-3.0-or-later
"""The error with which the server refuses a remote participant's request.

Spec: RMT-17
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final, Literal, LiteralString

from evote._core.record.key_share import ShareCheck
from evote.errors import REFUSALS, EvoteError, StateError
from evote.phrases import Phrase

_MAX_CLOCK_SKEW: Final = 24 * 3600  # seconds
RefusalKind = Literal["unknown", "forbidden", "absent", "conflict", "replaced", "too-large", "invalid"]
MISSING_TOKEN: Final = Phrase(
    "Your link did not reach the voting site: a proxy or web server removes the header Authorization. "
    "Ask the organiser to have it passed on. A new link will not help."
)


class ExchangeRefusal(EvoteError):
    """A participant's request to an `Exchange` is refused, and nothing was stored. It may be shown to them.

    Any other error of a `Seat` is a fault of the server, and says nothing about the request.

    Attributes:
        kind: `unknown` (the token), `forbidden` (not the caller's), `absent`, `conflict` (the place is taken, or the
            election is at another stage), `replaced` (the attempt at key generation), `too-large` or `invalid`.
    """

    def __init__(
        self, message: LiteralString | Phrase, *, kind: RefusalKind = "invalid", check: str = "RMT-17"
    ) -> None:
        super().__init__(message, check=check)
        self.kind = kind


def absent() -> ExchangeRefusal:
    """Return the refusal of a request for a file or message that does not exist, or is not given out."""
    return ExchangeRefusal("There is nothing at this address.", kind="absent")


def forbidden() -> ExchangeRefusal:
    """Return the refusal of a request that only another participant may make."""
    return ExchangeRefusal("Your link does not allow this.", kind="forbidden", check="RMT-19")


def unknown_link() -> ExchangeRefusal:
    """Return the refusal of a token or an id that is no participant's."""
    return ExchangeRefusal(
        "This link is not valid, or no longer. Ask the organiser for a new one.",
        kind="unknown",
        check="RMT-19",
    )


def verify_size(data: bytes, limit: int) -> None:
    """Refuse a participant's file or message that is longer than `limit` bytes."""
    if len(data) > limit:
        raise ExchangeRefusal("The file is too long.", kind="too-large", check="ENC-6")


def verify_check_not_ahead(check: ShareCheck, now: float) -> None:
    """Refuse a statement that a share opens if it is dated ahead: it would stand for every later one."""
    if check.time > now + _MAX_CLOCK_SKEW:
        raise ExchangeRefusal("This device's clock is ahead; correct it and try again.", check="KEY-10")


@contextmanager
def judging() -> Iterator[None]:
    """Turn the verdict of a check on a participant's bytes into `ExchangeRefusal`; a machine's failure passes."""
    try:
        yield
    except REFUSALS as error:
        kind: RefusalKind = "conflict" if isinstance(error, StateError) else "invalid"
        raise ExchangeRefusal(error.phrase, kind=kind, check=error.check) from None


def missing_token() -> ExchangeRefusal:
    """Return the refusal of a request without a bearer token. Every client sends one, so it was lost on the way."""
    return ExchangeRefusal(MISSING_TOKEN, kind="unknown", check="RMT-17")
