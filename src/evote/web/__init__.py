# SPDX-License-Identifier: GPL-3.0-or-later
"""`Elections`, for votes inside your own site, and the web APIs of the ballot box and for trustees.

Requires `evote[web]`.

Spec: WEB
"""

from importlib.util import find_spec
from typing import TYPE_CHECKING

from evote._internal.lazy_imports import lazy_exports

if find_spec("fastapi") is None:
    raise ModuleNotFoundError(
        "evote.web needs the extra «web»; to install it: pip install fastapi uvicorn a2wsgi", name="fastapi"
    )

if TYPE_CHECKING:
    from evote.web._hosting.notifications import Notification
    from evote.web.app import SILENT, create_app
    from evote.web.background_ballot_publisher import logging_file_limit, publishing
    from evote.web.background_steps import advancing
    from evote.web.elections.api import Elections
    from evote.web.elections.database.mailings import Mailing
    from evote.web.elections.look import Look
    from evote.web.elections.lots import Tie
    from evote.web.elections.review import FieldMessage, Review
    from evote.web.elections.vote import Vote
    from evote.web.elections.voter_state import VoterState
    from evote.web.errors import AnotherVoter, BureauOnly, NotSignedIn, RequestRefused
    from evote.web.route_dependencies import Hook, verify_same_voter
    from evote.web.trustee_app import create_trustee_app

__all__ = [
    "SILENT",
    "AnotherVoter",
    "BureauOnly",
    "Elections",
    "FieldMessage",
    "Hook",
    "Look",
    "Mailing",
    "NotSignedIn",
    "Notification",
    "RequestRefused",
    "Review",
    "Tie",
    "Vote",
    "VoterState",
    "advancing",
    "create_app",
    "create_trustee_app",
    "logging_file_limit",
    "publishing",
    "verify_same_voter",
]

_HOMES = {
    "evote.web._hosting.notifications": ["Notification"],
    "evote.web.app": ["SILENT", "create_app"],
    "evote.web.background_ballot_publisher": ["logging_file_limit", "publishing"],
    "evote.web.background_steps": ["advancing"],
    "evote.web.elections.api": ["Elections"],
    "evote.web.elections.database.mailings": ["Mailing"],
    "evote.web.elections.look": ["Look"],
    "evote.web.elections.lots": ["Tie"],
    "evote.web.elections.review": ["FieldMessage", "Review"],
    "evote.web.elections.vote": ["Vote"],
    "evote.web.elections.voter_state": ["VoterState"],
    "evote.web.errors": ["AnotherVoter", "BureauOnly", "NotSignedIn", "RequestRefused"],
    "evote.web.route_dependencies": ["Hook", "verify_same_voter"],
    "evote.web.trustee_app": ["create_trustee_app"],
}
__getattr__ = lazy_exports(__name__, _HOMES)
