# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore says how many ballots it has lost (BAK-41), and asks the trustees again (BAK-42)."""

from __future__ import annotations

import pytest

from evote.office.remote.snapshot import RemoteDuty
from hosting import faults
from hosting.drivers.embedded import EmbeddedHost
from hosting.drivers.host import CLEO, DAN, MINUTE, PUBLISHES, VOTE, Host
from hosting.ending import continue_halted_votes, finish
from hosting.matrix import folder_setups
from support.hosted_desk import CLOSES, DAY, HOUR


def lose_and_restore(host: Host) -> None:
    with host.stopped():
        faults.lose_machine(host)
        host.restore()
    host.tick()


@folder_setups("embedded-sqlite-server")
def test_organiser_is_told_how_many_ballots_are_lost(host: Host, caplog: pytest.LogCaptureFixture) -> None:
    host.wait(11 * MINUTE)
    host.vote(CLEO)
    host.vote(DAN)
    host.wait(2 * MINUTE)
    lose_and_restore(host)
    assert "at least 2." in host.messages()[-1]
    if isinstance(host, EmbeddedHost):  # the site's command prints it
        assert any("is restored" in said and "at least 2." in said for said in caplog.messages)
    lose_and_restore(host)
    assert "at least 2." in str(host.exchange().status().alerts[0].text)
    continue_halted_votes(host)
    finish(host, lost=[CLEO, DAN])


def act(host: Host, trustee: str) -> None:
    played = host._trustees(VOTE)
    played.do(trustee, RemoteDuty(**played.seat(trustee).state()["duties"][0]))
    host.exchange().advance()
    host.tick()


@folder_setups("site", only="sqlite-trustees")
@pytest.mark.parametrize(
    "stage",
    [
        pytest.param("closing", marks=pytest.mark.exhaustive),
        "decryption",
        pytest.param("minutes", marks=pytest.mark.exhaustive),
    ],
)
def test_trustee_is_asked_again_for_what_was_lost(host: Host, stage: str) -> None:
    host.wait_until(PUBLISHES)
    host.wait_until(CLOSES + HOUR)
    while host.stage() != stage:
        act(host, host.exchange().status().awaited[0])
    host.wait(DAY + MINUTE)  # a backup that remembers the request
    trustee = host.exchange().status().awaited[0]
    act(host, trustee)
    told = len(host.messages(trustee))
    lose_and_restore(host)
    host.wait(HOUR, ticks=2)
    assert trustee in host.exchange().status().awaited
    (request,) = host.messages(trustee)[told:]
    assert "please do it again" in request
    finish(host)
    assert not any("at least" in text for text in host.messages())


@folder_setups(only="site-sqlite-trustees")
def test_command_gives_the_figure_and_never_claims_every_ballot(host: Host) -> None:
    host.wait(11 * MINUTE)
    host.vote(CLEO)
    host.wait(2 * MINUTE)
    assert "at least 1." in host.rehearse()
    lose_and_restore(host)
    assert "at least 1." in host._overview().text
    continue_halted_votes(host)
    host.wait_until(PUBLISHES)
    host.wait_until(CLOSES + HOUR)
    said = host.rehearse()
    assert "closed, without any ballots that were lost earlier" in said
    assert "at least 1." in said
