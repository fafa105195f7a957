# SPDX-License-Identifier: GPL-3.0-or-later
"""Limits on how often somebody may try, over all processes.

A limit must not keep a voter from voting. So a person's counts only who names them rightly, none of an address stands
before a voter who signs in (a whole hospital can vote from one), and what could not be sent is forgiven.
"""

from __future__ import annotations

import time
from typing import Any

from django.db import transaction
from django.db.models import F
from django.utils.crypto import salted_hmac

from voting_site.accounts.models import Trial

CODES = 20  # more are long, and good in every browser: see codes.py
IDENTITIES = 10
RECOVERIES = 3
RECOVERIES_FROM_AN_ADDRESS = 200
PROOFS_OF_ATTENDANCE = 20
LOOKS = 30  # at the attendance list, by one officer: too few to copy it


def within_limit(whom: str, most: int, *, count: int = 1) -> bool:
    """Count a trial of somebody, or none; tell whether there were no more than this within the hour.

    Who it is is not stored: only a keyed digest, for as long as the hour lasts.
    """
    key = _key(whom)
    trials = Trial.objects.filter(**key)
    if count:
        with transaction.atomic():
            Trial.objects.get_or_create(**key)
            trials.update(count=F("count") + count)
    return not trials.filter(count__gt=most).exists()


def forgive(whom: str) -> None:
    """Take back the last trial of somebody."""
    Trial.objects.filter(**_key(whom), count__gt=0).update(count=F("count") - 1)


def _key(whom: str) -> dict[str, Any]:
    return {"what": salted_hmac("trials", whom, algorithm="sha256").hexdigest(), "hour": this_hour()}


def this_hour() -> int:
    """Return the number of the hour."""
    return int(time.time()) // 3600
