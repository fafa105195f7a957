# SPDX-License-Identifier: GPL-3.0-or-later
"""Decrypting a trustee's share file with its activation code, and checking the share."""

from __future__ import annotations

import time
from pathlib import Path

from evote.cli.terminal.console import format_time, say
from evote.cli.terminal.secret_input import ask_code
from evote.office.ceremony.share_files import read_share_file
from evote.office.trustee import Trustee
from evote.record.keys import KeyRecord
from evote.record.quorum import role_name


def unlock_share(
    directory: Path, share_file: Path, code_file: Path | None, keys: KeyRecord, out: Path | None
) -> Trustee:
    """Decrypt a share file with the code from `code_file` or a hidden prompt, and return its `Trustee`."""
    code = ask_code(read_share_file(share_file).header.name, code_file)
    return Trustee.open(directory, share_file, code, keys=keys, out=out)


def check_share(unlocked: Trustee) -> None:
    """Check a trustee's share against the sealed key, post a signed statement of that, and report it."""
    path = unlocked.check()
    say(
        "The share of {name} ({role}) opens and is the sealed one: {time}.",
        name=unlocked.person.name,
        role=role_name(unlocked.person.role),
        time=format_time(int(time.time())),
    )
    say("The statement is in {path}; evote collect brings it over from a trustee's machine.", path=path)
