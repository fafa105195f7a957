# SPDX-License-Identifier: GPL-3.0-or-later
"""Logging that records the class of an exception and never its text, which could hold a voter's data."""

from __future__ import annotations

import logging
from typing import Final

_REPEAT_SECONDS: Final = 60


class BareFormatter(logging.Formatter):
    """Formats a log record as level, logger and message; an exception's class name replaces the message, if any."""

    def format(self, record: logging.LogRecord) -> str:
        """Format a log record as one line, without exception text or traceback."""
        error = record.exc_info[0] if record.exc_info else None
        message = error.__name__ if error else record.getMessage()
        return f"{record.levelname} {record.name}: {message}"


class RateLimit(logging.Filter):
    """Lets each kind of message through once a minute: in an outage, a pool warns at every attempt to connect."""

    def __init__(self) -> None:
        super().__init__()
        self._logged_at: dict[str, float] = {}

    def filter(self, record: logging.LogRecord) -> bool:
        """Tell whether to log a record."""
        template = str(record.msg)
        if 0 <= record.created - self._logged_at.get(template, float("-inf")) < _REPEAT_SECONDS:
            return False
        self._logged_at[template] = record.created
        return True


LOGGING = {  # no traceback, no mail to administrators, no path: they may hold what a voter sent
    "version": 1,
    "disable_existing_loggers": False,
    "formatters": {"bare": {"()": "voting_site.serving.exception_log_redaction.BareFormatter"}},
    "filters": {"rate-limit": {"()": "voting_site.serving.exception_log_redaction.RateLimit"}},
    "handlers": {"console": {"class": "logging.StreamHandler", "formatter": "bare"}},
    "root": {"handlers": ["console"], "level": "WARNING"},
    "loggers": {
        "django": {"handlers": ["console"], "level": "ERROR", "propagate": False},
        "psycopg.pool": {"filters": ["rate-limit"]},
    },
}
