# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells the waiting room that a Django page has failed only because a database is away."""

from __future__ import annotations

import sys
from typing import Final

from django.core.signals import got_request_exception
from django.db import InterfaceError, OperationalError
from django.dispatch import receiver
from django.http import HttpRequest

from evote.errors import CouldNotCheck

DATABASE_OUTAGES: Final = (OperationalError, InterfaceError)
OUTAGE_KEY: Final = "voting_site.outage"
"""In the ASGI scope: the event that `report_outage` sets."""


@receiver(got_request_exception)
def report_outage(request: HttpRequest, **_: object) -> None:
    """Mark a request if the exception that is being handled comes from a database that is away."""
    error = sys.exception()
    is_outage = isinstance(error, DATABASE_OUTAGES) or (
        isinstance(error, CouldNotCheck) and error.check in ("BOX-2", "SRV-14", "SRV-16")
    )
    if is_outage and (event := request.META.get("asgi.scope", {}).get(OUTAGE_KEY)):
        event.set()
