# SPDX-License-Identifier: GPL-3.0-or-later
"""Template tags for scripts and styles, each with its digest. Browsers compare what a page loads.

They do not compare what a worker loads; nor does WebKit compare a module that another one imports.
"""

from __future__ import annotations

from functools import cache

from django import template
from django.conf import settings
from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString, mark_safe

from voting_site.asset_digests import digest_for_browsers, in_groups, program_names, static_file, style_sheet

register = template.Library()
register.filter(in_groups)


@cache
def integrity(name: str) -> str:
    """Return the digest of a file such as `site/vote.js`, for its `integrity` attribute."""
    return digest_for_browsers(static_file(name).read_bytes())


@register.simple_tag
def modules() -> SafeString:
    """Say what every module must be that a program can import."""
    link = '<link rel="modulepreload" href="/static/{}" integrity="{}">'
    return format_html_join("\n", link, ((name, integrity(name)) for name in program_names()))


@register.simple_tag
def program(name: str) -> SafeString:
    """Load a program of the site."""
    return format_html(
        '<script type="module" src="/static/{}" integrity="{}"></script>', name, integrity(name)
    )


@register.simple_tag
def print_style(name: str) -> SafeString:
    """Load a style sheet for paper, which holds up no drawing."""
    link = '<link rel="stylesheet" media="print" href="/static/{}" integrity="{}">'
    return format_html(link, name, integrity(name))


@register.simple_tag
def styles() -> SafeString:
    """Put the style sheet into the page, which a slow network then draws after one round trip instead of two."""
    return mark_safe(f"<style>{style_sheet(settings.ACCENT)}</style>")  # noqa: S308 - our own file
