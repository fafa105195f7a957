# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a fuzz target, guided by coverage, or replay a file.

python tests/fuzz/run.py TARGET [SECONDS]     fuzz (60 seconds); what breaks it is written to a file here
python tests/fuzz/run.py TARGET FILE          give the target this file once
"""

from __future__ import annotations

import os
import sys
import tempfile
from pathlib import Path
from random import Random

HERE = Path(__file__).parent
ARITHMETIC = [
    f"evote._core.crypto.{name}"
    for name in (
        "fixed_base_exponentiation",
        "multi_exponentiation",
        "safe_prime_generation",
        "modular_multiplication",
    )
]
"""Long loops without decisions about input: to watch them tells nothing and takes most of the time."""
sys.path[:0] = [str(HERE.parent), str(HERE.parents[1] / "src")]


def fuzz(name: str, seconds: int) -> None:
    """Run a target under atheris; ends the process, with another exit status than 0 if something broke it."""
    import atheris  # the extra `fuzz`

    with atheris.instrument_imports(include=["evote"], exclude=ARITHMETIC):
        from fuzz.targets import TARGETS, refused

    from fuzz.mutators import change

    target = TARGETS[name]
    seeds = list(target.seeds())
    corpus = Path(tempfile.mkdtemp(dir=os.environ["TMPDIR"]))
    for number, seed in enumerate(seeds):
        (corpus / f"seed-{number}").write_bytes(seed)

    def mutate(data: bytes, most: int, seed: int) -> bytes:
        source = Random(seed)
        return change(data, seeds, source)[:most] if source.random() < 0.5 else atheris.Mutate(data, most)

    longest = 2 * max(map(len, seeds)) + 1000
    options = [
        f"-max_total_time={seconds}",
        f"-max_len={longest}",
        f"-artifact_prefix={name}-",
        "-timeout=20",
    ]
    atheris.Setup(
        [name, *options, "-print_final_stats=1", str(corpus)],
        lambda data: refused(target, data) and None,
        custom_mutator=mutate,
    )
    atheris.Fuzz()


def main(name: str, what: str = "60") -> None:
    """Fuzz or replay."""
    with tempfile.TemporaryDirectory(prefix="evote-fuzz-") as folder:
        os.environ |= {"TMPDIR": folder, "EVOTE_STATE_HOME": folder}
        tempfile.tempdir = folder
        if what.isdigit():
            child = os.fork()
            if not child:
                fuzz(name, int(what))
            raise SystemExit(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]))
        from fuzz.targets import TARGETS, refused

        print("refused" if refused(TARGETS[name], Path(what).read_bytes()) else "accepted")


if __name__ == "__main__":
    main(*sys.argv[1:])
