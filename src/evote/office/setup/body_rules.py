# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of each body's seats, substitutes, length of lists and tie rule, with their sources.

MAN-25: Before an election of the civil service or of the doctors' bodies is sealed, every front end shows each body's
rules, with their article or the word "unconfirmed".

Spec: MAN-25
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from typing import Any, Final, get_args

from evote._core.manifest.contest_sections import short_body
from evote._core.manifest.contests import AnyContest, Contest
from evote._core.manifest.draft import Draft
from evote._core.manifest.hospital_election_drafts import SeatRules, known_body
from evote._core.manifest.model import Election
from evote._core.manifest.result_rules import SeatsRule, TieRule
from evote._core.manifest.substitute_contest_pairing import is_proportional
from evote.errors import ParameterError
from evote.office.documents.identifier_display_names import DECISIONS
from evote.office.documents.question_text import contest_name
from evote.office.readers.body_names import ContestName, named_by
from evote.office.readers.candidates.cells import MAX_SEATS
from evote.phrases import Joined, Phrase

_MAX_SUBSTITUTES: Final = 10
_LABELS: Final = {
    "seats": Phrase("Seats in each contest"),
    "substitutes": Phrase("Substitutes for each seat"),
    "names": Phrase("Names on a list"),
    "ties": Phrase("Tie rule"),
}


@dataclass(frozen=True, slots=True)
class BodyRules:
    """The rules that contests of one body share.

    Attributes:
        title: The body's name, or those of the contests if others of the body have other rules.
        contests: Their ids.
        substitutes: For each seat, from the same list; 0 for none.
        rows: Each rule in words: its name, its value, and its source or the word "unconfirmed".
    """

    title: str
    contests: tuple[str, ...]
    seats: int
    substitutes: int
    ties: tuple[str, ...]
    rows: tuple[tuple[Phrase, Phrase, Phrase], ...]


def seat_rules(election: Election) -> Iterator[tuple[AnyContest, SeatRules]]:
    """Yield the contests that the table covers, with their rules: the doctors', and the civil service's lists."""
    for contest in election.contests:
        rule = contest.questions[0].result
        is_covered = election.regime == "fr-civil-service" or known_body(contest.body)
        if is_covered and is_proportional(contest) and isinstance(rule, SeatsRule):
            yield contest, SeatRules(rule.seats, rule.substitutes_per_seat or 0, rule.tie_rule)


def _grouped(election: Election) -> Iterator[tuple[str, str, SeatRules, tuple[str, ...]]]:
    """Yield a title, the body, the rules and the ids of each set of contests that share body and rules."""
    groups = defaultdict(list)
    for contest, rules in seat_rules(election):
        groups[ContestName.of(contest).body, rules].append(contest.id)
    variants = Counter(body for body, _ in groups)
    for (body, rules), contests in groups.items():
        names = [body] if variants[body] == 1 else [contest_name(election, each) for each in contests]
        yield " / ".join(names), body, rules, tuple(contests)


def body_rules(election: Election) -> list[BodyRules]:
    """Return the table of rules to show before a civil service election is sealed; it is empty for any other.

    Spec: MAN-25
    """
    table = []
    for title, body, rules, contests in _grouped(election):
        rows = tuple(
            (label, _value(rules, rule), _source(body, rules, rule)) for rule, label in _LABELS.items()
        )
        table.append(BodyRules(title, contests, rules.seats, rules.substitutes, rules.ties, rows))
    return table


def _value(rules: SeatRules, rule: str) -> Phrase:
    if rule != "ties":
        return Phrase("{text}", text=getattr(rules, rule))
    steps = DECISIONS[rules.ties[0]]
    for step in rules.ties[1:]:
        steps = Phrase("{first}, then {next}", first=steps, next=DECISIONS[step])
    return steps


def _article(body: str, rule: str) -> Phrase | None:
    known = known_body(body)
    if known is None or rule not in known.articles:
        return None
    return Phrase("article {article} of the code de la santé publique", article=known.articles[rule])


def _departure(body: str, rules: SeatRules, rule: str) -> Phrase | None:
    """Say what the law gives instead, if an article is known and the rule differs from it."""
    known, article = known_body(body), _article(body, rule)
    if known and article and getattr(known.rules, rule) != getattr(rules, rule):
        return Phrase(
            "differs from {article}, which gives: {value}", article=article, value=_value(known.rules, rule)
        )
    return None


def _source(body: str, rules: SeatRules, rule: str) -> Phrase:
    return _departure(body, rules, rule) or _article(body, rule) or Phrase("unconfirmed")


def _line(label: Phrase, value: Phrase, source: Phrase) -> Phrase:
    return Phrase("{rule}: {value} ({source})", rule=label, value=value, source=source)


def describe_body_rules(table: Sequence[BodyRules]) -> Iterator[Phrase]:
    """Yield the table as lines of text."""
    for body in table:
        yield Phrase("Rules for: {body}", body=body.title)
        for row in body.rows:
            yield Phrase("  {line}", line=_line(*row))


def unconfirmed_rule_warnings(election: Election) -> Iterator[Phrase]:
    """Yield one sentence that names the bodies with a rule for which no article is known."""
    bodies = [
        short_body(body)
        for _, body, _, _ in _grouped(election)
        if not all(_article(body, rule) for rule in _LABELS)
    ]
    if bodies:
        yield Phrase(
            "The table of rules has unconfirmed entries for: {bodies}. Before the seal, check the seats, the "
            "substitutes and the tie rule against the texts in force",
            bodies=", ".join(dict.fromkeys(bodies)),
        )


def departing_rule_warnings(election: Election) -> Iterator[Phrase]:
    """Yield a sentence for each body whose rules differ from an article, as in a draft of an earlier release."""
    for title, body, rules, _ in _grouped(election):
        lines = [
            _line(label, _value(rules, rule), departure)
            for rule, label in _LABELS.items()
            if (departure := _departure(body, rules, rule))
        ]
        if lines:
            yield Phrase("Check the rules of “{title}”. {rules}", title=title, rules=Joined(". ", lines))


def contests_of_body(election: Election, text: str) -> list[str]:
    """Return the ids of the table's contests that a text such as «CD» or «CSN, PH» names; none if it names no body."""
    names = {contest.id: ContestName.of(contest) for contest, _ in seat_rules(election)}
    named = named_by(text, list(names.values()))
    return [contest for contest, name in names.items() if name in named]


def with_body_rules(
    draft: Draft,
    contests: Collection[str],
    *,
    seats: int | None = None,
    substitutes: int | None = None,
    ties: Sequence[str] | None = None,
) -> Draft:
    """Return the draft with other rules in these contests, for `Office.revise`.

    None leaves a rule as it is, and 0 `substitutes` proclaims none.

    Raises:
        ParameterError: A contest is no vote for lists, or a value is out of range (MAN-25).

    Spec: MAN-25
    """
    changes, changed = _checked_changes(seats, substitutes, ties), dict[str, AnyContest]()
    for contest in map(draft.contest, contests):
        name, question = contest_name(draft, contest.id), contest.questions[0]
        if not is_proportional(contest):
            raise ParameterError("{contest} is not a vote for one list.", contest=name, check="MAN-25")
        if isinstance(contest, Contest):
            changed[contest.id] = contest.replace(**changes)
        else:
            changed[contest.id] = contest.with_question(
                question.replace(result=question.result.replace(**changes))
            )
    return draft.replace(contests=[changed.get(contest.id, contest) for contest in draft.contests])


def _checked_changes(
    seats: int | None, substitutes: int | None, ties: Sequence[str] | None
) -> dict[str, Any]:
    changes: dict[str, Any] = {}
    if seats is not None:
        if not 1 <= seats <= MAX_SEATS:
            raise ParameterError("Give from 1 to {most} seats.", most=MAX_SEATS, check="MAN-25")
        changes["seats"] = seats
    if substitutes is not None:
        if not 0 <= substitutes <= _MAX_SUBSTITUTES:
            raise ParameterError(
                "Give from 0 to {most} substitutes for each seat.", most=_MAX_SUBSTITUTES, check="MAN-25"
            )
        changes["substitutes_per_seat"] = substitutes or None
    if ties is not None:
        steps = get_args(TieRule)
        if not ties or not set(ties) <= set(steps) or len(set(ties)) < len(ties):
            raise ParameterError(
                "Make the tie rule of these steps, each at most once: {steps}.",
                steps=", ".join(steps),
                check="MAN-25",
            )
        changes["tie_rule"] = tuple(ties)
    return changes
