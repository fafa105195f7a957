# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-10: trustees use `evote sync`, `sign` and `tally decrypt` through a board's links, on machines of their own."""

# ruff: noqa: F811 - an imported fixture is named as an argument
from __future__ import annotations

import json
import re
from collections.abc import Callable
from pathlib import Path

import pytest
from click.testing import CliRunner

from evote import Receipt, tally, verify
from evote._core.crypto.password_encryption import TOY_COST
from evote.cli import main
from evote.keys.share_encryption import seal_key_share
from evote.manifest import drawn_by_hand
from support import simulator
from support.board_election import CLOSES, OPENS, BoardElection, make_draft, with_manifesto
from support.remote_in_process import answering_with
from support.served_board import ServedBoard, serve_board  # noqa: F401 - a fixture

CODE = "a long enough code"
LATER = CLOSES + 3600
NONE_RECEIVED = ("--fingerprint", "none")


class Machine:
    """A trustee's machine. Each method returns what the command has printed, on one line."""

    def __init__(self, trustee: str, served: ServedBoard, root: Path) -> None:
        self.trustee = trustee
        self.served = served
        self.home = root / trustee
        self.copy = self.home / "copy"
        self.home.mkdir()
        draft = make_draft()
        deal = simulator.dealt(draft.parameters, draft.policy, draft.mode)[0]
        file = seal_key_share(deal.record, trustee, deal.secrets[trustee], CODE, TOY_COST)
        (self.home / "share").write_bytes(file.to_bytes())
        (self.home / "code").write_text(CODE)
        self._share = ("--share", self.home / "share", "--code-file", self.home / "code", "--workers", 1)

    def run(self, *arguments: object, fails: bool = False) -> str:
        environment = {"EVOTE_STATE_HOME": str(self.home / "state"), "LANGUAGE": "en"}
        result = CliRunner().invoke(main, list(map(str, arguments)), env=environment, catch_exceptions=False)
        assert bool(result.exit_code) == fails, result.output
        return " ".join(result.output.split())

    def sync(self, *, fails: bool = False) -> str:
        with answering_with(self.served.trustee_app):
            link = f"https://vote.test/#{self.served.token(self.trustee)}"
            return self.run("sync", link, self.copy, fails=fails)

    def sign(self, *options: object, fails: bool = False) -> str:
        return self.run("sign", self.copy, *self._share, *options, fails=fails)

    def decrypt(self, *options: object, fails: bool = False) -> str:
        return self.run("tally", "decrypt", self.copy, *self._share, *options, fails=fails)

    def do(self, command: Callable[..., str], *options: object) -> str:
        """Fetch what is due, run `sign` or `decrypt`, and send what that has made."""
        self.sync()
        said = command(self, *options)
        self.sync()
        return said

    def receipts(self, text: str) -> tuple[object, ...]:
        """Return the options that have a voter's receipt checked."""
        (self.home / "receipts.txt").write_text(text)
        return "--receipts", self.home / "receipts.txt"

    @property
    def has_decrypted(self) -> bool:
        return any(self.copy.glob("inbox/*/council.json"))


@pytest.fixture
def served(serve_board) -> ServedBoard:
    vote = BoardElection.opened()
    vote.cast("voter-a")
    return serve_board(vote)


@pytest.fixture
def chair(served, tmp_path) -> Machine:
    return Machine("chair", served, tmp_path)


@pytest.fixture
def clerk(served, tmp_path) -> Machine:
    return Machine("clerk", served, tmp_path)


def fingerprint_in(said: str) -> str:
    return re.findall(r"\b[0-9a-f]{64}\b", said)[-1]


def close_with_devices(served: ServedBoard, now: int = CLOSES) -> None:
    served.set_time(now)
    served.vote.ask_once(now)


def adopt_minutes(*machines: Machine) -> list[str]:
    """Sign the minutes, verify the record in the last signer's copy, and return its remarks."""
    for machine in machines:
        machine.do(Machine.sign)
    record = machines[-1].copy / "record"
    verify.verify_record(record, election=machines[-1].served.board.election.id)
    return json.loads((record / "minutes.json").read_bytes())["remarks"].splitlines()


def drop_ballot(served: ServedBoard) -> Receipt:
    """Close a box that lacks the ballot of a receipt, and return that receipt."""
    before = served.vote.backup()
    receipt = served.vote.cast("voter-b", "green")
    for table, rows in before.items():
        served.vote.store[table].clear()
        served.vote.store[table].update(rows)
    served.board._context.memory.clear()  # a dishonest server reports no loss
    close_with_devices(served)
    return receipt


def test_election_with_a_tie_goes_from_the_seal_to_the_end(serve_board, tmp_path) -> None:
    served = serve_board(BoardElection())
    machines = [Machine(trustee, served, tmp_path) for trustee in ("chair", "clerk")]
    chair, clerk = machines
    for act in ("seal", "open"):
        for machine in machines:
            machine.do(Machine.sign, "--act", act)
    served.vote.cast("voter-a", "blue")
    receipt = served.vote.cast("voter-b", "green")
    served.set_time(CLOSES)
    sent = fingerprint_in(chair.do(Machine.sign, *NONE_RECEIVED))
    clerk.do(Machine.sign, "--fingerprint", sent)
    for machine in machines:
        said = machine.do(Machine.decrypt, "--fingerprint", sent, *machine.receipts(str(receipt.reference)))
        assert "Receipts whose ballot is in this box: 1 of 1." in said
    assert served.state()["stage"] == "tie"
    assert "Due now" not in chair.sync()
    drawing = drawn_by_hand(served.board.ties["council"], ["green", "blue"], ["Chair"], "")
    served.board.advance(CLOSES, drawings={"council": drawing})
    assert adopt_minutes(chair, clerk) == []
    (seats,) = tally.read_outcomes(served.board.record)["council"].questions
    assert [party.elected for party in seats.lists] == [(), ("Bob",)]


def test_count_with_a_missing_ballot_ends_with_the_committees_decision_in_the_minutes(
    served, chair, clerk
) -> None:
    reference = str(drop_ballot(served).reference)
    sent = "none"
    for machine in (chair, clerk):
        options = ("--fingerprint", sent, *machine.receipts(reference), "--accept-missing", "We go on.")
        sent = fingerprint_in(machine.do(Machine.decrypt, *options))
    remarks = adopt_minutes(chair, clerk)
    assert [line.split()[0] for line in remarks if "We go on." in line] == ["[Chair]", "[Clerk]"]


def test_nothing_from_a_trustee_who_has_decrypted_takes_a_decision(served, chair, clerk) -> None:
    close_with_devices(served)
    chair.do(Machine.decrypt, *NONE_RECEIVED)
    clerk.sync()
    assert "no fingerprint has come from them: Chair." in clerk.decrypt(*NONE_RECEIVED, fails=True)
    assert not clerk.has_decrypted
    clerk.do(Machine.decrypt, *NONE_RECEIVED, "--accept-uncompared", "The chair is at sea.")
    (line,) = adopt_minutes(chair, clerk)
    assert line.startswith("[Clerk] ")
    assert line.endswith("The chair is at sea.")


def test_colleagues_signature_between_reading_and_sending_restarts_nothing(served, chair, clerk) -> None:
    served.set_time(CLOSES)
    chair.sync()
    clerk.do(Machine.sign)
    chair.sign()
    chair.sync()
    assert served.state()["stage"] == "decryption"


def test_copy_keeps_a_signature_that_the_board_holds_until_the_act_is_in_force(served, chair, clerk) -> None:
    served.set_time(CLOSES)
    chair.do(Machine.sign)
    assert "Sent" not in chair.sync()
    assert (chair.copy / "inbox" / "chair" / "sign-close.json").exists()
    clerk.do(Machine.sign)
    chair.sync()
    assert not list(chair.copy.glob("inbox/*/*"))


def test_signer_of_a_replaced_extension_signs_the_minutes(served, chair, clerk) -> None:
    served.board.extend_vote(LATER + 86400, OPENS, reason="An outage.")
    chair.do(Machine.sign)
    served.board.extend_vote(LATER, OPENS, reason="An outage.")
    for machine in (chair, clerk):
        machine.do(Machine.sign)
    served.vote.cast("voter-b", now=CLOSES)
    close_with_devices(served, LATER)
    served.vote.ask_once(LATER)  # so that the chair's own tool brings no line with a share
    (line,) = adopt_minutes(chair, clerk)
    assert line.startswith("Chair ")
    assert "RMT-24" in line


def test_trustee_whose_signature_came_after_the_extension_lapsed_signs_the_minutes(
    served, chair, clerk
) -> None:
    served.board.extend_vote(LATER, OPENS, reason="An outage.")
    chair.sync()
    chair.sign()
    close_with_devices(served)
    assert "no longer awaits signatures" in chair.sync(fails=True)
    served.vote.ask_once(CLOSES)
    chair.sync()  # the refused file is not sent again
    assert "RMT-24" in chair.sign(fails=True)
    assert "Sent: decisions-" in chair.sync()
    (line,) = adopt_minutes(chair, clerk)
    assert "RMT-24" in line


def test_two_boxes_and_one_dishonest_trustee_get_only_one_decryption(serve_board, served, tmp_path) -> None:
    """The service shows the chair one box, and the clerk the same with one more ballot. The observer does anything."""
    fork = BoardElection()
    fork.secret = served.vote.secret
    fork.use(served.vote.backup())
    fork.cast("voter-b", "green")
    forked = serve_board(fork, CLOSES)
    chair = Machine("chair", served, tmp_path)
    clerk = Machine("clerk", forked, tmp_path)

    def let_observer_answer(server: ServedBoard) -> None:
        server.board.advance(CLOSES)
        assert server.post("observer", server.files_of("observer", CLOSES)) == [204]

    for machine in (chair, clerk):
        let_observer_answer(machine.served)
    sent_to_all = fingerprint_in(chair.do(Machine.sign, *NONE_RECEIVED))
    clerk.do(Machine.sign, *NONE_RECEIVED)  # the chair's message is slow
    for machine in (chair, clerk):
        let_observer_answer(machine.served)
    chair.do(Machine.decrypt, "--fingerprint", sent_to_all)
    assert served.state()["stage"] == "minutes"

    assert "Give each fingerprint that you have received" in clerk.decrypt(fails=True)
    assert "RMT-11" in clerk.decrypt("--fingerprint", sent_to_all, fails=True)
    assert "RMT-11" in clerk.decrypt(*NONE_RECEIVED, fails=True)  # the difference is remembered
    assert not clerk.has_decrypted
    clerk.sync()
    assert forked.state("clerk")["awaited"] == ["chair", "clerk"]

    chair.served = forked
    assert "BRD-15" in chair.sync(fails=True)
    chair.copy = chair.home / "new-copy"
    chair.sync()
    assert "BRD-15" in chair.decrypt(*NONE_RECEIVED, fails=True)
    assert not chair.has_decrypted


def test_whole_reference_of_a_dropped_ballot_stops_the_decryption(served, chair) -> None:
    receipt = drop_ballot(served)
    chair.sync()
    said = chair.decrypt(*NONE_RECEIVED, *chair.receipts(str(receipt.reference)), fails=True)
    assert f"The receipt of ballot {receipt.code} is valid, but that ballot is NOT in this box." in said
    assert "CKP-3" in chair.decrypt(*NONE_RECEIVED, fails=True)  # it is remembered
    assert not chair.has_decrypted


@pytest.mark.parametrize("form", ["tracking code", "cut reference"])
def test_partial_receipt_of_a_dropped_ballot_is_reported_before_the_share_is_sent(
    served, chair, form
) -> None:
    receipt = drop_ballot(served)
    text = receipt.code if form == "tracking code" else str(receipt.reference)[:-1]
    chair.sync()
    said = chair.decrypt(*NONE_RECEIVED, *chair.receipts(text))
    assert "Receipts whose ballot is in this box: 0 of 1." in said
    assert said.index("Not a whole receipt of this election: 1.") < said.index("Share of Chair")
    assert "chair" in served.state()["awaited"]


def test_trustees_fetch_a_manifesto_from_the_seal_on(serve_board, tmp_path) -> None:
    data = b"Vote Blue. " * 200_000
    served = serve_board(BoardElection(with_manifesto(data), attachments={"blue.txt": data}))
    machines = [Machine(trustee, served, tmp_path) for trustee in ("chair", "clerk")]
    for machine in 2 * machines:  # the seal, and the opening
        machine.do(Machine.sign)
    assert served.state()["stage"] == "voting"
    assert (machines[0].copy / "record/professions/blue.txt").read_bytes() == data
