# SPDX-License-Identifier: GPL-3.0-or-later
"""A holder's operations on their share, used by both commands and sessions."""

from __future__ import annotations

import time
from pathlib import Path

from evote.cli.terminal.console import moment, progress_bar, say, waiting
from evote.cli.terminal.dialogue import read_out, tell
from evote.cli.terminal.people import named
from evote.cli.terminal.reading import ask_code
from evote.keys.share_file import read_share_file
from evote.office.trustee import Proposal, Trustee
from evote.phrases import Phrase
from evote.record.keys import KeyRecord
from evote.record.quorum import role_name


def open_holder(
    directory: Path, share_file: Path, code_file: Path | None, keys: KeyRecord, out: Path | None
) -> Trustee:
    """Open a share with the code from `code_file` or a prompt."""
    code = ask_code(read_share_file(share_file).header.name, code_file)
    return Trustee.open(directory, share_file, code, keys=keys, out=out)


def read_out_act(
    directory: Path, name: str, workers: int | None, introduction: Phrase | None = None
) -> Proposal:
    """Verify and show a pending act."""
    with progress_bar("Verifying the acts to sign") as progress:
        proposal = Proposal.read(directory, name, workers=workers, progress=progress)
    if introduction:
        tell(introduction)
    read_out(proposal.lines)
    return proposal


def take_part(holder: Trustee) -> None:
    """Run and report the holder's next step in the drill."""
    with waiting("Processing the share"):
        contributed, posted = holder.drill()
    if contributed:
        tell("{who} has contributed to the drill.", who=named(holder.person))
    if posted:
        tell("{who} has posted the drill shares.", who=named(holder.person))


def check_share(holder: Trustee) -> None:
    """State that a share opens and is the sealed one."""
    path = holder.check()
    say(
        "The share of {name} ({role}) opens and is the sealed one: {time}.",
        name=holder.person.name,
        role=role_name(holder.person.role),
        time=moment(int(time.time())),
    )
    say("The statement is in {path}; evote collect brings it over from a trustee's machine.", path=path)


def destroy_share(holder: Trustee, workers: int | None = None, *, by_hand: bool = False) -> None:
    """Destroy a share, and say what is left for its holder to do."""
    with progress_bar("Verifying the record first") as progress:
        path = holder.destroy(by_hand=by_hand, workers=workers, progress=progress)
    if by_hand:
        tell("Destroy the medium now, in front of the bureau: the statement says that it is destroyed.")
    else:
        tell("The share of {name} has been overwritten and removed.", name=holder.person.name)
    tell("The statement is in {path}; evote collect brings it over from a trustee's machine.", path=path)
    tell(
        "USB sticks and solid-state disks may keep old copies of overwritten data, still protected by the activation "
        "code: destroy the stick itself, and the envelope with the code. Destroy other copies of the file too."
    )
