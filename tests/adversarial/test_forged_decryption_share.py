# SPDX-License-Identifier: GPL-3.0-or-later
"""SHR-6: whoever knows the factors of a key without a dealer can prove a wrong share. The others still open the sum."""

from __future__ import annotations

import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import gmpy2
import pytest

from evote import TrusteeDevice, keys
from evote._core.proofs.small_order_and_bisection import SMALL_ORDERS
from evote._core.record import key_share
from evote._core.record.keys import Drill
from evote.office.ceremony.dealer_key_generation import read_circle
from evote.storage.election.unsealed_key_record_reader import read_keys
from evote.verify import audit_record
from support import board_election
from support.board_election import BoardElection
from support.hosted import CODE, HostedElection
from support.offline_check import answers_to
from support.second_verifier import TOOL

TRUSTEES = ("alice", "bruno", "chloe")


def shares_of(hosted: HostedElection) -> list[key_share.KeyShare]:
    record = read_keys(hosted.folder)
    return [keys.decrypt_share(record, hosted.share_file(one).read_bytes(), CODE) for one in TRUSTEES]


def error_of_small_order(hosted: HostedElection) -> int:
    """Return a number that changes a share and that its proof does not notice; 1 if this key has none."""
    n = read_keys(hosted.folder).public_key.n
    first, second, _ = shares_of(hosted)
    multiple = rest = (2 * first.secret - second.secret) * n - 1  # of the group's order
    while (common := gmpy2.gcd(rest, 2 * SMALL_ORDERS)) > 1:
        rest //= common
    error = pow(5, rest * 2 ** gmpy2.bit_scan1(multiple), n)
    return error if pow(error, SMALL_ORDERS, n) == 1 else 1


@pytest.fixture(scope="module")
def forgeable(tmp_path_factory) -> HostedElection:
    """About half of such keys will do."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("EVOTE_STATE_HOME", str(tmp_path_factory.mktemp("state")))
        for _ in range(30):
            hosted = HostedElection.create(tmp_path_factory.mktemp("key")).run_until("drill", online=True)
            if error_of_small_order(hosted) != 1:
                return hosted.run_until("seal")
    raise AssertionError


@contextmanager
def forging(hosted: HostedElection) -> Iterator[None]:
    n, error = read_keys(hosted.folder).public_key.n, error_of_small_order(hosted)
    right = key_share.compute_decryption_share

    def wrong(*given):
        value = right(*given) * error % n
        return min(value, n - value)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(key_share, "compute_decryption_share", wrong)
        yield


def assert_every_verifier_accepts(record: Path) -> None:
    assert {path.stem for path in record.glob("shares/*/*.json")} == set(TRUSTEES)
    assert audit_record(record).verified
    assert subprocess.run([sys.executable, TOOL, record], capture_output=True, check=False).returncode == 0
    assert answers_to(record)[0]["answer"] == "adopted"


@pytest.mark.e2e
def test_server_asks_the_remaining_trustee_and_every_verifier_accepts_the_record(forgeable, tmp_path):
    hosted = forgeable.copy_to(tmp_path / "site").run_until("decryption")
    with forging(hosted):
        hosted.play("alice")
    hosted.play("bruno")
    assert hosted.stage == "decryption"
    assert [duty["step"] for duty in hosted.seat("chloe").state()["duties"]] == ["decrypt"]
    hosted.play("chloe")
    hosted.at(hosted.clock.now + 60)  # a step that has failed is tried again after a pause
    assert hosted.stage == "minutes"
    hosted.run_until("ended")
    assert_every_verifier_accepts(hosted.office.record)


def board_at_decryption(hosted: HostedElection) -> tuple[BoardElection, list[dict[str, bytes]]]:
    """Return a board with one ballot, and the three trustees' answers, of which the first is forged."""
    record = read_keys(hosted.folder)
    drill = Drill.from_bytes((hosted.folder / "ceremony" / "drill.json").read_bytes())
    draft = board_election.make_draft(policy=hosted.office.draft.policy)
    vote = BoardElection()
    circle = read_circle(hosted.folder, record)
    vote.secret = keys.propose_seal(draft, record, drill, board_election.VOTERS, circle=circle)
    vote.trustees = list(map(TrusteeDevice, shares_of(hosted)))
    vote.use({"public": {}, "private": {}})
    vote.ask_trustees(board_election.OPENS)
    vote.cast("voter-a")
    vote.ask_once(board_election.CLOSES)
    with forging(hosted):
        forged = vote.answers(board_election.CLOSES)[0]
    return vote, [forged, *vote.answers(board_election.CLOSES)[1:]]


@pytest.mark.e2e
def test_board_opens_the_sum_and_every_verifier_accepts_the_record(forgeable, tmp_path):
    vote, answers = board_at_decryption(forgeable)
    vote.board.receive({name: data for answer in answers for name, data in answer.items()})
    assert vote.finish()["council"]["blue"] == 1
    for name, data in vote.board.record.items():
        (path := tmp_path / "record" / name).parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(data)
    assert_every_verifier_accepts(tmp_path / "record")


@pytest.mark.e2e
def test_board_asks_the_remaining_trustee(forgeable):
    vote, answers = board_at_decryption(forgeable)
    for answer in answers:
        assert vote.board.advance(board_election.CLOSES) == "trustees"
        vote.board.receive(answer)
    assert vote.finish()["council"]["blue"] == 1
