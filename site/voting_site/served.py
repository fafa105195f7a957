# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps `python -m voting_site.served`, the released name of `evote-site compare`, working."""

import sys

from voting_site.deployed_software_check import main

if __name__ == "__main__":
    main(*sys.argv[1:])
