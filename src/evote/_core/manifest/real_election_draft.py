# SPDX-License-Identifier: GPL-3.0-or-later
"""The draft of a real election, with safe defaults.

Spec: MAN
"""

from __future__ import annotations

import re
from datetime import datetime, timedelta

from evote._core.encoding.times import posix_seconds
from evote._core.manifest import form_values
from evote._core.manifest.contests import AnyContest, Contest, QuestionContest, with_unique_contest_ids
from evote._core.manifest.draft import Draft
from evote._core.manifest.lot_drawing_model import ORIGIN_PATTERN
from evote._core.manifest.timetable import MAX_GRACE, Timetable
from evote._core.manifest.trustee_threshold_policy import KeyPolicy, has_disjoint_quorums, verify_policy
from evote._core.manifest.validation import verify_election
from evote._core.manifest.voter_anonymity_check import FEW
from evote.errors import ParameterError, about_argument, verify_type
from evote.notices import notice
from evote.phrases import Phrase

_MAX_MINIMUM = 1_000_000


def real_draft(
    *contests: AnyContest,
    title: str,
    origin: str,
    opens: datetime | int,
    closes: datetime | int,
    policy: KeyPolicy,
    grace: timedelta | None = None,
    minimum: int = 10,
) -> Draft:
    """Return an election in mode REAL, with a key of 3072 bits; no sum of fewer than `minimum` ballots is decrypted.

    Two or more lists that compete for seats need a drawing of their order before the election is sealed (MAN-14).
    Where different titles gave contests one id, the later ones are numbered: read the ids from `contests`.

    Args:
        origin: The election's unique name, such as "vote.example.org/budget-2027". It is written in small
            letters, without `https://`, and with a dot for each underscore or colon. A notice says if that changed it.
        opens: A datetime with a time zone, or POSIX seconds.
        closes: Likewise; no trustee decrypts earlier.
        policy: The trustees, and how many of them must sign and decrypt.
        grace: How long those who are voting at the closing time have to finish: at most 30 minutes, by default none.
        minimum: At least 5. A contest with fewer ballots has no result, for good, and one with fewer electors cannot be
            sealed. A contest with `accept_small` is counted even if it has one ballot, which shows that vote.

    Raises:
        ParameterError: A value is out of its range, or the draft breaks a rule (MAN). Its `argument` says which.
    """
    for contest in contests:
        verify_type("contests", contest, Contest, QuestionContest)
    timetable = _timetable(
        posix_seconds("opens", opens), posix_seconds("closes", closes), grace or timedelta()
    )
    draft = Draft.make(
        mode="REAL",
        title=form_values.text("title", title),
        origin=_origin(origin),
        timetable=timetable,
        contests=with_unique_contest_ids(contests),
        policy=policy,
    )
    with about_argument("minimum"):
        if type(minimum) is not int or not FEW <= minimum <= _MAX_MINIMUM:
            raise ParameterError(
                "The minimum must be a whole number from {few} to {most:,}. To publish a result however few people "
                "vote, set the contest's accept_small.",
                few=FEW,
                most=_MAX_MINIMUM,
                check="WGT-8",
            )
        draft = draft.replace(counting=draft.counting.replace(minimum=minimum))
    with about_argument("policy"):
        _verify_policy(draft.policy)
    with about_argument("contests"):  # everything else has been checked
        verify_election(draft)
    return draft


def _origin(given: str) -> str:
    # Dots, since a vote's name has none: `a_b` and `a-b` stay apart.
    origin = re.sub("[_:]", ".", re.sub("^https?://", "", form_values.text("origin", given).strip().lower()))
    if not re.fullmatch(ORIGIN_PATTERN, origin):
        reason = Phrase(
            "Use at most 200 letters without accents, digits, dots, hyphens and slashes, "
            "and begin with a letter or digit."
        )
        raise form_values.invalid("origin", reason)
    if origin != given:
        notice("The origin {given!r} will be sealed as {origin}.", given=given, origin=origin)
    return origin


def _verify_policy(policy: KeyPolicy) -> None:
    if (
        has_disjoint_quorums(policy) and not policy.accept_disjoint_quorums
    ):  # the usual advice is about a file
        raise ParameterError(
            "The threshold must be more than half of the trustees.", check="MAN-9", subject="policy"
        )
    verify_policy(policy)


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
