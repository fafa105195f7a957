# SPDX-License-Identifier: GPL-3.0-or-later
"""What the election office does, from the draft to the minutes."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Self

from evote.board import Phase as LogPhase
from evote.board.log_state import STATE_FILE
from evote.board.record_folder import ElectionFolder, RecordFolder
from evote.board.tiles import CHECKPOINT
from evote.box import BallotBox
from evote.box.phase import log_phase
from evote.box.stores.roll import Roll
from evote.disk import is_file
from evote.documents.composition import compose
from evote.documents.minutes import minutes_paper
from evote.documents.whole import read_verified, render
from evote.documents.wording import Wording
from evote.errors import ParameterError, StateError
from evote.files import write_durably
from evote.keys.ceremony import deal_sealed, dealing, hold_drill, read_verified_keys, verify_code_of
from evote.keys.handover import hand_out_together, verify_free
from evote.languages import Language, own_zone
from evote.manifest import Draft
from evote.manifest.draft import read_draft
from evote.manifest.rules import verify_election
from evote.notices import notice
from evote.office.agenda import (
    Agenda,
    standing_of_set_up,
    standing_of_vote,
    standing_without_service,
    with_acts,
)
from evote.office.exchange import Collected, Exported, collect_posts, export_election
from evote.office.list_import import MAX_LISTS_BYTES, ImportedLists, import_lists
from evote.office.lists import lists_to_draw, put_in_drawn_order
from evote.office.sealing import seal_election
from evote.office.setup import create_election_folder, import_roll, table_bytes
from evote.office.trustee import Trustee
from evote.record import layout
from evote.record.acts import Closing, Opening
from evote.record.election import PublicElection
from evote.record.tally import SeatsRecord
from evote.tally.draws import DrawingTable
from evote.tally.remarks import Remarks
from evote.tally.session import finish_tally, start_tally
from evote.tally.ties import ties_called
from evote.verify.local import local_engine, trusting_means
from evote.verify.log import Progress
from evote.verify.report import Report, silent

Codes = Mapping[str, str]


@dataclass(frozen=True, slots=True)
class Office:
    """An election's folder, as its office works on it. It keeps nothing open, and prints nothing.

    A step that was interrupted can be called again. In mode REAL, `seal`, `open_vote`, `close_vote` and `count` first
    propose their act and raise a `StateError` (ACT-8) that names who must sign; after `Trustee.sign` they go on.

    Attributes:
        folder: The election folder.
        actor: Who acts, for the log of operations; published.
    """

    folder: Path
    actor: str = "office"

    @classmethod
    def create(cls, folder: Path | str, draft: Draft, *, actor: str = "office") -> Self:
        """Make the folder of a new election."""
        verify_election(draft)
        create_election_folder(folder, draft)
        return cls(Path(folder), actor)

    @classmethod
    def open(cls, folder: Path | str, *, actor: str = "office") -> Self:
        """Go on with an election that exists."""
        office = cls(Path(folder), actor)
        if not RecordFolder(office.record).has(layout.SEAL):
            read_draft(folder)
        return office

    @property
    def draft(self) -> Draft:
        """The draft as it is now."""
        return read_draft(self.folder)

    @property
    def record(self) -> Path:
        """The folder that is published."""
        return ElectionFolder(self.folder).record.path

    def agenda(self) -> Agenda:
        """Say what comes next, and what and whom the election waits for."""
        record = RecordFolder(self.record)
        if log_phase(ElectionFolder(self.folder).private) != LogPhase.EMPTY:
            with BallotBox.open(self.folder) as box:
                found = standing_of_vote(self.folder, box.public, box.phase)
        elif record.has(CHECKPOINT) and not is_file(ElectionFolder(self.folder).private / STATE_FILE):
            found = standing_without_service(self.folder, record.election())
        else:
            found = standing_of_set_up(self.folder)
        return with_acts(self.folder, found)

    def import_roll(self, table: Path | str | bytes) -> Roll:
        """Replace the roll with a CSV or `.xlsx` table: its path, its bytes, or its text of several lines."""
        return import_roll(self.folder, table, actor=self.actor)

    def import_lists(self, table: Path | str | bytes, *, namesakes: bool = False) -> ImportedLists:
        """Replace lists of candidates with such a table; `namesakes` says that two of one name are two people."""
        return import_lists(self.folder, table_bytes(table, MAX_LISTS_BYTES), two_people=lambda _: namesakes)

    def draw_by_hand(
        self, contest: str, order: Sequence[str], *, witnesses: Sequence[str], remark: str = ""
    ) -> None:
        """Record a draw from a hat: of a contest's lists before the sealing, or of its tie at the count."""
        record = RecordFolder(self.record)
        if not record.has(layout.CLOSE):
            table = DrawingTable(self.folder, lists_to_draw(self.folder, [contest])[0])
            put_in_drawn_order(self.folder, table.draw_by_hand(order, witnesses, remark))
        elif tie := ties_called(self.folder, record.election()).get(contest):
            DrawingTable(self.folder, tie).draw_by_hand(order, witnesses, remark)
        else:
            raise StateError("Nothing is to be drawn.", check="LOT-6", subject=contest)

    def deal_keys(
        self, codes: Codes | Callable[[], Codes], out: Path | str, *, again: bool = False
    ) -> dict[str, Path]:
        """Make the key, split it, and forget it. Return each trustee's share file, by trustee id.

        Args:
            codes: Trustee id -> activation code; or what asks for them once a deal is known to be possible. Secret.
            out: Folder for the share files, which their holders then take away.
            again: Give up a key that was dealt before.
        """
        draft, out = self.draft, Path(out)
        with dealing(self.folder, again=again):
            verify_free(draft, out)
            chosen = codes() if callable(codes) else codes
            for _, member in draft.policy.members:
                if member.id not in chosen:
                    raise ParameterError(
                        "{path} has no code for {trustee}.", path="codes", trustee=member.id, check="KEY-9"
                    )
                verify_code_of(member, chosen[member.id], chosen, draft, rehearsed=draft.mode == "TEST")
            dealt = deal_sealed(draft, chosen)
            hand_out_together(self.folder, dealt, out, self.actor)
        return {trustee: out / f"{trustee}.share" for trustee in dealt.files}

    def drill(self, present: Iterable[Trustee] = ()) -> None:
        """Show that every required quorum can open the key; absent trustees have called `Trustee.drill`."""
        for trustee in [*present] * 2:
            trustee.drill()
        hold_drill(self.folder, read_verified_keys(self.folder, self.draft), actor=self.actor)

    def seal(self, *, reason: str = "") -> PublicElection:
        """Check the whole set-up and seal it; to seal again after a change takes a reason."""
        return seal_election(self.folder, reason=reason, actor=self.actor)

    def open_vote(self) -> Opening:
        """Open the vote; from now on `BallotBox` takes ballots."""
        with BallotBox.open(self.folder) as box:
            return box.open_vote(actor=self.actor)

    def close_vote(self) -> Closing:
        """Close the vote, and publish all ballots."""
        with BallotBox.open(self.folder) as box:
            return box.close_vote(actor=self.actor)

    def export(self, stick: Path | str) -> Exported:
        """Copy what trustees need on their own machines; nothing secret is copied."""
        return export_election(self.folder, Path(stick))

    def collect(self, stick: Path | str) -> Collected:
        """Take in what trustees made on such a copy; `refused` names what was wrong."""
        return collect_posts(self.folder, Path(stick), actor=self.actor)

    def start_count(self, *, progress: Progress = silent, workers: int | None = 1) -> bytes:
        """Verify the record and publish the sums; return the closing root, which trustees compare with theirs."""
        with local_engine(workers) as engine:
            return start_tally(self.folder, progress, trusting_means(engine), actor=self.actor).point.root

    def count(
        self, *, remarks: str | None = None, progress: Progress = silent, workers: int | None = 1
    ) -> dict[str, SeatsRecord]:
        """Open the sums that a quorum has decrypted, and adopt the minutes. Return votes and seats by contest id.

        Args:
            remarks: Observations and complaints for the minutes.
            progress: Told about the ballots.
            workers: Processes that verify ballots; None for one on each core.
        """
        remarks = Remarks(self.folder).changed_to(remarks)
        with local_engine(workers) as engine:
            outcome = finish_tally(
                self.folder, progress, trusting_means(engine), actor=self.actor, remarks=remarks
            )
        for sentence in outcome.refused:
            notice("Refused: {sentence}", sentence=sentence)
        if outcome.unlogged:
            notice("Opened, log not ended: {reason}", reason=outcome.unlogged)
        if outcome.unsigned:
            raise outcome.unsigned
        return outcome.seats

    def write_minutes(
        self,
        file: Path | str,
        *,
        language: Language | None = None,
        progress: Progress = silent,
        workers: int | None = 1,
    ) -> Report:
        """Verify the record and write its minutes as `.html` or `.pdf`; if it is not verified, they say so."""
        form = Path(file).suffix.lower()[1:]
        if form not in ("html", "pdf"):
            raise ParameterError("Name a file that ends in .html or .pdf.")
        reading = read_verified(self.folder, workers, progress)
        wording = Wording(language or reading.election.manifest.languages[0], own_zone())
        write_durably(file, render(compose(minutes_paper(reading), wording), form, "minutes")[0][1])
        return reading.report
