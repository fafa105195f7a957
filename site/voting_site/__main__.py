# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m voting_site` is `evote-site`."""

from voting_site.command import main

if __name__ == "__main__":
    main(prog_name="evote-site")
