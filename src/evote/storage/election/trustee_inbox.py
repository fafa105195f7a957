# SPDX-License-Identifier: GPL-3.0-or-later
"""The inbox of an election folder, with one subfolder per trustee.

Spec: EXC-1
"""

from __future__ import annotations

from typing import Final, cast

from evote._core.encoding.canonical_document_base import Document
from evote.errors import WrongFile
from evote.phrases import printable
from evote.storage.files import AnyLocation, is_link, write_durably

INBOX: Final = "inbox"
DRILL_CONTRIBUTION: Final = "drill-contribution.json"
DRILL_SHARES: Final = "drill-shares.json"
CHECKED: Final = "checked.json"
DESTROYED: Final = "destroyed.json"


def inbox_folder(directory: AnyLocation, trustee: str) -> AnyLocation:
    """Return the folder of an election's inbox that holds one trustee's files."""
    return cast("AnyLocation", directory / INBOX / trustee)


def share_name(unit: str) -> str:
    """Return the name of the file that holds a trustee's decryption share for a counting unit."""
    return f"{unit}.json"


def post(directory: AnyLocation, trustee: str, name: str, document: Document) -> AnyLocation:
    """Write a trustee's document into the inbox atomically and return its path; symlinked folders are refused.

    `directory` may be any folder with the same inbox layout.

    Spec: EXC-1
    """
    folder = inbox_folder(directory, trustee)
    path = cast("AnyLocation", folder / name)
    if is_link(folder) or is_link(folder.parent):
        raise WrongFile(
            "{path} is behind a symbolic link; use another medium.", path=printable(path), check="EXC-1"
        )
    write_durably(path, document.to_bytes())
    return path
