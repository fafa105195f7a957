# SPDX-License-Identifier: GPL-3.0-or-later
"""What the club's site already has: settings, members, mail and somewhere to keep results."""

import json
import os

NAME = "Riverside Chess Club"
DOMAIN = "club.example.org"
ZONE = "America/Chicago"
SECRETARY = "1"
TRUSTEES = {"1": "Ada Roy", "2": "Bo Duc", "3": "Cy Lam"}

# A database's address, which needs EVOTE_KEY too. Or a folder, for two databases and evote's own backups.
VOTES_PLACE = os.environ.get("EVOTE_DATABASE") or os.environ["VOTES_FOLDER"]
VOTES_URL = os.environ.get("VOTES_URL", "http://localhost:8000/votes")

# These need a folder: with an address, `Elections` refuses each in a sentence. A trial needs none of them.
REGISTER_URL = os.environ.get("VOTES_REGISTER_URL")
DATABASES = (REGISTER_URL, os.environ["VOTES_BOX_URL"]) if REGISTER_URL else None
BACKUP_TO = os.environ.get("VOTES_BACKUP_TO")
BACKUP_KEY = os.environ.get("VOTES_BACKUP_KEY")
SPARE = os.environ.get("VOTES_SPARE")


def names_by_id() -> dict[str, str]:
    """Return the members by the primary key of their account."""
    return {"1": "Ada Roy", "2": "Bo Duc", "3": "Cy Lam", "4": "Di Li", "5": "Ed Oh", "6": "Flo Ng"}


def language_of(member: str) -> str | None:
    """Return the language that a member has chosen, if any."""
    return {"6": "fr"}.get(member)


def mail(member: str, text: str) -> None:
    """Write to a member. Skip one who has left or has no address, and raise only if no mail can be sent."""
    print(f"To {member}: {text}", flush=True)


def save_results(name: str, results: object) -> None:
    print(f"Results of {name}: {json.dumps(results)}", flush=True)
