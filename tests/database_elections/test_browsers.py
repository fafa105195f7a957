# SPDX-License-Identifier: GPL-3.0-or-later
"""Voters and trustees in Chromium. Each of their requests goes to the other server."""
# ruff: noqa: F811 - imported fixtures are named as arguments

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest
from playwright.sync_api import Browser, BrowserContext, expect

from evote import KeyPolicy
from evote.web import Vote
from support.browser_trustee import BrowserTrustee, ChromiumTab, make_key
from support.hosted import CLOSES, GRACE_ENDS, OPENS, TRUSTEES, hosted_draft
from support.site_browser import LARGE, PATIENCE, PHONE, SPILLING, Person, browser  # noqa: F401 - fixture
from support.two_servers import Site, roll_of

pytestmark = pytest.mark.e2e
MANIFESTO = Path(__file__).parents[2] / "examples" / "hospital" / "professions" / "chene.pdf"
DAY = "Friday 15 January 2027"
NewProfile = Callable[..., BrowserContext]


@pytest.fixture
def new_profile(browser: Browser, site: Site) -> Iterator[NewProfile]:
    """Afterwards, no page may have had an uncaught error."""
    errors: list[object] = []
    with ExitStack() as stack:

        def make(**options: object) -> BrowserContext:
            context = stack.enter_context(browser.new_context(**options | {"locale": "en-GB"}))
            context.on("weberror", lambda error: errors.append(error.error))
            return context

        yield make
    assert not errors


def create(site: Site, policy: KeyPolicy) -> Vote:
    site.serve()
    site.set_time(OPENS - 3600)
    return site.votes.create(
        "agm",
        hosted_draft(policy, languages=["en"]),
        voters=roll_of(5),
        prepare=lambda vote: vote.office.add_profession("council", "together", MANIFESTO),
    )


@pytest.mark.merge
def test_a_voter_sees_candidates_seats_hours_and_results_and_keeps_a_receipt(
    site: Site, new_profile: NewProfile
):
    create(site, KeyPolicy.server_held("The club"))
    site.votes.tick()

    def signed_in(member: str, size: dict) -> Person:
        profile = new_profile(**size)
        profile.add_cookies([{"name": "member", "value": member, "url": site.url.removesuffix("/votes")}])
        return Person(profile, site, "anna", "en")

    def sees(voter: Person, *texts: str) -> None:
        for text in texts:
            expect(voter.page.locator("main")).to_contain_text(text, use_inner_text=True)
        assert not voter.run(SPILLING, voter.page.viewport_size["width"])

    def gets_no_ballot(voter: Person, *texts: str) -> None:
        voter.visit("/agm/")
        sees(voter, "1 seat", *texts)
        assert not voter.page.locator("main a[href*='/ballot/']").count()
        voter.visit("/agm/ballot/council/")
        sees(voter, *texts)
        assert not voter.page.locator("input[value=together]").count()

    voters = [signed_in("1", PHONE), signed_in("2", LARGE)]
    for voter in voters:
        gets_no_ballot(voter, f"Voting opens on {DAY} at 09:00", f"runs until {DAY} at 17:00")
        voter.visit("/agm/lists/council/")
        sees(voter, "1 seat", "Together", "First", "Second", "Renewal", "Third", "Fourth")
        manifesto = voter.page.locator("main a[href$='.pdf']").get_attribute("href")
        assert site.get(manifesto.removeprefix("/votes/")).content == MANIFESTO.read_bytes()

    site.live_until(OPENS + 60)
    references = []
    for voter in voters:
        voter.visit("/agm/")
        sees(voter, f"Voting is open until {DAY} at 17:00")
        voter.open_ballot("council")
        sees(voter, "1 seat", "Together", "Renewal")
        voter.choose("together")
        references.append(voter.confirm())
        voter.page.reload()
        expect(voter.page.locator("#receipt")).to_be_visible()
        assert voter.reference() == references[-1]
        sees(voter, "Your vote is recorded")

    site.set_time(CLOSES + 60)
    for member, size in (("3", PHONE), ("4", LARGE)):
        gets_no_ballot(signed_in(member, size), f"Voting closed on {DAY} at 17:00")

    site.set_time(GRACE_ENDS + 60)
    assert site.votes_for("agm") == {"together": 2, "renewal": 0}
    for voter, reference in zip(voters, references, strict=True):
        voter.visit("/agm/results/")
        sees(voter, "2 votes, 100.0%", "Elected: First")
        voter.visit(f"/agm/r#{reference}")
        sees(voter, "The ballot was found in the box")


@pytest.mark.exhaustive
def test_trustees_go_from_the_key_meeting_to_a_closed_file_and_an_objection_reaches_the_minutes(
    site: Site, new_profile: NewProfile
):
    vote = create(site, KeyPolicy.of(TRUSTEES, threshold=2))

    def visit(link: str, code: str = "") -> BrowserTrustee:
        return BrowserTrustee(ChromiumTab(new_profile().new_page()), link, code=code, now=site.now())

    committee = [visit(f"{vote.url}trustee/#{vote.issue_token(name)}") for name in TRUSTEES]
    make_key(*committee)
    for trustee in committee[:2]:
        trustee.sign_seal()
    committee[0].until(lambda: vote.status().stage != "seal")
    vote.change(voters=roll_of(6), reason="A member was forgotten.")
    for act in (BrowserTrustee.sign_seal, BrowserTrustee.sign_opening):  # in the same visit, on the board
        for trustee in committee[:2]:
            act(trustee)
    for trustee in committee:
        assert trustee.election_id() == vote.election_id
    committee[0].until(lambda: vote.status().stage == "scheduled")
    for trustee in committee:
        trustee.leave()

    site.live_until(OPENS + 60)
    for member in "123":
        site.cast("agm", member, "together")
    site.set_time(GRACE_ENDS + 60)
    committee[1] = visit(committee[1].link, committee[1].code)  # only the database has the share now
    alice, bruno, chloe = committee
    for trustee in committee:
        trustee.set_clock(site.now())
        trustee.open()
        trustee.unlock()
    sent = {trustee: trustee.fingerprint() for trustee in committee}
    for trustee in committee:
        trustee.compare([fingerprint for sender, fingerprint in sent.items() if sender is not trustee])
    for trustee in (alice, bruno):
        trustee.decrypt()

    chloe.reaches("minutes")
    chloe.unfold("[name=remarks]")
    chloe.write("remarks", "I object.")
    screens = chloe.screens
    for trustee in (alice, bruno):
        trustee.sign_minutes()
        trustee.reads("You have signed the minutes")
    assert len(vote.status().signers) == 2
    for _ in range(2):  # polls take turns, so the second shows that the page has handled the first
        with chloe.tab.page.expect_request("**/v1/state", timeout=PATIENCE * 1000):
            pass
    assert chloe.screens == screens
    chloe.press("remarks")
    for trustee in committee:
        trustee.reads("I object.")
        trustee.sign_minutes()
    chloe.reads("the election has ended")
    record = site.verified_record("agm")
    assert "I object." in json.loads((record / "minutes.json").read_bytes())["remarks"]
    assert [file.read_bytes() for file in (record / "professions").iterdir()] == [MANIFESTO.read_bytes()]

    site.set_time(GRACE_ENDS + 16 * 86_400)
    assert vote.close_file(by="The secretary") == []
    for trustee in (alice, visit(chloe.link)):  # a page that has stayed open, and a new one
        trustee.reaches("file-closed")
        assert trustee.text().endswith("nothing more is asked of you. Destroy your share and your code.")
        assert not trustee.count("main button, main input")
    assert "record.tar" in site.get("agm/results/").text
