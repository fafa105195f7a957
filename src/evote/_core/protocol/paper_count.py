# SPDX-License-Identifier: GPL-3.0-or-later
"""Checking the bureau's paper count, and adding it to the electronic one.

Spec: PAP-3, PAP-4, PAP-6
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from operator import add
from typing import Final, NamedTuple

from evote._core.manifest.ballot_encoding_plan import QuestionCount
from evote._core.manifest.questions import Question
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.protocol.sum_verification import ContestCount
from evote._core.record.paper import PaperAct, PaperContest, PaperQuestion
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signatures import verify_signed_act
from evote._core.record.signed_acts import Closing
from evote.errors import ParameterError, VerificationError, verify_type
from evote.phrases import Phrase

NO_PAPER: Final = Phrase("This election has no paper votes.")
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
