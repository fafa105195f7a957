# SPDX-License-Identifier: GPL-3.0-or-later
"""Trustees use `trustee.html` in real browsers, against a hosted election (RMT)."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import pytest
from playwright.sync_api import Browser

from evote import BallotBox, KeyPolicy
from evote.crypto.password_encryption import decrypt_with_password
from evote.encoding import encode_base64url
from evote.manifest import Contest
from evote.record.key_share import KeyShareFile, KeyShareSecret
from support import webdriver
from support.accessibility import axe, axe_faults  # noqa: F401 - fixture
from support.browser_trustee import BrowserTrustee, ChromiumTab, WebDriverTab
from support.hosted import CLOSES, CODE, OPENS, TRUSTEES, HostedElection, hosted_draft
from support.node import ROOT
from support.second_verifier import second_report
from support.site_browser import SPILLING, browser  # noqa: F401 - fixture
from support.trustee_tour import count, make_key_and_seal, vote

pytestmark = pytest.mark.e2e

MARKUP = "<img src=x onerror=alert(1)> {name} & <b>"
STORED = """return (async () => {
  const done = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
  const found = [{ ...localStorage }, { ...sessionStorage }, document.cookie, history.state, await caches.keys()];
  for (const { name } of await indexedDB.databases()) {
    const database = await done(indexedDB.open(name));
    for (const store of database.objectStoreNames) {
      for (const read of ["getAllKeys", "getAll"]) found.push(await done(database.transaction(store).objectStore(store)[read]()));
    }
    database.close();
  }
  const plain = (_, value) => (value instanceof Uint8Array ? String.fromCharCode(...value) : value);
  return JSON.stringify(found, plain);
})();"""
ERASE = """sessionStorage.clear();
return new Promise((resolve) => (indexedDB.deleteDatabase("evote-trustee").onsuccess = () => resolve()));"""


class Server:
    """Serves one election at a fixed address, and keeps every request. `hosted` may be replaced by a copy."""

    def __init__(self, hosted: HostedElection) -> None:
        self.hosted, self.received = hosted, bytearray()
        for trustee in TRUSTEES:
            hosted.token(trustee)  # before any copy is made

    async def __call__(self, scope: Any, receive: Any, send: Any) -> None:
        async def recording() -> Any:
            message = await receive()
            self.received += message.get("body", b"")
            return message

        self.received += repr([scope.get(part) for part in ("path", "query_string", "headers")]).encode()
        await self.hosted.app(scope, recording, send)


@pytest.fixture
def stack() -> Iterator[ExitStack]:
    with ExitStack() as made:
        yield made


@pytest.fixture
def serve(stack: ExitStack) -> Callable[[HostedElection], Server]:
    def start(hosted: HostedElection) -> Server:
        server = Server(hosted)
        stack.enter_context(hosted.serve(server))
        return server

    return start


@pytest.fixture
def hosted(tmp_path: Path) -> HostedElection:
    return HostedElection.create(tmp_path / "server")


Visitor = Callable[..., BrowserTrustee]


@pytest.fixture
def visitor(browser: Browser, stack: ExitStack) -> Iterator[Visitor]:  # noqa: F811
    """Open a trustee's link in a new browser profile. Afterwards, no page may have had an uncaught error."""
    errors: list[object] = []

    def start(hosted: HostedElection, trustee: str, *, address: str = "", **options: Any) -> BrowserTrustee:
        context = stack.enter_context(browser.new_context(**{"locale": "en-GB", **options}))
        context.on("weberror", lambda error: errors.append(error.error))
        made = BrowserTrustee(ChromiumTab(context.new_page()), code=CODE, now=hosted.clock.now)
        made.link = hosted.link(trustee)
        made.open(address)
        return made

    yield start
    assert not errors


def decryption_shares(hosted: HostedElection, trustee: str) -> list[Path]:
    posted = (hosted.folder / "inbox" / trustee).glob("*.json")
    return [file for file in posted if json.loads(file.read_bytes())["type"] == "evote/share"]


def count_with_bruno(hosted: HostedElection, alice: BrowserTrustee) -> None:
    hosted.play("bruno")
    alice.compare([alice.fingerprint(), None])
    alice.decrypt()
    alice.reads("Your part of the decryption is sent")
    hosted.play("bruno")


def test_whole_election_takes_at_most_twelve_screens_and_leaks_no_secret(
    tmp_path: Path,
    stack: ExitStack,
    serve: Callable,
    visitor: Visitor,
    axe: Path,  # noqa: F811
) -> None:
    """Two trustees use Chromium, one of them in French on a narrow screen, and one Firefox. Names hold markup."""
    contest = Contest.of_lists(MARKUP, {"Together": [MARKUP, "Second"], "Renewal": ["Third"]}, seats=1)
    policy = KeyPolicy.of({**TRUSTEES, "chloe": MARKUP}, threshold=2)
    draft = hosted_draft(policy, title=MARKUP, contests=[contest.replace(id="council")])
    hosted = HostedElection.create(tmp_path / "server", draft)
    server = serve(hosted)
    alice = visitor(hosted, "alice", locale="fr-FR", viewport={"width": 390, "height": 800})
    (tmp_path / "firefox").mkdir()
    firefox = WebDriverTab(stack.enter_context(webdriver.firefox(tmp_path / "firefox")))
    bruno = BrowserTrustee(firefox, hosted.link("bruno"), now=hosted.clock.now)
    chloe = visitor(hosted, "chloe")
    committee, examined = (alice, bruno, chloe), []

    def examine(button: str) -> None:
        examined.append(button)
        assert not alice.count("img, b")
        assert not axe_faults(alice.tab.page, axe), button
        assert not alice.tab.run(SPILLING, 390), button
        assert alice.tab.run("return document.querySelector('main').contains(document.activeElement)"), button
        if button in ("join", "make-key", "sign-seal", "compare", "decrypt", "sign-minutes"):
            assert MARKUP in alice.text(), button

    alice.seen = examine
    for trustee in committee:
        trustee.reaches("status")
        assert trustee.tab.run("return location.href") == hosted.url
    make_key_and_seal(hosted, committee)
    stores = [trustee.tab.run(STORED) for trustee in committee]
    vote(hosted, committee)
    count(committee)
    assert re.search(r"Together\s+2\s+Renewal\s+1\s+Blank\s+0", bruno.text())
    assert f"Elected from Together: {MARKUP}" in bruno.text()
    chloe.add_remarks(f"I object. {MARKUP}")
    for trustee in committee:
        trustee.reads(f"I object. {MARKUP}")
        trustee.sign_minutes()
    chloe.reads("the election has ended")

    assert max(trustee.screens for trustee in committee) <= 12
    assert len(examined) == 10
    assert hosted.office.verify().verified
    assert not second_report(hosted.office.record).findings

    stores += [trustee.tab.run(STORED) for trustee in committee]
    assert all("evote/key-share" in store for store in stores)
    on_server = b"".join(file.read_bytes() for file in hosted.root.rglob("*") if file.is_file())
    everything = (
        bytes(server.received)
        + on_server
        + "".join(json.dumps(json.loads(one), ensure_ascii=False) for one in stores).encode()
    )
    for name, trustee in zip(TRUSTEES, committee, strict=True):
        for secret in secrets_of(hosted, name, trustee.code):
            assert secret not in everything


def secrets_of(hosted: HostedElection, trustee: str, code: str) -> Iterator[bytes]:
    """Yield a trustee's code, key share and signing key, in each form in which they could leak."""
    yield from (code.encode(), re.sub(r"\W", "", code).encode())
    file = KeyShareFile.from_bytes(hosted.seat(trustee).read_share())
    secret = KeyShareSecret.from_bytes(decrypt_with_password(file.sealed.box, code, file.header.to_bytes()))
    for value in (secret.key_share, secret.signing_seed):
        yield from (value, value.decode("latin-1").encode(), encode_base64url(value).encode())
        yield from (value.hex().lstrip("0").encode(), str(int.from_bytes(value)).encode())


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
        bruno.reaches("attempt-ended")
        assert "Ask Alice Martin to press" in bruno.text()
        assert hosted.exchange.status().attempt == attempt
        alice.tab.page.get_by_text("Has somebody closed their page?").click()
        alice.tab.page.get_by_role("button", name="Start again").click()
        for trustee in committee:
            trustee.reaches("join")

    stages = [
        lambda: [trustee.join() for trustee in committee] and bruno.reaches("number"),
        lambda: compare_number() or [trustee.tick_names() for trustee in committee],
        lambda: bruno.note_code() or bruno.reaches("custody"),
    ]
    bruno.reaches("join")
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
    for trustee in (alice, chloe):
        trustee.note_code()
        trustee.prove_code()
    bruno.reaches("attempt-ended")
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

    alice.leave()
    elsewhere = visitor(hosted, "alice")
    elsewhere.code = alice.code
    hosted.exchange.advance()
    hosted.play("bruno", "chloe")
    elsewhere.unlock(file)
    elsewhere.until(lambda: not hosted.play("bruno", "chloe") and hosted.stage == "ready")


def reload(trustee: BrowserTrustee) -> None:
    trustee.tab.page.reload()
    trustee.set_clock(trustee.now)


def erase_storage(trustee: BrowserTrustee) -> None:
    trustee.tab.run(ERASE)
    reload(trustee)
    trustee.paste_link()
    trustee.reads("This browser has no memory of this election")


def open_second_tab(trustee: BrowserTrustee) -> None:
    first = BrowserTrustee(trustee.tab)
    trustee.tab = ChromiumTab(first.tab.page.context.new_page())
    trustee.open()
    trustee.press("take-over")
    first.reaches("other-tab")
    first.tab.page.close()


@pytest.mark.parametrize("interrupt", [reload, erase_storage, open_second_tab])
def test_election_goes_on_after_an_interruption_at_each_screen_from_the_seal(
    hosted: HostedElection, serve: Callable, visitor: Visitor, interrupt: Callable
) -> None:
    """RMT-8, SHR-5. The code is miscopied each time, too."""
    server = serve(hosted.run_until("seal"))
    alice = visitor(hosted, "alice")

    def interrupt_at(screen: str) -> None:
        alice.reaches(screen)
        interrupt(alice)
        alice.write("code", CODE + "s")
        assert "does not open your key share" in alice.attempt("unlock")
        alice.unlock()

    interrupt_at("unlock")
    interrupt_at("seal")
    hosted.play("bruno")
    alice.sign_seal()
    interrupt_at("open")
    alice.reads("Renewal")  # this visit has not shown the seal
    hosted.play("bruno")
    alice.sign_opening()
    alice.reads("The opening is signed")
    vote(hosted, [alice])

    alice.open()
    alice.unlock()
    interrupt_at("fingerprints")
    alice.compare([None, None])
    interrupt_at("decrypt")
    alice.compare([None, None])
    alice.decrypt()
    alice.reads("Waiting for Bruno Petit and Chloé Durand")
    interrupt_at("decrypt")
    assert not decryption_shares(hosted, "alice")
    count_with_bruno(hosted, alice)
    interrupt_at("minutes")
    alice.sign_minutes()
    hosted.play("bruno")
    alice.end()
    alice.reads("the election has ended")
    assert server.received.count(b'"type":"evote/share"') == 1
    assert hosted.office.verify().verified


def test_second_box_is_refused_by_memory_and_then_by_its_fingerprint(
    tmp_path: Path, hosted: HostedElection, serve: Callable, visitor: Visitor
) -> None:
    """RMT-11, SHR-5. The server and Bruno show Alice the box without its last ballot."""
    server = serve(hosted.run_until("voting"))
    second = hosted.copy_to(tmp_path / "second").run_until("closing", votes=["together", "together"])
    hosted.run_until("closing")
    alice = visitor(hosted, "alice")
    alice.unlock()
    first = alice.fingerprint()
    count_with_bruno(hosted, alice)

    alice.leave()
    server.hosted = second
    alice.open()
    alice.unlock()
    alice.reaches("refused")
    assert re.search("another box|contradicts", alice.text())

    erase_storage(alice)
    alice.unlock()
    assert "Send your fingerprint" not in alice.attempt("compare")
    alice.write("fingerprint", alice.fingerprint()[:39])
    assert "is not whole" in alice.attempt("compare")
    alice.compare([alice.fingerprint(), first])
    alice.reaches("different-box")
    assert "Chloé Durand" in alice.text()
    alice.open()
    alice.unlock()
    alice.reaches("different-box")
    assert not decryption_shares(second, "alice")


def test_page_does_not_decrypt_early_or_without_its_memory(
    hosted: HostedElection, serve: Callable, visitor: Visitor
) -> None:
    """RMT-8, RMT-10."""
    serve(hosted.run_until("decryption", players=["alice", "bruno", "chloe"]))
    alice = visitor(hosted, "alice")
    alice.set_clock(CLOSES - 3600)
    alice.reads("clock and the server’s differ")
    alice.unlock()
    alice.until(lambda: alice.screen == "fingerprints" or "does not close until" in alice.text())
    if alice.screen == "fingerprints":
        alice.compare([None, None])
    alice.reads("does not close until")

    alice.set_clock(hosted.clock.now)
    alice.open()
    alice.unlock()
    alice.compare([None, None])
    alice.reaches("decrypt")
    alice.tab.run("""window.put = IDBObjectStore.prototype.put;
        IDBObjectStore.prototype.put = () => { throw new DOMException("", "QuotaExceededError"); };""")
    alice.decrypt()
    alice.wait_for("[value=retry]")
    assert "This browser cannot store" in alice.text()
    assert not decryption_shares(hosted, "alice")
    alice.tab.run("IDBObjectStore.prototype.put = window.put")
    alice.press("retry")
    alice.reads("Your part of the decryption is sent")
    assert decryption_shares(hosted, "alice")


def test_key_of_a_counted_election_is_not_sealed_again(
    tmp_path: Path, hosted: HostedElection, serve: Callable, visitor: Visitor
) -> None:
    """RMT-22, against a server that has forgotten the key's first use."""
    server = serve(hosted.run_until("ready"))
    again = hosted.copy_to(tmp_path / "again")
    again.office.revise(again.office.draft.replace(title="Second round"))
    again.run_until("seal")
    alice = visitor(hosted.run_until("closing"), "alice")
    alice.unlock()
    count_with_bruno(hosted, alice)
    alice.leave()
    server.hosted = again
    alice.open()
    alice.unlock()
    alice.reaches("refused")
    assert "This key has already served" in alice.text()
    assert not again.exchange.status().signers


def test_resealing_names_the_void_id_and_the_old_election_is_not_counted(
    tmp_path: Path, hosted: HostedElection, serve: Callable, visitor: Visitor
) -> None:
    """RMT-15."""
    server = serve(hosted.run_until("scheduled"))
    old, void = hosted.copy_to(tmp_path / "old").run_until("closing"), hosted.office.election.id.hex()
    hosted.exchange.unfreeze()
    hosted.office.revise(hosted.office.draft.replace(title="Corrected"))
    hosted.exchange.submit("A name was misspelt")
    alice = visitor(hosted.run_until("seal"), "alice")
    alice.unlock()
    alice.reads("A name was misspelt")
    assert void in alice.text().replace(" ", "")
    hosted.play("bruno")
    alice.sign_seal()
    assert alice.election_id() != void
    assert "Compare the id first" in alice.attempt("sign-open")
    alice.sign_opening()

    alice.leave()
    server.hosted = old
    alice.set_clock(old.clock.now)
    alice.open()
    alice.unlock()
    alice.reaches("refused")
    assert "another election" in alice.text()


def test_share_check_hold_alert_and_amendments(
    hosted: HostedElection, serve: Callable, visitor: Visitor
) -> None:
    """KEY-10, RMT-15, AMD."""
    serve(hosted.run_until("scheduled"))
    hosted.at(OPENS - 24 * 3600)
    hosted.exchange.hold(True)
    alice = visitor(hosted, "alice")
    alice.reads("put the opening on hold")
    alice.reads("A key has been made in your name")  # RMT-19
    alice.unlock()
    alice.reads("the committee can now see")
    assert (hosted.folder / "inbox" / "alice" / "checked.json").exists()
    assert "A key has been made in your name" not in alice.text()

    roll = hosted.folder / "manifest.json"
    sealed = roll.read_bytes()
    roll.write_bytes(sealed.replace(b"Renewal", b"Removal"))
    hosted.at(OPENS - 20 * 3600)
    alice.reads("The server reports a problem")
    roll.write_bytes(sealed)
    hosted.exchange.hold(False)
    hosted.run_until("voting")
    alice.set_clock(hosted.clock.now)

    for propose, title in (
        (lambda: hosted.office.suspend(reason=MARKUP), "Suspend the vote"),
        (lambda: hosted.office.resume(reason=MARKUP), "Resume the vote"),
        (lambda: hosted.office.extend_vote(CLOSES + 3600, reason=MARKUP), "Extend the vote"),
        (lambda: hosted.office.replace_reference_key("stolen", reason=MARKUP), "Replace the key"),
    ):
        propose()
        alice.reads(title)
        assert MARKUP in alice.text()
        alice.sign_amendment()
        hosted.play("bruno")
        assert not hosted.exchange.status().act
    assert hosted.office.election.timetable.closes == CLOSES + 3600


def test_saved_page_with_a_dealt_share_file_counts_and_destroys(
    tmp_path: Path, hosted: HostedElection, serve: Callable, visitor: Visitor
) -> None:
    """RMT-14, KEY-12."""
    hosted.deal_on_laptop(store_shares=False)
    server = serve(hosted.run_until("closing"))
    saved = tmp_path / "trustee.html"
    saved.write_bytes((ROOT / "src" / "evote" / "web" / "trustee.html").read_bytes())
    alice = visitor(hosted, "alice", address=saved.as_uri())
    alice.write("link", alice.link[:-1])
    assert "not a whole link" in alice.attempt("link")
    alice.paste_link()
    alice.write("code", CODE)
    for file, mistake in (
        (saved, "not a share file"),
        (hosted.share_file("bruno"), "belongs to Bruno Petit"),
    ):
        alice.tab.choose("[name=share]", file)
        assert mistake in alice.attempt("unlock")
    alice.tab.page.get_by_role("button", name="Français").click()
    assert alice.text("h1") == "Saisissez votre code d’activation"
    alice.tab.page.get_by_role("button", name="English").click()
    alice.tab.choose("[name=share]", hosted.share_file("alice"))
    alice.press("unlock")  # the code has survived all this
    count_with_bruno(hosted, alice)
    alice.sign_minutes()
    hosted.play("bruno", "chloe")
    alice.destroy()
    alice.reads("Your statement is recorded")
    assert json.loads(hosted.read("inbox/alice/destroyed.json"))["method"] == "by-hand"
    stored = alice.tab.run(STORED.replace(", await caches.keys()", "").replace("{ ...sessionStorage }, ", ""))
    assert "evote/key-share" not in stored
    assert hosted.token("alice") not in stored
    assert b"['/'," not in server.received  # the server's own page was never loaded

    hosted.exchange.revoke_token("alice")
    alice.reads("This link is no longer valid")


def test_roll_is_checked_against_the_seal_and_no_foreign_script_runs(
    tmp_path: Path, hosted: HostedElection, serve: Callable, visitor: Visitor
) -> None:
    """RMT-9, ATT-8, RMT-13."""
    serve(hosted.run_until("opening"))
    with BallotBox.open(hosted.folder, clock=hosted.clock) as box:
        listed = box.export_attendance(actor="organiser", reason="For the trustees")
    alice = visitor(hosted, "alice")
    alice.unlock()
    alice.unfold("[name=list]")
    for content, outcome in ((listed, "Lines: 6"), (listed.replace(b"\n6,", b"\n7,"), "does not match")):
        (file := tmp_path / "list.csv").write_bytes(content)
        alice.tab.choose("[name=list]", file)
        alice.tab.page.get_by_role("button", name="Check the list").click()
        alice.reads(outcome)

    for injection in (
        "document.body.innerHTML = '<b>'",
        "document.body.append(Object.assign(document.createElement('script'), {text: 'window.ran = 1'}))",
        "new Worker(URL.createObjectURL(new Blob([''])))",
    ):
        assert alice.tab.run(f"try {{ {injection} }} catch (error) {{ return error.name }}") == "TypeError"
