# SPDX-License-Identifier: GPL-3.0-or-later
"""The command `evote-site`. Each subcommand imports what it needs, because Django reads its settings only once."""

from __future__ import annotations

import shlex
import sys
from collections.abc import Callable, Sequence
from contextlib import nullcontext
from functools import partial
from pathlib import Path
from typing import Any

import click

from evote._core.manifest.templates import QUESTION_TEMPLATES
from evote.cli.terminal.i18n import command_language, localised, translated
from evote.errors import EvoteError
from evote.storage.file_lock import require_posix
from voting_site.command.django_setup import as_click_errors, django_for, manage

folder_argument = click.argument("folder", type=click.Path(file_okay=False, path_type=Path))
vote_option = click.option(
    "--vote", default="", metavar="NAME", help="The vote at /e/NAME/; needed if the site has several."
)
shared_option = click.option(
    "--postgresql", default="", metavar="SERVICE",
    help="Make a site that can have a standby, in the empty databases of the services SERVICE_site, "
    "SERVICE_register, SERVICE_box and SERVICE_files.",
)  # fmt: skip
existing_file = click.Path(exists=True, dir_okay=False, path_type=Path)


def show_version(context: click.Context, _: click.Parameter, requested: bool) -> None:
    """Handle `--version`: print the release and the SHA-256 digests of the library and the site, then exit.

    These are the digests that the page «Check the software» shows.
    """
    if requested:
        from evote.software import software
        from evote.web._hosting.screens.number_formatting import grouped_hex
        from voting_site.serving.asset_digests import site_digest

        library = software()
        click.echo(f"evote {library.release}\n  {grouped_hex(library.digest)}")
        click.echo(f"evote-site {library.release}\n  {grouped_hex(site_digest())}")
        context.exit()


class _TranslatedCommands(click.Group):
    def main(self, args: Sequence[str] | None = None, *rest: Any, **options: Any) -> Any:
        """Run the command line in the language of `--lang`, or else of the locale (LNG-2)."""
        arguments = sys.argv[1:] if args is None else list(args)
        with command_language(arguments):
            return click.Group.main(localised(self), arguments, *rest, **options)


@click.group(cls=_TranslatedCommands, context_settings={"help_option_names": ["-h", "--help"]})
@click.option(
    "--version", is_flag=True, expose_value=False, is_eager=True, callback=show_version,
    help="Show the version and its digests.",
)  # fmt: skip
def main() -> None:
    """The voting site for evote elections. Try `demo`, or start your own site with `serve`."""
    try:
        require_posix()
    except EvoteError as error:
        click.echo(translated("Error: {message}", message=error), err=True)
        raise SystemExit(3) from None


@main.command()
@click.argument(
    "folder", metavar="[FOLDER]", required=False, type=click.Path(file_okay=False, path_type=Path)
)
@click.option("--count", is_flag=True, help="Close the vote in FOLDER, count it and publish the results.")
@click.option(
    "--template", type=click.Choice(list(QUESTION_TEMPLATES)), help="Show another kind of election."
)
@click.option("--credentials", is_flag=True, help="Ask for voting codes. Made here, they protect nothing.")
def demo(folder: Path | None, count: bool, template: str | None, credentials: bool) -> None:
    """Serve a demonstration election on this machine.

    It is kept in FOLDER, by default a temporary one. PORT=8080 moves it, and PARAMETERS=toy-512 starts it faster.
    Its made-up sign-in provider takes the next port.
    """
    from voting_site import demo

    if count and folder is None:
        raise click.UsageError(
            translated("--count needs the folder that the demonstration named when it started.")
        )
    demo.run(folder, counting=count, template=template, credentials=credentials)


@main.command()
@click.argument(
    "folder", metavar="[FOLDER]", required=False, type=click.Path(file_okay=False, path_type=Path)
)
@click.option("--no-browser", is_flag=True, help="Only print the address.")
@click.option(
    "--sticks", type=click.Path(file_okay=False, path_type=Path),
    help="The folder in which USB sticks appear, if the desk does not find them.",
)  # fmt: skip
def desk(folder: Path | None, no_browser: bool, sticks: Path | None) -> None:
    """Prepare, hold and count elections in a browser, on this machine alone.

    They are kept in FOLDER, by default Elections in your home folder.
    """
    from voting_site.desk.laptop import start

    with as_click_errors():
        start.run((folder or Path.home() / "Elections").resolve(), sticks, browse=not no_browser)


@main.command()
@folder_argument
@click.option(
    "--election", "elections", multiple=True, type=click.Path(path_type=Path),
    help="A sealed election's folder. Repeat it for elections that voters see together.",
)  # fmt: skip
@click.option(
    "--desk", is_flag=True, help="Let organisers prepare elections in the site's office, and put them online."
)
@click.option("--host", required=True, help="The site's name, such as vote.example.org.")
@click.option("--organiser", required=True, help="Shown at the top of every page.")
@click.option("--emblem", type=existing_file, help="The organiser's emblem: SVG, PNG or JPEG.")
@click.option("--accent", default="", help="The organiser's colour, such as '#0b4a63'.")
@click.option("--support-email", default="", help="Where voters write for help, and where their replies go.")
@click.option("--support-phone", default="", help="The help desk's number.")
@click.option("--alerts-to", multiple=True, help="An email address of the committee, for alerts. Repeatable.")
@click.option(
    "--accounts", type=existing_file, help="The voters' accounts, such as the file that gave the roll."
)
@click.option("--postgresql", default="", metavar="SERVICE", help="Keep accounts there, and not in SQLite.")
@click.option("--without-tls", is_flag=True, help="For a trial with --host localhost:8000.")
def setup(folder: Path, accounts: Path | None, **options: Any) -> None:
    """Set up a real site in a new FOLDER.

    Writes its settings, its secret, the pages that you fill in, and files for Caddy, nginx and systemd.
    """
    from django.core.management import CommandError, call_command

    from voting_site.command.site_folder_creation import SetupOptions, new_site

    if not (options["elections"] or options["desk"]):
        raise click.UsageError(translated("Name a sealed election with --election, or add --desk."))
    with new_site(folder, SetupOptions(**options)), django_for(folder):
        if accounts:
            try:
                call_command("load_accounts", str(accounts))
            except CommandError as error:
                raise CommandError(
                    translated(
                        "{error} For options and settings, set the site up without --accounts, and then run "
                        "evote-site load-accounts.",
                        error=error,
                    )
                ) from error
    with as_click_errors():  # the site stays, whatever becomes of this report
        from voting_site.command.production_readiness_check import report

        start = shlex.join(["evote-site", "serve", str(folder)])
        click.echo(
            translated("The site is set up in {folder}. Start it with: {start}", folder=folder, start=start)
            + "\n"
        )
        report()


@main.command()
@folder_argument
@click.option(
    "--host", default="",
    help="For a new site: its name, such as vote.example.org. Without it, a trial at http://localhost:8000/.",
)  # fmt: skip
@click.option(
    "--force", is_flag=True,
    help="Let a standby take over once, although it lacks a secret key or its clock is wrong. If its folder is newer "
    "than the database, erase from it what the database has lost.",
)  # fmt: skip
@shared_option
@click.option(
    "--join", type=click.Path(dir_okay=False, path_type=Path),
    help="Make a new FOLDER the standby of the site that wrote this file with `share`.",
)  # fmt: skip
def serve(folder: Path, host: str, force: bool, postgresql: str, join: Path | None) -> None:
    """Serve the site in FOLDER, by default on 127.0.0.1:8000 for a proxy.

    A new or empty FOLDER becomes a site on SQLite. The command then prints a one-time address, where the first
    organiser creates their account and sets the site up.
    """
    from django.conf import settings
    from django.db import connection

    from voting_site import serve
    from voting_site.command.sharing.joining import prepare_folder
    from voting_site.command.site_folder_creation import SetupOptions, is_empty, new_site, verify_sealed

    wanted = SetupOptions.for_address(host)
    with as_click_errors():
        prepare_folder(folder, wanted, postgresql, join)
        is_new = is_empty(folder)
    with new_site(folder, wanted) if is_new else nullcontext(), django_for(folder, serving=True):
        from voting_site import first_run

        if host and (wanted.host, wanted.without_tls) != (settings.HOST, settings.WITHOUT_TLS):
            raise click.ClickException(
                translated(
                    "The site in {folder} is at {site_address}. To move it, change HOST and WITHOUT_TLS in its "
                    "settings.toml.",
                    folder=folder,
                    site_address=settings.SITE_ADDRESS,
                )
            )
        if settings.OPENID_CERTIFICATE:  # an expired one stops nothing: voters still have their voter IDs
            click.echo(settings.OPENID_CERTIFICATE.validity()[1], err=True)
        if settings.SHARED:
            from voting_site.standby.serving import supervise

            supervise(settings.SHARED, force=force)
            return
        if force:
            raise click.UsageError(translated("--force is only for a site with a standby."))
        needs_set_up = first_run.is_pending()
        for election in settings.ELECTIONS:
            verify_sealed(election)
        connection.close()
        if connection.vendor == "postgresql":
            connection.close_pool()  # type: ignore[attr-defined]

    serve.main(as_click_errors()(partial(first_run.announce, folder, needs_set_up=needs_set_up)))


@main.command()
@folder_argument
@click.option("--email", default="", metavar="ADDRESS", help="Also send a test email.")
@click.option("--phone", default="", metavar="NUMBER", help="Also send a test text message.")
@click.option("--vote", default="", metavar="NAME", help="Check only the vote at /e/NAME/.")
def check(folder: Path, email: str, phone: str, vote: str) -> None:
    """List what is missing before a real election; exit with 1 if anything is."""
    from voting_site.command.sharing.creation import shared_site
    from voting_site.command.sharing.joining import verify_finished
    from voting_site.command.sharing.readiness import is_active, report_on_standby

    with as_click_errors():
        verify_finished(folder)
        if not (email or phone or vote) and (shared := shared_site(folder)) and not is_active(shared):
            raise SystemExit(0 if report_on_standby(shared) else 1)
    with django_for(folder):
        from voting_site.command.production_readiness_check import report

        ready = report(email, phone, vote)
    raise SystemExit(0 if ready else 1)


@main.command()
@folder_argument
@click.argument("table", type=click.Path(path_type=Path))
@click.option("--add", is_flag=True, help="Voters who are not in the table keep their accounts.")
@click.option("--all", "complete", is_flag=True, help="They lose them, even if they are the majority.")
@click.option(
    "--column",
    multiple=True,
    metavar="NAME=HEADING",
    help="Read the column with this heading or letter as NAME.",
)
@click.option("--sheet", default="", help="The workbook's sheet to read.")
@click.option(
    "--encoding",
    default="",
    metavar="NAME",
    help="The encoding of a CSV file, such as cp1250; by default it is detected.",
)
@click.option("--header-line", type=click.IntRange(0, 100), default=0, help="The line of the headings.")
@click.option("--no-header", is_flag=True, help="The table has no headings: its first line is a person.")
@click.option("--skip-line", multiple=True, metavar="LINES", help="Leave out these lines, such as 5,8-12.")
@click.option(
    "--keep-line", multiple=True, metavar="LINES", help="Read these lines as people, although in doubt."
)
@click.option("--skip-hidden", is_flag=True, help="Leave out the rows that are hidden or struck through.")
@click.option(
    "--electors-only",
    is_flag=True,
    help="Leave out those who are on no roll, even if the table lacks voters.",
)
@click.option(
    "--who",
    multiple=True,
    metavar="ID=EARLIER",
    help="If it is unclear whose an account is: that person's earlier id, or new. May be repeated.",
)
@vote_option
def load_accounts(folder: Path, table: Path, add: bool, complete: bool, **options: Any) -> None:
    """Load the voters' accounts from CSV, .xlsx, .xls or .ods, such as the export that gave the roll.

    The columns are voter, name, phone or email, and optionally identifier, number, rpps and openid. The file is read
    as by evote roll import, with the same options. Voters who are changed or removed are signed out at once.
    """
    manage(folder, "load_accounts", table, *["--add"] * add, *["--all"] * complete, **options)


@main.command()
@folder_argument
@click.argument("name")
@click.option("--role", required=True, type=click.Choice(["bureau", "supervision", "help-desk", "organiser"]))
@click.option(
    "--vote",
    default="",
    metavar="NAME",
    help="The officer's vote, at /e/NAME/; by default the site's only or main vote.",
)
@click.option("--all-votes", is_flag=True, help="Let the officer see every vote, present and future.")
def make_officer(folder: Path, name: str, role: str, vote: str, all_votes: bool) -> None:
    """Make or reset an account of the election office.

    Prints a password that works once, and a QR code for an authenticator app. NAME is published if this officer runs
    an integrity check.
    """
    manage(folder, "make_officer", name, role=role, vote=vote, all_votes=all_votes)


@main.command()
@folder_argument
@click.argument("table", type=click.Path(dir_okay=False, path_type=Path))
@click.option("--excel", is_flag=True, help="Use semicolons, for a spreadsheet in French.")
@vote_option
def mail_merge(folder: Path, table: Path, excel: bool, vote: str) -> None:
    """Write the voter IDs to a secret table, for letters."""
    manage(folder, "mail_merge", table, excel=excel, vote=vote)


def mailing_options(command: Callable[..., None]) -> Callable[..., None]:
    """Declare what the commands that write to voters have in common."""
    for declare in (
        vote_option,
        click.option("--preview", is_flag=True, help="Only print the email."),
        click.option(
            "--at", "start", metavar="TIME", help="Such as '2027-03-17 09:00', in the vote's time zone."
        ),
        click.option(
            "--language",
            metavar="[fr|en|OTHER]",
            help="Of what the site adds to your text; any that the vote offers.",
        ),
        click.option("--text", type=existing_file, help="A file with your own message, in plain text."),
        click.option("--subject", help="Your own subject."),
        folder_argument,
    ):
        command = declare(command)
    return command


def _order_mailing(kind: str, folder: Path, **options: Any) -> None:
    with django_for(folder):
        from voting_site.command.mailing_commands import order_mailing

        order_mailing(kind, **options)


@main.command()
@mailing_options
def invite(**options: Any) -> None:
    """Send their voter ID to the voters who have not been invited yet."""
    _order_mailing("invitation", **options)


@main.command()
@mailing_options
@click.option(
    "--all", "to_everybody", is_flag=True, help="Write to everybody, so that mail logs reveal nothing."
)
@click.option("--resumed", is_flag=True, help="Instead, tell everybody that a suspended vote has resumed.")
@click.option("--extended", is_flag=True, help="Instead, tell everybody that the vote has been extended.")
def remind(resumed: bool, extended: bool, **options: Any) -> None:
    """Remind those who have not voted, without showing who they are."""
    kinds = [kind for kind, is_asked in (("resumption", resumed), ("extension", extended)) if is_asked]
    for kind in kinds or ["reminder"]:
        _order_mailing(kind, **options)


@main.command()
@mailing_options
def announce(**options: Any) -> None:
    """Tell all voters of the results, once they are public."""
    _order_mailing("results", **options)


@main.command()
@folder_argument
@click.argument("pdf", type=click.Path(dir_okay=False, path_type=Path))
@click.option(
    "--all", "everybody", is_flag=True, help="Also for voters who have an email address or a mobile."
)
@vote_option
def letters(folder: Path, pdf: Path, everybody: bool, vote: str) -> None:
    """Write a secret PDF with a letter for each voter whom no message can reach."""
    with django_for(folder):
        from voting_site.command.mailing_commands import write_letters

        write_letters(pdf, vote=vote, everybody=everybody)


@main.command()
@folder_argument
@vote_option
def publish_results(folder: Path, vote: str) -> None:
    """After the count, verify the record and offer it and the minutes for download."""
    manage(folder, "publish_results", vote=vote)


@main.command()
@folder_argument
@click.confirmation_option(prompt="Delete every voter's account, and the office's history?")
@vote_option
def forget_voters(folder: Path, vote: str) -> None:
    """Delete all that the site knows about the voters of a vote."""
    manage(folder, "forget_voters", vote=vote)


@main.command()
@folder_argument
@click.argument("file", type=click.Path(dir_okay=False, path_type=Path))
def backup(folder: Path, file: Path) -> None:
    """Write the site in FOLDER into one encrypted FILE. Voting goes on meanwhile."""
    with django_for(folder):
        from voting_site.command.backup_commands import write_backup

        write_backup(folder, file)


@main.command()
@folder_argument
def backup_key(folder: Path) -> None:
    """Print the key that opens the site's backups. Keep it in your password manager."""
    from voting_site.command.backup_commands import print_key

    with as_click_errors():
        print_key(folder)


@main.command()
@click.argument("file", type=existing_file)
@folder_argument
@click.option(
    "--spare", type=click.Path(exists=True, file_okay=False, path_type=Path),
    help="The recovery folder, if it has moved, or else the old site's folder.",
)  # fmt: skip
@click.option(
    "--dry-run", is_flag=True, help="Only test the backup and your key; FOLDER may be the running site."
)
@click.option(
    "--assume-latest", metavar="ELECTION", multiple=True,
    help="Continue this election's count without the recovery folder. Only if nobody has a longer log than the backup.",
)  # fmt: skip
@click.option(
    "--accept-loss", is_flag=True, help="Restore although the old site's folder holds more ballots."
)
@shared_option
def restore(
    file: Path,
    folder: Path,
    spare: Path | None,
    dry_run: bool,
    assume_latest: tuple[str, ...],
    accept_loss: bool,
    postgresql: str,
) -> None:
    """Restore the backup FILE into an empty FOLDER. Switch the old machine off first.

    Asks for the backup key, or reads it from standard input. If it is interrupted, repeat it.
    Exits with 1 if a vote under way cannot continue. If the old site's folder survives, serve it instead.
    """
    from voting_site.command.backup_commands import RestoreOptions, restore_site, try_backup

    with as_click_errors():
        run = try_backup if dry_run else restore_site
        options = RestoreOptions(spare and spare.absolute(), postgresql, assume_latest, accept_loss)
        run(file, folder.absolute(), partial(django_for, restoring=True), options)


@main.command()
@folder_argument
@click.argument("file", type=click.Path(dir_okay=False, path_type=Path))
def share(folder: Path, file: Path) -> None:
    """Write the secret FILE with which a standby joins the site in FOLDER."""
    from voting_site.command.sharing.joining import write_join_file

    with as_click_errors():
        write_join_file(folder, file)
    join = shlex.join(["evote-site", "serve", str(folder), "--join", file.name])
    click.echo(
        translated(
            "Wrote {file}, which holds the site's keys. Copy it to the other server over SSH, and run there:",
            file=file,
        )
    )
    click.echo(f"\n  {join}\n\n" + translated("Then delete both copies."))


@main.command()
@folder_argument
@click.argument("server")
def forget_server(folder: Path, server: str) -> None:
    """Stop the warnings about a SERVER whose disk you have destroyed. `check` prints its id."""
    from voting_site.command.sharing import creation, readiness

    with as_click_errors():
        readiness.forget_server(creation.require_shared_site(folder), server)
    click.echo(translated("The server {server} is no longer listed.", server=server))


@main.command()
@click.argument("address")
@click.argument("election_id", metavar="ELECTION_ID...", nargs=-1, required=True)
@click.option(
    "--session",
    is_flag=True,
    help="Ask for a voter's session cookie, to check which scripts their ballot pages load.",
)
def compare(address: str, election_id: tuple[str, ...], session: bool) -> None:
    """Compare the program files of the site at ADDRESS with the published ones.

    A site that passes can still read or change votes through its pages. A site that uses the class Elections
    cannot be checked.

    Exits with 0 if the files match, 1 if they do not, and 3 if they could not be compared.
    """
    from voting_site import deployed_software_check

    deployed_software_check.main(address, "".join(election_id), "-" if session else "")
