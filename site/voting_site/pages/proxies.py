# SPDX-License-Identifier: GPL-3.0-or-later
"""What a voter is told of a proxy that they gave or lost, and the button by which a giver takes it back."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from typing import NamedTuple

from django.contrib.auth.decorators import login_required
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.views.decorators.http import require_POST

from evote.errors import ParameterError, StateError
from voting_site.accounts.voter_usernames import full_name_of, voter_id
from voting_site.elections.registry import election_or_404, served_elections
from voting_site.page_context import vote_status_of


class ProxyNotice(NamedTuple):
    """A proxy that the voter gave, or that they held until it was revoked.

    Attributes:
        other: The name of the other elector.
        cast: For the giver, the titles of the ballots that the holder has cast.
        needs_letter: Whether only a new letter from the issuer revokes it (ELG-12).
    """

    election: str
    other: str
    is_given: bool
    is_revoked: bool
    cast: list[str]
    may_revoke: bool
    needs_letter: bool


def proxy_notices(request: HttpRequest) -> Iterator[ProxyNotice]:
    """Yield a notice for each such proxy of the signed-in voter."""
    voter = voter_id(request.user)
    for served in (served for served in served_elections() if served.public.manifest.proxy_limit):
        for proxy in served.box.proxies(voter):
            is_given = proxy.giver == voter
            if not (is_given or proxy.revoked):
                continue
            other, states = (proxy.holder, served.box.status(voter)) if is_given else (proxy.giver, {})
            cast = [
                served.contest(name).title
                for name, state in states.items()
                if state == "voted" and proxy.covers(name)
            ]
            may_revoke = (
                not proxy.revoked
                and len(cast) < len(states)
                and vote_status_of(served).phase in ("before", "open")
            )
            name, needs_letter = full_name_of(other) or other, served.manifest.issuer is not None
            yield ProxyNotice(served.name, name, is_given, proxy.revoked, cast, may_revoke, needs_letter)


@require_POST
@login_required
def revoke(request: HttpRequest, election: str) -> HttpResponse:
    """Revoke the signed-in voter's proxy. Their list of ballots then shows where it stands."""
    with suppress(ParameterError, StateError):  # pressed twice, or too late
        election_or_404(election).box.revoke_proxy(voter_id(request.user))
    return redirect("dashboard")
