# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-27: the proxies of a folder that `evote host` stores, and their commands."""

# ruff: noqa: F811 - an imported fixture is named as an argument
from __future__ import annotations

from evote import Office
from support.hosted_commands import URL, refused, site  # noqa: F401 - a fixture

from .conftest import run, succeed


def test_folder_with_a_tested_key_gives_its_board_the_proxies(at, site) -> None:
    office = Office.open(folder := at("ready"))
    office.allow_proxies(1)
    office.add_proxy("ada", "bea")
    succeed("host", folder, URL)
    assert (site.vote.status().stage, site.vote.proxies()) == ("seal", {"ada": "bea"})


def test_hosted_vote_keeps_the_proxies_and_the_commands_reach_it(site, tmp_path) -> None:
    folder, table = site.folder(), tmp_path / "proxies.csv"
    succeed("setup", folder, "--host", URL)
    succeed("proxies", "allow", folder, "--limit", 3)
    table.write_text("giver,holder\n1,8\n")
    succeed("proxies", "import", folder, table)
    succeed("host", folder)
    table.write_text("giver,holder\nVoter 2,8\n3,8\n")
    assert "omits proxies" in refused("proxies", "import", folder, table)
    succeed("proxies", "import", folder, table, "--keep-others")
    succeed("host", folder)  # which replaces the vote
    assert site.vote.proxies() == dict.fromkeys("123", "8")

    site.play()
    site.vote.revoke_proxy("1")
    assert "keeps its own proxies" in run("host", folder, "--reason", "Nothing.").output
    succeed("proxies", "revoke", folder, "--giver", "1")  # which only the folder still has
    site.open()
    succeed("proxies", "revoke", folder, "--giver", "2")
    assert "in force: 1.\n  8 votes for 3" in succeed("proxies", "show", folder)
    succeed("proxies", "revoke", URL, "--giver", "3")
    assert "has given no proxy" in refused("proxies", "revoke", folder, "--giver", "4")
    assert "has opened" in refused("proxies", "import", URL, table)
    assert "in force: 0." in succeed("proxies", "show", URL)
