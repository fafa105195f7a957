# SPDX-License-Identifier: GPL-3.0-or-later
"""A54: strangers learn from the site's accounts who may vote, take one over, or lock its voter out."""

from __future__ import annotations

import re
import socket
import sqlite3
import time
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from html import unescape
from itertools import pairwise, product
from pathlib import Path

import httpx
import pytest

from evote.box import BallotBox
from support import honest_server as office
from support.browsing import PEOPLE, VotingSite, voting_site
from support.stranger import Stranger, begin_an_hour, other
from voting_site.accounts.numbers import normal_identifier, normal_number

ANNA, HUGO, LINA = (PEOPLE[name] for name in ("anna", "hugo", "lina"))


@pytest.fixture(scope="module")
def processes(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[VotingSite, VotingSite]]:
    """Serve the same site by two processes."""
    folder = tmp_path_factory.mktemp("site") / "open"
    with (
        voting_site(folder, quick=False, SECRET="shared") as one,
        voting_site(folder, SECRET="shared") as other,
    ):
        yield one, other


@pytest.fixture
def site(processes: tuple[VotingSite, VotingSite]) -> VotingSite:
    return processes[0]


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


def test_answers_do_not_tell_who_exists(site: VotingSite) -> None:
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
    recovered = [Stranger(site).post("/recover/", number=number) for number in (ANNA["number"], "99999")]
    assert "If this number is on the roll" in recovered[0].text
    assert seen(recovered[0]) == seen(recovered[1])
    guesses = []
    for identifier in (ANNA["identifier"], "NOBODY22"):
        stranger = Stranger(site)
        stranger.ask(identifier, ANNA["number"])
        guesses.append(stranger.post("/sign-in/code/", code="no code"))
    assert "This sign-in code is wrong" in guesses[0].text
    assert seen(guesses[0]) == seen(guesses[1])


def test_times_do_not_tell_who_exists(site: VotingSite) -> None:
    """The quickest of some answers differ by less than it takes to hash a password or to send a mail."""
    quickest = dict.fromkeys(product(("ask", "code"), (HUGO["identifier"], "NOBODY22")), 1e9)

    def alike(page: str) -> bool:
        return abs(quickest[page, HUGO["identifier"]] - quickest[page, "NOBODY22"]) < 0.005

    for trial in range(200):  # on a busy machine few answers come undisturbed
        if trial % 16 == 0:  # past the limit on codes, nothing would be sent
            with closing(sqlite3.connect(site.folder / "site.db")) as database, database:
                database.execute("DELETE FROM accounts_trial")
        for identifier in (HUGO["identifier"], "NOBODY22"):
            stranger = Stranger(site)
            stranger.http.get("/sign-in/")
            stranger.http.follow_redirects = False
            moments = [time.perf_counter()]
            stranger.ask(identifier, HUGO["number"])
            moments.append(time.perf_counter())
            stranger.post("/sign-in/code/", code="no code")
            moments.append(time.perf_counter())
            for page, (start, end) in zip(("ask", "code"), pairwise(moments), strict=True):
                quickest[page, identifier] = min(quickest[page, identifier], end - start)
        if trial >= 5 and alike("ask") and alike("code"):
            return
    raise AssertionError(quickest)


def test_a_code_is_good_once_for_one_browser_and_the_voter_is_told(site: VotingSite) -> None:
    anna, thief = Stranger(site), Stranger(site)
    code = anna.code_of(ANNA)
    thief.ask("NOBODY22", ANNA["number"])
    assert not thief.enters(code)
    anna.post("/sign-in/openid/")  # a session begins
    before, session = site.now(), anna.http.cookies["sessionid"]
    assert anna.enters(code)
    site.wait_for(f"To: ({ANNA['email']}).*Your voting account has just been used to sign in", before)
    thief.http.cookies.set("sessionid", session, domain="localhost.local")  # as if it had been planted
    assert thief.http.get("/scrutins/").url.path == "/sign-in/"
    anna.http.cookies.clear()
    assert not anna.enters(code)


def test_a_week_of_guessing_finds_no_code(site: VotingSite) -> None:
    """Who holds a voter's letter can try five times with each of twenty codes, every hour; more are twice as long."""
    guesses = 7 * 24 * 20 * 5
    assert guesses / 10 ** len(Stranger(site).code_of(ANNA)) < 0.001


def test_a_voter_is_told_of_a_recovery(site: VotingSite) -> None:
    before = site.now()
    Stranger(site).post("/recover/", number=LINA["number"])
    site.wait_for(f"To: ({LINA['email']}).*{LINA['identifier']}", before)
    site.wait_for(rf"({re.escape(LINA['phone'])}): .*Your voting identifier has been emailed", before)


def test_a_code_ends_after_a_quarter_of_an_hour(site: VotingSite) -> None:
    for seconds, good in ((880, True), (901, False)):
        anna = Stranger(site)
        code = anna.code_of(ANNA)
        with sqlite3.connect(site.folder / "site.db") as database:
            newest = "WHERE id = (SELECT max(id) FROM accounts_code)"
            later = f"strftime('%Y-%m-%d %H:%M:%f', made, '-{seconds} seconds')"
            database.execute(f"UPDATE accounts_code SET made = {later} {newest}")
        database.close()
        assert anna.enters(code) == good


def test_five_wrong_codes_end_one_and_no_stranger_ends_a_voters(site: VotingSite) -> None:
    for wrong, good in ((4, True), (5, False)):
        lina, thief = Stranger(site), Stranger(site)
        code = lina.code_of(LINA)
        thief.code_of(LINA)  # who knows both is no obstacle
        for _ in range(5):
            assert not thief.enters(other(code))
        for _ in range(wrong):
            assert not lina.enters(other(code))
        assert lina.enters(code) == good


def test_an_answer_that_nobody_asked_the_provider_for_signs_nobody_in(site: VotingSite) -> None:
    stranger = Stranger(site)
    answer = stranger.http.get("/sign-in/openid/back/?code=stolen&state=stolen")
    assert "Your identity was not confirmed." in answer.text
    assert stranger.http.get("/sign-in/openid/number/").url.path == "/sign-in/"


def test_an_identity_that_was_made_for_another_sign_in_signs_nobody_in(site: VotingSite) -> None:
    stranger = Stranger(site)
    asked = unescape(re.search(r'url=([^"]+)', stranger.post("/sign-in/openid/").text)[1])
    other = re.sub("nonce=[^&]+", "nonce=another", asked)
    back = httpx.get(f"{other}&subject=anna").headers["Location"]
    assert "Your identity was not confirmed." in stranger.http.get(back).text


def codes_sent(processes: tuple[VotingSite, VotingSite], voter: dict[str, str]) -> int:
    """Return how many codes a voter got, when all have come."""
    time.sleep(0.5)
    return printed(processes).count(f"{voter['phone']}: Démonstration du logiciel evote – Your sign-in code")


def printed(processes: tuple[VotingSite, VotingSite]) -> str:
    """Return what both processes printed."""
    return "".join(site.said.read_text(encoding="utf-8") for site in processes)


def test_limits_hold_over_processes_and_lock_nobody_else_out(
    processes: tuple[VotingSite, VotingSite],
) -> None:
    begin_an_hour()
    with closing(sqlite3.connect(processes[0].folder / "site.db", timeout=60)) as database, database:
        database.execute("DELETE FROM accounts_trial")  # earlier tests may have run in this hour or the last
    before = codes_sent(processes, HUGO)
    colleagues = [Stranger(site, "198.51.100.7") for site in processes]
    for colleague in colleagues:
        colleague.http.follow_redirects = False
    for trial in range(201):  # somebody tries numbers
        colleagues[trial % 2].ask(HUGO["identifier"], f"{30000 + trial}")
    assert codes_sent(processes, HUGO) == before
    colleagues[0].ask(HUGO["identifier"], HUGO["number"])  # from the same hospital
    assert codes_sent(processes, HUGO) == before + 1
    thief = Stranger(processes[0])
    for _ in range(
        30
    ):  # who knows both cannot flood a phone: one more comes, which is long and good in every browser
        thief.ask(HUGO["identifier"], HUGO["number"])
    hugo = Stranger(processes[1], "198.51.100.7")
    hugo.ask(HUGO["identifier"], HUGO["number"])
    assert codes_sent(processes, HUGO) == before + 21
    (long,) = re.findall(rf"{re.escape(HUGO['phone'])}: \D*((?:\d{{4}} ?){{4}})\n", printed(processes))
    assert hugo.enters(long)


def test_who_tries_officers_names_keeps_no_voter_waiting(site: VotingSite) -> None:
    """A password takes long to check: many at once took every thread of the site."""
    begin_an_hour()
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


@pytest.mark.exhaustive  # always: providers that hang, in tests/site/test_codes.py and test_identity.py
def test_providers_that_answer_nothing_stop_no_code(tmp_path: Path) -> None:
    with socket.create_server(("127.0.0.1", 0)) as mute:
        port = mute.getsockname()[1]
        providers = {
            "EMAIL_BACKEND": "django.core.mail.backends.smtp.EmailBackend",
            "EMAIL_PORT": str(port),
            "OPENID": f"http://127.0.0.1:{port}",
        }
        with voting_site(tmp_path / "open", **providers) as site:
            for voter in PEOPLE.values():
                Stranger(site).post("/recover/", number=voter["number"])
            start = time.monotonic()
            assert Stranger(site).code_of(ANNA)
            assert time.monotonic() - start < 5
            site.wait_for("(ERROR) voting_site: A message could not be sent", 0)
            answer = Stranger(site).post("/sign-in/openid/")
            assert "The service that confirms your identity is not answering." in answer.text


def test_nobody_fills_a_mailbox_with_proofs_of_attendance(site: VotingSite) -> None:
    election, paul = site.folder / "election", PEOPLE["paul"]
    with BallotBox.open(election) as box:
        box.cast(paul["voter"], office.encrypt(box, paul["voter"], "csn", "blank").to_bytes())
        address = f"/scrutins/{box.public.id.hex()[:12]}/csn/attendance/"
    voter = Stranger(site)
    assert voter.enters(voter.code_of(paul))
    begin_an_hour()
    asked = [voter.post(address) for _ in range(21)]
    assert [answer.status_code for answer in asked] == [200] * 20 + [429]
    assert paul["email"] in asked[0].text
    assert "Too many attempts." in asked[-1].text


def test_rows_of_strangers_make_signing_in_no_slower(site: VotingSite) -> None:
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
def test_a_professional_number_has_one_form(typed: str, stored: str) -> None:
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
def test_what_is_no_professional_number_is_refused(typed: str) -> None:
    with pytest.raises(ValueError, match=re.escape(typed)):
        normal_number(typed)


def test_an_identifier_has_one_form() -> None:
    assert normal_identifier(" anna-7k2m ") == ANNA["identifier"]
