# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whose fault a failed email is: the recipient's, the message's, the server's or the account's.

Servers use the same codes for all four, so the stage, the enhanced status (RFC 3463) and the wording all decide when
to try again. Only an enhanced status can blame an address, since its voter then gets no further mailing.
"""

from __future__ import annotations

import re
import smtplib
import ssl
from typing import Final

from voting_site.providers.outcomes import (
    Deferred,
    DeliveryError,
    MessageRefused,
    NotAuthorised,
    OutcomeUnknown,
    Rejected,
    Unavailable,
    Unexplained,
)

_QUOTA_WAIT_SECONDS: Final = 300
_ADDRESS_STATUSES: Final = ("5.1.1", "5.1.2", "5.1.3", "5.1.4", "5.1.6", "5.1.10")
"""5.1.7 and 5.1.8 concern the sender's address, and 5.1.0 does not say whose. A mailbox (5.2.x) may work again."""
_MESSAGE_STATUS: Final = re.compile(r"2\.3|3\.4|4\.6|6\.[0-9]+")
"""Too large, in a loop, or with a content that cannot be carried."""
_MESSAGE: Final = re.compile(
    r"\bsize\b|messagesize|too (large|big)|\blines?\b.{0,20}(long|length|limit)|\bhops?\b"
    r"|message (length|exceeds (the )?(fixed|max))"
)
_RATE: Final = re.compile(
    r"\brate\b|ratelimit|throttl|too fast|per (minute|hour|day)|hourly|daily|sending (quota|limit)|submissionquota"
    r"|too (many|much) (messages|e?mail|connections)"
)
_LIMIT: Final = re.compile(rf"{_RATE.pattern}|too many|too much|quota|\blimits?\b")
"""Beyond `_RATE`, these words do not say whose limit it is."""
_MAILBOX: Final = re.compile(r"mailbox|inbox|over quota|receiving mail|receive limit")
_SENDER: Final = re.compile(r"sender (address|verif|domain|rejected|denied)|send ?as\b|storedrv\.submission")
"""Some servers refuse the sender with a status that is meant for recipients."""
_ACCOUNT: Final = re.compile(
    r"authenticat|sender|send ?as|from address|client host|starttls|not verified"
    r"|suspended|not (yet )?activated|storedrv"
)


def classify(error: Exception) -> DeliveryError:
    """Return what an error of a Django email backend means for the message. None of its text is kept."""
    match error:
        case DeliveryError():
            return error
        case smtplib.SMTPRecipientsRefused(recipients=answers) if answers:
            return _refusal(error, *min(answers.values()))
        case smtplib.SMTPResponseException():
            return _refusal(error, error.smtp_code, error.smtp_error)
        case smtplib.SMTPNotSupportedError():
            return NotAuthorised("STARTTLS not offered")
        case ssl.SSLCertVerificationError():
            return NotAuthorised("invalid TLS certificate")
        case smtplib.SMTPServerDisconnected() | TimeoutError():
            return OutcomeUnknown("no answer")
        case ConnectionError():
            return Unavailable("no connection")
    return (Unavailable if isinstance(error, OSError) else Unexplained)(type(error).__name__)


def bounce_blames_address(status: str, reason: str) -> bool:
    """Return whether a bounce or a refusal with this enhanced status shows that the recipient's address is wrong."""
    return status in _ADDRESS_STATUSES and not _SENDER.search(_words(reason))


def _words(text: str) -> str:
    """Drop addresses and links, which may contain any word."""
    return " ".join(word for word in text.split() if "@" not in word and "://" not in word)


def _is_about_message(detail: str, words: str) -> bool:
    return bool(_MESSAGE_STATUS.fullmatch(detail) or (detail != "2.2" and _MESSAGE.search(words)))


def _refusal(stage: Exception, code: int, answer: bytes | str) -> DeliveryError:
    text = (answer.decode("ascii", "replace") if isinstance(answer, bytes) else answer)[:1000].lower()
    enhanced = re.match(r"[45]\.([0-9]\.[0-9]{1,3})\b", text)
    status = f"{code} {enhanced[0]}" if enhanced else str(code)
    words = _words(text)
    kind = _kind(stage, code, enhanced[1] if enhanced else "", words)
    if kind is Unavailable and code >= 500 and _LIMIT.search(words):
        return Unavailable(status, _QUOTA_WAIT_SECONDS)
    return kind(status)


def _kind(stage: Exception, code: int, detail: str, words: str) -> type[DeliveryError]:
    if code in (421, 432) or code // 100 not in (4, 5):
        return Unavailable
    if _is_about_message(detail, words) and isinstance(
        stage, smtplib.SMTPSenderRefused | smtplib.SMTPRecipientsRefused | smtplib.SMTPDataError
    ):
        return MessageRefused if code >= 500 else Deferred
    match stage:
        case smtplib.SMTPAuthenticationError():
            return NotAuthorised if code >= 500 else Unavailable
        case smtplib.SMTPSenderRefused():
            return NotAuthorised if code >= 500 and not _LIMIT.search(words) else Unavailable
        case smtplib.SMTPRecipientsRefused():
            return _transaction_kind(code, detail, words, at_recipient=True)
        case smtplib.SMTPDataError():
            return _transaction_kind(code, detail, words, at_recipient=False)
    return Unavailable


def _transaction_kind(code: int, detail: str, words: str, *, at_recipient: bool) -> type[DeliveryError]:
    if bounce_blames_address(f"5.{detail}", words):
        return Rejected if code >= 500 else Deferred
    if at_recipient and detail in ("2.1", "2.2") and "storedrv" not in words:  # a disabled or full mailbox
        return MessageRefused if code >= 500 else Deferred
    if _LIMIT.search(words):
        is_full = detail == "2.2" or _MAILBOX.search(words)
        if is_full and "storedrv" not in words and (at_recipient or not _RATE.search(words)):
            return Deferred
        return Unavailable if _RATE.search(words) or "storedrv" in words else Unexplained
    if code < 500:
        return Deferred
    if code in (530, 535) or detail in ("1.7", "1.8") or _ACCOUNT.search(words):
        return NotAuthorised
    # It may be an unknown user or a filter. Either way, the office learns of it now rather than after hours of retries.
    is_final = code in (501, 550, 551, 553, 556) and detail in ("", "1.0", "4.1", "4.4")
    return MessageRefused if at_recipient and is_final else Deferred
