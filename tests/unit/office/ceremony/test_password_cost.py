# SPDX-License-Identifier: GPL-3.0-or-later
"""Only random codes in mode TEST get the lowest password cost with a key of real size (KEY-9)."""

from __future__ import annotations

from dataclasses import replace

import pytest

from evote import Office
from evote._core import params
from evote._core.crypto.password_encryption import TOY_COST, PasswordCost
from evote._core.manifest.hospital_election_drafts import demonstration_draft
from evote.keys.activation_codes import random_code
from evote.office.ceremony.share_files import read_share_file
from evote.testing.demo import scripted_bureau

STANDARD = replace(TOY_COST, passes=2)  # stands in for the standard cost, which takes a second


def create_office(folder, monkeypatch, mode: str) -> Office:
    monkeypatch.setitem(params._SETS, "toy-512", replace(params.parameter_set("toy-512"), toy=False))
    monkeypatch.setattr("evote.office.ceremony.dealer_key_generation.STANDARD_COST", STANDARD)
    return Office.create(folder, demonstration_draft(1_800_000_000, "toy-512", 3).replace(mode=mode))


def costs(office: Office) -> set[PasswordCost]:
    return {read_share_file(path).sealed.box.cost for path in office.folder.glob("shares/*.share")}


@pytest.mark.parametrize(("mode", "cost"), [("TEST", TOY_COST), ("REAL", STANDARD)])
def test_demo_key_shares_use_lowest_password_cost_only_in_test_mode(
    tmp_path, monkeypatch, mode, cost
) -> None:
    office = create_office(tmp_path, monkeypatch, mode)
    scripted_bureau.deal(office.folder)
    assert costs(office) == {cost}


def test_supplied_activation_codes_use_standard_password_cost_in_test_mode(tmp_path, monkeypatch) -> None:
    office = create_office(tmp_path, monkeypatch, "TEST")
    codes = {member.id: random_code() for _, member in office.draft.policy.members}
    office.deal_keys(codes, office.folder / "shares")
    assert costs(office) == {STANDARD}
