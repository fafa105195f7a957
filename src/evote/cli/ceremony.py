# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands of the key ceremony: the guided session, and deal, check, drill, codes for unattended runs."""

from __future__ import annotations

from contextlib import ExitStack
from functools import partial
from pathlib import Path

import click

from evote.board.record_folder import ElectionFolder
from evote.cli.terminal.console import say, waiting
from evote.cli.terminal.holder import check_share, open_holder
from evote.cli.terminal.new_codes import ask_new_code
from evote.cli.terminal.options import (
    A_FILE,
    A_FOLDER,
    SessionCommands,
    actor_option,
    code_file_option,
    folder_argument,
    out_option,
    share_option,
)
from evote.cli.terminal.reading import ask_unseen, read_codes
from evote.keys.ceremony import (
    is_dealt_anew,
    read_keys,
    read_verified_keys,
    verify_code_of,
)
from evote.keys.codes import random_code
from evote.keys.drill_progress import read_drill_progress
from evote.keys.share_file import read_share_file
from evote.manifest import Draft
from evote.manifest.draft import read_draft
from evote.notices import notice
from evote.office.office import Office
from evote.phrases import Phrase
from evote.record import layout
from evote.record.quorum import names_at
from evote.sessions.dealing import say_fingerprint
from evote.sessions.people import named


@click.group(cls=SessionCommands)
def ceremony() -> None:
    """The set-up of an election by its bureau, from the lists to the open vote.

    evote ceremony DIR is a guided session on a terminal: it takes you through every step, says who must be present, and
    resumes after an interruption. On a trustee's copy it performs that trustee's tasks. The commands below run single
    steps, unattended.

    Example: evote ceremony election
    """


@ceremony.command(name=SessionCommands.SESSION, hidden=True)
@folder_argument
@actor_option
def session(directory: Path, actor: str) -> None:
    """Guide the bureau through setting up an election.

    Example: evote ceremony election
    """
    from evote.cli.guided import hold_ceremony

    hold_ceremony(directory, actor)


@ceremony.command()
@folder_argument
@click.option("--out", "shares", required=True, type=A_FOLDER,
              help="Folder for the share files, on a medium that the holders take away.")  # fmt: skip
@click.option("--codes", type=A_FILE,
              help="Activation codes for scripted runs: lines of trustee, TAB, code.")  # fmt: skip
@click.option("--again", is_flag=True, help="Deal a new key; the earlier shares become useless.")
@actor_option
def deal(directory: Path, shares: Path, codes: Path | None, actor: str, *, again: bool) -> None:
    """Generate the election key, certify it, split it among the bureau, and forget it.

    Run it on a machine without a network. Each holder types their own activation code.

    Example: evote ceremony deal election --out /media/usb/shares
    """
    office = Office.open(directory, actor=actor)
    with ExitStack() as shown:

        def chosen() -> dict[str, str]:
            found = read_codes(codes) if codes else _choose_codes(office.draft)
            bits = office.draft.sizes.modulus_bits // 2
            shown.enter_context(waiting(Phrase("Searching for two safe primes of {bits} bits", bits=bits)))
            return found

        files = office.deal_keys(chosen, shares, again=again)
    for trustee in files:
        say("Wrote {path}.share", path=shares / trustee)
    say_fingerprint(read_keys(directory))
    say("Each holder takes their own file; then destroy those in {folder}.", folder=shares)
    say("Next: each trustee runs, twice: evote ceremony check {directory} --share FILE", directory=directory)


def _choose_codes(draft: Draft) -> dict[str, str]:
    """Return an activation code for every holder before anything is generated."""
    chosen: dict[str, str] = {}
    for _, member in draft.policy.members:
        verify = partial(verify_code_of, member, others=chosen, draft=draft)
        chosen[member.id] = ask_new_code(named(member), verify, partial(ask_unseen, option="--codes"))
    return chosen


@ceremony.command()
@click.option("--number", default=6, show_default=True, type=click.IntRange(1, 100), help="Number of codes.")
def codes(number: int) -> None:
    """Print random activation codes, to be cut apart, folded and drawn by the holders.

    Each holder draws one unseen, types it in the ceremony, and keeps it in a sealed envelope. The codes are easy to
    type on a French and on an English keyboard.

    Example: evote ceremony codes --number 6
    """
    for _ in range(number):
        say("{code}", code=random_code())


@ceremony.command()
@folder_argument
@share_option
@code_file_option
@out_option
def check(directory: Path, share_file: Path, code_file: Path | None, out: Path | None) -> None:
    """Check a trustee's own share and do their part of the drill.

    Each trustee runs it twice: first for the contribution, then, when all have contributed, for the shares. At any time
    after sealing, it signs a statement that the share opens.

    Example: evote ceremony check election --share moreau.share
    """
    file, record = read_share_file(share_file), ElectionFolder(directory).record
    if record.has(layout.SEAL) and (election := record.election()).seal.keys == file.header.keys:
        sealed = open_holder(directory, share_file, code_file, election.keys, out)
        if not record.has(layout.OPEN) and is_dealt_anew(directory, election.keys):
            notice(
                "A new key was dealt after sealing; this share belongs to the old one and is of no use for the count."
            )
        check_share(sealed)
        return
    keys = read_verified_keys(directory, read_draft(directory))
    holder = open_holder(directory, share_file, code_file, keys, out)
    with waiting(Phrase("Computing the drill shares")):
        contributed, posted = holder.drill()
    say("The share of {who} is valid.", who=named(holder.person))
    say_fingerprint(keys)
    if contributed:
        say("Contributed to the drill.")
    if posted:
        say("Posted the drill shares.")
    progress = read_drill_progress(directory, keys, out)
    if progress.without_contribution:
        say("Still to contribute: {names}.", names=names_at(keys, progress.without_contribution))
    elif progress.without_shares:
        say("Still to post shares: {names}.", names=names_at(keys, progress.without_shares))
    else:
        say("Everyone has posted. Next: evote ceremony drill {directory}", directory=directory)


@ceremony.command()
@folder_argument
@actor_option
def drill(directory: Path, actor: str) -> None:
    """Open the drill values with every required quorum, to show that the key will open on election night.

    Example: evote ceremony drill election
    """
    with waiting(Phrase("Opening the drill values with every required quorum")):
        Office.open(directory, actor=actor).drill()
    say("The key opens with every required quorum. Next: evote seal {directory}", directory=directory)
