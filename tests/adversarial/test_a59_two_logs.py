# SPDX-License-Identifier: GPL-3.0-or-later
"""A59: a server shows voters one log, and has the trustees close another (CKP-1).

`confirmations.json` holds the browser client to the same cases.
"""

from __future__ import annotations

from pathlib import Path

import pytest
from click.testing import CliRunner

from evote._core.record import paths
from evote._core.record.ballot import Ballot
from evote._core.record.ballot_reference import Dispute, Receipt, make_receipt
from evote._core.record.log_entry import Kind
from evote._core.record.signed_acts import Closing
from evote.cli import main
from evote.errors import BoardInconsistency, CouldNotCheck, InvalidSignature
from evote.storage.election.ballot_lookup import check_reference_in, find_code_in
from evote.verify.claims.missing_ballot_dispute import settle_dispute
from support.forgery import refused
from support.simulator import CLOSES, LAWFUL, World, small_world

UNCONFIRMED = "The ballot was found in the server's list. Not yet confirmed by the trustees."
CONFIRMED = "The ballot was found in the box that the trustees closed."


def receipt_for(world: World, ballot: bytes) -> Receipt:
    return make_receipt(world.election, world.reference_signer, Ballot.from_bytes(ballot), CLOSES)


@pytest.fixture
def logs(tmp_path: Path) -> tuple[World, World]:
    """The log that voters see, still open, and the closed one in which the server has replaced the last ballot."""
    shown = small_world(tmp_path / "shown", votes={"one-all": ("a", "b")}, signers=LAWFUL)
    closed = shown.copy(tmp_path / "closed")
    shown.publish([shown.encrypt("one-all", "a")])
    closed.publish([closed.encrypt("one-all", "b")])
    closed.close()
    return shown, closed


def told(world: World, text: str) -> tuple[int, str]:
    run = CliRunner().invoke(main, ["check", text, "--record", str(world.record.path)])
    return run.exit_code, " ".join(run.output.split())


def test_ballot_in_the_log_that_the_trustees_closed_is_confirmed(logs: tuple[World, World]) -> None:
    _, closed = logs
    assert closed.audit(until="closed").verified
    receipt = receipt_for(closed, closed.ballots[-1])
    for text in (str(receipt.reference), receipt.code):
        status, said = told(closed, text)
        assert status == 0
        assert CONFIRMED in said


@pytest.mark.parametrize("logs_the_closing", [False, True])
def test_other_log_is_never_confirmed_and_is_wrong_beside_the_closing(
    logs: tuple[World, World], *, logs_the_closing: bool
) -> None:
    shown, closed = logs
    receipt, closing = receipt_for(shown, shown.ballots[-1]), closed.record.bytes_of(paths.CLOSE)
    ballot = Ballot.from_bytes(shown.ballots[-1])
    dispute = Dispute.make(
        election=shown.election.id, reference=str(receipt.reference), ballot=ballot, checkpoints=()
    )
    if logs_the_closing:
        shown.append(Kind.CLOSE, closing)
        with pytest.raises(CouldNotCheck, match="tell the election committee"):
            settle_dispute(shown.record, shown.election, dispute, CLOSES)
    for text in (str(receipt.reference), receipt.code):  # while the server withholds close.json
        status, said = told(shown, text)
        assert status == (3 if logs_the_closing else 0)
        assert ("could NOT be checked" if logs_the_closing else UNCONFIRMED) in said
    shown.write(paths.CLOSE, closing)
    for text in (str(receipt.reference), receipt.code):
        status, said = told(shown, text)
        assert status == 1
        assert "do not match the closing" in said
        assert "was found" not in said
    with refused(BoardInconsistency, "ACT-10"):
        settle_dispute(shown.record, shown.election, dispute, CLOSES)


def test_server_cannot_adapt_the_signed_closing_to_its_other_log(logs: tuple[World, World]) -> None:
    shown, closed = logs
    receipt = receipt_for(shown, shown.ballots[-1])
    adapted = closed.record.read(paths.CLOSE, Closing).replace(ballots=shown.reader().ballots_head())
    shown.append(Kind.CLOSE, shown.record.write(paths.CLOSE, adapted))
    with refused(InvalidSignature, "ACT-8"):
        check_reference_in(shown.record, shown.election, str(receipt.reference), CLOSES)
    with refused(InvalidSignature, "ACT-8"):
        find_code_in(shown.record, shown.election, receipt.code)
