# SPDX-License-Identifier: GPL-3.0-or-later
"""The draft of a real election, with safe defaults.

Spec: MAN
"""

from __future__ import annotations

from datetime import datetime, timedelta

from evote.encoding.times import posix_seconds
from evote.errors import ParameterError, verify_type
from evote.manifest.contests import AnyContest, Contest, QuestionContest, with_unique_contest_ids
from evote.manifest.model import MAX_GRACE, Draft, Timetable
from evote.manifest.trustee_threshold_policy import KeyPolicy
from evote.manifest.validation import verify_election


def real_draft(
    *contests: AnyContest,
    title: str,
    origin: str,
    opens: datetime | int,
    closes: datetime | int,
    policy: KeyPolicy,
    grace: timedelta | None = None,
) -> Draft:
    """Return an election in mode REAL, with a key of 3072 bits; no sum of fewer than ten ballots is decrypted.

    Two or more lists that compete for seats need a drawing of their order before the election is sealed (MAN-14).
    Where different titles gave contests one id, the later ones are numbered: read the ids from `contests`.

    Args:
        origin: The election's unique name, such as "vote.example.org/budget-2027".
        opens: A datetime with a time zone, or POSIX seconds.
        closes: Likewise; no trustee decrypts earlier.
        policy: The trustees, and how many of them must sign and decrypt.
        grace: How long those who are voting at the closing time have to finish: at most 30 minutes, by default none.

    Raises:
        ParameterError: The draft breaks a rule (MAN).
        EncodingError: A value is out of its range (ENC-5).
    """
    for contest in contests:
        verify_type("contests", contest, Contest, QuestionContest)
    timetable = _timetable(
        posix_seconds("opens", opens), posix_seconds("closes", closes), grace or timedelta()
    )
    draft = Draft.make(
        mode="REAL",
        title=title,
        origin=origin,
        timetable=timetable,
        contests=with_unique_contest_ids(contests),
        policy=policy,
    )
    verify_election(draft)
    return draft


def _timetable(opens: int, closes: int, grace: timedelta) -> Timetable:
    if closes <= opens:
        raise ParameterError(
            "The vote must close after it opens.", argument="closes", check="MAN-2", subject="timetable"
        )
    verify_type("grace", grace, timedelta)  # a number could mean minutes or seconds
    if not 0 <= grace.total_seconds() <= MAX_GRACE:
        raise ParameterError(
            "The grace period must last from 0 to 30 minutes.",
            argument="grace",
            check="MAN-2",
            subject="timetable",
        )
    return Timetable.make(opens=opens, closes=closes, grace_ends=closes + int(grace.total_seconds()))
