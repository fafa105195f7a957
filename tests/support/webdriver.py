# SPDX-License-Identifier: GPL-3.0-or-later
"""People who use Firefox, or WebKitGTK, which has the engine of Safari.

Both take the commands of WebDriver (https://www.w3.org/TR/webdriver2/): Firefox over its Marionette, WebKitGTK over HTTP.
"""

from __future__ import annotations

import json
import os
import shutil
import signal
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from socket import create_connection
from typing import Any

import httpx
import pytest

from support.browsing import PATIENCE, PEOPLE, Person, VotingSite
from support.device import free_port

Tell = Callable[..., Any]
MARIONETTE = {
    "": "NewSession",
    "url": "Navigate",
    "execute/sync": "ExecuteScript",
    "click": "ElementClick",
    "value": "ElementSendKeys",
}
FIND = """const [selector, text] = arguments;
const visible = [...document.querySelectorAll(selector)].filter((one) => one.checkVisibility());
const found = visible.find((one) => one.textContent.trim().startsWith(text));
if (!found) throw new Error(`no ${selector} with «${text}» in: ${document.body.innerText}`);
return found.control ?? found;"""


class Refused(Exception):
    """What the browser says if it cannot do something."""


def patiently(act: Callable[[], Any]) -> Any:
    """Try until it can be done."""
    end = time.monotonic() + PATIENCE
    while True:
        try:
            return act()
        except (Refused, OSError, ValueError, httpx.TransportError):
            if time.monotonic() > end:
                raise
        time.sleep(0.05)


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
def firefox(profile: Path) -> Iterator[Tell]:
    """Start Firefox with an empty profile; yield what tells it a command."""
    program = installed("firefox-esr", "firefox-esr", "firefox")
    (profile / "user.js").write_text('user_pref("marionette.port", 0);')
    with running(program, "--headless", "--marionette", "--profile", str(profile)):
        port = patiently(lambda: int((profile / "MarionetteActivePort").read_text()))
        with (
            create_connection(("127.0.0.1", port), PATIENCE) as connection,
            connection.makefile("rwb") as stream,
        ):

            def hear() -> Any:
                size = b"".join(iter(lambda: stream.read(1) or b":", b":"))
                return json.loads(stream.read(int(size)))

            def tell(command: str, element: str = "", **body: Any) -> Any:
                message = json.dumps([0, 0, f"WebDriver:{MARIONETTE[command]}", {"id": element, **body}])
                stream.write(f"{len(message)}:{message}".encode())
                stream.flush()
                _, _, error, answer = hear()
                if error:
                    raise Refused(error["message"])
                return answer.get("value")

            hear()  # its greeting
            tell("")
            yield tell


@contextmanager
def webkitgtk(_: Path) -> Iterator[Tell]:
    """Start WebKitGTK's MiniBrowser; yield what tells it a command."""
    screen, driver = installed("xvfb", "xvfb-run"), installed("webkit2gtk-driver", "WebKitWebDriver")
    port = free_port()
    address = f"http://127.0.0.1:{port}/session"
    with running(screen, "-a", driver, f"--port={port}"):

        def tell(command: str, element: str = "", **body: Any) -> Any:
            path = "/".join(filter(None, (address, element and f"element/{element}", command)))
            answer = httpx.post(path, json=body, timeout=PATIENCE).json()["value"]
            if isinstance(answer, dict) and "error" in answer:
                raise Refused(answer["message"])
            return answer

        address += "/" + patiently(lambda: tell("", capabilities={}))["sessionId"]
        yield tell


class Driven(Person):
    """A person whose browser is told by WebDriver what to do."""

    def __init__(self, tell: Tell, site: VotingSite, name: str) -> None:
        self.tell, self.site, self.language = tell, site, "en"
        self.identity = PEOPLE[name]
        self.visit("/?lang=en")

    def visit(self, path: str = "/") -> None:
        self.tell("url", url=self.site.url + path)

    def see(self, selector: str, text: str = "") -> str:
        """Return what is visible and begins with a text; of a label, its field."""
        (element,) = self.tell("execute/sync", script=FIND, args=[selector, text]).values()
        return element

    def click(self, english: str) -> None:
        patiently(lambda: self.tell("click", self.see("a, button", english)))

    def write(self, label: str, text: str) -> None:
        patiently(lambda: self.tell("value", self.see("label", label), text=text))

    def tick(self, value: str) -> None:
        patiently(lambda: self.tell("click", self.see(f"input[value='{value}']")))

    def text(self, selector: str) -> str:
        script = "return document.querySelector(arguments[0]).innerText"
        return self.tell("execute/sync", script=script, args=[selector])

    def heading(self, english: str) -> None:
        patiently(lambda: self.see("h1, h2", english))

    def reads(self, english: str) -> None:
        patiently(lambda: self.see("main *", english))
