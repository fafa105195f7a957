# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the page's verification of a downloaded record in Node, and packs records as people's tools do (RMT-26)."""

from __future__ import annotations

import io
import json
import tarfile
import zipfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from support.node import run


def answers_to(*requests: Path | dict[str, Any]) -> list[dict[str, Any]]:
    """Return the page's answer for each path, or for each request as `test/verify/offline.js` takes it."""
    given = [one if isinstance(one, dict) else {"path": one} for one in requests]
    return json.loads(run("node", "test/verify/offline.js", given=json.dumps(given, default=str)))


def files_of(folder: Path, top: str = "") -> dict[str, bytes]:
    paths = sorted(path for path in folder.rglob("*") if path.is_file())
    return {top + path.relative_to(folder).as_posix(): path.read_bytes() for path in paths}


def as_tar(files: Mapping[str, bytes], kind: int = tarfile.USTAR_FORMAT) -> bytes:
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w", format=kind) as archive:
        for name, content in files.items():
            member = tarfile.TarInfo(name)
            member.size, member.type = len(content), tarfile.DIRTYPE if name[-1] == "/" else tarfile.REGTYPE
            archive.addfile(member, io.BytesIO(content))
    return packed.getvalue()


class _Pipe(io.BytesIO):
    """Since it cannot seek, each entry's sizes follow its data, as macOS writes them."""

    def seek(self, *_: int) -> int:
        raise OSError


def as_zip(
    files: Mapping[str, bytes], method: int = zipfile.ZIP_DEFLATED, *, streamed: bool = False
) -> bytes:
    packed = _Pipe() if streamed else io.BytesIO()
    with zipfile.ZipFile(packed, "w") as archive:
        for name, content in files.items():
            archive.writestr(zipfile.ZipInfo(name), content, method)
    return packed.getvalue()
