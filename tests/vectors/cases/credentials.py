# SPDX-License-Identifier: GPL-3.0-or-later
"""Vectors of voter credentials: keys, the issuer's notes, manifests, voters' proofs and the bureau's list."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any

from evote._core.crypto.signed_notes import NoteSigner, sign_note
from evote._core.crypto.signing import SigningKey
from evote._core.record.signed_acts import Seal
from support.second_verifier import SECOND
from support.signed_roll import (
    Line,
    inclusion_path,
    key_of,
    keys_csv,
    list_csv,
    marks_of,
    note,
    notes_csv,
    places,
    roll_of,
    with_line,
)
from vectors.cases.elections import ORIGIN, ROLL, TOY
from vectors.cases.file import VectorFile
from vectors.library_outputs import plain, text_of

FIRST_ROUND = "vote.example.org/council-2024"
ISSUER = NoteSigner(f"{FIRST_ROUND}/issuer", key_of("issuer"))
IMPOSTOR = NoteSigner(ISSUER.name, key_of("server"))
WEAK = (1).to_bytes(32, "little")
LETTER = note(ISSUER, ORIGIN, "bea", 2, "bea 2")
PROXY = note(ISSUER, ORIGIN, "cyd", 2, "ada", holder="ada")
SERVICE = "`service` has what the service supplies; the key record is that of `election`."


class Held:
    """The toy election with credentials, in which Bea voted with a second letter, and Ada also for Cyd."""

    def __init__(self, issuer: NoteSigner = ISSUER, **keys: bytes) -> None:
        """Seal each voter's first key, or the one given."""
        self.roll = [
            Line(
                voter,
                contest,
                section,
                TOY.manifest.unit_of(contest, section).id,
                weight,
                keys.get(voter, key_of(voter).public),
            )
            for voter, contest, section, weight, _ in ROLL
        ]
        self.units = [unit.id for unit in TOY.manifest.counting.units]
        self.manifest = plain(TOY.manifest) | {
            "version": 3,
            "eligibility": "letters",
            "issuer": issuer.note_key.to_text(),
            "contests": [plain(one.replace(accept_small=True)) for one in TOY.manifest.contests],
            "roll": [plain(roll_of(self.roll, unit)) for unit in self.units],
        }
        self.id = seal_of(self.manifest).digest()
        by = {"bea": ("bea 2", 2), "cyd": ("ada", 2)}
        self.lines = [
            line.signed(self.id, *by.get(line.voter, ())) if choice else line
            for line, (*_, choice) in zip(self.roll, ROLL, strict=True)
        ]

    def line(self, voter: str, contest: str = "council") -> Line:
        return next(line for line in self.lines if (line.voter, line.contest) == (voter, contest))

    def before(self) -> dict[str, Any]:
        """Return what the service gives the bureau before the opening."""
        return sealed(self.manifest) | {"list": list_csv(self.roll)}

    def after(self, changed: Line | None = None) -> dict[str, Any]:
        """Return the same after a closing that commits to a changed line, too."""
        lines = with_line(self.lines, changed) if changed else self.lines
        return self._closed(lines) | {"list": list_csv(lines)}

    def proven(self, line: Line, letter: bytes = b"") -> dict[str, Any]:
        """Return what the service gives a voter after a closing that commits to this line."""
        lines = with_line(self.lines, line)
        unit = places(lines, line.unit)
        place = unit.index(line)
        trees = {
            "roll_path": [one.entry for one in unit],
            "attendance_path": [one.mark(self.id) for one in unit],
        }
        values = {
            "election": self.id,
            "salt": line.salt,
            "key": line.key,
            "signature": line.signature,
            "letter": letter,
        }
        proof = {
            "type": "evote/attendance-proof",
            "version": 3,
            "present": bool(line.signature),
            "place": place,
            **{name: getattr(line, name) for name in ("contest", "section", "voter", "weight")},
            **{name: text_of(value) for name, value in values.items() if value},
            **{name: list(map(text_of, inclusion_path(leaves, place))) for name, leaves in trees.items()},
        }
        return self._closed(lines) | {"proof": proof}

    def _closed(self, lines: Sequence[Line]) -> dict[str, Any]:
        marks = tuple(marks_of(lines, unit, self.id) for unit in self.units)
        closing = TOY.log[1].replace(version=2, election=self.id, marks=marks, signatures=())
        return sealed(self.manifest) | {"closing": plain(TOY.registered(closing))}


def seal_of(manifest: dict[str, Any]) -> Seal:
    return TOY.signed(
        TOY.election.seal.replace(manifest=SECOND.sha(SECOND.canonical(manifest)), signatures=())
    )


def sealed(manifest: dict[str, Any]) -> dict[str, Any]:
    return {"seal": plain(seal_of(manifest)), "manifest": manifest}


def files() -> Iterator[VectorFile]:
    """Yield the files."""
    held = Held()
    yield from (keys(), notes(), manifests(held), proofs(held), lists(held))


def keys() -> VectorFile:
    file = VectorFile(
        "credential-keys",
        "A voting code as typed, the issuer's key text and a voter's id; the voter's public key and `access`.",
        ("ELG-1", "ELG-2"),
    )
    given = {"code": "DJJK-XMZX-XEQE", "issuer": ISSUER.note_key.to_text(), "voter": "ada"}
    file.accept("as printed", **given)
    file.reject("ELG-1", "one symbol is wrong", ["code"], "DJJK-XMZX-XEQF")
    file.reject("ELG-1", "one symbol is missing", ["code"], "DJJK-XMZX-XEQ")
    file.accept(
        "in lower case, for an id with an accent", **given | {"code": "djjk xmzx xeqe", "voter": "Zoé 7"}
    )
    return file


def notes() -> VectorFile:
    file = VectorFile(
        "credential-notes",
        "The issuer's key text and a note; what it says. `holder` is empty for a letter.",
        ("ELG-9", "ELG-12"),
    )

    def reject(change: str, old: str, new: str, signers: Sequence[NoteSigner] = (ISSUER,)) -> None:
        text = file.accepted[-1]["given"]["note"].rpartition("\n\n")[0] + "\n"
        file.reject("ELG-9", change, ["note"], sign_note(text.replace(old, new), signers).decode())

    file.accept("a letter", issuer=ISSUER.note_key.to_text(), note=LETTER.decode())
    key = text_of(key_of("bea 2").public)
    file.reject(
        "ELG-9", "changed after it was signed", ["note"], LETTER.decode().replace("\nbea\n", "\neve\n")
    )
    reject("signed by another key of the issuer's name", "", "", [IMPOSTOR])
    reject("of another kind", "evote/letter/v1", "evote/letter/v2")
    for number in ("1", "02", "+2", "٢", "1000000"):
        reject(f"number {number}", "\n2\n", f"\n{number}\n")
    reject("with a holder", key, f"ada\n{key}")
    reject("a key of 31 bytes", key, text_of(key_of("bea 2").public[:31]))
    reject("a padded key", key, f"{key}=")
    reject("a weak key", key, text_of(WEAK))
    file.accept("a proxy", issuer=ISSUER.note_key.to_text(), note=PROXY.decode())
    reject("without a holder", "\nada\n", "\n")
    last = note(ISSUER, ORIGIN, "Zoé 7", 999_999, "zoé")
    file.accept("the highest number", issuer=ISSUER.note_key.to_text(), note=last.decode())
    return file


def manifests(held: Held) -> VectorFile:
    file = VectorFile(
        "credential-manifests",
        f"Seal and manifest of an election with credentials; its id. {SERVICE}",
        ("ELG-4", "ENC-5"),
    )

    def reject(check: str, change: str, **fields: object) -> None:
        manifest = {name: value for name, value in (held.manifest | fields).items() if value is not None}
        file.reject(check, change, ["service"], sealed(manifest))

    def issuer(name: str, key: SigningKey = ISSUER.key) -> str:
        return NoteSigner(name, key).note_key.to_text()

    file.accept("the issuer of an earlier round", election="toy-512", service=sealed(held.manifest))
    reject("ELG-4", "letters without an issuer", issuer=None)
    reject("ELG-4", "an issuer without letters", eligibility="register")
    reject("ELG-4", "an issuer that is no key", issuer=ISSUER.name)
    reject("ELG-4", "a key of another name", issuer=issuer(ORIGIN))
    reject("ELG-4", "an issuer without an origin", issuer=issuer("/issuer"))
    for field, signer in TOY.signers.items():
        reject("ELG-4", f"the issuer has the seal's {field}", issuer=issuer(ISSUER.name, signer.key))
    reject("ENC-5", "version 2", version=2)
    return file


def proofs(held: Held) -> VectorFile:
    file = VectorFile(
        "credential-proofs",
        f"A voter's proof of attendance with credentials. {SERVICE}",
        ("ATT-5", "ATT-6", "ELG-7", "ELG-9", "ELG-10"),
    )
    ada, bea, cyd, eve = map(held.line, ("ada", "bea", "cyd", "eve"))
    at = ["service", "proof"]
    file.accept("not marked", election="toy-512", service=held.proven(eve))
    file.reject("ATT-5", "another key", [*at, "key"], text_of(ada.key))
    file.accept("marked", election="toy-512", service=held.proven(ada))
    file.reject(
        "ATT-6", "a signature that the closing does not have", [*at, "signature"], text_of(bea.signature)
    )
    file.reject("ELG-10", "signed by the server", ["service"], held.proven(ada.signed(held.id, "server")))
    file.accept("marked with a second letter", election="toy-512", service=held.proven(bea, LETTER))
    file.reject("ELG-10", "without the note", [*at, "letter"])
    for change, letter in {
        "a note that the issuer did not sign": note(IMPOSTOR, ORIGIN, "bea", 2, "bea 2"),
        "another round's note": note(ISSUER, FIRST_ROUND, "bea", 2, "bea 2"),
        "another voter's note": note(ISSUER, ORIGIN, "eve", 2, "bea 2"),
    }.items():
        file.reject("ELG-9", change, [*at, "letter"], text_of(letter))
    file.accept("marked by a proxy", election="toy-512", service=held.proven(cyd, PROXY))
    return file


def lists(held: Held) -> VectorFile:
    file = VectorFile(
        "credential-lists",
        f"The bureau's check of its list against the issuer's two files. {SERVICE} Before the opening it has no `closing`. "
        "The check gives the number of marks, of those by replacement letters and by proxies, and the voters to ask.",
        ("ATT-7", "ATT-8", "ATT-9", "ELG-3", "ELG-5", "ELG-7", "ELG-9", "ELG-10", "ELG-11", "ELG-12"),
    )
    _before_the_opening(file, held)
    _after_the_closing(file, held)
    for name, later in {
        "a mark by a first letter that was replaced": note(ISSUER, ORIGIN, "ada", 2, "ada 2"),
        "a mark by a second letter that was replaced": note(ISSUER, ORIGIN, "bea", 3, "bea 3"),
        "a mark by a revoked proxy": note(ISSUER, ORIGIN, "cyd", 3, "cyd 3"),
        "a mark by a letter that was replaced in the first round": note(
            ISSUER, FIRST_ROUND, "dan", 2, "dan 2"
        ),
        "a proxy of the first round has lapsed": note(ISSUER, FIRST_ROUND, "dan", 2, "ada", holder="ada"),
        "a second letter was replaced under another origin": note(ISSUER, FIRST_ROUND, "bea", 2, "bea 3"),
        "a holder's letter was replaced under another origin": note(ISSUER, FIRST_ROUND, "ada", 2, "ada 2"),
        "an abstainer's letter was replaced": note(ISSUER, ORIGIN, "eve", 2, "eve 2"),
    }.items():
        made = (later, LETTER, PROXY) if "first round" in name else (LETTER, PROXY, later)
        _accept(file, name, held, held.after(), *made)
    second = Held(dan=key_of("dan 2").public)
    service = second.after(second.line("dan").signed(second.id, "dan 2"))
    first = note(ISSUER, FIRST_ROUND, "dan", 2, "dan 2")
    _accept(file, "a mark by the newest letter of the first round", second, service, first, LETTER, PROXY)
    return file


def _accept(file: VectorFile, name: str, held: Held, service: dict[str, Any], *made: bytes) -> None:
    file.accept(
        name,
        election="toy-512",
        service=service,
        keys_csv=keys_csv(ISSUER, held.roll),
        notes_csv=notes_csv(*made),
    )


def _before_the_opening(file: VectorFile, held: Held) -> None:
    _accept(file, "before the opening", held, held.before())
    server, keys_file = key_of("server").public, keys_csv(ISSUER, held.roll)
    for change, other in {
        "the server sealed its own key for a voter": Held(eve=server),
        "the server swapped two voters' keys": Held(eve=key_of("fay").public, fay=key_of("eve").public),
        "the server sealed a weak key": Held(eve=WEAK),
        "the server sealed its own issuer": Held(IMPOSTOR),
    }.items():
        file.reject("ELG-5", change, ["service"], other.before())
    hidden = Held(eve=server).before() | {"list": list_csv(held.roll)}
    file.reject("ATT-8", "the server sealed its own key, and lists the issuer's", ["service"], hidden)
    file.reject("ATT-8", "a line is missing", ["service", "list"], list_csv(held.roll[1:]))
    file.reject("ATT-8", "a line twice", ["service", "list"], list_csv([*held.roll, held.roll[0]]))
    others = [line for line in held.roll if line.voter != "fay"]
    file.reject("ELG-5", "a voter without a letter", ["keys_csv"], keys_csv(ISSUER, others))
    mixed = keys_file.replace(ISSUER.note_key.to_text(), IMPOSTOR.note_key.to_text(), 1)
    file.reject("ELG-3", "two issuers in one file", ["keys_csv"], mixed)

    second, shared = Held(eve=key_of("eve 3").public), note(ISSUER, FIRST_ROUND, "eve", 2, "ada")
    _accept(
        file,
        "before a second round",
        second,
        second.before(),
        shared,
        note(ISSUER, FIRST_ROUND, "eve", 3, "eve 3"),
    )
    file.reject("ELG-5", "two voters share a key", ["service"], Held(eve=key_of("ada").public).before())
    for change, other_note in {
        "the key is in a note of this round": note(ISSUER, ORIGIN, "eve", 3, "eve 3"),
        "the key is in a proxy note": note(ISSUER, FIRST_ROUND, "eve", 3, "eve 3", holder="gus"),
        "the key is in another voter's note": note(ISSUER, FIRST_ROUND, "gus", 3, "eve 3"),
    }.items():
        file.reject("ELG-5", change, ["notes_csv"], notes_csv(other_note))


def _after_the_closing(file: VectorFile, held: Held) -> None:
    _accept(file, "after the closing", held, held.after(), LETTER, PROXY)
    ada, bea, cyd, eve = map(held.line, ("ada", "bea", "cyd", "eve"))
    for change, line in {
        "a signature of zeros": replace(ada, signature=bytes(64)),
        "the server's signature": ada.signed(held.id, "server"),
        "another voter's signature": replace(ada, signature=held.line("dan").signature),
        "another election's signature": ada.signed(TOY.election.id),
        "another contest's signature": replace(ada, signature=held.line("ada", "committee").signature),
        "the holder's own signature for the giver": replace(cyd, signature=ada.signature),
        "the first letter's signature under number 2": bea.signed(held.id, "bea", 2),
    }.items():
        file.reject("ELG-11", change, ["service"], held.after(line))
    for check, change, line in (
        ("ELG-11", "the number of a note that the issuer never made", replace(ada, number=2)),
        ("ELG-11", "a proxy's mark passed off as the giver's", replace(cyd, number=1)),
        ("ATT-9", "a mark is left out of the list", replace(ada, signature=b"")),
        ("ATT-9", "a mark that the closing does not have", eve.signed(held.id)),
        ("ATT-7", "a signature of 63 bytes", replace(ada, signature=ada.signature[1:])),
        ("ATT-7", "number 0", replace(ada, number=0)),
    ):
        file.reject(check, change, ["service", "list"], list_csv(with_line(held.lines, line)))
    text = list_csv(held.lines)
    file.reject(
        "ATT-7", "a minute without a signature", ["service", "list"], text.replace(text_of(ada.signature), "")
    )
    file.reject(
        "ATT-7", "a signature without a minute", ["service", "list"], text.replace("2024-06-11T07:01Z", "", 1)
    )
    late = held.after(replace(ada, signature=bytes(64))) | {"list": text}
    file.reject("ATT-9", "a signature that was obtained after the closing", ["service"], late)
    own = Held(dan=key_of("server").public)
    file.reject(
        "ELG-5",
        "signed by a key that the server sealed",
        ["service"],
        own.after(own.line("dan").signed(own.id, "server")),
    )
    for check, change, made in (
        ("ELG-11", "the note is of another round", [note(ISSUER, FIRST_ROUND, "bea", 2, "bea 2")]),
        ("ELG-9", "the note is not the issuer's", [note(IMPOSTOR, ORIGIN, "bea", 2, "bea 2")]),
        ("ELG-9", "two notes of one number", [LETTER, note(ISSUER, ORIGIN, "bea", 2, "other")]),
    ):
        file.reject(check, change, ["notes_csv"], notes_csv(*made, PROXY))
