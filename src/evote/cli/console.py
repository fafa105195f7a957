# SPDX-License-Identifier: GPL-3.0-or-later
"""What all commands share: refusals as one sentence, hidden codes, progress on terminals, spoken fingerprints."""

from __future__ import annotations

import json
import re
import sys
import warnings
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from getpass import GetPassWarning, getuser
from pathlib import Path
from typing import Any, LiteralString

import click
from rich.console import Console
from rich.progress import BarColumn, MofNCompleteColumn, Progress, TextColumn, TimeRemainingColumn

from evote.board.files import read_bounded, read_document
from evote.cli.keyboard import keyboard
from evote.disk import is_file, printable
from evote.encoding.text import text_of
from evote.errors import EncodingError, EvoteError, ParameterError
from evote.languages import Language, hour_in_words, language_of_locale, say_in
from evote.phrases import Phrase
from evote.record import layout
from evote.record.keys import KeyShareFile

WANTS_JSON = "evote.json"


class _Console(Console):
    def on_broken_pipe(self) -> None:
        """Leave the exit status to us."""
        raise BrokenPipeError


def _note_json(context: click.Context, _option: click.Parameter, wanted: bool) -> bool:
    context.meta[WANTS_JSON] = wanted
    return wanted


def _silence_keys(context: click.Context, _option: click.Parameter, code_file: Path | None) -> Path | None:
    """Show nothing of a code that is typed before it is asked for."""
    if code_file is None:
        context.find_root().with_resource(keyboard())
    return code_file


console = _Console(highlight=False, soft_wrap=True, emoji=False)
folder_argument = click.argument("directory", metavar="DIR", type=click.Path(file_okay=False, path_type=Path))
json_option = click.option(
    "--json", "as_json", is_flag=True, callback=_note_json, help="Print one JSON object."
)
share_option = click.option(
    "--share",
    "share_file",
    required=True,
    type=click.Path(dir_okay=False, path_type=Path),
    help="Share file.",
)
code_file_option = click.option(
    "--code-file",
    type=click.Path(dir_okay=False, path_type=Path),
    callback=_silence_keys,
    help="Read the activation code from a file instead of asking.",
)
signed_option = click.option(
    "--signed",
    is_flag=True,
    help="Ask for the bureau's signatures in mode TEST too; in mode REAL they are always needed.",
)
_MAX_TEXT_FILE = 512 << 10
_GROUPS_A_LINE = 4
_KEPT = ("\u00a0", "\u202f")
_SPACES = re.compile("[\u00a0\u202f]|[^\u00a0\u202f]+")
_language: Language | None = None


def _user() -> str:
    """Return the name under which whoever runs this is signed in on this machine."""
    try:
        return printable(getuser()) or "unknown"
    except (OSError, KeyError):  # a user without a name
        return "unknown"


actor_option = click.option(
    "--actor",
    default=_user,
    metavar="NAME",
    help="Who does this, for the log of operations, which is published; by default this machine's user.",
)


class Refusal(click.ClickException):
    """A refusal: one sentence on standard error, exit status 1.

    Args:
        text: A template, a phrase, or an error of this library.
        values: What fills a template.
    """

    exit_code = 1

    def __init__(self, text: LiteralString | Phrase | EvoteError, **values: object) -> None:
        super().__init__(sentence_of(text) if isinstance(text, EvoteError) else spoken_text(text, **values))

    def show(self, file: Any = None) -> None:
        """Print the sentence."""
        click.echo(f"evote: {visible(self.message)}", file=file or sys.stderr)


class Unchecked(Refusal):
    """The third answer: one sentence on standard error, exit status 3.

    Attributes:
        reason: In English, for programs.

    Spec: ANS-2
    """

    exit_code = 3

    def __init__(self, text: LiteralString | Phrase | EvoteError, **values: object) -> None:
        super().__init__(
            Phrase("Could not be checked or finished: {reason}", reason=Refusal(text, **values).message)
        )
        self.reason = str(Phrase(text, **values) if isinstance(text, str) else text)


class Commands(click.Group):
    """A group of commands, listed in the order of an election."""

    def list_commands(self, ctx: click.Context) -> list[str]:  # noqa: ARG002 - click passes it
        """Return the commands in the order in which they were added."""
        return list(self.commands)


def sentence_of(error: EvoteError) -> str:
    """Write an error as one line, with its subject and check."""
    text = spoken_text(error)
    told = error.subject in text or error.subject in str(error)
    where = "" if told else f"{error.subject}: "
    return f"{where}{text}" + (f" [{error.check}]" if error.check else "")


def visible(text: str) -> str:
    """Return a text without characters that a terminal would obey; the spaces of French punctuation stay."""
    return _SPACES.sub(lambda found: found[0] if found[0] in _KEPT else printable(found[0]), text)


def use_language(language: Language | None) -> None:
    """Speak this language from now on; None for the locale's."""
    global _language  # noqa: PLW0603 - one process speaks to one person
    _language = language


def language_chosen() -> Language | None:
    """Return the language of `--lang`; None where it was not given."""
    return _language


def language_in_use() -> Language:
    """Return the language that commands speak: `--lang`, or the locale's."""
    return _language or language_of_locale()


def spoken_text(
    text: LiteralString | Phrase | Exception, plural: LiteralString = "", number: int = 1, /, **values: object
) -> str:
    """Return a text in the language in use.

    Args:
        text: A template, a phrase, or an error.
        plural: The template for any other number than one.
        number: What decides between the two.
        values: What fills a template.
    """
    phrase = Phrase(text, plural, number, **values) if isinstance(text, str) else text
    return say_in(language_in_use(), phrase)


def say(
    text: LiteralString | Phrase = "", plural: LiteralString = "", number: int = 1, /, **values: object
) -> None:
    """Print a line in the language in use; arguments as for `spoken_text`."""
    console.print(spoken_text(text, plural, number, **values), markup=False)


def say_json(answer: Mapping[str, object]) -> None:
    """Print an object for programs: one line, the same in every language."""
    console.print(json.dumps(answer, sort_keys=True, ensure_ascii=False, default=str), markup=False)


def spoken(digest: bytes) -> str:
    """Write a digest in groups of four for reading aloud."""
    text = digest.hex()
    return " ".join(text[start : start + 4] for start in range(0, len(text), 4))


def say_digest(digest: bytes) -> None:
    """Print a digest for reading aloud: groups of four, four groups a line."""
    groups = spoken(digest).split()
    for start in range(0, len(groups), _GROUPS_A_LINE):
        console.print("    " + "  ".join(groups[start : start + _GROUPS_A_LINE]), markup=False)


def moment(seconds: int) -> str:
    """Write POSIX seconds in words, in the language in use."""
    return spoken_text(hour_in_words(seconds))


def verify_is_no_record(directory: Path) -> None:
    """Check that this is not the record itself where an election folder is asked for.

    Raises:
        ParameterError: It is.
    """
    if is_file(directory / layout.SEAL):
        raise ParameterError(
            "{directory} is a record; give the folder that contains it.", directory=printable(directory)
        )


def ask_code(name: str | Phrase, code_file: Path | None) -> str:
    """Return an activation code: the only line of a file, or typed without echo."""
    if code_file is not None:
        return read_text(code_file).strip("\r\n")
    return _ask(Phrase("Activation code of {name}:", name=name), "--code-file", twice=False)


def ask_unseen(question: Phrase, option: str) -> str:
    """Ask for a line without echo; it may be empty.

    Args:
        question: What is asked.
        option: What to use where there is no terminal.
    """
    return _ask(question, option, twice=False, empty=True)


def _ask(question: Phrase, option: str, *, twice: bool, empty: bool = False) -> str:
    while True:
        answer = _ask_once(spoken_text(question), option)
        if not answer and not empty:
            click.echo(spoken_text("Type an answer, then press Enter; Ctrl-C leaves."), err=True)
        elif not twice or _ask_once(spoken_text("The same once more:"), option) == answer:
            return answer
        else:
            click.echo(spoken_text("The two are not the same; type both again."), err=True)


def _ask_once(question: str, option: str) -> str:
    """Ask without echo; the terminal stays silent until the command ends."""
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
            "There is no terminal to type a code on without echo; use {option}.", option=option
        ) from None


def ask_phrase(name: str, phrase_file: Path | None, *, twice: bool) -> str:
    """Return somebody's words for a drawing of lots, read from a file or typed without echo; "" for none."""
    if phrase_file is not None:
        return read_text(phrase_file)
    question = Phrase(
        "Words of {name} for the drawing (not shown now, published later; may be empty):", name=name
    )
    return _ask(question, "--phrase-file", twice=twice, empty=True)


def read_share_file(path: Path) -> KeyShareFile:
    """Read a trustee's share file.

    Raises:
        ParameterError: It is none, or damaged (KEY-9).
    """
    try:
        return read_document(path, KeyShareFile)
    except EncodingError:
        raise ParameterError(
            "{path} is not a share file, or it is damaged; use the file that the ceremony wrote.",
            path=path,
            check="KEY-9",
        ) from None


def read_codes(path: Path) -> dict[str, str]:
    """Read `name<TAB>code` lines.

    Raises:
        ParameterError: A line has another shape (KEY-9).
    """
    codes = {}
    for number, line in enumerate(read_text(path).splitlines(), 1):
        name, tab, code = line.partition("\t")
        if line.strip():
            if not tab:
                raise ParameterError(
                    "{path}, line {number}: write trustee, TAB, code.",
                    path=path,
                    number=number,
                    check="KEY-9",
                )
            codes[name.strip()] = code
    return codes


def read_text(path: Path) -> str:
    """Read a text that somebody wrote for this command.

    Raises:
        ParameterError: It is in no encoding that can be told.
    """
    return text_of(read_bounded(path, _MAX_TEXT_FILE), printable(path), "KEY-9")


@contextmanager
def progress_bar(title: LiteralString | Phrase) -> Iterator[Callable[[str, int, int], None]]:
    """Show progress with the time left on a terminal; yield what to call with (what, done, total).

    A dumb terminal is told what goes on, once, on a line of its own.
    """
    terminal = Console(stderr=True)
    if terminal.is_terminal and terminal.is_dumb_terminal:
        terminal.print(spoken_text(title), markup=False)
    columns = (TextColumn("{task.description}"), BarColumn(), MofNCompleteColumn(), TimeRemainingColumn())
    with Progress(*columns, console=terminal, transient=True, disable=not terminal.is_terminal) as progress:
        task = progress.add_task(spoken_text(title), total=None)
        yield lambda _what, done, total: progress.update(task, completed=done, total=total)


@contextmanager
def waiting(title: LiteralString | Phrase) -> Iterator[Callable[[], None]]:
    """Show on a terminal that something of unknown length goes on; yield what to call now and then."""
    terminal = Console(stderr=True)
    if not terminal.is_terminal:
        yield lambda: None
        return
    if terminal.is_dumb_terminal:
        terminal.print(spoken_text(title), markup=False)
        yield lambda: None
        return
    with terminal.status(spoken_text(title)):
        yield lambda: None
