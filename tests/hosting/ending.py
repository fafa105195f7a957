# SPDX-License-Identifier: GPL-3.0-or-later
"""The check with which every case ends."""

from __future__ import annotations

import io
import json
import re
import tarfile
from collections import Counter
from collections.abc import Collection
from pathlib import Path

from evote import RecordFolder, verify_record
from evote._core.crypto.merkle import leaf_hash, root_of
from evote._core.record.checkpoint import Checkpoint
from evote.storage.election.ballot_lookup import check_reference_in
from hosting.drivers.host import MINUTE, PUBLISHES, VOTE, Host
from support.embedded import page_of
from support.folders import DATA_ONLY
from support.form_client import text_of


def continue_halted_votes(host: Host) -> None:
    host.tick()
    for vote in host.observed.votes:
        host.continue_if_halted(vote)


def count(host: Host) -> None:
    """Let the closing time pass, and the trustees do what they are asked."""
    if host.now < PUBLISHES < host.election().timetable.closes:
        host.wait_until(PUBLISHES)
    for vote in host.observed.votes:
        host.set_time(max(host.now, host.election(vote).timetable.grace_ends) + MINUTE)
        host.settle(vote)


def finish(host: Host, *, lost: Collection[str] = ()) -> None:
    """Take every vote to its end, and check the result that the host publishes.

    Each receipt's ballot is counted, except the first of each voter in `lost`. Such a loss is stated on the results
    page and in the minutes, and the voter is told. Every checkpoint that was ever seen belongs to the final log.
    """
    count(host)
    for vote in host.observed.votes:
        assert host.stage(vote) == "ended", f"The vote does not end: {host.exchange(vote).status()}"
        _verify_result(host, vote, lost if vote == VOTE else ())


def _verify_result(host: Host, vote: str, lost: Collection[str]) -> None:
    results = page_of(host.page("results/", vote))

    def download(name: str) -> bytes:
        link = results.select_one(f'a[href$="{name}"]')
        assert link, text_of(results)
        return host.page(link["href"], vote).raise_for_status().content

    with tarfile.open(fileobj=io.BytesIO(download("record.tar"))) as archive:
        archive.extractall(host.root / "downloads" / vote, **DATA_ONLY)
    verify_record(folder := host.root / "downloads" / vote / "record")
    _verify_ballots(host, vote, folder, lost)
    _verify_one_log(host, vote, RecordFolder(folder))
    if lost:
        assert "ballots may have been lost" in text_of(results)
        assert b"any other cast since is lost" in download("minutes-en.html")
    for voter in lost:
        assert any(re.search("vote again|keep your receipt", text) for text in host.messages(voter)), (
            "A voter is not told of the loss."
        )


def _verify_ballots(host: Host, vote: str, folder: Path, lost: Collection[str]) -> None:
    record = RecordFolder(folder)
    election, receipts = record.election(), [one for one in host.observed.receipts if one.vote == vote]
    counted = [
        one for one in receipts if check_reference_in(record, election, one.reference, host.now).confirmed
    ]
    assert sorted(one.voter for one in receipts if one not in counted) == sorted(lost)
    assert len({one.voter for one in counted}) == len(counted), "Somebody has voted twice."
    (contest,) = election.manifest.contests
    (outcome,) = json.loads((folder / f"seats/{contest.id}.json").read_bytes())["questions"]
    answers = Counter(one.answer for one in counted)
    assert outcome["votes"] == [answers[option.id] for option in contest.questions[0].options]


def _verify_one_log(host: Host, vote: str, record: RecordFolder) -> None:
    leaves = [leaf_hash(entry.to_bytes()) for _, entry in record.log(record.election()).entries()]
    for note in (note for name, note in host.observed.checkpoints if name == vote):
        seen = Checkpoint.from_text(note.partition("\n\n")[0] + "\n")
        assert root_of(leaves[: seen.size]) == seen.root, "The log has forked."
