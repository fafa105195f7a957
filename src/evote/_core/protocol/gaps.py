# SPDX-License-Identifier: GPL-3.0-or-later
"""The rule on gaps: a vote that may have been restored, moved or misdated waits for a person before it is counted.

Every cast and pass leaves a note beside the ballots, and its process remembers that note. `find_gaps` compares the
stored note with the memory, the database's identity and the clock.

Spec: GAP-1
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final, Literal, NamedTuple

from evote._core.encoding.canonical_document_base import Document
from evote._core.encoding.fields import Bytes, Count, Time
from evote._core.manifest.model import Election
from evote._core.manifest.timetable import Timetable
from evote._core.protocol.gap_answers import Gap, GapKind, Gaps, unanswered
from evote._core.record.sealed_election_data import PublicElection

_MODES: Final = ("REAL",)
GAP_SECONDS: Final = 15 * 60
PASS_SECONDS: Final = 30
"""How often a scheduler looks at an open real vote."""
ARRIVAL_SECONDS: Final = 30
"""How long a ballot that has arrived may wait in a queue, and still join its batch."""
WAIT_SECONDS: Final = 120
"""How long after `grace_ends` a server-held key waits, and how long a synchronous failover may take."""


def applies_to(election: Election) -> bool:
    """Tell whether an election is held to its clock, database and url. A test election may move all three."""
    return election.mode in _MODES


class Identity(NamedTuple):
    """What a database says of itself within a transaction; "" where it cannot.

    Attributes:
        timeline: Changes when a standby is promoted.
        writer: The transaction that has written the note's row. It changes when the row is restored.
        transaction: The present one.
        is_synchronous: Whether its commit waits for a standby.
    """

    timeline: str = ""
    writer: str = ""
    transaction: str = ""
    is_synchronous: bool = False


class Note(Document):
    """What the last cast or pass has seen. `mark` names the last voter's mark, which holds `minute`.

    `turnout` has `ballots` by contest, encrypted. The rule does not read it.
    """

    type: Literal["evote/note"] = "evote/note"
    version: Literal[1] = 1
    time: Time
    ballots: Count = 0
    mark: str = ""
    minute: Time = 0
    timeline: str = ""
    transaction: str = ""
    is_synchronous: bool = False
    turnout: Bytes | None = None


class Memory(NamedTuple):
    """A process's copy of a note, with the step that the vote had reached. It outlasts the database's data."""

    time: int
    step: int
    history: bytes
    ballots: int
    mark: str
    minute: int
    ending: Literal["", "sheets", "count", "cancellation"]


class Recalled(NamedTuple):
    """A memory, and whether the database still has its step and its mark."""

    memory: Memory
    has_step: bool
    has_mark: bool


class Look(NamedTuple):
    """What a cast or a pass finds, besides the note.

    Attributes:
        is_watched: Whether the vote is real, and could still be cancelled.
        is_frozen: Whether its last batch is.
        counts_unaided: Whether the server holds the key, and has no memory of a count outside this database.
        former_ends: Each `grace_ends` that an amendment has replaced.
        wait_ends: Each time after which a server-held key could count, under any of those hours.
        may_close_early: Whether the sealed rules allow that.
    """

    now: int
    hours: Timetable
    is_watched: bool
    is_frozen: bool = False
    counts_unaided: bool = False
    former_ends: Sequence[int] = ()
    wait_ends: Sequence[int] = ()
    may_close_early: bool = False
    identity: Identity = Identity()
    recalled: Sequence[Recalled] = ()


def find_gaps(gaps: Gaps, note: Note, look: Look, new_id: str) -> Gaps:
    """Return a vote's gaps after a look. At most one is new, and gets `new_id`."""
    # Even a complete box is final across the key's wait: another may have been restored in its place, and counted.
    is_waited_out = any(note.time <= end < look.now for end in look.wait_ends)
    is_final = (
        is_waited_out
        or may_have_counted(note.time, look.now, look)
        or any(gap.is_final and (gap.has_loss or gap.until <= look.now) for gap in gaps)
    )

    # 1. The database lacks what a process has seen in it. This holds at every stage.
    lost = [one for one in look.recalled if _lacks(note, one)]
    undone = [one.memory for one in lost if _undoes_ending(note, one, look)]
    unrecorded = [one.memory for one in lost if not _is_recorded(gaps, one.memory, look.now)]
    if undone or unrecorded:
        since = min(note.time, *(one.memory.time for one in lost))
        told = [gap for gap in unanswered(gaps) if gap.kind == "loss"]
        is_told = told and all(one.time < told[0].until <= look.now for one in unrecorded)
        if undone or not is_told:
            return _with_gap(gaps, new_id, "loss", since, look.now, is_final=is_final or bool(undone))
        # It is the loss that another process has reported, and began earlier. That explains nothing else.
        gaps = tuple(gap.replace(since=since) if gap in told else gap for gap in gaps)
    if not look.is_watched:
        return gaps

    # 2. The rows were restored, or another server has them.
    if _is_moved(note, look):
        return _with_gap(gaps, new_id, "moved", note.time, look.now, is_final=is_final)

    # 3. The clock is far from the note. Trustees remember a frozen box, and may take days to count it.
    if (look.is_frozen and not look.counts_unaided) or not _is_silence(note.time, look):
        return gaps
    for gap in unanswered(gaps):
        if gap.kind == "silence" and not _is_silence(gap.since, look):  # a wrong clock is right again
            return tuple(other for other in gaps if other != gap)
    since = max(note.time, look.hours.opens)
    return _with_gap(gaps, new_id, "silence", since, look.now, is_final=is_final)


def end_of_key_wait(election: PublicElection, gaps: Gaps) -> int:
    """Return until when a server-held key must not count. After that, any restore of an unfinished box meets a gap."""
    hours = election.timetable
    end = hours.grace_ends + WAIT_SECONDS
    if any(act.closes_early for act in election.amendments):  # older data does not know of these hours
        # The last gap, and not the latest: a clock that was corrected since may have dated one years ahead.
        return max(end, max(hours.closes, gaps[-1].until if gaps else 0) + GAP_SECONDS)
    return end


def may_have_counted(since: int, until: int, look: Look) -> bool:
    """Tell whether, between two times, the server may have taken more ballots, and then counted them."""
    if look.is_frozen or not (look.is_watched and look.counts_unaided):
        return False
    # It may have closed early, of which this data would have no trace.
    if (
        look.may_close_early
        and since < look.hours.closes
        and until > max(since, look.hours.opens) + GAP_SECONDS
    ):
        return True
    # Data from before an extension may have been restored meanwhile, and counted at its own time.
    ends = (*look.former_ends, look.hours.grace_ends)
    return any(since < end + ARRIVAL_SECONDS and until > end + WAIT_SECONDS for end in ends)


def is_box_complete(note: Note, look: Look) -> bool:
    """Tell whether a note already vouches for every ballot, so that none may follow it, however long it has queued."""
    is_clock_right = abs(note.time - look.now) <= GAP_SECONDS
    return look.is_watched and is_clock_right and note.time >= look.hours.grace_ends + ARRIVAL_SECONDS


def _lacks(note: Note, recalled: Recalled) -> bool:
    # A counter alone would not do, since other processes raise it past the remembered value.
    return not recalled.has_step or _lacks_ballots(note, recalled)


def _lacks_ballots(note: Note, recalled: Recalled) -> bool:
    return not recalled.has_mark or note.ballots < recalled.memory.ballots


def _undoes_ending(note: Note, recalled: Recalled, look: Look) -> bool:
    """Tell whether going on would count a cancelled vote, or another box than the one that was counted."""
    if recalled.memory.ending == "count":
        return not look.is_frozen or _lacks_ballots(note, recalled)
    if recalled.memory.ending == "sheets":  # or reopen one whose list is at the polling station (PAP-2)
        return not look.is_frozen and look.now < look.hours.grace_ends
    return recalled.memory.ending == "cancellation"


def _is_recorded(gaps: Gaps, memory: Memory, now: int) -> bool:
    """An idle process must not raise a loss again that another has recorded meanwhile."""
    return any(gap.has_loss and gap.since <= memory.time < gap.until <= now for gap in gaps)


def _is_moved(note: Note, look: Look) -> bool:
    if _differ(note.transaction, look.identity.writer):
        return True
    is_safe_failover = note.is_synchronous and abs(look.now - note.time) <= WAIT_SECONDS
    return _differ(note.timeline, look.identity.timeline) and not is_safe_failover


def _differ(noted: str, found: str) -> bool:
    return bool(noted and found) and noted != found


def _is_silence(since: int, look: Look) -> bool:
    opens = look.hours.opens
    is_long = abs(max(look.now, opens) - max(since, opens)) > GAP_SECONDS
    return is_long or may_have_counted(since, look.now, look)


def _with_gap(gaps: Gaps, new_id: str, kind: GapKind, since: int, until: int, *, is_final: bool) -> Gaps:
    """A gap replaces an unanswered one of its kind, and keeps that one's start."""
    replaced = [gap for gap in unanswered(gaps) if gap.kind == kind]
    since = min([since, *(gap.since for gap in replaced)])
    new = Gap.make(id=new_id, kind=kind, since=since, until=until, is_final=is_final)
    return (*(gap for gap in gaps if gap not in replaced), new)
