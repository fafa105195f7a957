# SPDX-License-Identifier: GPL-3.0-or-later
"""Translatable counts with singular and plural nouns, such as «2 ballots», for messages with several counts."""

from __future__ import annotations

from evote.phrases import Phrase


def ballots_in_words(number: int) -> Phrase:
    """Return a translatable count of ballots, such as «1 ballot» or «2 ballots»."""
    return Phrase("{number:,} ballot", "{number:,} ballots", number)


def marks_in_words(number: int) -> Phrase:
    """Return a translatable count of voters marked as having voted: «1 attendance mark», «2 attendance marks»."""
    return Phrase("{number:,} attendance mark", "{number:,} attendance marks", number)


def voters_in_words(number: int) -> Phrase:
    """Return a translatable count of voters, such as «1 voter» or «2 voters»."""
    # The placeholder keeps this message, «électeurs» in French, apart from the demonstration's «votants».
    return Phrase("{electors:,} voter", "{electors:,} voters", number, electors=number)


def entries_in_words(number: int) -> Phrase:
    """Return a translatable count of log entries, such as «1 entry» or «2 entries»."""
    return Phrase("{number} entry", "{number} entries", number)
