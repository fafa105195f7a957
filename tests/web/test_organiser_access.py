# SPDX-License-Identifier: GPL-3.0-or-later
"""Who may use the organiser's pages (BBD-36)."""

from __future__ import annotations

from pathlib import Path

import httpx
import pytest

from evote.web.elections.organiser.forms import FORMS
from support.asgi import AsgiTransport
from support.embedded import ORIGIN, host_site, hosting
from support.embedded_database import SERVER_HELD, DatabaseHost, dump
from support.gaps import as_if_real  # noqa: F401 - a fixture
from support.hosted import OPENS, hosted_draft
from support.organiser import ROOT, StaffedHost, every_stage, may_organise

EVIL = "https://evil.example.net"
TYPED = {"reason": "Why not.", "closes": "2024-07-01T12:00", "restored": "no", "format": "csv"}


@pytest.fixture
def host(tmp_path: Path) -> StaffedHost:
    return StaffedHost(f"sqlite:///{tmp_path}/votes.db")


def decided(host: StaffedHost) -> list[dict]:
    """Return all rows but the two that every pass rewrites. A board whose page was shown makes passes in a thread."""
    return [row for row in dump(host.address) if row["name"] not in ("lock", "note")]


def try_as_others(host: StaffedHost) -> set[str]:
    """Try every page that staff are offered now, and return the names of the actions."""
    others = [
        host.browser(),
        host.browser("1"),
        host.browser("staff-other"),
        host.browser("staff", Origin=EVIL),
        host.browser("staff", Origin="null"),
        host.browser("staff", Origin=ORIGIN, **{"Sec-Fetch-Site": "same-site"}),
        host.browser("staff", **{"Sec-Fetch-Site": "cross-site", "Sec-Fetch-Mode": "cors"}),
    ]
    forms = {path: host.filled(path, **TYPED) for path in host.offered()}
    foreign_token = host.filled("cancel/", "other")["csrfmiddlewaretoken"]
    before = decided(host)
    for other in others:
        listed = other.get(ROOT)
        assert "Council election" not in listed.text
        assert listed.status_code == (200 if other is others[2] else 403)
        for path, form in {"": {}, **forms}.items():
            for response in (other.get(f"{ROOT}agm/{path}"), other.post(f"{ROOT}agm/{path}", data=form)):
                assert (response.status_code, "Council" in response.text) == (403, False)
    for path, form in forms.items():
        for token in ("", "é", foreign_token):
            response = host.staff.post(f"{ROOT}agm/{path}", data=form | {"csrfmiddlewaretoken": token})
            assert response.status_code == 409
        assert host.staff.get(f"{ROOT}agm/{path}", params=form).status_code == 200
    assert decided(host) == before
    return {path.partition("/")[0] for path in forms}


@pytest.mark.usefixtures("as_if_real")
def test_every_route_refuses_all_but_the_vote_s_organiser_and_changes_nothing(host, tmp_path) -> None:
    far = hosted_draft(SERVER_HELD, opens=OPENS + 10**7, title="Canteen", origin="club.example.org/other")
    host.create("other", far)
    tried = [try_as_others(host) for _ in every_stage(host, tmp_path)]
    assert set().union(*tried) == FORMS.keys()


def test_pages_do_not_exist_without_the_function(tmp_path) -> None:
    host = DatabaseHost(f"sqlite:///{tmp_path}/votes.db")
    host.open()
    assert [host.browser("staff").get(ROOT + path).status_code for path in ("", "agm/")] == [404, 404]


def test_folder_says_that_it_has_no_such_pages(tmp_path) -> None:
    with hosting(tmp_path, may_organise=may_organise) as host:
        host.create()
        assert "are for votes in a database" in host.browser("staff").get(ROOT).text


def test_host_is_asked_only_about_votes_that_exist(host) -> None:
    host.open()
    asked = []
    host._app = host.votes.wsgi(
        host_site, authenticate=lambda _: None, may_organise=lambda _, name: not asked.append(name)
    )
    paths = ("missing/", "AGM/", "../agm/x", "/agm/", "missing/../agm/", "agm/nothing/", "agm/link/nobody/")
    statuses = [host.staff.get(ROOT + path.replace("..", "%2E%2E")).status_code for path in paths]
    assert (statuses, set(asked)) == ([403, 403, 404, 404, 404, 404, 409], {"agm"})
    assert host.staff.get(ROOT.rstrip("/")).headers["Location"] == f"/votes{ROOT}"
    assert host.staff.post(f"{ROOT}agm/").status_code == 405


def test_answer_that_only_looks_true_admits_nobody(host) -> None:
    host.open()
    host._app = host.votes.wsgi(host_site, authenticate=lambda _: None, may_organise=lambda *_: print)
    with pytest.raises(TypeError, match="return True or False"):
        host.staff.get(ROOT)


def test_asgi_awaits_the_function(host) -> None:
    async def is_staff(request, name: str) -> bool:
        return request.cookies.get("member") == f"staff-{name}"

    host.open()
    transport = AsgiTransport(host.votes.asgi(authenticate=lambda _: None, may_organise=is_staff))
    for member, status in (("staff-agm", 200), ("staff-other", 403)):
        with httpx.Client(transport=transport, base_url=host.url, cookies={"member": member}) as client:
            assert [client.get(ROOT + path).status_code for path in ("", "agm/")] == [status] * 2
