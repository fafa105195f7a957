# SPDX-License-Identifier: GPL-3.0-or-later
"""Vectors of format version 6: substitutes from the same list."""

from __future__ import annotations

from collections.abc import Mapping

from support.doctors_examples import EXAMPLES
from vectors.cases.elections import TOY
from vectors.cases.file import VectorFile
from vectors.cases.format_version_3 import FULL, _lists, _manifest, _sealed
from vectors.cases.format_version_4 import VERSION
from vectors.library_outputs import plain

PER_SEAT = "substitutes_per_seat"


def extend(files: Mapping[str, VectorFile]) -> None:
    _substitute_manifests(files["elections"], files["manifests"])
    _substitute_outcomes(files["contest-outcomes"])


def _as_question(name: str, *lists: str):
    contest = _lists(name, *lists)
    (asked,) = contest.questions
    return contest.with_question(
        asked.replace(strike=False, result=asked.result.replace(struck="", substitutes_per_seat=1))
    )


def _substitute_manifests(elections: VectorFile, manifests: VectorFile) -> None:
    manifests.rules = (*manifests.rules, "MAN-24")
    for kind, contest, rule in (
        ("a contest of lists", EXAMPLES["most-votes"].contest("one"), FULL),
        ("a question", _as_question("one", "PQ", "RS"), [*FULL, "questions", 0, "result"]),
    ):
        name, manifest = (
            f"version 6, with substitutes in {kind}",
            _manifest(contest, _lists("struck", "TU", "VW")),
        )
        elections.accept(name, **_sealed(manifest, TOY.election.keys))
        manifests.accept(name, manifest=plain(manifest))
        for file in (elections, manifests):
            file.reject("ENC-5", "it claims version 5", VERSION, 5)
            for other in (0, 11):
                file.reject("ENC-5", f"a seat has {other} substitutes", [*rule, PER_SEAT], other)
        second = ["manifest", "contests", 1]
        manifests.reject(
            "MAN-24", "it is a pair's contest of substitutes", [*FULL, "substitutes_of"], "struck"
        )
        manifests.reject(
            "MAN-24", "it is a pair's contest of full members", [*second, "substitutes_of"], "one"
        )
        manifests.reject(
            "MAN-24", "names can be struck out", [*second, "questions", 0, "result", PER_SEAT], 1
        )


def _substitute_outcomes(file: VectorFile) -> None:
    file.rules = (*file.rules, "SEA-27")

    def add(name: str, contest, votes, voters: int = 12) -> None:
        count = {"blank": 0, "valid": sum(votes), "votes": votes, "struck": []}
        file.accept(
            f"substitutes: {name}", manifest=plain(_manifest(contest, voters=voters)), counts={"one": [count]}
        )

    for name, example in EXAMPLES.items():
        if name != "lots":  # these vectors have no drawings
            add(name, example.contest("one"), example.votes, sum(example.votes))
    add("a list has no name left", _as_question("one", "P", "RST"), [9, 1])
    add("none without the quorum", _as_question("one", "PQ", "RS"), [2, 1])
