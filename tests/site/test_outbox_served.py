# SPDX-License-Identifier: GPL-3.0-or-later
"""A running site with two workers, against a real SMTP server and a gateway that limit, defer, stall, refuse and drop."""

from __future__ import annotations

import os
import signal
import sqlite3
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import pytest

from support.processes import spawned_by
from support.site_browser import voting_site
from support.site_client import Stranger
from support.smtp_server import ACCEPT, DROP_AFTER, DROP_BEFORE, STALL, STALL_BEFORE, smtp_server
from support.text_gateways import text_gateway
from support.waiting import wait_until
from voting_site.demo import HEADER, make_election

MAIL_FAULTS = {
    **dict.fromkeys(range(7, 1000, 50), "450 4.2.0 Greylisted"),
    101: STALL,
    202: DROP_BEFORE,
    303: DROP_AFTER,
    404: "421 4.3.2 Busy",
    605: STALL,
    706: STALL_BEFORE,
}
TEXT_FAULTS = {3: "429", 11: STALL, 25: DROP_AFTER, 33: DROP_BEFORE, 42: "503"}


def email(number: int) -> str:
    return f"{number}@example.org"


def phone(number: int) -> str:
    return f"+3361000{number:04}"


def decide(number: int, attempt: int, faults: dict[int, str], refusal: str) -> str:
    """Every 21st address is wrong."""
    return refusal if number % 21 == 20 else faults.get(number, ACCEPT) if attempt == 1 else ACCEPT


def query(folder, statement: str) -> list[tuple]:
    with closing(sqlite3.connect(folder / "site.db", timeout=60)) as database, database:
        return database.execute(statement).fetchall()


def prepare(folder, emails: int, phones: int) -> None:
    contacts = [f",{email(number)}" for number in range(emails)] + [
        f"{phone(number)}," for number in range(phones)
    ]
    rows = (f"v{n},VOTER{n},{50000 + n},Voter {n},{contact},,cspm-1," for n, contact in enumerate(contacts))
    (folder / "voters.csv").write_text(table := "\n".join([HEADER, *rows, ""]))
    make_election(folder / "election", "toy-512", table)


def invite(site) -> None:
    site.manage(
        "shell",
        "-c",
        "from voting_site.mailings import control; control.change_invitation(stage='scheduled')",
    )


def ask_for_code(site, number: int) -> None:
    assert Stranger(site).ask(f"VOTER{number}", str(50000 + number), follow=False).status_code == 302


def is_code(accepted) -> bool:
    return "Your sign-in code: " in accepted.message["Subject"]


@pytest.mark.exhaustive
@pytest.mark.parametrize("name", ["brevo", "twilio"])
def test_thousand_invitations_arrive_once_across_a_kill_with_codes_first(tmp_path, name: str) -> None:
    prepare(tmp_path, 1050, 105)
    # The limits are checked over two seconds, since the run is shorter than the minute in which they are set.
    rules = {"connections": 3, "window": 2, "stall_seconds": 2}
    with (
        smtp_server(
            decide=lambda to, attempt: decide(int(to[:-12]), attempt, MAIL_FAULTS, "550 5.1.1 Unknown"),
            rate=80 + 3,
            **rules,
        ) as smtp,
        text_gateway(
            name,
            decide=lambda to, attempt: decide(int(to[-4:]), attempt, TEXT_FAULTS, "400"),
            rate=10 + 3,
            **rules,
        ) as gateway,
    ):
        settings = (
            smtp.environment
            | gateway.environment
            | {"WEB_CONCURRENCY": "2", "SECRET": "the same after the kill"}
        )
        settings |= {"EMAIL_PER_MINUTE": "2400", "TEXT_PER_MINUTE": "300", "TEXT_CONNECTIONS": "3"}
        asked = {}

        def sign_in_during(site, numbers: range) -> None:
            for number in numbers:
                wait_until(lambda least=number + 50: len(smtp.accepted) >= least, "invitations")
                ask_for_code(site, number)
                asked[email(number)] = len(smtp.accepted)
            wait_until(lambda: sum(map(is_code, smtp.accepted)) == len(asked), "the codes")

        with voting_site(tmp_path, **settings) as site:
            invite(site)
            sign_in_during(site, range(0, 400, 42))
            wait_until(lambda: len(smtp.accepted) >= 500, "half of the invitations")
            for process in (site.process, *spawned_by(site.process)):
                os.kill(process, signal.SIGKILL)
        assert len(smtp.accepted) < 900
        with voting_site(tmp_path, **settings) as site:
            sign_in_during(site, range(546, 900, 42))
            pending = "SELECT 1 FROM outbox_message WHERE state IN ('queued', 'sending') LIMIT 1"
            wait_until(lambda: not query(tmp_path, pending), "an empty outbox")
    states = dict(
        query(
            tmp_path,
            "SELECT email || phone, state FROM outbox_message JOIN accounts_account a ON a.id = account_id "
            "JOIN auth_user u ON u.id = user_id",
        )
    )
    arrived = Counter(
        one.recipient for one in [*(one for one in smtp.accepted if not is_code(one)), *gateway.accepted]
    )
    wrong = {*map(email, range(20, 1050, 21)), *map(phone, range(20, 105, 21))}
    unknown = {to for to, state in states.items() if state == "unknown"}
    print(
        Counter(states.values()),
        "arrived:",
        len(arrived),
        "unknown and not arrived:",
        unknown - arrived.keys(),
    )
    assert (len(states), set(arrived.values())) == (1155, {1})
    expected = dict.fromkeys(states, "sent") | dict.fromkeys(wrong, "bounced")
    if name == "brevo":  # it refuses any wrong parameter alike, and so blames no number
        expected |= dict.fromkeys(map(phone, range(20, 105, 21)), "failed")
    assert {to: states[to] for to in states.keys() - unknown if states[to] != expected[to]} == {}
    assert arrived.keys() - unknown == states.keys() - wrong - unknown
    dropped = {email(303), phone(25), phone(33)}
    assert dropped <= unknown
    assert len(unknown - dropped) <= 4  # what the two channels' connections held at the kill
    assert (smtp.violations, gateway.violations) == ([], [])
    overtaken = [
        sum(not is_code(other) for other in smtp.accepted[asked[one.recipient] : place])
        for place, one in enumerate(smtp.accepted)
        if is_code(one)
    ]
    print("invitations between a request and its code:", overtaken)
    assert len(overtaken) == len(asked)
    assert max(overtaken) <= 2  # those that had left the queue already


@pytest.mark.exhaustive
def test_ten_simultaneous_voters_get_codes_within_the_limits_of_microsoft_365(tmp_path) -> None:
    prepare(tmp_path, 100, 0)
    with (
        smtp_server(connections=3, rate=30) as smtp,
        voting_site(
            tmp_path, **smtp.environment, EMAIL_PROVIDER="microsoft-365", WEB_CONCURRENCY="2"
        ) as site,
        ThreadPoolExecutor(10) as voters,
    ):
        invite(site)
        wait_until(lambda: len(smtp.accepted) >= 5, "invitations")
        list(voters.map(lambda number: ask_for_code(site, number), range(10)))
        wait_until(lambda: len(smtp.accepted) >= 35, "more than a minute's messages")
    assert (sum(map(is_code, smtp.accepted[:20])), smtp.violations) == (10, [])
