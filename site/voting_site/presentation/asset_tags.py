# SPDX-License-Identifier: GPL-3.0-or-later
"""Template tags that load the site's own scripts with Subresource Integrity digests, and the style sheet.

WebKit does not check the digest of a module that another one imports, so each gets a tag of its own.
"""

from __future__ import annotations

from functools import cache

from django import template
from django.conf import settings
from django.utils.html import format_html
from django.utils.safestring import SafeString, mark_safe

from evote.web._hosting.screens.assets import integrity_of, style_sheet
from voting_site.serving.asset_digests import static_files

register = template.Library()


@register.simple_tag
@cache
def module_script(name: str) -> SafeString:
    """Return a `<script type="module">` tag for a static file, with its integrity digest."""
    return format_html(
        '<script type="module" src="/static/{}" integrity="{}"></script>',
        name,
        integrity_of(static_files()[name]),
    )


@register.simple_tag
def inline_styles() -> SafeString:
    """Return the style sheet in a `<style>` tag, which saves a round trip on a slow network."""
    return mark_safe(f"<style>{style_sheet(settings.ACCENT)}</style>")  # noqa: S308 - our own file
