# SPDX-License-Identifier: GPL-3.0-or-later
"""A gap as people meet it: what the organiser is told, what they answer, and what the minutes then say.

Spec: GAP-2, GAP-3
"""

from __future__ import annotations

from secrets import token_hex
from typing import Annotated, Final, Literal

from evote._core.encoding.allowed_characters import is_visible
from evote._core.encoding.canonical_document_base import Part
from evote._core.encoding.fields import Field, Text, Time
from evote.errors import ParameterError, StateError
from evote.phrases import Joined, Phrase, utc

GapKind = Literal["loss", "moved", "silence", "witness", "spare", "url"]
"""The last two only record an answer: to a missing recovery folder, and to a change of the site's url."""
_MAX_REASON: Final = 300
_MAX_ANSWERS: Final = 100  # so that they always fit into the minutes
_ALERTS: Final = {
    "loss": Phrase(
        "The vote's database has lost data between {since} and {until}, so ballots that have their receipts may be "
        "gone. This stops no voting, but nothing is published or counted until the organiser states the loss, and "
        "continues the vote."
    ),
    "moved": Phrase(
        "The vote's database was restored, copied or replaced by its standby between {since} and {until}. This stops "
        "no voting, but nothing is published or counted until the organiser continues the vote. Unless it is certain "
        "that the database has lost nothing, they must say that earlier data was put back."
    ),
    "silence": Phrase(
        "The server has no trace of the vote from {since} to {until}: it was stopped, its clock has leapt, or "
        "earlier data was put back. This stops no voting, but nothing is published or counted until the organiser "
        "says which, and continues the vote."
    ),
    "witness": Phrase(
        "At {until}, these witnesses claimed to have cosigned a longer log, or another one: {witnesses}. If earlier "
        "data was put back, restore the newer data, since they will never cosign this log. This stops no voting, but "
        "nothing is published or counted until then, or until the organiser continues the vote without them."
    ),
}
_IF_COUNTED: Final = Phrase(
    "If the vote was ever counted or cancelled, cancel it instead: two counts reveal votes."
)
_IF_RESTORED: Final = Phrase("If earlier data was put back, the vote can then only be cancelled.")
CANCEL_ONLY: Final = Phrase(
    "Earlier data was put back, and this vote may have been counted or cancelled since that data was saved. Two "
    "counts reveal votes, so it can only be cancelled, unless the newer data is restored."
)
# The core reads no catalogue, and the minutes are in one of these two languages.
_CAUSES: Final = {
    ("en", "loss"): "The vote’s database lost data between {since} and {until}.",
    ("fr", "loss"): "La base de données du vote a perdu des données entre {since} et {until}.",
    ("en", "moved"): "The vote’s database was restored, copied or replaced between {since} and {until}.",
    (
        "fr",
        "moved",
    ): "La base de données du vote a été restaurée, copiée ou remplacée entre {since} et {until}.",
    ("en", "silence"): "The server has no trace of the vote from {since} to {until}.",
    ("fr", "silence"): "Le serveur n’a aucune trace du vote entre {since} et {until}.",
    ("en", "witness"): "At {until}, a witness claimed to have cosigned a longer log, or another one.",
    (
        "fr",
        "witness",
    ): "Le {until}, un témoin a déclaré avoir contresigné un journal plus long, ou un autre journal.",
    ("en", "spare"): "At {until}, the vote was continued without its recovery folder.",
    ("fr", "spare"): "Le {until}, le vote a été poursuivi sans son dossier de secours.",
    ("en", "url"): "At {until}, the vote was moved from {urls[0]} to {urls[1]}.",
    ("fr", "url"): "Le {until}, le vote a été déplacé de {urls[0]} à {urls[1]}.",
}
_STATEMENTS: Final = {
    ("en", "kept"): "The organiser states that no earlier data was put back: {reason}",
    ("fr", "kept"): "L’organisateur déclare qu’aucune donnée antérieure n’a été restaurée\xa0: {reason}",
    ("en", "restored"): (
        "The organiser states that earlier data was put back, so ballots may have been lost: {reason}"
    ),
    ("fr", "restored"): (
        "L’organisateur déclare que des données antérieures ont été restaurées, et que des bulletins ont donc pu être "
        "perdus\xa0: {reason}"
    ),
    ("en", "stopped"): "The organiser states that the former site has stopped: {reason}",
    ("fr", "stopped"): "L’organisateur déclare que l’ancien site est arrêté\xa0: {reason}",
}


class Gap(Part):
    """A time for which a vote cannot vouch, with the organiser's answer once it has come.

    Attributes:
        id: Random, so that an answer is to the gap that its author was told of.
        until: When it was noticed. That is before `since` if the clock has gone back.
        is_final: Whether a loss in it leaves only a cancellation.
        urls: For the kind `url`, the former one and the new one.
        witnesses: For the kind `witness`, the names of those who know another log.
        restored: Whether the answer says that ballots may have been lost.
    """

    id: str
    kind: GapKind
    since: Time
    until: Time
    is_final: bool = False
    urls: Annotated[tuple[str, ...], Field(max_length=2)] = ()
    witnesses: tuple[str, ...] | None = None
    reason: Text | None = None
    restored: bool = False

    @property
    def has_loss(self) -> bool:
        """Whether data is known or stated to be lost."""
        return self.kind == "loss" or self.restored

    def describe(self) -> Phrase:
        """Say what has happened, and what the organiser must decide."""
        text = _ALERTS[self.kind].filled(**self._times(), witnesses=", ".join(self.witnesses or ()))
        return Joined(" ", (text, _IF_RESTORED if self.is_final and not self.has_loss else _IF_COUNTED))

    def remark(self, language: str) -> str:
        """Return its line in the minutes."""
        statement = "restored" if self.restored else "kept"
        if self.kind == "url" and not self.restored:
            statement = "stopped"
        template = f"{_CAUSES[language, self.kind]} {_STATEMENTS[language, statement]}"
        return template.format(**self._times(), urls=self.urls, reason=self.reason)

    def _times(self) -> dict[str, object]:
        return {"since": utc(min(self.since, self.until)), "until": utc(max(self.since, self.until))}


Gaps = tuple[Gap, ...]


def new_gap_id() -> str:
    """Return an id that is short enough to type."""
    return token_hex(4)


def unanswered(gaps: Gaps) -> list[Gap]:
    """Return the gaps that hold a vote. There is at most one of each kind."""
    return [gap for gap in gaps if gap.reason is None]


def has_final_loss(gaps: Gaps) -> bool:
    """Tell whether a vote that has not been counted must never be."""
    return any(gap.is_final and gap.has_loss for gap in gaps)


def remarks_of(gaps: Gaps, language: str) -> list[str]:
    """Return the lines that the answers put into the minutes."""
    return [gap.remark(language) for gap in gaps if gap.reason is not None]


def gap_named(gaps: Gaps, named: str | None, *, before: Gaps) -> Gap:
    """Return the gap that an answer is for. `before` has the gaps that its author could read."""
    waiting = unanswered(gaps)
    if not waiting:
        raise nothing_to_continue_error()
    is_unambiguous = len(waiting) == 1 and unanswered(before) in ([], waiting)
    for gap in waiting:
        if gap.id == named or (named is None and is_unambiguous):
            return gap
    raise ParameterError(
        "Read the vote's alerts again, and say which gap you answer. These await an answer: {ids}.",
        ids=", ".join(gap.id for gap in waiting),
        argument="gap",
        check="GAP-3",
    )


def with_answer(gaps: Gaps, gap: Gap, *, reason: str, restored: bool | None) -> Gaps:
    """Return the gaps with one of them answered, or raise a `ParameterError` that names a wrong argument."""
    # GAP-3. The answer says whether data was put back.
    if not isinstance(restored, bool):
        raise ParameterError(
            "Say whether earlier data was put back: pass restored=True or restored=False.",
            argument="restored",
            check="GAP-3",
        )
    # GAP-3. After a loss, it says that it was.
    if gap.kind == "loss" and not restored:
        raise ParameterError(
            "The database has lost data. Pass restored=True, and tell the voters to check that they have voted.",
            argument="restored",
            check="GAP-3",
        )
    # GAP-3. It gives a reason, which the minutes will print.
    if not (isinstance(reason, str) and 0 < len(reason.strip()) <= _MAX_REASON and is_visible(reason)):
        raise ParameterError(
            "Give a reason, on one line of at most {most} characters. It will be published.",
            most=_MAX_REASON,
            argument="reason",
            check="GAP-3",
        )
    answer = gap.replace(reason=reason.strip(), restored=restored)
    earlier = [other for other in gaps if other.reason is not None]
    if len(earlier) >= _MAX_ANSWERS:  # to refuse would leave a vote that can never end
        last = earlier[-1]
        answer = answer.replace(since=min(last.since, gap.since), restored=restored or last.restored)
        gaps = tuple(other for other in gaps if other is not last)
    return tuple(answer if other == gap else other for other in gaps)


def unanswered_gap_error() -> StateError:
    """Return the refusal of what must wait while a vote is held."""
    return StateError(
        "The server has lost track of this vote. First say why, with continue_vote(reason=…, restored=…).",
        check="GAP-2",
    )


def nothing_to_continue_error() -> StateError:
    """Return the refusal of an answer to no question."""
    return StateError("The vote is not held up, so there is nothing to continue.", check="GAP-3")
