# SPDX-License-Identifier: GPL-3.0-or-later
"""The facts that an election's folder holds, from which `lifecycle` derives the stage and the trustees' duties.

A hosted election is polled every second, so reading it verifies no proof and opens no database: a trustee's file was
verified when it was posted, and is verified again by the step that uses it.

Spec: BOX-18, RMT-17
"""

from __future__ import annotations

from contextlib import suppress
from functools import cached_property

from evote._core.manifest.draft import Draft
from evote._core.manifest.model import Election
from evote._core.record import paths
from evote._core.record.amendments import Amendment
from evote._core.record.key_share import ShareCheck
from evote._core.record.keys import Drill, KeyRecord
from evote._core.record.log_entry import Kind
from evote._core.record.log_tiles import CHECKPOINT
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import Opening
from evote._core.record.tally import Sum
from evote.errors import REFUSALS
from evote.office.box.election_phase import Phase, phase_of, voting_phase
from evote.office.ceremony.dealer_key_generation import describe_trustee_change, read_verified_keys
from evote.office.ceremony.quorum_decryption_drill import DrillProgress, is_drilled, read_drill_progress
from evote.office.count.decryption_shares import has_posted_shares
from evote.office.count.tie_break_drawing_lookup import open_ties
from evote.office.lots.commit_reveal import DrawingTable
from evote.office.remote.stored_state import Meeting, StoredState, read_state, server_share_path
from evote.storage.election.acts_awaiting_signatures import (
    CLOSE,
    MINUTES,
    OPEN,
    SEAL,
    ActsFolder,
    CollectedSignatures,
    amendment_name,
)
from evote.storage.election.log_writer_state import STATE_FILE
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.election.paper_sheets_marker import are_sheets_fetched
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.restore_marker import restriction
from evote.storage.election.trustee_inbox import CHECKED, DESTROYED, inbox_folder
from evote.storage.election.unsealed_key_record_reader import (
    DRILL_FILE,
    ceremony_folder,
    is_dealt_anew,
    is_key_dealt,
    read_keys,
)
from evote.storage.election.witness.quorum import Cosigned, count_cosignatures
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, is_folder, read_document


def lacks_log_state(folder: ElectionFolder) -> bool:
    """Tell whether a folder has a public log but not the private state needed to append to it (RES-5).

    A trustee's copy of the election folder is such a folder.
    """
    return folder.record.has(CHECKPOINT) and not is_file(folder.private / STATE_FILE)


class ElectionFacts:
    """An election's folder, or a trustee's copy, at the time `now`. Each fact is read when first needed, and once.

    Args:
        hosted: Add what the server remembers: submission, hold and key meeting. Commands and trustees' tools leave it
            out, since only a running server changes it, and they must be able to finish an election without one.
        keys: For a trustee's tool, the verified key of their share; it then stands for the folder's key.
        out: Where that trustee posts, if the folder is read-only.
    """

    def __init__(
        self,
        directory: Location,
        now: float,
        *,
        hosted: bool = False,
        keys: KeyRecord | None = None,
        out: Location | None = None,
    ) -> None:
        self.directory, self.now, self.is_hosted = directory, now, hosted
        self.folder, self.acts = ElectionFolder(directory), ActsFolder(directory)
        self.record = self.folder.record
        self._trustee_keys, self._out = keys, out
        self._signatures: dict[str, CollectedSignatures] = {}

    @cached_property
    def lacks_log_state(self) -> bool:
        """Whether the log can only be read here, as in a trustee's copy."""
        return lacks_log_state(self.folder)

    @cached_property
    def phase(self) -> Phase:
        """The phase; without the log's private state, the one that the published acts show."""
        if self.lacks_log_state:
            if self.record.is_cancelled():
                return Phase.CANCELLED
            acts = ((paths.END, Phase.TALLIED), (paths.CLOSE, Phase.CLOSED), (paths.OPEN, Phase.OPEN))
            return next((phase for name, phase in acts if self.record.has(name)), Phase.SEALED)
        phase = phase_of(self.directory)
        if phase == Phase.SEALED and not self.folder.is_sealed:  # a resealing was interrupted
            return Phase.DRAFT
        return voting_phase(self.election.timetable, self.now) if phase == Phase.OPEN else phase

    # Hosting

    @cached_property
    def state(self) -> StoredState:
        """What the server remembers, such as the submission and the hold; the defaults unless `hosted`."""
        return read_state(self.directory) if self.is_hosted else StoredState.make()

    @property
    def is_submitted(self) -> bool:
        """Whether the organiser has submitted the draft to the server, and its seal is not yet in force."""
        return self.state.submission in ("pending", "proposed") and not self.is_opened

    @property
    def meeting(self) -> Meeting:
        """The kind of key meeting that is open on the server, if any."""
        return "" if self.is_opened else self.state.meeting

    @property
    def is_server_held(self) -> bool:
        """Whether the server holds, or is to hold, the key."""
        return self.plan.policy.is_server_held

    # Draft, key and seal

    @cached_property
    def draft(self) -> Draft:
        """The editable draft."""
        return read_draft(self.directory)

    @cached_property
    def election(self) -> PublicElection:
        """The sealed election, with its amendments."""
        return self.record.election()

    @property
    def plan(self) -> Election:
        """The sealed manifest if it is in force, else the draft."""
        return self.election.manifest if self.is_sealed else self.draft

    @property
    def trustees(self) -> list[str]:
        """The ids of the trustees, in the policy's order; for a server-held key, that of the server."""
        return [member.id for _, member in self.plan.policy.members]

    @cached_property
    def is_opened(self) -> bool:
        """Whether the vote was opened or cancelled, or its opening was interrupted; key and draft are then final."""
        return self.phase not in (Phase.DRAFT, Phase.SEALED) or self.record.has(paths.OPEN)

    @cached_property
    def is_sealed(self) -> bool:
        """Whether a seal is in force, and nobody is preparing another: by a new key or, on a server, a submission."""
        if self.is_opened:
            return True
        if self.phase != Phase.SEALED or not self.folder.is_sealed:
            return False
        if self.is_hosted:
            return self.state.submission in ("", "sealed") and not self.state.meeting
        if self._trustee_keys:
            return self._trustee_keys == self.election.keys
        with suppress(*REFUSALS):  # opening the vote names an unreadable key
            return not is_dealt_anew(self.directory, self.election.keys)
        return True

    @cached_property
    def dealt_keys(self) -> KeyRecord | None:
        """The key that was made last, whatever the draft now says."""
        return read_keys(self.directory) if is_key_dealt(self.directory) else None

    @cached_property
    def draft_keys(self) -> KeyRecord | None:
        """The key that was made last, if it can serve the draft. It is verified here unless a server has done so."""
        if self._trustee_keys:
            return self._trustee_keys
        draft, keys = self.draft, self.dealt_keys
        if keys is None or describe_trustee_change(keys, draft):
            return None
        if not self.is_hosted:
            return read_verified_keys(self.directory, draft)
        is_lost = draft.policy.is_server_held and not is_file(server_share_path(self.directory, keys))
        return None if is_lost else keys

    @property
    def keys(self) -> KeyRecord | None:
        """The sealed key if the seal is in force, else `draft_keys`."""
        return self.election.keys if self.is_sealed else self.draft_keys

    @cached_property
    def is_drilled(self) -> bool:
        """Whether `draft_keys` has passed its test decryption. That is verified here unless a server has done so."""
        keys, path = self.draft_keys, ceremony_folder(self.directory) / DRILL_FILE
        if keys and self.is_hosted:
            return is_file(path) and read_document(path, Drill).keys == keys.digest()
        return keys is not None and is_drilled(self.directory, keys)

    @cached_property
    def drill_progress(self) -> DrillProgress:
        """What the trustees have posted for the test decryption; there must be a key."""
        return read_drill_progress(self.directory, self.draft_keys or self.election.keys, self._out)

    # Acts

    def is_proposed(self, name: str) -> bool:
        """Tell whether an act awaits signatures; one that was left by an earlier seal or submission does not."""
        if not self.acts.has(name):
            return False
        if name == SEAL:
            return self.state.submission == "proposed" if self.is_hosted else not self.acts.is_in_force(SEAL)
        return not self.is_for_another_seal(name) and not self.acts.is_in_force(name)

    def is_for_another_seal(self, name: str) -> bool:
        """Tell whether an opening or amendment in `acts/` names an election that has since been sealed again."""
        act = self.acts.read_any(name)
        return isinstance(act, Opening | Amendment) and act.election != self.election.id

    def signatures(self, name: str) -> CollectedSignatures:
        """Return a proposed act with its valid signatures."""
        if name not in self._signatures:
            self._signatures[name] = self.acts.signatures_received(name, self.keys or self.election.keys)
        return self._signatures[name]

    def has_quorum(self, name: str) -> bool:
        """Tell whether an act is proposed, and a quorum has signed it."""
        return self.is_proposed(name) and not self.signatures(name).need

    @cached_property
    def is_opening_signed(self) -> bool:
        """Whether a quorum has signed the opening in advance. A damaged proposal has no signatures."""
        with suppress(*REFUSALS):
            return self.has_quorum(OPEN)
        return False

    @property
    def next_amendment(self) -> str:
        """The name under which the sealed election's next amendment is proposed."""
        return amendment_name(len(self.election.amendments) + 1)

    @cached_property
    def is_cancellation_proposed(self) -> bool:
        """Whether `next_amendment` awaits signatures, and would cancel the vote."""
        if not self.is_sealed or not self.is_proposed(self.next_amendment):
            return False
        return self.acts.read(self.next_amendment, Amendment).change.what == "cancel"

    @cached_property
    def restriction(self) -> str:
        """What a restore still imposes: `read-only`, `cancel-only`, `halted` or "" (BAK-6)."""
        return restriction(self.directory)

    @cached_property
    def pending_acts(self) -> list[str]:
        """The acts that trustees may sign now, in the order in which they would take effect."""
        if self.phase == Phase.CANCELLED or self.restriction == "read-only":
            return []
        if self.restriction:
            may_apply = self.restriction == "halted" or self.is_cancellation_proposed
            return [self.next_amendment] if may_apply and self.is_proposed(self.next_amendment) else []
        if not self.is_hosted:  # one that names another key was proposed before this one was dealt
            names = [name for name in self.acts.proposed() if self.acts.election_of(name).keys == self.keys]
            return [name for name in names if name != MINUTES or not self.paper_proposal]
        if self.is_sealed:
            return list(
                filter(self.is_proposed, (self.next_amendment, OPEN, CLOSE, self.paper_proposal or MINUTES))
            )
        return [SEAL] if not self.meeting and self.is_drilled and self.is_proposed(SEAL) else []

    # The count

    @cached_property
    def has_paper_votes(self) -> bool:
        """Whether an opened election also takes votes on paper."""
        return self.is_opened and self.election.manifest.paper is not None

    @cached_property
    def sheets_fetched(self) -> bool:
        """Whether anybody has obtained the attendance list for the paper vote, under the present closing."""
        closing = self.acts.closing() if are_sheets_fetched(self.folder.private) else None
        return closing is not None and are_sheets_fetched(self.folder.private, closing)

    @cached_property
    def paper_proposal(self) -> str:
        """The name of the paper count or correction that has yet to be put into force, or ""."""
        name = self.acts.paper_proposal()
        return "" if name and self.lacks_log_state and self.acts.is_in_force(name) else name

    @cached_property
    def lacks_paper_count(self) -> bool:
        """Whether the count must wait for a paper act. Where it cannot be logged, its signatures are enough (RES-5)."""
        if not self.has_paper_votes or self.record.has(paths.paper_path(1)):
            return False
        return not (self.lacks_log_state and self.paper_proposal and self.has_quorum(self.paper_proposal))

    @cached_property
    def has_closing_checkpoint(self) -> bool:
        """Whether the closing is complete: the log's checkpoint after it is published."""
        return self.record.has(paths.CLOSING_CHECKPOINT)

    @cached_property
    def closing_witnesses(self) -> Cosigned:
        """The witnesses who have cosigned the closing's checkpoint, which must exist."""
        return count_cosignatures(self.record, self.election.manifest, paths.CLOSING_CHECKPOINT)

    @cached_property
    def sums(self) -> list[Sum]:
        """The published sums of ballots; none if any is damaged, since starting the count again rewrites them."""
        with suppress(*REFUSALS):
            return [self.record.read(name, Sum) for name in self.record.names_in("sums")]
        return []

    @property
    def has_sums(self) -> bool:
        """Whether the sums are published. A server notes when it has written the last, as trustees poll meanwhile."""
        return self._has_nothing_to_decrypt or (
            (self.state.sums_published or not self.is_hosted) and bool(self.sums)
        )

    @property
    def _has_nothing_to_decrypt(self) -> bool:
        """Whether a server has added up the ballots, and found too few for any sum (SUM-2)."""
        return self.is_hosted and self.state.sums_published and not self.record.names_in("sums")

    @cached_property
    def decrypted(self) -> list[str]:
        """The ids of the trustees who have decrypted, for display; the count itself verifies their proofs."""
        if self._has_nothing_to_decrypt:
            return list(self.trustees)
        folder = self._out or self.directory
        return [trustee for trustee in self.trustees if has_posted_shares(folder, trustee, self.sums)]

    @cached_property
    def has_published_shares(self) -> bool:
        """Whether the count has verified a quorum's decryption shares, and put them into the record."""
        return is_folder(self.record.path / "shares")

    @cached_property
    def open_ties(self) -> tuple[DrawingTable, ...]:
        """The unfinished drawings of lots that the count has called for."""
        with suppress(*REFUSALS):  # the count rewrites a damaged call for lots, or names the file
            return open_ties(self.directory, self.election)
        return ()

    @cached_property
    def has_minutes(self) -> bool:
        """Whether the minutes are proposed to the bureau, or adopted."""
        return self.acts.has(MINUTES) or self.record.has(paths.MINUTES)

    @cached_property
    def is_ended(self) -> bool:
        """Whether the log has its last entry."""
        if self.phase == Phase.TALLIED and self.lacks_log_state:  # `end.json` is written before that entry
            return any(entry.kind == Kind.END for _, entry in self.record.log(self.election).entries())
        return self.phase == Phase.TALLIED

    # Statements of trustees

    def has_destroyed(self, trustee: str) -> bool:
        """Tell whether a trustee has posted the statement that their share is destroyed."""
        return is_file(inbox_folder(self.directory, trustee) / DESTROYED)

    def share_check(self, trustee: str) -> ShareCheck | None:
        """Return a trustee's last statement that their share opens, if any."""
        path = inbox_folder(self.directory, trustee) / CHECKED
        return read_document(path, ShareCheck) if is_file(path) else None
