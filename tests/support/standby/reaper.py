# SPDX-License-Identifier: GPL-3.0-or-later
"""Cleans up when its standard input ends, which also happens if its parent is killed.

reaper.py run COMMAND...   runs a program, then kills it and all its descendants
reaper.py remove FOLDER    removes a folder
"""

import ctypes
import os
import select
import shutil
import subprocess
import sys
from contextlib import suppress
from pathlib import Path

import psutil

_PR_SET_CHILD_SUBREAPER, _IPC_RMID = 36, 0


def run(*command: str) -> None:
    ctypes.CDLL(None).prctl(_PR_SET_CHILD_SUBREAPER, 1)  # PostgreSQL detaches itself from Patroni
    user, _, group = os.environ.pop("RUN_AS", "").partition(":")
    account = {"user": int(user), "group": int(group), "extra_groups": []} if user else {}
    program = subprocess.Popen(command, stdin=subprocess.DEVNULL, **account)
    while not select.select([sys.stdin], [], [], 0.1)[0]:
        if os.waitpid(-1, os.WNOHANG)[0] == program.pid:
            break
    while family := psutil.Process().children(recursive=True):
        for step in (psutil.Process.suspend, psutil.Process.kill):  # none may react to another's death
            for process in family:
                with suppress(psutil.NoSuchProcess):
                    step(process)
        with suppress(ChildProcessError):
            os.wait()
            while os.waitpid(-1, os.WNOHANG)[0]:
                pass


def remove(folder: str) -> None:
    sys.stdin.read()
    for file in Path(folder).glob("*/postmaster.pid"):  # a killed PostgreSQL leaves its shared memory
        with suppress(IndexError):
            ctypes.CDLL(None).shmctl(int(file.read_text().splitlines()[6].split()[1]), _IPC_RMID, None)
    shutil.rmtree(folder)


if __name__ == "__main__":
    {"run": run, "remove": remove}[sys.argv[1]](*sys.argv[2:])
