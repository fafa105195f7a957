# SPDX-License-Identifier: GPL-3.0-or-later
"""The tiers, their guard, their time limits and the completeness check do what tests/README.md says."""

from __future__ import annotations

import inspect
import os
import re
import socket
import subprocess
import sys
from pathlib import Path
from types import BuiltinFunctionType

import gmpy2
import pytest

from evote._core.manifest.templates import sample_key_policy
from support import simulator
from support.ports import reserved_port

TESTS = Path(__file__).parents[1]
GUARDED = """
import contextlib, multiprocessing, socket, subprocess, time, pytest
@pytest.fixture
def postgres(): pass
def test_plain(): pass
def test_sleep(): time.sleep(0.001)
def test_process(): subprocess.run(["true"])
def test_worker(): multiprocessing.get_context("spawn").Process().start()
def test_shared_service(postgres): pass
def test_connection():
    with socket.create_server(("127.0.0.1", 0)) as own, socket.socket() as client: client.connect(own.getsockname())
def test_swallowed():
    with contextlib.suppress(BaseException): time.sleep(0.001)
@pytest.mark.smoke
def test_smoke(): subprocess.run(["true"])
@pytest.mark.e2e
@pytest.mark.parametrize("n", [0, pytest.param(1, marks=pytest.mark.exhaustive)])
def test_tier(n): time.sleep(0.001)
@pytest.mark.exhaustive
@pytest.mark.parametrize("n", [pytest.param(0, marks=pytest.mark.e2e)])
def test_long(n): pass
@pytest.mark.sample("1")
@pytest.mark.e2e
@pytest.mark.parametrize("n", [0, 1])
def test_sampled(n): pass
"""
PARTIAL = """
import pytest
from click.testing import CliRunner
from evote import EvoteError
from evote._core.seats.allocation import allocate_seats
from evote.cli import main
def test_some():
    assert CliRunner().invoke(main, ["new", "election"]).exit_code == 0
    assert CliRunner().invoke(main, ["open", "election"]).exit_code != 0
    with pytest.raises(EvoteError) as refused: allocate_seats(0, [], [])
    print("refused by", refused.value.check)
"""
HANGING = """
import contextlib, signal, subprocess, sys, threading, time, pytest, time_machine
if sys.platform == "linux": import gevent
stopped = pytest.mark.timeout(0.3, func_only=True)
def hang(): threading.Event().wait()
@pytest.fixture
def hung_teardown():
    yield
    hang()
@stopped
def test_lock(): hang()
@stopped
def test_loop():
    while True: pass
@stopped
@pytest.mark.smoke
def test_process(): subprocess.run(["sleep", "60"])
@stopped
@time_machine.travel(0, tick=False)
def test_stopped_clock(): hang()
@stopped
def test_gevent(): gevent.sleep(60) if sys.platform == "linux" else hang()
@stopped
def test_swallowed():
    with contextlib.suppress(BaseException): hang()
    hang()
@pytest.mark.timeout(3)
def test_failure_then_teardown(hung_teardown): assert False
def test_other_signal():
    with pytest.raises(KeyboardInterrupt): signal.raise_signal(signal.SIGINT)
def test_leap_in_time():
    with time_machine.travel(0) as clock: clock.shift(10**9)
@pytest.mark.parametrize("limit", [600, pytest.param(1200, marks=pytest.mark.e2e)])
def test_limit(limit): assert limit / 2 < signal.getitimer(signal.ITIMER_REAL)[0] <= limit
"""
FAILING = """
import pytest
from support.waiting import wait_until
@pytest.mark.e2e
@pytest.mark.parametrize("n", range(8))
def test_queued(n, tmp_path_factory):
    assert n != 0
    failures = tmp_path_factory.getbasetemp().with_name("failures")
    wait_until(lambda: failures.exists() and failures.read_bytes())
"""
PROPERTY = """
import pytest
from hypothesis import given, strategies
drawn = []
@given(strategies.integers())
def test_property(number): drawn.append(number)
@pytest.mark.parametrize("n", [0, pytest.param(1, marks=pytest.mark.exhaustive)])
def test_summary(n): pytest.fail(f"drew {len(drawn)} with the sum {sum(drawn)}")
"""


def run_pytest(folder: Path, source: str, *options: str) -> subprocess.CompletedProcess[str]:
    (folder / "test_inner.py").write_text(source)
    settings = os.environ | {"PYTHONPATH": str(TESTS), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    command = [sys.executable, "-m", "pytest", "-rA", "-psupport.tiers", *options]
    return subprocess.run(command, cwd=folder, env=settings, capture_output=True, text=True, check=False)


def outcomes(output: str) -> dict[str, str]:
    found = re.findall(r"(?m)^(PASSED|FAILED|ERROR) \S+::test_(\S+)", output)
    return {name: "passed" if outcome == "PASSED" else "refused" for outcome, name in found}


@pytest.mark.smoke
def test_default_tier_forbids_subprocesses_connections_and_sleeps(tmp_path: Path) -> None:
    refused = dict.fromkeys(
        ("sleep", "process", "worker", "shared_service", "connection", "swallowed"), "refused"
    )
    assert outcomes(run_pytest(tmp_path, GUARDED).stdout) == {"plain": "passed", "smoke": "passed", **refused}


@pytest.mark.e2e
def test_closest_pytest_marker_selects_the_tier(tmp_path: Path) -> None:
    assert set(outcomes(run_pytest(tmp_path, GUARDED, "--tier", "e2e").stdout)) == {"tier[0]", "sampled[1]"}
    assert "has no case ['2']" in run_pytest(tmp_path, GUARDED.replace('sample("1")', 'sample("2")')).stdout
    assert {"plain", "tier[0]", "tier[1]", "sampled[0]"} <= set(
        outcomes(run_pytest(tmp_path, GUARDED, "--run-slow").stdout)
    )


@pytest.mark.e2e
def test_hung_test_is_stopped_and_the_run_goes_on(tmp_path: Path) -> None:
    options = ("-ptimeout", "-psupport.time_limits", "-pxdist", "-n1", "--tier=default", "--tier=e2e")
    output = run_pytest(tmp_path, HANGING, *options).stdout
    hung = {"lock", "loop", "process", "stopped_clock", "gevent", "swallowed", "failure_then_teardown"}
    sound = {"other_signal", "leap_in_time", "limit[600]", "limit[1200]"}
    assert outcomes(output) == dict.fromkeys(hung, "refused") | dict.fromkeys(sound, "passed"), output
    assert len(re.findall(r"(?m)^E +Failed: Timeout", output)) >= len(hung), output


@pytest.mark.e2e
def test_failure_is_named_at_once_and_maxfail_stops_the_other_worker_too(tmp_path: Path) -> None:
    options = ("-psupport.failures", "-pxdist", "-n2", "--dist=worksteal", "--maxfail=1", "--tier=e2e")
    done = run_pytest(tmp_path, FAILING, *options, f"--basetemp={tmp_path / 'temporary'}")
    assert done.returncode != 0
    assert outcomes(done.stdout).keys() <= {"queued[0]", "queued[4]"}, (
        "each worker has run only its first test"
    )
    assert re.search(
        r"(?m)^Failed after \d+ s: \S+::test_queued\[0\]$", done.stdout.partition(" FAILURES ")[0]
    )


@pytest.mark.e2e
def test_pytest_complete_option_fails_run_that_leaves_features_untested(tmp_path: Path) -> None:
    done = run_pytest(tmp_path, PARTIAL, "-psupport.completeness", "--complete")
    assert (outcomes(done.stdout), done.returncode) == ({"some": "passed"}, 1)
    missed, rule = set(done.stdout.splitlines()), re.search(r"refused by (\S+)", done.stdout)[1]
    assert {"command evote open", "route api cast", "rule BOX-7"} <= missed
    assert any(one.startswith("button desk/ballots.html:") for one in missed)
    assert not {"command evote new", f"rule {rule}"} & missed


@pytest.mark.exhaustive
def test_completeness_check_adds_what_an_earlier_part_of_the_run_used(tmp_path: Path) -> None:
    options = ("-psupport.completeness", "--used=used.txt")
    assert run_pytest(tmp_path, PARTIAL, *options).returncode == 0
    missed = run_pytest(tmp_path, "def test_nothing(): pass", *options, "--complete").stdout.splitlines()
    assert ("command evote new" in missed, "command evote open" in missed) == (False, True)


@pytest.mark.exhaustive
def test_completeness_check_lists_nothing_after_an_earlier_part_has_failed(tmp_path: Path) -> None:
    options = ("-psupport.completeness", "--used=used.txt")
    assert run_pytest(tmp_path, "def test_wrong(): assert False", *options).returncode == 1
    said = run_pytest(tmp_path, "def test_nothing(): pass", *options, "--complete").stdout
    assert ("Completeness was not checked" in said, "command evote open" in said) == (True, False)


@pytest.mark.exhaustive
def test_properties_are_seeded_at_a_merge_and_new_in_exhaustive(tmp_path: Path) -> None:
    def run(*options: str) -> tuple[str, str, list[str]]:
        plugins = ("-phypothesispytest", "-psupport.properties", "-pxdist", "-n1")
        output = run_pytest(tmp_path, PROPERTY, *plugins, *options).stdout
        number, total = re.search(r"drew (\d+) with the sum (\S+)", output).groups()
        return number, total, re.findall(r"--hypothesis-seed=\d+", output)

    at_a_merge = run()
    assert (at_a_merge[0], at_a_merge) == ("25", run())
    number, total, seed = run("--tier=exhaustive")
    assert number == "1000"
    assert run("--tier=exhaustive")[1] != total
    assert run("--tier=exhaustive", *seed) == (number, total, seed)


def test_reserved_port_can_be_bound_only_with_address_reuse() -> None:
    port = reserved_port()
    with socket.socket() as other, pytest.raises(OSError, match="in use"):
        other.bind(("127.0.0.1", port))
    with socket.create_server(("127.0.0.1", port)) as server:
        assert server.getsockname()[1] == port


def test_every_pytest_worker_generates_same_toy_key() -> None:
    """Elections that are built once are used with `dealt()` of whichever worker runs the test."""
    here, elsewhere = (
        simulator.dealt()[0],
        simulator._dealt.__wrapped__("toy-512", sample_key_policy(), "TEST")[0],
    )
    assert (here.record, here.secrets) == (elsewhere.record, elsewhere.secrets)
    assert simulator.dealt(mode="REAL")[0].record.modulus != here.record.modulus


def is_replacement(member: object) -> bool:
    """Tell whether this is a function or class of the tests, or a cache that no decorator in the library made."""
    member = getattr(member, "fget", getattr(member, "__func__", member))
    if inspect.isclass(member):
        return member.__module__.startswith("support.")
    if not callable(member):
        return False
    if inspect.isfunction(member) and (file := Path(member.__code__.co_filename)).is_relative_to(TESTS):
        if "completeness" in file.parts:  # it only counts calls
            return is_replacement(getattr(member, "__wrapped__", None))
        return True
    if hasattr(member, "cache_info"):
        source = inspect.getsource(inspect.unwrap(member))
        return "cache" not in source.partition("def ")[0]
    return False


def test_no_fixture_replaces_arithmetic_or_verification() -> None:
    members = {}
    for name, module in list(sys.modules.items()):
        if not name.startswith("evote.") or "__file__" not in vars(
            module
        ):  # aliases of moved modules have none
            continue
        for key, value in vars(module).items():
            if hasattr(value, "cache_info") and f"\n{key}: Final = cache(" in inspect.getsource(module):
                continue
            members[f"{name}.{key}"] = value
            if inspect.isclass(value) and value.__module__ == name:
                members |= {f"{key}.{inner}": member for inner, member in vars(value).items()}
    assert {name for name, member in members.items() if is_replacement(member)} <= {
        "evote.office.documents.pdf._typeset_in_child",
        "evote.software._digest_of",
        "evote.software._sources",
        "Document.from_bytes",
        "Part.from_edited_text",
        "Part.to_bytes",
        "SealedBallots.pause",  # `time.sleep`, which the default tier forbids
        "evote._core.crypto.password_encryption._derive_key",
    }
    assert is_replacement(members["evote._core.crypto.password_encryption._derive_key"]), (
        "the search finds the caches"
    )
    assert all(isinstance(power, BuiltinFunctionType) for power in (gmpy2.powmod, gmpy2.powmod_sec))
