# SPDX-License-Identifier: GPL-3.0-or-later
"""The ballot form's box of motions: their titles one to a line, their shared rules, and each one's exceptions.

On the page a motion's `QuestionForm` holds only its exceptions, and the title that it had when the box was last read.
Without motions, one that has no title keeps the box's place. `add_boxes` gives ballots this shape, `read_boxes` makes
their motions follow the lines, and `without_boxes` spells each motion out again for `with_ballots`.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import replace
from functools import partial
from typing import Any, Final

from django.utils.translation import gettext as _

from evote.notices import collect_notices
from evote.storage.tables.cell_text_cleaning import whole_number
from voting_site.desk.prepare.ballot_form import BallotForm, QuestionForm, assign_keys, new_question
from voting_site.desk.prepare.typed_lines import read_box, verify_number_of_motions
from voting_site.form_validation import FormError, clean_line, collect_errors

_RULES: Final = (("lines",), ("abstention",), ("majority", "other_majority"), ("of",))
"""The fields of each rule that motions share. A motion leaves them empty unless it is an exception."""
_OFF: Final = "off"
"""The `abstention` of a motion that does not offer it, whatever the others do."""
_REMOVED, _LINE = "removed", "line:"
"""What a motion `becomes`: nothing, or the title that follows."""


def add_boxes(ballots: list[BallotForm], model: QuestionForm | None = None) -> None:
    """Give a box to each ballot that has motions and none yet.

    The rules of `model`, or else the most frequent ones, become the shared ones.
    """
    for ballot in ballots:
        motions = _motions(ballot)
        if ballot.motions is not None or not motions:
            continue
        ballot.motions = "\n".join(motion.title for motion in motions)
        for names in _RULES:
            times = Counter(_values(motion, names) for motion in ([model] if model else motions))
            usual = _values(new_question("answers"), names)
            shared = usual if times[usual] == max(times.values()) else times.most_common(1)[0][0]
            vars(ballot).update(zip(names, shared, strict=True))
            for motion in motions:
                if _values(motion, names) == shared:
                    vars(motion).update(dict.fromkeys(names, ""))
                elif names == ("abstention",):
                    motion.abstention = motion.abstention or _OFF
        before = 0
        for part in ballot.parts:
            if part.is_motion:
                before += 1
            elif before < len(motions):
                part.after = str(before)


def read_boxes(ballots: list[BallotForm]) -> None:
    """Add, remove and order each ballot's motions as its box says; a ballot whose box is refused stays as it is."""
    try:
        collect_errors(*(partial(_read_box, ballot) for ballot in ballots if ballot.motions is not None))
    finally:
        assign_keys(ballots)


def _read_box(ballot: BallotForm) -> None:
    others = [part for part in ballot.parts if not part.is_motion]
    titles = _typed(ballot)
    if not (titles or others):
        raise FormError(_("Write at least one motion."), f"{ballot.key}-motions")
    motions = _motions(ballot)
    if titles != [motion.title for motion in motions]:
        by_title = _unchanged(ballot, titles) | _reworded(ballot, titles)
        motions = [
            replace(by_title.get(title, _plain_motion()), title=title, becomes="") for title in titles or [""]
        ]

    def place(part: QuestionForm) -> int:
        after = whole_number(part.after)
        return len(motions) if after is None else min(after, len(motions))

    places = [(place(part), part) for part in others]
    places += [(number, motion) for number, motion in enumerate(motions)]
    ballot.parts = [part for _place, part in sorted(places, key=lambda pair: pair[0])]


def _typed(ballot: BallotForm) -> list[str]:
    # A plain motion that is not saved yet is read again, since its doubts are stored only with it.
    known = [each.title for each in _motions(ballot) if each.title and (each.was or _exceptions(each))]
    text = ballot.motions or ""
    if list(filter(None, map(clean_line, text.splitlines()))) == list(map(clean_line, known)):
        return known  # a stored draft may have one title twice
    titles = read_box(text, field_id := f"{ballot.key}-motions", known=known)
    verify_number_of_motions(len(titles), sum(not part.is_motion for part in ballot.parts), field_id)
    return titles


def _unchanged(ballot: BallotForm, titles: list[str]) -> dict[str, QuestionForm]:
    """Return, by title, the motions whose line is still in the box. A title that two of them had tells nothing."""
    times = Counter(motion.title for motion in _motions(ballot))
    return {
        motion.title: motion
        for motion in _motions(ballot)
        if motion.title in titles and times[motion.title] == 1
    }


def _in_doubt(ballot: BallotForm, titles: list[str]) -> tuple[list[QuestionForm], list[str]]:
    """Return the motions with exceptions whose line has gone, and the new lines, one of which each may have become.

    Neither its place nor a likeness of words tells a reworded motion from another one, so the organiser is asked.
    """
    if titles == [motion.title for motion in _motions(ballot)]:
        return [], []
    unchanged = _unchanged(ballot, titles)
    new = [title for title in titles if title not in unchanged]
    gone = [motion for motion in _motions(ballot) if motion.title not in unchanged and _exceptions(motion)]
    return (gone if new else []), new


def _reworded(ballot: BallotForm, titles: list[str]) -> dict[str, QuestionForm]:
    """Return, by new title, the motions that the organiser says were reworded; raise a FormError until they have."""
    gone, new = _in_doubt(ballot, titles)
    found: dict[str, QuestionForm] = {}
    errors = []
    for motion in gone:
        title = motion.becomes.removeprefix(_LINE)
        if motion.becomes == _REMOVED:
            continue
        if title not in new:
            words = _(
                "“%(motion)s” has its own rules, text or PDF, and its line has changed. Say what became of it."
            )
        elif title in found:
            words = _("“%(motion)s” cannot become the same line as another motion. Choose again.")
        else:
            found[title] = motion
            continue
        errors.append(FormError(words % {"motion": motion.title}, f"{motion.key}-becomes"))
    if errors:
        raise FormError.combine(errors)
    return found


@contextmanager
def without_boxes(ballots: list[BallotForm]) -> Iterator[list[BallotForm]]:
    """Yield copies of the ballots in which each motion has all its rules.

    A FormError about a rule that a motion shares is moved to the shared field, where it shows once.
    """
    shared_fields: dict[str, str] = {}

    def spelt_out(ballot: BallotForm, part: QuestionForm) -> QuestionForm:
        if ballot.motions is None or not part.is_motion:
            return part
        names = [name for rule in _RULES if not _has_own(part, rule) for name in rule]
        shared_fields.update({f"{part.key}-{name}": f"{ballot.key}-{name}" for name in names})
        motion = replace(part, **{name: getattr(ballot, name) for name in names})
        # A lone motion lacks a title only if its box was refused, which is reported at the box.
        return replace(
            motion,
            title=motion.title or "?",
            abstention="" if motion.abstention == _OFF else motion.abstention,
        )

    copies = []
    for ballot in ballots:
        parts = [part for part in ballot.parts if ballot.motions is None or part.title or not part.is_motion]
        copies.append(replace(ballot, parts=[spelt_out(ballot, part) for part in parts or ballot.parts[:1]]))
    try:
        yield copies
    except FormError as form_error:
        for error in form_error.all:
            error.field_id = shared_fields.get(error.field_id, error.field_id)
        raise FormError.combine([form_error]) from None


def box_context(ballot: BallotForm) -> dict[str, Any]:
    """Return what `desk/parts/question-motions.html` and the ballot's other questions show of its motions."""
    motions = _motions(ballot)
    titled = [motion for motion in motions if motion.title]
    others = [part.key for part in ballot.parts if not part.is_motion]
    gone, new = [motion for motion in motions if motion.becomes], list[str]()
    # Answers that were given wait until the box can be read again. Its doubts are reported when it is saved.
    with suppress(FormError), collect_notices(alone=True):
        gone, new = _in_doubt(ballot, _typed(ballot))
    return {
        "first_key": motions[0].key if motions else "",
        "untitled": [motion for motion in motions if not motion.title],
        "motions": [(motion, _exceptions(motion)) for motion in titled],
        "has_exceptions": any(map(_exceptions, titled)),
        "prefixes": tuple(f"{motion.key}-" for motion in titled),
        "in_doubt": gone,
        "new_lines": {_LINE + title: title for title in new},
        "rows": max(6, len((ballot.motions or "").splitlines()) + 1),
        "places": [str(number) for number in range(1, len(titled))],
        "others": others,
    }


def _exceptions(motion: QuestionForm) -> list[str]:
    """Return a few words for each thing that a motion does not share with the others."""
    found = {
        _("other majority"): _has_own(motion, ("majority", "other_majority", "of")),
        _("other answers"): _has_own(motion, ("lines", "abstention")),
        _("its own quorum"): motion.has_quorum,
        _("with a text"): motion.details.strip(),
        _("with a PDF"): motion.statement,
    }
    return [words for words, applies in found.items() if applies and motion.title]


def _motions(ballot: BallotForm) -> list[QuestionForm]:
    return [part for part in ballot.parts if part.is_motion]


def _plain_motion() -> QuestionForm:
    return QuestionForm(kind="answers", majority="", of="")


def _values(motion: QuestionForm, names: tuple[str, ...]) -> tuple[str, ...]:
    return tuple(getattr(motion, name) for name in names)


def _has_own(motion: QuestionForm, names: tuple[str, ...]) -> bool:
    return any(map(str.strip, _values(motion, names)))
