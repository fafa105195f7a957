# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote setup`: a draft from a commissioner's files, its refusals, and later changes."""

from __future__ import annotations

import shlex
from pathlib import Path
from unittest.mock import Mock, patch

import pytest
import time_machine
from click.testing import CliRunner, Result

from evote import Office
from evote._core.manifest.candidate_checks import verify_candidates
from evote._core.manifest.civil_service_policy import civil_service_policy
from evote._core.manifest.hospital_election_drafts import cspm_2024
from evote._core.manifest.templates import small_list_election
from evote._core.record import paths
from evote.cli import main, setup_files
from evote.errors import ParameterError
from evote.notices import collect_notices
from evote.office.readers.bureau_table import read_bureau
from evote.office.readers.candidates.reading import read_lists
from evote.office.readers.roll.eligibility_rules import EligibilityRules
from evote.office.readers.roll.reading import read_roll
from evote.office.wizard.draft_display import show_draft
from evote.office.wizard.results_summary import show_contest_result
from evote.office.wizard.ui import using_ui
from evote.storage.election.record_folder import ElectionFolder
from support.machine_zone import machine_zone

JUNE_8_AT_NINE = 1_812_438_000
HOURS = "--opens '2027-06-08 09:00' --closes '2027-06-15 17:00'"
FILES = "--roll roll.csv --candidates lists.csv --bureau bureau.csv"
WHOLE = f"{FILES} {HOURS} --template civil-service --title 'Élections 2027'"
ANSWERED = f"{WHOLE} --no-ballot-audit --accept-small"
BUREAU = (
    "Nom;Prénom;Fonction\nUn;Ada;Présidente\nDeux;Bo;Secrétaire\n"
    "Trois;Cy;Délégué de liste\nQuatre;Di;Déléguée\nCinq;Ed;Délégué\nSix;Flo;Déléguée\n"
)
LISTS = (
    "Instance;Sièges;Liste;Nom;Prénom;Date de naissance;Profession de foi\n"
    "CSA;1;Nord;Faure;Gil;13/01/1970;nord.pdf\nCSA;1;Sud;Hubert;Ines;14/01/1971;nord.pdf\n"
    "CAP;1;Nord;Joly;Karim;15/01/1972;\n"
)
ROLL = 'Matricule;Nom;Scrutins\n11;Ada Un;CSA\n12;Bo Deux;"CSA; CAP"\n'


@pytest.fixture(autouse=True)
def files(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    for name, text in (
        ("bureau.csv", BUREAU),
        ("lists.csv", LISTS),
        ("roll.csv", ROLL),
        ("nord.pdf", "%PDF-1.4"),
    ):
        Path(name).write_text(text)
    with time_machine.travel(JUNE_8_AT_NINE - 86_400), machine_zone("Europe/Paris"):
        yield


def setup(options: str, typed: str = "", status: int = 0) -> Result:
    result = CliRunner().invoke(main, ["setup", "e", *shlex.split(options)], typed, catch_exceptions=False)
    assert result.exit_code == status, result.output
    return result


def test_toy_key_is_only_for_a_new_test_election() -> None:
    assert "needs --test" in setup(f"{ANSWERED} --toy-key", status=2).output
    assert setup(f"{ANSWERED} --test --toy-key").stdout.endswith("evote simulate e\n")
    setup(f"{ANSWERED} --test --toy-key")
    assert Office("e").draft.sizes.toy
    Office("e").revise(Office("e").draft.replace(parameters="evote-3072"))
    assert "Choose a new folder" in setup("--test --toy-key", status=2).output


def test_second_setup_says_what_each_file_changed() -> None:
    assert " added, " not in setup(ANSWERED).output
    Path("bureau.csv").write_text(BUREAU.replace("Six;Flo", "Sept;Gus"))
    Path("lists.csv").write_text(LISTS.partition("CAP;")[0])
    said = " ".join(setup(FILES).output.split())
    assert "Committee: 1 added, 1 removed, 0 changed, 5 unchanged." in said
    assert "Removed: Flo Six" in said
    assert "Not in the file, and still on the ballot: Nord (CAP)." in said
    assert "evote lists none DIRECTORY cap" in said
    assert "Electoral roll: nothing has changed." in said


def test_setup_makes_real_draft_from_files_and_two_answers() -> None:
    said = setup(WHOLE, "no\nyes\n").stdout
    office = Office("e")
    draft = office.draft
    assert (draft.mode, draft.regime, draft.event) == ("REAL", "fr-civil-service", "Élections 2027")
    assert (draft.timetable.opens, draft.timetable.grace_ends - draft.timetable.closes) == (
        JUNE_8_AT_NINE,
        1200,
    )
    assert draft.ballot_audit is False
    assert [(contest.body, contest.accept_small) for contest in draft.contests] == [
        ("CSA", True),
        ("CAP", True),
    ]
    assert [(group.threshold, group.size) for group in draft.policy.groups] == [(1, 2), (2, 4)]
    assert [len(voter.slots) for voter in office.voters()] == [1, 2]
    assert list(office.attachments().values()) == [b"%PDF-1.4"]
    assert said.endswith("Next: evote ceremony e\n")


def test_college_is_named_once_and_the_roll_is_asked_for_only_if_it_is_not_given() -> None:
    header = "Instance;Collège;Sièges;Liste;Nom;Prénom;Date de naissance\n"
    first = "CAP;Catégorie A;1;Nord;Faure;Gil;13/01/1970\nCAP;Catégorie B;1;Sud;Joly;Karim;15/01/1972\n"
    Path("lists.csv").write_text(header + first)
    Path("roll.csv").write_text("Matricule;Nom;Collège\n11;Ada Un;Catégorie A\n12;Bo Deux;Catégorie B\n")
    said = setup(ANSWERED).output
    assert "was made: CAP, Catégorie A, 1 seat" in said
    assert "import the roll" not in said

    draft, ui = Office("e").draft, Mock()
    with using_ui(ui):
        show_draft(draft, ())
        show_contest_result(Mock(), draft.contests[0], Mock(withheld=True))
    shown = [str(call.args[0]).strip() for call in ui.show_text.call_args_list]
    assert "CAP, Catégorie A" in shown
    assert "Catégorie A, Catégorie A" not in str(shown)

    Path("lists.csv").write_text(header + first + "CAP;Catégorie C;1;Sud;Hubert;Ines;14/01/1971\n")
    revised = CliRunner().invoke(main, ["setup", "e", "--candidates", "lists.csv"])
    assert "import the roll next" in revised.output


def test_setup_names_a_single_contest_after_the_election() -> None:
    Path("lists.csv").write_text(LISTS.partition("CAP")[0])
    Path("roll.csv").write_text("Matricule;Nom\n11;Ada Un\n")
    setup(ANSWERED)
    (contest,) = Office("e").draft.contests
    assert (contest.title, contest.seats, len(contest.lists)) == ("Élections 2027", 1, 2)


def test_setup_keeps_audit_and_withholds_small_counts_when_so_answered() -> None:
    said = setup(f"{WHOLE} --test", "yes\nno\n").stdout
    draft = Office("e").draft
    assert (draft.mode, draft.ballot_audit) == ("TEST", None)
    assert not any(contest.accept_small for contest in draft.contests)
    assert "could never have a result" in said


def test_setup_names_bad_lines_of_all_files_at_once_and_succeeds_when_run_again() -> None:
    Path("bureau.csv").write_text(BUREAU.replace("Secrétaire", "Trésorier").replace("Six;Flo", "Cinq;Ed"))
    Path("roll.csv").write_text(ROLL.replace(";CSA\n", ";CCP\n"))
    refusal = setup(ANSWERED, status=1).stderr
    for words in (
        "line 3: 'Trésorier' is no role",
        "line 7: Ed Cinq is already on line 6",
        "line 2: there is no",
    ):
        assert words in refusal
    assert "Correct bureau.csv, roll.csv, and run the same command again." in refusal
    assert not Path("e").exists()
    Path("bureau.csv").write_text(BUREAU)
    Path("roll.csv").write_text(ROLL)
    setup(ANSWERED)
    assert [finding.kind for finding in Office("e").review() if finding.step == "bureau"] == ["no-witnesses"]
    assert len(Office("e").voters()) == 2


def test_setup_names_the_template_when_no_body_is_the_doctors() -> None:
    refusal = setup(f"{FILES} {HOURS}", status=1).stderr  # before any question
    assert "--template civil-service" in refusal
    assert "Correct" not in refusal
    assert not Path("e").exists()
    setup(ANSWERED)


def test_bad_line_among_the_doctors_bodies_does_not_call_for_another_template() -> None:
    options = hospital_files(ROLL)
    Path("lists.csv").write_text(Path("lists.csv").read_text() + "CSA;;Sud;Ines Hubert;14/01/1971\n")
    assert "--template" not in setup(options, status=1).stderr


def test_answers_about_labels_are_saved_with_the_new_election(monkeypatch) -> None:
    monkeypatch.setattr(setup_files, "is_interactive", lambda: True)
    roll = "N° RPPS;Nom;Catégorie;Position;Discipline\n99900000001;Ada Un;PH;Présente;Biologie\n"
    setup(hospital_files(roll), "1\n", status=1)  # most contests have no candidates
    assert "Présente" in Path("e/eligibility.csv").read_text()


def test_candidates_of_the_example_are_on_its_roll() -> None:
    example = Path(__file__).parents[2] / "examples" / "hospital"
    draft = cspm_2024(JUNE_8_AT_NINE)
    with collect_notices():
        lists = read_lists((example / "candidats.csv").read_bytes(), draft)
        roll = read_roll(example / "personnel.csv", draft, EligibilityRules.of_cspm_2024()).roll
    electors = {(voter.name, slot.contest) for voter in roll.entries for slot in voter.slots}
    for contest in lists.draft.contests:
        for option in contest.questions[0].options:
            assert {(person.name, contest.id) for person in option.candidates} <= electors


def test_setup_names_all_bad_lines_of_the_rules_at_once() -> None:
    Path("rules.csv").write_text("Matricule;Scrutins\n11;\n12;CCP\n")
    refusal = setup(f"{ANSWERED} --rules rules.csv", status=1).stderr
    assert "line 2: it names no ballot" in refusal
    assert "line 3: there is no contest" in refusal


def test_setup_leaves_roll_unread_while_its_contests_are_unknown() -> None:
    Path("nord.pdf").unlink()
    Path("nord.pdf").symlink_to("nord.pdf")
    result = setup(ANSWERED, status=1)
    assert "'nord.pdf' is empty, or is not a file" in result.stderr
    assert "roll.csv was not read" in result.stdout


def test_setup_changes_only_what_is_given() -> None:
    setup(ANSWERED)
    before = Office("e").draft
    setup(ANSWERED)
    assert Office("e").draft == before
    Path("rules.csv").write_text("Matricule;Scrutins\n12;aucun\n*;tous\n")
    setup("--closes '2027-06-16 17:00' --title Autre --rules rules.csv --roll roll.csv")
    later = before.timetable.closes + 86_400
    timetable = before.timetable.replace(closes=later, grace_ends=later + 1200)
    assert Office("e").draft == before.replace(timetable=timetable, event="Autre", title="Autre")
    assert [voter.id for voter in Office("e").voters()] == ["11"]


def test_setup_fails_while_a_contest_of_the_template_has_no_candidates() -> None:
    roll = "N° RPPS;Nom;Statut;Position;Quotité MAD;Discipline\n99900000001;Ada Un;PH;Mise à disposition;20 %;Biologie\n"
    said = setup(hospital_files(roll), status=1).stdout
    assert "\n    evote lists none e cd-biologie\n" in said
    assert "evote lists none e cspm-3" not in said
    assert said.count("has no candidates yet") == 23
    assert Office("e").draft.event == "Élections des praticiens hospitaliers 2027"
    assert [slot.contest for slot in Office("e").voters()[0].slots] == [
        "cd-biologie",
        "csn-ph-biologie",
        "cspm-2",
    ]


@pytest.mark.parametrize(
    ("first", "second", "words"),
    [
        ("", HOURS, "A new election needs"),
        ("", f"{FILES} {HOURS} --template civil-service", "--title"),
        ("", f"{HOURS} --professions .", "needs --candidates"),
        ("", f"{HOURS} --rules roll.csv", "needs --roll"),
        (ANSWERED, "--test", "holds a real election"),
        (f"{ANSWERED} --test", ANSWERED, "holds a test election"),
        (ANSWERED, "--template cspm-2024", "another template"),
    ],
)
def test_setup_refuses_options_that_do_not_fit(first, second, words) -> None:
    if first:
        setup(first)
    assert words in setup(second, status=2).stderr
    assert Path("e").exists() == bool(first)


def test_setup_gives_no_other_election_the_civil_services_quorum() -> None:
    before = Office.create("e", small_list_election(JUNE_8_AT_NINE)).draft
    assert "edit the trustees in" in setup("--bureau bureau.csv", status=2).stderr
    assert Office("e").draft == before


def test_president_is_first_trustee_whatever_the_order_of_the_table() -> None:
    heading, *lines = BUREAU.splitlines()
    policy = civil_service_policy(read_bureau("\n".join([heading, *reversed(lines)]).encode()))
    assert policy.groups[0] == civil_service_policy(read_bureau(BUREAU.encode())).groups[0]
    assert policy.members[0][1].role == "president"


def test_substitute_shares_index_of_person_above() -> None:
    table = BUREAU.replace("Quatre;", "Sept;Gil;Délégué suppléant\nQuatre;").encode()
    delegates = civil_service_policy(read_bureau(table)).groups[1].members
    assert [(one.id, one.index, one.role) for one in delegates[:3]] == [
        ("cy-trois", 1, "delegate"),
        ("gil-sept", 1, "substitute"),
        ("di-quatre", 2, "delegate"),
    ]


def with_substitutes(before: str, *roles: str) -> str:
    lines = (f"Sept{'t' * number};Gil;{role}\n" for number, role in enumerate(roles))
    return BUREAU.replace(before, "".join(lines) + before)


@pytest.mark.parametrize(
    ("before", "roles", "words"),
    [
        ("Deux;", ["Délégué suppléant"], "line 3: Gil Sept .* key share of Ada Un"),
        ("Deux;", ["Substitute secretary"], "line 3: Gil Sept .* key share of Ada Un"),
        ("Six;", ["Président suppléant"], "line 7: Gil Sept .* key share of Ed Cinq"),
        ("Six;", ["Suppléante (présidence)"], "line 7: Gil Sept .* key share of Ed Cinq"),
        ("Six;", ["Suppléant de Mme Quatre"], "line 7: Gil Sept .* key share of Ed Cinq"),
        ("Six;", ["Délégué suppléant", "Suppléant"], "line 8: Gil Septt follows another substitute"),
    ],
)
def test_substitute_who_may_be_meant_for_somebody_else_is_refused(before, roles, words) -> None:
    with pytest.raises(ParameterError, match=words):
        read_bureau(with_substitutes(before, *roles).encode())


def test_substitute_must_follow_the_delegate_of_their_own_list() -> None:
    table = "Nom;Fonction;Liste\nCy Trois;Délégué;Nord\nDi Quatre;Déléguée;Sud\nGil Sept;Suppléant;"
    assert len(read_bureau(f"{table}Sud".encode())) == 3
    with pytest.raises(ParameterError, match=r"line 4: .* key share of Di Quatre"):
        read_bureau(f"{table}Nord".encode())


@pytest.mark.parametrize(
    ("column", "lines", "outcome"),
    [
        ("Remplace", "Cy Trois;Délégué;\nGil Sept;Suppléant;la présidente", "refused"),
        ("Remplace", "Cy Trois;Délégué;\nGil Sept;Suppléant;Marc Autre", "doubted"),
        ("Remplace", "Cy Trois;Délégué;\nGil Sept;Suppléant;M. Trois", "read"),
        ("Remplace", "Cy Trois;Délégué;\nGil Sept;Délégué;Cy Trois", "doubted"),
        ("Titulaire", "Cy Trois;Délégué;oui\nGil Sept;Délégué;non", "doubted"),
        ("Titulaire", "Cy Trois;Délégué;oui\nGil Sept;Suppléant;non", "read"),
        ("Liste", "Di Six;Déléguée;D\nCy Trois;Délégué;A\nGil Sept;Suppléant;D", "refused"),
        (
            "Liste",
            "Di Six;Déléguée liste D;\nCy Trois;Délégué liste A;\nGil Sept;Suppléant liste D;",
            "refused",
        ),
        ("Liste", "Cy Trois;Délégué;CGT\nGil Sept;Suppléant;SUD", "doubted"),
        (
            "Liste",
            "Di Six;Déléguée;CGT Santé Sud\nCy Trois;Délégué;CFDT\nGil Sept;Suppléant;CFDT Santé Sud",
            "read",
        ),
        (
            "Liste",
            "Di Six;Déléguée;CGT Lille\nCy Trois;Délégué;FO Lille\nGil Sept;Suppléant;CGT Lille",
            "refused",
        ),
        ("Liste", "Cy Trois;Délégué;CGT\nGil Sept;Suppléant (secrétaire de section);CGT", "read"),
        ("Liste", "Ada Un;Présidente;\nGil Sept;Délégué suppl.;", "refused"),
        ("Organisation", "Ada Un;Présidente;CH de Brest\nGil Sept;Suppléant;CGT du CH de Brest", "doubted"),
        (
            "Organisation",
            "Ada Un;Présidente;Direction\nGil Sept;Suppléant;RH\nBo Deux;Secrétaire;RH",
            "doubted",
        ),
    ],
)
def test_other_cells_of_a_line_must_agree_with_its_share(column, lines, outcome) -> None:
    with collect_notices() as noticed:
        try:
            read_bureau(f"Nom;Fonction;{column}\n{lines}".encode())
        except ParameterError as error:
            found = "refused" if "would get the key share" in str(error) else error
        else:
            found = "doubted" if any("key share" in text for text in noticed.sentences) else "read"
    assert found == outcome


@pytest.mark.parametrize(("role", "is_doubted"), [("Suppléant", True), ("Président suppléant", False)])
def test_setup_and_check_list_say_whom_a_substitute_replaces(role, is_doubted) -> None:
    Path("bureau.csv").write_text(with_substitutes("Deux;", role))
    said = setup(ANSWERED).stdout
    assert "Gil Sept (substitute for Ada Un)" in said
    assert ("only because line 3 follows theirs" in said) == is_doubted
    office = Office("e")
    sentence = "Gil Sept is the substitute for Ada Un (president), and holds the same key share."
    assert sentence in [str(item.found) for item in office.check_list()]
    assert sentence in map(str, office.consequences())
    ui = Mock()
    with using_ui(ui):
        show_draft(office.draft)
    assert "Gil Sept (substitute for Ada Un)" in map(str, ui.show_list.call_args.args[0])


def test_unread_column_of_the_committee_is_noted() -> None:
    table = "Nom;Fonction;Statut\nCy Trois;Délégué;Titulaire\nGil Sept;Délégué;Suppléant\nDi Six;Déléguée;Titulaire"
    with collect_notices() as noticed:
        read_bureau(table.encode())
    assert "not read, so they change nobody’s rights: [C] Statut" in " ".join(noticed.sentences)


@pytest.mark.parametrize(
    ("old", "new", "words"),
    [
        ("Présidente", "Vice-présidente", "is no role"),
        ("Présidente", "Présidente et secrétaire", "is no role"),
        ("Secrétaire", "Président", r"one chair \(president\) and one secretary"),
        ("Six;Flo;Déléguée\n", "", "at least 4 of them, not 3"),
        ("Un;Ada", "Sept;Gil;Suppléant\nUn;Ada", "Put a substitute below"),
        ("Fonction", "Service", "role"),
    ],
)
def test_bureau_that_the_civil_service_does_not_allow_is_refused(old, new, words) -> None:
    with pytest.raises(ParameterError, match=words):
        civil_service_policy(read_bureau(BUREAU.replace(old, new).encode()))


def hospital_files(roll: str) -> str:
    Path("lists.csv").write_text(
        "Instance;Collège;Liste;Nom;Date de naissance\nCSPM;3;Nord;Gil Faure;13/01/1970\n"
    )
    Path("roll.csv").write_text(roll)
    return f"{FILES} {HOURS} --no-ballot-audit --accept-small"


def test_setup_names_the_column_that_gives_a_doctors_section() -> None:
    roll = "N° RPPS;Nom;Catégorie;Position;Spécialité\n99900000001;Ada Un;PH;En activité;Biologie\n"
    refusal = setup(hospital_files(roll), status=1).stderr
    assert "csn-ph has several sections; name one in a column 'Section' or 'Discipline'" in refusal


def test_setup_shows_each_note_under_its_file() -> None:
    Path("bureau.csv").write_text(BUREAU.replace("Ada", "Hélène").replace("Bo", "Benoît"), encoding="cp1252")
    said = setup(ANSWERED).output
    assert said.index("Reading bureau.csv") < said.index("read as Windows") < said.index("Reading lists.csv")


def test_setup_takes_the_encoding_that_it_asks_for() -> None:
    Path("bureau.csv").write_text(BUREAU.replace("Ada", "Věra"), encoding="cp1250")
    assert "--encoding" in setup(ANSWERED, status=1).output
    assert "Věra" in setup(f"{ANSWERED} --encoding cp1250").output


def test_encoding_of_one_table_is_not_forced_on_another() -> None:
    Path("bureau.csv").write_text(BUREAU.replace("Ada", "Věra"), encoding="cp1250")
    Path("lists.csv").write_text(LISTS.replace("Faure;Gil", "Lefèvre;Hélène"), encoding="cp1252")
    assert "different encodings" in setup(f"{ANSWERED} --encoding cp1250", status=1).output


def test_wrong_guess_is_corrected_beside_a_table_that_the_option_leaves_as_it_is() -> None:
    Path("bureau.csv").write_text(BUREAU.replace("Ada", "Vìra"), encoding="cp1252")
    Path("lists.csv").write_text(LISTS.replace("Faure;Gil", "Lefèvre;Hélène"), encoding="cp1252")
    assert "with --encoding" in " ".join(setup(ANSWERED, status=1).output.split())
    assert "Vìra" in setup(f"{ANSWERED} --encoding cp1252").output


def test_setup_of_an_open_vote_names_the_command_that_postpones_the_closing() -> None:
    setup(ANSWERED)
    with patch.object(type(ElectionFolder(Path("e")).record), "has", lambda _, path: path == paths.OPEN):
        assert "evote amend hours e" in setup("--closes '2027-06-16 17:00'", status=1).stderr


@pytest.mark.parametrize("answer", ["Contre", "Je m’abstiens", "No opinion", "Enthaltung"])
def test_answer_among_the_candidates_prevents_the_sealing(answer) -> None:
    Path("lists.csv").write_text(LISTS.replace("Hubert;Ines", f"{answer};"))
    assert f"could be elected like people: “{answer}”" in setup(ANSWERED, status=1).stdout
    with pytest.raises(ParameterError, match="could be elected like people"):
        verify_candidates(Office("e").draft)


def test_time_without_offset_needs_a_zone_on_a_machine_far_from_paris(monkeypatch) -> None:
    with machine_zone("America/Martinique"):
        said = " ".join(setup(ANSWERED, status=2).stderr.split())
        for advice in ("2027-06-08T09:00+02:00", "2027-06-08T09:00-04:00", "EVOTE_ZONE=Europe/Paris"):
            assert advice in said
        assert not Path("e").exists()
        with patch.dict("os.environ", EVOTE_ZONE="America/Martinique"):
            setup(ANSWERED)
        assert Office("e").draft.timetable.opens == JUNE_8_AT_NINE + 6 * 3600
        setup("--opens 2027-06-08T09:00+02:00")
        assert Office("e").draft.timetable.opens == JUNE_8_AT_NINE
        monkeypatch.setattr("evote.cli.amend.is_interactive", lambda: True)
        for answer, hours in (("2\n", 6), ("1\n", 0)):  # one question for both times
            setup(HOURS, answer)
            timetable = Office("e").draft.timetable
            assert timetable.opens == JUNE_8_AT_NINE + hours * 3600
            assert timetable.closes == timetable.opens + 7 * 86_400 + 8 * 3600


def test_rare_weights_block_until_they_are_accepted() -> None:
    rows = (f'{number};Voter {number};"CSA; CAP";{7 if number == 1 else 1}' for number in range(1, 21))
    Path("roll.csv").write_text("\n".join(["Matricule;Nom;Scrutins;weight", *rows]))
    assert "with --accept-rare-weights" in " ".join(setup(ANSWERED, "yes\n", status=1).output.split())
    assert "--accept-rare-weights" not in setup("--accept-rare-weights").output
    assert "--accept-rare-weights" not in setup("--title Other").output


def test_second_setup_asks_who_is_who(monkeypatch) -> None:
    roll = 'Nom;Courriel;Scrutins\nAda Un;ada@example.org;CSA\nBo Deux;bo@example.org;"CSA; CAP"\n'
    Path("roll.csv").write_text(roll)
    setup(ANSWERED)
    Path("roll.csv").write_text(roll.replace("ada@", "moved@"))
    monkeypatch.setattr(setup_files, "is_interactive", lambda: True)
    assert "Who is on line 2" in setup("--roll roll.csv", "1\n").output
    assert {voter.name: voter.id for voter in Office("e").voters()} == {"Ada Un": "1001", "Bo Deux": "1002"}


@pytest.mark.parametrize(("option", "number"), [("--same-people", "1001"), ("--number 2=new", "1003")])
def test_script_tells_setup_who_is_who(option: str, number: str) -> None:
    roll = 'Nom;Courriel;Scrutins\nAda Un;ada@example.org;CSA\nBo Deux;bo@example.org;"CSA; CAP"\n'
    Path("roll.csv").write_text(roll)
    setup(ANSWERED)
    Path("roll.csv").write_text(roll.replace("ada@", "moved@"))
    setup(f"--roll roll.csv {option}")
    assert {voter.name: voter.id for voter in Office("e").voters()} == {"Ada Un": number, "Bo Deux": "1002"}
