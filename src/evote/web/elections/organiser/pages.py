# SPDX-License-Identifier: GPL-3.0-or-later
"""Answers a request for one of the organiser's pages: the list of votes, a vote's overview, or a form.

Spec: BBD-36
"""

from __future__ import annotations

import hmac
import re
from typing import Any, Final
from urllib.parse import parse_qsl

from starlette.requests import Request
from starlette.responses import PlainTextResponse, Response

from evote.errors import ParameterError, StateError
from evote.languages import using_zone
from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.phrases import Phrase
from evote.web._hosting.page_memo import one_page
from evote.web._hosting.screens.page_locale import screen_languages, translated, using_locale
from evote.web._hosting.served_election import ELECTION_FAILURES
from evote.web.elections import pages
from evote.web.elections.database.overview import Action, Overview
from evote.web.elections.database.vote import DatabaseVote
from evote.web.elections.database.votes import DatabaseVotes
from evote.web.elections.organiser.access import GRANTED
from evote.web.elections.organiser.contexts import list_row, overview_context
from evote.web.elections.organiser.forms import BUTTONS, FORMS, Download, Form, Typed, verify_filled
from evote.web.elections.site_settings import ORGANISER
from evote.web.elections.visit import CSRF_FIELD, PAGE_HEADERS, Visit
from evote.web.elections.votes import Votes
from evote.web.file_response import OpenFileResponse

_PATH: Final = re.compile(rf"/{ORGANISER}/(?:([\w-]+)/(?:([a-z-]+)/(?:([\w.-]+)/)?)?)?")
_ALL_VOTES: Final = Phrase("All votes")
SERVER_PROBLEM: Final = Phrase(
    "The server has a problem. If you have just sent a form, it may or may not have taken effect: look at the "
    "vote again in a few minutes. If this page stays, tell whoever runs this site."
)
_STALE: Final = Phrase("This was done already, or could not be done now. See below where the vote stands.")


class _Visit(Visit):
    @property
    def languages(self) -> dict[str, str]:
        """English and French, in the site's order."""
        codes = [code for code in (*self.settings.languages, "en", "fr") if code in ("en", "fr")]
        return {code: screen_languages()[code] for code in codes}

    @property
    def root(self) -> str:
        return f"{self.settings.path}/{ORGANISER}/"

    def screen(self, name: str, title: Phrase | str, context: dict[str, Any], status: int = 200) -> Response:
        frame = {"is_organiser": True, "heading": translated(Phrase("Organiser")), "say": _say}
        return self.page(f"embedded/{name}.html", _say(title), frame | context, status)


def _say(text: Phrase | str) -> str:
    """Translate a phrase. A plain string is somebody's name or title, and stays."""
    return translated(text) if isinstance(text, Phrase) else text


def organiser_page(votes: Votes, request: Request, body: bytes) -> Response:
    """Answer a request whose scope says which votes it may organise."""
    visit = _Visit(votes.settings, request, "", body)
    with using_locale(visit.locale), using_zone(votes.settings.zone.key):
        try:
            return _route(votes, visit)
        except ELECTION_FAILURES as error:  # its text may name servers and files
            log_for_operator(f"The organiser's pages cannot be served: {error}")
            return _unavailable(visit)


def _route(votes: Votes, visit: _Visit) -> Response:
    path, method, names = visit.request.scope["path"], visit.request.method, visit.request.scope[GRANTED]
    if not (match := _PATH.fullmatch(path)):
        is_cut = _PATH.fullmatch(f"{path}/")
        return visit.redirect(f"{visit.settings.path}{path}/") if is_cut else pages.not_found(visit)
    name, action, subject = match.groups("")
    if names is None:
        return _unavailable(visit)
    if not names:
        return _refusal(visit, path)
    if not isinstance(votes, DatabaseVotes):
        text = Phrase("The organiser's pages are for votes in a database.")
        return visit.screen("message", _ALL_VOTES, {"text": _say(text)}, 404)
    methods = ("GET", "HEAD", "POST") if action else ("GET", "HEAD")
    if method not in methods:
        return PlainTextResponse("Method Not Allowed", 405, PAGE_HEADERS | {"Allow": ", ".join(methods)})
    if not name:
        rows = sorted((list_row(votes, one) for one in names), key=lambda row: row.order)
        return visit.screen("organiser-list", _ALL_VOTES, {"rows": rows})
    vote = votes.vote(name)
    vote.actor = "organiser"
    if action in FORMS:
        return _form_page(visit, vote, Action(action, subject))
    return pages.not_found(visit) if action else _overview_page(visit, vote)


def _refusal(visit: _Visit, path: str) -> Response:
    text = Phrase("Sign in as an organiser. If you have, there is no vote here that you may organise.")
    context = {"text": _say(text), "onward": visit.sign_in_url(visit.settings.path + path)}
    return visit.screen("message", Phrase("For organisers only"), context, 403)


def _unavailable(visit: _Visit) -> Response:
    return visit.screen("message", Phrase("Not available at the moment"), {"text": _say(SERVER_PROBLEM)}, 503)


def _overview_page(visit: _Visit, vote: DatabaseVote, refusal: Phrase | None = None) -> Response:
    with one_page():
        overview = vote.overview()
        context = overview_context(vote, overview, f"{visit.root}{vote.name}/")
    context |= {
        "refusal": refusal,
        "crumb": (visit.root, _ALL_VOTES),
        "is_test": overview.plan.mode == "TEST",
    }
    return visit.screen("organiser-vote", overview.plan.title, context, 409 if refusal else 200)


def _form_page(visit: _Visit, vote: DatabaseVote, action: Action) -> Response:
    overview = vote.overview()
    if action not in overview.allowed:
        return _overview_page(visit, vote, _STALE)
    form = FORMS[action.name](vote, overview, action.subject)
    if visit.request.method != "POST":
        return _show_form(visit, vote, overview, action, form)

    # The router has refused other origins. The token covers a browser that names none, and a former vote's page.
    typed = dict(parse_qsl(visit.body.decode(errors="replace")))
    if not hmac.compare_digest(typed.get(CSRF_FIELD, "").encode(), overview.form_token.encode()):
        return _overview_page(visit, vote, _STALE)
    try:
        verify_filled(form, typed)
        outcome = form.submit(typed)
    except ParameterError as error:
        return _show_form(visit, vote, overview, action, form, typed, error)
    except StateError as error:  # its text may name a call or a server
        log_for_operator(f"An organiser's form for the vote {vote.name} has failed: {error}")
        return _overview_page(visit, vote, _STALE)
    if isinstance(outcome, Download):
        headers = PAGE_HEADERS | {"Content-Disposition": f'attachment; filename="{outcome.name}"'}
        return OpenFileResponse(outcome.file, "application/octet-stream", headers)
    # The overview shows what has become of it. A message of success could claim more than is so.
    return visit.redirect(f"{visit.root}{vote.name}/")


def _show_form(
    visit: _Visit,
    vote: DatabaseVote,
    overview: Overview,
    action: Action,
    form: Form,
    typed: Typed | None = None,
    error: ParameterError | None = None,
) -> Response:
    context = {
        "form": form,
        "typed": typed or {},
        "error": error and translated(error.phrase),
        "wrong": error and next((one.name for one in form.fields if one.name == error.argument), ""),
        "token": (CSRF_FIELD, overview.form_token),
        "crumb": (f"{visit.root}{vote.name}/", overview.plan.title),
        "back": Phrase("Go back"),
        "is_test": overview.plan.mode == "TEST",
    }
    return visit.screen("organiser-form", BUTTONS[action.name], context, 400 if error else 200)
