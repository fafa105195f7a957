# SPDX-License-Identifier: GPL-3.0-or-later
"""The Content Security Policy and the other security headers of the voter's pages."""

from __future__ import annotations

from evote.web._hosting.screens.assets import sri_digest, style_sheet

SOURCES = {
    "default-src": "'none'",
    "script-src": "'self'",
    "worker-src": "'self'",
    "style-src": "'none'",
    "font-src": "'self'",
    "img-src": "'self' data:",
    "connect-src": "'self'",
    "form-action": "'self'",
    "base-uri": "'none'",
    "frame-ancestors": "'none'",
}
CSP_HEADER = "Content-Security-Policy"


def content_policy(changes: dict[str, str]) -> str:
    """Return the default Content Security Policy with some directives replaced."""
    return "; ".join(f"{name} {value}" for name, value in (SOURCES | changes).items())


def page_policy(accent: str) -> str:
    """Return the Content Security Policy of the site's pages, which allows their inline style sheet by its digest."""
    return content_policy({"style-src": f"'self' '{sri_digest(style_sheet(accent).encode())}'"})


EMBEDDED_POLICY = content_policy({"style-src": "'self'", "img-src": "'self'"})
"""The policy of the pages of `Elections`. It allows nothing that a host's own `default-src 'self'` would forbid."""
PUBLISHED_POLICY = content_policy(
    {"script-src": "'none'", "style-src": "'unsafe-inline'", "font-src": "data:"}
)
"""The policy of published minutes, which embed their style and fonts and run no script."""
HEADERS = {
    CSP_HEADER: content_policy({}),
    "X-Content-Type-Options": "nosniff",
    "Referrer-Policy": "same-origin",
    "Cache-Control": "no-store",
    "Permissions-Policy": "camera=(), geolocation=(), microphone=()",
    "Cross-Origin-Resource-Policy": "same-origin",
}
