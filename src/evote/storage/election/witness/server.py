# SPDX-License-Identifier: GPL-3.0-or-later
"""A log witness (C2SP tlog-witness): its messages, its decision to cosign, and its ASGI application.

It cosigns a checkpoint only if it extends the last one that it cosigned. Its state is a single file, written durably
before it answers and required for it to run, so no crash can make it cosign two histories.

Spec: WIT-4, WIT-5, WIT-6
"""

from __future__ import annotations

import asyncio
import hashlib
import re
from collections.abc import Awaitable, Callable, MutableMapping, Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass
from pathlib import Path
from typing import Annotated, Any, ClassVar, Final, Literal, Self

from evote._core.crypto.cosignatures import WitnessKey, WitnessSigner
from evote._core.crypto.merkle import EMPTY_ROOT, HASH_BYTES, verify_consistency
from evote._core.crypto.signed_notes import (
    MAX_NOTE_BYTES,
    NoteKey,
    decode_base64,
    encode_base64,
    open_note,
    parse_signature,
    split_note,
)
from evote._core.encoding.canonical_document_base import Document, Part
from evote._core.encoding.fields import Bytes, Field, Text
from evote._core.record.checkpoint import Checkpoint
from evote._internal.clock import Clock, system_clock
from evote.errors import (
    BoardInconsistency,
    EncodingError,
    EvoteError,
    InvalidSignature,
    StateError,
    WrongFile,
)
from evote.storage.files import (
    exists,
    hold_lock,
    make_folder,
    paths_in,
    read_document,
    remove_temporary_files,
    storing,
    write_durably,
)
from evote.storage.signing_key_files import load_key, save_key

ADD_CHECKPOINT: Final = "/add-checkpoint"
SIZE_TYPE: Final = "text/x.tlog.size"
TEXT_TYPE: Final = "text/plain; charset=utf-8"
MAX_PROOF: Final = 63
MAX_REQUEST_BYTES: Final = MAX_NOTE_BYTES + 4096
_OLD: Final = re.compile(r"old (0|[1-9][0-9]{0,15})", re.ASCII)
KEY_FILE: Final = "witness.key"
WITNESS_STATE: Final = "witness.json"
CONFLICTS: Final = "conflicts"
UNPROVEN: Final = "unproven"
_LOCK_FILE: Final = "witness.lock"
_MAX_CONFLICTS: Final = 100
Message = MutableMapping[str, Any]
Receive = Callable[[], Awaitable[Message]]
Send = Callable[[Message], Awaitable[None]]
_BODY_TIMEOUT_SECONDS: Final = 10.0


@dataclass(frozen=True, slots=True)
class WitnessResponse:
    """A witness's HTTP response to a checkpoint: its cosignature, or a refusal."""

    status: int
    body: str
    content_type: str = TEXT_TYPE


@dataclass(frozen=True, slots=True)
class Submission:
    """A request to a witness: a signed checkpoint, and the proof that it extends the log at size `old`.

    Spec: WIT-4
    """

    old: int
    proof: tuple[bytes, ...]
    note: bytes

    def to_bytes(self) -> bytes:
        """Return the body of the `add-checkpoint` request that asks a witness for a cosignature."""
        lines = [f"old {self.old}", *map(encode_base64, self.proof), ""]
        return "".join(f"{line}\n" for line in lines).encode() + self.note

    @classmethod
    def from_bytes(cls, data: bytes) -> Self:
        """Parse the untrusted body of a request to a witness; raise EncodingError if it is malformed (WIT-4)."""
        head, blank, note = data.partition(b"\n\n")
        lines = head.decode("ascii", "replace").split("\n")
        old = _OLD.fullmatch(lines[0])
        if len(data) > MAX_REQUEST_BYTES or not blank or old is None or len(lines) > MAX_PROOF + 1:
            raise EncodingError("This is not a checkpoint with a proof of growth.", check="WIT-4")
        try:
            proof = tuple(decode_base64(line) for line in lines[1:])
        except EncodingError as error:
            raise EncodingError(error.phrase, check="WIT-4") from None
        if any(len(value) != HASH_BYTES for value in proof):
            raise EncodingError("A proof of growth consists of 32-byte hashes.", check="WIT-4")
        return cls(int(old.group(1)), proof, note)


def consistency_refusal(
    submission: Submission, checkpoint: Checkpoint, known: Checkpoint | None
) -> WitnessResponse | None:
    """Return the HTTP refusal for a checkpoint that does not extend the last cosigned one, or None if it does.

    Args:
        submission: Gives old size and proof; untrusted.
        checkpoint: From the note, with the log's signature verified.
        known: The last one that was cosigned, or None.

    Spec: WIT-5
    """
    size, root = (known.size, known.root) if known else (0, EMPTY_ROOT)
    if submission.old > checkpoint.size:
        return WitnessResponse(400, "The old size is greater than the checkpoint's.\n")
    if submission.old != size:
        return WitnessResponse(409, f"{size}\n", SIZE_TYPE)
    if checkpoint.size == size and checkpoint.root != root:
        return WitnessResponse(422, "Another history of this log was cosigned at this size.\n")
    try:
        verify_consistency(size, root, checkpoint.size, checkpoint.root, submission.proof)
    except BoardInconsistency:
        return WitnessResponse(422, "The proof of growth does not verify.\n")
    return None


def keep_only_signature_of(note: bytes, key: NoteKey) -> bytes:
    """Return a verified signed note (a log checkpoint) with all signatures removed but that of `key`."""
    text, lines = split_note(note)
    mine = next(line for line in lines if parse_signature(line)[:2] == (key.name, key.id))
    return f"{text}\n{mine}\n".encode()


class WitnessedLog(Part):
    """A log that a witness has cosigned: its key, and the last checkpoint with the log's signature alone."""

    key: Text
    note: Annotated[Bytes, Field(max_length=4096)]

    @property
    def checkpoint(self) -> Checkpoint:
        """The last checkpoint of this log that the witness cosigned."""
        return Checkpoint.from_note(self.note, NoteKey.from_text(self.key))


class WitnessState(Document):
    """`witness.json`: a witness's persistent state, the last checkpoint that it cosigned for each log.

    Spec: WIT-6
    """

    max_bytes: ClassVar[int] = 16 << 20

    type: Literal["evote/witness-state"] = "evote/witness-state"
    version: Literal[1] = 1
    logs: Annotated[tuple[WitnessedLog, ...], Field(max_length=1000)]

    def of_origin(self, origin: str) -> WitnessedLog | None:
        """Return the witness's state for the log with this origin; None if it never cosigned that log."""
        return next((log for log in self.logs if NoteKey.from_text(log.key).name == origin), None)

    def with_log(self, log: WitnessedLog) -> Self:
        """Return a copy of the witness's state in which `log` replaces the entry with the same origin."""
        origin = NoteKey.from_text(log.key).name
        others = (other for other in self.logs if NoteKey.from_text(other.key).name != origin)
        return self.replace(logs=(*others, log))


class Witness:
    """A log witness, with its key and state in a folder. Safe for several threads and processes on one machine."""

    def __init__(self, folder: Path, logs: Sequence[NoteKey] = (), clock: Clock = system_clock) -> None:
        """Load a log witness's signing key and state from its folder.

        Args:
            folder: Made by `create`.
            logs: Keys of the witnessed logs, one per origin.

        Raises:
            StorageError: The folder holds no key, or cannot be read.
            EncodingError: Key or state are damaged.
            StateError: The state is gone, or two logs have one origin (WIT-6).
        """
        self._folder = folder
        self._signer = load_key(folder / KEY_FILE, WitnessSigner)
        self._clock = clock
        with self._locked():
            remove_temporary_files(folder)
            state = self._read_state()
        self._logs: dict[str, NoteKey] = {}
        for key in logs:
            cosigned = state.of_origin(key.name)
            if self._logs.setdefault(key.name, key) != key or (cosigned and cosigned.key != key.to_text()):
                raise StateError(
                    "Two logs are called {name}: a witness only ever cosigns one log per name. Create "
                    "another witness for the other log.",
                    name=key.name,
                    check="WIT-6",
                    subject=key.name,
                )

    @classmethod
    def create(cls, folder: Path, name: str) -> WitnessKey:
        """Create a witness's folder with a new signing key and an empty state, and return the public key.

        Raises:
            ParameterError: Not a name for a key (BRD-5).
            StorageError: The folder has a key already, or cannot be written.
        """
        signer = WitnessSigner.generate(name)
        with storing(folder):
            make_folder(folder, mode=0o700)
        with hold_lock(folder / _LOCK_FILE):
            if not exists(folder / KEY_FILE):  # a new key has cosigned nothing
                write_durably(folder / WITNESS_STATE, WitnessState.make(logs=()).to_bytes(), mode=0o600)
            save_key(folder / KEY_FILE, signer)
        return signer.witness_key

    @property
    def key(self) -> WitnessKey:
        """The witness's public key."""
        return self._signer.witness_key

    def cosigned(self, origin: str) -> WitnessedLog | None:
        """Return the key and last cosigned checkpoint of the log with this origin; None if there is none."""
        with self._locked():
            return self._read_state().of_origin(origin)

    def add_checkpoint(self, request: bytes) -> WitnessResponse:
        """Handle an `add-checkpoint` request: cosign the checkpoint if it extends the last cosigned one.

        Args:
            request: Untrusted; at most `MAX_REQUEST_BYTES`.

        Returns:
            200 with the cosignature, or the refusal.

        Raises:
            StorageError: The state cannot be written; nothing was cosigned.
            StateError: The state is gone (WIT-6).

        Spec: WIT-5, WIT-6
        """
        try:
            submission = Submission.from_bytes(request)
            origin = split_note(submission.note)[0].partition("\n")[0]
            key = self._logs.get(origin)
            if key is None:
                return WitnessResponse(404, "This log is not known here.\n")
            checkpoint = Checkpoint.from_text(open_note(submission.note, [key]))
        except InvalidSignature:
            return WitnessResponse(403, "The log's key did not sign this checkpoint.\n")
        except EncodingError as error:
            return WitnessResponse(400, f"{error}\n")
        with self._locked():
            state = self._read_state()
            last = state.of_origin(origin)
            known = last.checkpoint if last else None
            if refusal := consistency_refusal(submission, checkpoint, known):
                if last and known and checkpoint != known:
                    notes = last.note, keep_only_signature_of(submission.note, key)
                    if checkpoint.size == known.size:
                        self._save_evidence(CONFLICTS, notes)
                    elif refusal.status == 422:  # a fork or a bad proof; the log's tiles show which
                        self._save_evidence(UNPROVEN, notes)
                return refusal
            # Saved before it is cosigned, so that a crash cannot allow a second history.
            if checkpoint != known:
                log = WitnessedLog.make(key=key.to_text(), note=keep_only_signature_of(submission.note, key))
                write_durably(self._folder / WITNESS_STATE, state.with_log(log).to_bytes(), mode=0o600)
            return WitnessResponse(200, self._signer.cosign(checkpoint.to_text(), int(self._clock())) + "\n")

    def _locked(self) -> AbstractContextManager[None]:
        return hold_lock(self._folder / _LOCK_FILE)

    def _read_state(self) -> WitnessState:
        try:
            return read_document(self._folder / WITNESS_STATE, WitnessState)
        except WrongFile:
            raise StateError(
                "The state of this witness is gone; without it the witness could cosign two histories. "
                "Retire its key and create a new witness.",
                check="WIT-6",
                subject=WITNESS_STATE,
            ) from None

    def _save_evidence(self, kind: str, notes: Sequence[bytes]) -> None:
        """Save two conflicting signed checkpoints as evidence against the holder of the log's key."""
        folder = self._folder / kind
        if len(paths_in(folder)) >= _MAX_CONFLICTS:
            return
        for note in notes:
            write_durably(folder / hashlib.sha256(note).hexdigest()[:16], note)


class WitnessApp:
    """An ASGI application that serves a log witness at any path that ends in `/add-checkpoint`."""

    def __init__(self, witness: Witness) -> None:
        self._witness = witness

    async def __call__(self, scope: Message, receive: Receive, send: Send) -> None:
        """Handle an HTTP request or the ASGI server's lifespan events."""
        if scope["type"] == "lifespan":
            await _handle_lifespan(receive, send)
        elif scope["type"] == "http":
            await _send(send, await self._respond(scope, receive))

    async def _respond(self, scope: Message, receive: Receive) -> WitnessResponse:
        if not scope["path"].endswith(ADD_CHECKPOINT):
            return WitnessResponse(404, "There is only add-checkpoint here.\n")
        if scope["method"] != "POST":
            return WitnessResponse(405, "add-checkpoint is asked by POST.\n")
        try:
            body = await asyncio.wait_for(_read_body(receive), _BODY_TIMEOUT_SECONDS)
        except TimeoutError:
            return WitnessResponse(408, "The request is too slow.\n")
        if body is None:
            return WitnessResponse(413, "The request is too long.\n")
        try:
            return await asyncio.to_thread(self._witness.add_checkpoint, body)
        except EvoteError:  # a disk or state error; the operator sees it at the next start
            return WitnessResponse(500, "The witness cannot work now; nothing was cosigned.\n")


async def _read_body(receive: Receive) -> bytes | None:
    """Return the body of a request, or None if it is too long."""
    body = b""
    while True:
        message = await receive()
        if message["type"] != "http.request":  # the client has gone
            return body
        body += bytes(message.get("body", b""))
        if len(body) > MAX_REQUEST_BYTES:
            return None
        if not message.get("more_body", False):
            return body


async def _send(send: Send, response: WitnessResponse) -> None:
    body = response.body.encode()
    headers = [(b"content-type", response.content_type.encode()), (b"content-length", b"%d" % len(body))]
    await send({"type": "http.response.start", "status": response.status, "headers": headers})
    await send({"type": "http.response.body", "body": body})


async def _handle_lifespan(receive: Receive, send: Send) -> None:
    while True:
        message = await receive()
        await send({"type": f"{message['type']}.complete"})
        if message["type"] == "lifespan.shutdown":
            return
