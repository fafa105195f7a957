# SPDX-License-Identifier: GPL-3.0-or-later
"""Paper votes from the command line (PAP-1 to PAP-6)."""

from __future__ import annotations

import tarfile
from datetime import UTC, datetime
from pathlib import Path

import pytest
import time_machine

from evote import Office, Trustee
from evote.office.documents.paper_table import write_count_table
from support.hosted import CLOSES, CODE, OPENS, TRUSTEES, hosted_draft
from support.paper import COUNT, ONE_MORE, PAPER, paper_at, paper_draft
from support.remote_in_process import answering_with

from .conftest import DAY, succeed
from .test_counting_rules import said

__all__ = ["paper_at"]


@pytest.fixture(autouse=True)
def short_paths(tmp_path, monkeypatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("EVOTE_ZONE", "UTC")


def hour(seconds: int) -> str:
    return datetime.fromtimestamp(seconds, UTC).isoformat()


def test_options_set_change_and_remove_paper_voting() -> None:
    office = Office.create("e", hosted_draft())
    before, opens, ends = (
        office.draft,
        ("--paper-opens", hour(PAPER.opens)),
        ("--paper-ends", hour(PAPER.ends)),
    )
    assert "with --paper-opens" in said("options", "e", "--paper", "both", *ends)
    assert "with --paper-ends" in said("options", "e", "--paper", "post")
    assert "need --paper" in said("options", "e", *ends)
    assert "no polling station" in said("options", "e", "--paper", "post", *opens, *ends)
    assert "PAP-1" in said("options", "e", "--paper", "post", "--paper-ends", hour(OPENS))
    assert office.draft == before
    assert "may show your choice" in said("options", "e", "--paper", "both", *opens, *ends)
    assert office.draft.paper == PAPER
    assert "evote paper e --enter count.csv; evote tally start" in said("tally", "e")
    assert "will now be withheld" not in succeed("new", "real", "--from", "e")
    assert Office("real").draft.contests[0].accept_small
    succeed("options", "e", "--paper", "post")
    assert office.draft.paper == PAPER.replace(channels=["post"], opens=PAPER.ends)
    assert "will now be withheld" in said("options", "e", "--paper", "none")
    assert "evote close e; evote tally start" in said("tally", "e")
    assert office.draft == before


def test_table_is_written_checked_and_proposed(paper_at) -> None:
    office, table = paper_at("paper").office, Path("count.csv")
    paper = ("paper", office.folder)
    assert "--print sheets.pdf" in said(*paper)
    succeed(*paper, "--sheet", table)
    assert "Line 2, Signatures at the polling station: Enter a number" in said(*paper, "--enter", table)
    table.write_bytes(typed := write_count_table(office.election, [COUNT], "en"))
    assert "choose another name" in said(*paper, "--sheet", table)
    assert (table.read_bytes(), office.paper_status().latest) == (typed, None)
    assert "not yet in force" in (entered := said(*paper, "--enter", table))
    assert entered.count("Envelopes (28) and signatures (27) differ") == 1
    assert "sign again" in said(*paper, "--enter", table, "--closed", hour(PAPER.ends + 60))
    act = office.paper_status().proposed
    assert (act.contests, act.opened, act.closed) == ((COUNT,), PAPER.opens, PAPER.ends + 60)
    succeed(*paper, "--sheet", "again.csv")
    assert Path("again.csv").read_bytes() == typed


@pytest.mark.parametrize("answer", [False, True, None], ids=["no", "yes", "script"])
def test_correction_that_reveals_a_vote_is_confirmed_at_a_terminal(paper_at, monkeypatch, answer) -> None:
    office = paper_at("decryption").office
    Path("count.csv").write_bytes(write_count_table(office.election, [ONE_MORE], "en"))
    monkeypatch.setattr("evote.cli.paper.is_interactive", lambda: answer is not None)
    monkeypatch.setattr("evote.cli.paper.confirm", lambda _: answer)
    told = said("paper", office.folder, "--enter", "count.csv", "--reason", "Admitted.")
    assert "differ by only 1 envelope" in told
    assert (office.paper_status().proposed is None) == (answer is False)


@pytest.mark.e2e
def test_paper_refuses_what_it_would_ignore(at) -> None:
    paper = ("paper", at("closed"))
    assert "no paper votes" in said(*paper)
    assert "go with --enter" in said(*paper, "--reason", "why")
    assert "go with --print" in said(*paper, "--roll", "roll.csv")
    assert "end in .csv" in said(*paper, "--sheet", "count.xlsx")
    assert "end in .html" in said(*paper, "--print", "sheets.doc")
    assert "without --print" in said(*paper, "--sheet", "a.csv", "--enter", "a.csv")


@pytest.mark.e2e
def test_trustee_prints_the_sheets_from_a_server(paper_at, monkeypatch) -> None:
    hosted = paper_at("paper")
    monkeypatch.setenv("EVOTE_LINK", f"https://vote.test/#{hosted.token('alice')}")
    with answering_with(hosted.app), time_machine.travel(hosted.clock.now):
        assert "evote paper copy --print" in succeed("sync", "copy")
        succeed("paper", "copy", "--print", "sheets.html", "--workers", 1, "--lang", "en")
    assert Path("sheets.html").read_text().count("Voted online") >= 52
    assert Path("sheets.html").stat().st_mode & 0o077 == 0


@pytest.mark.exhaustive
def test_postponed_vote_is_counted_corrected_archived_and_followed_by_a_second_round() -> None:
    def by_quorum(*command: str) -> None:
        for trustee in ("alice", "bruno"):
            Path("code").write_text(codes[trustee])
            succeed(*command, "--share", files[trustee], "--code-file", "code", "--workers", 1)

    def enter(votes: list[int], *options: str) -> str:
        question = COUNT.questions[0].replace(votes=votes, struck=[[0] * 3] * 2)
        Path("count.csv").write_bytes(
            write_count_table(office.election, [COUNT.replace(questions=[question])], "fr")
        )
        return said("paper", "e", "--enter", "count.csv", *options)

    name, lists = paper_draft().question("council")
    short = [option.replace(candidates=option.candidates[:3]) for option in lists.options[:2]]
    draft = paper_draft().with_question(
        name, lists.replace(options=short, result=lists.result.replace(incomplete="vacant"))
    )
    codes = {trustee: f"{CODE} {number}" for number, trustee in enumerate(TRUSTEES)}
    Path("codes").write_text("".join(f"{trustee}\t{codes[trustee]}\n" for trustee in TRUSTEES))
    with time_machine.travel(OPENS) as clock:
        office = Office.create("e", draft)
        office.import_roll({"voter_id": number, "name": f"Voter {number}"} for number in range(52))
        files = office.deal_keys(codes, "shares")
        office.drill(Trustee.open("e", files[trustee], codes[trustee]) for trustee in TRUSTEES)
        office.seal()
        office.open_vote()
        succeed("vote", "e", "--voter", 1, "--contest", "council", "--choice", "a")
        assert "after the closing" in enter([24, 1])
        later = ("amend", "hours", "e", "--closes", hour(CLOSES + DAY), "--reason", "Strike")
        assert "PAP-1" in said(*later)
        succeed(*later, "--paper-opens", hour(PAPER.opens + DAY), "--paper-ends", hour(PAPER.ends + DAY))
        assert "Paper voting ends" in succeed("amend", "apply", "e")
        clock.move_to(PAPER.opens + DAY)
        assert "--print sheets.pdf" in succeed("close", "e", "--signed")
        assert "paper count not entered" in said("status", "e")
        succeed("paper", "e", "--print", "sheets.html")
        clock.move_to(PAPER.ends + DAY)
        assert "Next: evote sign" in enter([1, 24])
        succeed("export", "e", "stick")
        by_quorum("sign", "stick", "--matches-sheets")
        succeed("collect", "e", "stick")
        assert "evote tally start" in succeed("close", "e")
        assert "adds 28 ballots" in succeed("tally", "start", "e")
        by_quorum("tally", "decrypt", "e")
        assert "minutes await" in said("tally", "finish", "e", "--signed")
        assert "say why with --reason" in enter([24, 1])
        assert "not yet in force" in enter([24, 1], "--reason", "Two figures were swapped")
        assert "evote sign" in said("tally", "finish", "e", "--signed")
        by_quorum("sign", "e", "--matches-sheets")
        assert "minutes await" in said("tally", "finish", "e", "--signed")
        by_quorum("sign", "e")
        assert "except for the paper ballots" in said("tally", "finish", "e")
        assert "no longer be corrected" in said("paper", "e")
        succeed("export", "e", "stick")
        succeed("archive", "e", "--out", "e.tar", "--codes", "codes")
        succeed("archive", "verify", "e.tar")
        succeed("new", "second", "--second-round", "e")
    with tarfile.open("e.tar") as archive:
        assert sum("record/paper/" in name for name in archive.getnames()) == 2
    assert Path("stick/record/paper/2.json").exists()
    second = Office("second").draft
    assert second.paper == PAPER.replace(opens=PAPER.opens + 15 * DAY, ends=PAPER.ends + 15 * DAY)
    again = second.question("council")[1]  # neither channel reached the quorum alone
    assert (again.seats, again.ids) == (1, ("b",))
