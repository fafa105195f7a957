# SPDX-License-Identifier: GPL-3.0-or-later
"""The entry point of `python -m evote.cli`."""

from evote.cli import main

main(prog_name="evote")
