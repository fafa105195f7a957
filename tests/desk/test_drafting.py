# SPDX-License-Identifier: GPL-3.0-or-later
"""The pages for name, hours, bureau and review, the list of elections, and deleting a draft."""

from __future__ import annotations

import json
from datetime import UTC, datetime

import pytest
import time_machine

from desk import general_meeting
from evote._core.manifest.hospital_election_drafts import cspm_2024
from evote._core.manifest.templates import QUESTION_TEMPLATES, small_list_election
from evote._core.params import DEFAULT_PARAMETERS
from support.desk_client import NOW, Laptop, laptop
from support.desk_data import HOLDERS
from support.form_client import text_of


@pytest.mark.e2e
@pytest.mark.parametrize("kind", [*QUESTION_TEMPLATES, "cspm", "small"])
def test_saving_unchanged_forms_leaves_draft_unchanged(at: Laptop, kind: str) -> None:
    draft = (QUESTION_TEMPLATES | {"cspm": cspm_2024, "small": small_list_election})[kind](NOW)
    office = at.open("same", draft)
    for name in ("ballots/", "hours/", "bureau/"):
        assert at.step(name).save().path.endswith("/review/"), at.text
    assert office.draft == draft


def test_new_election_form_requires_name_and_kind(at: Laptop) -> None:
    assert "Give the election a name." in at.begin("board", " ", organiser="Club").alert
    assert (at.field("organiser")["value"], at.page.select_one("[name=example][checked]")["value"]) == (
        "Club",
        "board",
    )
    assert "Choose a kind of vote." in at.go("new/").save({"title": "Essai"}).alert
    assert not at.elections


@pytest.mark.e2e
def test_recreating_untouched_draft_with_same_name_replaces_the_draft(at: Laptop) -> None:
    at.begin("board", "Retour").begin("association", "Retour")
    assert at.elections == ["retour"]
    assert at.office.draft.contests[0].questions[1:]


@pytest.mark.e2e
def test_new_election_does_not_replace_edited_draft_with_same_name(at: Laptop) -> None:
    at.begin("referendum").save({"b0-motions": "Oui ?"}).begin("board")
    assert at.elections == ["essai", "essai-2"]


@pytest.mark.e2e
def test_practice_checkbox_switches_between_test_mode_and_real_mode(at: Laptop) -> None:
    draft = at.begin("board", "Vraie", trial=False).office.draft
    assert (draft.mode, draft.parameters) == ("REAL", DEFAULT_PARAMETERS)
    office = at.begin("board").office
    assert (office.draft.mode, office.draft.parameters) == ("TEST", "toy-512")
    assert "Give the election a name." in at.step("name/").save({"title": "", "organiser": "Club"}).alert
    draft = at.save({"title": "Conseil", "trial": False}).office.draft
    assert (draft.event, draft.title, draft.mode, draft.parameters) == (
        "Conseil",
        "Club",
        "REAL",
        DEFAULT_PARAMETERS,
    )
    assert at.step("name/").save({"trial": True}).office.draft.mode == "TEST"


@pytest.mark.e2e
@time_machine.travel(datetime(2098, 6, 1, tzinfo=UTC))
def test_invalid_timetable_is_rejected_and_form_keeps_input(at: Laptop) -> None:
    draft = at.begin("referendum").office.draft
    at.step("hours/")
    for changes, words in (
        ({"closes_day": "2099-01-03"}, "must close after it opens"),
        ({"closes_day": "2099-01-04", "closes_hour": "09:00"}, "must close after it opens"),
        ({"opens_day": "2098-05-01", "closes_day": "2098-05-31"}, "have already passed"),
        ({"closes_day": "2100-01-05"}, "more than a year"),
        ({"opens_day": ""}, "Enter a day and a time"),
        ({"opens_day": "2099-10-25", "opens_hour": "02:30"}, "The clocks change"),
    ):
        typed = {
            "opens_day": "2099-01-04",
            "opens_hour": "09:00",
            "closes_day": "2099-01-05",
            "closes_hour": "17:00",
        } | changes
        assert words in at.save(typed).alert
        assert {name: at.field(name).get("value", "") for name in typed} == typed
    assert "not a time zone" in at.post("hours/", **typed, zone="../etc").alert
    assert at.office.draft == draft


@time_machine.travel(datetime(2098, 6, 1, tzinfo=UTC))
def test_timetable_is_saved_in_chosen_time_zone(at: Laptop) -> None:
    at.begin("referendum", "La Réunion").step("hours/")
    at.save({"opens_day": "2099-01-04", "closes_day": "2099-01-07", "zone": "Indian/Reunion"})
    written = json.loads((at.office.folder / "manifest.json").read_text())
    assert written["timetable"] == {
        "opens": "2099-01-04T09:00:00+04:00",
        "closes": "2099-01-07T17:00:00+04:00",
        "grace_ends": "2099-01-07T17:20:00+04:00",
    }
    assert written["publication"]["times"] == []
    assert "09:00" in at.step("review/").text
    assert "not finished yet" in at.press("This is correct").alert


@pytest.mark.e2e
@time_machine.travel(datetime(2098, 6, 1, tzinfo=UTC))
def test_review_warns_of_small_publications_until_the_hours_page_drops_them(at: Laptop) -> None:
    draft = small_list_election(NOW)
    office = at.open("early", draft.replace(publication=draft.publication.replace(times=[NOW + 3600])))
    office.import_roll({"voter_id": number, "name": f"Voter {number}"} for number in range(3))
    assert "fewer than 30 voters per batch" in at.step("review/").text
    at.step("hours/").save({"at_closing": True})
    assert office.draft.publication.times == ()
    assert "per batch" not in at.step("review/").text
    assert "only at the closing" not in at.step("hours/").text


def test_bureau_form_saves_trustee_groups_with_substitute_sharing_a_key_share(at: Laptop) -> None:
    assert "open the box alone" in at.begin("lists").step("bureau/").name_the_bureau({"needed": "1"}).alert
    assert "Two separate groups" in at.save({"rule": "officer", "role-4": "substitute"}).alert
    groups = at.save({"rivals": True}).office.draft.policy.groups
    assert [(one.threshold, [each.index for each in one.members]) for one in groups] == [
        (1, [1, 2]),
        (1, [1, 2, 2]),
    ]


def test_review_says_whom_a_substitute_replaces_and_none_may_follow_another(at: Laptop) -> None:
    roles = {"role-3": "substitute", "role-4": "substitute"}
    assert "Put a substitute below" in at.begin("lists").step("bureau/").name_the_bureau(roles).alert
    at.save({"role-3": "delegate"})
    assert f"substitute for {list(HOLDERS)[3]}" in at.step("review/").text


def test_adding_bureau_member_raises_threshold_to_majority(at: Laptop) -> None:
    draft = at.begin("board").office.draft
    at.step("bureau/").fill({f"name-{row}": name for row, name in enumerate(HOLDERS)}).press("Add a person")
    assert at.office.draft == draft
    (group,) = at.fill({"name-5": "Zoé Lys"}).press_enter().office.draft.policy.groups
    assert (group.threshold, [one.name for one in group.members]) == (4, [*HOLDERS, "Zoé Lys"])


@pytest.mark.e2e
def test_invalid_bureau_form_is_rejected_and_keeps_input(at: Laptop) -> None:
    draft = at.begin("board").office.draft
    form = at.step("bureau/").response
    for changes, words in (
        ({"name-4": "LEFEVRE Anne"}, "appears twice"),
        ({"role-0": "substitute"}, "Put a substitute below"),
        ({"role-1": "trustee"}, "needs a chair and a secretary"),
        ({"needed": "6"}, "from 1 to 5"),
        ({"name-4": "", "needed": "2"}, "Enter 3 or more"),
        ({"rule": "officer", "name-3": "", "name-4": ""}, "Name more people"),
    ):
        assert words in at._show(form).name_the_bureau(changes).alert
        assert at.field("name-2")["value"] == "Claire Petit"
    assert at.office.draft == draft


@pytest.mark.e2e
def test_prepared_election_can_be_listed_reviewed_previewed_and_downloaded(stage) -> None:
    with laptop(stage("prepared")) as at:
        assert "Ready for the committee" in at.text
        at.follow(general_meeting.TITLE)
        assert at.download("Download the election file") == (at.office.folder / "manifest.json").read_bytes()
        at.follow("Review or change")
        assert all(one in at.text for one in ("– Cy Lys – Di Val", "Electors 12", *HOLDERS))
        marks = {one["value"] for one in at.follow("See the ballot").page.select("#choice input[value]")}
        assert marks >= {"blank", *(one.id for one in at.office.draft.options)}
        for path in ("files/minutes-en.pdf", "files/private", "send/", "session/share"):
            assert at.step(path).response.status_code == 404


@pytest.mark.e2e
def test_ballot_preview_shows_selected_contest(at: Laptop) -> None:
    at.open("council", QUESTION_TEMPLATES["works-council"](NOW))
    assert text_of(at.step("preview/").page.h1) == "Membres titulaires"
    assert text_of(at.follow("Membres suppléants").page.h1) == "Membres suppléants"


def test_unreadable_election_does_not_hide_other_elections(at: Laptop) -> None:
    at.begin("board", "Lisible")
    (at.open("broken", small_list_election(NOW)).folder / "manifest.json").write_text("{")
    assert at.step().response.status_code == 409
    assert "The folder “broken” cannot be read." in at.go().text
    assert at.follow("Continue preparing").path.endswith("/lisible/ballots/")


@pytest.mark.e2e
def test_draft_is_deleted_only_after_confirmation(at: Laptop) -> None:
    at.begin("board", "Autre").begin("board").step().follow("Delete this draft")
    assert at.elections == ["autre", "essai"]
    assert at.press("Delete this draft").elections == ["autre"]
    assert not list((at.folder / ".desk").rglob("manifest.json"))


def test_election_with_key_cannot_be_deleted_or_switched_to_real_mode(dealt: Laptop) -> None:
    at, office = dealt, dealt.office
    assert "is fixed once" in at.step("name/").save({"trial": False}).alert
    assert at.post("delete/").elections == ["dealt"]
    assert office.draft.mode == "TEST"


@pytest.mark.e2e
def test_open_election_cannot_be_edited_on_desk(stage) -> None:
    with laptop(stage("open")) as at:
        draft = at.go(general_meeting.PAGE).office.draft
        for page in ("name/", "ballots/", "hours/", "electors/", "bureau/", "review/", "delete/"):
            assert at.post(page, title="Autre").path.endswith(general_meeting.PAGE)
        assert at.office.draft == draft


@pytest.mark.e2e
@time_machine.travel(datetime(2098, 6, 1, tzinfo=UTC))
def test_saving_a_form_redirects_to_first_unfinished_step(at: Laptop) -> None:
    assert at.begin("referendum").step("bureau/").name_the_bureau().path.endswith("/ballots/")
    assert at.save({"b0-motions": "Oui ?"}).path.endswith("/hours/")
    assert [at.field(name).get("value", "") for name in ("opens_day", "opens_hour", "closes_hour")] == [
        "",
        "09:00",
        "17:00",
    ]
    assert at.field("grace")["value"] == "20"
    at.save({"opens_day": "2099-01-04", "closes_day": "2099-01-04", "zone": "Asia/Tokyo"})
    assert at.read(b"Nom;Mail\nA;a@example.org\n").press("Continue").path.endswith("/review/")
    assert "If very few vote Publish the result anyway" in at.text
    assert "Ready for the committee" in at.press("This is correct").text
    assert at.step("hours/").field("zone").select_one("[selected]")["value"] == "Asia/Tokyo"


def test_renaming_election_keeps_custom_manifest_title(at: Laptop) -> None:
    office = at.open("council", QUESTION_TEMPLATES["works-council"](NOW))
    at.step("name/").save({"title": "Autre", "organiser": "Club"})
    assert (office.draft.event, office.draft.title) == ("Autre", "CSE")
    assert at.step("name/").field("organiser")["value"] == "Club"


def test_new_election_does_not_replace_untouched_draft_with_other_name(at: Laptop) -> None:
    first = at.begin("board", "Un").office.draft.origin
    assert at.begin("board", "Deux").begin("board", "Un").elections == ["deux", "un"]
    assert at.office.draft.origin != first


def test_draft_cannot_be_renamed_or_deleted_while_wizard_runs(at: Laptop) -> None:
    office = at.open("small", draft := small_list_election(NOW))
    at.press("Start the session")
    assert "Pause it before" in at.post("name/", title="Autre").alert
    assert (at.post("delete/").elections, office.draft) == (["small"], draft)
