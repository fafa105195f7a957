# SPDX-License-Identifier: GPL-3.0-or-later
"""A folder that two servers share through PostgreSQL, and what each server keeps to itself there.

SRV-10: A folder is shared if it has `.server/shared.json`, which names four different databases and holds the site
key. Nothing under `.server/` is mirrored or backed up.

Spec: SRV-10, SRV-14, RCV-4
"""

from __future__ import annotations

import os
import secrets
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from dataclasses import dataclass
from pathlib import Path
from typing import Annotated, Final, Literal, TypeVar

from evote._core.encoding.canonical_document_base import Document
from evote._core.encoding.fields import Field
from evote.errors import CouldNotCheck, EncodingError, ParameterError, StateError, reason_of
from evote.phrases import printable
from evote.storage.folder import FolderStorage, sync_folder
from evote.storage.folder_or_address import checked_path
from evote.storage.mirror.lookup_cache import forget_lookups, is_marked
from evote.storage.server_term import Term, not_active

DATABASES: Final = ("site", "register", "box", "files")
SERVER_FOLDER: Final = ".server"
_SHARED_FILE: Final = "shared.json"
_TERM_FILE: Final = "term.json"
_KEY_BYTES: Final = 32
_MAX_FILE_BYTES: Final = 1 << 16
_Conninfo = Annotated[str, Field(min_length=1, max_length=2000)]
_Random = Annotated[str, Field(pattern="^[0-9a-f]{32}$")]
_File = TypeVar("_File", bound=Document)


class _SharedFile(Document):
    type: Literal["evote/shared-folder"] = "evote/shared-folder"
    version: Literal[1] = 1
    server_id: _Random
    site_key: Annotated[str, Field(pattern="^[0-9a-f]{64}$")]
    site_database: _Conninfo
    register_database: _Conninfo
    box_database: _Conninfo
    files_database: _Conninfo


class _TermFile(Document):
    type: Literal["evote/term"] = "evote/term"
    version: Literal[1] = 1
    number: Annotated[int, Field(ge=1, lt=1 << 31)]
    token: _Random


_terms: Final[dict[Path, Term]] = {}
_trusted_roots: Final = ContextVar[tuple[Path, ...] | None]("trusted_roots", default=None)  # None: all


@dataclass(frozen=True, slots=True, init=False)
class SharedFolder:
    """One server's copy of a folder that is shared through four PostgreSQL databases.

    Its methods raise `CouldNotCheck` if the server's own files are damaged or cannot be reached.

    Attributes:
        root: The folder, with links resolved.

    Spec: SRV-10
    """

    root: Path

    def __init__(self, root: Path | str) -> None:
        object.__setattr__(self, "root", Path(os.path.realpath(checked_path(root))))

    @classmethod
    def find(cls, path: object) -> SharedFolder | None:
        """Return the shared folder that is or contains a path, or None. The path need not exist."""
        if not isinstance(path, Path | str) or os.name != "posix":
            return None
        path = Path(os.path.realpath(path))
        for root in (path, *path.parents):
            if is_marked(str(root)):
                # Otherwise anybody who can write to /tmp could have the secrets under it sent to their database.
                owner = (root / SERVER_FOLDER).lstat().st_uid
                if owner in (root.stat().st_uid, os.geteuid()):
                    return cls(root)
        return None

    @classmethod
    def create(
        cls, root: Path | str, databases: str | Mapping[str, str], site_key: bytes | None = None
    ) -> SharedFolder:
        """Mark a folder as shared. This contacts no database.

        Args:
            root: The folder; it is created if necessary.
            databases: Secret. A libpq connection string for each of "site", "register", "box" and "files"; or a
                prefix, such as "evote" for the libpq services `evote_site`, `evote_register` and so on.
            site_key: Secret. On the second server, the first one's key; by default a new one.

        Raises:
            ParameterError: These are not four different databases, or the key has the wrong length.
            StateError: The folder is already shared.
        """
        if isinstance(databases, str):
            databases = {name: f"service={databases}_{name}" for name in DATABASES}
        if set(databases) != set(DATABASES) or len(set(databases.values())) != len(DATABASES):
            raise ParameterError(
                "A shared folder needs four different databases: {names}.",
                names=", ".join(DATABASES),
                check="SRV-10",
            )
        if site_key is not None and len(site_key) != _KEY_BYTES:
            raise ParameterError("A site key has 32 bytes.", check="SRV-10")
        if found := cls.find(root):
            raise StateError("{folder} is already shared.", folder=printable(found.root), check="SRV-10")
        shared = _SharedFile.make(
            server_id=secrets.token_hex(16),
            site_key=(site_key or secrets.token_bytes(_KEY_BYTES)).hex(),
            **{f"{name}_database": databases[name] for name in DATABASES},
        )
        folder = cls(root)
        with folder._disk(_SHARED_FILE) as disk:
            disk.make_folder("", mode=0o700)
            disk.write(_SHARED_FILE, shared.to_bytes(), mode=0o600)
        folder.forget_term()
        forget_lookups()
        return folder

    @property
    def server(self) -> Path:
        """The subfolder that belongs to this server alone, and is neither mirrored nor backed up."""
        return self.root / SERVER_FOLDER

    def site_key(self) -> bytes:
        """Return the secret key under which both servers encrypt the files in the database."""
        return bytes.fromhex(self._read(_SHARED_FILE, _SharedFile).site_key)

    def server_id(self) -> str:
        """Return this server's random identifier."""
        return self._read(_SHARED_FILE, _SharedFile).server_id

    def databases(self) -> dict[str, str]:
        """Return the connection strings of the four databases by name; they may contain passwords."""
        verify_trusted(self.root)
        shared = self._read(_SHARED_FILE, _SharedFile)
        return {name: getattr(shared, f"{name}_database") for name in DATABASES}

    def conninfo(self, database: str) -> str:
        """Return the connection string of "site", "register", "box" or "files"; it may contain a password."""
        return self.databases()[database]

    def term(self) -> Term:
        """Return the term in which this process works; raise `NotActive` on the standby.

        It is read once: a process that slept through a takeover must not go on in a later term.

        Spec: SRV-14
        """
        if term := _terms.get(self.root):
            return term
        with self._disk(_TERM_FILE) as disk:
            has_term = _TERM_FILE in dict(disk.list(""))
        if not has_term:
            raise not_active(self.root)
        found = self._read(_TERM_FILE, _TermFile)
        return _terms.setdefault(self.root, Term(found.number, found.token))

    def write_term(self, term: Term) -> None:
        """Let this process, and those started from now on, work in a term. Fence and catch up first."""
        data = _TermFile.make(number=term.number, token=term.token).to_bytes()
        with self._disk(_TERM_FILE) as disk:
            disk.write(_TERM_FILE, data, mode=0o600)
        _terms[self.root] = term

    def clear_term(self) -> None:
        """Mark this server as a standby, so that commands are refused without asking a database."""
        with self._disk(_TERM_FILE) as disk, suppress(FileNotFoundError):
            disk.remove(_TERM_FILE)
            sync_folder(self.server)
        self.forget_term()

    def forget_term(self) -> None:
        """Make this process read the term again. That is safe only if it holds no lock and no open election."""
        _terms.pop(self.root, None)

    def require_active(self) -> None:
        """Raise `NotActive` unless this process may work here, or `CouldNotCheck` if the database cannot tell."""
        self.term()
        require_driver()
        from evote.storage.shared_connections import connect

        connect(self, "files", timeout=10).close()

    def _read(self, name: str, kind: type[_File]) -> _File:
        with self._disk(name) as disk, disk.read(name) as file:
            return kind.from_bytes(file.read(_MAX_FILE_BYTES))

    @contextmanager
    def _disk(self, name: str) -> Iterator[FolderStorage]:
        """Yield the server's own folder. A failure there is never a verdict on the file that a caller asked for."""
        path = printable(self.server / name)
        try:
            yield FolderStorage(self.server)
        except EncodingError:
            raise CouldNotCheck("{path}: is damaged.", path=path, check="SRV-10") from None
        except OSError as error:
            raise CouldNotCheck(
                "{path}: {reason}.", path=path, reason=reason_of(error), check="SRV-10"
            ) from None


@contextmanager
def trusting_only(shared: SharedFolder | None) -> Iterator[None]:
    """In this block, refuse to write to any other shared folder, or to connect to its databases (RCV-4)."""
    token = _trusted_roots.set((shared.root,) if shared else ())
    try:
        yield
    finally:
        _trusted_roots.reset(token)


def verify_trusted(root: Path | str) -> None:
    """Raise `StateError` if `trusting_only` has ruled out this shared folder."""
    if (roots := _trusted_roots.get()) is not None and Path(root) not in roots:
        raise foreign_folder_error(Path(root))


def foreign_folder_error(root: Path) -> StateError:
    """Return the error for a shared folder whose databases must not be contacted."""
    return StateError(
        "{folder} is marked as a server's folder by {mark}, so nothing is written there. Work on a copy that evote "
        "export has written elsewhere.",
        folder=printable(root),
        mark=f"{SERVER_FOLDER}/{_SHARED_FILE}",
        check="RCV-4",
    )


def require_driver() -> None:
    """Raise `CouldNotCheck` if PostgreSQL's driver is not installed."""
    try:
        import psycopg  # noqa: F401
    except ImportError:
        raise CouldNotCheck(
            "PostgreSQL needs psycopg; to install it: pip install 'psycopg[binary,pool]'", check="BOX-2"
        ) from None
