# SPDX-License-Identifier: GPL-3.0-or-later
"""The drill gives the same verdicts in threads and without, and is skipped only for a transcript verified before."""

from __future__ import annotations

import pytest

from evote._core.crypto import thread_pool
from evote._core.protocol import drill_verification as drill_module
from evote._core.protocol.drill_verification import verify_drill
from evote._core.record.key_verification import verify_key_record
from evote._core.record.keys import Drill
from evote.errors import FaultyTrustee, InvalidProof, VerificationError
from evote.keys.dealer import deal_keys
from evote.keys.trial_decryption_drill import finish_drill, make_drill_shares
from evote.verify import audit
from support.simulator import PLAN, dealt, small_world


@pytest.fixture(params=[1, 3], ids=["serial", "parallel"])
def cores(request, monkeypatch) -> None:
    monkeypatch.setattr(thread_pool, "free_cores", lambda: request.param)
    monkeypatch.setattr(thread_pool, "_MIN_BITS_FOR_THREADS", 0)


def with_swapped_roots(drill: Drill) -> Drill:
    return drill.replace(roots=(*drill.roots[:-2], drill.roots[-1], drill.roots[-2]))


@pytest.mark.usefixtures("cores")
class TestSameVerdicts:
    def test_dealt_key_verifies_with_single_thread(self) -> None:
        keys = deal_keys(PLAN).record
        with thread_pool.thread_limit(1):
            verify_key_record(keys, PLAN)

    def test_key_drill_repeated_with_fresh_decryption_shares_gives_same_nth_roots(self) -> None:
        deal, shares, drill = dealt()
        remade = make_drill_shares(deal.record, shares["lefevre"], drill.contributions)
        again = finish_drill(deal.record, drill.contributions, (remade, *drill.shares[1:]))
        assert again.roots == drill.roots
        verify_drill(deal.record, again)

    def test_key_drill_names_first_faulty_trustee(self) -> None:
        deal, _, drill = dealt()
        posted = list(drill.shares)
        for place in (3, 5):
            posted[place] = posted[place].replace(values=(*posted[place].values[:-1], posted[0].values[-1]))
        with pytest.raises(FaultyTrustee, match="Claire Petit") as refused:
            finish_drill(deal.record, drill.contributions, posted)
        assert (refused.value.check, refused.value.subject) == ("DEC-3", "2.2")

    def test_key_drill_with_swapped_nth_roots_raises_invalid_proof(self) -> None:
        deal, _, drill = dealt()
        with pytest.raises(InvalidProof) as refused:
            verify_drill(deal.record, with_swapped_roots(drill))
        assert refused.value.check == "DRL-4"


def test_key_drill_verification_is_cached_only_when_caller_trusts_cache(monkeypatch) -> None:
    deal, _, drill = dealt()
    verified = []
    monkeypatch.setattr(drill_module, "_valid", set())
    monkeypatch.setattr(drill_module, "verify_drill_shares", lambda *_: verified.append(1))
    for trusting, times in ((True, 1), (True, 1), (False, 2)):
        verify_drill(deal.record, drill, trusting=trusting)
        assert len(verified) == times


def test_key_drill_verification_cache_does_not_accept_different_transcript_or_key() -> None:
    deal, _, drill = dealt()
    verify_drill(deal.record, drill)
    for _ in range(2):  # a refused transcript is not remembered
        with pytest.raises(InvalidProof):
            verify_drill(deal.record, with_swapped_roots(drill), trusting=True)
    with pytest.raises(VerificationError) as refused:
        verify_drill(deal.record.replace(mode="REAL"), drill, trusting=True)
    assert refused.value.check == "DRL-1"


def test_record_audit_reverifies_key_drill_every_time(tmp_path, monkeypatch) -> None:
    record, verified = small_world(tmp_path / "election", votes={}).record.path, []
    monkeypatch.setattr(drill_module, "verify_drill_shares", lambda *_: verified.append(1))
    for times in (1, 2):
        assert audit.audit_record(record, until="open").verified
        assert len(verified) == times
