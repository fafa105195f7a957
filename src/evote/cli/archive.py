# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands for archiving and purging an election."""

from __future__ import annotations

import time
from datetime import UTC, datetime
from functools import partial
from pathlib import Path

import click

from evote._core.record.archive import Purge
from evote.cli.hosted import decisions
from evote.cli.hosted.address import Place, PlaceParameter, VoteUrl, locate, place_argument
from evote.cli.hosted.site import opened_office
from evote.cli.terminal import options
from evote.cli.terminal.console import format_time, progress_bar, say, say_digest, say_json
from evote.cli.terminal.i18n import format_error, usage_error
from evote.cli.terminal.prompts import ask_new_code, confirm
from evote.cli.terminal.secret_input import ask_without_echo, read_codes, read_or_ask_code
from evote.errors import ParameterError
from evote.keys.activation_codes import verify_new_code
from evote.office.archive.ballot_copy_search import find_ballots
from evote.office.archive.declared_shares import SHARE_ITEM, describe_declared_shares
from evote.office.archive.purge import (
    ITEMS,
    delete_due,
    hold_purge,
    items_left,
    read_purge,
    record_destruction,
    unknown_files,
    verify_due,
)
from evote.office.archive.reader import audit_bundle, open_bundle, open_sealed_roll
from evote.office.archive.writer import verify_name_is_free
from evote.office.wizard.prompts import ask
from evote.phrases import Phrase, printable
from evote.storage.election.purged_election import verify_not_purged
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, is_folder, make_folder
from evote.storage.folder import create_file

_MIN_CUSTODIANS = 2
_MAX_LISTED = 10
bundle_argument = click.argument("bundle", metavar="BUNDLE", type=options.FILE_OR_FOLDER_PATH)


class ArchiveGroup(options.DefaultCommandGroup):
    """The click group of `evote archive`; given a folder instead of a subcommand, it runs the subcommand `make`."""

    DEFAULT = "make"


@click.group(cls=ArchiveGroup)
def archive() -> None:
    """The bundle kept after an election: create it, verify it, open the roll in it.

    For a vote in a database, give its URL in place of DIR.

    Example: evote archive election --out /media/archive/cspm-2024.tar
    """


@archive.command(hidden=True)
@place_argument
@click.option("--out", required=True, type=options.OUT_FILE_OR_FOLDER, help="Folder or .tar file to create.")
@click.option("--codes", type=options.FILE_PATH,
              help="At least two people, each able to open the roll: lines of name, TAB, archive code.")  # fmt: skip
@click.option(
    "--reason", default="", help="Why the roll and attendance are exported, for the log of operations."
)
@options.actor_option
@options.workers_option
def make(
    directory: Place, out: Path, codes: Path | None, reason: str, actor: str, workers: int | None
) -> None:
    """Create the bundle of a finished election: record, minutes, statements, log of operations, sealed roll.

    Example: evote archive election --out /media/archive/cspm-2024.tar
    """
    with opened_office(directory, actor, workers) as office:
        # Both are refused before anybody types a code.
        ElectionFolder(office.folder).election()
        verify_name_is_free(out)
        given = read_codes(codes) if codes else _ask_custodians()
        with progress_bar("Verifying and archiving the record") as progress:
            made, verified = office.archive(out, given, reason=reason, progress=progress)
    say(
        "{path}: {number} file and its contents list.",
        "{path}: {number} files and their contents list.",
        len(made.files),
        path=out,
    )
    if made.signer == "nobody":
        say("The contents list is not signed: neither the register's key nor the log's is here.")
    say_digest(made.digest(), "SHA-256 of the contents list, to be kept separately:")
    say(
        "The roll and attendance are sealed separately; they can be opened by: {names}.",
        names=", ".join(given),
    )
    say("Next: evote archive verify {path}", path=out)
    if not verified:
        say("The record is NOT fully verified; run: evote verify {record}", record=_record_in(out))
        raise SystemExit(1)


def _record_in(bundle: Path) -> Location:
    return ElectionFolder(bundle).record.path if is_folder(bundle) else bundle


def _ask_custodians() -> dict[str, str]:
    """Ask for the names of the two people who may decrypt the archived electoral roll, and an archive code each."""
    say("Two people can open the sealed roll later, each with their own archive code.")
    names: list[str] = []
    while len(names) < _MIN_CUSTODIANS:
        name = ask(Phrase("Name of person {number}:", number=len(names) + 1))
        if name not in names:
            names.append(name)
    ask_hidden = partial(ask_without_echo, option="--codes")
    codes = {}
    for name in names:
        question = Phrase("New archive code for {name} (hidden):", name=name)
        codes[name] = ask_new_code(
            name, partial(verify_new_code, holder=names), ask_hidden, question=question
        )
    return codes


@archive.command()
@bundle_argument
def verify(bundle: Path) -> None:
    """Compare every file of a bundle with its contents list, and the list with the sealed election.

    Example: evote archive verify /media/archive/cspm-2024.tar
    """
    options.verify_exist(bundle)
    verify_not_purged(bundle)
    with open_bundle(bundle) as opened:
        found, wrong = audit_bundle(opened)
    for error in wrong:
        say("Problem: {what}", what=format_error(error))
    say(
        "Election {election}, closed {time}.",
        election=found.election.hex()[:16],
        time=format_time(found.closed),
    )
    say_digest(found.digest(), "SHA-256 of the contents list:")
    if wrong:
        raise SystemExit(1)
    say("{number} file is as it was archived.", "{number} files are as they were archived.", len(found.files))
    if found.signer == "nobody":
        say("Nobody signed the contents list: compare its SHA-256 with the one kept separately.")
    say("Next: evote verify {record}", record=_record_in(bundle))


@archive.command(name="open-roll")
@bundle_argument
@click.option("--out", required=True, type=options.OUT_FILE, help="File to create.")
@click.option(
    "--code-file",
    type=options.FILE_PATH,
    callback=options.disable_echo,
    help="Read the archive code from a file instead of asking.",
)
def open_roll(bundle: Path, out: Path, code_file: Path | None) -> None:
    """Open the sealed roll with the attendance marks, for a dispute or a voter's request; then destroy the file.

    Example: evote archive open-roll cspm-2024.tar --out attendance.csv
    """
    with open_bundle(bundle) as opened:
        data, issuer_files = open_sealed_roll(opened, read_or_ask_code(Phrase("Archive code:"), code_file))
    create_file(out, data, mode=0o600)
    say("{path} holds the roll and attendance unencrypted; destroy it after use.", path=out)
    if issuer_files:
        make_folder(letters := out.with_name(f"{out.stem}-letters"), mode=0o700)
        for name, content in issuer_files.items():
            create_file(letters / name, content, mode=0o600)
        say(
            "{path} holds the server's copies of keys.csv and notes.csv, for evote attendance check-list --letters; "
            "destroy it too.",
            path=letters,
        )


@click.command()
@click.argument("folder", metavar="DIR|BUNDLE|URL", type=PlaceParameter())
@click.option("--done", "item", metavar="ITEM", help="Record that this item was destroyed by hand.")
@click.option("--delete", "deleting", is_flag=True, help="Delete the items here that are due, and log it.")
@click.option("--hold", metavar="REASON", help="Put everything on hold: the election is contested.")
@click.option("--release", is_flag=True, help="Lift the hold.")
@click.option("--remark", default="", help="Further note on what was destroyed.")
@click.option(
    "--look",
    "places",
    multiple=True,
    metavar="FOLDER",
    type=options.FOLDER_PATH,
    help="Also search here for this election's ballots: web folders, archive media, backups. Can be repeated.",
)
@click.option(
    "--backups-erased-before",
    "erased_before",
    metavar="DAY",
    help="For a database: note that all its backups from before this day, such as 2027-03-01, are erased.",
)
@click.option("--yes", is_flag=True, help="Delete without asking.")
@options.actor_option
@options.json_option
def purge(
    folder: Place,
    erased_before: str | None,
    item: str | None,
    hold: str | None,
    remark: str,
    places: tuple[Path, ...],
    actor: str,
    *,
    deleting: bool,
    release: bool,
    yes: bool,
    as_json: bool,
) -> None:
    """Show what must be destroyed two years after the closing, and what already has been; delete what is due.

    Lists of candidates, seats and minutes are kept. Nothing is ever deleted without --delete, and then only what is in
    the folder, and this user's certificates. Anything stored elsewhere is listed, with who must destroy it.

    For a vote in a database, --delete closes its file, from 15 days after its end: it erases the roll and who has
    voted, unless the law keeps them for longer, and asks the trustees to destroy their shares. With the site's key,
    older backups still reveal what was erased, so erase them too.

    Example: evote purge election --look /srv/www --look /media/archive
    """
    if sum((bool(item), deleting, hold is not None, release)) > 1:
        raise usage_error("Use one of --done, --delete, --hold and --release.")
    if hold is not None and not hold.strip():
        raise ParameterError("Give a reason for the hold.", check="ARC-5")
    hold = "" if release else hold
    folder = locate(folder)
    if isinstance(folder, VoteUrl):
        decisions.refuse_options({"--done": item, "--remark": remark, "--look": places, "--json": as_json})
        decisions.purge(folder, actor, erased_before, hold=hold, deleting=deleting, sure=yes)
        return
    if erased_before is not None:
        raise usage_error("--backups-erased-before is only for a vote in a database.")
    if item:
        found = record_destruction(folder, item, by=actor, now=time.time(), remark=remark)
    elif hold is not None:
        found = hold_purge(folder, hold)
    elif deleting:
        verify_due(folder, time.time())
        if not yes:
            _say_purge_status(folder, read_purge(folder))
            if not confirm(Phrase("Delete permanently?")):
                raise click.Abort
        found = delete_due(folder, by=actor, now=time.time())
    else:
        found = read_purge(folder)
    seen = list(find_ballots(places, found.election))
    if as_json:
        answer = {
            **found.model_dump(mode="json"),
            "left": [item.id for item in items_left(folder, found)],
            "unknown": unknown_files(folder, found),
            "ballots": [printable(path) for path, has_ballots in seen if has_ballots],
            "unread": [printable(path) for path, has_ballots in seen if not has_ballots],
        }
        say_json(answer)
    else:
        _say_purge_status(folder, found)
        _say_search_results(places, seen)


def _say_purge_status(folder: Path, found: Purge) -> None:
    say(
        "Closed {closed}; to be destroyed on or after {due}.",
        closed=format_time(found.closed),
        due=_iso_date(found.due),
    )
    if found.hold:
        say("Everything is on hold: {reason}", reason=found.hold)
        say("A trustee's own machine does not know of the hold: tell the trustees to keep their shares.")
    for trustee, declared in describe_declared_shares(folder).items():
        say("  share of {name}: {declared}", name=trustee, declared=declared)
    for destroyed in found.done:
        if destroyed.item == SHARE_ITEM:
            continue
        say(
            "  destroyed {day} by {by}: {item}",
            day=_iso_date(destroyed.time),
            by=destroyed.by,
            item=ITEMS[destroyed.item].what if destroyed.item in ITEMS else destroyed.item,
        )
    for left in items_left(folder, found):
        how = (
            Phrase("by {who}, then --done {item}", who=left.who, item=left.id)
            if left.who
            else Phrase("by this command with --delete")
        )
        say("  still to be destroyed: {item} ({how})", item=left.what, how=how)
    if others := unknown_files(folder, found):
        say("  Unrecognised files; review them and destroy any that hold voter or ballot data:")
        for name in others[:_MAX_LISTED]:
            say("    {name}", name=printable(name))
        if len(others) > _MAX_LISTED:
            say("    … and {number} more", number=len(others) - _MAX_LISTED)
    if is_file(folder):
        say(
            "A tar file is destroyed as a whole; to keep minutes and lists, unpack it into a new, empty folder."
        )
    else:
        say("Kept: lists of candidates, seats and minutes.")


def _say_search_results(places: tuple[Path, ...], seen: list[tuple[Path, bool]]) -> None:
    for path, has_ballots in seen:
        if has_ballots:
            say("  Ballots of this election are in {path}", path=printable(path))
        else:
            say("  Could not be read, and may hold ballots: {path}", path=printable(path))
    if places and not seen:
        say("No ballot of this election in: {places}.", places=", ".join(map(printable, places)))


def _iso_date(seconds: int) -> str:
    """Format POSIX seconds as a UTC date, YYYY-MM-DD."""
    return datetime.fromtimestamp(seconds, UTC).date().isoformat()
