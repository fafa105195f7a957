# SPDX-License-Identifier: GPL-3.0-or-later
"""Attempts over a real relay and a stick: kills, liars, and what strangers send."""

from __future__ import annotations

import http.client
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from pathlib import Path

import pytest

from circle.room import Room, until
from evote.circle.carriers import Away, Carrier, RelayClient, Stick, name_of
from evote.circle.invitation import Invitation
from evote.circle.meeting import Meeting, Refused, await_invitation
from evote.circle.messages import read_body
from evote.circle.relay import Relay, serving
from evote.circle.seat import Seat
from evote.errors import ProtocolError, StateError, WrongFile
from evote.keys.ceremony import is_key_dealt, read_keys
from support.circle import EARLY, Attempt, bureau_of, flipped, invited
from support.honest_server import tree
from support.terminal import Terminal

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
def room(tmp_path: Path) -> Iterator[Room]:
    with closing(Room(tmp_path, bureau_of(3))) as made:
        yield made


def nap(_: object) -> None:
    time.sleep(0.01)


def sit(carrier: Carrier, seat: Seat, until_round: str = "", wait=nap) -> Seat:
    """Take part up to a round, or to the end."""
    meeting = Meeting(carrier, seat, wait)
    while not seat.finished:
        if seat.message is None:
            seat.vouch()
        if read_body(seat.message[64:], 1 << 20)[0].decode() == until_round:
            break
        meeting.round()
    return seat


@pytest.mark.parametrize("steps", [("keys", "accept"), pytest.param(ROUNDS, marks=pytest.mark.exhaustive)])
def test_killed_at_any_step_nothing_is_written_and_nothing_is_used_again(
    room: Room, steps: tuple[str, ...]
) -> None:
    before, said = tree(room.base / "h1"), list[bytes]()
    for step in steps:
        relay = Relay(invitation := Invitation.of(room.office.draft))
        with serving(relay, "127.0.0.1", 0) as address, ThreadPoolExecutor() as pool:
            process = room.join("h1", "--relay", address)
            seats = [pool.submit(sit, RelayClient(address), Seat(invitation, me), step) for me in (2, 3)]
            last = seats[0].result(120).transcript.number
            until(lambda: 1 in relay.senders("", last))  # noqa: B023 - it is called at once
            process.kill()
            process.wait()
            assert tree(room.base / "h1") == before
            messages = [relay.read("", number, 1, 0) for number in range(1, last + 1)]
            said += {item for one in messages for item in read_body(one[64:], 1 << 20)[1] if len(item) >= 32}
            assert room.join("h1", "--relay", address).wait(120) == 1
            assert "the office must begin a new attempt" in room.said("h1")
    assert len(set(said)) == len(said)


def test_a_killed_relay_leaves_no_key_and_the_next_attempt_makes_one(room: Room) -> None:
    relay, address = room.relay("127.0.0.1")
    waiting = room.join("h1", "--relay", address)
    client = RelayClient(address)
    until(lambda: client.senders(name_of(await_invitation(client, nap)), 1))
    relay.kill()
    relay.wait()
    assert not is_key_dealt(room.office.folder)
    relay, address = room.relay("127.0.0.1", "--port", address.partition(":")[2])
    assert waiting.wait(120) == 1
    assert "has begun a new attempt" in room.said("h1")
    assert [
        one.wait(120) for one in (*(room.join(who, "--relay", address) for who in room.holders), relay)
    ] == [0] * 4
    assert read_keys(room.office.folder) == read_keys(room.base / "h3" / "election")


@pytest.mark.parametrize("way", ["relay", "stick"])
def test_a_liar_is_named_on_every_machine(room: Room, way: str) -> None:
    if way == "relay":
        office, address = room.relay("127.0.0.1")
        carrier, options = RelayClient(address), ("--relay", address)
    else:
        (stick := room.base / "stick").mkdir()
        carrier, options = Stick(stick), ("--medium", stick)
        office = room.start("office", "ceremony", "relay", "election", *options)
    honest = [room.join(one, *options) for one in ("h1", "h3")]
    liar = sit(carrier, Seat(await_invitation(carrier, nap), 2), "first pieces")
    name, items = read_body(liar.message[64:], 1 << 20)
    liar.message = liar._say(name.decode(), [flipped(items[0]), *items[1:]])
    with pytest.raises(Refused):
        sit(carrier, liar)
    assert [one.wait(120) for one in (*honest, office)] == [1] * 3
    named = "Named: Holder 2, whose machine signed a wrong message in the round 'first pieces'."
    assert way == "stick" or all(named in room.said(one) for one in ("h1", "h3", "office"))
    assert room.start("office", "ceremony", "open", "election", *options * (way == "stick")).wait(120) == 1
    assert named in room.said("office")
    assert not list(room.base.rglob("*.share"))
    assert not is_key_dealt(room.office.folder)


def test_one_stick_that_is_in_one_machine_at_a_time(tmp_path: Path) -> None:
    attempt, passes, turn = Attempt(invited(4), EARLY[4]), [0], threading.Condition()
    (tmp_path / "0").mkdir()
    Stick(tmp_path / "0").invite(attempt.invitation)
    done = set[int]()

    def pass_on(at: int) -> None:
        with turn, suppress(FileNotFoundError):
            following = next((one % 4 for one in range(at + 1, at + 4) if one % 4 not in done), at)
            (tmp_path / str(at)).rename(tmp_path / str(following))
            passes[0] += 1

    def take_part(at: int) -> Seat:
        def wait(what: object) -> None:
            pass_on(at) if "pass it on" in str(what) else nap(what)

        sit(Stick(tmp_path / str(at)), attempt.seats[at], wait=wait)
        done.add(at)
        pass_on(at)
        return attempt.seats[at]

    with ThreadPoolExecutor(4) as pool:
        assert len({one.finished.keys.digest() for one in pool.map(take_part, range(4), timeout=120)}) == 1
    assert passes[0] <= 10 * 4


def test_the_relay_takes_only_what_is_signed_for_its_place() -> None:
    relay, attempt = Relay(invitation := invited(3)), Attempt(invited(3)).run("confirm")
    (_, first), (_, second) = attempt.rounds
    with serving(relay, "127.0.0.1", 0) as address:
        client, name = RelayClient(address), name_of(invitation)
        client.post(name, 1, 1, first[0])
        client.post(name, 1, 1, first[0])
        for arguments, error in (
            ((name, 1, 1, Seat(invitation, 1).message), StateError),
            (("0" * 16, 1, 2, first[1]), StateError),
            ((name, 2, 1, second[0]), ProtocolError),
            ((name, 1, 4, first[1]), ProtocolError),
            ((name, 1, 2, first[2]), ProtocolError),
            ((name, 0, 3, b"x"), ProtocolError),
            ((name, 1, 2, bytes(5 << 20)), Away),
        ):
            with pytest.raises(error):
                client.post(*arguments)
        for sender in (2, 3):
            client.post(name, 1, sender, first[sender - 1])
        with pytest.raises(ProtocolError):
            client.post(name, 0, 3, attempt.seats[1].opening())
        client.post(name, 0, 3, attempt.seats[2].opening())
        with closing(http.client.HTTPConnection(address)) as connection:
            connection.request("GET", "/../invitation")
            assert connection.getresponse().status == 404
        assert [client.senders(name, one) for one in range(3)] == [{3}, {1, 2, 3}, set()]
        assert (client.read(name, 1, 1, 999), client.read(name, 1, 1, 3)) == (first[0], b"")


def test_a_link_on_the_stick_is_not_followed(tmp_path: Path) -> None:
    (tmp_path / "circle").symlink_to(tmp_path)
    with pytest.raises(WrongFile):
        Stick(tmp_path).invite(invited(3))


def test_an_absent_holders_keys_serve_one_key_and_the_office_may_take_part(tmp_path: Path) -> None:
    with closing(Room(tmp_path, bureau_of(4))) as room:
        room.succeed("h4", "ceremony", "expect", "election", "--as", "h4", *room.own)
        absent = ("--absent", room.base / "h4" / "election")
        relay, address = room.relay("127.0.0.1", *absent)
        own = ("ceremony", "join", room.office.folder, "--as", "h1", "--relay", address, *room.own, "--yes")
        joined = [
            room.start("h1", *own),
            room.join("h2", "--relay", address),
            room.join("h3", "--relay", address),
        ]
        assert [one.wait(120) for one in (*joined, relay)] == [0] * 4
        assert room.start("office", "ceremony", "relay", "election", "--again", *absent).wait(120) == 1
        assert "they must prepare new ones" in room.said("office")


def test_the_guided_sessions_make_a_key_by_stick(room: Room) -> None:
    (stick := room.base / "stick").mkdir()
    office = Terminal(room.base / "office", "ceremony", "election")
    office.answer("Is all of this correct? (yes/no)", "yes")
    office.answer("Your choice (number):", "3")
    office.answer("Your choice (number):", "3")
    office.answer("accept this, and the unreviewed protocol? (yes/no)", "yes")
    office.answer("Folder on the stick:", str(stick))
    others = [room.join(one, "--medium", stick) for one in ("h2", "h3")]
    holder = Terminal(room.base / "h1", "ceremony", "election")
    holder.answer("Your choice (number):", "2")
    holder.answer("Folder on the stick:", str(stick))
    holder.answer("Do you agree? (yes/no)", "yes")
    holder.answer("Your choice (number):", "1")
    holder.answer_hidden("(hidden):", "brume tilleul 47 cargo vitrail")
    holder.answer_hidden("again", "brume tilleul 47 cargo vitrail")
    holder.answer("Is it the same on every machine? (yes/no)", "yes")
    holder.answer("Enter")
    holder.answer("Its folder:", str(room.base / "h1"))
    holder.see("Switch this machine off")
    assert [holder.end(), *(one.wait(120) for one in others)] == [0] * 3
    office.see("Each share is checked: first round")
    office.answer("Your choice (number):", "1")
    office.answer("Open shares here all the same? (yes/no)", "no")
    office.kill()
    assert read_keys(room.office.folder).is_distributed
    assert (room.base / "h1" / "h1.share").exists()
