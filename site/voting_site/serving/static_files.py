# SPDX-License-Identifier: GPL-3.0-or-later
"""Serves `/static/`, on the site and on the laptop's desk."""

from __future__ import annotations

from starlette.routing import Mount
from starlette.types import Receive, Scope, Send

from evote.web._hosting.static_files import static_response
from voting_site.serving.asset_digests import static_files


async def _serve(scope: Scope, receive: Receive, send: Send) -> None:
    name = scope["path"].partition("/static/")[2]
    await static_response(static_files(), name, scope)(scope, receive, send)


def static_mounts() -> list[Mount]:
    """Return the routes of the static files."""
    folders = sorted({name.partition("/")[0] for name in static_files()})
    return [Mount(f"/static/{folder}", _serve) for folder in folders]
