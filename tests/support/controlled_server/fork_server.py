# SPDX-License-Identifier: GPL-3.0-or-later
"""`fork_server.py SITE PID_FILE` imports the site once, and runs `evote-site serve SITE` at each SIGUSR1.

Python programs that the server starts are forked from this state too, which saves seconds each. They are still children
of whoever starts them, with the same descriptors and process group.
"""

import _posixsubprocess
import ctypes
import fcntl
import gc
import json
import os
import runpy
import signal
import socket
import subprocess
import sys
import threading
from contextlib import suppress
from importlib import import_module
from pathlib import Path

import quick_site

_PR_SET_CHILD_SUBREAPER, _MAX_DESCRIPTOR = 36, 4096
_fork_exec, _prctl = _posixsubprocess.fork_exec, ctypes.CDLL(None).prctl


def _preload(site: str) -> None:
    os.environ["EVOTE_SITE"] = site
    quick_site.load()
    import_module("fault_hooks").install()
    assert threading.active_count() == 1
    gc.freeze()


def _wait_for_start(pid_file: Path) -> None:
    """Return in a child with a session of its own, once for each signal."""
    _prctl(_PR_SET_CHILD_SUBREAPER, 1)
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
    pid_file.write_text(str(os.getpid()))
    while signal.sigwait([signal.SIGUSR1]):
        for election in Path(os.environ["EVOTE_SITE"] + "-saved").glob("elections/[!.]*"):
            quick_site.settle_on(election)
        if not os.fork():
            break
    os.environ["WORKERS"] = pid_file.with_suffix(".workers").read_text()
    os.setsid()
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGUSR1])
    pid_file.write_text(str(os.getpid()))


def _keep_only(descriptors: dict[int, int]) -> None:
    """Give descriptors the numbers that are their keys, and close all others."""
    high = {number: fcntl.fcntl(old, fcntl.F_DUPFD, 512) for number, old in descriptors.items()}
    os.closerange(0, 512)
    for number, old in high.items():
        os.dup2(old, number)
    os.closerange(512, _MAX_DESCRIPTOR)


def _start_programs_through(helper: socket.socket) -> None:
    lock = threading.Lock()

    def fork_exec(*given):
        words = list(map(os.fsdecode, given[0]))
        start = next((place for place, word in enumerate(words) if word in ("-m", "-c")), 0)
        if words[0] != sys.executable or not start or given[4] or given[5] or given[15]:
            return _fork_exec(*given)
        standard = {
            number: number if old < 0 else old for number, old in enumerate(given[i] for i in (6, 9, 11))
        }
        passed = standard | {number: number for number in given[3] if number != given[13]}
        request = [
            words[start:],
            list(passed),
            dict(os.environ),
            os.getpgrp() if given[16] < 0 else given[16],
        ]
        with lock:
            _prctl(_PR_SET_CHILD_SUBREAPER, 1)  # to adopt the helper's grandchild
            socket.send_fds(helper, [json.dumps(request).encode()], list(passed.values()))
            pid, _adopted = helper.recv(32), helper.recv(32)
            _prctl(_PR_SET_CHILD_SUBREAPER, 0)
        return int(pid)

    _posixsubprocess.fork_exec = subprocess._fork_exec = fork_exec


def _fork_helper() -> list[str]:
    """Keep a copy of this process while it has no threads. In a program forked from it, return that one's arguments."""
    ours, theirs = socket.socketpair(type=socket.SOCK_SEQPACKET)
    if os.fork():
        theirs.close()
        _start_programs_through(ours)
        return []
    ours.close()
    _keep_only({0: theirs.detach()})
    channel = socket.socket(fileno=0)
    while True:
        request, descriptors, *_ = socket.recv_fds(channel, 1 << 17, 64)
        if not request:
            os._exit(0)
        if not os.fork():
            break
        for descriptor in descriptors:
            os.close(descriptor)
        os.wait()
        channel.send(b"adopted")
    words, numbers, environment, group = json.loads(request)
    pid = os.fork()
    with suppress(ProcessLookupError):
        os.setpgid(pid, group)
    if pid:
        channel.send(b"%d" % pid)
        os._exit(0)
    channel.detach()
    _keep_only(dict(zip(numbers, descriptors, strict=True)))
    os.environ.update(environment)
    return words


def _main(site: str, pid_file: str) -> None:
    _preload(site)
    _wait_for_start(Path(pid_file))
    words = ["-m", "voting_site", "serve", site]
    while forked := _fork_helper():
        words = forked
    option, program, *arguments = words
    sys.argv = [option, *arguments]
    if option == "-m":
        runpy.run_module(program, run_name="__main__", alter_sys=True)
    else:
        exec(program, {})


if __name__ == "__main__":
    _main(*sys.argv[1:])
