# SPDX-License-Identifier: GPL-3.0-or-later
"""An election's stage and its trustees' duties, as pure functions of `ElectionFacts`.

The agenda, a hosted election's status and the desk only project this stage. A new stage is a member of
`ElectionStage`, a row of `PROJECTIONS` and a line of `stage_of`.

BOX-18: The state of an election, what it waits for and its next command are determined by its folder alone, even
after an interruption.

Spec: BOX-18, RMT-17
"""

from __future__ import annotations

from collections.abc import Iterator
from enum import Enum
from typing import TYPE_CHECKING, Final, Literal, NamedTuple

from evote._core.protocol.paper_count import waits_for_paper
from evote.office.box.election_phase import Phase
from evote.office.ceremony.quorum_decryption_drill import position_of
from evote.office.count.decryption_shares import awaits_spare_share
from evote.storage.election.acts_awaiting_signatures import MINUTES, SEAL
from evote.storage.election.file_closure_markers import is_destruction_requested

if TYPE_CHECKING:
    from evote._core.record.key_share import ShareCheck
    from evote._core.record.sealed_election_data import PublicElection
    from evote.office.election_facts import ElectionFacts

SHARE_CHECK_SECONDS: Final = 2 * 24 * 3600  # before the opening: time to make a new key if a code is lost
_CLOCK_SKEW_SECONDS: Final = 3600  # a trustee's own clock dates their statement

ExchangeStage = Literal[
    "preparation", "key", "drill", "ready", "seal", "opening", "scheduled", "voting", "closing", "decryption", "tie",
    "minutes", "ended", "cancelled", "paper",
]  # fmt: skip
NextStep = Literal[
    "import_roll", "import_lists", "deal_keys", "drill", "draw", "seal", "sign", "open_vote", "vote", "amend",
    "close_vote", "start_count", "decrypt", "count", "remarks", "write_minutes", "verify", "continue_vote",
    "cancel_vote", "enter_paper",
]  # fmt: skip
Milestone = Literal[
    "roll", "order", "key", "contributions", "drill", "seal", "opening", "closing", "witnesses", "decryption", "end"
]  # fmt: skip
DutyStep = Literal["drill", "sign", "check", "decrypt", "destroy"]


class ElectionStage(Enum):
    """Where an election stands, on a server or not. Later releases may add stages: compare with `has_reached`.

    Attributes:
        PREPARATION: No key fits the draft.
        KEY: A server is making the key, or holds a key meeting.
        DRILL: The key awaits its test decryption.
        READY: The key is tested. Roll, candidates and drawings may still be missing; see `Agenda.waits`.
        SEAL: The draft is submitted to a server, or its seal is proposed.
        OPENING: The election is sealed.
        SCHEDULED: A quorum has signed the opening.
        VOTING: The vote is open.
        GRACE: The closing time has passed, and the closing is not yet proposed.
        CLOSING: The closing is proposed.
        PAPER: Instead of CLOSING, with paper votes; it lasts until the closing and the paper count are in force.
        CLOSING_UNFINISHED: The closing is in force, but its checkpoint is not yet published.
        WITNESSES: That checkpoint lacks cosignatures.
        SUMS: The ballots have yet to be added up.
        DECRYPTION: No quorum has decrypted, or its shares do not open a sum.
        TIE: Lots must be drawn.
        COUNT: The results have yet to be published.
        MINUTES: The minutes are proposed.
        ENDED: The log has ended.
        CANCELLED: The committee has cancelled the vote, at any stage from OPENING to DECRYPTION. There is no result.
    """

    PREPARATION = "preparation"
    KEY = "key"
    DRILL = "drill"
    READY = "ready"
    SEAL = "seal"
    OPENING = "opening"
    SCHEDULED = "scheduled"
    VOTING = "voting"
    GRACE = "grace"
    CLOSING = "closing"
    PAPER = "paper"
    CLOSING_UNFINISHED = "closing_unfinished"
    WITNESSES = "witnesses"
    SUMS = "sums"
    DECRYPTION = "decryption"
    TIE = "tie"
    COUNT = "count"
    MINUTES = "minutes"
    ENDED = "ended"
    CANCELLED = "cancelled"

    def has_reached(self, other: ElectionStage) -> bool:
        """Tell whether this stage is `other`, or comes after it."""
        stages = list(ElectionStage)
        return stages.index(self) >= stages.index(other)


class Projection(NamedTuple):
    """How a stage appears in `ExchangeStatus.stage`, `Agenda.step` and, as its last milestone, `Agenda.done`."""

    exchange: ExchangeStage
    step: NextStep
    milestone: Milestone


PROJECTIONS: Final = {
    ElectionStage.PREPARATION: Projection("preparation", "deal_keys", "order"),
    ElectionStage.KEY: Projection("key", "deal_keys", "order"),
    ElectionStage.DRILL: Projection("drill", "drill", "contributions"),
    ElectionStage.READY: Projection("ready", "seal", "drill"),
    ElectionStage.SEAL: Projection("seal", "seal", "drill"),
    ElectionStage.OPENING: Projection("opening", "open_vote", "seal"),
    ElectionStage.SCHEDULED: Projection("scheduled", "open_vote", "seal"),
    ElectionStage.VOTING: Projection("voting", "vote", "opening"),
    ElectionStage.GRACE: Projection("voting", "close_vote", "opening"),
    ElectionStage.CLOSING: Projection("closing", "close_vote", "opening"),
    ElectionStage.PAPER: Projection("paper", "enter_paper", "opening"),
    ElectionStage.CLOSING_UNFINISHED: Projection("closing", "close_vote", "opening"),
    ElectionStage.WITNESSES: Projection("closing", "close_vote", "closing"),
    ElectionStage.SUMS: Projection("closing", "start_count", "witnesses"),
    ElectionStage.DECRYPTION: Projection("decryption", "decrypt", "witnesses"),
    ElectionStage.TIE: Projection("tie", "draw", "witnesses"),
    ElectionStage.COUNT: Projection("decryption", "count", "witnesses"),
    ElectionStage.MINUTES: Projection("minutes", "count", "witnesses"),
    ElectionStage.ENDED: Projection("ended", "verify", "end"),
    ElectionStage.CANCELLED: Projection("cancelled", "verify", "seal"),
}
_STAGE_BY_PHASE: Final = {
    Phase.OPEN: ElectionStage.VOTING,
    Phase.GRACE: ElectionStage.GRACE,
    Phase.CLOSING: ElectionStage.CLOSING,
    Phase.CANCELLED: ElectionStage.CANCELLED,
}


def stage_of(facts: ElectionFacts) -> ElectionStage:
    """Return the stage that an election has reached."""
    if facts.phase == Phase.CLOSING and facts.has_paper_votes:
        return ElectionStage.PAPER
    if facts.phase in _STAGE_BY_PHASE:
        return _STAGE_BY_PHASE[facts.phase]
    if facts.phase in (Phase.CLOSED, Phase.TALLIED):
        return _stage_after_closing(facts)
    if not facts.is_sealed:
        return stage_of_draft(facts)
    return ElectionStage.SCHEDULED if facts.is_opened or facts.is_opening_signed else ElectionStage.OPENING


def stage_of_draft(facts: ElectionFacts) -> ElectionStage:
    """Return how far the draft is from being sealed, whatever seal is in force."""
    if facts.meeting:
        return ElectionStage.KEY
    if facts.draft_keys is None:
        is_server_dealing = facts.is_submitted and facts.is_server_held
        return ElectionStage.KEY if is_server_dealing else ElectionStage.PREPARATION
    if not facts.is_drilled:
        return ElectionStage.DRILL
    is_asked = facts.is_submitted if facts.is_hosted else facts.acts.has(SEAL)
    return ElectionStage.SEAL if is_asked else ElectionStage.READY


def _stage_after_closing(facts: ElectionFacts) -> ElectionStage:
    if not facts.has_closing_checkpoint:
        return ElectionStage.CLOSING_UNFINISHED
    if facts.is_ended:
        return ElectionStage.ENDED
    if facts.lacks_paper_count:
        return ElectionStage.PAPER
    if not facts.closing_witnesses.complete:
        return ElectionStage.WITNESSES
    return ElectionStage.MINUTES if facts.has_minutes else _stage_of_count(facts)


def _stage_of_count(facts: ElectionFacts) -> ElectionStage:
    if not facts.has_published_shares:
        # A trustee adds up the ballots anyway, so a copy does not wait for the office's sums.
        if not facts.has_sums and not facts.lacks_log_state:
            return ElectionStage.SUMS
        keys = facts.election.keys
        if keys.still_needed(facts.decrypted) or awaits_spare_share(facts.directory, keys, facts.decrypted):
            return ElectionStage.DECRYPTION
    return ElectionStage.TIE if facts.open_ties else ElectionStage.COUNT


def trustee_duties(facts: ElectionFacts, trustee: str) -> Iterator[tuple[DutyStep, str]]:
    """Yield each step for which a trustee's share is needed now, with the name of the act if it is to `sign`."""
    if facts.restriction == "read-only" or (facts.is_hosted and facts.has_destroyed(trustee)):
        return
    if is_destruction_requested(facts.directory):  # even if the vote was only abandoned (ARC-6)
        yield "destroy", ""
        return
    if _has_signed_cancellation(facts, trustee):
        return
    stage = stage_of(facts)
    if stage is ElectionStage.DRILL and _owes_drill(facts, trustee):
        yield "drill", ""
    yield from (("sign", name) for name in facts.pending_acts if _owes_signature(facts, trustee, name))
    if facts.restriction:
        return
    if stage is ElectionStage.SCHEDULED and _owes_share_check(facts, trustee):
        yield "check", ""
    if takes_decryptions(facts) and trustee not in facts.decrypted:
        yield "decrypt", ""
    if _may_destroy(facts, trustee):
        yield "destroy", ""


def awaits_sheets(facts: ElectionFacts) -> bool:
    """Tell whether a server asks its trustees to `print` the sheets of a paper vote, which needs no share (PAP-2)."""
    if stage_of(facts) is not ElectionStage.PAPER or facts.is_server_held or facts.restriction:
        return False
    return not (facts.paper_proposal or facts.sheets_fetched or is_destruction_requested(facts.directory))


def _has_signed_cancellation(facts: ElectionFacts, trustee: str) -> bool:
    """Tell whether a trustee has signed a cancellation that is not yet in force; nothing more is asked of them."""
    return facts.is_cancellation_proposed and trustee in facts.signatures(facts.next_amendment).act.signers


def takes_decryptions(facts: ElectionFacts) -> bool:
    """Tell whether the trustees are asked to decrypt.

    A server verifies each decryption as it arrives, so it asks for just a quorum. Elsewhere only the count verifies
    them, and every trustee is asked from the closing until their decryptions are published.
    """
    stage = stage_of(facts)
    if facts.is_hosted:
        return stage is ElectionStage.DECRYPTION and not is_destruction_requested(facts.directory)
    is_counted = facts.has_published_shares or stage.has_reached(ElectionStage.MINUTES)
    return stage.has_reached(ElectionStage.WITNESSES) and not is_counted


def _owes_drill(facts: ElectionFacts, trustee: str) -> bool:
    progress = facts.drill_progress
    return position_of(progress.keys, trustee) in (progress.without_contribution or progress.without_shares)


def _owes_signature(facts: ElectionFacts, trustee: str, name: str) -> bool:
    """On a server the minutes stay open after their quorum, so that every trustee can sign or object."""
    if facts.is_hosted and facts.has_paper_votes and _waits_for_paper(facts, name):
        return False
    signatures = facts.signatures(name)
    is_open = bool(signatures.need) or (facts.is_hosted and name == MINUTES)
    return is_open and trustee not in signatures.act.signers


def _waits_for_paper(facts: ElectionFacts, name: str) -> bool:
    is_proposed, is_confirmed = bool(facts.paper_proposal), facts.state.remarks_closed
    return waits_for_paper(facts.election.manifest, name, is_proposed=is_proposed, is_confirmed=is_confirmed)


def _owes_share_check(facts: ElectionFacts, trustee: str) -> bool:
    """Tell whether a hosted vote opens soon, and a trustee has not shown since then that their share opens (KEY-10).

    Nobody is asked who used their share for the drill and the seal within that time.
    """
    if not facts.is_hosted or facts.is_server_held:
        return False
    is_due = is_share_check_due(facts.election, facts.state.sealed_at, facts.now)
    return is_due and not is_share_checked(facts.election, facts.share_check(trustee))


def is_share_check_due(election: PublicElection, sealed_at: int, now: float) -> bool:
    """Tell whether the time for that check has come, in an election that was sealed before it."""
    return sealed_at < election.timetable.opens - SHARE_CHECK_SECONDS <= now


def is_share_checked(election: PublicElection, check: ShareCheck | None) -> bool:
    """Tell whether a trustee's last statement is recent enough."""
    since = election.timetable.opens - SHARE_CHECK_SECONDS
    return check is not None and check.election == election.id and check.time >= since - _CLOCK_SKEW_SECONDS


def _may_destroy(facts: ElectionFacts, trustee: str) -> bool:
    """On a server a remark can still change signed minutes, so shares are needed until the log has ended."""
    stage = stage_of(facts)
    if stage is ElectionStage.MINUTES and not facts.is_hosted and not facts.paper_proposal:
        if (
            facts.has_paper_votes and MINUTES in facts.pending_acts
        ):  # a correction may come until their quorum
            return facts.has_quorum(MINUTES)
        return MINUTES not in facts.pending_acts or not _owes_signature(facts, trustee, MINUTES)
    return stage.has_reached(ElectionStage.ENDED)
