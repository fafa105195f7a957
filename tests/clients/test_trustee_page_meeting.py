# SPDX-License-Identifier: GPL-3.0-or-later
"""The key meeting in `trustee.html`, in Chromium (RMT-1 to RMT-7)."""
# ruff: noqa: F811 - imported fixtures are named as arguments

from __future__ import annotations

import re
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

import pytest

from support.hosted import TRUSTEES, HostedElection
from support.site_browser import browser  # noqa: F401 - fixture
from support.trustee_page_fixtures import Visitor, hosted, serve, stack, visitor  # noqa: F401 - fixtures

pytestmark = pytest.mark.e2e


@pytest.mark.exhaustive
def test_key_meeting_goes_on_after_a_reload_at_each_screen(
    hosted: HostedElection, serve: Callable, visitor: Visitor
) -> None:
    """RMT-4. Each reload ends an attempt, and nobody starts another but the chair."""
    hosted.exchange.open_key_meeting()
    serve(hosted)
    alice, bruno, chloe = committee = [visitor(hosted, name) for name in TRUSTEES]

    def compare_number() -> None:
        for trustee in (bruno, chloe):
            trustee.enter_number(alice.number())

    def start_again() -> None:
        attempt = hosted.exchange.status().attempt
        bruno.open()
        bruno.reaches("place-taken")
        assert "Ask Alice Martin to press" in bruno.text()
        assert hosted.exchange.status().attempt == attempt
        alice.tab.page.get_by_text("Has somebody closed their page?").click()
        alice.tab.page.get_by_role("button", name="Start again").click()
        for trustee in committee:
            trustee.reaches("join")
            assert "is void" in trustee.text()

    stages = [
        lambda: [trustee.join() for trustee in committee] and bruno.reaches("number"),
        lambda: compare_number() or [trustee.tick_names() for trustee in committee],
        lambda: bruno.note_code() or bruno.reaches("custody"),
    ]
    bruno.reaches("join")
    assert "You take part as the trustee Bruno Petit, and get a share" in bruno.text()
    bruno.open()  # before joining, a reload costs nothing
    for reached in range(1, len(stages) + 1):
        for stage in stages[:reached]:
            stage()
        start_again()

    for stage in stages:
        stage()
    bruno.write("code", bruno.code[::-1])
    assert "does not open your key share" in bruno.attempt("custody")
    bruno.press("show-code")
    assert not bruno.count("[name=code]")
    bruno.note_code()
    assert bruno.code not in bruno.tab.page.content()
    bruno.write("code", re.sub(r"\W", "", bruno.code).upper())
    bruno.press("custody")
    bruno.reads("Waiting for Alice Martin and Chloé Durand")
    bruno.open()  # his signature is posted, so the key survives this
    bruno.reaches("place-taken")
    assert "stopped" not in bruno.text()
    for trustee in (alice, chloe):
        trustee.note_code()
        trustee.prove_code()
    bruno.unlock()
    alice.reads("The key is ready")


def test_another_number_ends_the_attempt_and_a_slip_does_not(
    hosted: HostedElection, serve: Callable, visitor: Visitor
) -> None:
    """RMT-3, RMT-5."""
    hosted.exchange.open_key_meeting()
    serve(hosted)
    alice, bruno, chloe = committee = [visitor(hosted, name) for name in TRUSTEES]
    assert "Tick the box" in alice.attempt("join")
    alice.join()
    alice.reads("Waiting for Bruno Petit and Chloé Durand")
    for trustee in (bruno, chloe):
        trustee.join()
    first = alice.number()
    bruno.write("number", f"{(int(first[0]) + 1) % 10}{first[1:]}")
    assert "A digit is wrong" in bruno.attempt("number")
    assert first not in bruno.tab.page.content()
    bruno.enter_number(first)
    assert "Wait until you have heard" in bruno.attempt("make-key")
    bruno.press("other-number")
    for trustee in committee:
        trustee.reaches("attempt-ended")

    alice.press("restart")
    for trustee in committee:
        trustee.reads("Any activation code from the earlier attempt is void")
        trustee.join()
    chloe.enter_number(first if alice.number() != first else "000 000 000")
    chloe.reaches("attempt-ended")
    assert "not the number" in chloe.text()
    assert not hosted.seat("alice").senders(hosted.exchange.status().attempt, "2")[0]


def test_share_that_the_server_does_not_store_is_downloaded_and_chosen_again(
    tmp_path: Path, stack: ExitStack, hosted: HostedElection, serve: Callable, visitor: Visitor
) -> None:
    """RMT-7. The other two seats are played in Python."""
    hosted.exchange.open_key_meeting(store_shares=False)
    server = serve(hosted)
    others = stack.enter_context(ThreadPoolExecutor(1)).submit(hosted.join, "bruno", "chloe")
    alice = visitor(hosted, "alice")
    alice.join()
    alice.tick_names()
    alice.note_code()
    alice.write("code", alice.code)
    assert "Choose your share file" in alice.attempt("custody")
    with alice.tab.page.expect_download() as download:
        alice.tab.page.get_by_role("button", name="Download my share file").click()
    download.value.save_as(file := tmp_path / "saved.json")
    alice.tab.choose("[name=share]", file)
    alice.prove_code()
    others.result()
    assert b"evote/key-share" not in server.received
    assert "close this tab and restart your computer" in alice.tab.page.inner_text("#pinned")

    alice.leave()
    elsewhere = visitor(hosted, "alice")
    elsewhere.code = alice.code
    hosted.exchange.advance()
    hosted.play("bruno", "chloe")
    elsewhere.unlock(file)
    elsewhere.until(lambda: not hosted.play("bruno", "chloe") and hosted.stage == "ready")
    elsewhere.reads("Keep your link, your activation code and your share file")


@pytest.mark.exhaustive
def test_observer_takes_part_in_the_key_meeting_without_a_code(
    stack: ExitStack, hosted: HostedElection, serve: Callable, visitor: Visitor
) -> None:
    """RMT-1. With four participants, the chair and one other could take the key, and the page says so."""
    hosted.exchange.open_key_meeting(observers=["Denis Roux"])
    serve(hosted)
    trustees = stack.enter_context(ThreadPoolExecutor(1)).submit(hosted.join, *TRUSTEES)
    denis = visitor(hosted, hosted.exchange.status().participants[-1].id)
    denis.reads("Alice Martin and Denis Roux")
    denis.join()
    denis.reaches("number")
    denis.tab.visit(denis.link)  # the same link again, in the same tab
    denis.until(lambda: hosted.number)
    denis.enter_number(hosted.number)
    denis.tick_names()
    trustees.result()
    hosted.exchange.advance()  # this server has no scheduler, and the last post may not have come through it
    denis.reads("Every key share is being tested")
    assert denis.screens == 2
    assert denis.tab.run("return location.hash") == ""


@pytest.mark.exhaustive
def test_page_marks_an_observer_among_the_names_to_tick(
    stack: ExitStack, hosted: HostedElection, serve: Callable, visitor: Visitor
) -> None:
    hosted.exchange.open_key_meeting(observers=["Bruno Pettit", "Denis Roux"])
    serve(hosted)
    *others, own = (person.id for person in hosted.exchange.status().participants)
    joined = stack.enter_context(ThreadPoolExecutor(1)).submit(hosted.join, *others)
    denis = visitor(hosted, own)
    denis.reaches("join")
    denis.join()
    denis.until(lambda: hosted.number)
    denis.enter_number(hosted.number)
    denis.wait_for("#number")
    ticks = denis.text("fieldset")
    denis.tick_names()
    joined.result()
    assert "Bruno Pettit, observer" in ticks
    assert "Bruno Petit, trustee" in ticks  # or a trustee could be named "Eve, observer"
    assert ticks.count("observer") == 1
