# SPDX-License-Identifier: GPL-3.0-or-later
"""A doctor's RPPS and Ordre numbers at sign-in, in recovery, at the help desk and for the identity provider."""

from __future__ import annotations

from importlib import import_module
from unittest.mock import patch

from django.db import connection
from django.test import RequestFactory
from django.test.utils import CaptureQueriesContext, override_settings
from django.utils.translation import override

from evote._core.manifest.hospital_election_drafts import cspm_2024
from evote.errors import StateError
from support.french import english_on_page
from support.site_browser import PEOPLE
from support.site_client import Stranger, officer, signed_in, words
from voting_site.demo import VOTERS

ANNA, HUGO, LINA, PAUL = (PEOPLE[name] for name in ("anna", "hugo", "lina", "paul"))
TABLE = (
    VOTERS.replace("ANNA7K2M,12345", "ANNA7K2M,75/20001")
    .replace("HUGO4P9T,23456", "HUGO4P9T,69/20001")
    .replace("LINA8R3W,34567", "LINA8R3W,")
    .replace(PAUL["rpps"], "")
)
"""Anna and Hugo share an Ordre number, Lina has none, and Paul has no RPPS number."""


def load(site, table=TABLE):
    (file := site.folder / "doctors.csv").write_text(table, encoding="utf-8")
    return site.manage("load_accounts", file)


def test_french_doctor_reads_no_english_on_the_way_to_the_ballot(site):
    load(site)
    doctor = Stranger(site, language="fr")
    pages = [doctor.http.get(path) for path in ("/", "/sign-in/", "/recover/")]
    pages += [doctor.ask("", ""), doctor.ask(ANNA["identifier"], ANNA["rpps"])]
    anna = signed_in(site, ANNA | {"number": "20001"})
    pages += [anna.visit("/scrutins/?lang=fr").response, anna.follow("Voter").response]
    assert "saisissez votre numéro RPPS." in pages[1].text
    for page in pages:
        assert not english_on_page(page.text), page.url


def test_sign_in_asks_for_ordre_number_and_says_when_rpps_does_not_do(site):
    load(site)
    page = Stranger(site).visit("/sign-in/")
    assert page.page.select_one("label[for=id_number]").text == "Ordre registration number"
    assert "département number. If you have none, enter your RPPS number." in page.text
    with_rpps = {words(page.ask(one["identifier"], one["rpps"])) for one in (ANNA, LINA)}
    assert ["You entered an RPPS number." in text for text in with_rpps] == [True]
    assert (len(site.texts_to(ANNA["phone"])), len(site.texts_to(LINA["phone"]))) == (0, 1)
    assert "RPPS" not in words(page.ask(ANNA["identifier"], "20001"))
    assert page.visit("/sign-in/code/").page.select_one("[autofocus]")["name"] == "code"


def test_import_says_when_no_doctor_has_an_ordre_number(site):
    assert "No column was read as Ordre numbers" not in load(site)
    said = load(site, VOTERS.replace(",number,", ",Numéro Ordre,"))
    assert "No column was read as Ordre numbers" in said


def test_recovery_needs_every_number_of_an_account_and_answers_alike(site):
    load(site)
    answers = {True: set(), False: set()}
    for rpps, number, expected in (
        ("", "20001", None),
        (ANNA["rpps"], "", None),
        (ANNA["rpps"], "20002", None),
        ("19999999999", "20001", None),
        ("8" + ANNA["rpps"], "75/20 001", ANNA),
        ("20001", HUGO["rpps"], HUGO),
        ("", LINA["rpps"], LINA),
        (LINA["rpps"], "20001", LINA),
        ("", PAUL["number"], PAUL),
        (PAUL["rpps"], PAUL["number"], PAUL),
    ):
        before = [len(site.mails_to(one["email"])) for one in PEOPLE.values()]
        answers[bool(rpps and number)].add(words(Stranger(site).post("/recover/", rpps=rpps, number=number)))
        after = [
            len(site.mails_to(one["email"])) - old for one, old in zip(PEOPLE.values(), before, strict=True)
        ]
        assert after == [one is expected for one in PEOPLE.values()], (rpps, number)
    (for_two,), (for_one,) = answers.values()
    assert ("one is not enough" in for_two, "one is not enough" in for_one) == (False, True)
    for rpps, number, error in (
        ("", "", "Enter this number."),
        ("20001", "20002", "not the kind of number"),
        ("", "7520001", "Leave out the département number"),
    ):
        assert error in words(Stranger(site).post("/recover/", rpps=rpps, number=number))


def test_recovery_does_the_same_work_for_anybody_and_limits_each_account(site):
    from voting_site.sign_in.recovery import recover

    def statements(rpps, number):
        request = RequestFactory().post("/recover/", {"rpps": rpps, "number": number})
        with patch("voting_site.sign_in.recovery.render"), CaptureQueriesContext(connection) as queries:
            recover(request)
        return [query["sql"].split()[0] for query in queries]

    load(site)
    statements("19999999999", "")  # the first request makes the address's counter
    assert statements(ANNA["rpps"], "20001") == statements(ANNA["rpps"], "20002")
    past_limit = [statements(LINA["rpps"], str(30000 + attempt)) for attempt in range(5)][-1]
    assert (len(site.mails_to(LINA["email"])), past_limit.count("INSERT") >= 2) == (3, True)


def test_help_desk_sees_numbers_and_ballots_and_corrects_the_ordre_number(site):
    from voting_site.accounts.models import Account

    load(site)
    page = (
        officer(site, "helper").follow("Voters’ accounts").fill(number=LINA["rpps"]).press("Find the voter")
    )
    assert f"RPPS number {LINA['rpps']} Ordre registration number – Ballots CSPM, collège 3" in page.text
    assert "CSN" not in page.text
    save, check = "Save, with a new voter ID", {"identity_check": "records"}
    assert "has 4 to 6 digits" in page.fill(check, professional_number=LINA["rpps"]).press(save).text
    assert "registration number 30003" in page.fill(check, professional_number="13/30003").press(save).text
    assert "(helper) – → 30003" in officer(site, "member").text
    assert "changed" not in load(site)
    lina = Account.objects.get(rpps=LINA["rpps"])
    assert lina.needs_ordre_number
    assert signed_in(site, LINA | {"identifier": lina.identifier, "number": "30003"})
    load(site, TABLE.replace("LINA8R3W,", "LINA8R3W,30004"))
    assert Account.objects.get(pk=lina.pk).professional_number == "30004"


def test_check_and_desk_count_whom_the_provider_cannot_match(site, capsys):
    from voting_site.accounts.models import Account
    from voting_site.command.production_readiness_check import report
    from voting_site.desk.roll.provider_warning import provider_warnings
    from voting_site.desk.roll.voter_table import VoterTable
    from voting_site.sign_in.openid_matching import count_unmatched

    def said():
        with patch("voting_site.command.production_readiness_check.openid_problems", tuple):
            report()
        return capsys.readouterr().out

    load(site)
    staff = VoterTable("", {"2": {"voter_id": "1001", "email": "a@example.org"}})
    doctors = VoterTable("", {"2": {"voter_id": ANNA["rpps"]}})
    assert ("cannot match" in said(), list(provider_warnings(doctors))) == (False, [])
    Account.objects.update(openid_subject="")
    with override_settings(OPENID="https://id.example.org", PRO_SANTE_CONNECT=True), override("en"):
        assert "\nAccounts that the identity provider cannot match: 1 of 4. Each needs an RPPS" in said()
        Account.objects.update(rpps="")
        assert "\n- Accounts that the identity provider cannot match: 4 of 4." in said()
        assert "no RPPS number for them: 1." in next(provider_warnings(staff))
        assert list(provider_warnings(doctors)) == []
    by_address = [("", address, "") for address in ("a@example.org", "A@example.org", "", "b@example.org")]
    assert (count_unmatched(by_address), count_unmatched([*by_address, ("", "", "sub")])) == (3, 4)


def test_migration_gives_stored_accounts_the_rpps_number_that_is_their_id(site):
    from django.apps import apps
    from django.contrib.auth.models import User

    from voting_site.accounts.models import Account

    store_rpps = import_module("voting_site.accounts.migrations.0012_rpps_from_voter_id").store_rpps
    Account.objects.update(rpps="", needs_ordre_number=False)
    User.objects.filter(username=ANNA["voter"]).update(username=ANNA["rpps"])
    with override_settings(NUMBER_NAME="Licence"):
        store_rpps(apps, None)
    assert not Account.objects.exclude(rpps="")
    store_rpps(apps, None)
    assert [account.rpps for account in Account.objects.exclude(rpps="")] == [ANNA["rpps"]]
    Stranger(site).ask(ANNA["identifier"], ANNA["rpps"])
    assert site.texts_to(ANNA["phone"]) == []
    anna = Stranger(site)
    assert anna.enters(anna.code_of(ANNA))


def test_invitation_lists_own_ballots_and_home_page_the_three_bodies(site):
    from voting_site.accounts.models import Account
    from voting_site.elections.registry import SiteElection
    from voting_site.mailings import control, wording
    from voting_site.presentation.page_context import topics_of

    def invitation(person):
        account = Account.objects.get(user__username=person["voter"])
        account.language = "en"
        return wording.routes_for(control.invitation(), account)[0].body

    def bodies(person):
        return [name for name in ("(CSPM)", "(CSN)", "(CD)") if name in invitation(person)]

    load(site)
    assert [*map(bodies, (LINA, ANNA, HUGO))] == [
        ["(CSPM)"],
        ["(CSPM)", "(CSN)"],
        ["(CSPM)", "(CSN)", "(CD)"],
    ]
    assert ["also need your RPPS number" in invitation(one) for one in (LINA, ANNA)] == [True, False]
    with patch.object(SiteElection, "contests_of", side_effect=StateError("The box cannot be read.")):
        assert len(bodies(LINA)) == 3
    topics = topics_of(cspm_2024(1_900_000_000).contests, room=8)
    assert [topic.split()[-1] for topic in topics] == ["(CSPM)", "(CSN)", "(CD)"]
