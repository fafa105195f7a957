# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote host`: puts a folder's election into a site's database, and prints the trustees' links.

Spec: BBD-24
"""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING, Final, LiteralString

import click

from evote._core.manifest.draft import Draft
from evote._core.manifest.validation import undrawn
from evote.cli.hosted.address import Place, UrlParameter, VoteUrl, place_argument
from evote.cli.hosted.site import is_configured, opened_site, opened_vote
from evote.cli.terminal.i18n import Refusal, escape_controls, translated, usage_error
from evote.cli.terminal.options import verify_is_election
from evote.cli.terminal.prompts import confirm, show_command, tell
from evote.errors import StateError
from evote.office.organiser_api import Office
from evote.phrases import Phrase
from evote.storage.election.hosting_note import HostingNote, read_hosting_note
from evote.storage.election.unsealed_key_record_reader import is_key_dealt

if TYPE_CHECKING:
    from evote.web.elections.database.votes import DatabaseVotes
    from evote.web.elections.vote import Vote

_IDS_SHOWN: Final = 3
_OUTCOMES: Final = {
    "created": Phrase("The vote is in the database. Its page is {url}"),
    "replaced": Phrase(
        "The vote at {url} was replaced. The links are new: the former ones no longer work, and whatever trustees did "
        "through them must be done again."
    ),
    "restarted": Phrase(
        "The vote at {url} starts again, with new links. Any ballots that were cast before are lost."
    ),
    "sealed": Phrase(
        "The vote at {url} is sealed, so nothing was changed. To change it before it opens, add --reason. To replace a "
        "trustee's link, add: --link TRUSTEE"
    ),
    "resealed": Phrase(
        "The vote at {url} was changed, and will have a new election id. Any trustees sign it again, through the links "
        "that they have."
    ),
    "renamed": Phrase(
        "The vote at {url} has this folder's names of voters. Nothing else differs, so its seal stays."
    ),
}


@click.command()
@place_argument
@click.argument("url", type=UrlParameter(), required=False)
@click.option("--link", "trustee", metavar="TRUSTEE", help="Only replace this trustee's link.")
@click.option("--reason", default="", help="Why a sealed vote is changed before it opens. It is published.")
@click.option(
    "--again", is_flag=True, help="Start again a vote that the database has lost, without its ballots."
)
@click.option(
    "--no-backups",
    is_flag=True,
    help="Accept a real vote in an SQLite file, which nobody backs up unless you do.",
)
def host(
    directory: Place, url: VoteUrl | None, trustee: str | None, reason: str, *, again: bool, no_backups: bool
) -> None:
    """Put the election of DIR into the database of your own site, and print each trustee's link.

    URL is the address of the vote's page: the url that the site gives to Elections, then a name of your choice. Leave
    it out after evote setup --host. Set EVOTE_DATABASE and EVOTE_KEY as on the site. You need evote[web], and the
    database's driver.

    If the folder has a tested key, the trustees sign the seal through their links. If it has no key, they first make
    one there. Until the seal is in force, running this again replaces the vote and all links. From then until the
    opening, --reason gives the vote the folder's changes, under the same key and links.

    The site's authenticate must return each voter's id on the roll, and not the site's own primary key.

    Example: evote host election https://example.org/votes/doctors
    """
    if isinstance(directory, VoteUrl):
        if url or trustee is None:
            raise usage_error("Give the election's folder first. Only --link does without it.")
        url = directory
    elif url is None:
        verify_is_election(directory)
        if not (note := read_hosting_note(directory)):
            raise usage_error("Add the vote's URL, such as https://example.org/votes/NAME.")
        url = VoteUrl.parse(note.url)
    if trustee is not None:
        if again:
            raise usage_error("Give either --link or --again.")
        _replace_link(url, trustee)
    elif isinstance(directory, Path):
        host_and_show_links(directory, url, again=again, backups=not no_backups, reason=reason)


def host_and_show_links(
    directory: Path, url: VoteUrl, *, again: bool = False, backups: bool = True, reason: str = ""
) -> None:
    """Host a folder. Only the links go to standard output, so that a script can mail them."""
    verify_is_election(directory)
    office = Office.open(directory)
    _verify_lists_drawn(directory, office.draft)
    if (note := read_hosting_note(directory)) and note.url != str(url):
        _note("This folder was meant for another address, so check the URL: {url}", url=note.url)
    with opened_site(url, backups=backups) as votes:
        from evote.web.elections.database.hosting import host_folder, is_foreign_key

        _verify_site(votes, url)
        if (stage := votes.stage(url.name)) and stage.rows.entry.mode == "REAL":  # that was accepted before
            votes.settings = replace(votes.settings, backups=False)
        try:
            outcome = host_folder(votes, url.name, office, again=again, reason=reason)
        except StateError as error:
            if error.check != "BAK-43":
                raise
            raise Refusal(  # the library's sentence names an argument of `Elections`
                "A lost disk would lose this real vote, since nobody backs up an SQLite file unasked. Use PostgreSQL "
                "or MariaDB. Or back the file up yourself, and say so with: evote host {directory} {url} --no-backups",
                directory=directory,
                url=url,
            ) from None
        vote = votes.vote(url.name)
        _note(_OUTCOMES[outcome].filled(url=vote.url))
        if outcome in ("sealed", "resealed", "renamed"):
            return
        if is_foreign_key(votes, url.name):
            _note(
                "EVOTE_KEY opens no other vote of this database. If it is not the site's, correct it, and host again "
                "with --again."
            )
        status = vote.status()
        for person in status.participants:
            _print_link(vote, person.id)
    if not status.server_held:
        _note(
            Phrase(
                "Send each trustee their own link, and to nobody else. With it and their share, they sign the seal."
            )
            if status.has_key
            else Phrase(
                "Send each trustee their own link, and to nobody else. With it, they make the key together."
            )
        )
    _note(
        "The site's authenticate must return each voter's id on the roll, such as {ids}. If it returns the site's own "
        "primary key, voters get other people's ballots.",
        ids=", ".join(voter.id for voter in office.voters()[:_IDS_SHOWN]),
    )
    _note("Keep votes.run() running on the site. Follow the vote with: evote status {url}", url=url)


def offer_hosting(directory: Path, note: HostingNote) -> None:
    """End the guided ceremony of a folder that is meant for a database."""
    tell(
        "Done: the key is tested. The trustees will sign the seal through their links to {url}", url=note.url
    )
    if is_configured() and not note.is_hosted:
        tell("Hosting prints each trustee's secret link, so turn the projector off first.")
        if confirm(Phrase("Host the election now?")):
            host_and_show_links(directory, VoteUrl.parse(note.url))
            return
    tell("Next, where EVOTE_DATABASE and EVOTE_KEY are set as on the site:")
    show_command("evote host {directory}", directory=directory)


def advise_hosting_without_key(directory: Path) -> None:
    """Name the other way on, if a folder is meant for a database and has no key yet."""
    if read_hosting_note(directory) and not is_key_dealt(directory):
        tell("Or, to have the trustees make the key through their links:")
        show_command("evote host {directory}", directory=directory)


def _verify_site(votes: DatabaseVotes, url: VoteUrl) -> None:
    """Links are made from the typed URL, so a mistake in it would replace them with dead ones."""
    votes.scheduler.set_clock()
    sites = sorted({beat.url for beat in votes.scheduler.heartbeat.running()})
    if sites and votes.settings.url not in sites:
        raise Refusal(
            "This database's scheduler serves {site}, so the vote's URL is {site}/{name}. Nothing was changed.",
            site=sites[0],
            name=url.name,
        )


def _replace_link(url: VoteUrl, trustee: str) -> None:
    with opened_site(url) as votes:
        _verify_site(votes, url)
    with opened_vote(url) as vote:
        _print_link(vote, trustee)
    _note("The former link of {trustee} no longer works.", trustee=trustee)


def _print_link(vote: Vote, trustee: str) -> None:
    click.echo(f"{trustee} {vote.url}trustee/#{vote.issue_token(trustee)}")


def _note(text: LiteralString | Phrase, **values: object) -> None:
    click.echo(escape_controls(translated(text, **values)), err=True)


def _verify_lists_drawn(directory: Path, draft: Draft) -> None:
    """Name the command for lots, which nobody has met who skips the ceremony."""
    if questions := undrawn(draft):
        contest, question = max(questions.items(), key=lambda named: len(named[1].options))
        raise StateError(
            "The order of the lists has not been drawn by lot in: {contests}. Draw it, and record it in that order, "
            "with --same-order if it holds for all: evote draw by-hand {directory} --contest {contest} --order {ids} "
            "--witness NAME",
            contests=", ".join(questions),
            directory=directory,
            contest=contest,
            ids=",".join(option.id for option in question.options),
            check="MAN-14",
        )
