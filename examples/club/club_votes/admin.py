# SPDX-License-Identifier: GPL-3.0-or-later
"""Saving a vote in the admin creates it, or corrects it until it opens."""

from typing import Any

import club
from django import forms
from django.contrib import admin, messages
from django.http import HttpRequest
from voting import make_draft, votes

from club_votes.models import Vote
from evote import EvoteError
from evote.manifest import Question, QuestionContest

FIELDS = {"origin": "name", "contests": "candidates", "names": "candidates"}
REASON = "A correction by the organiser."


class VoteForm(forms.ModelForm):
    def clean(self) -> None:
        if self.errors:
            return
        data, old = self.cleaned_data, self.instance.name
        try:
            names = [line for line in data["candidates"].splitlines() if line.strip()]
            question = Question.of_candidates(data["title"], names, seats=data["seats"])
            contest = QuestionContest.of_questions(data["title"], [question])
            draft = make_draft(old or data["name"], contest, data["opens"], data["closes"])
        except EvoteError as error:
            self.refuse(error.argument, str(error))
            return
        self.arguments: dict[str, Any] = {"draft": draft, "voters": club.names_by_id()}
        if old:
            self.review = votes[old].review_change(reason=REASON, **self.arguments)
        else:
            self.review = votes.review(data["name"], **self.arguments)
        for found in self.review.errors:
            self.refuse(found.field, found.text)

    def refuse(self, field: str, text: str) -> None:
        field = FIELDS.get(field, field)
        self.add_error(field if field in self.fields else None, text)


@admin.register(Vote)
class VoteAdmin(admin.ModelAdmin):
    form = VoteForm

    def view_on_site(self, vote: Vote) -> str:
        return f"/votes/_organiser/{vote.name}/"

    def get_readonly_fields(self, _request: HttpRequest, vote: Vote | None = None) -> list[str]:
        return ["name"] if vote else []

    def has_delete_permission(self, _request: HttpRequest, _vote: Vote | None = None) -> bool:
        return False

    def save_model(self, request: HttpRequest, vote: Vote, form: VoteForm, change: bool) -> None:
        vote.save()  # first, since only this is undone if the other fails
        if change:
            votes[vote.name].change(reason=REASON, **form.arguments)
        else:
            votes.create(vote.name, **form.arguments)
        for found in form.review.warnings:
            messages.warning(request, found.text)
