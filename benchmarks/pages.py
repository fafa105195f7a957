# SPDX-License-Identifier: GPL-3.0-or-later
"""The voting site on a phone of 2019: what a first visit weighs, when it is drawn, and how the ballot page answers.

    python -m benchmarks.pages [--runs 5] [--parameters evote-3072]
    python -m benchmarks.pages --first-ballot [--against OTHER_CHECKOUT]   # also `Elections`, and HTTP/2; needs Caddy

Chromium slows the page's processor four times, and the network to the "slow 4G" of its developer tools. It does not
slow the worker that encrypts. Slowing takes a whole core, and a phone has the server elsewhere and other cores for the
worker: so on Linux both get the lowest priority.
"""

# ruff: noqa: T201
from __future__ import annotations

import argparse
import os
import statistics
import sys
import tempfile
import time
from collections import defaultdict
from contextlib import suppress
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parents[1] / "tests"))

from benchmarks.first_ballot import SLOW_4G, compare

from support.site_browser import PHONE, Person, chromium, voting_site
from voting_site.demo import SYNTHETIC_VOTERS, VOTERS, make_election

FLOOR = "/program/SHA256SUMS"  # plain text: one round trip, and next to nothing to draw
WATCH = """window.seen = { paint: 0, touches: {} };
const watch = (type, note, more) =>
  new PerformanceObserver((list) => list.getEntries().forEach(note)).observe({ type, buffered: true, ...more });
watch("largest-contentful-paint", (one) => (seen.paint = one.startTime));
const touched = ({ interactionId: id, duration }) =>
  id && (seen.touches[id] = Math.max(duration, seen.touches[id] ?? 0));
watch("event", touched, { durationThreshold: 16 });"""


def slowed(person: Person):
    tools = person.page.context.new_cdp_session(person.page)
    tools.send("Network.enable")
    tools.send("Network.emulateNetworkConditions", SLOW_4G)
    tools.send("Emulation.setCPUThrottlingRate", {"rate": 4})
    person.page.add_init_script(WATCH)
    return tools


def set_aside(browser, site) -> None:
    """Give the server, and the workers that the browser has started, the lowest priority."""
    tools = browser.new_browser_cdp_session()
    pages = [one["id"] for one in tools.send("SystemInfo.getProcessInfo")["processInfo"]]
    tools.detach()
    for process in (site.process, *pages):
        for thread in Path(f"/proc/{process}/task").glob("*"):
            with suppress(OSError):  # it has ended
                if process == site.process or (thread / "comm").read_text().startswith("DedicatedWorker"):
                    os.setpriority(os.PRIO_PROCESS, int(thread.name), 19)


def first_visits(browser, site, paths: list[str], runs: int) -> None:
    """Print the weight of pages with an empty cache, and when their largest part is drawn."""
    visitor = Person(browser.new_context(**PHONE), site, "anna", "fr")
    visitor.sign_in()
    tools, floor = slowed(visitor), 0.0
    for path in (FLOOR, *paths):
        paints = []
        for _ in range(runs):
            tools.send("Network.clearBrowserCache")
            visitor.sent.clear()
            visitor.page.goto(site.url + path, wait_until="networkidle")
            paints.append(visitor.page.evaluate("seen.paint"))
        sizes = [request.sizes() for request in visitor.sent]
        weight = sum(one["responseBodySize"] + one["responseHeadersSize"] for one in sizes)
        median = statistics.median(paints)
        floor = floor or median
        drawn = f"{median:5.0f} ms (worst {max(paints):.0f}), {median / floor:.2f} × plain text"
        print(f"{path:22} {weight / 1000:5.1f} kB {drawn}")
    visitor.page.context.close()


def touches(browser, site) -> None:
    """Vote, tapping the menu all the while; print how long touches take to show, beside those on a page at rest."""
    voter = Person(browser.new_context(**PHONE), site, "hugo", "fr")
    voter.sign_in()
    tools, page = slowed(voter), voter.page
    set_aside(browser, site)
    answers: dict[str, list[float]] = defaultdict(list)

    def ask(script: str):
        """Ask the page directly: Playwright's locators first load a program of their own into it, which holds it up."""
        return tools.send("Runtime.evaluate", {"expression": script, "returnByValue": True})["result"].get(
            "value"
        )

    def shown(selector: str) -> bool:
        return ask(f"document.querySelector('{selector}')?.closest('[hidden]') === null")

    def tap(selector: str) -> None:
        ask(f"document.querySelector('{selector}').scrollIntoView({{ block: 'center' }})")
        box = ask(f"document.querySelector('{selector}').getBoundingClientRect().toJSON()")
        page.touchscreen.tap(box["x"] + 10, box["y"] + 10)
        time.sleep(0.2)

    def tap_until(done, phase: str) -> None:
        taps = 0
        while not done() or taps % 2:
            page.touchscreen.tap(menu["x"] + 20, menu["y"] + 20)
            time.sleep(0.2)  # faster than people tap, and long enough for one tap not to wait for the last
            taps += 1
        seen = ask("Object.values([seen.touches, (seen.touches = {})][0])")
        answers[phase] += [*seen, *[16] * (taps - len(seen))]  # quicker ones are not reported

    menu = page.locator(".menu-button").bounding_box()
    for contest in voter.identity["contests"].split(";"):
        page.goto(f"{site.url}/scrutins/", wait_until="networkidle")
        end = time.monotonic() + 4
        tap_until(lambda end=end: time.monotonic() > end, "page at rest")
        tap(f'main a[href$="/{contest}/"]')
        while not ask("Boolean(document.querySelector('#starting') && seen.paint)"):
            time.sleep(0.05)
        tap_until(lambda: shown("#choice"), "loading")
        set_aside(browser, site)
        tap("[value=olivier]")
        tap("#choice .button")
        tap_until(lambda: shown(".confirm"), "checking, encrypting")
        tap_until(lambda: ask("!document.querySelector('.confirm').ariaDisabled"), "page at rest")
        tap(".confirm")
        tap_until(lambda: shown("#sent") or shown("#receipt"), "checking, encrypting")
        tap_until(lambda: shown("#receipt"), "drawing the receipt")
    for phase, times in answers.items():
        told = f"median {statistics.median(times):.0f} ms, slowest {max(times):.0f} ms"
        print(f"{phase:22} {len(times):3} touches, {told}, {sum(one > 100 for one in times)} over 100 ms")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--parameters", default="evote-3072")
    parser.add_argument("--first-ballot", action="store_true")
    parser.add_argument("--against", type=Path)
    given = parser.parse_args()
    with tempfile.TemporaryDirectory() as temporary:
        folder = Path(temporary, "demonstration")
        make_election(folder / "election", given.parameters, crowd=SYNTHETIC_VOTERS)
        (folder / "voters.csv").write_text(VOTERS, encoding="utf-8")
        if given.first_ballot or given.against:
            compare(folder, Path(temporary), given.against and given.against.resolve(), given.runs)
            return
        with chromium() as browser, voting_site(folder) as site:
            touches(browser, site)
            site.count()
            pages = ["/", "/sign-in/", "/scrutins/", "/lists/", "/program/", "/personal-data/", "/results/"]
            first_visits(browser, site, pages, given.runs)


if __name__ == "__main__":
    main()
