# SPDX-License-Identifier: GPL-3.0-or-later
"""Saving a vote in the admin creates it, or corrects it until it opens."""

from collections.abc import Mapping
from typing import Any

import club
from django.contrib import admin
from voting import make_draft, votes

from club_votes.models import Vote
from evote import Draft
from evote.manifest import Question, QuestionContest
from evote.web.django_admin import VoteAdmin


@admin.register(Vote)
class ClubVoteAdmin(VoteAdmin):
    votes = votes

    def draft(self, data: Mapping[str, Any]) -> Draft:
        names = [line for line in data["candidates"].splitlines() if line.strip()]
        question = Question.of_candidates(data["title"], names, seats=data["seats"])
        contest = QuestionContest.of_questions(data["title"], [question])
        return make_draft(data["name"], contest, data["opens"], data["closes"])

    def voters(self, _data: Mapping[str, Any]) -> dict[str, str]:
        return club.names_by_id()
