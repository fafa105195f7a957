# SPDX-License-Identifier: GPL-3.0-or-later
"""What a trustee's tool remembers between runs: the box that it showed, and what stopped the count.

Without it, a server would only need to have the trustee start again to show a second box, or to hide a finding.

Spec: RMT-11, CKP-3, ELG-11
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Final

from evote.errors import CouldNotCheck, EvoteError
from evote.record.sealed_election_data import PublicElection
from evote.storage.file_location_type import Location
from evote.storage.files import exists, hold_lock, make_folder, read_bounded, remove_file, write_durably
from evote.verify.parallel.cache import state_folder

_MAX_BYTES: Final = 64 << 20
_FORMS: Final = {
    "": "[0-9a-f]{64}",
    ".differs": "",
    ".missing": r"[\w-]{159}(?:\n[\w-]{159})*",
    ".refused": r"[0-9a-f]{64} [A-Z]{3}-\d+",
}
_unsaved: Final[dict[str, str | None]] = {}
"""What could not be written, by path. It still counts for as long as this process runs."""


class TrusteeMemory:
    """What earlier runs have met for one election key.

    It is kept in the user's state folder. A share file in another storage leaves nothing on this machine, so the
    memory is then beside it.
    """

    def __init__(self, election: PublicElection, share_file: Location | None) -> None:
        self._election, key = election.id.hex(), election.keys.digest().hex()
        self._folder: Location
        if share_file is None or isinstance(share_file, Path):
            self._folder, self._name = state_folder() / "boxes", key
        else:
            self._folder, self._name = share_file.parent, f"{share_file.name}.{key[:16]}.box"

    @property
    def is_saved(self) -> bool:
        """Whether all of it has been written, and so outlasts this process."""
        return not any(str(self._folder / f"{self._name}{suffix}") in _unsaved for suffix in _FORMS)

    @property
    def shown(self) -> str:
        """The first fingerprint that was shown for the key, or ""."""
        return self._read("") or ""

    def show(self, fingerprint: str) -> None:
        """Remember a fingerprint, unless another came first."""
        if not self.shown:
            self._update("", lambda first: first or fingerprint)

    @property
    def has_difference(self) -> bool:
        """Whether the last comparison stopped at another trustee's fingerprint."""
        return self._read(".differs") is not None

    def set_difference(self, *, found: bool) -> None:
        """Remember that another trustee's fingerprint differed, or forget it."""
        if found != self.has_difference:
            self._update(".differs", lambda _: "" if found else None)

    @property
    def missing(self) -> list[str]:
        """The references whose ballots were not in the box."""
        return (self._read(".missing") or "").split()

    def add_missing(self, references: Sequence[str]) -> None:
        """Remember references whose ballots are not in the box."""
        if references:
            self._update(
                ".missing", lambda known: "\n".join(dict.fromkeys([*(known or "").split(), *references]))
            )

    def forget_missing(self, references: Collection[str]) -> None:
        """Forget references whose ballots have turned out to be in the box."""

        def others(known: str | None) -> str | None:
            return "\n".join(text for text in (known or "").split() if text not in references) or None

        if references:
            self._update(".missing", others)

    @property
    def refusal(self) -> str:
        """The rule that the last check of this election's voting codes found broken, or ""."""
        election, _, rule = (self._read(".refused") or "").partition(" ")
        return rule if election == self._election else ""

    def set_refusal(self, rule: str) -> None:
        """Remember how a check of the voting codes ended; "" if it passed."""
        if rule != self.refusal:
            self._update(".refused", lambda _: f"{self._election} {rule}" if rule else None)

    def _read(self, suffix: str) -> str | None:
        path = self._folder / f"{self._name}{suffix}"
        if str(path) in _unsaved:
            return _unsaved[str(path)]
        try:
            if not exists(path):
                return None
        except OSError as error:
            raise CouldNotCheck(
                "What this machine remembers of earlier counts cannot be read from {place}. Correct the permissions, "
                "or name your state folder in EVOTE_STATE_HOME.",
                place=self._folder,
                check="RMT-11",
            ) from error
        with suppress(EvoteError, OSError):  # then `CouldNotCheck`
            if re.fullmatch(_FORMS[suffix].encode(), data := read_bounded(path, _MAX_BYTES)):
                return data.decode()
        if suffix:
            raise CouldNotCheck(
                "What stopped an earlier count on this machine cannot be read from {place}. Tell the other trustees, "
                "remove that file, and make the same checks again.",
                place=path,
                check="RMT-11",
            )
        raise CouldNotCheck(
            "The fingerprint that this machine showed earlier cannot be read from {place}. Remove that file, and go "
            "on only if the fingerprint then shown is the one that you sent to the other trustees.",
            place=path,
            check="RMT-11",
        )

    def _update(self, suffix: str, change: Callable[[str | None], str | None]) -> None:
        """Replace a file's text; None stands for no file. A failure to write must not hide what was found."""
        path = self._folder / f"{self._name}{suffix}"
        try:
            make_folder(self._folder)
            with hold_lock(self._folder / f"{self._name}.lock"):  # two runs at once must not show two boxes
                text = change(self._read(suffix))
                remove_file(path) if text is None else write_durably(path, text.encode(), mode=0o600)
                _unsaved.pop(str(path), None)
        except OSError:  # `is_saved` reports it
            _unsaved[str(path)] = change(self._read(suffix))
