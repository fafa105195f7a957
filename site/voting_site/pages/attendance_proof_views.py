# SPDX-License-Identifier: GPL-3.0-or-later
"""The proof of attendance: a PDF whose link and QR code hold a signed note, and the page that checks it."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from typing import Literal

import typst
from django.conf import settings
from django.contrib.auth.decorators import login_required
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import render
from django.template.loader import render_to_string
from django.urls import reverse
from django.utils.translation import gettext as _
from django.views.decorators.csrf import csrf_exempt
from django.views.decorators.http import require_GET, require_http_methods, require_POST

from evote._core.encoding.base64url import encode_base64url
from evote._core.record.attendance import AttendanceNote
from evote.encoding import decode_base64url
from evote.errors import REFUSALS
from evote.verify.claims.saved_attendance import find_note, saved_texts
from evote.web._hosting.screens.number_formatting import grouped_hex
from evote.web._hosting.screens.page_locale import active_language
from evote.web._hosting.screens.time_formatting import from_timestamp, time_with_zone
from voting_site.accounts.rate_limits import MAX_ATTENDANCE_PROOFS, within_limit
from voting_site.accounts.voter_usernames import full_name_of, voter_id
from voting_site.elections.registry import SiteElection, election_or_404, served_elections
from voting_site.letters import qr_code
from voting_site.outbox.content import Route
from voting_site.outbox.letterhead import Letterhead
from voting_site.outbox.messaging import send_and_wait
from voting_site.outbox.models import PENDING, State
from voting_site.pages.custom_pages import emblem_file
from voting_site.serving import downloads
from voting_site.serving.asset_digests import PACKAGE
from voting_site.setting_dependent_phrases import organiser_name
from voting_site.votes import current_vote

LINK = re.compile(rb"proof=([\w-]{100,4000})")
_STATUSES = {"sent": 200, "queued": 202, "unsent": 202, "no-address": 400, "limit": 429}


@dataclass(frozen=True)
class VerifiedAttendance:
    """A signed statement that a voter has voted (a proof of attendance), verified, with the election that signed it."""

    served: SiteElection
    signed: bytes
    note: AttendanceNote

    @classmethod
    def verified(cls, served: SiteElection, signed: bytes) -> VerifiedAttendance:
        """Verify an untrusted signed statement that a voter has voted, and return it as an instance of this class.

        Raise one of the exceptions in `REFUSALS` if this election did not sign it.
        """
        return cls(served, signed, AttendanceNote.from_note(signed, served.public))

    @property
    def is_test(self) -> bool:
        """Whether this proof of having voted comes from a test election."""
        return self.served.public.manifest.mode == "TEST"

    @property
    def facts(self) -> list[tuple[str, str]]:
        """The labels and values that a proof of having voted shows: name, roll number, election, contest and time.

        The voter's name comes from their account, not from the signed statement.
        """
        voted = _("Voted online on") if self.served.public.manifest.paper else _("Voted on")
        facts = [
            (_("Name"), full_name_of(self.note.voter)),
            (_("Number on the roll"), self.note.voter),
            (_("Election"), self.served.public.manifest.event),
            (_("Ballot"), self.served.contest(self.note.contest).title),
            (voted, time_with_zone(from_timestamp(self.note.minute))),
        ]
        return [(label, value) for label, value in facts if value]

    @property
    def token(self) -> str:
        """The signed proof of having voted, encoded in base64url for use in a URL."""
        return encode_base64url(self.signed)

    @property
    def link(self) -> str:
        """The URL at which anybody can verify this proof of having voted."""
        return f"{settings.SITE_ADDRESS}{reverse('check-attendance')}?proof={self.token}"


def as_pdf(proof: VerifiedAttendance) -> bytes:
    """Render the certificate that a voter has voted (proof of attendance) as an accessible one-page PDF.

    Texts are passed to Typst as data, never as markup.
    """
    data = {
        "language": active_language(),
        "accent": settings.ACCENT,
        "organiser": organiser_name(),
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
        "qr": qr_code(proof.link),
        "election": [_("Election ID"), grouped_hex(proof.served.public.id)],
    }
    layout = (PACKAGE / "documents" / "attendance.typ").read_bytes()

    def compiled(standard: Literal["ua-1", "1.7"], emblem: bytes) -> bytes:
        inputs = {"data": json.dumps(data | {"emblem": list(emblem)})}
        return typst.compile(layout, sys_inputs=inputs, pdf_standards=standard)

    try:
        return compiled("ua-1", emblem_file()[0])
    except typst.TypstError:  # a name in a script for which there is no font here, or a damaged emblem
        return compiled("1.7", b"")


def _voter_attendance(request: HttpRequest, election: str, contest: str) -> VerifiedAttendance:
    """Return the signed proof that the signed-in voter has voted in a contest; raise Http404 if there is none."""
    served = election_or_404(election)
    try:
        return VerifiedAttendance.verified(
            served, served.box.attendance_note(voter_id(request.user), contest)
        )
    except REFUSALS as error:
        raise Http404 from error


@require_GET
@login_required
def download(request: HttpRequest, election: str, contest: str) -> HttpResponse:
    """Download the signed-in voter's proof of having voted in a contest, as a PDF."""
    proof = _voter_attendance(request, election, contest)
    if not within_limit(current_vote().scoped(f"downloads of {proof.note.voter}"), MAX_ATTENDANCE_PROOFS):
        return _outcome_page(request, "limit")
    return downloads.download(as_pdf(proof), _file_name(proof), "application/pdf")


@require_POST
@login_required
def by_mail(request: HttpRequest, election: str, contest: str) -> HttpResponse:
    """Email a voter's proof of having voted to the address of their account.

    The proof is attached both as a PDF and as the signed text.
    """
    proof = _voter_attendance(request, election, contest)
    if not (recipient := getattr(request.user, "email", "")):
        return _outcome_page(request, "no-address")
    limit_key = current_vote().scoped(f"proofs of {proof.note.voter}")
    if not within_limit(limit_key, MAX_ATTENDANCE_PROOFS):
        return _outcome_page(request, "limit")
    letterhead, text = (
        Letterhead.of(proof.served.manifest),
        render_to_string("attendance.txt", {"proof": proof}),
    )
    mail = letterhead.mail(letterhead.subject(_("Your proof of voting")), text, recipient)
    mail.attach(_file_name(proof), as_pdf(proof), "application/pdf")
    mail.attach("attendance.txt", proof.signed.decode(), "text/plain")
    state = send_and_wait(Route.from_mail(mail), limit_key)
    outcome = "sent" if state == State.SENT else "queued" if state in PENDING else "unsent"
    return _outcome_page(request, outcome, recipient)


def _outcome_page(request: HttpRequest, outcome: str, recipient: str = "") -> HttpResponse:
    context = {"outcome": outcome, "recipient": recipient}
    return render(request, "attendance.html", context, status=_STATUSES[outcome])


def _file_name(proof: VerifiedAttendance) -> str:
    return _("proof-of-voting-%(id)s.pdf") % {"id": proof.note.contest}


@csrf_exempt  # it changes nothing, and reads no cookie
@require_http_methods(["GET", "POST"])
def check(request: HttpRequest) -> HttpResponse:
    """Verify a signed proof that somebody has voted, given by its link or as an uploaded file, and show the verdict."""
    if request.method == "POST":
        file = request.FILES.get("file")
        data = file.read() if file else b""
    elif "proof" in request.GET:
        data = f"proof={request.GET['proof']}".encode()
    else:
        return render(request, "attendance-check.html")
    signed, link = find_note(saved_texts(data)), LINK.search(data)
    readable = signed or link or data.startswith(b"proof=")
    proof = next(_verified(signed, link), None)
    verdict = "right" if proof else "wrong" if readable else "unread"
    return render(request, "attendance-check.html", {"verdict": verdict, "proof": proof})


def _verified(signed: bytes | None, link: re.Match[bytes] | None) -> Iterator[VerifiedAttendance]:
    """Yield the signed text, or else the one in a link such as a PDF's, if a served election signed it."""
    for served in served_elections():
        with suppress(*REFUSALS):
            note = signed or decode_base64url(link[1].decode() if link else "")
            yield VerifiedAttendance.verified(served, note)
