# SPDX-License-Identifier: GPL-3.0-or-later
"""Plant the faults of planted.toml one at a time, and tell which the default tier finds.

Arguments choose some by number.
First run `./scripts/test.sh --coverage --cov-context=test`: only the tests that reach a fault's file are tried.
The sources are edited in place, and restored after each fault.
"""

from __future__ import annotations

import os
import re
import subprocess
import sys
import tempfile
import tomllib
from pathlib import Path

from coverage import CoverageData

ROOT = Path(__file__).parents[2]
FAULTS = Path(__file__).with_suffix(".toml")


def tests_reaching(data: CoverageData, file: Path, old: str) -> list[str]:
    """Return the tests that run the lines to be changed, then those that run other lines of the file.

    A decorator or a constant runs only in the test that happens to import its module.
    """
    text = file.read_text(encoding="utf-8")
    first = text[: text.index(old)].count("\n") + 1
    contexts = data.contexts_by_lineno(str(file))
    ordered: list[str] = []
    for lines in (range(first, first + old.count("\n") + 1), contexts):
        tests = {one.rpartition("|")[0] for line in lines for one in contexts.get(line, ()) if one}
        ordered += sorted(tests.difference(ordered), key=lambda test: (file.parent.name not in test, test))
    return ordered


def first_failure(tests: list[str]) -> str:
    """Run tests until one fails, and return its id; raise if pytest itself fails."""
    with tempfile.NamedTemporaryFile("w") as listing:
        print(*tests, sep="\n", file=listing, flush=True)
        command = [sys.executable, "-m", "pytest", "-qx", "--tb=no", "-rfE", f"@{listing.name}"]
        settings = os.environ | {"PYTHONDONTWRITEBYTECODE": "1"}  # bytecode of a fault could outlive it
        done = subprocess.run(command, cwd=ROOT, env=settings, capture_output=True, text=True, check=False)
    if done.returncode == 0:
        return ""
    if found := re.search(r"(?m)^(?:FAILED|ERROR) (\S+::.+?)(?: - .*)?$", done.stdout):
        return found[1]
    raise SystemExit(done.stdout + done.stderr)


def find(data: CoverageData, fault: dict[str, str]) -> str:
    """Return the test that finds a fault, or nothing."""
    file = ROOT / fault["file"]
    text = file.read_text(encoding="utf-8")
    if text.count(fault["old"]) != 1:
        raise SystemExit(f"{fault['file']} has changed; update {FAULTS.name}.")
    if not (tests := tests_reaching(data, file, fault["old"])):
        return ""
    try:
        file.write_text(text.replace(fault["old"], fault["new"]), encoding="utf-8")
        failed = first_failure(tests)
    finally:
        file.write_text(text, encoding="utf-8")
    if failed and first_failure([failed]):
        raise SystemExit(f"{failed} fails without the fault too.")
    return failed


def main(numbers: list[str]) -> int:
    """Print a line for each fault; return 1 if one is missed."""
    faults = tomllib.loads(FAULTS.read_text(encoding="utf-8"))["fault"]
    (data := CoverageData(str(ROOT / ".coverage"))).read()
    if not any(data.measured_contexts()):
        raise SystemExit(__doc__)
    missed, chosen = 0, [*map(int, numbers)] or range(1, len(faults) + 1)
    for number in chosen:
        fault = faults[number - 1]
        test = find(data, fault)
        missed += not test
        print(number, fault["file"], f"found by {test}" if test else f"MISSED: {fault['effect']}", flush=True)
    print(f"{len(chosen) - missed} of {len(chosen)} found.")
    return int(missed > 0)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
