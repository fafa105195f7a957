# SPDX-License-Identifier: GPL-3.0-or-later
"""Parsing and validation of account table cells and sign-in form fields."""

from __future__ import annotations

import pytest
from django.test import override_settings
from django.utils.translation import override

from evote.notices import collect_notices
from evote.tables import BadLine
from voting_site.accounts.contact_validation import phone_number
from voting_site.accounts.identifier_normalisation import plain_number

pytestmark = pytest.mark.usefixtures("django_alone")
LINE = {
    **dict.fromkeys(("first_name", "rpps", "phone", "openid"), ""),
    "identifier": "anna-7k2m",
    "name": "Anna Marie Lemaire",
    "number": "75/12345",
    "email": "anna@example.org",
}


def read(**changed: str) -> dict[str, str]:
    from voting_site.office.account_table import parse_account_row

    return parse_account_row(LINE | changed)


def test_account_table_cells_are_normalised() -> None:
    for changed, expected in (
        ({}, {"first_name": "Anna Marie", "last_name": "Lemaire", "identifier": "ANNA7K2M", "rpps": ""}),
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


def test_staff_number_allows_ten_characters_after_leading_zeros() -> None:
    assert [plain_number(one) for one in ("00 ab-12", "01234567890", "0")] == ["AB12", "1234567890", "0"]
    for typed in ("", "12345678901", "é1"):
        with pytest.raises(ValueError, match=f"^{typed}$"):
            plain_number(typed)


def test_sign_in_code_form_rejects_tracking_code_with_specific_message() -> None:
    from voting_site.sign_in.forms import CodeForm

    assert "This is a tracking code" in CodeForm({"code": "ab12-3456-7890"}).errors["code"][0]
    assert "has 8 digits" in CodeForm({"code": "1234-5678-9012"}).errors["code"][0]
