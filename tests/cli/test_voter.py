# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote vote` and `evote check`: ballot references, tracking codes, saved ballots and disputes."""

from __future__ import annotations

import json
import re
import textwrap
import time
from pathlib import Path

import pytest
import time_machine
from click.testing import CliRunner

from evote._core.manifest.templates import QUESTION_TEMPLATES
from evote._core.record.ballot_reference import bits_of_code, format_code
from evote.ballot import Choice
from evote.cli import main
from evote.cli import voter as voter_commands
from support.simulator import OPENS

from .conftest import DAY, contents, on_both_terminals, run, succeed
from .scripted_answers import answering


def cast(folder: Path, voter: str = "cyd", *more: object) -> tuple[str, str]:
    """Vote, and return the lines of the code and of the reference as printed."""
    said = succeed("vote", folder, "--voter", voter, "--contest", "one", "--choice", "a", *more)
    return tuple(re.search(rf"(?m)^{label}:.*$", said)[0] for label in ("Code", "Reference"))


def checked(folder: Path, text: str) -> tuple[int, dict[str, object]]:
    result = run("check", text, "--record", folder / "record", "--json")
    return result.exit_code, json.loads(result.stdout)


@pytest.mark.e2e
@pytest.mark.parametrize(
    "write",
    [
        str,
        str.strip,
        lambda text: " " + text.replace("Reference", "reference "),
        lambda text: text.replace("Reference", "Code : DJJK-XMZX-XEQE\nRéférence "),
    ],
)
def test_check_accepts_printed_ballot_reference_and_rejects_truncated_one(at, write) -> None:
    folder = at("opened")
    _, reference = cast(folder)
    status, answer = checked(folder, write(reference))
    assert (status, answer["signature"], answer["presence"]) == (0, True, "pending")
    status, answer = checked(folder, write(reference)[:-1])
    assert (status, answer["signature"], answer["presence"]) == (1, False, "unknown")


@pytest.mark.e2e
def test_check_finds_ballot_by_tracking_code_in_any_formatting(at) -> None:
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


@pytest.mark.usefixtures("toy_key_in_real_mode")
def test_ballot_check_distinguishes_incomplete_mistyped_and_other_election_references(at, stages) -> None:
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


def test_tracking_code_that_begins_like_the_label_of_a_reference_is_read_as_a_code(at) -> None:
    code, record = format_code(bits_of_code("REF0-0000-000")), at("opened") / "record"
    assert code.startswith("REF")
    for typed in (code, code.lower().replace("-", "")):
        assert "Ballots with this code" in run("check", typed, "--record", record).stdout


def test_rejected_second_vote_saves_no_ballot_file(at, tmp_path) -> None:
    folder, kept = at("voted"), tmp_path / "b.json"
    before = contents(folder)
    for _ in range(2):
        result = run("vote", folder, "--voter", "ada", "--contest", "one", "--choice", "a", "--ballot", kept)
        assert result.exit_code == 1
        assert "[BOX-7]" in result.stderr
        assert not kept.exists()
    assert contents(folder) == before


def test_voting_again_with_saved_ballot_returns_same_receipt(at, tmp_path) -> None:
    folder, kept = at("opened"), tmp_path / "b.json"
    assert cast(folder, "cyd", "--ballot", kept) == cast(folder, "cyd", "--ballot", kept)


@on_both_terminals()
def test_vote_prompts_for_choice_without_echo(terminal, at, tmp_path) -> None:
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
def test_vote_and_check_read_choice_and_receipt_from_stdin(at, language: str) -> None:
    folder = at("opened")
    command = ["--lang", language, "vote", str(folder), "--voter", "cyd", "--contest", "one"]
    voted = CliRunner().invoke(main, command, input="a\n")
    assert voted.exit_code == 0, voted.output
    found = CliRunner().invoke(main, ["check", "--record", str(folder / "record")], input=voted.stdout)
    assert "The signature is valid" in found.stdout
    assert run("check", "--record", folder / "record").exit_code == 2


def test_vote_with_qr_option_requires_host(at, tmp_path) -> None:
    folder = at("opened")
    before = contents(folder)
    result = run(
        "vote", folder, "--voter", "cyd", "--contest", "one", "--choice", "a", "--qr", tmp_path / "q.svg"
    )
    assert result.exit_code == 1
    assert "--host" in result.stderr
    assert contents(folder) == before


def test_check_finds_receipt_anywhere_in_stdin(at) -> None:
    folder = at("opened")
    code, reference = cast(folder)
    command = ["check", "--record", str(folder / "record")]
    saved = f"Élection\n{code}\n{reference}\nhttps://elections-professionnelles.example.org/proof/\n"
    for given in (saved, saved.encode("cp1252"), textwrap.fill(reference, 72), textwrap.fill(saved, 18)):
        assert "The signature is valid" in CliRunner().invoke(main, command, input=given).stdout
    assert "Ballots with this code" in CliRunner().invoke(main, command, input=f"Mine\n{code}\n").stdout
    assert CliRunner().invoke(main, command, input=saved + " " * (1 << 20)).exit_code == 2


def test_vote_command_warns_about_rare_voter_weight_and_omits_voter_name_when_piped(at) -> None:
    folder = at("opened")
    for voter, rare in (("dan", True), ("ada", False)):
        result = run("vote", folder, "--voter", voter, "--contest", "two", "--choice", "a")
        assert result.exit_code == 0
        assert ("Few voters have your number of votes" in result.stderr) == rare
        assert "You vote as" not in result.output


def test_dispute_check_exits_with_0_only_if_ballot_is_found_or_not_yet_due(at, tmp_path) -> None:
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


def test_ballot_check_exits_1_for_unpublished_tracking_code_and_3_for_overdue_ballot(at) -> None:
    folder = at("opened")
    code, reference = cast(folder)
    assert checked(folder, code)[0] == 1
    said = succeed("check", reference, "--record", folder / "record")
    assert "It will be published by" in said
    assert f"Code: {code.split()[1]}" in said
    with time_machine.travel(time.time() + 5 * DAY, tick=False):
        status, answer = checked(folder, reference)
    assert (status, answer["verified"]) == (3, None)


def test_vote_repeats_each_question_until_answer_is_valid(monkeypatch) -> None:
    contest = QUESTION_TEMPLATES["referendum"](OPENS).contests[0]
    answers = [one.ids[-1] for one in contest.questions]
    typed = iter(["no-such-option", *answers])
    monkeypatch.setattr(voter_commands, "ask_without_echo", lambda *_: next(typed))
    with answering() as seen:
        chosen = voter_commands._ask_answers(contest)
    written = " ".join(f"{one.id}={answer}" for one, answer in zip(contest.questions, answers, strict=True))
    assert chosen.answers_to(contest) == Choice.from_text(written, contest).answers_to(contest)
    assert "no-such-option" not in seen.text


@pytest.mark.parametrize(
    ("template", "answer", "hint"),
    [("ranking", "{1},{0}={2}", "best first"), ("judgment", "{0}:bien", "#2: Bien")],
)
def test_vote_explains_how_to_type_ranks_and_grades(monkeypatch, template, answer, hint) -> None:
    contest = QUESTION_TEMPLATES[template](OPENS).contests[0]
    answer = answer.format(*contest.questions[0].ids)
    typed = iter(["", "no-such-option", answer])
    monkeypatch.setattr(voter_commands, "ask_without_echo", lambda *_: next(typed))
    with answering() as seen:
        chosen = voter_commands._ask_answers(contest)
    assert chosen.answers_to(contest) == Choice.from_text(answer, contest).answers_to(contest)
    assert hint in seen.text


def test_vote_says_that_a_ranking_without_a_preference_is_blank(capsys) -> None:
    contest = QUESTION_TEMPLATES["ranking"](OPENS).contests[0]
    for between, blank in (("=", True), (",", False)):
        voter_commands._warn_of_blanks(
            Choice.from_text(between.join(contest.questions[0].ids), contest), contest
        )
        assert ("that vote is blank" in capsys.readouterr().err) == blank
