# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote verify`: verifying a record here or on a Dask cluster, or printing a rule and the values that it compares.

Spec: REC-9
"""

from __future__ import annotations

import logging
import warnings
from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import Future
from contextlib import contextmanager, suppress
from functools import partial
from pathlib import Path
from threading import Thread
from typing import Any, Final, TypeVar, cast

import click

from evote.cli.terminal.console import console, progress_bar, say, say_json
from evote.cli.terminal.i18n import Misuse, Refusal, escape_controls, language_in_use, translated, usage_error
from evote.cli.terminal.options import (
    FILE_OR_FOLDER_PATH,
    json_option,
    open_record_argument,
    verify_exist,
    workers_option,
)
from evote.cli.terminal.report_format import print_finding, print_report, report_data
from evote.errors import REFUSALS, CouldNotCheck, ParameterError
from evote.notices import notice
from evote.phrases import Phrase, printable
from evote.storage.file_location_type import Location
from evote.verify import Engine, VerificationCache, VerifyOptions, audit_record, local_engine
from evote.verify.audit import run_audit
from evote.verify.incremental import audit_since
from evote.verify.report import STAGES, Report, Stage
from evote.verify.specification_rule_lookup import rule_text
from evote.verify.worked_equation_examples import NamedValue, equation_values

ELECTION_ID_BYTES = 32
_SHOWN_DIGITS = 24


@click.command()
@click.argument("record", required=False, type=FILE_OR_FOLDER_PATH)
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
    type=FILE_OR_FOLDER_PATH,
    metavar="OLDER",
    help="Verify only what came after an older copy of the record, and that the log only grew.",
)
@click.option(
    "--explain",
    "rule",
    metavar="CHECK",
    help="Explain a rule that an error names (e.g. SEL-4), with its failures in RECORD and, for some "
    "rules, the values compared; or list a family of rules (e.g. SEL).",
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

    RECORD is a folder, or a tar file such as the downloaded record.tar, which needs no unpacking.

    An interrupted run resumes where it stopped. Only --since relies on earlier verifications, and only on your own: an
    older record that you have not verified on this machine is verified first.

    Example: evote verify record.tar
    """
    if rule is not None:
        if expected is not None or cluster or since is not None:
            raise usage_error("--explain only works with --until, --workers and --json.")
        folder = None if record is None else open_record_argument(record).path
        raise SystemExit(explain(rule, folder, until, workers, as_json=as_json))
    if record is None:
        raise usage_error("Specify the record's folder or tar file.")
    if str(record).startswith(("http:", "https:")):
        raise usage_error("RECORD must be on this machine. Download record.tar, and give that file.")
    election = _parse_election_id(expected)
    if cluster and since is not None:
        raise usage_error("--since relies on what this machine has verified itself: use it without --dask.")
    if source and not cluster:
        raise usage_error("--bundles-from is for cluster workers: add --dask.")
    folder = open_record_argument(record).path
    verify_exist(since)
    if not source and isinstance(folder, Path):  # a tar file's folder tells the workers where it is
        source = str(folder.resolve())
    chosen = cluster_engine(cluster, source) if cluster else local_engine(workers)
    certificates = None if cluster else VerificationCache.of_user()  # a cluster's results are not kept
    audit = partial(audit_record, folder) if since is None else partial(audit_since, folder, since)
    with chosen as engine, progress_bar("Verifying") as progress:
        report = audit(
            until=until, election=election, progress=progress, means=VerifyOptions(engine, certificates)
        )
    if report.verified:
        report.note(
            "A record does not show who cast its ballots, or whether devices encrypted what voters chose."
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
        raise usage_error("An election id is 64 hexadecimal digits.")
    return election


def explain(rule: str, record: Location | None, until: Stage, workers: int | None, *, as_json: bool) -> int:
    """Print a rule and, given a record, its failures there and any values that it compares.

    Return the exit status of `evote verify`.

    `rule` is an id (`SEL-4`) or a family (`SEL`), in either case. JSON output gives numbers in full.

    Spec: REC-6
    """
    rule = rule.upper()
    try:
        text, values, report = rule_text(rule, "en" if as_json else language_in_use()), [], Report(until)
    except ParameterError as error:
        raise Misuse(error) from None
    if record is not None:
        with local_engine(workers) as engine, progress_bar("Verifying") as progress:
            report, state = run_audit(record, until, VerifyOptions(engine), progress)
        with suppress(*REFUSALS):  # the example itself is wrong; the finding says how
            values = list(equation_values(rule, report, state)) if state is not None else []
    wrong = [
        finding for finding in report.failures if rule in (finding.check, finding.check.partition("-")[0])
    ]
    others = sorted({finding.check for finding in report.failures if finding not in wrong})
    # REC-6: any failure can keep a rule from being checked, and so can an earlier stage.
    is_checked = report.verified and until == "end"
    if as_json:
        shown = [{"name": name, "value": _as_hex(value)} for name, value in values]
        failures = [{"subject": finding.subject, "detail": finding.detail} for finding in wrong]
        say_json(
            {
                "rule": rule,
                "text": text,
                "values": shown,
                "failures": failures,
                "checked": is_checked,
                "other_failures": others,
            }
        )
        return int(record is not None and not report.verified)
    console.print(text, markup=False)
    if record is not None:
        say()
        say("In this record:" if values else "This check has no values of its own to show in this record.")
        for line in _value_lines(values):
            console.print(line, markup=False)
        for finding in wrong:
            print_finding(finding)
        if is_checked:
            say("No violation of {rule} was found.", rule=rule)
        elif not wrong:
            say("{rule} may not have been checked everywhere in this record.", rule=rule)
        if report.verified and not is_checked:
            say("The record is verified only up to the stage '{stage}'.", stage=until)
        for sentence in report.paper if report.verified else ():
            say(sentence)
        if others:
            say("The record fails other checks: {checks}.", checks=", ".join(others))
    return int(record is not None and not report.verified)


def _value_lines(values: Sequence[NamedValue]) -> Iterator[str]:
    """Yield a line for each value, abbreviated unless it would then look like a different one."""
    meanings: defaultdict[str, set[object]] = defaultdict(set)
    for _, value in values:
        meanings[_abbreviated(value)].add(_as_hex(value))
    for name, value in values:
        shown = _abbreviated(value)
        if len(meanings[shown]) > 1:
            shown = escape_controls(str(_as_hex(value)))
        yield f"  {name} = {shown}"


def _as_hex(value: object) -> object:
    """Format a number or digest as whole hexadecimal bytes; leave text unchanged."""
    if isinstance(value, str):
        return value
    digits = value.hex() if isinstance(value, bytes) else f"{value:x}"
    return digits.zfill(len(digits) + len(digits) % 2)


def _abbreviated(value: object) -> str:
    """Abbreviate a long number to its first and last digits and its bit length."""
    if isinstance(value, int):
        return str(value)
    text = str(_as_hex(value))
    if isinstance(value, str) or len(text) <= 2 * _SHOWN_DIGITS + 16:
        return escape_controls(text)
    shown = f"{text[:_SHOWN_DIGITS]}…{text[-_SHOWN_DIGITS:]}"
    return translated(Phrase("{shown} ({bits} bits)", shown=shown, bits=int(text, 16).bit_length()))


_SECONDS: Final = 10
T = TypeVar("T")


def _with_timeout(question: Callable[[], T]) -> T:
    """Run a call in a thread that is abandoned if it hangs; dask's own timeouts do not cover every step."""
    answer = Future[T]()

    def ask() -> None:
        try:
            answer.set_result(question())
        except Exception as error:  # noqa: BLE001 - it is raised in the thread that waits
            answer.set_exception(error)

    Thread(target=ask, daemon=True).start()
    return answer.result(_SECONDS)


class _Workers:
    """The workers of a Dask cluster, as reported by its scheduler."""

    def __init__(self, client: Any) -> None:
        self._client = client
        self._seen: dict[str, float] = {}

    def all(self) -> dict[str, Any]:
        """Return the Dask scheduler's information on each worker, by worker address."""
        return dict(_with_timeout(lambda: self._client.sync(self._client.scheduler.identity))["workers"])

    def are_alive(self) -> bool:
        """Tell whether every Dask worker that has tasks is running and has sent a heartbeat since the last call."""
        try:
            workers, held = self.all(), _with_timeout(self._client.processing)
        except Exception:  # noqa: BLE001 - the scheduler is gone, however that shows
            return False
        before, self._seen = self._seen, {name: worker["last_seen"] for name, worker in workers.items()}
        working = {name for name in _running_threads(workers) if self._seen[name] != before.get(name)}
        return bool(working) and all(name in working for name, tasks in held.items() if tasks)


def _running_threads(workers: dict[str, Any]) -> dict[str, int]:
    """Return the number of threads of each Dask worker that is not paused."""
    return {name: worker["nthreads"] for name, worker in workers.items() if worker["status"] == "running"}


@contextmanager
def cluster_engine(address: str, source: str) -> Iterator[Engine]:
    """Yield a verification engine on a Dask cluster; raise `CouldNotCheck` if it is unreachable or empty."""
    try:
        from distributed import Client
    except ImportError:
        raise Refusal("A cluster needs dask; to install it: pip install distributed") from None
    logging.disable()  # the report mentions lost workers, and the cluster keeps its own logs
    warnings.filterwarnings("ignore", module="distributed")
    try:
        client = _with_timeout(lambda: cast("Any", Client)(address, timeout=_SECONDS, set_as_default=False))
        workers = _Workers(client)
        found = workers.all()
    except Exception as error:  # noqa: BLE001 - each mistake in an address has an error of its own
        raise CouldNotCheck(
            "There is no cluster at {address} ({kind}).",
            address=printable(address),
            kind=type(error).__name__,
        ) from None
    try:
        if not found:
            raise CouldNotCheck(
                "The cluster at {address} has no workers; start some.", address=printable(address)
            )
        if threads := sum(_running_threads(found).values()):
            yield Engine(client.get_executor(), threads, source, alive=workers.are_alive)
        else:
            notice("All workers of the cluster are paused, so everything was verified here.")
            yield Engine()
    finally:
        with suppress(Exception):  # a failed disconnection does not affect the verdict
            _with_timeout(client.close)
