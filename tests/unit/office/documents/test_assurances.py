# SPDX-License-Identifier: GPL-3.0-or-later
"""The minutes promise no more than the security page, and say who could have got the key, whoever made it."""

from __future__ import annotations

from functools import cache

import pytest

from evote.office.documents.minutes import minutes_printout
from evote.office.documents.record_reader import read_record
from evote.verify import Report
from records.selftest_archive import unpacked
from support.document_text import words

MAKERS = {
    "plain": "One computer made the whole key",
    "circle-unbound": "people who are not a quorum could have kept all of it",
    "server-held": "Whoever runs the server, or copies its disk",
}


@cache
def minutes(record: str, language: str) -> str:
    return words(minutes_printout(read_record(unpacked()[0] / record, Report("end"))), language)


@pytest.mark.parametrize("record", MAKERS)
def test_annex_vouches_only_for_the_count_of_the_ballots_in_the_record(record: str) -> None:
    assert "to accept the count of these ballots." in minutes(record, "en")
    assert "a dishonest server could add, remove or replace some" in minutes(record, "en")
    assert "pour accepter le décompte de ces bulletins." in minutes(record, "fr")
    assert "accepter le résultat" not in minutes(record, "fr")


@pytest.mark.parametrize("record", MAKERS)
def test_minutes_name_only_the_way_in_which_the_key_was_made(record: str) -> None:
    text = minutes(record, "en")
    assert [name for name, sentence in MAKERS.items() if sentence in text] == [record]
    assert ("the page that the server sends" in text) == (record != "server-held")
