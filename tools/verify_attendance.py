#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""A second, independent program for the committee's check of voter credentials (ATT-8, ATT-9, ELG-5, ELG-10, ELG-11).

    python verify_attendance.py RECORD LIST ISSUER [--election HEX]

LIST is the attendance list from the service. ISSUER is a folder with keys.csv and notes.csv as the issuer wrote them.
Take them FROM THE ISSUER: copies from the service prove nothing. It needs verify_record.py beside it, and Python 3.11.
Exit status: 0 verified, 1 not verified, 2 wrong usage, 3 could not be checked.

Of the record it checks only seal, log and acts; verify_record.py does the rest. It does not compare the list with the
committee's own roll (ATT-10). Its output names voters, and is as confidential as the list."""

import argparse
import csv
import io
import os
import re
import sys
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ProcessPoolExecutor

from verify_record import (
    NAME,
    NOTE,
    H,
    Object,
    Record,
    Refused,
    Verifier,
    be,
    check,
    decode64,
    distinct,
    merkle,
    same,
    sha,
    sharing,
    signed,
    usable,
)

BYTES32, VOTER, NUMBER = "[A-Za-z0-9_-]{42}[AEIMQUYcgkosw048]", ".{1,255}", "[1-9][0-9]{0,5}"
LIST = {
    "voter_id": VOTER,
    "name": ".*",
    "contest": ".+",
    "section": ".+",
    "weight": "[0-9]{1,16}",
    "minute": "([0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}Z)?",
    "salt": BYTES32,
    "key": BYTES32,
    "number": NUMBER,
    "signature": "([A-Za-z0-9_-]{85}[AQgw])?",
}
ESCAPE = "^'(?='* *[-=+@\t\r])"  # ATT-7: what keeps a spreadsheet from running a cell
KEYS = {"voter_id": ".+", "key": BYTES32, "issuer": ".+"}
NOTES = {"voter_id": ".*", "number": ".*", "note": "[A-Za-z0-9_-]+"}


def decode(text: str) -> bytes:
    """ENC-3: what canonical base64url stands for; nothing if it is none."""
    return decode64(text + "=" * (-len(text) % 4), b"-_")


def table(data: bytes, columns: dict[str, str], about: str) -> list[Object]:
    """The rows of a CSV file that has these columns, each with the pattern of its cells."""
    try:
        header, *rows = csv.reader(io.StringIO(data.decode("utf-8-sig"), newline=""), strict=True)
    except (ValueError, csv.Error):
        raise Refused(f"{about} (no CSV in UTF-8)") from None
    check(header == [*columns], f"{about} (columns)")
    rows = [[re.sub(ESCAPE, "", cell) for cell in row] for row in rows]
    for number, row in enumerate(rows, 2):
        check(
            len(row) == len(columns) and all(map(re.fullmatch, columns.values(), row)),
            f"{about} (row {number})",
        )
    return [Object(zip(columns, row)) for row in rows]


def read_list(data: bytes) -> list[Object]:
    """ATT-7, ELG-10: the lines of the bureau's list."""
    header = data.partition(b"\n")[0]
    optional = {
        name: ".*" for name in ("holder", "last_name") if name.encode() in header
    }  # only for printing
    lines = table(data, LIST | optional, "ATT-7 list")
    for line in lines:
        check(
            bool(line.minute) == bool(line.signature), f"ATT-7 list (minute and signature of {line.voter_id})"
        )
        line.update({name: decode(line[name]) for name in ("salt", "key", "signature")})
        line.weight, line.number = int(line.weight), int(line.number)
    return lines


def read_keys(data: bytes, issuer: str) -> dict[str, bytes]:
    """ELG-3, ELG-5: the key of each voter's first letter, if the file is this issuer's."""
    rows = table(data, KEYS, "ELG-3 keys.csv")
    keys = {row.voter_id: decode(row.key) for row in rows}
    check(len(keys) == len(rows) and len({row.issuer for row in rows}) == 1, "ELG-3 keys.csv")
    check(rows[0].issuer == issuer, "ELG-5 keys.csv (not of the sealed issuer)")
    return keys


def read_note(data: bytes, issuer: Object) -> Object:
    """ELG-9, ELG-12: what the issuer signed. `holder` is empty for a letter."""
    note = len(data) <= 4096 and re.fullmatch(NOTE, data.decode(errors="replace"))
    check(note and note[0].encode() == data, "ELG-9 note")
    signers = [(line.split(" ")[1], decode64(line.split(" ")[2])) for line in note[2].split("\n")[:-1]]
    check(all(re.fullmatch(NAME, name) and len(blob) > 4 for name, blob in signers), "ELG-9 note")
    own = [blob[4:] for name, blob in signers if (name, blob[:4]) == (issuer.name, issuer.id)]
    check(len(own) == 1 and signed(issuer.public, note[1].encode(), own[0]), "ELG-9 note (signature)")
    form = f"evote/(letter|proxy)/v1\n(.+)\n({VOTER})\n({NUMBER})\n(?:({VOTER})\n)?({BYTES32})\n"
    check(text := re.fullmatch(form, note[1]), "ELG-9 note (lines)")
    kind, origin, voter, number, holder, key = text.groups("")
    check(
        (kind == "proxy") == bool(holder) and number != "1" and usable(decode(key)), f"ELG-9 note of {voter}"
    )
    return Object(origin=origin, voter=voter, number=int(number), holder=holder, key=decode(key))


def read_notes(data: bytes, issuer: Object) -> dict[str, list[Object]]:
    """ELG-3: each voter's notes, oldest first."""
    notes, seen = {}, {}
    for row in table(data, NOTES, "ELG-3 notes.csv"):
        note = read_note(decode(row.note), issuer)
        first = seen.setdefault((note.origin, note.voter, note.number), note)
        check(first == note, f"ELG-9 notes of {note.voter} (one number twice)")
        if first is note:
            notes.setdefault(note.voter, []).append(note)
    return notes


def committed(item: Object, people: list[Object], leaves: list[bytes], about: str) -> None:
    """WGT-5: a unit's roll, or its marks, has the figures of these people and the root over these leaves."""
    weights, root = [line.weight for line in people], merkle([sha(b"\0" + leaf) for leaf in leaves])
    same(item, {"voters": len(weights), "weight": sum(weights), "root": root}, about)
    check(sharing(item, about) == Counter(weights), f"WGT-5 {item.unit}")


def check_roll(manifest: Object, lines: list[Object]) -> dict[str, list[Object]]:
    """ATT-8, ELG-4: the list is the sealed roll. Gives each line its `entry`; the lines of each unit, by place."""
    units = {
        (unit.contest, section): unit.id for unit in manifest.counting.units for section in unit.sections
    }
    places = {roll.unit: [] for roll in manifest.roll}
    check(distinct((line.voter_id, line.contest) for line in lines), "ATT-8 list (a voter twice)")
    for line in lines:
        check(unit := units.get((line.contest, line.section)), f"ATT-8 {line.voter_id} (in no unit)")
        line.entry = H(
            "roll-entry", unit, line.voter_id, line.section, be(line.weight, 8), line.salt, line.key
        )
        places[unit].append(line)
    for roll, people in zip(manifest.roll, places.values()):
        people.sort(key=lambda line: line.entry)
        committed(roll, people, [line.entry for line in people], f"ATT-8 {roll.unit}")
    return places


def check_marks(election: bytes, close: Object, places: dict[str, list[Object]]) -> None:
    """ATT-9, ELG-10: the closing commits to the list's signatures, and counts no other mark."""
    check([marks.unit for marks in close.marks] == [*places], "ACT-3 marks")
    for marks, people in zip(close.marks, places.values()):
        leaves = [H("attendance", election, marks.unit, x.voter_id, x.salt, x.signature) for x in people]
        committed(marks, [line for line in people if line.signature], leaves, f"ATT-9 {marks.unit}")


def earlier_letters(notes: dict[str, list[Object]], voter: str, origin: str) -> list[bytes]:
    """The keys of a voter's replacement letters in other rounds, oldest first."""
    return [note.key for note in notes.get(voter, []) if note.origin != origin and not note.holder]


def check_keys(origin: str, lines: list[Object], keys: dict[str, bytes], notes: dict) -> None:
    """ELG-5: every sealed key is one that the issuer made for this voter."""
    owners = {}
    for voter, key in [(line.voter_id, line.key) for line in lines]:
        check(usable(key) and owners.setdefault(key, voter) == voter, f"ELG-5 {voter} (weak or shared key)")
        check(
            key in (keys.get(voter), *earlier_letters(notes, voter, origin)),
            f"ELG-5 {voter} (not the issuer's key)",
        )


def check_signatures(
    election: bytes, origin: str, marked: list[Object], notes: dict, run: Callable
) -> Object:
    """ELG-11: every mark is signed. Counts those by replacement letters and proxies, and says whom to ask."""
    found, signers, ask = Object(marks=len(marked), replaced=0, by_proxy=0), [], set()
    for line in marked:
        own = {note.number: note for note in notes.get(line.voter_id, []) if note.origin == origin}
        if line.number > 1:
            check(
                note := own.get(line.number), f"ELG-11 {line.voter_id} (the issuer has no note {line.number})"
            )
            found["by_proxy" if note.holder else "replaced"] += 1
        signers.append(own.get(line.number, line).key)
        owner = line.number > 1 and own[line.number].holder or line.voter_id
        *_, newest = signers[-1], *(note.key for note in notes.get(owner, []) if not note.holder)
        if line.number < max(own, default=1) or newest != signers[-1]:
            ask.add(line.voter_id)
    messages = [H("vote-mark", election, line.entry) for line in marked]
    for line, valid in zip(marked, run(signed, signers, messages, [line.signature for line in marked])):
        check(valid, f"ELG-11 {line.voter_id} (signature in {line.contest})")
    return Object(found, to_ask=sorted(ask))


def check_list(
    sealed: Verifier, close: Object | None, listed: bytes, keys_csv: bytes, notes_csv: bytes
) -> Object:
    """The whole check; without a closing, that of the keys. `sealed` has verified seal and manifest."""
    manifest = sealed.manifest
    check("issuer" in manifest, "ELG-5 manifest.json (sealed without credentials)")
    lines, keys, notes = (
        read_list(listed),
        read_keys(keys_csv, manifest.issuer),
        read_notes(notes_csv, sealed.issuer),
    )
    places, marked = check_roll(manifest, lines), [line for line in lines if line.signature]
    if close:
        check_marks(sealed.election, close, places)
    elif marked:
        raise OSError("the list has marks, but this copy of the record has no closing")
    check_keys(manifest.origin, lines, keys, notes)
    return check_signatures(sealed.election, manifest.origin, marked, notes, sealed.run)


def read(path: str, limit: int, rule: str) -> bytes:
    with open(path, "rb") as file:
        data = file.read(limit + 1)
    check(len(data) <= limit, f"{rule} {path} (too large)")
    return data


def verify(record: str, listed: str, issuer: str, election: bytes = b"", run: Callable = map) -> list[str]:
    """What to tell the bureau of the files at these paths, unless they are refused."""
    files = [read(listed, 2**30, "ATT-7")]
    files += [read(os.path.join(issuer, name), 2**28, "ELG-3") for name in ("keys.csv", "notes.csv")]
    v = Verifier(Record(record), "sealed", election, run)
    v.record.read("seal.json", 1)  # a mistyped path is no verdict
    for step in (
        v.seal_and_files,
        v.manifest_rules,
        v.contest_rules,
        v.policy_rules,
        v.key,
        v.log,
        v.acts,
        v.known_files,
    ):
        step()
    close = v.close if "close" in v.place else None
    found = check_list(v, close, *files)
    marks = (
        f"{found.marks} signed marks, {found.replaced} by replacement letters, {found.by_proxy} by proxies"
    )
    return [
        f"Election {v.election.hex()}",
        *(f"Ask {voter} whether they voted: their letter or proxy was replaced" for voter in found.to_ask),
        f"VERIFIED: the issuer's keys, and {marks}"
        if close
        else "VERIFIED: the issuer's keys; check again after the closing",
    ]


def main() -> int:
    parser = argparse.ArgumentParser(
        description="Check the attendance list against the issuer's files, slowly."
    )
    parser.add_argument("record", metavar="RECORD", help="folder of the record, or its http(s) address")
    parser.add_argument("list", metavar="LIST", help="the attendance list, as CSV")
    parser.add_argument(
        "issuer", metavar="ISSUER", help="folder with keys.csv and notes.csv, from the issuer"
    )
    parser.add_argument("--election", metavar="HEX", help="election id that the record must have")
    options = parser.parse_args()
    election = "".join((options.election or "").split())
    if options.election is not None and not re.fullmatch("[0-9a-fA-F]{64}", election):
        parser.error("an election id has 64 hexadecimal digits")
    os.environ["PYTHONSAFEPATH"] = "1"  # or the workers would import from the working directory
    try:
        with ProcessPoolExecutor() as pool:
            status, lines = (
                0,
                verify(options.record, options.list, options.issuer, bytes.fromhex(election), pool.map),
            )
    except Refused as refusal:
        status, lines = 1, [f"NOT VERIFIED: {refusal}"]
    except (Exception, KeyboardInterrupt) as error:
        status, lines = (
            3,
            [f"COULD NOT BE CHECKED, which says nothing of the list: {type(error).__name__}: {error}"],
        )
    sys.stdout.reconfigure(errors="backslashreplace")
    for line in lines:
        print("".join(c if c.isprintable() else "?" for c in line[:1000]))
    return status


if __name__ == "__main__":
    sys.exit(main())
