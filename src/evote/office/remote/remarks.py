# SPDX-License-Identifier: GPL-3.0-or-later
"""Each trustee's remarks for the minutes of a hosted election, and proposing the minutes again when they change.

Spec: RMT-18, MIN-2
"""

from __future__ import annotations

from collections.abc import Sequence

from evote._core.record import paths
from evote._core.record.remarks import MAX_OWN_REMARKS_CHARACTERS, MAX_REMARKS_CHANGES, publishable_remarks
from evote._core.record.signed_acts import MinutesAct
from evote.errors import StateError
from evote.languages import Language, translate
from evote.office.count.remarks_for_minutes import Remarks, propose_with_remarks
from evote.office.lifecycle import ElectionStage
from evote.office.organiser_api import Office
from evote.office.remote import gaps
from evote.office.remote.refusal import ExchangeRefusal, judging
from evote.office.remote.snapshot import STATION, Snapshot
from evote.office.remote.stored_state import TrusteeRemarks, organiser_remarks_path
from evote.office.trustee.unrecorded_acts import missing_statements
from evote.phrases import Phrase
from evote.storage.election.acts_awaiting_signatures import MINUTES
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_bounded


def combined_remarks(snapshot: Snapshot, entries: Sequence[TrusteeRemarks]) -> str:
    """Return the minutes' text: the bureau's common remarks, then each trustee's, in the policy's order.

    Every line of a trustee's begins with their name, so that none can write in another's.
    """
    texts = {entry.participant: entry.text for entry in entries}
    lines = [] if STATION in snapshot.trustees else texts.get(STATION, "").splitlines()
    for _, member in snapshot.plan.policy.members:
        lines += (f"[{member.name}] {line}" for line in texts.get(member.id, "").splitlines() if line.strip())
    return "\n".join(lines)


def wanted_remarks(snapshot: Snapshot) -> str | None:
    """Return the text that the minutes must have; None if nobody has posted any, and the proposed text stands."""
    entries, noted = snapshot.state.remarks, _noted_lines(snapshot)
    if not (entries or noted):
        return None
    others = combined_remarks(snapshot, entries) if entries else _entered_by_command(snapshot)
    return "\n".join([*noted, *others.splitlines(), *missing_statements(snapshot.directory, others)])


def _noted_lines(snapshot: Snapshot) -> list[str]:
    """Return the lines that are no trustee's. The organiser can replace their own, but not their answers to gaps."""
    return [*gaps.answer_lines(snapshot), *organiser_lines(snapshot)]


def organiser_lines(snapshot: Snapshot) -> list[str]:
    """Return the organiser's lines, with their label."""
    path = organiser_remarks_path(snapshot.directory)
    return (
        read_bounded(path, 4 * MAX_OWN_REMARKS_CHARACTERS).decode(errors="replace").splitlines()
        if is_file(path)
        else []
    )


def _entered_by_command(snapshot: Snapshot) -> str:
    noted = _noted_lines(snapshot)
    return "\n".join(
        line for line in Remarks(snapshot.directory).proposed().splitlines() if line not in noted
    )


def changed_organiser_remarks(snapshot: Snapshot, text: str) -> str | None:
    """Return the organiser's remarks as they would be published; None if nothing would change.

    Proposed minutes cannot be changed in this way, or the organiser could void the trustees' signatures at will.
    """
    is_late = snapshot.stage.has_reached(ElectionStage.MINUTES)
    return label_organiser_remarks(
        text, organiser_lines(snapshot), snapshot.plan.languages[0], is_late=is_late
    )


def label_organiser_remarks(text: str, former: list[str], language: Language, *, is_late: bool) -> str | None:
    """Do the same wherever the vote is kept, given the `former` lines and whether the minutes are proposed."""
    label = translate(language, Phrase("Organiser"))
    lines = [f"[{label}] {line}" for line in publishable_remarks(text).splitlines() if line.strip()]
    if lines == former:
        return None
    if is_late:
        raise StateError("The organiser can no longer add to the minutes.", check="MIN-2")
    _verify_length(labelled := "\n".join(lines))
    return labelled


def changed_remarks(snapshot: Snapshot, participant: str, text: str) -> list[TrusteeRemarks]:
    """Return everybody's remarks with one participant's replaced by untrusted text; none if nothing would change."""
    _verify_length(text)
    with judging():
        text = publishable_remarks(text).strip()
    if not _takes_remarks(snapshot):
        raise ExchangeRefusal("Remarks are taken once the vote has closed.", kind="conflict", check="MIN-2")
    entries = {entry.participant: entry for entry in snapshot.state.remarks}
    former = entries.get(participant) or TrusteeRemarks.make(participant=participant, text="")
    if former.text == text:
        return []
    if _are_final_for(snapshot, participant):
        raise ExchangeRefusal(
            "The minutes are final. Write a late observation on the printed minutes or in an annex, and "
            "sign it by hand.",
            kind="conflict",
            check="ACT-8",
        )
    if former.changes >= MAX_REMARKS_CHANGES:
        raise ExchangeRefusal(
            "You have changed your remarks too often, and the minutes must now be signed. Put the rest in an annex.",
            kind="conflict",
            check="RMT-18",
        )
    if not entries and (earlier := _entered_by_command(snapshot)):
        entries[STATION] = TrusteeRemarks.make(participant=STATION, text=earlier)
    entries[participant] = former.replace(
        text=text, changes=former.changes + (snapshot.stage is ElectionStage.MINUTES)
    )
    _verify_length(combined_remarks(snapshot, [entries[participant]]))
    with judging():
        publishable_remarks(
            "\n".join([*_noted_lines(snapshot), combined_remarks(snapshot, list(entries.values()))])
        )
    return list(entries.values())


def _takes_remarks(snapshot: Snapshot) -> bool:
    """With voting codes, a trustee may have to state a decision of the bureau before signing the opening (RMT-23)."""
    if snapshot.stage in (ElectionStage.OPENING, ElectionStage.SCHEDULED):
        return snapshot.election.manifest.issuer is not None
    return snapshot.stage.has_reached(ElectionStage.CLOSING)


def _verify_length(text: str) -> None:
    if len(text) > MAX_OWN_REMARKS_CHARACTERS:
        message = Phrase(
            "Remarks may have {most} characters; put longer ones in an annex.",
            most=MAX_OWN_REMARKS_CHARACTERS,
        )
        raise ExchangeRefusal(message, kind="too-large", check="MIN-2")


def _are_final_for(snapshot: Snapshot, author: str) -> bool:
    """Tell whether the remarks are closed, or new minutes could not be signed without their author's consent.

    A trustee may destroy their share once they or a quorum have signed (KEY-12), and then cannot sign again. Voiding
    those signatures must not give the author a veto.
    """
    if snapshot.state.remarks_closed or snapshot.record.has(paths.MINUTES):
        return True
    destroyed = set(filter(snapshot.has_destroyed, snapshot.trustees))
    if not destroyed or not snapshot.is_proposed(MINUTES):
        return False
    if destroyed.isdisjoint(snapshot.signatures(MINUTES).act.signers) and not snapshot.has_quorum(MINUTES):
        return False
    others = [trustee for trustee in snapshot.trustees if trustee not in (*destroyed, author)]
    return bool(snapshot.election.keys.still_needed(others))


def are_minutes_outdated(snapshot: Snapshot) -> bool:
    """Tell whether the proposed minutes lack remarks that were posted since."""
    wanted = wanted_remarks(snapshot)
    return (
        wanted is not None
        and snapshot.is_proposed(MINUTES)
        and snapshot.acts.read(MINUTES, MinutesAct).remarks != wanted
    )


def propose_minutes_again(office: Office[Location], snapshot: Snapshot) -> None:
    """Propose the same minutes with the present remarks: two signatures of three must not shut out an objection."""
    propose_with_remarks(office.folder, wanted_remarks(snapshot) or "", actor=office.actor, now=snapshot.now)
