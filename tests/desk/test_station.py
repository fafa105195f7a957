# SPDX-License-Identifier: GPL-3.0-or-later
"""The laptop's desk joined to an election on a server: as the bureau's station, and as one trustee's."""

from __future__ import annotations

import shutil
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from pathlib import Path
from unittest.mock import Mock, patch

import pytest
import time_machine

from desk.test_upgrade import upgraded
from evote import KeyPolicy
from evote._core.record import paths
from evote._core.record.signed_acts import MinutesAct
from evote.errors import CouldNotCheck
from evote.keys.dkg.participant import DkgParticipant
from evote.keys.dkg.session_parameters import Invitation
from evote.office import Exchange
from evote.office.archive.purge import hold_purge
from evote.office.ceremony.dkg_transport import UsbTransport, attempt_name
from evote.office.wizard.ui import WizardUI
from evote.storage import read_files
from evote.storage.election.unsealed_key_record_reader import read_keys
from support.desk_client import Laptop, laptop
from support.desk_data import HOLDERS, OBSERVATION, STICKS
from support.desk_wizard import Room
from support.hosted import CODE, GRACE_ENDS, OPENS, START, HostedElection, hosted_draft
from support.remote_in_process import answering, asgi_server
from support.scripted_terminal import ScriptedTerminal
from support.shared import built_once
from support.waiting import DEADLINE, wait_until
from voting_site.desk.laptop.wizard_thread import WizardThread

ADDRESS, DUE, JOIN = "https://vote.test/", "See what is due", "Join an election on a voting site"
PAGE = "elections/council-election/"
BUREAU = list(HOLDERS)[:3]
"""Of these, one downloads their share file, and another is absent from the count."""


class Network:
    """Carries the laptop's requests to the server, unless it is off."""

    is_on = True

    def __init__(self, server) -> None:
        self._server = server

    def __call__(self, *request):
        if not self.is_on:
            raise CouldNotCheck("{text}", text="No network.")
        return self._server(*request)


@contextmanager
def connected(hosted: HostedElection, machine: Path) -> Iterator[tuple[Laptop, Network]]:
    """Run a laptop's desk that reaches the election's server, and has its time."""
    with (
        laptop(machine) as at,
        time_machine.travel(hosted.clock.now, tick=False),
        asgi_server(hosted.app) as server,
        answering(network := Network(server)),
    ):
        yield at, network


def join(at: Laptop, hosted: HostedElection, participant: str = Exchange.STATION) -> Laptop:
    link = f"{ADDRESS}#{hosted.token(participant)}"
    return at.go().follow(JOIN).fill(link=link).press("Join the election")


def answer_until(room: Room, text: str) -> None:
    while text not in room.at.text:
        assert room.answer(), room.heard[-1]


def hold_first_meeting(root: Path, **options: object) -> None:
    """Deal with the network off, then hold the drill and sign the seal and the opening."""
    policy = KeyPolicy.of({f"trustee-{number}": name for number, name in enumerate(BUREAU)}, threshold=2)
    hosted = HostedElection.create(root / "server", hosted_draft(policy).replace(**options))
    hosted.exchange.open_key_meeting(on_laptop=True)
    hosted.exchange.submit()
    with connected(hosted, root / "laptop") as (at, network):
        at.plug_in(*STICKS)
        assert (
            "This election is on vote.test. This computer works for the whole committee."
            in join(at, hosted).text
        )
        network.is_on = False
        room = Room(at.press(DUE).press("The network is off on purpose"), at.machine / "Downloads")
        answer_until(room, "Try again")
        assert (hosted.stage, len(list(at.sticks.glob("*/*.share")))) == (
            "key",
            2,
        )
        network.is_on = True
        room.sit("Try again")
    (root / "heard.txt").write_text("\n".join(room.heard))


@pytest.fixture
def scheduled(tmp_path_factory: pytest.TempPathFactory, tmp_path: Path) -> HostedElection:
    """The server after the first meeting; the laptop's home is `tmp_path / "laptop"`."""
    shutil.copytree(built_once(tmp_path_factory, "station", hold_first_meeting), tmp_path, dirs_exist_ok=True)
    return HostedElection(tmp_path / "server", START)


def closed(hosted: HostedElection) -> HostedElection:
    hosted.at(OPENS)
    hosted.cast()
    hosted.at(GRACE_ENDS)
    return hosted


@pytest.mark.e2e
def test_bureau_deals_offline_and_signs_seal_and_opening_in_advance(scheduled, tmp_path: Path) -> None:
    assert scheduled.stage == "scheduled"
    assert "The vote opens " in (tmp_path / "heard.txt").read_text()
    assert not list(scheduled.root.rglob("*.share"))
    scheduled.at(OPENS)
    assert scheduled.stage == "voting"


def test_bureau_signs_amendment_counts_and_ends_log_without_secrets_of_server(
    scheduled, tmp_path: Path
) -> None:
    scheduled.at(OPENS)
    scheduled.cast()
    scheduled.office.extend_vote(GRACE_ENDS, grace_ends=GRACE_ENDS + 60, reason="A power cut.")
    with connected(scheduled, tmp_path / "laptop") as (at, _):
        Room(at.go(PAGE), at.machine / "Downloads").sit(DUE)
    assert scheduled.office.election.timetable.closes == GRACE_ENDS
    scheduled.at(GRACE_ENDS + 60)
    with connected(scheduled, tmp_path / "laptop") as (at, _):
        room = Room(at.go(PAGE), at.machine / "Downloads", counting=True)
        room.sit(DUE)
    heard = "\n".join(room.heard)
    assert all(
        text in heard for text in ("fingerprint of the ballot box", "Together", "VERIFIED", "under seal")
    )
    assert (scheduled.stage, scheduled.office.verify().verified) == ("ended", True)
    assert OBSERVATION in MinutesAct.from_bytes(scheduled.read(f"record/{paths.MINUTES}")).remarks
    assert all(b'"common"' in data for data in read_files(scheduled.office.record / "shares").values())
    on_laptop = b"".join(read_files(at.machine).values())
    assert not list(at.machine.rglob("private"))
    assert not [key for key in scheduled.folder.glob("private/*.key") if key.read_bytes() in on_laptop]


@pytest.mark.e2e
def test_bureau_accepts_an_upgrade_on_the_laptop_and_the_vote_opens(scheduled, tmp_path: Path) -> None:
    with upgraded():
        scheduled.office.accept_software(reason="An upgrade.")
        with connected(scheduled, tmp_path / "laptop") as (at, _):
            Room(at.go(PAGE), at.machine / "Downloads").sit(DUE)
        scheduled.at(OPENS)
        assert (scheduled.stage, scheduled.office.election.software.release) == ("voting", "9.0.0")


@pytest.mark.e2e
def test_station_signs_no_closing_after_another_trustees_fingerprint_differs(
    scheduled, tmp_path: Path
) -> None:
    with connected(closed(scheduled), tmp_path / "laptop") as (at, _):
        answer_until(
            Room(at.go(PAGE).press(DUE), at.machine / "Downloads", counting=True), "Paste the fingerprint"
        )
        own = at.page.select(".said li")[-1].text
        assert "Paste all of it" in at.press("Paste the fingerprint").reply(".button", text=own[:16]).alert
        assert "has the same ballot box" in at.press("Paste the fingerprint").reply(".button", text=own).text
        assert (
            "a different ballot box"
            in at.press("Paste the fingerprint").reply(".button", text=64 * "0").alert
        )
        assert at.press("Continue").path.endswith(PAGE)
    assert (scheduled.stage, scheduled.exchange.status().signers) == ("closing", ())


def test_link_is_neither_shown_nor_stored_in_clear_and_can_be_replaced(tmp_path: Path) -> None:
    hosted = HostedElection.create(tmp_path / "server")
    token = hosted.token(Exchange.STATION)
    with connected(hosted, tmp_path / "laptop") as (at, _):
        for link in ("", f"http://vote.test/#{token}", f"{ADDRESS}#{43 * 'A'}"):
            assert at.go("join/").fill(link=link).press("Join the election").alert
            assert (token in at.response.text, at.elections) == (False, [])
        assert token not in join(at, hosted).response.text
        assert token.encode() not in b"".join(read_files(at.machine).values())
        assert "Nothing to do yet" in at.press(DUE).text
        at.press("Continue")
        hosted._tokens[Exchange.STATION] = hosted.exchange.issue_token(Exchange.STATION)
        assert at.press(DUE).alert
        at.press("Pause the session")
        assert join(at, hosted).elections == ["council-election"]
        (at.machine / "state/desk-links.key").unlink()
        assert "no longer has the link" in at.press(DUE).alert
        at.press("Continue")
        (at.office.folder / "manifest.json").unlink()  # as when a synchronisation was cut short
        assert "Nothing to do yet" in join(at, hosted).press(DUE).text


@pytest.mark.e2e
def test_trustees_own_link_does_only_their_duties_with_stored_share(tmp_path: Path) -> None:
    hosted = HostedElection.create(tmp_path / "server").run_until("closing")

    def meanwhile(_wizard: WizardThread, _seconds: float) -> None:
        assert hosted.play("bruno"), hosted.stage

    with connected(hosted, tmp_path / "laptop") as (at, _), patch.object(WizardThread, "rest", meanwhile):
        assert "works for Alice Martin" in join(at, hosted, "alice").text
        assert "Signing the closing" in at.press(DUE).text
        assert "The result may show how these people voted" in at.text
        assert "Check receipts" in at.text
        assert "Not a whole receipt" in at.reply(".button", text="DJJK-XMZX-XEQE").text
        assert "that Bruno Petit sent" in at.reply(".button", text="").text
        at.reply(".button", text="none").reply(".button", text="none").press("Yes")
        assert "Signing the minutes" in at.reply(".button", secret=CODE).text
        at.press("Write or replace my remarks").reply(".button", text=OBSERVATION).press("Yes")
        at.press("Sign the minutes")
        assert "Not yet signed: Chloé Durand" in at.text
        assert "the log has ended" in at.press("Yes").text
        hold_purge(hosted.folder, "Case 12")
        assert "The election is challenged" in at.press("Continue").press(DUE).text
        hold_purge(hosted.folder, "")
        at.press("Continue").press(DUE).press("Yes")
        assert "is destroyed" in at.reply(".button", secret=CODE).text
    assert OBSERVATION in MinutesAct.from_bytes(hosted.read(f"record/{paths.MINUTES}")).remarks
    assert all(b'"own"' in data for data in read_files(hosted.office.record / "shares").values())
    assert (hosted.stage, hosted.exchange.status().duties["alice"]) == ("ended", ())
    assert not list(at.machine.rglob("*.share"))


@pytest.mark.exhaustive
def test_trustees_own_link_asks_for_a_share_that_is_kept_elsewhere(tmp_path: Path) -> None:
    hosted = HostedElection.create(tmp_path / "server")
    hosted.deal_on_laptop(store_shares=False)
    share = hosted.run_until("ended").share_file("alice").read_bytes()
    with connected(hosted, tmp_path / "laptop") as (at, _):
        assert "sign nothing" in join(at, hosted, "alice").press(DUE).press("Yes").text
        at.give_share(("alice.share", share))
        assert "Destroy the medium now" in at.reply(".button", secret=CODE).text
    assert hosted.exchange.status().duties["alice"] == ()


@pytest.mark.e2e
def test_bureau_types_observations_at_terminal_with_stations_link(tmp_path: Path) -> None:
    hosted = HostedElection.create(tmp_path / "server").run_until("minutes")
    link = f"{ADDRESS}#{hosted.token(Exchange.STATION)}"
    with (
        asgi_server(hosted.app) as server,
        answering(server),
        closing(ScriptedTerminal(tmp_path, "--lang", "en", "trustee", link, "--folder", "own")) as terminal,
    ):
        terminal.choose("Add or correct observations")
        terminal.answer("finish with an empty line", "One complaint.\n")
        terminal.choose("They are complete and correct")
        terminal.choose("Later")
        assert terminal.end() == 1
    assert hosted.exchange.status().remarks == {Exchange.STATION: "One complaint."}


def test_default_way_to_show_a_new_code_waits_until_it_is_written_down() -> None:
    WizardUI.show_new_code(ui := Mock(spec=WizardUI), "Alice Martin", CODE)
    assert [name for name, *_ in ui.method_calls] == ["show_text", "show_list", "choose"]
    ui.show_list.assert_called_once_with([CODE])


@pytest.mark.e2e
def test_terminal_holds_stations_session_with_its_link(scheduled, tmp_path: Path) -> None:
    scheduled.at(OPENS)
    scheduled.office.suspend(reason="A power cut.")
    files = {BUREAU[0]: tmp_path / "laptop/sticks/ANNE", BUREAU[1]: tmp_path / "laptop/sticks/PAUL"}
    link = f"{ADDRESS}#{scheduled.token(Exchange.STATION)}"
    with (
        time_machine.travel(OPENS, tick=False),
        asgi_server(scheduled.app) as server,
        answering(server),
        closing(ScriptedTerminal(tmp_path, "--lang", "en", "trustee", link, "--folder", "own")) as terminal,
    ):
        for name, stick in files.items():
            terminal.choose(name)
            terminal.answer(f"Share file of {name}", str(stick))
            terminal.answer_hidden("Activation code", HOLDERS[name])
        terminal.see("Come back for the count")
        assert terminal.end() == 0
    assert scheduled.office.election.is_suspended(scheduled.office.election.manifest.contests[0].id)


@pytest.mark.e2e
def test_station_hosts_circle_and_sends_its_key_to_server(tmp_path: Path) -> None:
    hosted = HostedElection.create(tmp_path / "server")
    hosted.exchange.open_key_meeting(on_laptop=True)
    invite = UsbTransport.invite

    def invite_and_play_participants(drive: UsbTransport, invitation: Invitation) -> None:
        invite(drive, invitation)
        parties = [DkgParticipant(invitation, index) for index in (1, 2, 3)]

        def run_round() -> None:
            number, messages = parties[0].transcript.next_round, [party.message for party in parties]
            for party in parties:
                drive.post(attempt_name(invitation), number, party.index, party.message)
                party.receive(messages)

        while parties[0].message:
            run_round()
        for party in parties:
            party.sign_result()
        run_round()

    with connected(hosted, tmp_path / "laptop") as (at, _):
        at.plug_in("ROUND")
        join(at, hosted).press(DUE).press("Yes").press("Do without a dealer")
        at.press("Begin, with one USB stick").press("Yes")
        with patch.object(UsbTransport, "invite", invite_and_play_participants):
            at.reply("[name=stick]")
        assert "Each share is checked" in at.press("Continue").text
    assert (hosted.stage, read_keys(hosted.folder).is_distributed) == ("drill", True)


@pytest.mark.e2e
def test_trustees_own_link_joins_key_meeting_and_stores_share_under_random_code(tmp_path: Path) -> None:
    hosted = HostedElection.create(tmp_path / "server")
    hosted.exchange.open_key_meeting()
    bruno_has_signed = threading.Event()

    def meanwhile(_wizard: WizardThread, _seconds: float) -> None:
        bruno_has_signed.set()
        others.result()
        hosted.play("alice", "chloe")  # it also advances, as the web API would after their last message

    with connected(hosted, tmp_path / "laptop") as (at, _), ThreadPoolExecutor() as pool:
        join(at, hosted, "bruno").press(DUE)
        others = pool.submit(
            hosted.join, "alice", "chloe", before_signing=lambda: bruno_has_signed.wait(DEADLINE)
        )
        assert "Type the number that Alice Martin reads out" in at.press("Yes").text
        at.reply(".button", text=wait_until(lambda: hosted.number)).press("Yes").press("Yes")
        assert "the only one who can see" in at.text
        code = at.press("Yes").page.select_one("[data-secret]").text
        assert code not in at.press("I have written it down").text
        with patch.object(WizardThread, "rest", meanwhile):
            assert "The key is made. The organiser will ask" in at.reply(".button", secret=code).text
    assert (hosted.stage, read_keys(hosted.folder).is_distributed) == ("ready", True)
    (share,) = (at.machine / "state").rglob("*.share")
    assert share.read_bytes() == hosted.seat("bruno").read_share()


@pytest.mark.e2e
def test_bureau_signs_a_cancellation_on_the_laptop_and_keeps_its_shares_during_a_hold(
    scheduled, tmp_path: Path
) -> None:
    scheduled.at(OPENS)
    scheduled.exchange.cancel_vote(reason="A wrong roll.")
    with connected(scheduled, tmp_path / "laptop") as (at, _):
        room = Room(at.go(PAGE), at.machine / "Downloads")
        room.sit(DUE)
        assert "Council election" in at.go().text
    assert scheduled.stage == "cancelled"
    assert all(text in "\n".join(room.heard) for text in ("A wrong roll.", "under seal"))
    with connected(scheduled, tmp_path / "laptop") as (at, _):
        room = Room(at.go(PAGE), at.machine / "Downloads")
        room.sit(DUE)
    assert "destroys their" in "\n".join(room.heard)
    hold_purge(scheduled.folder, "Case 12")
    with connected(scheduled, tmp_path / "laptop") as (at, _):
        room = Room(at.go(PAGE), at.machine / "Downloads")
        room.sit(DUE)
    assert "The election is challenged" in "\n".join(room.heard)
    assert "destroys their" not in "\n".join(room.heard)


@pytest.mark.exhaustive
def test_bureau_saves_the_list_and_opens_it_before_decrypting_on_the_laptop(tmp_path: Path) -> None:
    hold_first_meeting(tmp_path, checking_minutes=15)
    hosted = closed(HostedElection(tmp_path / "server", START))
    with connected(hosted, tmp_path / "laptop") as (at, _):
        room = Room(at.go(PAGE).press(DUE), at.machine / "Downloads", counting=True)
        answer_until(room, "Save the list of tracking codes")
        at.press("Save the list").wait().fill(path="Downloads").press("Use this folder").wait()
        assert list(room.downloads.glob("tracking-codes-*.txt"))
        assert not hosted.exchange.status().decrypted
        at.press("The deadline has passed").wait().fill(path="Downloads")
        room.sit("Use this folder")
    assert hosted.stage == "ended"
