# SPDX-License-Identifier: GPL-3.0-or-later
"""A hosted folder whose witnesses cosign by file (BBD-31, WIT-8)."""

# ruff: noqa: F811 - an imported fixture is named as an argument
from __future__ import annotations

from evote import KeyPolicy, Office
from evote.storage.election.witness.client import cosign_record
from support.database_witnesses import witnesses  # noqa: F401 - a fixture
from support.hosted import GRACE_ENDS
from support.hosted_commands import URL, refused, site  # noqa: F401 - a fixture

from .conftest import succeed


def test_file_of_a_witness_completes_the_quorum(site, witnesses, tmp_path) -> None:
    office, file = Office.open(site.folder(KeyPolicy.server_held("The club"))), tmp_path / "cosigned.txt"
    office.revise(witnesses.named_in(office.draft, offline=(1, 2)))
    succeed("host", site.path, URL)
    file.write_text("Nothing")
    assert "not sealed" in refused("board", "cosign", URL, file)
    site.play()
    witnesses.follow(site.votes)
    site.open()
    site.cast("together")
    assert "Alert" not in succeed("status", URL)
    site.move_to(GRACE_ENDS + 60)
    site.play()
    assert f"evote board cosign {URL} FILE" in " ".join(succeed("status", URL).split())
    assert "[WIT-8]" in refused("board", "cosign", URL, file)

    served = site.votes._votes.served("agm")
    file.write_bytes(cosign_record(witnesses[1], served.record, served.public))
    assert "2 of 3" in succeed("board", "cosign", site.path, file)
    assert "already there" in succeed("board", "cosign", URL, file)
    site.play()
    assert (site.vote.status().stage, site.vote.status().alerts) == ("ended", ())
    site.vote.close_file(by="Ada")
    assert "[ARC-6]" in refused("board", "cosign", URL, file)
