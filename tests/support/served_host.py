# SPDX-License-Identifier: GPL-3.0-or-later
"""The smallest host of `Elections`, for a real server that starts in the votes' folder."""

from __future__ import annotations

import asyncio
import os

from evote.web import Elections

votes = Elections(
    ".", url=os.environ["VOTES_URL"], sign_in="/login", clock=lambda: int(os.environ["VOTES_NOW"])
)
votes.box("agm").turnout()  # with `--preload`, this connects before the fork


def own_page(_environ: dict, start_response) -> list[bytes]:
    asyncio.run(asyncio.sleep(0))  # like Django's queries, this fails if an event loop seems to be running
    start_response("200 OK", [("Content-Type", "text/plain")])
    return [b"The host's own page"]


wsgi = votes.wsgi(own_page, authenticate=lambda environ: environ.get("HTTP_MEMBER"))
asgi = votes.asgi(authenticate=lambda request: request.headers.get("member"))
