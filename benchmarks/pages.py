# SPDX-License-Identifier: GPL-3.0-or-later
"""The voting site on a phone of 2019: what a first visit weighs, when it is drawn, and how the ballot page answers.

    python -m benchmarks.pages [--runs 5] [--parameters evote-3072]

Chromium slows the page's processor four times, and the network to the "slow 4G" of its developer tools. It does not
slow the worker that encrypts.
"""

# ruff: noqa: T201
from __future__ import annotations

import argparse
import statistics
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parents[1] / "tests"))

from support.browsing import PHONE, Person, chromium, voting_site
from voting_site.demo import CROWD, VOTERS, make_election

SLOW_4G = {"offline": False, "latency": 562.5, "downloadThroughput": 180_000, "uploadThroughput": 84_375}
FLOOR = "/program/SHA256SUMS"  # plain text: one round trip, and next to nothing to draw
WATCH = """window.seen = { paint: 0, touches: [] };
const watch = (type, note, more) =>
  new PerformanceObserver((list) => list.getEntries().forEach(note)).observe({ type, buffered: true, ...more });
watch("largest-contentful-paint", (one) => (seen.paint = one.startTime));
watch("event", (one) => one.interactionId && seen.touches.push(one.duration), { durationThreshold: 16 });"""


def slowed(person: Person):
    tools = person.page.context.new_cdp_session(person.page)
    tools.send("Network.enable")
    tools.send("Network.emulateNetworkConditions", SLOW_4G)
    tools.send("Emulation.setCPUThrottlingRate", {"rate": 4})
    person.page.add_init_script(WATCH)
    return tools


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
    """Vote, tapping the menu all the while; print the longest time from a touch to its answer on the screen."""
    voter = Person(browser.new_context(**PHONE), site, "hugo", "fr")
    voter.sign_in()
    slowed(voter)
    page, taps = voter.page, 0

    def tap_until(selector: str) -> None:
        nonlocal taps
        box = page.locator(".menu-button").bounding_box()
        while page.locator(selector).is_hidden() or taps % 2:
            page.touchscreen.tap(box["x"] + 20, box["y"] + 20)
            page.wait_for_timeout(100)
            taps += 1

    for contest in voter.identity["contests"].split(";"):
        taps = 0
        voter.visit("/scrutins/")
        voter.open_ballot(contest)
        page.wait_for_url(f"**/{contest}/", wait_until="commit")
        page.locator("#starting").wait_for(state="attached")
        tap_until("#choice")
        ready = page.evaluate("performance.now()") / 1000
        page.locator("[value=jeunes-medecins]").tap()
        page.locator("#choice .button").tap()
        tap_until(".confirm")
        page.locator(".confirm").tap()
        tap_until("#receipt")
        page.wait_for_timeout(300)
        longest = page.evaluate("Math.max(16, ...seen.touches)")
        print(
            f"ballot {contest:7} ready in {ready:.1f} s; the slowest of {taps + 3} touches took {longest:.0f} ms"
        )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--parameters", default="evote-3072")
    given = parser.parse_args()
    with tempfile.TemporaryDirectory() as temporary, chromium() as browser:
        folder = Path(temporary)
        make_election(folder / "election", given.parameters, crowd=CROWD)
        (folder / "voters.csv").write_text(VOTERS, encoding="utf-8")
        with voting_site(folder) as site:
            touches(browser, site)
            site.count()
            pages = ["/", "/sign-in/", "/scrutins/", "/lists/", "/program/", "/personal-data/", "/results/"]
            first_visits(browser, site, pages, given.runs)


if __name__ == "__main__":
    main()
