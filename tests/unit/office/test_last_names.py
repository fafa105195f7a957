# SPDX-License-Identifier: GPL-3.0-or-later
"""DOC-11: printed lists are sorted by last name where that is known, and last names stay private."""

from __future__ import annotations

import re
from html import unescape

import pytest

from evote import BallotBox, KeyPolicy, Office
from evote._core.record.attendance import AttendanceLine
from evote._core.record.attendance_list import read_attendance_list, write_attendance_list
from evote.notices import collect_notices
from evote.office.archive.purge import delete_voter_data
from evote.office.box.last_names import LAST_NAMES_FILE, read_last_names
from evote.office.documents.alphabetical_order import listed_name
from evote.office.setup.doubts import read_doubts, save_doubts
from evote.office.setup.election_folder_creation import roll_commitments
from evote.office.setup.second_round import remaining_roll
from evote.office.trustee.paper_sheets import prepare_paper_sheets
from evote.storage import MemoryStorage
from evote.storage.files import is_file, write_durably
from support.hosted import HostedElection
from support.paper import COUNT, PAPER, paper_draft
from support.second_verifier import LIST_CHECK

# The trustee's page is tested with the same names.
IN_ORDER = [
    "Abel, Zoé", "Dabo, Yann", "d'Arc, Jeanne", "de Gaulle, Yvonne", "Éluard, Paul", "Le Gall, Anne", "Lebon, Marc",
    "Łukasik, Ewa", "Madonna", "MARTIN, Émile", "Martin, Zoé", "Martin-Abel, Ada", "Martinez, Ada", "Zola, Ada",
]  # fmt: skip
ROWS = [name.partition(", ") for name in reversed(IN_ORDER)]
TABLE = "Matricule;Nom;Prénom\n" + "".join(
    f"{number};{last};{first}\n" for number, (last, _, first) in enumerate(ROWS, 1)
)


def with_roll(**fields):
    hosted = HostedElection.create(draft=paper_draft(KeyPolicy.server_held("Server"), **fields))
    hosted.office.import_roll(TABLE.encode())
    return hosted


def names_in(document):
    texts = map(unescape, re.findall(r">([^<]+)<", document.decode()))
    return [text for text in texts if text in IN_ORDER]


def test_office_prints_both_lists_by_last_name_and_purges_the_last_names():
    hosted = with_roll().run_until("paper", votes=["a"])
    assert names_in(hosted.office.paper_sheets(language="en")) == IN_ORDER
    hosted.at(PAPER.ends)
    count = COUNT.replace(
        station=0, post=0, set_aside=0, envelopes=0, note="",
        questions=[{"blank": 0, "void": 0, "votes": [0] * 3, "struck": [[0] * 4] * 3}],
    )  # fmt: skip
    hosted.exchange.enter_paper([count])
    hosted.run_until("minutes")
    assert names_in(hosted.office.attendance_list(reason="To sign.")) == IN_ORDER
    hosted.exchange.end_log()
    hosted.exchange.advance()
    save_doubts(hosted.folder, "roll", [{"en": "Ada Roy", "fr": "Ada Roy"}])
    delete_voter_data(hosted.folder, by="office", now=hosted.clock.now)
    assert read_doubts(hosted.folder, "roll") == []
    assert not is_file(hosted.folder / "private" / LAST_NAMES_FILE)


@pytest.mark.parametrize("fields", [{}, {"regime": "own-rules"}])
def test_trustees_get_last_names_only_in_a_format_that_no_earlier_release_reads(fields):
    hosted = with_roll(**fields).run_until("paper", votes=["a"])
    with BallotBox.open(hosted.folder, clock=hosted.clock) as box:
        data = box.export_attendance(actor="office", reason="To print.")
    assert (b"last_name" in data) == bool(fields)
    sheets = prepare_paper_sheets(hosted.folder, lambda: data, roll=TABLE.encode(), clock=hosted.clock)
    assert names_in(sheets.render("en")) == (IN_ORDER if fields else ["Madonna"])


def test_last_names_follow_the_roll_and_leave_its_digest_alone():
    office = Office.create(MemoryStorage(), paper_draft())
    private = office.folder / "private"
    office.import_roll(b"Matricule;Nom;Pr\xc3\xa9nom\n1;Zola;Ada\n")
    sealed = roll_commitments(office.folder)
    second = remaining_roll(office.voters(), office.draft, read_last_names(private) | {"2": "Gone"})
    assert read_last_names(private) == second.last_names == {"1": "Zola"}
    office.import_roll(b"Matricule;Nom\n1;Ada Zola\n", keep_salt=True)
    assert (read_last_names(private), roll_commitments(office.folder)) == ({}, sealed)


@pytest.mark.parametrize("data", [b"{", b"[]", b'{"1": 2}', b"\xff"])
def test_damaged_file_of_last_names_is_only_a_notice(tmp_path, data):
    write_durably(tmp_path / LAST_NAMES_FILE, data)
    with collect_notices() as noticed:
        assert read_last_names(tmp_path) == {}
    assert "is damaged" in str(*noticed.sentences)


@pytest.mark.parametrize("holder", ["", "2"])
def test_last_name_from_a_server_renames_nobody(holder):
    line = AttendanceLine("1", "Ada Zola", "c", "all", 1, 0, bytes(32), holder=holder, last_name="Roy")
    assert read_attendance_list(write_attendance_list([line])) == (line,)
    assert listed_name(line) == "Ada Zola"


def test_second_verifier_reads_a_list_with_last_names():
    line = AttendanceLine(
        "1", "Ada Zola", "c", "all", 1, 0, bytes(32), key=bytes(32), holder="2", last_name="Zola"
    )
    (found,) = LIST_CHECK.read_list(write_attendance_list([line]))
    assert (found.voter_id, found.name) == ("1", "Ada Zola")
