# SPDX-License-Identifier: GPL-3.0-or-later
"""The review's warning about who can get the key without being a quorum.

Spec: BOX-17
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from evote._core.manifest.draft import Draft
from evote._core.manifest.trustee_threshold_policy import KeyPolicy
from evote._core.record.key_coalitions import Participant, describe_key_access
from evote.errors import REFUSALS, ParameterError
from evote.keys.dkg.session_parameters import MAX_PARTICIPANTS, MIN_PARTICIPANTS, Invitation
from evote.office.ceremony.dealer_key_generation import describe_trustee_change, read_circle
from evote.office.remote.stored_state import StoredState, read_state
from evote.phrases import Joined, Phrase
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.unsealed_key_record_reader import is_key_dealt, read_keys
from evote.storage.file_location_type import Location


def key_coalition_warnings(
    directory: Location, draft: Draft, intended: str | None = None
) -> Iterator[Phrase]:
    """Judge a server-held key, or else the open key meeting, or else the existing key, or else the `intended` meeting.

    `intended` is the meeting that will be opened: "online", "laptop", or "" while nobody has chosen, and nothing is
    then said. By default a server opens one online, and elsewhere nobody has chosen.
    """
    if draft.policy.is_server_held:
        yield from _warning(draft.policy, None, is_made=False)
        return
    is_hosted = ElectionFolder(directory).is_hosted
    if intended is None:
        intended = "online" if is_hosted else ""
    state = read_state(directory) if is_hosted else StoredState.make()
    if state.meeting:
        yield from _before_key(draft, state.meeting, state.observers)
        return
    try:
        keys = read_keys(directory) if is_key_dealt(directory) else None
        circle = read_circle(directory, keys) if keys else None
    except REFUSALS:  # the check of the key reports a damaged file
        return
    if keys and not describe_trustee_change(keys, draft):
        yield from _warning(draft.policy, circle.participants if circle else None, is_made=True)
    elif intended:
        yield from _before_key(draft, intended, ())


def _before_key(draft: Draft, meeting: str, observers: Sequence[str]) -> Iterator[Phrase]:
    if meeting == "laptop":
        yield from _warning(draft.policy, None, is_made=False)
        return
    try:
        participants = Invitation.of(draft, observers=observers, accepts_unreviewed=True).participants
    except ParameterError:  # too few or too many to make a key together
        return
    yield from _warning(draft.policy, participants, is_made=False)


def _warning(policy: KeyPolicy, circle: Sequence[Participant] | None, *, is_made: bool) -> Iterator[Phrase]:
    access = describe_key_access(policy, circle, is_made=is_made)
    if access is None:
        return
    remedy = list(coalition_remedy(policy, circle)) if circle else []
    if remedy and is_made:
        remedy.append(Phrase("That takes a new key."))
    yield Joined(" ", [access, *remedy])


def coalition_remedy(policy: KeyPolicy, participants: Sequence[Participant]) -> Iterator[Phrase]:
    """Advise 2t − 1 trustees for a threshold of t: only then is every majority of the participants a quorum.

    No number of trustees does that for several groups.
    """
    group, *others = policy.groups
    size = 2 * group.threshold - 1
    if others or not MIN_PARTICIPANTS <= size <= MAX_PARTICIPANTS:
        return
    has_observers = not all(participant.trustee for participant in participants)
    if has_observers or not len(participants) == len(group.members) == group.size:
        yield Phrase(
            "To prevent that, require {threshold} of {size} trustees, have all of them take part, and do without "
            "substitutes and observers.",
            threshold=group.threshold,
            size=size,
        )
    else:
        yield Phrase(
            "Add {number} trustee and still require {threshold}: with {threshold} of {size}, only a quorum could "
            "do so.",
            "Add {number} trustees and still require {threshold}: with {threshold} of {size}, only a quorum could "
            "do so.",
            size - group.size,
            threshold=group.threshold,
            size=size,
        )
