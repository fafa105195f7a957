# SPDX-License-Identifier: GPL-3.0-or-later
"""What a trustee's link shows when trustees use their own copy of the page: how to get, check and open that file.

The address bar must keep the whole link, for the trustee to copy. So nothing here leads to another address, not even
to a fragment, and the other language is folded into the same page.

Spec: RMT-27
"""

from __future__ import annotations

from html import escape
from typing import Final

from evote.languages import LANGUAGES, Language, translate
from evote.phrases import Phrase

INSTRUCTIONS_STYLE: Final = """
:root { color: #17232b; background: #f6f5f1; font: 106.25%/1.55 system-ui, sans-serif; }
main { max-width: 46rem; margin: 0 auto; padding: 1.5rem 17px 3rem; }
h1, h2, h3 { margin: 0; line-height: 1.2; }
h2, h3 { font-size: 1.3rem; }
h1, details > h2 { font-size: 1.9rem; }
p, ol, dl, section, details, details > h2 { margin: 1rem 0 0; }
li + li { margin-top: 1.25rem; }
li > * + * { margin-top: 0.5rem; }
li > :first-child { margin: 0; }
ol { padding-left: 1.5rem; }
dt { color: #4b5a64; }
dd { margin: 0 0 0.5rem; font-weight: 700; }
code { font-family: ui-monospace, "DejaVu Sans Mono", Consolas, monospace; }
section { padding: min(1.25rem, 4.5vw); background: #fff; border: 1px solid #dbd8cf; border-radius: 0.5rem; }
.notice { padding: 1rem; background: #fcf1e0; border-left: 4px solid #854a00; }
.button { display: inline-block; padding: 0.8rem 1.4rem; color: #fff; background: #0b4a63; border-radius: 0.5rem;
  font-weight: 700; text-decoration: none; }
summary { width: fit-content; padding: 0.35rem 0; color: #0b4a63; text-decoration: underline; cursor: pointer; }
details { margin: 0 0 1rem; }
details[open] { padding-bottom: 2rem; border-bottom: 4px solid #0b4a63; }
:focus-visible { outline: 3px solid #17232b; outline-offset: 3px; }
"""
INSTRUCTIONS_POLICY: Final = (
    "default-src 'none'; style-src 'self'; "
    "img-src data:; form-action 'none'; base-uri 'none'; frame-ancestors 'none'"
)
"""The content security policy of the instructions: no script, and no form."""

_DOCUMENT: Final = """<!doctype html>
<html lang="{language}">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>{title}</title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="instructions.css">
</head>
<body>
<main>
{content}
</main>
</body>
</html>
"""
_INSTRUCTIONS: Final = """<h{top}>{title}</h{top}>
<p>{why}</p>
<p class="notice"><strong>{never}</strong> {not_even}</p>
<section>
<h{below}>{once}</h{below}>
<ol>
<li><p>{save}</p><p><a class="button" href="trustee.html" download>{download}</a></p></li>
<li><p>{compute}</p><dl>
<dt>Windows (PowerShell)</dt><dd><code>Get-FileHash</code></dd>
<dt>macOS (Terminal)</dt><dd><code>shasum -a 256</code></dd>
<dt>Linux</dt><dd><code>sha256sum</code></dd>
</dl></li>
<li><p>{compare}</p><p>{among_yourselves}</p><p><strong>{if_different}</strong></p></li>
</ol>
</section>
<section>
<h{below}>{every_time}</h{below}>
<p>{open_file}</p>
</section>"""
_TEXTS: Final = {
    "title": Phrase("Use your own copy of the trustee's page"),
    "why": Phrase(
        "Whoever runs this site could alter a page that it shows you, and take the key. So you work in a saved file, "
        "on a computer."
    ),
    "never": Phrase("Type your activation code only in your saved file."),
    "not_even": Phrase(
        "Never in a page that a link has opened, nor in a newer file, even if this site or an email asks you to."
    ),
    "once": Phrase("Once, before the key meeting"),
    "save": Phrase(
        "Save the file where it can stay until you have destroyed your key share. Never replace, move or rename it."
    ),
    "download": Phrase("Download trustee.html"),
    "compute": Phrase(
        "Before you open it, compute its SHA-256: in a terminal, type this command and a space, drag the file in, "
        "and press Enter."
    ),
    "compare": Phrase(
        "Compare all 64 characters, ignoring case, with the SHA-256 in CHANGELOG.md, in a copy of evote that did not "
        "come from this site's operator. Or ask a person of your own choosing who has such a copy. A SHA-256 from "
        "this site or its emails proves nothing."
    ),
    "among_yourselves": Phrase(
        "If you can do neither, compare with all the other trustees. You may still all have the same altered file."
    ),
    "if_different": Phrase("If they differ, do not open the file. Keep it, and tell the other trustees."),
    "every_time": Phrase("Every time"),
    "open_file": Phrase(
        "Copy your whole link from your email or the address bar, and close this tab, which shows it. Open your saved "
        "file in Chrome, Edge or Firefox, always the same, and paste the link. The address bar must show a file, not "
        "a website."
    ),
}
_LANGUAGE_NAMES: Final = {"en": "English", "fr": "Français"}


def render_instructions(language: Language) -> str:
    """Return the instructions as an HTML document in one language, with the others folded above it."""
    folded = [
        f'<details lang="{other}"><summary>{_LANGUAGE_NAMES[other]}</summary>\n{_section(other, 2)}\n</details>'
        for other in LANGUAGES
        if other != language
    ]
    return _DOCUMENT.format(
        language=language,
        title=escape(translate(language, _TEXTS["title"])),
        content="\n".join([*folded, _section(language, 1)]),
    )


def _section(language: Language, heading_level: int) -> str:
    texts = {name: escape(translate(language, text)) for name, text in _TEXTS.items()}
    return _INSTRUCTIONS.format(top=heading_level, below=heading_level + 1, **texts)
