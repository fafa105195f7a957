# SPDX-License-Identifier: GPL-3.0-or-later
"""The site's connection pool while no database accepts it."""

from unittest.mock import Mock, patch

import psycopg
import pytest
from psycopg_pool import ConnectionPool

from support.waiting import wait_until
from voting_site.postgresql_settings import database_settings


@pytest.mark.resilience
def test_pool_keeps_trying_without_ever_longer_pauses() -> None:
    away = Mock(connect=Mock(side_effect=psycopg.OperationalError))
    pool = ConnectionPool(connection_class=away, open=False, **database_settings("site")["OPTIONS"]["pool"])

    def pauses() -> list[float]:
        return [delay for (task, delay), _ in scheduled.call_args_list if hasattr(task, "attempt")]

    with patch.object(pool, "schedule_task", wraps=pool.schedule_task) as scheduled, pool:
        wait_until(lambda: len(pauses()) >= 3)
    assert max(pauses()) < 3
