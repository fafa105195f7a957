# SPDX-License-Identifier: GPL-3.0-or-later
"""The annex of the minutes: what proves the count, how to verify it, and what the verification of this copy found.

Spec: DOC-6
"""

from __future__ import annotations

from collections.abc import Iterator

from evote._core.protocol.manifest_and_seal_building import UNSPECIFIED_SOFTWARE
from evote._core.record.exposed_key import ExposedKeyNotice
from evote.office.documents.building_blocks import (
    Block,
    Chapter,
    Column,
    Item,
    Items,
    Paragraph,
    Section,
    Table,
    prose,
)
from evote.office.documents.paper_results_text import describe_paper_basis
from evote.office.documents.question_text import join_sentences, with_contest_names
from evote.office.documents.record_reader import RecordContents
from evote.phrases import Phrase
from evote.verify.paper_text import EXCEPT_PAPER
from evote.verify.report import NOT_CHECKED, Step


def proof_chapter(reading: RecordContents, *, lists_checks: bool = True) -> Chapter:
    """Return the annex of the minutes that explains how to verify the count.

    Spec: DOC-6
    """
    manifest = reading.election.manifest
    checks = [_checks_table(reading)] if lists_checks else []
    return Chapter(
        Phrase("Annex"),
        Phrase("Proof of the count"),
        (manifest.title,),
        (),
        (
            *_explanation_sections(reading),
            Section(Phrase("How to verify it"), (Items(tuple(_verification_steps(reading))),)),
            Section(Phrase("Verification of this copy"), (*checks, *_report_blocks(reading))),
        ),
    )


def _explanation_sections(reading: RecordContents) -> Iterator[Section]:
    basis = list(describe_paper_basis(reading.election.manifest))
    title = Phrase("What proves the electronic count" if basis else "What proves the count")
    yield Section(title, tuple(_explanation_blocks()))
    if basis:
        limit = Phrase("The section above applies only to electronic ballots, and to those who voted online.")
        yield Section(Phrase("What the record does not prove"), (Paragraph(join_sentences([limit, *basis])),))


def _explanation_blocks() -> Iterator[Block]:
    """Say what the record proves, and what it does not. Both are the same whoever held the key."""
    yield prose(
        "The public record of this election holds encrypted ballots, each with a proof that it is a valid vote or a "
        "blank one. Anyone can multiply the ballots of a counting unit: the product encrypts the sum of the votes. "
        "For each sum that was opened, the record gives the one number that opens it. One equation shows that the sum "
        "is correct and that no other is possible. So no trust in the server, or in whoever held the key, is needed "
        "to accept the count of these ballots."
    )
    yield prose(
        "The record does not prove that the votes stayed secret, nor that these are the ballots that the voters cast: "
        "a dishonest server could add, remove or replace some. Each voter can use their reference to look for "
        "their ballot."
    )


def _verification_steps(reading: RecordContents) -> Iterator[Item]:
    election = reading.election
    yield Item(Phrase("Get the record from the organiser: a folder of plain files. No password is needed."))
    yield Item(
        Phrase("Compare the fingerprint of the election with one that was noted before or during the vote.")
        if reading.is_server_held
        else Phrase(
            "Compare the fingerprint of the election with the one that the committee announced before the vote."
        )
    )
    install = Phrase(
        "Install {name} {release} from a source that is independent of the organiser and the operator. The digest "
        "of its sources is the fingerprint of the software in these minutes; this prints it:",
        name=election.software.name,
        release=election.software.release,
    )
    if election.software == UNSPECIFIED_SOFTWARE:  # as on a board
        install = Phrase(
            "Install evote from a source that you trust, since others could offer something under the same name. "
            "This prints its release:"
        )
    yield Item(install, "evote --version")
    yield Item(Phrase("Verify the record:"), f"evote verify RECORD --election {election.id.hex()}")
    yield Item(Phrase("Regenerate this document and compare:"), "evote minutes RECORD --out FOLDER --pdf")
    yield Item(
        Phrase(
            "Or write a verifier of your own: the specification of evote/1 gives every format, equation and check."
        )
    )


def _step_result(step: Step) -> Phrase:
    if step.failures:
        return Phrase("errors: {number}", number=len(step.failures))
    return Phrase("no error") if step.is_checked else NOT_CHECKED


def _checks_table(reading: RecordContents) -> Table:
    rows = tuple(
        (
            str(step.number),
            Phrase(step.title),
            step.checks,
            step.count,
            _step_result(step),
        )
        for step in reading.report.steps
    )
    return Table(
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


def _report_blocks(reading: RecordContents) -> Iterator[Block]:
    report = reading.report
    if report.verified and reading.election.manifest.paper:
        yield Paragraph(EXCEPT_PAPER, kind="strong")
        yield from (Paragraph(with_contest_names(reading.election.manifest, said)) for said in report.paper)
        if not reading.ended:
            yield prose("The election record is not final yet.")
    elif report.verified and reading.ended:
        yield prose("The record is fully verified.")
    elif report.verified:
        yield prose("No error was found so far; the record is not final.")
    else:
        yield prose("The record is NOT fully verified.")
        for finding in report.failures[:20]:
            sentence = finding.phrase or finding.detail
            yield prose(
                "{rule} {subject}: {sentence}", rule=finding.check, subject=finding.subject, sentence=sentence
            )
    for remark in report.remarks:
        if not isinstance(remark, ExposedKeyNotice):
            yield Paragraph(with_contest_names(reading.election.manifest, remark), kind="note")
