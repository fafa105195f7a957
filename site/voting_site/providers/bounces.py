# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether an untrusted email is a bounce, of which of the site's messages, and whose fault it reports.

A status part (RFC 3464) is believed. Without one, flufl.bounce knows many servers' forms. It gives no status and
reads only English, so what a mail system says before the message that it quotes counts too.
"""

from __future__ import annotations

import html
import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from email import message_from_bytes
from email.errors import MessageError
from email.header import decode_header, make_header
from email.message import Message
from typing import Final

from flufl.bounce import all_failures

from voting_site.providers.mail_headers import REPORTED_ID, UNREPORTED_ID
from voting_site.providers.outcomes import NOT_UNDERSTOOD, Report
from voting_site.providers.smtp_errors import bounce_blames_address

_MAX_NOTICE: Final = 8000
_STATUS_TYPES: Final = ("message/delivery-status", "message/global-delivery-status")
_MAIL_SYSTEM: Final = re.compile(r"daemon|post_?master|mail.deliver|microsoftexchange|<>")
_AUTO_REPLY: Final = re.compile(r"auto(matic)?.?(reply|response)|out of (the )?office|réponse auto|absen[ct]")
_QUOTED_HEADER: Final = re.compile(r"(?m)^[> \t]*(received|return-path|message-id|dkim-signature):")
_QUOTED_SUBJECT: Final = re.compile(r"(?m)^[> \t]*(subject|objet) ?:.*")
_DELAY: Final = re.compile(
    r"\bdelay|postponed|retard|différé|warning (message )?only|(just|only) a warning|not yet been"
    r"|(n't|not) been delivered yet|will (be retried|retry|keep|continue|try)|still (trying|being)"
)
_FINAL: Final = re.compile(
    r"is a permanent|failed permanently|(?<!before )(given|gave|giving) up|not going to try"
)
_FAILURE: Final = re.compile(
    r"undeliver|(not|n't|unable to) (be |able to )?deliver|deliver\w* (has )?(fail|error)|failure notice"
    r"|\(failure\)|returned mail|not reach\b"
    r"|non remis|non distribu|échec de (la )?remise|pas pu être (remis|distribu)"
)
_ENHANCED_STATUS: Final = re.compile(r"(?<![\w./])[45]\.[0-7]\.[0-9]{1,3}(?!\.?\w)")
_REPLY_CODE: Final = re.compile(r"(?<![\w./-])(?:4[25][0-4]|5[0-7][0-6])(?=[ :-])")


@dataclass(frozen=True)
class IncomingMail:
    """What an email in the sender's mailbox means for the site.

    Attributes:
        report: None unless it is a bounce, or may be one. Its reference is empty if it quotes none.
        is_unwanted: Whether it is a machine's answer to a message that asked for none.
    """

    report: Report | None = None
    is_unwanted: bool = False


def examine(data: bytes) -> IncomingMail:
    """Classify an untrusted email, which may be cut short."""
    try:
        mail = message_from_bytes(data)
        if ".evote" in _header(mail, "Message-ID") and not _is_from_mail_system(mail):
            return IncomingMail()  # the site wrote to its own mailbox
        whole = "\n".join([data.decode("latin-1"), *map(_text, mail.walk())])
        if UNREPORTED_ID.search(whole):
            return IncomingMail(is_unwanted=_is_automatic(mail) or bool(_FAILURE.search(_title(mail))))
        ours = REPORTED_ID.search(whole)
        return IncomingMail(_report(mail, data, ours[1] if ours else ""))
    except (ValueError, LookupError, RecursionError):
        return IncomingMail(Report("", delivered=False, status=NOT_UNDERSTOOD))


def _report(mail: Message, data: bytes, reference: str) -> Report | None:
    by_action = {
        _header(fields, "Action")[:4]: fields
        for part in mail.walk()
        if part.get_content_type() in _STATUS_TYPES
        for fields in part.walk()
    }
    if failed := by_action.get("fail"):
        reason = _header(failed, "Diagnostic-Code") or _notice(mail)
        return _failure(reference, f"{_header(failed, 'Status')} {reason}")
    if by_action.keys() & {"dela", "deli", "rela", "expa"}:  # delayed, delivered, relayed, expanded
        return None
    return _report_from_text(mail, data, reference)


def _report_from_text(mail: Message, data: bytes, reference: str) -> Report | None:
    title = _title(mail)
    notice = f"{title} {_notice(mail)}"
    if "X-Failed-Recipients" in mail:
        return _failure(reference, notice)
    if "feedback-report" in _header(mail, "Content-Type") or _AUTO_REPLY.search(title):
        return None
    is_delayed, has_failed = _known_form(data)
    has_reply = _is_automatic(mail) and _REPLY_CODE.search(notice) and _ENHANCED_STATUS.search(notice)
    if is_delayed or not (has_failed or has_reply or _is_from_mail_system(mail) or _FAILURE.search(title)):
        return None
    is_permanent = _status(notice).startswith("5")
    if _DELAY.search(notice) and not _FINAL.search(notice):
        if _DELAY.search(title) or not is_permanent:
            return None
    elif has_failed or is_permanent or _FINAL.search(notice) or _FAILURE.search(notice):
        return _failure(reference, notice)
    return Report(reference, delivered=False, status=NOT_UNDERSTOOD)


def _known_form(data: bytes) -> tuple[bool, bool]:
    """Return whether flufl.bounce finds a delay, and whether a failure."""
    beginning = b"\n".join(
        line[:200] for line in data.splitlines()[:300]
    )  # its patterns are slow on long lines
    try:
        temporary, permanent = all_failures(message_from_bytes(beginning))
    except Exception:  # noqa: BLE001 - one malformed email must not hide the bounces after it
        return False, False
    return bool(temporary), bool(permanent)


def _failure(reference: str, reason: str) -> Report:
    status = _status(reason)
    return Report(
        reference, delivered=False, status=status, blames_address=bounce_blames_address(status, reason)
    )


def _status(text: str) -> str:
    """Return the first status that says something: a relay often puts 5.0.0 before the answer that it got."""
    found: list[str] = _ENHANCED_STATUS.findall(text) or _REPLY_CODE.findall(text)
    return min(found, key=lambda status: status.endswith(".0"), default="")


def _is_from_mail_system(mail: Message) -> bool:
    return bool(
        _MAIL_SYSTEM.search(_header(mail, "From"))
        or "delivery-status" in _header(mail, "Content-Type")
        or "X-Failed-Recipients" in mail
    )


def _is_automatic(mail: Message) -> bool:
    return bool(
        _is_from_mail_system(mail)
        or _header(mail, "Auto-Submitted").startswith("auto-")
        or _MAIL_SYSTEM.search(_header(mail, "Return-Path"))
    )


def _title(mail: Message) -> str:
    return _header(mail, "Subject").partition(":")[0]  # our own subject may follow


def _notice(mail: Message) -> str:
    """Return what the email itself says, on one line, in lower case and without addresses."""
    text = _QUOTED_HEADER.split("\n".join(_own_texts(mail))[:_MAX_NOTICE].lower())[0]
    words = _QUOTED_SUBJECT.sub("", text).replace("’", "'").split()
    return " ".join(word for word in words if "@" not in word)


def _own_texts(part: Message) -> Iterator[str]:
    if part.get_content_maintype() == "multipart" and part.is_multipart():
        for child in part.get_payload():
            if isinstance(child, Message):
                yield from _own_texts(child)
    elif part.get_content_type() != "text/rfc822-headers":
        yield _text(part)


def _text(part: Message) -> str:
    payload = part.get_payload(decode=True)
    if not isinstance(payload, bytes) or part.get_content_maintype() == "image":
        return ""
    charset = part.get_content_charset("utf-8")  # no codec is chosen by a stranger: some are very slow
    text = payload.decode("utf-8" if charset == "utf-8" else "cp1252", "replace")
    if part.get_content_type() == "text/html":
        return html.unescape(re.sub(r"<style[^<]*|<[^<>]*>", "\n", text))
    return text


def _header(mail: Message, name: str) -> str:
    raw = next((value for key, value in mail.raw_items() if key.lower() == name.lower()), "")
    text = raw[:1000].encode("utf-8", "surrogateescape").decode("utf-8", "replace")
    with suppress(ValueError, LookupError, MessageError):
        text = str(make_header(decode_header(text)))
    return " ".join(text.lower().split())
