# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives every election of the site its place in the spare folder."""

from __future__ import annotations

import os

from django.conf import settings

from evote.errors import EvoteError
from evote.frontend.commands import translated
from evote.frontend.files import attach_spare, is_file, unused_spares
from voting_site.backup.changes import election_folders


def attach_spares() -> list[str]:
    """Bring the spare folder up to date for every election, and return what keeps it from being used."""
    if settings.SPARE and not os.access(f"{settings.SPARE}/.", os.W_OK):
        return [
            translated("SPARE: {folder} is not a folder that this user can write to.", folder=settings.SPARE)
        ]
    problems = []
    for folder in election_folders() if settings.SPARE else ():
        try:
            if is_file(folder / "private/log.key"):
                attach_spare(folder, settings.SPARE)
        except EvoteError as error:
            problems.append(translated("SPARE, for {name}: {error}", name=folder.name, error=error))
    return problems


def leftover_key_warnings() -> list[str]:
    """Return a sentence for each subfolder whose keys the site will never erase."""
    try:
        unused = unused_spares(settings.SPARE, election_folders()) if settings.SPARE else []
    except EvoteError as error:
        return [translated("SPARE: {error}", error=error)]
    return [
        translated(
            "{folder} holds keys that no election of this site uses. With the backups they endanger the "
            "secrecy of ballots: erase it, unless you will restore a later backup.",
            folder=folder,
        )
        for folder in unused
    ]
