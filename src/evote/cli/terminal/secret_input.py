# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading codes and text from hidden prompts or files."""

from __future__ import annotations

import warnings
from getpass import GetPassWarning
from pathlib import Path

import click

from evote._core.encoding.text_decoding import decode_text_file
from evote.cli.terminal.i18n import Refusal, translated
from evote.cli.terminal.raw_keyboard_input import keyboard
from evote.errors import ParameterError
from evote.phrases import Phrase, printable
from evote.storage.files import read_bounded

_MAX_TEXT_FILE = 512 << 10


def ask_code(name: str | Phrase, code_file: Path | None) -> str:
    """Return a trustee's activation code, read from `code_file` if given and otherwise from a hidden prompt."""
    return read_or_ask_code(Phrase("Activation code for {name}:", name=name), code_file)


def read_or_ask_code(question: Phrase, code_file: Path | None) -> str:
    """Return the code in `code_file`; without one, ask at a hidden prompt until something is typed."""
    if code_file is not None:
        return read_text(code_file).strip("\r\n")
    while not (code := ask_without_echo(question, "--code-file")):
        click.echo(translated("Type an answer, then press Enter; Ctrl-C quits."), err=True)
    return code


def ask_without_echo(text: Phrase, option: str) -> str:
    """Prompt for a secret line, with echo off until the command ends; if there is no terminal, suggest `option`."""
    question = translated(text)
    keys = click.get_current_context().find_root().with_resource(keyboard(even_if_piped=True))
    if keys is not None:
        return keys.line(f"{question} ", lambda _: "")
    try:
        with warnings.catch_warnings(action="error", category=GetPassWarning):
            return str(
                click.prompt(question, "", hide_input=True, prompt_suffix=" ", show_default=False, err=True)
            )
    except GetPassWarning:
        raise Refusal(
            "There is no terminal for entering a hidden code; use {option}.", option=option
        ) from None


def ask_secret(question: Phrase, option: str, *, twice: bool) -> str:
    """Like `ask_without_echo`; with `twice`, ask until two entries match."""
    while True:
        secret = ask_without_echo(question, option)
        if not twice or ask_without_echo(Phrase("Type it again:"), option) == secret:
            return secret
        click.echo(translated("The entries do not match; type both again."), err=True)


def ask_phrase(name: str, phrase_file: Path | None, *, twice: bool) -> str:
    """Return a participant's secret words for a drawing of lots, from a file or a hidden prompt; may be ""."""
    if phrase_file is not None:
        return read_text(phrase_file)
    question = Phrase(
        "Words of {name} for the drawing (hidden now, published later; may be empty):", name=name
    )
    return ask_secret(question, "--phrase-file", twice=twice)


def read_codes(path: Path) -> dict[str, str]:
    """Read a file of `name<TAB>code` lines into a dict; a malformed line raises `ParameterError` (KEY-9)."""
    codes = {}
    for number, line in enumerate(read_text(path).splitlines(), 1):
        name, tab, code = line.partition("\t")
        if line.strip():
            if not tab:
                raise ParameterError(
                    "{path}, line {number}: expected trustee, TAB, code.",
                    path=path,
                    number=number,
                    check="KEY-9",
                )
            codes[name.strip()] = code
    return codes


def read_text(path: Path) -> str:
    """Read a user's text file; raise `ParameterError` if its encoding is a guess."""
    return decode_text_file(read_bounded(path, _MAX_TEXT_FILE), printable(path), "KEY-9")
