# SPDX-License-Identifier: GPL-3.0-or-later
"""The languages that an election offers its voters: chosen with the invitation, changed on the overview."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final

from django.conf import settings

from evote.web._hosting.screens.page_locale import language
from voting_site.desk.status import ElectionStatus
from voting_site.languages import all_languages, further_languages
from voting_site.mailings import control
from voting_site.votes import set_languages, using_vote

_FIELD: Final = "invitation_language"


def invitation_language(status: ElectionStatus, form: Mapping[str, Any]) -> str:
    """Return the language of mailings to voters who have none on the roll: as typed, saved, or the organiser's."""
    if form.get(_FIELD) in all_languages():
        return str(form[_FIELD])
    if status.vote:
        with using_vote(status.vote):
            return control.invitation().language or language()
    return status.notes.invitation_language or language()


def _offered(status: ElectionStatus, form: Mapping[str, Any]) -> list[str]:
    if _FIELD in form:  # an invitation must not lead to pages that lack its language
        return [code for code in further_languages() if f"offer-{code}" in form or code == form[_FIELD]]
    saved = status.notes.chosen_languages
    return list(settings.VOTER_LANGUAGES) if saved is None else saved


def page_context(status: ElectionStatus, form: Mapping[str, Any]) -> dict[str, object]:
    """Return what `voter-languages.html` shows."""
    return {
        "voter_languages": {
            "all": all_languages(),
            "further": further_languages(),
            "offered": _offered(status, form),
            "invitation": invitation_language(status, form),
        }
    }


def save(status: ElectionStatus, form: Mapping[str, Any]) -> None:
    """Save the choice. It is not sealed, and takes effect at once."""
    if _FIELD not in form:
        return
    _save(status, _offered(status, form), invitation_language(status, form))


def save_defaults(status: ElectionStatus) -> None:
    """Save what the form would have shown, for an organiser who did not open it."""
    _save(status, _offered(status, {}), invitation_language(status, {}))


def _save(status: ElectionStatus, offered: list[str], chosen: str) -> None:
    status.desk_election.update_notes(voter_languages=offered, invitation_language=chosen)
    if status.vote:
        set_languages(status.desk_election.folder, offered)
        with using_vote(status.vote):
            if control.invitation().language:  # otherwise it has yet to be set up from the notes
                control.change_invitation(language=chosen)
