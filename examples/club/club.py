# SPDX-License-Identifier: GPL-3.0-or-later
"""What the club's site already has: settings, members, mail and somewhere to put news."""

import os
import time

URL = os.environ.get("VOTES_URL", "http://localhost:8000/votes")
DOMAIN = "club.example.org"  # with a vote's name, it makes the origin that every signature names
FOLDER = os.environ["VOTES_FOLDER"]
MEMBERS = {"ada": "Ada Roy", "bo": "Bo Duc", "cy": "Cy Lam", "di": "Di Li"}
now = time.time  # tests replace it


def mail(member, text):
    print(f"To {member}: {text}", flush=True)


def announce(name, results):
    for contest, result in results.items():
        counts = [question.outcome.votes for question in result.questions] if result else "withheld"
        print(f"Result of {name}, {contest}: {counts}", flush=True)
