# SPDX-License-Identifier: GPL-3.0-or-later
"""REC-4, BBD-8: manifestos travel in the secret, and become public rows once."""

from __future__ import annotations

import json

import pytest

from evote import Board, EncodingError, ParameterError, SqlBoard, StateError
from evote._core.encoding.canonical_document_base import canonical_json
from evote.keys import SealedElection
from evote.keys.sealed_election import attachments_of, without_attachments
from support.board_election import CLOSES, OPENS, BoardElection, propose, with_manifesto
from support.forgery import refused

FILES = {"blue.txt": b"Vote Blue."}
DRAFT = with_manifesto(FILES["blue.txt"])
ROW = "record/professions/blue.txt"


def test_secrets_bytes_carry_them_unless_they_are_left_out() -> None:
    secret = propose(DRAFT, attachments=FILES)
    assert attachments_of(SealedElection.from_secret_bytes(secret.to_secret_bytes())) == FILES
    fields = json.loads(secret.to_secret_bytes())
    fields["attachments"][0]["data"] = "AAAA"
    with refused(EncodingError, "BBD-8"):
        SealedElection.from_secret_bytes(canonical_json(fields))
    del fields["attachments"]
    assert without_attachments(secret).to_secret_bytes() == canonical_json(fields)


@pytest.mark.parametrize("files", [{}, {"blue.txt": b"Vote Green."}, {**FILES, "other.txt": b""}])
def test_other_files_than_the_drafts_are_refused(files) -> None:
    with refused(ParameterError, "REC-4"):
        propose(DRAFT, attachments=files)


def test_new_board_is_refused_without_them_before_anything_is_stored(tmp_path) -> None:
    with refused(ParameterError, "REC-4"):
        Board(propose(DRAFT), public={}, private={})
    with refused(ParameterError, "REC-4"):
        SqlBoard.create(propose(DRAFT), f"sqlite:///{tmp_path}/votes.db")
    assert not list(tmp_path.iterdir())


def test_no_step_after_the_first_touches_their_rows() -> None:
    touched = []

    class Watched(dict):
        def __getitem__(self, name):
            touched.append(name)
            return super().__getitem__(name)

        def __setitem__(self, name, data):
            touched.append(name)
            super().__setitem__(name, data)

    vote = BoardElection(DRAFT, store={"public": Watched(), "private": {}}, attachments=FILES)
    vote.ask_trustees(OPENS)
    vote.cast("voter-a")
    assert vote.ask_trustees(CLOSES) == "ended"
    assert touched.count(ROW) == 1
    assert vote.finish()["council"]["blue"] == 1


def test_copy_checks_them(tmp_path) -> None:
    vote = BoardElection.opened(DRAFT, attachments=FILES)
    secret, url, rows = without_attachments(vote.secret), f"sqlite:///{tmp_path}/votes.db", vote.backup()
    with refused(StateError, "ANS-4"):
        SqlBoard.create(secret, url, public={**rows["public"], ROW: b"?"}, private=rows["private"])
    assert SqlBoard.create(secret, url, **rows).public[ROW] == FILES["blue.txt"]
