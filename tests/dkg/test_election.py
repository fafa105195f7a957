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

from dkg.trustee_processes import CeremonyProcesses
from evote._core.manifest.templates import sample_key_policy
from evote.office.trustee_usb_file_exchange import collect_posts
from support.dkg import bureau_of
from support.network_namespace import Hall
from support.waiting import DEADLINE

LONGEST = 3 * DEADLINE  # for a key of real size
SECOND = Path(__file__).parents[2] / "tools" / "verify_record.py"


def verdicts(machines: CeremonyProcesses, record: Path) -> list[list[str]]:
    """Return the checks that each verifier finds broken."""
    machines.start("office", "verify", record, "--json").wait(LONGEST)
    second = subprocess.run(
        [sys.executable, SECOND, record, "--json"], capture_output=True, check=False
    ).stdout
    first = (machines.base / "office.log").read_text()
    reports = [json.loads(one) for one in (first[first.index("{") :], second)]
    assert all(one["verified"] is (not one["failures"]) for one in reports)
    return [[failure["check"] for failure in one["failures"]][:1] for one in reports]


@pytest.mark.exhaustive
@pytest.mark.parametrize("parameters", ["toy-512", "evote-3072"])
def test_six_trustee_dkg_election_verifies_despite_absent_trustees(tmp_path: Path, parameters: str) -> None:
    draft = bureau_of(6, parameters).replace(policy=sample_key_policy())
    president, secretary, first, second, third, absent = everybody = [
        one.id for _, one in draft.policy.members
    ]
    hall = Hall(["office", *everybody])
    try:
        assert hall.is_real or parameters == "toy-512", "this needs root, ip and nsenter"
        with closing(CeremonyProcesses(tmp_path, draft, hall.inside)) as machines:
            make_the_key(machines, hall.address, absent)
            hold_the_vote(machines, [secretary, third, absent])
            record = machines.office.folder / "record"
            assert verdicts(machines, record) == [[], []]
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
            assert verdicts(machines, forged) == [["ACT-1"], ["ACT-1"]]
            (forged / "circle.json").unlink()
            assert verdicts(machines, forged) == [["REC-2"], ["REC-2"]]
    finally:
        hall.remove()


def make_the_key(machines: CeremonyProcesses, address: str, absent: str) -> None:
    machines.succeed(absent, "ceremony", "expect", "election", "--as", absent, *machines.own)
    relay, address = machines.relay(address, "--absent", machines.base / absent / "election")
    joined = {one: machines.join(one, "--relay", address) for one in machines.trustees if one != absent}
    for who, process in (*joined.items(), ("office", relay)):
        assert process.wait(LONGEST) == 0, machines.said(who)
    assert "could take the key unseen" in machines.said("office")
    machines.export()
    (expected,) = (machines.base / absent / "safe").iterdir()
    machines.succeed(absent, "ceremony", "fetch", "election", "--expected", expected, "--code-file", "code")
    assert not expected.exists()
    shares = sorted(one.relative_to(machines.base).as_posix() for one in machines.base.rglob("*.share"))
    assert shares == sorted(f"{one}/safe/{one}.share" for one in machines.trustees)
    for _ in range(2):
        each_on_their_own(machines, machines.trustees, "ceremony", "check")
    machines.succeed("office", "ceremony", "drill", "election")


def each_on_their_own(machines: CeremonyProcesses, who: list[str], *command: str) -> None:
    machines.export(*who)
    started = [
        machines.start(one, *command, "election", "--share", f"safe/{one}.share", "--code-file", "code")
        for one in who
    ]
    for one, process in zip(who, started, strict=True):
        assert process.wait(LONGEST) == 0, machines.said(one)
        assert not collect_posts(machines.office.folder, machines.base / one / "election").refused


def hold_the_vote(machines: CeremonyProcesses, counting: list[str]) -> None:
    office, (contest,) = machines.office, machines.office.draft.contests
    office.seal()
    office.open_vote()
    for voter, choice in zip("abc", (0, 0, 1), strict=True):
        machines.succeed(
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
    machines.succeed("office", "tally", "start", "election")
    each_on_their_own(machines, counting, "tally", "decrypt")
    machines.succeed("office", "tally", "finish", "election")
