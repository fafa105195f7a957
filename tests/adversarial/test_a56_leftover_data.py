# SPDX-License-Identifier: GPL-3.0-or-later
"""A56: after the election, what is left on a disk ties a person to a ballot or a choice.

A whole election with real processes: voters at a computer that they share, others with devices of their own, one at a
shell. Then everything that they, the server and the bureau left is searched, byte by byte, for people, ballots and
choices. In no file may two of the three stand together, and nowhere may ballots stand in the order in which they came.
"""

from __future__ import annotations

import os
import random
import re
import shutil
import subprocess
import sys
import tarfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from functools import partial
from itertools import combinations
from pathlib import Path

import httpx
import pexpect
import pytest
from playwright.sync_api import Error

from adversarial.disk_search import Search
from evote._core.crypto.merkle import leaf_hash
from evote._core.record.ballot import Ballot
from evote._core.record.ballot_reference import Reference
from evote._core.record.log_entry import Kind
from evote.office.archive.purge import delete_due, read_purge
from evote.storage.election.record_folder import RecordFolder
from support.folders import copy_folder
from support.site_browser import LARGE, Person, VotingSite, chromium, keeping, voting_site, week_long_draft
from support.voter_client import Device
from support.waiting import DEADLINE
from support.webdriver import Driven, firefox
from voting_site.demo import HEADER, make_election

pytestmark = pytest.mark.e2e

CONTEST = "csn"
LISTS = ("tilleul-erable", "cedre-saule", "olivier")
DEVICES, AT_A_SHELL = 20, 7
NAMES = ("Zoé", "Maëlle", "Gaël", "Noémie", "Théo", "Chloé", "Jérôme", "Anaïs", "Aimé", "Léa")


@dataclass
class Voter:
    """Somebody on the roll, and what became of their vote."""

    row: dict[str, str]
    choice: str
    reference: str = ""
    code: str = ""
    span: tuple[int, int] = (0, 0)

    @property
    def person(self) -> list[str]:
        """What tells who this is."""
        return [*self.row.values(), self.row["name"].split()[1]]

    @property
    def ballot(self) -> list[str | bytes]:
        """What the voter has that tells which ballot this is."""
        return [self.reference, self.reference[60:120], self.code, self.code.replace("-", ""), self.leaf]

    @property
    def leaf(self) -> bytes:
        """The hash by which the ballot is found in the log."""
        return Reference.parse(self.reference).leaf_hash


def electorate(chance: random.Random) -> list[Voter]:
    """Return voters whose every detail is found nowhere by chance."""

    def signs(alphabet: str, number: int) -> str:
        return "".join(chance.choices(alphabet, k=number))

    digits = "0123456789"
    return [
        Voter(
            {
                "voter": f"elector{signs(digits, 8)}",
                "identifier": signs("ABCDEFGHJKMNPQRSTVWXYZ", 10),
                "number": f"10{signs(digits, 9)}",
                "name": f"{chance.choice(NAMES)} Québ{signs('aeioulmnrst', 9)}",
                "phone": f"+336{signs(digits, 8)}",
                "email": f"{signs(digits, 10)}@example.org",
                "openid": f"subject{signs(digits, 10)}",
            },
            (*LISTS, "blank")[number % 4],
        )
        for number in range(DEVICES + 2)
    ]


@dataclass
class Left:
    """What is left, and what is true.

    Attributes:
        root: Folders `office` (election and site), `home` and `tmp` of the server, `browser` that people shared,
            `shell`, `stick`, `archive`.
        voters: In the order in which they voted.
        commands: What the list of processes showed of the shell.
    """

    root: Path
    voters: list[Voter]
    commands: set[bytes] = field(default_factory=set)

    @property
    def election(self) -> Path:
        """The election folder."""
        return self.root / "office" / "election"

    def ballots(self) -> dict[bytes, list[bytes]]:
        """Return digest, a part of the bytes and of the ciphertext of each published ballot, by its hash in the log."""
        record = RecordFolder(self.election / "record")
        items = [one for one in record.log(record.election()).items() if one.entry.kind == Kind.BALLOT]
        return {
            leaf_hash(one.entry.to_bytes()): [
                one.entry.digest,
                one.ballot[100:200],
                Ballot.from_bytes(one.ballot).ciphertext[:60],
            ]
            for one in items
        }


def vote_with_own_device(site: VotingSite, voter: Voter) -> None:
    """Sign in and vote over HTTP, as the client does."""
    name = RecordFolder(site.folder / "election" / "record").election().id.hex()[:12]
    headers = {"Accept-Language": "en"}
    with httpx.Client(base_url=site.url, headers=headers, follow_redirects=True, timeout=DEADLINE) as http:
        http.get("/sign-in/")
        before, token = site.now(), {"csrfmiddlewaretoken": http.cookies["csrftoken"]}
        http.post("/sign-in/", data={**token, **{one: voter.row[one] for one in ("identifier", "number")}})
        code = site.wait_for(rf"\{voter.row['phone']}: \D*(\d{{8}})\n", before)
        assert http.post("/sign-in/code/", data={**token, "code": code}).url.path.startswith("/scrutins/")
        with Device(f"{site.url}/vote/{name}", cookies=http.cookies) as device:
            receipt = device.cast(device.encrypt(CONTEST, voter.choice))
    voter.reference, voter.code = str(receipt.reference), receipt.code


def vote_at_a_shared_computer(
    person: Person, leave: Callable[[], None], site: VotingSite, voter: Voter
) -> None:
    """Vote in a browser that the next person uses too, leave the acknowledgement, check the reference, and sign out."""
    person.identity = voter.row
    person.sign_in()
    person.click("Vote")
    person.choose(voter.choice)
    voter.reference, voter.code = person.confirm(), person.text("#receipt .code")
    leave()
    person.visit("/proof/")
    person.write("Tracking code or ballot reference", voter.reference)
    person.follow("#check button:enabled")
    person.reads("The site’s signature is valid.")
    person.visit("/scrutins/")
    person.click("Sign out")
    person.heading("You are signed out")


@contextmanager
def shared_chromium(folder: Path, site: VotingSite) -> Iterator[tuple[Person, Callable[[], None]]]:
    """Start Chromium with a folder for its files; pages of acknowledgements crash, so that it keeps the ballots."""
    with chromium() as browser, keeping(browser, folder, **LARGE) as context:
        person = Person(context, site, "anna", "en")

        def crash() -> None:
            with person.page.expect_event("crash"), suppress(Error):
                person.page.goto("chrome://kill")
            person.page = context.new_page()

        yield person, crash


@contextmanager
def shared_firefox(folder: Path, site: VotingSite) -> Iterator[tuple[Person, Callable[[], None]]]:
    """Start Firefox with a folder for its files; references are copied from the acknowledgement."""
    folder.mkdir()
    with firefox(folder) as tell:
        person = Driven(tell, site, "anna", "en", LARGE)
        yield person, person.copy_reference


def vote_at_a_shell(left: Left, voter: Voter) -> None:
    """Vote and check the reference by command, in a shell that keeps its history; watch the list of processes."""
    (left.root / "shell").mkdir()
    history = {"HISTFILE": str(left.root / "shell" / "history"), "HISTTIMEFORMAT": "%F %T ", "PS1": "$ "}
    shell = pexpect.spawn(
        "bash",
        ["--norc", "--noprofile", "-i"],
        env={**os.environ, **history},
        encoding="utf-8",
        timeout=DEADLINE,
    )

    def look() -> None:
        for process in Path("/proc").glob("[0-9]*"):
            try:
                if os.getsid(int(process.name)) == shell.pid:
                    left.commands.add((process / "cmdline").read_bytes())
            except OSError:
                pass  # it has ended

    evote = f"{sys.executable} -m evote"
    shell.sendline(f"{evote} vote {left.election} --voter {voter.row['voter']} --contest {CONTEST}")
    shell.expect_exact("(hidden):")
    look()
    shell.waitnoecho()
    shell.sendline(voter.choice)
    shell.expect(r"Code: +(\S+)\s+Reference: (\S+)")
    voter.code, voter.reference = shell.match.groups()
    shell.sendline(f"{evote} check --record {left.election / 'record'}")
    shell.expect_exact("Ballot reference or code:")
    look()
    shell.sendline(voter.reference)
    shell.expect_exact("The signature is valid")
    shell.sendline("exit")
    shell.expect(pexpect.EOF)
    shell.close()


def end(left: Left, site: VotingSite) -> None:
    """Be the bureau: close, count, publish, export, archive."""
    site.count()
    codes = left.root.with_name("codes")
    codes.write_text("Ada\tdauphin bleu cuivre\nBea\tsept carafes à l'ombre\n")
    for command in (
        ("export", left.election, left.root / "stick"),
        ("archive", left.election, "--out", left.root / "archive" / "bundle.tar", "--codes", codes),
    ):
        subprocess.run([sys.executable, "-m", "evote", *command], check=True, capture_output=True)


@pytest.fixture(
    scope="module", params=[shared_chromium, pytest.param(shared_firefox, marks=pytest.mark.exhaustive)]
)
def left(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Left]:
    root = tmp_path_factory.mktemp("left") / "over"
    chance = random.Random(56)
    voters = electorate(chance)
    rows = [
        {
            **one.row,
            "contests": CONTEST,
            "number": "",  # they type the RPPS number, which is long enough to be searched for
            "rpps": one.row["number"],
        }
        for one in chance.sample(voters, len(voters))
    ]
    found = Left(root, voters)
    with pytest.MonkeyPatch.context() as patch:
        for name, folder in (("HOME", "home"), ("TMPDIR", "tmp")):
            (root / folder).mkdir(parents=True)
            patch.setenv(name, str(root / folder))
        patch.delenv("EVOTE_STATE_HOME", raising=False)
        table = "\n".join([HEADER, *(",".join(map(row.get, HEADER.split(","))) for row in rows), ""])
        make_election(found.election, "toy-512", voters=table, draft=week_long_draft())
        (root / "office" / "voters.csv").write_text(table, encoding="utf-8")
        with voting_site(root / "office") as site:
            with request.param(root / "browser", site) as shared:
                ways = [vote_with_own_device] * DEVICES
                ways.insert(
                    4, partial(vote_at_a_shared_computer, *shared)
                )  # this voter chooses the first list
                ways.insert(AT_A_SHELL, lambda _, voter: vote_at_a_shell(found, voter))
                for voter, way in zip(voters, ways, strict=True):
                    begun = int(time.time())
                    way(site, voter)
                    voter.span = begun, int(time.time())
            end(found, site)
        yield found


@pytest.fixture(scope="module")
def found(left: Left) -> dict[str, list[dict[tuple[str, object], int]]]:
    """Search everything; return the places of facts, file by file."""
    published = left.ballots()
    facts = {("choice", one): [one] for one in LISTS} | {("form", "state"): ["radio", "input[@name='choice'"]}
    for number, voter in enumerate(left.voters):
        facts["person", number] = voter.person
        facts["ballot", number] = voter.ballot + published[voter.leaf]
        seconds = range(voter.span[0], voter.span[1] + 1)
        facts["hour", number] = [
            str(one) for one in seconds if one % 60
        ]  # the bureau's acts have full minutes
    places = Search(facts).folder(left.root)
    for name, parts in places.items():
        if name.startswith("browser/startupCache/"):
            for part in parts:  # Firefox ships a list of add-ons, and one's id begins with this first name
                part.pop(("choice", "olivier"), None)
    return places


def kinds(parts: list[dict[tuple[str, object], int]]) -> set[str]:
    """Return what kinds of facts a file holds; what names all lists, as the manifest, tells no choice."""
    chosen = [{fact for fact in part if fact[0] == "choice"} for part in parts]
    told = {fact for some in chosen if len(some) < len(LISTS) for fact in some}
    return {kind for part in parts for kind, _ in part.keys() - set().union(*chosen) | told}


def test_disk_scan_for_leftover_data_finds_voters_and_ballots_in_known_files(found) -> None:
    for name, kind in {
        "office/election/private/register.db": "person",
        "office/site.db": "person",
        "office/election/private/box.db": "ballot",
        "office/election/published/record.tar": "ballot",
        "archive/bundle.tar": "ballot",
    }.items():
        assert (
            sum(one == kind for one, _ in {fact for part in found[name] for fact in part}) == DEVICES + 2
        ), name


def test_no_leftover_file_links_voter_to_ballot_or_choice(found) -> None:
    tied = {name: kinds(parts) for name, parts in found.items() if {"person"} < kinds(parts) - {"hour"}}
    assert tied == {}


def holding(found, folders: tuple[str, ...], *wanted: str) -> list[str]:
    """Return the files below some folders that hold facts of some kinds."""
    return [name for name, parts in found.items() if name.startswith(folders) and kinds(parts) & {*wanted}]


def test_shared_computer_retains_no_voter_identity_ballot_or_choice(left: Left, found) -> None:
    stored = left.root / "browser" / "Default" / "Local Storage"
    if stored.exists():  # Chromium's: the ballot is there, sealed
        files = [path.read_bytes() for path in stored.rglob("*.log")]
        assert re.search(rb"[0-9a-f]{64}.{1,9}\[\"[\w-]{2000}", b"".join(files), re.DOTALL)
    assert holding(found, ("browser/", "tmp/"), "person", "ballot", "choice", "form") == []


def test_shell_history_and_process_list_reveal_no_ballot_or_choice(left: Left, found) -> None:
    voter, shown = left.voters[AT_A_SHELL], b"\n".join(left.commands)
    assert holding(found, ("shell/",), "person") == ["shell/history"]  # it is kept
    assert holding(found, ("shell/",), "ballot", "choice") == []
    assert voter.row["voter"].encode() in shown
    assert not [one for one in (*LISTS, voter.reference) if one.encode() in shown]


def test_published_and_archived_files_name_no_voter_or_system_user(left: Left, found) -> None:
    given = ("office/election/record/", "office/election/published/", "stick/", "archive/")
    assert holding(found, given, "person") == []
    closed = read_purge(left.election).closed
    for path in (left.election / "published" / "record.tar", left.root / "archive" / "bundle.tar"):
        with tarfile.open(path) as archive:
            owners = {(one.uid, one.gid, one.uname, one.gname, one.mtime) for one in archive}
        assert owners == {(0, 0, "", "", closed)}


def test_no_leftover_file_reveals_ballot_arrival_time_or_order(left: Left, found) -> None:
    """Orders are compared pair by pair: by chance as many stand one way as the other."""
    for name, parts in found.items():
        if "ballot" not in kinds(parts):
            continue
        assert "hour" not in kinds(parts), name
        assert (left.root / name).stat().st_mtime > left.voters[-1].span[1], name
        for part in parts:
            places = [part[fact] for fact in sorted(part) if fact[0] == "ballot"]
            pairs = [first < second for first, second in combinations(places, 2)]
            if len(places) >= DEVICES:
                assert abs(2 * sum(pairs) - len(pairs)) < 5 * spread(len(places)), name


def spread(number: int) -> float:
    """Return the standard deviation of Kendall's statistic for random orders."""
    return (number * (number - 1) * (2 * number + 5) / 18) ** 0.5


@pytest.fixture
def put_back(left: Left, tmp_path: Path) -> Iterator[None]:
    """Restore the office's files for the other tests. It knows where its shares lie, so a copy would not do."""
    copy_folder(left.root / "office", tmp_path / "office")
    yield
    shutil.rmtree(left.root / "office")
    copy_folder(tmp_path / "office", left.root / "office")


@pytest.mark.usefixtures("put_back")
def test_purge_after_two_years_removes_voter_and_ballot_data(left: Left) -> None:
    """What purge and the site's own command leave is searched again."""
    delete_due(left.election, by="Bea", now=read_purge(left.election).due)
    settings = {
        "DJANGO_SETTINGS_MODULE": "voting_site.settings",
        "ELECTIONS": str(left.election),
        "HOST": "localhost",
        "SECRET": "of a test",
        "SITE_DATABASE": str(left.root / "office" / "site.db"),
        "WITHOUT_TLS": "1",
    }
    command = [sys.executable, "-m", "django", "forget_voters"]
    subprocess.run(command, env=os.environ | settings, check=True, capture_output=True)
    facts = {number: [*voter.person, *voter.ballot] for number, voter in enumerate(left.voters)}
    kept = Search(facts).folder(left.root / "office")
    assert [name for name in kept if not name.startswith(("voters.csv", "said-"))] == []
