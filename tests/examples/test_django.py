# SPDX-License-Identifier: GPL-3.0-or-later
"""The Django site: gunicorn and uvicorn, two databases of the box that Django does not touch, atomic requests."""

from __future__ import annotations

import re
import signal
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import httpx
import psycopg
import pytest

from evote.box import BallotBox
from evote.verify import audit_record
from support import honest_server as office
from support.ports import reserved_port
from support.postgres import Cluster, url_of
from support.voter_client import Device
from support.waiting import DEADLINE
from support.web_api import CODES, EXAMPLES, current_plan

pytestmark = pytest.mark.e2e
SERVERS = {
    "gunicorn": ("gunicorn", "-c", "django_site/gunicorn.conf.py", "django_site.wsgi:application"),
    "uvicorn": ("uvicorn", "django_site.asgi:application", "--no-access-log", "--port", "{port}"),
}
MAKE_USERS = """
from django.contrib.auth.models import User
for voter, code in {codes!r}.items():
    User.objects.create_user(voter, f"{{voter}}@example.org", code)
"""
HOW_TO = EXAMPLES.parent / "docs" / "how-to"
PASSWORD = "chosen here"


@pytest.fixture(scope="module")
def made_databases() -> dict[str, bytes]:
    """The site's own database with its users, once it was made; the same for every test."""
    return {}


@pytest.fixture
def site(environment: dict[str, str], tmp_path: Path, made_databases: dict[str, bytes]) -> Callable[..., str]:
    """Give the site its own database and users; return what runs Python inside the site."""
    database = tmp_path / "site.db"
    environment["SITE_DATABASE"] = str(database)
    environment["MAIL_PORT"] = str(reserved_port())  # nobody listens: mails fail
    environment["DJANGO_SETTINGS_MODULE"] = "django_site.settings"

    def run(*words: str) -> str:
        done = subprocess.run(
            [sys.executable, "-m", "django", *words],
            cwd=EXAMPLES,
            env=environment,
            capture_output=True,
            text=True,
            check=False,
        )
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout + done.stderr

    if not made_databases:
        run("migrate")
        run("shell", "-c", MAKE_USERS.format(codes=CODES))
        made_databases["site"] = database.read_bytes()
    database.write_bytes(made_databases["site"])
    return run


def sign_in(url: str, voter: str) -> Device:
    with httpx.Client(base_url=url, timeout=DEADLINE) as browser:
        token = browser.get("/").cookies["csrftoken"]
        headers = {"X-CSRFToken": token}
        answer = browser.post("/sign-in", data={"voter": voter, "code": CODES[voter]}, headers=headers)
        assert answer.status_code == 200, answer.text
        assert answer.text == voter.title()  # the name as the register has it
        session = next(one for one in browser.cookies.jar if one.name == "sessionid")
        assert session.expires is None  # it ends with the browser
        cookies = dict(browser.cookies)
    return Device(f"{url}/vote", {"X-CSRFToken": cookies["csrftoken"]}, cookies)


@pytest.mark.parametrize("server", ["uvicorn", pytest.param("gunicorn", marks=pytest.mark.exhaustive)])
def test_voter_can_cast_ballot_in_django_example(server, site, run_server, election) -> None:
    with run_server(*SERVERS[server]) as (url, said):
        with Device(f"{url}/vote") as nobody:
            assert nobody.get("/voter").status_code == 401
        with sign_in(url, "ada") as ada:
            ballot, other = ada.encrypt("one", "a"), ada.encrypt("one", "b")
            proof = other.ballot.proof
            crooked = other.ballot.replace(proof=proof.replace(z=proof.z[::-1]))
            refused = ada.post("/ballot", crooked.to_bytes())
            assert (refused.status_code, refused.json()["check"]) == (422, "SEL-4")
            receipt = ada.cast(ballot)
            assert ada.post("/ballot", other.to_bytes()).json()["error"] == "AlreadyVoted"
            assert ada.post("/slot", b" " * (1 << 20)).status_code == 413
        assert "ada" not in said.read_text()
    with BallotBox.open(election) as box:
        assert box.turnout() == {"one": 1, "two": 0}
        box.publish(forced=True)
        assert box.check_reference(str(receipt.reference)).presence == "found"
    assert audit_record(election / "record", until="open").verified


def test_django_example_rejects_non_voter_and_missing_or_wrong_credentials(site, run_server) -> None:
    with (
        run_server(*SERVERS["gunicorn"]) as (url, said),
        httpx.Client(base_url=url, timeout=DEADLINE) as browser,
    ):
        headers = {"X-CSRFToken": browser.get("/").cookies["csrftoken"]}
        president = {"voter": "garnier", "code": CODES["garnier"]}  # a user, and no voter
        for form, status in (
            (president, 403),
            ({**president, "code": "guess"}, 401),
            ({"voter": "ada"}, 401),
            ({"code": CODES["ada"]}, 401),
            ({"voter": "ada", "code": "\0é"}, 401),
        ):
            assert browser.post("/sign-in", data=form, headers=headers).status_code == status, form
        assert browser.get("/vote/v1/voter").status_code == 401
        assert said.read_text() == ""  # no error, and no time of anything


@pytest.mark.parametrize("server", ["uvicorn", pytest.param("gunicorn", marks=pytest.mark.exhaustive)])
def test_stopped_or_killed_django_example_leaves_no_process_behind(server, site, run_server) -> None:
    for stop in (signal.SIGTERM, signal.SIGKILL):
        with run_server(*SERVERS[server], stop=stop) as (url, _), sign_in(url, "ada") as ada:
            if stop == signal.SIGTERM:
                ada.cast(ada.encrypt("one", "a"))  # the pool has its processes
            else:
                assert ada.post("/ballot", ada.encrypt("two", "a").to_bytes()).status_code == 200


def test_django_example_rejects_cast_from_previous_voters_page(site, run_server) -> None:
    """Bea signs in at the same computer while Ada's page is open."""
    with run_server(*SERVERS["gunicorn"]) as (url, _), sign_in(url, "ada") as ada, sign_in(url, "bea") as bea:
        ballot = ada.encrypt("one", "a").to_bytes()
        bea.http.headers["Evote-Voter"] = "ada"
        for address in (f"{url}/cast/one", f"{url}/vote/v1/ballot"):
            refused = bea.http.post(address, content=ballot, headers={"Content-Type": "application/json"})
            assert (refused.status_code, refused.json()["error"]) == (412, "AnotherVoter")
        del bea.http.headers["Evote-Voter"]
        assert bea.get("/voter").json()["contests"]["one"] == "not voted"
        assert ada.get("/voter").json()["contests"]["one"] == "in progress"


def test_django_view_error_after_cast_does_not_roll_back_ballot(site, run_server) -> None:
    with run_server(*SERVERS["gunicorn"]) as (url, said), sign_in(url, "ada") as ada:
        ballot = ada.encrypt("one", "a")
        cast = url + "/cast/one"
        failed = ada.http.post(cast, content=ballot.to_bytes())
        assert failed.status_code == 500, said.read_text()  # the mail failed
        assert "ConnectionRefusedError" in said.read_text()
        assert (
            site("shell", "-c", COUNT_NOTICES).strip().endswith("notices: 0")
        )  # the site's own row is undone
        assert ada.get("/voter").json()["contests"]["one"] == "voted"  # the ballot is not
        again = ada.post("/receipt", ballot.to_bytes())
        assert again.status_code == 200
        other = ada.http.post(cast, content=ada.encrypt("one", "b").to_bytes())
        assert (other.status_code, other.json()["error"]) == (409, "AlreadyVoted")
        assert ada.cast(ballot) == ada.cast(ballot)
        assert "ada" not in said.read_text()
        assert "Traceback" not in said.read_text()


def test_django_example_does_not_store_last_login(site, run_server) -> None:
    with run_server(*SERVERS["gunicorn"]) as (url, _), sign_in(url, "ada"):
        ask = "from django.contrib.auth.models import User; print(*User.objects.values_list('last_login', flat=True))"
        assert site("shell", "-c", ask).splitlines()[-1] == " ".join(["None"] * len(CODES))


COUNT_NOTICES = "from django_site.models import Notice; print('notices:', Notice.objects.count())"
TRY_TO_WRITE = """
from django.db import connections
from django_site.models import Voter
print(Voter.objects.count())
for number, write in enumerate({writes!r}):
    try:
        exec(write)
    except Exception as error:
        print(number, type(error).__name__, error)
"""
WRITES = [
    "Voter.objects.create(voter='eve', name='Eve')",
    "Voter.objects.filter(voter='ada').delete()",
    "Voter.objects.filter(voter='ada').update(name='Eve')",
    "Voter.objects.get(voter='ada').save()",
    "connections['register'].cursor().execute(\"UPDATE voters SET name = 'Eve'\")",
    "connections['box'].cursor().execute('CREATE TABLE more (id INTEGER)')",
]


def refusals(site: Callable[..., str], writes: list[str]) -> list[str]:
    """Let the site try to write the box's databases; return what each try is told."""
    count, *said = site("shell", "--no-imports", "-c", TRY_TO_WRITE.format(writes=writes)).splitlines()
    assert count == "4"
    assert [line.split()[0] for line in said] == [str(number) for number in range(len(writes))]
    return said


def test_django_orm_cannot_write_ballot_box_databases(site) -> None:
    for said in refusals(site, WRITES):
        assert "PermissionError" in said or "readonly database" in said


@pytest.mark.parametrize("database", ["register", "box"])
def test_django_migrations_create_no_tables_in_ballot_box_databases(site, election, database) -> None:
    import sqlite3

    site("migrate", "--database", database, "--plan")
    with BallotBox.open(election):
        pass
    connection = sqlite3.connect(election / "private" / f"{database}.db")
    try:
        tables = {name for (name,) in connection.execute("SELECT name FROM sqlite_master")}
    finally:
        connection.close()
    assert not {name for name in tables if name.startswith(("django", "auth"))}


def test_django_example_migrations_match_models(site) -> None:
    assert "No changes detected" in site("makemigrations", "--check", "--dry-run")


def test_django_router_forbids_relations_to_voter_register(site) -> None:
    said = site(
        "shell",
        "-c",
        "from django.db import router; from django_site.models import Notice, Voter;"
        "print(router.allow_relation(Notice(), Voter()), router.allow_relation(Notice(), Notice()))",
    )
    assert said.strip().endswith("False True")


def statements(page: str, name: str) -> str:
    """Return the statements that stand below a name on a page."""
    (found,) = re.findall(
        rf"<!-- sql: {name} -->\n```sql\n(.+?)\n```", (HOW_TO / page).read_text(encoding="utf-8"), re.DOTALL
    )
    return found


@pytest.fixture
def election_in_postgresql(servers, tmp_path, environment) -> tuple[Cluster, Path]:
    """Make an election whose register the site reads as the pages say; to be made before `site`."""
    server = servers.new("bare", bare=True)
    server.psql(statements("deploy.md", "databases"), f"{PASSWORD}\n" * 4)
    urls = [url_of(role, role, server, password=PASSWORD) for role in ("evote_register", "evote_box")]
    register = f"{urls[0]}&options=-csearch_path%3Dpublic"
    folder = office.open_office(tmp_path / "in-postgresql", current_plan(), stores=(register, urls[1]))
    server.psql(statements("django.md", "site"), f"{PASSWORD}\n" * 2)
    passwords = tmp_path / "pgpass"
    passwords.write_text(f"*:*:*:site:{PASSWORD}\n")
    passwords.chmod(0o600)
    environment |= {
        "ELECTION": str(folder),
        "REGISTER_HOST": "127.0.0.1",
        "REGISTER_PORT": str(server.port),
        "REGISTER_SSL": "disable",
        "PGPASSFILE": str(passwords),
    }
    return server, folder


def as_site(server: Cluster, database: str, statement: str) -> list[tuple[object, ...]]:
    address = {"host": "127.0.0.1", "port": server.port, "user": "site", "password": PASSWORD}
    with psycopg.connect(dbname=database, **address) as connection:
        return connection.execute(statement).fetchall()


def test_django_example_has_read_only_access_to_postgresql_register(
    election_in_postgresql, site, run_server
) -> None:
    server, folder = election_in_postgresql
    with run_server(*SERVERS["gunicorn"]) as (url, said):
        with sign_in(url, "ada") as ada:
            ada.cast(ada.encrypt("one", "a"))
        assert said.read_text() == ""
    for said in refusals(site, WRITES[:5]):
        assert "PermissionError" in said or "permission denied for table" in said
    assert as_site(server, "evote_register", "SELECT count(*) FROM voters") == [(4,)]
    for table in ("entitlements", "salts"):
        with pytest.raises(psycopg.errors.InsufficientPrivilege):
            as_site(server, "evote_register", f"SELECT * FROM {table}")
    with pytest.raises(psycopg.OperationalError, match="permission denied for database"):
        as_site(server, "evote_box", "SELECT 1")
    with BallotBox.open(folder) as box:
        closes = box.public.manifest.timetable.closes
    office.close_office(folder, closes)
    assert as_site(server, "evote_register", "SELECT count(*) FROM voters") == [
        (4,)
    ]  # written anew, granted still


def test_django_example_rate_limits_sign_in_and_keeps_database_private(site, environment, tmp_path) -> None:
    environment["SITE_DATABASE"] = str(tmp_path / "new.db")
    guessing = """
from django.conf import settings
from django.core.management import call_command
from django.test import RequestFactory
from django_site.views import sign_in
settings.PASSWORD_HASHERS = ["django.contrib.auth.hashers.MD5PasswordHasher"]
call_command("migrate", verbosity=0)
print(sorted({sign_in(RequestFactory().post("/", {"voter": "ada", "code": "x"})).status_code for _ in range(21)}))
"""
    assert "[401, 429]" in site("shell", "-c", guessing)
    assert (tmp_path / "new.db").stat().st_mode & 0o077 == 0
