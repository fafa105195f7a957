# SPDX-License-Identifier: GPL-3.0-or-later
"""Acts and tally documents: signature coverage and field validation."""

from __future__ import annotations

import pytest

from evote._core.crypto.fiat_shamir_transcript import framed_digest
from evote._core.record.keys import ProvenShare
from evote._core.record.signatures import ActSignature, TrusteeSignature
from evote._core.record.signed_acts import (
    HOUR,
    MAX_CELLS,
    BallotsHead,
    Closing,
    ContestMinutes,
    ContestTurnout,
    End,
    FileDigest,
    MinutesAct,
    Opening,
    Seal,
    TurnoutCell,
    UnitMarks,
)
from evote._core.record.tally import DecryptionShare, Result, Sum
from evote.errors import EncodingError
from support.forgery import refused

FIELDS = {"election": b"e" * 32, "time": 7, "early": False, "signatures": (), "register_signature": b""}
OPENING = Opening.make(**FIELDS, ballots=0, marks=0)
MARKS = UnitMarks.make(unit="u", voters=1, weight=2, root=b"a" * 32)
TURNOUT = ContestTurnout.make(contest="c", cells=(TurnoutCell.make(start=0, end=HOUR, voters=1),))
BALLOTS = BallotsHead.make(size=1, root=b"b" * 32)
CLOSING = Closing.make(**FIELDS, ballots=BALLOTS, marks=(MARKS,), turnout=(TURNOUT,))
SHARE = DecryptionShare.make(
    election=b"e" * 32,
    closing_size=3,
    closing_root=b"r" * 32,
    unit="u",
    trustee="t",
    machine="own",
    proven=ProvenShare.make(share=b"1", value_commitment=b"2", key_commitment=b"3", response=b"4"),
    signature=b"",
)
SUM = Sum.make(
    election=b"e" * 32, closing_size=3, closing_root=b"r" * 32, contest="c", unit="u", units=("u",), ballots=1,
    weight=1, ciphertext=b"1",
)  # fmt: skip
SEAL = Seal.make(
    manifest=b"m" * 32, keys=b"k" * 32, drill=b"d" * 32, log_key="l", reference_key="r", register_key="g",
    supersedes=(), reason="", signatures=(),
)  # fmt: skip
MINUTES = MinutesAct.make(
    election=b"e" * 32, time=7, minutes=(ContestMinutes.make(contest="c", digest=b"d" * 32),),
    remarks="Two lines.\nNothing else.", signatures=(),
)  # fmt: skip
SIGNATURE = ActSignature.make(act=b"a" * 32, trustee="t", signature=b"s" * 64)
RESULT = Result.make(election=b"e" * 32, contest="c", unit="u", value=b"1", nonce=b"2", counts=(0, 1))


@pytest.mark.parametrize(
    "document",
    [SEAL, OPENING, CLOSING, MINUTES, SIGNATURE, SHARE, SUM, RESULT],
    ids=lambda one: type(one).__name__,
)
def test_bureau_acts_and_tally_documents_round_trip(document) -> None:
    assert type(document).from_bytes(document.to_bytes()) == document


@pytest.mark.parametrize("act", [OPENING, CLOSING], ids=["open", "close"])
def test_voter_register_signature_covers_all_bureau_act_fields_except_signatures(act) -> None:
    signed = act.register_bytes()
    assert signed == framed_digest("evote/v1/register-act", [act.to_bytes()])
    by_trustee = TrusteeSignature.make(trustee="t", signature=b"s" * 64)
    assert act.replace(register_signature=b"s" * 64, signatures=(by_trustee,)).register_bytes() == signed
    for change in ({"election": b"f" * 32}, {"time": 8}, {"early": True}):
        assert act.replace(**change).register_bytes() != signed
    if act is CLOSING:
        for change in (
            {"marks": ()},
            {"marks": (MARKS.replace(weight=3),)},
            {"marks": (MARKS.replace(root=b"c" * 32),)},
            {"turnout": ()},
            {"turnout": (TURNOUT.replace(cells=(TURNOUT.cells[0].replace(voters=2),)),)},
        ):
            assert act.replace(**change).register_bytes() != signed


@pytest.mark.parametrize("act", [SEAL, OPENING, CLOSING, MINUTES], ids=lambda one: type(one).__name__)
def test_bureau_act_digest_signed_by_trustees_excludes_only_their_signatures(act) -> None:
    signed = act.signed_bytes()
    assert signed == framed_digest("evote/v1/act", [act.to_bytes()])
    by_trustee = TrusteeSignature.make(trustee="t", signature=b"s" * 64)
    assert act.replace(signatures=(by_trustee,)).signed_bytes() == signed
    if isinstance(act, Opening | Closing):  # the register signs first
        assert act.replace(register_signature=b"s" * 64).signed_bytes() != signed


def test_bureau_act_signatures_are_sorted_and_unique_per_trustee() -> None:
    a, b, other = (
        TrusteeSignature.make(trustee=name, signature=byte * 64)
        for name, byte in (("a", b"1"), ("b", b"2"), ("b", b"3"))
    )
    assert MINUTES.with_signatures(b, a).signatures == (a, b)
    assert MINUTES.with_signatures(b).with_signatures(other, a).signatures == (a, b)  # the first one stays


def test_decryption_share_signature_covers_all_other_fields() -> None:
    signed = SHARE.signed_bytes()
    assert signed == framed_digest("evote/v1/share", [SHARE.to_bytes()])
    assert SHARE.replace(signature=b"s" * 64).signed_bytes() == signed
    for change in (
        {"election": b"f" * 32},
        {"closing_size": 4},
        {"closing_root": b"s" * 32},
        {"unit": "w"},
        {"trustee": "v"},
        {"proven": SHARE.proven.replace(share=b"9")},
        {"proven": SHARE.proven.replace(response=b"9")},
    ):
        assert SHARE.replace(**change).signed_bytes() != signed


def test_signed_digests_differ_between_bureau_act_types() -> None:
    acts = (SEAL, OPENING, CLOSING, MINUTES)
    assert (
        len({act.signed_bytes() for act in (*acts, SHARE)} | {act.register_bytes() for act in acts[1:3]}) == 7
    )


@pytest.mark.parametrize(
    ("document", "change"),
    [
        (OPENING, {"ballots": 1}),
        (OPENING, {"marks": 1}),
        (OPENING, {"time": -1}),
        (OPENING, {"register_signature": b"s" * 65}),
        (CLOSING, {"election": b"e" * 31}),
        (TURNOUT, {"cells": ()}),
        (TURNOUT, {"cells": TURNOUT.cells * (MAX_CELLS + 1)}),
        (TURNOUT.cells[0], {"start": 1}),
        (TURNOUT.cells[0], {"end": HOUR + 1}),
        (TURNOUT.cells[0], {"voters": -1}),
        (SEAL, {"signatures": (TrusteeSignature.make(trustee="t", signature=b"s" * 64),) * 201}),
        (MINUTES, {"minutes": ()}),
        (MINUTES, {"remarks": "a\tb"}),
        (MINUTES, {"remarks": "a\r\nb"}),
        (MINUTES, {"remarks": "x" * 100_001}),
        (SIGNATURE, {"signature": b"s" * 63}),
        (SIGNATURE, {"act": b"a" * 31}),
        (SHARE, {"signature": b"s" * 65}),
        (SHARE, {"closing_size": -1}),
        (SHARE, {"trustee": "../keys"}),
        (SUM, {"units": ()}),
        (SUM, {"unit": "../u"}),
        (SUM, {"ballots": -1}),
        (RESULT, {"counts": (1,)}),
        (RESULT, {"counts": (1, -1)}),
        (RESULT, {"counts": tuple(range(257))}),
    ],
    ids=lambda one: "" if not isinstance(one, dict) else next(iter(one)),
)
def test_bureau_acts_and_tally_documents_reject_invalid_field_values(
    document, change: dict[str, object]
) -> None:
    with refused(EncodingError, "ENC-5"):
        document.replace(**change)


@pytest.mark.parametrize("path", ["", "/etc/passwd", ".hidden", "a b", "a\n", "é", "x" * 201])
def test_final_file_list_rejects_unsafe_paths(path: str) -> None:
    names = ("professions/une_liste-2.pdf", "shares/one-all/moreau.json")
    end = End.make(
        election=b"e" * 32, files=tuple(FileDigest.make(path=name, digest=b"d" * 32) for name in names)
    )
    assert End.from_bytes(end.to_bytes()) == end
    with refused(EncodingError, "ENC-5"):
        FileDigest.make(path=path, digest=b"d" * 32)
