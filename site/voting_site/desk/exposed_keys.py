# SPDX-License-Identifier: GPL-3.0-or-later
"""Remembers the public keys of voting codes that have reached this machine, so that no election is sealed with them."""

from __future__ import annotations

from contextlib import suppress
from itertools import islice, product
from typing import Final

from django.conf import settings
from django.dispatch import receiver

from evote._core.encoding.base64url import decode_base64url
from evote._core.manifest.regime import SECOND_ROUND_SUFFIX
from evote.errors import REFUSALS, EvoteError
from evote.frontend.files import make_folder, write_durably
from evote.notices import collect_notices
from evote.office.setup.issuer_notes import received_notes
from evote.storage.credentials.credential import Credential, stretch_code
from evote.storage.credentials.files import MAX_FILE_BYTES
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.files import paths_in
from evote.storage.tables.header import Column
from evote.storage.tables.reading import read_rows
from evote.storage.tables.row_errors import Faults
from voting_site.desk.election_folders import DeskElection, list_elections
from voting_site.form_validation import letters_received

_FOLDER: Final = "exposed-keys"
_SAMPLE: Final = 3  # a key is slow to derive, and one is enough to refuse its whole file


@receiver(letters_received)
def _remember(data: bytes, **_: object) -> None:
    """Note the keys for every election that has yet to open, since the file does not say whose it is."""
    letters = []
    with suppress(*REFUSALS), collect_notices(alone=True):  # the page refuses the file anyway
        rows = read_rows(
            data, (Column("voter_id"), Column("code")), Faults("{reason}", "ELG-3", ""), MAX_FILE_BYTES
        )
        letters = [row for _line, row in islice(rows, _SAMPLE)]
    for desk_election in list_elections() if settings.DESK else ():
        with suppress(EvoteError):  # the list of elections names an unreadable one
            if not (desk_election.is_copy or desk_election.was_opened):
                _store(desk_election, letters)


def _store(desk_election: DeskElection, letters: list[dict[str, str]]) -> None:
    origin = desk_election.election.origin
    for made_for, letter in product({origin, origin.removesuffix(SECOND_ROUND_SUFFIX)}, letters):
        with suppress(*REFUSALS):  # a damaged code
            key = Credential(stretch_code(letter["code"], made_for, letter["voter_id"])).public
            make_folder(folder := desk_election.desk_path(_FOLDER), mode=0o700)
            write_durably(folder / key.hex(), b"", mode=0o600)


def stored(desk_election: DeskElection) -> set[bytes]:
    """Return the keys whose codes are known to have been sent here."""
    return {bytes.fromhex(path.name) for path in paths_in(desk_election.desk_path(_FOLDER), "[0-9a-f]" * 64)}


def are_in_use(desk_election: DeskElection) -> bool:
    """Tell whether the roll, or a replacement letter, has such a key."""
    if not ((issuer := desk_election.election.issuer) and (exposed := stored(desk_election))):
        return False
    keys = {decode_base64url(key) for voter in desk_election.office.voters() if (key := voter.slots[0].key)}
    keys |= {note.key for note in received_notes(ElectionFolder(desk_election.folder).private, issuer)}
    return not exposed.isdisjoint(keys)
