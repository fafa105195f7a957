# SPDX-License-Identifier: GPL-3.0-or-later
"""The embedding guide by its own code, on an address: the hospital's election in Django, and the club's vote in Flask.

`test_club_in_a_folder.py` runs what needs a folder.
"""

from __future__ import annotations

import json
import os
import re
import secrets
import shlex
import shutil
import subprocess
import sys
import time
from collections.abc import Iterator
from datetime import datetime, timedelta
from importlib.util import find_spec
from pathlib import Path
from types import ModuleType, SimpleNamespace
from unittest.mock import patch

import flask
import pytest
import time_machine
from click.testing import CliRunner, Result
from django.contrib import auth
from django.test import Client, override_settings

from evote import Choice, Office, PublicElection, Slot, StateError, Trustee, encrypt_ballot
from evote.cli import main
from evote.storage.files import write_durably
from evote.testing import Sandbox
from evote.testing.simulated_trustees import _CODE, SimulatedTrustees
from evote.web import Elections
from support.club_example import CLUB
from support.django_in_process import configured, site_environment
from support.guide_blocks import DOCS, block, blocks
from support.hosted import OPENS
from support.known_primes import known_primes
from support.node import ROOT, node
from support.sql_boards import address_on
from support.waiting import wait_until

GUIDE = DOCS / "embed.md"
URL = "http://localhost:8000/votes"
CREATE = block(GUIDE, "draft = real_draft(")
TRUSTEES = re.search(r"policy=KeyPolicy.of\(.*\)", CREATE)[0]
SERVER_HELD = re.search(r"write `(policy=.*?)`", GUIDE.read_text())[1]


def start_process(monkeypatch: pytest.MonkeyPatch, key: str) -> ModuleType:
    """Import the guide's `voting.py` anew."""
    monkeypatch.setenv("EVOTE_KEY", key)
    monkeypatch.setitem(sys.modules, "voting", voting := ModuleType("voting"))
    exec(block(GUIDE, "votes: Elections"), vars(voting))
    return voting


@pytest.fixture
def voting(tmp_path, monkeypatch) -> ModuleType:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("EVOTE_DATABASE", f"sqlite:///{tmp_path}/votes.db")
    monkeypatch.setenv("VOTES_URL", URL)
    return start_process(monkeypatch, secrets.token_hex(32))


def command(words: str) -> str:
    """Return the guide's one command that has these words."""
    lines = "".join(blocks(GUIDE, "console")).replace("\\\n", "").splitlines()
    (found,) = [line for line in lines if words in line]
    return found.replace("$VOTES_URL", URL)


def evote(line: str) -> Result:
    result = CliRunner().invoke(main, ["--lang", "en", *shlex.split(line)[1:]], catch_exceptions=False)
    assert result.exit_code == 0, result.output
    return result


def cast(client, name: str, election_id: str, contest: str, choice: Choice) -> None:
    """Vote as a page does, through Flask's or Django's test client."""
    api, as_json = f"/votes/{name}/v1", {"content_type": "application/json"}
    files = (client.get(f"{api}/{one}.json").text.encode() for one in ("seal", "manifest", "keys"))
    election = PublicElection.from_bytes(*files, election=election_id)
    slot = client.post(f"{api}/slot", data=json.dumps({"contest": contest}), **as_json).text
    ballot = encrypt_ballot(election, Slot(**json.loads(slot)), choice)
    assert ballot.code in client.post(f"{api}/ballot", data=ballot.to_bytes(), **as_json).text


def test_guide_quotes_the_examples_mounts() -> None:
    for name in ("flask", "fastapi"):
        assert (CLUB / f"{name}_site.py").read_text().partition("# The votes\n")[2] in blocks(GUIDE)
    assert (CLUB / "club_votes/models.py").read_text().endswith(block(GUIDE, "models.Model"))
    assert len(blocks(GUIDE)) == 15  # a new block needs a test


def test_guide_and_example_need_nothing_below_a_vote() -> None:
    for file in (GUIDE, *CLUB.glob("*.py")):
        assert not re.findall(r"\.office\b|(?<!`evote)\.box\b|evote\.frontend|\.touch\(", file.read_text())


# The hospital's election


@pytest.fixture
def django_site(voting, tmp_path) -> Iterator[None]:
    urls = ModuleType("urls")
    urls.urlpatterns = []
    middleware = ["sessions.middleware.SessionMiddleware", "auth.middleware.AuthenticationMiddleware"]
    with (
        configured(site_environment(tmp_path)),
        override_settings(
            ROOT_URLCONF=urls,
            MIDDLEWARE=[f"django.contrib.{one}" for one in middleware],
            ALLOWED_HOSTS=["*"],
        ),
    ):
        exec(block(GUIDE, "votes.django("), vars(urls))
        # The guide's user model has a field for the doctor's number. Django's own lends it one.
        with patch.object(auth.get_user_model(), "rpps", property(lambda user: user.first_name), create=True):
            yield


def signed_in(rpps: str) -> Client:
    (client := Client()).force_login(auth.get_user_model().objects.create(username="ann", first_name=rpps))
    return client


def hold_ceremony(trustees: SimulatedTrustees) -> Office:
    """Stand in for the guided session, with a toy key."""
    draft = Office.open("election").draft.replace(parameters="toy-512")
    Path("election/manifest.json").write_bytes(draft.to_bytes())
    office = Office.open("election")
    codes = {trustee.id: _CODE for group in draft.policy.groups for trustee in group.members}
    with patch(
        "evote.office.ceremony.dealer_key_generation.verify_trustee_code"
    ):  # the played trustees have one code
        shares = office.deal_keys(codes, "shares")
    office.drill([Trustee.open("election", file, _CODE) for file in shares.values()])
    keys = office.propose_secret().election.keys
    for name, file in shares.items():
        write_durably(trustees._share_file(keys, name), Path(file).read_bytes())
    return office


def play(trustees: SimulatedTrustees, votes: Elections) -> None:
    """Have the trustees give every answer that is due."""
    votes.tick()
    while trustees.act_on_board(votes._votes.stage("doctors").board, votes["doctors"].status(), time.time()):
        votes.tick()


@pytest.mark.e2e
@pytest.mark.usefixtures("django_site", "state_home")
def test_hospitals_election_is_hosted_and_verified(voting, tmp_path, capsys) -> None:
    shutil.copytree(CLUB.parent / "hospital", tmp_path, dirs_exist_ok=True)
    votes, trustees = voting.votes, SimulatedTrustees(tmp_path / "trustees")
    evote(command("evote setup") + " --test --no-ballot-audit --accept-small")
    office = hold_ceremony(trustees)
    hosted = evote(command("evote host"))
    vote, doctor = votes["doctors"], office.voters()[0]
    assert doctor.id in hosted.stderr

    with time_machine.travel(vote.opens, tick=False) as clock:
        votes.tick()
        assert "trustee/#" not in capsys.readouterr().out  # which would void the printed links
        for line in hosted.stdout.splitlines():
            trustee, link = line.split()
            assert vote.identify(link.partition("#")[2]) == trustee
        play(trustees, votes)
        assert Client().get("/votes/doctors/")["Location"] == "/accounts/login/?next=/votes/doctors/"
        cast(signed_in(doctor.id), "doctors", vote.election_id, doctor.slots[0].contest, Choice.blank())
        assert vote.state_of(doctor.id) == "can-vote"
        clock.move_to(vote.closes + timedelta(hours=1))
        play(trustees, votes)

    assert "To organiser: " in capsys.readouterr().out
    download = command("curl").split()[-1]
    Path("record.tar").write_bytes(Client().get(download).getvalue())
    verdict = evote(command("evote verify")).output
    assert (verdict.endswith("VERIFIED\n"), vote.election_id in verdict) == (True, True)


@pytest.mark.e2e
@pytest.mark.usefixtures("state_home")
def test_hospitals_election_is_hosted_without_a_key(voting, tmp_path, capsys) -> None:
    shutil.copytree(CLUB.parent / "hospital", tmp_path, dirs_exist_ok=True)
    evote(command("evote setup") + " --no-ballot-audit --no-accept-small")
    evote(command("evote draw"))
    links = evote(command("evote host")).stdout.splitlines()
    voting.votes.tick()
    assert "To maud-kessler: " in (mail := capsys.readouterr().out)
    assert "trustee/#" not in mail  # which would void the printed links
    assert (len(links), voting.votes["doctors"].status().stage) == (6, "key")


@pytest.mark.usefixtures("django_site")
def test_readmes_program_mounts_the_votes() -> None:
    names = {"os": os, "path": lambda route, view: route, "urlpatterns": []}
    exec(block(ROOT / "README.md", "Elections("), names)
    assert (names["urlpatterns"], list(names["votes"])) == (["votes/"], [])


@pytest.mark.usefixtures("django_site")
@pytest.mark.parametrize("page", [ROOT / "README.md", GUIDE], ids=["README", "guide"])
def test_documented_voter_id_does_not_follow_the_username(page: Path) -> None:
    """Or a member who takes a freed name votes twice."""
    with patch.object(Elections, "django") as mount, patch("django.urls.path"):
        exec(block(page, "votes.django("), {"os": os, "path": lambda *_: None, "urlpatterns": []})
    authenticate = mount.call_args.kwargs["authenticate"]
    member = auth.get_user_model()(pk=7, username="ann", first_name="10001234567")
    before = authenticate(SimpleNamespace(user=member))
    member.username = "bob"
    assert authenticate(SimpleNamespace(user=member)) == before != ""
    assert not authenticate(SimpleNamespace(user=auth.models.AnonymousUser()))


# The club's vote


def flask_member(voting: ModuleType, member: str):
    app = flask.Flask("club")
    app.secret_key = "of a test"
    names = {"app": app, "votes": voting.votes, "session": flask.session, "WSGIEnvironment": dict}
    exec(block(GUIDE, "votes.wsgi("), names)
    client = app.test_client()
    with client.session_transaction() as session:
        session["member"] = member
    return client


@pytest.mark.e2e
def test_trustees_get_links_and_a_tie_is_settled(voting, capsys) -> None:
    names: dict = {}
    with Sandbox(voting.votes) as sandbox:
        exec(CREATE, names)
        sandbox.open("agm")
        links = re.findall(rf"To (\d): .*\n\n.*\n{URL}/agm/trustee/#(.*)", capsys.readouterr().out)
        assert [names["vote"].identify(token) for _, token in links] == ["1", "2", "3"]
        for member, name in zip("123456", ["ann", "ben"] * 3, strict=True):
            choice = Choice.answers({"board": [name]})
            cast(flask_member(voting, member), "agm", names["vote"].election_id, "general-meeting", choice)
        sandbox.count("agm")
        exec(block(GUIDE, "open_ties"), names)
        sandbox.count("agm")
        exec(block(GUIDE, 'meeting["withheld"]'), names)
        printed = capsys.readouterr().out
        assert "{'ann': 'Ann', 'ben': 'Ben'}\n" in printed
        assert printed.endswith("Ann 3 False\nBen 3 True\nCat 0 False\n")


def test_real_vote_between_lists_has_their_drawn_order(voting) -> None:
    program = re.sub(r"QuestionContest.of_questions\(.*\)", "council", CREATE)
    exec(block(GUIDE, "def prepare") + program.replace("=members", "=members, prepare=prepare"), {})
    assert voting.votes["agm"].lists_to_draw() == ()


@pytest.mark.e2e
def test_real_vote_outlasts_a_gap_and_a_new_key_and_is_erased(voting, monkeypatch, capsys, caplog) -> None:
    names: dict = {}
    old, new = os.environ["EVOTE_KEY"], secrets.token_hex(32)

    def run(words: str) -> str:
        capsys.readouterr()
        exec(block(GUIDE, words), names | {"vote": sys.modules["voting"].votes["agm"]})
        return capsys.readouterr().out

    with time_machine.travel(OPENS, tick=False) as clock, known_primes("evote-3072"):
        exec(CREATE.replace(TRUSTEES, SERVER_HELD), names)
        voting.votes.tick()
        clock.move_to(names["vote"].opens)
        voting.votes.tick()
        for member, key in zip("12345", (old, f"{old},{new}", f"{new},{old}", new, new), strict=True):
            voting = start_process(monkeypatch, key)
            voting.votes.tick()
            choice = Choice.answers({"board": ["ben"]})
            cast(flask_member(voting, member), "agm", names["vote"].election_id, "general-meeting", choice)
        assert re.search(r'logs "(.*?)"', GUIDE.read_text())[1] in caplog.text
        assert run("votes.check()") == ""

        vote = voting.votes["agm"]
        clock.move_to(vote.closes + timedelta(hours=1))
        voting.votes.tick()
        assert [alert.kind for alert in vote.status().alerts] == ["gap"]
        run("A power cut")
        voting.votes.tick()
        assert "Ben 5 True" in run('meeting["withheld"]')

        with pytest.raises(StateError):
            run("close_file")
        clock.shift(timedelta(days=16))
        assert "note_backups_erased" in run("close_file")
        clock.shift(timedelta(days=91))
        voting.votes.tick()
        assert "note_backups_erased" in run("votes.check()")
        voting.votes.note_backups_erased(before=datetime.now(vote.opens.tzinfo).date())
        assert run("votes.check()") == ""
        voting.votes.delete("agm")


@pytest.mark.e2e
def test_scheduler_opens_a_trial_on_postgresql(voting, postgres, monkeypatch) -> None:
    monkeypatch.setenv("EVOTE_DATABASE", address_on(postgres, "postgresql"))
    Path("voting.py").write_text(block(GUIDE, "votes: Elections"))
    voting, names = start_process(monkeypatch, os.environ["EVOTE_KEY"]), {}
    trial = re.search(r"For a trial\*\*, add `(.*?)`", GUIDE.read_text())[1]
    program = CREATE.replace(TRUSTEES, SERVER_HELD).replace(").replace(", f").replace({trial}, ")
    exec(program.replace("days=3", "days=0"), names)
    with subprocess.Popen([sys.executable, *command("python voting.py").split()[1:]]) as scheduler:
        try:
            wait_until(lambda: names["vote"].state_of(1) == "can-vote", "the opening")
        finally:
            scheduler.kill()
    assert "Ada Roy" in flask_member(voting, "1").get("/votes/agm/").text


@pytest.mark.e2e
@pytest.mark.parametrize("policy", [TRUSTEES, SERVER_HELD], ids=["trustees", "server"])
def test_guides_own_test_passes_without_a_database(policy: str, voting) -> None:
    names: dict = {}
    exec(CREATE.replace(TRUSTEES, policy).partition("vote = votes.create")[0], names)
    exec(block(GUIDE, "Sandbox(votes)"), names)
    names["test_most_votes_win"]()
    assert not Path("votes.db").exists()


@pytest.mark.e2e
@pytest.mark.parametrize("checker", ["mypy", pytest.param("pyright", marks=pytest.mark.exhaustive)])
def test_guide_and_example_have_no_type_error(checker: str, tmp_path: Path) -> None:
    site = shutil.copytree(CLUB, tmp_path / "club")
    program, *others = blocks(GUIDE)
    (site / "guides_voting.py").write_text(program)
    others = [
        one for one in others if "VoteAdmin" not in one and "models.Model" not in one
    ]  # of an application
    session = [one for one in others if "authenticate=" not in one or "django" in one]
    (site / "guide.py").write_text("\n".join(["from django_site import urlpatterns", *session]))
    if checker == "mypy":
        words, folder = [sys.executable, "-m", "mypy", "--strict"], ROOT
    else:  # its Python wrapper would download Node
        script = Path(find_spec("pyright").origin).parent / "dist" / "index.js"
        words, folder = [node(), script, "--pythonpath", sys.executable], site
    done = subprocess.run([*words, site], cwd=folder, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
