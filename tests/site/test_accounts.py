# SPDX-License-Identifier: GPL-3.0-or-later
"""Accounts of the voting site: what the table says holds at once, and nothing tells when a voter was here."""

from __future__ import annotations

import csv
import io
import re
import sqlite3
import time
from collections.abc import Iterator
from contextlib import closing, suppress
from pathlib import Path

import httpx
import pytest
from playwright.sync_api import Browser

from evote.board.record_folder import RecordFolder
from support.browsing import LARGE, PATIENCE, PEOPLE, Person, VotingSite, command, keeping, voting_site
from support.postgres import Cluster, wait_until
from support.spreadsheets import as_csv, saved
from support.stranger import Stranger
from voting_site.demo import VOTERS, make_election

ANNA, HUGO, LINA, PAUL = (PEOPLE[name] for name in ("anna", "hugo", "lina", "paul"))


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[VotingSite]:
    folder = tmp_path_factory.mktemp("site")
    make_election(
        folder / "election",
        "toy-512",
        VOTERS + "".join(f"{one},,,No Account,,,,csn,\n" for one in ("1005", "1006", "0012")),
    )
    (folder / "voters.csv").write_text(VOTERS, encoding="utf-8")
    with voting_site(folder) as site:
        yield site


@pytest.fixture
def changing(site: VotingSite) -> Iterator[VotingSite]:
    """Give the accounts back as they were."""
    yield site
    load(site, PEOPLE.values(), "--all")


def load(site: VotingSite, people: object, *options: str) -> str:
    """Load a table; return what is said."""
    text = io.StringIO()
    writer = csv.DictWriter(text, fieldnames=[*ANNA], lineterminator="\n")
    writer.writeheader()
    writer.writerows(people)
    file = site.folder / "accounts.csv"
    file.write_text(text.getvalue(), encoding="utf-8")
    done = command(site, "load_accounts", str(file), *options)
    return done.stdout + done.stderr


def signed_in(site: VotingSite, *voters: dict[str, str]) -> list[Stranger]:
    strangers = [Stranger(site) for _ in voters]
    assert all(one.enters(one.code_of(voter)) for one, voter in zip(strangers, voters, strict=True))
    return strangers


@pytest.mark.parametrize("number", ["12345", "75-12345", "75/12 345", "10000000001", "8 10 000 000 001"])
def test_either_number_signs_in_as_people_write_it(site: VotingSite, number: str) -> None:
    anna = Stranger(site)
    assert anna.enters(anna.code_of(ANNA | {"number": number}))


def test_an_identifier_is_read_as_a_letter_prints_it(site: VotingSite) -> None:
    anna = Stranger(site)
    assert anna.enters(anna.code_of(ANNA | {"identifier": "anna\u20117k2m\u200b"}))


def test_a_site_asks_by_name_for_the_number_that_it_knows(changing: VotingSite) -> None:
    for known, label in (("rpps", "RPPS number"), ("number", "Ordre registration number")):
        other = {"rpps": "number", "number": "rpps"}[known]
        load(changing, [person | {other: ""} for person in PEOPLE.values()])
        stranger = Stranger(changing)
        assert label in stranger.http.get("/sign-in/").text
        refused = stranger.ask(ANNA["identifier"], ANNA[other])
        assert refused.url.path == "/sign-in/"
        assert stranger.enters(stranger.code_of(ANNA | {"number": ANNA[known]}))


def test_who_is_changed_or_gone_is_signed_out_at_once(site: VotingSite) -> None:
    browsers = signed_in(site, ANNA, HUGO, LINA)
    waiting = Stranger(site)
    code = waiting.code_of(HUGO)
    said = load(site, [ANNA, LINA | {"phone": "+33 6 00 00 00 99"}, PAUL])
    assert "3 accounts." in said
    assert "1 changed and 1 no longer in the file" in said
    assert [one.is_signed_in() for one in browsers] == [True, False, False]
    assert not waiting.enters(code)
    asked = Stranger(site).ask(HUGO["identifier"], HUGO["number"])
    assert "If the identifier and the number are both yours" in asked.text
    load(site, PEOPLE.values())
    assert signed_in(site, HUGO)


def test_two_voters_exchange_their_identifiers(changing: VotingSite) -> None:
    swapped = [
        ANNA | {"identifier": HUGO["identifier"]},
        HUGO | {"identifier": ANNA["identifier"]},
        LINA,
        PAUL,
    ]
    assert "2 changed and 0 no longer" in load(changing, swapped)
    assert signed_in(changing, *swapped[:2])


@pytest.mark.parametrize("column", ["voter", "identifier", "openid"])
def test_two_lines_of_one_voter_are_both_named_and_nothing_is_loaded(site: VotingSite, column: str) -> None:
    (anna,) = signed_in(site, ANNA)
    said = load(site, [ANNA | {"phone": ""}, HUGO, LINA, PAUL | {column: HUGO[column]}])
    assert f"line 5: it has the same {column} as line 3. Nothing was loaded." in said
    assert anna.is_signed_in()


@pytest.mark.parametrize("column", ["identifier", "openid"])
def test_nobody_is_added_with_what_another_account_holds(site: VotingSite, column: str) -> None:
    new = PAUL | {"voter": "1006", "identifier": "LEAA2B3C", "openid": "lea", column: ANNA[column]}
    said = load(site, [new], "--add")
    assert f"Voter 1006 has the same {column} as the account of voter 1001. Nothing was loaded." in said


def test_accounts_read_alike_however_they_were_saved(changing: VotingSite, tmp_path: Path) -> None:
    people = [
        ANNA | {"name": "Zoé Lefèvre", "phone": "0600000001"},
        HUGO | {"name": "=1+1 Noël", "email": ""},
        LINA,
        PAUL | {"voter": "0012"},
    ]
    rows = [[*ANNA], *([*one.values()] for one in people)]
    (clean := tmp_path / "clean").write_text(as_csv(rows), encoding="utf-8")
    for number, (_, data) in enumerate(saved(rows)):
        (tmp_path / f"{number}.table").write_bytes(data)
    each = f"""
from pathlib import Path
from django.core.management import call_command
for file in [{str(clean)!r}, *Path({str(tmp_path)!r}).glob("*.table")]:
    call_command("load_accounts", str(file))
call_command("mail_merge", {str(clean)!r})
"""
    done = command(changing, "shell", "-c", each)
    assert done.returncode == 0, done.stderr[-1000:]
    assert (done.stdout.count("4 accounts."), done.stdout.count("changed")) == (number + 2, 1)
    assert "3 on the roll have no account and cannot sign in: 1004, 1005, 1006" in done.stderr
    letters = clean.read_text(encoding="utf-8")
    assert letters.startswith("\ufeffvoter,")
    assert ",Zoé Lefèvre," in letters
    assert ",'=1+1 Noël," in letters


def test_what_a_spreadsheet_did_to_accounts_is_named(site: VotingSite) -> None:
    faults = [
        ({"phone": "3,36E+10"}, "shortened"),
        ({"phone": "600000001"}, "lost its 0"),
        ({"voter": "1001.0"}, "decimals"),
        ({"voter": ""}, "no value"),
        ({"voter": "n/a"}, "no value"),
        ({"voter": "12"}, "on no roll, but 0012 is"),
        ({"voter": "9"}, "not on any roll"),
        ({"email": "anna at example.org"}, "not a valid email"),
        ({"number": "1E+10"}, "shortened"),
    ]
    said = load(site, [ANNA | change for change, _ in faults])
    for (_, cause), line in zip(faults, said.split("line ")[1:], strict=True):
        assert cause in line
    assert ANNA["identifier"] not in said


def test_a_voter_whom_no_code_can_reach_is_named(site: VotingSite) -> None:
    assert "line 3: it has neither phone nor email" in load(
        site, [ANNA, HUGO | {"phone": "", "email": ""}, LINA, PAUL]
    )


def test_decimals_are_no_digits_of_a_professional_number(site: VotingSite) -> None:
    said = load(site, [ANNA | {"number": "12345.0"}, HUGO, LINA, PAUL])
    assert ("4 accounts." in said, "changed" in said) == (True, False)


def test_downloads_have_the_headers_of_pages_before_and_after_the_count(site: VotingSite) -> None:
    election = site.folder / "election"
    address = (
        f"{site.url}/published/{RecordFolder(election / 'record').election().id.hex()[:12]}/minutes.html"
    )
    before = httpx.get(address)
    (election / "published").mkdir()
    (election / "published" / "minutes.html").write_text("<p>")
    for answer, status in ((before, 404), (httpx.get(address), 200)):
        assert (answer.status_code, answer.headers.get("x-content-type-options")) == (status, "nosniff")
        assert "script-src 'none'" in answer.headers["content-security-policy"]


def test_a_table_of_others_is_not_taken_for_the_whole(changing: VotingSite) -> None:
    (anna,) = signed_in(changing, ANNA)
    new = PAUL | {"voter": "1005", "identifier": "ZOEA2B3C", "openid": "zoe"}
    said = load(changing, [new])
    assert "The table lacks 4 of 4 voters who have accounts." in said
    assert "5 accounts." in load(changing, [new], "--add")
    assert anna.is_signed_in()
    assert "1 accounts." in load(changing, [new], "--all")
    assert not anna.is_signed_in()


def test_the_help_desk_stops_an_account_and_opens_it_again(site: VotingSite) -> None:
    officers = {}
    for name, role in (("desk", "help-desk"), ("member", "bureau")):
        made = command(site, "make_officer", name, "--role", role, "--password-alone").stdout
        officers[name] = Stranger(site)
        password = re.search(r"first sign-in: (\S+)", made)[1]
        officers[name].post("/office/sign-in/", username=name, password=password)
        officers[name].post("/office/", new_password1="one of her own", new_password2="one of her own")
    desk = officers["desk"]
    (thief,) = signed_in(site, LINA)

    def do(deed: str) -> str:
        page = desk.post("/help-desk/identifiers/", number=LINA["rpps"]).text
        account = re.search(r'name="account" value="(\d+)"', page)[1]
        return desk.post("/help-desk/identifiers/", account=account, deed=deed).text

    assert "The account of Lina Garcia is blocked" in do("stopped")
    assert not thief.is_signed_in()
    assert "This account is blocked" in thief.ask(LINA["identifier"], LINA["number"]).text
    load(site, [person | {"phone": "+33 6 00 00 00 98"} for person in PEOPLE.values()])  # no table opens it
    assert "This account is blocked" in thief.ask(LINA["identifier"], LINA["number"]).text
    assert "Lina Garcia can sign in again" in do("opened")
    load(site, PEOPLE.values())
    assert signed_in(site, LINA)
    noted = officers["member"].http.get("/bureau/").text
    assert re.search("Lina Garcia, account unblocked .desk.*Lina Garcia, account blocked .desk", noted, re.S)
    assert desk.post("/help-desk/identifiers/", account="abc", deed="stopped").status_code == 200


def rows(site: VotingSite) -> set[tuple[object, ...]]:
    """Return every row of every table, without what numbers them."""
    with closing(sqlite3.connect(site.folder / "site.db")) as database:
        names = [name for (name,) in database.execute("SELECT name FROM sqlite_master WHERE type = 'table'")]
        return {
            (name, *row)
            for name in names
            if name != "sqlite_sequence"
            for row in database.execute(f"SELECT * FROM {name}")
        }


def test_nothing_tells_when_a_voter_was_here(site: VotingSite) -> None:
    with closing(sqlite3.connect(site.folder / "site.db")) as database:
        for table in ("django_session", "accounts_code", "accounts_trial"):
            database.execute(f"DELETE FROM {table}")
        database.commit()
    before = rows(site)
    anna, hugo = signed_in(site, ANNA, HUGO)
    sessions = [one.http.cookies["sessionid"].encode() for one in (anna, hugo)]
    Stranger(site).ask(LINA["identifier"], LINA["number"])
    anna.post("/sign-out/")  # Hugo closes his browser
    with closing(sqlite3.connect(site.folder / "site.db")) as database:  # some hours later
        database.execute(
            "PRAGMA secure_delete = ON"
        )  # as the site does; only some builds of SQLite have it by default
        database.execute("UPDATE django_session SET expire_date = datetime(expire_date, '-2 hours')")
        database.execute("UPDATE accounts_code SET made = datetime(made, '-2 hours')")
        database.execute("UPDATE accounts_trial SET hour = hour - 2")
        database.commit()

    def erased() -> bool:
        """The site may have the database open just now: then the next time does it."""
        command(site, "clearsessions")
        with suppress(FileNotFoundError):
            data = b"".join(file.read_bytes() for file in site.folder.glob("site.db*"))
            return not any(one in data for one in sessions)
        return False

    wait_until(erased, "files without sessions")
    assert rows(site) == before


def test_a_site_forgets_by_itself(site: VotingSite) -> None:
    signed_in(site, ANNA)
    with closing(sqlite3.connect(site.folder / "site.db")) as database:
        database.execute("UPDATE django_session SET expire_date = datetime(expire_date, '-2 hours')")
        database.commit()
        with voting_site(site.folder):
            end = time.monotonic() + PATIENCE
            while database.execute("SELECT count(*) FROM django_session").fetchone() != (0,):
                assert time.monotonic() < end
                time.sleep(0.05)


OLD = """
from django.core.management import call_command
from django.db import connection
from django.db.migrations.executor import MigrationExecutor
from django.utils.timezone import now
for names in (["auth"], ["otp_totp"], ["voting_site", "0001"]):
    call_command("migrate", *names, verbosity=0)
call_command("make_officer", "garnier", role="bureau", password_alone=True)
leaves = [("voting_site", "0001_initial"), ("auth", "0012_alter_user_first_name_max_length")]
apps = MigrationExecutor(connection).loader.project_state(leaves).apps
User, Account = apps.get_model("auth", "User"), apps.get_model("accounts", "Account")
for name, number in (("anna", "12345"), ("hugo", "10000000002")):
    user = User.objects.create(username=name, last_login=now())
    account = Account.objects.create(user=user, identifier=name.upper(), professional_number=number)
apps.get_model("voting_site", "Reissue").objects.create(officer=User.objects.get(username="garnier"), account=account)
"""
NEW = """
from django.contrib.auth.models import User
from voting_site.accounts.models import Account
from voting_site.models import Help
print(*Account.objects.order_by("pk").values_list("professional_number", "rpps"))
print(*User.objects.filter(is_staff=False).values_list("last_login", flat=True))
print(*Help.objects.values_list("officer__username", "account__user__username", "deed"))
print(User.objects.get(username="garnier").has_perm("voting_site.see_turnout"))
"""


@pytest.mark.parametrize("engine", ["SQLite", "PostgreSQL"])
def test_accounts_of_before_are_brought_up_to_date(
    site: VotingSite, engine: str, tmp_path: Path, request: pytest.FixtureRequest
) -> None:
    settings = {"SITE_DATABASE": str(tmp_path / "old.db")}
    if engine == "PostgreSQL":
        cluster: Cluster = request.getfixturevalue("postgres")
        cluster.sql("CREATE DATABASE site")
        service = f"[site]\nhost=127.0.0.1\nport={cluster.port}\nuser=site\npassword=x\ndbname=site\n"
        cluster.sql("CREATE ROLE site LOGIN SUPERUSER PASSWORD 'x'")
        (tmp_path / "services").write_text(service)
        settings = {"SITE_POSTGRESQL": "site", "PGSERVICEFILE": str(tmp_path / "services")}
    made = command(site, "shell", "--no-imports", "--command", OLD, **settings)
    assert made.returncode == 0, made.stderr
    assert command(site, "migrate", **settings).returncode == 0
    found = command(site, "shell", "--no-imports", "--command", NEW, **settings).stdout
    assert found.splitlines() == [
        "('12345', '') ('', '10000000002')",
        "None None",
        "('garnier', 'hugo', 'sent')",
        "True",
    ]


def test_closing_the_browser_signs_out_and_nothing_typed_stays(
    site: VotingSite, browser: Browser, tmp_path: Path
) -> None:
    people = keeping(browser, tmp_path / "profile", **LARGE)
    anna = Person(people, site, "anna", "en")
    anna.sign_in()
    anna.page.wait_for_timeout(2000)  # the browser writes what it keeps after a while
    people.close()
    with closing(sqlite3.connect(tmp_path / "profile" / "Default" / "Web Data")) as kept:
        typed = {value for (value,) in kept.execute("SELECT value FROM autofill")}
    assert not typed & {ANNA["identifier"], ANNA["number"]}
    people = keeping(browser, tmp_path / "profile", **LARGE)
    next_one = Person(people, site, "anna", "en")
    next_one.visit("/scrutins/")
    next_one.heading("Sign in")
    people.close()


def test_two_years_later_every_voter_is_forgotten(site: VotingSite, tmp_path: Path) -> None:
    settings = {"SITE_DATABASE": str(tmp_path / "copy.db")}
    with closing(sqlite3.connect(site.folder / "site.db")) as database:
        database.execute("VACUUM INTO ?", [settings["SITE_DATABASE"]])
    done = command(site, "forget_voters", **settings)
    assert "No account of a voter is left." in done.stdout, done.stderr
    assert ANNA["identifier"].encode() not in (tmp_path / "copy.db").read_bytes()
