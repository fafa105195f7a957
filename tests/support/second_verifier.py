# SPDX-License-Identifier: GPL-3.0-or-later
"""`tools/verify_record.py` as a module, and its answers to test vectors: one function for each file that it has a rule for."""

from __future__ import annotations

import json
import sys
from base64 import urlsafe_b64encode
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from copy import deepcopy
from importlib.util import module_from_spec, spec_from_file_location
from pathlib import Path
from types import ModuleType
from typing import Any

import gmpy2
import pytest

TOOL = Path(__file__).parents[2] / "tools" / "verify_record.py"
Given = Mapping[str, Any]
Gives = dict[str, Any]


def _power(base: int, exponent: int, modulus: int) -> int:
    return int(gmpy2.powmod(base, exponent, modulus))


def load() -> ModuleType:
    """Return the second verifier, with GMP's `pow` in place of Python's, under which a record takes five times as long.

    All of its own code runs. Tests that start it as a program use Python's `pow`.
    """
    spec = spec_from_file_location("verify_record", TOOL)
    module = module_from_spec(spec)
    spec.loader.exec_module(module)
    module.pow = _power
    return module


def load_list_check(verifier: ModuleType) -> ModuleType:
    """Return `tools/verify_attendance.py`, which imports the second verifier."""
    spec = spec_from_file_location("verify_attendance", TOOL.with_name("verify_attendance.py"))
    module = module_from_spec(spec)
    with pytest.MonkeyPatch.context() as patch:
        patch.setitem(sys.modules, "verify_record", verifier)
        spec.loader.exec_module(module)
    return module


SECOND = load()
LIST_CHECK = load_list_check(SECOND)
ELECTIONS: dict[str, Given] = {}
"""Name -> seal, manifest and keys, as `elections.json` has them."""


class Judge(SECOND.Verifier):
    """The verifier of an election whose files are at hand as JSON values or bytes."""

    def __init__(self, **files: Any) -> None:
        super().__init__(None, "end", b"")
        self.given = files
        self.files = {f"{name}.json" for name in files}

    def data(self, path: str, rule: str = "REC-2", limit: int = 2**26) -> bytes:
        found = self.given[path.removesuffix(".json")]
        return found if isinstance(found, bytes) else SECOND.canonical(found)

    def take_up(self, *names: str) -> None:
        """Read files into the attributes that the steps expect."""
        for name in names:
            setattr(self, name, self.read(f"{name}.json", name))

    def refusal(self, ballot: bytes) -> str:
        """Return the rule that one ballot breaks, or nothing if it is right."""
        try:
            self.ballot_rules(SECOND.parse(ballot, "ballot", self.bits, "ballot"), "ballot", set())
        except SECOND.Refused as refusal:
            return str(refusal).split()[0]
        return ""


def second_report(record: Path, until: str = "end") -> Any:
    """Return the second verifier after it has verified a folder: see its `findings` and `notes`."""
    verifier = SECOND.Verifier(SECOND.Record(str(record)), until, b"")
    verifier.verify()
    assert verifier.unchecked == ""
    return verifier


def judged(manifest: Any) -> Judge:
    """Return the judge of a manifest whose rules it has checked."""
    judge = Judge(manifest=manifest)
    judge.take_up("manifest")
    judge.manifest_rules()
    judge.contest_rules()
    judge.paper_rules()
    judge.policy_rules()
    return judge


def of_files(seal: Any, manifest: Any, keys: Any, **files: Any) -> Judge:
    """Return the judge of an election, with its manifest and keys checked. `refusal` then judges single ballots."""
    judge = Judge(seal=seal, manifest=manifest, keys=keys, **files)
    judge.take_up("seal", "manifest", "keys")
    judge.election = judge.seal.sha
    judge.manifest_rules()
    judge.contest_rules()
    judge.policy_rules()
    judge.key()
    return judge


def of_record(record: Path) -> Judge:
    """Return the judge of the election that is sealed in this folder."""
    return of_files(*((record / f"{name}.json").read_bytes() for name in ("seal", "manifest", "keys")))


def seats_file(judge: Judge, contest: Any, counts: Counter, lots: Mapping[str, Any]) -> bytes:
    """Return `seats/<contest>.json` as the second verifier derives it; `lots` has the drawings by name."""
    judge.counts = {contest.id: counts}
    judge.given |= {f"lots/{name}": drawing for name, drawing in lots.items()}
    judge.files |= {f"lots/{name}.json" for name in lots}
    text = json.dumps(
        judge.outcome(contest), default=lambda data: urlsafe_b64encode(data).decode().rstrip("=")
    )
    return SECOND.canonical(json.loads(text))


def list_counts(contest: Any, counts: Sequence[int] | None) -> Counter:
    """Return the counts of a contest of lists, blank first, by the counters of the second verifier."""
    counters = [(contest.id, name) for name in ("blank", *SECOND.ids(contest.lists))]
    return Counter({"weight": sum(counts), **dict(zip(counters, counts, strict=True))} if counts else {})


def of_election(given: Given, **files: Any) -> Judge:
    """Return the judge of the election that a case names, with its manifest and keys checked."""
    return of_files(**{**ELECTIONS[given["election"]], **files})


def texts(given: Given) -> None:
    SECOND.typed("text", given["text"], 0, "text")


def documents(given: Given) -> None:
    data = given["text"].encode() if "text" in given else bytes.fromhex(given["hex"])
    SECOND.parse(data, "event", 0, "event")


def signatures(given: Given) -> None:
    key, signature = bytes.fromhex(given["key"]), bytes.fromhex(given["signature"])
    SECOND.check(len(key) == 32 and SECOND.usable(key), "BRD-5 key")
    SECOND.check(SECOND.signed(key, given["message"].encode(), signature), "BRD-6 signature")


def manifests(given: Given) -> None:
    judged(given["manifest"])


def key_records(given: Given) -> None:
    judge = of_election(given, keys=given["keys"])
    judge.modulus()
    judge.commitments()


def moduli(given: Given) -> None:
    judge, bits = Judge(), SECOND.SETS[given["parameters"]]
    judge.bits, judge.n = bits, int.from_bytes(SECOND.typed("bytes", given["modulus"], 0, "modulus"))
    judge.keys = SECOND.Object(
        certificate=SECOND.typed("certificate", given["certificate"], bits, "certificate")
    )
    judge.modulus()


def drills(given: Given) -> None:
    judge = of_election(given, drill=given["drill"])
    judge.seal.drill = SECOND.sha(SECOND.canonical(given["drill"]))
    judge.drill()


def note_keys(given: Given) -> None:
    SECOND.note_key(given["text"], {"notes": 1, "cosignatures": 4}[given["signs"]], "BRD-5 key")


def checkpoints(given: Given) -> None:
    judge = Judge(checkpoint=given["note"].encode())
    judge.seal_keys, judge.witnesses = [SECOND.note_key(given["key"], 1, "BRD-5 key")], []
    judge.checkpoint("checkpoint", "REC-2")


def drawings(given: Given) -> None:
    judge, subject = Judge(drawing=given["drawing"]), given["subject"]
    judge.manifest = SECOND.Object(origin=subject["origin"], parameters="toy-512")
    judge.take_up("drawing")
    election = SECOND.typed("bytes", subject["election"], 0, "election")
    judge.drawing_rules(judge.drawing, subject["purpose"], subject["contest"], subject["items"], election)


def seats_records(given: Given) -> None:
    judge = of_election(given)
    one = judge.contests[given["contest"]]
    one.withheld = not given["counts"]
    lots = {one.id: given["drawing"][0]} if given["drawing"] else {}
    seats_file(judge, one, list_counts(one, given["counts"]), lots)


def merges(given: Given) -> Gives:
    ballots = {one["id"]: one["ballots"] for one in given["units"]}
    sealed = any(isinstance(one, list) for one in ballots.values())
    numbers = {unit: Counter(one if sealed else [1] * one) for unit, one in ballots.items()}
    plan = SECOND.Object(
        units=[SECOND.Object(one) for one in given["units"]], accept_small=given["accept_small"]
    )
    groups = SECOND.merge(plan, numbers, given["minimum"], 2 if sealed else 1)
    return {"groups": [SECOND.ids(group) for group in groups]}


def of_modulus(given: Given, **files: Any) -> Judge:
    """Return a judge that knows only the key."""
    bits = SECOND.SETS[given["parameters"]]
    judge, n = Judge(**files), SECOND.typed("modn", given["modulus"], bits, "modulus")
    judge.bits, judge.n, judge.nn = bits, n, n * n
    judge.H2 = pow(SECOND.hash_to_unit(n, "h", 0), 4 * n, n * n)
    return judge


def selections(given: Given) -> None:
    judge = of_modulus(given)
    part, bits = SECOND.Object, judge.bits
    unit = part(id=given["unit"], weights=range(1, 10))
    lists = [part(id=str(number), candidates=[]) for number in range(1, given["options"])]
    contest = part(id=given["contest"], ballot="list", version=1, lists=lists, drawing=[], units=[unit])
    contest.b, contest.questions = given["digit_bits"], SECOND.questions(contest)
    contest.plan = SECOND.plan(contest, bits // 2 - 2)
    judge.units, judge.contests = {unit.id: unit}, {contest.id: contest}
    names = ("election", "contest", "unit", "weight", "ciphertext", "proof")
    ballot = {"type": "evote/ballot", "version": 1, **{name: given[name] for name in names}}
    found = SECOND.parse(SECOND.canonical(ballot), "ballot", bits, "ballot")
    judge.election = found.election
    judge.ballot_rules(found, "ballot", set())


def ballots(given: Given) -> None:
    judge = of_election(given)
    judge.ballot_rules(
        SECOND.parse(SECOND.canonical(given["ballot"]), "ballot", judge.bits, "ballot"), "ballot", set()
    )


def counts(given: Given) -> None:
    judge = of_modulus(given, **{f"results/{one['unit']}": one for one in given["count"]["results"]})
    part, contest = SECOND.Object, SECOND.typed("contest", given["contest"], 0, "contest")
    unit = part(id="one", weights=range(1, 2 ** given["digit_bits"]))
    contest.update(version=1 if "lists" in contest else 2, b=given["digit_bits"], units=[unit])
    contest.questions = SECOND.questions(contest)
    contest.plan = SECOND.plan(contest, judge.bits // 2 - 2)
    judge.units, judge.contests = {unit.id: unit}, {contest.id: contest}
    judge.manifest = part(parameters=given["parameters"], contests=[contest])
    judge.election, products = bytes(32), {}
    cast = [
        SECOND.parse(SECOND.canonical(one), "ballot", judge.bits, "ballot")
        for one in given["count"]["ballots"]
    ]
    for ballot in cast:
        judge.ballot_rules(ballot, "ballot", set())
        for k, c in enumerate(ballot.ciphertexts, 1):
            products[k] = products.get(k, 1) * pow(c, ballot.weight, judge.nn)
    group = {"contest": contest.id, "ballots": len(cast), "weight": sum(ballot.weight for ballot in cast)}
    judge.totals = {
        name: part(group, ciphertext=judge.encrypted(total.form, products))
        for name, total in SECOND.sum_names(contest, unit.id).items()
    }
    judge.openings()


def asked(contest: Any) -> Any:
    """Return a contest of questions, given as a JSON value, as the rules of the manifest leave it."""
    made = SECOND.typed("contest", deepcopy(contest), 0, "contest")
    made.update(version=2, questions=SECOND.questions(made))
    return made


def question_counts(contest: Any, counts: Sequence[Given]) -> Counter:
    """Return the fields of each question's `QuestionCount` by the counters of the second verifier."""
    found = Counter(weight=counts[0]["blank"] + counts[0]["valid"])
    for question, count in zip(contest.questions, counts, strict=True):
        found[question.id, "blank"] = count["blank"]
        for option, votes in zip(question.options, count["votes"], strict=True):
            found[question.id, option.id] = votes
        for option, row in zip(question.options, count.get("table") or count.get("struck", ()), strict=False):
            found.update({(question.id, option.id, place): times for place, times in enumerate(row)})
    return found


def ballot_plans(given: Given) -> Gives:
    def written(form: Mapping[int, int]) -> dict[str, str]:
        return {str(k): str(multiple) for k, multiple in form.items()}

    contest, labels = asked(given["contest"]), {}
    for number, question in enumerate(contest.questions):
        labels[question.id, "blank"] = [number, 0]
        for place, option in enumerate(question.options, 1):
            labels[question.id, option.id] = [number, place]
            preferential = question.result.rule in SECOND.PREFERENTIAL
            columns = question.result.get("grades", question.options) if preferential else option.candidates
            labels |= {(question.id, option.id, i): [number, place, i] for i in range(len(columns))}
    contest.b = given["digit_bits"]
    plan = SECOND.plan(contest, given["room"])
    return {
        "clauses": [list(map(written, clause)) for clause in plan.clauses],
        "sums": [
            {"form": written(one.form), "labels": [labels.get(counter, []) for counter in one.counters]}
            for one in plan.sums
        ],
    }


def question_outcomes(given: Given) -> Gives:
    contest = asked(given["contest"])
    contest.update(weight=given["registered"], withheld=False)
    seats = seats_file(of_election(given), contest, question_counts(contest, [given["count"]]), {})
    return {"outcome": json.loads(seats)["questions"][0]}


def contest_outcomes(given: Given) -> Gives:
    judge, seats = judged(given["manifest"]), {}
    judge.election = bytes(32)
    judge.paper = [SECOND.typed("evote/paper", given["act"], 0, "act")] if "act" in given else []
    for contest in sorted(judge.manifest.contests, key=lambda one: "substitutes_of" in one):
        contest.withheld = False
        counts = question_counts(contest, given["counts"][contest.id])
        counts["ballots"] = given.get("ballots", {}).get(contest.id, 0)
        judge.counts = {contest.id: counts}
        judge.add_paper(contest)
        seats[contest.id] = json.loads(seats_file(judge, contest, judge.counts[contest.id], {}))
    audience = SECOND.audience(judge.manifest)
    return {"seats": seats, "audience": {name: list(map(str, both)) for name, both in audience.items()}}


def in_force(judge: Judge, given: Given) -> Any:
    """Return the hours after a case's amendments."""
    now = SECOND.Object(judge.manifest.timetable, paper=judge.manifest.get("paper"))
    for act in given.get("amendments", ()):
        judge.amend(SECOND.parse(SECOND.canonical(act), "amend", 0, "amendment"), now, [], set(), "amendment")
    return now


def of_manifest(given: Given) -> Judge:
    """Return the judge of the election that a case names, without its key."""
    sealed = ELECTIONS[given["election"]]
    judge = judged(sealed["manifest"])
    judge.election = SECOND.sha(SECOND.canonical(sealed["seal"]))
    return judge


def paper_hours(given: Given) -> Gives:
    now = in_force(of_manifest(given), given)
    return {name: now[name] for name in ("closes", "grace_ends", "paper")}


def paper_acts(given: Given) -> Gives:
    judge = of_manifest(given)
    judge.close = SECOND.parse(SECOND.canonical(given["closing"]), "close", 0, "closing")
    act = SECOND.parse(SECOND.canonical(given["act"]), "paper", 0, "act")
    judge.paper_act(act, given["number"], in_force(judge, given).paper, "act")
    return {"signed": urlsafe_b64encode(SECOND.statement(act, "act", "signatures")).decode().rstrip("=")}


def paper_totals(given: Given) -> Gives:
    return contest_outcomes(given)


def sealed_circles(given: Given) -> None:
    of_files(**given).circle()


def of_service(given: Given) -> Judge:
    """Return the judge of what the service supplies, with seal and manifest checked."""
    judge = Judge(**{**ELECTIONS[given["election"]], **given["service"]})
    judge.record = SECOND.Object(names=lambda: judge.files, left=())
    judge.seal_and_files()
    judge.manifest_rules()
    return judge


def credential_manifests(given: Given) -> None:
    of_service(given).contest_rules()


def credential_notes(given: Given) -> Gives:
    note = LIST_CHECK.read_note(given["note"].encode(), SECOND.note_key(given["issuer"], 1, "ELG-4 issuer"))
    return note | {"key": urlsafe_b64encode(note.key).decode().rstrip("=")}


def credential_lists(given: Given) -> Gives:
    judge, files = of_service(given), (given["service"]["list"], given["keys_csv"], given["notes_csv"])
    close = judge.read("closing.json", "close") if "closing" in given["service"] else None
    return LIST_CHECK.check_list(judge, close, *map(str.encode, files))


ANSWERS: Mapping[str, Callable[[Given], Gives | None]] = {
    one.__name__.replace("_", "-"): one
    for one in (texts, documents, signatures, manifests, key_records, moduli, drills, note_keys, checkpoints, drawings, merges, seats_records, selections, ballots, counts, ballot_plans, question_outcomes, contest_outcomes, sealed_circles, credential_manifests, credential_notes, credential_lists, paper_hours, paper_acts, paper_totals)
}  # fmt: skip
"""File name without `.json` -> what raises `SECOND.Refused` where a case must be refused."""


def answer(name: str, given: Given) -> Gives | str:
    """Return what the second verifier makes of a case, nothing where it only accepts; or the rule by which it refuses it."""
    try:
        return ANSWERS[name](json.loads(json.dumps(given))) or {}
    except SECOND.Refused as refusal:
        return str(refusal).split()[0]
