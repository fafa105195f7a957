# SPDX-License-Identifier: GPL-3.0-or-later
"""Routes that serve the files a voting device needs, and the record.

Spec: WEB-5, WEB-7
"""

from __future__ import annotations

import hashlib
import io
from functools import partial
from typing import Annotated, Any, BinaryIO, Final

from fastapi import APIRouter, Path
from starlette.requests import Request
from starlette.responses import Response, StreamingResponse
from starlette.types import Receive, Scope, Send

from evote.board.record_folder import RecordFolder
from evote.encoding import Document, encode_base64url
from evote.errors import WrongFile
from evote.record import paths
from evote.record.checkpoint import Checkpoint
from evote.record.log_tiles import CHECKPOINT, MAX_ENTRY_BUNDLE_BYTES, narrow_tile, widen_path
from evote.storage.files import open_plain
from evote.verify.file_inventory import is_known_file
from evote.web.errors import NotFound
from evote.web.schemas import error_responses, text_response
from evote.web.service import CurrentService

router = APIRouter(tags=["files"])
RecordName = Annotated[str, Path(max_length=200, examples=["checkpoint", "tile/0/000"])]
_CHUNK: Final = 1 << 16
_SEALED_FILES: Final = frozenset({paths.SEAL, *paths.SET_UP_FILES, paths.CIRCLE, paths.README})
_CACHE_FOREVER: Final = "public, max-age=31536000, immutable"
_REVALIDATE: Final = "public, no-cache"
_DEVICE_FILE: Final[dict[int | str, dict[str, Any]]] = {
    **error_responses(),
    200: {
        "description": "The canonical bytes, as in the record; the ETag is their SHA-256.",
        "content": {
            "application/json": {
                "schema": {"type": "object", "required": ["type", "version"]},
                "example": {"type": "evote/seal", "version": 1},
            }
        },
    },
    304: {"description": "Unchanged: the request named the ETag."},
}


@router.get("/seal.json", responses=_DEVICE_FILE, response_class=Response)
async def seal(service: CurrentService, request: Request) -> Response:
    """Return the seal; its SHA-256 is the election id."""
    return _document(request, (await service.election()).seal)


@router.get("/manifest.json", responses=_DEVICE_FILE, response_class=Response)
async def manifest(service: CurrentService, request: Request) -> Response:
    """Return the sealed manifest; the seal names its SHA-256."""
    return _document(request, (await service.election()).manifest)


@router.get("/keys.json", responses=_DEVICE_FILE, response_class=Response)
async def keys(service: CurrentService, request: Request) -> Response:
    """Return the key record; the seal names its SHA-256."""
    return _document(request, (await service.election()).keys)


def _document(request: Request, document: Document) -> Response:
    """Respond with a document's canonical bytes and their digest as the ETag, or with 304 if it is unchanged."""
    data = document.to_bytes()
    tag = f'"{encode_base64url(hashlib.sha256(data).digest())}"'
    headers = {"ETag": tag, "Cache-Control": _REVALIDATE}
    known = request.headers.get("if-none-match", "").split(",")
    if tag in [other.strip().removeprefix("W/") for other in known]:
        return Response(status_code=304, headers=headers)
    return Response(data, media_type="application/json", headers=headers)


@router.get(
    "/record/{name:path}",
    responses={
        **error_responses(400, 401, 403, 404),
        200: text_response(
            "The file, byte for byte.",
            "vote.example.org/2024\n412\n…",
            "application/octet-stream",
            "text/plain",
        ),
    },
    response_class=Response,
)
async def record_file(service: CurrentService, request: Request, name: RecordName) -> Response:
    """Return a file of the record.

    Sealed files and amendments are public. The rest is limited to the sealed audience until the vote is closed.
    """
    election = await service.election()
    if not is_known_file(election, name):
        raise NotFound
    always_public = name in _SEALED_FILES or name.startswith(("professions/", f"{paths.AMENDMENTS}/"))
    public = always_public or await service.is_public(record=True)
    if not public:
        await service.verify_bureau(request)
    if service.record is None:  # this application does not serve the record
        raise NotFound
    file, size = await service.read_log(_open, service.record, name)
    headers = {"Content-Length": str(size), "Cache-Control": _caching(name) if public else "no-store"}
    kind = "application/json" if name.endswith(".json") else "application/octet-stream"
    if name in (CHECKPOINT, paths.CLOSING_CHECKPOINT):
        kind = "text/plain; charset=utf-8"
    return _OpenFileResponse(file, kind, headers)


def _open(record: RecordFolder, name: str) -> tuple[BinaryIO, int]:
    """Return an open record file and its size, rebuilding a partial tile that has since been replaced."""
    try:
        file = open_plain(record.path / name)
    except WrongFile:
        data = record.while_still(partial(_earlier_tile, record, name)) if name.startswith("tile/") else b""
        if not data:
            raise NotFound from None
        return io.BytesIO(data), len(data)
    size = file.seek(0, io.SEEK_END)
    file.seek(0)
    return file, size


def _earlier_tile(record: RecordFolder, name: str) -> bytes:
    """Rebuild a partial tile of an earlier checkpoint, as C2SP tlog-tiles requires; empty if there is none."""
    wide = widen_path(name, Checkpoint.from_text(record.head().decode() + "\n").size)
    return b"" if wide == name else narrow_tile(record.bytes_of(wide, MAX_ENTRY_BUNDLE_BYTES), wide, name)


class _OpenFileResponse(StreamingResponse):
    """Streams an open file and closes it, even if the client leaves before the first byte."""

    def __init__(self, file: BinaryIO, media_type: str, headers: dict[str, str]) -> None:
        super().__init__(iter(partial(file.read, _CHUNK), b""), media_type=media_type, headers=headers)
        self._file = file

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        with self._file:
            await super().__call__(scope, receive, send)


def _caching(name: str) -> str:
    """Return a public file's Cache-Control value; full tiles and bundles never change."""
    if name.startswith(("tile/", "ballots/")) and ".p/" not in name:
        return _CACHE_FOREVER
    return "no-store" if name == CHECKPOINT else _REVALIDATE
