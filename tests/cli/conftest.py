# SPDX-License-Identifier: GPL-3.0-or-later
"""Election folders at every stage, by the real clock, and terminals for the command line."""

from __future__ import annotations

import sqlite3
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from evote._core.crypto.password_encryption import TOY_COST
from evote._core.manifest.model import Mode
from evote._core.manifest.timetable import Publication
from evote.cli import main
from evote.keys.share_encryption import seal_key_share
from evote.manifest import Draft, Timetable
from evote.office.box.shared_box_resources import BoxContext
from support.honest_server import copy, seal_past_the_rules, set_up, tree
from support.scripted_terminal import ScriptedTerminal
from support.shared import built_once
from support.simulator import contest, dealt, draft, post_signatures
from support.terminal import BaseTerminal, Terminal
from support.unverified_setup import setup_unverified

PASSING = (".lock", "-wal", "-shm", "-journal", ".db")  # databases are compared by what they hold
DAY = 86_400
TRUSTEES = ("lefevre", "garnier", "moreau", "petit", "roux", "fontaine")
VOTES = (("ada", "one", "a"), ("bea", "one", "b"), ("dan", "two", "c"))


def run(*arguments: object) -> Result:
    """Run a command in this process."""
    return CliRunner().invoke(main, [str(one) for one in arguments])


def succeed(*arguments: object) -> str:
    """Run a command that must succeed and return what it printed."""
    result = run(*arguments)
    assert result.exit_code == 0, (arguments, result.output, result.exception)
    return result.stdout


def contents(folder: Path) -> dict[str, str]:
    """Return what a folder holds: digests of files, dumps of databases."""
    found = tree(folder, without=PASSING)
    for path in folder.rglob("*.db"):
        database = sqlite3.connect(path)
        found[path.relative_to(folder).as_posix()] = "\n".join(database.iterdump())
        database.close()
    return found


def present_draft() -> Draft:
    """Return a draft whose vote may open now; nothing else falls due during any run of the tests."""
    opens = int(time.time()) - 60
    return draft(
        (contest("one"), contest("two", sections=("x", "y"))),
        timetable=Timetable.make(opens=opens, closes=opens + 2 * DAY, grace_ends=opens + 2 * DAY + 600),
        publication=Publication.make(times=(opens + DAY,), audience="bureau", delay=600),
    )


def code_of(trustee: str) -> str:
    """Return a trustee's activation code."""
    return f"hidden words of {trustee}"


def share_options(folder: Path, trustee: str) -> tuple[object, ...]:
    """Return the options that name a trustee's share and code, as `write_shares` left them."""
    share = folder / "shares" / trustee
    return "--share", f"{share}.share", "--code-file", f"{share}.code"


def write_codes(path: Path) -> Path:
    """Write the file of all trustees' codes for `evote ceremony deal`."""
    path.write_text("".join(f"{trustee}\t{code_of(trustee)}\n" for trustee in TRUSTEES))
    return path


def on_both_terminals(tier: pytest.MarkDecorator = pytest.mark.e2e) -> pytest.MarkDecorator:
    """Run a test at the scripted terminal in the default tier, and at a real one in another."""
    kinds = [pytest.param(ScriptedTerminal, id="scripted"), pytest.param(Terminal, id="real", marks=tier)]
    return pytest.mark.parametrize("terminal", kinds, indirect=True)


on_a_real_terminal = pytest.mark.parametrize("terminal", [Terminal], ids=["real"], indirect=True)


@pytest.fixture
def terminal(request: pytest.FixtureRequest) -> Iterator[Callable[..., BaseTerminal]]:
    """Return a function that starts a command at a terminal: a scripted one, unless the test asks for another."""
    kind = getattr(request, "param", ScriptedTerminal)
    with ExitStack() as stack:
        yield lambda *arguments, **options: stack.enter_context(closing(kind(*arguments, **options)))


@pytest.fixture(scope="session")
def stages(tmp_path_factory: pytest.TempPathFactory) -> dict[str, Path]:
    """One folder a stage, not to be changed: ready, undrilled, sealed, opened, voted, closed, quorum, ended, and real."""
    return {path.name: path for path in built_once(tmp_path_factory, "cli-stages", make_stages).iterdir()}


def make_stages(base: Path) -> dict[str, Path]:
    found: dict[str, Path] = {}

    def stage(name: str, before: str) -> Path:
        found[name] = copy(found[before], base / name)
        return found[name]

    found["ready"] = set_up(base / "ready", present_draft())
    write_shares(found["ready"])
    (stage("undrilled", "ready") / "ceremony" / "drill.json").unlink()
    succeed("seal", stage("sealed", "ready"))
    succeed("open", stage("opened", "sealed"))
    folder = stage("voted", "opened")
    for voter, contest_id, choice in VOTES:
        succeed("vote", folder, "--voter", voter, "--contest", contest_id, "--choice", choice)
    succeed("close", stage("closed", "voted"))
    folder = stage("quorum", "closed")
    succeed("tally", "start", folder)
    for trustee in ("garnier", "moreau", "roux"):
        succeed("tally", "decrypt", folder, *share_options(folder, trustee))
    succeed("tally", "finish", stage("ended", "quorum"))
    seal_for_real(stage("real", "ready"))
    with setup_unverified():  # tests that use this stage need the fixture `toy_key_in_real_mode`
        assert run("open", found["real"]).exit_code == 1
        post_signatures(found["real"], "open", dealt()[1], looking=False)
        succeed("open", found["real"])
    return found


def write_shares(folder: Path, parameters: str = "toy-512", mode: Mode = "TEST") -> None:
    """Write share files and the files that hold their codes."""
    deal = dealt(parameters, mode=mode)[0]
    (folder / "shares").mkdir()
    for trustee, secret in deal.secrets.items():
        file = seal_key_share(deal.record, trustee, secret, code_of(trustee), TOY_COST)
        (folder / "shares" / f"{trustee}.share").write_bytes(file.to_bytes())
        (folder / "shares" / f"{trustee}.code").write_text(code_of(trustee) + "\n")


def seal_for_real(folder: Path) -> None:
    """Seal in mode REAL with toy keys, which `seal` refuses; no draft is left that would be refused too."""
    context = BoxContext.open(folder)
    try:
        seal_past_the_rules(context)
    finally:
        context.close()
    (folder / "manifest.json").unlink()


@pytest.fixture
def at(stages: dict[str, Path], tmp_path: Path) -> Callable[[str], Path]:
    """Return a function that copies the folder of a stage."""
    return lambda name: copy(stages[name], tmp_path / "election")


@pytest.fixture
def drill_posted(stages: dict[str, Path], tmp_path_factory: pytest.TempPathFactory, tmp_path: Path) -> Path:
    """A folder in which every trustee has contributed to the drill and posted shares."""

    def build(base: Path) -> None:
        folder = copy(stages["undrilled"], base / "election")
        for trustee in (*TRUSTEES, *TRUSTEES):
            succeed("ceremony", "check", folder, *share_options(folder, trustee))

    return copy(built_once(tmp_path_factory, "cli-drill-posted", build) / "election", tmp_path / "election")
