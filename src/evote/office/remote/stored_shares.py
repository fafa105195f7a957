# SPDX-License-Identifier: GPL-3.0-or-later
"""The trustees' encrypted share files that the server keeps for them, and the erasure of secret files.

Spec: RMT-7
"""

from __future__ import annotations

from collections.abc import Collection

from evote._core.record.key_share import KeyShareFile
from evote.office.remote.refusal import ExchangeRefusal, forbidden, judging, verify_size
from evote.office.remote.stored_state import exchange_folder, make_private_folder
from evote.storage.file_location_type import Location
from evote.storage.files import entries_of, file_info, overwrite, remove_file, write_durably


def parse_own_share(data: bytes, trustee: str) -> KeyShareFile:
    """Read an untrusted share file that a trustee wants stored; refuse it if it is another's."""
    verify_size(data, KeyShareFile.max_bytes)
    with judging():
        file = KeyShareFile.from_bytes(data)
    if file.header.trustee != trustee:
        raise forbidden()
    return file


def none_stored() -> ExchangeRefusal:
    """Return the refusal of a request for a share file that the server lacks."""
    return ExchangeRefusal("The server has no share file of yours.", kind="absent", check="RMT-7")


def not_kept() -> ExchangeRefusal:
    """Return the refusal of a share file where none is stored, or after its destruction."""
    return ExchangeRefusal("The server does not keep this share file.", kind="conflict", check="RMT-7")


def another_stored() -> ExchangeRefusal:
    """Return the refusal to replace a share file of the election's key."""
    return ExchangeRefusal("Another share file of yours is stored.", kind="conflict", check="RMT-7")


def of_another_key() -> ExchangeRefusal:
    """Return the refusal of a share file that is not for the election's key."""
    return ExchangeRefusal("The key share belongs to another election.", check="KEY-8")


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
