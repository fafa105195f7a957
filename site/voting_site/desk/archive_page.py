# SPDX-License-Identifier: GPL-3.0-or-later
"""The page on which the organiser makes the archive, sees its codes once, and downloads it."""

from __future__ import annotations

from functools import partial
from typing import Any, Final

from django.http import HttpRequest, HttpResponse, StreamingHttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import redirect
from django.utils.translation import gettext as _
from django.views.decorators.http import require_GET

from evote._core.encoding.text_decoding import name_key
from evote.keys.activation_codes import random_code
from evote.storage.files import is_file, open_plain
from evote.web._hosting.screens.number_formatting import grouped_hex
from voting_site.desk.archive import (
    archive_name,
    archive_path,
    last_archive,
    make_archive,
    may_be_archived,
    read_blocks,
)
from voting_site.desk.rendering import DISPLAYED_ERRORS, election_view, get_or_post, render_page
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import FormError, as_form_error, collect_errors, parse_name

_KEEPER_FIELDS: Final = ("keeper-1", "keeper-2")


@get_or_post
@election_view
def archive_page(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Ask who will keep the codes; then make the archive, and show them in this answer only."""
    desk_election, context = status.desk_election, dict[str, Any]()
    if not may_be_archived(desk_election):
        return redirect(desk_election.url)
    made = None
    if request.method == "POST":
        try:
            codes = {name: random_code() for name in _keepers(request)}
            made = make_archive(desk_election, codes, actor="organiser")
            context["codes"] = codes
        except DISPLAYED_ERRORS as error:
            context["form_error"] = as_form_error(error)
    # Nobody may have seen the codes of an archive that was never downloaded, so that one is not offered again.
    if not made and (earlier := last_archive(desk_election)) and earlier.is_downloaded:
        made = earlier
    return render_page(
        request,
        "archive",
        status=status,
        made=made,
        fingerprint=made and grouped_hex(bytes.fromhex(made.digest)),
        has_file=made and is_file(archive_path(desk_election, made)),
        keepers=[(field, request.POST.get(field, "")) for field in _KEEPER_FIELDS],
        **context,
    )


def _keepers(request: HttpRequest) -> list[str]:
    missing = _("Enter this person’s name.")
    first, second = collect_errors(
        *(
            partial(parse_name, request.POST.get(field, ""), field, missing=missing)
            for field in _KEEPER_FIELDS
        )
    )
    if name_key(first) == name_key(second):
        raise FormError(_("%(name)s appears twice.") % {"name": second}, _KEEPER_FIELDS[1])
    return [first, second]


@require_GET
@election_view
def download_archive(request: HttpRequest, status: ElectionStatus, digest: str) -> HttpResponseBase:
    """Send the archive that has this digest. Another would not open with the codes that were shown beside the link."""
    desk_election = status.desk_election
    made = last_archive(desk_election) if may_be_archived(desk_election) else None
    if not (made and made.digest == digest and is_file(path := archive_path(desk_election, made))):
        raise FormError(_("This archive is no longer here, and its archive codes open no other."))
    headers = {
        "Content-Disposition": f'attachment; filename="{archive_name(desk_election)}"',
        "Content-Length": str(path.stat().st_size),
    }
    blocks = read_blocks(desk_election, made, open_plain(path))
    return StreamingHttpResponse(blocks, content_type="application/x-tar", headers=headers)
