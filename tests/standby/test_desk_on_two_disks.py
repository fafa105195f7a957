# SPDX-License-Identifier: GPL-3.0-or-later
"""Whatever the desk writes reaches the standby server, and whatever it deletes leaves both disks and the databases."""

from __future__ import annotations

import shutil

import pytest
from benchmarks.first_hour.voter import _token

from evote import Office
from evote.office import Exchange
from evote.standby import SharedFolder
from support.hosted_desk import TRUSTEES
from support.postgres import Cluster
from support.shared_folders import sql
from support.standby.checks import violations
from support.standby.sandbox import Sandbox
from support.standby.site import Site
from support.standby.two_disks import differences, stay_signed_in_until, two_servers, wait_for_equal_disks
from support.standby.vote import Vote

pytestmark = pytest.mark.exhaustive
LOGO = b'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 2 2"><circle r="1"/></svg>'
SCHEMAS = "SELECT nspname FROM pg_namespace WHERE nspname LIKE 'election%'"
FIRST = 774_100_930


def on_standby(site: Site, pattern: str) -> int:
    """Wait until the disks are equal, and count the standby's files of a name."""
    wait_for_equal_disks(site)
    return len(list(site.folder("b").rglob(pattern)))


def schemas(site: Site) -> list[int]:
    return [len(sql(SharedFolder(site.folder("a")), name, SCHEMAS)) for name in ("register", "box")]


def test_disks_are_equal_after_each_step_of_whole_elections(sandbox: Sandbox, postgres: Cluster) -> None:
    site = two_servers(sandbox, postgres)
    desk = site.desk
    desk.visit("/office/settings/").fill(logo=("logo.svg", LOGO)).press("Send a test email and save")
    assert (on_standby(site, "uploaded-logo.png"), on_standby(site, "first-run")) == (1, 0)
    assert "Receive an election" not in desk.go().text
    assert "cannot receive an election as a file" in desk.go("receive/").receive(b"any", "any").alert

    vote = vote_with_server_held_key_and_proxy(site)
    count(vote)
    copy_rehearse_and_delete(vote)
    close_file(vote)

    vote = Vote(site, 3, trustees=True, minutes=4, first_number=FIRST)
    vote.store_shares()
    assert on_standby(site, "exchange/shares/*/*") == len(TRUSTEES)
    assert Exchange(site.folder("b") / "elections" / vote.name).uses_own_copy()  # RMT-27
    for voter in vote.voters:
        voter.cast()
    count(vote)
    close_file(vote)
    desk.press("Erase the server’s copies")
    assert on_standby(site, "exchange/shares/*/*") == 0

    (site.folder("a") / "direct").write_text("the control")
    assert differences(site) == {"direct"}


def vote_with_server_held_key_and_proxy(site: Site) -> Vote:
    def add_proxy() -> None:
        site.desk.step("proxies/").fill(limit=2).press("Save the limit")
        site.desk.read(f"Giver;Holder\n{FIRST};{FIRST + 1}\n".encode())

    vote = Vote(site, 5, minutes=4, first_number=FIRST, before_submitting=add_proxy)
    giver, holder, *others = vote.voters
    for voter in others:
        voter.cast()
    address, _, key = holder.link.partition("#key=")
    assert "/proxy/" in holder.navigate(address, _token(holder.navigate(address)) | {"key": key})
    assert on_standby(site, "server-key/*")
    assert on_standby(site, "proxy-connections.json") == on_standby(site, "slot.key") == 1
    Office(vote.folder, clock=site.now).revoke_proxy(giver.number)
    return vote


def count(vote: Vote) -> None:
    stay_signed_in_until(vote.site, vote.election.timetable.grace_ends)
    assert violations(vote.count(), vote.seen) == {}
    assert on_standby(vote.site, f"{vote.name}/published/record.tar")


def copy_rehearse_and_delete(vote: Vote) -> None:
    site, desk = vote.site, vote.site.desk.go(f"elections/{vote.name}/copy/")
    desk.fill(title="Again", opens_day="2099-03-24", closes_day="2099-03-25").press("Make the copy")
    desk.step("review/").press("Start a rehearsal")
    assert "The rehearsal is counted" in desk.press("Close and count").text
    assert (on_standby(site, "rehearsals/*/published/record.tar"), schemas(site)) == (1, [3, 3])
    desk.step("delete/").press("Delete this test election")
    assert (on_standby(site, "stores.json"), schemas(site)) == (1, [1, 1])


def close_file(vote: Vote) -> None:
    site, desk = vote.site, vote.site.desk.go(f"elections/{vote.name}/close/")

    def names_a_voter() -> bool:
        wait_for_equal_disks(site)
        files = (path for path in (site.folder("b") / "elections").rglob("*") if path.is_file())
        return any(str(FIRST).encode() in path.read_bytes() for path in files)

    assert names_a_voter()
    desk.fetch_archive()
    (archive,) = vote.folder.rglob(".archive.tmp")
    # The standby has one too if it was active when an archive was made.
    shutil.copytree(archive, site.folder("b") / archive.relative_to(site.folder("a")))
    assert "was erased from this site" in desk.close_file().text
    assert "write-ahead log" in desk.text
    assert not names_a_voter()
    assert schemas(site) == [0, 0]
