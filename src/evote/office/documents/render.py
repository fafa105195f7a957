# SPDX-License-Identifier: GPL-3.0-or-later
"""Producing the minutes and results files from a record, and rendering documents as self-contained HTML.

DOC-3: An HTML document is one self-contained file without scripts, and no text from a record is ever treated as
markup. PDF and PNG need the extra `documents`, and a font for every name.

Spec: DOC-3
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cache
from io import BytesIO

from jinja2 import Environment, PackageLoader, StrictUndefined, Template

from evote._core.record import paths
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.setup_verification import verify_setup
from evote._core.record.signed_acts import MinutesAct
from evote.errors import REFUSALS, ParameterError, StateError
from evote.languages import Language, display_zone
from evote.notices import notice
from evote.office.documents.building_blocks import Printout
from evote.office.documents.candidate_lists import lists_printout
from evote.office.documents.formatting import LocaleFormatter
from evote.office.documents.long_pdf import is_long, render_long_pdf
from evote.office.documents.minutes import minutes_printout
from evote.office.documents.missing_font_check import missing_fonts
from evote.office.documents.pdf import render_pdf, render_png
from evote.office.documents.record_reader import RecordContents, read_record, verify_so_far
from evote.office.documents.results_export import results_csv, results_json
from evote.office.documents.results_spreadsheet import results_table
from evote.office.documents.template_context import LayoutData, compose
from evote.office.documents.works_council_form_figures import cerfa_csv
from evote.phrases import Phrase, printable
from evote.storage.election.acts_awaiting_signatures import MINUTES, ActsFolder
from evote.storage.election.packed_record import open_if_packed
from evote.storage.election.purged_election import verify_not_purged
from evote.storage.election.record_folder import ElectionFolder, RecordFolder
from evote.storage.file_location_type import Location, RecordSource, as_location, suffix_of
from evote.storage.files import exists, is_file, write_durably
from evote.storage.tar_storage import is_on_disk
from evote.verify.local_workers import local_engine, options_with_cache
from evote.verify.log_audit import Progress
from evote.verify.options_and_state import VerifyOptions
from evote.verify.report import Report, no_progress, raise_first_finding


def find_record(folder: RecordSource) -> Location:
    """Return the path of the published record, given that path, its tar file or its election folder.

    Raise `StateError` if it holds no sealed election (ACT-1), or a purged one (ARC-5).
    """
    top = open_if_packed(folder)
    verify_not_purged(top)
    for record in (top, ElectionFolder(top).record.path):
        if is_file(record / paths.SEAL):
            return record
    raise StateError("{folder} holds no sealed election.", folder=printable(top), check="ACT-1")


def read_verified(
    folder: RecordSource, workers: int | None = None, progress: Progress = no_progress
) -> RecordContents:
    """Verify a published record, given its path or its election folder, and return its contents with the report."""
    record = find_record(folder)
    with local_engine(workers if is_on_disk(record) else 1) as engine:
        reading = read_record(record, verify_so_far(record, progress, VerifyOptions(engine)))
    return _with_proposed_remarks(reading, as_location(folder))


def read_counted(
    folder: RecordSource, workers: int | None = None, progress: Progress = no_progress
) -> RecordContents:
    """Do `read_verified`; in the office's own folder, skip the proofs that this user has verified before.

    Spec: REC-7
    """
    record = find_record(folder)
    if not (ElectionFolder(as_location(folder)).is_office and _has_intact_log(record)):
        return read_verified(folder, workers, progress)
    with options_with_cache(record, workers) as options:
        return read_record(record, verify_so_far(record, progress, options))


def _has_intact_log(record: Location) -> bool:
    """Tell whether every entry and ballot has the hash that the log gives it; the cache would not read them again."""
    folder = RecordFolder(record)
    try:
        folder.log(folder.election()).verify_log()
    except REFUSALS:
        return False
    return True


def _with_proposed_remarks(reading: RecordContents, directory: Location) -> RecordContents:
    """Add the remarks of the minutes that await signatures in an election folder, but none of the signatures."""
    acts = ActsFolder(directory)
    if reading.act is not None or not acts.has(MINUTES):
        return reading
    return replace(reading, proposed_remarks=acts.read(MINUTES, MinutesAct).remarks)


def render_trustees_minutes(directory: Location, language: Language, workers: int | None = 1) -> bytes:
    """Return the draft or final minutes of an election folder as PDF, or as HTML without typst.

    Somebody is waiting, so ballots that this machine has verified are not verified again. An invalid record raises.
    """
    record = find_record(directory)
    with options_with_cache(record, workers) as options:
        report = verify_so_far(record, no_progress, options)
    raise_first_finding(report)
    paper = minutes_printout(_with_proposed_remarks(read_record(record, report), directory))
    with suppress(StateError):  # typst is not installed
        return render_printout(paper, language, pdf=True)
    return render_printout(paper, language, pdf=False)


def render_documents(
    folder: RecordSource, workers: int | None = 1, progress: Progress = no_progress
) -> tuple[dict[str, bytes], bool]:
    """Verify a counted record, and return its minutes and results as files.

    Args:
        folder: The record, or its election folder.
        workers: How many cores verify; None for all.

    Returns:
        The contents by file name, and whether the record verified; if not, the documents say so. For each language of
        the election there are `minutes-LANG.html`, `results-LANG.csv` and, with typst, `minutes-LANG.pdf`; then
        `results.csv`, `results.json` and, for a works council, `cerfa.csv`.

    Raises:
        StateError: Nothing is sealed there (ACT-1), or the count is not finished (DOC-4).
    """
    found, layouts, verified = lay_out_documents(folder, workers, progress)
    for name, document in layouts.items():
        found |= typeset(document, name)
    return found, verified


def typeset(layout: LayoutData, stem: str) -> dict[str, bytes]:
    """Return a PDF by its file name, or nothing without typst; raise `CouldNotCheck` if the typesetter dies."""
    try:
        return dict(render(layout, "pdf", stem))
    except StateError:  # typst is not installed
        return {}


def notice_missing_pdf(reason: Phrase) -> None:
    """Say why the results lack a PDF."""
    notice("The results are published without the minutes as PDF. {reason}", reason=reason)


def lay_out_documents(
    folder: RecordSource, workers: int | None, progress: Progress
) -> tuple[dict[str, bytes], dict[str, LayoutData], bool]:
    """Do `render_documents` without a typesetter. Return the files, each PDF's layout by its stem, and the verdict."""
    reading = read_verified(folder, workers, progress)
    paper, found, layouts = minutes_printout(reading), dict[str, bytes](), {}
    for language in reading.election.manifest.languages:
        document = layouts[f"minutes-{language}"] = compose(paper, LocaleFormatter(language, display_zone()))
        found[f"results-{language}.csv"] = results_table(reading, language)
        found |= render(document, "html", f"minutes-{language}")
    found |= {"results.csv": results_csv(reading), "results.json": results_json(reading)}
    with suppress(StateError):  # no vote with strike-outs was opened
        found["cerfa.csv"] = cerfa_csv(reading)
    return found, layouts, reading.report.verified


def render_candidate_lists(
    election: PublicElection, language: Language, contests: Sequence[str] | None = None, *, pdf: bool = False
) -> bytes:
    """Return the sealed lists of candidates and the questions, for display before the vote, as one HTML or PDF file.

    Args:
        contests: The ids of the contests to print; by default all.
        pdf: Return PDF, which needs the extra `documents`.

    Raises:
        ParameterError: A contest is unknown (MAN-1).
        StateError: PDF is asked for, and typst is not installed (DOC-3).
    """
    verify_setup(election, signed=False)  # the bureau proofreads them before it signs
    return render_printout(lists_printout(election, contests), language, pdf=pdf)


def render_printout(paper: Printout, language: Language | None, *, pdf: bool) -> bytes:
    """Return a document as one PDF or HTML file, by default in the election's first language."""
    language = language or paper.election.manifest.languages[0]
    wording = LocaleFormatter(language, display_zone())
    if pdf and is_long(paper):
        return render_long_pdf(paper, wording)
    document = compose(paper, wording)
    return render_pdf(document) if pdf else render_html(document)


def render(document: LayoutData, form: str, name: str) -> list[tuple[str, bytes]]:
    """Render a laid-out document as «html», «pdf» or «png», and return the name and the bytes of each file."""
    if form == "html":
        return [(f"{name}.html", render_html(document))]
    if form == "pdf":
        return [(f"{name}.pdf", render_pdf(document))]
    pages = render_png(document)
    return [(f"{name}-{number:0{len(str(len(pages)))}}.png", page) for number, page in enumerate(pages, 1)]


def write_minutes(
    folder: RecordSource, file: Location, language: Language | None, workers: int | None, progress: Progress
) -> Report:
    """Verify a record, write its minutes to one HTML or PDF file, and return the verification report.

    See `Office.write_minutes` for the arguments.
    """
    form = suffix_of(file).lower()[1:]
    if form not in ("html", "pdf"):
        raise ParameterError("The file name must end in .html or .pdf.")
    reading = read_verified(folder, workers, progress)
    data, report = render_printout(minutes_printout(reading), language, pdf=form == "pdf"), reading.report
    if would_replace(report, [file]):
        file = as_unverified(file)
        report.note("The earlier minutes are kept; these are in {path}.", path=printable(file))
    write_durably(file, data)
    if form == "pdf":
        for doubt in missing_fonts(reading.election.manifest):
            report.note("{doubt}.", doubt=doubt)
    return report


def would_replace(report: Report, files: Iterable[Location]) -> bool:
    """Tell whether a record failed verification and its documents would overwrite existing files (DOC-4).

    Those files may be valid documents.
    """
    return not report.verified and any(map(exists, files))


def as_unverified(file: Location) -> Location:
    """Insert `.unverified` before a file's extension, so that an unverified document does not replace an older one."""
    suffix = suffix_of(file)
    return file.with_name(f"{file.name.removesuffix(suffix)}.unverified{suffix}")


@cache
def _template() -> Template:
    environment = Environment(
        loader=PackageLoader("evote.office.documents"),
        autoescape=True,
        undefined=StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
    )
    environment.filters["css"] = css_text
    return environment.get_template("document.html.jinja")


def css_text(text: str) -> str:
    """Escape everything but ASCII letters and digits, for use in a CSS string."""
    return "".join(
        character if character.isascii() and character.isalnum() else f"\\{ord(character):06x}"
        for character in text
    )


def render_html(document: LayoutData) -> bytes:
    """Render a laid-out document, as returned by `compose`, as UTF-8 HTML, escaping all text.

    Spec: DOC-3
    """
    html = BytesIO()  # written in parts, so that a long attendance list is never held as one string
    html.writelines(part.encode() for part in _template().generate(document))
    return html.getvalue()
