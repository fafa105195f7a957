# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures: an empty desk, and a laptop's home folder at each stage of one election."""

from __future__ import annotations

import logging
import traceback
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from django.utils import translation

from desk import general_meeting, works_council
from support.accessibility import axe  # noqa: F401 - a fixture
from support.desk_client import Laptop, laptop
from support.django_in_process import start_django
from support.folders import copy_folder
from support.openid_provider import at_provider, provider  # noqa: F401 - fixtures
from support.shared import built_once
from support.site_browser import browser  # noqa: F401 - a fixture


@pytest.fixture(autouse=True)
def no_error_is_logged(caplog: pytest.LogCaptureFixture) -> Iterator[None]:
    """A page can look right although a session crashed behind it. A test that provokes an error clears the log."""
    yield
    assert [one.getMessage() for one in caplog.get_records("call") if one.levelname == "ERROR"] == []


@pytest.fixture(autouse=True)
def no_notice_is_lost() -> Iterator[None]:
    """The library logs a notice that nobody collects. If a page caused it, the organiser never sees it."""
    lost: list[str] = []

    def note(record: logging.LogRecord) -> bool:
        modules = {frame.f_globals.get("__name__", "") for frame, _line in traceback.walk_stack(None)}
        is_about_input = "evote.storage.private_folder_permissions" not in modules
        if record.module == "notices" and "django.core.handlers.base" in modules and is_about_input:
            lost.append(record.getMessage())
        return True

    logging.getLogger("evote").addFilter(note)
    yield
    logging.getLogger("evote").removeFilter(note)
    assert lost == []


@pytest.fixture
def english() -> Iterator[None]:
    """For tests that call the desk's functions without a request."""
    start_django()
    with translation.override("en"):
        yield


@pytest.fixture
def at(tmp_path: Path) -> Iterator[Laptop]:
    with laptop(tmp_path / "laptop") as desk:
        yield desk


@pytest.fixture
def stage(tmp_path_factory: pytest.TempPathFactory, tmp_path: Path) -> Callable[[str], Path]:
    """Return a function that copies a stage of `meeting.STAGES`, or the counted `council`. Call it while no desk runs."""

    def built(name: str) -> Path:
        before, go_on = (general_meeting.STAGES | {"council": ("", works_council.hold)})[name]

        def build(folder: Path) -> None:
            if before:
                copy_folder(built(before), folder)
            with laptop(folder) as desk:
                go_on(desk)

        return built_once(tmp_path_factory, f"desk-{name}", build)

    def copy(name: str) -> Path:
        own = copy_folder(shared := built(name), tmp_path / name)
        for note in own.rglob("shares-*"):  # or the test would hand out the shared stage's files
            note.write_text(note.read_text().replace(str(shared), str(own)))
        return own

    return copy


@pytest.fixture
def dealt(stage: Callable[[str], Path]) -> Iterator[Laptop]:
    """The page of an election whose share files are all in one folder."""
    with laptop(stage("dealt")) as desk:
        yield desk.follow("dealt")
