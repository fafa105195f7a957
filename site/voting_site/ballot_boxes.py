# SPDX-License-Identifier: GPL-3.0-or-later
"""The ballot boxes of this site, and the web API over each with the site's own sign-in."""

from __future__ import annotations

import time
from dataclasses import dataclass
from functools import cache, cached_property
from importlib import import_module
from pathlib import Path
from typing import cast

from django.conf import settings
from django.contrib.auth import get_user
from django.contrib.auth.models import AnonymousUser, User
from django.db import close_old_connections
from django.http import Http404, HttpRequest
from fastapi import FastAPI
from starlette.requests import Request

from evote import BallotBox
from evote.board.record_folder import RecordFolder
from evote.box import ProofProcesses
from evote.box.alerts import Alert, log_alert
from evote.box.stores.operator_log import log_for_operator
from evote.errors import StorageError
from evote.manifest.contests import AnyContest
from evote.web import BureauOnly, NotSignedIn, create_app
from voting_site.office.alerts import raise_alert
from voting_site.office.integrity_worker import finding_of
from voting_site.result_files import is_published, published

SECONDS_BETWEEN_TRIALS = 2


@dataclass(frozen=True)
class Place:
    """One election of the event.

    Attributes:
        folder: The election folder.
    """

    folder: Path

    @cached_property
    def box(self) -> BallotBox:
        """The ballot box; opened once in a process."""
        return BallotBox.open(self.folder, proofs=proof_processes(), on_alert=self.alert)

    def alert(self, alert: Alert) -> None:
        """Tell the log and the bureau, without holding up the voter."""
        log_alert(alert)
        raise_alert(self.name, finding_of(alert))

    @property
    def record(self) -> RecordFolder:
        """The public files."""
        return RecordFolder(self.folder / "record")

    def wait_for_stores(self) -> None:
        """Open the box as soon as its databases can be reached: they may be changing places while a process starts."""
        while True:
            try:
                _ = self.box
            except StorageError as error:
                log_for_operator(error)
                time.sleep(SECONDS_BETWEEN_TRIALS)
            else:
                return

    @cached_property
    def name(self) -> str:
        """The beginning of the election id: part of addresses."""
        return self.box.public.id.hex()[:12]

    @property
    def api(self) -> str:
        """Where this election's web API is."""
        return f"/vote/{self.name}/v1"

    @property
    def published(self) -> Path:
        """Where files lie that everybody may download; `publish_results` makes them."""
        return published(self.folder)

    @property
    def is_published(self) -> bool:
        """Whether those files are all there."""
        return is_published(self.folder)

    def contest(self, contest_id: str) -> AnyContest:
        """Return a contest; raises ParameterError if there is none."""
        return self.box.public.manifest.contest(contest_id)


@cache
def places() -> tuple[Place, ...]:
    """Return all elections that voters see together."""
    return tuple(Place(folder) for folder in settings.ELECTIONS)


def place_of(name: str) -> Place:
    """Return the election with this name in addresses."""
    for place in places():
        if place.name == name:
            return place
    raise Http404


@cache
def proof_processes() -> ProofProcesses:
    """Proofs are verified beside this process, so that no request waits for another's."""
    return ProofProcesses(settings.PROOFS_AT_ONCE)


def user_of(request: Request) -> User | AnonymousUser:
    """Return who is signed in to Django; runs in a worker thread of the web API."""
    key = request.cookies.get(settings.SESSION_COOKIE_NAME)
    close_old_connections()
    try:
        asking = HttpRequest()
        asking.session = import_module(settings.SESSION_ENGINE).SessionStore(key)
        return cast("User | AnonymousUser", get_user(asking))
    finally:
        close_old_connections()


def voter_of(request: Request) -> str:
    """Return the voter's id as the roll has it."""
    user = user_of(request)
    if not user.is_authenticated or user.is_staff:
        raise NotSignedIn
    return user.get_username()


def bureau_of(request: Request) -> str:
    """Return which member of the bureau asks."""
    user = user_of(request)
    if not user.has_perm("voting_site.see_turnout"):
        raise BureauOnly
    return user.get_username()


def make_api(place: Place) -> FastAPI:
    """Make the web API of an election."""
    return create_app(
        place.box,
        authenticate=voter_of,
        bureau=bureau_of,
        host=settings.SITE_ADDRESS,
        record=place.folder / "record",
    )
