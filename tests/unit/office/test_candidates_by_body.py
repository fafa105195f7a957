# SPDX-License-Identifier: GPL-3.0-or-later
"""Tables of candidates by body, college and section, and the rolls of their contests (MAN-16, BOX-1)."""

import csv
from pathlib import Path

import pytest

from evote import Office
from evote._core.manifest.candidate_checks import awaiting_candidates
from evote._core.manifest.hospital_election_drafts import cspm_2024, hospital_draft
from evote._core.manifest.templates import small_list_election, works_council
from evote.errors import ParameterError
from evote.notices import collect_notices
from evote.office import EligibilityRules, read_roll
from evote.office.readers.candidates.bodies import BodyFinder
from evote.office.readers.candidates.new_contests import targets_of
from evote.storage import MemoryStorage
from evote.storage.tables.row_errors import BadLine

EXAMPLE = Path(__file__).parents[3] / "examples" / "hospital"
OPENS = 1_900_000_000
HOSPITAL, SMALL = hospital_draft(OPENS), small_list_election(OPENS)
HEAD = "Instance;Collège;Section;Liste;Nom;Prénom;Date de naissance"
OWN_BODY = f"""{HEAD};Sièges
Comité social (CSA);;;Chêne;Roy;Ada;01/02/1970;4
CAP;Catégorie A;Filière technique;Chêne;Rey;Bob;01/02/1971;2
CAP;Catégorie A;Filière soignante;Chêne;Ray;Eve;01/02/1972;3
CAP;Catégorie B;;Chêne;Rio;Max;01/02/1973;1
"""


def office_of(draft):
    return Office.create(MemoryStorage(), draft)


def refusal(office, table, **options):
    with pytest.raises(ParameterError) as caught:
        office.import_lists(table, **options)
    return str(caught.value)


def ballots(table, draft, rules=None):
    rules = rules and EligibilityRules.read(rules)
    return [[slot.contest for slot in voter.slots] for voter in read_roll(table, draft, rules).roll.entries]


def test_contest_that_is_like_several_others_gets_one_notice():
    bodies = ("Conseil Caba", "Conseil Cada", "Conseil Cafa")
    lines = [
        f"{body};;;Chêne;Roy;{name};01/02/1970;1"
        for body, name in zip(bodies, ("Ada", "Bob", "Eve"), strict=True)
    ]
    with collect_notices() as noticed:
        office_of(SMALL).import_lists("\n".join([f"{HEAD};Sièges", *lines]))
    assert sum("is very like" in str(sentence) for sentence in noticed.sentences.values()) == 2


def test_example_fills_every_contest_of_the_template():
    office = office_of(cspm_2024(OPENS))
    assert len(office.import_lists(EXAMPLE / "candidats.csv").contests) == 24
    options = office.draft.options
    assert (len(options), sum(len(option.candidates) for option in options)) == (69, 855)
    assert all(option.professions for option in options)
    assert set(office.attachments().values()) == {file.read_bytes() for file in EXAMPLE.glob("professions/*")}


@pytest.mark.parametrize(
    ("cells", "contest"),
    [
        ("CSPM;Collège 2;", "cspm-2"),
        ("C.S.P.M.;2;Psychiatrie", "cspm-2"),
        ("Conseil supérieur;PH;", "cspm-2"),
        ("Conseil supérieur des personnels médicaux;Hospitalo-universitaires;", "cspm-1"),
        ("cspm;3e collège (contractuels);", "cspm-3"),
        ("Commission statutaire nationale;PU-PH;MEDECINE", "csn-hu-medecine"),
        ("CSN;Collège des praticiens hospitaliers;Odontologie", "csn-ph-chirurgie"),
        ("CSN;Collège 2;Anesthésie réanimation", "csn-ph-anesthesie"),
        ("Conseil de discipline;;Radiologie et imagerie médicale", "cd-radiologie"),
        ("CD;Collège unique;Section Biologie", "cd-biologie"),
    ],
)
def test_contest_is_found_as_people_write_it(cells, contest):
    assert BodyFinder(targets_of(HOSPITAL), may_add=True).find(*cells.split(";")).name == contest


@pytest.mark.parametrize(
    ("cells", "said"),
    [
        ("Conseil;PH;", "no body 'Conseil'; write one of CSPM, CSN, CD"),
        ("CSPM;Collège 1 (PH);", "no college of CSPM"),
        ("CD;HU;Biologie", "no college of CD"),
        ("CSN;;Biologie", "college of CSN is missing"),
        ("CD;PH;", "section of CD is missing"),
        ("CSN;PH;Urgences", "Médecine, Psychiatrie, Chirurgie et odontologie, Radiologie"),
    ],
)
def test_hospital_election_gets_no_other_contest(cells, said):
    with pytest.raises(BadLine) as caught:
        BodyFinder(targets_of(HOSPITAL), may_add=True).find(*cells.split(";"))
    assert said in str(caught.value.phrase)


def test_groups_named_on_their_first_line_with_seats_and_missing_contests(caplog):
    office = office_of(HOSPITAL)
    office.import_lists(
        f"""{HEAD.replace("Instance", "Scrutin").replace("Section", "Discipline")};Sièges
CSN;PH;Biologie;Chêne;Roy;Ada;01/02/1970;4
;;;;Rey;Bob;01/02/1971;
;;Pharmacie;Chêne;Ray;Eve;01/02/1972;
CSPM;1;;Érable;Rio;Max;01/02/1973;
;;;;Rua;Zoé;01/02/1974;
"""
    )
    filled = {"csn-ph-biologie": (4, 2), "csn-ph-pharmacie": (6, 1), "cspm-1": (5, 2)}
    for name, expected in filled.items():
        contest = office.draft.contest(name)
        assert (contest.seats, len(contest.lists[0].candidates)) == expected
    waiting = awaiting_candidates(office.draft)
    assert len(waiting) == 21
    assert f"no real candidates yet: {', '.join(waiting)}." in caplog.text


def test_one_refusal_names_every_kind_of_fault():
    office = office_of(HOSPITAL)
    table = f"""{HEAD};Rang;Profession de foi
CSPM;1;;Chêne;Roy;Ada;01/02/1970;1;absent.pdf
CSPM;1;;Chêne;Rey;Bob;01/02/1970;1;
CSPM;2;;Chêne;Ray;Eve;01/02/1972;1;absent.pdf
CSPM;2;;Érable;Ray;Eve;01/02/1972;1;
CSPM;2;;;Rio;Max;01/02/1973;2;
CSM;2;;Chêne;Rua;Zoé;hier;1;../a.pdf
CSM;2;;Chêne;Rue;Tom;01/02/1975;2;
CSM;2;;Chêne;Rue;Léa;01/02/1975;3;
"""
    by_age = [contest.replace(tie_rule=["oldest-candidate"]) for contest in HOSPITAL.contests]
    office.revise(HOSPITAL.replace(contests=by_age))
    said = refusal(office, table, professions={})
    for words in (
        "lines 2, 4: there is no file 'absent.pdf'",
        "line 3: list Chêne already has a candidate in position 1",
        "line 3: the same date of birth as on line 2",
        "line 5: the same date of birth as on line 4",
        "line 5: Eve Ray appears twice",
        "line 6: Liste is empty",
        "lines 7-9: there is no body 'CSM'",
        "line 7: 'hier' is neither",
        "line 7: '../a.pdf' leads out",
        "line 9: the same date of birth as on line 8",
    ):
        assert words in said
    assert office.draft == HOSPITAL.replace(contests=by_age)


def test_overlong_lists_of_all_contests_are_named_with_the_other_faults():
    table = "Scrutin;Liste;Nom;Prénom;Date de naissance\n" + "".join(
        f"{contest};A;Roy;{name};01/02/{1970 + number}\n"
        for contest in ("titulaires", "suppleants", "autre")
        for number, name in enumerate(("Ada", "Bob"))
    )
    said = refusal(office_of(works_council(OPENS, seats=1)), table)
    assert all(words in said for words in ("line 2: list A", "line 4: list A", "lines 6-7: there is no"))


@pytest.mark.parametrize("contest", ["Instance", "Scrutin"])
def test_rank_beside_equal_dates_settles_that_pair(contest):
    office = office_of(SMALL)
    table = f"{contest};Liste;Nom;Né le;Rang d’âge\n" + "".join(
        f"comite;A;{row}\n" for row in ("Roy;01/02/1980;2", "Rey;01/02/1970;", "Ray;01/02/1980;{}")
    )
    for rank in ("", "2"):
        assert "line 4: the same date of birth as on line 2" in refusal(office, table.format(rank))
    office.import_lists(table.format(1))
    assert [person.age_rank for person in office.draft.options[0].candidates] == [3, 1, 2]


@pytest.fixture(scope="module")
def own_body():
    office = office_of(SMALL)
    office.import_lists(OWN_BODY)
    return office.draft


def test_another_body_starts_from_its_own_table(own_body):
    assert [(each.id, each.title, each.body, each.college, each.seats) for each in own_body.contests] == [
        ("csa", "Comité social (CSA)", "Comité social (CSA)", "Collège unique", 4),
        ("cap-categorie-a-filiere-technique", "CAP, Filière technique", "CAP – Filière technique", "Catégorie A", 2),
        ("cap-categorie-a-filiere-soignante", "CAP, Filière soignante", "CAP – Filière soignante", "Catégorie A", 3),
        ("cap-categorie-b", "CAP, Catégorie B", "CAP", "Catégorie B", 1),
    ]  # fmt: skip
    assert not own_body.pairs
    office = office_of(own_body)
    office.import_lists(OWN_BODY)
    assert office.draft == own_body
    assert list(office.import_lists(f"{HEAD};Sièges\nCCP;;;Chêne;Rua;Zoé;01/02/1974;2\n").contests) == ["ccp"]


def test_new_contests_need_their_seats_and_colleges():
    table = (
        OWN_BODY.replace(";4\n", ";\n").replace(";1\n", ";\n") + "CSA;Cadres;;Chêne;Rua;Zoé;01/02/1974;2\n"
    )
    said = refusal(office_of(SMALL), table)
    assert "lines 2, 5: this line begins a new contest" in said
    assert "line 6: the college of CSA is given on some lines only" in said


def test_sections_of_one_body_are_contests_only_with_seats():
    table = f"{HEAD};Sièges\nCSA;A;Nord;Chêne;Roy;Ada;01/02/1970;2\nCSA;A;Sud;Chêne;Rey;Bob;01/02/1971;2\n"
    without_college = table.replace(";A;Nord", ";;").replace(";A;Sud", ";;")
    for text, made in (
        (table, ["csa-a-nord", "csa-a-sud"]),
        (table.replace("Sièges", "Étage"), ["comite"]),
        (without_college, ["csa"]),
    ):
        assert list(office_of(SMALL).import_lists(text).contests) == made


def test_roll_and_rules_name_contests_by_body_and_college(own_body):
    a, b = "cap-categorie-a-filiere-soignante", "cap-categorie-b"
    roll = "Matricule;Nom;{};Section\n1;Roy;{};Filière soignante\n2;Rey;{};Filière technique\n"
    assert ballots(roll.format("Collège", "Catégorie A", "Catégorie B"), own_body) == [[a], [b]]
    named = roll.format("Scrutins", '"CSA; CAP, catégorie A"', "CAP catégorie B")
    assert ballots(named, own_body) == [["csa", a], [b]]
    rules = 'Grade;Scrutins\nCadre;"Comité social; CAP Catégorie A"\nAgent;"CSA; Catégorie B"\n'
    assert ballots(roll.format("Grade", "Cadre", "Agent"), own_body, rules) == [["csa", a], ["csa", b]]
    with pytest.raises(ParameterError, match="lines 2-3: CAP has several colleges"):
        ballots(roll.format("Scrutins", "CAP", "CAP"), own_body)


def test_refusals_of_roll_and_rules_name_every_kind_of_fault():
    roll = """Matricule;Nom;Catégorie;Position;Discipline
1;Roy;PH;En activité;Urgences
1;Rey;PH;En activité;Urgences
1;Ray;Interne;En mer;Biologie
"""
    with pytest.raises(ParameterError) as caught:
        read_roll(roll, HOSPITAL, EligibilityRules.of_cspm_2024())
    for words in (
        "lines 2-3: there is no section of csn-ph 'Urgences'; write one of Médecine, Psychiatrie",
        "lines 3-4: voter 1 is already on line 2",
        "line 4: no rule covers Catégorie = 'Interne'",
        "line 4: no rule covers Position = 'En mer'",
    ):
        assert words in str(caught.value)
    with pytest.raises(
        ParameterError, match=r"line 2: '> x' is no comparison.*lines 2-3: there is no contest"
    ):
        EligibilityRules.read("Âge;Scrutins\n> x;Sénat\n> 3;Sénat\n", HOSPITAL)


def expected_ballots(person):
    """State the annex of the voter guide of June 2024, without the table of rules."""
    category, position = person["Catégorie"], person["Position"]
    if category == "MCUPH stagiaire" or position == "Retraite":
        return []
    if category not in ("Praticien hospitalier titulaire", "PU-PH", "MCU-PH"):
        return ["cspm-3"]
    if position in ("Disponibilité", "En surnombres universitaires", "Nommés dans l'intérêt du service"):
        return []
    section = person["Discipline"].replace("é", "e").replace("-", " ").split()[0].lower()
    if category == "Praticien hospitalier titulaire":
        found = ["cspm-2", f"csn-ph-{section}", f"cd-{section}"]
    else:
        found = ["cspm-1", f"csn-hu-{section}"]
    is_mostly_away = int(person["Quotité de mise à disposition"].rstrip(" %") or 0) > 50
    hosts = ("État", "Collectivité territoriale", "Autorité indépendante")
    return found[1:] if is_mostly_away and person["Organisme d’accueil"] in hosts else found


def test_every_status_of_the_example_gets_the_ballots_of_the_annex():
    path = EXAMPLE / "personnel.csv"
    people = list(csv.DictReader(path.read_text(encoding="utf-8-sig").splitlines(), delimiter=";"))
    prepared = read_roll(path, HOSPITAL, EligibilityRules.of_cspm_2024())
    found = {voter.id: [slot.contest for slot in voter.slots] for voter in prepared.roll.entries}
    assert {person["N° RPPS"]: found.get(person["N° RPPS"], []) for person in people} == {
        person["N° RPPS"]: expected_ballots(person) for person in people
    }
    assert len(prepared.excluded) == 8
