# SPDX-License-Identifier: GPL-3.0-or-later
"""A whole election with a DKG key, each trustee on a separate machine."""

from __future__ import annotations

import json
import shutil
import subprocess
import sys
from contextlib import closing
from pathlib import Path

import pytest

from dkg.trustee_processes import Room
from evote.manifest.templates import bureau_policy
from evote.office.file_exchange import collect_posts
from support.dkg import bureau_of
from support.network_namespace import Hall
from support.waiting import DEADLINE

pytestmark = pytest.mark.e2e
LONGEST = 3 * DEADLINE  # for a key of real size
SECOND = Path(__file__).parents[2] / "tools" / "verify_record.py"


def verdicts(room: Room, record: Path) -> list[list[str]]:
    """Return the checks that each verifier finds broken."""
    room.start("office", "verify", record, "--json").wait(LONGEST)
    second = subprocess.run(
        [sys.executable, SECOND, record, "--json"], capture_output=True, check=False
    ).stdout
    first = (room.base / "office.log").read_text()
    reports = [json.loads(one) for one in (first[first.index("{") :], second)]
    assert all(one["verified"] is (not one["failures"]) for one in reports)
    return [[failure["check"] for failure in one["failures"]][:1] for one in reports]


@pytest.mark.parametrize("parameters", ["toy-512", pytest.param("evote-3072", marks=pytest.mark.exhaustive)])
def test_six_trustee_dkg_election_verifies_despite_absent_trustees(tmp_path: Path, parameters: str) -> None:
    draft = bureau_of(6, parameters).replace(policy=bureau_policy())
    president, secretary, first, second, third, absent = everybody = [
        one.id for _, one in draft.policy.members
    ]
    hall = Hall(["office", *everybody])
    try:
        assert hall.is_real or parameters == "toy-512", "this needs root, ip and nsenter"
        with closing(Room(tmp_path, draft, hall.inside)) as room:
            make_the_key(room, hall.address, absent)
            hold_the_vote(room, [secretary, third, absent])
            record = room.office.folder / "record"
            assert verdicts(room, record) == [[], []]
            circle = json.loads((record / "circle.json").read_bytes())
            assert [one["trustee"] for one in circle["participants"]] == [
                president,
                secretary,
                first,
                second,
                third,
            ]
            (result,) = (json.loads(one.read_bytes()) for one in (record / "results").glob("*.json"))
            assert result["counts"][:3] == [0, 2, 1]

            forged = Path(shutil.copytree(record, tmp_path / "forged"))
            del circle["participants"][-1]
            (forged / "circle.json").write_text(
                json.dumps(circle, separators=(",", ":"), sort_keys=True, ensure_ascii=False)
            )
            assert verdicts(room, forged) == [["ACT-1"], ["ACT-1"]]
            (forged / "circle.json").unlink()
            assert verdicts(room, forged) == [["REC-2"], ["REC-2"]]
    finally:
        hall.remove()


def make_the_key(room: Room, address: str, absent: str) -> None:
    room.succeed(absent, "ceremony", "expect", "election", "--as", absent, *room.own)
    relay, address = room.relay(address, "--absent", room.base / absent / "election")
    joined = {one: room.join(one, "--relay", address) for one in room.holders if one != absent}
    for who, process in (*joined.items(), ("office", relay)):
        assert process.wait(LONGEST) == 0, room.said(who)
    assert "could take the key unseen" in room.said("office")
    room.export()
    (expected,) = (room.base / absent / "safe").iterdir()
    room.succeed(absent, "ceremony", "fetch", "election", "--expected", expected, "--code-file", "code")
    assert not expected.exists()
    shares = sorted(one.relative_to(room.base).as_posix() for one in room.base.rglob("*.share"))
    assert shares == sorted(f"{one}/safe/{one}.share" for one in room.holders)
    for _ in range(2):
        each_on_their_own(room, room.holders, "ceremony", "check")
    room.succeed("office", "ceremony", "drill", "election")


def each_on_their_own(room: Room, who: list[str], *command: str) -> None:
    room.export(*who)
    started = [
        room.start(one, *command, "election", "--share", f"safe/{one}.share", "--code-file", "code")
        for one in who
    ]
    for one, process in zip(who, started, strict=True):
        assert process.wait(LONGEST) == 0, room.said(one)
        assert not collect_posts(room.office.folder, room.base / one / "election").refused


def hold_the_vote(room: Room, counting: list[str]) -> None:
    office, (contest,) = room.office, room.office.draft.contests
    office.seal()
    office.open_vote()
    for voter, choice in zip("abc", (0, 0, 1), strict=True):
        room.succeed(
            "office",
            "vote",
            "election",
            "--voter",
            voter,
            "--contest",
            contest.id,
            "--choice",
            contest.lists[choice].id,
        )
    office.close_vote()
    room.succeed("office", "tally", "start", "election")
    each_on_their_own(room, counting, "tally", "decrypt")
    room.succeed("office", "tally", "finish", "election")
