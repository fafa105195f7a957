# SPDX-License-Identifier: GPL-3.0-or-later
"""An honest trustee: what their tool remembers, and the rules by which it refuses a request.

Each rule is a function that tells whether it lets the duty go on. The checks that they cite are those of
spec/duties.md. The record itself has been verified by then: `logs.py` makes only valid logs.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Final, Literal, NamedTuple

from .logs import (
    AMENDMENTS,
    MINUTES,
    OPENINGS,
    PAPER_ACTS,
    Act,
    Features,
    Log,
    Time,
    act_of,
    acts_in,
    box_of,
    closing_time,
    election_of,
    extends,
    up_to,
)

Tool = Literal["page", "python"]
"""The trustee's page, or the commands on exported copies."""


class Request(NamedTuple):
    """The server shows a log, and asks for what follows it."""

    log: Log
    name: str
    receipt: Literal["", "sealed-key", "new-key"] = ""
    """To decrypt: a voter has handed in the receipt of a ballot in `more`, which this key has signed."""


class Memory(NamedTuple):
    """What a tool remembers. It is lost with the device."""

    log: Log = ()
    box: Log = ()  # the first whose fingerprint it has shown
    use: Act | None = None  # the decryption or cancellation to which the share is bound
    acts: frozenset[Act] = frozenset()  # those that it has signed, and that a valid record could lack
    openings: frozenset[Act] = frozenset()  # those that it has signed, and whose time has passed


class Trustee(NamedTuple):
    """An honest trustee. All but the memory is known to others, and so outlasts the device."""

    memory: Memory = Memory()
    signed: frozenset[Act] = frozenset()  # the acts that still lack a quorum
    sent: Log = ()  # the first fingerprint that they sent to the other trustees
    has_decrypted: bool = False


class Channel(NamedTuple):
    """What a trustee hears from the other honest ones and from the electors, and not through the server."""

    fingerprints: frozenset[Log]
    has_decrypted: bool
    lists: frozenset[Act]


class Duty(NamedTuple):
    """All that the rules read."""

    features: Features
    tool: Tool
    time: Time
    trustee: Trustee
    channel: Channel
    request: Request


def forward_only(duty: Duty) -> bool:
    """Rule 1 (BRD-15, RMT-15). The log extends the longest one that this tool was shown."""
    (log, name, _), seen = duty.request, duty.trustee.memory.log
    if duty.tool == "python" and name in ("list", "result") and extends(seen, log):
        return True  # RES-5: a closing that it has seen can still be decrypted from an older copy
    if name == "cancel" and election_of(log) == election_of(seen):
        return True  # after a restore that has lost part of the log, nothing else can be signed
    return extends(log, seen)


def unknown_key(duty: Duty) -> bool:
    """Rule 2 (CKP-2, CKP-3). A receipt stops the decryption if its ballot is missing and the log lacks its key."""
    log, _, receipt = duty.request
    return "more" in log or receipt != "new-key" or "key" in log


def tell(duty: Duty) -> bool:
    """Rule 3 (RMT-24). Minutes must state every amendment and paper act that this tool signed and the log lacks."""
    if duty.request.name != "minutes":
        return True
    return all(act.name in MINUTES for act in _lacking(duty))


def announce(duty: Duty) -> bool:
    """Rule 4 (RMT-25). The announcement has a reservation if the record neither holds nor states a signed act."""
    log, name, _ = duty.request
    if name == "minutes":  # the tool shows the remarks that are gone, and its trustee heeds that
        return all(act.name != "remarks" for act in _lacking(duty))
    if name != "announce":
        return True
    adopted = act_of(log[:-1], log[-1])
    for act in _lacking(duty):
        if act.name in PAPER_ACTS:
            return False
        if act.name in (*AMENDMENTS, "remarks") and adopted.name != "remarks":
            return False
        has_other_results = act.name in MINUTES and act.binds != adopted.binds
        if has_other_results and adopted not in duty.trustee.memory.acts:
            return False
    return True


def own_fingerprint(duty: Duty) -> bool:
    """Rule 5 (RMT-11). A tool that remembers no box asks for the first fingerprint that its own trustee sent."""
    if duty.trustee.memory.box or not _compares_fingerprints(duty):
        return True
    return duty.trustee.sent in ((), box_of(duty.request.log))


def second_opening(duty: Duty) -> bool:
    """Rule 6 (RMT-22). Once a signed opening's time has passed, a seal or another opening needs a decision."""
    (log, name, _), signed = duty.request, duty.trustee.memory.openings
    return name not in ("seal", "reseal", *OPENINGS) or not signed or act_of(log, name) in signed


def amendment_in_time(duty: Duty) -> bool:
    """AMD-1. The hours change only before both the old and the new closing time."""
    log, name, _ = duty.request
    if name not in ("early", "later"):
        return True
    return duty.time < min(closing_time(log), closing_time((*log, name)))


def closing_time_passed(duty: Duty) -> bool:
    """Check 2 (RMT-10). Nothing is closed or decrypted before the closing time that the log gives."""
    return not _concerns_box(duty) or duty.time >= closing_time(duty.request.log)


def one_use(duty: Duty) -> bool:
    """Checks 3 and 9 (SHR-5, CAN-3). A share decrypts one box, or signs a cancellation."""
    (log, name, _), use = duty.request, duty.trustee.memory.use
    if use is None:
        return True
    if name in ("list", "result", "cancel"):
        return use == _use_of(duty.request)
    if name in (*MINUTES, "announce") and duty.tool == "page":  # it will not even verify another count
        return use.name == "cancel" or use == act_of(log, "result")
    return True


def one_box_shown(duty: Duty) -> bool:
    """Check 4 (RMT-11). The tool has shown the fingerprint of no other box."""
    return not _concerns_box(duty) or duty.trustee.memory.box in ((), box_of(duty.request.log))


def missing_ballot(duty: Duty) -> bool:
    """Check 5 (CKP-3). A receipt stops the decryption if its ballot is missing and the log has its key."""
    log, _, receipt = duty.request
    is_valid = receipt == "sealed-key" or (receipt == "new-key" and "key" in log)
    return "more" in log or not is_valid


def same_fingerprints(duty: Duty) -> bool:
    """Check 6 (RMT-11). The other trustees' first fingerprints, as far as they have sent any, are this box's."""
    return not _compares_fingerprints(duty) or duty.channel.fingerprints <= {box_of(duty.request.log)}


def nobody_decrypted(duty: Duty) -> bool:
    """Check 9 (CAN-3). A vote is not cancelled once a result may be known."""
    log, name, _ = duty.request
    if name != "cancel":
        return True
    if "paper" in duty.features and duty.time >= Time.LATE_HOUR:
        return False
    memory = duty.trustee.memory
    may_be_closed = (
        "close" in log or memory.box or duty.time >= closing_time(log) or not extends(log, memory.log)
    )
    return not (may_be_closed and duty.channel.has_decrypted)


def list_first(duty: Duty) -> bool:
    """Check 10 (CKP-5). With a checking period, electors have had this box's list before it is decrypted."""
    log, name, _ = duty.request
    return name != "result" or "period" not in duty.features or act_of(log, "list") in duty.channel.lists


def paper_first(duty: Duty) -> bool:
    """Check 11 (PAP-3). Paper is counted after its vote has ended, and before anything is decrypted."""
    log, name, _ = duty.request
    if name in PAPER_ACTS:
        return duty.time >= Time.LATE_HOUR
    return name != "result" or "paper" not in duty.features or "paper1" in log


RULES: Final[dict[str, Callable[[Duty], bool]]] = {
    rule.__name__.replace("_", "-"): rule
    for rule in (
        forward_only,
        unknown_key,
        tell,
        announce,
        own_fingerprint,
        second_opening,
        amendment_in_time,
        closing_time_passed,
        one_use,
        one_box_shown,
        missing_ballot,
        same_fingerprints,
        nobody_decrypted,
        list_first,
        paper_first,
    )
}


def refusals(duty: Duty, without: frozenset[str] = frozenset()) -> Iterator[str]:
    """Yield the names of the rules that stop a duty."""
    return (name for name, allows in RULES.items() if name not in without and not allows(duty))


def perform(duty: Duty) -> Trustee:
    """Return the trustee after a duty that no rule has stopped."""
    trustee, (log, name, receipt) = duty.trustee, duty.request
    act, memory = act_of(log, name), trustee.memory
    if not extends(memory.log, log) and (name != "cancel" or extends(log, memory.log)):
        memory = memory._replace(log=log)
    if _remembers_box(duty):
        memory = memory._replace(box=memory.box or box_of(log))
    if name in ("result", "cancel"):
        memory = memory._replace(use=_use_of(duty.request))
    if name in (*AMENDMENTS, *PAPER_ACTS, *MINUTES):
        memory = memory._replace(acts=memory.acts | {act})
    if name in OPENINGS and "restart" in duty.features:  # otherwise they are signed in advance
        memory = memory._replace(openings=memory.openings | {act})

    signed = trustee.signed | {act}
    if receipt and "more" not in log:  # no signature, but a note for the property `receipts`
        signed |= {Act("ignored-receipt", act.binds)}
    sent = trustee.sent
    if _compares_fingerprints(duty):
        sent = sent or box_of(log)
    return Trustee(memory, signed, sent, trustee.has_decrypted or name == "result")


def _concerns_box(duty: Duty) -> bool:
    return duty.request.name in ("close", "list", "result")


def _remembers_box(duty: Duty) -> bool:
    """On an exported copy, a closing that is only proposed may be withdrawn, and the vote go on."""
    return _concerns_box(duty) and (duty.tool == "page" or duty.request.name != "close")


def _compares_fingerprints(duty: Duty) -> bool:
    """`evote sign` asks for no fingerprints before the closing, unless there is a checking period."""
    return _remembers_box(duty) or (duty.request.name == "close" and "period" in duty.features)


def _use_of(request: Request) -> Act:
    if request.name == "cancel":
        return Act("cancel", election_of(request.log))
    return Act("result", up_to(request.log, "close"))


def _lacking(duty: Duty) -> list[Act]:
    """Return what the tool has signed for this election and the log lacks, whether withdrawn or not."""
    log = duty.request.log
    absent = duty.trustee.memory.acts - acts_in(log)
    return [act for act in absent if election_of(act.binds) == election_of(log)]
