# SPDX-License-Identifier: GPL-3.0-or-later
"""CSV and JSON export of results, with spreadsheet formulas escaped."""

from __future__ import annotations

import csv
import io
import json
from dataclasses import replace

import pytest

from evote.office.documents.results_export import COLUMNS, results_csv, results_json
from support import sample_results


@pytest.fixture(scope="module")
def reading():
    return sample_results.reading()


def rows(data: bytes, delimiter: str = ",") -> list[dict[str, str]]:
    return list(csv.DictReader(io.StringIO(data.decode("utf-8-sig"), newline=""), delimiter=delimiter))


def test_results_csv_has_one_row_per_candidate_list(reading) -> None:
    """DOC-7"""
    found = rows(results_csv(reading))
    assert tuple(found[0]) == COLUMNS
    assert len(found) == sum(len(one.contest.lists) for one in reading.contests)
    line = next(one for one in found if (one["contest"], one["list"]) == ("ph", "liste-1"))
    assert (line["votes"], line["share_numerator"], line["share_denominator"]) == ("3608", "3608", "7289")
    assert (line["mode"], line["verified"], line["list_seats"]) == ("TEST", "yes", "3")
    assert line["elected"].count(";") == 2


def test_excel_results_csv_has_byte_order_mark_and_semicolons(reading) -> None:
    data = results_csv(reading, excel=True)
    assert data.startswith(b"\xef\xbb\xbfelection;mode;")
    assert rows(data, ";") == rows(results_csv(reading))


@pytest.mark.parametrize("name", ["=1+1", "+33 1", "-2+3", "@SUM(A1)", '=HYPERLINK("x";"y")'])
def test_results_csv_escapes_spreadsheet_formulas(reading, name) -> None:
    first = reading.contests[0]
    lists = first.contest.lists
    contest = first.contest.replace(lists=(lists[0].replace(name=name), *lists[1:]))
    hostile = replace(reading, contests=(replace(first, contest=contest),))
    assert rows(results_csv(hostile))[0]["name"] == "'" + name
    assert rows(results_csv(hostile, excel=True), ";")[0]["name"] == "'" + name
    assert json.loads(results_json(hostile))["contests"][0]["lists"][0]["name"] == name


def test_results_json_includes_every_contest(reading) -> None:
    answer = json.loads(results_json(reading))
    assert [one["contest"] for one in answer["contests"]] == ["hu", "ph", "contractuels"]
    assert [one["list_seats"] for one in answer["contests"][1]["lists"]] == [3, 2, 0, 0, 0]
    assert answer["contests"][2]["vacant"] == 1
    assert (answer["mode"], answer["verified"]) == ("TEST", True)


def test_results_csv_leaves_withheld_counts_empty(reading) -> None:
    first = reading.contests[0]
    outcome = first.outcome.replace(withheld=True)
    withheld = replace(first, minutes=first.minutes.replace(outcome=outcome))
    line = rows(results_csv(replace(reading, contests=(withheld,))))[0]
    assert (line["blank"], line["votes_cast"], line["votes"]) == ("", "", "")
    assert int(line["voters"]) > 0
