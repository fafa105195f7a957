# SPDX-License-Identifier: GPL-3.0-or-later
"""A voter in a real Chromium. All other tests of the default tier use the site without a browser."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from playwright.sync_api import Browser, expect

from evote.box import BallotBox
from evote.office.documents.record_reader import read_contest_result
from evote.storage.election.record_folder import RecordFolder
from support import site_tour
from support.completeness import recording
from support.local_site import LocalSite
from support.site_browser import LARGE, Person
from support.site_stages import (
    count,
)

pytestmark = pytest.mark.smoke
REPORT = f"addEventListener('submit', (event) => pressed(event.submitter?.getAttribute('{recording.SOURCE}')), true)"


def test_voter_casts_ballots_and_verifies_receipt_in_chromium(
    serve_site: Callable[..., LocalSite], browser: Browser
) -> None:
    site, pressed = serve_site(beside=("questions",)), list[str]()
    context = browser.new_context(**LARGE, reduced_motion="reduce")
    context.expose_function("pressed", lambda source: pressed.append(source))  # noqa: PLW0108 - it takes no built-in
    context.add_init_script(REPORT)
    anna = Person(context, site, "anna", "en")
    anna.sign_in()

    anna.open_ballot("cspm-1")
    anna.choose("olivier")
    expect(anna.page.locator(".chosen strong")).to_have_text("Olivier")
    reference = anna.confirm()

    anna.visit("/scrutins/")
    anna.open_ballot("delegues")
    anna.tick("a")
    anna.click("Continue")
    anna.reads("Too few boxes are ticked.")
    anna.choose("c")
    anna.confirm()

    count(site.folder)
    record = RecordFolder(site.election / "record")
    contest = record.election().manifest.contest("cspm-1")
    (counted,) = read_contest_result(record, record.election(), contest).outcome.questions
    assert list(counted.votes) == [int(one.id == "olivier") for one in contest.lists]
    with BallotBox.open(site.folder.with_name("questions") / "election") as box:
        assert box.status("1001")["delegues"] == "voted"

    anna.visit("/proof/")
    site_tour.check(anna, reference, "The ballot was found in the box.")
    anna.reads("The site’s signature is valid.")
    for source in filter(None, pressed):
        recording.note_button(source)
