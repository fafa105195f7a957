# SPDX-License-Identifier: GPL-3.0-or-later
"""Joins an election on a voting site by its link, and keeps the link beside the laptop's copy of the election.

The link is a bearer token, and is needed again weeks later at the count. It is stored encrypted, under a key in the
user's state folder, so that a copy or backup of the desk's folder does not hold it.
"""

from __future__ import annotations

import secrets
import shutil
from contextlib import suppress
from pathlib import Path
from typing import Final
from urllib.parse import urlsplit

from evote._core.crypto.password_encryption import decrypt_with_key, encrypt_with_key
from evote.errors import REFUSALS, EvoteError
from evote.frontend.files import make_folder, move, remove_tree, write_durably
from evote.office import RemoteElection
from evote.storage.election.manifest_draft_file import DRAFT_FILE
from evote.storage.files import hold_lock, is_file, read_bounded
from evote.verify.parallel.cache import state_folder
from evote.web._hosting.screens.page_locale import language
from voting_site.desk.election_folders import (
    STATION_FOLDER,
    DeskElection,
    desk_file,
    free_folder,
    list_elections,
    read_json,
    write_json,
)

_LINK_FILE: Final = "link.json"
_KEY_BYTES: Final = 32


def join(link: str) -> DeskElection:
    """Copy the election of this link from its voting site, and return the copy; an earlier one gets the new link."""
    make_folder(desk_file(""), mode=0o700)
    with hold_lock(desk_file("joining.lock")), RemoteElection(link, language=language()) as remote:
        state = remote.state()
        name = "" if state.you.role == "station" else state.you.name
        if known := _copy_for(remote.address, state.you.id):
            _save(known, link, remote.address, state.you.id, name)
            return known
        joining = DeskElection(desk_file("joining"))
        remove_tree(joining.folder)
        remote.sync(joining.folder)
        make_folder(joining.folder / STATION_FOLDER, mode=0o700)
        # See `DeskElection.election`.
        shutil.copy(joining.folder / DRAFT_FILE, joining.folder / STATION_FOLDER)
        joining.update_notes(zone=state.zone)
        _save(joining, link, remote.address, state.you.id, name)
        move(joining.folder, folder := free_folder(state.event))
    return DeskElection(folder)


def remote_election(copy: DeskElection) -> RemoteElection | None:
    """Return the server of a joined election; None if this user cannot read its link, and must paste it again."""
    stored = _stored(copy)
    with suppress(*REFUSALS, LookupError, ValueError, TypeError):
        link = decrypt_with_key(_link_key(), bytes.fromhex(stored["link"]), stored["address"].encode())
        return RemoteElection(link.decode(), language=language())
    return None


def describe_seat(copy: DeskElection) -> dict[str, str]:
    """Return the `host` of a joined election, and the `trustee` whose link it is: empty for the bureau's."""
    stored = _stored(copy)
    return {"host": urlsplit(str(stored.get("address", ""))).netloc, "trustee": stored.get("name", "")}


def _stored(copy: DeskElection) -> dict[str, str]:
    found = read_json(copy.desk_path(_LINK_FILE))
    return found if isinstance(found, dict) else {}


def _copy_for(address: str, participant: str) -> DeskElection | None:
    for copy in list_elections():
        with suppress(EvoteError, OSError):  # the list of elections names an unreadable one
            stored = _stored(copy) if copy.is_station else {}
            if (stored.get("address"), stored.get("participant")) == (address, participant):
                return copy
    return None


def _save(copy: DeskElection, link: str, address: str, participant: str, name: str) -> None:
    encrypted = encrypt_with_key(_link_key(), link.encode(), address.encode()).hex()
    seat = {"address": address, "participant": participant, "name": name}
    write_json(copy.desk_path(_LINK_FILE), seat | {"link": encrypted})


def _link_key() -> bytes:
    """Return this user's key for stored links, making it the first time."""
    file: Path = state_folder() / "desk-links.key"
    if not is_file(file) or len(read_bounded(file, _KEY_BYTES)) < _KEY_BYTES:
        make_folder(file.parent, mode=0o700)
        write_durably(file, secrets.token_bytes(_KEY_BYTES), mode=0o600)
    return read_bounded(file, _KEY_BYTES)
