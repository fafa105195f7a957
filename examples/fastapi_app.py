# SPDX-License-Identifier: GPL-3.0-or-later
"""A ballot box in a FastAPI application. Environment: ELECTION, USERS, SECRET, HOST; docs/how-to/embed.md."""

from __future__ import annotations

import asyncio
import json
import os
import time
from pathlib import Path

from attempts import Attempts
from fastapi import FastAPI, HTTPException, Request
from starlette.middleware.sessions import SessionMiddleware

from evote import BallotBox
from evote.web import SILENT, BureauOnly, NotSignedIn, create_app, publishing

folder = Path(os.environ["ELECTION"])
users = json.loads(Path(os.environ["USERS"]).read_text())  # yours: {"1001": "a code sent by letter", …}
attempts = Attempts(folder / "private" / "attempts.db", os.environ["SECRET"])
box = BallotBox.open(folder)
SECONDS = 600  # without a request; the cookie ends with the browser


def voter_of(request: Request) -> str:
    if request.session.get("until", 0) < time.time():
        raise NotSignedIn
    request.session["until"] = time.time() + SECONDS
    return str(request.session["voter"])


def bureau_of(request: Request) -> str:
    if voter_of(request) != "garnier":
        raise BureauOnly
    return "garnier"


# Ballots enter the log at the sealed times as long as the application lives.
app = FastAPI(lifespan=lambda _: publishing(box), telemetry=SILENT, docs_url=None, redoc_url=None)
cookie = {"max_age": None, "same_site": "strict", "https_only": "WITHOUT_TLS" not in os.environ}
app.add_middleware(SessionMiddleware, secret_key=os.environ["SECRET"], **cookie)


@app.post("/sign-in")
async def sign_in(request: Request) -> None:
    if request.headers.get("content-type", "").partition(";")[0] != "application/json":
        raise HTTPException(415)  # a form on another site can send any other type
    try:
        given, address = await request.json(), request.client.host if request.client else ""
    except (RecursionError, ValueError):
        raise HTTPException(400) from None
    if (status := await asyncio.to_thread(attempts.check, users, given, address)) != 200:
        raise HTTPException(status)
    request.session.update(voter=given["voter"], until=time.time() + SECONDS)


hooks = {"authenticate": voter_of, "bureau": bureau_of}
app.mount("/vote", create_app(box, **hooks, host=os.environ["HOST"], record=folder / "record"))
