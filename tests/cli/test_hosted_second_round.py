# SPDX-License-Identifier: GPL-3.0-or-later
"""The second round of a folder that `evote host` has stored (BOX-21)."""

# ruff: noqa: F811 - an imported fixture is named as an argument
from __future__ import annotations

import pytest

from evote import Contest, KeyPolicy, Office, ParameterError
from support.hosted import GRACE_ENDS
from support.hosted_commands import URL, refused, site  # noqa: F401 - a fixture

from .conftest import succeed


def lists(name: str, seats: int) -> list[Contest]:
    return [Contest.of_lists("Council", {"Together": [name]}, seats=seats)]


def test_second_round_takes_the_record_and_the_roll_from_the_database(site, tmp_path) -> None:
    office, second = Office.open(site.folder(KeyPolicy.server_held("The club"))), tmp_path / "second"
    office.revise(office.draft.replace(contests=lists("First Elected", 2)))
    succeed("host", site.path, URL)
    site.vote.change(voters={"1": "Ada Roy", "9": "Eva Late"}, reason="The roll was wrong.")
    site.open()
    site.cast("together")
    assert "not counted" in refused("new", second, "--second-round", site.path)
    site.move_to(GRACE_ENDS + 60)
    site.play()

    assert f"--host {URL}-2" in " ".join(succeed("new", second, "--second-round", site.path).split())
    office = Office.open(second)
    assert [voter.name for voter in office.voters()] == ["Ada Roy", "Eva Late"]
    office.revise(office.draft.replace(contests=lists("Second", 1)))
    succeed("host", second, f"{URL}-2")
    with pytest.raises(ParameterError, match="won a seat in the first round"):
        site.votes["agm-2"].change(
            draft=office.draft.replace(contests=lists("First Elected", 1)), reason="A list."
        )

    site.votes.delete("agm")
    site.votes.create("agm", office.draft, voters={"1": "Ada Roy"})
    assert "no longer a vote" in refused("new", tmp_path / "third", "--second-round", site.path)
