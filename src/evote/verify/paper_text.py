# SPDX-License-Identifier: GPL-3.0-or-later
"""What verifiers, results and minutes say of paper ballots: what is proved, and what rests on signatures.

Spec: PAP-5, PAP-7
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import pairwise, zip_longest
from typing import Final

from evote._core.manifest.contests import title_with_college
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.record.paper import PaperAct, PaperContest
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import Closing
from evote.phrases import Joined, Phrase, utc

EXCEPT_PAPER: Final = Phrase("Verified, except for the paper ballots.")


def describe_paper_trust(
    election: PublicElection, closing: Closing, acts: Sequence[PaperAct], *, counted: bool = True
) -> Iterator[Phrase]:
    """Say what a verified record proves of each channel. Without `counted`, it claims nothing about the count."""
    act = acts[-1]
    online = sum(marks.voters for marks in closing.marks)
    paper = sum(count.envelopes for count in act.contests)
    is_signed = bool(act.signatures) and not election.manifest.policy.is_server_held
    if counted:
        yield Phrase(
            "The count of {number} electronic ballot is proved, and the paper figures are added to it correctly.",
            "The count of {number} electronic ballots is proved, and the paper figures are added to it correctly.",
            online,
        )
    if is_signed:
        yield Phrase(
            "The figures for {number} paper ballot were signed by {names}.",
            "The figures for {number} paper ballots were signed by {names}.",
            paper,
            names=", ".join(one.name for one in election.keys.trustees if one.id in act.signers),
        )
    else:
        yield Phrase(
            "The figures for {number} paper ballot rest on the organiser's word alone.",
            "The figures for {number} paper ballots rest on the organiser's word alone.",
            paper,
        )
    yield Phrase(
        "This record cannot show that they match the papers, or that nobody voted both online and on paper."
    )
    if is_signed:
        yield Phrase("That rests on those signatures, and on the lists and ballots that the committee keeps.")


def describe_paper_notes(manifest: Manifest, acts: Sequence[PaperAct]) -> Iterator[Phrase]:
    """Quote the last act's notes, and each correction with the figures that it replaced."""
    for count in acts[-1].contests:
        if count.note:
            yield Phrase(
                "Note on the paper count of {contest}: {note}",
                contest=_name(manifest, count),
                note=count.note,
            )
    for former, act in pairwise(acts):
        # The first act lets trustees decrypt, and no record can show that they had not.
        yield Phrase(
            "The paper count was corrected when the electronic result could already be known. Reason: {reason}",
            reason=act.reason,
        )
        if (former.opened, former.closed) != (act.opened, act.closed):
            yield Phrase(
                "Former hours: {opened} to {closed}.", opened=utc(former.opened), closed=utc(former.closed)
            )
        for old, new in zip(former.contests, act.contests, strict=True):
            if old != new:
                figures = Joined(" ", list(describe_paper_figures(manifest, old)))
                yield Phrase(
                    "Former figures of {contest}. {figures}", contest=_name(manifest, old), figures=figures
                )


def describe_paper_figures(manifest: Manifest, count: PaperContest) -> Iterator[Phrase]:
    """Yield a verified count sheet as short sentences."""
    channels = manifest.paper.channels if manifest.paper else ()
    questions = manifest.contest(count.contest).questions
    if "station" in channels:
        yield Phrase("Signatures at the station: {number}.", number=count.station)
    if "post" in channels:
        yield Phrase(
            "Postal votes accepted: {number}; set aside: {set_aside}.",
            number=count.post,
            set_aside=count.set_aside,
        )
    if count.represented is not None:
        yield Phrase("Votes by proxy: {number}.", number=count.represented)
    yield Phrase("Envelopes in the ballot box: {number}.", number=count.envelopes)
    for question, figures in zip(questions, count.questions, strict=True):
        if len(questions) > 1:
            yield Phrase("Question: {title}", title=question.title)
        yield Phrase("Blank: {blank}; void: {void}.", blank=figures.blank, void=figures.void)
        for option, votes, struck in zip_longest(question.options, figures.votes, figures.struck):
            yield Phrase("{name}: {number}.", name=option.name, number=votes)
            for person, times in zip(option.candidates, struck or (), strict=False):
                if times:
                    yield Phrase("Strike-outs of {name}: {number}.", name=person.name, number=times)
    if count.note:
        yield Phrase("Note: {note}", note=count.note)


def describe_small_paper_counts(manifest: Manifest, act: PaperAct) -> Iterator[Phrase]:
    """Warn of each contest with fewer paper ballots than the sealed minimum."""
    for count in act.contests:
        if 0 < count.envelopes < manifest.counting.minimum:
            yield Phrase(
                "{contest}: only {ballots}. With fewer than {minimum}, a result can reveal how people voted.",
                minimum=manifest.counting.minimum,
                contest=_name(manifest, count),
                ballots=Phrase("{number} paper ballot", "{number} paper ballots", count.envelopes),
            )


def describe_small_paper_changes(
    manifest: Manifest, counts: Iterable[PaperContest], earlier: Sequence[PaperAct]
) -> Iterator[Phrase]:
    """Warn of each contest whose envelopes differ from an earlier act's by fewer than the sealed minimum.

    The difference between the two sets of figures is a count of those envelopes alone.
    """
    for count in counts:
        formers = [former for act in earlier for former in act.contests if former.contest == count.contest]
        changes = {abs(count.envelopes - former.envelopes) for former in formers} - {0}
        if changes and min(changes) < manifest.counting.minimum:
            yield Phrase(
                "{contest}: two versions of the paper count differ by only {envelopes}. With fewer than {minimum}, "
                "comparing them can reveal how people voted.",
                minimum=manifest.counting.minimum,
                contest=_name(manifest, count),
                envelopes=Phrase("{number} envelope", "{number} envelopes", min(changes)),
            )


def _name(manifest: Manifest, count: PaperContest) -> str:
    contest = manifest.contest(count.contest)
    return title_with_college(contest.title, contest.college)
