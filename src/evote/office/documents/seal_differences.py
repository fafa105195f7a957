# SPDX-License-Identifier: GPL-3.0-or-later
"""What a new seal changes. Every field is compared, so one that no sentence describes is still named.

Spec: ACT-1
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Final

from evote._core.manifest.contests import AnyContest
from evote._core.manifest.questions import Question
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.manifest.voting_options import describe_regime, describe_round, describe_voting_options
from evote._core.record.sealed_election_data import PublicElection
from evote._internal.translatable_count_phrases import ballots_in_words
from evote.languages import hour_in_words
from evote.office.documents.bureau_members_text import describe_member, describe_quorum
from evote.office.documents.credential_text import describe_credentials
from evote.office.documents.paper_act_text import describe_planned_hours
from evote.office.documents.proxy_text import describe_proxies
from evote.office.documents.question_text import (
    contest_name,
    describe_contest_quorum,
    describe_joint_list,
    describe_question,
    describe_tie_rule,
    option_label,
)
from evote.phrases import Phrase

_Statements = Mapping[str, Iterable[object]]
"""The name of a field -> the sentences that describe it."""

_UNDESCRIBED: Final[Mapping[str, Phrase]] = {
    "roll": Phrase("The roll was made again, and may name other people."),
    "software": Phrase("The software differs."),
    "counting": Phrase("The counting plan differs."),
    "publication": Phrase("The rules or times for publishing ballots differ."),
    "policy": Phrase("The shares are held differently."),
    "method": Phrase("The method of allocating seats differs."),
    "incomplete": Phrase("The rule for lists with too few candidates differs."),
    "drawing": Phrase("The drawing of the lists' order differs."),
    "attachment": Phrase("The attached files differ."),
    "professions": Phrase("The attached files differ."),
    "ages": Phrase("The candidates' order of age, which can settle a tie, differs."),
    "categories": Phrase("The candidates' categories differ."),
    "order": Phrase("The order has changed."),
}


def describe_differences(former: PublicElection, manifest: Manifest, keys: bytes) -> list[Phrase]:
    """Say how a manifest and the digest of a key record differ from a sealed election; nothing if they do not."""
    old = former.manifest
    lines = _compare(
        dict(old), dict(manifest), _of_election(old), _of_election(manifest), apart=("contests", "version")
    )
    if keys != former.seal.keys:
        lines.append(Phrase("The key is a new one."))
    before, after = ({contest.id: contest for contest in each.contests} for each in (old, manifest))
    if _is_reordered(before, after):
        lines.append(Phrase("The contests come in another order."))
    for contest in before | after:
        name = contest_name(manifest if contest in after else old, contest)
        if contest in before and contest in after:
            lines += _under(name, list(_contest_differences(old, manifest, contest)))
        else:
            lines += _before_and_now([name], []) if contest in before else _before_and_now([], [name])
    return _under(Phrase("What has changed since the seal {id}:", id=former.id[:4].hex(" ", 2)), lines)


def _under(heading: object, lines: Collection[Phrase]) -> list[Phrase]:
    if not lines:
        return []
    return [Phrase("{text}", text=heading), *(Phrase("  {line}", line=line) for line in lines)]


def _is_reordered(before: Collection[str], after: Collection[str]) -> bool:
    return [key for key in before if key in after] != [key for key in after if key in before]


def _before_and_now(before: Iterable[object], after: Iterable[object]) -> list[Phrase]:
    """Return the statements that only one side has."""
    old, new = ({str(statement): statement for statement in side} for side in (before, after))
    gone, come = (
        [old[text] for text in old if text not in new],
        [new[text] for text in new if text not in old],
    )
    was = Phrase("Before – {text}") if come else Phrase("Removed – {text}")
    now = Phrase("Now – {text}") if gone else Phrase("Added – {text}")
    return [*(was.filled(text=text) for text in gone), *(now.filled(text=text) for text in come)]


def _compare(
    old: Mapping[str, object],
    new: Mapping[str, object],
    before: _Statements,
    after: _Statements,
    apart: Collection[str] = (),
) -> list[Phrase]:
    """Describe each field whose value differs, except those that are compared `apart`."""
    lines = []
    for field in {**old, **new}:
        if field not in apart and old.get(field) != new.get(field):
            unnamed = _UNDESCRIBED.get(field, Phrase("The setting '{field}' differs.", field=field))
            lines += _before_and_now(before.get(field, ()), after.get(field, ())) or [unnamed]
    return list({str(line): line for line in lines}.values())


def _of_election(manifest: Manifest) -> _Statements:
    hours, least = manifest.timetable, ballots_in_words(manifest.counting.minimum)
    options = list(describe_voting_options(manifest))
    return {
        "mode": [manifest.mode],
        "event": [manifest.event],
        "title": [manifest.title],
        "timetable": [
            Phrase("Opens: {time}", time=hour_in_words(hours.opens)),
            Phrase("Closes: {time}", time=hour_in_words(hours.closes)),
            Phrase("Connected voters may finish until {hour}", hour=hour_in_words(hours.grace_ends)),
        ],
        "paper": [describe_planned_hours(manifest.paper), *options] if manifest.paper else options,
        "policy": [
            *(describe_member(member) for _, member in manifest.policy.members),
            Phrase("Opening the box requires: {quorum}.", quorum=describe_quorum(manifest.policy)),
        ],
        "counting": [Phrase("Minimum for a result to be opened: {least}.", least=least)],
        "proxy_limit": describe_proxies(manifest),
        "regime": describe_regime(manifest),
        "round": describe_round(manifest),
        **{field: [describe_credentials(manifest)] for field in ("eligibility", "issuer")},
        **dict.fromkeys(
            ("checking_minutes", "early_closing", "sign_in", "ballot_audit", "shuffled_names"), options
        ),
    }


def _contest_differences(former: Manifest, manifest: Manifest, contest: str) -> Iterator[Phrase]:
    old, new = former.contest(contest), manifest.contest(contest)
    if (was := former.voters_of(contest)) != (now := manifest.voters_of(contest)):
        yield Phrase("Voters on the roll: {now:,} instead of {was:,}.", now=now, was=was)
    # A list contest holds the fields of its only question.
    apart = {"questions", "lists", "drawing", *dict(old.questions[0].result), *dict(new.questions[0].result)}
    yield from _compare(dict(old), dict(new), _of_contest(old), _of_contest(new), apart - {"quorum"})
    before, after = old.by_name, new.by_name
    if _is_reordered(before, after):
        yield _UNDESCRIBED["order"]
    yield from _before_and_now([before[name].title for name in before if name not in after], [])
    for name, question in after.items():
        if name not in before:
            yield from _before_and_now([], [question.title])
        elif before[name] != question:
            lines = _question_differences(before[name], question)
            yield from _under(question.title, lines) if len(after) > 1 else lines


def _of_contest(contest: AnyContest) -> _Statements:
    quorum = list(describe_contest_quorum(contest))
    return {
        "title": [contest.title],
        "body": [contest.body],
        "college": [contest.college],
        "sections": [section.name for section in contest.sections],
        "accept_small": [Phrase("The result is published however few people vote.")]
        if contest.accept_small
        else [],
        "quorum": quorum,
        "quorum_of": quorum,
    }


def _question_differences(old: Question, new: Question) -> list[Phrase]:
    ids = set(old.ids) & set(new.ids)
    names = set.intersection(
        *({person.name for option in each.options for person in option.candidates} for each in (old, new))
    )

    def fields(question: Question) -> dict[str, object]:
        """Take the options apart, so that a new name hides no change to those who stay."""
        options = [option for option in question.options if option.id in ids]
        people = [
            person for option in question.options for person in option.candidates if person.name in names
        ]
        return {
            **dict(question),
            **dict(question.result),
            "options": {
                option.id: (
                    option.name,
                    option.affiliation,
                    option.unions,
                    [one.name for one in option.candidates],
                )
                for option in question.options
            },
            "order": [option.id for option in options],
            "professions": {option.id: option.professions for option in options},
            "ages": [person.name for person in sorted(people, key=lambda person: person.age_order)],
            "categories": {person.name: person.category for person in people},
        }

    return _compare(fields(old), fields(new), _of_question(old), _of_question(new), apart=("result",))


def _of_question(question: Question) -> _Statements:
    rules = list(describe_question(question))
    substitutes = dict(question.result).get("substitutes_per_seat") or 0
    return {
        **dict.fromkeys(("least", "most", "strike", *dict(question.result)), rules),
        # The sentences for voters leave these out, and another change must not hide them.
        **dict.fromkeys(("method", "incomplete"), ()),
        "substitutes_per_seat": [Phrase("Substitutes for each seat: {count}.", count=substitutes)],
        "tie_rule": describe_tie_rule(question),
        "title": [question.title],
        "details": question.details or (),
        "options": [
            line
            for option in question.options
            for line in (option_label(option), *describe_joint_list(option))
        ],
    }
