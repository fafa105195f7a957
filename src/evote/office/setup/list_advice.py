# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands that may follow an import of candidates. The desk has its own controls, and shows none of this."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence

from evote._core.manifest.candidate_checks import is_stand_in, short_name
from evote._core.manifest.contests import Contest
from evote._core.manifest.draft import Draft
from evote._core.manifest.questions import Question
from evote.office.setup.import_changes import first_few
from evote.phrases import Phrase


def command_advice(
    draft: Draft, imported: Mapping[str, Question], omitted: Collection[str]
) -> Iterator[Phrase]:
    """Yield how to remove lists that the table omits, to fill the contests that wait, and to undo a reading."""
    yield from _how_to_remove(draft, omitted, imported)
    for waiting in _left_waiting(draft, imported):
        yield Phrase("{doubt}.", doubt=waiting)
    for name, question in imported.items():
        for option in (option for option in question.options if option.id == question.none_of_the_above):
            yield Phrase(
                "To count '{name}' like the others: {command}",
                name=option.name,
                command=f"evote lists rules DIRECTORY {name} --none-of-the-above ''",
            )


def _how_to_remove(draft: Draft, questions: Collection[str], imported: Collection[str]) -> Iterator[Phrase]:
    contests = [draft.contest(name.partition(".")[0]) for name in questions if name not in imported]
    if ids := [contest.id for contest in contests if len(contest.questions) == 1]:
        yield Phrase(
            "To remove them, import those who still stand in their contest. If nobody does: "
            "evote lists none DIRECTORY {contest}",
            contest=ids[0] if len(ids) == 1 else _choice_of(sorted(ids)),
        )
    if len(ids) < len(questions):
        yield Phrase(
            "To remove them, give all who still stand to: evote lists import DIRECTORY FILE --replace"
        )


def _choice_of(contests: Sequence[str]) -> Phrase:
    return Phrase("CONTEST (one of: {entries})", entries=first_few(contests, str))


def _left_waiting(draft: Draft, imported: Mapping[str, Question]) -> Iterator[Phrase]:
    """Yield sentences on the contests that an import left with a template's lists, or without any."""
    paired = {contest for pair in draft.pairs.items() for contest in pair}
    waiting = [
        contest.id
        for contest in draft.contests
        if isinstance(contest, Contest)
        and contest.id not in (*paired, *imported)
        and any(is_stand_in(option, second_round=False) for option in contest.lists)
    ]
    if waiting:
        yield Phrase(
            "These contests have no real candidates yet: {contests}. Import their lists, or record that nobody "
            "stands (evote lists none)",
            contests=", ".join(waiting),
        )
    for pair in draft.pairs.items():
        both = dict(map(draft.question, pair))
        for name, question in both.items():
            is_waiting = any(is_stand_in(option, second_round=False) for option in question.options)
            if is_waiting and name not in imported and both.keys() & imported.keys():
                yield Phrase(
                    "The file has nobody for {contest}; import its lists, or record that nobody stands "
                    "(evote lists none)",
                    contest=short_name(draft, name),
                )
