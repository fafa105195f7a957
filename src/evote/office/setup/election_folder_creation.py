# SPDX-License-Identifier: GPL-3.0-or-later
"""Creating an election's folder, anew or from a rehearsal; configuring its databases; importing the roll.

Spec: BOX-12, BOX-19
"""

from __future__ import annotations

import secrets
from collections.abc import Mapping
from typing import Final

from evote._core.manifest.draft import Draft
from evote._core.manifest.roll_commitment import RollCommitment
from evote._core.manifest.validation import verify_election
from evote._core.params import DEFAULT_PARAMETERS
from evote._core.record.log_entry import LogPhase
from evote._core.record.roll import RegisteredVoter, Roll
from evote._internal.clock import Clock, system_clock
from evote.errors import ParameterError, StateError
from evote.notices import notice, unlogged_notice
from evote.office.box import locks
from evote.office.box.election_phase import Phase, log_phase, phase_of
from evote.office.box.moved_proxies import moved_proxies
from evote.office.box.proxies import verify_proxies, write_proxies
from evote.office.box.service_keys import create_service_keys
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.stores.database_locations import StoreLocations, has_stores_file
from evote.office.box.stores.shared_locations import other_stores_refused, prepare_shared_stores
from evote.office.readers.roll.eligibility_rules import MAX_RULES_BYTES, RULES_FILE
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.readers.roll.reading import read_roll, roll_faults
from evote.office.readers.table_input import Table
from evote.office.setup.candidate_list_editing import profession_files
from evote.office.setup.candidates_on_roll import ineligibility_warnings
from evote.office.setup.import_changes import report_roll_changes
from evote.office.setup.list_details import carry_list_details
from evote.office.setup.open_questions import carry_questions, settle_roll_questions
from evote.office.setup.roll_details import forget_details, save_details
from evote.office.setup.sealing import verify_not_opened
from evote.office.setup.validation import (
    StoredRoll,
    shared_database_warnings,
    verify_separate_database_users,
)
from evote.office.setup.voter_keys import store_roll, stored_keys, verify_new_keys
from evote.office.setup.voter_numbers import (
    given_numbers,
    has_numbers,
    keep_numbers,
    reload_of,
    remember_numbers,
)
from evote.phrases import Phrase, printable
from evote.storage.credentials.files import VoterKeys
from evote.storage.election.manifest_draft_file import DRAFT_FILE, read_draft, verify_not_frozen, write_draft
from evote.storage.election.operations_journal import SERVICE
from evote.storage.election.private_folder import warn_if_remote
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.replaced_folder import verify_no_known_successor
from evote.storage.file_location_type import Location, LocationLike, as_location, locate
from evote.storage.files import exists, is_file, make_folder, read_bounded, storing, write_durably
from evote.storage.memory import MemoryStorage
from evote.storage.shared_folder import SharedFolder

_SALT_BYTES: Final = 32


def create_election_folder(
    directory: LocationLike, draft: Draft, professions: Mapping[str, bytes] | None = None
) -> None:
    """Create an election folder with its draft manifest, signing keys and attachments (`professions`, by name).

    Raises:
        StateError: The folder already holds an election (BOX-12).

    Spec: BOX-12
    """
    directory = as_location(directory)
    if exists(directory / DRAFT_FILE):
        raise StateError(
            "{directory} already holds an election.",
            directory=printable(directory),
            check="BOX-12",
            subject=DRAFT_FILE,
        )
    with storing(directory):
        make_folder(ElectionFolder(directory).professions)
        make_folder(ElectionFolder(directory).private, mode=0o700)
    warn_if_remote(directory)
    create_service_keys(ElectionFolder(directory).private, draft.origin)
    prepare_shared_stores(ElectionFolder(directory).private)
    for name, data in (professions or {}).items():
        write_durably(ElectionFolder(directory).professions / name, data)
    write_draft(directory, draft)  # last, because it marks the folder as an election


def configure_stores(directory: LocationLike, register: str, box: str, spare: str) -> None:
    """Check that the voter and ballot databases can be opened, and save their URLs.

    Args:
        register: Database URL, or "" for the default; secret if it holds a password.
        box: The same for the ballot database.
        spare: Folder for a second copy of the slot key, or "".

    Raises:
        StateError: The election is missing (BOX-12) or already sealed (ACT-1).
        ParameterError: A URL is unsupported, or both name the same database (BOX-2).
        StorageError: A database is unreachable or holds another store (BOX-2).

    Spec: BOX-2
    """
    directory = as_location(directory)

    from evote.office.box.stores.connect import save_locations  # loads SQLAlchemy

    read_draft(directory)
    private = ElectionFolder(directory).private
    if log_phase(private) != LogPhase.EMPTY:
        raise StateError("The election is sealed; its stores cannot be moved.", check="ACT-1")
    if SharedFolder.find(private):
        raise other_stores_refused()
    places = StoreLocations(register, box, spare)
    with BoxContext.open(directory, places) as context:
        verify_separate_database_users(context)
        for doubt in shared_database_warnings(context):
            notice("{doubt}.", doubt=doubt)
        save_locations(private, register, box, spare, (context.register, context.ballots.store))


def import_roll(
    directory: LocationLike,
    data: Table | PreparedRoll,
    *,
    keep_salt: bool = False,
    keys: VoterKeys | None = None,
    numbers: Mapping[int, str] | None = None,
    places: StoreLocations | None = None,
    actor: str = SERVICE,
    clock: Clock = system_clock,
) -> Roll:
    """Import the electoral roll, replacing any previous one.

    Args:
        directory: The election folder.
        data: An untrusted table, or the result of `read_roll`.
        keep_salt: Keep the roll salt, if there is one, so that the same roll has the same commitments (ATT-1).
        keys: The keys of the voting codes. By default voters keep any that they have.
        numbers: See `Office.import_roll`.
        places: Overrides the store locations set in the folder.
        actor: Who imports it; published in the log of operations.
        clock: Dates the operation.

    Raises:
        ParameterError: There are bad lines, which the message names (BOX-1), or a question is open (BOX-24).
        StateError: The vote was opened (BOX-3).

    Spec: BOX-1, BOX-3
    """
    directory = as_location(directory)
    prepared = data if isinstance(data, PreparedRoll) else read_roll(data, read_draft(directory))
    roll = prepared.roll
    if not roll.entries:
        raise roll_faults().error(Phrase("it names no voter"))
    with BoxContext.open(directory, places, clock) as context, locks.all_locks(context.private):
        verify_no_known_successor(context.private)  # they may share the register
        verify_not_opened(context)
        verify_not_frozen(directory)
        before = list(context.register.voters())
        if prepared.numbered:
            prepared = keep_numbers(prepared, given_numbers(directory, before), numbers or {})
            roll = prepared.roll
        reload = reload_of(directory, before, prepared)
        proxies = moved_proxies(context, reload)
        if keys is None:
            keys = stored_keys(context, read_draft(directory).issuer)
        elif prepared.is_renumbered:  # the issuer numbers such a table by its rows
            raise ParameterError(
                "The electors' numbers no longer follow this table's lines, so its letters would go to the wrong "
                "people. Make the letters from the roll that --save writes, and import that roll with the keys.",
                check="ELG-3",
                subject="roll",
            )
        else:
            verify_new_keys(context, roll, keys)
        doubts = list(ineligibility_warnings(read_draft(directory), lambda: roll.entries))
        detail = f"{roll.voters} voters, {roll.entitlements} ballots to cast."
        context.record_operation("roll-imported", actor=actor, detail=detail)
        if prepared.numbered or reload.moves or has_numbers(directory):
            remember_numbers(directory, reload)
        if proxies is not None:
            write_proxies(context, proxies, None)
        forget_details(directory)
        kept = context.register.roll_salt() if keep_salt else b""
        store_roll(context, roll, kept or secrets.token_bytes(_SALT_BYTES), keys)
        if not prepared.is_copy:
            settle_roll_questions(directory)
        save_details(directory, prepared)
        try:
            verify_proxies(context, read_draft(directory))
        except StateError as refusal:  # the sealing would raise it, perhaps only at the committee's meeting
            unlogged_notice(refusal.phrase)
    report_roll_changes(before, roll.entries, reload.moves)
    for doubt in doubts:  # they hold names, and the review repeats them
        unlogged_notice(Phrase("{doubt}.", doubt=doubt))
    if not isinstance(data, PreparedRoll) and (weights := prepared.describe_weights()):
        notice("{remark}", remark=weights)
    return roll


def import_keys(directory: Location, keys: VoterKeys | None, actor: str, clock: Clock) -> None:
    """Give the voters on the roll these keys, or none; see `Office.import_keys`."""
    with BoxContext.open(directory, clock=clock) as context, locks.all_locks(context.private):
        verify_not_opened(context)
        verify_not_frozen(directory)
        roll = Roll(tuple(context.register.voters()))
        if not roll.entries:
            raise StateError("There is no roll yet; import it first.", check="BOX-1", subject="roll")
        if keys is not None:
            verify_new_keys(context, roll, keys)
        detail = f"{roll.voters} voters, {roll.entitlements} ballots to cast."
        context.record_operation("roll-imported", actor=actor, detail=detail)
        store_roll(context, roll, context.register.roll_salt(), keys)


def count_roll(directory: Location) -> int:
    """Return the number of voters on the roll, or 0 if there is no roll."""
    return len(read_voters(directory))


def read_voters(directory: Location) -> list[RegisteredVoter]:
    """Return all voters on the roll; none if no roll was imported."""
    folder = ElectionFolder(directory)
    in_memory = folder.is_office and isinstance(locate(directory)[0], MemoryStorage)
    if not (in_memory or is_file(folder.private / "register.db") or has_stores_file(folder.private)):
        return []  # opening the databases would create their files
    with BoxContext.open(directory) as context:
        return list(context.register.voters())


def voters_without_key(directory: Location) -> list[RegisteredVoter]:
    """Return the voters who still need a voting code before the sealing; none if the election uses no codes."""
    if not read_draft(directory).issuer:
        return []
    return [voter for voter in read_voters(directory) if not voter.slots[0].key]


def roll_commitments(directory: Location) -> tuple[RollCommitment, ...]:
    """Return the commitments to the electoral roll, one per group of voters counted together (counting unit).

    Each gives the number of voters, their total weight and a Merkle root.
    Until the vote opens they follow the current draft; afterwards, the sealed manifest.

    Raises:
        StateError: There is no roll yet (BOX-1).

    Spec: ATT-2
    """
    with BoxContext.open(directory) as context:
        if phase_of(directory) in (Phase.DRAFT, Phase.SEALED):  # it can still be sealed again
            return StoredRoll(context, read_draft(directory)).plan[1]
        manifest = context.manifest
        return context.roll(manifest).commitments(manifest, context.register.roll_salt())


def create_from_rehearsal(directory: Location, rehearsal: Location) -> Draft:
    """Create a real election's folder from a test election; return its draft manifest, whose times must be set.

    The manifest, eligibility rules and professions de foi are copied, in REAL mode, without drawings or `accept_small`
    (which a rehearsal needs for its few voters). An election with paper votes keeps `accept_small` (PAP-1).

    The service keys are new, and the roll, voting codes, key, drill, box and record are left behind, so
    that nothing from a rehearsal can count.

    Raises:
        StateError: The source is not in TEST mode, or the target holds an election (BOX-12, BOX-19).
        ParameterError: The manifest breaks a rule for real elections (MAN).

    Spec: BOX-19
    """
    rehearsed = read_draft(rehearsal)
    if rehearsed.mode != "TEST":
        raise StateError(
            "{folder} is a real election, not a rehearsal; create a new folder with: evote new DIR",
            folder=printable(rehearsal),
            check="BOX-19",
        )
    draft = rehearsed.with_issuer(None).replace(
        mode="REAL",
        parameters=DEFAULT_PARAMETERS if rehearsed.sizes.toy else rehearsed.parameters,
        contests=tuple(contest.replace(accept_small=bool(rehearsed.paper)) for contest in rehearsed.contests),
    )
    for name, question in draft.questions.items():
        draft = draft.with_question(name, question.replace(drawing=())) if question.drawing else draft
    verify_election(draft)
    create_election_folder(directory, draft, profession_files(rehearsal, draft))
    carry_list_details(rehearsal, directory)
    carry_questions(rehearsal, directory, "candidates")
    if is_file(rehearsal / RULES_FILE):
        write_durably(directory / RULES_FILE, read_bounded(rehearsal / RULES_FILE, MAX_RULES_BYTES))
    return draft
