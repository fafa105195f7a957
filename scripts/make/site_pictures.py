# SPDX-License-Identifier: GPL-3.0-or-later
"""Pictures of every page of the voting site: in French on a phone, in English on a large screen.

    python scripts/make/site_pictures.py           write docs/pictures/voting-site/
    python scripts/make/site_pictures.py FOLDER    write them there, uncut and in full size, to look at

With `--questions`, only ballots of questions are taken.

Needs the extra `dev` and Chromium. Codes, references and times differ from run to run.
"""

from __future__ import annotations

import io
import random
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING
from unittest.mock import patch

from PIL import Image

if TYPE_CHECKING:
    from support.site_browser import Person

ROOT = Path(__file__).parents[2]
PICTURES = ROOT / "docs" / "pictures" / "voting-site"
WIDEST, HIGHEST = 720, 1500
HOUR = 3600
BUSY = (14, 31, 42, 36, 52, 47, 29, 25, 33, 21)
"""Synthetic voters in each of the hours that have passed."""


def small(image: Image.Image) -> Image.Image:
    """Return a screenshot as the manual keeps it."""
    width = min(image.width, WIDEST)
    image = image.resize((width, image.height * width // image.width), Image.Resampling.LANCZOS)
    return image.crop((0, 0, width, min(image.height, HIGHEST)))


def busy_election(folder: Path) -> None:
    """Make an election that opened some hours ago, with ballots in each of them."""
    from evote import BallotBox
    from evote.manifest import Publication, Timetable
    from support import honest_server
    from voting_site import demo

    opens = (int(time.time()) // HOUR - len(BUSY) + 1) * HOUR
    closes = opens + 176 * HOUR
    week = {
        "timetable": Timetable.make(opens=opens, closes=closes, grace_ends=closes + 1200),
        "publication": Publication.make(times=(opens + 24 * HOUR,), audience="bureau", delay=600),
    }
    draft = demo.invented_demonstration_draft(opens, "toy-512", 5).model_copy(update=week)
    crowd = {f"v{number}": (f"cspm-{number % 3 + 1}", "csn", "cd") for number in range(3 * sum(BUSY))}
    rows = "".join(f"{voter},,,{voter},,,,{';'.join(contests)},\n" for voter, contests in crowd.items())
    with patch.object(demo, "invented_demonstration_draft", lambda *_: draft):
        demo.make_election(folder / "election", "toy-512", demo.VOTERS + rows, opens_in=1)
    (folder / "voters.csv").write_text(demo.VOTERS, encoding="utf-8")
    chance, waiting = random.Random(1), iter(crowd)  # noqa: S311 - for a picture
    for hour, voters in enumerate(BUSY):
        with BallotBox.open(folder / "election", clock=lambda now=opens + hour * HOUR: now) as box:
            if not hour:
                box.open_vote()
            for voter in (next(waiting) for _ in range(voters)):
                for contest in crowd[voter]:
                    choices = ["blank", *(one.id for one in draft.contest(contest).lists)]
                    (choice,) = chance.choices(choices, (4, 41, 29, 17, 7, 5)[: len(choices)])
                    box.cast(voter, honest_server.encrypt(box, voter, contest, choice).to_bytes())


def election_of_questions(folder: Path) -> None:
    """Make an election for a works council and a board, with a crowd that has voted."""
    from evote.demo.scripted_bureau import plan_answers
    from evote.manifest.templates import board, sample_key_policy, template_draft, works_council
    from voting_site.demo import make_from_draft

    contests = (works_council(0).contests[0], *board(0).contests)
    opens, event = int(time.time()) - 60, "Élections professionnelles"
    draft = template_draft(event, "toy-512", opens, 8, contests, sample_key_policy(), event=event)
    make_from_draft(folder, draft, plan_answers(draft, 80, random.Random(1)))  # noqa: S311 - for a picture


def questions(person: Person) -> Iterator[str]:
    """Tick names, then strike one out; yield each page's name while it is shown."""
    person.sign_in()
    person.open_ballot("conseil")
    for place in (1, 2):
        person.page.locator(".option input").nth(place).check()
    yield "names"
    person.click("My ballots")
    person.open_ballot("titulaires")
    person.tick("syndicat-b")
    person.page.get_by_role("checkbox").nth(1).check()
    yield "strike"
    person.click("Continue")
    person.reads("Confirm my vote")
    yield "strike-recap"


def main(*arguments: str) -> None:
    """Visit every page, before the vote, during it and after."""
    target = [one for one in arguments if one != "--questions"]
    sys.path.insert(0, str(ROOT / "tests"))
    from support import site_tour
    from support.site_browser import LARGE, PHONE, Person, VotingSite, chromium, voting_site

    pictures = Path(*target) if target else PICTURES
    pictures.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as folder, chromium() as browser:

        def people(site: VotingSite) -> list[Person]:
            devices = (("hugo", "fr", PHONE), ("anna", "en", LARGE))
            return [
                Person(
                    browser.new_context(**device, timezone_id="Europe/Paris", reduced_motion="reduce"),
                    site,
                    name,
                    language,
                )
                for name, language, device in devices
            ]

        def take(person: Person, page: str) -> None:
            person.run("scrollTo(0, 0)")
            image = Image.open(io.BytesIO(person.picture())).convert("RGB")
            (image if target else small(image)).save(pictures / f"{page}-{person.language}.webp", quality=75)

        election_of_questions(Path(folder) / "questions")
        with voting_site(Path(folder) / "questions") as site:
            for person in people(site):
                for page in questions(person):
                    take(person, page)
            site.count()
            for person in people(site):
                person.visit("/results/")
                take(person, "strike-results")
        if "--questions" in arguments:
            return
        with voting_site(Path(folder) / "sealed", opens_in=3 * 86400 - 5000) as site:
            for person in people(site):
                person.visit()
                take(person, "before")
        busy_election(Path(folder) / "open")
        with voting_site(Path(folder) / "open", CHECK_MINUTES="1440") as site:
            references: list[str] = []
            for voter, officer in zip(people(site), people(site), strict=True):
                for page in site_tour.the_guide(voter, references):
                    take(voter, page)
                for page in site_tour.the_office(officer):
                    take(officer, page)
            site.count()
            for person in people(site):
                for page in site_tour.after_the_count(person, references[0]):
                    take(person, page)


if __name__ == "__main__":
    main(*sys.argv[1:])
