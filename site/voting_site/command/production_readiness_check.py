# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks of `evote-site check`: what a site still lacks for a real election. Import it after Django is set up."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import closing, suppress

import click
from django.conf import settings
from django.contrib.auth.models import User
from django.core.exceptions import ValidationError
from django.core.mail import EmailMessage
from django.utils.translation import override

from evote import Office, RecordFolder
from evote.cli.terminal.i18n import language_in_use, translated
from evote.office.box.stores.postgresql_probe import ProbeReport, probe_own_databases, probe_shared_databases
from evote.software import software
from evote.storage.tables.people.email_addresses import mail_address
from evote.web._hosting.host_key_checks import clear_code_warnings, wrong_key_warnings
from evote.web._hosting.screens.time_formatting import duration
from evote.web._hosting.served_election import ELECTION_FAILURES
from voting_site import site_settings
from voting_site.accounts.models import active_accounts, voters_with_accounts
from voting_site.command.backup_readiness_check import backup_advice, backup_problems
from voting_site.command.provider_readiness_check import provider_advice, provider_problems
from voting_site.command.sharing.readiness import server_advice, server_problems
from voting_site.desk.election_folders import list_elections
from voting_site.elections.key_notice import key_notice_of
from voting_site.elections.registry import SiteElection
from voting_site.mailings import reach
from voting_site.management.terminal_progress import showing_progress
from voting_site.management.vote_option import chosen_vote
from voting_site.office.site_settings_forms import MAX_ORGANISER_LENGTH
from voting_site.officer_permissions import BUREAU, has_permission
from voting_site.outbox import status as outbox
from voting_site.outbox.channels import interval, limits_of
from voting_site.outbox.mail import MailConnection, prints_mail
from voting_site.outbox.models import EMAIL, new_reference
from voting_site.pages.custom_pages import TITLES, page_text
from voting_site.providers.outcomes import DeliveryError
from voting_site.providers.texts import TextConnection
from voting_site.sign_in.openid_check import certificate_advice, openid_problems
from voting_site.sign_in.openid_matching import unmatched_accounts
from voting_site.support import support_for
from voting_site.unfinished_work import unfinished_notice, unfinished_work
from voting_site.votes import Vote, all_votes, current_vote, using_vote

MAX_EMBLEM_BYTES = 15_000  # bytes; with more, a first visit weighs over 80 kB


def report(email: str = "", phone: str = "", vote: str = "") -> bool:
    """Print what the site still lacks for a real election, and return True if it lacks nothing.

    A test message is sent to `email` and to `phone`, if they are given. `vote` names the only vote to check.
    A supported choice is never a lack: its risks are printed afterwards, as advice.
    """
    online = [chosen_vote(vote)] if vote else [one for one in all_votes() if not one.rehearsal]
    votes = [one for one in online if not _has_ended(one)]
    probe = _probe_postgresql(votes)
    with showing_progress(translated("Comparing the accounts with the roll")):
        vote_problems = [sentence for one in votes for sentence in _vote_problems(one)]
    missing = [
        *_unfinished_problems(online),
        *vote_problems,
        *_setting_problems(),
        *_host_key_problems(votes),
        *backup_problems(),
        *probe.problems,
        *(server_problems(settings.SHARED) if settings.SHARED else ()),
        *openid_problems(),
        *_appearance_problems(votes),
        *_outbox_problems(votes),
        *_messaging_problems(email, phone),
    ]
    click.echo(translated("Before a real election:") if missing else translated("Nothing is missing."))
    for sentence in missing:
        click.echo(f"- {sentence}")
    if vote and not votes:
        click.echo(translated("The vote at {path} has ended, and was not checked.", path=online[0].path))
    for sentence in (
        *_key_notices(online, with_desk=not vote),
        *(
            sentence
            for one in votes
            for sentence in (*_volume(one), *_bureau_advice(one), *_matching_advice(one))
        ),
        *backup_advice(),
        *probe.advice,
        *(server_advice(settings.SHARED) if settings.SHARED else ()),
        *certificate_advice(),
        *provider_advice(),
        *_alert_advice(),
    ):
        click.echo(sentence)
    if not email:
        click.echo(
            translated(
                "Email goes through {server}. Try it with: evote-site check FOLDER --email ADDRESS",
                server=_mail_server(),
            )
        )
    return not missing


def _key_notices(votes: list[Vote], *, with_desk: bool) -> Iterator[str]:
    """An exposed key also matters before the sealing and after the end, when its election is no running vote."""
    folders = [folder for vote in votes for folder in vote.folders]
    if with_desk and settings.DESK:
        folders += [desk_election.folder for desk_election in list_elections()]
    with override(language_in_use()):
        for folder in dict.fromkeys(folder.resolve() for folder in folders):
            if notice := key_notice_of(folder):
                yield f"{folder}: {notice}"


def _host_key_problems(votes: list[Vote]) -> Iterator[str]:
    for folder in (folder for vote in votes for folder in vote.folders):
        with suppress(*ELECTION_FAILURES):  # `_vote_problems` reports those
            found = list(clear_code_warnings(folder, settings.HOST_KEY))
            if settings.HOST_KEY.keys:  # a shell usually lacks the service's key
                found += wrong_key_warnings(folder, settings.HOST_KEY)
            yield from (f"{folder}: {translated(problem)}" for problem in found)


def _mail_server() -> str:
    server = site_settings.current().mail
    return f"{server.host}:{server.port}"


def _has_ended(vote: Vote) -> bool:
    """Tell whether all of a vote's elections are counted, cancelled or abandoned. If unknown, they are checked."""
    try:
        elections = (SiteElection(vote, folder) for folder in vote.folders)
        return all(one.is_finished or one.is_purged or one.ending for one in elections)
    except ELECTION_FAILURES:
        return False


def _probe_postgresql(votes: list[Vote]) -> ProbeReport:
    if settings.SHARED:
        return probe_shared_databases(settings.SHARED.databases())
    service = settings.SITE_POSTGRESQL
    folders = [folder for vote in votes for folder in vote.folders]
    return probe_own_databases(folders, f"service={service}" if service else "")


def _unfinished_problems(votes: list[Vote]) -> Iterator[str]:
    """Name each import or erasure of accounts that is under way or was interrupted."""
    for vote in votes:
        if not (work := unfinished_work(vote)):
            continue
        where, count = (
            f"{vote.path}: " if vote.name else "",
            translated("{done} of {total}", done=work.done, total=work.total),
        )
        if work.kind == work.Kind.IMPORT:
            yield (
                translated(
                    "{where}The loading of accounts is unfinished ({count}), so do not open the vote. If that "
                    "command has stopped, run it again: evote-site load-accounts",
                    where=where,
                    count=count,
                )
            )
        elif work.kind == work.Kind.ERASURE and not vote.desk_id:
            yield translated(
                "{where}The erasure of accounts is unfinished ({count}). Run it again: evote-site forget-voters",
                where=where,
                count=count,
            )
        else:
            yield f"{where}{unfinished_notice(vote, language=language_in_use())}"


def _vote_problems(vote: Vote) -> list[str]:
    """Return what a vote lacks. Each sentence names the vote, unless it is the root's."""
    with using_vote(vote):
        try:
            found = [*_election_problems(), *_account_problems()]
        except ELECTION_FAILURES as error:
            if not vote.name:
                raise
            found = [translated("It cannot be read: {error}", error=error)]
    return [f"{vote.path}: {sentence}" if vote.name else sentence for sentence in found]


def _election_problems() -> Iterator[str]:
    for folder in current_vote().folders:
        election = RecordFolder(folder / "record").election()
        if election.manifest.mode == "TEST":
            yield translated("{folder} is a test election, and every page says so.", folder=folder)
        if election.software != software():
            yield translated(
                "{folder} was sealed with another version of evote than this one.", folder=folder
            )


def _account_problems() -> Iterator[str]:
    vote = current_vote()
    roll = {voter.id for folder in vote.folders for voter in Office(folder).voters()}
    if without := len(roll - voters_with_accounts()):
        yield translated(
            "Voters without an account: {without} of {total}. See: evote-site load-accounts --help",
            without=without,
            total=len(roll),
        )
    if (count := unmatched_accounts()) and count == active_accounts().count():
        yield _describe_unmatched(count)
    totals = reach.totals()
    if count := totals["needs-letter"]:
        yield translated(
            "Voters whom no message can reach, and who have no letter yet: {count}. See: evote-site "
            "letters --help",
            count=count,
        )
    if count := totals.to_fix - totals["needs-letter"]:
        yield translated(
            "Invitations that bounced or were not confirmed: {count}. See {url}help-desk/identifiers/",
            count=count,
            url=vote.url,
        )
    if 0 < (per_day := limits_of(EMAIL).per_day) < (count := reach.channel_counts().email_only) * 2:
        yield translated(
            "{count} voters get their sign-in code by email, and the mail server takes only {per_day} "
            "emails a day.",
            count=count,
            per_day=per_day,
        )
    if not vote.desk_id and _lacks_bureau_account(vote):
        yield translated("The committee has no account. See: evote-site make-officer --help")


def _matching_advice(vote: Vote) -> Iterator[str]:
    """Some voters may well be meant to sign in without the provider. If all must, that is a problem instead."""
    with using_vote(vote):
        if (count := unmatched_accounts()) and count < active_accounts().count():
            yield (f"{vote.path}: " if vote.name else "") + _describe_unmatched(count)


def _describe_unmatched(count: int) -> str:
    needs = (
        translated("an RPPS number")
        if settings.PRO_SANTE_CONNECT
        else translated("an email address of its own")
    )
    if not settings.PRO_SANTE_CONNECT and active_accounts().filter(openid_subject__gt="").exists():
        needs = translated("a value in the column openid")
    return translated(
        "Accounts that the identity provider cannot match: {count} of {total}. Each needs {needs}. "
        "See: evote-site load-accounts --help",
        count=count,
        total=active_accounts().count(),
        needs=needs,
    )


def _lacks_bureau_account(vote: Vote) -> bool:
    """Tell whether a vote has a bureau that cannot sign in. With a server-held key there is none."""
    if all(RecordFolder(one / "record").election().manifest.policy.is_server_held for one in vote.folders):
        return False
    return not any(has_permission(officer, BUREAU, vote) for officer in User.objects.filter(is_staff=True))


def _bureau_advice(vote: Vote) -> Iterator[str]:
    """On the desk, trustees act through their links and are emailed the alerts, so they can do without an account."""
    with suppress(*ELECTION_FAILURES):  # `_vote_problems` reports those
        if vote.desk_id and _lacks_bureau_account(vote):
            yield (
                translated(
                    "{path}: The committee needs an account to see its dashboard. See: evote-site make-officer --help",
                    path=vote.path,
                )
            )


def _setting_problems() -> Iterator[str]:
    if settings.WITHOUT_TLS:
        yield translated("WITHOUT_TLS is on. Browsers encrypt ballots only over TLS, or on localhost.")
    if not site_settings.current().alert_addresses:
        yield translated(
            "ALERTS_TO is empty, so nobody is emailed about the site's checks, disks and backups."
        )


def _alert_advice() -> Iterator[str]:
    if not settings.ALERTS_TO and (addresses := site_settings.current().alert_addresses):
        yield translated(
            "Alerts about disks and backups go only to {addresses}. To get them too, set ALERTS_TO.",
            addresses=", ".join(addresses),
        )


def _appearance_problems(votes: list[Vote]) -> Iterator[str]:
    if not site_settings.current().organiser:
        yield translated("ORGANISER is empty.")
    if not all(map(support_for, votes)):
        yield translated("SUPPORT_PHONE is empty. So is SUPPORT_EMAIL, so voters cannot contact anybody.")
    if settings.OPENID and not settings.OPENID_NAME:
        yield translated("OPENID_NAME is empty, so the sign-in page calls the provider by its host name.")
    if len(site_settings.current().organiser) > MAX_ORGANISER_LENGTH:
        yield translated(
            "ORGANISER is cut short on phones. Keep it within {limit} characters.", limit=MAX_ORGANISER_LENGTH
        )
    if settings.EMBLEM and (size := settings.EMBLEM.stat().st_size) > MAX_EMBLEM_BYTES:
        yield translated(
            "The emblem weighs {size} kB, which slows every first visit. Aim for 15 kB.", size=size // 1000
        )
    where = (
        translated("at /office/settings/")
        if settings.SHARED and settings.SITE_SETTINGS_FILE
        else translated("in the folder pages")
    )
    for page in TITLES:
        unfinished = {
            text.file.name
            for code, _ in settings.LANGUAGES
            if (text := page_text(page, code)).has_placeholders
        }
        if unfinished:
            files = translated(" and ").join(sorted(unfinished))
            yield translated(
                "Replace the text in square brackets in {files}, {where}.", files=files, where=where
            )


def _volume(vote: Vote) -> Iterator[str]:
    """Say how many messages a vote needs if everybody is invited and signs in once, and how long they take."""
    with using_vote(vote), override(language_in_use()):
        counts, where = reach.channel_counts(), f"{vote.path}: " if vote.name else ""
        emails, texts = 2 * counts.both + 3 * counts.email_only, counts.both + 3 * counts.text_only
        if emails or texts:
            yield translated(
                "{where}Invitations, sign-in codes and notices need {emails} emails and {texts} text messages.",
                where=where,
                emails=emails,
                texts=texts,
            )
        if counts.single:
            yield translated(
                "{where}Voters who get their voter ID and their sign-in code by one channel: {single}.",
                where=where,
                single=counts.single,
            )
        if emails and (seconds := interval(limits_of(EMAIL))):
            inviting = duration(outbox.minutes_for(counts.both + counts.email_only))
            yield translated(
                "{where}Emailing the invitations takes {inviting}, and {codes:.0f} codes take an hour.",
                where=where,
                inviting=inviting,
                codes=3600 / seconds,
            )


def _outbox_problems(votes: list[Vote]) -> list[str]:
    """Return why messages do not leave. The outbox also describes the invitations of the vote at the root."""
    with override(language_in_use()):
        return list(outbox.problems(invitations=any(not vote.name for vote in votes)))


def _messaging_problems(email: str, phone: str) -> Iterator[str]:
    """Try the providers directly, since the site need not be running."""
    yield from provider_problems()
    message = translated("This is a test message from your voting site.")
    try:
        if settings.SEND_TEXT and phone:
            with closing(TextConnection()) as texts:
                texts.send(phone, message, "")
            click.echo(translated("A text message was sent to {phone}.", phone=phone))
        elif phone:
            yield translated("No text message was sent: SEND_TEXT names no provider.")
    except DeliveryError as error:
        yield translated("Text messages cannot be sent: {error}", error=error)
    try:
        email = email and mail_address(email)
    except (ValueError, ValidationError):
        yield translated("No email was sent: {email} is not an email address.", email=email)
        return
    try:
        if email:
            with closing(MailConnection()) as mails:
                mails.send(EmailMessage("Test", message, to=[email]), new_reference(), wants_report=True)
            click.echo(
                translated("An email was printed for {email}.", email=email)
                if prints_mail()
                else translated("An email was sent to {email}.", email=email)
            )
    except DeliveryError as error:
        yield translated("Email cannot be sent through {server}: {error}", server=_mail_server(), error=error)
