# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures a worker's metrics. Each probe may wait for a disk or a database, and raises if that fails."""

from __future__ import annotations

import os
import time
from collections.abc import Callable
from functools import lru_cache
from typing import Final

from django.conf import settings

from evote._core.manifest.sealed_manifest import Software
from evote._core.record import paths
from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.software import software
from evote.storage.election.restore_marker import restriction
from evote.storage.election.spare_folder import configured_spare, writable_spare
from evote.web._hosting.probes import is_low, store_problems
from evote.web._hosting.problems import Problems
from evote.web._hosting.served_election import ELECTION_FAILURES
from voting_site.backup_state import last_backup_time
from voting_site.configuration import site_folder
from voting_site.elections.registry import log_failure, served_elections, unfinished_elections
from voting_site.outbox.channels import health_of
from voting_site.outbox.models import EMAIL, TEXT
from voting_site.votes import all_votes

Values = dict[str, float]
_PROVIDER_FAILURES: Final = 3
_SOFTWARE_SECONDS: Final = 300
_VOTING_BACKUP_SECONDS: Final = 1800
_IDLE_BACKUP_SECONDS: Final = 25 * 3600
_SPARE_BYTES: Final = 1_000_000  # it holds only a few keys


def _site_database() -> Values:
    """A daily limit that is used up does not count as a stop: it would reveal the number of sign-ins."""
    channels = [health_of(name) for name in ((EMAIL, TEXT) if settings.SEND_TEXT else (EMAIL,))]
    stopped = any(channel.stopped_for or channel.failures >= _PROVIDER_FAILURES for channel in channels)
    return {"site_database_unreachable": False, "outbox_stopped": stopped}


def _elections() -> Values:
    unavailable = overdue = differs = halted = False
    for vote in all_votes():
        try:
            for served in () if vote.rehearsal else served_elections(vote):
                if not (served.is_finished or served.is_purged or served.ending):
                    differs |= served.public.software != _installed(time.monotonic() // _SOFTWARE_SECONDS)
                    halted |= restriction(served.folder) == "halted"
                    for problem in store_problems(served, count=False):
                        overdue |= problem.kind == "late-publication"
                        if problem.cause:
                            unavailable = True
                            log_for_operator(f"The vote at {vote.path} cannot be served: {problem.cause}")
                    unavailable |= any(
                        problem.kind in ("damaged", "replaced") for problem in Problems().of(served.folder)
                    )
        except ELECTION_FAILURES as error:
            unavailable = True
            log_failure(vote, error)
    return {
        "election_unavailable": unavailable,
        "publication_overdue": overdue,
        "software_differs": differs,
        "election_halted": halted,
    }


@lru_cache(maxsize=1)
def _installed(_period: float) -> Software:
    """Hash the library's files once in a period."""
    return software()


def _backups() -> Values:
    """The time itself is left out: a backup follows each publication, which lasts longer with more ballots."""
    if not (settings.BACKUP_TO and (site := site_folder())):
        return {}
    is_voting = any(
        served.record.has(paths.OPEN)
        and not (served.record.has(paths.CLOSE) or served.vote.rehearsal or served.ending)
        for served in unfinished_elections()
    )
    age = time.time() - (last_backup_time(site) or 0)
    return {"backup_overdue": age > (_VOTING_BACKUP_SECONDS if is_voting else _IDLE_BACKUP_SECONDS)}


def _backup_disk() -> Values:
    return {"backup_disk_low": is_low(settings.BACKUP_TO)} if settings.BACKUP_TO else {}


def _spare() -> Values:
    if not settings.SPARE:
        return {}
    privates = (served.folder / "private" for served in unfinished_elections())
    return {
        "spare_unavailable": not os.access(settings.SPARE, os.W_OK)
        or is_low(settings.SPARE, _SPARE_BYTES)
        or any(configured_spare(private) and not writable_spare(private) for private in privates)
    }


PROBES: Final[dict[Callable[[], Values], Values]] = {
    _site_database: {"site_database_unreachable": True},
    _elections: {"election_unavailable": True},
    _backups: {"backup_overdue": True},
    _backup_disk: {"backup_disk_low": True},
    _spare: {"spare_unavailable": True},
}
"""Each probe, and what is reported if it fails or hangs."""
