# SPDX-License-Identifier: GPL-3.0-or-later
"""The first stage of a vote in a database: an `Exchange` on rows makes and tests the key, and a board takes over.

Spec: BBD-22, RMT-15
"""

from __future__ import annotations

import json
import secrets
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar

from evote._core.manifest.draft import Draft
from evote._core.protocol.slot_key import SlotKey
from evote._core.record.ballot import Slot
from evote._core.record.keys import KEY_ALREADY_USED, Drill, KeyRecord
from evote._core.record.roll import RegisteredVoter
from evote.board.issuer_notes import ISSUER_NOTES, IssuerNotes, issuer_notes_row
from evote.board.running import Caller
from evote.errors import ParameterError, StateError
from evote.keys.draft_sealing import propose_with_software
from evote.keys.sealed_election import SealedElection, slot_key_of, without_attachments
from evote.office.box.shared_box_resources import roll_with_units
from evote.office.ceremony.dealer_key_generation import read_circle
from evote.office.remote.exchange import Exchange
from evote.office.remote.host_key import HostKey
from evote.office.remote.saved_problems import Problem
from evote.office.remote.snapshot import Snapshot
from evote.office.remote.status import ExchangeStatus
from evote.office.setup.validation import read_ceremony
from evote.software import software_for_database
from evote.storage.file_location_type import Location, StoragePath
from evote.storage.sql_board.key_table import insert_board
from evote.storage.sql_board.named_votes import VoteRows
from evote.storage.sql_board.row_folder import RowFolder, RowFolders, erase_folder
from evote.storage.sql_board.used_keys import claim_key, owner_of
from evote.web._board.handover import first_rows
from evote.web._hosting.deliveries import StoredDeliveries
from evote.web._hosting.notifications import Message, alert_messages, trustee_messages
from evote.web.elections.database.job_rows import forget_problems
from evote.web.elections.database.new_links import new_link_messages
from evote.web.elections.database.stage import ROLL, SECRET, Organiser, Stage, T
from evote.web.elections.link_requests import link_messages, missing_links, must_wait_for_link, offer_link
from evote.web.elections.meeting_choices import repeat_meeting
from evote.web.elections.vote import Vote
from evote.web.served_interfaces import ServedExchange

if TYPE_CHECKING:
    from evote.web.elections.database.votes import DatabaseVotes


class PreparedVote(Vote):
    """The vote in a `RowFolder`. Only a staged one has a register, which lies in memory."""

    _MAY_SEAL: ClassVar[bool] = False

    def __init__(
        self, votes: DatabaseVotes, rows: VoteRows, folder: RowFolder, *, is_staged: bool = False
    ) -> None:
        settings = votes.settings
        super().__init__(
            votes,
            rows.name,
            StoragePath(folder),
            is_staged=is_staged,
            clock=settings.clock,
            zone=settings.zone.key,
            key=HostKey((rows.key,)),
            verify_host=votes.verify_ready,
        )

    def _verify_exists(self) -> None:
        """Do nothing, since the index has just been read."""

    def open_key_meeting(
        self,
        *,
        on_laptop: bool = False,
        store_shares: bool | None = None,
        own_copy: bool | None = None,
        observers: Sequence[str] = (),
    ) -> None:
        """Open a key meeting, as `Exchange` does."""
        if own_copy is False and self.office.draft.mode == "REAL":
            raise ParameterError(
                "In a database, the trustees of a real vote use their own copy of their page. Leave out own_copy.",
                argument="own_copy",
                check="RMT-27",
            )
        super().open_key_meeting(
            on_laptop=on_laptop, store_shares=store_shares, own_copy=own_copy, observers=observers
        )

    def invite_trustees(self) -> None:
        """Open the key meeting of a vote that has neither one nor a key."""
        status = self.status()
        if status.stage == "preparation" and not status.server_held:
            repeat_meeting(self)


@dataclass(frozen=True, repr=False)  # an error tracker would record the secret
class NewBoard:
    """All that is stored when a board takes a vote over. It is computed without the lock."""

    keys: KeyRecord
    secret: bytes
    public: dict[str, bytes]
    private: dict[str, bytes]
    slot_key: SlotKey

    @classmethod
    def of(cls, exchange: Exchange, secret: SealedElection, host_key: HostKey, rows: VoteRows) -> NewBoard:
        """Propose the seal, and carry over what the trustees have left in the folder."""
        public, private = first_rows(exchange, secret, host_key, rows.site_keys)
        return cls(
            secret.election.keys,
            without_attachments(secret).to_secret_bytes(),
            public,
            private,
            slot_key_of(secret),
        )

    def store(self, rows: VoteRows, notes: IssuerNotes) -> None:
        """Write it all; the caller holds the lock."""
        claim_key(rows.database, self.keys, rows.origin)
        rows.write(SECRET, self.secret)
        insert_board(
            rows.database, rows.origin, self.public, self.private | issuer_notes_row(self.slot_key, notes)
        )


def roll_bytes(voters: Sequence[RegisteredVoter]) -> bytes:
    """Return the row that keeps the roll until there is a key to seal it with."""
    places = [
        (one.id, [(slot.contest, slot.section, slot.unit, slot.weight, slot.key) for slot in one.slots])
        for one in voters
    ]
    return json.dumps(places).encode()


def read_roll(rows: VoteRows) -> list[RegisteredVoter]:
    """Return the voters of that row, without their names. One of release 0.7.0 has no keys."""

    def slot(contest: str, section: str, unit: str, weight: int, key: str = "") -> Slot:
        return Slot(contest, section, unit, weight, key=key)

    return [
        RegisteredVoter(voter, "", tuple(slot(*place) for place in places))
        for voter, places in json.loads(rows.read(ROLL))
    ]


def prepared_notes(rows: VoteRows, draft: Draft) -> IssuerNotes:
    """Return the issuer's notes of a vote that has no board yet."""
    has_row = draft.issuer or ISSUER_NOTES in rows.plain
    return IssuerNotes.from_bytes(rows.read(ISSUER_NOTES)) if has_row else IssuerNotes()


class Preparation(Stage):
    """A vote that is submitted, and has no tested key yet."""

    def __init__(self, votes: DatabaseVotes, rows: VoteRows) -> None:
        super().__init__(votes, rows)
        self.folders = RowFolders(rows)

    @property
    def plan(self) -> Draft:
        """The draft."""
        return self.draft

    def served(self) -> None:
        """Return None, since nothing is sealed."""

    def prepare(self, step: Callable[[PreparedVote], T]) -> T:
        """Run a step on the vote's folder, and commit what it writes."""
        return self.folders.run(lambda folder: step(PreparedVote(self.votes, self.rows, folder)))

    def organise(self, step: Callable[[Organiser], T]) -> T:
        """Run a step on the vote's folder."""
        return self.prepare(step)

    def exchange(self, step: Callable[[ServedExchange], T]) -> T:
        """Run a step on the vote's folder."""
        return self.prepare(step)

    def _missing_links(self, status: ExchangeStatus) -> Iterable[Problem]:
        """None is missing if the host is about to be asked for it."""
        is_asked = status.meeting == "online" and self.votes.settings.notify
        return () if is_asked or status.meeting == "laptop" else missing_links(status, self.accounts)

    def messages(self, status: ExchangeStatus, deliveries: StoredDeliveries) -> list[Message]:
        """Return the requests for links, which trustees need before they are asked to open them, and the rest."""

        def read(vote: PreparedVote) -> Iterator[Message]:
            folder, now = vote.office.folder, vote.office.clock()
            if self.votes.settings.notify:
                yield from link_messages(Snapshot(folder, now), self.accounts, deliveries)
            yield from alert_messages(folder, status, now)
            yield from trustee_messages(folder, status, now)

        new_links = new_link_messages(self.rows, status, self.votes.settings.clock())
        return [*new_links, *self.prepare(lambda vote: list(read(vote)))]

    def offer(self, message: Message, deliveries: StoredDeliveries, deliver: Callable[[], bool]) -> bool:
        """Deliver a message, and note a request for a link."""

        def in_folder(step: Callable[[Location], None]) -> None:
            self.prepare(lambda vote: step(vote.office.folder))

        def must_wait(vote: PreparedVote) -> bool:
            snapshot = Snapshot(vote.office.folder, vote.office.clock())
            return must_wait_for_link(message, snapshot, self.accounts, deliveries)

        if message.kind == "link":
            return offer_link(message, in_folder, deliver)
        return not (message.audience == "trustees" and self.prepare(must_wait)) and deliver()

    def advance(self, caller: Caller) -> bool:
        """Make and test the key as far as that needs nobody, and then hand the vote over."""
        is_done = self._under_lease(
            "lease", caller, lambda: bool(self.rows.current_entry()), self._take_steps
        )
        if caller == "program" and self.rows.entry.mode == "REAL":
            self.leases.note_scheduler()
        return is_done

    def next_time(self, _now: float) -> float:
        """Ask the vote's folder."""
        return self.prepare(lambda vote: vote.idle_until())

    def _take_steps(self) -> tuple[()]:
        def advance(vote: PreparedVote) -> bool:
            vote.invite_trustees()
            vote.advance()
            return vote.status().stage == "seal"

        if self.prepare(advance):
            self.folders.run(self._make_board, self._hand_over)
        return ()

    def _make_board(self, folder: RowFolder) -> NewBoard | None:
        vote = PreparedVote(self.votes, self.rows, folder)
        if vote.status().stage != "seal":  # another key meeting has just been opened
            return None
        office = vote.office
        keys = read_ceremony(office.folder, "keys.json", KeyRecord)
        if owner_of(self.rows.database, keys):  # `claim_key` would accept that of a deleted vote of this name
            raise StateError(KEY_ALREADY_USED, check="RMT-22")
        drill = read_ceremony(office.folder, "drill.json", Drill)
        roll = roll_with_units(read_roll(self.rows), office.draft)
        circle = read_circle(office.folder, keys)
        software = software_for_database(office.draft)
        secret = propose_with_software(
            office.draft, keys, drill, roll, circle, office.attachments(), software
        )
        return NewBoard.of(vote, secret, HostKey((self.rows.key,)), self.rows)

    def _hand_over(self, _folder: RowFolder, board: NewBoard | None) -> None:
        if board is None:
            return
        board.store(self.rows, prepared_notes(self.rows, self.draft))
        erase_folder(self.rows)
        self.rows.plain.delete_all([ROLL, ISSUER_NOTES])
        forget_problems(self.rows)
        self.rows.write_entry(
            self.rows.current_entry().replace(stage="board", handover=secrets.token_bytes(16))
        )
