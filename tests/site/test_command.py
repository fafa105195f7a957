# SPDX-License-Identifier: GPL-3.0-or-later
"""The command `evote-site` and its `settings.toml`, as an organiser meets them."""

from __future__ import annotations

import os
import re
import shutil
import signal
import stat
import subprocess
import sys
import time
import tomllib
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import httpx
import pytest
from click.testing import CliRunner

from evote.manifest.template import demonstration
from evote.office.setup import create_election_folder
from support.ports import reserved_port
from support.postgres import PASSWORDS, Cluster
from voting_site import colours
from voting_site.command import main
from voting_site.configuration import FOLDER, NAMES, Configuration, WrongSetting
from voting_site.demo import VOTERS, make_election
from voting_site.digests import in_groups, site_digest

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
PATIENCE = 300  # seconds for a site to start, on a busy machine


def environment(**changed: str) -> dict[str, str]:
    """Return this process's, without anything that would stand in for a setting."""
    ours = (*NAMES, FOLDER, "DJANGO_SETTINGS_MODULE", "PYTHONPATH")
    return {name: value for name, value in os.environ.items() if name not in ours} | changed


def run(*words: object, status: int = 0, program=PROGRAM, cwd: Path | None = None, **changed: str) -> str:
    """Run a command to its end, and return all that it said."""
    done = subprocess.run(
        [*program, *map(str, words)],
        cwd=cwd,
        env=environment(**changed),
        capture_output=True,
        text=True,
        check=False,
        timeout=PATIENCE,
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
        with httpx.Client(base_url=f"http://localhost:{port}", follow_redirects=True, timeout=60) as visitor:
            end = time.monotonic() + PATIENCE
            while not _answers(visitor):
                assert server.poll() is None, log.read_text()
                assert time.monotonic() < end, log.read_text()
                time.sleep(0.1)
            yield visitor
    finally:
        server.send_signal(signal.SIGINT)
        server.wait(PATIENCE)


def _answers(visitor: httpx.Client) -> bool:
    try:
        visitor.get("/").raise_for_status()
    except httpx.TransportError:
        return False
    return True


@pytest.fixture(scope="module")
def election(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("sealed") / "election"
    make_election(folder, "toy-512", opens_in=3600)
    return folder


@pytest.fixture(scope="module")
def site(election: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A site that is set up with relative paths, in a folder whose name systemd would misread."""
    here = tmp_path_factory.mktemp("organiser")
    (here / "Logo.SVG").write_bytes(EMBLEM)
    name, host = "100% $ite", f"http://localhost:{reserved_port()}/"
    words = setup(Path(name), Path(os.path.relpath(election, here)), host)
    said = run(*words, "--emblem", "Logo.SVG", "--accent", ACCENT, "--without-tls", cwd=here)
    for missing in (
        "without an account: 4 of 4",
        "The bureau has no account",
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


@pytest.fixture(scope="module")
def visitor(site: Path) -> Iterator[httpx.Client]:
    port = tomllib.loads((site / "settings.toml").read_text(encoding="utf-8"))["PORT"]
    with serving([*PROGRAM, "serve", site], port, site.parent, WORKERS="1") as started:
        yield started


def test_a_site_shows_its_organiser(visitor: httpx.Client) -> None:
    home = visitor.get("/").text
    assert "Hôpital &quot;Saint-Éloi&quot; &amp; $fils" in home
    assert f"--accent: {ACCENT};" in home
    assert colours.DEFAULT not in home
    emblem = visitor.get("/emblem")
    assert (emblem.content, emblem.headers["Content-Type"]) == (EMBLEM, "image/svg+xml")


@pytest.mark.parametrize(
    ("path", "text"),
    [
        ("/legal-notice/?lang=fr", "L’hôpital, au cœur de la ville"),
        ("/legal-notice/?lang=en", "The hospital’s board"),
        ("/eligibility/?lang=fr", "<p>Les praticiens en <strong>activité</strong>"),
        ("/eligibility/?lang=en", "<p>Les praticiens en <strong>activité</strong>"),  # rather than the model
    ],
)
def test_pages_are_read_as_windows_saves_them(visitor: httpx.Client, path: str, text: str) -> None:
    assert text in visitor.get(path).text


def test_html_in_a_page_stays_text(visitor: httpx.Client) -> None:
    page = visitor.get("/personal-data/?lang=en").text
    assert "&lt;script&gt;alert(1)&lt;/script&gt;" in page
    assert "&lt;b&gt;word&lt;/b&gt;" in page
    assert 'href="javascript:' not in page


def test_secrets_are_for_the_owner_alone(site: Path) -> None:
    modes = {
        name: stat.S_IMODE((site / name).stat().st_mode)
        for name in (".", "secret", "settings.toml", "site.db")
    }
    assert modes == {".": 0o700, "secret": 0o600, "settings.toml": 0o600, "site.db": 0o600}
    secret = (site / "secret").read_text()
    assert re.fullmatch("[0-9a-f]{64}", secret)
    assert secret not in (site / "settings.toml").read_text(encoding="utf-8")


def test_the_files_for_nginx_and_systemd_name_this_site(site: Path) -> None:
    assert (site / "nginx.conf").read_text().count("server_name localhost;") == 2
    unit = (site / "evote-site.service").read_text()
    assert f'ExecStart="{sys.executable}" -m voting_site serve "{site.parent}/100%% $$ite"\n' in unit
    assert f"User={site.owner()}\n" in unit
    assert "-HUP $MAINPID\n" in unit


def test_check_stops_listing_what_has_been_done(copy: Path, tmp_path: Path) -> None:
    (tmp_path / "accounts.csv").write_text(VOTERS, encoding="utf-8")
    assert "4 accounts." in run("load-accounts", copy, tmp_path / "accounts.csv")
    assert "otpauth://totp/" in run("make-officer", copy, "garnier", "--role", "bureau")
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

    after = run("check", copy, "--phone", "+33600000001", status=1)
    assert "Through the provider: +33600000001" in after
    (left,) = re.findall("^- .*", after, re.MULTILINE)
    assert "is a test election" in left


def test_a_pale_colour_is_refused_with_one_that_works(election: Path, tmp_path: Path) -> None:
    said = run(*setup(tmp_path, election), "--accent", "#ffcc00", status=1)
    suggested = re.search("too pale to read; the nearest shade that works is (#[0-9a-f]{6})", said)[1]
    assert colours.accent_of(suggested) == suggested
    assert not list(tmp_path.iterdir())


def test_a_failed_setup_leaves_the_folder_empty(election: Path, tmp_path: Path) -> None:
    folder, table = tmp_path / "site", tmp_path / "accounts.csv"
    table.write_text(VOTERS.replace("1004,", "9999,"), encoding="utf-8")
    assert "Nothing was loaded" in run(*setup(folder, election), "--accounts", table, status=1)
    assert not list(folder.iterdir())


def test_setup_refuses_before_it_writes(election: Path, tmp_path: Path) -> None:
    draft, used, new = tmp_path / "draft", tmp_path / "used", tmp_path / "new"
    create_election_folder(draft, demonstration(int(time.time()), "toy-512", 5))
    used.mkdir()
    (used / "notes").write_text("kept")
    for words, sentence in (
        (setup(new, draft), "is not sealed yet"),
        (setup(new, used), "is not an election folder"),
        (setup(new, election, "example.org/vote"), "Invalid host name"),
        (setup(used, election), "is not empty"),
    ):
        result = CliRunner().invoke(main, words)  # Django is not started
        assert (result.exit_code, sentence in result.output) == (1, True), result.output
    assert not new.exists()
    assert [path.name for path in used.iterdir()] == ["notes"]


def test_an_unsealed_election_is_not_served(copy: Path, tmp_path: Path) -> None:
    create_election_folder(tmp_path / "draft", demonstration(int(time.time()), "toy-512", 5))
    settings = copy / "settings.toml"
    text = re.sub("ELECTIONS = .*", 'ELECTIONS = ["../draft"]', settings.read_text(encoding="utf-8"))
    settings.write_text(text, encoding="utf-8")
    assert "is not sealed yet" in run("serve", copy, status=1)


def test_postgresql_says_why_it_refuses_and_setup_can_be_repeated(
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


def test_a_missing_driver_is_named(election: Path, tmp_path: Path) -> None:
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
def test_a_mistake_in_the_settings_is_named(text, sentence, tmp_path, monkeypatch) -> None:
    if text is not None:
        (tmp_path / "settings.toml").write_text(text)
    monkeypatch.setenv(FOLDER, str(tmp_path))
    with pytest.raises(WrongSetting, match=re.escape(sentence)):
        Configuration()


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "cp1252"])
def test_the_file_comes_first_and_the_environment_fills_its_gaps(encoding, tmp_path, monkeypatch) -> None:
    (tmp_path / "settings.toml").write_bytes('ORGANISER = "Hôpital"\r\nADDRESS = ""\r\n'.encode(encoding))
    for name, value in {FOLDER: str(tmp_path), "ORGANISER": "Another", "ADDRESS": "127.0.0.2"}.items():
        monkeypatch.setenv(name, value)
    given = Configuration()
    assert (given.text("ORGANISER"), given.text("ADDRESS")) == ("Hôpital", "127.0.0.2")


def test_both_packages_agree_on_what_the_site_needs() -> None:
    library, ours = (
        tomllib.loads((folder / "pyproject.toml").read_text())["project"] for folder in (ROOT, ROOT / "site")
    )
    extras = library["optional-dependencies"]
    assert ours["version"] == library["version"]
    assert ours["dependencies"] == [f"evote=={library['version']}", *extras["site"]]
    assert ours["optional-dependencies"]["postgresql"] == extras["postgresql"]


def test_the_examples_find_the_site_in_a_clone(copy: Path) -> None:
    said = run(
        "check",
        program=(sys.executable, "-m", "django"),
        cwd=ROOT / "examples",
        EVOTE_SITE=str(copy),
        DJANGO_SETTINGS_MODULE="voting_site.settings",
    )
    assert "no issues" in said
    where = "import voting_site; print(voting_site.__file__)"
    found = run(where, program=(sys.executable, "-c"), cwd=ROOT / "examples")
    assert Path(found.strip()).samefile(ROOT / "examples" / "voting_site.py")


@pytest.mark.exhaustive
def test_the_two_wheels_run_without_a_clone(tmp_path: Path) -> None:
    wheels, commands, empty = tmp_path / "wheels", tmp_path / "fresh" / "bin", tmp_path / "empty"
    for source in (ROOT, ROOT / "site"):
        run("build", "-t", "wheel", "-d", wheels, program=(sys.executable, "-m", "hatchling"), cwd=source)
    digest = in_groups(site_digest.__wrapped__())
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
