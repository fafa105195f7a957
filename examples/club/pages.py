# SPDX-License-Identifier: GPL-3.0-or-later
"""The club's own two pages. Its sign-in asks for no password: never put it on a network."""

from html import escape

from club import MEMBERS


def home(names):
    links = "".join(f'<li><a href="/votes/{name}/">{name}</a></li>' for name in names)
    return _page("The club", f'<ul>{links}</ul><p><a href="/login">Sign in as another member</a></p>')


def login(hidden_fields=""):
    buttons = (f'<button name="member" value="{one}">{escape(MEMBERS[one])}</button>' for one in MEMBERS)
    return _page("Who are you?", f'<form method="post">{hidden_fields}{" ".join(buttons)}</form>')


def after_login(asked):
    """Return where to go after signing in; never to another site."""
    return asked if asked and asked.startswith("/votes/") else "/"


def _page(title, body):
    return f'<!doctype html><html lang="en"><title>{title}</title><h1>{title}</h1>{body}</html>'
