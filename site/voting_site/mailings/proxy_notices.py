# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells the giver and the holder when a proxy is recorded or revoked.

Commands and programs change proxies too, without the site. So it compares those in force with those announced.
"""

from __future__ import annotations

from collections.abc import Mapping

from django.db import transaction
from django.utils.translation import gettext as _

from evote import Office
from evote.web._hosting.screens.vote_status import vote_status_of
from evote.web._hosting.served_election import ELECTION_FAILURES
from voting_site.accounts.models import active_accounts
from voting_site.accounts.voter_usernames import full_name_of, username_of, voter_id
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
            if served.manifest.proxy_limit and vote_status_of(served).phase in ("before", "open", "grace"):
                with using_vote(served.vote):
                    _announce(served, Office(served.folder).proxies())
        except ELECTION_FAILURES as error:
            log_failure(served.vote, error)


def _announce(served: SiteElection, in_force: Mapping[str, str]) -> None:
    origin = served.manifest.origin
    rows = AnnouncedProxy.objects.filter(account__vote=served.vote.key, origin=origin)
    announced = set(rows.values_list("account__user__username", "giver", "holder"))
    due = {(username_of(voter), *pair) for pair in in_force.items() for voter in pair}
    for username, giver, holder in paced(sorted(announced - due)):
        with transaction.atomic():
            for proxy in rows.filter(account__user__username=username, giver=giver, holder=holder):
                _notify(served, proxy, is_revoked=True, is_replaced=giver in in_force)
                proxy.delete()
    # While an election is being changed, the ids on its roll may not be those of the accounts.
    if due <= announced or scheduling.when_allowed(Mailing.Kind.INVITATION) != "now":
        return
    for username, giver, holder in paced(sorted(due - announced)):
        if account := active_accounts().filter(user__username=username).first():
            with transaction.atomic():
                _notify(served, rows.create(account=account, origin=origin, giver=giver, holder=holder))


def _notify(
    served: SiteElection, proxy: AnnouncedProxy, *, is_revoked: bool = False, is_replaced: bool = False
) -> None:
    if not proxy.account.identifier:  # they were removed from the roll
        return
    is_giver = voter_id(proxy.account.user) == proxy.giver
    other = proxy.holder if is_giver else proxy.giver
    with wording.in_its_language(control.invitation(), proxy.account):
        if is_revoked:
            topic, sentences = (
                _("Proxy revoked"),
                _revoked(served, is_giver=is_giver, is_replaced=is_replaced),
            )
        else:
            topic, sentences = _("Proxy recorded"), _recorded(served, is_giver=is_giver)
        text = " ".join(sentences) % {"name": full_name_of(other) or other}
        if len(served.vote.folders) > 1:
            text = f"{served.manifest.title} – {text}"
        if routes := Letterhead.of(served.manifest).routes(proxy.account, topic, text):
            queue.enqueue(routes, Priority.NOTICE, expires=vote_status_of(served).grace_ends)


def _recorded(served: SiteElection, *, is_giver: bool) -> list[str]:
    if not is_giver:
        return [_("%(name)s has given you a proxy. During the vote, their ballots are listed with yours.")]
    return [
        _("%(name)s holds your proxy, and votes in your place."),
        _("To revoke it, ask the election committee for a new voting code.")
        if served.manifest.issuer
        else _("To revoke it, sign in to the voting site."),
        _("If you gave no such proxy, report it now."),
    ]


def _revoked(served: SiteElection, *, is_giver: bool, is_replaced: bool) -> list[str]:
    """Word a revocation, without telling whether a ballot was cast: others may read the message."""
    if not is_giver:
        return [_("The proxy that %(name)s gave you was revoked. You can no longer vote in their place.")]
    sentences = [_("Your proxy to %(name)s was revoked.")]
    if not is_replaced and vote_status_of(served).phase != "grace":
        sentences.append(_("Any ballot that was not already cast for you is now yours to cast."))
    return [*sentences, _("If you gave no such proxy, report it now.")]
