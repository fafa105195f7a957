# SPDX-License-Identifier: GPL-3.0-or-later
"""An election whose key the server holds needs nobody, and says that the operator can read votes (RMT-21)."""

from __future__ import annotations

import stat
from pathlib import Path

import pypdfium2
import pytest

from evote import KeyPolicy, verify_record
from evote._core.manifest.templates import works_council
from evote._core.manifest.validation import verify_election
from evote.errors import ParameterError, StateError
from evote.office.documents.render import render_documents
from evote.office.remote.host_key import HostKey
from evote.office.remote.share_code import ShareCode
from evote.office.remote.stored_state import server_key_folder
from evote.storage import read_files
from evote.storage.election.time_note import skip_to
from support.hosted import CLOSES, OPENS, TRUSTEES, VOTES, HostedElection, hosted_draft
from support.hosted_real import real_election
from support.second_verifier import second_report

POLICY = KeyPolicy.server_held("The voting server")
WARNINGS = {
    "en": "The operator of this site can read individual votes.",
    "fr": "L’exploitant de ce site peut lire les votes individuels.",
}


def test_server_held_election_ends_in_memory_with_no_person_and_minutes_warn() -> None:
    hosted = HostedElection.create(draft=hosted_draft(POLICY))
    assert hosted.exchange.advance() == []
    hosted.exchange.submit()
    hosted.exchange.advance()
    status = hosted.exchange.status()
    assert (status.stage, status.server_held, status.participants, status.awaited) == (
        "scheduled",
        True,
        (),
        (),
    )
    code = ShareCode(server_key_folder(hosted.folder)).read(HostKey.of())
    station = hosted.seat("station")
    assert not any(
        code in station.read_file(name) or b"key-share" in station.read_file(name) for name in station.files()
    )

    hosted.at(OPENS)
    hosted.cast()
    hosted.at(CLOSES)
    assert hosted.stage == "ended"
    files = read_files(hosted.folder)
    assert not any(code in data or b"evote/key-share" in data for data in files.values())
    assert any(name.startswith("record/") and b"overwritten" in data for name, data in files.items())
    report = hosted.office.write_minutes(hosted.root / "minutes.html", language="fr")
    assert report.verified
    assert WARNINGS["fr"] in read_files(hosted.root)["minutes.html"].decode()


@pytest.mark.e2e
def test_real_server_held_election_is_accepted_by_both_verifiers(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    hosted = real_election(tmp_path, POLICY, monkeypatch).run_until("voting")
    secrets = hosted.folder / "private/exchange/server-key"
    assert {stat.S_IMODE(path.stat().st_mode) for path in (secrets, *secrets.iterdir())} == {0o700, 0o600}
    hosted.cast(VOTES * 2)
    skip_to(hosted.folder, CLOSES)  # a scheduler has run meanwhile
    hosted.at(CLOSES)

    assert hosted.stage == "ended"
    verify_record(hosted.office.record)
    assert second_report(hosted.office.record).findings == []
    documents, verified = render_documents(hosted.folder, 1)
    assert verified
    for language, warning in WARNINGS.items():
        assert warning in documents[f"minutes-{language}.html"].decode()
        with pypdfium2.PdfDocument(documents[f"minutes-{language}.pdf"]) as pdf:
            assert warning in pdf[0].get_textpage().get_text_range()


def test_only_server_held_policy_is_recognised() -> None:
    assert POLICY.is_server_held
    assert not KeyPolicy.of({"server": "Mr Server"}, threshold=1).is_server_held
    assert not KeyPolicy.of(TRUSTEES, threshold=2).is_server_held


def test_server_has_no_meeting_and_no_link() -> None:
    exchange = HostedElection.create(draft=hosted_draft(POLICY)).exchange
    with pytest.raises(StateError) as refused:
        exchange.open_key_meeting()
    assert refused.value.check == "RMT-21"
    with pytest.raises(ParameterError):
        exchange.issue_token("server")


def test_no_technician_rule_and_real_works_council_exclude_server_held_key() -> None:
    with pytest.raises(ParameterError) as refused:
        verify_election(hosted_draft(POLICY.replace(shape_rules=["no-technician"])))
    assert refused.value.check == "MAN-8"

    hosted = HostedElection.create(draft=works_council(OPENS).replace(policy=POLICY, mode="REAL"))
    with pytest.raises(ParameterError) as refused:
        hosted.exchange.submit()
    assert refused.value.check == "RMT-21"
