# SPDX-License-Identifier: GPL-3.0-or-later
"""The rule on gaps: a real vote whose scheduler has missed 15 minutes waits for a person before it is counted.

A vote keeps a note of the time beside its ballots. Data that was put back has an old note, and a clock that leaps
leaves the note behind. Neither can be told from an outage, so the organiser must say which it was.

Spec: GAP-1 to GAP-3, GAP-5
"""

from __future__ import annotations

from typing import Annotated, Final, Literal, NamedTuple

from evote._core.encoding.allowed_characters import is_visible
from evote._core.encoding.canonical_document_base import Document, Part
from evote._core.encoding.fields import Field, Text, Time
from evote._core.manifest.model import Election
from evote._core.manifest.timetable import Timetable
from evote.errors import ParameterError, StateError
from evote.phrases import Phrase, utc

_MODES: Final = ("REAL",)
GAP_SECONDS: Final = 15 * 60
PASS_SECONDS: Final = 60
"""How often a scheduler must look at an open vote."""
_STEP_SECONDS: Final = 30  # the note moves no more often, however often the scheduler looks
_MAX_REASON: Final = 300
_MAX_ANSWERS: Final = 100  # so that they always fit into the minutes
# The core reads no catalogue, and the minutes are in one of these two languages.
_CAUSES: Final = {
    ("en", "gap"): "The server has no trace of the vote from {since} to {until}.",
    ("fr", "gap"): "Le serveur n’a aucune trace du vote entre {since} et {until}.",
    ("en", "spare"): "At {until}, the vote was continued without its recovery folder.",
    ("fr", "spare"): "Le {until}, le vote a été poursuivi sans son dossier de secours.",
}
_STATEMENTS: Final = {
    ("en", "kept"): "The organiser states that no earlier data was put back: {reason}",
    ("fr", "kept"): "L’organisateur déclare qu’aucune donnée antérieure n’a été restaurée\xa0: {reason}",
    ("en", "restored"): (
        "The organiser states that earlier data was put back, so ballots may have been lost: {reason}"
    ),
    ("fr", "restored"): (
        "L’organisateur déclare que des données antérieures ont été restaurées, et que des bulletins ont donc pu être "
        "perdus\xa0: {reason}"
    ),
}


def applies_to(election: Election) -> bool:
    """Tell whether an election keeps a note. A test election does not, so that a program may move its clock."""
    return election.mode in _MODES


class Gap(NamedTuple):
    """The time between the note and the next pass of the scheduler, in POSIX seconds."""

    since: int
    until: int

    def describe(self) -> Phrase:
        """Say what has happened, and what the organiser must decide."""
        return Phrase(
            "The server has no trace of the vote from {since} to {until}: it was stopped, its clock has leapt, or "
            "earlier data was put back. This stops no voting, but nothing is published or counted until the organiser "
            "says which, and continues the vote. If a result was ever published, cancel instead: two counts reveal "
            "votes.",
            since=utc(self.since),
            until=utc(self.until),
        )


class GapAnswer(Part):
    """What the organiser has said about a gap. `restored` means that ballots may have been lost.

    If both times are equal, there was no gap, and the recovery folder was missing (GAP-4).
    """

    since: Time
    until: Time
    reason: Text
    restored: bool

    def remark(self, language: str) -> str:
        """Return its line in the minutes."""
        cause = "gap" if self.since < self.until else "spare"
        statement = "restored" if self.restored else "kept"
        template = f"{_CAUSES[language, cause]} {_STATEMENTS[language, statement]}"
        return template.format(since=utc(self.since), until=utc(self.until), reason=self.reason)


class TimeNote(Document):
    """The note of a vote that is not closed yet.

    Attributes:
        time: That of the last pass without a gap.
        noticed: That of the first pass during the present gap, if there is one.
        lost: If the vote has itself noticed that a ballot is gone, since when. That gap lasts until its answer.
        answers: One for each earlier gap.
    """

    type: Literal["evote/time-note"] = "evote/time-note"
    version: Literal[1] = 1
    time: Time
    noticed: Time | None = None
    lost: Time | None = None
    answers: Annotated[tuple[GapAnswer, ...], Field(max_length=_MAX_ANSWERS)] = ()

    def gap(self, hours: Timetable, now: float) -> Gap | None:
        """Return the gap that there is now, if any. It vanishes if a wrong clock is corrected soon enough."""
        # GAP-5. The gap of a lost ballot lasts until its answer, whatever the clock says.
        if self.lost is not None:
            return Gap(self.lost, max(self.noticed or 0, self.lost + 1))
        # GAP-1. There is a gap if the note is before `grace_ends`, and the clock is over 15 minutes past both the note
        # and `opens`.
        if self.time >= hours.grace_ends:
            return None
        since = max(self.time, hours.opens)
        if now <= since + GAP_SECONDS:
            return None
        # `noticed` may come from a clock that was far ahead, and has been corrected since.
        return Gap(since, min(self.noticed or int(now), int(now)))

    def after_pass(self, hours: Timetable, now: float) -> TimeNote:
        """Return the note as a pass of the scheduler leaves it. It never goes back, and stands still in a gap."""
        if gap := self.gap(hours, now):
            return self.replace(noticed=gap.until)
        if self.time >= hours.grace_ends:
            return self.replace(noticed=None)
        # The first pass after the voting always counts, so that a stop from then on needs no answer.
        is_due = now >= max(self.time + _STEP_SECONDS, hours.opens) or now >= hours.grace_ends
        return self.replace(time=int(now) if is_due else self.time, noticed=None)

    def after_loss(self, hours: Timetable, cast: int, now: int) -> TimeNote:
        """Return the note once a ballot that was cast at that time is found to be gone."""
        since = max(self.time, hours.opens) if self.lost is None else self.lost
        return self.replace(lost=min(since, cast), noticed=max(self.noticed or now, cast + 1))

    def admits_loss_at(self, cast: int) -> bool:
        """Tell whether the minutes will already say that a ballot of that time may have been lost."""
        return any(answer.restored and cast <= answer.until for answer in self.answers)

    def answered(self, gap: Gap, now: float, *, reason: str, restored: bool | None) -> TimeNote:
        """Return the note after the organiser's answer, or raise a `ParameterError` that names a wrong argument."""
        # GAP-3. The answer says whether data was put back.
        if not isinstance(restored, bool):
            raise ParameterError(
                "Say whether earlier data was put back: pass restored=True or restored=False.",
                argument="restored",
                check="GAP-3",
            )
        # GAP-5. After a lost ballot, it says that it was.
        if self.lost is not None and not restored:
            raise ParameterError(
                "The database has lost a ballot that had its receipt. Pass restored=True, and tell the voters to "
                "check that they have voted.",
                argument="restored",
                check="GAP-3",
            )
        # GAP-3. It gives a reason, which the minutes will print.
        if not (isinstance(reason, str) and 0 < len(reason.strip()) <= _MAX_REASON and is_visible(reason)):
            raise ParameterError(
                "Give a reason, on one line of at most {most} characters. It will be published.",
                most=_MAX_REASON,
                argument="reason",
                check="GAP-3",
            )
        answer = GapAnswer.make(since=gap.since, until=gap.until, reason=reason.strip(), restored=restored)
        earlier = self.answers
        if len(earlier) == _MAX_ANSWERS:  # to refuse would leave a vote that can never end
            *others, last = earlier
            earlier = tuple(others)
            answer = answer.replace(since=last.since, restored=restored or last.restored)
        return self.replace(
            time=max(int(now), self.time), noticed=None, lost=None, answers=(*earlier, answer)
        )


def first_note(hours: Timetable, now: float, *, is_opened: bool) -> TimeNote | None:
    """Return the note of a vote that has none. A clock that is past an unopened vote is suspect, and gives None."""
    if not is_opened and now >= hours.closes:
        return None
    return TimeNote.make(time=int(now))


def unanswered_gap_error() -> StateError:
    """Return the refusal of a decision that would log an event while ballots are held back."""
    return StateError(
        "The server has lost track of this vote. First say why, with continue_vote(reason=…, restored=…).",
        check="GAP-2",
    )


def nothing_to_continue_error() -> StateError:
    """Return the refusal of an answer to no question."""
    return StateError("The vote is not held up, so there is nothing to continue.", check="GAP-3")
