# SPDX-License-Identifier: GPL-3.0-or-later
"""Start the FastAPI site, its scheduler and two toy votes, in a temporary SQLite database. Ctrl-C ends it."""

import os
import secrets
import threading
from argparse import ArgumentParser
from datetime import UTC, datetime, timedelta
from tempfile import TemporaryDirectory
from urllib.parse import quote

import uvicorn

from evote import Draft, KeyPolicy
from evote.manifest import Contest, Timetable

parser = ArgumentParser(description=__doc__)
parser.add_argument("--port", type=int, default=8000)
parser.add_argument("--minutes", type=int, default=5, help="how long the first vote stays open")
given = parser.parse_args()

with TemporaryDirectory(ignore_cleanup_errors=True) as folder:
    site = f"http://localhost:{given.port}"
    os.environ.update(
        EVOTE_DATABASE=f"sqlite:///{quote(folder)}/votes.db",
        EVOTE_KEY=secrets.token_hex(32),
        VOTES_URL=f"{site}/votes",
        SECRET=secrets.token_hex(),
    )
    import club
    from fastapi_site import app
    from voting import make_draft, votes

    def toy_vote(name: str, title: str, minutes: int) -> Draft:
        """Describe a vote that opens now, has no grace period to wait for, and shows a result after one ballot."""
        contest = Contest.of_lists(title, {"Blue": ["Ann", "Ben"], "Green": ["Cat", "Dan"]}, seats=2)
        opens = datetime.now(UTC).replace(microsecond=0)
        closes = opens + timedelta(minutes=minutes)
        hours = Timetable.make(opens=opens, closes=closes)
        return make_draft(name, contest.replace(accept_small=True), opens, closes).replace(
            mode="TEST", parameters="toy-512", timetable=hours
        )

    members = club.names_by_id()
    draft = toy_vote("council", "Council", given.minutes).replace(policy=KeyPolicy.server_held(club.NAME))
    council = votes.create("council", draft, voters=members)
    votes.create("with-trustees", toy_vote("with-trustees", "Council, with trustees", 30), voters=members)

    votes.tick()  # which also has the trustees' links printed
    print(f"Election id: {council.election_id}")
    print(f"Ada Roy runs the votes at {site}/votes/_organiser/")
    print(f"Vote within {given.minutes} minutes at {council.url}", flush=True)

    threading.Thread(target=votes.run, daemon=True).start()
    uvicorn.run(app, port=given.port, log_level="warning")
