# SPDX-License-Identifier: GPL-3.0-or-later
"""Creating the second round of an election: a new election for the seats that the first left vacant.

Spec: BOX-21
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta
from pathlib import Path
from typing import Final

from evote.board.draft_file import DRAFT_FILE, read_draft
from evote.board.record_folder import ElectionFolder
from evote.box.context import BoxContext
from evote.documents.record_data import read_record, verify_so_far
from evote.errors import StateError
from evote.languages import own_zone, say_in
from evote.manifest import (
    Candidate,
    Contest,
    Draft,
    Election,
    MostVotesRule,
    Option,
    Question,
    SeatsRule,
    Timetable,
    verify_election,
)
from evote.manifest.candidate_checks import PLACEHOLDER, SECOND_ROUND, with_options
from evote.manifest.contests import AnyContest
from evote.manifest.questions import NOTHING
from evote.notices import notice
from evote.office.setup.candidate_lists import profession_files
from evote.office.setup.first_round_winners import (
    FIRST_ROUND_FILE,
    NO_FURTHER_ROUND,
    FirstRound,
    Seated,
    follows_first_round,
    standing_again,
)
from evote.office.setup.folder import count_roll, create_election_folder, import_roll
from evote.office.setup.vacancies import Filled, fill_seats, proclaimed_twice
from evote.phrases import Joined, Phrase, printable
from evote.record.tally import AnyOutcome
from evote.storage.files import exists, write_durably
from evote.storage.location import Location
from evote.verify.options import VerifyOptions
from evote.verify.parallel.cache import VerificationCache
from evote.verify.report import no_progress, raise_first_finding

_LATER: Final = timedelta(days=14)  # a works council's second round is due within fifteen days
_ROUND: Final = re.compile(
    r"(?:,? [-–] |, )(?:(?:first|second|further) round|(?:premier|1er|second) tour|tour supplémentaire)$",
    re.IGNORECASE,
)


@dataclass(frozen=True, slots=True)
class SecondRound:
    """A second round that is due.

    Attributes:
        remarks: Sentences that the office must read: who holds which seat, and who already has one and stands again.
        seated: Those whose seat from the first round matters to one of its questions.
    """

    draft: Draft
    remarks: tuple[Phrase, ...]
    seated: tuple[Seated, ...]


def plan_second_round(first: Location) -> SecondRound:
    """Return the second round that follows from a counted election's folder; nothing is written.

    It asks again every question that left seats vacant, without quorum or majority, and without those who were elected.
    Its times are two weeks later.

    Raises:
        StateError: The first round is not counted (DOC-4), or it left no seat vacant (BOX-21).
        VerificationError: The first round's record is invalid.

    Spec: BOX-21
    """
    record = ElectionFolder(first).record.path
    # The user's verification cache is on disk, so an election in another storage does without it.
    means = VerifyOptions(
        certificates=VerificationCache.of_user() if isinstance(first, Path) else None, trusting=True
    )
    reading = read_record(record, verify_so_far(record, no_progress, means))
    raise_first_finding(reading.report)
    sealed, outcomes = reading.election.manifest, {one.contest.id: one.outcome for one in reading.contests}
    filled = fill_seats(sealed, outcomes)
    remarks = tuple(proclaimed_twice(sealed, outcomes, filled))
    further = follows_first_round(first, sealed)
    draft = second_draft(sealed, outcomes, reading.election.timetable, further=further)
    if draft is None:
        none = Phrase(
            "No question in {folder} left a seat vacant; there is no second round.", folder=printable(first)
        )
        raise StateError("{reason}", reason=Joined(" ", (none, *remarks)), check="BOX-21")
    verify_election(draft)
    seated = tuple(_seated(sealed, filled))
    warnings = (Phrase("{doubt}.", doubt=one) for one in standing_again(seated, draft))
    return SecondRound(draft, (*(NO_FURTHER_ROUND,) * further, *remarks, *warnings), seated)


def create_second_round(directory: Location, first: Location) -> Draft:
    """Create the folder of `plan_second_round`, with the first round's roll, and return its draft.

    The plan's remarks are given as notices. The second round needs its own key, drawings and seal.

    Raises:
        StateError: As `plan_second_round`, or the target holds an election (BOX-12).
        VerificationError: The first round's record is invalid.

    Spec: BOX-21
    """
    plan = plan_second_round(first)
    draft = plan.draft
    roll = list(_roll(first, draft))
    if _lacks_roll(directory, draft.origin):
        draft = read_draft(directory)
    else:
        create_election_folder(directory, draft, profession_files(first, draft))
    write_durably(directory / FIRST_ROUND_FILE, FirstRound.make(seated=plan.seated).to_bytes())
    import_roll(directory, roll)
    for remark in plan.remarks:
        notice("{remark}", remark=remark)
    return draft


def _lacks_roll(directory: Location, origin: str) -> bool:
    """Tell whether this second round was begun here, and was interrupted or has since got other databases."""
    return (
        exists(directory / DRAFT_FILE)
        and read_draft(directory).origin == origin
        and not count_roll(directory)
    )


def _seated(sealed: Election, filled: Mapping[str, Filled]) -> Iterator[Seated]:
    """Yield, for each question that is asked again, those elected in it or in the other contest of its pair."""
    related = [(name, name, False) for name in filled]
    for pair in sealed.pairs.items():
        substitutes, full = (sealed.question(one)[0] for one in pair)
        related += [(substitutes, full, False), (full, substitutes, True)]
    for question, source, substitute in related:
        for name in filled[source].elected if filled[question].vacant else ():
            yield Seated.make(question=question, name=name, substitute=substitute)


def second_draft(
    sealed: Election,
    outcomes: Mapping[str, AnyOutcome],
    hours: Timetable | None = None,
    *,
    further: bool = False,
) -> Draft | None:
    """Return the draft of the second round, or None if no seat is vacant.

    Args:
        outcomes: The first round's, by contest id.
        hours: The first round's, if they were amended.
        further: Whether `sealed` is itself a second round.
    """
    filled, language = fill_seats(sealed, outcomes), sealed.languages[0]
    to_fill_in = say_in(language, Phrase("To be filled in"))
    contests = {
        one.id: again for one in sealed.contests if (again := _contest_again(one, filled, to_fill_in))
    }
    if not contests:
        return None
    changes = {
        "version": 1,  # of every draft; the sealing chooses that of the manifest
        "origin": sealed.origin[:198] + SECOND_ROUND,
        **{
            name: say_in(language, _titled(getattr(sealed, name), further=further))
            for name in ("event", "title")
        },
        "timetable": {name: _later(time) for name, time in hours or sealed.timetable},
        "publication": sealed.publication.replace(times=list(map(_later, sealed.publication.times))),
        "contests": [
            one if one.substitutes_of in contests else one.replace(substitutes_of=None)
            for one in contests.values()
        ],
        "counting": sealed.counting.replace(
            units=[one for one in sealed.counting.units if one.contest in contests]
        ),
    }
    return Draft.make(**{name: getattr(sealed, name) for name in Election.model_fields} | changes)


def _titled(title: str, *, further: bool) -> Phrase:
    """Return the title with the new round's name in place of the previous round's."""
    title = (_ROUND.sub("", title) or title)[:900]
    return Phrase("{title}, further round" if further else "{title}, second round", title=title)


def _contest_again(contest: AnyContest, filled: Mapping[str, Filled], to_fill_in: str) -> AnyContest | None:
    again = [_again(filled[name], to_fill_in) for name in contest.by_name if filled[name].vacant]
    if again and isinstance(contest, Contest):
        return contest.with_question(again[0]).replace(seats=again[0].seats)
    return contest.replace(questions=again) if again else None


def _later(time: int) -> int:
    return int((datetime.fromtimestamp(time, own_zone()) + _LATER).timestamp())


def _again(first: Filled, to_fill_in: str) -> Question:
    """Return a question for the vacant seats; if nobody is left to stand, it has one option to be filled in."""
    question = first.question
    options = tuple(_not_elected(first)) or (
        Option.make(
            id=PLACEHOLDER, name=to_fill_in, candidates=[Candidate.make(name=to_fill_in, age_rank=1)]
        ),
    )
    freed = {SeatsRule: "quorum", MostVotesRule: "majority"}[type(question.result)]
    result = question.result.replace(seats=first.vacant, **{freed: NOTHING})
    return with_options(question.replace(result=result, most=min(question.most, first.vacant)), options)


def _not_elected(first: Filled) -> Iterator[Option]:
    for one in first.question.options:
        if (leaving := first.leaving.get(one.id)) is not None:
            left = [candidate for place, candidate in enumerate(one.candidates) if place not in leaving]
            if left or not leaving:
                yield one.replace(candidates=left)


def _roll(first: Location, draft: Draft) -> Iterator[dict[str, str]]:
    """Yield the first round's voters who have a contest in the second."""
    contests = {one.id for one in draft.contests}
    with BoxContext.open(first) as context:
        for voter in context.register.voters():
            if items := [
                f"{one.contest}:{one.section}:{one.weight}" for one in voter.slots if one.contest in contests
            ]:
                yield {"voter_id": voter.id, "name": voter.name, "contests": ";".join(items)}
