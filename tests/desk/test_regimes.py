# SPDX-License-Identifier: GPL-3.0-or-later
"""MAN-21, MAN-22: each regime, and none, gives the same answers in Python, by command and on the desk."""
# ruff: noqa: F811

from __future__ import annotations

import json
from pathlib import Path
from typing import NamedTuple

import pytest

from cli.test_counting_rules import said
from desk.test_hosted_election import site  # noqa: F401
from evote import Draft, KeyPolicy, Office, ParameterError
from evote._core.manifest.explicit_rule_defaults import complete_draft, format_version
from evote._core.manifest.regime import audience_contests, council_contests, regime_of, round_of
from evote._core.manifest.templates import QUESTION_TEMPLATES, small_list_election
from evote.office.documents.short_minutes import has_short_minutes
from evote.web import Elections
from support.desk_client import Desk
from support.hosted_desk import Site
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.election_templates import TEMPLATES
from voting_site.desk.prepare.election_copy import copied_draft
from voting_site.desk.rehearsal import _rehearsal_draft

FAR = 4_000_000_000


class Row(NamedTuple):
    regime: str | None
    template: str
    named: str
    is_free: bool  # may close early, and sign voters in by link
    server_key: bool
    server_key_offered: bool
    short_minutes: bool
    kept: str
    cerfa: bool
    stores_shares: bool


TABLE = [
    Row(None, "", "", True, True, True, True, "", False, True),
    Row("own-rules", "lists", "organisation’s own rules", True, True, True, True, "", False, True),
    Row("fr-works-council", "works-council", "French works council", False, False, False, False, "shares", True, True),
    Row("fr-civil-service", "civil-service", "French civil service", False, True, False, False, "data", False, False),
]  # fmt: skip
each_regime = pytest.mark.parametrize("row", TABLE, ids=lambda row: str(row.regime))


def is_accepted(votes: Elections, name: str, draft: Draft) -> bool:
    exchange = votes.create(name, draft)
    exchange.office.import_roll({"voter_id": number, "name": f"Voter {number}"} for number in range(3))
    try:
        exchange.submit()
    except ParameterError as error:
        if error.check not in ("MAN-20", "RMT-21"):
            raise
        return False
    return True


@each_regime
def test_python_follows_the_table(row: Row, tmp_path: Path) -> None:
    """A referendum shows no sign of any law, so every answer comes from the declaration."""
    draft = QUESTION_TEMPLATES["referendum"](FAR).replace(regime=row.regime, parameters="toy-512")
    votes, regime = Elections(tmp_path, url="https://club.example/votes", sign_in="/"), regime_of(draft)
    assert is_accepted(votes, "early", draft.replace(early_closing=True)) is row.is_free
    assert is_accepted(votes, "link", draft.replace(sign_in="link")) is row.is_free
    assert is_accepted(votes, "key", draft.replace(policy=KeyPolicy.server_held("club"))) is row.server_key
    assert has_short_minutes(draft) is row.short_minutes
    assert (regime.keeps_shares, regime.keeps_voter_data) == (row.kept == "shares", row.kept == "data")
    lists = small_list_election(FAR).replace(regime=row.regime)
    assert bool(council_contests(lists)) is bool(audience_contests(lists)) is row.cerfa
    assert format_version(complete_draft(draft)) == (5 if row.regime else 2)


@each_regime
def test_commands_follow_the_table(row: Row, tmp_path: Path) -> None:
    folder = tmp_path / "election"
    said("new", folder, "--template", "small", *(("--regime", row.regime) if row.regime else ()))
    assert format_version(complete_draft(Office(folder).draft)) == (5 if row.regime else 2)
    assert row.named in (shown := said("options", folder))
    assert ("held under" in shown) is bool(row.regime)
    said("options", folder, "--early-closing")
    said("options", folder, "--sign-in", "link")
    assert bool(Office(folder).draft.early_closing) is bool(Office(folder).draft.sign_in) is row.is_free
    assert ("SIRET" in said("council", "details", folder).upper()) is row.cerfa


def begin(desk: Desk, row: Row) -> Desk:
    if row.regime:
        return desk.begin(row.template, trial=False)
    desk.open("earlier", small_list_election(FAR))
    DeskElection(desk.office.folder).update_notes(example="lists")  # as an earlier release made it
    return desk


@each_regime
def test_desk_follows_the_table(row: Row, site: Site) -> None:
    desk = begin(site.desk, row)
    draft = desk.office.draft
    assert (draft.regime, draft.round) == (row.regime, row.regime and 1)
    assert bool(desk.step("hours/").page.select("[name=early_closing]")) is row.is_free
    assert ("Not for civil service" in desk.text) is (row.regime is None)
    assert bool(desk.step("bureau/").page.select("[name=key_holder][value=server]")) is row.server_key_offered
    ticked = [desk.field(name).has_attr("checked") for name in ("own_copy", "stores_shares")]
    assert ticked == [draft.mode == "REAL", row.stores_shares]
    desk.office.import_roll([{"voter_id": 1, "name": "Ada"}])
    DeskElection(desk.office.folder).update_notes(to_do=["review"], key_holder="laptop")
    assert bool(desk.step("bureau/").page.select("[name=sign_in][value=link]")) is row.is_free
    assert row.named in desk.step("review/").text
    assert bool(council_contests(draft)) is row.cerfa

    second = draft.replace(round=row.regime and 2)
    for made in (
        _rehearsal_draft(second),
        copied_draft(DeskElection(desk.office.folder), second, "Next", ""),
    ):
        assert (made.regime, made.round) == (second.regime, second.round)


def test_only_the_legal_templates_declare_a_law() -> None:
    declared = {name: one.regime for name, one in TEMPLATES.items() if one.regime != "own-rules"}
    assert declared == {
        "works-council": "fr-works-council",
        "civil-service": "fr-civil-service",
        "hospital": "fr-civil-service",
    }


def test_civil_service_test_that_becomes_real_stops_storing_shares(site: Site) -> None:
    desk = site.desk.begin("civil-service").step("bureau/")
    assert desk.field("stores_shares").has_attr("checked")
    desk.step("name/").save({"trial": False})
    notes = DeskElection(desk.office.folder).notes
    assert (notes.own_copy, notes.stores_shares) == (True, False)


def test_new_election_whose_origin_ends_in_2_is_a_first_round(site: Site, tmp_path: Path) -> None:
    origin = "vote.example.org/elections/2"
    said("new", folder := tmp_path / "election", "--template", "board")
    file = folder / "manifest.json"
    file.write_text(json.dumps(json.loads(file.read_text()) | {"origin": origin}))
    assert round_of(complete_draft(Office(folder).draft)) == 1

    undeclared = QUESTION_TEMPLATES["board"](FAR).replace(origin=origin)
    for draft, expected in ((undeclared, 1), (undeclared.replace(event="Board, second round"), 2)):
        site.desk.go("new/").fill(manifest=("manifest.json", draft.to_bytes())).press("Open this file")
        assert round_of(complete_draft(site.desk.office.draft)) == expected


def test_desk_declares_the_regime_of_a_draft_that_has_none(at) -> None:
    at.open("undeclared", QUESTION_TEMPLATES["works-council"](FAR))
    assert "does not declare its rules" in at.step("review/").text
    at.press("Apply the rules of French works council elections")
    assert (at.office.draft.regime, at.office.draft.round) == ("fr-works-council", 1)
    assert "does not declare its rules" not in at.text
    assert "Rules The election is held under the rules of French works council" in at.text
