# SPDX-License-Identifier: GPL-3.0-or-later
"""A cache of this user's earlier verifications, so that no ballot is verified twice.

A certificate records that a log is valid up to a given size and root, and its tallies. It is authenticated by a key
that never leaves the user's state folder. Certificates from other users or other software are ignored.

A certificate covers the manifest, keys and test decryption, which the election id pins, and the entries, tiles and
ballots up to its size. Acts, events, files and everything newer are still verified. Results from a cluster are never
stored, since its workers are trusted for their arithmetic.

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

from evote._core.crypto.big_integer_arithmetic import encode_number, mpz
from evote._core.encoding.base64url import decode_base64url, encode_base64url
from evote._core.encoding.canonical_document_base import Document, Part
from evote._core.encoding.fields import Bytes, Count, Digest, Field, Identifier
from evote._core.manifest.roll_commitment import Weights, count_weights, weight_counter
from evote._core.protocol.encrypted_unit_totals import Tallies, UnitTally
from evote._core.record.log_entry import Kind, LogPhase
from evote.errors import REFUSALS, BoardInconsistency, CouldNotCheck, EncodingError, WrongFile, storage_error
from evote.software import first_software_digest, has_source_files
from evote.storage.election.log_reader import LogPrefix, LogReader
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
from evote.storage.folder_or_address import checked_path
from evote.verify.parallel.engine import LogPart, PartResult

_KEY_FILE: Final = "certificate.key"
_KEY_BYTES: Final = 32
_MAC_BYTES: Final = 32
RUNNING: Final = "running"  # parts of an unfinished verification
_PARTS: Final = "parts"
_VERIFIED: Final = "verified"
_THIS_PROCESS: Final = secrets.token_bytes(32)


def state_folder() -> Path:
    """Return this user's state folder: `EVOTE_STATE_HOME`, or `evote` in the system's folder for such data.

    That is `XDG_STATE_HOME` if it is set, else `LOCALAPPDATA` on Windows, else ~/.local/state.
    """
    if own := environ.get("EVOTE_STATE_HOME"):
        return Path(own)
    base = environ.get("XDG_STATE_HOME")
    if not base and os.name == "nt":
        base = environ.get("LOCALAPPDATA")
    try:
        return (Path(base) if base else Path.home() / ".local" / "state") / "evote"
    except RuntimeError:  # no home folder: use a path that cannot be read or written
        return Path(os.devnull, "evote")


def certificates_folder(election: bytes) -> Path:
    """Return the folder of this user's verification cache for an election; it includes ballot digests."""
    return state_folder() / _VERIFIED / election.hex()


class UnitSum(Part):
    """The encrypted tally of one counting unit, as stored in the verification cache."""

    unit: Identifier
    weights: Weights
    products: tuple[Bytes, ...]


class FileEntry(Part):
    """A log entry that commits to a file and not to a ballot, as stored in the verification cache."""

    index: Count
    kind: Kind
    digest: Digest


UnitSums = Annotated[tuple[UnitSum, ...], Field(max_length=1000)]


class VerifiedPart(Document):
    """A cached result: a range of log entries whose ballots are valid, with their tallies and digests."""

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
    """A cached result: a log is valid up to this size and Merkle root, and has these encrypted tallies."""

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
        """The size, Merkle root and phase of the log prefix that this cached verification result covers."""
        return LogPrefix(self.size, self.root, self.phase)


class VerifiedRoot(NamedTuple):
    """The size and root of a log verified by any version of the software."""

    size: int
    root: bytes


def unit_sums(tallies: Tallies, width: int) -> tuple[UnitSum, ...]:
    """Convert encrypted tallies to their form in the verification cache; `width` is a ciphertext's size in bytes."""
    return tuple(
        UnitSum.make(
            unit=unit,
            weights=count_weights(tally.weights),
            products=tuple(encode_number(product, width) for product in tally.products),
        )
        for unit, tally in tallies.items()
    )


def tallies_of(sums: Iterable[UnitSum]) -> Tallies:
    """Convert the sums stored in the verification cache back to encrypted tallies by counting unit."""
    return {
        stored.unit: UnitTally(
            weight_counter(stored.weights),
            tuple(mpz.from_bytes(product, "big") for product in stored.products),
        )
        for stored in sums
    }


CachedDocument = TypeVar("CachedDocument", Certificate, VerifiedPart)


def part_name(first: int, end: int, root: bytes) -> str:
    """Return the cache's file name for a verified part of a log: its range and the Merkle root at its end."""
    return f"{first}-{end}-{root.hex()}"


class VerificationCache:
    """One user's cache of verified logs on this machine, which lets a later verification skip or resume work.

    Args:
        folder: Holds the cached results, called certificates, and the key that authenticates them.
        software: Digest of the software that verifies; certificates of other software are ignored.
    """

    def __init__(self, folder: Path | str, software: bytes) -> None:
        self._folder = checked_path(folder)
        self.software = software

    @classmethod
    def of_user(cls) -> VerificationCache:
        """Return the verification cache in this user's state folder, for the software that is running."""
        # Without sources, two releases could have one digest. A new one would then skip what an old one accepted.
        software = first_software_digest() if has_source_files() else _THIS_PROCESS
        return cls(state_folder() / _VERIFIED, software)

    def latest(self, election: bytes, reader: LogReader) -> Certificate | None:
        """Return the cached verification result for the longest verified prefix of this log; None if there is none."""
        folder = self.home(election)
        for path in sorted(paths_in(folder, "*.json"), reverse=True):
            found = self.read(path, Certificate)
            # This user saved it, with this software, for this election.
            if found is None or found.election != election:
                continue
            # It covers a prefix of this very log.
            if found.size > reader.checkpoint.size or _root_at(reader, found.size) != found.root:
                continue
            # New ballots can still be compared with those that it covers (BAL-4).
            if self._can_resume(found):
                return found
        return None

    def histories(self, election: bytes) -> Iterator[tuple[Path, VerifiedRoot]]:
        """Yield the cache file, size and Merkle root of each log of an election that this user has verified.

        Logs verified with any version of the software are included.
        """
        for path in paths_in(self.home(election), "*.json"):
            fields = json.loads(self._read_authenticated(path) or "{}")
            if fields.get("election") == encode_base64url(election) and "size" in fields:
                yield path, VerifiedRoot(fields["size"], decode_base64url(fields["root"]))

    def fork(self, election: bytes, reader: LogReader) -> VerifiedRoot | None:
        """Return the size and root of a previously verified log that provably conflicts with this one, or None."""
        for _, history in self.histories(election):
            root = _root_at(reader, history.size)
            # A shorter or damaged copy proves no conflict.
            if root is not None and root != history.root:
                return history
        return None

    def verify_one_history(self, election: bytes, reader: LogReader) -> None:
        """Raise an error if a log conflicts with one that this user has verified for the same election.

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
                "copies, and ask the committee. Only once that is explained, remove {folder} and continue.",
                size=other.size,
                root=other.root.hex()[:16],
                folder=self.home(election),
                check="BRD-15",
            )

    def _can_resume(self, certificate: Certificate) -> bool:
        """Tell whether verifying can resume from a cached result: its ballot digests remain, or the vote is closed."""
        if certificate.phase in (LogPhase.CLOSED, LogPhase.ENDED):
            return True
        return all(self._certified_part(certificate, name) is not None for name in certificate.parts)

    def _certified_part(self, certificate: Certificate, name: str) -> VerifiedPart | None:
        return self.read_part(certificate.election, self.home(certificate.election) / _PARTS / name)

    def read_part(self, election: bytes, path: Path) -> VerifiedPart | None:
        """Return the cached verification result for a range of log entries.

        Returns None unless it belongs to this election and matches its file name.
        """
        found = self.read(path, VerifiedPart)
        if found is None or found.election != election:
            return None
        # The MAC does not cover the file's name, by which parts are looked up.
        if part_name(found.first, found.end, found.root) != path.name:
            return None
        return found

    def squares(self, certificate: Certificate) -> Iterator[bytes]:
        """Yield the cached ciphertext digests of the ballots that an earlier run verified, to find duplicates.

        Raises:
            CouldNotCheck: They are gone or were altered; verify from the beginning.
        """
        for name in certificate.parts:
            found = self._certified_part(certificate, name)
            if found is None:
                raise CouldNotCheck(
                    "A verified part is gone from {folder}; verify without --since.", folder=self._folder
                )
            yield found.squares

    @contextmanager
    def journal(self, election: bytes) -> Iterator[PartJournal | None]:
        """Lock an election's verification cache, and yield the journal in which verified log ranges are saved.

        Yields None if the cache is in use or unwritable.
        """
        folder = self.home(election)
        with ExitStack() as stack:
            try:
                make_folder(folder / RUNNING, mode=0o700)
                self._mac_key()
                is_locked = stack.enter_context(try_lock(folder / "lock"))
            except (OSError, ImportError):  # the folder cannot be written or locked
                is_locked = False
            yield PartJournal(self, folder) if is_locked else None

    def home(self, election: bytes) -> Path:
        """Return the verification cache's folder for one election."""
        return self._folder / election.hex()

    def _mac_key(self) -> bytes:
        """Return the key that authenticates this user's cache files, creating it atomically on first use."""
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

    def _read_authenticated(self, path: Path) -> bytes:
        """Return a cache file's contents; b"" if it is missing or its MAC was not made with this user's key."""
        try:
            data = read_bounded(path, Certificate.max_bytes + _MAC_BYTES)
            key = self._mac_key()
        except WrongFile:
            return b""
        mac, body = data[:_MAC_BYTES], data[_MAC_BYTES:]
        if not hmac.compare_digest(mac, hmac.digest(key, body, "sha256")):
            return b""
        return body

    def read(self, path: Path, kind: type[CachedDocument]) -> CachedDocument | None:
        """Return a document from the verification cache; None unless this user saved it with this software."""
        try:
            found = kind.from_bytes(self._read_authenticated(path))
        except EncodingError:
            return None
        # REC-7: other software may have accepted what this one refuses.
        if found.software != self.software:
            return None
        return found

    def write(self, path: Path, document: Certificate | VerifiedPart) -> None:
        """Save a document in the verification cache, authenticated with this user's MAC key.

        Raises:
            StorageError: It cannot be written.
        """
        body = document.to_bytes()
        write_durably(path, hmac.digest(self._mac_key(), body, "sha256") + body, mode=0o600)


@dataclass(frozen=True, slots=True)
class PartJournal:
    """The ranges of log entries verified so far, saved so that an interrupted verification can resume."""

    certificates: VerificationCache
    home: Path

    def ends(self) -> dict[int, int]:
        """Return the log ranges that an interrupted verification saved, as first index -> end index."""
        found = {}
        for path in paths_in(self.home / RUNNING, "[0-9]*-*-*", leftovers=True):
            first, end, _ = path.name.split("-", 2)
            if first.isdecimal() and end.isdecimal():
                found[int(first)] = int(end)
        return found

    def find(self, election: bytes, first: int, end: int, root: bytes) -> VerifiedPart | None:
        """Return the saved verification result for the log range with these bounds and this Merkle root, or None."""
        return self.certificates.read_part(election, self.home / RUNNING / part_name(first, end, root))

    def find_beginning(self, election: bytes, first: int, end: int, reader: LogReader) -> VerifiedPart | None:  # noqa: ARG002
        """Return a saved result for the beginning of a range, if this journal follows a growing log."""
        return None

    def save(self, part: LogPart, root: bytes, result: PartResult) -> None:
        """Save the verification result of a valid range of log entries; if that fails, a later run redoes the range."""
        with suppress(OSError, EncodingError):  # impossible weights are not saved
            sums = tuple(
                UnitSum.make(unit=unit, weights=count_weights(Counter(weights)), products=products)
                for unit, (weights, products) in result.tallies.items()
            )
            verified = VerifiedPart.make(
                software=self.certificates.software,
                election=part.election,
                first=part.first,
                end=part.end,
                root=root,
                sums=sums,
                squares=result.squares,
            )
            self.certificates.write(self.home / RUNNING / part_name(part.first, part.end, root), verified)

    def certify(self, certificate: Certificate, reader: LogReader) -> None:
        """Cache the result of a finished log verification with its partial results, and remove those it supersedes."""
        folder = self.home
        with suppress(OSError):  # a later run verifies it again
            make_folder(folder / _PARTS, mode=0o700)
            for path in paths_in(folder / RUNNING, leftovers=True):
                if path.name in certificate.parts:
                    path.replace(folder / _PARTS / path.name)
                else:
                    remove_file(path)
            name = f"{certificate.size:016}-{certificate.root.hex()[:16]}.json"
            self.certificates.write(folder / name, certificate)
            kept = set(certificate.parts)
            for path, older in self.certificates.histories(certificate.election):
                if path.name != name and _root_at(reader, older.size) == older.root:
                    remove_file(path)
                elif other := self.certificates.read(path, Certificate):  # another history, or a longer copy
                    kept.update(other.parts)
            for path in paths_in(folder / _PARTS):
                if path.name not in kept:
                    remove_file(path)

    def forget(self) -> None:
        """Discard the saved partial results after a verification has found the log invalid."""
        for path in paths_in(self.home / RUNNING):
            remove_file(path)


def _root_at(reader: LogReader, size: int) -> bytes | None:
    """Return the Merkle root that a log provably had at this size; None if it is shorter or its hashes are damaged."""
    with suppress(*REFUSALS):
        return reader.root_at(size)
    return None
