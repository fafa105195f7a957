# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands of the tally: start, list, decrypt, finish, announce."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import cast

import click

from evote._core.protocol.sum_verification import needs_opening
from evote._core.record import paths
from evote._core.record.quorum_text import describe_need, role_name
from evote.cli.duty_options import BoxOptions, CredentialOptions, box_options, credential_options
from evote.cli.hosted import decisions
from evote.cli.hosted.address import Place, VoteUrl, locate, place_argument
from evote.cli.key_share import unlock_share
from evote.cli.terminal import options
from evote.cli.terminal.console import (
    format_time,
    progress_bar,
    say,
    spinner,
    verify_not_a_record,
)
from evote.cli.terminal.i18n import Refusal, usage_error
from evote.cli.terminal.report_format import print_report
from evote.cli.terminal.secret_input import read_text
from evote.errors import StateError
from evote.notices import notice
from evote.office.ceremony.share_files import read_share_file
from evote.office.count.decryption_shares import machine_in_use, posted_trustees
from evote.office.count.remarks_for_minutes import Remarks
from evote.office.documents.signed_act_text import describe_box
from evote.office.organiser_api import Office
from evote.office.trustee.decisions import with_decisions
from evote.office.trustee.duties import DECRYPT
from evote.office.wizard.announcement import show_announcement
from evote.office.wizard.checking_period import save_list
from evote.office.wizard.prompts import show_lines
from evote.office.wizard.results_summary import show_results
from evote.office.wizard.share_operations import verify_duty
from evote.phrases import Phrase, printable
from evote.storage.election.acts_awaiting_signatures import paper_number
from evote.storage.election.received_copy import is_copy_from_server
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.trustee_inbox import inbox_folder
from evote.tally.decrypt import ONLY_TO_DISPUTE
from evote.verify import VerifiedClosing


@click.group(cls=options.DefaultCommandGroup)
def tally() -> None:
    """The count: from the closing to the verified result.

    evote tally DIR is a guided session on a terminal: it takes you through every step, says who must be present, and
    resumes after an interruption. On a trustee's copy it performs that trustee's tasks. The commands below run single
    steps, unattended.

    Example: evote tally election
    """


@tally.command(name=options.DefaultCommandGroup.DEFAULT, hidden=True)
@options.folder_argument
@options.actor_option
def session(directory: Path, actor: str) -> None:
    """Guide the committee from the closing to the verified result.

    Example: evote tally election
    """
    from evote.cli.wizard import run_tally_wizard

    run_tally_wizard(directory, actor)


@contextmanager
def _naming_paper_step(directory: Path) -> Iterator[None]:
    """If the block fails for want of a signed paper count, print the command to run first."""
    try:
        yield
    except StateError as error:
        if error.check == "ACT-8" and paper_number(error.subject):
            say("Next: trustees run: evote sign {directory} --share FILE", directory=directory)
        elif error.check == "PAP-3":
            say("Next: {command}", command=Phrase("evote paper {directory}", directory=directory))
        raise


def _say_closing(closing: VerifiedClosing) -> None:
    to_open = [unit for unit, total in closing.sums.items() if needs_opening(total)]
    sums = Phrase("{number} sum", "{number} sums", len(to_open))
    say(
        "Closed {time}. {sums} to open: {units}.",
        time=format_time(closing.closing.time),
        sums=sums,
        units=", ".join(to_open) or Phrase("none"),
    )
    if closing.paper:
        envelopes = sum(count.envelopes for count in closing.paper[-1].contests)
        say("The paper count adds {number} ballot.", "The paper count adds {number} ballots.", envelopes)
    show_lines(describe_box(closing))


@tally.command()
@options.folder_argument
@options.workers_option
@options.actor_option
def start(directory: Path, workers: int | None, actor: str) -> None:
    """Verify everything up to the closing and write the sums.

    Example: evote tally start election
    """
    with _naming_paper_step(directory), progress_bar("Verifying the record") as progress:
        closing = Office(directory, actor, workers=workers).start_count(progress=progress)
    _say_closing(closing)
    if (record := ElectionFolder(directory).record).has(paths.END):
        say("The tally is finished. Next: evote verify {record}", record=record.path)
    elif any(map(needs_opening, closing.sums.values())):
        say("Next: trustees run: evote tally decrypt {directory} --share FILE", directory=directory)
        if closing.election.manifest.checking_minutes:
            say(
                "Before that, one of them sends electors the list: evote tally list {directory}",
                directory=directory,
            )
        if closing.election.manifest.issuer:
            say("They add --letters FOLDER, the issuer's folder, to check the voting codes.")
    elif any(marks.voters for marks in closing.closing.marks):
        say(
            "Under the sealed counting plan, too few voted, overall or with one weight, for any result to "
            "be opened. Next: evote tally finish {directory}",
            directory=directory,
        )
    elif closing.paper:
        say("Nobody voted online. Next: evote tally finish {directory}", directory=directory)
    else:
        say("Nobody voted. Next: evote tally finish {directory}", directory=directory)


@tally.command(name="list")
@options.folder_argument
@click.option("--out", type=options.OUT_FOLDER, default=".", help="Write the list into this folder.")
@options.workers_option
def list_(directory: Path, out: Path, workers: int | None) -> None:
    """With a checking period: verify the record, and write the list of tracking codes for electors.

    One trustee runs it on their own copy once the vote is closed, and sends the file. It needs no share.

    The trustees first compare their fingerprints of the box, and sign the closing. If the list was wrong or went out
    late, make and send a new one. After its deadline, each trustee adds --list and --no-complaints to evote tally
    decrypt.

    Example: evote tally list election
    """
    verify_not_a_record(directory)
    save_list(verify_duty(directory, DECRYPT, None, workers), out)


@tally.command()
@options.share_arguments
@click.option("--common-machine", "common", is_flag=True,
              help="The committee lets several trustees decrypt on this machine; the minutes record this.")  # fmt: skip
@click.option("--dispute", is_flag=True, help="Decrypt although the committee has cancelled the vote.")
@box_options
@credential_options
@options.out_option
@options.workers_option
def decrypt(
    directory: Path,
    share_file: Path,
    code_file: Path | None,
    out: Path | None,
    workers: int | None,
    *,
    common: bool,
    dispute: bool,
    box: BoxOptions,
    credentials: CredentialOptions,
) -> None:
    """Verify the record, recompute the sums, and post this trustee's decryption shares.

    Run it on the trustee's own machine, with a copy of the record and the share file. On a copy that evote sync made,
    it first offers to check receipts, and asks for the fingerprints that the other trustees sent. It stops if a ballot
    is missing or a fingerprint differs. On an exported copy of a real election, add --fingerprint or --compared-aloud.

    Example: evote tally decrypt election --share moreau.share
    """
    read_share_file(share_file)  # catch a mistyped name before the slow verification
    verify_not_a_record(directory)
    folder = ElectionFolder(directory)
    if folder.record.has(paths.END):
        raise StateError(
            "The tally is finished; verify it: evote verify {record}",
            record=folder.record.path,
            check="END-1",
        )
    mode = folder.election().manifest.mode
    machine_in_use(directory, mode, common=common)  # fail before the slow verification
    credentials.verify_usable(folder.election())
    is_remote = is_copy_from_server(directory)
    task = verify_duty(directory, DECRYPT, share_file, workers)
    closing, keys = cast("VerifiedClosing", task.closing), task.election.keys
    if not is_remote:
        _say_closing(closing)
    show_lines(task.lines)
    if "dispute" in task.needs:
        if not dispute:
            raise Refusal(
                "{statement} To confirm this, add: {option}", statement=ONLY_TO_DISPUTE, option="--dispute"
            )
        task = task.with_dispute()
    task = box.settle(task, at_office=common and folder.is_office)
    task = box.confirm(credentials.settle(task, directory))  # before the code is asked for
    unlocked = unlock_share(directory, share_file, code_file, keys, out)
    with spinner("Decrypting"):
        made = len(unlocked.perform(task, common_machine=common))
    trustee = unlocked.person
    need = describe_need(keys, {*posted_trustees(directory, closing), trustee.id})
    say(
        "Share of {name} ({role}) posted for {sums}.",
        name=trustee.name,
        role=role_name(trustee.role),
        sums=Phrase("{number} sum", "{number} sums", made),
    )
    if is_remote:
        say("Next, send it to the server: evote sync {directory}", directory=directory)
        return
    say(
        "It is in {folder}; evote collect brings it over from a trustee's machine.",
        folder=inbox_folder(out or directory, trustee.id),
    )
    if need:
        say("Still needed: {need}.", need=need)
    elif folder.is_office:
        say("A quorum is reached. Next: evote tally finish {directory}", directory=directory)
    else:  # a copy, on the trustee's own machine
        say("A quorum is reached. Take {folder} back to the committee.", folder=out or directory)


@tally.command()
@place_argument
@options.signed_option
@click.option("--remarks", default=None, metavar="TEXT", help="Observations and complaints for the minutes.")
@click.option("--remarks-file", type=options.FILE_PATH, help="Read them from a file.")
@options.workers_option
@options.actor_option
def finish(
    directory: Place,
    signed: bool,
    remarks: str | None,
    remarks_file: Path | None,
    workers: int | None,
    actor: str,
) -> None:
    """Check the shares, open the sums, write results, seats and minutes, end the log, verify once more.

    In REAL mode the committee signs the minutes before the log is ended: run evote sign, then rerun this command.

    A vote in a database is counted by its site. Once a quorum has signed its minutes, they wait up to 24 hours for
    the other trustees; given its URL, this command ends the log without waiting.

    Example: evote tally finish election
    """
    directory = locate(directory)
    if isinstance(directory, VoteUrl):
        decisions.refuse_options({"--remarks": remarks, "--remarks-file": remarks_file})
        decisions.end_log(directory)
        return
    if remarks is not None and remarks_file is not None:
        raise usage_error("Use --remarks or --remarks-file, not both.")
    if remarks_file is not None:
        remarks = read_text(remarks_file).rstrip("\n")
    remarks = Remarks(directory).validated_change(with_decisions(directory, remarks))
    before = "" if remarks is None else Remarks(directory).proposed()
    office = Office(directory, actor, signed, workers)
    with _naming_paper_step(directory), progress_bar("Verifying the record first") as progress:
        outcome = office.count(remarks=remarks, progress=progress)
    _warn_of_omitted_remarks(directory, before, remarks)
    for sentence in outcome.refused:
        say("Refused: {sentence}", sentence=sentence)
    show_results(office.election.manifest, outcome, directory)
    if outcome.unsigned is not None:
        say(
            "The minutes await the committee. Next: trustees run: evote sign {directory} --share FILE",
            directory=directory,
        )
        raise outcome.unsigned
    if outcome.unlogged is not None:
        say("Opened, log not ended: {reason}", reason=outcome.unlogged)
        say("The results are in {folder}. Next: evote minutes {directory} --out FOLDER",
            folder=outcome.folder, directory=directory)  # fmt: skip
        return
    with progress_bar("Verifying the finished record") as progress:
        report = office.verify(progress=progress)
    print_report(report)
    raise SystemExit(0 if report.verified else 1)


@tally.command()
@options.folder_argument
@options.workers_option
def announce(directory: Path, workers: int | None) -> None:
    """Verify the ended record against what this machine has seen and signed, and print the text for the electors.

    Each trustee runs it on the machine on which they signed, with a new copy, and sends the text. It needs no share.

    Example: evote tally announce election
    """
    verify_not_a_record(directory)
    show_announcement(directory, workers)


def _warn_of_omitted_remarks(directory: Path, before: str, remarks: str | None) -> None:
    """Warn about the bureau's observations that were proposed or typed earlier but are left out of the new minutes."""
    for line in before.splitlines():
        if remarks is not None and line not in remarks:
            notice("This observation is no longer in the minutes: {line}", line=line)
    if (typed := Remarks(directory)).has_draft():
        notice(
            "Observations that were typed in a session are not in these minutes, but in {file}; see: "
            "evote tally {directory}",
            file=printable(typed.file),
            directory=directory,
        )
