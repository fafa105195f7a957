# SPDX-License-Identifier: GPL-3.0-or-later
"""Describing the bureau's acts in plain words for their signers."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

from evote.board.acts_folder import ActsFolder
from evote.board.record_folder import RecordFolder
from evote.cli.terminal.console import moment, say, say_digest, spoken
from evote.cli.terminal.dialogue import tell, tell_each
from evote.cli.terminal.hour import hour_everywhere
from evote.cli.terminal.people import named, quorum_in_words
from evote.errors import StateError
from evote.manifest import CandidateList, Contest, Draft, Drawing, Manifest
from evote.manifest.candidates import namesakes
from evote.manifest.company import name_few
from evote.phrases import Joined, Phrase
from evote.record import layout
from evote.record.acts import Closing, MinutesAct, Opening, Seal
from evote.record.amendments import Amendment
from evote.record.changes import (
    Change,
    HoursChange,
    ReferenceKeyChange,
    ResumeChange,
    SoftwareChange,
    SuspendChange,
)
from evote.record.election import PublicElection
from evote.record.in_force import InForce
from evote.record.minutes import Minutes
from evote.record.signatures import SignedAct
from evote.software import software
from evote.verify.lots import tell_drawings


def describe_act(act: SignedAct, election: PublicElection, record: RecordFolder) -> None:
    """Print a verified act, its election (for a seal, the proposed one) and the digest to be signed."""
    if isinstance(act, Seal):
        _describe_seal(act, election)
    else:
        manifest = election.manifest
        tell(
            "{event}, {title}, mode {mode}. Election id:",
            event=manifest.event,
            title=manifest.title,
            mode=manifest.mode,
        )
        say_digest(election.id)
    if isinstance(act, Opening):
        tell("Act: the vote is opened, {time}.", time=moment(act.time))
        tell("Ballot box and attendance list are empty: 0 ballots, 0 marks.")
    elif isinstance(act, Closing):
        _describe_closing(act)
    elif isinstance(act, MinutesAct):
        _describe_minutes(act, record)
    elif isinstance(act, Amendment):
        tell("Act: amendment {amendment}, {time}.", amendment=act.number, time=moment(act.time))
        _describe_change(election.in_force, election.verify_proposed(act), act.change)
        tell("Reason: {reason}", reason=act.reason)
    tell("What is signed, to compare aloud:")
    say_digest(act.signed_bytes())


@contextmanager
def saying_what_waits(directory: Path, name: str) -> Iterator[None]:
    """Show an act, and what comes next, when its step is refused because signatures are missing."""
    try:
        yield
    except StateError as error:
        if (error.check, error.subject) == ("ACT-8", name):
            folder = ActsFolder(directory)
            election = folder.election_of(name)
            describe_act(folder.read_any(name), election, folder.record)
            say("Next: trustees run: evote sign {directory} --share FILE", directory=directory)
            say("Then run this command again.")
        raise


def _describe_seal(act: Seal, election: PublicElection) -> None:
    manifest = election.manifest
    tell(
        "Act: {event}, {title}, is sealed. Mode {mode}, {parameters}.",
        event=manifest.event,
        title=manifest.title,
        mode=manifest.mode,
        parameters=manifest.parameters,
    )
    if act.supersedes:
        tell(
            "It replaces the seal {id}. Reason: {reason}",
            id=spoken(act.supersedes[0][:4]),
            reason=act.reason,
        )
    tell_hours(manifest)
    for contests, lists in by_lists(manifest.contests):
        for contest in contests:
            tell(
                "  {contest}: {title}; seats: {seats}; voters on the roll: {voters}.",
                contest=contest.id,
                title=contest.title,
                seats=contest.seats,
                voters=manifest.voters_of(contest.id),
            )
        tell("Their lists, in the order of the ballot:")
        for line in lists:
            tell("  {line}", line=line)
    tell_doubts(namesakes(manifest.contests))
    tell_minimum(manifest)
    _tell_lots(manifest.drawings)
    tell("Fingerprint of the public key, to compare aloud:")
    say_digest(act.keys)
    if software() != manifest.software:
        tell("The software to be sealed is not the one running here; ask why before you sign.")


def tell_hours(manifest: Manifest) -> None:
    """Print the voting times."""
    hours = manifest.timetable
    tell(
        "Opens {opens}, closes {closes}, grace until {grace}.",
        opens=moment(hours.opens),
        closes=moment(hours.closes),
        grace=moment(hours.grace_ends),
    )


def tell_doubts(doubts: Iterable[Phrase]) -> None:
    """Warn about settings that are allowed but may be mistakes."""
    for doubt in doubts:
        tell("  [CHECK] {doubt}.", doubt=doubt)


def tell_minimum(manifest: Manifest) -> None:
    """Print the minimum number of ballots per result, and where the signers waive that protection (WGT)."""
    least = Phrase("{number} ballot", "{number} ballots", manifest.counting.minimum)
    tell("Minimum for a result to be opened: {least}.", least=least)
    if small := [one.id for one in manifest.contests if one.accept_small]:
        tell(
            "No minimum (accept_small), so the result may reveal how people voted: {contests}.",
            contests=", ".join(small),
        )
    if few := name_few(manifest.counting.units, manifest.roll):
        tell("Anyone can see whether they voted, and the result may reveal how: {few}.", few=few)


def by_lists(contests: Iterable[Contest]) -> Iterator[tuple[list[Contest], list[Phrase]]]:
    """Yield each group of contests that share the same lists, with a line describing each list."""
    groups: dict[tuple[CandidateList, ...], list[Contest]] = {}
    for contest in contests:
        groups.setdefault(contest.lists, []).append(contest)
    for lists, found in groups.items():
        yield (
            found,
            [
                Phrase(
                    "{place}. {list}: {candidates}",
                    place=place,
                    list=one.name,
                    candidates=", ".join(candidate.name for candidate in one.candidates),
                )
                for place, one in enumerate(lists, 1)
            ],
        )


def _describe_closing(act: Closing) -> None:
    tell("Act: the vote is closed, {time}.", time=moment(act.time))
    tell("Every unit has as many ballots as attendance marks:")
    for marks in act.marks:
        tell("  {unit}: {voters}", unit=marks.unit, voters=marks.voters)


def _describe_minutes(act: MinutesAct, record: RecordFolder) -> None:
    tell("Act: the minutes are adopted, {time}.", time=moment(act.time))
    for one in act.minutes:
        minutes = record.read(layout.minutes_path(one.contest), Minutes)
        tell(
            "  {contest}: {voters} of {registered} voted. Votes cast: {cast}. Blank: {blank}.",
            contest=one.contest,
            voters=minutes.voters,
            registered=minutes.registered,
            blank=minutes.outcome.blank,
            cast=minutes.outcome.votes_cast,
        )
        outcomes = [
            Phrase(
                "{list}: {votes}, {seats}",
                list=each.list,
                votes=Phrase("{number} vote", "{number} votes", each.votes),
                seats=Phrase("{number} seat", "{number} seats", each.seats),
            )
            for each in minutes.outcome.lists
        ]
        tell("    {lists}", lists=Joined("; ", outcomes))
        if elected := [name for each in minutes.outcome.lists for name in each.elected]:
            tell("    Elected: {names}.", names=", ".join(elected))
    ties = [name for one in act.minutes if record.has(name := layout.lots_path(one.contest))]
    _tell_lots([record.read(name, Drawing) for name in ties])
    if act.remarks:
        tell("The bureau's observations:")
        for line in act.remarks.split("\n"):
            tell("  {line}", line=line)
    else:
        tell("The bureau's observations: none.")


def _tell_lots(drawings: Sequence[Drawing]) -> None:
    """Say how lots were drawn, and by whom, to those who sign (LOT-8)."""
    for sentence in tell_drawings(drawings):
        tell(sentence)


def _describe_change(before: InForce, after: InForce, change: Change) -> None:
    match change:
        case ReferenceKeyChange():
            cause = Phrase("stolen") if change.cause == "stolen" else Phrase("lost")
            tell("The ballot reference key is withdrawn as {cause}.", cause=cause)
            tell("New key: {key}", key=change.key)
            if change.cause == "stolen":
                tell(
                    "References signed by the old key are no longer evidence unless their ballots are in "
                    "the published log."
                )
        case HoursChange():
            tell("The vote closes later:   {hour}", hour=hour_everywhere(change.closes))
            tell("              instead of {hour}", hour=hour_everywhere(before.timetable.closes))
            tell("Connected voters may finish until {hour}", hour=hour_everywhere(change.grace_ends))
        case SoftwareChange():
            tell("The service runs different software: release {release}", release=change.software.release)
            say_digest(change.software.digest)
            tell("instead of: release {release}", release=before.software.release)
            say_digest(before.software.digest)
        case SuspendChange():
            tell("Voting is suspended until the bureau resumes it:")
            name_contests(after.suspended - before.suspended)
        case ResumeChange():
            tell("Voting resumes:")
            name_contests(before.suspended - after.suspended)


def name_contests(contests: frozenset[str]) -> None:
    """Print contest ids, one per line."""
    for contest in sorted(contests):
        tell("  {contest}", contest=contest)


def describe_draft(draft: Draft) -> None:
    """Say what will be sealed."""
    tell("{event}: {title}", event=draft.event, title=draft.title)
    tell("Opens: {time}", time=moment(draft.timetable.opens))
    tell("Closes: {time}", time=moment(draft.timetable.closes))
    _describe_contests(draft)
    tell("Holders of the key:")
    tell_each(named(member) for _, member in draft.policy.members)
    tell("Opening the box requires: {quorum}.", quorum=quorum_in_words(draft.policy))


def _describe_contests(draft: Draft) -> None:
    """Print the contests, showing shared lists and candidates only once."""
    for contests, lists in by_lists(draft.contests):
        tell("Contests:")
        tell_each(
            Phrase("{title}, {college}: {seats}", title=one.title, college=one.college,
                   seats=Phrase("{number} seat", "{number} seats", one.seats))
            for one in contests
        )  # fmt: skip
        tell("Their lists, in the order of the ballot:")
        tell_each(lists)
