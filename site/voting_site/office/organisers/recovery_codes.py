# SPDX-License-Identifier: GPL-3.0-or-later
"""Organisers' recovery codes. Each works once, and only with a reset link; they are shown once and stored hashed."""

from __future__ import annotations

import hashlib
import secrets
from typing import Final, cast

from django.contrib.auth.models import User
from django.db import transaction
from django.db.models import QuerySet
from django.http import HttpRequest

from voting_site.models import RecoveryCode

_COUNT: Final = 6
_ALPHABET: Final = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"  # Crockford's; 16 of them need no slow hash
_DUE: Final = "recovery_codes_due"


def codes_of(organiser: User) -> QuerySet[RecoveryCode]:
    """Return an organiser's unused codes."""
    return RecoveryCode.objects.filter(organiser=organiser)


def matching(organiser: User, typed: str) -> QuerySet[RecoveryCode]:
    """Return the unused code that was typed, if it is one."""
    return codes_of(organiser).filter(digest=_digest(organiser, typed))


def show_if_missing(request: HttpRequest) -> None:
    """Have the desk's next page show new codes, if the organiser has none. That takes no screen of its own."""
    request.session[_DUE] = True


def codes_to_show(request: HttpRequest) -> list[str]:
    """Make the codes that this page must show, if any. No earlier request could keep them without storing them."""
    organiser = cast("User", request.user)
    if not request.session.pop(_DUE, False):
        return []
    with transaction.atomic():
        if codes_of(organiser).exists():
            return []
        codes = [_new_code() for _ in range(_COUNT)]
        RecoveryCode.objects.bulk_create(
            RecoveryCode(organiser=organiser, digest=_digest(organiser, code)) for code in codes
        )
    return codes


def _new_code() -> str:
    return "-".join("".join(secrets.choice(_ALPHABET) for _ in range(4)) for _ in range(4))


def _digest(organiser: User, code: str) -> str:
    plain = "".join(filter(str.isalnum, code.upper())).translate(str.maketrans("OIL", "011"))
    return hashlib.sha256(f"{organiser.pk} {plain}".encode()).hexdigest()
