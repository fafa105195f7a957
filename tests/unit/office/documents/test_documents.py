# SPDX-License-Identifier: GPL-3.0-or-later
"""Rendered minutes in HTML, PDF and PNG: content, layout and escaping."""

from __future__ import annotations

import io
import re
import sys
from dataclasses import replace
from functools import partial
from html.parser import HTMLParser

import pypdfium2
import pytest
import typst
from PIL import Image

from evote.errors import StateError
from evote.languages import zone_by_name
from evote.office.documents.building_blocks import Column, Printout, Table
from evote.office.documents.contest_minutes import contest_chapter
from evote.office.documents.formatting import LocaleFormatter
from evote.office.documents.minutes import minutes_printout
from evote.office.documents.pdf import render_pdf, render_png
from evote.office.documents.record_reader import RecordContents
from evote.office.documents.render import css_text, render_html
from evote.office.documents.template_context import compose
from evote.phrases import Phrase
from evote.verify.report import Finding
from support import sample_results
from support.forgery import refused

PARIS = zone_by_name("Europe/Paris")
HOSTILE = (
    '#eval("1 + 1") *bold* _it_ $x^2$ @ref <label> `raw` \\ // /* */ [body] #include "/etc/passwd"',
    "</title></style><script>alert('x')</script><img src=x onerror=alert(1)> & &amp; {{ 7 * 7 }} {% raw %}",
    "W" * 1000,
    "liste très longue " * 55,
    "قائمة الأطباء — 医師連合 — Συνδικάτο — союз — ก้าวไกล",
)
POINTS_OF_MARGIN = 21 / 25.4 * 72


@pytest.fixture(scope="module")
def reading() -> RecordContents:
    return sample_results.reading()


def plain(reading: RecordContents, language: str = "fr", **options):
    return compose(minutes_printout(reading, **options), LocaleFormatter(language, PARIS))


def texts(value) -> list[str]:
    """Return every text of a composed document."""
    if isinstance(value, str):
        return [value]
    if isinstance(value, dict):
        return [
            text
            for key, one in value.items()
            if key not in ("type", "language", "colours", "header")
            for text in texts(one)
        ]
    return [text for one in value for text in texts(one)] if isinstance(value, list) else []


def squeezed(text: str) -> str:
    """Return a text without white space and hyphens, as lines are broken differently."""
    return re.sub(r"[\s\u00ad\u200b\u2068\u2069\ufffe-]+", "", text)


def words_of(pdf: bytes) -> tuple[str, int]:
    """Return the text of a PDF, and how many pages it has."""
    with pypdfium2.PdfDocument(pdf) as document:
        pages = [page.get_textpage().get_text_range() for page in document]
        return squeezed("".join(pages)), len(pages)


class Page(HTMLParser):
    """Collects text, tags and attributes of a page."""

    def __init__(self, data: bytes) -> None:
        super().__init__()
        self.tags, self.attributes, self.parts, self.styled = [], [], [], False
        self.feed(data.decode())

    def handle_starttag(self, tag, attrs) -> None:
        self.tags.append(tag)
        self.attributes += [name for name, _ in attrs]
        self.styled = tag == "style"

    def handle_endtag(self, tag) -> None:
        self.styled = False

    def handle_data(self, data) -> None:
        if not self.styled:
            self.parts.append(data)


def test_minutes_contain_required_figures_and_elected_names(reading) -> None:
    """DOC-5"""
    said = " | ".join(texts(plain(reading, "en")))
    for words in (
        "23,456", "7,812/23,456\u00a0≈\u00a033.30%", "7,289/5\u00a0=\u00a01,457.80", "3,608/3\u00a0≈\u00a01,202.67",
        "2,290/2\u00a0=\u00a01,145.00", "3,608/7,289", "7,289 + 523 = 7,812", "drawing of lots", "most votes",
        "Order drawn: list 3, list 2", "1 seat remains vacant.", "New times", "Sealed again", "Paul Garnier",
        "Fédération santé 2", "3,608/5", "1,804 | ", "by the largest remainder", "9:00 – 10:00", "24 November",
        "Anne Lefèvre, présidente, a tiré", "medium destroyed by hand", "the committee's common machine",
    ):  # fmt: skip
        assert words in said
    for one in reading.contests:
        for _, outcome in one.questions[0].lists:
            for name in outcome.elected:
                assert name in said


@pytest.mark.parametrize("language", ["fr", pytest.param("en", marks=pytest.mark.e2e)])
def test_pdf_and_html_minutes_both_contain_all_text_within_the_margins(reading, language) -> None:
    """DOC-1"""
    document = plain(reading, language)
    verify_margins(rendered := render_pdf(document))
    pdf, pages = words_of(rendered)
    page = squeezed("".join(Page(render_html(document)).parts))
    assert 12 <= pages <= 30
    for text in texts({name: document[name] for name in ("title", "event", "election", "lead", "chapters")}):
        assert squeezed(text) in page
        assert squeezed(text) in pdf


def verify_margins(pdf: bytes) -> None:
    with pypdfium2.PdfDocument(pdf) as document:
        for page in document:
            width, height = page.get_size()
            text = page.get_textpage()
            for place in range(text.count_chars()):
                if chr(pypdfium2.raw.FPDFText_GetUnicode(text, place)).isspace():
                    continue  # a space at the end of a line
                left, bottom, right, top = text.get_charbox(place)
                assert left >= POINTS_OF_MARGIN - 1
                assert right <= width - POINTS_OF_MARGIN + 1
                assert bottom >= 0.4 * POINTS_OF_MARGIN
                assert top <= height - 0.4 * POINTS_OF_MARGIN


@pytest.mark.parametrize(
    "name",
    [
        *HOSTILE[:2],
        *(pytest.param(name, marks=pytest.mark.exhaustive) for name in HOSTILE[2:]),
    ],  # many more pages
    ids=["markup", "html", "endless", "long", "scripts"],
)
def test_hostile_names_render_as_plain_text_in_minutes(reading, name) -> None:
    hostile = renamed(reading, name)
    document = plain(hostile)
    html = render_html(document)
    page = Page(html)
    assert squeezed(name) in squeezed("".join(page.parts))
    assert not {"script", "img"} & set(page.tags)
    assert not [one for one in page.attributes if one.startswith("on")]
    pdf = render_pdf(document)
    verify_margins(pdf)
    words, _ = words_of(pdf)
    if name.isascii() or name.startswith("liste"):
        assert squeezed(name) in words


def renamed(reading: RecordContents, name: str) -> RecordContents:
    """Return the reading with a name in the place of a list, a union, a candidate, a title and a person."""
    manifest = reading.election.manifest
    first = reading.contests[1]
    party = first.contest.lists[0]
    union = party.unions[0].replace(name=name)
    changed = first.contest.replace(
        title=name, lists=(party.replace(name=name, unions=(union,)), *first.contest.lists[1:])
    )
    lists = first.outcome.lists
    outcome = first.outcome.replace(lists=(lists[0].replace(elected=(name,) * 3), *lists[1:]))
    minutes = first.minutes.replace(title=name, body=name, outcome=outcome)
    group = manifest.policy.groups[0]
    member = group.members[0].replace(name=name)
    policy = manifest.policy.replace(
        groups=(group.replace(members=(member, *group.members[1:])), *manifest.policy.groups[1:])
    )
    other = manifest.replace(event=name, title=name, policy=policy)
    seal = reading.election.seal.replace(manifest=other.digest())
    election = replace(reading.election, seal=seal, manifest=other, amendments=())
    events = tuple(event.replace(actor=name, reason=name) for event in reading.events)
    contests = (reading.contests[0], replace(first, contest=changed, minutes=minutes), reading.contests[2])
    return replace(reading, election=election, contests=contests, events=events)


def test_pdf_with_missing_font_names_package_to_install(reading, monkeypatch) -> None:
    monkeypatch.setattr(typst, "compile", partial(typst.compile, ignore_system_fonts=True))
    document = plain(reading, "en") | {"chapters": []}
    assert "fontsnoto" not in words_of(render_pdf(document))[0]
    assert "aptinstallfontsnotocjk)" in words_of(render_pdf(document | {"election": "王芳"}))[0]


def test_minutes_charts_show_vote_shares_and_seats_in_site_colours(reading) -> None:
    html = render_html(plain(reading, contests=["ph"], operations=False)).decode()
    bars = re.findall(r'<rect width="(\d+)" height="24" fill="([^"]+)"/></svg>', html)
    assert bars == [(str(1000 * votes // 7289), "#0b4a63") for votes in sample_results.COUNTS["ph"][1:]]
    seats = re.findall(r'<polygon points="[^"]+" fill="([^"]+)"', html)
    assert seats == ["#0b4a63"] * 3 + ["#91aeb9"] * 2


def test_minutes_print_no_title_twice(reading) -> None:
    first = reading.contests[0]
    title = first.contest.title
    alike = replace(first, minutes=first.minutes.replace(body=title, college=title))
    document = plain(replace(reading, contests=(alike, *reading.contests[1:])), "en")
    assert document["chapters"][0]["subtitle"] == []
    html = render_html(document | {"event": document["election"]}).decode()
    assert html.partition("<main>")[2].partition("</header>")[0].count(document["election"]) == 1
    for heading in ("Turnout and votes", "Log of operations"):
        assert f"{heading}</h3>" in html
        assert f"<caption>{heading}" not in html


def test_minutes_use_consistent_terminology(reading) -> None:
    said = " | ".join(texts(plain(reading, "en")))
    assert not re.findall(r"(?i)votes cast|holder|was a test|CES?T\b", said)
    assert "Paris time" in said


@pytest.mark.e2e
def test_minutes_render_to_a4_png_pages(reading) -> None:
    pages = render_png(plain(reading, contests=["ph"], operations=False), 50)
    sizes = {Image.open(io.BytesIO(page)).size for page in pages}
    assert len(pages) > 3
    assert sizes == {(413, 585)}


def test_test_mode_minutes_are_stamped_on_every_page(reading) -> None:
    with pypdfium2.PdfDocument(render_pdf(plain(reading))) as document:
        for page in document:
            assert page.get_textpage().get_text_range().count("TEST") >= 2  # across the page and at its foot
    assert b"<title>TEST" in render_html(plain(reading))


def test_minutes_are_stamped_when_draft_unsigned_or_unverified(reading) -> None:
    real = replace(reading.election, manifest=reading.election.manifest)
    assert [str(one.stamp) for one in minutes_printout(reading).cautions] == ["TEST"]
    unended = replace(reading, ended=False, election=real)
    assert [str(one.stamp) for one in minutes_printout(unended).cautions] == ["TEST", "DRAFT"]
    unsigned = replace(reading, act=reading.act.replace(signatures=()))
    for one in (unsigned, replace(reading, act=None)):
        assert [str(each.stamp) for each in minutes_printout(one).cautions] == ["TEST", "NOT SIGNED"]
    wrong = replace(reading, report=sample_results.report(reading.election))
    wrong.report.steps[5].failures.append(Finding("SEL-4", "ballots/7", "The proof does not verify."))
    assert [str(one.stamp) for one in minutes_printout(wrong).cautions] == ["TEST", "NOT VERIFIED"]
    assert "SEL-4 ballots/7: The proof does not verify." in texts(plain(wrong, "en"))


def test_minutes_options_select_chapters(reading) -> None:
    def kinds(**options):
        return [str(one.kind) for one in minutes_printout(reading, **options).chapters]

    count, operations, annex = "Minutes of the count", "Minutes of the operations", "Annex"
    assert kinds() == [count, count, count, operations, "Minutes of the election", annex]
    assert kinds(contests=["ph"], operations=False) == [count, annex]
    assert kinds(contests=()) == [operations, annex]


def test_html_minutes_have_screen_reader_markup(reading) -> None:
    html = render_html(plain(reading)).decode()
    assert '<html lang="fr">' in html
    assert html.count("<caption") == html.count("<table>") > 20
    assert html.count('scope="col"') > html.count("<table>")
    assert html.count("<th scope=row") > html.count("<table>")
    assert html.count('role="img" aria-label=') == 3
    assert [int(level) for level in re.findall(r"<h(\d)", html)][:2] == [1, 2]
    assert "http" not in re.sub(r"http-equiv", "", html)


def test_rows_share_their_equal_cells_beside_right_to_left_names(reading) -> None:
    """With a copy in each row, the attendance list of 100,000 electors needs hundreds of megabytes more."""
    absent, name = Phrase("Did not vote"), "قائمة"
    columns = (Column(Phrase("Name")), Column(Phrase("Attendance")))
    table = Table(Phrase("Electors"), columns, [("Ann", absent), (name, absent)])
    paper = Printout(Phrase("Attendance list"), reading.election, (), [table], [])
    first, second = compose(paper, LocaleFormatter("en", PARIS))["lead"][0]["rows"]
    assert first[1] is second[1]
    assert (first[0]["text"], second[0]["text"]) == ("Ann", f"\u2068{name}\u2069")


def test_css_text_escapes_special_characters() -> None:
    assert css_text('a"}</style>é') == "a\\000022\\00007d\\00003c\\00002fstyle\\00003e\\0000e9"


def test_minutes_explain_why_result_was_withheld(reading) -> None:
    first, minimum = reading.contests[0], reading.election.manifest.counting.minimum
    for voters, said in (
        (minimum - 1, "Fewer ballots were cast than"),
        (minimum, "Fewer ballots of one weight"),
    ):
        outcome = first.outcome.replace(withheld=True)
        one = replace(first, minutes=first.minutes.replace(voters=voters, outcome=outcome))
        chapter = contest_chapter(reading, one)
        assert "This contest was not counted." in str(chapter.lead[0].text)
        (_, sentence) = chapter.sections[0].blocks
        assert str(sentence.text).startswith(said)


def test_minutes_explain_that_weighted_votes_differ_from_voter_count(reading) -> None:
    first = reading.contests[0]
    one = replace(first, minutes=first.minutes.replace(voters=first.minutes.voters - 1))
    (_, sentence) = contest_chapter(reading, one).sections[0].blocks
    assert str(sentence.text).startswith(
        "Valid votes and blank votes add up to the weight of those who voted"
    )


def test_pdf_without_typst_raises_state_error(reading, monkeypatch) -> None:
    monkeypatch.setitem(sys.modules, "typst", None)
    document = plain(reading)
    assert render_html(document).startswith(b"<!DOCTYPE html>")
    with refused(StateError, "DOC-3"):
        render_pdf(document)
