# SPDX-License-Identifier: GPL-3.0-or-later
"""A vote with voting codes, on two servers (BBD-28, BBD-29)."""

from __future__ import annotations

import pytest

from evote.verify.claims.credential_checks import CredentialReport
from support.coded_vote import CodedVote
from support.embedded_database import DatabaseHost
from support.sql_boards import address_on
from support.two_servers import verified_download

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
    archive = first.browser().get("/agm/published/record.tar")
    verified_download(archive, tmp_path, coded.vote.election_id)
