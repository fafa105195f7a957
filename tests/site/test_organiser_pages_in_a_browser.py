# SPDX-License-Identifier: GPL-3.0-or-later
"""The organiser's pages pass axe-core, and fit a phone and a large screen. EVOTE_PICTURES gets screenshots."""

from __future__ import annotations

from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect
from starlette.applications import Starlette
from starlette.routing import Mount
from tests.site.test_languages_in_a_browser import faults_of

from support.gaps import as_if_real  # noqa: F401 - a fixture
from support.organiser import ROOT, StaffedHost, every_stage
from support.site_browser import LARGE
from support.web_api import serve

pytestmark = [pytest.mark.e2e, pytest.mark.usefixtures("as_if_real")]


@pytest.mark.parametrize("language", ["fr", pytest.param("en", marks=pytest.mark.exhaustive)])
def test_every_page_is_accessible(browser: Browser, axe: Path, tmp_path: Path, language: str) -> None:
    host = StaffedHost(f"sqlite:///{tmp_path}/votes.db")
    pages = host.votes.asgi(authenticate=lambda _: None, may_organise=lambda _, name: name == "agm")
    faults, seen = [], set()
    with (
        serve(Starlette(routes=[Mount("/votes", pages)])) as site,
        browser.new_context(**LARGE | {"locale": language, "base_url": f"{site}/votes{ROOT}"}) as context,
    ):
        page = context.new_page()

        def examine(name: str, path: str = "") -> None:
            if path:
                page.goto(path)
            expect(page.locator("html")).to_have_attribute("lang", language)
            faults.extend(faults_of(page, axe, f"organiser-{language}-{name}"))

        examine("refusal", "./")
        for stage in every_stage(host, tmp_path):
            examine(stage, "agm/")
            for path in host.offered():
                if (action := path.partition("/")[0]) not in seen:
                    seen.add(action)
                    examine(f"form-{action}", f"agm/{path}")
            if stage == "gap":
                examine("list", "./")
            if stage == "open":
                page.goto("agm/extend/")
                page.fill("[name=reason]", "A strike.")
                page.click("main button")
                expect(page.locator("[aria-invalid]")).to_have_attribute("name", "closes")
                examine("error")
    assert faults == []
