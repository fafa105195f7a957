# SPDX-License-Identifier: GPL-3.0-or-later
"""Only random codes in mode TEST get the lowest password cost with a key of real size (KEY-9)."""

from __future__ import annotations

from dataclasses import replace

import pytest

from evote import Office, params
from evote.crypto.sealing import TOY_COST, SealingCost
from evote.keys.codes import random_code
from evote.keys.share_file import read_share_file
from evote.manifest.template import demonstration
from evote.trial import bureau

STANDARD = replace(TOY_COST, passes=2)  # stands in for the standard cost, which takes a second


def create_office(folder, monkeypatch, mode: str) -> Office:
    monkeypatch.setitem(params._SETS, "toy-512", replace(params.parameter_set("toy-512"), toy=False))
    monkeypatch.setattr("evote.keys.ceremony.STANDARD_COST", STANDARD)
    return Office.create(folder, demonstration(1_800_000_000, "toy-512", 3).replace(mode=mode))


def costs(office: Office) -> set[SealingCost]:
    return {read_share_file(path).sealed.box.cost for path in office.folder.glob("shares/*.share")}


@pytest.mark.parametrize(("mode", "cost"), [("TEST", TOY_COST), ("REAL", STANDARD)])
def test_played_bureau_gets_the_lowest_cost_only_in_a_test(tmp_path, monkeypatch, mode, cost) -> None:
    office = create_office(tmp_path, monkeypatch, mode)
    bureau.deal(office.folder)
    assert costs(office) == {cost}


def test_chosen_codes_get_the_standard_cost_even_in_a_test(tmp_path, monkeypatch) -> None:
    office = create_office(tmp_path, monkeypatch, "TEST")
    codes = {member.id: random_code() for _, member in office.draft.policy.members}
    office.deal_keys(codes, office.folder / "shares")
    assert costs(office) == {STANDARD}
