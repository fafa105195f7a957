# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the count checker on a counted record, and compare its figures with the published ones.

It compares `counts` in results/, and the blanks, votes, strike-outs or tables in seats/. With paper votes, the
electronic figures of the minutes take the place of seats/.

It checks no log, signature, key certificate, turnout, minutes, paper vote or seat, no figure that is derived from
those above, and not whether a contest had to be withheld: run `evote verify` too.

Exit status 0 means that the ballots give the figures of every contest that is not withheld, and 1 that the record is
refused. 2 means that it was not checked: a program or a file is missing or malformed, or no count is published.
"""

from __future__ import annotations

import argparse
import hashlib
import json
import secrets
import sys
import tempfile
from collections import Counter
from collections.abc import Iterator, Sequence
from pathlib import Path

from tools.verify_record import Refused, check, framed, tile_name

from proofs.coq import NotChecked
from proofs.count_checker import Ballot, Checker, Contest, Document, Key, Label, Opening, decoded, number


def _read(path: Path) -> Document:
    try:
        return json.loads(path.read_bytes())
    except (ValueError, RecursionError):
        raise NotChecked(f"{path} is not JSON.") from None


def _ballots(record: Path) -> Iterator[Document]:
    """Read the bundles (BRD-12)."""
    entries = int((record / "checkpoint").read_bytes().splitlines()[1])
    for start in range(0, entries, 256):
        width = min(256, entries - start)
        path = record / "ballots" / tile_name(start // 256, width)
        yield from map(json.loads, filter(None, framed(path.read_bytes(), 4, width, f"{path} is no bundle.")))


def by_label(questions: Sequence[Document]) -> Counter[Label]:
    """Return the figures of questions that have `blank`, `votes`, and perhaps `struck` or `table`."""
    figures = Counter[Label]()
    for q, found in enumerate(questions):
        for option, votes in enumerate([found["blank"], *(() if found.get("table") else found["votes"])]):
            figures[q, option] = votes
        for option, row in enumerate(found.get("table") or found.get("struck", ()), 1):
            figures.update({(q, option, column): x for column, x in enumerate(row)})
    return figures


def _published(record: Path, contest_id: str) -> Counter[Label]:
    """Return a contest's electronic figures. With paper votes, only the minutes have them apart (PAP-6)."""
    if "paper" in _read(record / "manifest.json") and (
        paper := _read(record / "minutes" / f"{contest_id}.json").get("paper")
    ):
        return by_label(paper["electronic"])
    seats = _read(record / "seats" / f"{contest_id}.json")
    return by_label(seats.get("questions") or [{**seats, "votes": [one["votes"] for one in seats["lists"]]}])


def check_contest(checker: Checker, record: Path, contest_id: str, *, batch: bool = False) -> int | None:
    """Return how many ballots give a contest's published figures, or None if these are withheld; else raise `Refused`."""
    groups = [one for one in map(_read, sorted(record.glob("sums/*.json"))) if one["contest"] == contest_id]
    if _read(record / "seats" / f"{contest_id}.json")["withheld"]:
        check(not groups, f"{contest_id}: it is said to be withheld, but has a sum (SUM-2).")
        return None
    key = Key.of(number(_read(record / "keys.json")["modulus"]))
    contest = Contest.sealed(_read(record / "manifest.json"), contest_id)
    election = hashlib.sha256((record / "seal.json").read_bytes()).digest()
    left = [one for one in _ballots(record) if one["contest"] == contest_id]
    check(
        all(decoded(one["election"]) == election for one in left),
        f"{contest_id}: a ballot is of another election.",
    )
    cast, totals, sums = len(left), Counter[Label](), checker.plan(contest, key.room_bits).sums
    for group in groups:
        if "." in (name := group["unit"]):  # later sums are <unit>.2 and so on
            continue
        ballots = [Ballot.of(one, key, contest.b) for one in left if one["unit"] in group["units"]]
        left = [one for one in left if one["unit"] not in group["units"]]
        names = [name, *(f"{name}.{rank}" for rank in range(2, len(sums) + 1))]
        results = [_read(record / "results" / f"{one}.json") for one in names]
        openings = list(map(Opening.of, results))
        rho = [[secrets.randbits(128) or 1 for _ in one.a] for one in ballots] if batch else None
        figures = checker.count(key, contest, ballots, openings, rho)
        check(figures is not None, f"{name}: the checker refuses its ballots or openings.")
        for result, opening, (_, labels) in zip(results, openings, sums, strict=True):
            digits = [(opening.value >> contest.b * i) % 2**contest.b for i in range(len(labels))]
            check(
                result["counts"] == digits, f"{name}: the counts in results/ differ from the opening (RES-2)."
            )
        totals.update(figures)
    check(not left, f"{contest_id}: a ballot is in no sum.")
    check(
        totals == _published(record, contest_id),
        f"{contest_id}: the published figures differ from the count.",
    )
    return cast


def main(arguments: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("record", type=Path, help="the record's folder")
    parser.add_argument("--batch", action="store_true", help="test the ballots by SEL-5, which is quicker")
    given = parser.parse_args(arguments)
    try:
        manifest = _read(given.record / "manifest.json")
        with tempfile.TemporaryDirectory() as folder:
            checker, counted = Checker.build(Path(folder)), False
            for name in (contest["id"] for contest in manifest["contests"]):
                cast = check_contest(checker, given.record, name, batch=given.batch)
                counted |= cast is not None
                print(
                    f"{name}: not checked, since the record says that it is withheld."
                    if cast is None
                    else f"{name}: the ballots ({cast}) give the published figures."
                )
        if not counted:
            raise NotChecked("The record publishes no count.")
        if number(_read(given.record / "keys.json")["modulus"]).bit_length() < 1024:
            print("The theorems do not cover a toy key such as this one.")
    except Refused as refusal:
        print(f"Refused. {refusal}", file=sys.stderr)
        return 1
    except (FileNotFoundError, NotADirectoryError) as error:
        reason = f"{error.filename} is missing. Give the whole folder of a counted record."
    except (NotChecked, OSError) as error:
        reason = str(error)
    except (ValueError, LookupError, TypeError, AttributeError, ArithmeticError, RecursionError) as error:
        reason = f"The record seems malformed ({type(error).__name__}: {error}). Run `evote verify`."
    else:
        print("Log, signatures, key certificate, turnout, minutes, paper votes and seats were not checked.")
        print("Run `evote verify` too.")
        return 0
    print(f"Not checked. {reason}", file=sys.stderr)
    return 2


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
