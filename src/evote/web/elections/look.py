# SPDX-License-Identifier: GPL-3.0-or-later
"""A site's colours, font and links, and the style sheet that `Elections` makes of them."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from evote.errors import ParameterError
from evote.notices import notice
from evote.web._hosting.screens import assets
from evote.web._hosting.screens import theme_colour_contrast as colours
from evote.web._hosting.screens.page_locale import screen_languages
from evote.web.elections.site_settings import checked_accent, checked_colour, checked_line, checked_link

_Links = Sequence[tuple[str | Mapping[str, str], str]]
_GENERIC_FAMILIES: Final = ("serif", "sans-serif", "monospace", "system-ui")  # CSS wants them without quotes
_FILE_FAMILY: Final = '"evote:file"'  # `font` cannot name it, and so bring the file onto a ballot


@dataclass(frozen=True, kw_only=True)
class Look:
    """Your site's colours, font and links, for `Elections(look=…)`. They are the same for every visitor.

    Write colours like `#f4efe6`. One that would make anything hard to read (WCAG AA) is adjusted, and a warning is
    logged. There is no free style sheet or HTML, since either could relabel an option, or send a choice to a log.

    Attributes:
        background: Of the page. It must be light. Cards and the footer stay white.
        text: The colour of the text. It must be dark.
        header: The background of the header, and so of your logo. Any colour will do.
        font: The name of one font family on the visitor's device, such as `Georgia` or `system-ui`.
        font_file: The path of a font on the same host as `url`, such as `/static/inter.woff2`, which comes before
            `font`. A font can draw one name as another, so **the ballot and the page that checks it never load this
            file**. You trust it with the other pages, such as the candidates and the results.
        header_links: Pairs of a plain text and an address, such as `[("News", "/news/")]`. A text may be given by
            language, as in `{"en": "News", "fr": "Actualités"}`; other languages get the first.
        footer_links: The same, for the footer.

    Raises:
        ParameterError: A value is not of the form described. The error's `argument` names it.
    """

    background: str = ""
    text: str = ""
    header: str = ""
    font: str = ""
    font_file: str = ""
    header_links: _Links = ()
    footer_links: _Links = ()

    def __post_init__(self) -> None:
        """Check every value, and keep a copy that the caller cannot change."""
        for name in ("background", "text", "header"):
            if (colour := getattr(self, name)) != "":
                object.__setattr__(self, name, checked_colour(name, colour))
        for name in ("header_links", "footer_links"):
            object.__setattr__(self, name, _checked_links(name, getattr(self, name)))
        if not (isinstance(self.font, str) and re.fullmatch(r"[\w -]*", self.font)):
            raise ParameterError("{argument} must be one family's name, such as Georgia.", argument="font")
        if not (
            isinstance(self.font_file, str) and re.fullmatch(r"(/(?!/)[\w./~%@+?=&-]+)?", self.font_file)
        ):
            raise ParameterError(
                "{argument} must be a path on your own host, such as /static/font.woff2.",
                argument="font_file",
            )


def _checked_links(argument: str, links: object) -> _Links:
    if isinstance(links, tuple | list) and all(
        isinstance(one, tuple | list) and len(one) == 2 for one in links
    ):
        return tuple((_checked_text(argument, text), checked_link(argument, to)) for text, to in links)
    raise ParameterError("{argument} must be a list of pairs: a text, and an address.", argument=argument)


def _checked_text(argument: str, text: object) -> str | Mapping[str, str]:
    if not (isinstance(text, Mapping) and text):
        return checked_line(argument, text)
    if not set(text) <= set(known := screen_languages()):
        raise ParameterError(
            "{argument} may have texts only in these languages: {known}.",
            argument=argument,
            known=", ".join(known),
        )
    return {language: checked_line(argument, one) for language, one in text.items()}


def links_in(language: str, links: _Links) -> list[tuple[str, str]]:
    """Return each link's text in a language, and its address."""
    return [
        (text if isinstance(text, str) else text.get(language) or next(iter(text.values())), address)
        for text, address in links
    ]


class Theme:
    """A look with its accent, and their two files. The names hold a digest, so browsers keep the files."""

    def __init__(self, look: Look | None, accent: object) -> None:
        if not isinstance(look, Look | None):
            raise ParameterError("{argument} must be an evote.web.Look.", argument="look")
        self.look = look or Look()
        background = colours.nearest_background(self.look.background or colours.WHITE)
        accent = checked_accent(accent, background)
        rules = _colour_rules(self.look, accent, background) + _font_rules(self.look)
        sheet = "\n".join([assets.style_sheet(accent, "../..", "organiser"), *rules]).encode()
        folder = f"look/{hashlib.sha256(sheet).hexdigest()[:16]}"
        self.sheet, self.emblem = f"{folder}/style.css", f"{folder}/emblem.svg"
        self.integrity = assets.sri_digest(sheet)
        self.files = {self.sheet: sheet, self.emblem: assets.default_emblem(accent)}


def _colour_rules(look: Look, accent: str, background: str) -> list[str]:
    rules = []
    ink = colours.darkened(look.text or colours.INK, background, colours.tint(accent, "mid"))
    for argument, given, used in (("background", look.background, background), ("text", look.text, ink)):
        if given not in ("", used):
            notice(
                "With {argument}={colour} the pages would be hard to read, so they use {readable}.",
                argument=argument,
                colour=given,
                readable=used,
            )
    if look.background:
        rules.append(f":root {{ --ground: {background}; --line: {colours.mix(background, ink, 0.87)}; }}")
    if look.text:
        soft = colours.nearest_readable(colours.mix(ink, colours.WHITE, 0.78), background)
        rules.append(f":root {{ --ink: {ink}; --ink-soft: {soft}; }}")
    if look.header:
        # The menu and the focus rings inherit these. Printers leave out backgrounds, so paper keeps the dark text.
        on_header = colours.first_readable(look.header, ink, colours.WHITE, colours.BLACK)
        inks = "".join(
            f"{name}: {on_header}; " for name in ("color", "--ink", "--ink-soft", "--edge", "--accent")
        )
        line = colours.mix(look.header, on_header, 0.8)
        rules.append(f"@media screen {{ .masthead {{ {inks}--paper: {look.header}; --line: {line}; }} }}")
        if on_header == colours.WHITE:  # the dark banner of a test would look like a part of the header
            rules.append(".test { color: var(--ink); background: var(--wait-soft); font-weight: 600; }")
    return rules


def _font_rules(look: Look) -> list[str]:
    """Give a page at most one font file. A second would be fetched when a name needed it, and so tell the server."""
    rules, families = [], "system-ui, sans-serif"
    if look.font:
        families = (look.font if look.font in _GENERIC_FAMILIES else f'"{look.font}"') + f", {families}"
        rules.append(f"body {{ font-family: {families}; }}")
    if look.font_file:
        rules.append(
            f'@font-face {{ font-family: {_FILE_FAMILY}; src: url("{look.font_file}"); font-display: swap; }}'
        )
        rules.append(f"body:not(.shows-choice) {{ font-family: {_FILE_FAMILY}, {families}; }}")
    return rules
