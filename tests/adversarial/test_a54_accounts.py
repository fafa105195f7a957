# SPDX-License-Identifier: GPL-3.0-or-later
"""A54: strangers learn from the site's accounts who may vote, take one over, or lock its voter out.

What they try through an identity provider is in tests/site/test_openid.py.
"""
# ruff: noqa: F811 - imported fixtures are named as arguments

from __future__ import annotations

import re
import socket
import sqlite3
import time
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from itertools import pairwise, product
from pathlib import Path
from threading import Event

import httpx
import pytest

from support import django_in_process
from support.django_in_process import messages_sent
from support.local_site import LocalSite, site, start_site  # noqa: F401 - fixtures
from support.site_browser import PEOPLE, VotingSite, open_election, voting_site
from support.site_client import Stranger, other, signed_in
from support.site_stages import (
    PASSWORD,
)
from support.waiting import DEADLINE, wait_until
from voting_site.accounts.identifier_normalisation import normal_identifier, normal_number

ANNA, HUGO, LINA = (PEOPLE[name] for name in ("anna", "hugo", "lina"))


def seen(answer: httpx.Response) -> tuple[object, ...]:
    """Return all that a stranger can see of answers, without what is random in all of them."""
    steps = [
        (
            step.status_code,
            sorted((name, value) for name, value in step.headers.items() if name != "date"),
        )
        for step in (*answer.history, answer)
    ]
    hidden = re.compile(r"(sessionid|csrftoken)=\w+|expires=[^;]+|value=\"\w{64}\"|data-now=\"[^\"]+\"")
    return hidden.sub("", str(steps)), hidden.sub("", answer.text)


def test_sign_in_and_recovery_responses_do_not_reveal_account_existence(site: LocalSite) -> None:
    answers = [
        Stranger(site).ask(*who)
        for who in (
            (ANNA["identifier"], ANNA["number"]),
            (ANNA["identifier"], HUGO["number"]),
            ("NOBODY22", ANNA["number"]),
            ("NOBODY22", "99999"),
        )
    ]
    assert "Sign-in code" in answers[0].text
    assert len({seen(answer) for answer in answers}) == 1
    recovered = [
        Stranger(site).post("/recover/", rpps=ANNA["rpps"], number=number)
        for number in (ANNA["number"], "99999")
    ]
    assert "If both numbers are yours" in recovered[0].text
    assert seen(recovered[0]) == seen(recovered[1])
    guesses = []
    for identifier in (ANNA["identifier"], "NOBODY22"):
        stranger = Stranger(site)
        stranger.ask(identifier, ANNA["number"])
        guesses.append(stranger.post("/sign-in/code/", code="00000000"))
    assert "This sign-in code is wrong" in guesses[0].text
    assert seen(guesses[0]) == seen(guesses[1])


@pytest.fixture
def slow_site(tmp_path: Path) -> Iterator[VotingSite]:
    """A site in a process of its own, which hashes passwords at their real cost."""
    with voting_site(tmp_path / "open", quick=False) as started:
        yield started


@pytest.mark.timing
def test_sign_in_response_times_do_not_reveal_account_existence(slow_site: VotingSite) -> None:
    """The quickest of some answers differ by less than it takes to hash a password or to send a mail."""
    quickest = dict.fromkeys(product(("ask", "code"), (HUGO["identifier"], "NOBODY22")), 1e9)

    def alike(page: str) -> bool:
        return abs(quickest[page, HUGO["identifier"]] - quickest[page, "NOBODY22"]) < 0.005

    for trial in range(200):  # on a busy machine few answers come undisturbed
        if trial % 16 == 0:  # past the limit on codes, nothing would be sent
            with closing(sqlite3.connect(slow_site.folder / "site.db")) as database, database:
                database.execute("DELETE FROM accounts_trial")
        for identifier in (HUGO["identifier"], "NOBODY22"):
            stranger = Stranger(slow_site)
            stranger.http.get("/sign-in/")
            moments = [time.perf_counter()]
            stranger.ask(identifier, HUGO["number"], follow=False)
            moments.append(time.perf_counter())
            stranger.post("/sign-in/code/", code="00000000")
            moments.append(time.perf_counter())
            for page, (start, end) in zip(("ask", "code"), pairwise(moments), strict=True):
                quickest[page, identifier] = min(quickest[page, identifier], end - start)
        if trial >= 5 and alike("ask") and alike("code"):
            return
    raise AssertionError(quickest)


def test_sign_in_never_waits_for_sms_and_writes_same_rows_for_unknown_voter(
    site: LocalSite, monkeypatch: pytest.MonkeyPatch
) -> None:
    """What would make times differ, without measuring any."""
    from voting_site.accounts.models import RateLimitCounter, SignInCode

    answered, stranger = Event(), Stranger(site).visit("/sign-in/")
    monkeypatch.setattr(
        django_in_process, "send_text", lambda *_: answered_first.append(answered.wait(DEADLINE))
    )
    answered_first: list[bool] = []
    for made, identifier in enumerate((HUGO["identifier"], "NOBODY22"), 1):
        form = {
            "identifier": identifier,
            "number": HUGO["number"],
            "csrfmiddlewaretoken": stranger.cookie("csrftoken"),
        }
        stranger.http.post("/sign-in/", data=form, headers={"Origin": site.url})
        assert SignInCode.objects.count() == RateLimitCounter.objects.count() == made
    answered.set()
    messages_sent()
    assert answered_first == [True]


def test_sign_in_code_works_once_in_one_browser_and_voter_is_notified(site: LocalSite) -> None:
    anna, thief = Stranger(site), Stranger(site)
    code = anna.code_of(ANNA)
    thief.ask("NOBODY22", ANNA["number"])
    assert not thief.enters(code)
    anna.post("/sign-in/passkey/options/")  # a session begins
    planted = {"Cookie": f"__Host-sessionid={anna.cookie('sessionid')}"}
    assert anna.enters(code)
    (notice,) = site.mails_to(ANNA["email"])
    assert "Your voting account was used to sign in" in notice.body
    assert thief.http.get("/scrutins/", headers=planted).url.path == "/sign-in/"
    anna.http.cookies.clear()
    assert not anna.enters(code)


def test_sign_in_code_is_long_enough_to_resist_a_week_of_guessing(site: LocalSite) -> None:
    """Who holds a voter's letter can try five times with each of twenty codes, every hour; more are twice as long."""
    guesses = 7 * 24 * 20 * 5
    assert guesses / 10 ** len(Stranger(site).code_of(ANNA)) < 0.001


def test_voter_id_recovery_emails_the_id_and_notifies_by_sms(site: LocalSite) -> None:
    stranger = Stranger(site).visit("/sign-in/").follow("I cannot find my voter ID")
    page = stranger.fill(rpps=LINA["rpps"], number=LINA["number"]).press("Send me my voter ID").response.text
    (sent,), (told,) = site.mails_to(LINA["email"]), site.texts_to(LINA["phone"])
    assert "Your voter ID is being emailed" in told
    assert [LINA["identifier"] in one for one in (sent.body, told, page)] == [True, False, False]


def test_voter_id_recovery_is_silently_limited_to_three_emails_per_hour(site: LocalSite) -> None:
    answers = [Stranger(site).post("/recover/", rpps=LINA["rpps"], number=LINA["number"]) for _ in range(4)]
    assert len({seen(answer) for answer in answers}) == 1
    assert len(site.mails_to(LINA["email"])) == 3
    site.clock.shift(3600)
    Stranger(site).post("/recover/", rpps=LINA["rpps"], number=LINA["number"])
    assert len(site.mails_to(LINA["email"])) == 4


def test_ip_address_is_limited_to_200_recoveries_per_hour_but_can_sign_in(site: LocalSite) -> None:
    from voting_site.accounts.rate_limits import within_limit

    hospital = Stranger(site, "198.51.100.7")
    within_limit("recoveries from 198.51.100.7", 200, count=199)
    assert [
        hospital.post("/recover/", rpps=one["rpps"], number=one["number"]).status_code for one in (ANNA, HUGO)
    ] == [
        200,
        429,
    ]
    assert site.mails_to(HUGO["email"]) == []
    assert Stranger(site).post("/recover/", rpps=HUGO["rpps"], number=HUGO["number"]).status_code == 200
    assert hospital.enters(hospital.code_of(HUGO))


def test_sign_in_code_expires_after_15_minutes(site: LocalSite) -> None:
    for seconds, good in ((899, True), (900, False)):
        anna = Stranger(site)
        code = anna.code_of(ANNA)
        site.clock.shift(seconds)
        assert anna.enters(code) == good


def test_five_wrong_attempts_void_sign_in_code_of_that_browser_only(site: LocalSite) -> None:
    for wrong, good in ((4, True), (5, False)):
        lina, thief = Stranger(site), Stranger(site)
        code = lina.code_of(LINA)
        thief.code_of(LINA)  # who knows both is no obstacle
        for _ in range(5):
            assert not thief.enters(other(code))
        for _ in range(wrong):
            assert not lina.enters(other(code))
        assert lina.enters(code) == good


def test_wrong_professional_numbers_at_sign_in_send_no_sms_and_do_not_lock_voter_out(site: LocalSite) -> None:
    colleague = Stranger(site)
    for trial in range(21):
        colleague.ask(HUGO["identifier"], f"{30000 + trial}", follow=False)
    assert site.texts_to(HUGO["phone"]) == []
    assert len(colleague.code_of(HUGO)) == 8


@pytest.mark.exhaustive
def test_sign_in_rate_limits_span_processes_without_locking_voter_out(tmp_path: Path) -> None:
    open_election()  # before the clock is read
    alike = {"SECRET": "shared", "clock": time.time()}  # their hour does not end
    with voting_site(tmp_path / "open", **alike) as one, voting_site(tmp_path / "open", **alike) as another:

        def codes_sent() -> list[str]:
            printed = "".join(each.said.read_text(encoding="utf-8") for each in (one, another))
            return re.findall(rf"{re.escape(HUGO['phone'])}: \D*Your sign-in code\D*([\d ]+)\n", printed)

        colleagues = [Stranger(each, "198.51.100.7") for each in (one, another)]
        for trial in range(201):  # somebody tries numbers
            colleagues[trial % 2].ask(HUGO["identifier"], f"{30000 + trial}", follow=False)
        assert len(colleagues[0].code_of(HUGO)) == 8  # from the same hospital
        thief = Stranger(one)
        for _ in range(
            30
        ):  # who knows both cannot flood a phone: one more comes, which is good in every browser
            thief.ask(HUGO["identifier"], HUGO["number"])
        hugo = Stranger(another, "198.51.100.7")
        hugo.ask(HUGO["identifier"], HUGO["number"])
        wait_until(lambda: len(codes_sent()) >= 21, "all codes")
        assert hugo.enters(max(codes_sent(), key=len))
    assert sorted(map(len, codes_sent())) == [8] * 20 + [
        19
    ]  # a process that ends first sends what it has ordered


@pytest.mark.resilience
def test_officer_sign_in_flood_is_rate_limited_for_its_ip_address_only(site: LocalSite) -> None:
    """A password takes long to check: many at once took every thread of the site."""
    stranger = Stranger(site, "198.51.100.8")
    stranger.http.get("/sign-in/")

    def guess(trial: int) -> int:
        return stranger.post("/office/sign-in/", username=f"president{trial}", password="a guess").status_code

    with ThreadPoolExecutor(8) as hands:
        answers = Counter(hands.map(guess, range(60)))
    assert answers[200] < 40
    assert answers[200] + answers[429] == 60
    assert (
        Stranger(site).post("/office/sign-in/", username="president", password="a guess").status_code == 200
    )


def test_ip_address_is_limited_to_30_failed_officer_sign_ins_per_hour(site: LocalSite) -> None:
    def sign_in(password: str, address: str = "198.51.100.8") -> tuple[int, str]:
        answer = Stranger(site, address).post("/office/sign-in/", username="member", password=password)
        return answer.status_code, answer.url.path

    guesser = Stranger(site, "198.51.100.8")
    for trial in range(29):
        assert (
            guesser.post("/office/sign-in/", username=f"president{trial}", password="a guess").status_code
            == 200
        )
    assert sign_in(PASSWORD) == (200, "/bureau/")  # which does not count
    assert sign_in("a guess") == (200, "/office/sign-in/")
    assert sign_in(PASSWORD) == (429, "/office/sign-in/")
    assert sign_in(PASSWORD, "198.51.100.9") == (200, "/bureau/")
    site.clock.shift(3600)
    assert sign_in(PASSWORD) == (200, "/bureau/")


@pytest.mark.timing  # always: providers that hang, in tests/site/test_sign_in_codes.py and test_openid.py
def test_unresponsive_mail_and_openid_providers_do_not_block_sign_in_codes(tmp_path: Path) -> None:
    with socket.create_server(("127.0.0.1", 0)) as mute:
        port = mute.getsockname()[1]
        providers = {
            "EMAIL_BACKEND": "django.core.mail.backends.smtp.EmailBackend",
            "EMAIL_PORT": str(port),
            "OPENID": f"http://127.0.0.1:{port}",
        }
        with voting_site(tmp_path / "open", **providers) as site:
            for voter in PEOPLE.values():
                Stranger(site).post("/recover/", rpps=voter["rpps"], number=voter["number"])
            start = time.monotonic()
            assert Stranger(site).code_of(ANNA)
            assert time.monotonic() - start < 5
            site.wait_for("(ERROR) voting_site: A message could not be sent", 0)
            answer = Stranger(site).post("/sign-in/openid/")
            assert "The service that confirms your identity is not answering." in answer.text


def test_attendance_proof_emails_and_downloads_are_rate_limited(
    start_site: Callable[..., LocalSite], monkeypatch: pytest.MonkeyPatch
) -> None:
    site = start_site("voted")
    monkeypatch.setattr(
        "voting_site.pages.attendance_proof_views.as_pdf", lambda _: b"%PDF"
    )  # each takes a tenth of a second
    voter, address = signed_in(site, ANNA), f"/scrutins/{site.place}/cspm-1/attendance"
    asked = [voter.post(f"{address}/") for _ in range(21)]
    assert [answer.status_code for answer in asked] == [200] * 20 + [429]
    assert ANNA["email"] in asked[0].text
    assert "Too many attempts." in asked[-1].text
    assert sum("Your proof of voting: " in one.subject for one in site.mails_to(ANNA["email"])) == 20
    assert [voter.http.get(f"{address}.pdf").status_code for _ in range(21)] == [200] * 20 + [429]


def test_expiry_queries_on_rate_limit_and_sign_in_code_tables_use_index(site: LocalSite) -> None:
    """Each trial is a row for an hour; what is old is found without reading them all."""
    with sqlite3.connect(site.folder / "site.db") as database:
        for table, column in (("accounts_trial", "hour"), ("accounts_code", "made")):
            ((*_, plan),) = database.execute(f"EXPLAIN QUERY PLAN SELECT id FROM {table} WHERE {column} < 1")
            assert "INDEX" in plan
    database.close()


@pytest.mark.parametrize(
    ("typed", "stored"),
    [
        ("12345", "12345"),
        ("75/12 345", "12345"),
        ("75-12345", "12345"),
        ("75\u201112345", "12345"),
        ("75 \u2013 12345", "12345"),
        ("75\u00a012345", "12345"),
        ("12 3456", "123456"),
        ("12.3456", "123456"),
        ("75/10003456789", "10003456789"),
        ("75-1234", "1234"),
        ("971-12345", "12345"),
        ("12 34 56", "123456"),
        ("12\u202f345", "12345"),
        ("\u200b12345\ufeff", "12345"),
        ("2A/1234", "1234"),
        ("12345A", "12345"),
        ("012345", "12345"),
        ("12.345", "12345"),
        (" 10 003 456 789 ", "10003456789"),
        ("8 10003456789", "10003456789"),
    ],
)
def test_professional_number_is_normalised(typed: str, stored: str) -> None:
    assert normal_number(typed) == stored


@pytest.mark.parametrize(
    "typed",
    [
        "/",
        "123",
        "1234567",
        "0000",
        "12345AB",
        "A12345",
        "1000345678",
        "1000 345678",
        "10-00345678",
        "١٢٣٤٥",
        "12345/",
    ],
)
def test_invalid_professional_number_raises_value_error(typed: str) -> None:
    with pytest.raises(ValueError, match=re.escape(typed)):
        normal_number(typed)


def test_voter_id_is_normalised() -> None:
    assert normal_identifier(" anna-7k2m ") == ANNA["identifier"]
