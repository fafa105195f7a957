# SPDX-License-Identifier: GPL-3.0-or-later
"""The template context of every page: the event, its phase and hours, support contacts and the voter's contests."""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Iterable, Iterator
from typing import Any, cast

from django.conf import settings
from django.contrib.auth.models import User
from django.http import HttpRequest
from django.template.loader import render_to_string
from django.utils.html import format_html
from django.utils.timezone import get_current_timezone_name

from evote._core.manifest.contests import AnyContest
from evote.web._hosting.screens import voter_contests as library_contests
from evote.web._hosting.screens.contexts import election_context, voter_context
from evote.web._hosting.screens.question_text import Subject, subject_of
from evote.web._hosting.screens.rendering import TEXT_SIZES
from evote.web._hosting.screens.time_formatting import zone_words
from evote.web._hosting.screens.vote_status import PHASES, VOTING_PHASES, VoteStatus, vote_status_of
from evote.web._hosting.screens.voter_contests import VoterContest, is_closing_near
from voting_site import site_settings
from voting_site.accounts.session_ends import KIOSK_SECONDS, sign_in_label
from voting_site.accounts.signed_in_voters import signed_in_at
from voting_site.accounts.voter_usernames import voter_id
from voting_site.bilingual_settings import in_language
from voting_site.elections.registry import served_elections
from voting_site.presentation.accessibility_status import accessibility_status
from voting_site.serving.middleware import ANONYMOUS_PATHS
from voting_site.setting_dependent_phrases import organiser_name, provider_name, support_contact
from voting_site.support import support_for
from voting_site.votes import current_vote

_HOME_PAGE_TOPICS = 8


def overall_status() -> VoteStatus:
    """Return the phase and timetable that stand for all served elections together.

    An open election is preferred, and in the same phase one that is neither suspended nor held, then the first to open.
    One that ended without a result comes last, so that it holds back no other's.
    """
    return min(
        map(vote_status_of, served_elections()),
        key=lambda one: (
            bool(one.ending),
            PHASES.index(one.phase),
            one.suspended or one.held,
            one.opens,
            one.closes,
        ),
    )


def overall_phase() -> str:
    """Return the phase of all served elections taken together; it is "counted" only once each of them is counted."""
    return overall_status().phase


def voter_contests(request: HttpRequest) -> list[VoterContest]:
    """Return the ballots that are the signed-in voter's to cast. A view and its template share one reading."""
    known: dict[str, list[VoterContest]] = vars(request).setdefault("_voter_contests", {})
    if (voter := voter_id(request.user)) not in known:
        _connect_near_closing(request, voter)
        known[voter] = list(ballots_of(voter))
    return known[voter]


def _connect_near_closing(request: HttpRequest, voter: str) -> None:
    """Let a voter whose session spans the closing time cast all their ballots in the grace period (BOX-8)."""
    for served in served_elections() if voter else ():
        if (
            is_closing_near(served, settings.SESSION_COOKIE_AGE)
            and vote_status_of(served).phase in VOTING_PHASES
        ):
            served.box.connect(voter, signed_in_at=signed_in_at(request.session))


def ballots_of(voter: str) -> Iterator[VoterContest]:
    """Yield a voter's ballots in all elections of the current vote."""
    return library_contests.ballots_of(voter, served_elections() if voter else ())


def event_subject() -> Subject:
    """Return what the served elections ask voters to choose: "lists", "candidates", "questions" or "both" (a mix)."""
    return subject_of(contest for served in served_elections() for contest in served.manifest.contests)


def has_voting_codes() -> bool:
    """Tell whether one of the served elections asks for voting codes (ELG-4)."""
    return any(served.manifest.issuer for served in served_elections())


def event_topics() -> list[str]:
    """Return the home page's list of what is voted on."""
    contests = (contest for served in served_elections() for contest in served.manifest.contests)
    return topics_of(contests, room=_HOME_PAGE_TOPICS)


def topics_of(contests: Iterable[AnyContest], room: int | None = None) -> list[str]:
    """Return the body that each contest elects, or else its questions.

    Where one college has several ballots for a body, as for a works council, each is named. If that takes more
    lines than there is `room` for, the sections of a body, such as «CSN – Médecine», share one.
    """
    titles: list[str] = []
    shorter: list[str] = []
    contests = list(contests)
    ballots = Counter((contest.body, contest.college) for contest in contests)
    for contest in contests:
        first, *others = contest.questions
        elects_body = first.seats and not others
        name = contest.body
        if ballots[contest.body, contest.college] > 1:
            name = contest.title if name in contest.title else f"{name} – {contest.title}"
        questions = [question.title for question in contest.questions]
        titles += [name] if elects_body else questions
        shorter += [contest.body.partition(" – ")[0]] if elects_body else questions
    titles, shorter = list(dict.fromkeys(titles)), list(dict.fromkeys(shorter))
    # One line for the only body would tell less than the first of its sections.
    return shorter if room and len(titles) > room and len(shorter) > 1 else titles


def _event_context() -> dict[str, Any]:
    if not (elections := served_elections()):
        return {"event": organiser_name()}
    return {
        **election_context(elections, overall_status()),
        "subject": event_subject(),
        "topics": event_topics,  # called only by the page that shows them
        "offers_audit": any(served.manifest.ballot_audit is not False for served in elections),
    }


def messages_go_to_desk() -> bool:
    """Tell whether the current vote is a trial whose messages are shown on the desk, and not sent."""
    return bool(current_vote().rehearsal or settings.EMAIL_BACKEND.endswith(".MailToDesk"))


def assistance() -> str:
    """Return whom to contact and how, as HTML, for every sentence that sends a voter to them."""
    if not (support := support_for()):
        return support_contact()
    links = render_to_string("parts/contact.html", {"support": support})
    return format_html("{} ({})", support_contact(), links)


def who_is_signed_in(request: HttpRequest) -> str:
    """Return what stands for the sign-in in its pages; "" for nobody."""
    return sign_in_label(request.session.session_key) if request.user.is_authenticated else ""


def base_context(request: HttpRequest) -> dict[str, Any]:
    """Django context processor: return the variables that `base.html` and most pages use."""
    vote, voter = current_vote(), voter_id(request.user)
    return {
        **_event_context(),
        "vote": vote,
        "session_path": "/" if getattr(request.user, "is_staff", False) else vote.path,
        "voter_name": voter and (cast("User", request.user).get_full_name() or voter),
        "now": int(time.time()),
        "kiosk": settings.KIOSK,
        "on_the_desk": messages_go_to_desk(),
        "zone": get_current_timezone_name(),
        "zone_words": zone_words(),
        "support": support_for(vote),
        "assistance": assistance(),
        **voter_context(voter_contests(request)),
        "who": who_is_signed_in(request),
        "ignores_session": request.path_info in ANONYMOUS_PATHS,
        "openid": settings.OPENID
        and not vote.rehearsal
        and {"name": provider_name(), "cps": settings.PRO_SANTE_CONNECT},
        "organiser": organiser_name(),
        "number_name": in_language(vote.number_name),
        "site_name": in_language(settings.SITE_NAME),
        "accessibility": accessibility_status,  # called only by the pages that have the footer
        "logo": site_settings.current().logo,
        "address": f"{request.scheme}://{request.get_host()}{vote.path.rstrip('/')}",
        "text_size": size if (size := request.COOKIES.get("text")) in TEXT_SIZES else "1",
        "session_seconds": KIOSK_SECONDS if settings.KIOSK else settings.SESSION_COOKIE_AGE,
    }
