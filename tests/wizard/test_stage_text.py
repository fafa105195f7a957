# SPDX-License-Identifier: GPL-3.0-or-later
"""What a trustee's commands say about an election on a server, and about what they sign there."""

from __future__ import annotations

import json

from evote.office import prepare_duty
from evote.office.remote_client.server_state import parse_state
from evote.office.wizard.remote.stage_text import describe_stage, describe_task
from support.hosted import CLOSES
from support.hosted_stages import hosted_at  # noqa: F401 - a fixture


def test_extension_that_awaits_a_signature_is_named(hosted_at) -> None:  # noqa: F811
    hosted = hosted_at("voting")

    def said() -> str:
        state = parse_state(json.dumps(hosted.seat("alice").state()).encode(), str)
        return " ".join(map(str, describe_stage(state, hosted.folder)))

    assert "extension" not in said()
    hosted.exchange.extend_vote(CLOSES + 3600, reason="A power cut.")
    assert "An amendment, such as an extension, awaits your signature." in said()


def test_election_id_is_shown_but_nobody_is_asked_to_compare_it_aloud(hosted_at) -> None:  # noqa: F811
    hosted = hosted_at("opening")
    task = prepare_duty(hosted.folder, "open", hosted.share_file("alice"), clock=hosted.clock)
    assert any("aloud" in str(line) for line in task.lines)
    lines = list(describe_task(task))
    assert task.election.id in lines
    assert not any("aloud" in str(line) for line in lines)


def test_stage_that_awaits_nobody_says_so(hosted_at) -> None:  # noqa: F811
    hosted = hosted_at("seal")

    def said(**changes: object) -> str:
        state = parse_state(json.dumps(hosted.seat("alice").state() | changes).encode(), str)
        return " ".join(map(str, describe_stage(state, hosted.folder)))

    assert "waits for no trustee" not in said()
    assert "For now, the server waits for no trustee." in said(awaited=[])
