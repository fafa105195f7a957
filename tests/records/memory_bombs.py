# SPDX-License-Identifier: GPL-3.0-or-later
"""Files that take as much memory as their size allows, and a program that measures reading one.

`python -m records.memory_bombs READER KIND FILE` prints by how many bytes the peak memory grew, and whether it was read.
"""

from __future__ import annotations

import json
import re
import sys
from collections import Counter
from collections.abc import Callable, Iterator
from itertools import count, islice
from pathlib import Path

from evote._core.encoding.canonical_document_base import canonical_json
from evote._core.record.ballot import Ballot
from evote._core.record.keys import Drill
from evote._core.record.paper import PaperAct
from evote._core.record.signed_acts import Closing, End
from evote._core.record.tally import QuestionsRecord
from evote.errors import EncodingError
from evote.manifest import Draft, Manifest
from support.second_verifier import SECOND
from support.simulator import PLAN, sealed_manifest

KINDS = {
    "draft": Draft,
    "manifest": Manifest,
    "close": Closing,
    "seats": QuestionsRecord,
    "paper": PaperAct,
    "drill": Drill,
    "end": End,
    "ballot": Ballot,
}
LISTS = {"close": "marks", "seats": "questions", "drill": "shares", "end": "files", "ballot": "ciphertexts"}
DIGEST = "A" * 43
WIDE = "\U0001f5f3"
"""One such character makes Python keep a whole text at four bytes a character."""


def _filled(kind: str, size: int, items: Iterator[bytes], brackets: bytes = b"[]") -> bytes:
    data = bytearray(b'{"%b":%c' % (LISTS.get(kind, "contests").encode(), brackets[0]))
    for item in items:
        if len(data) + len(item) + 2 > size:
            break
        data += item + b","
    return bytes(data[:-1] + brackets[1:] + b"}")


def _repeated(item: bytes) -> Callable[[str, int], bytes]:
    return lambda kind, size: _filled(kind, size, iter(lambda: b",".join([item] * 100), None))


def _nested(kind: str, size: int) -> bytes:
    """Lists of lawful length, whose innermost objects lack every field."""
    option = b'{"candidates":[%b]}' % b",".join([b"{}"] * 1000)
    return _filled(
        kind, size, iter(lambda: b'{"ballot":"list","lists":[%b]}' % b",".join([option] * 50), None)
    )


def _shortest_names(size: int) -> bytes:
    names = [chr(0x100 + one) for one in range(1000)]
    filled = {"list": "a", "votes": 0, "by_quotient": 0, "won": 0, "seats": 0, "elected": names}
    empty = ("votes", "struck", "steps", "unions", "winners", "tied", "median", "lots", "drawing")
    decided = {name: [] for name in empty} | {"question": "a", "blank": 0, "votes_cast": 0, "vacant": 0}
    decided |= {"quorum": True, "lists": [filled | {"elected": [WIDE]}] + [filled] * (size // 50 // 5100)}
    whole = {"type": "evote/seats", "version": 2, "election": DIGEST, "contest": "a", "withheld": False}
    return canonical_json(whole | {"questions": [decided] * 50})


def _shortest_rows(size: int) -> bytes:
    figures = {"blank": 0, "void": 0, "votes": [], "struck": [[0]] * 255}
    sheet = dict.fromkeys(("station", "post", "set_aside", "envelopes"), 0)
    sheet |= {"contest": "a", "note": WIDE, "questions": [figures] * 50}
    whole = {
        "type": "evote/paper",
        "version": 4,
        "election": DIGEST,
        "closing": DIGEST,
        "reason": "",
        "signatures": [],
    }
    whole |= dict.fromkeys(("number", "time", "opened", "closed"), 1)
    return canonical_json(whole | {"contests": [sheet] * (size // 54_000)})


def _densest(kind: str, size: int) -> bytes:
    """A well-formed file of the smallest objects that its kind has, with texts that all differ."""
    numbers = count(1)
    if kind == "seats":
        return _shortest_names(size)
    if kind == "paper":
        return _shortest_rows(size)
    if kind == "close":
        weights = [{"voters": 1, "weight": one} for one in range(1, 10_000)]
        marks = {"unit": "a", "voters": 1, "weight": 1, "root": DIGEST, "weights": weights}
        return canonical_json(
            {
                "type": "evote/close",
                "version": 2,
                "election": DIGEST,
                "time": 0,
                "early": False,
                "signatures": [],
            }
            | {"register_signature": "", "ballots": {"size": 0, "root": DIGEST}, "turnout": []}
            | {"marks": [marks] * (size // (27 * len(weights)))}
        )
    plain = json.loads(sealed_manifest(PLAN, {"one-all": Counter({1: 9})}).to_bytes()) | {"title": WIDE}
    if kind == "draft":
        plain = json.loads(PLAN.to_bytes()) | {"title": WIDE}
    contest = plain["contests"][0]
    plain["contests"] = [
        contest | {"sections": [{"id": f"{one % 4096:x}", "name": chr(0x4E00 + one % 20_000)} for one in islice(numbers, 1000)]}
        for _ in range(size // 28_500)
    ]  # fmt: skip
    return canonical_json(plain)


FILES: dict[str, Callable[[str, int], bytes]] = {
    "empty objects": _repeated(b"{}"),
    "nested empty objects": _nested,
    "zeros": _repeated(b"0"),
    "deep lists": _repeated(b"[" * 10 + b"]" * 10),
    "unknown keys": lambda kind, size: _filled(kind, size, (b'"%x":0' % one for one in count()), b"{}"),
    "one long text": lambda kind, size: _filled(kind, size, iter([f'"{WIDE}{"a" * (size - 40)}"'.encode()])),
    "escapes": lambda kind, size: _filled(kind, size, iter([b'"%b"' % (b"\\\\" * (size // 2 - 20))])),
    "well-formed": _densest,
}
"""Name -> what makes a file of a kind, of nearly this size."""


def _peak() -> int:
    return int(re.findall(r"VmHWM:\s*(\d+)", Path("/proc/self/status").read_text())[0]) << 10


def _read(reader: str, kind: str, file: Path) -> bool:
    try:
        if reader == "second":
            SECOND.parse(file.read_bytes(), kind, 512, kind)
        elif kind == "draft":
            Draft.from_edited_text(file.read_bytes()).to_bytes()
        else:
            KINDS[kind].from_bytes(file.read_bytes()).digest()
    except (EncodingError, SECOND.Refused):
        return False
    return True


if __name__ == "__main__":
    before = _peak()
    was_read = _read(sys.argv[1], sys.argv[2], Path(sys.argv[3]))
    print(_peak() - before, was_read)
