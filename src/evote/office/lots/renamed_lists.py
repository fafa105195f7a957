# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists that were renamed after their order was drawn.

A drawing orders ids, so lists that take each other's ids change places under the same announcement.

Spec: LOT-8
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from evote._core.manifest.questions import Question
from evote.office.lots.in_progress_drawing_files import DrawingFiles
from evote.phrases import Phrase
from evote.storage.file_location_type import Location


def renamed_list_warnings(directory: Location, questions: Mapping[str, Question]) -> Iterator[Phrase]:
    """Yield a warning for each list that had another name at its drawing. `questions` are given by title."""
    for title, question in questions.items():
        for drawing in question.drawing:
            drawn = DrawingFiles(directory, drawing.subject).names()
            for place, option in enumerate(question.options, 1):
                if drawn.get(option.id, option.name) != option.name:
                    yield Phrase(
                        "In “{title}”, place {place} was drawn for “{before}”, and now goes to “{now}”. Unless this "
                        "is the same list, restore the names as they were drawn",
                        title=title,
                        place=place,
                        before=drawn[option.id],
                        now=option.name,
                    )
