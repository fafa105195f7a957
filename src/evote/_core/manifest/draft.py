# SPDX-License-Identifier: GPL-3.0-or-later
"""`Draft`: an election's definition while it can be edited."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any, ClassVar, Literal, Self, TypedDict, Unpack

from evote._core.manifest.contests import AnyContest
from evote._core.manifest.counting_plan import CountingPlan
from evote._core.manifest.model import (
    Election,
    Mode,
    Witness,
    section_ids,
)
from evote._core.manifest.regime import RegimeId
from evote._core.manifest.timetable import PaperVoting, Publication, Timetable
from evote._core.manifest.trustee_threshold_policy import KeyPolicy


class _DraftFields(TypedDict, total=False):
    mode: Mode
    parameters: str
    origin: str
    event: str
    title: str
    languages: Sequence[Literal["fr", "en"]]
    timetable: Timetable
    publication: Publication
    eligibility: Literal["register", "letters"]
    contests: Sequence[AnyContest]
    policy: KeyPolicy
    counting: CountingPlan
    witnesses: Sequence[Witness]
    witness_quorum: int
    proxy_limit: int | None
    issuer: str | None
    checking_minutes: int | None
    early_closing: bool | None
    sign_in: Literal["link"] | None
    ballot_audit: bool | None
    paper: PaperVoting | None
    shuffled_names: bool | None
    regime: RegimeId | None
    round: int | None


class Draft(Election):
    """An election's definition while it can still be edited, before it is sealed as a `Manifest`."""

    _is_made_from_forms: ClassVar[bool] = True

    type: Literal["evote/draft"] = "evote/draft"
    version: Literal[1, 2] = 2  # version 1 numbered the candidates who had no age (MAN-30)

    if TYPE_CHECKING:

        @classmethod
        def make(cls, **fields: Unpack[_DraftFields]) -> Self: ...  # type: ignore[override]
        def replace(self, **changes: Unpack[_DraftFields]) -> Self: ...  # type: ignore[override]

    @classmethod
    def usual(cls, fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Return a draft election's defaults: test mode, no witnesses, and one counting unit per contest.

        A total is decrypted only if it has at least ten ballots.
        """
        given = fields.get("contests")
        if not isinstance(given, Sequence):
            given = ()
        units = [
            {"id": contest.id, "contest": contest.id, "sections": section_ids(contest), "merge_into": ""}
            for contest in given
            if isinstance(contest, AnyContest)
        ]
        return {
            "mode": "TEST",
            "parameters": "evote-3072",
            "event": fields.get("title"),
            "languages": ("fr", "en"),
            "eligibility": "register",
            "publication": {"times": (), "audience": "bureau", "delay": 600},
            "counting": {"minimum": 10, "units": units},
            "witnesses": (),
            "witness_quorum": 0,
        }

    @classmethod
    def _converted(cls, fields: Mapping[str, Any], /) -> dict[str, Any]:
        # An option that was not chosen has one encoding: it is left out.
        off_by_default = ("early_closing", "shuffled_names", "sign_in", "checking_minutes", "proxy_limit")
        unchosen = [name for name in off_by_default if not fields.get(name)]
        if fields.get("ballot_audit") is True:
            unchosen.append("ballot_audit")
        return dict.fromkeys(unchosen)
