# SPDX-License-Identifier: GPL-3.0-or-later
"""The waiting page, the answers to its script, and the ticket's cookie. None of them needs a database."""

from __future__ import annotations

import gzip
import math
from functools import cached_property
from typing import Final
from urllib.parse import parse_qsl

from django.conf import settings
from django.core import signing
from django.template.loader import render_to_string
from django.utils import translation
from django.utils.translation import gettext as _
from starlette.requests import Request
from starlette.responses import HTMLResponse, JSONResponse, Response

from evote.web._hosting.screens.rendering import TEXT_SIZES
from evote.web._hosting.security_headers import CSP_HEADER, HEADERS, page_policy
from voting_site import site_settings
from voting_site.languages import offered_languages, preferred_language
from voting_site.overload.admission_queue import Place
from voting_site.serving.middleware import ANONYMOUS_PATHS
from voting_site.support import support_for
from voting_site.votes import Vote

POLL_PATH: Final = "/waiting/"
TICKET_SECONDS: Final = 6 * 3600
RETRY_SECONDS: Final = 5
_PROBE_PATH: Final = "/sign-in/code/"
"""A page that changes nothing, and answers only if the databases that this browser needs do."""


class Visit:
    """A request to a vote, and the answers that make its sender wait.

    Attributes:
        path: Within the vote.
        form: The body of a posted form, once it has been read.
    """

    def __init__(self, request: Request, vote: Vote, path: str) -> None:
        self.request, self.vote, self.path = request, vote, path
        self.form = b""
        self._cookie = vote.cookie_name("__Host-queue" if settings.SESSION_COOKIE_SECURE else "queue")

    @cached_property
    def _signer(self) -> signing.TimestampSigner:
        return signing.TimestampSigner(salt=self.vote.scoped("place in the queue"))

    @cached_property
    def ticket(self) -> int | None:
        """The browser's number in the queue, if it has a valid one."""
        try:
            return int(self._signer.unsign(self.request.cookies[self._cookie], TICKET_SECONDS))
        except (KeyError, signing.BadSignature):
            return None

    def ticket_cookie(self, ticket: int | None) -> tuple[bytes, bytes]:
        """Return the header that stores a ticket in the browser, or with None deletes it."""
        value = "; Max-Age=0" if ticket is None else self._signer.sign(str(ticket))
        secure = "; Secure" * settings.SESSION_COOKIE_SECURE
        return b"set-cookie", f"{self._cookie}={value}; Path=/; HttpOnly; SameSite=Lax{secure}".encode()

    def waiting_page(self, place: Place | None = None) -> Response:
        """Return the page for a place in the queue or, without one, for an outage. It holds the posted form."""
        probe = "/proof/" if self.path in ANONYMOUS_PATHS else _PROBE_PATH
        pause = place.pause if place else RETRY_SECONDS
        size, site = self.request.cookies.get("text"), site_settings.current()
        with translation.override(self._language):
            context = {
                "place": place and {"seconds": place.seconds, **_in_words(place)},
                "poll": self.vote.path + (f"{POLL_PATH}?lang={self._language}" if place else probe)[1:],
                "pause": pause,
                "offered_languages": offered_languages(self.vote),
                "is_form": self.request.method == "POST",
                "fields": parse_qsl(self.form.decode(errors="replace"), keep_blank_values=True),
                "organiser": self.vote.organiser or site.organiser,
                "support": support_for(self.vote),
                "text_size": size if size in TEXT_SIZES else "1",
                "kept_query": [pair for pair in self.request.query_params.multi_items() if pair[0] != "lang"],
            }
            page = render_to_string("waiting.html", context).encode()
        headers = HEADERS | {CSP_HEADER: page_policy(settings.ACCENT), "Retry-After": str(pause)}
        # The length of a compressed page would tell about the secrets of a form.
        if not self.form and "gzip" in self.request.headers.get("accept-encoding", ""):
            page, headers["Content-Encoding"] = gzip.compress(page, 1), "gzip"
        return self._with_ticket(HTMLResponse(page, 503, headers), place)

    def poll_answer(self, place: Place | None) -> Response:
        """Return 200 if the browser's turn has come, and otherwise 202 with what the page should now say."""
        if place is None:
            return JSONResponse({}, headers=HEADERS)
        with translation.override(self._language):
            return self._with_ticket(
                JSONResponse({"pause": place.pause, **_in_words(place)}, 202, HEADERS), place
            )

    def _with_ticket(self, response: Response, place: Place | None) -> Response:
        if place and place.ticket != self.ticket:
            response.raw_headers.append(self.ticket_cookie(place.ticket))
        return response

    @cached_property
    def _language(self) -> str:
        offered, request = offered_languages(self.vote), self.request
        if (chosen := request.query_params.get("lang", "")) in offered:
            return chosen
        return preferred_language(offered, request.cookies, request.headers.get("accept-language", ""))


def _in_words(place: Place) -> dict[str, str]:
    minutes = math.ceil(place.seconds / 60)
    wait = _("Estimated wait: about %(minutes)s minutes.") % {"minutes": minutes}
    return {
        "position": _("You are number %(position)s in the queue.") % {"position": place.position},
        "wait": wait if minutes > 1 else _("Estimated wait: less than a minute."),
    }
