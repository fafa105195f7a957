# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of docs/upgrade.md for each way of holding the key, from the alert at the site's start (RMT-15)."""

from __future__ import annotations

import shutil
from contextlib import AbstractContextManager
from importlib import import_module
from pathlib import Path
from unittest.mock import patch
from weakref import WeakSet

import pytest
import time_machine
from click.testing import CliRunner
from django.core import mail
from django.test import override_settings

from desk.test_hosted_election import SUBMIT, deal_key, prepare_lists, sealed, site  # noqa: F401 - fixtures
from evote.cli import main
from evote.office.remote.snapshot import RemoteDuty
from evote.office.remote.stored_state import set_state
from support.desk_client import Laptop
from support.exposed_keys import draft_with_groups, earlier_dealer, unpack_exposed_keys
from support.hosted import HostedElection
from support.hosted_desk import BUREAU, OPENS, Bureau, Site, mails_to

# ruff: noqa: F811 - the fixtures
ADMIN = "admin@example.org"


def upgraded() -> AbstractContextManager[object]:
    return patch.multiple(
        import_module("evote.software"), software_digest=lambda: bytes(32), release=lambda: "9.0.0"
    )


def start_worker() -> None:
    from voting_site.elections.committee_reports import compare_new_elections

    compare_new_elections(WeakSet())


def evote(*words: object) -> str:
    result = CliRunner().invoke(main, [*map(str, words)], catch_exceptions=False)
    assert result.exit_code == 0, result.output
    return " ".join(result.output.split())


def test_start_after_upgrade_names_both_releases_and_the_page_that_accepts_it(sealed: Site) -> None:
    before = sealed.desk.office.election.software
    with override_settings(ALERTS_TO=[ADMIN]):
        start_worker()
        assert not mails_to(ADMIN)
        with upgraded():
            start_worker()
            start_worker()
            assert "not the one that was sealed" in sealed.look().alert
            for body in mails_to(ADMIN):
                assert f"{before.release} ({before.digest.hex()[:12]})" in body
                assert all(words in body for words in ("9.0.0 (0000", "incident", "/desk/elections/club/"))
            assert len(mails_to(ADMIN)) == 1
            sealed.desk.fill({"software-reason": "Upgrade"}).press("Accept the new software")
            assert not sealed.look().alert


def test_exposed_key_is_named_on_the_desk_by_the_check_and_in_the_email(
    site: Site, tmp_path: Path, capsys: pytest.CaptureFixture
) -> None:
    """KEY-15. A laptop that was not upgraded deals the key."""
    from voting_site.command.production_readiness_check import report

    def assert_shown(advice: str) -> None:
        notice = site.look().page.find(id="key-notice").text
        assert ("such as 3 of the group" in notice, advice in notice) == (True, True)
        report()
        assert capsys.readouterr().out.count(notice) == 1

    desk = prepare_lists(site.desk, BUREAU | {"key_holder": "laptop"})
    draft, chair = desk.office.draft, draft_with_groups((1, 1)).policy
    desk.office.revise(draft.replace(policy=chair.replace(groups=chair.groups + draft.policy.groups)))
    bureau = Bureau(desk.office.folder, tmp_path, desk)
    with earlier_dealer():
        keys = bureau.deal_on_laptop()
    assert_shown("deal a new key, and repeat the drill")
    desk.step("review/").press(SUBMIT)
    bureau.sign_all(*(trustee.id for trustee in keys.trustees))
    assert_shown("seal again")
    with override_settings(ALERTS_TO=[ADMIN]), upgraded():
        start_worker()
        site.tick()
        assert ["may be able to read every ballot" in one.body for one in mail.outbox if ADMIN in one.to] == [
            True
        ]


def test_laptop_names_an_exposed_key_in_every_state(at: Laptop) -> None:
    unpack_exposed_keys(at.folder)
    for state in ("dealt", "sealed", "open", "finished"):
        assert at.go(f"elections/{state}/").page.find(id="key-notice").text == str(at.office.key_notice())


@pytest.mark.e2e
def test_server_held_key_signs_an_upgrade_proposed_by_command(sealed: Site) -> None:
    folder = sealed.desk.office.folder
    with upgraded():
        said = evote("amend", "software", folder, "--reason", "Upgrade")
        assert ("once the site runs, it signs" in said, "trustees run" in said) == (True, False)
        with override_settings(ALERTS_TO=[ADMIN]):
            start_worker()
            # Alerts may be sent between the comparison and the signing.
            set_state(folder, difference="software")
            sealed.scheduler._run_job(folder, "notify", in_background=False, is_unchanged=False)
            sealed.tick()
        assert not mails_to(ADMIN)
        sealed.move_to(OPENS)
        sealed.cast({"1": "comptes=yes comite=ada-roy"})
        assert "No problems found." in evote("integrity", folder)


@pytest.mark.sample("trustees")
@pytest.mark.e2e
@pytest.mark.parametrize("holder", ["trustees", "laptop"])
def test_trustees_accept_an_upgrade_through_their_links(site: Site, tmp_path: Path, holder: str) -> None:
    desk = prepare_lists(site.desk, BUREAU | {"key_holder": holder}).press(SUBMIT)
    bureau = Bureau(desk.office.folder, tmp_path, desk)
    if holder == "laptop":
        deal_key(bureau)
    else:
        bureau.join()
    bureau.sign_all()
    site.return_at(OPENS) if holder == "laptop" else site.tick()  # one is upgraded during the vote
    bureau.over_http = True
    with upgraded():
        start_worker()
        assert any("9.0.0" in one.body and "anne@home.example" in one.to for one in mail.outbox)
        site.look().fill({"software-reason": "Upgrade"}).press("Propose to accept it")
        site.tick()
        assert "Accept the software that is now installed." in mails_to("anne@home.example")[-1]
        for trustee in ("anne", "paul"):
            assert desk.office.election.software.release != "9.0.0"
            bureau.do(trustee, RemoteDuty("sign", "amend-1"))
        assert not site.look().alert
        site.move_to(OPENS)
        site.cast({"1": "avenir"})
        assert "No problems found." in evote("integrity", bureau.folder)


@pytest.mark.e2e
def test_trustees_accept_an_upgrade_with_commands(tmp_path: Path) -> None:
    bureau = HostedElection.create(tmp_path).run_until("voting")
    folder = bureau.folder
    shutil.rmtree(folder / "private" / "exchange")  # no server runs it
    with upgraded(), time_machine.travel(bureau.clock.now):
        assert "evote sign" in evote("amend", "software", folder, "--reason", "Upgrade")
        for trustee in list(bureau.codes)[:2]:
            (code := tmp_path / "code").write_text(bureau.codes[trustee])
            evote("sign", folder, "--share", bureau.share_file(trustee), "--code-file", code, "--yes")
        assert "Amendment 1 is in force and in the log." in evote("amend", "apply", folder)
        assert "No problems found." in evote("integrity", folder)
