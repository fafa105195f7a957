# SPDX-License-Identifier: GPL-3.0-or-later
"""Compiles Coq files outside the source tree, and refuses whatever is assumed rather than proved."""

from __future__ import annotations

import re
import shutil
import subprocess
from collections.abc import Mapping
from pathlib import Path

PROOFS = Path(__file__).parents[2] / "proofs"
DEFINITIONS = (PROOFS / "Definitions.v").read_text(encoding="utf-8")
_LIBRARY = ("-Q", ".", "Evote")
_UNPROVED = re.compile(
    r"\b(Admitted|Admit|admit|give_up|Abort|Axioms?|Conjectures?|Parameters?|Declare\s+(Instance|Module|ML)"
    r"|bypass_check|(Guard|Positivity|Universe)\s+Checking|Definitional\s+UIP)\b"
)
_STATEMENT = re.compile(r"\b(?:Theorem|Corollary|Lemma|Proposition|Property|Fact|Remark|Example)\s+([\w']+)")


class NotChecked(Exception):
    """A program is missing or has failed, or something is assumed."""


def run(folder: Path, program: str, *arguments: str, given: str = "") -> str:
    if not shutil.which(program):
        raise NotChecked(f"{program} is missing. Run ./scripts/test.sh --install-programs --tier proofs.")
    done = subprocess.run(
        [program, *arguments], cwd=folder, input=given, capture_output=True, text=True, check=False
    )
    if done.returncode:
        raise NotChecked(f"{' '.join((program, *arguments))} failed:\n{done.stderr}")
    return done.stdout


def coqc(folder: Path, name: str) -> str:
    # Outside a section, `Hypothesis` declares an axiom, of which Coq would only warn.
    return run(folder, "coqc", "-q", "-noglob", "-w", "+local-declaration", *_LIBRARY, name)


def sources() -> dict[str, str]:
    """Return the text of every Coq file, by its path in `proofs`."""
    return {
        str(path.relative_to(PROOFS)): path.read_text(encoding="utf-8")
        for path in sorted(PROOFS.rglob("*.v"))
    }


def _code(text: str) -> str:
    """Drop strings and comments. Comments nest, and neither begin nor end inside a string."""
    kept, depth = [], 0
    for part in re.split(r'("[^"]*"|\(\*|\*\))', text):
        if part == "(*":
            depth += 1
        elif part == "*)" and depth:
            depth -= 1
        elif not depth and not part.startswith('"'):
            kept.append(part)
    return " ".join(kept)


def check_proofs(folder: Path, files: Mapping[str, str]) -> list[str]:
    """Compile each file once in an empty folder; return the theorems of Theorems.v, if none rests on an assumption."""
    for name, text in files.items():
        if found := _UNPROVED.search(_code(text)):
            raise NotChecked(f"{name} uses {found[0]}.")
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text, encoding="utf-8")
    for name in run(folder, "coqdep", *_LIBRARY, "-sort", *files).split():
        coqc(folder, name)
    if not (theorems := _STATEMENT.findall(_code(files["Theorems.v"]))):
        raise NotChecked("Theorems.v states no theorem.")
    questions = "".join(f"Print Assumptions Evote.Theorems.{name}.\n" for name in theorems)
    (folder / "Assumptions.v").write_text(f"Require Evote.Theorems.\n{questions}", encoding="utf-8")
    answers = coqc(folder, "Assumptions.v")
    if answers.splitlines() != ["Closed under the global context"] * len(theorems):
        raise NotChecked(f"One of {', '.join(theorems)} rests on an assumption:\n{answers}")
    return theorems
