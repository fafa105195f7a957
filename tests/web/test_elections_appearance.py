# SPDX-License-Identifier: GPL-3.0-or-later
"""The host's name, logo and look on the pages of `Elections`, and that its texts stay text."""

from __future__ import annotations

import itertools
import re
from pathlib import Path

import pytest
from markupsafe import Markup
from starlette.requests import Request

from evote import KeyPolicy, ParameterError
from evote.notices import collect_notices
from evote.web import Look
from evote.web._hosting.screens.page_locale import using_locale
from evote.web._hosting.screens.theme_colour_contrast import _luminance, parse_accent
from evote.web.elections.look import Theme
from evote.web.elections.mounted_election import VOTER
from evote.web.elections.visit import Visit
from support.embedded import Host, hosting, page_of, sheet_of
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
        ("look", {"header": "#000"}),
    ],
)
def test_foreign_logo_or_odd_name_is_refused(tmp_path: Path, argument: str, value: object) -> None:
    with pytest.raises(ParameterError) as caught:
        Host(tmp_path, **{argument: value})
    assert caught.value.argument == argument


@pytest.mark.parametrize("accent", ["#0d6efd", "#ffff00"])
def test_pale_accent_is_darkened_with_a_notice(tmp_path: Path, accent: str) -> None:
    with collect_notices() as notices, hosting(tmp_path, accent=accent) as host:
        sheet = sheet_of(host.browser(), host.browser().get("nowhere/")).text
    (said,) = notices.sentences.values()
    assert f"--accent: {parse_accent(said.values['readable'])}" in sheet


@pytest.mark.parametrize(
    ("argument", "value"),
    [
        *itertools.product(["background", "text", "header"], ["red", "#fff; } a { color: #000", None]),
        *(("font", name) for name in ('a"; }', "a\\", "a\nb", "Inter, serif", "evote:file", None)),
        *(
            ("font_file", path)
            for path in ("//cdn.example/a", "https://a.example/a", '/a");', "/\\a", "a", 1)
        ),
        *(
            ("header_links", links)
            for links in (
                "ab",
                {"News": "/"},
                ("/a", "/b"),
                [("News", "javascript:a")],
                [(" ", "/")],
                [({}, "/")],
            )
        ),
        ("footer_links", [({"english": "News"}, "/")]),
        ("footer_links", [({"en": "News\u202e"}, "/")]),
    ],
)
def test_look_refuses_all_but_colours_names_and_paths(argument: str, value: object) -> None:
    with pytest.raises(ParameterError) as caught:
        Look(**{argument: value})
    assert caught.value.argument == argument


def test_links_stay_text_in_the_readers_language(tmp_path: Path) -> None:
    address = Markup('/a"><img>')
    look = Look(
        header_links=[({"en": "News", "fr": "Infos"}, "/news/")], footer_links=[(Markup(TEXT), address)]
    )
    with hosting(tmp_path, look=look) as host:
        for language, text in (("fr", "Infos"), ("de", "News")):
            page = page_of(host.browser().get(f"nowhere/?lang={language}"))
            assert page.select_one("header [href='/news/']").text == text
            assert (page.select("footer a")[-1].text, page.select("footer a")[-1]["href"]) == (TEXT, address)


def test_font_file_is_kept_from_pages_that_show_a_choice(tmp_path: Path) -> None:
    with hosting(tmp_path, look=Look(font="Gill Sans", font_file="/static/a.woff2?v=1")) as host:
        host.open()
        ada = host.browser("1")
        pages = {page: ada.get(f"agm/{page}") for page in ("", "ballot/council/", "proof/", "r", "results/")}
        sheet = sheet_of(ada, pages[""]).text
    kept_from = [page for page, answer in pages.items() if page_of(answer).select("body.shows-choice")]
    assert kept_from == ["ballot/council/", "proof/", "r"]
    assert re.findall(r"(?m)^(body.*) { font-family: (.*); }", sheet) == [
        ("body", '"Gill Sans", system-ui, sans-serif'),
        ("body:not(.shows-choice)", '"evote:file", "Gill Sans", system-ui, sans-serif'),
    ]
    assert "unicode-range" not in sheet


def contrast(one: str, other: str) -> float:
    darker, lighter = sorted(_luminance(colour) + 0.05 for colour in (one, other))
    return lighter / darker


def test_any_colours_stay_readable_and_give_the_sheet_another_address() -> None:
    colours, addresses = ("#000000", "#ffffff", "#777777", "#ff0000", "#00ffff"), {}
    for background, text, accent in itertools.product(colours, repeat=3):
        with collect_notices() as notices:
            theme = Theme(Look(background=background, text=text, header=text), accent)
        sheet = theme.files[theme.sheet].decode()
        assert addresses.setdefault(theme.sheet, sheet) == sheet
        parts = sheet.replace("#fff;", "#ffffff;").split("@media screen { .masthead")
        page, header = (dict(re.findall(r"--([\w-]+): (#\w{6})", part)) for part in parts)
        grounds = ("ground", "paper", "accent-soft", "good-soft", "wait-soft", "bad-soft")
        for ink, ground in itertools.product(("ink", "ink-soft", "accent", "good", "wait", "bad"), grounds):
            assert contrast(page[ink], page[ground]) >= 4.5, (background, text, accent, ink, ground)
        assert contrast(page["ink"], page["accent-mid"]) >= 4.5
        assert contrast(page["edge"], page["ground"]) >= 3
        assert header["paper"] == text
        assert all(contrast(header[ink], text) >= 4.5 for ink in ("ink", "ink-soft", "edge", "accent"))
        is_changed = (page["ground"], page["ink"], page["accent"]) != (background, text, accent)
        assert bool(notices.sentences) == is_changed


def test_organisers_page_has_its_heading_and_keeps_the_text_size_without_a_script(tmp_path: Path) -> None:
    request = Request({"type": "http", "method": "GET", "headers": [], "query_string": b"text=2", VOTER: ""})
    with hosting(tmp_path) as host:
        visit = Visit(host.votes._votes.settings, request, "", b"")
        with using_locale(visit.locale):
            answer = visit.page("embedded/message.html", "A", {"heading": "Votes", "is_organiser": True}, 200)
    assert b"<strong>Votes</strong>" in answer.body
    assert b"<script" not in answer.body
    assert answer.headers["Set-Cookie"].startswith("text=2; Path=/votes/")
