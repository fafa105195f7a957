# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks before sealing, all of which are reported instead of stopping at the first failure.

BOX-17: Before sealing, the checklist checks each part of the set-up separately, and reports each finding. It changes
nothing, and the sealing checks all of it again.

Spec: BOX-17
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass

from evote._core.manifest.candidate_ages import verify_ages
from evote._core.manifest.candidate_checks import (
    verify_candidates,
)
from evote._core.manifest.draft import Draft
from evote._core.manifest.explicit_rule_defaults import complete_draft
from evote._core.manifest.regime import regime_of
from evote._core.manifest.result_rules import SeatsRule
from evote._core.manifest.roll_commitment import roll_digest
from evote._core.manifest.trustee_threshold_policy import waived_rules
from evote._core.manifest.validation import verify_drawn
from evote._core.manifest.voter_anonymity_check import (
    FEW,
    ballots_to_cast,
    describe_small_groups,
    describe_turnout_risks,
)
from evote._core.manifest.voting_options import describe_voting_options, verify_voting_options
from evote._core.protocol.drill_verification import required_quorums, verify_drill
from evote._core.record.key_verification import verify_key_record
from evote._core.record.keys import Drill, KeyRecord
from evote._internal.clock import Clock, system_clock
from evote._internal.translatable_count_phrases import ballots_in_words
from evote.errors import REFUSALS, EvoteError, ParameterError, StateError
from evote.languages import hour_in_words
from evote.office.box import locks
from evote.office.box.shared_box_resources import BoxContext
from evote.office.ceremony.dealer_key_generation import read_circle, verify_same_trustees
from evote.office.documents.bureau_members_text import describe_substitutions
from evote.office.documents.question_text import contest_name
from evote.office.review.checks import ReviewFinding, Step, review_set_up
from evote.office.review.set_up import SetUp
from evote.office.setup.first_round_winners import verify_none_barred
from evote.office.setup.hosting import describe_database_limits
from evote.office.setup.open_questions import stored_questions, verify_no_open_question
from evote.office.setup.validation import (
    StoredRoll,
    are_in_one_database,
    build_manifest,
    read_attachments,
    read_ceremony,
    shared_database_warnings,
    verify_closing_time,
    verify_no_votes,
    verify_separate_database_users,
)
from evote.office.setup.works_council import WorksCouncil
from evote.phrases import Joined, Phrase
from evote.software import software
from evote.storage.election.hosting_note import read_hosting_note
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.election.unsealed_key_record_reader import DRILL_FILE, KEYS_FILE
from evote.storage.file_location_type import Location
from evote.verify.dkg_statement_check import describe_circle

_KEY, _DRILL = Phrase("Key"), Phrase("Drill")
_ONE_DATABASE = Phrase("both in the site's database, with the waiting ballots encrypted")
KEY_CHECKS = (_KEY, _DRILL)
"""The names of the checks that fail until the key ceremony is over."""


@dataclass(frozen=True, slots=True)
class CheckItem:
    """The result of one check of an election's set-up before sealing; truthy only if the check passed.

    Attributes:
        name: The item checked.
        found: A short summary, or None if the check failed.
        failure: The error, or None if the check passed.
        doubts: Warnings about settings that are allowed but may be mistakes, mostly those of `Office.review`.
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


class CheckList(tuple[CheckItem, ...]):
    """The results of all checks of an election's set-up before sealing, in display order; truthy if all passed."""

    __slots__ = ()

    def __bool__(self) -> bool:
        return len(self) > 0 and all(item.right for item in self)


def check_set_up(directory: Location, *, clock: Clock = system_clock) -> CheckList:
    """Check that an election is ready to be sealed, changing nothing; return each check's result in display order.

    Raises:
        StateError: This is not an election folder (BOX-12).

    Spec: BOX-17
    """
    return check_and_review(directory, clock)[0]


def check_and_review(directory: Location, clock: Clock) -> tuple[CheckList, list[ReviewFinding]]:
    """Return the check list, and the findings of the review that it has made on the way, step by step."""
    findings: list[ReviewFinding] = []
    try:
        draft = read_draft(directory)
    except StateError:
        raise
    except REFUSALS as error:
        return CheckList([CheckItem(Phrase("Manifest"), failure=error)]), findings
    with BoxContext.open(directory, clock=clock) as context, locks.all_locks(context.private):
        return CheckList(_run_checks(context, draft, findings)), findings


def _run_checks(context: BoxContext, draft: Draft, findings: list[ReviewFinding]) -> Iterator[CheckItem]:
    """Run each check of an election's set-up, and yield its summary and warnings, or the error that it raised.

    The review's findings are added to `findings`.
    """
    stored = StoredRoll(context, draft)
    set_up = SetUp(context.directory, draft, lambda: stored.voters, context.clock())

    def warnings_of(step: Step) -> Iterator[Phrase]:
        findings.extend(found := review_set_up(set_up, step))
        # What blocks is the failure of a check, in the sealing's own words and with its rule.
        yield from (finding.text for finding in found if not finding.blocks)

    checks: list[tuple[Phrase, Callable[[BoxContext, Draft], Phrase], Iterable[Phrase]]] = [
        (Phrase("Lists and candidates"), _check_lists, warnings_of("ballots")),
        (Phrase("Order of the lists"), _check_order, ()),
        (Phrase("Electoral roll"), lambda *_: _check_roll(stored), warnings_of("electors")),
        (Phrase("Timetable"), _check_timetable, warnings_of("hours")),
        (_KEY, _check_key, warnings_of("bureau")),
        (_DRILL, _check_drill, ()),
        (Phrase("Counting plan"), lambda *_: _describe_counting_plan(stored), ()),
        (Phrase("Software"), _describe_software, ()),
        (Phrase("Box and attendance list"), _check_empty, ()),
    ]
    if read_hosting_note(context.directory):  # the folder's own databases will hold no ballot
        checks.append((Phrase("Register and box"), lambda *_: _ONE_DATABASE, describe_database_limits(draft)))
    else:
        separate = Phrase("Register and box separate")
        checks.append((separate, _check_separate_databases, shared_database_warnings(context)))
    if any(stored_questions(context.directory, draft)):
        checks.insert(0, (Phrase("Open questions"), _check_questions, ()))
    if substitutions := Joined(" ", describe_substitutions(draft.policy)):
        checks.append((Phrase("Substitute trustees"), lambda *_: substitutions, ()))
    if list(describe_voting_options(draft)):
        checks.append((Phrase("Voting options"), _check_voting_options, ()))
    for name, check, warnings in checks:
        doubts: tuple[Phrase, ...] = ()
        try:
            doubts = tuple(warnings)
            yield CheckItem(name, check(context, draft), doubts=doubts)
        except REFUSALS as error:
            yield CheckItem(name, failure=error, doubts=doubts)


def _verified_keys(context: BoxContext, draft: Draft) -> KeyRecord:
    """Read the election's public key record, and verify it against the draft manifest."""
    keys = read_ceremony(context.directory, KEYS_FILE, KeyRecord)
    verify_same_trustees(context.directory, keys, draft)
    verify_key_record(keys, draft)
    return keys


def _check_key(context: BoxContext, draft: Draft) -> Phrase:
    """Check the election key, and say how it was made and shared."""
    keys = _verified_keys(context, draft)
    certified = Phrase("certified; {number} share", "certified; {number} shares", len(keys.trustees))
    if circle := read_circle(context.directory, keys):
        certified = Phrase("{certified}; made without a dealer", certified=certified)
    if waived := waived_rules(draft.policy):
        rules = Joined("; ", waived)
        certified = Phrase("{certified}. RULES NOT MET: {rules}", certified=certified, rules=rules)
    return Joined(". ", [certified, describe_circle(keys, circle)]) if circle else certified


def _check_drill(context: BoxContext, draft: Draft) -> Phrase:
    """Verify the key's test decryption; say how many quorums it tested, and whose key shares it did not test."""
    keys = _verified_keys(context, draft)
    verify_drill(keys, read_ceremony(context.directory, DRILL_FILE, Drill), trusting=True)
    quorums = sum(1 for _ in required_quorums(keys))
    opens = Phrase("opens with {number} quorum", "opens with {number} quorums", quorums)
    substitutes = [trustee.name for trustee in keys.trustees if trustee.role == "substitute"]
    if not substitutes:
        return opens
    return Phrase(
        "{opens}; not with the share files of {names}, to be checked separately: evote ceremony check DIR --share FILE",
        opens=opens,
        names=", ".join(substitutes),
    )


def _check_lists(context: BoxContext, draft: Draft) -> Phrase:
    """Check the candidates and attachments; say how many contests, lists and campaign statements there are."""
    verify_candidates(complete_draft(draft))
    verify_ages(draft)
    verify_none_barred(context.directory, draft)
    read_attachments(context.directory, draft)
    professions = {file.file for option in draft.options for file in option.professions}
    of_lists = [question for question in draft.questions.values() if isinstance(question.result, SeatsRule)]
    lists = sum(len(question.options) for question in of_lists)
    people = sum(len(option.candidates) for option in draft.options)
    summary = Phrase(
        "{contests}, {lists}, {files}",
        contests=Phrase("{number} contest", "{number} contests", len(draft.contests)),
        lists=Phrase("{number} list", "{number} lists", lists)
        if lists
        else Phrase("{number:,} candidate", "{number:,} candidates", people),
        files=Phrase("{number} profession de foi", "{number} professions de foi", len(professions)),
    )
    if right := sum(map(bool, WorksCouncil(context.directory).balance(draft))):
        balanced = Phrase(
            "{number} list meets the rule on women and men",
            "{number} lists meet the rule on women and men",
            right,
        )
        return Joined("; ", [summary, balanced])
    return summary


def _check_questions(context: BoxContext, draft: Draft) -> Phrase:
    verify_no_open_question(context.directory, draft)
    return Phrase("")


def _check_voting_options(_context: BoxContext, draft: Draft) -> Phrase:
    verify_voting_options(draft)
    return Joined(" ", list(describe_voting_options(draft)))


def _check_order(_context: BoxContext, draft: Draft) -> Phrase:
    """Check that the candidate lists were ordered by lot where required, and say in how many contests."""
    verify_drawn(draft)
    contests = [
        question for question in draft.questions.values() if question.needs_drawing or question.drawing
    ]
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


def _check_roll(stored: StoredRoll) -> Phrase:
    """Summarise the electoral roll: the largest possible number of ballots, and the roll's digest."""
    try:
        manifest = build_manifest(stored, check_candidates=False)
        most, roll = ballots_to_cast(manifest, manifest.roll), manifest.roll
    except ParameterError as error:
        if error.check != "RNK-1":  # awaited candidates are no fault of the roll
            raise
        planned, roll = stored.plan
        most = ballots_to_cast(planned, roll)
    return Phrase(
        "{number:,} ballot to cast at most; digest {digest}",
        "{number:,} ballots to cast at most; digest {digest}",
        most,
        digest=roll_digest(roll).hex()[:16],
    )


def _check_timetable(context: BoxContext, draft: Draft) -> Phrase:
    """Check the closing time, and summarise the voting period."""
    verify_closing_time(context, draft)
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


def _describe_counting_plan(stored: StoredRoll) -> Phrase:
    """Describe the minimum number of ballots needed to decrypt a result, and the contests exempt from it."""
    draft = stored.draft
    units = Phrase("{number} unit", "{number} units", len(draft.counting.units))
    least = ballots_in_words(draft.counting.minimum)
    small = [
        contest
        for contest in draft.contests
        if draft.accepts_small(contest) and contest.has_candidates and draft.counting.minimum > 1
    ]
    few = _describe_small_units(stored)
    if not small:
        return Phrase("{units}, results of at least {least}{few}", units=units, least=least, few=few)
    voters = Counter(slot.contest for voter in stored.voters for slot in voter.slots)
    sizes = (
        Phrase(
            "{contest}, {number} on the roll",
            contest=contest_name(draft, contest.id),
            number=voters[contest.id],
        )
        for contest in small
    )
    return Phrase(
        "{units}. A result of fewer than {least} will be opened anyway: {contests}{few}",
        units=units,
        few=few,
        least=least,
        contests=Joined("; ", sizes),
    )


def _describe_small_units(stored: StoredRoll) -> Phrase:
    """Describe which groups of voters are too small to be counted alone, and the remaining risks to ballot secrecy.

    Sealing merges these counting units with others.

    Spec: WGT
    """
    if not stored.salt:
        return Phrase("")
    planned, roll = stored.plan
    minimum = planned.counting.minimum
    joined = {unit.id for unit in stored.draft.counting.units} - {unit.id for unit in planned.counting.units}
    # Four times the minimum, since abstentions can make a weight rare too.
    unsure = describe_turnout_risks(planned, roll, 4 * minimum)
    opened = [
        (unit, people)
        for unit, people in zip(planned.counting.units, roll, strict=True)
        if (contest := planned.contest(unit.contest)).has_candidates
        and (minimum < FEW or planned.accepts_small(contest))
    ]
    few = describe_small_groups([unit for unit, _ in opened], [people for _, people in opened], 4 * minimum)
    parts = (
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
    return Joined("", parts)


def _describe_software(context: BoxContext, draft: Draft) -> Phrase:
    if read_hosting_note(context.directory) and not regime_of(draft).seals_software:
        return Phrase("not named in the seal of a vote in a database")
    return Phrase("digest {digest}", digest=software().digest.hex()[:16])


def _check_empty(context: BoxContext, _draft: Draft) -> Phrase:
    """Check that no ballot is stored and no voter is marked as having voted."""
    verify_no_votes(context)
    return Phrase("empty: 0 ballots, 0 marks")


def _check_separate_databases(context: BoxContext, _draft: Draft) -> Phrase:
    """Check that the voter and ballot databases have different database users, and say how far apart they are."""
    verify_separate_database_users(context)
    if are_in_one_database(context):
        return Phrase("one database, with two schemas and two roles")
    return Phrase("two databases")
