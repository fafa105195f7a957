# SPDX-License-Identifier: GPL-3.0-or-later
"""The DKG commands, run in this process; simulated participants act whenever a command waits."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import ExitStack, nullcontext
from importlib import import_module
from itertools import count
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from dkg.simulated_participants import NumberExchange, advance, falsify, invitation_on
from dkg.trustee_processes import code_of, office_of
from evote.cli.terminal.wizard_ui import TerminalUI
from evote.errors import ParameterError, StateError
from evote.keys.dkg.messages import OPENING_ROUND
from evote.keys.dkg.participant import DkgParticipant
from evote.keys.dkg.session_parameters import Invitation
from evote.keys.dkg.short_authentication_string import damm_digit
from evote.manifest import Draft
from evote.office.ceremony.dealer_key_generation import read_circle, save_deal
from evote.office.ceremony.dkg_relay import Relay, serve_relay
from evote.office.ceremony.dkg_runner import AttemptAborted
from evote.office.ceremony.dkg_transport import RelayClient, Transport, UsbTransport, attempt_name
from evote.office.remote_client.key_meeting import seat_of
from evote.office.remote_client.server_state import RemotePerson
from evote.office.trustee_usb_file_exchange import export_election
from evote.office.wizard.remote.trustee_session import RemoteTrusteeSession
from evote.storage.election.unsealed_key_record_reader import is_key_dealt, read_keys
from fault_injection.scenario import command, working_in
from support.dkg import Attempt, absentee, bureau_of, invited
from support.ports import reserved_port
from support.seeding import seed_secrets

WAYS = ["stick", pytest.param("relay", marks=pytest.mark.smoke)]
OFFICE, COPY = Path("office"), Path("copy")
OWN = "--out safe --code-file code"
JOIN = f"ceremony join copy --as h1 {OWN} --yes"
NAMED = "Named: Holder 2, whose machine signed a wrong message in the round 'first pieces'."


class Others:
    """The participants with these numbers; `liar` falsifies their first pieces."""

    def __init__(self, transport: Transport, numbers: tuple[int, ...], liar: int) -> None:
        self._transport, self._numbers, self._liar = transport, numbers, liar
        self._turns, self._refused = count(), set[int]()
        self.participants: list[DkgParticipant] = []
        self.exchange = NumberExchange(self._transport)

    def take_turn(self) -> None:
        assert next(self._turns) < 200, "the command waits for ever"
        self.participants = self.participants or [
            one for one in Attempt(invitation_on(self._transport)).participants if one.index in self._numbers
        ]
        for participant in (one for one in self.participants if one.index not in self._refused):
            try:
                if participant.index != self._liar:
                    advance(self._transport, participant)
                elif advance(self._transport, participant, "first pieces"):
                    falsify(participant)
                    self._liar = 0
            except AttemptAborted:
                self._refused.add(participant.index)
            # Over a relay, whoever has refused is still waiting for the others' openings.
            self._refused |= self._transport.senders(attempt_name(participant.invitation), OPENING_ROUND)
            if participant.transcript.first_round and not (
                self._transport.is_offline or self.exchange.number
            ):
                self.exchange.post_due(participant)


@pytest.fixture(autouse=True)
def folders(tmp_path: Path, monkeypatch, state_home) -> Iterator[None]:
    seed_secrets("commands", monkeypatch.setattr)
    monkeypatch.setattr("evote.office.ceremony.dkg_relay._IDLE_SECONDS", 0)
    with working_in(tmp_path):
        Path("stick").mkdir()
        Path("code").write_text(code_of("mine"))
        yield


@pytest.fixture
def others(monkeypatch) -> Callable[..., Others]:
    def start(transport: Transport, *numbers: int, liar: int = 0) -> Others:
        simulated = Others(transport, numbers, liar)
        monkeypatch.setattr(TerminalUI, "pause", lambda *_: simulated.take_turn())
        return simulated

    return start


def prepare(holders: int) -> Draft:
    """Make the office's folder, and a holder's copy."""
    draft = office_of(OFFICE, bureau_of(holders)).draft
    export_election(OFFICE, COPY)
    return draft


def invite(draft: Draft) -> UsbTransport:
    (stick := UsbTransport(Path("stick"))).invite(Invitation.of(draft))
    return stick


def said(line: str, status: int = 0) -> str:
    ending = command(line)
    assert ending.status == status, ending
    return " ".join((ending.out + ending.err).split())


def files_in(folder: str) -> list[str]:
    return sorted(one.name for one in Path(folder).iterdir())


@pytest.mark.parametrize("way", WAYS)
def test_dkg_stores_public_key_and_absent_trustee_fetches_key_share(others, way: str) -> None:
    prepare(4)
    said(f"ceremony expect copy --as h4 {OWN}")
    (expected,) = Path("safe").iterdir()
    fetch = f"ceremony fetch copy --expected {expected} --code-file code"
    assert "older than the key generation" in said(fetch, 1)
    if way == "relay":
        port = reserved_port()
        transport, options = RelayClient(f"127.0.0.1:{port}"), f"--listen 127.0.0.1 --port {port}"
    else:
        transport, options = UsbTransport(Path("stick")), "--medium stick"
    present = others(transport, 1, 2, 3)
    hosted = said(relay := f"ceremony relay office --absent copy {options}")
    assert "Holder 4 is absent. Compare all four lines" in hosted
    keys = read_keys(OFFICE)
    assert keys == present.participants[2].result.keys
    assert [one.trustee for one in read_circle(OFFICE, keys).participants] == ["h1", "h2", "h3"]

    export_election(OFFICE, COPY)
    assert (
        "took part: Holder 1, Holder 2, Holder 3. Observers, without a share: nobody. Absent trustees: Holder 4."
        in (fetched := said(fetch))
    )
    assert "with each person who took part, observers included" in fetched
    assert files_in("safe") == ["h4.share"]
    said("ceremony check copy --share safe/h4.share --code-file code")
    assert "they must prepare new ones" in said(f"{relay} --again", 1)
    assert read_keys(OFFICE) == keys


@pytest.mark.parametrize("way", WAYS)
def test_trustee_joins_dkg_only_once_and_saves_key_share(others, way: str) -> None:
    draft = prepare(3)
    with ExitStack() as stack:
        if way == "relay":
            transport = Relay(Invitation.of(draft))
            options = f"--relay {stack.enter_context(serve_relay(transport, '127.0.0.1', 0))}"
        else:
            transport, options = invite(draft), "--medium stick"
        present = others(transport, 2, 3)
        assert "Fingerprint of this attempt" in (joined := said(f"{JOIN} {options}"))
        assert "Switch this machine off and on again" in joined
        assert "already joined as Holder 1" in said(f"{JOIN} {options}", 1)
    present.take_turn()
    assert files_in("safe") == ["h1.share"]
    assert is_key_dealt(COPY) == (way == "relay")  # with a stick, the key comes back through the office
    save_deal(
        OFFICE, (made := present.participants[0].result).keys, beside={"circle.json": made.circle.to_bytes()}
    )
    said("ceremony check office --share safe/h1.share --code-file code")


@pytest.mark.smoke
@pytest.mark.parametrize("heard", ["the same", "another", "not from everybody"])
def test_local_relay_gets_round_2_only_after_the_number_is_compared(others, monkeypatch, heard: str) -> None:
    relay = Relay(Invitation.of(prepare(3)))
    present = others(relay, 1, 3)

    def hear(*_: object, **__: object) -> str:
        present.take_turn()
        assert 2 not in relay.senders("", 2)
        return "12345678" + damm_digit("12345678") if heard == "another" else present.exchange.number

    answers = iter([True, True, heard == "the same"])
    monkeypatch.setattr(import_module("evote.cli.ceremony"), "is_interactive", lambda: True)
    monkeypatch.setattr(TerminalUI, "confirm", lambda *_: next(answers))
    monkeypatch.setattr(TerminalUI, "ask", hear)
    with serve_relay(relay, "127.0.0.1", 0) as address:
        ending = said(f"ceremony join copy --as h2 {OWN} --relay {address}", int(heard != "the same"))
    assert "Comparing the number" in ending
    assert files_in("safe") == (["h2.share"] if heard == "the same" else [])
    assert (2 in relay.senders("", OPENING_ROUND)) == (2 not in relay.senders("", 2)) == (heard != "the same")


@pytest.mark.smoke
def test_cheater_is_named_over_a_local_relay(others) -> None:
    others(relay := Relay(Invitation.of(prepare(3))), 2, 3, liar=2)
    with serve_relay(relay, "127.0.0.1", 0) as address:
        assert NAMED in (ending := said(f"{JOIN} --relay {address}", 1))
    assert "read them this one" in ending


def test_cheating_in_dkg_saves_no_key_share_and_names_cheater(others) -> None:
    others(invite(prepare(3)), 2, 3, liar=2)
    assert "no refused attempt" in said("ceremony open office --medium stick", 1)
    assert NAMED in said(f"{JOIN} --medium stick", 1)
    assert NAMED in said("ceremony open copy", 1)
    assert NAMED in said("ceremony open office --medium stick", 1)
    assert (files_in("safe"), is_key_dealt(COPY)) == ([], False)


def test_dkg_blame_recovers_lost_reveal_message_from_senders_copy(others) -> None:
    others(invite(prepare(3)), 2, 3, liar=2)
    said(f"{JOIN} --medium stick", 1)
    Path("stick/circle/0-1.message").unlink()
    unopened = said("ceremony open office --medium stick", 1)
    assert "Not opened on the machine of Holder 1" in unopened
    assert "A missing opening is no evidence against anybody" in unopened
    assert "Start again with the same people" in unopened
    assert NAMED in said("ceremony open office --medium stick --copy copy", 1)
    assert "holds no refused attempt" in said("ceremony open copy --copy office", 1)


def test_verdict_from_a_server_counts_only_with_ones_own_opening(others, monkeypatch) -> None:
    """RMT-5. The stick stands in for the server, which could have invented the whole attempt."""
    others(stick := invite(prepare(3)), 2, 3, liar=2)
    said(f"{JOIN} --medium stick", 1)
    commands = import_module("evote.cli.ceremony")
    monkeypatch.setattr(commands, "connecting", lambda _: nullcontext((None, None)))
    monkeypatch.setattr(commands, "ServerRelay", lambda _: stick)
    assert "could have invented" in said("ceremony open --relay -", 1)
    assert "could have invented" not in said("ceremony open --relay - --copy copy", 1)


def test_dkg_blame_rejects_reveal_messages_of_another_attempt() -> None:
    first, second = (Attempt(invited(3), seed).run("parts").opened() for seed in (0, 1))
    with pytest.raises(StateError, match="another attempt"):
        first.merged_with(second)


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("line", "until", "words"),
    [
        ("ceremony relay office --medium stick", "keys", "This attempt is over"),
        (f"{JOIN} --medium stick", "parts", "This attempt is over"),
        (f"{JOIN} --medium stick", "joined", "Keep safe/h1.share until the office says"),
    ],
)
def test_ctrl_c_during_dkg_does_not_suggest_resuming(line: str, until: str, words: str, monkeypatch) -> None:
    draft = prepare(3)
    stick = invite(draft) if "join" in line else UsbTransport(Path("stick"))
    participants = Attempt(invitation_on(stick)).participants[1:] if "join" in line else []

    def rest(*_: object) -> None:
        reached = [advance(stick, one, until) for one in participants]
        if all(reached) and (until != "joined" or files_in("safe")):
            raise KeyboardInterrupt

    monkeypatch.setattr(TerminalUI, "pause", rest)
    ending = said(line, 3)
    assert ending.count(words) == 1
    assert "resume" not in ending


def test_dkg_blame_names_nobody_in_honest_attempt() -> None:
    stick = invite(prepare(3))
    attempt = Attempt(invitation_on(stick)).run("products")
    for participant, first in zip(attempt.participants, attempt.rounds[0][1], strict=True):
        stick.post(attempt_name(attempt.invitation), 1, participant.index, first)
        stick.post(attempt_name(attempt.invitation), OPENING_ROUND, participant.index, participant.opening())
    assert "No signed message is wrong" in said("ceremony open office --medium stick")


@pytest.mark.parametrize(
    ("holders", "line", "words"),
    [
        (3, JOIN, "either --relay or --medium"),
        (3, f"ceremony join copy --as h1 {OWN} --medium stick", "add --yes"),
        (3, "ceremony join copy --as h1 --medium stick --yes", "Say with --out"),
        (4, f"{JOIN} --medium stick", "another committee or election"),
    ],
)
def test_rejected_dkg_join_command_posts_no_message(holders: int, line: str, words: str) -> None:
    prepare(3)
    invite(bureau_of(holders))
    assert words in said(line, 1)
    assert files_in("stick/circle") == ["invitation.json"]


def invite_with_observers_first(draft: Draft, *names: str) -> UsbTransport:
    invitation = Invitation.of(draft, observers=names)
    people = sorted(invitation.participants, key=lambda person: bool(person.trustee))
    (stick := UsbTransport(Path("stick"))).invite(invitation.replace(participants=tuple(people)))
    return stick


@pytest.fixture
def leaving(monkeypatch) -> None:
    """Press Ctrl-C as soon as a command waits for the others."""

    def leave(*_: object) -> None:
        raise KeyboardInterrupt

    monkeypatch.setattr(TerminalUI, "pause", leave)


@pytest.mark.usefixtures("leaving")
@pytest.mark.parametrize("name", ["h1", "H1"])
def test_trustee_joins_at_own_seat_although_an_observer_is_named_like_their_id(name: str) -> None:
    invite_with_observers_first(prepare(3), name)
    assert "You take part as the trustee Holder 1" in said(f"{JOIN} --medium stick", 3)
    assert files_in("stick/circle") == ["1-2.message", "invitation.json"]


@pytest.mark.usefixtures("leaving")
@pytest.mark.parametrize("options", ["--yes", "--out safe", "--code-file code"])
def test_observers_seat_is_refused_unattended_or_with_a_trustees_options(options: str, monkeypatch) -> None:
    monkeypatch.setattr(import_module("evote.cli.ceremony"), "is_interactive", lambda: True)
    invite_with_observers_first(prepare(3), "Holder")
    assert "is an observer here" in said(f"ceremony join copy --as Holder --medium stick {options}", 1)
    assert files_in("stick/circle") == ["invitation.json"]


@pytest.mark.usefixtures("leaving")
def test_observer_joins_by_name_and_is_told_that_the_seat_has_no_share(monkeypatch) -> None:
    monkeypatch.setattr(import_module("evote.cli.ceremony"), "is_interactive", lambda: True)
    monkeypatch.setattr(TerminalUI, "confirm", lambda *_: True)
    invite_with_observers_first(prepare(3), "Olga")
    assert "as the observer Olga, and get no share" in said("ceremony join copy --as olga --medium stick", 3)
    assert files_in("stick/circle") == ["1-1.message", "invitation.json"]


@pytest.mark.parametrize(
    ("observer", "who", "words"),
    [
        ("h4", "h4", "declared absent"),
        ("H1", "H1", "fits several people"),
        ("HOLDER 4", "Holder 4", "fits several people"),
        ("Olga", "", "is not in this key generation"),
    ],
)
def test_word_that_may_mean_a_trustee_gives_no_observers_seat(observer: str, who: str, words: str) -> None:
    invitation = invited(4, absent=[absentee("h4")], observers=[observer])
    with pytest.raises(ParameterError, match=words):
        invitation.index_of(who)


@pytest.mark.parametrize("options", ["--out safe", "--code-file code"])
def test_trustees_options_are_refused_if_the_server_calls_the_link_an_observers(
    options: str, monkeypatch
) -> None:
    state = SimpleNamespace(meeting="online", you=RemotePerson("h1", "Holder", "observer", chair=False))
    commands = import_module("evote.cli.remote.commands")
    monkeypatch.setattr(commands, "is_interactive", lambda: True)
    monkeypatch.setattr(commands, "connecting", lambda _: nullcontext((None, state)))
    assert "this link is an observer's" in said(f"ceremony join --relay - {options}", 1)


@pytest.mark.parametrize(
    ("you", "who"),
    [
        (RemotePerson("h2", "Holder 1", "trustee", chair=False), ""),
        (RemotePerson("h2", "Holder 2", "trustee", chair=False), "h1"),
        (RemotePerson("h1", "h1", "observer", chair=False), "h1"),
    ],
)
def test_server_cannot_seat_a_trustee_against_their_name_or_their_word(you: RemotePerson, who: str) -> None:
    invitation = invited(4, observers=["h1"])
    assert seat_of(invitation, RemotePerson("h1", "Holder 1", "trustee", chair=True), who) == 1
    with pytest.raises(ParameterError) as raised:
        seat_of(invitation, you, who)
    assert raised.value.check == "RMT-1"


def test_server_cannot_turn_a_trustee_into_an_observer_by_its_next_answer(monkeypatch) -> None:
    first, second = (
        Mock(meeting="online", you=RemotePerson("h1", name, role, chair=False))
        for name, role in [("Holder 1", "trustee"), ("Holder", "observer")]
    )
    stick, seats = invite_with_observers_first(prepare(3), "Holder"), []

    def decline(_: object, __: Invitation, index: int) -> None:
        seats.append(index)
        raise KeyboardInterrupt

    dialogue = import_module("evote.office.wizard.dkg_key_meeting")
    monkeypatch.setattr(dialogue, "ServerRelay", lambda _: stick)
    monkeypatch.setattr(dialogue.KeyMeetingDialogue, "_ask_consent", decline)
    session = RemoteTrusteeSession(Mock(state=lambda: second), first, Mock(copy=COPY))
    with pytest.raises(KeyboardInterrupt):
        session.join()
    assert seats == [2]


@pytest.mark.smoke
def test_comparison_tells_an_observer_from_the_trustee_whose_name_they_imitate(others, monkeypatch) -> None:
    relay = Relay(Invitation.of(prepare(3), observers=["Holder 2 "]))
    others(relay, 2, 3, 4)
    asked = []
    monkeypatch.setattr(import_module("evote.cli.ceremony"), "is_interactive", lambda: True)
    monkeypatch.setattr(TerminalUI, "confirm", lambda _, text, *__: asked.append(str(text)) or len(asked) < 4)
    with serve_relay(relay, "127.0.0.1", 0) as address:
        said(f"ceremony join copy --as h1 {OWN} --relay {address}", 1)
    assert ["observer" in question for question in asked[1:]] == [False, False, True]
