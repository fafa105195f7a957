# SPDX-License-Identifier: GPL-3.0-or-later
"""One request for a page of `Elections`: the reader's language and cookies, and the frame around the screen."""

from __future__ import annotations

import re
import secrets
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cached_property
from typing import Any, Final
from urllib.parse import quote, urlsplit

from markupsafe import Markup
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from evote._internal.clock import system_clock
from evote.web._hosting.screens.contexts import election_context
from evote.web._hosting.screens.page_locale import FixedLocale
from evote.web._hosting.screens.page_locale import gettext as _
from evote.web._hosting.screens.rendering import TEXT_SIZES, render_screen
from evote.web._hosting.screens.vote_state import state_answer
from evote.web._hosting.screens.vote_status import vote_status_of
from evote.web._hosting.screens.voter_contests import VoterContest
from evote.web._hosting.security_headers import CSP_HEADER, EMBEDDED_POLICY, HEADERS
from evote.web.elections.look import links_in
from evote.web.elections.mounted_election import VOTER, MountedElection
from evote.web.elections.recent_visits import SESSION_SECONDS
from evote.web.elections.site_settings import SiteSettings

PAGE_HEADERS: Final = HEADERS | {
    "Cross-Origin-Opener-Policy": "same-origin",
    "X-Robots-Tag": "noindex, nofollow",
}
CSRF_FIELD: Final = "csrfmiddlewaretoken"  # as on the site, where the ballot's script looks for it too
_LANGUAGE_COOKIE: Final = "evote_language"
_VISIT_COOKIE: Final = "evote_visit"
_PAGES: Final = {
    "dashboard": "",
    "results": "results/",
    "proof": "proof/",
    "record-checker": "results/trustee.html",
}
_EMAIL: Final = re.compile(r"[\w.+-]+@[\w.-]+")


@dataclass(frozen=True)
class Visit:
    """A request, and the `Host` of the screen that answers it.

    Attributes:
        name: The vote's, or "" if the address has none.
        body: Of a posted form.
        served: The vote, once it is known to be sealed.
    """

    settings: SiteSettings
    request: Request
    name: str
    body: bytes
    served: MountedElection | None = None

    @property
    def voter(self) -> str:
        """The signed-in member's id; "" if there is none, or if the page is not personal."""
        voter: str = self.request.scope[VOTER]
        return voter

    @property
    def path(self) -> str:
        """The path of the vote's first page."""
        return f"{self.settings.path}/{self.name}/"

    @cached_property
    def locale(self) -> FixedLocale:
        """The first offered language among the address's, the chosen one and the browser's; or else the first."""
        own = self.served.manifest.languages if self.served else ()
        wishes = (
            self.request.query_params.get("lang"),
            self.request.cookies.get(_LANGUAGE_COOKIE),
            *_accepted_languages(self.request.headers.get("accept-language", "")),
            *self.languages,
        )
        language = next(code for code in wishes if code and code in self.languages)
        return FixedLocale(language, self.settings.zone, own[0] if own else language)

    @cached_property
    def _visit_secret(self) -> str:
        known = self.request.cookies.get(_VISIT_COOKIE, "")
        return known if re.fullmatch("[0-9a-f]{32}", known) else secrets.token_hex(16)

    def session_key(self, served: MountedElection, purpose: str) -> str:
        """Derive a key that is lost with the visit's cookie, so that what a tab keeps under it cannot be read later."""
        return served.derive_secret(f"visit: {purpose}", f"{self._visit_secret} {self.voter}")

    @property
    def who(self) -> str:
        """What stands for the member in their pages, and tells no name; "" for nobody."""
        return self.served.derive_secret("page", self.voter)[:16] if self.served and self.voter else ""

    @property
    def csrf_token(self) -> str:
        """What shows that a post comes from a page that was made for this voter."""
        return self.served.derive_secret("form", self.voter) if self.served else ""

    # What the screens ask of their host

    @property
    def static(self) -> str:
        """The path of the scripts and styles."""
        return self.settings.static

    @property
    def languages(self) -> dict[str, str]:
        """The offered languages."""
        return self.settings.languages

    @property
    def kept_query(self) -> list[tuple[str, str]]:
        """Nothing: no page has parameters of its own."""
        return []

    def url(self, page: str) -> str:
        """Return the address of a page, or "" if there is no such page."""
        if page == "sign-in":
            return self.sign_in_url(self.path)
        return self.path + _PAGES[page] if page in _PAGES else ""

    def csrf_field(self) -> Markup:
        """Return the hidden field that a posted form needs."""
        return Markup('<input type="hidden" name="{}" value="{}">').format(CSRF_FIELD, self.csrf_token)

    def exit_button(self) -> Markup:
        """Return the link back to the host."""
        link = Markup('<p class="buttons"><a class="button onward" href="{}" data-unsaved="{}">{}</a></p>')
        return link.format(self.settings.home, _("Continue without saving"), _("Go to the home page"))

    def attendance(
        self, voter_contest: VoterContest, *, folded: bool = False, on_receipt: bool = False
    ) -> str:
        """Return the offer of a proof of voting, if `notify` can send it. A proxy's holder gets none for the giver."""
        if voter_contest.holder or not self.settings.notify:
            return ""
        contest = voter_contest.contest
        action = voter_contest.served.url("attendance", contest.id)
        context = {"contest": contest, "action": action, "folded": folded, "on_receipt": on_receipt}
        return render_screen("embedded/attendance.html", self, context)

    # Responses

    def sign_in_url(self, next_page: str) -> str:
        """Return the address of the host's sign-in, which is to lead back to a path."""
        return self.settings.sign_in.replace("{next}", quote(next_page, safe="/"))

    def ask_to_sign_in(self, page: str) -> Response:
        """Send the visitor to the host's sign-in, which is to bring them back to a page of this vote."""
        if (
            self.request.method == "POST"
        ):  # the page's policy lets no form lead to a sign-in on another origin
            context = {"text": _("Nothing was sent."), "onward": self.url("sign-in")}
            return self.page("embedded/message.html", _("Your session has ended."), context, 401)
        language = self.request.query_params.get("lang")
        query = f"?lang={language}" if language in self.languages else ""
        return self.redirect(self.sign_in_url(self.path + page + query))

    def redirect(self, address: str) -> Response:
        """Send the visitor to another address."""
        return RedirectResponse(address, 303, PAGE_HEADERS)

    def message(self, title: str, text: str, status: int) -> Response:
        """Show a page of one sentence, which says nothing about the vote."""
        return self.page("embedded/message.html", title, {"text": text}, status)

    def show(self, screen: str, title: str, context: Mapping[str, Any], status: int = 200) -> Response:
        """Show a screen of the sealed vote."""
        return self.page(screen, title, {**self._election_context(), **context}, status)

    def tell_state(self, context: Mapping[str, Any]) -> Response:
        """Answer an open page's question. That keeps the visit's cookie for as long as the page is in use."""
        context = {**self._election_context(), "assistance": self.assistance, **context}
        response = Response(state_answer(self.who, context), 200, PAGE_HEADERS, "application/json")
        self._set_cookies(response)
        return response

    def _election_context(self) -> dict[str, Any]:
        return election_context([self.served], vote_status_of(self.served)) if self.served else {}

    @property
    def assistance(self) -> Markup:
        """Whom to contact and how, for every sentence that sends a voter to them."""
        if not (contact := self.settings.contact):
            return Markup.escape(_("the organiser"))
        return Markup("{} ({})").format(_("the organiser"), _as_link(contact))

    def page(self, screen: str, title: str, context: Mapping[str, Any], status: int) -> Response:
        """Show a screen in the frame, which also reads `heading` and `is_organiser` from the context.

        Compressing it is left to the host, whose middleware may rewrite pages. The compressed length tells nothing, as
        long as no page with a secret repeats anything of its request.
        """
        theme, language = self.settings.theme, self.locale.language
        settings, size = (
            self.settings,
            self.request.query_params.get("text") or self.request.cookies.get("text"),
        )
        frame = {
            "screen": screen,
            "title": title,
            "theme": theme,
            "emblem": settings.logo or f"{settings.static}/{theme.emblem}",
            "header_links": links_in(language, theme.look.header_links),
            "footer_links": links_in(language, theme.look.footer_links),
            "site": settings.site_name or urlsplit(settings.url).hostname,
            "home": settings.home,
            "contact": _as_link(settings.contact),
            "assistance": self.assistance,
            "address": f"{settings.url}/{self.name}",
            "cookie_path": f"{settings.path}/",
            "now": int(self.served.clock() if self.served else system_clock()),
            "session_seconds": SESSION_SECONDS,
            "who": self.who,
            "text_size": size if size in TEXT_SIZES else "1",
        }
        page = render_screen("embedded/frame.html", self, {**frame, **context}).encode()
        headers = PAGE_HEADERS | {CSP_HEADER: EMBEDDED_POLICY, "Content-Language": language}
        response = Response(page, status, headers, "text/html")
        self._set_cookies(response)
        return response

    def _set_cookies(self, response: Response) -> None:
        is_secure = self.settings.url.startswith("https:")
        path = f"{self.settings.path}/"
        if (size := self.request.query_params.get("text", "")) in TEXT_SIZES:  # from a page without scripts
            response.set_cookie("text", size, path=path)
        if self.request.query_params.get("lang") == self.locale.language:
            response.set_cookie(
                _LANGUAGE_COOKIE, self.locale.language, path=path, secure=is_secure, httponly=True
            )
        if self.voter:
            secret = self._visit_secret
            response.set_cookie(
                _VISIT_COOKIE, secret, SESSION_SECONDS, path=self.path, secure=is_secure, httponly=True
            )


def _accepted_languages(header: str) -> list[str]:
    """Return the languages of an Accept-Language header, the best first."""
    found = re.findall(r"(?:^|,)\s*([a-z]+)[\w-]*\s*(?:;\s*q=([01](?:\.\d{0,3})?))?", header[:500].lower())
    weighted = [(code, float(weight or 1)) for code, weight in found]
    return [code for code, weight in sorted(weighted, key=lambda one: -one[1]) if weight]


def _as_link(contact: str) -> str:
    return Markup('<a href="mailto:{0}">{0}</a>').format(contact) if _EMAIL.fullmatch(contact) else contact
