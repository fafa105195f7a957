# SPDX-License-Identifier: GPL-3.0-or-later
"""What voters take away: lists to print, professions de foi, and the texts of motions."""

from __future__ import annotations

from functools import cache

from django.conf import settings
from django.http import FileResponse, Http404, HttpRequest, HttpResponse
from django.views.decorators.http import require_GET

from evote.documents.candidate_lists import lists_printout
from evote.documents.formatting import LocaleFormatter
from evote.documents.layout_data import compose
from evote.documents.pdf import render_pdf
from evote.errors import REFUSALS
from evote.languages import Language, zone_of
from voting_site.ballot_boxes import Place, place_of
from voting_site.question_text import file_kind
from voting_site.time_formatting import language


@require_GET
def printed_lists(request: HttpRequest, place: str, contest: str) -> HttpResponse:
    """The lists of one contest as PDF, to print."""
    found = place_of(place)
    try:
        pdf = lists_pdf(found, contest, language(), len(found.box.public.amendments))
    except REFUSALS as error:
        raise Http404 from error
    return HttpResponse(pdf, content_type="application/pdf")


@cache
def lists_pdf(place: Place, contest: str, language: Language, amendments: int) -> bytes:
    """Return the lists of a contest as the election office prints them; each amendment may change their hours."""
    return render_pdf(
        compose(
            lists_printout(place.box.public, [contest]),
            LocaleFormatter(language, zone_of(settings.TIME_ZONE)),
        )
    )


@require_GET
def profession(request: HttpRequest, place: str, file: str) -> FileResponse:
    """A profession de foi or the text of a motion, as sealed. Only a PDF is shown; other formats are downloaded."""
    found = place_of(place)
    if all(one.file != file for one in found.box.public.manifest.attachments):
        raise Http404
    content = (found.folder / "record" / "professions" / file).open("rb")
    if file_kind(file) == "PDF":
        return FileResponse(content, content_type="application/pdf")
    return FileResponse(content, as_attachment=True, content_type="application/octet-stream")
