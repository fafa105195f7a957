# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands and files on the operator's path run as printed, except those that need root, Docker or a public host."""

from __future__ import annotations

import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import textwrap
import tomllib
from collections.abc import Iterator
from contextlib import closing, contextmanager
from operator import call
from pathlib import Path
from unittest.mock import patch

import httpx
import pytest
import time_machine

from cli.conftest import run, succeed
from cli.test_ceremony_wizard import come, deal, names, sign
from evote._core.record.log_entry import LogPhase as Phase
from evote.office.box.election_phase import log_phase
from evote.software import software
from support.message_providers import providers
from support.ports import reserved_port
from support.scripted_mail import scripted_smtp
from support.scripted_terminal import ScriptedTerminal
from support.site_commands import environment, evote_site, requests_answered_by
from support.site_stages import NOW, stage
from support.waiting import DEADLINE
from voting_site.configuration import NAMES
from voting_site.providers.settings import SITE_BACKEND

ROOT = Path(__file__).parents[2]
AFTER_SETUP = """4 accounts.
The site is set up in site. Start it with: evote-site serve site
Before a real election:
- Replace the text in square brackets in legal-notice.en.md and legal-notice.fr.md, in the folder pages.
"""
VOTERS = """voter_id,name,contests,email,phone
1001,Ada Martin,comite,ada@example.org,+33600000001
1002,Bo Durand,comite,bo@example.org,+33600000002
1003,Cy Leroy,comite,cy@example.org,+33600000003
1004,Di Morel,comite,di@example.org,+33600000004
"""


def blocks(page: str, language: str) -> list[str]:
    text = (ROOT / "docs" / f"{page}.md").read_text(encoding="utf-8")
    return [textwrap.dedent(one) for one in re.findall(rf"(?s)```{language}\n(.+?) *```", text)]


def commands(page: str, *programs: str) -> list[list[str]]:
    """Return the words of each command of a page that starts one of these programs."""
    lines = "".join(blocks(page, "console")).replace("\\\n", "").splitlines()
    return [words for line in lines if (words := shlex.split(line, comments=True))[0] in programs]


def assert_shown(block: str, said: str) -> None:
    """Assert that each line of an abridged output was printed."""
    for line in block.splitlines():
        assert re.search(".*".join(map(re.escape, line.split("…"))), said), f"{line}\n{said}"


def site_command(words: list[str], **settings: str) -> str:
    """Run `evote-site` up to where it would listen. A test site always lacks something, so `check` exits with 1."""
    with patch("voting_site.serve.main", side_effect=call):
        return evote_site(*words[1:], status=int(words[1] == "check"), **settings)


@contextmanager
def trial(command: list[object], **settings: str) -> Iterator[str]:
    """Start a new site, yield its set-up address as soon as it is printed, and stop it as Ctrl-C does."""
    settings["PORT"] = str(reserved_port())
    with subprocess.Popen(command, env=environment(**settings), stdout=subprocess.PIPE, text=True) as server:
        try:
            yield next(line.strip() for line in server.stdout if "/set-up/" in line)
        finally:
            server.send_signal(signal.SIGINT)
    assert server.returncode == 0


@pytest.fixture(autouse=True)
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.chdir(tmp_path)
    return tmp_path


@pytest.fixture
def site_with_open_vote(home: Path, tmp_path_factory: pytest.TempPathFactory) -> Iterator[None]:
    shutil.copytree(stage(tmp_path_factory, "voted") / "election", home / "election")
    with time_machine.travel(NOW):
        evote_site(
            "setup", "site", "--election", "election", "--host", "vote.example.org", "--organiser", "X"
        )
        yield


def test_settings_file_of_a_new_site_lists_every_setting_once(home: Path) -> None:
    """The manual has no list of its own."""
    evote_site("setup", "site", "--desk", "--host", "vote.example.org", "--organiser", "X")
    text = (home / "site" / "settings.toml").read_text(encoding="utf-8")
    uncommented = re.sub(r"(?m)^# (?=[A-Z_]+ = )", "", text)
    assert sorted(tomllib.loads(uncommented)) == sorted(NAMES)
    (home / "site" / "settings.toml").write_text(uncommented, encoding="utf-8")
    assert "Set BACKUP_TO" in evote_site("check", "site", status=1)


def test_server_guide_trial_prints_set_up_address() -> None:
    ((_, *arguments),) = commands("server", "./scripts/server.sh")
    assert arguments != ["site"]  # which in a clone holds the sources
    assert 'evote-site" serve "$@"' in (ROOT / "scripts" / "server.sh").read_text()
    assert_shown(blocks("server", "text")[0], site_command(["evote-site", "serve", *arguments]))


@pytest.mark.e2e
def test_server_guide_creates_site_its_officers_and_the_files_to_install(home: Path) -> None:
    served, organiser, checked = map(site_command, commands("server", "evote-site"))
    assert "https://vote.example.org/office/set-up/" in served
    assert "otpauth://" in organiser
    assert "The committee has no account" not in checked
    assert "a lost voter ID" in checked
    copied = [Path(words[1]).relative_to("/srv/evote") for words in commands("server", "cp")]
    assert [(home / path).is_file() for path in copied] == [True] * 3


@pytest.mark.exhaustive
@pytest.mark.parametrize("workers", ["1", "2"])
def test_set_up_address_answers_once_printed_and_survives_a_second_start(workers: str) -> None:
    command = [sys.executable, "-m", "voting_site", "serve", "vote"]
    with trial(command, WORKERS=workers) as address:
        assert httpx.get(address, timeout=DEADLINE).status_code == 200
        second = subprocess.run(
            command, env=environment(WORKERS=workers), capture_output=True, text=True, check=False, timeout=DEADLINE
        )  # fmt: skip
        assert second.returncode
        assert "already in use" in second.stderr
        assert httpx.get(address, timeout=DEADLINE).status_code == 200


def test_server_guide_upgrade_guide_and_container_install_with_one_command() -> None:
    (install,) = commands("server", "./scripts/install.sh")
    upgrades = {tuple(words) for words in commands("upgrade", "./scripts/install.sh") if words[1] == "site"}
    assert upgrades == {tuple(install)}
    container = (ROOT / "site" / "Containerfile").read_text(encoding="utf-8")
    assert f"RUN /source/{' '.join(install).removeprefix('./')}\n" in container
    assert "pip install" not in container


@pytest.mark.exhaustive
def test_install_command_of_server_guide_installs_both_programs(home: Path) -> None:
    """From no more files than the container's build gets, which runs the same command."""
    ((script, part, _),) = commands("server", "./scripts/install.sh")
    for name in re.findall(r"(?m)^!(.+)", (ROOT / ".dockerignore").read_text(encoding="utf-8")):
        (copy := home / "clone" / name).parent.mkdir(parents=True, exist_ok=True)
        if (ROOT / name).is_dir():
            shutil.copytree(ROOT / name, copy)
        else:
            shutil.copy(ROOT / name, copy)
    subprocess.run([home / "clone" / script, part, "opt"], env=environment(PYTHON=sys.executable), check=True)
    shutil.rmtree(home / "clone")
    for program in ("evote", "evote-site"):
        said = subprocess.check_output([f"opt/bin/{program}", "--version"], env=environment(), text=True)
        assert software().digest.hex() in said.replace(" ", "")


@pytest.mark.exhaustive
def test_server_guide_trial_installs_and_serves_set_up_page(home: Path) -> None:
    ((script, *arguments),) = commands("server", "./scripts/server.sh")
    with trial([ROOT / script, *arguments], VENV=str(home / "venv")) as address:
        assert httpx.get(address, timeout=DEADLINE).status_code == 200


@pytest.mark.e2e
def test_providers_guide_settings_send_both_test_messages(home: Path) -> None:
    evote_site("setup", "site", "--desk", "--host", "vote.example.org", "--organiser", "X")
    file, settings = home / "site" / "settings.toml", blocks("providers", "toml")[0]
    replaced = "|".join(tomllib.loads(settings))
    file.write_text(re.sub(rf"(?m)^({replaced}) = .*", "", file.read_text()) + settings)
    hosts = []

    def brevo(request: httpx.Request) -> httpx.Response:
        hosts.append(request.url.host)
        return httpx.Response(201, json={"messageId": 1})

    with scripted_smtp() as smtp, requests_answered_by(brevo):
        said = site_command(*commands("providers", "evote-site"), EMAIL_BACKEND=SITE_BACKEND)
    assert_shown(*blocks("providers", "text"), said)
    assert smtp.connect.call_args.args[0] == ("smtp.example.org", 587)
    assert hosts == ["api.brevo.com"]


def hold_ceremony(home: Path, words: list[str]) -> None:
    """Answer the guided session up to the seal, and decline to open the vote."""
    manifest = home / "election" / "manifest.json"
    manifest.write_bytes(manifest.read_bytes().replace(b"evote-3072", b"toy-512"))
    called = names(home)
    holders = [one for one in called if one != "noel"]  # a substitute
    with closing(ScriptedTerminal(home, *words)) as person:
        person.answer("Is all of this correct? (yes/no)", "yes")
        person.answer("Electoral roll file", "voters.csv")
        deal(person, holders=tuple(called))
        for trustee in (*holders, *holders[:-1]):
            come(person, trustee, called[trustee])
        person.answer("Does the committee agree to seal this? (yes/no)", "yes")
        for trustee in holders[1:]:
            sign(person, trustee, called[trustee])
        person.answer("Open the vote now? (yes/no)", "no")
        person.choose("Later")
        person.end()


@pytest.mark.exhaustive
def test_guides_serve_an_election_in_postgresql(home: Path, servers, monkeypatch) -> None:
    server = servers.new("bare", bare=True)
    server.psql("".join(blocks("standby", "sql")[:3]), "PASSWORD\n" * 6)
    passwords = blocks("standby", "text")[0]
    setup, make_officer, *_ = commands("terminal", "evote-site")
    mail_merge = ["evote-site", "mail-merge", "site", "letters.csv"]
    steps = [
        *commands("standby", "evote"),
        [*setup, "--postgresql", "accounts"],
        make_officer,
        mail_merge,
        *commands("providers", "evote-site"),
        ["evote", "open", "election"],
    ]
    files = {
        ".pgpass": passwords,
        ".pg_service.conf": blocks("standby", "ini")[0],
        "voters.csv": VOTERS,
        "personnel.csv": VOTERS,
    }
    for name, text in files.items():
        (home / name).write_text(text)
        (home / name).chmod(0o600)
    monkeypatch.setenv("PGPORT", str(server.port))
    monkeypatch.setenv("PGPASSFILE", str(home / ".pgpass"))
    monkeypatch.setenv("PGSERVICEFILE", str(home / ".pg_service.conf"))

    said = {}
    with providers() as (_, mails, settings):
        file = home / "site" / "settings.toml"
        for program, *words in steps:
            if words[0] == "ceremony":
                hold_ceremony(home, words)
            elif program == "evote":
                succeed(*words)
            else:
                done = subprocess.run(
                    [sys.executable, "-m", "voting_site", *words],
                    env=environment(), capture_output=True, text=True, check=False, timeout=DEADLINE,
                )  # fmt: skip
                assert done.returncode == (words[0] == "check"), done.stderr
                said[words[0]] = done.stdout
                port = f"EMAIL_PORT = {settings['EMAIL_PORT']}\n"
                file.write_text(file.read_text().replace("EMAIL_PORT = 25\n", port))

    assert_shown(AFTER_SETUP, said["setup"])
    assert "is a test election" in said["check"]
    assert "without an account" not in said["check"]
    assert "PostgreSQL (" not in said["check"]
    server.sql("ALTER ROLE ALL SET log_statement = 'all'")
    command = [sys.executable, "-m", "voting_site", "check", "site"]
    checked = subprocess.run(command, env=environment(), capture_output=True, text=True, check=False)
    assert (
        "- PostgreSQL (site, register of election, box of election): log_statement is all" in checked.stdout
    )
    assert [to for to, _ in mails.delivered] == ["you@example.org"]
    assert "Ada Martin" in (home / "letters.csv").read_text(encoding="utf-8")
    assert all((home / os.path.relpath(one[1], "/srv/evote")).is_file() for one in commands("server", "cp"))
    assert log_phase(home / "election" / "private") == Phase.VOTING
    assert not list(home.rglob("*.db"))


@pytest.mark.e2e
@pytest.mark.usefixtures("site_with_open_vote")
def test_upgrade_guide_approves_new_software(monkeypatch: pytest.MonkeyPatch) -> None:
    newer = software().replace(digest=b"t" * 32)
    for name in ("evote.office.box.election_integrity_check.software", "evote.office.organiser_api.software"):
        monkeypatch.setattr(name, lambda: newer)
    monkeypatch.setattr("voting_site.command.production_readiness_check.software", lambda: newer)
    assert "software-changed" in run("integrity", "election").stdout
    backup, version, check, propose, _sign, apply = commands("upgrade", "evote", "evote-site")
    assert "Ballots: 2" in site_command(backup)
    site_command(version)
    assert "another version" in site_command(check)
    for words in (propose, apply):  # the acts of this test election need no signatures
        succeed(*words[1:])
    assert "No problems found." in succeed("integrity", "election")
    assert "another version" not in evote_site("check", "site", status=1)
