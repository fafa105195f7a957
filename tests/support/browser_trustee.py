# SPDX-License-Identifier: GPL-3.0-or-later
"""A trustee who uses `trustee.html` in Chromium (through Playwright) or Firefox (through WebDriver).

No method waits for another trustee after its own press, so one thread can drive a whole committee:

    alice = BrowserTrustee(ChromiumTab(context.new_page()), link)
    bruno = BrowserTrustee(WebDriverTab(tell), other_link)  # `tell` from support.webdriver.firefox
    make_key(alice, bruno, chloe)
    for one in (alice, bruno): one.sign_seal()
    for one in (alice, bruno): one.sign_opening()
    ...
    for one in (alice, bruno): one.open(); one.unlock()
    for one in (alice, bruno): one.compare([alice.fingerprint(), None])
    for one in (alice, bruno): one.decrypt()
    for one in (alice, bruno): one.sign_minutes()
    assert alice.screens <= 12
"""

from __future__ import annotations

import zlib
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

from playwright.sync_api import Page

from support.waiting import wait_until
from support.webdriver import Tell

STOPS = ("refused", "attempt-ended", "place-taken", "different-box", "unsupported")
"""Screens on which waiting for anything else is in vain."""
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
  const plain = (_, value) => (ArrayBuffer.isView(value) ? String.fromCharCode(...value) : value);
  return JSON.stringify(found, plain);
})();"""
STORED_BY_OWN_COPY = STORED.replace(", await caches.keys()", "")  # a `file://` page may not use caches
"""A script that returns everything that the page has stored, as text."""


def seeded_secrets(seed: str) -> str:
    """Return a script after which a page draws the same 32-byte secrets in every run. Run it before the meeting opens."""
    return f"""{{
      let state = {zlib.crc32(seed.encode())};
      const fresh = window.crypto.getRandomValues.bind(window.crypto);
      const next = () => (state = (Math.imul(state, 1664525) + 1013904223) >>> 0) >>> 24;
      window.crypto.getRandomValues = (bytes) => {{
        if (bytes.length !== 32) return fresh(bytes);
        for (let place = 0; place < 32; place++) bytes[place] = next();
        return bytes;
      }};
    }}"""


class ChromiumTab:
    def __init__(self, page: Page) -> None:
        self.page = page
        page.on("dialog", lambda dialog: dialog.accept())  # the warning before leaving

    def visit(self, address: str) -> None:
        self.page.goto(address)

    def run(self, body: str, *given: object) -> Any:
        return self.page.evaluate(f"(given) => (function () {{ {body} }})(...given)", list(given))

    def click(self, selector: str, place: int) -> None:
        self.page.locator(selector).nth(place).click()

    def write(self, selector: str, place: int, text: str) -> None:
        self.page.locator(selector).nth(place).fill(text)

    def choose(self, selector: str, file: Path) -> None:
        self.page.set_input_files(selector, file)

    def download(self, selector: str, file: Path) -> None:
        with self.page.expect_download() as started:
            self.click(selector, 0)
        started.value.save_as(file.with_name(started.value.suggested_filename))


class WebDriverTab:
    def __init__(self, tell: Tell) -> None:
        self.tell = tell

    def visit(self, address: str) -> None:
        self.tell("url", url=address)

    def run(self, body: str, *given: object) -> Any:
        return self.tell("execute/sync", script=body, args=given)

    def _find(self, selector: str, place: int) -> str:
        body = """const found = document.querySelectorAll(arguments[0])[arguments[1]];
                  found.scrollIntoView({ block: "center" });
                  if (found.matches("[type=text], textarea")) found.value = "";
                  return found;"""
        (element,) = self.run(body, selector, place).values()
        return element

    def click(self, selector: str, place: int) -> None:
        self.tell("click", self._find(selector, place))

    def write(self, selector: str, place: int, text: str) -> None:
        self.tell("value", self._find(selector, place), text=text)

    def choose(self, selector: str, file: Path) -> None:
        self.write(selector, 0, str(file))

    def download(self, selector: str, file: Path) -> None:
        """The file must be in Firefox's profile. It stays empty until the download is whole."""
        self.click(selector, 0)
        wait_until(lambda: file.exists() and file.stat().st_size, f"the download of {file.name}")


class BrowserTrustee:
    """Opens the link at once, if one is given.

    Attributes:
        code: The activation code on this trustee's paper.
        own_copy: Their saved page, if they have one.
        seen: Called with the value of each button, just before it is pressed.
    """

    def __init__(
        self, tab: ChromiumTab | WebDriverTab, link: str = "", *, code: str = "", now: float | None = None
    ) -> None:
        self.tab, self.link, self.code, self.now = tab, link, code, now
        self.seen: Callable[[str], object] = lambda _: None
        self.own_copy: Path | None = None
        self._earlier_screens = 0
        if link:
            self.open()

    # The browser

    def open(self, address: str = "") -> None:
        """Begin a visit, by default with the link, which goes into their own copy if they have one."""
        self.leave()
        self.tab.visit(address or (self.own_copy.as_uri() if self.own_copy else self.link))
        if self.now is not None:
            self.set_clock(self.now)
        if self.own_copy and not address:
            self.until(lambda: self.screen)
            if self.screen == "link":  # unless this tab still has it
                self.paste_link()

    def save_own_copy(self, folder: Path) -> None:
        """Follow the instructions that the link shows: download the page, and copy the link from the address bar."""
        self.open(self.link)
        self.own_copy = folder / "trustee.html"
        self.tab.download("section:not(details *) a[download]", self.own_copy)
        self.link = self.tab.run("return location.href")

    def leave(self) -> None:
        """End the visit, as closing the tab does."""
        self._earlier_screens = self.screens
        self.tab.visit("about:blank")

    def set_clock(self, now: float) -> None:
        """Stop this device's clock at a time, for later visits too."""
        self.now = now
        self.tab.run("const now = arguments[0]; window.Date.now = () => now;", now * 1000)

    def _screen(self) -> list[str]:
        return self.tab.run("return (document.querySelector('main')?.dataset.screen ?? ' 0').split(' ')")

    @property
    def screen(self) -> str:
        """The name of the screen that is shown."""
        return self._screen()[0]

    @property
    def screens(self) -> int:
        """How many screens were shown, over all visits. The page numbers them, so none is missed."""
        return self._earlier_screens + int(self._screen()[1])

    def text(self, selector: str = "main") -> str:
        return self.tab.run("return document.querySelector(arguments[0])?.innerText ?? ''", selector)

    def count(self, selector: str) -> int:
        return self.tab.run("return document.querySelectorAll(arguments[0]).length", selector)

    def until(self, condition: Callable[[], object]) -> None:
        """Wait, but fail at once if the page has stopped."""
        stopped = self.screen in STOPS or self.count("[value=retry]")

        def holds() -> object:
            has_stopped = not stopped and (self.screen in STOPS or self.count("[value=retry]"))
            found = condition()
            assert found or not has_stopped, self.text()
            return found

        wait_until(holds, self.text)

    def wait_for(self, selector: str) -> None:
        self.until(lambda: self.count(selector))

    def reaches(self, screen: str) -> None:
        self.until(lambda: self.screen == screen)

    def reads(self, text: str) -> None:
        self.until(lambda: text in self.text())

    def tick(self, name: str) -> None:
        """Tick all boxes of this name."""
        self.wait_for(f"[name={name}]")
        while self.count(f"[name={name}]:not(:checked)"):
            self.tab.click(f"[name={name}]:not(:checked)", 0)

    def write(self, name: str, text: str, place: int = 0) -> None:
        self.wait_for(f"[name={name}]")
        self.tab.write(f"[name={name}]", place, text)

    def unfold(self, selector: str) -> None:
        """Open the closed `details` that holds something, if there is one."""
        self.wait_for(selector)
        if self.count(summary := f"details:not([open]):has({selector}) > summary"):
            self.tab.click(summary, 0)

    def attempt(self, button: str) -> str:
        """Press a form's button, and return the mistake that the page points out, or ""."""
        self.wait_for(f"button[value={button}]")
        self.seen(button)
        self.tab.click(f"button[value={button}]", 0)
        wait_until(lambda: not self.count("form[aria-busy=true]"), self.text)
        return self.text(f"form:has([value={button}]) [role=alert]")

    def press(self, button: str) -> None:
        mistake = self.attempt(button)
        assert not mistake, mistake

    def paste_link(self) -> None:
        self.write("link", self.link)
        self.press("link")

    # The key meeting

    def join(self) -> None:
        self.tick("consent")
        self.press("join")

    def number(self) -> str:
        """Return the number that this trustee reads aloud. The chair has it first."""
        self.wait_for("#number")
        return self.text("#number")

    def enter_number(self, number: str) -> None:
        self.write("number", number)
        self.press("number")

    def tick_names(self) -> None:
        self.tick("heard")
        self.press("make-key")

    def note_code(self) -> None:
        self.wait_for("#code")
        self.code = self.tab.run("return document.querySelector('#code').textContent")
        self.press("written")

    def prove_code(self) -> None:
        self.write("code", self.code)
        self.press("custody")

    # Acts

    def unlock(self, file: Path | None = None) -> None:
        """Type the code, after choosing the share file if one is given."""
        self.reaches("unlock")
        if file:
            self.tab.choose("[name=share]", file)
        self.write("code", self.code)
        self.press("unlock")

    def sign_seal(self) -> None:
        self.press("sign-seal")

    def election_id(self) -> str:
        self.wait_for("#election-id")
        return self.text("#election-id").replace(" ", "")

    def sign_opening(self) -> None:
        self.tick("same-id")
        self.press("sign-open")

    def sign_amendment(self) -> None:
        self.press("sign-amend")

    # The count

    def fingerprint(self) -> str:
        self.wait_for("#fingerprint")
        return self.text("#fingerprint")

    def compare(self, received: Sequence[str | None]) -> None:
        """Paste what each other trustee sent, in the policy's order; None if nothing has come."""
        self.tick("sent")
        for place, fingerprint in enumerate(received):
            if fingerprint is None:
                self.tab.click("[name=none]", place)
            else:
                self.write("fingerprint", fingerprint, place)
        self.press("compare")

    def decrypt(self) -> None:
        """Press once: the page signs the closing, and decrypts when a quorum has signed."""
        self.press("decrypt")

    def print_sheets(self) -> str:
        """Press the button of a paper vote, without the print dialog; return the sheets' text, or "" if none were made."""
        self.unfold("#print-sheets")
        self.seen("print-sheets")
        self.tab.run("window.print = () => (document.querySelector('#sheets').dataset.printed = '');")
        self.tab.click("#print-sheets button", 0)
        self.wait_for("#print-sheets .notice")
        return self.text("#sheets[data-printed]")

    def sign_paper_and_decrypt(self) -> None:
        """Like `decrypt`, with the tick for the paper count unless that needs no further signature."""
        self.wait_for("button[value=decrypt]")
        if self.count("[name=paper-sheets]"):
            self.tick("paper-sheets")
        self.decrypt()

    def sign_correction(self) -> None:
        self.reaches("correction")
        self.tick("paper-sheets")
        self.press("sign-correction")

    def add_remarks(self, text: str) -> None:
        self.unfold("[name=remarks]")
        self.write("remarks", text)
        before = self.screens
        self.press("remarks")
        self.until(lambda: self.screens > before)

    def sign_minutes(self) -> None:
        self.press("sign-minutes")

    def end(self) -> None:
        """As the chair, end the log without those who have not signed."""
        self.press("end")

    def destroy(self) -> None:
        self.press("to-destroy")
        self.until(lambda: self.screen in ("unlock", "destroy"))
        if self.screen == "unlock":
            self.unlock()
        self.tick("destroyed")
        self.press("destroy")


def make_key(chair: BrowserTrustee, *others: BrowserTrustee) -> None:
    """Hold the key meeting, in which only these take part."""
    everybody = (chair, *others)
    for trustee in everybody:
        trustee.join()
    for trustee in others:
        trustee.enter_number(chair.number())
    for stage in (BrowserTrustee.tick_names, BrowserTrustee.note_code, BrowserTrustee.prove_code):
        for trustee in everybody:
            stage(trustee)
