# SPDX-License-Identifier: GPL-3.0-or-later
"""The voter's and the help desk's commands: a line as printed, an unfinished or foreign one, a code, a kept ballot."""

from __future__ import annotations

import json
import re
import textwrap
import time
from pathlib import Path

import pytest
import time_machine
from click.testing import CliRunner

from evote.ballot import Choice
from evote.cli import main
from evote.cli import voter as voter_commands
from evote.manifest.kinds import KINDS
from support.simulator import OPENS

from .answering import answering
from .conftest import DAY, contents, on_both_terminals, run, succeed


def cast(folder: Path, voter: str = "cyd", *more: object) -> tuple[str, str]:
    """Vote, and return the lines of the code and of the reference as printed."""
    said = succeed("vote", folder, "--voter", voter, "--contest", "one", "--choice", "a", *more)
    return tuple(re.search(rf"(?m)^{label}:.*$", said)[0] for label in ("Code", "Reference"))


def checked(folder: Path, text: str) -> tuple[int, dict[str, object]]:
    result = run("check", text, "--record", folder / "record", "--json")
    return result.exit_code, json.loads(result.stdout)


@pytest.mark.parametrize(
    "write",
    [
        str,
        str.strip,
        lambda text: " " + text.replace("Reference", "reference "),
        lambda text: text.replace("Reference", "Code : DJJK-XMZX-XEQE\nRéférence "),
    ],
)
def test_a_reference_is_checked_as_printed(at, write) -> None:
    folder = at("opened")
    _, reference = cast(folder)
    status, answer = checked(folder, write(reference))
    assert (status, answer["signature"], answer["presence"]) == (0, True, "pending")
    status, answer = checked(folder, write(reference)[:-1])
    assert (status, answer["signature"], answer["presence"]) == (1, False, "unknown")


def test_a_code_is_looked_up_as_printed_and_every_match_is_described(at) -> None:
    folder = at("opened")
    code, _ = cast(folder)
    succeed("publish", folder, "--now")
    for text in (code, code.lower(), code.partition(":")[2], code.replace("-", " ")):
        said = succeed("check", text, "--record", folder / "record")
        assert "log: 1." in said
        assert "(one), college" in said
        assert re.search(r"Place \d+", said)
    status, answer = checked(folder, code)
    assert status == 0
    assert [one["index"] for one in answer["ballots"]] == answer["entries"]
    assert answer["ballots"][0]["contest"] == "one"


def test_an_unfinished_and_a_foreign_reference_are_told_from_a_mistyped_one(at, stages) -> None:
    folder = at("opened")
    text = cast(folder)[1].split()[1]

    def sentence(reference: str, record: Path = folder) -> str:
        result = run("check", reference, "--record", record / "record")
        assert result.exit_code == 1
        return result.stdout.splitlines()[0]

    mistyped = sentence(text[:-2] + ("AA" if text[-2:] != "AA" else "BA"))
    foreign = sentence(text, stages["real"])
    for cut in (text[:-1], f"Reference: {text[5:]}", "Reference: " + text[:8]):
        assert "incomplete" in sentence(cut)
    assert "INVALID" in mistyped
    assert "INVALID" in foreign
    assert "different election" in foreign
    assert "different election" not in mistyped


def test_no_ballot_is_kept_of_who_has_voted(at, tmp_path) -> None:
    folder, kept = at("voted"), tmp_path / "b.json"
    before = contents(folder)
    for _ in range(2):
        result = run("vote", folder, "--voter", "ada", "--contest", "one", "--choice", "a", "--ballot", kept)
        assert result.exit_code == 1
        assert "[BOX-7]" in result.stderr
        assert not kept.exists()
    assert contents(folder) == before


def test_a_kept_ballot_gives_its_receipt_again(at, tmp_path) -> None:
    folder, kept = at("opened"), tmp_path / "b.json"
    assert cast(folder, "cyd", "--ballot", kept) == cast(folder, "cyd", "--ballot", kept)


@on_both_terminals()
def test_a_choice_is_asked_for_and_not_shown(terminal, at, tmp_path) -> None:
    voter = terminal(tmp_path, "vote", at("opened"), "--voter", "cyd", "--contest", "one")
    voter.see("You vote as cyd, weight 1.")
    voter.see("  a: ")
    for typed in ("a?", "a"):
        voter.answer_hidden("Your choice (hidden):", typed)
    voter.see("Reference:")
    assert voter.end() == 0
    assert "That is not one of the choices" in voter.text
    assert "a?" not in voter.text.partition("Your choice")[2]


@pytest.mark.parametrize("language", ["en", "fr"])
def test_a_script_writes_the_choice_and_the_receipt_to_standard_input(at, language: str) -> None:
    folder = at("opened")
    command = ["--lang", language, "vote", str(folder), "--voter", "cyd", "--contest", "one"]
    voted = CliRunner().invoke(main, command, input="a\n")
    assert voted.exit_code == 0, voted.output
    found = CliRunner().invoke(main, ["check", "--record", str(folder / "record")], input=voted.stdout)
    assert "The signature is valid" in found.stdout
    assert run("check", "--record", folder / "record").exit_code == 2


def test_a_qr_code_needs_a_host(at, tmp_path) -> None:
    folder = at("opened")
    before = contents(folder)
    result = run(
        "vote", folder, "--voter", "cyd", "--contest", "one", "--choice", "a", "--qr", tmp_path / "q.svg"
    )
    assert result.exit_code == 1
    assert "--host" in result.stderr
    assert contents(folder) == before


def test_all_of_standard_input_is_searched(at) -> None:
    folder = at("opened")
    code, reference = cast(folder)
    command = ["check", "--record", str(folder / "record")]
    saved = f"Élection\n{code}\n{reference}\nhttps://elections-professionnelles.example.org/proof/\n"
    for given in (saved, saved.encode("cp1252"), textwrap.fill(reference, 72), textwrap.fill(saved, 18)):
        assert "The signature is valid" in CliRunner().invoke(main, command, input=given).stdout
    assert "Ballots with this code" in CliRunner().invoke(main, command, input=f"Mine\n{code}\n").stdout
    assert CliRunner().invoke(main, command, input=saved + " " * (1 << 20)).exit_code == 2


def test_a_rare_weight_is_warned_of_and_no_file_gets_the_voters_name(at) -> None:
    folder = at("opened")
    for voter, rare in (("dan", True), ("ada", False)):
        result = run("vote", folder, "--voter", voter, "--contest", "two", "--choice", "a")
        assert result.exit_code == 0
        assert ("Few voters have your number of votes" in result.stderr) == rare
        assert "You vote as" not in result.output


def test_a_dispute_exits_with_0_only_if_the_ballot_is_found_or_not_yet_due(at, tmp_path) -> None:
    """REF-9"""
    folder, kept, dispute = at("opened"), tmp_path / "b.json", tmp_path / "dispute"
    record = ("--record", folder / "record")

    def settled(reference: str) -> tuple[str, int]:
        succeed("check", reference, *record, "--ballot", kept, "--complain", dispute)
        result = run("check", *record, "--dispute", dispute, "--json")
        assert run("check", *record, "--dispute", dispute).exit_code == result.exit_code
        return json.loads(result.stdout)["finding"], result.exit_code

    own, foreign = cast(folder, "cyd", "--ballot", kept)[1], cast(folder, "ada")[1]
    assert run("check", own, *record, "--complain", dispute).exit_code == 2
    assert settled(own) == ("early", 0)
    assert settled(foreign) == ("forged", 1)
    succeed("publish", folder, "--now")
    assert settled(own) == ("unfounded", 0)
    assert [one.stat().st_mode & 0o777 for one in (kept, dispute)] == [0o600, 0o600]


def test_an_unpublished_code_exits_with_1_and_an_overdue_reference_with_3(at) -> None:
    folder = at("opened")
    code, reference = cast(folder)
    assert checked(folder, code)[0] == 1
    said = succeed("check", reference, "--record", folder / "record")
    assert "It will be published by" in said
    assert f"Code: {code.split()[1]}" in said
    with time_machine.travel(time.time() + 5 * DAY, tick=False):
        status, answer = checked(folder, reference)
    assert (status, answer["verified"]) == (3, None)


def test_every_question_is_asked_until_its_answer_is_lawful(monkeypatch) -> None:
    contest = KINDS["referendum"](OPENS).contests[0]
    answers = [one.ids[-1] for one in contest.questions]
    typed = iter(["no-such-option", *answers])
    monkeypatch.setattr(voter_commands, "ask_unseen", lambda *_: next(typed))
    with answering() as seen:
        chosen = voter_commands._ask_answers(contest)
    written = " ".join(f"{one.id}={answer}" for one, answer in zip(contest.questions, answers, strict=True))
    assert chosen.answers_to(contest) == Choice.from_text(written, contest).answers_to(contest)
    assert "no-such-option" not in seen.text
