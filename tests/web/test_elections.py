# SPDX-License-Identifier: GPL-3.0-or-later
"""`Elections`: its votes, its scheduler and its reports. The examples' tests cover Django and FastAPI."""

from __future__ import annotations

import tarfile
from collections.abc import Iterator
from pathlib import Path
from unittest.mock import patch

import pytest

from evote import CouldNotCheck, KeyPolicy, ParameterError, StateError, TooEarly, audit_record
from evote.manifest import Contest
from evote.web import Elections
from support.embedded import URL, Host, hosting, page_of
from support.folders import DATA_ONLY
from support.hosted import GRACE_ENDS, OPENS, START, hosted_draft
from support.hosted_real import real_election


@pytest.fixture
def host(tmp_path: Path) -> Iterator[Host]:
    with hosting(tmp_path / "votes") as made:
        yield made


def test_vote_runs_by_the_clock_to_a_verified_result(host: Host, tmp_path: Path) -> None:
    votes, ada = host.votes, host.browser("1")
    host.create().submit()
    assert (list(votes), "agm" in votes) == (["agm"], True)
    assert "being prepared" in ada.get("agm/").text
    with pytest.raises(TooEarly, match="not sealed"):
        votes.box("agm")
    host.at(START)
    assert "Voting opens on" in ada.get("agm/").text
    host.at(OPENS)
    for member, choice in (("1", "together"), ("2", "together"), ("3", "renewal")):
        host.cast(member, choice)
    assert votes.box("agm").status("1") == {"council": "voted"}
    assert "once the votes have been counted" in ada.get("agm/results/").text
    with pytest.raises(TooEarly, match="not counted"):
        votes.results("agm")

    host.count()
    host.count()
    assert host.reports == [("agm", "scheduled"), ("agm", "voting"), ("agm", "ended")]
    assert [won.votes for _, won in votes.results("agm")["council"].questions[0].lists] == [2, 1]
    assert page_of(host.browser("4").get("agm/")).main.find("a", href="/votes/agm/results/")
    anybody = host.browser()
    results = page_of(anybody.get("agm/results/"))
    assert "Elected: First" in results.main.text
    downloads = {link["href"].removeprefix("/votes/") for link in results.select("main a[download]")}
    files = {address.rpartition("/")[2]: anybody.get(address).raise_for_status() for address in downloads}
    assert {"minutes-en.html", "record.tar", "trustee.html"} <= set(files)
    assert "script-src 'none'" in files["minutes-en.html"].headers["Content-Security-Policy"]
    (tmp_path / "record.tar").write_bytes(files["record.tar"].content)
    with tarfile.open(tmp_path / "record.tar") as archive:
        archive.extractall(tmp_path, **DATA_ONLY)
    assert audit_record(tmp_path / "record").verified
    assert anybody.get("agm/published/..%2Fdraft.json").status_code == 404


def test_record_that_does_not_verify_is_reported_and_not_published(tmp_path: Path) -> None:
    told = []
    with hosting(tmp_path, on_change=lambda _, status: told.append(status)) as host:
        host.open()
        with patch("evote.web._hosting.result_publishing.lay_out_documents", return_value=({}, {}, False)):
            host.count()
        assert (told[-1].stage, [alert.kind for alert in told[-1].alerts]) == ("minutes", ["record"])
        with pytest.raises(TooEarly):
            host.votes.results("agm")
        assert "once the votes have been counted" in host.browser().get("agm/results/").text


@pytest.mark.parametrize("number", [2, 10])
def test_trustees_who_cannot_meet_are_refused_before_anything_is_made(tmp_path: Path, number: int) -> None:
    names = {letter: f"Trustee {letter}" for letter in "abcdefghij"[:number]}
    votes = Elections(tmp_path / "votes", url=URL, sign_in="/login")
    with pytest.raises(ParameterError, match=f"three to nine participants, not {number}: name .* trustees"):
        votes.create("agm", hosted_draft(KeyPolicy.of(names, threshold=number // 2 + 1)))
    assert list(tmp_path.iterdir()) == []


def test_too_few_trustees_after_a_revision_are_reported(tmp_path: Path) -> None:
    told = []
    with hosting(tmp_path, on_change=lambda _, status: told.extend(status.alerts)) as host:
        vote = host.create()
        vote.office.revise(hosted_draft(KeyPolicy.of({"a": "Ada Roy", "b": "Bo Duc"}, threshold=2)))
        vote.submit()
        host.at(START)
    (alert,) = told
    assert alert.kind == "meeting"
    assert "three to nine" in str(alert.text)


def test_making_it_touches_no_file(tmp_path: Path) -> None:
    votes = Elections(tmp_path / "votes", url=URL, sign_in="/login")
    votes.asgi(authenticate=str)
    votes.tick()
    assert (list(votes), list(tmp_path.iterdir())) == ([], [])


@pytest.mark.parametrize(
    "wrong",
    [
        {"url": "/votes"},
        {"url": "https://club.example.org/votes?page=1"},
        {"sign_in": "javascript:alert(1)"},
        {"home": "index.html"},
        {"languages": "fr"},
        {"languages": ["en", "xx"]},
        {"accent": "red;}</style><script>"},
        {"zone": "Mars/Olympus"},
    ],
)
def test_wrong_argument_is_refused(tmp_path: Path, wrong: dict) -> None:
    with pytest.raises(ParameterError):
        Elections(tmp_path, **{"url": URL, "sign_in": "/login"} | wrong)


def test_names_are_refused_and_never_cleaned(host: Host) -> None:
    host.create("agm")
    with pytest.raises(StateError, match="already a vote called agm"):
        host.create("agm")
    for name in ("AGM", "agm\n", "../agm", "elections/../agm", "_static", "", "a" * 65, 7):
        with pytest.raises(ParameterError, match="cannot be a vote's name"):
            host.create(name)
        for ask in (host.votes.__getitem__, host.votes.box, host.votes.results, host.votes.delete):
            with pytest.raises(KeyError):
                ask(name)
    assert list(host.votes) == ["agm"]


def test_withheld_result_is_none_and_cancelled_vote_has_none(host: Host) -> None:
    draft = hosted_draft(KeyPolicy.server_held("The club"))
    host.open("few", draft.replace(counting=draft.counting.replace(minimum=3)))
    host.cast("1", "together", "few")
    host.open("off").cancel_vote(reason="A wrong list.")
    host.count()
    assert host.votes.results("few") == {"council": None}
    with pytest.raises(StateError, match="without a result"):
        host.votes.results("off")
    assert "A wrong list." in host.browser("1").get("off/").text


def test_failing_callback_and_damaged_vote_are_logged_and_harm_no_other_vote(tmp_path: Path, caplog) -> None:
    told, failing = [], {"a"}

    def changed(name: str, status) -> None:
        if name in failing:
            raise ConnectionError("The mail server is down.")
        told.append((name, status.stage))

    with hosting(tmp_path, on_change=changed) as host:
        host.open("a")
        (host.open("b").office.folder / "record/seal.json").write_text("{")
        (host.votes["b"].office.folder / "record/checkpoint").write_text("")
        host.create("c").submit()
        host.at(START)
        assert "on_change failed for the vote a" in caplog.text
        assert "The mail server is down." in caplog.text
        assert "of the vote b failed" in caplog.text
        assert (
            host.browser("1").get("b/").status_code == host.browser("1").get("b/v1/voter").status_code == 503
        )
        assert told[-1] == ("c", "scheduled")
        failing.clear()
        host.at(OPENS)
        assert ("a", "voting") in told
        host.cast("1", "together", "a")


def test_trustees_are_invited_and_a_tie_is_left_to_the_host(host: Host) -> None:
    contest = Contest.of_lists("Council", {"Together": ["First"], "Renewal": ["Second"]}, seats=1)
    vote, trustees = host.create(draft=hosted_draft(contests=[contest])), host.trustees("agm")
    vote.submit()
    host.at(START)
    assert vote.status().meeting == "online"
    assert "trustee" in host.browser().get("agm/trustee", follow_redirects=True).text
    alice = host.browser(Authorization=f"Bearer {vote.issue_token('alice')}")
    assert alice.get("agm/trustee/v1/state").json()["stage"] == "key"
    with patch("evote.web.trustee_app.anyio.sleep", side_effect=AssertionError):  # this server has no threads
        assert alice.get(f"agm/trustee/v1/circle/{vote.status().attempt}/commit?wait=1").json() == []
    trustees.deal_on_laptop()
    trustees.run_until("tie", votes=("together", "renewal"))
    host.at(host.clock.now)
    assert host.reports == [("agm", "key"), ("agm", "tie")]


def test_deleted_vote_leaves_its_name_to_another_in_every_process(host: Host) -> None:
    host.open()
    with hosting(host.folder) as other:
        other.clock.now = OPENS
        other.cast("1", "together")
        away = patch(
            "evote.web.elections.deletion.drop_shared_stores", side_effect=CouldNotCheck("No database.")
        )
        with away, pytest.raises(CouldNotCheck):
            host.votes.delete("agm")
        host.votes.delete("agm")
        assert not list(host.folder.rglob("*.json"))
        assert (list(host.votes), other.browser("1").get("agm/").status_code) == ([], 404)
        host.open()
        other.cast("1", "renewal")


@pytest.mark.e2e
def test_real_vote_from_elsewhere_is_served_and_not_deleted(host: Host, monkeypatch) -> None:
    real_election(host.folder / "elections", KeyPolicy.server_held("The club"), monkeypatch).run_until(
        "voting"
    )
    host.at(OPENS)
    with pytest.raises(StateError, match="close_file") as refusal:
        host.votes.delete("election")
    assert refusal.value.check == "ARC-6"
    assert "Voting is open" in host.browser("1").get("election/").text


def test_page_logs_that_no_scheduler_runs(host: Host, caplog) -> None:
    host.open("unwatched")
    host.browser("1").get("unwatched/")
    assert not caplog.text
    host.clock.now = GRACE_ENDS + 120
    host.browser("1").get("unwatched/")
    assert "A step of the vote unwatched is due" in caplog.text


def test_idle_votes_are_not_read_again(host: Host) -> None:
    host.create().submit()
    for _ in range(4):
        host.at(START)
    with patch("evote.office.Exchange.status") as status:
        host.at(START + 60)
    assert not status.called


def test_run_starts_each_job_in_a_thread_of_its_own(host: Host) -> None:
    host.create().submit()
    started = {}

    def pause(_seconds: float) -> None:
        started.update(host.votes._votes.scheduler._threads)
        for thread in host.votes._votes.scheduler._threads.values():
            thread.join()
        if ("agm", "scheduled") in host.reports:
            raise KeyboardInterrupt

    with patch("evote.web.elections.host.time.sleep", pause), pytest.raises(KeyboardInterrupt):
        host.votes.run()
    assert {job for _, job in started} == set(host.votes._votes.scheduler.jobs) - {"deletion", "proofs"}
