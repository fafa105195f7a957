# SPDX-License-Identifier: GPL-3.0-or-later
"""The hospital doctors' election on the server's desk, at the size of June 2024 and at a tenth of it. Linux only.

    python -m benchmarks.hosted_desk [--postgresql] [--electors 94379] [--ballots 25418] [--until PART]
    python -m benchmarks.hosted_desk --one-contest --against OTHER_CHECKOUT

The site runs with two workers and a toy key. The organiser and the trustees use its routes, while the voters of another
election vote. Two things take a shorter way: ballots are cast through the library's ballot box, with no sign-in, and
after a sample of 200 invitations the others are marked as sent in the database. The hourly integrity check is off.

The exit status is 1 if a step takes over twelve times as long as at a tenth of the size, a process passes 1 GB, or a
voter of the other election gets an error. `--against` compares with another checkout's site at the same size instead.

The key is dealt as on a laptop. Each of the six trustees verifies the ballots once, and the report gives the processor
time of the server and of one trustee apart. `--postgresql` puts the site, the register and the box on PostgreSQL.
"""

from __future__ import annotations

import argparse
import shutil
import signal
import sys
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from tempfile import mkdtemp

from benchmarks.hosted_desk import ROOT
from benchmarks.hosted_desk.journey import INVITATIONS, PARTS, Journey, open_other_vote
from benchmarks.hosted_desk.meter import Meter, Step
from benchmarks.hosted_desk.other_vote import Answer
from benchmarks.hosted_desk.server import Server
from benchmarks.report import markdown_table

MAX_RATIO, MAX_MEGABYTES = 12, 1000


@dataclass(frozen=True)
class Run:
    """What one election cost, and what the other election's voters got and cast meanwhile."""

    steps: dict[str, Step]
    peaks: dict[str, float]
    together: float
    answers: list[Answer]
    other_ballots: int

    def answers_during(self, step: Step) -> list[Answer]:
        return [
            one for one in self.answers if one.asked_at < step.end and one.asked_at + one.seconds > step.start
        ]


def hold(options: argparse.Namespace, checkout: Path = ROOT, divisor: int = 1) -> Run:
    """Hold the election on a checkout's site, with a part of the electors and ballots."""
    electors, ballots = round(options.electors / divisor), round(options.ballots / divisor)
    sys.stderr.write(f"{checkout}: {electors} electors, {ballots} ballots\n")
    with ExitStack() as stack:
        folder = Path(mkdtemp(prefix="desk-"))
        if not options.keep:
            stack.callback(shutil.rmtree, folder)
        server = Server(stack, folder, checkout, postgresql=options.postgresql)
        tab, meter = server.organiser(), Meter(server)
        others = open_other_vote(server, tab)
        with meter.watching_memory(), others.voting():
            journey = Journey(
                server, tab, meter, electors=electors, ballots=ballots, one_contest=options.one_contest
            )
            for part in PARTS[: PARTS.index(options.until) + 1]:
                if part not in options.skip:
                    getattr(journey, part)()
    steps = {step.name: step for step in meter.steps}
    return Run(steps, meter.peaks, meter.together, others.answers, others.ballots)


def _ratio(seconds: float, other: float) -> str:
    return f"{seconds / other:.2f}" if other else "–"


def describe(run: Run, other: Run | None) -> str:
    """Return the tables of a run, with the ratios to another."""
    rows = []
    for name, step in run.steps.items():
        base, answers = other and other.steps.get(name), run.answers_during(step)
        rows.append(
            (
                name,
                f"{step.wall:.3f}",
                _ratio(step.wall, base.wall if base else 0),
                f"{step.processor:.3f}",
                _ratio(step.processor, base.processor if base else 0),
                f"{step.trustee:.3f}" if step.trustee else "–",
                f"{step.megabytes:.0f}",
                f"{max((answer.seconds for answer in answers), default=0):.1f}",
                str(sum(bool(answer.error) for answer in answers)),
            )
        )
    headings = (
        "step",
        "s",
        "ratio",
        "server's processor s",
        "ratio",
        "one trustee's processor s",
        "MB so far",
        "others' longest wait",
        "errors",
    )
    peaks = [(part, f"{megabytes:.0f}") for part, megabytes in run.peaks.items()]
    errors = Counter(answer.error for answer in run.answers if answer.error)
    return (
        f"{markdown_table(headings, rows)}\n\n{markdown_table(('largest process', 'peak MB'), peaks)}\n\n"
        f"All the server's processes together held at most {run.together:.0f} MB.\n"
        f"The other election's voters made {len(run.answers)} requests and cast {run.other_ballots} ballots. "
        f"Errors: {dict(errors) or 'none'}.\n"
        f"Ballots were cast through the library, with no sign-in. Invitations are a sample of at least {INVITATIONS}; "
        "the others were marked as sent.\n"
    )


def missed_bars(run: Run, tenth: Run | None) -> Iterator[str]:
    for name, step in run.steps.items():
        if tenth and name in tenth.steps and (ratio := step.wall / tenth.steps[name].wall) > MAX_RATIO:
            yield f"“{name}” takes {ratio:.1f} times as long as at a tenth of the size"
    for part, megabytes in run.peaks.items():
        if megabytes > MAX_MEGABYTES:
            yield f"{part} reached {megabytes:.0f} MB"
    if any(answer.error for one in filter(None, (run, tenth)) for answer in one.answers):
        yield "voters of the other election got errors"


def main(arguments: Sequence[str] | None = None) -> int:
    """Measure, print the tables, and return the exit status."""
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--electors", type=int, default=94_379)
    parser.add_argument("--ballots", type=int, default=25_418)
    parser.add_argument("--postgresql", action="store_true", help="for the site, the register and the box")
    parser.add_argument("--one-contest", action="store_true", help="two lists, no rules and three trustees")
    parser.add_argument("--until", choices=PARTS, default=PARTS[-1], help="the last part to take")
    parser.add_argument("--skip", choices=PARTS[1:5], nargs="+", default=(), help="parts to leave out")
    parser.add_argument(
        "--keep", action="store_true", help="leave the site's folder among the temporary files"
    )
    comparison = parser.add_mutually_exclusive_group()
    comparison.add_argument("--against", type=lambda text: Path(text).resolve(), metavar="CHECKOUT")
    comparison.add_argument("--alone", action="store_true", help="compare with nothing")
    options = parser.parse_args(arguments)
    tenth = None if options.alone or options.against else hold(options, divisor=10)
    other = hold(options, options.against) if options.against else tenth
    if other:
        sys.stdout.write(f"For comparison:\n\n{describe(other, None)}\n")
    run = hold(options)
    sys.stdout.write(describe(run, other))
    missed = list(missed_bars(run, tenth))
    sys.stdout.writelines(f"Missed: {bar}.\n" for bar in missed)
    return int(bool(missed))


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the servers are stopped
    sys.exit(main())
