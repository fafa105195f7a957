# SPDX-License-Identifier: GPL-3.0-or-later
"""The `evote-site` command and its `settings.toml`."""

from __future__ import annotations

import os
import re
import shutil
import signal
import stat
import subprocess
import sys
import tomllib
from collections.abc import Iterator
from contextlib import chdir, contextmanager
from pathlib import Path
from unittest.mock import MagicMock, Mock

import httpx
import pytest

from evote._core.manifest.hospital_election_drafts import demonstration_draft
from evote.office.setup.election_folder_creation import create_election_folder
from evote.web._hosting.screens import theme_colour_contrast
from evote.web._hosting.screens.number_formatting import grouped_hex
from support.desk_data import pages_of_pdf
from support.django_in_process import configured, site_application
from support.form_client import Tab
from support.french import english_words
from support.guide_blocks import DOCS, blocks
from support.ports import reserved_port
from support.postgres import PASSWORDS, Cluster
from support.site_commands import MAILS_STAY_HERE, environment, evote_site
from support.site_stages import NOW, WITHOUT_ACCOUNT, stage
from support.waiting import DEADLINE, wait_until
from voting_site.backup.unpacking import with_settings
from voting_site.configuration import FOLDER, Configuration, SettingError
from voting_site.demo import VOTERS
from voting_site.serving.asset_digests import site_digest
from voting_site.settings_file import parse_settings

ROOT = Path(__file__).parents[2]
PROGRAM = (sys.executable, "-m", "voting_site")
ORGANISER = 'Hôpital "Saint-Éloi" & $fils'
ACCENT = "#7a1f3d"
EMBLEM = b'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 2 2"><circle cx="1" cy="1" r="1"/></svg>'
PAGES = {
    "legal-notice.fr.md": "## Éditeur\r\n\r\nL’hôpital, au cœur de la ville\r\n".encode("cp1252"),
    "legal-notice.en.md": "## Publisher\r\n\r\nThe hospital’s board\r\n".encode("utf-16"),
    "eligibility.fr.md": "Les praticiens en **activité**\r\n".encode("utf-8-sig"),
    "personal-data.en.md": b"<script>alert(1)</script>\n\nA <b>word</b>, and [a link](javascript:alert(2))\n",
}


def run(*words: object, status: int = 0, program=PROGRAM, cwd: Path | None = None, **changed: str) -> str:
    """Run a command in a process of its own, and return all that it said."""
    done = subprocess.run(
        [*program, *map(str, words)],
        cwd=cwd,
        env=environment(**changed),
        capture_output=True,
        text=True,
        check=False,
        timeout=DEADLINE,
    )
    said = done.stdout + done.stderr
    assert done.returncode == status, said
    assert "Traceback" not in said
    return said


def setup(folder: Path, election: Path, host: str = "vote.example.org") -> list[str]:
    """Return the shortest command that sets up a site."""
    return ["setup", str(folder), "--election", str(election), "--host", host, "--organiser", ORGANISER]


@contextmanager
def serving(command: list[object], port: int, folder: Path, **changed: str) -> Iterator[httpx.Client]:
    """Start a site in a folder, and yield a visitor once it answers."""
    log = folder / f"said-{port}.log"
    with log.open("wb") as file:
        server = subprocess.Popen(command, cwd=folder, env=environment(**changed), stdout=file, stderr=file)
    try:
        with httpx.Client(
            base_url=f"http://localhost:{port}", follow_redirects=True, timeout=DEADLINE
        ) as visitor:
            wait_until(lambda: server.poll() is not None or _answers(visitor), log.read_text)
            assert server.poll() is None, log.read_text()
            yield visitor
    finally:
        server.send_signal(signal.SIGINT)
        server.wait(DEADLINE)


def _answers(visitor: httpx.Client) -> bool:
    try:
        visitor.get("/").raise_for_status()
    except httpx.TransportError:
        return False
    return True


@pytest.fixture(scope="module")
def election(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return shutil.copytree(
        stage(tmp_path_factory, "sealed") / "election", tmp_path_factory.mktemp("sealed") / "election"
    )


@pytest.fixture(scope="module")
def site(election: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A site that is set up with relative paths, in a folder whose name systemd would misread."""
    here = tmp_path_factory.mktemp("organiser")
    (here / "Logo.SVG").write_bytes(EMBLEM)
    name, host = "100% $ite", f"http://localhost:{reserved_port()}/"
    words = setup(Path(name), Path(os.path.relpath(election, here)), host)
    with chdir(here):
        said = evote_site(*words, "--emblem", "Logo.SVG", "--accent", ACCENT, "--without-tls")
    for missing in (
        "without an account: 28 of 28",
        "The committee has no account",
        "legal-notice.fr.md",
        "SEND_TEXT",
    ):
        assert missing in said
    for page, data in PAGES.items():
        (here / name / "pages" / page).write_bytes(data)
    return here / name


@pytest.fixture
def copy(site: Path, tmp_path: Path) -> Path:
    """The same site, to be changed."""
    ignored = shutil.ignore_patterns("*-shm")
    return shutil.copytree(site, tmp_path / "site", ignore=ignored)


@pytest.fixture
def visitor(site: Path) -> Iterator[httpx.Client]:
    with configured({FOLDER: str(site), **MAILS_STAY_HERE}):
        yield Tab(site_application(), "http://localhost").http


@pytest.mark.e2e
def test_serve_command_serves_site_created_by_setup(site: Path) -> None:
    port = tomllib.loads((site / "settings.toml").read_text(encoding="utf-8"))["PORT"]
    with serving([*PROGRAM, "serve", site], port, site.parent, WORKERS="1") as started:
        assert "Saint-Éloi" in started.get("/").text


def test_serve_command_passes_settings_to_uvicorn_without_access_log(
    site: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("uvicorn.Config", server := Mock(return_value=MagicMock(workers=3)))
    monkeypatch.setattr("voting_site.serve.Multiprocess", supervisor := Mock())
    monkeypatch.setattr("resource.getrlimit", lambda _: (1024, 1 << 20))
    monkeypatch.setattr("resource.setrlimit", limit := Mock())
    evote_site("serve", site, WORKERS="3")
    port = tomllib.loads((site / "settings.toml").read_text(encoding="utf-8"))["PORT"]
    expected = {
        "host": "127.0.0.1",
        "port": port,
        "workers": 3,
        "access_log": False,
        "forwarded_allow_ips": None,
    }
    supervisor.return_value.run.assert_called_once()
    assert server.call_args.args == ("voting_site.asgi:application",)
    assert {name: server.call_args.kwargs[name] for name in expected} == expected
    assert server.call_args.kwargs["timeout_worker_healthcheck"] == 60
    assert server.call_args.kwargs["timeout_keep_alive"] > 120  # Caddy's, so that the proxy closes first
    assert limit.call_args.args[1] == (65_536, 1 << 20)


def test_site_shows_organiser_name_colour_and_emblem(visitor: httpx.Client) -> None:
    home = visitor.get("/").text
    assert "Hôpital &quot;Saint-Éloi&quot; &amp; $fils" in home
    assert f"--accent: {ACCENT};" in home
    assert theme_colour_contrast.DEFAULT not in home
    emblem = visitor.get("/emblem")
    assert (emblem.content, emblem.headers["Content-Type"]) == (EMBLEM, "image/svg+xml")


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("path", "text"),
    [
        ("/legal-notice/?lang=fr", "L’hôpital, au cœur de la ville"),
        ("/legal-notice/?lang=en", "The hospital’s board"),
        ("/eligibility/?lang=fr", "<p>Les praticiens en <strong>activité</strong>"),
        ("/eligibility/?lang=en", "<p>Les praticiens en <strong>activité</strong>"),  # rather than the model
    ],
)
def test_custom_pages_saved_on_windows_are_displayed_correctly(
    visitor: httpx.Client, path: str, text: str
) -> None:
    assert text in visitor.get(path).text


def test_html_in_custom_page_is_escaped(visitor: httpx.Client) -> None:
    page = visitor.get("/personal-data/?lang=en").text
    assert "&lt;script&gt;alert(1)&lt;/script&gt;" in page
    assert "&lt;b&gt;word&lt;/b&gt;" in page
    assert 'href="javascript:' not in page


def test_site_secret_settings_and_database_are_owner_only(site: Path) -> None:
    modes = {
        name: stat.S_IMODE((site / name).stat().st_mode)
        for name in (".", "secret", "settings.toml", "site.db")
    }
    assert modes == {".": 0o700, "secret": 0o600, "settings.toml": 0o600, "site.db": 0o600}
    secret = (site / "secret").read_text()
    assert re.fullmatch("[0-9a-f]{64}", secret)
    assert secret not in (site / "settings.toml").read_text(encoding="utf-8")


def test_setup_writes_nginx_and_systemd_files_for_site(site: Path) -> None:
    assert (site / "nginx.conf").read_text().count("server_name localhost;") == 2
    unit = (site / "evote-site.service").read_text()
    assert f'ExecStart="{sys.executable}" -m voting_site serve "{site.parent}/100%% $$ite"\n' in unit
    assert f"User={site.owner()}\n" in unit
    assert "-HUP $MAINPID\n" in unit
    assert f'ReadWritePaths="-{site.parent}/100%% $ite" "-/' in unit


@pytest.mark.e2e
@pytest.mark.skipif(not shutil.which("systemd-analyze"), reason="needs systemd")
def test_systemd_accepts_unit_and_rates_its_exposure_low(site: Path, tmp_path: Path) -> None:
    unit = tmp_path / "evote-site.service"
    unit.write_text(re.sub("(?m)^User=.*", "User=evote", (site / unit.name).read_text()))
    command = ["systemd-analyze", "security", "--offline=true", "--threshold=25", unit]  # 2.5 of 10
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout
    assert unit.name not in done.stderr  # where it names the lines that it ignores


def test_site_readiness_check_no_longer_lists_problems_once_fixed(copy: Path, tmp_path: Path) -> None:
    others = "".join(f"{one},ID{one},5678,A Voter,+33600000009,,,,\n" for one in WITHOUT_ACCOUNT)
    (tmp_path / "accounts.csv").write_text(VOTERS + others, encoding="utf-8")
    assert "28 accounts." in evote_site("load-accounts", copy, tmp_path / "accounts.csv")
    assert "otpauth://totp/" in evote_site("make-officer", copy, "garnier", "--role", "bureau")
    for page in ("accessibility.fr.md", "personal-data.en.md"):
        (copy / "pages" / page).write_text("Done.")
    (copy / "messages.py").write_text("def send(phone, text):\n    print('Through the provider:', phone)\n")
    settings = copy / "settings.toml"
    text = settings.read_text(encoding="utf-8")
    for old, new in {
        'SEND_TEXT = "none"': 'SEND_TEXT = "messages.send"',
        "ALERTS_TO = []": 'ALERTS_TO = ["bureau@example.org"]',
        "WITHOUT_TLS = true": "WITHOUT_TLS = false",
        'SUPPORT_PHONE = ""': 'SUPPORT_PHONE = "0 800 00 00 00"',
    }.items():
        text = text.replace(old, new)
    settings.write_text(text, encoding="utf-8")

    after = evote_site("check", copy, "--phone", "+33600000001", "--email", "bureau@example.org", status=1)
    del sys.modules["messages"]
    assert "An email was sent to bureau@example.org." in after
    assert "Through the provider: +33600000001" in after
    (left,) = re.findall("^- .*", after, re.MULTILINE)
    assert "is a test election" in left


def test_commands_preview_and_schedule_mailings_and_write_letters(copy: Path, tmp_path: Path) -> None:
    (text := tmp_path / "text.txt").write_bytes("Chers collègues,\r\nvotez".encode("cp1252"))
    options = ("--text", text, "--subject", "Vote", "--language", "en", "--vote", "")
    for command in ("invite", "remind", "announce"):
        assert "Chers collègues,\nvotez\n" in evote_site(command, copy, *options, "--at", "", "--preview")
    assert "--at: Enter a day and a time." in evote_site("remind", copy, "--at", "soon", status=1)
    assert "The running site sends it" in evote_site("announce", copy)
    assert "already passed" in evote_site("announce", copy, "--at", "2020-01-01 09:00", status=1)
    assert "Rappel" in evote_site("remind", copy, "--all", "--preview")
    assert "Reprise du vote" in evote_site("remind", copy, "--resumed", "--preview")
    assert "is extended" in evote_site("remind", copy, "--extended", "--preview", "--language", "en")
    (table := tmp_path / "accounts.csv").write_text(VOTERS, encoding="utf-8")
    evote_site("load-accounts", copy, table)
    assert "add --all" in evote_site("letters", copy, pdf := tmp_path / "letters.pdf", status=1)
    assert ": 4. The file is secret" in evote_site("letters", copy, pdf, "--all", "--vote", "")
    assert (pdf.read_bytes()[:4], pdf.stat().st_mode & 0o777) == (b"%PDF", 0o600)


def test_many_letters_are_written_to_numbered_files(copy: Path, tmp_path: Path, monkeypatch) -> None:
    (table := tmp_path / "accounts.csv").write_text(VOTERS, encoding="utf-8")
    evote_site("load-accounts", copy, table)
    monkeypatch.setattr("voting_site.command.mailing_commands._LETTERS_PER_FILE", 3)
    monkeypatch.setattr("voting_site.letters._BATCH_SIZE", 2)
    said = evote_site("letters", copy, tmp_path / "letters.pdf", "--all")
    assert re.findall(r"(letters[-\d]*\.pdf): (\d)", said) == [
        ("letters-001.pdf", "3"),
        ("letters-002.pdf", "1"),
    ]
    pages = [page for path in tmp_path.glob("letters*.pdf") for page in pages_of_pdf(path.read_bytes())]
    assert len(set(pages)) == len(pages) == 4


def test_site_commands_add_replace_export_and_erase_accounts(copy: Path, tmp_path: Path) -> None:
    header, *lines = VOTERS.splitlines(keepends=True)
    table, letters = tmp_path / "accounts.csv", tmp_path / "letters.csv"

    def load(rows: list[str], *options: str, status: int = 0) -> str:
        table.write_text("".join([header, *rows]), encoding="utf-8")
        return evote_site("load-accounts", copy, table, *options, status=status)

    def listed() -> list[str]:
        evote_site("mail-merge", copy, letters)
        assert letters.read_bytes().startswith(b"\xef\xbb\xbfvoter,")
        evote_site("mail-merge", copy, letters, "--excel")
        return letters.read_text(encoding="utf-8-sig").splitlines()[1:]

    assert "3 accounts." in load(lines[1:])
    assert "The table lacks 3 of 3 voters" in load(lines[:1], status=1)
    assert "4 accounts." in load(lines[:1], "--add")
    assert "1 accounts." in load(lines[:1], "--all")
    evote_site("forget-voters", copy, typed="n\n", status=1)
    assert listed() == ["1001;Anna Lemaire;ANNA7K2M;"]
    assert "No account of a voter is left." in evote_site("forget-voters", copy, typed="y\n")
    assert listed() == []


def test_publish_results_command_succeeds_only_after_tally(
    site: Path, tmp_path: Path, tmp_path_factory: pytest.TempPathFactory
) -> None:
    assert "The record is not ended" in evote_site("publish-results", site, status=1)
    counted = shutil.copytree(stage(tmp_path_factory, "counted") / "election", tmp_path / "election")
    evote_site(*setup(tmp_path / "site", counted))
    assert f"offers the files in:\n{counted / 'published'}" in evote_site(
        "publish-results", tmp_path / "site"
    )
    assert {"minutes-fr.pdf", "results.csv", "record.tar"} <= {
        one.name for one in (counted / "published").iterdir()
    }


def test_setup_rejects_pale_accent_colour_and_suggests_darker_shade(election: Path, tmp_path: Path) -> None:
    said = evote_site(*setup(tmp_path, election), "--accent", "#ffcc00", status=1)
    suggested = re.search("too pale to read; the nearest shade that works is (#[0-9a-f]{6})", said)[1]
    assert theme_colour_contrast.parse_accent(suggested) == suggested
    assert not list(tmp_path.iterdir())


def test_failed_site_setup_leaves_folder_empty(election: Path, tmp_path: Path) -> None:
    folder, table = tmp_path / "site", tmp_path / "accounts.csv"
    table.write_text(VOTERS.replace("1004,", "9999,"), encoding="utf-8")
    assert "Nothing was loaded" in evote_site(*setup(folder, election), "--accounts", table, status=1)
    assert not list(folder.iterdir())


def test_site_setup_rejects_invalid_arguments_before_writing(election: Path, tmp_path: Path) -> None:
    draft, used, new = tmp_path / "draft", tmp_path / "used", tmp_path / "new"
    create_election_folder(draft, demonstration_draft(NOW, "toy-512", 5))
    used.mkdir()
    (used / "notes").write_text("kept")
    for words, sentence in (
        (setup(new, draft), "is not sealed yet"),
        (setup(new, used), "is not an election folder"),
        (setup(new, election, "example.org/vote"), "Invalid host name"),
        (setup(used, election), "is not empty"),
    ):
        assert sentence in evote_site(*words, status=1)
    assert not new.exists()
    assert [path.name for path in used.iterdir()] == ["notes"]


def test_serve_command_rejects_unsealed_election(
    copy: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("voting_site.serve.main", server := Mock())
    create_election_folder(tmp_path / "draft", demonstration_draft(NOW, "toy-512", 5))
    settings = copy / "settings.toml"
    text = re.sub("ELECTIONS = .*", 'ELECTIONS = ["../draft"]', settings.read_text(encoding="utf-8"))
    settings.write_text(text, encoding="utf-8")
    assert "is not sealed yet" in evote_site("serve", copy, status=1)
    server.assert_not_called()


@pytest.mark.exhaustive
def test_site_setup_reports_postgresql_login_failure_and_can_be_retried(
    election: Path, postgres: Cluster, tmp_path: Path
) -> None:
    database = re.search(r"@/(\w+)", postgres.fresh_urls()[0])[1]
    services = tmp_path / "services"
    services.write_text(
        f"[accounts]\nhost={postgres.address}\nport={postgres.port}\ndbname={database}\nuser=evote_register\n"
    )
    words = (*setup(tmp_path / "site", election), "--postgresql", "accounts")
    said = run(*words, status=1, PGSERVICEFILE=str(services), PGPASSWORD="mistyped")
    assert "password authentication failed" in said
    run(*words, PGSERVICEFILE=str(services), PGPASSWORD=PASSWORDS["evote_register"])
    assert not (tmp_path / "site" / "site.db").exists()


@pytest.mark.exhaustive
def test_site_setup_reports_missing_postgresql_driver(election: Path, tmp_path: Path) -> None:
    without = "import sys; sys.modules['psycopg'] = None; from voting_site.command import main; main()"
    words = (*setup(tmp_path, election), "--postgresql", "accounts")
    assert "needs a driver" in run(*words, status=1, program=(sys.executable, "-c", without))


@pytest.mark.parametrize(
    ("text", "sentence"),
    [
        ('ORGANIZER = "x"', "there is no setting ORGANIZER. Did you mean ORGANISER?"),
        ('host = "x"', "Did you mean HOST?"),
        ('KIOSK = "false"', "KIOSK must be true or false"),
        ("\nHOST = vote.example.org", "line 2"),
        (None, "is not a site"),
    ],
)
def test_invalid_or_missing_settings_file_raises_explanatory_error(
    text, sentence, tmp_path, monkeypatch
) -> None:
    if text is not None:
        (tmp_path / "settings.toml").write_text(text)
    monkeypatch.setenv(FOLDER, str(tmp_path))
    with pytest.raises(SettingError, match=re.escape(sentence)):
        Configuration()


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "cp1252"])
def test_settings_file_overrides_environment_except_for_empty_values(encoding, tmp_path, monkeypatch) -> None:
    (tmp_path / "settings.toml").write_bytes('ORGANISER = "Hôpital"\r\nADDRESS = ""\r\n'.encode(encoding))
    for name, value in {FOLDER: str(tmp_path), "ORGANISER": "Another", "ADDRESS": "127.0.0.2"}.items():
        monkeypatch.setenv(name, value)
    given = Configuration()
    assert (given.text("ORGANISER"), given.text("ADDRESS")) == ("Hôpital", "127.0.0.2")


def test_library_and_site_packages_agree_on_version_and_dependencies() -> None:
    library, ours = (
        tomllib.loads((folder / "pyproject.toml").read_text())["project"] for folder in (ROOT, ROOT / "site")
    )
    extras = library["optional-dependencies"]
    assert ours["version"] == library["version"]
    assert ours["dependencies"] == [f"evote=={library['version']}", *extras["site"]]
    assert ours["optional-dependencies"]["postgresql"] == extras["postgresql"]


@pytest.mark.exhaustive
def test_library_and_site_wheels_run_without_source_checkout(tmp_path: Path) -> None:
    wheels, commands, empty = tmp_path / "wheels", tmp_path / "fresh" / "bin", tmp_path / "empty"
    for source in (ROOT, ROOT / "site"):
        run("build", "-t", "wheel", "-d", wheels, program=(sys.executable, "-m", "hatchling"), cwd=source)
    digest = grouped_hex(site_digest.__wrapped__())
    run(commands.parent, program=(sys.executable, "-m", "venv"))
    subprocess.run(
        [commands / "pip", "install", "--quiet", "--no-compile", *wheels.iterdir()],
        env=environment(),
        check=True,
    )
    empty.mkdir()
    program = [commands / "evote-site"]
    assert digest in run("--version", program=program, cwd=empty)

    port = reserved_port()
    demo = {"PORT": str(port), "PROVIDER_PORT": str(reserved_port()), "PARAMETERS": "toy-512"}
    with serving([*program, "demo", "demo"], port, empty, **demo) as visitor:
        assert "Démonstration du logiciel evote" in visitor.get("/").text

    port, election = reserved_port(), Path("demo/election")
    words = setup(Path("site"), election, f"localhost:{port}")
    run(*words, "--accounts", "demo/voters.csv", "--without-tls", program=program, cwd=empty)
    with serving([*program, "serve", "site"], port, empty) as visitor:
        assert "Saint-Éloi" in visitor.get("/").text
        assert "Mentions légales" in visitor.get("/legal-notice/?lang=fr").text
        (election_id,) = set(re.findall('"election": ?"([0-9a-f]{64})"', visitor.get("/proof/").text))
        said = run("compare", f"http://localhost:{port}", election_id)  # with the clone's files
        assert "are those of the published program" in said


def test_site_setup_writes_options_to_settings_file(tmp_path: Path) -> None:
    words = ("setup", tmp_path, "--host", " HTTPS://Vote.Example.org:8443/", "--organiser", "A")
    assert "or add --desk" in evote_site(*words, status=2)
    evote_site(*words, "--desk", "--support-phone", "0 800", "--alerts-to", "bureau@example.org")
    written = tomllib.loads((tmp_path / "settings.toml").read_text(encoding="utf-8"))
    expected = {
        "HOST": "vote.example.org:8443",
        "PORT": "",  # that is the proxy's
        "DESK": "elections",
        "SUPPORT_PHONE": "0 800",
        "ALERTS_TO": ["bureau@example.org"],
        "WITHOUT_TLS": False,
    }
    assert {name: written[name] for name in expected} == expected
    assert stat.S_IMODE((tmp_path / "elections").stat().st_mode) == 0o700


def test_version_option_prints_site_digest() -> None:
    assert evote_site("--version").endswith(f"  {grouped_hex(site_digest())}\n")


def test_site_demo_tally_option_without_folder_is_a_usage_error() -> None:
    assert "--count needs the folder" in evote_site("demo", "--count", status=2)


@pytest.mark.parametrize("page", ["terminal.md", "fr/terminal.md", "server.md"])
def test_lines_of_a_guide_can_be_added_to_the_settings(site: Path, page: str) -> None:
    written, added = (site / "settings.toml").read_text(encoding="utf-8"), blocks(DOCS / page, "toml")[0]
    for text in (written + added, added + written):
        assert parse_settings(text) == tomllib.loads(written) | tomllib.loads(added)


@pytest.mark.parametrize("wanted", ["", "/new"])
def test_restore_changes_a_setting_that_was_added_below_its_empty_line(wanted: str) -> None:
    changed = with_settings(b'SPARE = ""\r\nSPARE = "/old"\r\n', {"SPARE": wanted})
    assert parse_settings(changed.decode()) == {"SPARE": wanted}


def test_setting_with_two_values_is_refused_with_both_lines(tmp_path: Path) -> None:
    (tmp_path / "settings.toml").write_text('EMAIL_PORT = 25\nALERTS_TO = [\n"a"]\nEMAIL_PORT = 587\n')
    assert "EMAIL_PORT is set twice, on lines 1 and 4." in evote_site("check", tmp_path, status=1)


@pytest.mark.parametrize(
    "command", ["setup", "make-officer", "check", "serve", "invite", "publish-results", "load-accounts"]
)
def test_help_follows_the_option_and_then_the_locale(command: str) -> None:
    french = evote_site(command, "--help", LANGUAGE="fr")
    assert english_words(french.partition("\n")[2]) == set()  # the first line repeats the command
    assert evote_site("--lang", "fr", command, "--help") == french
    assert "Show this message" in evote_site(command, "--help", "--lang", "en", LANGUAGE="fr")


def test_answers_and_refusals_are_in_french(copy: Path, election: Path, tmp_path: Path) -> None:
    (tmp_path / "voters.csv").write_text(VOTERS, encoding="utf-8")
    (tmp_path / "bad.csv").write_text("Matricule;Nom;Courriel\n77;Anne Roy;a@example.org\n")
    (tmp_path / "settings.toml").write_text("HOST = «vote»\n", encoding="utf-8")
    for status, *words in (
        (1, *setup(copy, election)),
        (1, *setup(tmp_path / "new", election), "--accent", "#eee"),
        (1, "load-accounts", copy, tmp_path / "bad.csv"),
        (0, "load-accounts", copy, tmp_path / "voters.csv"),
        (1, "make-officer", copy, "valette", "--role", "bureau", "--vote", "autre"),
        (1, "check", copy),
        (1, "check", tmp_path),
        (1, "serve", copy, "--host", "autre.example.org"),
        (1, "invite", copy, "--at", "demain"),
        (1, "publish-results", copy),
    ):
        said = evote_site(*words, status=status, LANGUAGE="fr")
        assert said
        assert not english_words(said), said
