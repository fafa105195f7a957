# SPDX-License-Identifier: GPL-3.0-or-later
"""The club's site in Flask: gunicorn --workers 3 --threads 8 flask_site:app"""

import os
from wsgiref.types import WSGIEnvironment

import club
import pages
from flask import Flask, abort, redirect, request, session
from flask.typing import ResponseReturnValue
from voting import votes

app = Flask(__name__)
app.config.update(SECRET_KEY=os.environ["SECRET"], SESSION_COOKIE_SAMESITE="Lax")


@app.get("/")
def home() -> str:
    return pages.home(session.get("member"))


@app.route("/login", methods=["GET", "POST"])
def login() -> ResponseReturnValue:
    if request.method != "POST":
        return pages.login()
    if request.form["member"] not in club.names_by_id():
        abort(403)
    session["member"] = request.form["member"]
    session["is_staff"] = session["member"] == club.SECRETARY
    return redirect(pages.after_login(request.args.get("next")))


# The votes
def voter_of(environ: WSGIEnvironment) -> str:
    with app.request_context(environ):
        return str(session.get("member") or "")


def is_staff(environ: WSGIEnvironment, _name: str) -> bool:
    with app.request_context(environ):
        return session.get("is_staff") is True


app.wsgi_app = votes.wsgi(app.wsgi_app, authenticate=voter_of, may_organise=is_staff)  # type: ignore[assignment]
