# SPDX-License-Identifier: GPL-3.0-or-later
"""A register that an earlier release made gains the columns of voting codes."""

import pytest

from evote import Office
from evote.office.box.shared_box_resources import BoxContext
from support.credentials import Issuer
from support.hosted import hosted_draft


@pytest.mark.merge
def test_register_of_an_earlier_release_gets_the_new_columns(tmp_path, stores):
    office = Office.create(tmp_path / "old", hosted_draft())
    if any(stores):
        office.use_stores(*stores)
    office.import_roll("id,name\n1,Ada\n2,Bo\n")
    before = office.voters()
    with BoxContext.open(office.folder) as context, context.register.transaction() as connection:
        for column in ("voter_key", "letter", "signature"):
            connection.exec_driver_sql(f"ALTER TABLE entitlements DROP COLUMN {column}")
    assert office.voters() == before
    office.import_keys(Issuer(office.draft.origin, "12").keys)
    assert all(slot.key for voter in office.voters() for slot in voter.slots)
