# SPDX-License-Identifier: GPL-3.0-or-later
"""The annex: the proof of the count, how to verify it, and the result for this copy.

Spec: DOC-6
"""

from __future__ import annotations

from collections.abc import Iterator

from evote.documents.blocks import Block, Chapter, Column, Item, Items, Paragraph, Section, Table, prose
from evote.documents.record_data import RecordContents
from evote.phrases import Phrase


def proof_chapter(reading: RecordContents) -> Chapter:
    """Return the annex of the minutes that explains how to verify the count.

    Spec: DOC-6
    """
    manifest = reading.election.manifest
    return Chapter(
        Phrase("Annex"),
        Phrase("Proof of the count"),
        (manifest.title,),
        (),
        (
            Section(Phrase("What proves the count"), tuple(_explanation_blocks())),
            Section(Phrase("How to verify it"), (Items(tuple(_verification_steps(reading))),)),
            Section(Phrase("Verification of this copy"), tuple(_report_blocks(reading))),
        ),
    )


def _explanation_blocks() -> Iterator[Block]:
    yield prose(
        "The public record of this election holds every encrypted ballot, with a proof that it is a valid vote "
        "or a blank one. Anyone can multiply the ballots of a counting unit: the product encrypts "
        "the sum of the votes. For each sum that it opened, the bureau published the one number that opens it. "
        "One equation shows that the sum is correct and that no other is possible. So no trust in the "
        "server, in the bureau's software or in its members is needed to accept the count."
    )
    yield prose(
        "Every voter was given a reference for their ballot. With it they can find their ballot in the "
        "record, before and after the count."
    )


def _verification_steps(reading: RecordContents) -> Iterator[Item]:
    election = reading.election
    yield Item(Phrase("Get the record from the organiser: a folder of plain files. No password is needed."))
    yield Item(
        Phrase(
            "Compare the fingerprint of the election with the one that the bureau read aloud at the sealing."
        )
    )
    install = Phrase(
        "Install the software, {name} {release}, from the address that the bureau has published, and from "
        "nowhere else: others could offer something under the same name. The digest of its sources is the "
        "fingerprint of the software in these minutes; this prints it:",
        name=election.software.name,
        release=election.software.release,
    )
    yield Item(install, "evote --version")
    yield Item(Phrase("Verify the record:"), f"evote verify RECORD --election {election.id.hex()}")
    yield Item(Phrase("Regenerate this document and compare:"), "evote minutes RECORD --out FOLDER --pdf")
    yield Item(
        Phrase(
            "Or write a verifier of your own: the specification of evote/1 gives every format, equation and check."
        )
    )


def _report_blocks(reading: RecordContents) -> Iterator[Block]:
    report = reading.report
    rows = tuple(
        (
            str(step.number),
            Phrase("{text}", text=step.title) if isinstance(step.title, Phrase) else Phrase(step.title),
            step.checks,
            step.count,
            Phrase("errors: {number}", number=len(step.failures)) if step.failures else Phrase("no error"),
        )
        for step in report.steps
    )
    yield Table(
        Phrase("What was verified before this document was produced"),
        (
            Column(Phrase("No.")),
            Column(Phrase("Check"), width=4),
            Column(Phrase("Rules"), width=1),
            Column(Phrase("Examined"), number=True),
            Column(Phrase("Result")),
        ),
        rows,
    )
    if report.verified and reading.ended:
        yield prose("Everything is correct: the record is fully verified.")
    elif report.verified:
        yield prose("Everything is correct so far; the record is not final.")
    else:
        yield prose("The record is NOT fully verified.")
        for finding in report.failures[:20]:
            sentence = finding.phrase or finding.detail
            yield prose(
                "{rule} {subject}: {sentence}", rule=finding.check, subject=finding.subject, sentence=sentence
            )
    for remark in report.remarks:
        yield Paragraph(remark, kind="note")
