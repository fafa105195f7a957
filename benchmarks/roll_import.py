# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure the import of a personnel export of 25 columns from `.xlsx`, with eligibility rules, at two sizes.

python -m benchmarks.roll_import    # 10,000 and 100,000 people, then workbooks past the limits
python -m benchmarks.roll_import --against OTHER/src    # reading 94,000 lines of CSV, beside another version

Each import is a process of its own, limited to 1 GB. The exit status is 1 if ten times the people take more than twelve
times the processor time or the memory. The exports are made once, and kept in `build/benchmarks`.
"""

from __future__ import annotations

import argparse
import csv
import os
import random
import resource
import subprocess
import sys
import tempfile
import zipfile
from collections.abc import Iterator
from concurrent.futures import ProcessPoolExecutor
from datetime import date, timedelta
from functools import partial
from pathlib import Path

from openpyxl import Workbook

EVOTE = (sys.executable, "-m", "evote")
KEPT = Path(__file__).resolve().parent.parent / "build" / "benchmarks"
HEADINGS = (
    "N° matricule",
    "Nom d’usage",
    "Prénom",
    "E-mail professionnel",
    "Statut",
    "Position",
    "Discipline",
    "Entrée",
)


READING = """
import pathlib, sys, time
from evote.manifest import Contest, toy_draft
from evote.notices import collect_notices
from evote.office import TableReader, read_roll
draft = toy_draft(Contest.of_lists("Council", {"Blue": ["Ann"], "Green": ["Bob"]}, seats=1))
data = pathlib.Path(sys.argv[1]).read_bytes()
start = time.process_time()
with collect_notices():
    read_roll(TableReader(data, ignore_other_columns=True, encoding=sys.argv[2]), draft)
print(time.process_time() - start)
"""


def export_rows(people: int) -> Iterator[list[object]]:
    dice = random.Random(people)
    yield [*HEADINGS, *(f"Champ {number}" for number in range(17))]
    for number in range(1, people + 1):
        person = (number, f"Nom{number}", f"Prénom{number % 500}", f"{number}@example.org")
        status = (
            ("PH", "PU-PH", "PADHUE"),
            ("Activité",) * 18 + ("Détachement", "Retraite"),
            ("Médecine", "Biologie"),
        )
        others = (
            dice.randrange(10_000) if column % 2 else f"Valeur {dice.randrange(50)}" for column in range(17)
        )
        yield [*person, *map(dice.choice, status), date(2000, 1, 1) + timedelta(number % 9000), *others]


def write_export(path: Path, people: int) -> None:
    book = Workbook(write_only=True)
    sheet = book.create_sheet()
    for row in export_rows(people):
        sheet.append(row)
    book.save(path)


def compare(other: Path) -> int:
    """Read 94,000 lines with another version's source and with this one; fail above 1.2 times its processor time."""
    sources, ratios = (other, KEPT.parent.parent / "src"), []
    sys.stdout.write("| table | other, s | this, s | ratio |\n|---|--:|--:|--:|\n")
    for width, encoding in ((4, "utf-8"), (25, "utf-8"), (4, "cp1252")):
        with (export := KEPT / f"export-{width}-{encoding}.csv").open(
            "w", encoding=encoding, newline=""
        ) as file:
            # The discipline would be read as a section, which this election does not have.
            rows = (row[:width] for row in export_rows(94_000))
            csv.writer(file).writerows(
                [["Service" if cell == "Discipline" else cell for cell in next(rows)], *rows]
            )
        rounds = [[reading_time(source, export, encoding) for source in sources] for _ in range(3)]
        before, now = map(min, zip(*rounds, strict=True))
        ratios.append(now / before)
        sys.stdout.write(f"| {width} columns, {encoding} | {before:.2f} | {now:.2f} | {now / before:.2f} |\n")
    return int(max(ratios) > 1.2)


def reading_time(source: Path, export: Path, encoding: str) -> float:
    # A code page must be named, since it would be a guess. It is detected all the same.
    command = [sys.executable, "-c", READING, export, encoding.removeprefix("utf-8")]
    return float(subprocess.check_output(command, env=os.environ | {"PYTHONPATH": str(source)}))


def write_oversized(path: Path, export: Path, piece: bytes, megabytes: int) -> None:
    """Repeat a piece of XML in an export's first row; random bytes beside it keep the compression ratio plausible."""
    with zipfile.ZipFile(export) as source, zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED) as target:
        target.writestr("padding", random.Random(0).randbytes(3 << 20))
        for name in source.namelist():
            more = piece * (megabytes * 10**6 // len(piece)) if "worksheets/" in name else b""
            target.writestr(name, source.read(name).replace(b"</row>", more + b"</row>", 1))


def measure(folder: Path, file: Path, status: int) -> tuple[float, float]:
    """Import a file, which must end with this exit status; return the processor seconds and the peak megabytes."""
    limit = partial(resource.setrlimit, resource.RLIMIT_AS, (10**9, 10**9))
    command = [*EVOTE, "roll", "import", folder, file, "--rules", folder / "eligibility.csv"]
    command.append("--ignore-other-columns")
    with subprocess.Popen(
        command,
        stdout=subprocess.DEVNULL,
        stderr=subprocess.PIPE,
        preexec_fn=limit,  # noqa: PLW1509
    ) as process:
        said = process.stderr.read().decode()
        _, ended, usage = os.wait4(process.pid, 0)
    if os.waitstatus_to_exitcode(ended) != status or "Traceback" in said:
        raise SystemExit(said or f"{file} was imported.")
    return usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1000


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--people", type=int, default=10_000, help="the smaller size")
    parser.add_argument("--against", type=Path, help="the src folder of a version to compare with")
    arguments = parser.parse_args()
    KEPT.mkdir(parents=True, exist_ok=True)
    if arguments.against:
        return compare(arguments.against)
    people, found = arguments.people, {}
    # Files are written by another process, since a child inherits its parent's peak of memory.
    with tempfile.TemporaryDirectory() as scratch, ProcessPoolExecutor(1) as writer:
        subprocess.run(
            [*EVOTE, "new", folder := Path(scratch, "election")], check=True, stdout=subprocess.DEVNULL
        )
        for size in (people, 10 * people):
            if not (export := KEPT / f"export-{size}.xlsx").exists():
                writer.submit(write_export, export, size).result()
            found[f"{size:,} people"] = measure(folder, export, 0)
        ratios = found["ratio"] = tuple(large / small for small, large in zip(*found.values(), strict=True))
        for name, piece, megabytes in (
            ("300 MB", b" ", 300),
            ("50 million cells", b"<c/>", 200),
            ("18 million rows", b"</row><row>", 200),
        ):
            file = Path(scratch, "oversized.xlsx")
            writer.submit(write_oversized, file, KEPT / f"export-{people}.xlsx", piece, megabytes).result()
            found[f"refusing {name}"] = measure(folder, file, 1)
    sys.stdout.write("| | processor, s | memory, MB |\n|---|--:|--:|\n")
    sys.stdout.writelines(
        f"| {name} | {seconds:.1f} | {memory:.1f} |\n" for name, (seconds, memory) in found.items()
    )
    return int(max(ratios) > 12)


if __name__ == "__main__":
    raise SystemExit(main())
