# SPDX-License-Identifier: GPL-3.0-or-later
"""Field types of published objects.

Spec: ENC-2, ENC-3, ENC-4
"""

from __future__ import annotations

from datetime import datetime
from typing import Annotated

from pydantic import AfterValidator, BeforeValidator, PlainSerializer
from pydantic import Field as Field  # noqa: PLC0414 - other packages reach pydantic only through this one

from evote._core.encoding.allowed_characters import is_visible, is_visible_title
from evote._core.encoding.base64url import decode_base64url, encode_base64url
from evote.errors import ParameterError

_MAX_COUNT = (1 << 53) - 1
MAX_TIME = 253_118_303_999  # the end of 9990: calendars end at 9999; leave room for time zones and delays


def _bytes_from_text(value: object) -> object:
    """Decode a base64url string; pass any other value on to pydantic."""
    return decode_base64url(value) if isinstance(value, str) else value


def _visible(text: str) -> str:
    """Return the text, or raise `ParameterError` if it contains a control or invisible character."""
    if not is_visible(text):
        raise ParameterError("holds a control character")
    return text


def _visible_title(text: str) -> str:
    return text if is_visible_title(text) else _visible(text)


def _visible_lines(text: str) -> str:
    """Validate a multi-line text field: refuse control and invisible characters other than line feeds."""
    _visible(text.replace("\n", ""))
    return text


def localized(time: datetime) -> datetime:
    """Return the time that a caller means by `datetime(…, tzinfo=zone)`, even if the zone is one of pytz.

    Until it is asked to `localize`, such a zone has the first offset of its history: local mean time, in Paris +00:09,
    or "-00" where nobody lived yet.
    """
    if time.tzname() in ("LMT", "-00") and (localize := getattr(time.tzinfo, "localize", None)):
        # An hour that comes twice is the first one unless `fold` is set, as with `zoneinfo`.
        time = localize(time.replace(tzinfo=None), is_dst=not time.fold)
    return time


def _time_from_text(value: object) -> object:
    """Convert an ISO 8601 time with a UTC offset to POSIX seconds, the canonical form of a time field."""
    if not isinstance(value, str | datetime):
        return value
    try:
        moment = datetime.fromisoformat(value) if isinstance(value, str) else localized(value)
    except ValueError:
        raise ParameterError("write a time as 2024-06-11T09:00:00+02:00") from None
    if moment.tzinfo is None:
        raise ParameterError("a time needs its zone, as in 2024-06-11T09:00:00+02:00")
    return int(moment.timestamp())


Bytes = Annotated[
    bytes, BeforeValidator(_bytes_from_text), PlainSerializer(encode_base64url, when_used="json")
]
Digest = Annotated[Bytes, Field(min_length=32, max_length=32)]
PublicKeyBytes = Annotated[Bytes, Field(min_length=32, max_length=32)]
SignatureBytes = Annotated[Bytes, Field(min_length=64, max_length=64)]
Count = Annotated[int, Field(ge=0, le=_MAX_COUNT)]
Time = Annotated[int, BeforeValidator(_time_from_text), Field(ge=0, le=MAX_TIME)]
IDENTIFIER = r"[a-z0-9](?:[a-z0-9-]{0,62}[a-z0-9])?"
Identifier = Annotated[str, Field(pattern=rf"^{IDENTIFIER}$")]
DottedName = Annotated[str, Field(pattern=rf"^{IDENTIFIER}(?:\.{IDENTIFIER})?$")]
"""The name of a question, or of a sum: one identifier, or two with a dot between them."""
Remark = Annotated[str, Field(max_length=1000), AfterValidator(_visible)]
LongRemark = Annotated[str, Field(max_length=100_000), AfterValidator(_visible_lines)]
Text = Annotated[str, Field(min_length=1, max_length=1000), AfterValidator(_visible)]
Title = Annotated[str, Field(min_length=1, max_length=1000), AfterValidator(_visible_title)]
"""A title or a candidate's name: a text that may hold joiners."""
