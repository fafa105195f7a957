# SPDX-License-Identifier: GPL-3.0-or-later
"""From the page of ballots to the draft. What the page does not show stays as the manifest has it."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Final

from django.utils.translation import gettext as _

from evote.encoding.characters import is_visible
from evote.encoding.text import plain_words
from evote.manifest import AnswerRule, Contest, CountsRule, Draft, MostVotesRule, Option, Question
from evote.manifest.candidate_checks import without_candidates
from evote.manifest.contests import AnyContest
from evote.manifest.motions import abstentions
from evote.office.setup.candidate_lists import in_drawn_order
from voting_site.desk import thresholds
from voting_site.desk.attachments import sealed_file
from voting_site.desk.ballot_form import FULL, SUBSTITUTES, Asked, Ballot, kind_of, shown
from voting_site.desk.elections import slug, unique
from voting_site.desk.form_errors import Wrong, every, number_of, text_of, tidy
from voting_site.desk.option_parsing import Names, make_options

_MOST_SEATS: Final = 1000
_MOST_PARAGRAPHS, _LONGEST_PARAGRAPH = 100, 1000


def with_ballots(folder: Path, draft: Draft, ballots: Sequence[Ballot], names: Names | None = None) -> Draft:
    """Return the draft with the contests of a page; raise `Wrong` for all fields that cannot stay."""
    known = {one.id: one for one in draft.contests}
    if any(one.like not in known or not one.parts for one in ballots):
        raise _changed_elsewhere()
    reader = _Reader(folder, names or Names())
    read = every(*(partial(reader.contest, known[one.like], one) for one in ballots))
    taken = {one.was for one in ballots} | {one.id for one in draft.counting.units if one.id != one.contest}
    contests, units = [], list[object]()
    for ballot, contest in zip(ballots, read, strict=True):
        if ballot.was == contest.id:
            contests.append(contest)
            units += draft.units_of(contest.id)
        else:
            name = unique(slug(contest.title).removeprefix("sign-") or "ballot", taken)
            contests.append(_renamed(contest, name))
            units += Draft.usual({"contests": contests[-1:]})["counting"]["units"]
    paired = _paired(draft, ballots, contests)
    return draft.replace(contests=paired, counting=draft.counting.replace(units=units))


def _changed_elsewhere() -> Wrong:
    return Wrong(_("The draft was changed elsewhere. Open this page again."))


def _renamed(contest: AnyContest, name: str) -> AnyContest:
    """Make a contest of its own from another's settings."""
    for question in contest.questions:
        contest = contest.with_question(question.replace(drawing=()))
    return contest.replace(id=name, sections=[{"id": "all", "name": contest.college}], substitutes_of=None)


def _paired(old: Draft, ballots: Sequence[Ballot], contests: Sequence[AnyContest]) -> list[AnyContest]:
    """Return the contests, each of substitutes tied to the full members of its college."""
    rows, ids = list(zip(ballots, contests, strict=True)), {one.id for one in contests}
    free = {one.id: plain_words(one.college) for ballot, one in rows if ballot.role == FULL}
    found = []
    for ballot, contest in rows:
        full = contest.substitutes_of if not ballot.role and contest.substitutes_of in ids else None
        if ballot.role == SUBSTITUTES and free:
            before = old.pairs.get(ballot.was)
            same = [one for one, college in free.items() if college == plain_words(contest.college)]
            same = [before] if before in free and (before in same or not same) else same
            if len(same) > 1:
                words = _(
                    "Several ballots elect full members for this college. Give each college its own name."
                )
                raise Wrong(words, f"{ballot.key}-college")
            full = next(iter(same), None)
            free.pop(full or "", None)
        found.append(contest.replace(substitutes_of=full))
    return found


def _first_of(asked: Asked) -> Question:
    """Return the rules of a question that was added on the page."""
    rule = {"names": MostVotesRule.make(seats=1), "grades": CountsRule.make(grades=True)}.get(asked.kind)
    options = [Option.make(id="new", name="?")]
    return Question.make(id="new", title="?", options=options, result=rule or AnswerRule.make())


@dataclass(frozen=True)
class _Reader:
    folder: Path
    names: Names

    def contest(self, old: AnyContest, ballot: Ballot) -> AnyContest:
        before = {one.id: one for one in old.questions}
        olds = [before.get(one.was) or _first_of(one) for one in ballot.parts]
        pairs = list(zip(olds, ballot.parts, strict=True))
        title, college, *read = every(
            partial(text_of, ballot.title, f"{ballot.key}-title", missing=_("Give this ballot a title.")),
            partial(
                text_of, ballot.college, f"{ballot.key}-college", missing=_("Say who votes on this ballot.")
            ),
            *(partial(self._titled, old, ballot, was, asked) for was, asked in pairs),
        )
        named = {"title": title, "college": college, "body": title if old.body == old.title else old.body}
        taken = {one.was for one in ballot.parts if ballot.was}
        questions = []
        for (heading, question), asked in zip(read, ballot.parts, strict=True):
            is_known = ballot.was and asked.was
            name = question.id if is_known else unique(slug(heading or title, 30) or "question", taken)
            questions.append(question.replace(id=name, title=heading or title))
        if not isinstance(old, Contest):
            return old.replace(**named, questions=questions)
        rules = {name: getattr(questions[0].result, name) for name in ("seats", "method", "tie_rule")}
        contest = old.replace(**named, **rules)
        return contest.with_question(questions[0]) if questions[0].options else without_candidates(contest)

    def _titled(self, contest: AnyContest, ballot: Ballot, old: Question, asked: Asked) -> list[object]:
        """Return a question's title, which is empty if it takes the ballot's, and the question."""
        if asked.nobody and len(ballot.parts) > 1:
            words = _(
                "Seats without candidates need a ballot of their own. Remove the other questions from this one."
            )
            raise Wrong(words, f"{asked.key}-nobody")
        has_own_title = ballot.was and old.title != contest.title and asked.title.strip()
        missing = _("Say what is elected.") if asked.has_people else _("Write the question.")
        heading = partial(text_of, asked.title, f"{asked.key}-title", missing=missing)
        is_alone = len(ballot.parts) == 1 and asked.has_people
        return every(str if is_alone and not has_own_title else heading, partial(self._question, old, asked))

    def _question(self, old: Question, asked: Asked) -> Question:
        if asked.kind != kind_of(old):
            raise _changed_elsewhere()
        details, seats, options, most, rules = every(
            partial(_paragraphs, asked),
            partial(_seats, old, asked),
            partial(make_options, self.folder, old, asked, self.names),
            partial(_most, asked),
            partial(_rules, old, asked),
        )
        question = old.replace(options=options, drawing=(), result=old.result.replace(**seats, **rules))
        if not asked.has_people:
            attachment = sealed_file(self.folder, asked.statement, [old.attachment])
            question = _with_abstention(question.replace(details=details, attachment=attachment), asked)
        if asked.kind == "names":
            most = most or min(question.seats, len(options) or 1)
            question = question.replace(most=most, least=min(old.least, most))
        if question.empty_ballots_raise_majority or question.least >= len(options):
            question = question.replace(least=question.least or 1, blank=True)
        for drawing in old.drawing:
            if sorted(question.ids) == list(drawing.subject.items):
                return in_drawn_order(question, drawing)
        return question


def _paragraphs(asked: Asked) -> list[str] | None:
    found = list(filter(None, map(tidy, asked.details.splitlines())))
    if len(found) > _MOST_PARAGRAPHS or any(
        len(one) > _LONGEST_PARAGRAPH or not is_visible(one) for one in found
    ):
        words = _(
            "At most 100 paragraphs of 1,000 characters, none invisible. Attach a longer text as a PDF."
        )
        raise Wrong(words, f"{asked.key}-details")
    return found or None


def _seats(old: Question, asked: Asked) -> dict[str, object]:
    if not old.seats:
        return {}
    found: dict[str, object] = {
        "seats": number_of(asked.seats, f"{asked.key}-seats", _MOST_SEATS, _("Seats to fill"))
    }
    if asked.tie != shown(old).tie:
        found["tie_rule"] = (*shown(old).tie_first.split(), asked.tie)
    return found


def _most(asked: Asked) -> int:
    """Return how many names may be ticked, or 0 for as many as there are seats."""
    names = len(list(filter(str.strip, asked.lines.splitlines())))
    return number_of(asked.most, f"{asked.key}-most", names) if asked.most.strip() and names else 0


def _rules(old: Question, asked: Asked) -> dict[str, object]:
    names = [one for one in ("majority", "quorum") if hasattr(old.result, one)]
    fractions = every(
        *(
            partial(
                thresholds.read,
                getattr(asked, one),
                getattr(asked, f"other_{one}"),
                f"{asked.key}-other_{one}",
            )
            for one in names
        )
    )
    chosen = {one: getattr(asked, one) for one in ("method", "struck", "of") if hasattr(old.result, one)}
    return chosen | dict(zip(names, fractions, strict=True))


def _with_abstention(question: Question, asked: Asked) -> Question:
    """Declare the answers that are abstentions: the one added by the box, and those named or known as such."""
    rule = question.result
    if not isinstance(rule, AnswerRule):
        return question
    found = {*abstentions(question), *(question.ids[-1:] if asked.abstention else ())}
    return question.replace(
        result=rule.replace(abstentions=[one for one in question.ids if one in found] or None)
    )
