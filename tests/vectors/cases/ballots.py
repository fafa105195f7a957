# SPDX-License-Identifier: GPL-3.0-or-later
"""Vectors of what the voter's device does: encrypt and prove a choice, check what comes back."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import count
from typing import Any

from evote._core.crypto.big_integer_arithmetic import encode_number, mpz, power
from evote._core.crypto.fixed_base_exponentiation import plain_power
from evote._core.crypto.paillier_public_key import PublicKey
from evote._core.params import parameter_set
from evote._core.proofs.ballot_statement import Clauses
from evote._core.proofs.ballot_validity import (
    SelectionStatement,
    SelectionWitness,
    encrypt_option,
    prove_selection,
)
from evote._core.record.ballot import Slot
from evote._core.record.ballot_reference import Reference, short_code, sign_reference
from support.toy_keys import restated
from vectors.cases.elections import CLOSES, LARGE, OPENS, STAGES, TOY, Stage, Vote
from vectors.cases.file import VectorFile
from vectors.cases.seeded_random import PRIMES, SOURCE
from vectors.library_outputs import bytes_of, plain, text_of

PUBLISH_BY = OPENS + 14_400 + 600
ONE_MODULO_3 = "c6044e05b02167f5a9f06ce72a783f0c4c21ec15ed81853595891a6fa093436b"
"""A prime after which a modulus has numbers of order 3, as no honest dealer takes one."""


def files() -> Iterator[VectorFile]:
    """Yield the files."""
    yield encrypted_ballots()
    yield selections()
    yield ballots()
    yield references()
    yield codes()
    yield qr_codes()
    yield receipts()


def _slot(slot: Slot) -> dict[str, Any]:
    return {name: getattr(slot, name) for name in ("contest", "section", "unit", "weight")}


def encrypted_ballots() -> VectorFile:
    """The prover, with all that it draws."""
    file = VectorFile(
        "encrypted-ballots",
        "A voter's place, a choice, and everything that is drawn, in this order: α; for every attempt the e_i of all "
        "options but the chosen one j, ascending, then z_0, …, z_L (β in the place of z_j), each drawn again while it "
        "is too small. Each draw has the width of its number. The ballot that comes of it.",
        ("KEY-1", "BAL-3", "SEL-2", "MAN-1"),
    )

    def accept(name: str, stage: Stage, vote: Vote) -> None:
        draws = [text_of(one) for one in vote.draws]
        slot = _slot(vote.slot)
        file.accept(
            f"{stage.parameters}, {name}",
            election=stage.parameters,
            slot=slot,
            choice=vote.choice,
            draws=draws,
        )

    for name, vote in zip(("first list", "blank", "last list", "weight 3"), TOY.votes, strict=False):
        accept(name, TOY, vote)
    file.reject("MAN-1", "a choice that there is not", ["choice"], "purple")
    file.reject("MAN-1", "a contest that there is not", ["slot", "contest"], "senate")
    file.reject("BAL-3", "the unit of another contest", ["slot", "unit"], "committee")
    SOURCE.begin("encrypted-ballots")
    slot, longest = TOY.votes[0].slot, (1 << 640) - 1
    accept(
        "a response that is drawn again, as 0 is too small for it", TOY, TOY.encrypt(slot, "blank", {4: 0})
    )
    accept("an attempt that is begun again, as β is too great", TOY, TOY.encrypt(slot, "blank", {3: longest}))
    accept("first list", LARGE, LARGE.votes[0])
    return file


def selections() -> VectorFile:
    """The proof of a ballot by itself, also with a commitment that is wrong by a factor of small order."""
    file = VectorFile(
        "selections",
        "A key, where a ballot belongs, its ciphertext and its proof.",
        ("SEL-1", "SEL-2", "SEL-3", "SEL-4"),
    )
    SOURCE.begin("selections")
    p, q = (mpz(int(prime, 16)) for prime in (ONE_MODULO_3, PRIMES["toy-512"][1]))
    key = PublicKey(parameter_set("toy-512"), p * q)
    third = power(mpz(2), key.n * (p - 1) * (q - 1) // 3, key.square)
    if third == 1:
        raise ValueError
    _prove(file, "as it should be", key, mpz(1))
    file.reject("SEL-4", "two responses exchanged", ["proof", "z"], _exchanged(file, "z"))
    _prove(file, "a commitment times -1", key, key.square - 1)
    _prove(file, "a commitment times a number of order 3", key, third)
    file.reject("SEL-3", "another weight", ["weight"], 2)
    file.reject("SEL-4", "two responses exchanged", ["proof", "z"], _exchanged(file, "z"))
    return file


def _exchanged(file: VectorFile, move: str) -> list[str]:
    first, second, *others = file.accepted[-1]["given"]["proof"][move]
    return [second, first, *others]


def _prove(file: VectorFile, name: str, key: PublicKey, factor: mpz) -> None:
    """Add a vote for the first list whose commitment for blank got a factor before the challenge was made."""
    nonce, powers, made = mpz(SOURCE.randbits(256)), plain_power(key), []

    def with_factor(exponent: mpz) -> mpz:
        made.append(exponent)
        return powers(exponent) * (factor if len(made) == 1 else 1) % key.square

    statement = SelectionStatement(key, bytes(32), "council", "north", 1, Clauses.one_of(3, 10), (mpz(1),))
    statement = restated(statement, ciphertext=encrypt_option(key, statement.message(1), nonce, powers))
    witness = SelectionWitness((1,), (nonce,))
    proof = prove_selection(statement, witness, with_factor, lambda bits: mpz(SOURCE.randbits(bits)))
    moves = zip("aez", (proof.commitments, proof.challenges, proof.responses), strict=True)
    widths = {"a": 128, "e": 32, "z": 80}
    file.accept(
        name,
        parameters="toy-512",
        modulus=text_of(key.n_bytes),
        election=text_of(statement.election),
        contest=statement.contest,
        unit=statement.unit,
        weight=1,
        options=3,
        digit_bits=10,
        ciphertext=text_of(key.ciphertext_bytes(statement.ciphertext)),
        proof={
            move: [text_of(encode_number(one, widths[move])) for one in numbers] for move, numbers in moves
        },
    )


def ballots() -> VectorFile:
    """The verifier."""
    file = VectorFile(
        "ballots",
        "A ballot; the SHA-256 of its bytes, its entry in the log, the leaf hash of that, its short code, and the "
        "SHA-256 of c² by which copies are found.",
        (
            "BAL-1",
            "BAL-2",
            "BAL-3",
            "BAL-4",
            "SEL-1",
            "SEL-2",
            "SEL-3",
            "SEL-4",
            "BRD-8",
            "REF-5",
            "PAR-3",
            "ENC-5",
        ),
    )
    for stage in reversed(STAGES):
        file.accept(stage.parameters, election=stage.parameters, ballot=plain(stage.votes[0].made.ballot))
    value = plain(TOY.votes[0].made.ballot)
    proof, key = value["proof"], TOY.election.key
    ballot, moves = ["ballot"], ["ballot", "proof"]

    def number(text: str, more: int) -> str:
        data = bytes_of(text)
        return text_of((int.from_bytes(data, "big") + more).to_bytes(len(data), "big"))

    file.reject("ENC-5", "an unknown field", [*ballot, "voter"], "ada")
    file.reject("ENC-5", "without its weight", [*ballot, "weight"])
    file.reject("ENC-5", "of weight 0", [*ballot, "weight"], 0)
    file.reject("BAL-2", "of another election", [*ballot, "election"], text_of(bytes(32)))
    file.reject("BAL-3", "of the unit of another contest", [*ballot, "unit"], "committee")
    file.reject("BAL-3", "of more weight than one voter of the unit can have", [*ballot, "weight"], 3)
    file.reject(
        "PAR-3",
        "a response with a byte too many",
        [*moves, "z", 0],
        text_of(b"\x00" + bytes_of(proof["z"][0])),
    )
    file.reject("PAR-3", "a ciphertext with a byte less", [*ballot, "ciphertext"], text_of(bytes(127)))
    file.reject("SEL-1", "a challenge too many", [*moves, "e", 3], text_of(bytes(32)))
    file.reject("SEL-1", "a response is missing", [*moves, "z", 2])
    file.reject("SEL-2", "a ciphertext that is 0", [*ballot, "ciphertext"], text_of(bytes(128)))
    file.reject(
        "SEL-2", "a commitment that is n²", [*moves, "a", 0], text_of(int(key.square).to_bytes(128, "big"))
    )
    file.reject(
        "SEL-2", "a commitment that is n, no unit", [*moves, "a", 0], text_of(int(key.n).to_bytes(128, "big"))
    )
    file.reject("SEL-3", "another weight", [*ballot, "weight"], 1)
    file.reject("SEL-3", "another unit of the contest", [*ballot, "unit"], "overseas")
    file.reject("SEL-3", "another ciphertext", [*ballot, "ciphertext"], number(value["ciphertext"], 1))
    file.reject("SEL-3", "another commitment", [*moves, "a", 1], number(proof["a"][1], 1))
    file.reject("SEL-3", "another partial challenge", [*moves, "e", 1], number(proof["e"][1], 1))
    file.reject("SEL-4", "another response", [*moves, "z", 1], number(proof["z"][1], 1))
    file.reject("SEL-4", "partial challenges in another order", [*moves, "e"], proof["e"][::-1])
    return file


def _reference(vote: Vote, publish_by: int = PUBLISH_BY) -> Reference:
    signer = TOY.signers["reference_key"]
    return sign_reference(TOY.election, signer, vote.slot.contest, vote.made.leaf_hash, publish_by)


def references() -> VectorFile:
    """Ballot references as people paste them."""
    file = VectorFile(
        "references",
        "A reference as pasted or scanned; what it says. `withdrawn` says why its key was withdrawn, if it was.",
        ("REF-1", "REF-2", "REF-3", "REF-7"),
    )
    reference = _reference(TOY.votes[0])
    text, data = str(reference), reference.to_bytes()
    broken = "\n".join(text[start : start + 40] for start in range(0, len(text), 40))
    file.accept("in lines", election="toy-512", text=f" {broken}\n")
    file.accept("scanned", election="toy-512", text=f"https://vote.example.org/r#{text}")
    file.accept("scanned, of a trial", election="toy-512", text=f"http://localhost:8000/r#{text}")
    file.accept(
        "scanned, with a path", election="toy-512", text=f"https://club.example.org/votes/agm/r#{text}"
    )
    lookalike = f"https://club.example.org/Admin/{'a' * 58}AAA/r#{text}"
    file.accept("scanned, with a path that begins like a reference", election="toy-512", text=lookalike)
    file.accept("with its label", election="toy-512", text=f"Référence du bulletin\u00a0: {text}")
    quoted = broken.replace("\n", "\n> ")
    saved = f"Code\nDJJK-XMZX-XEQE\nBallot reference\n{quoted}\nhttps://vote.example.org/proof/\n"
    file.accept("in a file that was mailed", election="toy-512", text=saved)
    file.accept("after a theft", election="toy-512", amendments=_theft(), text=text)
    file.accept("of the last contest", election="toy-512", text=str(_reference(TOY.votes[5])))
    file.accept("compact", election="toy-512", text=text)

    def changed(check: str, change: str, place: int, value: int) -> None:
        file.reject(check, change, ["text"], text_of(data[:place] + bytes([value]) + data[place + 1 :]))

    file.reject("REF-1", "without its last character", ["text"], text[:-1])
    file.reject("REF-1", "something else", ["text"], "https://vote.example.org/proof/")
    file.reject("REF-1", "unused bits that are not zero", ["text"], text[:-1] + chr(ord(text[-1]) + 1))
    changed("REF-1", "version 2", 0, 2)
    changed("REF-2", "another key id", 1, data[1] ^ 1)
    changed("REF-2", "another election id", 5, data[5] ^ 1)
    changed("REF-2", "a contest that there is not", 14, 2)
    changed("REF-3", "another contest", 14, 1)
    changed("REF-3", "another leaf hash", 15, data[15] ^ 1)
    changed("REF-3", "another time", 54, data[54] ^ 1)
    changed("REF-3", "another signature", 55, data[55] ^ 1)
    return file


def _theft() -> list[Any]:
    from vectors.cases.acts import amendments

    return amendments().accepted[1]["given"]["amendments"][:1]


def codes() -> VectorFile:
    """Short codes."""
    file = VectorFile(
        "codes",
        "An election id and a leaf hash: the short code. And a code as people type it: how it is read.",
        ("REF-5",),
    )
    election, leaf = text_of(bytes(range(32))), text_of(bytes(range(32, 64)))
    file.accept("in small letters", election_id=election, leaf_hash=leaf, typed=" djjk xmzx-xeqe")
    file.accept(
        "with its label", election_id=election, leaf_hash=leaf, typed="Code\u00a0: DJJK\u2013XMZX\u2013XEQE."
    )
    code, other = _code_with("01")
    typed = code.replace("0", "o").replace("1", "l")
    file.accept(
        "with O for 0 and L for 1", election_id=text_of(bytes(32)), leaf_hash=text_of(other), typed=typed
    )
    file.accept("as printed", election_id=election, leaf_hash=leaf, typed="DJJK-XMZX-XEQE")
    file.reject("REF-5", "one symbol is wrong", ["typed"], "DJJK-XMZX-XEQF")
    file.reject("REF-5", "two symbols are exchanged", ["typed"], "JDJK-XMZX-XEQE")
    file.reject("REF-5", "a letter that codes do not have", ["typed"], "DJJK-XMZU-XEQE")
    file.reject("REF-5", "a symbol is missing", ["typed"], "DJJK-XMZX-XEQ")
    file.reject("REF-5", "a symbol is missing after a label", ["typed"], "Code: DJJK-XMZX-XEQ")
    file.reject("REF-5", "a symbol too many", ["typed"], "DJJK-XMZX-XEQEE")
    return file


def _code_with(symbols: str) -> tuple[str, bytes]:
    """Return the first code that holds these symbols, and its leaf hash."""
    leaves = (number.to_bytes(32, "big") for number in count())
    return next((code, leaf) for leaf in leaves if set(symbols) <= set(code := short_code(bytes(32), leaf)))


def qr_codes() -> VectorFile:
    """What a QR code holds."""
    file = VectorFile("qr-codes", "A reference and a host, and the text of the QR code.", ("REF-8",))
    text = str(_reference(TOY.votes[0]))
    file.accept("with a port", host="localhost:8000", reference=text)
    file.accept("of a trial without TLS", host="http://localhost:8000", reference=text)
    file.accept("an address", host="https://vote.example.org/", reference=text)
    file.accept("a host", host="vote.example.org", reference=text)
    file.accept("with a path", host="https://club.example.org/votes/agm_2-b", reference=text)
    file.accept("with a port and a path", host="http://localhost:8000/~Club/v1.0/%C3%A9/r/", reference=text)
    for change, host in {
        "a capital letter": "Vote.example.org",
        "an empty segment": "vote.example.org/votes//agm",
        "a segment of two dots": "vote.example.org/votes/..",
        "a space in the path": "vote.example.org/our votes",
        "a letter that is not percent-encoded": "vote.example.org/élections",
        "half a percent-encoding": "vote.example.org/%C",
        "a path of 256 characters": "vote.example.org/" + "a" * 255,
        "a query": "vote.example.org/votes?name=agm",
        "another scheme": "ftp://vote.example.org",
        "a user": "me@vote.example.org",
        "a fragment": "vote.example.org#",
        "a dot at the end": "vote.example.org.",
        "a line feed at the end": "vote.example.org\n",
        "no host": "",
    }.items():
        file.reject("REF-8", change, ["host"], host)
    return file


def receipts() -> VectorFile:
    """What a device accepts for the ballot that it sent."""
    file = VectorFile(
        "receipts",
        "The ballot that was sent, and the reference and code that came back.",
        ("REF-2", "REF-3", "REF-6"),
    )
    vote, other = TOY.votes[:2]
    given = {"election": "toy-512", "ballot": plain(vote.made.ballot), "code": vote.made.code}
    late = _reference(vote, CLOSES + 1200 + 600)
    file.accept("of the last publication", **given, reference=str(late))
    file.accept("of a sealed time", **given, amendments=[], reference=str(_reference(vote)))
    file.reject("REF-6", "the reference of another ballot", ["reference"], str(_reference(other)))
    file.reject("REF-6", "the code of another ballot", ["code"], other.made.code)
    file.reject(
        "REF-6", "a time at which nothing is published", ["reference"], str(_reference(vote, PUBLISH_BY + 1))
    )
    file.reject("REF-6", "a key that was withdrawn since", ["amendments"], _theft())
    data = _reference(vote).to_bytes()
    file.reject("REF-3", "another signature", ["reference"], text_of(data[:-1] + bytes([data[-1] ^ 1])))
    file.reject("REF-2", "of another election", ["reference"], text_of(data[:5] + bytes(8) + data[13:]))
    return file
