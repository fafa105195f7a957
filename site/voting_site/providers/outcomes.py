# SPDX-License-Identifier: GPL-3.0-or-later
"""What a provider can say of a message: the errors of sending, its limits and its delivery reports."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

NOT_UNDERSTOOD: Final = "bounce not understood"
"""The status of a message that a mail system answered, without saying clearly that it failed."""


class DeliveryError(Exception):
    """A provider did not accept a message.

    Its text is a short status, such as "550 5.1.1", which may be stored and logged: it has no address and no secret.
    """


class Rejected(DeliveryError):
    """The recipient's address was refused for good."""


class MessageRefused(DeliveryError):
    """One message was refused for good, as for its size. Nothing shows a wrong address, and others may go."""


class Deferred(DeliveryError):
    """The recipient cannot be served now. Nothing was sent, and other messages may go."""


class Unavailable(DeliveryError):
    """The provider is down, or asks to slow down for `retry_after` seconds. Nothing was sent."""

    def __init__(self, status: str, retry_after: float = 0) -> None:
        super().__init__(status)
        self.retry_after = retry_after


class Unexplained(Unavailable):
    """Nothing was sent, and the cause may be the provider or this one message."""


class NotAuthorised(DeliveryError):
    """Nothing can be sent until a person acts: the credentials, the sender, the credit or TLS are at fault."""


class OutcomeUnknown(DeliveryError):
    """The whole message was handed over and no answer came, so it may arrive or not."""


@dataclass(frozen=True)
class Limits:
    """What a provider allows the whole site. A rate of 0 is no limit."""

    connections: int
    per_minute: int = 0
    per_day: int = 0


@dataclass(frozen=True)
class Report:
    """A provider's final word on the message with this `reference`; `status` is as in `DeliveryError`.

    `blames_address` needs the provider's evidence that the address is wrong: its voter gets no further mailing.
    """

    reference: str
    delivered: bool
    status: str = ""
    blames_address: bool = False
