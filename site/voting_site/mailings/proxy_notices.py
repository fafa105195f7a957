# SPDX-License-Identifier: GPL-3.0-or-later
"""Queues the notices of recorded and revoked proxies that the library finds due, and notes them with the outbox."""

from __future__ import annotations

from django.db import transaction
from django.db.models import QuerySet

from evote import Office
from evote._core.encoding.text_decoding import name_key
from evote.office.box.proxies import read_proxies
from evote.storage.election.record_folder import ElectionFolder
from evote.web._hosting.announcements import ProxyChange, ProxyParty, proxy_changes
from evote.web._hosting.screens.vote_status import vote_status_of
from evote.web._hosting.served_election import ELECTION_FAILURES
from voting_site.accounts.models import Account, active_accounts
from voting_site.accounts.person_keys import roll_ids
from voting_site.accounts.voter_usernames import username_of, voter_id
from voting_site.batches import paced
from voting_site.elections.registry import SiteElection, log_failure, unfinished_elections
from voting_site.mailings import control, scheduling, wording
from voting_site.outbox import queue
from voting_site.outbox.letterhead import Letterhead
from voting_site.outbox.models import AnnouncedProxy, Mailing, Priority
from voting_site.votes import using_vote


def announce_proxy_changes() -> None:
    """Queue the notices that are due in every vote, each once. Only the process that sends may call this."""
    for served in unfinished_elections():
        try:
            if served.manifest.proxy_limit:
                with using_vote(served.vote):
                    _announce(served)
        except ELECTION_FAILURES as error:
            log_failure(served.vote, error)


def _announce(served: SiteElection) -> None:
    origin, prefix = served.manifest.origin, username_of("")
    rows = AnnouncedProxy.objects.filter(account__vote=served.vote.key, origin=origin)
    stored = rows.values_list("account__user__username", "giver", "holder")
    changes = proxy_changes(served, {ProxyParty(name.removeprefix(prefix), *pair) for name, *pair in stored})
    # A proxy that has followed its people to other ids looks revoked, until their accounts have followed too.
    if changes and _are_accounts_behind(served, rows):
        return
    for change in paced([change for change in changes if change.is_revoked]):
        voter, giver, holder = change.party
        with transaction.atomic():
            for proxy in rows.filter(account__user__username=username_of(voter), giver=giver, holder=holder):
                _notify(served, proxy.account, change)
                proxy.delete()
    recorded = [change for change in changes if not change.is_revoked]
    # While an election is being changed, the ids on its roll may not be those of the accounts.
    if not recorded or scheduling.when_allowed(Mailing.Kind.INVITATION) != "now":
        return
    for change in paced(recorded):
        voter, giver, holder = change.party
        if account := active_accounts().filter(user__username=username_of(voter)).first():
            with transaction.atomic():
                rows.create(account=account, origin=origin, giver=giver, holder=holder)
                _notify(served, account, change)


def _are_accounts_behind(served: SiteElection, rows: QuerySet[AnnouncedProxy]) -> bool:
    accounts = [proxy.account for proxy in rows.select_related("account__user")]
    if served.vote.desk_id:
        is_waiting = scheduling.when_allowed(Mailing.Kind.INVITATION) == "later"
        return is_waiting and any(voter != voter_id(one.user) for voter, one in roll_ids(accounts).items())
    # The commands have moved the proxies by names alone.
    proxies = read_proxies(ElectionFolder(served.folder).private).values()
    ids = {
        name_key(name): voter
        for proxy in proxies
        for voter, name in zip((proxy.giver, proxy.holder), proxy.names, strict=False)
    }
    names = {voter_id(account.user): name_key(account.user.get_full_name()) for account in accounts}
    moved = {voter: name for voter, name in names.items() if name and ids.get(name, voter) != voter}
    # Unless the party is a namesake, and the roll still has this person under the account's id.
    voters = Office(served.folder).voters() if moved else ()
    return sum(voter.id in moved and moved[voter.id] == name_key(voter.name) for voter in voters) < len(moved)


def _notify(served: SiteElection, account: Account, change: ProxyChange) -> None:
    if not account.identifier:  # they were removed from the roll
        return
    with wording.in_its_language(control.invitation(), account):
        topic, text = change.topic, change.text(served)
        if len(served.vote.folders) > 1:
            text = f"{served.manifest.title} – {text}"
        if routes := Letterhead.of(served.manifest).routes(account, topic, text):
            queue.enqueue(routes, Priority.NOTICE, expires=vote_status_of(served).grace_ends)
