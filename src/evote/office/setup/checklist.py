# SPDX-License-Identifier: GPL-3.0-or-later
"""The check list for sealing, which reports every item instead of stopping at the first failure.

Spec: BOX-17
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass

from evote.board.ceremony_folder import DRILL_FILE, KEYS_FILE
from evote.board.draft_file import odd_hours, read_draft
from evote.box import locks
from evote.box.context import BoxContext
from evote.box.stores.locations import StoreLocations
from evote.clock import Clock, system_clock
from evote.errors import REFUSALS, EvoteError, StateError
from evote.languages import hour_in_words
from evote.manifest import Draft, Manifest, SeatsRule, roll_digest, verify_drawn
from evote.manifest.anonymity import FEW, ballots_to_cast, name_few, name_unsure
from evote.manifest.candidate_checks import (
    is_second_round,
    namesakes,
    say_too_long,
    too_long,
    verify_candidates,
)
from evote.manifest.draft_completion import complete_draft
from evote.manifest.key_policy_validation import waived_rules
from evote.office.ceremony.dealing import read_circle, verify_same_trustees
from evote.office.setup.first_round_winners import already_elected, verify_none_barred
from evote.office.setup.validation import (
    build_manifest,
    plan_with_roll,
    read_ceremony,
    read_professions,
    verify_hours,
    verify_two_roles,
    verify_untouched,
)
from evote.phrases import Joined, Phrase
from evote.protocol.drill import required_quorums, verify_drill
from evote.protocol.keys import verify_key_record
from evote.record.keys import Drill, KeyRecord
from evote.software import software
from evote.storage.location import Location
from evote.verify.dkg import describe_circle

Look = Callable[[], Phrase]


@dataclass(frozen=True, slots=True)
class CheckItem:
    """One line of the check list; true only if it is `right`.

    Attributes:
        name: The item checked.
        found: A short summary, or None if the check failed.
        failure: The error, or None if the check passed.
        doubts: Warnings about settings that are allowed but may be mistakes.
    """

    name: Phrase
    found: Phrase | None = None
    failure: EvoteError | None = None
    doubts: tuple[Phrase, ...] = ()

    def __bool__(self) -> bool:
        return self.right

    @property
    def right(self) -> bool:
        """Whether the check passed."""
        return self.failure is None


def check_set_up(
    directory: Location, places: StoreLocations | None = None, *, clock: Clock = system_clock
) -> tuple[CheckItem, ...]:
    """Check the set-up without changing it, and return the items in the order the bureau reads them out.

    Raises:
        StateError: This is not an election folder (BOX-12).

    Spec: BOX-17
    """
    try:
        draft = read_draft(directory)
    except StateError:
        raise
    except REFUSALS as error:
        return (CheckItem(Phrase("Manifest"), failure=error),)
    with BoxContext.open(directory, places, clock) as context, locks.all_locks(context.private):
        return tuple(_items(context, draft))


def candidate_doubts(directory: Location, draft: Draft) -> Iterator[Phrase]:
    """Yield what is allowed in the candidates but may be a mistake; the folder is read only when iterating."""
    yield from namesakes(draft.questions)
    yield from already_elected(directory, draft)
    if is_second_round(draft):
        for name, question in draft.questions.items():
            yield from (say_too_long(name, question, one) for one in too_long(question))
    for contest in draft.contests:
        if not contest.has_candidates:
            yield Phrase(
                "{contest} has no candidates: nobody votes in it, and its seats stay vacant",
                contest=contest.title,
            )


def _item(name: Phrase, look: Look, doubts: Iterable[Phrase] = ()) -> CheckItem:
    try:
        return CheckItem(name, look(), doubts=tuple(doubts))
    except REFUSALS as error:
        return CheckItem(name, failure=error)


def _items(context: BoxContext, draft: Draft) -> Iterator[CheckItem]:
    ceremony = _Ceremony(context.directory, draft)
    yield _item(
        Phrase("Lists and candidates"),
        lambda: _lists(context, draft),
        candidate_doubts(context.directory, draft),
    )
    yield _item(Phrase("Order of the lists"), lambda: _order(draft))
    yield _item(Phrase("Electoral roll"), lambda: _roll(build_manifest(context, check_candidates=False)))
    yield _item(Phrase("Timetable"), lambda: _hours(context, draft), odd_hours(context.directory))
    yield _item(Phrase("Key"), ceremony.key)
    yield _item(Phrase("Drill"), ceremony.drill)
    yield _item(Phrase("Counting plan"), lambda: _plan(context, draft))
    yield _item(Phrase("Software"), lambda: Phrase("digest {digest}", digest=software().digest.hex()[:16]))
    yield _item(Phrase("Box and attendance list"), lambda: _empty(context))
    yield _item(Phrase("Register and box separate"), lambda: _apart(context))


@dataclass(frozen=True, slots=True)
class _Ceremony:
    directory: Location
    draft: Draft

    def _keys(self) -> KeyRecord:
        keys = read_ceremony(self.directory, KEYS_FILE, KeyRecord)
        verify_same_trustees(self.directory, keys, self.draft)
        verify_key_record(keys, self.draft)
        return keys

    def key(self) -> Phrase:
        keys = self._keys()
        certified = Phrase("certified; {number} share", "certified; {number} shares", len(keys.trustees))
        if circle := read_circle(self.directory, keys):
            certified = Phrase("{certified}; made without a dealer", certified=certified)
        if waived := waived_rules(self.draft.policy):
            rules = Joined("; ", waived)
            certified = Phrase("{certified}. RULES NOT MET: {rules}", certified=certified, rules=rules)
        return Joined(". ", [certified, describe_circle(keys, circle)]) if circle else certified

    def drill(self) -> Phrase:
        keys = self._keys()
        verify_drill(keys, read_ceremony(self.directory, DRILL_FILE, Drill), trusting=True)
        opens = Phrase(
            "opens with {number} quorum",
            "opens with {number} quorums",
            sum(1 for _ in required_quorums(keys)),
        )
        substitutes = [one.name for one in keys.trustees if one.role == "substitute"]
        if not substitutes:
            return opens
        return Phrase(
            "{opens}; not with the share files of {names}, to be checked separately: evote ceremony check",
            opens=opens,
            names=", ".join(substitutes),
        )


def _lists(context: BoxContext, draft: Draft) -> Phrase:
    verify_candidates(complete_draft(draft))
    verify_none_barred(context.directory, draft)
    read_professions(context.directory, draft)
    professions = {file.file for one in draft.options for file in one.professions}
    of_lists = [one for one in draft.questions.values() if isinstance(one.result, SeatsRule)]
    lists = sum(len(one.options) for one in of_lists)
    people = sum(len(one.candidates) for one in draft.options)
    return Phrase(
        "{contests}, {lists}, {files}",
        contests=Phrase("{number} contest", "{number} contests", len(draft.contests)),
        lists=Phrase("{number} list", "{number} lists", lists)
        if lists
        else Phrase("{number} candidate", "{number} candidates", people),
        files=Phrase("{number} profession de foi", "{number} professions de foi", len(professions)),
    )


def _order(draft: Draft) -> Phrase:
    verify_drawn(draft)
    contests = [one for one in draft.questions.values() if one.needs_drawing or one.drawing]
    if not contests:
        return Phrase("nothing to draw")
    drawn = sum(bool(contest.drawing) for contest in contests)
    if not drawn:
        return Phrase("not drawn by lot, which only a test election allows")
    return Phrase(
        "drawn by lot in {drawn} of {number} contest",
        "drawn by lot in {drawn} of {number} contests",
        len(contests),
        drawn=drawn,
    )


def _roll(manifest: Manifest) -> Phrase:
    most = ballots_to_cast(manifest, manifest.roll)
    return Phrase(
        "{number} ballot to cast at most; digest {digest}",
        "{number} ballots to cast at most; digest {digest}",
        most,
        digest=roll_digest(manifest.roll).hex()[:16],
    )


def _hours(context: BoxContext, draft: Draft) -> Phrase:
    verify_hours(context, draft)
    hours = draft.timetable
    minutes = (hours.closes - hours.opens) // 60
    return Phrase(
        "from {opens} to {closes}: {length} of voting",
        opens=hour_in_words(hours.opens),
        closes=hour_in_words(hours.closes),
        length=Phrase("{number} hour", "{number} hours", minutes // 60)
        if minutes >= 120 or minutes == 60
        else Phrase("{number} minute", "{number} minutes", minutes),
    )


def _plan(context: BoxContext, draft: Draft) -> Phrase:
    """Describe the minimum number of ballots, and the contests that are opened even below it."""
    units = Phrase("{number} unit", "{number} units", len(draft.counting.units))
    least = Phrase("{number} ballot", "{number} ballots", draft.counting.minimum)
    small = [
        one
        for one in draft.contests
        if one.accept_small and one.has_candidates and draft.counting.minimum > 1
    ]
    if not small:
        return Phrase(
            "{units}, results of at least {least}{few}", units=units, least=least, few=_few(context, draft)
        )
    voters = Counter(slot.contest for voter in context.register.voters() for slot in voter.slots)
    return Phrase(
        "{units}. A result of fewer than {least} will be opened anyway: {contests}{few}",
        units=units,
        few=_few(context, draft),
        least=least,
        contests=Joined(
            "; ",
            (
                Phrase("{contest}, {number} on the roll", contest=one.title, number=voters[one.id])
                for one in small
            ),
        ),
    )


def _few(context: BoxContext, draft: Draft) -> Phrase:
    """Describe the units that sealing will merge, and the risks that remain for small ones.

    Spec: WGT
    """
    if not context.register.roll_salt():
        return Phrase("")
    planned, roll = plan_with_roll(context)
    minimum = planned.counting.minimum
    joined = {one.id for one in draft.counting.units} - {one.id for one in planned.counting.units}
    unsure = name_unsure(planned, roll, 4 * minimum)
    opened = [
        (unit, people)
        for unit, people in zip(planned.counting.units, roll, strict=True)
        if (contest := planned.contest(unit.contest)).has_candidates
        and (minimum < FEW or contest.accept_small)
    ]
    few = name_few([unit for unit, _ in opened], [people for _, people in opened], 4 * minimum)
    told = (
        Phrase(". Counted with others, as they have few voters: {units}", units=", ".join(sorted(joined)))
        if joined
        else "",
        Phrase(
            ". POSSIBLY NO RESULT if fewer than {minimum} of these vote: {few}", minimum=minimum, few=unsure
        )
        if unsure
        else "",
        Phrase(". FEW VOTERS, so the result may reveal how they voted: {few}", few=few) if few else "",
    )
    return Joined("", told)


def _empty(context: BoxContext) -> Phrase:
    verify_untouched(context)
    return Phrase("empty: 0 ballots, 0 marks")


def _apart(context: BoxContext) -> Phrase:
    verify_two_roles(context)
    return Phrase("two databases")
