# SPDX-License-Identifier: GPL-3.0-or-later
"""`Elections`: any number of votes inside another site, with the voter's pages, the trustees' page and a scheduler."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from datetime import date, tzinfo
from pathlib import Path
from typing import Any, Literal, NoReturn
from wsgiref.types import WSGIApplication

from starlette.types import ASGIApp, Receive, Scope, Send

from evote._core.manifest.draft import Draft
from evote._internal.clock import Clock, system_clock
from evote.ballot.receipt_qr_code import base_url
from evote.errors import ParameterError, StateError
from evote.languages import display_zone, zone_by_name
from evote.office.box.service import BallotBox
from evote.office.documents.record_reader import ContestResult, read_contest_result
from evote.office.remote.host_key import HostKey
from evote.office.remote.status import ExchangeStatus
from evote.storage.election.restore_marker import RestoreOutcome
from evote.storage.folder_or_address import checked_path, is_address
from evote.web._hosting.backup.key import checked_key
from evote.web._hosting.installation import load_installation
from evote.web._hosting.notifications import Notification
from evote.web._hosting.screens.theme_colour_contrast import DEFAULT
from evote.web._hosting.trial_hosts import is_localhost
from evote.web.elections import adapters
from evote.web.elections.callbacks import synchronous, verify_callback
from evote.web.elections.database.rehearsal import review_creation
from evote.web.elections.database.votes import DatabaseVotes
from evote.web.elections.database_urls import checked_databases
from evote.web.elections.folder_votes import FolderVotes
from evote.web.elections.look import Look, Theme
from evote.web.elections.organiser.access import Organisers
from evote.web.elections.review import Review
from evote.web.elections.router import Router
from evote.web.elections.settings import Settings, checked_folder
from evote.web.elections.setup.arguments import (
    checked_attachments,
    checked_draft,
    checked_roll,
    verify_name,
    verify_own_origin,
)
from evote.web.elections.site_settings import (
    SiteSettings,
    checked_languages,
    checked_line,
    checked_link,
    checked_logo,
    verify_backups_argument,
)
from evote.web.elections.vote import Vote
from evote.web.elections.votes import Votes, only_in_database_error


class Elections:
    """Votes inside your own site. Each has its pages at `url/NAME/`, and the sign-in stays yours.

    Mount it with `wsgi`, `asgi` or `django`, and have one more process call `run`. Making it starts and opens nothing.
    Any number of servers may share a database, and need no disk. evote never joins your own transactions.

    No callback is awaited: one that returns a coroutine has failed. Under `run`, one that blocks delays that vote's
    messages only, and `check` reports it. In a database, it counts as failed after two minutes.

    These paths below `url/NAME/` are kept from release to release; any other, the markup and the styles may change:

    - the page itself, for members on the roll: the hours, their own and proxy ballots, and then a link to the result;
    - `v1/`: the web API, in which nobody counts as a member of the election committee (WEB-5);
    - `r` and `proof/`, for anybody: the page that checks a receipt;
    - `results/` and `published/`, for anybody: the result, the minutes and the record, once that has verified;
    - `trustee/`, for holders of a token: the trustees' page and API.

    So are `url/_organiser/NAME/`, for those whom `may_organise` admits; `url/_organiser/`, which lists their votes; and
    `url/_static/client/index.js`, the JavaScript client of this release, for a voting page of your own.

    Any election that is put into a folder's subfolder `elections` is served, such as a second round or a restored one.

    The cookies `evote_language` and `text` hold the language and the text size. `evote_visit` is random, and expires
    ten minutes after a member's last page. Signing out of your site erases none of them.

    Args:
        folder: Where the votes are kept. Give a database's address, such as `postgresql://user:password@host/name`,
            `mariadb://…` or `sqlite:////srv/votes.db`, with the options of `SqlBoard`. Or give a folder on one
            machine's lasting disk, which keeps voters and ballots in two databases, and has evote's own backups.
        url: The public address at which it is mounted, such as `https://club.example.org/votes`. A real vote needs
            `https`, except on localhost. Give every process the same, since receipts and links are made from it, and a
            real vote in a database belongs to the one under which it was sealed.
        sign_in: Where a visitor who is not signed in is sent. `{next}` stands for the path to come back to.
        home: The address of the link back to your site.
        site_name: Your site's name, as plain text, at the top of every page; by default the host name of `url`.
        logo: The path of a picture on the same host as `url`, such as `/static/logo.svg`. It gets 88 by 40 pixels,
            in the header. Another host is refused, since it would see the voters arrive.
        contact: Whom voters ask for help: an email address, or any short text.
        languages: The codes of the languages that voters may choose; by default all seven. The first is for a
            browser that asks for none of them.
        accent: The colour of links and buttons. One that is too pale to read is darkened, and a warning is logged.
        look: Your other colours, your font, and your links in the header and footer.
        zone: The time zone in which hours are shown, as an IANA name or a `ZoneInfo`; by default `EVOTE_ZONE`, or
            else Paris.
        on_change: Called by `tick` and `run` with a vote's name and present status, when its stage, act, awaited
            trustees or kinds of alert differ from the last report. It may skip a stage, and is called again if it
            raises or the process dies. In stage `ended`, `results` is ready. If the status cannot be read, it gets
            the last reported stage with an alert.
        notify: Called by `tick` and `run` with each `Notification` that your site should pass on to the organiser,
            the trustees or the voters. If it raises, that one is offered again, after a delay that doubles from 30
            seconds to an hour, and the others do not wait.
            With it, voters can ask for their proof of voting by email, so give it to the web workers too.
        language_of: Given one of a notification's `accounts`, returns that voter's or trustee's language, such as
            `fr` or `fr-CA`. For None, an exception, or a language that is not offered, they get the first one.
        key: The site's secret; by default `EVOTE_KEY`. Make it with `openssl rand -hex 32`, and keep it out of the
            votes' backups. **Without it, no vote in a database can go on.** A folder needs it only for a real vote with
            a server-held key, except on localhost, and cannot count or restore that vote without it. To replace it,
            give every process `OLD,NEW`, then `NEW,OLD`, and once the scheduler has logged that the others are no
            longer needed, `NEW`.
        databases: With a folder, the URLs of the register and the box in PostgreSQL, for new and restored votes; by
            default each vote has two SQLite files. The scheduler passes a new password on to the votes that use them.
        backup_to: With a folder, an existing one on another disk, in which the scheduler keeps encrypted backups.
        backup_key: Their key, which `backup_to` needs. Make it once with `openssl rand -hex 32`, and keep a copy
            away from this machine.
        spare: An existing folder for the keys that backups must not hold, without which an open vote cannot be
            restored. It must outlive this machine, lie apart from the backups, and never be backed up itself.
        backups: False accepts that a lost disk loses the votes. Otherwise, except on localhost, a real vote
            needs a database server, or a folder with `backup_to` and `spare` or with a standby.
        clock: For tests: returns the time in POSIX seconds, in place of the machine's or the database's.

    Raises:
        ParameterError: An argument is not of the form described.
    """

    def __init__(
        self,
        folder: Path | str,
        *,
        url: str,
        sign_in: str,
        home: str = "/",
        site_name: str = "",
        logo: str = "",
        contact: str = "",
        languages: Sequence[str] | None = None,
        accent: str = DEFAULT,
        look: Look | None = None,
        zone: str | tzinfo = "",
        on_change: Callable[[str, ExchangeStatus], object] | None = None,
        notify: Callable[[Notification], object] | None = None,
        language_of: Callable[[str], str | None] | None = None,
        key: str | None = None,
        databases: tuple[str, str] | None = None,
        backup_to: Path | str | None = None,
        backup_key: str | None = None,
        spare: Path | str | None = None,
        backups: bool = True,
        clock: Clock = system_clock,
    ) -> None:
        if not (isinstance(url, str) and url.startswith(("https://", "http://"))):
            raise ParameterError("url must be a whole address, such as https://club.example.org/votes.")
        if not folder:  # as from a variable that is not set
            raise ParameterError("Give a database's address, or a folder.", argument="folder")
        verify_callback("notify", notify)
        verify_callback("on_change", on_change)
        verify_callback("language_of", language_of)
        verify_backups_argument(backups, has_backup_to=backup_to is not None)
        site = SiteSettings(
            url=base_url(url),
            sign_in=checked_link("sign_in", sign_in),
            home=checked_link("home", home),
            site_name=checked_line("site_name", site_name, may_be_empty=True),
            logo=checked_logo(logo),
            contact=str(contact),
            languages=checked_languages(languages),
            theme=Theme(look, accent),
            zone=zone_by_name(zone) if zone else display_zone(),
            clock=clock,
            key=HostKey.of(key, is_optional=is_localhost(url)),
            backups=backups,
            notify=synchronous("notify", notify) if notify else None,
            on_change=synchronous("on_change", on_change) if on_change else None,
            language_of=synchronous("language_of", language_of) if language_of else None,
            is_trial=is_localhost(url),
        )
        load_installation()
        if isinstance(folder, str) and is_address(folder):
            of_folder = {
                "databases": databases,
                "backup_to": backup_to,
                "backup_key": backup_key,
                "spare": spare,
            }
            self._use(_in_database(folder, site, of_folder))
            return
        settings = Settings(
            **vars(site),
            folder=checked_path(folder).absolute(),
            databases=checked_databases(databases),
            backup_to=checked_folder("backup_to", backup_to),
            backup_key=None if backup_to is None and backup_key is None else checked_key(backup_key),
            spare=checked_folder("spare", spare),
        )
        self._use(FolderVotes(settings))

    def _use(self, votes: Votes) -> None:
        """Keep the votes there from now on. `Sandbox` calls it too."""
        self._router = Router(votes)
        self._votes = votes

    def _in_folder(self, member: str) -> FolderVotes:
        if not isinstance(self._votes, FolderVotes):
            raise StateError("{member} is only for votes in a folder, and not in a database.", member=member)
        return self._votes

    async def _route(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Look the router up for each request, so that what is already mounted follows `_use`."""
        await self._router(scope, receive, send)

    # The votes

    def create(
        self,
        name: str,
        draft: Draft,
        *,
        voters: Mapping[Any, str] | Iterable[Mapping[str, object]] | None = None,
        attachments: Mapping[str, bytes] | None = None,
        prepare: Callable[[Vote], object] | None = None,
    ) -> Vote:
        """Create a vote, which the scheduler then seals, opens, closes and counts.

        It is atomic: after a failure or a kill, either the whole vote exists or its name is free.

        Args:
            name: 1 to 64 small letters, digits, hyphens and underscores, beginning with a letter or digit.
            draft: As from `real_draft`. Unless the server holds the key, it needs three to nine trustees (DKG-1).
                An `Office.draft` does not bring the questions that its imports have left open: answer those of
                `Office.review` first, or import the candidates in `prepare`.
            voters: Names by id, or rows with `voter_id`, `name`, and perhaps `weight` and `contests`. An id is what
                `authenticate` returns. Nobody can be added once the vote is open. In a folder, a vote without
                `voters` stays a draft until `Vote.change` gives it some.
            attachments: The manifestos and texts that the draft names, as `Office.attachments` returns them.
            prepare: Called with the vote before it is submitted, to draw lots or allow proxies. The object that it
                gets, with its `office`, is valid only during that call.

        Raises:
            ParameterError: A value is refused. The error's `argument` names it, and is `closes` for a past closing.
            StateError: The name is taken, or the vote lacks `key`, backups or an `https` address.
            CouldNotCheck: The disk or a database has failed.
        """
        votes = (
            self._votes
        )  # once, so that a `Sandbox` that ends meanwhile leaves no toy key among real votes
        verify_name(name)
        draft = checked_draft(votes.settings, draft)
        verify_own_origin(votes, name, draft)
        roll = None if voters is None else checked_roll(voters, draft)
        votes.create(name, draft, roll, checked_attachments(attachments, draft), prepare)
        return votes.vote(name)

    def review(
        self,
        name: str,
        draft: Draft,
        *,
        voters: Mapping[Any, str] | Iterable[Mapping[str, object]] | None = None,
        attachments: Mapping[str, bytes] | None = None,
        prepare: Callable[[Vote], object] | None = None,
        language: str = "",
    ) -> Review:
        """Return what `create` would refuse, and likely mistakes, each with its field. Nothing is stored or logged.

        It takes about as long as `create`, and calls `prepare` too. The texts are in `language`, `en` or `fr`; by
        default in the first of `languages`.

        Raises:
            StateError: The votes are in a folder.
            CouldNotCheck: The database has failed.
        """
        if not isinstance(votes := self._votes, DatabaseVotes):
            raise only_in_database_error("review")
        language = language or votes.settings.language
        return review_creation(votes, name, draft, voters, attachments, prepare, language)

    def __getitem__(self, name: str) -> Vote:
        """Return a vote; raise `KeyError` if there is no such vote."""
        if name not in self:
            raise KeyError(name)
        return self._votes.vote(name)

    def __contains__(self, name: object) -> bool:
        """Tell whether there is a vote of this name."""
        return self._votes.has(name)

    def __iter__(self) -> Iterator[str]:
        """Yield the names of all votes, sorted."""
        return iter(self._votes.names())

    def box(self, name: str) -> BallotBox:
        """Return a vote's ballot box in a folder, to see who has voted or to cast in a test. Neither keep nor close it.

        Raises:
            KeyError: There is no such vote.
            TooEarly: It is not sealed yet.
        """
        return self._in_folder("box").box(name)

    def results(self, name: str) -> dict[str, ContestResult | None]:
        """Return a vote's verified results by contest id; None for a contest whose result is withheld.

        Raises:
            KeyError: There is no such vote.
            TooEarly: It is not counted and verified yet.
            StateError: It was cancelled or abandoned.
        """
        served = self._votes.counted(name)
        found = (read_contest_result(served.record, served.public, one) for one in served.manifest.contests)
        return {result.contest.id: None if result.is_withheld else result for result in found}

    def delete(self, name: str) -> None:
        """Remove a vote, and free its name. A real one that is damaged or keyless goes 15 days after its closing time.

        From a folder, its spare, its stores and its backups go too. Stores that it shares with another vote, as a copy
        of its folder does, are kept. If the vote was restored elsewhere, only its folder here is removed.

        Raises:
            KeyError: There is no such vote.
            StateError: It is a real vote that was opened, and `close_file` has not purged it (ARC-6); or it has a
                legal hold (ARC-5).
            CouldNotCheck: Its databases or backups cannot be reached. It is no longer served; the scheduler finishes.
                Or it may have been restored elsewhere, as when its spare folder is missing; nothing was changed.
        """
        self._votes.delete(name)

    # After a loss or a move

    def restore(
        self, name: str, *, file: Path | str | None = None, dry_run: bool = False, accept_loss: bool = False
    ) -> RestoreOutcome | Literal["open"]:
        """Restore a folder's vote from its newest sound backup, back it up again, and return what became of it.

        Switch the old machine off first. An open vote is `halted` until its `continue_vote` is called, since ballots
        may be lost. If the call is interrupted, repeat it. If the vote was already in place, the repeated call only
        tidies up, and returns its present state: `open` if it has been continued since.

        Args:
            name: The vote's.
            file: The backup to take instead: a file, or a folder that the guide of an earlier release had you write.
            dry_run: Only try the backup, in a temporary folder, as if the vote were lost. This harms nothing.
            accept_loss: Restore even if the vote's folder is still there, its tables in PostgreSQL are damaged, or
                it cannot continue. That folder and those tables are set aside, and `check` names them.

        Returns:
            - `halted`: it was open. Voters whose ballots are lost can vote again after `continue_vote`, so extend it
              first if they need time. Repeat any decision that had not taken effect.
            - `not-open`, `open`, `closed` or `ended`: nothing is left to do.
            - `draft`: repeat any change since the backup, and call `Vote.submit`.
            - `cancel-only` or `read-only`, only with `accept_loss`: the spare folder is lost, or the backup is too
              old. Hold a new vote, or restore again with `file` if they turn up.

        Raises:
            StateError: It needs `accept_loss`, no backup can be used, a newer one is better, or the vote was running
                elsewhere less than two minutes ago. Nothing was changed.
            CouldNotCheck: The spare folder, a disk or a database cannot be reached, or the server holds the vote's key
                and `EVOTE_KEY` is not the old machine's.
        """
        return self._in_folder("restore").restore(name, file, dry_run=dry_run, accept_loss=accept_loss)

    def switch_databases(self) -> None:
        """Have every vote in PostgreSQL use `databases`, to which you have moved the register and the box.

        Stop the workers and the scheduler before you copy the databases, and start them after this call.

        Raises:
            StateError: A vote is missing there, out of date or damaged. No vote was switched.
            CouldNotCheck: They cannot be reached; call this again later.
        """
        self._in_folder("switch_databases").switch_databases()

    # Serving

    def wsgi(
        self,
        app: WSGIApplication,
        *,
        authenticate: Callable[[dict[str, Any]], str | None],
        may_organise: Callable[[dict[str, Any], str], bool] | None = None,
    ) -> WSGIApplication:
        """Wrap a WSGI application, such as Flask's `wsgi_app`, so that the votes answer below `url`.

        Args:
            app: It answers every other request.
            authenticate: Given the WSGI environ, returns the signed-in member's id on the roll, or None. It is called
                for personal pages and requests only. Return it only after the whole sign-in. An id must never
                change or pass to somebody else. Where your site makes the roll, use the account's primary key. For
                `evote host`, it is the commissioner's number: with a primary key, user 1234 would get employee 1234's
                ballot.
            may_organise: Given the environ and a vote's name, returns whether the visitor may run that vote. With it,
                votes in a database have the organiser's pages, at `url/_organiser/`. These show the turnout while the
                vote is open, and afterwards who has voted, so admit only those who act for the election committee.
        """
        organisers = self._organisers(may_organise)
        return adapters.wsgi_app(self._route, self._votes.settings.path, app, authenticate, organisers)

    def asgi(
        self,
        *,
        authenticate: Callable[[Any], object],
        may_organise: Callable[[Any, str], object] | None = None,
    ) -> ASGIApp:
        """Return an ASGI application to mount at the path of `url`: `app.mount("/votes", votes.asgi(…))`.

        Args:
            authenticate: As for `wsgi`, given Starlette's request. It may be a coroutine function.
            may_organise: Likewise.
        """
        organisers = self._organisers(may_organise)
        return adapters.asgi_app(self._route, self._votes.settings.path, authenticate, organisers)

    def django(
        self,
        *,
        authenticate: Callable[[Any], str | None],
        may_organise: Callable[[Any, str], bool] | None = None,
    ) -> Any:
        """Return the votes for Django's URL configuration: `path("votes/", votes.django(…))`.

        Put it before any route that takes everything. It is a view, so your middleware runs. It is exempt only
        from Django's CSRF and login checks, and has its own.

        Args:
            authenticate: As for `wsgi`, given Django's request.
            may_organise: Likewise.
        """
        organisers = self._organisers(may_organise)
        return adapters.django_urls(self._route, self._votes.settings.path, authenticate, organisers)

    def _organisers(self, may_organise: Callable[[Any, str], object] | None) -> Organisers | None:
        return Organisers(may_organise, lambda: self._votes) if may_organise else None

    # The scheduler

    def check(self) -> list[str]:
        """Return a sentence for each thing that is wrong now; none if all is well. Call it from your monitoring.

        That is a database or disk that fails, a vote that no key opens, the votes' alerts, a tie, a job or `notify`
        that fails or hangs, a scheduler that lacks the key or has been silent for five minutes, and backups that are
        missing or should be gone. Any process may call it, and it waits at most 20 seconds for a database.

        For votes in a database, it also counts visitors who were refused for an id that differs from one on the roll
        only in case, leading zeros or spaces, until one of them gets in, the roll's ids change, or the voting ends.
        And, except on localhost, it tells if a vote needs its pages and no request has ever reached `url`.

        The sentences are in the first of the `languages` and may name files and servers, so do not publish them.
        """
        return self._votes.check()

    def note_backups_erased(self, *, before: date | str) -> None:
        """Say that the database's backups from before a day are gone, so that `check` stops reminding of them.

        Args:
            before: A date, or a text such as `2027-03-01`, in `zone`. It cannot be later than today.
        """
        if not isinstance(self._votes, DatabaseVotes):
            raise StateError("In a folder, close_file erases the backups itself.")
        self._votes.note_backups_erased(before)

    def tick(self) -> None:
        """Do what is due in every vote, one after another in this thread, and return.

        That is: opening key meetings, sealing, opening, publishing ballots, closing, counting, writing the result
        files, and calling `notify` and `on_change`. A failure is logged to `evote.web`, told to the organiser, and
        tried again by the next call. Web workers take none of these steps. Unlike `run`, this cannot report a step that
        hangs, and puts no time limit on an integrity check.

        Call it every minute, even if the previous call has not ended. Otherwise a long step, such as a large count, can
        give the other real votes the alert `gap`.
        """
        self._votes.tick()

    def run(self) -> NoReturn:
        """Do the same every two seconds, for ever. Each job has its own thread, so no vote or callback delays another.

        Several processes may call it at once, and any of them may be killed at any moment.
        """
        self._votes.run()


def _in_database(address: str, settings: SiteSettings, of_folder: Mapping[str, object]) -> DatabaseVotes:
    for argument, value in of_folder.items():
        if value is not None:
            raise ParameterError(
                "{argument} is only for votes in a folder. Leave it out, and back up the database itself.",
                argument=argument,
            )
    return DatabaseVotes(address, settings)
