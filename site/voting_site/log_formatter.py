# SPDX-License-Identifier: GPL-3.0-or-later
"""What gets into a log of a site that votes: the class of an error, never its text."""

from __future__ import annotations

import logging


class BareFormatter(logging.Formatter):
    """Writes logger, level and the class of the exception."""

    def format(self, record: logging.LogRecord) -> str:
        """Return one line."""
        error = record.exc_info[0] if record.exc_info else None
        said = error.__name__ if error else record.getMessage()
        return f"{record.levelname} {record.name}: {said}"


LOGGING = {  # no traceback, no mail to administrators, no path: they may hold what a voter sent
    "version": 1,
    "disable_existing_loggers": False,
    "formatters": {"bare": {"()": "voting_site.log_formatter.BareFormatter"}},
    "handlers": {"console": {"class": "logging.StreamHandler", "formatter": "bare"}},
    "root": {"handlers": ["console"], "level": "WARNING"},
    "loggers": {"django": {"handlers": ["console"], "level": "ERROR", "propagate": False}},
}
