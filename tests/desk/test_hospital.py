# SPDX-License-Identifier: GPL-3.0-or-later
"""The hospital doctors' election on the desk, and other civil service elections whose contests come from a table."""
# ruff: noqa: F811

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import partial
from pathlib import Path

import httpx
import pytest
from tests.cli.conftest import succeed

from desk.test_hosted_election import site  # noqa: F401
from evote import BallotBox, Choice, encrypt_ballot
from evote._core.manifest.hospital_election_drafts import hospital_draft
from evote._core.record.roll import Roll
from evote.office.readers.roll.eligibility_rules import EligibilityRules
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.readers.roll.reading import read_roll
from support.desk_archive import verify_archive
from support.desk_client import NOW, Laptop
from support.desk_data import text_of_pdf
from support.django_in_process import site_environment
from support.form_client import Tab
from support.hospital_desk import FILES, OPTIONS, name_bureau, read_candidates, read_electors
from support.hosted_desk import CLOSES, HOUR, HOURS, OPENS, Bureau, Site, hosting
from support.openid_provider import ISSUER, Crooked, onward
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.roll.voter_import import accounts_of

MEDICINE = """Instance;Collège;Section;Liste;Nom;Date de naissance;Rang d’âge;Profession de foi
CSN;Praticiens hospitaliers;Médecine;Chêne;Ada Roy;01/02/1970;2;chene.pdf
CSN;Praticiens hospitaliers;Médecine;Érable;Bo Duc;01/02/1970;1;erable.pdf
CSN;Hospitalo-universitaires;Médecine;Chêne;Cy Fay;03/04/1980;;chene.pdf
"""
COMMITTEES = """Instance;Collège;Section;Sièges;Liste;Nom;Date de naissance
CSA;Tous les agents;;2;Alpha;Ada Roy;01/02/1970
CSA;Tous les agents;;2;Beta;Bo Duc;02/03/1971
CAP;Catégorie A;Technique;1;Alpha;Cy Fay;03/04/1972
CAP;Catégorie A;Administrative;1;Beta;Di Gil;04/05/1973
"""
STAFF = """Matricule;Nom;Courriel;Scrutins;Section
1;Eve Han;eve@example.org;CSA, CAP;Technique
2;Fay Ito;fay@example.org;CSA, CAP;Administrative
3;Gus Joy;gus@example.org;CSA;
"""


def test_candidates_page_refuses_roles_and_names_omitted_lists(at: Laptop) -> None:
    roles = "Instance;Section;Liste;Qualité;Nom\nCD;Médecine;A;Titulaire;Ada Roy\nCD;Médecine;A;Suppléant;Bo Duc\n"
    assert "marks substitutes" in read_candidates(at.begin("hospital"), roles.encode()).alert
    read_candidates(at, MEDICINE.encode(), statements=False)
    read_candidates(at, MEDICINE.partition("CSN;Hospitalo")[0].encode(), statements=False)
    assert (
        "Not in the file, and still on the ballot: Chêne (CSN, Médecine, Hospitalo-universitaires)."
        in at.text
    )
    assert "tick “Nobody stands”" in at.text
    assert "evote lists" not in at.text


def test_hospital_candidates_are_imported_and_corrected_one_ballot_at_a_time(at: Laptop) -> None:
    at.begin("hospital")
    assert "CSN, Médecine Hospitalo-universitaires – 6 seats" in at.text
    waiting = at.office.draft

    read_candidates(at, MEDICINE.encode(), statements=False)
    assert all(name in at.alert for name in ("chene.pdf", "erable.pdf"))
    assert (
        "notes.txt – This file is not a PDF"
        in at.fill(statements=("notes.txt", b"x")).press("Read the files").alert
    )
    assert at.office.draft == waiting
    for name in ("chene.pdf", "erable.pdf"):  # the table is not chosen again
        at.fill(statements=(name, (FILES / "professions" / name).read_bytes()))
    assert "24 ballots, 3 lists, 3 candidates" in at.press("Read the files").text
    imported = at.office.draft
    lists = imported.contest("csn-ph-medecine").lists
    assert [option.candidates[0].age_rank for option in lists] == [2, 1]
    assert (
        at.office.attachments()[lists[0].professions[0].file]
        == (FILES / "professions/chene.pdf").read_bytes()
    )

    # Nor are the PDFs chosen again.
    read_candidates(at, MEDICINE.replace("Cy Fay", "Di Gil").encode(), statements=False)
    assert "CSN, Médecine (Hospitalo-universitaires) – Cy Fay (Chêne)" in at.alert
    assert at.office.draft == imported
    replaced = at.press("Take them off, and save").office.draft
    assert replaced.contest("csn-hu-medecine").lists[0].candidates[0].name == "Di Gil"
    assert "Some ballots have no candidates yet" in at.press("Continue").alert

    at.follow("Check or correct – CSN, Médecine (Praticiens hospitaliers)")
    assert "Di Gil" not in at.text
    at.fill({"b0-0-seats": 5}).press("Save this ballot")
    assert "Praticiens hospitaliers – 5 seats" in at.text
    assert at.office.draft.contests == tuple(
        contest.replace(seats=5) if contest.id == "csn-ph-medecine" else contest
        for contest in replaced.contests
    )
    assert at.step("ballots/?ballot=nowhere").response.status_code == 404
    assert at.step("electors/").download("Download the rules") == EligibilityRules.of_cspm_2024().to_csv()

    model = at.download("Download a model").decode("utf-8-sig").strip()
    doctor = "99900001613;13/20870;Roy;Ada;ada@example.org;;PU-PH;En activité;;;Médecine"
    assert (
        "“N° ordinal” as Ordre registration number" in read_electors(at, f"{model}\n{doctor}".encode()).text
    )
    assert [slot.contest for slot in at.office.voters()[0].slots] == ["csn-hu-medecine", "cspm-1"]
    read_electors(at, f"{model}\n{doctor}".replace("N° ordinal", "Tableau").encode())
    at.fill({"column-1": "ordre_number"}).press("Use these columns")
    assert accounts_of(DeskElection(at.office.folder))["99900001613"]["professional_number"] == "20870"


def test_rules_of_a_body_are_shown_and_changed(at: Laptop) -> None:
    by_age = {"csn-hu-medecine-ties": "most-votes oldest-candidate", "cspm-1-substitutes": "1"}
    read_candidates(at.begin("hospital"), re.sub(r"\d\d/\d\d/\d{4};\d?", ";", MEDICINE).encode())
    at.follow("Check the seats, the substitutes and the tie rule").fill(by_age).press("Save the rules")
    assert "a tie goes by age, but it is not known" in at.step("review/").text

    read_candidates(at.step("ballots/"), MEDICINE.encode())
    assert "it is not known" not in at.step("review/").text
    assert at.office.draft.contest("csn-ph-medecine").tie_rule == ("most-votes", "oldest-candidate")
    review = at.step("review/").text
    assert "Names on a list: 10 (unconfirmed)" in review
    assert "Tie rule: most votes, then drawing of lots (article R6152-322-8" in review


def test_another_bodys_rules_can_change_before_its_table_is_read(at: Laptop) -> None:
    undated = re.sub(r";[^;]*\n", "\n", COMMITTEES).encode()
    at.begin("civil-service").step("rules/")
    at.fill({"comite-ties": "most-votes lot", "comite-substitutes": "1"}).press("Save the rules")
    assert "3 ballots, 4 lists" in at.follow("Continue").read(undated).text
    rules = {(contest.tie_rule, contest.substitutes_per_seat) for contest in at.office.draft.contests}
    assert rules == {(("most-votes", "lot"), 1)}


def test_table_of_candidates_is_answered_in_the_desks_words_and_summed_up_without_candidates(
    at: Laptop,
) -> None:
    wrong = MEDICINE.replace("Bo Duc", "").replace("03/04/1980", "31/02/1980")
    read_candidates(at.begin("hospital"), wrong.encode())
    faults = [fault.text for fault in at.page.select("[role=alert] p")]
    assert [fault[:26] for fault in faults if fault.startswith("Line")] == [
        "Line 3: Nom is empty; fill",
        "Line 4: '31/02/1980' is ne",
    ]
    assert "evote lists" not in read_candidates(at, MEDICINE.encode()).text

    at.follow("Check or correct – CSN, Psychiatrie (Praticiens hospitaliers)")
    at.fill({"b0-0-nobody": "on"}).press("Save this ballot")
    assert "24 ballots, 3 lists, 3 candidates" in at.text
    assert "Nobody stands: the seats stay vacant" in at.text
    late = MEDICINE.replace("hospitaliers;Médecine", "hospitaliers;Psychiatrie").encode()
    assert "24 ballots, 5 lists, 5 candidates" in read_candidates(at, late, statements=False).text
    assert "24 ballots, 5 lists, 5 candidates" in at.step("ballots/").text


def test_doctors_keep_their_two_numbers_beside_a_staff_number(at: Laptop) -> None:
    export = """Matricule;Identifiant RPPS;N° d'inscription à l'Ordre;Nom;Mail;Statut;Position;Spécialité
M1;99900001613;13/20870;Ada Roy;ada@example.org;PH;Activité;Médecine
M2;99900002809;;Bo Duc;bo@example.org;PH;Activité;Biologie
"""
    read_electors(at.begin("hospital").step("electors/"), export.encode())
    at.fill({"answer-columns": "none"}).press("Save the answers")
    assert "No column is read as “Section”" in at.alert
    assert "complete the rules" not in at.alert

    at.fill({"column-7": "section"}).press("Use these columns")
    accounts = accounts_of(DeskElection(at.office.folder))
    assert {rpps: account.get("professional_number", "") for rpps, account in accounts.items()} == {
        "99900001613": "20870",
        "99900002809": "",
    }
    assert "so they sign in with their RPPS number: Bo Duc." in at.text

    at.fill({"column-0": "voter_id", "column-1": "", "column-2": ""}).press("Use these columns")
    assert "These electors have no RPPS numbers" in at.text


def test_unknown_labels_are_asked_once_and_saved_in_the_rules(at: Laptop) -> None:
    export = """N° RPPS;N° ordinal;Nom;Mail;Statut;Position;Discipline
99900001613;75/20001;Ada Roy;ada@example.org;PH temps plein;Activité;Cardiologie
99900002809;;Bo Duc;bo@example.org;PH temps plein;Retraité;Biologie
99900000742;75-20001;Cy Fay;cy@example.org;PH;Activité;Cardiologie
""".encode()
    read_electors(at.begin("hospital").step("electors/"), export)
    assert "Statut = 'PH temps plein' (2 people" in at.text
    assert "One answer stands for all of these: PH, praticien hospitalier" in at.text
    choices = [option.text for option in at.page.select("#meaning-0 option")][1:]
    assert (len(choices), choices[0][:25], choices[-1]) == (6, "PH, praticien hospitalier", "Not an elector")
    assert (
        "Discipline = 'Cardiologie' (2 people" in at.fill({"meaning-0": "=PH"}).press("Save the answers").text
    )
    at.fill({"meaning-0": "=Médecine"}).press("Save the answers")
    assert sorted(voter.name for voter in at.office.voters()) == ["Ada Roy", "Cy Fay"]
    assert "“Position”, " in at.text  # and not “Position” as Position
    roll = PreparedRoll(Roll(tuple(at.office.voters())))
    assert at.download("Download the roll") == roll.to_titled_csv(at.office.draft, "en")
    for language in ("en", "fr"):
        table = roll.to_titled_csv(at.office.draft, language)
        assert "CSPM, collège 2".encode() in table
        assert read_roll(table, at.office.draft).roll == roll.roll
    at.step("electors/")
    assert "same 'N° ordinal', so one person could vote twice: 2 = 4." in read_electors(at, export).text
    assert "Cardiologie = Médecine".encode() in at.download("Download the rules")


def test_civil_service_election_starts_from_its_own_table(site: Site) -> None:
    desk = site.desk.begin("civil-service", trial=False)
    model = desk.follow("Several bodies, colleges or sections?").download("Download a model")
    assert (
        "Example is a made-up name"
        in read_candidates(desk, model.replace(b"a.pdf", b""), statements=False).alert
    )

    one_ballot = "Liste;Nom;Date de naissance\nAlpha;Ada Roy;01/02/1970\n"
    assert (
        "does not make several ballots" in read_candidates(desk, one_ballot.encode(), statements=False).alert
    )

    desk.step("ballots/").read((COMMITTEES + COMMITTEES.splitlines()[1]).encode())  # the editor hands it over
    assert "may give the same person twice" in desk.alert
    assert desk.office.draft.contests[0].id == "comite"
    assert "3 ballots, 4 lists, 4 candidates" in desk.press("Use these lines").text
    desk.press("Continue").save(HOURS).read(STAFF.encode())
    titles = {contest.id: contest.title for contest in desk.office.draft.contests}
    assert [[titles[slot.contest] for slot in voter.slots] for voter in desk.office.voters()] == [
        ["CAP, Technique", "CSA, Tous les agents"],
        ["CAP, Administrative", "CSA, Tous les agents"],
        ["CSA, Tous les agents"],
    ]

    assert not desk.step("bureau/").page.select("[name=ballot_audit][checked]")
    assert "cannot test that their device encrypts" in desk.text
    assert "Choose whether voters are offered" in desk.save().alert
    assert "at least 4 of them, not 3" in name_bureau(desk, count=5).alert
    policy = name_bureau(desk).office.draft.policy
    assert [(group.threshold, group.size) for group in policy.groups] == [(1, 2), (2, 4)]
    assert "delegates-two-thirds" in policy.shape_rules

    assert "Witnesses are advised" not in desk.text  # that is for the operator
    assert ("people who are not a quorum could collude" in desk.text) != isinstance(desk, Laptop)
    assert desk.office.draft.ballot_audit is False
    assert desk.choose(ballot_audit="on").office.draft.ballot_audit is None


@pytest.fixture
def site_with_provider(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Site]:
    given = {"OPENID": ISSUER, "OPENID_SECRET": "of this test", "OPENID_PROFILE": "pro-sante-connect"}
    given["OPENID_DISCOVERY"] = f"{ISSUER}/.well-known/openid-configuration"
    monkeypatch.setattr("support.desk_client.site_environment", partial(site_environment, **given))
    with hosting(tmp_path / "site") as running:
        yield running


@pytest.mark.e2e
@pytest.mark.merge
def test_hospital_election_goes_from_the_example_files_to_destroyed_shares(
    site_with_provider: Site, provider: Crooked, at_provider: httpx.Client, tmp_path: Path
) -> None:
    site = site_with_provider
    desk = read_candidates(site.desk.begin("hospital", "Praticiens"))
    assert "24 ballots, 69 lists, 855 candidates" in desk.text
    imported = desk.office.draft
    assert [contest.id for contest in imported.contests] == [one.id for one in hospital_draft(NOW).contests]
    assert desk.follow("Add or remove a ballot").save().office.draft == imported

    read_electors(desk.save(HOURS))
    assert all(words in desk.text for words in ("CSN, Médecine (Hospitalo-universitaires)", "Disponibilité"))
    desk.press("Continue").read((FILES / "bureau.csv").read_bytes()).save(
        OPTIONS | {"key_holder": "trustees"}
    )
    assert ", ".join(person.name for person in imported.contests[0].lists[0].candidates) in desk.text
    desk.press("Submit the election")
    bureau = Bureau(desk.office.folder, tmp_path / "bureau")
    trustees = [member.id for _group, member in desk.office.draft.policy.members]
    bureau.join()
    bureau.sign_all(*trustees)
    address = site.look().page.find(id="address").text
    provider.changes = {"SubjectNameID": "899900001613", "acr": "eidas1"}
    doctor = Tab(desk.application).visit(f"{address}sign-in/").press("Use Pro Santé Connect")
    doctor.visit(at_provider.get(f"{onward(doctor)}&subject=opaque").headers["Location"])
    assert "Hello David" in doctor.fill(number="20870").press("Sign in").text

    site.move_to(OPENS)
    with BallotBox.open(desk.office.folder) as box:
        contest = box.public.manifest.contest("cspm-2")
        voters = [
            one.id for one in desk.office.voters() if any(slot.contest == contest.id for slot in one.slots)
        ]
        for voter in voters[:3]:
            ballot = encrypt_ballot(box.public, box.slot(voter, contest.id), Choice.list(contest.lists[0].id))
            box.cast(voter, ballot.to_bytes())
    site.move_to(CLOSES + HOUR)
    bureau.sign_all(*trustees)
    site.return_at(CLOSES + 2 * HOUR)
    assert "Results of the 24 ballots" in desk.text
    assert "Prepare the second round" not in desk.text  # although seats are vacant
    assert contest.lists[0].candidates[0].name in text_of_pdf(desk.download("Download the minutes"))

    assert voters[0].encode() in verify_archive(*desk.fetch_archive(), tmp_path)
    succeed("verify", tmp_path / "archive.tar")

    desk.follow("Close the file").fill(confirm=True).press("Close the file")
    bureau.play(*trustees, steps=("destroy",))
    assert desk.step("close/").text.count("destroyed") == len(trustees)


def test_rules_of_a_body_are_changed_on_the_hosted_desk(site: Site) -> None:
    desk = site.desk.begin("hospital").step("rules/")
    assert "The rules are saved" in desk.fill({"cspm-1-substitutes": "1"}).press("Save the rules").text
    assert desk.office.draft.contest("cspm-3").substitutes_per_seat == 1
