# SPDX-License-Identifier: GPL-3.0-or-later
"""RMT-3, RMT-4, RMT-7: command-line participants in a key meeting, with a relay or a chair who lies."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from evote.errors import ParameterError, ProtocolError, StateError
from evote.keys.dkg.participant import DkgParticipant
from evote.keys.dkg.session_parameters import Invitation
from evote.keys.dkg.short_authentication_string import NumberComparison, damm_digit, parse_number
from evote.office import RemoteElection
from evote.office.remote_client.http_connection import Answer
from evote.office.remote_client.key_meeting import KeyMeeting, seat_of
from evote.office.remote_client.relay_transport import ServerRelay
from evote.office.remote_client.server_state import RemotePerson
from support.dkg import absentee, bureau_of, flipped, invited
from support.hosted import CODE, TRUSTEES
from support.remote_in_process import LINK, answering
from support.seeding import seed_secrets
from support.trustees_on_a_call import Call, Request, on_a_call, past_election

TICK = "read out this number, and no other? (yes/no)"
RESTART = "Start a new one, for everybody? (yes/no)"
AWAITS_CHAIR = "Waiting for the chair to start a new attempt"


@pytest.fixture
def call(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Call]:
    """An open meeting, in which nobody starts again unless the test says so."""
    seed_secrets("meeting", monkeypatch.setattr)
    with on_a_call(past_election(), tmp_path) as call:
        call.hosted.exchange.open_key_meeting()
        for name in TRUSTEES:
            call[name].stops_at = RESTART
        yield call


class Impersonation:
    """A relay that plays all the other participants towards one victim, up to the number."""

    def __init__(self, invitation: Invitation, victim: int) -> None:
        self.invitation, self.victim, self.number = invitation, victim, ""
        self._others = {j: DkgParticipant(invitation, j) for j in (1, 2, 3) if j != victim}
        self._rounds = {"1": {j: other.message for j, other in self._others.items()}}

    def _post(self, place: str, body: bytes) -> None:
        self._rounds.setdefault(place, {})[self.victim] = body
        posted = [message for _, message in sorted(self._rounds[place].items())]
        if place == "1":
            for other in self._others.values():
                other.receive(posted)
            attempt = other.transcript.attempt
            self._sides = {j: NumberComparison(self.invitation, attempt, j) for j in self._others}
            self._rounds["commit"] = {j: side.commitment for j, side in self._sides.items()}
        elif place == "commit":
            self._rounds["reveal"] = {j: side.reveal(posted) for j, side in self._sides.items()}
        elif place == "reveal":
            (self.number,) = {side.finish(posted) for side in self._sides.values()}

    def __call__(self, method: str, route: str, body: bytes | None) -> Answer:
        if route == "circle/invitation":
            return Answer(200, self.invitation.to_bytes())
        place, *sender = route.split("/")[2:]
        if method == "PUT":
            self._post(place, body)
            return Answer(204, b"")
        posted = self._rounds.get(place, {})
        return Answer(200, posted[int(sender[0])] if sender else json.dumps(list(posted)).encode())


def separate(call: Call, **chairs: str) -> dict[str, Impersonation]:
    """Put each of these trustees into an attempt of their own, with the given chair, and run it up to the number."""
    relays = {}
    for name, chair in chairs.items():
        invitation = Invitation.of(call.hosted.office.draft, first=chair)
        relays[name] = Impersonation(invitation, invitation.index_of(name))
        call[name].stops_at = TICK

    def interfere(request: Request, honest: Callable[[], Answer]) -> Answer:
        who, method, route, body = request
        return relays[who](method, route, body) if route.startswith("circle/") else honest()

    call.interference, call.shares_what_it_sees = interfere, False
    call.run(*chairs)
    assert len({relay.number for relay in relays.values()}) == len(relays)
    return relays


def tick_what_was_heard(call: Call, **heard: str) -> None:
    """Let each of these people tick honestly; each other person has read out the number given for them."""
    for name, own in heard.items():
        others = (heard.get(other, own) for other in TRUSTEES if other != name)
        call[name].answers.overrides = {TICK: ["yes" if number == own else "no" for number in others]}
        call[name].stops_at = RESTART
    call.run()


def verify_stopped(call: Call, *names: str) -> None:
    """Nobody has posted round 2, joined twice or started again; each waits for a person's decision."""
    assert call.posted("2") == []
    assert sorted(call.posted("1")) == sorted(names)
    assert not [request for request in call.requests if request[1] == "POST"]
    assert all(call[name].said.endswith((RESTART, AWAITS_CHAIR)) for name in names)


def test_relay_with_two_attempts_is_found_when_the_number_is_typed(call: Call) -> None:
    relays = separate(call, alice="alice", bruno="alice")
    assert not call["bruno"].answers.number  # he must type it before he sees it
    call["bruno"].answers.heard_number = relays["alice"].number
    call.run()
    assert "not everybody is in the same attempt" in call["bruno"].said
    assert not call["bruno"].answers.number
    call["alice"].answers.overrides, call["alice"].stops_at = {TICK: ["no"]}, RESTART
    call.run()
    verify_stopped(call, "alice", "bruno")


def test_relay_with_two_chairs_is_found_when_names_are_ticked(call: Call) -> None:
    relays = separate(call, alice="alice", bruno="bruno")
    tick_what_was_heard(call, **{name: relay.number for name, relay in relays.items()})
    assert "Bruno Petit has not confirmed" in call["alice"].said
    verify_stopped(call, "alice", "bruno")


def test_chair_who_reads_two_numbers_gets_no_second_entry_and_no_tick(call: Call) -> None:
    relays = separate(call, bruno="alice", chloe="alice")
    for name in relays:  # Chloé would type the chair's correction if she were asked again
        call[name].answers.overrides = {"reads out:": [relays["bruno"].number, relays["chloe"].number]}
    call.run()
    assert call["chloe"].said.count("Type the number") == 1
    call["bruno"].answers.overrides, call["bruno"].stops_at = {TICK: ["yes", "no"]}, RESTART
    call.run()
    verify_stopped(call, "bruno", "chloe")


def test_chair_who_gives_each_their_own_number_is_found_when_they_read_back(call: Call) -> None:
    relays = separate(call, bruno="alice", chloe="alice")
    for name, relay in relays.items():
        call[name].answers.heard_number = relay.number
    call.run()
    tick_what_was_heard(call, **{name: call[name].answers.number for name in relays})
    verify_stopped(call, "bruno", "chloe")


def lie_to_alice(call: Call, lies: dict[str, Callable[[bytes], bytes]]) -> None:
    """Change the answers that Alice gets to routes with these endings."""

    def interfere(request: Request, honest: Callable[[], Answer]) -> Answer:
        answer, (who, method, route, _) = honest(), request
        for ending, lie in lies.items():
            if (who, method) == ("alice", "GET") and route.endswith(ending):
                return Answer(200, lie(answer.body))
        return answer

    call.interference = interfere


@pytest.mark.parametrize(
    "lie",
    [
        "altered",
        *(
            pytest.param(lie, marks=pytest.mark.e2e)
            for lie in ("too long", "echoed", "own commitment altered")
        ),
    ],
)
def test_altered_or_echoed_value_ends_the_attempt_before_any_number(call: Call, lie: str) -> None:
    def alices(place: str) -> Callable[[bytes], bytes]:
        return lambda _: next(
            body for *_, route, body in call.requests if body and route.endswith(f"{place}/1")
        )

    lies = {
        "altered": {"reveal/2": flipped},
        "too long": {"reveal/2": lambda value: value + b"\0"},
        "echoed": {"commit/2": alices("commit"), "reveal/2": alices("reveal")},
        "own commitment altered": {"commit/1": flipped},
    }
    lie_to_alice(call, lies[lie])
    call.run(*TRUSTEES)
    assert "commit" in call["alice"].said.partition("That did not work")[2]
    assert not call["alice"].answers.number
    assert (call.posted("0")[0], call.posted("2")) == ("alice", [])
    assert call["alice"].said.endswith(RESTART)
    assert len(call.posted("1")) == 3


@pytest.mark.e2e
@pytest.mark.parametrize("place", ["commit", "reveal"])
def test_withheld_value_only_delays_and_nothing_more_is_posted(call: Call, place: str) -> None:
    lie_to_alice(
        call, {f"/{place}": lambda senders: json.dumps(sorted({*json.loads(senders)} - {3})).encode()}
    )
    call.run(*TRUSTEES)
    assert call["alice"].said.endswith("Waiting for Chloé Durand")
    assert ("alice" in call.posted("reveal")) == (place == "reveal")
    call["alice"].terminal.press_control_c()
    assert "This attempt is over" in call["alice"].said
    assert (call["alice"].terminal.end(), call.posted("2"), call.posted("0")) == (1, [], ["alice"])


def test_meeting_enforces_its_order_and_takes_its_own_value_from_memory() -> None:
    relay = Impersonation(invitation := invited(3), 2)

    def serve(method: str, url: str, _: object, body: bytes | None) -> Answer:
        answer = relay(method, url.partition("/v1/")[2], body)
        return Answer(200, flipped(answer.body)) if method == "GET" and url.endswith("reveal/2") else answer

    with answering(serve):
        meeting = KeyMeeting(ServerRelay(RemoteElection(LINK)), DkgParticipant(invitation, 2))

    def verify_refused(*steps: Callable[[], object]) -> None:
        for step in (*steps, lambda: meeting.search(id), lambda: meeting.finish(id)):
            with pytest.raises(StateError):
                step()

    meeting.begin(id)
    verify_refused(
        lambda: meeting.number, lambda: meeting.confirm(1, is_same=True), lambda: meeting.begin(id)
    )
    meeting.enter_number(relay.number)
    meeting.confirm(1, is_same=True)
    verify_refused()
    with pytest.raises(ProtocolError):
        meeting.confirm(3, is_same=False)
    verify_refused(lambda: meeting.confirm(3, is_same=True), lambda: meeting.enter_number(relay.number))


def test_check_digit_finds_every_wrong_digit_and_every_swap() -> None:
    assert damm_digit("572") == "4"
    number = "31415926" + damm_digit("31415926")
    slips = {number[:at] + digit + number[at + 1 :] for at in range(9) for digit in "0123456789"}
    slips |= {number[:at] + number[at + 1] + number[at] + number[at + 2 :] for at in range(8)}
    for slip in slips - {number}:
        with pytest.raises(ParameterError):
            parse_number(slip)


def test_invitation_with_absent_trustee_or_without_this_link_is_refused() -> None:
    for invitation, you in (
        (invited(3, absent=[absentee("h4")]), RemotePerson("h1", "Holder 1", "trustee", chair=True)),
        (invited(3), RemotePerson("observer-1", "Holder 1", "observer", chair=False)),
    ):
        with pytest.raises(ParameterError) as raised:
            seat_of(invitation, you)
        assert raised.value.check == "RMT-1"


@pytest.mark.exhaustive
@pytest.mark.parametrize("again", [False, True])
def test_chair_starts_again_after_a_terminal_is_closed_and_everybody_consents_anew(
    call: Call, again: bool
) -> None:
    call["chloe"].stops_at = "reads out:"
    call.run(*TRUSTEES)
    for name in ("chloe", "alice"):
        call[name].terminal.kill()
        call[name].stops_at = None
    call.run("chloe")
    assert call["chloe"].said.endswith(AWAITS_CHAIR)
    for person in call.people.values():
        person.answers.heard_number = None
    call.start("alice", "trustee", *["--again"] * again)
    call.run()
    assert [call[name].terminal.end() for name in TRUSTEES] == [0, 0, 0]
    assert call["bruno"].said.count("Do you agree?") == 2
    assert call.hosted.stage == "ready"


@pytest.mark.e2e
def test_join_needs_no_copy_signs_only_after_the_code_is_typed_and_does_the_drill(call: Call) -> None:
    hosted = call.hosted
    hosted.exchange.open_key_meeting(observers=["Olga Roy"])
    (code_file := call.root / "code").write_text(CODE)
    call["alice"].stops_at = "from your paper (hidden):"
    call.start("alice", "ceremony", "join", "--relay", "-")
    call.start("bruno", "ceremony", "join", "copy", "--relay", call["bruno"].answers.link, "--out", "safe")
    call.start("chloe", "ceremony", "join", "--code-file", code_file, EVOTE_LINK=call["chloe"].answers.link)
    call.run("observer-1")
    assert (hosted.stage, hosted.exchange.status().awaited) == ("key", ("alice",))
    call["alice"].stops_at = None
    call.run()
    assert [person.terminal.end() for person in call.people.values()] == [0, 0, 0, 0]
    assert hosted.stage == "ready"
    assert (call["bruno"].home / "safe" / "bruno.share").is_file()
    # A code that a person chose could be guessed by the server.
    assert [hosted.seat(name).state()["share_stored"] for name in TRUSTEES] == [True, True, False]


@pytest.mark.e2e
def test_damaged_message_opens_the_attempt_and_the_verdict_can_be_read_from_the_server(call: Call) -> None:
    lie_to_alice(call, {"/2/3": flipped})
    call.run(*TRUSTEES)
    assert "No signed message is wrong" in call["alice"].said
    call["bruno"].terminal.kill()
    call.start("bruno", "ceremony", "open", "--relay", call["bruno"].answers.link)
    assert (call["bruno"].terminal.end(), "No signed message is wrong" in call["bruno"].said) == (0, True)


def test_missing_random_value_is_blamed_on_no_participant() -> None:
    invitation = Invitation.of(bureau_of(3))
    sides = [NumberComparison(invitation, bytes(32), index) for index in (1, 2, 3)]
    values = [side.reveal([one.commitment for one in sides]) for side in sides]
    with pytest.raises(ProtocolError) as caught:
        sides[1].finish(values[:2])
    assert (caught.value.check, invitation.name(1) in str(caught.value)) == ("RMT-3", False)
