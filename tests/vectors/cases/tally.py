# SPDX-License-Identifier: GPL-3.0-or-later
"""Vectors of the tally: which units are summed, sums, decryption shares, openings, counts."""

from __future__ import annotations

import json
from collections.abc import Iterator
from functools import cache
from typing import Any

from evote._core.crypto.big_integer_arithmetic import mpz
from evote._core.crypto.fixed_base_exponentiation import chain_power
from evote._core.proofs import ballot_validity
from evote._core.record.ballot import proof_bytes
from evote._core.record.tally import DecryptionShare
from vectors.cases.elections import QUORUM, STAGES, TOY, Stage, Vote
from vectors.cases.file import VectorFile
from vectors.cases.seeded_random import SOURCE
from vectors.library_outputs import ANSWERS, bytes_of, plain, text_of

WIDTH = 64  # bytes of a number modulo n of toy-512


def files() -> Iterator[VectorFile]:
    """Yield the files."""
    yield merges()
    yield sums()
    yield decryption()
    yield decryption_proofs()
    yield decryption_shares()
    yield openings()
    yield results()
    yield minutes()


def merges() -> VectorFile:
    """The merge rule."""
    file = VectorFile(
        "merges",
        "The units of a contest in the order of the plan, with their ballots and merge targets; the groups that are "
        "summed. None: the contest is withheld. Where weights are sealed, `ballots` has the weight of each one. (The "
        "election gives the rest of a manifest and does not matter.)",
        ("SUM-2", "WGT-6"),
    )

    def accept(
        name: str, *units: tuple[str, int | list[int], str], minimum: int = 10, accept_small: bool = False
    ) -> None:
        fields = [dict(zip(("id", "ballots", "merge_into"), unit, strict=True)) for unit in units]
        file.accept(name, election="toy-512", minimum=minimum, accept_small=accept_small, units=fields)

    page = (("north", 4, "south"), ("south", 12, "west"), ("east", 3, "west"), ("west", 30, ""))
    accept("the example of the specification", *page)
    accept("none is small", *page, minimum=3)
    accept("all are small, and together enough", ("a", 4, ""), ("b", 4, "a"), ("c", 4, "a"))
    accept("withheld", ("a", 4, ""), ("b", 5, "a"))
    accept("small, and accepted", ("a", 4, ""), ("b", 5, "a"), accept_small=True)
    accept("no ballots at all", ("a", 0, ""), ("b", 0, "a"))
    accept("an empty unit merges, too", ("a", 20, ""), ("b", 0, "a"))
    accept("without a target: the first other group", ("a", 20, "c"), ("b", 3, ""), ("c", 20, "a"))
    accept("targets in a circle", ("a", 3, "b"), ("b", 3, "a"), ("c", 3, "a"), ("d", 30, "a"))
    accept("a target that was absorbed before", ("a", 2, "b"), ("b", 30, ""), ("c", 2, "a"), ("d", 30, ""))
    heavy, rare = [1, 1, 1, 5, 5, 5], [1, 1, 1, 5]
    accept("no weight is rare", ("a", heavy, ""), ("b", heavy, "a"), minimum=3)
    accept("a rare weight merges", ("a", heavy, ""), ("b", rare, "a"), ("c", [1, 1, 1], "a"), minimum=3)
    accept("a weight that stays rare", ("a", rare, ""), ("b", [1, 1, 1], "a"), minimum=3)
    accept("a rare weight, and accepted", ("a", rare, ""), ("b", [1, 1], "a"), minimum=3, accept_small=True)
    return file


def _closing(stage: Stage) -> dict[str, Any]:
    """Return the closing checkpoint as the fields of a sum."""
    checkpoint = stage.log[0]["checkpoint"].decode().split("\n")
    return {"closing_size": int(checkpoint[1]), "closing_root": text_of(_base64(checkpoint[2]))}


def _base64(text: str) -> bytes:
    from evote._core.crypto.signed_notes import decode_base64

    return decode_base64(text)


def sums() -> VectorFile:
    """Sums of all ballots."""
    file = VectorFile(
        "sums",
        "All ballots of a log, and its closing checkpoint; the sums that are opened.",
        ("BAL-4", "SEL-5", "SUM-1", "SUM-2"),
    )
    for stage in reversed(STAGES):
        ballots = [plain(vote.made.ballot) for vote in stage.votes]
        file.accept(stage.parameters, election=stage.parameters, ballots=ballots, **_closing(stage))
    vote = TOY.votes[0]
    file.reject("BAL-4", "a ballot once more", ["ballots", 5], plain(vote.made.ballot))
    file.reject(
        "BAL-4", "the same ciphertext with a proof of its own", ["ballots", 5], _proved_again(vote, 1)
    )
    file.reject(
        "BAL-4", "n² less a ciphertext, with a proof of its own", ["ballots", 5], _proved_again(vote, -1)
    )
    return file


def _proved_again(vote: Vote, sign: int) -> Any:
    """Return a copy of a ballot, or of its negative, that its own voter proved anew: SEL holds."""
    SOURCE.begin("a copy")
    election, ballot = TOY.election, vote.made.ballot
    key, nonce = election.key, mpz(int.from_bytes(vote.draws[0], "big"))
    positive, _ = election.selection_item(ballot)
    copied = election.statement(
        ballot.contest, ballot.unit, ballot.weight, sign * positive.ciphertext % key.square
    )
    honest = ballot_validity.selection_challenge  # the honest prover, under the challenge of the copy
    ballot_validity.selection_challenge = lambda _, moves: honest(copied, moves)
    witness = ballot_validity.SelectionWitness(
        (election.manifest.contest(ballot.contest).option(vote.choice),), (nonce,)
    )
    proof = ballot_validity.prove_selection(
        positive, witness, chain_power(key), lambda bits: mpz(SOURCE.randbits(bits))
    )
    ballot_validity.selection_challenge = honest
    return plain(
        ballot.replace(ciphertext=key.ciphertext_bytes(copied.ciphertext), proof=proof_bytes(key, proof))
    )


@cache
def sums_of(stage: Stage) -> list[Any]:
    ballots = [plain(vote.made.ballot) for vote in stage.votes]
    return ANSWERS["sums"]({"election": stage.parameters, "ballots": ballots, **_closing(stage)})["sums"]


def decryption() -> VectorFile:
    """The prover of decryption shares, with all that it draws."""
    file = VectorFile(
        "decryption",
        "A sum, a trustee with their key share, and the mask w that is drawn; the proven share.",
        ("DEC-2", "KEY-4"),
    )
    SOURCE.begin("decryption")
    for stage in reversed(STAGES):
        key = stage.election.key
        for trustee in QUORUM[: 3 if stage is TOY else 1]:
            mask = SOURCE.token_bytes(key.parameters.mask_bits(stage.election.keys.share_bits) // 8)
            file.accept(
                f"{stage.parameters}, {trustee}",
                election=stage.parameters,
                sum=sums_of(stage)[0],
                trustee=trustee,
                key_share=text_of(stage.deal.secrets[trustee].key_share),
                mask=text_of(mask),
            )
    return file


@cache
def _proven(trustee: str, more: int = 0) -> Any:
    """Return a trustee's proven share of the first sum of the toy election; `more` is added to their key share."""
    SOURCE.begin(f"share/{trustee}")
    key_share = text_of(int(TOY.shares[trustee].secret + more).to_bytes(TOY.election.keys.share_bits // 8))
    mask = text_of(SOURCE.token_bytes((832 + 384) // 8))
    given = {
        "election": "toy-512",
        "sum": sums_of(TOY)[0],
        "trustee": trustee,
        "key_share": key_share,
        "mask": mask,
    }
    return ANSWERS["decryption"](given)["proven"]


def decryption_proofs() -> VectorFile:
    """The verifier of decryption shares."""
    file = VectorFile(
        "decryption-proofs",
        "A sum, a trustee, and their proven share of it.",
        ("DEC-1", "DEC-2", "DEC-3", "DEC-4", "PAR-3"),
    )
    proven, n = _proven("roux"), int(TOY.election.key.n)
    file.accept("toy-512", election="toy-512", sum=sums_of(TOY)[0], trustee="roux", proven=proven)
    share, response = (int.from_bytes(bytes_of(proven[name]), "big") for name in ("share", "response"))

    def change(check: str, words: str, field: str, value: int, width: int = WIDTH) -> None:
        file.reject(check, words, ["proven", field], text_of(value.to_bytes(width, "big")))

    change("PAR-3", "a share with a byte too many", "share", share, WIDTH + 1)
    change("DEC-1", "a commitment that is 0", "value_commitment", 0)
    change("DEC-1", "a commitment that is n", "key_commitment", n)
    change("DEC-1", "a response of 1218 bits", "response", 1 << 1217, 153)
    change("DEC-2", "the larger of two signs", "share", n - share)
    change("DEC-3", "another response", "response", response + 1, 153)
    change("DEC-3", "another share", "share", 4)
    file.reject("DEC-3", "another trustee", ["trustee"], "garnier")
    file.reject("DEC-3", "another sum", ["sum"], sums_of(TOY)[1])
    file.reject("DEC-4", "proved with a key share of its own", ["proven"], _proven("roux", 1))
    return file


@cache
def _share(trustee: str) -> Any:
    """Return a trustee's published share of the first sum of the toy election."""
    total = sums_of(TOY)[0]
    fields = {name: total[name] for name in ("election", "closing_size", "closing_root", "unit")}
    value = {"type": "evote/share", "version": 1, **fields, "trustee": trustee, "machine": "own"}
    bare = DecryptionShare.from_edited_text(
        json.dumps({**value, "proven": _proven(trustee), "signature": ""}).encode()
    )
    return plain(bare.replace(signature=TOY.shares[trustee].signing_key.sign(bare.signed_bytes())))


def decryption_shares() -> VectorFile:
    """Published shares."""
    file = VectorFile(
        "decryption-shares",
        "A sum and a published share of it; the 32 bytes that its trustee signed.",
        ("SHR-1", "SHR-2", "SHR-3"),
    )
    file.accept("toy-512", election="toy-512", sum=sums_of(TOY)[0], share=_share("moreau"))
    file.reject("SHR-1", "of another sum", ["share", "unit"], "committee")
    file.reject("SHR-1", "of another closing", ["share", "closing_size"], 8)
    file.reject("SHR-2", "of nobody in the bureau", ["share", "trustee"], "nobody")
    file.reject("SHR-3", "of another trustee", ["share", "trustee"], "petit")
    file.reject("SHR-3", "another machine than was signed", ["share", "machine"], "common")
    file.reject("SHR-3", "without its signature", ["share", "signature"], "")
    return file


def openings() -> VectorFile:
    """Combining shares."""
    file = VectorFile(
        "openings",
        "A sum and the shares of a quorum; the result. Any quorum gives the same.",
        ("SHR-4", "SHR-6", "RES-3", "OPN-2", "RES-2"),
    )
    for names in (("lefevre", "petit", "fontaine"), QUORUM):
        shares = [_share(name) for name in names]
        file.accept(", ".join(names), election="toy-512", sum=sums_of(TOY)[0], shares=shares)
    file.reject("RES-3", "a share less", ["shares", 0])
    file.reject("SHR-4", "the share of a substitute beside the delegate's", ["shares", 3], _share("petit"))
    return file


def results() -> VectorFile:
    """Openings and counts."""
    file = VectorFile(
        "results",
        "A sum and its published result.",
        ("OPN-1", "OPN-2", "OPN-3", "OPN-4", "RES-1", "RES-2"),
    )
    total = sums_of(TOY)[0]
    given = {"election": "toy-512", "sum": total, "shares": [_share(name) for name in QUORUM]}
    result = ANSWERS["openings"](given)["result"]
    file.accept("toy-512", election="toy-512", sum=total, result=result)
    value, root = (int.from_bytes(bytes_of(result[name]), "big") for name in ("value", "nonce"))
    n = int(TOY.election.key.n)

    def change(check: str, words: str, field: str, number: int) -> None:
        file.reject(check, words, ["result", field], text_of(number.to_bytes(WIDTH, "big")))

    change("OPN-1", "a nonce that is 0", "nonce", 0)
    change("OPN-1", "a nonce that is n", "nonce", n)
    change("OPN-2", "the negative nonce", "nonce", n - root)
    change("OPN-2", "a vote moved from one option to another", "value", value + 15)
    change("OPN-3", "a number beyond the counters", "value", value + 2**12)
    change("OPN-4", "a vote more", "value", value + 1)
    file.reject("RES-1", "of another sum", ["result", "unit"], "committee")
    file.reject("RES-1", "of another contest", ["result", "contest"], "committee")
    file.reject("RES-1", "of another election", ["result", "election"], text_of(bytes(32)))
    file.reject("RES-2", "counts in another order", ["result", "counts"], result["counts"][::-1])
    return file


def minutes() -> VectorFile:
    """The minutes of a contest."""
    file = VectorFile(
        "minutes",
        "Opening, closing, the sum of a contest with its decryption shares, its seats; `minutes/<contest>.json`.",
        ("MIN-1", "AMD-5", "SHR-7"),
    )
    fields = {"election": "toy-512", "contest": "council", "counts": [1, 2, 4], "drawing": []}
    seats = ANSWERS["seats-records"](fields)["record"]
    given = {"sum": sums_of(TOY)[0], "shares": [_share(name) for name in QUORUM], "seats": seats}
    file.accept("council", election="toy-512", opening=plain(TOY.opening), closing=plain(TOY.log[1]), **given)
    return file
