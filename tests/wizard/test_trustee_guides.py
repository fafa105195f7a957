# SPDX-License-Identifier: GPL-3.0-or-later
"""The trustee and bureau guides have valid commands, match in both languages and run as printed."""

from __future__ import annotations

import csv
import re
import shlex
import shutil
from collections.abc import Iterator
from itertools import takewhile
from pathlib import Path

import click
import pytest
from click.testing import CliRunner

from cli.conftest import VOTES, code_of, present_draft, succeed
from evote import Office
from evote.cli import main
from evote.verify import audit_record
from support.honest_server import set_up

DOCS = Path(__file__).parents[2] / "docs"
PAIRS = (
    ("trustee-commands", "commandes-du-detenteur"),
    ("incident", "incident"),
    ("terminal", "terminal"),
    ("ballots", "bulletins"),
    ("archive", "archive"),
)
PAGES = (
    *(DOCS / f"{english}.md" for english, _ in PAIRS),
    *(DOCS / "fr" / f"{french}.md" for _, french in PAIRS),
)
TRUSTEES = ("lefevre", "garnier", "moreau", "petit", "roux", "fontaine")
SIGNED = {("seal",), ("tally", "finish")}
WITH_STICKS = """
office$ evote export election /media/stick
ceremony$ evote ceremony deal /media/stick --out /media/shares
office$ evote collect election /media/stick
office$ evote export election /media/stick
moreau$ evote ceremony check /media/stick --share /media/moreau/moreau.share
office$ evote collect election /media/stick
office$ evote export election /media/stick
moreau$ evote ceremony check /media/stick --share /media/moreau/moreau.share
office$ evote collect election /media/stick
office$ evote ceremony drill election
office$ evote seal election
office$ evote export election /media/stick
moreau$ evote sign /media/stick --share /media/moreau/moreau.share
office$ evote collect election /media/stick
office$ evote seal election
office$ evote export election /media/stick
moreau$ evote share show /media/moreau/moreau.share
moreau$ evote share check /media/stick --share /media/moreau/moreau.share
moreau$ evote share status /media/stick
office$ evote collect election /media/stick
moreau$ evote share recode /media/moreau/moreau.share
office$ evote tally start election
office$ evote export election /media/stick
moreau$ evote tally decrypt /media/stick --share /media/moreau/moreau.share --compared-aloud
office$ evote collect election /media/stick
office$ evote tally finish election
office$ evote export election /media/stick
moreau$ evote sign /media/stick --share /media/moreau/moreau.share
moreau$ evote share destroy /media/stick --share /media/moreau/moreau.share
office$ evote collect election /media/stick
office$ evote tally finish election
office$ evote export election /media/stick
moreau$ evote tally announce /media/stick
"""
"""A whole election with USB sticks. The guide prints some of these commands, and leaves the others to `evote status`."""


def commands(page: Path) -> Iterator[tuple[str, list[str]]]:
    """Yield who types each command of a page, and its words; not what is printed between them, nor comments."""
    for block in re.findall(r"```console\n(.*?)```", page.read_text(encoding="utf-8"), re.DOTALL):
        yield from typed_commands(block)


def typed_commands(text: str) -> Iterator[tuple[str, list[str]]]:
    for who, typed in re.findall(r"^ *(\w*)\$ evote (.+)", text.replace("\\\n", ""), re.MULTILINE):
        yield who, shlex.split(typed, comments=True)


@pytest.mark.e2e
@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.name)
def test_every_command_in_trustee_guides_parses(page: Path) -> None:
    found = list(commands(page))
    assert found
    for _, typed in found:
        command, context, words = main, click.Context(main), typed
        while isinstance(command, click.Group):
            name, command, rest = command.resolve_command(context, words)
            words = rest
            context = click.Context(command, info_name=name, parent=context)
        command.make_context(context.info_name, words)


@pytest.mark.parametrize(("english", "french"), PAIRS)
def test_english_and_french_guides_have_same_commands(english: str, french: str) -> None:
    def untranslated(page: Path) -> list[str]:
        """Remarks, reasons and colleges are written in the page's language."""
        return [
            re.sub(r"(--remarks?|--reason|--hold|--college)\0[^\0]*", r"\1", "\0".join([who, *words]))
            for who, words in commands(page)
        ]

    assert untranslated(DOCS / f"{english}.md") == untranslated(DOCS / "fr" / f"{french}.md")


def first_table(page: Path, heading: str) -> list[list[str]]:
    """Return the rows of the first table that has a column with this heading."""
    tables = re.findall(r"(?m)(?:^\|.*\n)+", page.read_text(encoding="utf-8"))
    header, _, *rows = next(table for table in tables if f"| {heading} |" in table).splitlines()
    return [[cell.strip() for cell in row.split("|")[1:-1]] for row in (header, *rows)]


ENGLISH_EXPORT = """Staff number,Name,Sex,Category,Contract,Start date
1,Ada,F,Clerk,Permanent,01/02/2020
2,Bo,M,Worker,Temporary,01/02/2026
3,Cy,M,Engineer,Permanent,01/02/2020
4,Di,F,Clerk,Intern,01/02/2026
5,Ed,M,Technician,Permanent,16/12/2026
"""
FRENCH_EXPORT = """Matricule,Nom,Sexe,Catégorie,Contrat,Date d'entrée
1,Ada,F,Employé,CDI,01/02/2020
2,Bo,H,Ouvrier,CDD,01/02/2026
3,Cy,H,Ingénieur,CDI,01/02/2020
4,Di,F,Employé,Stage,01/02/2026
5,Ed,H,Technicien,CDI,16/12/2026
"""


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("folder", "council", "roll", "reason", "export"),
    [
        (".", "works-council.md", "files.md", "Reason", ENGLISH_EXPORT),
        ("fr", "cse.md", "fichiers.md", "Motif", FRENCH_EXPORT),
    ],
    ids=["en", "fr"],
)
def test_preparation_commands_import_the_tables_of_the_organisers_guides(
    folder: str, council: str, roll: str, reason: str, export: str, tmp_path, monkeypatch
) -> None:
    monkeypatch.chdir(tmp_path)
    for name, page, heading in (("candidates.csv", council, "Rang"), ("rules.csv", roll, reason)):
        with Path(name).open("w", encoding="utf-8", newline="") as file:
            csv.writer(file).writerows(first_table(DOCS / folder / page, heading))
    Path("staff.csv").write_text(export, encoding="utf-8")
    Path("proxies.csv").write_text("Giver,Proxy holder\n1,2\n")
    for _, words in commands(DOCS / folder / "terminal.md"):
        succeed(*words)
    for name, expected in (("roll.csv", ["Ada", "Bo", "Cy"]), ("excluded.csv", ["Di", "Ed"])):
        assert re.findall(r"\b(?:Ada|Bo|Cy|Di|Ed)\b", Path(name).read_text(encoding="utf-8")) == expected
    contests = Office("election").draft.contests
    assert sorted(one.questions[0].seats for one in contests) == [1, 1, 3, 3]  # two ballots for each college


def is_subcommand(word: str) -> bool:
    return word not in ("election", "/media/stick")


class Table:
    """The people of the guide, their media and envelopes."""

    def __init__(self, base: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        self.base, self._patch = base, monkeypatch
        self.office = set_up(base / "election", present_draft())
        shutil.rmtree(self.office / "ceremony")
        for trustee in TRUSTEES:
            (base / trustee).mkdir()
            (base / trustee / "code").write_text(code_of(trustee))
            (base / trustee / "new").write_text(f"another {code_of(trustee)}")
        (base / "codes").write_text("".join(f"{one}\t{code_of(one)}\n" for one in TRUSTEES))

    def type(self, who: str, words: list[str]) -> None:
        """Let somebody type a command; a trustee's is typed by all of them."""
        if who != "moreau":
            self._run(who, [word.replace("/media", str(self.base)) for word in words])
            return
        for trustee in TRUSTEES:
            media = str(self.base)
            self._run(trustee, [word.replace("moreau", trustee).replace("/media", media) for word in words])

    def _run(self, who: str, words: list[str]) -> None:
        self._patch.setenv("EVOTE_STATE_HOME", str(self.base / f"state-{who}"))
        envelope = self.base / who
        if words[:2] == ["ceremony", "deal"]:
            words += ["--codes", str(self.base / "codes")]
        elif words[:2] == ["share", "recode"]:
            words += ["--code-file", str(envelope / "code"), "--new-code-file", str(envelope / "new")]
        elif "--share" in words:
            words += ["--code-file", str(envelope / "code")]
        elif (words[0],) in SIGNED or tuple(words[:2]) in SIGNED:
            words += ["--signed"]  # as in mode REAL
        words = [str(self.office) if word == "election" else word for word in words]
        result = CliRunner().invoke(main, words)
        waits = "--signed" in words and "[ACT-8]" in result.output
        assert result.exit_code == 0 or waits, (words, result.output, result.exception)
        if words[:2] == ["share", "recode"]:
            (envelope / "new").replace(envelope / "code")

    def status(self, who: str) -> str:
        """Return what `evote status` says of the folder on which this person works."""
        folder = self.office if who == "office" else self.base / "stick"
        return CliRunner().invoke(main, ["status", str(folder)]).output

    def hand_out(self) -> None:
        """Each trustee takes their own share file."""
        for trustee in TRUSTEES:
            shutil.move(self.base / "shares" / f"{trustee}.share", self.base / trustee)

    def vote(self) -> None:
        """What is between the two parts of the guide."""
        succeed("open", self.office)
        for voter, contest, choice in VOTES:
            succeed("vote", self.office, "--voter", voter, "--contest", contest, "--choice", choice)
        succeed("close", self.office)


@pytest.mark.e2e
def test_trustee_guide_runs_as_printed_and_status_gives_the_other_commands(tmp_path, monkeypatch) -> None:
    table = Table(tmp_path, monkeypatch)
    printed = list(commands(DOCS / "trustee-commands.md"))
    for who, words in typed_commands(WITH_STICKS):
        if words[:2] == ["tally", "start"]:
            table.vote()
        if (who, words) == printed[0]:
            printed.pop(0)
        elif words[0] not in ("export", "collect"):
            assert f"evote {' '.join(takewhile(is_subcommand, words))} " in table.status(who), words
        table.type(who, words)
        if words[:2] == ["ceremony", "deal"]:
            table.hand_out()
    assert [words[:2] for _, words in printed[:2]] == [
        ["export", "election"],
        ["ceremony", "relay"],
    ]  # without a dealer
    record = table.office / "record"
    report = audit_record(record)
    assert report.verified
    assert len(list((record / "destroyed").iterdir())) == len(TRUSTEES)
    assert not list(tmp_path.rglob("*.share"))
