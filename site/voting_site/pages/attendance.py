# SPDX-License-Identifier: GPL-3.0-or-later
"""The proof of attendance: a PDF whose link and QR code hold a signed note, and the page that checks it."""

from __future__ import annotations

import io
import json
import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from typing import Literal

import segno
import typst
from django.conf import settings
from django.contrib.auth.decorators import login_required
from django.contrib.auth.models import User
from django.core.exceptions import ValidationError
from django.core.mail import EmailMessage
from django.core.validators import validate_email
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import render
from django.template.loader import render_to_string
from django.urls import reverse
from django.utils.translation import gettext as _
from django.views.decorators.csrf import csrf_exempt
from django.views.decorators.http import require_GET, require_http_methods, require_POST

from evote.encoding.base64url import decode_base64url, encode_base64url
from evote.errors import REFUSALS
from evote.record.attendance_note import FIRST_LINE, AttendanceNote
from voting_site.accounts.messaging import send_mail, signed
from voting_site.accounts.rate_limits import PROOFS_OF_ATTENDANCE, within_limit
from voting_site.asset_digests import PACKAGE, in_groups
from voting_site.ballot_boxes import Place, place_of, places
from voting_site.pages.custom_pages import emblem_file
from voting_site.time_formatting import language, moment, written

LINK = re.compile(rb"proof=([\w-]{100,4000})")
PROOFS_TO_OTHERS = 10
"""Emails an hour that a voter can have sent to other addresses than their own."""
PATIENCE = 5.0
"""Seconds for which a page waits for the mail server."""
_PLAIN_ADDRESS = re.compile(r"[\w.'+&-]+@[\w-]+(\.[\w-]+)+")
_STATUSES = {"sent": 200, "unsent": 202, "invalid": 400, "limit": 429}


@dataclass(frozen=True)
class Attendance:
    """A note whose signature was verified, and what it says."""

    place: Place
    signed: bytes
    note: AttendanceNote

    @classmethod
    def verified(cls, place: Place, signed: bytes) -> Attendance:
        """Verify an untrusted note; raise one of `REFUSALS` if this election did not sign it."""
        return cls(place, signed, AttendanceNote.from_note(signed, place.box.public))

    @property
    def is_test(self) -> bool:
        """Whether the election binds nobody."""
        return self.place.box.public.manifest.mode == "TEST"

    @property
    def facts(self) -> list[tuple[str, str]]:
        """What it attests. The note names an id; the name is that of the id's account."""
        user = User.objects.filter(username=self.note.voter, is_staff=False).first()
        facts = [
            (_("Name"), user.get_full_name() if user else ""),
            (_("Number on the roll"), self.note.voter),
            (_("Election"), self.place.box.public.manifest.event),
            (_("Ballot"), self.place.contest(self.note.contest).title),
            (_("Voted on"), written(moment(self.note.minute))),
        ]
        return [(label, value) for label, value in facts if value]

    @property
    def token(self) -> str:
        """The note as addresses hold it."""
        return encode_base64url(self.signed)

    @property
    def link(self) -> str:
        """The address at which it is checked."""
        return f"{settings.SITE_ADDRESS}{reverse('check-attendance')}?proof={self.token}"


def as_pdf(proof: Attendance) -> bytes:
    """Lay a proof out on one tagged page. Texts are passed as data, never as markup."""
    picture = io.BytesIO()
    segno.make(proof.link, error="m").save(picture, kind="svg", border=0)
    data = {
        "language": language(),
        "accent": settings.ACCENT,
        "organiser": settings.ORGANISER,
        "title": _("Proof of voting"),
        "test": _("Test election. Results are not binding.") if proof.is_test else "",
        "lead": _("The person named below has voted. This document says nothing about their choice."),
        "facts": proof.facts,
        "heading": _("Check this document"),
        "how": _(
            "Scan the QR code, or open this file on the page below. The site checks the election’s signature "
            "and shows the voter’s name."
        ),
        "page": proof.link.partition("?")[0],
        "link": proof.link,
        "qr": picture.getvalue().decode(),
        "election": [_("Election ID"), in_groups(proof.place.box.public.id)],
    }
    layout = (PACKAGE / "documents" / "attendance.typ").read_bytes()

    def compiled(standard: Literal["ua-1", "1.7"], emblem: bytes) -> bytes:
        inputs = {"data": json.dumps(data | {"emblem": list(emblem)})}
        return typst.compile(layout, sys_inputs=inputs, pdf_standards=standard)

    try:
        return compiled("ua-1", emblem_file()[0])
    except typst.TypstError:  # a name in a script for which there is no font here, or a damaged emblem
        return compiled("1.7", b"")


def _own(request: HttpRequest, place: str, contest: str) -> Attendance:
    found = place_of(place)
    try:
        return Attendance.verified(found, found.box.attendance_note(request.user.get_username(), contest))
    except REFUSALS as error:
        raise Http404 from error


@require_GET
@login_required
def download(request: HttpRequest, place: str, contest: str) -> HttpResponse:
    """The voter's proof as a PDF."""
    proof = _own(request, place, contest)
    if not within_limit(f"downloads of {proof.note.voter}", PROOFS_OF_ATTENDANCE):
        return _tell(request, "limit")
    saved = {"Content-Disposition": f'attachment; filename="{_file_name(proof)}"'}
    return HttpResponse(as_pdf(proof), content_type="application/pdf", headers=saved)


@require_POST
@login_required
def by_mail(request: HttpRequest, place: str, contest: str) -> HttpResponse:
    """Email the proof, as a PDF and as the bare note, to an address that the voter types; by default their own."""
    proof = _own(request, place, contest)
    own = getattr(request.user, "email", "")
    recipient = request.POST.get("recipient", own).strip()
    if not _is_address(recipient):
        return _tell(request, "invalid", recipient)
    counted = f"proofs of {proof.note.voter}"
    elsewhere = recipient.casefold() != own.casefold()  # what fails there still counts
    if not within_limit(counted, PROOFS_OF_ATTENDANCE) or (
        elsewhere and not within_limit(f"{counted} to others", PROOFS_TO_OTHERS)
    ):
        return _tell(request, "limit")
    text = signed(render_to_string("attendance.txt", {"proof": proof}))
    mail = EmailMessage(_("Your proof of voting"), text, to=[recipient])
    mail.attach(_file_name(proof), as_pdf(proof), "application/pdf")
    mail.attach("attendance.txt", proof.signed.decode(), "text/plain")
    try:
        accepted = send_mail(mail, counted).result(PATIENCE)
    except TimeoutError:
        accepted = False
    return _tell(request, "sent" if accepted else "unsent", recipient)


def _is_address(typed: str) -> bool:
    """Tell whether a text is one plain address: no name, no quotes, no host that is not a domain."""
    try:
        validate_email(typed)
    except ValidationError:
        return False
    return len(typed) <= 254 and _PLAIN_ADDRESS.fullmatch(typed) is not None


def _tell(request: HttpRequest, outcome: str, recipient: str = "") -> HttpResponse:
    shown = {"outcome": outcome, "recipient": recipient[:254]}
    return render(request, "attendance.html", shown, status=_STATUSES[outcome])


def _file_name(proof: Attendance) -> str:
    return _("proof-of-voting-%(id)s.pdf") % {"id": proof.note.contest}


@csrf_exempt  # it changes nothing, and reads no cookie
@require_http_methods(["GET", "POST"])
def check(request: HttpRequest) -> HttpResponse:
    """Check a proof that comes by its link, or as a file."""
    if request.method == "POST":
        file = request.FILES.get("file")
        given = file.read() if file else b""
    elif "proof" in request.GET:
        given = f"proof={request.GET['proof']}".encode()
    else:
        return render(request, "attendance-check.html")
    readable = FIRST_LINE.encode() in given or given.startswith(b"proof=") or LINK.search(given)
    proof = next(_proofs_in(given), None)
    verdict = "right" if proof else "wrong" if readable else "unread"
    return render(request, "attendance-check.html", {"verdict": verdict, "proof": proof})


def _proofs_in(given: bytes) -> Iterator[Attendance]:
    link = LINK.search(given)
    for place in places():
        with suppress(*REFUSALS):
            bare = given[max(0, given.find(FIRST_LINE.encode())) :].replace(b"\r\n", b"\n").strip() + b"\n"
            yield Attendance.verified(place, decode_base64url(link[1].decode()) if link else bare)
