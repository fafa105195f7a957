# SPDX-License-Identifier: GPL-3.0-or-later
"""Vectors of format version 6: joiners, substitutes from the same list, the meaning of motions, quorums."""

from __future__ import annotations

from collections.abc import Mapping
from fractions import Fraction

from evote.manifest import Question, QuestionContest, Threshold
from support.doctors_examples import EXAMPLES
from support.questions import judgment
from vectors.cases.elections import TOY
from vectors.cases.file import VectorFile
from vectors.cases.format_version_3 import FULL, _lists, _manifest, _sealed
from vectors.cases.format_version_4 import VERSION
from vectors.library_outputs import plain

PER_SEAT = "substitutes_per_seat"
QUORUMS = {"more than half": Threshold.more_than(Fraction(1, 2)), "seven": Threshold.of_number(7)}


def extend(files: Mapping[str, VectorFile]) -> None:
    _substitute_manifests(files["elections"], files["manifests"])
    _substitute_outcomes(files["contest-outcomes"])
    _joiners(files["elections"], files["manifests"])
    _motion_manifests(files["elections"], files["manifests"])
    _quorum_outcomes(files["contest-outcomes"])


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


def _meeting(motion: Question, quorum: Threshold | None = None):
    return _manifest(QuestionContest.of_questions("One", [motion]).replace(quorum=quorum))


def _motion_manifests(elections: VectorFile, manifests: VectorFile) -> None:
    manifests.rules = (*manifests.rules, "QST-15", "QST-16")
    rule = [*FULL, "questions", 0, "result"]

    def accept(name: str, manifest) -> None:
        elections.accept(f"version 6, with {name}", **_sealed(manifest, TOY.election.keys))
        manifests.accept(f"version 6, with {name}", manifest=plain(manifest))
        for file in (elections, manifests):
            file.reject("ENC-5", "it claims version 5", VERSION, 5)

    accept("an adopting answer", _meeting(Question.of_motion("Etat", ["Ja", "Nein", "Enthaltung"])))
    for other in ("enthaltung", "unknown"):
        manifests.reject("QST-15", f"{other} adopts", [*rule, "adopting"], other)
    manifests.reject("QST-15", "no answer rejects", [*rule, "abstentions"], ["nein", "enthaltung"])
    for name, quorum in QUORUMS.items():
        for owner, path, manifest in (
            ("contest", FULL, _meeting(Question.of_motion("Budget"), quorum=quorum)),
            ("motion", rule, _meeting(Question.of_motion("Budget", quorum=quorum))),
        ):
            accept(f"a {owner}'s quorum of {name}", manifest)
            manifests.reject(
                "QST-16", "its fraction is 1", [*path, "quorum", "numerator"], quorum.denominator
            )
        manifests.reject("QST-16", "the majority is strict", [*rule, "majority", "strict"], True)
    for file in (elections, manifests):
        file.reject("ENC-5", "the minimum is 0", [*rule, "quorum", "minimum"], 0)
        file.reject("ENC-5", "strict is false", [*rule, "quorum", "strict"], False)


def _quorum_outcomes(file: VectorFile) -> None:
    file.rules = (*file.rules, "SEA-28")
    for name, quorum in QUORUMS.items():
        for owner, manifest in (
            ("contest", _meeting(Question.of_motion("Budget"), quorum=quorum)),
            ("motion", _meeting(Question.of_motion("Budget", quorum=quorum))),
        ):
            for voters in (6, 7):
                file.accept(
                    f"a {owner}'s quorum of {name}: {voters} of 12 vote",
                    manifest=plain(manifest),
                    counts={"one": [{"blank": 0, "valid": voters, "votes": [voters, 0], "struck": []}]},
                    ballots={"one": voters},
                )


def _joiners(elections: VectorFile, manifests: VectorFile) -> None:
    manifests.rules = (*manifests.rules, "MAN-26")
    persian, sinhala, emoji = "نیک\u200cنام", "ප්\u200dරියා", "🚴\u200d♀\ufe0f 🏳\ufe0f\u200d🌈"
    graded = judgment(2)
    for where, asked in {
        "a paragraph": graded.replace(details=[persian]),
        "a grade": graded.replace(result=graded.result.replace(grades=[persian, sinhala])),
    }.items():
        name, manifest = (
            f"version 6, with a joiner in {where}",
            _manifest(_lists("one", "P").replace(questions=[asked])),
        )
        elections.accept(name, **_sealed(manifest, TOY.election.keys))
        manifests.accept(name, manifest=plain(manifest))
        for file in (elections, manifests):
            file.reject("ENC-5", "it claims version 5", VERSION, 5)
    contest = _lists("one", "PQ", "RS")
    (asked,) = contest.questions
    first, second = asked.options
    people = [
        person.replace(name=name) for person, name in zip(first.candidates, (sinhala, emoji), strict=True)
    ]
    options = [first.replace(name=persian, affiliation=persian, candidates=people), second]
    contest = contest.with_question(asked.replace(title=emoji, options=options))
    manifest = _manifest(contest.replace(title=persian, body=persian, college=sinhala)).replace(event=sinhala)
    elections.accept("version 6, with joiners", **_sealed(manifest, TOY.election.keys))
    manifests.accept("version 6, with joiners", manifest=plain(manifest))
    other = [*FULL, "questions", 0, "options", 1]
    for file in (elections, manifests):
        file.reject("ENC-5", "it claims version 5", VERSION, 5)
        for where, name in {
            "between Latin letters": "A\u200dB",
            "between digits": "1\u200c2",
            "between Persian digits": "\u06f1\u200c\u06f2",
            "at the start": "\u200cنام",
            "at the end": "نام\u200c",
            "before a space": "نیک\u200c نام",
            "beside another": "نیک\u200c\u200dنام",
            "between a letter and an emoji": "ن\u200d🌈",
            "after a lone variation selector": "1\ufe0f\u200d🌈",
            "among 1000 other characters": "ن\u200c" + "ن" * 999,
        }.items():
            file.reject("ENC-5", f"a joiner stands {where}", [*other, "name"], name)
        file.reject("ENC-5", "a non-joiner stands between emoji", [*other, "name"], "🚴\u200c♀")
        file.reject(
            "ENC-5",
            "a trustee's name has one",
            ["manifest", "policy", "groups", 0, "members", 0, "name"],
            persian,
        )
    manifests.reject("MAN-26", "two lists differ by a joiner", [*other, "name"], "نیکنام")
    manifests.reject(
        "MAN-26",
        "two candidates differ by the kind of joiner",
        [*other, "candidates", 0, "name"],
        "ප්\u200cරියා",
    )
