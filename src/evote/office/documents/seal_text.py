# SPDX-License-Identifier: GPL-3.0-or-later
"""The text of what a seal fixes: hours, contests, rules and key. The organiser reads parts of it on a draft too."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator

from evote._core.manifest.ballot_options import CandidateList
from evote._core.manifest.candidate_checks import namesake_warnings
from evote._core.manifest.contests import AnyContest, Contest, QuestionContest
from evote._core.manifest.questions import Question
from evote._core.manifest.result_rules import uses_ages
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.manifest.trustee_threshold_policy import KeyPolicy, has_disjoint_quorums
from evote._core.manifest.voter_anonymity_check import describe_exposed_voters
from evote._core.manifest.voting_options import describe_regime, describe_round, describe_voting_options
from evote._core.params import parameter_set
from evote._core.protocol.manifest_and_seal_building import UNSPECIFIED_SOFTWARE
from evote._core.record.keys import CircleRecord
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import Seal
from evote._internal.translatable_count_phrases import ballots_in_words
from evote.languages import hour_in_words
from evote.office.documents.building_blocks import mode_cautions
from evote.office.documents.bureau_members_text import describe_trustees
from evote.office.documents.counting_rule_text import describe_counting_rules
from evote.office.documents.credential_text import describe_credentials
from evote.office.documents.paper_act_text import (
    describe_planned_hours,
)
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
)
from evote.office.documents.substitutes_text import (
    describe_substitutes_rule,
)
from evote.phrases import Joined, Phrase, Sentence
from evote.software import software
from evote.verify.dkg_statement_check import describe_circle
from evote.verify.lot_drawing_summary import describe_drawings

Lines = Iterator[Phrase | bytes]
"""Sentences, and digests to compare aloud."""


def election_name(manifest: Manifest) -> str:
    """Return the event and the title, or only one if they are the same."""
    return ", ".join(dict.fromkeys((manifest.event, manifest.title)))


def describe_seal(act: Seal, election: PublicElection, circle: CircleRecord | None) -> Lines:
    """Yield everything that a seal fixes."""
    manifest = election.manifest
    yield Phrase(
        "Act: the election '{election}' is sealed, with a key of {bits} bits.",
        election=election_name(manifest),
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
