# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-35: one server counts a vote, and another makes its archive and holds it."""

from __future__ import annotations

import pytest

from evote import StateError
from evote.web import Elections
from support.forgery import refused
from support.hosted import GRACE_ENDS
from support.hosted_archives import KEEPERS, audited
from support.two_servers import Site, verify_thrice

pytestmark = pytest.mark.e2e


def test_archive_of_another_process_is_accepted_by_all_verifiers(site: Site) -> None:
    site.serve("plain_wsgi")
    vote = site.open_vote()
    for member in "12345":
        site.cast("agm", member, "together")
    site.set_time(GRACE_ENDS + 60)
    site.votes.tick()

    other = Elections(site.address, url=site.url, sign_in="/")["agm"]
    out = site.folder / "archive"
    assert other.archive(out, KEEPERS)
    assert b"Voter 5" in audited(out)[1]
    verify_thrice(out / "record", vote.election_id)

    other.set_legal_hold("Case 12")
    with refused(StateError, "ARC-5"):
        vote.close_file(by="Ada")
    other.set_legal_hold("")
    vote.close_file(by="Ada")
