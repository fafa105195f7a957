# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands of the tally: start, decrypt, finish."""

from __future__ import annotations

import time
from pathlib import Path

import click

from evote.board.inbox import inbox_folder
from evote.board.record_folder import ElectionFolder
from evote.cli.sessions.guide import SessionCommands
from evote.cli.terminal.console import (
    moment,
    progress_bar,
    say,
    say_digest,
    spoken_text,
    verify_is_no_record,
    waiting,
)
from evote.cli.terminal.findings import print_report
from evote.cli.terminal.options import (
    actor_option,
    code_file_option,
    folder_argument,
    share_option,
    signed_option,
    workers_option,
)
from evote.cli.terminal.reading import ask_code, read_text
from evote.cli.terminal.results import say_results
from evote.disk import printable
from evote.errors import StateError
from evote.keys.share_file import open_key_share, read_share_file
from evote.notices import notice
from evote.phrases import Phrase
from evote.record import layout
from evote.record.quorum import describe_need, role_name
from evote.tally.memory import ServedElections
from evote.tally.posted_shares import posted_trustees
from evote.tally.remarks import Remarks
from evote.tally.session import (
    finish_tally,
    post_decryption_shares,
    start_tally,
)
from evote.tally.shares import machine_in_use
from evote.verify import Means, VerifiedClosing, audit_record, verify_closing
from evote.verify.local import local_engine, trusting_means
from evote.verify.sums import needs_opening


@click.group(cls=SessionCommands)
def tally() -> None:
    """The count: from the closing to the verified result.

    evote tally DIR is a guided session on a terminal: it leads through all steps, says who must be present, and goes
    on where it was interrupted. On a trustee's copy it does what is due from this trustee. The commands below do
    single steps, unattended.

    Example: evote tally election
    """


@tally.command(name=SessionCommands.SESSION, hidden=True)
@folder_argument
@actor_option
def session(directory: Path, actor: str) -> None:
    """Lead from the closing to the verified result.

    Example: evote tally election
    """
    from evote.cli.sessions.tally import hold_tally

    hold_tally(directory, actor)


def _describe(closing: VerifiedClosing) -> None:
    to_open = [unit for unit, total in closing.sums.items() if needs_opening(total)]
    sums = Phrase("{number} sum", "{number} sums", len(to_open))
    say(
        "Closed {time}. {sums} to open: {units}.",
        time=moment(closing.closing.time),
        sums=sums,
        units=", ".join(to_open) or Phrase("none"),
    )
    say("Closing root, for comparison aloud:")
    say_digest(closing.point.root)


@tally.command()
@folder_argument
@workers_option
@actor_option
def start(directory: Path, workers: int | None, actor: str) -> None:
    """Verify everything up to the closing and write the sums.

    Example: evote tally start election
    """
    with local_engine(workers) as engine, progress_bar("Verifying the record") as progress:
        closing = start_tally(directory, progress, trusting_means(engine), actor=actor)
    _describe(closing)
    if ElectionFolder(directory).record.has(layout.END):
        say(
            "The tally is finished. Next: evote verify {record}", record=ElectionFolder(directory).record.path
        )
    elif any(map(needs_opening, closing.sums.values())):
        say("Next: trustees run: evote tally decrypt {directory} --share FILE", directory=directory)
    elif any(marks.voters for marks in closing.closing.marks):
        say(
            "Too few voted, in all or with one weight, for any result to be opened, by the sealed counting plan. "
            "Next: evote tally finish {directory}",
            directory=directory,
        )
    else:
        say("Nobody voted. Next: evote tally finish {directory}", directory=directory)


@tally.command()
@folder_argument
@share_option
@code_file_option
@click.option("--common-machine", "common", is_flag=True,
              help="The bureau lets several trustees decrypt on this machine; the minutes name it.")  # fmt: skip
@click.option("--out", type=click.Path(file_okay=False, path_type=Path),
              help="Post to FOLDER/inbox instead, for evote collect, if DIR is read-only.")  # fmt: skip
@workers_option
def decrypt(
    directory: Path,
    share_file: Path,
    code_file: Path | None,
    out: Path | None,
    workers: int | None,
    *,
    common: bool,
) -> None:
    """Verify the record, recompute the sums, and post this trustee's decryption shares.

    Run it on the trustee's own machine, with a copy of the record and the share file.

    Example: evote tally decrypt election --share moreau.share
    """
    file = read_share_file(share_file)
    verify_is_no_record(directory)
    if ElectionFolder(directory).record.has(layout.END):
        raise StateError(
            "The tally is finished; verify it: evote verify {record}",
            record=ElectionFolder(directory).record.path,
            check="END-1",
        )
    mode = ElectionFolder(directory).election().manifest.mode
    machine_in_use(directory, mode, common=common)  # before anything takes time
    with local_engine(workers) as engine, progress_bar("Verifying the record first") as progress:
        closing = verify_closing(
            ElectionFolder(directory).record.path, progress=progress, means=trusting_means(engine)
        )
    _describe(closing)
    keys = closing.election.keys
    share = open_key_share(keys, file, ask_code(file.header.name, code_file))
    memory = ServedElections.of_share_file(share_file, share.trustee.id, keys.digest())
    with waiting("Decrypting"):
        made = post_decryption_shares(directory, closing, share, memory, time.time(), common=common, out=out)
    trustee = share.trustee
    need = describe_need(keys, {*posted_trustees(directory, closing), trustee.id})
    say(
        "Share of {name} ({role}) posted for {sums}.",
        name=trustee.name,
        role=role_name(trustee.role),
        sums=Phrase("{number} sum", "{number} sums", len(made)),
    )
    say(
        "It is in {folder}; from a machine of your own, evote collect brings it.",
        folder=inbox_folder(out or directory, trustee.id),
    )
    if need:
        say("Still needed: {need}.", need=need)
    elif ElectionFolder(directory).is_office:
        say("A quorum is reached. Next: evote tally finish {directory}", directory=directory)
    else:  # a copy, on the trustee's own machine
        say("A quorum is reached. Bring {folder} back to the bureau.", folder=out or directory)


@tally.command()
@folder_argument
@signed_option
@click.option("--remarks", default=None, metavar="TEXT", help="Observations and complaints for the minutes.")
@click.option(
    "--remarks-file", type=click.Path(dir_okay=False, path_type=Path), help="Read them from a file."
)
@workers_option
@actor_option
def finish(
    directory: Path,
    signed: bool,
    remarks: str | None,
    remarks_file: Path | None,
    workers: int | None,
    actor: str,
) -> None:
    """Check the shares, open the sums, write results, seats and minutes, end the log, verify once more.

    In mode REAL the bureau signs the minutes before the log is ended: evote sign, then run it again.

    Example: evote tally finish election
    """
    if remarks is not None and remarks_file is not None:
        raise click.UsageError(spoken_text("Use --remarks or --remarks-file, not both."))
    if remarks_file is not None:
        remarks = read_text(remarks_file).rstrip("\n")
    remarks = Remarks(directory).changed_to(remarks)
    before = "" if remarks is None else Remarks(directory).proposed()
    with local_engine(workers) as engine, progress_bar("Verifying the record first") as progress:
        means = trusting_means(engine)
        outcome = finish_tally(directory, progress, means, actor=actor, signed=signed, remarks=remarks)
    _say_what_is_left_out(directory, before, remarks)
    for sentence in outcome.refused:
        say("Refused: {sentence}", sentence=sentence)
    say_results(ElectionFolder(directory).election().manifest, outcome)
    if outcome.unsigned is not None:
        say(
            "The minutes wait for the bureau. Next: trustees run: evote sign {directory} --share FILE",
            directory=directory,
        )
        raise outcome.unsigned
    if outcome.unlogged is not None:
        say("Opened, log not ended: {reason}", reason=outcome.unlogged)
        say("The results are in {folder}. Next: evote minutes {directory} --out FOLDER",
            folder=outcome.folder, directory=directory)  # fmt: skip
        return
    with local_engine(workers) as engine, progress_bar("Verifying the finished record") as progress:
        report = audit_record(ElectionFolder(directory).record.path, progress=progress, means=Means(engine))
    print_report(report)
    raise SystemExit(0 if report.verified else 1)


def _say_what_is_left_out(directory: Path, before: str, remarks: str | None) -> None:
    for line in before.splitlines():
        if remarks is not None and line not in remarks:
            notice("This remark is no longer in the minutes: {line}", line=line)
    if (typed := Remarks(directory)).is_begun():
        notice(
            "Observations that were typed in a session are not in these minutes, but in {file}; see: "
            "evote tally {directory}",
            file=printable(typed.file),
            directory=directory,
        )
