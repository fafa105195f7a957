# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of a verification, and the state that its steps share.

Spec: REC-6, REC-7
"""

from __future__ import annotations

from dataclasses import dataclass, field, replace

from evote._core.manifest.lot_drawing_model import Drawing
from evote._core.protocol.encrypted_unit_totals import Tallies
from evote._core.protocol.sum_verification import ClosingPoint
from evote._core.record.amendments import Amendment
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.log_entry import Kind
from evote._core.record.paper import PaperAct
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import BallotsHead, Closing, MinutesAct, Opening
from evote._core.record.tally import AnyOutcome
from evote.storage.election.record_folder import RecordFolder
from evote.verify.parallel.cache import Certificate, VerificationCache
from evote.verify.parallel.engine import Engine


@dataclass(frozen=True, slots=True)
class VerifyOptions:
    """Options for verifying an election's record: workers, a cache of earlier runs, an older checkpoint to compare.

    Workers and cache only save time. A record outside the file system uses neither: this process verifies all of it.

    Attributes:
        engine: Where the ballots are verified.
        certificates: The cache in which progress is saved, so that a verification can resume; None saves nothing.
        trusting: Whether to skip the ballots and keys that the cache shows as verified by this software.
        earlier: Checkpoint of an older copy that the log must continue.
    """

    engine: Engine = field(default_factory=Engine)
    certificates: VerificationCache | None = None
    trusting: bool = False
    earlier: Checkpoint | None = None


@dataclass(slots=True)
class AuditState:
    """The intermediate results that the steps of verifying a record pass to one another.

    The steps are those of verifying.md. An attribute keeps its default until its step has run.

    Attributes:
        election: With the valid amendments only (step 7).
        amended: With all amendments, valid or not.
        certificate: What this user has verified before, if the options trust it (REC-7).
        entries: The kind and digest of each log entry that is not a ballot (step 5).
        is_log_intact: Whether step 5 found nothing, so that files can be compared with `entries`.
        ballots: The log up to its last ballot; None unless steps 5 and 6 found nothing.
        tallies: The encrypted totals of each unit (step 6); they may lack ballots if `ballots` is None.
        opening: `open.json`, if the log names it and step 7 could read it; it may still have a finding.
        closing: `close.json`, likewise.
        point: The log at its entry `close`, if it has one (step 5).
        paper: The paper acts, if all of them are valid.
        withdrawn: One item per event: its detail if it withdrew an act, otherwise "" (step 9).
    """

    folder: RecordFolder
    election: PublicElection
    amended: PublicElection
    options: VerifyOptions
    certificate: Certificate | None = None
    entries: list[tuple[Kind, bytes]] = field(default_factory=list)
    is_log_intact: bool = False
    ballots: BallotsHead | None = None
    tallies: Tallies = field(default_factory=dict)
    opening: Opening | None = None
    closing: Closing | None = None
    point: ClosingPoint | None = None
    paper: tuple[PaperAct, ...] = ()
    outcomes: dict[str, AnyOutcome] = field(default_factory=dict)
    ties: tuple[Drawing, ...] = ()
    minutes: MinutesAct | None = None
    destroyed: tuple[str, ...] = ()
    withdrawn: tuple[str, ...] = ()

    @property
    def refused_amendments(self) -> tuple[Amendment, ...]:
        """The amendments that step 7 left out: the first invalid one, and those that build on it."""
        return self.amended.amendments[len(self.election.amendments) :]

    @property
    def has_hours(self) -> bool:
        """Whether the voting hours are established, so that the time of an act can be judged (REC-6)."""
        return all(act.change.what != "hours" for act in self.refused_amendments)

    def verify_one_history(self) -> None:
        """Raise BoardInconsistency if this user has verified a conflicting history of the log (BRD-15).

        Spec: REC-7
        """
        if self.options.certificates is not None:
            self.options.certificates.verify_one_history(self.election.id, self.folder.log(self.election))

    def digests(self, kind: Kind) -> list[bytes]:
        """Return the digests of the log's entries of one kind (such as amendments), in order."""
        return [digest for entry_kind, digest in self.entries if entry_kind == kind]

    def kinds_before(self, kind: Kind, digest: bytes = b"") -> list[Kind]:
        """Return the kinds of the non-ballot log entries that precede the first entry of this kind.

        If `digest` is given, that entry must also have it.
        """
        found: list[Kind] = []
        for entry_kind, entry_digest in self.entries:
            if entry_kind == kind and digest in (b"", entry_digest):
                break
            found.append(entry_kind)
        return found

    def election_before(self, kind: Kind, digest: bytes = b"") -> PublicElection:
        """Return the election with the amendments in force at a log entry, which is named as in `kinds_before`.

        Spec: AMD-4
        """
        amendments = self.kinds_before(kind, digest).count(Kind.AMEND)
        return replace(self.election, amendments=self.election.amendments[:amendments])

    def withdrawn_before(self, kind: Kind, digest: bytes) -> tuple[str, ...]:
        """Return the items of `withdrawn` for the events that precede a log entry.

        Spec: ACT-11
        """
        events = self.kinds_before(kind, digest).count(Kind.EVENT)
        return self.withdrawn[:events]

    def kinds(self) -> set[Kind]:
        """Return the set of kinds among the log's entries, ballots excepted."""
        return {kind for kind, _ in self.entries}
