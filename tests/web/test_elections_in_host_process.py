# SPDX-License-Identifier: GPL-3.0-or-later
"""`Elections` in its host's process: forks, WSGI's rules, Django's middleware, and an upgrade on the disk."""

from __future__ import annotations

import os
import sys
from collections.abc import Iterator
from functools import cache
from importlib import import_module
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import patch
from weakref import WeakKeyDictionary

import django.test
import pytest
from django.conf.urls.i18n import i18n_patterns
from django.http import HttpResponseNotFound
from django.urls import path, re_path

from evote._internal import host_process
from evote.web._hosting.screens import assets, rendering
from evote.web.elections.site_settings import STATIC
from support.django_in_process import configured, site_environment
from support.embedded import Host, hosting, page_of

software = import_module("evote.software")


@pytest.fixture(scope="module")
def host(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Host]:
    with hosting(tmp_path_factory.mktemp("votes")) as made:
        made.open()
        yield made


@pytest.mark.parametrize("first_use", ["query", "box"])
def test_child_of_a_fork_without_hooks_uses_no_box_or_connection_of_its_parent(host: Host, first_use) -> None:
    """Only the process id shows uWSGI's forks. `test_supported_servers.py` has real ones."""

    def connection() -> object:
        with store.engine.connect() as borrowed:
            return borrowed.connection.driver_connection

    process = host_process._Process(os.getpid())
    with (
        patch.multiple(host_process, _RESETS=WeakKeyDictionary(), _INHERITED=[], _process=process),
        hosting(host.folder) as worker,
    ):
        with worker.votes.box("agm") as box:
            store = box._context.ballots.store
            inherited = connection()
            process.id = os.getppid()
            if first_use == "query":
                store.count()
            else:
                assert worker.votes.box("agm") is not box
            assert connection() is not inherited
        assert inherited.execute("SELECT 1").fetchall() == [(1,)]  # still open, for the parent
        for kept in host_process._INHERITED:
            if hasattr(kept, "dispose"):
                kept.dispose()


@pytest.mark.parametrize("page", ["v1/slot", "revoke-proxy"])
def test_refusal_under_wsgi_has_no_connection_header(host: Host, page: str) -> None:
    answer = host.browser("1").post(f"agm/{page}", content=bytes(5000))
    assert (answer.status_code, answer.headers.get("Connection")) == (413, None)


@pytest.mark.parametrize("page", ["v1/slot", "revoke-proxy", "trustee/v1/remarks"])
def test_chunked_body_under_wsgi_is_refused_and_not_read_as_empty(host: Host, page: str) -> None:
    answer = host.browser("1").post(f"agm/{page}", content=iter([b"{}"]))
    assert (answer.status_code, answer.json()["check"]) == (411, "WEB-2")


def test_receipts_link_works_in_a_multilingual_django_site(host: Host, tmp_path: Path) -> None:
    with configured(site_environment(tmp_path)):
        routes = (
            path("votes/", host.votes.django(authenticate=lambda _: None)),
            path("about/", lambda _: HttpResponseNotFound()),
            *i18n_patterns(re_path("", lambda _: HttpResponseNotFound())),
        )
        middleware = [
            "django.middleware.locale.LocaleMiddleware",
            "django.middleware.common.CommonMiddleware",
        ]
        with (
            django.test.override_settings(ROOT_URLCONF=routes, MIDDLEWARE=middleware, ALLOWED_HOSTS=["*"]),
            django.utils.translation.override("en"),
        ):
            client = django.test.Client()
            answer = client.get("/votes/agm/r")
            assert answer.status_code == 404  # which keeps it out of the history
            assert page_of(answer).find(id="reference")
            assert client.get("/votes/agm/v1/nothing").json()["error"] == "NotFound"
            assert client.get("/votes/agm/v1/seal.json")["Cache-Control"] == "no-cache, private"
            assert client.get("/about/").status_code == 302


def add_banner(get_response):
    def rewrite(request):
        response = get_response(request)
        response.content = response.content.decode().replace("</body>", "<p>A banner</p></body>")
        return response

    return rewrite


@pytest.mark.parametrize("page", ["proof/", "nowhere", "trustee/"])
def test_django_middleware_can_rewrite_a_page(host: Host, tmp_path: Path, page: str) -> None:
    with configured(site_environment(tmp_path)):
        routes = (path("votes/", host.votes.django(authenticate=lambda _: None)),)
        middleware = ["django.middleware.common.CommonMiddleware", f"{__name__}.add_banner"]
        with django.test.override_settings(ROOT_URLCONF=routes, MIDDLEWARE=middleware, ALLOWED_HOSTS=["*"]):
            answer = django.test.Client().get(f"/votes/agm/{page}", headers={"Accept-Encoding": "gzip"})
    assert b"A banner" in answer.content
    assert int(answer["Content-Length"]) == len(answer.content)


def test_process_serves_the_files_that_it_started_with(host: Host) -> None:
    for cached in (assets.content_of, rendering.template_sources, software.read_trustee_page):
        cached.cache_clear()
    installed = {name: file.read_bytes() for name, file in assets.library_files().items()}
    with (
        hosting(host.folder) as worker,
        patch.object(Path, "read_bytes", return_value=b"newer"),
        patch.object(software, "read_bounded", return_value=b"newer"),
    ):
        browser = worker.browser(**{"Accept-Encoding": "identity"})
        assert {name: browser.get(f"{STATIC}/{name}").content for name in installed} == installed
        assert software.read_trustee_page() != b"newer"
        assert "newer" not in rendering.template_sources().values()


@pytest.fixture
def module(host: Host, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The only file of an installation with which this process seems to have started. `host` has loaded the real one."""
    (tmp_path / "package/client").mkdir(parents=True)
    (file := tmp_path / "package/late.py").write_text("old")
    monkeypatch.setattr(software, "_PACKAGE", file.parent)
    monkeypatch.setattr(software, "_start", cache(software._start.__wrapped__))
    return file


@pytest.mark.parametrize(
    ("event", "named"), [("nothing", []), ("accepted", ["old"]), ("late import", ["newer"])]
)
def test_record_names_the_software_that_ran(module: Path, tmp_path: Path, monkeypatch, event, named) -> None:
    with hosting(tmp_path / "votes") as host:
        vote, digests = host.open(), {"old": software.software_digest()}
        host.cast("1", "together")
        module.write_text("newer")
        digests["newer"] = software.software_digest()
        if event == "accepted":
            vote.office.accept_software(reason="A security update.")
            host.votes.tick()
        elif event == "late import":
            monkeypatch.setitem(sys.modules, "evote.late", SimpleNamespace(__file__=str(module)))
        host.at(host.clock.now + 61)
        assert ("restart" in [alert.kind for alert in vote.status().alerts]) == (event == "accepted")
        host.count()
        assert vote.status().stage == "ended"
    record = "".join(file.read_text() for file in (vote.office.folder / "record").rglob("*.json"))
    for step in ("Closed", "Counted"):
        alert = f"{step} by other software, {software.release()}"
        assert [name for name, digest in digests.items() if f"{alert} {digest.hex()[:16]}" in record] == named


def test_worker_asks_for_a_restart_after_an_upgrade(host: Host, module: Path, monkeypatch, caplog) -> None:
    monkeypatch.setattr("evote.web.elections.embedded_election._CLOSING_SECONDS", 0)
    monkeypatch.setattr("evote.office.box.stores.throttled_problem_logging._logged_at", {})
    with hosting(host.folder) as worker:
        for code in ("old", "newer"):  # installing the same release again needs no restart
            module.write_text(code)
            assert worker.browser().get("agm/proof/").status_code == 200
            assert ("restart every process" in caplog.text) == (code == "newer")
            assert ("restart every process" in str(worker.votes.check())) == (code == "newer")
