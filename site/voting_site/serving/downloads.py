# SPDX-License-Identifier: GPL-3.0-or-later
"""Responses that a browser saves as a file."""

from __future__ import annotations

from django.http import HttpResponse


def download(data: bytes, name: str, kind: str = "application/octet-stream") -> HttpResponse:
    """Return a response that downloads `data` as a file; `name` must be ASCII."""
    return HttpResponse(
        data, content_type=kind, headers={"Content-Disposition": f'attachment; filename="{name}"'}
    )
