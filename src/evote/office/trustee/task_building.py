# SPDX-License-Identifier: GPL-3.0-or-later
"""From what has been verified to a `Task`: gathering the facts, and making the checks.

Spec: RMT-9 to RMT-11, RMT-22
"""

from __future__ import annotations

from dataclasses import replace
from typing import Literal

from evote._core.protocol.sum_verification import VerifiedClosing
from evote._core.record import paths
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signatures import SignedAct
from evote._core.record.signed_acts import Closing
from evote._internal.clock import Clock, system_clock
from evote.office.ceremony.replaced_keys import KeyNotes
from evote.office.documents.seal_text import Lines, describe_seal
from evote.office.trustee.credentials import ListExport
from evote.office.trustee.duties import DECRYPT, DutyFacts, remember_box, remember_history, run_checks
from evote.office.trustee.history import ShownRecord
from evote.office.trustee.memory import TrusteeMemory
from evote.office.trustee.others_decryptions import read_decrypted
from evote.office.trustee.proposal import Proposal, is_cancellation
from evote.office.trustee.receipts import ClosedBox
from evote.office.trustee.share_usage import FileShareUsageLog
from evote.office.trustee.task import Task, updated
from evote.phrases import Phrase
from evote.storage.election.acts_awaiting_signatures import OPEN, SEAL
from evote.storage.election.received_copy import is_copy_from_server
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location


def make_task(
    folder: Location,
    subject: Proposal | VerifiedClosing | PublicElection,
    share_file: Location | None = None,
    trustee: str = "",
    *,
    clock: Clock = system_clock,
    is_from_server: bool = False,
    has_share: bool = False,
    export_list: ListExport | None = None,
) -> Task:
    """Make the checks for what has just been verified. An election stands for its opening, before that is proposed.

    `is_from_server` says that a server has supplied the folder, if the folder does not say so itself.
    `has_share` says that the caller has verified the trustee's share of this key, which is in no file.
    Without `export_list`, whoever checks the voting codes must bring the committee's list.
    """
    facts = gather_facts(folder, subject, share_file, trustee, clock)
    facts = replace(facts, export_list=export_list)
    if has_share:
        facts = replace(facts, memory=TrusteeMemory(facts.election, share_file, has_share=True))
    if is_from_server:
        facts = replace(facts, place="server")
    remember_history(facts)
    run_checks(facts)  # a box that is refused must not be remembered
    remember_box(facts)
    proposal = subject if isinstance(subject, Proposal) else None
    closing = subject if isinstance(subject, VerifiedClosing) else None
    lines = [*_other_seal(facts), *proposal.lines] if proposal else []
    # Once more, since another process may have shown another box meanwhile.
    lines += (finding for finding in run_checks(facts) if isinstance(finding, Phrase))
    return updated(Task(facts, folder, (), proposal, closing), lines)


def _other_seal(facts: DutyFacts) -> Lines:
    """Yield the seal again before an opening, if another one was signed here: seals are not compared aloud."""
    election = facts.election
    if facts.name == OPEN and facts.memory.signed_seal not in ("", election.seal.signed_bytes().hex()):
        yield Phrase(
            "Warning: this seal is not the one that was signed on this machine. Read it before you sign."
        )
        yield from describe_seal(election.seal, election, None)


def gather_facts(
    folder: Location,
    subject: Proposal | VerifiedClosing | PublicElection,
    share_file: Location | None,
    trustee: str,
    clock: Clock,
) -> DutyFacts:
    """Return what the checks read, before any person's input."""
    name = OPEN
    closing = None
    root = b""
    acts: tuple[SignedAct, ...] = ()
    if isinstance(subject, VerifiedClosing):
        name = DECRYPT
        closing = subject.closing
        root = subject.root
        acts = subject.paper
    elif isinstance(subject, Proposal):
        name = subject.name
        closing = subject.act if isinstance(subject.act, Closing) else None
        acts = (subject.act,)
    election = subject if isinstance(subject, PublicElection) else subject.election
    place: Literal["office", "exported", "server"] = "exported"
    if is_copy_from_server(folder):  # first, so that no folder that a server has filled passes as the office
        place = "server"
    elif ElectionFolder(folder).is_office and (share_file is None or election.manifest.mode == "TEST"):
        # Anybody can add `private/` to a copy, so a real election also needs the caller's word.
        place = "office"
    box = ClosedBox(folder, election, closing) if closing else None
    usage = (
        FileShareUsageLog.of_share_file(share_file, trustee, election.keys.digest()) if share_file else None
    )
    memory = TrusteeMemory(election, share_file)
    facts = DutyFacts(name, election, place, clock, memory, closing, box, root, trustee, usage, acts=acts)
    if name == DECRYPT:
        facts = replace(facts, decrypted=read_decrypted(folder, election.keys))
    if not election.manifest.policy.is_server_held:
        facts = replace(facts, key_notes=KeyNotes(folder, election.keys, share_file))
    if name != SEAL and not election.manifest.policy.is_server_held:
        facts = replace(facts, record=ShownRecord(folder, election))
    if isinstance(subject, Proposal) and is_cancellation(subject):
        return replace(facts, cancels=True, has_closing=ElectionFolder(folder).record.has(paths.CLOSE))
    return replace(facts, has_paper_act=isinstance(subject, VerifiedClosing) and bool(subject.paper))
