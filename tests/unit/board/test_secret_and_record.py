# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-8: the secret's bytes; and what can be read from a record without the secret."""

from __future__ import annotations

import json
import pickle
import tracemalloc
from dataclasses import replace
from datetime import UTC, datetime

import pytest

from evote import Board, EncodingError, NoRecord, ParameterError, TooEarly, VerificationError, tally, verify
from evote._core.encoding.canonical_document_base import canonical_json
from evote.keys import SealedElection
from evote.storage import read_files
from support.board_election import CLOSES, OPENS, BoardElection, make_draft, propose
from support.forgery import refused
from support.guide_blocks import DOCS


def test_secret_is_the_same_after_a_restart_and_shows_nothing_of_itself() -> None:
    vote = BoardElection.opened(voters={"Zoé  ": 1, "\u202e<b>": 2})
    data = vote.secret.to_secret_bytes()
    vote.secret = again = SealedElection.from_secret_bytes(data)
    assert (again.to_secret_bytes(), repr(again)) == (data, "SealedElection()")
    receipt = vote.board.cast("Zoé  ", ballot := vote.encrypt("Zoé  "), OPENS)
    vote.use(vote.store)
    assert vote.board.cast("Zoé  ", ballot, OPENS) == receipt
    assert vote.finish()["council"]["blue"] == 1


def test_damaged_or_foreign_bytes_are_refused_without_quoting_them() -> None:
    data, other = (propose(make_draft()).to_secret_bytes() for _ in range(2))
    fields = json.loads(data)
    changes = [{name: json.loads(other)[name]} for name in ("seal", "manifest", "signers", "salt")]
    changes += [{"version": 2}, {"roll": []}, {"slot_key": "AAAA"}]
    for damaged in (
        b"",
        data[:-1],
        fields["seal"].encode(),
        *(canonical_json(fields | one) for one in changes),
    ):
        with pytest.raises(EncodingError, match=r"^These are not the bytes of to_secret_bytes, or") as caught:
            SealedElection.from_secret_bytes(damaged)
        assert (caught.value.check, caught.value.__suppress_context__) == ("BBD-8", True)


def test_slots_can_be_pickled_after_use() -> None:
    secret = propose(make_draft())
    slot = secret.slot("voter-a", "council")
    assert pickle.loads(pickle.dumps(secret.slots))["voter-a", "council"] == slot


def test_running_vote_is_too_early_to_verify_also_with_its_id() -> None:
    board = BoardElection.opened().board
    with refused(TooEarly, "END-1"):
        verify.verify_record(board.record, election=board.election.id)


def test_secret_whose_slots_were_replaced_is_refused() -> None:
    secret = propose(make_draft())
    with refused(ParameterError, "BBD-8"):
        Board(replace(secret, slots=dict(secret.slots)), public={}, private={})


def test_result_is_read_from_any_finished_record() -> None:
    record = read_files(DOCS.parent / "examples" / "record")
    counts = json.loads(record["results/csn.json"])["counts"]
    assert list(tally.read_result(record).votes["csn"].values()) == counts[1:]
    assert tally.read_outcomes(record)["csn"].to_bytes() == record["seats/csn.json"]
    del record["results/csn.json"]
    with refused(VerificationError, "REC-2"):
        tally.read_result(record)


@pytest.mark.parametrize("read", [tally.read_result, tally.read_outcomes])
def test_no_result_is_read_from_something_else_or_too_early(read) -> None:
    board = BoardElection.opened().board
    with refused(TooEarly, "RES-3"):
        read(board.record)
    with refused(NoRecord, "ACT-1"):
        read(board.public)
    with pytest.raises(ParameterError):
        read("record")


def test_reference_is_checked_only_against_the_announced_election() -> None:
    vote = BoardElection.opened()
    receipt, record, now = vote.cast("voter-a"), vote.board.record, datetime.fromtimestamp(OPENS, UTC)
    announced = vote.board.election.id.hex()
    assert (
        verify.check_reference(record, str(receipt.reference), now, election=announced).presence == "pending"
    )
    assert not verify.check_reference(record, receipt.code, now, election=announced).signature
    with refused(VerificationError, "ACT-1"):
        verify.check_reference(record, receipt.reference, now, election=bytes(32))
    for reference, election in ((receipt, announced), (receipt.reference, b"")):
        with pytest.raises(ParameterError):
            verify.check_reference(record, reference, now, election=election)


@pytest.mark.parametrize("at", range(1, 40, 8))
def test_lookup_reads_a_live_record_again_if_a_publication_comes_between(at) -> None:
    """STO-3"""
    vote, reads = BoardElection.opened(make_draft(times=[OPENS + 60])), []
    receipt = vote.cast("voter-a")
    vote.board.advance(OPENS + 60)
    vote.cast("voter-b", now=OPENS + 120)

    class Live(type(vote.board.record)):
        def __getitem__(self, name):
            reads.append(name)
            if len(reads) == at:
                vote.board.advance(CLOSES)
            return super().__getitem__(name)

    record = Live(vote.store["public"], "record/")
    assert (
        verify.check_reference(record, receipt.reference, CLOSES, election=vote.board.election.id).presence
        == "found"
    )
    assert "drill.json" not in reads


def test_secret_of_a_large_roll_is_read_back() -> None:
    data = propose(make_draft(), [str(number) for number in range(1100)]).to_secret_bytes()
    assert len(SealedElection.from_secret_bytes(data).slots) == 1100


def test_opened_secret_holds_little_for_each_line_of_the_roll() -> None:
    voters = 5000
    data = propose(make_draft(), [f"voter-{number}" for number in range(voters)]).to_secret_bytes()
    SealedElection.from_secret_bytes(data)  # builds the parsers
    tracemalloc.start()
    try:
        secret = SealedElection.from_secret_bytes(data)
        secret.slot("voter-1", "council")
        assert tracemalloc.get_traced_memory()[0] < 400 * voters
    finally:
        tracemalloc.stop()
