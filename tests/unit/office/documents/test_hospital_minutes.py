# SPDX-License-Identifier: GPL-3.0-or-later
"""Results of an election to several bodies: substitutes, totals, ties, observations and signatures (DOC-4, DOC-5)."""

from __future__ import annotations

import csv
import io
import json
from dataclasses import replace

import pytest

from evote._core.manifest.ballot_options import Partner
from evote.office.documents.body_totals import totals_tables
from evote.office.documents.building_blocks import Table
from evote.office.documents.contest_minutes import contest_chapter
from evote.office.documents.contest_remarks import remarks_by_contest
from evote.office.documents.minutes import minutes_printout
from evote.office.documents.results_export import COLUMNS, results_csv, results_json
from evote.office.documents.results_spreadsheet import results_table
from support import sample_results
from support.document_text import minutes, words
from support.sample_hospital_results import discipline, four_contests
from support.sample_question_results import college, option, read, works_council


@pytest.mark.parametrize(
    ("contest", "full_members", "substitutes"),
    [
        ("cd-medecine", "A1 A2 B1 B2 B3 C1", "A3 A4 B4 B5 B6 C2"),
        ("cd-biologie", "A1 A2 A3 A4 A5 B1", "A6 A7 A8 A9 A10 B2"),
        ("cspm-2", "A1 A2 A3 B1 B2", "A4 A5 A6 A7 A8 A9 B3 B4 B5 B6"),
        ("cspm-3", "A1 A2 A3 A4 B1", "A5 A6 A7 A8 A9 A10 B2 B3"),
    ],
)
def test_minutes_name_full_members_and_substitutes_with_their_places(
    contest, full_members, substitutes
) -> None:
    reading = four_contests()
    sections = contest_chapter(reading, reading.contest(contest)).sections
    tables = {
        str(block.caption): block for each in sections for block in each.blocks if isinstance(block, Table)
    }
    for caption, names in (("Full members", full_members), ("Substitute members", substitutes)):
        assert [row[:2] for row in tables[caption].rows] == [(name, name[1:]) for name in names.split()]


def test_minutes_state_the_rule_and_flag_only_the_short_list() -> None:
    text = minutes(four_contests())
    assert text.count("also gets 2 substitutes,") == text.count("also gets 1 substitute,") == 2
    assert (
        text.count("too few candidates") == text.count("places filled: 6 of 8.") == 2
    )  # summary and chapter
    assert "1. A 6 2 A1, A2 A3, A4" in text
    assert text.count("Void votes 0") == 4


def test_exports_keep_substitutes_apart_from_the_elected() -> None:
    reading = four_contests()
    first = json.loads(results_json(reading))["contests"][0]["lists"][0]
    assert (first["elected"], first["substitutes"]) == (["A1", "A2"], ["A3", "A4"])
    row = next(csv.DictReader(io.StringIO(results_csv(reading).decode())))
    assert list(row) == [*COLUMNS, "substitutes_per_seat", "substitutes"]
    assert (row["elected"], row["substitutes"]) == ("A1; A2", "A3; A4")
    assert b'"A1, A2","A3, A4"' in results_table(reading, "en")


def test_minutes_total_each_body_over_its_colleges_and_sections() -> None:
    text = minutes(four_contests())
    assert "(CD), by list List Votes Percentage Seats A 56 ≈ 65.88% 7 B 26 ≈ 30.59% 4 C 3 ≈ 3.53% 1" in text
    assert "(CSPM), by list List Votes Percentage Seats A 3,688 ≈ 49.91% 7" in text
    assert "by union" not in text
    assert "by body" not in minutes(works_council())


def test_totals_divide_joint_votes_but_not_seats_and_name_what_is_left_out() -> None:
    held = discipline("Médecine", 50, 10)
    first, second = held.contest.lists
    joint = first.replace(name="A et B", unions=[Partner.make(name=name, parts=1) for name in "AB"])
    free = second.replace(name="Sans étiquette", affiliation="Sans étiquette")
    reading = read(
        held._replace(contest=held.contest.replace(lists=[joint, free])),
        discipline("Biologie", 40, 20),
        discipline("Pharmacie", 1, 1)._replace(counts=()),
        version=6,
    )
    lists, unions = totals_tables(reading.election.manifest, reading.outcomes)
    assert [row.name for row in lists.rows] == ["A et B", "A", "B", "Sans étiquette (CD, Médecine)"]
    assert [(row.votes, str(row.seats_text)) for row in unions.rows] == [
        (65, "4 + 5 shared"),
        (45, "2 + 5 shared"),
    ]
    assert str(lists.notes[0]) == "Not opened, and so not included: CD, Pharmacie."


def test_tie_names_the_next_candidates_but_no_full_member() -> None:
    assert "In line for seat 6: A3 (A) / B3 (B)." in minutes(four_contests())
    north, south = option("Nord", "Ada", "Bob"), option("Sud", "Cyd", "Dan")
    full = college("titulaires", "Cadres", 10, {north: 6, south: 4}, 1)
    second = college("suppléants", "Cadres", 10, {north: 5, south: 5}, 1)
    second = second._replace(contest=second.contest.replace(substitutes_of=full.contest.id))
    assert "In line for seat 1: Bob (Nord) / Cyd (Sud)." in minutes(read(full, second, version=3))


def test_combined_minutes_are_signed_once_and_repeat_a_complaint_only_in_its_contest() -> None:
    reading = four_contests()
    complaint, general = "[Roux] CD médecine : tirage contesté.", "Le CSPM, collège 22 n’existe pas."
    reading = replace(reading, act=reading.act.replace(remarks=f"{complaint}\n{general}"))
    found = remarks_by_contest(reading.election.manifest, reading.remarks)
    assert {contest: lines for contest, lines in found.items() if lines} == {"cd-medecine": [complaint]}
    text = words(minutes_printout(reading))
    assert [text.count(part) for part in (complaint, general, "Signatures of the committee")] == [2, 1, 1]
    assert "Contents CD, Médecine CD, Biologie" in text
    assert reading.act.signed_bytes().hex(" ", 2) in text
    extract = words(minutes_printout(reading, ["cspm-2"], operations=False))
    assert [extract.count(part) for part in (complaint, general, "Signatures of the committee")] == [1, 1, 1]


def test_college_selects_among_contests_that_share_a_title() -> None:
    manifest = works_council().election.manifest
    found = remarks_by_contest(manifest, "Membres titulaires (ouvriers et employés) : réclamation.")
    assert [contest for contest, lines in found.items() if lines] == [manifest.contests[0].id]


def test_contest_without_candidates_tells_the_organiser_what_to_check() -> None:
    assert minutes(works_council()).count("The organiser must check how vacant seats are filled") == 1


def test_first_page_gives_the_hours_and_lists_without_a_seat() -> None:
    first = words(replace(minutes_printout(sample_results.reading()), chapters=()))
    assert "The electronic vote was open from 24 November 2026" in first
    assert "3. Jeunes praticiens 800 0 –" in first.partition("Results by contest")[2]
