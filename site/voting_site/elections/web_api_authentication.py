# SPDX-License-Identifier: GPL-3.0-or-later
"""Authenticates requests to an election's web API by the site's sessions. It runs in the API's worker threads."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from importlib import import_module

from django.conf import settings
from django.contrib.auth.models import AnonymousUser, User
from django.db import close_old_connections
from django.http import HttpRequest
from starlette.exceptions import HTTPException
from starlette.requests import Request

from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.web import BureauOnly, NotSignedIn
from voting_site.accounts.session_ends import has_signed_out
from voting_site.accounts.session_user import signed_in_user
from voting_site.accounts.voter_usernames import voter_id
from voting_site.officer_permissions import BUREAU, has_permission
from voting_site.overload.outages import DATABASE_OUTAGES
from voting_site.votes import Vote


def authenticate_voter(vote: Vote, request: Request) -> str:
    """Return the id on the roll of the voter who is signed in to this vote; raise NotSignedIn if there is none."""
    with _session_user(request, vote.cookie_name(settings.SESSION_COOKIE_NAME)) as user:
        if voter := voter_id(user, vote):
            return voter
    raise NotSignedIn


def authenticate_bureau(vote: Vote, request: Request) -> str:
    """Return the user name of the signed-in member of this vote's bureau; raise BureauOnly for anybody else."""
    with _session_user(request, settings.SESSION_COOKIE_NAME) as user:
        if has_permission(user, BUREAU, vote):
            return user.get_username()
    raise BureauOnly


@contextmanager
def _session_user(request: Request, cookie: str) -> Iterator[User | AnonymousUser]:
    """Yield the user whom a session cookie identifies, and afterwards give the database connection back."""
    close_old_connections()
    try:
        django_request, session_key = HttpRequest(), request.cookies.get(cookie)
        if has_signed_out(request.cookies, session_key):
            session_key = None
        django_request.session = import_module(settings.SESSION_ENGINE).SessionStore(session_key)
        yield signed_in_user(django_request)
    except DATABASE_OUTAGES:
        log_for_operator("The site's database does not answer.")
        raise HTTPException(503, headers={"Retry-After": "2"}) from None
    finally:
        close_old_connections()
