# SPDX-License-Identifier: GPL-3.0-or-later
"""A database outage does not fill the site's log."""

import logging
from logging.config import DictConfigurator

from voting_site.serving.exception_log_redaction import LOGGING


def test_each_warning_of_the_pool_is_logged_once_a_minute():
    (name,) = LOGGING["loggers"]["psycopg.pool"]["filters"]
    limit = DictConfigurator({}).configure_filter(dict(LOGGING["filters"][name]))

    def passes(message, second):
        return limit.filter(logging.makeLogRecord({"msg": message, "args": (second,), "created": second}))

    assert [second for second in range(150) if passes("error connecting: %s", second)] == [0, 60, 120]
    assert passes("discarding closed connection: %s", 149)
    assert passes("error connecting: %s", 10)  # the clock was set back
