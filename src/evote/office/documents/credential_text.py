# SPDX-License-Identifier: GPL-3.0-or-later
"""Sentences on whether an election uses voting codes, for the seal and the minutes.

Spec: ELG-4
"""

from __future__ import annotations

from collections.abc import Iterator

from evote._core.manifest.model import Election
from evote.office.documents.building_blocks import Block, prose
from evote.phrases import Phrase


def describe_credentials(election: Election) -> Phrase:
    """Say whether voting codes are used. Silence would let a server drop them from the seal unnoticed."""
    if election.issuer:
        return Phrase("Voting codes are used. Issuer: {issuer}", issuer=election.issuer)
    return Phrase("No voting codes are used.")


def credential_blocks(election: Election) -> Iterator[Block]:
    """Yield the minutes' paragraphs on voting codes, if there were any."""
    if election.issuer:
        yield prose("Voting codes were used. Issuer: {issuer}", issuer=election.issuer)
        yield prose(
            "Checking that each attendance mark was signed with a voting code needs the confidential attendance list "
            "and the issuer's files. The public record does not prove that this check was made."
        )
