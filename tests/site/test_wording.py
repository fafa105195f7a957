# SPDX-License-Identifier: GPL-3.0-or-later
"""How pages write numbers, hours and questions, and which wordings they avoid."""

from __future__ import annotations

import io
import re
from datetime import datetime, timedelta
from fractions import Fraction
from unittest.mock import Mock, patch

import pytest
from babel.messages.pofile import read_po
from django.template.loader import render_to_string
from django.utils import timezone
from django.utils.translation import override

from evote.manifest import Contest, Option
from evote.web._hosting.screens import number_formatting, question_text, time_formatting
from evote.web._hosting.screens.page_locale import gettext
from support.all_question_kinds import CONTESTS, NAMES, OWN
from support.screens import catalogue_files
from voting_site.bilingual_settings import in_language
from voting_site.serving.asset_digests import PACKAGE

pytestmark = pytest.mark.usefixtures("django_alone")


def plain(text: str) -> str:
    return " ".join(text.split())


def test_percentages_and_means_round_half_up() -> None:
    shares = {(0, 0): "0.0%", (1, 3): "33.3%", (2, 3): "66.7%", (1, 16): "6.3%", (1, 2001): "0.05%"}
    assert {one: number_formatting.percent_of(*one) for one in shares} == shares
    means = {Fraction(1, 8): "0.13", Fraction(1, 3): "0.33", Fraction(24_681, 20): "1,234.05"}
    assert {one: number_formatting.hundredths(one) for one in means} == means
    with override("fr"):
        assert plain(number_formatting.hundredths(Fraction(24_681, 20))) == "1 234,05"


def test_chart_bars_are_proportional_to_value() -> None:
    assert 'width="25.0%"' in number_formatting.bar_of(1, 4)
    assert 'width="0.0%"' in number_formatting.bar_of(0, 0)
    assert 'y="75.0%" width="100%" height="25.0%"' in number_formatting.column_of(1, 4)
    assert 'y="99.0%" width="100%" height="1.0%"' in number_formatting.column_of(0, 0)


@pytest.mark.parametrize(
    ("utc", "english", "french"),
    [
        ("2026-02-28T23:00", "Sunday 1 March 2026 at 00:00", "dimanche 1er mars 2026 à 0 h"),
        ("2026-07-02T07:05", "Thursday 2 July 2026 at 09:05", "jeudi 2 juillet 2026 à 9 h 05"),
        (
            "2026-10-25T00:30",
            "Sunday 25 October 2026 at 02:30 before the clocks go back",
            "dimanche 25 octobre 2026 à 2 h 30 avant le changement d’heure",
        ),
        (
            "2026-10-25T01:30",
            "Sunday 25 October 2026 at 02:30 after the clocks go back",
            "dimanche 25 octobre 2026 à 2 h 30 après le changement d’heure",
        ),
    ],
)
def test_times_are_formatted_in_election_time_zone(utc: str, english: str, french: str) -> None:
    time = datetime.fromisoformat(f"{utc}+00:00")
    assert plain(time_formatting.time_with_zone(time)) == f"{english} (Paris time)"
    assert f'datetime="{utc}:00Z"' in time_formatting.time_element(timezone.localtime(time))
    with override("fr"):
        assert plain(time_formatting.day_and_time(time)) == french


def test_fixed_utc_offset_is_not_given_within_a_day_of_daylight_saving_change() -> None:
    change = int(datetime.fromisoformat("2026-03-29T01:00+00:00").timestamp())
    offsets = [
        time_formatting.steady_offset(change + seconds) for seconds in (-86_401, -86_400, 86_399, 86_400)
    ]
    assert offsets == ["3600", "", "", "7200"]


def test_bilingual_setting_is_shown_in_reader_language() -> None:
    assert [in_language(one) for one in ("Oui | Yes", "Oui", "")] == ["Yes", "Oui", ""]
    with override("fr"):
        assert in_language("Oui | Yes") == "Oui"


def test_question_instruction_states_selection_limits_and_count() -> None:
    for (least, most), told in {
        (2, 2): "Tick exactly 2 names.",
        (1, 2): "Tick up to 2 names.",
        (2, 3): "Tick from 2 to 3 names.",
        (1, 1): "Choose one name.",
    }.items():
        assert question_text.QuestionText(OWN, NAMES.replace(least=least, most=most)).instruction == told
    counts = question_text.QuestionText(OWN, NAMES).counts
    assert counts == [f"{some} ticked out of 3" for some in ("0 names", "1 name", "2 names", "3 names")]


def test_contest_summary_gives_number_of_seats_or_questions() -> None:
    assert [question_text.at_stake(one) for one in (OWN, CONTESTS["referendum"])] == [
        "2 seats",
        "3 questions",
    ]
    assert question_text.question_texts(OWN)[0].title == "Qui ira au congrès ?"
    assert question_text.question_texts(OWN.replace(title="Qui ira au congrès ?"))[0].title == ""
    for contests, subject in {
        "titulaires": "lists",
        "titulaires conseil": "candidates",
        "referendum": "questions",
        "conseil referendum": "both",
    }.items():
        assert question_text.subject_of(CONTESTS[one] for one in contests.split()) == subject


def test_ballot_option_lists_candidate_names_unless_its_label_already_contains_them() -> None:
    candidates = [one.candidates[0] for one in NAMES.options[:2]]
    first, second = (one.name for one in candidates)
    for name, told in {f"{first} et {second}": "", first: f"{first}, {second}"}.items():
        assert question_text.candidate_names(Option.make(id="a", name=name, candidates=candidates)) == told


def test_displayed_percentage_gains_decimals_rather_than_rounding_to_a_legal_threshold() -> None:
    assert [number_formatting.percent_of(one, 100_000) for one in (9_999, 10_000, 50_001)] == [
        "9.999%",
        "10.0%",
        "50.001%",
    ]
    assert number_formatting.percent_of(66_660, 100_000, [Fraction(2, 3)]) == "66.66%"


def test_seats_for_candidate_pairs_are_labelled_as_pairs() -> None:
    with override("fr"):
        assert plain(question_text.at_stake(CONTESTS["ordre"])) == "4 binômes"


AVOIDED = {  # a pattern in either language -> what to write instead
    r"\baccusés?\b(?! de réception)": "accusé de réception",
    r"^(Publié|Published)$|publication du bulletin": "Bulletin chiffré inscrit dans l’urne publique",
    r"^Émargement :|Vous votez au nom d": "Électeur : …",
    r"\bposter\b|sur (l’|son )affiche": "a source that exists: evote makes no poster",
    r"code d’engagement": "QR code",
    r"Non évalué, donc compté": "Sans mention",
    r"trois fois par heure au plus": "Trois envois par heure au maximum",
    r"pour un (programme|logiciel) \(": "Données brutes",
    r"si celui-ci chiffre": "si l’appareil avec lequel vous votez chiffre",
    r"committee is counting|open it shortly|here shortly|will announce when": "only what the site knows",
    r"moitié des voix des inscrits|half of the registered votes": "la moitié des inscrits; half of the electorate",
    r"Sont élus|Sièges? attribués? à|Siège obtenu|Seat won": "Élus, élu(e); Elected, elected",
    r"Sur quoi vote-t-on|Pour vous prononcer|What (for|about)\?": "What you are voting for, then the questions",
    r"Vous pouvez voter à": "Vous avez un vote à effectuer.",
    r"ne sait pas qui vous êtes|does not know who you are": "nothing: the server sees who asks",
    r"logiciel publié \?|published program\?": "Vérifier le logiciel; Check the software",
    r"déjà ce compte|have this account|identité professionnelle|professional identity": "the provider’s name",
    r"(?-i:\bCES?T\b)": "the zone once, in words",
    r"élections? d’essai|trial election": "élection de test; test election",
    r"Vote at any hour|Votez à toute heure": "Voting is open until",
    r"\b(the|a|election) bureau\b|\bpresident\b": "committee; chair",
    r"Identify yourself": "Sign in",
    r"You are voting blank": "You are casting a blank vote",
    r"voting identifier": "voter ID",
    r"proofs? of attendance": "proof of voting",
    r"(?<![Pp]roxy )\bholders?\b|porteurs? d": "trustee; détenteur",
    r"votes cast": "valid votes, or ballots cast",
    r"evote attendance check": "a link",
    r"(read a vote|open it) alone": "it takes several to count",
}
AVOIDED_WITH_VOTERS = {
    r"no link between|aucun lien entre|stays? secret|reste(nt)? secrets?|is anonymous|est anonyme"
    r"|nobody (else sees|can tell|can change)|safely recorded|is unaltered": "nothing: the server can break it",
    r"\bbureau\b(?! de vote)": "election committee; bureau de vote",
    r"\bcontests?\b": "ballot",
    r"(?<!’)\bidentifiers?\b": "voter ID",
    r"(ballots?|bulletins?) (\w+ ){0,3}(published|publiés?)\b|published ballot": "entered in the public ballot box",
    r"help desk|l’assistance": "%(assistance)s, which is the organiser where there is no help desk",
}
FOR_STAFF = re.compile(r"/(desk|office)/|/(models|form_validation)\.py$")
EXCEPTED = {
    "Election committee",
    "Help desk",
    "the help desk",
}  # menus of staff; with a number


def wordings() -> list[tuple[str, bool]]:
    """Return every text of the site in both languages, and whether voters read it."""
    catalogues = (read_po(io.BytesIO(file.read_bytes()), "fr") for file in catalogue_files("fr", ".po"))
    messages = [one for catalogue in catalogues for one in catalogue if one.id]
    found = []
    for one in messages:
        for_voters = one.id not in EXCEPTED and any(not FOR_STAFF.search(path) for path, _ in one.locations)
        texts = (*one.id, *one.string) if one.pluralizable else (one.id, one.string)
        found += [(re.sub(r"%\(\w+\)s", "…", text), for_voters) for text in texts]
    for file in (*(PACKAGE / "texts").iterdir(), PACKAGE / "templates" / "attendance.txt"):
        found.append((file.read_text(encoding="utf-8"), True))
    return [(plain(text), for_voters) for text, for_voters in found]


def advice_on(text: str, *, for_voters: bool) -> list[str]:
    avoided = AVOIDED | (AVOIDED_WITH_VOTERS if for_voters else {})
    return [better for pattern, better in avoided.items() if re.search(pattern, text, re.IGNORECASE)]


def test_site_texts_contain_no_discouraged_wording() -> None:
    found = {text: advice_on(text, for_voters=for_voters) for text, for_voters in wordings()}
    assert {text: advice for text, advice in found.items() if advice} == {}


def test_no_french_page_needs_an_elision_before_a_name() -> None:
    """Templates do not turn «de Yves» into «d’Yves», so their sentences must do without."""
    catalogues = (read_po(io.BytesIO(file.read_bytes()), "fr") for file in catalogue_files("fr", ".po"))
    before_name = re.compile(r"\b([dD]|qu)e %\((names?|other|trustee|holder|giver|officer|organiser)\)s")
    assert [
        one.id for catalogue in catalogues for one in catalogue if before_name.search(str(one.string))
    ] == []


@pytest.mark.parametrize(
    ("wrong", "right"),
    [
        ("Enregistrer mon accusé", "Enregistrer mon accusé de réception"),
        ("Les bulletins sont publiés par lots", "Les résultats sont publiés"),
        ("The bureau is counting", "Le bureau de vote procède au dépouillement"),
        ("Call the help desk.", "Contact …."),
    ],
)
def test_wording_check_flags_discouraged_phrase_and_accepts_replacement(wrong: str, right: str) -> None:
    assert advice_on(wrong, for_voters=True)
    assert not advice_on(right, for_voters=True)


@pytest.mark.parametrize(
    ("phase", "opens_in", "held", "expected"),
    [
        ("before", 1, False, "Voting runs from .*"),
        ("before", 1, True, "Voting has not opened yet. It is due to close on .*"),
        ("before", -1, False, "Voting has not opened yet. It is due to close on .*"),
        ("before", -3, False, "Voting did not open as planned."),
        ("open", -1, False, "Voting runs from .*\nSuspended for now: Board"),
    ],
)
def test_messages_tell_of_a_delay_or_a_partial_suspension(
    phase: str, opens_in: int, held: bool, expected: str
) -> None:
    from evote.web._hosting.screens.vote_status import VoteStatus
    from voting_site.mailings import voting_hours

    opens, closes = (timezone.now() + timedelta(hours=opens_in + hours) for hours in (0, 2))
    status = VoteStatus(phase, opens, closes, closes, held)
    with patch.multiple(
        voting_hours,
        served_elections=lambda: [Mock(manifest=Mock(early_closing=None, checking_minutes=None))],
        vote_status_of=lambda _served: status,
        overall_status=lambda: status,
        VoteState=lambda elections: Mock(
            elections=elections, suspended={"A fault": ["Board"]} if phase == "open" else {}
        ),
    ):
        assert re.fullmatch(expected, voting_hours.current_hours())


def test_topics_name_each_ballot_that_one_college_casts_for_a_body() -> None:
    from voting_site.presentation.page_context import topics_of

    full, substitutes = (
        Contest.of_lists(title, {"A": ["Ada"]}, seats=1).replace(body="CSE", college="All")
        for title in ("Full", "Substitutes")
    )
    assert topics_of([full, substitutes]) == ["CSE – Full", "CSE – Substitutes"]
    assert topics_of([full, full.replace(college="Managers")]) == ["CSE"]


@pytest.mark.parametrize("texts", [True, False])
def test_code_page_mentions_text_messages_only_if_the_site_sends_them(texts: bool) -> None:
    page = render_to_string("accounts/code-news.html", {"last": {"news": ""}, "sends_texts": texts})
    assert ("by text message" in page, "by email" in page) == (texts, not texts)


def test_french_counters_do_not_call_people_options() -> None:
    with override("fr"):
        for text in ("Nothing is ranked yet.", "Ranked: %(some)s of %(all)s", "Graded: %(some)s of %(all)s"):
            assert "option" not in gettext(text).lower()
