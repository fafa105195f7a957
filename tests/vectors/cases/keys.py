# SPDX-License-Identifier: GPL-3.0-or-later
"""Vectors of keys: the elections, manifests, key records, the drill, share files and what trustees state of them."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from evote._core.crypto.big_integer_arithmetic import is_prime, mpz
from evote._core.crypto.paillier_public_key import ModulusCertificate, PublicKey
from evote._core.crypto.password_encryption import TOY_COST
from evote._core.crypto.signed_notes import NoteKey
from evote._core.params import parameter_set
from evote._core.proofs.modulus_certificate import prove_modulus
from evote._core.record.key_share import ShareCheck, ShareDestruction, sign_statement
from evote.keys.share_encryption import seal_key_share
from evote.manifest import drawn_by_hand
from vectors.cases import format_version_3
from vectors.cases.elections import CLOSES, LARGE, OPENS, ORIGIN, STAGES, TOY
from vectors.cases.file import VectorFile
from vectors.cases.seeded_random import PRIMES, SOURCE
from vectors.library_outputs import ELECTIONS, plain, text_of

WIDTH = 64  # bytes of a number modulo n of toy-512
HALF_OF_A_PSEUDOPRIME = "80f8f66a3e0eb5350c03720b4ac6a207c579c69635b399d6870998b2a89d30c3"


def files() -> Iterator[VectorFile]:
    """Yield the files; the elections first, since all others name them."""
    yield elections()
    yield manifests()
    yield moduli()
    yield public_keys()
    yield encryption()
    yield key_records()
    yield drills()
    yield share_files()
    yield new_codes()
    yield statements()


def elections() -> VectorFile:
    """What is public of each election."""
    file = VectorFile(
        "elections",
        "Seal, manifest and keys of an election; its id, and how each contest with candidates is counted. "
        "Other files give an election by its name here.",
        ("ACT-1", "ACT-8", "PAR-4", "BRD-5", "ENC-5"),
    )
    for stage in reversed(STAGES):
        one = stage.election
        ELECTIONS[stage.parameters] = one
        file.accept(
            stage.parameters, seal=plain(one.seal), manifest=plain(one.manifest), keys=plain(one.keys)
        )
    seal = TOY.election.seal
    file.reject("ACT-1", "another title", ["manifest", "title"], "Another title")
    file.reject("ACT-1", "another name in the keys", ["keys", "groups", 0, "trustees", 0, "name"], "Anne L.")
    file.reject("ACT-1", "the digest of the keys of another election", ["seal", "keys"], text_of(bytes(32)))
    file.reject(
        "ACT-1", "the reference key in the place of the log's", ["seal", "log_key"], seal.reference_key
    )
    log, reference = (NoteKey.from_text(text) for text in (seal.log_key, seal.reference_key))
    twin = NoteKey(reference.name, log.public).to_text()
    file.reject("ACT-1", "the log's key under the reference key's name", ["seal", "reference_key"], twin)
    file.reject(
        "ACT-1", "a reason without an election that is replaced", ["seal", "reason"], "A typing error."
    )
    file.reject("BRD-5", "a key with another key id", ["seal", "log_key"], _other_id(seal.log_key))
    file.reject("ACT-8", "a signature less than a quorum", ["seal", "signatures", 0])
    file.reject("ACT-8", "a seal that was changed after it was signed", ["seal", "drill"], text_of(bytes(32)))
    format_version_3.add_elections(file)
    return file


def _other_id(text: str) -> str:
    name, identifier, key = text.split("+", 2)
    return f"{name}+{int(identifier, 16) ^ 1:08x}+{key}"


def manifests() -> VectorFile:
    """What a manifest must keep."""
    file = VectorFile(
        "manifests",
        "A manifest, its digest and the digest of its roll.",
        (
            *(f"MAN-{number}" for number in (*range(1, 16), 17)),
            "QST-1",
            "QST-7",
            "QST-9",
            "QST-10",
            "QST-11",
            "ATT-2",
            "WGT-1",
            "ENC-1",
            "ENC-5",
        ),
    )
    file.accept("toy-512", manifest=plain(TOY.manifest))
    council, groups = ["manifest", "contests", 0], ["manifest", "policy", "groups"]
    units = ["manifest", "counting", "units"]
    file.reject("MAN-1", "two lists of one id", [*council, "lists", 1, "id"], "together")
    file.reject("MAN-2", "closed before it is opened", ["manifest", "timetable", "closes"], OPENS - 1)
    file.reject("MAN-2", "31 minutes of grace", ["manifest", "timetable", "grace_ends"], CLOSES + 1860)
    file.reject("MAN-3", "published when it is opened", ["manifest", "publication", "times", 0], OPENS)
    file.reject("MAN-4", "a section that no unit counts", [*units, 0, "sections", 1])
    file.reject("MAN-5", "a merge target of another contest", [*units, 1, "merge_into"], "committee")
    file.reject("MAN-7", "a threshold above the size", [*groups, 1, "threshold"], 4)
    file.reject("MAN-8", "no president", [*groups, 0, "members", 0, "role"], "delegate")
    file.reject("MAN-9", "no two quorums need to meet", [*groups, 1, "threshold"], 1)
    file.reject("MAN-10", "a tie rule that may not decide", [*council, "tie_rule", 1])
    file.reject("MAN-11", "a toy key in mode REAL", ["manifest", "mode"], "REAL")
    file.reject("MAN-12", "a unit without a roll", ["manifest", "roll", 1])
    file.reject("MAN-12", "a roll of nobody that has weight", ["manifest", "roll", 1, "voters"], 0)
    file.reject("MAN-13", "a quorum of no witnesses", ["manifest", "witness_quorum"], 1)
    file.reject("MAN-15", "a common list of one union", [*council, "lists", 0, "unions", 1])
    drawn = plain(TOY.manifest)
    subject = TOY.manifest.contests[0].list_drawing(ORIGIN)
    drawn["contests"][0]["drawing"] = [
        plain(drawn_by_hand(subject, ("together", "renewal"), ("Paul Garnier",), ""))
    ]
    file.accept("with a drawing of lots", manifest=drawn)
    file.reject(
        "MAN-14",
        "lists in another order than drawn",
        [*council, "lists"],
        drawn["contests"][0]["lists"][::-1],
    )
    file.accept("with sealed weights", manifest=_weighted_manifest())
    sealed = ["manifest", "roll", 0, "weights"]
    file.reject("ENC-5", "without the weights of a unit", sealed)
    file.reject("MAN-12", "weights of more voters", [*sealed, 0, "voters"], 10)
    file.reject("WGT-1", "a weight that one voter has", ["manifest", "counting", "minimum"], 4)
    file.accept("two secretaries, of whom one is the president too", manifest=_with_two_secretaries())
    file.reject("MAN-8", "no other secretary", [*groups, 0, "members", 1, "role"], "delegate")
    file.accept("nobody on the roll", manifest=_with_parts(7, 11, 13))
    file.reject(
        "MAN-15",
        "its unions have parts that need numbers above 2^53",
        [*council, "lists"],
        _with_parts(999_979, 999_983, 1_000_000)["contests"][0]["lists"],
    )
    file.accept("six options of 42 bits: 252 of 254", manifest=_full_manifest())
    file.reject("MAN-6", "one more: six options of 43 bits", ["manifest", "roll", 2, "weight"], 2**42)
    format_version_3.add_manifests(file)
    return file


def _weighted_manifest() -> Any:
    """Return a manifest of version 2: nine voters of weight 1 and three of weight 4 in the first unit."""
    value = plain(TOY.manifest)
    value["version"], value["counting"]["minimum"] = 2, 3
    for contest in value["contests"]:
        contest["accept_small"] = False
    for roll in value["roll"]:
        roll |= {"voters": 9, "weight": 9, "weights": [{"voters": 9, "weight": 1}]}
    value["roll"][0] |= {"voters": 12, "weight": 21}
    value["roll"][0]["weights"].append({"voters": 3, "weight": 4})
    return value


def _with_two_secretaries() -> Any:
    """Return a manifest in whose bureau the president is a secretary, too, beside another one."""
    value = plain(TOY.manifest)
    members = value["policy"]["groups"][0]["members"]
    president = next(one for one in members if one["role"] == "president")
    members.append({**president, "index": len(members) + 1, "id": "both", "role": "secretary"})
    return value


def _with_parts(*parts: int) -> Any:
    """Return a manifest with an empty roll, and in its first contest common lists of so many parts."""
    value = plain(TOY.manifest)
    value["roll"] = [{**one, "voters": 0, "weight": 0} for one in value["roll"]]
    first = value["contests"][0]["lists"][0]
    value["contests"][0]["lists"] = [
        {
            **first,
            "id": f"list-{number}",
            "unions": [{"name": "Union A", "parts": part - 1}, {"name": "Union B", "parts": 1}],
            "candidates": [{"name": f"Candidate {number}", "age_rank": number}],
        }
        for number, part in enumerate(parts, 1)
    ]
    return value


def _full_manifest() -> Any:
    """Return a manifest with a contest that fills the capacity of its key (PAR-4)."""
    value = plain(TOY.manifest)
    lists = value["contests"][1]["lists"]
    for rank in (4, 5):
        one = {
            **lists[0],
            "id": f"list-{rank}",
            "candidates": [{"name": f"Candidate {rank}", "age_rank": rank}],
        }
        lists.append(one)
    value["roll"][2]["weight"] = 2**42 - 1
    return value


def public_keys() -> VectorFile:
    """The bases that everybody derives."""
    file = VectorFile(
        "public-keys",
        "A modulus and Δ, and what follows from them: h, H = h^n modulo n², v (the base of commitments to key shares).",
        ("KEY-1", "KEY-2"),
    )
    for stage in STAGES:
        keys = stage.deal.record
        modulus = text_of(keys.modulus)
        for clearing in (1, keys.clearing):
            name = f"{stage.parameters}, Δ = {clearing}"
            file.accept(name, parameters=stage.parameters, modulus=modulus, delta=clearing)
    return file


def encryption() -> VectorFile:
    """Ciphertexts."""
    file = VectorFile(
        "encryption",
        "A message m and the exponent α of its nonce, both as numbers, and the ciphertext (1 + mn)·H^α modulo n².",
        ("KEY-1",),
    )
    SOURCE.begin("encryption")
    for stage in STAGES:
        sizes = parameter_set(stage.parameters)
        nonce = SOURCE.token_bytes(sizes.nonce_bits // 8)
        cases = {
            "m = 1": (1, nonce),
            "m = 2^40": (2**40, nonce),
            "α = 0": (1, bytes(1)),
            "α with leading zeros": (8, bytes(8) + nonce[8:]),
        }
        for name, (message, alpha) in cases.items():
            file.accept(
                f"{stage.parameters}, {name}",
                parameters=stage.parameters,
                modulus=text_of(stage.deal.record.modulus),
                message=text_of(message.to_bytes(8, "big")),
                alpha=text_of(alpha),
            )
    return file


def _prime_above(number: int) -> int:
    while not is_prime(mpz(number), 40):
        number += 1
    return number


def key_records() -> VectorFile:
    """The public check of a key."""
    file = VectorFile(
        "key-records",
        "The keys of an election, checked against its manifest; their digest, which people compare, and the "
        "verification key of every position (group, member).",
        (
            "KEY-4",
            "KEY-6",
            "KEY-7",
            "KEY-8",
            "KEY-14",
            "PAR-1",
            "PAR-3",
            *(f"MOD-{number}" for number in range(1, 9)),
        ),
    )
    keys = TOY.election.keys
    n = int(keys.public_key.n)
    file.accept("toy-512", election="toy-512", keys=plain(keys))
    group, roots = ["keys", "groups", 1], ["keys", "certificate", "roots"]
    squares = ["keys", "certificate", "square_roots"]

    def modulus(check: str, change: str, value: int) -> None:
        file.reject(check, change, ["keys", "modulus"], text_of(value.to_bytes(WIDTH, "big")))

    def number(value: int) -> str:
        return text_of(value.to_bytes(WIDTH, "big"))

    modulus("MOD-1", "an even modulus", n - 1)
    modulus("MOD-1", "a modulus of 511 bits", n >> 1 | 1)
    modulus("MOD-2", "a prime modulus", _prime_above(n))
    side = 2**256
    while not is_prime(mpz(side), 40):
        side -= 1
    modulus("MOD-3", "the square of a prime", side * side)
    small = 1_048_573  # the last prime below 2^20
    modulus("MOD-4", "a modulus with a small factor", small * _prime_above((2**512 - 2**500) // small))
    file.reject("MOD-5", "seven n-th roots", [*roots, 7])
    file.reject("MOD-6", "a root that is 0", [*squares, 0], number(0))
    file.reject("MOD-6", "a root that divides n", [*squares, 64], number(int(PRIMES["toy-512"][0], 16)))
    file.reject("MOD-7", "another n-th root", [*roots, 0], number(2))
    file.reject("MOD-8", "another square root", [*squares, 127], number(2))
    file.reject(
        "PAR-3", "a root with a byte too many", [*roots, 0], text_of(b"\x00" + keys.certificate.roots[0])
    )
    file.reject("KEY-6", "another constant term", [*group, "commitments", 0], number(4))
    file.reject("KEY-7", "a commitment to the coefficient 0", [*group, "commitments", 1], number(1))
    file.reject("KEY-7", "a commitment more than the threshold", [*group, "commitments", 2], number(4))
    file.reject("KEY-7", "another bound of key shares", ["keys", "share_bits"], 511)
    file.reject(
        "KEY-7",
        "two trustees with one signing key",
        [*group, "trustees", 0, "key"],
        text_of(keys.trustees[0].key),
    )
    file.reject("KEY-8", "another threshold than the manifest's", [*group, "threshold"], 1)
    file.reject("KEY-8", "another parameter set than the manifest's", ["keys", "parameters"], "evote-2048")
    file.reject("KEY-14", "a key of a real election", ["keys", "mode"], "REAL")
    file.accept(
        "two groups and B = |n|, as dealt up to 0.3.0", election="evote-2048", keys=plain(LARGE.election.keys)
    )
    file.reject("KEY-7", "a circle's key with B = |n|", ["keys", "ceremony"], "distributed")
    return file


def moduli() -> VectorFile:
    """The certificate of a modulus; one that tests with known bases take for a prime is as good as any."""
    file = VectorFile(
        "moduli",
        "A modulus and its certificate.",
        tuple(f"MOD-{number}" for number in range(1, 9)),
    )
    p = mpz(int(HALF_OF_A_PSEUDOPRIME, 16))
    made = {
        "toy-512": (TOY.election.key, TOY.election.keys.modulus_certificate),
        "n = p(3p − 2), for which Fermat's test holds to the bases 2, 3, 5 and 7": certified(p, 3 * p - 2),
    }
    for name, (key, certificate) in made.items():
        file.accept(
            name,
            parameters="toy-512",
            modulus=text_of(key.n_bytes),
            certificate={
                "roots": [text_of(key.number_bytes(one)) for one in certificate.roots],
                "square_roots": [text_of(key.number_bytes(one)) for one in certificate.square_roots],
            },
        )
    file.reject(
        "MOD-2", "a prime modulus", ["modulus"], text_of(_prime_above(int(key.n)).to_bytes(WIDTH, "big"))
    )
    file.reject("MOD-7", "two roots exchanged", ["certificate", "roots"], _exchanged(file, "roots"))
    file.reject("MOD-8", "two exchanged", ["certificate", "square_roots"], _exchanged(file, "square_roots"))
    return file


def certified(p: mpz, q: mpz) -> tuple[PublicKey, ModulusCertificate]:
    """Return the product of two primes that are 3 modulo 4, and its certificate."""
    key = PublicKey(parameter_set("toy-512"), p * q)
    return key, prove_modulus(key, p, q)


def _exchanged(file: VectorFile, field: str) -> list[str]:
    """Return the values of the last certificate, the first two in the other order."""
    first, second, *others = file.accepted[-1]["given"]["certificate"][field]
    return [second, first, *others]


def drills() -> VectorFile:
    """The drill."""
    file = VectorFile(
        "drills",
        "`drill.json`; the label of its values, and the first of them.",
        ("DRL-1", "DRL-2", "DRL-3", "DRL-4", "DRL-5", "DEC-1", "DEC-2", "DEC-3", "SHR-6"),
    )
    drill, n = TOY.drill, int(TOY.election.key.n)
    file.accept("toy-512", election="toy-512", drill=plain(drill))
    first = ["drill", "shares", 0, "values", 0]
    share = int.from_bytes(drill.shares[0].values[0].share, "big")
    root = int.from_bytes(drill.roots[0], "big")
    file.reject("DRL-1", "a contribution is missing", ["drill", "contributions", 4])
    file.reject("DRL-1", "of another key", ["drill", "keys"], text_of(bytes(32)))
    file.reject("DRL-3", "another contribution", ["drill", "contributions", 0, "value"], text_of(bytes(32)))
    file.reject("DRL-3", "the shares of a position are missing", ["drill", "shares", 4])
    file.reject("DEC-1", "a share that is 0", [*first, "share"], text_of(bytes(WIDTH)))
    file.reject(
        "DEC-2", "the larger of two signs", [*first, "share"], text_of((n - share).to_bytes(WIDTH, "big"))
    )
    file.reject("DEC-3", "another share", [*first, "share"], text_of((4).to_bytes(WIDTH, "big")))
    file.reject("DRL-4", "a negative root", ["drill", "roots", 0], text_of((n - root).to_bytes(WIDTH, "big")))
    return file


def share_files() -> VectorFile:
    """Share files and their codes."""
    file = VectorFile(
        "share-files",
        "A share file and the activation code as typed; the key share and the seed of the signing key that are sealed "
        "in it.",
        ("KEY-5", "KEY-8", "KEY-9"),
    )
    SOURCE.begin("share-files")
    keys, secrets = TOY.election.keys, TOY.deal.secrets
    code = "Étang gravier 42"
    sealed = seal_key_share(keys, "moreau", secrets["moreau"], code, TOY_COST)
    for name, typed in {
        "as chosen": code,
        "with white space around it": f" {code}\t",
        "with a combining accent and a wide digit": "E\u0301tang gravier \uff142",
    }.items():
        file.accept(name, election="toy-512", file=plain(sealed), code=typed)
    file.reject("KEY-9", "another letter case", ["code"], code.lower())
    file.reject("KEY-9", "two spaces inside", ["code"], code.replace(" ", "  "))
    file.reject("KEY-9", "another salt", ["file", "sealed", "salt"], text_of(bytes(16)))
    file.reject("KEY-9", "a cost beyond the bounds", ["file", "sealed", "memory_kib"], 2**21)
    file.reject("KEY-9", "other passes", ["file", "sealed", "passes"], 2)
    file.reject("KEY-8", "another role in the public part", ["file", "header", "role"], "president")
    file.reject("KEY-8", "the file of another key", ["file", "header", "keys"], text_of(bytes(32)))
    other = seal_key_share(keys, "moreau", secrets["roux"], code, TOY_COST)
    file.reject(
        "KEY-5", "the share of somebody else is sealed in it", ["file", "sealed"], plain(other)["sealed"]
    )
    return file


def new_codes() -> VectorFile:
    """Codes that may be chosen."""
    file = VectorFile(
        "new-codes",
        "An activation code that is being chosen, and the holder's identifier, name and role.",
        ("KEY-13",),
    )
    holder = ["moreau", "Philippe Moreau", "delegate"]
    file.accept("three words", code="Étang gravier 42 rouille", holder=holder)
    file.reject("KEY-13", "fourteen characters", ["code"], "Étang gravier ")
    file.reject("KEY-13", "the holder's name", ["code"], "Philippe Moreau 42")
    file.reject("KEY-13", "one long word", ["code"], "particulièrement")
    file.reject("KEY-13", "a word and a year", ["code"], "tranquillement 2026")
    file.reject("KEY-13", "digits in the place of letters", ["code"], "M4rs3ill3-1993-!")
    file.reject("KEY-13", "two words", ["code"], "Étang et gravier")
    file.reject("KEY-13", "a row of the keyboard", ["code"], "azertyuiopqsdfghjklm")
    file.reject("KEY-13", "one letter many times", ["code"], "aaaaaaaaaaaaaaaaaaaa")
    file.accept("groups of digits", code="5820 9371 6405 8291", holder=holder)
    file.reject("KEY-13", "one number", ["code"], "5820937164058291")
    file.accept("words that begin with capitals", code="ChevalAgrafeBatterieNuage", holder=holder)
    file.reject("KEY-13", "one run of letters", ["code"], "chevalagrafebatterienuage")
    return file


def statements() -> VectorFile:
    """What trustees state of their shares."""
    file = VectorFile(
        "statements",
        "A trustee's statement that their share opens, or that it is destroyed, and the 32 bytes that were signed.",
        ("KEY-10", "KEY-12"),
    )
    key = TOY.shares["moreau"].signing_key
    fields = {"election": TOY.election.id, "trustee": "moreau", "time": CLOSES, "signature": b""}
    destroyed = ShareDestruction.make(**fields, method="by-hand")
    for check, bare in (("KEY-10", ShareCheck.make(**fields)), ("KEY-12", destroyed)):
        signed = sign_statement(bare, key)
        file.accept(signed.type, election="toy-512", statement=plain(signed))
        file.reject(check, "another time", ["statement", "time"], CLOSES + 1)
        file.reject(check, "another trustee", ["statement", "trustee"], "roux")
        file.reject(check, "nobody of the bureau", ["statement", "trustee"], "nobody")
        file.reject(check, "another election", ["statement", "election"], text_of(bytes(32)))
    return file
