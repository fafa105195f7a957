# SPDX-License-Identifier: GPL-3.0-or-later
"""The stored list of electors who were added to a submitted election, and whom no seal covers yet."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Final

from django.utils.translation import gettext as _

from voting_site.desk.election_folders import DeskElection, read_json, write_json
from voting_site.desk.prepare.optimistic_locking import digest_of
from voting_site.desk.roll import voter_import
from voting_site.desk.roll.voter_table import Row

FILE: Final = "late-electors.json"


@dataclass(frozen=True)
class LateAdditions:
    """Additions to the roll. They are stored before the roll changes, so that an interrupted change can be finished.

    Attributes:
        seal: The id of the sealed election that lacks them; empty before the first seal.
        basis: The result of `basis_of`, which tells whether anything else has changed since.
        first_line: Rows of the electors' table from this line on are additions.
        rules: The eligibility rules that voters may read, as CSV.
        rows: The additions by line.
        descriptions: By line, who each is and what they may vote in.
        reason: As the organiser typed it.
        is_applied: Whether they are on the roll, and the election was submitted again.
        keys: By line, the public key of each one's voting code, in hexadecimal.
        who_is_who: As in `VoterTable`, for the last addition.
    """

    seal: str
    basis: str
    first_line: int
    rules: str
    rows: dict[str, Row]
    descriptions: dict[str, str]
    reason: str = ""
    is_applied: bool = False
    keys: dict[str, str] = field(default_factory=dict)
    who_is_who: dict[str, str] = field(default_factory=dict)

    def save(self, desk_election: DeskElection) -> None:
        """Store the list atomically."""
        write_json(desk_election.desk_path(FILE), vars(self))


def seal_of(desk_election: DeskElection) -> str:
    """Return the id of the election as it was last sealed, or ""."""
    return desk_election.office.election.id.hex() if desk_election.is_sealed else ""


def basis_of(desk_election: DeskElection, rows: dict[str, Row]) -> str:
    """Return a digest of the draft, and of the electors' rows without the additions."""
    return digest_of((desk_election.election.digest(), rows))


def pending_additions(desk_election: DeskElection) -> LateAdditions | None:
    """Return the stored additions, unless the election has since been sealed, opened or changed in another way."""
    stored = read_json(desk_election.desk_path(FILE))
    if not stored or desk_election.was_opened or stored["seal"] != seal_of(desk_election):
        return None
    additions, table = LateAdditions(**stored), voter_import.imported_table(desk_election)
    rows = table.rows if table else {}
    earlier = {line: row for line, row in rows.items() if int(line) < additions.first_line}
    if additions.is_applied and rows != earlier | additions.rows:
        return None
    return additions if additions.basis == basis_of(desk_election, earlier) else None


def describe_additions(desk_election: DeskElection) -> str:
    """Return the paragraph that tells the trustees whom the next seal adds to the roll; "" if nobody."""
    additions = pending_additions(desk_election)
    if not (additions and additions.rows):
        return ""
    lines = [
        _("The organiser has added to the roll:"),
        *(f"- {text}" for text in additions.descriptions.values()),
    ]
    if additions.reason:
        lines.append(_("Reason: %(reason)s") % {"reason": additions.reason})
    return "\n".join(
        [*lines, _("The vote does not open until the trustees have signed the seal and the opening.")]
    )
