# SPDX-License-Identifier: GPL-3.0-or-later
"""Creating or changing a vote in a database as far as that stores nothing."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING

from evote._core.manifest.draft import Draft
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.web.elections.database import creation
from evote.web.elections.database.change import change_vote
from evote.web.elections.database.stage import Stage
from evote.web.elections.review import Review, Reviewer
from evote.web.elections.setup import arguments
from evote.web.elections.setup.arguments import Voters
from evote.web.elections.setup.change import verify_reason
from evote.web.elections.votes import Prepare

if TYPE_CHECKING:
    from evote.web.elections.database.votes import DatabaseVotes


def review_creation(
    votes: DatabaseVotes,
    name: str,
    draft: Draft,
    voters: Voters | None,
    attachments: Mapping[str, bytes] | None,
    prepare: Prepare,
    language: str,
) -> Review:
    """Take the steps of `Elections.create`, each as far as it can do without those that were refused."""
    found, roll, files = Reviewer(), None, {}
    with found.about("name"):
        arguments.verify_name(name)
        creation.verify_name_free(votes, name)
    with found.about("draft"):
        draft = arguments.checked_draft(votes.settings, draft)
    if not isinstance(draft, Draft):
        return found.result(language)  # type: ignore[unreachable]
    with found.about("origin"):
        arguments.verify_own_origin(votes, name, draft)
    with found.about("voters"):
        roll = creation.required_roll(None if voters is None else arguments.checked_roll(voters, draft))
    with found.about("attachments"):
        files = arguments.checked_attachments(attachments, draft)
    with found.about("url"):
        creation.verify_site(votes, draft)
    with found.about("url"):
        rows = creation.unstored_rows(votes, str(name), draft, "preparation", create="later")
        with found.about("draft"):
            creation.stage_vote(votes, rows, draft, roll, files, found.inspecting(prepare))
    return found.result(language)


def review_change(
    stage: Stage, draft: Draft | None, voters: Voters | None, reason: str, prepare: Prepare, language: str
) -> Review:
    """Take the steps of `Vote.change`."""

    def next_roll(draft: Draft) -> PreparedRoll | None:
        roll = None  # after a refusal, the rest is checked with the present roll
        with found.about("voters"):
            roll = None if voters is None else arguments.checked_roll(voters, draft)
        return roll  # noqa: RET504 - the block may be left early

    found = Reviewer()
    with found.about("reason"):
        verify_reason(reason)
    with found.about("draft"):
        reason = "-" if found.errors else reason
        change_vote(stage, draft, next_roll, reason, found.inspecting(prepare), dry_run=True)
    stage.rows.current_entry()  # a refusal may only mean that the vote has reached its next stage
    return found.result(language)
