# SPDX-License-Identifier: GPL-3.0-or-later
"""What every message says besides its own text: which election, whether it is a test, and whom to contact."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import lru_cache
from pathlib import Path

from django.core.mail import EmailMessage
from django.utils.translation import gettext as _

from evote import RecordFolder
from evote._core.manifest.model import Election
from evote._core.record import paths
from evote.errors import EvoteError
from voting_site.accounts.models import Account
from voting_site.outbox.content import Route
from voting_site.outbox.models import TEXT
from voting_site.setting_dependent_phrases import organiser_name
from voting_site.support import help_line, support_for
from voting_site.votes import current_vote


@dataclass(frozen=True)
class Letterhead:
    """Frames the messages about an election, in the active language and from the current vote's organiser."""

    event: str = ""
    is_test: bool = False

    @classmethod
    def of(cls, election: Election) -> Letterhead:
        """Return that of a draft or a manifest."""
        return cls(election.event, election.mode == "TEST")

    @classmethod
    def of_folders(cls, folders: Sequence[Path]) -> Letterhead:
        """Return that of sealed elections. It is blank if they cannot be read, since an alert must still leave."""
        records = [folder / "record" for folder in folders]
        try:
            found = [_of_record(record, RecordFolder(record).bytes_of(paths.SEAL)) for record in records]
        except (EvoteError, OSError):
            return cls()
        return cls(found[0].event, all(one.is_test for one in found)) if found else cls()

    @classmethod
    def current(cls) -> Letterhead:
        """Return that of the current vote."""
        return cls.of_folders(current_vote().folders)

    @property
    def test_notice(self) -> str:
        """The first line of a test election's emails and letters; empty for a real election."""
        return _("Test election. Results are not binding.") if self.is_test else ""

    def subject(self, topic: str) -> str:
        """Return a subject that names the election."""
        return _("%(label)s: %(value)s") % {"label": topic, "value": self.event} if self.event else topic

    def unsigned_mail(self, subject: str, text: str, to: Sequence[str]) -> EmailMessage:
        """Return an email for the site's own staff."""
        body = "\n\n".join(filter(None, (self.test_notice, text)))
        return EmailMessage(as_test(subject) if self.is_test else subject, body, to=to)

    def mail(self, subject: str, text: str, address: str) -> EmailMessage:
        """Return an email with the organiser's signature, whose replies go to the vote's contact."""
        signature = filter(None, (organiser_name(), current_vote().url.rstrip("/"), help_line()))
        mail = self.unsigned_mail(subject, "\n".join((f"{text}\n\n-- ", *signature)), [address])
        mail.reply_to = list(filter(None, [support_for().email]))
        return mail

    def by_mail(self, account: Account, subject: str, text: str) -> list[Route]:
        """Return the route of an email to a voter, or none if they have no address."""
        return [Route.from_mail(self.mail(subject, text, account.user.email))] if account.user.email else []

    def by_text(self, account: Account, text: str, *, with_contact: bool = True) -> list[Route]:
        """Return the route of a text message to a voter, or none if they cannot get one."""
        if not account.gets_texts:
            return []
        signed = " – ".join(filter(None, (organiser_name(), text)))
        if with_contact and (support := support_for()):  # only one, since texts are billed by length
            signed += "\n" + _("Help: %(contact)s") % {"contact": support.phone or support.email}
        return [Route(TEXT, [account.phone], as_test(signed) if self.is_test else signed)]

    def routes(self, account: Account, topic: str, text: str) -> list[Route]:
        """Return a short notice as an email, then as a text message, as far as the voter can get them."""
        return self.by_mail(account, self.subject(topic), text) + self.by_text(account, text)


def as_test(subject: str) -> str:
    """Mark a subject or a text message as a test, once. The word is the same in both languages."""
    return "[Test] " + subject.removeprefix("[Test] ")


@lru_cache(maxsize=256)
def _of_record(record: Path, _seal: bytes) -> Letterhead:
    """Read a manifest once for each sealing: every sign-in code asks."""
    return Letterhead.of(RecordFolder(record).election().manifest)
