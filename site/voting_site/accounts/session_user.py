# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the user of a session, for pages and for the web API."""

from __future__ import annotations

from typing import cast

from django.conf import settings
from django.contrib import auth
from django.contrib.auth.models import AnonymousUser, User
from django.http import HttpRequest
from django.utils.crypto import constant_time_compare

from voting_site import sql


def signed_in_user(request: HttpRequest) -> User | AnonymousUser:
    """Return the user of a valid session without the ORM; leave any other session to Django's `get_user`."""
    session = request.session
    if session.get(auth.BACKEND_SESSION_KEY) in settings.AUTHENTICATION_BACKENDS:
        key = int(session.get(auth.SESSION_KEY, 0))
        for user in sql.select(User, "SELECT * FROM auth_user WHERE id = %s AND is_active", key):
            if constant_time_compare(session.get(auth.HASH_SESSION_KEY, ""), user.get_session_auth_hash()):
                return user
    return cast("User | AnonymousUser", auth.get_user(request))
