# SPDX-License-Identifier: GPL-3.0-or-later
"""Localisation of the command line: help, errors, times and progress display."""

from __future__ import annotations

import gettext
import io
import os
import re
import subprocess
import sys
import time
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path

import click
import pexpect
import pytest
from click.testing import CliRunner

from evote.cli import main
from evote.cli.terminal.console import format_time
from evote.cli.terminal.i18n import command_language
from evote.languages import display_zone
from evote.office.documents.building_blocks import DateTime
from evote.office.documents.formatting import LocaleFormatter
from support.waiting import DEADLINE

ENGLISH = re.compile(
    r"\b(the|and|with|which|is|are|was|were|not|of|for|from|your|this|that|has|have|by|it|its|before|after|an)\b"
)
"""Words that no French sentence holds, but where it quotes a command, a path or a rule."""


def _run(*arguments: str, **environment: str) -> tuple[int, str]:
    """Return exit status and what was printed, its unbreakable spaces as plain ones."""
    said = {"LANGUAGE": "", "LC_ALL": "C", **environment}
    found = CliRunner().invoke(main, arguments, env=said, prog_name="evote")
    return found.exit_code, re.sub("[\u00a0\u202f]", " ", found.output)


def _commands() -> Iterator[tuple[str, ...]]:
    def walk(group: click.Group, names: tuple[str, ...]) -> Iterator[tuple[str, ...]]:
        context = click.Context(group)
        for name in group.list_commands(context):
            command = group.get_command(context, name)
            assert command is not None
            yield (*names, name)
            if isinstance(command, click.Group):
                yield from walk(command, (*names, name))

    yield from walk(main, ())


def _english_words(text: str) -> list[str]:
    quoted = re.sub(
        r"«[^»]*»|'[^']*'|\"[^\"]*\"|--?[\w-]+|\S*[/_.=-]\S*|evote [\w -]+|Exemple\s?:[\s\S]*?\n\n", " ", text
    )
    return [word for word in ENGLISH.findall(quoted) if word]


@pytest.mark.parametrize("names", list(_commands()), ids=" ".join)
def test_help_of_every_command_is_translated_to_french(names: tuple[str, ...]) -> None:
    """LNG-3"""
    status, text = _run(*names, "--help", "--lang", "fr")
    assert status == 0, text
    assert text.startswith("Utilisation :")
    assert "Afficher ce message et quitter." in text
    assert _english_words(text) == []
    assert re.findall(r"(?m)^\S.*\w:$", text) == [], "French has a space before a colon"


def test_cli_language_follows_lang_option_in_any_position_or_locale() -> None:
    """LNG-2"""
    texts = {
        _run("--lang", "fr", "status", "/none")[1],
        _run("status", "--lang", "fr", "/none")[1],
        _run("status", "/none", "--lang=fr")[1],
        _run("status", "/none", LC_ALL="fr_FR.UTF-8")[1],
        _run("status", "/none", LANGUAGE="fr")[1],
    }
    assert len(texts) == 1
    assert texts.pop().startswith("evote: /none n’est pas le dossier d’une élection")
    assert _run("status", "/none", "--lang", "en", LC_ALL="fr_FR.UTF-8")[1].startswith("evote: /none is not")
    assert _run("status", "/none", LC_ALL="de_DE")[1].startswith("evote: /none is not")


@pytest.mark.parametrize(
    ("arguments", "sentence"),
    [
        (("seal",), "Erreur : Argument manquant 'DOSSIER'."),
        (("seal", "x", "--foo"), "Erreur : Option inconnue : '--foo'."),
        (("seel", "x"), "Erreur : Commande inconnue : 'seel'."),
        (("seal", "x", "y"), "Erreur : Argument en trop (y)"),
        (("verify", "x", "--until", "later"), "ne figure pas parmi"),
        (("verify", "x", "--election", "00"), "Un identifiant d’élection compte 64 chiffres hexadécimaux."),
        (("publish", "x", "--watch", "--now"), "Utilisez --watch ou --now, pas les deux."),
        (("amend", "hours", "x", "--closes", "now", "--reason", "y"), "Écrivez la date et l’heure"),
    ],
)
def test_cli_usage_errors_are_translated_to_french(arguments: tuple[str, ...], sentence: str) -> None:
    for line in ((*arguments, "--lang", "fr"), ("--lang", "fr", *arguments)):
        status, text = _run(*line)
        assert status == 2
        assert sentence in text
        assert "Essayez « evote" in text
        assert _english_words(text) == []


REFUSED = (
    ("status", "DIR"),
    ("seal", "DIR"),
    ("open", "DIR"),
    ("close", "DIR"),
    ("roll", "import", "DIR", "DIR/none.csv"),
    ("ceremony", "drill", "DIR"),
    ("verify", "DIR"),
    ("check", "XXXX-XXXX-XXXX", "--record", "DIR"),
    ("events", "DIR"),
    ("tally", "start", "DIR"),
    ("witness", "serve", "DIR", "--log", "none"),
    ("board", "monitor", "DIR", "--saved", "DIR/saved"),
)


@pytest.mark.parametrize("arguments", REFUSED, ids=" ".join)
def test_cli_error_messages_are_translated_to_french(tmp_path: Path, arguments: tuple[str, ...]) -> None:
    status, text = _run(*(one.replace("DIR", str(tmp_path)) for one in arguments), "--lang", "fr")
    assert status != 0
    assert text.startswith("evote: ") or "NON VÉRIFIÉ" in text
    assert _english_words(text.replace(str(tmp_path), "")) == []
    assert "\\x" not in text


@pytest.mark.parametrize(("seal", "expected"), [("", "no sealed election"), ("{}", "missing")])
def test_json_output_is_identical_in_every_language(tmp_path: Path, seal: str, expected: str) -> None:
    """LNG-6"""
    if seal:
        (tmp_path / "seal.json").write_text(seal)
    runs = [
        CliRunner().invoke(main, ["verify", str(tmp_path), "--json", "--lang", one]) for one in ("fr", "en")
    ]
    answers = [re.sub(r'"seconds": [\d.]+', "", one.stdout) for one in runs]
    assert answers[0] == answers[1]
    assert expected in answers[0]


@pytest.mark.parametrize(
    ("language", "written"),
    [("en", "18 June 2024 17:00 UTC"), ("fr", "18 juin 2024 à 17 h 00 UTC")],
)
def test_cli_formats_times_in_selected_language(monkeypatch, language: str, written: str) -> None:
    """LNG-5"""
    monkeypatch.setenv("EVOTE_ZONE", "UTC")
    with command_language(["--lang", language]):
        assert (
            format_time(int(datetime.fromisoformat("2024-06-18T17:00+00:00").timestamp())).replace(
                "\u00a0", " "
            )
            == written
        )
        first = format_time(int(datetime.fromisoformat("2024-06-01T17:00+00:00").timestamp()))
    assert first.startswith("1er juin" if language == "fr" else "1 June")


def test_cli_and_minutes_show_same_time_regardless_of_machine_zone(monkeypatch) -> None:
    """DOC-2"""
    closes = int(datetime.fromisoformat("2024-06-18T15:00+00:00").timestamp())
    try:
        for machine in ("UTC", "Asia/Tokyo"):
            monkeypatch.setenv("TZ", machine)
            time.tzset()
            assert format_time(closes) == "18 June 2024 17:00 CEST"
            assert LocaleFormatter("en", display_zone()).write(DateTime(closes)) == "18 June 2024 at 17:00"
    finally:
        monkeypatch.undo()
        time.tzset()


def test_cli_command_leaves_process_gettext_settings_unchanged() -> None:
    """Only inside a command do gettext's global texts come from our catalogue."""
    before = (gettext.textdomain(), os.environ.get("LANGUAGE"))
    assert _run("--help", "--lang", "fr")[0] == 0
    assert (gettext.textdomain(), os.environ.get("LANGUAGE")) == before


@pytest.mark.smoke
def test_importing_cli_leaves_gettext_domain_unchanged() -> None:
    script = "import gettext, evote.cli; print(gettext.textdomain())"
    run = subprocess.run([sys.executable, "-c", script], capture_output=True, text=True, check=True)
    assert run.stdout.strip() == "messages"


@pytest.mark.parametrize("environment", [{"NO_COLOR": "1"}, {"TERM": "dumb"}, {"TERM": "xterm-256color"}])
def test_failed_verification_is_reported_in_words_without_escape_codes(
    tmp_path: Path, environment: dict[str, str]
) -> None:
    """LNG-7"""
    (tmp_path / "seal.json").write_text("{}")
    status, text = _run("verify", str(tmp_path), "--lang", "fr", **environment)
    assert status == 1
    assert "\x1b" not in text  # no terminal: nothing to move or colour
    assert "NON VÉRIFIÉ" in text
    assert "ÉCHEC" in text


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("environment", "moves", "coloured"),
    [
        ({"TERM": "dumb"}, False, False),
        ({"TERM": "xterm-256color", "NO_COLOR": "1"}, True, False),
        ({"TERM": "xterm-256color"}, True, True),
    ],
)
def test_progress_display_respects_no_color_and_dumb_terminal(
    environment: dict[str, str], moves: bool, coloured: bool
) -> None:
    """LNG-7: a dumb terminal is told in plain lines what goes on; colours are left out where they are not wanted."""
    script = (
        "from evote.cli.terminal.console import progress_bar, spinner\n"
        "with progress_bar('Verifying') as done:\n"
        "    done('x', 1, 2); input()\n"
        "with spinner('Decrypting'):\n"
        "    input()\n"
    )
    clean = {name: value for name, value in os.environ.items() if name not in ("TERM", "NO_COLOR")}
    child = pexpect.spawn(
        sys.executable,
        ["-c", script],
        env={**clean, "LC_ALL": "C.UTF-8", "LANGUAGE": "fr", **environment},
        encoding="utf-8",
        timeout=DEADLINE,
    )
    child.logfile_read = screen = io.StringIO()
    for shown in ("Vérification en cours", "Déchiffrement"):
        child.expect_exact(shown)
        child.sendline()
    child.expect(pexpect.EOF)
    child.close()
    text = screen.getvalue()
    assert ("\x1b" in text) is moves
    assert bool(re.search(r"\x1b\[[\d;]*3\d(;\d+)*m", text)) is coloured
    if not moves:
        assert text.split() == ["Vérification", "en", "cours", "Déchiffrement"]
