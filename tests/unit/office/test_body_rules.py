# SPDX-License-Identifier: GPL-3.0-or-later
"""MAN-25: the table of each body's rules, and the warnings about its lists."""

import pytest
from click.testing import CliRunner

from evote import Office
from evote._core.manifest.hospital_election_drafts import hospital_draft
from evote.cli import main
from evote.notices import collect_notices
from evote.office.setup.body_rules import body_rules, with_body_rules
from evote.office.setup.election_folder_creation import create_from_rehearsal
from evote.storage import MemoryStorage

HOSPITAL = hospital_draft(1_900_000_000)
BY_AGE = ("most-votes", "oldest-candidate")


def candidates(sexes, born=()):
    dates = list(born) or [""] * len(sexes)
    lines = [
        f"CD;Médecine;Chêne;Nom {chr(65 + at)};{sex.strip()};{dates[at]}" for at, sex in enumerate(sexes)
    ]
    return "\n".join(["Instance;Section;Liste;Nom;Sexe;Date de naissance", *lines]).encode()


def findings(office, kind):
    return [str(finding.text) for finding in office.review() if finding.kind == kind]


def test_each_rule_has_its_article_or_is_unconfirmed():
    table = body_rules(HOSPITAL)
    assert [[str(value) for _, value, _ in body.rows] for body in table] == [
        [*numbers.split(), "most votes, then drawing of lots"] for numbers in ("5 2 15", "6 1 12", "6 1 12")
    ]
    assert [
        [str(source).removeprefix("article ").split()[0] for *_, source in body.rows] for body in table
    ] == [
        ["unconfirmed"] * 4,
        ["R6156-43", "unconfirmed", "R6156-48", "unconfirmed"],
        ["R6152-318", "R6152-322-8", "unconfirmed", "R6152-322-8"],
    ]
    assert "CSPM, CSN, CD" in findings(Office.create(MemoryStorage(), HOSPITAL), "unconfirmed-rules")[0]


def test_stored_draft_keeps_its_rules_and_is_told_of_the_article():
    old = [contest.replace(tie_rule=BY_AGE, substitutes_per_seat=None) for contest in HOSPITAL.contests]
    office = Office.create(MemoryStorage(), HOSPITAL.replace(contests=old))
    office.import_lists(candidates("FM", ["1970-01-02", "1960-01-02"]))
    assert {(body.substitutes, body.ties) for body in body_rules(office.draft)} == {(0, BY_AGE)}
    assert "which gives: most votes, then drawing of lots" in findings(office, "departing-rules")[-1]


def test_command_changes_one_body_or_one_contest(tmp_path):
    office = Office.create(tmp_path / "election", HOSPITAL)
    office.declare_no_candidates("csn-hu-biologie")

    def run(line):
        return CliRunner().invoke(main, ["lists", "rules", str(office.folder), *line.split()])

    assert (
        "Names on a list: 4 (differs from article R6156-48"
        in run("CSN --seats 4 --substitutes 0 --ties lot").output
    )
    assert run("cspm-3 --substitutes 1").exit_code == 0
    table = body_rules(changed := office.draft)
    assert [(len(body.contests), body.seats, body.substitutes) for body in table] == [
        (2, 5, 2),
        (1, 5, 1),
        (14, 4, 0),
        (7, 6, 1),
    ]
    assert table[2].ties == ("lot",)
    assert run("").output.count("Rules for:") == 4
    for line in (
        "--seats 3",
        "CD --seats 0",
        "CD --substitutes 11",
        "CD --ties age",
        "CD --ties most-votes",
        "CAP",
    ):
        assert isinstance(run(line).exception, SystemExit)
    assert office.draft == changed


@pytest.mark.parametrize("born", [(), ["1970-01-02"] * 2], ids=["no dates", "the same day"])
def test_age_breaks_ties_only_once_the_ages_are_known(born):
    office = Office.create(MemoryStorage(), HOSPITAL)
    office.import_lists(candidates("FM", born))
    office.revise(with_body_rules(office.draft, ["cd-medecine"], ties=BY_AGE))
    assert "ages" in {finding.kind for finding in office.review()}
    office.import_lists(candidates("FM", ["1970-01-02", "1960-01-02"]))
    contest = with_body_rules(office.draft, ["cd-medecine"], ties=BY_AGE).contest("cd-medecine")
    assert (contest.tie_rule, [one.age_rank for one in contest.lists[0].candidates]) == (BY_AGE, [2, 1])


def test_real_election_knows_the_ages_of_its_rehearsal(tmp_path):
    rehearsal = Office.create(tmp_path / "rehearsal", HOSPITAL.replace(mode="TEST"))
    rehearsal.import_lists(candidates("FM", ["1970-01-02", "1960-01-02"]))
    draft = create_from_rehearsal(tmp_path / "real", rehearsal.folder)
    changed = with_body_rules(draft, ["cd-medecine"], ties=BY_AGE)
    assert [one.age_rank for one in changed.contest("cd-medecine").lists[0].candidates] == [2, 1]


def test_roll_with_two_columns_of_sex_is_imported_without_them():
    office = Office.create(MemoryStorage(), HOSPITAL)
    office.import_lists(candidates("FM"))
    office.import_roll(b"Matricule;Nom;Scrutins;Sexe;Sexe\n1;Ada Roy;cd-medecine;F;2\n")
    assert [voter.name for voter in office.voters()] == ["Ada Roy"]
    assert "could not be checked" in findings(office, "list-parity")[0]


def test_new_contest_takes_the_rules_of_its_own_body():
    contests = [one.replace(body="CAP" if one.id == "cd-medecine" else "CSA") for one in HOSPITAL.contests]
    office = Office.create(MemoryStorage(), HOSPITAL.replace(contests=contests))
    office.import_lists("Instance;Collège;Sièges;Liste;Nom\nCAP;Catégorie B;6;Chêne;Ada Roy\n".encode())
    added = office.draft.contests[-1]
    assert (added.college, added.substitutes_per_seat) == ("Catégorie B", 1)


def test_short_list_is_imported_with_a_warning():
    office = Office.create(MemoryStorage(), HOSPITAL)
    with collect_notices() as noticed:
        office.import_lists(candidates("FMFMFMF"))
    (warning,) = findings(office, "list-length")
    assert "call for 12 names on a list. Check the rules, or these lists: Chêne (7)" in warning
    assert warning in noticed.sentences


@pytest.mark.parametrize(
    ("roll", "names", "expected"),
    [
        ("FFMMM", "F" * 4 + "M" * 8, None),
        ("FFMMM", "F" * 5 + "M" * 7, None),
        ("FFMMM", "M" * 12, "Chêne has 0 instead of 4–5"),
        ("FFMM ", "M" * 12, "Chêne has 0 instead of 4–8"),
        ("FFMM ", "FM" * 6, "1 list could not be checked"),
        ("FFMMM", "F" * 4 + "M" * 7 + " ", "1 list could not be checked"),
    ],
)
def test_women_on_a_list_are_compared_with_the_roll(roll, names, expected):
    office = Office.create(MemoryStorage(), HOSPITAL)
    office.import_lists(candidates(names))
    office.import_roll(
        [
            {"voter_id": f"v{at}", "name": f"Voter {at}", "contests": "cd-medecine", "sex": sex}
            for at, sex in enumerate(roll)
        ]
    )
    assert [expected in warning for warning in findings(office, "list-parity")] == (
        [True] if expected else []
    )
