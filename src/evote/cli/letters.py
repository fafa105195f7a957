# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands for voting codes: three for the issuer, and one for the service."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext
from pathlib import Path
from typing import Any, Final

import click

from evote._core.record import paths
from evote._core.record.sealed_election_data import PublicElection
from evote.cli.hosted.address import Place, VoteUrl, locate, place_argument
from evote.cli.hosted.site import opened_vote
from evote.cli.terminal.console import format_digest, progress_bar, say, say_each
from evote.cli.terminal.i18n import Misuse, Refusal, language_in_use
from evote.cli.terminal.options import (
    FILE_OR_FOLDER_PATH,
    FILE_PATH,
    OUT_FOLDER,
    OrderedGroup,
    actor_option,
    combined,
    disable_echo,
    open_record_argument,
    verify_exist,
)
from evote.cli.terminal.secret_input import ask_secret, read_text
from evote.cli.terminal.table_options import reading_table, table_options
from evote.errors import StateError
from evote.languages import LANGUAGES
from evote.office.issuer.encrypted_store import STORE
from evote.office.issuer.issuer_api import KEYS, NOTES, Issuer, verify_folder, verify_origin
from evote.office.issuer.letter_text import LetterText
from evote.office.issuer.printing import PRINT, table_path, typesetter
from evote.office.issuer.state import Batch
from evote.office.organiser_api import Office
from evote.office.readers.proxies.table import MAX_PROXIES_BYTES
from evote.office.readers.roll.reading import MAX_ROLL_BYTES
from evote.office.readers.table_input import Table
from evote.phrases import Phrase, printable
from evote.storage.credentials.files import MAX_FILE_BYTES
from evote.storage.files import exists, read_bounded

_TEXT_OPTIONS: Final = ("title", "site", "phone", "email", "checker", "language", "test")
_issuer_options = combined(
    click.option("--out", required=True, type=OUT_FOLDER, help="The issuer's folder."),
    click.option("--origin", help="The election's origin; by default the one last used."),
    click.option("--record", type=FILE_OR_FOLDER_PATH, help="The sealed election's record, instead of --origin."),
    click.option("--passphrase-file", type=FILE_PATH, callback=disable_echo,
                 help="Read the issuer's passphrase from a file instead of asking."),
)  # fmt: skip
_print_options = combined(
    click.option("--print", "as_pdf", is_flag=True,
                 help="Also write the letters as PDF. The next seven options are remembered."),
    click.option("--title", help="The election's name on the letters."),
    click.option("--site", help="The voting site's address."),
    click.option("--phone", help="The number to call for help."),
    click.option("--email", help="The address to write to for help."),
    click.option("--checker", help="The checker's address; one letter in fifty then asks for an audit."),
    click.option("--language", type=click.Choice(LANGUAGES), help="The language of the letters."),
    click.option("--test/--no-test", default=None, help="Say that it is a test election. --record tells by itself."),
)  # fmt: skip


@click.group(cls=OrderedGroup)
def letters() -> None:
    """Voting codes by letter. Run make, replace and proxy on a machine of the committee, never on the server.

    On a server without the desk, give keys.csv to evote roll import --keys before the sealing, with the same table
    and the same options for reading it as for make. Give each new notes.csv to accept.

    Before the opening, and again before anybody decrypts, the organiser runs evote attendance export. The committee
    checks that list with evote attendance check-list, using its own download of the record (--record), its own roll
    (--roll) and the issuer's files (--letters). The trustees' commands make the same checks, but do not compare the
    roll.
    """


@letters.command()
@click.argument("voters", type=FILE_PATH)
@_issuer_options
@_print_options
@click.option("--renamed", multiple=True, metavar="ID",
              help="This voter has another name than before, but is the same person. May be repeated.")  # fmt: skip
@table_options
def make(
    voters: Path,
    out: Path,
    origin: str | None,
    record: Path | None,
    passphrase_file: Path | None,
    renamed: tuple[str, ...],
    **options: Any,
) -> None:
    """Make a letter for every voter who has none.

    Run it again to resume, to add late voters, or to print. No voting code changes.

    The origin stands in manifest.json. With --record and --checker, the letters also give the election id. For
    --column, the parts of an address are postal_street, postal_extra, postal_locality, postal_postcode, postal_town
    and postal_country.

    Example: evote letters make voters.csv --origin vote.example.org/council --out issuer
    """
    verify_exist(voters)
    election, origin = _election(record, origin)
    if origin is None and not exists(out / STORE):
        raise Misuse("A new issuer needs --origin or --record.")
    create_for = None if election and election.manifest.issuer else origin
    with _opened(out, passphrase_file, election, create_for) as issuer:
        text = _pop_text(options, issuer, election)
        with (
            reading_table(voters, MAX_ROLL_BYTES, **options) as table,
            progress_bar("Making the voting codes") as progress,
        ):
            batch = issuer.make_letters(table, renamed=renamed, progress=progress)
        _report_letters(issuer, out, batch, text, replacements=False)
        say("Issuer's key: {key}", key=issuer.key)
    say(
        "Give {path} to the organiser, who imports it with the roll before the sealing.",
        path=printable(out / KEYS),
    )


@letters.command()
@click.argument("file", metavar="[FILE]", type=FILE_PATH, required=False)
@click.option(
    "--voter", "voters", multiple=True, metavar="ID", help="A voter's id, instead of FILE. May be repeated."
)
@_issuer_options
@_print_options
@table_options
def replace(
    file: Path | None,
    voters: tuple[str, ...],
    out: Path,
    origin: str | None,
    record: Path | None,
    passphrase_file: Path | None,
    **options: Any,
) -> None:
    """Replace lost letters, or revoke proxies.

    FILE has the column voter_id, and may have new postal addresses.

    Example: evote letters replace lost.csv --out issuer --print
    """
    if bool(file) == bool(voters):
        raise Misuse("Give either a file or --voter.")
    verify_exist(file)
    election, origin = _election(record, origin)
    with _opened(out, passphrase_file, election) as issuer:
        text = _pop_text(options, issuer, election)
        # ="…" keeps an id as it was typed, even one that looks like a date.
        source: AbstractContextManager[Table] = (
            reading_table(file, MAX_ROLL_BYTES, **options)
            if file
            else nullcontext([{"voter_id": f'="{voter}"', "name": ""} for voter in dict.fromkeys(voters)])
        )
        with source as table, progress_bar("Making the voting codes") as progress:
            batch = issuer.replace_letters(table, origin=origin, progress=progress)
        _report_letters(issuer, out, batch, text, replacements=True)
        _say_next(origin or issuer.origin, out)


@letters.command()
@click.argument("file", metavar="FILE", type=FILE_PATH)
@_issuer_options
@click.option(
    "--limit",
    type=click.IntRange(1, 100),
    help="The most proxies that one elector may hold, without --record.",
)
@click.option(
    "--again", multiple=True, metavar="ID", help="This voter gives a revoked proxy anew. May be repeated."
)
@table_options
def proxy(
    file: Path,
    out: Path,
    origin: str | None,
    record: Path | None,
    passphrase_file: Path | None,
    limit: int | None,
    again: tuple[str, ...],
    **options: Any,
) -> None:
    """Sign proxies from a table, until the vote opens.

    Its columns giver and holder name electors by id or by name. Where a line has both, they must agree.

    Check that each holder is an elector in all of the giver's contests. The issuer checks this only if its table of
    electors was written by evote roll import --save.

    Example: evote letters proxy mandates.csv --record record --out issuer
    """
    if bool(record) == bool(limit):
        raise Misuse("Give either --record or --limit.")
    verify_exist(file)
    election, origin = _election(record, origin)
    if record and open_record_argument(record).has(paths.OPEN):
        raise StateError("The vote has opened, so no more proxies can be given.", check="PRX-2")
    if not (limit := election.manifest.proxy_limit if election else limit):
        raise StateError("This election allows no proxies; first set their limit.", check="PRX-1")
    with _opened(out, passphrase_file, election) as issuer:
        with reading_table(file, MAX_PROXIES_BYTES, **options) as table:
            notes = issuer.sign_proxies(table, limit, origin=origin, again=again)
        say("New proxies signed: {count}.", count=len(notes))
        _say_next(issuer.origin, out)


@letters.command()
@place_argument
@click.argument("file", metavar="FILE", type=FILE_PATH)
@actor_option
def accept(directory: Place, file: Path, actor: str) -> None:
    """Put the issuer's notes into force, on the server.

    If one is refused, the others are still accepted, and the exit status is 1. For a vote in a database, give its
    hosted folder or its URL, and set EVOTE_DATABASE and EVOTE_KEY as on the site.

    Example: evote letters accept election notes.csv
    """
    verify_exist(file)
    data = read_bounded(file, MAX_FILE_BYTES)
    if isinstance(directory, Path):  # a hosted one too, since it may be hosted again
        outcome = Office(directory, actor).accept_notes(data)
    if isinstance(url := locate(directory), VoteUrl):
        with opened_vote(url) as vote:
            outcome = vote.accept_notes(data)
    say_each(outcome.describe())
    if outcome.refused:
        raise Refusal("Tell the committee which notes were refused.")


def _election(record: Path | None, origin: str | None) -> tuple[PublicElection | None, str | None]:
    """Return the election and the origin that the options name."""
    if record is None:
        if origin is not None:
            verify_origin(origin)
        return None, origin
    if origin is not None:
        raise Misuse("Give either --origin or --record.")
    election = open_record_argument(record).election()
    return election, election.manifest.origin


@contextmanager
def _opened(
    folder: Path, passphrase_file: Path | None, election: PublicElection | None, create_for: str | None = None
) -> Iterator[Issuer]:
    """Yield a folder's issuer, which must be the election's unless that is yet to get one."""
    verify_folder(folder, may_be_new=create_for is not None)
    passphrase = (
        read_text(passphrase_file) if passphrase_file else _ask_passphrase(is_new=not exists(folder / STORE))
    )
    with Issuer.open(folder, passphrase, create_for=create_for) as issuer:
        if election and not create_for and election.manifest.issuer != issuer.key:
            raise StateError(
                "This election was not sealed with the issuer in {folder}.",
                folder=printable(folder),
                check="ELG-5",
            )
        yield issuer


def _ask_passphrase(*, is_new: bool) -> str:
    if is_new:
        say(
            "Choose four unrelated words as passphrase, and write them down. Without them no letter can be replaced."
        )
    return ask_secret(Phrase("Issuer's passphrase (hidden):"), "--passphrase-file", twice=is_new)


def _pop_text(options: dict[str, Any], issuer: Issuer, election: PublicElection | None) -> LetterText | None:
    """Remove the options for printing and return the text, so that a mistake shows before hours of work."""
    given = {name: value for name in _TEXT_OPTIONS if (value := options.pop(name)) is not None}
    if not options.pop("as_pdf"):
        if given:
            raise Misuse("--{option} needs --print.", option=next(iter(given)))
        return None
    typesetter()
    values: dict[str, Any] = {"language": language_in_use()}
    if election:
        values = {"title": election.manifest.title, "language": election.manifest.languages[0]}
    values |= (vars(issuer.text) if issuer.text else {}) | given
    # Never the remembered id: a resealing or a second round changes it.
    values["election_id"] = format_digest(election.id) if election and election.manifest.issuer else ""
    is_test = values.pop("test", values.get("is_test", False))
    values["is_test"] = election.manifest.mode == "TEST" if election else is_test
    if not {"title", "site"} <= set(values):
        raise Misuse("The first time, --print needs --title and --site.")
    return LetterText(**values)


def _report_letters(
    issuer: Issuer, folder: Path, new: Batch | None, text: LetterText | None, *, replacements: bool
) -> None:
    """List the batches of one kind that are still there, and write their PDF files if there is a text."""
    say("New letters: {count}.", count=len(new.voters) if new else 0)
    batches = [batch for batch in issuer.printable_batches() if batch.is_replacement == replacements]
    if text and not batches:
        raise Refusal("There is nothing to print: the voting codes are no longer in this folder.")
    for batch in batches:
        if text:
            with progress_bar("Writing the PDF files") as progress:
                issuer.print_letters(batch, text, progress=progress)
        table = table_path(folder, batch)
        line = Phrase("{number} letter", "{number} letters", len(batch.voters))
        path = printable(table.parent if text else table)
        say(
            "  {path}: {letters}" if batch == new else "  {path}: {letters}, made earlier",
            path=path,
            letters=line,
        )
    if exists(folder / PRINT):
        say(
            "{folder} holds the voting codes in clear, for the printer alone. Destroy it once the letters are sent.",
            folder=printable(folder / PRINT),
        )


def _say_next(origin: str, folder: Path) -> None:
    say(
        "Nothing changes for {origin} until its server accepts the notes: evote letters accept DIR {path}",
        origin=origin,
        path=printable(folder / NOTES),
    )
