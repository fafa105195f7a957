# SPDX-License-Identifier: GPL-3.0-or-later
"""The pages of the Python reference, as the built manual has them."""

from __future__ import annotations

import runpy
from functools import cache
from pathlib import Path


@cache
def python_reference(*modules: str) -> str:
    """Return the Markdown of these modules' pages, or of all."""
    script = runpy.run_path(str(Path(__file__).parents[2] / "scripts" / "make" / "reference.py"))
    names = script["modules"]()
    return "\n\n".join(
        part for module in modules or names for part in script["module_page"](module, names[module])
    )
