# SPDX-License-Identifier: GPL-3.0-or-later
"""The section "A host name for the votes" of docs/front-end.md, by its own lines."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from pathlib import Path
from types import ModuleType

import httpx
import pytest
from django.contrib.auth import get_user_model
from django.core.handlers.wsgi import WSGIHandler
from django.test import override_settings

from support.django_in_process import configured, site_environment
from support.embedded import page_of
from support.guide_blocks import DOCS, block
from support.proxy_votes import host_on_sqlite
from support.voter_client import Device

PAGE, ORIGIN = DOCS / "front-end.md", "https://vote.example.org"
MAIN_SITE = {  # which shares its cookies with every name below it, and trusts them all
    "SESSION_COOKIE_DOMAIN": ".example.org",
    "CSRF_COOKIE_DOMAIN": ".example.org",
    "CSRF_TRUSTED_ORIGINS": ["https://*.example.org"],
    "MIDDLEWARE": [
        "django.contrib.sessions.middleware.SessionMiddleware",
        "django.middleware.common.CommonMiddleware",
        "django.middleware.csrf.CsrfViewMiddleware",
        "django.contrib.auth.middleware.AuthenticationMiddleware",
    ],
    "SESSION_ENGINE": "django.contrib.sessions.backends.db",
    "FORM_RENDERER": "django.forms.renderers.DjangoTemplates",
    "AUTHENTICATION_BACKENDS": ["django.contrib.auth.backends.ModelBackend"],
    "TEMPLATES": [
        {
            "BACKEND": "django.template.backends.django.DjangoTemplates",
            "DIRS": ["."],
            "OPTIONS": {"context_processors": ["django.contrib.auth.context_processors.auth"]},
        }
    ],
}


@pytest.fixture
def member(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[httpx.Client]:
    def module(name: str, source: str = "", **values: object) -> dict:
        monkeypatch.setitem(sys.modules, name, made := ModuleType(name))
        vars(made).update(values)
        exec(source, vars(made))
        return vars(made)

    monkeypatch.chdir(tmp_path)
    host = host_on_sqlite(tmp_path, url=f"{ORIGIN}/votes", sign_in="/accounts/login/?next={next}")
    host.open()
    Path("vote_login.html").write_text(block(PAGE, "vote_login.html", "html"))
    module("voting", votes=host.votes)
    module("mysite.settings", **MAIN_SITE)
    settings = module("mysite.vote_settings", block(PAGE, "ROOT_URLCONF"))
    with (
        configured(site_environment(tmp_path)),
        override_settings(**{name: value for name, value in settings.items() if name.isupper()}),
    ):
        module(settings["ROOT_URLCONF"], block(PAGE, "LoginView.as_view"))
        get_user_model().objects.create_user("bo", password="correct horse", pk=2)
        yield httpx.Client(
            transport=httpx.WSGITransport(WSGIHandler()), base_url=ORIGIN, follow_redirects=True
        )


def submit(member: httpx.Client, page: httpx.Response, origin: str = ORIGIN) -> httpx.Response:
    form = page_of(page).form
    fields = {one["name"]: one.get("value", "") for one in form.select("input")}
    fields |= {"username": "bo", "password": "correct horse"}
    return member.post(form.get("action", page.url), data=fields, headers={"Origin": origin})


def test_member_signs_in_votes_and_signs_out_with_host_only_cookies(member) -> None:
    ballots = submit(member, member.get("/votes/agm/"))
    assert (ballots.url.path, "Bo Duc" in ballots.text) == ("/votes/agm/", True)
    cookies = [one for one in member.cookies.jar if not one.name.startswith("evote_")]
    assert [(one.name[:7], one.secure, one.domain_specified, one.path) for one in cookies] == [
        ("__Host-", True, False, "/")
    ] * 2
    device = Device(f"{ORIGIN}/votes/agm", cookies=member.cookies, transport=member._transport)
    device.cast(device.encrypt("council"))
    submit(member, member.get("/accounts/login/"))
    assert member.get("/votes/agm/v1/voter").status_code == 401


def test_main_site_can_neither_sign_in_nor_use_the_session(member) -> None:
    main, login = "https://www.example.org", member.get("/votes/agm/")
    assert submit(member, login, main).status_code == 403
    submit(member, login)
    assert member.get("/votes/agm/v1/voter", headers={"Origin": main}).json()["error"] == "AnotherOrigin"
    assert member.get("/votes/agm/", headers={"Host": "www.example.org"}).status_code == 400
