# SPDX-License-Identifier: GPL-3.0-or-later
"""The text of an act of the bureau (seal, opening, closing, amendment, minutes), shown to trustees before they sign."""

from __future__ import annotations

from collections import Counter
from typing import Final

from evote._core.manifest.sealed_manifest import Manifest
from evote._core.manifest.small_unit_merging import merge_small_units
from evote._core.protocol.ballot_box_fingerprint import box_fingerprint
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
from evote.languages import hour_in_words
from evote.office.documents.building_blocks import mode_cautions
from evote.office.documents.minutes_act_text import describe_minutes_act
from evote.office.documents.paper_act_text import (
    describe_paper_act,
    describe_paper_warnings,
    describe_planned_hours,
)
from evote.office.documents.question_text import (
    contest_name,
    unit_name,
)
from evote.office.documents.seal_differences import describe_differences
from evote.office.documents.seal_text import Lines, describe_seal, election_name
from evote.phrases import Phrase, utc
from evote.storage.election.record_folder import RecordFolder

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
        yield Phrase("{election}. Election id, to compare aloud:", election=election_name(election.manifest))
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
        yield from describe_minutes_act(act, election, record)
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
    return Phrase("{election}. Election id:", election=election_name(election.manifest))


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
