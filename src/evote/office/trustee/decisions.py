# SPDX-License-Identifier: GPL-3.0-or-later
"""The bureau's decisions to go on despite a missing ballot or fingerprint, or unchecked voting codes.

A decision is one line of a file in the folder where it was stated. It travels with the trustees' files, by
`Office.collect` or `RemoteElection.sync`. The file is unsigned, so it never excuses anybody from the check.

Spec: ELG-11, CKP-3, RMT-11
"""

from __future__ import annotations

from collections.abc import Iterable

from evote._core.record.remarks import MAX_DECISIONS_BYTES, decisions_name, publishable_remarks
from evote._core.record.sealed_election_data import PublicElection
from evote.errors import ParameterError
from evote.office.count.remarks_for_minutes import Remarks
from evote.storage.election.acts_awaiting_signatures import MINUTES, ActsFolder
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, is_link, paths_in, read_bounded, write_durably


def decisions_file(folder: Location, election: PublicElection) -> Location:
    """Return a folder's file of decisions for an election."""
    return folder / decisions_name(election.id)


def has_decisions(folder: Location) -> bool:
    """Tell whether a folder has decisions for any election, without reading its record."""
    return any(paths_in(folder, "decisions-*.txt", leftovers=True))


def read_decisions(folder: Location, election: PublicElection, *, missing_from: str = "") -> list[str]:
    """Return the decisions in an untrusted folder, except those that the remarks `missing_from` contain."""
    file = decisions_file(folder, election)
    if is_link(file) or not is_file(file):
        return []
    lines = publishable_remarks(read_bounded(file, MAX_DECISIONS_BYTES).decode(errors="replace")).splitlines()
    return [line for line in map(str.strip, lines) if line not in missing_from]


def add_decisions(folder: Location, election: PublicElection, lines: Iterable[str]) -> bool:
    """Store decisions, each once; return whether any was new."""
    known = read_decisions(folder, election)
    if not (new := [line for line in map(publishable_remarks, lines) if line not in known]):
        return False
    data = "\n".join([*known, *new]).encode()
    if len(data) > MAX_DECISIONS_BYTES:
        raise ParameterError("The decision is too long; put its reasons in an annex.", check="ELG-11")
    write_durably(decisions_file(folder, election), data)
    return True


def with_decisions(folder: Location, remarks: str | None) -> str | None:
    """Add a folder's decisions to the remarks for `Office.count`. None leaves proposed minutes as they are."""
    if not has_decisions(folder):
        return remarks
    if remarks is None and (ActsFolder(folder).has(MINUTES) or Remarks(folder).are_final()):
        return None
    text = Remarks(folder).proposed() if remarks is None else remarks
    missing = read_decisions(folder, ElectionFolder(folder).election(), missing_from=text)
    return "\n".join([*missing, *text.splitlines()])
