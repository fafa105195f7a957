# SPDX-License-Identifier: GPL-3.0-or-later
"""Answers the desk's wizards as the bureau would, in a real browser or in a `Desk`."""

from __future__ import annotations

from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING

from evote.languages import translate
from support.desk_data import ABSENT, DOWNLOADER, FORGETFUL, HOLDERS, OBSERVATION, WRONG_CODE
from support.form_client import text_of

if TYPE_CHECKING:
    from support.desk import Organiser
    from support.desk_client import Desk

WRONG_CODE_MESSAGE = "The code is wrong, or the file was altered. Check Caps Lock and the keyboard layout."


@dataclass
class Room:
    """The bureau around the desk. It knows nothing but what the page asks, so it can go on from anywhere."""

    at: Organiser | Desk
    downloads: Path
    counting: bool = False
    mistyped: bool = False
    remarked: bool = False
    typed: list[str] = field(default_factory=list)
    heard: list[str] = field(default_factory=list)

    def says(self, template: str) -> str:
        """Return the beginning of one of the library's texts."""
        return " ".join(translate(self.at.language, template).partition("{")[0].split()).rstrip(" :")

    def sit(self, button: str) -> None:
        """Hold a whole session."""
        self.at.press(button)
        while self.answer():
            pass

    def answer(self) -> bool:
        """Answer the question on the page; tell whether there was one."""
        self.at.wait()
        page = self.at.document()
        if not (form := page.find(id="question")):
            return False
        kind, whole = form["data-kind"], text_of(form.parent)
        self.heard.append(whole)
        assert len(self.heard) < 2000, whole
        failure = page.find(role="alert")
        assert not failure or self.says(WRONG_CODE_MESSAGE) in text_of(failure), whole
        self.at.look(f"{'count' if self.counting else 'ceremony'}-{kind}")
        who = next((name for name in HOLDERS if name in text_of(page.h1)), "")
        getattr(self, f"_{kind}")(who, text_of(form), form)
        return True

    def _continue(self, *_: object) -> None:
        self.at.reply(".button")

    _confirm = _continue

    def _choose(self, _: str, asked: str, form) -> None:
        ways = list(map(text_of, form.select("[name=way]")))

        def first(*templates: str) -> int | None:
            return next(
                (at for one in templates for at, way in enumerate(ways) if way.startswith(self.says(one))),
                None,
            )

        people = [
            at
            for at, way in enumerate(ways)
            if way.startswith(tuple(HOLDERS)) and not (self.counting and ABSENT in way)
        ]
        enough = first("Keep the remaining shares for now")
        chosen = first(
            "To each trustee's USB stick or folder in turn (recommended)",
            "Lots were drawn by hand, from a hat: enter what was drawn",
            "Trustees work at this machine: a common machine, which the minutes will record",
            "Each trustee keeps their share under seal (recommended)",
            "Ours is sent, and no other has come",
        )
        remarks = first("Add or correct observations; anyone who has signed must sign again")
        if remarks is not None and not self.remarked:
            chosen = remarks
        elif not people and chosen is None:
            chosen = first("Nobody else will sign or add observations: end the log", "Nobody else signs")
        if asked.startswith(self.says("Drawn in place {place}:")):
            chosen = 0
        elif enough is not None and len(people) <= 2:
            chosen = enough
        assert people or chosen is not None, self.heard[-1]
        self.at.reply(f"[name=way][value='{people[0] if chosen is None else chosen}']")

    def _text(self, _: str, asked: str, *__: object) -> None:
        is_for_receipts = self.says("Check receipts: yours, and any you were given") in asked
        self.at.reply(".button", text="" if is_for_receipts else "Anne Lefèvre, Paul Garnier")

    def _observations(self, *_: object) -> None:
        self.remarked = True
        self.at.reply(".button", text=OBSERVATION)

    def _secret(self, who: str, _: str, form) -> None:
        if self.counting and who == ABSENT:
            self.at.reply("[name=back]")
            return
        wrong = self.counting and who == FORGETFUL and not self.mistyped
        self.mistyped |= wrong
        self.typed.append(who)
        fields = [one["name"] for one in form.select("[type=password]")]
        self.at.reply(".button", **dict.fromkeys(fields, WRONG_CODE if wrong else HOLDERS[who]))

    def _folder(self, who: str, *_: object) -> None:
        stick = f"[name=stick][value$='/{who.split(maxsplit=1)[0].upper()}']"
        self.at.reply("[name=download]" if who == DOWNLOADER else stick)

    def _download(self, *_: object) -> None:
        (self.downloads / "mine.share").write_bytes(self.at.download("Download my share"))
        self.at.reply("[data-then]")

    def _share(self, who: str, *_: object) -> None:
        if self.counting and who == ABSENT:
            self.at.reply("[name=back]")
            return
        assert who == DOWNLOADER, self.heard[-1]
        self.at.give_share(("mine.share", (self.downloads / "mine.share").read_bytes()))
