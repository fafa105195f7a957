# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure the import of a personnel export of 25 columns from `.xlsx`, with eligibility rules, at two sizes.

python -m benchmarks.roll_import    # 10,000 and 100,000 people, then workbooks past the limits

Each import is a process of its own, limited to 1 GB. The exit status is 1 if ten times the people take more than twelve
times the processor time or the memory. The exports are made once, and kept in `build/benchmarks`.
"""

from __future__ import annotations

import argparse
import os
import random
import resource
import subprocess
import sys
import tempfile
import zipfile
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


def write_export(path: Path, people: int) -> None:
    dice, book = random.Random(people), Workbook(write_only=True)
    sheet = book.create_sheet()
    sheet.append([*HEADINGS, *(f"Champ {number}" for number in range(17))])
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
        sheet.append(
            [*person, *map(dice.choice, status), date(2000, 1, 1) + timedelta(number % 9000), *others]
        )
    book.save(path)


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
    people, found = parser.parse_args().people, {}
    KEPT.mkdir(parents=True, exist_ok=True)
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
