# SPDX-License-Identifier: GPL-3.0-or-later
"""Leaves out every check and every hashed item of the verifier, one at a time, and shows that a test turns red.

    python scripts/mutation/mutants.py                     # all; some minutes
    python scripts/mutation/mutants.py --write             # and update the counts in tests/README.md
    python scripts/mutation/mutants.py --hashed            # transcripts alone, against the vectors; a minute
    python scripts/mutation/mutants.py --only open_note tests/unit/core/crypto   # some mutants, against some tests

Exit status 0 only if the survivors are those in survivors.toml. Every test runs once to learn which mutants make a
difference to it; then every mutant is tried in a process of its own, by these tests alone. Needs a system that forks.
"""

from __future__ import annotations

import argparse
import builtins
import gc
import os
import pickle
import pkgutil
import signal
import sys
import time
import tomllib
from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from importlib import import_module
from itertools import zip_longest
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import pytest
from _pytest.runner import runtestprotocol
from hypothesis import settings
from leaving_out import Finder, Mutant, Question

ROOT = Path(__file__).parents[2]
PAGE = ROOT / "tests" / "README.md"
SURVIVORS = Path(__file__).with_name("survivors.toml")
PACKAGES = (
    "verify", "_core.protocol", "_core.proofs", "_core.record", "_core.manifest", "storage.election",
    "_core.crypto", "_core.seats", "_core.encoding",
)  # fmt: skip
SERVICES = (
    "verify/test_engine", "storage/election/test_monitor", "storage/election/test_witness_server",
    "storage/election/test_writer",
)  # fmt: skip
"""Tests of whole services: slow, and none says much of a single check."""
REAL_KEYS = ("test_real_example_refuses", "test_core_tutorial_code")
"""Parts of the names of tests that make a key of real size: they could run out of time, which counts as red."""
TIERS = ("default", "e2e", "resilience")
"""Those that the workflow runs at every push, without the proofs."""
UNTOUCHED = (
    "storage.election.ballot_bundle_reader",
    "storage.election.operations_journal",
    "storage.election.acts_awaiting_signatures",
    "storage.election.packed_record",
    "storage.election.trustee_inbox",
    "_core.protocol.manifest_and_seal_building",
    "_core.protocol.casting_rules",
    *(f"_core.protocol.record_building.{name}" for name in ("acts", "count", "log")),
    "_core.protocol.slot_key",
    "_core.record.ballot_bundles",
    "_core.record.remarks",
    "verify.claims.proposed_acts",
    "verify.claims.remaining_key_shares_check",
    "verify.worked_equation_examples",
    "verify.local_workers",
    "verify.parallel.cache",
    "verify.parallel.engine",
)
"""Modules that are not mutated: they build or move files, explain, cache or distribute work."""
TESTS = (
    "tests/vectors/test_vectors.py",
    "tests/records/test_selftest_archive.py",
    *(f"tests/unit/{package.lstrip('_').replace('.', '/')}" for package in PACKAGES),
    "tests/unit/test_five_parts.py",
    "tests/unit/test_forged_setup.py",
    "tests/unit/test_real_election.py",
    "tests/unit/keys/test_ceremony.py",
    "tests/unit/tally",
    "tests/unit/office/box/test_device_roll_check.py",
    "tests/unit/office/test_election_from_bytes.py",
    "tests/unit/office/test_list_rules.py",
    "tests/records/test_format_version_3.py",
    "tests/records/test_witnessed_confirmations.py",
    "tests/records/test_totals.py",
    "tests/dkg/test_sealing.py",
    *(
        f"tests/adversarial/test_{attack}.py"
        for attack in (
            "a05_weak_fiat_shamir", "a06_other_keys", "a07_misplaced_shares", "a10_dropped_ballot", "a11_disputes",
            "a11_forged_complaints", "a20_share_indices", "a30_batch_verification", "a32_non_canonical_encodings",
            "a39_witnesses", "a40_unusable_keys", "a41_malicious_modulus", "a49_amendments", "a49_late_acts",
            "a53_reference_key", "a58_disallowed_answers", "a59_two_logs", "forged_drawings",
        )
    ),
)  # fmt: skip
EXACT = (
    "tests/vectors/test_vectors.py",
    "tests/records/test_selftest_archive.py",
    "tests/unit/core/manifest/test_announcements.py",
    "tests/unit/core/record/test_archive_digests.py",
)
"""Prover and verifier hash the same list: that an item is gone from it shows only where bytes were written down."""
NO_TRANSCRIPTS = (
    "storage.election.ballot_lookup",
    "storage.election.spare_folder",
    "storage.election.verified_log_cache",
    "_core.protocol.ballot_verification.BallotAuditor.add",  # not its module: `square_digest` is specified
    "_core.protocol.sum_verification",
    "verify.event_chain_check",
    "verify.file_inventory",
)
"""Modules and functions that hash only whole files, or for a digest that never leaves the process: any test counts."""
SECONDS = 20
"""Processor time for a test of a mutant, which may never end; and for all its tests."""
FEW = 5
"""Tests that are tried of those to which a left out call seems to make no difference."""


def apart(work: Callable[[], Any], seconds: int = 600) -> Any:
    """Return what a function returns in a process of its own; None if it does not end in time.

    Raises:
        RuntimeError: The process ended otherwise.
    """
    reading, writing = os.pipe()
    child = os.fork()
    if not child:
        signal.setitimer(signal.ITIMER_PROF, seconds)
        status = 1
        try:
            os.close(reading)
            with os.fdopen(writing, "wb") as pipe:
                pickle.dump(work(), pipe)
            status = 0
        finally:
            os._exit(status)
    os.close(writing)
    with os.fdopen(reading, "rb") as pipe:
        answer = pipe.read()
    status = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
    if status not in {0, -signal.SIGPROF}:
        raise RuntimeError(f"A child ended with status {status}.")
    return None if status else pickle.loads(answer)  # noqa: S301 - of our own child


def first_red(tests: Sequence[pytest.Item], goes_on: Callable[[], bool]) -> str:
    """Run tests up to the first that turns red; return its name, or "".

    Args:
        tests: In this order.
        goes_on: Called after each that did not; tells whether to run the next.
    """
    for test, following in zip_longest(tests, tests[1:]):
        if any(report.failed for report in runtestprotocol(test, log=False, nextitem=following)):
            return test.nodeid
        if not goes_on():
            break
    return ""


def is_transcript(mutant: Mutant) -> bool:
    """Tell whether it is an item that prover and verifier hash."""
    return mutant.kind == "item" and not mutant.name.startswith(NO_TRANSCRIPTS)


class Hunt:
    """A plugin of pytest that runs the tests it has collected for every mutant to which they could be sensitive.

    Attributes:
        killers: Mutant -> the test that turned red; "" if none did.
        red: Files of tests that fail without any mutant, and so are not used.
    """

    def __init__(
        self, mutants: Sequence[Mutant], chosen: Callable[[Mutant], bool], question: Question
    ) -> None:
        self.mutants, self.chosen, self.question = mutants, chosen, question
        self.killers: dict[Mutant, str] = {}
        self.red: list[Path] = []

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtestloop(self, session: pytest.Session) -> bool:
        """Watch every test once; then try every mutant."""
        if session.testsfailed:
            raise session.Interrupted("Not all tests could be collected.")
        for module in {item.module for item in session.items}:
            getattr(module, "unpacked", bool)()  # once, for all children
        gc.collect()
        gc.freeze()
        files: defaultdict[Path, list[pytest.Item]] = defaultdict(list)
        for item in session.items:
            files[item.path].append(item)
        sensitive: defaultdict[int, list[tuple[float, pytest.Item]]] = defaultdict(list)
        others: defaultdict[int, list[tuple[float, pytest.Item]]] = defaultdict(list)
        for path, items in files.items():
            seen = apart(lambda items=items: self.watched(items))
            if not seen:
                self.red.append(path)
                print(f"red without any mutant: {path}", flush=True)
                continue
            for item, (seconds, reached, passed) in zip(items, seen, strict=True):
                for number in reached | passed:
                    (sensitive if number in reached else others)[number].append((seconds, item))
        exact = {ROOT / name for name in EXACT}
        for number, mutant in enumerate(self.mutants):
            if self.chosen(mutant):
                found = _quickest(sensitive[number]) + _quickest(others[number])[:FEW]
                if is_transcript(mutant):
                    found = [test for test in found if test.path in exact]
                    found.sort(key=lambda test: "reject" in test.name)  # a mutant may still reject those
                self.killers[mutant] = self.killer(number, found)
                print("." if self.killers[mutant] else f"\n{mutant.name}\n", end="", flush=True)
        return True

    def watched(self, tests: Sequence[pytest.Item]) -> list[tuple[float, set[int], set[int]]]:
        """Return of each test how long it takes and which mutants it notices or passes by; nothing if one is red."""
        seen: list[tuple[float, set[int], set[int]]] = []
        start = time.process_time()

        def goes_on() -> bool:
            nonlocal start
            seen.append((time.process_time() - start, self.question.reached, self.question.passed))
            self.question.reached, self.question.passed = set(), set()
            start = time.process_time()
            return True

        self.question.watching = True
        return [] if first_red(tests, goes_on) else seen

    def killer(self, number: int, tests: Sequence[pytest.Item]) -> str:
        """Return the first test that a mutant turns red, or "" if none does."""

        def goes_on() -> bool:
            signal.setitimer(signal.ITIMER_PROF, SECONDS)
            return time.process_time() < SECONDS

        def work() -> str:
            self.question.living = number
            return first_red(tests, goes_on)

        try:
            answer = apart(work, SECONDS)
        except RuntimeError:
            return "it ends the process"
        return "it does not end" if answer is None else answer


def _quickest(tests: Sequence[tuple[float, pytest.Item]]) -> list[pytest.Item]:
    return [test for _, test in sorted(tests, key=lambda one: one[0])]


def hunt(chosen: Callable[[Mutant], bool], tests: Sequence[str]) -> Hunt:
    """Try every chosen mutant against these files and folders of tests."""
    settings.register_profile("mutants", derandomize=True)  # the same verdicts every time
    settings.load_profile("mutants")
    question, finder = Question(), Finder(PACKAGES, UNTOUCHED)
    builtins.__mutant__ = question  # type: ignore[attr-defined]
    sys.meta_path.insert(0, finder)
    for package in ("evote.verify", "evote._core.protocol"):
        for module in pkgutil.walk_packages(import_module(package).__path__, f"{package}."):
            import_module(module.name)
    sys.meta_path.remove(finder)  # what the verifier does not use is not changed
    plugin = Hunt(finder.mutants, chosen, question)
    options = ["-q", "-p", "no:cacheprovider", "--assert=plain", "--tb=native", "--rootdir", str(ROOT)]
    options += ["--timeout=0"]  # a mutant has a limit of its own, in processor time
    options += [f"--tier={tier}" for tier in TIERS]
    options += [f"--ignore={ROOT}/tests/unit/{name}.py" for name in SERVICES]
    options += ["-k", f"not ({' or '.join(REAL_KEYS)})"]
    os.environ["PYTEST_DISABLE_PLUGIN_AUTOLOAD"] = "1"
    with TemporaryDirectory(prefix="evote-mutants-") as folder:
        options.append(f"--basetemp={folder}/tests")
        status = pytest.main([*options, *(str(ROOT / one) for one in tests)], plugins=[plugin])
    if status not in {pytest.ExitCode.OK, pytest.ExitCode.NO_TESTS_COLLECTED}:
        raise SystemExit(status)
    return plugin


def explained() -> dict[str, str]:
    """Return the accepted survivors: name -> why no test needs to notice."""
    groups = tomllib.loads(SURVIVORS.read_text(encoding="utf-8"))["survivors"]
    return {name: group["reason"] for group in groups for name in group["mutants"]}


def with_counts(page: str, killers: Mapping[Mutant, str]) -> str:
    """Return the page of measurements with new numbers by package."""
    lines = ["| Package | Mutants | Killed | Survived |", "|---|--:|--:|--:|"]
    for package in (*PACKAGES, ""):
        answers = [killer for one, killer in killers.items() if one.name.startswith(package)]
        killed = sum(map(bool, answers))
        lines.append(f"| {package or 'All'} | {len(answers)} | {killed} | {len(answers) - killed} |")
    start, end = "<!-- measured: mutants -->", "<!-- end -->"
    before, rest = page.split(start)
    return "\n".join([before + start, *lines, rest[rest.index(end) :]])


def main() -> None:
    """Do what the command line says."""
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("tests", nargs="*", help="files and folders of tests, instead of the usual ones")
    parser.add_argument("--hashed", action="store_true", help="only hashed items; quick")
    parser.add_argument(
        "--only",
        action="append",
        metavar="TEXT",
        help="only mutants with this in their name; may be repeated",
    )
    parser.add_argument(
        "--killers", type=Path, help="write every mutant with the test that turned red to this file"
    )
    parser.add_argument("--write", action="store_true", help="bring the page up to date")
    options = parser.parse_args()
    if options.write and (options.hashed or options.only or options.tests):
        parser.error("--write needs the whole run")

    def chosen(mutant: Mutant) -> bool:
        is_named = not options.only or any(text in mutant.name for text in options.only)
        return is_named and (not options.hashed or is_transcript(mutant))

    done = hunt(chosen, options.tests or ((EXACT[0], *EXACT[2:]) if options.hashed else TESTS))
    killers, reasons = done.killers, explained()
    if options.killers:
        lines = (f"{one.name}\t{killer}\n" for one, killer in killers.items())
        options.killers.write_text("".join(lines), encoding="utf-8")
    if options.write:
        PAGE.write_text(with_counts(PAGE.read_text(encoding="utf-8"), killers), encoding="utf-8")
    survivors = {one.name for one, killer in killers.items() if not killer}
    known = {one.name for one in killers} & reasons.keys()
    print(f"\n{len(killers)} mutants, {len(survivors)} survive")
    for name in sorted(survivors - known):
        print(f"survives without an explanation: {name}")
    for name in sorted(known - survivors):
        print(f"explained, but killed: {name}")
    raise SystemExit(survivors != known or bool(done.red) or not killers)


if __name__ == "__main__":
    main()
