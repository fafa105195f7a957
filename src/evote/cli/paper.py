# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote paper`: print the sheets for the paper vote, and enter its count."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING

import click

from evote._core.protocol.paper_count import NO_PAPER
from evote.cli.amend import TimeParameter
from evote.cli.hosted.address import Place, locate, place_argument
from evote.cli.hosted.decisions import refuse_options
from evote.cli.hosted.site import opened_office
from evote.cli.remote.trustee_link import connecting
from evote.cli.terminal import options
from evote.cli.terminal.console import progress_bar, say, say_each
from evote.cli.terminal.i18n import Refusal, language_chosen, language_in_use, usage_error
from evote.cli.terminal.paper_voting import say_paper_hours, say_paper_steps
from evote.cli.terminal.prompts import confirm
from evote.cli.terminal.raw_keyboard_input import is_interactive
from evote.errors import StateError
from evote.office import Exchange
from evote.office.documents.paper_table import MAX_TABLE_BYTES, read_count_table, write_count_table
from evote.office.documents.signed_act_text import describe_act
from evote.office.organiser_api import Office
from evote.office.readers.roll.reading import MAX_ROLL_BYTES
from evote.office.trustee.paper_sheets import prepare_paper_sheets
from evote.office.wizard.paper_steps import ENTER_ANYWAY
from evote.office.wizard.prompts import show_lines
from evote.phrases import printable
from evote.storage.election.received_copy import is_copy_from_server
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.files import exists, holds, read_bounded, write_durably

if TYPE_CHECKING:
    from evote.web.elections.database.vote import DatabaseVote

    Organiser = Office[Path] | DatabaseVote


@click.command()
@place_argument
@click.option("--print", "sheets", type=options.OUT_FILE,
              help="Write the attendance list and count sheets, as .pdf or .html.")  # fmt: skip
@click.option(
    "--roll", type=options.FILE_PATH, help="The committee's own roll file, to compare every voter with."
)
@click.option("--attendance", type=options.FILE_PATH,
              help="To print from a USB copy: the file of evote attendance export.")  # fmt: skip
@click.option(
    "--sheet", "table", type=options.OUT_FILE, help="Write a .csv table in which to type the count."
)
@click.option(
    "--enter", "filled", type=options.FILE_PATH, help="Propose the count in this table to the trustees."
)
@click.option("--opened", type=TimeParameter(), help="When paper voting began, if not as announced.")
@click.option("--closed", type=TimeParameter(), help="When paper voting ended, if not as announced.")
@click.option("--reason", default="", help="Why a signed count is corrected (will be published).")
@options.workers_option
@options.actor_option
def paper(
    directory: Place,
    *,
    sheets: Path | None,
    roll: Path | None,
    attendance: Path | None,
    table: Path | None,
    filled: Path | None,
    opened: int | None,
    closed: int | None,
    reason: str,
    workers: int | None,
    actor: str,
) -> None:
    """Print the sheets for the paper vote, and enter its count. Without options, show where it stands.

    After evote close, use --print, then --sheet, then --enter. A trustee can use --print on their own copy.

    Paper voting is chosen before the sealing, with evote options --paper. Save the filled-in table as .csv, .xlsx or
    .ods. Once it is entered, count with evote tally.

    Example: evote paper election --enter count.csv
    """
    if filled and (sheets or table):
        raise usage_error("Use --enter without --print and --sheet.")
    if not filled and (reason or opened is not None or closed is not None):
        raise usage_error("--opened, --closed and --reason go with --enter.")
    if not sheets and (roll or attendance):
        raise usage_error("--roll and --attendance go with --print.")
    if sheets and sheets.suffix.lower() not in (".pdf", ".html"):
        raise usage_error("The file name must end in .html or .pdf.")
    if table and table.suffix.lower() != ".csv":
        raise usage_error("The table's name must end in .csv.")
    options.verify_exist(filled, roll, attendance)
    if isinstance(place := locate(directory), Path):
        options.verify_is_election(place, sealed=True)
        folder = ElectionFolder(place)
        _verify_has_paper(folder)
        if not folder.is_office and (table or not sheets):
            raise Refusal(
                "The count is entered by the organiser. On a copy, use: evote paper {directory} --print sheets.pdf",
                directory=directory,
            )
        if sheets and (attendance or not folder.is_office):
            _print_sheets(place, sheets, roll, attendance, workers)
            if not table:
                return
            sheets = None
    else:
        refuse_options({"--attendance": attendance})
    with opened_office(directory, actor, workers) as office:
        _verify_has_paper(ElectionFolder(office.folder))
        if sheets:
            _print_sheets(office, sheets, roll, None, workers)
        if filled:
            _enter(office, filled, opened, closed, reason)
        if table:
            _write_table(office, directory, table)
        elif not sheets:
            _say_status(office, directory)


def _verify_has_paper(folder: ElectionFolder[Location]) -> None:
    if folder.election().manifest.paper is None:
        raise StateError(NO_PAPER, check="PAP-3")


def _print_sheets(
    source: Organiser | Path, out: Path, roll: Path | None, attendance: Path | None, workers: int | None
) -> None:
    own_roll = read_bounded(roll, MAX_ROLL_BYTES) if roll else None
    language, pdf = language_chosen(), out.suffix.lower() == ".pdf"
    if not isinstance(source, Path):
        data = source.paper_sheets(language=language, pdf=pdf, roll=own_roll)
    else:
        with _list_source(source, attendance) as listed, progress_bar("Verifying the record") as progress:
            checked = prepare_paper_sheets(source, listed, roll=own_roll, workers=workers, progress=progress)
        data = checked.render(language, pdf=pdf)
    write_durably(out, data, mode=0o600)
    say("Wrote {path}, readable only by you.", path=printable(out))
    say("Confidential: this list shows who voted. It is not published.")


@contextmanager
def _list_source(directory: Path, attendance: Path | None) -> Iterator[Path | Callable[[], bytes]]:
    """Yield where a trustee's copy gets the bureau's list: a file, or the election's server."""
    if attendance:
        yield attendance
        return
    if not is_copy_from_server(directory):
        raise Refusal(
            "Give the committee's list with --attendance. The office writes it: evote attendance export"
        )
    with connecting(None) as (remote, _):
        remote.sync(directory)  # refuses the link of another election, whose list would read as a forgery
        yield remote.fetch_attendance


def _write_table(office: Organiser, directory: Place, out: Path) -> None:
    latest = office.paper_status().latest
    data = write_count_table(
        ElectionFolder(office.folder).election(), latest.contests if latest else (), language_in_use()
    )
    if exists(out) and not holds(out, data):
        raise Refusal("{path} exists and may hold your figures; choose another name.", path=printable(out))
    write_durably(out, data)
    say(
        "Wrote {path}, with the latest figures."
        if latest
        else "Wrote {path}. Fill in the column Count in a spreadsheet.",
        path=printable(out),
    )
    say("Next: evote paper {directory} --enter {file}", directory=directory, file=out)


def _enter(office: Organiser, file: Path, opened: int | None, closed: int | None, reason: str) -> None:
    before = office.paper_status()
    if before.refusal or before.closing is None:
        raise StateError(before.refusal or NO_PAPER, check="PAP-3")
    folder = ElectionFolder(office.folder)
    counts, problems = read_count_table(
        folder.election(), before.closing, read_bounded(file, MAX_TABLE_BYTES)
    )
    if problems:
        say_each(problems)
        raise Refusal(
            "Nothing was proposed. Correct {path}, and run this command again.", path=printable(file)
        )
    if before.acts and not reason.strip():
        raise Refusal("A paper count is already in force. To correct it, say why with --reason.")
    if is_interactive() and (warnings := office.paper_warnings(counts)):  # a script gets them as notices
        say_each(warnings)
        if not confirm(ENTER_ANYWAY):
            raise Refusal("Nothing was entered.")
    # A hosted election's server may be at work on the same files.
    target = (
        Exchange(office.folder, actor=office.actor)
        if isinstance(office, Office) and folder.is_hosted
        else office
    )
    act = target.enter_paper(counts, opened=opened, closed=closed, reason=reason)
    if before.proposed and before.proposed != act:
        say("This replaces the former proposal. Whoever signed that one must sign again.")


def _say_status(office: Organiser, directory: Place) -> None:
    folder = ElectionFolder(office.folder)
    status, election = office.paper_status(), folder.election()
    if status.latest:
        show_lines(describe_act(status.latest, election, folder.record, closing=status.closing))
        say(
            "These figures are proposed, and not yet in force."
            if status.proposed
            else "These figures are in force."
        )
    elif hours := election.in_force.paper:
        say_paper_hours(hours)
        say("No paper count has been entered.")
    if status.refusal:
        say(status.refusal)
    elif status.latest:
        say("To change them: evote paper {directory} --sheet correction.csv", directory=directory)
    if not isinstance(office, Office):
        say("Next: {command}", command=f"evote status {directory}")
    elif (agenda := office.agenda()).step == "enter_paper":
        say_paper_steps(directory)
    elif status.closing:
        for wait in agenda.waits:
            say("Still missing: {what}", what=wait.text)
        say("Next: {command}", command=agenda.command)
