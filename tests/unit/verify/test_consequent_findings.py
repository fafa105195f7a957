# SPDX-License-Identifier: GPL-3.0-or-later
"""REC-6: no step blames an honest file for the lack of what an earlier step has refused."""

from __future__ import annotations

from pathlib import Path

import pytest

from evote._core.record import paths
from evote._core.record.amendments import Amendment
from evote._core.record.log_entry import Kind
from evote.verify import VerifyOptions, audit_record
from evote.verify.audit import audit_count, run_audit
from evote.verify.report import Report, no_progress
from support.simulator import World, in_memory, small_world

EVENTFUL = Path(__file__).parents[3] / "examples" / "record-eventful"
OF_ANY_ALTERED_FILE = {"REC-3", "END-2"}


@pytest.fixture(scope="module")
def finished() -> World:
    made = small_world(in_memory(), votes={"one-all": ["a", "b", "a"], "two-x": ["c"], "two-y": ["a"]})
    made.close()
    made.tally([trustee.id for trustee in made.election.keys.trustees if trustee.id != "noel"])
    return made


@pytest.fixture
def eventful() -> dict[str, bytes]:
    files = filter(Path.is_file, EVENTFUL.rglob("*"))
    return {path.relative_to(EVENTFUL).as_posix(): path.read_bytes() for path in files}


def rules(report: Report) -> set[str]:
    return {finding.check for finding in report.failures} - OF_ANY_ALTERED_FILE


def test_altered_result_does_not_make_a_real_tie_look_invented(eventful) -> None:
    eventful["results/council-north.json"] += b"\n"
    report = audit_record(eventful)
    assert rules(report) == {"ENC-1"}
    assert "missing or altered" in next(one.detail for one in report.failures if one.subject == "result")


def test_refused_result_leaves_the_other_contests_judged(finished) -> None:
    world = finished.copy(in_memory())
    world.write(paths.result_path("two-x"), b"{}")
    world.write(paths.seats_path("one"), b"{}")
    subjects = {finding.subject for finding in world.audit().steps[12].failures}
    assert subjects == {paths.seats_path("one")}


def test_minutes_are_not_blamed_for_naming_a_trustee_whose_shares_were_refused(finished) -> None:
    world = finished.copy(in_memory())
    for name in world.record.names_in("shares"):
        if name.endswith("/roux.json"):
            world.write(name, world.record.bytes_of(name) + b"\n")
    step = world.audit().steps[12]
    assert (step.checks, step.is_checked, step.failures) == ("SEA MIN", False, [])


@pytest.mark.parametrize("number", range(1, 6))
def test_closing_and_minutes_are_not_blamed_for_following_a_refused_amendment(eventful, number) -> None:
    name = paths.amendment_path(number)
    eventful[name] = Amendment.from_bytes(eventful[name]).replace(reason="Another one.").to_bytes()
    assert rules(audit_record(eventful)) == {"ACT-7", "ACT-8"}


def test_count_is_not_compared_with_sums_that_lack_a_refused_ballot(finished) -> None:
    world = finished.copy(in_memory())
    items = world.items()
    first = next(index for index, (kind, _) in enumerate(items) if kind == Kind.BALLOT)
    items[first] = (Kind.BALLOT, b"no ballot")
    world.carry_upwards(items)
    report, state = run_audit(world.record.path, "closed", VerifyOptions(), no_progress)
    before = report.failures
    audit_count(report, state)  # as the documents do for a record that has not ended
    assert before
    assert report.failures == before
