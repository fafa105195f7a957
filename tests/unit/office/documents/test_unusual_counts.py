# SPDX-License-Identifier: GPL-3.0-or-later
"""Documents say nothing false in unusual counts, and explain figures that would look wrong (DOC-5, DOC-7, DOC-9)."""

from __future__ import annotations

import csv
from dataclasses import replace

import pytest

from evote._core.manifest.threshold import NOTHING
from evote._core.record.minutes import KeyHolder
from evote.languages import translate
from evote.manifest import MostVotesRule, Question, Threshold
from evote.office.documents.minutes import minutes_printout
from evote.office.documents.outcome_text import describe_outcome
from evote.office.documents.results_spreadsheet import results_table
from evote.office.documents.seal_text import describe_minimum
from evote.office.documents.works_council_results_text import describe_mandates
from support.document_text import cerfa, minutes, words
from support.sample_question_results import Held, college, meeting, motion, option, read, votes

NORD, SUD = option("Nord", "Ada", "Bea"), option("Sud", "Cyd", "Dan", "Eve")


def ruled(held: Held, **changes: object) -> Held:
    (question,) = held.contest.questions
    changed = question.replace(result=question.result.replace(**changes))
    return held._replace(contest=held.contest.replace(questions=[changed]))


def sealed(reading, **changes: object):
    manifest = reading.election.manifest.replace(**changes)
    seal = reading.election.seal.replace(manifest=manifest.digest())
    return replace(reading, election=replace(reading.election, seal=seal, manifest=manifest))


def row_of(reading, name: str) -> list[str]:
    return next(row for row in csv.reader(cerfa(reading), delimiter=";") if row[:1] == [name])


@pytest.mark.parametrize(
    ("ballots", "said"),
    [
        (0, "No ballot was cast."),
        (1, "opened the only ballot cast, so the result shows how that person voted"),
        (2, "published only totals"),
    ],
)
def test_minutes_secrecy_statement_depends_on_ballot_count(ballots, said) -> None:
    text = minutes(read(meeting(12, (motion("Statuts"), votes(ballots, 0)))))
    assert said in text
    assert ("published only totals" in text) == (ballots > 1)
    assert ("key shares opened the result" in text) == (ballots > 0)
    assert "nobody can be identified" not in text


def test_minutes_claim_no_secrecy_for_single_ballot_unit() -> None:
    reading = read(meeting(12, (motion("Statuts"), votes(3, 2))))
    reading = sealed(reading, counting=reading.election.manifest.counting.replace(minimum=1))
    alone = reading.closing.replace(marks=[reading.closing.marks[0].replace(voters=1)])
    assert "published only totals" not in minutes(replace(reading, closing=alone))


def test_minutes_do_not_claim_withheld_contest_was_decrypted() -> None:
    text = minutes(read(college("titulaires", "Cadres", 10, {NORD: 1})._replace(counts=())))
    assert "key shares opened the result" not in text


def test_minutes_explain_list_with_fewer_candidates_than_seats_won_by_quotient() -> None:
    reading = read(college("titulaires", "Cadres", 30, {NORD: 20, SUD: 3}, 4))
    text = minutes(reading)
    assert "Nord has the votes for 3 seats by quotient, but only 2 candidates." in text
    assert "Nord has no candidate left, and so does not compete from seat 3 on." in text
    assert "1 Nord no candidate left no candidate left 2 Sud" in text
    assert row_of(reading, "Ada")[8:11] == ["2", "plus de candidat", "plus de candidat"]
    assert any("3 sièges au quotient, mais n’a que 2 candidats" in line for line in cerfa(reading))


def test_minutes_explain_list_running_out_of_candidates_after_quotient() -> None:
    text = minutes(read(college("titulaires", "Cadres", 30, {NORD: 9, SUD: 5, option("Est", "Fay"): 6}, 6)))
    assert "Est has no candidate left, and so does not compete from seat 5 on." in text
    assert "Sud has no candidate left" not in text


def test_minutes_explain_seats_left_vacant_by_list_with_too_few_candidates() -> None:
    held = ruled(college("titulaires", "Cadres", 30, {NORD: 20, SUD: 3}, 4), incomplete="vacant")
    assert "Nord wins 4 seats, but has only 2 candidates." in minutes(read(held))


def test_official_cerfa_results_form_shows_no_seats_when_turnout_quorum_is_missed() -> None:
    reading = read(college("titulaires", "Cadres", 30, {NORD: 3}, 4))
    assert row_of(reading, "Ada")[8] == ""
    assert "Le quorum n’est pas atteint : aucun siège n’est attribué." in cerfa(reading)


@pytest.mark.parametrize(("affiliation", "shown"), [("Sans étiquette", ""), ("CGT", "CGT")])
def test_official_cerfa_results_form_shows_no_affiliation_for_non_union_list(
    affiliation: str, shown: str
) -> None:
    first = NORD.replace(name=affiliation, affiliation=affiliation)
    reading = read(college("titulaires", "Cadres", 10, {first: 5, SUD.replace(affiliation="Gamma"): 3}))
    assert (row_of(reading, "Ada")[2], row_of(reading, "Cyd")[2]) == (shown, "Gamma")


def test_minutes_have_signature_line_for_substitute_trustee_who_decrypted() -> None:
    reading = read(college("titulaires", "Cadres", 10, {NORD: 5}))
    (group, *others), (contest,) = reading.election.manifest.policy.groups, reading.contests
    who = {"name": "Zoé Noël", "role": "substitute"}
    group = group.replace(members=[*group.members, group.members[-1].replace(id="noel", **who)])
    reading = sealed(reading, policy=reading.election.manifest.policy.replace(groups=[group, *others]))
    assert "Zoé Noël" not in minutes(reading)
    counted = contest.minutes.replace(key_holders=[KeyHolder.make(trustee="noel", machine="own", **who)])
    text = words(minutes_printout(replace(reading, contests=(replace(contest, minutes=counted),))))
    assert ["Zoé Noël" in part[:700] for part in text.split("Signatures of the committee")[1:]] == [True]


def test_minutes_say_whom_a_substitute_trustee_replaces() -> None:
    reading = read(college("titulaires", "Cadres", 10, {NORD: 5}))
    policy = reading.election.manifest.policy
    group, *others = policy.groups
    first = group.members[0]
    group = group.replace(
        members=[*group.members, first.replace(id="noel", name="Zoé Noël", role="substitute")]
    )
    text = words(minutes_printout(sealed(reading, policy=policy.replace(groups=[group, *others]))))
    assert f"Zoé Noël Substitute for {first.name}" in text


def test_second_round_documents_refer_to_first_round_winners() -> None:
    first = read(ruled(college("titulaires", "Cadres", 10, {NORD: 5}), quorum=NOTHING))
    second = sealed(first, origin=first.election.manifest.origin + "/2")
    said = "Anybody elected in the first round is named in that round's minutes."
    assert said not in minutes(first)
    assert minutes(second).count(said) == 2  # on the first page, and in the contest
    assert said in results_table(second, "en").decode()
    assert any("second tour" in line for line in cerfa(second))


def test_list_tie_is_reported_only_when_it_decides_a_seat() -> None:
    def told(seats: int) -> list[str]:
        reading = read(college("titulaires", "Cadres", 30, {SUD: 14, NORD: 7}, seats))
        manifest = reading.election.manifest
        return [
            translate("en", one)
            for one in describe_mandates(manifest, reading.outcomes, manifest.contests[0].id)
        ]

    assert told(2) == ["Same average for seat 2: Sud / Nord. It goes to Sud (most votes)."]
    assert told(3) == []
    reading = read(college("titulaires", "Cadres", 30, {SUD: 14, NORD: 7}))
    assert told(2)[0] in minutes(reading).partition("Minutes of the count")[0]
    assert told(2)[0] in results_table(reading, "en").decode()


def test_candidate_tie_is_reported_in_results_table_and_announcement() -> None:
    people = [option(one, one) for one in ("Ada", "Bea")]
    people[1] = people[1].replace(candidates=[people[1].candidates[0].replace(age_rank=2)])
    rule = MostVotesRule.make(seats=1, tie_rule=["oldest-candidate"])
    question = Question.make(id="comite", title="Comité", options=people, result=rule)
    reading = read(meeting(12, (question, votes(4, 4))))
    said = "Tied for the seat: Ada, Bea. The oldest candidate goes first."
    assert said in results_table(reading, "en").decode()
    assert said in [
        translate("en", one) for one in describe_outcome(question, reading.outcomes["ag"].questions[0], 12)
    ]


def test_french_results_table_avoids_ungrammatical_phrase_for_union_vote_share() -> None:
    table = results_table(read(college("titulaires", "Cadres", 10, {NORD: 7, SUD: 1})), "fr").decode()
    assert "soit pas plus" not in table


@pytest.mark.parametrize(("count", "both"), [(votes(8, 4), True), (votes(9, 3), False)])
def test_minutes_state_motion_with_threshold_below_half_also_needs_more_for_than_against(count, both) -> None:
    question = motion("Statuts", majority=Threshold(numerator=1, denominator=3))
    said = "The motion needs at least 4 votes, and also more votes for than against."
    assert (said in minutes(read(meeting(12, (question, count)), version=3))) == both


def test_ballot_minimum_summary_does_not_mention_contest_without_candidates() -> None:
    empty = college("suppléants", "Cadres", 2, {})
    empty = empty._replace(contest=empty.contest.replace(accept_small=True))
    manifest = read(college("titulaires", "Cadres", 30, {NORD: 20}), empty, version=3).election.manifest
    said = [translate("en", one) for one in describe_minimum(manifest)]
    assert said == ["Minimum for a result to be opened: 3 ballots."]
