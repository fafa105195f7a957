# SPDX-License-Identifier: GPL-3.0-or-later
"""Start the FastAPI site, its clock and two toy votes, in a temporary folder. Ctrl-C ends it."""

import os
import secrets
import threading
from argparse import ArgumentParser
from tempfile import TemporaryDirectory

import uvicorn

from evote.manifest import Contest

parser = ArgumentParser(description=__doc__)
parser.add_argument("--port", type=int, default=8000)
parser.add_argument("--minutes", type=int, default=5, help="how long the first vote stays open")
given = parser.parse_args()

with TemporaryDirectory(ignore_cleanup_errors=True) as folder:
    site = f"http://localhost:{given.port}"
    os.environ.update(VOTES_FOLDER=folder, VOTES_URL=f"{site}/votes", SECRET=secrets.token_hex())
    import club
    from fastapi_site import app
    from voting import start, votes

    lists = {"Blue": ["Ann", "Ben"], "Green": ["Cat", "Dan"]}
    contest = Contest.of_lists("Council", lists, seats=2).replace(accept_small=True)
    now, toy = int(club.now()), {"mode": "TEST", "parameters": "toy-512"}
    trustees = {member: club.MEMBERS[member] for member in ("ada", "bo", "cy")}
    start("council", contest, opens=now, closes=now + 60 * given.minutes, **toy)
    start("with-trustees", contest, opens=now, closes=now + 1800, trustees=trustees, **toy)
    votes.tick()
    print(f"Election id: {votes.box('council').public.id.hex()}")
    print(f"Vote within {given.minutes} minutes at {club.URL}/council/", flush=True)

    threading.Thread(target=votes.run, daemon=True).start()
    uvicorn.run(app, port=given.port, log_level="warning")
