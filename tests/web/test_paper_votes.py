# SPDX-License-Identifier: GPL-3.0-or-later
"""Paper votes under `Elections`, in a folder and in a database (BBD-30)."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from evote import Office, StateError
from evote._core.record.attendance_list import read_attendance_list
from evote.errors import InvalidProposal, TooEarly
from evote.manifest import PaperVoting
from evote.notices import collect_notices
from evote.testing.simulated_trustees import SimulatedTrustees
from evote.web.elections.database.hosting import host_folder
from support.embedded import MEMBERS, Host, hosting
from support.embedded_database import SERVER_HELD, DatabaseHost, dump
from support.hosted import CLOSES, GRACE_ENDS, OPENS, START
from support.paper import PAPER
from support.paper_on_board import sheet, station_draft


@pytest.fixture
def database(tmp_path: Path) -> DatabaseHost:
    return DatabaseHost(f"sqlite:///{tmp_path}/votes.db")


@pytest.fixture(params=["folder", "database"])
def host(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Host]:
    if request.param == "database":
        yield request.getfixturevalue("database")
        return
    with hosting(tmp_path) as folder:
        yield folder


def test_server_waits_for_the_organiser_and_a_drawing_returns_with_its_tie(host: Host) -> None:
    vote = host.open(draft=station_draft(SERVER_HELD))
    assert "Polling station" in host.browser("2").get("/agm/ballot/council/").text
    host.cast("1", "a")
    with pytest.raises(StateError, match="once the closing"):
        vote.paper_sheets()
    host.at(GRACE_ENDS + 60)
    assert (vote.status().stage, vote.status().paper, vote.state_of("2")) == ("paper", "awaited", "missed")
    assert "still vote on paper" in host.browser("2").get("/agm/").text
    assert not vote.paper_status().closing.signatures  # they would publish the turnout
    sheets = vote.paper_sheets(language="en").decode()
    assert ("Ada Roy" in sheets, vote.status().sheets_fetched) == (True, True)
    assert [line.voted for line in read_attendance_list(vote.export_attendance(reason="Post"))].count(
        True
    ) == 1
    with pytest.raises(StateError, match="after the end of paper voting"):
        vote.abandon_vote(reason="Nobody came.")

    host.at(PAPER.ends)
    with pytest.raises(StateError, match="paper count may be known"):
        vote.cancel_vote(reason="A bad result.")
    vote.enter_paper(sheet(0, 0, 1))
    vote.withdraw_paper()
    with pytest.raises(StateError, match="No paper count is waiting"):
        vote.withdraw_paper()

    def enter(*votes: int, reason: str = "Recount") -> str:
        host.clock.now += 1
        vote.enter_paper(sheet(*votes), reason=reason)
        host.at(host.clock.now)
        assert vote.status().alerts == ()
        return vote.status().stage

    assert enter(0, 1, 0, reason="") == "tie"
    vote.draw_by_hand("council", ["b", "a"], witnesses=["One", "Two"])
    host.at(host.clock.now)
    assert [vote.status().stage, enter(0, 0, 1), enter(0, 1, 0)] == ["minutes", "tie", "minutes"]
    assert "differ by only 1 envelope" in str(*vote.paper_warnings(sheet(0, 2, 0)))
    with collect_notices() as noticed:
        assert enter(0, 2, 0) == "minutes"
    assert "differ by only 1 envelope" in str(*noticed.sentences)

    assert (len(vote.paper_status().acts), vote.status().can_end) == (4, True)
    vote.end_log()
    assert "minutes are final" in str(vote.paper_status().refusal)
    host.at(host.clock.now)
    assert vote.status().stage == "ended"
    assert vote.export_results()["paper_ballots"] == 2
    assert "paper" in host.browser().get("/agm/results/").text


def test_result_stays_published_while_a_correction_awaits_lots(database: DatabaseHost) -> None:
    vote = database.open(draft=station_draft(SERVER_HELD))  # nobody votes online, so nobody decrypts
    database.at(PAPER.ends)
    for figures, reason in ((sheet(2, 0, 0), ""), (sheet(0, 1, 1), "Recount")):
        vote.enter_paper(figures, reason=reason)
        database.at(PAPER.ends)
    assert (vote.status().stage, vote.status().can_abandon) == ("tie", False)
    with pytest.raises(StateError, match="nothing more can be amended"):
        vote.replace_reference_key("lost", reason="Too late.")


@pytest.mark.exhaustive
def test_real_count_waits_for_the_end_of_paper_voting_and_for_the_answer_to_a_gap(
    database: DatabaseHost,
) -> None:
    vote = database.open(draft=station_draft(SERVER_HELD, mode="REAL", parameters="evote-3072"))
    database.at(PAPER.ends - 1800)
    with pytest.raises(StateError, match=r"Paper voting ends .* CES?T"):
        vote.enter_paper(sheet(0, 2, 0))
    database.clock.now = PAPER.ends
    with pytest.raises(StateError, match="continue_vote"):
        vote.enter_paper(sheet(0, 2, 0))
    vote.continue_vote(reason="The server was stopped.", restored=False)
    vote.enter_paper(sheet(0, 2, 0))
    database.votes.tick()
    vote.end_log()
    database.votes.tick()
    assert vote.export_results()["paper_ballots"] == 2


def test_extension_cannot_overtake_the_station(host: Host) -> None:
    vote = host.open(draft=station_draft(SERVER_HELD))
    with pytest.raises(InvalidProposal, match="choose later hours"):
        vote.extend_vote(CLOSES + 7200, reason="Outage")
    later = PAPER.replace(opens=PAPER.opens + 7200, ends=PAPER.ends + 7200)
    assert vote.extend_vote(CLOSES + 7200, reason="Outage", paper=later).change.paper == later
    host.at(PAPER.ends)
    assert vote.status().can_cancel
    vote.cancel_vote(reason="A list is missing.")
    assert (vote.status().stage, vote.status().paper) == ("cancelled", "")


def test_postal_deadline_follows_an_extension_even_through_changes(database: DatabaseHost) -> None:
    draft = station_draft(SERVER_HELD, paper=PaperVoting.make(channels=["post"], ends=GRACE_ENDS))
    vote = database.create(draft=draft)
    with pytest.raises(TooEarly):
        vote.paper_status()
    database.at(START)
    assert vote.extend_vote(CLOSES + 7200, reason="A holiday").change.paper.ends == GRACE_ENDS + 7200
    for member in "56":
        vote.change(draft=draft, voters={**MEMBERS, member: "Eva Late"}, reason="A member was forgotten.")
        database.at(START)
    assert database.stage().plan.paper.ends == GRACE_ENDS + 7200


def test_trustees_are_told_to_print_and_sign_and_get_names_that_no_row_shows(database, tmp_path) -> None:
    people = [("1", "Ada", "Roy"), ("2", "Bo", "Le Duc"), ("3", "Cy", "Abel")]
    voters = [dict(zip(("voter_id", "first name", "last name"), one, strict=True)) for one in people]
    trustees, vote = (
        SimulatedTrustees(tmp_path / "trustees"),
        database.create(draft=station_draft(), members=voters),
    )
    token = vote.issue_token("alice")
    database.play(trustees)
    vote.change(draft=vote.draft.replace(title="Council"), reason="A shorter title.")
    database.play(trustees)
    database.at(OPENS)
    database.told.clear()
    database.at(GRACE_ENDS + 60)
    assert database.kinds("trustees") == ["print"] * 3

    link = database.browser(Authorization=f"Bearer {token}")
    lines = read_attendance_list(link.post("/agm/trustee/v1/attendance").raise_for_status().content)
    assert [line.last_name for line in lines] == ["Roy", "Le Duc", "Abel"]
    assert not any(b"Le Duc" in bytes(row["data"]) for row in dump(database.address))

    database.told.clear()
    database.at(PAPER.ends)
    vote.enter_paper(sheet(0, 2, 0))  # nobody has voted online
    database.votes.tick()
    assert database.kinds("trustees") == ["sign"] * 3
    database.play(trustees)
    assert vote.status().stage == "ended"


def test_hosted_folder_keeps_its_paper_vote_and_last_names(database: DatabaseHost, tmp_path: Path) -> None:
    office = Office.create(tmp_path / "election", station_draft(SERVER_HELD), clock=database.clock)
    office.import_roll([{"voter_id": "1", "first name": "Bo", "last name": "Le Duc"}])
    host_folder(database.votes._votes, "agm", office, again=False)
    for now in (START, OPENS, GRACE_ENDS + 60):
        database.at(now)
    assert (database.votes["agm"].status().stage, database.stage().read_names()[1]) == (
        "paper",
        {"1": "Le Duc"},
    )
