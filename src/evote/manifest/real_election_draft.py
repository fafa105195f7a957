# SPDX-License-Identifier: GPL-3.0-or-later
"""The draft of a real election, with safe defaults.

Spec: MAN
"""

from __future__ import annotations

from evote.errors import verify_type
from evote.manifest.contests import AnyContest, Contest, QuestionContest, with_unique_contest_ids
from evote.manifest.model import Draft, Timetable
from evote.manifest.trustee_threshold_policy import KeyPolicy
from evote.manifest.validation import verify_election


def real_draft(
    *contests: AnyContest, title: str, origin: str, opens: int, closes: int, policy: KeyPolicy
) -> Draft:
    """Return an election in mode REAL, with a key of 3072 bits; no sum of fewer than ten ballots is decrypted.

    Two or more lists that compete for seats need a drawing of their order before the election is sealed (MAN-14).
    Where different titles gave contests one id, the later ones are numbered: read the ids from `contests`.

    Args:
        origin: The election's unique name, such as "vote.example.org/budget-2027".
        opens: In POSIX seconds.
        closes: Likewise; no trustee decrypts earlier.
        policy: The trustees, and how many of them must sign and decrypt.

    Raises:
        ParameterError: The draft breaks a rule (MAN).
        EncodingError: A value is out of its range (ENC-5).
    """
    for contest in contests:
        verify_type("contests", contest, Contest, QuestionContest)
    timetable = Timetable.make(opens=opens, closes=closes)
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
