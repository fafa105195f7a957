# SPDX-License-Identifier: GPL-3.0-or-later
"""What is shown for an election on a `Board`, whose seal names no software and which has no commands."""

from __future__ import annotations

import pytest

from evote import StateError
from evote.office.documents.minutes import minutes_printout
from evote.office.documents.record_reader import read_record
from evote.storage import copy_files
from evote.verify import Report
from support.board_election import CLOSES, BoardElection
from support.document_text import words


def test_minutes_of_a_board_name_no_unspecified_software(tmp_path) -> None:
    vote = BoardElection.opened()
    vote.cast("voter-a")
    vote.finish()
    copy_files(vote.board.record, tmp_path)
    text = words(minutes_printout(read_record(tmp_path, Report("end"))))
    assert "Encryption: toy-512." in text
    assert "unspecified" not in text
    assert "0000 0000" not in text


def test_act_that_a_board_has_dated_in_the_future_names_no_command() -> None:
    vote = BoardElection.opened()
    vote.board.advance(CLOSES + 3600)
    with pytest.raises(StateError, match="wait until it has proposed the act again") as caught:
        vote.trustees[0].review(vote.board.public, CLOSES)
    assert caught.value.check == "ACT-12"
