# SPDX-License-Identifier: GPL-3.0-or-later
"""KEY-P7: the next deal reports one that was killed, and removes no share file."""

from __future__ import annotations

import shutil
from functools import partial
from unittest.mock import patch

import pytest

from evote import Office
from evote._core.manifest.templates import small_list_election
from evote.errors import WrongFile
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


def test_next_deal_reports_the_killed_one_once_and_deletes_nothing(tmp_path):
    office, stick = killed(tmp_path), tmp_path / "stick"
    old = {path: path.read_bytes() for path in stick.iterdir()}
    files, said = deal(office, partial(write_share, folder=stick))
    assert said == [str(INTERRUPTED)]
    assert {path: path.read_bytes() for path in set(stick.iterdir()) - files} == old != {}
    assert deal(office, tmp_path / "third")[1] == []


def test_deal_into_the_folder_of_a_killed_one_asks_for_an_empty_folder(tmp_path):
    with pytest.raises(WrongFile, match="choose an empty folder"):
        deal(killed(tmp_path), tmp_path / "stick")


@pytest.mark.parametrize("is_copy", [False, True])
def test_deal_of_a_key_that_may_have_been_saved_is_not_called_interrupted(tmp_path, is_copy):
    office = killed(tmp_path, "save_deal" if is_copy else "forget_unsaved_key")
    if is_copy:
        office = Office(shutil.copytree(office.folder, tmp_path / "copy"))
    files, said = deal(office, tmp_path / "new")
    assert (said, len(list(tmp_path.glob("stick/*.share")))) == ([], len(files))
