# SPDX-License-Identifier: GPL-3.0-or-later
"""The pages and downloads of a sealed vote of `Elections`."""

from __future__ import annotations

import logging
from functools import partial
from hmac import compare_digest
from mimetypes import guess_type
from typing import Any
from urllib.parse import parse_qs, quote

from markupsafe import escape
from starlette.responses import Response

from evote._core.record.paths import profession_path
from evote.software import read_trustee_page
from evote.storage.files import open_plain
from evote.web._hosting.screens import contexts
from evote.web._hosting.screens.check_page import units_as_json
from evote.web._hosting.screens.page_locale import gettext as _
from evote.web._hosting.screens.question_text import file_kind
from evote.web._hosting.screens.restore_notices import restore_notice
from evote.web._hosting.screens.results_page import results_context
from evote.web._hosting.screens.vote_status import vote_status_of
from evote.web._hosting.screens.voter_contests import VoterContest, ballots_of
from evote.web._hosting.security_headers import CSP_HEADER, PUBLISHED_POLICY
from evote.web.elections.mounted_election import MountedElection
from evote.web.elections.proof_by_mail import request_proof
from evote.web.elections.recent_visits import SESSION_SECONDS
from evote.web.elections.visit import CSRF_FIELD, PAGE_HEADERS, Visit
from evote.web.file_response import OpenFileResponse

log = logging.getLogger("evote.web")


def not_found(visit: Visit) -> Response:
    """Say that there is no such page."""
    return visit.message(
        _("This page does not exist"), _("The address may be incomplete or out of date."), 404
    )


def not_ready(visit: Visit) -> Response:
    """Say that the vote is not sealed yet."""
    return visit.message(_("Not open yet"), _("This vote is being prepared. Come back later."), 200)


def unavailable(visit: Visit, *, is_halted: bool) -> Response:
    """Say that the vote's files or databases have failed."""
    advice = _("Try again in a few minutes. If this page stays, contact %(assistance)s.")
    text = escape(advice) % {"assistance": visit.assistance}
    if is_halted:
        text = escape(restore_notice("halted", is_open=True))
    return visit.message(_("This vote cannot be shown at the moment"), text, 503)


def dashboard(visit: Visit, served: MountedElection) -> Response:
    """Show the hours, and the member's own and proxy ballots."""
    if served.is_purged:
        return visit.redirect(visit.url("results"))
    ballots, names = _ballots(visit, served), served.names
    context = _personal_context(visit, served, ballots) | contexts.dashboard_context(
        visit.voter, ballots, [served]
    )
    context["full_name"] = names.get(visit.voter, "")
    return visit.show("dashboard.html", _("My ballots"), context, 200 if visit.voter in names else 403)


def ballot(visit: Visit, served: MountedElection, contest: str, proxy_key: str = "") -> Response:
    """Show a ballot. Choice, review, encryption and receipt then happen in the browser."""
    ballots = [] if served.is_purged else _ballots(visit, served)
    found = next((one for one in ballots if (one.contest.id, one.proxy_key) == (contest, proxy_key)), None)
    if found is None:  # not theirs, or a revoked proxy; the list of ballots says so
        return visit.redirect(visit.url("dashboard"))
    context = _personal_context(visit, served, ballots)
    if found.open:
        found.start()
        context["opened"].append(found.url)
    context |= contexts.ballot_context(found, ballots, partial(visit.session_key, served))
    return visit.show("vote.html", found.contest.title, context)


def _ballots(visit: Visit, served: MountedElection) -> list[VoterContest]:
    served.note_visit(visit.voter)
    served.connect_near_closing(visit.voter)
    return list(ballots_of(visit.voter, [served]))


def _personal_context(visit: Visit, served: MountedElection, ballots: list[VoterContest]) -> dict[str, Any]:
    opened = [one.url for one in ballots if one.was_started(SESSION_SECONDS)]
    return contexts.voter_context(ballots) | {"voter_name": served.name_of(visit.voter), "opened": opened}


def state(visit: Visit, served: MountedElection) -> Response:
    """Tell an open page who is signed in, and the vote's state."""
    # This also prolongs their visit, which may span the closing (BOX-8).
    is_needed = "active" in visit.request.query_params or vote_status_of(served).phase == "grace"
    ballots = _ballots(visit, served) if is_needed and visit.voter and not served.is_purged else []
    return visit.tell_state(contexts.voter_context(ballots) | {"voter_name": visit.voter})


def left(visit: Visit, _served: MountedElection) -> Response:
    """Say why a page has gone."""
    return visit.show("left.html", _("This page was closed"), {"onward": visit.url("dashboard")})


def revoke(visit: Visit, served: MountedElection) -> Response:
    """Revoke the member's proxy, if the form was made for them."""
    if _is_own_form(visit):
        served.revoke_proxy(visit.voter)
    return visit.redirect(visit.url("dashboard"))


def proof_of_voting(visit: Visit, served: MountedElection, contest: str) -> Response:
    """Queue the member's own proof of voting for `notify`, if the form was made for them."""
    if served.is_purged or not visit.settings.notify:
        return not_found(visit)
    if visit.request.method == "GET":  # from the answer's own menu, which changes the language
        query = visit.request.scope["query_string"].decode("latin-1")
        return visit.redirect(visit.url("dashboard") + (f"?{query}" if query else ""))
    outcome = request_proof(served, visit.voter, contest) if _is_own_form(visit) else "ended"
    status = {"queued": 202, "limit": 429, "not-voted": 409, "ended": 403}[outcome]
    return visit.show("embedded/attendance-outcome.html", _("Proof of voting"), {"outcome": outcome}, status)


def copied(visit: Visit, _served: MountedElection) -> Response:
    """Log a browser's report that somebody else copied its encrypted ballot and cast it first (A47)."""
    if not _is_own_token(visit, visit.request.headers.get("x-csrftoken", "")):
        return Response(status_code=403, headers=PAGE_HEADERS)
    log.error(
        "A ballot of the vote %s was copied on its way, and encrypted afresh by its voter's device.",
        visit.name,
    )
    return Response(status_code=204, headers=PAGE_HEADERS)


def _is_own_form(visit: Visit) -> bool:
    (token, *_rest) = parse_qs(visit.body.decode(errors="replace")).get(CSRF_FIELD, [""])
    return _is_own_token(visit, token)


def _is_own_token(visit: Visit, token: str) -> bool:
    return compare_digest(token.encode(errors="replace"), visit.csrf_token.encode())


def contest_page(visit: Visit, served: MountedElection, contest: str) -> Response:
    """Show the candidates or questions of one contest."""
    found = next((one for one in served.manifest.contests if one.id == contest), None)
    if found is None:
        return not_found(visit)
    return visit.show("contest.html", found.title, contexts.contest_page_context(served, found))


def attachment(visit: Visit, served: MountedElection, file: str) -> Response:
    """Send a candidate's statement or a motion's text. Only a PDF is shown inline."""
    if all(one.file != file for one in served.manifest.attachments):
        return not_found(visit)
    opened = open_plain(served.record.path / profession_path(file))
    if file_kind(file) == "PDF":
        return OpenFileResponse(opened, "application/pdf", PAGE_HEADERS)
    headers = PAGE_HEADERS | {"Content-Disposition": f'attachment; filename="{quote(file)}"'}
    return OpenFileResponse(opened, "application/octet-stream", headers)


def check(visit: Visit, served: MountedElection, status: int = 200) -> Response:
    """Show the page on which a browser checks, from a receipt, that its ballot was recorded."""
    return visit.show("proof.html", _("Check a ballot"), contexts.check_context([served]), status)


def scanned(visit: Visit, served: MountedElection) -> Response:
    """Show that page for a receipt's QR code. Status 404 keeps the address, and its reference, out of the history."""
    return check(visit, served, 404)


def units(_visit: Visit, served: MountedElection) -> Response:
    """Send the counting unit of each published ballot, for that page."""
    return Response(units_as_json([served]), headers=PAGE_HEADERS, media_type="application/json")


def results(visit: Visit, served: MountedElection) -> Response:
    """Show the result, with the minutes and the record, once that record is verified."""
    is_counted = vote_status_of(served).phase == "counted" and served.is_published
    return visit.show("results.html", _("Results"), results_context([served], is_counted=is_counted))


def record_checker(_visit: Visit, _served: MountedElection) -> Response:
    """Send `trustee.html`, in which anybody can verify the record offline."""
    headers = PAGE_HEADERS | {"Content-Disposition": 'attachment; filename="trustee.html"'}
    return Response(read_trustee_page(), headers=headers, media_type="application/octet-stream")


def published_file(visit: Visit, served: MountedElection, file: str) -> Response:
    """Send the minutes, a table of results, or the record's archive."""
    if file == "record.tar" and served.public.cancellation:
        return OpenFileResponse(served.open_cancelled_record(), "application/x-tar", PAGE_HEADERS)
    if file not in served.published_names:
        return not_found(visit)
    kind = guess_type(file)[0] or "application/octet-stream"
    return OpenFileResponse(served.open_published(file), kind, PAGE_HEADERS | {CSP_HEADER: PUBLISHED_POLICY})
