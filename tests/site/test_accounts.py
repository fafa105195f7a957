# SPDX-License-Identifier: GPL-3.0-or-later
"""Voter accounts: importing, updating, blocking and erasing them, and clearing traces of sign-ins."""

from __future__ import annotations

import csv
import io
import re
import sqlite3
from collections.abc import Callable
from contextlib import closing
from functools import partial
from itertools import islice
from pathlib import Path
from threading import Event

import pytest
from anyio.from_thread import start_blocking_portal
from django.contrib.auth import get_user_model
from django.core.management import CommandError
from django.db import connection
from playwright.sync_api import Browser

from evote.errors import ParameterError
from support.django_in_process import site_application
from support.local_site import LocalSite
from support.postgres import Cluster
from support.site_browser import LARGE, PEOPLE, Person, command, keeping
from support.site_client import Stranger, officer, signed_in
from support.spreadsheets import as_csv, saved
from support.waiting import DEADLINE

ANNA, HUGO, LINA, PAUL = (PEOPLE[name] for name in ("anna", "hugo", "lina", "paul"))


def load(site: LocalSite, people: object, *options: str) -> str:
    """Load a table; return what is said."""
    text = io.StringIO()
    writer = csv.DictWriter(text, fieldnames=[*ANNA], lineterminator="\n")
    writer.writeheader()
    writer.writerows(people)
    file = site.folder / "accounts.csv"
    file.write_text(text.getvalue(), encoding="utf-8")
    try:
        return site.manage("load_accounts", file, *options)
    except CommandError as refusal:
        return str(refusal)


@pytest.mark.e2e
@pytest.mark.parametrize("number", ["12345", "75-12345", "75/12 345", "10000000001", "8 10 000 000 001"])
def test_sign_in_accepts_either_professional_number_in_common_formats(site: LocalSite, number: str) -> None:
    if len(number) >= 11:
        load(site, [ANNA | {"number": ""}], "--add")
    anna = Stranger(site)
    assert anna.enters(anna.code_of(ANNA | {"number": number}))


def test_sign_in_ignores_case_hyphen_and_invisible_characters_in_voter_id(site: LocalSite) -> None:
    anna = Stranger(site)
    assert anna.enters(anna.code_of(ANNA | {"identifier": "anna\u20117k2m\u200b"}))


def test_rpps_number_signs_in_only_without_an_ordre_number_or_from_an_earlier_release(
    site: LocalSite,
) -> None:
    from voting_site.accounts.models import Account, SignInCode

    def is_accepted(person: dict[str, str]) -> bool:
        Stranger(site).ask(person["identifier"], person["rpps"])
        return SignInCode.objects.filter(account__rpps=person["rpps"]).exists()

    assert not is_accepted(ANNA)
    Account.objects.filter(rpps=LINA["rpps"]).update(needs_ordre_number=False)  # as the migration leaves it
    load(site, [ANNA, HUGO | {"number": ""}, LINA | {"name": "Lina Roy"}])
    assert [*map(is_accepted, (ANNA, HUGO, LINA))] == [False, True, True]


def test_account_import_names_those_whose_phone_it_corrects(site: LocalSite) -> None:
    said = load(site, [ANNA | {"phone": "639980004"}, HUGO, LINA])
    assert "Corrected phone numbers: Anna Lemaire (639980004 → +33639980004)." in said


def test_sign_in_form_asks_for_number_type_that_accounts_have(site: LocalSite) -> None:
    for known, label in (("rpps", "RPPS number"), ("number", "Ordre registration number")):
        unknown = {"rpps": "number", "number": "rpps"}[known]
        load(site, [person | {unknown: ""} for person in PEOPLE.values()])
        stranger = Stranger(site)
        assert label in stranger.http.get("/sign-in/").text
        refused = stranger.ask(ANNA["identifier"], ANNA[unknown])
        assert refused.url.path == "/sign-in/"
        assert stranger.enters(stranger.code_of(ANNA | {"number": ANNA[known]}))


@pytest.mark.e2e
def test_account_reload_signs_out_changed_and_removed_voters(site: LocalSite) -> None:
    browsers = [signed_in(site, one) for one in (ANNA, HUGO, LINA)]
    waiting = Stranger(site)
    code = waiting.code_of(HUGO)
    said = load(site, [ANNA, LINA | {"phone": "+33 6 00 00 00 99"}, PAUL])
    assert "3 accounts." in said
    assert "1 changed and 1 no longer in the file" in said
    assert [one.is_signed_in() for one in browsers] == [True, False, False]
    assert not waiting.enters(code)
    asked = Stranger(site).ask(HUGO["identifier"], HUGO["number"])
    assert "If the voter ID and the number are both yours" in asked.text
    load(site, PEOPLE.values())
    assert signed_in(site, HUGO)


@pytest.mark.e2e
def test_account_reload_can_swap_two_voter_ids(site: LocalSite) -> None:
    swapped = [
        ANNA | {"identifier": HUGO["identifier"]},
        HUGO | {"identifier": ANNA["identifier"]},
        LINA,
        PAUL,
    ]
    assert "2 changed and 0 no longer" in load(site, swapped)
    assert all(signed_in(site, one) for one in swapped[:2])


@pytest.mark.e2e
@pytest.mark.parametrize("column", ["voter", "identifier", "openid"])
def test_duplicate_account_rows_are_reported_and_nothing_is_loaded(site: LocalSite, column: str) -> None:
    anna = signed_in(site, ANNA)
    said = load(site, [ANNA | {"phone": ""}, HUGO, LINA, PAUL | {column: HUGO[column]}])
    assert f"line 5: it has the same {column} as line 3. Nothing was loaded." in said
    assert anna.is_signed_in()


@pytest.mark.parametrize("column", ["identifier", "openid"])
def test_added_account_conflicting_with_existing_account_is_rejected(site: LocalSite, column: str) -> None:
    new = PAUL | {"voter": "1006", "identifier": "LEAA2B3C", "openid": "lea", column: ANNA[column]}
    said = load(site, [new], "--add")
    assert f"Voter 1006 has the same {column} as the account of voter 1001. Nothing was loaded." in said


@pytest.mark.e2e
@pytest.mark.parametrize("every", [29, pytest.param(1, marks=pytest.mark.exhaustive)])
def test_account_table_loads_identically_in_every_spreadsheet_format(
    site: LocalSite, tmp_path: Path, every: int
) -> None:
    people = [
        ANNA | {"name": "Zoé Lefèvre", "phone": "0600000001"},
        HUGO | {"name": "=1+1 Noël", "email": ""},
        LINA,
        PAUL | {"voter": "0012"},
    ]
    rows = [[*ANNA], *([*one.values()] for one in people)]
    (clean := tmp_path / "clean").write_text(as_csv(rows), encoding="utf-8")
    first = site.manage("load_accounts", clean)
    assert ("4 accounts." in first, "changed" in first) == (True, True)
    assert "24 on the roll have no account and cannot sign in: 1004, 1005, 1006, member, v0," in first
    for how, data in islice(saved(rows), 0, None, every):
        (tmp_path / "table").write_bytes(data)
        said = site.manage("load_accounts", tmp_path / "table")
        assert ("4 accounts." in said, "changed" in said) == (True, False), how
    site.manage("mail_merge", clean)
    letters = clean.read_text(encoding="utf-8-sig")
    assert letters.startswith("voter,name,identifier,password\n")
    assert ",Zoé Lefèvre," in letters
    assert ",'=1+1 Noël," in letters


def test_account_import_explains_cells_damaged_by_spreadsheet(site: LocalSite) -> None:
    faults = [
        ({"phone": "3,36E+10"}, "shortened"),
        ({"phone": "100000001"}, "lost its 0"),
        ({"voter": "1001.0"}, "decimals"),
        ({"voter": ""}, "no value"),
        ({"voter": "n/a"}, "no value"),
        ({"voter": "12"}, "on no roll, but 0012 is"),
        ({"voter": "9"}, "not on any roll"),
        ({"email": "anna at example.org"}, "not a valid email"),
        ({"number": "1E+10"}, "shortened"),
    ]
    said = load(site, [ANNA | change for change, _ in faults])
    assert "lines 5-6:" in said  # one cause
    del faults[4]
    for (_, cause), line in zip(faults, re.split(r"lines? [\d-]+:", said)[1:], strict=True):
        assert cause in line
    assert ANNA["identifier"] not in said


def test_account_without_phone_or_email_is_reported(site: LocalSite) -> None:
    assert "1 without phone or email are reached by letter" in load(
        site, [ANNA, HUGO | {"phone": "", "email": ""}, LINA, PAUL]
    )


def test_account_import_ignores_decimal_suffix_of_professional_number(site: LocalSite) -> None:
    said = load(site, [ANNA | {"number": "12345.0"}, HUGO, LINA, PAUL])
    assert ("4 accounts." in said, "changed" in said) == (True, False)


def test_published_file_responses_have_security_headers_even_on_404(site: LocalSite) -> None:
    http, address = Stranger(site).http, f"/published/{site.place}/minutes.html"
    before = http.get(address)
    (site.election / "published").mkdir()
    (site.election / "published" / "minutes.html").write_text("<p>")
    for answer, status in ((before, 404), (http.get(address), 200)):
        assert (answer.status_code, answer.headers.get("x-content-type-options")) == (status, "nosniff")
        assert "script-src 'none'" in answer.headers["content-security-policy"]


@pytest.mark.e2e
def test_partial_account_table_requires_add_or_all_option(site: LocalSite) -> None:
    anna = signed_in(site, ANNA)
    new = PAUL | {"voter": "1005", "identifier": "ZOEA2B3C", "openid": "zoe"}
    said = load(site, [new])
    assert "The table lacks 4 of 4 voters who have accounts." in said
    assert "5 accounts." in load(site, [new], "--add")
    assert anna.is_signed_in()
    assert "1 accounts." in load(site, [new], "--all")
    assert not anna.is_signed_in()


def test_account_table_missing_over_half_of_voters_is_rejected(site: LocalSite) -> None:
    assert "The table lacks 3 of 4 voters" in load(site, [ANNA])
    assert "0 changed and 2 no longer in the file" in load(site, [ANNA, HUGO])


def test_help_desk_can_block_and_unblock_account(site: LocalSite) -> None:
    desk, thief = officer(site, "helper").follow("Voters’ accounts"), signed_in(site, LINA)

    def do(deed: str) -> str:
        site.clock.shift(1)  # the log is ordered by time
        return desk.fill(number=LINA["rpps"]).press("Find the voter").press(deed).text

    assert "The account of Lina Garcia is blocked" in do("Block the account")
    assert not thief.is_signed_in()
    assert "This account is blocked" in thief.ask(LINA["identifier"], LINA["number"]).text
    load(site, [person | {"phone": "+33 6 00 00 00 98"} for person in PEOPLE.values()])  # no table opens it
    assert "This account is blocked" in thief.ask(LINA["identifier"], LINA["number"]).text
    assert "Lina Garcia can sign in again" in do("Unblock the account")
    load(site, PEOPLE.values())
    assert signed_in(site, LINA)
    noted = officer(site, "member").text
    assert re.search("Lina Garcia, account unblocked .helper.*Lina Garcia, account blocked .helper", noted)
    assert desk.post("/help-desk/identifiers/", account="abc", deed="stopped").status_code == 200


def rows(site: LocalSite) -> set[tuple[object, ...]]:
    """Return every row of every table, without what numbers them."""
    with closing(sqlite3.connect(site.folder / "site.db")) as database:
        names = [name for (name,) in database.execute("SELECT name FROM sqlite_master WHERE type = 'table'")]
        return {
            (name, *row)
            for name in names
            if name != "sqlite_sequence"
            for row in database.execute(f"SELECT * FROM {name}")
        }


def files(site: LocalSite) -> bytes:
    return b"".join(file.read_bytes() for file in site.folder.glob("site.db*"))


def test_clearsessions_leaves_no_trace_of_expired_sign_ins(site: LocalSite) -> None:
    from voting_site.accounts.session_rows import stored_key

    before = rows(site)
    anna, hugo = signed_in(site, ANNA), signed_in(site, HUGO)
    sessions = [stored_key(one.cookie("sessionid")).encode() for one in (anna, hugo)]
    Stranger(site).ask(LINA["identifier"], LINA["number"])
    anna.post("/sign-out/")  # Hugo closes his browser
    present = rows(site)
    site.manage("clearsessions")
    assert rows(site) == present  # nothing has expired
    assert sessions[1] in files(site)
    site.clock.shift(3600)
    site.manage("clearsessions")
    assert not any(one in files(site) for one in sessions)
    assert rows(site) == before


def test_site_clears_expired_sessions_automatically(site: LocalSite, monkeypatch: pytest.MonkeyPatch) -> None:
    from voting_site.sign_in import sessions

    before, clear, cleared = rows(site), sessions._clear_expired, Event()
    monkeypatch.setattr(sessions, "_clear_expired", lambda: (clear(), cleared.set()))
    signed_in(site, ANNA)
    site.clock.shift(3540)
    application = site_application()
    with (
        start_blocking_portal() as loop,
        loop.wrap_async_context_manager(application.router.lifespan_context(application)),
    ):
        assert cleared.wait(DEADLINE)
    assert rows(site) == before


OLD = """
from django.core.management import call_command
from django.db import connection
from django.db.migrations.executor import MigrationExecutor
from django.utils.timezone import now
for names in (["auth"], ["otp_totp"], ["voting_site", "0001"]):
    call_command("migrate", *names, verbosity=0)
leaves = [("voting_site", "0001_initial"), ("auth", "0012_alter_user_first_name_max_length")]
apps = MigrationExecutor(connection).loader.project_state(leaves).apps
User, Account = apps.get_model("auth", "User"), apps.get_model("accounts", "Account")
officer = User.objects.create(username="garnier", is_staff=True)
officer.user_permissions.add(apps.get_model("auth", "Permission").objects.get(codename="see_turnout"))
for name, number in (("anna", "12345"), ("hugo", "10000000002")):
    user = User.objects.create(username=name, last_login=now())
    account = Account.objects.create(user=user, identifier=name.upper(), professional_number=number)
apps.get_model("voting_site", "Reissue").objects.create(officer=officer, account=account)
"""
NEW = """
from django.contrib.auth.models import User
from voting_site.accounts.models import Account
from voting_site.models import HelpDeskAction
print(*Account.objects.order_by("pk").values_list("professional_number", "rpps"))
print(*User.objects.filter(is_staff=False).values_list("last_login", flat=True))
print(*HelpDeskAction.objects.values_list("officer__username", "account__user__username", "deed"))
print(User.objects.get(username="garnier").has_perm("voting_site.see_turnout"))
print(*User.objects.get(username="garnier").user_permissions.values_list("content_type__model", flat=True))
"""


def brought_up_to_date(manage: Callable[..., str]) -> None:
    manage("shell", "--no-imports", "--command", OLD)
    manage("migrate")
    assert manage("shell", "--no-imports", "--command", NEW).splitlines() == [
        "('12345', '') ('', '10000000002')",
        "None None",
        "('garnier', 'hugo', 'sent')",
        "True",
        "helpdeskaction",
    ]
    assert "No changes detected" in manage("makemigrations", "--check", "--dry-run")


@pytest.mark.e2e
@pytest.mark.merge
def test_migrations_upgrade_old_accounts_in_sqlite(site: LocalSite) -> None:
    connection.close()
    (site.folder / "site.db").write_bytes(b"")
    brought_up_to_date(site.manage)


@pytest.mark.exhaustive
def test_migrations_upgrade_old_accounts_in_postgresql(
    site: LocalSite, postgres: Cluster, tmp_path: Path
) -> None:
    postgres.sql("CREATE DATABASE site")
    postgres.sql("CREATE ROLE site LOGIN SUPERUSER PASSWORD 'x'")
    (tmp_path / "services").write_text(
        f"[site]\nhost=127.0.0.1\nport={postgres.port}\nuser=site\npassword=x\ndbname=site\n"
    )
    settings = {"SITE_POSTGRESQL": "site", "PGSERVICEFILE": str(tmp_path / "services")}
    brought_up_to_date(partial(command, site.folder, **settings))


@pytest.mark.e2e
def test_closing_browser_signs_out_and_leaves_no_autofill_data(
    served: LocalSite, browser: Browser, tmp_path: Path
) -> None:
    people = keeping(browser, tmp_path / "profile", **LARGE)
    anna = Person(people, served, "anna", "en")
    anna.sign_in()
    anna.run(  # once the browser has written this, it has written whatever it keeps of earlier forms
        """document.body.innerHTML = '<form action="/advice/"><input name="nickname"></form>'"""
    )
    anna.page.locator("input").press_sequentially("typed-last")
    anna.page.keyboard.press("Enter")
    profile = tmp_path / "profile" / "Default"
    anna.wait_for(lambda: any(b"typed-last" in file.read_bytes() for file in profile.glob("Web Data*")))
    people.close()
    with closing(sqlite3.connect(profile / "Web Data")) as kept:
        typed = {value for (value,) in kept.execute("SELECT value FROM autofill")}
    assert not typed & {ANNA["identifier"], ANNA["number"]}
    people = keeping(browser, tmp_path / "profile", **LARGE)
    next_one = Person(people, served, "anna", "en")
    next_one.visit("/scrutins/")
    next_one.heading("Sign in")
    people.close()


def test_forget_voters_erases_all_voter_data_and_keeps_officers(site: LocalSite) -> None:
    anna = signed_in(site, ANNA)
    officer(site, "member").post("/bureau/attendance/", voter=ANNA["voter"])
    assert ANNA["identifier"].encode() in files(site)
    get_user_model().objects.filter(username=HUGO["voter"]).update(
        is_active=False
    )  # stopped by the help desk
    assert "No account of a voter is left." in site.manage("forget_voters")
    assert not get_user_model().objects.filter(is_staff=False).exists()
    assert not [one for one in ("identifier", "email", "rpps") if ANNA[one].encode() in files(site)]
    assert not {"voting_site_look", "accounts_code", "accounts_trial", "django_session"} & {
        row[0] for row in rows(site)
    }
    assert not anna.is_signed_in()
    assert officer(site, "member").path == "/bureau/"


@pytest.mark.parametrize(
    ("options", "start"),
    [((), b"\xef\xbb\xbfvoter,"), (("--excel",), b"\xef\xbb\xbfvoter;")],
    ids=["plain", "excel"],
)
def test_mail_merge_writes_byte_order_mark_for_spreadsheets(
    site: LocalSite, tmp_path: Path, options: tuple[str, ...], start: bytes
) -> None:
    site.manage("mail_merge", file := tmp_path / "letters.csv", *options)
    assert file.read_bytes().startswith(start)


def test_secrets_of_the_site_are_not_written_into_the_public_record(site: LocalSite) -> None:
    from voting_site.command.backup_commands import write_backup
    from voting_site.command.mailing_commands import write_letters
    from voting_site.command.sharing.joining import write_join_file

    record = site.folder / "election" / "record"
    with pytest.raises(CommandError, match="public record"):
        site.manage("mail_merge", record / "letters.csv")
    with pytest.raises(ParameterError, match="public record"):
        write_letters(record / "letters.pdf", vote="", everybody=True)
    for write in (write_backup, write_join_file):
        with pytest.raises(ParameterError, match="public record"):
            write(site.folder, record / "keys.secret")
    assert not [*record.glob("letters*"), *record.glob("*.secret*")]


def test_mail_merge_is_sorted_by_last_name(site: LocalSite, tmp_path: Path) -> None:
    site.manage("mail_merge", file := tmp_path / "letters.csv")
    assert re.findall(r" (\w+),", file.read_text(encoding="utf-8")) == [
        "Besson",
        "Garcia",
        "Lemaire",
        "Perrin",
    ]


@pytest.mark.exhaustive
def test_recovered_voter_id_is_texted_only_to_voters_without_email(site: LocalSite) -> None:
    load(site, [ANNA | {"email": ""}, HUGO, LINA, PAUL])
    for one, by_text in ((ANNA, True), (HUGO, False)):
        Stranger(site).post("/recover/", rpps=one["rpps"], number=one["number"])
        (text,) = site.texts_to(one["phone"])
        assert (one["identifier"] in text) == by_text
    (sent,) = site.mails_to(HUGO["email"])
    assert all(one in sent.body for one in (HUGO["identifier"], "Saint-Éloi", site.url, "0 800 00 00 00"))


def test_help_desk_emails_voters_in_site_language(site: LocalSite) -> None:
    helper = officer(site, "helper").follow("Voters’ accounts")
    helper.fill(number=ANNA["number"]).press("Find the voter").press("Resend the voter ID")
    assert site.mails_to(ANNA["email"])[0].subject.startswith("[Test] Vote\u00a0: ")


def test_export_gives_accounts_and_voter_without_address_signs_in_by_letter(site: LocalSite) -> None:
    export, letters = site.folder / "export.csv", site.folder / "letters.csv"
    export.write_bytes(
        b"N matricule;Qui;E-mail professionnel\n1001;Anna;\n1002;Hugo;h@example.org\n9999;Retired;\n"
    )

    def load_export() -> dict[str, dict[str, str]]:
        site.manage("load_accounts", export, "--add", "--column", "name=Qui", "--electors-only")
        site.manage("mail_merge", letters)
        return {
            row["voter"]: row for row in csv.DictReader(letters.read_text(encoding="utf-8-sig").splitlines())
        }

    rows = load_export()
    assert (rows == load_export(), rows["1002"]["password"], "9999" in rows) == (True, "", False)
    for voter, may_enter in (("1002", False), ("1001", True)):
        visitor = Stranger(site)
        visitor.ask(rows[voter]["identifier"], voter)
        assert not visitor.enters("0" * 16)
        assert visitor.enters(rows["1001"]["password"]) == may_enter
