# SPDX-License-Identifier: GPL-3.0-or-later
"""A bundle of rankings can exceed the limit of all other files, and must still reach trustees and archives."""

from __future__ import annotations

import json
import sys
import tracemalloc
from pathlib import Path

import pytest

from evote import BallotBox, Choice, encrypt_ballot
from evote.ballot import base_table
from evote.office.archive.writer import pack_record
from evote.office.remote import shared_files
from evote.office.remote_client.file_listing import parse_listing
from evote.office.trustee_usb_file_exchange import export_election
from evote.storage.election.ballot_lookup import _nth_ballot
from evote.storage.election.record_folder import MAX_FILE_BYTES
from support.questions import contest, ranking

from .conftest import succeed
from .test_questions import hold_tally
from .test_ranking_setup import election
from .test_second_round import opened

LIMIT = 1 << 20  # stands for 64 MiB, which 190 rankings of ten options exceed


@pytest.mark.e2e
def test_large_bundle_is_served_exported_packed_and_archived(tmp_path: Path, monkeypatch) -> None:
    for name, module in list(sys.modules.items()):
        if name.startswith("evote.") and vars(module).get("MAX_FILE_BYTES") == MAX_FILE_BYTES:
            monkeypatch.setattr(module, "MAX_FILE_BYTES", LIMIT)
    office, voters = election(tmp_path, contest(ranking(8))), [f"v{number}" for number in range(20)]
    office.import_roll({"voter_id": voter, "name": voter} for voter in voters)
    opened(office)
    with BallotBox.open(folder := office.folder) as box:
        powers = base_table(box.public.key)
        for voter in voters:
            ballot = encrypt_ballot(box.public, box.slot(voter, "one"), Choice.ranking(["o2"]), powers=powers)
            box.cast(voter, ballot.to_bytes())
    office.close_vote()

    listed = {
        name: {"size": size, "tag": tag} for name, (size, tag) in shared_files.list_files(folder).items()
    }
    name, largest = max(parse_listing(json.dumps(listed).encode()).items(), key=lambda item: item[1].size)
    with shared_files.open_file(folder, name) as bundle:
        assert len(bundle.read()) == largest.size > LIMIT
        tracemalloc.start()
        found, (_, peak) = _nth_ballot(bundle, 15), tracemalloc.get_traced_memory()
        tracemalloc.stop()
        assert peak < 2 * len(found)
    for _ in range(2):  # the second export compares the files
        export_election(folder, tmp_path / "stick")
    assert (tmp_path / "stick" / name).stat().st_size == largest.size

    hold_tally(folder)
    pack_record(folder, tmp_path / "record.tar")
    codes = tmp_path / "codes"
    codes.write_text("president\tone good archive code\nsecretary\tanother good code\n")
    succeed("archive", folder, "--out", tmp_path / "archive.tar", "--codes", codes, "--reason", "test")
    assert all((tmp_path / name).stat().st_size > LIMIT for name in ("record.tar", "archive.tar"))
