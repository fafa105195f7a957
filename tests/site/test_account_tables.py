# SPDX-License-Identifier: GPL-3.0-or-later
"""A file gives the same people as a roll, as accounts and on the desk, and they can sign in."""

from __future__ import annotations

import random
from dataclasses import replace
from pathlib import Path

import pytest
from django.core.management import CommandError
from django.utils.translation import override

from evote._core.manifest.hospital_election_drafts import cspm_2024
from evote._core.manifest.templates import QUESTION_TEMPLATES
from evote.errors import ParameterError
from evote.notices import collect_notices
from evote.office import EligibilityRules, read_roll
from evote.storage.tables.reading import TableReader
from support.people_layouts import assert_exactly_or_named, random_layout
from support.site_client import Stranger

TABLES = Path(__file__).parents[1] / "tables"
PERSONNEL = Path(__file__).parents[2] / "examples/hospital/personnel.csv"
MOTION = QUESTION_TEMPLATES["referendum"](1_900_000_000)
LONGEST = "n" * 88 + "@example.org"
FILES = {
    "Helios": "password,odile,odile@example.org,Odile Carrel\npassword,yanis,y@example.org,Yanis Benali\ngithub,felix",
    "Belenios": "odile@example.org,odile.carre,2\ny@example.org,,1\nf@example.org,felix,3",
    "Zeus": "17,odile@example.org,Odile,Carrel,Paul,+33639980001,2\n18,y@example.org,Yanis,Benali,Ali,,1",
    "addresses": "Odile Carrel <odile@example.org>\ny@example.org\nf@example.org",
    "no ids": "Nom;Prénom;Courriel\nCarrel;Odile;odile@example.org\nBenali;Yanis;",
    "identifiant": f"Identifiant;Nom;Courriel\n{LONGEST};Odile Carrel;odile@example.org\n'1.000;Yanis Benali;",
    "numéro": "Numéro;Nom;Courriel\n7;Odile Carrel;odile@example.org\n8;Yanis Benali;",
    "licences": "Licence;Nom;Mail\n44012019004;Roy;r@example.org\n44012019005;Li;l@example.org\n17;Weiß;w@example.org",
    "long numbers": (TABLES / "roll-long-numbers.csv").read_text(encoding="utf-8"),
    "abroad": (TABLES / "roll-mobiles-abroad.csv").read_text(encoding="utf-8"),
}


@pytest.fixture
def members(start_site):
    site = start_site(NUMBER_NAME="Numéro | Member number")
    with override("en"):
        yield site


def roll_of(text):
    return read_roll(text.encode(), MOTION, numbering=True).roll.entries


def by_command(text):
    from voting_site.office.account_table import read_table
    from voting_site.office.roll_index import RollIndex

    return read_table(TableReader(text.encode()), RollIndex(roll_of(text)))


def on_desk(text):
    """Return the desk's table as it is after storing, and its errors."""
    import json

    from voting_site.desk.roll.voter_row_checks import check_rows
    from voting_site.desk.roll.voter_spreadsheet_parsing import read_table
    from voting_site.desk.roll.voter_table import VoterTable

    stored = json.dumps(read_table("", TableReader(text.encode()), MOTION).to_json())
    table = VoterTable.from_json(json.loads(stored))
    return table, [error.text for error in check_rows(table, MOTION)[1]]


def desk_accounts(text):
    from voting_site.desk.roll.voter_import import accounts_in

    table, errors = on_desk(text)
    assert errors == []
    return accounts_in(table, b"key")


def load(site, text, *options):
    (file := site.folder / "accounts.csv").write_text(text, encoding="utf-8")
    try:
        return site.manage("load_accounts", file, "--add", *options)
    except CommandError as refusal:
        return str(refusal)


def test_roll_command_and_desk_give_the_same_people(members):
    for kind, text in FILES.items():
        loaded, derived = by_command(text), desk_accounts(text)
        names = {voter: f"{one['first_name']} {one['last_name']}".strip() for voter, one in loaded.items()}
        assert names == {voter.id: voter.name for voter in roll_of(text)}, kind
        for voter, fields in loaded.items():
            assert fields["identifier"] != voter
            assert fields | {"identifier": ""} == derived[voter] | {"identifier": ""}, kind
    phones = [one["phone"] for one in by_command(FILES["abroad"]).values()]
    assert phones == ["+34639980001", "+31639980002", "06 39 98 00 03"]


def test_any_id_signs_in_and_recovers_its_voter_id(members):
    from voting_site.office.account_import import sync_accounts

    text = (
        FILES["long numbers"].rstrip()
        + f"\n{LONGEST};Roy;Ada;ada@example.org\neleven.long;Li;Zoé;zoe@example.org"
    )
    accounts = {voter: one | {"phone": "0639980001"} for voter, one in desk_accounts(text).items()}
    sync_accounts(accounts, partial=True, complete=False)
    assert len(accounts) == 6
    for voter, fields in accounts.items():
        visitor = Stranger(members)
        visitor.post("/recover/", number=voter)
        assert fields["identifier"] in members.mails_to(fields["email"])[-1].body.replace("-", "")
        assert visitor.enters(visitor.code_of(fields | {"number": voter})), voter


def test_ids_that_sign_in_alike_are_named(members):
    text = "Matricule;Nom;Mail\njean-luc;Roy;r@example.org\njeanluc;Li;l@example.org"
    assert on_desk(text)[1][0].startswith("jeanluc signs in like jean-luc on line 2")
    said = load(members, "voter;number;name;email\n1001;07;Roy;r@example.org\n1002;7;Li;l@example.org")
    assert "leading zeros do not count: 1001 and 1002." in said


def test_unclear_phone_is_asked_for_and_never_stored(members):
    from voting_site.accounts.models import Account
    from voting_site.desk.roll.voter_table_warnings import table_warnings

    text = "Matricule;Nom;Portable;Pays\n1001;Roy;639980001;Atlantis\n1002;Li;06 12 34 56 78;Belgique"
    (table, errors), said = on_desk(text), load(members, text)
    assert errors == [
        "The country of 639980001 is unclear (the voter’s: Atlantis). Begin the number with + and its country code."
    ]
    for words in (said, " ".join(table_warnings(table))):
        assert "their country code: Roy (639980001, Atlantis)." in words
        assert "to be sure: Li (06 12 34 56 78, Belgique)." in words
    assert Account.objects.get(user__username="1001").phone == ""


def test_help_desk_reads_a_number_in_the_voters_country(members):
    from voting_site.accounts.models import Account
    from voting_site.office.voter_correction_form import CorrectionForm

    for address, former, country, typed, expected in (
        ("Calle del Olmo 1\nMadrid\nSpain", "", "", "639 980 001", "+34639980001"),
        ("", "", "NL", "06-39980002", "+31639980002"),
        ("", "+31639980002", "", "06-39980009", None),
        ("Rue Haute 1\nBelgique", "", "", "06 12 34 56 78", None),
        ("3 rue des Lilas\nNantes", "+262692123456", "", "06 12 34 56 78", "06 12 34 56 78"),
    ):
        account = Account.objects.get(user__username="1001")
        account.postal_address, account.phone = address, former
        form = CorrectionForm({"phone": typed}, account, country)
        assert ("its country code" in str(form.errors)) == (expected is None)
        assert form.cleaned_data.get("phone") == expected


def test_line_of_totals_is_left_out_only_of_a_table_that_has_the_whole_roll(members):
    from voting_site.office.account_table import read_table
    from voting_site.office.roll_index import RollIndex

    part = "Matricule;Nom;Courriel\n7;Odile Carrel;odile@example.org\n"
    whole = part + "8;Yanis Benali;y@example.org\n"
    roll = RollIndex(roll_of(whole))
    with collect_notices() as noticed:
        assert set(read_table(TableReader(f"{whole}Total : 2;;".encode()), roll)) == {"7", "8"}
    assert any("line 4: Total : 2" in str(sentence) for sentence in noticed.sentences.values())
    with pytest.raises(ParameterError, match="looks like a total"):
        read_table(TableReader(f"{part}Total : 2;;".encode()), roll)


def test_load_accounts_takes_the_options_of_the_roll_and_names_every_line(site):
    text = "Matricule;Nom;Courriel;Voix\n1001;Anna Lemaire;a@example.org;1\n9;Roy;r@example.org;1\nTotal;2;;"
    assert "--skip-line 4" in load(site, text)
    assert "2 lines were read" not in (said := load(site, text, "--electors-only"))
    assert ("left out: 1 (line 3: '9')." in said, "line 4: Total 2" in said) == (True, True)
    said = load(site, text, "--skip-line", "3-4", "--column", "weight=D", "--column", "voter_id=A")
    assert ("1 line was read as a person." in said, "line 3: 9 Roy" in said) == (True, True)
    assert "--column email=" in load(site, "Matricule;Nom\n1001;Anna Lemaire")
    assert "NUMBER_NAME" in load(site, "Matricule;Nom;Courriel\nmember;Roy;r@example.org")
    assert "Ada Roy would be voter 1001, who is" in load(site, "Nom;Courriel\nAda Roy;r@example.org")


def test_hospital_export_gives_both_numbers_by_command_and_on_the_desk(site):
    from voting_site.desk.roll import voter_import
    from voting_site.desk.roll import voter_spreadsheet_parsing as desk
    from voting_site.desk.roll.voter_row_checks import check_rows
    from voting_site.office.account_table import read_table
    from voting_site.office.roll_index import RollIndex

    def numbers(accounts):
        return {voter: (one["rpps"], one["professional_number"]) for voter, one in accounts.items()}

    export, election = PERSONNEL.read_bytes(), cspm_2024(1_900_000_000)
    table = desk.read_table(
        "", TableReader(export), election, EligibilityRules.of_cspm_2024().to_csv().decode("utf-8-sig")
    )
    prepared, errors = check_rows(table, election)
    assert (errors, bool(prepared.excluded)) == ([], True)
    roll = RollIndex(prepared.roll.entries)
    loaded = numbers(read_table(TableReader(export), roll))
    assert loaded == numbers(voter_import.accounts_in(voter_import.without_excluded(table, prepared), b"key"))
    assert all(voter == rpps for voter, (rpps, _) in loaded.items())
    ordinals = [ordinal for _, ordinal in loaded.values()]
    assert (ordinals.count("20001"), ordinals.count(""), "121401" in ordinals) == (2, 2, True)
    assert numbers(read_table(TableReader(export, {"rpps": "N° RPPS"}), roll)) == loaded
    other_people = RollIndex(replace(voter, name="Ada Roy") for voter in prepared.roll.entries)
    for wrong, index in ((export.replace(b"99900001613", b"99900001614"), roll), (export, other_people)):
        with pytest.raises(ParameterError, match=r"not on any roll.*not the file that gave the roll"):
            read_table(TableReader(wrong), index)


def test_rpps_column_is_read_beside_staff_numbers(site):
    from voting_site.accounts.models import Account

    load(site, "Matricule;N° RPPS;N° ordinal;Nom;Courriel\n1001;99900001613;13/20870;Roy;r@example.org")
    assert Account.objects.get(rpps="99900001613", professional_number="20870").user.username == "1001"


def test_name_that_an_earlier_release_split_is_no_change(site):
    from django.contrib.auth.models import User

    load(site, text := "Matricule;Nom;Courriel\n1001;Anna Lemaire;a@example.org")
    User.objects.filter(username="1001").update(first_name="Anna", last_name="Lemaire")
    assert "changed" not in load(site, text)


@pytest.mark.parametrize(
    "seeds", [range(30), pytest.param(range(30, 1000), marks=pytest.mark.exhaustive)], ids=["few", "many"]
)
def test_accounts_have_exactly_the_people_or_name_the_lines(members, seeds):
    from evote._core.record.roll import RegisteredVoter
    from voting_site.office.account_table import read_table
    from voting_site.office.roll_index import RollIndex

    for seed in seeds:
        layout = random_layout(random.Random(seed), always=["email"])
        roll = RollIndex(
            RegisteredVoter(person.number if "number" in layout.columns else str(number), person.name, ())
            for number, person in enumerate(layout.people, 1001)
        )

        def names(reader, roll=roll):
            return [f"{one['first_name']} {one['last_name']}" for one in read_table(reader, roll).values()]

        assert_exactly_or_named(layout, names, number="voter")


@pytest.mark.parametrize("order", [(0, 1, 2), (1, 0, 2), (2, 1, 0)])
def test_accounts_follow_the_numbers_that_a_second_import_has_kept(members, tmp_path, order):
    from evote import Contest, Office, toy_draft
    from evote.office.setup.voter_numbers import given_numbers
    from voting_site.office.account_table import read_table
    from voting_site.office.roll_index import RollIndex

    people = ["Jean Martin;Nord;+33639980001", "Jean Martin;Sud;+33639980002", "Ada Roy;Sud;+33639980003"]
    council = Contest.of_lists("Conseil", {"Bleu": ["Bo Duc"], "Vert": ["Cy Lys"]}, seats=1)
    contests = [council.replace(id=college.lower(), college=college) for college in ("Nord", "Sud")]
    office = Office.create(tmp_path / "numbered", toy_draft(*contests))
    for lines in (people, [people[place] for place in order]):
        reader = TableReader("\n".join(["Nom;Collège;Portable", *lines]).encode(), keep_lines=range(2, 5))
        office.import_roll(read_roll(reader, office.draft, numbering=True))
    roll = RollIndex(office.voters(), given_numbers(office.folder, office.voters()))
    phones = {voter: fields["phone"][-1] for voter, fields in read_table(reader, roll).items()}
    assert phones == {"1001": "1", "1002": "2", "1003": "3"}


def table(*people):
    lines = (f"{voter};{name};{name.lower()}@example.org" for voter, name in people)
    return "\n".join(["voter;name;email", *lines])


def load_whole(site, text, *options):
    (file := site.folder / "accounts.csv").write_text(text, encoding="utf-8")
    site.manage("load_accounts", file, *options)


def test_blocks_and_corrections_follow_people_to_other_ids(members):
    from django.contrib.auth.models import User

    from voting_site.accounts.models import Account
    from voting_site.office.corrections import correct

    def accounts():
        found = Account.objects.filter(user__last_name__in=("Roy", "Li", "Fay")).exclude(identifier=None)
        return {
            one.user.last_name: (one.user.username, one.user.email, one.user.is_active, one.identifier)
            for one in found
        }

    def load_all(text, *options):
        load_whole(members, text, "--all", *options)

    load_all(table((1001, "Roy"), (1002, "Li")))
    User.objects.filter(last_name="Roy").update(is_active=False)
    correct(Account.objects.get(user__last_name="Li"), {"email": "right@example.org"})
    before = accounts()
    load_all(table((1002, "Roy"), (1001, "Li")))
    assert accounts() == {"Roy": ("1002", *before["Roy"][1:]), "Li": ("1001", *before["Li"][1:])}
    with pytest.raises(CommandError, match=r"Fay.* may be the earlier elector 1002 \(Roy"):
        load_all(table((1002, "Fay"), (1001, "Li")))
    load_all(table((1002, "Fay"), (1001, "Li")), "--who", "1002=new")
    assert accounts()["Fay"][:3] == ("1002", "fay@example.org", True)
    load_all(table((1002, "Roy"), (1001, "Li")))
    assert accounts()["Roy"][:3] == ("1002", "roy@example.org", False)


def test_refused_table_moves_no_account(members):
    from django.contrib.auth.models import User

    load_whole(members, table((1001, "Roy"), (1002, "Li"), (1003, "Fay")), "--all")
    before = sorted(User.objects.values_list("username", "last_name", "password"))
    with pytest.raises(CommandError, match=r"lacks 2 of 3 .* Nothing was loaded"):
        load_whole(members, table((1002, "Roy")))
    assert sorted(User.objects.values_list("username", "last_name", "password")) == before


def test_block_of_a_leaver_does_not_pass_unasked_to_a_newcomer(members):
    from django.contrib.auth.models import User

    from voting_site.accounts.models import Account

    load_whole(members, table((1001, "Roy"), (1002, "Li")), "--all")
    User.objects.filter(last_name="Li").update(is_active=False)
    Account.objects.update(identifier=None)
    with pytest.raises(CommandError, match="may be the earlier elector 1002"):
        load_whole(members, table((1002, "Fay")), "--add")


def test_one_corrected_name_raises_no_question(members):
    from django.contrib.auth.models import User

    load_whole(members, table((1001, "Roy")), "--add")
    User.objects.filter(last_name="Roy").update(is_active=False)
    load_whole(members, "voter;name;email\n1001;Rey;roy@example.org", "--add")
    assert not User.objects.get(last_name="Rey").is_active


def test_every_correction_outlasts_an_absence_from_the_table(members):
    from voting_site.accounts.models import Account
    from voting_site.office.corrections import correct, details_of

    others = "voter;name;email;phone\n1001;Roy;roy@example.org;+33639980001"
    everybody = f"{others}\n1002;Li;li@example.org;+33639980002"
    load_whole(members, everybody, "--all")
    right = {
        "email": "right@example.org",
        "phone": "+33639980009",
        "postal_address": "1 rue Haute",
        "professional_number": "77",
    }
    correct(Account.objects.get(user__last_name="Li"), right)
    for text in (others, everybody, everybody):
        load_whole(members, text, "--all")
    assert details_of(Account.objects.get(user__last_name="Li")) == right
