# SPDX-License-Identifier: GPL-3.0-or-later
"""Opening and checking a share from a command."""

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
    """Open a share with the code from `code_file` or a prompt."""
    code = ask_code(read_share_file(share_file).header.name, code_file)
    return Trustee.open(directory, share_file, code, keys=keys, out=out)


def check_share(holder: Trustee) -> None:
    """State that a share opens and is the sealed one."""
    path = holder.check()
    say(
        "The share of {name} ({role}) opens and is the sealed one: {time}.",
        name=holder.person.name,
        role=role_name(holder.person.role),
        time=format_time(int(time.time())),
    )
    say("The statement is in {path}; evote collect brings it over from a trustee's machine.", path=path)
