# SPDX-License-Identifier: GPL-3.0-or-later
"""The trustees' encrypted share files that the server keeps for them, and the erasure of secret files.

Spec: RMT-7
"""

from __future__ import annotations

from collections.abc import Collection

from evote.office.remote.stored_state import exchange_folder, make_private_folder
from evote.record.key_share import KeyShareFile
from evote.storage.file_location_type import Location
from evote.storage.files import entries_of, file_info, overwrite, remove_file, write_durably


def shares_folder(directory: Location, trustee: str) -> Location:
    """Return the private folder of one trustee's stored share files."""
    return exchange_folder(directory) / "shares" / trustee


def share_path(directory: Location, trustee: str, keys: str) -> Location:
    """Return where a trustee's share file is stored, given the hexadecimal digest of its key."""
    return shares_folder(directory, trustee) / f"{keys}.json"


def stored_keys(directory: Location, trustee: str) -> list[str]:
    """Return the hexadecimal digests of the keys for which the server stores a share file of this trustee."""
    names = (entry.name for entry in entries_of(shares_folder(directory, trustee), leftovers=True))
    return [name.removesuffix(".json") for name in names if not name.startswith(".")]


def store_share(directory: Location, file: KeyShareFile) -> None:
    """Store a trustee's encrypted share file."""
    trustee = file.header.trustee
    make_private_folder(shares_folder(directory, trustee))
    write_durably(share_path(directory, trustee, file.header.keys.hex()), file.to_bytes(), mode=0o600)


def erase_shares(directory: Location, trustee: str, *, keep: Collection[str] = ()) -> None:
    """Erase a trustee's stored share files, except those of the keys whose hexadecimal digests are in `keep`."""
    erase_files(shares_folder(directory, trustee), keep={f"{keys}.json" for keys in keep})


def erase_files(folder: Location, *, keep: Collection[str] = ()) -> None:
    """Overwrite and remove the files of a folder, with any that an interrupted write left, except those named."""
    for entry in entries_of(folder, leftovers=True):
        if entry.name not in keep and (info := file_info(entry.path)):
            overwrite(entry.path, bytes(info.size), sync=True)
            remove_file(entry.path)
