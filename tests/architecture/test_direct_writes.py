# SPDX-License-Identifier: GPL-3.0-or-later
"""Files change through `evote.storage`: a standby server would silently miss any other change.

This reads the sources; `tests/standby/test_desk_on_two_disks.py` compares the disks.
"""

from __future__ import annotations

import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
# Each begins with a fixed text, which makes the search quick.
_WRITES = [
    r"\.(write_text|write_bytes|unlink|rename|mkdir|rmdir|chmod|touch|symlink_to|hardlink_to|extractall)\(",
    r"\.replace\([\w./ ]+\)",
    r"os\.(replace|remove|makedirs|link|symlink|f?truncate|utime|pwrite|O_WRONLY|O_RDWR|O_CREAT)\b",
    r"shutil(\.(copy|move|rmtree|unpack)| import)",
    r"""open\((.*?[ =])??"([wax]|r\+)[b+]*"[,)]""",
    r"sqlite3\.connect\(",
    r"fcntl\.(flock|lockf)\(",
    r"create_file\(",
    r"_owned(_folder)?\(",
]
_STORAGE_ITSELF = re.compile(r"evote/storage/(mirror/)?\w+\.py")
_NEVER_IN_A_SERVED_FOLDER = ("evote/cli/", "voting_site/demo/", "voting_site/desk/laptop/")
_EXCEPTIONS = {  # reason -> file -> number of direct writes
    "not in a shared folder, by a test at run time": {
        "evote/office/box/stores/sqlite_replacement_check.py": 2,
        "evote/office/ceremony/share_files.py": 3,
        "voting_site/desk/encrypted_election_transfer.py": 4,
        "voting_site/settings.py": 1,
        "voting_site/sqlite_checkpoints.py": 1,
    },
    "a board's database, which has no folder": {
        "evote/storage/sql_board/address.py": 1,
    },
    "before the folder is shared": {
        "voting_site/command/site_folder_creation.py": 4,
    },
    "a temporary file, which the storage then moves": {
        "evote/office/archive/writer.py": 2,
    },
    "a backup, or a folder that is being restored": {
        "evote/web/_hosting/backup/file.py": 4,
        "evote/web/_hosting/backup/local_buffer.py": 1,
        "voting_site/backup/destination.py": 1,
    },
    "a lock or cache of this machine": {
        "evote/verify/parallel/cache.py": 4,
        "voting_site/health/disks.py": 1,
        "voting_site/overload/admission_queue.py": 2,
        "voting_site/standby/supervisor_lock.py": 3,
        "voting_site/standby/term_start.py": 2,
    },
    "memory, /proc or the system's temporary folder": {
        "evote/_internal/worker_process.py": 2,
        "evote/office/box/stores/connect.py": 1,
        "evote/office/issuer/printing.py": 2,
        "evote/storage/tables/formats/xlsx.py": 1,
        "voting_site/office/logo_form.py": 2,
    },
}


def count_writes(source: str) -> int:
    return sum(len(re.findall(pattern, source)) for pattern in _WRITES)


def test_only_the_listed_files_write_without_the_storage() -> None:
    found = {
        name: count
        for package in (ROOT / "src/evote", ROOT / "site/voting_site")
        for path in package.rglob("*.py")
        for name in [path.relative_to(package.parent).as_posix()]
        if not (_STORAGE_ITSELF.fullmatch(name) or name.startswith(_NEVER_IN_A_SERVED_FOLDER))
        if (count := count_writes(path.read_text(encoding="utf-8")))
    }
    assert found == {name: count for files in _EXCEPTIONS.values() for name, count in files.items()}


@pytest.mark.parametrize(
    ("source", "count"),
    [
        ('file.unlink(); old.replace(new); open(name, "ab"); path.open(mode="w"); shutil.rmtree(top)', 5),
        ('text.replace("a", "b"); draft.replace(title=title); path.open("rb"); remove_file(path)', 0),
    ],
)
def test_search_tells_writes_from_other_calls(source: str, count: int) -> None:
    assert count_writes(source) == count
