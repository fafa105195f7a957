# SPDX-License-Identifier: GPL-3.0-or-later
"""What pages compute only once changes no page, holds nothing personal, and never decides a cast."""

from __future__ import annotations

import gzip
from unittest.mock import Mock

import pytest
from django.conf import settings
from django.http import HttpResponse
from django.template import Context, Template
from django.test import RequestFactory

from evote.box import Phase
from evote.errors import NotOpen
from evote.web._hosting.page_memo import one_page
from evote.web._hosting.screens.assets import style_sheet
from support import honest_server
from support.many_votes import ANNA, ManyVotes
from support.site_client import Stranger
from voting_site.serving.page_compression import PageCompression


def test_fragments_equal_a_fresh_rendering_and_hold_nothing_personal(
    votes: ManyVotes, monkeypatch: pytest.MonkeyPatch
) -> None:
    from voting_site.presentation import public_fragments

    cached, fresh, render = [], [], public_fragments._PublicNode.render

    def compare(node, context: Context) -> str:
        cached.append(render(node, context))
        with context.push({name: value.resolve(context) for name, value in node._names.items()}):
            fresh.append(node.nodelist.render(context))  # with all that the page knows
        return cached[-1]

    monkeypatch.setattr(public_fragments._PublicNode, "render", compare)
    monkeypatch.setattr(public_fragments, "_entry", entry := Mock(wraps=public_fragments._entry))
    personal = ["Anna", "Berthe", "'1001'", ANNA["identifier"], ANNA["phone"]]
    for name, zone, voter in (("a", "Europe/Paris", "Anna"), ("b", "Indian/Reunion", "Berthe")):
        vote = votes.add(name, zone=zone, support_email=f"{name}@example.org", languages=["de"])
        browser = votes.sign_in(vote)
        personal += browser.http.cookies.values()
        ballots = {link["href"] for link in browser.page.select(f"main a[href^='{vote.path}scrutins/']")}
        assert len(ballots) > 1
        for language in ("fr", "de"):
            for path in (f"{vote.path}?lang={language}", *ballots):
                assert voter in browser.http.get(path, follow_redirects=True).text
    assert cached == fresh
    assert len(set(map(id, cached))) < len(cached)
    kept = "".join(cached) + repr(entry.call_args_list)
    assert "Mentions légales" in kept
    assert [value for value in personal if value in kept] == []
    careless = Template("{% public a %}{{ a }}{{ voter_name }}{% csrf_token %}{% endpublic %}")
    assert careless.render(Context({"a": "<", "voter_name": "Anna", "csrf_token": "secret"})) == "&lt;"


def test_page_reads_the_phase_once_and_a_cast_reads_it_again(
    start_site, monkeypatch: pytest.MonkeyPatch
) -> None:
    visitor = Stranger(start_site())
    from voting_site.elections.registry import served_elections

    (served,) = served_elections()
    ballot = honest_server.encrypt(served.box, "1001", next(iter(served.box.status("1001"))), "blank")
    monkeypatch.setattr(served.box._context._phase, "read", read := Mock(return_value=Phase.OPEN))
    assert "Voting is open" in visitor.visit("/").text
    assert read.call_count == 1
    with one_page():
        assert served.phase == Phase.OPEN
        read.return_value = Phase.CLOSED
        with pytest.raises(NotOpen):
            served.box.cast("1001", ballot.to_bytes())
    assert "Voting is closed" in visitor.visit("/").text


def test_compressed_page_is_whole_and_of_random_length(start_site) -> None:
    start_site()

    def sent(page: bytes, encoding: str) -> bytes:
        request = RequestFactory().get("/", headers={"Accept-Encoding": encoding})
        response = PageCompression(lambda _: HttpResponse(page))(request)
        assert response["Vary"] == "Accept-Encoding"
        return response.content

    for sheet in (style_sheet(settings.ACCENT), "another " * 100):
        page = f"<title>Élection</title><style>{sheet}</style><h1>Élection</h1>".encode()
        assert gzip.decompress(sent(page, "br, gzip")) == sent(page, "identity") == page
        assert len({len(sent(page, "gzip")) for _ in range(20)}) > 1
