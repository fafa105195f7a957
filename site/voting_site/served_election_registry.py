# SPDX-License-Identifier: GPL-3.0-or-later
"""The elections that this site serves: each one's ballot box, and its web API behind the site's sign-in."""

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

from evote import BallotBox, RecordFolder
from evote.box import Alert, ProofProcesses, log_alert, log_for_operator
from evote.errors import StorageError
from evote.manifest import AnyContest
from evote.web import BureauOnly, NotSignedIn, create_app
from voting_site.office.integrity_alert_emails import raise_alert
from voting_site.office.integrity_check_subprocess import finding_from_alert
from voting_site.result_publishing import is_published, results_folder

RETRY_SECONDS = 2


@dataclass(frozen=True)
class ServedElection:
    """An election that this site serves, with its ballot box, public record and URLs.

    Attributes:
        folder: The election folder.
    """

    folder: Path

    @cached_property
    def box(self) -> BallotBox:
        """The election's `BallotBox` object, which is loaded once per process."""
        return BallotBox.open(self.folder, proofs=proof_pool(), on_alert=self.alert)

    def alert(self, alert: Alert) -> None:
        """Log an integrity alert from the ballot box, and report it to the election bureau in the background."""
        log_alert(alert)
        raise_alert(self.name, finding_from_alert(alert))

    @property
    def record(self) -> RecordFolder:
        """The folder of the election's public record, from which anybody can verify the election."""
        return RecordFolder(self.folder / "record")

    def wait_for_stores(self) -> None:
        """Connect to the ballot box's databases, retrying until they answer: a failover may be under way."""
        while True:
            try:
                _ = self.box
            except StorageError as error:
                log_for_operator(error)
                time.sleep(RETRY_SECONDS)
            else:
                return

    @cached_property
    def name(self) -> str:
        """The first 12 hexadecimal digits of the election id, which identify it in URLs."""
        return self.box.public.id.hex()[:12]

    @property
    def api(self) -> str:
        """The URL prefix of this election's web API."""
        return f"/vote/{self.name}/v1"

    @property
    def published(self) -> Path:
        """The folder of result files for download, which `publish_results` fills."""
        return results_folder(self.folder)

    @property
    def is_published(self) -> bool:
        """Whether the election's downloadable result files have all been written."""
        return is_published(self.folder)

    def contest(self, contest_id: str) -> AnyContest:
        """Return the election's contest with this id; raise ParameterError if there is none."""
        return self.box.public.manifest.contest(contest_id)


@cache
def served_elections() -> tuple[ServedElection, ...]:
    """Return all elections that this site serves; its pages present them to voters as a single vote."""
    return tuple(ServedElection(folder) for folder in settings.ELECTIONS)


def election_or_404(name: str) -> ServedElection:
    """Return the served election with this URL name, or raise Http404."""
    for served in served_elections():
        if served.name == name:
            return served
    raise Http404


@cache
def proof_pool() -> ProofProcesses:
    """Return the process pool that verifies ballot proofs, so that verification blocks no other request."""
    return ProofProcesses(settings.PROOFS_AT_ONCE)


def session_user(request: Request) -> User | AnonymousUser:
    """Return the Django user whom a web API request's session cookie identifies. Runs in a worker thread of the API."""
    key = request.cookies.get(settings.SESSION_COOKIE_NAME)
    close_old_connections()
    try:
        django_request = HttpRequest()
        django_request.session = import_module(settings.SESSION_ENGINE).SessionStore(key)
        return cast("User | AnonymousUser", get_user(django_request))
    finally:
        close_old_connections()


def authenticate_voter(request: Request) -> str:
    """Return the signed-in voter's id on the electoral roll; raise NotSignedIn if no voter is signed in."""
    user = session_user(request)
    if not user.is_authenticated or user.is_staff:
        raise NotSignedIn
    return user.get_username()


def authenticate_bureau(request: Request) -> str:
    """Return the user name of the signed-in member of the election bureau; raise BureauOnly for anybody else."""
    user = session_user(request)
    if not user.has_perm("voting_site.see_turnout"):
        raise BureauOnly
    return user.get_username()


def make_api(served: ServedElection) -> FastAPI:
    """Create an election's web API, authenticated by the site's sessions."""
    return create_app(
        served.box,
        authenticate=authenticate_voter,
        bureau=authenticate_bureau,
        host=settings.SITE_ADDRESS,
        record=served.folder / "record",
    )
