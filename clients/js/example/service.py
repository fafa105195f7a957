# SPDX-License-Identifier: Apache-2.0
# ruff: noqa: INP001
"""The voting service behind portal.mjs. Only the portal should be able to reach it.

ELECTION=election/ HOST=vote.example.org PORTAL_SECRET=... uvicorn service:app --no-access-log
"""

import hmac
import os
from pathlib import Path
from urllib.parse import unquote

from fastapi import Request

from evote import BallotBox
from evote.web import NotSignedIn, create_app

SHORTEST_SECRET = 32
folder, secret = Path(os.environ["ELECTION"]), os.environ["PORTAL_SECRET"].encode()
if len(secret) < SHORTEST_SECRET:
    raise SystemExit("PORTAL_SECRET needs at least 32 random characters: try `openssl rand -hex 32`.")


def voter_of(request: Request) -> str:
    """Accept the voter's id only from a caller who knows the portal's secret."""
    if not hmac.compare_digest(request.headers.get("portal-secret", "").encode(), secret):
        raise NotSignedIn
    return unquote(request.headers.get("portal-voter", ""))


box = BallotBox.open(folder)
app = create_app(
    box, authenticate=voter_of, host=os.environ["HOST"], record=folder / "record", sequencer=True
)
