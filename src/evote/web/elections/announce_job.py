# SPDX-License-Identifier: GPL-3.0-or-later
"""The job that passes announcements for voters to `notify`.

Their recipients and names are in the register. So it runs apart from the job that tells the organiser, which a hung
database must not stop.
"""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Callable, Iterable
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Final

from evote.office.box.voter_names import sorted_voter_ids
from evote.phrases import Phrase
from evote.web._hosting.announcements import (
    Announcement,
    ProxyChange,
    ProxyParty,
    announcements,
    proxy_changes,
    proxy_parties,
)
from evote.web._hosting.deliveries import Deliveries, StoredDeliveries
from evote.web._hosting.jobs.job import JobRun
from evote.web._hosting.jobs.notify import NotifyJob
from evote.web._hosting.notifications import Message
from evote.web._hosting.screens.mailing_wording import loss_subject
from evote.web._hosting.screens.page_locale import gettext as _
from evote.web._hosting.screens.shown_election import ShownElection
from evote.web._hosting.screens.time_formatting import time_with_zone
from evote.web._hosting.screens.vote_status import VoteStatus, vote_status_of
from evote.web._hosting.served_election import ELECTION_FAILURES
from evote.web.elections.callbacks import voters_locale
from evote.web.elections.host import EmbeddedHost
from evote.web.elections.mounted_election import MountedElection
from evote.web.elections.site_settings import SiteSettings

_FILE: Final = "announced.json"
_PROXY: Final = "proxy "  # begins the key of a notice of a proxy


class AnnounceJob(NotifyJob):
    """Tells voters of an early closing, a loss, an end without a result, and their proxies."""

    name = "announce"

    def __init__(self, host: EmbeddedHost, *, has_callback: bool) -> None:
        super().__init__(host)
        self._settings, self._has_callback = host.settings, has_callback
        self._served = host.served

    def first_look(self, folder: Path) -> None:
        """Note what has already happened to a vote from an earlier release, so that nothing old is announced."""
        with suppress(*ELECTION_FAILURES):  # `run` tries again
            self._begin(folder, Deliveries(folder, _FILE))

    def _begin(self, folder: Path, deliveries: Deliveries) -> None:
        if deliveries.load():
            return
        old: set[str] = set()
        if served := self._served(folder):  # no database is opened, since every job waits for this
            if served.is_purged:
                return
            old.update(map(_key_of, announcements(served)))
            old.update(map(_ProxyKeys(served, deliveries).next_key, proxy_parties(served)))
        if not deliveries.load():  # another process may have begun, and taken steps since
            deliveries.begin(dict.fromkeys(old, 0), old)

    def run(self, run: JobRun) -> float:
        """Deliver what is new. Without a callback it counts as told, so that adding one announces nothing old."""
        if not (run.is_vote and (served := self._served(run.vote))) or served.is_purged:
            return math.inf
        deliveries = self._deliveries.setdefault(run.vote, Deliveries(run.vote, _FILE))
        self._begin(run.vote, deliveries)
        news, roll = announcements(served), lambda: sorted_voter_ids(served.box)
        messages = announcement_messages(self._settings, run.vote.name, served, news, deliveries, roll)
        if not served.is_finished:
            messages += proxy_messages(self._settings, served, deliveries)
        if self._has_callback:
            self._deliver(run, deliveries, messages)
        elif keys := {message.key for message in messages}:
            deliveries.begin(dict.fromkeys(keys, 0), keys)
        return math.inf

    def _offer(self, folder: Path, message: Message, message_id: str) -> bool:
        note_proxy_offer(self._deliveries[folder], message)
        return super()._offer(folder, message, message_id)


def proxy_messages(
    settings: SiteSettings, served: MountedElection, deliveries: StoredDeliveries
) -> list[Message]:
    """Return what the parties to proxies have not been told yet."""
    _settle_undone_notices(served, deliveries)
    keys, messages = _ProxyKeys(served, deliveries), []
    changes = proxy_changes(served, keys.announced())
    roll, url = served.names if changes else {}, f"{settings.url}/{served.vote_name}/"
    for change in changes:
        party = change.party
        if party.voter in roll:
            kind = "proxy-revoked" if change.is_revoked else "proxy-recorded"
            named = ProxyParty(*(voter if voter in roll else "…" for voter in party))
            word = partial(_word_proxy, served, change._replace(party=named))
            messages.append(voter_message(served, url, keys.next_key(party), kind, word, (party.voter,)))
    return messages


def _word_proxy(served: MountedElection, change: ProxyChange) -> tuple[str, str]:
    return f"{served.manifest.event} – {change.topic}", change.text(served)


def note_proxy_offer(deliveries: StoredDeliveries, message: Message) -> None:
    """If this is such a message, remember that its party may have had it."""
    if message.key.startswith(_PROXY):
        deliveries.note_offer(message.key)


def _settle_undone_notices(served: MountedElection, deliveries: StoredDeliveries) -> None:
    """Count an unconfirmed notice as told if its change has been undone, so that the party hears of that too."""
    if not (unconfirmed := deliveries.unconfirmed_keys()):
        return
    keys = _ProxyKeys(served, deliveries)
    still_due = set(map(keys.next_key, proxy_parties(served) ^ keys.announced()))
    if undone := unconfirmed - still_due:
        deliveries.begin(dict.fromkeys(undone, 0), undone)


def announcement_messages(
    settings: SiteSettings,
    name: str,
    served: ShownElection,
    news: Iterable[Announcement],
    deliveries: StoredDeliveries,
    roll: Callable[[], tuple[str, ...]],
) -> list[Message]:
    """Return a message to the whole roll for each announcement that is not told yet."""
    untold = [one for one in news if _key_of(one) not in deliveries.told_keys()]
    if not untold:
        return []
    with voters_locale(settings):  # for its time zone
        word = partial(_word_news, served.manifest.event, vote_status_of(served))
    url = f"{settings.url}/{name}/"
    return [voter_message(served, url, _key_of(one), one.kind, partial(word, one), roll()) for one in untold]


def voter_message(
    served: ShownElection,
    url: str,
    key: str,
    kind: str,
    word: Callable[[], tuple[str, str]],
    voters: tuple[str, ...],
) -> Message:
    """Return a message to voters, which names their vote and ends with its address. `word` gives subject and text."""
    event = served.manifest.event

    def framed() -> tuple[str, str]:
        subject, text = word()
        return subject, f"{event}\n\n{text}\n\n{url}"

    return Message(key, kind, Phrase(""), "voters", voters, is_event=True, wording=framed)


def _key_of(news: Announcement) -> str:
    return f"{news.kind} {news.occasion}" if news.occasion else "no-result"


def _word_news(event: str, status: VoteStatus, news: Announcement) -> tuple[str, str]:
    if status.ending:
        again = _("If the vote is held again, you will need to vote again.")
        return f"{status.ending.label} – {event}", f"{status.ending.explanation}\n{again}"
    if news.kind == "loss":
        subject, lines = loss_subject(event), [status.restore_notice]
    else:
        lines = [
            _("The closing was brought forward."),
            _("Reason: %(reason)s") % {"reason": status.closed_early},
        ]
        subject = f"{event} – {lines[0]}"
    if status.phase == "open":
        lines.append(_("Voting closes on %(time)s.") % {"time": time_with_zone(status.closes)})
    elif news.kind != "loss":
        lines.append(_("Online voting is closed") + ".")
    return subject, "\n".join(lines)


class _ProxyKeys:
    """Derives from the delivered keys which proxies stand announced.

    A key has keyed digests in place of ids, and numbers the messages to one party. These say in turn that the proxy
    was recorded and revoked.
    """

    def __init__(self, served: MountedElection, deliveries: StoredDeliveries) -> None:
        self._served = served
        keys = (key.split() for key in deliveries.told_keys() if key.startswith(_PROXY))
        self._counts = Counter(tuple(words[1:-1]) for words in keys)
        self._off_the_roll: set[str] = set()

    def announced(self) -> set[ProxyParty]:
        """Return those last told as recorded. A digest stands for the id of whoever has left the roll."""
        standing = [digests for digests, count in self._counts.items() if count % 2]
        wanted = {digest for digests in standing for digest in digests}
        ids = {self._digest(party.voter): party.voter for party in proxy_parties(self._served)}
        if not wanted <= ids.keys():
            ids |= {self._digest(voter): voter for voter in self._served.names}
        self._off_the_roll = wanted - ids.keys()
        return {ProxyParty(*(ids.get(digest, digest) for digest in digests)) for digests in standing}

    def next_key(self, party: ProxyParty) -> str:
        """Return the key of the next message to a party."""
        digests = tuple(map(self._digest, party))
        return f"{_PROXY}{' '.join(digests)} {self._counts[digests]}"

    def _digest(self, voter: str) -> str:
        return voter if voter in self._off_the_roll else self._served.derive_secret("announced", voter)[:16]
