# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host's operator must know about `EVOTE_KEY` and the votes whose key the server holds.

Spec: RMT-28
"""

from __future__ import annotations

from collections.abc import Collection, Container, Iterator, Sequence
from contextlib import suppress
from pathlib import Path

from evote.errors import EvoteError
from evote.office.remote.host_key import HostKey
from evote.office.remote.server_key import is_spare_code_outdated
from evote.office.remote.share_code import WRONG_KEY, ShareCode
from evote.office.remote.stored_state import lock_path, server_key_folder
from evote.phrases import Phrase
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.files import try_lock

OLDER_KEYS_UNUSED = (
    "Every vote opens with the key whose id is %s, the first of this scheduler's EVOTE_KEY. The others are no longer "
    "needed."
)


def clear_code_warnings(folder: Path, host_key: HostKey) -> Iterator[Phrase]:
    """Yield a sentence if a real vote's folder alone opens its ballots, unless the host is a trial."""
    if host_key.is_optional and not host_key.keys:
        return
    if ShareCode(server_key_folder(folder)).in_clear() and read_draft(folder).mode == "REAL":
        yield Phrase(
            "This vote's key is stored without EVOTE_KEY, so any copy of its folder reveals the votes. Keep the folder "
            "out of other backups and snapshots until the vote has ended, and erase those that exist."
        )


def wrong_key_warnings(folder: Path, host_key: HostKey) -> Iterator[Phrase]:
    """Yield a sentence if this process cannot open a vote's key. If only an older key can, add the newest."""
    code = ShareCode(server_key_folder(folder))
    if code.find(host_key) is None:
        if code.names():  # asked second, since the count may erase them meanwhile
            yield WRONG_KEY
    elif code.is_outdated(host_key):
        with try_lock(lock_path(folder, "advance")) as is_held:
            if is_held:  # otherwise the scheduler is at work, and does it
                code.renew(host_key)


def are_older_keys_unused(folders: Collection[Path], host_key: HostKey) -> bool:
    """Tell whether the host has several keys, and may be told that the first is enough for all these votes."""
    if len(host_key.keys) > 1:
        with suppress(EvoteError, OSError):  # a vote that cannot be read may need any of them
            codes = [ShareCode(server_key_folder(folder)) for folder in folders]
            is_outdated = any(code.is_outdated(host_key) for code in codes)
            if not (is_outdated or any(map(is_spare_code_outdated, folders))):
                return are_others_older(host_key, [ids for code in codes if (ids := code.key_ids(host_key))])
    return False


def are_others_older(host_key: HostKey, opened_by: Sequence[set[str]], former: Container[str] = ()) -> bool:
    """Tell whether the keys after the first are on their way out, or else whether any of them would do as well.

    A scheduler that still has OLD,NEW must not seem to say that NEW is enough, while some vote lacks it.

    Args:
        opened_by: For each vote that needs a key, the ids of those that open it.
        former: The ids of the keys that are known to have been a scheduler's first.
    """
    used = {key.id for key in host_key.keys[1:] if any(key.id in ids for ids in opened_by)}
    is_safe = all(key in former or all(key in ids for ids in opened_by) for key in used)
    return is_safe and bool(used or not opened_by)
