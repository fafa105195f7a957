# SPDX-License-Identifier: GPL-3.0-or-later
"""Logs a change of mail server, text message provider or identity provider in every sealed vote.

Whoever controls one of them can sign in as a voter, and keep the alert from that voter.

Spec: BOX-23
"""

from __future__ import annotations

import hashlib
import json
from pathlib import Path
from typing import Final

from django.conf import settings

from evote._core.record import paths
from evote._core.record.operations_audit_log import ChannelChange
from evote.frontend.files import write_durably
from evote.office.box.channel_changes import record_channel_change
from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.storage.files import hold_lock, is_file, read_bounded
from evote.web._hosting.served_election import ELECTION_FAILURES
from voting_site import site_settings
from voting_site.configuration import site_folder
from voting_site.elections.registry import SiteElection, unfinished_elections
from voting_site.providers.smtp import MailServer

_FILE: Final = "channels.json"
"""In the site's folder: a digest of each service that the site last used."""
_MAX_BYTES: Final = 4096


def sealed_elections() -> list[SiteElection]:
    """Return the elections whose logs would show a change. A rehearsal sends no message."""
    return [served for served in unfinished_elections() if not served.vote.rehearsal]


def is_other_mail_server(server: MailServer) -> bool:
    """Tell whether emails would go through another server or mailbox than now. A new password changes neither."""
    return _digests(server) != _digests(site_settings.current().mail)


def log_new_mail_server(server: MailServer) -> None:
    """Log that an organiser is about to change the mail server; on one of `ELECTION_FAILURES`, they must not."""
    _log("mail-server-changed", "organiser")
    if site := site_folder():
        with hold_lock(site / f"{_FILE}.lock"):
            _remember(
                site, _remembered(site) | {"mail-server-changed": _digests(server)["mail-server-changed"]}
            )


def log_changed_settings() -> None:
    """At the site's start, log what the operator has changed in its settings. A failure is tried again at the next."""
    if not (site := site_folder()):
        return
    try:
        with hold_lock(site / f"{_FILE}.lock"):
            before, now = _remembered(site), _digests(site_settings.current().mail)
            for change, digest in now.items():
                if before.get(change, digest) != digest:
                    _log(change, "operator")
            if before != now:
                _remember(site, now)
    except (*ELECTION_FAILURES, ValueError) as error:
        log_for_operator(f"A change of provider could not be looked for, or not be logged: {error}")


def _log(change: ChannelChange, actor: str) -> None:
    for served in sealed_elections():
        try:
            record_channel_change(served.folder, change, actor=actor)
        except ELECTION_FAILURES:
            # Nobody can vote after the closing, and a count without its log (RES-5) still needs email.
            if not served.record.has(paths.CLOSE):
                raise


def _digests(mail: MailServer) -> dict[ChannelChange, str]:
    services: dict[ChannelChange, tuple[object, ...]] = {
        # The sender's mailbox gets undelivered emails back, with their links.
        "mail-server-changed": (settings.EMAIL_BACKEND, mail.host, mail.port, mail.user, mail.sender),
        # For some providers, only the key tells one account from another.
        "text-provider-changed": (
            settings.SEND_TEXT,
            settings.TEXT_URL,
            settings.TEXT_ACCOUNT,
            settings.TEXT_KEY,
        ),
        "identity-provider-changed": (settings.OPENID, settings.OPENID and settings.OPENID_DISCOVERY),
    }
    return {
        change: hashlib.sha256(json.dumps(values).encode()).hexdigest() for change, values in services.items()
    }


def _remembered(site: Path) -> dict[ChannelChange, str]:
    return dict(json.loads(read_bounded(site / _FILE, _MAX_BYTES))) if is_file(site / _FILE) else {}


def _remember(site: Path, digests: dict[ChannelChange, str]) -> None:
    write_durably(site / _FILE, json.dumps(digests, indent=2).encode(), mode=0o600)
