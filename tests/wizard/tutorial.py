# SPDX-License-Identifier: GPL-3.0-or-later
"""The tutorial: a whole French session of a bureau, typed at a terminal, with everything that can go wrong.

What is on the screen goes into a page, without what differs from run to run.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator
from contextlib import ExitStack, chdir, closing, contextmanager
from itertools import count
from pathlib import Path

import pytest
import time_machine
from click.testing import CliRunner

from evote._core.manifest.hospital_election_drafts import cspm_2024
from evote._core.manifest.timetable import Publication
from evote.cli import main
from evote.languages import Language, translate
from evote.manifest import Draft, Member, Timetable
from evote.office.setup.election_folder_creation import create_election_folder
from evote.phrases import Phrase
from evote.storage import folder as folder_storage
from support.scripted_terminal import Killed, ScriptedTerminal
from support.terminal import BaseTerminal, Terminal

OPENS = 1_718_690_400  # 18 June 2024, 8:00 in Paris
CLOSES = OPENS + 9 * 3600
CONTESTS = ("cspm-2", "csn-ph-medecine")
NAMES = {
    "lefevre": "Anne Lefèvre",
    "garnier": "Paul Garnier",
    "moreau": "Philippe Moreau",
    "noel": "Jeanne Noël",
    "petit": "Claire Petit",
    "roux": "Samir Roux",
    "fontaine": "Lucie Fontaine",
}
ROLL = """voter_id,name,contests
1001,Ada Martin,cspm-2;csn-ph-medecine
1002,Bruno Durand,cspm-2
1003,Cyrille Leroy,cspm-2;csn-ph-medecine
1004,Dina Morel,cspm-2
"""
VOTES = (
    ("1001", "cspm-2", "jeunes-medecins"),
    ("1001", "csn-ph-medecine", "aph-amuf-cfdt"),
    ("1002", "cspm-2", "blank"),
    ("1003", "cspm-2", "jeunes-medecins"),
    ("1004", "cspm-2", "cmh-inph-snam"),
)
_FINGERPRINT = re.compile(r"\b[0-9a-f]{4}(?:[ \n]+[0-9a-f]{4}\b)+")
_VARYING = (
    (re.compile(r"\b[0-9a-f]{8,64}\b"), "········"),
    (re.compile(r"\b[0-9A-Z]{4}-[0-9A-Z]{4}-[0-9A-Z]{4}\b"), "····-····-····"),
    (re.compile(r"\b[\w-]{100,}"), "········"),
    (re.compile(r"\d+[.,]\d\d(?= )"), "0,00"),
)


def code(trustee: str) -> str:
    """Return a trustee's activation code."""
    return f"{trustee[::-1]} nuage cuivre tambour"


def small_draft() -> Draft:
    """Return an election of two contests, with toy keys and a substitute."""
    draft = cspm_2024(OPENS)
    bureau, delegates = draft.policy.groups
    substitute = Member.make(index=1, id="noel", name=NAMES["noel"], role="substitute")
    members = (delegates.members[0], substitute, *delegates.members[1:])
    return draft.replace(
        regime="fr-civil-service",
        parameters="toy-512",
        title="CSPM et CSN",
        contests=tuple(draft.contest(one) for one in CONTESTS),
        counting=draft.counting.replace(
            minimum=1, units=tuple(unit for one in CONTESTS for unit in draft.units_of(one))
        ),
        policy=draft.policy.replace(groups=(bureau, delegates.replace(members=members))),
        timetable=Timetable.make(opens=OPENS, closes=CLOSES, grace_ends=CLOSES + 600),
        publication=Publication.make(times=(), audience="bureau", delay=600),
    )


class Tutorial:
    """The page that is written while the session is held.

    Args:
        folder: Where the bureau works.
        language: What it reads.
        real: Whether the sessions are processes at a real terminal, and the power cut a SIGKILL.

    Attributes:
        now: What the clocks show, in seconds since 1970.
    """

    def __init__(self, folder: Path, language: Language, *, real: bool) -> None:
        self._real = real
        self.folder = folder
        self.language = language
        self.now = OPENS
        self._page: list[str] = []
        create_election_folder(folder / "repetition", small_draft())
        (folder / "electeurs.csv").write_text(ROLL)

    @property
    def page(self) -> str:
        """What was written."""
        return "\n".join(self._page)

    def explain(self, text: str) -> None:
        """Write a paragraph."""
        self._page += [text, ""]

    def say(self, template: str, **values: object) -> str:
        """Return a text in the bureau's language, up to the first value that is not given."""
        said = translate(self.language, Phrase(template))
        for name, value in values.items():
            said = said.replace("{" + name + "}", str(value))
        before, _, after = said.partition("{")
        return before.strip() or after.partition("}")[2].strip()

    def pattern(self, template: str, **values: object) -> re.Pattern[str]:
        """Return what a line that a template made looks like."""
        said = re.escape(" ".join(translate(self.language, Phrase(template)).split()))
        for name, value in values.items():
            said = said.replace(rf"\{{{name}\}}", re.escape(str(value)) + ".*")
        return re.compile(re.sub(r"\\\{\w+\\\}", ".*", said))

    @contextmanager
    def sit(self, *arguments: str, until_the_power_fails: bool = False) -> Iterator[Person]:
        """Let somebody type a command at the terminal; what is seen goes into the page."""
        with ExitStack() as stack:
            if self._real:
                program = _program("wizard/power_cut" if until_the_power_fails else "support/clock")
                terminal = Terminal(
                    self.folder, *arguments, environment=environment(self), program=(program,)
                )
            else:
                stack.enter_context(time_machine.travel(self.now, tick=False))
                if until_the_power_fails:
                    stack.enter_context(_failing_power())
                terminal = ScriptedTerminal(self.folder, *arguments, environment=environment(self))
            yield Person(self, stack.enter_context(closing(terminal)))
            self._show(arguments, terminal.text)

    def run(self, *arguments: str) -> None:
        """Run a command that asks nothing."""
        with chdir(self.folder), time_machine.travel(self.now, tick=False):
            done = CliRunner().invoke(main, arguments, env=environment(self))
        assert done.exit_code == 0, done.output
        self._show(arguments, done.stdout)

    def _show(self, arguments: tuple[str, ...], text: str) -> None:
        text = _FINGERPRINT.sub(lambda found: re.sub("[0-9a-f]{4}", "····", found[0]), text)
        for pattern, put in _VARYING:
            text = pattern.sub(put, text)
        lines = [line.rstrip() for line in text.strip("\n").splitlines()]
        self._page += ["```console", f"$ evote {shlex.join(arguments)}", *lines, "```", ""]


@contextmanager
def _failing_power() -> Iterator[None]:
    """End the command where `power_cut.py` does: halfway through its eighth decryption share."""
    create, shares = folder_storage.create_file, count(1)

    def failing(path: Path, data: bytes, *, mode: int) -> None:
        if b'"type":"evote/share"' in data and next(shares) == 8:
            left = path.with_name(re.sub("[0-9a-f]{16}", "0" * 16, path.name))  # `path` itself is cleaned up
            create(left, data[: len(data) // 2], mode=mode)
            raise Killed
        create(path, data, mode=mode)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(folder_storage, "create_file", failing)
        yield


def _program(name: str) -> str:
    return str(Path(__file__).parents[1] / f"{name}.py")


def environment(tutorial: Tutorial) -> dict[str, str]:
    """Return what the terminal's surroundings are."""
    return {
        "LC_ALL": "C.UTF-8",
        "LANGUAGE": tutorial.language,
        "EVOTE_STATE_HOME": str(tutorial.folder / "memoire"),
        "PYTHONPATH": str(Path(__file__).parents[1]),
        "TZ": "Europe/Paris",
        "CLOCK": str(tutorial.now),
    }


class Person:
    """Somebody at the terminal."""

    def __init__(self, tutorial: Tutorial, terminal: BaseTerminal) -> None:
        self._tutorial = tutorial
        self.terminal = terminal

    def see(self, template: str, **values: object) -> None:
        """Wait until a text is shown."""
        self.terminal.see(self._tutorial.say(template, **values))

    def answer(self, template: str, line: str, **values: object) -> None:
        """Wait for a question and answer it."""
        self.see(template, **values)
        self.terminal.type(line)

    def agree(self, template: str, *, yes: bool = True) -> None:
        """Wait for a question and say yes or no."""
        self.see(template)
        words = {"fr": ("oui", "non"), "en": ("yes", "no")}[self._tutorial.language]
        self.terminal.type(words[not yes])

    def type_hidden(self, template: str, secret: str, **values: object) -> None:
        """Wait for a question whose answer is not shown."""
        self.terminal.answer_hidden(self._tutorial.say(template, **values), secret)

    def choose(self, template: str, **values: object) -> None:
        """Choose what stands after a number in a menu."""
        wanted = self._tutorial.pattern(template, **values)
        self.see("Your choice (number):")
        shown = self.terminal.text
        menu = re.split(r"\n(?=  \d+\. )", shown[shown.rindex("\n\n") :])
        found = next(one for one in menu if wanted.search(" ".join(one.split())))
        self.terminal.type(found.split(".")[0].strip())

    def come(self, trustee: str, way: str, secret: str = "") -> None:
        """Come from the menu, with one's share and code."""
        self.choose(way, who=NAMES[trustee])
        self.bring(trustee, secret)

    def ask_for_menu(self, called: str) -> None:
        """Press Enter instead of the code of the trustee who is called."""
        self.type_hidden("Activation code for {name} (hidden):", "", name=NAMES[called])

    def bring(self, trustee: str, secret: str = "") -> None:
        """Accept the share file that is suggested, and type one's code."""
        self.answer("Share file of {name}:", "", name=NAMES[trustee])
        self.type_code(trustee, secret)

    def type_code(self, trustee: str, secret: str = "") -> None:
        """Type one's code, or what one takes for it."""
        self.type_hidden("Activation code for {name} (hidden):", secret or code(trustee), name=NAMES[trustee])
