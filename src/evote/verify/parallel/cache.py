# SPDX-License-Identifier: GPL-3.0-or-later
"""Certificates of this user's earlier verifications, so that nothing is verified twice.

A certificate records that a log is valid up to a given size and root, and its tallies. It is authenticated by a key
that never leaves the user's state folder. Certificates from other users or other software are ignored.

Spec: REC-7
"""

from __future__ import annotations

import hmac
import json
import os
import secrets
from collections import Counter
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from os import environ
from pathlib import Path
from typing import Annotated, ClassVar, Final, Literal, NamedTuple, TypeVar

from evote.board.log_reader import LogPrefix, LogReader
from evote.crypto.integers import encode_number, mpz
from evote.encoding import Bytes, Count, Digest, Document, Field, Identifier, Part
from evote.encoding.base64url import decode_base64url, encode_base64url
from evote.errors import (
    REFUSALS,
    BoardInconsistency,
    CouldNotCheck,
    EncodingError,
    WrongFile,
    storage_error,
)
from evote.manifest.roll_commitment import Weights, count_weights, weight_counter
from evote.protocol.unit_tally import Tallies, UnitTally
from evote.record.log_entry import Kind, LogPhase
from evote.software import software_digest
from evote.storage.files import (
    exists,
    make_folder,
    paths_in,
    read_bounded,
    remove_file,
    try_lock,
    write_durably,
)
from evote.storage.folder import create_file
from evote.verify.parallel.work_units import LogPart, PartResult

_KEY_FILE: Final = "certificate.key"
_KEY_BYTES: Final = 32
_MAC_BYTES: Final = 32
_RUNNING: Final = "running"  # parts of an unfinished verification
_PARTS: Final = "parts"
_VERIFIED: Final = "verified"


def state_folder() -> Path:
    """Return this user's state folder: `EVOTE_STATE_HOME`, or `evote` in the system's folder for such data.

    That is `XDG_STATE_HOME` if it is set, else `LOCALAPPDATA` on Windows, else ~/.local/state.
    """
    own = environ.get("EVOTE_STATE_HOME")
    if own:
        return Path(own)
    base = environ.get("XDG_STATE_HOME") or (environ.get("LOCALAPPDATA") if os.name == "nt" else "")
    try:
        return (Path(base) if base else Path.home() / ".local" / "state") / "evote"
    except RuntimeError:  # no home folder: use a path that cannot be read or written
        return Path(os.devnull, "evote")


def certificates_folder(election: bytes) -> Path:
    """Return the folder of this user's certificates for an election; they include ballot digests."""
    return state_folder() / _VERIFIED / election.hex()


class UnitSum(Part):
    """The stored tally of one unit."""

    unit: Identifier
    weights: Weights
    products: tuple[Bytes, ...]


class FileEntry(Part):
    """An entry that is not a ballot."""

    index: Count
    kind: Kind
    digest: Digest


UnitSums = Annotated[tuple[UnitSum, ...], Field(max_length=1000)]


class VerifiedPart(Document):
    """A part of a log whose ballots are valid."""

    max_bytes: ClassVar[int] = 64 << 20

    type: Literal["evote/verified-part"] = "evote/verified-part"
    version: Literal[1] = 1
    software: Digest
    election: Digest
    first: Count
    end: Count
    root: Digest
    sums: UnitSums
    squares: Bytes


class Certificate(Document):
    """A verified prefix of a log."""

    max_bytes: ClassVar[int] = 64 << 20

    type: Literal["evote/verification"] = "evote/verification"
    version: Literal[1] = 1
    verdict: Literal["verified"] = "verified"
    software: Digest
    election: Digest
    size: Count
    root: Digest
    phase: LogPhase
    entries: Annotated[tuple[FileEntry, ...], Field(max_length=1 << 20)]
    sums: UnitSums
    parts: Annotated[tuple[str, ...], Field(max_length=1 << 20)]

    @property
    def prefix(self) -> LogPrefix:
        """The verified prefix."""
        return LogPrefix(self.size, self.root, self.phase)


class VerifiedRoot(NamedTuple):
    """The size and root of a log verified by any version of the software."""

    size: int
    root: bytes


def unit_sums(tallies: Tallies, width: int) -> tuple[UnitSum, ...]:
    """Convert tallies to their stored form; `width` is |n|/4."""
    return tuple(
        UnitSum.make(
            unit=unit,
            weights=count_weights(one.weights),
            products=tuple(encode_number(product, width) for product in one.products),
        )
        for unit, one in tallies.items()
    )


def tallies_of(sums: Iterable[UnitSum]) -> Tallies:
    """Convert stored sums to tallies."""
    return {
        one.unit: UnitTally(
            weight_counter(one.weights), tuple(mpz.from_bytes(product, "big") for product in one.products)
        )
        for one in sums
    }


Kept = TypeVar("Kept", Certificate, VerifiedPart)


def part_name(first: int, end: int, root: bytes) -> str:
    """Return a part's file name, which identifies its range and history."""
    return f"{first}-{end}-{root.hex()}"


class VerificationCache:
    """The certificates of one user.

    Args:
        folder: Where they are kept, with their key.
        software: Digest of the software that verifies; certificates of other software are ignored.
    """

    def __init__(self, folder: Path | str, software: bytes) -> None:
        self._folder, self.software = Path(folder), software

    @classmethod
    def of_user(cls) -> VerificationCache:
        """Return the certificates in this user's state folder, for the software that runs here."""
        return cls(state_folder() / _VERIFIED, software_digest())

    def latest(self, election: bytes, reader: LogReader) -> Certificate | None:
        """Return the certificate for the longest verified prefix of this log, if any."""
        home = self.home(election)
        for path in sorted(paths_in(home, "*.json"), reverse=True):
            found = self.read(path, Certificate)
            if found is None or found.election != election or found.size > reader.checkpoint.size:
                continue
            if _root_at(reader, found.size) == found.root and self._can_go_on(found):
                return found
        return None

    def histories(self, election: bytes) -> Iterator[tuple[Path, VerifiedRoot]]:
        """Yield the log histories that this user has verified, with any version of the software."""
        for path in paths_in(self.home(election), "*.json"):
            fields = json.loads(self._own(path) or "{}")
            if fields.get("election") == encode_base64url(election) and "size" in fields:
                yield path, VerifiedRoot(fields["size"], decode_base64url(fields["root"]))

    def fork(self, election: bytes, reader: LogReader) -> VerifiedRoot | None:
        """Return a previously verified history of this election that provably conflicts with this log."""
        found = (one for _, one in self.histories(election))
        return next((one for one in found if _root_at(reader, one.size) not in (None, one.root)), None)

    def verify_one_history(self, election: bytes, reader: LogReader) -> None:
        """Refuse a log that conflicts with a history this user has verified.

        Raises:
            BoardInconsistency: The log's key has signed two histories (BRD-15).

        Spec: REC-7, BRD-15
        """
        try:
            other = self.fork(election, reader)
        except CouldNotCheck as error:
            raise CouldNotCheck(
                "{error} If {folder} is another user's, set your own in EVOTE_STATE_HOME.",
                error=error,
                folder=self._folder.parent,
            ) from None
        if other is not None:
            raise BoardInconsistency(
                "This log's history differs from the one you verified before ({size} entries, root {root}): keep both "
                "copies, and ask the bureau. Only once that is explained, remove {folder} and continue.",
                size=other.size,
                root=other.root.hex()[:16],
                folder=self.home(election),
                check="BRD-15",
            )

    def _can_go_on(self, certificate: Certificate) -> bool:
        """Tell whether the parts needed to detect copies are still there, or no more ballots can arrive."""
        if certificate.phase in (LogPhase.CLOSED, LogPhase.ENDED):
            return True
        return all(self._part(certificate, name) is not None for name in certificate.parts)

    def _part(self, certificate: Certificate, name: str) -> VerifiedPart | None:
        return self.read_part(certificate.election, self.home(certificate.election) / _PARTS / name)

    def read_part(self, election: bytes, path: Path) -> VerifiedPart | None:
        """Return a saved part, provided it belongs to this election and matches its file name."""
        found = self.read(path, VerifiedPart)
        if found is None or found.election != election:
            return None
        return found if part_name(found.first, found.end, found.root) == path.name else None

    def squares(self, certificate: Certificate) -> Iterator[bytes]:
        """Yield the squares of a certificate's ballots.

        Raises:
            CouldNotCheck: They are gone or were altered; verify from the beginning.
        """
        for name in certificate.parts:
            found = self._part(certificate, name)
            if found is None:
                raise CouldNotCheck(
                    "A verified part is gone from {folder}; verify without --since.", folder=self._folder
                )
            yield found.squares

    @contextmanager
    def journal(self, election: bytes) -> Iterator[PartJournal | None]:
        """Yield a store for finished parts; None if another verification is running or nothing can be saved."""
        home = self.home(election)
        with ExitStack() as stack:
            try:
                make_folder(home / _RUNNING, mode=0o700)
                self._key()
                alone = stack.enter_context(try_lock(home / "lock"))
            except (OSError, ImportError):  # the folder cannot be written or locked
                alone = False
            yield PartJournal(self, home) if alone else None

    def home(self, election: bytes) -> Path:
        """Return the folder for an election's certificates."""
        return self._folder / election.hex()

    def _key(self) -> bytes:
        """Return the user's key, creating it atomically on first use."""
        path = self._folder / _KEY_FILE
        if not exists(path):
            fresh = path.with_name(f".{_KEY_FILE}.{secrets.token_hex(8)}")
            try:
                create_file(fresh, secrets.token_bytes(_KEY_BYTES), mode=0o600)
                with suppress(FileExistsError):  # another process was quicker
                    path.hardlink_to(fresh)
            except OSError as error:
                raise storage_error(error, "{path} cannot be created ({reason}).", path=path) from None
            finally:
                fresh.unlink(missing_ok=True)
        key = read_bounded(path, _KEY_BYTES)
        if len(key) != _KEY_BYTES:
            raise WrongFile("{path} is not a key; remove it.", path=path)
        return key

    def _own(self, path: Path) -> bytes:
        """Return a file's authenticated contents; b"" if it is missing or was not written by this user."""
        try:
            data, key = read_bounded(path, Certificate.max_bytes + _MAC_BYTES), self._key()
        except WrongFile:
            return b""
        mac, body = data[:_MAC_BYTES], data[_MAC_BYTES:]
        return body if hmac.compare_digest(mac, hmac.digest(key, body, "sha256")) else b""

    def read(self, path: Path, kind: type[Kept]) -> Kept | None:
        """Return a document saved by this user and this software, or None."""
        try:
            found = kind.from_bytes(self._own(path))
        except EncodingError:
            return None
        return found if found.software == self.software else None

    def write(self, path: Path, document: Certificate | VerifiedPart) -> None:
        """Save a document, authenticated with this user's key.

        Raises:
            StorageError: It cannot be written.
        """
        body = document.to_bytes()
        write_durably(path, hmac.digest(self._key(), body, "sha256") + body, mode=0o600)


@dataclass(frozen=True, slots=True)
class PartJournal:
    """Finished parts, saved so that an interrupted verification can resume."""

    certificates: VerificationCache
    home: Path

    def ends(self) -> dict[int, int]:
        """Return first -> end of the parts that an interrupted verification left."""
        found = {}
        for path in paths_in(self.home / _RUNNING, "[0-9]*-*-*", leftovers=True):
            first, end, _ = path.name.split("-", 2)
            if first.isdecimal() and end.isdecimal():
                found[int(first)] = int(end)
        return found

    def find(self, election: bytes, first: int, end: int, root: bytes) -> VerifiedPart | None:
        """Return the saved part with this range and root, if any."""
        return self.certificates.read_part(election, self.home / _RUNNING / part_name(first, end, root))

    def save(self, part: LogPart, root: bytes, result: PartResult) -> None:
        """Save a valid part; if that fails, a later run verifies it again."""
        with suppress(OSError, EncodingError):  # impossible weights are not saved
            sums = tuple(
                UnitSum.make(unit=unit, weights=count_weights(Counter(weights)), products=products)
                for unit, (weights, products) in result.tallies.items()
            )
            kept = VerifiedPart.make(
                software=self.certificates.software,
                election=part.election,
                first=part.first,
                end=part.end,
                root=root,
                sums=sums,
                squares=result.squares,
            )
            self.certificates.write(self.home / _RUNNING / part_name(part.first, part.end, root), kept)

    def certify(self, certificate: Certificate, reader: LogReader) -> None:
        """Finish a verification: move its parts to its certificate, and remove the certificates it supersedes."""
        home = self.home
        with suppress(OSError):  # a later run verifies it again
            make_folder(home / _PARTS, mode=0o700)
            for path in paths_in(home / _RUNNING, leftovers=True):
                if path.name in certificate.parts:
                    path.replace(home / _PARTS / path.name)
                else:
                    remove_file(path)
            name = f"{certificate.size:016}-{certificate.root.hex()[:16]}.json"
            self.certificates.write(home / name, certificate)
            kept = set(certificate.parts)
            for path, older in self.certificates.histories(certificate.election):
                if path.name != name and _root_at(reader, older.size) == older.root:
                    remove_file(path)
                elif other := self.certificates.read(path, Certificate):  # another history, or a longer copy
                    kept.update(other.parts)
            for path in paths_in(home / _PARTS):
                if path.name not in kept:
                    remove_file(path)

    def forget(self) -> None:
        """Discard the parts of a failed verification."""
        for path in paths_in(self.home / _RUNNING):
            remove_file(path)


def _root_at(reader: LogReader, size: int) -> bytes | None:
    """Return the root that a log is proved to have had; None if it is shorter, or its tiles are damaged."""
    with suppress(*REFUSALS):
        return reader.root_at(size)
    return None
