# SPDX-License-Identifier: GPL-3.0-or-later
"""Static files, each with its digest. Browsers compare what a page loads.

What a worker loads they do not compare; nor does WebKit compare a module that another one imports.
"""

from __future__ import annotations

import base64
import hashlib
from functools import cache
from pathlib import Path

from django import template
from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString

from evote.software import client_folder

HERE = Path(__file__).parent
FOLDERS = {"site": HERE / "static", "client": client_folder()}
register = template.Library()


@cache
def integrity(name: str) -> str:
    """Return the digest of a file, as `site/vote.js`, for its `integrity` attribute."""
    folder, _, path = name.partition("/")
    digest = hashlib.sha384((FOLDERS[folder] / path).read_bytes()).digest()
    return f"sha384-{base64.b64encode(digest).decode()}"


@register.simple_tag
@cache
def modules() -> SafeString:
    """Say what every module must be that a program can import."""
    names = [
        f"{folder}/{path.relative_to(root)}"
        for folder, root in FOLDERS.items()
        for path in root.rglob("*.js")
    ]
    return format_html_join(
        "\n",
        '<link rel="modulepreload" href="/static/{}" integrity="{}">',
        ((name, integrity(name)) for name in sorted(names)),
    )


@register.simple_tag
def program(name: str) -> SafeString:
    """Load a program of the site."""
    return format_html(
        '<script type="module" src="/static/{}" integrity="{}"></script>', name, integrity(name)
    )


@register.simple_tag
def style(name: str) -> SafeString:
    """Load a style sheet."""
    return format_html('<link rel="stylesheet" href="/static/{}" integrity="{}">', name, integrity(name))
