# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the page of the model of the acts. A test of the tier `proofs` keeps its results equal to the search's."""

from __future__ import annotations

from pathlib import Path

PAGE = (Path(__file__).parents[2] / "proofs" / "acts" / "README.md").read_text(encoding="utf-8")


def rows_of(text: str) -> list[list[str]]:
    """Return the cells of the first table in a text, with its heading."""
    lines = text[text.index("\n|") + 1 :].partition("\n\n")[0].splitlines()
    return [[cell.strip() for cell in line.split("|")[1:-1]] for line in lines if not line.startswith("|--")]


def verdicts() -> dict[tuple[str, str], str]:
    """Return the table of results, by property and column."""
    heading, *rows, _states = rows_of(PAGE.partition("### What a dishonest server can do")[2])
    return {
        (name.strip("`"), column): verdict
        for name, *cells in rows
        for column, verdict in zip(heading[1:], cells, strict=True)
    }
