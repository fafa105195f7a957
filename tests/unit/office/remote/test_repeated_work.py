# SPDX-License-Identifier: GPL-3.0-or-later
"""A trustee's request reads only what it needs, and what a process keeps follows its source."""

from __future__ import annotations

from unittest.mock import patch

import chardet
import pytest

from evote import Office
from evote._core.record.tally import SeatsRecord
from evote.errors import VerificationError
from evote.office import trustee_usb_file_exchange
from evote.office.remote.refusal import ExchangeRefusal
from evote.office.remote.snapshot import RemoteDuty
from evote.office.trustee_file_checks import InboxValidator
from evote.storage.files import remove_file, write_durably
from support.hosted import HostedElection, hosted_draft
from support.hosted_stages import HostedAt
from support.shortcuts import bypassed


def test_one_file_is_checked_and_served_without_reading_the_others() -> None:
    (council,) = hosted_draft().contests
    draft = hosted_draft(contests=[council, council.replace(id="board", title="Board", body="Board")])
    hosted = HostedElection.create(draft=draft).run_until("voting")
    hosted.cast(contest="board")
    hosted.run_until("decryption").do("alice", RemoteDuty("decrypt"))
    name = "board.json"
    assert list(InboxValidator.of(hosted.folder, only=name).sums) == ["board"]

    listing = trustee_usb_file_exchange._names_below
    with patch.object(trustee_usb_file_exchange, "_names_below", wraps=listing) as listed:
        assert hosted.seat("bruno").read_file("ceremony/keys.json")
        with pytest.raises(ExchangeRefusal):
            hosted.seat("bruno").read_file(f"inbox/alice/{name}")
    assert [call.args[1] for call in listed.call_args_list] == ["ceremony", "inbox/alice"]

    remove_file(hosted.folder / "record/sums/board.json")
    with pytest.raises(VerificationError, match="not to be opened"):
        InboxValidator.of(hosted.folder, only=name).verify_file(
            "alice", name, hosted.read(f"inbox/alice/{name}")
        )


def test_seal_is_parsed_again_only_when_it_changes(hosted_at: HostedAt) -> None:
    office = hosted_at("minutes").office
    with bypassed():
        seal = office.election.seal
        assert seal is office.election.seal
        write_durably(office.folder / "record/seal.json", seal.replace(keys=bytes(32)).to_bytes())
        with pytest.raises(VerificationError, match="other keys"):
            _ = office.election


def test_encoding_of_a_draft_is_detected_again_only_when_it_changes(tmp_path) -> None:
    draft = hosted_draft().replace(title="Élection du comité")
    office = Office.create(tmp_path / "election", draft)
    assert office.draft == draft
    file = office.folder / "manifest.json"
    with patch("chardet.detect", wraps=chardet.detect) as detect:
        assert (office.draft, detect.call_count) == (draft, 0)
        file.write_text(file.read_text("utf-8").replace("comité", "syndicat"), "utf-16")
        assert office.draft.title == "Élection du syndicat"
        assert detect.called


def test_derived_values_follow_a_changed_copy_and_stay_out_of_the_encoding(hosted_at: HostedAt) -> None:
    hosted = hosted_at("minutes")
    manifest, seats = (
        hosted.office.election.manifest,
        SeatsRecord.from_bytes(hosted.read("record/seats/council.json")),
    )
    (council,), (unit,) = manifest.contests, manifest.counting.units
    assert council.questions is council.questions
    assert seats.questions is seats.questions
    manifest.pairs["a"] = "b"
    assert (manifest.pairs, manifest._sum_names) == ({}, ("council",))
    assert (dict(council), hash(council)) == (dict(council.replace()), hash(council.replace()))
    with bypassed():
        assert manifest.to_bytes() == hosted.read("record/manifest.json")

    other = council.model_copy(update={"id": "other", "substitutes_of": "council"})
    assert other.questions[0].id == "other"
    assert seats.model_copy(update={"contest": "other"}).questions[0].question == "other"
    assert manifest.model_copy(update={"contests": (council, other)}).pairs == {"other": "council"}
    counting = manifest.counting.replace(units=[unit, unit.replace(id="north")])
    assert manifest.model_copy(update={"counting": counting})._sum_names == ("council", "north")
