# SPDX-License-Identifier: GPL-3.0-or-later
"""The club's site in FastAPI: uvicorn --no-access-log fastapi_site:app"""

import hmac
import os
from urllib.parse import parse_qsl

import club
import pages
from fastapi import FastAPI, HTTPException, Request
from fastapi.responses import HTMLResponse, RedirectResponse
from fastapi.staticfiles import StaticFiles
from voting import votes

from evote.web import SILENT

SECRET = os.environ["SECRET"].encode()
app = FastAPI(telemetry=SILENT)
app.mount("/static", StaticFiles(directory=pages.STATIC))


def signed(member: str) -> str:
    return f"{member}.{hmac.digest(SECRET, member.encode(), 'sha256').hex()}"


def member_of(request: Request) -> str | None:
    cookie = request.cookies.get("member", "")
    member = cookie.partition(".")[0]
    return member if hmac.compare_digest(cookie.encode(), signed(member).encode()) else None


def is_staff(request: Request, _name: str) -> bool:
    return member_of(request) == club.SECRETARY


@app.get("/")
def home(request: Request) -> HTMLResponse:
    return HTMLResponse(pages.home(member_of(request)))


@app.get("/login")
def login_form() -> HTMLResponse:
    return HTMLResponse(pages.login())


@app.post("/login")
async def login(request: Request) -> RedirectResponse:
    member = dict(parse_qsl((await request.body()).decode(errors="replace"))).get("member", "")
    if member not in club.names_by_id():
        raise HTTPException(403)
    response = RedirectResponse(pages.after_login(request.query_params.get("next")), 303)
    response.set_cookie("member", signed(member), httponly=True)
    return response


# The votes
app.mount("/votes", votes.asgi(authenticate=member_of, may_organise=is_staff))
