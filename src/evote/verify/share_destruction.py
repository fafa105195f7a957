# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of published statements that key shares were destroyed.

Spec: KEY-12
"""

from __future__ import annotations

from evote.board.record_folder import RecordFolder
from evote.errors import VerificationError
from evote.record import layout
from evote.record.election import PublicElection
from evote.record.share_statements import ShareDestruction, verify_statement
from evote.verify.report import Step


def audit_destructions(folder: RecordFolder, election: PublicElection, step: Step) -> tuple[str, ...]:
    """Verify the published statements of key share destruction; return the names of the trustees with a valid one.

    Spec: KEY-12
    """
    names = []
    for name in folder.names_in(layout.DESTROYED):
        with step.finding(name):
            statement = folder.read(name, ShareDestruction)
            verify_statement(election.keys, election.id, statement, check="KEY-12")
            if layout.destruction_path(statement.trustee) != name:
                raise VerificationError("The statement is filed under another name.", check="KEY-12")
            names.append(election.keys.trustee(statement.trustee)[1].name)
    return tuple(names)
