# SPDX-License-Identifier: GPL-3.0-or-later
"""What every page shows: the event, its hours, the support, and the voter's scrutins."""

from __future__ import annotations

import json
import re
import time
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime
from functools import cache
from typing import Any

from django.conf import settings
from django.contrib.auth.models import User
from django.http import HttpRequest
from django.urls import reverse
from django.utils.crypto import salted_hmac

from evote.box import Phase
from evote.box.service import VoterStatus
from evote.errors import NotEligible, NotOpen
from evote.manifest.contests import AnyContest
from voting_site.ballot_boxes import Place, places
from voting_site.configured_texts import assistance, provider_name
from voting_site.middleware import TEXT_SIZES
from voting_site.question_text import Subject, subject_of
from voting_site.time_formatting import in_language, moment, zone_words

KIOSK_SECONDS = 120  # without a sign of life, then somebody else may stand there
PHASES = ("open", "grace", "before", "closed", "counted")
"""What a vote has come to. In grace, who was signed in at the hour of closing may finish."""


@dataclass(frozen=True)
class Standing:
    """What an election has come to by the hour of this server, and its hours in force."""

    phase: str
    opens: datetime
    closes: datetime
    grace_ends: datetime

    @property
    def until(self) -> datetime | None:
        """Until when that is true, as far as it is known."""
        return {"before": self.opens, "open": self.closes, "grace": self.grace_ends}.get(self.phase)

    @property
    def late(self) -> bool:
        """Whether the hour has come, and the bureau has not opened the vote yet."""
        return self.phase == "before" and self.opens.timestamp() <= time.time()


def standing(place: Place) -> Standing:
    """Return what an election has come to."""
    hours = place.box.public.timetable
    phase = {Phase.SEALED: "before", Phase.OPEN: "open", Phase.GRACE: "grace", Phase.TALLIED: "counted"}.get(
        place.box.phase, "closed"
    )
    if phase == "grace" and time.time() > hours.grace_ends:
        phase = "closed"
    moments = map(moment, (hours.opens, hours.closes, hours.grace_ends))
    return Standing(phase, *moments)


def event() -> Standing:
    """Return what the vote as a whole has come to: where somebody can vote counts, and of several hours the next."""
    return min(map(standing, places()), key=lambda one: (PHASES.index(one.phase), one.opens, one.closes))


def phase() -> str:
    """Return the phase of the vote as a whole; it is "counted" once every result is there."""
    return event().phase


@dataclass(frozen=True)
class Scrutin:
    """One ballot that a voter may cast.

    Attributes:
        place: The election.
        contest: The contest of it.
        state: "not voted", "in progress" or "voted".
        standing: What the election has come to.
        voter: Their id on the roll.
    """

    place: Place
    contest: AnyContest
    state: str
    standing: Standing
    voter: str

    def kept(self, what: str) -> str:
        """Return place or key of the ballots that a browser keeps for the voter; it tells nobody whose they are."""
        whose = json.dumps([self.place.box.public.id.hex(), self.contest.id, self.voter])
        return salted_hmac(f"{what} of kept ballots", whose, algorithm="sha256").hexdigest()

    @property
    def kept_place(self) -> str:
        """The name under which a browser keeps them."""
        return self.kept("place")

    @property
    def url(self) -> str:
        """Where it is voted on."""
        return reverse("vote", args=(self.place.name, self.contest.id))

    @property
    def suspended(self) -> bool:
        """Whether no ballot is taken now."""
        return self.place.box.public.is_suspended(self.contest.id)

    @property
    def open(self) -> bool:
        """Whether this voter's ballot is taken now."""
        late = self.standing.phase == "grace" and self.state == "in progress"
        return self.state != "voted" and not self.suspended and (self.standing.phase == "open" or late)


def scrutins(request: HttpRequest) -> Iterator[Scrutin]:
    """Yield the signed-in voter's scrutins, in the order of the manifests."""
    if not isinstance(request.user, User) or request.user.is_staff:
        return
    voter = request.user.get_username()
    for place in places():
        now = standing(place)
        with suppress(NotEligible):
            states = place.box.status(voter)
            if now.phase == "open" and now.closes.timestamp() - time.time() < settings.SESSION_COOKIE_AGE:
                states = connect(place, voter, states)
            for contest in place.box.public.manifest.contests:
                if contest.id in states:
                    yield Scrutin(place, contest, states[contest.id], now, voter)


def connect(place: Place, voter: str, states: dict[str, VoterStatus]) -> dict[str, VoterStatus]:
    """Note that a voter is there: who is signed in at the hour of closing may finish all ballots (BOX-8)."""
    waiting = [contest for contest, state in states.items() if state == "not voted"]
    for contest in waiting:
        with suppress(NotOpen):  # it is suspended
            place.box.slot(voter, contest)
    return place.box.status(voter) if waiting else states


@cache
def subject() -> Subject:
    """Return what the ballots of all elections are about."""
    return subject_of(one for place in places() for one in place.box.public.manifest.contests)


def matters() -> list[str]:
    """Return what the vote decides: the body that a contest elects, or else its questions."""
    titles: list[str] = []
    for contest in (one for place in places() for one in place.box.public.manifest.contests):
        first, *others = contest.questions
        titles += [contest.body] if first.seats and not others else [one.title for one in contest.questions]
    return list(dict.fromkeys(titles))


def _the_event() -> dict[str, Any]:
    if not places():  # the desk has put none online yet
        return {"event": settings.ORGANISER}
    manifest, now = places()[0].box.public.manifest, event()
    return {
        "event": manifest.event,
        "subject": subject(),
        "matters": matters,  # called only by the page that shows them
        "phase": now.phase,
        "standing": now,
        "is_test": manifest.mode == "TEST",
    }


def everywhere(request: HttpRequest) -> dict[str, Any]:
    """Return what `base.html` shows."""
    dial = re.sub(r"\(0\)|[^+0-9]", "", settings.SUPPORT_PHONE)
    return {
        **_the_event(),
        "now": int(time.time()),
        "kiosk": settings.KIOSK,
        "on_the_desk": settings.EMAIL_BACKEND.endswith(".MailToDesk"),
        "zone": settings.TIME_ZONE,
        "zone_words": zone_words(),
        "support": {
            "phone": settings.SUPPORT_PHONE,
            "hours": in_language(settings.SUPPORT_HOURS),
            "dial": dial,
        },
        "assistance": assistance(),
        "scrutins": list(scrutins(request)),
        "who": salted_hmac("page", request.session.session_key or "").hexdigest()[:16],
        "openid": settings.OPENID and {"name": provider_name(), "cps": settings.PRO_SANTE_CONNECT},
        "organiser": settings.ORGANISER,
        "number_name": in_language(settings.NUMBER_NAME),
        "site_name": in_language(settings.SITE_NAME),
        "accessibility": settings.ACCESSIBILITY,
        "address": f"{request.scheme}://{request.get_host()}",
        "text_size": size if (size := request.COOKIES.get("text")) in TEXT_SIZES else "1",
        "session_seconds": KIOSK_SECONDS if settings.KIOSK else settings.SESSION_COOKIE_AGE,
    }
