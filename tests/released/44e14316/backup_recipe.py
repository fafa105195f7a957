"""The recipe for backups in docs/how-to/embed.md of 44e14316, word for word. `club` and `voting` are the host's modules."""

import os
import shutil
from pathlib import Path

import club
from evote.frontend.files import attach_spare, load_snapshot, restore_election, snapshot_election
from voting import votes


def back_up(name, backup: Path, spare: Path):
    def write(file, data):  # piece by piece; a folder's name ends in "/"
        (backup / "vote" / os.path.dirname(file)).mkdir(mode=0o700, parents=True, exist_ok=True)
        if not file.endswith("/"):
            with open(backup / "vote" / file, "ab", opener=lambda *how: os.open(*how, 0o600)) as copy:
                copy.write(data)

    backup.mkdir(mode=0o700)  # a new folder each time
    attach_spare(votes[name].office.folder, spare)
    snapshot = snapshot_election(votes[name].office.folder, write)
    if (used_keys := Path(club.FOLDER, "used-keys")).exists():  # so that no key serves twice
        shutil.copytree(used_keys, backup / "used-keys")
    (backup / "time").write_text(str(snapshot.time))  # last: without it, the backup is unfinished


def restore(name, backup: Path):
    time, folder = int((backup / "time").read_text()), Path(club.FOLDER, "elections", name)
    Path(club.FOLDER).mkdir(mode=0o700, exist_ok=True)
    shutil.copytree(backup / "vote", folder)
    if (backup / "used-keys").exists():
        shutil.copytree(backup / "used-keys", Path(club.FOLDER, "used-keys"), dirs_exist_ok=True)
    load_snapshot(folder)
    return restore_election(folder, [], backup_time=time)
