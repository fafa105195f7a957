# SPDX-License-Identifier: GPL-3.0-or-later
"""What browsers are allowed to load and keep. Needs no settings, so that `served` can compare it."""

from __future__ import annotations

from voting_site.asset_digests import digest_for_browsers, style_sheet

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
POLICY = "Content-Security-Policy"


def policy(changes: dict[str, str]) -> str:
    """Return what a document may load."""
    return "; ".join(f"{name} {value}" for name, value in (SOURCES | changes).items())


def page_policy(accent: str) -> str:
    """Return the policy of pages, which allows the style sheet inside them by its digest."""
    return policy({"style-src": f"'self' '{digest_for_browsers(style_sheet(accent).encode())}'"})


PUBLISHED_POLICY = policy({"script-src": "'none'", "style-src": "'unsafe-inline'", "font-src": "data:"})
"""Minutes bring their style and fonts along, and run nothing."""
HEADERS = {
    POLICY: policy({}),
    "X-Content-Type-Options": "nosniff",
    "Referrer-Policy": "same-origin",
    "Cache-Control": "no-store",
    "Permissions-Policy": "camera=(), geolocation=(), microphone=()",
    "Cross-Origin-Resource-Policy": "same-origin",
}
