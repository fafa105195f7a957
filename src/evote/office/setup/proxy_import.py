# SPDX-License-Identifier: GPL-3.0-or-later
"""Registering proxies, one at a time or from a table, until the vote opens.

Spec: PRX-2
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from typing import Final

from evote.board.manifest_draft_file import read_draft
from evote.box import locks
from evote.box.election_phase import Phase
from evote.box.proxies import Proxy, ProxyChecker, read_proxies, write_proxies
from evote.box.shared_box_resources import BoxContext
from evote.encoding.text_decoding import name_key
from evote.errors import ParameterError, StateError
from evote.office.setup.table_input import Table, table_reader
from evote.phrases import Phrase
from evote.record.roll import RegisteredVoter
from evote.tables import LAST_NAME, VOTER_ID, BadLine, Column, Faults, read_rows
from evote.tables.header import heading_words

MAX_PROXIES_BYTES: Final = 16 << 20
"""The size limit of a table of proxies."""
_MANDATE: Final = "(pouvoir|procuration|mandat|proxy)"
_GIVER: Final = (
    f"mandant( ?e)?|giver|grantor|delegant|donneur( d[eu] {_MANDATE})?"
    f"|{_MANDATE} (de|donnee? par|from|given by)"
)
_HOLDER: Final = (
    f"mandataire|(proxy )?holder|delegataire|representant|(porteur|detenteur|beneficiaire)( d[eu]( la)? {_MANDATE})?"
    f"|((a )?donne )?{_MANDATE}( donnee?| confiee?| given)? (a|to)|represente( ?e)? par|represented by"
)
_NAME: Final = "(nom( (et )?prenom)?|(last )?name)"
_FIRST_NAME: Final = "(prenom|first name)"
_NUMBER: Final = "(n|no|numero|matricule|number|id)"


def _of(detail: str, person: str) -> str:
    return f"{detail}( du| of)? ({person})|({person})( s)? {detail}"


_MEMBER: Final = (
    f"voter id|{VOTER_ID.similar[0]}",
    _NAME,
    *LAST_NAME.similar,
    "(adherent|membre|electeur|associe|coproprietaire|societaire)( ?e)?s?|member|voter",
)
_RECEIVED: Final = f"{_MANDATE}s? (recue?s? de|received from|for)|(mandataire|representant) de|represents"
_COLUMNS: Final = (
    Column(
        "giver",
        ("grantor", "représenté", "mandant"),
        filled=True,
        similar=(
            _of(_NUMBER, _GIVER),
            _of(_NAME, _GIVER),
            _GIVER,
            _RECEIVED,
            # In a list of all members, each line's own person is the giver.
            *_MEMBER,
        ),
    ),
    Column(
        "holder",
        ("proxy", "proxy holder", "représenté par", "mandataire"),
        similar=(_of(_NUMBER, _HOLDER), _of(_NAME, _HOLDER), _HOLDER),
    ),
    Column("giver_first_name", optional=True, similar=(_of(_FIRST_NAME, _GIVER), f"{_FIRST_NAME}s?")),
    Column("holder_first_name", optional=True, similar=(_of(_FIRST_NAME, _HOLDER),)),
)
_COLUMNS_BY_HOLDER: Final = (
    replace(_COLUMNS[0], filled=False),
    replace(_COLUMNS[1], filled=True, similar=_MEMBER),
    Column("holder_first_name", optional=True, similar=(f"{_FIRST_NAME}s?",)),
)
"""A list of members that says from whom each has received a proxy."""


class VoterIndex:
    """Finds electors by id or by whole name, since a mandate on paper often has only the name."""

    def __init__(self, voters: Iterable[RegisteredVoter]) -> None:
        self._ids: set[str] = set()
        self._by_name: dict[tuple[str, ...], list[str]] = defaultdict(list)
        for voter in voters:
            self._ids.add(voter.id)
            self._by_name[name_key(voter.name)].append(voter.id)

    def find(self, cell: str, first_name: str = "") -> str:
        """Return the id that a cell names, with the first name beside it if it lacks that; or raise `BadLine`."""
        if cell in self._ids:
            return str(cell)
        if not set(name_key(first_name)) < set(name_key(cell)):
            cell = f"{first_name} {cell}".strip()
        found = name_key(cell) and self._by_name.get(name_key(cell))
        if not found:
            raise BadLine("{voter} is not on the roll", voter=repr(cell[:100]))
        if len(found) > 1:
            raise BadLine("several electors are called {name}; give the number", name=cell[:100])
        return found[0]


def read_proxy_rows(table: Table, faults: Faults) -> list[tuple[int, dict[str, str]]]:
    """Return the rows that give a proxy. In a list of all members, an empty holder is no mistake."""
    reader = table_reader(table, MAX_PROXIES_BYTES)
    reader.open(_COLUMNS, replace(faults, found=[]), MAX_PROXIES_BYTES)
    giver, holder = (heading_words(reader.header.heading_of(who)) for who in ("giver", "holder"))
    is_by_holder = re.fullmatch("|".join(_MEMBER), holder) or (not holder and re.fullmatch(_RECEIVED, giver))
    columns = _COLUMNS_BY_HOLDER if is_by_holder else _COLUMNS
    rows = list(read_rows(reader, columns, faults, MAX_PROXIES_BYTES, least=1))
    given = [
        (line, row) for line, row in rows if row["giver"] and (row["holder"] or row["holder_first_name"])
    ]
    if not is_by_holder and re.search(f"{_GIVER}|represente", giver):
        for line in sorted(dict(rows).keys() - dict(given).keys()):
            faults.add(line, BadLine("holder is empty; name the proxy holder, or leave the line out"))
    if not given:
        faults.refuse_if_any()
        raise faults.error(Phrase("no line names a proxy holder") if rows else Phrase("it names no voter"))
    return given


def identify_proxies(
    rows: Iterable[tuple[int, dict[str, str]]], index: VoterIndex, faults: Faults
) -> Iterator[tuple[int, str, str]]:
    """Yield each row's line, giver and holder. At the end, refuse the table if there are faults, the caller's too."""
    for line, row in rows:
        try:
            giver, holder = (index.find(row[who], row[f"{who}_first_name"]) for who in ("giver", "holder"))
        except BadLine as fault:
            faults.add(line, fault)
        else:
            yield line, giver, holder
    faults.refuse_if_any()


@contextmanager
def _registering(context: BoxContext, actor: str) -> Iterator[ProxyChecker]:
    """Yield a checker that has the election's proxies, and then store what it has accepted."""
    with locks.all_locks(context.private):
        # Later, a refusal would tell who has voted, and abstainers' ballots could be handed out at the last minute.
        if context.phase not in (Phase.DRAFT, Phase.SEALED):
            raise StateError("The vote has opened, so no more proxies can be given.", check="PRX-2")
        draft = read_draft(context.directory)
        if draft.issuer:
            raise StateError(
                "With voting codes, the issuer signs each proxy: evote letters proxy", check="ELG-12"
            )
        if not (limit := draft.proxy_limit):
            raise StateError("This election allows no proxies; first set their limit.", check="PRX-1")
        checker = ProxyChecker(context.register.voters(), limit)
        checker.add_stored(read_proxies(context.private).values())
        yield checker
        write_proxies(context, list(checker.accepted.values()), actor)


def _add(checker: ProxyChecker, index: VoterIndex, giver: str, holder: str) -> Proxy:
    giver, holder = index.find(giver), index.find(holder)
    proxy = Proxy.make(
        giver=giver, holder=holder, names=[checker.voters[voter].name for voter in (giver, holder)]
    )
    is_repeated = checker.accepted.get(proxy.giver) == proxy  # which is harmless
    if not is_repeated and (fault := checker.add(proxy)):
        raise BadLine("{fault}", fault=fault)
    return proxy


def add_proxy(context: BoxContext, giver: str, holder: str, actor: str) -> Proxy:
    """Register one proxy; see `Office.add_proxy`."""
    with _registering(context, actor) as checker:
        try:
            return _add(checker, VoterIndex(checker.voters.values()), giver, holder)
        except BadLine as fault:
            raise ParameterError(
                "This proxy is refused: {reason}.", reason=fault.phrase, check="PRX-2"
            ) from None


def import_proxies(context: BoxContext, table: Table, actor: str) -> list[Proxy]:
    """Register the proxies of a table; see `Office.import_proxies`."""
    faults, added = Faults("The proxies were not imported: {reason}.", "PRX-2", "proxies"), []
    rows = read_proxy_rows(table, faults)
    with _registering(context, actor) as checker:
        index = VoterIndex(checker.voters.values())
        for line, giver, holder in identify_proxies(rows, index, faults):
            try:
                added.append(_add(checker, index, giver, holder))
            except BadLine as fault:
                faults.add(line, fault)
    return added
