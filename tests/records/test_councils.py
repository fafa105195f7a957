# SPDX-License-Identifier: GPL-3.0-or-later
"""SEA-11, SEA-19, SEA-21, SEA-22, SEA-29, QST-9, BOX-21: both verifiers and a third program agree on random works councils.

Each verifier reads the manifest's bytes and derives the seats from counts. The library makes the second round's ballot,
which is then held and compared in the same way.
"""

from __future__ import annotations

import json
import random
from collections import Counter
from collections.abc import Iterator
from dataclasses import asdict, dataclass, field
from fractions import Fraction
from pathlib import Path
from types import SimpleNamespace

import pytest

from evote._core.encoding.canonical_document_base import canonical_json
from evote._core.manifest.ballot_encoding_plan import QuestionCount
from evote._core.manifest.ballot_options import PLACEHOLDER_OPTION_ID
from evote._core.manifest.candidate_checks import without_candidates
from evote._core.manifest.explicit_rule_defaults import complete_draft, format_version
from evote._core.manifest.lot_drawing_model import Drawing
from evote._core.manifest.substitute_contest_pairing import find_pairs
from evote._core.manifest.validation import verify_manifest
from evote._core.protocol.outcome_derivation import counting_order, derive_outcome, tie_subject
from evote._core.protocol.sum_verification import ContestCount
from evote._core.record import paths
from evote._core.record.tally import AnyOutcome
from evote._core.seats.trade_union_vote_shares import union_audience
from evote.ballot import Choice
from evote.manifest import Draft, Manifest, drawn_by_hand
from evote.office.setup.second_round import second_draft
from evote.verify.report_notes import outdated_rule_notes
from records import reference_council
from records.councils import TRUSTEE, Ballots, Json, random_ballots, random_council
from records.reference_council import question, votes_for
from records.unchecked_tally import Count
from support import second_verifier
from support.second_verifier import SECOND, judged, question_counts, seats_file, second_report
from support.simulator import World
from support.simulator import contest as of_lists

NOTES = {
    "is elected in both": "is elected twice",
    "adds up the votes of separate": "are added up",
    "Published guides": "are kept from the other lists",
}
"""Words of the library's note -> of the second verifier's."""


@dataclass
class Round:
    """A round with its ballots, and what the third program makes of it; `lots` has the drawn orders by question."""

    plain: Json
    ballots: dict[str, Ballots]
    withheld: set[str]
    lots: dict[str, list[str]] = field(default_factory=dict)

    def count(self, source: random.Random) -> None:
        def draw(contest: Json, tied: list[str]) -> list[str]:
            name = contest["id"] + ".q" * (contest["ballot"] == "questions")
            return self.lots.setdefault(name, source.sample(tied, len(tied)))

        self.manifest = Manifest.from_bytes(canonical_json(self.plain))
        self.results, self.audience, self.again = reference_council.count(
            self.plain, self.ballots, self.withheld, draw
        )

    def drawings(self, election) -> dict[str, Drawing]:
        return {
            name: drawn_by_hand(tie_subject(election, name, sorted(order)), order, ("Ada",), "")
            for name, order in self.lots.items()
        }

    def votes(self, contest: Json) -> QuestionCount:
        (lists, rule), ballots = question(contest), self.ballots[contest["id"]]
        votes = tuple(votes_for(one, ballots) for one in lists)
        struck = tuple(
            tuple(total - votes_for(one, ballots, each["name"]) for each in one["candidates"])
            for one, total in zip(lists, votes, strict=True)
        )
        return QuestionCount(ballots["blank", ()], sum(votes), votes, struck if rule["struck"] else ())


def held(source: random.Random, plain: Json) -> Round:
    """Return a round in which random ballots were cast; the counts of a withheld contest are all 0."""
    registered = {one["unit"]: one["voters"] for one in plain["roll"]}
    withheld = {one["id"] for one in plain["contests"] if question(one)[0] and source.random() < 0.03}
    ballots = {
        one["id"]: Ballots() if one["id"] in withheld else random_ballots(source, one, registered[one["id"]])
        for one in plain["contests"]
    }
    made = Round(plain, ballots, withheld)
    made.count(source)
    return made


def results_of(outcome: AnyOutcome) -> Json:
    (found,) = outcome.questions
    return {
        "elected": {one.list: list(one.elected) for one in found.lists},
        "unions": {one.union: Fraction(one.numerator, one.denominator) for one in found.unions},
    }


def compare(one: Round) -> dict[str, AnyOutcome]:
    """Let both verifiers decide a round from its counts, and return the outcomes on which all three agree."""
    manifest, judge = one.manifest, judged(canonical_json(one.plain))
    verify_manifest(manifest)
    election, outcomes = SimpleNamespace(id=bytes(32), manifest=manifest), {}
    judge.election, drawings = election.id, one.drawings(election)
    counts = [
        ContestCount(
            manifest.contest(name), (one.votes(each),), manifest.weight_of(name), name in one.withheld
        )
        for each in one.plain["contests"]
        for name in [each["id"]]
    ]
    for counted in counting_order(counts, outcomes):
        name = counted.contest.id
        outcomes[name] = derive_outcome(election, counted, drawings, outcomes)
        contest = judge.contests[name]
        contest.withheld = counted.withheld
        counters = question_counts(contest, [asdict(counted.questions[0])])
        second = seats_file(
            judge, contest, counters, {key: each.to_bytes() for key, each in drawings.items()}
        )
        assert second == outcomes[name].to_bytes()
    assert {name: results_of(each) for name, each in outcomes.items()} == one.results
    audience = union_audience(manifest, outcomes)
    shares = (
        {each.union: (each.share, each.weight) for each in audience.unions}
        if audience and audience.valid
        else {}
    )
    assert shares == SECOND.audience(judge.manifest) == one.audience
    judge.note_rules()
    notes = " ".join(map(str, outdated_rule_notes(manifest, outcomes))), " ".join(judge.notes)
    assert [words in notes[0] for words in NOTES] == [words in notes[1] for words in NOTES.values()]
    return outcomes


def ballot_of(draft: Draft | None) -> dict[str, tuple[int, dict[str, list[str]]]]:
    """Return the seats and the lists of each contest, as the third program gives them."""
    return {
        contest.id: (
            asked.seats,
            {
                one.id: [each.name for each in one.candidates]
                for one in asked.options
                if one.id != PLACEHOLDER_OPTION_ID
            },
        )
        for contest in (draft.contests if draft else ())
        for asked in contest.questions
    }


def sealed_again(first: Json, draft: Draft) -> Json:
    """Return the second round's manifest, as it is sealed if nobody new stands."""
    contests = [
        without_candidates(one) if one.questions[0].ids == (PLACEHOLDER_OPTION_ID,) else one
        for one in draft.contests
    ]
    draft = complete_draft(draft.replace(contests=contests))
    roll = [one for one in first["roll"] if one["unit"] in {each.id for each in contests}]
    sealed = {
        "type": first["type"],
        "version": format_version(draft),
        "roll": roll,
        "software": first["software"],
    }
    return json.loads(draft.to_bytes()) | sealed


def situations(one: Round, outcomes: dict[str, AnyOutcome]) -> Iterator[str]:
    """Yield what is of interest in a round."""
    version = one.plain["version"]
    yield from [f"version {version}"] + ["withheld"] * bool(one.withheld) + ["audience"] * bool(one.audience)
    yield from ["union below 10 %"] * any(share and not weight for share, weight in one.audience.values())
    for contest in one.manifest.contests:
        (asked,), (found,) = contest.questions, outcomes[contest.id].questions
        full = one.results.get(contest.id.replace("substitutes", "full"), {}) if "sub" in contest.id else {}
        members = {name for names in full.get("elected", {}).values() for name in names}
        single = [each.affiliation for each in asked.options if not each.unions]
        holds = {
            "contest of lists": contest.ballot == "list",
            "no candidates": not asked.options,
            "quorum missed": asked.options and not found.quorum,
            "quorum exactly": asked.result.quorum.numerator
            and 2 * found.votes_cast == one.manifest.weight_of(contest.id),
            "joint list": any(each.unions for each in asked.options),
            f"shared affiliation, version {version}": len(set(single)) < len(single),
            "strike-outs": any(map(any, found.struck)),
            "lot among substitutes with a full member": found.lots and members and contest.substitutes_of,
        }
        yield from (name for name, true in holds.items() if true)
        yield from (f"tie: {step.decided_by}" for step in found.steps if step.tied)
        for option, won in zip(asked.options, found.lists, strict=True):
            names = [each.name for each in option.candidates]
            free = [name for name in names if name not in members]
            yield from ["double candidacy"] * (free != names)
            yield from ["elected twice"] * bool(members & set(won.elected))
            yield from ["full member passed over"] * (version >= 3 and bool(members & set(names[: won.won])))
            yield from ["vacant for a full member"] * (won.seats < min(won.won, len(names)))
            yield from ["list short of its full members"] * bool(
                contest.passes_on and found.quorum and won.votes and won.won == len(free) < len(names)
            )
            yield from ["order changed by strike-outs"] * (
                free == names and list(won.elected) != names[: won.seats]
            )


EXPECTED = {
    "version 2", "version 3", "contest of lists", "no candidates", "withheld", "quorum missed", "quorum exactly",
    "joint list", "shared affiliation, version 2", "shared affiliation, version 3", "audience", "union below 10 %",
    "strike-outs", "order changed by strike-outs", "double candidacy", "elected twice", "full member passed over",
    "vacant for a full member", "tie: most-votes", "tie: most-candidates", "tie: oldest-candidate", "tie: lot",
    "tie: no-effect", "lot among substitutes with a full member", "second round", "no second round",
    "second round after a double mandate", "second round: double candidacy", "second round: no candidates",
    "second round: tie: lot", "version 7", "list short of its full members",
}  # fmt: skip


@pytest.mark.parametrize(
    "number",
    [20, pytest.param(5000, marks=pytest.mark.exhaustive)],
)
def test_both_verifiers_match_independent_count_on_random_works_councils(number: int) -> None:
    """Each situation occurs in at least 1 % of the councils; `-s` prints how often."""
    seen = Counter()
    for seed in range(number):
        source = random.Random(seed)
        first = held(source, random_council(source))
        outcomes = compare(first)
        found, draft = set(situations(first, outcomes)), second_draft(first.manifest, outcomes)
        assert ballot_of(draft) == first.again, seed
        found.add("second round" if draft else "no second round")
        if draft:
            second = held(source, sealed_again(first.plain, draft))
            found |= {f"second round: {name}" for name in situations(second, compare(second))}
            found |= {"second round after a double mandate"} if "elected twice" in found else set()
            assert not found & {"second round: elected twice", "second round: quorum exactly"}, seed
        seen.update(found)
    print(json.dumps(dict(sorted(seen.items())), indent=1))
    assert {name for name in EXPECTED if seen[name] < number // 100} == set()


def test_both_verifiers_pair_full_member_and_substitute_member_contests_identically() -> None:
    """MAN-18"""
    source, found = random.Random(0), Counter()
    kinds = (
        "Titulaires",
        "Membres suppléants",
        "SUPPLÉANTES",
        "Full members",
        "Titulaires et suppléants",
        "Autres",
    )
    lists = of_lists("one", lists=1, seats=1)
    for _ in range(300):
        contests = [
            lists.replace(
                id=f"c{place}",
                title=f"{source.choice(kinds)}, {source.choice(('Nord', 'Sud'))}",
                college=source.choice(("Cadres", "Cadres (titulaires)", "cadres", "Ouvriers")),
            )
            for place in range(source.randint(2, 6))
        ]
        second = [second_verifier.asked(json.loads(one.to_bytes())) for one in contests]
        pairs = find_pairs(contests)
        assert SECOND.pairs(second) == pairs
        found[len(pairs)] += 1
    assert min(found[0], found[1], found[2]) > 0


def verify_encrypted(folder: Path, one: Round) -> dict[str, AnyOutcome]:
    """Cast and count a round's ballots, and let both verifiers judge its record."""
    world, outcomes = World(folder, one.manifest), {}
    world.open()
    for contest in one.manifest.contests:
        places = {
            each.name: place
            for x in contest.questions[0].options
            for place, each in enumerate(x.candidates, 1)
        }
        for marked, names in one.ballots[contest.id].elements():
            text = marked + ":" * bool(names) + ",".join(str(places[name]) for name in names)
            world.publish([world.encrypt(contest.id, Choice.from_text(text, contest))])
    world.close()
    Count(world).run((TRUSTEE,), one.drawings(world.election))
    assert world.audit().failures == []
    assert second_report(world.record.path).findings == []
    for name, derived in compare(one).items():
        outcomes[name] = world.record.read(paths.seats_path(name), type(derived))
        assert results_of(outcomes[name]) == one.results[name]
    return outcomes


@pytest.mark.e2e
@pytest.mark.parametrize(
    "wanted",
    [
        pytest.param({"full member passed over", "no candidates"}, id="one mandate, and no candidates"),
        pytest.param({"elected twice", "shared affiliation, version 2"}, id="version 2"),
        pytest.param({"list short of its full members"}, id="version 7"),
        pytest.param({"lot among substitutes with a full member"}, id="lots", marks=pytest.mark.exhaustive),
        pytest.param(
            {"vacant for a full member", "strike-outs"}, id="strike-outs", marks=pytest.mark.exhaustive
        ),
    ],
)
def test_both_verifiers_accept_both_rounds_of_encrypted_council_election(tmp_path, wanted: set[str]) -> None:
    for seed in range(10_000):
        source = random.Random(seed)
        plain = random_council(source)
        if sum(one["voters"] for one in plain["roll"]) <= 40:
            first = held(source, plain)
            if first.again and not first.withheld and wanted <= set(situations(first, compare(first))):
                break
    else:
        pytest.fail("No small council has these situations.")
    draft = second_draft(first.manifest, verify_encrypted(tmp_path / "first", first))
    assert ballot_of(draft) == first.again
    again = sealed_again(plain, draft) | {name: plain[name] for name in ("timetable", "publication")}
    verify_encrypted(tmp_path / "second", held(source, again))
