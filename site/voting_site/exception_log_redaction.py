# SPDX-License-Identifier: GPL-3.0-or-later
"""Logging that records the class of an exception and never its text, which could hold a voter's data."""

from __future__ import annotations

import logging


class BareFormatter(logging.Formatter):
    """Formats a log record as level, logger and message; an exception's class name replaces the message, if any."""

    def format(self, record: logging.LogRecord) -> str:
        """Format a log record as one line, without exception text or traceback."""
        error = record.exc_info[0] if record.exc_info else None
        message = error.__name__ if error else record.getMessage()
        return f"{record.levelname} {record.name}: {message}"


LOGGING = {  # no traceback, no mail to administrators, no path: they may hold what a voter sent
    "version": 1,
    "disable_existing_loggers": False,
    "formatters": {"bare": {"()": "voting_site.exception_log_redaction.BareFormatter"}},
    "handlers": {"console": {"class": "logging.StreamHandler", "formatter": "bare"}},
    "root": {"handlers": ["console"], "level": "WARNING"},
    "loggers": {"django": {"handlers": ["console"], "level": "ERROR", "propagate": False}},
}
