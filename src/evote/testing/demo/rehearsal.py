# SPDX-License-Identifier: GPL-3.0-or-later
"""Bringing a test election to its tally ceremony: the program stands in for its committee and for its voters."""

from __future__ import annotations

from pathlib import Path
from typing import Final

from evote._core.manifest.draft import Draft
from evote.errors import StateError
from evote.office.box.service import BallotBox
from evote.office.ceremony.share_locations import remember_share_locations
from evote.office.organiser_api import Office
from evote.office.review.checklist import KEY_CHECKS
from evote.office.setup.hosting import verify_stays_in_folder
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.unsealed_key_record_reader import read_keys
from evote.storage.files import is_file
from evote.testing.demo import scripted_bureau
from evote.testing.demo.synthetic_voters import VotingPlan, verify_without_voting_codes

_USUAL_MOST_VOTERS: Final = 500


def open_unless_begun(folder: Path) -> dict[str, str]:
    """Hold the key ceremony of a test election and open its vote, unless people have made its key.

    Returns:
        The activation codes by trustee id if the program has made the key, now or earlier; otherwise none.

    Raises:
        StateError: It is a real election, has voting codes or is meant for a database; or people have made its key
            and not opened it.
        EvoteError: The set-up cannot be sealed.
    """
    office = Office(folder, signed=True)
    # The draft can still be edited after the sealing, but the seal alone says what the election is.
    described = office.election.manifest if ElectionFolder(folder).is_sealed else office.draft
    if described.mode != "TEST":
        raise StateError("This is a real election. Only a test election takes made-up ballots.")
    verify_without_voting_codes(described)

    done = office.agenda().done
    if "key" not in done:
        _verify_lacks_only_a_key(office)
        files = scripted_bureau.deal(folder, _codes_for_practice(office.draft))
        # The tally then calls each trustee in turn.
        remember_share_locations(folder, read_keys(folder), files)
    elif not is_file(scripted_bureau.codes_file(folder)):
        if "opening" not in done:
            raise StateError(
                "The committee has begun its key ceremony. Finish it first: evote ceremony {directory}",
                directory=folder,
            )
        return {}
    if "drill" not in done:
        scripted_bureau.drill(folder)
    if "seal" not in done:
        scripted_bureau.run_signed(office, office.seal)
    if "opening" not in done:
        scripted_bureau.run_signed(office, office.open_vote)
    return scripted_bureau.read_codes(folder)


def _verify_lacks_only_a_key(office: Office[Path]) -> None:
    """Raise what the sealing would, so that a refusal leaves behind no key whose codes everybody knows."""
    verify_stays_in_folder(office.folder)
    for item in office.check_list():
        if item.failure and item.name not in KEY_CHECKS:
            raise item.failure


def _codes_for_practice(draft: Draft) -> dict[str, str]:
    """Return codes that are quick to type and are no secret, since one person plays the whole committee."""
    return {member.id: f"plum-walnut-{number}" for number, (_, member) in enumerate(draft.policy.members, 1)}


def plan_votes(folder: Path, voters: int | None, random: scripted_bureau.RandomSource) -> VotingPlan:
    """Plan random votes of electors who have not voted; by default, of four in five of the roll, up to 500."""
    waiting: dict[str, list[str]] = {}
    with BallotBox.open(folder) as box:
        manifest = box.public.manifest
        electors = [elector.id for elector in Office(folder).voters()]
        wanted = voters or min(_USUAL_MOST_VOTERS, len(electors) - len(electors) // 5)
        while electors and len(waiting) < wanted:
            elector = electors.pop(random.randrange(len(electors)))
            if contests := [one for one, status in box.status(elector).items() if status != "voted"]:
                waiting[elector] = contests
    return VotingPlan(
        {
            elector: {one: scripted_bureau.random_ballot(manifest.contest(one), random) for one in contests}
            for elector, contests in waiting.items()
        }
    )
