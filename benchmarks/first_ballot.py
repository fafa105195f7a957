# SPDX-License-Identifier: GPL-3.0-or-later
"""When a slow phone can fill in its first ballot, and how many requests a vote takes: part of `benchmarks.pages`.

The site, `Elections` and another checkout's site serve copies of one election, each behind Caddy, which speaks
HTTP/1.1 on one port and HTTP/2 on another and counts the requests. They take turns.
"""

# ruff: noqa: T201
from __future__ import annotations

import base64
import hashlib
import os
import statistics
import subprocess
import time
from collections import defaultdict
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, replace
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat
from playwright.sync_api import Browser, sync_playwright

from evote.web import Elections
from support.folders import copy_folder
from support.ports import reserved_port
from support.site_browser import PEOPLE, PHONE, Person, VotingSite, launch, voting_site
from support.waiting import wait_until
from support.web_api import serve

SLOW_4G = {"offline": False, "latency": 562.5, "downloadThroughput": 180_000, "uploadThroughput": 84_375}
READING_SECONDS = 4
"""Spent on each page before the ballot. Waiting for a sign-in code and typing it takes longer."""
VOTER, CONTEST, CHOICE = "hugo", "csn", "olivier"
NOTE_FORM = """window.shown = new Promise((resolve) => {
  const look = () =>
    document.querySelector("#choice")?.hidden === false && requestAnimationFrame(() => resolve(performance.now()));
  new MutationObserver(look).observe(document, { subtree: true, attributeFilter: ["hidden"] });
});"""
CADDYFILE = """{{
    admin off
    default_bind 127.0.0.1
    auto_https disable_redirects
    skip_install_trust
}}
http://localhost:{plain}, https://localhost:{secure} {{
    log {{
        output file requests.log
    }}
    reverse_proxy {behind}
}}
"""


@dataclass(frozen=True)
class Host:
    """One of the compared servers.

    Attributes:
        urls: Its address by protocol.
        site: None for `Elections`.
    """

    name: str
    urls: dict[str, str]
    log: Path
    key_digest: str
    site: VotingSite | None

    def requests(self) -> int:
        time.sleep(1)  # a request is logged once it is answered
        return len(self.log.read_text(encoding="utf-8").splitlines()) if self.log.exists() else 0


@contextmanager
def behind_caddy(name: str, folder: Path, url: str, site: VotingSite | None) -> Iterator[Host]:
    plain, secure = reserved_port(), reserved_port()
    folder.mkdir()
    text = CADDYFILE.format(plain=plain, secure=secure, behind=url)
    (folder / "Caddyfile").write_text(text, encoding="utf-8")
    environment = os.environ | dict.fromkeys(("HOME", "XDG_DATA_HOME", "XDG_CONFIG_HOME"), str(folder))
    server = subprocess.Popen(["caddy", "run"], cwd=folder, env=environment, stderr=subprocess.DEVNULL)
    try:
        (certificate,) = wait_until(
            lambda: list(folder.glob("caddy/certificates/*/localhost/*.crt")), "Caddy"
        )
        urls = {"HTTP/1.1": f"http://localhost:{plain}", "HTTP/2": f"https://localhost:{secure}"}
        yield Host(name, urls, folder / "requests.log", key_digest(certificate), site)
    finally:
        server.kill()
        server.wait()


def key_digest(certificate: Path) -> str:
    """Name a key for Chromium to trust. If it merely ignored certificate errors, it would cache nothing."""
    key = x509.load_pem_x509_certificates(certificate.read_bytes())[0].public_key()
    digest = hashlib.sha256(key.public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo))
    return base64.b64encode(digest.digest()).decode()


@contextmanager
def hosts(demonstration: Path, folder: Path, other: Path | None) -> Iterator[list[Host]]:
    checkouts = {"site": {}}
    if other:
        checkouts = {other.name: {"PYTHONPATH": f"{other / 'src'}{os.pathsep}{other / 'site'}"}} | checkouts
    with ExitStack() as stack:
        found = []
        for number, (name, environment) in enumerate(checkouts.items()):
            copy_folder(demonstration, copy := folder / f"site-{number}")
            site = stack.enter_context(voting_site(copy, quick=False, **environment))
            found.append(stack.enter_context(behind_caddy(name, folder / f"caddy-{number}", site.url, site)))
        copy_folder(demonstration / "election", folder / "votes/elections/demo")
        votes = Elections(folder / "votes", url="http://localhost/votes", sign_in="/")
        url = stack.enter_context(serve(votes.asgi(authenticate=lambda _: PEOPLE[VOTER]["voter"])))
        found.append(stack.enter_context(behind_caddy("Elections", folder / "caddy", url, None)))
        yield found


def at_dashboard(browser: Browser, host: Host, protocol: str, cookies: list | None = None) -> Person:
    """Bring a new browser to the list of ballots; through the sign-in, unless it is given a session's cookies."""
    url, context = host.urls[protocol], browser.new_context(**PHONE)
    person = Person(context, host.site and replace(host.site, url=url), VOTER, "fr")
    person.page.add_init_script(NOTE_FORM)
    if host.site and not cookies:
        person.page.goto(url)
        person.sign_in()
    else:
        context.add_cookies(cookies or [])
        person.page.goto(url + ("/scrutins/" if host.site else "/votes/demo/"))
    return person


def seconds_to_form(person: Person, *, empty_cache: bool) -> float:
    """Slow the phone, read the list of ballots with an empty cache, and open one; or empty the cache after the list."""
    page, tools = person.page, person.page.context.new_cdp_session(person.page)
    page.wait_for_load_state("networkidle")
    tools.send("Network.enable")
    tools.send("Network.clearBrowserCache")
    tools.send("Network.emulateNetworkConditions", SLOW_4G)
    tools.send("Emulation.setCPUThrottlingRate", {"rate": 4})
    if not empty_cache:
        page.reload(wait_until="commit")
        page.wait_for_timeout(1000 * READING_SECONDS)
    with page.expect_navigation(wait_until="commit"):
        page.evaluate(f"""document.querySelector('main a[href$="/{CONTEST}/"]').click()""")
    seconds = page.evaluate("window.shown") / 1000
    page.context.close()
    return seconds


def requests_of_a_vote(browser: Browser, host: Host) -> int:
    """Count from the first page to the receipt, with an empty cache."""
    before, person = host.requests(), at_dashboard(browser, host, "HTTP/1.1")
    person.open_ballot(CONTEST)
    person.choose(CHOICE)
    person.confirm()
    person.page.context.close()
    return host.requests() - before


def compare(demonstration: Path, folder: Path, other: Path | None, runs: int) -> None:
    """Print the medians, each also as a share of the first host's."""
    with hosts(demonstration, folder, other) as compared, sync_playwright() as playwright:
        trusted = ",".join(host.key_digest for host in compared)
        browser = launch(playwright.chromium, f"--ignore-certificate-errors-spki-list={trusted}")
        sessions = {}
        for host in compared:
            person = at_dashboard(browser, host, "HTTP/1.1")
            sessions[host.name] = person.page.context.cookies()
            person.page.context.close()
        times = defaultdict(lambda: defaultdict(list))
        for _ in range(runs):
            for protocol in ("HTTP/1.1", "HTTP/2"):
                for start, empty_cache in (
                    ("from the list of ballots", False),
                    ("with an empty cache", True),
                ):
                    for host in compared:
                        person = at_dashboard(browser, host, protocol, sessions[host.name])
                        times[protocol, start][host.name].append(
                            seconds_to_form(person, empty_cache=empty_cache)
                        )
        for (protocol, start), by_host in times.items():
            medians = {name: statistics.median(seconds) for name, seconds in by_host.items()}
            first = medians[compared[0].name]
            told = ", ".join(
                f"{name} {median:.1f} s ({median / first:.2f})" for name, median in medians.items()
            )
            print(f"first ballot, {protocol}, {start}: {told}")
        counts = ", ".join(f"{host.name} {requests_of_a_vote(browser, host)}" for host in compared)
        print(f"requests of a vote: {counts}")
        browser.close()
