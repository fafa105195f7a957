# SPDX-License-Identifier: GPL-3.0-or-later
"""Rewording a title changes nobody's ballots, and the desk reads a table of contests as the command does (MAN-16)."""

from __future__ import annotations

from pathlib import Path

import pytest

from desk.test_hosted_election import site  # noqa: F401 - a fixture
from evote import Draft, Office, StateError
from evote._core.manifest.contest_sections import body_and_section
from evote.manifest import Section
from evote.office import EligibilityRules, read_roll
from evote.office.documents.body_totals import contests_by_body
from evote.office.readers.candidates.reading import read_lists
from evote.office.setup.civil_service_drafts import first_draft
from evote.office.setup.list_import import save_lists
from support.desk_client import Desk
from support.hospital_desk import FILES, read_candidates
from support.hosted_desk import CLOSES, HOURS, OPENS, Site
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.election_templates import TEMPLATES

# ruff: noqa: F811

CANDIDATES = """Instance;Collège;Section;Sièges;Liste;Nom;Date de naissance
CAP;Catégorie A;Technique;1;Alpha;Cy Fay;03/04/1972
CAP;Catégorie A;Administrative;1;Beta;Di Gil;04/05/1973
CAP;Catégorie B;;1;Alpha;Ada Roy;01/02/1970
CAP;Catégorie C;;1;Alpha;Bo Duc;01/02/1971
""".encode()
ROLL = """Matricule;Nom;Courriel;Collège;Section
1;Eve Han;eve@example.org;Catégorie A;Technique
2;Fay Ito;fay@example.org;Catégorie A;Administrative
3;Gus Joy;gus@example.org;Catégorie B;
4;Hal Kim;hal@example.org;Catégorie C;
""".encode()
INDEPENDENTS = """Instance;Collège;Section;Liste;Rang;Nom
CD;;Médecine;Chêne;1;Ada Roy
CD;;Médecine;Indépendants;1;Cy Fay
CD;;Médecine;Indépendants;2;Di Gil
CD;;Médecine;Indépendants;3;Eve Han
""".encode()


def rights(voters) -> dict[str, list[str]]:
    return {voter.name: [slot.contest for slot in voter.slots] for voter in voters}


def retitled(draft: Draft) -> Draft:
    numbered = enumerate(draft.contests)
    return draft.replace(contests=[one.replace(title=f"Scrutin {chr(945 + n)}") for n, one in numbered])


def as_an_earlier_release_made_it(draft: Draft) -> Draft:
    sections = {one.id: [Section.make(id="all", name=one.college)] for one in draft.contests}
    return draft.replace(contests=[one.replace(sections=sections[one.id]) for one in draft.contests])


@pytest.fixture
def office(tmp_path: Path) -> Office:
    made = Office.create(
        tmp_path / "election",
        first_draft("civil-service", int(OPENS), int(CLOSES), "Élections", is_test=True),
    )
    made.import_lists(CANDIDATES)
    return made


@pytest.fixture
def desk(site: Site) -> Desk:
    desk = site.desk.begin("civil-service").read(CANDIDATES)
    return desk.press("Continue").save(HOURS).read(ROLL).press("Continue")


def edit(desk: Desk, ballot: str, **fields: str) -> Desk:
    desk.step("ballots/").follow(f"Check or correct – {ballot}")
    return desk.fill({f"b0-{name}": value for name, value in fields.items()}).press("Save this ballot")


@pytest.mark.parametrize("is_earlier", [False, True])
def test_retitled_sections_keep_their_electors_and_their_body(office: Office, is_earlier: bool) -> None:
    if is_earlier:
        office.revise(as_an_earlier_release_made_it(office.draft))
    before = rights(read_roll(ROLL, office.draft).roll.entries)
    office.revise(retitled(office.draft))
    assert rights(read_roll(ROLL, office.draft).roll.entries) == before
    assert all(len(contests) == 1 for contests in before.values())
    assert {body: len(contests) for body, contests in contests_by_body(office.draft).items()} == {"CAP": 4}


def test_dash_in_a_body_is_no_section(office: Office) -> None:
    contests = [
        one.replace(body=f"CSE – {one.college}", title=one.college) for one in office.draft.contests[2:]
    ]
    draft = office.draft.replace(contests=contests, counting=Draft.usual({"contests": contests})["counting"])
    roll = read_roll([{"voter_id": 1, "college": "Catégorie B"}], draft).roll
    assert [slot.contest for slot in roll.entries[0].slots] == [contests[0].id]


@pytest.mark.usefixtures("english")
@pytest.mark.parametrize("name", TEMPLATES)
def test_rewording_every_title_of_a_template_changes_no_ballots(name: str) -> None:
    draft = TEMPLATES[name].template(int(OPENS))
    groups = dict.fromkeys((one.college, body_and_section(one)[1]) for one in draft.contests)
    rows = [
        {"voter_id": number, "college": college, "section": section}
        for number, (college, section) in enumerate(groups, 1)
    ]
    changed = retitled(draft)
    for key, question in changed.questions.items():
        if "." in key:
            changed = changed.with_question(key, question.replace(title=f"Point {key}"))
    if name == "hospital":  # its roll has categories and disciplines
        rows = FILES / "personnel.csv"
    rules = EligibilityRules.of_cspm_2024() if name == "hospital" else None
    before, after = (read_roll(rows, one, rules).roll for one in (draft, changed))
    assert before.entries
    assert before == after


def test_table_of_several_bodies_gives_the_same_contests_by_command_and_on_the_desk(
    office: Office, desk: Desk
) -> None:
    def contests(draft: Draft) -> list:
        return [(one.id, one.body, one.college, one.sections, one.lists) for one in draft.contests]

    assert contests(desk.office.draft) == contests(office.draft)


def test_review_counts_the_candidates_who_are_not_on_the_roll(office: Office) -> None:
    office.import_roll(ROLL.replace(b"Eve Han", b"FAY Cy"))
    (found,) = (str(one.text) for one in office.review() if one.kind == "not-an-elector")
    assert "3 of 4 (Di Gil, Ada Roy, Bo Duc)" in found


def test_desk_asks_about_a_ranking_and_a_remark_that_were_not_read(site: Site) -> None:
    table = "Instance;Section;Liste;Nom;Classement;Observations\n" + "".join(
        f"CD;Médecine;Avenir;{row}\n" for row in ("Ada Roy;3;", "Bo Duc;2;Candidature retirée", "Cy Lys;1;")
    )
    desk = read_candidates(site.desk.begin("hospital"), table.encode(), statements=False)
    assert "[E] Classement" in desk.alert
    assert "Candidature retirée" in desk.text
    desk.fill({"answer-columns": "position=4", "skip-value-1": True}).press("Save the answers")
    (found,) = desk.office.draft.contest("cd-medecine").lists
    assert [person.name for person in found.candidates] == ["Cy Lys", "Ada Roy"]


def test_desk_keeps_electors_when_retitling_and_asks_when_they_change(desk: Desk) -> None:
    before = rights(desk.office.voters())
    edit(desk, "CAP, Technique", title="CAP A, filière technique")
    edit(desk, "CAP, Administrative", title="CAP A, filière administrative")
    assert rights(desk.office.voters()) == before
    assert "electors" not in DeskElection(desk.office.folder).notes.to_do

    desk.step("electors/").read(ROLL.partition(b"4;Hal")[0])  # it lacks an elector, and so waits
    desk.step("ballots/?all").fill({"b2-college": "Catégorie C", "b3-college": "Catégorie B"}).save()
    desk.step("electors/").press("Keep the present electors")
    edit(desk, "CAP A, filière technique", title="Filière technique")  # imports the roll once more
    assert "electors" in DeskElection(desk.office.folder).notes.to_do
    assert "also vote in “CAP, Catégorie B”: Hal Kim." in desk.step("electors/").text
    assert "no longer vote in “CAP, Catégorie B”: Gus Joy." in desk.text
    assert "Since the ballots were changed" not in desk.press("Continue").step("electors/").text


def test_desk_asks_about_a_list_called_independents_and_keeps_it_whole(site: Site) -> None:
    desk = read_candidates(site.desk.begin("hospital"), INDEPENDENTS, statements=False)
    assert "Say below whether they stand alone or together" in desk.text
    assert "--" not in desk.press("Use these columns").text
    lists = desk.office.draft.contest("cd-medecine").lists
    assert [(one.name, len(one.candidates)) for one in lists] == [("Chêne", 1), ("Indépendants", 3)]


def test_table_that_was_read_for_another_draft_is_not_saved(office: Office) -> None:
    prepared = read_lists(CANDIDATES.replace(b"Ada", b"Ida"), office.draft)
    office.revise(changed := office.draft.replace(title="Another"))
    with pytest.raises(StateError, match="was changed"):
        save_lists(office.folder, prepared)
    assert office.draft == changed


def test_desk_hints_at_swapped_tables(site: Site) -> None:
    desk = site.desk.begin("civil-service")
    assert "may be the table of electors" in desk.read(ROLL).text
    desk.read(CANDIDATES).press("Continue").save(HOURS)
    assert "may be the table of candidates" in desk.read(CANDIDATES).text
    assert "may be the table" not in desk.read(ROLL).text


def test_college_without_seats_is_refused_without_a_flag(site: Site) -> None:
    table = "Collège;Liste;Nom;Date de naissance\nCatégorie D;Alpha;Ada Roy;01/02/1970\nCatégorie E;Alpha;Bo Duc;01/02/1971"
    desk = (
        site.desk.begin("civil-service").follow("Several bodies, colleges or sections?").read(table.encode())
    )
    assert "Catégorie D" in desk.alert
    assert "seats" in desk.alert
    assert "--" not in desk.text
