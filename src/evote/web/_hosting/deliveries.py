# SPDX-License-Identifier: GPL-3.0-or-later
"""Which of a vote's messages have been delivered. It is kept in memory, and saved when possible."""

from __future__ import annotations

import hashlib
import json
import math
import secrets
from abc import ABC, abstractmethod
from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, Final, NamedTuple

from evote.errors import EvoteError
from evote.storage.files import append_durably, change_stamp, is_folder, read_bounded, write_durably
from evote.web._hosting.notifications import Message

_QUIET_SECONDS: Final = 3600
"""A state that ends and comes back within this time of its message is not told again."""
_BEGUN: Final = "begun"
_MAX_BYTES: Final = 64 << 20
_MALFORMED: Final = (ValueError, TypeError, OverflowError, RecursionError)


class Progress(NamedTuple):
    """How far a message has come that is not delivered to all its recipients, who are numbered.

    Attributes:
        position: How many have been tried.
        failed: Those of them for whom it has failed.
        rounds: How often only those were left.
        retry_at: The POSIX time before which it is not offered again.
    """

    position: int = 0
    failed: tuple[int, ...] = ()
    rounds: int = 0
    retry_at: float = 0


class _Entry(NamedTuple):
    """The history of one key. Of two entries, the greater is the later, so processes can merge theirs."""

    endings: int = 0
    is_told: bool = False
    time: float = 0
    is_event: bool = False
    saves: int = 0
    progress: Progress = Progress()

    @classmethod
    def from_row(cls, row: Sequence[Any]) -> _Entry:
        endings, is_told, time, is_event, *untold = row
        entry = cls(int(endings), bool(is_told), float(time), bool(is_event))
        if not untold:
            return entry
        saves, (position, failed, rounds, retry_at) = untold
        progress = Progress(int(position), tuple(map(int, failed)), int(rounds), float(retry_at))
        return entry._replace(saves=int(saves), progress=progress)

    def to_row(self) -> tuple[object, ...]:
        return self if self.saves else self[:4]


def _entries_from(rows: Mapping[str, Any]) -> dict[str, _Entry]:
    return {key: _Entry.from_row(row) for key, row in dict(rows).items()}


def _newer(entries: Mapping[str, _Entry], saved: Mapping[str, _Entry]) -> dict[str, _Entry]:
    return {key: entry for key, entry in entries.items() if entry > saved.get(key, _Entry())}


class StoredDeliveries(ABC):
    """The deliveries of one vote. No method raises because of a disk or a database."""

    def __init__(self, salt: str) -> None:
        self._salt = salt  # tells apart the votes that have had one name
        self._entries: dict[str, _Entry] = {}
        self._unsaved: dict[str, _Entry] = {}
        self._has_appended_lines = False

    @abstractmethod
    def _read(self) -> bytes:
        """Return what was last written."""

    @abstractmethod
    def _write(self) -> bool:
        """Store `_to_bytes`; return False if the vote is gone."""

    def _may_have_changed(self) -> bool:
        """Tell whether somebody else may have written since the last `load`."""
        return True

    def _save_one(self, _key: str) -> None:
        """Make a new entry survive a crash, if that is possible."""
        self.save()

    def _to_bytes(self) -> bytes:
        rows = {key: entry.to_row() for key, entry in self._entries.items()}
        return json.dumps([self._salt, rows], sort_keys=True).encode()

    def load(self) -> bool:
        """Take in what other processes have saved, and tell whether `begin` was ever called.

        The first line is `[salt, {key: entry}]` in JSON. Each further one is a `{key: entry}` that was appended.
        """
        self._has_appended_lines = False
        with suppress(EvoteError, OSError, *_MALFORMED):  # what is in memory is used
            first, *appended = self._read().split(b"\n")
            salt, rows = json.loads(first)
            saved = _entries_from(rows)
            for line in appended:
                with suppress(*_MALFORMED):  # a crash has torn it
                    saved |= _newer(_entries_from(json.loads(line)), saved)
            newer = _newer(self._unsaved, saved)
            self._salt, self._entries, self._unsaved = str(salt), saved | newer, newer
            self._has_appended_lines = bool(appended)
        return _BEGUN in self._entries

    def begin(self, told: Mapping[str, float], events: Collection[str] = ()) -> None:
        """Start from the keys that need not be told, of which some are those of `events`."""
        entries = {key: _Entry(is_told=True, time=time, is_event=key in events) for key, time in told.items()}
        self._update(entries | {_BEGUN: _Entry(is_told=True, is_event=True)})

    def save(self) -> None:
        """Write all entries as one line, if some are new or were appended, and that is possible."""
        if self._has_appended_lines and self._may_have_changed():
            self.load()  # a callback may have erased the file, or given the name to a new vote
        with suppress(EvoteError, OSError):  # they stay in memory
            if (self._unsaved or self._has_appended_lines) and self._write():
                self._unsaved, self._has_appended_lines = {}, False

    def is_told(self, message: Message) -> bool:
        """Tell whether a message has been delivered."""
        return self._entries.get(message.key, _Entry()).is_told

    def told_keys(self) -> set[str]:
        """Return the keys of the messages that have been delivered."""
        return {key for key, entry in self._entries.items() if entry.is_told}

    def unconfirmed_keys(self) -> set[str]:
        """Return the keys of the events that were offered, and may or may not have been delivered."""
        return {key for key, entry in self._entries.items() if entry.is_event and not entry.is_told}

    def id_of(self, message: Message) -> str:
        """Return an id that lasts until the message is delivered and its state has ended."""
        endings = self._entries.get(message.key, _Entry()).endings
        return hashlib.sha256(f"{self._salt} {endings} {message.key}".encode()).hexdigest()[:32]

    def note_offer(self, key: str) -> None:
        """Remember that an event is about to be offered, since a crash can come between its delivery and `note`."""
        if self._may_have_changed():
            self.load()
        if key not in self._entries:
            self._entries[key] = self._unsaved[key] = _Entry(is_event=True)
            self._save_one(key)

    def note(self, message: Message, now: float) -> None:
        """Remember that a message has been delivered."""
        time = 0 if message.is_event else now  # when a voter revoked a proxy must not be kept
        self._change(
            message.key, lambda old: _Entry(old.endings, is_told=True, time=time, is_event=message.is_event)
        )

    def progress(self, message: Message) -> Progress:
        """Return how far a message has come that is not delivered yet."""
        return self._entries.get(message.key, _Entry()).progress

    def note_progress(self, message: Message, progress: Progress) -> None:
        """Remember that."""
        self._change(
            message.key,
            lambda old: old if old.is_told else old._replace(saves=old.saves + 1, progress=progress),
        )

    def forget_progress(self, is_given_up: Callable[[str], bool]) -> None:
        """Forget whom some messages have reached, given their keys. They must never be offered again."""
        for key, entry in list(self._entries.items()):
            if entry.progress != Progress() and is_given_up(key):
                self._change(key, lambda old: old._replace(saves=old.saves + 1, progress=Progress()))

    def _change(self, key: str, change: Callable[[_Entry], _Entry]) -> None:
        """Change an entry and save it, unless the callback has given the name to a new vote."""
        salt = self._salt
        if self._may_have_changed():
            self.load()
        if salt == self._salt:
            self._entries[key] = self._unsaved[key] = change(self._entries.get(key, _Entry()))
            self._save_one(key)

    def forget_ended(self, present: Collection[str], now: float) -> float:
        """Forget the states that have ended, and return when the next may be forgotten."""
        soonest = math.inf
        ended = {}
        for key, entry in self._entries.items():
            if entry.is_told and not entry.is_event and key not in present:
                if now >= entry.time + _QUIET_SECONDS:
                    ended[key] = _Entry(entry.endings + 1)
                else:
                    soonest = min(soonest, entry.time + _QUIET_SECONDS)
        if ended:
            self._update(ended)
        return soonest

    def _update(self, entries: Mapping[str, _Entry]) -> None:
        self._entries.update(entries)
        self._unsaved.update(entries)
        self.save()


class Deliveries(StoredDeliveries):
    """Those of a vote in a folder. A run may deliver thousands, so each is appended, and `save` merges the lines."""

    def __init__(self, folder: Path, name: str = "notified.json") -> None:
        super().__init__(secrets.token_hex(16))
        self._file = folder / "private" / name
        self._stamp = ""  # of the file as it was last read or written; "" if there was none

    def _read(self) -> bytes:
        self._stamp = change_stamp(self._file)
        return read_bounded(self._file, _MAX_BYTES)

    def _write(self) -> bool:
        if not is_folder(self._file.parent):  # a callback may have deleted the vote
            return False
        write_durably(self._file, self._to_bytes(), mode=0o600)
        self._stamp = change_stamp(self._file)
        return True

    def _may_have_changed(self) -> bool:
        with suppress(EvoteError):  # if that cannot be told, it is read again
            return change_stamp(self._file) != self._stamp
        return True

    def _save_one(self, key: str) -> None:
        if not self._stamp:
            self.save()
            return
        with suppress(EvoteError):  # it stays in memory
            # The line break comes first, so that a torn line spoils no other.
            append_durably(self._file, b"\n" + json.dumps({key: self._entries[key].to_row()}).encode())
            del self._unsaved[key]
            self._has_appended_lines = True
            self._stamp = change_stamp(self._file)
