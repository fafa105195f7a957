# SPDX-License-Identifier: GPL-3.0-or-later
"""Submitting a hosted election's draft, which freezes it; sealing it; and comparing the folder with its seal.

The caller of each function holds the lock of `advance`.

Spec: RMT-15, RMT-18, RMT-22
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from evote._core.manifest.draft import Draft
from evote._core.manifest.voting_options import verify_key_holder
from evote._core.protocol.gap_answers import unanswered_gap_error
from evote._core.protocol.manifest_and_seal_building import verify_sealable_with
from evote._core.record import paths
from evote._core.record.roll import Roll
from evote.errors import REFUSALS, EvoteError, StateError
from evote.languages import translate
from evote.notices import notice, unlogged_notice
from evote.office.box.store_consistency import verify_unchanged_since_sealing
from evote.office.organiser_api import Office
from evote.office.remote import gaps
from evote.office.remote.host_key import HostKey
from evote.office.remote.share_code import missing_key_error
from evote.office.remote.snapshot import Snapshot
from evote.office.remote.stored_state import Difference, set_state
from evote.office.remote.used_keys import UsedKeys
from evote.office.review.checklist import KEY_CHECKS, CheckList, check_and_review
from evote.office.review.checks import ReviewFinding
from evote.office.setup.election_folder_creation import roll_commitments
from evote.phrases import Phrase
from evote.software import software
from evote.storage.election.acts_awaiting_signatures import SEAL
from evote.storage.election.manifest_draft_file import DRAFT_FILE, set_frozen
from evote.storage.election.unsealed_key_record_reader import is_dealt_anew
from evote.storage.file_location_type import Location
from evote.storage.files import is_file

_NEW_KEY: Final = Phrase("A new key was made before the opening.")


def verify_not_opened(snapshot: Snapshot) -> None:
    """Raise `StateError` if the vote was opened."""
    if snapshot.is_opened:
        raise StateError("The vote has been opened; the seal can no longer change.", check="ACT-1")


def is_new_real_vote(draft: Draft, former: Snapshot) -> bool:
    """Tell whether a draft is real, and the host has not yet taken its vote on. One that it has must go on."""
    if draft.mode != "REAL" or former.state.draft == draft.digest().hex():
        return False
    return not (former.record.has(paths.SEAL) and former.election.manifest.mode == "REAL")


def verify_host_key(draft: Draft, former: Snapshot, host_key: HostKey) -> None:
    """Raise `StateError` if a draft would newly leave the key of a real vote unencrypted in its folder (RMT-28)."""
    if draft.mode != "REAL" or not draft.policy.is_server_held or not host_key.is_missing:
        return
    had_trustees = former.record.has(paths.SEAL) and not former.election.manifest.policy.is_server_held
    if had_trustees or is_new_real_vote(draft, former):
        verify_key_holder(draft)  # where the law forbids it, a key would not help
        raise missing_key_error()


def submit_draft(office: Office[Location], snapshot: Snapshot, reason: str) -> None:
    """Check and freeze the draft, and have it sealed; see `Exchange.submit`."""
    verify_not_opened(snapshot)
    snapshot.state.replace(reason=reason)  # refuses a reason that cannot be published
    findings = verify_set_up(office, snapshot.draft)
    if not reason and snapshot.is_submitted:  # submitted twice
        reason = snapshot.state.reason
    if not reason and snapshot.record.has(paths.SEAL) and find_difference(snapshot) not in ("", "key"):
        raise StateError(
            "The election has changed since it was sealed; say why, to seal it again.", check="ACT-1"
        )
    freeze(snapshot, reason)
    report_findings(snapshot, findings)


def freeze(snapshot: Snapshot, reason: str) -> None:
    """Note the submission of a draft that has passed its checks."""
    gaps.note_submission(snapshot)
    digest, now = snapshot.draft.digest().hex(), int(snapshot.now)
    set_state(
        snapshot.directory, submission="pending", submitted_at=now, draft=digest, reason=reason, failures=()
    )
    set_frozen(snapshot.directory, frozen=True)


def report_findings(snapshot: Snapshot, findings: list[ReviewFinding]) -> None:
    """Issue the warnings of the review as notices."""
    for finding in findings:
        if finding.kind == "key-coalition" and _is_made_by_one_machine(snapshot):
            continue  # the caller asked for such a key, and has nothing to correct
        if finding.kind in ("reading", "doubtful-lines", "open-question"):  # they hold names
            unlogged_notice(finding.text)
        else:
            notice("{remark}", remark=finding.text)


def _is_made_by_one_machine(snapshot: Snapshot) -> bool:
    if snapshot.draft.policy.is_server_held:
        return True
    if snapshot.meeting:
        return snapshot.meeting == "laptop"
    return snapshot.keys is not None and not snapshot.keys.is_distributed


def verify_with_roll(office: Office[Location], snapshot: Snapshot, roll: Roll) -> None:
    """Check that the draft could be sealed with another roll; see `exchange.verify_submission`."""
    verify_not_opened(snapshot)
    verify_set_up(office, snapshot.draft)
    verify_sealable_with(snapshot.draft, roll, software())


def verify_set_up(office: Office[Location], draft: Draft) -> list[ReviewFinding]:
    """Raise the first failure of the check list that does not concern the key; return the review's findings."""
    checks, findings = check_and_review(office.folder, office.clock)
    for failure in set_up_failures(draft, checks):
        raise failure
    return findings


def set_up_failures(draft: Draft, checks: CheckList) -> Iterator[EvoteError]:
    """Yield every reason to refuse a submission."""
    try:
        verify_key_holder(draft)
    except REFUSALS as error:
        yield error
    yield from (item.failure for item in checks if item.failure and item.name not in KEY_CHECKS)


def withdraw_submission(office: Office[Location], snapshot: Snapshot) -> None:
    """Let the organiser edit the draft again, and withdraw its proposed seal; see `Exchange.unfreeze`."""
    verify_not_opened(snapshot)
    if gaps.present_gap(snapshot):  # it may have opened since the data that is here, and a draft keeps no gap
        raise unanswered_gap_error()
    set_state(office.folder, submission="withdrawn", failures=())
    set_frozen(office.folder, frozen=False)
    acts = snapshot.acts
    # A seal that has its quorum cannot be withdrawn (ACT-11); the next proposal replaces it.
    if acts.has(SEAL) and not acts.is_in_force(SEAL):
        signatures = acts.signatures_received(SEAL, acts.election_of(SEAL).keys)
        if signatures.need:
            office.withdraw(SEAL)


def seal_submitted(office: Office[Location], snapshot: Snapshot, used_keys: UsedKeys) -> None:
    """Propose the seal of the submitted draft, or put it into force if a quorum has signed it."""
    state, draft = snapshot.state, snapshot.draft
    if draft.digest().hex() != state.draft:
        raise StateError("The draft was changed after it was submitted; submit it again.", check="RMT-15")
    used_keys.verify_unused(snapshot.keys or snapshot.election.keys)
    is_new_key = snapshot.record.has(paths.SEAL) and is_dealt_anew(office.folder, snapshot.election.keys)
    try:
        office.seal(reason=state.reason or (translate(draft.languages[0], _NEW_KEY) if is_new_key else ""))
    except StateError as error:
        if (error.check, error.subject) != ("ACT-8", SEAL):
            raise
        set_state(office.folder, submission="proposed")
    else:
        snapshot.acts.clear(SEAL)
        now = int(snapshot.now)
        set_state(
            office.folder, submission="sealed", reason="", sealed_at=now, compared_at=now, difference=""
        )


def find_difference(snapshot: Snapshot) -> Difference:
    """Return what differs from the seal: the installed software, the draft, the key or the roll; "" if nothing."""
    directory, election = snapshot.directory, snapshot.election
    try:
        verify_unchanged_since_sealing(directory, election)
    except REFUSALS as error:
        return (
            "software" if error.subject == "software" else "draft" if error.subject == DRAFT_FILE else "key"
        )
    if snapshot.is_opened or not is_file(directory / DRAFT_FILE):  # an open register takes no other roll
        return ""
    try:
        return "" if roll_commitments(directory) == election.manifest.roll else "roll"
    except REFUSALS:
        return "roll"
