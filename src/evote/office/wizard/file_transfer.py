# SPDX-License-Identifier: GPL-3.0-or-later
"""Exchanging files with trustees' machines by USB drive in a guided session."""

from __future__ import annotations

from pathlib import Path
from typing import Final

from evote.errors import StateError
from evote.languages import describe_error
from evote.office.ceremony.share_handover import read_share_files
from evote.office.organiser_api import Office
from evote.office.trustee_usb_file_exchange import Collected
from evote.office.wizard.open_shares import close_shares
from evote.office.wizard.prompts import BACK, ask_folder, choose, confirm, tell, tell_in_terminal
from evote.office.wizard.ui import GoBack, current_ui
from evote.phrases import Phrase
from evote.storage.election.operations_journal import SERVICE
from evote.storage.election.trustee_inbox import INBOX

USB_DRIVE_LABEL: Final = Phrase("A trustee uses their own machine: carry the files on a spare USB stick")


def ask_usb_folder() -> Path:
    """Ask for the folder on a USB drive from which public files are to be read."""
    return current_ui().ask_path(Phrase("Folder on the stick:"), "exchange")


def exchange_files(directory: Path, trustees_command: Phrase) -> None:
    """Offer to export the election to a USB drive (EXC-4) or collect trustees' files; may raise `GoBack`."""
    close_shares()  # people leave the room
    entries = (
        Phrase("Write the files for the trustees to a stick"),
        Phrase("Collect what they posted"),
        BACK,
    )
    chosen = choose("What do you want to do?", entries)
    if entries[chosen] is BACK:
        raise GoBack
    if chosen == 1:
        show_collected(Office(directory, SERVICE).collect(ask_usb_folder()))
    else:
        export_to_usb_drive(directory, trustees_command)


def export_to_usb_drive(directory: Path, trustees_command: Phrase) -> None:
    """Export the election's public files to a USB drive, first collecting any trustees' files on it."""
    office = Office(directory, SERVICE)
    folder = ask_folder("Folder on the stick:", "exchange")
    if owners := sorted({file.header.name for _, file in read_share_files(folder)}):
        tell(
            "{folder} also holds the share of {names}: do not give this stick to anyone else.",
            folder=folder,
            names=", ".join(owners),
        )
        if not confirm("Write the files to it anyway?"):
            raise GoBack
    try:
        done = office.export(folder)
    except StateError as error:
        if error.subject != INBOX:
            raise
        if not confirm("This stick holds trustees' files that have not been collected. Collect them first?"):
            raise GoBack from None
        show_collected(office.collect(folder))
        done = office.export(folder)
    tell(
        Phrase(
            "{folder} holds {number} file of the election, which is not secret.",
            "{folder} holds {number} files of the election. None of them is secret.",
            done.files,
            folder=folder,
        )
    )
    if current_ui().is_terminal:
        tell("Each trustee runs this on their own machine, with this stick:")
        current_ui().show_command(trustees_command)
    else:
        tell("Each trustee plugs this stick into their own machine, where their desk shows what is due.")
    tell("Then bring the stick back here.")


def show_collected(found: Collected) -> None:
    """Show which of the trustees' files on a USB drive were imported, were already present, or were refused."""
    for name, file in found.brought:
        if not name:
            tell("Collected: {file}.", file=file)
        elif current_ui().is_terminal:
            tell("Collected: {file} from {name}.", file=file, name=name)
    if not current_ui().is_terminal:
        for name in dict.fromkeys(name for name, _ in found.brought if name):
            tell("The work of {name} has been collected.", name=name)
    if found.kept:
        tell_in_terminal(
            Phrase(
                "{number} file was already here, identical or equivalent.",
                "{number} files were here already, identical or equivalent.",
                len(found.kept),
            )
        )
    for file, error in found.refused:
        tell("Refused: {file}: {reason}", file=file, reason=describe_error(error))
    if not found.brought:
        tell("Nothing new to collect.")
