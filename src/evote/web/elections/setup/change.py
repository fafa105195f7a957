# SPDX-License-Identifier: GPL-3.0-or-later
"""Changing a vote before it opens. The change is first made to a trial copy, which must pass the submission.

Spec: RMT-15
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from evote._core.manifest.contest_sections import keep_sections
from evote._core.manifest.draft import Draft
from evote._core.manifest.model import Election
from evote._core.manifest.questions import in_drawn_order
from evote._core.params import MAX_PROFESSION_BYTES
from evote._core.record import paths
from evote._core.record.roll import RegisteredVoter
from evote._core.record.sealed_election_data import PublicElection
from evote.board.proxies import Proxy
from evote.errors import ParameterError, StateError, about_argument
from evote.notices import collect_notices
from evote.office.box import locks
from evote.office.box.proxies import read_proxies, write_proxies
from evote.office.box.shared_box_resources import BoxContext, roll_with_units
from evote.office.lots.in_progress_drawing_files import FOLDER as DRAWINGS
from evote.office.organiser_api import Office
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.remote import key_meeting, submission
from evote.office.remote.decisions import verify_texts
from evote.office.remote.exchange import Exchange
from evote.office.remote.seat import advance_lock
from evote.office.remote.snapshot import Snapshot
from evote.office.setup.candidate_list_editing import profession_files
from evote.office.setup.first_round_winners import FIRST_ROUND_FILE
from evote.office.setup.open_questions import carry_questions
from evote.office.setup.voter_numbers import reload_of
from evote.office.setup.weight_consent import carry_consent
from evote.storage.election.manifest_draft_file import as_version_2
from evote.storage.election.replaced_folder import verify_no_known_successor
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, is_folder, paths_in, read_bounded, write_durably
from evote.web.elections.meeting_choices import choices_after_change
from evote.web.elections.proxies import with_next_names
from evote.web.elections.settings import Settings
from evote.web.elections.setup.arguments import Voters, checked_draft, checked_roll
from evote.web.elections.setup.staging import staging_folder
from evote.web.elections.site_settings import SiteSettings
from evote.web.elections.trustee_accounts import TrusteeAccounts, note_policy, read_accounts, write_accounts


@dataclass(frozen=True)
class _Contents:
    """What a change can alter. The rights leave out the counting units, which the sealing assigns."""

    draft: Draft
    rights: Mapping[str, object]
    proxies: Mapping[str, Proxy]

    @classmethod
    def of(cls, office: Office[Location]) -> _Contents:
        rights = {
            voter.id: (voter.name, {(slot.contest, slot.section, slot.weight) for slot in voter.slots})
            for voter in office.voters()
        }
        return cls(office.draft, rights, read_proxies(office.folder / "private"))


@contextmanager
def changing(
    settings: Settings,
    name: str,
    draft: Draft | None,
    voters: Voters | None,
    reason: str,
    *,
    accept_server_key: bool,
) -> Iterator[Path]:
    """Yield the folder of the trial copy, for the block to submit. The vote then takes its contents."""
    exchange = settings.exchange(name)
    office = exchange.office
    verify_no_known_successor(office.folder / "private")  # they may share the register
    with staging_folder(settings, name) as folder:
        _verify_changeable(_snapshot(office))
        verify_reason(reason)
        if _snapshot(office).record.has(paths.SEAL):
            reason = with_earlier_reason(_snapshot(office).state.reason, reason)
        before = _Contents.of(office)
        draft = next_draft(settings, before.draft, draft, accept_server_key=accept_server_key)
        roll = (
            present_roll(office.voters(), office.draft, draft)
            if voters is None
            else checked_roll(voters, draft)
        )
        draft = as_version_2(office.folder, draft)
        trial = _trial_copy(office, folder, _with_extension(draft, _snapshot(office)), roll)
        accounts = _present_accounts(_snapshot(office))
        write_accounts(folder, accounts.under(draft.policy))
        tried = _Contents.of(trial)
        with collect_notices(alone=True):  # the real submission repeats them
            yield folder
        after = _Contents.of(trial)
        if after.rights != tried.rights:  # by `prepare`
            roll = present_roll(trial.voters(), trial.draft, after.draft)
        with advance_lock(office.folder):
            _verify_changeable(snapshot := _snapshot(office))
            if _Contents.of(office) != before or _with_extension(draft, snapshot) != tried.draft:
                raise StateError("The vote was changed meanwhile. Check it, and try again.", check="RMT-15")
            is_same = after == _Contents(
                _with_extension(as_version_2(office.folder, before.draft), snapshot),
                before.rights,
                before.proxies,
            )
            prepared = _snapshot(trial)
            wanted, has_other_choices = choices_after_change(snapshot, prepared)
            # Another account may have a trustee's id and name, and the former must then hold no share.
            has_other_holder = after.draft.policy == before.draft.policy and any(
                not any(map(one.is_same_person, read_accounts(folder).present)) for one in accounts.present
            )
            has_other_meeting = has_other_holder or has_other_choices
            if not is_same or has_other_meeting or snapshot.state.submission in ("", "withdrawn"):
                # Withdrawn first and submitted last, so that half a change is never sealed.
                submission.withdraw_submission(office, snapshot)
                copy_files(folder / "professions", office.folder / "professions")
                write_accounts(office.folder, accounts.replace(proposed=read_accounts(folder).present))
                office.revise(after.draft)
                if has_other_meeting and not prepared.is_server_held:
                    on_laptop = prepared.meeting == "laptop"
                    wanted.open_meeting(_snapshot(office), on_laptop=on_laptop)
                _update_trustees(exchange, read_accounts(folder))
                copy_files(folder / DRAWINGS, office.folder / DRAWINGS)
                carry_consent(folder, office.folder)
                _update_proxies(office, before.proxies, after.proxies)  # first: the import may rename parties
                if voters is not None or after.rights != before.rights:
                    office.import_roll(roll, keep_salt=True)
                carry_questions(folder, office.folder)  # `prepare` may have answered some
                renew_invitation(_snapshot(office))
                submission.submit_draft(office, _snapshot(office), reason)
            else:
                _update_trustees(exchange, read_accounts(folder))


def change_staged(
    settings: SiteSettings,
    office: Office[Location],
    draft: Draft | None,
    voters: Voters | None,
    *,
    accept_server_key: bool,
) -> None:
    """Change a vote from within `prepare`, whose caller will check and submit it."""
    draft = next_draft(settings, office.draft, draft, accept_server_key=accept_server_key)
    roll = None if voters is None else checked_roll(voters, draft)
    office.revise(draft)
    note_policy(office.folder, draft.policy)
    renew_invitation(_snapshot(office))
    if roll:
        office.import_roll(roll)


def _snapshot(office: Office[Location]) -> Snapshot:
    return Snapshot(office.folder, office.clock())


def _verify_changeable(snapshot: Snapshot) -> None:
    if snapshot.is_opened:
        raise opened_error()
    if snapshot.draft.issuer:
        raise StateError(
            "A vote with voting codes is changed through its office, between unfreeze() and submit()."
        )
    if snapshot.is_sealed and snapshot.is_proposed(snapshot.next_amendment):  # a new seal would discard it
        raise decision_waits_error()


def opened_error() -> StateError:
    """Return the refusal of a change that comes too late."""
    return StateError(
        "The vote has opened, so its voters and its ballot can no longer be changed.", check="ACT-1"
    )


def decision_waits_error() -> StateError:
    """Return the refusal of a change while an amendment is proposed."""
    return StateError(
        "A decision awaits the trustees. Have it signed, or withdraw it, before you change the vote."
    )


def verify_reason(reason: str) -> None:
    """Require it even before the sealing, which the scheduler may do at any moment."""
    with about_argument("reason"):
        if not (isinstance(reason, str) and reason.strip()):
            raise ParameterError("Say why the vote is changed.", check="ACT-1")
        verify_texts(reason=reason)


def with_earlier_reason(earlier: str, reason: str) -> str:
    """Return the reason of a seal that replaces a proposed one, whose changes it has too."""
    joined = earlier if reason in earlier else f"{earlier} {reason}".strip()
    verify_reason(joined)
    return joined


def next_draft(
    settings: SiteSettings, present: Draft, given: Draft | None, *, accept_server_key: bool
) -> Draft:
    """Return the draft that the vote is to have."""
    if given is None:
        return present
    draft = checked_draft(settings, given)
    # A host builds its drafts with its usual policy, and would hand the key over by correcting a name.
    if draft.policy.is_server_held and not present.policy.is_server_held and accept_server_key is not True:
        raise ParameterError(
            "This draft would take the key from the trustees, and give it to the server. To keep them, pass "
            "draft.replace(policy=vote.draft.policy). To remove them, pass accept_server_key=True.",
            argument="draft",
            check="RMT-21",
        )
    if draft.event == present.event == present.title:  # it was only the title's copy, and pages show it
        draft = draft.replace(event=draft.title)
    return _with_preparations(keep_sections(present, draft), present)


def _with_preparations(draft: Draft, present: Draft) -> Draft:
    """Keep the proxy limit and the lots that still fit. A draft that the host has built again has neither."""
    drawings = [drawing for question in present.questions.values() for drawing in question.drawing]
    for name, question in draft.questions.items():
        if len(question.options) > 1 and not question.drawing:
            for drawing in drawings:
                if drawing.subject == question.order_drawing(draft.origin, name):
                    draft = draft.with_question(name, in_drawn_order(question, drawing))
    return draft.replace(proxy_limit=draft.proxy_limit or present.proxy_limit)


def _with_extension(draft: Draft, snapshot: Snapshot) -> Draft:
    if not snapshot.folder.is_sealed:
        return draft
    return with_extension(draft, snapshot.election.manifest, snapshot.election)


def with_extension(draft: Draft, planned: Election, election: PublicElection) -> Draft:
    """Keep the closing time in force unless the draft has another than was planned: amendments end with their seal."""
    in_force, hours = election.in_force, draft.timetable
    if hours.closes != planned.timetable.closes or in_force.timetable.closes == hours.closes:
        return draft
    grace_ends = in_force.timetable.grace_ends + hours.grace_ends - planned.timetable.grace_ends
    times = [time for time in draft.publication.times if time < in_force.timetable.closes]
    return draft.replace(
        timetable=hours.replace(closes=in_force.timetable.closes, grace_ends=grace_ends),
        publication=draft.publication.replace(times=times),
        paper=in_force.paper if draft.paper == planned.paper else draft.paper,
    )


def present_roll(voters: Sequence[RegisteredVoter], present: Draft, draft: Draft) -> PreparedRoll:
    """Return a vote's roll for its next draft."""
    with about_argument("voters"):
        if {contest.id for contest in draft.contests} != {contest.id for contest in present.contests}:
            raise ParameterError("The contests have changed, so give the voters again.", check="BOX-1")
        roll = roll_with_units(voters, draft)
    return PreparedRoll(roll, is_copy=True)


def _trial_copy(
    office: Office[Location], folder: Location, draft: Draft, roll: PreparedRoll
) -> Office[Location]:
    """Copy all that the submission checks. The copy has no key, and SQLite files of its own."""
    with about_argument("draft"):
        trial = Office.create(
            folder, draft, attachments=profession_files(office.folder, draft), clock=office.clock
        )
    carry_decisions(office.folder, folder)
    with collect_notices(alone=True), about_argument("voters"):
        trial.import_roll(roll)
    if stored := read_proxies(office.folder / "private"):
        _update_proxies(trial, {}, with_next_names(stored, reload_of(office.folder, office.voters(), roll)))
    return trial


def carry_decisions(source: Location, target: Location) -> None:
    """Give a copy of a draft its first round, its drawings, the consent to its weights, and its open questions."""
    for name in (FIRST_ROUND_FILE, DRAWINGS):
        copy_files(source / name, target / name)
    carry_consent(source, target)
    carry_questions(source, target)


def copy_files(source: Location, target: Location) -> None:
    """Copy the files that the target lacks."""
    if is_folder(source):
        for path in paths_in(source):
            copy_files(path, target / path.name)
    elif is_file(source) and not is_file(target):  # none of these files is ever rewritten
        write_durably(target, read_bounded(source, MAX_PROFESSION_BYTES))


def _present_accounts(snapshot: Snapshot) -> TrusteeAccounts:
    """Return the trustees of the last submitted draft. That of an interrupted change was never submitted."""
    noted = read_accounts(snapshot.directory)
    if noted.proposed and snapshot.state.submission == "withdrawn":
        return noted
    return noted.under(snapshot.draft.policy)


def _update_trustees(exchange: Exchange, accounts: TrusteeAccounts) -> None:
    """Revoke the links of those who leave, so that none works again if its id comes back, and note the others."""
    folder = exchange.office.folder
    for trustee in accounts.removed[len(read_accounts(folder).removed) :]:
        exchange.revoke_token(trustee.id)
    write_accounts(folder, accounts)


def _update_proxies(
    office: Office[Location], before: Mapping[str, Proxy], after: Mapping[str, Proxy]
) -> None:
    """Store `after`, except for a member who has given or revoked a proxy since `before` was read."""
    if before == after:
        return
    with BoxContext.open(office.folder, clock=office.clock) as context, locks.all_locks(context.private):
        stored = read_proxies(context.private)
        merged = (
            after.get(giver) if stored.get(giver) == before.get(giver) else stored.get(giver)
            for giver in {**stored, **after}
        )
        write_proxies(context, [proxy for proxy in merged if proxy], office.actor)


def renew_invitation(snapshot: Snapshot) -> None:
    """Restart an open key meeting whose invitation no longer describes the vote."""
    if snapshot.meeting == "online" and not snapshot.is_server_held:
        sent, draft = snapshot.relay.invitation, snapshot.draft
        if any(
            getattr(sent, name) != getattr(draft, name) for name in ("event", "mode", "parameters", "policy")
        ):
            key_meeting.restart_attempt(snapshot)
