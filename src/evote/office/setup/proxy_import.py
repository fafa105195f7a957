# SPDX-License-Identifier: GPL-3.0-or-later
"""Registering proxies, one at a time or from a table, until the vote opens.

Spec: PRX-2
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from contextlib import contextmanager

from evote.board.proxies import Proxies, Proxy, ProxyChecker, parties_to, refused_proxy_error, verify_can_give
from evote.office.box import locks
from evote.office.box.election_phase import Phase
from evote.office.box.proxies import OmittedProxiesError, read_proxies, write_proxies
from evote.office.box.shared_box_resources import BoxContext
from evote.office.readers.doubts import collect_doubts
from evote.office.readers.proxies.table import MAX_PROXIES_BYTES, read_proxy_table
from evote.office.readers.proxies.voter_index import VoterIndex
from evote.office.readers.table_input import Table, table_reader
from evote.office.setup.doubts import save_doubts
from evote.office.setup.import_changes import describe_proxy, first_few, report_changes
from evote.phrases import Phrase
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import BadLine, Faults


@contextmanager
def _registering(context: BoxContext, actor: str, named: Collection[str] = ()) -> Iterator[ProxyChecker]:
    """Yield a checker that has the election's proxies, and then store what it has accepted.

    If the electors are `named` beforehand, and all by id, it knows only them and the parties to those proxies.
    """
    with locks.all_locks(context.private):
        draft = read_draft(context.directory)
        verify_can_give(draft, is_opened=context.phase not in (Phase.DRAFT, Phase.SEALED))
        stored, limit = read_proxies(context.private), draft.proxy_limit or 0
        if named and all(map(context.rights, named)):
            checker = ProxyChecker(context.voters_among({*named, *parties_to(stored)}), limit)
        else:
            checker = ProxyChecker(context.register.voters(), limit)
        checker.add_stored(stored.values())
        yield checker
        write_proxies(context, list(checker.accepted.values()), actor)


def _add(checker: ProxyChecker, giver: str, holder: str) -> Proxy:
    if fault := checker.give(giver, holder):
        raise BadLine("{fault}", fault=fault)
    return checker.accepted[giver]


def add_proxy(context: BoxContext, giver: str, holder: str, actor: str) -> Proxy:
    """Register one proxy; see `Office.add_proxy`."""
    with _registering(context, actor, (giver, holder)) as checker:
        index = VoterIndex({voter.id: voter.name for voter in checker.voters.values()})
        try:
            return _add(checker, index.find(giver).voter, index.find(holder).voter)
        except BadLine as fault:
            raise refused_proxy_error(fault.phrase) from None


def import_proxies(context: BoxContext, table: Table, actor: str, *, keep_others: bool | None) -> list[Proxy]:
    """Register the proxies of a table; see `Office.import_proxies`."""
    reader = proxy_reader(table)
    with _registering(context, actor) as checker, collect_doubts() as doubts:
        before = dict(checker.accepted)
        added = add_table(checker, reader, keep_others=keep_others)
    after = checker.accepted
    save_doubts(context.directory, "proxies", doubts, about=(proxy.giver for proxy in added), present=after)
    report_import(before, after)
    return added


def proxy_reader(table: Table) -> TableReader:
    """Open a table of proxies, unless it is too large."""
    reader = table_reader(table, MAX_PROXIES_BYTES)
    reader.verify_size(_faults(), MAX_PROXIES_BYTES)
    return reader


def _faults() -> Faults:
    return Faults("The proxies were not imported: {reason}.", "PRX-2", "proxies")


def add_table(checker: ProxyChecker, reader: TableReader, *, keep_others: bool | None) -> list[Proxy]:
    """Give a checker that knows the whole roll the proxies of a table, and return these. Drop it after an error."""
    faults, added = _faults(), []
    before, rows = checker.accepted, list(read_proxy_table(reader, checker.voters.values(), faults))
    listed = {(giver, holder) for _, giver, holder in rows}
    omitted = [giver for giver, proxy in before.items() if (giver, proxy.holder) not in listed]
    if omitted and keep_others is None:
        faults.refuse_if_any()  # a line that could not be read is no omission
        raise OmittedProxiesError.of(first_few(omitted, lambda giver: describe_proxy(before[giver])))
    for giver in () if keep_others else omitted:
        checker.remove(giver)
    for line, giver, holder in rows:
        try:
            added.append(_add(checker, giver, holder))
        except BadLine as fault:
            faults.add(line, fault)
    faults.refuse_if_any()
    return added


def report_import(before: Proxies, after: Proxies) -> None:
    """Say what a table has changed."""
    report_changes(
        Phrase("Proxies"), before, after, lambda key: describe_proxy(after.get(key) or before[key])
    )
