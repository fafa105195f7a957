# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk asks which spelling is right where a table's encoding is a guess."""

from __future__ import annotations

from desk.test_hosted_election import site  # noqa: F401 - a fixture
from desk.test_simple_vote import MEETING, REVIEW, begin

# ruff: noqa: F811 - the fixture

CZECH = "Number;Name;Email\n1;Jiří Dvořák;a@example.org\n2;Anna Černá;b@example.org\n"


def test_roll_is_imported_once_a_spelling_is_chosen(site):
    desk = begin(site, MEETING | {"voters": "", "table": ("a.csv", CZECH.encode("cp1250"))}).press(REVIEW)
    assert "Anna Černá (cp1250)" in desk.text
    assert "Anna Èerná (cp1252)" in desk.text
    assert "Choose the spelling" in desk.press("Use this spelling").text
    desk.fill(encoding="cp1250").press("Use this spelling")
    assert [voter.name for voter in desk.office.voters()] == ["Jiří Dvořák", "Anna Černá"]
    assert "open-question" not in [finding.kind for finding in desk.office.review()]


def test_name_with_lost_letters_is_to_be_corrected(site):
    table = CZECH.replace("Jiří Dvořák", "?ukasz Wi?cek").encode()
    desk = begin(site, MEETING | {"voters": "", "table": ("a.csv", table)}).press(REVIEW)
    assert "question marks" in desk.text


def test_candidates_are_read_once_a_spelling_is_chosen(at):
    at.begin("ranking").read("Candidate\nJiří Dvořák\nAnna Černá\n".encode("cp1250"))
    assert "were read. Check" not in at.text
    at.fill(encoding="cp1250").press("Use this spelling").save({"b0-0-seats": 1})
    (question,) = at.office.draft.questions.values()
    assert [option.name for option in question.options] == ["Jiří Dvořák", "Anna Černá"]
