# SPDX-License-Identifier: GPL-3.0-or-later
"""Vectors of whole counts: the forgeries that the controls of the Coq definitions use, as documents."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from evote._core.manifest.ballot_encoding_plan import plan_ballot
from support.forged_counts import CONTESTS, ELECTION, FORGERIES, UNIT, Count, honest
from vectors.cases.elections import TOY
from vectors.cases.file import VectorFile
from vectors.library_outputs import plain, text_of

ROOM = 254  # bits of a sum under toy-512


def files() -> Iterator[VectorFile]:
    file = VectorFile(
        "counts",
        "A key, a contest, b, and the ballots and results of its only unit, `one`. The election id is 32 zero bytes, and a "
        "ballot may have any weight below M. Each rejected count is forged against one check, or one step of the plan.",
        tuple(sorted({"SEL-5", "SUM-1", *(count.rule for count in FORGERIES.values())})),
    )
    key = TOY.election.key
    for name, (contest, _) in CONTESTS.items():
        file.accept(
            name,
            parameters="toy-512",
            modulus=text_of(key.n_bytes),
            contest=plain(contest),
            digit_bits=honest(name).digit_bits(ROOM),
            count=_documents(honest(name)),
        )
        for change, count in FORGERIES.items():
            if count.contest == name:
                file.reject(count.rule, change, ["count"], _documents(count))
    yield file


def _written(number: int, width: int) -> str:
    return text_of(number.to_bytes(max(width, -(-number.bit_length() // 8)), "big"))


def _documents(count: Count) -> dict[str, Any]:
    key = TOY.election.key
    plan = plan_ballot(CONTESTS[count.contest][0], count.digit_bits(ROOM), ROOM)
    proven, openings = count.make(key, plan.clauses, [total.form for total in plan.sums])
    shared = {"version": plan.version, "election": text_of(ELECTION), "contest": plan.contest.id}
    ballots, results, bits = [], [], plan.clauses.digit_bits
    for one in proven:
        c = [_written(x, 128) for x in one.ciphertexts]
        held = {"ciphertext": c[0]} if plan.version == 1 else {"ciphertexts": c}
        widths = {"a": 128, "e": 32, "z": 80}
        proof = {move: [_written(x, width) for x in getattr(one, move)] for move, width in widths.items()}
        ballots.append(
            {"type": "evote/ballot", **shared, "unit": UNIT, "weight": one.weight, **held, "proof": proof}
        )
    for (name, total), (value, nonce) in zip(plan.sums_of(UNIT).items(), openings, strict=True):
        counts = [(value >> bits * i) % 2**bits for i in range(len(total.labels))]
        numbers = {"value": _written(value, 64), "nonce": _written(nonce, 64)}
        results.append({"type": "evote/result", **shared, "unit": name, **numbers, "counts": counts})
    return {"ballots": ballots, "results": results}
