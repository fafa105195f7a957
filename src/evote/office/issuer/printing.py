# SPDX-License-Identifier: GPL-3.0-or-later
"""The files for the printer, which alone hold voting codes in clear: a table and PDF files for each batch.

Spec: ELG-3
"""

from __future__ import annotations

import csv
import io
import json
from collections.abc import Callable, Mapping
from hashlib import sha256
from importlib.resources import files
from pathlib import Path
from secrets import SystemRandom
from tempfile import TemporaryDirectory
from typing import Final

from evote._core.encoding.csv_writing import write_table
from evote.errors import StateError
from evote.notices import notice
from evote.office.documents.missing_font_check import missing_fonts
from evote.office.issuer.letter_text import LetterText, wording
from evote.office.issuer.state import Batch, Recipient
from evote.office.issuer.threads import Progress, run_jobs
from evote.phrases import printable
from evote.storage.credentials.files import MAX_FILE_BYTES
from evote.storage.files import holds, is_file, make_folder, read_bounded, remove_file, storing, write_durably

PRINT: Final = "print"
_DIGEST: Final = ".digest"
_LETTERS_PER_PART: Final = 200
_LETTERS_PER_AUDIT: Final = 50


def table_path(folder: Path, batch: Batch) -> Path:
    """Return the place of a batch's `letters.csv` in an issuer's folder."""
    return folder / PRINT / f"batch-{batch.number}" / "letters.csv"


def letters_table(codes: Mapping[str, str], recipients: Mapping[str, Recipient]) -> bytes:
    """Return a new `letters.csv`, which is also the only trace of who was drawn to audit."""
    random = SystemRandom()
    # Rounded at random, so that a letter has the same chance in a batch of any size.
    count = (len(codes) + random.randrange(_LETTERS_PER_AUDIT)) // _LETTERS_PER_AUDIT
    drawn = set(random.sample(list(codes), count))
    rows = (
        (voter, recipients[voter].name, code, recipients[voter].address, voter in drawn)
        for voter, code in codes.items()
    )
    return write_table([("voter_id", "name", "code", "address", "audit"), *rows], mark=True)


def typesetter() -> Callable[[Mapping[str, str], object], bytes]:
    """Return the function that turns a wording and letters into PDF, or raise `StateError` without typst."""
    try:
        import typst
    except ImportError:
        raise StateError(
            "PDF and images need typst, which is not installed; to install it: pip install typst",
            check="DOC-3",
        ) from None
    layout = (files("evote.office.issuer") / "letters.typ").read_bytes()

    def typeset(shared: Mapping[str, str], letters: object) -> bytes:
        # The shared text is set once, since typst would cache almost a megabyte of it per page. It reads a PDF only
        # from a file; nothing personal is written there.
        with TemporaryDirectory() as folder:
            (source := Path(folder, "letters.typ")).write_bytes(layout)
            blank, filled = ({"data": json.dumps({**shared, "letters": pages})} for pages in ([], letters))
            source.with_name("form.pdf").write_bytes(
                typst.compile(str(source), root=folder, sys_inputs=blank)
            )
            return typst.compile(str(source), root=folder, sys_inputs=filled)

    return typeset


def write_pdf(
    table: Path,
    batch: Batch,
    recipients: Mapping[str, Recipient],
    text: LetterText,
    progress: Progress | None,
) -> list[Path]:
    """Write the PDF files that are missing beside a batch's table, or all if their wording has changed."""
    typeset, letters = typesetter(), _read_letters(table, batch, recipients)
    shared = wording(text, batch.made, is_replacement=batch.is_replacement)
    warnings = missing_fonts([shared, [letter["recipient"] for letter in letters]])
    if warnings:  # they quote addresses, and so are not shown
        notice(
            "Some characters are printed as boxes, because this machine has no font for them. Install the Noto "
            "fonts, and run this command again."
        )
    parts = {
        table.with_name(f"letters-{number:04}.pdf"): letters[start : start + _LETTERS_PER_PART]
        for number, start in enumerate(range(0, len(letters), _LETTERS_PER_PART), 1)
    }
    stamp, digest = (
        table.with_name(".printed"),
        sha256(json.dumps([shared, letters, len(warnings)]).encode()).digest(),
    )
    if not holds(stamp, digest):
        for path in parts:
            remove_file(path)
        write_durably(stamp, digest, mode=0o600)

    def write(path: Path) -> int:
        write_durably(path, typeset(shared, parts[path]), mode=0o600)
        return len(parts[path])

    left = [path for path in parts if not is_file(path)]
    run_jobs(write, left, progress, len(letters) - sum(len(parts[path]) for path in left), len(letters))
    return list(parts)


def _read_letters(table: Path, batch: Batch, recipients: Mapping[str, Recipient]) -> list[dict[str, object]]:
    data = read_bounded(table, MAX_FILE_BYTES)
    if not holds(table.with_name(_DIGEST), sha256(data).digest()):
        raise StateError(
            "{path} was changed, so its letters are not printed; restore it, or move it away.",
            path=printable(table),
            check="ELG-3",
        )
    rows = csv.DictReader(io.StringIO(data.decode("utf-8-sig"), newline=""))
    # The voter's id is left out, since a site may ask for it as the fact that is not in the letter.
    return [
        {
            "recipient": [recipients[voter].name, *recipients[voter].address.splitlines()],
            "code": row["code"],
            "audit": row["audit"] == "yes",
            "number": f"{batch.number}-{number}",
        }
        for number, (voter, row) in enumerate(zip(batch.voters, rows, strict=True), 1)
    ]


def write_letters_table(path: Path, data: bytes) -> None:
    """Write a batch's table, with its hash beside it.

    The hash is destroyed with the table, since it would let a lone voting code be guessed without PBKDF2.
    """
    with storing(path):
        for folder in (path.parent.parent, path.parent):
            make_folder(folder, mode=0o700)
    write_durably(path.with_name(_DIGEST), sha256(data).digest(), mode=0o600)
    write_durably(path, data, mode=0o600)
