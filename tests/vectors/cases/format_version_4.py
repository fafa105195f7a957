# SPDX-License-Identifier: GPL-3.0-or-later
"""Vectors of format version 4: voting options, reserved seats by age, a quorum of people, and "None of the above"."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from typing import Any

from evote._core.manifest.threshold import HALF
from evote.manifest import Manifest, MostVotesRule, Question
from support.questions import contest, judgment, named, question, ranking
from support.simulator import draft, sealed_manifest
from vectors.cases.elections import TOY
from vectors.cases.file import VectorFile
from vectors.cases.format_version_3 import FULL, RULE, _lists, _manifest, _reserving, _sealed
from vectors.library_outputs import plain

OPTIONS, VERSION = [*FULL, "questions", 0, "options"], ["manifest", "version"]


def extend(files: Mapping[str, VectorFile]) -> None:
    _manifests(files["elections"], files["manifests"])
    _outcomes(files["contest-outcomes"])


def reserved_to(rule: str, managers: str = "SQA") -> Manifest:
    """The managers are older from list to list."""
    lists = _reserving(_lists("one", "PS", "RQ", "A"), managers)
    (asked,) = lists.questions
    return _manifest(lists.with_question(asked.replace(result=asked.result.replace(reserved_to=rule))))


def owners(quorum_of: str | None) -> Manifest:
    """One owner has 600 votes, and four have 100."""
    asked = named("For", "Against", quorum=HALF, quorum_of=quorum_of)
    plan = draft([contest(asked)], policy=TOY.manifest.policy, origin=TOY.manifest.origin)
    return sealed_manifest(plan, {"one-all": Counter({600: 1, 100: 4})})


def rejecting(asked: Question) -> Manifest:
    """The last option means "None of the above"."""
    return _manifest(contest(asked.with_none_of_the_above(asked.ids[-1])))


def names(size: int, seats: int) -> Question:
    return question([1] * size, result=MostVotesRule.make(seats=seats, tie_rule=["oldest-candidate"]))


def run_off(asked: Question) -> Question:
    return asked.replace(result=asked.result.replace(tie_rule=["run-off"]))


def _manifests(elections: VectorFile, manifests: VectorFile) -> None:
    manifests.rules = (*manifests.rules, "QST-12")

    def add(name: str, field: str, manifest: Manifest) -> None:
        elections.accept(f"version 4, with {name}", **_sealed(manifest, TOY.election.keys))
        manifests.accept(f"version 4, with {name}", manifest=plain(manifest))
        for file in (elections, manifests):
            file.reject("ENC-5", "it claims version 3", VERSION, 3)
            file.reject("ENC-5", f"an empty {field}", [*RULE, field], "")

    for field, value, wrong in (
        ("checking_minutes", 5, (4, 10_081)),
        ("early_closing", True, (False, "true")),
        ("sign_in", "link", ("password",)),
        ("ballot_audit", False, (True, "false")),
    ):
        chosen = owners(None).replace(version=4, **{field: value})
        elections.accept(f"version 4, with {field}", **_sealed(chosen, TOY.election.keys))
        elections.reject("ENC-5", "it claims version 3", VERSION, 3)
        for other in wrong:
            elections.reject("ENC-5", f"{field} is {other!r}", ["manifest", field], other)

    for asked in (ranking(2), judgment(2), names(2, 1)):
        add(f"a run-off under {asked.result.rule}", "tie_rule", _manifest(contest(run_off(asked))))
    add("a reserved seat for the oldest", "reserved_to", reserved_to("oldest-candidate", ""))
    for file in (elections, manifests):
        file.reject("ENC-5", "a run-off between lists", [*RULE, "tie_rule"], ["run-off"])
    manifests.reject("QST-11", "no seat is reserved", [*RULE, "reserved"])
    add("a quorum of people", "quorum_of", owners("people"))
    for asked in (ranking(2), judgment(2), names(2, 1)):
        add(f"none of the above under {asked.result.rule}", "none_of_the_above", rejecting(asked))
    manifests.reject("QST-12", "it is no option", [*RULE, "none_of_the_above"], "o3")
    manifests.reject(
        "QST-12", "it has a candidate", [*OPTIONS, 1, "candidates"], [{"name": "N", "age_rank": 2}]
    )
    manifests.reject("QST-12", "it is the only option", [*OPTIONS, 0])


def _outcomes(file: VectorFile) -> None:
    file.rules = (*file.rules, "SEA-24", "SEA-25")

    def add(name: str, manifest: Manifest, votes: list[int], ballots: int = 0, **more: Any) -> None:
        count = {"blank": 0, "valid": sum(votes), "votes": votes, "struck": [], **more}
        people = {"ballots": {"one": ballots}} if ballots else {}
        file.accept(name, manifest=plain(manifest), counts={"one": [count]}, **people)

    for rule in ("oldest-candidate", "most-votes"):
        add(f"a reserved seat by {rule}", reserved_to(rule), [6, 4, 1], struck=[[0, 0], [0, 0], [0]])
    for unit, manifest in (("votes", owners(None)), ("people", owners("people"))):
        add(f"a quorum of {unit}, and one large owner votes", manifest, [600, 0], 1)
        add(f"a quorum of {unit}, and four small owners vote", manifest, [300, 100], 4)
    two_seats = _manifest(contest(run_off(names(4, 2))))
    add("a run-off for the second seat", two_seats, [3, 5, 1, 3])
    add("a run-off for both seats", two_seats, [3, 3, 1, 3])
    add("no run-off between two who both win", two_seats, [3, 3, 1, 1])
    add("no run-off level with none of the above", rejecting(run_off(names(3, 1))), [3, 3, 3])
    for asked, table in ((ranking(2), [[0, 1], [1, 0]]), (judgment(2), [[1, 1, 0], [1, 1, 0]])):
        tied = _manifest(contest(run_off(asked)))
        add(f"a run-off under {asked.result.rule}", tied, list(map(sum, table)), valid=2, table=table)
    add("none of the above has most votes", rejecting(names(3, 1)), [2, 2, 5])
    add("one is ahead of none of the above, and one level with it", rejecting(names(3, 2)), [5, 3, 3])
    add("a tie ahead of none of the above", rejecting(names(3, 1)), [4, 4, 3])
    for name, asked, table in (
        ("first by Schulze", ranking(3), [[0, 3, 0], [0, 0, 0], [3, 3, 0]]),
        ("second by Borda", ranking(3, seats=2, method="borda"), [[0, 3, 3], [0, 0, 0], [0, 3, 0]]),
        ("second by majority judgment", judgment(3, seats=3), [[0, 0, 3], [3, 0, 0], [0, 3, 0]]),
    ):
        add(f"none of the above is {name}", rejecting(asked), list(map(sum, table)), valid=3, table=table)
