# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-24: `evote host`, and the folders that are meant for it."""

# ruff: noqa: F811 - an imported fixture is named as an argument
from __future__ import annotations

import json
import secrets
from pathlib import Path
from unittest.mock import patch

import pytest

from evote import Contest, Office
from evote.errors import ParameterError, StateError, StorageError
from evote.keys.dealer import deal_keys
from evote.notices import notice
from evote.office.remote.snapshot import Snapshot
from evote.storage.election.hosting_note import read_hosting_note
from evote.web import Elections
from evote.web.elections.database import creation
from support.hosted_commands import SITE, URL, refused, site  # noqa: F401 - a fixture
from support.sql_boards import address_on

from .conftest import TRUSTEES, contents, run, succeed

HOSPITAL = Path(__file__).parents[2] / "examples" / "hospital"
pytestmark = pytest.mark.usefixtures("site")


def tokens(printed: str) -> dict[str, str]:
    return dict(line.split(f" {URL}/trustee/#") for line in printed.splitlines())


def set_up_hospital(folder: Path, *options: str) -> str:
    return succeed(
        *("setup", folder, "--no-ballot-audit", "--accept-small", *options),
        *("--roll", HOSPITAL / "personnel.csv", "--candidates", HOSPITAL / "candidats.csv"),
        *("--bureau", HOSPITAL / "bureau.csv"),
        *("--opens", "2047-06-08 09:00+02:00", "--closes", "2047-06-15 17:00+02:00"),
    )


# Hosting


def test_folder_with_tested_key_gets_a_board_and_links(at, site) -> None:
    result = run("host", at("ready"), URL)
    links = tokens(result.stdout)
    assert tuple(links) == TRUSTEES, result.output
    assert [site.vote.identify(token) for token in links.values()] == list(TRUSTEES)
    assert site.vote.status().stage == "seal"
    assert "id on the roll, such as ada, bea" in result.stderr


def test_roll_without_ids_is_refused_until_it_has_some(site, tmp_path) -> None:
    folder, roll = site.folder(), tmp_path / "members.csv"
    names = [f"{first} Roy" for first in ("Ann", "Ben", "Cat")]
    roll.write_text("\n".join(["name", *names]))
    succeed("roll", "import", folder, roll)
    assert "made up by evote" in refused("host", folder, URL)
    assert read_hosting_note(folder) is None
    roll.write_text("\n".join(["voter_id,name", *(f"m{n},{name}" for n, name in enumerate(names))]))
    succeed("roll", "import", folder, roll)
    assert tokens(succeed("host", folder, URL))


def test_second_run_replaces_the_vote_until_it_is_sealed(site) -> None:
    first = tokens(succeed("host", site.folder(), URL))
    result = run("host", site.path)
    assert "The links are new" in result.stderr
    assert not set(first.values()) & set(tokens(result.stdout).values())

    site.play()
    election = site.vote.election_id
    for options in ((), ("--again",)):
        again = run("host", site.path, URL, *options)
        assert (again.exit_code, again.stdout) == (0, "")
        assert "nothing was changed" in again.stderr
    assert site.vote.election_id == election
    assert site.vote.identify(tokens(result.stdout)["alice"]) == "alice"


def test_sealed_vote_takes_the_folders_changes_with_a_reason(site, tmp_path) -> None:
    links = tokens(succeed("host", folder := site.folder(), URL))
    site.play()
    election, roll = site.vote.election_id, tmp_path / "members.csv"
    assert "its seal stays" in run("host", folder, "--reason", "Nothing.").stderr
    lines = [f"{voter.id},{voter.name}" for voter in Office(folder).voters()]
    roll.write_text("\n".join(["voter_id,name", *lines, "late,Eva Late"]))
    succeed("roll", "import", folder, roll)

    changed = run("host", folder, "--reason", "A doctor was forgotten.")
    assert (changed.exit_code, changed.stdout) == (0, ""), changed.output
    assert site.vote.identify(links["alice"]) == "alice"
    site.play()
    assert site.vote.election_id != election
    assert site.vote.state_of("late") == "not-open"


def test_folder_with_another_key_is_refused_while_a_further_seal_waits(site, monkeypatch) -> None:
    succeed("host", folder := site.folder(), URL)
    site.play()
    site.vote.change(draft=site.vote.draft.replace(title="Another"), reason="A typo.")
    monkeypatch.setattr(Snapshot, "dealt_keys", deal_keys(Office(folder).draft).record)
    monkeypatch.setattr(Snapshot, "is_drilled", True)
    assert "another key" in run("host", folder, "--reason", "A doctor was forgotten.").stderr


def test_change_tells_of_the_folder_and_not_of_a_copy_without_its_key(at, monkeypatch) -> None:
    succeed("host", folder := at("ready"), URL)
    monkeypatch.setattr("evote.web.elections.database.creation.is_sealed", lambda _rows: True)

    def report(snapshot: Snapshot, _findings: object) -> None:
        notice("The key is {state}.", state="dealt" if snapshot.dealt_keys else "missing")

    for module in ("evote.office.remote.submission", "evote.web.elections.database.hosting"):
        monkeypatch.setattr(f"{module}.report_findings", report)
    told = run("host", folder, "--reason", "Nothing.").stderr
    assert ("dealt" in told, "missing" in told) == (True, False)


def test_check_list_and_setup_describe_the_one_database(tmp_path) -> None:
    set_up_hospital(tmp_path / "e", "--test")
    limit = "A statutory election may need more"
    assert limit in " ".join(run("setup", tmp_path / "e", "--host", URL).output.split())
    found = {str(item.name): item for item in Office(tmp_path / "e").check_list()}
    assert "two databases" not in " ".join(str(item.found) for item in found.values())
    assert "digest" in str(found["Software"].found)  # which the seal of a statutory election names
    assert limit in str(found["Register and box"].doubts[0])


def test_link_is_replaced_by_url_or_folder(at, site) -> None:
    succeed("host", folder := at("ready"), URL)
    for place in ((URL,), (folder,), (folder, URL + "/")):
        ((trustee, token),) = tokens(succeed("host", *place, "--link", "roux")).items()
        assert site.vote.identify(token) == trustee == "roux"
    assert "No trustee is called 'ru'" in refused("host", URL, "--link", "ru")
    assert "folder first" in refused("host", URL)


def test_lost_vote_needs_again_and_its_key_gets_no_other_name(at, site) -> None:
    succeed("host", folder := at("ready"), URL)
    assert "--again" in refused("host", folder, f"{SITE}/other")
    assert "[RMT-22]" in refused("host", folder, f"{SITE}/other", "--again")
    assert read_hosting_note(folder).url == URL
    site.votes.delete("agm")
    assert "[BBD-24]" in refused("host", folder)
    assert "ballots that were cast before are lost" in run("host", folder, "--again").stderr
    assert list(site.votes) == ["agm"]


def test_name_of_another_folders_vote_is_refused(at, site) -> None:
    succeed("host", site.folder(), URL)
    folder = at("ready")
    assert "already a vote called agm" in refused("host", folder, URL)
    succeed("seal", folder)


def test_run_that_died_after_its_commit_is_repeated(at, site) -> None:
    def commit_and_fail(*arguments, commit=creation.commit_vote) -> None:
        commit(*arguments)
        raise StorageError("Lost.")

    with patch.object(creation, "commit_vote", commit_and_fail):
        refused("host", folder := at("ready"), URL)
    assert "[BBD-24]" in refused("seal", folder)
    assert "[BBD-24]" in refused("setup", folder, "--no-host")
    assert tuple(tokens(succeed("host", folder))) == TRUSTEES


@pytest.mark.parametrize(
    ("stage", "said"), [("undrilled", "evote ceremony"), ("sealed", "sealed in its folder")]
)
def test_unfit_folder_is_refused_before_anything_is_stored(at, site, stage: str, said: str) -> None:
    before = contents(folder := at(stage))
    assert said in refused("host", folder, URL)
    assert contents(folder) == before
    assert not site.file.exists()


def test_real_vote_on_sqlite_needs_no_backups(site) -> None:
    Office(site.folder()).revise(site.real_draft())
    assert f"evote host {site.path} {URL} --no-backups" in refused("host", site.path, URL)
    assert not site.file.exists()
    assert len(tokens(succeed("host", site.path, URL, "--no-backups"))) == 3
    succeed("host", site.path)  # it need not be said again, for instance to add a voter


def test_real_vote_over_plain_http_is_refused_except_on_localhost(site) -> None:
    Office(site.folder()).revise(site.real_draft())
    before = contents(site.path)
    assert "[REF-8]" in refused("host", site.path, "http://club.example.org/votes/agm", "--no-backups")
    assert "address of the vote" in refused("host", site.path, "HTTP://club.example.org/votes/agm")
    assert contents(site.path) == before
    assert not site.file.exists()
    assert succeed("host", site.path, "http://127.0.0.1:8000/votes/agm", "--no-backups").count("#") == 3


def test_key_that_opens_no_other_vote_is_remarked_on(at, site, monkeypatch) -> None:
    assert "opens no other" not in run("host", site.folder(), f"{SITE}/first").stderr
    monkeypatch.setenv("EVOTE_KEY", secrets.token_hex(32))
    assert "opens no other" in run("host", at("ready"), URL).stderr


def test_another_key_replaces_no_vote_unasked(at, site, monkeypatch) -> None:
    succeed("host", folder := at("ready"), URL)
    monkeypatch.setenv("EVOTE_KEY", secrets.token_hex(32))
    assert "nothing was replaced" in refused("host", folder, URL)
    assert "was replaced" in run("host", folder, URL, "--again").stderr


@pytest.mark.e2e
def test_vote_is_hosted_and_replaced_in_postgresql(at, postgres, monkeypatch) -> None:
    monkeypatch.setenv("EVOTE_DATABASE", address := address_on(postgres, "postgresql"))
    succeed("host", folder := at("ready"), URL)
    assert "The links are new" in run("host", folder).stderr
    assert "The seal awaits signatures" in succeed("status", URL)
    monkeypatch.setenv("EVOTE_DATABASE", f"{address}_other".replace("@", "hunter2@"))
    said = refused("status", URL)
    assert "Could not be checked" in said
    assert "hunter2" not in said


def test_missing_extra_is_named(at) -> None:
    with patch("evote.cli.hosted.site.find_spec", return_value=None):
        assert "evote[web]" in refused("host", at("ready"), URL)


# The folder


def test_hosted_folder_is_never_sealed(at, monkeypatch) -> None:
    succeed("host", folder := at("ready"), URL)
    with pytest.raises(StateError) as caught:
        Office(folder).seal()
    assert caught.value.check == "BBD-24"
    assert "only for a vote in a folder" in refused("open", folder)
    assert "The seal awaits signatures" in succeed("status", folder)
    monkeypatch.delenv("EVOTE_DATABASE")
    assert f"is hosted at {URL}" in succeed("status", folder)
    assert json.loads(succeed("status", folder, "--json")) == {"url": URL}


def test_folder_meant_for_hosting_advises_it_until_that_is_taken_back(at) -> None:
    succeed("setup", folder := at("ready"), "--host", URL, "--accept-small")
    assert json.loads(succeed("status", folder, "--json"))["next"] == f"evote host {folder}"
    assert f"evote host {folder}" in refused("seal", folder)
    succeed("setup", folder, "--no-host")
    assert Office(folder).agenda().step == "seal"
    assert "evote host" not in succeed("status", folder)


def test_guided_ceremony_ends_by_hosting(at, site, terminal) -> None:
    succeed("setup", folder := at("ready"), "--host", URL, "--accept-small")
    person = terminal(folder.parent, "ceremony", folder.name, environment=site.environment)
    person.answer("Does the committee agree to seal this? (yes/no)", "yes")
    person.answer("Host the election now? (yes/no)", "yes")
    person.see("Follow the vote with")
    assert site.vote.status().stage == "seal"
    assert not (folder / "record" / "seal.json").exists()


# The hospital's election


def test_hospital_is_hosted_from_its_files(site, tmp_path) -> None:
    set_up_hospital(tmp_path / "e", "--test", "--host", URL)
    assert len(tokens(succeed("host", tmp_path / "e"))) == 6
    assert site.vote.status().meeting == "online"


@pytest.mark.parametrize("in_database", [True, False])
def test_create_takes_the_draft_of_setup_with_its_attachments(site, tmp_path, in_database: bool) -> None:
    set_up_hospital(tmp_path / "e", "--test")
    office = Office(tmp_path / "e")
    assert office.draft.attachments
    votes = site.votes if in_database else Elections(tmp_path / "votes", url=SITE, sign_in="/")
    voters = [
        {"voter_id": one.id, "name": one.name, "contests": ";".join(
            f"{slot.contest}:{slot.section}" for slot in one.slots)}
        for one in office.voters()
    ]  # fmt: skip
    with pytest.raises(ParameterError, match="attachments") as caught:
        votes.create("agm", office.draft, voters=voters)
    assert caught.value.argument == "attachments"
    assert votes.create("agm", office.draft, voters=voters, attachments=office.attachments()).status().frozen


def test_undrawn_lists_are_named_with_the_command_that_records_their_lots(site) -> None:
    contest = Contest.of_lists("Council", {"Together": ["First"], "Renewal": ["Third"]}, seats=1)
    Office(site.folder()).revise(site.real_draft().replace(contests=[contest]))
    assert f"evote draw by-hand {site.path} --contest council --order " in refused("host", site.path, URL)
