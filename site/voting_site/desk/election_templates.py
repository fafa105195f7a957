# SPDX-License-Identifier: GPL-3.0-or-later
"""The templates from which the desk creates a new election."""

from __future__ import annotations

import os
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Final

from django.utils.translation import gettext_lazy as _

from evote._core.manifest.hospital_election_drafts import hospital_draft
from evote._core.manifest.model import Election
from evote._core.manifest.regime import RegimeId, advises_stored_shares, is_own_copy_advised
from evote._core.manifest.templates import QUESTION_TEMPLATES, sample_key_policy, small_list_election
from evote._core.params import DEFAULT_PARAMETERS
from evote.manifest import Draft
from evote.office import EligibilityRules
from evote.office.setup.origins import unique_origin
from evote.web._hosting.screens.page_locale import language
from voting_site.desk.backend import backend
from voting_site.desk.preference_limits import describe_limits

if TYPE_CHECKING:
    from django.utils.functional import _StrOrPromise as Words

_QUICK_PARAMETERS: Final = "toy-512"
STAFF: Final = "Matricule | Staff number"
MEMBERS: Final = "Numéro d’adhérent | Membership number"
LICENCES: Final = "Numéro de licence | Licence number"
VOTERS: Final = "Numéro d’électeur | Voter number"


@dataclass(frozen=True)
class ElectionTemplate:
    """A kind of election that an organiser can choose as the starting point of a new one.

    Attributes:
        picture: The name of the drawing of its ballot.
        template: Builds the draft, given the current time.
        questions: The indexes of each contest's questions that a new election starts with.
        contests: The titles of its contests, if it has several.
        regime: The rules that its elections declare.
        keeps_contests: Whether its contests are the election's own, which only await their candidates.
        rules: Returns the eligibility rules that its elections start with.
        for_doctors: Whether its voters are known by their RPPS and Ordre numbers, even if they have a staff number.
    """

    title: Words
    explanation: Words
    picture: str
    template: Callable[[int], Draft]
    number_name: str
    questions: tuple[int, ...] = (0,)
    contests: tuple[Words, ...] = ()
    regime: RegimeId = "own-rules"
    keeps_contests: bool = False
    rules: Callable[[], EligibilityRules] | None = None
    for_doctors: bool = False

    @property
    def limits(self) -> list[str]:
        """What the organiser should know before choosing it."""
        draft = self.template(int(time.time())).replace(parameters=DEFAULT_PARAMETERS)
        return describe_limits(draft.contests[0].questions[0].result, draft.sizes)


def _civil_service_draft(opens: int) -> Draft:
    return _for_civil_service(small_list_election(opens))


def _hospital_draft(opens: int) -> Draft:
    return _for_civil_service(hospital_draft(opens))


def _for_civil_service(draft: Draft) -> Draft:
    """Give a draft the civil service's bureau, and leave small counts to the desk's question."""
    contests = [contest.replace(accept_small=None) for contest in draft.contests]
    return draft.replace(policy=sample_key_policy(), contests=contests)


TEMPLATES: Final = {
    "works-council": ElectionTemplate(
        _("A works council"),
        _("Voters choose a list, and may strike out names. Full members and substitutes have a ballot each."),
        "struck",
        QUESTION_TEMPLATES["works-council"],
        STAFF,
        contests=(_("Full members"), _("Substitutes")),
        regime="fr-works-council",
    ),
    "civil-service": ElectionTemplate(
        _("A civil service election"),
        _(
            "Staff choose one list, under the rules of the French civil service. For example: a social committee."
        ),
        "lists",
        _civil_service_draft,
        STAFF,
        regime="fr-civil-service",
    ),
    "hospital": ElectionTemplate(
        _("The hospital doctors’ election"),
        _(
            "The CSPM, the CSN and the disciplinary council, with their colleges, sections and rules on who votes."
        ),
        "lists",
        _hospital_draft,
        VOTERS,
        regime="fr-civil-service",
        keeps_contests=True,
        rules=EligibilityRules.of_cspm_2024,
        for_doctors=True,
    ),
    "lists": ElectionTemplate(
        _("Whole lists"),
        _("Voters choose one list. For example: a faculty council."),
        "lists",
        small_list_election,
        VOTERS,
    ),
    "board": ElectionTemplate(
        _("People"),
        _("Voters tick one or more names. For example: a board."),
        "names",
        QUESTION_TEMPLATES["board"],
        MEMBERS,
    ),
    "order": ElectionTemplate(
        _("Pairs of people"),
        _("Voters tick pairs of candidates. For example: the council of a professional order."),
        "names",
        QUESTION_TEMPLATES["order"],
        VOTERS,
    ),
    "referendum": ElectionTemplate(
        _("A referendum"),
        _("Voters answer yes or no. For example: a company agreement."),
        "answers",
        QUESTION_TEMPLATES["referendum"],
        STAFF,
    ),
    "association": ElectionTemplate(
        _("A general meeting"),
        _("Motions and the committee on one ballot. For example: a sports club."),
        "meeting",
        QUESTION_TEMPLATES["association"],
        MEMBERS,
        questions=(0, 2),
    ),
    "ranking": ElectionTemplate(
        _("A ranking"),
        _("Voters put people or proposals in order. For example: a project’s leader."),
        "ranking",
        QUESTION_TEMPLATES["ranking"],
        MEMBERS,
    ),
    "judgment": ElectionTemplate(
        _("Majority judgment"),
        _("Voters grade each person or proposal, and the best graded wins. For example: a jury’s prize."),
        "judgment",
        QUESTION_TEMPLATES["judgment"],
        VOTERS,
    ),
}


def parameters_for_tests() -> str:
    """Return the name of the cryptographic parameter set for test elections and rehearsals.

    The environment variable PARAMETERS can choose a smaller one than the default.
    """
    return os.environ.get("PARAMETERS", DEFAULT_PARAMETERS)


def new_origin(title: str) -> str:
    """Return a name for a new election's public ballot log, under this desk's host."""
    return unique_origin(title, backend().host.partition(":")[0])


def first_draft(example: ElectionTemplate, title: str, *, real: bool) -> Draft:
    """Return a valid election draft made from a template, with sample contents that the organiser then replaces."""
    template = example.template(int(time.time()))
    return template.replace(
        languages=sorted(template.languages, key=lambda code: code != language()),  # first that of the titles
        event=title,
        title=title,
        origin=new_origin(title),
        regime=example.regime,
        round=1,
        ballot_audit=False,
        mode="REAL" if real else "TEST",
        parameters=DEFAULT_PARAMETERS if real else parameters_for_tests(),
    )


def advised_notes(election: Election) -> dict[str, Any]:
    """Return the `DeskNotes` that are advised for a new election, where they are safer than the usual ones."""
    notes: dict[str, Any] = {}
    if is_own_copy_advised(election):
        notes["own_copy"] = True
    if not advises_stored_shares(election):
        notes["stores_shares"] = False
    return notes


def as_real(draft: Draft) -> Draft:
    """Turn a test election's draft into a real one, replacing insecure toy cryptographic parameters by the default."""
    return draft.replace(mode="REAL", parameters=DEFAULT_PARAMETERS if draft.sizes.toy else draft.parameters)


def with_mode(draft: Draft, form: Mapping[str, object]) -> Draft:
    """Apply a form's choice between a real election and a test, which alone may have a quick, insecure key."""
    if "trial" not in form:
        return as_real(draft)
    usual = parameters_for_tests() if draft.sizes.toy else draft.parameters
    return draft.replace(mode="TEST", parameters=_QUICK_PARAMETERS if "quick" in form else usual)
