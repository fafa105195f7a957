# SPDX-License-Identifier: GPL-3.0-or-later
"""Under `Elections`, a voter asks for their proof of voting without leaving the receipt."""

from __future__ import annotations

from pathlib import Path

import pytest
from click.testing import CliRunner
from playwright.sync_api import Browser, expect

from evote.cli import main
from support.embedded_site import EmbeddedSite
from support.site_browser import PHONE, SPILLING
from support.tabs import CHOICES, CONTEST

pytestmark = pytest.mark.e2e


@pytest.mark.parametrize("serve_site", ["embedded"], indirect=True)
@pytest.mark.parametrize("language", ["en", "fr"])
def test_receipt_stays_while_its_proof_is_asked_for(
    served: EmbeddedSite, browser: Browser, language: str, tmp_path: Path
) -> None:
    anna = served.person(browser.new_context(**PHONE | {"locale": language}), "anna", language)
    anna.sign_in()
    anna.visit(f"/scrutins/{served.place}/{CONTEST}/")
    anna.choose(CHOICES["a"])
    reference = anna.confirm()
    anna.unfold_receipt()

    def asks(answer: str) -> None:
        anna.click("Send the proof")
        expect(anna.page.locator("#receipt .attendance [role=status]")).to_have_text(anna.word(answer))
        assert anna.reference() == reference
        assert not anna.run(SPILLING, 390)

    asks("Your proof of voting will be sent to you by email.")
    served.votes.tick()
    (proof,) = (one for one in served.told if one.kind == "proof-of-voting")
    assert reference not in proof.text
    (file := tmp_path / "proof.txt").write_text(proof.text, encoding="utf-8")
    words = ["--lang", "en", "attendance", "check", str(file), "--record", str(served.election / "record")]
    said = CliRunner().invoke(main, words).output
    assert "The register certifies that this voter has voted." in said
    asks("You have already asked for this proof. If it does not arrive, ask again in an hour.")
    anna.page.context.clear_cookies(name="member")
    asks("Your session has ended, and the email was not sent. Sign in again to get your proof of voting.")
