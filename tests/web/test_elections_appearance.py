# SPDX-License-Identifier: GPL-3.0-or-later
"""The host's name, logo and colour on the pages of `Elections`, and that its texts stay text."""

from __future__ import annotations

from pathlib import Path

import pytest
from markupsafe import Markup

from evote import KeyPolicy, ParameterError
from evote.notices import collect_notices
from evote.web._hosting.screens.theme_colour_contrast import parse_accent
from support.embedded import Host, hosting, page_of
from support.hosted import hosted_draft

TEXT = "</title><img src=x> R&D &amp; {name} {{ 7 * 7 }} %(name)s"


@pytest.mark.parametrize("kind", [str, Markup])
def test_site_name_and_logo_stay_text(tmp_path: Path, kind: type[str]) -> None:
    logo = '/static/our logo.svg?v="><img>'
    with hosting(tmp_path, site_name=kind(TEXT), logo=kind(logo)) as host:
        page = page_of(host.browser().get("nowhere/"))
    assert page.select_one(".organiser span span").text == TEXT
    assert page.title.text.endswith(TEXT)
    assert [picture["src"] for picture in page.select("img")] == [logo]


def test_notifications_hold_the_title_and_reason_as_written(tmp_path: Path) -> None:
    told = []
    with hosting(tmp_path, notify=told.append) as host:
        host.open(draft=hosted_draft(KeyPolicy.server_held("The club"), title=TEXT)).cancel_vote(reason=TEXT)
        host.votes.tick()
    assert {(type(one.text), one.text.splitlines()[0]) for one in told} == {(str, TEXT)}
    assert any(one.text.count(TEXT) == 2 for one in told)


@pytest.mark.parametrize(
    ("argument", "value"),
    [
        *(
            ("logo", start + "cdn.example/a.png")
            for start in ("", "https://", "//", "/\\", "/\t/", " //", "data:")
        ),
        ("logo", Path("/srv/logo.svg")),
        ("site_name", "Club\u202e"),
        ("site_name", None),
    ],
)
def test_foreign_logo_or_odd_name_is_refused(tmp_path: Path, argument: str, value: object) -> None:
    with pytest.raises(ParameterError) as caught:
        Host(tmp_path, **{argument: value})
    assert caught.value.argument == argument


@pytest.mark.parametrize("accent", ["#0d6efd", "#ffff00"])
def test_pale_accent_is_darkened_with_a_notice(tmp_path: Path, accent: str) -> None:
    with collect_notices() as notices, hosting(tmp_path, accent=accent) as host:
        sheet = page_of(host.browser().get("nowhere/")).style.text
    (said,) = notices.sentences.values()
    assert f"--accent: {parse_accent(said.values['readable'])}" in sheet
