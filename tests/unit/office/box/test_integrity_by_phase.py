# SPDX-License-Identifier: GPL-3.0-or-later
"""BOX-13: an honest election raises no alert in any phase, nor while an act awaits signatures."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest

from evote._core.record.amendments import ResumeChange, SuspendChange
from evote.box import Phase
from evote.errors import StateError
from evote.office.amendments import apply_amendment, propose_change
from evote.office.box.integrity_problem_types import AlertKind
from evote.office.count.decryption_shares import post_decryption_shares
from evote.office.count.pipeline import finish_tally, start_tally
from evote.office.trustee.share_usage import FileShareUsageLog
from evote.verify import verify_closing
from support.simulator import LAWFUL, dealt
from support.small_election import CLOSES, FIRST, GRACE_ENDS, World, encrypt, make_draft


@pytest.mark.e2e
@pytest.mark.on_disk
def test_honest_election_raises_no_integrity_alert_in_any_phase(
    world_of: Callable[[Path], World], sealed: Path
) -> None:
    world, seen = world_of(sealed), set()
    box, folder = world.enter(), world.directory

    def check() -> None:
        assert box.check_integrity().alerts == (), box.phase
        seen.add(box.phase)

    def signed(name: str, act: Callable[[], object]) -> None:
        with pytest.raises(StateError) as waits:
            act()
        assert waits.value.check == "ACT-8"
        check()
        world.sign(name)
        check()
        act()
        check()

    check()
    signed("open", lambda: box.open_vote(signed=True))
    box.cast("bea", encrypt(box, "bea", "council").to_bytes())
    for change in (SuspendChange.make(contests=()), ResumeChange.make(contests=())):
        propose_change(folder, change, reason="why", now=world.clock.now)
        check()
        apply_amendment(folder, actor="bea", now=world.clock.now)
    world.clock.now = FIRST
    box.publish()
    box.cast("cyd", encrypt(box, "cyd", "council").to_bytes())
    world.clock.now = CLOSES
    box.publish()
    check()
    world.clock.now = GRACE_ENDS + 3600
    box.publish()
    check()
    signed("close", lambda: box.close_vote(signed=True))
    start_tally(folder, lambda *_: None)
    check()
    closing, shares = verify_closing(world.record), dealt("toy-512", make_draft().policy)[1]
    for trustee in LAWFUL:
        memory = FileShareUsageLog((folder / f"{trustee}.served",))
        post_decryption_shares(folder, closing, shares[trustee], memory, world.clock.now)
    finish_tally(folder, lambda *_: None, signed=True)
    check()
    world.sign("minutes")
    finish_tally(folder, lambda *_: None)
    check()
    assert seen == set(Phase) - {Phase.DRAFT, Phase.CANCELLED}  # the tests of cancelling check that one

    seats = world.record / "seats" / "board.json"
    seats.write_bytes(seats.read_bytes().replace(b'"blank":0', b'"blank":1'))
    assert {alert.kind for alert in box.check_integrity().alerts} == {AlertKind.RECORD_WRONG}
