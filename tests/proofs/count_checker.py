# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds and runs the count checker. Parsing and hashing happen here, unproved, and without the library."""

from __future__ import annotations

import json
import shutil
from base64 import urlsafe_b64decode
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple, Self

from tools.verify_record import H, hash_to_unit

from proofs.coq import DEFINITIONS, PROOFS, coqc, run

Document = Mapping[str, Any]
Form = dict[int, int]
Label = tuple[int, ...]
"""As in the library: (question, 0) for blank, (question, option from 1), and then perhaps a name or a column."""
Exponents = Sequence[Sequence[int]]
"""The rho of SEL-5, for each ballot and each form."""


def decoded(text: str) -> bytes:
    return urlsafe_b64decode(text + "==")


def number(text: str) -> int:
    return int.from_bytes(decoded(text))


def lists(size: int) -> tuple:
    return "Lists", size


def one_mark(options: int, blank: bool, names: Iterable[int] = ()) -> tuple:
    return "OneMark", options, blank, list(names)


def marks(options: int, least: int, most: int, blank: bool) -> tuple:
    return "Marks", options, least, most, blank


def ranking(options: int) -> tuple:
    return "Ranking", options


def judgment(options: int, grades: int) -> tuple:
    return "Judgment", options, grades


def _question(asked: Document) -> tuple:
    size, result = len(asked["options"]), asked["result"]
    if size and result["rule"] == "ranking":
        return ranking(size)
    if size and result["rule"] == "judgment":
        return judgment(size, len(result["grades"]))
    if asked["least"] == asked["most"] == 1:
        return one_mark(
            size, asked["blank"], (len(one["candidates"]) for one in asked["options"] if asked["strike"])
        )
    return marks(size, asked["least"], asked["most"], asked["blank"])


class Key(NamedTuple):
    bits: int
    n: int
    h: int

    @property
    def room_bits(self) -> int:
        return self.bits // 2 - 2

    @classmethod
    def of(cls, n: int) -> Self:
        """Derive h (KEY-1)."""
        return cls(n.bit_length(), int(n), int(-(hash_to_unit(int(n), "h", 0) ** 2) % n))


class Contest(NamedTuple):
    b: int
    questions: list[tuple]

    @classmethod
    def of(cls, contest: Document, b: int) -> Self:
        if "lists" in contest:
            return cls(b, [lists(len(contest["lists"]))])
        return cls(b, [_question(one) for one in contest["questions"]])

    @classmethod
    def sealed(cls, manifest: Document, contest_id: str) -> Self:
        """Take b from the roll (PAR-4)."""
        (contest,) = (one for one in manifest["contests"] if one["id"] == contest_id)
        units = {unit["id"] for unit in manifest["counting"]["units"] if unit["contest"] == contest_id}
        weight = sum(roll["weight"] for roll in manifest["roll"] if roll["unit"] in units)
        return cls.of(contest, max(1, weight.bit_length()))


class Ballot(NamedTuple):
    weight: int
    ciphertexts: list[int]
    a: list[int]
    e: list[int]
    z: list[int]
    hash: int

    @classmethod
    def of(cls, ballot: Document, key: Key, b: int) -> Self:
        """Hash the statement and the commitments (SEL-3)."""
        ciphertexts = [
            number(c) for c in ([ballot["ciphertext"]] if "ciphertext" in ballot else ballot["ciphertexts"])
        ]
        a, e, z = ([number(x) for x in ballot["proof"][name]] for name in "aez")
        place = decoded(ballot["election"]), ballot["contest"], ballot["unit"], ballot["weight"].to_bytes(8)
        sizes = len(a).to_bytes(4), b.to_bytes(4), key.n.to_bytes(key.bits // 8)
        digest = H("selection", *place, *sizes, *(x.to_bytes(key.bits // 4) for x in (*ciphertexts, *a)))
        return cls(ballot["weight"], ciphertexts, a, e, z, int.from_bytes(digest))


class Opening(NamedTuple):
    value: int
    nonce: int

    @classmethod
    def of(cls, result: Document) -> Self:
        return cls(number(result["value"]), number(result["nonce"]))


class Plan(NamedTuple):
    ok: bool
    """Whether every question meets `question_ok`."""
    ciphertexts: int
    clauses: tuple[tuple[Form, ...], ...]
    sums: tuple[tuple[Form, tuple[Label, ...]], ...]


class Checker:
    """The program that `build` has left in a folder."""

    def __init__(self, folder: Path) -> None:
        self._program = folder.resolve() / "checker"

    @classmethod
    def build(cls, folder: Path, definitions: str = DEFINITIONS) -> Self:
        shutil.copytree(PROOFS / "checker", folder, dirs_exist_ok=True)
        (folder / "Definitions.v").write_text(definitions, encoding="utf-8")
        coqc(folder, "Definitions.v")
        coqc(folder, "Extract.v")
        files = "extracted.mli", "extracted.ml", "driver.ml"
        run(folder, "ocamlfind", "ocamlopt", "-package", "zarith", "-linkpkg", *files, "-o", "checker")
        return cls(folder)

    def plan(self, contest: Contest, room_bits: int) -> Plan:
        ok, size, clauses, sums = self._ask("plan", room_bits // contest.b, contest)
        return Plan(
            ok,
            size,
            tuple(tuple(map(_collected, clause)) for clause in clauses),
            tuple((_collected(form), tuple(map(tuple, labels))) for form, labels in sums),
        )

    def accepts(
        self, key: Key, contest: Contest, ballots: Sequence[Ballot], rho: Exponents | None = None
    ) -> bool:
        """Apply SEL-1 to SEL-4, or with `rho` SEL-5."""
        return self.batch(key, [(contest, one) for one in ballots], rho)

    def batch(
        self, key: Key, ballots: Sequence[tuple[Contest, Ballot]], rho: Exponents | None, room_bits: int = 0
    ) -> bool:
        """Do the same for ballots of several contests. Some vectors have another room than their key's."""
        planned = [((room_bits or key.room_bits) // contest.b, contest, one) for contest, one in ballots]
        return self._ask("ballots", key, _exponents(rho), planned)

    def count(
        self,
        key: Key,
        contest: Contest,
        ballots: Sequence[Ballot],
        openings: Sequence[Opening],
        rho: Exponents | None = None,
    ) -> dict[Label, int] | None:
        """Return the figures of one counting unit, or None if its ballots or openings are refused."""
        figures = self._ask("count", key, _exponents(rho), contest, list(ballots), list(openings))
        return None if figures is False else {tuple(label): int(x, 16) for label, x in figures}

    def _ask(self, *request: object) -> Any:
        return json.loads(run(self._program.parent, str(self._program), given=_words(request)))


def _exponents(rho: Exponents | None) -> tuple:
    return (False,) if rho is None else (True, [list(row) for row in rho])


def _words(value: Any) -> str:
    """Write a request as driver.ml reads it."""
    if isinstance(value, list):
        return _words((len(value), *value))
    if isinstance(value, tuple):
        return " ".join(map(_words, value))
    return value if isinstance(value, str) else hex(value)


def _collected(terms: Iterable[tuple[int, str]]) -> Form:
    """Add up the multiples of each ciphertext, which a form of Definitions.v may name several times."""
    form = Counter[int]()
    for k, multiple in terms:
        form[k] += int(multiple, 16)
    return {k: multiple for k, multiple in form.items() if multiple}
