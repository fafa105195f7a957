# SPDX-License-Identifier: GPL-3.0-or-later
"""What the pages and the server must agree on, so that a session ends even if its page cannot say so."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from django.utils.crypto import salted_hmac

KIOSK_SECONDS: Final = 120
"""Idle time after which a kiosk signs the voter out, since somebody else may be standing there."""


def sign_in_label(session_key: str | None) -> str:
    """Return what stands for a sign-in in its pages. It gives away neither the session's cookie nor a name."""
    return salted_hmac("page", session_key or "").hexdigest()[:16]


def has_signed_out(cookies: Mapping[str, str], session_key: str | None) -> bool:
    """Tell whether `page-life.js` has noted this session's end, of which the site may not have heard."""
    return bool(session_key) and f"signed-out-{sign_in_label(session_key)}" in cookies
