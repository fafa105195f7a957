# SPDX-License-Identifier: GPL-3.0-or-later
"""Somebody without a terminal verifies a downloaded record, in a saved `trustee.html` and offline (RMT-26)."""
# ruff: noqa: F811 - imported fixtures are named as arguments

from __future__ import annotations

import shutil
from pathlib import Path

import pytest
from playwright.sync_api import Browser

from evote._core.record.signed_acts import MinutesAct
from evote.storage import read_files
from records.selftest_archive import unpacked
from support.browser_trustee import BrowserTrustee, ChromiumTab
from support.exposed_keys import unpack_exposed_keys
from support.hosted import HostedElection
from support.node import ROOT
from support.offline_check import as_tar, as_zip, files_of
from support.paper import PAPER
from support.site_browser import browser  # noqa: F401 - fixture
from unit.office.test_paper_acts import server_held, sheet

pytestmark = pytest.mark.e2e

WATCH_MEMORY = """
  window.touched = [];
  for (const [owner, name] of [[indexedDB, "open"], [navigator.locks ?? {}, "request"]]) {
    const original = owner[name];
    owner[name] = function (...given) { touched.push(name); return original.apply(this, given); };
  }
"""


def files_with_server_held_key_and_paper() -> bytes:
    hosted = server_held()
    hosted.at(PAPER.ends)
    hosted.exchange.enter_paper(sheet(5, 0))
    hosted.exchange.advance()
    hosted.exchange.end_log()
    hosted.exchange.advance()
    return as_tar({f"record/{name}": data for name, data in read_files(hosted.office.record).items()})


def test_saved_page_verifies_records_offline(browser: Browser, tmp_path: Path) -> None:
    hosted = HostedElection.create(tmp_path / "server").run_until("ended")
    hosted.office.pack_record(download := tmp_path / "record.tar")
    election = hosted.office.election.id.hex()
    minutes = MinutesAct.from_bytes((hosted.office.record / "minutes.json").read_bytes()).signed_bytes().hex()
    saved = Path(shutil.copy(ROOT / "src" / "evote" / "web" / "trustee.html", tmp_path))
    samples, _ = unpacked()

    with browser.new_context(locale="en-GB", offline=True) as context:
        requests, errors = [], []
        context.on("request", lambda request: requests.append(request.url))
        context.on("weberror", lambda error: errors.append(error.error))
        context.add_init_script(WATCH_MEMORY)
        page = context.new_page()
        reader = BrowserTrustee(ChromiumTab(page), saved.as_uri())

        def verify(record: Path | bytes, announced: str = "") -> str:
            if reader.count("[value=another]"):
                reader.press("another")
            if isinstance(record, bytes):
                (tmp_path / "chosen").write_bytes(record)
                record = tmp_path / "chosen"
            reader.tab.choose("[name=folder]" if record.is_dir() else "[name=record]", record)
            reader.write("election", announced)
            return reader.attempt("verify") or reader.text("h1")

        page.get_by_role("button", name="Verify an election’s record").click()
        page.wait_for_selector("[name=record]")
        assert page.url.endswith("#verify")
        assert reader.attempt("verify") == "Choose the record first."
        assert "has 64 characters" in verify(download, election[:-1])
        damaged = verify(download.read_bytes()[:20_000])
        assert damaged == "This file is damaged or incomplete: download it again."
        assert verify(download, "0" * 64) == "This is not the announced election"

        assert verify(download, f" {election[:32].upper()} {election[32:]}") == "The votes are verified"
        assert reader.election_id() == election
        assert reader.text("#minutes-digest").split() == [minutes[at : at + 4] for at in range(0, 64, 4)]
        assert "No election id was compared" not in reader.text()
        assert "seats" not in reader.text("#not-checked")
        assert "that the drawing took place" in reader.text("#not-checked")
        assert "Elected" in reader.text()
        assert "Result checked by this page" in reader.text()

        assert verify(as_zip(files_of(hosted.office.record, "record/"))) == "The votes are verified"
        assert "No election id was compared" in reader.text()
        assert "earlier release" not in reader.text()
        assert verify(unpack_exposed_keys(tmp_path) / "finished/record") == "The votes are verified"
        assert "Trustees who are no quorum, such as 3 of the group" in reader.text()
        assert verify(samples / "paper-corrected") == "The electronic votes are verified"
        assert "Choice\tOnline\tPaper\tTotal" in reader.text()
        assert "signed by" in reader.text("#paper-trust")
        assert verify(files_with_server_held_key_and_paper()) == "The electronic votes are verified"
        assert "rest on the organiser’s word alone" in reader.text("#paper-trust")
        assert "signatures" not in reader.text("#paper-trust")
        assert "no trustee confirms these minutes" in reader.text()
        assert verify(samples / "cancelled") == "The vote was cancelled: there is no result"
        assert verify(samples / "under-way") == "This record is not finished"
        assert verify(as_tar(files_of(samples / "forged-destruction"))) == "This record is not valid"
        assert "KEY-12" in reader.text()
        assert not reader.count("table")

        page.get_by_role("button", name="Français").click()
        assert reader.text("h1") == "Ce dossier n’est pas valide"
        assert page.evaluate("touched") == []
        assert {address.partition(":")[0] for address in requests} <= {"file", "blob"}
        assert not errors
