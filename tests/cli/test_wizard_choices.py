# SPDX-License-Identifier: GPL-3.0-or-later
"""Each wizard prompt in isolation: the effect of every answer, and that "no" changes nothing."""

from __future__ import annotations

import shutil
from collections.abc import Sequence
from pathlib import Path
from types import SimpleNamespace

import pytest
import time_machine

from evote import KeyPolicy
from evote._core.manifest.hospital_election_drafts import invented_demonstration_draft
from evote._core.manifest.regime import REGIMES
from evote._core.record.key_share import ShareDestruction
from evote.cli.terminal.prompts import ask_new_code
from evote.errors import ParameterError, StateError
from evote.keys.dkg.session_parameters import Invitation
from evote.office.archive.purge import hold_purge
from evote.office.ceremony.share_files import read_share_file, recode_share_file
from evote.office.ceremony.share_handover import record_common_folder, unclaimed_share_files
from evote.office.lots.commit_reveal import DrawingTable
from evote.office.organiser_api import Office
from evote.office.setup.candidate_list_editing import lists_to_draw
from evote.office.setup.election_folder_creation import create_election_folder
from evote.office.trustee.api import Trustee
from evote.office.wizard import dkg_menus, dkg_steps
from evote.office.wizard.dealer_key_generation_steps import deal_guided, hand_over_guided
from evote.office.wizard.draft_display import show_draft
from evote.office.wizard.election_setup_session import CeremonySession
from evote.office.wizard.file_transfer import exchange_files, export_to_usb_drive
from evote.office.wizard.lot_drawing_steps import run_drawings
from evote.office.wizard.manual_lots import correction_menu
from evote.office.wizard.result_steps import ResultSteps
from evote.office.wizard.results_summary import show_contest_result
from evote.office.wizard.runner import GuidedStep, QuitSession
from evote.office.wizard.share_prompt import ConcurrentChange, SharePrompt
from evote.office.wizard.tally import TallySession
from evote.office.wizard.trustee_machine_session import run_trustee_session
from evote.office.wizard.ui import GoBack, current_ui
from evote.phrases import Phrase
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.election.trustee_inbox import inbox_folder
from evote.storage.election.unsealed_key_record_reader import read_keys
from support.honest_server import ROLL
from support.simulator import contest, draft

from .conftest import code_of, contents, share_options, succeed
from .scripted_answers import answering

COMMAND = Phrase("evote tally FOLDER")


def titled(steps: Sequence[GuidedStep], words: str) -> GuidedStep:
    return next(one for one in steps if words in str(one.title))


def step(session: CeremonySession | TallySession, words: str) -> GuidedStep:
    return titled(session.plan(session.office.agenda())[1], words)


def ceremony_of(folder: Path) -> CeremonySession:
    return CeremonySession(Office(folder, "bea", signed=True), SharePrompt(folder))


def tally_of(folder: Path) -> TallySession:
    office = Office(folder, "bea", signed=True, workers=1)
    return TallySession(office, office.election, SharePrompt(folder))


def share(folder: Path, trustee: str = "moreau") -> Path:
    return folder / "shares" / f"{trustee}.share"


@pytest.fixture
def stick(tmp_path: Path) -> Path:
    (tmp_path / "stick").mkdir()
    return tmp_path / "stick"


def test_export_to_usb_drive_holding_key_share_requires_confirmation(at, stick) -> None:
    folder = at("sealed")
    shutil.copy(share(folder), stick)
    with answering(stick, "no") as seen, pytest.raises(GoBack):
        export_to_usb_drive(folder, COMMAND)
    assert "also holds the share of Philippe Moreau" in seen.text
    assert list(contents(stick)) == ["moreau.share"]
    with answering(stick, "yes") as seen:
        export_to_usb_drive(folder, COMMAND)
    assert (stick / "record" / "seal.json").is_file()
    assert "    evote tally FOLDER\n" in seen.text


@pytest.mark.parametrize("way", ["Write the files", "Collect what they posted"])
def test_wizard_collects_from_usb_drive_only_on_request(at, stick, way: str) -> None:
    folder = at("sealed")
    posted = inbox_folder(folder, "moreau") / "checked.json"
    with answering("Write the files", stick):
        exchange_files(folder, COMMAND)
    succeed("share", "check", stick, *share_options(folder, "moreau"))
    before = contents(stick)
    with answering("Write the files", stick, "no"), pytest.raises(GoBack):
        exchange_files(folder, COMMAND)
    assert (posted.exists(), contents(stick)) == (False, before)
    with answering(way, stick, *["yes"] * way.startswith("Write")) as seen:
        exchange_files(folder, COMMAND)
    assert posted.exists()
    assert "from Philippe Moreau." in seen.text
    assert "Nothing new" not in seen.text
    assert ("None of them is secret" in seen.text) == way.startswith("Write")
    with answering("Collect what they posted", stick) as seen:
        exchange_files(folder, COMMAND)
    assert "Nothing new to collect." in seen.text


def test_draft_summary_shows_hours_seats_and_quorum() -> None:
    plan = draft((contest("one", seats=3),))
    hours = plan.timetable.replace(opens=1_718_089_200, closes=1_718_089_200 + 86_400)
    with answering() as seen:
        show_draft(plan.replace(timetable=hours))
    lines = {line.partition(":")[0].strip(): line for line in seen.text.splitlines()}
    assert ("11" in lines["Opens"], "12" in lines["Closes"]) == (True, True)
    assert lines["Contest one, College 2"].endswith(": 3 seats")
    assert "1 of 2 in" in lines["Opening the box requires"]
    assert "2 of 4 in" in lines["Opening the box requires"]


def test_result_summary_shows_votes_and_seats_per_list(at) -> None:
    office = Office(at("ended"), workers=1)
    one, seats = office.election.manifest.contest("one"), office.count().seats["one"]
    with answering() as seen:
        show_contest_result(office.election.manifest, one, seats)
    assert "Valid votes: 2. Blank: 0." in seen.text
    assert "List c: 0 votes, 0 seats" in seen.text
    assert "Vacant" not in seen.text
    for name, found in zip("ab", seats.lists, strict=False):
        elected = "".join(f"    {person}\n" for person in found.elected)
        assert f"List {name}: 1 vote, {len(found.elected)} seats\n{elected}" in seen.text


def test_declining_draft_exits_ceremony_wizard(at) -> None:
    folder = at("ready")
    shutil.rmtree(folder / "ceremony")
    session = ceremony_of(folder)
    with answering("no", "Correct something else"), pytest.raises(QuitSession):
        step(session, "as it is set up").perform()
    assert not step(session, "as it is set up").done
    with answering("yes"):
        step(session, "as it is set up").perform()
    assert step(session, "as it is set up").done


def test_wizard_checklist_step_completes_only_when_checks_pass_and_user_approves(at) -> None:
    folder = at("ready")
    session, before = ceremony_of(folder), read_keys(folder)
    checklist = step(session, "checklist")
    with answering("no", "deal a new key", "no"):
        checklist.perform()
    assert (step(session, "checklist").done, read_keys(folder)) == (False, before)
    with answering("yes"):
        checklist.perform()
    assert step(session, "checklist").done
    session = ceremony_of(folder)
    (folder / "professions" / "a.txt").write_text("another")
    with answering("check again") as seen:
        step(session, "checklist").perform()
    assert "Some checks failed" in seen.text
    assert not step(session, "checklist").done


def test_declining_to_open_vote_changes_nothing(at) -> None:
    folder = at("sealed")
    opening, before = step(ceremony_of(folder), "opening of the vote"), contents(folder)
    with answering("no", "Back"):
        opening.perform()
    assert contents(folder) == before


@pytest.mark.parametrize(
    ("mode", "offset", "due"), [("REAL", -1, False), ("REAL", 0, True), ("TEST", -1, True)]
)
def test_wizard_offers_to_open_real_vote_only_from_scheduled_opening_time(at, mode, offset, due) -> None:
    session = ceremony_of(at("sealed"))
    plan, agenda = session.office.draft.replace(mode=mode), session.office.agenda()
    with time_machine.travel(plan.timetable.opens + offset, tick=False):
        assert titled(session.sealing.steps(plan, agenda), "opening of the vote").done != due


def test_wizard_does_not_replace_key_generated_in_another_window(at) -> None:
    folder = at("ready")
    before = read_keys(folder)
    with answering() as seen:
        deal_guided(folder, read_draft(folder), SharePrompt(folder), "bea", None)
    assert "dealt in another window" in seen.text
    assert read_keys(folder) == before


def test_second_key_share_on_same_usb_drive_requires_confirmation(at, stick, tmp_path) -> None:
    folder, own = at("ready"), tmp_path / "own"
    own.mkdir()
    record_common_folder(folder, folder / "shares")
    plan, visitors = read_draft(folder), SharePrompt(folder)
    with answering("Not now"):
        assert not hand_over_guided(folder, plan, visitors)
    for answers in (
        ("Philippe Moreau", "", stick),
        ("Claire Petit", "", stick, "no", own),
        ("Samir Roux", "", stick, "yes"),
    ):
        with answering(*answers) as seen:
            assert hand_over_guided(folder, plan, visitors)
        assert "Every trustee has their share" not in seen.text
    assert (sorted(contents(stick)), list(contents(own))) == (["moreau.share", "roux.share"], ["petit.share"])
    left = {file.header.trustee for file in unclaimed_share_files(folder).values()}
    assert left == {"lefevre", "garnier", "fontaine"}


def test_declining_early_closing_changes_nothing(at) -> None:
    folder = at("voted")
    closing, before = step(tally_of(folder), "closing of the vote"), contents(folder)
    with answering("no"), pytest.raises(QuitSession):
        closing.perform()
    assert contents(folder) == before


def test_decrypting_with_all_trustees_on_one_machine_requires_confirmation(at) -> None:
    session = tally_of(at("closed"))
    session.closing = session.office.start_count()
    for receipts, answer in (([""], "no"), ([], "yes")):
        with answering(*receipts, "Trustees work at this machine", answer) as seen:
            step(session, "trustees decrypt").perform()
        assert "(delegate), at this machine" not in seen.text
        assert session.common == (answer == "yes")


def test_count_that_does_not_open_goes_back_to_the_trustees(at, monkeypatch) -> None:
    folder = at("closed")
    session = tally_of(folder)
    session.closing = session.office.start_count()
    for trustee in ("lefevre", "moreau", "petit"):
        succeed("tally", "decrypt", folder, *share_options(folder, trustee))
    monkeypatch.setattr("evote.tally.combine.combine_shares", lambda *_: 1)
    with answering() as seen:
        session.counted.steps(ended=False)[0].perform()
    assert "Have another trustee decrypt" in " ".join(seen.text.split())
    with answering():
        assert not step(session, "trustees decrypt").done
        assert "one more trustee" in succeed("status", folder)
        succeed("tally", "decrypt", folder, *share_options(folder, "roux"))
        assert step(session, "trustees decrypt").done


def test_declining_key_share_destruction_changes_nothing(at) -> None:
    folder = at("ended")
    counted, before = tally_of(folder).counted, contents(folder)
    with answering("Philippe Moreau", "no"):
        titled(counted.steps(ended=True), "destroyed").perform()
    assert contents(folder) == before


@pytest.mark.parametrize(
    ("words", "office"),
    [
        ("log is ended", SimpleNamespace(count=lambda **_: SimpleNamespace(ended=False, unsigned=None))),
        ("verified once more", SimpleNamespace(verify=lambda **_: SimpleNamespace(verified=False))),
    ],
)
def test_tally_wizard_fails_when_log_is_not_finalised_or_record_does_not_verify(
    at, monkeypatch, words, office
) -> None:
    counted = tally_of(at("ended")).counted
    last = titled(counted.steps(ended=True), words)
    counted.office = SimpleNamespace(folder=counted.office.folder, **vars(office))
    monkeypatch.setattr("evote.cli.terminal.report_format.print_report", str)
    with answering(), pytest.raises(StateError) as refused:
        last.perform()
    assert (refused.value.check, counted.verified) == ("END-1", False)


def test_ceremony_declares_a_regime_and_shows_the_draft_again(tmp_path) -> None:
    """MAN-21"""
    succeed("new", folder := tmp_path / "election", "--template", "small")
    session = ceremony_of(folder)
    with answering("no", "Declare that it is held under the rules of French civil service"):
        step(session, "as it is set up").perform()
    assert (read_draft(folder).regime, session.looked_at) == ("fr-civil-service", False)
    with answering("no"), pytest.raises(QuitSession):
        step(session, "as it is set up").perform()


def offers_to_destroy(counted: ResultSteps) -> bool:
    return any("destroyed" in str(one.title) and not one.done for one in counted.steps(ended=True))


def test_only_a_later_session_offers_to_destroy_the_key_shares_that_are_left(at) -> None:
    counting = tally_of(folder := at("ended")).counted
    counting.steps(ended=False)
    assert not offers_to_destroy(counting)
    later = tally_of(folder)
    for one in later.election.keys.trustees:
        assert offers_to_destroy(later.counted)
        inbox_folder(folder, one.id).mkdir(parents=True, exist_ok=True)
        (inbox_folder(folder, one.id) / "destroyed.json").touch()
    assert not offers_to_destroy(later.counted)


def test_wizard_offers_works_council_key_share_destruction_after_expert_agrees(at, monkeypatch) -> None:
    monkeypatch.setattr("evote.office.wizard.result_steps.regime_of", lambda _: REGIMES["fr-works-council"])
    folder = at("ended")
    for answer, is_offered in (("Each trustee keeps", False), ("The expert has agreed", True)):
        counted = tally_of(folder).counted
        with answering(answer):
            titled(counted.steps(ended=True), "kept under seal").perform()
        assert offers_to_destroy(counted) == is_offered


def test_wizard_keeps_key_shares_until_a_hold_is_lifted(at) -> None:
    counted = tally_of(folder := at("ended")).counted
    hold_purge(folder, "Case 12")
    assert not offers_to_destroy(counted)
    hold_purge(folder, "")
    assert offers_to_destroy(counted)


def test_trustee_wizard_destroys_key_share_only_after_two_confirmations(at, stick) -> None:
    folder = at("ended")
    succeed("export", folder, stick)
    file, before = share(folder), contents(stick)
    with answering(file, "no"), pytest.raises(QuitSession):
        run_trustee_session(stick, current_ui())
    with answering(file, "yes", code_of("moreau"), "no"):
        run_trustee_session(stick, current_ui())
    assert (file.exists(), contents(stick)) == (True, before)
    with answering(file, "yes", code_of("moreau"), "yes"):
        run_trustee_session(stick, current_ui())
    statement = ShareDestruction.from_bytes((inbox_folder(stick, "moreau") / "destroyed.json").read_bytes())
    assert (file.exists(), statement.method) == (False, "overwritten")


def test_trustee_wizard_requires_exactly_one_key_share_in_folder(at, stick, tmp_path) -> None:
    folder, own = at("opened"), tmp_path / "own"
    succeed("export", folder, stick)
    own.mkdir()
    with answering(own, "Later") as seen, pytest.raises(QuitSession):
        run_trustee_session(stick, current_ui())
    assert "holds no share of this election" in seen.text
    shutil.copy(share(folder), own)
    with answering(own) as seen:
        run_trustee_session(stick, current_ui())
    assert "Nothing for Philippe Moreau (delegate) to do now." in seen.text
    shutil.copy(share(folder, "petit"), own)
    with answering(own, "Later") as seen, pytest.raises(QuitSession):
        run_trustee_session(stick, current_ui())
    assert "holds 2 share files" in seen.text


def test_key_share_prompt_rejects_other_trustees_file_and_aborts_on_concurrent_change(at) -> None:
    folder = at("sealed")
    keys, visitors = read_keys(folder), SharePrompt(folder)
    moreau = keys.trustee("moreau")[1]
    with answering(share(folder, "petit")), pytest.raises(ParameterError, match="of Claire Petit, not of"):
        visitors.open_share(keys, moreau)
    with answering(share(folder), ""), pytest.raises(GoBack):
        visitors.open_share(keys, moreau)

    def changed_meanwhile() -> None:
        if not seen.left:
            raise ConcurrentChange

    with answering(share(folder), code_of("moreau")) as seen, pytest.raises(ConcurrentChange):
        visitors.open_share(keys, moreau, changed_meanwhile)
    with answering(folder / "shares", code_of("moreau")):
        assert visitors.open_share(keys, moreau).person == moreau
    with answering(""):
        assert visitors.ask_share_file(keys, keys.trustee("petit")[1]) == share(folder, "petit")


def test_unlocking_dkg_key_share_on_organiser_machine_requires_confirmation(stages, monkeypatch) -> None:
    keys, visitors = read_keys(stages["sealed"]), SharePrompt(stages["sealed"])
    monkeypatch.setattr(type(keys), "is_distributed", True)
    for answers in (["no"], ["no"], ["yes", "0"], ["0"]):
        with answering(*answers), pytest.raises(GoBack):
            visitors.open_share(keys, keys.trustees[0])


@pytest.fixture
def table(tmp_path: Path) -> DrawingTable:
    create_election_folder(tmp_path / "e", draft((contest("one"),)))
    return DrawingTable(tmp_path / "e", *lists_to_draw(tmp_path / "e", ()))


def test_drawing_of_lots_needs_two_participants_and_is_cancelled_only_after_confirmation(
    table, tmp_path
) -> None:
    commit = ("Each participant", "Anne", "x", "x")
    with answering(*commit, "Later") as seen, pytest.raises(QuitSession):
        run_drawings(tmp_path / "e", [table])
    assert "Everyone has committed" not in seen.text
    table.commit("Samir", "y")
    table.announce()
    for answer in ("no", "yes"):
        with answering("Somebody will not reveal", answer, "Later"), pytest.raises(QuitSession):
            run_drawings(tmp_path / "e", [table])
        assert bool(table.state().announced) == (answer == "no")


def test_manually_drawn_list_order_is_asked_until_confirmed_and_can_be_corrected(table, tmp_path) -> None:
    folder = tmp_path / "e"
    assert correction_menu(folder, [table.subject], "bea") == []
    twice, denied, confirmed = ("List a", "List a"), ("List a", "List b", "no"), ("List c", "List a", "yes")
    with answering("Lots were drawn", "Anne; Samir, Anne", "A hat.", *twice, *denied, *confirmed) as seen:
        run_drawings(folder, [table])
    assert [one.id for one in read_draft(folder).contest("one").lists] == ["c", "a", "b"]
    assert "    1. List c\n    2. List a\n    3. List b\n" in seen.text
    assert "the seat goes to" not in seen.text
    ((_, correct),) = correction_menu(folder, [table.subject], "bea")
    with answering("Back"):
        correct()
    with answering("1", "Misread.", "List b", "List c", "yes"):
        correct()
    assert list(table.drawn().order) == ["b", "c", "a"]


def test_dkg_starts_after_confirmation_with_chosen_participants(stick, tmp_path, monkeypatch) -> None:
    plan, hosted = draft((contest("one"),)), []
    monkeypatch.setattr(dkg_steps, "host_by_usb_drive", lambda _, invitation, *__: hosted.append(invitation))
    monkeypatch.setattr(dkg_steps, "host_by_relay", lambda *_: pytest.fail("The committee chose the stick."))
    forming = (
        "Invite an observer",
        "Olga",
        "Invite an observer",
        "Otto",
        "Choose who counts",
        "Claire Petit",
    )
    with answering(*forming, "Begin, with one USB", "no", "Begin, with one USB", "yes", stick) as seen:
        dkg_menus.host_dkg(tmp_path, plan, "bea")
    (invitation,) = hosted
    formed = Invitation.of(
        plan, observers=["Olga", "Otto"], first="petit", by_usb_drive=True, accepts_unreviewed=True
    )
    assert invitation.participants == formed.participants
    assert "Olga (observer, without a share)" in seen.text
    assert "Claire Petit (observer" not in seen.text


def test_trustee_whom_a_server_names_like_an_observer_is_shown_as_a_trustee() -> None:
    policy = KeyPolicy.of({"a": "Ann", "b": "Ben", "e": "Eve (observer, without a share)"}, threshold=2)
    with answering() as seen:
        dkg_steps.show_trust_assumptions(Invitation.of(draft((contest("one"),), policy=policy)))
    assert "Eve (observer, without a share) (trustee)" in seen.text


def test_dkg_aborts_when_fingerprints_differ() -> None:
    with answering("yes") as seen:
        dkg_steps.confirm_attempt_fingerprint()
    assert "all four lines" in seen.text
    with answering("no"), pytest.raises(StateError, match="Begin a new attempt"):
        dkg_steps.confirm_attempt_fingerprint()


def test_joining_dkg_requires_consent_and_matching_election(stick, tmp_path, monkeypatch) -> None:
    plan = draft((contest("one"),))
    invitation = Invitation.of(plan, by_usb_drive=True, accepts_unreviewed=True)
    monkeypatch.setattr(dkg_menus, "await_invitation", lambda *_: invitation)
    with answering(stick, "Claire Petit", "no"), pytest.raises(GoBack):
        dkg_menus.trustee_dkg_menu(tmp_path, plan)[1][1]()
    other_bureau = plan.policy.replace(groups=plan.policy.groups[:1])
    for change in ({"mode": "REAL"}, {"parameters": "other"}, {"policy": other_bureau}):
        with answering(stick), pytest.raises(ParameterError, match="another committee or election"):
            dkg_menus.trustee_dkg_menu(tmp_path, plan.model_copy(update=change))[1][1]()


def test_dkg_menu_keeps_observers_apart_and_shows_the_seat_before_consent(
    stick, tmp_path, monkeypatch
) -> None:
    plan = draft((contest("one"),))
    invitation = Invitation.of(plan, observers=["Claire Pétit"], accepts_unreviewed=True)
    invitation = invitation.replace(participants=invitation.participants[::-1])
    monkeypatch.setattr(dkg_menus, "await_invitation", lambda *_: invitation)
    join = dkg_menus.trustee_dkg_menu(tmp_path, plan)[1][1]
    with answering(stick, "Claire P", "no") as seen, pytest.raises(GoBack):
        join()
    assert "You take part as the trustee Claire Petit" in seen.text
    with answering(stick, "None of these", "Claire P", "no") as seen, pytest.raises(GoBack):
        join()
    assert "You take part as the observer Claire Pétit, and get no share" in seen.text


def test_wizard_resealing_asks_for_reason_and_logs_it(at, tmp_path) -> None:
    folder, roll = at("sealed"), tmp_path / "roll.csv"
    roll.write_text(ROLL + "eve,Eve,one\n")
    succeed("roll", "import", folder, roll)
    session = CeremonySession(Office(folder, "bea"), SharePrompt(folder))
    before = Office(folder).election.id
    with answering("Eve was forgotten.") as seen:
        titled(session.plan(session.office.agenda())[1][-2:], "The sealing").perform()
    assert before != Office(folder).election.id
    assert Office(folder).election.id.hex() in "".join(seen.text.split())
    assert "Eve was forgotten." in succeed("events", folder)


def test_long_review_gives_a_summary_and_leaves_the_names_to_the_seal() -> None:
    draft = invented_demonstration_draft(0, "toy-512", 10)
    with answering() as dialogue:
        show_draft(draft)
    candidates, _, summary = dialogue.text.partition("In short: 5 contests, 38 lists, 198 candidates.")
    everybody = [
        one.name for contest in draft.contests for party in contest.lists for one in party.candidates
    ]
    assert not any(name in candidates for name in everybody)
    assert "Every candidate is shown before the seal is signed" in summary
    assert "CSN, Médecine, Collège unique: 6 seats, 3 lists, 18 candidates" in summary
    assert "Closes:" in summary
    assert len(summary.splitlines()) < 24


def test_random_code_is_confirmed_and_opens_without_its_spaces(at) -> None:
    folder = at("sealed")
    entries = iter(["BCDF GHJK nprs tuvx", "bcdfghjknprstuvx"])
    with answering():
        code = ask_new_code("Philippe Moreau", len, lambda _: next(entries))
    assert code == "bcdf ghjk nprs tuvx"
    recode_share_file(share(folder), read_share_file(share(folder)), code_of("moreau"), code)
    assert Trustee.open(folder, share(folder), "BCDFGHJKNPRSTUVX").person.id == "moreau"


def test_check_list_does_not_repeat_the_warnings_that_the_session_has_shown(tmp_path) -> None:
    create_election_folder(tmp_path / "election", invented_demonstration_draft(1_718_089_200, "toy-512", 2))
    session = ceremony_of(tmp_path / "election")
    with answering("yes") as review:
        step(session, "as it is set up").perform()
    shown = []
    for listing in (session, ceremony_of(tmp_path / "election")):
        with answering("Something was corrected") as seen:
            step(listing, "checklist").perform()
        shown.append({line for line in seen.text.splitlines() if "[CHECK]" in line and line in review.text})
    assert (bool(shown[0]), bool(shown[1])) == (False, True)
