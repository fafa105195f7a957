# SPDX-License-Identifier: GPL-3.0-or-later
"""Voters' further languages: the catalogues, the choice of language, and pages and messages wholly in it (LNG-4)."""

from __future__ import annotations

import importlib
import io
import re
from collections.abc import Iterator
from datetime import UTC, datetime
from fractions import Fraction
from pathlib import Path
from string import ascii_letters
from types import ModuleType

import pypdfium2
import pytest
from babel.messages.pofile import read_po
from bs4 import BeautifulSoup
from django.core import mail
from django.test import override_settings
from django.utils import translation

from evote import languages
from evote.phrases import Phrase
from evote.web._hosting.screens import page_locale
from evote.web._hosting.screens.number_formatting import hundredths, number, percent_of
from evote.web._hosting.screens.time_formatting import day_and_time
from support.django_in_process import start_django, texts
from support.local_site import SETTINGS, LocalSite
from support.node import ROOT
from support.site_browser import PEOPLE
from support.site_client import Stranger, officer
from voting_site.bilingual_settings import in_language, within_sentence
from voting_site.configuration import SettingError
from voting_site.languages import read_language
from voting_site.serving.asset_digests import PACKAGE

ANNA = PEOPLE["anna"]
CYRILLIC = {ord(letter): 0x410 + place for place, letter in enumerate(ascii_letters)}
NAMES = "CPS HTML PDF Paris Test evote"


@pytest.fixture
def script(monkeypatch: pytest.MonkeyPatch) -> ModuleType:
    monkeypatch.syspath_prepend(ROOT / "scripts" / "make")
    start_django()  # or the script would give this process its own settings
    return importlib.import_module("voter_catalogues")


def test_catalogues_are_complete_and_compiled(script: ModuleType) -> None:
    assert {path.stem for path in ROOT.glob("translations/*.po")} >= {"de", "es", "it", "nl", "pt"}
    assert script.main(["--check"]) == 0, "Run scripts/make/voter_catalogues.py, and translate what it names."


@pytest.mark.parametrize(
    ("entry", "fault"),
    [
        ('msgstr ""', "without a translation"),
        ('msgstr "Für"', "wrong placeholders"),
        ('msgstr "Für %(Name)s"', "wrong placeholders"),
        ('msgstr "Für %(name)s, 5 %"', "wrong placeholders"),
        ('msgstr "<b>Für %(name)s"', "wrong placeholders"),
    ],
)
def test_faulty_catalogue_is_refused_and_not_compiled(
    script: ModuleType, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys, entry: str, fault: str
) -> None:
    monkeypatch.setattr(script, "extract", lambda: script.Texts({"For %(name)s": [("site/page.html", 0)]}))
    (tmp_path / "translations").mkdir()
    (tmp_path / "translations" / "de.po").write_text(f'msgid "For %(name)s"\n{entry}\n', encoding="utf-8")
    assert script.main([], tmp_path) == 1
    assert capsys.readouterr().err == f"de: {fault}: 'For %(name)s'\n"
    assert list(tmp_path.rglob("*.mo")) == []


def made_up(english: str) -> str:
    pieces = re.split(r"(%\(\w+\)s|\{[^}]*\}|<[^>]+>)", english)
    return "".join(piece if place % 2 else piece.translate(CYRILLIC) for place, piece in enumerate(pieces))


@pytest.fixture
def dropped_in(
    script: ModuleType, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> Iterator[override_settings]:
    """Compile one catalogue, of a language that has no Latin letter and that Django does not know."""
    header = b'msgid ""\nmsgstr "Plural-Forms: nplurals=3; plural=(n == 1 ? 0 : n == 2 ? 1 : 2);\\n"\n'
    catalogue = script.new_catalogue("xx", script.extract(), read_po(io.BytesIO(header)))
    for message in filter(lambda message: message.id, catalogue):
        english = message.id
        message.string = (
            tuple(map(made_up, (*english, english[1]))) if message.pluralizable else made_up(english)
        )
    (tmp_path / "translations").mkdir()
    (tmp_path / "translations" / "xx.po").write_bytes(script.po_bytes(catalogue))
    assert script.main([], tmp_path) == 0
    languages.translations("fr")  # read before its folder is replaced
    page_locale._catalogue("fr")
    for module in (languages, page_locale):
        monkeypatch.setattr(module, "CATALOGUES", tmp_path / "src/evote/_internal/locale")
    folders = [PACKAGE / "locale", tmp_path / "site/voting_site/locale"]
    yield override_settings(LOCALE_PATHS=folders, VOTER_LANGUAGES=["xx"])
    languages.translations.cache_clear()
    page_locale._catalogue.cache_clear()


def wording(page: BeautifulSoup) -> str:
    """Return all that a page says or keeps for its scripts to say."""
    assert page.html["lang"] == "xx"
    for element in page.select("script, style, code, pre, a[hreflang]"):
        element.extract()
    spoken = ("alt", "title", "aria-label", "placeholder")
    attributes = (
        value
        for element in page.find_all(True)
        for name, value in element.attrs.items()
        if name in spoken or (name.startswith("data-") and re.search(r"[A-Z][a-z]+[ ,]", value))
    )
    return " ".join((*attributes, *(text for text in page.html.find_all(string=True) if not text.PREFIX)))


def crawl(voter: Stranger, *paths: str) -> Iterator[tuple[str, str]]:
    """Yield the wording of every page that links lead to."""
    found = list(paths)
    for path in found:
        if (
            (answer := voter.http.get(path, follow_redirects=True))
            .headers["Content-Type"]
            .startswith("text/html")
        ):
            page = BeautifulSoup(answer.text, "html.parser")
            found += {link["href"] for link in page.select("a[href^='/'][href$='/']")} - set(found)
            yield path, wording(page)


def pdf_text(pdf: bytes) -> str:
    return " ".join(page.get_textpage().get_text_range() for page in pypdfium2.PdfDocument(pdf))


def latin_words(text: str) -> set[str]:
    """Return the words in Latin letters, outside addresses, codes and the names of downloads."""
    text = re.sub(r"\b(record\.tar|trustee\.html)\b", "", text)
    text = re.sub(r"\b[0-9a-f]{4,}(\s+[0-9a-f]{4,})+\b", "0", text)  # any group may lack a digit
    return set(re.findall(r"[A-Za-zÀ-ÿ]{2,}", re.sub(r"\S*[/@\d]\S*", "", text)))


def test_no_group_of_a_fingerprint_is_taken_for_a_word() -> None:
    assert latin_words("Your face: beef 12ab fade 34cd cace.") == {"Your", "face"}


def untranslated(site: LocalSite, said: dict[str, str]) -> dict[str, set[str]]:
    """Return the words that neither the catalogue nor the organiser wrote."""
    from django.contrib.auth.models import User

    names = (user.get_full_name() for user in User.objects.all())
    manifest = (site.election / "record" / "manifest.json").read_text(encoding="utf-8")
    written = " ".join((re.sub(r'"[a-z_-]+"', "", manifest), *SETTINGS.values(), *names, NAMES))
    known = set(re.findall(r"[A-Za-zÀ-ÿ]+", written))
    return {place: left for place, text in said.items() if (left := latin_words(text) - known)}


@pytest.mark.exhaustive
@pytest.mark.parametrize("stage", ["published", "letters", "questions", "preferences", "verdicts-counted"])
def test_made_up_catalogue_alone_translates_every_page_and_message(
    start_site, dropped_in, stage: str
) -> None:
    from voting_site.accounts.models import Account
    from voting_site.mailings.wording import correction_notice, letters_for, routes_for
    from voting_site.outbox.models import Mailing

    site = start_site(stage)
    if stage == "verdicts-counted":
        site.manage("publish_results")
    with dropped_in:
        voter = Stranger(site, language="xx")
        said = {"empty form": wording(BeautifulSoup(voter.ask("", "").text, "html.parser"))}
        said |= crawl(voter, "/", "/nowhere/", "/e/")
        code = voter.code_of(ANNA)
        said["code"] = wording(voter.visit("/sign-in/code/").page)
        assert voter.enters(code)
        said |= {f"signed in: {path}": text for path, text in crawl(voter, "/scrutins/")}
        said["signed out"] = wording(voter.visit("/scrutins/").press(made_up("Sign out")).page)
        account = Account.objects.get(phone=ANNA["phone"])
        account.language = "xx"
        routes = [route for kind in Mailing.Kind for route in routes_for(Mailing(kind=kind), account)]
        with translation.override("xx"):
            routes += correction_notice(account)
        said["messages"] = " ".join(f"{one.subject} {one.body}" for one in (*routes, *mail.outbox))
        said["text messages"] = " ".join(text for _, text in texts)
        said["letter"] = pdf_text(letters_for(Mailing(), [account]))
    assert len(said) > 25
    assert untranslated(site, {"planted": "Sign out"})
    assert not (left := untranslated(site, said)), str(left)


def test_language_follows_switch_then_browser_and_staff_keep_theirs(start_site) -> None:
    site = start_site(VOTER_LANGUAGES="de,pt")
    for wishes, expected in {
        "de-AT,en;q=0.5": "de",
        "es,pt-BR;q=0.8": "pt",
        "es": "fr",
        "de;q=0,en;q=0.1": "en",
    }.items():
        assert Stranger(site, language=wishes).http.get("/advice/").headers["Content-Language"] == expected
    member = officer(site, "helper").visit("/advice/").follow("Deutsch")
    assert member.page.h1.text == "Sicher wählen"
    page = member.visit("/help-desk/").page
    assert (page.html["lang"], [link.text for link in page.select("a[hreflang]")]) == ("en", ["Français"])


def test_table_of_accounts_gives_voters_their_language(site: LocalSite, tmp_path: Path) -> None:
    from voting_site.accounts.models import Account

    (table := tmp_path / "accounts.csv").write_text(
        "voter,number,name,email,Langue\n1005,54321,A B,a@example.org,Italien\n"
    )
    site.manage("load_accounts", table, "--add")
    assert Account.objects.get(user__email="a@example.org").language == "it"


def test_unknown_language_in_the_settings_is_refused(start_site) -> None:
    with pytest.raises(SettingError, match="VOTER_LANGUAGES takes any of: de, en, es"):
        start_site(VOTER_LANGUAGES="german")


@pytest.mark.usefixtures("django_alone")
def test_dates_numbers_and_names_follow_the_language() -> None:
    moment = datetime(2026, 6, 1, 15, tzinfo=UTC)
    with translation.override("de"):
        assert day_and_time(moment) == "Montag, 1.\u00a0Juni 2026 um 17:00"
        assert (number(12345), hundredths(Fraction(5, 2)), percent_of(1, 8)) == (
            "12.345",
            "2,50",
            "12,5\u00a0%",
        )
        assert within_sentence("Matricule | Staff number") == "Personalnummer"
        assert in_language("Badge | Pass") == "Pass"
    with translation.override("es"):
        assert day_and_time(moment) == "lunes, 1\u00a0de junio de 2026 a las 17:00"
    assert languages.translate("es", Phrase("de {name}", name="Ana")) == "de Ana"  # only French elides
    assert {*map(read_language, ("de", "DE-at", "de_CH", " Deutsch", "German", "allemand"))} == {"de"}
    assert [*map(read_language, ("Néerlandais", "espanol", "", "-", "Klingon"))] == ["nl", "es", "", "", ""]
