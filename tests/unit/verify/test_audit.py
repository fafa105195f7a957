# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

from collections import Counter
from dataclasses import replace
from itertools import count
from unittest.mock import Mock

import pytest

from evote._core.protocol.encrypted_unit_totals import UnitTally
from evote._core.record import paths
from evote._core.record.amendments import HoursChange
from evote._core.record.log_entry import Kind
from evote._core.record.signed_acts import Closing, Opening, UnitMarks
from evote.errors import CouldNotCheck, TooEarly, VerificationError
from evote.storage.election.record_folder import log_key
from evote.storage.files import (
    write_durably,
)
from evote.verify import audit_record, verify_closing, verify_record
from evote.verify.report import STAGES
from evote.verify.signed_acts import verify_closing_act, verify_closing_form, verify_opening_act
from support.simulator import (
    CLOSES,
    LAWFUL,
    OPENS,
    World,
    contest,
    draft,
    in_memory,
    sealed_manifest,
    small_world,
)

VOTES = {"one-all": ["a", "b", "blank"], "two-x": ["c"], "two-y": ["a"]}


@pytest.fixture(scope="module")
def finished() -> World:
    made = small_world(in_memory(), votes=VOTES)
    made.close()
    made.tally()
    return made


def test_finished_election_record_verifies(finished) -> None:
    verify_record(finished.record.path)
    report = audit_record(finished.record.path)
    assert (report.verified, report.stage, report.until) == (True, "end", "end")
    assert report.election == finished.election.id.hex()


def test_audit_reports_ballot_progress(finished) -> None:
    told = []
    audit_record(finished.record.path, progress=lambda *one: told.append(one))
    size = finished.reader().checkpoint.size
    assert told == [("ballots", size, size)]


def test_verify_closing_returns_one_sum_per_counting_unit(finished) -> None:
    closing = verify_closing(finished.record.path)
    assert {unit: (total.ballots, total.weight) for unit, total in closing.sums.items()} == {
        "one-all": (3, 3),
        "two-x": (1, 1),
        "two-y": (1, 1),
    }
    assert {total.closing_root for total in closing.sums.values()} == {closing.point.root}


@pytest.mark.parametrize("until", ["closed", "end"])
def test_record_short_of_requested_stage_fails_verification(until) -> None:
    world = small_world(in_memory(), votes=VOTES)
    report = audit_record(world.record.path, until=until)
    assert (report.verified, [one.check for one in report.failures]) == (False, ["END-1"])
    assert report.stage == "open"
    with pytest.raises(TooEarly) as caught:
        verify_record(world.record.path, until=until)
    assert caught.value.check == "END-1"


@pytest.mark.parametrize(
    ("name", "found"), [(paths.CLOSE, list(STAGES[1:])), (paths.sum_path("one-all"), ["end"])]
)
def test_audit_up_to_earlier_stage_checks_closing_but_not_tally(finished, name, found) -> None:
    """REC-6: a wrong closing is found whatever is asked for."""
    world = finished.copy(in_memory())
    assert audit_record(world.record.path, until="sealed").verified
    world.write(name, world.record.bytes_of(name)[:-1])
    assert [
        stage for stage in STAGES[1:] if not audit_record(world.record.path, until=stage).verified
    ] == found


def test_verify_record_raises_first_audit_finding(finished) -> None:
    world = finished.copy(in_memory())
    world.write(paths.README, b"")
    with pytest.raises(VerificationError) as caught:
        verify_record(world.record.path)
    assert (caught.value.check, caught.value.subject) == ("REC-5", paths.README)


def test_audit_of_record_without_seal_stops_after_first_step() -> None:
    report = audit_record({"checkpoint": b"all that is left"})
    assert [one.check for one in report.failures] == ["ACT-1"]
    assert (len(report.steps), report.election, report.stage) == (1, "", "nothing")


@pytest.mark.parametrize(
    ("opened", "closed", "checks"),
    [
        (OPENS, CLOSES, []),
        (OPENS - 1, CLOSES, []),  # early, and says so: mode TEST
        (OPENS, OPENS, []),
        (CLOSES, CLOSES - 1, ["ACT-3"]),  # closed before it was opened
    ],
)
def test_audit_notes_early_opening_or_closing_and_rejects_closing_before_opening(
    opened, closed, checks
) -> None:
    world = World(in_memory(), sealed_manifest(draft((contest("one"),)), {"one-all": (3, 3)}))
    world.open(opened)
    world.close(time=closed)
    report = audit_record(world.record.path, until="closed")
    assert [one.check for one in report.failures] == checks
    assert any("before the sealed time" in note for note in report.notes) == (
        opened < OPENS or closed < CLOSES
    )


@pytest.mark.parametrize("extended", ["before", "after"])
def test_opening_time_is_checked_against_amendments_logged_before_it(extended) -> None:
    world = World(in_memory(), sealed_manifest(draft((contest("one"),)), {"one-all": (3, 3)}))
    later = world.act(HoursChange.make(closes=CLOSES + 3600, grace_ends=CLOSES + 3600))
    for step in ("before", "opening", "after"):
        if step == "opening":
            world.open(CLOSES + 1201)
        elif step == extended:
            world.amend(later)
    checks = [one.check for one in audit_record(world.record.path, until="open").failures]
    assert checks == ([] if extended == "before" else ["ACT-2"])


def real() -> World:
    manifest = sealed_manifest(draft((contest("one"),), mode="REAL"), {"one-all": (3, 3)})
    return World(in_memory(), manifest, LAWFUL)


@pytest.mark.parametrize("seconds", [0, 1])
@pytest.mark.usefixtures("toy_key_in_real_mode")
def test_early_opening_or_closing_of_real_election_is_rejected(seconds) -> None:
    """The acts alone: with toy keys the manifest of a real election is refused before."""
    world = real()
    world.open(OPENS - seconds)
    world.close(time=CLOSES - seconds)
    opening, closing = (
        world.record.read(paths.OPEN, Opening),
        world.record.read(paths.CLOSE, Closing),
    )
    checks = []
    for verify, arguments in (
        (verify_opening_act, (opening,)),
        (verify_closing_act, (opening, closing, closing.ballots, {"one-all": UnitTally()})),
    ):
        try:
            verify(world.election, *arguments)
        except VerificationError as error:
            checks.append(error.check)
    assert checks == (["ACT-2", "ACT-3"] if seconds else [])


def test_audit_of_real_election_has_no_test_mode_note() -> None:
    world = real()
    world.open()
    report = audit_record(world.record.path, until="open")
    assert [one.check for one in report.failures] == ["MAN-11"]  # toy keys
    assert not any("test election" in note for note in report.notes)


@pytest.mark.parametrize(
    ("changes", "check"),
    [({"early": True}, "ACT-2"), ({"time": OPENS - 1}, "ACT-2"), ({"election": b"o" * 32}, "ACT-2")],
)
def test_vote_opening_document_with_wrong_early_flag_or_election_is_rejected(changes, check) -> None:
    world = World(in_memory(), sealed_manifest(draft((contest("one"),)), {"one-all": (3, 3)}))
    fields = {"election": world.election.id, "time": OPENS, "early": False, **changes}
    bare = Opening.make(**fields, signatures=(), register_signature=b"", ballots=0, marks=0)
    world.append(Kind.OPEN, world.record.write(paths.OPEN, world._act(bare)))
    report = audit_record(world.record.path, until="open")
    assert [one.check for one in report.failures] == [check]


def test_vote_opening_document_signed_with_log_key_is_rejected() -> None:
    world = World(in_memory(), sealed_manifest(draft((contest("one"),)), {"one-all": (3, 3)}))
    world.register_signer = world.log_signer
    world.open()
    assert [one.check for one in audit_record(world.record.path, until="open").failures] == ["ACT-2"]


def test_audit_reports_uncomputable_sums_as_finding(monkeypatch) -> None:
    def refuse(*_: object) -> None:
        raise VerificationError("No sum can be formed.")

    world = small_world(in_memory(), votes={"one-all": "ab"})
    world.close()
    world.tally()
    monkeypatch.setattr("evote.verify.audit.expected_sums", refuse)
    report = audit_record(world.record.path)
    assert (report.failures[0].check, report.failures[0].subject) == ("SUM-1", "sums")
    assert not any(report.steps[9:13])


@pytest.mark.parametrize(
    ("start", "unchecked"),
    [("ballots/", ["BAL SEL", "ACT AMD"]), ("checkpoint", ["BAL SEL", "ACT AMD"]), ("results/", ["SEA MIN"])],
)
def test_step_that_needs_a_failed_one_is_not_checked(finished, start, unchecked) -> None:
    world = finished.copy(in_memory())
    name = min(name for name in world.record.files() if name.startswith(start))
    data = world.record.bytes_of(name)
    world.write(name, data[: len(data) // 2])
    steps = audit_record(world.record.path).steps
    assert [step.checks for step in steps if not step.is_checked] == unchecked
    assert not any(step for step in steps if step.checks in unchecked)


def test_ballots_in_an_intact_log_are_not_compared_with_the_acts_if_one_is_invalid() -> None:
    world = small_world(in_memory(), votes={})
    world.publish([b"no ballot"])
    log, ballots, acts = audit_record(world.record.path, until="open").steps[4:7]
    assert (bool(log), ballots.is_checked, bool(ballots.failures), acts.is_checked) == (
        True,
        True,
        True,
        False,
    )


def test_unreadable_seal_is_not_called_another_elections(finished) -> None:
    world = finished.copy(in_memory())
    world.write(paths.SEAL, b"{}")
    expected = audit_record(world.record.path, election=finished.election.id).steps[-1]
    assert (expected.is_checked, expected.failures) == (False, [])


def test_files_of_the_count_are_not_called_committed_before_they_are_examined(finished) -> None:
    titles = {until: audit_record(finished.record.path, until=until).steps[7].title for until in STAGES[-2:]}
    assert ("unless it is of the count" in titles["closed"], "unless" in titles["end"]) == (True, False)


def test_constantly_changing_record_gives_no_verdict_after_four_attempts() -> None:
    record, attempts = small_world(in_memory(), votes={}).record, count(1)

    def read() -> None:
        write_durably(record.path / "checkpoint", b"head %d" % next(attempts))
        raise VerificationError("A tile is missing.", check="BRD-10")

    with pytest.raises(CouldNotCheck, match="under way") as caught:
        record.while_still(read)
    assert (caught.value.check, next(attempts)) == ("ANS-1", 5)


def test_report_and_its_steps_are_false_only_with_findings(finished) -> None:
    world = finished.copy(in_memory())
    assert audit_record(world.record.path)
    world.write("stray.json", b"{}")
    report = audit_record(world.record.path)
    assert not report
    assert {bool(step) for step in report.steps} == {True, False}


def test_closing_of_another_version_than_the_manifest_is_rejected(finished) -> None:
    act = finished.record.read(paths.CLOSE, Closing)
    marks = [UnitMarks.of(one.unit, Counter({1: one.voters}), one.root, sealed=True) for one in act.marks]
    later = finished._act(act.replace(version=2, marks=marks, register_signature=b""))
    with pytest.raises(VerificationError) as caught:
        verify_closing_form(finished.election, later)
    assert caught.value.check == "ACT-3"


def test_log_key_of_another_name_than_the_origin_is_rejected(finished) -> None:
    seal = finished.election.seal
    with pytest.raises(VerificationError) as caught:
        log_key(replace(finished.election, seal=seal.replace(log_key=seal.register_key)))
    assert caught.value.check == "ACT-1"


def test_system_error_during_an_audit_is_no_verdict(finished) -> None:
    with pytest.raises(CouldNotCheck) as caught:
        audit_record(finished.record.path, progress=Mock(side_effect=OSError("disk full")))
    assert caught.value.check == "ANS-1"


def test_findings_in_a_record_that_changed_meanwhile_are_no_verdict() -> None:
    world = small_world(in_memory(), votes=VOTES)
    world.write("stray.json", b"{}")
    with pytest.raises(CouldNotCheck) as caught:
        audit_record(world.record.path, until="open", progress=lambda *_: world.note())
    assert caught.value.check == "ANS-1"


def test_only_a_tile_in_the_offices_record_is_taken_for_an_unfinished_publication() -> None:
    world = small_world(in_memory(), votes=VOTES)
    publishing = world.copy(in_memory())
    publishing.write("tile/0/000.p/99", b"tile")
    with pytest.raises(CouldNotCheck):
        audit_record(publishing.record.path, until="open")
    world.write("tile/stray", b"no tile")
    assert {one.check for one in audit_record(world.record.path, until="open").failures} == {"BRD-14"}


def test_link_in_place_of_a_tile_is_a_finding_even_in_the_offices_record(tmp_path) -> None:
    world = small_world(tmp_path / "office", votes={"one-all": ["a"]})
    (world.record.path / "tile/0/000.p/99").symlink_to(world.record.path / paths.SEAL)
    assert {one.check for one in audit_record(world.record.path, until="open").failures} == {"BRD-14"}


def test_false_share_of_the_test_decryption_is_reported_with_its_file(finished, monkeypatch) -> None:
    error = VerificationError("False.", check="DEC-3", subject="1.2")
    monkeypatch.setattr("evote.verify.audit.verify_drill", Mock(side_effect=error))
    (finding,) = audit_record(finished.record.path).failures
    assert (finding.check, finding.subject) == ("DEC-3", paths.DRILL)
    assert "1.2" in finding.detail
