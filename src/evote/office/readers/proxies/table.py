# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading a table of proxies against the roll, and accounting for each of its lines.

Spec: PRX-2
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from functools import partial
from typing import Final

from evote._core.record.roll import RegisteredVoter
from evote.office.readers.proxies.header import find_proxy_header
from evote.office.readers.proxies.headings import PROXY_COLUMNS, Side, meaning_of
from evote.office.readers.proxies.parties import plain_cell
from evote.office.readers.proxies.voter_index import Found, VoterIndex
from evote.phrases import Phrase
from evote.storage.tables.line_report import LineReason
from evote.storage.tables.people.reader import PeopleReader
from evote.storage.tables.people.unread_columns import CHANGES_NO_RIGHT, UnreadColumns
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import BadLine, Faults

MAX_PROXIES_BYTES: Final = 16 << 20
"""The size limit of a table of proxies."""
_NOBODY: Final = re.compile("(?i)non?|none|aucune?|n[ée]ant|0|(pr[ée]sent|absent|excus[ée]d?)e?")


def read_proxy_table(
    reader: TableReader, voters: Iterable[RegisteredVoter], faults: Faults
) -> list[tuple[int, str, str]]:
    """Return the line, the giver's id and the holder's id of each proxy in a table, and change nothing.

    Bad lines are added to `faults`, for the caller to refuse; `reader.lines` accounts for the others.

    Raises:
        ParameterError: The file is unreadable, its columns are unclear, or it has no proxy.
    """
    return _ProxyTable(reader, VoterIndex({voter.id: voter.name for voter in voters}), faults).read()


class _ProxyTable:
    def __init__(self, reader: TableReader, index: VoterIndex, faults: Faults) -> None:
        self._reader, self._index, self._faults = reader, index, faults
        self._people = PeopleReader(
            reader,
            PROXY_COLUMNS,
            faults,
            MAX_PROXIES_BYTES,
            doubles=False,
            find=partial(find_proxy_header, index),
            is_known=self._is_known,
        )
        reader.verify_encoding(faults, has_option=True)  # its names are looked up, and would not be found
        self._cells: list[str] = []
        givers, holders = self._sides("giver"), self._sides("holder")
        # In a list of members, most lines have no proxy. Under «Mandant», a line without a holder is a mistake.
        self._needs_holder = bool(givers & {Side.GIVER, Side.REPRESENTED}) and holders != {Side.MEMBER}
        is_by_holder = holders == {Side.MEMBER} or Side.RECEIVED in givers
        self._needs_giver = not is_by_holder and meaning_of(reader.header.heading_of("giver")).is_exact

    def _sides(self, who: str) -> set[Side]:
        header = self._reader.header
        return {meaning_of(header.heading_of(name)).side for name in header.positions if name.startswith(who)}

    def _is_known(self, cells: list[str]) -> bool:
        """Tell whether a row names an elector. A number alone may be a count, as in «Total 2»."""
        texts = [text for place in self._reader.header.places_read if (text := plain_cell(cells, place))]
        if any(self._index.candidates(text) for text in texts if not text.isdigit()):
            return True
        return bool(texts) and all(map(self._index.numbered, texts))

    def read(self) -> list[tuple[int, str, str]]:
        report, faults = self._reader.lines, self._faults
        lines: dict[tuple[str, str], int] = {}
        for line, row in self._reader.clean_rows(self._rows(), faults, 0):
            try:
                pairs = list(self._proxies_in(row))
            except BadLine as fault:
                faults.add(line, fault)
                continue
            if any(person.is_in_doubt for pair in pairs for person in pair):
                self._people.doubt(line, LineReason.OTHER_NAME, self._cells)
            firsts = [lines.setdefault((giver.voter, holder.voter), line) for giver, holder in pairs]
            if line not in firsts:
                reason = LineReason.NO_PROXY if self._is_known(self._cells) else LineReason.NO_ELECTOR
                reason = LineReason.SAME_PROXY if firsts else reason
                report.left_out.append(report.noted(line, reason, self._cells, min(firsts, default=0)))
        report.people, report.is_of_proxies = len(set(lines.values())), True
        self._people.finish()
        if not lines:
            faults.refuse_if_any()
            raise faults.error(
                Phrase("no line names a proxy holder") if self._cells else Phrase("it names no voter")
            )
        return [(line, giver, holder) for (giver, holder), line in lines.items()]

    def _rows(self) -> Iterator[tuple[int, list[str]]]:
        """Yield the rows. Beside a number, a name is often a formula's, and its error does not spoil the line."""
        positions = self._reader.header.positions
        looked_up = {
            positions.get(name): number
            for who in ("giver", "holder")
            if (number := positions.get(f"{who}_number")) not in (None, positions.get(who))
            for name in (who, f"{who}_first_name")
        }
        for line, cells in UnreadColumns(self._reader).noting(self._people.rows(), CHANGES_NO_RIGHT):
            self._cells = cells
            yield (
                line,
                [
                    "" if at in looked_up and not plain_cell(cells, at) else cell
                    for at, cell in enumerate(cells)
                ],
            )

    def _proxies_in(self, row: Mapping[str, str]) -> Iterator[tuple[Found, Found]]:
        """Yield the giver and the holder of each proxy on a line, or raise `BadLine`."""
        find, people_in = self._index.find, self._index.people_in
        giver, holder, received = (self._cells_of(who, row) for who in ("giver", "holder", "received_from"))
        if any(giver) and any(holder):
            names = [giver[0]] if any(giver[1:]) else people_in(giver[0])
            yield from ((find(name, *giver[1:]), find(*holder)) for name in names)
        elif any(giver) and self._needs_holder and self._is_known(self._cells):
            raise BadLine("holder is empty; name the proxy holder, or leave the line out")
        elif not any(giver) and (any(received) or (any(holder) and self._needs_giver)):
            raise BadLine("{column} is empty; fill it in on every line, without merged cells", column="giver")
        if any(received):
            yield from ((find(name), find(*giver)) for name in people_in(received[0]))

    def _cells_of(self, who: str, row: Mapping[str, str]) -> tuple[str, ...]:
        """Return a person's name, first name and number. A word such as «aucun» or «présent» is an empty cell."""
        cells = (row.get(name, "") for name in (who, f"{who}_first_name", f"{who}_number"))
        return tuple(
            "" if _NOBODY.fullmatch(cell) and not self._index.candidates(cell) else cell for cell in cells
        )
