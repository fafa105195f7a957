# SPDX-License-Identifier: GPL-3.0-or-later
"""The form in which an organiser writes a mailing."""

from __future__ import annotations

import re
from typing import Any, Final

from django import forms
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from evote.web._hosting.screens.page_locale import language
from evote.web._hosting.screens.time_formatting import zone_words
from voting_site.languages import all_languages, offered_languages
from voting_site.outbox.models import Mailing

MAX_TEXT_LENGTH, MAX_TEXT_LINES = 2000, 40
"""What fits on a letter."""
_CONTROLS: Final = re.compile(r"[\x00-\x09\x0b-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069\ud800-\udfff]")


class MailingForm(forms.Form):
    """A mailing's own text, language and date. A valid form has changed `mailing`, without saving it."""

    subject = forms.CharField(
        label=_("Subject (optional)"),
        help_text=_("Leave it empty for the one in the preview."),
        required=False,
        max_length=150,
    )
    text = forms.CharField(
        label=_("Your message (optional)"),
        help_text=_(
            "Plain text of up to 2,000 characters, the same for everybody. The site adds the dates and the link."
        ),
        required=False,
        widget=forms.Textarea({"rows": 7}),
    )
    language = forms.ChoiceField(label=_("Language of what the site adds"))
    to_everybody = forms.BooleanField(
        label=_("Recipients"),
        help_text=_(
            "The site does not show who is reminded. But whoever reads the sending mailbox or the provider’s logs "
            "can see it. If that may be the employer or a candidate, write to everybody."
        ),
        widget=forms.Select(choices=(("", _("Those who have not voted")), ("1", _("Everybody")))),
        required=False,
    )
    start = forms.DateTimeField(
        label=_("When (optional)"),
        required=False,
        error_messages={"invalid": _("Enter a day and a time.")},
        widget=forms.DateTimeInput({"type": "datetime-local"}, "%Y-%m-%dT%H:%M"),
    )

    def __init__(self, data: Any, mailing: Mailing) -> None:
        mailing.language = mailing.language or language()
        initial: dict[str, object] = {
            name: getattr(mailing, name) for name in ("subject", "text", "language")
        }
        is_ahead = mailing.stage == Mailing.Stage.SCHEDULED and mailing.start > timezone.now()
        super().__init__(data, initial=initial | {"start": mailing.start if is_ahead else None})
        self.mailing = mailing
        offered = {*offered_languages(), mailing.language}
        self.fields["language"].choices = [pair for pair in all_languages().items() if pair[0] in offered]  # type: ignore[attr-defined]
        self.fields["start"].help_text = (
            _("Leave it empty to send it as soon as the results are public (%(zone)s).")
            if mailing.kind == Mailing.Kind.RESULTS
            else _("Leave it empty to send it now (%(zone)s).")
        ) % {"zone": zone_words()}
        if mailing.kind != Mailing.Kind.REMINDER:
            del self.fields["to_everybody"]

    def clean_subject(self) -> str:
        """Return the subject on one line."""
        return _CONTROLS.sub(" ", " ".join(self.cleaned_data["subject"].splitlines()))

    def clean_text(self) -> str:
        """Return the text with plain line breaks and no control characters."""
        text = _CONTROLS.sub(" ", "\n".join(self.cleaned_data["text"].splitlines()))
        if len(text) > MAX_TEXT_LENGTH or text.count("\n") >= MAX_TEXT_LINES:
            raise forms.ValidationError(_("Keep the message within 2,000 characters and 40 lines."))
        return text

    def clean_start(self) -> object:
        """Return the chosen time, by default the present one."""
        start = self.cleaned_data["start"] or timezone.now()
        if not 2000 < start.year < 3000:
            raise forms.ValidationError(_("Enter a day and a time."))
        return start

    def clean(self) -> None:
        """Apply what is valid to the mailing."""
        for name, value in self.cleaned_data.items():
            setattr(self.mailing, name, value)
