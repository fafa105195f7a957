# SPDX-License-Identifier: GPL-3.0-or-later
"""The terminal's building blocks: questions, menus, line editing, files of codes, and exit statuses."""

from __future__ import annotations

import errno
from pathlib import Path

import click
import pytest

from evote.cli.terminal import prompts, raw_keyboard_input
from evote.cli.terminal.console import say_digest
from evote.cli.terminal.error_to_exit_status import converting_errors
from evote.cli.terminal.i18n import Refusal
from evote.cli.terminal.minutes_remarks_prompt import write_observations
from evote.cli.terminal.prompts import ask_new_code
from evote.cli.terminal.secret_input import ask_code, read_codes
from evote.cli.terminal.wizard_ui import TerminalUI
from evote.errors import CouldNotCheck, ParameterError, StateError
from evote.office.count.remarks_for_minutes import Remarks
from evote.office.wizard.dkg_steps import wait_indicator
from evote.office.wizard.prompts import ask, ask_folder
from evote.office.wizard.runner import QuitSession, run_with_retry
from evote.office.wizard.ui import GoBack, using_ui
from evote.phrases import Phrase

from .scripted_answers import answering

WAYS = [Phrase("One"), Phrase("Two"), Phrase("Three")]


@pytest.mark.parametrize("answer", ["y", "YES", "o", " Oui ", "n", "No", "non"])
def test_confirmation_prompt_accepts_only_yes_or_no(answer: str) -> None:
    with answering("", "ye", "nope", "1", answer):
        assert prompts.confirm(Phrase("Sure?")) is not answer.lower().startswith("n")


@pytest.mark.parametrize(("answer", "index"), [("1", 0), ("2.", 1), ("3", 2)])
def test_menu_accepts_only_listed_numbers(answer: str, index: int) -> None:
    with answering("", "0", "4", "-1", "1 2", answer) as seen:
        assert prompts.choose("Which?", WAYS) == index
    assert "  1. One\n  2. Two\n  3. Three\n" in seen.text
    assert seen.text.count("Type a number from 1 to 3.") == 5


def test_text_prompt_accepts_only_1_to_500_printable_characters() -> None:
    with answering("", "x" * 501, "a\x1bb", "a\ufffdb", "x" * 500, " two   words "):
        assert [ask("What?"), ask("What?")] == ["x" * 500, "two words"]


def test_new_secret_prompt_repeats_until_both_entries_match() -> None:
    with answering("one", "two", "three", "three"):
        assert prompts.ask_new_secret("Words:") == "three"


def test_new_activation_code_prompt_rejects_weak_or_mismatched_entries() -> None:
    def verify(code: str) -> None:
        if len(code) < 5:
            raise ParameterError("Too short.")

    with answering("", "weak", "first", "other", "second", "second") as seen:
        assert ask_new_code("Ada", verify) == "second"
    assert seen.text.count("Too short.") == 2


def test_path_prompt_supports_default_and_back_and_rejects_activation_code(tmp_path) -> None:
    with answering("", "", "some code words", "a.share", "0"):
        assert prompts.ask_path(Phrase("Where?"), tmp_path) == tmp_path
        assert prompts.ask_path(Phrase("Where?"), before_a_code=True) == Path("a.share")
        with pytest.raises(GoBack):
            prompts.ask_path(Phrase("Where?"), tmp_path)


@pytest.mark.parametrize(
    "pasted", ["{}/a b", "'{}/a b'", '"{}/a b"', "{}/a\\ b", "file://{}/a%20b", "file://localhost{}/a%20b"]
)
def test_pasted_path_is_unquoted(tmp_path, pasted: str) -> None:
    assert prompts.pasted_path(pasted.format(tmp_path)) == tmp_path / "a b"


def test_folder_prompt_accepts_missing_folder_only_after_confirmation(tmp_path) -> None:
    with answering(tmp_path / "a", "no", tmp_path / "b", "yes", tmp_path):
        assert [ask_folder("Where?", "exchange") for _ in range(2)] == [tmp_path / "b", tmp_path]


@pytest.mark.parametrize(
    ("key", "line"),
    [
        ("\x7f", "ab cd"), ("\b", "ab cd"), ("\x17", "ab "), ("\x15", ""), ("\v", "ab cd  "), ("\t", "ab cd \t"),
        (" ", "ab cd  "), ("é", "ab cd é"), ("\x1b[A", "ab cd "), ("\x01", "ab cd "),
    ],
)  # fmt: skip
def test_line_editor_handles_erase_keys_and_ignores_other_controls(key: str, line: str) -> None:
    assert raw_keyboard_input._apply_key("ab cd ", key) == line


@pytest.mark.parametrize(
    ("before", "after", "output"),
    [("ab", "abc", "c"), ("abc", "ax", "\b \b\b \bx"), ("a漢", "a", "\b \b\b \b"), ("a", "a\t", " ")],
)
def test_line_editor_redraws_only_changed_suffix(before: str, after: str, output: str) -> None:
    assert raw_keyboard_input._redraw(before, after) == output


def test_digest_is_printed_in_lines_of_four_groups() -> None:
    with answering() as seen:
        say_digest(bytes(range(16)))
    assert seen.text == "\n    0001  0203  0405  0607\n    0809  0a0b  0c0d  0e0f\n"


def test_activation_code_from_file_keeps_spaces(tmp_path) -> None:
    file = tmp_path / "codes"
    file.write_bytes(b" two words \r\n")
    assert ask_code("Ada", file) == " two words "
    file.write_text("ada \t one\ttwo \n\nbea\tthree\n")
    assert read_codes(file) == {"ada": " one\ttwo ", "bea": "three"}
    file.write_text("ada\tone\nbea two\n")
    with pytest.raises(ParameterError, match="line 2"):
        read_codes(file)


@pytest.mark.parametrize(
    ("error", "status"),
    [
        (StateError("No."), 1), (ParameterError("No."), 1), (click.Abort(), 1), (EOFError(), 1),
        (CouldNotCheck("No."), 3), (MemoryError(), 3), (ImportError(), 3), (KeyboardInterrupt(), 3),
        (OSError(errno.ENOSPC, "Full"), 3),
    ],
    ids=lambda one: type(one).__name__,
)  # fmt: skip
def test_rejections_exit_with_1_and_system_failures_with_3(error: BaseException, status: int) -> None:
    """ANS-2"""
    with pytest.raises(Refusal) as answer, converting_errors():
        raise error
    assert answer.value.exit_code == status


def test_broken_pipe_exits_with_3() -> None:
    with pytest.raises(SystemExit) as ending, converting_errors():
        raise BrokenPipeError
    assert ending.value.code == 3


def test_failed_wizard_action_offers_retry_alternative_or_exit() -> None:
    failures = [
        StateError("First.", check="BOX-9"),
        OSError(errno.ENOSPC, "Full", "disk"),
        StateError("Third."),
    ]

    def action() -> None:
        if failures:
            raise failures.pop(0)

    options = {"help_text": Phrase("Some advice."), "other": Phrase("Another")}
    with answering("Help", "Try again", "Another") as seen:
        assert not run_with_retry(action, **options)
    assert all(one in seen.text for one in ("First. [BOX-9]", "Some advice.", "disk: "))
    with answering("Later"), pytest.raises(QuitSession):
        run_with_retry(action, **options)
    with answering():
        assert run_with_retry(action, **options)


def test_minutes_remark_is_removed_only_after_confirmation(at, tmp_path) -> None:
    remarks, file = Remarks(at("quorum")), tmp_path / "more.txt"
    file.write_text("Second.\nThird.\n")
    removing = ("Remove one", "Back", "Remove one", "First", "no", "Remove one", "Second", "yes")
    with remarks.editing(), answering("Add them from", file, *removing, "They are complete"):
        remarks.save_draft("First.")
        assert write_observations(remarks) == "First.\nThird."


def test_waiting_for_key_generation_sleeps_between_polls(monkeypatch) -> None:
    slept: list[float] = []
    monkeypatch.setattr("time.sleep", slept.append)
    with using_ui(TerminalUI()), wait_indicator() as wait:
        for _ in range(2):
            wait(Phrase("Waiting until the participants have read the last step"))
    assert slept == [0.1, 0.1]
