# SPDX-License-Identifier: GPL-3.0-or-later
"""KEY-13: strength rules for new activation codes."""

from __future__ import annotations

import pytest

from evote._core.crypto.password_encryption import TOY_COST, encrypt_with_password
from evote.errors import ParameterError, StateError
from evote.keys.activation_codes import MIN_NEW_CODE_LENGTH, decrypt_with_code, random_code, verify_new_code

HOLDER = ("lefevre", "Anne Lefèvre", "president")
GOOD = "dauphin bleu cuivre"


@pytest.mark.parametrize(
    "code",
    [
        GOOD,
        "DAUPHIN bleu cuivre",
        "  dauphin bleu cuivre  ",
        "l'été vient tôt",
        "only-lefevre-knows-blue",
        "Correct4Horse4Battery4Staple",
        "ChevalAgrafeBatterieNuage",
        "ÉtangGravierÉcluse",
        "xK9$mPq2vL7nR4tZ",
    ],
)
def test_strong_activation_code_is_accepted(code: str) -> None:
    verify_new_code(code, HOLDER)


@pytest.mark.parametrize(
    "code",
    [
        GOOD[: MIN_NEW_CODE_LENGTH - 1],
        " " * MIN_NEW_CODE_LENGTH + "dauphin",
        "Anne Lefèvre dauphin",
        "anne LEFEVRE 1975",
        "présidente bleu",
        "mot de passe 2026",
        "motdepasse-election",
        "dauphindauphindauphin",
        "tranquillement",
        "Printemps2026!",
        "marseille1993",
        "iloveyou2025",
        "happybirthday2026",
        "HappyBirthday2026!",
        "psychanalyse2026",
        "aujourd'hui2026!",
        "hydroxychloroquine",
        "psychophysiology",
        "PsYcHoPhYsIoLoGy",
        "PassWordDauphinCuivre",
        "particulièrement",
        "Printemps-2026-!!",
        "M@rs3ill3 1993 !!",
        "iloveyou2025!!!!",
        "tranquillement tranquillement",
        "internationalization",
        "dauphin 1975 cuivre",
        "12/05/1975 dauphin",
        "Paul Garnier dauphin bleu",
        "ddddddddddddaaaaaaaaaaaa",
        "abcdefghijklmnop",
        "ponmlkjihgfedcba",
        "azertyuiop123456",
        "200119751975",
        "06 12 34 56 78 90",
        "",
    ],
)  # fmt: skip
def test_weak_activation_code_is_rejected(code: str) -> None:
    with pytest.raises(ParameterError) as refused:
        verify_new_code(code, HOLDER, around=("garnier", "Paul Garnier"))
    assert refused.value.check == "KEY-13"


def test_rehearsal_accepts_weaker_activation_codes_but_not_trustee_name() -> None:
    for code in ("only-lefevre-knows", "marseille1993", "  dauphin bleu  ", "dauphin 1975 cuivre"):
        verify_new_code(code, HOLDER, rehearsed=True)
    with pytest.raises(ParameterError):
        verify_new_code("anne LEFEVRE 1975", HOLDER, rehearsed=True)


@pytest.mark.parametrize("code", ["azertyuiop123456", "Anne Lefèvre dauphin", "dauphin"])
def test_activation_code_rejection_does_not_echo_secret(code: str) -> None:
    with pytest.raises(ParameterError) as refused:
        verify_new_code(code, HOLDER)
    assert code not in str(refused.value)
    assert code not in repr(refused.value.phrase.values)


def test_activation_code_containing_name_of_any_bureau_member_is_rejected() -> None:
    code, other = "lefevre anne dauphin bleu", ("roux", "Samir Roux", "delegate")
    verify_new_code(code, other)
    for holder, around in ((HOLDER, ()), (other, HOLDER)):  # but not in one bureau
        with pytest.raises(ParameterError):
            verify_new_code(code, holder, around=around)


def test_random_activation_codes_are_valid_and_distinct() -> None:
    codes = [random_code() for _ in range(200)]
    assert len(set(codes)) == len(codes)
    for code in codes:
        verify_new_code(code, HOLDER)
        assert len(code) == 19
        assert not set(code) & set("aqwzmilo0123456789")


@pytest.mark.parametrize(
    ("stored", "typed", "opens"),
    [
        ("bcdf ghjk nprs tuvx", "bcdfghjknprstuvx", True),
        ("bcdf ghjk nprs tuvx", " BCDF-GHJK\u00a0nprs  tu vx", True),
        ("bcdf ghjk nprs tuvx", "bcdf ghjk nprs tuvy", False),
        ("Chat Gris sur Toits", "Chat Gris sur Toits", True),
        ("Chat Gris sur Toits", "chat gris sur toits", False),
        ("BCDF-GHJK-NPRS-TUVX", "BCDF-GHJK-NPRS-TUVX", True),
        ("dauphin bleu cuivre", "dauphinbleucuivre", False),
    ],
)
def test_random_code_is_read_as_in_the_browser_and_a_chosen_one_as_typed(stored, typed, opens) -> None:
    box = encrypt_with_password(b"share", stored, b"header", cost=TOY_COST)
    if opens:
        assert decrypt_with_code(box, typed, b"header") == b"share"
    else:
        with pytest.raises(StateError, match="The code is wrong"):
            decrypt_with_code(box, typed, b"header")
