# SPDX-License-Identifier: GPL-3.0-or-later
"""The `evote verify` command."""

from __future__ import annotations

from functools import partial
from pathlib import Path
from typing import LiteralString

import click

from evote.cli.terminal.console import progress_bar, say_json
from evote.cli.terminal.i18n import translated
from evote.cli.terminal.options import json_option, workers_option
from evote.cli.terminal.path_arguments import open_record_argument, verify_exist
from evote.cli.terminal.report_format import print_report, report_data
from evote.cli.verify.cluster import cluster_engine
from evote.cli.verify.explain import explain
from evote.verify import VerificationCache, VerifyOptions, audit_record, audit_since
from evote.verify.local_workers import local_engine
from evote.verify.report import STAGES, Stage

ELECTION_ID_BYTES = 32


def _usage_error(sentence: LiteralString) -> click.UsageError:
    """Return a click usage error (exit status 2) with a translated message."""
    return click.UsageError(translated(sentence))


@click.command()
@click.argument("record", required=False, type=click.Path(path_type=Path))
@click.option("--until", type=click.Choice(STAGES[1:]), default="end", show_default=True,
              help="Verify an unfinished record up to this stage.")  # fmt: skip
@click.option(
    "--election", "expected", default=None, metavar="HEX", help="Election id that the record must have."
)
@workers_option
@click.option(
    "--dask", "cluster", metavar="ADDRESS", help="Let a dask.distributed cluster verify the ballots."
)
@click.option(
    "--bundles-from",
    "source",
    default="",
    metavar="PLACE",
    help="Where the cluster's workers find the record: a folder or an http address; by default RECORD.",
)
@click.option(
    "--since",
    type=click.Path(path_type=Path),
    metavar="OLDER",
    help="Verify only what came after an older copy of the record, and that the log only grew.",
)
@click.option(
    "--explain",
    "rule",
    metavar="CHECK",
    help="Print what the specification says about a check (e.g. SEL-4) or a family (e.g. SEL), and what the "
    "check compares in RECORD.",
)
@json_option
def verify(
    record: Path | None,
    until: Stage,
    expected: str | None,
    workers: int | None,
    cluster: str | None,
    source: str,
    since: Path | None,
    rule: str | None,
    *,
    as_json: bool,
) -> None:
    """Verify a record from its files alone. Exit status 0: valid; 1: invalid; 2: no record; 3: could not be checked.

    An interrupted run resumes where it stopped. Only --since relies on earlier verifications, and only on your own: an
    older record that you have not verified on this machine is verified first.

    Example: evote verify election/record
    """
    if rule is not None:
        if expected is not None or cluster or since is not None:
            raise _usage_error("--explain only works with --until, --workers and --json.")
        if record is not None:
            open_record_argument(record)
        raise SystemExit(explain(rule, record, until, workers, as_json=as_json))
    if record is None:
        raise _usage_error("Specify the record folder.")
    if str(record).startswith(("http:", "https:")):
        raise _usage_error(
            "RECORD must be a folder. To verify a URL, use tools/verify_record.py from the sources."
        )
    election = _parse_election_id(expected)
    if cluster and since is not None:
        raise _usage_error("--since relies on what this machine has verified itself: use it without --dask.")
    if source and not cluster:
        raise _usage_error("--bundles-from is for cluster workers: add --dask.")
    open_record_argument(record)
    verify_exist(since)
    chosen = cluster_engine(cluster, source or str(record.resolve())) if cluster else local_engine(workers)
    certificates = None if cluster else VerificationCache.of_user()  # a cluster's results are not kept
    audit = partial(audit_record, record) if since is None else partial(audit_since, record, since)
    with chosen as engine, progress_bar("Verifying") as progress:
        report = audit(
            until=until, election=election, progress=progress, means=VerifyOptions(engine, certificates)
        )
    if as_json:
        say_json(report_data(report))
    else:
        print_report(report)
    raise SystemExit(0 if report.verified else 1)


def _parse_election_id(expected: str | None) -> bytes:
    """Parse the hexadecimal value of `--election`; return b"" if the option was omitted."""
    try:
        election = bytes.fromhex("".join((expected or "").split()))
    except ValueError:
        election = b""
    if expected is not None and len(election) != ELECTION_ID_BYTES:
        raise _usage_error("An election id is 64 hexadecimal digits.")
    return election
