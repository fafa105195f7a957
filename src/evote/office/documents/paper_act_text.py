# SPDX-License-Identifier: GPL-3.0-or-later
"""What trustees read of paper voting before they sign: its hours, the count, and what a correction changes.

Spec: PAP-3
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from evote._core.manifest.sealed_manifest import Manifest
from evote._core.manifest.timetable import PaperVoting
from evote._core.protocol.paper_count import paper_problems
from evote._core.record.paper import PaperAct, PaperContest
from evote._core.record.signed_acts import Closing
from evote.languages import hour_in_words
from evote.office.documents.paper_form import count_as_text, count_sheet
from evote.office.documents.question_text import contest_name
from evote.phrases import Phrase
from evote.verify.paper_text import describe_small_paper_changes, describe_small_paper_counts


def describe_planned_hours(paper: PaperVoting) -> Phrase:
    """Say when people may vote on paper."""
    if "station" not in paper.channels:
        return Phrase("Postal votes must arrive by {ends}.", ends=hour_in_words(paper.ends))
    return Phrase(
        "The polling station opens {opens}, and paper voting ends {ends}.",
        opens=hour_in_words(paper.opens),
        ends=hour_in_words(paper.ends),
    )


def describe_early_station(manifest: Manifest, closing: Closing, opened: int) -> Iterator[Phrase]:
    """Yield a warning if a polling station opened before its attendance list could be printed (PAP-2)."""
    if manifest.paper and "station" in manifest.paper.channels and opened < closing.time:
        yield Phrase(
            "Warning: the polling station opened {opened}, before the online vote was closed {closed}. Check the "
            "hours, and that nobody voted twice.",
            opened=hour_in_words(opened),
            closed=hour_in_words(closing.time),
        )


def describe_paper_warnings(act: PaperAct, closing: Closing, manifest: Manifest) -> Iterator[Phrase]:
    """Yield what is irregular in a valid act."""
    yield from describe_early_station(manifest, closing, act.opened)
    for count in act.contests:  # any note lets a difference pass, even "Nothing to report"
        for difference in paper_problems(manifest, closing, count.replace(note="")):
            yield Phrase(
                "{place}: {detail}", place=contest_name(manifest, count.contest), detail=difference.sentence
            )


def describe_paper_act(
    act: PaperAct, earlier: Sequence[PaperAct], manifest: Manifest
) -> Iterator[Phrase | bytes]:
    """Yield a verified act with the rows of the count sheets, marking what differs from the last earlier one."""
    former = earlier[-1] if earlier else None
    if former:
        yield Phrase("Act: the paper count is corrected, {time}.", time=hour_in_words(act.time))
        yield Phrase("Reason: {reason}", reason=act.reason)
        yield Phrase(
            "The electronic result may already be known: check each change against the ballots. The minutes will "
            "also give the former figures."
        )
    else:
        yield Phrase("Act: the paper count is adopted, {time}.", time=hour_in_words(act.time))
    yield Phrase("Fingerprint of the closing, which must be on every sheet:")
    yield act.closing
    yield _actual_hours(act)
    if former and (former.opened, former.closed) != (act.opened, act.closed):
        yield Phrase("  Previously: {hours}", hours=_actual_hours(former))
    for count, before in zip(act.contests, (former or act).contests, strict=True):
        yield Phrase("{text}", text=contest_name(manifest, count.contest))
        yield from (Phrase("  {line}", line=line) for line in _rows(manifest, count, before))
    yield from describe_small_paper_counts(manifest, act)
    yield from describe_small_paper_changes(manifest, act.contests, earlier)
    yield Phrase(
        "Only the arithmetic was checked here. That the figures match the ballots rests on your signatures."
    )


def _actual_hours(act: PaperAct) -> Phrase:
    if act.opened == act.closed:
        return Phrase("Paper voting closed {closed}.", closed=hour_in_words(act.closed))
    return Phrase(
        "Paper voting opened {opened}, and closed {closed}.",
        opened=hour_in_words(act.opened),
        closed=hour_in_words(act.closed),
    )


def _rows(manifest: Manifest, count: PaperContest, before: PaperContest) -> Iterator[Phrase]:
    now, then = count_as_text(manifest, count), count_as_text(manifest, before)
    for group in count_sheet(manifest, count.contest):
        if len(count.questions) > 1 and group.key != "remarks":
            yield group.title
        for row in group.rows:
            value, former = now[row.key], then[row.key]
            if row.kind != "figure" and value == former and value in ("", "0"):
                continue
            label = group.title if row.kind == "note" else row.label
            line = Phrase("{label}: {value}", label=label, value=value or Phrase("none"))
            if value != former:
                line = Phrase(
                    "{line} [CHANGED; previously: {former}]", line=line, former=former or Phrase("none")
                )
            yield Phrase("  {line}", line=line) if row.kind == "struck" else line
