# SPDX-License-Identifier: GPL-3.0-or-later
"""The draft of remarks for the minutes of an election that lives on a server."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path
from typing import Final

from evote.office.remote_client.server_state import RemoteState
from evote.storage.files import is_file, read_bounded, remove_file, write_durably

_MAX_BYTES: Final = 16 << 20


@dataclass(frozen=True, slots=True)
class RemoteRemarks:
    """A participant's remarks, kept in their copy of the election while they are typed.

    Attributes:
        sent: The remarks that the server has from them.
        is_personal: Whether they are one trustee's, and not the whole bureau's.
    """

    file: Path
    sent: str
    is_personal: bool

    @classmethod
    def of(cls, copy: Path, state: RemoteState) -> RemoteRemarks:
        """Return the remarks of the participant to whom the server gave this state."""
        return cls(
            copy / "observations.txt", state.remarks.get(state.you.id, ""), state.you.role == "trustee"
        )

    def proposed(self) -> str:
        """Return what the proposed minutes already have."""
        return self.sent

    def has_draft(self) -> bool:
        """Tell whether a text was typed, and not sent."""
        return is_file(self.file)

    def load_draft(self) -> str:
        """Return the text typed so far, or else the one that was sent."""
        return read_bounded(self.file, _MAX_BYTES).decode(errors="replace") if self.has_draft() else self.sent

    def save_draft(self, text: str) -> None:
        """Replace the draft."""
        write_durably(self.file, text.encode())

    def discard_draft(self) -> None:
        """Remove the draft, once the server has the text."""
        remove_file(self.file)
