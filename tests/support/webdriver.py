# SPDX-License-Identifier: GPL-3.0-or-later
"""People who use Firefox, or WebKitGTK, which has the engine of Safari.

Both take the commands of WebDriver (https://www.w3.org/TR/webdriver2/): Firefox over its Marionette, WebKitGTK over HTTP.
"""

from __future__ import annotations

import base64
import json
import os
import shutil
import signal
import subprocess
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from socket import create_connection
from typing import Any

import httpx
import pytest

from support.ports import reserved_port
from support.site_browser import MENU, PATIENCE, PEOPLE, Person, VotingSite
from support.waiting import wait_until

Tell = Callable[..., Any]
MARIONETTE = {
    "": "WebDriver:NewSession",
    "url": "WebDriver:Navigate",
    "refresh": "WebDriver:Refresh",
    "execute/sync": "WebDriver:ExecuteScript",
    "click": "WebDriver:ElementClick",
    "value": "WebDriver:ElementSendKeys",
    "window/rect": "WebDriver:SetWindowRect",
    "screenshot": "WebDriver:TakeScreenshot",
    "context": "Marionette:SetContext",
}
FIND = """const [selector, text, anywhere] = arguments;
// WebKit undoes a scroll made while the page loads, and the click then lands beside its target.
if (document.readyState !== "complete" || document.fonts.status !== "loaded") throw new Error("the page is loading");
const visible = [...document.querySelectorAll(selector)].filter((one) => one.checkVisibility());
const found = visible.find((one) => (anywhere ? one.innerText?.includes(text) : one.textContent.trim().startsWith(text.trim())));
if (!found) throw new Error(`no ${selector} with «${text}» in: ${document.body.innerText}`);
if (found.getAttribute("aria-disabled") === "true") throw new Error(`${selector} is greyed`);
if (found.matches("a, button, input, label, summary")) {
  const { top } = found.getBoundingClientRect();
  found.scrollIntoView({ block: "center" });
  if (Math.abs(found.getBoundingClientRect().top - top) > 1) throw new Error(`${selector} is still moving`);
}
if (found.control) found.control.value = "";
return found.control ?? found;"""


class Refused(Exception):
    """What the browser says if it cannot do something."""


def patiently(act: Callable[[], Any]) -> Any:
    """Try until it can be done."""
    refusals: list[Exception] = []

    def done() -> list[Any]:
        try:
            return [act()]
        except (Refused, OSError, ValueError, httpx.TransportError) as refusal:
            refusals.append(refusal)
            return []

    return wait_until(done, lambda: str(refusals[-1]))[0]


def installed(package: str, *names: str) -> str:
    """Return the first of some programs that is there; without any the test is skipped."""
    found = next(filter(None, map(shutil.which, names)), None)
    return found or pytest.skip(f"There is no {names[0]} here (Debian: apt-get install {package}).")


@contextmanager
def running(*command: str) -> Iterator[None]:
    """Run a program; at the end stop it, and all that it started."""
    quiet = subprocess.DEVNULL
    process = subprocess.Popen(command, stdout=quiet, stderr=quiet, start_new_session=True)
    try:
        yield
    finally:
        os.killpg(process.pid, signal.SIGTERM)
        process.wait(PATIENCE)


@contextmanager
def firefox(profile: Path, *, any_certificate: bool = False) -> Iterator[Tell]:
    """Start Firefox with a new or former profile, in which it also saves downloads; yield what tells it a command."""
    program = installed("firefox-esr", "firefox-esr", "firefox")
    preferences = {
        "marionette.port": 0,
        "toolkit.legacyUserProfileCustomizations.stylesheets": True,
        "browser.download.folderList": 2,  # the next one
        "browser.download.dir": str(profile),
    }
    (profile / "user.js").write_text(
        "".join(f'user_pref("{name}", {json.dumps(value)});\n' for name, value in preferences.items())
    )
    (profile / "MarionetteActivePort").unlink(missing_ok=True)
    (profile / "chrome").mkdir(exist_ok=True)  # or its window is wider than a phone
    (profile / "chrome" / "userChrome.css").write_text(":root, * { min-width: 0 !important; }")
    options = (
        "--headless",
        "--marionette",
        "--remote-allow-system-access",
    )  # the last, to restore a preference
    with running(program, *options, "--profile", str(profile)):
        port = patiently(lambda: int((profile / "MarionetteActivePort").read_text()))
        with (
            create_connection(("127.0.0.1", port), PATIENCE) as connection,
            connection.makefile("rwb") as stream,
        ):

            def hear() -> Any:
                size = b"".join(iter(lambda: stream.read(1) or b":", b":"))
                return json.loads(stream.read(int(size)))

            def tell(command: str, element: str = "", **body: Any) -> Any:
                message = json.dumps([0, 0, MARIONETTE[command], {"id": element, **body}])
                stream.write(f"{len(message)}:{message}".encode())
                stream.flush()
                _, _, error, answer = hear()
                if error:
                    raise Refused(error["message"])
                return answer.get("value")

            hear()  # its greeting
            tell("", acceptInsecureCerts=any_certificate)
            # Marionette gives all local files one origin, which no user's Firefox does.
            tell("context", value="chrome")
            tell(
                "execute/sync", script='Services.prefs.clearUserPref("security.fileuri.strict_origin_policy")'
            )
            tell("context", value="content")
            yield tell


@contextmanager
def webkitgtk(profile: Path) -> Iterator[Tell]:
    """Start WebKitGTK's MiniBrowser; yield what tells it a command."""
    screen, driver = installed("xvfb", "xvfb-run"), installed("webkit2gtk-driver", "WebKitWebDriver")
    for toolkit in ("gtk-3.0", "gtk-4.0"):  # or its toolbar is wider than a phone
        (profile / toolkit).mkdir()
        (profile / toolkit / "gtk.css").write_text("* { min-width: 0; padding: 0; margin: 0; }")
    port = reserved_port()
    address = f"http://127.0.0.1:{port}/session"
    with running(
        "env",
        f"XDG_CONFIG_HOME={profile}",
        screen,
        "-a",
        "-s",
        "-screen 0 1600x1200x24",
        driver,
        f"--port={port}",
    ):

        def tell(command: str, element: str = "", **body: Any) -> Any:
            path = "/".join(filter(None, (address, element and f"element/{element}", command)))
            asked = {"method": "GET"} if command == "screenshot" else {"method": "POST", "json": body}
            answer = httpx.request(url=path, timeout=PATIENCE, **asked).json()["value"]
            if isinstance(answer, dict) and "error" in answer:
                raise Refused(answer["message"])
            return answer

        address += "/" + patiently(lambda: tell("", capabilities={}))["sessionId"]
        yield tell


class Driven(Person):
    """A person whose browser is told by WebDriver what to do."""

    def __init__(self, tell: Tell, site: VotingSite, name: str, language: str, device: dict) -> None:
        self.tell, self.site, self.language = tell, site, language
        self.identity = PEOPLE[name]
        self.visit(f"/?lang={language}")
        self._fit(**device["viewport"])

    def _fit(self, width: int, height: int) -> None:
        """Resize the window, whose frame is of unknown width, until the page has this width."""
        while (inner := self.run("return innerWidth")) != width:
            self.tell("window/rect", width=self.run("return outerWidth") + width - inner, height=height)
            wait_until(lambda: self.run("return innerWidth") != inner, "another width")

    def run(self, script: str, *given: object) -> Any:
        return self.tell("execute/sync", script=script, args=given)

    def picture(self) -> bytes:
        return base64.b64decode(self.tell("screenshot"))

    def visit(self, path: str = "/") -> None:
        self.tell("url", url=self.site.url + path)

    def see(self, selector: str, text: str = "", *, anywhere: bool = False) -> str:
        """Return what is visible and begins with a text, or has it anywhere; of a label, its field."""
        found = self.tell("execute/sync", script=FIND, args=[selector, text, anywhere])
        if found is None:
            raise Refused("The page was left meanwhile.")
        (element,) = found.values()
        return element

    def click(self, english: str) -> None:
        if english in MENU:
            self.open_menu()
        self.follow("a, button", self.word(english))

    def follow(self, selector: str, text: str = "") -> None:
        patiently(lambda: self.tell("click", self.see(selector, text)))

    def list_ballots(self) -> None:
        patiently(lambda: self.see("main .named, main .ballot"))
        self.visit("/scrutins/")
        self.heading("Hello")

    def open_menu(self) -> None:
        if not self.run("return document.querySelector('#menu').checkVisibility()"):
            self.follow(".menu-button")

    def write(self, label: str, text: str) -> None:
        patiently(lambda: self.tell("value", self.see("label", self.word(label)), text=text))

    def tick(self, value: str) -> None:
        self.follow(f"input[value='{value}']")

    def text(self, selector: str) -> str:
        return self.run("return document.querySelector(arguments[0]).innerText", selector)

    def heading(self, english: str) -> None:
        patiently(lambda: self.see("h1, h2", self.word(english)))

    def reads(self, english: str) -> None:
        patiently(lambda: self.see("main *", self.word(english), anywhere=True))
