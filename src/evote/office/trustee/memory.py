# SPDX-License-Identifier: GPL-3.0-or-later
"""What a trustee's tool remembers between runs: the record and box that it saw, what it signed, and its findings.

Without it, a server would only need to have the trustee start again to show a second box, or to hide a finding.

Spec: BRD-15, RMT-11, RMT-15, RMT-22, RMT-24, CKP-3, ELG-11
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Sequence
from contextlib import suppress
from dataclasses import astuple, dataclass, replace
from pathlib import Path
from typing import Final

from evote._core.encoding.base64url import decode_base64url, encode_base64url
from evote._core.record.amendments import Amendment
from evote._core.record.paper import PaperAct
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signatures import SignedAct
from evote._core.record.signed_acts import MinutesAct, Opening, Seal
from evote.errors import REFUSALS, CouldNotCheck, EncodingError
from evote.office.ceremony.share_files import read_share_file
from evote.storage.file_location_type import Location
from evote.storage.files import exists, hold_lock, make_folder, read_bounded, remove_file, write_durably
from evote.verify.parallel.cache import state_folder

_MAX_BYTES: Final = 64 << 20
_DIGEST: Final = "[0-9a-f]{64}"
_REPLACED: Final = "replaced-elections"  # one file for all keys, since a new seal may have a new key
_KEPT_ACTS: Final[dict[str, type[SignedAct]]] = {"amend": Amendment, "paper": PaperAct, "minutes": MinutesAct}
_HISTORY: Final = {
    ".seen": rf"{_DIGEST} {_DIGEST} \d{{1,19}} {_DIGEST} (?:{_DIGEST})? (?:True|False) (?:True|False)",
    ".seal": _DIGEST,
    ".openings": rf"(?:{_DIGEST} \d{{1,19}}\n)*",
    ".signed": rf"(?:{_DIGEST} \S+ (?:{'|'.join(_KEPT_ACTS)}) [\w-]+\n)+",
    _REPLACED: rf"(?:(?:REAL|TEST) {_DIGEST} (?:{_DIGEST}|any)\n)+",
}
_FORMS: Final = {
    **_HISTORY,
    "": _DIGEST,
    ".compared": "",
    ".differs": "",
    ".missing": r"[\w-]{159}(?:\n[\w-]{159})*",
    ".refused": r"[0-9a-f]{64} [A-Z]{3}-\d+",
}
_unsaved: Final[dict[str, str | None]] = {}
"""What could not be written, by path. It still counts for as long as this process runs."""


@dataclass(frozen=True, slots=True)
class SeenRecord:
    """The newest record that a tool has verified under a key. Digests are in hexadecimal.

    Attributes:
        seal: The digest that trustees signed for the seal.
        size: Of the log, with its `root`.
        closing: The root of the closing checkpoint, or "".
    """

    election: str
    seal: str
    size: int
    root: str
    closing: str = ""
    is_opened: bool = False
    is_cancelled: bool = False

    def following(self, earlier: SeenRecord) -> SeenRecord:
        """Keep what an earlier state of the same log has shown, should this copy lack those files."""
        return replace(
            self, closing=self.closing or earlier.closing, is_opened=self.is_opened or earlier.is_opened
        )


def _parse_seen(text: str | None) -> SeenRecord | None:
    if text is None:
        return None
    election, seal, size, root, closing, opened, cancelled = text.split(" ")
    return SeenRecord(election, seal, int(size), root, closing, opened == "True", cancelled == "True")


class TrusteeMemory:
    """What earlier runs have met for one election key.

    It is kept in the user's state folder. A share file in another storage leaves nothing on this machine, so the
    memory is then beside it.
    """

    def __init__(
        self, election: PublicElection, share_file: Location | None, *, has_share: bool = False
    ) -> None:
        self._is_share_known = has_share  # a device holds its share without a file
        self._election = election.id.hex()
        key = election.keys.digest().hex()
        self._mode = election.manifest.mode
        self._key = key
        self.share_file = share_file
        self._folder: Location
        if share_file is None or isinstance(share_file, Path):
            self._folder = state_folder() / "boxes"
            self._name = key
        else:
            self._folder = share_file.parent
            self._name = f"{share_file.name}.{key[:16]}.box"

    @property
    def is_saved(self) -> bool:
        """Whether all of it has been written, and so outlasts this process."""
        return not any(str(self._path(suffix)) in _unsaved for suffix in _FORMS)

    @property
    def seen(self) -> SeenRecord | None:
        """The newest record that was verified under the key, if any."""
        return _parse_seen(self._read(".seen"))

    def update_seen(self, newest: Callable[[SeenRecord | None], SeenRecord]) -> None:
        """Replace it by a function of it, which may raise."""
        if (
            self.seen is None
        ):  # first, so that no interruption leaves what looks like an earlier release's memory
            self._update(".openings", lambda text: text or "")
        self._update(".seen", lambda text: " ".join(map(str, astuple(newest(_parse_seen(text))))))

    @property
    def is_replaced(self) -> bool:
        """Whether a seal that replaces this election was seen in force."""
        known = self._read(_REPLACED) or ""
        return any(f"{self._mode} {self._election} {keys}\n" in known for keys in (self._key, "any"))

    def add_replaced(self, elections: Sequence[str]) -> None:
        """Remember the ids that this election replaces.

        A test's seal needs no signature, so it voids only tests. And anybody can seal an election under a key of their
        own, so it voids those of other keys only if the trustee has a share of this one.
        """
        for election in elections:
            line = f"{self._mode} {election} {'any' if self._has_share() else self._key}\n"
            if line not in (self._read(_REPLACED) or ""):
                self._append(_REPLACED, line)

    def _has_share(self) -> bool:
        if self._is_share_known:
            return True
        with suppress(*REFUSALS):
            return (
                self.share_file is not None
                and read_share_file(self.share_file).header.keys.hex() == self._key
            )
        return False

    @property
    def signed_seal(self) -> str:
        """The digest of the last seal that was signed, or ""."""
        return self._read(".seal") or ""

    @property
    def signed_openings(self) -> dict[str, int]:
        """The time of each opening that was signed, by its digest. They are the key's, whatever the election's id."""
        lines = (line.split(" ") for line in (self._read(".openings") or "").splitlines())
        return {digest: int(time) for digest, time in lines}

    @property
    def seen_before_openings_were_kept(self) -> SeenRecord | None:
        """The record that release 0.5.0 or an earlier one has verified. Its opening may have been signed."""
        return self.seen if self._read(".openings") is None else None

    @property
    def signed_acts(self) -> list[tuple[str, SignedAct]]:
        """The election's signed amendments, paper acts and minutes, each after its trustee's id; the latest last."""
        lines = [line.split(" ") for line in (self._read(".signed") or "").splitlines()]
        try:
            return [
                (trustee, _KEPT_ACTS[kind].from_bytes(decode_base64url(data)))
                for election, trustee, kind, data in lines
                if election == self._election
            ]
        except EncodingError:
            raise self._unreadable(".signed") from None

    def add_signed(self, trustee: str, act: SignedAct) -> None:
        """Remember an act that is about to be signed, except a closing, which no valid record could lack."""
        if isinstance(act, Opening):
            self._add_opening(act)
        if isinstance(act, Seal):
            self._update(".seal", lambda _: act.signed_bytes().hex())
        for kind, kept in _KEPT_ACTS.items():
            if isinstance(act, kept):
                data = encode_base64url(act.replace(signatures=()).to_bytes())
                self._append(".signed", f"{self._election} {trustee} {kind} {data}\n")

    def _add_opening(self, opening: Opening) -> None:
        """Remember an opening that is about to be signed; raise `CouldNotCheck` if it would be forgotten."""
        self._append(".openings", f"{opening.signed_bytes().hex()} {opening.time}\n")
        if str(self._path(".openings")) in _unsaved:
            raise CouldNotCheck(
                "{place} cannot be written, so this machine would forget the opening. Nothing was signed. Mend "
                "that, and sign again.",
                place=self._folder,
                check="RMT-22",
            )

    @property
    def shown(self) -> str:
        """The first fingerprint that was shown for the key, or ""."""
        return self._read("") or ""

    def show(self, fingerprint: str) -> None:
        """Remember a fingerprint, unless another came first."""
        if not self.shown:
            self._update("", lambda first: first or fingerprint)

    @property
    def has_compared(self) -> bool:
        """Whether the remembered fingerprint has passed a comparison."""
        return bool(self.shown) and self._read(".compared") is not None

    def set_compared(self) -> None:
        """Remember that it has, if there is one."""
        if self.shown and not self.has_compared:
            self._update(".compared", lambda _: "")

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

    def _path(self, suffix: str) -> Location:
        return self._folder / (suffix if suffix == _REPLACED else f"{self._name}{suffix}")

    def _read(self, suffix: str) -> str | None:
        path = self._path(suffix)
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
        with suppress(*REFUSALS):  # a disk's failure may pass, so it must not lead anybody to remove the file
            if re.fullmatch(_FORMS[suffix].encode(), data := read_bounded(path, _MAX_BYTES)):
                return data.decode()
        raise self._unreadable(suffix)

    def _unreadable(self, suffix: str) -> CouldNotCheck:
        path = self._path(suffix)
        if suffix in _HISTORY:
            return CouldNotCheck(
                "What this machine has seen and signed cannot be read from {place}. Tell the other trustees what you "
                "have signed, and remove that file.",
                place=path,
                check="RMT-24",
            )
        if suffix:
            return CouldNotCheck(
                "What stopped an earlier count on this machine cannot be read from {place}. Tell the other trustees, "
                "remove that file, and make the same checks again.",
                place=path,
                check="RMT-11",
            )
        return CouldNotCheck(
            "The fingerprint that this machine showed earlier cannot be read from {place}. Remove that file, and go "
            "on only if the fingerprint then shown is the one that you sent to the other trustees.",
            place=path,
            check="RMT-11",
        )

    def _append(self, suffix: str, line: str) -> None:
        """Make a line the last of its file."""
        self._update(suffix, lambda text: (text or "").replace(line, "") + line)

    def _update(self, suffix: str, change: Callable[[str | None], str | None]) -> None:
        """Replace a file's text; None stands for no file. A failure to write must not hide what was found."""
        path = self._path(suffix)
        locked = suffix if suffix == _REPLACED else self._name
        try:
            make_folder(self._folder)
            with hold_lock(self._folder / f"{locked}.lock"):  # two runs at once must not show two boxes
                text = change(self._read(suffix))
                remove_file(path) if text is None else write_durably(path, text.encode(), mode=0o600)
                _unsaved.pop(str(path), None)
        except OSError:  # `is_saved` reports it
            _unsaved[str(path)] = change(self._read(suffix))
