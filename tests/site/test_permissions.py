# SPDX-License-Identifier: GPL-3.0-or-later
"""Access control and allowed methods for every route of the site. An unlisted route fails the test."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from django.urls import URLResolver, get_resolver

from support.local_site import LocalSite
from support.site_browser import PEOPLE
from support.site_client import Stranger, officer, signed_in

GET, POST, BOTH = ("GET",), ("POST",), ("GET", "POST")
PUBLIC = {
    **dict.fromkeys(("", "e/", "signed-out/", "sign-in/openid/back/", "results/", "advice/", "emblem"), GET),
    **dict.fromkeys(("lists/", "lists/*/*/", "lists/*/*.pdf", "professions/*/*"), GET),
    **dict.fromkeys(("proof/", "proof/offline.html", "proof/units.json", "r"), GET),
    **dict.fromkeys(("program/", "program/SHA256SUMS", "results/trustee.html"), GET),
    **dict.fromkeys(("state", "left/", "results/*/record.tar"), GET),
    **dict.fromkeys(("eligibility/", "legal-notice/", "personal-data/", "accessibility/"), GET),
    **dict.fromkeys(("sign-in/", "sign-in/code/", "sign-in/openid/", "sign-in/openid/number/"), BOTH),
    **dict.fromkeys(("sign-in/link/", "recover/", "attendance/", "office/sign-in/"), BOTH),
    **dict.fromkeys(("office/reset/", "office/reset/*/", "office/invitation/*/", "office/address/*/"), BOTH),
    **dict.fromkeys(
        ("sign-out/", "sign-in/passkey/", "sign-in/passkey/options/", "delivery-reports/*"), POST
    ),
}
WITHOUT_COOKIES = (
    "proof/",
    "proof/offline.html",
    "proof/units.json",
    "r",
    "left/",
)  # no form has a token there
SIGNED_IN = {
    **dict.fromkeys(("profile/", "scrutins/", "scrutins/*/*/", "scrutins/*/*/attendance.pdf"), GET),
    **dict.fromkeys(("profile/passkeys/", "profile/passkeys/options/", "profile/passkeys/remove/"), POST),
    **dict.fromkeys(("scrutins/*/*/attendance/", "copied/", "proxy/*/revoke/"), POST),
    "scrutins/*/*/proxy/*/": GET,
    "office/": BOTH,
}
DUTIES = {"bureau/": ("member", "cell"), "help-desk/": ("helper",), "office/desk/": ("organiser",)}
ONE_METHOD = {"help-desk/not-reached.csv": GET, "help-desk/letters.pdf": POST}
SET_UP = {"office/set-up/*/", "office/settings/"}  # see test_first_run.py


def routes(patterns: list | None = None, before: str = "") -> Iterator[str]:
    """Yield every address, with `*` for its variable parts."""
    for one in patterns or get_resolver().url_patterns:
        route = before + re.sub("<.*?>", "*", str(one.pattern))
        yield from routes(one.url_patterns, route) if isinstance(one, URLResolver) else [route]


def answer(person: Stranger, method: str, route: str) -> int | str:
    """Return where a request is sent on to, or else its status."""
    path = "/" + route.replace("*", "x")
    found = (
        person.post(path, follow=False) if method == "POST" else person.http.get(path, follow_redirects=False)
    )
    return found.headers.get("Location", "").partition("?")[0] or found.status_code


def test_every_site_route_has_declared_access_level(site: LocalSite) -> None:
    assert {one for one in routes() if not one.startswith(tuple(DUTIES))} == {*PUBLIC, *SIGNED_IN, *SET_UP}


def test_private_routes_redirect_to_sign_in_and_reject_wrong_methods(site: LocalSite) -> None:
    visitor, expected = Stranger(site), {}
    for route, methods in (PUBLIC | SIGNED_IN).items():
        for method in BOTH:
            if method not in methods:
                expected[method, route] = 403 if route in WITHOUT_COOKIES else 405
            elif route in SIGNED_IN:
                expected[method, route] = "/office/sign-in/" if route == "office/" else "/sign-in/"
    assert {asked: answer(visitor, *asked) for asked in expected} == expected


@pytest.mark.parametrize("name", ["visitor", "voter", "member", "cell", "helper", "organiser"])
def test_officer_pages_require_matching_role(
    start_site: Callable[..., LocalSite], tmp_path: Path, name: str
) -> None:
    site = start_site(DESK=str(tmp_path))
    if name in ("visitor", "voter"):
        person = signed_in(site, PEOPLE["anna"]) if name == "voter" else Stranger(site)
        refusal = "/office/sign-in/"
    elif name == "organiser":
        made = site.manage("make_officer", name, "--role", name, "--password-alone")
        person, refusal = Stranger(site), 403
        person.post("/office/sign-in/", username=name, password=made.split()[-1])
    else:
        person, refusal = officer(site, name), 403
    for start, allowed in DUTIES.items():
        if name in allowed:
            assert answer(person, "GET", start) == 200
            continue
        asked = [
            (method, route)
            for route in routes()
            if route.startswith(start)
            for method in ONE_METHOD.get(route, BOTH)
        ]
        assert {one: answer(person, *one) for one in asked} == dict.fromkeys(asked, refusal)


def test_voter_with_password_cannot_sign_in_as_officer(site: LocalSite) -> None:
    from django.contrib.auth.models import User

    anna = User.objects.get(username="1001")
    anna.set_password("a password of a voter")
    anna.save()
    person = Stranger(site)
    person.post("/office/sign-in/", username="1001", password="a password of a voter")
    assert not person.is_signed_in()


@pytest.mark.e2e
def test_officer_sign_out_everywhere_ends_only_current_session(site: LocalSite) -> None:
    here, elsewhere = officer(site, "member"), officer(site, "member")
    here.post("/sign-out/", everywhere="")
    assert (here.is_signed_in(), elsewhere.is_signed_in()) == (False, True)
