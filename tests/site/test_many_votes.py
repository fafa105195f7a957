# SPDX-License-Identifier: GPL-3.0-or-later
"""Several votes on one site: their addresses, and that they come, go and fail independently, without a restart."""

from __future__ import annotations

import asyncio
import json
import random
import shutil
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from unittest.mock import Mock

import pytest
from django.db import connection
from django.db.migrations.executor import MigrationExecutor

from evote import Office
from evote._core.manifest.hospital_election_drafts import invented_demonstration_draft
from evote.errors import ParameterError
from evote.manifest import KeyPolicy
from evote.office.box.integrity_problem_types import AlertKind, make_alert
from support import site_stages
from support.form_client import text_of
from support.many_votes import ANNA, ManyVotes
from support.site_client import Stranger, signed_in
from support.site_commands import evote_site, requests_answered_by
from voting_site.configuration import ONLINE_FILE
from voting_site.demo import VOTERS, make_election
from voting_site.votes import Vote, all_votes, find_vote, put_online, root_vote

WARNING = "The operator of this site can read individual votes."


def listed(votes: ManyVotes, path: str = "/") -> dict[str, str]:
    rows = Stranger(votes.site).visit(path).page.select("main li")
    return {row.a["href"]: text_of(row.p) for row in rows}


def election_of(vote: Vote):
    from voting_site.elections.registry import served_elections

    return served_elections(vote)[0]


def run(coroutine) -> object:
    """Run a coroutine in a thread, since a browser test may have left an event loop in this one."""
    with ThreadPoolExecutor(1) as pool:
        return pool.submit(asyncio.run, coroutine).result()


@pytest.mark.e2e
def test_vote_is_served_below_its_address_from_the_next_request_until_taken_offline(votes: ManyVotes) -> None:
    from voting_site.vote_removal import take_offline

    visitor = Stranger(votes.site)
    assert visitor.visit("/e/a/").response.status_code == 404
    vote = votes.add(
        "a", "published", zone="Indian/Reunion", number_name="Licence | Licence no.", organiser="Club"
    )
    assert visitor.visit("/e/a").path == "/e/a/"
    assert "Club" in text_of(visitor.page.header)
    assert visitor.page.body["data-zone"] == "Indian/Reunion"
    assert visitor.visit("/e/a/sign-in/").field("Licence no.")["name"] == "number"
    for page in ("", "lists/", "results/", "proof/", "advice/", "program/", "sign-in/", "nowhere/"):
        links = visitor.visit(vote.path + page).page.select("a[href^='/'], form[action]")
        assert {link.get("href", link.get("action"))[:5] for link in links} <= {"/e/a/", "/stat"}, page
    minutes = visitor.visit("/e/a/results/").follow("Minutes in English (web page)").response
    assert (minutes.status_code, minutes.headers["X-Robots-Tag"]) == (200, "noindex, nofollow")
    api = election_of(vote).api
    assert visitor.http.get(f"{api}/election").json()["phase"] == "tallied"
    take_offline(vote)
    assert {visitor.http.get(path).status_code for path in ("/e/a/", f"{api}/election", minutes.url)} == {404}


@pytest.mark.e2e
def test_root_lists_current_and_past_votes_in_their_own_zones_without_opening_a_database(
    votes: ManyVotes,
) -> None:
    assert "No vote is under way" in Stranger(votes.site).visit("/").text
    shown = [votes.add("a", zone="Indian/Reunion", organiser="Club"), votes.add("b", "counted")]
    votes.add("c", rehearsal=True)
    lines = listed(votes)
    assert list(lines) == ["/e/a/", "/e/b/"]
    assert lines["/e/a/"].startswith("Club – Voting is open until Tuesday 17 March 2026 at 14:00")
    assert lines["/e/b/"].startswith("The results are in.")
    assert [election_of(vote).web_api_if_open() for vote in shown] == [None, None]
    assert (listed(votes, "/e/"), list(listed(votes, "/r"))) == (lines, ["/e/a/r", "/e/b/r"])


def test_putting_an_election_online_again_keeps_its_address_and_accounts(votes: ManyVotes) -> None:
    first = votes.add("a", desk_id="one")
    anna = votes.sign_in(first)
    moved = first.folders[0].rename(votes.desk / "a-2")
    again = put_online("a-2", moved, desk_id="one", organiser="Club")
    assert (again.path, again.key, all_votes()) == (first.path, first.key, [again])
    assert "Hello Anna" in anna.visit("/e/a/scrutins/").text
    assert put_online("a", votes.desk / "other", desk_id="two").path == "/e/a-2/"
    for name, zone in (("../a", ""), ("", ""), ("c", "Europe/Nowhere")):
        with pytest.raises(ParameterError):
            put_online(name, votes.desk / "c", zone=zone)


@pytest.mark.e2e
def test_resealed_election_is_served_at_the_next_request_and_opens_by_itself(votes: ManyVotes) -> None:
    votes.site.clock.move_to(site_stages.DAY_BEFORE)
    vote, visitor = votes.add("a", "sealed"), Stranger(votes.site)
    old_api, office = election_of(vote).api, Office(vote.folders[0])
    assert "Voting opens on Tuesday 17 March" in visitor.visit("/e/a/").text
    (office.folder / "manifest.json").write_bytes(office.draft.replace(event="Renamed").to_bytes())
    office.seal(reason="a new name")
    assert visitor.visit("/e/a/").page.h1.text == "Renamed"
    assert [visitor.http.get(f"{api}/election").status_code for api in (old_api, election_of(vote).api)] == [
        404,
        200,
    ]
    anna = votes.sign_in(vote)
    votes.site.clock.move_to(site_stages.CLOSES)
    assert "but was not opened" in visitor.visit("/e/a/").text
    votes.site.clock.move_to(site_stages.NOW)
    assert "Voting was due to open" in visitor.visit("/e/a/").text
    assert (
        int(visitor.page.select_one("[data-until]")["data-until"]) == site_stages.OPENS
    )  # past, so it reloads
    office.open_vote()
    device = votes.device(votes.sign_in(vote, anna), vote)
    assert device.cast(device.encrypt("csn")).code


@pytest.mark.e2e
@pytest.mark.parametrize("damaged", ["record/seal.json", "record/manifest.json", "private/register.db"])
def test_broken_election_is_unavailable_and_leaves_other_votes_and_office_working(
    start_votes: Callable[..., ManyVotes], damaged: str
) -> None:
    votes = start_votes(root=True)
    sound, broken = votes.add("a"), votes.add("b")
    name, kept = votes.site.place, (broken.folders[0] / damaged).read_bytes()
    for folder in (broken.folders[0], votes.site.election):
        (folder / damaged).write_bytes(b"damaged")
    visitor = Stranger(votes.site).http
    visitor.headers["Accept"] = "*/*"  # while a database is away, a browser gets the waiting page instead
    for path in ("/", "/e/b/", "/e/b/sign-in/"):
        assert "cannot be shown at the moment" in (answer := visitor.get(path)).text
        assert answer.status_code == 503
    assert visitor.get(f"/e/b/vote/{name}/v1/election").status_code == 503
    assert [visitor.get(path).status_code for path in ("/e/", "/office/sign-in/")] == [200, 200]
    assert "Hello Anna" in votes.sign_in(sound).text
    (broken.folders[0] / damaged).write_bytes(kept)
    assert visitor.get("/e/b/").status_code == 200


def test_damaged_file_of_a_vote_never_raises_nor_gives_it_the_roots_accounts(votes: ManyVotes) -> None:
    votes.add("a")
    file, chance = votes.desk / ".desk/votes/a.json", random.Random(1)
    stored = json.loads(sound := file.read_bytes())
    values = (None, "", 7, [], [[]], {}, "../x", "\0")
    cases = [json.dumps(stored | {name: value}).encode() for name in stored for value in values]
    cases += [
        bytes(byte if chance.random() < 0.98 else chance.randrange(256) for byte in sound) for _ in range(200)
    ]
    for case in (*cases, b"", b"[]", b"[" * 100_000):
        file.write_bytes(case)
        assert (found := find_vote("a")) is None or len(found.key) == 12


@pytest.mark.e2e
def test_workers_follow_unfinished_votes_and_finished_ones_keep_no_database_open(votes: ManyVotes) -> None:
    from voting_site.elections.log_followers import Followers, following_logs
    from voting_site.elections.registry import close_unused_boxes

    first, finished = votes.add("a"), votes.add("b", "published")
    second, broken = votes.add("c"), votes.add("d")
    (broken.folders[0] / "private/register.db").write_bytes(b"damaged")
    second_file = votes.desk / ".desk/votes/c.json"
    second_file.rename(hidden := second_file.with_suffix(".later"))

    async def follow() -> list[set[str]]:
        followers, seen = Followers(), []
        for change in (
            lambda: None,
            lambda: hidden.rename(second_file),
            (votes.desk / ".desk/votes/a.json").unlink,
        ):
            change()
            await followers.update()
            await asyncio.gather(*(one.has_tried.wait() for one in followers.running.values()))
            seen.append({served.vote.name for served in followers.running})
        await followers.stop()
        async with following_logs():
            assert election_of(second).web_api_if_open()
        return seen

    gone = election_of(first)
    assert run(follow()) == [{"a", "d"}, {"a", "c", "d"}, {"c", "d"}]
    for page in ("", "results/", "lists/", "proof/"):
        Stranger(votes.site).visit(finished.path + page)
    assert election_of(finished).web_api_if_open() is None
    assert Stranger(votes.site).http.get(f"{election_of(finished).api}/election").status_code == 200
    close_unused_boxes({election_of(second)}, idle_seconds=0)
    still_open = [bool(one.web_api_if_open()) for one in (gone, election_of(finished), election_of(second))]
    assert still_open == [False, False, True]


def test_alert_goes_to_its_own_votes_recipients_and_bureau_page(votes: ManyVotes) -> None:
    from support.site_client import officer
    from voting_site.desk.hosted.scheduler import Scheduler

    first = votes.add("a", alerts_to=["a@example.org"])
    votes.add("b", alerts_to=["b@example.org"])
    election_of(first).alert(make_alert(AlertKind.COPY_REFUSED, "", "A finding"))
    (mail,) = votes.site.mails_to("a@example.org")
    assert (mail.to, "/e/a/bureau/" in mail.body) == (["a@example.org"], True)
    Scheduler().tick()
    assert len(votes.site.mails_to("bureau@example.org")) == 1
    member = officer(votes.site, "member")
    assert ["A finding" in member.visit(f"/e/{name}/bureau/").text for name in "ab"] == [True, False]


@pytest.mark.e2e
@pytest.mark.merge
def test_election_that_a_released_desk_put_online_stays_at_the_root_with_its_accounts(
    votes: ManyVotes,
) -> None:
    from voting_site.accounts.models import Account

    for app in ("accounts", "voting_site"):  # back to the released tables, then forward with the rows in them
        MigrationExecutor(connection).migrate([(app, "0005_standard_model_names")])
    assert "vote" not in [
        one.name
        for one in connection.introspection.get_table_description(connection.cursor(), Account._meta.db_table)
    ]
    votes.site.manage("migrate")
    folder = shutil.copytree(votes.site.election, votes.desk / "board")
    (votes.desk / ".desk").mkdir()
    stored = {"election": "0123", "folder": "board", "zone": "Indian/Reunion", "number_name": ""}
    (votes.desk / ONLINE_FILE).write_text(json.dumps(stored))
    votes.add("b")
    anna = signed_in(votes.site, ANNA).visit("/scrutins/")
    assert ("Hello Anna" in anna.text, anna.page.body["data-zone"]) == (True, "Indian/Reunion")
    assert anna.http.get(f"/vote/{votes.site.place}/v1/election").status_code == 200
    assert put_online("board", folder, desk_id="0123", number_name="Matricule") == root_vote()
    assert (root_vote().number_name, anna.is_signed_in()) == ("Matricule", True)


@pytest.mark.e2e
def test_compare_command_finds_a_vote_by_its_address_or_in_the_list(votes: ManyVotes, monkeypatch) -> None:
    votes.add("a", "questions")
    vote = votes.add("b")
    anna, wanted = votes.sign_in(vote), votes.site.election_id
    monkeypatch.setattr(
        "voting_site.deployed_software_check.getpass", Mock(return_value=anna.cookie("sessionid-b"))
    )
    with requests_answered_by(Stranger(votes.site).http.send):
        assert "are those of the published" in evote_site("compare", votes.site.url, wanted, "--session")
        assert "another election" in evote_site("compare", f"{votes.site.url}/e/a", wanted, status=1)
        assert "None of the votes" in evote_site("compare", votes.site.url, "0" * 64, status=3)


@pytest.mark.e2e
def test_server_held_key_is_stated_on_every_voter_page_and_nothing_promises_secrecy(votes: ManyVotes) -> None:
    draft = invented_demonstration_draft(site_stages.OPENS, "toy-512", 5)
    draft = draft.replace(
        policy=KeyPolicy.server_held("Server"),
        contests=[one.replace(accept_small=True) for one in draft.contests],
    )
    make_election(votes.desk / "a", "toy-512", draft=draft)
    vote = put_online("a", votes.desk / "a")
    (table := votes.desk / "a.csv").write_text(VOTERS, encoding="utf-8")
    votes.site.manage("load_accounts", table)
    anna, name = votes.sign_in(vote), election_of(vote).name
    pages = "scrutins/ lists/ proof/ proof/offline.html advice/ program/ results/ profile/ personal-data/ recover/ r"

    def read_all() -> None:
        for page in ("", f"scrutins/{name}/csn/", f"lists/{name}/csn/", "attendance/", *pages.split()):
            said = text_of(anna.visit(vote.path + page).page.body)
            assert WARNING in said, page
            for claim in (
                "secret",
                "trustee",
                "nobody else sees",
                "nobody can tell",
                "committee is counting",
                "sealed by",
            ):
                assert claim not in said.lower(), (page, claim)

    read_all()
    Office(vote.folders[0]).close_vote()
    read_all()
    assert WARNING not in text_of(Stranger(votes.site).visit(votes.add("b").path).page.body)


@pytest.mark.e2e
def test_vote_shows_its_own_text_pages_or_else_the_sites(
    start_votes: Callable[..., ManyVotes], tmp_path
) -> None:
    (tmp_path / "pages/b").mkdir(parents=True)
    (tmp_path / "pages/eligibility.en.md").write_text("Every member")
    (tmp_path / "pages/b/eligibility.fr.md").write_text("Les cadres")
    votes = start_votes(PAGES=str(tmp_path / "pages"))
    shown = [Stranger(votes.site).visit(f"{votes.add(name).path}eligibility/").text for name in "ab"]
    assert shown == ["Who can vote Every member", "Who can vote Les cadres"]
