# SPDX-License-Identifier: GPL-3.0-or-later
"""How Sphinx makes the site, from the repository's own Markdown pages."""

from __future__ import annotations

import sys
from importlib.metadata import version as version_of
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent))

project = "evote"
author = project_copyright = "the authors of evote"
version = release = version_of("evote")
extensions = ["myst_parser", "pages", "equations"]

root_doc = "README"
include_patterns = [
    "*.md",
    "docs/**.md",
    "spec/*.md",
    "proofs/**.md",
    "tests/README.md",
    "tests/*/README.md",
    "translations/README.md",
    "clients/*/README.md",
]
exclude_patterns = [".*", "build", "dist", "site", "src"]

myst_heading_anchors = 4  # as code hosts make them
myst_fence_as_directive = ["equation"]

suppress_warnings = ["misc.highlighting_failure"]  # psql's own commands are not SQL

html_theme = "furo"
html_title = "evote"
html_static_path = ["static"]
html_css_files = ["site.css"]
html_copy_source = False
html_show_copyright = False
smartquotes = False
