# SPDX-License-Identifier: GPL-3.0-or-later
"""The notices that say what an import added, removed, changed and left alone.

Spec: BOX-1, MAN-16, PRX-2
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from typing import Final

from evote._core.manifest.ballot_options import Option
from evote._core.manifest.candidate_checks import is_stand_in
from evote._core.manifest.draft import Draft
from evote._core.manifest.trustee_threshold_policy import KeyPolicy
from evote._core.record.roll import RegisteredVoter
from evote.board.proxies import Proxy
from evote.notices import notice, unlogged_notice
from evote.office.documents.bureau_members_text import describe_member
from evote.office.documents.question_text import contest_name
from evote.phrases import Joined, Phrase

_MOST_NAMED: Final = 10


def report_changes(
    subject: Phrase | str,
    before: Mapping[str, object],
    after: Mapping[str, object],
    label: Callable[[str], object] = str,
) -> None:
    """Issue notices on the entries that an import added, removed and changed; none if there were no entries before.

    `label` names an entry, given its key. Up to ten of each kind are named, but never in a log.
    """
    if not before:
        return
    added = [key for key in after if key not in before]
    removed = [key for key in before if key not in after]
    changed = [key for key, value in after.items() if before.get(key, value) != value]
    if not (added or removed or changed):
        unlogged_notice(Phrase("{subject}: nothing has changed.", subject=subject))
        return
    notice(
        "{subject}: {added:,} added, {removed:,} removed, {changed:,} changed, {same:,} unchanged.",
        subject=subject,
        added=len(added),
        removed=len(removed),
        changed=len(changed),
        same=len(after) - len(added) - len(changed),
    )
    for sentence, keys in (
        (Phrase("Added: {entries}."), added),
        (Phrase("Removed: {entries}."), removed),
        (Phrase("Changed: {entries}."), changed),
    ):
        if keys:
            unlogged_notice(sentence.filled(entries=first_few(keys, label)))


def first_few(keys: Sequence[str], label: Callable[[str], object]) -> Phrase:
    """Name the first entries, and count the others."""
    named = [label(key) for key in keys[:_MOST_NAMED]]
    if rest := len(keys) - len(named):
        named.append(Phrase("and {number:,} more", number=rest))
    return Joined("; ", named)


def _with_details(name: object, details: Iterable[Phrase]) -> object:
    detail = Joined(", ", details)
    return Phrase("{name}: {detail}", name=name, detail=detail) if detail.parts else name


def report_roll_changes(
    before: Sequence[RegisteredVoter], after: Sequence[RegisteredVoter], moves: Mapping[str, str]
) -> None:
    """Report how a new roll differs from the last, given the `moves` of its electors to other ids."""
    if not before:
        return  # a first import pays nothing for the comparison
    old, new = {moves.get(key, key): each for key, each in _electors(before).items()}, _electors(after)

    def details(voter: str) -> Iterator[Phrase]:
        (old_id, old_name, old_rights), (_, name, rights) = old[voter], new[voter]
        if old_name != name:
            yield Phrase("formerly {text}", text=old_name or "–")
        if old_id != voter:
            yield Phrase("formerly {text}", text=old_id)
        if {right[:2] for right in old_rights} != {right[:2] for right in rights}:
            yield Phrase("other ballots or another section")
        elif old_rights != rights:
            yield Phrase("another weight")

    def label(voter: str) -> object:
        number, name, _ = new.get(voter) or old[voter]
        is_changed = voter in old and voter in new
        return _with_details(f"{name} ({number})" if name else number, details(voter) if is_changed else ())

    report_changes(Phrase("Electoral roll"), old, new, label)


_Rights = frozenset[tuple[str, str, int]]


def _electors(voters: Sequence[RegisteredVoter]) -> dict[str, tuple[str, str, _Rights]]:
    """Return each elector's id, name and rights, without the keys and counting units that no table gives."""
    distinct = {id(voter.slots): voter.slots for voter in voters}  # most voters share the same few tuples
    rights = {
        key: frozenset((slot.contest, slot.section, slot.weight) for slot in slots)
        for key, slots in distinct.items()
    }
    return {voter.id: (voter.id, voter.name, rights[id(voter.slots)]) for voter in voters}


def report_committee_changes(before: KeyPolicy, after: KeyPolicy) -> None:
    """Report who joins or leaves the committee, or has another role or share."""
    members = {member.name: member for _, member in (*before.members, *after.members)}
    old, new = (
        {
            member.name: (member.role, group.id, member.index)
            for group in policy.groups
            for member in group.members
        }
        for policy in (before, after)
    )

    def label(name: str) -> object:
        has_moved = name in old and name in new and old[name][0] == new[name][0]
        return _with_details(describe_member(members[name]), [Phrase("another share")] if has_moved else [])

    report_changes(Phrase("Committee"), old, new, label)


def describe_proxy(proxy: Proxy) -> Phrase:
    """Name the giver and the holder."""
    giver, holder = proxy.names[0] or proxy.giver, proxy.names[1] or proxy.holder
    return Phrase("from {giver} to {holder}", giver=giver, holder=holder)


def report_list_changes(
    before: Draft,
    after: Draft,
    imported: Collection[str],
    kept: Mapping[str, Collection[str]],
    *,
    second_round: bool,
) -> tuple[str, ...]:
    """Report how the lists differ after an import, and which stay although it omits them; return their questions.

    Args:
        imported: The names of the questions that the table gives lists.
        kept: For those questions, the names of the lists that stay beside the table's.
    """
    old, new = dict[str, Option](), dict[str, Option]()
    labels, questions = {}, {}
    for draft, options in ((before, old), (after, new)):
        for name, question in draft.questions.items():
            contest = draft.contest(name.partition(".")[0])
            title = question.title if len(contest.questions) > 1 else contest_name(draft, contest.id)
            for option in question.options:
                is_answer = not (option.candidates or question.preferential or name in imported)
                if not (is_answer or is_stand_in(option, second_round=second_round)):
                    key = f"{name}.{option.id}"
                    options[key], labels[key], questions[key] = option, f"{option.name} ({title})", name
    # An age rank counts everybody in the contest, so a newcomer would make every list look changed.
    staying = _people(old) & _people(new)
    old, new = (_ranked_among(staying, options, questions) for options in (old, new))

    def label(key: str) -> object:
        return _with_details(
            labels[key], _list_details(old[key], new[key]) if key in old and key in new else ()
        )

    report_changes(Phrase("Candidacies"), old, new, label)
    omitted = [
        key
        for key, option in new.items()
        if questions[key] not in imported or option.name in kept.get(questions[key], ())
    ]
    if omitted:
        notice("Not in the file, and still on the ballot: {entries}.", entries=first_few(omitted, labels.get))
    return tuple(dict.fromkeys(questions[key] for key in omitted))


def _people(options: Mapping[str, Option]) -> set[tuple[str, str]]:
    return {(key, person.name) for key, option in options.items() for person in option.candidates}


def _ranked_among(
    people: Collection[tuple[str, str]], options: Mapping[str, Option], questions: Mapping[str, str]
) -> dict[str, Option]:
    """Return the options with age ranks that count only these people, each given by option and name."""
    by_age = sorted(
        (questions[key], person.age_order, key, person.name)
        for key, option in options.items()
        for person in option.candidates
        if (key, person.name) in people and person.age_rank
    )
    ranks = {(key, name): rank for rank, (_, _, key, name) in enumerate(by_age, 1)}
    return {
        key: option.replace(
            candidates=[
                person.replace(age_rank=ranks.get((key, person.name))) for person in option.candidates
            ]
        )
        for key, option in options.items()
    }


def _list_details(old: Option, new: Option) -> Iterator[Phrase]:
    before, after = ({person.name: person for person in option.candidates} for option in (old, new))
    staying = [name for name in after if name in before]
    if old.name != new.name:
        yield Phrase("formerly {text}", text=old.name)
    if joining := [name for name in after if name not in before]:
        yield Phrase("now with {entries}", entries=first_few(joining, str))
    if leaving := [name for name in before if name not in after]:
        yield Phrase("now without {entries}", entries=first_few(leaving, str))
    if staying != [name for name in before if name in after]:
        yield Phrase("order of the candidates")
    if any(before[name].age_rank != after[name].age_rank for name in staying):
        yield Phrase("order of age")
    if any(before[name].category != after[name].category for name in staying):
        yield Phrase("categories")
    if (old.affiliation, old.unions) != (new.affiliation, new.unions):
        yield Phrase("affiliation")
    if old.professions != new.professions:
        yield Phrase("profession de foi")
