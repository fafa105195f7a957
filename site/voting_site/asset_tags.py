# SPDX-License-Identifier: GPL-3.0-or-later
"""Template tags that load scripts and styles with Subresource Integrity digests.

Browsers check the digests of what a page loads, but not of what a worker loads. WebKit does not check a module that
another one imports either.
"""

from __future__ import annotations

from functools import cache

from django import template
from django.conf import settings
from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString, mark_safe

from evote.web._hosting.screens.assets import integrity_of, style_sheet
from voting_site.asset_digests import script_names, static_files

register = template.Library()


def integrity(name: str) -> str:
    """Return the Subresource Integrity digest of a static file such as `site/vote.js`."""
    return integrity_of(static_files()[name])


@register.simple_tag
@cache
def preload_modules() -> SafeString:
    """Return `modulepreload` links that pin the digest of every JavaScript module that a script may import."""
    link = '<link rel="modulepreload" href="/static/{}" integrity="{}">'
    return format_html_join("\n", link, ((name, integrity(name)) for name in script_names()))


@register.simple_tag
@cache
def module_script(name: str) -> SafeString:
    """Return a `<script type="module">` tag for a static file, with its integrity digest."""
    return format_html(
        '<script type="module" src="/static/{}" integrity="{}"></script>', name, integrity(name)
    )


@register.simple_tag
def print_style(name: str) -> SafeString:
    """Return a link to a print-only style sheet, which does not block rendering."""
    link = '<link rel="stylesheet" media="print" href="/static/{}" integrity="{}">'
    return format_html(link, name, integrity(name))


@register.simple_tag
def inline_styles() -> SafeString:
    """Return the style sheet in a `<style>` tag, which saves a round trip on a slow network."""
    return mark_safe(f"<style>{style_sheet(settings.ACCENT)}</style>")  # noqa: S308 - our own file
