# SPDX-License-Identifier: GPL-3.0-or-later
"""DKG over a real relay and a USB drive: killed processes, cheaters and unauthenticated messages."""

from __future__ import annotations

import http.client
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from unittest.mock import Mock

import pytest

from dkg.simulated_participants import NumberExchange, advance, falsify, invitation_on
from dkg.trustee_processes import CeremonyProcesses
from evote.errors import ProtocolError, StateError, WrongFile
from evote.keys.dkg.messages import decode_body
from evote.keys.dkg.participant import DkgParticipant
from evote.keys.dkg.session_parameters import Invitation
from evote.office.ceremony import dkg_runner
from evote.office.ceremony.dkg_relay import Relay, serve_relay
from evote.office.ceremony.dkg_runner import AttemptAborted, RoundRunner
from evote.office.ceremony.dkg_transport import (
    RelayClient,
    Transport,
    TransportUnavailable,
    UsbTransport,
    attempt_name,
)
from evote.storage.election.unsealed_key_record_reader import is_key_dealt, read_keys
from support.dkg import EARLY, Attempt, bureau_of, invited, seeded
from support.honest_server import tree
from support.ports import reserved_port
from support.terminal import Terminal
from support.waiting import DEADLINE, wait_until

ROUNDS = (
    "keys",
    "parts",
    "confirm",
    "products",
    "tests",
    "roots",
    "first pieces",
    "second pieces",
    "deal",
    "accept",
)


@pytest.fixture
def machines(tmp_path: Path) -> Iterator[CeremonyProcesses]:
    with closing(CeremonyProcesses(tmp_path, bureau_of(3))) as made:
        yield made


def participate(transport: Transport, participants: list[DkgParticipant], until: str = "") -> None:
    """Take part beside other processes, up to a round or to the end."""
    exchange = NumberExchange(transport)

    def take_turn(participant: DkgParticipant) -> bool:
        is_there = advance(transport, participant, until)
        if participant.transcript.next_round == 2 and not transport.is_offline:
            exchange.post_due(participant)
            return is_there and bool(exchange.number)
        return is_there

    wait_until(lambda: all([take_turn(one) for one in participants]))  # noqa: C419 - each has to advance


@pytest.mark.resilience
@pytest.mark.parametrize("steps", [("keys", "accept"), pytest.param(ROUNDS, marks=pytest.mark.exhaustive)])
def test_killed_dkg_participant_writes_nothing_and_reuses_no_randomness(
    machines: CeremonyProcesses, steps: tuple[str, ...]
) -> None:
    before, said = tree(machines.base / "h1"), list[bytes]()
    for step in steps:
        relay = Relay(invitation := Invitation.of(machines.office.draft).replace(nonce=seeded(step)))
        with serve_relay(relay, "127.0.0.1", 0) as address:
            process = machines.join("h1", "--relay", address)
            participants = Attempt(invitation).participants[1:]
            participate(RelayClient(address), participants, step)
            last = participants[0].transcript.next_round
            wait_until(lambda: 1 in relay.senders("", last))  # noqa: B023 - it is called at once
            process.kill()
            process.wait()
            assert tree(machines.base / "h1") == before
            messages = [relay.read("", number, 1, 0) for number in range(1, last + 1)]
            said += {
                item for one in messages for item in decode_body(one[64:], 1 << 20)[1] if len(item) >= 32
            }
            assert machines.join("h1", "--relay", address).wait(DEADLINE) == 1
            assert "the office must begin a new attempt" in machines.said("h1")
    assert len(set(said)) == len(said)


@pytest.mark.exhaustive
def test_killed_dkg_relay_leaves_no_key_and_next_attempt_succeeds(machines: CeremonyProcesses) -> None:
    port = reserved_port()
    relay, address = machines.relay("127.0.0.1", "--port", port)
    waiting = machines.join("h1", "--relay", address)
    client = RelayClient(address)
    attempt = attempt_name(wait_until(lambda: invitation_on(client)))
    wait_until(lambda: client.senders(attempt, 1))
    relay.kill()
    relay.wait()
    assert not is_key_dealt(machines.office.folder)
    relay, address = machines.relay("127.0.0.1", "--port", port)
    assert waiting.wait(DEADLINE) == 1
    assert "has begun a new attempt" in machines.said("h1")
    assert [
        one.wait(DEADLINE)
        for one in (*(machines.join(who, "--relay", address) for who in machines.trustees), relay)
    ] == [0] * 4
    assert read_keys(machines.office.folder) == read_keys(machines.base / "h3" / "election")


@pytest.mark.parametrize("way", ["relay", "stick"])
@pytest.mark.exhaustive
def test_dkg_cheater_is_named_on_every_machine(machines: CeremonyProcesses, way: str, monkeypatch) -> None:
    monkeypatch.setattr(dkg_runner, "_OPENING_TIMEOUT", 0)  # the liar does not wait for the others' openings
    if way == "relay":
        office, address = machines.relay("127.0.0.1")
        transport, options = RelayClient(address), ("--relay", address)
    else:
        (stick := machines.base / "stick").mkdir()
        transport, options = UsbTransport(stick), ("--medium", stick)
        office = machines.start("office", "ceremony", "relay", "election", *options)
    honest = [machines.join(one, *options) for one in ("h1", "h3")]
    liar = Attempt(wait_until(lambda: invitation_on(transport))).participants[1]
    participate(transport, [liar], "first pieces")
    falsify(liar)
    with pytest.raises(AttemptAborted):
        participate(transport, [liar])
    assert [one.wait(DEADLINE) for one in (*honest, office)] == [1] * 3
    named = "Named: Holder 2, whose machine signed a wrong message in the round 'first pieces'."
    assert way == "stick" or all(named in machines.said(one) for one in ("h1", "h3", "office"))
    assert (
        machines.start("office", "ceremony", "open", "election", *options * (way == "stick")).wait(DEADLINE)
        == 1
    )
    assert named in machines.said("office")
    assert not list(machines.base.rglob("*.share"))
    assert not is_key_dealt(machines.office.folder)


def test_dkg_completes_with_one_usb_drive_passed_between_machines(tmp_path: Path) -> None:
    attempt, passes, at = Attempt(invited(4), EARLY[4]), 0, 0
    (tmp_path / "0").mkdir()
    UsbTransport(tmp_path / "0").invite(attempt.invitation)
    while not all(
        [advance(UsbTransport(tmp_path / str(n)), one) for n, one in enumerate(attempt.participants)]  # noqa: C419 - each has to advance
    ):
        (tmp_path / str(at)).rename(tmp_path / str(at := (at + 1) % 4))
        passes += 1
        assert passes <= 10 * 4
    assert len({one.result.keys.digest() for one in attempt.participants}) == 1


def test_dkg_participant_is_prompted_to_pass_or_await_usb_drive(tmp_path: Path) -> None:
    attempt = Attempt(invited(3))
    UsbTransport(tmp_path).invite(attempt.invitation)
    for folder, words in (
        (tmp_path, "pass it on. Still to come: Holder 2, Holder 3"),
        (tmp_path / "unplugged", "Waiting for the stick"),
    ):
        wait = Mock(side_effect=InterruptedError)
        with pytest.raises(InterruptedError):
            RoundRunner(UsbTransport(folder), attempt.participants[0], wait).run_round()
        assert words in str(wait.call_args.args[0])


@pytest.mark.smoke
def test_dkg_relay_accepts_only_messages_signed_for_their_round_and_sender() -> None:
    relay, attempt = Relay(invitation := invited(3)), Attempt(invited(3)).run("confirm")
    (_, first), (_, second) = attempt.rounds
    with serve_relay(relay, "127.0.0.1", 0) as address:
        client, name = RelayClient(address), attempt_name(invitation)
        client.post(name, 1, 1, first[0])
        client.post(name, 1, 1, first[0])
        for arguments, error in (
            ((name, 1, 1, DkgParticipant(invitation, 1).message), StateError),
            (("0" * 16, 1, 2, first[1]), StateError),
            ((name, 2, 1, second[0]), ProtocolError),
            ((name, 1, 4, first[1]), ProtocolError),
            ((name, 1, 2, first[2]), ProtocolError),
            ((name, 0, 3, b"x"), ProtocolError),
            ((name, 1, 2, bytes(5 << 20)), TransportUnavailable),
        ):
            with pytest.raises(error):
                client.post(*arguments)
        for sender in (2, 3):
            client.post(name, 1, sender, first[sender - 1])
        with pytest.raises(ProtocolError):
            client.post(name, 0, 3, attempt.participants[1].opening())
        client.post(name, 0, 3, attempt.participants[2].opening())
        with closing(http.client.HTTPConnection(address)) as connection:
            connection.request("GET", "/../invitation")
            assert connection.getresponse().status == 404
        assert [client.senders(name, one) for one in range(3)] == [{3}, {1, 2, 3}, set()]
        assert (client.read(name, 1, 1, 999), client.read(name, 1, 1, 3)) == (first[0], b"")


def test_dkg_rejects_symlink_on_usb_drive(tmp_path: Path) -> None:
    (tmp_path / "circle").symlink_to(tmp_path)
    with pytest.raises(WrongFile):
        UsbTransport(tmp_path).invite(invited(3))


@pytest.mark.exhaustive
def test_dkg_accepts_trustee_on_organiser_machine_and_rejects_reused_absent_trustee_keys(
    tmp_path: Path,
) -> None:
    with closing(CeremonyProcesses(tmp_path, bureau_of(4))) as machines:
        machines.succeed("h4", "ceremony", "expect", "election", "--as", "h4", *machines.own)
        absent = ("--absent", machines.base / "h4" / "election")
        relay, address = machines.relay("127.0.0.1", *absent)
        own = (
            "ceremony",
            "join",
            machines.office.folder,
            "--as",
            "h1",
            "--relay",
            address,
            *machines.own,
            "--yes",
        )
        joined = [
            machines.start("h1", *own),
            machines.join("h2", "--relay", address),
            machines.join("h3", "--relay", address),
        ]
        assert [one.wait(DEADLINE) for one in (*joined, relay)] == [0] * 4
        assert (
            machines.start("office", "ceremony", "relay", "election", "--again", *absent).wait(DEADLINE) == 1
        )
        assert "they must prepare new ones" in machines.said("office")


@pytest.mark.exhaustive
def test_wizard_completes_dkg_over_usb_drive(machines: CeremonyProcesses) -> None:
    (stick := machines.base / "stick").mkdir()
    office = Terminal(machines.base / "office", "ceremony", "election", environment=machines.seeded("office"))
    office.answer("Is all of this correct? (yes/no)", "yes")
    office.answer("Your choice (number):", "3")
    office.answer("Your choice (number):", "3")
    office.answer("accept this, and the unreviewed protocol? (yes/no)", "yes")
    office.answer("Folder on the stick:", str(stick))
    others = [machines.join(one, "--medium", stick) for one in ("h2", "h3")]
    holder = Terminal(machines.base / "h1", "ceremony", "election", environment=machines.seeded("h1"))
    holder.answer("Your choice (number):", "2")
    holder.answer("Folder on the stick:", str(stick))
    holder.answer("Your choice (number):", "1")
    holder.answer("Do you agree? (yes/no)", "yes")
    holder.answer_hidden("(hidden):", "brume tilleul 47 cargo vitrail")
    holder.answer_hidden("again", "brume tilleul 47 cargo vitrail")
    holder.answer("Are all four lines the same on every machine? (yes/no)", "yes")
    holder.see("Plug in the USB stick")
    holder.answer("Folder on that stick:", str(machines.base / "h1"))
    holder.see("Switch this machine off")
    assert [holder.end(), *(one.wait(DEADLINE) for one in others)] == [0] * 3
    office.see("Each share is checked: first round")
    office.answer("Your choice (number):", "1")
    office.answer("Open shares here all the same? (yes/no)", "no")
    office.kill()
    assert read_keys(machines.office.folder).is_distributed
    assert (machines.base / "h1" / "h1.share").exists()
