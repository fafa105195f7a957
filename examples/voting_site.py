# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets commands that are run in this folder import `voting_site` from `site/`, without installing it."""

from pathlib import Path

__path__ = [str(Path(__file__).parents[1] / "site" / "voting_site")]
