# SPDX-License-Identifier: GPL-3.0-or-later
"""Downloads for voters: printable candidate lists, candidate statements and the texts of motions."""

from __future__ import annotations

from functools import lru_cache

from django.http import FileResponse, Http404, HttpRequest, HttpResponse
from django.utils.timezone import get_current_timezone_name
from django.views.decorators.http import require_GET

from evote.errors import REFUSALS
from evote.languages import Language, using_zone
from evote.office.documents.render import render_candidate_lists
from evote.web._hosting.screens.page_locale import language
from evote.web._hosting.screens.question_text import file_kind
from voting_site.elections.registry import SiteElection, election_or_404


@require_GET
def printed_lists(request: HttpRequest, election: str, contest: str) -> HttpResponse:
    """Serve the candidate lists of one contest as a PDF."""
    served = election_or_404(election)
    try:
        pdf = lists_pdf(
            served, contest, language(), len(served.public.amendments), get_current_timezone_name()
        )
    except REFUSALS as error:
        raise Http404 from error
    return HttpResponse(pdf, content_type="application/pdf")


@lru_cache(maxsize=256)
def lists_pdf(served: SiteElection, contest: str, language: Language, amendments: int, zone: str) -> bytes:
    """Render a contest's candidate lists as a PDF, and cache it.

    `amendments`, the number of amendments to the election, is only a cache key: each may change the voting hours.
    """
    with using_zone(zone):
        return render_candidate_lists(served.public, language, [contest], pdf=True)


@require_GET
def profession(request: HttpRequest, election: str, file: str) -> FileResponse:
    """Serve a file attached to the election: a candidate statement or a motion's text. Only a PDF is shown inline."""
    served = election_or_404(election)
    if all(attachment.file != file for attachment in served.public.manifest.attachments):
        raise Http404
    content = (served.folder / "record" / "professions" / file).open("rb")
    if file_kind(file) == "PDF":
        return FileResponse(content, content_type="application/pdf")
    return FileResponse(content, as_attachment=True, content_type="application/octet-stream")
