# SPDX-License-Identifier: GPL-3.0-or-later
"""Serve the site: `evote-site serve`, or `python -m voting_site.serve` with settings in the environment.

A process that is killed is replaced. SIGHUP starts new processes one after another, as after a change of settings;
voters notice neither.
"""

from __future__ import annotations

import os
import resource
import signal
from typing import Any, Final

import uvicorn

from voting_site.configuration import Configuration
from voting_site.connections import Connection

SUPERVISOR: Final = "EVOTE_SITE_SUPERVISOR"
PATIENCE: Final = 60  # seconds for a new process to start, on a busy machine
MOST_FILES: Final = 65_536  # open at once, connections among them; many systems begin with 1,024
LOGGING: Final[dict[str, Any]] = {  # that processes come and go; no request, and no address
    "version": 1,
    "disable_existing_loggers": False,
    "formatters": {"bare": {"()": "voting_site.log_formatter.BareFormatter"}},
    "handlers": {"console": {"class": "logging.StreamHandler", "formatter": "bare"}},
    "loggers": {"uvicorn": {"handlers": ["console"], "level": "INFO", "propagate": False}},
}


def allow_many_files() -> None:
    """Use what the system allows: a process that can open no file takes no connection."""
    now, allowed = resource.getrlimit(resource.RLIMIT_NOFILE)
    most = MOST_FILES if allowed == resource.RLIM_INFINITY else min(allowed, MOST_FILES)
    if now != resource.RLIM_INFINITY and now < most:
        resource.setrlimit(resource.RLIMIT_NOFILE, (most, allowed))


def restart() -> bool:
    """From a worker, have all of them replaced in turn; tell whether the site runs in a way that allows it."""
    if supervised := os.environ.get(SUPERVISOR) == str(os.getppid()):
        os.kill(os.getppid(), signal.SIGHUP)
    return supervised


def main() -> None:
    """Serve until SIGTERM; requests under way are finished."""
    given = Configuration()
    allow_many_files()
    os.environ[SUPERVISOR] = str(os.getpid())
    uvicorn.run(
        "voting_site.asgi:application",
        host=given.text("ADDRESS", "127.0.0.1"),
        port=given.number("PORT", 8000),
        workers=given.number("WORKERS", 2),
        forwarded_allow_ips=given.texts("FORWARDED_ALLOW_IPS", ",") or None,  # by default, this machine
        http=Connection,
        ws="none",
        access_log=False,
        log_config=LOGGING,
        timeout_worker_healthcheck=PATIENCE,
    )


if __name__ == "__main__":
    main()
