# SPDX-License-Identifier: GPL-3.0-or-later
"""Vectors of the lowest layer: base64url, canonical JSON, framed hashes, derived units."""

from __future__ import annotations

import json
from collections.abc import Iterator

from evote._core.crypto.signing import SigningKey
from evote._core.encoding.allowed_characters import HIDDEN, SPACES
from evote._core.encoding.canonical_document_base import canonical_json
from vectors.cases.elections import STAGES
from vectors.cases.file import VectorFile
from vectors.library_outputs import text_of

EVENT = {
    "type": "evote/event",
    "version": 1,
    "number": 1,
    "previous": text_of(bytes(32)),
    "time": 1_718_089_200,
    "actor": 'Zoé "l\'Œil" \\ 🗳 / <b>',
    "operation": "opened",
    "reason": "",
    "detail": "œ = o\u0300 + ~",
}


def files() -> Iterator[VectorFile]:
    """Yield the files."""
    yield base64url()
    yield texts()
    yield documents()
    yield framing()
    yield derived_units()
    yield signatures()


def base64url() -> VectorFile:
    """Texts that are base64url, and texts that only look so."""
    file = VectorFile("base64url", "A text, and the bytes that it stands for, in hexadecimal.", ("ENC-3",))
    for data in (b"", b"\x00", b"A", b"\xfb\xff", b"evote", bytes(range(32))):
        file.accept(f"{len(data)} bytes: {data[:5].hex() or 'none'}", text=text_of(data))
    file.accept("one byte", text="QQ")
    file.reject("ENC-3", "with padding", ["text"], "QQ==")
    file.reject("ENC-3", "unused bits that are not zero", ["text"], "QR")
    file.reject("ENC-3", "an impossible length", ["text"], "Q")
    file.reject("ENC-3", "white space at the end", ["text"], "QQ\n")
    file.reject("ENC-3", "white space inside", ["text"], "Q Q")
    file.reject("ENC-3", "a letter with an accent", ["text"], "QÉ")
    file.accept("the two characters that differ from base64", text="-_8")
    file.reject("ENC-3", "the alphabet of base64", ["text"], "+/8")
    file.reject("ENC-3", "one character of the alphabet of base64", ["text"], "-/8")
    return file


def texts() -> VectorFile:
    """Which characters a text may hold, at both ends of every range that is refused."""
    file = VectorFile(
        "texts",
        "A text (ENC-4), and whether it can be the name of a key (BRD-5), too; whatever version of Unicode is at hand.",
        ("ENC-4", "ENC-5", "BRD-5"),
    )
    ends = [[int(end, 16) for end in entry.split("-")] for entry in HIDDEN.split()]
    spaces = {chr(int(end, 16)) for entry in SPACES.split() for end in entry.split("-")}
    beside = {
        chr(code)
        for first, *_, last in ((*one, one[-1]) for one in ends)
        for code in (first - 1, last + 1)
        if 0 <= code < 0x110000
    }
    file.accept("the characters beside every refused range", text="".join(sorted(beside)))
    for one in sorted({*spaces, "+"}):
        file.accept(f"with U+{ord(one):04X}", text=f"a{one}b")
    file.accept("the same characters without spaces", text="".join(sorted(beside - spaces)))
    for code in sorted({code for one in ends for code in one} - {0xD800}):  # a surrogate is in no UTF-8
        file.reject("ENC-5", f"U+{code:04X}", ["text"], chr(code))
    file.reject("ENC-5", "no character", ["text"], "")
    file.accept("1000 characters outside the first plane", text="🗳" * 1000)
    file.reject("ENC-5", "one more", ["text"], "🗳" * 1001)
    return file


def documents() -> VectorFile:
    """The one byte string of an object."""
    file = VectorFile(
        "documents",
        "The bytes of an event (EVT), as text or in hexadecimal, and their SHA-256. Every document of the other files "
        "is read in the same way.",
        ("ENC-1", "ENC-2", "ENC-4", "ENC-5"),
    )
    text = canonical_json(EVENT).decode()
    file.accept("an event", text=text)

    def other(check: str, change: str, old: str, new: str) -> None:
        if text.count(old) != 1:
            raise ValueError(old)
        file.reject(check, change, ["text"], text.replace(old, new))

    other("ENC-1", "a space after a comma", ',"number"', ', "number"')
    file.reject("ENC-1", "a line feed at the end", ["text"], text + "\n")
    backwards = json.dumps(
        dict(sorted(EVENT.items(), reverse=True)), ensure_ascii=False, separators=(",", ":")
    )
    file.reject("ENC-1", "keys in another order", ["text"], backwards)
    other("ENC-1", "a needless escape", "Zoé", "Zo\\u00e9")
    other("ENC-1", "an escaped slash", " / ", " \\/ ")
    other("ENC-1", "a key twice", '"version":1', '"version":1,"version":1')
    other("ENC-1", "a field left out that has one value only", ',"version":1', "")
    other("ENC-5", "a field left out", '"reason":"",', "")
    other("ENC-5", "an unknown field", '"reason":"",', '"reason":"","remark":"",')
    other("ENC-5", "a number as a text", '"number":1', '"number":"1"')
    other("ENC-5", "a number with a fraction", '"number":1', '"number":1.0')
    other("ENC-5", "a number with a leading zero", '"number":1', '"number":01')
    other("ENC-5", "true in the place of 1", '"number":1', '"number":true')
    other("ENC-5", "null in the place of a text", '"reason":""', '"reason":null')
    other("ENC-5", "a negative number", '"time":', '"time":-')
    other("ENC-5", "a digest with padding", '"previous":"AAAA', '"previous":"=AAA')
    other("ENC-5", "a digest of 31 bytes", '"previous":"AA', '"previous":"')
    other("ENC-5", "a text that turns the direction of writing", "Zoé", "Zoé\u202e")
    other("ENC-5", "a text with a line separator", "Zoé", "Zoé\u2028")
    other("ENC-5", "a text with an escaped control character", "Zoé", "Zoé\\u0007")
    file.reject("ENC-5", "a byte order mark", ["text"], "\ufeff" + text)
    file.reject("ENC-5", "a brace too many", ["text"], text + "}")
    file.accept("an event, in hexadecimal", hex=text.encode().hex())
    data = text.encode().replace("é".encode(), b"\xe9")
    file.reject("ENC-5", "bytes that are not UTF-8", ["hex"], data.hex())
    return file


def framing() -> VectorFile:
    """Framed hashes."""
    file = VectorFile(
        "framing",
        "A domain and a list of byte strings, and the digest H. A challenge is this digest, read as a number.",
        ("FS-1", "FS-2"),
    )
    cases = ([], [b""], [b"", b""], [b"a", b"bc"], [b"ab", b"c"], [b"abc"], [bytes(300)])
    for items in cases:
        name = (
            f"{len(items)} strings of {[len(one) for one in items]} bytes: {b' '.join(items)[:5].decode()!r}"
        )
        file.accept(name, domain="evote/v1/example", items=[text_of(one) for one in items])
    file.accept("another domain", domain="evote/v1/selection", items=[])
    return file


def derived_units() -> VectorFile:
    """Units modulo n that nobody chose."""
    file = VectorFile(
        "derived-units",
        "hash_to_unit(modulus, label, index). The label is bytes. With the modulus of many small factors several "
        "attempts are needed.",
        ("FS-3",),
    )
    smooth = 3 * 5 * 7 * 11 * 13 * 17 * 19 * 23
    smooth *= 2 ** (512 - smooth.bit_length()) + 1
    moduli = {"2^512 - 569": 2**512 - 569, "many small factors": smooth}
    moduli |= {stage.parameters: int(stage.deal.record.public_key.n) for stage in STAGES}
    for name, modulus in moduli.items():
        data = modulus.to_bytes(-(-modulus.bit_length() // 8), "big")
        for label, index in ((b"h", 0), (b"gcd", 1), (b"\xff" * 32, 48)):
            file.accept(
                f"{name}, {label[:3]!r}, {index}", modulus=text_of(data), label=text_of(label), index=index
            )
    return file


def signatures() -> VectorFile:
    """Ed25519 signatures, also those on which libraries differ: the cofactor, second encodings, small orders."""
    file = VectorFile(
        "signatures",
        "A public key, a message as text, and an Ed25519 signature (R, S) that verifies, in hexadecimal. A key that is "
        "refused is refused whatever it signs. Here it is a key of notes.",
        ("ENC-4", "BRD-5", "BRD-6"),
    )
    key = SigningKey.from_seed(bytes(range(32))).public.hex()
    r, s = (
        "b862409fb5c4c4123df2abf7462b88f041ad36dd6864ce872fd5472be363c5b1",
        "662f6dc8c2fe1cbb7aa6af9bc858d7f668f250a91cbe4fb0ee5e08605dca020e",
    )
    file.accept("R = 7 B", key=key, message="evote/1", signature=r + s)
    file.reject("BRD-6", "another message", ["message"], "evote/2")
    too_large = "53036325dd612f135143a73ea752b60b69f250a91cbe4fb0ee5e08605dca021e"
    file.reject("BRD-6", "S + L in the place of S", ["signature"], r + too_large)
    r = "e9b2fe981587efae6478f48ba1fa60cec6126d0e26dde72a0a24f640dcd783e5"
    s = "eb1d7c2d8328a3ae07fb8fa1f5872c2e3bccb9aa36b73a695620ca29a741c402"
    file.reject("BRD-6", "R = 7 B + T, T of order 8: right with the cofactor alone", ["signature"], r + s)
    s = "7c4519205c076b28a0351008432d3dc55de74ea17d3642a40a379959ec195004"
    file.accept("R of order 1", key=key, message="evote/1", signature="01" + "00" * 31 + s)
    s = "d837ab865352be16f65f06fec4422c1e0149227aaf76f19ad7c6ed5df161d702"
    file.reject("BRD-6", "R written with y + p", ["signature"], "ee" + "ff" * 30 + "7f" + s)
    for order, small in (
        (1, "01" + "00" * 31),
        (2, "ec" + "ff" * 30 + "7f"),
        (4, "00" * 32),
        (4, "00" * 31 + "80"),
        (8, "26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05"),
        (8, "26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc85"),
        (8, "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a"),
        (8, "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac03fa"),
    ):
        file.reject("BRD-5", f"a key of order {order}: {small[:2]}…{small[-2:]}", ["key"], small)
    file.reject("BRD-5", "a key of order 1, written with y + p", ["key"], "ee" + "ff" * 30 + "7f")
    file.reject("BRD-5", "a key with y above p", ["key"], "f0" + "ff" * 30 + "7f")
    return file
