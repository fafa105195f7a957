# SPDX-License-Identifier: GPL-3.0-or-later
"""A18: a QR code leads to another page, or a page shows another code. What is scanned is checked offline: the host
changes no verdict, and a changed fragment is no valid reference.
"""

from __future__ import annotations

import io
import re

import pytest
import zxingcpp
from click.testing import CliRunner
from PIL import Image

from evote._core.encoding.base64url import encode_base64url
from evote._core.record.ballot_reference import Reference
from evote.ballot.receipt_qr_code import qr_png
from evote.cli import main
from evote.storage.election.ballot_lookup import check_reference_in
from evote.storage.election.record_folder import RecordFolder
from support import honest_server as office
from support.simulator import CLOSES
from support.web_api import current_plan

HOST = "vote.example.org"


def scan(image: bytes) -> str:
    """Return the text of a QR code."""
    (found,) = zxingcpp.read_barcodes(Image.open(io.BytesIO(image)), formats=zxingcpp.BarcodeFormat.QRCode)
    return found.text


@pytest.fixture(scope="module")
def election(tmp_path_factory: pytest.TempPathFactory):
    """A closed election, a copy of its record, and the references of two voters."""
    folder = office.open_office(tmp_path_factory.mktemp("a18") / "election")
    with office.enter(folder) as box:
        references = []
        for voter in ("ada", "bea"):
            ballot = office.encrypt(box, voter, "one", "a")
            references.append(box.cast(voter, ballot.to_bytes()).reference)
    office.close_office(folder)
    return RecordFolder(office.copy(folder / "record", folder.parent / "copy")), references


def verdict(record: RecordFolder, text: str):
    return check_reference_in(record, record.election(), text, CLOSES + 86400)


def test_scanned_qr_code_gets_same_verdict_as_its_reference(election) -> None:
    record, references = election
    for reference in references:
        found = verdict(record, scan(qr_png(reference, HOST)))
        assert (found.signature, found.presence) == (True, "found")
        assert found == verdict(record, str(reference))


@pytest.mark.parametrize("host", ["evil.example.com", "vote.example.org.evil.example.com", "10.6.6.6:8443"])
def test_host_in_qr_code_does_not_affect_reference_verdict(election, host) -> None:
    record, (reference, _) = election
    honest = verdict(record, scan(qr_png(reference, HOST)))
    assert honest.presence == "found"
    assert verdict(record, scan(qr_png(reference, host))) == honest
    for address in (f"https://{host}/r#", f"https://{HOST}@{host}/x?y=z#", f"https://{host}#"):
        assert verdict(record, f"{address}{reference}") == honest


def test_qr_code_with_altered_url_fragment_is_invalid(election) -> None:
    record, (reference, other) = election
    honest = scan(qr_png(reference, HOST))
    assert verdict(record, honest).signature
    data = reference.to_bytes()
    for place in range(len(data)):
        changed = data[:place] + bytes([data[place] ^ 1]) + data[place + 1 :]
        text = honest.partition("#")[0] + "#" + encode_base64url(changed)
        found = verdict(record, text)
        assert (found.signature, found.presence) == (False, "unknown")
    spliced = Reference(
        reference.key_id,
        reference.election_prefix,
        reference.contest_number,
        other.leaf_hash,
        reference.publish_by,
        reference.signature,
    )
    assert not verdict(record, scan(qr_png(spliced, HOST))).signature


def test_qr_url_check_reads_ballot_reference_from_fragment_not_path_or_query(election) -> None:
    """Pages read what follows the #, so that nobody is told of another ballot there than here."""
    record, (reference, other) = election
    honest = verdict(record, str(reference))
    for hidden in (f"https://{HOST}/r/{other}#", f"https://{HOST}/r?{other}#"):
        assert verdict(record, f"{hidden}{reference}") == honest


def test_other_voters_qr_code_shows_different_tracking_code(election) -> None:
    """A valid code of somebody else has valid verdicts: the short code tells that it is not the voter's own."""
    record, (reference, other) = election
    mine, shown = verdict(record, scan(qr_png(reference, HOST))), verdict(record, scan(qr_png(other, HOST)))
    assert shown.presence == "found"
    assert shown.code != mine.code


def test_vote_command_writes_qr_code_that_check_command_accepts(tmp_path) -> None:
    folder = office.open_office(tmp_path / "election", current_plan())
    drawn = tmp_path / "code.png"
    vote = ["vote", str(folder), "--voter", "ada", "--contest", "one", "--choice", "a", "--qr", str(drawn)]
    refused = CliRunner().invoke(main, [*vote, "--host", "vote.example.org/proof#"])
    assert refused.exit_code == 1
    assert "REF-8" in refused.output
    done = CliRunner().invoke(main, [*vote, "--host", f"{HOST}/votes/agm"])
    assert done.exit_code == 0, done.output
    printed = re.search(r"^Reference: (\S+)$", done.output, re.MULTILINE)
    assert printed is not None
    text = scan(drawn.read_bytes())
    assert text == f"https://{HOST}/votes/agm/r#{printed.group(1)}"
    checked = CliRunner().invoke(main, ["check", text, "--record", str(folder / "record")])
    assert checked.exit_code == 0, checked.output
    assert "The signature is valid" in checked.output
