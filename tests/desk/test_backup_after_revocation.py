# SPDX-License-Identifier: GPL-3.0-or-later
"""Whatever takes access away is backed up at once, so that no restore brings it back."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from io import StringIO
from pathlib import Path
from unittest.mock import patch

import pytest
from django.core.management import call_command
from django.test import override_settings

from desk.test_hosted_election import SUBMIT, prepare_lists, prepare_meeting
from desk.test_organiser_accounts import act, join
from desk.test_sign_in_by_link import voter_page
from evote import StateError
from evote.storage.election.replaced_folder import mark_replaced
from evote.storage.election.spare_folder import SPARE_FILE
from evote.storage.files import write_durably
from support.hosted_desk import BUREAU, hosting


@contextmanager
def backed_up(folder: Path) -> Iterator[None]:
    """Assert that the block makes a backup due."""
    from voting_site.backup.unit import SiteBackups

    with (
        override_settings(BACKUP_TO=folder / "backups"),
        patch("voting_site.backup_state.site_folder", return_value=folder),
    ):
        before = SiteBackups(folder).changes().digest
        yield
        assert SiteBackups(folder).changes().digest != before


def test_replaced_links_and_changed_accounts_of_voters_are_backed_up(tmp_path: Path) -> None:
    with hosting(tmp_path) as site:
        from voting_site.accounts.models import Account
        from voting_site.office.account_import import stored_fields, sync_accounts
        from voting_site.office.corrections import correct
        from voting_site.votes import find_vote, using_vote

        prepare_meeting(site.desk).choose(sign_in="link").press(SUBMIT)
        site.tick()
        account = Account.objects.get(user__last_name="M1")
        with using_vote(find_vote("club")):
            with backed_up(tmp_path):
                correct(account, {"email": "new@example.org"})
            with backed_up(tmp_path):
                row = stored_fields(account.user) | {"email": "newer@example.org"}
                sync_accounts({"1": row}, partial=True, complete=False)
        with backed_up(tmp_path):
            voter_page(site, "M2").press("Block")


def test_replaced_site_loads_no_accounts(tmp_path: Path) -> None:
    """BAK-40: its database may be its successor's."""
    with hosting(tmp_path) as site:
        from voting_site.accounts.models import Account
        from voting_site.office.account_import import sync_accounts
        from voting_site.votes import find_vote, using_vote

        prepare_meeting(site.desk).press(SUBMIT)
        site.tick()
        before = Account.objects.count()
        vote = find_vote("club")
        private = vote.folders[0] / "private"
        (private / SPARE_FILE).write_text(str(tmp_path / "unmounted-spare"))
        mark_replaced(private)
        with using_vote(vote), pytest.raises(StateError, match="restored elsewhere"):
            sync_accounts({}, partial=False, complete=True)
        assert Account.objects.count() == before > 0


def test_accounts_are_loaded_although_another_election_was_restored_elsewhere(tmp_path: Path) -> None:
    with hosting(tmp_path) as site:
        from django.db import connection

        from voting_site.accounts.models import Account
        from voting_site.backup.replaced_site import verify_may_load_accounts
        from voting_site.office.account_import import stored_fields, sync_accounts
        from voting_site.votes import find_vote, using_vote

        prepare_meeting(site.desk).press(SUBMIT)
        site.tick()
        vote = find_vote("club")
        private = tmp_path / "other/private"
        write_durably(private / SPARE_FILE, bytes(tmp_path / "unmounted-spare"))
        mark_replaced(private)
        with override_settings(ELECTIONS=[private.parent]), using_vote(vote):
            row = stored_fields(Account.objects.get(user__last_name="M1").user) | {"email": "new@example.org"}
            sync_accounts({"1": row}, partial=True, complete=False)
            assert Account.objects.filter(user__email="new@example.org").exists()
            # In PostgreSQL the successor has the same accounts, and may hold this vote as a draft.
            with patch.object(connection, "vendor", "postgresql"):
                with pytest.raises(StateError, match="restored elsewhere"):
                    verify_may_load_accounts(vote.folders)
                write_durably(vote.folders[0] / "record/open.json", b"")
                verify_may_load_accounts(vote.folders)


def test_revoked_link_of_a_trustee_is_backed_up(tmp_path: Path) -> None:
    with hosting(tmp_path) as site:
        from voting_site.desk.election_folders import DeskElection
        from voting_site.desk.hosted.trustee_mail import forget_link

        prepare_lists(site.desk, BUREAU).press(SUBMIT)
        site.tick()
        with backed_up(tmp_path):
            forget_link(DeskElection(site.desk.office.folder), "anne")


def test_removed_and_reset_officers_are_backed_up(tmp_path: Path) -> None:
    with hosting(tmp_path) as site:
        join(site)
        site.desk.go("organisers/")
        with backed_up(tmp_path):
            act(site, "End their access now")
        with backed_up(tmp_path):
            call_command("make_officer", "organiser", role="organiser", stdout=StringIO())
