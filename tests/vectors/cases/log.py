# SPDX-License-Identifier: GPL-3.0-or-later
"""Vectors of the log: keys, notes, checkpoints, cosignatures, proofs of the tree, tiles, a whole log."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from evote._core.crypto.cosignatures import WitnessSigner
from evote._core.crypto.merkle import EMPTY_ROOT, consistency_proof, inclusion_proof, leaf_hash, root_of
from evote._core.crypto.signed_notes import NoteSigner, encode_base64, sign_note
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.log_tiles import pack_ballot, pack_entries, unpack_entries
from evote.storage.election.witness.server import Submission
from vectors.cases.elections import OPENS, ORIGIN, TOY
from vectors.cases.file import VectorFile
from vectors.cases.seeded_random import SOURCE
from vectors.library_outputs import text_of

LEAVES = [leaf_hash(f"entry {number}\n".encode()) for number in range(11)]


def files() -> Iterator[VectorFile]:
    """Yield the files."""
    yield note_keys()
    yield note_signatures()
    yield notes()
    yield checkpoints()
    yield cosigning()
    yield cosignatures()
    yield witness_requests()
    yield trees()
    yield inclusion()
    yield consistency()
    yield tile_names()
    yield tiles()
    yield logs()


def _signers(label: str) -> tuple[NoteSigner, NoteSigner, WitnessSigner, WitnessSigner]:
    SOURCE.begin(label)
    return (
        NoteSigner.generate(ORIGIN),
        NoteSigner.generate("other.example.org"),
        WitnessSigner.generate("union.example.org"),
        WitnessSigner.generate("Observatoire"),
    )


def note_keys() -> VectorFile:
    """Texts of public keys."""
    file = VectorFile(
        "note-keys",
        "The text of a public key, and whether it signs notes or cosignatures; its name, its key id in hexadecimal, "
        "its 32 bytes.",
        ("BRD-5", "WIT-1"),
    )
    log, _, witness, _ = _signers("note-keys, with letters in both ids")
    for signs, other, key in (
        ("notes", "cosignatures", log.note_key),
        ("cosignatures", "notes", witness.witness_key),
    ):
        text = key.to_text()
        file.accept(signs, signs=signs, text=text)
        file.reject("BRD-5", "read as a key of the other kind", ["signs"], other)
        file.reject("BRD-5", "another name", ["text"], f"x{text}")
        file.reject(
            "BRD-5",
            "the key id in capital letters",
            ["text"],
            text.replace(key.id.hex(), key.id.hex().upper()),
        )
        file.reject("BRD-5", "a line feed at the end", ["text"], f"{text}\n")
        file.reject("BRD-5", "without its last character", ["text"], text[:-1])
    return file


def note_signatures() -> VectorFile:
    """Signing a note."""
    file = VectorFile(
        "note-signatures",
        "The name and the 32-byte seed of a signing key, and a text; the key's public text and the signed note.",
        ("BRD-4", "BRD-5"),
    )
    seed = text_of(bytes(range(32)))
    file.accept("two lines", name="vote.example.org", seed=seed, text="Zoé\n7\n")
    file.accept("with a blank line", name="Bureau-de-vote/2024", seed=seed, text="one\n\ntwo\n")
    file.reject("BRD-4", "the last line does not end", ["text"], "one\n\ntwo")
    file.reject("BRD-4", "a carriage return", ["text"], "one\r\n\ntwo\n")
    file.reject("BRD-4", "a blank line at the beginning", ["text"], "\none\n")
    file.reject("BRD-5", "a name with a space", ["name"], "Bureau de vote")
    file.reject("BRD-5", "a name with a plus sign", ["name"], "vote+2024")
    return file


def notes() -> VectorFile:
    """Signed notes and the keys that are trusted."""
    file = VectorFile(
        "notes", "A signed note and the keys that are known; the text that they signed.", ("BRD-4", "BRD-6")
    )
    log, other, *_ = _signers("notes")
    text = "first\n\nsecond\n"
    note = sign_note(text, [log, other]).decode()
    mine, theirs = note.splitlines(keepends=True)[-2:]
    keys = [log.note_key.to_text()]
    file.accept("both keys are known", keys=[*keys, other.note_key.to_text()], note=note)
    file.accept("one key is known", keys=keys, note=note)
    file.reject("BRD-6", "no key is known", ["keys", 0])
    file.reject("BRD-6", "another text", ["note"], note.replace("second", "third"))
    file.reject("BRD-6", "the signature of a known key twice", ["note"], note + mine)
    file.reject("BRD-6", "only the signature of the unknown key", ["note"], f"{text}\n{theirs}")
    blob = log.note_key.id + log.key.sign(text.encode())
    file.reject("BRD-6", "a signature with a byte too many", ["note"], _with(note, mine, blob + b"\x00"))
    file.reject("BRD-4", "an empty signature", ["note"], _with(note, mine, blob[:4]))
    file.reject("BRD-4", "without its last line feed", ["note"], note[:-1])
    file.reject("BRD-4", "a hyphen in the place of the dash", ["note"], note.replace("\u2014", "-"))
    file.reject("BRD-4", "base64 without padding", ["note"], note.replace("=\n", "\n"))
    file.reject("BRD-4", "white space at the end of a line of signature", ["note"], note[:-1] + " \n")
    file.reject("BRD-4", "without signatures", ["note"], text)
    return file


def _with(note: str, line: str, blob: bytes) -> str:
    """Return a note with another signature in a line."""
    dash, name, _ = line.split(" ")
    return note.replace(line, f"{dash} {name} {encode_base64(blob)}\n")


def checkpoints() -> VectorFile:
    """Heads of a log."""
    file = VectorFile(
        "checkpoints", "A log's key and a signed checkpoint; its size and root.", ("BRD-6", "BRD-7")
    )
    log, *_ = _signers("checkpoints")
    key = log.note_key.to_text()
    file.accept("empty", key=key, note=Checkpoint(ORIGIN, 0, EMPTY_ROOT).sign(log).decode())
    head = Checkpoint(ORIGIN, 1234, root_of(LEAVES))
    text = head.to_text()
    file.accept("1234 entries", key=key, note=head.sign(log).decode())

    def signed(change: str, other: str) -> None:
        file.reject("BRD-7", change, ["note"], sign_note(other, [log]).decode())

    signed("a line more", f"{text}more\n")
    signed("a leading zero", text.replace("1234", "01234"))
    signed("a plus sign", text.replace("1234", "+1234"))
    signed("2^53 entries", text.replace("1234", str(2**53)))
    signed("size 0 with the root of entries", text.replace("1234", "0"))
    signed("another origin", text.replace(ORIGIN, "other.example.org"))
    signed("a root of 31 bytes", f"{ORIGIN}\n1234\n{encode_base64(bytes(31))}\n")
    file.reject(
        "BRD-6", "a size that was not signed", ["note"], head.sign(log).decode().replace("1234", "1235")
    )
    return file


def cosigning() -> VectorFile:
    """Making a cosignature."""
    file = VectorFile(
        "cosigning",
        "The name and seed of a witness's key, the three lines of a checkpoint, a time; the key's public text and the "
        "line without its line feed.",
        ("WIT-1", "WIT-2"),
    )
    text = Checkpoint(ORIGIN, 11, root_of(LEAVES)).to_text()
    file.accept(
        "a checkpoint", name="union.example.org", seed=text_of(bytes(range(32))), text=text, time=OPENS
    )
    file.reject("WIT-2", "the time 0", ["time"], 0)
    return file


def cosignatures() -> VectorFile:
    """Cosignatures under a checkpoint."""
    file = VectorFile(
        "cosignatures",
        "A checkpoint and the witnesses that count; the time of each one's cosignature.",
        ("WIT-2", "WIT-3"),
    )
    log, _, one, two = _signers("cosignatures")
    head = Checkpoint(ORIGIN, 11, root_of(LEAVES))
    lines = [f"{signer.cosign(head.to_text(), OPENS + at)}\n" for at, signer in enumerate((one, two))]
    note = head.sign(log).decode() + "".join(lines)
    file.accept("two witnesses, of whom one counts", witnesses=[one.witness_key.to_text()], note=note)
    file.accept("two witnesses", witnesses=[one.witness_key.to_text(), two.witness_key.to_text()], note=note)
    blob = one.witness_key.id + bytes(72)
    file.reject("WIT-3", "the same cosignature twice", ["note"], note + lines[0])
    later = f"{one.cosign(head.to_text(), OPENS + 9)}\n"
    file.reject("WIT-3", "a second, later cosignature", ["note"], note + later)
    file.reject("WIT-3", "over another size", ["note"], note.replace("\n11\n", "\n12\n"))
    file.reject("WIT-3", "a cosignature of zeros", ["note"], _with(note, lines[0], blob))
    file.reject("WIT-3", "a cosignature without a time", ["note"], _with(note, lines[0], blob[:68]))
    return file


def witness_requests() -> VectorFile:
    """What a witness is asked, and what it answers."""
    file = VectorFile(
        "witness-requests",
        "The body of a request, the log's key, and the last checkpoint that the witness cosigned; the HTTP status "
        "of its answer.",
        ("WIT-4", "WIT-5", "BRD-3", "BRD-6"),
    )
    log, *_ = _signers("witness-requests")
    note = Checkpoint(ORIGIN, 11, root_of(LEAVES)).sign(log)
    none = {"size": 0, "root": text_of(EMPTY_ROOT)}
    known = {"size": 4, "root": text_of(root_of(LEAVES[:4]))}
    other = {"size": 11, "root": text_of(root_of(LEAVES[::-1]))}
    proof = tuple(consistency_proof(LEAVES, 4))

    def ask(name: str, known: dict[str, Any], old: int, proof: tuple[bytes, ...] = ()) -> str:
        body = Submission(old, proof, note).to_bytes().decode()
        file.accept(name, key=log.note_key.to_text(), known=known, body=body)
        return body

    ask("200: the first one", none, 0)
    ask("409: another size than the last one", known, 0)
    ask("422: another history of this size", other, 11)
    ask("422: a proof without its first hash", known, 4, proof[1:])
    ask("400: an old size above the checkpoint's", none, 12)
    body = ask("200: it grew", known, 4, proof)
    file.reject("WIT-4", "a leading zero", ["body"], body.replace("old 4", "old 04"))
    file.reject("WIT-4", "without the old size", ["body"], body.removeprefix("old 4\n"))
    file.reject("WIT-4", "without the blank line", ["body"], body.replace("\n\n", "\n", 1))
    file.reject(
        "WIT-4",
        "a hash of 31 bytes",
        ["body"],
        body.replace(encode_base64(proof[0]), encode_base64(bytes(31))),
    )
    file.reject("BRD-6", "a size that was not signed", ["body"], body.replace("\n11\n", "\n12\n"))
    return file


def trees() -> VectorFile:
    """Roots."""
    file = VectorFile("trees", "Entries, as texts; their leaf hashes and the root over them.", ("BRD-1",))
    entries = [f"entry {number}\n" for number in range(11)]
    for size in (0, 1, 2, 3, 4, 7, 8, 11):
        file.accept(f"{size} entries", entries=entries[:size])
    file.accept("an empty entry", entries=[""])
    return file


def inclusion() -> VectorFile:
    """Proofs that an entry is in a tree."""
    file = VectorFile("inclusion", "A leaf hash, its place in a tree, and the path to the root.", ("BRD-2",))
    for size, index in ((1, 0), (2, 1), (7, 6), (8, 0), (11, 10), (11, 5)):
        path = inclusion_proof(LEAVES[:size], index)
        file.accept(
            f"entry {index} of {size}",
            index=index,
            size=size,
            leaf_hash=text_of(LEAVES[index]),
            path=[text_of(one) for one in path],
            root=text_of(root_of(LEAVES[:size])),
        )
    file.reject("BRD-2", "another place", ["index"], 4)
    file.reject("BRD-2", "a place beyond the tree", ["index"], 11)
    file.reject("BRD-2", "a greater tree", ["size"], 17)
    file.reject("BRD-2", "a hash too many", ["path", 4], text_of(bytes(32)))
    file.reject("BRD-2", "a hash is missing", ["path", 3])
    file.reject("BRD-2", "a hash of 31 bytes", ["path", 0], text_of(bytes(31)))
    file.reject("BRD-2", "another leaf", ["leaf_hash"], text_of(LEAVES[4]))
    return file


def consistency() -> VectorFile:
    """Proofs that a log only grew."""
    file = VectorFile(
        "consistency", "Two heads of a log, and the path that shows that it only grew.", ("BRD-3",)
    )

    def head(size: int) -> dict[str, Any]:
        return {"size": size, "root": text_of(root_of(LEAVES[:size]))}

    for old, new in ((0, 0), (0, 5), (5, 5), (1, 2), (4, 8), (4, 11), (6, 8), (7, 11)):
        path = [text_of(one) for one in consistency_proof(LEAVES[:new], old)]
        file.accept(f"from {old} to {new}", old=head(old), new=head(new), path=path)
        if old in (0, new):
            file.reject("BRD-3", "a path where none is due", ["path", 0], text_of(bytes(32)))
    file.reject("BRD-3", "another old root", ["old", "root"], text_of(bytes(32)))
    file.reject("BRD-3", "another new root", ["new", "root"], text_of(bytes(32)))
    file.reject("BRD-3", "another old size", ["old", "size"], 6)
    file.reject("BRD-3", "an old size above the new one", ["old", "size"], 12)
    file.reject("BRD-3", "a hash is missing", ["path", 3])
    file.reject("BRD-3", "a hash too many", ["path", 5], text_of(bytes(32)))
    return file


def tile_names() -> VectorFile:
    """Names of tiles."""
    file = VectorFile("tile-names", "Level, number and width of a hash tile; its path.", ("BRD-10",))
    for level, number, width in (
        (0, 0, 256),
        (0, 0, 1),
        (1, 7, 255),
        (0, 999, 256),
        (0, 1000, 256),
        (2, 1_234_067, 12),
    ):
        file.accept(f"{level}, {number}, {width}", level=level, number=number, width=width)
    return file


def tiles() -> VectorFile:
    """Tiles and entry bundles of logs of some size."""
    file = VectorFile(
        "tiles",
        "A log of this many entries `evote/ballot/v1`, of ballots whose bytes are their place as four big-endian "
        "bytes (no right ballots); the root, and the SHA-256 of every file below `tile/`.",
        ("BRD-8", "BRD-10", "BRD-11"),
    )
    for size in (0, 1, 255, 256, 257, 600):
        file.accept(f"{size} entries", size=size)
    return file


def logs() -> VectorFile:
    """A whole log up to its closing."""
    file = VectorFile(
        "logs",
        "The files of a log and its key; the kinds of its entries, and its root. Proofs of ballots are not verified.",
        tuple(f"BRD-{number}" for number in (4, 6, 7, 8, 9, 10, 11, 12, 13, 14)),
    )
    files, _ = TOY.log
    signer = TOY.signers["log_key"]
    file.accept(
        "toy-512", key=signer.note_key.to_text(), files={path: text_of(data) for path, data in files.items()}
    )
    bundle, tile, ballots = "tile/entries/000.p/9", "tile/0/000.p/9", "ballots/000.p/9"

    def change(check: str, words: str, path: str, data: bytes) -> None:
        file.reject(check, words, ["files", path], text_of(data))

    lines = unpack_entries(files[bundle], 9)
    head = Checkpoint(ORIGIN, 9, bytes(32)).sign(signer)
    change("BRD-13", "another root, signed", "checkpoint", head)
    change("BRD-6", "another size, not signed", "checkpoint", files["checkpoint"].replace(b"\n9\n", b"\n8\n"))
    change("BRD-10", "a byte of a tile", tile, files[tile][:-1] + b"\x00")
    change("BRD-11", "an entry is missing", bundle, pack_entries(lines[:-1]))
    change("BRD-11", "a byte after the last entry", bundle, files[bundle] + b"\x00")
    change("BRD-8", "an entry without its line feed", bundle, pack_entries([*lines[:-1], lines[-1][:-1]]))
    change("BRD-8", "an entry of an unknown kind", bundle, files[bundle].replace(b"/close/", b"/clone/"))
    change(
        "BRD-9",
        "a ballot before the opening",
        bundle,
        pack_entries([lines[0], lines[2], lines[1], *lines[3:]]),
    )
    change(
        "BRD-12",
        "the entries of two ballots exchanged",
        bundle,
        pack_entries([*lines[:2], lines[3], lines[2], *lines[4:]]),
    )
    change("BRD-12", "a byte of a ballot", ballots, files[ballots].replace(b'"weight":3', b'"weight":4'))
    change("BRD-12", "a byte after the last ballot", ballots, files[ballots] + b"\x00")
    change(
        "BRD-12", "bytes for an entry that is no ballot", ballots, pack_ballot(b"seal") + files[ballots][4:]
    )
    change("BRD-14", "a partial tile of a smaller size", "tile/0/000.p/8", files[tile][:-32])
    file.reject("BRD-12", "the ballots are missing", ["files", ballots])
    file.reject("BRD-10", "a tile is missing", ["files", tile])
    return file
