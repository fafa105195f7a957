# SPDX-License-Identifier: GPL-3.0-or-later
"""The elections in the desk's folder, and what the desk notes about each."""

from __future__ import annotations

import hashlib
import json
import secrets
from collections.abc import Iterator
from dataclasses import asdict, dataclass, field, fields, replace
from itertools import count
from pathlib import Path
from typing import Any, Final

from django.conf import settings
from django.http import Http404
from django.urls import reverse

from evote.board.draft_file import DRAFT_FILE, read_draft
from evote.board.log_state import LOG_KEY
from evote.board.record_folder import ElectionFolder
from evote.box.context import BoxContext
from evote.crypto.signed_notes import NoteSigner
from evote.encoding.text import plain_words
from evote.errors import WrongFile
from evote.manifest import Draft, Election
from evote.office.office import Office
from evote.office.setup.first_round_winners import follows_first_round
from evote.office.setup.folder import create_election_folder
from evote.phrases import printable
from evote.record import layout
from evote.storage.files import is_file, is_folder, make_folder, paths_in, read_bounded, write_durably
from evote.storage.key_files import load_key
from voting_site.configuration import ONLINE
from voting_site.desk.usb_drives import sticks

STEPS: Final = ("ballots", "hours", "electors", "bureau", "review")
"""The pages of the preparation, in order."""
_MOST_BYTES: Final = 256 << 20


@dataclass(frozen=True)
class Notes:
    """What the desk knows of an election besides its manifest.

    Attributes:
        id: Tells the election from others while it travels between desks.
        to_do: Pages of the preparation that still hold the example's values.
        number_name: What voters call their number, as the site's setting has it.
        journey: How often it was handed over.
        away: Whether another desk has it now.
        rehearsal: Whether the program plays its bureau.
    """

    id: str = ""
    example: str = ""
    to_do: list[str] = field(default_factory=list)
    zone: str = ""
    organiser: str = ""
    number_name: str = "Numéro d’électeur | Voter number"
    journey: int = 0
    away: bool = False
    rehearsal: bool = False


def read_json(path: Path) -> Any:
    """Return what a file of the desk holds, or None if there is no such file."""
    try:
        return json.loads(read_bounded(path, _MOST_BYTES)) if is_file(path) else None
    except (ValueError, RecursionError):
        raise WrongFile("{path} is damaged; remove it.", path=printable(path)) from None


def write_json(path: Path, content: object) -> None:
    """Write a file of the desk, whole or not at all."""
    make_folder(path.parent, mode=0o700)
    write_durably(path, json.dumps(content).encode(), mode=0o600)


@dataclass(frozen=True)
class Dossier:
    """An election folder, or a trustee's copy of one."""

    folder: Path

    @property
    def name(self) -> str:
        """Its part of addresses."""
        if self.folder.parent == settings.DESK and self.folder.name == slug(self.folder.name, 100):
            return self.folder.name
        return "_" + hashlib.sha256(bytes(self.folder)).hexdigest()[:12]

    @property
    def url(self) -> str:
        """Its page."""
        return self.page("election")

    def page(self, name: str, *more: str) -> str:
        """Return the address of one of its pages."""
        return reverse(f"desk:{name}", args=(self.name, *more))

    @property
    def is_copy(self) -> bool:
        """Whether it holds only what the bureau gave to the trustees."""
        return not ElectionFolder(self.folder).is_office

    @property
    def is_sealed(self) -> bool:
        """Whether it has a seal."""
        return ElectionFolder(self.folder).is_sealed

    @property
    def was_opened(self) -> bool:
        """Whether the vote has begun, so that the draft no longer counts."""
        return ElectionFolder(self.folder).record.has(layout.OPEN)

    @property
    def is_second_round(self) -> bool:
        """Whether it was made from a first round."""
        return follows_first_round(self.folder, self.election)

    @property
    def has_votes_in_progress(self) -> bool:
        """Whether some voters have a ballot open, which prevents a closing in the grace period."""
        with BoxContext.open(self.folder) as context:
            return context.register.connected() > 0

    @property
    def election(self) -> Election:
        """The draft, or the manifest once the vote has begun."""
        if self.was_opened or not is_file(self.folder / DRAFT_FILE):
            return ElectionFolder(self.folder).election().manifest
        return read_draft(self.folder)

    @property
    def office(self) -> Office:
        """Its office, whose acts the bureau signs, as in the terminal's sessions."""
        return Office(self.folder, signed=not self.notes.rehearsal, workers=None)

    def own(self, name: str) -> Path:
        """Return where the desk keeps a file of this election."""
        return ElectionFolder(self.folder).private / "desk" / name

    @property
    def notes(self) -> Notes:
        """The desk's notes; an election made in a terminal has the defaults."""
        found, usual = read_json(self.own("notes.json")), Notes()
        found = found if isinstance(found, dict) else {}
        names = (one.name for one in fields(Notes))
        return Notes(
            **{one: found[one] for one in names if type(found.get(one)) is type(getattr(usual, one))}
        )

    def note(self, **changes: Any) -> None:
        """Change the notes."""
        write_json(self.own("notes.json"), asdict(replace(self.notes, **changes)))

    def mark(self, step: str, *, done: bool) -> None:
        """Note whether a page of the preparation is filled in."""
        left = {*self.notes.to_do, step} - ({step} if done else set())
        self.note(to_do=[one for one in STEPS if one in left])

    def secret(self, purpose: str) -> bytes:
        """Derive 32 secret bytes from the service's key, so that nothing more need be stored."""
        key = load_key(ElectionFolder(self.folder).private / LOG_KEY, NoteSigner).key
        return hashlib.sha256(key.sign(f"evote-site/desk/{purpose}".encode())).digest()

    @property
    def rehearsal(self) -> Dossier:
        """Where its rehearsal is, if there is one."""
        return Dossier(self.folder.with_name(f"{self.folder.name}-rehearsal"))

    @property
    def rehearsed(self) -> Dossier:
        """The election of which this is the rehearsal."""
        return Dossier(self.folder.with_name(self.folder.name.removesuffix("-rehearsal")))

    @property
    def exists(self) -> bool:
        """Whether the folder holds an election."""
        return is_file(self.folder / DRAFT_FILE) or self.is_sealed


def slug(text: str, most: int = 40) -> str:
    """Turn a title into an id or the name of a folder; it may be empty."""
    return "-".join(filter(str.isascii, plain_words(text)))[:most].rstrip("-")


def unique(name: str, taken: set[str]) -> str:
    """Return a name that is not taken yet, and take it."""
    found = next(
        one for number in count(1) if (one := f"{name}-{number}" if number > 1 else name) not in taken
    )
    taken.add(found)
    return found


def desk_file(name: str) -> Path:
    """Return where the desk keeps a file that belongs to no election."""
    folder: Path = settings.DESK / ".desk"
    return folder / name


def online() -> dict[str, str]:
    """Return the `folder`, `number_name` and `zone` of the election that this server's site shows, if any."""
    return read_json(settings.DESK / ONLINE) or {}


def _within(folder: Path) -> Iterator[Dossier]:
    found = (Dossier(one) for one in (folder, *paths_in(folder, "[!.]*")) if is_folder(one))
    return (one for one in found if _is_readable_election(one))


def _is_readable_election(dossier: Dossier) -> bool:
    try:
        return dossier.exists
    except OSError:  # such as lost+found
        return False


def dossiers() -> list[Dossier]:
    """Return the elections in the desk's folder, then the copies on sticks."""
    if (whole := Dossier(settings.DESK)).exists:
        return [whole]
    carried = (one for stick in sticks() for one in _within(stick.folder) if one.is_copy)
    return [*_within(settings.DESK), *carried]


def dossier_named(name: str) -> Dossier:
    """Return the election of an address."""
    for one in dossiers():
        if one.name == name:
            return one
    raise Http404


def free_folder(title: str) -> Path:
    """Return a folder for another election."""
    taken = {one.name for one in paths_in(settings.DESK)}
    folder: Path = settings.DESK / unique(slug(title).removesuffix("-rehearsal") or "election", taken)
    return folder


def create(draft: Draft, **notes: Any) -> Dossier:
    """Make the folder of a new election. The notes come first, so that an example never passes for a finished draft."""
    dossier = Dossier(free_folder(draft.event))
    make_folder(ElectionFolder(dossier.folder).private, mode=0o700)
    dossier.note(id=secrets.token_hex(16), **notes)
    create_election_folder(dossier.folder, draft)
    return dossier
