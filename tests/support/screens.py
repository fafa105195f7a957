# SPDX-License-Identifier: GPL-3.0-or-later
"""The library's screens, as the site's tests reach them."""

from __future__ import annotations

from pathlib import Path

from django.template import Context, Template

from evote.languages import CATALOGUES
from voting_site.serving.asset_digests import PACKAGE


def render_part(name: str, variables: dict) -> str:
    """Render one template of the library as a page of the site would."""
    return Template(f'{{% screen "{name}" %}}').render(Context(variables))


def catalogue_files(language: str, suffix: str) -> tuple[Path, Path]:
    """Return the site's catalogue and that of the screens."""
    return (
        PACKAGE / "locale" / language / "LC_MESSAGES" / f"django{suffix}",
        CATALOGUES / language / "LC_MESSAGES" / f"screens{suffix}",
    )
