# SPDX-License-Identifier: GPL-3.0-or-later
"""The self-test's cases with a valid record, in which only the bureau or a voter can see the lie."""

from __future__ import annotations

import dataclasses
import json
from collections.abc import Callable, Mapping
from dataclasses import replace
from functools import partial
from pathlib import Path

from evote._core.crypto.signed_notes import NoteSigner
from evote._core.record.ballot import Slot
from evote._core.record.ballot_reference import sign_reference
from evote.ballot import Choice, prepare_ballot
from evote.ballot.audit_codes import BallotOpening
from evote.cli.verify.selftest_evidence import EVIDENCE, EVIDENCE_SENTENCES
from evote.cli.verify.selftest_specimens import INDEX, Specimen
from records.honest import ISSUER, Election, WithLetters, letters, nobody
from support.folders import copy_folder
from support.signed_roll import Line, key_of, keys_csv, list_csv, note, notes_csv
from support.simulator import CLOSES, ORIGIN

Files = dict[str, str]
Case = Callable[[Path], tuple[Election, Files]]
FORGED_MARK = "With credentials, the server forges or reuses a signature"
FORGED_AUDIT = "The voting page encrypts another choice"
FORGED_KEY = "With credentials, the server seals its own key"
FOLDER_IN_ARCHIVE = EVIDENCE


def listed(
    forge: Callable[[WithLetters, Line], Line] | None, folder: Path, *, hidden: bool = False, **sealed: object
) -> tuple[WithLetters, Files]:
    """Return an election and the bureau's files; with `forge`, the server votes for Eve in the contest that she skipped."""
    world = letters(folder, **sealed)
    honest = world.lines
    if forge:
        world.cast(forge(world, world.line("eve", "one")), "b")
    world.finish()
    made = note(ISSUER, ORIGIN, "bea", 2, "bea 2"), note(ISSUER, ORIGIN, "cyd", 2, "ada", holder="ada")
    return world, {
        "list.csv": list_csv(honest if hidden else world.lines),
        "keys.csv": keys_csv(ISSUER, honest),
        "notes.csv": notes_csv(*made),
    }


def by_the_server(world: WithLetters, line: Line, number: int = 1) -> Line:
    return line.signed(world.election.id, "server", number)


def copied(voter: str, contest: str) -> Callable[[WithLetters, Line], Line]:
    return lambda world, line: replace(line, signature=world.line(voter, contest).signature)


def scanned(shown: str, folder: Path) -> tuple[Election, Files]:
    """Return an election, and those codes of an audited and a cast ballot that `shown` names."""
    world = nobody(folder)
    election, slot = world.election, Slot("one", "all", "one-all", 1)
    audited, cast = (prepare_ballot(election, slot, Choice("a")) for _ in range(2))
    opening, sent = audited.audit(), cast.release()
    world.publish([sent.to_bytes()])
    world.finish()
    codes = {
        "first": audited.commitment,
        "second": cast.commitment,
        "opening": opening,
        "false-opening": replace(BallotOpening.from_text(election, opening), choice=Choice("b")).to_text(
            election
        ),
        "reference": str(sign_reference(election, world.reference_signer, "one", sent.leaf_hash, CLOSES)),
    }
    return world, {"scans.txt": "".join(f"{codes[name]}\n" for name in shown.split())}


CASES: Mapping[str, tuple[str, str, Case]] = {
    "signed-list": ("", "", partial(listed, None)),
    "unsigned-mark": (FORGED_MARK, "ELG-11", partial(listed, by_the_server)),
    "other-voters-mark": (FORGED_MARK, "ELG-11", partial(listed, copied("ada", "one"))),
    "other-elections-mark": (FORGED_MARK, "ELG-11", partial(listed, lambda _, line: line.signed(b"e" * 32))),
    "other-contests-mark": (FORGED_MARK, "ELG-11", partial(listed, copied("eve", "two"))),
    "hidden-mark": (FORGED_MARK, "ATT-9", partial(listed, by_the_server, hidden=True)),
    "invented-letter": (FORGED_KEY, "ELG-11", partial(listed, partial(by_the_server, number=2))),
    "exchanged-key": (FORGED_KEY, "ELG-5", partial(listed, by_the_server, keys={"eve": "server"})),
    "exchanged-issuer": (FORGED_KEY, "ELG-5", partial(listed, None, issuer=NoteSigner(ISSUER.name, key_of("server")).note_key.to_text())),
    "audited": ("", "", partial(scanned, "first opening second reference")),
    "replayed-audit": (FORGED_AUDIT, "CHK-5", partial(scanned, "first opening first opening")),
    "other-choice": (FORGED_AUDIT, "CHK-6", partial(scanned, "first false-opening")),
    "other-ballot-sent": (FORGED_AUDIT, "CHK-7", partial(scanned, "first reference")),
}  # fmt: skip
"""Name -> the beginning of its row in tests/adversarial/README.md, the check that must refuse it, and how it is made."""


def write_evidence(out: Path, work: Path) -> None:
    """Write the cases that `out` lacks, and their index."""
    index = []
    for name, (attack, check, make) in CASES.items():
        if not (out / name).exists():
            world, files = make(work / name)
            copy_folder(world.record.path, out / name / "record")
            for file, text in files.items():
                (out / name / file).write_bytes(text.encode())
        index.append(
            Specimen(name, not check, str(EVIDENCE_SENTENCES[name]), attack, check.split(), "end", "", {})
        )
    (out / INDEX).write_text(json.dumps([dataclasses.asdict(one) for one in index], indent=1))
