# SPDX-License-Identifier: GPL-3.0-or-later
"""What voters take away: lists to print, professions de foi, the proof of attendance."""

from __future__ import annotations

from datetime import UTC, datetime
from functools import cache

from django.conf import settings
from django.contrib.auth.decorators import login_required
from django.core.mail import EmailMessage
from django.http import FileResponse, Http404, HttpRequest, HttpResponse
from django.shortcuts import render
from django.template.loader import render_to_string
from django.utils.translation import get_language
from django.utils.translation import gettext as _
from django.views.decorators.http import require_GET, require_POST

from evote.documents.composition import compose
from evote.documents.lists import lists_paper
from evote.documents.pdf import render_pdf
from evote.documents.wording import Wording
from evote.errors import REFUSALS
from evote.languages import Language, zone_of
from evote.record.attendance_note import AttendanceNote
from voting_site.accounts.limits import PROOFS_OF_ATTENDANCE, within_limit
from voting_site.accounts.sending import send_mail
from voting_site.box import Place
from voting_site.views import place_of


@require_GET
def printed_lists(request: HttpRequest, place: str, contest: str) -> HttpResponse:
    """The lists of one contest as PDF, to print."""
    found = place_of(place)
    try:
        pdf = lists_pdf(found, contest, get_language(), len(found.box.public.amendments))
    except REFUSALS as error:
        raise Http404 from error
    return HttpResponse(pdf, content_type="application/pdf")


@cache
def lists_pdf(place: Place, contest: str, language: Language, amendments: int) -> bytes:
    """Return the lists of a contest as the election office prints them; each amendment may change their hours."""
    return render_pdf(
        compose(lists_paper(place.box.public, [contest]), Wording(language, zone_of(settings.TIME_ZONE)))
    )


@require_GET
def profession(request: HttpRequest, place: str, file: str) -> FileResponse:
    """A profession de foi, as sealed."""
    found = place_of(place)
    sealed = {
        one.file
        for contest in found.box.public.manifest.contests
        for choice in contest.lists
        for one in choice.professions
    }
    if file not in sealed:
        raise Http404
    return FileResponse(
        (found.folder / "record" / "professions" / file).open("rb"), content_type="application/pdf"
    )


@require_POST
@login_required
def attendance(request: HttpRequest, place: str, contest: str) -> HttpResponse:
    """Mail the voter their signed proof of attendance; it says nothing of a ballot."""
    box = place_of(place).box
    try:
        note = box.attendance_note(request.user.get_username(), contest)
    except REFUSALS as error:
        raise Http404 from error
    counted = f"proofs of {request.user.get_username()}"
    if not within_limit(counted, PROOFS_OF_ATTENDANCE):
        return render(request, "attendance.html", {"limit": True}, status=429)
    told = {
        "name": request.user.get_full_name() or request.user.get_username(),
        "voter": request.user.get_username(),
        "event": box.public.manifest.event,
        "contest": box.public.manifest.contest(contest).title,
        "time": datetime.fromtimestamp(AttendanceNote.from_note(note, box.public).minute, UTC),
    }
    mail = EmailMessage(
        _("Your proof of attendance"), render_to_string("attendance.txt", told), to=[request.user.email]
    )
    mail.attach("attendance.txt", note.decode(), "text/plain")
    send_mail(mail, counted)
    return render(request, "attendance.html")
