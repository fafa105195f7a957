# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a process on the software that it started with, while the installation is upgraded on the disk.

Spec: BOX-12
"""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

from evote._core.manifest.sealed_manifest import Software
from evote.phrases import Phrase
from evote.software import first_software, read_trustee_page, running_software, software
from evote.web._hosting.problems import Problem
from evote.web._hosting.screens.assets import content_of, library_files
from evote.web._hosting.screens.rendering import template_sources


def load_installation(host_files: Iterable[Path] = ()) -> Software:
    """Read what browsers will be sent, and return the software that it belongs to. A host calls this when it starts."""
    read_trustee_page()
    template_sources()
    for file in (*library_files().values(), *host_files):
        content_of(file)
    return first_software()


def restart_notice() -> Phrase | None:
    """Return the request for a restart, if the installed software is no longer the one that this process runs."""
    if running_software() == software():
        return None
    return Phrase(
        "The software was changed on the disk, but the earlier version still runs. If this is an upgrade, restart "
        "every process that serves the votes."
    )


def restart_problems(approved: Software) -> list[Problem]:
    """Return a problem if a vote's software is installed, but this process is older. No other alert shows that."""
    if first_software() != approved and software() == approved and (notice := restart_notice()):
        return [Problem("restart", notice)]
    return []
