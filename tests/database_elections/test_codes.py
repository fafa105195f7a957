# SPDX-License-Identifier: GPL-3.0-or-later
"""A vote with voting codes, on two servers (BBD-28, BBD-29)."""

from __future__ import annotations

import tarfile
from io import BytesIO

import pytest

from evote import verify
from evote.verify.claims.credential_checks import CredentialReport
from support.coded_vote import CodedVote
from support.embedded_database import DatabaseHost
from support.offline_check import answers_to
from support.second_verifier import second_report
from support.sql_boards import address_on
from support.two_servers import DATA_ONLY

pytestmark = pytest.mark.e2e


def test_letter_replaced_on_one_server_holds_on_the_other_and_the_record_verifies(postgres, tmp_path) -> None:
    first = DatabaseHost(address_on(postgres, "postgresql"))
    coded = CodedVote(first).open()
    coded.cast("1")
    coded.host = second = first.another()
    lost = coded.prepared("2")
    coded.vote.accept_notes(coded.issuer.replace("2"))
    assert coded.send("2", *lost) == "ELG-8"
    coded.cast("2")
    coded.cast("3", "board")
    second.count()
    first.count()

    assert coded.report() == CredentialReport(True, marks=3, replaced=1, by_proxy=0, to_ask=())
    assert [bool(coded.vote.prove_attendance(one, "council")) for one in "23"] == [True, False]
    with tarfile.open(fileobj=BytesIO(first.browser().get("/agm/published/record.tar").content)) as archive:
        archive.extractall(tmp_path, **DATA_ONLY)
    verify.verify_record(tmp_path / "record", election=coded.vote.election_id)
    assert second_report(tmp_path / "record").findings == []
    assert answers_to(tmp_path / "record")[0]["answer"] == "adopted"
