# SPDX-License-Identifier: GPL-3.0-or-later
"""Wording of results in minutes, tables and printed lists (DOC-5, SEA-20, SEA-21)."""

from __future__ import annotations

import csv
import io
import json
import sys
from fractions import Fraction
from pathlib import Path

import pytest

from evote._core.manifest.threshold import HALF
from evote.manifest import MostVotesRule, Question, Threshold
from evote.office.documents import render
from evote.office.documents.candidate_lists import lists_printout
from evote.office.documents.question_text import describe_winning_rule
from evote.office.documents.results_export import results_csv, results_json
from support import sample_question_results
from support.document_text import cerfa, minutes, words
from support.sample_question_results import TWO_THIRDS, college, meeting, motion, option, read, votes


@pytest.fixture(scope="module")
def council():
    return sample_question_results.works_council()


@pytest.fixture(scope="module")
def assembly():
    return sample_question_results.general_meeting()


def test_minutes_show_votes_needed_for_rejected_motion() -> None:
    reading = read(meeting(12, (motion("Statuts", majority=TWO_THIRDS), votes(4, 6))))
    assert "Rejected: 4 for, 6 against, 7 needed." in minutes(reading)
    assert "Rejetée : 4 pour, 6 contre, 7 voix requises." in minutes(reading, "fr")
    assert json.loads(results_json(reading))["contests"][0]["questions"][0]["motion"]["adopted"] is False


@pytest.mark.parametrize(
    ("answers", "said"),
    [
        (("Oui", "Non"), "Rejected: 2 for, 1 against, 7 abstentions, 6 needed."),
        (("Bleu", "Vert"), "No answer has the majority required: 6 votes."),
    ],
)
def test_minutes_of_older_record_never_show_abstention_as_winner(answers, said) -> None:
    reading = read(meeting(12, (motion("Choix", *answers, "Abstention"), votes(2, 1, 7))))
    text = minutes(reading)
    assert "Result: Abstention" not in text
    assert said in text
    assert "Valid votes, including abstentions 10" in text
    assert not any(
        one["wins"] for one in json.loads(results_json(reading))["contests"][0]["questions"][0]["lists"]
    )


@pytest.mark.parametrize(
    ("count", "said"),
    [
        (votes(5, 4, 1), "Result: Bleu, with 5 votes; 4 needed."),
        (votes(4, 4, 2), "Nothing is decided: no answer has more votes than every other."),
    ],
)
def test_minutes_name_winning_answer_only_if_ahead_of_all_others(count, said) -> None:
    question = motion("Couleur", "Bleu", "Vert", "Rose", majority=Threshold(numerator=1, denominator=3))
    assert said in minutes(read(meeting(12, (question, count)), version=3))


def test_minutes_name_each_majority_base_and_votes_needed(assembly) -> None:
    text = minutes(assembly)
    for said in (
        "at least two thirds of the valid votes. Abstentions are not valid votes.",
        "Abstentions 1 Valid votes 10 Needed for the quorum 6",
        "Adopted: 7 for, 3 against, 1 abstention, 7 needed.",
        "Pour 7 7/10 = 70.00% 2 Contre 3 3/10 = 30.00% 3 Abstention 1 – –",
        "at least two thirds of the electorate.",
        "Rejected: 7 for, 3 against, 1 abstention, 8 needed.",
        "at least four fifths of all who vote, including blank votes and abstentions.",
        "Oui 8 8/9 ≈ 88.89% 8/11 ≈ 72.73%",
        "Rejected: 8 for, 1 against, 9 needed.",
        "Nothing is decided, as the quorum is not reached: a turnout of 11 votes, 12 needed.",
    ):
        assert said in text


@pytest.mark.parametrize(
    ("part", "english", "french"),
    [
        ((1, 2), "more than half of the electorate", "plus de la moitié des inscrits"),
        ((2, 3), "at least two thirds of the electorate", "au moins les deux tiers des inscrits"),
        ((11, 20), "at least 55% of the electorate", "au moins 55 % des inscrits"),
        ((4, 7), "at least 4/7 of the electorate", "au moins 4/7 des inscrits"),
        ((1, 1), "is all of the electorate", "la totalité des inscrits"),
    ],
)
def test_printed_lists_spell_out_required_majority(part, english, french) -> None:
    question = motion("Accord", of="registered", majority=Threshold(numerator=part[0], denominator=part[1]))
    paper = lists_printout(read(meeting(12, (question, votes(7, 3)))).election)
    assert english in words(paper)
    assert french in words(paper, "fr")


def test_minutes_of_older_record_version_state_that_empty_ballots_count_as_valid() -> None:
    people, rule = [option(one, one) for one in ("Ada", "Bea")], MostVotesRule.make(seats=1, majority=HALF)
    question = Question.make(id="comite", title="Comité", options=people, least=0, result=rule)
    text = minutes(read(meeting(12, (question, votes(4, 1, valid=10)))))
    assert "not counted" not in text
    assert "Valid votes, including empty ballots 10" in text
    assert "empty ballots count as valid votes and raise the majority" in text


def test_minutes_list_elected_candidate_pairs_one_per_line() -> None:
    text = minutes(read(meeting(12, sample_question_results.pairs())), "fr")
    assert "2 binômes sont à élire." in text
    assert "Élus (2 binômes) :\nAgnès d’Alembert et Benoît Bézier\nÉtienne Œuvrard et Françoise" in text


def test_documents_print_motion_text_and_attachment_digest(assembly) -> None:
    for text in (minutes(assembly), words(lists_printout(assembly.election))):
        assert "L’article 4 est remplacé par le texte joint. Le siège est transféré" in text
        assert (
            "file professions/statuts.pdf of the public record. Its fingerprint (SHA-256): 7374 6174" in text
        )


def test_printed_lists_show_affiliation_and_union_vote_split() -> None:
    text = words(lists_printout(read(*sample_question_results.first_college()).election))
    assert text.count("divided as follows: Alpha 70%, Bêta 30%.") == 2
    assert text.count("Affiliation: Confédération Gamma.") == 2


def test_minutes_of_older_record_warn_of_candidate_elected_twice() -> None:
    reading = read(*sample_question_results.first_college())
    caution = "Caution: Agnès Curien is elected both in 'Membres titulaires' and in 'Membres suppléants'"
    assert minutes(reading).count(caution) == 3  # on the first page, and in both contests
    assert "Agnès Curien, Étienne Noël" in minutes(reading)
    assert sum("Attention : Agnès Curien est élu(e) à la fois" in line for line in cerfa(reading)) == 2


def test_minutes_explain_why_substitute_candidate_was_passed_over(council) -> None:
    text = minutes(council)
    assert "Caution" not in text
    assert "Étienne Noël 2 1. Alpha – Bêta Héloïse Ümit 3 1. Alpha – Bêta" in text
    why = "is elected as a full member, and so takes no substitute's seat."
    assert f"Agnès Curien (Alpha – Bêta) {why} The seat goes to the next on that list." in text
    assert f"Gaël Müller (Delta) {why} That list has nobody else for 1 seat, which stays vacant." in text
    rows = list(csv.reader(cerfa(council), delimiter=";"))
    assert [row[-2] for row in rows if row[:1] == ["Agnès Curien"]] == ["élu(e)", "non (élu(e) titulaire)"]
    assert [row[-2] for row in rows if row[:1] == ["Héloïse Ümit"]] == ["élu(e)"]


def test_documents_state_that_contest_had_no_candidates(council) -> None:
    text = minutes(council)
    assert "Membres suppléants, Cadres No candidate stood.\n1 seat remains vacant." in text
    assert "few ballots" not in text.lower()
    assert "Procès-verbal de carence" in minutes(council, "fr")
    assert "Carence;oui" in cerfa(council)
    assert "There are no candidates, so there is no vote." in words(lists_printout(council.election))
    last = list(csv.DictReader(io.StringIO(results_csv(council).decode())))[-1]
    assert (last["contest"], last["list"], last["vacant"]) == ("supplantscadres", "", "1")


def test_minutes_never_round_percentage_across_threshold() -> None:
    lists = {option("Alpha", "Ada"): 9_999, option("Delta", "Bea"): 90_001}
    reading = read(college("titulaires", "Cadres", 200_001, lists))
    text = minutes(reading)
    assert "10.00%" not in text
    assert "50.00%" not in text
    assert "Alpha 9,999 = 9.999% no" in text
    assert "Alpha;9999,00;9,999;non;;non;non" in cerfa(reading)
    question = motion("Accord", majority=Threshold(numerator=3, denominator=5))
    assert "Oui 59,999 59,999/100,000 = 59.999%" in minutes(
        read(meeting(10**5, (question, votes(59_999, 40_001))))
    )


def test_minutes_sum_union_representativeness_over_all_electoral_colleges() -> None:
    managers = {option("Delta", "Ada"): 9, option("Epsilon", "Bea"): 2}
    reading = read(*sample_question_results.first_college(), college("titulaires", "Cadres", 30, managers, 1))
    text = minutes(reading)
    assert "Delta 45 ≈ 40.54% yes = 45.00% yes no Alpha 77/2 = 38.50 ≈ 34.68% yes" in text
    assert "Epsilon 11 ≈ 9.91% no – – – Valid votes: 111, whether or not" in text
    assert json.loads(results_json(reading))["audience"]["unions"][1]["votes"] == [77, 2]


def test_minutes_give_no_union_representativeness_if_a_college_result_is_withheld() -> None:
    unopened = college("titulaires", "Cadres", 30, {option("Delta", "Ada"): 0})._replace(counts=())
    text = minutes(read(*sample_question_results.first_college(), unopened))
    assert (
        "The audience cannot be stated, because too few ballots were cast to open: Membres titulaires, Cadres."
        in text
    )
    assert "At least 10%" not in text


def test_minutes_do_not_sum_separate_lists_of_same_affiliation() -> None:
    lists = {option(name, name, affiliation="Gamma"): number for name, number in (("Nord", 6), ("Sud", 7))}
    text = minutes(read(college("titulaires", "Cadres", 100, lists | {option("Delta", "Ada"): 87})))
    assert "Gamma 13" not in text
    assert "Nord 6 = 6.00% Sud 7 = 7.00%" in text


def tables(reading, monkeypatch) -> dict[str, bytes]:
    monkeypatch.setitem(sys.modules, "typst", None)
    monkeypatch.setattr(render, "read_verified", lambda *_: reading)
    return render.render_documents(Path(), None)[0]


def test_results_table_is_localised_and_escapes_formulas(monkeypatch) -> None:
    lists = {option("=SUM(A1); Nord", "Ada", "Bea"): 7, option("Sud", "Cyd"): 1}
    found = tables(read(college("titulaires", "Cadres", 10, lists, blank=1)), monkeypatch)
    assert found["results-fr.csv"].startswith('\ufeff"Scrutin";"Collège";"Question";"Inscrits"'.encode())
    french = list(csv.reader(io.StringIO(found["results-fr.csv"].decode("utf-8-sig")), delimiter=";"))
    assert french[1][3:12] == ["10", "9", "1", "8", "'=SUM(A1); Nord", "7", "87,50", "2", "Ada, Bea"]
    english = list(csv.DictReader(io.StringIO(found["results-en.csv"].decode("utf-8-sig"))))
    assert [one["% of the valid votes"] for one in english] == ["87.50", "12.50"] * 2  # lists, then unions
    assert english[-1]["Result"] == "Sud: 12.50%, at least 10%; weight 12.50%, not more than 30%."
    assert {one["Warning"] for one in english} == {"TEST"}


def test_results_table_states_outcome_of_motions_and_empty_contests(council, assembly, monkeypatch) -> None:
    assert b"No candidate stood." in tables(council, monkeypatch)["results-en.csv"]
    table = tables(assembly, monkeypatch)["results-en.csv"]
    assert b'"Pour","7","70.00","","","Adopted: 7 for, 3 against, 1 abstention, 7 needed."' in table
    assert b'"Abstention","1","",' in table


def test_most_votes_are_said_to_suffice_only_where_no_majority_is_required() -> None:
    def rule(majority: Fraction | int) -> str:
        question = Question.of_candidates("Board", ["Ada", "Bo"], seats=1, majority=majority)
        return " ".join(map(str, describe_winning_rule(question)))

    assert rule(0).endswith("Those with the most votes are elected.")
    assert "Among those who reach the required majority, those with the most" in rule(Fraction(1, 2))
    assert "Those with" not in rule(Fraction(1, 2))
