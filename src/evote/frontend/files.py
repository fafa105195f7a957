# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the voting client is, and how to write, move and copy files in a folder that a standby server mirrors."""

from typing import TYPE_CHECKING

from evote._internal.lazy_imports import lazy_exports

if TYPE_CHECKING:
    from evote.office.box.stores.schema_removal import drop_shared_stores
    from evote.office.election_snapshot import load_snapshot, snapshot_election
    from evote.office.restore import restore_election
    from evote.software import client_folder
    from evote.storage.files import make_folder, move, remove_file, remove_tree, write_durably

__all__ = [
    "client_folder",
    "drop_shared_stores",
    "load_snapshot",
    "make_folder",
    "move",
    "remove_file",
    "remove_tree",
    "restore_election",
    "snapshot_election",
    "write_durably",
]
_HOMES = {
    "evote.office.restore": ["restore_election"],
    "evote.software": ["client_folder"],
    "evote.office.box.stores.schema_removal": ["drop_shared_stores"],
    "evote.office.election_snapshot": ["load_snapshot", "snapshot_election"],
    "evote.storage.files": ["make_folder", "move", "remove_file", "remove_tree", "write_durably"],
}
__getattr__ = lazy_exports(__name__, _HOMES)
