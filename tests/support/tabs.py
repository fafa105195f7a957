# SPDX-License-Identifier: GPL-3.0-or-later
"""One voter's browser for the model-based test: the page's programs in Node (tabs.js), and the real site in this process.

Every request passes through here, where it can fail, lose its answer or be late. Time stands still unless it is moved.
"""

from __future__ import annotations

import json
import re
import subprocess
import time
from base64 import b64decode, b64encode
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path
from typing import Any, NamedTuple

import httpx
from bs4 import BeautifulSoup

from evote.box import BallotBox
from support import vote_status_checks
from support.asgi import AsgiTransport
from support.form_client import text_of
from support.local_site import LocalSite
from support.node import node
from support.site_client import Stranger
from voting_site.serving.asset_digests import script_names, static_files

CONTEST = "csn"
CHOICES = {"a": "blank", "b": "olivier"}  # by tab
ROUTES = ("slot", "ballot", "receipt", "election", "checkpoint", "manifest.json", "sign-out")
FATES = ("fails", "answer lost", "arrives late", "answer late")


class Fault(NamedTuple):
    """What happens to the requests to a route: to the next one, or to all until the network recovers."""

    route: str
    fate: str
    lasting: bool = True


@contextmanager
def programs(folder: Path, change: tuple[str, str] = ("", "")) -> Iterator[subprocess.Popen[str]]:
    """Run tabs.js over a copy of the served programs, in which one text of the state machine can be replaced."""
    for name in script_names():
        file, text = folder / name, static_files()[name].read_text(encoding="utf-8")
        file.parent.mkdir(parents=True, exist_ok=True)
        if change[0] and file.name == "casting.js":
            assert text.count(change[0]) == 1, change[0]
            text = text.replace(*change)
        file.write_text(text, encoding="utf-8")
    (folder / "package.json").write_text('{"type": "module"}')
    command = [node(), Path(__file__).with_suffix(".js"), folder.as_uri()]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        yield process


@dataclass
class Page:
    """A page of a signed-in voter."""

    path: str
    token: str
    voted_before: bool
    texts: dict[str, str]
    view: dict[str, Any] = field(default_factory=dict)
    confirmed: bool = False
    sent: bool = False
    commitment: str = ""  # that was shown when the voter confirmed

    @property
    def said(self) -> str:
        """What the state machine makes the page say."""
        names = [*self.view.get("notice", ()), *self.view.get("headline", ()), self.view.get("panel")]
        return " ".join(self.texts[name] for name in names if name)

    @property
    def is_signed_out(self) -> bool:
        """Whether the page has lost its session, and with it the button that signs out."""
        return self.view["signedOut"]

    @property
    def is_pending(self) -> bool:
        """Whether the voter has confirmed, and has no final answer."""
        return self.confirmed and self.view["stage"] in ("sending", "recalling")


@cache
def _texts(template: str) -> dict[str, str]:
    return {
        one["data-for"]: text_of(one) for one in BeautifulSoup(template, "html.parser").select("[data-for]")
    }


def _between(start: str, end: str, html: str) -> str:
    found = re.search(f"(?s){start}(.*?){end}", html)
    return found[1] if found else ""


class Tabs:
    """The tabs of one browser. Pages that the server writes are checked as they arrive, the others by `check`."""

    def __init__(self, process: subprocess.Popen[str], site: LocalSite, voter: dict[str, str]) -> None:
        from voting_site.elections.registry import served_elections

        self.site, self.voter = site, voter
        self.box: BallotBox = served_elections()[0].box
        self.pages: dict[str, Page] = {}
        self.signed_out_page = ""
        self.faults: dict[str, Fault] = {}
        self._process, self._transport = process, AsgiTransport(site.application)
        self._browser = Stranger(site)
        self._signed_in: dict[str, str] | None = None
        self._late: list[tuple[dict[str, Any], httpx.Request | httpx.Response]] = []
        self._ballots: dict[str, str] = {}  # by tracking code
        self._audited: set[str] = set()
        self._opened, self._who = False, ""
        self._at_sign_out: dict[str, bool] | None = None
        self._tell("restart")

    # What people and the world do

    def open(self, tab: str, path: str = "") -> None:
        """Go to the ballot or another page, signing in first if that is asked for."""
        path = path or f"/scrutins/{self.site.place}/{CONTEST}/"
        if self._signed_in is not self.voter or not self._load(tab, path):
            self.sign_in(tab, self.voter)
            assert self._load(tab, path)

    def sign_in(self, tab: str, voter: dict[str, str]) -> None:
        self._unload(tab)
        assert self._browser.enters(self._browser.code_of(voter))
        assert self._browser.is_signed_in()  # only this first visit skips the list
        self._signed_in = voter
        self._load(tab, "/scrutins/")

    def reload(self, tab: str) -> None:
        if self._signed_in is self.voter:
            self._load(tab, self.pages[tab].path, reloaded=True)

    def press(self, tab: str, button: str, given: str = "") -> None:
        if button == "confirm":
            self.pages[tab].confirmed = True
            self.pages[tab].commitment = self.pages[tab].view["commitment"]
        if button == "audit":
            self._audited.add(self.pages[tab].view["commitment"])
        self._tell("press", tab=tab, button=button, given=given)

    def sign_out(self, tab: str) -> None:
        self.press(tab, "sign out")
        self._sign_out(tab, idle=False, in_place=False)

    def wait(self, seconds: float) -> None:
        self.site.clock.shift(seconds)
        self.look()

    def look(self) -> None:
        """Let each page's idle timer run once."""
        self._tell("look")

    def recover(self) -> None:
        """Mend the network; what is late arrives."""
        self.faults.clear()
        while self._late:
            asked, late = self._late.pop(0)
            self._answer(asked, self._send(late) if isinstance(late, httpx.Request) else late)

    def stage(self, tab: str) -> str:
        return self.pages[tab].view["stage"] if tab in self.pages else ""

    # What must be so

    def check(self) -> None:
        in_box = {one: vote_status_checks.holds(self.box, b64decode(one)) for one in self._ballots.values()}
        voted = self._register()[CONTEST]
        assert sum(in_box.values()) == voted
        for tab, page in self.pages.items():
            own = in_box.get(page.view["ballot"], False)
            facts = vote_status_checks.Facts(page.sent, own, tuple(in_box.values()), voted, page.voted_before)
            vote_status_checks.check_sentences(page.said, facts)
            if page.view.get("part") == "receipt":
                assert in_box[self._ballots[page.view["receipt"]]]
                assert not page.is_signed_out
            if page.confirmed and not any(asked["tab"] == tab for asked, _ in self._late):
                vote_status_checks.check_outcome_is_told(page.said)

    def _check_commitment(self, page: Page, ballot: bytes) -> None:
        """Only the ballot that the voter confirmed is sent, and never one that was opened (CHK-2, CHK-3)."""
        assert page.commitment == vote_status_checks.commitment_to(self.box, ballot)
        assert page.commitment not in self._audited

    def _check_states(self, html: str, selector: str) -> None:
        """Compare the dashboard or the side panel with the register."""
        items = BeautifulSoup(html, "html.parser").select("li")
        shown = {text_of(one.select_one(selector)): text_of(one.select_one(".state")) for one in items}
        assert {title: state == "Voted" for title, state in shown.items()} == self._by_title()
        started = {title for title, state in shown.items() if state.startswith("Started")}
        assert started <= ({self._title(CONTEST)} if self._opened else set()), shown

    def _register(self) -> dict[str, bool]:
        return {contest: state == "voted" for contest, state in self.box.status(self.voter["voter"]).items()}

    def _title(self, contest: str) -> str:
        return self.box.public.manifest.contest(contest).title

    def _by_title(self) -> dict[str, bool]:
        return {self._title(contest): voted for contest, voted in self._register().items()}

    # The browser

    def _load(self, tab: str, path: str, *, reloaded: bool = False) -> bool:
        """Tell whether the voter was signed in."""
        self._unload(tab)
        answer = self._browser.http.get(path, follow_redirects=False)
        if answer.is_redirect:
            return False
        html = answer.raise_for_status().text
        settings = json.loads(_between('<script id="settings"[^>]*>', "</script>", html) or "null")
        self._opened |= bool(settings)
        if self._signed_in is self.voter:
            listed = "plain-list mine" if settings else "cards"
            self._check_states(_between(f'<ul class="{listed}">', "</ul>", html), "a" if settings else "h2")
            token = _between('name="page_voter" value="', '"', html)
            texts = _texts(_between('<template id="texts">', "</template>", html))
            self.pages[tab] = Page(path, token, self._register()[CONTEST], texts)
        self._who = _between('data-who="', '"', html)
        session = {"who": self._who, "length": 600_000, "isRevisited": reloaded}
        self._tell("load", tab=tab, settings=settings, **session)
        if tab not in self.pages:
            self._unload(tab)
        return True

    def _unload(self, tab: str) -> None:
        self.pages.pop(tab, None)
        self._tell("unload", tab=tab)

    def _act(self, tab: str, act: str) -> None:
        """Do what an idle timer asks for."""
        if act == "keep alive":
            self._browser.http.get("/state?active")
        elif act == "sign out in place":
            self._sign_out(tab, idle=True, in_place=True)
        else:
            assert not self.pages[tab].is_pending, (
                "The page left by itself, with a confirmed vote and no answer."
            )
            if act == "sign out":
                self._sign_out(tab, idle=True, in_place=False)
                return
            self._unload(tab)
            if act == "leave idle":
                self._show_signed_out()

    def _sign_out(self, tab: str, *, idle: bool, in_place: bool) -> None:
        fields = {"page_voter": self.pages[tab].token} | ({"idle": ""} if idle else {})
        http, fate = self._browser.http, self._fate("sign-out")
        request = http.build_request("POST", "/sign-out/", data=fields, headers={"Origin": self.site.url})
        if not in_place:
            self._unload(tab)
        if fate == "fails":
            http.cookies.set(f"signed-out-{self._who}", "1")  # as the page does
            return
        answer = self._send(request)
        if fate == "answer lost":
            return
        http.cookies.extract_cookies(answer)
        self._signed_in, self._at_sign_out = None, None if idle else self._by_title()
        if not in_place:
            self._show_signed_out(just_now=True)

    def _show_signed_out(self, *, just_now: bool = False) -> None:
        main = self._browser.visit("/signed-out/").page.main
        if self._browser.path == "/signed-out/":
            self.signed_out_page = text_of(main)
            says_nothing = vote_status_checks.UNKNOWN in text_of(main) and not just_now
            vote_status_checks.check_signed_out_page(main, None if says_nothing else self._at_sign_out)

    def _tell(self, command: str, **given: object) -> None:
        """Give Node a command, then serve the pages until they are all waiting."""
        print(
            json.dumps({"command": command, "time": time.time(), **given}),
            file=self._process.stdin,
            flush=True,
        )
        reply = json.loads(self._process.stdout.readline())
        for tab, page in self.pages.items():
            page.view = reply["tabs"][tab]
            if page.view["ballot"]:
                self._ballots[page.view["code"]] = page.view["ballot"]
        requests = [
            (asked, self._request(asked)) for asked in reply["requests"]
        ]  # with the cookies of this moment
        for one in reply["acts"]:
            if one["tab"] in self.pages:
                self._act(**one)
        for asked, request in requests:
            self._serve(asked, request)

    # The network

    def _request(self, asked: dict[str, Any]) -> httpx.Request:
        request = self._browser.http.build_request(
            asked["method"], asked["path"], headers=asked["headers"], content=b64decode(asked["body"])
        )
        if not asked["cookies"]:
            request.headers.pop("Cookie", None)
        if asked["path"].endswith("/ballot"):
            self.pages[asked["tab"]].sent = True
            self._check_commitment(self.pages[asked["tab"]], request.content)
        is_signed = asked["path"].endswith("/ballot") and self.box.public.manifest.eligibility == "letters"
        assert ("Evote-Mark" in request.headers) == is_signed
        return request

    def _fate(self, route: str) -> str:
        fault = self.faults.get(route)
        if fault and not fault.lasting:
            del self.faults[route]
        return fault.fate if fault else ""

    def _serve(self, asked: dict[str, Any], request: httpx.Request) -> None:
        match self._fate(asked["path"].rpartition("/")[2]):
            case "fails":
                self._answer(asked, httpx.Response(503))
            case "answer lost":
                self._send(request)
                self._tell("answer", id=asked["id"], status=0)
            case "arrives late":
                self._late.append((asked, request))
            case "answer late":
                self._late.append((asked, self._send(request)))
            case _:
                self._answer(asked, self._send(request))

    def _send(self, request: httpx.Request) -> httpx.Response:
        answer = self._transport.handle_request(request)
        answer.request = request
        assert answer.status_code < 500, answer.read()
        return answer

    def _answer(self, asked: dict[str, Any], answer: httpx.Response) -> None:
        self._tell(
            "answer", id=asked["id"], status=answer.status_code, body=b64encode(answer.read()).decode()
        )
