# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding the texts that a PDF would print as boxes, because this machine has no font for their script.

Spec: DOC-3
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import islice
from typing import Final

from evote._core.encoding.canonical_document_base import Part
from evote.phrases import Phrase

_BUILT_IN: Final = re.compile("[\x00-\u017f–—‘’“”…\u202f≈−×\u200c\u200d\u2068\u2069\ufe0f]")
"""Characters that the fonts inside typst have, or that need no glyph."""
_PACKAGES: Final = {
    "fonts-noto-cjk": re.compile(
        "[\u1100-\u11ff\u2e80-\u9fff\uac00-\ud7ff\uf900-\ufaff\uff00-\uffef\U00020000-\U0003ffff]"
    ),
    "fonts-noto-color-emoji": re.compile("[\U0001f000-\U0001faff]"),
    "fonts-noto-core": re.compile("."),
}
"""The packages of Debian and Ubuntu, each with what it adds to those before it."""
_SAMPLE: Final = b'#set document(title: "-")\n#set text(font: "Libertinus Serif")\n#sys.inputs.text'
_MOST_EXAMPLES: Final = 3


def printed_texts(value: object) -> Iterator[str]:
    """Yield every string nested in a draft manifest, a part of one, or a laid-out document, to check fonts for them."""
    if isinstance(value, str):
        yield value
    elif isinstance(value, Part | Mapping):
        yield from printed_texts(list(dict(value).values()))
    elif isinstance(value, Iterable) and not isinstance(value, bytes):
        for item in value:
            yield from printed_texts(item)


def missing_fonts(content: object) -> list[Phrase]:
    """Return a warning for each font package that this machine lacks to print `content` as PDF.

    `content` is a draft, a manifest, or any collection of strings. Without typst the result is empty.

    Spec: DOC-3
    """
    return [
        Phrase(
            "This machine has no font for {texts}, which PDF documents would print as boxes; install the Noto "
            "fonts (on Debian or Ubuntu: apt install {package})",
            texts=", ".join(examples),
            package=package,
        )
        for package, examples in missing_packages(printed_texts(content)).items()
    ]


def missing_packages(texts: Iterable[str]) -> dict[str, list[str]]:
    """Return the font packages that this machine lacks to print `texts`, each with a few short texts that need it."""
    rest = {text: rare for text in texts if (rare := _BUILT_IN.sub("", text))}
    found = {}
    for package, script in _PACKAGES.items():
        needs = [(text, "".join(script.findall(rest[text]))) for text in sorted(rest, key=len)]
        if examples := list(islice(_unprintable([need for need in needs if need[1]]), _MOST_EXAMPLES)):
            found[package] = [
                example
                for example in examples
                if not any(other in example for other in set(examples) - {example})
            ]
        rest = {text: script.sub("", rare) for text, rare in rest.items()}
    return found


def _unprintable(texts: Sequence[tuple[str, str]]) -> Iterator[str]:
    """Yield the texts that have a character for which there is no font, found by bisection with trial compilations."""
    if not texts or _can_print(
        " ".join(sorted({character for _, characters in texts for character in characters}))
    ):
        return
    if len(texts) == 1:
        yield texts[0][0]
    else:
        yield from _unprintable(texts[: len(texts) // 2])
        yield from _unprintable(texts[len(texts) // 2 :])


def _can_print(characters: str) -> bool:
    """Tell whether the PDF typesetter, typst, has a glyph for every character; True if it is not installed.

    The trial uses PDF/UA, the only mode in which typst refuses a missing glyph.
    """
    try:
        import typst
    except ImportError:
        return True
    try:
        typst.compile(_SAMPLE, sys_inputs={"text": characters}, pdf_standards="ua-1")
    except typst.TypstError:
        return False
    return True
