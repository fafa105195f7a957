# SPDX-License-Identifier: GPL-3.0-or-later
"""The terminal guide's commands, as printed: from the example files to published minutes, in mode REAL at 3072 bits.

The dealer's primes are known and the activation codes are cheap to stretch. The site is a real server.
Its commands and pages are read in French, and an English word in them fails the test.
"""

from __future__ import annotations

import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tarfile
from collections.abc import Iterator
from contextlib import closing, contextmanager
from datetime import date, timedelta
from pathlib import Path
from time import time
from unittest.mock import patch

import httpx
import pytest
import time_machine

import evote
from evote._core.crypto.password_encryption import TOY_COST
from evote._core.record import paths
from evote._core.record.signed_acts import MinutesAct
from evote._core.record.tally import SeatsRecord
from support.bureau_at_terminal import DESTROY_SHARES, BureauAtTerminal
from support.french import english_on_page, english_words
from support.guide_blocks import DOCS, blocks
from support.known_primes import known_primes
from support.message_providers import providers
from support.openid_provider import ISSUER, at_provider, provider  # noqa: F401 - fixtures
from support.ports import reserved_port
from support.scripted_terminal import ScriptedTerminal
from support.site_commands import environment, evote_site
from support.waiting import wait_until

ENGLISH, FRENCH = DOCS / "terminal.md", DOCS / "fr" / "terminal.md"
EXAMPLES = DOCS.parent / "examples" / "hospital"
# The page's dates are moved, so that the steps before the opening run on the real clock, as Django's does.
DAYS = {"2027-06-08": date.today() + timedelta(20), "2027-06-15": date.today() + timedelta(27)}
SERVER = {
    "LANGUAGE": "fr",
    "OPENID": ISSUER,
    "OPENID_DISCOVERY": f"{ISSUER}/.well-known/openid-configuration",
    "WORKERS": "1",
}
"""The server's environment. It names the stand-in for Pro Santé Connect, so the file has only what the page says."""
VOTES = ["liste-chene"] * 7 + ["liste-erable"] * 4 + ["blank"]


def commands_of(page: Path) -> list[list[str]]:
    """Return the commands of the hospital doctors' election, which alone are printed without a prompt."""
    typed = [block for block in blocks(page, "console") if not block.startswith("$")]
    lines = "".join(typed).replace("\\\n", "").splitlines()
    return list(map(shlex.split, lines))


def test_both_languages_give_the_same_commands() -> None:
    def without_values(page: Path) -> list[list[str]]:
        return [[*words[:3], *filter(re.compile("--").match, words)] for words in commands_of(page)]

    assert without_values(FRENCH) == without_values(ENGLISH)
    assert len(commands_of(ENGLISH)) == 15


class Commissioner:
    """Types the page's commands in their order, and moves the clock of this process and of the server."""

    def __init__(self, clock: time_machine.Traveller) -> None:
        self.commands, self.other_prompts = iter(commands_of(FRENCH)), 0
        self._clock = clock
        Path("clock").write_text("0")

    def move_to(self, moment: int) -> None:
        self._clock.move_to(moment)
        Path("clock.new").write_text(str(int(moment - time_machine.escape_hatch.time.time())))
        Path("clock.new").replace("clock")

    def next(self, program: str, command: str) -> list[str]:
        words = next(self.commands)
        assert words[:2] == [program, command]
        return [re.sub("|".join(DAYS), lambda day: str(DAYS[day[0]]), word) for word in words[1:]]

    def evote(self, command: str) -> closing[ScriptedTerminal]:
        state = {"EVOTE_STATE_HOME": str(Path("state").absolute())}
        return closing(ScriptedTerminal(Path.cwd(), *self.next("evote", command), environment=state))

    def site(self, command: str) -> str:
        said = evote_site(*self.next("evote-site", command), **SERVER)
        assert not english_words(said), said
        return said

    def answer(self, terminal: ScriptedTerminal, *dialogue: tuple[str, str]) -> None:
        for prompt, line in dialogue:
            terminal.see(prompt)
            terminal.type(line)
            self.other_prompts += 1
        assert terminal.end() == 0, terminal.text


def complete_site(mail_port: str) -> None:
    """Edit the legal texts and the settings, as the page says."""
    for page in Path("site/pages").iterdir():
        page.write_text(re.sub(r"\[[^]]*\](?!\()", "Filled in", page.read_text()))
    settings = Path("site/settings.toml")
    text = settings.read_text(encoding="utf-8").replace('EMAIL_HOST = ""', 'EMAIL_HOST = "localhost"')
    text = text.replace("EMAIL_PORT = 25", f"EMAIL_PORT = {mail_port}")
    settings.write_text(text + blocks(FRENCH, "toml")[0], encoding="utf-8")


@contextmanager
def serving(words: list[str]) -> Iterator[httpx.Client]:
    port = reserved_port()
    clock = {
        "PYTHONPATH": str(Path(__file__).parents[1] / "support" / "controlled_server"),
        "CLOCK_FILE": str(Path("clock").absolute()),
    }
    with Path("site.log").open("wb") as log:
        command = [sys.executable, "-m", "voting_site", *words]
        process = subprocess.Popen(
            command,
            env=environment(**clock, **SERVER, PORT=str(port)),
            stdout=log,
            stderr=log,
            start_new_session=True,
        )
    headers = {"Host": "vote.example.org", "X-Forwarded-Proto": "https", "Accept-Language": "fr"}
    try:
        wait_until(lambda: "startup complete" in Path("site.log").read_text(), Path("site.log").read_text)
        with httpx.Client(base_url=f"http://127.0.0.1:{port}", headers=headers, timeout=60) as client:
            yield client
    finally:
        os.killpg(process.pid, signal.SIGKILL)
        process.wait()


def vote(office: evote.Office) -> None:
    electors = [voter.id for voter in office.voters() if voter.slots[0].contest == "cspm-3"]
    with evote.BallotBox.open("election") as box:
        for voter, choice in zip(electors, VOTES, strict=False):
            ballot = evote.encrypt_ballot(box.public, box.slot(voter, "cspm-3"), evote.Choice(choice))
            box.cast(voter, ballot.to_bytes())


@pytest.fixture
def commissioner(tmp_path, monkeypatch) -> Iterator[Commissioner]:
    monkeypatch.chdir(shutil.copytree(EXAMPLES, tmp_path / "work"))
    with (
        time_machine.travel(time()) as clock,
        known_primes("evote-3072"),
        patch("evote.office.ceremony.dealer_key_generation.STANDARD_COST", TOY_COST),
    ):
        yield Commissioner(clock)


@pytest.mark.exhaustive
@pytest.mark.usefixtures("at_provider")
def test_page_leads_from_example_files_to_published_minutes(commissioner, tmp_path) -> None:
    with commissioner.evote("setup") as terminal:
        commissioner.answer(terminal, ("ballot audit? (yes/no)", "no"), ("people vote? (yes/no)", "no"))
    assert "24 contests, 69 lists, 855 candidates; lists with a profession de foi: 69." in terminal.text
    office = evote.Office("election")
    bureau = BureauAtTerminal(tmp_path / "sticks", [member.name for _, member in office.draft.policy.members])
    with commissioner.evote("ceremony") as terminal:
        bureau.sit(terminal)
    assert (office.election.manifest.mode, len(bureau.names)) == ("REAL", 6)

    assert "Comptes\xa0: 537." in commissioner.site("setup")
    commissioner.site("make-officer")
    with providers() as (_, mails, settings):
        complete_site(settings["EMAIL_PORT"])
        assert "Il ne manque rien." in commissioner.site("check")
        with serving(commissioner.next("evote-site", "serve")) as site:
            commissioner.site("invite")
            wait_until(lambda: len(mails.delivered) == 537, lambda: str(len(mails.delivered)))

            commissioner.move_to(office.election.timetable.opens)
            with commissioner.evote("ceremony") as terminal:
                bureau.sit(terminal)
            for path in ("/", "/sign-in/"):
                assert not english_on_page(site.get(path).raise_for_status().text), path
            vote(office)

            commissioner.move_to(office.election.timetable.grace_ends)
            with commissioner.evote("tally") as terminal:
                bureau.sit(terminal)
            for command, written in (("minutes", "minutes/minutes-fr.pdf"), ("attendance", "attendance.pdf")):
                with commissioner.evote(command) as terminal:
                    commissioner.answer(terminal)
                assert Path(written).read_bytes().startswith(b"%PDF")
            commissioner.site("publish-results")
            commissioner.site("announce")
            results = site.get("/results/").raise_for_status().text
            minutes = re.search(r'href="([^"]*minutes-fr\.pdf)"', results)
            assert "Liste Chêne (3)" in results
            assert not english_on_page(results)
            assert site.get(minutes[1]).content.startswith(b"%PDF")

    with commissioner.evote("archive") as terminal:
        dialogue = [("Name of person 1:", "Ada"), ("Name of person 2:", "Bo")]
        for code in ("walnut harbour fiddle crayon", "amber tunnel violin parsley"):
            dialogue += [("(hidden):", code), ("again:", code)]
        commissioner.answer(terminal, *dialogue)
    with tarfile.open("archive.tar") as archive:
        assert any(name.endswith("record/minutes.json") for name in archive.getnames())
    with commissioner.evote("tally") as terminal:
        bureau.sit(terminal, DESTROY_SHARES)
    assert not list(tmp_path.glob("sticks/*/*.share"))

    record = evote.RecordFolder(office.record)
    seats = record.read(paths.seats_path("cspm-3"), SeatsRecord)
    assert sorted(one.seats for one in seats.lists) == [0, 2, 3]
    assert len(record.read("minutes.json", MinutesAct).signers) == 6
    assert next(commissioner.commands, None) is None
    assert bureau.prompts.total() + commissioner.other_prompts <= 100
