# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote minutes`, `evote results`, `evote lists print`: documents from any copy of a record, without the service."""

from __future__ import annotations

import sys
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from zoneinfo import ZoneInfo

import click

from evote._core.manifest.regime import is_second_round
from evote.cli.hosted.address import Place, record_argument
from evote.cli.hosted.site import opened_record
from evote.cli.terminal.console import progress_bar, say
from evote.cli.terminal.i18n import Misuse, language_chosen, translated
from evote.cli.terminal.options import (
    OUT_FILE,
    OUT_FOLDER,
    combined,
    folder_argument,
    workers_option,
)
from evote.cli.terminal.report_format import describe_finding
from evote.errors import NoRecord
from evote.languages import DEFAULT_ZONE, Language, zone_by_name
from evote.office.documents.building_blocks import Printout
from evote.office.documents.candidate_lists import lists_printout
from evote.office.documents.formatting import LocaleFormatter
from evote.office.documents.minutes import minutes_printout
from evote.office.documents.missing_font_check import missing_fonts
from evote.office.documents.record_reader import RecordContents
from evote.office.documents.render import (
    as_unverified,
    find_record,
    read_counted,
    read_verified,
    render,
    would_replace,
)
from evote.office.documents.results_export import results_csv, results_json
from evote.office.documents.results_spreadsheet import results_table
from evote.office.documents.template_context import LayoutData, compose
from evote.office.documents.works_council_form_figures import cerfa_csv
from evote.storage.election.record_folder import RecordFolder
from evote.storage.file_location_type import Location
from evote.storage.files import paths_in, write_durably
from evote.verify.log_audit import Progress

_out_option = click.option(
    "--out",
    required=True,
    metavar="FOLDER",
    type=OUT_FOLDER,
    help="Where the documents go.",
)
_contest_option = click.option(
    "--contest", "contests", multiple=True, metavar="CONTEST", help="Only this contest; can be repeated."
)
_format_options = combined(
    click.option("--html", "forms", multiple=True, flag_value="html", help="One HTML file that can be printed."),
    click.option("--pdf", "forms", multiple=True, flag_value="pdf", help="PDF; needs typst (documents extra)."),
    click.option("--png", "forms", multiple=True, flag_value="png", help="Page images; also needs typst."),
    click.option("--zone", default=DEFAULT_ZONE, show_default=True, envvar="EVOTE_ZONE",
                 help="Time zone for displayed times."),
)  # fmt: skip


def _verify_and_read(
    folder: Place,
    workers: int | None,
    read: Callable[[Location, int | None, Progress], RecordContents] = read_verified,
) -> RecordContents:
    """Verify a record behind a progress bar, and return its contents with the verification report."""
    try:
        with opened_record(folder) as record, progress_bar("Verifying the record first") as progress:
            return read(record, workers, progress)
    except NoRecord as error:
        raise Misuse(error) from error


def _exit_if_unverified(reading: RecordContents) -> None:
    """Print the findings here: `evote verify` would not examine a count whose log has not ended."""
    if not reading.report.verified:
        for step in reading.report.steps:
            for finding in step.shortened:
                click.echo(translated(describe_finding(finding)), err=True)
        click.echo(translated("The record is NOT fully verified."), err=True)
        raise SystemExit(1)


@click.command()
@record_argument
@_out_option
@_contest_option
@click.option(
    "--operations", is_flag=True, help="Only the minutes of the operations, or add them to --contest."
)
@_format_options
@workers_option
def minutes(
    folder: Place,
    out: Path,
    contests: tuple[str, ...],
    forms: tuple[str, ...],
    zone: str,
    workers: int | None,
    *,
    operations: bool,
) -> None:
    """Verify a record and produce its minutes to read, print and sign: by default HTML and PDF.

    In all languages of the election, or the one set by --lang. Works on any copy of a counted record. Anything but the
    signed minutes of a real election says so on every page. Exit status 1 if the record is not verified: minutes that
    can be read are still produced and say so, but replace no earlier ones.

    Example: evote minutes election --out minutes
    """
    hours = zone_by_name(zone)
    reading = _verify_and_read(folder, workers)
    only_operations = operations and not contests
    paper = minutes_printout(
        reading, () if only_operations else contests or None, operations=operations or not contests
    )
    documents = _compose_by_language(paper, "minutes", reading.election.manifest.languages, hours)
    if would_replace(reading.report, (file for name in documents for file in paths_in(out, f"{name}*"))):
        documents = {as_unverified(Path(name)).name: document for name, document in documents.items()}
        say("The earlier minutes in {folder} are kept.", folder=str(out))
    _write_documents(documents, forms, out)
    _exit_if_unverified(reading)


def _compose_by_language(
    paper: Printout, name: str, languages: Sequence[Language], hours: ZoneInfo
) -> dict[str, LayoutData]:
    """Lay out a document in each of `languages`, or only in that of `--lang`.

    Return the results by file name, without extension.
    """
    chosen = language_chosen()
    return {
        f"{name}-{language}": compose(paper, LocaleFormatter(language, hours))
        for language in ((chosen,) if chosen else languages)
    }


def _write_documents(documents: Mapping[str, LayoutData], forms: Sequence[str], out: Path) -> None:
    """Render documents in each format of `forms` (by default HTML and PDF) and write them into `out`."""
    out.mkdir(parents=True, exist_ok=True)
    for form in sorted(forms or ("html", "pdf")):  # HTML first: it needs no optional dependency
        for name, document in documents.items():
            for file, data in render(document, form, name):
                write_durably(out / file, data)
                say("Wrote {path}", path=str(out / file))
    if set(forms) != {"html"}:
        for doubt in missing_fonts(list(documents.values())):
            click.echo(translated("{doubt}.", doubt=doubt), err=True)


@click.command(name="print", short_help="Produce the lists as HTML, PDF and PNG, for display.")
@record_argument
@_out_option
@_contest_option
@_format_options
def print_lists(
    folder: Place, out: Path, contests: tuple[str, ...], forms: tuple[str, ...], zone: str
) -> None:
    """Produce the sealed lists of candidates to display and hand out: by default HTML and PDF, one page per contest.

    In all languages of the election, or the one set by --lang.

    Example: evote lists print election --out lists
    """
    hours = zone_by_name(zone)
    with opened_record(folder) as record:
        election = RecordFolder(find_record(record)).election()
    paper = lists_printout(election, contests or None)
    _write_documents(_compose_by_language(paper, "lists", election.manifest.languages, hours), forms, out)


@click.command(name="sheets", short_help="Produce the sheets for the Cerfa forms.")
@folder_argument
@_out_option
@_format_options
@workers_option
def council_sheets(
    directory: Path, out: Path, forms: tuple[str, ...], zone: str, workers: int | None
) -> None:
    """Verify the record and produce a sheet in French for each college and kind of seat: by default HTML and PDF.

    Exit status 1 if the record is not verified: the sheets say so, and replace no earlier ones.

    Example: evote council sheets election --out sheets
    """
    from evote.office.setup.works_council import sheets_printout  # the other documents need no office

    wording, reading = LocaleFormatter("fr", zone_by_name(zone)), _verify_and_read(directory, workers)
    name = "cerfa-2" if is_second_round(reading.election.manifest) else "cerfa-1"
    name += "" if reading.report.verified else ".unverified"
    _write_documents({name: compose(sheets_printout(directory, reading), wording)}, forms, out)
    _exit_if_unverified(reading)


@click.command()
@record_argument
@click.option("--table", "form", flag_value="table", help="A table for people, to open in a spreadsheet.")
@click.option("--csv", "form", flag_value="csv", help="One line for each list of each contest.")
@click.option("--json", "form", flag_value="json", default="json", help="One JSON object (the default).")
@click.option(
    "--cerfa", "form", flag_value="cerfa", help="The figures for the French form for works councils."
)
@click.option("--excel", is_flag=True, help="CSV with a byte order mark and semicolons.")
@click.option("--out", type=OUT_FILE, help="Write to a file.")
@workers_option
def results(folder: Place, form: str, out: Path | None, workers: int | None, *, excel: bool) -> None:
    """Verify a record and print its results, for other programs or for a spreadsheet.

    In the folder where you counted, the proofs that you verified then are not verified again. Exit status 1 if the
    record is not verified: results that can be read are still printed, and say so.

    Example: evote results election --table --out results.csv
    """
    reading = _verify_and_read(folder, workers, read_counted)
    if form == "cerfa":
        data = cerfa_csv(reading)
    elif form == "table":
        data = results_table(reading, language_chosen() or reading.election.manifest.languages[0])
    else:
        data = results_csv(reading, excel=excel) if form == "csv" or excel else results_json(reading)
    if out is None:
        sys.stdout.buffer.write(data)
        sys.stdout.buffer.flush()
    else:
        if would_replace(reading.report, [out]):
            say("The earlier {path} is kept.", path=str(out))
            out = out.with_name(as_unverified(out).name)
        write_durably(out, data)
        say("Wrote {path}", path=str(out))
    _exit_if_unverified(reading)
