# SPDX-License-Identifier: GPL-3.0-or-later
"""A trustee's operations on their share, used by both commands and sessions."""

from __future__ import annotations

from pathlib import Path
from typing import Final

from evote.documents.bureau_text import describe_member
from evote.manifest import Election
from evote.office.trustee import Proposal, Trustee
from evote.phrases import Phrase
from evote.wizard.prompts import progress_bar, show_lines, tell, tell_in_terminal, waiting


def show_pending_act(
    directory: Path, name: str, workers: int | None, introduction: Phrase | None = None
) -> Proposal:
    """Verify an act that awaits signatures, show its contents, and return it for signing."""
    with progress_bar("Verifying the acts to sign") as progress:
        proposal = Proposal.read(directory, name, workers=workers, progress=progress)
    if introduction:
        tell(introduction)
    show_lines(proposal.lines)
    return proposal


def take_part_in_drill(trustee: Trustee) -> None:
    """Run and report the trustee's next step in the drill."""
    with waiting("Processing the share"):
        contributed, posted = trustee.drill()
    if contributed:
        tell("{who} has contributed to the drill.", who=describe_member(trustee.person))
    if posted:
        tell("{who} has posted the drill shares.", who=describe_member(trustee.person))


def destroy_share(trustee: Trustee, workers: int | None = None, *, by_hand: bool = False) -> None:
    """Destroy a trustee's key share, and advise them to destroy the USB drive and any copies."""
    with progress_bar("Verifying the record first") as progress:
        path = trustee.destroy(by_hand=by_hand, workers=workers, progress=progress)
    if by_hand:
        tell("Destroy the medium now, in front of the bureau: the statement says that it is destroyed.")
    else:
        tell("The share of {name} has been overwritten and removed.", name=trustee.person.name)
    tell_in_terminal(
        "The statement is in {path}; evote collect brings it over from a trustee's machine.", path=path
    )
    tell(
        "USB sticks and solid-state disks may keep old copies of overwritten data, still protected by the activation "
        "code: destroy the stick itself, and the envelope with the code. Destroy other copies of the file too."
    )


RETENTION_ADVICE: Final = Phrase(
    "A works council's count must remain repeatable until any dispute is settled (code du travail, R2314-17). Each "
    "trustee keeps their share and activation code under seal. Ask the independent expert before destroying any."
)


def keeps_shares(election: Election) -> bool:
    """Tell whether the key shares must be kept after the count: in a works council, known by its strike-outs."""
    return any(question.strike for question in election.questions.values())


def warn_before_destroying(election: Election) -> None:
    """Warn against destroying key shares if the election is a works council's."""
    if keeps_shares(election):
        tell(RETENTION_ADVICE)
