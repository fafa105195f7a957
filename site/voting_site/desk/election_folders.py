# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds and creates the election folders of the desk, and stores the desk's own metadata about each."""

from __future__ import annotations

import json
import secrets
from collections.abc import Iterator
from dataclasses import asdict, dataclass, field, fields, replace
from itertools import chain, count
from pathlib import Path
from typing import Any, Final

from django.conf import settings
from django.http import Http404
from django.urls import reverse

from evote import BallotBox, Office
from evote._core.manifest.model import Election
from evote._core.record import paths
from evote.errors import WrongFile
from evote.frontend.files import make_folder, write_durably
from evote.manifest import Draft
from evote.office import Exchange
from evote.office.box.service_keys import derive_secret
from evote.office.setup.first_round_winners import follows_first_round
from evote.phrases import printable
from evote.storage.election.file_closure_markers import is_destruction_requested, is_voter_data_purged
from evote.storage.election.manifest_draft_file import DRAFT_FILE
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.files import is_file, is_folder, paths_in, read_bounded
from evote.web._hosting.closing import may_close
from voting_site.desk.backend import backend
from voting_site.desk_names import desk_name, slug
from voting_site.votes import all_votes, vote_of

STEPS: Final = ("ballots", "hours", "electors", "bureau", "review")
"""The setup steps of an election, in order."""
SERVER, TRUSTEES, LAPTOP = "server", "trustees", "laptop"
"""Who may hold the key of an election on a server; see `DeskNotes.key_holder`."""
CLOSING_FILE: Final = "closing.json"
"""Names the organiser who closes the file, from before the first voter's data is erased until after the last."""
STATION_FOLDER: Final = "station"
"""Holds the desk's own files in a copy that was joined by a link, which has no private folder."""
_CARRIED_NOTES: Final = (
    "example",
    "zone",
    "organiser",
    "support_email",
    "voter_languages",
    "invitation_language",
    "number_name",
    "key_holder",
    "trustee_emails",
    "stores_shares",
    "own_copy",
    "language",
)
_MAX_JSON_BYTES: Final = 256 << 20


@dataclass(frozen=True)
class DeskNotes:
    """The metadata that the admin app (the desk) keeps about an election, in `notes.json` in the election's folder.

    Attributes:
        id: Identifies the election across transfers between desks.
        example: The key of the template that it was created from.
        copied_from: The name of the election of which it began as a copy, if any.
        form_id: Identifies the form that created it, until it is first edited.
        to_do: The setup steps that the organiser has yet to go through.
        number_name: The label of the voters' number, as in the site's setting NUMBER_NAME.
        journey: How many times it has been transferred.
        away: Whether it has been transferred to another desk.
        rehearsal: Whether it is a rehearsal, in which the program acts as the bureau.
        key_holder: On a server, who holds the key: "server", "trustees" (in their browsers) or "laptop" (a ceremony
            on the bureau's laptop). Empty until the organiser has chosen.
        trustee_emails: Trustee id -> their private address, for those who have one.
        stores_shares: Whether the server keeps the trustees' encrypted share files (RMT-7).
        own_copy: Whether the next key meeting is opened for trustees who use their own copy of the page (RMT-27).
        invites_voters: Whether the invitations start when the election first goes online.
        holds_invitations: Whether the organiser has said that they must not.
        invitation_subject: The organiser's own, as is `invitation_text`, until then.
        support_email: Where voters write for help; empty for the site's address.
        language: The language of the messages that the site sends by itself.
        voter_languages: Those offered besides French and English.
        invitation_language: That of the mailings to voters, empty until both are chosen or the election is submitted.
        seal_notice: Identifies a submission whose seal the trustees are asked by email to sign.
        without_account: At the last submission, how many electors had no row in the desk's table, and out of how many.
        announced_ending: "cancelled" or "abandoned", once the messages that say so are queued.
        accepts_small_counts: Whether the organiser has chosen to publish a real result however few people vote.
        simple_revision: Identifies the draft as the page of a simple vote last saved it.
        unfinished_forms: Step -> its form's values, where "More options" left that page before they could be saved.
        may_keep_key: Whether the open key meeting may be called off, because the present key is held as chosen.
    """

    id: str = ""
    example: str = ""
    copied_from: str = ""
    form_id: str = ""
    to_do: list[str] = field(default_factory=list)
    zone: str = ""
    organiser: str = ""
    number_name: str = "Numéro d’électeur | Voter number"
    journey: int = 0
    away: bool = False
    rehearsal: bool = False
    key_holder: str = ""
    trustee_emails: dict[str, str] = field(default_factory=dict)
    stores_shares: bool = True
    own_copy: bool = False
    invites_voters: bool = False
    language: str = ""
    seal_notice: str = ""
    may_keep_key: bool = False
    invitation_subject: str = ""
    invitation_text: str = ""
    support_email: str = ""
    voter_languages: list[str] = field(default_factory=list)
    invitation_language: str = ""
    announced_ending: str = ""
    without_account: list[int] = field(default_factory=list)
    holds_invitations: bool = False
    accepts_small_counts: bool = False
    simple_revision: str = ""
    unfinished_forms: dict[str, dict[str, str]] = field(default_factory=dict)

    @property
    def intended_meeting(self) -> str:
        """The key meeting that `key_holder` calls for, as `ExchangeStatus.meeting` names it; empty if none."""
        return {TRUSTEES: "online", LAPTOP: "laptop"}.get(self.key_holder, "")

    @property
    def chosen_languages(self) -> list[str] | None:
        """The `voter_languages` once they are chosen; until then None, for the site's VOTER_LANGUAGES."""
        return self.voter_languages if self.invitation_language else None


def read_json(path: Path) -> Any:
    """Parse a JSON file; return None if it does not exist, and raise WrongFile if it is damaged."""
    try:
        return json.loads(read_bounded(path, _MAX_JSON_BYTES)) if is_file(path) else None
    except (ValueError, RecursionError):
        raise WrongFile("{path} is damaged; remove it.", path=printable(path)) from None


def write_json(path: Path, content: object) -> None:
    """Write a JSON file atomically, readable only by its owner."""
    make_folder(path.parent, mode=0o700)
    write_durably(path, json.dumps(content).encode(), mode=0o600)


@dataclass(frozen=True)
class DeskElection:
    """An election's folder as the admin app (the desk) manages it: the organiser's original, or a trustee's copy."""

    folder: Path

    @property
    def name(self) -> str:
        """The name that identifies the election in the admin app's URLs."""
        return desk_name(self.folder)

    @property
    def url(self) -> str:
        """The URL of the election's overview page."""
        return self.page("election")

    def page(self, name: str, *more: str) -> str:
        """Return the URL of one of the election's admin pages, given the name of its route."""
        return reverse(f"desk:{name}", args=(self.name, *more))

    @property
    def is_copy(self) -> bool:
        """Whether the folder is a trustee's copy of the election, which lacks the organiser's private files."""
        return not ElectionFolder(self.folder).is_office

    @property
    def is_duplicate(self) -> bool:
        """Whether this sealed election is online from another folder, of which this one is a backup, for example.

        The site must leave it alone: it would give the election a second log, and take the voters to it.
        """
        if not self.is_sealed or vote_of(self.folder) or not (own := self.notes.id):
            return False
        served = (DeskElection(vote.folders[0]) for vote in all_votes() if vote.desk_id == own)
        return any(other.exists and not other.notes.away for other in served)

    @property
    def is_station(self) -> bool:
        """Whether the folder is a copy of an election on a voting site, which this desk has joined by a link."""
        return is_folder(self.folder / STATION_FOLDER) and self.is_copy

    @property
    def is_sealed(self) -> bool:
        """Whether the election has been sealed: its definition, voter roll and keys are frozen for voting."""
        return ElectionFolder(self.folder).is_sealed

    @property
    def was_opened(self) -> bool:
        """Whether voting has begun, after which the editable election draft is no longer used."""
        return ElectionFolder(self.folder).record.has(paths.OPEN)

    @property
    def is_file_closed(self) -> bool:
        """Whether the organiser has closed the file, after which the server takes no further step."""
        return is_destruction_requested(self.folder)

    @property
    def is_being_erased(self) -> bool:
        """Whether the closing of its file is erasing the voters' data, or was interrupted at that."""
        return is_file(self.desk_path(CLOSING_FILE))

    @property
    def is_purged(self) -> bool:
        """Whether the voters' data was erased when the file was closed."""
        return is_voter_data_purged(self.folder)

    @property
    def is_second_round(self) -> bool:
        """Whether the election is the second round of another."""
        return follows_first_round(self.folder, self.election)

    @property
    def election(self) -> Election:
        """The election's definition: its editable draft, or its frozen manifest once voting has begun."""
        has_draft = is_file(self.folder / DRAFT_FILE)
        if self.is_station and not has_draft:  # it is being synchronised, or that was cut short
            return Office(self.folder / STATION_FOLDER).draft
        if self.was_opened or not has_draft:
            return ElectionFolder(self.folder).election().manifest
        return Office(self.folder).draft

    @property
    def office(self) -> Office:
        """The `Office` object through which the election is administered.

        Except in a rehearsal, the bureau must sign each official act, such as the opening and the closing.
        """
        return Office(self.folder, signed=not self.notes.rehearsal, workers=None)

    @property
    def exchange(self) -> Exchange:
        """The `Exchange` through which a server works with the election's trustees, and takes its steps."""
        zone = self.notes.zone or settings.TIME_ZONE
        return Exchange(
            self.folder,
            workers=None,
            zone=zone,
            used_keys=desk_file("used-keys"),
            key=getattr(settings, "HOST_KEY", None),  # the laptop's desk has none
            verify_host=lambda: backend().verify_ready(),
            before_closing=self._connect_signed_in_voters,
            may_open=lambda: backend().may_open(self),
            may_close=lambda: may_close(self.folder),
        )

    def _connect_signed_in_voters(self, box: BallotBox) -> None:
        from evote.web._hosting.jobs.grace import connect_voters
        from voting_site.accounts.signed_in_voters import signed_in_to  # a laptop has no sessions

        connect_voters(box, signed_in_to(self.folder, box.public.timetable.closes))

    def desk_path(self, name: str) -> Path:
        """Return the path of a private file that the admin app (the desk) keeps inside this election's folder."""
        if self.is_station:
            return self.folder / STATION_FOLDER / name
        return ElectionFolder(self.folder).private / "desk" / name

    @property
    def notes(self) -> DeskNotes:
        """The admin app's metadata about the election; default values if it was created on the command line."""
        found, defaults = read_json(self.desk_path("notes.json")), DeskNotes()
        found = found if isinstance(found, dict) else {}
        names = (notes_field.name for notes_field in fields(DeskNotes))
        return DeskNotes(
            **{name: found[name] for name in names if type(found.get(name)) is type(getattr(defaults, name))}
        )

    def update_notes(self, **changes: Any) -> None:
        """Change and save some fields of the admin app's metadata about the election."""
        write_json(self.desk_path("notes.json"), asdict(replace(self.notes, **changes)))

    @property
    def accepts_small_counts(self) -> bool:
        """Whether the organiser chose to publish results however few vote, or confirmed a review that said so."""
        notes, election = self.notes, self.election
        is_confirmed = election.mode == "REAL" and not election.paper and "review" not in notes.to_do
        publishes = all(contest.accept_small for contest in election.contests)
        return notes.accepts_small_counts or (is_confirmed and publishes)

    @property
    def carried_notes(self) -> dict[str, Any]:
        """The notes that a second round or a copy keeps."""
        notes = self.notes
        kept = {name: getattr(notes, name) for name in _CARRIED_NOTES}
        return kept | {"accepts_small_counts": self.accepts_small_counts}

    def holds_samples(self, step: str) -> bool:
        """Tell whether a setup step still has a template's sample values, which its form must not show."""
        notes = self.notes
        return bool(step in notes.to_do and notes.example and not (notes.copied_from or self.is_second_round))

    def mark_step(self, step: str, *, done: bool) -> None:
        """Record whether a step of the election's setup, such as entering the ballots or the voters, is finished."""
        notes = self.notes
        left = {*notes.to_do, step} - ({step} if done else set())
        forms = {name: form for name, form in notes.unfinished_forms.items() if name in left}
        self.update_notes(to_do=[step for step in STEPS if step in left], unfinished_forms=forms)

    def leave_unfinished(self, step: str, form: dict[str, str]) -> None:
        """Reopen a step, whose page then starts from these values."""
        self.mark_step(step, done=False)
        self.update_notes(unfinished_forms=self.notes.unfinished_forms | {step: form})

    def secret(self, purpose: str) -> bytes:
        """Derive 32 secret bytes for a purpose from the election service's private key, so they need not be stored."""
        return derive_secret(self.folder, f"evote-site/desk/{purpose}")

    @property
    def rehearsal(self) -> DeskElection:
        """The election's rehearsal (a test copy for practice), whose folder may not exist."""
        return DeskElection(self.folder.with_name(f"{self.folder.name}-rehearsal"))

    @property
    def rehearsed(self) -> DeskElection:
        """The original election of which this one is a rehearsal (a test copy for practice)."""
        return DeskElection(self.folder.with_name(self.folder.name.removesuffix("-rehearsal")))

    @property
    def exists(self) -> bool:
        """Whether the folder holds an election."""
        return is_file(self.folder / DRAFT_FILE) or self.is_sealed or self.is_station


def claim_unique_name(name: str, taken: set[str]) -> str:
    """Return `name`, with a number appended if it is in `taken`, and add the result to `taken`."""
    numbered = (f"{name}-{number}" for number in count(2))
    found = next(candidate for candidate in chain([name], numbered) if candidate not in taken)
    taken.add(found)
    return found


def desk_file(name: str) -> Path:
    """Return the path of a working file of the admin app (the desk) that belongs to no particular election."""
    return Path(settings.DESK, ".desk", name)


def _elections_in(folder: Path) -> Iterator[DeskElection]:
    found = (DeskElection(path) for path in (folder, *paths_in(folder, "[!.]*")) if is_folder(path))
    return (desk_election for desk_election in found if _is_readable_election(desk_election))


def _is_readable_election(desk_election: DeskElection) -> bool:
    try:
        return desk_election.exists
    except OSError:  # such as lost+found
        return False


def list_elections() -> list[DeskElection]:
    """Return the elections in the admin app's folder, followed by trustees' copies of elections on USB drives."""
    if (whole := DeskElection(settings.DESK)).exists:
        return [whole]
    copies = (copy for drive in backend().drives() for copy in _elections_in(drive) if copy.is_copy)
    return [*_elections_in(settings.DESK), *copies]


def find_election(name: str) -> DeskElection:
    """Return the election that has this name in the admin app's URLs, or raise Http404."""
    if not name.startswith("_"):  # a folder's own name; trustees' pages ask every second, so list no folders
        named = DeskElection(settings.DESK / name)
        if name and name == slug(name, 100) and _is_readable_election(named):
            return named
        raise Http404
    for desk_election in list_elections():
        if desk_election.name == name:
            return desk_election
    raise Http404


def free_folder(title: str) -> Path:
    """Return an unused folder path for a new election with this title."""
    taken = {path.name for path in paths_in(settings.DESK)}
    return Path(settings.DESK, claim_unique_name(slug(title).removesuffix("-rehearsal") or "election", taken))


def create(draft: Draft, **notes: Any) -> DeskElection:
    """Create the folder of a new election from its draft.

    `notes` (the admin app's metadata) are written first, so that a template never looks like a finished draft.
    """
    desk_election = DeskElection(free_folder(draft.event))
    make_folder(ElectionFolder(desk_election.folder).private, mode=0o700)
    desk_election.update_notes(id=secrets.token_hex(16), **notes)
    Office.create(desk_election.folder, draft)
    return desk_election
