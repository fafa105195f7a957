# SPDX-License-Identifier: GPL-3.0-or-later
"""Parsing and validation of account table cells and sign-in form fields."""

from __future__ import annotations

import pytest
from django.test import override_settings
from django.utils.translation import override

from evote.notices import collect_notices
from evote.storage.tables.row_errors import BadLine
from voting_site.accounts.contact_validation import phone_number
from voting_site.accounts.identifier_normalisation import plain_number
from voting_site.accounts.national_phones import read_phone

pytestmark = pytest.mark.usefixtures("django_alone")
LINE = {
    **dict.fromkeys(("first_name", "rpps", "phone", "openid"), ""),
    "identifier": "anna-7k2m",
    "voter": "1001",
    "name": "Anna Marie Lemaire",
    "number": "75/12345",
    "email": "anna@example.org",
}


def read(**changed: str) -> dict[str, str]:
    from voting_site.office.account_table import parse_account_row

    return parse_account_row(LINE | changed)


def test_account_table_cells_are_normalised() -> None:
    for changed, expected in (
        ({}, {"first_name": "", "last_name": "Anna Marie Lemaire", "identifier": "ANNA7K2M", "rpps": ""}),
        ({"first_name": "Anna", "name": "Le Maire"}, {"first_name": "Anna", "last_name": "Le Maire"}),
        ({"name": "n" * 150, "identifier": "A" * 20}, {"last_name": "n" * 150, "identifier": "A" * 20}),
        ({"number": "10000000001", "rpps": "12345"}, {"rpps": "10000000001", "professional_number": "12345"}),
        ({"email": "Anna <anna@example.org>"}, {"email": "anna@example.org"}),
        ({"email": "mailto:anna@example.org"}, {"email": "anna@example.org"}),
        ({"email": "a" * 242 + "@example.org"}, {"email": "a" * 242 + "@example.org"}),
        ({"phone": "01234567"}, {"phone": "01234567"}),
        ({"phone": "+33 (0)6 00 00 00 01"}, {"phone": "+33 (0)6 00 00 00 01"}),
        ({"phone": "0033 6 00 00 00 00 01"}, {"phone": "003360000000001"}),  # too long to keep its spaces
    ):
        found = read(**changed)
        assert {name: found[name] for name in expected} == expected


def test_out_of_range_account_cells_are_rejected() -> None:
    for changed, reason in (
        ({"first_name": "A", "name": "n" * 150}, "more than 150"),
        ({"identifier": "A" * 21}, "longer than 20"),
        ({"identifier": ""}, "identifier is empty"),
        ({"number": ""}, "needs a professional number"),
        ({"rpps": "23456"}, "one of each"),
        ({"email": "a" * 243 + "@example.org"}, "not a valid"),
        ({"phone": "0123456"}, "not a valid"),
        ({"phone": "+" + "1" * 18}, "not a valid"),
    ):
        with pytest.raises(BadLine, match=reason):
            read(**changed)


def test_phone_number_possibly_missing_plus_sign_gives_warning() -> None:
    for cell, noted in {"3360000001": True, "0600000001": False, "+3360000001": False}.items():
        with collect_notices() as noticed:
            assert phone_number(cell) == cell
        assert bool(noticed.sentences) == noted


def test_phone_cell_is_repaired_with_a_notice() -> None:
    for cell, number in {
        "06\u201139\u201198\u201100\u201101": "+33639980001",
        "06 39 98 00 02 (perso)": "+33639980002",
        "06 39 98 00 03 / 01 99 00 00 03": "+33639980003",
        "639980004": "+33639980004",
        "Fixe : 01.99.00.00.03, mobile : +33 (0)6 39 98 00 05": "+33639980005",
        "01 99 00 00 03 06 39 98 00 06": "+33639980006",
        "\u202a06\u202f39–98–00–07\u202c": "+33639980007",
        "692123456.0": "+262692123456",
        "01 99 00 00 03 (bureau)": "0199000003",
    }.items():
        with collect_notices() as noticed:
            assert (phone_number(cell), len(noticed.sentences)) == (number, 1)


def test_doubtful_phone_cell_is_refused() -> None:
    for cell, region, reason in (
        ("06 39 98 00 01 ou 06 39 98 00 02", "FR", "several phone numbers"),
        ("06 39 98 00 0O", "FR", "not a valid"),
        ("06 39 98 00 01 ou 02", "FR", "not a valid"),
        ("639980004", "BE", "lost its 0"),
    ):
        with override("en"), override_settings(PHONE_REGION=region), pytest.raises(BadLine) as raised:
            read(phone=cell)
        assert reason in str(raised.value.phrase)


def test_national_number_is_read_in_the_country_of_its_line() -> None:
    for cell, countries, number, origin in (
        (
            "639 980 001",
            "Spain Espagne España Spanien Spagna Spanje Espanha es ESP 724",
            "+34639980001",
            "ABROAD",
        ),
        ("06-39980002", "Netherlands PAYS-BAS Nederland Hollande", "+31639980002", "ABROAD"),
        ("0470 12 34 56 (perso) / 02 223 45 67", "Belgique", "+32470123456", "ABROAD"),
        ("078 123 45 67", "Suisse", "+41781234567", "ABROAD"),
        ("75 12 34", "Nouvelle-Calédonie", "+687751234", "ABROAD"),
        ("06 12 34 56 78", "Belgique Suisse Luxembourg Allemagne Frnace", "06 12 34 56 78", "LOCAL"),
        ("0612345678", "Belgique Espagne", "0612345678", "LOCAL"),
        ("06 12 34 56 78", "Monaco Pays-Bas", "", "UNCLEAR"),  # a mobile there too, but written as in France
        ("0612345678", "Suisse Atlantis", "", "UNCLEAR"),  # a landline in Basel
        ("639980001", "Belgique Atlantis", "", "UNCLEAR"),
        ("+33 6 12 34 56 78", "Suisse Atlantis", "+33 6 12 34 56 78", "PLAIN"),
        ("692123456", "Réunion France F 99100", "+262692123456", "PLAIN"),
        ("06 12 34 56 78", "Guadeloupe Mayotte", "06 12 34 56 78", "PLAIN"),
    ):
        for country in countries.split():
            found = read_phone(cell, country)
            assert (found.number, found.origin.name) == (number, origin), (cell, country)
    with override_settings(PHONE_REGION="BE"):
        assert read_phone("06 12 34 56 78", "France").number == "+33612345678"
        assert read_phone("0692 12 34 56", "France").number == "+262692123456"


def test_country_may_end_the_address() -> None:
    assert read(phone="639980001", postal_street="Calle del Olmo 1, Madrid, Spain")["phone"] == "+34639980001"
    assert (
        read(phone="639980001", postal_street="3 rue d’Espagne", postal_extra="ES")["phone"] == "+33639980001"
    )


def test_any_id_is_a_number_to_sign_in_with() -> None:
    for typed, stored in {
        "00 ab-12": "AB12",
        "01234567890": "1234567890",
        "00": "0",
        "2024 / 017": "2024/017",
        "Zoe\u0301.Roy": "ZOÉ.ROY",
        "0jean-luc@example.org": "0JEAN-LUC@EXAMPLE.ORG",
        "ß" * 100: "S" * 100,
    }.items():
        assert plain_number(typed) == stored
    for typed in ("", "a\0"):
        with pytest.raises(ValueError, match=f"^{typed}$"):
            plain_number(typed)


def test_sign_in_code_form_rejects_tracking_code_with_specific_message() -> None:
    from voting_site.sign_in.forms import CodeForm

    assert "This is a tracking code" in CodeForm({"code": "ab12-3456-7890"}).errors["code"][0]
    assert "has 8 digits" in CodeForm({"code": "1234-5678-9012"}).errors["code"][0]
