# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote demo`: a whole election with synthetic voters, from ceremony to verified result."""

from __future__ import annotations

import random
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from shutil import which
from typing import LiteralString

import click

from evote.board.record_folder import ElectionFolder
from evote.box import BallotBox
from evote.cli.replay import MADE_UP, REPLAYS, print_replay
from evote.cli.terminal.console import moment, progress_bar, say, spoken, spoken_text, waiting
from evote.cli.terminal.findings import print_report
from evote.cli.terminal.results import say_results
from evote.disk import exists
from evote.errors import StateError, TallyMismatch
from evote.keys.ceremony import read_keys
from evote.keys.share_file import open_key_share
from evote.manifest import Draft
from evote.manifest.draft import DRAFT_FILE
from evote.manifest.template import demonstration, replay_2024
from evote.office.sealing import seal_election
from evote.office.setup import create_election_folder, import_roll
from evote.params import DEFAULT_PARAMETERS, PARAMETER_NAMES
from evote.phrases import Phrase
from evote.record.keys import KeyShareFile
from evote.record.quorum import role_name
from evote.tally.memory import ServedElections
from evote.tally.session import Outcome, finish_tally, post_decryption_shares, start_tally
from evote.trial.bureau import QUORUM, hold_ceremony
from evote.trial.electorate import FIRST_VOTER, Plan, cast_all
from evote.trial.june_2024 import plan_2024
from evote.verify import Engine, Means, audit_record, verify_closing
from evote.verify.local import local_engine, trusting_means
from evote.verify.report import silent


def _plan(draft: Draft, voters: int, source: random.Random) -> Plan:
    """Give every voter one CSPM college, and some of them CSN and CD."""
    colleges = [contest.id for contest in draft.contests if contest.id.startswith("cspm")]
    choices: dict[str, dict[str, str]] = {}
    for number in range(voters):
        mine = [colleges[number % len(colleges)], *("csn", "cd")[: source.randrange(3)]]
        choices[str(FIRST_VOTER + number)] = {contest: _choose(draft, contest, source) for contest in mine}
    return Plan(choices)


def _choose(draft: Draft, contest_id: str, source: random.Random) -> str:
    ids = [one.id for one in draft.contest(contest_id).lists]
    weights = [1.0 / place for place in range(1, len(ids) + 1)]
    return str(source.choices([*ids, "blank"], [*weights, 0.3])[0])


@contextmanager
def _chapter(title: LiteralString, **values: object) -> Iterator[None]:
    say("── {title}", title=Phrase(title, **values))
    start = time.monotonic()
    yield
    say("   {seconds:.1f} s", seconds=time.monotonic() - start)


@click.command(short_help="Run a whole election with synthetic voters.")
@click.argument(
    "directory", metavar="[DIR]", required=False, type=click.Path(file_okay=False, path_type=Path)
)
@click.option("--replay", type=click.Choice(REPLAYS), help="Replay a real election, at its real size.")
@click.option(
    "--voters",
    type=click.IntRange(1, 100_000),
    help="How many voters vote; by default 60, in a replay as many as there were.",
)
@click.option("--lists", type=click.IntRange(3, 10), help="Lists in the CSPM contests; by default 10.")
@click.option(
    "--parameters", default=DEFAULT_PARAMETERS, show_default=True, type=click.Choice(PARAMETER_NAMES)
)
@click.option(
    "--seed", type=int, help="Seed of the synthetic choices alone; keys and nonces are always fresh."
)
@click.option(
    "--workers",
    type=click.IntRange(1, 1024),
    metavar="N",
    help="Processes that cast and verify many ballots; by default one for each free core.",
)
def demo(
    directory: Path | None,
    replay: str | None,
    voters: int | None,
    lists: int | None,
    parameters: str,
    seed: int | None,
    workers: int | None,
) -> None:
    """Run a whole election, from the key ceremony to the verified result, with synthetic voters.

    --replay cspm-2024 is the election of the French hospital doctors of June 2024 at its real size: 94,379
    electors, the votes and seats that were published, and made-up figures in between.

    Example: evote demo --voters 60
    """
    if replay and lists:
        raise click.UsageError(spoken_text("A replay has the lists of its election: leave --lists out."))
    if directory is not None and exists(directory / DRAFT_FILE):
        raise StateError("{directory} holds an election already; name a new folder.", directory=directory)
    opens = int(time.time()) - 60
    source = random.Random(seed)  # noqa: S311 - synthetic choices, never keys or nonces
    if replay:
        draft = replay_2024(opens, parameters)
        plan = plan_2024(draft, voters, source.shuffle)
        say(MADE_UP)
    else:
        draft = demonstration(opens, parameters, lists or 10)
        plan = _plan(draft, voters or 60, source)
    folder = directory or Path(tempfile.mkdtemp(prefix="evote-demo-"))
    with local_engine(workers) as engine:
        verified = _run(folder, draft, plan, engine, print_replay if replay else say_results)
    raise SystemExit(0 if verified else 1)


def _run(
    folder: Path, draft: Draft, plan: Plan, engine: Engine, show: Callable[[Draft, Outcome], bool | None]
) -> bool:
    """Hold the election; return whether everything in it is right."""
    start = time.monotonic()
    with _chapter("Key ceremony: (president or secretary) and two of four delegates"):
        create_election_folder(folder, draft)
        _deal(folder)
    with _chapter("A roll of {electors:,} electors", electors=plan.electors):
        import_roll(folder, plan.roll())
    with _chapter("Seal and open"):
        election = seal_election(folder, reason="")
        say("   Election id {id} …", id=spoken(election.id[:8]))
        with BallotBox.open(folder) as box:
            box.open_vote()
    with (
        _chapter(
            "{voters:,} voters cast {ballots:,} ballots", voters=len(plan.choices), ballots=plan.ballots
        ),
        progress_bar("Voting") as bar,
    ):
        references = cast_all(folder, plan, engine, bar)
    with _chapter("Close"):
        _close(folder, references)
    with _chapter("Tally by the secretary and two delegates: {names}", names=", ".join(QUORUM)):
        outcome = _count(folder, engine)
        _verify_counts(draft, plan, outcome)
    right = show(draft, outcome) is not False
    with _chapter("Verification from the record alone"), progress_bar("Verifying") as bar:
        report = audit_record(ElectionFolder(folder).record.path, progress=bar, means=Means(engine))
    print_report(report)
    say(
        "{electors:,} electors, {voters:,} voters, {ballots:,} ballots.",
        electors=plan.electors,
        voters=len(plan.choices),
        ballots=plan.ballots,
    )
    say(
        "The record is in {record} ({seconds:.0f} s in all).",
        record=ElectionFolder(folder).record.path,
        seconds=time.monotonic() - start,
    )
    say(
        "Verify it again: {evote} verify {record}",
        evote=_own_command(),
        record=ElectionFolder(folder).record.path,
    )
    return report.verified and right


def _own_command() -> str:
    """Return what runs this program from here: «evote» where the shell finds it, else the same with its path."""
    if which("evote"):
        return "evote"
    program = Path(sys.argv[0]).absolute()
    return str(program) if program.name == "evote" else f"{sys.executable} -m evote"


def _deal(folder: Path) -> None:
    with waiting("Searching two safe primes"):
        hold_ceremony(folder)
    keys = read_keys(folder)
    say(
        "   {parameters}: key {fingerprint} …, {shares} shares",
        parameters=keys.parameters,
        fingerprint=spoken(keys.digest()[:8]),
        shares=len(keys.trustees),
    )
    say("   The drill shows that the key opens with every required quorum.")


def _close(folder: Path, references: Sequence[str]) -> None:
    """Close the vote, and look up the first and the last of some references."""
    with BallotBox.open(folder) as box:
        act = box.close_vote()
        say("   Closed {time}: as many ballots as attendance marks in every unit.", time=moment(act.time))
        for reference in (references[0], references[-1]):
            verdict = box.check_reference(reference)
            say(
                "   {code}: {signature} {presence}",
                code=verdict.code,
                signature=verdict.signature_phrase,
                presence=verdict.presence_phrase,
            )
            if verdict.presence != "found":
                raise StateError("A reference was not found in the published log.", check="REF-4")


def _count(folder: Path, engine: Engine) -> Outcome:
    """Let each trustee of the quorum post their shares, and open the sums.

    All of them trust this machine: a ballot is verified once and not five times.
    """
    means = trusting_means(engine)
    with progress_bar("Verifying the record") as progress:
        start_tally(folder, progress, means)
    codes = dict(line.split("\t") for line in (folder / "shares" / "codes.tsv").read_text().splitlines())
    for trustee in QUORUM:
        closing = verify_closing(ElectionFolder(folder).record.path, means=means)
        path = folder / "shares" / f"{trustee}.share"
        share = open_key_share(
            closing.election.keys, KeyShareFile.from_bytes(path.read_bytes()), codes[trustee]
        )
        memory = ServedElections((path.with_name(path.name + ".served"),))
        with waiting("Decrypting"):
            made = post_decryption_shares(folder, closing, share, memory, time.time())
        say(
            "   {name} ({role}) made shares of {sums} sums.",
            name=share.trustee.name,
            role=role_name(share.trustee.role),
            sums=len(made),
        )
    with waiting("Opening the sums"):
        return finish_tally(folder, silent, means)


def _verify_counts(draft: Draft, plan: Plan, outcome: Outcome) -> None:
    """Check what only a demonstration can know: that the counts are what the voters chose."""
    for contest in draft.contests:
        if outcome.results[contest.id].counts != plan.counts(contest):
            raise TallyMismatch(
                "The counts of {contest} are not what the synthetic voters chose.",
                contest=contest.id,
                subject=contest.id,
            )
    say("   All {contests} counts are what the synthetic voters chose.", contests=len(draft.contests))
