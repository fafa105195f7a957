# SPDX-License-Identifier: GPL-3.0-or-later
"""What trustees download from a board: its public rows, and the minutes as a document.

Spec: BBD-10, RMT-17, DOC-4
"""

from __future__ import annotations

import re
from hashlib import file_digest
from io import SEEK_END, BytesIO
from threading import Lock
from typing import BinaryIO, Final

from evote._core.record import paths
from evote._core.record.amendments import Amendment
from evote._core.record.paper import PaperAct
from evote._core.record.signatures import SignedAct
from evote.board.context import ACTS, Context
from evote.board.paper import DERIVED
from evote.board.tables import RECORD, damaged_row
from evote.errors import CouldNotCheck, EncodingError
from evote.languages import Language
from evote.office.remote.refusal import ExchangeRefusal
from evote.storage.file_location_type import as_location
from evote.web._board.row_storage import RowStorage

_KEYS: Final = "ceremony/keys.json"  # where trustees' tools look for the key before the seal
_SHOWN: Final = re.compile(r"(record|acts)/[A-Za-z0-9_./-]{1,290}")
_PROPOSED: Final = re.compile(r"acts/([a-z]+)(?:-[0-9]+)?\.json")
_KINDS: Final[dict[str, type[SignedAct]]] = {**dict(ACTS.items()), "paper": PaperAct}


class BoardFiles:
    """The files of one board, with caches that its trustees share."""

    def __init__(self, board: Context) -> None:
        self._board = board
        attachments = board.secret.election.manifest.attachments
        self._sealed = {RECORD + paths.profession_path(one.file): one.digest for one in attachments}
        has_paper = board.secret.election.manifest.paper is not None
        self._changing = ("record/checkpoint", *(DERIVED if has_paper else ()))  # also `checkpoints/close`
        self._listed: dict[str, tuple[int, str]] = {}
        self._minutes: dict[Language, tuple[bytes, bytes]] = {}
        self._rendering = Lock()

    def open(self, name: str) -> BinaryIO | None:
        """Open the file with this untrusted name, if trustees may read it."""
        if name == _KEYS:
            return BytesIO(self._board.secret.election.keys.to_bytes())
        if not _SHOWN.fullmatch(name):
            return None
        try:
            file = self._board.tables.public.open(name)
        except KeyError:
            return None
        if act := _PROPOSED.fullmatch(name):
            with file:
                return BytesIO(_without_signatures(_KINDS.get(act[1], Amendment), name, file.read()))
        return file

    def listing(self) -> dict[str, tuple[int, str]]:
        """Return the size and tag of every file. A file of the record that cannot change is read only once."""
        listed = {}
        # Until a further seal takes effect, the record is the former one's.
        is_former = (
            bool(self._board.secret.election.seal.supersedes) and not self._board.tables.state().election
        )
        sealed = {} if is_former else self._sealed
        for name in (_KEYS, *self._board.tables.public.names("")):
            is_final = name.startswith(RECORD) and not name.startswith(self._changing)
            if is_final and (known := self._listed.get(name)):
                listed[name] = known
            elif file := self.open(name):
                with file:
                    digest = sealed.get(name) or file_digest(file, "sha256").digest()  # type: ignore[call-overload]
                    listed[name] = file.seek(0, SEEK_END), digest.hex()[:32]
        self._listed = {} if is_former else listed
        return listed

    def minutes(self, language: Language, *, draft: bool) -> bytes:
        """Return the document. Each version is rendered once, so that requests cannot keep the server busy."""
        from evote.office.documents.render import render_trustees_minutes

        tables = self._board.tables
        with self._rendering:
            state = tables.state()
            if draft and state.stage != "minutes":
                raise ExchangeRefusal("No minutes are awaiting signatures.", kind="conflict", check="DOC-4")
            if not draft and state.stage != "ended":
                raise ExchangeRefusal("There are no final minutes.", kind="conflict", check="DOC-4")
            version = self._board.pending(state).signed_bytes() if draft else b"final"
            known, document = self._minutes.get(language, (b"", b""))
            if known != version:
                document = render_trustees_minutes(as_location(RowStorage(tables.public)), language)
                if tables.state() != state:
                    raise CouldNotCheck("The minutes have just changed; try again.", check="MIN-2")
                self._minutes[language] = version, document
            return document


def _without_signatures(kind: type[SignedAct], name: str, data: bytes) -> bytes:
    """A colleague's signature then changes no file's tag, so a trustee's tool does not begin its review again."""
    try:
        return kind.from_bytes(data).replace(signatures=()).to_bytes()
    except EncodingError:
        raise damaged_row(name) from None
