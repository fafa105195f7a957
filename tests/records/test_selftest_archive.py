# SPDX-License-Identifier: GPL-3.0-or-later
"""Each packaged selftest record gets its expected verdict, and fails first on its intended check."""

from __future__ import annotations

from pathlib import Path

import pytest

from evote._core.record.key_verification import verify_circle
from evote.cli.verify.selftest_sentences import SENTENCES
from evote.seats import schulze_order
from evote.verify import audit_record
from records.selftest_archive import unpacked
from support.simulator import DRILL_ONCE


@pytest.mark.parametrize("name", SENTENCES)
def test_audit_gives_expected_verdict_on_packaged_selftest_record(name: str) -> None:
    folder, told = unpacked()
    one = told[name]
    report = audit_record(
        folder / name, until=one.until, election=bytes.fromhex(one.election), means=DRILL_ONCE
    )
    assert report.verified is one.right, report.failures
    if not one.right:
        assert report.failures[0].check in one.checks, report.failures


def as_mapping(record: Path) -> dict[str, bytes]:
    return {
        path.relative_to(record).as_posix(): path.read_bytes() for path in record.rglob("*") if path.is_file()
    }


SAMPLE = ("under-way", "extra-file", "altered-tile", "withheld-profession", "copied-ballot", "dropped-event")


@pytest.mark.parametrize(
    "name",
    [
        pytest.param(name, marks=() if name in SAMPLE else pytest.mark.exhaustive)
        for name in SENTENCES
        if name != "link"
    ],
)  # only a file system has links
def test_selftest_record_gives_same_report_from_memory_as_from_disk(name: str) -> None:
    folder, specimens = unpacked()
    options = {"until": specimens[name].until, "election": specimens[name].election}
    on_disk, in_memory = (
        audit_record(record, **options) for record in (folder / name, as_mapping(folder / name))
    )
    assert (in_memory.failures, in_memory.notes, in_memory.stage) == (
        on_disk.failures,
        on_disk.notes,
        on_disk.stage,
    )
    assert [step.count for step in in_memory.steps] == [step.count for step in on_disk.steps]
    assert in_memory.verified is specimens[name].right


def elect_without_reservations(_question, lists, won) -> tuple[list[list[str]], list]:
    return [[one.person.name for one in people[:seats]] for people, seats in zip(lists, won, strict=True)], []


@pytest.mark.parametrize(
    ("target", "instead", "misjudged"),
    [
        (
            "evote._core.seats.list_election.fill_reserved_seats",
            elect_without_reservations,
            ("reserved", "reserved-seats-ignored"),
        ),
        (
            "evote._core.protocol.outcome_derivation.borda_order",
            schulze_order,
            ("borda", "schulze-for-borda"),
        ),
        (
            "evote.verify.signed_acts._verify_represented",
            lambda *_: None,
            ("proxies-above-the-limit", "proxies-without-ballots", "proxies-unstated"),
        ),
        (
            "evote.verify.audit.verify_attachments",
            lambda *_: None,
            ("other-attachment", "withheld-attachment"),
        ),
    ],
    ids=["SEA-23", "RNK-7", "PRX-4", "REC-4"],
)
def test_verifier_without_a_rule_misjudges_its_selftest_records(
    monkeypatch, target, instead, misjudged
) -> None:
    """A forgery that is then accepted has no second fault."""
    folder, told = unpacked()
    monkeypatch.setattr(target, instead)
    for name in misjudged:
        assert audit_record(folder / name).verified is not told[name].right, name


def test_forged_selftest_records_are_accepted_when_dkg_checks_are_disabled(monkeypatch) -> None:
    folder, told = unpacked()

    def accepted() -> set[str]:
        forged = [name for name, one in told.items() if "circle" in name and not one.right]
        return {name for name in forged if audit_record(folder / name, until="sealed").verified}

    assert any("DKG-9" in one.checks for one in told.values())
    with monkeypatch.context() as skipping:
        skipping.setattr("evote._core.protocol.seal_verification.verify_circle", lambda *_: None)
        assert accepted() == {"circle-false-name", "circle-unsigned", "circle-false-absence"}
    monkeypatch.setattr(
        "evote.verify.dkg_statement_check.verify_sealed_circle",
        lambda election, file: file and verify_circle(election.keys, file),
    )
    assert accepted() == {"circle-rewritten", "circle-of-a-dealer"}
