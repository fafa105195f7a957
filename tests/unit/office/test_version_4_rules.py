# SPDX-License-Identifier: GPL-3.0-or-later
"""SEA-15, SEA-23, SEA-24, MAN-18: the rules of version 4, from an organiser's files to the minutes."""

from __future__ import annotations

import json
import re
from fractions import Fraction

import pytest

from evote import BallotBox, Choice, KeyPolicy, Office, Trustee, encrypt_ballot
from evote._core.crypto.password_encryption import TOY_COST
from evote._core.manifest.templates import QUESTION_TEMPLATES, template_draft
from evote.keys.share_encryption import seal_key_share
from evote.manifest import Question, QuestionContest
from evote.office.documents.minutes import minutes_printout
from evote.office.documents.record_reader import read_record
from evote.office.documents.results_export import results_json
from evote.office.documents.results_spreadsheet import results_table
from evote.office.setup.second_round import second_draft
from evote.storage import MemoryStorage, StoragePath, copy_files
from evote.storage.election.unsealed_key_record_reader import ceremony_folder
from evote.verify import audit_record
from support.document_text import minutes, words
from support.duties import perform_duty
from support.simulator import dealt

CODE, FAR = "a long activation code for the tests", 4_000_000_000
COUNCIL = """Scrutin;Sièges;Sièges réservés;Liste;Nom;Catégorie;Date de naissance
titulaires;3;Cadres : 1;Horizon;Maëlle Aubert;;12/04/1981
titulaires;;;Horizon;Yanis Benali;;23/09/1975
titulaires;;;Horizon;Odile Carrel;Cadres;17/02/1994
titulaires;;;Relais;Félix Dumas;;30/06/1986
titulaires;;;Relais;Gisèle Evrard;Cadres;14/11/1962
"""
COUNCIL_VOTES = dict(enumerate(["horizon"] * 7 + ["relais"] * 4))
OWNERS = (600, 100, 100, 100, 100)


def prepared(contest, weights, candidates: str = "") -> tuple[Office, Trustee]:
    policy = KeyPolicy.of({"chair": "The chair"}, threshold=1)
    draft = template_draft("Vote", "toy-512", FAR, 8, [contest.replace(accept_small=True)], policy)
    office = Office.create(MemoryStorage(), draft)
    if candidates:
        office.import_lists(candidates.encode())
    office.import_roll(
        {"voter_id": n, "name": f"Voter {n}", "weight": weight} for n, weight in enumerate(weights)
    )
    deal, _, drill = dealt(draft.parameters, policy)
    share = seal_key_share(deal.record, "chair", deal.secrets["chair"], CODE, TOY_COST)
    copy_files(
        {"keys.json": deal.record.to_bytes(), "drill.json": drill.to_bytes()}, ceremony_folder(office.folder)
    )
    file = StoragePath(MemoryStorage({"chair.share": share.to_bytes()})) / "chair.share"
    office.seal()
    return office, Trustee.open(office.folder, file, CODE)


def counted(office: Office, chair: Trustee, votes: dict[int, str]):
    office.open_vote()
    (contest,) = office.election.manifest.contests
    with BallotBox.open(office.folder) as box:
        for voter, text in votes.items():
            slot = box.slot(str(voter), contest.id)
            box.cast(str(voter), encrypt_ballot(box.public, slot, Choice.from_text(text, contest)).to_bytes())
    office.close_vote()
    office.start_count()
    perform_duty(chair, "decrypt")
    office.count()
    report = audit_record(office.record)
    assert report.verified
    return read_record(office.record, report)


def template(name: str):
    return QUESTION_TEMPLATES[name](FAR).contests[0]


def elected(reading) -> list[str]:
    return [name for party in reading.contests[0].outcome.questions[0].lists for name in party.elected]


def motion(**rule):
    return QuestionContest.of_questions("Meeting", [Question.of_motion("Roof", **rule)])


def test_reserved_seat_goes_to_the_oldest_by_default() -> None:
    reading = counted(*prepared(template("works-council"), [1] * 12, COUNCIL), COUNCIL_VOTES)
    assert elected(reading) == ["Maëlle Aubert", "Yanis Benali", "Gisèle Evrard"]
    assert "14-26.992" in minutes(reading, "fr")
    manifest = reading.election.manifest
    assert not re.findall(r".{30}[a-z]-1\b", words(minutes_printout(reading), "fr"))
    assert manifest.version == 4


def test_election_sealed_by_an_earlier_release_keeps_its_rule_when_sealed_again(monkeypatch) -> None:
    with monkeypatch.context() as earlier:
        earlier.setattr("evote.office.setup.validation.complete_draft", lambda draft, **_: draft)
        office, chair = prepared(template("works-council"), [1] * 12, COUNCIL)
    office.revise(office.draft.replace(title="Another title"))
    assert office.seal(reason="The title was wrong.").manifest.version == 3
    assert elected(counted(office, chair, COUNCIL_VOTES)) == ["Maëlle Aubert", "Odile Carrel", "Félix Dumas"]


def test_weighted_result_states_quorum_and_turnout_in_votes() -> None:
    reading = counted(*prepared(motion(quorum=Fraction(1, 2)), OWNERS), {0: "yes"})
    text = minutes(reading)
    assert "must reach half of the electorate's votes" in text.replace("’", "'")
    assert "Turnout in people 1/5 = 20.00%" in text
    assert "Turnout in votes 600/1,000 = 60.00%" in text
    assert "Quorum reached yes" in text
    assert "la moitié des voix des inscrits" in minutes(reading, "fr")
    for document in (text, results_table(reading, "en").decode()):
        assert "the totals for each choice count votes, not people" in document
    (figures,) = json.loads(results_json(reading))["contests"]
    assert (figures["voters_weight"], figures["registered_weight"]) == (600, 1000)


@pytest.mark.parametrize(
    ("voters", "reached", "verdict"),
    [([0], "no", "do not make up half of the electors"), ([1, 2, 3, 4], "yes", "Adopted: 400 for")],
)
def test_quorum_of_people_ignores_weights(voters: list[int], reached: str, verdict: str) -> None:
    contest = motion(quorum=Fraction(1, 2), quorum_of="people")
    reading = counted(*prepared(contest, OWNERS), dict.fromkeys(voters, "yes"))
    text = minutes(reading)
    assert f"Voters {len(voters)} Voters needed for the quorum 3 Quorum reached {reached}" in text
    assert verdict in text


def test_nobody_is_elected_behind_none_of_the_above() -> None:
    table = "Candidat\nMaëlle Aubert\nYanis Benali\nAucun de ces candidats\n"
    votes = dict.fromkeys(range(3), "aucun-de-ces-candidats")
    reading = counted(*prepared(template("ranking"), [1] * 3, table), votes)
    text = minutes(reading)
    assert "Nobody is elected." in text
    assert "0 of 1" in text
    assert "« Aucun de ces candidats » l’emporte" in minutes(reading, "fr")
    assert "Elected:" not in text
    (again,) = second_draft(reading.election.manifest, reading.outcomes).questions.values()
    assert again.none_of_the_above == "aucun-de-ces-candidats"


@pytest.fixture(scope="module")
def without_ballots():
    return counted(*prepared(motion(), [1] * 3), {})


def test_motion_on_which_nobody_voted_is_not_called_rejected(without_ballots) -> None:
    text = minutes(without_ballots)
    assert "Not adopted: nobody voted." in text
    assert "Rejected" not in text
    assert "weighted" not in text


def test_french_log_translates_the_default_author(without_ballots) -> None:
    text = words(minutes_printout(without_ballots), "fr")
    assert " office " not in text
    assert "Consigné par" in text
    assert "l’organisateur" in text


def test_prize_has_a_prizewinner_and_no_seat() -> None:
    reading = counted(
        *prepared(template("judgment"), [1] * 3, "Candidat\nAda Roy\nBo Duc\n"), {0: "ada-roy:#1"}
    )
    text = minutes(reading, "fr")
    assert "Lauréat(e) : Ada Roy." in text
    assert "1 siège" not in text
    assert "Élu(e)" not in text


def test_notes_in_the_minutes_give_names_and_no_ids(without_ballots) -> None:
    manifest = without_ballots.election.manifest
    assert f"reveal how: {manifest.contests[0].title} (3 voters)" in minutes(without_ballots)
