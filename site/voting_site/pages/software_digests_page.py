# SPDX-License-Identifier: GPL-3.0-or-later
"""The page «Check the software», which publishes the digests of the running software for comparison."""

from __future__ import annotations

from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.views.decorators.http import require_GET

from evote.web._hosting.installation import load_installation
from evote.web._hosting.screens.assets import sha256_of
from voting_site.elections.registry import served_elections
from voting_site.serving.asset_digests import script_names, site_digest, static_files

# Read when the site starts, so that an upgrade on the disk changes neither this page nor the files that it lists.
_RUNNING = load_installation(static_files().values())
site_digest()


@require_GET
def software_page(request: HttpRequest) -> HttpResponse:
    """Show the digests of the running evote library, site and scripts, so that anybody can compare them."""
    context = {
        "elections": [served.public for served in served_elections()],
        "running": _RUNNING,
        "site_digest": site_digest(),
        "files": [(name, sha256_of(static_files()[name])) for name in script_names()],
    }
    return render(request, "software-check.html", context)


@require_GET
def checksums(request: HttpRequest) -> HttpResponse:
    """Serve the SHA-256 digests of the site's JavaScript files, in the format that `sha256sum --check` reads."""
    lines = (f"{sha256_of(static_files()[name])}  static/{name}\n" for name in script_names())
    return HttpResponse("".join(lines), content_type="text/plain; charset=utf-8")
