# SPDX-License-Identifier: GPL-3.0-or-later
"""Display names for a record's identifiers: roles, rules and operations.

Spec: DOC-2
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from evote.phrases import Phrase

ROLES: Final = {
    "president": Phrase("President"),
    "secretary": Phrase("Secretary"),
    "delegate": Phrase("List delegate"),
    "substitute": Phrase("Substitute"),
    "trustee": Phrase("Trustee"),
    "technician": Phrase("Technician"),
}
ACTORS: Final = {
    "office": Phrase("the organiser"),
    "organiser": Phrase("the organiser"),
    "bureau": Phrase("the committee"),
    "service": Phrase("the voting service"),
    "server": Phrase("the server"),
}
MACHINES: Final = {"own": Phrase("their own"), "common": Phrase("the committee's common machine")}
METHOD_NAMES: Final = {
    "highest-average": Phrase("by quotient and then by the highest average"),
    "largest-remainder": Phrase("by quotient and then by the largest remainder"),
    "sainte-lague": Phrase("by the Sainte-Laguë method (divisors 1, 3, 5 and so on)"),
}
DECISIONS: Final = {
    "average": Phrase("highest average"),
    "remainder": Phrase("largest remainder"),
    "most-votes": Phrase("most votes"),
    "most-candidates": Phrase("most candidates"),
    "oldest-candidate": Phrase("oldest candidate"),
    "youngest-candidate": Phrase("youngest candidate"),
    "lot": Phrase("drawing of lots"),
    "run-off": Phrase("run-off"),
    "no-effect": Phrase("the tie changes nothing"),
}
STRIKE_OUT_RULES: Final = {
    "behind": Phrase(
        "A name that was struck out on at least a tenth of its list's ballots goes behind the others; such names "
        "are ranked among themselves by votes."
    ),
    "by-votes": Phrase(
        "If a name was struck out on at least a tenth of its list's ballots, all names of that list are "
        "ranked by votes."
    ),
}
CHANGES: Final = {
    "reference-key": Phrase("New key for ballot references"),
    "hours": Phrase("New times"),
    "software": Phrase("New software"),
    "cancel": Phrase("Vote cancelled"),
    "suspend": Phrase("Contest suspended"),
    "resume": Phrase("Contest resumed"),
    "resealed": Phrase("Sealed again"),
}
DESTRUCTIONS: Final = {
    "overwritten": Phrase("file overwritten"),
    "by-hand": Phrase("medium destroyed by hand"),
}
OPERATIONS: Final = {
    "roll-imported": Phrase("Electoral roll imported"),
    "key-dealt": Phrase("Key dealt"),
    "drill-passed": Phrase("Key drill passed"),
    "sealed": Phrase("Election sealed"),
    "opened": Phrase("Vote opened"),
    "published": Phrase("Ballots published"),
    # The committee signs in between, so this is later than the closing itself.
    "closed": Phrase("Closing act entered in the log"),
    "tally-started": Phrase("Count begun"),
    "tally-finished": Phrase("Count finished"),
    "amended": Phrase("Sealed election amended"),
    "abandoned": Phrase("Declared abandoned by the organiser"),
    "share-destroyed": Phrase("Key share destroyed"),
    "act-withdrawn": Phrase("Proposed act withdrawn"),
    "settled": Phrase("Interrupted votes settled"),
    "proxies-changed": Phrase("Proxies changed"),
    "notes-received": Phrase("Replacement letters or proxies received from the issuer"),
    "attendance-exported": Phrase("Attendance list exported"),
    "integrity-checked": Phrase("Integrity checked"),
    "alert": Phrase("ALERT"),
}


def display_name(words: dict[str, Phrase], name: str) -> Phrase | str:
    """Look up the display name of an identifier, such as a role; one that is unknown, from a later release, is kept."""
    return words.get(name, name)


def comma_separated(parts: Sequence[Phrase | str]) -> Phrase:
    """Join texts with commas; return "none" if there are no texts."""
    if not parts:
        return Phrase("none")
    whole = Phrase("{text}", text=parts[0])
    for part in parts[1:]:
        whole = Phrase("{before}, {after}", before=whole, after=part)
    return whole
