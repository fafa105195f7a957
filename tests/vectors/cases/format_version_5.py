# SPDX-License-Identifier: GPL-3.0-or-later
"""Vectors of format version 5: shuffled names, the regime and the round, and the unions' audience that follows from them."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping

from evote._core.manifest.regime import REGIMES
from evote.manifest import CountsRule, Manifest, MostVotesRule, Question, Threshold
from support.questions import contest, judgment, named, question, ranking
from support.simulator import draft, sealed_manifest
from vectors.cases.elections import TOY
from vectors.cases.file import VectorFile
from vectors.cases.format_version_3 import FULL, _lists, _manifest, _sealed
from vectors.cases.format_version_4 import VERSION, owners
from vectors.library_outputs import plain


def extend(files: Mapping[str, VectorFile]) -> None:
    _elections(files["elections"])
    _outcomes(files["contest-outcomes"])
    _quorum_manifests(files["elections"], files["manifests"])
    _quorum_outcomes(files["contest-outcomes"])


def _elections(file: VectorFile) -> None:
    def accept(name: str, **fields: object) -> None:
        manifest = owners(None).replace(version=5, **fields)
        file.accept(f"version 5, with {name}", **_sealed(manifest, TOY.election.keys))

    for regime in REGIMES:
        accept(f"the regime {regime}", regime=regime)
    file.reject("ENC-5", "it claims version 4", VERSION, 4)
    for other in ("", "fr-senate", True):
        file.reject("ENC-5", f"regime is {other!r}", ["manifest", "regime"], other)
    accept("a round, and a field of version 4", round=100, checking_minutes=5)
    file.reject("ENC-5", "it claims version 4", VERSION, 4)
    for other in (0, 101, "2"):
        file.reject("ENC-5", f"round is {other!r}", ["manifest", "round"], other)
    accept("shuffled names", shuffled_names=True)
    file.reject("ENC-5", "it claims version 4", VERSION, 4)
    for other in (False, "true"):
        file.reject("ENC-5", f"shuffled_names is {other!r}", ["manifest", "shuffled_names"], other)
    accept("nothing that it adds")


def _outcomes(file: VectorFile) -> None:
    file.rules = (*file.rules, "MAN-21", "MAN-22")
    full = _lists("full", "PS", "RQ")
    with_motion = full.replace(questions=[named("For", "Against").replace(id="motion"), *full.questions])

    def add(name: str, manifest: Manifest, **fields: object) -> None:
        counts = [
            {"blank": 0, "valid": 10, "votes": [7, 3], "struck": [[0, 0], [0, 0]] if asked.strike else []}
            for asked in manifest.contests[0].questions
        ]
        file.accept(name, manifest=plain(manifest.replace(version=5, **fields)), counts={"full": counts})

    for regime in REGIMES:
        add(f"the audience under {regime}", _manifest(full), regime=regime)
    add("no audience in a declared second round", _manifest(full), regime="fr-works-council", round=2)
    add("no audience in a declared second round without a regime", _manifest(full), round=2)
    add("a works council's audience beside a motion", _manifest(with_motion), regime="fr-works-council")
    add("no audience beside a motion without a regime", _manifest(with_motion), round=1)


def _meeting(roll: Mapping[int, int], *asked: Question, quorum_of: str | None = None) -> Manifest:
    """A contest with a quorum of a quarter; `roll` gives the number of voters of each weight."""
    questions = [one.replace(id=f"q{place}") for place, one in enumerate(asked)]
    meeting = contest(asked[0]).replace(
        questions=questions, quorum=Threshold(numerator=1, denominator=4), quorum_of=quorum_of
    )
    plan = draft([meeting], policy=TOY.manifest.policy, origin=TOY.manifest.origin)
    return sealed_manifest(plan, {"one-all": Counter(roll)})


def _quorum_manifests(elections: VectorFile, manifests: VectorFile) -> None:
    manifests.rules = (*manifests.rules, "QST-14")
    name = "version 5, with a quorum for a contest"
    manifest = _meeting({1: 12}, named("For", "Against"), quorum_of="people")
    elections.accept(name, **_sealed(manifest, TOY.election.keys))
    manifests.accept(name, manifest=plain(manifest))
    for file in (elections, manifests):
        file.reject("ENC-5", "it claims version 4", VERSION, 4)
        file.reject("ENC-5", "quorum_of is 'votes'", [*FULL, "quorum_of"], "votes")
        file.reject("ENC-5", "the quorum's denominator is 0", [*FULL, "quorum", "denominator"], 0)
    manifests.reject("QST-14", "the quorum is 0", [*FULL, "quorum", "numerator"], 0)
    manifests.reject("QST-14", "the quorum is above 1", [*FULL, "quorum", "numerator"], 5)
    manifests.reject("QST-14", "quorum_of stands alone", [*FULL, "quorum"])


def _quorum_outcomes(file: VectorFile) -> None:
    file.rules = (*file.rules, "SEA-26")

    def add(name: str, manifest: Manifest, ballots: int, *counts: dict[str, object]) -> None:
        given = {"counts": {"one": counts}, "ballots": {"one": ballots}}
        file.accept(f"a contest's quorum: {name}", manifest=plain(manifest), **given)

    def count(*votes: int, blank: int = 0, **more: object) -> dict[str, object]:
        return {"blank": blank, "valid": sum(votes), "votes": votes, "struck": [], **more}

    motion, board = named("For", "Against"), question([1, 1], result=MostVotesRule.make(seats=1))
    grades = question([0, 0], result=CountsRule.make(grades=True))
    (lists,) = _lists("one", "PS", "RQ").questions
    lists = lists.replace(result=lists.result.replace(quorum=Threshold(numerator=0, denominator=1)))
    every_rule = _meeting({1: 12}, motion, board, grades, lists, ranking(2), judgment(2))
    for name, blank in (("two of twelve decide nothing", 0), ("a blank vote makes it three", 1)):
        add(
            name,
            every_rule,
            2 + blank,
            *[count(2, 0, blank=blank)] * 3,
            count(2, 0, blank=blank, struck=[[0, 0], [0, 0]]),
            count(2, 0, blank=blank, table=[[0, 2], [0, 0]]),
            count(2, 2, blank=blank, valid=2, table=[[2, 0, 0], [0, 2, 0]]),
        )
    add("no lots are drawn without it", _meeting({1: 12}, board), 2, count(1, 1))
    add("three of thirteen are too few", _meeting({1: 13}, board), 3, count(3, 0))
    strict = named("For", "Against", quorum=Threshold(numerator=1, denominator=2))
    add("a motion misses its own", _meeting({1: 12}, strict, board), 3, count(3, 0), count(3, 0))
    for unit in (None, "people"):
        weighted = _meeting({600: 1, 10: 11}, board, quorum_of=unit)
        add(f"one large owner, counting {unit or 'votes'}", weighted, 1, count(600, 0))
        add(f"three small owners, counting {unit or 'votes'}", weighted, 3, count(30, 0))
    (nobody,) = _lists("one").questions
    nobody = nobody.replace(result=lists.result)
    add("it does not apply without candidates", _meeting({1: 12}, nobody), 0, count())
