# SPDX-License-Identifier: GPL-3.0-or-later
"""The text of an act of the bureau (seal, opening, closing, amendment, minutes), shown to trustees before they sign."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator
from typing import Final

from evote._core.manifest.ballot_options import CandidateList
from evote._core.manifest.candidate_checks import namesake_warnings
from evote._core.manifest.contests import AnyContest, Contest, QuestionContest
from evote._core.manifest.questions import Question
from evote._core.manifest.result_rules import uses_ages
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.manifest.small_unit_merging import merge_small_units
from evote._core.manifest.trustee_threshold_policy import KeyPolicy, has_disjoint_quorums
from evote._core.manifest.voter_anonymity_check import describe_exposed_voters
from evote._core.manifest.voting_options import describe_regime, describe_round, describe_voting_options
from evote._core.params import parameter_set
from evote._core.protocol.ballot_box_fingerprint import box_fingerprint
from evote._core.protocol.manifest_and_seal_building import UNSPECIFIED_SOFTWARE
from evote._core.protocol.sum_verification import VerifiedClosing
from evote._core.record import paths
from evote._core.record.amendments import (
    Amendment,
    CancelChange,
    Change,
    EffectiveTerms,
    HoursChange,
    ReferenceKeyChange,
    ResumeChange,
    SoftwareChange,
    SuspendChange,
)
from evote._core.record.keys import CircleRecord
from evote._core.record.paper import PaperAct
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signatures import SignedAct
from evote._core.record.signed_acts import Closing, MinutesAct, Opening, Seal
from evote._core.record.tally import SeatsRecord
from evote._internal.translatable_count_phrases import ballots_in_words
from evote.languages import hour_in_words
from evote.office.documents.building_blocks import mode_cautions
from evote.office.documents.bureau_members_text import describe_trustees
from evote.office.documents.counting_rule_text import describe_counting_rules
from evote.office.documents.credential_text import describe_credentials
from evote.office.documents.list_rule_text import describe_excluded_lists, describe_tied_lead
from evote.office.documents.outcome_text import describe_outcome, describe_weighting
from evote.office.documents.paper_act_text import (
    describe_paper_act,
    describe_paper_warnings,
    describe_planned_hours,
)
from evote.office.documents.paper_results_text import describe_paper_basis, describe_paper_remarks
from evote.office.documents.proxy_text import describe_proxies
from evote.office.documents.question_text import (
    contest_name,
    describe_contest_quorum,
    describe_joint_list,
    describe_question,
    describe_threshold_and_bonus,
    describe_tie_rule,
    join_sentences,
    option_label,
    seats_in_words,
    unit_name,
)
from evote.office.documents.record_reader import ContestResult, read_contest_result
from evote.office.documents.seal_differences import describe_differences
from evote.office.documents.substitutes_text import (
    describe_missing_substitutes,
    describe_substitutes,
    describe_substitutes_rule,
)
from evote.office.documents.works_council_results_text import describe_mandates
from evote.phrases import Joined, Phrase, Sentence, utc
from evote.software import software
from evote.storage.election.record_folder import RecordFolder
from evote.verify.dkg_statement_check import describe_circle
from evote.verify.lot_drawing_summary import describe_drawings

Lines = Iterator[Phrase | bytes]
"""Sentences, and digests to compare aloud."""
_SCREEN_LINES: Final = 40
_FEW_BALLOTS: Final = 5
"""Below this, a count is worth a warning even if the sealed minimum allows it."""


def describe_act(
    act: SignedAct,
    election: PublicElection,
    record: RecordFolder,
    circle: CircleRecord | None = None,
    *,
    closing: Closing | None = None,
) -> Lines:
    """Yield the text that trustees read before signing an act of the bureau, and any fingerprint to compare.

    The act is already verified. For a seal, `election` is
    the proposed one, and `circle` is the record of its distributed key generation, if any.
    A paper act needs its `closing`, unless that is in the record.
    """
    if isinstance(act, Seal):
        changes = _changes_of_seal(act, election, record)
        whole = list(describe_seal(act, election, circle))
        yield from (*changes, *whole)
        if len(whole) > _SCREEN_LINES:  # by the time of signing, the top has scrolled away
            yield from changes
    elif isinstance(act, Opening):
        yield from (caution.sentence for caution in mode_cautions(election))
        yield Phrase("{election}. Election id, to compare aloud:", election=_election_name(election.manifest))
        yield election.id
    else:
        yield from describe_election_id(election)
    if isinstance(act, Opening):
        yield Phrase("Act: the vote is opened, {time}.", time=hour_in_words(act.time))
        yield Phrase("Ballot box and attendance list are empty: 0 ballots, 0 marks.")
    elif isinstance(act, Closing):
        yield from _describe_closing(act, election.manifest)
    elif isinstance(act, PaperAct):
        earlier = record.paper_acts()[: act.number - 1] if act.number > 1 else ()
        yield from describe_paper_act(act, earlier, election.manifest)
        yield from describe_paper_warnings(
            act, closing or record.read(paths.CLOSE, Closing), election.manifest
        )
    elif isinstance(act, MinutesAct):
        yield from _describe_minutes(act, election, record)
    elif isinstance(act, Amendment):
        yield Phrase(
            "Act: amendment {amendment}, {time}.", amendment=act.number, time=hour_in_words(act.time)
        )
        yield from _describe_change(election.in_force, election.verify_proposed(act), act.change)
        yield Phrase("Reason: {reason}", reason=act.reason)
    yield from _describe_fingerprint(act, election)


def _describe_fingerprint(act: SignedAct, election: PublicElection) -> Lines:
    """Yield the one fingerprint that trustees compare before they sign an act.

    A seal has none: the election id covers it and its signatures, and is compared before the opening.
    """
    if isinstance(act, Closing):
        yield Phrase("Fingerprint of the ballot box, to compare aloud:")
        yield bytes.fromhex(box_fingerprint(election.id, act.ballots))
    elif isinstance(act, MinutesAct):
        yield Phrase("Fingerprint of the minutes, to compare aloud:")
        yield act.signed_bytes()
    elif isinstance(act, Amendment | PaperAct):
        yield Phrase("What is signed, to compare aloud:")
        yield act.signed_bytes()


def describe_election_id(election: PublicElection) -> Lines:
    """Yield a sealed election's name and id, after a notice if it is a test."""
    yield from (caution.sentence for caution in mode_cautions(election))
    yield election_id_heading(election)
    yield election.id


def election_id_heading(election: PublicElection) -> Phrase:
    """Return the line above an election id that nobody is asked to compare."""
    return Phrase("{election}. Election id:", election=_election_name(election.manifest))


def _election_name(manifest: Manifest) -> str:
    return ", ".join(dict.fromkeys((manifest.event, manifest.title)))


def _changes_of_seal(act: Seal, election: PublicElection, record: RecordFolder) -> list[Phrase]:
    if not act.supersedes:
        return []
    if not record.has(paths.SEAL) or (former := record.election()).id not in act.supersedes:
        return [
            Phrase("This copy lacks the former seal, so the changes cannot be shown. Read everything again.")
        ]
    return describe_differences(former, election.manifest, act.keys) or [
        Phrase("The lists, roll, hours, rules and key are those of the former seal.")
    ]


def describe_seal(act: Seal, election: PublicElection, circle: CircleRecord | None) -> Lines:
    """Yield everything that a seal fixes."""
    manifest = election.manifest
    yield Phrase(
        "Act: the election '{election}' is sealed, with a key of {bits} bits.",
        election=_election_name(manifest),
        bits=parameter_set(manifest.parameters).modulus_bits,
    )
    yield from (caution.sentence for caution in mode_cautions(election))
    if act.supersedes:
        yield Phrase(
            "It replaces the seal {id}. Reason: {reason}",
            id=act.supersedes[0][:4].hex(" ", 2),
            reason=act.reason,
        )
    yield from describe_hours(manifest)
    for contests, lists in group_by_lists(manifest.contests):
        for contest in contests:
            yield Phrase(
                "  {contest}; seats: {seats}; voters on the roll: {voters}.",
                contest=contest_name(manifest, contest.id),
                seats=contest.seats,
                voters=manifest.voters_of(contest.id),
            )
            (question,) = contest.questions
            for rule in (
                *describe_threshold_and_bonus(question),
                *describe_substitutes_rule(question),
                *describe_tie_rule(question),
            ):
                yield Phrase("    {lists}", lists=rule)
            for rule in describe_counting_rules(manifest, contest):
                yield Phrase("    {lists}", lists=rule)
        yield Phrase("Lists, in the order of the ballot:")
        for line in lists:
            yield Phrase("  {line}", line=line)
        by_age = [contest for contest in contests if uses_ages(contest.tie_rule)]
        if by_age:  # contests with the same lists have the same ages
            yield from _describe_ages(by_age[0].questions[0])
    for asked in manifest.contests:
        if isinstance(asked, QuestionContest):
            name, voters = contest_name(manifest, asked.id), manifest.voters_of(asked.id)
            yield Phrase("{contest}; voters on the roll: {voters}.", contest=name, voters=voters)
            yield from (
                Phrase("  {line}", line=line)
                for line in describe_questions(asked, weighted=manifest.is_weighted(asked.id))
            )
            yield from (Phrase("  {line}", line=rule) for rule in describe_counting_rules(manifest, asked))
    yield from describe_warnings(namesake_warnings(manifest.questions))
    yield from describe_minimum(manifest)
    yield describe_credentials(manifest)
    yield from describe_drawings(manifest.drawings, manifest)
    yield from _describe_policy(manifest.policy)
    if election.keys.is_distributed:
        yield Phrase("The key was made without a dealer, with a protocol not yet reviewed from outside.")
        if circle:
            yield describe_circle(election.keys, circle)
        yield Phrase("Fingerprint of the public key, to compare aloud:")
        yield act.keys
    if manifest.software == UNSPECIFIED_SOFTWARE:
        yield Phrase("The seal does not name the software that holds the vote.")
    elif software() != manifest.software:
        yield Phrase("The software to be sealed is not the one running here; ask why before you sign.")


def _describe_policy(policy: KeyPolicy) -> Lines:
    yield Phrase("Needed to decrypt:")
    for group in policy.groups:
        yield Phrase(
            "  {threshold} of {size} shares in '{group}', held by {holders}.",
            threshold=group.threshold,
            size=group.size,
            group=group.name,
            holders=Joined(", ", describe_trustees(group)),
        )
    if has_disjoint_quorums(policy):
        yield Phrase(
            "Two separate groups of trustees could each decrypt without the other. If they were given different "
            "boxes, the two results could reveal a vote."
        )


def describe_hours(manifest: Manifest) -> Lines:
    """Say when the vote opens and closes, when the grace period ends, and when people may vote on paper."""
    hours = manifest.timetable
    yield Phrase(
        "Opens {opens}, closes {closes}, grace until {grace}.",
        opens=hour_in_words(hours.opens),
        closes=hour_in_words(hours.closes),
        grace=hour_in_words(hours.grace_ends),
    )
    if manifest.paper:
        yield describe_planned_hours(manifest.paper)


def describe_warnings(doubts: Iterable[Phrase]) -> Lines:
    """Yield each warning about a possible mistake in the election's set-up as an indented line marked [CHECK]."""
    for doubt in doubts:
        yield Phrase("  [CHECK] {doubt}", doubt=Sentence(doubt))


def describe_minimum(manifest: Manifest) -> Lines:
    """Yield sentences on the fewest ballots for which a result is decrypted, and where that rule is waived (WGT)."""
    least = ballots_in_words(manifest.counting.minimum)
    held = [contest for contest in manifest.contests if contest.has_candidates]
    small = [contest_name(manifest, contest.id) for contest in held if contest.accept_small]
    if len(small) < len(held):
        yield Phrase("Minimum for a result to be opened: {least}.", least=least)
    if small:
        yield Phrase(
            "No minimum number of ballots, so the result may reveal how people voted: {contests}.",
            contests="; ".join(small),
        )
    if few := describe_exposed_voters(manifest, in_full=True):
        yield Phrase("Anyone can see whether they voted, and the result may reveal how: {few}.", few=few)
    yield from describe_proxies(manifest)
    yield from describe_regime(manifest)
    yield from describe_round(manifest)
    yield from describe_voting_options(manifest)


def group_by_lists(contests: Iterable[AnyContest]) -> Iterator[tuple[list[Contest], list[Phrase]]]:
    """Group contests that have the same candidate lists; yield each group with a line describing each of its lists."""
    groups: dict[tuple[CandidateList, ...], list[Contest]] = {}
    for contest in contests:
        if isinstance(contest, Contest):
            groups.setdefault(contest.lists, []).append(contest)
    for lists, found in groups.items():
        lines = []
        for place, party in enumerate(lists, 1):
            names = ", ".join(candidate.name for candidate in party.candidates)
            lines.append(
                Phrase("{place}. {list}: {candidates}", place=place, list=party.name, candidates=names)
            )
        yield found, lines


def describe_questions(contest: QuestionContest, *, weighted: bool = False) -> Iterator[Phrase]:
    """Yield lines that describe each question of a contest: its title, text, voting rules and options."""
    yield from describe_contest_quorum(contest, weighted=weighted)
    for question in contest.questions:
        if question.title != contest.title:
            yield Phrase("{text}", text=question.title)
        yield from (Phrase("  {line}", line=paragraph) for paragraph in question.details or ())
        if question.attachment:
            yield Phrase("  {line}", line=Phrase("Attached text: {file}", file=question.attachment.file))
        yield Phrase("  {line}", line=join_sentences(describe_question(question, weighted=weighted)))
        if not question.preferential:  # whose description has it
            yield from (Phrase("  {line}", line=rule) for rule in describe_tie_rule(question))
        for place, option in enumerate(question.options, 1):
            yield Phrase("  {place}. {option}", place=place, option=option_label(option))
            yield from (Phrase("    {lists}", lists=split) for split in describe_joint_list(option))
        if uses_ages(question.tie_rule):
            yield from _describe_ages(question)


def _describe_ages(question: Question) -> Iterator[Phrase]:
    """List the candidates by age, which only a reader can check. Namesakes get their list and place (RMT-9)."""
    people = sorted(
        (person.age_order, person.name, option.name, place)
        for option in question.options
        for place, person in enumerate(option.candidates, 1)
    )
    bearers = Counter(name for _, name, _, _ in people)
    names = [f"{name} ({party}, {place})" if bearers[name] > 1 else name for _, name, party, place in people]
    if len(names) > 1:
        yield Phrase("  {line}", line=Phrase("From oldest to youngest: {names}.", names=", ".join(names)))


def _describe_closing(act: Closing, manifest: Manifest) -> Lines:
    yield Phrase("Act: the vote is closed, {time}.", time=hour_in_words(act.time))
    yield Phrase("Every unit has as many ballots as attendance marks:")
    for marks in act.marks:
        yield Phrase("  {unit}: {voters}", unit=unit_name(manifest, marks.unit), voters=marks.voters)
    yield from describe_small_counts(act, manifest)


def describe_small_counts(closing: Closing, manifest: Manifest) -> Lines:
    """Yield a warning for each contest in which very few ballots, in all or of one weight, will be decrypted."""
    cast = {
        marks.unit: marks.voters_by_weight if manifest.seals_weights else Counter({1: marks.voters})
        for marks in closing.marks
    }
    for contest in manifest.contests:
        numbers = [
            number
            for group in merge_small_units(manifest, contest.id, cast)
            for number in sum((cast[unit.id] for unit in group), Counter[int]()).values()
        ]
        name = contest_name(manifest, contest.id)
        if numbers == [1]:
            yield Phrase(
                "{contest}: only one ballot. The result will show how that person voted.", contest=name
            )
        elif numbers and min(numbers) < max(_FEW_BALLOTS, manifest.counting.minimum):
            yield Phrase(
                "{contest}: very few ballots, in all or in one group. The result may show how these people voted.",
                contest=name,
            )


def _describe_seats(name: str, counted: ContestResult, outcome: SeatsRecord) -> Lines:
    yield Phrase(
        "  {contest}: {voters} of {registered} voted. Valid votes: {cast}. Blank: {blank}.",
        contest=name,
        voters=counted.minutes.voters,
        registered=counted.minutes.registered,
        blank=outcome.blank,
        cast=outcome.votes_cast,
    )
    outcomes = [
        Phrase(
            "{list}: {votes}, {seats}",
            list=party.name,
            votes=Phrase("{number} vote", "{number} votes", won.votes),
            seats=seats_in_words(won.seats),
        )
        for party, won in counted.questions[0].lists
    ]
    yield Phrase("    {lists}", lists=Joined("; ", outcomes))
    if elected := [person for party in outcome.lists for person in party.elected]:
        yield Phrase("    Elected: {names}.", "    Elected: {names}.", len(elected), names=", ".join(elected))
    (result,) = counted.questions
    for sentence in (
        *describe_tied_lead(result.question, result.outcome),
        *describe_excluded_lists(result.question, result.outcome),
        *describe_substitutes(outcome.lists),
        *describe_missing_substitutes(result.question, result.outcome),
    ):
        yield Phrase("    {lists}", lists=sentence)


def _describe_answers(name: str, counted: ContestResult) -> Lines:
    voters, registered = counted.minutes.voters, counted.minutes.registered
    yield Phrase(
        "  {contest}: {voters} of {registered} voted.", contest=name, voters=voters, registered=registered
    )
    if sentences := counted.quorum_verdict:
        yield Phrase("  {line}", line=join_sentences(sentences))
    if counted.is_withheld:
        yield Phrase("  Too few ballots to open, overall or of one weight, under the sealed plan.")
        return
    for result in counted.questions:
        if result.question.title != counted.contest.title:
            yield Phrase("    {lists}", lists=result.question.title)
        for line in describe_outcome(
            result.question,
            result.outcome,
            result.registered,
            has_paper=result.has_paper,
            is_void=result.is_void,
        ):
            yield Phrase("      {line}", line=line)


def _describe_minutes(act: MinutesAct, election: PublicElection, record: RecordFolder) -> Lines:
    yield Phrase("Act: the minutes are adopted, {time}.", time=hour_in_words(act.time))
    contests = [
        read_contest_result(record, election, election.manifest.contest(minutes.contest))
        for minutes in act.minutes
    ]
    outcomes = {counted.contest.id: counted.outcome for counted in contests}
    for counted in contests:
        name, outcome = contest_name(election.manifest, counted.contest.id), counted.outcome
        if isinstance(outcome, SeatsRecord) and not (outcome.withheld or counted.minutes.paper):
            yield from _describe_seats(name, counted, outcome)
        else:
            yield from _describe_answers(name, counted)
        if counted.is_weighted and not counted.outcome.withheld:
            in_votes = Phrase(
                "Turnout in votes: {cast} of {all}.", cast=counted.minutes.weight, all=counted.registered
            )
            yield Phrase("    {lists}", lists=join_sentences([describe_weighting(), in_votes]))
        for sentence in describe_mandates(election.manifest, outcomes, counted.contest.id):
            yield Phrase("    {lists}", lists=sentence)
    yield from describe_paper_basis(election.manifest)
    yield from describe_paper_remarks(election.manifest, contests)
    yield from describe_drawings(
        [drawing for counted in contests for drawing in counted.drawings.values()], election.manifest
    )
    if act.remarks:
        yield Phrase("The committee's observations:")
        for line in act.remarks.split("\n"):
            yield Phrase("  {line}", line=line)
    else:
        yield Phrase("The committee's observations: none.")


def _describe_change(before: EffectiveTerms, after: EffectiveTerms, change: Change) -> Lines:
    match change:
        case CancelChange():
            yield Phrase("The vote is cancelled, without a result. A new vote needs a new key.")
            yield Phrase(
                "Signing is final: this tool will never decrypt this vote, even if the cancellation is withdrawn."
            )
        case ReferenceKeyChange():
            cause = Phrase("stolen") if change.cause == "stolen" else Phrase("lost")
            yield Phrase("The ballot reference key is withdrawn as {cause}.", cause=cause)
            yield Phrase("New key: {key}", key=change.key)
            if change.cause == "stolen":
                yield Phrase(
                    "References signed by the old key are no longer evidence unless their ballots are in "
                    "the published log."
                )
            else:
                yield Phrase(
                    "If a restore has halted the vote, it continues without the ballots that were lost."
                )
        case HoursChange():
            if change.closes < before.timetable.closes:
                yield Phrase("This act lapses unless it is in force before the new closing time.")
                yield Phrase("The vote closes earlier: {hour}", hour=local_and_utc_time(change.closes))
            else:
                yield Phrase("The vote closes later:   {hour}", hour=local_and_utc_time(change.closes))
            yield Phrase("              instead of {hour}", hour=local_and_utc_time(before.timetable.closes))
            yield Phrase(
                "Connected voters may finish until {hour}", hour=local_and_utc_time(change.grace_ends)
            )
            if change.paper and before.paper:
                yield describe_planned_hours(change.paper)
                yield Phrase("  Previously: {hours}", hours=describe_planned_hours(before.paper))
        case SoftwareChange():
            yield Phrase(
                "The service runs different software: release {release}", release=change.software.release
            )
            yield change.software.digest
            yield Phrase("instead of: release {release}", release=before.software.release)
            yield before.software.digest
        case SuspendChange():
            yield Phrase("Voting is suspended until the committee resumes it:")
            yield from name_contests(after.suspended - before.suspended)
        case ResumeChange():
            yield Phrase("Voting resumes:")
            yield from name_contests(before.suspended - after.suspended)


def name_contests(contests: frozenset[str]) -> Lines:
    """Yield the given contest ids, sorted, as indented lines of text."""
    for contest in sorted(contests):
        yield Phrase("  {contest}", contest=contest)


def local_and_utc_time(seconds: int) -> Phrase:
    """Format POSIX seconds in both the display time zone and UTC, to avoid ambiguity."""
    return Phrase("{local} ({utc})", local=hour_in_words(seconds), utc=utc(seconds))


def describe_box(closing: VerifiedClosing) -> Lines:
    """Yield the fingerprint that trustees compare before they decrypt (SHR-5)."""
    yield Phrase("Fingerprint of the ballot box, to compare aloud:")
    yield bytes.fromhex(closing.fingerprint)
