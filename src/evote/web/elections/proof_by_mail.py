# SPDX-License-Identifier: GPL-3.0-or-later
"""A voter asks for their proof of voting, and the scheduler passes it to `notify`.

An entry's name is a keyed hash of the voter and the contest. It holds the minute of the request, which is as fine as
the register's, and until the delivery both ids, encrypted. The minute stays for an hour, to refuse another request.

Spec: ATT-12
"""

from __future__ import annotations

import json
import logging
import math
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager, nullcontext
from typing import Final, Literal, NamedTuple

from evote._core.crypto.key_wrapping import WrappingKey
from evote._core.record.attendance import AttendanceNote
from evote.errors import REFUSALS
from evote.web._hosting import job_runner
from evote.web._hosting.notifications import Notification
from evote.web._hosting.screens.page_locale import gettext as _
from evote.web._hosting.screens.time_formatting import from_timestamp, time_with_zone
from evote.web.elections.announce_job import voter_message
from evote.web.elections.callbacks import call_notify, make_notification
from evote.web.elections.mounted_election import MountedElection
from evote.web.elections.proof_queue import PREFIX
from evote.web.elections.site_settings import SiteSettings
from evote.web.elections.trustee_accounts import TrusteeAccounts

log = logging.getLogger("evote.web")
_LIMIT_SECONDS: Final = 3600
_MAX_BATCHES: Final = 20
"""A folder's whole queue is rewritten after each batch. A crash repeats at most one batch, with the same ids."""
_MINUTE_BYTES: Final = 4
_PADDED_BYTES: Final = 256  # so that an entry's length does not tell the lengths of the ids


class _Entry(NamedTuple):
    minute: int
    encrypted_ids: bytes = b""

    @classmethod
    def from_bytes(cls, data: bytes) -> _Entry:
        return cls(int.from_bytes(data[:_MINUTE_BYTES]), data[_MINUTE_BYTES:])

    def to_bytes(self) -> bytes:
        return self.minute.to_bytes(_MINUTE_BYTES) + self.encrypted_ids

    def has_expired(self, now: float) -> bool:
        """Tell whether it neither waits nor limits. A minute far ahead is from a clock that was set back since."""
        return not self.encrypted_ids and abs(now - 60 * self.minute) >= _LIMIT_SECONDS


def request_proof(
    served: MountedElection, voter: str, contest: str
) -> Literal["queued", "limit", "not-voted"]:
    """Queue a voter's own proof, unless it is waiting already, or was asked for within the hour."""
    if _signed_note(served, voter, contest) is None:
        return "not-voted"
    ids, now = json.dumps([voter, contest]), served.clock()
    name = PREFIX + served.derive_secret("name of a proof", ids)[:32]
    padded = ids.encode().ljust(math.ceil(len(ids) / _PADDED_BYTES) * _PADDED_BYTES)
    new = _Entry(math.ceil(now / 60), _key(served).encrypt(padded, name.encode()))

    def standing(entries: Mapping[str, bytes]) -> _Entry | None:
        entry = _Entry.from_bytes(entries.get(name, b""))
        return None if entry.has_expired(now) else entry

    # A repeated request does not take the lock, for which casts may wait too.
    if not (entry := standing(served.proof_queue.read(name))):
        with served.proof_queue.locked() as entries:
            entry = standing(entries) or new
            entries[name] = entry.to_bytes()
    return "queued" if entry.encrypted_ids else "limit"


def _key(served: MountedElection) -> WrappingKey:
    return WrappingKey(bytes.fromhex(served.derive_secret("key of the proofs", "")))


def _signed_note(served: MountedElection, voter: str, contest: str) -> bytes | None:
    """Return the register's note, or None if it has no such mark."""
    try:
        return served.box.attendance_note(voter, contest)
    except REFUSALS as error:
        if error.check != "BOX-7":
            raise
        return None


class ProofSender:
    """What one scheduler knows of one vote's proofs."""

    def __init__(self, settings: SiteSettings) -> None:
        self._settings = settings
        self._failed_at: dict[str, float] = {}
        self._delivered: set[tuple[str, _Entry]] = set()  # or a disk that is full would repeat the mail

    def run(
        self,
        served: MountedElection,
        *,
        in_background: bool,
        holding: Callable[[], AbstractContextManager[object]] = nullcontext,
        renew: Callable[[], bool] = lambda: True,
    ) -> bool:
        """Offer every proof that is due, and only then raise the first exception. False if a failed one must wait.

        Args:
            holding: Returns a context that keeps other schedulers out, unless the caller does that.
            renew: That of the job's run.
        """
        self._delete_expired(served)
        if not self._due(served, in_background=in_background):
            return not self._failed_at
        errors: list[Exception] = []
        with holding():
            # They are read again, since the last holder may have delivered some.
            due = self._due(served, in_background=in_background)
            size = len(due) // _MAX_BATCHES + 1
            for start in range(0, len(due), size):
                batch = dict(due[start : start + size])
                for name, entry in batch.items():
                    if not renew():
                        return False
                    self._failed_at[name] = served.clock()  # already, since the call may never return
                    with self._collecting(served, errors, [name]):
                        self._deliver(served, name, entry)
                if sent := {name: entry for name, entry in batch.items() if (name, entry) in self._delivered}:
                    with self._collecting(served, errors, sent):
                        _mark_delivered(served, sent)
        if errors:
            raise errors[0]
        return not self._failed_at

    @contextmanager
    def _collecting(
        self, served: MountedElection, errors: list[Exception], names: Iterable[str]
    ) -> Iterator[None]:
        """Note whether a step for these entries fails, and add its exception to `errors`."""
        try:
            yield
        except Exception as error:  # noqa: BLE001 - a failing proof delays no other
            self._failed_at |= dict.fromkeys(names, served.clock())
            errors.append(error)
        else:
            for name in names:
                self._failed_at.pop(name, None)

    def _delete_expired(self, served: MountedElection) -> None:
        now, stored = served.clock(), served.proof_queue.read()
        if expired := [name for name, data in stored.items() if _Entry.from_bytes(data).has_expired(now)]:
            with served.proof_queue.locked() as entries:
                for name in expired:
                    if entries.get(name) == stored[name]:  # or the voter has just asked again
                        del entries[name]

    def _due(self, served: MountedElection, *, in_background: bool) -> list[tuple[str, _Entry]]:
        now, pause = served.clock(), job_runner.RETRY_SECONDS if in_background else 0
        stored = ((name, _Entry.from_bytes(data)) for name, data in served.proof_queue.read().items())
        waiting = {name: entry for name, entry in stored if entry.encrypted_ids and self._settings.notify}
        self._failed_at = {name: time for name, time in self._failed_at.items() if name in waiting}
        self._delivered &= waiting.items()
        return [
            (name, entry)
            # What has failed comes last, since it may hang again.
            for name, entry in sorted(waiting.items(), key=lambda one: one[0] in self._failed_at)
            if not 0 <= now - self._failed_at.get(name, -math.inf) < pause
        ]

    def _deliver(self, served: MountedElection, name: str, entry: _Entry) -> None:
        if (name, entry) not in self._delivered and (notification := self._notification(served, name, entry)):
            call_notify(self._settings.notify, notification)
        self._delivered.add((name, entry))

    def _notification(self, served: MountedElection, name: str, entry: _Entry) -> Notification | None:
        """Return None if the entry is damaged, or a restore has lost the voter's mark."""
        ids = _key(served).decrypt(entry.encrypted_ids, name.encode())
        signed = ids and _signed_note(served, *json.loads(ids))
        if not signed:
            log.warning("A proof of voting in the vote %s can no longer be made.", served.vote_name)
            return None
        settings, vote = self._settings, served.vote_name
        note = AttendanceNote.from_note(signed, served.public)

        def word() -> tuple[str, str]:
            return f"{served.manifest.event} – " + _("Your proof of voting"), _text(served, note, signed)

        url = f"{settings.url}/{vote}/"
        message = voter_message(served, url, name, "proof-of-voting", word, (note.voter,))
        message_id = served.derive_secret("id of a proof", f"{name} {entry.minute}")[:32]
        return make_notification(settings, vote, served.manifest.event, message, message_id, TrusteeAccounts)


def _mark_delivered(served: MountedElection, sent: Mapping[str, _Entry]) -> None:
    with served.proof_queue.locked() as entries:
        for name, entry in sent.items():
            if entries.get(name) == entry.to_bytes():  # or the queue was erased meanwhile
                entries[name] = _Entry(entry.minute).to_bytes()


def _text(served: MountedElection, note: AttendanceNote, signed: bytes) -> str:
    facts = (
        (_("Name"), served.names.get(note.voter)),
        (_("Number on the roll"), note.voter),
        (_("Ballot"), served.contest(note.contest).title),
        (_("Voted on"), time_with_zone(from_timestamp(note.minute))),
    )
    how_to_check = _(
        "Keep this message: the signed text below is the proof. Once the results are published, anybody can check "
        "it. Save the message as proof.txt, download record.tar from the page of the results, and run this command:"
    )
    paragraphs = (
        _("Test election. Results are not binding.") if served.manifest.mode == "TEST" else "",
        _("This is your proof of voting. It shows that you voted, but not how."),
        "\n".join(
            _("%(label)s: %(value)s") % {"label": label, "value": value} for label, value in facts if value
        ),
        f"{how_to_check}\nevote attendance check proof.txt --record record.tar",
        signed.decode().removesuffix("\n"),
    )
    return "\n\n".join(filter(None, paragraphs))
