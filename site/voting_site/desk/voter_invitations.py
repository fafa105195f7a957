# SPDX-License-Identifier: GPL-3.0-or-later
"""Emails each voter of a hosted election their voter ID and the vote's address, resuming after any interruption.

A line is appended to a journal after each message. A kill between the two repeats that one message, which does less
harm than a voter who is never invited.
"""

from __future__ import annotations

import hashlib
import os
import time
from collections.abc import Callable
from dataclasses import dataclass
from itertools import takewhile
from typing import Final

from django.core.mail import EmailMessage
from django.utils.translation import gettext as _

from evote.storage import is_file, try_lock
from voting_site.accounts.messaging import FAILED, SENT, UNKNOWN, mail_now, with_signature
from voting_site.desk import voter_import
from voting_site.desk.election_folders import DeskElection, desk_file, read_json
from voting_site.desk.election_stage_and_next_step import ElectionStatus
from voting_site.time_formatting import in_language
from voting_site.votes import Vote

JOURNAL_FILE: Final = "invitations.log"
PAUSE_SECONDS: Final = 600
FAILURES_BEFORE_PAUSE: Final = 5
"""After this many failures in a row, the mail server is taken to be down, and is left alone for a while."""
_RETRY: Final = "retry"
Account = dict[str, str]


@dataclass(frozen=True)
class Invitations:
    """Where the invitations of an election stand.

    Attributes:
        sent: How many the mail server has accepted.
        failed: The names of the voters whose message it did not accept.
        unknown: The names of those for whose message it gave no answer.
        due: Journal key -> voter id and account, for those not tried yet.
        without_address: How many voters need a letter.
        paused: Whether sending waits because the last messages all failed.
    """

    sent: int
    failed: list[str]
    unknown: list[str]
    due: dict[str, tuple[str, Account]]
    without_address: int
    paused: bool

    @property
    def total(self) -> int:
        """How many voters have an email address."""
        return self.sent + len(self.failed) + len(self.unknown) + len(self.due)


def read_invitations(desk_election: DeskElection) -> Invitations:
    """Return where the invitations of a sealed election stand."""
    accounts, election = voter_import.accounts_of(desk_election), desk_election.office.election
    hours = election.manifest.timetable
    journal, paused = _read_journal(desk_election)
    earlier = read_json(desk_file(f"invited-{election.id.hex()[:12]}.json")) or {}  # by an earlier release
    sent_earlier = set(earlier.get("sent", ()))
    sent, due = 0, {}
    failed: list[str] = []
    unknown: list[str] = []
    for voter, account in accounts.items():
        # A resealing invites again only those whose message would say something else.
        content = f"{account['identifier']} {hours.opens} {hours.closes}"
        key = hashlib.sha256(content.encode()).hexdigest()[:24]
        if not account["email"]:
            continue
        if journal.get(key) == SENT or voter in sent_earlier:
            sent += 1
        elif key in journal:
            name = f"{account['first_name']} {account['last_name']}".strip()
            (unknown if journal[key] == UNKNOWN else failed).append(name)
        else:
            due[key] = voter, account
    without = sum(not account["email"] for account in accounts.values())
    return Invitations(sent, failed, unknown, due, without, paused and bool(due))


def _read_journal(desk_election: DeskElection) -> tuple[dict[str, str], bool]:
    """Return the outcome of each message tried, and whether sending pauses because the last ones all failed."""
    file = desk_election.desk_path(JOURNAL_FILE)
    lines = file.read_text(encoding="ascii", errors="replace").splitlines() if is_file(file) else []
    entries = [words for words in map(str.split, lines) if len(words) == 3 and words[2].isdecimal()]
    outcomes: dict[str, str] = {}
    for outcome, key, _time in entries:
        if outcome == _RETRY:
            outcomes = {key: outcome for key, outcome in outcomes.items() if outcome == SENT}
        else:
            outcomes[key] = outcome
    failures = list(takewhile(lambda words: words[0] in (FAILED, UNKNOWN), reversed(entries)))
    paused = len(failures) >= FAILURES_BEFORE_PAUSE and 0 <= time.time() - int(failures[0][2]) < PAUSE_SECONDS
    return outcomes, paused


def _append(desk_election: DeskElection, outcome: str, key: str) -> None:
    """Add a line to the journal. It begins with the line feed, so that one cut short by a crash spoils no other."""
    flags = os.O_WRONLY | os.O_APPEND | os.O_CREAT
    with os.fdopen(
        os.open(desk_election.desk_path(JOURNAL_FILE), flags, 0o600), "w", encoding="ascii"
    ) as file:
        file.write(f"\n{outcome} {key} {int(time.time())}")
        file.flush()
        os.fsync(file.fileno())


def retry_failed(desk_election: DeskElection) -> None:
    """Make the invitations that failed, or may have, due again, and end any pause."""
    _append(desk_election, _RETRY, "-")


def send_due(status: ElectionStatus, vote: Vote, may_continue: Callable[[], bool]) -> bool:
    """Send the invitations that are due, unless another worker is doing so; return whether none is left."""
    desk_election = status.desk_election
    with try_lock(desk_election.desk_path("inviting.lock")) as free:
        if not free or _read_journal(desk_election)[1]:  # during a pause, the roll is not read at every tick
            return False
        table, failures = voter_import.imported_table(desk_election), 0
        invitations = read_invitations(desk_election)
        # Messages that were sent, and no longer count, were for another sealing.
        is_update = list(_read_journal(desk_election)[0].values()).count(SENT) > invitations.sent
        for key, (voter, account) in invitations.due.items():
            if failures >= FAILURES_BEFORE_PAUSE or not may_continue():
                return False
            number = voter if table and table.numbered else ""
            outcome = mail_now(_invitation(status, vote, account, number, is_update=is_update))
            _append(desk_election, outcome, key)
            failures = 0 if outcome == SENT else failures + 1
    return True


def _invitation(
    status: ElectionStatus, vote: Vote, account: Account, number: str, *, is_update: bool
) -> EmailMessage:
    """Build a voter's invitation. `number` is given only if the desk assigned it, since they cannot know it."""
    name = in_language(vote.number_name) or _("RPPS or Ordre number")
    lines = [
        status.election.event,
        *(
            [_("The election has changed: check its hours. This message replaces any earlier one.")]
            * is_update
        ),
        _("You can vote from %(opens)s to %(closes)s (%(zone)s), at %(address)s")
        % (status.hours | {"address": vote.url}),
        _("Your voter ID is %(identifier)s.") % account,
        (
            _("%(name)s: %(number)s")
            if number
            else _("To sign in, you will also need to fill in the field “%(name)s”.")
        )
        % {"name": name, "number": number},
    ]
    subject = _("Your voter ID: %(event)s") % {"event": status.election.event}
    return EmailMessage(subject, with_signature("\n\n".join(lines)), to=[account["email"]])
