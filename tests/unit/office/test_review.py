# SPDX-License-Identifier: GPL-3.0-or-later
"""BOX-17: what the review of a draft finds, and that it blocks only what the sealing refuses."""

from __future__ import annotations

import pytest

from evote import Office
from evote._core.manifest.hospital_election_drafts import cspm_2024
from evote._core.manifest.templates import QUESTION_TEMPLATES, small_list_election
from evote._core.record.ballot import Slot
from evote._core.record.roll import RegisteredVoter, Roll
from evote.languages import translate, using_zone
from evote.manifest import Contest, Draft, PaperVoting, Question, QuestionContest
from evote.office.box import locks
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.review.checklist import KEY_CHECKS
from evote.storage import MemoryStorage, read_files
from support.small_election import OPENS

PLAIN = small_list_election(OPENS)
COUNCIL = QUESTION_TEMPLATES["works-council"](OPENS)
RANKING = QUESTION_TEMPLATES["ranking"](OPENS)
ENDS = PLAIN.timetable.grace_ends
STATION = PaperVoting.make(channels=["station"], opens=ENDS, ends=ENDS + 8 * 3600)


def office_of(draft, weights=(), now=OPENS):
    """Return an office with a roll of these weights, as if imported before the draft came to forbid them."""
    office = Office.create(MemoryStorage(), draft, clock=lambda: now)
    if weights:
        (unit,) = draft.counting.units
        slots = (Slot(unit.contest, unit.sections[0], unit.id, weight) for weight in weights)
        voters = (RegisteredVoter(str(number), "", (slot,)) for number, slot in enumerate(slots))
        office.import_roll(PreparedRoll(Roll(tuple(voters))))
    return office


def with_question(draft, **changes):
    name, question = next(iter(draft.questions.items()))
    return draft.with_question(name, question.replace(**changes))


def with_minimum(draft, minimum):
    contests = [contest.replace(accept_small=False) for contest in draft.contests]
    return draft.replace(counting=draft.counting.replace(minimum=minimum), contests=contests)


def kinds(office, *, blocks=False):
    return [finding.kind for finding in office.review() if finding.blocks == blocks]


def test_draft_without_mistakes_has_no_finding_with_or_without_a_roll():
    assert office_of(PLAIN).review() == office_of(PLAIN, [1] * 30).review() == ()


def test_check_list_warns_of_few_candidates_odd_shares_and_unrecognised_answers():
    first, second = PLAIN.contests[0].lists
    joint = first.replace(unions=[{"name": "Alpha", "parts": 60}, {"name": "Beta", "parts": 30}])
    lists = PLAIN.replace(contests=[PLAIN.contests[0].replace(lists=[joint, second], seats=30)])
    motion = QUESTION_TEMPLATES["referendum"](OPENS)
    one, other, *rest = motion.contests[0].questions[0].options
    answers = [one.replace(id="so", name="So be it"), other.replace(id="never", name="Never"), *rest]
    for draft, expected in (
        (lists, ["has 30 seats and only", "add up to 90, not 100"]),
        (with_question(motion, options=answers), ["“So be it” and “Never” are not recognised"]),
    ):
        doubts = office_of(draft).check_list()[0].doubts
        assert len(doubts) == len(expected)
        for doubt, words in zip(doubts, expected, strict=True):
            assert words in str(doubt)
            assert draft.contests[0].title in str(doubt)
            assert translate("fr", doubt) != str(doubt)


@pytest.mark.parametrize(
    ("draft", "weights", "kind", "step"),
    [
        (RANKING.with_paper(STATION), [1] * 30, "paper-ballots", "ballots"),
        (PLAIN.with_paper(STATION.replace(opens=ENDS - 60)), [1] * 30, "paper-hours", "hours"),
        (with_minimum(PLAIN.with_paper(STATION), 3), [1] * 30, "voting-options", "hours"),
        (PLAIN.with_paper(STATION), [2] * 30, "paper-weights", "electors"),
        (RANKING, [2] * 30, "weights", "electors"),
        (with_minimum(PLAIN, 3), [1] * 30 + [7], "rare-weights", "electors"),
    ],
)
def test_blocking_finding_names_its_step_and_fails_the_check_list(draft, weights, kind, step):
    office = office_of(draft, weights)
    assert [(one.kind, one.step) for one in office.review() if one.blocks] == [(kind, step)]
    failures = {
        item.failure.check for item in office.check_list() if not item and item.name not in KEY_CHECKS
    }
    assert failures in ({"PAP-1"}, {"QST-5"}, {"WGT-1"})


def test_past_closing_blocks_only_a_real_election():
    late = PLAIN.timetable.closes
    assert kinds(office_of(PLAIN, now=late)) == ["past-closing"]
    assert "past-closing" in kinds(office_of(PLAIN.replace(mode="REAL"), now=late), blocks=True)


@pytest.mark.parametrize(
    ("regime", "round_number", "quorum", "affiliation", "expected"),
    [
        ("fr-works-council", 1, (2, 4), "CGT", []),
        ("fr-works-council", 1, (0, 1), "CGT", ["council-quorum"]),
        ("fr-works-council", 1, (2, 3), "Sans étiquette", ["council-quorum", "no-union"]),
        ("fr-works-council", 2, (1, 2), "CGT", ["council-quorum"]),
        ("fr-works-council", 2, (0, 1), "Sans étiquette", []),
        ("own-rules", 1, (2, 3), "Sans étiquette", []),
    ],
)
def test_works_council_is_warned_of_its_quorum_and_of_a_list_without_union(
    regime, round_number, quorum, affiliation, expected
):
    draft = COUNCIL.replace(regime=regime, round=round_number)
    for name, question in draft.questions.items():
        first, *others = question.options
        rule = question.result.replace(quorum={"numerator": quorum[0], "denominator": quorum[1]})
        options = [first.replace(affiliation=affiliation), *others]
        draft = draft.with_question(name, question.replace(result=rule, options=options))
    assert sorted({"council-quorum", "no-union"}.intersection(kinds(office_of(draft)))) == expected


def test_two_spellings_of_a_candidate_block():
    ((substitutes, full),) = COUNCIL.pairs.items()
    name, question = next(iter(COUNCIL.contest(substitutes).by_name.items()))
    first, *others = question.options
    shouted = COUNCIL.contest(full).questions[0].options[0].candidates[0].name.upper()
    first = first.replace(candidates=[first.candidates[0].replace(name=shouted), *first.candidates[1:]])
    office = office_of(COUNCIL.with_question(name, question.replace(options=[first, *others])))
    assert kinds(office, blocks=True) == ["two-spellings"]
    lists = office.check_list()[0]
    assert lists.failure.check == "MAN-18"
    assert "does not declare its rules" in str(lists.doubts[-1])  # a failure hides no warning


@pytest.mark.parametrize(
    ("draft", "expected"),
    [
        (COUNCIL, ["guessed-regime"]),
        (COUNCIL.replace(regime="fr-works-council"), []),
        (COUNCIL.replace(regime="own-rules"), ["own-rules"]),
        (PLAIN.replace(regime="own-rules"), []),
        (PLAIN.replace(origin="vote.example.org/elections/2"), ["guessed-round"]),
        (PLAIN.replace(origin="vote.example.org/elections/2", round=1), []),
        (PLAIN.replace(regime="fr-civil-service"), ["unconfirmed-rules"]),
        (
            PLAIN.replace(regime="fr-civil-service", mode="REAL"),
            ["unconfirmed-rules", "invented-trustees", "no-witnesses"],
        ),
        (cspm_2024(OPENS), ["unconfirmed-rules", "guessed-regime"]),
    ],
)
def test_review_says_what_was_guessed_and_what_the_regime_advises(draft, expected):
    assert [kind for kind in kinds(office_of(draft)) if kind != "list-balance"] == expected


def test_review_changes_nothing_and_runs_while_another_step_holds_the_locks(tmp_path):
    office = Office.create(tmp_path / "vote", PLAIN, clock=lambda: OPENS)
    office.import_roll([{"voter_id": 1}, {"voter_id": 2}])
    before = read_files(office.folder)
    with locks.all_locks(office.folder / "private"):
        (finding,) = office.review(with_minimum(PLAIN, 3))
    assert (finding.kind, office.review(), read_files(office.folder)) == ("small-roll", (), before)


def test_closing_at_midnight_names_the_last_day():
    sunday = 4_102_635_600  # 3 January 2100, 00:00 in Toronto
    office = office_of(PLAIN.replace(timetable=PLAIN.timetable.replace(closes=sunday, grace_ends=sunday)))
    assert "midnight" not in kinds(office)
    with using_zone("America/Toronto"):
        (finding,) = (finding for finding in office.review() if finding.kind == "midnight")
    assert "as Sunday begins, so Saturday is the last day" in str(finding.text)


def findings(draft, kind):
    return [str(finding.text) for finding in office_of(draft).review() if finding.kind == kind]


def test_one_person_for_two_offices_is_named_but_not_a_full_member_who_is_also_a_substitute() -> None:
    offices = [
        Question.of_candidates("Chair", ["Ada Roy", "Bo Duc"], seats=1),
        Question.of_candidates("Treasurer", ["ROY Ada", "Cy Lys"], seats=1),
    ]
    contests = [QuestionContest.of_questions("AGM", offices)]
    (found,) = findings(with_contests(PLAIN, contests), "several-offices")
    assert found.startswith("Ada Roy stands for several seats")
    assert "“AGM – Chair”, “AGM – Treasurer”" in found

    full, other = (
        Contest.of_lists(title, {"Alpha": ["Ada Roy"], "Beta": ["Bo Duc"]}, seats=1).replace(body="CD")
        for title in ("Médecine", "Chirurgie")
    )
    assert "Ada Roy, Bo Duc stand" in findings(with_contests(PLAIN, [full, other]), "several-offices")[0]
    for apart in (other.replace(substitutes_of=full.id), other.replace(body="CSPM")):
        assert findings(with_contests(PLAIN, [full, apart]), "several-offices") == []


def with_contests(draft, contests):
    return draft.replace(contests=contests, counting=Draft.usual({"contests": contests})["counting"])


def test_proxies_are_questioned_only_in_a_works_council() -> None:
    assert [len(findings(one.replace(proxy_limit=1), "council-proxies")) for one in (COUNCIL, PLAIN)] == [
        1,
        0,
    ]
