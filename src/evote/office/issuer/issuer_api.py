# SPDX-License-Identifier: GPL-3.0-or-later
"""`Issuer`: the operations on an issuer's folder.

Each saves its whole change in the encrypted state first, and only then writes a file in clear. So a voting code or a
note that anybody may have seen never changes, wherever the work is interrupted.
"""

from __future__ import annotations

import time
from collections.abc import Collection, Iterator
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import Final, Self

from evote._core.encoding.canonical_document_base import Part
from evote._core.manifest.lot_drawing_model import Origin
from evote._core.record.issuer_note import IssuerNote
from evote.errors import EncodingError, ParameterError, StateError
from evote.notices import notice
from evote.office.issuer.encrypted_store import STORE, EncryptedStore
from evote.office.issuer.input_tables import name_some, read_lost, read_mandates, read_voters
from evote.office.issuer.key_derivation import UNFINISHED, draw_codes
from evote.office.issuer.letter_text import LetterText
from evote.office.issuer.printing import PRINT, letters_table, table_path, write_letters_table, write_pdf
from evote.office.issuer.state import Batch, State
from evote.office.issuer.threads import Progress
from evote.office.readers.table_input import Table
from evote.phrases import printable
from evote.storage.credentials.files import VoterKeys, write_notes
from evote.storage.file_lock import require_posix
from evote.storage.files import (
    exists,
    holds,
    is_file,
    make_folder,
    paths_in,
    remove_temporary_files,
    remove_tree,
    storing,
    try_lock,
    write_durably,
)
from evote.storage.folder_or_address import checked_path
from evote.storage.private_folder_permissions import protect

KEYS: Final = "keys.csv"
NOTES: Final = "notes.csv"
_LOCK: Final = "issuer.lock"


class _Named(Part):
    origin: Origin


def verify_origin(origin: str) -> None:
    """Raise `ParameterError` unless an election could have this origin."""
    try:
        _Named.make(origin=origin)
    except EncodingError:
        raise ParameterError(
            "{origin!r} is not an origin; copy the election's, such as vote.example.org/council-2030.",
            origin=origin[:200],
            check="ELG-2",
        ) from None


def verify_folder(folder: Path, *, may_be_new: bool) -> None:
    """Raise `StateError` unless a folder is an issuer's, or is empty and may become one."""
    if exists(folder / STORE):
        return
    if not may_be_new:
        raise StateError("{folder} is not an issuer's folder.", folder=printable(folder), check="ELG-3")
    if any(path.name != _LOCK for path in paths_in(folder, "*")):
        raise StateError(
            "{folder} is neither empty nor an issuer's folder.", folder=printable(folder), check="ELG-3"
        )


class Issuer:
    """An issuer's folder, as `Issuer.open` yields it. After an interruption, open it again and repeat the call.

    The folder has `keys.csv` and `notes.csv` for service and committee, `print/` with the voting codes in clear, to be
    destroyed once the letters are sent, and the encrypted `issuer.secret`. Tables are untrusted; one bad line raises
    `ParameterError` and changes nothing. `progress` is called with ("letters", done, total).

    Spec: ELG-3
    """

    _folder: Path
    _store: EncryptedStore
    _state: State

    @classmethod
    @contextmanager
    def open(cls, folder: Path | str, passphrase: str, *, create_for: str | None = None) -> Iterator[Self]:
        """Lock and decrypt an issuer's folder for the block, and write the files that an interruption left out.

        Args:
            passphrase: Secret; a new one must pass KEY-13.
            create_for: An election's origin, to make a new issuer if the folder has none.

        Raises:
            StateError: Wrong passphrase (KEY-9), another election's issuer (ELG-2), or no issuer or one in use (ELG-3).
        """
        require_posix()
        verify_folder(folder := checked_path(folder), may_be_new=create_for is not None)
        with storing(folder):
            make_folder(folder, mode=0o700)
        with try_lock(folder / _LOCK) as is_ours:
            if not is_ours:
                raise StateError(
                    "Another command is using {folder}.", folder=printable(folder), check="ELG-3"
                )
            remove_temporary_files(folder)
            if create_for is not None and not exists(folder / STORE):
                verify_origin(create_for)
                store, state = EncryptedStore.generate(folder, passphrase, create_for), State(create_for)
            else:
                store, state = EncryptedStore.load(folder, passphrase)
            issuer = cls()
            issuer._folder, issuer._store, issuer._state = folder, store, state
            if create_for not in (None, issuer.origin, issuer._first_origin):
                raise StateError(
                    "This is the issuer of {origin}. Another election or a rehearsal needs a new folder; for the late "
                    "voters of a second round, name no origin.",
                    origin=issuer.origin,
                    check="ELG-2",
                )
            issuer._write_files()
            yield issuer

    @property
    def key(self) -> str:
        """The text of the issuer's public key, as a manifest has it."""
        return self._store.signer.note_key.to_text()

    @property
    def origin(self) -> str:
        """The origin of the election for which it last worked."""
        return self._state.origin

    @property
    def text(self) -> LetterText | None:
        """What the last printed letters said."""
        return self._state.text

    @property
    def _first_origin(self) -> str:
        return self._store.signer.name.removesuffix("/issuer")

    def make_letters(
        self, voters: Table, *, renamed: Collection[str] = (), progress: Progress | None = None
    ) -> Batch | None:
        """Make a batch for the voters who have no letter yet, if any, and remember everybody's latest address.

        Args:
            voters: The roll's table, with postal addresses or without.
            renamed: The ids whose name may differ from before, being the same person's.

        Spec: ELG-1, ELG-2
        """
        state = self._state
        found = read_voters(voters, state.recipients, renamed)
        state = replace(state, recipients=state.recipients | found)
        if not (new := [voter for voter in found if voter not in state.keys]):
            self._commit(state)
            return None
        if not state.batches:
            self._store.save(self._state)  # without its key, the saved work could not be read
        state, keys = self._with_batch(state, new, progress)
        self._commit(replace(state, keys=state.keys | keys))
        return state.batches[-1]

    def replace_letters(
        self, lost: Table, *, origin: str | None = None, progress: Progress | None = None
    ) -> Batch | None:
        """Make new letters and their notes. These revoke the proxies that their voters gave, and renew those they hold.

        A voter whose replacement is still in `print/` is left out with a notice, so that the call can be repeated.

        Args:
            lost: Has `voter_id`, and may have names to check and new addresses.
            origin: A second round's; by default the one last used.

        Spec: ELG-9, ELG-12
        """
        state = self._state_for(origin)
        found = read_lost(lost, state.recipients)
        waiting = {
            voter for voter in self._just_replaced(state) if found.get(voter) == state.recipients[voter]
        }
        if waiting:
            notice(
                "Not replaced again, since their new letter is still in {folder}: {voters}. If that letter is lost "
                "too, destroy its batch and repeat this.",
                folder=printable(self._folder / PRINT),
                voters=name_some(sorted(waiting)),
            )
        if not (voters := [voter for voter in found if voter not in waiting]):
            return None
        state, keys = self._with_batch(replace(state, recipients=state.recipients | found), voters, progress)
        proxies = state.proxies()
        renewed = {giver: holder for giver, holder in proxies.items() if holder in keys and giver not in keys}
        self._commit(replace(state, notes=state.notes + state.next_notes(keys, renewed)))
        if revoked := [giver for giver in proxies if giver in keys]:
            notice("The notes revoke the proxies given by: {voters}.", voters=name_some(revoked))
        if renewed:
            notice("The notes renew the proxies given by: {voters}.", voters=name_some(list(renewed)))
        return state.batches[-1]

    def sign_proxies(
        self, mandates: Table, limit: int, *, origin: str | None = None, again: Collection[str] = ()
    ) -> list[IssuerNote]:
        """Sign and return a note for each mandate that has none. The service accepts them only until the opening.

        Args:
            mandates: Has `giver` and `holder`, by id or name.
            limit: The most proxies that one elector may hold.
            origin: A second round's; by default the one last used.
            again: The givers who give a revoked proxy to the same holder anew. Otherwise that is refused, since
                the row may only have been left in the table.

        Spec: ELG-12, PRX-2
        """
        state = self._state_for(origin)
        proxies = read_mandates(mandates, state, limit, check_contests=state.origin == self._first_origin)
        earlier = {(note.voter, note.holder) for note in state.notes if note.origin == state.origin}
        if revoked := [
            giver for giver, holder in proxies.items() if (giver, holder) in earlier and giver not in again
        ]:
            raise ParameterError(
                "No proxy was signed, since those given by {voters} were revoked. Delete their rows, or confirm each "
                "new mandate with --again ID.",
                voters=name_some(revoked),
                check="ELG-12",
            )
        notes = state.next_notes({}, proxies)
        self._commit(replace(state, notes=state.notes + notes))
        return notes

    def printable_batches(self) -> list[Batch]:
        """Return the batches whose voting codes are still in `print/`."""
        return [batch for batch in self._state.batches if is_file(table_path(self._folder, batch))]

    def print_letters(
        self, batch: Batch, text: LetterText, *, progress: Progress | None = None
    ) -> list[Path]:
        """Write a printable batch as PDF files of at most 200 A4 pages, and return their paths; they are secret.

        Raises:
            StateError: typst is not installed (DOC-3), or the batch's table was changed (ELG-3).
        """
        self._commit(replace(self._state, text=text))
        return write_pdf(table_path(self._folder, batch), batch, self._state.recipients, text, progress)

    def _state_for(self, origin: str | None) -> State:
        if origin is None:
            return self._state
        verify_origin(origin)
        return replace(self._state, origin=origin)

    def _just_replaced(self, state: State) -> list[str]:
        """Return the voters whose last note for this origin is that of a letter which is still in `print/`."""
        present, keys = {batch.number for batch in self.printable_batches()}, state.newest_keys()
        newest = {voter: batch.number for batch in state.batches for voter in batch.voters}
        return [
            voter
            for voter, note in state.last_notes().items()
            if note.key == keys[voter] and newest[voter] in present
        ]

    def _with_batch(
        self, state: State, voters: list[str], progress: Progress | None
    ) -> tuple[State, dict[str, bytes]]:
        batch = Batch(len(state.batches) + 1, voters, voters[0] in state.keys, int(time.time()))
        codes, keys = draw_codes(self._store, batch.number, voters, progress)
        table = letters_table(codes, state.recipients).decode()
        return replace(state, batches=[*state.batches, batch], unwritten=table), keys

    def _commit(self, state: State) -> None:
        if state == self._state and not state.unwritten:
            return
        if self._state.unwritten:  # saving over it would lose these voting codes
            raise StateError(
                "The last batch is not written yet; open the issuer's folder again.", check="ELG-3"
            )
        self._store.save(state)
        self._state = state
        self._write_files()

    def _write_files(self) -> None:
        """Bring the files in clear up to date, and then forget the voting codes."""
        state = self._state
        if not state.keys:
            return
        notes = write_notes({note: note.sign(self._store.signer) for note in state.notes})
        for name, data in ((NOTES, notes), (KEYS, VoterKeys(self.key, state.keys).to_csv())):
            if not holds(self._folder / name, data):
                write_durably(self._folder / name, data, mode=0o600)
        if state.unwritten:
            remove_tree(self._folder / UNFINISHED)
            write_letters_table(table_path(self._folder, state.batches[-1]), state.unwritten.encode())
            self._store.save(state := replace(state, unwritten=""))
            self._state = state
        protect(self._folder / PRINT)
