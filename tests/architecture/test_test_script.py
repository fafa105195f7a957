# SPDX-License-Identifier: GPL-3.0-or-later
"""What `scripts/test.sh` and `.ci/run` start. They run among stand-ins that record their arguments."""

from __future__ import annotations

import re
import shutil
import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
pytestmark = [pytest.mark.e2e, pytest.mark.merge]
STAND_IN = """#!/bin/sh
echo {name} "$@" >>"$VENV/calls"
case "{name} $*" in $FAILING) exit 1 ;; esac
"""


@pytest.fixture
def run(tmp_path):
    for folder in ("scripts", ".ci"):
        shutil.copytree(ROOT / folder, tmp_path / folder)
    (tmp_path / "tests").mkdir()
    (tmp_path / "tests/test_marked.py").write_text("pytestmark = pytest.mark.merge")
    (tmp_path / "tests/test_other.py").write_text("pytestmark = pytest.mark.e2e")
    programs = tmp_path / "scripts/parts/programs.sh"
    programs.write_text(
        programs.read_text()
        + 'install_programs() { echo "apt-get for $1" >>"$VENV/calls"; }\nmissing_packages() { :; }\ninstall_patroni() { :; }\n'
    )
    (tmp_path / "bin").mkdir()
    for name in ("python", "pip", "ruff", "mypy", "lint-imports", "coverage"):
        (tmp_path / "bin" / name).write_text(STAND_IN.format(name=name))
        (tmp_path / "bin" / name).chmod(0o755)

    def run_script(command, failing=""):
        """`failing` is a shell pattern of the calls that fail. The script must fail if there is one."""
        settings = {"PATH": "/usr/bin:/bin", "VENV": tmp_path, "TMPDIR": tmp_path, "FAILING": failing}
        done = subprocess.run(
            command.split(), cwd=tmp_path, env=settings, stdout=subprocess.PIPE, text=True, check=False
        )
        assert done.returncode == bool(failing), done.stdout
        return (tmp_path / "calls").read_text(), done.stdout

    return run_script


def test_quick_run_installs_no_program_and_ends_with_what_it_left_out(run):
    calls, said = run("./scripts/test.sh")
    assert "ruff check" in calls
    assert not re.search("apt-get|mypy|--complete", calls)
    paths = re.findall(r" (tests/\S+)", calls)
    assert {"tests/adversarial", "tests/vectors"} <= set(paths)
    assert all((ROOT / path).exists() for path in paths)
    assert re.match(r"Not run: .*--full", said.splitlines()[-1])


@pytest.mark.parametrize(
    ("options", "has_checks", "is_complete"),
    [
        ("--full", True, True),
        ("--coverage", True, True),
        ("--run-slow", True, True),
        ("tests/cli", True, False),
        ("--tier default", False, False),
    ],
)
def test_other_options_select_from_the_whole_tier_and_install_nothing(run, options, has_checks, is_complete):
    calls, _ = run(f"./scripts/test.sh {options}")
    assert not re.search("apt-get|tests/adversarial", calls)
    assert ("mypy" in calls, "lint-imports" in calls, "--complete" in calls) == (
        has_checks,
        has_checks,
        is_complete,
    )


def test_merge_and_slower_together_run_the_slower_tiers_once(run):
    run("./scripts/test.sh --merge")
    calls, _ = run("./scripts/test.sh --slower")
    merge, slower = re.findall(r"-m pytest .*", calls)
    assert merge.endswith(" --tier=e2e --tier=resilience -m merge -o testpaths=tests/test_marked.py")
    assert slower.endswith(" --tier=proofs --tier=e2e --tier=resilience -m proofs or not merge")


@pytest.mark.parametrize(
    "options", ["--full --merge", "--slower --rest", "--merge --slower", "--merge --tier=e2e"]
)
@pytest.mark.usefixtures("run")
def test_merge_and_slower_refuse_an_option_that_they_would_ignore(options, tmp_path):
    command = [tmp_path / "scripts/test.sh", *options.split()]
    settings = {"PATH": "/usr/bin:/bin", "VENV": tmp_path}
    done = subprocess.run(command, env=settings, capture_output=True, text=True, check=False)
    assert (done.returncode, done.stdout, done.stderr.count("\n")) == (2, "", 1)


def test_ci_runs_each_of_its_tests_once_and_checks_completeness(run):
    calls, _ = run(".ci/run")
    quick, rest, merge = re.findall(r"-m pytest .*", calls)
    assert re.findall(r" (tests/\S+)", quick) == re.findall(r"--ignore=(\S+)", rest)
    assert re.search(r"--used=\S+", quick)[0] in rest.split()
    assert "--complete" in rest
    assert re.findall(r"--(?:tier|ignore|used)=(\S+)", merge) == ["e2e", "resilience"]
    assert " -m merge " in merge
    assert "mypy" in calls
    assert calls.count("scripts/site/build.py") == 1
    assert calls.index(quick) < calls.index("apt-get")
    assert all("--maxfail" in one for one in (quick, rest, merge))


@pytest.mark.parametrize(
    ("failing", "step"),
    [
        ("ruff check*", "ruff check"),
        ("ruff format*", "ruff format"),
        ("lint-imports*", "import rules"),
        ("mypy*", "types"),
        ("*--tier=default*", "tests"),
        ("*--tier=timing*", "timing tests"),
    ],
)
def test_failed_step_is_named_and_the_others_still_run(run, failing, step):
    calls, said = run("./scripts/test.sh --run-slow", failing)
    assert (calls.count("ruff "), calls.count("-m pytest")) == (2, 2)
    assert ("mypy" in calls, "lint-imports" in calls) == (True, True)
    assert said.splitlines()[-1] == f"FAILED: {step}. See above."
    assert ("are right" in said) == step.endswith("tests")


@pytest.mark.parametrize(
    ("failing", "parts"),
    [
        ("* tests/vectors *", ["test.sh$"]),
        ("*--complete*", ["--rest"]),
        ("*site/build.py*", ["site.sh"]),
        ("*--tier=e2e*", ["--merge"]),
        ("ruff check*", ["test.sh$", "--rest"]),
    ],
)
def test_ci_runs_every_part_and_ends_with_those_that_failed(run, failing, parts):
    calls, said = run(".ci/run", failing)
    assert (calls.count("-m pytest"), calls.count("scripts/site/build.py")) == (3, 1)
    named = said.partition("\nFAILED:\n")[2].splitlines()
    assert all(re.search(part, line) for part, line in zip(parts, named, strict=True))
