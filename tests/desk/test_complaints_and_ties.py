# SPDX-License-Identifier: GPL-3.0-or-later
"""What the organiser does about a forgotten voter and a tie, and what the minutes then say."""

from __future__ import annotations

from pathlib import Path

from desk.test_hosted_election import SUBMIT, prepare_meeting
from support.form_client import text_of
from support.hosted_desk import CLOSES, HOUR, OPENS, hosting

RECORD = "Record the complaint"


def test_complaints_and_blocked_accounts_reach_the_minutes_without_names(tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setattr(
        "evote.office.documents.render.render_pdf", lambda _: b"%PDF"
    )  # only the HTML is read
    with hosting(tmp_path) as site:
        from voting_site.accounts.models import Account
        from voting_site.models import HelpDeskAction
        from voting_site.votes import vote_of

        desk = prepare_meeting(site.desk)
        assert "nobody can be added once the vote has opened" in desk.text
        desk.press(SUBMIT)
        assert "Add to the roll" in site.look().step("missing-voter/").text
        folder, accounts = desk.office.folder, list(Account.objects.all())

        def log(number: int, *deeds: str) -> None:
            for deed in deeds:
                HelpDeskAction.objects.create(vote=vote_of(folder).key, account=accounts[number], deed=deed)

        log(0, "stopped", "opened")  # over before the opening
        log(1, "stopped")
        assert "Somebody is missing from the roll" in site.return_at(OPENS).text
        log(2, "stopped", "opened")
        assert "name" in desk.step("missing-voter/").press(RECORD).alert
        desk.fill(person="A mistake").press(RECORD).press("Withdraw this complaint")
        for name in ("Zoé Oubliée", "OUBLIEE Zoe", "Yann Absent"):
            desk.fill(person=name).press(RECORD)
        assert len(desk.page.select("#complaints li")) == 2

        site.cast({"6": "comptes=yes comite=ada-roy", "7": "comptes=yes comite=bo-duc"})
        figures = text_of(site.return_at(CLOSES + HOUR).page.find(id="provisional"))
        for shown in ("Ada Roy: 1 vote", "Rule in case of a tie: drawing of lots."):
            assert shown in figures
        assert "Adopted" not in figures  # that question awaits no draw
        log(1, "opened")  # too late to vote
        desk.fill({"lot-0-0": "Bo Duc", "lot-0-1": "Ada Roy"}, witnesses="Anne").press("Record the draw")
        desk.step("missing-voter/")
        site.tick()
        assert "no longer" in desk.fill(person="Late").press(RECORD).alert

    minutes = (folder / "published" / "minutes-en.html").read_text()
    assert "[Organiser] 2 people complained of being left off" in minutes
    assert "blocked during the vote: 2. Still blocked at the closing: 1." in minutes
    assert not [file for file in (folder / "published").iterdir() if b"Yann Absent" in file.read_bytes()]
