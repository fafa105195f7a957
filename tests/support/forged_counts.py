# SPDX-License-Identifier: GPL-3.0-or-later
"""Counts that break one rule each, for `vectors/counts.json` and `proofs/test_controls.py`. None needs the factors of n."""

from __future__ import annotations

import random
from collections.abc import Sequence
from dataclasses import dataclass
from typing import NamedTuple

from evote._core.crypto.big_integer_arithmetic import mpz
from evote._core.crypto.paillier_public_key import PublicKey
from evote._core.proofs.ballot_statement import Clauses, Form, evaluate
from evote._core.proofs.ballot_validity import SelectionStatement, selection_challenge
from support.questions import contest, judgment, question, ranking
from vectors.cases.elections import TOY

DIGIT_BITS = 5
M = 1 << DIGIT_BITS
A, B, C = 1, M**3, M**6  # the options of a ranking
CHALLENGES = 1 << 256
ELECTION, UNIT = bytes(32), "one"


class Vote(NamedTuple):
    """What a ballot's ciphertexts hold, and how `prove` cheats."""

    plaintexts: Sequence[int]
    weight: int = 1
    cheat: str = ""


class Proven(NamedTuple):
    weight: int
    ciphertexts: list[int]
    a: list[int]
    e: list[int]
    z: list[int]
    hash: int


def ranked(
    places: Sequence[int] = (A, B, C),
    below: Sequence[int] = (B + C, C),
    picks: Sequence[int] = (0, 1, 2),
    factors: Sequence[int] = (3, 6, 9),
    blank: int = 0,
) -> Vote:
    """Return RNK-3's plaintexts for these P and V, when each row picks this place and has this factor."""
    lower = (*below, 0)
    rows = [
        lower[t] + x * (places[t] - option) for option, t, x in zip((A, B, C), picks, factors, strict=True)
    ]
    return Vote((*places, *below[::-1], *rows, blank))


BLANK = Vote([1], 3)
CONTESTS = {
    # The contest, and an honest vote.
    "lists": (TOY.draft.contests[0], BLANK),
    "strike-outs": (contest(question([2, 1], strike=True)), Vote([M, M, 0])),
    "rows": (contest(question([0] * 16)), Vote([1, M])),
    "pages": (contest(question([0] * 11)), Vote([1, 0, 0])),
    "marks": (contest(question([0] * 3, most=2)), Vote([0, 1, 1, 0])),
    "approval": (contest(question([0] * 2, least=0, most=2, blank=False)), Vote([1, 0])),
    "ranking": (contest(ranking(3)), ranked()),
    "judgment": (contest(judgment(2)), Vote([1, 0, 0])),
}


@dataclass(frozen=True)
class Count:
    """The votes in one of `CONTESTS`, the rule that refuses their documents, and how `make` cheats in the opening."""

    contest: str
    votes: Sequence[Vote]
    rule: str = ""
    cheat: str = ""

    def digit_bits(self, room: int) -> int:
        return room // 5 if self.contest == "pages" else DIGIT_BITS  # three pages under any key

    def make(
        self, key: PublicKey, clauses: Clauses, sums: Sequence[Form]
    ) -> tuple[list[Proven], list[tuple[int, int]]]:
        """Return the ballots, proved for these clauses, and (m, R) for each sum."""
        n, source = int(key.n), random.Random(0)
        ballots, values, exponents = [], [0] * len(sums), [0] * len(sums)
        for vote in self.votes:
            # Short nonces are quick, and nothing here is secret. With 0, an unreduced number still fits its width.
            nonces = [
                0 if "unreduced" in vote.cheat + self.cheat else source.getrandbits(32)
                for _ in vote.plaintexts
            ]
            ballots.append(prove(key, CONTESTS[self.contest][0].id, clauses, vote, nonces, source))
            for i, form in enumerate(sums):
                values[i] += vote.weight * int(evaluate(form, [1, *vote.plaintexts]))
                exponents[i] += vote.weight * int(evaluate(form, [0, *nonces]))
        roots = [int(pow(key.root_base, exponent, n)) for exponent in exponents]
        match self.cheat:
            case "other value":
                values[0] *= M
            case "long value":  # the same modulo n, with the counters of "other value"
                values[0] += n * (values[0] * (M - 1) * pow(n, -1, M**3) % M**3)
            case "value plus n":
                values[0] += n
            case "value minus n":
                values[0] -= n
            case "unreduced nonce":
                roots[0] += n
            case "negative nonce":
                roots[0] -= n
            case "last sum left out":
                del values[-1], roots[-1]
        return ballots, list(zip(values, roots, strict=True))


def prove(
    key: PublicKey, contest_id: str, clauses: Clauses, vote: Vote, nonces: list[int], source: random.Random
) -> Proven:
    """Follow SEL-P2 to SEL-P4, except for the vote's cheat. Where no form of a clause is 0, pick the first."""
    n, cheat = int(key.n), vote.cheat

    def encrypt(message: int, exponent: int) -> int:
        return int((1 + message * n) * pow(key.base, exponent, key.square) % key.square)

    if cheat in ("long challenge", "negative challenge"):
        nonces[:] = [0] * len(nonces)  # or the response would be out of range too
    held = [int(evaluate(form, [1, *vote.plaintexts])) for form in clauses.forms]
    exponents = [int(evaluate(form, [0, *nonces])) for form in clauses.forms]
    picks = [min(range(span.start, span.stop), key=lambda i: held[i] != 0) for span in clauses.spans]
    e = [0 if i in picks or cheat == "errors cancel" else source.getrandbits(256) for i in range(len(held))]
    masks = [(1 << 400) + source.getrandbits(400) for _ in held]
    if cheat == "long response":
        masks[0] += 1 << key.parameters.response_bits
    if cheat == "negative response":
        masks[0] *= -1
    c = list(map(encrypt, vote.plaintexts, nonces))
    a = [encrypt(-x * m, mask) for x, m, mask in zip(e, held, masks, strict=True)]
    match cheat:
        case "unreduced ciphertext":
            c[0] += n * n
        case "unreduced commitment":
            a[picks[0]], masks[picks[0]] = 1 + n * n, 0
        case "extra move":
            a, masks, exponents = [*a, 1], [*masks, 0], [*exponents, 0]
    statement = SelectionStatement(
        key, ELECTION, contest_id, UNIT, abs(vote.weight), clauses, tuple(map(mpz, c))
    )
    hashed = int(selection_challenge(statement, list(map(mpz, a))))
    for pick, span in zip(picks, clauses.spans, strict=True):
        rest = (hashed - sum(e[span])) % CHALLENGES
        match cheat:
            case "all simulated":
                pass
            case "extra move":
                e.append(rest)
            case "long challenge":
                e[pick] = n * (rest * pow(n, -1, CHALLENGES) % CHALLENGES)
            case "negative challenge":
                e[pick] = n * (rest * pow(n, -1, CHALLENGES) % -CHALLENGES)
            case "errors cancel":  # the forms of `stuffed` hold 4, 3 and 3 - M times M - 1
                last = hashed // 9
                e = [M * last - 3 * hashed, 4 * hashed - (M + 1) * last, last]
            case _:
                e[pick] = rest
    z = [mask + x * exponent for mask, x, exponent in zip(masks, e, exponents, strict=True)]
    return Proven(vote.weight, c, a, e, z, hashed)


def honest(name: str) -> Count:
    return Count(name, [CONTESTS[name][1]])


def stuffed(cheat: str, rule: str = "") -> Count:
    """One ballot moves three blank votes to the first list. The counts still add up."""
    return Count("lists", [BLANK, Vote([4 * M - 3], cheat=cheat)], rule)


def unlawful(name: str, *plaintexts: int) -> Count:
    """An honest vote comes first, so that there is something to take away."""
    return Count(name, [CONTESTS[name][1], Vote(plaintexts)], "SEL-4")


def misranked(vote: Vote) -> Count:
    return Count("ranking", [vote], "SEL-4")


FORGERIES = {
    "a move beyond the forms takes up the challenge": stuffed("extra move", "SEL-1"),
    "a challenge that is a multiple of n": stuffed("long challenge", "PAR-3"),
    "every form simulated": stuffed("all simulated", "SEL-3"),
    "a ballot that moves three votes": stuffed("", "SEL-4"),
    "errors that cancel in a batch with equal exponents": stuffed("errors cancel", "SEL-4"),
    "opened as votes for a list": Count("lists", [BLANK], "OPN-2", "other value"),
    "a multiple of n added to the value": Count("lists", [BLANK], "PAR-3", "long value"),
    "n added to the value": Count("lists", [BLANK], "OPN-3", "value plus n"),
    "a counter carries": Count("lists", [Vote([1], M // 2)] * 2, "OPN-4"),
    "a counter carries, and the marks are within bounds": Count(
        "approval", [Vote([1, 0], M // 2)] * 2, "OPN-4"
    ),
    "two votes for a list": unlawful("strike-outs", 2 * M, 0, 0),
    "a name struck out twice": unlawful("strike-outs", M, 0, 2 * M),
    "two votes in a row": unlawful("rows", 2, 2 * M),
    "two votes in a column": unlawful("rows", 1, 2 * M),
    "a vote twice on a page, and taken from the last": unlawful("pages", 1, 2, 0),
    "a vote on two pages, and taken from the last": unlawful("pages", 1, 1, 1),
    "an option marked twice": unlawful("marks", 0, 2, 0, 0),
    "a mark too many": unlawful("marks", 0, 1, 1, 1),
    "a mark on a blank vote": unlawful("marks", 1, 1, 0, 0),
    "places that hold no option": misranked(ranked((A + 1, B - 2, C + 1), (B + C - 1, C + 1))),
    "an option twice below another": misranked(ranked(below=(2 * B + C, C))),
    "one row takes the preferences of all": misranked(Vote((A, B, C, C, B + C, B + 2 * C, 0, 0, 0))),
    "a row in another's place": misranked(ranked(picks=(1, 1, 2))),
    "two rows in each other's place, without the factor i + 1": misranked(
        ranked(picks=(1, 0, 2), factors=(3, 3, 3))
    ),
    "two blank votes": misranked(ranked((B, C, A), (A, A), (2, 0, 1), blank=2)),
    "a ranking that is also blank": misranked(ranked(blank=1)),
    "every grade twice, minus a blank vote": unlawful("judgment", -1, 2, 2),
    "two grades for one option": unlawful("judgment", 0, 1 + M, 1),
    "grades on a blank vote": Count("judgment", [Vote([1, 1, 1])], "SEL-4"),
    # These break a rule, but their count is right.
    "right count, a ciphertext too many": Count("approval", [Vote([1, 0, 1])], "SEL-1"),
    "right count, n² added to a ciphertext": Count(
        "lists", [Vote([1], cheat="unreduced ciphertext")], "SEL-2"
    ),
    "right count, n² added to a commitment": Count(
        "lists", [Vote([1], cheat="unreduced commitment")], "SEL-2"
    ),
    "right count, a long response": Count("lists", [Vote([1], cheat="long response")], "PAR-3"),
    "right count, n added to the nonce": Count("lists", [BLANK], "OPN-1", "unreduced nonce"),
}
"""In a document, a number too long for its width breaks PAR-3 before its range is looked at."""
