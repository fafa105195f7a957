# SPDX-License-Identifier: GPL-3.0-or-later
"""Prints what a dishonest server can do with the trustees, and which honest votes two trustees cannot finish."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Sequence

from .election import ADVERSARIES
from .logs import FEATURES
from .report import TOOLS, attack_traces, dead_ends, feature_sets, search_column, table
from .trustee import RULES


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="python -m proofs.acts",
        description=__doc__,
        epilog="The exit status is 1 if a search was cut short.",
    )
    parser.add_argument(
        "--features",
        type=int,
        choices=range(1, len(FEATURES) + 1),
        default=1,
        metavar="N",
        help="combine up to N features in one election (default: 1)",
    )
    parser.add_argument(
        "--without",
        action="append",
        choices=RULES,
        default=[],
        metavar="RULE",
        help=f"remove a rule; may be repeated. The rules: {', '.join(RULES)}",
    )
    parser.add_argument("--adversary", choices=ADVERSARIES, help="search only this one's columns")
    parser.add_argument(
        "--limit",
        type=int,
        default=1_000_000,
        metavar="STATES",
        help="cut each search for attacks short after so many states (default: %(default)s)",
    )
    return parser


def main(arguments: Sequence[str] | None = None) -> int:
    """Run the searches, print their findings, and return the exit status."""
    options = _parser().parse_args(arguments)
    choices, without = feature_sets(options.features), frozenset(options.without)
    adversaries = [options.adversary] if options.adversary else list(ADVERSARIES)
    columns = []
    for tool, label in TOOLS.items():
        for adversary in adversaries:
            print(f"Searching: {label}, {adversary}…", file=sys.stderr)
            columns.append(search_column(tool, adversary, choices, without, options.limit))
    print("### What a dishonest server can do", "", *table(columns), sep="\n")
    print("", "### Shortest traces", "", *attack_traces(columns), sep="\n", flush=True)
    if not options.adversary:
        print("", "### Honest votes that two trustees cannot finish", "", sep="\n")
        print("\n".join(dead_ends(choices, without)) or "None.")
    return 1 if any(column.cut_short for column in columns) else 0


if __name__ == "__main__":
    sys.exit(main())
