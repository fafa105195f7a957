# SPDX-License-Identifier: GPL-3.0-or-later
"""`Office.propose_secret` hands a folder's election over to a board."""

from __future__ import annotations

import json
from contextlib import suppress
from pathlib import Path

import pytest

from evote import Board, Contest, Draft, Office, ParameterError, StateError, keys, toy_draft
from evote.office.ceremony.dealer_key_generation import save_deal
from records.dkg_keys import made_in_a_circle
from records.honest import small_bureau
from support.dkg import bureau_of

DRAFT = toy_draft(Contest.of_lists("Council", {"Blue": ["Ann"], "Green": ["Bob"]}, seats=1))


def with_roll(folder: Path, draft: Draft) -> Office:
    office = Office.create(folder, draft, clock=lambda: draft.timetable.opens)
    office.import_roll([{"voter_id": one, "contests": draft.contests[0].id} for one in "abc"])
    return office


def drilled(folder: Path, draft: Draft = DRAFT) -> Office:
    office = with_roll(folder, draft)
    deal = keys.deal_keys(draft)
    save_deal(folder, deal.record)
    (folder / "ceremony/drill.json").write_bytes(keys.run_drill(deal).to_bytes())
    return office


def test_secret_has_the_folders_roll_and_leaves_it_unsealed(tmp_path) -> None:
    office = drilled(tmp_path / "election")
    secret = office.propose_secret()
    assert json.loads(secret.to_secret_bytes())["version"] == 1
    assert Board(secret, public={}, private={}).slot("a", "council").weight == 1
    assert not (office.record / "seal.json").exists()


def test_manifestos_reach_the_board(tmp_path) -> None:
    office = drilled(tmp_path / "election")
    (tmp_path / "blue.txt").write_bytes(b"Vote Blue.")
    file = office.add_profession("council", "blue", tmp_path / "blue.txt").file
    board = Board(office.propose_secret(), public={}, private={})
    board.advance(DRAFT.timetable.opens)
    assert board.record[f"professions/{file}"] == b"Vote Blue."


def test_grace_period_is_kept(tmp_path) -> None:
    closes = DRAFT.timetable.closes
    draft = DRAFT.replace(timetable=DRAFT.timetable.replace(grace_ends=closes + 600))
    office = drilled(tmp_path / "election", draft)
    assert office.propose_secret().election.manifest.timetable.grace_ends == closes + 600


@pytest.mark.parametrize("signed", [False, True], ids=["sealed", "proposed"])
def test_folder_with_a_seal_is_refused(tmp_path, signed: bool) -> None:
    office = drilled(tmp_path / "election")
    with suppress(StateError):  # signatures are missing
        Office(office.folder, signed=signed, clock=office.clock).seal()
    with pytest.raises(StateError, match="new folder and a new key") as refusal:
        office.propose_secret()
    assert refusal.value.check == "RMT-22"


def test_feature_that_a_board_lacks_is_refused(tmp_path) -> None:
    office = drilled(tmp_path / "election")
    office.allow_proxies(1)
    with pytest.raises(ParameterError, match="proxies") as refusal:
        Board(office.propose_secret(), public={}, private={})
    assert refusal.value.check == "BBD-7"


def test_folder_without_a_key_is_refused(tmp_path) -> None:
    with pytest.raises(StateError):
        with_roll(tmp_path / "election", DRAFT).propose_secret()


def test_key_without_a_dealer_gives_a_secret_that_keeps_its_circle(tmp_path) -> None:
    made = made_in_a_circle(small_bureau())
    office = with_roll(tmp_path / "election", bureau_of(3).replace(policy=small_bureau()))
    circle = made.finished.circle.to_bytes()
    save_deal(office.folder, made.finished.keys, beside={"circle.json": circle})
    (office.folder / "ceremony/drill.json").write_bytes(made.drill.to_bytes())

    data = office.propose_secret().to_secret_bytes()
    secret = keys.SealedElection.from_secret_bytes(data)
    assert json.loads(data)["version"] == 2
    assert secret.to_secret_bytes() == data
    board = Board(secret, public={}, private={})
    assert board.advance(office.clock()) == "trustees"
    assert circle in board.public.values()
