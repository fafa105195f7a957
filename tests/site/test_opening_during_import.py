# SPDX-License-Identifier: GPL-3.0-or-later
"""A vote that is run by commands does not open on half of its accounts (ACT-2)."""

from __future__ import annotations

from collections.abc import Callable
from unittest.mock import Mock, patch

import pytest

from evote import Office
from evote.errors import StateError
from support.local_site import LocalSite


def test_vote_opens_only_once_an_interrupted_import_is_repeated(start_site: Callable[..., LocalSite]) -> None:
    office = Office(start_site("sealed").folder / "election")
    from voting_site.accounts.voter_usernames import voter_id, voter_users
    from voting_site.office.account_import import stored_fields, sync_accounts

    table = {voter_id(user): stored_fields(user) for user in voter_users()}
    voter_users().delete()
    with patch("voting_site.batches.BATCH_SIZE", 2), pytest.raises(SystemExit):
        sync_accounts(table, partial=False, complete=False, progress=Mock(side_effect=SystemExit))
    with pytest.raises(StateError, match="evote-site load-accounts"):
        office.open_vote()
    sync_accounts(table, partial=False, complete=False)
    office.open_vote()
