# SPDX-License-Identifier: GPL-3.0-or-later
"""`VoteAdmin`: creating and correcting the votes of `Elections` in Django's admin. It needs Django."""

from __future__ import annotations

import logging
from collections.abc import Callable, Iterable, Mapping
from hashlib import sha256
from typing import Any, ClassVar, cast

from django import forms
from django.contrib import admin, messages
from django.contrib.admin.utils import flatten_fieldsets
from django.db import DatabaseError
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect, QueryDict
from django.urls import reverse
from django.utils.html import format_html
from django.utils.translation import get_language

from evote._core.manifest.draft import Draft
from evote._core.manifest.trustee_threshold_policy import KeyPolicy
from evote.errors import REFUSALS
from evote.languages import hour_in_words, translate, using_zone
from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.phrases import Phrase
from evote.web._hosting.served_election import ELECTION_FAILURES
from evote.web.elections.api import Elections
from evote.web.elections.database.overview import BEFORE_THE_OPENING
from evote.web.elections.organiser.pages import SERVER_PROBLEM
from evote.web.elections.review import FieldMessage, Review
from evote.web.elections.site_settings import ORGANISER

__all__ = ["VoteAdmin"]
log = logging.getLogger("evote.web")


class _VoteForm(forms.ModelForm):  # type: ignore[type-arg]
    evote_warned = forms.CharField(required=False, widget=forms.HiddenInput)
    vote_admin: VoteAdmin

    def clean(self) -> None:
        super().clean()
        if self.errors:
            return
        review = self._review()
        # Once saved, a vote may open at once, so a warning must come before. It stops the form only once.
        digest = sha256(repr(review.warnings).encode()).hexdigest()
        is_news = review.warnings and self.cleaned_data["evote_warned"] != digest
        for found in review.errors or (review.warnings if is_news else ()):
            field = self.vote_admin.field_of.get(found.field, found.field)
            self.add_error(field if field in self.fields else None, found.text)
        if is_news and not review.errors:
            self.add_error(
                None, _say(Phrase("These are only warnings. If all is as you want it, save again."))
            )
            data = cast("QueryDict", self.data).copy()
            data[self.add_prefix("evote_warned")] = digest
            self.data = data

    def _review(self) -> Review:
        owner, is_new = self.vote_admin, self.instance._state.adding  # noqa: SLF001 - Django's public API
        data = {**vars(self.instance), **self.cleaned_data}  # the name is read-only in a correction
        name = data[self.instance._meta.pk.name]  # noqa: SLF001 - Django's public API
        try:
            draft = owner.draft(data)
            self.arguments: dict[str, Any] = {"draft": draft, "voters": owner.voters(data)}
        except REFUSALS as error:
            return Review((FieldMessage(error.argument, _say(error.phrase)),), ())
        if is_new:
            return owner.votes.review(name, language=_language(), **self.arguments)
        vote = owner.votes[name]
        # The key is bound to the trustees' names as they were. To correct one must not block every other correction.
        if _without_names(draft.policy) == _without_names(policy := vote.draft.policy):
            self.arguments["draft"] = draft.replace(policy=policy)
        self.arguments["reason"] = translate(draft.languages[0], Phrase("A correction by the organiser."))
        return vote.review_change(language=_language(), **self.arguments)


def _without_names(policy: KeyPolicy) -> list[object]:
    return [(group.threshold, [member.id for member in group.members]) for group in policy.groups]


def _language() -> str:
    return (get_language() or "en").partition("-")[0]


def _say(text: Phrase) -> str:
    return translate(_language(), text)


class VoteAdmin(admin.ModelAdmin):  # type: ignore[type-arg]
    """The admin of a model of yours that holds what staff type. Its primary key, a slug, is the vote's name.

    Saving creates the vote, or corrects its ballot and roll until it opens. Errors appear beside their fields, and
    warnings need a second save. A vote can be deleted until it opens. "View on site" leads to its organiser's page.
    Set `votes`, and define `draft` and `voters`. Both get the form's values, by the name of each field.
    Only this form keeps row and vote together, so set neither `form` nor `list_editable`, and let no deletion cascade.

    Attributes:
        field_of: Your field for each `FieldMessage.field` or argument of another name. The rest appear at the top.
    """

    votes: ClassVar[Elections]
    field_of: ClassVar[Mapping[str, str]] = {
        "origin": "name",
        "contests": "candidates",
        "names": "candidates",
    }
    form = _VoteForm

    def draft(self, data: Mapping[str, Any], /) -> Draft:
        """Return the vote's draft. A refusal that it raises is shown in the form."""
        raise NotImplementedError

    def voters(self, data: Mapping[str, Any], /) -> Mapping[Any, str] | Iterable[Mapping[str, object]]:
        """Return the roll, as a dict or a list. It is read at each save, and at no other time."""
        raise NotImplementedError

    def get_form(self, request: HttpRequest, obj: Any = None, change: bool = False, **options: Any) -> Any:
        """Give the form this admin."""
        form: Any = super().get_form(request, obj, change, **options)
        form.vote_admin = self  # Django makes a new class for each request
        return form

    def get_fieldsets(self, request: HttpRequest, obj: Any = None) -> Any:
        """Add what your `fields` or `fieldsets` lack. Without the hidden field, no warning could be passed."""
        fieldsets = super().get_fieldsets(request, obj)
        shown = flatten_fieldsets(fieldsets)
        missing = [name for name in ("evote_warned", *(["vote"] if obj else [])) if name not in shown]
        return [*fieldsets, (None, {"fields": missing})] if missing else fieldsets

    def get_readonly_fields(self, request: HttpRequest, obj: Any = None) -> list[str]:
        """Add the name of an existing vote, and where it stands."""
        return [*super().get_readonly_fields(request, obj), *([self.opts.pk.name, "vote"] if obj else [])]

    def vote(self, obj: Any) -> str:
        """Show the closing time in force, which an extension makes differ from the model's."""
        if obj.pk not in self.votes:
            return "-"
        with using_zone(self.votes._votes.settings.zone.key):  # noqa: SLF001 - of this package
            time = hour_in_words(int(self.votes[obj.pk].closes.timestamp()))
        closes, link = (
            Phrase("Closing time in force: {time}.", time=time),
            Phrase("Open the organiser's page"),
        )
        return format_html('{} <a href="{}">{}</a>', _say(closes), self.view_on_site(obj), _say(link))

    def view_on_site(self, obj: Any) -> str:
        """Return the address of the organiser's page."""
        return f"{self.votes._votes.settings.url}/{ORGANISER}/{obj.pk}/"  # noqa: SLF001 - of this package

    def save_related(self, request: HttpRequest, form: _VoteForm, formsets: Any, change: bool) -> None:
        """Save the vote after all your rows, since only those are undone if the other fails."""
        super().save_related(request, form, formsets, change)
        obj = form.instance
        if change:
            self.votes[obj.pk].change(**form.arguments)
            if self.votes[obj.pk].mailings()["invitation"].asked:
                text = Phrase(
                    "The voters were invited. See on the organiser's page whether to invite them again."
                )
                self.message_user(request, _say(text), messages.WARNING)
        else:
            self.votes.create(obj.pk, **form.arguments)

    def changeform_view(self, request: HttpRequest, *arguments: Any, **options: Any) -> HttpResponse:
        """Answer a save that fails after its review, such as the second of a double click."""
        return self._answer(super().changeform_view, request, *arguments, **options)

    def delete_view(self, request: HttpRequest, *arguments: Any, **options: Any) -> HttpResponse:
        """Likewise a deletion that fails."""
        return self._answer(super().delete_view, request, *arguments, **options)

    def _answer(
        self, view: Callable[..., HttpResponse], request: HttpRequest, *arguments: Any, **options: Any
    ) -> HttpResponse:
        try:
            return view(request, *arguments, **options)
        except (DatabaseError, *REFUSALS) as error:
            log.warning("A vote could not be saved in the admin: %s", type(error).__name__)
            twice = Phrase(
                "This could not be saved, perhaps because it was sent twice. Look at the vote again."
            )
            cause = getattr(error, "phrase", twice)
        except ELECTION_FAILURES as error:  # its text may name servers and files
            log_for_operator(f"The admin cannot reach the votes: {error}")
            cause = SERVER_PROBLEM
        self.message_user(request, _say(cause), messages.ERROR)
        page = f"{self.admin_site.name}:{self.opts.app_label}_{self.opts.model_name}_changelist"
        return HttpResponseRedirect(reverse(page))

    def has_change_permission(self, request: HttpRequest, obj: Any = None) -> bool:
        """Allow it until ballots may have been cast."""
        return super().has_change_permission(request, obj) and (obj is None or self._is_unopened(obj.pk))

    def has_delete_permission(self, request: HttpRequest, obj: Any = None) -> bool:
        """Likewise, and for one vote at a time."""
        if obj is None or not super().has_delete_permission(request, obj):
            return False
        return obj.pk not in self.votes or self._is_unopened(obj.pk)

    def _is_unopened(self, name: str) -> bool:
        return name in self.votes and self.votes[name].status().stage in BEFORE_THE_OPENING

    def delete_model(self, request: HttpRequest, obj: Any) -> None:
        """Delete the vote too."""
        name = obj.pk
        super().delete_model(request, obj)
        if name in self.votes:
            self.votes.delete(name)
