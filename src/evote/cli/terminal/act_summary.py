# SPDX-License-Identifier: GPL-3.0-or-later
"""Printing an act (seal, opening or closing) that still lacks the bureau's signatures."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from evote.board.pending_acts import ActsFolder
from evote.cli.terminal.console import say
from evote.documents.act_text import (
    describe_act,
)
from evote.errors import StateError
from evote.wizard.prompts import show_lines


@contextmanager
def showing_unsigned_act(directory: Path, name: str) -> Iterator[None]:
    """If the block fails because the act `name` lacks signatures, print the act and how to sign it."""
    try:
        yield
    except StateError as error:
        if (error.check, error.subject) == ("ACT-8", name):
            folder = ActsFolder(directory)
            election = folder.election_of(name)
            show_lines(describe_act(folder.read_any(name), election, folder.record, folder.proposed_circle()))
            say("Next: trustees run: evote sign {directory} --share FILE", directory=directory)
            say("Then run this command again.")
        raise
