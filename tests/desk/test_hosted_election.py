# SPDX-License-Identifier: GPL-3.0-or-later
"""An organiser's path on the server, from a new election to its published minutes, for each holder of the key."""

from __future__ import annotations

import csv
import re
import shutil
from collections.abc import Iterator
from dataclasses import replace
from importlib import import_module
from io import StringIO
from pathlib import Path
from smtplib import SMTPServerDisconnected
from unittest.mock import patch

import pytest
from django.core import mail
from django.core.management import call_command
from django.http import HttpRequest

from desk import works_council
from evote import BallotBox
from evote.keys.dealer import deal_keys
from evote.office import Exchange
from evote.software import read_trustee_page
from evote.storage.files import try_lock
from support.desk_client import Desk
from support.desk_data import text_of_pdf
from support.form_client import Tab, text_of
from support.hosted_desk import (
    BUREAU,
    CLOSES,
    DAY,
    HOUR,
    HOURS,
    OPENS,
    START,
    TRUSTEES,
    Bureau,
    Site,
    api_of,
    hosting,
    link_in,
    mails_to,
)
from support.shared import built_once
from voting_site.providers.outcomes import Rejected

WARNING = "The operator of this site can read individual votes."
MEMBERS = "Licence;Nom;Mail\n" + "".join(
    f"{number};M{number};m{number}@example.org\n" for number in range(1, 8)
)
SUBMIT = "Submit the election"
PUBLISH = {"small": "publish"}
TWO_LISTS = {
    "b0-0-seats": 1,
    "b0-0-0-name": "Avenir",
    "b0-0-0-people": "Ada Roy",
    "b0-0-1-name": "Ensemble",
    "b0-0-1-people": "Bo Duc",
}


@pytest.fixture
def site(tmp_path: Path) -> Iterator[Site]:
    with hosting(tmp_path / "site") as running:
        yield running


def prepare_meeting(desk: Desk, bureau: dict[str, object] | None = None, **first: object) -> Desk:
    """Fill in a general meeting, as far as its review."""
    desk.begin("association", "Club", **first)
    desk.save(
        {"b0-motions": "Comptes ?", "b0-1-title": "Comité", "b0-1-lines": "Ada Roy\nBo Duc", "b0-1-seats": 1}
    )
    return desk.save(HOURS).read(MEMBERS.encode()).save(PUBLISH | (bureau or {"key_holder": "server"}))


def prepare_lists(desk: Desk, bureau: dict[str, object], **first: object) -> Desk:
    return (
        desk.begin("lists", "Conseil", **first)
        .save(TWO_LISTS)
        .save(HOURS)
        .read(MEMBERS.encode())
        .save(PUBLISH | bureau)
    )


def deal_key(bureau: Bureau) -> None:
    """Bring a key as the laptop does, through the link that `bureau.links` has for it."""
    dealt = deal_keys(bureau.office.draft)
    for trustee, secret in dealt.secrets.items():
        bureau._keep_share(dealt.record, trustee, secret)
    bureau.seat("station").post_key({"keys.json": dealt.record.to_bytes()})


def next_step(desk: Desk) -> str:
    return text_of(desk.page.find(id="next"))


def invitations() -> list[mail.EmailMessage]:
    return [message for message in mail.outbox if "Vote: " in message.subject]


@pytest.fixture
def sealed(tmp_path_factory: pytest.TempPathFactory, tmp_path: Path) -> Iterator[Site]:
    """A general meeting with a server-held key, sealed and online; its voters are not invited yet."""

    def build(folder: Path) -> None:
        with hosting(folder) as site:
            prepare_meeting(site.desk).word_invitation(invite=False).press(SUBMIT)
            site.tick()

    shutil.copytree(built_once(tmp_path_factory, "hosted-meeting", build), tmp_path / "site")
    with hosting(tmp_path / "site") as site:
        site.desk.follow("Club")
        yield site


def test_organiser_is_mailed_of_a_gap_and_answers_it_on_the_desk(sealed: Site, monkeypatch) -> None:
    monkeypatch.setattr("evote._core.protocol.gaps._MODES", ("TEST",))
    sealed.return_at(OPENS)
    desk = sealed.return_at(CLOSES + HOUR)
    assert "Nothing is counted until you continue" in next_step(desk)
    assert sum("no trace of the vote" in message.body for message in mail.outbox) == 1
    assert (
        "Say whether earlier data"
        in desk.fill({"answer-gap-reason": "Power cut"}).press("Continue the vote").text
    )
    # Another silence, too short to end the session, replaces the gap that the form is about.
    with patch("evote._core.protocol.gaps.GAP_SECONDS", 60):
        sealed.move_to(CLOSES + HOUR + 120)
    assert "which gap you answer" in desk.fill({"restored": "no"}).press("Continue the vote").text
    desk = sealed.look()
    desk.fill({"answer-gap-reason": "Power cut", "restored": "no"}).press("Continue the vote")
    assert "The results and the minutes are published" in sealed.look().text


@pytest.mark.e2e
def test_general_meeting_with_server_key_takes_ten_screens_to_published_minutes(site: Site) -> None:
    desk = site.desk
    with patch.object(desk, "_show", wraps=desk._show) as shown:
        review = prepare_meeting(desk)
        assert all(words in review.text for words in (WARNING, "m7@example.org"))
        assert "The server is making the key" in next_step(review.press(SUBMIT))
        site.tick()
        assert sorted(message.to[0] for message in invitations()) == [
            f"m{n}@example.org" for n in range(1, 8)
        ]
        site.move_to(OPENS)
        site.cast(dict.fromkeys("123", "comptes=yes comite=ada-roy"))
        site.return_at(CLOSES)
    assert 1 + shown.call_count == 10  # the site's set-up page comes first
    assert all(words in desk.text for words in ("are published", WARNING, "Ada Roy"))
    assert WARNING in text_of_pdf(desk.download("Download the minutes"))
    assert "record.tar" in desk.follow("The results, as voters see them").response.text
    assert "from this site proves nothing against this site" in desk.text
    assert desk.download("trustee.html") == read_trustee_page()
    assert [message.to for message in mail.outbox[7:]] == [["organiser@ateliers.example"]]
    assert desk.go("elections/club/").follow("Announce the results to voters").path.endswith("/results/")
    site.move_to(CLOSES + 3600)  # no vote is idle within its grace period
    for _ in range(2):
        site.tick()
    assert desk.folder / "club" in site.scheduler._unwatched


def test_works_council_with_emailed_links_reaches_minutes_and_second_round(
    site: Site, tmp_path: Path
) -> None:
    desk = site.desk.begin("works-council", works_council.TITLE)
    while not desk.page.find(id="b3"):
        desk.press("Add another")
    desk.save(works_council.BALLOTS | works_council.LAST_LIST).save(HOURS).read(
        works_council.ELECTORS.encode()
    )
    assert "3 electors" in desk.text
    desk.press("Continue")  # after checking the colleges
    assert not desk.page.select("[name=key_holder]:is([value=server], [checked])")
    desk.save(BUREAU | {"own_copy": True}).press(SUBMIT)
    assert "Link sent to paul@home.example." in desk.step().text
    assert "any earlier link for this election" in mails_to("paul@home.example")[0]
    assert "Awaited: Anne, Paul, Claire" in next_step(desk)

    bureau = Bureau(desk.office.folder, tmp_path, desk)
    assert bureau.client("paul").get("state").json()["you"]["name"] == "Paul"
    assert "each opens their saved copy" in next_step(desk)
    bureau.join()
    bureau.sign_all("anne", "paul", "claire")
    assert "The vote opens by itself" in next_step(site.look())
    assert (len(invitations()), len(mails_to("anne@home.example"))) == (3, 1)

    assert (
        desk.press("Export the sealed roll").response.text.count("\n") == 1 + 6
    )  # two ballots for each elector
    site.move_to(OPENS - DAY)
    assert "check that your activation code" in mails_to("claire@home.example")[-1]
    site.move_to(OPENS)
    for number, contest in enumerate(desk.office.election.manifest.contests[:2]):
        site.cast({"1": f"{contest.questions[0].id}=avenir"}, number)
    assert "sign the closing" in next_step(site.return_at(CLOSES))
    assert [len(mails_to(f"{trustee}@home.example")) for trustee in TRUSTEES] == [3, 3, 3]
    assert all(
        words in mails_to("anne@home.example")[-1] for words in ("Voting is over", "Open your saved file")
    )

    bureau.sign_all("anne", "paul")
    assert "Has signed" in site.look().text
    desk.press("Remind them")
    assert "The election is waiting for you" in mails_to("claire@home.example")[-1]
    assert "Publish without" in next_step(desk)
    assert desk.page.select("#results table")
    desk.press("Publish the results and the minutes")
    assert "2 seats are vacant" in site.look().text
    assert desk.office.verify().verified

    first, page_left_open = desk.path, desk.response
    desk.press("Make its key now")
    assert "The key meeting is open." in next_step(desk)
    assert f"/trustee/{desk.name}/#" in mails_to("claire@home.example")[-1]
    assert "Use your own copy" in desk.http.get(f"/trustee/{desk.name}/").text  # RMT-27
    assert Bureau(desk.office.folder, tmp_path, desk).client("claire").get("state").json()["stage"] == "key"
    assert desk.follow("Continue preparing").path.endswith("/ballots/")
    assert "Go to the second round" in desk.visit(first).text
    assert desk._show(page_left_open).press("Prepare the second round").path.endswith("/ballots/")
    assert len(desk.elections) == 2


def test_laptop_brings_key_then_trustees_sign_amendments_and_tie_is_recorded(
    site: Site, tmp_path: Path
) -> None:
    desk = prepare_lists(site.desk, BUREAU | {"key_holder": "laptop", "email-2": ""}).press(SUBMIT)
    assert "Has no link yet." in desk.text
    bureau = Bureau(desk.office.folder, tmp_path, desk)
    bureau.links["station"] = desk.press("Show the laptop’s link").page.find(id="link").text
    bureau.over_http = True
    deal_key(bureau)
    bureau.over_http = False
    bureau.sign_all()
    assert "Show a new link for the laptop" in site.return_at(OPENS).text

    desk.fill({"closes_day": "2030-03-26", "extend-reason": "Panne"}).press("Propose the extension")
    assert "Close the vote on Tuesday 26 March 2030 at 18:00. Reason: Panne" in next_step(site.look())
    desk.press("Withdraw the proposal").fill({"suspend-reason": "Alerte"}).press("Propose the suspension")
    site.tick()
    assert [body.count("Reason: ") for body in mails_to("paul@home.example")] == [0, 1, 1]
    bureau.sign_all("anne", "claire")
    assert "Suspended:" in next_step(site.look())
    desk.fill({"resume-reason": "Réglé"}).press("Propose the resumption")
    bureau.sign_all("anne", "claire")

    site.cast({"1": "avenir", "2": "ensemble"})
    assert "2 of 7" in site.look().text
    site.return_at(CLOSES)
    bureau.sign_all("anne", "paul")
    order = {"lot-0-0": "Avenir", "lot-0-1": "Ensemble"}
    assert "who drew" in site.look().fill(order).press("Record the draw").alert
    desk.fill(witnesses="Anne, Paul").press("Record the draw")
    site.tick()
    assert "The result is ready" in mails_to("anne@home.example")[-1]
    site.look().fill({"lot-0-0": "Ensemble", "lot-0-1": "Avenir", "correct-lots-reason": "Inversé"})
    desk.press("Correct the draw")
    site.tick()
    bureau.sign_all("anne", "paul")
    assert "Correct a draw" not in site.look().text
    bureau.sign_all()
    assert "Bo Duc" in text_of(site.look().page.find(id="results"))
    corrected = desk.office.drawing(desk.office.draft.contests[0].id).drawn()
    assert corrected.order == ("ensemble", "avenir")
    assert corrected.remark.startswith("Corrected to Ensemble, Avenir; entered before: Avenir, Ensemble")


@pytest.mark.e2e
def test_real_election_records_order_of_lists_on_review_and_opens_meeting_early(site: Site) -> None:
    desk = prepare_lists(site.desk, BUREAU, trial=False).press("Open the key meeting now")
    assert "The key meeting is open." in next_step(desk)
    assert "To open the box: 2 of the 3 trustees." in desk.step("review/").text
    assert "once the key meeting has opened" in desk.step("name/").save({"trial": True}).alert
    desk.step("review/").fill({"lot-0-0": "Ensemble", "lot-0-1": "Ensemble"})
    assert "each name once" in desk.press(SUBMIT).alert
    desk.fill({"lot-0-1": "Avenir", "witnesses": "Anne; Paul"}).press(SUBMIT)
    ((question,),) = (contest.questions for contest in desk.office.draft.contests)
    assert (question.ids, question.drawing[0].witnesses) == (("ensemble", "avenir"), ("Anne", "Paul"))
    assert "Submitted" in desk.text
    assert len(mail.outbox) == 3
    assert desk.step("hours/").path == desk.step().path


@pytest.mark.e2e
def test_key_meeting_opens_before_candidates_are_known_and_ends_when_bureau_changes(site: Site) -> None:
    desk = site.desk.begin("works-council").follow("Make the key first").save(BUREAU)
    assert "The key meeting is open." in next_step(desk.press("Open the key meeting now"))
    links = [link_in(message.body) for message in mail.outbox]
    assert "Open the key meeting now" in desk.step("bureau/").save({"name-2": "Claire Petit"}).text
    assert [api_of(desk, link).get("state").status_code for link in links] == [200, 200, 401]
    desk.press("Open the key meeting now")
    assert "A new key meeting is open" in mails_to("anne@home.example")[-1]
    assert "Claire Petit, you are a trustee" in mails_to("claire@home.example")[-1]


def test_bureau_page_refuses_bad_trustees_and_keeps_what_was_typed(site: Site) -> None:
    desk = site.desk.begin("works-council").step("bureau/")
    assert "A committee of two adds a third person" in desk.save(BUREAU | {"name-2": ""}).alert
    desk.save({"name-2": "Claire", "email-1": "paul", "email-2": "ANNE@home.example"})
    assert "The email address of Paul is not valid." in desk.alert
    assert "Claire has the same address as Anne" in desk.alert
    assert "Enter the private email address of Paul." in desk.save({"email-1": ""}).alert
    assert desk.press("Add a person").field("email-0")["value"] == "anne@home.example"
    ten = {f"{field}-{row}": f"p{row}@example.org" for row in range(10) for field in ("name", "email")}
    assert "At most nine" in desk.post("bureau/", key_holder="trustees", **ten).alert
    assert "Choose who holds the key." in desk.post("bureau/", key_holder="server").alert


def test_failed_link_is_reported_and_each_new_link_revokes_the_former(
    site: Site, caplog: pytest.LogCaptureFixture
) -> None:
    desk = prepare_meeting(site.desk, BUREAU)
    with patch.object(mail.EmailMessage, "send", side_effect=Rejected("550")):
        desk.press(SUBMIT).press("Remind them")
    caplog.clear()
    assert "did not accept the link for anne@home.example" in site.look().text
    assert "The last notice could not be sent" in desk.text
    assert ("Link sent" in desk.text, mail.outbox) == (False, [])

    def answers(*links: str) -> list[int]:
        return [api_of(desk, link).get("state").status_code for link in links]

    desk.press("Send a new link")
    mailed = link_in(mails_to("anne@home.example")[-1])
    shown = desk.press("Show a new link").page.find(id="link").text
    assert answers(mailed, shown) == [401, 200]
    assert shown.partition("#")[2] not in desk.step().response.text
    assert not any(
        shown.partition("#")[2].encode() in file.read_bytes()
        for file in desk.folder.rglob("*.*")
        if file.is_file()
    )
    desk.press("Open a new key meeting")
    again = link_in(mails_to("anne@home.example")[-1])
    assert answers(shown, again) == [401, 200]

    desk.press("Return to preparation").step("bureau/").save({"email-0": "anne@new.example"})
    assert answers(again) == [401]
    site.tick()
    assert answers(link_in(mails_to("anne@new.example")[0])) == [200]
    assert "no longer possible" in desk.post("link/", trustee="station").alert
    assert desk.http.get("/trustee/unknown/v1/state").status_code == 404


def test_hold_delays_opening_and_server_applies_its_own_amendments(sealed: Site) -> None:
    desk = sealed.desk.press("Put it on hold")
    assert "The opening is on hold" in next_step(sealed.return_at(OPENS + HOUR))
    before = desk.http.get(desk.page.find(id="not-live")["data-revision-from"]).text
    assert before == desk.page.find(id="not-live")["data-revision"]
    desk.press("Lift the hold")
    assert "closes by itself" in next_step(sealed.look())
    assert desk.http.get(desk.page.find(id="not-live")["data-revision-from"]).text != before
    assert "no longer possible" in desk.post("do/unfreeze/").alert
    assert desk.step("do/unfreeze/").path == desk.step("link/").path == desk.step().path

    assert "after the present closing" in desk.fill({"extend-reason": "Panne"}).press("Extend the vote").alert
    desk.fill(closes_hour="20:00").press("Extend the vote")
    assert "20:00" in next_step(sealed.look())
    assert "Give a reason" in desk.press("Suspend the vote").alert
    desk.fill({"suspend-reason": "Alerte"}).press("Suspend the vote")
    sealed.look().fill({"resume-reason": "Réglé"}).press("Resume the vote")
    sealed.tick()
    changes = [amendment.change.what for amendment in desk.office.election.amendments]
    assert changes == ["hours", "suspend", "resume"]


def test_upgrade_raises_alert_until_new_software_is_accepted(sealed: Site) -> None:
    software = import_module("evote.software")

    with patch.object(software, "software_digest", return_value=bytes(32)):
        desk = sealed.return_at(START + 2 * HOUR)
        assert all(
            words in desk.alert for words in ("not the one that was sealed", "has not opened yet waits")
        )
        desk.fill({"software-reason": "Mise à jour"}).press("Accept the new software")
        assert not sealed.look().alert


@pytest.mark.e2e
def test_resealing_keeps_address_and_voter_ids_and_invites_again_only_for_new_hours(sealed: Site) -> None:
    desk = sealed.desk
    assert ("The site sends none until you ask" in desk.text, invitations()) == (True, [])
    letters, address = desk.download("Download the voter IDs"), desk.page.find(id="address").text
    desk.press("Send the invitations")
    assert "Invitations sent: 7 of 7" in sealed.look().text

    desk.press("Return to preparation").step("name/").save({"title": "Club 2030"})
    assert "Give a reason" in desk.press(SUBMIT).alert
    desk.fill(reason="Titre").press(SUBMIT)
    assert "opens by itself" in next_step(sealed.look())
    assert (desk.download("Download the voter IDs"), desk.page.find(id="address").text) == (letters, address)
    assert len(invitations()) == 7

    desk.press("Return to preparation").step("hours/").save({"opens_hour": "17:00"})
    desk.fill(reason="Horaire").press(SUBMIT)
    sealed.move_to(OPENS)
    assert (len(invitations()), "17:00" in invitations()[-1].body) == (14, True)
    assert ["has changed" in message.body for message in invitations()] == [False] * 7 + [True] * 7
    identifier = list(csv.reader(letters.decode("utf-8-sig").splitlines(), delimiter=";"))[5][3]
    assert all(words in mails_to("m5@example.org")[-1] for words in (identifier, address))
    voter = Tab(desk.application).visit(f"{address}sign-in/")
    voter.fill({"Voter ID": f"{identifier}.", "number": "5"}).press("Send me")
    voter.fill({"Sign-in code": re.search(r"\d{8}", mail.outbox[-1].body)[0]}).press("Sign in")
    assert "Voter: M5" in voter.text


@pytest.mark.exhaustive
def test_trustees_who_made_the_key_earlier_are_asked_to_sign_seal_and_opening(
    site: Site, tmp_path: Path
) -> None:
    desk = prepare_meeting(site.desk, BUREAU).press("Open the key meeting now")
    bureau = Bureau(desk.office.folder, tmp_path)
    bureau.join()
    bureau.sign_all()
    site.look().follow("Review and submit").press(SUBMIT)
    site.tick()
    assert "sign its seal" in mails_to("claire@home.example")[-1]
    bureau.play("anne", "paul")
    site.tick()
    assert "Please sign its opening" in mails_to("anne@home.example")[-1]
    bureau.sign_all()
    first = desk.office.election.id

    assert "make the key together" in next_step(site.look().press("Open a new key meeting"))
    assert "make the key together" in mails_to("anne@home.example")[-1]
    bureau.join()
    bureau.sign_all()
    assert "opens by itself" in next_step(site.look())
    assert (desk.office.election.id != first, len(invitations())) == (True, 7)


def test_open_overview_follows_a_long_queue_by_the_clock_and_sees_its_end(sealed: Site) -> None:
    from voting_site.outbox.models import Message

    def revision() -> str:
        return desk.http.get(desk.page.find(id="not-live")["data-revision-from"]).text

    desk = sealed.desk.press("Send the invitations")
    with patch("support.outbox.drain"), patch("voting_site.desk.hosted.voter_invitations._LONG_QUEUE", 3):
        sealed.tick()
        queued, before = Message.objects.filter(state="queued").order_by("pk"), revision()
        queued.filter(pk=queued[0].pk).update(state="sent")
        assert revision() == before
        sealed.clock.shift(20)
        assert (later := revision()) != before
        assert queued.update(state="sent") == 6
        assert revision() != later


def test_invitations_pause_when_mail_is_down_and_resume_without_repeats(
    sealed: Site, caplog: pytest.LogCaptureFixture
) -> None:
    desk = sealed.desk.press("Send the invitations").press("Stop sending")
    assert "Invitations sent: 0 of 7" in sealed.look().text
    assert "do not have their voter ID yet" in next_step(desk)
    desk.post("do/invite/")
    with patch.object(mail.EmailMessage, "send", side_effect=ConnectionRefusedError) as sending:
        assert all(
            words in sealed.look().text for words in ("0 of 7", "is not taking messages (no connection)")
        )
    caplog.clear()
    assert sending.call_count == 1
    assert "7 of 7" in sealed.return_at(START + HOUR).text
    assert "not taking messages" not in desk.text
    sealed.scheduler = type(sealed.scheduler)()  # as after a restart, or in another worker
    sealed.tick()
    assert sorted(message.to[0] for message in invitations()) == [f"m{n}@example.org" for n in range(1, 8)]


@pytest.mark.resilience
def test_failing_step_is_shown_and_retried_while_other_elections_go_on(
    site: Site, caplog: pytest.LogCaptureFixture
) -> None:
    desk = prepare_meeting(site.desk).press(SUBMIT)
    (broken := desk.folder / "broken" / "private" / "desk").mkdir(parents=True)
    (broken / "notes.json").write_text("{")
    (desk.folder / "broken" / "manifest.json").write_text("{")
    with patch("voting_site.desk.hosted.steps.sync_accounts", side_effect=RuntimeError("m1@example.org")):
        assert "(RuntimeError)" in site.look().alert
    assert (desk.office.agenda().done >= {"seal"}, invitations()) == (True, [])
    assert "m1@example.org" not in caplog.text + desk.alert
    site.move_to(START + 60)
    assert (desk.step().alert, len(invitations())) == ("", 7)
    caplog.clear()


@pytest.mark.resilience
def test_submission_that_was_killed_before_the_meeting_is_finished_by_the_scheduler(site: Site) -> None:
    desk = prepare_meeting(site.desk, BUREAU)
    with patch("voting_site.desk.hosted.election.HostedElection.open_key_meeting"):
        desk.press(SUBMIT)
        site.tick()  # the mail job may run before the one that opens the meeting
    site.scheduler = type(site.scheduler)()
    assert "Awaited: Anne, Paul, Claire" in next_step(site.look())
    assert len(mail.outbox) == 3


@pytest.mark.e2e
@pytest.mark.merge
def test_election_left_offline_by_an_earlier_release_waits_for_the_organiser(sealed: Site) -> None:
    from voting_site.desk.election_folders import DeskElection, desk_file, write_json
    from voting_site.vote_removal import take_offline
    from voting_site.votes import all_votes

    desk = sealed.desk
    take_offline(all_votes()[0])
    DeskElection(desk.office.folder).update_notes(key_holder="")
    write_json(
        desk_file(f"invited-{desk.office.election.id.hex()[:12]}.json"), {"sent": ["1", "2"], "failed": []}
    )
    assert ("Voters cannot see this election yet." in sealed.look().text, all_votes()) == (True, [])
    assert "Invitations sent: 2 of 7" in desk.press("Put it online").text
    assert "no longer possible" in desk.post("do/hand-over/").alert


def test_invitation_omits_generated_number_and_page_counts_postal_voters(sealed: Site) -> None:
    from voting_site.desk import election_folders
    from voting_site.desk.roll import voter_import

    desk_election = election_folders.DeskElection(sealed.desk.office.folder)
    table = voter_import.imported_table(desk_election)
    first, second, *_ = table.rows.values()
    rows = {"1": first, "2": second | {"email": ""}}
    changed = vars(table) | {"rows": rows, "numbered": True}
    election_folders.write_json(desk_election.desk_path(voter_import.IMPORTED_FILE), changed)
    desk_election.desk_path("accounts-loaded.json").unlink()
    sealed.look()
    sealed.desk.press("Send the invitations")
    shown = text_of(sealed.look().page.find(id="voters"))
    assert all(words in shown for words in ("1 of 1.", "have not been reached: 1.")), shown
    (sent,) = mail.outbox
    assert (
        re.search(r"voter ID is (\w+)", sent.body)[1]
        in sealed.desk.download("Download the voter IDs").decode()
    )
    assert ": 1\n" not in sent.body
    assert all(words in sent.body for words in ("https://vote.example.org/e/club/", "Club"))


@pytest.mark.exhaustive
def test_corrections_on_the_page_and_by_command_outlast_a_new_sealing(sealed: Site, tmp_path: Path) -> None:
    desk = sealed.desk.press("Send the invitations")
    sealed.look().follow("Help a voter").follow("M1")
    desk.fill(email="one@example.org", identity_check="records").press("Save, with a new voter ID")
    (table := tmp_path / "two.csv").write_text("Licence;Nom;Mail\n2;M2;two@example.org\n")
    call_command("load_accounts", table, "--add", stdout=StringIO(), stderr=StringIO())
    assert "on the server) m2@example.org → two@example.org" in desk.visit("/e/club/bureau/").text
    desk.go().follow("Club").press("Return to preparation").step("hours/").save({"opens_hour": "17:00"})
    desk.fill(reason="Horaire").press(SUBMIT)
    mail.outbox.clear()
    sealed.tick()
    assert [message.to[0][:-12] for message in invitations()] == ["one", "two", "m3", "m4", "m5", "m6", "m7"]


@pytest.mark.exhaustive
def test_second_round_takes_over_the_corrections_of_the_first(sealed: Site) -> None:
    desk = sealed.desk.follow("Help a voter").follow("M1")
    desk.fill(email="one@example.org", identity_check="records").press("Save, with a new voter ID")
    assert "The new one has not been sent" in desk.text
    sealed.move_to(OPENS)
    sealed.return_at(CLOSES).press("Prepare the second round").save({})
    desk.save(HOURS | {"opens_day": "2030-04-01", "closes_day": "2030-04-02"}).press(SUBMIT)
    sealed.tick()
    assert [message.to[0][:-12] for message in invitations()][:2] == ["one", "m2"]


@pytest.mark.e2e
def test_link_or_notice_that_timed_out_is_reported_as_unknown(
    site: Site, caplog: pytest.LogCaptureFixture
) -> None:
    desk = prepare_meeting(site.desk, BUREAU)
    with patch.object(mail.EmailMessage, "send", side_effect=TimeoutError):
        assert "The link is waiting to be sent" in desk.press(SUBMIT).press("Remind them").text
        for minute in (1, 2, 3):
            site.move_to(START + 60 * minute)
    desk.step()
    assert all(
        words in desk.text for words in ("may or may not reach anne@home.example", "may not have been sent")
    )
    assert not any(words in desk.text for words in ("did not accept", "Link sent", "could not be sent"))
    caplog.clear()


def test_invitation_that_timed_out_is_reported_as_unknown_and_repeated_only_on_request(
    sealed: Site, caplog: pytest.LogCaptureFixture
) -> None:
    desk = sealed.desk.press("Send the invitations")
    with patch.object(mail.EmailMessage, "send", side_effect=[SMTPServerDisconnected, *[1] * 6]):
        sealed.tick()
        sealed.move_to(START + 1)
    assert all(words in desk.step().text for words in ("6 of 7", "or may not have been: 1."))
    assert ("did not accept" in sealed.look().text, invitations()) == (False, [])
    desk.press("Try those again")
    assert ("7 of 7" in sealed.look().text, len(invitations())) == (True, 1)
    caplog.clear()


@pytest.mark.e2e
def test_invitations_under_way_stop_when_election_returns_to_preparation(sealed: Site) -> None:
    exchange = Exchange(sealed.desk.press("Send the invitations").office.folder)
    with patch.object(mail.EmailMessage, "send", side_effect=exchange.unfreeze) as sending:
        sealed.tick()
    assert sending.call_count == 1


@pytest.mark.e2e
def test_trustees_mail_is_not_signed_by_the_organiser_of_the_vote_at_the_root(
    site: Site, caplog: pytest.LogCaptureFixture
) -> None:
    from voting_site.desk.election_folders import desk_file, write_json

    desk = prepare_meeting(site.desk, BUREAU)
    write_json(desk_file("online.json"), {"folder": "elsewhere", "organiser": "Tennis club"})
    desk.press(SUBMIT)
    assert ["Tennis club" in message.body for message in mail.outbox] == [False] * 3
    caplog.clear()


@pytest.mark.e2e
def test_backup_beside_an_online_election_is_neither_served_nor_advanced(sealed: Site) -> None:
    from voting_site.votes import all_votes

    desk, folder = sealed.desk, sealed.desk.office.folder
    backup = shutil.copytree(folder, folder.with_name("club-backup"))
    sealed.return_at(OPENS)
    assert [vote.folders for vote in all_votes()] == [(folder,)]
    assert [Exchange(one).status().stage for one in (folder, backup)] == ["voting", "scheduled"]
    assert "The site ignores it" in next_step(desk.visit("/office/desk/elections/club-backup/"))
    assert "no longer possible" in desk.post("do/put-online/").alert


@pytest.mark.e2e
def test_damaged_vote_file_is_reported_and_vote_returns_to_its_address_with_accounts(
    sealed: Site, caplog: pytest.LogCaptureFixture
) -> None:
    from voting_site.accounts.models import Account
    from voting_site.votes import all_votes

    (file := sealed.desk.folder / ".desk/votes/club.json").write_text("{")
    assert "club.json is damaged; remove it" in sealed.look().alert
    assert all_votes() == []
    file.unlink()
    with patch("voting_site.desk.hosted.steps.sync_accounts", side_effect=OSError):
        sealed.move_to(START + 60)
    sealed.move_to(START + 120)
    (vote,) = all_votes()
    assert (vote.path, Account.objects.filter(vote=vote.key).count()) == ("/e/club/", 7)
    caplog.clear()


@pytest.mark.e2e
def test_second_worker_neither_repeats_nor_hides_a_step_that_has_just_failed(
    sealed: Site, caplog: pytest.LogCaptureFixture
) -> None:
    with patch("evote.web._hosting.jobs.advance.advance_vote", side_effect=[OSError, []]) as step:
        sealed.tick()
        sealed.scheduler = type(sealed.scheduler)()
        assert "keeps trying" in sealed.look().alert
    assert step.call_count == 1
    caplog.clear()


@pytest.mark.e2e
def test_mail_failure_is_shown_until_a_retry_succeeds(sealed: Site, caplog: pytest.LogCaptureFixture) -> None:
    with patch("voting_site.desk.hosted.election.HostedElection.send_mail", side_effect=OSError):
        sealed.scheduler = type(sealed.scheduler)()
        assert "keeps trying" in sealed.look().alert
    sealed.desk.press("Try again now")
    assert not sealed.look().alert
    caplog.clear()


@pytest.mark.e2e
def test_scheduler_and_unknown_trustee_address_do_not_list_the_desks_folders(sealed: Site) -> None:
    from voting_site.desk import election_folders

    with patch.object(election_folders, "_elections_in", wraps=election_folders._elections_in) as listing:
        sealed.tick()
        assert sealed.desk.http.get("/trustee/unknown/v1/state").status_code == 404
        listing.assert_not_called()
        election_folders.list_elections()  # shows that a listing would be noticed
        listing.assert_called()
    assert not sealed.desk.step().alert


@pytest.mark.e2e
def test_two_requests_at_once_make_one_second_round(sealed: Site) -> None:
    from voting_site.desk import second_round
    from voting_site.desk.election_folders import DeskElection

    first = DeskElection(sealed.desk.office.folder)

    def can_another_request_enter(_first: DeskElection) -> bool:
        with try_lock(first.desk_path("second-round.lock")) as free:
            return free

    stubs = dict.fromkeys(("is_published", "vacant_seats"), bool)
    with (
        patch.multiple(second_round, **stubs),
        patch.object(second_round, "create", can_another_request_enter),
    ):
        assert second_round.existing_or_new(HttpRequest(), first) is False


def public_page(desk: Desk, path: str = "/e/club/") -> str:
    return Tab(desk.application).visit(path).text


@pytest.mark.exhaustive
def test_voters_and_organiser_are_told_of_a_hold_a_suspension_and_the_grace_period(sealed: Site) -> None:
    desk = sealed.desk.press("Put it on hold")
    for page in (public_page(desk), public_page(desk, "/e/")):
        assert ("The opening is on hold" in page, "Voting opens on" in page) == (True, False)
    assert "until you lift the hold" in next_step(desk.press("Return to preparation").step())
    assert "The opening is on hold" in public_page(desk.press("Lift the hold"))
    assert "Voting opens on" in public_page(desk.step("review/").press(SUBMIT))

    sealed.return_at(OPENS)
    with BallotBox.open(desk.office.folder) as box:
        box.slot("1", box.public.manifest.contests[0].id)
    desk.fill({"suspend-reason": "Alerte"}).press("Suspend the vote")
    assert ("putting your change into force" in desk.text, "to be signed" in desk.text) == (True, False)
    assert all(
        words in sealed.look().text for words in ("Vote suspended", "Unless you resume", "Reason: Alerte")
    )
    for page in (public_page(desk, "/e/"), home := public_page(desk)):
        assert ("Voting is suspended" in page, "Voting is open" in page) == (True, False)
    assert "Reason: Alerte" in home
    desk.fill({"resume-reason": "Réglé"}).press("Resume the vote")
    assert "Vote open" in sealed.look().text
    assert ("Voting is open" in (home := public_page(desk)), "Alerte" in home) == (True, False)

    sealed.return_at(CLOSES)
    assert all(words in desk.text for words in ("Last votes", "have signed out", "18:20 at the latest"))
    assert not any(words in desk.text for words in ("Write a reminder", "their voter ID yet"))


def test_alert_that_an_earlier_release_has_emailed_is_not_repeated(sealed: Site) -> None:
    from django.test import override_settings

    private = sealed.desk.office.folder / "private"
    with (
        override_settings(ALERTS_TO=["admin@example.org"]),
        patch.object(import_module("evote.software"), "software_digest", return_value=bytes(32)),
    ):
        sealed.return_at(START + 2 * HOUR)  # the alert is raised and emailed before the upgrade
        sealed.tick()
        for key, emails in (("software RMT-15", 1), ("tie", 2)):
            (private / "notified.json").unlink()
            (private / "desk/alerts-mailed.json").write_text(f'{{"{key}": {START}.5}}')
            sealed.scheduler = type(sealed.scheduler)()
            sealed.tick()
            assert len(mails_to("admin@example.org")) == emails


def test_mail_job_that_meets_a_new_seal_raises_no_alert(sealed: Site) -> None:
    from django.test import override_settings

    from evote.errors import StateError

    sealed.scheduler, replaced = type(sealed.scheduler)(), [StateError("The record is being replaced.")]

    def send_mail(_hosted: object) -> None:
        if replaced:
            raise replaced.pop()

    with (
        override_settings(ALERTS_TO=["admin@example.org"]),
        patch("voting_site.desk.hosted.election.HostedElection.send_mail", send_mail),
    ):
        sealed.tick()
        assert "being replaced" not in sealed.look().text
    assert (replaced, mails_to("admin@example.org")) == ([], [])


def test_alerts_failures_and_ties_are_each_emailed_once(
    sealed: Site, caplog: pytest.LogCaptureFixture
) -> None:
    from django.test import override_settings

    with override_settings(ALERTS_TO=["admin@example.org"]):
        with patch("evote.web._hosting.jobs.advance.advance_vote", side_effect=OSError("/srv")):
            with patch("voting_site.desk.hosted.alert_mail.send_alert", return_value=False):
                assert "may not have been emailed" in sealed.look().text
            sealed.move_to(START + 60)
            sealed.scheduler = type(sealed.scheduler)()
            sealed.move_to(START + 2 * HOUR)
        (failure,) = mails_to("admin@example.org")
        assert ("keeps trying" in failure, "/srv" in failure) == (True, False)
        assert failure.endswith("https://vote.example.org/office/desk/elections/club/")
        with patch.object(import_module("evote.software"), "software_digest", return_value=bytes(32)):
            sealed.move_to(START + 4 * HOUR)
        tied = replace(Exchange(sealed.desk.office.folder).status(), stage="tie")
        with patch.object(Exchange, "status", return_value=tied):
            sealed.tick()
    _, software, tie = mails_to("admin@example.org")
    assert ("not the one that was sealed" in software, "ended in a tie" in tie) == (True, True)
    caplog.clear()


@pytest.mark.e2e
def test_open_test_election_is_deleted_with_its_accounts_but_a_real_one_is_not(sealed: Site) -> None:
    from voting_site.accounts.models import Account
    from voting_site.desk.status import ElectionStatus

    desk = sealed.return_at(OPENS)
    assert "Club" in public_page(desk, "/e/")
    with patch.object(ElectionStatus, "is_test", False):
        assert "Delete this" not in desk.post("delete/").text
    assert "its links stop working" in desk.step().follow("Delete this test election").text
    desk.press("Delete this test election")
    sealed.tick()
    assert (desk.elections, Account.objects.count()) == ([], 0)
    assert "Club" not in public_page(desk, "/e/")
    assert desk.http.get("/e/club/").status_code == 404


@pytest.mark.e2e
def test_overview_of_a_submitted_election_still_says_who_cannot_sign_in(site: Site) -> None:
    desk = prepare_meeting(site.desk)
    desk.office.import_roll({"voter_id": str(number), "name": f"M{number}"} for number in range(1, 9))
    assert "1 elector cannot sign in" in desk.step("review/").press(SUBMIT).text


@pytest.mark.e2e
def test_elector_without_email_is_given_a_phone_number_on_the_page(site: Site) -> None:
    desk = site.desk.begin("lists", "Conseil").save(TWO_LISTS).save(HOURS)
    assert "not an email address" in desk.read(f"{MEMBERS}8;M8;none\n".encode()).text
    desk.fill({"9-email": "", "9-phone": "06 12 34 56 78"}).press("Save the corrections")
    assert ("8 electors" in desk.step("electors/").text, "cannot sign in" in desk.text) == (True, False)


@pytest.mark.parametrize(
    ("holder", "said"),
    [("laptop", "One computer makes the whole key"), ("server", "Whoever runs the server, or")],
)
def test_review_says_who_can_get_the_key_in_the_way_that_was_chosen(
    site: Site, holder: str, said: str
) -> None:
    desk = prepare_meeting(site.desk, BUREAU | {"key_holder": holder})
    assert desk.text.count(said) == 1
    assert "could collude" not in desk.text


def test_present_key_can_be_kept_unless_another_holder_was_chosen(site: Site, tmp_path: Path) -> None:
    desk = prepare_meeting(site.desk, BUREAU | {"key_holder": "laptop"}).press("Open the key meeting now")
    bureau = Bureau(desk.office.folder, tmp_path, desk)
    deal_key(bureau)
    desk.step().press("Open a new key meeting").press("Keep the present key")
    assert (bureau.exchange.status().meeting, bureau.exchange.status().has_key) == ("", True)
    desk.step("bureau/").save({"key_holder": "trustees"})
    assert bureau.exchange.status().meeting == "online"
    assert "no longer possible" in desk.post("do/keep-key/").alert


@pytest.mark.e2e
def test_rules_are_published_without_names_and_letter_lets_a_voter_sign_in(site: Site) -> None:
    rules = b"Nom;Cotisation;Scrutins;Motif\nM8;;aucun;Exclu\n;due;aucun;<b>Due</b>\n;ok;tous\n"
    members = "Licence;Nom;Mail;Cotisation\n" + "".join(f"{number};M{number};;ok\n" for number in range(1, 9))
    desk = (
        prepare_meeting(site.desk).step("electors/").fill(rules=("rules.csv", rules)).press("Read the rules")
    )
    desk.read(members.encode()).press("Continue").press(SUBMIT)
    address = site.look().page.find(id="address")["href"]
    voter = Tab(desk.application).visit(f"{address}eligibility/")
    assert [words in voter.text for words in ("<b>Due</b>", "May vote", "M8", "[")] == [
        True,
        True,
        False,
        False,
    ]
    number, *_, identifier, password = (
        desk.download("Download the voter IDs").decode().splitlines()[-1].split(";")
    )
    voter.visit(f"{address}sign-in/").fill({"Voter ID": identifier, "number": number}).press("Send me")
    assert "Hello M7" in voter.fill({"Sign-in code": password}).press("Sign in").text
