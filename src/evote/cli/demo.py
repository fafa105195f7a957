# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote demo`: a whole election with synthetic voters, from ceremony to verified result."""

from __future__ import annotations

import os
import random
import shlex
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from shutil import which
from typing import LiteralString

import click

from evote._core.manifest.ballot_encoding_plan import QuestionCount
from evote._core.manifest.draft import Draft
from evote._core.manifest.hospital_election_drafts import demonstration_with_hospital_rules, replay_2024
from evote._core.manifest.sample_election_figures import COLLEGES, College
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.manifest.templates import QUESTION_TEMPLATES, sample_key_policy, works_council
from evote._core.params import DEFAULT_PARAMETERS, PARAMETER_NAMES
from evote._core.protocol.paper_count import add_paper
from evote._core.protocol.sum_verification import ContestCount
from evote._core.record.paper import PaperAct
from evote._core.record.tally import QuestionOutcome
from evote.cli.terminal.console import console, format_digest, format_time, progress_bar, say, spinner
from evote.cli.terminal.i18n import Unchecked, language_in_use, usage_error
from evote.cli.terminal.options import FOLDER_PATH
from evote.cli.terminal.prompts import tell
from evote.cli.terminal.report_format import print_steps
from evote.cli.terminal.winner_summary import winner_lines
from evote.errors import StateError, TallyMismatch
from evote.office.box.service import BallotBox
from evote.office.count.pipeline import Outcome
from evote.office.documents.minutes import minutes_printout
from evote.office.documents.record_reader import read_record
from evote.office.documents.render import render_printout
from evote.office.organiser_api import Office
from evote.office.wizard.results_summary import show_contest_result, show_results
from evote.phrases import Phrase
from evote.storage.election.acts_awaiting_signatures import CLOSE, MINUTES, OPEN, SEAL, act_name, paper_name
from evote.storage.election.manifest_draft_file import DRAFT_FILE
from evote.storage.election.unsealed_key_record_reader import read_keys
from evote.storage.files import exists, write_durably
from evote.testing.demo import scripted_bureau
from evote.testing.demo.paper_example import PAPER_COUNT, paper_draft, plan_online_votes
from evote.testing.demo.scripted_bureau import plan_answers, plan_voters
from evote.testing.demo.synthetic_voters import VotingPlan, cast_all, plan_2024
from evote.verify import Engine, Report, VerifyOptions, audit_record, local_engine
from evote.verify.paper_text import describe_paper_figures

REPLAYS = ("cspm-2024",)
REPLAY_DISCLAIMER = Phrase("""\
Published: 94,379 electors, a turnout of about one in ten, the lists, the votes of CSPM college 2, the percentages
of the first two lists of CSPM college 1, the seats of both. Made up, in proportion: the sizes of colleges and
disciplines, all blank votes, the split of the last 591 votes of college 2, the other votes of college 1, all of
CSPM college 3, of the CSN and of the CD. The candidates' names are invented, and so are the voters.""")


def seeded_generator(seed: int | None) -> random.Random:
    """Return a generator for made-up choices. Tests keep `random` to this module, away from keys and nonces."""
    return random.Random(seed)  # noqa: S311


@contextmanager
def _timed_section(title: LiteralString | Phrase, **values: object) -> Iterator[None]:
    """Print a section title before the block, and the seconds that it took afterwards."""
    say("── {title}", title=Phrase(title, **values) if isinstance(title, str) else title)
    start = time.monotonic()
    yield
    say("   {seconds:.1f} s", seconds=time.monotonic() - start)


@click.command()
@click.argument("directory", metavar="[DIR]", required=False, type=FOLDER_PATH)
@click.option("--replay", type=click.Choice(REPLAYS), help="Replay a real election, at its real size.")
@click.option(
    "--template", type=click.Choice(sorted(QUESTION_TEMPLATES)), help="Hold an election of another kind."
)
@click.option("--paper", is_flag=True, help="Hold a works council election, online and on paper.")
@click.option(
    "--voters",
    type=click.IntRange(1, 100_000),
    help="Number of voters; by default 60, or the real number in a replay.",
)
@click.option("--lists", type=click.IntRange(3, 10), help="Lists in the CSPM contests; by default 10.")
@click.option(
    "--parameters", default=DEFAULT_PARAMETERS, show_default=True, type=click.Choice(PARAMETER_NAMES)
)
@click.option(
    "--seed", type=int, help="Seed for the synthetic choices only; keys and nonces are always fresh."
)
@click.option(
    "--workers",
    type=click.IntRange(1, 1024),
    metavar="N",
    help="Cores to use; by default all.",
)
def demo(
    directory: Path | None,
    *,
    replay: str | None,
    template: str | None,
    paper: bool,
    voters: int | None,
    lists: int | None,
    parameters: str,
    seed: int | None,
    workers: int | None,
) -> None:
    """Run a whole election, from the key ceremony to the verified result, with synthetic voters.

    --replay cspm-2024 is the election of French hospital doctors of June 2024 at its real size: 94,379 electors, the
    votes and seats that were published, and made-up figures for the rest.

    Example: evote demo --voters 60
    """
    if replay and lists:
        raise usage_error("A replay uses its election's lists: omit --lists.")
    if template and (replay or lists):
        raise usage_error("A template has its own questions: omit --replay and --lists.")
    if paper and (replay or template or lists or voters):
        raise usage_error("--paper has its own election: omit --replay, --template, --lists and --voters.")
    if directory is not None and exists(directory / DRAFT_FILE):
        raise StateError("{directory} already holds an election; choose a new folder.", directory=directory)
    opens = int(time.time()) - 60
    source = seeded_generator(seed)
    if replay:
        draft = replay_2024(opens, parameters)
        plan = plan_2024(draft, voters, source.shuffle)
        say(REPLAY_DISCLAIMER)
    elif paper:
        draft = paper_draft(opens, parameters)
        plan = plan_online_votes(draft)
    elif template:
        draft = (
            works_council(opens, lists=5, seats=12)
            if template == "works-council"
            else QUESTION_TEMPLATES[template](opens)
        )
        draft = draft.replace(parameters=parameters, policy=sample_key_policy())
        plan = plan_answers(draft, voters or 60, source)
    else:
        draft = demonstration_with_hospital_rules(opens, parameters, lists or 10)
        plan = plan_voters(draft, voters or 60, source)
        say("Synthetic hospital doctors elect three French national bodies: CSPM, CSN and CD.")
    folder = directory or Path(tempfile.mkdtemp(prefix="evote-demo-"))
    try:
        with local_engine(workers) as engine:
            verified = _run_election(folder, draft, plan, engine, replay=bool(replay))
    except KeyboardInterrupt:
        raise Unchecked(
            "Interrupted. A demonstration cannot be resumed; what it wrote is in {folder}.", folder=folder
        ) from None
    raise SystemExit(0 if verified else 1)


def _run_election(folder: Path, draft: Draft, plan: VotingPlan, engine: Engine, *, replay: bool) -> bool:
    """Run the demonstration election from set-up to verification, and return whether all its checks pass."""
    start = time.monotonic()
    electors = Phrase("{number:,} elector", "{number:,} electors", plan.electors)
    ballots = Phrase("{number:,} ballot", "{number:,} ballots", plan.ballots)
    voters = len(plan.choices)
    office = Office.create(folder, draft, signed=True, workers=engine.workers)
    _set_up_election(office, draft, plan, electors)
    manifest = office.election.manifest
    title = Phrase(
        "{number:,} voter casts {ballots}", "{number:,} voters cast {ballots}", voters, ballots=ballots
    )
    with _timed_section(title), progress_bar("Voting") as bar:
        bar("ballots", 0, plan.ballots)
        references = cast_all(folder, plan, engine, bar)
    with _timed_section("Close"):
        _close_vote(office, references)
    if draft.paper:
        with _timed_section("Polling station and postal votes"):
            _hold_paper_vote(office)
    with _timed_section(
        "Tally by the secretary and two delegates: {names}", names=", ".join(scripted_bureau.QUORUM)
    ):
        outcome = _hold_tally(folder, engine)
        _verify_counts(draft, plan, outcome, office.paper_status().latest)
        with progress_bar("Verifying") as bar:
            scripted_bureau.adopt_minutes(office, bar)
        _say_signed(MINUTES)
    if replay:
        _print_replay(manifest, outcome)
    else:
        show_results(manifest, outcome, folder)
    with _timed_section("Verification from the record alone"), progress_bar("Verifying") as bar:
        report = audit_record(office.record, progress=bar, means=VerifyOptions(engine))
    print_steps(report)
    if not report.verified:
        say("NOT VERIFIED")
        _say_how_to_verify(office.record)
        return False
    with spinner("Writing the minutes"):
        minutes = _write_minutes(office, report)
    say()
    right = _say_winners(manifest, outcome, replay=replay)
    say()
    for sentence in report.verdict:
        tell(sentence)
    on_paper = report.paper_ballots or 0
    say(
        "{electors}, {voters}, {ballots}. {seconds:.0f} s in all.",
        electors=electors,
        voters=Phrase("{number:,} voter", "{number:,} voters", voters + on_paper),
        ballots=Phrase("{number:,} ballot", "{number:,} ballots", plan.ballots + on_paper),
        seconds=time.monotonic() - start,
    )
    say("Minutes: {file}", file=minutes)
    _say_how_to_verify(office.record)
    return right


def _set_up_election(office: Office, draft: Draft, plan: VotingPlan, electors: Phrase) -> None:
    """Generate and split the demonstration's key, import its roll, seal it and open the vote."""
    with _timed_section("Key ceremony: (president or secretary) and two of four delegates"):
        _hold_ceremony(office.folder, draft)
    with _timed_section("A roll of {electors}", electors=electors), spinner("Importing the roll"):
        office.import_roll(plan.roll())
    with _timed_section("Seal and open"):
        with spinner("Checking the set-up"):
            election = scripted_bureau.run_signed(office, office.seal)
        _say_signed(SEAL)
        say("   Election id {id} …", id=format_digest(election.id[:8]))
        scripted_bureau.run_signed(office, office.open_vote)
        _say_signed(OPEN)


def _say_signed(name: str) -> None:
    say("   The secretary and two delegates have checked and signed {act}.", act=act_name(name))


def _write_minutes(office: Office, report: Report) -> Path:
    """Write the minutes of a verified record, and return the path."""
    minutes = minutes_printout(read_record(office.record, report))
    return _write_document(office.folder, "minutes", partial(render_printout, minutes))


def _write_document(folder: Path, name: str, render: Callable[..., bytes], mode: int = 0o644) -> Path:
    """Write a document as PDF if typst is installed, or else as HTML; return the path."""
    language = language_in_use()
    try:
        form, data = "pdf", render(language=language, pdf=True)
    except StateError:
        form, data = "html", render(language=language, pdf=False)
    write_durably(path := folder / f"{name}-{language}.{form}", data, mode=mode)
    return path


def _hold_paper_vote(office: Office) -> None:
    """Print the sheets, enter the example's paper count, and have a quorum sign it."""
    sheets = _write_document(office.folder, "sheets", office.paper_sheets, mode=0o600)
    say("   Attendance list and count sheets: {file}", file=sheets)
    name = paper_name(office.enter_paper([PAPER_COUNT]).number)
    for line in describe_paper_figures(office.election.manifest, PAPER_COUNT):
        say("   {line}", line=line)
    scripted_bureau.sign_proposal(office, name)
    _say_signed(name)


def _say_winners(manifest: Manifest, outcome: Outcome, *, replay: bool) -> bool:
    """Print the demonstration's winners; return False if a replay of the 2024 election gives other seats than it did.

    A replay prints only the winners of the CSPM, the hospital doctors' national council.
    """
    say("── {title}", title=Phrase("Who won"))
    contests = [manifest.contest(college.contest) for college in COLLEGES] if replay else manifest.contests
    for line in winner_lines(manifest, contests, outcome):
        console.print(line, markup=False)
    verdicts = [_compare_with_2024(college, outcome) for college in COLLEGES if replay and college.proclaimed]
    return all(verdicts)


def _say_how_to_verify(record: Path) -> None:
    say("To verify the record again:")
    console.print(f"  {_own_command()} verify {shlex.quote(str(record.absolute()))}", markup=False)


def _own_command() -> str:
    """Return `evote` if it is on the PATH, or else a full command that runs this program."""
    if which("evote") and "UV" not in os.environ:  # uvx extends the PATH for this process only
        return "evote"
    program = Path(sys.argv[0]).absolute()
    return shlex.join([str(program)] if program.name == "evote" else [sys.executable, "-P", "-m", "evote"])


def _hold_ceremony(folder: Path, draft: Draft) -> None:
    """Generate the election key, split it among synthetic trustees, and run a test decryption."""
    with spinner("Searching for two safe primes"):
        scripted_bureau.deal(folder)
    keys = read_keys(folder)
    say(
        "   {parameters}: key {fingerprint} …, {shares} shares",
        parameters=draft.parameters,
        fingerprint=format_digest(keys.digest()[:8]),
        shares=len(keys.trustees),
    )
    with progress_bar("Each trustee decrypts test values") as bar:
        scripted_bureau.drill(folder, bar)
    say("   The drill shows that the key opens with every required quorum.")


def _close_vote(office: Office, references: Sequence[str]) -> None:
    """Close the vote, and check that the first and last ballot references are in the published log."""
    with progress_bar("Closing the vote") as bar:
        act = scripted_bureau.run_signed(office, office.close_vote, bar)
    _say_signed(CLOSE)
    say("   Closed {time}: as many ballots as attendance marks in every unit.", time=format_time(act.time))
    with BallotBox.open(office.folder) as box:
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


def _hold_tally(folder: Path, engine: Engine) -> Outcome:
    """Have a quorum of synthetic trustees decrypt the demonstration's totals, and count the votes."""
    with progress_bar("Verifying, decrypting and counting") as progress:
        return scripted_bureau.hold_tally(folder, progress, engine.workers)


def _verify_counts(draft: Draft, plan: VotingPlan, outcome: Outcome, paper: PaperAct | None) -> None:
    """Check that the counts match the voters' choices, which only a demonstration can know."""
    for contest in draft.contests:
        found = outcome.seats[contest.id].questions
        expected = plan.votes(contest)
        if paper:
            expected = add_paper([ContestCount(contest, expected, plan.electors, withheld=False)], paper)[
                0
            ].questions
        if (
            tuple(
                QuestionCount(
                    question.blank, question.votes_cast, question.votes, question.struck, question.table or ()
                )
                for question in found
            )
            != expected
        ):
            raise TallyMismatch(
                "The counts of {contest} do not match what the synthetic voters chose.",
                contest=contest.id,
                subject=contest.id,
            )
    say(
        "   The count matches what the synthetic voters chose.",
        "   All {number} counts match what the synthetic voters chose.",
        len(draft.contests),
    )


def _print_replay(manifest: Manifest, outcome: Outcome) -> None:
    """Print the results of the replayed 2024 hospital election: the CSPM council in full, other contests in a line."""
    for contest, seats in outcome.seats.items():
        if not contest.startswith("cspm"):
            say(_seats_line(seats.questions[0]))
    for college in COLLEGES:
        show_contest_result(manifest, manifest.contest(college.contest), outcome.seats[college.contest])


def _seats_line(seats: QuestionOutcome) -> Phrase:
    won = ", ".join(f"{won.list} {won.seats}" for won in seats.lists if won.seats)
    return Phrase(
        "{contest}: valid votes {votes}, blank {blank}; seats: {seats}.",
        contest=seats.question,
        votes=seats.votes_cast,
        blank=seats.blank,
        seats=won or Phrase("none"),
    )


def _compare_with_2024(college: College, outcome: Outcome) -> bool:
    """Print and return whether the seats computed for an electoral college match the official result of 2024."""
    lists = outcome.seats[college.contest].questions[0].lists
    same = tuple(won.seats for won in lists) == college.proclaimed
    proclaimed = ", ".join(f"{won.list} {n}" for won, n in zip(lists, college.proclaimed, strict=True) if n)
    say(
        "{contest}: as proclaimed in 2024 ({seats})."
        if same
        else "{contest}: NOT as proclaimed in 2024 ({seats}).",
        contest=college.contest,
        seats=proclaimed,
    )
    return same
