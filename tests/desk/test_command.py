# SPDX-License-Identifier: GPL-3.0-or-later
"""The `evote-site desk` command, with a stub in place of the web server."""

from __future__ import annotations

import socket
from collections.abc import Callable
from pathlib import Path
from queue import SimpleQueue
from unittest.mock import patch

import pytest
import uvicorn
from click.testing import CliRunner

from support.desk_client import Laptop
from support.form_client import Tab
from support.waiting import DEADLINE
from voting_site.command import main
from voting_site.desk.laptop import start


@pytest.fixture
def desk(at: Laptop) -> Callable[..., str]:
    """Return a function that runs the command, and `serve` instead of its server. `at` has set Django up."""

    def run(
        *words: object, serve: Callable[[uvicorn.Config, socket.socket], object] = lambda *_: None
    ) -> str:
        def serving(server: uvicorn.Server, sockets: list[socket.socket]) -> None:
            (listening,) = sockets
            with listening:
                serve(server.config, listening)

        with (
            patch.object(uvicorn.Server, "run", serving),
            patch.object(uvicorn.Config, "configure_logging"),
            patch.object(start.resource, "setrlimit") as limit,
        ):
            done = CliRunner().invoke(
                main, ["desk", *map(str, words)], catch_exceptions=False, env={"LANGUAGE": "en"}
            )
        assert done.exit_code == 0, done.output
        limit.assert_called_once_with(start.resource.RLIMIT_CORE, (0, 0))
        return done.output

    return run


def test_desk_command_serves_on_loopback_and_opens_browser(at: Laptop, desk, monkeypatch) -> None:
    opened, pages = SimpleQueue[str](), []
    monkeypatch.setattr(start.webbrowser, "open", opened.put)
    leftovers = [
        at.folder / ".desk" / one for one in ("passing", "rehearsing", "arriving", "discarded", "site")
    ]
    for folder in leftovers:
        folder.mkdir()
        (folder / "left.share").touch()

    def serve(config: uvicorn.Config, listening: socket.socket) -> None:
        host, port = listening.getsockname()
        assert (host, config.proxy_headers, config.access_log) == ("127.0.0.1", False, False)
        address = opened.get(timeout=DEADLINE)
        pages.append((address, Tab(config.app, f"http://{host}:{port}").visit(address).page.h1.text))

    said = desk(serve=serve)
    assert pages == [(said.split()[-1], "My elections")]
    assert f"kept in {at.folder}." in said
    assert not any(one.exists() for one in leftovers)


def test_second_desk_command_prints_new_login_url_without_serving(desk, tmp_path: Path, monkeypatch) -> None:
    opened, second, folder = [], [], tmp_path / "own"
    monkeypatch.setattr(start.webbrowser, "open", opened.append)

    def serve(config: uvicorn.Config, _: socket.socket) -> None:
        assert start.os.environ["EVOTE_STICKS"] == str(tmp_path)
        (folder / ".desk" / "passing").mkdir()
        second.append(desk(folder, "--no-browser", serve=lambda *_: pytest.fail("served twice")).split()[-1])
        assert Tab(config.app).visit(second[0]).response.status_code == 200

    first = desk(folder, "--no-browser", "--sticks", tmp_path, serve=serve).split()[-1]
    assert first != second[0]
    assert first.rpartition("/")[0] == second[0].rpartition("/")[0]
    assert (folder / ".desk" / "passing").exists()
    assert folder.stat().st_mode & 0o777 == 0o700
    assert not opened
