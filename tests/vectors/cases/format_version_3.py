# SPDX-License-Identifier: GPL-3.0-or-later
"""Vectors of format version 3: its manifests and their outcomes, and the seal that binds a circle."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from typing import Any

from evote._core.encoding.canonical_document_base import Document
from evote._core.manifest.ballot_options import Partner
from evote._core.manifest.contests import AnyContest
from evote._core.manifest.reserved_seats import with_reserved_seats
from evote._core.manifest.result_rules import AnswerRule
from evote._core.manifest.threshold import HALF
from evote._core.record.keys import KeyRecord
from evote.manifest import Candidate, Manifest, Profession, Question, SeatsRule, Threshold
from records.dkg_keys import made_in_a_circle
from records.honest import small_bureau
from support.questions import contest, question
from support.simulator import draft, sealed_manifest
from vectors.cases.elections import TOY
from vectors.cases.file import VectorFile
from vectors.library_outputs import plain, text_of

FULL, SUBSTITUTES, EMPTY, MOTION = (["manifest", "contests", index] for index in range(4))
ASKED, NOBODY = [*MOTION, "questions", 0], [*EMPTY, "questions", 0]
RULE, PEOPLE = [*FULL, "questions", 0, "result"], [*FULL, "questions", 0, "options", 1, "candidates"]


def files() -> Iterator[VectorFile]:
    yield from (_outcomes(), _sealed_circles())


def _lists(name: str, *lists: str, seats: int = 2, **fields: Any) -> AnyContest:
    """Return a works council's contest; each letter of a list is a candidate, and the earlier letter is the older."""
    rule = {"method": "highest-average", "tie_rule": ["oldest-candidate"], "incomplete": "second"}
    asked = question([1] * max(1, len(lists)), strike=True)
    options = [
        option.replace(candidates=[Candidate.make(name=one, age_rank=ord(one)) for one in names])
        for option, names in zip(asked.options, lists, strict=False)
    ]
    result = SeatsRule.make(seats=seats, quorum=HALF, struck="behind", **rule)
    return contest(asked.replace(options=options, result=result), id=name).replace(**fields)


def _reserving(lists: AnyContest, managers: str) -> AnyContest:
    """Reserve one seat for the candidates with these letters."""
    (asked,) = lists.questions
    options = [
        option.replace(
            candidates=[
                one.replace(category="Cadres") if one.name in managers else one for one in option.candidates
            ]
        )
        for option in asked.options
    ]
    return lists.with_question(with_reserved_seats(asked.replace(options=options), {"Cadres": 1}))


def _motion(numerator: int, denominator: int, of: str) -> Question:
    majority = Threshold.make(numerator=numerator, denominator=denominator)
    asked = question(
        [0] * 3, result=AnswerRule.make(majority=majority, of=of, quorum=HALF, abstentions=["o3"])
    )
    names = zip(asked.options, ("For", "Against", "Abstention"), strict=True)
    return asked.replace(options=[one.replace(name=name) for one, name in names])


def _manifest(*contests: AnyContest, voters: int = 12, **changes: Any) -> Manifest:
    plan = draft(contests, **{"policy": TOY.manifest.policy, "origin": TOY.manifest.origin} | changes)
    return sealed_manifest(plan, {unit.id: Counter({1: voters}) for unit in plan.counting.units})


def _with_every_field() -> Manifest:
    text = Profession.make(file="motion.pdf", digest=bytes(32))
    motion = _motion(1, 3, "voters").replace(
        details=["First paragraph.", "Second paragraph."], attachment=text
    )
    return _manifest(
        _reserving(_lists("full", "PQ", "RS"), "S"),
        _lists("substitutes", "QT", "UV", substitutes_of="full"),
        _lists("empty"),
        contest(motion, id="meeting"),
    )


def _sealed(manifest: Manifest, keys: KeyRecord, circle: Document | None = None) -> dict[str, Any]:
    """Return seal, manifest and keys; nobody has signed, as mode TEST allows."""
    bound = {"version": 3, "circle": circle.digest()} if circle else {}
    seal = TOY.election.seal.replace(manifest=manifest.digest(), keys=keys.digest(), signatures=(), **bound)
    return {"seal": plain(seal), "manifest": plain(manifest), "keys": plain(keys)}


def _of_a_circle(circle: Document | None) -> dict[str, Any]:
    manifest = _manifest(contest(question([0, 0])), policy=small_bureau())
    return _sealed(manifest, made_in_a_circle(small_bureau()).finished.keys, circle)


def add_elections(file: VectorFile) -> None:
    """Add what a voter's device must read and refuse."""
    file.accept("a manifest of version 3", **_sealed(_with_every_field(), TOY.election.keys))
    file.reject("ENC-5", "it claims version 2", ["manifest", "version"], 2)
    file.reject("ENC-5", "details without a paragraph", [*ASKED, "details"], [])
    file.reject("ENC-5", "no abstentions", [*ASKED, "result", "abstentions"], [])
    file.reject("ENC-5", "substitutes of an empty name", [*SUBSTITUTES, "substitutes_of"], "")
    file.reject("ENC-5", "no reserved seats", [*RULE, "reserved"], [])
    file.reject("ENC-5", "an empty category", [*PEOPLE, 1, "category"], "")
    file.accept("a seal of version 3", **_of_a_circle(made_in_a_circle(small_bureau()).finished.circle))
    file.reject("ENC-5", "without the circle's digest", ["seal", "circle"])
    file.reject("ENC-5", "it claims version 1", ["seal", "version"], 1)
    file.reject("ENC-5", "it claims version 2", ["seal", "version"], 2)


def add_manifests(file: VectorFile) -> None:
    """Add the rules that a verifier applies to a manifest of version 3."""
    manifest = plain(_with_every_field())
    file.accept("version 3, with all that it adds", manifest=manifest)
    names = [*SUBSTITUTES, "questions", 0, "options", 1, "candidates", 0, "name"]
    profession = [{"file": "motion.pdf", "digest": text_of(b"p" * 32)}]
    file.reject("ENC-1", "details that are null", [*ASKED, "details"], None)
    file.reject("ENC-5", "a unit without weights", ["manifest", "roll", 0, "weights"])
    file.reject("MAN-1", "two files of one name", [*ASKED, "options", 0, "professions"], profession)
    file.reject("MAN-17", "substitutes of an unknown contest", [*SUBSTITUTES, "substitutes_of"], "other")
    file.reject("MAN-17", "substitutes of a motion", [*SUBSTITUTES, "substitutes_of"], "meeting")
    file.reject("MAN-17", "substitutes of themselves", [*SUBSTITUTES, "substitutes_of"], "substitutes")
    file.reject("MAN-17", "substitutes of substitutes", [*EMPTY, "substitutes_of"], "substitutes")
    file.reject("MAN-17", "two contests of substitutes", [*EMPTY, "substitutes_of"], "full")
    file.reject("MAN-17", "a full members' candidate is named twice", names, "Q")
    motion = manifest["contests"][3]["questions"][0] | {"id": "second"}
    file.reject("QST-9", "a question beside one without options", [*EMPTY, "questions", 1], motion)
    file.reject("QST-1", "two marks without options", [*NOBODY, "most"], 2)
    file.reject("QST-10", "an abstention that is no option", [*ASKED, "result", "abstentions"], ["o4"])
    file.reject("QST-10", "abstentions out of order", [*ASKED, "result", "abstentions"], ["o3", "o2"])
    file.reject("QST-10", "an abstention twice", [*ASKED, "result", "abstentions"], ["o3", "o3"])
    file.reject("QST-10", "only an abstention", [*ASKED, "options"], motion["options"][2:])
    reserve = {"category": "Cadres", "seats": 1}
    file.reject("QST-11", "a category without a seat", [*PEOPLE, 0, "category"], "Ouvriers")
    file.reject("QST-11", "a category is reserved twice", [*RULE, "reserved"], [reserve, reserve])
    file.reject("QST-11", "more seats are reserved than there are", [*RULE, "reserved", 0, "seats"], 3)
    file.reject("QST-11", "reserved seats, and ties by lot", [*RULE, "tie_rule"], ["lot"])
    file.reject("QST-11", "reserved seats, and namesakes on a list", [*PEOPLE, 0, "name"], "S")
    file.accept("version 2, with lists", manifest=plain(_manifest(_lists("full", "PQ", "RS"))))
    file.reject("ENC-5", "reserved seats", [*RULE, "reserved"], [reserve])
    file.reject("ENC-5", "a category", [*PEOPLE, 0, "category"], "Cadres")
    file.accept(
        "version 2, with a motion",
        manifest=plain(_manifest(contest(question([0, 0], result=AnswerRule.make())))),
    )
    asked = [*FULL, "questions", 0]
    file.reject("ENC-5", "details", [*asked, "details"], ["A paragraph."])
    file.reject("ENC-5", "an attachment", [*asked, "attachment"], profession[0])
    file.reject("ENC-5", "an abstention", [*asked, "result", "abstentions"], ["o2"])
    file.reject("ENC-5", "the base of all voters", [*asked, "result", "of"], "voters")
    file.reject("ENC-5", "no options", [*asked, "options"], [])
    file.reject("ENC-5", "substitutes", [*FULL, "substitutes_of"], "one")
    file.reject("QST-7", "a majority of one third", [*asked, "result", "majority", "denominator"], 3)


def _outcomes() -> VectorFile:
    file = VectorFile(
        "contest-outcomes",
        "A manifest and the votes of each question give the published seats, under an election id of 32 zero bytes, "
        "and each union's share and weight as fractions.",
        ("SEA-6", "SEA-11", "SEA-15", "SEA-16", "SEA-19", "SEA-21", "SEA-23"),
    )

    def add(name: str, manifest: Manifest, *votes: list[int], blank: int = 0) -> None:
        counts = {}
        for one, marks in zip(manifest.contests, votes, strict=True):
            (asked,) = one.questions
            struck = [[0] * len(option.candidates) for option in asked.options if asked.strike]
            counts[one.id] = [{"blank": blank, "valid": sum(marks), "votes": marks, "struck": struck}]
        file.accept(name, manifest=plain(manifest), counts=counts)

    def pair(full: list[str], *substitutes: str, seats: int = 2) -> Manifest:
        second = _lists("substitutes", *substitutes, seats=seats, substitutes_of="full")
        return _manifest(second, _lists("full", *full, seats=seats))

    add("the next on the list replaces a full member", pair(["PS"], "PQR"), [9], [9])
    add("a seat stays vacant, though another list has names", pair(["PQ"], "PQR", "UV"), [9, 1], [9])
    add("without a quorum nobody is a full member", pair(["PQ"], "PQ"), [6], [5])
    add("in a tie, a full member is the youngest", pair(["P"], "P", "Z", seats=1), [4, 4], [9])
    tie_rule = [*FULL, "questions", 0, "result", "tie_rule"]
    file.reject("SEA-6", "by lot, and none is drawn", tie_rule, ["lot"])
    add("no candidates for full members", pair([], "PQ"), [9], [])

    for name, managers, votes in (
        ("is filled by the ordinary rules", "R", [6, 4, 1]),
        ("goes to the candidate with most votes, on a list that has a seat", "QST", [6, 4, 1]),
        ("goes to a list without seats", "T", [6, 4, 1]),
        ("stays vacant if its candidate has no vote", "T", [6, 4, 0]),
        ("is not filled without the quorum", "T", [2, 1, 1]),
    ):
        add(
            f"a reserved seat {name}", _manifest(_reserving(_lists("full", "PQ", "RS", "T"), managers)), votes
        )
    second = _reserving(_lists("substitutes", "PQ", "RS", substitutes_of="full"), "QS")
    add("a full member takes no reserved seat", _manifest(second, _lists("full", "Q")), [6, 4], [9])

    first = _lists("full", "A", "B", "C", "D")
    a, b, c, d = first.questions[0].options
    joint = [Partner.make(name="Alpha", parts=7), Partner.make(name="Beta", parts=3)]
    lists = [
        a.replace(unions=joint),
        *(one.replace(affiliation="Gamma") for one in (b, c)),
        d.replace(affiliation="Beta"),
    ]
    unions = _manifest(first.replace(questions=[first.questions[0].replace(options=lists)]), voters=100)
    add("separate lists of one affiliation stay apart", unions, [50, 10, 9, 31])
    add("version 2 adds them up, but not for the audience", unions.replace(version=2), [50, 10, 9, 31])

    for of in ("valid", "voters", "registered"):
        add(
            f"7 for, 3 against, 1 abstention: two thirds of the {of}",
            _manifest(contest(_motion(2, 3, of))),
            [7, 3, 1],
        )
    simple, third = (_manifest(contest(_motion(1, parts, "valid"))) for parts in (2, 3))
    add("abstentions never win, but count for the quorum", simple, [1, 0, 4], blank=1)
    add("a third is enough only with more votes than the others", third, [4, 5, 0])
    add("a third each, and nobody wins", third, [4, 4, 0])
    return file


def _sealed_circles() -> VectorFile:
    file = VectorFile(
        "sealed-circles",
        "Seal, manifest, keys and circle.json, which must vouch for the key and be the one that the seal binds.",
        ("ACT-1", "DKG-9"),
    )
    made = made_in_a_circle(small_bureau())
    circle, invented = made.finished.circle, plain(made.with_observer("Invented"))
    file.accept("the seal binds the circle", **_of_a_circle(circle), circle=plain(circle))
    file.reject("ACT-1", "another observer", ["circle"], invented)
    file.accept("a seal of version 1 cannot notice another observer", **_of_a_circle(None), circle=invented)
    for change, other in {
        "an observer has an absent trustee's name": made.with_observer("Jeanne Noël"),
        "an observer has a participant's name in capitals": made.with_observer("ANNE LEFÈVRE"),
        "the observer has not signed": made.unsigned(),
        "a participant is called absent": made.without_second(),
    }.items():
        file.reject("DKG-9", change, ["circle"], plain(other))
    file.reject("DKG-9", "an absent trustee is left out", ["circle", "absent", 0])
    dealt = _sealed(_with_every_field(), TOY.election.keys)
    file.accept("a dealer's key, for which circle.json is not read", **dealt, circle=plain(circle))
    file.reject(
        "ACT-1",
        "the seal binds a circle",
        ["seal"],
        _sealed(_with_every_field(), TOY.election.keys, circle)["seal"],
    )
    return file
