# SPDX-License-Identifier: GPL-3.0-or-later
"""The template context of every page: the event, its phase and hours, support contacts and the voter's contests."""

from __future__ import annotations

import json
import time
from collections import Counter
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property
from typing import Any, cast

from django.conf import settings
from django.contrib.auth.models import User
from django.http import HttpRequest
from django.template.loader import render_to_string
from django.urls import reverse
from django.utils.crypto import salted_hmac
from django.utils.html import format_html
from django.utils.timezone import get_current_timezone_name

from evote.box import Phase
from evote.errors import NotEligible
from evote.frontend.wizards import is_past_grace
from evote.manifest import AnyContest
from voting_site import site_settings
from voting_site.accounts.signed_in_voters import signed_in_at
from voting_site.accounts.voter_usernames import full_name_of, voter_id
from voting_site.counting_notices import checking_notice, counting_notices
from voting_site.elections.registry import ServedElection, served_elections
from voting_site.elections.time_to_finish import is_closing_near
from voting_site.endings import Ending, early_closing_reason, ending_of
from voting_site.middleware import TEXT_SIZES
from voting_site.page_memo import once_per_page
from voting_site.paper_notices import PaperNotices
from voting_site.question_text import Subject, subject_of
from voting_site.restore_notices import RestoreState, restore_notice, restore_state
from voting_site.result_publishing import shows_provisional_result
from voting_site.setting_dependent_phrases import organiser_name, provider_name, support_contact
from voting_site.support import support_for
from voting_site.suspended_contests import is_wholly_suspended, suspension_reasons
from voting_site.time_formatting import from_timestamp, in_language, zone_words
from voting_site.votes import current_vote

KIOSK_SECONDS = 120
"""Idle time after which a kiosk signs the voter out, since somebody else may be standing there."""
PHASES = ("open", "grace", "before", "closed", "counted")
"""The phases that pages show, by priority. In "grace", voters who were signed in at closing time may finish."""
_VOTING_PHASES = ("open", "grace")


@dataclass(frozen=True)
class VoteStatus:
    """An election's phase by this server's clock, and its current timetable.

    Attributes:
        held: Whether the organiser keeps it from opening.
        suspended: Whether it would take ballots, but all its contests are suspended, or a restore has halted it.
        ending: How it ended without a result; the phase is then "closed".
        closed_early: The published reason for which its closing was brought forward.
        provisional: Whether it is "counted", but its minutes are not signed.
        restore: What a restore means for its voters. If "stopped", the phase is "closed".
        paper: Its paper channels with the hours in force, if it has any.
    """

    phase: str
    opens: datetime
    closes: datetime
    grace_ends: datetime
    held: bool = False
    suspended: bool = False
    ending: Ending | None = None
    closed_early: str = ""
    provisional: bool = False
    restore: RestoreState = ""
    paper: PaperNotices | None = None

    @property
    def open_paper(self) -> PaperNotices | None:
        """`paper`, as long as people can vote that way or will be able to."""
        is_off = self.ending or self.interrupted or self.missed or self.phase == "counted"
        return self.paper if self.paper and not self.paper.is_over and not is_off else None

    @property
    def interrupted(self) -> bool:
        """Whether a restore keeps it from going on."""
        return self.restore in ("halted", "stopped")

    @property
    def restore_notice(self) -> str:
        """What anybody is told about a restore, or ""."""
        return restore_notice(self.restore, is_open=self.phase == "open")

    @property
    def signed_in_restore_notice(self) -> str:
        """The same for a voter who has signed in."""
        return restore_notice(self.restore, is_open=self.phase == "open", is_signed_in=True)

    @property
    def until(self) -> datetime | None:
        """When the election's current phase (before voting, open, grace period, paper) ends; None in later ones."""
        if self.phase == "closed" and (paper := self.open_paper):
            return from_timestamp(paper.voting.ends)
        return {"before": self.opens, "open": self.closes, "grace": self.grace_ends}.get(self.phase)

    @property
    def late(self) -> bool:
        """Whether the opening time has passed but the bureau has not opened the vote yet."""
        return self.phase == "before" and self.opens.timestamp() <= time.time()

    @property
    def missed(self) -> bool:
        """Whether even the closing time has passed without an opening."""
        return self.phase == "before" and self.closes.timestamp() <= time.time()


@once_per_page
def vote_status_of(served: ServedElection) -> VoteStatus:
    """Return an election's current phase and timetable."""
    public = served.public
    hours = public.timetable
    opens, closes, grace_ends = map(from_timestamp, (hours.opens, hours.closes, hours.grace_ends))
    paper = PaperNotices(public.in_force.paper) if public.in_force.paper else None
    if ending := ending_of(served.folder, public):
        return VoteStatus("closed", opens, closes, grace_ends, ending=ending, paper=paper)
    if (restore := restore_state(served.folder, public)) == "stopped":
        return VoteStatus("closed", opens, closes, grace_ends, restore=restore, paper=paper)
    phase = {
        Phase.DRAFT: "before",
        Phase.SEALED: "before",
        Phase.OPEN: "open",
        Phase.GRACE: "grace",
        Phase.TALLIED: "counted",
    }.get(served.phase, "closed")
    if phase == "grace" and is_past_grace(hours, time.time()):
        phase = "closed"
    if provisional := phase == "closed" and shows_provisional_result(served.folder):
        phase = "counted"
    held = phase == "before" and served.is_opening_held
    suspended = phase in _VOTING_PHASES and (restore == "halted" or is_wholly_suspended(public))
    return VoteStatus(
        phase,
        opens,
        closes,
        grace_ends,
        held,
        suspended,
        None,
        early_closing_reason(public),
        provisional,
        restore,
        paper,
    )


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


@dataclass(frozen=True)
class VoterContest:
    """One contest in which a voter may cast a ballot, and how far they have got.

    Attributes:
        served: The election that the contest belongs to.
        state: "not voted", "in progress" or "voted".
        vote_status: That election's phase and timetable.
        voter: The id on the roll of the elector whose ballot it is.
        holder: The signed-in voter's id, if they cast it by proxy.
    """

    served: ServedElection
    contest: AnyContest
    state: str
    vote_status: VoteStatus
    voter: str
    holder: str | None = None

    @cached_property
    def giver_name(self) -> str:
        """The name of the elector for whom the ballot is cast by proxy; "" for the voter's own."""
        return (full_name_of(self.voter) or self.voter) if self.holder else ""

    @property
    def proxy_key(self) -> str:
        """Tells a holder's pages for one contest apart, without putting the giver into the browser's history."""
        return self.storage_secret("address")[:16] if self.holder else ""

    def storage_secret(self, purpose: str) -> str:
        """Derive the storage name or the encryption key under which the browser keeps this voter's ballots.

        `purpose` is "place" for the name and "key" for the key. Neither reveals who the voter is.
        """
        owner = json.dumps(
            [self.served.public.id.hex(), self.contest.id, self.voter, *filter(None, [self.holder])]
        )
        return salted_hmac(f"{purpose} of kept ballots", owner, algorithm="sha256").hexdigest()

    @property
    def storage_name(self) -> str:
        """The name under which the browser stores this voter's encrypted ballots for the contest.

        It begins with the vote's path, by which a sign-out finds this vote's entries.
        """
        vote = self.served.vote
        return (vote.path if vote.name else "") + self.storage_secret("place")

    @cached_property
    def url(self) -> str:
        """The URL of the contest's voting page."""
        if self.holder:
            return reverse("vote-by-proxy", args=(self.served.name, self.contest.id, self.proxy_key))
        return reverse("vote", args=(self.served.name, self.contest.id))

    @cached_property
    def suspended(self) -> bool:
        """Whether the bureau has suspended voting in this contest, and the vote has not ended since."""
        return self.vote_status.phase in _VOTING_PHASES and self.served.public.is_suspended(self.contest.id)

    @property
    def checking_notice(self) -> str:
        """What the receipt says of the checking period, if there is one."""
        return checking_notice(self.served.manifest)

    @property
    def suspension_reason(self) -> str:
        """The published reason for which the contest is suspended, or an empty string."""
        return suspension_reasons(self.served.public).get(self.contest.id, "")

    @property
    def open(self) -> bool:
        """Whether this voter can cast a ballot in the contest now."""
        if self.vote_status.interrupted:
            return False
        late = self.vote_status.phase == "grace" and self.state == "in progress"
        return self.state != "voted" and not self.suspended and (self.vote_status.phase == "open" or late)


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
        if is_closing_near(served.public.timetable) and vote_status_of(served).phase in _VOTING_PHASES:
            served.box.connect(voter, signed_in_at=signed_in_at(request.session))


def ballots_of(voter: str) -> Iterator[VoterContest]:
    """Yield a voter's own ballots except those given away, then those that they hold by proxy."""
    for served in served_elections() if voter else ():
        vote_status, manifest = vote_status_of(served), served.manifest
        proxies = {proxy.giver: proxy for proxy in served.box.proxies(voter)} if manifest.proxy_limit else {}
        for owner in dict.fromkeys([voter, *proxies]):
            with suppress(NotEligible):
                states, holder = served.box.status(owner), None if owner == voter else voter
                for contest in manifest.contests:
                    is_given = owner in proxies and proxies[owner].covers(contest.id)
                    if contest.id in states and is_given == bool(holder):
                        yield VoterContest(served, contest, states[contest.id], vote_status, owner, holder)


def event_subject() -> Subject:
    """Return what the served elections ask voters to choose: "lists", "candidates", "questions" or "both" (a mix)."""
    return subject_of(contest for served in served_elections() for contest in served.manifest.contests)


def has_voting_codes() -> bool:
    """Tell whether one of the served elections asks for voting codes (ELG-4)."""
    return any(served.manifest.issuer for served in served_elections())


def event_topics() -> list[str]:
    """Return the home page's list of what is voted on."""
    return topics_of(contest for served in served_elections() for contest in served.manifest.contests)


def topics_of(contests: Iterable[AnyContest]) -> list[str]:
    """Return the body that each contest elects, or else its questions.

    Where one college has several ballots for a body, as for a works council, each is named.
    """
    titles: list[str] = []
    contests = list(contests)
    ballots = Counter((contest.body, contest.college) for contest in contests)
    for contest in contests:
        first, *others = contest.questions
        elects_body = first.seats and not others
        name = contest.body
        if ballots[contest.body, contest.college] > 1:
            name = contest.title if name in contest.title else f"{name} – {contest.title}"
        titles += [name] if elects_body else [question.title for question in contest.questions]
    return list(dict.fromkeys(titles))


def event_suspensions() -> list[tuple[AnyContest, str]]:
    """Return each contest that would take ballots now if it were not suspended, with the published reason."""
    return [
        (served.contest(contest), reason)
        for served in served_elections()
        if vote_status_of(served).phase in _VOTING_PHASES
        for contest, reason in suspension_reasons(served.public).items()
    ]


def _event_context() -> dict[str, Any]:
    manifests = [served.manifest for served in served_elections()]
    if not manifests:
        return {"event": organiser_name()}
    manifest, vote_status = manifests[0], overall_status()
    return {
        "event": manifest.event,
        "subject": event_subject(),
        "topics": event_topics,  # called only by the page that shows them
        "suspensions": event_suspensions,  # likewise
        "phase": vote_status.phase,
        "counting_notices": counting_notices(
            ()
            if vote_status.ending or vote_status.interrupted or vote_status.phase == "counted"
            else manifests,
            is_closed=bool(vote_status.closed_early) or vote_status.phase not in ("before", "open"),
        ),
        "vote_status": vote_status,
        "is_test": manifest.mode == "TEST",
        "offers_audit": any(one.ballot_audit is not False for one in manifests),
        "has_voting_codes": has_voting_codes(),
        "server_held_key": any(one.policy.is_server_held for one in manifests),
    }


def messages_go_to_desk() -> bool:
    """Tell whether the current vote is a trial whose messages are shown on the desk, and not sent."""
    return bool(current_vote().rehearsal or settings.EMAIL_BACKEND.endswith(".MailToDesk"))


def _assistance() -> str:
    """Return whom to contact and how, as HTML, for every sentence that sends a voter to them."""
    if not (support := support_for()):
        return support_contact()
    links = render_to_string("parts/contact.html", {"support": support})
    return format_html("{} ({})", support_contact(), links)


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
        "assistance": _assistance(),
        "voter_contests": voter_contests(request),
        "may_finish": any(one.open and one.vote_status.phase == "grace" for one in voter_contests(request)),
        "who": salted_hmac("page", request.session.session_key or "").hexdigest()[:16],
        "openid": settings.OPENID
        and not vote.rehearsal
        and {"name": provider_name(), "cps": settings.PRO_SANTE_CONNECT},
        "organiser": organiser_name(),
        "number_name": in_language(vote.number_name),
        "site_name": in_language(settings.SITE_NAME),
        "accessibility": site_settings.accessibility_status(),
        "logo": site_settings.current().logo,
        "address": f"{request.scheme}://{request.get_host()}{vote.path.rstrip('/')}",
        "text_size": size if (size := request.COOKIES.get("text")) in TEXT_SIZES else "1",
        "session_seconds": KIOSK_SECONDS if settings.KIOSK else settings.SESSION_COOKIE_AGE,
    }
