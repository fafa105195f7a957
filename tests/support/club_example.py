# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules of `examples/club`, imported anew for one test."""

from __future__ import annotations

import os
import re
import shutil
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from importlib import import_module
from pathlib import Path
from types import ModuleType
from unittest.mock import patch

from django.conf import global_settings
from django.test import override_settings

from support.django_in_process import configured, site_environment
from support.guide_blocks import DOCS
from support.web_api import EXAMPLES

CLUB = EXAMPLES / "club"


def copy_of_club(folder: Path, holder: str) -> Path:
    """Copy the example, and give it a last route that takes everything. For `server`, take the guide's policy."""
    club = Path(shutil.copytree(CLUB, folder / "club", ignore=shutil.ignore_patterns("__pycache__")))
    _replace(
        club / "django_site.py",
        "\n]\n",
        '\n    path("<path:page>", lambda request, page: HttpResponse("A page")),\n]\n',
    )
    if holder == "server":
        argument = re.search(r"In `make_draft`, write `(.*?)`", (DOCS / "how-to" / "embed.md").read_text())[1]
        _replace(club / "voting.py", "policy=KeyPolicy.of(club.TRUSTEES, threshold=2)", argument)
    return club


def _replace(file: Path, old: str, new: str) -> None:
    assert file.read_text().count(old) == 1
    file.write_text(file.read_text().replace(old, new))


@contextmanager
def imported_voting(folder: Path, club: Path = CLUB, **environment: str) -> Iterator[ModuleType]:
    """Import `voting.py` over an empty folder; the club's other modules can then be imported too."""
    with (
        patch.object(sys, "path", [str(club), *sys.path]),
        patch.dict(os.environ, environment, VOTES_FOLDER=str(folder / "votes"), SECRET="for this test alone"),
    ):
        voting = import_module("voting")
        try:
            yield voting
        finally:
            close_boxes(voting)
            for file in CLUB.glob("*.py"):
                sys.modules.pop(file.stem, None)


def close_boxes(voting: ModuleType) -> None:
    voting.votes._votes.sealed_votes._cache.close_idle(lambda _: False, idle_seconds=0)


@contextmanager
def club_in_django(folder: Path) -> Iterator[None]:
    """Use the club's settings. Django is set up once in a process, so its tables are the voting site's."""
    own = import_module("django_settings")
    names = ("ROOT_URLCONF", "MIDDLEWARE", "TEMPLATES", "LOGIN_URL", "TIME_ZONE")
    with (
        configured(site_environment(folder)),
        override_settings(
            **{name: getattr(own, name) for name in names},
            ALLOWED_HOSTS=["*"],
            SECURE_SSL_REDIRECT=False,
            FORM_RENDERER=global_settings.FORM_RENDERER,
        ),
    ):
        yield
