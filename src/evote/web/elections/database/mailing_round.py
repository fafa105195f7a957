# SPDX-License-Identifier: GPL-3.0-or-later
"""One mailing on its way through the roll: in which order, whether it still concerns a voter, and in which words."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import replace
from functools import cached_property, partial

from evote.board.api import context_of
from evote.board.attendance import marks_of
from evote.board.proxies import holder_of, holders_in_force
from evote.storage.sql_board.named_votes import read_versions
from evote.web._hosting.notifications import Message
from evote.web._hosting.page_memo import one_page
from evote.web._hosting.screens import mailing_wording as words
from evote.web._hosting.screens.page_locale import active_language
from evote.web._hosting.screens.page_locale import gettext as _
from evote.web._hosting.screens.vote_state import VoteState
from evote.web._hosting.screens.vote_status import vote_status_of
from evote.web.elections.database.mailings import Request, course_of
from evote.web.elections.database.on_board import OnBoard
from evote.web.elections.voter_state import open_contests


class MailingRound:
    """It may take hours, so it follows the vote. What is the same for all voters is read at most once a second."""

    def __init__(self, stage: OnBoard, request: Request) -> None:
        self.stage, self.request = stage, request
        self._served = stage.sealed()
        self._seen: object = None

    @cached_property
    def message(self) -> Message:
        """The message to the whole roll, in a secret order: the stored progress has the places of those who fail."""
        place = partial(self._served.derive_secret, f"order of {self.request.key}")
        return replace(self.request.message, recipients=tuple(sorted(self.stage.names, key=place)))

    def secret_id(self, message_id: str) -> str:
        """Return an id that the host may keep. The outbox's own could be matched with the roll without any key."""
        return self._served.derive_secret("id of a mailing", message_id)[:32]

    def is_due(self, now: float) -> bool:
        """Tell whether it may go on. Call it before each voter."""
        rows = self.stage.rows
        if (seen := (int(now), read_versions(rows.database, [rows.name]))) != self._seen:
            with one_page():
                # After a correction of names, the vote has another stage.
                is_current = self.stage.votes.stage(rows.name) is self.stage
                self._is_due = is_current and course_of(self.stage, self.request) == "due"
                if self._is_due:
                    self._read_vote()
            self._seen = seen
        return self._is_due

    def _read_vote(self) -> None:
        self._open, self._proxies = open_contests(self._served), self._served.all_proxies
        self._holders = holders_in_force(self._proxies)
        self._givers: dict[str, list[str]] = defaultdict(list)
        for giver, holder in self._holders.items():
            self._givers[holder].append(giver)
        self._by_language: dict[str, tuple[str, str]] = {}

    def concerns(self, voter: str) -> bool:
        """Tell whether a voter gets it. A reminder is for those who could cast a ballot now."""
        return self.request.name != "reminder" or any(
            not is_cast
            and contest in self._open
            and (holder_of(self._proxies, owner, contest) or owner) == voter
            for owner in (voter, *self._givers.get(voter, ()))
            for contest, is_cast in marks_of(context_of(self.stage.board), owner).items()
        )

    def word(self, voter: str) -> tuple[str, str]:
        """Return a voter's subject and text, in the active language."""
        served, manifest = self._served, self.stage.plan
        event, url = manifest.event, f"{self.stage.votes.settings.url}/{self.stage.name}/"
        if self.request.name == "result":
            wording = words.results(event, url)
        else:
            hours, notices = self._hours_and_notices()
            proxies = [words.proxy_held(served.name_of(giver)) for giver in self._givers.get(voter, ())]
            if voter in self._holders:
                proxies.append(words.proxy_given(served.name_of(self._holders[voter])))
            paragraphs = [words.lines(*proxies), words.voting_code_notice([manifest]), notices]
            if self.request.name == "reminder":
                wording = words.reminder(event, hours, url, paragraphs)
            else:
                paragraphs.append(
                    _("%(label)s: %(value)s") % {"label": _("Election ID"), "value": served.id.hex()}
                )
                link = words.link_to_vote(url)
                wording = words.invitation(event, hours, link, paragraphs, is_update=self.request.is_update)
        text = wording.body(event, self.stage.names[voter])
        if manifest.mode == "TEST":
            text = _("Test election. Results are not binding.") + f"\n\n{text}"
        return wording.subject, text

    def _hours_and_notices(self) -> tuple[str, str]:
        if (language := active_language()) not in self._by_language:
            with one_page():
                status = vote_status_of(self._served)
                notices = words.ballot_notices(VoteState([self._served]), status)
                paper = status.open_paper.lines if status.open_paper else ()
                is_reminder = self.request.name == "reminder"
                hours = words.hours_of(status, closing_only=is_reminder, event=self.stage.plan.event)
            self._by_language[language] = hours, words.lines(*notices, *paper)
        return self._by_language[language]
