# SPDX-License-Identifier: GPL-3.0-or-later
"""`Office`: the organiser's API for one election, from the draft to the archive."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import nullcontext, suppress
from dataclasses import dataclass, field, replace
from datetime import datetime
from pathlib import Path
from typing import Any, Generic, NamedTuple, Self, TypedDict, Unpack, cast, overload

from evote._core.encoding.times import posix_seconds
from evote._core.manifest.ballot_options import Profession
from evote._core.manifest.contest_sections import keep_sections
from evote._core.manifest.draft import Draft
from evote._core.manifest.lot_drawing_model import Drawing
from evote._core.manifest.questions import Question
from evote._core.manifest.timetable import PaperVoting
from evote._core.manifest.validation import verify_election
from evote._core.protocol.paper_count import PaperStatus, paper_hours, postponed_paper
from evote._core.protocol.sum_verification import VerifiedClosing
from evote._core.record import paths
from evote._core.record.amendments import (
    Amendment,
    Cause,
    Change,
    HoursChange,
    ResumeChange,
    SoftwareChange,
    SuspendChange,
)
from evote._core.record.archive import Archive
from evote._core.record.operations_audit_log import Event
from evote._core.record.paper import PaperAct, PaperContest
from evote._core.record.roll import RegisteredVoter, Roll
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import Closing, Opening, Seal
from evote._internal.clock import Clock, system_clock
from evote.board.changes import in_manifest_order
from evote.board.issuer_notes import AcceptedNotes
from evote.board.proxies import Proxy, holders_in_force
from evote.errors import REFUSALS, verify_type
from evote.keys.sealed_election import SealedElection
from evote.languages import Language
from evote.notices import notice
from evote.office import amendments, endings, move_between_machines
from evote.office.act_withdrawal import withdraw_act
from evote.office.box.locks import sequencer_lock
from evote.office.box.proxies import read_proxies, revoke_proxy, verify_proxies
from evote.office.box.service import BallotBox
from evote.office.box.shared_box_resources import BoxContext
from evote.office.ceremony.dealer_key_generation import (
    dealing_lock,
    generate_share_files,
    read_verified_keys,
    save_deal,
)
from evote.office.ceremony.interrupted_deal import (
    INTERRUPTED,
    forget_unsaved_key,
    note_unsaved_key,
    was_deal_interrupted,
)
from evote.office.ceremony.quorum_decryption_drill import complete_drill
from evote.office.ceremony.share_handover import ShareWriter, common_folder_writer
from evote.office.count.paper_acts import propose_paper, read_paper_status
from evote.office.count.pipeline import Outcome, finish_tally, start_tally
from evote.office.count.remarks_for_minutes import Remarks
from evote.office.count.tie_break_drawing_lookup import open_ties
from evote.office.documents.bureau_members_text import describe_substitutions
from evote.office.election_facts import ElectionFacts
from evote.office.key_notice import read_key_notice
from evote.office.lifecycle import ElectionStage, stage_of
from evote.office.lots.commit_reveal import DrawingTable
from evote.office.lots.manual_drawing_correction import correct_drawing
from evote.office.readers.candidates.columns import MAX_LISTS_BYTES
from evote.office.readers.candidates.profession_files import ProfessionFiles, files_of_table
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.readers.table_input import Table, is_program_rows, table_reader
from evote.office.remote.key_changes import note_key_change
from evote.office.review.checklist import CheckList, check_set_up
from evote.office.review.checks import ReviewFinding, review_set_up
from evote.office.review.consequences import describe_consequences
from evote.office.review.set_up import SetUp
from evote.office.setup import proxy_import
from evote.office.setup.board_secret import propose_secret
from evote.office.setup.candidate_list_editing import (
    apply_drawing,
    attach_text,
    bind_profession,
    drawing_tables,
    profession_files,
    verify_lists_editable,
)
from evote.office.setup.election_folder_creation import (
    configure_stores,
    create_election_folder,
    import_keys,
    import_roll,
    read_voters,
)
from evote.office.setup.issuer_notes import accept_notes
from evote.office.setup.list_import import ImportedLists, declare_no_candidates, import_lists
from evote.office.setup.sealing import seal_election
from evote.office.setup.weight_consent import note_consent
from evote.office.status_and_next_step import Agenda, read_agenda
from evote.office.trustee.api import Trustee
from evote.office.trustee.decisions import with_decisions
from evote.office.trustee.unrecorded_acts import note_lapsed_amendments
from evote.office.trustee_usb_file_exchange import Collected, Exported, collect_posts, export_election
from evote.phrases import Phrase
from evote.software import clear_software_cache, software
from evote.storage.credentials.files import VoterKeys
from evote.storage.election.file_repair import repair_acts
from evote.storage.election.manifest_draft_file import DRAFT_FILE, read_draft, write_draft
from evote.storage.election.private_folder import private_folder
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import (
    Location,
    LocationLike,
    LocationT_co,
    as_location,
)
from evote.storage.file_lock import require_posix
from evote.storage.files import is_file
from evote.verify.audit import audit_record
from evote.verify.local_workers import local_engine, options_with_cache, workers_for
from evote.verify.log_audit import Progress
from evote.verify.options_and_state import VerifyOptions
from evote.verify.paper_text import describe_small_paper_changes
from evote.verify.report import Report, Stage, no_progress

Codes = Mapping[str, str]
Files = Mapping[str, bytes] | None


class Settings(TypedDict, total=False):
    """The optional keyword arguments of `Office.create` and `Office.open`; see the attributes of `Office`."""

    actor: str
    signed: bool
    workers: int | None
    clock: Clock


class Archived(NamedTuple):
    """The result of writing an election's archive; truthy only if the archived record passed verification.

    Attributes:
        contents: The list of the archive's files, with their digests.
        verified: Whether the record verified.
    """

    contents: Archive
    verified: bool

    def __bool__(self) -> bool:
        return self.verified


@dataclass(frozen=True, slots=True)
class Office(Generic[LocationT_co]):
    """The organiser's interface to one election, kept in a folder or any `Storage`. It keeps no file open.

    Call an interrupted step again to finish it. Where the committee signs, `seal`, `open_vote` and `close_vote` first
    propose their act and raise a `StateError` (ACT-8) that names who must sign. Call them again after that.
    Long steps take `progress`, which is called with (what, done, total). Reasons and remarks are published.

    Attributes:
        folder: The election's location: a `Path` if it is on a disk, else a `StoragePath`.
        actor: Who acts; published in the log of operations.
        signed: Whether the committee signs its acts in mode TEST too. In mode REAL it always does.
        workers: How many cores verify a record; None for all. Outside a disk it is always one. The key
            ceremony and decryption use all.
        clock: Returns the time in POSIX seconds; it dates every act and operation.
    """

    folder: LocationT_co
    actor: str = "office"
    signed: bool = False
    workers: int | None = 1
    clock: Clock = field(default=system_clock, repr=False)

    def __post_init__(self) -> None:
        object.__setattr__(self, "folder", as_location(self.folder))
        require_posix(self.folder)

    @overload
    @classmethod
    def create(
        cls, folder: Path | str, draft: Draft, *, attachments: Files = None, **settings: Unpack[Settings]
    ) -> Self: ...
    @overload
    @classmethod
    def create(
        cls, folder: LocationLike, draft: Draft, *, attachments: Files = None, **settings: Unpack[Settings]
    ) -> Office[Location]: ...
    @classmethod
    def create(
        cls, folder: Any, draft: Draft, *, attachments: Files = None, **settings: Unpack[Settings]
    ) -> Office[Location]:
        """Create a new election in a folder or `Storage`, and return its office.

        Raises `StateError` if an election is already there (BOX-12), and `ParameterError` for an invalid draft (MAN).
        `attachments` holds the files that the draft already names, by file name; see `Office.attachments`.
        """
        office = cls(folder, **settings)
        verify_type("draft", draft, Draft)
        verify_election(draft)
        create_election_folder(office.folder, draft, attachments)
        return office

    @overload
    @classmethod
    def open(cls, folder: Path | str, **settings: Unpack[Settings]) -> Self: ...
    @overload
    @classmethod
    def open(cls, folder: LocationLike, **settings: Unpack[Settings]) -> Office[Location]: ...
    @classmethod
    def open(cls, folder: Any, **settings: Unpack[Settings]) -> Office[Location]:
        """Return the office of an existing election; raise `StateError` if there is none (BOX-12).

        `signed` defaults to whether the committee signed the seal.
        """
        found = ElectionFolder(as_location(folder))
        require_posix(found.path)
        repair_acts(found.path)
        if found.is_sealed:
            settings.setdefault("signed", bool(found.record.read(paths.SEAL, Seal).signatures))
        else:
            read_draft(folder)
        return cls(folder, **settings)

    @property
    def draft(self) -> Draft:
        """The election's editable description (its draft manifest), as it is now stored."""
        return read_draft(self.folder)

    @property
    def election(self) -> PublicElection:
        """The sealed election, with its amendments."""
        return ElectionFolder(self.folder).election()

    @property
    def record(self) -> LocationT_co:
        """The folder of public files, which anybody can verify and which is to be published."""
        return ElectionFolder(self.folder).record.path

    def stage(self) -> ElectionStage:
        """Return where the election stands. Unlike `agenda`, it opens no database (BOX-18)."""
        hosted = ElectionFolder(self.folder).is_hosted
        return stage_of(ElectionFacts(self.folder, self.clock(), hosted=hosted))

    def agenda(self) -> Agenda:
        """Return the election's status: the steps completed, the next step, and who must take it (BOX-18)."""
        return read_agenda(self.folder, signed=self.signed, clock=self.clock)

    def key_notice(self) -> Phrase | None:
        """Return a warning and advice if an earlier release dealt the key so that it can leak; else None (KEY-15)."""
        return read_key_notice(ElectionFacts(self.folder, self.clock()))

    def revise(self, draft: Draft) -> None:
        """Replace the draft manifest, which is possible until the vote opens. If sealed, seal again afterwards."""
        verify_lists_editable(self.folder)
        if not is_file(self.folder / DRAFT_FILE):
            private_folder(self.folder)  # refuses a mistyped path
        verify_election(draft)
        with suppress(*REFUSALS):  # a damaged draft is simply replaced
            before = self.draft
            draft = keep_sections(before, draft)
            if draft.policy != before.policy:
                note_key_change(self.folder)
        write_draft(self.folder, draft)

    def use_stores(self, register: str, box: str, spare: Path | str = "") -> None:
        """Keep the voters and the ballots in two databases, given by URL, instead of the default SQLite ones.

        Call it before importing the roll. A storage other than a folder or memory has no default, and needs this call.
        Any number of elections may name the same two PostgreSQL databases: the first takes their default schema,
        and each further one gets its own.
        `spare` is a folder on another disk for a copy of the key that encrypts the stored ballots (BOX-2).
        """
        configure_stores(self.folder, register, box, str(spare))

    def import_roll(
        self,
        table: Table | PreparedRoll,
        *,
        keep_salt: bool = False,
        keys: VoterKeys | None = None,
        numbers: Mapping[int, str] | None = None,
    ) -> Roll:
        """Replace the electoral roll with a table: the path, bytes or text of a CSV file or workbook, or dictionaries.

        The columns are `voter_id`, `name` and, with several colleges, `contests` or `college`. A bad row imports
        nothing (BOX-1); errors in a file count the header as line 1. To apply eligibility rules, or to see the effect
        first, pass the result of `evote.office.read_roll`. Hidden rows, a guessed encoding, or an unread column or key
        that could decide a seat import nothing either, until a `TableReader` has the answer (BOX-24).

        Dictionaries escape the checks made on spreadsheets, and their errors name the voter. An id is a text, an
        integer or a UUID, and its letter case counts. The name is optional, and is cleaned but never refused.
        It is cut at 200 characters. An id is refused if it is empty, repeated, longer than 255 characters or a float,
        or has a hidden character. One such as " 42" is tidied, with a notice, unless two ids would then be equal.
        `contests` may be a list, and `None` is an empty cell.

        Warnings hold names, so a log only counts them. `review` and `evote.notices.collect_notices` give them.

        With `keep_salt` the roll salt stays (ATT-1), so a change to a sealed roll can be undone without a new seal.
        `keys` is as in `import_keys`; without it, voters keep any keys and notes that they have.

        In a roll that `read_roll` has numbered, everybody keeps their earlier number. If it is unclear who a line is,
        nothing is imported: `numbers` then maps that line to the earlier number, or to "new".
        Proxies follow people whose ids change, by name. One that cannot stops the sealing, or else the import (PRX-2).
        """
        return import_roll(
            self.folder,
            table,
            keep_salt=keep_salt,
            keys=keys,
            numbers=numbers,
            actor=self.actor,
            clock=self.clock,
        )

    def import_keys(self, keys: VoterKeys | None) -> None:
        """Require voting codes, given the issuer's `keys.csv` with every voter's key; None requires none (ELG-4).

        That file names nobody, so keys go by id alone. Give the issuer a roll that has the ids of `voters`.
        """
        import_keys(self.folder, keys, self.actor, self.clock)

    def accept_notes(self, data: bytes) -> AcceptedNotes:
        """Put the new letters and proxies of the issuer's `notes.csv` into force, until the vote closes.

        The whole file may be given again. One that is damaged or another election's raises `ParameterError` (ELG-9).
        """
        with BoxContext.open(self.folder, clock=self.clock) as context:
            return accept_notes(context, data, self.actor)

    def voters(self) -> list[RegisteredVoter]:
        """Return all voters on the roll, with their contests and weights; none if no roll was imported."""
        return read_voters(self.folder)

    def allow_proxies(self, limit: int) -> None:
        """Let an elector hold up to `limit` proxies, at most 100; 0 allows none. The seal fixes it (PRX-1)."""
        draft = self.draft.replace(proxy_limit=limit or None)
        with BoxContext.open(self.folder) as context:
            verify_proxies(context, draft)
        self.revise(draft)

    def add_proxy(self, giver: str, holder: str) -> Proxy:
        """Register a proxy, until the vote opens. Name each elector by id, or by a name that only they have (PRX-2)."""
        with BoxContext.open(self.folder, clock=self.clock) as context:
            return proxy_import.add_proxy(context, giver, holder, self.actor)

    def import_proxies(self, table: Table, *, keep_others: bool | None = None) -> list[Proxy]:
        """Do `add_proxy` for each row of a table with the columns `giver` and `holder`. A bad row changes nothing.

        If the table omits proxies in force, `keep_others` must say whether they stay or are revoked. Otherwise
        `ParameterError` names them.
        """
        with BoxContext.open(self.folder, clock=self.clock) as context:
            return proxy_import.import_proxies(context, table, self.actor, keep_others=keep_others)

    def revoke_proxy(self, giver: str) -> None:
        """Give an elector back the ballots that their holder has not cast, until the vote closes (PRX-3)."""
        with BoxContext.open(self.folder, clock=self.clock) as context, sequencer_lock(context.private):
            revoke_proxy(context, giver, self.actor)

    def proxies(self) -> dict[str, str]:
        """Return the proxies in force: id of the giver -> id of the holder."""
        return holders_in_force(read_proxies(private_folder(self.folder)))

    def attendance_list(self, *, reason: str, language: Language | None = None, pdf: bool = False) -> bytes:
        """Return the attendance list to print and sign, as HTML or PDF, once the vote is closed (ATT-11).

        It is confidential, and the log of operations records its export.
        """
        from evote.office.count.attendance_printing import print_attendance

        with BoxContext.open(self.folder, clock=self.clock) as context:
            return print_attendance(context, actor=self.actor, reason=reason, language=language, pdf=pdf)

    def paper_sheets(
        self, *, language: Language | None = None, pdf: bool = False, roll: bytes | None = None
    ) -> bytes:
        """Return the attendance list and count sheets of a paper vote, as HTML or PDF, once the closing is proposed.

        They are confidential. The export is logged, and ends online voting for good (PAP-2). With `roll`, the contents
        of the committee's own roll file, the names are checked too. A trustee uses `evote paper`.
        """
        from evote.office.trustee.paper_sheets import office_sheets

        return office_sheets(self.folder, self.actor, self.clock, roll).render(language, pdf=pdf)

    def import_lists(
        self,
        table: Table,
        *,
        namesakes: Callable[[Phrase], bool] = lambda _: False,
        removing: Callable[[Phrase], bool] | None = None,
        add: bool | None = None,
        seats: Mapping[str, int] | None = None,
        bonus_seats: Mapping[str, int] | None = None,
        reserved: Mapping[str, Mapping[str, int]] | None = None,
        independents: str = "",
        professions: ProfessionFiles | LocationLike | Mapping[str, bytes] | None = None,
    ) -> ImportedLists:
        """Import candidate lists from a table, making the contests that it gives seats and the draft lacks (MAN-16).

        As with `import_roll`, nothing is imported while a question is open (BOX-24).

        Args:
            namesakes: Called for a repeated name; returns whether these are two different people.
            removing: Called with the candidates who would be removed from a ballot; returns whether to go on. Without
                it they are removed, and named in the result and in a logged warning.
            add: Whether to keep the lists that the table omits; by default only in a second round.
            seats: College or contest id -> its seats. A contest that is made needs them, here or in the table.
            bonus_seats: Likewise its bonus, or 0 for none. It is needed where the contest whose other rules a new
                one takes has a bonus.
            reserved: College or contest id -> category of staff -> the seats reserved for it.
            independents: Whether candidates whose list is given as «Sans étiquette» or the like stand "alone" or
                "together". By default each is a list of one, unless the table ranks them or has the plural.
                A notice names them. Dictionaries are taken as given, so those with one list stand together.
            professions: The files that the column «Profession de foi» names: a folder, or their bytes by name. By
                default they are looked for beside a table that is given as a path, and in `professions` there.
        """
        data = table_reader(table, MAX_LISTS_BYTES)
        return import_lists(
            self.folder,
            data,
            two_people=namesakes,
            removing=removing,
            add=add,
            seats=seats,
            bonus_seats=bonus_seats,
            reserved=reserved,
            voters=self.voters,
            clock=self.clock,
            independents=independents or ("together" if is_program_rows(table) else ""),
            professions=files_of_table(table, professions),
        )

    def declare_no_candidates(
        self, contest: str, *, removing: Callable[[Phrase], bool] | None = None
    ) -> tuple[str, ...]:
        """Record that a contest has no candidates, and return the names removed from its ballot.

        The contest keeps its roll and takes no ballot; its seats stay vacant. Importing lists for it undoes this.
        `removing` is as in `import_lists`.
        """
        return declare_no_candidates(self.folder, contest, removing=removing)

    def attach_text(
        self, question: str, file: Location | str | None = None, *, details: Sequence[str] | None = None
    ) -> Question:
        """Attach the text being voted on, such as a motion, to a question: a file to link to, paragraphs, or both.

        `question` is written `contest.question`.
        """
        return attach_text(self.folder, question, file, details=details)

    def add_profession(self, contest: str, list_id: str, file: Location | str) -> Profession:
        """Attach a campaign statement (profession de foi) to a candidate list; the seal covers its digest."""
        return bind_profession(self.folder, contest, list_id, file)

    def attachments(self) -> dict[str, bytes]:
        """Return the campaign statements and attached texts that the draft manifest names, by file name."""
        return profession_files(self.folder, self.draft)

    def open_ties(self) -> tuple[DrawingTable, ...]:
        """Return the drawings of lots that must be finished before `count` can allocate the seats (SEA-6)."""
        return open_ties(self.folder, self.election)

    def drawing(self, contest: str) -> DrawingTable:
        """Return a contest's pending drawing of lots, to be held by commit and reveal; see `DrawingTable`."""
        return drawing_tables(self.folder, [contest])[0]

    def finish_drawing(self, contest: str) -> Drawing:
        """Finish a contest's drawing of lots: derive the order from the revealed secrets, and apply it."""
        drawing = self.drawing(contest).finish()
        apply_drawing(self.folder, drawing)
        return drawing

    def draw_by_hand(
        self, contest: str, order: Sequence[str], *, witnesses: Sequence[str], remark: str = ""
    ) -> Drawing:
        """Record the order in which candidate lists were drawn from a hat, as list ids, and return the drawing.

        It sets the order on the ballot before sealing, or breaks a tie at the count.
        """
        drawing = self.drawing(contest).draw_by_hand(order, witnesses, remark)
        apply_drawing(self.folder, drawing)
        return drawing

    def correct_drawing(
        self, contest: str, order: Sequence[str], *, reason: str, language: Language = "en"
    ) -> Drawing:
        """Correct the order that `draw_by_hand` recorded, and return the drawing (LOT-6).

        A note in `language` publishes `reason` and the earlier order. For a tie, proposed minutes are withdrawn.
        """
        subject = self.drawing(contest).subject
        return correct_drawing(self.folder, subject, order, reason, actor=self.actor, language=language)

    @overload
    def deal_keys(
        self, codes: Codes | Callable[[], Codes], out: Path | str, *, again: bool = False
    ) -> dict[str, Path]: ...
    @overload
    def deal_keys(
        self, codes: Codes | Callable[[], Codes], out: LocationLike | ShareWriter, *, again: bool = False
    ) -> Mapping[str, Location]: ...
    def deal_keys(
        self, codes: Codes | Callable[[], Codes], out: LocationLike | ShareWriter, *, again: bool = False
    ) -> Mapping[str, Location]:
        """Generate the election key, split it among the trustees and forget it; return the share files' paths.

        The paths are given by trustee id.
        The key becomes the election's only once every share file is written.

        Args:
            codes: Trustee id -> activation code; or a function that asks for them once dealing is possible. Secret.
            out: A folder for all share files, which the trustees then take away; or a function that stores one
                trustee's file, for example on their USB drive. If that raises, the files stored so far are useless.
            again: Replace a key that was dealt before.

        Raises:
            StateError: A key exists and `again` is not set, another deal is running, or the vote was opened (KEY-8).
            ParameterError: A code is missing, weak or used twice (KEY-9, KEY-13).
        """
        draft = self.draft
        writer = (
            nullcontext(out) if callable(out) else common_folder_writer(self.folder, draft, as_location(out))
        )
        with dealing_lock(self.folder, again=again):
            if was_deal_interrupted(self.folder):
                notice("{text}", text=INTERRUPTED)
            with writer as write:
                keys, files = generate_share_files(draft, codes() if callable(codes) else codes)
                note_unsaved_key(self.folder, keys)
                share_paths = {file.header.trustee: write(file) for file in files}
                save_deal(self.folder, keys, actor=self.actor, clock=self.clock)
            forget_unsaved_key(self.folder)
        return share_paths

    def drill(self, present: Iterable[Trustee[Location]] = (), *, progress: Progress = no_progress) -> None:
        """Run a test decryption, which shows that every required quorum of trustees can use the key.

        The trustees in `present` take part now; any others must have called `Trustee.drill`.
        """
        trustees, done = list(present), 0
        for trustee in trustees * 2:  # the drill has two rounds
            _, posted = trustee.drill()
            done += posted
            progress("trustees", done, len(trustees))
        keys = read_verified_keys(self.folder, self.draft)
        complete_drill(self.folder, keys, actor=self.actor, clock=self.clock)

    def review(self, draft: Draft | None = None) -> tuple[ReviewFinding, ...]:
        """Return the mistakes and likely mistakes in the draft and its roll; those that block the sealing come first.

        It needs neither key nor roll, changes nothing, and waits for no other step. Pass `draft` to review a change
        before `revise` saves it. Steps that are still to be taken are no findings: see `agenda` (BOX-17).
        """
        return review_set_up(SetUp(self.folder, draft or self.draft, self.voters, self.clock()))

    def accept_rare_weights(self) -> None:
        """Accept that the result can show the votes of those whose weight is rare on the present roll. Tell them.

        A real contest with `accept_small` and such weights is sealed only after this call (WGT-9).
        """
        note_consent(self.folder, self.draft, self.voters())

    def consequences(self) -> tuple[Phrase, ...]:
        """State how many candidates stand for what, how many must vote, and which answer adopts a motion.

        Show these lines beside the `review`. They are no warnings; those on quorums need the roll. The last ones say
        whose key share each substitute trustee holds.
        """
        draft = self.draft
        return (*describe_consequences(draft, self.voters()), *describe_substitutions(draft.policy))

    def check_list(self) -> CheckList:
        """Run every check that precedes sealing, without changing anything; return the results, with their warnings."""
        return check_set_up(self.folder, clock=self.clock)

    def seal(self, *, reason: str = "") -> PublicElection:
        """Check the set-up, freeze the manifest and keys, start the public log, and return the sealed election.

        Sealing again after a change needs a `reason`.
        """
        return seal_election(
            self.folder, reason=reason, actor=self.actor, signed=self.signed, clock=self.clock
        )

    def propose_secret(self) -> SealedElection:
        """Make the checks of `seal`, and return the secret of a `Board` for this folder's draft, roll and key.

        Call it in place of `seal`, and only once: each call makes another election. Save the secret's
        `to_secret_bytes()`, and give it to `SqlBoard.create`. The folder does not change.

        Raises:
            StateError: The folder is sealed (RMT-22), or as for `seal`.
        """
        return propose_secret(self.folder, self.clock)

    def open_vote(self) -> Opening:
        """Open the vote, after which `BallotBox` accepts ballots; see `BallotBox.open_vote`."""
        with BallotBox.open(self.folder, clock=self.clock) as box:
            return box.open_vote(actor=self.actor, signed=self.signed)

    def close_vote(self) -> Closing:
        """Close the vote and publish all encrypted ballots; see `BallotBox.close_vote`."""
        with BallotBox.open(self.folder, clock=self.clock) as box:
            return box.close_vote(actor=self.actor, signed=self.signed)

    def extend_vote(
        self,
        closes: datetime | int,
        *,
        reason: str,
        grace_ends: datetime | int | None = None,
        paper: PaperVoting | None = None,
    ) -> Amendment:
        """Propose an amendment that postpones the closing of the vote; `amend` applies it.

        By default the grace period keeps its length. If it would end after a polling station opens, give later hours in
        `paper`; a postal deadline follows by itself.
        """
        old, new = self.election.timetable, posix_seconds("closes", closes)
        until = (
            new + old.grace_ends - old.closes
            if grace_ends is None
            else posix_seconds("grace_ends", grace_ends)
        )
        change = HoursChange.make(
            closes=new, grace_ends=until, paper=postponed_paper(self.election, paper, until)
        )
        return self._propose(change, reason)

    def close_early(self, closes: datetime | int | None = None, *, reason: str) -> Amendment:
        """Propose to bring the closing forward, if the manifest has `early_closing`; `amend` applies it (AMD-1).

        The proposal lapses at the new time. By default that is in five minutes, rounded up to the minute, or in ten
        seconds if the server holds the key; `Exchange.advance` allows more if it needs more (RMT-21). The grace period
        keeps its length.
        """
        new = None if closes is None else posix_seconds("closes", closes)
        return amendments.propose_early_closing(self.folder, new, reason=reason, clock=self.clock)

    def continue_vote(self) -> Amendment:
        """Propose to continue a vote that a restore has halted; the committee signs, and `amend` applies it (BAK-7).

        The amendment replaces the key that signs receipts, and its reason says what was lost.
        """
        return amendments.propose_continuation(self.folder, now=self.clock())

    def cancel_vote(self, *, reason: str) -> Amendment:
        """Propose to cancel a sealed vote, while CAN-4 allows it; `amend` applies it, and that is final (CAN-1).

        It needs neither the databases nor the slot key. A trustee who signs must never decrypt this vote.
        """
        return amendments.propose_cancellation(self.folder, reason=reason, now=self.clock())

    def abandon_vote(self, *, reason: str) -> Event:
        """Declare a vote abandoned that no quorum can count or cancel, when CAN-5 allows it.

        This is the organiser's word alone: it erases nothing, and trustees can still count.
        """
        return endings.abandon_vote(self.folder, reason=reason, actor=self.actor, now=self.clock())

    def suspend(self, *contests: str, reason: str) -> Amendment:
        """Propose to stop accepting ballots in the named contests, or in all. `amend` applies the proposal."""
        return self._propose(
            SuspendChange.make(contests=in_manifest_order(self.election.manifest, contests)), reason
        )

    def resume(self, *contests: str, reason: str) -> Amendment:
        """Propose to accept ballots again in the named contests, or in all. `amend` applies the proposal."""
        return self._propose(
            ResumeChange.make(contests=in_manifest_order(self.election.manifest, contests)), reason
        )

    def accept_software(self, *, reason: str) -> Amendment:
        """Propose to replace the sealed software version with the installed one. `amend` applies the proposal."""
        clear_software_cache()
        return self._propose(SoftwareChange.make(software=software()), reason)

    def replace_reference_key(self, cause: Cause, *, reason: str) -> Amendment:
        """Propose a new key for signing receipts, if the old one is `lost` or `stolen`. `amend` applies it."""
        return amendments.propose_reference_key(self.folder, cause=cause, reason=reason, now=self.clock())

    def _propose(self, change: Change, reason: str) -> Amendment:
        return amendments.propose_change(self.folder, change, reason=reason, now=self.clock())

    def amend(self) -> Amendment:
        """Put the proposed amendment into force. Where the committee signs, a quorum must sign it first (ACT-8)."""
        amendments.publish_due_ballots(self.folder, self.clock)
        return amendments.apply_amendment(
            self.folder, actor=self.actor, now=self.clock(), signed=self.signed, clock=self.clock
        )

    def withdraw(self, act: str, *, reason: str = "") -> None:
        """Cancel an act proposed to the committee that no quorum has signed, such as the opening of the vote.

        `act` is its name: `seal`, `open`, `amend-1`, `close`, `paper-1` or `minutes`.
        """
        private_folder(self.folder)  # refuses a mistyped path
        repair_acts(self.folder)
        withdraw_act(self.folder, act, actor=self.actor, reason=reason, now=self.clock())

    def export(self, stick: LocationLike) -> Exported:
        """Copy the public files that trustees need on their own machines to `stick`: a USB drive or any storage."""
        return export_election(self.folder, as_location(stick))

    def collect(self, stick: LocationLike, *, new_key: bool = False) -> Collected:
        """Verify and import the files that trustees added to an exported copy of the election folder.

        With `new_key`, a key that was dealt on the copy replaces the election's.
        """
        medium = as_location(stick)
        return collect_posts(self.folder, medium, new_key=new_key, actor=self.actor, clock=self.clock)

    def hand_over(self) -> None:
        """Give up this folder before copying it to another machine: it then accepts no ballot and logs nothing.

        Running casts finish first. Whatever would write raises `StateError` (BRD-17).
        """
        move_between_machines.hand_over(self.folder)

    def take_back(self) -> None:
        """Undo `hand_over`. Do so only if no other machine has used the copy, or the log will have two histories."""
        move_between_machines.take_back(self.folder)

    def take_over(self, previous: LocationLike | None = None) -> None:
        """Start to work in this folder, which was copied from a machine that called `hand_over`.

        A draft gets any service key that was left behind. In a sealed election the log, register and box are checked,
        the reception is logged, and an open vote gets a new slot key.

        Args:
            previous: This machine's earlier copy, if any. Its secrets are kept. Unless this folder has its whole log
                and every ballot, `StateError` is raised (BOX-22).
        """
        earlier = None if previous is None else as_location(previous)
        move_between_machines.take_over(self.folder, earlier, self.actor, self.clock)

    def paper_status(self) -> PaperStatus:
        """Return the paper figures that were entered so far, and whether more can be."""
        return read_paper_status(self.folder, self.clock())

    def paper_warnings(self, contests: Sequence[PaperContest]) -> tuple[Phrase, ...]:
        """Return what to tell the organiser before `enter_paper` sends these figures; usually nothing.

        Figures that differ from earlier ones by a few envelopes can reveal the votes in them (PAP-5).
        """
        return tuple(
            describe_small_paper_changes(self.election.manifest, contests, self.paper_status().entered)
        )

    def enter_paper(
        self,
        contests: Sequence[PaperContest],
        *,
        opened: datetime | int | None = None,
        closed: datetime | int | None = None,
        reason: str = "",
    ) -> PaperAct:
        """Propose the paper count for the committee to sign; `start_count` or `count` then publishes it (PAP-3).

        It replaces a proposal that has no quorum yet. After that, it is a correction, and needs a `reason`.
        Show `paper_warnings` first: here they are only issued as notices.

        Args:
            contests: A count for each contest with candidates, in order, even if nobody voted on paper.
            opened: When the paper vote really opened; by default as last entered, or as planned.
            closed: When it closed, likewise.

        Raises:
            StateError: It is too early or too late (PAP-3).
            InvalidProposal: The figures do not add up (PAP-4), or the hours or the reason are wrong (PAP-3).
        """
        repair_acts(self.folder)
        return propose_paper(
            self.folder,
            contests,
            hours=paper_hours(opened, closed),
            reason=reason,
            actor=self.actor,
            now=self.clock(),
        )

    def start_count(self, *, progress: Progress = no_progress) -> VerifiedClosing:
        """Start the count: verify the public record and publish the encrypted sums of the ballots.

        Announce the returned `fingerprint`, that of the ballot box, to the trustees.
        """
        repair_acts(self.folder)
        with options_with_cache(self.folder, self.workers) as options:
            return start_tally(
                self.folder, progress, options, actor=self.actor, signed=self.signed, clock=self.clock
            )

    def count(self, *, remarks: str | None = None, progress: Progress = no_progress) -> Outcome[LocationT_co]:
        """Combine the trustees' decryption shares, allocate the seats, adopt the minutes and end the log.

        Where the committee signs, it sees the result first: the outcome's `unsigned` says who must sign the minutes
        before the next call ends the log. `remarks` are observations and complaints; None keeps those given before.
        The decisions that trustees have stated are added.

        Raises:
            TooEarly: The vote is not closed (ACT-1, END-1).
            StateError: No quorum has decrypted yet (RES-3), or a tie needs `draw_by_hand` first (SEA-6).
        """
        repair_acts(self.folder)
        remarks = Remarks(self.folder).validated_change(with_decisions(self.folder, remarks))
        with options_with_cache(self.folder, self.workers) as options:
            outcome = finish_tally(
                self.folder,
                progress,
                options,
                actor=self.actor,
                signed=self.signed,
                remarks=remarks,
                clock=self.clock,
            )
        if outcome.unsigned is not None:
            note_lapsed_amendments(self.folder, actor=self.actor, now=self.clock())
        return cast("Outcome[LocationT_co]", outcome)

    def verify(self, *, until: Stage = "end", progress: Progress = no_progress) -> Report:
        """Verify the public record as anybody can, up to the stage `until`, and return the report."""
        with local_engine(workers_for(self.folder, self.workers)) as engine:
            return audit_record(self.record, until=until, progress=progress, means=VerifyOptions(engine))

    def pack_record(self, out: Path) -> None:
        """Write the record of a closed or cancelled vote as a tar file on a disk, replacing any earlier one (ARC-4)."""
        from evote.office.archive.writer import pack_record

        pack_record(self.folder, out)

    def write_minutes(
        self, file: Location | str, *, language: Language | None = None, progress: Progress = no_progress
    ) -> Report:
        """Verify the public record, write the election's minutes as `.html` or `.pdf`, and return the report.

        The minutes carry a warning if verification fails.
        """
        from evote.office.documents.render import write_minutes

        return write_minutes(self.folder, as_location(file), language, self.workers, progress)

    @overload
    def second_round(self, folder: Path | str) -> Office[Path]: ...
    @overload
    def second_round(self, folder: LocationLike) -> Office[Location]: ...
    def second_round(self, folder: Any) -> Office[Location]:
        """Create the election for what this one left vacant or undecided, with the same roll, and return its office.

        Warnings about its candidates and its quorum are logged. Raises `StateError` if nothing is left (BOX-21).
        """
        from evote.office.setup.second_round import create_second_round

        create_second_round(as_location(folder), self.folder)
        return replace(self, folder=folder)

    def archive(
        self, out: LocationLike, keepers: Codes, *, reason: str = "", progress: Progress = no_progress
    ) -> Archived:
        """Write the election's archive, and return its contents and whether the record passed verification.

        Args:
            out: A new folder in any storage, or a `.tar` file, which needs a disk.
            keepers: At least two names, each with a secret code that decrypts the roll in the archive.
            reason: Why the roll is exported; written to the log of operations.

        Raises:
            StateError: The vote is neither counted, cancelled nor abandoned (ARC-4).
            ParameterError: There are fewer than two keepers (ARC-2), a code is weak (KEY-9), or `out` is in a public
                record (REC-1).
        """
        from evote.office.archive.writer import (
            ArchiveSettings,
            make_archive,
            verify_for_archive,
            verify_request,
        )

        manifest, out = self.election.manifest, as_location(out)
        verify_request(manifest, out, keepers)
        is_abandoned = bool(endings.read_abandonment(self.folder))
        documents, verified = verify_for_archive(
            self.folder, self.workers, progress, is_abandoned=is_abandoned
        )
        settings = ArchiveSettings.of(
            manifest, keepers, documents, actor=self.actor, reason=reason, now=self.clock()
        )
        return Archived(make_archive(self.folder, out, settings), verified)
