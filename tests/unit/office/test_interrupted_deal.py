# SPDX-License-Identifier: GPL-3.0-or-later
"""KEY-P7: the next deal reports one that was killed, and removes its share files and no others."""

from __future__ import annotations

import shutil
from functools import partial
from unittest.mock import patch

import pytest

from evote import Office
from evote.manifest import small_list_election
from evote.notices import collect_notices
from evote.office.ceremony.dealer_key_generation import RandomCodes
from evote.office.ceremony.interrupted_deal import INTERRUPTED
from evote.office.ceremony.share_handover import write_share
from support.small_election import OPENS


def killed(tmp_path, before="save_deal"):
    """Return an office whose deal stopped with its shares in `stick`; a caller's writer cleans nothing up."""
    office = Office.create(tmp_path / "e", small_list_election(OPENS).replace(parameters="toy-512"))
    with patch(f"evote.office.organiser_api.{before}", side_effect=SystemExit), pytest.raises(SystemExit):
        deal(office, partial(write_share, folder=tmp_path / "stick"))
    return office


def deal(office, out):
    with collect_notices() as notices:
        files = office.deal_keys(RandomCodes(office.draft), out, again=True)
    return set(files.values()), list(notices.sentences)


@pytest.mark.parametrize("was_unplugged", [False, True])
def test_next_deal_reports_the_killed_one_and_leaves_only_new_shares(tmp_path, was_unplugged):
    office, out = killed(tmp_path), tmp_path / "stick"
    if was_unplugged:
        out = partial(write_share, folder=out.rename(tmp_path / "other-mount"))
    files, said = deal(office, out)
    assert (said[0], len(said)) == (str(INTERRUPTED), 1 + len(files))
    assert set(tmp_path.glob("*/*.share")) == files
    assert deal(office, tmp_path / "third")[1] == []


@pytest.mark.parametrize("is_copy", [False, True])
def test_shares_of_a_key_that_may_have_been_saved_are_kept(tmp_path, is_copy):
    office = killed(tmp_path, "save_deal" if is_copy else "UnsavedShares.forget")
    if is_copy:
        office = Office(shutil.copytree(office.folder, tmp_path / "copy"))
    files, said = deal(office, tmp_path / "new")
    assert (said, len(list(tmp_path.glob("stick/*.share")))) == ([], len(files))
