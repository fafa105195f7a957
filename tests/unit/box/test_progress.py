# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

from unittest.mock import Mock, call

import pytest
from click.testing import CliRunner

from evote.box.progress import report_progress, watching_progress, with_progress
from evote.cli.lifecycle import close
from evote.cli.operator_commands import publish
from evote.phrases import Phrase
from support.small_election import World, encrypt


def test_pass_is_reported_only_while_it_is_watched() -> None:
    title, watcher = Phrase("Publishing the ballots"), Mock()
    with watching_progress(watcher):
        assert list(with_progress(title, range(130), 130)) == list(range(130))
    report_progress(title)
    assert watcher.mock_calls == [call(title, done, 130) for done in (0, 64, 128)]


@pytest.mark.on_disk
def test_publish_and_close_show_their_passes_on_a_terminal(world: World) -> None:
    box = world.enter()
    box.cast("bea", encrypt(box, "bea", "board").to_bytes())
    runner = CliRunner(env={"TTY_COMPATIBLE": "1", "TERM": "xterm"})
    published = runner.invoke(publish, [str(world.directory), "--now"], catch_exceptions=False)
    assert "Storing the published ballots" in published.stderr
    closed = runner.invoke(close, [str(world.directory)], catch_exceptions=False)
    assert "Reading the published ballots" in closed.stderr
    assert "Rewriting the databases" in closed.stderr
