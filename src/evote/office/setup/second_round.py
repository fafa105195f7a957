# SPDX-License-Identifier: GPL-3.0-or-later
"""Creating the second round of an election: a new election for the seats and questions that the first left open.

A question with vacant seats, even for lack of candidates, gets that many seats, no quorum and no majority, and a voter
marks at most as many options. Besides:

- A threshold stays. A bonus (SEA-31) stays only if no seat was filled.
- A question that awaits a run-off (SEA-25) keeps only its tied options, and its tie rule becomes `lot`.
- A contest keeps its `quorum` (SEA-26).
- Those who were elected are removed, and so are the drawings. Elected full members also leave the ballot of their
  college's substitutes. The two contests stay paired if both are held again.
- If a record of version 1 or 2 proclaimed somebody in both contests, the full seat counts (Cass. soc. 19 May 1988,
  87-60.207). The substitute's seat goes to the next on that list, or is filled in the second round.
- The lists keep their other candidates (Cass. soc. 23 January 2002, 00-60.387), and an import adds to them (MAN-16).
- A further round is never offered, but is made on request.

No lawyer has checked these rulings. The next key is best made at the end of the first count, while the committee is
together.

Spec: BOX-21
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from operator import attrgetter
from typing import Any, Final, NamedTuple

from evote._core.manifest.ballot_options import Option
from evote._core.manifest.candidate_ages import without_numbering
from evote._core.manifest.candidate_checks import placeholder_option, with_options
from evote._core.manifest.contests import AnyContest, Contest, QuestionContest
from evote._core.manifest.draft import Draft
from evote._core.manifest.model import Election
from evote._core.manifest.questions import Question
from evote._core.manifest.regime import SECOND_ROUND_SUFFIX, round_of
from evote._core.manifest.reserved_seats import with_reserved_seats
from evote._core.manifest.threshold import NOTHING
from evote._core.manifest.timetable import PaperVoting, Timetable
from evote._core.manifest.validation import verify_election
from evote._core.record.ballot import Slot
from evote._core.record.roll import RegisteredVoter, Roll
from evote._core.record.tally import AnyOutcome
from evote._core.seats.list_election import describe_seats_not_passed_on
from evote._core.seats.majority_and_motion_results import run_off_options
from evote._core.seats.undecided_questions import is_undecided, lacks_quorum_throughout
from evote.errors import StateError
from evote.languages import display_zone, translate
from evote.notices import notice
from evote.office.box.last_names import read_last_names
from evote.office.box.shared_box_resources import BoxContext
from evote.office.documents.question_text import quorum_in_words
from evote.office.documents.record_reader import read_record, verify_so_far
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.setup.candidate_list_editing import profession_files
from evote.office.setup.election_folder_creation import count_roll, create_election_folder, import_roll
from evote.office.setup.first_round_seats import FilledSeats, double_seat_warnings, fill_seats
from evote.office.setup.first_round_winners import (
    FIRST_ROUND_FILE,
    NO_FURTHER_ROUND,
    FirstRound,
    FirstRoundWinner,
    follows_first_round,
    standing_again,
)
from evote.office.setup.open_questions import carry_questions
from evote.office.setup.roll_details import carry_rules, read_applied_rules, read_sexes
from evote.office.setup.voter_keys import VotingCodes, carry_keys, read_codes
from evote.office.setup.voter_numbers import carry_numbers
from evote.office.setup.weight_consent import carry_consent
from evote.office.setup.works_council import carry_details
from evote.phrases import Joined, Phrase
from evote.storage.election.manifest_draft_file import DRAFT_FILE, read_draft
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.files import exists, write_durably
from evote.verify.local_workers import cache_for
from evote.verify.options_and_state import VerifyOptions
from evote.verify.report import no_progress, raise_first_finding

_DELAY: Final = timedelta(days=14)  # a works council's second round is due within fifteen days
_ROUND_SUFFIX: Final = re.compile(
    r"(?:,? [-–] |, )(?:(?:first|second|further) round|(?:premier|1er|second) tour|tour supplémentaire)$",
    re.IGNORECASE,
)


class Counted(NamedTuple):
    """The record, the roll and the voting codes of a first round that a board has run."""

    record: Location
    voters: Iterable[RegisteredVoter]
    codes: VotingCodes


@dataclass(frozen=True, slots=True)
class SecondRound:
    """The plan of a second round, computed from the first round's results.

    Attributes:
        draft: The second round's manifest, to be edited.
        remarks: Warnings for the organiser: corrected seats, first-round winners who stand again, and a kept quorum.
        seated: The first-round winners whose seats bear on a question of the second round.
    """

    draft: Draft
    remarks: tuple[Phrase, ...]
    seated: tuple[FirstRoundWinner, ...]

    def note_in(self, directory: Location) -> None:
        """Give the second round's folder the first round's winners, and its organiser the remarks."""
        write_durably(directory / FIRST_ROUND_FILE, FirstRound.make(seated=self.seated).to_bytes())
        for remark in self.remarks:
            notice("{remark}", remark=remark)


def plan_second_round(first: Location, record: Location | None = None) -> SecondRound:
    """Compute the second round from the folder of a counted first round, without writing anything.

    Every question that left seats vacant is asked again two weeks later, without a quorum or majority requirement and
    without the candidates who were elected. Undecided motions are asked again unchanged, and so is every question of a
    contest that missed the quorum for all its questions. That quorum is kept.

    Args:
        record: The first round's, if it is not in that folder.

    Raises:
        StateError: The first round is not counted (DOC-4), or it left nothing undecided (BOX-21).
        VerificationError: The first round's record is invalid.

    Spec: BOX-21
    """
    record = record or ElectionFolder(first).record.path
    options = VerifyOptions(certificates=cache_for(record), trusting=True)
    reading = read_record(record, verify_so_far(record, no_progress, options))
    raise_first_finding(reading.report)
    sealed, outcomes = reading.election.manifest, reading.outcomes
    filled = fill_seats(sealed, outcomes)
    remarks = (
        *double_seat_warnings(sealed, outcomes, filled),
        *describe_seats_not_passed_on(sealed, outcomes),
    )
    further = follows_first_round(first, sealed)
    # An extension is kept. An early closing was for that day alone, and may precede times of publication.
    hours = max(sealed.timetable, reading.election.timetable, key=attrgetter("closes"))
    draft = second_draft(sealed, outcomes, hours, further=further, paper=reading.election.in_force.paper)
    if draft is None:
        none = Phrase("No question left a seat vacant or stayed undecided; there is no second round.")
        raise StateError("{reason}", reason=Joined(" ", (none, *remarks)), check="BOX-21")
    verify_election(draft)
    seated = tuple(_relevant_winners(sealed, filled))
    warnings = (Phrase("{doubt}.", doubt=warning) for warning in standing_again(seated, draft))
    if further and any(seats.vacant for seats in filled.values()):
        remarks = (NO_FURTHER_ROUND, *remarks)
    return SecondRound(
        draft,
        (*remarks, *warnings, *_describe_kept_quorums(draft), *_describe_bonuses(sealed, draft)),
        seated,
    )


def _describe_bonuses(sealed: Election, draft: Draft) -> Iterator[Phrase]:
    """What becomes of a bonus is evote's choice, and only the organiser knows whether their rules agree."""
    for name, question in draft.questions.items():
        if sealed.questions[name].bonus_seats:
            yield Phrase(
                "{contest}: the second round keeps the bonus, since no seat was filled. If your rules say otherwise, "
                "change that before sealing."
                if question.bonus_seats
                else "{contest}: the second round has no bonus, since the first has awarded it. If your rules say "
                "otherwise, change that before sealing.",
                contest=question.title,
            )


def _describe_kept_quorums(draft: Draft) -> Iterator[Phrase]:
    """Many statutes drop the quorum on a second call, but only the organiser knows whether these do."""
    for contest in draft.contests:
        if contest.quorum:
            yield Phrase(
                "{contest}: the second round keeps the quorum ({part}). If your rules lower or drop it on a second "
                "call, change or remove the contest's 'quorum' before sealing.",
                contest=contest.title,
                part=quorum_in_words(contest.quorum),
            )


def create_second_round(directory: Location, first: Location, hosted: Counted | None = None) -> Draft:
    """Create the second round's election folder, with the first round's roll, and return its draft manifest.

    The plan's remarks are given as notices. The second round needs its own key, drawings and seal.

    Args:
        hosted: What the database has, if the first round's folder was hosted. The folder only adds its details.

    Raises:
        StateError: As `plan_second_round`, or the target holds an election (BOX-12).
        VerificationError: The first round's record is invalid.

    Spec: BOX-21
    """
    record = hosted.record if hosted else ElectionFolder(first).record.path
    plan = plan_second_round(first, record)
    draft = plan.draft
    voters = hosted.voters if hosted else _voters(first)
    last_names = read_last_names(ElectionFolder(first).private)
    roll = _with_details(first, remaining_roll(voters, draft, last_names), draft)
    if _lacks_roll(directory, draft.origin):
        draft = read_draft(directory)
    else:
        create_election_folder(directory, draft, profession_files(record, draft))
    plan.note_in(directory)
    carry_details(first, directory)
    carry_consent(first, directory)
    carry_numbers(first, directory)
    carry_rules(first, directory)
    carry_questions(first, directory)
    import_roll(directory, roll, keys=carry_keys(hosted.codes if hosted else read_codes(first), directory))
    return draft


def _lacks_roll(directory: Location, origin: str) -> bool:
    """Tell whether a folder already holds this second round, but without an electoral roll.

    That happens if its creation was interrupted, or if it was moved to other databases.
    """
    return (
        exists(directory / DRAFT_FILE)
        and read_draft(directory).origin == origin
        and not count_roll(directory)
    )


def _relevant_winners(sealed: Election, filled: Mapping[str, FilledSeats]) -> Iterator[FirstRoundWinner]:
    """Yield the first-round winners whose seats restrict their candidacy in a question with vacant seats.

    They won in that question, or in the contest of full members or of substitutes that is paired with it.
    """
    related = [(name, name, False) for name in filled]
    for pair in sealed.pairs.items():
        substitutes, full = (sealed.question(contest_id)[0] for contest_id in pair)
        related += [(substitutes, full, False), (full, substitutes, True)]
    for question, source, substitute in related:
        for name in filled[source].elected if filled[question].vacant else ():
            yield FirstRoundWinner.make(question=question, name=name, substitute=substitute)


def second_draft(
    sealed: Election,
    outcomes: Mapping[str, AnyOutcome],
    hours: Timetable | None = None,
    *,
    further: bool = False,
    paper: PaperVoting | None = None,
) -> Draft | None:
    """Return the draft manifest of the second round, or None if the first round left nothing undecided.

    Args:
        outcomes: The first round's outcomes, by contest id.
        hours: The first round's timetable, if it was extended.
        further: Whether `sealed` is itself a second round.
        paper: The first round's paper voting, if its hours were amended.
    """
    filled, language = fill_seats(sealed, outcomes), sealed.languages[0]
    to_fill_in = translate(language, Phrase("To be filled in"))
    contests = {
        contest.id: again
        for contest in sealed.contests
        if (again := _second_round_contest(contest, outcomes[contest.id], filled, to_fill_in))
    }
    if not contests:
        return None
    # Any other title may be the name of the organisation.
    names_round = sealed.title == sealed.event or _ROUND_SUFFIX.search(sealed.title)
    changes: dict[str, Any] = {
        "version": 1,  # of every draft; the sealing chooses that of the manifest
        "origin": sealed.origin[:198] + SECOND_ROUND_SUFFIX,
        **{
            name: translate(language, _round_title(getattr(sealed, name), further=further))
            for name in (("event", "title") if names_round else ("event",))
        },
        "timetable": {name: _two_weeks_later(time) for name, time in hours or sealed.timetable},
        "publication": sealed.publication.replace(
            times=list(map(_two_weeks_later, sealed.publication.times))
        ),
        "contests": [
            contest.replace(
                substitutes_of=contest.substitutes_of if contest.substitutes_of in contests else None,
                passes_on=None,  # the sealing decides it anew
            )
            for contest in contests.values()
        ],
        "counting": sealed.counting.replace(
            units=[unit for unit in sealed.counting.units if unit.contest in contests]
        ),
    }
    if (
        sealed.regime or sealed.round
    ):  # otherwise the second round declares nothing either, and keeps its format version
        changes["round"] = round_of(sealed) + 1
    if paper := paper or sealed.paper:
        changes["paper"] = paper.replace(
            opens=_two_weeks_later(paper.opens), ends=_two_weeks_later(paper.ends)
        )
    draft = Draft.make(**{name: getattr(sealed, name) for name in Election.model_fields} | changes)
    draft = without_numbering(draft)
    if not draft.paper and all(contest.accept_small for contest in draft.contests):
        draft = draft.with_small_counts(accepted=True)  # a test's is left to its mode again
    # Only motions or lists may be left, and the sealing would then refuse the option (MAN-23).
    return draft if draft.permits("shuffled_names") else draft.replace(shuffled_names=None)


def _round_title(title: str, *, further: bool) -> Phrase:
    """Return an election's title ending in "second round" or "further round", in place of any earlier such ending."""
    title = (_ROUND_SUFFIX.sub("", title) or title)[:900]
    return Phrase("{title}, further round" if further else "{title}, second round", title=title)


def _second_round_contest(
    contest: AnyContest, outcome: AnyOutcome, filled: Mapping[str, FilledSeats], to_fill_in: str
) -> AnyContest | None:
    """Return a contest for the second round, reduced to its vacant seats and undecided motions, or None."""
    if lacks_quorum_throughout(contest, outcome) and isinstance(contest, QuestionContest):
        # No valid vote has taken place, so an election of people still needs its first majority.
        return contest.replace(questions=[question.replace(drawing=()) for question in contest.questions])
    again = []
    for (name, question), result in zip(contest.by_name.items(), outcome.questions, strict=True):
        if tied := run_off_options(question, result):
            again.append(_run_off_question(_second_round_question(filled[name], to_fill_in), tied))
        elif filled[name].vacant:
            again.append(_second_round_question(filled[name], to_fill_in))
        elif is_undecided(question, result):
            # Only the organisation's own rules can lower a motion's quorum or majority.
            again.append(question.replace(drawing=()))
    if isinstance(contest, Contest):
        if not again:
            return None
        return contest.with_question(again[0]).replace(
            seats=again[0].seats, bonus_seats=again[0].bonus_seats or None
        )
    return contest.replace(questions=again) if again else None


def _two_weeks_later(time: int) -> int:
    """Return the same local time two weeks later, in POSIX seconds."""
    return int((datetime.fromtimestamp(time, display_zone()) + _DELAY).timestamp())


def _second_round_question(first: FilledSeats, to_fill_in: str) -> Question:
    """Return the second-round question for the vacant seats, with a placeholder option if no candidate is left."""
    question = first.question
    options = tuple(_remaining_options(first))
    if all(option.id == question.none_of_the_above for option in options):
        options = (placeholder_option(to_fill_in),)
    freed = {name: NOTHING for name, _ in question.result if name in ("quorum", "majority")}
    result = question.result.replace(seats=first.vacant, **freed)
    if question.reserved and not question.reserved_to:  # both rounds follow one agreement
        result = result.replace(reserved_to="most-votes")
    if question.bonus_seats and first.elected:  # it has been awarded
        result = result.replace(bonus_seats=None)
    again = with_options(question.replace(result=result, most=min(question.most, first.vacant)), options)
    return with_reserved_seats(again, first.reserved)


def _run_off_question(question: Question, tied: tuple[str, ...]) -> Question:
    """Keep only the tied options (SEA-25). Lots settle another tie, since the same voters may well vote alike."""
    rule = question.result.replace(tie_rule=["lot"], none_of_the_above=None)
    return with_options(
        question.replace(result=rule), tuple(option for option in question.options if option.id in tied)
    )


def _remaining_options(first: FilledSeats) -> Iterator[Option]:
    """Yield a question's options without the candidates who were elected in the first round."""
    for option in first.question.options:
        if (leaving := first.leaving.get(option.id)) is not None:
            left = [candidate for place, candidate in enumerate(option.candidates) if place not in leaving]
            if left or not leaving:
                yield option.replace(candidates=left)


def remaining_roll(
    voters: Iterable[RegisteredVoter], draft: Draft, last_names: Mapping[str, str]
) -> PreparedRoll:
    """Return the first round's roll for the contests of the second."""
    units = {(unit.contest, section): unit.id for unit in draft.counting.units for section in unit.sections}
    contests, remaining = {contest.id for contest in draft.contests}, []
    for voter in voters:
        kept = (slot for slot in voter.slots if slot.contest in contests)
        if slots := tuple(
            Slot(slot.contest, slot.section, units[slot.contest, slot.section], slot.weight) for slot in kept
        ):
            remaining.append(RegisteredVoter(voter.id, voter.name, slots))
    known = {voter.id: last_names[voter.id] for voter in remaining if voter.id in last_names}
    return PreparedRoll(Roll(tuple(remaining)), is_copy=True, last_names=known)


def _voters(first: Location) -> Iterator[RegisteredVoter]:
    with BoxContext.open(first) as context:
        yield from context.register.voters()


def _with_details(first: Location, prepared: PreparedRoll, draft: Draft) -> PreparedRoll:
    """Add what the first round's folder keeps beside its roll."""
    contests = {contest.id for contest in draft.contests}
    sexes = {key: electors for key, electors in read_sexes(first).items() if key[0] in contests}
    return replace(prepared, rules=read_applied_rules(first), sexes=sexes)
