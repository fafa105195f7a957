# SPDX-License-Identifier: GPL-3.0-or-later
"""Notes that a key was replaced, so that an office or a server cannot go back to one that somebody may have kept.

The old shares still work, and the old key's files still verify. Only a trustee's machine, stick or copy can refuse.

A note is an empty file, named `<16 digits of the key>-<mode>.<evidence>`, so it needs no lock and cannot be damaged.
The mode is that of the newer key: a rehearsal replaces no real key.

Spec: KEY-16
"""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from contextlib import suppress
from dataclasses import dataclass
from glob import escape
from hashlib import sha256
from pathlib import Path
from typing import Final, Literal

from evote._core.manifest.model import Election
from evote._core.record import paths
from evote._core.record.keys import Drill, KeyRecord
from evote.errors import REFUSALS, EvoteError, StateError
from evote.notices import notice
from evote.office.ceremony.dealer_key_generation import superseded_keys
from evote.office.ceremony.share_files import ELECTION_LABEL
from evote.phrases import printable
from evote.storage.election.received_copy import SYNC, is_copy_from_server
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.unsealed_key_record_reader import (
    DRILL_FILE,
    ceremony_folder,
    is_key_dealt,
    read_keys,
)
from evote.storage.file_location_type import Location
from evote.storage.files import exists, is_file, paths_in, read_bounded, read_document, write_durably
from evote.verify.parallel.cache import state_folder

Evidence = Literal["replaced", "outdated", "same-title"]
"""Its successor has passed the drill; has had this share's part of it; or has had that, and only shares its title."""

_NOTES: Final = "replaced-keys"
_KEYS_OF_COPY: Final = "keys"
_MAX_LIST_BYTES: Final = 1 << 20
_MAX_EARLIER_KEYS: Final = 64  # the lists come from the office, which must not be able to fill a stick
_DIGITS: Final = 16


@dataclass(frozen=True, slots=True)
class KeyNotes:
    """What this machine, a copy from a server, and the folder of a share file know of a key and the earlier ones.

    Attributes:
        folder: The election folder, or a copy of it; untrusted.
        share_file: None until somebody comes to a machine that several use.
    """

    folder: Location
    keys: KeyRecord
    share_file: Location | None = None

    @property
    def is_replaced(self) -> bool:
        """Whether a note says that a newer key was tested, by more than an equal title."""
        return bool(self._found("replaced", "outdated"))

    def verify_not_replaced(self) -> None:
        """Raise `StateError` if a note says that another key has replaced this one."""
        files = self._found("replaced", "outdated")
        is_opened = ElectionFolder(self.folder).record.has(paths.OPEN)
        if not is_opened:  # two elections may share a title, which must never stop a count
            files += self._found("same-title")
        if not files:
            return
        named = ", ".join(map(printable, files))
        if is_opened:
            raise StateError(
                "A newer key was made for this election, yet the vote was opened under the earlier one. Whoever kept "
                "that key can read the ballots. Tell the other trustees, and ask the organiser to abandon the vote and "
                "hold it again. Only if the committee decides to go on with it all the same, remove: {files}",
                files=named,
                check="KEY-16",
            )
        if self._found("replaced"):
            raise StateError(
                "This key was replaced by a newer one, so nothing is signed under it. Tell the other trustees, and ask "
                "the organiser to go on with the newer key, or to have another one made.",
                check="KEY-16",
            )
        raise StateError(
            "A newer key was tested here, so nothing is signed under this one. Tell the other trustees, and ask the "
            "organiser to go on with the newer key, or to have another one made. Only if the committee itself gave up "
            "the newer key before it passed its test, or made it for another election, remove: {files}",
            files=named,
            check="KEY-16",
        )

    def note_tested(self, election: Election) -> None:
        """Note that the share has done its part of the drill, or signs the seal.

        The stick leaves before the drill is over, and a server can keep its outcome to itself. So this counts already.
        """
        if self.share_file is None:
            return
        earlier = self._earlier_keys()
        labels = paths_in(self.share_file.parent, f"*.{_label(election)}{ELECTION_LABEL}", leftovers=True)
        alike = {label.name.split(".")[-3] for label in labels} - {_short(self.keys), *earlier}
        self._write("outdated", earlier, self._places())
        self._write("same-title", alike, self._places())

    def note_if_passed(self) -> None:
        """Note that the earlier keys are replaced, if the folder says that this one has passed its drill.

        Call it only for a key of which a share has opened, or at the office: anybody can make up a key and a list.
        """
        self._write_if_passed(self._places())

    def _write_if_passed(self, places: Sequence[Location]) -> None:
        earlier = self._earlier_keys()
        if earlier and self._has_passed() and not self._found("replaced", "outdated", "same-title"):
            self._write("replaced", earlier, places)

    def _has_passed(self) -> bool:
        # A forged transcript could only lead to a refusal, so it is not worth a minute's verification.
        path = ceremony_folder(self.folder) / DRILL_FILE
        with suppress(*REFUSALS):
            return is_file(path) and read_document(path, Drill).keys == self.keys.digest()
        return False

    def _earlier_keys(self) -> set[str]:
        """Return the keys that the folder lists as replaced by this one, and those that this copy has had before it."""
        own = _short(self.keys)
        listed: list[str] = []
        with suppress(*REFUSALS, UnicodeDecodeError):
            if is_key_dealt(self.folder) and read_keys(self.folder) == self.keys:
                listed = sorted(superseded_keys(self.folder))[:_MAX_EARLIER_KEYS]
        seen = _keys_of_copy(self.folder)
        if own in seen:
            listed += seen[: seen.index(own)][-_MAX_EARLIER_KEYS:]
        return {key[:_DIGITS] for key in listed if re.match(f"[0-9a-f]{{{_DIGITS}}}", key)} - {own}

    def _places(self) -> list[Location]:
        places: list[Location] = []
        if isinstance(self.share_file or self.folder, Path):  # another storage leaves nothing on this machine
            places.append(state_folder() / _NOTES)
        if is_copy_from_server(self.folder):
            places.append(self.folder / SYNC / _NOTES)
        if self.share_file is not None:
            places.append(self.share_file.parent)
        return places

    def _name(self, key: str, evidence: Evidence) -> str:
        return f"{key}-{self.keys.mode}.{evidence}"

    def _found(self, *kinds: Evidence) -> list[Location]:
        files = [place / self._name(_short(self.keys), kind) for place in self._places() for kind in kinds]
        return list(filter(exists, files))

    def _write(self, evidence: Evidence, keys: Collection[str], places: Sequence[Location]) -> None:
        for path in (place / self._name(key, evidence) for place in places for key in sorted(keys)):
            try:
                if not exists(path):
                    write_durably(path, b"")
            except EvoteError as error:  # a stick may be read-only, and a dealer's machine may have no home
                notice("Could not note here that the earlier key is replaced: {reason}", reason=error)


def label_share(share_file: Location, keys: bytes, election: Election) -> None:
    """Note beside a share file which election it is for; the file itself names only the digest of its key.

    By this, a stick recognises a new key for the same election even if the office hides that there was an earlier one.
    """
    name = f"{share_file.name}.{keys.hex()[:_DIGITS]}.{_label(election)}{ELECTION_LABEL}"
    with suppress(EvoteError):  # a read-only stick gets no other share either
        if not exists(path := share_file.with_name(name)):
            write_durably(path, b"")


def copy_notes(source: Location, target: Location) -> None:
    """Let the notes beside a share file follow it to another folder."""
    for label in paths_in(source.parent, f"{escape(source.name)}.*{ELECTION_LABEL}", leftovers=True):
        write_durably(target.with_name(target.name + label.name.removeprefix(source.name)), b"")
    for path in paths_in(source.parent, leftovers=True):
        if path.name.endswith((".replaced", ".outdated")):
            write_durably(target.with_name(path.name), b"")


def follow_keys_of_copy(copy: Location) -> None:
    """Add a copy's key to those that it has had, and note in the copy alone whether that key has replaced them."""
    try:
        keys = read_keys(copy)
    except REFUSALS:  # there is none yet, or whoever uses it will say what is wrong with it
        return
    seen = _keys_of_copy(copy)
    if _short(keys) not in seen:
        write_durably(copy / SYNC / _KEYS_OF_COPY, "\n".join([*seen, _short(keys)]).encode())
    KeyNotes(copy, keys)._write_if_passed([copy / SYNC / _NOTES])  # noqa: SLF001


def _keys_of_copy(folder: Location) -> list[str]:
    """Return the keys that a copy from a server has had, the oldest first."""
    path = folder / SYNC / _KEYS_OF_COPY
    if not is_file(path):
        return []
    return read_bounded(path, _MAX_LIST_BYTES).decode(errors="replace").split()


def _short(keys: KeyRecord) -> str:
    return keys.digest().hex()[:_DIGITS]


def _label(election: Election) -> str:
    # Trustees read the title before a key is made. An office could change the origin unseen, and templates share one.
    return sha256(f"{election.mode} {election.title}".encode()).hexdigest()[:8]
