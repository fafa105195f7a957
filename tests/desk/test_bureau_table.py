# SPDX-License-Identifier: GPL-3.0-or-later
"""The committee's table fills the trustees' form, and is read as the commands read it."""
# ruff: noqa: F811

from __future__ import annotations

from desk.test_hosted_election import site  # noqa: F401 - a fixture
from evote._core.manifest.civil_service_policy import civil_service_policy
from evote.office.readers.bureau_table import read_bureau
from support.desk_client import Desk, Laptop
from support.hospital_desk import FILES, OPTIONS
from support.hosted_desk import Site

TABLE = (FILES / "bureau.csv").read_text("utf-8-sig")


def read(desk: Desk, table: str, encoding: str = "utf-8") -> Desk:
    return desk.begin("hospital").step("bureau/").fill(OPTIONS).read(table.encode(encoding))


def test_example_gives_the_commands_policy_and_the_addresses_once_it_is_saved(site: Site) -> None:
    desk, policy = read(site.desk, TABLE), civil_service_policy(read_bureau(FILES / "bureau.csv"))
    assert desk.office.draft.policy != policy
    assert desk.save({"key_holder": "trustees"}).office.draft.policy == policy
    review = desk.step("review/").text
    assert "leila.amrani@bureau.example" in review
    assert "the chair or the secretary, and 2 of the 4 other trustees" in review
    assert "Délégués de liste" not in review


def test_each_bad_line_is_named_and_the_form_stays(at: Laptop) -> None:
    wrong = TABLE.replace("Secrétaire", "Trésorier").replace("AMRANI;Leïla", "KESSLER;Maud")
    at.begin("hospital").step("bureau/").fill({"name-0": "Ada Roy"}).read(wrong.encode())
    first, second = (fault.text for fault in at.page.select("[role=alert] p"))
    assert first.startswith("Line 3: 'Trésorier' is no role on the committee; write chair")
    assert second.startswith("Line 6: Maud KESSLER is already on line 4")
    assert at.field("name-0")["value"] == "Ada Roy"
    assert "First choose a file" in at.press("Read the file").alert
    assert at.read(b"Nom;Fonction\n").alert
    assert at.read(b"\x00\xff\x00PK").alert


def test_doubt_reaches_the_review_until_the_committee_is_changed(at: Laptop) -> None:
    doubt = "Ada ROY gets the key share of Hortense VALETTE"
    assert doubt in read(at, TABLE.replace("OLLIVIER", "ROY;Ada;Suppléante;\nOLLIVIER", 1)).text
    assert doubt in at.press("Add a person").save().step("review/").text
    assert doubt in at.choose(ballot_audit="on").step("review/").text
    assert doubt not in at.choose(**{"name-1": ""}).step("review/").text


def test_unclear_encoding_is_asked(at: Laptop) -> None:
    table = "Nom;Fonction\nŁukasz Wałęsa;Président\nAntonín Dvořák;Secrétaire\nJiří Černý;Délégué\n"
    assert "Which spelling is right?" in read(at, table, "cp1250").text
    assert not at.field("name-0").get("value")
    assert "Choose the spelling" in at.press("Use this spelling").alert
    assert at.fill(encoding="cp1250").press("Use this spelling").field("name-0")["value"] == "Łukasz Wałęsa"


def test_unknown_column_is_asked(at: Laptop) -> None:
    assert "No column was recognised as “Role”" in read(at, TABLE.replace("Fonction", "Quoi")).alert
    at.fill({"column-2": "role"}).press("Use these columns")
    assert at.field("name-5")["value"] == "Romain PRÉVOST"


def test_roll_chosen_by_mistake_is_refused_in_one_sentence(at: Laptop) -> None:
    roll = (FILES / "personnel.csv").read_text("utf-8-sig")
    (fault,) = read(at, roll).page.select("[role=alert] p")
    assert "it may be the wrong file" in fault.text
    staff = "Nom;Fonction\nRoy;Secrétaire médicale\n" + "".join(f"Duc {n};Poste {n}\n" for n in range(99))
    (fault,) = at.read(staff.encode()).page.select("[role=alert] p")
    assert "more than 60 people" in fault.text
