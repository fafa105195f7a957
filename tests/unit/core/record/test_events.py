# SPDX-License-Identifier: GPL-3.0-or-later
"""Event fields and the event hash chain (EVT-1)."""

from __future__ import annotations

import pytest

from evote._core.params import MAX_AMENDMENTS
from evote._core.record import paths
from evote._core.record.operations_audit_log import ChainHead, Event
from evote.errors import EncodingError, VerificationError
from support.forgery import refused

FIRST = Event.make(
    number=1, previous=bytes(32), time=120, actor="bea", operation="sealed", reason="", detail="Election 00."
)
SECOND = FIRST.replace(number=2, previous=FIRST.digest(), operation="opened")


def test_consecutive_events_extend_hash_chain() -> None:
    assert Event.from_bytes(FIRST.to_bytes()) == FIRST
    end = ChainHead().after(FIRST).after(SECOND)
    assert end == ChainHead(2, SECOND.digest(), 120)


@pytest.mark.parametrize("change", [{"number": 3}, {"previous": bytes(32)}, {"time": 60}])
def test_event_with_wrong_number_previous_hash_or_time_is_rejected(change) -> None:
    end = ChainHead().after(FIRST)
    end.after(SECOND)
    with refused(VerificationError, "EVT-1", paths.event_path(2)):
        end.after(SECOND.replace(**change))


@pytest.mark.parametrize(
    "change",
    [
        {"number": 0},
        {"number": paths.MAX_EVENTS + 1},
        {"previous": bytes(31)},
        {"time": 121},
        {"actor": ""},
        {"actor": "a\nb"},
        {"operation": "voted"},
        {"reason": "x" * 1001},
        {"detail": "\x1b[2K"},
        {"election": bytes(32)},
    ],
    ids=str,
)
def test_event_rejects_invalid_field_values(change) -> None:
    with refused(EncodingError, "ENC-5"):
        Event.make(**{**FIRST.model_dump(), **change})


def test_event_of_maximum_size_round_trips() -> None:
    widest = FIRST.replace(actor="\U0001f5f3" * 1000, reason="\U0001f5f3" * 1000, detail="\U0001f5f3" * 1000)
    assert Event.from_bytes(widest.to_bytes()) == widest


@pytest.mark.parametrize(
    ("name", "known"),
    [
        ("events/1.json", True),
        (f"events/{paths.MAX_EVENTS}.json", True),
        (f"events/{paths.MAX_EVENTS + 1}.json", False),
        ("amendments/1.json", True),
        (f"amendments/{MAX_AMENDMENTS + 1}.json", False),
        ("events/0.json", False),
        ("events/01.json", False),
        ("events/1.json.bak", False),
        ("sums/1.json", False),
        ("events/١.json", False),
        ("events/1.json\n", False),
    ],
)
def test_only_valid_numbered_event_and_amendment_paths_are_recognised(name, known) -> None:
    assert paths.is_numbered_path(name) == known
