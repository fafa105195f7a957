# SPDX-License-Identifier: GPL-3.0-or-later
"""The wording of the letters."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Final

from evote._core.encoding.allowed_characters import is_visible_title, without_joiners
from evote.errors import ParameterError
from evote.languages import LANGUAGES, Language, hour_in_words, translate
from evote.phrases import Phrase

_MAX_LENGTH: Final = 300
_ADDRESS: Final = re.compile(r"https?://[^\s/]+\S*|[\w-]+(\.[\w-]+)+(/\S*)?")


@dataclass(frozen=True)
class LetterText:
    """What all letters say. Each value is one line of at most 300 characters, or `ParameterError` is raised.

    Attributes:
        title: The election's name.
        site: The voting site's address.
        phone: The number to call for help.
        checker: The checker's address. With it, one letter in fifty asks its voter specially to audit a ballot.
        election_id: In hexadecimal, to compare with what the checker shows; it exists once the election is sealed.
        email: The address to write to for help.
        is_test: Whether the first line says that the election is a test.
    """

    title: str
    site: str
    language: Language = "fr"
    phone: str = ""
    checker: str = ""
    election_id: str = ""
    email: str = ""
    is_test: bool = False

    def __post_init__(self) -> None:
        if self.language not in LANGUAGES:
            raise ParameterError("Letters are written in French (fr) or English (en).")
        optional = (self.phone, self.email, self.checker, self.election_id)
        title = without_joiners(self.title) if is_visible_title(self.title) else self.title
        for value in (title, self.site, *filter(None, optional)):
            if (
                len(value) > _MAX_LENGTH
                or len(value.strip().splitlines()) != 1
                or not "".join(value.split()).isprintable()
            ):
                raise ParameterError(
                    "{text!r} is not one line of 1 to {most} characters.", text=value[:60], most=_MAX_LENGTH
                )
        for address in filter(None, (self.site, self.checker)):
            if not _ADDRESS.fullmatch(address):
                raise ParameterError("{text!r} is not a web address.", text=address)


def wording(text: LetterText, made: int, *, is_replacement: bool) -> dict[str, str]:
    """Return the texts that the letters of a batch share, under their names in the layout."""
    phrases = {
        "heading": Phrase("Your new voting code") if is_replacement else Phrase("Your voting code"),
        "keep": Phrase(
            "This letter replaces your earlier one, and revokes any proxy that you have given. Keep it until the "
            "election is over, including any second round."
        )
        if is_replacement
        else Phrase(
            "You need it to vote. Keep this letter until the election is over, including any second round."
        ),
        "secret": Phrase(
            "Type your voting code only on the voting site. Give it to nobody: not even the election committee, the "
            "help desk or your proxy holder."
        ),
        "how": Phrase("How to vote"),
        "open": Phrase("Open this address and sign in. The voting code is not your sign-in code."),
        "type": Phrase("When the site asks for your voting code, type the 12 characters above."),
        "vote": Phrase(
            "Make your choice and confirm it. Wait until the site says that your vote is recorded."
        ),
        "may_audit": Phrase("If you wish, audit your ballot"),
        "please_audit": Phrase("You were drawn by lot: please audit your ballot"),
        "audit": Phrase(
            "An audit shows whether the voting page encrypts what you chose. Before you vote, open the checker at this "
            "address on a second device, such as a phone, and follow its steps:"
        ),
        "request": Phrase(
            "The election committee asks this of one voter in fifty. Tell nobody that you were drawn: the site must "
            "not know who will audit."
        ),
        "compare": Phrase("The checker must show this election id:"),
        "help": _help(text),
        "made": Phrase("Voting code issued on {time}", time=hour_in_words(made)),
    }
    if text.is_test:
        phrases["title"] = Phrase("Test election: {title}", title=text.title)
    return vars(text) | {name: translate(text.language, phrase) for name, phrase in phrases.items()}


def _help(text: LetterText) -> Phrase:
    if text.email:
        contact = ", ".join(filter(None, (text.email, text.phone)))
        return Phrase("For help, or if somebody has seen your voting code: {contact}", contact=contact)
    if text.phone:
        return Phrase("For help, or if somebody has seen your voting code, call {phone}.", phone=text.phone)
    return Phrase("For help, or if somebody has seen your voting code, contact the election committee.")
