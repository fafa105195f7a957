# SPDX-License-Identifier: GPL-3.0-or-later
"""The committee's paper count: when it is entered and signed, its checks, and its addition to the electronic one.

Spec: PAP-1 to PAP-4, PAP-6
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from operator import add
from typing import Final, NamedTuple

from evote._core.encoding.times import posix_seconds
from evote._core.manifest.ballot_encoding_plan import QuestionCount
from evote._core.manifest.questions import Question
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.manifest.timetable import PaperVoting
from evote._core.protocol.sum_verification import ContestCount
from evote._core.record.amendments import CANCELLED
from evote._core.record.paper import PaperAct, PaperContest, PaperQuestion
from evote._core.record.paths import MAX_PAPER_ACTS
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signatures import verify_signed_act
from evote._core.record.signed_acts import Closing
from evote.errors import ParameterError, StateError, VerificationError, proposing, verify_type
from evote.phrases import Phrase

NO_PAPER: Final = Phrase("This election has no paper votes.")
ALREADY_SIGNED: Final = Phrase(
    "The paper count is signed. It can be corrected once the count has published it."
)
MAY_BE_KNOWN: Final = Phrase("The paper count may be known, so the vote can no longer be cancelled.")
_OTHER_BALLOT: Final = Phrase("The figures do not match the questions, options and names of the ballot.")


class PaperProblem(NamedTuple):
    """A figure that does not add up.

    Attributes:
        field: A field of `PaperContest`; or, counting from 0, a question (`q0`) or one of its figures: `q0.blank`,
            `q0.votes.1`, `q0.struck.1.2`.
        sentence: What is wrong.
    """

    field: str
    sentence: Phrase


@dataclass(frozen=True, slots=True)
class PaperStatus:
    """Where the paper count stands.

    Attributes:
        closing: The closing, in force or proposed; None before that.
        acts: The paper acts in force. The last one counts.
        proposed: The act that is not yet in force, if any.
        refusal: Why figures cannot be entered now; None if they can.
    """

    closing: Closing | None
    acts: tuple[PaperAct, ...]
    proposed: PaperAct | None
    refusal: Phrase | None

    @property
    def entered(self) -> tuple[PaperAct, ...]:
        """The acts and the proposal: all the figures beside which new ones can reveal votes (PAP-5)."""
        return (*self.acts, self.proposed) if self.proposed else self.acts

    @property
    def latest(self) -> PaperAct | None:
        """The figures that were entered last, if any."""
        return next(reversed(self.entered), None)


def postponed_paper(
    election: PublicElection, given: PaperVoting | None, grace_ends: int
) -> PaperVoting | None:
    """Return the `paper` of an extension, or None if that stays. A postal deadline follows by itself (PAP-1)."""
    known = election.in_force.paper
    if given is None and known and known.channels == ("post",) and known.ends < grace_ends:
        return known.replace(opens=grace_ends, ends=grace_ends)
    return None if given == known else given


def waits_for_paper(manifest: Manifest, act: str, *, is_proposed: bool, is_confirmed: bool) -> bool:
    """Tell whether a server does not yet ask for signatures on the act of this name.

    Args:
        is_proposed: Whether a paper act awaits signatures.
        is_confirmed: Whether the organiser has said that the figures need no further correction.
    """
    if manifest.paper is None:
        return False
    # PAP-2. A signed closing publishes the turnout, while people still vote.
    if act == "close":
        return not is_proposed and not manifest.checking_minutes
    # PAP-3. Signed minutes end all corrections.
    return act == "minutes" and manifest.policy.is_server_held and not is_confirmed


def is_too_late_to_cancel(
    election: PublicElection, now: float, *, is_proposed: bool, is_in_force: bool, is_cancelling: bool
) -> bool:
    """Tell whether the paper count may be known, which rules out a cancellation (CAN-4).

    Args:
        is_proposed: Whether a paper act awaits signatures.
        is_in_force: Whether one is in the record.
        is_cancelling: Whether a quorum has signed the cancellation. They did so in time, and can no longer decrypt.
    """
    hours = election.in_force.paper
    is_late = hours is not None and (now >= hours.ends or is_proposed)
    return is_in_force or (is_late and not is_cancelling)


def entry_refusal(
    election: PublicElection,
    closing: Closing | None,
    acts: int,
    now: float,
    *,
    is_cancelling: bool,
    hindrance: Phrase | None,
    are_minutes_final: bool,
    is_signed: bool,
    in_words: Callable[[int], Phrase],
) -> Phrase | None:
    """Return why figures cannot be entered now, if they cannot (PAP-3).

    Args:
        closing: In force or proposed.
        acts: How many paper acts are in force.
        is_cancelling: Whether a quorum has signed a cancellation that is not yet in force.
        hindrance: What else holds the vote, such as a restore.
        is_signed: Whether a quorum has signed a paper act that is not yet in the log.
        in_words: Writes a time in the reader's zone.
    """
    hours = election.in_force.paper
    if hours is None:
        return NO_PAPER
    if election.cancellation:
        return CANCELLED
    if is_cancelling:
        return Phrase("Enough trustees have signed the cancellation, so no paper count is entered.")
    if hindrance:
        return hindrance
    if closing is None:
        return Phrase("The paper count comes after the closing of the electronic vote.")
    if election.manifest.mode == "REAL" and now < hours.ends:
        return Phrase(
            "Paper voting ends {time}; its count can be sent from then on.", time=in_words(hours.ends)
        )
    if are_minutes_final:
        return Phrase("The minutes are final, so the paper count can no longer be corrected.")
    if acts >= MAX_PAPER_ACTS:
        return Phrase("No further correction is possible. State the error in the remarks of the minutes.")
    return ALREADY_SIGNED if is_signed else None


def no_proposal_error() -> StateError:
    """Return the refusal to withdraw figures when none await signatures."""
    return StateError("No paper count is waiting for signatures.", check="ACT-8")


def paper_hours(
    opened: datetime | int | None, closed: datetime | int | None
) -> tuple[int | None, int | None]:
    """Return the actual hours of a paper vote in POSIX seconds, as far as a caller has given them."""
    start = None if opened is None else posix_seconds("opened", opened)
    end = None if closed is None else posix_seconds("closed", closed)
    return start, end


def next_paper_act(
    election: PublicElection,
    status: PaperStatus,
    contests: Sequence[PaperContest],
    *,
    hours: tuple[int | None, int | None],
    reason: str,
    now: float,
) -> PaperAct:
    """Build and check the act that proposes these figures. Hours that are None stay as last entered, or as planned."""
    planned, latest = election.in_force.paper, status.latest
    if status.refusal or status.closing is None or planned is None:
        raise StateError(status.refusal or NO_PAPER, check="PAP-3")
    verify_type("reason", reason, str)
    known = (latest.opened, latest.closed) if latest else (planned.opens, planned.ends)
    opened, closed = (old if new is None else new for old, new in zip(known, hours, strict=True))
    if "station" not in planned.channels and hours[0] is None:  # postal voting only has an end
        opened = closed
    act = PaperAct.make(
        election=election.id,
        number=len(status.acts) + 1,
        time=max(int(now), status.closing.time),
        reason=reason.strip(),
        closing=status.closing.signed_bytes(),
        opened=opened,
        closed=closed,
        contests=contests,
        signatures=(),
    )
    if any(
        (last.opened, last.closed, last.contests) == (opened, closed, act.contests)
        for last in status.acts[-1:]
    ):
        raise StateError("These figures are already in force; there is nothing to correct.", check="PAP-3")
    with proposing():
        verify_paper_act(election, status.closing, act, act.number, signed=False)
    return act


def electronic_ballots(manifest: Manifest, closing: Closing, contest_id: str) -> int:
    """Return how many electors of a contest have voted online."""
    units = {unit.id for unit in manifest.units_of(contest_id)}
    return sum(marks.voters for marks in closing.marks if marks.unit in units)


def paper_problems(manifest: Manifest, closing: Closing, count: PaperContest) -> list[PaperProblem]:
    """Return everything that is inconsistent in one contest's untrusted paper count (PAP-4)."""
    questions = manifest.contest(count.contest).questions
    # PAP-4. The count has the shape of the ballot, which the other checks rely on.
    if len(questions) != len(count.questions) or not all(map(_fits, questions, count.questions)):
        return [PaperProblem("questions", _OTHER_BALLOT)]
    found = list(_attendance_problems(manifest, closing, count))
    for number, (question, figures) in enumerate(zip(questions, count.questions, strict=True)):
        problems = (*_vote_problems(question, figures, count.envelopes), *_strike_problems(question, figures))
        for key, sentence in problems:
            titled = Phrase("{place}: {detail}", place=question.title, detail=sentence)
            found.append(PaperProblem(f"q{number}{key}", titled if len(questions) > 1 else sentence))
    return found


def _fits(question: Question, figures: PaperQuestion) -> bool:
    """Tell whether there is one figure for each option and, with strike-outs, one for each name."""
    names = [len(option.candidates) for option in question.options] if question.strike else []
    return len(figures.votes) == len(question.options) and list(map(len, figures.struck)) == names


def _attendance_problems(manifest: Manifest, closing: Closing, count: PaperContest) -> Iterator[PaperProblem]:
    channels = manifest.paper.channels if manifest.paper else ()
    signed = count.station + count.post
    # PAP-4. A channel that is not sealed has 0.
    if count.station and "station" not in channels:
        yield PaperProblem("station", Phrase("This election has no polling station."))
    if (count.post or count.set_aside) and "post" not in channels:
        yield PaperProblem("post", Phrase("This election has no postal votes."))
    # PAP-4, rule 3. `represented` is present exactly if proxies are allowed, and is at most the signatures.
    has_represented = count.represented is not None
    if has_represented != bool(manifest.proxy_limit):
        yield PaperProblem(
            "represented", Phrase("Give the number of votes by proxy if proxies are allowed, and only then.")
        )
    elif (count.represented or 0) > signed:
        sentence = Phrase("There are more votes by proxy ({represented}) than signatures ({signed}).")
        yield PaperProblem("represented", sentence.filled(represented=count.represented, signed=signed))
    # PAP-4, rule 4. Any note excuses the two differences below: both happen to honest bureaus, and no envelope may be
    # removed.
    if count.note.strip(" "):
        return
    if count.envelopes != signed:
        sentence = Phrase(
            "Envelopes ({envelopes}) and signatures ({signed}) differ. Count again, or explain it in the note."
        )
        yield PaperProblem("note", sentence.filled(envelopes=count.envelopes, signed=signed))
    online = electronic_ballots(manifest, closing, count.contest)
    paper = max(count.envelopes, signed)
    electors = manifest.voters_of(count.contest)
    if online + paper > electors:
        sentence = Phrase(
            "Voters online ({online}) and on paper ({paper}) outnumber the electors ({electors}). Count again, or "
            "explain it in the note."
        )
        yield PaperProblem("note", sentence.filled(online=online, paper=paper, electors=electors))


def _vote_problems(
    question: Question, figures: PaperQuestion, envelopes: int
) -> Iterator[tuple[str, Phrase]]:
    """Yield what is wrong with a question's votes, each with the end of its `PaperProblem.field` (PAP-4, rule 1)."""
    invalid = figures.blank + figures.void
    marks = sum(figures.votes)
    valid = envelopes - invalid
    if figures.blank and question.least == 0:
        yield ".blank", Phrase("Here a ballot without a mark is valid; do not count it as blank.")
    # With one mark on each valid ballot, one equation implies all the bounds below.
    if question.one_mark:
        if marks != valid:
            sentence = Phrase(
                "{number} envelope, but votes, blanks and voids add up to {counted}. Count again.",
                "{number} envelopes, but votes, blanks and voids add up to {counted}. Count again.",
                envelopes,
                counted=marks + invalid,
            )
            yield "", sentence
        return
    if valid < 0:
        sentence = Phrase(
            "There are more blank and void ballots ({invalid}) than envelopes ({envelopes}). Count again."
        )
        yield "", sentence.filled(invalid=invalid, envelopes=envelopes)
        return
    for index, (option, votes) in enumerate(zip(question.options, figures.votes, strict=True)):
        if votes > valid:
            sentence = Phrase(
                "{name} has more votes ({votes}) than there are valid ballots ({valid}). Count again."
            )
            yield f".votes.{index}", sentence.filled(name=option.name, votes=votes, valid=valid)
    least, most = question.least * valid, question.most * valid
    if not least <= marks <= most:
        sentence = Phrase(
            "The votes add up to {marks}, but the valid ballots ({valid}) hold from {least} to {most}. Count again."
        )
        yield "", sentence.filled(marks=marks, valid=valid, least=least, most=most)


def _strike_problems(question: Question, figures: PaperQuestion) -> Iterator[tuple[str, Phrase]]:
    """Yield what is wrong with a question's strike-outs, as `_vote_problems` does (PAP-4, rule 2)."""
    for index, struck in enumerate(figures.struck):
        option = question.options[index]
        votes = figures.votes[index]
        for place, (person, times) in enumerate(zip(option.candidates, struck, strict=True)):
            if times > votes:
                sentence = Phrase(
                    "{name} is struck out more often ({times}) than the list has votes ({votes}). Count again."
                )
                yield f".struck.{index}.{place}", sentence.filled(name=person.name, times=times, votes=votes)
        # The total of a list says nothing new if one of its figures is wrong already.
        if not struck or max(struck) > votes:
            continue
        most = (len(struck) - 1) * votes
        if sum(struck) > most:
            sentence = Phrase(
                "The strike-outs of {name} add up to {times}, but at most {most} are possible: a ballot with every "
                "name struck out is blank. Count again."
            )
            yield f".votes.{index}", sentence.filled(name=option.name, times=sum(struck), most=most)


def verify_paper_act(
    election: PublicElection, closing: Closing, act: PaperAct, number: int, *, signed: bool = True
) -> None:
    """Check an untrusted paper act that must have this number. `signed` is False for a proposal."""
    manifest = election.manifest
    hours = election.in_force.paper
    # PAP-3. Only an election with paper votes has such an act.
    if hours is None:
        raise VerificationError(NO_PAPER, check="PAP-3")
    # PAP-3, "of this vote".
    if (act.election, act.closing) != (election.id, closing.signed_bytes()):
        raise VerificationError("The paper count names another election or closing.", check="PAP-3")
    # PAP-3, "numbered".
    if act.number != number:
        raise VerificationError("The paper counts are not numbered in order.", check="PAP-3")
    # PAP-3, "reason". It is empty in act 1, and only there.
    is_correction = number > 1
    if bool(act.reason) != is_correction:
        raise VerificationError(
            "A correction needs a reason, and the first paper count has none.", check="PAP-3"
        )
    # PAP-3, "hours".
    if act.opened > act.closed:
        raise VerificationError("The paper vote cannot close before it opens.", check="PAP-3")
    # PAP-3, "mode REAL". The act is dated after all voting, on paper and online.
    if manifest.mode == "REAL" and act.time < max(hours.ends, act.closed, closing.time):
        raise VerificationError("The paper count is dated before the end of voting.", check="PAP-3")
    # PAP-4. A count for each contest with candidates, in the manifest's order.
    expected = [contest.id for contest in manifest.contests if contest.has_candidates]
    if [count.contest for count in act.contests] != expected:
        raise VerificationError(
            "The paper count must have each contest with candidates once, in order.", check="PAP-4"
        )
    # PAP-4, rules 1 to 4. The first problem refuses the act.
    for count in act.contests:
        for problem in paper_problems(manifest, closing, count):
            raise VerificationError(
                "{place}: {detail}", place=count.contest, detail=problem.sentence, check="PAP-4"
            )
    # ACT-8. Signed by the committee.
    if signed:
        verify_signed_act(election.keys, act, manifest.mode)


def add_paper(counts: Sequence[ContestCount], act: PaperAct) -> tuple[ContestCount, ...]:
    """Return the totals of both channels, from which `derive_outcome` gives the seats (PAP-6).

    Args:
        counts: The electronic counts, from `TallyResult.counts`.
        act: The last of `VerifiedClosing.paper`.
    """
    verify_type("act", act, PaperAct)
    if any(counted.electronic for counted in counts):
        raise ParameterError("These counts already include the paper votes.", check="PAP-6")
    sheets = {count.contest: count for count in act.contests}
    return tuple(
        _total(counted, sheets[counted.contest.id]) if counted.contest.id in sheets else counted
        for counted in counts
    )


def _total(counted: ContestCount, paper: PaperContest) -> ContestCount:
    questions = tuple(
        QuestionCount(
            blank=online.blank + figures.blank + figures.void,  # a void ballot is a voter, but no valid vote
            valid=online.valid + paper.envelopes - figures.blank - figures.void,
            votes=_added(online.votes, figures.votes),
            struck=tuple(map(_added, online.struck, figures.struck)),
        )
        for online, figures in zip(counted.questions, paper.questions, strict=True)
    )
    ballots = None if counted.ballots is None else counted.ballots + paper.envelopes
    return replace(counted, questions=questions, ballots=ballots, electronic=counted.questions)


def _added(first: Sequence[int], second: Sequence[int]) -> tuple[int, ...]:
    return tuple(map(add, first, second))
