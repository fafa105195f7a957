# SPDX-License-Identifier: GPL-3.0-or-later
"""What happens to files between commands: share files, sticks, inboxes. Every function returns what it was,
or nothing if there was nothing to damage."""

from __future__ import annotations

import os
import random
import shutil
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from evote._core.encoding.canonical_document_base import Document
from evote._core.record.key_share import KeyShare, KeyShareFile
from evote._core.record.keys import DrillShares, KeyRecord, ProvenShare
from evote._core.record.tally import DecryptionShare
from evote.keys.share_encryption import open_key_share
from evote.storage.election.record_folder import RecordFolder
from wizard.commission import MEMBERS, Commission, code_of, remove


def spoil(share: Path, source: random.Random, root: Path) -> str:
    """Damage a share file."""
    kind = source.choice(("missing", "truncated", "bit flipped", "of another election", "empty"))
    data = bytearray(share.read_bytes())
    if kind == "missing":
        share.unlink()
    elif kind == "truncated":
        share.write_bytes(data[: source.randrange(len(data))])
    elif kind == "bit flipped":
        data[source.randrange(len(data))] ^= 1 << source.randrange(8)
        share.write_bytes(data)
    elif kind == "of another election":
        share.write_bytes((root.parent / "foreign.share").read_bytes())
    else:
        share.write_bytes(b"")
    return f"share {kind}"


def tear(folder: Path, source: random.Random) -> str:
    """Pull the stick while a folder is copied: a file is half there, and what comes later is not."""
    found = sorted(path for path in folder.rglob("*") if path.is_file())
    if not found:
        return ""
    place = source.randrange(len(found))
    data = found[place].read_bytes()
    found[place].write_bytes(data[: source.randrange(len(data) + 1)])
    for path in found[place + 1 :]:
        path.unlink()
    return f"stick pulled at {found[place].name}"


def garble_inbox(commission: Commission, source: random.Random, names: Sequence[str]) -> str:
    """Put something into the office's inbox that nobody should."""
    trustee = source.choice(sorted(MEMBERS))
    path = commission.office / "inbox" / trustee / f"{source.choice(names)}.json"
    path.parent.mkdir(parents=True, exist_ok=True)
    before = path.read_bytes() if path.is_file() else b"{}"
    remove(path)
    kind = source.choice(
        ("empty", "noise", "truncated", "JSON", "folder", "large", "pipe", "link", "theirs", "other")
    )
    if kind == "folder":
        path.mkdir()
    elif kind == "pipe":
        os.mkfifo(path)
    elif kind == "link":
        path.symlink_to("/nowhere/at/all")
    elif kind == "theirs":
        _copy_of_another(path, source)
    elif kind == "other":
        path.write_bytes(before)
        (path.parent / source.choice((".DS_Store", "readme.txt", "Thumbs.db", "x" * 200))).write_bytes(
            b"\xff\xfe"
        )
        (path.parents[1] / "nobody").mkdir(exist_ok=True)
    else:
        path.write_bytes({
            "empty": b"", "noise": source.randbytes(300), "truncated": before[:-1],
            "JSON": b'{"type":"evote/share","version":1}', "large": b"[" * 6_000_000,
        }[kind])  # fmt: skip
    return f"garbage in the inbox: {kind}, {trustee}/{path.name}"


def _copy_of_another(path: Path, source: random.Random) -> None:
    others = [other for other in path.parents[1].glob(f"*/{path.name}") if other.is_file() and other != path]
    if others:
        shutil.copy(source.choice(sorted(others)), path)


def _key_share(commission: Commission, keys: KeyRecord, trustee: str) -> KeyShare:
    file = KeyShareFile.from_bytes(commission.share(trustee).with_suffix(".spare").read_bytes())
    return open_key_share(keys, file, code_of(trustee))


def _wrong(keys: KeyRecord, proven: ProvenShare) -> ProvenShare:
    """Return a share with another number in it."""
    n = keys.public_key.n
    value = int.from_bytes(proven.share, "big") * 4 % n
    return proven.replace(share=keys.public_key.number_bytes(min(value, n - value)))


def lie_in_drill(commission: Commission, source: random.Random) -> str:
    """Let a trustee post shares of the drill of which one is wrong."""
    path = _posted(commission, source, "*/drill-shares.json")
    if path is None:
        return ""
    keys = KeyRecord.from_bytes((commission.office / "ceremony" / "keys.json").read_bytes())
    posted = DrillShares.from_bytes(path.read_bytes())
    values = list(posted.values)
    place = source.randrange(len(values))
    values[place] = _wrong(keys, values[place])
    path.write_bytes(posted.replace(values=tuple(values)).to_bytes())
    return f"faulty drill share of {path.parent.name}"


def lie_in_tally(commission: Commission, source: random.Random) -> str:
    """Let a trustee post, signed, a decryption share that is wrong."""
    path = _posted(commission, source, "*/[!d]*.json", DecryptionShare)
    if path is None:
        return ""
    keys = RecordFolder(commission.office / "record").election().keys
    posted = DecryptionShare.from_bytes(path.read_bytes())
    signer = _key_share(commission, keys, posted.trustee).signing_key
    bare = posted.replace(signature=b"", proven=_wrong(keys, posted.proven))
    path.write_bytes(bare.replace(signature=signer.sign(bare.signed_bytes())).to_bytes())
    return f"faulty share of {path.parent.name}"


def _posted(
    commission: Commission, source: random.Random, pattern: str, kind: type[Document] = DrillShares
) -> Path | None:
    found = []
    for path in sorted((commission.office / "inbox").glob(pattern)):
        with suppress(ValueError):
            if path.is_file() and kind.from_bytes(path.read_bytes()):
                found.append(path)
    return source.choice(found) if found else None
