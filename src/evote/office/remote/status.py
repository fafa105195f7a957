# SPDX-License-Identifier: GPL-3.0-or-later
"""The status of a hosted election, for the organiser's pages and the trustees' polling: stage, duties and alerts.

To reveal a lost code in time, each trustee has the duty `check` (KEY-10) in the last two days before the opening,
unless the election was sealed within those days. While paper figures are awaited, each has the duty `print` until
somebody has fetched the committee's list.

BAK-20: An election's status has an alert while a restore restricts the vote (BAK-6), and trustees are asked to sign
only what can take effect.

Spec: RMT-15, RMT-17, BAK-20
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Final, Literal

from evote._core.protocol.gap_answers import Gap
from evote._core.record import paths
from evote._core.record.keys import KEY_ALREADY_USED
from evote.board.changes import can_close_early
from evote.errors import StateError
from evote.languages import Language, translate
from evote.office import endings
from evote.office.key_notice import read_key_notice
from evote.office.lifecycle import PROJECTIONS, ElectionStage, ExchangeStage
from evote.office.remote import gaps
from evote.office.remote.lapsed_amendments import describe_lapse, has_closing_lapsed
from evote.office.remote.saved_problems import Problem, read_problems
from evote.office.remote.share_code import WRONG_KEY
from evote.office.remote.snapshot import Participant, RemoteDuty, Snapshot
from evote.phrases import Joined, Phrase
from evote.storage.election.lost_ballots import describe_lost_ballots
from evote.storage.election.operations_journal import Journal
from evote.storage.election.restore_marker import read_restored
from evote.storage.election.time_note import awaits_spare

DIFFERENCES: Final = {
    "software": Phrase(
        "The server's software is not the one that was sealed. The trustees must accept it by an amendment. A vote "
        "that has not opened yet waits for that."
    ),
    "draft": Phrase("The election's description differs from the sealed one. Restore it, or seal again."),
    "key": Phrase("The election's key differs from the sealed one. Seal again."),
    "roll": Phrase("The electoral roll differs from the sealed one. Seal again."),
}
SERVER_HELD_DIFFERENCES: Final = DIFFERENCES | {
    "software": Phrase(
        "The server's software is not the one that was sealed. A vote that has not opened yet waits until you "
        "accept it."
    )
}
_RESTORED: Final = {
    "halted": Phrase(
        "The server was restored from a backup, and ballots cast since then may be lost. Nobody can vote until it is "
        "decided to continue."
    ),
    "cancel-only": Phrase(
        "The server was restored from a backup, without its recovery folder. This vote can only be cancelled."
    ),
    "read-only": Phrase(
        "The server was restored from a backup from which this vote cannot continue. It can only be read."
    ),
    "restored-draft": Phrase(
        "This election was restored from a backup, as a draft. Any later change, submission or ballot is lost."
    ),
}
_AFTER_DATA_LOSS: Final = {
    "halted": Phrase(
        "The server's database has lost data, and ballots may be lost. Nobody can vote, and nothing is counted, until "
        "it is decided to continue."
    ),
    "read-only": Phrase(
        "The server's database has lost data without which this vote cannot continue. It can only be read."
    ),
}
LATE: Final = Phrase("The opening time has passed, and the vote is not open.")
STEP_FAILED: Final = Phrase(
    "The server could not take the next step. It keeps trying; the organiser can see why."
)


@dataclass(frozen=True, slots=True)
class Alert:
    """Something about a hosted election that needs a person's attention.

    Attributes:
        kind: `software`, `draft`, `key` or `roll` differs from the seal; the opening is `late`; the key `meeting` is
            for other trustees than the draft's; or an automatic step ended in `failure`. A restore has left the vote
            `halted`, `cancel-only` or `read-only`, or a `restored-draft`. The scheduler of `Elections` or of the site
            adds the kinds of problem that its jobs find. An amendment that has `lapsed` is an alert for one day.
            During a `gap`, nothing is published or counted until `Exchange.continue_vote` is called. A `copy` is a
            vote that belongs to a site at another url. A `near-miss` counts visitors whose ids are almost on the roll.
            Of the scheduler's kinds, `damaged` (ballots were lost or altered), `replaced` (the vote was restored
            elsewhere), `pooler`, `unavailable` and `disk` keep voters from voting, and `record` withholds the result.
            The others, such as `backup`, `spare`, `disk-low`, `postgresql` and `pdf`, explain themselves in `text`.
        text: A sentence for the organiser and the trustees.
        check: The rule concerned, if any.
        gap: For the kind `gap`, the id that `continue_vote` takes. Each gap is an alert of its own.
    """

    kind: str
    text: Phrase
    check: str
    _details: Mapping[Language, str] = field(default_factory=dict, repr=False, hash=False)
    gap: str = ""

    def detail(self, language: Language = "en") -> str:
        """Return why a step failed, or "". It may name the server's files, so show it to the organiser only."""
        return self._details.get(language, "")


@dataclass(frozen=True, slots=True)
class ExchangeStatus:
    """Where a hosted election stands.

    Attributes:
        stage: `preparation` (no key), `key` (it is being made), `drill`, `ready` (to be submitted), `seal`, `opening`
            (to be signed), `scheduled`, `voting`, `closing`, `decryption`, `tie` (lots must be drawn), `minutes`,
            `ended` or `cancelled`. With paper votes, `paper` takes the place of `closing`.
        event: The election's name.
        mode: `REAL` or `TEST`.
        participants: The trustees, then the observers; no trustee if the server holds the key.
        duties: What each participant and the station is asked to do now, by id.
        awaited: The ids of the participants for whom the election waits.
        act: The name of the first act that takes signatures, or "".
        signers: The ids of the trustees who have signed it.
        decrypted: In stage `decryption`, the ids of the trustees who have decrypted.
        hold: Whether the organiser keeps the vote from opening.
        frozen: Whether the draft is submitted or sealed, and so cannot be edited.
        server_held: Whether the server holds the key.
        has_key: Whether there is a key for the draft's trustees.
        meeting: Whether a key meeting is open, `online` or on the `laptop`.
        attempt: The name of the last attempt at distributed key generation, until the vote opens.
        stores_shares: Whether the server keeps the trustees' encrypted share files.
        remarks: The remarks for the minutes, by participant id.
        remarks_closed: Whether the log ends as soon as a quorum has signed the minutes.
        can_end: Whether a quorum has signed the minutes, and `Exchange.end_log` would end the log.
        alerts: What needs attention.
        can_close_early: Whether the vote is open, and its rules and the time allow `Exchange.close_early`.
        can_cancel: Whether CAN-4 allows `Exchange.cancel_vote` now.
        can_abandon: Whether `Exchange.abandon_vote` is possible, and has not been done.
        abandoned: The organiser's reason for declaring the vote abandoned, or "". Stage and duties do not change.
        checking_until: In stage `decryption`, the earliest end of the checking period, in POSIX seconds; otherwise 0.
            It only times reminders: the deadline is in the trustees' list.
        restriction: What a restore still imposes: `halted`, `cancel-only`, `read-only` or "".
        paper: Whether the paper count is `awaited`, it or a correction is `proposed`, or it is `counted`; else "".
        sheets_fetched: Whether anybody has obtained the attendance list for the paper vote.
        closing_lapsed: Whether the vote is still open because an early closing did not take effect in time. It stays
            so until another change of hours is proposed.
        ties: In stage `tie`, the contests or questions that wait for lots. Nobody is `awaited`, and there is no alert:
            the organiser reads `Office.open_ties`, and gives each of these names to `Office.draw_by_hand`.
        key_notice: As `Office.key_notice` returns it. It is no alert, since it stops nothing.
    """

    stage: ExchangeStage
    event: str
    mode: str
    participants: tuple[Participant, ...]
    duties: Mapping[str, tuple[RemoteDuty, ...]]
    awaited: tuple[str, ...]
    act: str
    signers: tuple[str, ...]
    decrypted: tuple[str, ...]
    hold: bool
    frozen: bool
    server_held: bool
    has_key: bool
    meeting: Literal["", "online", "laptop"]
    attempt: str
    stores_shares: bool
    remarks: Mapping[str, str]
    remarks_closed: bool
    can_end: bool
    alerts: tuple[Alert, ...]
    can_close_early: bool = False
    can_cancel: bool = False
    can_abandon: bool = False
    abandoned: str = ""
    checking_until: int = 0
    restriction: str = ""
    paper: str = ""
    sheets_fetched: bool = False
    closing_lapsed: bool = False
    ties: tuple[str, ...] = ()
    key_notice: Phrase | None = None


def read_status(snapshot: Snapshot) -> ExchangeStatus:
    """Describe a hosted election."""
    state, everybody = snapshot.state, snapshot.participants.values()
    stage = PROJECTIONS[snapshot.stage].exchange
    is_over = snapshot.stage.has_reached(ElectionStage.ENDED)
    may_end = snapshot.is_sealed and not snapshot.stage.has_reached(ElectionStage.TIE)
    # Voters know of a vote that was sealed once, even while it awaits another key or seal.
    may_abandon = may_end or (not snapshot.is_sealed and snapshot.record.has(paths.SEAL))
    abandonment = endings.read_abandonment(snapshot.directory) if may_abandon else None
    if snapshot.restriction == "read-only":
        may_end = may_abandon = False
    people = tuple(person for person in everybody if person.role != "station")
    duties = {person.id: tuple(snapshot.duties_of(person)) for person in everybody}
    if snapshot.meeting == "online":
        awaited = [snapshot.seats[index - 1] for index in snapshot.relay.awaited()]
    else:
        awaited = [person.id for person in people if duties[person.id] and not is_over]
    act = next(iter(snapshot.pending_acts), "")
    return ExchangeStatus(
        stage=stage,
        event=snapshot.plan.event,
        mode=snapshot.plan.mode,
        participants=people,
        duties=duties,
        awaited=tuple(awaited),
        act=act,
        signers=tuple(snapshot.signatures(act).act.signers) if act else (),
        decrypted=tuple(snapshot.decrypted) if stage == "decryption" else (),
        hold=state.hold and not snapshot.is_opened,
        frozen=snapshot.is_submitted or (snapshot.record.has(paths.SEAL) and state.submission != "withdrawn"),
        server_held=snapshot.is_server_held,
        has_key=snapshot.keys is not None,
        meeting=snapshot.meeting,
        attempt=state.attempt,
        stores_shares=state.stores_shares,
        remarks={remarks.participant: remarks.text for remarks in state.remarks},
        remarks_closed=state.remarks_closed,
        can_end=snapshot.can_end,
        alerts=tuple(_alerts(snapshot)),
        can_close_early=snapshot.stage is ElectionStage.VOTING
        and not snapshot.restriction
        and can_close_early(snapshot.election, snapshot.now),
        can_cancel=may_end
        and passes(lambda: endings.verify_cancellable(snapshot.directory, snapshot.election, snapshot.now)),
        can_abandon=may_abandon
        and not abandonment
        and passes(lambda: endings.verify_abandonable(snapshot.directory, snapshot.election, snapshot.now)),
        abandoned=abandonment.reason if abandonment else "",
        checking_until=_checking_until(snapshot) if snapshot.stage is ElectionStage.DECRYPTION else 0,
        restriction=snapshot.restriction,
        paper=_paper_state(snapshot) if snapshot.has_paper_votes else "",
        sheets_fetched=snapshot.has_paper_votes and snapshot.sheets_fetched,
        closing_lapsed=has_closing_lapsed(snapshot),
        ties=tuple(tie.subject.contest for tie in snapshot.open_ties) if stage == "tie" else (),
        key_notice=read_key_notice(snapshot),
    )


def _paper_state(snapshot: Snapshot) -> str:
    if snapshot.paper_proposal:
        return "proposed"
    if snapshot.stage is ElectionStage.PAPER:
        return "awaited"
    return "" if snapshot.lacks_paper_count else "counted"


def passes(verify: Callable[[], None]) -> bool:
    """Tell whether a check raises no `StateError`."""
    try:
        verify()
    except StateError:
        return False
    return True


def _checking_until(snapshot: Snapshot) -> int:
    """Count from when the closing came into force, which may be long after the time that it states."""
    minutes = snapshot.election.manifest.checking_minutes or 0
    closed = Journal(snapshot.folder.private).last("closed") if minutes else None
    return closed.time + 60 * minutes if closed else 0


def _alerts(snapshot: Snapshot) -> Iterator[Alert]:
    """Yield what needs attention: a restore, a difference from the seal, lateness, an outdated meeting, failures."""
    state = snapshot.state
    if kind := snapshot.restriction or ("restored-draft" if _is_restored_draft(snapshot) else ""):
        restored = read_restored(snapshot.directory)
        text = (_AFTER_DATA_LOSS if restored and restored.cause else _RESTORED)[kind]
        if loss := describe_lost_ballots(snapshot.folder.private):
            text = Joined(" ", (text, loss))
        yield Alert(kind, text, "BAK-20")
    if not snapshot.restriction:
        if gap := gaps.present_gap(snapshot):
            yield gap_alert(gap)
        elif awaits_spare(snapshot.directory):
            yield Alert("gap", gaps.SPARE_AWAY, "GAP-2")
    if state.difference and snapshot.is_sealed and not snapshot.stage.has_reached(ElectionStage.ENDED):
        texts = SERVER_HELD_DIFFERENCES if snapshot.is_server_held else DIFFERENCES
        yield Alert(state.difference, texts[state.difference], "RMT-15")
    if lapse := describe_lapse(snapshot):
        yield Alert("lapsed", lapse, "RMT-15")
    if _is_late(snapshot):
        yield Alert("late", LATE, "RMT-15")
    if snapshot.meeting == "online":
        invitation, draft = snapshot.relay.invitation, snapshot.draft
        if (invitation.mode, invitation.parameters, invitation.policy) != (
            draft.mode,
            draft.parameters,
            draft.policy,
        ):
            text = Phrase(
                "The trustees or the mode have changed since the key meeting was opened. Open it again."
            )
            yield Alert("meeting", text, "KEY-8")
    is_locked_out = any(failure.step == "code" and failure.check == "RMT-28" for failure in state.failures)
    if is_locked_out:
        yield Alert("failure", WRONG_KEY, "RMT-28")
    for failure in state.failures:
        if is_locked_out and failure.check == "RMT-28":
            continue
        text = KEY_ALREADY_USED if failure.check == "RMT-22" else STEP_FAILED
        yield Alert("failure", text, failure.check, {"en": failure.english, "fr": failure.french})
    for known in read_problems(snapshot.directory).values():
        yield from map(alert_of, known.problems)


def gap_alert(gap: Gap) -> Alert:
    """Return an unanswered gap as an alert."""
    return Alert("gap", gap.describe(), "GAP-2", gap=gap.id)


def alert_of(problem: Problem) -> Alert:
    """Return a job's problem as an alert, with its cause as the detail."""
    cause = problem.cause or ""
    return Alert(
        problem.kind,
        problem.text,
        problem.check,
        {"en": translate("en", cause), "fr": translate("fr", cause)},
    )


def _is_restored_draft(snapshot: Snapshot) -> bool:
    is_draft = not (snapshot.is_submitted or snapshot.record.has(paths.SEAL))
    return is_draft and read_restored(snapshot.directory) is not None


def _is_late(snapshot: Snapshot) -> bool:
    """Tell whether a vote that was submitted in time should be open, and waits for a key, a seal or signatures."""
    state = snapshot.state
    if snapshot.stage.has_reached(ElectionStage.SCHEDULED) or state.hold or snapshot.restriction:
        return False
    return 0 < (state.submitted_at or state.sealed_at) < snapshot.plan.timetable.opens <= snapshot.now
