# SPDX-License-Identifier: GPL-3.0-or-later
"""What the organiser and the trustees of a vote must be told.

Spec: RMT-15
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Final, Literal

from evote._core.protocol.gap_answers import Gap
from evote._core.record.amendments import Amendment, SoftwareChange
from evote.errors import EvoteError
from evote.office.archive.hold import read_hold
from evote.office.count.tie_break_drawing_lookup import tie_subjects
from evote.office.remote.gaps import present_gap
from evote.office.remote.saved_problems import JobProblems, Problem
from evote.office.remote.snapshot import RemoteDuty, Snapshot
from evote.office.remote.status import ExchangeStatus
from evote.phrases import Joined, Phrase
from evote.software import software
from evote.storage.election.file_closure_markers import is_destruction_requested
from evote.storage.election.restore_marker import read_restored
from evote.storage.file_location_type import Location
from evote.web._hosting.problems import exchange_alerts
from evote.web._hosting.repeated_requests import ASKED_AGAIN, may_have_lost_work, request_key
from evote.web._hosting.result_publishing import is_published

ROOT_CAUSES: Final = frozenset({"damaged", "unavailable", "disk", "pooler", "missing", "replaced"})
"""The kinds of problem that make steps and jobs fail. Those failures are then no news."""
_DAY: Final = 86_400
_DUTIES: Final = {
    "join": Phrase("The key meeting is open. Open your link to join it."),
    "drill": Phrase("The key must be tested. Open your link to take part."),
    "sign": Phrase("Your signature is awaited. Open your link to read and sign."),
    "check": Phrase("The vote opens soon. Open your link to check that your share still works."),
    "decrypt": Phrase("The vote is closed. Open your link to take part in the count."),
    "end": Phrase("The minutes are signed. Open your link to end the election."),
    "destroy": Phrase("The file is closed. Open your link to destroy your share."),
    "print": Phrase("Online voting is over. Open your link to print the sheets for the paper vote."),
}
_ACTS: Final = {
    "seal": Phrase("The vote is ready. Open your link to read it, and sign its seal."),
    "open": Phrase("The vote is sealed. Open your link to sign its opening."),
    "amend": Phrase(
        "The organiser has taken a decision, which has no effect without the trustees' signatures. Open your link "
        "soon, to read it and sign it if you agree."
    ),
    "close": Phrase("Voting is over. Open your link to sign the closing."),
    "minutes": Phrase("The result is ready. Open your link to read the minutes, and sign them."),
}


@dataclass(frozen=True, slots=True)
class Notification:
    """Something that `Elections` asks your site to pass on. It holds no token and no secret.

    A condition is told once while it lasts, and at most once an hour if it comes back. A `gap` is told again each day.
    A notification for voters has one recipient. Everybody on the roll gets theirs, so that it does not show who has
    voted, except for reminders, proxies and proofs. An extension is not announced. These kinds need explaining:

    - `tie`: lots must be drawn, also when a drawing has led to another tie.
    - `link`: a key meeting is open, and a trustee has no token. One that you have revoked is not asked for again.
      Staff can ask for a new one at any stage, which comes once every other trustee has had `link-replaced`.
    - `removed`: the submitted draft no longer names this trustee.
    - `destroy`: the file is closed, and there is no hold, so this trustee should destroy their share.
    - `loss`: ballots may be lost, as the vote has found, or as the organiser has stated after a restore or a gap.
    - `proxy-recorded`, `proxy-revoked`: from the sealing to the end of voting, a proxy differs from what was
      announced. The giver and the holder each get their own.
    - `proof-of-voting`: at most hourly for each voter and contest. It holds no reference and no tracking code.
    - `invitation`, `reminder`, `result-for-voters`: only after `Vote.invite`, `remind` or `announce_result`. Keep no
      record of a reminder, since it shows who had not voted.

    Attributes:
        id: The same if it is repeated, which happens only after an exception, a hang, a crash or a restore.
        vote: The vote's name.
        kind: For the organiser, `result`, `tie`, or the kind of an `Alert`. For trustees, `link` (add a link
            from `Vote.issue_token` to the text), `link-replaced`, `removed`, or the step of a `RemoteDuty`. For voters,
            `invitation`, `reminder`, `result-for-voters`, `loss`, `early-closing`, `cancelled`, `abandoned`,
            `proxy-recorded`, `proxy-revoked`, or `proof-of-voting`: one voter has asked for it by email. Send its text
            unchanged, since a signed note is in it, and keep no record of it, since it shows who has voted and when.
            If that voter has no address, return without raising. Later releases may add kinds.
        audience: Whom it is for.
        recipients: The ids of those trustees or voters, as in the key policy or on the roll; empty for the organiser.
        text: Plain text that names the vote.
        accounts: The same people by your own ids, as text. For a trustee, that is the id that you gave to
            `KeyPolicy.of`, such as `j.smith`, which the policy holds as `j-smith`.
        language: The code of the language of `text` and `subject`: the one from `language_of`, or else the first of
            the `languages`. The organiser and the trustees get English or French.
        subject: One line that names the vote, for an email.
    """

    id: str
    vote: str
    kind: str
    audience: Literal["organiser", "trustees", "voters"]
    recipients: tuple[str, ...]
    text: str
    accounts: tuple[str, ...] = ()
    language: str = "en"
    subject: str = ""


@dataclass(frozen=True)
class Message:
    """What a host is asked to deliver. The other fields are as in `Notification`.

    Attributes:
        key: Tells it from the vote's other messages. It is saved, so it should name no voter.
        is_event: Whether it happens only once. Anything else is a state, which is told again if it ends and comes back.
        cause: Of a failure. Failures with one cause are told once.
        accounts: Given only for people whom the vote no longer knows by their `recipients`.
        gap: As for `Alert`.
        after: The keys of the messages that must be delivered first.
        wording: For voters, in place of `text`: returns the subject and the whole text, in the active language.
    """

    key: str
    kind: str
    text: Phrase
    audience: Literal["organiser", "trustees", "voters"] = "organiser"
    recipients: tuple[str, ...] = ()
    is_event: bool = False
    cause: str = ""
    accounts: tuple[str, ...] = ()
    gap: str = ""
    wording: Callable[[], tuple[str, str]] | None = None
    after: tuple[str, ...] = ()


UNDELIVERED: Final = Problem(
    "delivery", Phrase("A message about this vote could not be sent. The server keeps trying.")
)
TIE: Final = Phrase("The count ended in a tie. Lots must be drawn.")
RESULT: Final = Message(
    "result", "result", Phrase("The results and the minutes are published."), is_event=True
)


def problem_messages(by_job: Mapping[str, JobProblems]) -> Iterator[Message]:
    """Yield what the jobs have found, and why they fail. It reads no file."""
    for job, known in by_job.items():
        for problem in known.found:
            yield Message(f"problem {problem.kind}", problem.kind, problem.text)
        if (failure := known.failure) and failure.kind != "delivery":
            yield Message(f"job {job}", failure.kind, failure.text, cause=str(failure.cause))


def is_explained(message: Message, by: Message) -> bool:
    """Tell whether a message is about a failure that another one accounts for."""
    return bool(message.cause) and (by.kind in ROOT_CAUSES or by.cause == message.cause)


CLOSING_LAPSE: Final = Message(
    "lapsed closing",
    "lapsed",
    Phrase("The early closing did not take effect in time. The vote is still open."),
)


def alert_messages(folder: Location, status: ExchangeStatus, now: float) -> Iterator[Message]:
    """Yield the alerts of a vote's `Exchange`, an early closing that has lapsed, and a tie."""
    if status.abandoned:  # the organiser has given up on what was wrong
        return
    for alert in exchange_alerts(status):
        key = f"{alert.kind} {alert.check}"
        if alert.kind == status.restriction and (restored := read_restored(folder)):
            key = f"restricted {restored.backup_time}"  # a backup may remember the message about an earlier restore
        if alert.kind == "gap" and (gap := present_gap(Snapshot(folder, now))):
            if gap.id:  # or else the pass that stores it is still to come
                yield gap_message(gap, now)
            continue
        if alert.kind == "gap":
            key = f"gap {int(now) // _DAY}"
        if alert.kind == "lapsed" and (lapse := Snapshot(folder, now).state.lapse):
            key = f"lapsed {lapse.what}"
        if not (alert.kind == "software" and status.server_held and _is_being_accepted(folder, now)):
            yield Message(key, alert.kind, alert.text, cause=alert.detail())
    if status.closing_lapsed and not status.restriction:
        yield CLOSING_LAPSE
    if status.stage == "tie":
        # One drawing may lead to another tie. Drawn ones still count, so only a new tie changes the key.
        called = len(tie_subjects(folder, Snapshot(folder, now).election))
        yield tie_message("tie" if called == 1 else f"tie {called}")


def gap_message(gap: Gap, now: float) -> Message:
    """Return the message about a gap. Its key is new each day, so that it is repeated."""
    return Message(f"gap {gap.id} {int(now - gap.until) // _DAY}", "gap", gap.describe(), gap=gap.id)


def tie_message(key: str) -> Message:
    """Return the request to draw lots."""
    return Message(key, "tie", TIE)


def duty_text(duty: RemoteDuty) -> Phrase:
    """Return what a participant is told of a duty."""
    return _ACTS.get(duty.act.partition("-")[0], _DUTIES[duty.step])


def _is_being_accepted(folder: Location, now: float) -> bool:
    """Tell whether the server is about to accept the installed software, or has just done so.

    The job that signs runs beside this one, and notes the difference a moment before it removes it.
    """
    before = Snapshot(folder, now)
    with suppress(EvoteError, OSError):  # no amendment is pending
        change = before.acts.read(before.next_amendment, Amendment).change
        if isinstance(change, SoftwareChange) and change.software == software():
            return True
    return Snapshot(folder, now).election.software == software()


def trustee_messages(folder: Location, status: ExchangeStatus, now: float) -> Iterator[Message]:
    """Yield a message for each thing that a trustee or an observer is asked to do."""
    snapshot = Snapshot(folder, now)
    for person in status.participants:
        for duty in status.duties[person.id]:
            if duty.step == "destroy":
                # From the end of the vote a trustee may destroy their share, but it is needed while appeals are open.
                if is_destruction_requested(folder) and not read_hold(folder):
                    key = request_key(folder, f"closed {person.id}")
                    yield Message(key, duty.step, _DUTIES[duty.step], "trustees", (person.id,))
                continue
            if status.abandoned:
                continue
            # A new proposal may have the name of the one that it replaces, and a new meeting the same people.
            occasion = status.attempt if duty.step == "join" else ""
            if duty.act in snapshot.pending_acts:
                occasion = hashlib.sha256(snapshot.signatures(duty.act).act.signed_bytes()).hexdigest()[:16]
            key = request_key(folder, f"duty {person.id} {duty.step} {occasion}")
            text = duty_text(duty)
            if may_have_lost_work(folder):
                text = Joined(" ", (text, ASKED_AGAIN))
            yield Message(key, duty.step, text, "trustees", (person.id,))


def result_messages(folder: Path) -> Iterator[Message]:
    """Yield the message that the result is ready, if it is."""
    if is_published(folder):
        yield RESULT
