# SPDX-License-Identifier: GPL-3.0-or-later
"""The club's sign-in page, and its home page in Flask and FastAPI.

The sign-in asks for no password: never put it on a network.
"""

from html import escape
from pathlib import Path

import club
from voting import votes

STATIC = Path(__file__).parent / "static"


def home(member: str | None) -> str:
    items = ""
    for name in votes:
        vote = votes[name]
        note = ": please vote" if member and vote.state_of(member) == "can-vote" else ""
        items += f'<li><a href="{escape(vote.url)}">{escape(vote.title)}</a>{note}</li>'
    if member == club.SECRETARY:
        items += '<li><a href="/votes/_organiser/">Run the votes</a></li>'
    return _page(escape(club.NAME), f'<ul>{items}</ul><p><a href="/login">Sign in as another member</a></p>')


def login(hidden_fields: str = "") -> str:
    buttons = " ".join(
        f'<button name="member" value="{escape(member)}">{escape(name)}</button>'
        for member, name in club.names_by_id().items()
    )
    return _page("Who are you?", f'<form method="post">{hidden_fields}{buttons}</form>')


def after_login(asked: str | None) -> str:
    """Return where to go after signing in; never to another site."""
    return asked if asked and asked.startswith("/votes/") else "/"


def _page(title: str, body: str) -> str:
    viewport = '<meta name="viewport" content="width=device-width, initial-scale=1">'
    return f'<!doctype html><html lang="en">{viewport}<title>{title}</title><h1>{title}</h1>{body}</html>'
