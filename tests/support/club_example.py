# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules of `examples/club`, imported anew for one test."""

from __future__ import annotations

import os
import secrets
import shutil
import sys
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from importlib import import_module
from pathlib import Path
from types import ModuleType
from unittest.mock import patch

from django.apps import apps
from django.conf import global_settings, settings
from django.db import connection
from django.test import override_settings

from support.django_in_process import configured, site_environment
from support.web_api import EXAMPLES

CLUB = EXAMPLES / "club"


def copy_of_club(folder: Path, holder: str) -> Path:
    """Copy the example, and give it a last route that takes everything. For `server`, let it hold the key."""
    club = Path(shutil.copytree(CLUB, folder / "club", ignore=shutil.ignore_patterns("__pycache__")))
    _replace(
        club / "django_site.py",
        "\n]\n",
        '\n    path("<path:page>", lambda request, page: HttpResponse("A page")),\n]\n',
    )
    if holder == "server":
        _replace(club / "voting.py", "of(club.TRUSTEES, threshold=2)", "server_held(club.NAME)")
    return club


def _replace(file: Path, old: str, new: str) -> None:
    assert file.read_text().count(old) == 1
    file.write_text(file.read_text().replace(old, new))


def settings_for(place: str, folder: Path) -> dict[str, str]:
    """Return the variables that keep the votes at an `address`, or in a `folder`."""
    if place == "folder":
        return {"EVOTE_DATABASE": "", "VOTES_FOLDER": str(folder / "votes")}
    return {"EVOTE_DATABASE": f"sqlite:///{folder}/votes.db", "EVOTE_KEY": secrets.token_hex(32)}


@contextmanager
def imported_voting(folder: Path, place: str, club: Path = CLUB, **environment: str) -> Iterator[ModuleType]:
    """Import `voting.py`, without any vote; the club's other modules can then be imported too."""
    with (
        patch.object(sys, "path", [str(club), *sys.path]),
        patch.dict(os.environ, environment | settings_for(place, folder), SECRET="for this test alone"),
        ExitStack() as stack,
    ):
        for file in CLUB.glob("*.py"):
            stack.callback(sys.modules.pop, file.stem, None)
        voting = import_module("voting")
        stack.callback(voting.votes._votes.close)
        yield voting


def close_boxes(voting: ModuleType) -> None:
    voting.votes._votes.sealed_votes._cache.close_idle(lambda _: False, idle_seconds=0)


@contextmanager
def club_in_django(folder: Path) -> Iterator[None]:
    """Use the club's settings. Django is set up once in a process, so its tables are the voting site's, and two more."""
    own = import_module("django_settings")
    names = (
        "ROOT_URLCONF",
        "MIDDLEWARE",
        "TEMPLATES",
        "LOGIN_URL",
        "TIME_ZONE",
        "STATIC_URL",
        "STATICFILES_DIRS",
    )
    with configured(site_environment(folder)), ExitStack() as stack:
        stack.callback(_forget_application)
        stack.enter_context(
            override_settings(
                **{name: getattr(own, name) for name in names},
                INSTALLED_APPS=[*dict.fromkeys([*settings.INSTALLED_APPS, *own.INSTALLED_APPS])],
                ALLOWED_HOSTS=["*"],
                SECURE_SSL_REDIRECT=False,
                FORM_RENDERER=global_settings.FORM_RENDERER,
            )
        )
        apps.get_model("contenttypes.ContentType").objects.clear_cache()  # of another test's database
        with connection.schema_editor() as editor:
            for model in (apps.get_model("admin.LogEntry"), apps.get_model("club_votes.Vote")):
                editor.create_model(model)
        yield


def _forget_application() -> None:
    """The next test imports it anew, with another `voting`."""
    for model in apps.all_models.pop("club_votes", {}).values():
        sys.modules["django.contrib.admin.sites"].site._wrapped._registry.pop(model, None)
    for module in [name for name in sys.modules if name.partition(".")[0] == "club_votes"]:
        del sys.modules[module]
